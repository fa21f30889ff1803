//! The screen for an input that contains no store. It says what was expected, what was found, and
//! what to drop instead.

use super::inventory::{FileActions, render_inventory_table, render_latest_drop};
use crate::app::state::InputWithoutStore;
use crate::app::views::sentence;
use crate::app::{App, AppMsg};
use crate::landing::picker::render_file_pickers;
use storescope::facts;
use storescope::language::{Language, numbers};
use storescope::recovery::Severity;
use storescope::view_model::browse::inventory::Inventory;
use yew::html::Scope;
use yew::prelude::*;

/// The number of files listed, which is enough to recognise a wrong folder.
const MAX_LISTED_FILES: usize = 60;

/// Renders the findings, the file pickers and the first files of the input.
pub fn render_no_store_screen(
    input: &InputWithoutStore,
    actions: &FileActions,
    language: Language,
    link: &Scope<App>,
) -> Html {
    let files = &input.files;
    let more = facts! { n = files.len().saturating_sub(MAX_LISTED_FILES) };
    // Show the most severe findings first, because there may be thousands about unknown files.
    let mut findings: Vec<_> = input.opened.findings.iter().collect();
    findings.sort_by_key(|finding| finding.severity);
    let inventory = Inventory::without_log(&input.opened.findings);
    if inventory.is_some() {
        // The inventory says the same as these findings.
        findings.retain(|finding| {
            !["not-a-store", "loose-placed", "loose-unplaced"].contains(&finding.id.as_str())
        });
    }
    let is_error = |severity| severity == Severity::Error;
    html! {
        <main class="alone">
            <section id="problem" class="card work" role="alert">
                { for findings.iter().take(5).map(|finding| html! {
                    <p class={is_error(finding.severity).then_some("problem")} data-finding={finding.id.clone()}>
                        { sentence::render_sentence(&language.finding(finding)) }
                    </p>
                }) }
                if let Some(inventory) = &inventory {
                    <p class="problem">{ language.text("inventory.needs-log") }</p>
                    { render_inventory_table(inventory, language, |key| language.find(key).unwrap_or("")) }
                    <p>{ language.text("inventory.hint") }</p>
                } else {
                    <p>{ language.text("problem.next") }</p>
                }
                { render_file_pickers(language, &link.callback(AppMsg::FilesPicked)) }
                if !files.is_empty() {
                    <h2>{ language.text("problem.shown") }</h2>
                    <ul class="listing">
                        { for files.iter().take(MAX_LISTED_FILES).map(|(path, size)| {
                            let size = i64::try_from(*size).unwrap_or(i64::MAX);
                            html! { <li><code>{ path }</code><span class="quiet">{ numbers::bytes(size) }</span></li> }
                        }) }
                    </ul>
                    if files.len() > MAX_LISTED_FILES { <p class="quiet">{ language.plain("findings.more", &more) }</p> }
                }
                { render_latest_drop(actions, language) }
                <button onclick={link.callback(|_| AppMsg::StartOver)}>{ language.text("action.start-over") }</button>
            </section>
        </main>
    }
}
