//! Lists every published release of the store's broker, with the number and date of the tests
//! against the real broker.

use crate::app::query;
use crate::app::views::ViewProps;
use crate::app::views::widgets::table_head::render_table_head;
use crate::app::views::widgets::table_screen::render_folded;
use storescope_language::keys;
use storescope_model::facts;
use storescope_model::versions::matrix::{ReleaseTestResult, TestedRelease};
use yew::prelude::*;

const COLUMN_KEYS: [&str; 5] = [
    keys::MATRIX_RELEASE,
    keys::MATRIX_RULES,
    keys::MATRIX_CASES,
    keys::MATRIX_DIFFERENCES,
    keys::MATRIX_DATE,
];

/// The table of tested releases.
#[component]
pub fn TestedReleasesTable(props: &ViewProps) -> Html {
    let language = props.language;
    let family = &props.loaded.outcome.broker.family;
    let releases = use_state(Vec::new);
    let queries = props.queries.clone();
    let setter = releases.setter();
    use_effect_with(family.clone(), move |_| {
        queries.send(query::TestedReleases, move |releases| setter.set(releases));
    });
    if releases.is_empty() {
        return Html::default();
    }
    let table = html! {
        <>
            <p class="say">{ language.text(keys::MATRIX_LEAD) }</p>
            <table class="list" id="matrix">
                { render_table_head(&COLUMN_KEYS, language) }
                <tbody>
                    { for releases.iter().rev().map(|release| render_release_row(release, props)) }
                </tbody>
            </table>
        </>
    };
    let title = language.plain(keys::MATRIX_HEAD, &facts! { family = family });
    render_folded("tested-versions", &title, false, table)
}

/// Renders a release with the result of its tests, or with the module that it lacks.
fn render_release_row(tested: &TestedRelease, props: &ViewProps) -> Html {
    let is_shown = tested.release == props.loaded.outcome.broker.release;
    let result_cells = match &tested.proof {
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
                { props.language.plain(keys::MATRIX_LACKS, &facts! { module = module }) }
            </td>
        },
    };
    html! {
        <tr class={is_shown.then_some("on")}>
            <th scope="row">{ &tested.release }</th>
            <td>{ &tested.rules_of }</td>
            { result_cells }
        </tr>
    }
}
