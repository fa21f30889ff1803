//! The findings in the list of what is wrong: those of an open problem, and those that call for no
//! step.

use crate::app::views::ViewProps;
use crate::app::views::sentence::render_sentence;
use crate::app::views::widgets::finding::{render_evidence, render_finding, render_findings};
use storescope_bytes::decode::num::long_of;
use storescope_language::{keys, numbers};
use storescope_model::Finding;
use storescope_model::facts;
use storescope_view::navigation::route::View;
use storescope_view::problems::{FindingsByProblem, ListedProblem, SimilarFindings};
use yew::prelude::*;

/// The maximum number of findings shown of one kind. There may be thousands, because every unknown
/// file produces one.
const MAX_OF_KIND: usize = 200;

/// Renders one line for each kind of finding of a problem.
pub fn render_kinds(kinds: &[SimilarFindings], view: &ViewProps) -> Html {
    let linked = linked_kind(kinds.iter(), view);
    let lines = kinds.iter().map(|kind| html! {
        <FindingKind kind={kind.clone()} is_linked={has_id(kind, linked)} has_steps=true view={view.clone()} />
    });
    html! { <ul class="findings">{ for lines }</ul> }
}

/// Renders the end of the list. Notes wait for Check, and warnings are folded below any problems.
pub fn render_others(findings: &FindingsByProblem, view: &ViewProps) -> Html {
    let shows_check = view.route.view == View::Check;
    let is_same_group =
        |one: &ListedProblem, next: &ListedProblem| heading_key(one) == heading_key(next);
    let groups = findings.others.chunk_by(is_same_group).filter_map(|group| {
        let first = group.first()?;
        let is_serious = first.class.is_serious();
        if !is_serious && !shows_check {
            return None;
        }
        let is_linked = |problem| linked_kind(kinds_of(problem), view).is_some();
        let open = is_serious && findings.of_causes.is_empty()
            || group.iter().any(is_linked);
        let lines = group.iter().flat_map(|problem| {
            let linked = linked_kind(kinds_of(problem), view);
            kinds_of(problem).map(move |kind| html! {
                <FindingKind kind={kind.clone()} is_linked={has_id(kind, linked)} view={view.clone()} />
            })
        });
        let key = heading_key(first);
        Some(html! {
            <details {key} class="other-findings" id={is_serious.then_some("warnings")} {open}>
                <summary>{ view.language.text(key) }</summary>
                <ul class="findings">{ for lines }</ul>
            </details>
        })
    });
    groups.collect()
}

fn heading_key(problem: &ListedProblem) -> &'static str {
    if problem.class.is_serious() {
        keys::RESULT_WARNINGS
    } else {
        storescope_view::problems::heading_key(problem.class)
    }
}

fn kinds_of(problem: &ListedProblem) -> impl Iterator<Item = &SimilarFindings> {
    [&problem.cause].into_iter().chain(&problem.consequences)
}

/// Returns the number of the problem that has the finding which the route names.
pub fn linked_problem(findings: &FindingsByProblem, view: &ViewProps) -> Option<usize> {
    let mut problems = findings.of_causes.iter();
    Some(problems.position(|kinds| linked_kind(kinds.iter(), view).is_some())? + 1)
}

/// Returns the id of the kind that the route names, if that belongs to this problem. Links name a
/// finding as `ID@FILE@OFFSET`, and may add `/ID` for another kind of the same problem.
fn linked_kind<'f>(
    kinds: impl Iterator<Item = &'f SimilarFindings>,
    view: &'f ViewProps,
) -> Option<&'f str> {
    let link = view.route.filter(View::Check);
    kinds
        .flat_map(|kind| &kind.listed)
        .find_map(|finding: &Finding| {
            let mut rest = link.strip_prefix(finding.id.as_str())?;
            if let Some(place) = &finding.place {
                rest = rest.strip_prefix(&format!("@{}@{}", place.file, place.offset))?;
            }
            rest.strip_prefix('/')
                .or(rest.is_empty().then_some(finding.id.as_str()))
        })
}

fn has_id(kind: &SimilarFindings, id: Option<&str>) -> bool {
    kind.listed
        .first()
        .is_some_and(|first| id == Some(&first.id))
}

#[derive(PartialEq, Properties)]
struct KindProps {
    kind: SimilarFindings,
    is_linked: bool,
    #[prop_or_default]
    has_steps: bool,
    view: ViewProps,
}

/// A line that opens to show its findings. They are rendered only then, because each searches the
/// recovery for its step.
#[component]
fn FindingKind(props: &KindProps) -> Html {
    let KindProps { kind, view, .. } = props;
    // The full check can put another kind on this line, so the choice names its own.
    let toggled = use_state(|| None);
    let is_toggled = toggled.as_ref() == Some(&kind.title);
    let is_open = is_toggled != props.is_linked;
    let next = (!is_toggled).then(|| kind.title.clone());
    let render = if props.has_steps {
        render_evidence
    } else {
        render_finding
    };
    let shown = kind.listed.iter().take(MAX_OF_KIND);
    let more = kind.count.saturating_sub(shown.len() as u64);
    html! {
        <li data-findings-of={kind.listed.first().map(|first| first.id.clone())}>
            <button class="plain" aria-expanded={is_open.to_string()}
                    onclick={move |_| toggled.set(next.clone())}>
                { render_sentence(&kind.title) }
                if kind.count > 1 {
                    <span class="quiet">{ format!(" ({})", numbers::grouped(long_of(kind.count))) }</span>
                }
            </button>
            if is_open {
                <div>
                    { render_findings(shown, render, view) }
                    if more > 0 {
                        <p class="quiet">{ view.language.plain(keys::FINDINGS_MORE, &facts! { n = more }) }</p>
                    }
                </div>
            }
        </li>
    }
}
