//! The broker's own procedures, from the clean-shutdown flag to the last partition, and a clean stop after it.
//!
//! | file | tells |
//! |---|---|
//! | [`metadata_log`] | `KafkaMetadataLog`: KRaft's own log, before all others |
//! | [`log_dir`] | `LogManager`: flag, checkpoints, partitions; `shutdown` |
//! | [`load_log`] | `LogLoader` (2.8: `Log`): segments, the walk |
//! | [`leftovers`] | the same, of what an interrupted clean-up leaves |
//! | [`rebuild_producers`] | the same, of producers |
//! | [`load_old`] | the same of 0.8 to 0.10 |
//! | [`segment`] | `LogSegment`: check, cut, look-up |
//! | [`batches`] | `FileLogInputStream`: batches of a file, one after the other |
//! | [`ahead`] | their checksums, by other threads |
//! | [`index`] | `OffsetIndex`, `TimeIndex`, `TransactionIndex` |
//! | [`producers`] | `ProducerStateManager` |
//! | [`epochs`] | `LeaderEpochFileCache` |
//! | [`partition_metadata`] | `PartitionMetadataFile` |
//! | [`axis`] | where a segment lies on the map |
//! | [`server_log`] | what the broker itself writes about it all |
//! | [`seen`] | what is noted on the way |

pub(crate) mod ahead;
pub(crate) mod axis;
pub(crate) mod batches;
pub(crate) mod epochs;
pub(crate) mod index;
pub(crate) mod leftovers;
pub(crate) mod load_log;
pub(crate) mod load_old;
pub(crate) mod log_dir;
pub(crate) mod metadata_log;
pub(crate) mod partition_metadata;
pub(crate) mod producers;
pub(crate) mod rebuild_producers;
pub(crate) mod seen;
pub(crate) mod segment;
pub(crate) mod server_log;

use super::format::checkpoint::BadText;
use super::options::Options;
use super::release::{Known, Policy};
use super::rules;
use crate::facts;
use crate::recovery::outcome::Counts;
use crate::recovery::own_log::Waiting;
use crate::recovery::release::InForce;
use crate::recovery::trace::{Change, Recorder};
use crate::recovery::{Fact, Facts, Place, Progress, Rule};
use crate::store::overlay::{FileNo, Overlay};
use crate::store::{ReadError, Store, StorePath};
use axis::Axis;
use load_log::Log;
use seen::Seen;
use std::collections::BTreeMap;

/// An exception of the broker, as what it means to a reader.
#[derive(Clone, Debug)]
pub(crate) struct Failure {
    pub(crate) rule: &'static Rule,
    pub(crate) place: Option<Place>,
    pub(crate) facts: Facts,
}

/// What a procedure of the broker throws.
#[derive(Debug)]
pub(crate) enum Thrown {
    /// `CorruptRecordException`, `InvalidRecordException`: the walk takes it for damage; elsewhere it ends the start.
    Corrupt(Failure),
    /// `InvalidOffsetException` of an index.
    InvalidOffset,
    /// `LogSegmentOffsetOverflowException`
    Overflow { segment: i64, offset: i64 },
    /// `IOException`: the directory is lost.
    Io(Failure),
    /// `KafkaStorageException`, thrown where the directory was marked failed.
    Marked(Failure),
    /// Any other.
    Fails(Failure),
    /// None of the broker's: the host gave no bytes.
    Read(ReadError),
}

impl From<ReadError> for Thrown {
    fn from(error: ReadError) -> Self {
        Self::Read(error)
    }
}

impl From<Failure> for Thrown {
    fn from(failure: Failure) -> Self {
        Self::Fails(failure)
    }
}

pub(crate) type Run<T = ()> = Result<T, Thrown>;

/// A file whose name begins with no number.
pub(crate) fn bad_name(path: &StorePath) -> Thrown {
    Thrown::Fails(Failure {
        rule: &rules::FILE_NAME,
        place: Some(Place::whole(path, 0)),
        facts: facts! { path = path, name = Fact::path(path.name()) },
    })
}

pub(crate) fn bad_text_facts(path: &StorePath, bad: &BadText) -> Facts {
    let (why, at) = match bad {
        BadText::Encoding => ("no UTF-8", 0),
        BadText::Line(line) | BadText::Number(line) => ("malformed", *line),
        BadText::Version { .. } => ("version", 1),
        BadText::Count { .. } => ("count", 2),
        BadText::Ends => ("cut off", 0),
    };
    let mut facts = facts! { path = path, why = why, line = at };
    if let BadText::Count { says, found } = bad {
        facts.insert("says".into(), i64::from(*says).into());
        facts.insert("found".into(), (*found).into());
    }
    facts
}

/// One start of a broker: what it has in memory, what it wrote, and the steps so far.
pub(crate) struct Starting<'s> {
    pub(crate) store: &'s Store,
    pub(crate) options: &'s Options,
    pub(crate) policy: Policy,
    pub(crate) rules: InForce<'s>,
    pub(crate) disk: Overlay,
    pub(crate) recorder: Recorder,
    server_log: Waiting<Known>,
    /// What it writes there before the partitions are loaded is not told.
    is_silent: bool,
    pub(crate) map: Axis,
    pub(crate) progress: &'s mut dyn FnMut(Progress),
    pub(crate) read: Progress,
    pub(crate) logs: Vec<Log>,
    /// KRaft's own, which no consumer is served from.
    pub(crate) metadata_log: Option<Log>,
    pub(crate) counts: Counts,
    /// Files that the broker's scheduler writes once loading is over.
    pub(crate) scheduled: Vec<(StorePath, Vec<u8>)>,
    /// `LogDirFailureChannel`: the directory was marked failed.
    pub(crate) marked_offline: bool,
    /// Why.
    pub(crate) offline: Option<Failure>,
    pub(crate) seen: Seen,
}

impl<'s> Starting<'s> {
    pub(crate) fn new(
        store: &'s Store,
        options: &'s Options,
        policy: Policy,
        rules: InForce<'s>,
        progress: &'s mut dyn FnMut(Progress),
    ) -> Self {
        let map = Axis::of(store);
        Self {
            store,
            options,
            policy,
            rules,
            disk: Overlay::over(store),
            recorder: Recorder::default(),
            server_log: Waiting::default(),
            is_silent: false,
            read: Progress {
                bytes: 0,
                of: map.bytes(),
            },
            map,
            progress,
            logs: Vec::new(),
            metadata_log: None,
            counts: Counts::default(),
            scheduled: Vec::new(),
            marked_offline: false,
            offline: None,
            seen: Seen::default(),
        }
    }

    /// Every log that was loaded, by its folder.
    pub(crate) fn loaded(&self) -> BTreeMap<&StorePath, &Log> {
        let all = self.logs.iter().chain(&self.metadata_log);
        all.map(|log| (&log.dir, log)).collect()
    }

    /// Whether a condition holds *and* its row is in the table.
    pub(crate) fn holds(&self, rule: &'static Rule, condition: bool) -> bool {
        condition && self.has(rule)
    }

    pub(crate) fn has(&self, rule: &'static Rule) -> bool {
        self.rules.has(rule)
    }

    pub(crate) fn step(
        &mut self,
        rule: &'static Rule,
        place: Option<Place>,
        facts: Facts,
        changes: Vec<Change>,
    ) {
        self.print_step(rule, &facts);
        let printed = self.server_log.take();
        self.recorder
            .run(rule, place, facts, changes, Vec::new(), printed);
    }

    /// A step that says what was thrown.
    pub(crate) fn note(&mut self, failure: Failure) {
        self.step(failure.rule, failure.place, failure.facts, Vec::new());
    }

    pub(crate) fn rename(&mut self, file: FileNo, to: StorePath) {
        self.disk.rename(file, to);
    }

    /// Writes a small file anew, through a temporary one that takes its place.
    pub(crate) fn replace(&mut self, path: &StorePath, bytes: &[u8]) -> Run {
        let temporary = StorePath::new(&format!("{path}.tmp"));
        if let Some(left) = self.disk.find(&temporary) {
            self.disk.delete(left);
        }
        self.disk.replace(path, bytes)?;
        Ok(())
    }

    /// The bytes of a text file.
    pub(crate) fn text_of(&self, file: FileNo) -> Run<Vec<u8>> {
        let bytes = batches::small_file(self.disk.reader(file))
            .map_err(|error| error.in_file(self.disk.path(file).as_str()))?;
        Ok(match self.policy.reads_any_text {
            true => String::from_utf8_lossy(&bytes).into_owned().into_bytes(),
            false => bytes,
        })
    }

    pub(crate) fn progress(&mut self, bytes: u64) {
        self.read.bytes = self.read.bytes.saturating_add(bytes).min(self.read.of);
        (self.progress)(self.read);
    }
}

/// An exception that ends the start, at a place of a file.
pub(crate) fn failure(path: &StorePath, at: u64, why: &'static str) -> Thrown {
    Thrown::Fails(Failure {
        rule: &rules::LOAD_THROWS,
        place: Some(Place::before(path, at, 0)),
        facts: facts! { path = path, at = at, why = why },
    })
}
