//! Reads a commit log as one of several replicas. Every replica has the same bytes at the same
//! physical offsets.

use super::log_entries::{EntryReader, Framing};
use super::read_start;
use crate::analysis::retention::retention_ms;
use crate::contents::inspect::settings_of;
use crate::contents::running::first_store_time_in;
use crate::earlier_truncation::EarlierLogTruncation;
use crate::format::{epoch_file, layout};
use crate::open::replication;
use crate::options::{ROLE, Settings, file};
use crate::records;
use crate::startup::record::log_walker::LogWalker;
use std::ops::Range;
use storescope_bytes::decode::num::{distance, pos_of};
use storescope_bytes::store::spliced::FileSlice;
use storescope_bytes::store::{DiskUsage, ReadAt, ReadError, ReadWindow, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::replication::{
    EpochStarts, LogFiles, Splice, edits_to_fill_gap, end_of,
};
use storescope_model::broker::salvage::{
    LogEntry, LogEntryIterator, LogEntryOrDamage, LogGap, LogReplica, LogReplicationInfo,
};
use storescope_model::broker::staging::Staging;
use storescope_model::contents::filter::Filter;
use storescope_model::edit::Edit;
use storescope_model::result::effects::ReplicationRole;

pub(super) struct ReplicaCommitLog {
    store: Store,
    files: Vec<(i64, StorePath)>,
    info: LogReplicationInfo,
    /// The epochs from this node's epoch file, which exists only in controller mode.
    epochs: EpochStarts,
    framing: Framing,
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
                lost_from: lacks_unexpired_files(store, options, &settings)?.then_some(0),
                ..LogReplicationInfo::default()
            },
            epochs,
            framing: match layout::dledger_dir(store) {
                Some(_) => Framing::DLedger,
                None => Framing::Plain,
            },
            survivors_from: truncation.map(|truncation| truncation.survivors_from),
            store: store.clone(),
            files,
        })
    }

    fn reader<'l>(
        &'l self,
        (start, path): &'l (i64, StorePath),
        part: Range<u64>,
        framing: Framing,
    ) -> Option<EntryReader<'l>> {
        let file = self.store.get(path)?;
        let part = part.start..part.end.min(file.size());
        Some(EntryReader {
            path,
            walker: LogWalker::new(ReadWindow::scan(&**file), *start, part),
            framing,
            epochs: &self.epochs,
            end: self.survivors_from.unwrap_or(i64::MAX),
        })
    }

    /// Yields the entries of the files from the `first` on. A missing file counts as damage.
    fn read(&self, first: usize, framing: Framing) -> LogEntryIterator<'_> {
        let mut previous_end = None;
        let items_by_file = self.files.iter().skip(first).filter_map(move |file| {
            let reader = self.reader(file, 0..u64::MAX, framing)?;
            let follows_hole = previous_end.is_some_and(|end| end < file.0);
            previous_end = Some(file.0.saturating_add_unsigned(reader.walker.bytes_left()));
            let hole = follows_hole.then_some(Ok(LogEntryOrDamage::Damage));
            Some(hole.into_iter().chain(reader))
        });
        Box::new(items_by_file.flatten())
    }

    /// Zeroes a range of the log, and deletes the files after a new end.
    fn erase(&self, offsets: &Range<i64>, staging: &mut Staging) {
        for (start, path) in &self.files {
            if *start >= offsets.start && offsets.end == i64::MAX {
                staging.delete(path);
            } else if let Some(mut file) = staging.get(path)
                && let Some((position, length)) = part_in_file(offsets, *start, file.size())
            {
                file.write(position, FileSlice::zeros(length));
                staging.put(path, file);
            }
        }
    }
}

/// Returns true if neither its age nor a full disk explains why the file before the first one is
/// gone. A new slave never had it, and a selection of files has no `lock`.
fn lacks_unexpired_files(
    store: &Store,
    options: &RecoveryOptions,
    settings: &Settings,
) -> Result<bool, ReadError> {
    let files = records::commit_log_files(store);
    let usage = options
        .disk_usage
        .map(u64::from)
        .or(store.disk().map(DiskUsage::percent));
    if files.first().is_none_or(|(start, _)| *start == 0)
        || usage > Some(settings.disk_usage_thresholds().0)
        || replication::is_fixed_slave(store, options, settings)
        || store.get(&layout::lock_file()).is_none()
    {
        return Ok(false);
    }
    let first_time = |(_, path): &(i64, StorePath)| {
        let time = first_store_time_in(&**store.get(path)?);
        time.map_err(|error| error.in_file(path.as_str()))
            .transpose()
    };
    // The first message of a file is the one that closed the file before it.
    let closed = files.iter().find_map(first_time).transpose()?;
    let newest = files.iter().rev().find_map(first_time).transpose()?;
    let expiry = closed.map(|closed| closed.saturating_add(retention_ms(settings)));
    Ok(expiry > newest.max(options.at))
}

/// Returns the position and the length of the part of `offsets` that is in a file.
fn part_in_file(offsets: &Range<i64>, file_start: i64, size: u64) -> Option<(u64, u64)> {
    let position = |offset: i64| pos_of(offset.saturating_sub(file_start)).min(size);
    let (from, to) = (position(offsets.start), position(offsets.end));
    (from < to).then(|| (from, distance(from, to)))
}

impl LogReplica for ReplicaCommitLog {
    fn replication_info(&self) -> LogReplicationInfo {
        self.info
    }

    fn read_entries(&self) -> Result<LogEntryIterator<'_>, ReadError> {
        Ok(self.read(0, Framing::Skipped))
    }

    fn log_files(&self) -> Option<&dyn LogFiles> {
        Some(self)
    }

    /// Copies all bytes between the intact messages on either side of the gap, so that blank
    /// records and DLedger's headers are restored too.
    fn edits_to_fill_gap(
        &self,
        gap: &LogGap,
        source: &Store,
    ) -> Result<Option<Vec<Edit>>, ReadError> {
        let from = gap
            .previous
            .as_ref()
            .map_or(self.info.start, |entry| entry.end);
        let end = gap.entries.last().map_or(from, |entry| entry.end);
        let offsets = from..gap.next.as_ref().map_or(end, |next| next.offset);
        let files = records::commit_log_files(source).into_iter();
        let pieces = files.filter_map(|(start, path)| {
            let (position, length) = part_in_file(&offsets, start, source.get(&path)?.size())?;
            Some((start.max(from), Location::before(&path, position, length)))
        });
        edits_to_fill_gap((self, &self.store), gap, pieces, source)
    }
}

impl LogFiles for ReplicaCommitLog {
    fn folder(&self) -> StorePath {
        layout::log_dir(&self.store)
    }

    fn files(&self) -> Vec<(i64, StorePath)> {
        self.files.clone()
    }

    fn read_from_file(&self, first: usize) -> Result<LogEntryIterator<'_>, ReadError> {
        Ok(self.read(first, self.framing))
    }

    fn entries_at(&self, place: &Location) -> Result<Vec<LogEntry>, ReadError> {
        let file = self.files.iter().find(|(_, path)| *path == place.file);
        let reader = file.and_then(|file| self.reader(file, place.offset..u64::MAX, self.framing));
        let mut entries = Vec::new();
        for item in reader.into_iter().flatten() {
            let LogEntryOrDamage::Entry(entry) = item? else {
                break;
            };
            let is_last = end_of(&entry.place) >= end_of(place);
            entries.push(entry);
            if is_last {
                break;
            }
        }
        Ok(entries)
    }

    fn recorded_epochs(&self) -> EpochStarts {
        self.epochs.clone()
    }

    fn user_messages(&self, offsets: Range<i64>) -> Option<Filter> {
        Some(Filter {
            stands_at: Some(offsets.start..=offsets.end.saturating_sub(1)),
            ..Filter::default()
        })
    }

    fn splice(&self, splice: &Splice<'_>, staging: &mut Staging) -> Result<(), ReadError> {
        if splice.patch.erases {
            self.erase(&splice.patch.offsets, staging);
        }
        let folder = self.folder();
        for (origin, bytes) in &splice.pieces {
            let start = origin.offset.saturating_sub_unsigned(origin.position);
            let path = folder.join(&layout::file_name(start));
            let mut file = staging.get(&path).unwrap_or_default();
            file.set_len(file.size().max(origin.file_size));
            file.write(origin.position, bytes.clone());
            staging.put(&path, file);
        }
        Ok(())
    }
}

/// Reads the epoch file. The broker falls back on the second file if the first is missing or
/// corrupt.
fn read_epochs(store: &Store) -> Result<EpochStarts, ReadError> {
    let of_host = store.host.iter().flat_map(|host| &host.unopened);
    let named = of_host.filter(|(place, _)| place.setting == layout::EPOCH_FILE);
    let named = named.filter_map(|(_, files)| Some((files, files.files().next()?.0.as_str())));
    for (files, name) in named.chain(layout::EPOCHS.map(|name| (store, name))) {
        let parsed = read_start(files, name)?.map(|bytes| epoch_file::parse_epochs(&bytes));
        if let Some(Ok(epochs)) = parsed {
            return Ok(epochs
                .iter()
                .map(|(epoch, at)| (epoch.into(), at))
                .collect());
        }
    }
    Ok(Vec::new())
}
