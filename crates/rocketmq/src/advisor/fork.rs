//! Recognises a slave whose commit log has diverged from its master's.
//!
//! A slave asks for the bytes after its own end, and compares nothing (`HAClient`). If the master
//! has lost its tail and stored other messages there, the slave keeps the old ones, and then gets
//! the rest of a new one. Dispatch stops at that fragment. Recovery truncates it, but the master
//! sends the same bytes again.

use super::simulated_release;
use crate::contents::running::RunningBroker;
use crate::format::layout;
use crate::format::message::{self, MessageVersion};
use crate::ids;
use crate::open::replication::is_fixed_slave;
use crate::options::{Settings, is_role_unknown};
use crate::records::{self, Record, ScanItem};
use crate::startup::last_store_time;
use std::collections::BTreeSet;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::find::is_zeros;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::facts;
use storescope_model::{Finding, Location, Severity};

/// The number of messages after the fragment that are compared with the queues.
const MAX_COMPARED: usize = 10_000;
/// A record's header ends with its own log offset after this many bytes.
const HEADER_BYTES: u64 = 36;

/// Reports the fork, if the files prove one. If other nodes were given, the comparison with them
/// decides instead.
pub(super) fn finding(
    store: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
    settings: &Settings,
) -> Result<Option<Finding>, ReadError> {
    let outcome = &started.outcome;
    let is_slave = is_fixed_slave(store, options, settings);
    let is_elected = settings.controller_mode || layout::dledger_dir(store).is_some();
    let may_be_slave = is_slave || is_role_unknown(options) && !is_elected;
    // Damage that came after the dispatch has queue entries after it. A slave may have dispatched
    // one message whose two parts are from both histories.
    let was_dispatched = outcome.counts.queue_entries_cut > 1;
    let is_alone = store.replicas.is_empty();
    let running = RunningBroker::new(started, &simulated_release(started));
    let Some(running) = running.filter(|_| may_be_slave && is_alone && !was_dispatched) else {
        return Ok(None);
    };
    let end = running.memory.log.max_offset();
    let stop = running.memory.reput_from.map_or(end, |it| it.min(end));
    // A repair may have removed the fragment, but the master would send it again.
    let next = layout::read_at_offset(store, &layout::log_dir(store), stop, HEADER_BYTES)?;
    if stop == end && outcome.ledger.cut_readable.bytes == 0 && is_zeros(&next) {
        return Ok(None);
    }
    let later = LaterMessages::read(store, running, stop)?;
    // The remains of an earlier truncation also begin with a fragment, but they are older.
    if !later.follows_damage || later.first_store_time <= last_store_time(outcome) {
        return Ok(None);
    }
    let queues_end_here =
        outcome.counts.queue_entries_cut == 0 && outcome.counts.queue_entries_rebuilt == 0;
    let is_proved =
        later.repeats_queue_offset || is_slave && queues_end_here && is_fragment(store, stop)?;
    if !is_proved {
        return Ok(None);
    }
    let file = layout::locate_offset(store, &layout::log_dir(store), stop);
    let place = file.map(|(path, _, position)| Location::before(&path, position, 0));
    let facts = facts! { offset = stop };
    let finding = Finding::new(ids::SLAVE_FORKED, Severity::Error, place, facts);
    Ok(Some(finding))
}

/// Returns true if the bytes at `offset` were never the beginning of a record. A damaged header
/// keeps its magic code or its own offset, and a page that was not written has zeros.
fn is_fragment(store: &Store, offset: i64) -> Result<bool, ReadError> {
    let bytes = layout::read_at_offset(store, &layout::log_dir(store), offset, HEADER_BYTES)?;
    let Some((frame, rest)) = bytes.split_first_chunk::<8>() else {
        return Ok(false);
    };
    let [_, _, _, _, magic @ ..] = *frame;
    let has_data = |part: &[u8]| part.iter().any(|byte| *byte != 0);
    Ok(has_data(frame)
        && has_data(rest)
        && !MessageVersion::is_message(i32::from_be_bytes(magic))
        && !rest.ends_with(&offset.to_be_bytes()))
}

/// The first intact messages after the offset at which dispatch stops.
#[derive(Default)]
struct LaterMessages {
    /// True if the log has no intact message at that offset.
    follows_damage: bool,
    first_store_time: Option<i64>,
    /// True if one has the queue offset of an earlier message. Offset 0 does not count, because a
    /// topic that was created again begins there.
    repeats_queue_offset: bool,
    count: usize,
    queues: BTreeSet<(String, i32)>,
}

impl LaterMessages {
    fn read(store: &Store, running: RunningBroker<'_>, from: i64) -> Result<Self, ReadError> {
        let mut later = Self::default();
        for (start, path) in records::commit_log_files(store) {
            let Some(file) = store.get(&path) else {
                continue;
            };
            let positions = pos_of(from.saturating_sub(start).max(0))..file.size();
            let visit = &mut |item: ScanItem<'_>| match item {
                ScanItem::Record(record) if record.is_intact() => later.add(&record, running),
                _ => {
                    later.follows_damage |= later.count == 0;
                    later.count == 0
                }
            };
            if !positions.is_empty()
                && !records::scan_part(&**file, &path, start, positions, visit)
                    .map_err(|error| error.in_file(path.as_str()))?
            {
                break;
            }
        }
        Ok(later)
    }

    /// Returns true if further messages can show more.
    fn add(&mut self, record: &Record<'_>, running: RunningBroker<'_>) -> bool {
        self.count = self.count.saturating_add(1);
        self.first_store_time = self.first_store_time.or(record.store_timestamp);
        if let Some(topic) = record.topic.filter(|_| record.belongs_in_queue()) {
            let (topic, id) = (message::decode_text(topic), record.stored.queue_id);
            let used = 1..running.offset_range(&topic, id).max_offset;
            let is_first = self.queues.insert((topic.to_string(), id));
            self.repeats_queue_offset = is_first && used.contains(&record.stored.queue_offset);
        }
        self.follows_damage && !self.repeats_queue_offset && self.count < MAX_COMPARED
    }
}
