//! The [`Broker`] trait, which every supported broker implements, and the types of its arguments and results.
//!
//! Views, reports and programs never branch on the kind of broker. Whatever they need to know about it is in the outcome: see
//! [`crate::recovery::result::outcome::BrokerUsed`] and the rules that the steps cite.

pub mod advisor;
mod compat;
mod config;
mod errors;
mod file_use;
pub mod identity;
mod options;
mod recovered;
pub mod repaired_copy;
pub mod salvage;
mod user;

pub use config::BrokerConf;
pub use errors::{BadRequest, BadSetting};
pub use file_use::{RequiredAccessLookup, RequiredFileAccess};
pub use options::RecoveryOptions;
pub use recovered::{BrowseContext, LogRecordSpan, RecordKind, RecoveryResult};
pub use user::BrokerUnixUser;

use crate::contents::consumer_offsets::ConsumerOffsets;
use crate::contents::filter::Filter;
use crate::contents::rows::{
    EntryRow, FetchRequest, FetchResponse, KeyQuery, KeyQueryResult, LogScanProgress,
    MessageDetails, MessageRow, PullRequest, PullResponse, QueueOrIndexEntryList, ScanPosition,
};
use crate::decode::FieldTree;
use crate::recovery::edit::Edit;
use crate::recovery::lab_action::{SimulatedMessageSpec, UnflushedRange, WriteStage};
use crate::recovery::replay::map::LaneKind;
use crate::recovery::replay::sub_steps::{SubStepRange, SubStepRecorder, SubSteps};
use crate::recovery::replay::trace::StoreSnapshotPoint;
use crate::recovery::result::check_report::CheckReport;
use crate::recovery::result::losses::Loss;
use crate::recovery::result::outcome::{BrokerInfo, Outcome};
use crate::recovery::result::plan::Repair;
use crate::recovery::result::preview::StartupPreview;
use crate::recovery::retention::RetentionForecast;
use crate::recovery::server_log::{PastEventLogPattern, RecoveryLogMarkers};
use crate::recovery::versions::matrix;
use crate::recovery::versions::release::ReleaseGroups;
use crate::recovery::{Finding, Location, Progress};
use crate::store::{ReadAt, ReadError, Store, StorePath};
use std::collections::BTreeSet;

/// The interface to one kind of broker, such as RocketMQ or Kafka.
///
/// Five methods are required: `family`, `recognises`, `recover`, `check` and `search`. The default of an analysis method returns an error
/// for which [`ReadError::is_unsupported`] is true, because an empty result would be read as "nothing is lost". The default of an optional
/// feature, such as a preview or a repair, returns an empty result.
pub trait Broker: Sync {
    // Detect: find a store in the input files.

    /// Returns the static description of this broker.
    fn family(&self) -> &'static BrokerInfo;

    /// Returns true if `folder` of the input files is a store of this broker.
    fn recognises(&self, input: &Store, folder: &StorePath) -> bool;

    /// Returns the main folder if all `folders` are parts of a single store, or `None` if they are separate stores.
    fn whole<'f>(&self, _input: &Store, _folders: &'f [StorePath]) -> Option<&'f StorePath> {
        None
    }

    /// Joins all `folders` into one store, with a finding that reports the join. Returns `None` if [`Self::open`] on `main` already
    /// includes the other folders.
    fn join(
        &self,
        _input: &Store,
        _main: &StorePath,
        _folders: &[StorePath],
    ) -> Option<(Store, Finding)> {
        None
    }

    /// Returns the store in `folder`, including files outside the folder that belong to it, and any findings from opening it.
    fn open(
        &self,
        input: &Store,
        folder: &StorePath,
        _options: &RecoveryOptions,
    ) -> (Store, Vec<Finding>) {
        (input.rooted_at(folder), Vec::new())
    }

    /// Returns the names of the broker settings that change which files [`Broker::open`] includes in the store, or under which paths.
    fn opened_by(&self) -> &'static [&'static str] {
        &[]
    }

    /// Returns true if startup reads this path of the store, or anything below it.
    fn is_read(&self, _path: &StorePath) -> bool {
        true
    }

    /// Returns how the broker uses each file of the store, and each folder that contains one.
    fn file_uses<'s>(
        &self,
        _store: &'s Store,
        _options: &RecoveryOptions,
    ) -> RequiredAccessLookup<'s> {
        Box::new(|_| RequiredFileAccess::Unused)
    }

    /// Arranges loose files into the layout of a store. It is called if no input folder is recognised as a store.
    fn gather(&self, _input: &Store) -> Option<(Store, Vec<Finding>)> {
        None
    }

    /// Finds the broker's configuration file among the input files.
    fn find_conf(&self, _input: &Store) -> Option<BrokerConf> {
        None
    }

    /// Returns what a directory shows about the broker that it belongs to, or `None` if it shows nothing. Only the directory's top two
    /// levels are listed.
    fn directory_evidence(&self, _directory: &Store) -> Option<identity::DirectoryEvidence> {
        None
    }

    /// Compares all settings of a file with the store at `folder` of the input.
    fn settings_evidence(
        &self,
        _settings: &std::collections::BTreeMap<String, String>,
        _input: &Store,
        _folder: &StorePath,
    ) -> identity::SettingsEvidence {
        identity::SettingsEvidence::default()
    }

    /// Parses a configuration file. Returns `None` if it is not one of this broker's, or cannot be read.
    fn read_conf(&self, _file: StorePath, _bytes: &dyn ReadAt) -> Option<BrokerConf> {
        None
    }

    /// Returns the paths of the files and folders that every store of this broker should have, but that are missing from `store`.
    fn missing(&self, _store: &Store) -> Vec<StorePath> {
        Vec::new()
    }

    /// Returns the file name of the broker's server log, such as `server.log`.
    fn own_log(&self) -> &'static str {
        ""
    }

    /// Returns the meaning of the broker's log lines, or `None` if its logs cannot be explained.
    fn log_catalog(&self) -> Option<crate::recovery::server_log::LogCatalog> {
        None
    }

    /// Returns the lines of the server log that show how far a recovery got.
    fn recovery_log_markers(&self) -> Option<&'static RecoveryLogMarkers> {
        None
    }

    /// Returns true if the store is empty, and the settings show that it is this broker's.
    fn recognises_empty_store(&self, _store: &Store, _options: &RecoveryOptions) -> bool {
        false
    }

    /// Returns the patterns of server log lines that report an earlier truncation or deletion.
    fn memories(&self) -> &'static [PastEventLogPattern] {
        &[]
    }

    // Recover: simulate a startup.

    /// Simulates the broker's startup on `store`. With `with_state`, the outcome also includes the broker's state after each stage.
    fn recover(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        with_state: bool,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<RecoveryResult, BadRequest>;

    /// Returns a preview of the startup: the steps that come before the log is scanned.
    fn foresee(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
    ) -> Result<StartupPreview, BadRequest> {
        Ok(StartupPreview::default())
    }

    /// Returns an early preview of the startup from file names and sizes. Only the store's top-level files can be read yet; all others
    /// appear empty.
    fn glance(
        &self,
        _listed: &Store,
        _options: &RecoveryOptions,
    ) -> Result<StartupPreview, BadRequest> {
        Ok(StartupPreview::default())
    }

    /// Repeats the simulated startup to record its progress message by message within `range` of the log, for playback. About `limit`
    /// positions are recorded.
    fn moments(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        range: SubStepRange,
        limit: u32,
        _progress: &mut dyn FnMut(Progress),
    ) -> Result<SubSteps, BadRequest> {
        Ok(SubStepRecorder::new(range, limit).finish())
    }

    /// Returns every published release, with how the simulation was tested against it.
    fn matrix(&self) -> Vec<matrix::TestedRelease> {
        Vec::new()
    }

    /// Returns the releases that can start this store, grouped by recovery behaviour. The result is empty if the files cannot be read.
    fn courses(&self, _store: &Store) -> ReleaseGroups {
        ReleaseGroups::default()
    }

    // Analyse: work out the damage, and the effect of a startup on applications.

    /// Reads the entire store and reports all damage, including damage that startup does not look for. `outcome` is the result of a
    /// simulated startup, and is used to flag the findings that affect that startup.
    fn check(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        outcome: &Outcome,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<CheckReport, BadRequest>;

    /// Passes to `visit` every message that consumers will no longer receive as it was stored.
    ///
    /// `original` is the unmodified store, and `started` is the simulated startup on that store or on an edited copy. Returns the number of
    /// locations at which a consumer's decoder fails or resumes at the wrong byte. At such a location the consumer skips the rest of what
    /// it pulled.
    fn losses(
        &self,
        _original: &Store,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
        _visit: &mut dyn FnMut(Loss),
        _progress: &mut dyn FnMut(Progress),
    ) -> Result<u64, ReadError> {
        Err(ReadError::unsupported(
            self.family().name,
            "the loss analysis",
        ))
    }

    /// Predicts what retention deletes in the first hour after a startup at the given time, in Unix milliseconds.
    fn clean_up(
        &self,
        _original: &Store,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
        _at: i64,
    ) -> Result<RetentionForecast, ReadError> {
        Err(ReadError::unsupported(
            self.family().name,
            "the simulation of retention",
        ))
    }

    /// Works out where each consumer group resumes after startup. `original` is the unmodified store, and `started` is the result of
    /// simulating a startup on that store.
    fn positions(
        &self,
        _original: &Store,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
    ) -> Result<ConsumerOffsets, ReadError> {
        Err(ReadError::unsupported(
            self.family().name,
            "the analysis of consumer offsets",
        ))
    }

    /// Parses the broker's consumer offset file without a store. Returns `None` if `text` is not such a file.
    fn read_positions(&self, _file: &StorePath, _text: &str) -> Option<ConsumerOffsets> {
        None
    }

    /// Counts the messages that consumers receive a second time after a startup on an edited copy of the store. Returns `None` if the
    /// consumer offsets are unknown.
    fn delivered_twice(
        &self,
        _original: &Store,
        _edited: &Store,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
    ) -> Result<Option<u64>, ReadError> {
        Ok(None)
    }

    /// Returns the object that predicts a startup's effects on applications, or `None` if that is not implemented for this broker.
    fn advisor(&self) -> Option<&dyn advisor::StartupImpactAnalyzer> {
        None
    }

    /// Returns the object that exports messages and compares replicas, or `None` if that is not implemented for this broker.
    fn salvager(&self) -> Option<&dyn salvage::Salvager> {
        None
    }

    // Repair: propose edits to make before a startup.

    /// Returns the next repair that the broker needs before it can serve clients, usually for the file that stopped the startup. Returns
    /// `None` if no repair is needed, or none is known to help.
    fn needed(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _outcome: &Outcome,
    ) -> Option<Repair> {
        None
    }

    /// Returns the repairs that may save messages, least invasive first. They can be combined freely. `damaged` lists the lost messages
    /// whose own bytes are damaged.
    fn remedies(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _damaged: &[Loss],
    ) -> Result<Vec<Repair>, ReadError> {
        Ok(Vec::new())
    }

    /// Returns the edits that may reduce how much of the log a startup reads.
    fn shortcuts(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
    ) -> Result<Vec<Repair>, ReadError> {
        Ok(Vec::new())
    }

    /// Returns the files to restore from a replica or a backup: those that contain the `damaged` messages.
    fn to_put_back(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _damaged: &[Loss],
    ) -> BTreeSet<StorePath> {
        BTreeSet::new()
    }

    // Fault injection: simulate writes and faults on a copy of a store.

    /// Returns the edits that make the store empty. A preallocated first file keeps its size.
    fn emptied(&self, _store: &Store) -> Vec<Edit> {
        Vec::new()
    }

    /// Simulates a broker that appends messages after `started` and then shuts down or crashes, and returns the store that it leaves.
    /// Returns `None` if it cannot store the messages.
    fn live(
        &self,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
        _message: &SimulatedMessageSpec,
        _until: WriteStage,
    ) -> Result<Option<Store>, BadRequest> {
        Ok(None)
    }

    /// Returns the unflushed byte ranges, which a power failure may lose. They cover everything written from the log record at `place`
    /// onwards, except the data that the store records as flushed.
    fn unforced(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _place: &Location,
    ) -> Result<Vec<UnflushedRange>, ReadError> {
        Err(ReadError::unsupported(
            self.family().name,
            "the simulation of power failures",
        ))
    }

    // Browse: read the contents of a store.

    /// Passes each readable message or batch to `visit`, as its log name, offset and bytes. After an error, the listing is incomplete.
    fn log_entries(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _visit: &mut dyn FnMut(&str, i64, &[u8]),
    ) -> Result<(), ReadError> {
        Err(ReadError::unsupported(
            self.family().name,
            "listing the log",
        ))
    }

    /// Passes each readable message or batch to `line`, as a JSON object in the format of the real broker's dump.
    fn dump(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _line: &mut dyn FnMut(serde_json::Value),
    ) -> Result<(), ReadError> {
        Err(ReadError::unsupported(
            self.family().name,
            "dumping the log",
        ))
    }

    /// Scans the log from `from`, and calls `hit` for each message that matches `filter`. `hit` also gets the message's position and the
    /// number of log bytes before it. The scan stops after about `budget` bytes, or when `hit` returns false.
    fn search(
        &self,
        contents: BrowseContext<'_>,
        filter: &Filter,
        from: ScanPosition,
        budget: u64,
        hit: &mut dyn FnMut(ScanPosition, u64, &MessageRow) -> bool,
    ) -> Result<LogScanProgress, ReadError>;

    /// Returns the message or record at `place`, with its properties and payload.
    fn open_message(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        place: &Location,
    ) -> Result<MessageDetails, ReadError> {
        Ok(MessageDetails {
            fields: self.fields(store, options, place)?,
            ..MessageDetails::default()
        })
    }

    /// Decodes the fields of the structure at `place`. The tree is empty if no structure is known there.
    fn fields(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        place: &Location,
    ) -> Result<FieldTree, ReadError> {
        Ok(FieldTree::new("", place.offset))
    }

    /// Returns the log records within `bytes` bytes on either side of the log offset `around`.
    fn records(
        &self,
        _store: &Store,
        _outcome: &Outcome,
        _around: i64,
        _bytes: u64,
    ) -> Result<Vec<LogRecordSpan>, ReadError> {
        Err(ReadError::unsupported(
            self.family().name,
            "listing log records",
        ))
    }

    /// Describes a consume queue, an index file or the indexes of a partition as a list of entries.
    fn list(
        &self,
        _contents: BrowseContext<'_>,
        kind: LaneKind,
        name: &str,
        image: StoreSnapshotPoint,
    ) -> Result<QueueOrIndexEntryList, ReadError> {
        Ok(QueueOrIndexEntryList {
            kind,
            name: name.to_owned(),
            image,
            columns: Vec::new(),
            pieces: Vec::new(),
        })
    }

    /// Returns the name of the queue or index (as `kind` selects) that `file` belongs to.
    fn list_of(&self, _store: &Store, _kind: LaneKind, _file: &StorePath) -> Option<String> {
        None
    }

    /// Checks each queue or index entry of `list` against the message or batch that it points to. Passes each checked entry to `visit`,
    /// until `visit` returns false.
    fn each_entry(
        &self,
        _contents: BrowseContext<'_>,
        _list: &QueueOrIndexEntryList,
        _visit: &mut dyn FnMut(u64, EntryRow) -> bool,
    ) -> Result<(), ReadError> {
        Err(ReadError::unsupported(
            self.family().name,
            "listing entries",
        ))
    }

    /// Returns all entries of `list`, each checked against its message or batch.
    fn entries(
        &self,
        contents: BrowseContext<'_>,
        list: &QueueOrIndexEntryList,
    ) -> Result<Vec<EntryRow>, ReadError> {
        let mut rows = Vec::new();
        self.each_entry(contents, list, &mut |_, row| {
            rows.push(row);
            true
        })?;
        Ok(rows)
    }

    /// Returns the row number of the first invalid entry of `list`.
    fn first_wrong(
        &self,
        contents: BrowseContext<'_>,
        list: &QueueOrIndexEntryList,
    ) -> Result<Option<u64>, ReadError> {
        let mut found = None;
        self.each_entry(contents, list, &mut |row, entry| {
            if entry.wrong.is_some() {
                found = Some(row);
            }
            found.is_none()
        })?;
        Ok(found)
    }

    /// Simulates a query by key in the broker's index.
    fn look_up(
        &self,
        _contents: BrowseContext<'_>,
        _key: &KeyQuery,
        _image: StoreSnapshotPoint,
    ) -> Result<KeyQueryResult, ReadError> {
        Err(ReadError::unsupported(
            self.family().name,
            "querying by key",
        ))
    }

    /// Simulates a consumer's pull from a consume queue.
    fn pull(
        &self,
        _contents: BrowseContext<'_>,
        _pull: &PullRequest,
        _image: StoreSnapshotPoint,
    ) -> Result<PullResponse, ReadError> {
        Err(ReadError::unsupported(
            self.family().name,
            "pulling from a queue",
        ))
    }

    /// Simulates a consumer's fetch from a partition, starting at an offset or a timestamp.
    fn fetch(
        &self,
        _contents: BrowseContext<'_>,
        _fetch: &FetchRequest,
        _image: StoreSnapshotPoint,
    ) -> Result<FetchResponse, ReadError> {
        Err(ReadError::unsupported(
            self.family().name,
            "fetching from a partition",
        ))
    }
}

#[doc(hidden)]
pub use compat::root::*;
