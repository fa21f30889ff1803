//! The crash lab, which applies simulated writes and faults to a copy of a store, in order.
//!
//! Each action is evaluated on the result of the previous one. For example, an action that fixes a
//! checksum computes it over the bytes that earlier actions damaged. If those actions are removed
//! from the list, it yields the checksum of the intact record.

use super::SimulationError;
use crate::input;
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::decode::{FieldRow, Value};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::{BrokerModel, RecoveryOptions};
use storescope_model::edit::{Edit, apply};
use storescope_model::lab_action::{
    SimulatedMessageSpec, SimulatedWriteOrFault, SurvivingPages, UnflushedRange, WriteStage,
    Xorshift, garbage,
};
use storescope_model::result::outcome::EndKind;

/// A copy of a store after simulated writes and faults have been applied to it.
#[derive(Clone)]
pub struct FaultInjectionResult {
    pub store: Store,
    /// The store against which losses are counted: the state after the last simulated writes, or
    /// else the initial store.
    pub held: Store,
    /// The indexes of the actions that changed nothing.
    pub ineffective: Vec<usize>,
}

/// Applies `actions` in order to a copy of `store`.
pub(crate) fn apply_actions(
    store: &Store,
    options: &RecoveryOptions,
    actions: &[SimulatedWriteOrFault],
) -> Result<FaultInjectionResult, SimulationError> {
    // Detect the broker first, because an action may delete the files that identify it.
    let broker = input::model_for(store, options);
    let mut current = store.clone();
    // Losses are counted against this state, so it follows the writes but not the faults.
    let mut baseline = store.clone();
    let mut ineffective = Vec::new();
    for (index, action) in actions.iter().enumerate() {
        match action {
            SimulatedWriteOrFault::Empty => {
                current = apply(&current, &broker.edits_to_empty_store(&current))?;
                baseline = current.clone();
            }
            SimulatedWriteOrFault::Live { message, until } => {
                match simulate_writes(broker, &current, options, message, *until)? {
                    Some(written) => current = written,
                    None => ineffective.push(index),
                }
                baseline = current.clone();
            }
            fault => {
                let edits = fault_to_edits(broker, &current, options, fault)?;
                ineffective.extend(edits.is_empty().then_some(index));
                current = apply(&current, &edits)?;
            }
        }
    }
    Ok(FaultInjectionResult {
        store: current,
        held: baseline,
        ineffective,
    })
}

/// Simulates a broker that starts, appends messages and stops. Returns `None` if it does not
/// start, or cannot store them.
fn simulate_writes(
    broker: &dyn BrokerModel,
    store: &Store,
    options: &RecoveryOptions,
    message: &SimulatedMessageSpec,
    until: WriteStage,
) -> Result<Option<Store>, SimulationError> {
    let started = broker.simulate_startup(store, options, false, &mut |_| {})?;
    Ok(match started.outcome.end.kind {
        EndKind::Started => broker.simulate_writes(&started, options, message, until)?,
        _ => None,
    })
}

/// Translates a simulated fault into byte-level edits. The list is empty if the fault changes bytes
/// at a file or offset that does not exist.
fn fault_to_edits(
    broker: &dyn BrokerModel,
    store: &Store,
    options: &RecoveryOptions,
    fault: &SimulatedWriteOrFault,
) -> Result<Vec<Edit>, ReadError> {
    use SimulatedWriteOrFault as Fault;

    let target = fault.file().and_then(|path| TargetFile::find(store, path));
    let fields_at = |path: &StorePath, offset| {
        broker.decode_fields_at(store, options, &Location::before(path, offset, 0))
    };
    Ok(match (fault, target) {
        (Fault::Create { file }, _) => vec![empty_file_edit(file)],
        (Fault::Delete { file }, _) => vec![Edit::delete(file.clone())],
        // The other faults need an existing file. `Empty` and `Live` are not faults, and name none.
        (_, None) | (Fault::Empty | Fault::Live { .. }, _) => Vec::new(),
        (
            Fault::Cut { at, .. }
            | Fault::Flip { at, .. }
            | Fault::Zero { at, .. }
            | Fault::Garbage { at, .. },
            Some(target),
        ) if *at >= target.file.size() => Vec::new(),
        (Fault::Cut { file, at }, Some(_)) => vec![truncate_edit(file, *at)],
        (Fault::Flip { at, bit, .. }, Some(target)) => vec![target.flip_bit(*at, *bit)?],
        (Fault::Zero { at, length, .. }, Some(target)) => target.write_zeros(*at, *length),
        (
            Fault::Garbage {
                at, length, seed, ..
            },
            Some(target),
        ) => vec![target.write_garbage(*at, *length, *seed)],
        (Fault::Swap { file, with }, Some(_)) if with == file || store.get(with).is_none() => {
            Vec::new()
        }
        (Fault::Swap { file, with }, Some(_)) => swap_edits(file, with),
        (
            Fault::Set {
                file,
                at,
                field,
                value,
            },
            Some(target),
        ) => target.set_field(&fields_at(file, *at)?.rows, field, value)?,
        (Fault::Checksum { file, at }, Some(target)) => {
            target.fix_checksums(&fields_at(file, *at)?.rows)
        }
        (Fault::PowerLoss { file, at, kept }, Some(_)) => {
            let location = Location::before(file, *at, 0);
            let unflushed = broker.unflushed_ranges(store, options, &location)?;
            power_loss_edits(store, &unflushed, kept)
        }
    })
}

/// An existing file that a fault changes. Its methods return edits, and do not apply them.
struct TargetFile<'s> {
    path: &'s StorePath,
    file: &'s dyn ReadAt,
}

impl<'s> TargetFile<'s> {
    fn find(store: &'s Store, path: &'s StorePath) -> Option<Self> {
        let file = store.get(path)?.as_ref();
        Some(Self { path, file })
    }

    /// Writes as many of `bytes` as fit, because overwriting never extends a file.
    fn overwrite(&self, offset: u64, mut bytes: Vec<u8>) -> Edit {
        bytes.truncate(usize_of(self.file.size().saturating_sub(offset)));
        Edit::write(self.path.clone(), offset, bytes)
    }

    fn flip_bit(&self, offset: u64, bit: u8) -> Result<Edit, ReadError> {
        let mut buffer = [0];
        self.file.read_exact_at(offset, &mut buffer)?;
        let [byte] = buffer;
        let mask = 1u8.checked_shl(u32::from(bit)).unwrap_or(0);
        Ok(self.overwrite(offset, vec![byte ^ mask]))
    }

    fn write_garbage(&self, offset: u64, length: u64, seed: u32) -> Edit {
        let bytes = garbage(seed, usize_of(self.file.size().min(length)));
        self.overwrite(offset, bytes)
    }

    /// Zeroes `length` bytes, or the rest of the file if `length` is `None`.
    fn write_zeros(&self, offset: u64, length: Option<u64>) -> Vec<Edit> {
        let size = self.file.size();
        match length {
            Some(length) if offset.saturating_add(length) < size => {
                vec![self.overwrite(offset, vec![0; usize_of(length)])]
            }
            // Truncating and extending the file avoids holding the zeros in memory.
            _ => vec![
                truncate_edit(self.path, offset),
                truncate_edit(self.path, size),
            ],
        }
    }

    /// Sets the field `name`. The list is empty if there is no such field, or if it cannot hold
    /// `value`.
    fn set_field(
        &self,
        fields: &[FieldRow],
        name: &str,
        value: &str,
    ) -> Result<Vec<Edit>, ReadError> {
        let Some(field) = fields.iter().find(|field| field.name == name) else {
            return Ok(Vec::new());
        };
        match encode_field(field, value) {
            Some(EncodedField::Number(bytes)) => Ok(vec![self.overwrite(field.start, bytes)]),
            Some(EncodedField::Line(line)) => replace_line(self.path, self.file, field, &line),
            None => Ok(Vec::new()),
        }
    }

    /// Replaces each wrong checksum among `fields` with the computed one.
    fn fix_checksums(&self, fields: &[FieldRow]) -> Vec<Edit> {
        let mut edits = Vec::new();
        for field in fields {
            if let Value::Differs { computed, .. } = field.value {
                edits.push(self.overwrite(field.start, computed.to_be_bytes().to_vec()));
            }
        }
        edits
    }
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
    Edit::create(path.clone(), Vec::new())
}

fn swap_edits(first: &StorePath, second: &StorePath) -> Vec<Edit> {
    let temporary = first.parent().join(SWAP_TEMP_NAME);
    let rename = |from: &StorePath, to: &StorePath| Edit::Rename {
        path: from.clone(),
        to: to.clone(),
    };
    vec![
        rename(first, &temporary),
        rename(second, first),
        rename(&temporary, second),
    ]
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
    encode_number(number, usize_of(row.len)).map(EncodedField::Number)
}

/// Returns `number` as `width` big-endian bytes, if it fits as a signed or an unsigned value.
fn encode_number(number: i64, width: usize) -> Option<Vec<u8>> {
    let bytes = number.to_be_bytes();
    let (excess, field) = bytes.split_at_checked(bytes.len().checked_sub(width)?)?;
    let has_sign_bit = field.first()?.cast_signed() < 0;
    let fits_unsigned = excess.iter().all(|byte| *byte == 0);
    let fits_negative = has_sign_bit && excess.iter().all(|byte| *byte == 0xff);
    (fits_unsigned || fits_negative).then(|| field.to_vec())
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
    Ok(vec![Edit::create(path.clone(), bytes)])
}

/// The number of unflushed pages per file that may survive a simulated power failure. All later
/// pages are always lost.
const MAX_PAGES: usize = 4096;

/// Returns the edits that discard the `unflushed` pages that do not survive a power failure.
fn power_loss_edits(
    store: &Store,
    unflushed: &[UnflushedRange],
    surviving: &SurvivingPages,
) -> Vec<Edit> {
    let mut random = match surviving {
        SurvivingPages::Some { seed } => Xorshift::of(*seed),
        _ => Xorshift::of(0),
    };
    let mut edits = Vec::new();
    for range in unflushed {
        let next_page_survives = || match surviving {
            SurvivingPages::Nothing => false,
            SurvivingPages::Log => range.is_log,
            SurvivingPages::Queues => !range.is_log,
            SurvivingPages::Some { .. } => random.draw() > u8::MAX / 2,
        };
        edits.extend(discard_unflushed_pages(range, store, next_page_survives));
    }
    edits
}

/// Returns the edits that discard the unflushed pages of one file. `next_page_survives` is called
/// once for each of the first [`MAX_PAGES`] pages, and returns true to keep it. Any later pages are
/// always discarded.
fn discard_unflushed_pages(
    unflushed: &UnflushedRange,
    store: &Store,
    mut next_page_survives: impl FnMut() -> bool,
) -> Vec<Edit> {
    let path = &unflushed.file;
    let mut lost_pages = Vec::new();
    let mut surviving_end = unflushed.from;
    for page in unflushed.pages().take(MAX_PAGES) {
        if next_page_survives() {
            surviving_end = page.end;
        } else {
            lost_pages.push(page);
        }
    }

    // Lost pages before the last surviving one become zeros, and the rest is truncated.
    let mut edits: Vec<Edit> = lost_pages
        .into_iter()
        .filter(|page| page.start < surviving_end)
        .map(|page| {
            Edit::write(
                path.clone(),
                page.start,
                vec![0; usize_of(page.end.saturating_sub(page.start))],
            )
        })
        .collect();
    if surviving_end < unflushed.to {
        edits.push(truncate_edit(path, surviving_end));
        if !unflushed.grows {
            // A preallocated file keeps its size, so extend it again with zeros.
            let size = store.get(path).map_or(0, |file| file.size());
            edits.push(truncate_edit(path, size));
        }
    }
    edits
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_that_does_not_fit_its_field_is_rejected() {
        assert_eq!(encode_number(255, 1), Some(vec![0xff]));
        assert_eq!(encode_number(-128, 1), Some(vec![0x80]));
        assert_eq!(encode_number(-1, 8), Some(vec![0xff; 8]));
        for number in [256, -129, 0xff00] {
            assert_eq!(encode_number(number, 1), None, "{number}");
        }
    }
}
