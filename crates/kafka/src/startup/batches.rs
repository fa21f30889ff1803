//! Reads the batches of a segment file in order, as `FileLogInputStream` does. Checksums are
//! verified only on request.

use super::parallel_crc::{BatchScanner, VerifiedBatches};
use super::{BrokerException, ExceptionDetails, StartupResult, fatal_exception_at};
use crate::format::batch::{self, BatchHeader, TruncatedFieldError};
use crate::format::compression::ZstdTrailingBytesHandling;
use crate::format::legacy::{self, LegacyMessage};
use crate::format::metadata_record;
use crate::format::record::{self, DecodedRecords, Record, RecordError};
use crate::release::SegmentReadMode;
use crate::rules;
use std::ops::Range;
use storescope_bytes::decode::num::{u64_of, usize_of};
use storescope_bytes::store::{PAGE, ReadAt, ReadError, ReadWindow, StorePath};
use storescope_model::facts;
use storescope_model::{Fact, Location};

/// The position and header of a record batch or of a top-level legacy message.
#[derive(Clone, Debug)]
pub(crate) struct LocatedBatchHeader {
    pub position: u64,
    /// The size in bytes, including the offset and length fields.
    pub size: u64,
    pub offset: i64,
    pub magic: i8,
    pub header: BatchHeader,
    /// True if the release predates v2 and treats this as a legacy message, whatever its magic is.
    is_read_as_legacy: bool,
    /// True if a worker thread has already verified the checksum.
    pub crc_verified: bool,
}

/// The maximum message size, if the release enforces one while reading.
pub(crate) type MaxMessageSize = Option<i32>;

/// A sequential reader of the batches in a byte range of a segment file.
pub(crate) struct BatchReader<'f> {
    pub window: ReadWindow<'f>,
    path: &'f StorePath,
    position: u64,
    end: u64,
    max_message_size: MaxMessageSize,
    read_mode: SegmentReadMode,
    /// The number of key and value bytes decoded so far.
    decoded_bytes: u64,
    /// The size of the very large wrappers that were decompressed only for their base offsets.
    base_offset_bytes: u64,
    pub verified: Option<VerifiedBatches>,
}

impl<'f> BatchReader<'f> {
    /// Creates a reader from `position` to `end`, which may be before the end of the file.
    pub fn new(file: &'f dyn ReadAt, path: &'f StorePath, position: u64, end: u64) -> Self {
        Self {
            window: ReadWindow::scan(file).at_most(end.saturating_sub(position)),
            path,
            position,
            end,
            max_message_size: None,
            read_mode: SegmentReadMode::Batches,
            decoded_bytes: 0,
            base_offset_bytes: 0,
            verified: None,
        }
    }

    /// Starts worker threads that verify the checksums in `part` of the file, for callers that
    /// validate every batch in order.
    pub fn with_parallel_crc_verification(self, file: &dyn ReadAt, part: Range<u64>) -> Self {
        self.with_parallel_scan(file, part, BatchScanner::default())
    }

    /// Like [`Self::with_parallel_crc_verification`], with the checks of `scanner`.
    pub(crate) fn with_parallel_scan(
        mut self,
        file: &dyn ReadAt,
        part: Range<u64>,
        scanner: BatchScanner,
    ) -> Self {
        self.verified = VerifiedBatches::for_range(file, part, scanner);
        self
    }

    /// Creates a reader with a small buffer, for reading only a few batches.
    pub fn with_small_buffer(
        file: &'f dyn ReadAt,
        path: &'f StorePath,
        position: u64,
        end: u64,
    ) -> Self {
        Self {
            window: ReadWindow::for_point_reads(file).at_most(end.saturating_sub(position)),
            ..Self::new(file, path, position, end)
        }
    }

    /// Creates a reader that reads one page at a time, for finding a batch by its header.
    pub fn for_headers(file: &'f dyn ReadAt, path: &'f StorePath, position: u64, end: u64) -> Self {
        Self {
            window: ReadWindow::with_block(file, PAGE),
            ..Self::new(file, path, position, end)
        }
    }

    /// Returns the path of the segment file.
    pub fn path(&self) -> &StorePath {
        self.path
    }

    /// Returns the file position of the next batch.
    pub fn position(&self) -> u64 {
        self.position
    }

    /// Returns the next batch, or `None` if no complete batch remains. An invalid length throws as
    /// it does in the broker.
    pub fn next(&mut self) -> StartupResult<Option<LocatedBatchHeader>> {
        if !self.has_room_for_header() {
            return Ok(None);
        }
        let position = self.position;
        // A worker thread may already have read this header and verified the batch.
        let verified_header = self
            .verified
            .as_mut()
            .and_then(|verified| verified.verified_header_at(position));
        let crc_verified = verified_header.is_some() && !self.is_legacy();
        let header = match verified_header {
            Some(header) => header,
            None => self.read_header()?,
        };
        let (Ok(offset), Ok(length)) = (header.offset(), header.length()) else {
            return Err(self.truncated_header_failure().into());
        };
        if length < legacy::MIN_MESSAGE_SIZE && self.read_mode.stops_at_undersized_message() {
            return Ok(None);
        }
        let size = self.validated_batch_size(length)?;
        let batch_end = position.saturating_add(size);
        if batch_end > self.end {
            return Ok(None);
        }
        self.position = batch_end;
        Ok(Some(LocatedBatchHeader {
            position,
            size,
            offset,
            magic: header.magic().unwrap_or(0),
            header,
            is_read_as_legacy: self.is_legacy(),
            crc_verified,
        }))
    }

    /// Skips verified batches that continue `batch`, which must be the one that was returned last.
    /// Returns their offsets, or `None` if nothing was skipped.
    ///
    /// `batch` and the skipped batches are data batches with the same attributes, consecutive
    /// offsets, and as many records as offsets. [`Self::is_known_to_have_every_offset`] gives the
    /// same answer for all of them. `accept` gets the position, the size and the offsets of each,
    /// and can end the skipping before it.
    pub fn skip_continuation(
        &mut self,
        batch: &LocatedBatchHeader,
        accept: impl FnMut(u64, u64, &Range<i64>) -> bool,
    ) -> Option<Range<i64>> {
        if !batch.crc_verified || self.max_message_size.is_some() {
            return None;
        }
        // Some releases throw at a position that overflows a Java `int`.
        let limit = self.end.min(JAVA_INT_MAX);
        let verified = self.verified.as_mut()?;
        let offsets = verified.skip_continuation(batch.position, limit, accept)?;
        self.position = verified.next_position();
        Some(offsets)
    }

    /// Returns true if enough bytes remain for the release to read another header.
    fn has_room_for_header(&self) -> bool {
        let header_size = if self.is_legacy() {
            batch::LOG_OVERHEAD
        } else {
            batch::HEADER_TO_MAGIC
        };
        let header_end = self.position.saturating_add(header_size);
        // Releases up to 0.10.1 read a twelve-byte header even if it ends exactly at the end of the
        // file and so has no message body.
        header_end < self.end
            || (header_end == self.end && self.read_mode.stops_at_undersized_message())
    }

    /// Returns the size of the batch at the current position from its `length` field, or the
    /// exception that the broker throws for that length.
    fn validated_batch_size(&self, length: i32) -> StartupResult<u64> {
        let corrupt_length = |rule, facts| {
            let length_position = self.position.saturating_add(batch::LENGTH_POSITION);
            let location = Location::before(self.path, length_position, batch::INT_BYTES);
            BrokerException::Corrupt(ExceptionDetails::new(rule, location, facts))
        };
        if length < legacy::MIN_MESSAGE_SIZE {
            let facts = facts! {
                path = self.path,
                at = self.position,
                size = length,
                least = legacy::MIN_MESSAGE_SIZE,
            };
            return Err(corrupt_length(&rules::CHECK_SIZE, facts));
        }
        if let Some(max_size) = self.max_message_size
            && length > max_size
        {
            let facts =
                facts! { path = self.path, at = self.position, size = length, largest = max_size };
            return Err(corrupt_length(&rules::CHECK_LARGEST, facts));
        }
        let size = u64::from(length.unsigned_abs()).saturating_add(batch::LOG_OVERHEAD);
        // From 0.11 to 1.1.0, an overflowing size passes the bounds check and then fails the read.
        let overflows_java_int = self.position.saturating_add(size) > JAVA_INT_MAX;
        if self.read_mode == SegmentReadMode::BatchesOfAnySize && overflows_java_int {
            let reason = "a batch size beyond the 2 GiB file limit";
            return Err(fatal_exception_at(self.path, self.position, reason));
        }
        Ok(size)
    }

    fn read_header(&mut self) -> Result<BatchHeader, ReadError> {
        let head = self.window.bytes_at(self.position, batch::HEADER);
        head.map(BatchHeader::new)
            .map_err(|error| error.in_file(self.path.as_str()))
    }

    /// Fails if the bytes after the last batch are the start of a partly written batch. The broker
    /// truncates these bytes silently. The simulation returns an error so that the report can
    /// explain the truncation.
    pub fn ensure_nothing_is_torn(&mut self) -> StartupResult {
        let left = self.end.saturating_sub(self.position);
        let smallest =
            batch::LOG_OVERHEAD.saturating_add(legacy::MIN_MESSAGE_SIZE.unsigned_abs().into());
        let torn = self.peek(self.end)?;
        let needed = torn.map_or(smallest, |torn| torn.size.max(smallest));
        if left == 0 || needed <= left {
            return Ok(());
        }
        Err(BrokerException::Corrupt(ExceptionDetails {
            rule: &rules::CHECK_TORN,
            place: Some(Location::before(self.path, self.position, left)),
            facts: facts! { path = self.path, at = self.position, size = needed, left = left },
        }))
    }

    /// Returns the header at the current position without advancing, even if the batch is
    /// incomplete.
    pub fn peek(&mut self, end: u64) -> StartupResult<Option<LocatedBatchHeader>> {
        if self.position.saturating_add(batch::LOG_OVERHEAD) >= end {
            return Ok(None);
        }
        let header = self.read_header()?;
        let (Ok(offset), Ok(length)) = (header.offset(), header.length()) else {
            return Ok(None);
        };
        let size = u64::try_from(length).unwrap_or(0);
        Ok(Some(LocatedBatchHeader {
            position: self.position,
            size: size.saturating_add(batch::LOG_OVERHEAD),
            offset,
            magic: header.magic().unwrap_or(0),
            header,
            is_read_as_legacy: true,
            crc_verified: false,
        }))
    }

    /// Returns the next batch, ignoring the maximum message size.
    pub fn next_of_any_size(&mut self) -> StartupResult<Option<LocatedBatchHeader>> {
        let max_message_size = self.max_message_size.take();
        let next = self.next();
        self.max_message_size = max_message_size;
        next
    }

    /// Moves the reader to a file position.
    pub fn skip_to(&mut self, position: u64) {
        self.position = position;
    }

    /// Makes the reader parse the segment as a particular Kafka release does.
    pub fn with_read_mode(mut self, read_mode: SegmentReadMode) -> Self {
        self.read_mode = read_mode;
        self
    }

    /// Sets the maximum message size, above which a batch counts as corrupt.
    pub fn with_max_message_size(mut self, max_message_size: MaxMessageSize) -> Self {
        self.max_message_size = max_message_size;
        self
    }

    /// Returns true if the read mode predates record batches.
    pub fn is_legacy(&self) -> bool {
        self.read_mode.is_legacy()
    }

    fn wrapper_mode(&self) -> legacy::WrapperDecodingMode {
        match self.read_mode {
            SegmentReadMode::Messages => {
                legacy::WrapperDecodingMode::Relative { up_to_cuts: false }
            }
            SegmentReadMode::MessagesAcceptingTruncation => {
                legacy::WrapperDecodingMode::Relative { up_to_cuts: true }
            }
            SegmentReadMode::MessagesUntilShortLength => legacy::WrapperDecodingMode::OfAnyMagic,
            SegmentReadMode::MessagesOfOneMagic => legacy::WrapperDecodingMode::OfOneMagic,
            SegmentReadMode::MessagesWithLazyV0 => legacy::WrapperDecodingMode::OneByOneInV0,
            SegmentReadMode::LazyV0Messages => legacy::WrapperDecodingMode::OneByOne,
            SegmentReadMode::EagerV0Messages => legacy::WrapperDecodingMode::AsTheyStand,
            _ => legacy::WrapperDecodingMode::Checked,
        }
    }

    fn truncated_header_failure(&self) -> ExceptionDetails {
        truncated_header_failure_at(self.path, self.position)
    }

    /// Returns all bytes of a batch.
    pub fn bytes(&mut self, batch: &LocatedBatchHeader) -> StartupResult<&[u8]> {
        if let Some(verified) = &mut self.verified
            && verified.verified_header_at(batch.position).is_some()
            && let Some(noted) = verified.cached_batch_bytes(batch.position..batch.end())
        {
            return Ok(noted);
        }
        let size = usize_of(batch.size);
        let bytes = self.window.bytes_at(batch.position, size);
        let bytes = bytes.map_err(|error| error.in_file(self.path.as_str()))?;
        Ok(bytes.get(..size).unwrap_or(bytes))
    }

    /// Reproduces `RecordBatch.ensureValid`: verifies the checksum and, for v2, that the header is
    /// complete.
    pub fn ensure_valid(&mut self, batch: &LocatedBatchHeader) -> StartupResult {
        if batch.crc_verified {
            return Ok(());
        }
        let path = self.path;
        if batch.is_v2() && batch.size < batch::HEADER_U64 {
            let location = Location::before(path, batch.position, batch.size);
            let facts = facts! {
                path = path,
                at = batch.position,
                size = batch.size,
                least = batch::HEADER_U64,
            };
            let failure = ExceptionDetails::new(&rules::CHECK_OVERHEAD, location, facts);
            return Err(BrokerException::Corrupt(failure));
        }
        let bytes = self.bytes(batch)?;
        let (stored, computed) = if batch.is_v2() {
            (batch.header.crc(), batch::computed_crc(bytes))
        } else {
            (
                batch.header.legacy_crc(),
                legacy_message(bytes).computed_crc(),
            )
        };
        // The field is present: a v2 header was checked above, and `next` returns no legacy message
        // below the minimum size.
        let stored = stored.unwrap_or(0);
        if stored != computed {
            return Err(crc_mismatch_exception(path, batch, stored, computed));
        }
        Ok(())
    }

    /// Decodes the records of a batch, decompressing them if necessary.
    pub fn records(&mut self, batch: &LocatedBatchHeader) -> StartupResult<DecodedRecords> {
        self.decode_with(batch, record::records)
    }

    /// Returns true if a worker thread has already decoded `batch` and found one record for each of
    /// its offsets. `batch` must be the one that was returned last.
    pub fn is_known_to_have_every_offset(&self, batch: &LocatedBatchHeader) -> bool {
        let has_every_offset =
            |verified: &VerifiedBatches| verified.has_record_for_every_offset(batch.position);
        batch.crc_verified
            && self.verified.as_ref().is_some_and(has_every_offset)
            && !self.has_unknown_zstd(batch)
    }

    /// Returns the type name of a control batch's first record.
    pub fn control_record_type(
        &mut self,
        batch: &LocatedBatchHeader,
    ) -> StartupResult<Option<&'static str>> {
        let read = self.records(batch)?;
        let first = read.records.first().filter(|_| batch.is_control());
        let control = first.and_then(|first| {
            metadata_record::read_control(first.key.as_deref()?, first.value.as_deref()?)
        });
        Ok(control.map(|control| control.name))
    }

    /// Decodes the records of a batch as a client does, which yields the records before an error.
    pub fn decode_records_until_error(
        &mut self,
        batch: &LocatedBatchHeader,
    ) -> StartupResult<DecodedRecords> {
        self.decode_with(batch, record::decode_records_until_error)
    }

    /// Decodes a batch of any format, using `decode_v2` for v2. Its [`decoding_cost`] counts
    /// against a budget, after which every batch is refused as too large.
    fn decode_with(
        &mut self,
        batch: &LocatedBatchHeader,
        decode_v2: fn(&[u8], ZstdTrailingBytesHandling, &mut u64) -> DecodedRecords,
    ) -> StartupResult<DecodedRecords> {
        if self.decoded_bytes > self.max_decoded_bytes() {
            return Ok(DecodedRecords::from_error(RecordError::TooLarge));
        }
        if self.has_unknown_zstd(batch) {
            return Ok(DecodedRecords::from_error(UNKNOWN_CODEC));
        }
        let wrapper_mode = self.wrapper_mode();
        let zstd_handling = match self.read_mode {
            SegmentReadMode::BatchesWithLenientZstd => ZstdTrailingBytesHandling::ToTheLastFrame,
            _ => ZstdTrailingBytesHandling::ToTheEnd,
        };
        let bytes = self.bytes(batch)?;
        let mut decompressed = 0;
        let decoded = if batch.is_v2() {
            decode_v2(bytes, zstd_handling, &mut decompressed)
        } else {
            const NO_SIZE_LIMIT: i32 = i32::MAX;
            legacy::records(
                legacy_message(bytes),
                batch.offset,
                wrapper_mode,
                NO_SIZE_LIMIT,
                &mut decompressed,
            )
        };
        let cost = decoding_cost(&decoded, decompressed);
        self.decoded_bytes = self.decoded_bytes.saturating_add(cost);
        Ok(decoded)
    }

    /// Returns true if the batch uses zstd and the release predates it.
    pub fn has_unknown_zstd(&self, batch: &LocatedBatchHeader) -> bool {
        let header = &batch.header;
        let codec = match batch.is_v2() {
            true if header.count() == Ok(0) => return false,
            true => header.attributes().map(|bits| bits & batch::CODEC_MASK),
            false => header
                .legacy_attributes()
                .map(|bits| i16::from(bits) & batch::CODEC_MASK),
        };
        self.read_mode.lacks_zstd() && codec == Ok(batch::ZSTD)
    }

    /// Returns the limit on decoded bytes for this file. Real data never compresses this well, so
    /// the limit stops only decompression bombs.
    fn max_decoded_bytes(&self) -> u64 {
        let packed = self.window.file_size();
        packed.saturating_mul(64).saturating_add(512 << 20)
    }

    /// Returns the offset of each message in a legacy message or wrapper, and whether a client
    /// accepts it. Very large wrappers count against the budget for decompression.
    pub fn messages(&mut self, batch: &LocatedBatchHeader) -> StartupResult<Vec<(i64, bool)>> {
        let offset = batch.offset;
        let path = self.path;
        let at = batch.position;
        if self.decoded_bytes > self.max_decoded_bytes() {
            return Err(exception_for_record_error(RecordError::TooLarge, path, at));
        }
        let inner = self.wrapper_mode();
        let message = legacy_message(self.bytes(batch)?);
        let mut decompressed = 0;
        let messages = legacy::messages(message, offset, inner, &mut decompressed);
        if decompressed > record::MAX_EXPANSION_BYTES {
            self.decoded_bytes = self.decoded_bytes.saturating_add(decompressed);
        }
        messages.map_err(|fault| exception_for_record_error(fault, path, at))
    }

    /// Returns true if `batch` is a wrapper, and earlier ones have used up the budget.
    pub fn is_base_offset_over_budget(&self, batch: &LocatedBatchHeader) -> bool {
        !batch.is_v2()
            && record_count(batch).is_none()
            && self.base_offset_bytes > self.max_decoded_bytes()
    }

    /// Reproduces `RecordBatch.baseOffset`. A legacy wrapper has to be decompressed to find it.
    pub fn base_offset(&mut self, batch: &LocatedBatchHeader) -> StartupResult<i64> {
        if batch.is_v2() {
            return Ok(batch.offset);
        }
        let offset = batch.offset;
        let path = self.path;
        let at = batch.position;
        if self.has_unknown_zstd(batch) {
            return Err(exception_for_record_error(UNKNOWN_CODEC, path, at));
        }
        if self.is_base_offset_over_budget(batch) {
            return Err(exception_for_record_error(RecordError::TooLarge, path, at));
        }
        let inner = self.wrapper_mode();
        let message = legacy_message(self.bytes(batch)?);
        let mut decompressed = 0;
        let first = legacy::first_offset(message, offset, inner, &mut decompressed);
        if decompressed > record::MAX_EXPANSION_BYTES {
            self.base_offset_bytes = self.base_offset_bytes.saturating_add(decompressed);
        }
        first.map_err(|fault| match exception_for_record_error(fault, path, at) {
            BrokerException::Corrupt(failure) => BrokerException::Corrupt(ExceptionDetails {
                rule: &rules::CHECK_WRAPPER,
                ..failure
            }),
            other => other,
        })
    }
}

const UNKNOWN_CODEC: RecordError = RecordError::Throws("unknown compression type");

/// The largest Java `int`.
pub(super) const JAVA_INT_MAX: u64 = 0x7fff_ffff;

/// Converts a record decoding error to the exception that the broker throws: either corruption or a
/// fatal error.
pub(crate) fn exception_for_record_error(
    fault: RecordError,
    path: &StorePath,
    at: u64,
) -> BrokerException {
    let failure = |rule, why: &'static str| ExceptionDetails {
        rule,
        place: Some(Location::before(path, at, 0)),
        facts: facts! { path = path, at = at, why = why },
    };
    match fault {
        RecordError::Invalid(why) => BrokerException::Corrupt(failure(&rules::CHECK_CONTROL, why)),
        RecordError::Throws(why) => BrokerException::Fatal(failure(&rules::LOAD_THROWS, why)),
        RecordError::TooLarge => BrokerException::Read(ReadError {
            file: path.as_str().to_owned(),
            offset: at,
            len: 0,
            why: fault.why().to_owned(),
        }),
    }
}

/// Returns the v0 or v1 message that follows the offset and length fields in `bytes`.
pub(crate) fn legacy_message(bytes: &[u8]) -> LegacyMessage<'_> {
    LegacyMessage::new(bytes.get(usize_of(batch::LOG_OVERHEAD)..).unwrap_or(&[]))
}

/// Returns the total size of the keys, values and headers of `records`.
fn payload_bytes(records: &[Record]) -> u64 {
    let headers = records.iter().flat_map(|record| &record.headers);
    let header_sizes = headers
        .map(|(key, value)| u64_of(key.len().saturating_add(value.as_ref().map_or(0, Vec::len))));
    let record_sizes = records.iter().map(Record::size);
    record_sizes
        .chain(header_sizes)
        .fold(0, u64::saturating_add)
}

/// Returns the number of bytes that decoding a batch counts against the reader's budget.
fn decoding_cost(decoded: &DecodedRecords, decompressed: u64) -> u64 {
    let payload = payload_bytes(&decoded.records);
    // A batch that fails may yield no records, but decompressing it was work too.
    if decoded.fault.is_some() {
        return payload.saturating_add(decompressed);
    }
    payload
}

/// Returns the exception for a batch whose stored checksum differs from the computed one.
fn crc_mismatch_exception(
    path: &StorePath,
    batch: &LocatedBatchHeader,
    stored: u32,
    computed: u32,
) -> BrokerException {
    let (rule, position_in_batch) = if batch.is_v2() {
        (&rules::CHECK_CRC32C, batch::CRC_POSITION)
    } else {
        (&rules::CHECK_CRC32, batch::LEGACY_CRC_POSITION)
    };
    let crc_position = batch.position.saturating_add(position_in_batch);
    let location = Location::before(path, crc_position, batch::INT_BYTES);
    let facts = facts! {
        path = path,
        at = batch.position,
        offset = batch.offset,
        stored = Fact::content(stored),
        computed = Fact::content(computed),
        size = batch.size,
    };
    BrokerException::Corrupt(ExceptionDetails::new(rule, location, facts))
}

fn truncated_header_failure_at(path: &StorePath, at: u64) -> ExceptionDetails {
    ExceptionDetails {
        rule: &rules::LOAD_THROWS,
        place: Some(Location::before(path, at, 0)),
        facts: facts! { path = path, at = at, why = "a header extends past the end of the file" },
    }
}

impl LocatedBatchHeader {
    /// Returns true if a client can read the batch's format version (magic). Unlike a client, a
    /// broker treats any magic above 2 as v2.
    pub fn has_known_magic(&self) -> bool {
        self.is_read_as_legacy || (0..=2).contains(&self.magic)
    }

    /// Returns true if the batch has fewer records than offsets, which means that compaction
    /// removed some.
    pub fn is_compacted(&self) -> bool {
        let count = self.header.count();
        let delta = self.header.last_offset_delta();
        self.is_v2() && count.is_ok_and(|count| delta.is_ok_and(|last| (0..=last).contains(&count)))
    }

    /// Returns true for an empty batch or a transaction marker that a repair wrote over destroyed
    /// batches. The cleaner's empty batches keep their timestamp, and a broker's markers have a
    /// leader epoch and no padding.
    pub(crate) fn is_written_by_repair(&self) -> bool {
        let is_filler = self.is_v2()
            && self.header.count() == Ok(0)
            && self.header.max_timestamp() == Ok(batch::NO_TIMESTAMP);
        let is_padded = self.is_transactional() && self.size > batch::MARKER_BYTES;
        is_filler || self.is_control() && (is_padded || self.lacks_leader_epoch())
    }

    /// Returns true for a marker that a repair wrote at a free offset. Unlike one that was
    /// corrected or copied from a replica, it may have taken the offset of a record.
    pub(crate) fn is_substitute_marker(&self) -> bool {
        let (Ok(base), Ok(time)) = (self.header.base_timestamp(), self.header.max_timestamp())
        else {
            return false;
        };
        self.is_control()
            && self.is_transactional()
            && time.checked_sub(base) == Some(batch::SUBSTITUTE_MARKER_DELTA_MS)
    }

    fn lacks_leader_epoch(&self) -> bool {
        self.header.leader_epoch() == Ok(batch::NO_LEADER_EPOCH)
    }

    /// Returns true for a filler that has no offset of its own, and repeats the one before `next`.
    /// Earlier releases wrote one where no offset was free, or where the message format has no
    /// empty batches.
    pub(crate) fn is_filler_before(&self, next: i64) -> bool {
        // The key of such a message in format v0 takes all the bytes that the fixed fields leave.
        const KEY_LENGTH: usize = 18;
        const FIXED_BYTES: u64 = 26;
        let key = self.header.bytes().get(KEY_LENGTH..);
        let key = key.and_then(<[u8]>::first_chunk::<4>);
        let key = key.map(|length| u64::from(u32::from_be_bytes(*length)));
        let is_placeholder =
            self.magic == 0 && key.is_some_and(|key| key.saturating_add(FIXED_BYTES) == self.size);
        self.offset.checked_add(1) == Some(next)
            && (is_placeholder || self.is_written_by_repair() && self.lacks_leader_epoch())
    }

    /// Returns true for a control batch, such as a transaction marker. Applications never see
    /// these.
    pub fn is_control(&self) -> bool {
        let attributes = self.header.attributes();
        self.is_v2() && attributes.is_ok_and(|attributes| attributes & batch::CONTROL != 0)
    }

    /// Returns true for the records and the marker of a transaction.
    pub fn is_transactional(&self) -> bool {
        let attributes = self.header.attributes();
        self.is_v2() && attributes.is_ok_and(|attributes| attributes & batch::TRANSACTIONAL != 0)
    }

    /// Returns true if the release reads this as a v2 record batch.
    #[inline]
    pub fn is_v2(&self) -> bool {
        self.magic >= 2 && !self.is_read_as_legacy
    }

    /// Unwraps a header field, or returns Kafka's exception if the header extends past the end of
    /// the file.
    #[inline]
    pub fn field<T>(
        &self,
        path: &StorePath,
        field: Result<T, TruncatedFieldError>,
    ) -> StartupResult<T> {
        let is_complete = !self.is_v2() || self.header.is_complete();
        match field {
            Ok(value) if is_complete => Ok(value),
            _ => Err(truncated_header_failure_at(path, self.position).into()),
        }
    }

    /// Returns the last offset of the batch.
    #[inline]
    pub fn last_offset(&self, path: &StorePath) -> StartupResult<i64> {
        if !self.is_v2() {
            return Ok(self.offset);
        }
        let delta = self.field(path, self.header.last_offset_delta())?;
        Ok(self.offset.wrapping_add(i64::from(delta)))
    }

    /// Returns the largest timestamp in the batch, or -1 for a v0 message.
    pub fn max_timestamp(&self, path: &StorePath) -> StartupResult<i64> {
        if self.is_v2() {
            self.field(path, self.header.max_timestamp())
        } else {
            self.field(path, self.header.legacy_timestamp())
        }
    }

    /// Returns the file position after the batch.
    pub fn end(&self) -> u64 {
        self.position.saturating_add(self.size)
    }
}

/// Returns the record count that a batch states. Returns `None` for a legacy wrapper, which would
/// have to be decompressed.
pub(crate) fn record_count(batch: &LocatedBatchHeader) -> Option<u64> {
    if !batch.is_v2() {
        let is_plain = batch
            .header
            .legacy_attributes()
            .is_ok_and(|attributes| attributes & 7 == 0);
        return is_plain.then_some(1);
    }
    u64::try_from(batch.header.count().ok()?).ok()
}

/// Returns an upper bound on the number of records that fit in `bytes` bytes. Each record stores
/// its own offset, which takes at least one bit under any codec. A batch that claims more records
/// is damaged, so callers must not loop over its stated count.
pub(crate) fn max_records_in(bytes: u64) -> u64 {
    bytes.saturating_mul(8)
}

/// The most that is read of an index, a snapshot or a checkpoint.
pub(crate) const MAX_SMALL_FILE_BYTES: u64 = 64 << 20;

/// Reads a small file into memory, up to [`MAX_SMALL_FILE_BYTES`].
pub(crate) fn read_small_file(file: &dyn ReadAt) -> Result<Vec<u8>, ReadError> {
    let mut bytes = vec![0; usize_of(file.size().min(MAX_SMALL_FILE_BYTES))];
    file.read_exact_at(0, &mut bytes)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_compressed_batch_without_valid_records_counts_against_the_budget() {
        let payload = snap::raw::Encoder::new()
            .compress_vec(&[0xff; 10_000])
            .unwrap();
        let mut bytes = [&[0; batch::HEADER], &payload[..]].concat();
        let length = bytes.len() as u32 - 12;
        bytes[8..12].copy_from_slice(&length.to_be_bytes());
        // The batch has format v2, the codec snappy and one record.
        (bytes[16], bytes[22], bytes[60]) = (2, 2, 1);
        let path = StorePath::new("0.log");
        let mut reader = BatchReader::new(&bytes, &path, 0, bytes.size());
        let Ok(Some(batch)) = reader.next() else {
            panic!("the header is valid")
        };
        assert!(
            reader
                .records(&batch)
                .is_ok_and(|decoded| decoded.fault.is_some())
        );
        assert_eq!(reader.decoded_bytes, 10_000);
    }

    #[test]
    fn base_offsets_of_very_large_wrappers_count_against_a_budget() {
        let value = snap::raw::Encoder::new()
            .compress_vec(&vec![0; 5 << 20])
            .unwrap();
        let len = value.len() as u32;
        // The message has format v0, the codec snappy and no key.
        let header = [0, 0, len + 14, 0].map(u32::to_be_bytes).concat();
        let bytes = [
            header,
            vec![0, 2],
            [u32::MAX, len].map(u32::to_be_bytes).concat(),
            value,
        ]
        .concat();
        let path = StorePath::new("0.log");
        let mut reader = BatchReader::new(&bytes, &path, 0, bytes.size());
        let batch = reader.next().unwrap().unwrap();
        reader.base_offset_bytes = reader.max_decoded_bytes();
        let mut is_refused = || matches!(reader.base_offset(&batch), Err(BrokerException::Read(_)));
        assert_eq!([is_refused(), is_refused()], [false, true]);
    }
}
