//! Finds the topics and the groups that the broker has forgotten, and says how to create them
//! again. Clients find no route to such a topic, although its queues are intact.

use super::BrokerConfig;
use super::admin_commands::group_options;
use super::tables::ConfigTables;
use crate::contents::running::RunningBroker;
use crate::format::{layout, message};
use crate::ids;
use crate::records::Record;
use crate::release::Release;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::contents::consumer_offsets::QueueEnds;
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::replay::reserved_names::is_built_in_group;
use storescope_model::{Fact, Facts, Finding, Location, Scope, Severity};

/// The name prefixes of the topics that the broker creates for itself or for each group.
const BUILT_IN_TOPICS: [&str; 11] = [
    "%DLQ%",
    "%LMQ%",
    "%RETRY%",
    "BenchmarkTest",
    "OFFSET_MOVED_EVENT",
    "RMQ_SYS_",
    "SCHEDULE_TOPIC_XXXX",
    "SELF_TEST_TOPIC",
    "TBW102",
    "rmq_sys_",
    "wheel_timer",
];

pub(super) fn is_built_in_topic(topic: &str) -> bool {
    BUILT_IN_TOPICS
        .iter()
        .any(|prefix| topic.starts_with(prefix))
}

/// The size of a topic that has messages but no configuration.
#[derive(Default)]
struct UnconfiguredTopic {
    queue_count: i64,
    messages: u64,
}

fn unconfigured_topics<'q>(
    tables: &ConfigTables,
    queues: &'q [QueueEnds],
) -> BTreeMap<&'q str, UnconfiguredTopic> {
    let mut topics: BTreeMap<&str, UnconfiguredTopic> = BTreeMap::new();
    for queue in queues {
        let messages = queue.max_offset.saturating_sub(queue.min_offset);
        if is_built_in_topic(&queue.topic)
            || tables.topics.contains_key(&queue.topic)
            || messages <= 0
        {
            continue;
        }
        let topic = topics.entry(&queue.topic).or_default();
        topic.messages = topic.messages.saturating_add(pos_of(messages));
    }
    // It also had the queues that are empty now.
    for queue in queues {
        if let Some(topic) = topics.get_mut(queue.topic.as_str()) {
            let count = i64::from(queue.queue_id).saturating_add(1);
            topic.queue_count = topic.queue_count.max(count);
        }
    }
    // A committed offset shows a queue without files, but any client can commit one for any id.
    for ((_, name), offsets) in &tables.positions {
        if let Some(topic) = topics.get_mut(name.as_str()) {
            while i32::try_from(topic.queue_count).is_ok_and(|id| offsets.contains_key(&id)) {
                topic.queue_count = topic.queue_count.saturating_add(1);
            }
        }
    }
    topics
}

/// Reports the groups that have committed offsets, if their table is lost and the broker does not
/// create a group on its first pull. All but the first are items.
pub(super) fn missing_group_findings(config: &BrokerConfig<'_>) -> Vec<Finding> {
    let creates_groups = config.options.any_setting("autoCreateSubscriptionGroup");
    if creates_groups.is_none_or(|value| value.eq_ignore_ascii_case("true"))
        || config
            .tables
            .groups
            .iter()
            .any(|group| !is_built_in_group(group))
    {
        return Vec::new();
    }
    let groups = config.tables.positions.keys().map(|(group, _)| group);
    let groups: BTreeSet<_> = groups.filter(|it| config.tables.lacks_group(it)).collect();
    let path = layout::config_dir().join(layout::GROUPS);
    let report = |(index, group): (usize, &String)| {
        let mut facts = facts! { group = Fact::group(group.as_str()), path = &path };
        facts.extend(group_options(&config.files, group));
        let finding = Finding::new(ids::GROUP_GONE, Severity::Warning, None, facts)
            .about(Scope::file(&path))
            .about(Scope::group(group));
        if index == 0 {
            finding
        } else {
            finding.into_item()
        }
    };
    groups.into_iter().enumerate().map(report).collect()
}

/// The files and the state of the broker whose topics are compared with its `queues`.
pub(super) struct Routes<'r> {
    pub store: &'r Store,
    pub running: &'r RunningBroker<'r>,
    pub config: &'r BrokerConfig<'r>,
    pub queues: &'r [QueueEnds],
}

impl Routes<'_> {
    /// Reports topics that have messages in their queues but are missing from the broker's topic
    /// table. Returns an item for each, unless the finding itself has the only one's values.
    pub fn report_missing_topics(
        &self,
        is_history: bool,
        findings: &mut FindingCollector,
    ) -> Result<Vec<Finding>, ReadError> {
        let topics = unconfigured_topics(&self.config.tables, self.queues);
        let mut files = self.config.files.iter();
        let file = files.find(|file| file.name == layout::TOPICS);
        let path = file
            .and_then(|file| file.taken.clone())
            .unwrap_or_else(|| layout::config_dir().join(layout::TOPICS));
        let mut items = Vec::new();
        for (name, topic) in &topics {
            let facts = self.topic_facts(name, topic, &path)?;
            let item = Finding::new(ids::POSITIONS_TOPIC_GONE, Severity::Warning, None, facts);
            let item = item.about(Scope::file(&path)).about(Scope::topic(*name));
            items.push(item.into_item());
        }
        // A corrupt file without a usable backup has its own finding.
        let is_reported = file.is_some_and(|it| !it.unreadable.is_empty() && it.taken.is_none());
        let Some((name, _)) = topics.first_key_value().filter(|_| !is_reported) else {
            return Ok(items);
        };
        let counts = topics.values().map(|topic| topic.messages);
        let messages = counts.fold(0, u64::saturating_add);
        let queue_dir = layout::consume_queue_dir();
        let (id, dir, facts) = match items.pop_if(|_| topics.len() == 1) {
            Some(only) => (ids::POSITIONS_TOPIC_GONE, queue_dir.join(name), only.facts),
            None => {
                let topic = Fact::topic(*name);
                let facts = facts! {
                    path = &path, topic = topic, messages = messages, topics = topics.len()
                };
                (ids::POSITIONS_TOPICS_GONE, queue_dir, facts)
            }
        };
        let place = Location::whole(&dir, 0);
        let findings = findings.about(Scope::file(&path)).affecting(messages);
        findings.add_with_origin(id, Severity::Warning, place, facts, is_history);
        Ok(items)
    }

    fn topic_facts(
        &self,
        name: &str,
        topic: &UnconfiguredTopic,
        path: &StorePath,
    ) -> Result<Facts, ReadError> {
        let mut facts = facts! {
            path = path,
            topic = Fact::topic(name),
            messages = topic.messages,
            queues = topic.queue_count,
        };
        let attributes = self.attributes_of(name)?.join(",");
        if !attributes.is_empty() {
            facts.extend(facts! { attributes = Fact::word(attributes) });
        }
        Ok(facts)
    }

    /// Returns the attributes of a topic that its files show (since 5.0). The proxy refuses
    /// messages of another type than the topic's, and the cleanup policy cannot be changed later.
    fn attributes_of(&self, topic: &str) -> Result<Vec<&'static str>, ReadError> {
        if !self.config.release.is_since("5.0.0") {
            return Ok(Vec::new());
        }
        let mut types = BTreeSet::new();
        for queue in self.queues.iter().filter(|queue| queue.topic == topic) {
            let offsets = queue.min_offset..queue.max_offset;
            for offset in offsets.clone().take(1).chain(offsets.last()) {
                if let Some(entry) = self.running.unit(topic, queue.queue_id, offset)? {
                    types.extend(self.running.with_record(entry, |record| {
                        type_attribute(record, self.config.release)
                    })?);
                }
            }
        }
        let only_type = types.pop_first().flatten().filter(|_| types.is_empty());
        let compaction_log = StorePath::new(layout::COMPACTION_LOG).join(topic);
        let policy = (self.store.is_dir(&compaction_log)).then_some("+cleanup.policy=COMPACTION");
        Ok(only_type.into_iter().chain(policy).collect())
    }
}

/// Returns the attribute of a topic that holds messages like `record`, unless it is a plain one
/// (`TopicMessageType#parseFromMessageProperty`).
fn type_attribute(record: &Record<'_>, release: &Release) -> Option<&'static str> {
    let has = |name| message::property_value(record.properties, name).is_some();
    if message::transaction(record.stored.sys_flag) == message::Transaction::Commit {
        Some("+message.type=TRANSACTION")
    } else if has("REAL_TOPIC") || has("TIMER_DEQUEUE_MS") {
        Some("+message.type=DELAY")
    } else if has("__SHARDINGKEY") {
        Some("+message.type=FIFO")
    } else if has("_SYS_MSG_PRIORITY_") && release.is_since("5.4.0") {
        Some("+message.type=PRIORITY")
    } else {
        (has("__LITE_TOPIC") && release.is_since("5.5.0")).then_some("+message.type=LITE")
    }
}
