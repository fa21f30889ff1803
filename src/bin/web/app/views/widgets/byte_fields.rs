//! Helpers that the hex view, the timeline and the message panel share for showing a record's bytes
//! and fields.

use std::ops::Range;
use storescope_bytes::decode::{FieldTree, Value};
use storescope_bytes::store::StorePath;
use storescope_language::{Language, keys};
use storescope_model::Location;
use storescope_model::contents::InspectedBytes;
use storescope_model::facts;
use storescope_view::Tone;
use storescope_view::browse::byte_rows::{self, ByteRun};
use yew::{Classes, Html, classes, html};

/// The number of field colours in the style sheet.
const FIELD_COLOURS: usize = 6;

/// Returns the CSS class that colours the field with this index.
pub fn field_colour_class(index: usize) -> String {
    format!("f{}", index % FIELD_COLOURS)
}

/// Returns the CSS classes of adjacent bytes in a hex dump.
pub fn run_classes(run: &ByteRun, selected_field: Option<usize>) -> Classes {
    let is_unused = run.zero && run.field.is_none();
    let is_selected = run.field.is_some() && run.field == selected_field;
    classes!(
        "run",
        run.field.map(field_colour_class),
        run.wrong.then_some("wrong"),
        is_unused.then_some("zero"),
        is_selected.then_some("on")
    )
}

/// Returns the CSS class that marks the row of a field with an invalid value.
pub fn invalid_value_class(value: &Value) -> Option<&'static str> {
    (byte_rows::tone(value) == Tone::Lost).then_some("wrong")
}

/// Says why decoding stopped before the end of the record, if it did.
pub fn render_decode_error(fields: &FieldTree, language: Language) -> Html {
    html! {
        if let Some(reason) = &fields.stopped {
            <p class="stopped">{ language.plain(keys::BYTES_STOPPED, &facts! { why = reason }) }</p>
        }
    }
}

/// Returns the name of the field that the bytes belong to, if there is one.
pub fn field_name(run: &ByteRun, inspected: &InspectedBytes) -> Option<String> {
    Some(inspected.fields.rows.get(run.field?)?.name.clone())
}

/// Returns the file offsets of the inspected bytes.
pub fn page_range(inspected: &InspectedBytes) -> Range<u64> {
    inspected.from..inspected.from + inspected.bytes.len() as u64
}

/// Formats a field's value. A checksum mismatch shows both the stored and the computed value.
pub fn format_field_value(value: &Value, language: Language) -> String {
    byte_rows::format_value(value, &|stored, computed| {
        let facts = facts! { stored = stored.to_owned(), computed = computed.to_owned() };
        language.plain(keys::BYTES_DIFFERS, &facts)
    })
}

/// The file offsets of the pages before and after the shown one, where the file has such a page.
#[derive(Clone, Copy)]
pub struct AdjacentPages {
    pub previous: Option<u64>,
    pub next: Option<u64>,
}

impl AdjacentPages {
    /// Finds the pages next to the inspected bytes.
    pub fn of(inspected: &InspectedBytes, page_bytes: u64) -> Self {
        let Range { start, end } = page_range(inspected);
        Self {
            previous: (start > 0).then(|| start.saturating_sub(page_bytes)),
            next: (end < inspected.file_size).then_some(end),
        }
    }
}

/// Returns the fields of the inspected record, or `None` if none was decoded.
pub fn decoded_fields(inspected: &InspectedBytes) -> Option<&FieldTree> {
    (!inspected.fields.rows.is_empty()).then_some(&inspected.fields)
}

/// Returns the bytes that the copy buttons offer for this selection.
pub fn bytes_to_copy(inspected: &InspectedBytes, selected_field: Option<usize>) -> &[u8] {
    byte_rows::field_bytes(
        inspected.from,
        &inspected.bytes,
        &inspected.fields,
        selected_field,
    )
}

/// Returns the location of one byte of a file before recovery.
pub fn byte_location(file: &StorePath, offset: u64) -> Location {
    Location::before(file, offset, 1)
}
