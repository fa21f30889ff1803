//! All that a view, a report or the command line may read of a recovery. Serialised, it is the contract's JSON object.

use super::advice::Advice;
pub use super::amount::{Amount, Moved};
use super::clean_up::{CleanUp, Goes};
use super::fact::{Fact, Facts};
use super::finding::{Finding, Severity};
use super::losses::LossCount;
use super::map::StoreMap;
use super::partition::PartitionFate;
use super::release::{Known, Release};
use super::rule::Cited;
use super::trace::{Mark, RuleId, Step, Trace};
use crate::store::overlay::Overlay;
use crate::store::{ReadError, StorePath};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Raised when a change breaks a reader.
pub const SCHEMA: &str = "storescope/1";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Outcome {
    pub schema: String,
    /// This program's version.
    pub tool: String,
    pub broker: BrokerUsed,
    pub options: OptionsUsed,
    pub end: End,
    /// Before and after, by the broker's name.
    pub marks: BTreeMap<Mark, Moved>,
    pub ledger: Ledger,
    pub counts: Counts,
    /// Copies of an outcome share them: a start may make a million.
    pub files: Arc<Vec<FileFate>>,
    /// Each log of a broker that keeps many, the worst first; empty for one that keeps a single log.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub partitions: Vec<PartitionFate>,
    pub findings: Vec<Finding>,
    pub map: StoreMap,
    /// By far the largest part: copies of an outcome share it.
    pub trace: Arc<Trace>,
    /// Those that the steps cite.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub rules: BTreeMap<RuleId, Cited>,
    /// Which files a start would have to find missing to make the check that this one was spared: each a set of its own, the smallest
    /// first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub spared: Vec<Vec<StorePath>>,
    /// Where the release is only narrowed: the others that the files allow, and what is otherwise under them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub candidates: Vec<Candidate>,
    /// With `--state`: the broker's state after each stage, under the names of the real brokers' dumps.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<StateTree>,
    /// What to do. `None` until the store has been assessed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub advice: Option<Advice>,
    /// How many messages are lost; none where nobody has counted, or where nothing started. Last, since a page counts them when it
    /// has the rest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub losses: Option<LossCount>,
}

impl Outcome {
    /// A start that came to its end and did nothing: what a broker knows better takes the place of a part.
    pub fn of(broker: BrokerUsed) -> Self {
        Self {
            schema: SCHEMA.to_owned(),
            tool: env!("STORESCOPE_VERSION").to_owned(),
            broker,
            options: OptionsUsed::default(),
            end: End::started(),
            marks: BTreeMap::new(),
            ledger: Ledger::default(),
            counts: Counts::default(),
            losses: None,
            files: Arc::default(),
            partitions: Vec::new(),
            findings: Vec::new(),
            map: StoreMap::default(),
            trace: Arc::default(),
            rules: BTreeMap::new(),
            spared: Vec::new(),
            candidates: Vec::new(),
            state: None,
            advice: None,
        }
    }

    /// The contract's JSON object, on one line.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    /// What becomes of it soon after a start at that moment.
    pub fn take_clean_up(&mut self, at: i64, clean_up: CleanUp) {
        self.options.at = Some(at);
        for file in self.files_mut() {
            file.goes = clean_up.files.get(&file.path).copied();
        }
        self.findings.extend(clean_up.findings);
    }

    /// Its own from here on, if they were shared.
    pub fn steps_mut(&mut self) -> &mut Vec<Step> {
        &mut Arc::make_mut(&mut self.trace).steps
    }

    /// The same of the files' fates.
    pub fn files_mut(&mut self) -> &mut Vec<FileFate> {
        Arc::make_mut(&mut self.files)
    }

    /// Whether a start has so many files to open that another one is run only where somebody asks for it.
    pub fn has_many_files(&self) -> bool {
        self.files.len() > UNASKED_FILES
    }

    /// What is not followed, gravest or not.
    pub fn limits(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| finding.limits)
    }

    /// What the start costs silently, and is not only worth knowing.
    pub fn hazards(&self) -> impl Iterator<Item = &Finding> {
        let costs =
            |finding: &&Finding| finding.hazard.is_some() && finding.severity < Severity::Info;
        self.findings.iter().filter(costs)
    }

    /// The verdict hangs on something that is not followed.
    pub fn is_limited(&self) -> bool {
        self.limits()
            .any(|finding| finding.severity < Severity::Info)
    }
}

/// Releases that a store's files allow as well as the one whose verdict is given.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Candidate {
    /// `4.9.3`; several where a start takes the same course under them.
    pub releases: Vec<String>,
    /// How the start ends under them.
    pub end: End,
    /// Where the verdict differs, this outcome's on the left; empty where it is the same.
    pub differs: Vec<Differs>,
}

/// What lives in the broker's memory, as a tree that a view shows without knowing the broker.
pub type StateTree = serde_json::Value;

/// What views must know of a broker, whichever it is: it travels in the outcome.
#[derive(Debug)]
pub struct Family {
    /// `RocketMQ`
    pub name: &'static str,
    pub log: Holds,
    pub rebuilds_entries: bool,
    /// The file that tells how the broker stopped.
    pub stop_file: Option<&'static str>,
}

/// What a log is made of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Holds {
    Messages,
    /// Records in batches, and each partition's offsets are its own.
    Records,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BrokerUsed {
    /// `RocketMQ`
    pub family: String,
    /// `4.9.3`
    pub release: String,
    /// `asked`; `narrowed` by what the files show; or `assumed` where they show nothing.
    pub found: String,
    /// The release whose rules were used, where it is not the one asked for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rules_of: Option<String>,
    /// Whether the real one was seen to do what those rules say.
    #[serde(default)]
    pub is_proved: bool,
    /// Those of the family whose rules are known, oldest first.
    pub releases: Vec<String>,
    pub log: Holds,
    /// Whether a start writes queues and an index anew from the log, so that their entries are counted.
    pub rebuilds_entries: bool,
    /// The file that tells how it stopped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stop_file: Option<String>,
}

impl BrokerUsed {
    pub fn of<K: Known>(family: &Family, release: &Release<K>) -> Self {
        let releases = K::all_proved().into_iter().map(str::to_owned);
        Self {
            found: release.found.to_owned(),
            rules_of: release.rules_of(),
            is_proved: release.is_proved(),
            releases: releases.collect(),
            ..Self::new(family, &release.asked)
        }
    }

    /// Of a broker that has one release.
    pub fn new(family: &Family, release: &str) -> Self {
        Self {
            family: family.name.to_owned(),
            release: release.to_owned(),
            found: "assumed".to_owned(),
            rules_of: None,
            is_proved: true,
            releases: vec![release.to_owned()],
            log: family.log,
            rebuilds_entries: family.rebuilds_entries,
            stop_file: family.stop_file.map(str::to_owned),
        }
    }

    pub fn has_records(&self) -> bool {
        self.log == Holds::Records
    }

    /// The release whose rules were used although nobody saw that this one does the same.
    pub fn stand_in(&self) -> Option<&String> {
        self.rules_of.as_ref().filter(|_| !self.is_proved)
    }

    /// How a release of the family is asked for: `rocketmq-4.9.3`.
    pub fn asked_as(&self, release: &str) -> String {
        format!("{}-{release}", self.family.to_lowercase())
    }

    /// The release as a person reads it, from how it is asked for: `RocketMQ 4.9.3`.
    pub fn named(&self, asked: &str) -> String {
        match asked.strip_prefix(&self.asked_as("")) {
            Some(number) => format!("{} {number}", self.family),
            None => asked.to_owned(),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OptionsUsed {
    /// By the broker's own names.
    pub settings: BTreeMap<String, Fact>,
    /// Which of them nobody gave, and where the value is from.
    pub assumed: BTreeMap<String, Source>,
    /// ms; the moment of the start, for what hangs on the clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<i64>,
}

impl OptionsUsed {
    /// What would have to be given to run with the same ones.
    pub fn as_asked(&self) -> BTreeMap<String, String> {
        let settings = self.settings.iter();
        settings
            .map(|(key, value)| (key.clone(), value.to_string()))
            .collect()
    }
}

/// Where a setting that nobody gave comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Source {
    /// Read off the files' lengths or bytes.
    Files,
    /// The broker's own default.
    Default,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum EndKind {
    Started,
    Refused,
    Hangs,
    Unreadable,
}

/// How the start ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct End {
    pub kind: EndKind,
    /// The rule that decided it; none for a plain start.
    pub rule: Option<RuleId>,
    #[serde(default, skip_serializing_if = "Facts::is_empty")]
    pub facts: Facts,
    /// The headline in English, for readers of the JSON.
    #[serde(default)]
    pub sentence: String,
    /// `load()` came back with true, and what waits for ever is the start behind it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub after_load: bool,
    /// It is refused for something beside its log, and `rule` is the id of that finding. All else tells the start once that is mended.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub beside: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unread: Option<ReadError>,
}

impl End {
    pub fn started() -> Self {
        Self {
            kind: EndKind::Started,
            rule: None,
            facts: Facts::new(),
            sentence: String::new(),
            after_load: false,
            beside: false,
            unread: None,
        }
    }

    /// Nobody can say how the start ends, and `end.<id>` says why.
    pub fn without_verdict(id: &'static str) -> Self {
        Self {
            kind: EndKind::Unreadable,
            rule: Some(id.into()),
            ..Self::started()
        }
    }

    /// See [`End::beside`].
    pub fn refused_by(finding: &Finding) -> Self {
        Self {
            kind: EndKind::Refused,
            rule: Some(finding.id.clone().into()),
            facts: finding.facts.clone(),
            beside: true,
            ..Self::started()
        }
    }

    /// Nothing in the log or its queues keeps the broker from getting ready.
    pub fn gets_ready(&self) -> bool {
        self.kind == EndKind::Started || self.beside
    }

    /// As things stand no broker runs on it, not even one that waits.
    pub fn fails(&self) -> bool {
        self.beside || !self.is_loaded()
    }

    /// The broker has its files open, and what the start did to them is done.
    pub fn is_loaded(&self) -> bool {
        self.gets_ready() || self.after_load
    }
}

/// Of a larger log, only the files that startup affects are searched for losses, unless the user asks for all.
pub const UNASKED_BYTES: u64 = 2 << 30;
const UNASKED_FILES: usize = 4096;

/// The bytes of the log's files, sorted by what becomes of them; the first six sum to the total.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Ledger {
    pub kept: Amount,
    pub cut_readable: Amount,
    pub cut_unreadable: Amount,
    /// Filler written on purpose.
    pub blank: Amount,
    /// Zeros never written.
    pub unwritten: Amount,
    /// Only where the broker reads nothing.
    pub unread: Amount,
    pub total: Amount,
}

impl Ledger {
    /// Bytes of the log that the start reads: none behind the place where it cuts.
    pub fn read_bytes(&self) -> u64 {
        self.kept.bytes
    }

    /// As many messages in all as in its parts, where those of each are known.
    pub(crate) fn sum_messages(&mut self) {
        let parts = [
            self.kept,
            self.cut_readable,
            self.cut_unreadable,
            self.unread,
        ];
        self.total.messages = parts
            .into_iter()
            .try_fold(0u64, |sum, part| Some(sum.saturating_add(part.messages?)));
    }
}

/// Entries of queues and index, sorted by what becomes of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Counts {
    pub queue_entries_rebuilt: u64,
    pub queue_entries_cut: u64,
    pub index_entries_rebuilt: u64,
    /// Entries of destroyed index files whose message is still there and is not indexed again: key look-up misses them.
    pub index_entries_lost: u64,
}

impl Counts {
    /// Entries of queues and index that the start writes again.
    pub fn rebuilt(&self) -> u64 {
        let of_queues = self.queue_entries_rebuilt;
        of_queues.saturating_add(self.index_entries_rebuilt)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Fate {
    Kept,
    /// The broker will write before what was its end.
    Cut,
    Deleted,
    Created,
    Changed,
    /// The broker does not read it.
    Ignored,
    /// The broker reads it, and what becomes of it is not followed here.
    NotFollowed,
    /// It stops the start.
    Refused,
}

/// What becomes of one file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FileFate {
    pub path: StorePath,
    /// `commitLog`, `consumeQueue`, `index`, `checkpoint`, `abort`, `config`, `lock`, `other`
    pub role: String,
    /// `None`: not there.
    pub before: Option<u64>,
    pub after: Option<u64>,
    /// Where the broker will write next, for files that grow.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub written: Option<u64>,
    pub fate: Fate,
    /// What clean-up makes of it soon after, where the moment of the start is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub goes: Option<Goes>,
}

/// The state and bytes of the store when a stage is over.
pub struct Stage {
    pub name: StageName,
    pub after: Overlay,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StageName {
    Load,
    Reput,
    /// A clean stop right after the start.
    Shutdown,
}

/// One part of the verdict that differs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(
    tag = "what",
    rename_all = "camelCase",
    rename_all_fields = "camelCase"
)]
pub enum Differs {
    End {
        left: EndKind,
        right: EndKind,
        /// The rules that decided, where one did.
        left_rule: Option<RuleId>,
        right_rule: Option<RuleId>,
    },
    /// Where a mark stands in the end.
    Mark {
        mark: Mark,
        left: Option<i64>,
        right: Option<i64>,
    },
    /// A part of the ledger, by its name in the outcome's JSON.
    Ledger {
        part: String,
        left: Amount,
        right: Amount,
    },
    Count {
        count: String,
        left: u64,
        right: u64,
    },
    /// What the start costs silently, by its finding; none where it costs no such thing.
    Hazard {
        hazard: String,
        left: Option<Cost>,
        right: Option<Cost>,
    },
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cost {
    /// How many it concerns; none where nobody has read them.
    pub messages: Option<u64>,
}
