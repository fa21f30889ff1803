//! The list of recovery steps, in which consecutive similar steps are collapsed into one row.

use super::messages::{TimelineMsg, TimelineSender};
use crate::app::state::{LoadedStore, PtrEqRc};
use crate::app::views::widgets::scroll::scroll_within_container;
use crate::app::views::widgets::term_tooltips::render_button_text_with_tooltips;
use crate::app::views::{StepRenderContext, icons};
use std::ops::Range;
use storescope::facts;
use storescope::language::{Language, Sentence, keys};
use storescope::view_model::common::steps::{self, StepRow};
use storescope::view_model::layout::partition_steps;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

/// The number of rows by which the "earlier" and "later" buttons shift the list.
const ROWS_PER_SHIFT: isize = 80;

/// Renders the rows in `rendered_rows`, with buttons for those before and after it.
pub fn render_step_list(
    context: &StepRenderContext<'_>,
    loaded: &PtrEqRc<LoadedStore>,
    rows: &[StepRow],
    rendered_rows: &Range<usize>,
    sender: &TimelineSender,
) -> Html {
    let language = context.language;
    let render_row = |row: &StepRow| {
        let (key, first) = match *row {
            StepRow::Step { number } => (number.to_string(), number),
            StepRow::Group { first, last, .. } => (format!("{first}-{last}"), first),
        };
        let selected_step = row.contains_step(context.step).then_some(context.step);
        html! {
            <StepRowView {key} row={row.clone()} {selected_step} is_upcoming={first > context.step}
                         loaded={loaded.clone()} {language} sender={sender.clone()} />
        }
    };
    let shift_button = |label_key, hidden_count: usize, shift| {
        let label = language.plain(label_key, &facts! { n = hidden_count });
        (hidden_count > 0).then(|| render_shift_button(label, shift, sender))
    };
    let shown_rows = rows.get(rendered_rows.clone()).unwrap_or_default();
    let later_count = rows.len().saturating_sub(rendered_rows.end);
    html! {
        <section class="steps">
            <h2 id="steps-head">
                { language.text(keys::STEPS_HEAD) }
                <span class="quiet">
                    { format!("{} / {}", context.step, context.step_count()) }
                </span>
            </h2>
            <ol id="steps" aria-labelledby="steps-head">
                { shift_button(keys::STEPS_EARLIER, rendered_rows.start, -ROWS_PER_SHIFT) }
                <>{ for shown_rows.iter().map(render_row) }</>
                { shift_button(keys::STEPS_LATER, later_count, ROWS_PER_SHIFT) }
            </ol>
        </section>
    }
}

/// Renders a list item that shows `shift` more rows. A negative number shows earlier rows.
fn render_shift_button(label: String, shift: isize, sender: &TimelineSender) -> Html {
    let onclick = sender.callback(move |_| TimelineMsg::ShiftSteps(shift));
    html! { <li class="rest"><button class="plain" {onclick}>{ label }</button></li> }
}

#[derive(Properties)]
struct StepRowProps {
    row: StepRow,
    /// The selected step, if this row represents it.
    selected_step: Option<u32>,
    /// True if the row starts after the selected step.
    is_upcoming: bool,
    loaded: PtrEqRc<LoadedStore>,
    language: Language,
    sender: TimelineSender,
}

/// Compares the properties except `sender`, which always sends to the same timeline component.
impl PartialEq for StepRowProps {
    fn eq(&self, other: &Self) -> bool {
        let appearance = |props: &Self| {
            (
                props.selected_step,
                props.is_upcoming,
                props.language,
                props.loaded.token,
            )
        };
        self.row == other.row && appearance(self) == appearance(other)
    }
}

/// One row of the list. It is a component, so that moving by one step renders only the two rows
/// that change.
#[component]
fn StepRowView(props: &StepRowProps) -> Html {
    let shown = match props.row {
        StepRow::Step { number } => props.render_step(number),
        StepRow::Group { first, open, .. } => props.render_group(first, open),
    };
    shown.unwrap_or_default()
}

impl StepRowProps {
    fn render_step(&self, number: u32) -> Option<Html> {
        let outcome = &self.loaded.outcome;
        let step = steps::step(&outcome.trace, number)?;
        let class = classes!(
            self.row_classes(),
            format!("step-{}", steps::tone(outcome, step).id()),
            (number == self.loaded.verdict_data.deciding).then_some("deciding")
        );
        Some(html! {
            <li {class}>
                <button data-step={number.to_string()} data-rule={step.rule.to_string()}
                        aria-current={self.selected_step.map(|_| "step")}
                        tabindex={self.tabindex()}
                        onclick={self.sender.callback(move |_| TimelineMsg::Select(number))}>
                    { self.render_label(number.to_string(), &steps::sentence(step, self.language)) }
                </button>
            </li>
        })
    }

    /// Renders the row of the group that starts at the step `first`. A click selects the last step
    /// of a collapsed group, and collapses an expanded one. Returns `None` if no group contains
    /// that step.
    fn render_group(&self, first: u32, is_expanded: bool) -> Option<Html> {
        let group = steps::group_containing(&self.loaded.step_groups, first)?;
        let description =
            partition_steps::group_sentence(&self.loaded.outcome, group, self.language);
        let last = group.last;
        let toggle = self
            .sender
            .callback(move |_: MouseEvent| TimelineMsg::ToggleGroup { first });
        let onclick = if is_expanded {
            toggle.clone()
        } else {
            self.sender.callback(move |_| TimelineMsg::Select(last))
        };
        let toggle_label = self.language.text(if is_expanded {
            keys::STEPS_CLOSE
        } else {
            keys::STEPS_OPEN
        });
        Some(html! {
            <li class={classes!(self.row_classes(), "group", is_expanded.then_some("open"))}>
                <button data-first={first.to_string()} data-last={last.to_string()}
                        aria-current={self.selected_step.map(|_| "step")}
                        tabindex={self.tabindex()}
                        {onclick}>
                    { self.render_label(format!("{first}–{last}"), &description) }
                    { self.render_selected_inner_step(last) }
                </button>
                <button class="fold plain" aria-expanded={is_expanded.to_string()}
                        aria-label={toggle_label} title={toggle_label} onclick={toggle}>
                    { icons::chevron() }
                </button>
            </li>
        })
    }

    /// Renders the selected step if it is in this group but is not its `last` step. A link or the
    /// strip can select any step of a closed group, and the panel below the list then explains it.
    fn render_selected_inner_step(&self, last: u32) -> Option<Html> {
        let number = self.selected_step.filter(|number| *number != last)?;
        let step = steps::step(&self.loaded.outcome.trace, number)?;
        let sentence = steps::sentence(step, self.language);
        Some(self.render_label(step.number.to_string(), &sentence))
    }

    fn row_classes(&self) -> Classes {
        classes!(
            "step",
            self.selected_step.map(|_| "current"),
            self.is_upcoming.then_some("later")
        )
    }

    fn tabindex(&self) -> &'static str {
        if self.selected_step.is_some() {
            "0"
        } else {
            "-1"
        }
    }

    fn render_label(&self, number: String, sentence: &Sentence) -> Html {
        let content =
            render_button_text_with_tooltips(sentence, &self.loaded.broker_glossary(self.language));
        html! { <><span class="no">{ number }</span><span class="says">{ content }</span></> }
    }
}

/// Scrolls to the current row, and moves the focus to it if the focus was in the list.
pub fn scroll_to_current_step() {
    let Some(document) = web_sys::window().and_then(|window| window.document()) else {
        return;
    };
    let Ok(Some(current)) = document.query_selector("#steps [aria-current=step]") else {
        return;
    };
    scroll_within_container(&current);
    let focused = document.active_element();
    let inside = focused.is_some_and(|focused| focused.closest("#steps").ok().flatten().is_some());
    if inside && let Ok(current) = current.dyn_into::<HtmlElement>() {
        // A failure only leaves the focus where it was.
        let _ = current.focus();
    }
}
