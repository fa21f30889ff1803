//! The warnings that call for no step, and the folded list of everything that the simulation has
//! noted.

use crate::app::views::{ViewProps, sentence};
use storescope::facts;
use storescope::language::{Language, keys};
use storescope::model::{Finding, Severity};
use storescope::view_model::navigation::route::View;
use storescope::view_model::results::consumer_offsets::serious_incident_labels;
use storescope::view_model::summary::Warning;
use yew::prelude::*;

/// The maximum number of findings shown. There may be thousands, because every unknown file
/// produces one.
const MAX_FINDINGS: usize = 40;

/// Renders the list, or nothing if it is empty.
pub fn render_findings(findings: &[Finding], language: Language) -> Html {
    if findings.is_empty() {
        return html! {};
    }
    let more = findings.len().saturating_sub(MAX_FINDINGS);
    html! {
        <details id="findings" class="findings">
            <summary>{ language.plain(keys::FINDINGS_HEAD, &facts! { n = findings.len() }) }</summary>
            <ul tabindex="0">
                { for findings.iter().take(MAX_FINDINGS).map(|finding| html! {
                    <li class={severity_class(finding.severity)} data-finding={finding.id.clone()}>
                        { sentence::render_sentence(&language.finding(finding)) }
                    </li>
                }) }
                if more > 0 {
                    <li class="quiet">{ language.plain(keys::FINDINGS_MORE, &facts! { n = more }) }</li>
                }
            </ul>
        </details>
    }
}

/// Renders the first warnings as summaries that unfold, the others folded together, and a link to
/// the Consumers view if it shows serious incidents.
pub fn render_warnings(view: &ViewProps, warnings: &[Warning]) -> Html {
    const MAX_WARNINGS: usize = 2;
    let language = view.language;
    let has_consumer_incidents = (view.loaded_consumer_offsets())
        .is_some_and(|offsets| !serious_incident_labels(offsets, language).is_empty());
    if warnings.is_empty() && !has_consumer_incidents {
        return html! {};
    }
    let full_text = |warning: &Warning| {
        html! {
            <p data-finding={warning.finding.id.clone()}>
                { sentence::render_sentence(&language.finding(&warning.finding)) }
            </p>
        }
    };
    let (visible, folded) = warnings.split_at(warnings.len().min(MAX_WARNINGS));
    html! {
        <section id="warnings">
            <h3>{ language.text(keys::RESULT_WARNINGS) }</h3>
            { for visible.iter().map(|warning| html! {
                <details>
                    <summary>{ sentence::render_sentence(&warning.short) }</summary>
                    { full_text(warning) }
                </details>
            }) }
            if !folded.is_empty() {
                <details>
                    <summary>
                        { language.plain(keys::RESULT_MORE_WARNINGS, &facts! { n = folded.len() }) }
                    </summary>
                    { for folded.iter().map(full_text) }
                </details>
            }
            if has_consumer_incidents {
                <button id="to-positions" class="plain link"
                        onclick={view.navigate_on_click(view.route.in_view(View::Positions))}>
                    { language.text(keys::RESULT_CONSUMERS) }
                </button>
            }
        </section>
    }
}

fn severity_class(severity: Severity) -> &'static str {
    match severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
        Severity::Info => "info",
    }
}
