//! Reads which half messages the op records have committed or rolled back. Every simulated startup
//! asks that, so the answer for a block of unedited records is kept with their log file.

use crate::contents::running::RunningBroker;
use crate::format::consume_queue::Unit;
use crate::format::topics::{self, TRANSACTION_QUEUE};
use crate::records::{self, RecordDetail, ScanItem};
use crate::startup::record::entry_digest::EntryContentDigest;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::decode::num::{pos_of, u64_of};
use storescope_bytes::store::{ReadError, SHORT_READ_COST_BYTES};

/// A block of op records is read again if an edit touches the log between them.
const RECORDS_PER_BLOCK: usize = 256;

/// The decisions in blocks of one file's op records, by the digest of their places.
#[derive(Default)]
struct KnownDecisions(RefCell<BTreeMap<u64, Vec<i64>>>);

/// Returns the queue offsets of the half messages that the op records at `offsets` list, in
/// ascending order.
pub(super) fn decided_half_offsets(
    running: RunningBroker<'_>,
    offsets: Range<i64>,
) -> Result<Vec<i64>, ReadError> {
    let file_of = |entry: &Unit| running.locate_message(*entry).map(|(file, _)| file.file);
    let entries = running.units(topics::OP, TRANSACTION_QUEUE, offsets)?;
    let mut decided = Vec::new();
    for in_one_file in entries.chunk_by(|one, next| file_of(one) == file_of(next)) {
        let mut scanned = None;
        for block in in_one_file.chunks(RECORDS_PER_BLOCK) {
            let known = known_decisions(running, block);
            if let Some((known, digest)) = &known
                && let Some(offsets) = known.0.borrow().get(digest)
            {
                decided.extend(offsets);
                continue;
            }
            if known.is_some() && scanned.is_none() {
                scanned = Some(scan_if_cheaper(running, in_one_file)?);
            }
            let (mut listed, mut is_intact) = (Vec::new(), true);
            for entry in block {
                let place = (entry.offset, entry.size.into());
                if let Some(offsets) = scanned.as_ref().and_then(|it| it.get(&place)) {
                    listed.extend(offsets);
                    continue;
                }
                let is_readable = running.with_record(*entry, |record| {
                    listed.extend(topics::parse_resolved_half_offsets(record.body()));
                    record.is_readable() && record.size == i64::from(entry.size)
                })?;
                // What a damaged record says can depend on the bytes after the block.
                is_intact &= is_readable == Some(true);
            }
            decided.extend(&listed);
            if let Some((known, digest)) = known.filter(|_| is_intact) {
                known.0.borrow_mut().insert(digest, listed);
            }
        }
    }
    decided.sort();
    Ok(decided)
}

/// Returns the decisions in the runs of the file that `entries` point into, by the log offset and
/// the size of each op record. The result is empty if it costs less to read each of those records.
fn scan_if_cheaper(
    running: RunningBroker<'_>,
    entries: &[Unit],
) -> Result<BTreeMap<(i64, i64), Vec<i64>>, ReadError> {
    let mut decisions = BTreeMap::new();
    let cost = u64_of(entries.len()).saturating_mul(SHORT_READ_COST_BYTES);
    let file = entries.first().and_then(|it| running.locate_message(*it));
    let Some((file, _)) = file.filter(|(file, _)| pos_of(file.wrote.into()) < cost) else {
        return Ok(decisions);
    };
    let (reader, path) = (running.disk.reader(file.file), running.disk.path(file.file));
    records::scan_file(reader, &path, file.from, RecordDetail::Runs, &mut |item| {
        if let ScanItem::Run { run, skip } = item {
            *skip = true;
            let notes = run.totals.staged.bytes().unwrap_or_default();
            for op in run.staged_records(&notes).filter(|it| !it.bytes.is_empty()) {
                let listed = topics::parse_resolved_half_offsets(op.body());
                decisions.insert((op.offset, op.size), Vec::from_iter(listed));
            }
        }
        Ok(())
    })?;
    Ok(decisions)
}

/// Returns where the decisions of `block` are kept, if its records are unedited and in order.
fn known_decisions(
    running: RunningBroker<'_>,
    block: &[Unit],
) -> Option<(Rc<KnownDecisions>, u64)> {
    let (file, start) = running.locate_message(*block.first()?)?;
    let (mut digest, mut end) = (EntryContentDigest::default(), start);
    for (number, entry) in (0..).zip(block) {
        let (_, position) = running.locate_message(*entry)?;
        if position < end {
            return None;
        }
        end = position.saturating_add(pos_of(entry.size.into()));
        let offset = position.cast_signed();
        digest.add(number, Unit { offset, ..*entry });
    }
    let memo = running.disk.reader(file.file).memo(&(start..end))?;
    Some((memo.values.get(), digest.places))
}
