//! Reads a commit log as one of several replicas. Every replica has the same bytes at the same
//! physical offsets.

use super::read_start;
use super::truncation::EarlierLogTruncation;
use crate::broker::RecoveryOptions;
use crate::broker::salvage::{
    LogEntry, LogEntryIterator, LogEntryOrDamage, LogGap, LogReplica, LogReplicationInfo,
};
use crate::contents::epochs::Epochs;
use crate::decode::Cursor;
use crate::decode::num::{long_of, pos_of, u64_of};
use crate::model::edit::{Edit, HexBytes};
use crate::model::result::effects::ReplicationRole;
use crate::rocketmq::contents::inspect::settings_of;
use crate::rocketmq::format::{dledger, epoch_file, layout, message};
use crate::rocketmq::open::replication;
use crate::rocketmq::options::{ROLE, file};
use crate::rocketmq::records::{self, Record, RecordProbeResult};
use crate::rocketmq::startup::record::log_walker::LogWalker;
use crate::store::{ReadError, ReadWindow, Store, StorePath, read_range};
use foldhash::quality::FixedState;
use std::hash::BuildHasher;

pub(super) struct ReplicaCommitLog {
    store: Store,
    files: Vec<(i64, StorePath)>,
    info: LogReplicationInfo,
    /// The epochs from this node's epoch file, which exists only in controller mode.
    epochs: Epochs,
    /// Records from this offset on were truncated earlier, and are no longer part of the log.
    survivors_from: Option<i64>,
}

impl ReplicaCommitLog {
    /// Reads what the comparison needs to know about a node's log: its files, role and epochs.
    pub fn new(store: &Store, options: &RecoveryOptions) -> Result<Self, ReadError> {
        let files = records::commit_log_files(store);
        let settings = settings_of(store, options);
        let is_elected = settings.controller_mode || layout::dledger_dir(store).is_some();
        let is_follower = matches!(
            replication::replication_role(store, options, &settings),
            ReplicationRole::Follower | ReplicationRole::Elected
        );
        let effective_settings = file::resolve_effective_settings(options, &settings);
        let has_configured_role = ROLE.iter().any(|key| effective_settings.get(key).is_some());
        let epochs = read_epochs(store)?;
        let truncation = EarlierLogTruncation::find(store)?;
        Ok(Self {
            info: LogReplicationInfo {
                start: files.first().map_or(0, |(start, _)| *start),
                is_elected,
                needs_overlap: true,
                is_master: has_configured_role && !is_elected && !is_follower,
                is_follower,
                ..LogReplicationInfo::default()
            },
            epochs,
            survivors_from: truncation.map(|truncation| truncation.survivors_from),
            store: store.clone(),
            files,
        })
    }

    /// Returns a record as an entry to compare, or as damage. `term` is that of its DLedger header.
    #[inline]
    fn item_for(&self, record: &Record<'_>, term: Option<i64>) -> LogEntryOrDamage {
        if !record.is_intact() {
            return LogEntryOrDamage::Damage;
        }
        // DLedger has terms, controller mode has epochs, and other logs have neither.
        let epoch = term.or_else(|| self.epoch_at(record.offset)).unwrap_or(0);
        LogEntryOrDamage::Entry(comparable_log_entry(record, epoch))
    }

    /// Returns the epoch in which the message at `offset` was written, if the node has epochs.
    fn epoch_at(&self, offset: i64) -> Option<i64> {
        let earlier_epochs = self.epochs.iter().take_while(|(_, start)| *start <= offset);
        earlier_epochs.last().map(|(epoch, _)| epoch.into())
    }

    /// Appends the edits that give this log a file of `size` bytes at `path`.
    fn ensure_file(&self, path: &StorePath, size: u64, edits: &mut Vec<Edit>) {
        let current_size = self.store.get(path).map(|file| file.size());
        if current_size.is_none() {
            edits.push(Edit::Create {
                path: path.clone(),
                bytes: HexBytes::default(),
            });
        }
        if current_size != Some(size) {
            edits.push(Edit::Truncate {
                path: path.clone(),
                length: size,
            });
        }
    }

    /// Returns where damage begins that follows `entry`. Zeros can begin inside its properties,
    /// which no checksum covers.
    fn end_of_unharmed_bytes(&self, entry: &LogEntry) -> Result<i64, ReadError> {
        /// A message without properties ends in their length, which is 0.
        const EMPTY_PROPERTIES_BYTES: usize = 2;
        let place = &entry.place;
        let Some(file) = self.store.get(&place.file) else {
            return Ok(entry.end);
        };
        let range = place.offset..place.offset.saturating_add(place.length);
        let bytes =
            read_range(&**file, range).map_err(|error| error.in_file(place.file.as_str()))?;
        let zeros = bytes.iter().rev().take_while(|byte| **byte == 0).count();
        if zeros <= EMPTY_PROPERTIES_BYTES {
            return Ok(entry.end);
        }
        Ok(entry.end.saturating_sub(long_of(u64_of(zeros))))
    }
}

impl LogReplica for ReplicaCommitLog {
    fn replication_info(&self) -> LogReplicationInfo {
        self.info
    }

    /// Yields the entries of all files in order. A missing file counts as damage.
    fn read_entries(&self) -> Result<LogEntryIterator<'_>, ReadError> {
        let mut previous_end = None;
        let items_by_file = self.files.iter().filter_map(move |(start, path)| {
            let file = self.store.get(path)?;
            let follows_hole = previous_end.is_some_and(|end| end < *start);
            previous_end = Some(start.saturating_add(long_of(file.size())));
            let hole = follows_hole.then_some(Ok(LogEntryOrDamage::Damage));
            let reader = FileReader {
                log: self,
                path,
                walker: LogWalker::new(ReadWindow::scan(&**file), *start, 0..file.size()),
                term: None,
            };
            Some(hole.into_iter().chain(reader))
        });
        Ok(Box::new(items_by_file.flatten()))
    }

    /// Returns the edits that fill a gap in this log from the replica `source`. All bytes between
    /// the intact messages on either side are copied, so that blank records and DLedger's headers
    /// are restored too.
    fn edits_to_fill_gap(
        &self,
        gap: &LogGap,
        source: &Store,
    ) -> Result<Option<Vec<Edit>>, ReadError> {
        let Some((first, last)) = gap.entries.first().zip(gap.entries.last()) else {
            return Ok(None);
        };
        let from = match &gap.previous {
            Some(previous) => self.end_of_unharmed_bytes(previous)?,
            None => self.info.start.min(first.offset),
        };
        let to = gap.next.as_ref().map_or(last.end, |next| next.offset);
        let mut edits = Vec::new();
        for (start, source_path) in records::commit_log_files(source) {
            let Some(file) = source.get(&source_path) else {
                continue;
            };
            let range = pos_of(from.saturating_sub(start))
                ..pos_of(to.saturating_sub(start)).min(file.size());
            if range.is_empty() {
                continue;
            }
            let path = layout::log_dir(&self.store).join(&layout::file_name(start));
            self.ensure_file(&path, file.size(), &mut edits);
            let bytes = read_range(&**file, range.clone())
                .map_err(|error| error.in_file(source_path.as_str()))?;
            edits.push(Edit::Write {
                path,
                offset: range.start,
                bytes: HexBytes(bytes),
            });
        }
        Ok(Some(edits))
    }
}

/// Reads the entries of one commit log file.
struct FileReader<'l> {
    log: &'l ReplicaCommitLog,
    path: &'l StorePath,
    walker: LogWalker<'l>,
    /// The term in the last DLedger header.
    term: Option<i64>,
}

impl Iterator for FileReader<'_> {
    type Item = Result<LogEntryOrDamage, ReadError>;

    fn next(&mut self) -> Option<Self::Item> {
        let item = self.next_item();
        if !matches!(item, Ok(Some(_))) {
            // A read error ends the iteration instead of repeating forever.
            self.walker.advance(self.walker.bytes_left());
        }
        item.map_err(|error| error.in_file(self.path.as_str()))
            .transpose()
    }
}

impl FileReader<'_> {
    /// Returns the next entry or damaged range, or `None` where the file's part of the log ends.
    fn next_item(&mut self) -> Result<Option<LogEntryOrDamage>, ReadError> {
        let walker = &mut self.walker;
        loop {
            let offset = walker.log_offset();
            let was_truncated = self.log.survivors_from.is_some_and(|from| offset >= from);
            if walker.bytes_left() < message::FRAME_LEN || was_truncated {
                return Ok(None);
            }
            if let RecordProbeResult::Record(record) =
                records::probe_current(walker, self.path, true)?
            {
                let (item, len) = (self.log.item_for(&record, self.term), record.place.length);
                walker.advance(len);
                return Ok(Some(item));
            }
            let header = dledger::parse_valid_entry_header(walker.header()?);
            if !walker.skip_framing()? {
                break;
            }
            self.term = header.map(|header| header.term);
        }
        let frame = message::parse_size_and_magic(&mut Cursor::whole(walker.header()?), &mut ());
        if frame.is_ok_and(|frame| frame.magic == message::BLANK_MAGIC) {
            return Ok(None);
        }
        walker.skip_damage()?;
        let is_zeros = frame.is_ok_and(|frame| frame.magic == 0 && frame.total_size == 0);
        let is_unwritten = is_zeros && walker.is_done();
        let is_end = is_unwritten || self.log.survivors_from == Some(walker.log_offset());
        Ok((!is_end).then_some(LogEntryOrDamage::Damage))
    }
}

/// Reads the epoch file. The broker falls back on the second file if the first is missing or
/// corrupt.
fn read_epochs(store: &Store) -> Result<Epochs, ReadError> {
    for name in layout::EPOCHS {
        let parsed = read_start(store, name)?.map(|bytes| epoch_file::parse_epochs(&bytes));
        if let Some(Ok(epochs)) = parsed {
            return Ok(epochs);
        }
    }
    Ok(Epochs::default())
}

fn comparable_log_entry(record: &Record<'_>, epoch: i64) -> LogEntry {
    let time_ms = record.store_timestamp.unwrap_or(0);
    LogEntry {
        offset: record.offset,
        end: record.end(),
        messages: 1,
        hash: FixedState::default().hash_one((record.size, record.body_crc, record.topic, time_ms)),
        unprotected_hash: FixedState::default().hash_one(record.bytes),
        epoch,
        time_ms,
        is_filler: message::is_repair_filler(record.stored.sys_flag),
        place: record.place.clone(),
    }
}
