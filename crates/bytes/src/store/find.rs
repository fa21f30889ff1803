//! Searches a file for a byte sequence, or for the end of its data.

use super::stripes::{ParallelScan, ParallelScanLookup, RecordScanner, ScanBuffer, ScanProgress};
use super::{PAGE, ReadAt, ReadError, ReadWindow};
use crate::decode::num::{u64_of, usize_of};
use std::ops::Range;

/// The result of a byte search that reads only a limited number of bytes per call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SearchResult {
    Found(u64),
    /// The search reached its read limit without a match, and can resume at this offset.
    NotYet(u64),
    Nowhere,
}

/// Finds the first occurrence of `needle` at or after `from`, reading about `budget` bytes at most.
/// An empty needle is never found.
pub fn find(
    file: &dyn ReadAt,
    needle: &[u8],
    from: u64,
    budget: u64,
) -> Result<SearchResult, ReadError> {
    if needle.is_empty() {
        return Ok(SearchResult::Nowhere);
    }
    let finder = memchr::memmem::Finder::new(needle);
    let mut window = ReadWindow::scan(file);
    let size = file.size();
    let budget_end = from.saturating_add(budget);
    let mut offset = from;
    while offset.saturating_add(u64_of(needle.len())) <= size {
        if offset >= budget_end {
            return Ok(SearchResult::NotYet(offset));
        }
        let block = window.bytes_at(offset, file.preferred_read_size().max(needle.len()))?;
        if let Some(index) = finder.find(block) {
            return Ok(SearchResult::Found(offset.saturating_add(u64_of(index))));
        }
        // Blocks overlap, because a match may cross their boundary.
        let step = block.len().saturating_sub(needle.len()).saturating_add(1);
        offset = offset.saturating_add(u64_of(step));
    }
    Ok(SearchResult::Nowhere)
}

/// Returns true if all bytes are zero. It tests blocks without branching, so that the loop is
/// vectorized.
pub fn is_zeros(bytes: &[u8]) -> bool {
    const BLOCK: usize = 256;
    let is_zero = |block: &[u8]| block.iter().fold(0, |all, byte| all | byte) == 0;
    bytes.chunks(BLOCK).all(is_zero)
}

/// Returns the offset, at least `from`, at which the trailing zeros of the file start.
pub fn end_of_data(file: &dyn ReadAt, from: u64) -> Result<u64, ReadError> {
    end_of_data_before(file, from, file.size())
}

const BLOCK: u64 = 1 << 20;

/// Returns the offset at which the trailing zeros of `from..end` start.
///
/// The search goes backwards, range by range, and first reads one page. A log file may end in a
/// gigabyte of zeros, and a browser cannot skip holes, so the later ranges are scanned in parallel.
/// Such a scan only reads forwards. To limit wasted reads, its range grows with the zeros found.
pub fn end_of_data_before(file: &dyn ReadAt, from: u64, mut end: u64) -> Result<u64, ReadError> {
    /// The smallest range that is worth a parallel scan.
    const MIN_PARALLEL_BYTES: u64 = 12 * BLOCK;
    let mut zeros_read = 0u64;
    let mut can_scan_in_parallel = true;
    loop {
        if end.saturating_sub(from) > BLOCK {
            end = trailing_hole_start(file, from, end);
        }
        if end <= from {
            return Ok(from);
        }

        // Parallel scans begin after the first block, and are not tried again once one fails.
        if zeros_read >= BLOCK && can_scan_in_parallel {
            let len = MIN_PARALLEL_BYTES.max(zeros_read);
            let start = end.saturating_sub(len).max(from);
            match find_end_in_parallel(file, start..end) {
                Some(data_end) if data_end > start => return Ok(data_end),
                Some(_) => {
                    zeros_read = zeros_read.saturating_add(end.saturating_sub(start));
                    end = start;
                    continue;
                }
                None => can_scan_in_parallel = false,
            }
        }

        let len = zeros_read.saturating_mul(8).clamp(u64_of(PAGE), BLOCK);
        let start = end.saturating_sub(len).max(from);
        let data_end = find_end_sequentially(file, start..end)?;
        if data_end > start {
            return Ok(data_end);
        }
        zeros_read = zeros_read.saturating_add(end.saturating_sub(start));
        end = start;
    }
}

/// Like [`end_of_data_before`], for a range that is expected to contain only zeros: one parallel
/// scan reads all of it.
pub(crate) fn end_of_data_expecting_zeros(
    file: &dyn ReadAt,
    part: Range<u64>,
) -> Result<u64, ReadError> {
    let end = trailing_hole_start(file, part.start, part.end);
    match find_end_in_parallel(file, part.start..end) {
        Some(found) => Ok(found),
        None => end_of_data_before(file, part.start, end),
    }
}

fn find_end_sequentially(file: &dyn ReadAt, part: Range<u64>) -> Result<u64, ReadError> {
    let mut bytes = vec![0; usize_of(part.end.saturating_sub(part.start))];
    file.read_exact_at(part.start, &mut bytes)?;
    Ok(part
        .start
        .saturating_add(u64_of(len_without_trailing_zeros(&bytes))))
}

/// Returns the length of `bytes` without its trailing zeros.
pub(super) fn len_without_trailing_zeros(bytes: &[u8]) -> usize {
    let is_zeros = |chunk: &&[u8; 256]| chunk.iter().fold(0, |any, byte| any | byte) == 0;
    let zeros = bytes
        .as_rchunks()
        .1
        .iter()
        .rev()
        .take_while(is_zeros)
        .count();
    let rest = bytes.len().saturating_sub(zeros.saturating_mul(256));
    let last = bytes.iter().take(rest).rposition(|byte| *byte != 0);
    last.map_or(0, |last| last.saturating_add(1))
}

/// Finds the end of data with a parallel scan. Returns `None` if the host has no workers, or if
/// they do not cover the entire range.
fn find_end_in_parallel(file: &dyn ReadAt, part: Range<u64>) -> Option<u64> {
    let mut stripes = ParallelScan::start_in_range(file, part.clone(), DataEndScanner)?;
    let mut at = part.start;
    let mut found = part.start;
    while at < part.end {
        let ParallelScanLookup::Stretch(run) = stripes.offer_at(at) else {
            return None;
        };
        if let data @ 1.. = u64::from_le_bytes(*run.notes.first_chunk()?) {
            found = at.saturating_add(data);
        }
        at = run.stop;
    }
    Some(found)
}

/// A scanner for finding the end of a file's data in parallel. For each block, it outputs the
/// length without the trailing zeros.
pub struct DataEndScanner;

impl RecordScanner for DataEndScanner {
    fn find_first_record(&self, _: &[u8], _: u64) -> Option<usize> {
        Some(0)
    }

    fn scan_records(&self, buffer: ScanBuffer<'_>, notes: &mut Vec<u8>) -> ScanProgress {
        let bytes = buffer.bytes.get(..buffer.until).unwrap_or(buffer.bytes);
        notes.extend(u64_of(len_without_trailing_zeros(bytes)).to_le_bytes());
        let good = bytes.len();
        let needs = Some(1);
        ScanProgress { good, needs }
    }

    fn serialize_for_worker(&self) -> String {
        "zeros".to_owned()
    }
}

/// Returns the offset at which the trailing hole of `from..end` starts, to within one page. The
/// host can only seek forward to data, so this uses a binary search.
fn trailing_hole_start(file: &dyn ReadAt, from: u64, end: u64) -> u64 {
    let has_data_after = |at| file.data_from(at).is_some_and(|data| data < end);
    if !has_data_after(from) {
        return from;
    }
    let (mut low, mut high) = (from, end);
    while high.saturating_sub(low) > u64_of(PAGE) {
        let middle = low.midpoint(high);
        if has_data_after(middle) {
            low = middle;
        } else {
            high = middle;
        }
    }
    high
}

/// Returns the offset of the first match of `find` in `from..end`. A match is `len` bytes long, so
/// consecutive reads overlap by `len - 1` bytes. Holes are skipped, so a match must contain a
/// non-zero byte.
pub fn search(
    window: &mut ReadWindow<'_>,
    from: u64,
    end: u64,
    len: u64,
    find: impl Fn(&[u8]) -> Option<usize>,
) -> Result<Option<u64>, ReadError> {
    let overlap = len.saturating_sub(1);
    let mut at = from;
    while at.saturating_add(len) <= end {
        let bytes = window.bytes_at(at, usize_of(len))?;
        let here = usize_of(end.saturating_sub(at)).min(bytes.len());
        let bytes = bytes.get(..here).unwrap_or(bytes);
        if let Some(found) = find(bytes) {
            return Ok(Some(at.saturating_add(u64_of(found))));
        }
        let next = at.saturating_add(u64_of(here)).saturating_sub(overlap);
        let Some(data) = window.data_from(next) else {
            return Ok(None);
        };
        at = data.saturating_sub(overlap).max(next);
    }
    Ok(None)
}

/// Parses a search term. `0xda a3 20a7` gives those bytes, and any other text gives its UTF-8
/// bytes. Returns `None` if it is empty or invalid hex.
pub fn parse_search_term(typed: &str) -> Option<Vec<u8>> {
    let Some(hex) = typed.strip_prefix("0x") else {
        return (!typed.is_empty()).then(|| typed.as_bytes().to_vec());
    };
    let digits: Vec<u8> = hex
        .chars()
        .filter(|c| !c.is_whitespace())
        .map(|c| c.to_digit(16).and_then(|digit| u8::try_from(digit).ok()))
        .collect::<Option<_>>()?;
    let (pairs, rest) = digits.as_chunks::<2>();
    (rest.is_empty() && !pairs.is_empty()).then(|| {
        let byte = |[high, low]: &[u8; 2]| (high << 4) | low;
        pairs.iter().map(byte).collect()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_parallel_scan_finds_the_last_byte_before_megabytes_of_zeros() {
        use crate::store::stripes::tests::ThreadedFile;
        for (last, end) in [
            (99, 100),
            (100, 101),
            (16_099, 16_100),
            (16_100, 16_101),
            (1_999_999, 2_000_000),
        ] {
            let (mut bytes, block) = (vec![0; 26 << 20], 1000);
            (bytes[last / 2], bytes[last]) = (1, 1);
            let file = ThreadedFile { bytes, block };
            assert_eq!(find_end_in_parallel(&file, 100..file.size()), Some(end));
            assert_eq!(end_of_data(&file, 100), Ok(end));
        }
    }

    #[test]
    fn a_failed_parallel_scan_is_not_retried() {
        use crate::store::stripes::{ScanTask, StripeResults};
        struct FailingFile(std::cell::Cell<u32>);
        impl ReadAt for FailingFile {
            fn size(&self) -> u64 {
                40 << 20
            }
            fn start_parallel_scan(&self, _: ScanTask) -> Option<StripeResults> {
                self.0.update(|asked| asked + 1);
                Some(Box::new(std::iter::empty()))
            }
            fn read_exact_at(&self, _: u64, _: &mut [u8]) -> Result<(), ReadError> {
                Ok(())
            }
        }
        let file = FailingFile(0.into());
        assert_eq!((end_of_data(&file, 7), file.0.get()), (Ok(7), 1));
    }

    #[test]
    fn bytes_are_found_across_blocks_and_after_a_pause() {
        let mut file = vec![0u8; 300 << 10];
        let at = file.preferred_read_size() - 2;
        file[at..at + 4].copy_from_slice(b"stop");
        assert_eq!(
            find(&file, b"stop", 0, u64::MAX).unwrap(),
            SearchResult::Found(at as u64)
        );
        assert_eq!(
            find(&file, b"stop", at as u64 + 1, u64::MAX).unwrap(),
            SearchResult::Nowhere
        );
        let SearchResult::NotYet(next) = find(&file, b"stop", 0, 1).unwrap() else {
            panic!()
        };
        assert_eq!(
            find(&file, b"stop", next, u64::MAX).unwrap(),
            SearchResult::Found(at as u64)
        );
    }

    #[test]
    fn hex_is_bytes_and_text_is_text() {
        assert_eq!(
            parse_search_term("0xda a3 20A7"),
            Some(vec![0xda, 0xa3, 0x20, 0xa7])
        );
        assert_eq!(parse_search_term("0xda a"), None, "half a byte");
        assert_eq!(parse_search_term("0x"), None);
        assert_eq!(parse_search_term("TagA"), Some(b"TagA".to_vec()));
        assert_eq!(parse_search_term(""), None);
    }
}
