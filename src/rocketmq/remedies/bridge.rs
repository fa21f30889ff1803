//! Bridges over damage in the commit log, so that the next start's scan gets to the whole messages behind it.
//!
//! A record of which only a length, the magic code or a checksum is damaged gets them back (see [`super::mend`]). In the place of any other
//! comes one of its exact size that counts as rolled back: no queue and no index is told of it. Old units still lead there, and a consumer's
//! decoder gives up on a whole pull at the first thing that it cannot decode; so each message that is known to have been there gets a record
//! of its own, with its topic. Only what stands before and behind a body is written. Where nothing whole follows in a file, a blank sends
//! the scan to the next one. A file that is missing between others is made, and filled in the same way: in such a hole 4.9 may wait for ever.

use super::mend::{self, PROPERTY_CRC};
use crate::decode::crc::rocketmq_crc32;
use crate::decode::num::{long_len, long_of, pos_of, usize_of};
use crate::recovery::Place;
use crate::recovery::edit::{self, Edit, Hex};
use crate::recovery::losses::{Evidence, Loss};
use crate::recovery::plan::Remedy;
use crate::rocketmq::account::losses::{
    self,
    records::{self, Needs, Piece},
};
use crate::rocketmq::format::layout;
use crate::rocketmq::format::message::{BLANK_MAGIC, MESSAGE_MAGIC, MESSAGE_MAGIC_V2};
use crate::store::{ReadError, Store, StorePath, Window};
use std::collections::BTreeMap;
use std::ops::Range;

/// Bytes of one file that no scan gets over, by their offsets in the log.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Hole {
    file: StorePath,
    file_start: i64,
    from: i64,
    to: i64,
    /// That of the last whole message before it.
    store_timestamp: i64,
    /// One record, whole but for a checksum or a port.
    is_readable: bool,
}

/// The remedy's id where something is destroyed, and not only wrong.
const BRIDGE: &str = "bridge";
/// A longer record than this a broker may not have the memory for.
const LONGEST: i64 = 4 << 20;
/// `MessageSysFlag.TRANSACTION_ROLLBACK_TYPE`
const ROLLED_BACK: i32 = 3 << 2;
/// The head of a message from an IPv6 host is as much longer: what is left of it is no part of a body, and no length of one.
const REST_OF_HEAD: usize = 24;
/// Where a record's `bodyCRC` stands.
const BODY_CRC: Range<usize> = 8..12;

/// What to write, so that nothing damaged stops a scan. `lost` are the messages whose bytes are not whole; `with_property_crc` where the
/// broker asks every record for one.
pub(super) fn bridge(
    store: &Store,
    lost: &[Loss],
    with_property_crc: bool,
) -> Result<Remedy, ReadError> {
    let known: BTreeMap<i64, &Loss> = lost
        .iter()
        .filter_map(|loss| Some((loss.physical_offset?, loss)))
        .collect();
    let missing = missing_files(store);
    let id = match missing.is_empty() {
        true => "commit-log-restored",
        false => BRIDGE,
    };
    let store = &edit::apply(store, &missing)?;
    let mut remedy = Remedy::new(id, missing);
    for hole in holes(store, with_property_crc)? {
        if let Some(file) = store.get(&hole.file) {
            let mut bridge = Bridge {
                hole: &hole,
                file_end: hole.file_start.saturating_add(long_of(file.size())),
                window: Window::look(&**file),
                with_property_crc,
                remedy: &mut remedy,
            };
            let built = bridge.build(known.range(hole.from..hole.to).map(|(_, loss)| *loss));
            built.map_err(|error| error.in_file(hole.file.as_str()))?;
        }
    }
    remedy
        .edits
        .extend(back_in_queue(store, with_property_crc)?);
    Ok(remedy)
}

/// Whole messages that name a wrong place in a queue: queues that are made anew would have them there.
fn back_in_queue(store: &Store, with_property_crc: bool) -> Result<Vec<Edit>, ReadError> {
    let mut edits = Vec::new();
    for one in losses::misplaced(store)? {
        let Place {
            file,
            offset,
            length,
            ..
        } = &one.place;
        let Some(data) = store.get(file) else {
            continue;
        };
        let mut bytes = vec![0; usize_of(*length)];
        data.read_exact_at(*offset, &mut bytes)
            .map_err(|error| error.in_file(file.as_str()))?;
        let queue = (one.queue.topic.as_str(), one.queue.id, one.queue_offset);
        if let Some(now) = mend::in_queue(&bytes, one.offset, queue, with_property_crc) {
            edits.extend(Edit::write_over(file, *offset, &bytes, &now));
        }
    }
    Ok(edits)
}

/// Made without a byte in them. Where more are missing than a few, it is no accident to one of them, and nothing is made.
fn missing_files(store: &Store) -> Vec<Edit> {
    const MOST: usize = 8;
    let files = records::files(store);
    let first = files.first().and_then(|(_, path)| store.get(path));
    let length = first.map_or(0, |file| file.size());
    let mut edits = Vec::new();
    for pair in files.windows(2) {
        let [(before, _), (after, _)] = pair else {
            continue;
        };
        let mut start = before.saturating_add(long_of(length));
        while length > 0 && start < *after {
            if edits.len() >= MOST.saturating_mul(2) {
                return Vec::new();
            }
            let path = layout::commit_log_dir().join(&layout::file_name(start));
            edits.push(Edit::Create {
                path: path.clone(),
                bytes: Hex::default(),
            });
            edits.push(Edit::Truncate { path, length });
            start = start.saturating_add(long_of(length));
        }
    }
    edits
}

/// The holes before the last whole message; behind it the log ends.
fn holes(store: &Store, with_property_crc: bool) -> Result<Vec<Hole>, ReadError> {
    let files = records::files(store);
    let file_at = |offset: i64| {
        let behind = files.partition_point(|(start, _)| *start <= offset);
        files.get(behind.checked_sub(1)?)
    };
    // `sure` of them have something whole behind them, or in them.
    let (mut holes, mut sure) = (Vec::<Hole>::new(), 0);
    let mut store_timestamp = 0;
    records::each_piece(store, Needs::Bytes, &mut |piece| {
        let (mut can_be_mended, mut is_readable) = (false, false);
        let damaged = match piece {
            Piece::Record(record)
                if record.is_sound
                    && record.has_its_body
                    && !mend::is_given_up(&record, with_property_crc) =>
            {
                sure = holes.len();
                store_timestamp = record.store_timestamp.unwrap_or(store_timestamp);
                return Ok(());
            }
            Piece::Record(record) => {
                let mended = mend::mended(record.bytes, record.offset, with_property_crc);
                can_be_mended = mended.is_some();
                is_readable = record.is_sound && record.has_its_body;
                record.offset..record.end()
            }
            Piece::Trouble(stretch) => stretch,
        };
        let Some((file_start, path)) = file_at(damaged.start) else {
            return Ok(());
        };
        // A record is a hole of its own; what is too short for one goes with what is before it.
        let is_short = |from: i64, to: i64| to.saturating_sub(from) < records::SHORTEST;
        match holes.last_mut() {
            Some(last)
                if last.to == damaged.start
                    && last.file == *path
                    && (is_short(last.from, last.to) || is_short(damaged.start, damaged.end)) =>
            {
                last.to = damaged.end;
                last.is_readable = false;
            }
            _ => holes.push(Hole {
                file: path.clone(),
                file_start: *file_start,
                from: damaged.start,
                to: damaged.end,
                store_timestamp,
                is_readable,
            }),
        }
        if can_be_mended {
            sure = holes.len();
        }
        Ok(())
    })?;
    holes.truncate(sure);
    Ok(holes)
}

struct Bridge<'h> {
    hole: &'h Hole,
    file_end: i64,
    window: Window<'h>,
    with_property_crc: bool,
    remedy: &'h mut Remedy,
}

impl Bridge<'_> {
    /// The shortest record that can stand in a gap.
    fn shortest(&self) -> i64 {
        let property = if self.with_property_crc {
            PROPERTY_CRC
        } else {
            0
        };
        records::SHORTEST.saturating_add(i64::from(property))
    }

    fn build<'l>(&mut self, known: impl Iterator<Item = &'l Loss>) -> Result<(), ReadError> {
        let end = self.hole.to.min(self.file_end);
        let mut at = self.hole.from;
        let mut known = known.peekable();
        let first = known.peek().copied();
        let first = first.filter(|loss| loss.physical_offset == Some(at));
        if self.mend(at, end.saturating_sub(at), first)? {
            return Ok(());
        }
        for loss in known {
            let (Some(start), Some(size)) = (loss.physical_offset, loss.size) else {
                continue;
            };
            let behind = start.saturating_add(long_of(size));
            // Units may contradict each other: one that leaves no room for a record beside it is passed over.
            if self.has_room(at, start)
                && self.has_room(behind, end)
                && long_of(size) >= self.shortest()
            {
                self.fill(at, start)?;
                self.record(start, long_of(size), Some(loss))?;
                at = behind;
            }
        }
        if end == self.file_end {
            self.blank(at);
            return Ok(());
        }
        self.fill(at, end)
    }

    fn has_room(&self, from: i64, to: i64) -> bool {
        let room = to.saturating_sub(from);
        room == 0 || room >= self.shortest()
    }

    /// Records of no queue, up to where something else begins.
    fn fill(&mut self, from: i64, to: i64) -> Result<(), ReadError> {
        let mut at = from;
        while at < to {
            let left = to.saturating_sub(at);
            let size = if left <= LONGEST {
                left
            } else {
                // What is left behind it has to hold a record as well.
                LONGEST.min(left.saturating_sub(self.shortest()))
            };
            self.record(at, size, None)?;
            at = at.saturating_add(size);
        }
        Ok(())
    }

    /// Nothing more in this file. Fewer than eight bytes say so by themselves.
    fn blank(&mut self, at: i64) {
        let left = self.file_end.saturating_sub(at);
        if let (8.., Ok(size)) = (left, i32::try_from(left)) {
            self.remedy.id = BRIDGE.to_owned();
            let bytes = [size.to_be_bytes(), BLANK_MAGIC.to_be_bytes()].concat();
            self.write(at, bytes);
        }
    }

    /// The record that was here, or a rolled-back one of its size.
    fn record(&mut self, at: i64, size: i64, was: Option<&Loss>) -> Result<(), ReadError> {
        if self.mend(at, size, was)? {
            return Ok(());
        }
        self.rolled_back(at, size, was)
    }

    fn mend(&mut self, at: i64, size: i64, was: Option<&Loss>) -> Result<bool, ReadError> {
        let len = usize_of(pos_of(size.min(LONGEST)));
        let in_file = pos_of(at.saturating_sub(self.hole.file_start));
        let bytes = self.window.from(in_file, len)?;
        let damaged = bytes.get(..len).unwrap_or(bytes);
        let crc = self.with_property_crc;
        let queued = was
            .filter(|was| was.evidence == Evidence::Unit)
            .and_then(|unit| {
                let queue = (unit.topic.as_str(), unit.slot.of(), unit.slot.offset());
                mend::in_queue(damaged, at, queue, crc)
            });
        let Some(mended) = queued.or_else(|| mend::mended(damaged, at, crc)) else {
            return Ok(false);
        };
        let writes = Edit::write_over(&self.hole.file, in_file, damaged, &mended);
        self.remedy.edits.extend(writes);
        let restores = u64::from(!self.hole.is_readable);
        self.remedy.restores = self.remedy.restores.saturating_add(restores);
        Ok(true)
    }

    /// What stands before its body, and behind it.
    fn rolled_back(&mut self, at: i64, size: i64, was: Option<&Loss>) -> Result<(), ReadError> {
        self.remedy.id = BRIDGE.to_owned();
        let room = size.saturating_sub(self.shortest());
        let topic = topic_in(room, was.map_or("", |loss| loss.topic.as_str()));
        let body_len = room.saturating_sub(long_len(topic.bytes.len()).saturating_sub(1));
        let mut head = self.head(at, size, &topic, was.map_or(0, |loss| loss.slot.of()));
        head.extend(int(body_len));
        let body_at = at.saturating_add(long_len(head.len()));
        let body_len = usize_of(pos_of(body_len));
        let in_file = pos_of(body_at.saturating_sub(self.hole.file_start));
        let bytes = self.window.from(in_file, body_len)?;
        let mut body = bytes.get(..body_len).unwrap_or(bytes).to_vec();
        body.iter_mut()
            .take(REST_OF_HEAD)
            .for_each(|byte| *byte = 0xff);
        if let Some(field) = head.get_mut(BODY_CRC) {
            field.copy_from_slice(&rocketmq_crc32(&body).to_be_bytes());
        }
        let mut tail = topic.bytes;
        if self.with_property_crc {
            tail.extend([0, PROPERTY_CRC]);
            let covered = [head.as_slice(), &body, &tail].concat();
            tail.extend(mend::property_crc(rocketmq_crc32(&covered)));
        } else {
            tail.extend([0; 2]);
        }
        head.extend(body.iter().take(REST_OF_HEAD));
        self.write(at, head);
        self.write(body_at.saturating_add(long_len(body_len)), tail);
        Ok(())
    }

    /// Up to the length of the body; see the table in [`crate::rocketmq::format::message`].
    fn head(&self, at: i64, size: i64, topic: &Topic, queue_id: i32) -> Vec<u8> {
        let stored = self.hole.store_timestamp.to_be_bytes();
        let (no_crc, no_flag, no_host, never_consumed) = ([0; 4], [0; 4], [0; 8], [0; 4]);
        // What is rolled back has no offset in a queue.
        let (no_queue_offset, no_prepared_offset) = ([0; 8], [0; 8]);
        let mut head = Vec::with_capacity(88);
        head.extend(int(size));
        head.extend(topic.magic.to_be_bytes());
        head.extend(no_crc);
        head.extend(queue_id.to_be_bytes());
        head.extend(no_flag);
        head.extend(no_queue_offset);
        head.extend(at.to_be_bytes());
        head.extend(ROLLED_BACK.to_be_bytes());
        head.extend(stored);
        head.extend(no_host);
        head.extend(stored);
        head.extend(no_host);
        head.extend(never_consumed);
        head.extend(no_prepared_offset);
        head
    }

    fn write(&mut self, at: i64, bytes: Vec<u8>) {
        self.remedy.edits.push(Edit::Write {
            path: self.hole.file.clone(),
            offset: pos_of(at.saturating_sub(self.hole.file_start)),
            bytes: Hex(bytes),
        });
    }
}

fn int(long: i64) -> [u8; 4] {
    i32::try_from(long).unwrap_or(0).to_be_bytes()
}

/// A topic behind its length, and the magic code that says how long the length is.
struct Topic {
    magic: i32,
    bytes: Vec<u8>,
}

/// A damaged topic may be longer than its record has room for: then none.
fn topic_in(room: i64, topic: &str) -> Topic {
    let fits = long_len(topic.len()) < room;
    let topic = if fits { topic } else { "" };
    let (magic, mut bytes) = match (i8::try_from(topic.len()), i16::try_from(topic.len())) {
        (Err(_), Ok(len)) => (MESSAGE_MAGIC_V2, len.to_be_bytes().to_vec()),
        (len, _) => (MESSAGE_MAGIC, len.unwrap_or(0).to_be_bytes().to_vec()),
    };
    bytes.extend(topic.as_bytes());
    Topic { magic, bytes }
}
