//! One row of the Export dialog: what is exported, a choice of format, and one button.

use crate::app::views::widgets::form::{select_value, use_select_value};
use storescope_language::{Language, keys};
use yew::prelude::*;

/// One way to export the subject of a row.
#[derive(Clone, PartialEq)]
pub struct ExportChoice {
    id: &'static str,
    label_key: &'static str,
    button_key: &'static str,
    export: Callback<MouseEvent>,
}

impl ExportChoice {
    pub fn file(id: &'static str, label_key: &'static str, export: Callback<MouseEvent>) -> Self {
        Self {
            id,
            label_key,
            button_key: keys::EXPORT_SAVE,
            export,
        }
    }

    pub fn clipboard(
        id: &'static str,
        label_key: &'static str,
        export: Callback<MouseEvent>,
    ) -> Self {
        Self {
            button_key: keys::TO_DO_COPY,
            ..Self::file(id, label_key, export)
        }
    }
}

#[derive(PartialEq, Properties)]
pub struct ExportRowProps {
    /// The controls have the ids `NAME-format` and `NAME-save`.
    pub name: &'static str,
    pub title_key: &'static str,
    pub about_key: &'static str,
    /// The first is the default.
    pub choices: Vec<ExportChoice>,
    pub is_busy: bool,
    pub language: Language,
    #[prop_or_default]
    pub children: Html,
}

#[component]
pub fn ExportRow(props: &ExportRowProps) -> Html {
    let ExportRowProps {
        name,
        choices,
        language,
        ..
    } = props;
    let chosen_id = use_state(String::new);
    let chosen = choices
        .iter()
        .find(|choice| choice.id == *chosen_id)
        .or(choices.first());
    let node = use_select_value(chosen.map_or("", |choice| choice.id).to_owned());
    let heading_id = format!("{name}-head");
    html! {
        <section class="export-row">
            <h3 id={heading_id.clone()}>{ language.text(props.title_key) }</h3>
            <select ref={node} id={format!("{name}-format")} aria-labelledby={heading_id.clone()}
                    onchange={move |event: Event| chosen_id.set(select_value(&event))}>
                { for choices.iter().map(|choice| html! {
                    <option value={choice.id}>{ language.text(choice.label_key) }</option>
                }) }
            </select>
            if let Some(choice) = chosen {
                <button id={format!("{name}-save")} class="primary" aria-describedby={heading_id}
                        disabled={props.is_busy} onclick={choice.export.clone()}>
                    { language.text(choice.button_key) }
                </button>
            }
            <div>
                <p>{ language.text(props.about_key) }</p>
                { props.children.clone() }
            </div>
        </section>
    }
}
