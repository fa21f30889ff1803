//! Broker-independent decoding: the byte cursor that the format decoders use, checksums, integer
//! conversions, dates and Java's text handling.

pub mod calendar;
pub mod crc;
#[cfg(any(target_arch = "wasm32", test))]
#[allow(
    clippy::indexing_slicing,
    clippy::arithmetic_side_effects,
    clippy::as_conversions,
    reason = "the inner loop of the checksum; its tests compare every length with crc32fast"
)]
mod crc_fold;
pub mod field_names;
pub mod fields;
pub mod java;
pub mod num;
pub mod properties;
pub mod text;

pub use fields::{FieldRow, FieldTree, Fields, Value};

use num::u64_of;

/// Formats bytes as lower-case hex, such as `000cff`.
pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// The reason why a cursor could not read a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CursorError {
    /// The buffered slice is too short, but the file has more bytes. Retry with at least `bytes`
    /// bytes from the start of the record.
    NeedMore { bytes: usize },
    /// The file ends here (Java: `BufferUnderflowException`).
    Underflow { need: u64, left: u64 },
}

/// Reads consecutive big-endian values from a slice of a file. Its methods are always inlined,
/// because the web app is optimized for size and a scan reads twenty values from every message.
///
/// The slice begins at the start of a record, and may hold less than the rest of the file. A
/// corrupt length makes the broker read past the record, so the cursor also allows reads up to the
/// end of the *file*.
#[derive(Clone)]
pub struct Cursor<'a> {
    bytes: &'a [u8],
    /// The bytes that are not read yet.
    rest: &'a [u8],
    /// The number of bytes from the start of `bytes` to the end of the file.
    left: u64,
}

impl<'a> Cursor<'a> {
    /// Creates a cursor. `left` is the distance from the start of `bytes` to the end of the file,
    /// and nothing past it is read.
    #[inline]
    pub fn new(bytes: &'a [u8], left: u64) -> Self {
        let len = num::usize_of(left).min(bytes.len());
        let bytes = bytes.get(..len).unwrap_or(bytes);
        Self {
            bytes,
            rest: bytes,
            left,
        }
    }

    /// Creates a cursor for which the end of `bytes` is the end of the file.
    #[inline]
    pub fn whole(bytes: &'a [u8]) -> Self {
        Self::new(bytes, u64_of(bytes.len()))
    }

    /// Returns the number of bytes that have been read.
    #[inline(always)]
    pub fn pos(&self) -> usize {
        self.bytes.len().wrapping_sub(self.rest.len())
    }

    /// Returns the number of bytes up to the end of the file.
    #[inline(always)]
    pub fn left(&self) -> u64 {
        self.left.saturating_sub(u64_of(self.pos()))
    }

    /// Returns the bytes that have been read.
    #[inline(always)]
    pub fn consumed(&self) -> &'a [u8] {
        self.bytes.get(..self.pos()).unwrap_or(&[])
    }

    /// Reads the next `len` bytes. On an error the cursor does not move.
    #[inline(always)]
    pub fn take(&mut self, len: usize) -> Result<&'a [u8], CursorError> {
        match self.rest.split_at_checked(len) {
            Some((bytes, rest)) => {
                self.rest = rest;
                Ok(bytes)
            }
            None => Err(self.short_read_error(len)),
        }
    }

    #[inline(always)]
    fn short_read_error(&self, len: usize) -> CursorError {
        std::hint::cold_path();
        let end = self.pos().saturating_add(len);
        if u64_of(end) <= self.left {
            CursorError::NeedMore { bytes: end }
        } else {
            CursorError::Underflow {
                need: u64_of(len),
                left: self.left.saturating_sub(u64_of(self.pos())),
            }
        }
    }

    #[inline(always)]
    fn array<const N: usize>(&mut self) -> Result<[u8; N], CursorError> {
        let bytes = self.take(N)?;
        Ok(bytes.try_into().unwrap_or([0; N]))
    }

    /// Reads a Java `byte`.
    #[inline(always)]
    pub fn i8(&mut self) -> Result<i8, CursorError> {
        Ok(i8::from_be_bytes(self.array()?))
    }

    /// Reads a Java `short`.
    #[inline(always)]
    pub fn i16(&mut self) -> Result<i16, CursorError> {
        Ok(i16::from_be_bytes(self.array()?))
    }

    /// Reads a Java `int`.
    #[inline(always)]
    pub fn i32(&mut self) -> Result<i32, CursorError> {
        Ok(i32::from_be_bytes(self.array()?))
    }

    /// Reads a Java `long`.
    #[inline(always)]
    pub fn i64(&mut self) -> Result<i64, CursorError> {
        Ok(i64::from_be_bytes(self.array()?))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distinguishes_the_end_of_the_slice_from_the_end_of_the_file() {
        let mut cursor = Cursor::new(&[0, 0, 0, 7, 1], 100);
        assert_eq!(cursor.i32(), Ok(7));
        assert_eq!(cursor.i64(), Err(CursorError::NeedMore { bytes: 12 }));
        let mut cursor = Cursor::new(&[0, 0, 0, 7, 1], 5);
        assert_eq!(cursor.i32(), Ok(7));
        assert_eq!(
            cursor.i16(),
            Err(CursorError::Underflow { need: 2, left: 1 })
        );
        assert_eq!(cursor.pos(), 4, "a failed read moves nothing");
    }

    #[test]
    fn reads_nothing_past_the_end_of_the_file() {
        let mut cursor = Cursor::new(&[1, 2, 3, 4], 2);
        assert_eq!(
            cursor.i32(),
            Err(CursorError::Underflow { need: 4, left: 2 })
        );
    }
}
