//! Lets a decoder report the name and the position of every field. A scan passes `()` to ignore
//! them, and the inspector collects them in a [`FieldTree`].

use serde::{Deserialize, Serialize};

/// Receives every field that a decoder reads, in order. `start` is relative to where the decoder
/// began.
pub trait Fields {
    /// Receives one field. `value` is called only if the receiver wants the value.
    fn field(
        &mut self,
        name: &'static str,
        start: usize,
        len: usize,
        value: impl FnOnce() -> Value,
    );
}

/// The unit type ignores all decoded fields. A log scan passes `()`, so that the compiler removes
/// the calls to `field`.
impl Fields for () {
    #[inline]
    fn field(&mut self, _: &'static str, _: usize, _: usize, _: impl FnOnce() -> Value) {}
}

/// A field's value. The variant determines how it is displayed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "as", content = "value", rename_all = "camelCase")]
pub enum Value {
    Int(i64),
    /// A bit pattern, such as a checksum or a magic number.
    Hex(u32),
    /// Milliseconds since 1970, UTC.
    Time(i64),
    Text(String),
    /// The length of opaque bytes.
    Bytes(u64),
    /// A checksum that does not match the data.
    Differs {
        stored: u32,
        computed: u32,
    },
}

/// One decoded field, with its position and its length in bytes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FieldRow {
    pub name: String,
    /// The position from the start of the file.
    pub start: u64,
    pub len: u64,
    pub value: Value,
}

/// The fields of one record, in file order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FieldTree {
    /// The kind of record, such as `message`, or `consume queue unit` for a consume queue entry.
    pub title: String,
    /// The position of the record in its file.
    pub start: u64,
    pub rows: Vec<FieldRow>,
    /// The number of rows that were left out to limit the size of the display.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub more: u64,
    /// The reason why the decoder stopped before the record's end, or `None` if the whole record
    /// was decoded.
    pub stopped: Option<String>,
}

/// Returns true for 0. It serves as a `skip_serializing_if` predicate.
pub fn is_zero<N: From<u8> + PartialEq>(number: &N) -> bool {
    *number == N::from(0)
}

impl FieldTree {
    /// Creates an empty tree for a record that begins at the file position `start`.
    pub fn new(title: &str, start: u64) -> Self {
        Self {
            title: title.to_owned(),
            start,
            ..Self::default()
        }
    }

    /// Returns the file position at which the last field ends.
    pub fn end(&self) -> u64 {
        self.rows
            .last()
            .map_or(self.start, |row| row.start.saturating_add(row.len))
    }

    /// Replaces the value of the first field with this name, if there is one.
    pub fn set(&mut self, name: &str, value: Value) {
        if let Some(row) = self.rows.iter_mut().find(|row| row.name == name) {
            row.value = value;
        }
    }
}

impl Fields for FieldTree {
    fn field(
        &mut self,
        name: &'static str,
        start: usize,
        len: usize,
        value: impl FnOnce() -> Value,
    ) {
        self.rows.push(FieldRow {
            name: name.to_owned(),
            start: self.start.saturating_add(super::num::u64_of(start)),
            len: super::num::u64_of(len),
            value: value(),
        });
    }
}
