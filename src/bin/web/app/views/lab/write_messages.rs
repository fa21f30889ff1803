//! The crash lab's form for writing messages to a copy of the store with a simulated broker, and
//! for choosing when that broker crashes.

use crate::app::views::ViewProps;
use crate::app::views::widgets::form::input_value;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use storescope_language::keys;
use storescope_model::broker::RecoveryOptions;
use storescope_model::lab_action::{SimulatedMessageSpec, SimulatedWriteOrFault, WriteStage};
use storescope_model::{Fact, facts};
use storescope_view::navigation::lab;
use storescope_view::navigation::route::Route;
use yew::prelude::*;

/// A field of the form.
struct FormField {
    id: &'static str,
    /// Returns the field's text.
    get: fn(&SimulatedMessageSpec) -> String,
    kind: FieldKind,
}

/// What a field accepts, and how that is applied to the message.
enum FieldKind {
    Text(fn(&mut SimulatedMessageSpec, String)),
    Number(RangeInclusive<u32>, fn(&mut SimulatedMessageSpec, u32)),
}

/// The fields that both brokers have.
const COMMON_FIELDS: &[FormField] = &[
    FormField {
        id: "topic",
        get: |message| message.topic.clone(),
        kind: FieldKind::Text(|message, text| message.topic = text),
    },
    FormField {
        id: "queue",
        get: |message| message.queue.to_string(),
        kind: FieldKind::Number(0..=99_999, |message, id| message.queue = id.cast_signed()),
    },
    FormField {
        id: "body",
        get: |message| message.body.clone(),
        kind: FieldKind::Text(|message, text| message.body = text),
    },
    FormField {
        id: "keys",
        get: |message| message.keys.clone(),
        kind: FieldKind::Text(|message, text| message.keys = text),
    },
    FormField {
        id: "count",
        get: |message| message.limited_count().to_string(),
        kind: FieldKind::Number(1..=SimulatedMessageSpec::MAX_COUNT, |message, count| {
            message.count = count
        }),
    },
];

/// The fields that only RocketMQ has.
const ROCKETMQ_FIELDS: &[FormField] = &[
    FormField {
        id: "tag",
        get: |message| message.tag.clone(),
        kind: FieldKind::Text(|message, text| message.tag = text),
    },
    FormField {
        id: "delay",
        get: |message| message.delay.to_string(),
        kind: FieldKind::Number(0..=255, |message, level| {
            message.delay = u8::try_from(level).unwrap_or(u8::MAX)
        }),
    },
];

/// The text that the user has typed, by the ID of its field. It stays as it is, even if invalid.
type TypedTexts = BTreeMap<&'static str, String>;

impl FormField {
    /// Applies typed text to the message, or says why the field does not accept it.
    fn apply(
        &self,
        text: &str,
        message: &mut SimulatedMessageSpec,
        props: &ViewProps,
    ) -> Result<(), String> {
        match &self.kind {
            FieldKind::Text(set) => set(message, text.to_owned()),
            FieldKind::Number(range, set) => {
                let number = text.trim().parse().ok().filter(|it| range.contains(it));
                let number = number.ok_or_else(|| {
                    let field = Fact::word(self.label(props));
                    let facts = facts! { field = field, from = *range.start(), to = *range.end() };
                    props.language.plain(keys::LAB_WRITE_INVALID, &facts)
                })?;
                set(message, number);
            }
        }
        Ok(())
    }

    fn label(&self, props: &ViewProps) -> &'static str {
        lab::write_form_label(&props.loaded.outcome, self.id, props.language)
    }
}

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
    let fields = COMMON_FIELDS.iter().chain(extra_fields);
    let typed = use_state(TypedTexts::new);
    let mut edited = (*message).clone();
    let error = fields.clone().find_map(|field| {
        let text = typed.get(field.id)?;
        field.apply(text, &mut edited, props).err()
    });
    let inputs = fields.map(|field| render_field(field, &message, &typed, props));
    let valid = error.is_none().then_some(&edited);
    let write_buttons = lab::write_stages(outcome)
        .into_iter()
        .map(|(id, stage)| render_write_button(id, stage, valid, props));
    let empty_store = props.navigate_on_click(route_with_pinned_release(props).emptied(outcome));
    html! {
        <details class="lab-write">
            <summary id="lab-write">{ language.text(keys::LAB_WRITE) }</summary>
            <button type="button" class="small" id="lab-empty" onclick={empty_store}>
                { language.text(keys::LAB_WRITE_EMPTY) }
            </button>
            <div class="lab-fields">{ for inputs }</div>
            if is_rocketmq { { render_half_message_checkbox(&message, props) } }
            if let Some(error) = &error {
                <p id="lab-invalid" class="problem-inline" role="alert">{ error }</p>
            }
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
    initial: &SimulatedMessageSpec,
    typed: &UseStateHandle<TypedTexts>,
    props: &ViewProps,
) -> Html {
    let (id, typed) = (field.id, typed.clone());
    let value = typed
        .get(id)
        .cloned()
        .unwrap_or_else(|| (field.get)(initial));
    let oninput = move |event: InputEvent| {
        let mut texts = (*typed).clone();
        texts.insert(id, input_value(&event));
        typed.set(texts);
    };
    let label = field.label(props);
    html! { <label>{ label }<input data-write={id} {value} {oninput} spellcheck="false" /></label> }
}

/// Renders a button that writes the message up to the stage `until`. Without one, it is disabled.
fn render_write_button(
    id: &'static str,
    until: WriteStage,
    message: Option<&SimulatedMessageSpec>,
    props: &ViewProps,
) -> Html {
    let onclick = message.cloned().map(|message| {
        let action = SimulatedWriteOrFault::Live { message, until };
        props.navigate_on_click(route_with_pinned_release(props).with_lab_action(action))
    });
    let disabled = onclick.is_none();
    let label = lab::write_form_label(&props.loaded.outcome, id, props.language);
    html! {
        <button type="button" class="small" data-until={id} {disabled} {onclick}>{ label }</button>
    }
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
