//! The record of an incident: `incident.json`, in the format `storescope-incident` 1.

use super::resend::ResendCounts;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storescope_model::evidence::aliases::Aliases;
use storescope_model::result::losses::Loss;

const FORMAT: &str = "storescope-incident";
const VERSION: u32 = 1;

/// What was decided for one stop of a broker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct IncidentRecord {
    format: String,
    version: u32,
    pub has_partitions: bool,
    /// True if a repair of all nodes has written the folder.
    #[serde(default)]
    pub is_of_cluster: bool,
    /// The messages that such a repair has exported on the nodes' own hosts.
    #[serde(default)]
    pub exported_on_hosts: u64,
    /// The fingerprints that the store has had during this stop.
    pub states: Vec<String>,
    /// The oldest comes first. The last is how the broker is to start.
    pub starts: Vec<RecordedStart>,
    /// The exports beside the folder whose messages `resend.jsonl` leaves out.
    pub earlier_exports: Vec<String>,
    /// The time of an earlier restart, if the steps move groups back to it.
    pub replayed_restart: Option<i64>,
    /// The periods in which messages were stored that no row can name.
    #[serde(default)]
    pub destroyed_periods: Vec<Period>,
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
    /// True if the steps of that analysis are for this plan.
    pub is_advised: bool,
    /// The path from the folder to the undo file, if the plan changes files.
    pub undo_file: Option<String>,
    /// The folder that has the undo files on each host, if all nodes are repaired.
    pub undo_folder: Option<String>,
    /// True if the page has saved the folder, and the user applies the plan by its script.
    #[serde(default)]
    pub is_scripted: bool,
    pub is_verified: bool,
    pub is_reverted: bool,
    /// True if more may be lost than the files can list.
    pub has_unlisted_losses: bool,
    /// True if queue entries stay past the end of the log, which only a repair erases.
    #[serde(default)]
    pub leaves_stale_entries: bool,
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

/// A time between two intact messages, in Unix milliseconds. A side without such a message is open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Period {
    pub since: Option<i64>,
    pub until: Option<i64>,
}

impl Period {
    /// Returns the shortest period that covers both.
    pub fn with(self, other: Self) -> Self {
        Self {
            since: self.since.min(other.since),
            until: self
                .until
                .zip(other.until)
                .map(|(one, other)| one.max(other)),
        }
    }

    fn overlaps(self, other: Self) -> bool {
        let begins_in_time =
            |one: Self, other: Self| other.until.is_none() || one.since <= other.until;
        begins_in_time(self, other) && begins_in_time(other, self)
    }
}

/// What the startup does to one consumer group in one topic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupEffect {
    pub repeated: u64,
    pub skipped: u64,
}

impl RecordedStart {
    pub fn changes_files(&self) -> bool {
        self.undo_file.is_some() || self.undo_folder.is_some() || self.is_scripted
    }
}

impl GroupEffect {
    pub fn add(&mut self, other: Self) {
        self.repeated = self.repeated.saturating_add(other.repeated);
        self.skipped = self.skipped.saturating_add(other.skipped);
    }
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
            is_of_cluster: false,
            exported_on_hosts: 0,
            states: Vec::new(),
            starts: Vec::new(),
            earlier_exports: Vec::new(),
            replayed_restart: None,
            destroyed_periods: Vec::new(),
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

    /// Adds `start`, in place of those that began in the same state: they were reverted, or never
    /// applied.
    pub fn add_start(&mut self, start: RecordedStart) {
        // A repair keeps the times of the files, so it can leave the state as it was.
        let stays =
            |it: &RecordedStart| it.is_verified && !it.is_reverted && !start.changes_files();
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

    /// Notes when a listed message was stored. `period` stands for the time of a destroyed one, in
    /// which there `may_be_others` without a row.
    pub fn add_lost(&mut self, loss: &Loss, period: Option<Period>, may_be_others: bool) {
        let topic = self.topic(&loss.topic);
        let Period { since, until } = period.unwrap_or_default();
        let times = loss
            .store_timestamp
            .map_or([since, until], |time| [Some(time); 2]);
        times
            .into_iter()
            .flatten()
            .for_each(|time| topic.extend_period(time));
        topic.has_timeless |= times.contains(&None);
        if let Some(period) = period.filter(|_| may_be_others || loss.consumed != Some(true)) {
            self.add_destroyed_period(period);
        }
    }

    /// Adds `period`, and joins it with those that it overlaps.
    fn add_destroyed_period(&mut self, period: Period) {
        let periods = &mut self.destroyed_periods;
        let joined = periods
            .extract_if(.., |it| it.overlaps(period))
            .fold(period, Period::with);
        periods.insert(periods.partition_point(|it| *it < joined), joined);
    }

    pub fn topic(&mut self, name: &str) -> &mut TopicAccount {
        self.topics.entry(name.to_owned()).or_default()
    }

    /// Adds what one node of a cluster knows about the logs that it has listed.
    pub fn add_node(&mut self, node: Self) {
        self.address = self.address.take().or(node.address);
        for period in node.destroyed_periods {
            self.add_destroyed_period(period);
        }
        for (name, part) in node.topics {
            let topic = self.topic(&name);
            let times = part.period.into_iter().flat_map(<[i64; 2]>::from);
            times.for_each(|time| topic.extend_period(time));
            topic.has_timeless |= part.has_timeless;
            for (group, effect) in part.groups {
                topic.groups.entry(group).or_default().add(effect);
            }
        }
    }

    /// Counts the saved messages from the repairs that are in effect, and the gone ones from the
    /// `rows` of their list. A [`super::Journal`] then counts the exported ones.
    pub fn count(&mut self, rows: &str) {
        for topic in self.topics.values_mut() {
            (topic.saved, topic.gone, topic.gone_consumed, topic.exported) = Default::default();
        }
        for row in rows.lines().skip(1) {
            // A topic has no comma, but may be quoted for a spreadsheet.
            let cell = row.split(',').next().unwrap_or_default();
            let topic = self.topic(cell.trim_matches(['"', '=', '\'']));
            topic.gone = topic.gone.saturating_add(1);
            topic.gone_consumed = topic
                .gone_consumed
                .saturating_add(row.ends_with(",true").into());
        }
        let applied =
            (self.starts.iter()).filter(|it| it.is_verified && !it.is_reverted || it.is_scripted);
        for (name, saved) in applied.flat_map(|start| &start.saved) {
            let topic = self.topics.entry(name.clone()).or_default();
            topic.saved = topic.saved.saturating_add(*saved);
        }
    }

    pub fn total(&self, count: impl Fn(&TopicAccount) -> u64) -> u64 {
        self.topics.values().map(count).sum()
    }

    /// Returns true if the folder's result is that of a repair, and not of the store as it was.
    pub fn begins_with_repair(&self) -> bool {
        self.starts
            .first()
            .is_some_and(RecordedStart::changes_files)
    }

    pub fn has_unlisted_losses(&self) -> bool {
        self.starts.iter().any(|start| start.has_unlisted_losses)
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
            let paths = start.undo_file.iter_mut().chain(&mut start.undo_folder);
            paths.for_each(String::clear);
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
