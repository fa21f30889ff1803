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
    let glossary = context.broker_glossary();
    let rule_text = |name: &str| {
        let key = format!("rule.{}.{name}", step.rule);
        // Not every rule has both texts.
        language.find(&key)?;
        let text = language.sentence(&key, &step.facts);
        Some(render_with_glossary_tooltips(&text, &glossary))
    };
    let family = outcome.broker.family.as_str();
    let releases = side_by_side::describe_rule_releases(rule, family, language);
    let known_bug = steps::describe_known_bug(outcome, &step.rule, language);
    html! {
        <div class="why" id="why" data-rule={step.rule.to_string()}>
            <dl>
                if let Some(condition) = rule_text("when") {
                    <dt>{ language.text(keys::WHY_WHEN) }</dt>
                    <dd>{ condition }</dd>
                }
                if let Some(effect) = rule_text("then") {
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
