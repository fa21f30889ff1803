//! The Result section. Its first view says what to do and why, with a diagram of the losses and the
//! key numbers.

pub mod banner;
mod cards;
pub mod check;
mod findings;
mod loss_menus;
pub mod losses;
mod manual_edits;
pub mod plans;
mod replicas;
mod server_log;
mod skipped_check;

use super::widgets::diagram_table::render_diagram_table;
use super::widgets::legend;
use super::widgets::svg::{self, DiagramInteraction};
use super::widgets::width_observer::WidthObserver;
use super::{ViewProps, sentence};
use storescope::language::keys;
use storescope::view_model::diagram::{self, DiagramClickAction, ExpandedRowGroups};
use storescope::view_model::summary::happened::what_happened;
use web_sys::Element;
use yew::prelude::*;

/// The component of the Result view.
#[component]
pub fn ResultScreen(view: &ViewProps) -> Html {
    let summary = banner::summary_with_recommendation(view);
    html! {
        <div class="result" id="result">
            if view.loaded.summary.stores.len() > 1 {
                <replicas::ReplicaComparisonCard ..view.clone() />
            }
            { banner::render_full_banner(view, summary.as_ref()) }
            <ResultDiagram ..view.clone() />
            <div class="result-cards">
                { summary.map(|summary| cards::render_result_summary_cards(view, &summary)) }
                { findings::render_findings(&view.loaded.outcome.findings, view.language) }
            </div>
            <skipped_check::SkippedValidationCard ..view.clone() />
        </div>
    }
}

/// Returns the width of an element in pixels, which is zero until it has been measured.
#[hook]
fn use_width(area: NodeRef) -> f64 {
    let width = use_state_eq(|| 0.0);
    use_effect_with((area, width.setter()), |(area, width)| {
        let width = width.clone();
        let on_resize = Callback::from(move |pixels| width.set(pixels));
        let observer = area
            .cast::<Element>()
            .and_then(|area| WidthObserver::observe(area, on_resize));
        move || drop(observer)
    });
    *width
}

/// Draws what recovery keeps and loses, or shows the same data as a table.
#[component]
fn ResultDiagram(view: &ViewProps) -> Html {
    let language = view.language;
    let area = use_node_ref();
    let width = use_width(area.clone());
    let expanded_groups = use_state(ExpandedRowGroups::default);
    let shows_table = use_state(|| false);
    let input = view.loaded.diagram_input(language);
    let is_measured = width > 0.0;
    let drawing = (is_measured && !*shows_table)
        .then(|| diagram::draw_result(&input, *expanded_groups, width));
    let on_click = Callback::from(move |action| {
        if let DiagramClickAction::Toggle(group) = action {
            expanded_groups.set(expanded_groups.toggled(group));
        }
    });
    let glossary = view.broker_glossary();
    let interaction = DiagramInteraction {
        on_command: Some(&on_click),
        terms: Some(&glossary),
    };
    html! {
        <section class="card result-diagram" aria-labelledby="diagram-head">
            { render_diagram_header(view, &shows_table) }
            <div ref={area}>
                if let Some(drawing) = &drawing {
                    { svg::render_diagram("result-map", drawing, interaction, html! {}) }
                }
                if *shows_table { { render_diagram_table(
                        "result-table", "diagram-head", &diagram::result_table(&input), language,
                    ) } }
            </div>
            if let Some(drawing) = &drawing {
                { legend::render_fill_style_legend(&drawing.fills_needing_legend(), language) }
            }
        </section>
    }
}

/// Renders what happened to the store, and the button that toggles the table.
fn render_diagram_header(view: &ViewProps, shows_table: &UseStateHandle<bool>) -> Html {
    let language = view.language;
    let description = what_happened(&view.loaded.outcome, language);
    let is_pressed = **shows_table;
    let setter = shows_table.setter();
    html! {
        <header>
            <h2 id="diagram-head" class={description.is_some().then_some("visually-hidden")}>
                { language.text(keys::RESULT_DIAGRAM) }
            </h2>
            if let Some(description) = &description {
                <p id="happened">{ sentence::render_sentence(description) }</p>
            }
            <button id="result-table-toggle" class="small" aria-pressed={is_pressed.to_string()}
                    onclick={move |_| setter.set(!is_pressed)}>
                { language.text(keys::TABLE_SHOW) }
            </button>
        </header>
    }
}
