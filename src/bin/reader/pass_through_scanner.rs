//! A scanner that validates nothing, so that the worker pool for parallel scans can also be used
//! for plain read-ahead.

use storescope::store::stripes::{ScanBuffer, ScanProgress, StripeScanner};

/// Accepts every byte of a stripe (one worker's part of a file) and copies it to the output.
pub struct PassThroughScanner;

impl StripeScanner for PassThroughScanner {
    fn first_in(&self, _: &[u8], _: u64) -> Option<usize> {
        Some(0)
    }

    fn note(&self, buffer: ScanBuffer<'_>, notes: &mut Vec<u8>) -> ScanProgress {
        let good = buffer.bytes.len().min(buffer.until);
        let needs = Some(1);
        notes.extend_from_slice(&buffer.bytes[..good]);
        ScanProgress { good, needs }
    }

    fn in_words(&self) -> String {
        "verbatim".to_owned()
    }
}
