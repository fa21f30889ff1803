//! Shows which groups have consumed the selected message.

use crate::app::views::{ViewProps, sentence};
use storescope_language::keys;
use storescope_model::contents::rows::MessageRow;
use storescope_view::browse::consumed_by;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct ConsumedByProps {
    pub row: MessageRow,
    pub view: ViewProps,
}

/// The line above a message's contents. It requests the committed offsets when it first appears.
#[component]
pub fn ConsumedBy(props: &ConsumedByProps) -> Html {
    let ConsumedByProps { row, view } = props;
    let request_offsets = view.request_offsets.clone();
    use_effect_with((), move |()| request_offsets.emit(()));
    let content = match &view.consumer_offsets {
        None => html! { { view.language.text(keys::POSITIONS_RUNNING) } },
        Some(Err(error)) => html! { { error } },
        Some(Ok(offsets)) => match consumed_by::describe(row, offsets, view.language) {
            Some(groups) => sentence::render_sentence(&groups),
            None => return html! {},
        },
    };
    html! { <p class="quiet" id="message-consumers">{ content }</p> }
}
