//! Keeps the output of recorded scans within a memory budget.
//!
//! Output is kept as it is while there is room, because trials read it again. Further output goes
//! to a temporary file. It is compressed, which saves about three quarters, because topics and
//! properties repeat from record to record. Without such a file, the oldest output in memory is
//! compressed to make room. A caller that expects no second scan can turn both off.
//!
//! Output that cannot be kept or read back costs only time, because its records are then scanned
//! again. The totals with which later scans pass most records have a budget of their own.

use crate::decode::num::u64_of;
use crate::store::{ScratchFile, TempFileFactory};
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
/// The memory for totals. A GiB of log needs about 4 KiB for each queue that has messages in it.
const TOTALS_BYTES: u64 = 64 << 20;
/// The memory for output that is rarely replayed. It holds that of about 200,000 records.
const SPARE_BYTES: u64 = 32 << 20;

/// The remaining cache memory, in bytes, that the files of one store share. Nothing is evicted:
/// every recovery reads the files in the same order, so eviction would drop each byte before its
/// next use.
pub struct MemoryBudget(pub(super) Cell<u64>);

impl MemoryBudget {
    pub fn new(bytes: u64) -> Self {
        Self(Cell::new(bytes))
    }

    /// Takes `bytes` from the budget. Returns false, and takes nothing, if less is left.
    pub fn try_reserve_bytes(&self, bytes: u64) -> bool {
        let left = self.0.get().checked_sub(bytes);
        left.inspect(|left| self.0.set(*left)).is_some()
    }

    pub(super) fn release_bytes(&self, bytes: u64) {
        self.0.update(|left| left.saturating_add(bytes));
    }

    pub(super) fn reduce_to(&self, bytes: u64) {
        self.0.update(|left| left.min(bytes));
    }
}

/// The memory that the recorded scans of one store share.
pub(super) struct ScanMemory {
    budget: MemoryBudget,
    pub totals_budget: MemoryBudget,
    /// The part of `budget` that output may take although it is rarely replayed.
    spare_budget: MemoryBudget,
    /// True if such output will be replayed after all.
    expects_replay: Cell<bool>,
    /// Whether output that exceeds the budget is worth compressing or spilling.
    keeps_overflow: Cell<bool>,
    /// The output that has not been compressed yet, oldest first.
    plain: RefCell<VecDeque<RecordedNotes>>,
    /// `None` if the host has no temporary files, or if the file is full or has failed.
    spill: RefCell<Option<Spill>>,
}

/// A scanner's output for one range of records.
#[derive(Clone)]
pub struct RecordedNotes(Rc<RefCell<StoredBytes>>);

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
            totals_budget: MemoryBudget::new(TOTALS_BYTES),
            spare_budget: MemoryBudget::new(SPARE_BYTES),
            expects_replay: Cell::new(false),
            keeps_overflow: Cell::new(true),
            plain: RefCell::default(),
            spill: spill.into(),
        }
    }

    /// Reduces the free memory to what about a million records need when they are compressed.
    pub(crate) fn conserve(&self) {
        self.budget.reduce_to(32 << 20);
        self.spare_budget.reduce_to(0);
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

    pub fn expect_replay(&self) {
        self.expects_replay.set(true);
    }

    /// Like [`Self::keep`], for output that is rarely replayed. That of a small log is kept, so
    /// that it is read exactly once.
    pub fn keep_if_spare(&self, notes: &[u8]) -> Option<RecordedNotes> {
        let needed = u64_of(notes.len()).saturating_add(RESULT_OVERHEAD_BYTES);
        let is_kept = self.expects_replay.get() || self.spare_budget.try_reserve_bytes(needed);
        is_kept.then(|| self.keep(notes))?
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

    #[test]
    fn output_that_is_rarely_replayed_is_not_spilled_unless_a_replay_is_announced() {
        let memory = ScanMemory::new(2 * SPARE_BYTES, crate::store::TEMP_FILE);
        let notes = vec![7; SPARE_BYTES as usize / 3];
        let count = || (0..10).filter_map(|_| memory.keep_if_spare(&notes)).count();
        assert_eq!(count(), 2);
        memory.expect_replay();
        assert_eq!(count(), 10);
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
