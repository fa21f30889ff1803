//! Check says what was verified and what was not, and compares the simulation with a real log. What
//! it finds goes into the list of problems.

use super::server_log::ServerLogComparison;
use super::skipped_check::{SkippedValidationCard, skips_validation, startup_verdict};
use crate::app::query;
use crate::app::state::PtrEqRc;
use crate::app::views::ViewProps;
use crate::app::views::sentence::render_sentence;
use storescope::facts;
use storescope::language::keys;
use storescope::model::result::basis::{Basis, PremiseState};
use storescope::model::result::check_report::CheckReport;
use storescope::model::result::claim::ClaimState;
use storescope::model::result::outcome::{EndKind, LARGE_LOG_BYTES};
use storescope::view_model::navigation::route::View;
use storescope::view_model::problems::{describe_claims, describe_extent};
use storescope::view_model::summary::Summary;
use yew::prelude::*;

/// The check that reads every byte of the store.
pub struct FullCheck {
    pub report: Option<PtrEqRc<CheckReport>>,
    is_started: UseStateHandle<bool>,
}

/// Checks the store once that `is_wanted`, or if the startup itself verifies nothing. A large log
/// waits for its button.
#[hook]
pub fn use_full_check(view: &ViewProps, is_wanted: bool) -> FullCheck {
    let (report, is_started) = (use_state(|| None), use_state_eq(|| false));
    let outcome = &view.loaded.outcome;
    let starts_itself =
        (is_wanted || skips_validation(outcome)) && outcome.ledger.total.bytes <= LARGE_LOG_BYTES;
    let (queries, set_report, set_started) =
        (view.queries.clone(), report.setter(), is_started.setter());
    use_effect_with(*is_started || starts_itself, move |&starts| {
        if starts {
            set_started.set(true);
            queries.send(query::Check, move |report| {
                set_report.set(Some(PtrEqRc::new(*report)))
            });
        }
    });
    FullCheck {
        report: (*report).clone(),
        is_started,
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

/// Says outside Check that the list of problems may be incomplete, because the full check waits for
/// its button or could not read a file.
pub fn render_reminder(
    view: &ViewProps,
    check: &FullCheck,
    has_open_problem: bool,
) -> Option<Html> {
    let outcome = &view.loaded.outcome;
    let is_unverified = skips_validation(outcome) && outcome.end.kind == EndKind::Started;
    let applies = match &check.report {
        Some(report) => report.unread.is_some() || outcome.ledger.total.bytes > LARGE_LOG_BYTES,
        None => outcome.ledger.total.bytes > LARGE_LOG_BYTES && (is_unverified || has_open_problem),
    };
    (applies && view.loaded.has_file_contents()).then(|| {
        html! {
            <div class="notice" id="check-reminder">
                if check.report.is_none() {
                    <p>
                        if is_unverified { { render_sentence(&startup_verdict(view)) }{ " " } }
                        { view.language.text(keys::CHECK_MAY_FIND_MORE) }
                    </p>
                }
                { render_extent(view, check) }
            </div>
        }
    })
}

/// Says how much the full check has read, or offers to start it.
fn render_extent(view: &ViewProps, check: &FullCheck) -> Html {
    let language = view.language;
    let start = check.is_started.setter();
    let size = facts! { bytes = view.loaded.outcome.ledger.total.bytes };
    html! {
        <p role="status">
            if let Some(report) = &check.report {
                { describe_extent(report, &view.loaded.diagram_input(language)) }{ " " }
                { language.text(keys::CHECK_LISTED_ABOVE) }
                if let Some(error) = &report.unread {
                    { " " }<span class="problem-inline" role="alert">{ error.to_string() }</span>
                }
            } else if *check.is_started {
                { language.text(keys::CHECK_RUNNING) }
            } else {
                <button id="check-all" onclick={move |_| start.set(true)}>
                    { language.plain(keys::SELF_CHECK_CHECK, &size) }
                </button>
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
