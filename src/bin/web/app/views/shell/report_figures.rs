//! The form with which the author adds views of the Timeline to the report.

use crate::app::views::ViewProps;
use crate::app::views::timeline::shown_figure;
use crate::app::views::widgets::form::input_value;
use storescope_language::keys;
use storescope_model::facts;
use storescope_view::report::Figure;
use yew::prelude::*;

/// Renders a caption field for each figure, and the button that adds the current view.
pub fn render_figures(figures: &UseStateHandle<Vec<Figure>>, view: &ViewProps) -> Html {
    let language = view.language;
    let row = |(index, figure): (usize, &Figure)| {
        let oninput = edit(figures, move |all, event: InputEvent| {
            if let Some(figure) = all.get_mut(index) {
                figure.caption = input_value(&event);
            }
        });
        let remove = edit(figures, move |all, _: MouseEvent| drop(all.remove(index)));
        let label = language.plain(keys::EXPORT_CAPTION, &facts! { n = index + 1 });
        html! {
            <div class="row figure">
                <input value={figure.caption.clone()} placeholder={label.clone()} aria-label={label} {oninput} />
                <button class="small" onclick={remove}>{ language.text(keys::EXPORT_REMOVE_FIGURE) }</button>
            </div>
        }
    };
    let shown = shown_figure(view);
    let add = edit(figures, move |all, _: MouseEvent| all.push(shown.clone()));
    html! {
        <>
            { for figures.iter().enumerate().map(row) }
            <p><button id="add-figure" class="small" onclick={add}>{ language.text(keys::EXPORT_ADD_FIGURE) }</button></p>
        </>
    }
}

fn edit<E>(
    figures: &UseStateHandle<Vec<Figure>>,
    change: impl Fn(&mut Vec<Figure>, E) + 'static,
) -> Callback<E> {
    let figures = figures.clone();
    Callback::from(move |event| {
        let mut all = (*figures).clone();
        change(&mut all, event);
        figures.set(all);
    })
}
