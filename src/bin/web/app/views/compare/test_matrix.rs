//! Lists every published release of the store's broker, with the number and date of the tests
//! against the real broker.

use crate::app::query;
use crate::app::views::ViewProps;
use storescope::facts;
use storescope::recovery::versions::matrix::{ReleaseTestResult, TestedRelease};
use yew::prelude::*;

const COLUMN_KEYS: [&str; 5] = [
    "matrix.release",
    "matrix.rules",
    "matrix.cases",
    "matrix.differences",
    "matrix.date",
];

/// The table of tested releases.
#[component]
pub fn TestedReleasesTable(props: &ViewProps) -> Html {
    let language = props.language;
    let family = &props.loaded.outcome.broker.family;
    let lines = use_state(Vec::new);
    let queries = props.queries.clone();
    let setter = lines.setter();
    use_effect_with(family.clone(), move |_| {
        queries.send(query::TestedReleases, move |lines| setter.set(lines));
    });
    html! {
        if !lines.is_empty() {
            <h2>{ language.plain("matrix.head", &facts! { family = family }) }</h2>
            <p class="say">{ language.text("matrix.lead") }</p>
            <table class="list" id="matrix">
                <thead>
                    <tr>
                        { for COLUMN_KEYS.map(|key| html! {
                            <th scope="col">{ language.text(key) }</th>
                        }) }
                    </tr>
                </thead>
                <tbody>
                    { for lines.iter().rev().map(|line| render_release_row(line, props)) }
                </tbody>
            </table>
        }
    }
}

fn render_release_row(line: &TestedRelease, props: &ViewProps) -> Html {
    let is_shown = line.release == props.loaded.outcome.broker.release;
    let proof = match &line.proof {
        ReleaseTestResult::Run {
            cases,
            differences,
            date,
        } => html! {
            <>
                <td class="number">{ cases }</td>
                <td class="number">{ differences }</td>
                <td>{ date }</td>
            </>
        },
        ReleaseTestResult::Lacks(module) => html! {
            <td colspan="3">
                { props.language.plain("matrix.lacks", &facts! { module = module }) }
            </td>
        },
    };
    html! {
        <tr class={is_shown.then_some("on")}>
            <th scope="row">{ &line.release }</th>
            <td>{ &line.rules_of }</td>
            { proof }
        </tr>
    }
}
