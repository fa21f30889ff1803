//! Names the damage at the places that a summary can give as the cause: the first rejected records
//! and the first lost messages.

use crate::broker::salvage::Salvager;
use crate::decode::num::{pos_of, u64_of};
use crate::recovery::replay::map::LaneKind;
use crate::recovery::replay::rule::StepKind;
use crate::recovery::result::damage::{DamageKind, MAX_BYTES_FOR_BIT, NamedDamage};
use crate::recovery::result::losses::{Loss, LossEvidence, Slot};
use crate::recovery::{Fact, Location, Outcome, Step};
use crate::store::find::{end_of_data, is_zeros};
use crate::store::{ReadAt, ReadError, Store, StorePath, read_range};
use std::ops::Range;

/// A disk loses whole sectors, so a shorter run of zeros is more likely part of a message.
const SECTOR: u64 = 512;
/// The number of zeros by which intact data next to a zeroed sector may lengthen the run.
const ADJACENT_ZEROS: u64 = 64;
/// A complete record can end in this many zeros of its own.
const MAX_TRAILING_ZEROS: u64 = 8;
/// The number of rejected records that are inspected, besides those in a partition that loses
/// messages.
const MAX_REJECTED: usize = 8;

/// Names the damage for each step and each of `losses` at which the bytes show what happened.
pub(super) fn name_damage(
    salvager: &dyn Salvager,
    store: &Store,
    outcome: &Outcome,
    losses: &[Loss],
) -> Result<Vec<NamedDamage>, ReadError> {
    let loses_messages = |file: &StorePath| {
        let folder = |loss: &Loss| format!("{}-{}", loss.topic, loss.slot.queue_number());
        (losses.iter()).any(|loss| folder(loss) == file.parent().as_str())
    };
    let rejected = (outcome.trace.steps.iter())
        .filter_map(|step| rejected_record(outcome, step))
        .enumerate()
        .filter(|(nth, (_, file, _))| *nth < MAX_REJECTED || loses_messages(file))
        .map(|(_, record)| record);
    let destroyed = losses.iter().filter(|loss| !loss.readable);
    let destroyed = destroyed.filter_map(|loss| lost_record(outcome, loss));
    let mut named = Vec::new();
    for (place, path, at) in rejected.chain(destroyed) {
        let kind = diagnose(salvager, store, outcome, path, at);
        let kind = kind.map_err(|error| error.in_file(path.as_str()))?;
        named.extend(kind.map(|kind| NamedDamage {
            place: place.clone(),
            kind,
        }));
    }
    Ok(named)
}

/// The location of a step or a loss, and the file and byte at which its record begins.
type RecordStart<'o> = (&'o Location, &'o StorePath, u64);

fn rejected_record<'o>(outcome: &'o Outcome, step: &'o Step) -> Option<RecordStart<'o>> {
    // Every healthy commit log ends in zeros, so they are damage only if recovery truncates data
    // after them.
    let is_gap = step.rule == "check.nothing-written" && outcome.ledger.cut_readable.bytes > 0;
    if step.kind != StepKind::Reject && !is_gap {
        return None;
    }
    let place = step.place.as_ref()?;
    let number = |name| step.facts.get(name).and_then(Fact::as_number);
    if outcome.broker.has_records() {
        Some((place, &place.file, pos_of(number("at")?)))
    } else {
        in_commit_log(outcome, place, number("offset")?)
    }
}

fn lost_record<'o>(outcome: &'o Outcome, loss: &'o Loss) -> Option<RecordStart<'o>> {
    let place = loss.place.as_ref()?;
    match (loss.slot, loss.evidence) {
        (Slot::Queue { .. }, _) => in_commit_log(outcome, place, loss.physical_offset?),
        (Slot::Partition { .. }, LossEvidence::Record | LossEvidence::Gap) => {
            Some((place, &place.file, place.offset))
        }
        (Slot::Partition { .. }, _) => None,
    }
}

fn in_commit_log<'o>(
    outcome: &'o Outcome,
    place: &'o Location,
    offset: i64,
) -> Option<RecordStart<'o>> {
    let map = &outcome.map;
    map.files.iter().find_map(|file| {
        let is_log = map.lanes.get(file.lane)?.kind == LaneKind::Log;
        let at = u64::try_from(offset.checked_sub(file.start)?).ok()?;
        (is_log && at < file.size).then_some((place, &file.path, at))
    })
}

/// Returns the kind of damage in the record at byte `at`, or `None` if the bytes fit no common
/// kind.
fn diagnose(
    salvager: &dyn Salvager,
    store: &Store,
    outcome: &Outcome,
    path: &StorePath,
    at: u64,
) -> Result<Option<DamageKind>, ReadError> {
    let Some(file) = store.get(path).filter(|file| at < file.size()) else {
        return Ok(None);
    };
    let bytes = read(&**file, at, MAX_BYTES_FOR_BIT)?;
    let record = salvager.inspect_record(&bytes);
    if record.kind.is_some() {
        return Ok(record.kind);
    }
    // Without a valid header, only the first bytes are known to belong to this record.
    let size = record.size.unwrap_or(ADJACENT_ZEROS);
    let end = at.saturating_add(size);
    let data = bytes.iter().rposition(|byte| *byte != 0);
    let data_end = at.saturating_add(data.map_or(0, |last| u64_of(last).saturating_add(1)));
    // The rest of the file can be a gigabyte of zeros. It is searched only if recovery has found
    // intact messages after some damage.
    let is_log_end = data_end <= end
        && !has_later_data(store, path)?
        && (outcome.ledger.cut_readable.bytes == 0 || end_of_data(&**file, data_end)? == data_end);
    if is_log_end {
        let is_read = size <= MAX_BYTES_FOR_BIT;
        let ends_in_zeros = is_read && end.saturating_sub(data_end) > MAX_TRAILING_ZEROS;
        let is_torn = data_end > at && (end > file.size() || ends_in_zeros);
        return Ok(is_torn.then_some(DamageKind::TornWrite));
    }
    let zeros = first_zero_run(&**file, &bytes, at..end)?;
    Ok(zeros.map(|zeros| DamageKind::Zeros(zeroed_length(&zeros))))
}

/// Reads up to `len` bytes.
fn read(file: &dyn ReadAt, at: u64, len: u64) -> Result<Vec<u8>, ReadError> {
    read_range(file, at..file.size().min(at.saturating_add(len)))
}

/// Returns true if a later file of the same log begins with data.
fn has_later_data(store: &Store, path: &StorePath) -> Result<bool, ReadError> {
    let extension = |path: &StorePath| Some(path.name().split_once('.')?.1.to_owned());
    for (other, file) in store.files() {
        if other.name() > path.name()
            && other.parent() == path.parent()
            && extension(other) == extension(path)
        {
            let head = read(&**file, 0, SECTOR).map_err(|error| error.in_file(other.as_str()))?;
            if !is_zeros(&head) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// Finds the first run of zeros that begins in `record` and fills at least one sector. `bytes` are
/// the file's bytes from the record on.
fn first_zero_run(
    file: &dyn ReadAt,
    bytes: &[u8],
    record: Range<u64>,
) -> Result<Option<Range<u64>>, ReadError> {
    let mut start = record.start;
    for run in bytes.chunk_by(|one, next| (*one == 0) == (*next == 0)) {
        if start >= record.end {
            break;
        }
        let end = start.saturating_add(u64_of(run.len()));
        if is_zeros(run) && end.saturating_sub(start) >= SECTOR {
            let start = if start == record.start {
                start_of_zeros(file, start)?
            } else {
                start
            };
            return Ok(Some(start..end_of_zeros(file, end)?));
        }
        start = end;
    }
    Ok(None)
}

/// Extends a run of zeros back into the previous record, whose end no checksum may cover.
fn start_of_zeros(file: &dyn ReadAt, at: u64) -> Result<u64, ReadError> {
    let from = at.saturating_sub(MAX_BYTES_FOR_BIT);
    let before = read(file, from, at.saturating_sub(from))?;
    let zeros = before.iter().rev().take_while(|byte| **byte == 0).count();
    Ok(at.saturating_sub(u64_of(zeros)))
}

fn end_of_zeros(file: &dyn ReadAt, mut at: u64) -> Result<u64, ReadError> {
    while at < file.size() {
        let bytes = read(file, at, MAX_BYTES_FOR_BIT)?;
        if !is_zeros(&bytes) {
            let zeros = bytes.iter().take_while(|byte| **byte == 0).count();
            return Ok(at.saturating_add(u64_of(zeros)));
        }
        at = at.saturating_add(u64_of(bytes.len()));
    }
    Ok(at)
}

/// Returns the length of a run of zeros, in complete sectors if the rest can belong to the data
/// next to it.
fn zeroed_length(zeros: &Range<u64>) -> u64 {
    let len = zeros.end.saturating_sub(zeros.start);
    let sectors = (zeros.end / SECTOR).saturating_sub(zeros.start.div_ceil(SECTOR));
    let aligned = sectors.saturating_mul(SECTOR);
    if len.saturating_sub(aligned) <= ADJACENT_ZEROS {
        aligned
    } else {
        len
    }
}
