//! Reads which half messages the op records have committed or rolled back. Every simulated startup
//! asks that, so the answer for a block of unedited records is kept with their log file.

use crate::contents::running::RunningBroker;
use crate::format::consume_queue::Unit;
use crate::format::topics::{self, TRANSACTION_QUEUE};
use crate::startup::record::entry_digest::EntryContentDigest;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::ReadError;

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
    let mut decided = Vec::new();
    for block in (running.units(topics::OP, TRANSACTION_QUEUE, offsets)?).chunks(RECORDS_PER_BLOCK)
    {
        let known = known_decisions(running, block);
        if let Some((known, digest)) = &known
            && let Some(offsets) = known.0.borrow().get(digest)
        {
            decided.extend(offsets);
            continue;
        }
        let (mut listed, mut is_intact) = (Vec::new(), true);
        for entry in block {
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
    decided.sort();
    Ok(decided)
}

/// Returns where the decisions of `block` are kept, if its records are unedited and in one file.
fn known_decisions(
    running: RunningBroker<'_>,
    block: &[Unit],
) -> Option<(Rc<KnownDecisions>, u64)> {
    let (file, start) = running.locate_message(*block.first()?)?;
    let (mut digest, mut end) = (EntryContentDigest::default(), start);
    for (number, entry) in (0..).zip(block) {
        let (own_file, position) = running.locate_message(*entry)?;
        if own_file.file != file.file || position < end {
            return None;
        }
        end = position.saturating_add(pos_of(entry.size.into()));
        let offset = position.cast_signed();
        digest.add(number, Unit { offset, ..*entry });
    }
    let memo = running.disk.reader(file.file).memo(&(start..end))?;
    Some((memo.values.get(), digest.places))
}
