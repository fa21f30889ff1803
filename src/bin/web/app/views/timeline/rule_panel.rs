//! Explains the selected step with the recovery rule that it applies, and a reference to the
//! broker's source code.

use crate::app::views::widgets::term_tooltips::render_with_glossary_tooltips;
use crate::app::views::{StepRenderContext, sentence};
use storescope::language::numbers;
use storescope::view_model::common::steps;
use storescope::view_model::compare::side_by_side;
use yew::prelude::*;

/// Explains the broker logic behind the selected step: its condition, its effect, its Java source
/// and the releases that have it.
pub fn render_rule_panel(shown: &StepRenderContext<'_>) -> Html {
    let language = shown.language;
    let outcome = &shown.loaded.outcome;
    let Some(step) = steps::step(&outcome.trace, shown.selected) else {
        return html! {};
    };
    let Some(rule) = outcome.rules.get(&step.rule) else {
        return html! {};
    };
    let terms = shown.broker_glossary();
    let part = |name: &str| {
        let key = format!("rule.{}.{name}", step.rule);
        language
            .find(&key)
            .map(|_| render_with_glossary_tooltips(&language.sentence(&key, &step.facts), &terms))
    };
    let family = outcome.broker.family.as_str();
    let releases = side_by_side::describe_rule_releases(rule, family, language);
    let fault = steps::describe_known_bug(outcome, &step.rule, language);
    html! {
        <div class="why" id="why" data-rule={step.rule.to_string()}>
            <dl>
                if let Some(when) = part("when") { <dt>{ language.text("why.when") }</dt><dd>{ when }</dd> }
                if let Some(then) = part("then") { <dt>{ language.text("why.then") }</dt><dd>{ then }</dd> }
                <dt>{ language.text("why.source") }</dt><dd><code>{ &*rule.source }</code><br />{ releases }</dd>
                if let Some(fault) = fault { <dt>{ language.text("why.fault") }</dt><dd>{ sentence::render_sentence(&fault) }</dd> }
            </dl>
            <p class="quiet"><code>{ &*step.rule }</code></p>
            if !step.tally.is_empty() {
                <table class="tally">
                    <caption>{ language.text("why.tally") }</caption>
                    { for step.tally.iter().map(|(id, count)| html! {
                        <tr><th scope="row">{ sentence::render_sentence(&steps::tally_sentence(id, language)) }</th>
                        <td>{ numbers::grouped(i64::try_from(*count).unwrap_or(i64::MAX)) }</td></tr>
                    }) }
                </table>
            }
        </div>
    }
}
