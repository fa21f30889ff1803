//! The crash lab's form for writing messages to a copy of the store with a simulated broker, and
//! for choosing when that broker crashes.

use crate::app::views::ViewProps;
use crate::app::views::widgets::form::input_value;
use storescope_language::keys;
use storescope_model::broker::RecoveryOptions;
use storescope_model::lab_action::{SimulatedMessageSpec, SimulatedWriteOrFault, WriteStage};
use storescope_view::navigation::lab;
use storescope_view::navigation::route::Route;
use yew::prelude::*;

/// A text field of the form.
struct FormField {
    id: &'static str,
    /// Returns the field's text.
    get: fn(&SimulatedMessageSpec) -> String,
    /// Applies typed text to the message.
    set: fn(&mut SimulatedMessageSpec, String),
}

/// The fields that both brokers have.
const COMMON_FIELDS: &[FormField] = &[
    FormField {
        id: "topic",
        get: |message| message.topic.clone(),
        set: |message, text| message.topic = text,
    },
    FormField {
        id: "queue",
        get: |message| message.queue.to_string(),
        set: |message, text| message.queue = text.trim().parse().unwrap_or(0),
    },
    FormField {
        id: "body",
        get: |message| message.body.clone(),
        set: |message, text| message.body = text,
    },
    FormField {
        id: "keys",
        get: |message| message.keys.clone(),
        set: |message, text| message.keys = text,
    },
    FormField {
        id: "count",
        get: |message| message.count.to_string(),
        set: |message, text| message.count = text.trim().parse().unwrap_or(1),
    },
];

/// The fields that only RocketMQ has.
const ROCKETMQ_FIELDS: &[FormField] = &[
    FormField {
        id: "tag",
        get: |message| message.tag.clone(),
        set: |message, text| message.tag = text,
    },
    FormField {
        id: "delay",
        get: |message| message.delay.to_string(),
        set: |message, text| message.delay = text.trim().parse().unwrap_or(0),
    },
];

/// Lets the user describe a message, and choose how far the simulated broker gets with writing it.
/// The form also has the button that empties the copy of the store.
#[component]
pub fn WriteMessagesForm(props: &ViewProps) -> Html {
    let language = props.language;
    let outcome = &props.loaded.outcome;
    let message = use_state(|| initial_message(props));
    // Kafka stores records, whereas RocketMQ stores messages.
    let is_rocketmq = !outcome.broker.has_partitions();
    let extra_fields = if is_rocketmq { ROCKETMQ_FIELDS } else { &[] };
    let inputs = COMMON_FIELDS
        .iter()
        .chain(extra_fields)
        .map(|field| render_field(field, &message, props));
    let write_buttons = lab::write_stages(outcome)
        .into_iter()
        .map(|(id, stage)| render_write_button(id, stage, &message, props));
    let empty_store = props.navigate_on_click(route_with_pinned_release(props).emptied(outcome));
    html! {
        <details class="lab-write">
            <summary id="lab-write">{ language.text(keys::LAB_WRITE) }</summary>
            <button type="button" class="small" id="lab-empty" onclick={empty_store}>
                { language.text(keys::LAB_WRITE_EMPTY) }
            </button>
            <div class="lab-fields">{ for inputs }</div>
            if is_rocketmq { { render_half_message_checkbox(&message, props) } }
            <p class="quiet">{ language.text(keys::LAB_WRITE_LEAD) }</p>
            <div class="lab-until">{ for write_buttons }</div>
        </details>
    }
}

/// Renders the checkbox that makes the message a RocketMQ half (transactional) message.
fn render_half_message_checkbox(
    message: &UseStateHandle<SimulatedMessageSpec>,
    props: &ViewProps,
) -> Html {
    let onchange = {
        let message = message.clone();
        move |_: Event| {
            message.set(SimulatedMessageSpec {
                half: !message.half,
                ..(*message).clone()
            })
        }
    };
    html! {
        <label>
            <input type="checkbox" data-write="half" checked={message.half} {onchange} />
            { props.language.text(keys::LAB_WRITE_HALF) }
        </label>
    }
}

/// Returns the message that prefills the form: the one that the user wrote last, if there is one.
fn initial_message(props: &ViewProps) -> SimulatedMessageSpec {
    for action in props.route.asked.actions.iter().rev() {
        if let SimulatedWriteOrFault::Live { message, .. } = action {
            return message.clone();
        }
    }
    lab::default_message_to_write(&props.loaded.outcome)
}

fn render_field(
    field: &FormField,
    message: &UseStateHandle<SimulatedMessageSpec>,
    props: &ViewProps,
) -> Html {
    let FormField { id, get, set } = *field;
    let value = get(message);
    let message = message.clone();
    let oninput = move |event: InputEvent| {
        let mut edited = (*message).clone();
        set(&mut edited, input_value(&event));
        message.set(edited);
    };
    let label = lab::write_form_label(&props.loaded.outcome, id, props.language);
    html! { <label>{ label }<input data-write={id} {value} {oninput} spellcheck="false" /></label> }
}

/// Renders a button that writes the message up to the stage `until`.
fn render_write_button(
    id: &'static str,
    until: WriteStage,
    message: &SimulatedMessageSpec,
    props: &ViewProps,
) -> Html {
    let action = SimulatedWriteOrFault::Live {
        message: message.clone(),
        until,
    };
    let onclick = props.navigate_on_click(route_with_pinned_release(props).with_lab_action(action));
    let label = lab::write_form_label(&props.loaded.outcome, id, props.language);
    html! { <button type="button" class="small" data-until={id} {onclick}>{ label }</button> }
}

/// Returns the current route with the detected release filled in, so that damage to the copy cannot
/// change which release is used.
pub fn route_with_pinned_release(props: &ViewProps) -> Route {
    Route {
        asked: RecoveryOptions {
            release: props.options_with_pinned_release().release,
            ..props.route.asked.clone()
        },
        ..props.route.clone()
    }
}
