//! Shows the recovery of the unmodified store below the recovery of an edited copy, at the
//! corresponding step.

use super::map::diagram::{LogDiagramOptions, render_log_diagram};
use crate::app::state::{LoadedStore, PtrEqRc};
use crate::app::views::{StepRenderContext, ViewProps, sentence};
use storescope::language::keys;
use storescope::recovery::replay::map::StoreStateAtStep;
use storescope::recovery::result::difference::{OutcomeDifference, difference};
use storescope::view_model::layout::selection;
use storescope::view_model::summary::consequence;
use yew::prelude::*;

/// The recovery of the unmodified store, at the step that corresponds to the selected one.
pub struct UnmodifiedRecovery {
    loaded: PtrEqRc<LoadedStore>,
    difference: OutcomeDifference,
    step: u32,
    store_state: StoreStateAtStep,
}

impl UnmodifiedRecovery {
    /// Returns `None` if the shown store is itself unmodified, or if the unmodified recovery has
    /// not run.
    pub fn from_props(props: &ViewProps) -> Option<Self> {
        let loaded = props.unmodified.clone()?;
        Some(Self {
            difference: difference(&loaded.outcome, &props.loaded.outcome),
            step: 0,
            store_state: StoreStateAtStep::default(),
            loaded,
        })
    }

    /// Moves to the step that corresponds to `step` of the edited copy.
    pub fn seek(&mut self, step: u32) {
        let outcome = &self.loaded.outcome;
        self.step = self.difference.left_at(step);
        self.store_state = self.loaded.replay.at(&outcome.trace, self.step);
    }

    /// Renders the diagram of the unmodified store, with the same range of the log as the main
    /// diagram.
    pub fn render(&self, context: &StepRenderContext<'_>, window: Option<(i64, i64)>) -> Html {
        let loaded = &self.loaded;
        let language = context.language;
        let unmodified_context = StepRenderContext {
            loaded,
            before: &self.store_state,
            after: &self.store_state,
            step: self.step,
            ..*context
        };
        let options = LogDiagramOptions {
            window,
            ..LogDiagramOptions::compact("map-as-it-is")
        };
        let location = selection::step_location(&loaded.outcome, self.step);
        let headline = consequence(&loaded.outcome, language);
        html! {
            <section class="as-it-is" id="as-it-is" data-step={self.step.to_string()}
                     aria-labelledby="as-it-is-head">
                <h2 id="as-it-is-head">{ language.text(keys::START_AS_IT_IS) }</h2>
                <p class="quiet">{ sentence::render_sentence(&headline) }</p>
                { render_log_diagram(&unmodified_context, location, &options) }
            </section>
        }
    }
}
