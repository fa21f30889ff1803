//! Totals of the records that an earlier scan has verified, with which a later scan skips them.

use std::any::Any;
use std::rc::Rc;

/// What a broker's module has added up over consecutive verified records.
pub trait RecordTotals: Any {
    /// Returns the length of the records in their file.
    fn record_bytes(&self) -> u64;

    /// Returns about how much memory the totals take.
    fn memory_bytes(&self) -> u64;
}

/// How to compute totals from the output of one scanner. A scanner has only one kind of totals.
pub struct TotalsKind {
    /// The scanner, as it serializes itself. It must have independent records.
    pub scanner: &'static str,
    pub add_up: AddUpRecords,
}

/// Adds up the output for one range, or returns `None` if totals cannot describe its records.
pub type AddUpRecords = fn(&[u8]) -> Option<Rc<dyn RecordTotals>>;
