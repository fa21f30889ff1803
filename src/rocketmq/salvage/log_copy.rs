//! Reads a commit log as one of several replicas. Every replica has the same bytes at the same
//! physical offsets.

use super::truncation::EarlierLogTruncation;
use super::{is_intact, read_start};
use crate::broker::RecoveryOptions;
use crate::broker::salvage::{
    LogCopy, LogEntry, LogEntryIterator, LogEntryOrDamage, LogGap, LogReplicationInfo,
};
use crate::contents::epochs::Epochs;
use crate::decode::Cursor;
use crate::decode::num::{long_of, pos_of, u64_of, usize_of};
use crate::recovery::edit::{Edit, HexBytes};
use crate::recovery::result::effects::ReplicationRole;
use crate::rocketmq::analysis::losses::records::{self, Record};
use crate::rocketmq::contents::inspect::settings_of;
use crate::rocketmq::format::{dledger, epoch_file, layout, message};
use crate::rocketmq::open::replication;
use crate::rocketmq::options::{ROLE, file};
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
    survivors_from: i64,
}

impl ReplicaCommitLog {
    pub fn new(store: &Store, options: &RecoveryOptions) -> Result<Self, ReadError> {
        let (files, settings) = (
            records::commit_log_files(store),
            settings_of(store, options),
        );
        let is_elected = settings.controller_mode || layout::dledger_dir(store).is_some();
        let is_follower = matches!(
            replication::replication_role(store, options, &settings),
            ReplicationRole::Follower | ReplicationRole::Elected
        );
        let has_role = ROLE.iter().any(|key| {
            file::resolve_effective_settings(options, &settings)
                .get(key)
                .is_some()
        });
        // The broker falls back on the second file if the first is missing or corrupt.
        let mut epochs = None;
        for name in layout::EPOCHS {
            let parsed = read_start(store, name)?.map(|bytes| epoch_file::parse_epochs(&bytes));
            if let Some(Ok(parsed)) = parsed {
                epochs = Some(parsed);
                break;
            }
        }
        Ok(Self {
            info: LogReplicationInfo {
                start: files.first().map_or(0, |(start, _)| *start),
                is_elected,
                needs_overlap: true,
                is_master: has_role && !is_elected && !is_follower,
                is_follower,
                ..LogReplicationInfo::default()
            },
            epochs: epochs.unwrap_or_default(),
            survivors_from: EarlierLogTruncation::find(store)?
                .map_or(i64::MAX, |truncation| truncation.survivors_from),
            store: store.clone(),
            files,
        })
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

impl LogCopy for ReplicaCommitLog {
    fn info(&self) -> LogReplicationInfo {
        self.info
    }

    fn items(&self) -> Result<LogEntryIterator<'_>, ReadError> {
        let mut expected_start = None;
        let files = self.files.iter().filter_map(move |(start, path)| {
            let file = self.store.get(path)?;
            let follows_hole = expected_start
                .replace(start.saturating_add(long_of(file.size())))
                .is_some_and(|end| end < *start);
            let mut reader = FileReader {
                log: self,
                path,
                start: *start,
                window: ReadWindow::scan(&**file),
                position: 0,
                term: None,
            };
            let items = std::iter::from_fn(move || {
                reader
                    .next_item()
                    .map_err(|error| error.in_file(path.as_str()))
                    .transpose()
            });
            Some(
                follows_hole
                    .then_some(Ok(LogEntryOrDamage::Damage))
                    .into_iter()
                    .chain(items),
            )
        });
        Ok(Box::new(files.flatten()))
    }

    /// Returns the edits that fill a gap in this log from the replica `source`. All bytes between
    /// the intact messages on either side are copied, so that blank records and DLedger's headers
    /// are restored too.
    fn fill(&self, gap: &LogGap, source: &Store) -> Result<Option<Vec<Edit>>, ReadError> {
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
            let size = self.store.get(&path).map(|file| file.size());
            if size.is_none() {
                edits.push(Edit::Create {
                    path: path.clone(),
                    bytes: HexBytes::default(),
                });
            }
            if size != Some(file.size()) {
                edits.push(Edit::Truncate {
                    path: path.clone(),
                    length: file.size(),
                });
            }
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
    start: i64,
    window: ReadWindow<'l>,
    position: u64,
    /// The term in the last DLedger header.
    term: Option<i64>,
}

impl FileReader<'_> {
    fn next_item(&mut self) -> Result<Option<LogEntryOrDamage>, ReadError> {
        let size = self.window.file_size();
        loop {
            let (position, left) = (self.position, size.saturating_sub(self.position));
            let offset = self.start.saturating_add(long_of(position));
            if left < 8 || offset >= self.log.survivors_from {
                return Ok(None);
            }
            // Move to the end of the file first, so that a read error below ends the iteration
            // instead of repeating forever.
            self.position = size;
            if let Some(record) =
                records::read_record_at(&mut self.window, self.path, self.start, offset)?
            {
                self.position = position.saturating_add(record.place.length);
                let epoch = || {
                    self.log
                        .epochs
                        .iter()
                        .take_while(|(_, start)| *start <= offset)
                        .last()
                        .map(|(epoch, _)| epoch.into())
                };
                let entry = is_intact(&record)
                    .then(|| comparable_log_entry(&record, self.term.or_else(epoch).unwrap_or(0)));
                return Ok(Some(
                    entry.map_or(LogEntryOrDamage::Damage, LogEntryOrDamage::Entry),
                ));
            }
            let bytes = self.window.bytes_at(position, usize_of(dledger::BODY_AT))?;
            if let Some(length) = dledger::header_or_padding_len(bytes, offset, left) {
                self.term = dledger::parse_valid_entry_header(bytes).map(|header| header.term);
                self.position = position.saturating_add(length);
                continue;
            }
            let frame = message::parse_size_and_magic(&mut Cursor::whole(bytes), &mut ()).ok();
            if frame.is_some_and(|frame| frame.magic == message::BLANK_MAGIC) {
                return Ok(None);
            }
            let is_zeros = frame.is_some_and(|frame| frame.magic == 0 && frame.total_size == 0);
            self.position = message::find_next_record(
                &mut self.window,
                position.saturating_add(1),
                size,
                self.start,
            )?;
            let is_end = is_zeros && self.position >= size
                || self.start.saturating_add(long_of(self.position)) == self.log.survivors_from;
            return Ok((!is_end).then_some(LogEntryOrDamage::Damage));
        }
    }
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
