//! Keeps the output of recorded scans within a memory budget.
//!
//! Output is kept as it is while there is room, because trials read it again. Further output goes
//! to a temporary file. It is compressed, which saves about three quarters, because topics and
//! properties repeat from record to record. Without such a file, the oldest output in memory is
//! compressed to make room. A caller that expects no second scan can turn both off.
//!
//! Output that cannot be kept or read back costs only time, because its records are then scanned
//! again. Their totals have a budget of their own, so that most later scans can skip them.

use super::MemoryBudget;
use crate::decode::num::u64_of;
use crate::store::stripes::{AddUpRecords, RecordTotals};
use crate::store::{ScratchFile, TEMP_FILE, TempFileFactory};
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::io::{self, SeekFrom};
use std::rc::Rc;

/// The approximate memory overhead of one recorded result, excluding the scanner's output.
const RESULT_OVERHEAD_BYTES: u64 = 128;
/// The size limit of the temporary file, which is enough for about thirty million records.
const MAX_SPILLED_BYTES: u64 = 1 << 30;
/// The limit on the number of results in the temporary file, each of which takes a little memory.
const MAX_SPILLED_RESULTS: u64 = 128 << 10;
/// The memory that only totals may use. A GiB of log with eight queues needs about 3 MiB. Without a
/// temporary file they need more, because they cannot take the memory of the output.
const RESERVED_TOTALS_BYTES: u64 = if TEMP_FILE.is_some() {
    12 << 20
} else {
    48 << 20
};

/// The memory that the recorded scans of one store share.
pub(super) struct ScanMemory {
    budget: MemoryBudget,
    totals_budget: MemoryBudget,
    /// False once totals have not fitted, after which none are computed.
    has_room_for_totals: Cell<bool>,
    /// Whether output that exceeds the budget is worth compressing or spilling.
    keeps_overflow: Cell<bool>,
    /// The output that has not been compressed yet, oldest first.
    plain: RefCell<VecDeque<RecordedNotes>>,
    /// `None` if the host has no temporary files, or if the file is full or has failed.
    spill: RefCell<Option<Spill>>,
}

/// A scanner's output for one range of records.
#[derive(Clone)]
pub(super) struct RecordedNotes(Rc<RefCell<StoredBytes>>);

enum StoredBytes {
    Plain(Box<[u8]>),
    Compressed(Box<[u8]>),
    /// Compressed, in the temporary file.
    Spilled {
        file: SharedFile,
        at: u64,
        len: usize,
    },
}

type SharedFile = Rc<RefCell<Box<dyn ScratchFile>>>;

/// The temporary file, which is created when it is first needed.
struct Spill {
    create: TempFileFactory,
    file: Option<SharedFile>,
    bytes: u64,
    results: u64,
}

impl ScanMemory {
    /// Creates an empty memory that holds up to `capacity` bytes.
    pub fn new(capacity: u64, temp_file: Option<TempFileFactory>) -> Self {
        let spill = temp_file.map(|create| Spill {
            create,
            file: None,
            bytes: 0,
            results: 0,
        });
        Self {
            budget: MemoryBudget::new(capacity),
            totals_budget: MemoryBudget::new(RESERVED_TOTALS_BYTES),
            has_room_for_totals: Cell::new(true),
            keeps_overflow: Cell::new(true),
            plain: RefCell::default(),
            spill: spill.into(),
        }
    }

    /// Reduces the free memory to what about a million records need when they are compressed.
    pub(crate) fn conserve(&self) {
        self.budget.reduce_to(32 << 20);
        self.totals_budget.reduce_to(4 << 20);
    }

    /// Chooses whether output that exceeds the budget is kept or discarded.
    pub(crate) fn set_keeps_overflow(&self, keeps: bool) {
        self.keeps_overflow.set(keeps);
    }

    /// Keeps a copy of `notes`. Returns `None` if there is no room for them.
    pub fn keep(&self, notes: &[u8]) -> Option<RecordedNotes> {
        let needed = u64_of(notes.len()).saturating_add(RESULT_OVERHEAD_BYTES);
        let mut plain = self.plain.borrow_mut();
        while !self.budget.try_reserve_bytes(needed) {
            if !self.keeps_overflow.get() {
                return None;
            }
            if let Some(spilled) = self.spill(notes) {
                return Some(spilled);
            }
            self.budget.release_bytes(plain.pop_front()?.compress());
        }
        let kept = RecordedNotes::new(StoredBytes::Plain(notes.into()));
        plain.push_back(kept.clone());
        Some(kept)
    }

    /// Adds up the output that `notes` returns. Returns `None` if there is no room for the totals.
    pub(crate) fn keep_totals<N: AsRef<[u8]>>(
        &self,
        add_up: AddUpRecords,
        notes: impl FnOnce() -> Option<N>,
    ) -> Option<Rc<dyn RecordTotals>> {
        if !self.has_room_for_totals.get() {
            return None;
        }
        let totals = add_up(notes()?.as_ref())?;
        let bytes = totals.memory_bytes();
        let fits = self.totals_budget.try_reserve_bytes(bytes) || self.try_take_from_output(bytes);
        self.has_room_for_totals.set(fits);
        fits.then_some(totals)
    }

    /// Reserves memory that output could use, and compresses output to free it. This needs the
    /// temporary file, because later output would otherwise have no room and be scanned again.
    fn try_take_from_output(&self, bytes: u64) -> bool {
        if self.spill.borrow().is_none() {
            return false;
        }
        while !self.budget.try_reserve_bytes(bytes) {
            let Some(oldest) = self.plain.borrow_mut().pop_front() else {
                return false;
            };
            self.budget.release_bytes(oldest.compress());
        }
        true
    }

    fn spill(&self, notes: &[u8]) -> Option<RecordedNotes> {
        let mut spill = self.spill.take()?;
        let stored = spill.append(&lz4_flex::compress_prepend_size(notes)).ok()?;
        let has_room = spill.bytes < MAX_SPILLED_BYTES && spill.results < MAX_SPILLED_RESULTS;
        self.spill.replace(has_room.then_some(spill));
        Some(RecordedNotes::new(stored))
    }
}

impl Spill {
    fn append(&mut self, bytes: &[u8]) -> io::Result<StoredBytes> {
        let file = match &self.file {
            Some(file) => file.clone(),
            None => Rc::new(RefCell::new((self.create)()?)),
        };
        self.file = Some(file.clone());
        let at = self.bytes;
        let len = bytes.len();
        file.borrow_mut().seek(SeekFrom::Start(at))?;
        file.borrow_mut().write_all(bytes)?;
        self.bytes = at.saturating_add(u64_of(len));
        self.results = self.results.saturating_add(1);
        Ok(StoredBytes::Spilled { file, at, len })
    }
}

impl RecordedNotes {
    fn new(stored: StoredBytes) -> Self {
        Self(Rc::new(RefCell::new(stored)))
    }

    /// Returns true if the output is in the temporary file.
    pub(crate) fn is_spilled(&self) -> bool {
        matches!(*self.0.borrow(), StoredBytes::Spilled { .. })
    }

    /// Returns a copy of the output, or `None` if it cannot be read back.
    pub fn to_vec(&self) -> Option<Vec<u8>> {
        match &*self.0.borrow() {
            StoredBytes::Plain(bytes) => Some(bytes.to_vec()),
            StoredBytes::Compressed(bytes) => lz4_flex::decompress_size_prepended(bytes).ok(),
            StoredBytes::Spilled { file, at, len } => {
                let mut file = file.borrow_mut();
                let mut bytes = vec![0; *len];
                file.seek(SeekFrom::Start(*at)).ok()?;
                file.read_exact(&mut bytes).ok()?;
                lz4_flex::decompress_size_prepended(&bytes).ok()
            }
        }
    }

    /// Compresses the output if that makes it smaller, and returns the number of bytes saved.
    fn compress(&self) -> u64 {
        let mut stored = self.0.borrow_mut();
        let StoredBytes::Plain(bytes) = &*stored else {
            return 0;
        };
        let compressed = lz4_flex::compress_prepend_size(bytes);
        let saved = bytes.len().saturating_sub(compressed.len());
        if saved > 0 {
            *stored = StoredBytes::Compressed(compressed.as_slice().into());
        }
        u64_of(saved)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns how many of a thousand outputs are kept, after checking that each is read back
    /// unchanged.
    fn count_kept(temp_file: Option<TempFileFactory>) -> usize {
        let memory = ScanMemory::new(25_000, temp_file);
        let notes = |no: usize| vec![no as u8; 10_000];
        let kept: Vec<_> = (0..1000).map_while(|no| memory.keep(&notes(no))).collect();
        for (no, kept) in kept.iter().enumerate() {
            assert_eq!(kept.to_vec(), Some(notes(no)));
        }
        kept.len()
    }

    #[test]
    fn discarded_overflow_is_neither_spilled_nor_compressed() {
        let memory = ScanMemory::new(25_000, Some(|| panic!("created a file")));
        memory.set_keeps_overflow(false);
        let kept = (0..10).filter_map(|_| memory.keep(&[7; 10_000]));
        assert_eq!(kept.count(), 2);
    }

    struct LargeTotals;

    impl RecordTotals for LargeTotals {
        fn record_bytes(&self) -> u64 {
            1
        }

        fn memory_bytes(&self) -> u64 {
            RESERVED_TOTALS_BYTES / 12
        }
    }

    #[test]
    fn totals_displace_output_only_if_there_is_a_temporary_file() {
        for (temp_file, expected) in [(None, 12), (crate::store::TEMP_FILE, 13)] {
            let memory = ScanMemory::new(2 << 20, temp_file);
            let notes = vec![7; 3 << 19];
            let kept = memory.keep(&notes).unwrap();
            let keep = |_| memory.keep_totals(|_| Some(Rc::new(LargeTotals)), || Some(&notes));
            assert_eq!((0..100).map_while(keep).count(), expected);
            assert!(kept.to_vec().unwrap() == notes);
            let after_full = memory.keep_totals(|_| panic!("added up"), || Some(&notes));
            assert!(after_full.is_none());
        }
    }

    #[test]
    fn further_output_goes_to_a_temporary_file_or_else_is_compressed() {
        let in_memory = count_kept(None);
        assert!((50..200).contains(&in_memory), "{in_memory}");
        assert_eq!(count_kept(crate::store::TEMP_FILE), 1000);
        let on_full_disk = count_kept(Some(|| Err(io::ErrorKind::StorageFull.into())));
        assert_eq!(on_full_disk, in_memory);
    }
}
