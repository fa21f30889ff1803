//! The crash lab, which applies simulated writes and faults to a copy of a store, in order.
//!
//! Each action is evaluated on the result of the previous one. For example, an action that fixes a
//! checksum computes it over the bytes that earlier actions damaged. If those actions are removed
//! from the list, it yields the checksum of the intact record.

use super::SimulationError;
use crate::broker::{BrokerModel, RecoveryOptions};
use crate::brokers;
use crate::decode::num::usize_of;
use crate::decode::{FieldRow, Value};
use crate::recovery::Location;
use crate::recovery::edit::{Edit, HexBytes, apply};
use crate::recovery::lab_action::{
    SimulatedMessageSpec, SimulatedWriteOrFault, SurvivingPages, UnflushedRange, WriteStage,
    Xorshift, garbage,
};
use crate::recovery::result::outcome::EndKind;
use crate::store::{ReadAt, ReadError, Store, StorePath};

/// A copy of a store after simulated writes and faults have been applied to it.
#[derive(Clone)]
pub struct FaultInjectionResult {
    pub store: Store,
    /// The store against which losses are counted: the state after the last simulated writes, or
    /// else the initial store.
    pub held: Store,
}

/// Applies `actions` in order to a copy of `store`.
pub fn apply_actions(
    store: &Store,
    options: &RecoveryOptions,
    actions: &[SimulatedWriteOrFault],
) -> Result<FaultInjectionResult, SimulationError> {
    // Detect the broker first, because an action may delete the files that identify it.
    let broker = brokers::model_for(store, options);
    let (mut now, mut baseline) = (store.clone(), store.clone());
    for action in actions {
        match action {
            SimulatedWriteOrFault::Empty => {
                now = apply(&now, &broker.edits_to_empty_store(&now))?;
                baseline = now.clone();
            }
            SimulatedWriteOrFault::Live { message, until } => {
                now = simulate_writes(broker, &now, options, message, *until)?;
                baseline = now.clone();
            }
            damage => now = apply(&now, &action_to_edits(broker, &now, options, damage)?)?,
        }
    }
    Ok(FaultInjectionResult {
        store: now,
        held: baseline,
    })
}

/// Simulates a broker that starts, appends messages and stops. If it does not start, the store
/// stays unchanged.
fn simulate_writes(
    broker: &dyn BrokerModel,
    store: &Store,
    options: &RecoveryOptions,
    message: &SimulatedMessageSpec,
    until: WriteStage,
) -> Result<Store, SimulationError> {
    let started = broker.simulate_startup(store, options, false, &mut |_| {})?;
    let left = match started.outcome.end.kind {
        EndKind::Started => broker.simulate_writes(&started, options, message, until)?,
        _ => None,
    };
    Ok(left.unwrap_or_else(|| store.clone()))
}

/// Translates a simulated fault into byte-level edits. The list is empty if the fault's file or
/// offset does not exist.
fn action_to_edits(
    broker: &dyn BrokerModel,
    store: &Store,
    options: &RecoveryOptions,
    action: &SimulatedWriteOrFault,
) -> Result<Vec<Edit>, ReadError> {
    let Some(path) = action.file() else {
        return Ok(Vec::new());
    };
    let Some(file) = store.get(path) else {
        return Ok(match action {
            SimulatedWriteOrFault::Create { .. } => vec![empty_file_edit(path)],
            SimulatedWriteOrFault::Delete { .. } => vec![Edit::delete(path.clone())],
            _ => Vec::new(),
        });
    };
    let size = file.size();
    let write = |offset: u64, bytes: Vec<u8>| {
        // Overwriting never extends a file.
        let remaining = usize_of(size.saturating_sub(offset));
        let bytes = HexBytes(bytes.into_iter().take(remaining).collect());
        let path = path.clone();
        vec![Edit::Write {
            path,
            offset,
            bytes,
        }]
    };
    Ok(match action {
        SimulatedWriteOrFault::Cut { at, .. } if *at < size => vec![truncate_edit(path, *at)],
        SimulatedWriteOrFault::Flip { at, bit, .. } if *at < size => {
            let mut byte = [0];
            file.read_exact_at(*at, &mut byte)?;
            let [byte] = byte;
            let bit = 1u8.checked_shl(u32::from(*bit)).unwrap_or(0);
            write(*at, vec![byte ^ bit])
        }
        SimulatedWriteOrFault::Zero {
            at,
            length: Some(length),
            ..
        } if at.saturating_add(*length) < size => write(*at, vec![0; usize_of(*length)]),
        SimulatedWriteOrFault::Zero { at, .. } if *at < size => {
            zero_file_tail_edits(path, *at, size)
        }
        SimulatedWriteOrFault::Garbage {
            at, length, seed, ..
        } if *at < size => write(*at, garbage(*seed, usize_of((*length).min(size)))),
        SimulatedWriteOrFault::Delete { .. } => vec![Edit::delete(path.clone())],
        SimulatedWriteOrFault::Create { .. } => vec![empty_file_edit(path)],
        SimulatedWriteOrFault::Swap { with, .. } if store.get(with).is_some() && with != path => {
            let temporary = path.parent().join(SWAP_TEMP_NAME);
            let rename = |path: &StorePath, to: &StorePath| Edit::Rename {
                path: path.clone(),
                to: to.clone(),
            };
            vec![
                rename(path, &temporary),
                rename(with, path),
                rename(&temporary, with),
            ]
        }
        SimulatedWriteOrFault::Set {
            at, field, value, ..
        } => {
            let fields =
                broker.decode_fields_at(store, options, &Location::before(path, *at, 0))?;
            let row = fields.rows.iter().find(|row| row.name == *field);
            match row.and_then(|row| Some((row, encode_field(row, value)?))) {
                Some((row, EncodedField::Number(bytes))) => write(row.start, bytes),
                Some((row, EncodedField::Line(line))) => replace_line(path, &**file, row, &line)?,
                None => Vec::new(),
            }
        }
        SimulatedWriteOrFault::Checksum { at, .. } => {
            let fields =
                broker.decode_fields_at(store, options, &Location::before(path, *at, 0))?;
            let right = |row: &FieldRow| match row.value {
                Value::Differs { computed, .. } => {
                    Some(write(row.start, computed.to_be_bytes().to_vec()))
                }
                _ => None,
            };
            fields.rows.iter().filter_map(right).flatten().collect()
        }
        SimulatedWriteOrFault::PowerLoss { at, kept, .. } => {
            let place = Location::before(path, *at, 0);
            let written = broker.unflushed_ranges(store, options, &place)?;
            let mut edits = Vec::new();
            let mut random = match kept {
                SurvivingPages::Some { seed } => Xorshift::of(*seed),
                _ => Xorshift::of(0),
            };
            for file in &written {
                edits.extend(discard_unflushed_pages(file, store, |is_log| match kept {
                    SurvivingPages::Nothing => false,
                    SurvivingPages::Log => is_log,
                    SurvivingPages::Queues => !is_log,
                    SurvivingPages::Some { .. } => random.draw() >= 128,
                }));
            }
            edits
        }
        SimulatedWriteOrFault::Cut { .. }
        | SimulatedWriteOrFault::Flip { .. }
        | SimulatedWriteOrFault::Zero { .. }
        | SimulatedWriteOrFault::Garbage { .. }
        | SimulatedWriteOrFault::Swap { .. }
        | SimulatedWriteOrFault::Empty
        | SimulatedWriteOrFault::Live { .. } => Vec::new(),
    })
}

/// The temporary name for swapping two files. No broker uses it.
const SWAP_TEMP_NAME: &str = ".swapped";

fn truncate_edit(path: &StorePath, length: u64) -> Edit {
    Edit::Truncate {
        path: path.clone(),
        length,
    }
}

fn empty_file_edit(path: &StorePath) -> Edit {
    Edit::Create {
        path: path.clone(),
        bytes: HexBytes::default(),
    }
}

/// Returns edits that zero a file from `at` to its end, without holding the zeros in memory.
fn zero_file_tail_edits(path: &StorePath, at: u64, size: u64) -> Vec<Edit> {
    vec![truncate_edit(path, at), truncate_edit(path, size)]
}

/// The encoded new value of a field.
enum EncodedField {
    Number(Vec<u8>),
    Line(String),
}

/// Encodes `value` for a field, with numbers in big-endian order at the field's width. Returns
/// `None` if the field cannot hold it.
fn encode_field(row: &FieldRow, value: &str) -> Option<EncodedField> {
    let number = match row.value {
        Value::Int(_) | Value::Time(_) => value.trim().parse::<i64>().ok()?,
        Value::Hex(_) | Value::Differs { .. } => {
            let digits = value.trim().trim_start_matches("0x");
            i64::from(u32::from_str_radix(digits, 16).ok()?.cast_signed())
        }
        // In a text file, each line (including its line break) is a field named `line N`.
        Value::Text(_) if row.name.starts_with("line ") => {
            return Some(EncodedField::Line(value.to_owned()));
        }
        Value::Text(_) | Value::Bytes(_) => return None,
    };
    let bytes = number.to_be_bytes();
    let (front, bytes) = bytes.split_at_checked(bytes.len().checked_sub(usize_of(row.len))?)?;
    let is_sign = |byte: &u8| *byte == 0 || *byte == 0xff;
    front
        .iter()
        .all(is_sign)
        .then(|| EncodedField::Number(bytes.to_vec()))
}

fn replace_line(
    path: &StorePath,
    file: &dyn ReadAt,
    row: &FieldRow,
    line: &str,
) -> Result<Vec<Edit>, ReadError> {
    let mut text = vec![0; usize_of(file.size())];
    file.read_exact_at(0, &mut text)?;
    let (start, end) = (row.start, row.start.saturating_add(row.len));
    let front = text.get(..usize_of(start)).unwrap_or_default();
    let suffix = text.get(usize_of(end)..).unwrap_or_default();
    let bytes = [front, line.as_bytes(), b"\n", suffix].concat();
    Ok(vec![Edit::Create {
        path: path.clone(),
        bytes: HexBytes(bytes),
    }])
}

/// The number of unflushed pages per file that may survive a simulated power failure. All later
/// pages are always lost.
const MAX_PAGES: usize = 4096;

/// Returns the edits that discard the unflushed pages of a file, except those for which `is_kept`
/// returns true.
fn discard_unflushed_pages(
    file: &UnflushedRange,
    store: &Store,
    mut is_kept: impl FnMut(bool) -> bool,
) -> Vec<Edit> {
    let path = &file.file;
    let size = store.get(path).map_or(0, |file| file.size());
    let mut edits = Vec::new();
    // The end of the last page that reached the disk.
    let mut end = file.from;
    for page in file.pages().take(MAX_PAGES) {
        if is_kept(file.is_log) {
            end = page.end;
        } else {
            edits.push(Edit::Write {
                path: path.clone(),
                offset: page.start,
                bytes: HexBytes(vec![0; usize_of(page.end.saturating_sub(page.start))]),
            });
        }
    }
    edits.retain(|edit| matches!(edit, Edit::Write { offset, .. } if *offset < end));
    if end < file.to {
        edits.push(truncate_edit(path, end));
        if !file.grows {
            edits.push(truncate_edit(path, size));
        }
    }
    edits
}

#[doc(hidden)]
pub use crate::what_if::compat::lab::*;
