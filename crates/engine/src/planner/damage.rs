//! Says what happened to the bytes of a damaged record.

use crate::input;
use std::cmp::Reverse;
use std::ops::Range;
use storescope_advice::Problem;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::find::{end_of_data, is_zeros};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath, read_at_most};
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::salvage::Salvager;
use storescope_model::result::damage::{DamageKind, MAX_BYTES_FOR_BIT};
use storescope_model::{Location, Outcome};

/// A disk loses whole sectors, so a shorter run of zeros is more likely part of a message.
const SECTOR: u64 = 512;
/// The number of zeros by which intact data next to a zeroed sector may lengthen the run.
const ADJACENT_ZEROS: u64 = 64;
/// The size that is assumed for a record without a valid header.
const ASSUMED_RECORD_BYTES: u64 = 64;
/// A complete record can end in this many zeros of its own.
const MAX_TRAILING_ZEROS: u64 = 8;
/// The number of faults whose bytes are inspected.
const MAX_NAMED_FAULTS: usize = 32;
/// The most bytes that are read at once. No flipped bit is looked for in a longer record.
const MAX_INSPECTED_BYTES: u64 = MAX_BYTES_FOR_BIT;

/// Names the damage of the costliest faults among `problems`, where the bytes show what happened.
pub(super) fn name_damage(
    store: &Store,
    options: &RecoveryOptions,
    outcome: &Outcome,
    problems: &mut [Problem],
) -> Result<(), ReadError> {
    let Some(salvager) = input::model_for(store, options).salvager() else {
        return Ok(());
    };
    let faults = problems.iter_mut().filter(|it| it.cause.kind.is_damage());
    let mut faults = Vec::from_iter(faults);
    faults.sort_by_key(|fault| Reverse(fault.lost_as_it_is()));
    for fault in faults.into_iter().take(MAX_NAMED_FAULTS) {
        if let Some(Location { file, offset, .. }) = fault.places.first() {
            fault.cause.damage = diagnose(salvager, store, outcome, file, *offset)
                .map_err(|error| error.in_file(file.as_str()))?;
        }
    }
    Ok(())
}

/// Returns the kind of damage in the record that begins at byte `start` of the file, or `None` if
/// the bytes fit no common kind.
pub(crate) fn diagnose(
    salvager: &dyn Salvager,
    store: &Store,
    outcome: &Outcome,
    path: &StorePath,
    start: u64,
) -> Result<Option<DamageKind>, ReadError> {
    let Some(file) = store.get(path).filter(|file| start < file.size()) else {
        return Ok(None);
    };
    let file = file.as_ref();
    let bytes = read_at_most(file, start, MAX_INSPECTED_BYTES)?;
    let record = salvager.inspect_damaged_record(&bytes);
    if record.kind.is_some() {
        return Ok(record.kind);
    }

    // Without a valid header, only the first bytes are known to belong to this record.
    let size = record.size.unwrap_or(ASSUMED_RECORD_BYTES);
    let end = start.saturating_add(size);
    let last_nonzero = bytes.iter().rposition(|byte| *byte != 0);
    let data_len = last_nonzero.map_or(0, |index| u64_of(index).saturating_add(1));
    let data_end = start.saturating_add(data_len);

    // The rest of the file can be a gigabyte of zeros. It is searched only if recovery has found
    // intact messages after some damage.
    let truncates_messages = outcome.ledger.cut_readable.bytes > 0;
    let is_last_record = data_end <= end
        && !has_later_data(store, path)?
        && (!truncates_messages || end_of_data(file, data_end)? == data_end);
    if is_last_record {
        let is_torn = is_partly_written(start..end, data_end, file.size());
        return Ok(is_torn.then_some(DamageKind::TornWrite));
    }
    let zeros = first_zero_run(file, &bytes, start..end)?;
    Ok(zeros.map(|zeros| DamageKind::Zeros(zeroed_length(&zeros))))
}

/// Returns true if a record has some data, but extends past the end of its file or ends in zeros.
/// `data_end` covers only the inspected bytes, so it says nothing about the end of a longer record.
fn is_partly_written(record: Range<u64>, data_end: u64, file_size: u64) -> bool {
    let is_fully_read = record.end.saturating_sub(record.start) <= MAX_INSPECTED_BYTES;
    let ends_in_zeros = is_fully_read && record.end.saturating_sub(data_end) > MAX_TRAILING_ZEROS;
    data_end > record.start && (record.end > file_size || ends_in_zeros)
}

/// Returns true if a later file of the same log begins with data.
fn has_later_data(store: &Store, path: &StorePath) -> Result<bool, ReadError> {
    let extension = |path: &StorePath| Some(path.name().split_once('.')?.1.to_owned());
    for (other, file) in store.files() {
        if other.name() > path.name()
            && other.parent() == path.parent()
            && extension(other) == extension(path)
        {
            let head =
                read_at_most(&**file, 0, SECTOR).map_err(|error| error.in_file(other.as_str()))?;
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
    let from = at.saturating_sub(MAX_INSPECTED_BYTES);
    let before = read_at_most(file, from, at.saturating_sub(from))?;
    let zeros = before.iter().rev().take_while(|byte| **byte == 0).count();
    Ok(at.saturating_sub(u64_of(zeros)))
}

fn end_of_zeros(file: &dyn ReadAt, mut at: u64) -> Result<u64, ReadError> {
    while at < file.size() {
        let bytes = read_at_most(file, at, MAX_INSPECTED_BYTES)?;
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
