//! Reads a partition of `__consumer_offsets` in two ways: as the coordinator loads it after
//! startup, and from all intact batches of the unmodified files.
//!
//! [`super::coordinator`] applies the records.

use super::coordinator::{CoordinatorState, RejectedRecord};
use crate::analysis::consumer::{ServedPartition, fetch};
use crate::contents::walk::decode_batch_records;
use crate::format::batch::HEADER_TO_MAGIC;
use crate::format::layout;
use crate::release::GroupCoordinatorBehavior;
use crate::startup::batches::{BatchReader, LocatedBatchHeader, exception_for_record_error};
use crate::startup::{BrokerException, StartupContext};
use crate::survey::intact_batches::for_each_intact_batch;
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::store::{ReadError, ResultsByFiles, Store, StorePath};
use storescope_model::Location;

/// The default of `offsets.load.buffer.size`.
const LOAD_BUFFER_BYTES: u64 = 5 << 20;
/// The size of the smallest message, including its offset and length fields.
const MIN_MESSAGE_BYTES: u64 = 26;

/// While loading, a 4.x coordinator saves its state at this interval of offsets
/// (`commitIntervalOffsets`) and at the log end.
const SAVE_INTERVAL: i64 = 16_384;

/// The offsets at which a 4.x coordinator last saved its state. They must increase
/// (`SnapshottableCoordinator#updateLastWrittenOffset`).
struct CoordinatorSavePoints {
    written: i64,
    committed: i64,
}

impl CoordinatorSavePoints {
    const INITIAL: Self = Self {
        written: 0,
        committed: -1,
    };

    /// Records that a batch ending before offset `next` was loaded, and saves the coordinator's
    /// state if a save is due. `end` is the log end offset. Fails if the saved offset does not
    /// increase.
    fn record_loaded_batch(&mut self, next: i64, end: i64) -> Result<(), RejectedRecord> {
        if next < end && next.saturating_sub(self.committed) < SAVE_INTERVAL {
            return Ok(());
        }
        if next <= self.written {
            return Err(RejectedRecord(
                "an offset that is not higher than the previous one",
            ));
        }
        self.written = next;
        self.committed = next.min(end);
        Ok(())
    }
}

/// The reason and location of the coordinator's failure to load a partition.
#[derive(Debug)]
pub(super) struct CoordinatorFailure {
    pub location: Option<Location>,
    pub reason: &'static str,
}

/// Loads a `__consumer_offsets` partition as the group coordinator does. After a failure, releases
/// up to 0.10.0 keep the groups read so far, and later releases discard all groups.
pub(super) fn load_as_coordinator(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
) -> Result<(CoordinatorState, Option<CoordinatorFailure>), ReadError> {
    let behavior = broker.policy.coordinator;
    // The broker creates an empty partition in the place of a stray one.
    if log.is_stray_only_copy() {
        return Ok((CoordinatorState::new(behavior), None));
    }
    let mut loader = CoordinatorLoader {
        state: CoordinatorState::new(behavior),
        save_points: CoordinatorSavePoints::INITIAL,
        next_offset: log.start,
        last_batch: None,
    };
    let Err(error) = loader.replay_log(broker, log) else {
        return Ok((loader.state, None));
    };
    // An I/O error is ours. Any other error is one that the real coordinator would have too.
    let (location, reason) = match error {
        LoadError::Exception(BrokerException::Read(error)) => return Err(error),
        LoadError::Exception(
            BrokerException::Corrupt(details) | BrokerException::Fatal(details),
        ) => (details.place, "a batch that cannot be read"),
        LoadError::Exception(_) => (loader.last_batch, "a segment that cannot be read"),
        LoadError::Rejected(RejectedRecord(reason)) => (loader.last_batch, reason),
    };
    let state = if behavior.keeps_commits_before_damage() {
        loader.state
    } else {
        CoordinatorState::new(behavior)
    };
    Ok((state, Some(CoordinatorFailure { location, reason })))
}

enum LoadError {
    Exception(BrokerException),
    Rejected(RejectedRecord),
}

impl From<BrokerException> for LoadError {
    fn from(thrown: BrokerException) -> Self {
        Self::Exception(thrown)
    }
}

impl From<RejectedRecord> for LoadError {
    fn from(refused: RejectedRecord) -> Self {
        Self::Rejected(refused)
    }
}

/// The progress of a coordinator that loads one partition.
struct CoordinatorLoader {
    state: CoordinatorState,
    save_points: CoordinatorSavePoints,
    next_offset: i64,
    /// The last batch that was read, at which a failure is reported.
    last_batch: Option<Location>,
}

impl CoordinatorLoader {
    /// Fetches the rest of the log and applies each batch to the state.
    fn replay_log(
        &mut self,
        broker: &mut StartupContext<'_>,
        log: &mut ServedPartition,
    ) -> Result<(), LoadError> {
        let mut fetched_offsets = BTreeSet::new();
        while self.next_offset < log.end {
            // Decreasing offsets would make the real coordinator loop forever.
            if !fetched_offsets.insert(self.next_offset) {
                return Err(RejectedRecord("an offset that leads back to an earlier one").into());
            }
            let Some(response) = fetch(broker, log, self.next_offset, LOAD_BUFFER_BYTES)? else {
                // Releases before 0.11 throw a `ClassCastException` if a fetch returns nothing.
                if broker.policy.read_mode.is_legacy() {
                    return Err(RejectedRecord("no record reaches the log end offset").into());
                }
                return Ok(());
            };
            let mut batches = response.batches(&broker.policy);
            while let Some(batch) = batches.next()? {
                self.replay_batch(&mut batches, &batch, log.end)?;
            }
            validate_incomplete_batch(&mut batches, response.end)?;
        }
        Ok(())
    }

    /// Decodes a batch, applies it to the state, and advances past it.
    fn replay_batch(
        &mut self,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
        log_end: i64,
    ) -> Result<(), LoadError> {
        self.last_batch = Some(Location::before(batches.path(), batch.position, batch.size));
        if !batch.has_known_magic() {
            return Err(UNKNOWN_MAGIC.into());
        }
        let decoded = batches.records(batch)?;
        if let Some(fault) = decoded.fault {
            return Err(exception_for_record_error(fault, batches.path(), batch.position).into());
        }
        self.state.apply_batch(batch, &decoded.records)?;
        self.next_offset = batch.last_offset(batches.path())?.wrapping_add(1);
        // Only a 4.x coordinator saves its state while loading.
        if self.state.behavior == GroupCoordinatorBehavior::Shards {
            self.save_points
                .record_loaded_batch(self.next_offset, log_end)?;
        }
        Ok(())
    }
}

const UNKNOWN_MAGIC: RejectedRecord = RejectedRecord("a batch with an unknown magic");

/// Validates the header of an incomplete batch at the end of a fetch, as the coordinator does.
fn validate_incomplete_batch(
    batches: &mut BatchReader<'_>,
    fetch_end: u64,
) -> Result<(), LoadError> {
    let Some(batch) = batches.peek(fetch_end)? else {
        return Ok(());
    };
    let includes_magic = fetch_end.saturating_sub(batch.position) >= HEADER_TO_MAGIC;
    let is_known_magic = batches.is_legacy() || (0..=2).contains(&batch.magic);
    if includes_magic && !is_known_magic {
        return Err(UNKNOWN_MAGIC.into());
    }
    if batch.size < MIN_MESSAGE_BYTES {
        return Err(RejectedRecord("a message that is too short").into());
    }
    Ok(())
}

/// Replays every intact batch of the partition in `dir`, including those after damage.
pub(super) fn replay_intact_batches(
    store: &Store,
    dir: &StorePath,
    behavior: GroupCoordinatorBehavior,
) -> Result<Rc<CoordinatorState>, ReadError> {
    let folder = store.only_folder(dir);
    let segments = folder
        .files()
        .filter(|(path, _)| path.name().ends_with(layout::LOG));
    let memo = store
        .memo
        .get::<ResultsByFiles<GroupCoordinatorBehavior, CoordinatorState>>();
    memo.get_or_compute(dir, behavior, segments.map(|(_, file)| file), || {
        let mut groups = CoordinatorState::new(behavior);
        for_each_intact_batch(store, dir, &mut |batches, intact| {
            let records = decode_batch_records(batches, &intact.batch)?.records;
            // One rejected batch does not invalidate the others.
            let _refused = groups.apply_batch(&intact.batch, &records);
            Ok(())
        })?;
        Ok(groups)
    })
}
