//! The menu that saves the tracks as a picture.

use crate::app::views::widgets::focus::{close_menu, close_menu_on_escape};
use crate::app::views::widgets::tracks::{PictureFormat, PictureRequest};
use storescope::language::{Language, keys};
use yew::prelude::*;

/// What the user does in the menu.
pub enum PictureChoice {
    ToggleNames,
    Save(PictureFormat),
}

/// The state of the menu.
#[derive(Default)]
pub struct PictureMenu {
    with_names: bool,
    /// The latest request, which the tracks carry out once.
    pub request: Option<PictureRequest>,
}

impl PictureMenu {
    pub fn choose(&mut self, choice: PictureChoice) {
        match choice {
            PictureChoice::ToggleNames => self.with_names = !self.with_names,
            PictureChoice::Save(format) => {
                self.request = Some(PictureRequest {
                    number: self.request.map_or(0, |last| last.number + 1),
                    format,
                    with_names: self.with_names,
                });
            }
        }
    }

    pub fn render(&self, language: Language, on_choice: &Callback<PictureChoice>) -> Html {
        let save = |id: &'static str, label: &'static str, format| {
            let onclick = on_choice.reform(move |event: MouseEvent| {
                close_menu(&event);
                PictureChoice::Save(format)
            });
            html! { <button {id} {onclick}>{ label }</button> }
        };
        html! {
            <details class="menu" onkeydown={close_menu_on_escape}>
                <summary id="picture-menu" class="button">{ language.text(keys::PICTURE_SAVE) }</summary>
                <div class="card">
                    <label class="check">
                        <input id="picture-names" type="checkbox" checked={self.with_names}
                               onchange={on_choice.reform(|_| PictureChoice::ToggleNames)} />
                        { language.text(keys::PICTURE_NAMES) }
                    </label>
                    { save("picture-png", "PNG", PictureFormat::Png) }
                    { save("picture-svg", "SVG", PictureFormat::Svg) }
                </div>
            </details>
        }
    }
}
