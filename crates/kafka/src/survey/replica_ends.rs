//! Finds how far the other nodes' copies of a partition reach.

use super::offset_evidence::{OffsetEvidence, scan_offsets};
use super::segments::input_segments;
use crate::release::SegmentReadMode;
use storescope_bytes::store::{ReadError, Store, StorePath};

/// Returns the highest end of the partition in `dir` on the other nodes, if any of them has it.
pub(crate) fn highest_end_of_replicas(
    store: &Store,
    read_mode: SegmentReadMode,
    dir: &StorePath,
) -> Result<Option<i64>, ReadError> {
    let mut highest = None;
    for replica in store.replicas.iter().filter(|it| it.is_dir(dir)) {
        highest = highest.max(Some(intact_log_end(replica, read_mode, dir)?));
    }
    Ok(highest)
}

/// Returns the offset after the last intact batch of the partition in `dir`.
fn intact_log_end(
    store: &Store,
    read_mode: SegmentReadMode,
    dir: &StorePath,
) -> Result<i64, ReadError> {
    let segments = input_segments(store, read_mode, dir)?;
    let Some(last) = segments.last() else {
        return Ok(0);
    };
    let runs = scan_offsets(std::slice::from_ref(last), read_mode, &mut drop)?.runs;
    let intact =
        (runs.iter()).filter(|run| matches!(run.first_range.evidence, OffsetEvidence::Batch(..)));
    Ok(intact.fold(last.base, |end, run| end.max(run.last.saturating_add(1))))
}
