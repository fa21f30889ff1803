//! The records of a v2 batch. Every number except the attributes is a varint (see
//! [`super::varint`]).
//!
//! | field | |
//! |---|---|
//! | length | bytes that follow |
//! | attributes | 1 byte, unused |
//! | timestampDelta, offsetDelta | relative to the batch's base timestamp and base offset |
//! | key, value | length, then bytes; a negative length is null |
//! | headers | count, then key and value of each |

use super::batch::{self, BatchHeader};
use super::compression::{
    Codec, CodecChecks, TOO_LARGE, ZstdTrailingBytesHandling, decompress_stream,
};
use super::varint::{VarintError, varint, varlong};
use storescope_bytes::decode::{Cursor, num};

/// A decoded record of a v2 batch, or a v0 or v1 message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Record {
    pub offset: i64,
    pub timestamp: i64,
    /// The producer's sequence number, or -1 if there is none.
    pub sequence: i32,
    pub key: Option<Vec<u8>>,
    pub value: Option<Vec<u8>>,
    pub headers: Vec<(Vec<u8>, Option<Vec<u8>>)>,
}

impl Record {
    /// Returns the combined size of the key and the value.
    pub fn size(&self) -> u64 {
        let parts = [&self.key, &self.value].into_iter().flatten();
        parts.fold(0, |sum, part| sum.saturating_add(num::u64_of(part.len())))
    }
}

/// The reason why decoding a batch's records failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecordError {
    /// An `InvalidRecordException` or `CorruptRecordException`, which recovery treats as
    /// corruption.
    Invalid(&'static str),
    /// Any other exception, which ends recovery.
    Throws(&'static str),
    /// The batch exceeds storescope's own limits. The broker would read it.
    TooLarge,
}

impl RecordError {
    /// Returns a short description of the error.
    pub fn why(self) -> &'static str {
        match self {
            Self::Invalid(why) | Self::Throws(why) => why,
            Self::TooLarge => TOO_LARGE,
        }
    }

    /// Converts a decompression error.
    pub fn from_decompression(why: &'static str) -> Self {
        match why {
            TOO_LARGE => Self::TooLarge,
            _ => Self::Throws("the compressed data is corrupt"),
        }
    }
}

/// The size up to which a batch may be decompressed for validation without a budget.
pub(crate) const MAX_EXPANSION_BYTES: u64 = 4 << 20;

/// The maximum number of records that are decoded from one batch.
pub const MAX_RECORDS: usize = 1_000_000;

/// The decoded records of a batch, and the error that ended decoding early, if any.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct DecodedRecords {
    pub records: Vec<Record>,
    pub fault: Option<RecordError>,
}

impl DecodedRecords {
    /// Returns a result with an error and no records.
    pub fn from_error(fault: RecordError) -> Self {
        Self {
            records: Vec::new(),
            fault: Some(fault),
        }
    }
}

/// Decodes a batch as `DefaultRecordBatch.iterator` does. After an error, a compressed batch yields
/// no records, and an uncompressed batch yields the records before the error.
/// Sets `decompressed` as [`decode_records_until_error`] does.
pub(crate) fn records(
    batch: &[u8],
    zstd: ZstdTrailingBytesHandling,
    decompressed: &mut u64,
) -> DecodedRecords {
    let read = decode_records_until_error(batch, zstd, decompressed);
    let attributes = BatchHeader::new(batch).attributes().unwrap_or(0);
    match read.fault {
        Some(fault) if attributes & batch::CODEC_MASK != 0 => DecodedRecords::from_error(fault),
        _ => read,
    }
}

/// Decodes a batch as `DefaultRecordBatch.streamingIterator` does for clients. An error yields the
/// records before it.
/// If the batch is decompressed, sets `decompressed` to the size of the output, even if the records
/// are invalid. For zstd this is an upper bound.
pub(crate) fn decode_records_until_error(
    batch: &[u8],
    zstd: ZstdTrailingBytesHandling,
    decompressed: &mut u64,
) -> DecodedRecords {
    let header = BatchHeader::new(batch);
    let (Ok(count), Ok(attributes)) = (header.count(), header.attributes()) else {
        return DecodedRecords::from_error(RecordError::Throws(
            "the batch is shorter than its header",
        ));
    };
    if count == 0 {
        return DecodedRecords::default();
    }
    let payload = batch.get(batch::HEADER..).unwrap_or(&[]);
    let Some(codec) = Codec::from_id(i64::from(attributes & batch::CODEC_MASK)) else {
        return DecodedRecords::from_error(RecordError::Throws("unknown compression type"));
    };
    with_reader(&header, codec, payload, zstd, |reader| {
        if reader.is_compressed {
            *decompressed = num::u64_of(reader.bytes.len()).max(zstd_expansion(batch));
        }
        reader.read_records(count)
    })
}

/// Returns true if every client decodes exactly one record for each offset of a batch. This copies
/// no record. It returns false for a batch that may expand very much, which is left to a reader
/// with a budget for decompression.
pub(crate) fn has_record_for_every_offset(batch: &[u8]) -> bool {
    let header = BatchHeader::new(batch);
    let Some(count) = count_if_one_per_offset(&header) else {
        return false;
    };
    let codec_id = header.attributes().unwrap_or(0) & batch::CODEC_MASK;
    let Some(codec) = Codec::from_id(codec_id.into()) else {
        return false;
    };
    if zstd_expansion(batch) > MAX_EXPANSION_BYTES {
        return false;
    }
    let payload = batch.get(batch::HEADER..).unwrap_or(&[]);
    // Use the strictest zstd mode, so that an accepted batch is valid for every release that
    // supports zstd.
    let zstd = ZstdTrailingBytesHandling::ToTheEnd;
    with_reader(&header, codec, payload, zstd, |reader| {
        reader.has_only_consecutive_records(count)
    })
}

/// Returns true if a header names a known codec, and states one record for each of its offsets.
pub(crate) fn states_record_for_every_offset(header: &BatchHeader) -> bool {
    let codec_id = header.attributes().unwrap_or(0) & batch::CODEC_MASK;
    count_if_one_per_offset(header).is_some() && Codec::from_id(codec_id.into()).is_some()
}

/// Returns the record count of a complete header, if it is within storescope's limit and equals the
/// number of offsets.
fn count_if_one_per_offset(header: &BatchHeader) -> Option<i32> {
    let count = header.count().ok()?;
    let last_delta = header.last_offset_delta().ok()?;
    let last_offset = header.offset().ok()?.checked_add(last_delta.into());
    let is_within_limit = (1..=MAX_RECORDS).contains(&usize::try_from(count).ok()?);
    let matches_offsets = last_offset.is_some() && last_delta.checked_add(1) == Some(count);
    (is_within_limit && matches_offsets).then_some(count)
}

/// Passes a reader for the records in `payload` to `read`, after decompressing them if necessary.
fn with_reader<T>(
    header: &BatchHeader,
    codec: Codec,
    payload: &[u8],
    zstd: ZstdTrailingBytesHandling,
    read: impl FnOnce(RecordReader<'_>) -> T,
) -> T {
    if codec == Codec::None {
        return read(RecordReader::new(header, payload));
    }
    let checks = CodecChecks {
        zstd,
        ..CodecChecks::NEWEST
    };
    let decompressed = decompress_stream(codec, payload, checks);
    read(RecordReader {
        is_compressed: true,
        decompression_error: decompressed.fault,
        ..RecordReader::new(header, &decompressed.bytes)
    })
}

/// Returns how many bytes decompressing a zstd batch can produce at most, or 0 for any other batch.
fn zstd_expansion(batch: &[u8]) -> u64 {
    match BatchHeader::new(batch).attributes() {
        Ok(attributes) if attributes & batch::CODEC_MASK == batch::ZSTD => {
            let payload = batch.get(batch::HEADER..).unwrap_or(&[]);
            num::u64_of(*super::compression::zstd_size_bounds(payload).end())
        }
        _ => 0,
    }
}

struct RecordReader<'a> {
    bytes: &'a [u8],
    /// The error that ended decompression early, if any.
    decompression_error: Option<&'static str>,
    is_compressed: bool,
    position: usize,
    base_offset: i64,
    base_timestamp: i64,
    base_sequence: i32,
    append_time: Option<i64>,
}

impl<'a> RecordReader<'a> {
    fn new(header: &BatchHeader, bytes: &'a [u8]) -> Self {
        let attributes = header.attributes().unwrap_or(0);
        Self {
            bytes,
            decompression_error: None,
            is_compressed: false,
            position: 0,
            base_offset: header.offset().unwrap_or(0),
            base_timestamp: header.base_timestamp().unwrap_or(0),
            base_sequence: header.base_sequence().unwrap_or(batch::NO_SEQUENCE),
            append_time: (attributes & batch::LOG_APPEND_TIME != 0)
                .then(|| header.max_timestamp().unwrap_or(0)),
        }
    }

    fn remaining(&self) -> &'a [u8] {
        self.bytes.get(self.position..).unwrap_or(&[])
    }

    /// Returns true if the input is exactly `count` valid records with the offset deltas
    /// `0..count`.
    fn has_only_consecutive_records(mut self, count: i32) -> bool {
        let are_consecutive = (0..count).all(|delta| {
            self.next_fields()
                .is_ok_and(|fields| fields.offset_delta == delta)
        });
        are_consecutive && self.remaining().is_empty() && self.decompression_error.is_none()
    }

    /// Decodes `count` records, and keeps those before the first error. Kafka checks for trailing
    /// bytes before it returns the last record, so such an error removes that record too. A
    /// batch with more than [`MAX_RECORDS`] records yields none.
    fn read_records(mut self, count: i32) -> DecodedRecords {
        let mut decoded = DecodedRecords::default();
        if count < 0 {
            return DecodedRecords::from_error(RecordError::Invalid("a record count below zero"));
        }
        for _ in 0..count {
            if decoded.records.len() == MAX_RECORDS {
                return DecodedRecords::from_error(RecordError::TooLarge);
            }
            match self.next_fields() {
                Ok(fields) => decoded.records.push(self.to_record(&fields)),
                Err(error) => {
                    decoded.fault = Some(error);
                    return decoded;
                }
            }
        }
        if count > 0
            && let Some(error) = self.error_after_last_record()
        {
            decoded.records.pop();
            decoded.fault = Some(error);
        }
        decoded
    }

    /// Returns an error if bytes remain, or if decompression failed after the last record.
    fn error_after_last_record(&self) -> Option<RecordError> {
        if !self.remaining().is_empty() {
            return Some(RecordError::Invalid("bytes after the last record"));
        }
        self.decompression_error
            .map(RecordError::from_decompression)
    }

    /// Returns the error for input that ends too early: the decompression error if decompression
    /// failed, or else the message `otherwise`.
    fn end_of_input_error(&self, otherwise: &'static str) -> RecordError {
        match self.decompression_error {
            Some(why) if self.is_compressed => RecordError::from_decompression(why),
            _ => RecordError::Invalid(otherwise),
        }
    }

    /// Builds a record by adding its deltas to the batch's base offset, timestamp and sequence. The
    /// sums wrap, as they do in Java.
    fn to_record(&self, fields: &RecordFields<'_>) -> Record {
        let mut header_reader = RecordFieldReader {
            remaining: fields.headers,
        };
        let headers = std::iter::from_fn(|| header_reader.read_header())
            .map(|(name, value)| (name.to_vec(), value.map(<[u8]>::to_vec)))
            .collect();
        let create_time = self.base_timestamp.wrapping_add(fields.timestamp_delta);
        let sequence = if self.base_sequence >= 0 {
            batch::increment_sequence(self.base_sequence, fields.offset_delta)
        } else {
            batch::NO_SEQUENCE
        };
        Record {
            offset: self.base_offset.wrapping_add(fields.offset_delta.into()),
            timestamp: self.append_time.unwrap_or(create_time),
            sequence,
            key: fields.key.map(<[u8]>::to_vec),
            value: fields.value.map(<[u8]>::to_vec),
            headers,
        }
    }

    /// Reads the next record's length and fields, and fails with the kind of error that Kafka
    /// throws.
    #[inline(always)]
    fn next_fields(&mut self) -> Result<RecordFields<'a>, RecordError> {
        let (length, varint_len) = varint(self.remaining()).map_err(|error| match error {
            VarintError::Ends => self.end_of_input_error("the records end early"),
            // Kafka converts this error to corruption only when it reads from a compressed stream.
            VarintError::TooLong if self.is_compressed => {
                RecordError::Invalid("a length is too long")
            }
            VarintError::TooLong => RecordError::Throws("a length is too long"),
        })?;
        self.position = self.position.saturating_add(varint_len);
        let Ok(length) = usize::try_from(length) else {
            return Err(RecordError::Invalid("a record length below zero"));
        };
        let rest = self.remaining();
        let Some(body) = rest.get(..length) else {
            return Err(self.end_of_input_error("a record is longer than what is left"));
        };
        // In an uncompressed batch, Kafka lets a record's fields run past the record's stated
        // length, and checks that length only afterwards.
        let bytes = if self.is_compressed { body } else { rest };
        let mut reader = RecordFieldReader { remaining: bytes };
        let fields = reader
            .read_record()
            .ok_or(RecordError::Invalid("invalid record fields"))?;
        let consumed = bytes.len().abs_diff(reader.remaining.len());
        if consumed != length {
            return Err(RecordError::Invalid(
                "a record's fields do not fit its length",
            ));
        }
        self.position = self.position.saturating_add(length);
        Ok(fields)
    }
}

/// The fields of a record, as slices of its batch.
struct RecordFields<'a> {
    timestamp_delta: i64,
    offset_delta: i32,
    key: Option<&'a [u8]>,
    value: Option<&'a [u8]>,
    /// The encoded headers, without their count.
    headers: &'a [u8],
}

/// Reads the fields of a record, each from the start of the bytes that remain.
struct RecordFieldReader<'a> {
    remaining: &'a [u8],
}

impl<'a> RecordFieldReader<'a> {
    #[inline]
    fn read_bytes(&mut self, len: usize) -> Option<&'a [u8]> {
        let (bytes, rest) = self.remaining.split_at_checked(len)?;
        self.remaining = rest;
        Some(bytes)
    }

    #[inline]
    fn read_varint(&mut self) -> Option<i32> {
        let (value, len) = varint(self.remaining).ok()?;
        self.read_bytes(len)?;
        Some(value)
    }

    /// Reads a length-prefixed field. A negative length means null.
    #[inline]
    fn read_nullable_bytes(&mut self) -> Option<Option<&'a [u8]>> {
        match usize::try_from(self.read_varint()?) {
            Ok(length) => self.read_bytes(length).map(Some),
            Err(_) => Some(None),
        }
    }

    fn read_header(&mut self) -> Option<(&'a [u8], Option<&'a [u8]>)> {
        let name = self.read_nullable_bytes()??;
        Some((name, self.read_nullable_bytes()?))
    }

    #[inline(always)]
    fn read_record(&mut self) -> Option<RecordFields<'a>> {
        let _attributes = self.read_bytes(1)?;
        let (timestamp_delta, len) = varlong(self.remaining).ok()?;
        self.read_bytes(len)?;
        let offset_delta = self.read_varint()?;
        let key = self.read_nullable_bytes()?;
        let value = self.read_nullable_bytes()?;
        let count = usize::try_from(self.read_varint()?).ok()?;
        if count > self.remaining.len() {
            return None;
        }
        let from_headers = self.remaining;
        for _ in 0..count {
            self.read_header()?;
        }
        let headers_len = from_headers.len().abs_diff(self.remaining.len());
        Some(RecordFields {
            timestamp_delta,
            offset_delta,
            key,
            value,
            headers: from_headers.get(..headers_len)?,
        })
    }
}

/// The control record type that aborts a transaction.
pub(crate) const ABORT_MARKER: i16 = 0;
/// The control record type that commits a transaction.
pub(crate) const COMMIT_MARKER: i16 = 1;

/// A decoded COMMIT or ABORT marker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EndMarker {
    pub aborts: bool,
    pub coordinator_epoch: i32,
}

/// Decodes a marker as `EndTransactionMarker.deserialize` does. The key holds a version and the
/// type, and the value a version and the coordinator epoch.
pub fn end_marker(record: &Record) -> Result<EndMarker, RecordError> {
    use RecordError::{Invalid, Throws};

    let mut key = Cursor::whole(record.key.as_deref().ok_or(Throws("no key"))?);
    let (Ok(key_version), Ok(marker_type)) = (key.i16(), key.i16()) else {
        return Err(Invalid("a control key too short"));
    };
    if key_version < 0 {
        return Err(Invalid("an invalid control key version"));
    }
    let aborts = match marker_type {
        ABORT_MARKER => true,
        COMMIT_MARKER => false,
        _ => return Err(Throws("a control record that is not a transaction marker")),
    };
    let mut value = Cursor::whole(record.value.as_deref().ok_or(Throws("no value"))?);
    let (Ok(value_version), Ok(coordinator_epoch)) = (value.i16(), value.i32()) else {
        return Err(Invalid("a control value too short"));
    };
    if value_version < 0 {
        return Err(Invalid("an invalid control value version"));
    }
    Ok(EndMarker {
        aborts,
        coordinator_epoch,
    })
}
