//! The logs of a store that this process can read, with the changes that are staged for them.

use super::estimate::standard_cuts;
use super::identity::unread;
use super::index::{Block, Cuts, LogIndex};
use super::peer::{self, Entries, LogPatches, Reply, Request, garbled};
use super::summary::{LogSummary, NodeSummary, Run};
use crate::input;
use crate::operations::salvager_for;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Range;
use storescope_bytes::decode::num::{long_of, u64_of, usize_of};
use storescope_bytes::store::spliced::{FileSlice, SplicedFile};
use storescope_bytes::store::spool::Spool;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::replication::{
    LogFiles, Membership, PieceOrigin, QuorumCopy, Splice, end_of, piece_at,
};
use storescope_model::broker::salvage::Salvager;
use storescope_model::broker::staging::{StagedEdits, Staging};
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::contents::filter::Filter;
use storescope_model::contents::rows::Explanation;
use storescope_model::edit::{self, Edit};
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::result::outcome::EndKind;
use storescope_model::{Fact, Progress};

/// A reply has at most one block more than this.
const REPLY_BYTES: usize = 4 << 20;

pub(crate) struct LocalLogs {
    options: RecoveryOptions,
    salvager: &'static dyn Salvager,
    /// The summary without the logs.
    identity: NodeSummary,
    log_ends: Option<BTreeMap<String, i64>>,
    logs: BTreeMap<String, LogIndex>,
    staging: Staging,
    /// The store with the staged changes.
    pub store: Store,
    /// It grows whenever `store` changes.
    pub revision: u64,
    outgoing: VecDeque<(String, Block)>,
    received: BTreeMap<String, BTreeMap<i64, (PieceOrigin, FileSlice)>>,
    spool: Spool,
}

impl LocalLogs {
    /// Reads the logs of `store`, except for the `skipped` files at their starts.
    pub fn read(
        store: &Store,
        options: &RecoveryOptions,
        skipped: &BTreeSet<StorePath>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Self, ReadError> {
        let salvager = salvager_for(store, options)?;
        let mut on_bytes = progress_reporter(store.bytes(), progress);
        let mut logs = BTreeMap::new();
        for (name, copy) in salvager.log_copies(store, options)? {
            let mut index = LogIndex::new(copy);
            let first = index.files.iter().find(|(_, path)| !skipped.contains(path));
            index.read(first.map_or(i64::MAX, |file| file.0), &mut on_bytes)?;
            index.affected_from = index.read_from;
            logs.insert(name, index);
        }
        let mut membership = salvager.membership(store, options)?;
        if let Some(copies) = options.replicas {
            membership.node_count = usize_of(copies.into());
        }
        let group = salvager.group_identity(store)?.into_iter();
        Ok(Self {
            identity: NodeSummary {
                group: group.map(|(key, name)| (key.to_owned(), name)).collect(),
                id: input::model_for(store, options)
                    .node_names(store, options)
                    .id,
                identity: salvager.node_identity(store, options)?,
                membership,
                ..NodeSummary::default()
            },
            options: options.clone(),
            salvager,
            log_ends: None,
            logs,
            staging: Staging::new(store.clone()),
            store: store.clone(),
            revision: 0,
            outgoing: VecDeque::new(),
            received: BTreeMap::new(),
            spool: Spool::default(),
        })
    }

    /// Like [`Self::read`], for the node `name` whose startup is `started`. Of a large log it reads
    /// only what that startup affects, unless `reads_all`.
    pub fn after_startup(
        (name, store, options): (&str, &Store, &RecoveryOptions),
        started: &RecoveryResult,
        reads_all: bool,
        progress: &mut dyn FnMut(Progress),
    ) -> peer::Result<Self> {
        let outcome = &started.outcome;
        // A running broker can delete or shorten a file after it was listed.
        if let Some(error) = &outcome.end.unread {
            return Err(unread(error.clone()));
        }
        if outcome.end.kind == EndKind::Unreadable {
            let mut names = store.files().map(|(path, _)| path.name());
            let is_wiped = store.host.is_some() && !names.any(|name| name.starts_with("00000"));
            let id = if is_wiped { "wiped-store" } else { "no-store" };
            return Err(Explanation::new(id, facts! { path = Fact::path(name) }));
        }
        let skipped = match input::model_for(store, options).impact_analyzer() {
            Some(analyzer) if !reads_all => {
                analyzer.unaffected_files(store, started).map_err(unread)?
            }
            _ => BTreeSet::new(),
        };
        let mut logs = Self::read(store, options, &skipped, progress).map_err(unread)?;
        logs.record_startup(started);
        Ok(logs)
    }

    /// Reads each log of which only the end has been read.
    pub(crate) fn read_all(&mut self, progress: &mut dyn FnMut(Progress)) -> Result<(), ReadError> {
        let mut on_bytes = progress_reporter(self.store.bytes(), progress);
        for index in self.logs.values_mut() {
            if index.read_from.is_some() {
                index.read(i64::MIN, &mut on_bytes)?;
            }
            index.affected_from = None;
        }
        Ok(())
    }

    pub(crate) fn record_startup(&mut self, started: &RecoveryResult) {
        let (node, outcome) = (&mut self.identity, &started.outcome);
        node.broker.clone_from(&outcome.broker.family);
        node.has_partitions = outcome.broker.has_partitions();
        node.starts = outcome.end.gets_ready();
        node.is_running = outcome.end.is_locked_out();
        let state = (self.salvager).replica_state(&self.store, started, &self.options);
        node.may_lack_tail =
            outcome.shows_crash() && !node.is_running && !state.flushes_each_message;
        node.waits_for_slave = state.waits_for_slave;
        let has = |role| outcome.findings.iter().any(|finding| finding.is(role));
        node.lacks_directories = has(FindingRole::OmittedDirectory);
        node.is_unformatted =
            has(FindingRole::Unformatted) || has(FindingRole::UnformattedDirectory);
        node.has_empty_directory = has(FindingRole::EmptyDirectory);
        if node.is_unformatted && node.id.is_none() {
            node.id.clone_from(&node.membership.quorum.configured_id);
        }
        self.log_ends = node.starts.then(|| self.salvager.log_ends(started));
    }

    pub fn identity(&self) -> &NodeSummary {
        &self.identity
    }

    /// Answers the requests that need no plan.
    pub fn answer(&mut self, request: Request) -> peer::Result<Reply> {
        let reply = match request {
            Request::Summary(_) => Ok(Reply::Summary(Box::new(self.summary()))),
            Request::Divide(logs) => self.divide(logs).map(Reply::Logs),
            Request::Donate(ranges) => self.donate(ranges).map(Reply::Entries),
            Request::Accept(entries) => self.accept(entries).map(|()| Reply::Done),
            Request::Patch(logs) => self.patch(&logs).map(|()| Reply::Done),
            Request::DonateMetadata(name, position) => {
                self.donate_metadata(name, position).map(Reply::Entries)
            }
            Request::AdoptMetadata(copy) => self.adopt_metadata(&copy).map(|()| Reply::Done),
            _ => return Err(garbled(self.store.name())),
        };
        reply.map_err(unread)
    }

    pub fn summary(&self) -> NodeSummary {
        let logs = self.logs.iter();
        let logs =
            logs.map(|(name, index)| (name.clone(), self.describe(name, index, &Cuts::new())));
        NodeSummary {
            logs: logs.collect(),
            ..self.identity.clone()
        }
    }

    /// Returns the logs with enough digests for a summary file, which cannot be asked for more.
    pub(crate) fn detailed_logs(&mut self) -> Result<BTreeMap<String, LogSummary>, ReadError> {
        let logs = self.summary().logs.into_iter();
        let count = logs.len();
        self.divide(
            logs.map(|(name, log)| (name, (i64::MAX, standard_cuts(&log, count))))
                .collect(),
        )
    }

    fn describe(&self, name: &str, index: &LogIndex, cuts: &Cuts) -> LogSummary {
        let files = index.copy.log_files();
        let last_file = index.blocks.last().map(|block| &block.place.file);
        LogSummary {
            id: index.copy.unique_log_id().map(str::to_owned),
            info: index.copy.replication_info(),
            is_internal: files.is_some_and(|files| files.user_messages(0..1).is_none()),
            first_file: index.files.first().map(|(start, _)| *start),
            has_several_files: last_file
                .zip(index.files.first())
                .is_some_and(|(last, (_, first))| last != first),
            read_from: index.read_from,
            unread_bytes: (index.files.iter())
                .take_while(|(start, _)| Some(*start) < index.read_from)
                .filter_map(|(_, path)| Some(self.store.get(path)?.size()))
                .sum(),
            affected_from: index.affected_from,
            kept_end: self
                .log_ends
                .as_ref()
                .map(|ends| ends.get(name).copied().unwrap_or(0)),
            epochs: files.map(LogFiles::recorded_epochs).unwrap_or_default(),
            runs: index.runs(cuts),
            ends_in_damage: index.ends_in_damage,
            has_unused_tail: index.blocks.last().is_some_and(|last| {
                let file = self.store.get(&last.place.file);
                file.is_some_and(|file| file.size() > end_of(&last.place))
            }),
        }
    }

    fn divide(
        &mut self,
        logs: BTreeMap<String, (i64, Cuts)>,
    ) -> Result<BTreeMap<String, LogSummary>, ReadError> {
        let mut divided = BTreeMap::new();
        for (name, (from, cuts)) in logs {
            let index = self.logs.get_mut(&name).ok_or_else(|| no_log(&name))?;
            if index.read_from > Some(from) {
                index.read(from, &mut drop)?;
            }
            index.split(&cuts)?;
            let summary = self.describe(&name, self.log(&name)?, &cuts);
            divided.insert(name, summary);
        }
        Ok(divided)
    }

    fn log(&self, name: &str) -> Result<&LogIndex, ReadError> {
        self.logs.get(name).ok_or_else(|| no_log(name))
    }

    fn files_of(&self, name: &str) -> Result<&dyn LogFiles, ReadError> {
        self.log(name)?.copy.log_files().ok_or_else(|| no_log(name))
    }

    fn donate(&mut self, ranges: Vec<(String, Range<i64>)>) -> Result<Entries, ReadError> {
        for (name, offsets) in ranges {
            let following = self.log(&name)?.around(offsets.start).1.iter();
            let blocks = following.take_while(|block| block.run.offset < offsets.end);
            let blocks: Vec<_> = blocks.map(|block| (name.clone(), block.clone())).collect();
            self.outgoing.extend(blocks);
        }
        let mut entries = Entries::default();
        while entries.bytes.len() < REPLY_BYTES
            && let Some((name, Block { run, place })) = self.outgoing.pop_front()
        {
            let (origin, slice) =
                piece_at(&self.store, run.offset, &place).ok_or_else(|| no_log(&name))?;
            let bytes = slice
                .read()
                .map_err(|error| error.in_file(place.file.as_str()))?;
            entries.bytes.extend(bytes);
            entries.pieces.push((name, origin, slice.len()));
        }
        Ok(entries)
    }

    fn donate_metadata(&self, name: String, position: u64) -> Result<Entries, ReadError> {
        let is_offered = self.identity.membership.quorum.files.contains_key(&name);
        let file = self
            .store
            .get(&StorePath::new(&name))
            .filter(|_| is_offered)
            .ok_or_else(|| no_log(&name))?;
        let end = position.saturating_add(u64_of(REPLY_BYTES));
        let part = FileSlice::new(file.clone(), 0..file.size()).slice(position..end);
        let origin = PieceOrigin {
            offset: long_of(position),
            position,
            file_size: file.size(),
        };
        Ok(Entries {
            bytes: part.read().map_err(|error| error.in_file(&name))?,
            pieces: vec![(name, origin, part.len())],
        })
    }

    fn adopt_metadata(&mut self, copy: &QuorumCopy) -> Result<(), ReadError> {
        let mut files = BTreeMap::new();
        for name in copy.files.keys() {
            let file: &mut SplicedFile = files.entry(StorePath::new(name)).or_default();
            let parts = self.received.remove(name).unwrap_or_default();
            parts.into_values().for_each(|(_, part)| file.push(part));
        }
        self.salvager
            .adopt_metadata(copy, files, &mut self.staging)?;
        self.read_changes()?;
        self.identity.membership = Membership {
            node_count: self.identity.membership.node_count,
            ..self.salvager.membership(&self.store, &self.options)?
        };
        // The node may have lost the logs that this metadata assigns to it too.
        self.add_empty_copies(&self.store.clone())
    }

    fn accept(&mut self, entries: Entries) -> Result<(), ReadError> {
        let mut rest = self.spool.append(&entries.bytes)?;
        for (name, origin, length) in entries.pieces {
            let pieces = self.received.entry(name).or_default();
            pieces.insert(origin.offset, (origin, rest.slice(0..length)));
            rest = rest.slice(length..u64::MAX);
        }
        Ok(())
    }

    /// Returns a filter for each range of user messages that `logs` say to export.
    pub fn exports(&self, logs: &BTreeMap<String, LogPatches>) -> Result<Vec<Filter>, ReadError> {
        let mut filters = Vec::new();
        for (name, log) in logs {
            for offsets in &log.exports {
                filters.extend(self.files_of(name)?.user_messages(offsets.clone()));
            }
        }
        Ok(filters)
    }

    fn patch(&mut self, logs: &BTreeMap<String, LogPatches>) -> Result<(), ReadError> {
        self.add_absent_logs(logs.keys())?;
        for (name, log) in logs {
            let index = self.logs.get(name).ok_or_else(|| no_log(name))?;
            let files = index.copy.log_files().ok_or_else(|| no_log(name))?;
            let mut received = self.received.remove(name).unwrap_or_default();
            for patch in log.patches.iter().rev() {
                let Range { start, end } = patch.offsets;
                let splice = Splice {
                    patch,
                    previous: index.around(start).0.last().map(|block| &block.place),
                    next: index.around(end).1.first().map(|block| &block.place),
                    pieces: received.split_off(&start).into_values().collect(),
                    epochs: &log.epochs,
                    log_id: log.id.as_deref(),
                };
                files.splice(&splice, &mut self.staging)?;
            }
        }
        self.read_changes()
    }

    /// Adds empty copies of logs that only another node's newer metadata assigns to this one. The
    /// broker accepts only valid names.
    fn add_absent_logs<'n>(
        &mut self,
        names: impl Iterator<Item = &'n String>,
    ) -> Result<(), ReadError> {
        let mut absent = names
            .filter(|name| !self.logs.contains_key(*name))
            .peekable();
        if absent.peek().is_some() {
            let mut store = self.store.clone();
            absent.for_each(|name| store.insert_dir(StorePath::new(name)));
            self.add_empty_copies(&store)?;
        }
        Ok(())
    }

    /// Adds each log of `store` that is not known yet, without any entry.
    fn add_empty_copies(&mut self, store: &Store) -> Result<(), ReadError> {
        for (name, copy) in self.salvager.log_copies(store, &self.options)? {
            self.logs.entry(name).or_insert_with(|| LogIndex::new(copy));
        }
        Ok(())
    }

    /// Stages those `edits` that change the files of the named logs.
    pub fn stage<'e>(
        &mut self,
        logs: &BTreeSet<String>,
        edits: impl Iterator<Item = &'e Edit>,
    ) -> Result<(), ReadError> {
        let folders = logs.iter().map(|name| Ok(self.files_of(name)?.folder()));
        let folders: BTreeSet<_> = folders.collect::<Result<_, ReadError>>()?;
        for edit in edits {
            if edit
                .path()
                .is_some_and(|path| folders.contains(&path.parent()))
            {
                self.staging.apply(edit.clone());
            }
        }
        self.read_changes()
    }

    /// Reads the changed files, which verifies the checksums and the offsets of what has arrived.
    fn read_changes(&mut self) -> Result<(), ReadError> {
        let changed = self.staging.take_touched();
        if !changed.is_empty() {
            self.store = self.staging.to_store();
            self.logs.extend(self.logs_after(&self.store, &changed)?);
            self.log_ends = None;
            self.revision = self.revision.saturating_add(1);
        }
        Ok(())
    }

    /// Reads those logs of `store` that have `changed` files or folders.
    fn logs_after(
        &self,
        store: &Store,
        changed: &BTreeSet<StorePath>,
    ) -> Result<BTreeMap<String, LogIndex>, ReadError> {
        let folders = changed
            .iter()
            .flat_map(|path| [path.clone(), path.parent()]);
        let folders: BTreeSet<_> = folders.collect();
        let mut logs = BTreeMap::new();
        for (name, copy) in self.salvager.log_copies(store, &self.options)? {
            if let Some(old) = self.logs.get(&name)
                && copy
                    .log_files()
                    .is_some_and(|files| folders.contains(&files.folder()))
            {
                logs.insert(name, old.updated(copy, |path| changed.contains(path))?);
            }
        }
        Ok(logs)
    }

    /// Returns the logs whose entries `edits` would change, with the number of messages gained.
    pub(crate) fn changed_by(&self, edits: &[Edit]) -> Result<BTreeMap<String, u64>, ReadError> {
        let paths: BTreeSet<_> = edits.iter().filter_map(Edit::path).cloned().collect();
        let mut changed = BTreeMap::new();
        if paths.is_empty() {
            return Ok(changed);
        }
        let messages = |runs: Vec<Run>| -> u64 {
            let intact = runs.iter().filter(|run| !run.is_filler);
            intact.map(|run| run.messages).sum()
        };
        for (name, new) in self.logs_after(&edit::apply(&self.store, edits)?, &paths)? {
            let [old, new] = [self.log(&name)?, &new].map(|index| index.runs(&Cuts::new()));
            if old != new {
                changed.insert(name, messages(new).saturating_sub(messages(old)));
            }
        }
        Ok(changed)
    }

    /// Returns the staged changes. Their bytes can be read without opening a file of the store.
    pub fn edits(&self) -> Result<StagedEdits, ReadError> {
        let mut staged = self.staging.edits();
        for slice in staged.bytes.values_mut() {
            *slice = self.spool.keep(slice)?;
        }
        Ok(staged)
    }
}

fn no_log(name: &str) -> ReadError {
    ReadError::of_file(name, "the node has no such log")
}

/// Returns a callback that counts bytes, and reports progress at intervals.
fn progress_reporter(of: u64, progress: &mut dyn FnMut(Progress)) -> impl FnMut(u64) {
    const STEP_BYTES: u64 = 8 << 20;
    let mut bytes = 0u64;
    move |more| {
        let previous_step = bytes / STEP_BYTES;
        bytes = bytes.saturating_add(more);
        if bytes / STEP_BYTES != previous_step {
            progress(Progress { bytes, of });
        }
    }
}
