//! Reads one big-endian field and reports it to a [`Fields`] receiver under its name.

use storescope_bytes::decode::num::u32_bits;
use storescope_bytes::decode::{Cursor, CursorError, Fields, Value};

/// Reads a Java `short`.
#[inline(always)]
pub(super) fn read_short(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
    name: &'static str,
) -> Result<i16, CursorError> {
    let start = cursor.pos();
    let value = cursor.i16()?;
    fields.field(name, start, size_of::<i16>(), || Value::Int(value.into()));
    Ok(value)
}

/// Reads a Java `int`.
#[inline(always)]
pub(super) fn read_int(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
    name: &'static str,
) -> Result<i32, CursorError> {
    let start = cursor.pos();
    let value = cursor.i32()?;
    fields.field(name, start, size_of::<i32>(), || Value::Int(value.into()));
    Ok(value)
}

/// Reads a Java `int` that is displayed in hexadecimal, such as a checksum.
#[inline(always)]
pub(super) fn read_hex(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
    name: &'static str,
) -> Result<i32, CursorError> {
    let start = cursor.pos();
    let value = cursor.i32()?;
    fields.field(name, start, size_of::<i32>(), || {
        Value::Hex(u32_bits(value))
    });
    Ok(value)
}

/// Reads a Java `long`.
#[inline(always)]
pub(super) fn read_long(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
    name: &'static str,
) -> Result<i64, CursorError> {
    let start = cursor.pos();
    let value = cursor.i64()?;
    fields.field(name, start, size_of::<i64>(), || Value::Int(value));
    Ok(value)
}

/// Reads a Java `long` that is displayed as a time.
#[inline(always)]
pub(super) fn read_timestamp(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
    name: &'static str,
) -> Result<i64, CursorError> {
    let start = cursor.pos();
    let value = cursor.i64()?;
    fields.field(name, start, size_of::<i64>(), || Value::Time(value));
    Ok(value)
}
