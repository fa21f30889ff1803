//! Validates the records of a commit log file in order, without making recovery decisions.
//!
//! An intact record is taken from its summary. Any other is read and checked as the simulated
//! version checks it.

use super::check_message::{
    BrokerCopyBufferSize, NeedMore, RecordCheckOptions, RecordCheckResult, check_message,
};
use super::delay_levels::DelayLevels;
use super::summaries::RecordSummaries;
use crate::release::SupportedRelease;
use std::ops::Range;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{PAGE, ReadAt, ReadError, ReadWindow};
use storescope_model::versions::release::ActiveRules;

/// Returns the distance from a record to the next one, which is at least one byte.
#[inline]
pub(crate) fn record_len(msg_size: i32) -> u64 {
    pos_of(i64::from(msg_size)).max(1)
}

/// Options for validating records that borrow nothing, so that they can be kept for later reads.
#[derive(Clone)]
pub(crate) struct RecordValidator {
    pub crc: bool,
    pub dup_info: bool,
    pub property_crc: bool,
    pub buffer: BrokerCopyBufferSize,
    pub delays: DelayLevels,
    pub release: SupportedRelease,
    pub without: Option<String>,
}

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
}

/// Checks records of one file at ascending positions.
pub(crate) struct LogScanner<'f> {
    pub summaries: RecordSummaries<'f>,
    pub window: ReadWindow<'f>,
    /// The position at which the broker's view of the file ends.
    end: u64,
}

impl<'f> LogScanner<'f> {
    /// Creates a scanner for `part` of a file.
    pub fn new(file: &'f dyn ReadAt, part: Range<u64>) -> Self {
        Self {
            end: part.end,
            summaries: RecordSummaries::of(file, part.end),
            window: ReadWindow::scan(file),
        }
    }

    /// Checks the record at position `at`. For a message, the returned bytes are those that the
    /// ranges of its request refer to. Otherwise they are the file's bytes at `at`.
    #[inline(always)]
    pub fn check_at(
        &mut self,
        at: u64,
        check: &RecordCheckOptions<'_>,
    ) -> Result<(RecordCheckResult, &[u8]), ReadError> {
        if let Some(summary) = self.summaries.at(at)
            && let Some(request) = summary.accepted_under(check)
        {
            return Ok((RecordCheckResult::Message(request), summary.texts));
        }
        read_and_check(&mut self.window, at, self.end.saturating_sub(at), check)
    }
}

/// Checks the record at position `at`, and returns its bytes with the result. `left` is the
/// distance to the end of the file.
pub(crate) fn read_and_check<'w>(
    window: &'w mut ReadWindow<'_>,
    at: u64,
    left: u64,
    check: &RecordCheckOptions<'_>,
) -> Result<(RecordCheckResult, &'w [u8]), ReadError> {
    read_and_check_unless(window, at, left, check, |_, _| None)
}

/// Like [`read_and_check`], but asks `give_up` before each longer read. It gets the bytes so far
/// and the length that the check needs, and may return a result instead.
pub(crate) fn read_and_check_unless<'w>(
    window: &'w mut ReadWindow<'_>,
    at: u64,
    left: u64,
    check: &RecordCheckOptions<'_>,
    give_up: impl Fn(&[u8], usize) -> Option<RecordCheckResult>,
) -> Result<(RecordCheckResult, &'w [u8]), ReadError> {
    let mut want = PAGE;
    let checked = loop {
        let bytes = window.bytes_at(at, want)?;
        match check_message(&mut Cursor::new(bytes, left), *check) {
            Ok(checked) => break checked,
            Err(NeedMore(needed)) => match give_up(bytes, needed) {
                Some(checked) => break checked,
                None => want = needed,
            },
        }
    };
    Ok((checked, window.bytes_at(at, want)?))
}

#[cfg(test)]
mod tests {
    use super::super::check_message::tests::encode_message;
    use super::super::summary::integrity_options;
    use super::*;
    use recorded::host::VariedBlockFile;

    /// Real logs contain both kinds of false record: mirroring tools send stored messages as
    /// message bodies, and intact records can follow a partly written one.
    #[test]
    fn scan_ignores_records_inside_bodies_and_after_the_end_for_any_stripe_size() {
        let inner = encode_message("Inner", b"x", "");
        let good: Vec<u8> = (0..40)
            .flat_map(|n| encode_message("Outer", &inner.repeat(n % 7), ""))
            .collect();
        let bytes = [&good, &[0; 9][..], &inner.repeat(30)].concat();
        for block in 1..80 {
            let file = VariedBlockFile::with_three_threads(bytes.clone(), block);
            let mut scanner = LogScanner::new(&file, 0..file.size());
            let (mut at, mut topics) = (0, Vec::new());
            while let (RecordCheckResult::Message(request), texts) =
                scanner.check_at(at, &integrity_options()).unwrap()
            {
                topics.push(request.topic(texts).into_owned());
                at += record_len(request.msg_size);
            }
            assert_eq!(topics, ["Outer"; 40], "blocks of {block}");
            assert_eq!(at, good.size());
        }
    }
}
