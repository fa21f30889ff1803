//! Reads a commit log file sequentially and validates its records, without making recovery decisions.
//!
//! The scanner yields blocks of valid records, and keeps only the dispatch request of each. If worker threads are available, they scan most
//! of the blocks in parallel.

use super::check_message::{
    BrokerCopyBufferSize, InvalidRecord, NeedMore, RecordCheckOptions, RecordCheckResult,
    check_message,
};
use super::delay_levels::DelayLevels;
use super::dispatch_request::DispatchRequest;
use crate::decode::Cursor;
use crate::decode::num::{pos_of, u64_of, usize_of};
use crate::recovery::versions::release::{ActiveRules, ReleaseRuleSet as _};
use crate::rocketmq::format::message;
use crate::rocketmq::release::SupportedRelease;
use crate::store::stripes::{
    ParallelScan, ParallelScanLookup, ScanBuffer, ScanProgress, StripeScanner, VerifiedRecordRange,
};
use crate::store::{ReadAt, ReadError};
use serde::{Deserialize, Serialize};

/// A block of consecutive valid commit log records, as the log scanner returns it.
pub(crate) struct ScannedBlock {
    pub good: VerifiedRecordRange,
    /// What follows the valid records, if the scan of the file ends here.
    pub end: Option<ValidRecordsEnd>,
}

impl ScannedBlock {
    /// Iterates over the dispatch requests, each with the bytes that its topic and property ranges refer to.
    pub fn messages(&self) -> impl Iterator<Item = (DispatchRequest, &[u8])> {
        DispatchRequest::unpack_all(&self.good.notes)
    }
}

/// Returns the distance from a record to the next one, which is at least one byte.
pub(crate) fn record_len(msg_size: i32) -> u64 {
    pos_of(i64::from(msg_size)).max(1)
}

/// What ends the valid records of a file: the end-of-file filler or an invalid record.
pub(crate) enum ValidRecordsEnd {
    Blank,
    Bad(InvalidRecord),
}

/// Owned, serializable options for validating records, which can be sent to a thread or a worker.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct RecordValidator {
    pub crc: bool,
    pub dup_info: bool,
    pub property_crc: bool,
    pub buffer: BrokerCopyBufferSize,
    pub delays: DelayLevels,
    pub release: SupportedRelease,
    pub without: Option<String>,
}

/// The options for checking whether bytes form an intact message, independently of any broker's settings.
pub(crate) static INTEGRITY_VALIDATOR: RecordValidator = RecordValidator {
    crc: true,
    dup_info: false,
    property_crc: false,
    buffer: BrokerCopyBufferSize::PER_RECORD,
    delays: DelayLevels::NONE,
    release: SupportedRelease::NEWEST,
    without: None,
};

impl RecordValidator {
    /// Borrows these options in the form that record validation takes.
    pub fn options(&self) -> RecordCheckOptions<'_> {
        RecordCheckOptions {
            crc: self.crc,
            body: true,
            dup_info: self.dup_info,
            property_crc: self.property_crc,
            buffer: self.buffer,
            delays: &self.delays,
            splits_values: self.release.policy().splits_values,
            rules: ActiveRules::of(self.release).without(self.without.as_deref()),
        }
    }

    /// Appends the dispatch request of each valid record in `buffer` to `packed`. Returns the total length of those records and the reason
    /// for stopping.
    fn scan_valid_records(
        &self,
        buffer: ScanBuffer<'_>,
        packed: &mut Vec<u8>,
    ) -> (usize, BufferScanStopReason) {
        let (mut check, mut good) = (self.options(), 0);
        while good < buffer.until {
            let record = buffer.bytes.get(good..).unwrap_or(&[]);
            let mut cursor = Cursor::new(record, buffer.left.saturating_sub(u64_of(good)));
            match check_message(&mut cursor, check) {
                Ok(RecordCheckResult::Message(request)) => {
                    good = good.saturating_add(usize_of(record_len(request.msg_size)));
                    check.buffer.grow_for(request.msg_size);
                    request.pack(record, packed);
                }
                Ok(RecordCheckResult::Blank) => {
                    return (good, BufferScanStopReason::End(ValidRecordsEnd::Blank));
                }
                Ok(RecordCheckResult::Bad(bad)) => {
                    return (good, BufferScanStopReason::End(ValidRecordsEnd::Bad(bad)));
                }
                Err(NeedMore(more)) => return (good, BufferScanStopReason::Needs(more)),
            }
        }
        (good, BufferScanStopReason::ReachedLimit)
    }
}

/// The reason why the scan of a buffer stopped.
enum BufferScanStopReason {
    ReachedLimit,
    Needs(usize),
    End(ValidRecordsEnd),
}

/// Lets worker threads validate parts of a commit log file independently. Workers can ignore how far earlier records have grown the
/// broker's copy buffer, because a record that is valid with a short buffer is also valid with a longer one. Only the sequential scan
/// determines why the valid records end.
impl StripeScanner for RecordValidator {
    fn first_in(&self, bytes: &[u8], _: u64) -> Option<usize> {
        message::find_magic(bytes.get(usize_of(message::MAGIC_AT)..)?)
    }

    fn note(&self, buffer: ScanBuffer<'_>, packed: &mut Vec<u8>) -> ScanProgress {
        let (good, halt) = self.scan_valid_records(buffer, packed);
        let needs = match halt {
            BufferScanStopReason::Needs(more) => Some(more),
            BufferScanStopReason::ReachedLimit | BufferScanStopReason::End(_) => None,
        };
        ScanProgress { good, needs }
    }

    fn in_words(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }
}

/// Yields the blocks of valid records of a commit log file, in order.
pub(crate) struct LogScanner<'f> {
    file: &'f dyn ReadAt,
    checking: RecordValidator,
    stripes: Option<ParallelScan>,
    at: u64,
    bytes: Vec<u8>,
}

impl<'f> LogScanner<'f> {
    /// Creates a scanner at the start of a file. It uses worker threads if they are available.
    pub fn open(file: &'f dyn ReadAt, validator: RecordValidator) -> Self {
        Self {
            stripes: ParallelScan::start(file, validator.clone()),
            ..Self::sequential(file, validator, 0)
        }
    }

    /// Creates a scanner that starts at the record at position `at` and uses no worker threads.
    pub fn sequential(file: &'f dyn ReadAt, validator: RecordValidator, at: u64) -> Self {
        Self {
            file,
            checking: validator,
            stripes: None,
            at,
            bytes: Vec::new(),
        }
    }

    /// Returns the next block of valid records. `buffer` models the array that the broker copies record fields into. A block either has at
    /// least one record or ends the scan.
    pub fn next(&mut self, buffer: BrokerCopyBufferSize) -> Result<ScannedBlock, ReadError> {
        self.checking.buffer = buffer;
        let stripes = self.stripes.as_mut();
        let block = match stripes.map(|stripes| stripes.offer_at(self.at)) {
            Some(ParallelScanLookup::Stretch(good)) => ScannedBlock { good, end: None },
            Some(ParallelScanLookup::NothingBefore(until)) => self.read_block(until)?,
            None => self.read_block(u64::MAX)?,
        };
        self.at = block.good.stop;
        Ok(block)
    }

    /// Reads one block of the records that start before `until`.
    fn read_block(&mut self, until: u64) -> Result<ScannedBlock, ReadError> {
        /// Extra bytes to read past `until`, enough for most records.
        const READ_AHEAD: usize = 8 << 10;
        let (start, block) = (self.at, self.file.block());
        let left = self.file.size().saturating_sub(start);
        let until = usize_of(until.saturating_sub(start));
        let (mut want, mut packed) = (block.min(until.saturating_add(READ_AHEAD)), Vec::new());
        let (good, end) = loop {
            self.bytes.resize(usize_of(left).min(want), 0);
            self.file.read_exact_at(start, &mut self.bytes)?;
            let bytes = &self.bytes;
            let buffer = ScanBuffer { bytes, left, until };
            match self.checking.scan_valid_records(buffer, &mut packed) {
                // Not even the first record fits in the buffer. Retry with the bytes that the parser needs, plus one block for the fields
                // after the body.
                (0, BufferScanStopReason::Needs(more)) => want = more.saturating_add(block),
                (good, BufferScanStopReason::End(end)) => break (good, Some(end)),
                (good, _) => break (good, None),
            }
        };
        let stop = start.saturating_add(u64_of(good));
        let good = VerifiedRecordRange {
            start,
            stop,
            notes: packed,
        };
        Ok(ScannedBlock { good, end })
    }
}

#[cfg(test)]
mod tests {
    use super::super::check_message::tests::encode_message;
    use super::*;
    use crate::store::stripes::tests::ThreadedFile;

    #[test]
    fn validator_keeps_its_options_when_serialized() {
        let mut damaged = encode_message("Orders", b"body", "");
        damaged[88] ^= 1;
        let (bytes, left, until) = (&damaged[..], 1000, 1);
        for (crc, good) in [(true, 0), (false, damaged.len())] {
            let serialized = RecordValidator {
                crc,
                ..INTEGRITY_VALIDATOR.clone()
            }
            .in_words();
            let restored: RecordValidator = serde_json::from_str(&serialized).unwrap();
            assert_eq!(
                restored
                    .note(ScanBuffer { bytes, left, until }, &mut Vec::new())
                    .good,
                good
            );
        }
    }

    /// Real logs contain both kinds of false record: mirroring tools send stored messages as message bodies, and intact records can follow
    /// a partly written one.
    #[test]
    fn scan_ignores_records_inside_bodies_and_after_the_end_for_any_stripe_size() {
        let inner = encode_message("Inner", b"x", "");
        let good: Vec<u8> = (0..40)
            .flat_map(|n| encode_message("Outer", &inner.repeat(n % 7), ""))
            .collect();
        let bytes = [&good, &[0; 9][..], &inner.repeat(30)].concat();
        for block in 1..80 {
            let file = ThreadedFile {
                bytes: bytes.clone(),
                block,
            };
            let validator = INTEGRITY_VALIDATOR.clone();
            let (mut scanner, mut topics) = (LogScanner::open(&file, validator), Vec::new());
            let end = loop {
                let block = scanner.next(BrokerCopyBufferSize::REUSED).unwrap();
                topics.extend(
                    block
                        .messages()
                        .map(|(one, texts)| one.topic(texts).into_owned()),
                );
                if block.end.is_some() {
                    break block.good.stop;
                }
            };
            assert_eq!(topics, ["Outer"; 40], "blocks of {block}");
            assert_eq!(end, good.size());
        }
    }
}
