//! The screen for an input that contains no store. It says what was expected, what was found, and
//! what to drop instead.

use super::inventory::{FileActions, render_inventory_table, render_latest_drop};
use crate::app::state::InputWithoutStore;
use crate::app::views::sentence;
use crate::app::{App, AppMsg};
use crate::landing::picker::render_file_pickers;
use storescope_language::{Language, keys, numbers};
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::ids;
use storescope_model::{Finding, Severity};
use storescope_view::browse::inventory::Inventory;
use yew::html::Scope;
use yew::prelude::*;

/// The number of files listed, which is enough to recognise a wrong folder.
const MAX_LISTED_FILES: usize = 60;

const MAX_FINDINGS: usize = 5;

/// Renders why the input is not a store, its inventory if it has one, and its first files. The
/// buttons pick other files, reverse the latest drop, or start over.
pub fn render_no_store_screen(
    input: &InputWithoutStore,
    actions: &FileActions,
    language: Language,
    link: &Scope<App>,
) -> Html {
    let inventory = Inventory::without_log(&input.summary.findings);
    let findings = findings_to_show(&input.summary.findings, inventory.as_ref());
    html! {
        <main class="alone">
            <section id="problem" class="card work" role="alert">
                { for findings.iter().map(|finding| render_finding(finding, language)) }
                if let Some(inventory) = &inventory {
                    <p class="problem">{ language.text(keys::INVENTORY_NEEDS_LOG) }</p>
                    { render_inventory_table(inventory, language, |key| {
                        language.find(key).unwrap_or("")
                    }) }
                    <p>{ language.text(keys::INVENTORY_HINT) }</p>
                } else {
                    <p>{ language.text(keys::PROBLEM_NEXT) }</p>
                }
                { render_file_pickers(language, &link.callback(AppMsg::FilesPicked)) }
                if !input.files.is_empty() { { render_file_listing(&input.files, language) } }
                { render_latest_drop(actions, language) }
                <button onclick={link.callback(|_| AppMsg::StartOver)}>
                    { language.text(keys::ACTION_START_OVER) }
                </button>
            </section>
        </main>
    }
}

/// Returns the most severe findings that the inventory does not repeat. There may be thousands of
/// others, about unknown files.
fn findings_to_show<'f>(all: &'f [Finding], inventory: Option<&Inventory>) -> Vec<&'f Finding> {
    let mut findings: Vec<_> = all.iter().collect();
    if inventory.is_some() {
        // These say the same as the inventory.
        findings.retain(|finding| {
            finding.id != ids::NOT_A_STORE
                && !finding.is(FindingRole::PlacedFiles)
                && !finding.is(FindingRole::UnplacedFile)
        });
    }
    findings.sort_by_key(|finding| finding.severity);
    findings.truncate(MAX_FINDINGS);
    findings
}

fn render_finding(finding: &Finding, language: Language) -> Html {
    let is_error = finding.severity == Severity::Error;
    html! {
        <p class={is_error.then_some("problem")} data-finding={finding.id.clone()}>
            { sentence::render_sentence(&language.finding(finding)) }
        </p>
    }
}

/// Renders the paths and sizes of the first files, and the number of the others.
fn render_file_listing(files: &[(String, u64)], language: Language) -> Html {
    let items = files.iter().take(MAX_LISTED_FILES).map(|(path, size)| {
        let size = numbers::bytes(i64::try_from(*size).unwrap_or(i64::MAX));
        html! { <li><code>{ path }</code><span class="quiet">{ size }</span></li> }
    });
    let hidden_count = files.len().saturating_sub(MAX_LISTED_FILES);
    html! {
        <>
            <h2>{ language.text(keys::PROBLEM_SHOWN) }</h2>
            <ul class="listing">{ for items }</ul>
            if hidden_count > 0 {
                <p class="quiet">
                    { language.plain(keys::FINDINGS_MORE, &facts! { n = hidden_count }) }
                </p>
            }
        </>
    }
}
