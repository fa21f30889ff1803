//! A scanner that validates nothing, so that the worker pool for parallel scans can also be used
//! for plain read-ahead.

use storescope_bytes::store::stripes::{RecordScanner, ScanBuffer, ScanProgress};

/// Accepts every byte of a stripe (one worker's part of a file) and copies it to the output.
pub struct PassThroughScanner;

impl RecordScanner for PassThroughScanner {
    fn find_first_record(&self, _: &[u8], _: u64) -> Option<usize> {
        Some(0)
    }

    fn scan_records(&self, buffer: ScanBuffer<'_>, notes: &mut Vec<u8>) -> ScanProgress {
        let good = buffer.bytes.len().min(buffer.until);
        let needs = Some(1);
        notes.extend_from_slice(&buffer.bytes[..good]);
        ScanProgress { good, needs }
    }

    fn serialize_for_worker(&self) -> String {
        "verbatim".to_owned()
    }
}
