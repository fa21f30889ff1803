//! The picture of the Result section: the tracks with the problems' pins, or their numbers as a
//! table.

use super::select_problem;
use crate::app::views::widgets::diagram_table::render_diagram_table;
use crate::app::views::widgets::tracks::{TrackEvent, TracksView};
use crate::app::views::{ViewProps, sentence};
use storescope::language::keys;
use storescope::view_model::diagram::pin::{Pin, Pins};
use storescope::view_model::diagram::{self, DiagramClickAction};
use storescope::view_model::summary::happened::what_happened;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub struct PictureProps {
    pub view: ViewProps,
    pub pins: Vec<Pin>,
    pub selected: Option<usize>,
}

/// Shows the log of the selected problem from close up, or else all of the most serious one's.
#[component]
pub fn ResultPicture(
    PictureProps {
        view,
        pins,
        selected,
    }: &PictureProps,
) -> Html {
    let (language, selected) = (view.language, *selected);
    let shows_table = use_state(|| false);
    // The partition that the user has opened, and the problem that was selected then.
    let opened = use_state(|| None::<(String, Option<usize>)>);
    let input = view.loaded.diagram_input(language);
    let shown = Pins {
        all: pins,
        selected,
    };
    let (log, window) = match &*opened {
        Some((log, since)) if *since == selected => (Some(log.as_str()), None),
        _ => (
            shown.log(&input),
            shown.selection().and_then(|pin| pin.window(&input)),
        ),
    };
    let (select, open) = (select_problem(view, selected), opened.setter());
    let on_event = Callback::from(move |event| match event {
        TrackEvent::Row(action) if let Some(number) = action.problem() => select.emit(number),
        TrackEvent::Row(DiagramClickAction::Open(log)) => open.set(Some((log, selected))),
        _ => {}
    });
    html! {
        <section class="result-picture" aria-labelledby="diagram-head">
            { render_header(view, &shows_table) }
            if *shows_table {
                { render_diagram_table("result-table", "diagram-head", &diagram::result_table(&input), language) }
            } else {
                <TracksView id="result-map" loaded={view.loaded.clone()} {language}
                    queries={view.queries.clone()} log={log.map(str::to_owned)} {window}
                    pins={pins.clone()} {selected} is_summary=true fills_height=true {on_event} />
            }
        </section>
    }
}

/// Renders what happened to the store, and the button that toggles the table.
fn render_header(view: &ViewProps, shows_table: &UseStateHandle<bool>) -> Html {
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
