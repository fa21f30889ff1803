//! Check says what was verified and what was not, and compares the simulation with a real log. What
//! it finds goes into the list of problems.

use super::server_log::ServerLogComparison;
use super::skipped_check::{SkippedValidationCard, skips_validation};
use crate::app::query;
use crate::app::state::PtrEqRc;
use crate::app::views::ViewProps;
use crate::app::views::sentence::render_sentence;
use storescope_language::keys;
use storescope_model::result::basis::{Basis, PremiseState};
use storescope_model::result::check_report::CheckReport;
use storescope_model::result::claim::ClaimState;
use storescope_model::result::outcome::LARGE_LOG_BYTES;
use storescope_view::navigation::route::View;
use storescope_view::problems::{describe_claims, describe_extent};
use storescope_view::summary::Summary;
use yew::prelude::*;

/// The check that reads every byte of the store.
pub struct FullCheck {
    pub report: Option<PtrEqRc<CheckReport>>,
}

/// Checks the store once Check `is_shown`. A small one is also checked for the details of a
/// problem, and if the startup itself verifies nothing. The advice has read all of a large log, and
/// a second pass that starts unasked would start again after the user has cancelled it.
#[hook]
pub fn use_full_check(view: &ViewProps, is_shown: bool, has_open_problem: bool) -> FullCheck {
    let (report, is_started) = (use_state(|| None), use_state_eq(|| false));
    let outcome = &view.loaded.outcome;
    let is_small = outcome.ledger.total.bytes <= LARGE_LOG_BYTES;
    let is_wanted = is_shown || is_small && (has_open_problem || skips_validation(outcome));
    let (queries, set_report, set_started) =
        (view.queries.clone(), report.setter(), is_started.setter());
    use_effect_with(*is_started || is_wanted, move |&starts| {
        if starts {
            set_started.set(true);
            queries.send(query::Check, move |report| {
                set_report.set(Some(PtrEqRc::new(*report)))
            });
        }
    });
    FullCheck {
        report: (*report).clone(),
    }
}

pub fn render_check(view: &ViewProps, summary: Option<&Summary>, check: &FullCheck) -> Html {
    let language = view.language;
    let found = check
        .report
        .as_ref()
        .map(|report| report.findings.len().to_string());
    let close = view.navigate_on_click(view.route.in_view(View::Result));
    html! {
        <section id="check-view" aria-labelledby="check-head" data-findings={found}>
            <header>
                <h2 id="check-head">{ language.text(keys::NAV_CHECK) }</h2>
                <button class="small" onclick={close}>{ language.text(keys::CHECK_CLOSE) }</button>
            </header>
            { render_extent(view, check) }
            { render_claims(view) }
            if let Some(summary) = summary {
                <p id="basis" class="quiet">{ render_sentence(&summary.basis) }</p>
            }
            <SkippedValidationCard ..view.clone() />
            <ServerLogComparison ..view.clone() />
        </section>
    }
}

/// Says outside Check that the list of problems may be incomplete, because the full check could not
/// read a file.
pub fn render_reminder(view: &ViewProps, check: &FullCheck) -> Option<Html> {
    check.report.as_ref()?.unread.as_ref()?;
    view.loaded.has_file_contents().then(|| {
        html! { <div class="notice" id="check-reminder">{ render_extent(view, check) }</div> }
    })
}

/// Says how much the full check has read.
fn render_extent(view: &ViewProps, check: &FullCheck) -> Html {
    let language = view.language;
    html! {
        <p role="status">
            if let Some(report) = &check.report {
                { describe_extent(report, &view.loaded.diagram_input(language)) }{ " " }
                { language.text(keys::CHECK_LISTED_ABOVE) }
                if let Some(error) = &report.unread {
                    { " " }<span class="problem-inline" role="alert">{ error.to_string() }</span>
                }
            } else {
                { language.text(keys::CHECK_RUNNING) }
            }
        </p>
    }
}

/// Lists the subjects of the claims by their state, and the premises that nothing settles.
fn render_claims(view: &ViewProps) -> Html {
    let language = view.language;
    let basis = Basis::of(&view.loaded.outcome, view.repair_plans());
    let mut claims = describe_claims(view.repair_plans().unwrap_or_default(), language);
    for (premise, key) in [
        (&basis.files, keys::CHECK_UNCHECKED_FILES),
        (&basis.settings, keys::CHECK_UNCHECKED_SETTINGS),
        (&basis.space, keys::CHECK_UNCHECKED_SPACE),
        (&basis.owners, keys::CHECK_UNCHECKED_OWNERS),
    ] {
        if premise.state == PremiseState::Unknown {
            claims.push((ClaimState::Unchecked, language.text(key)));
        }
    }
    let column = |id: &'static str, heading, wanted: ClaimState| {
        let mut own = claims
            .iter()
            .filter(|(state, _)| *state == wanted)
            .peekable();
        own.peek()?;
        Some(html! {
            <div {id}>
                <h3>{ language.text(heading) }</h3>
                <ul>{ for own.map(|(_, subject)| html! { <li>{ *subject }</li> }) }</ul>
            </div>
        })
    };
    html! {
        <div class="claims">
            { column("verified", keys::CHECK_VERIFIED, ClaimState::Holds) }
            { column("explained", keys::CHECK_EXPLAINED, ClaimState::Explained) }
            { column("found-wrong", keys::CHECK_BROKEN, ClaimState::Broken) }
            { column("not-verified", keys::CHECK_NOT_VERIFIED, ClaimState::Unchecked) }
        </div>
    }
}
