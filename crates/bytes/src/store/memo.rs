//! Intermediate results that the simulations of one store and of its edited copies share.

use super::scan_memory::{RecordedNotes, ScanMemory};
use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;

/// Holds one value of each type. Clones share their values, so the user of a value must check that
/// it applies to the files at hand.
#[derive(Clone, Default)]
pub struct Memo(Rc<RefCell<Vec<Rc<dyn Any>>>>);

impl Memo {
    /// Returns the value of type `T`, which is created on first use.
    pub fn get<T: Any + Default>(&self) -> Rc<T> {
        let mut values = self.0.borrow_mut();
        if let Some(value) = values
            .iter()
            .find_map(|value| value.clone().downcast().ok())
        {
            return value;
        }
        let value = Rc::new(T::default());
        values.push(value.clone());
        value
    }
}

/// What a broker's module has worked out about one unedited file. It holds for every copy of the
/// store, as far as no edit touches the same range.
pub struct FileMemo {
    pub values: Memo,
    memory: Rc<ScanMemory>,
}

impl FileMemo {
    pub(super) fn new(memory: Rc<ScanMemory>) -> Self {
        let values = Memo::default();
        Self { values, memory }
    }

    /// Takes `bytes` from the memory for the totals of all files. Returns false if less is left.
    pub fn try_reserve(&self, bytes: u64) -> bool {
        self.memory.totals_budget.try_reserve_bytes(bytes)
    }

    /// Returns memory that [`Self::try_reserve`] has taken.
    pub fn release(&self, bytes: u64) {
        self.memory.totals_budget.release_bytes(bytes);
    }

    /// Keeps a copy of `notes` with the output of scans. Returns `None` if there is no room.
    pub fn keep(&self, notes: &[u8]) -> Option<RecordedNotes> {
        self.memory.keep(notes)
    }

    /// Announces that a later scan will visit every record of the store, so that the first scan
    /// keeps all of its output.
    pub fn expect_replay(&self) {
        self.memory.expect_replay();
    }
}
