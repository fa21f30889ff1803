//! Shows how much the broker has read, written and removed up to the current step, and how much in
//! that step.

use crate::app::views::StepRenderContext;
use storescope::facts;
use storescope::language::numbers;
use storescope::view_model::common::broker_terms::broker_text;
use storescope::view_model::layout::step_changes::{self, Counter};
use yew::prelude::*;

/// Renders the counters that apply to this broker.
pub fn render_recovery_io_counters(shown: &StepRenderContext<'_>) -> Html {
    let outcome = &shown.loaded.outcome;
    let counters = step_changes::counters(shown.before, shown.now);
    let counters = counters
        .iter()
        .filter(|counter| !counter.is_of_entries || outcome.broker.rebuilds_entries);
    html! {
        <section class="counters" id="counters" aria-labelledby="counters-head">
            <span class="head" id="counters-head">{ shown.language.text("counter.label") }</span>
            <dl>{ for counters.map(|counter| render_counter(counter, shown)) }</dl>
        </section>
    }
}

fn render_counter(counter: &Counter, shown: &StepRenderContext<'_>) -> Html {
    let language = shown.language;
    let number = |value: i64| {
        if counter.is_bytes {
            numbers::bytes(value)
        } else {
            numbers::grouped(value)
        }
    };
    let more = (counter.more != 0).then(|| {
        let more = facts! { more = number(counter.more) };
        language.plain("counter.more", &more)
    });
    let label = broker_text(
        &shown.loaded.outcome,
        &format!("counter.{}", counter.id),
        language,
    );
    html! {
        <div class={classes!("counter", format!("counter-{}", counter.id), more.is_some().then_some("changed"))} data-counter={counter.id}
            data-value={counter.value.to_string()} data-more={counter.more.to_string()} title={numbers::grouped(counter.value)}>
            <dt>{ label }</dt><dd>{ number(counter.value) }if let Some(more) = more { <b>{ more }</b> }</dd>
        </div>
    }
}
