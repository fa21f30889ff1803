//! The result of a recovery, as views, reports and the command line read it.

use super::advice::{Advice, StatedProblem};
pub use super::amount::{Amount, BeforeAfter};
use super::losses::LossCount;
use super::partition::PartitionFate;
use crate::effect::Cure;
use crate::effect::FindingRole;
use crate::finding::{Finding, Severity};
use crate::ids::RuleRole;
use crate::ids::file_roles;
use crate::replay::fact::{Fact, Facts};
use crate::replay::map::StoreMap;
use crate::replay::rule::RuleCitation;
use crate::replay::trace::{Mark, RuleId, Step, Trace};
use crate::retention::{RetentionForecast, ScheduledDeletion};
use crate::versions::release::VersionSource;
use crate::versions::release::{Release, ReleaseRuleSet, is_later_version};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadError, StorePath};

/// The version of the JSON format. It changes only if a change would break programs that read the
/// JSON.
pub const SCHEMA: &str = "storescope/1";

/// Everything that is known about one simulated startup. Its serialized form is the output of
/// `recover --json`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Outcome {
    pub schema: String,
    /// This program's version.
    pub tool: String,
    pub broker: BrokerUsed,
    pub options: OptionsUsed,
    pub end: StartupEnd,
    /// The broker's key offsets and timestamps before and after recovery, under the broker's own
    /// names.
    pub marks: BTreeMap<Mark, BeforeAfter>,
    pub ledger: Ledger,
    pub counts: EntryCounts,
    /// What happens to each file. Clones share the list, because a startup may create a million
    /// files.
    pub files: Arc<Vec<FileFate>>,
    /// What happens to each partition, the worst first. It is empty for a broker with a single log.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub partitions: Vec<PartitionFate>,
    pub findings: Vec<Finding>,
    pub map: StoreMap,
    /// The steps. Clones share them, because they are by far the largest part.
    pub trace: Arc<Trace>,
    /// The source method and releases of each recovery rule (decision of the broker) that occurs in
    /// the steps.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub rules: BTreeMap<RuleId, RuleCitation>,
    /// The sets of files whose presence makes this startup skip validating the log, the smallest
    /// set first. Deleting any one set would force the validation. The list is empty if the log is
    /// validated anyway.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub spared: Vec<Vec<StorePath>>,
    /// If the version was inferred from the files: the other possible versions, and how their
    /// results differ.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub candidates: Vec<AlternativeReleases>,
    /// The broker's in-memory state after each stage, if `--state` was given. The keys match those
    /// in the state dumps of the real brokers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<StateTree>,
    /// The recommended action. It is `None` until the repair plans for the store have been
    /// evaluated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub advice: Option<Advice>,
    /// The warnings and errors by their cause. They are grouped together with the advice.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problems: Option<Vec<StatedProblem>>,
    /// The loss counts, or `None` if they were not counted or the broker does not start. This field
    /// must stay last, because the web page receives it after the other fields.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub losses: Option<LossCount>,
}

impl Outcome {
    /// Returns true if the broker treats its last shutdown as a crash.
    pub fn follows_crash(&self) -> bool {
        let mut steps = self.trace.steps.iter();
        steps.any(|step| RuleRole::of(&step.rule) == RuleRole::FindsCrash)
    }

    /// Like [`Self::follows_crash`], but false for a directory on which no broker has run. That has
    /// no marker of a clean shutdown either.
    pub fn shows_crash(&self) -> bool {
        self.follows_crash()
            && !self
                .findings
                .iter()
                .any(|finding| finding.is(FindingRole::Unformatted))
    }

    /// Creates the outcome of a successful startup that changes nothing. A broker then fills in the
    /// other fields.
    pub fn of(broker: BrokerUsed) -> Self {
        Self {
            schema: SCHEMA.to_owned(),
            tool: crate::tool::version().to_owned(),
            broker,
            options: OptionsUsed::default(),
            end: StartupEnd::started(),
            marks: BTreeMap::new(),
            ledger: Ledger::default(),
            counts: EntryCounts::default(),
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
            problems: None,
        }
    }

    /// Serializes the outcome as one line of JSON.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Adds what retention deletes soon after a startup at `at`, in Unix milliseconds.
    pub fn add_retention(&mut self, at: i64, clean_up: RetentionForecast) {
        self.options.at = Some(at);
        self.mark_expiring_files(&clean_up.files);
        self.findings.extend(clean_up.findings);
    }

    /// Notes for each file whether retention deletes it soon after startup.
    pub fn mark_expiring_files(&mut self, deletions: &BTreeMap<StorePath, ScheduledDeletion>) {
        for file in self.files_mut() {
            file.goes = deletions.get(&file.path).copied();
        }
    }

    /// Returns the steps for modification, and copies them first if they are shared.
    pub fn steps_mut(&mut self) -> &mut Vec<Step> {
        &mut Arc::make_mut(&mut self.trace).steps
    }

    /// Returns the per-file results for modification, and copies them first if they are shared.
    pub fn files_mut(&mut self) -> &mut Vec<FileFate> {
        Arc::make_mut(&mut self.files)
    }

    /// Returns true if the store has so many files that simulations which the advice does not
    /// need are too slow to run by default.
    pub fn has_many_files(&self) -> bool {
        self.count_used_files() > MANY_FILES
    }

    /// Counts the files that the broker does not ignore.
    pub fn count_used_files(&self) -> usize {
        let files = self.files.iter();
        files.filter(|file| file.fate != Fate::Ignored).count()
    }

    /// Returns true if the log is too large to be read in full by default.
    pub fn has_large_log(&self) -> bool {
        self.ledger.total.bytes > LARGE_LOG_BYTES
    }

    /// Returns the name of the jar from which the simulated version was read, if it was.
    pub fn installed_jar(&self) -> Option<&str> {
        let mut findings = self.findings.iter();
        let finding = findings.find(|it| it.id == crate::ids::RELEASE_INSTALLED)?;
        let text = |name| finding.facts.get(name)?.as_text();
        let simulated = self.broker.release_option(&self.broker.release);
        text("jar").filter(|_| text("release") == Some(&simulated))
    }

    /// Returns the offset at which a partition ends after recovery, or else the commit log.
    pub fn log_end(&self, log: &StorePath) -> Option<i64> {
        match self.partitions.iter().find(|it| it.name == log.as_str()) {
            Some(partition) => partition.log_end.after,
            None => self.marks.get(&Mark::PROCESS_OFFSET)?.after,
        }
    }

    /// Returns true if the consume queues are known to end within the recovered commit log.
    pub fn has_queues_within_log(&self) -> bool {
        let queues = self.marks.get(&Mark::END_OF_QUEUES);
        let ends = queues
            .and_then(|it| it.after)
            .zip(self.log_end(&StorePath::new("")));
        ends.is_some_and(|(queues, log)| queues <= log)
    }

    /// Returns true if the startup truncates intact messages, and then fails.
    pub fn truncates_before_failing(&self) -> bool {
        self.end.kind == EndKind::Refused
            && !self.end.is_loaded()
            && self.ledger.cut_readable.bytes > 0
    }

    /// Yields the findings about things that are not simulated, of any severity.
    pub fn limits(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| finding.limits)
    }

    /// Yields the warnings and errors about harm that the startup does without logging it.
    pub fn hazards(&self) -> impl Iterator<Item = &Finding> {
        let costs =
            |finding: &&Finding| finding.hazard.is_some() && finding.severity < Severity::Info;
        self.findings.iter().filter(costs)
    }

    /// Returns the finding that the simulated version cannot read the files.
    pub fn version_conflict(&self) -> Option<&Finding> {
        let mut findings = self.findings.iter();
        findings.find(|finding| finding.is_serious() && finding.has_cure(Cure::OtherVersion))
    }

    /// Returns true if the verdict depends on something that is not simulated.
    pub fn is_limited(&self) -> bool {
        self.limits()
            .any(|finding| finding.severity < Severity::Info)
    }
}

/// A group of other broker releases that could have written the files, with the result of starting
/// under them. All releases in the group recover identically.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct AlternativeReleases {
    /// The releases, such as `4.9.3`. All of them recover in the same way.
    pub releases: Vec<String>,
    /// How the startup ends under these releases.
    pub end: StartupEnd,
    /// How the result under these releases (the right side) differs from the main result (the left
    /// side). It is empty if they are the same.
    pub differs: Vec<ComparedVerdictField>,
}

/// The broker's in-memory state, as a tree that a view can show without knowing the broker.
pub type StateTree = serde_json::Value;

/// The static description of a broker. It is copied into the outcome, so that views need not know
/// the broker.
#[derive(Debug)]
pub struct BrokerInfo {
    /// The display name, such as `RocketMQ`.
    pub name: &'static str,
    pub log: LogEntryKind,
    pub rebuilds_entries: bool,
    /// The marker file that shows whether the broker shut down cleanly.
    pub stop_file: Option<&'static str>,
}

/// The unit in which a broker's log stores data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LogEntryKind {
    Messages,
    /// Records in batches, with separate offsets for each partition.
    Records,
}

/// The broker and version that a recovery simulated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BrokerUsed {
    /// The broker's name, such as `RocketMQ`.
    pub family: String,
    /// The version, such as `4.9.3`.
    pub release: String,
    /// How the version was chosen: `asked` by the user, `narrowed` from the files, or `assumed` if
    /// they give no hint.
    pub found: String,
    /// The release whose recovery behaviour was simulated, if it is not `release` itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rules_of: Option<String>,
    /// Whether the simulation was tested against this release of the real broker.
    #[serde(default)]
    pub is_proved: bool,
    /// All tested releases of this broker, oldest first.
    pub releases: Vec<String>,
    pub log: LogEntryKind,
    /// Whether startup rebuilds the queues and the index from the log, so that their entries are
    /// counted.
    pub rebuilds_entries: bool,
    /// The marker file that shows whether the broker shut down cleanly.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stop_file: Option<String>,
}

impl BrokerUsed {
    /// Describes a broker in the chosen release.
    pub fn of<K: ReleaseRuleSet>(family: &BrokerInfo, release: &Release<K>) -> Self {
        let releases = K::all_tested_versions().into_iter().map(str::to_owned);
        Self {
            found: release.found.to_owned(),
            rules_of: release.rules_of(),
            is_proved: release.is_proved(),
            releases: releases.collect(),
            ..Self::new(family, &release.asked)
        }
    }

    /// Describes a broker that has only one release.
    pub fn new(family: &BrokerInfo, release: &str) -> Self {
        Self {
            family: family.name.to_owned(),
            release: release.to_owned(),
            found: VersionSource::Assumed.as_str().to_owned(),
            rules_of: None,
            is_proved: true,
            releases: vec![release.to_owned()],
            log: family.log,
            rebuilds_entries: family.rebuilds_entries,
            stop_file: family.stop_file.map(str::to_owned),
        }
    }

    /// Returns true if the broker stores records in partitions, as Kafka does.
    pub fn has_partitions(&self) -> bool {
        self.log == LogEntryKind::Records
    }

    /// Returns how the version was chosen.
    pub fn version_source(&self) -> VersionSource {
        VersionSource::from_name(&self.found)
    }

    /// If this release was never tested, returns the tested release whose recovery behaviour was
    /// simulated instead.
    pub fn stand_in(&self) -> Option<&String> {
        self.rules_of.as_ref().filter(|_| !self.is_proved)
    }

    /// Returns true if no tested release is as new as this one.
    pub fn is_newer_than_tested(&self) -> bool {
        let mut tested = self.releases.iter();
        self.stand_in().is_some() && tested.all(|known| is_later_version(&self.release, known))
    }

    /// Returns the option value that selects a release of this broker, such as `rocketmq-4.9.3`.
    pub fn release_option(&self, release: &str) -> String {
        format!("{}-{release}", self.family.to_lowercase())
    }

    /// Converts an option value such as `rocketmq-4.9.3` to a display name such as
    /// `RocketMQ 4.9.3`.
    pub fn display_name(&self, asked: &str) -> String {
        match asked.strip_prefix(&self.release_option("")) {
            Some(number) => format!("{} {number}", self.family),
            None => asked.to_owned(),
        }
    }
}

/// The settings and startup time that a recovery used.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OptionsUsed {
    /// The effective settings, under the broker's own names.
    pub settings: BTreeMap<String, Fact>,
    /// The settings that the user did not give, each with the source of its value.
    pub assumed: BTreeMap<String, SettingSource>,
    /// The startup time in Unix milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<i64>,
}

impl OptionsUsed {
    /// Returns the settings as strings, in the form needed to run again with the same ones.
    pub fn settings_as_strings(&self) -> BTreeMap<String, String> {
        let settings = self.settings.iter();
        settings
            .map(|(key, value)| (key.clone(), value.to_string()))
            .collect()
    }
}

/// The source of a setting that the user did not give.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SettingSource {
    /// The value was inferred from the sizes or contents of the files.
    Files,
    /// The broker's own default.
    Default,
}

/// Whether the broker starts, refuses to start or hangs. `Unreadable` means that there is no
/// verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum EndKind {
    Started,
    Refused,
    Hangs,
    Unreadable,
}

/// How a startup ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StartupEnd {
    pub kind: EndKind,
    /// The id of the broker's decision that made the startup fail or hang, or `None` for a
    /// successful startup.
    pub rule: Option<RuleId>,
    #[serde(default, skip_serializing_if = "Facts::is_empty")]
    pub facts: Facts,
    /// A one-sentence summary in English, for users who read the JSON output.
    #[serde(default)]
    pub sentence: String,
    /// `load()` returned true, and the broker hangs later in its startup.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub after_load: bool,
    /// True if the broker refuses to start because of something other than its message log, such as
    /// an invalid setting. `rule` is then the id of that finding, and the rest of the outcome
    /// describes the startup after the problem has been fixed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub beside: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unread: Option<ReadError>,
}

impl StartupEnd {
    /// Returns the end of a successful startup.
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

    /// Returns true if a running broker holds the lock. Its files show nothing about its next
    /// startup.
    pub fn is_locked_out(&self) -> bool {
        let cause = self.rule.as_deref().and_then(crate::ids::find);
        cause.is_some_and(|(_, effect)| effect.cure == Cure::StopBroker)
    }

    /// Returns the end of a startup whose result cannot be predicted. The text with the key
    /// `end.<id>` gives the reason.
    pub fn without_verdict(id: &'static str) -> Self {
        Self {
            kind: EndKind::Unreadable,
            rule: Some(id.into()),
            ..Self::started()
        }
    }

    /// Returns a refusal to start that is caused by something other than the message log, such as
    /// an invalid setting; see [`StartupEnd::beside`].
    pub fn refused_by(finding: &Finding) -> Self {
        Self {
            kind: EndKind::Refused,
            rule: Some(finding.id.clone().into()),
            facts: finding.facts.clone(),
            beside: true,
            ..Self::started()
        }
    }

    /// Returns true if nothing in the log or its queues prevents the broker from becoming ready.
    pub fn gets_ready(&self) -> bool {
        self.kind == EndKind::Started || self.beside
    }

    /// Returns true if the broker takes a log directory offline, and serves the others.
    pub fn runs_without_directory(&self) -> bool {
        self.facts.contains_key("offline")
    }

    /// Returns true if the broker exits on the unchanged store. A broker that hangs after loading
    /// does not count.
    pub fn fails(&self) -> bool {
        self.beside || !self.is_loaded()
    }

    /// Returns true if the broker finishes loading its files, so that recovery's changes to them
    /// are complete.
    pub fn is_loaded(&self) -> bool {
        self.gets_ready() || self.after_load
    }
}

/// The log size above which only the files that startup affects are searched for losses, unless the
/// user asks for all.
pub const LARGE_LOG_BYTES: u64 = 2 << 30;
const MANY_FILES: usize = 4096;

/// The bytes of the log files, classified by what recovery does with them. The first six fields add
/// up to `total`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Ledger {
    pub kept: Amount,
    pub cut_readable: Amount,
    pub cut_unreadable: Amount,
    /// Padding that the broker wrote on purpose, such as at the end of a commit log file.
    pub blank: Amount,
    /// Preallocated space that was never written.
    pub unwritten: Amount,
    /// Data that the broker keeps without reading it.
    pub unread: Amount,
    pub total: Amount,
}

impl Ledger {
    /// Returns the number of log bytes that recovery reads. It reads nothing after the truncation
    /// point.
    pub fn read_bytes(&self) -> u64 {
        self.kept.bytes
    }

    /// Returns true if the bytes of the six parts add up to the total.
    pub fn is_balanced(&self) -> bool {
        let parts = [
            self.kept,
            self.cut_readable,
            self.cut_unreadable,
            self.blank,
            self.unwritten,
            self.unread,
        ];
        let bytes = parts.into_iter().map(|part| part.bytes);
        bytes.fold(0, u64::saturating_add) == self.total.bytes
    }

    /// Sets the total number of messages to the sum of the parts, or to `None` if any part is
    /// unknown.
    pub fn update_total_message_count(&mut self) {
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

/// The numbers of queue and index entries that recovery rebuilds, truncates or loses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct EntryCounts {
    pub queue_entries_rebuilt: u64,
    pub queue_entries_cut: u64,
    pub index_entries_rebuilt: u64,
    /// Entries of deleted index files whose messages remain but are not indexed again. A query by
    /// key misses those messages.
    pub index_entries_lost: u64,
}

impl EntryCounts {
    /// Returns the number of queue and index entries that recovery rebuilds.
    pub fn rebuilt(&self) -> u64 {
        let of_queues = self.queue_entries_rebuilt;
        of_queues.saturating_add(self.index_entries_rebuilt)
    }
}

/// What recovery does to a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Fate {
    Kept,
    /// The file is truncated: the broker will write before its previous end.
    Cut,
    Deleted,
    Created,
    Changed,
    /// The broker does not read the file.
    Ignored,
    /// The broker reads the file, but storescope does not simulate that.
    NotFollowed,
    /// The file makes the startup fail.
    Refused,
}

/// What happens to one file, with its size before and after recovery.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FileFate {
    pub path: StorePath,
    /// The kind of file, such as `commitLog`, `consumeQueue`, `index`, `checkpoint`, `abort`,
    /// `config`, `lock` or `other`.
    pub role: String,
    /// The size before recovery, or `None` if the file does not exist.
    pub before: Option<u64>,
    pub after: Option<u64>,
    /// The position at which the broker will write next, for files that are appended to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub written: Option<u64>,
    pub fate: Fate,
    /// Present if retention deletes the file soon after startup. It requires a startup time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub goes: Option<ScheduledDeletion>,
}

impl FileFate {
    /// Returns true for a RocketMQ commit log file or a Kafka segment.
    pub fn is_log_file(&self) -> bool {
        matches!(
            self.role.as_str(),
            file_roles::COMMIT_LOG | file_roles::SEGMENT
        )
    }
}

/// The contents of the store at the end of one stage of the startup.
pub struct Stage {
    pub name: StageName,
    pub after: Overlay,
}

/// The stages after which the store is captured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StageName {
    Load,
    Reput,
    /// A clean shutdown directly after the startup.
    Shutdown,
}

/// One part of a verdict, with its value on both sides of a comparison.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(
    tag = "what",
    rename_all = "camelCase",
    rename_all_fields = "camelCase"
)]
pub enum ComparedVerdictField {
    End {
        left: EndKind,
        right: EndKind,
        /// The id of the broker's decision that made the left startup fail or hang, if any.
        left_rule: Option<RuleId>,
        right_rule: Option<RuleId>,
    },
    /// The value of a named offset or timestamp after recovery, such as `processOffset`.
    Mark {
        mark: Mark,
        left: Option<i64>,
        right: Option<i64>,
    },
    /// One category of log bytes, such as those kept or truncated. `part` is its name in the JSON
    /// output.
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
    /// A hazard (harm that startup does silently), identified by the id of its finding. A side
    /// without the hazard is `None`.
    Hazard {
        hazard: String,
        left: Option<AffectedMessageCount>,
        right: Option<AffectedMessageCount>,
    },
}

/// The number of messages that one kind of silent harm affects, in one of two compared startups.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AffectedMessageCount {
    /// The number of affected messages, or `None` if they were not read.
    pub messages: Option<u64>,
}

impl LossCount {
    /// Returns the loss count from which counting starts for a startup. Only `torn_bytes` is set:
    /// the truncated bytes that hold no intact message.
    pub fn from_torn_bytes(outcome: &Outcome) -> Self {
        Self {
            torn_bytes: outcome.ledger.cut_unreadable.bytes,
            ..Self::default()
        }
    }
}
