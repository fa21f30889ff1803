//! The menu that saves the tracks as a picture. The worker draws it, because only it can redact the
//! problems and the steps.

use crate::app::cluster::ShownCluster;
use crate::app::query_sender::QuerySender;
use crate::app::views::widgets::focus::{close_menu, close_menu_on_escape};
use crate::app::views::widgets::report_request::{report_options, request_report};
use crate::app::views::widgets::tracks::picture::{self, PictureFormat};
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_view::report::consequences::AuthorNotes;
use storescope_view::report::{Figure, Format};
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub struct PictureMenuProps {
    /// What the tracks show.
    pub figure: Figure,
    pub cluster: Option<ShownCluster>,
    pub queries: QuerySender,
    pub language: Language,
}

#[component]
pub fn PictureMenu(props: &PictureMenuProps) -> Html {
    let language = props.language;
    let (with_names, error) = (use_state(|| false), use_state(|| None));
    let save = |id: &'static str, label: &'static str, format: PictureFormat| {
        let (queries, figure) = (props.queries.clone(), props.figure.clone());
        let cluster = props.cluster.clone();
        let (with_names, error) = (*with_names, error.setter());
        let onclick = move |event: MouseEvent| {
            close_menu(&event);
            let options =
                report_options(Format::Svg, language, with_names, &AuthorNotes::default());
            let (figures, error) = (vec![figure.clone()], error.clone());
            request_report(&queries, cluster.as_ref(), options, figures, move |svg| {
                let error = error.clone();
                wasm_bindgen_futures::spawn_local(async move {
                    error.set(
                        picture::save(svg, format, "storescope-timeline")
                            .await
                            .err(),
                    );
                });
            });
        };
        html! { <button {id} {onclick}>{ label }</button> }
    };
    let toggle_names = {
        let with_names = with_names.clone();
        move |_| with_names.set(!*with_names)
    };
    html! {
        <>
            <details class="menu" onkeydown={close_menu_on_escape}>
                <summary id="picture-menu" class="button">{ language.text(keys::PICTURE_SAVE) }</summary>
                <div class="card">
                    <label class="check">
                        <input id="picture-names" type="checkbox" checked={*with_names} onchange={toggle_names} />
                        { language.text(keys::PICTURE_NAMES) }
                    </label>
                    { save("picture-png", "PNG", PictureFormat::Png) }
                    { save("picture-svg", "SVG", PictureFormat::Svg) }
                </div>
            </details>
            if let Some(why) = &*error {
                <p class="problem-inline" role="alert">
                    { language.plain(keys::PICTURE_FAILED, &facts! { why = why }) }
                </p>
            }
        </>
    }
}
