//! Shows how much the broker has read, written and removed up to the current step, and how much in
//! that step.

use crate::app::views::StepRenderContext;
use storescope::facts;
use storescope::language::{keys, numbers};
use storescope::view_model::common::broker_terms::broker_text;
use storescope::view_model::layout::step_changes::{self, Counter};
use yew::prelude::*;

/// Renders the counters that apply to this broker.
pub fn render_recovery_io_counters(context: &StepRenderContext<'_>) -> Html {
    let outcome = &context.loaded.outcome;
    let counters = step_changes::counters(context.before, context.after);
    let counters = counters
        .iter()
        .filter(|counter| !counter.is_of_entries || outcome.broker.rebuilds_entries);
    html! {
        <section class="counters" id="counters" aria-labelledby="counters-head">
            <span class="head" id="counters-head">{ context.language.text(keys::COUNTER_LABEL) }</span>
            <dl>{ for counters.map(|counter| render_counter(counter, context)) }</dl>
        </section>
    }
}

/// Renders a counter's total, and its increase in the selected step if there is one.
fn render_counter(counter: &Counter, context: &StepRenderContext<'_>) -> Html {
    let language = context.language;
    let format_value = |value: i64| {
        if counter.is_bytes {
            numbers::bytes(value)
        } else {
            numbers::grouped(value)
        }
    };
    let increase = counter.more;
    let increase_label = (increase != 0).then(|| {
        language.plain(
            keys::COUNTER_MORE,
            &facts! { more = format_value(increase) },
        )
    });
    let label = broker_text(
        &context.loaded.outcome,
        &format!("counter.{}", counter.id),
        language,
    );
    let class = classes!(
        "counter",
        format!("counter-{}", counter.id),
        increase_label.is_some().then_some("changed")
    );
    html! {
        <div {class} data-counter={counter.id} data-value={counter.value.to_string()}
             data-more={increase.to_string()} title={numbers::grouped(counter.value)}>
            <dt>{ label }</dt>
            <dd>
                { format_value(counter.value) }
                if let Some(text) = increase_label { <b>{ text }</b> }
            </dd>
        </div>
    }
}
