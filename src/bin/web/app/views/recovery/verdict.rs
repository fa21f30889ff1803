//! The summary that every view shows, and the headline of the Recovery screen.

use crate::app::views::compare::background_runs::recovery_reached_verdict;
use crate::app::views::{ViewProps, sentence};
use storescope_language::{Language, Sentence, keys};
use storescope_model::result::basis::Basis;
use storescope_view::summary::{self, Invocation, Summary};
use yew::prelude::*;

/// Returns the summary of the result with the recommended action. Returns `None` while the repair
/// plans are being simulated, and for an edited copy of the store, which gets no recommendation.
pub fn summary_with_recommendation(view: &ViewProps) -> Option<Summary> {
    let ViewProps {
        loaded,
        background,
        language,
        ..
    } = view;
    let is_known =
        background.plans.is_some() || background.is_stopped || !recovery_reached_verdict(loaded);
    if !is_known || view.awaits_comparison() || loaded.is_simulation() {
        return None;
    }
    let (outcome, plans) = (&loaded.outcome, view.repair_plans());
    let hazards = &loaded.retention_findings;
    let mut summary = view.with_diagnosis(|diagnosed| {
        let summary = diagnosed.summary(hazards, *language, &invocation(view));
        if loaded.is_users_live_store() {
            diagnosed.with_known_first(summary, *language)
        } else {
            summary
        }
    });
    if !view.has_own_steps() {
        remove_remedy(&mut summary, *language);
    }
    Some(match loaded.starts_in_the_past() {
        true => summary.in_the_past(outcome, plans, *language),
        false => summary,
    })
}

/// Removes a node's own fix and the costs after it, because the cluster's steps apply.
fn remove_remedy(summary: &mut Summary, language: Language) {
    summary.fix = None;
    summary.conditions.clear();
    let costs = summary.causes.iter_mut().map(|cause| &mut cause.costs);
    for costs in costs.chain(&mut summary.other_costs) {
        costs.after_steps = vec![language.text(keys::CLUSTER_COST_SEE_ALL).to_owned()];
    }
}

/// Returns the options with which the command line analyses the store as the page has.
fn invocation(view: &ViewProps) -> Invocation {
    let asked = &view.loaded.options;
    let conf = view.loaded.summary.conf.as_ref();
    let of_capsule = conf.and_then(|conf| conf.replicas);
    let has_no_backup = asked.has_no_backup || conf.is_some_and(|conf| conf.has_no_backup);
    let basis = Basis::of(&view.loaded.outcome, view.repair_plans());
    let settings_file = basis.settings.facts.get("name").map(ToString::to_string);
    let chosen_time = asked.at.filter(|_| view.loaded.is_users_live_store());
    let options = [
        ("--broker", asked.release.clone()),
        ("--conf", settings_file),
        ("--backup", has_no_backup.then(|| "none".to_owned())),
        ("--at", chosen_time.map(|time| time.to_string())),
        (
            "--replicas",
            asked
                .replicas
                .or(of_capsule)
                .map(|copies| copies.to_string()),
        ),
    ];
    let options = options
        .into_iter()
        .filter_map(|(name, value)| Some((name, value?)));
    let settings = (asked.settings.iter()).map(|(key, value)| ("--set", format!("{key}={value}")));
    Invocation {
        paths: summary::store_placeholders(&view.loaded.outcome.findings),
        options: (options
            .chain(settings)
            .map(|(name, value)| (name.to_owned(), value)))
        .collect(),
        ..Invocation::default()
    }
}

/// Returns the headline while the advice is worked out, and for an edited copy, which gets none.
fn headline_without_advice(view: &ViewProps) -> Sentence {
    if view.loaded.is_simulation() {
        summary::consequence(&view.loaded.outcome, view.language)
    } else {
        Sentence::plain(view.language.text(keys::ADVICE_WORKING))
    }
}

/// Begins a headline that the rest of the log can still change.
pub(super) fn render_provisional_mark(language: Language) -> Html {
    html! { <span id="provisional-advice">{ language.text(keys::UNREAD_PROVISIONAL) }</span> }
}

pub(super) fn render_verdict(view: &ViewProps, summary: Option<&Summary>) -> Html {
    let Some(summary) = summary else {
        let headline = sentence::render_sentence(&headline_without_advice(view));
        return html! {
            <header class="headline">
                <h1 id="verdict">{ headline }</h1>
                if !view.loaded.is_simulation() { <progress aria-labelledby="verdict" /> }
            </header>
        };
    };
    let (lead, rest) = (summary.lead, summary.reason());
    html! {
        <header id="advice" class={classes!("headline", format!("verdict-{}", summary.tone.id()), lead.is_empty().then_some("bold-action"))}
                data-action={summary.action.as_str()}>
            <h1 id="verdict">
                { view.background.is_provisional().then(|| render_provisional_mark(view.language)) }
                <span class="action">{ lead }</span>{ sentence::render_sentence(&rest) }
            </h1>
        </header>
    }
}
