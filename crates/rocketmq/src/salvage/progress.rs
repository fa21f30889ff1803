//! Reports the progress of a pass over the commit log.

use crate::records::{self, Record};
use storescope_bytes::store::Store;
use storescope_model::Progress;

/// Reports how much of the log a pass has read.
pub(super) struct ProgressMeter<'p> {
    state: Progress,
    report: &'p mut dyn FnMut(Progress),
}

impl<'p> ProgressMeter<'p> {
    const STEP_BYTES: u64 = 8 << 20;

    pub fn new(store: &Store, report: &'p mut dyn FnMut(Progress)) -> Self {
        let files = records::commit_log_files(store).into_iter();
        let of = files
            .filter_map(|(_, path)| Some(store.get(&path)?.size()))
            .sum();
        Self {
            state: Progress { bytes: 0, of },
            report,
        }
    }

    pub fn add(&mut self, record: &Record<'_>) {
        self.add_bytes(record.place.length);
    }

    pub fn add_bytes(&mut self, bytes: u64) {
        self.state.bytes = self.state.bytes.saturating_add(bytes);
        if self.state.bytes % Self::STEP_BYTES < bytes {
            (self.report)(self.state);
        }
    }
}
