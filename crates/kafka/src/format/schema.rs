//! A decoder for Kafka's message schemas, as far as on-disk records need it. A schema is an ordered
//! list of named, versioned fields, with one of two encodings.
//!
//! | encoding | layout |
//! |---|---|
//! | plain | fields in order; strings have a two-byte length and byte arrays a four-byte length; -1 is null |
//! | flexible | lengths are varints of the length plus one, and 0 is null; tagged fields follow at the end of the struct |
//!
//! Each message type has its own first flexible version (see [`Version`]). The schemas themselves
//! are in the modules of their records.

use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD};
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::decode::{Cursor, CursorError, Value};

/// A decoded value, which may contain nested values.
#[derive(Clone, Debug, PartialEq)]
pub enum SchemaValue {
    Null,
    Bool(bool),
    Int(i64),
    Double(f64),
    /// Milliseconds since 1970.
    Time(i64),
    Text(String),
    Bytes(Vec<u8>),
    Uuid(String),
    Struct(Members),
    List(Vec<SchemaValue>),
}

impl SchemaValue {
    /// Returns the members of a struct, or `None` for any other value.
    pub(crate) fn members(&self) -> Option<&Members> {
        match self {
            Self::Struct(members) => Some(members),
            _ => None,
        }
    }
}

/// The decoded fields of a struct, with their names, in encoded order.
pub type Members = Vec<(&'static str, SchemaValue)>;

/// The type of a schema field.
#[derive(Clone, Copy)]
pub enum FieldType {
    Bool,
    Byte,
    Short,
    UnsignedShort,
    Int,
    Long,
    /// A long, in milliseconds since 1970.
    Time,
    Double,
    Uuid,
    Text,
    Bytes,
    Struct(&'static [Field]),
    List(&'static FieldType),
}

/// A field, and the versions that have it.
pub struct Field {
    name: &'static str,
    kind: FieldType,
    since: i16,
    until: i16,
    /// The tag of an optional field, which is written only if it differs from its default.
    tag: Option<usize>,
}

impl Field {
    /// Creates an untagged field that every version has.
    pub const fn new(name: &'static str, kind: FieldType) -> Self {
        Self {
            name,
            kind,
            since: 0,
            until: i16::MAX,
            tag: None,
        }
    }

    /// Sets the first version that has the field.
    pub const fn since(self, since: i16) -> Self {
        Self { since, ..self }
    }

    /// Sets the last version that has the field.
    pub const fn until(self, until: i16) -> Self {
        Self { until, ..self }
    }

    /// Makes the field a tagged field.
    pub const fn tag(self, tag: usize) -> Self {
        Self {
            tag: Some(tag),
            ..self
        }
    }

    fn is_in_version(&self, version: Version) -> bool {
        (self.since..=self.until).contains(&version.number)
    }
}

/// The version of a message and the encoding that it uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Version {
    pub number: i16,
    pub is_flexible: bool,
}

impl Version {
    /// Returns a version with the plain encoding.
    pub const fn plain(number: i16) -> Self {
        Self {
            number,
            is_flexible: false,
        }
    }

    /// Returns a version with the flexible encoding.
    pub const fn flexible(number: i16) -> Self {
        Self {
            number,
            is_flexible: true,
        }
    }
}

/// Decodes the fields that `version` has. Any bytes after them are left in the cursor.
pub fn read_struct(
    cursor: &mut Cursor<'_>,
    fields: &'static [Field],
    version: Version,
) -> Result<Members, CursorError> {
    let mut members = Members::new();
    for field in fields {
        if field.tag.is_none() && field.is_in_version(version) {
            members.push((field.name, read_value(cursor, field.kind, version)?));
        }
    }
    if version.is_flexible {
        read_tagged_fields(cursor, fields, version, &mut members)?;
    }
    Ok(members)
}

/// Reads one field of the given type, including nested structures and lists.
fn read_value(
    cursor: &mut Cursor<'_>,
    kind: FieldType,
    version: Version,
) -> Result<SchemaValue, CursorError> {
    Ok(match kind {
        FieldType::Bool => SchemaValue::Bool(cursor.i8()? != 0),
        FieldType::Byte => SchemaValue::Int(cursor.i8()?.into()),
        FieldType::Short => SchemaValue::Int(cursor.i16()?.into()),
        FieldType::UnsignedShort => SchemaValue::Int(cursor.i16()?.cast_unsigned().into()),
        FieldType::Int => SchemaValue::Int(cursor.i32()?.into()),
        FieldType::Long => SchemaValue::Int(cursor.i64()?),
        FieldType::Time => SchemaValue::Time(cursor.i64()?),
        FieldType::Double => SchemaValue::Double(f64::from_bits(cursor.i64()?.cast_unsigned())),
        FieldType::Uuid => {
            let mut uuid = [0; 16];
            uuid.copy_from_slice(cursor.take(16)?);
            SchemaValue::Uuid(uuid_text(uuid))
        }
        FieldType::Text => match read_length(cursor, kind, version)? {
            None => SchemaValue::Null,
            Some(len) => SchemaValue::Text(String::from_utf8_lossy(cursor.take(len)?).into_owned()),
        },
        FieldType::Bytes => match read_length(cursor, kind, version)? {
            None => SchemaValue::Null,
            Some(len) => SchemaValue::Bytes(cursor.take(len)?.to_vec()),
        },
        FieldType::Struct(fields) => SchemaValue::Struct(read_struct(cursor, fields, version)?),
        FieldType::List(element_type) => match read_length(cursor, kind, version)? {
            None => SchemaValue::Null,
            Some(count) => {
                let elements = (0..count).map(|_| read_value(cursor, *element_type, version));
                SchemaValue::List(elements.collect::<Result<_, _>>()?)
            }
        },
    })
}

/// Reads the length prefix of a field of the type `kind`. Returns `None` for null.
fn read_length(
    cursor: &mut Cursor<'_>,
    kind: FieldType,
    version: Version,
) -> Result<Option<usize>, CursorError> {
    if version.is_flexible {
        return Ok(unsigned_varint(cursor)?.checked_sub(1));
    }
    let len = if matches!(kind, FieldType::Text) {
        i32::from(cursor.i16()?)
    } else {
        cursor.i32()?
    };
    Ok(usize::try_from(len).ok())
}

/// Reads an unsigned varint of at most five bytes (`ByteUtils.readUnsignedVarint`).
pub fn unsigned_varint(cursor: &mut Cursor<'_>) -> Result<usize, CursorError> {
    let mut value = 0usize;
    for shift in [0, 7, 14, 21, 28] {
        let byte = usize::from(cursor.i8()?.cast_unsigned());
        value |= (byte & 0x7f).checked_shl(shift).unwrap_or(0);
        if byte & 0x80 == 0 {
            return Ok(value);
        }
    }
    // The varint is longer than five bytes. To return a `CursorError`, request more bytes than any
    // input can have.
    cursor.take(usize::MAX).map(<[u8]>::len)
}

/// Decodes the tagged fields at the end of a struct.
fn read_tagged_fields(
    cursor: &mut Cursor<'_>,
    fields: &'static [Field],
    version: Version,
    members: &mut Members,
) -> Result<(), CursorError> {
    for _ in 0..unsigned_varint(cursor)? {
        let tag = unsigned_varint(cursor)?;
        let len = unsigned_varint(cursor)?;
        let bytes = cursor.take(len)?;
        let known = fields
            .iter()
            .find(|field| field.tag == Some(tag) && field.is_in_version(version));
        members.push(match known {
            Some(field) => (
                field.name,
                read_value(&mut Cursor::whole(bytes), field.kind, version)?,
            ),
            None => ("unknown tag", SchemaValue::Bytes(bytes.to_vec())),
        });
    }
    Ok(())
}

/// Formats an id as Kafka does: URL-safe base64 without padding.
pub(crate) fn uuid_text(uuid: [u8; 16]) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(uuid)
}

/// Returns the member with this name.
pub fn get<'m>(members: &'m Members, name: &str) -> Option<&'m SchemaValue> {
    let mut members = members.iter();
    members.find(|(of, _)| *of == name).map(|(_, node)| node)
}

/// Returns a string member, or `None` if it is absent or null.
pub fn text<'m>(members: &'m Members, name: &str) -> Option<&'m str> {
    match get(members, name) {
        Some(SchemaValue::Text(text)) => Some(text),
        _ => None,
    }
}

/// Returns an id member, or `None` if it is absent.
pub(crate) fn uuid<'m>(members: &'m Members, name: &str) -> Option<&'m str> {
    match get(members, name) {
        Some(SchemaValue::Uuid(id)) => Some(id),
        _ => None,
    }
}

/// Returns the elements of a list member, or `None` if it is absent or null.
pub(crate) fn get_list_field<'m>(members: &'m Members, name: &str) -> Option<&'m [SchemaValue]> {
    match get(members, name) {
        Some(SchemaValue::List(nodes)) => Some(nodes),
        _ => None,
    }
}

/// Returns the integers of a list member, or `None` if it is absent or null.
pub(crate) fn get_integer_list_field(members: &Members, name: &str) -> Option<Vec<i64>> {
    let number = |node: &SchemaValue| match node {
        SchemaValue::Int(number) => Some(*number),
        _ => None,
    };
    Some(
        get_list_field(members, name)?
            .iter()
            .filter_map(number)
            .collect(),
    )
}

/// Returns an integer or timestamp member, or `None` if it is absent.
pub fn number(members: &Members, name: &str) -> Option<i64> {
    match get(members, name) {
        Some(SchemaValue::Int(number) | SchemaValue::Time(number)) => Some(*number),
        _ => None,
    }
}

/// Appends a struct's fields to `rows` as a flat list, with paths such as `key.group` and
/// `value.members[0].clientId`.
pub fn rows(path: &str, members: &Members, rows: &mut Vec<(String, Value)>) {
    for (name, node) in members {
        append_flattened_rows(format!("{path}.{name}"), node, rows);
    }
}

fn append_flattened_rows(path: String, node: &SchemaValue, to: &mut Vec<(String, Value)>) {
    let value = match node {
        SchemaValue::Null => Value::Text("null".to_owned()),
        SchemaValue::Bool(is) => Value::Text(is.to_string()),
        SchemaValue::Int(number) => Value::Int(*number),
        SchemaValue::Double(number) => Value::Text(number.to_string()),
        SchemaValue::Time(-1) => Value::Int(-1),
        SchemaValue::Time(ms) => Value::Time(*ms),
        SchemaValue::Text(text) | SchemaValue::Uuid(text) => Value::Text(text.clone()),
        SchemaValue::Bytes(bytes) => Value::Bytes(u64_of(bytes.len())),
        SchemaValue::Struct(members) => return rows(&path, members, to),
        SchemaValue::List(nodes) if nodes.is_empty() => Value::Text("[]".to_owned()),
        SchemaValue::List(nodes) => {
            for (no, node) in nodes.iter().enumerate() {
                append_flattened_rows(format!("{path}[{no}]"), node, to);
            }
            return;
        }
    };
    to.push((path, value));
}
