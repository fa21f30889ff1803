//! The record of an incident: `incident.json`, in the format `storescope-incident` 1.

use super::resend::ResendCounts;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storescope_model::contents::repaired::RepairedStartup;
use storescope_model::evidence::aliases::Aliases;

const FORMAT: &str = "storescope-incident";
const VERSION: u32 = 1;

/// What was decided for one stop of a broker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct IncidentRecord {
    format: String,
    version: u32,
    pub has_partitions: bool,
    /// The fingerprints that the store has had during this stop.
    pub states: Vec<String>,
    /// The oldest comes first. The last is how the broker is to start.
    pub starts: Vec<RecordedStart>,
    /// The exports beside the folder whose messages `resend.jsonl` leaves out.
    pub earlier_exports: Vec<String>,
    /// The name server or the listener from the broker's settings.
    pub address: Option<String>,
    /// The key is the producer's topic. It is empty where the files do not show that.
    pub topics: BTreeMap<String, TopicAccount>,
}

/// One way to start the broker for which the folder was written, with or without a repair.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RecordedStart {
    pub time_ms: i64,
    /// The fingerprint of the store before it.
    pub state: String,
    /// The index of its plan in the analysis of that state.
    pub plan: usize,
    pub is_advised: bool,
    /// The path from the folder to the undo file, if the plan changes files.
    pub undo_file: Option<String>,
    pub is_verified: bool,
    pub is_reverted: bool,
    /// True if more may be lost than the files can list.
    pub has_unlisted_losses: bool,
    /// The user messages that the plan saves, by topic.
    pub saved: BTreeMap<String, u64>,
}

/// What happened to the messages of one topic.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TopicAccount {
    /// The store times of the first and the last affected message, in Unix milliseconds.
    pub period: Option<(i64, i64)>,
    /// True if the time of some of those messages is destroyed.
    pub has_timeless: bool,
    pub groups: BTreeMap<String, GroupEffect>,
    /// The counts are those of the folder's other files when it was last opened.
    pub saved: u64,
    pub gone: u64,
    /// Those of the `gone` messages that every known group had consumed.
    pub gone_consumed: u64,
    pub exported: ResendCounts,
}

/// What the startup does to one consumer group in one topic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupEffect {
    pub repeated: u64,
    pub skipped: u64,
}

impl TopicAccount {
    pub fn extend_period(&mut self, time_ms: i64) {
        let (first, last) = self.period.unwrap_or((time_ms, time_ms));
        self.period = Some((first.min(time_ms), last.max(time_ms)));
    }
}

impl IncidentRecord {
    pub fn new(has_partitions: bool) -> Self {
        Self {
            format: FORMAT.to_owned(),
            version: VERSION,
            has_partitions,
            states: Vec::new(),
            starts: Vec::new(),
            earlier_exports: Vec::new(),
            address: None,
            topics: BTreeMap::new(),
        }
    }

    pub fn parse(json: &[u8]) -> Result<Self, String> {
        let record: Self = serde_json::from_slice(json).map_err(|error| error.to_string())?;
        if record.format != FORMAT || record.version > VERSION {
            return Err(format!(
                "{} {} needs a newer storescope",
                record.format, record.version
            ));
        }
        Ok(record)
    }

    pub fn to_json(&self) -> String {
        format!("{:#}\n", serde_json::json!(self))
    }

    /// Encodes the startup for the file [`super::REPAIRED`].
    pub fn encode_startup(startup: &RepairedStartup) -> Result<Vec<u8>, String> {
        rmp_serde::to_vec_named(startup).map_err(|error| error.to_string())
    }

    pub fn decode_startup(bytes: &[u8]) -> Result<RepairedStartup, String> {
        rmp_serde::from_slice(bytes).map_err(|error| error.to_string())
    }

    /// Adds `start`, in place of those that began in the same state: they were reverted, or never
    /// applied.
    pub fn add_start(&mut self, start: RecordedStart) {
        // A repair keeps the times of the files, so it can leave the state as it was.
        let stays =
            |it: &RecordedStart| it.is_verified && !it.is_reverted && start.undo_file.is_none();
        let repeated = (self.starts.iter()).position(|it| it.state == start.state && !stays(it));
        self.starts.truncate(repeated.unwrap_or(usize::MAX));
        self.add_state(&start.state);
        self.starts.push(start);
    }

    pub fn add_state(&mut self, state: &str) {
        if !self.states.iter().any(|known| known == state) {
            self.states.push(state.to_owned());
        }
    }

    pub fn topic(&mut self, name: &str) -> &mut TopicAccount {
        self.topics.entry(name.to_owned()).or_default()
    }

    /// Sets each topic's count of saved messages from the repairs that are in effect.
    pub fn count_saved(&mut self) {
        self.topics.values_mut().for_each(|topic| topic.saved = 0);
        let applied = (self.starts.iter()).filter(|it| it.is_verified && !it.is_reverted);
        for (name, saved) in applied.flat_map(|start| &start.saved) {
            let topic = self.topics.entry(name.clone()).or_default();
            topic.saved = topic.saved.saturating_add(*saved);
        }
    }

    pub fn total(&self, count: impl Fn(&TopicAccount) -> u64) -> u64 {
        self.topics.values().map(count).sum()
    }

    /// Returns true if any message is in one of the lists.
    pub fn has_losses(&self) -> bool {
        self.total(|topic| topic.gone.saturating_add(topic.exported.total())) > 0
    }

    /// Replaces the names of topics and groups, and removes paths and addresses.
    pub(crate) fn redact(&mut self, aliases: &mut Aliases) {
        (self.address, self.earlier_exports, self.states) = Default::default();
        for start in &mut self.starts {
            (start.state, start.saved) = Default::default();
            start.undo_file.iter_mut().for_each(String::clear);
        }
        for (name, mut topic) in std::mem::take(&mut self.topics) {
            let groups = topic.groups.iter();
            topic.groups = groups
                .map(|(it, effect)| (aliases.group_alias(it), *effect))
                .collect();
            self.topics.insert(aliases.topic_alias(&name), topic);
        }
    }
}
