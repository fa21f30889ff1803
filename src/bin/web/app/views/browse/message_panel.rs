//! Shows one message or record: its fields, its properties or headers, and its payload as text,
//! JSON or hex.

use crate::app::views::ViewProps;
use crate::app::views::widgets::byte_fields::format_field_value;
use crate::app::views::widgets::clipboard;
use storescope_bytes::decode::Value;
use storescope_language::{Language, keys};
use storescope_model::contents::rows::{MessageDetails, PayloadPart};
use storescope_model::facts;
use storescope_view::browse::payload;
use storescope_view::common::broker_terms;
use yew::prelude::*;

/// A tab of the message panel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageTab {
    Fields,
    Properties,
    Text,
    Json,
    Hex,
    Bytes,
}

impl MessageTab {
    pub const ALL: [Self; 6] = [
        Self::Fields,
        Self::Properties,
        Self::Text,
        Self::Json,
        Self::Hex,
        Self::Bytes,
    ];

    /// Returns the tab's id in the markup.
    pub fn id(self) -> &'static str {
        match self {
            Self::Fields => "fields",
            Self::Properties => "properties",
            Self::Text => "text",
            Self::Json => "json",
            Self::Hex => "hex",
            Self::Bytes => "bytes",
        }
    }

    /// Returns the text key of the tab's title.
    pub fn title_key(self) -> &'static str {
        match self {
            Self::Fields => keys::BYTES_FIELDS,
            Self::Properties => keys::MESSAGE_PROPERTIES,
            Self::Text => keys::MESSAGE_TEXT,
            Self::Json => keys::MESSAGE_JSON,
            Self::Hex => keys::MESSAGE_HEX,
            Self::Bytes => keys::BYTES_BYTES,
        }
    }
}

/// How a payload is displayed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PayloadFormat {
    Text,
    Json,
    Hex,
}

/// Renders the content of a tab. The Bytes tab is empty here, because the caller mounts the hex
/// view for it.
pub fn render_message_tab(tab: MessageTab, message: &MessageDetails, props: &ViewProps) -> Html {
    match tab {
        MessageTab::Fields => render_fields(message, props.language),
        MessageTab::Properties => render_properties(message, props),
        MessageTab::Text => render_payloads(PayloadFormat::Text, message, props),
        MessageTab::Json => render_payloads(PayloadFormat::Json, message, props),
        MessageTab::Hex => render_payloads(PayloadFormat::Hex, message, props),
        MessageTab::Bytes => html! {},
    }
}

/// Renders the table of a message's fields, and the reason if decoding stopped early.
fn render_fields(message: &MessageDetails, language: Language) -> Html {
    let rows = message.fields.rows.iter().map(|field| {
        let is_wrong = matches!(field.value, Value::Differs { .. });
        html! {
            <tr class={is_wrong.then_some("wrong")} data-field={field.name.clone()}>
                <th scope="row">{ &field.name }</th>
                <td>{ format_field_value(&field.value, language) }</td>
            </tr>
        }
    });
    html! {
        <>
            <table class="fields wide" id="message-fields">{ for rows }</table>
            { render_omitted_row_count(message.fields.more, language) }
            if let Some(reason) = &message.fields.stopped {
                <p class="stopped">{ language.plain(keys::BYTES_STOPPED, &facts! { why = reason }) }</p>
            }
        </>
    }
}

fn render_properties(message: &MessageDetails, props: &ViewProps) -> Html {
    if message.properties.is_empty() {
        return html! {
            <p class="quiet say">{ props.broker_specific_text(keys::MESSAGE_NO_PROPERTIES) }</p>
        };
    }
    html! {
        <>
            <table class="fields wide" id="message-properties">
                { for message.properties.iter().map(|(name, value)| html! {
                    <tr data-property={name.clone()}>
                        <th scope="row">{ name }</th>
                        <td>{ value }</td>
                    </tr>
                }) }
            </table>
            { render_omitted_row_count(message.more_properties, props.language) }
        </>
    }
}

/// Renders the number of omitted rows, if there are any.
pub fn render_omitted_row_count(rows: u64, language: Language) -> Html {
    if rows == 0 {
        return html! {};
    }
    html! { <p class="quiet">{ language.plain(keys::MESSAGE_MORE_ROWS, &facts! { n = rows }) }</p> }
}

/// Renders every part of a message's payload in the given format.
fn render_payloads(format: PayloadFormat, message: &MessageDetails, props: &ViewProps) -> Html {
    let language = props.language;
    if message.parts.is_empty() {
        return html! { <p class="quiet say">{ language.text(keys::MESSAGE_NO_BODY) }</p> };
    }
    // Show headings only if the payload has several parts, such as a Kafka record's key and value.
    let shows_headings = message.parts.len() > 1;
    let parts = message.parts.iter().map(|part| {
        let heading = language.find(&format!("message.part.{}", part.name));
        html! {
            <>
                if shows_headings { <h3>{ heading.unwrap_or(&part.name) }</h3> }
                { render_payload(format, part, props) }
            </>
        }
    });
    html! {
        <>
            if message.compressed { <p class="quiet">{ language.text(keys::MESSAGE_COMPRESSED) }</p> }
            { for parts }
        </>
    }
}

/// Renders one part of a payload as hex, JSON or text, and says how many bytes were not fetched.
fn render_payload(format: PayloadFormat, part: &PayloadPart, props: &ViewProps) -> Html {
    let language = props.language;
    let id = format!("message-{}", part.name);
    let Some(bytes) = &part.bytes else {
        return render_notice(language.text(keys::MESSAGE_NULL), id);
    };
    if bytes.is_empty() {
        return render_notice(props.broker_specific_text(keys::MESSAGE_NO_BODY), id);
    }
    let omitted_bytes = part.size.saturating_sub(bytes.len() as u64);
    let content = match format {
        PayloadFormat::Hex => html! {
            <>
                <p>{ clipboard::render_copy_buttons(bytes, &props.copy, language) }</p>
                { render_hex_dump(part, bytes, &id) }
            </>
        },
        // A payload that was only partly fetched cannot be parsed as JSON.
        PayloadFormat::Json if omitted_bytes > 0 => {
            render_notice(language.text(keys::MESSAGE_LONG_JSON), id)
        }
        PayloadFormat::Json => render_json(bytes, id, props),
        PayloadFormat::Text => html! {
            <pre class="carried" {id}>{ String::from_utf8_lossy(bytes).into_owned() }</pre>
        },
    };
    html! {
        <>
            { content }
            if omitted_bytes > 0 {
                <p class="quiet">
                    { language.plain(keys::MESSAGE_MORE, &facts! { bytes = omitted_bytes }) }
                </p>
            }
        </>
    }
}

fn render_notice(text: &str, id: String) -> Html {
    html! { <p class="quiet say" {id}>{ text }</p> }
}

/// Renders a payload as indented JSON, or says why it is not JSON.
fn render_json(bytes: &[u8], id: String, props: &ViewProps) -> Html {
    let language = props.language;
    match payload::pretty_json(bytes) {
        Ok(json) => html! { <pre class="carried" {id}>{ json }</pre> },
        Err(error) => {
            let key = broker_terms::broker_specific_text_key(
                &props.loaded.outcome,
                keys::MESSAGE_NO_JSON,
                language,
            );
            render_notice(&language.plain(&key, &facts! { why = error }), id)
        }
    }
}

fn render_hex_dump(part: &PayloadPart, bytes: &[u8], id: &str) -> Html {
    let [offsets, digits, letters] = payload::hex_columns(part.at.unwrap_or(0), bytes);
    html! {
        <div class="hex wide" id={id.to_owned()} tabindex="0">
            <div class="row">
                <span class="at">{ offsets }</span>
                <span class="hexes">{ digits }</span>
                <span class="ascii">{ letters }</span>
            </div>
        </div>
    }
}
