//! Explains the selected step with the recovery rule that it applies, and a reference to the
//! broker's source code.

use crate::app::views::widgets::term_tooltips::render_with_glossary_tooltips;
use crate::app::views::{StepRenderContext, sentence};
use storescope::language::{Language, keys, numbers};
use storescope::recovery::Step;
use storescope::view_model::common::steps;
use storescope::view_model::compare::side_by_side;
use yew::prelude::*;

/// Explains the broker logic behind the selected step: its condition, its effect, its Java source
/// and the releases that have it.
pub fn render_rule_panel(context: &StepRenderContext<'_>) -> Html {
    let language = context.language;
    let outcome = &context.loaded.outcome;
    let Some(step) = steps::step(&outcome.trace, context.step) else {
        return html! {};
    };
    let Some(rule) = outcome.rules.get(&step.rule) else {
        return html! {};
    };
    let family = outcome.broker.family.as_str();
    let releases = side_by_side::describe_rule_releases(rule, family, language);
    let known_bug = steps::describe_known_bug(outcome, &step.rule, language);
    html! {
        <div class="why" id="why" data-rule={step.rule.to_string()}>
            <dl>
                if let Some(condition) = render_rule_text(step, "when", context) {
                    <dt>{ language.text(keys::WHY_WHEN) }</dt>
                    <dd>{ condition }</dd>
                }
                if let Some(effect) = render_rule_text(step, "then", context) {
                    <dt>{ language.text(keys::WHY_THEN) }</dt>
                    <dd>{ effect }</dd>
                }
                <dt>{ language.text(keys::WHY_SOURCE) }</dt>
                <dd><code>{ &*rule.source }</code><br />{ releases }</dd>
                if let Some(known_bug) = known_bug {
                    <dt>{ language.text(keys::WHY_FAULT) }</dt>
                    <dd>{ sentence::render_sentence(&known_bug) }</dd>
                }
            </dl>
            <p class="quiet"><code>{ &*step.rule }</code></p>
            if !step.tally.is_empty() { { render_tally(step, language) } }
        </div>
    }
}

/// Renders the text `rule.<id>.<part>` with the step's facts, if the step's rule has that text.
fn render_rule_text(step: &Step, part: &str, context: &StepRenderContext<'_>) -> Option<Html> {
    let key = format!("rule.{}.{part}", step.rule);
    let has_text = context.language.find(&key).is_some();
    has_text.then(|| {
        let text = context.language.sentence(&key, &step.facts);
        render_with_glossary_tooltips(&text, &context.broker_glossary())
    })
}

/// Renders how often each rule applied inside a step.
fn render_tally(step: &Step, language: Language) -> Html {
    let rows = step.tally.iter().map(|(rule, count)| {
        html! {
            <tr>
                <th scope="row">
                    { sentence::render_sentence(&steps::tally_sentence(rule, language)) }
                </th>
                <td>{ numbers::grouped(i64::try_from(*count).unwrap_or(i64::MAX)) }</td>
            </tr>
        }
    });
    html! {
        <table class="tally"><caption>{ language.text(keys::WHY_TALLY) }</caption>{ for rows }</table>
    }
}
