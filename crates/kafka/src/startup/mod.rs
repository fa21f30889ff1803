//! Reproduces the broker's startup procedures, from the clean shutdown file to the last partition,
//! and a clean shutdown afterwards.
//!
//! | module | purpose |
//! |---|---|
//! | `metadata_log` | `KafkaMetadataLog`: the KRaft metadata log, which is opened first |
//! | `log_dir` | `LogManager`: the clean shutdown file, checkpoints, partition folders and `shutdown` |
//! | `disks` | `LogManager`: the state of each of several log directories |
//! | `load_log` | `LogLoader` (2.8: `Log`): opening and recovering a partition's segments |
//! | `leftovers` | `LogLoader`: files left by an interrupted deletion, compaction or split |
//! | `rebuild_producers` | `rebuildProducerState`: replaying batches into the producer state |
//! | `load_legacy` | loading a partition in 0.8 to 0.10 |
//! | `segment` | `LogSegment`: recovery, truncation and offset lookup |
//! | `batches` | `FileLogInputStream`: reading the batches of a file |
//! | `parallel_crc` | checksum verification on worker threads |
//! | `index` | `OffsetIndex`, `TimeIndex`, `TransactionIndex` |
//! | `producers` | `ProducerStateManager` |
//! | `epochs` | `LeaderEpochFileCache` |
//! | `partition_metadata` | `PartitionMetadataFile` |
//! | `axis` | the position of each segment on the store map |
//! | `server_log` | the lines that the broker logs during startup |
//! | `observations` | observations that the analysis needs afterwards |

pub(crate) mod axis;
pub(crate) mod batches;
pub(crate) mod disks;
pub(crate) mod epochs;
pub(crate) mod index;
pub(crate) mod leftovers;
pub(crate) mod load_legacy;
pub(crate) mod load_log;
pub(crate) mod log_dir;
pub(crate) mod metadata_log;
pub(crate) mod observations;
pub mod parallel_crc;
pub(crate) mod partition_metadata;
pub(crate) mod producers;
pub(crate) mod rebuild_producers;
pub(crate) mod segment;
pub(crate) mod server_log;

use super::format::checkpoint::TextFileError;
use super::options::Settings;
use super::release::{ReleaseBehavior, SupportedRelease};
use super::rules;
use axis::SegmentDiagramLayout;
use load_log::PartitionLog;
use observations::StartupObservations;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::text::is_utf16;
use storescope_bytes::store::overlay::{FileNo, Overlay};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::facts;
use storescope_model::replay::trace::{Change, TraceRecorder};
use storescope_model::result::outcome::EntryCounts;
use storescope_model::server_log::PendingLogLines;
use storescope_model::versions::release::ActiveRules;
use storescope_model::{Fact, Facts, Location, Progress, Rule};

/// The details of a simulated broker exception: the branch of the broker's code that threw
/// (`rule`), the file location, and the values for the error message (`facts`).
#[derive(Clone, Debug)]
pub(crate) struct ExceptionDetails {
    pub(crate) rule: &'static Rule,
    pub(crate) place: Option<Location>,
    pub(crate) facts: Facts,
}

impl ExceptionDetails {
    /// Returns the details of an exception that `rule` throws at `location`.
    fn new(rule: &'static Rule, location: Location, facts: Facts) -> Self {
        Self {
            rule,
            place: Some(location),
            facts,
        }
    }
}

/// An exception that the simulated broker throws, classified by how the broker handles it.
#[derive(Debug)]
pub(crate) enum BrokerException {
    /// `CorruptRecordException` or `InvalidRecordException`. Segment recovery truncates at it;
    /// anywhere else it fails startup.
    Corrupt(ExceptionDetails),
    /// An `InvalidOffsetException` from an index.
    InvalidOffset,
    /// A `LogSegmentOffsetOverflowException`, which makes the loader split the segment.
    Overflow { segment: i64, offset: i64 },
    /// An `IOException`, which takes the directory offline.
    Io(ExceptionDetails),
    /// A `KafkaStorageException`, thrown after the directory was marked offline.
    Storage(ExceptionDetails),
    /// Any other exception, which fails startup.
    Fatal(ExceptionDetails),
    /// An input file could not be read. This is storescope's error, not the broker's.
    Read(ReadError),
}

impl From<ReadError> for BrokerException {
    fn from(error: ReadError) -> Self {
        Self::Read(error)
    }
}

impl From<ExceptionDetails> for BrokerException {
    fn from(failure: ExceptionDetails) -> Self {
        Self::Fatal(failure)
    }
}

/// The result of a startup procedure that may throw a broker exception.
pub(crate) type StartupResult<T = ()> = Result<T, BrokerException>;

/// Turns an exception of the simulated broker into `None`. A failed read of the input remains an
/// error.
pub(crate) fn none_if_thrown<T>(result: StartupResult<T>) -> Result<Option<T>, ReadError> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(BrokerException::Read(error)) => Err(error),
        Err(_) => Ok(None),
    }
}

/// Returns the exception for a file whose name does not begin with an offset.
pub(crate) fn bad_file_name_exception(path: &StorePath) -> BrokerException {
    BrokerException::Fatal(ExceptionDetails {
        rule: &rules::FILE_NAME,
        place: Some(Location::whole(path, 0)),
        facts: facts! { path = path, name = Fact::path(path.name()) },
    })
}

/// Returns what an editor has probably done to a malformed checkpoint: its `encoding`, or the
/// number of a `blank` line.
pub(crate) fn editing_mistake(bytes: &[u8]) -> Facts {
    if is_utf16(bytes) {
        return facts! { encoding = Fact::word("UTF-16") };
    }
    let mut lines = (1usize..).zip(bytes.split_inclusive(|byte| *byte == b'\n'));
    let blank = lines.find(|(_, line)| line.trim_ascii().is_empty());
    blank.map_or_else(Facts::new, |(number, _)| facts! { blank = number })
}

/// Returns the arguments for the error message about a malformed text file.
pub(crate) fn malformed_file_message_args(path: &StorePath, bad: &TextFileError) -> Facts {
    let (why, at) = match bad {
        TextFileError::Encoding => ("no UTF-8", 0),
        TextFileError::Line(line) | TextFileError::Number(line) => ("malformed", *line),
        TextFileError::Version { .. } => ("version", 1),
        TextFileError::Count { .. } => ("count", 2),
    };
    let mut facts = facts! { path = path, why = why, line = at };
    if let TextFileError::Count {
        says: stated,
        found,
    } = bad
    {
        facts.insert("says".into(), i64::from(*stated).into());
        facts.insert("found".into(), (*found).into());
    }
    facts
}

/// The state of one simulated startup: the broker's memory, its writes, and the steps recorded so
/// far.
pub(crate) struct StartupContext<'s> {
    pub(crate) store: &'s Store,
    pub(crate) settings: &'s Settings,
    pub(crate) policy: ReleaseBehavior,
    pub(crate) rules: ActiveRules<'s>,
    pub(crate) disk: Overlay,
    pub(crate) recorder: TraceRecorder,
    server_log: PendingLogLines<SupportedRelease>,
    /// True while the metadata log is being opened. No `server.log` lines are recorded during that
    /// time.
    mutes_server_log: bool,
    /// True in a trial, whose log is searched only for warnings and errors.
    pub(crate) omits_info_lines: bool,
    pub(crate) diagram: SegmentDiagramLayout,
    pub(crate) progress: &'s mut dyn FnMut(Progress),
    pub(crate) read: Progress,
    pub(crate) logs: Vec<PartitionLog>,
    /// The KRaft metadata log, which is not served to consumers.
    pub(crate) metadata_log: Option<PartitionLog>,
    pub(crate) counts: EntryCounts,
    /// The files that the broker's scheduler writes after loading, with their contents.
    pub(crate) scheduled_writes: Vec<(StorePath, Vec<u8>)>,
    /// The directories that were marked offline. `None` stands for the entire store.
    marked_offline: BTreeSet<Option<StorePath>>,
    /// The first failure that took the directory offline.
    pub(crate) offline: Option<ExceptionDetails>,
    pub(crate) observations: StartupObservations,
}

impl<'s> StartupContext<'s> {
    /// Creates the state of a broker that has not loaded anything yet.
    pub(crate) fn new(
        store: &'s Store,
        settings: &'s Settings,
        policy: ReleaseBehavior,
        rules: ActiveRules<'s>,
        progress: &'s mut dyn FnMut(Progress),
    ) -> Self {
        let diagram = SegmentDiagramLayout::new(store);
        let disk = Overlay::over(store);
        Self {
            read: Progress {
                bytes: 0,
                of: diagram.bytes(),
            },
            diagram,
            ..Self::without_diagram(store, disk, settings, policy, rules, progress)
        }
    }

    /// Creates the state of a broker that works on `disk`, and whose steps are not drawn.
    pub(crate) fn without_diagram(
        store: &'s Store,
        disk: Overlay,
        settings: &'s Settings,
        policy: ReleaseBehavior,
        rules: ActiveRules<'s>,
        progress: &'s mut dyn FnMut(Progress),
    ) -> Self {
        Self {
            store,
            settings,
            policy,
            rules,
            disk,
            recorder: TraceRecorder::default(),
            server_log: PendingLogLines::default(),
            mutes_server_log: false,
            omits_info_lines: false,
            read: Progress { bytes: 0, of: 0 },
            diagram: SegmentDiagramLayout::default(),
            progress,
            logs: Vec::new(),
            metadata_log: None,
            counts: EntryCounts::default(),
            scheduled_writes: Vec::new(),
            marked_offline: BTreeSet::new(),
            offline: None,
            observations: StartupObservations::default(),
        }
    }

    /// Returns every loaded log, including the metadata log, by folder.
    pub(crate) fn loaded_logs(&self) -> BTreeMap<&StorePath, &PartitionLog> {
        let all = self.logs.iter().chain(&self.metadata_log);
        all.map(|log| (&log.dir, log)).collect()
    }

    /// Returns true if the simulated broker takes the recovery branch `rule`: `condition` holds and
    /// the branch is enabled.
    pub(crate) fn rule_applies(&self, rule: &'static Rule, condition: bool) -> bool {
        condition && self.is_rule_enabled(rule)
    }

    /// Returns true if the recovery branch `rule` is enabled: the simulated release has the branch,
    /// and the caller has not disabled it.
    pub(crate) fn is_rule_enabled(&self, rule: &'static Rule) -> bool {
        self.rules.has(rule)
    }

    /// Records a recovery step, together with the lines that the broker logs for it.
    pub(crate) fn record_step(
        &mut self,
        rule: &'static Rule,
        place: Option<Location>,
        facts: Facts,
        changes: Vec<Change>,
    ) {
        self.log_rule_lines(rule, &facts);
        let printed = self.server_log.take();
        self.recorder
            .step_with_log(rule, place, facts, changes, Vec::new(), printed);
    }

    /// Records a recovery step at `location` that does not change the store map.
    fn record_step_at(&mut self, rule: &'static Rule, location: Location, facts: Facts) {
        self.record_step(rule, Some(location), facts, Vec::new());
    }

    /// Records a recovery step whose only fact is the path of a file or folder.
    fn record_file_step(&mut self, rule: &'static Rule, path: &StorePath) {
        self.record_step_at(rule, Location::whole(path, 0), facts! { path = path });
    }

    /// Records an exception as a recovery step.
    pub(crate) fn record_failure(&mut self, failure: ExceptionDetails) {
        self.record_step(failure.rule, failure.place, failure.facts, Vec::new());
    }

    /// Renames a file on the simulated disk.
    pub(crate) fn rename_file(&mut self, file: FileNo, to: StorePath) {
        self.disk.rename(file, to);
    }

    /// Replaces a small file as the broker does, by writing `<path>.tmp` and renaming it. Any
    /// existing `<path>.tmp` therefore disappears.
    pub(crate) fn replace_file(&mut self, path: &StorePath, bytes: &[u8]) -> StartupResult {
        let temporary = StorePath::new(&format!("{path}.tmp"));
        if let Some(left) = self.disk.find(&temporary) {
            self.disk.delete(left);
        }
        self.disk.replace(path, bytes)?;
        Ok(())
    }

    /// Reads a text file. In releases that tolerate invalid UTF-8, invalid bytes become replacement
    /// characters.
    pub(crate) fn read_text(&self, file: FileNo) -> StartupResult<Vec<u8>> {
        let bytes = batches::read_small_file(self.disk.reader(file))
            .map_err(|error| error.in_file(self.disk.path(file).as_str()))?;
        Ok(match self.policy.tolerates_invalid_utf8 {
            true => String::from_utf8_lossy(&bytes).into_owned().into_bytes(),
            false => bytes,
        })
    }

    /// Reports that `bytes` more bytes have been read.
    pub(crate) fn report_bytes_read(&mut self, bytes: u64) {
        self.read.advance(bytes);
        (self.progress)(self.read);
    }
}

/// Returns an exception that fails startup, at a position in a file.
pub(crate) fn fatal_exception_at(path: &StorePath, at: u64, why: &'static str) -> BrokerException {
    BrokerException::Fatal(ExceptionDetails {
        rule: &rules::LOAD_THROWS,
        place: Some(Location::before(path, at, 0)),
        facts: facts! { path = path, at = at, why = why },
    })
}
