//! A start on a changed copy of the store: what was changed, and the start as it is beside it, wherever the player stands.

use super::super::map::{MapLook, Queues, map};
use super::super::{Shown, ViewProps, sentence};
use crate::app::state::{Loaded, Shared};
use storescope::broker::Asked;
use storescope::facts;
use storescope::recovery::difference::{Difference, difference};
use storescope::recovery::map::MapNow;
use storescope::view_model::route::{Go, Route};
use storescope::view_model::{plans, selection, verdict};
use yew::prelude::*;

/// The start of the store as it is, at the step that stands for the selected one.
pub struct AsItIs {
    loaded: Shared<Loaded>,
    difference: Difference,
    amounts: verdict::Amounts,
    step: u32,
    now: MapNow,
}

impl AsItIs {
    /// Nothing where the shown start is that one, or where it has not run.
    pub fn beside(props: &ViewProps) -> Option<Self> {
        let loaded = props.as_it_is.clone()?;
        Some(Self {
            difference: difference(&loaded.outcome, &props.loaded.outcome),
            amounts: loaded.basis.amounts,
            step: 0,
            now: MapNow::default(),
            loaded,
        })
    }

    pub fn stand(&mut self, step: u32) {
        let outcome = &self.loaded.outcome;
        self.step = self.difference.left_at(step);
        self.now = self.loaded.replay.at(&outcome.trace, self.step);
    }

    /// Below the map, on the same axis.
    pub fn show(&self, shown: &Shown<'_>, window: Option<(i64, i64)>) -> Html {
        let loaded = &self.loaded;
        let language = shown.language;
        let plain = Shown {
            loaded,
            before: &self.now,
            now: &self.now,
            selected: self.step,
            ..*shown
        };
        let look = MapLook {
            readers: None,
            foretold: true,
            id: "map-as-it-is",
            rows: Queues::Picture,
            window,
            queues: &loaded.ground.queues,
            pins: None,
            over: &|_, _| html! {},
        };
        let place = selection::place(&loaded.outcome, self.step);
        let headline = verdict::headline(&loaded.outcome, &self.amounts, language);
        html! {
            <section class="as-it-is" id="as-it-is" data-step={self.step.to_string()} aria-labelledby="as-it-is-head">
                <h2 id="as-it-is-head">{ language.text("start.as-it-is") }</h2>
                <p class="quiet">{ sentence::show(&headline) }</p>
                { map(&plain, place, &look) }
            </section>
        }
    }
}

/// Says that the shown start is one on a changed copy, and leads back. Nothing for a store as it was dropped.
pub fn changed_copy(props: &ViewProps) -> Html {
    let ViewProps {
        loaded,
        language,
        route,
        go,
        ..
    } = props;
    if loaded.asked.is_as_dropped() {
        return html! {};
    }
    let back = {
        // What happened in the lab can be done again.
        let undone = route.all_undone();
        let plain = props.as_it_is.as_ref().map(|plain| plain.asked.clone());
        let plain = plain.unwrap_or_else(|| Asked {
            edits: Vec::new(),
            ..undone.asked.clone()
        });
        let to = Route {
            undone: undone.undone,
            ..route.under(plain)
        };
        let go = go.clone();
        move |_: MouseEvent| go.emit(Go::To(Box::new(to.clone())))
    };
    let happened = loaded.asked.actions.len();
    let says = match happened {
        0 => {
            let files = plans::files_of(&loaded.asked.edits).join(", ");
            language.sentence("start.changed.says", &facts! { files = files })
        }
        n => language.sentence("lab.changed", &facts! { n = n }),
    };
    html! {
        <section class="card changed-copy" id="changed-copy">
            <div class="pair" role="group" aria-label={language.text("start.which")}>
                <button class="small" id="start-as-it-is" aria-pressed="false" onclick={back}>{ language.text("start.as-it-is") }</button>
                <button class="small" aria-pressed="true">{ language.text("start.changed") }</button>
            </div>
            <p>{ sentence::show(&says) }</p>
        </section>
    }
}
