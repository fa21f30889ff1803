//! The Check view lists everything that is wrong with the store, including what recovery ignores.

use super::server_log::ServerLogComparison;
use crate::app::query;
use crate::app::state::PtrEqRc;
use crate::app::views::ViewProps;
use crate::app::views::sentence::render_sentence;
use crate::app::views::widgets::finding::render_findings;
use crate::app::views::widgets::grouped_table::{Column, GroupedTable, Row, Rows, use_folding};
use crate::app::views::widgets::table_screen::TableScreen;
use storescope::decode::num::long_of;
use storescope::facts;
use storescope::language::{Language, Sentence, keys, numbers};
use storescope::model::Severity;
use storescope::model::result::check_report::CheckReport;
use storescope::view_model::navigation::route::View;
use storescope::view_model::problems::{self, ListedProblem, SimilarFindings};
use yew::prelude::*;

/// The number of problems that a section shows before the user asks for more.
const FIRST_ROWS: usize = 30;

/// The component of the Check view.
#[component]
pub fn IntegrityCheckView(props: &ViewProps) -> Html {
    let report = use_state(|| None::<PtrEqRc<CheckReport>>);
    let (queries, setter) = (props.queries.clone(), report.setter());
    use_effect_with((), move |()| {
        queries.send(query::Check, move |report| {
            setter.set(Some(PtrEqRc::new(*report)))
        })
    });
    match &*report {
        Some(report) => html! { <Problems report={report.clone()} view={props.clone()} /> },
        None => html! {
            <div class="view" id="check-view">
                <p class="waiting" role="status">{ props.language.text(keys::CHECK_RUNNING) }</p>
            </div>
        },
    }
}

#[derive(PartialEq, Properties)]
struct ProblemsProps {
    report: PtrEqRc<CheckReport>,
    view: ViewProps,
}

#[component]
fn Problems(ProblemsProps { report, view }: &ProblemsProps) -> Html {
    let language = view.language;
    let input = view.loaded.diagram_input(language);
    let problems = problems::list_problems(report, view.repair_plans().unwrap_or_default(), &input);
    let problems: Vec<_> = problems.iter().map(|it| (key_of(it), it)).collect();
    let (selected, findings) = selection(&problems, view.route.filter(View::Check)).unzip();
    let table = GroupedTable {
        id: "problems",
        columns: vec![
            Column(language.text(keys::PROBLEMS_COLUMN_PROBLEM), "third"),
            Column(language.text(keys::PROBLEMS_COLUMN_COUNT), "number"),
            Column(
                language.text(keys::PROBLEMS_COLUMN_PLACE),
                "fifth wide-only",
            ),
            Column(language.text(keys::PROBLEMS_COLUMN_EFFECT), "wide-only"),
        ],
        language,
        folding: use_folding(),
        selected: selected.unwrap_or_default(),
        on_select: view.select_row(),
    };
    let rows = table.render(|rows| {
        for section in problems.chunk_by(|(_, one), (_, next)| one.class == next.class) {
            let class = section[0].1.class;
            let key = class.heading_key();
            let has_selected = section
                .iter()
                .any(|(key, _)| table.selected.starts_with(key));
            let starts_open = class.is_serious() || has_selected;
            if rows.section(key, language.text(key), section.len(), starts_open) {
                rows.some(key, section, FIRST_ROWS, |rows, (key, problem)| {
                    add_problem(rows, key, problem, view)
                });
            }
        }
    });
    let lead = html! {
        <>
            <p>{ problems::describe_extent(report, &input) }</p>
            if let Some(error) = &report.unread {
                <p class="problem-inline" role="alert">{ error.to_string() }</p>
            }
        </>
    };
    let panel = html! {
        if let Some(findings) = findings {
            <h2>{ render_sentence(&findings.title) }</h2>
            { render_findings(findings.listed.iter(), view) }
        }
    };
    let headline = problems::headline(problems.iter().map(|(_, it)| *it), language);
    html! {
        <div class="view table-screen" id="check-view"
             data-findings={report.findings.len().to_string()}>
            <TableScreen {language} {headline} {lead} {panel}>
                { rows }
                <ServerLogComparison ..view.clone() />
            </TableScreen>
        </div>
    }
}

/// Returns a key that stays the same when the advice adds further problems.
fn key_of(problem: &ListedProblem) -> String {
    let cause = problem.cause.listed.first();
    let place = cause.and_then(|cause| cause.place.as_ref());
    let place = place.map(|place| format!("@{}@{}", place.file, place.offset));
    format!("{}{}", id_of(&problem.cause), place.unwrap_or_default())
}

fn id_of(findings: &SimilarFindings) -> &str {
    findings.listed.first().map_or("", |finding| &finding.id)
}

/// Returns the key and the findings of the row that the route names, or else of the first problem.
fn selection<'p>(
    problems: &[(String, &'p ListedProblem)],
    wanted: &str,
) -> Option<(String, &'p SimilarFindings)> {
    let mut rows = problems.iter().flat_map(|(key, problem)| {
        let consequences = problem.consequences.iter();
        let children = consequences.map(move |kind| (format!("{key}/{}", id_of(kind)), kind));
        [(key.clone(), &problem.cause)].into_iter().chain(children)
    });
    let first = problems.first().filter(|(_, it)| it.class.is_serious());
    rows.find(|(key, _)| key == wanted)
        .or(first.map(|(key, problem)| (key.clone(), &problem.cause)))
}

fn add_problem(rows: &mut Rows<'_>, key: &str, problem: &ListedProblem, view: &ViewProps) {
    let severity = problem.cause.listed.first().map(|cause| cause.severity);
    let is_open = rows.row(Row {
        key: key.to_owned(),
        class: match severity.filter(|_| problem.class.is_serious()) {
            Some(Severity::Error) => Some("error"),
            Some(Severity::Warning) => Some("warning"),
            _ => None,
        },
        has_children: !problem.consequences.is_empty(),
        ..row_of(&problem.cause, &problem.effect, view.language)
    });
    for kind in problem.consequences.iter().filter(|_| is_open) {
        let text = kind.listed.first().map(|it| view.language.finding(it));
        rows.row(Row {
            key: format!("{key}/{}", id_of(kind)),
            is_child: true,
            ..row_of(kind, &text.unwrap_or_default(), view.language)
        });
    }
}

fn row_of(findings: &SimilarFindings, details: &Sentence, language: Language) -> Row {
    let place = findings.listed.first().and_then(|it| it.place.as_ref());
    let file = place.map(|it| language.sentence(keys::PROBLEMS_FILE, &facts! { path = &it.file }));
    Row {
        name: render_sentence(&findings.title),
        cells: vec![
            numbers::grouped(long_of(findings.count)).into(),
            render_sentence(&file.unwrap_or_default()),
            details.to_string().into(),
        ],
        ..Row::default()
    }
}
