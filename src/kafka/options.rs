//! The broker and topic settings that affect recovery, under Kafka's own names, and their defaults.

pub(crate) mod constraints;
pub(crate) mod file;

use super::format::layout;
use super::release::ReleaseBehavior;
pub use crate::broker::BadSetting;
use crate::broker::RecoveryOptions;
use crate::decode::java;
use crate::decode::num::pos_of;
use crate::recovery::Fact;
use crate::recovery::result::outcome::{OptionsUsed, SettingSource};
use crate::store::{Store, StorePath};
use std::collections::BTreeMap;

/// The effective settings of one recovery, for the broker and for each topic.
#[derive(Clone, Debug)]
pub(crate) struct Settings {
    default: TopicSettings,
    topics: BTreeMap<String, TopicSettings>,
    /// The value of `offsets.retention.minutes`, if it is set.
    offsets_retention: Option<i64>,
    /// The configured expiration times for transactional ids and producer ids
    /// ([`EXPIRATION_SETTINGS`]), in milliseconds.
    expirations: BTreeMap<&'static str, i64>,
    /// Producers whose last timestamp is at or before this time have expired.
    producers_since: Option<i64>,
}

/// The log settings of one topic.
#[derive(Clone, Copy, Debug)]
struct TopicSettings {
    segment_bytes: i64,
    segment_index_bytes: i64,
    index_interval_bytes: i64,
    max_message_bytes: i32,
    preallocate: bool,
    retention: Retention,
}

/// The retention settings of a topic, which decide when the broker deletes old segments.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Retention {
    /// True if `cleanup.policy` includes `delete`.
    pub deletes: bool,
    /// The value of `retention.ms`. A negative value means no limit.
    pub ms: i64,
    /// The value of `retention.bytes`. A negative value means no limit.
    pub bytes: i64,
    /// True if a topic config or a dynamic broker config sets `ms`, so that `server.properties`
    /// cannot change it.
    pub is_ms_overridden: bool,
    pub is_bytes_overridden: bool,
}

/// Internal topics that retention does not delete from, whatever the broker's default
/// `cleanup.policy` is.
const COMPACTED_INTERNAL_TOPICS: [&str; 4] = [
    "__consumer_offsets",
    "__transaction_state",
    "__share_group_state",
    "__remote_log_metadata",
];

/// The broker settings that affect the simulation.
pub(crate) const SETTINGS: [&str; 16] = [
    "process.roles",
    "node.id",
    "broker.id",
    "log.segment.bytes",
    "log.index.size.max.bytes",
    "log.index.interval.bytes",
    "message.max.bytes",
    "log.preallocate",
    "log.retention.hours",
    "log.retention.minutes",
    "log.retention.ms",
    "log.retention.bytes",
    "log.cleanup.policy",
    "offsets.retention.minutes",
    "transactional.id.expiration.ms",
    "producer.id.expiration.ms",
];

/// The broker settings that suggest how many replicas a topic has. They affect the advice, but not
/// the simulated startup.
pub(crate) const REPLICATION_SETTINGS: [&str; 2] =
    ["default.replication.factor", "min.insync.replicas"];

const SEGMENT_INDEX_BYTES: &str = "segment.index.bytes";
const OFFSETS_RETENTION: &str = "offsets.retention.minutes";
const EXPIRATION_SETTINGS: [&str; 2] = [
    "transactional.id.expiration.ms",
    "producer.id.expiration.ms",
];
const MINUTE: i64 = 60_000;
const HOUR: i64 = 60 * MINUTE;

impl TopicSettings {
    /// Returns these broker defaults as they apply to a topic that has no overrides.
    fn for_topic(mut self, topic: &str) -> Self {
        self.retention.deletes &= !COMPACTED_INTERNAL_TOPICS.contains(&topic);
        self
    }

    /// Kafka's own defaults.
    const DEFAULT: Self = Self {
        segment_bytes: 1 << 30,
        segment_index_bytes: 10 << 20,
        index_interval_bytes: 4096,
        max_message_bytes: 1_048_588,
        preallocate: false,
        retention: Retention {
            deletes: true,
            ms: 7 * 24 * HOUR,
            bytes: -1,
            is_ms_overridden: false,
            is_bytes_overridden: false,
        },
    };

    /// Applies a setting given under its topic-level or broker-level name. Returns false if
    /// recovery does not use the setting.
    fn apply_setting(&mut self, key: &str, value: &str) -> Result<bool, BadSetting> {
        let bad = |takes| BadSetting {
            key: key.to_owned(),
            value: value.to_owned(),
            takes,
        };
        let size = || {
            java::parse_int(value.trim())
                .filter(|size| *size >= 0)
                .ok_or_else(|| bad("a whole number from 0 to 2147483647"))
        };
        let time = |unit: i64| {
            let number = java::parse_long(value.trim());
            let number = number.ok_or_else(|| bad("a whole number, or -1 for no limit"))?;
            Ok(match number {
                ..0 => -1,
                number => number.saturating_mul(unit),
            })
        };
        self.retention.is_ms_overridden |= key == "retention.ms";
        self.retention.is_bytes_overridden |= key == "retention.bytes";
        match key {
            // These identify the node and its role, and are checked when the directory is opened.
            "process.roles" | "node.id" | "broker.id" | file::VOTERS | file::ZOOKEEPER => {}
            file::CLEANER_ENABLED => {}
            "log.dirs" | "log.dir" | "metadata.log.dir" => {}
            _ if REPLICATION_SETTINGS.contains(&key) => {}
            _ if constraints::KEYS.contains(&key) => {}
            "segment.bytes" | "internal.segment.bytes" | "log.segment.bytes" => {
                self.segment_bytes = size()?.into();
            }
            SEGMENT_INDEX_BYTES | "log.index.size.max.bytes" => {
                self.segment_index_bytes = size()?.into();
            }
            "index.interval.bytes" | "log.index.interval.bytes" => {
                self.index_interval_bytes = size()?.into();
            }
            // Settings arrive sorted by name, so the finest unit is applied last and wins, as it
            // does in the broker.
            "log.retention.hours" => self.retention.ms = time(HOUR)?,
            "log.retention.minutes" => self.retention.ms = time(MINUTE)?,
            "retention.ms" | "log.retention.ms" => self.retention.ms = time(1)?,
            "retention.bytes" | "log.retention.bytes" => self.retention.bytes = time(1)?,
            "cleanup.policy" | "log.cleanup.policy" => {
                self.retention.deletes = value.split(',').any(|word| word.trim() == "delete");
            }
            "max.message.bytes" | "message.max.bytes" => self.max_message_bytes = size()?,
            "preallocate" | "log.preallocate" => {
                self.preallocate = match value.trim().to_ascii_lowercase().as_str() {
                    "true" => true,
                    "false" => false,
                    _ => return Err(bad("true or false")),
                };
            }
            _ => return Ok(false),
        }
        Ok(true)
    }

    fn segment_config(&self, policy: &ReleaseBehavior) -> SegmentConfig {
        SegmentConfig {
            index_interval_bytes: self.index_interval_bytes,
            segment_index_bytes: pos_of(self.segment_index_bytes),
            preallocated: self.preallocate.then(|| pos_of(self.segment_bytes)),
            largest_message: policy
                .checks_max_message_size
                .then_some(self.max_message_bytes),
        }
    }
}

/// Topic settings that are accepted without a warning although they do not affect the simulation.
const IRRELEVANT_TOPIC_SETTINGS: [&str; 2] = ["delete.retention.ms", "message.format.version"];

/// The result of resolving the user's settings against the defaults and the files.
pub(super) struct ResolvedSettings {
    pub settings: Settings,
    pub used: OptionsUsed,
    /// The keys that the user set and that recovery does not use.
    pub ignored: Vec<String>,
}

impl Settings {
    fn topic_settings(&self, topic: &str) -> TopicSettings {
        let known = self.topics.get(topic).copied();
        known.unwrap_or_else(|| self.default.for_topic(topic))
    }

    /// Returns the segment settings of a topic.
    pub(super) fn segment_config(&self, topic: &str, policy: &ReleaseBehavior) -> SegmentConfig {
        self.topic_settings(topic).segment_config(policy)
    }

    /// Returns the retention settings of a topic.
    pub(super) fn retention(&self, topic: &str) -> Retention {
        self.topic_settings(topic).retention
    }

    /// Applies the dynamic broker and topic configs from the cluster metadata. The user's settings
    /// take precedence. Invalid values are ignored, because the cluster has already validated its
    /// configs.
    pub(super) fn apply_cluster_configs(
        &mut self,
        of_broker: &BTreeMap<String, String>,
        of_topics: &BTreeMap<String, BTreeMap<String, String>>,
        options: &RecoveryOptions,
    ) {
        let mut running = self.default;
        for (key, value) in of_broker {
            if !options.settings.contains_key(key) {
                let _ = running.apply_setting(key, value);
            }
        }
        // Take only the retention settings from the dynamic broker configs, because the broker
        // applies those configs after it has loaded its logs.
        self.default.retention = running.retention;
        self.default.retention.is_ms_overridden |= of_broker.contains_key("log.retention.ms");
        self.default.retention.is_bytes_overridden |= of_broker.contains_key("log.retention.bytes");
        for topic in of_topics.keys().chain(options.topics.keys()) {
            let mut settings = self.default.for_topic(topic);
            let set = [of_topics.get(topic), options.topics.get(topic)];
            for (key, value) in set.into_iter().flatten().flatten() {
                let _ = settings.apply_setting(key, value);
            }
            self.topics.insert(topic.clone(), settings);
        }
    }

    /// Marks topics as compacted, unless they already have settings of their own.
    pub(super) fn mark_topics_compacted(&mut self, topics: impl Iterator<Item = String>) {
        for topic in topics {
            let mut settings = self.default;
            settings.retention.deletes = false;
            self.topics.entry(topic).or_insert(settings);
        }
    }

    /// Sets the startup time, which decides which producers have expired. From 3.4, producers have
    /// their own expiration setting; earlier releases keep them as long as transactional ids.
    pub(super) fn set_startup_time(&mut self, at: i64, has_producer_expiration: bool) {
        let [of_transactions, of_producers] = EXPIRATION_SETTINGS;
        let (setting, usual) = match has_producer_expiration {
            true => (of_producers, 24 * HOUR),
            false => (of_transactions, 7 * 24 * HOUR),
        };
        let kept = self.expirations.get(setting).copied();
        self.producers_since = Some(at.saturating_sub(kept.unwrap_or(usual)));
    }

    /// Returns true if a producer with this last timestamp has expired at startup.
    pub(super) fn is_producer_expired(&self, last_timestamp: i64) -> bool {
        self.producers_since
            .is_some_and(|since| last_timestamp <= since)
    }

    /// Returns how long committed offsets are retained, in milliseconds.
    pub(super) fn offsets_retention_ms(&self, policy: &ReleaseBehavior) -> i64 {
        let minutes = self.offsets_retention;
        minutes.map_or(
            policy.coordinator.default_offsets_retention_ms(),
            |minutes| minutes.saturating_mul(60_000),
        )
    }
}

/// Resolves the settings of a recovery from the request, the evidence in the files and Kafka's
/// defaults.
pub(super) fn resolve_settings(
    options: &RecoveryOptions,
    store: &Store,
) -> Result<ResolvedSettings, BadSetting> {
    let mut default = TopicSettings::DEFAULT;
    let mut assumed = BTreeMap::from([
        (SEGMENT_INDEX_BYTES.to_owned(), SettingSource::Default),
        ("index.interval.bytes".to_owned(), SettingSource::Default),
        ("max.message.bytes".to_owned(), SettingSource::Default),
        ("preallocate".to_owned(), SettingSource::Default),
    ]);
    if let Some(size) = preallocated_index_size(store) {
        default.segment_index_bytes = size;
        assumed.insert(SEGMENT_INDEX_BYTES.to_owned(), SettingSource::Files);
    }
    let (mut ignored, mut offsets_retention) = (Vec::new(), None);
    let mut expirations = BTreeMap::new();
    for (key, value) in &options.settings {
        // Skip lines of `server.properties` that are unused, unknown or invalid, and simulate
        // startup without them. An invalid line would make the broker exit, which is reported
        // separately.
        let is_used = SETTINGS.contains(&key.as_str());
        if options.is_set_by_config_file(key)
            && (!is_used
                || value == file::PROVIDED
                || file::violated_constraint(key, value, options).is_some())
        {
            continue;
        }
        if key == OFFSETS_RETENTION {
            offsets_retention = Some(parse_positive(key, value)?);
            continue;
        }
        if let Some(known) = EXPIRATION_SETTINGS.iter().find(|known| *known == key) {
            expirations.insert(*known, parse_positive(key, value)?);
            continue;
        }
        if default.apply_setting(key, value)? {
            let topic_key = key.strip_prefix("log.").unwrap_or(key);
            assumed.remove(topic_key);
            match key.as_str() {
                "log.index.size.max.bytes" => assumed.remove(SEGMENT_INDEX_BYTES),
                "message.max.bytes" => assumed.remove("max.message.bytes"),
                _ => None,
            };
        } else {
            ignored.push(key.clone());
        }
    }
    let mut topics = BTreeMap::new();
    for (topic, given) in &options.topics {
        let mut settings = default.for_topic(topic);
        for (key, value) in given {
            if !settings.apply_setting(key, value)?
                && !IRRELEVANT_TOPIC_SETTINGS.contains(&key.as_str())
            {
                ignored.push(key.clone());
            }
        }
        topics.insert(topic.clone(), settings);
    }
    let shown = |value: i64| Fact::word(value.to_string());
    let settings = BTreeMap::from([
        (
            SEGMENT_INDEX_BYTES.to_owned(),
            shown(default.segment_index_bytes),
        ),
        (
            "index.interval.bytes".to_owned(),
            shown(default.index_interval_bytes),
        ),
        (
            "max.message.bytes".to_owned(),
            shown(default.max_message_bytes.into()),
        ),
        (
            "preallocate".to_owned(),
            Fact::word(default.preallocate.to_string()),
        ),
    ]);
    ignored.sort();
    ignored.dedup();
    Ok(ResolvedSettings {
        settings: Settings {
            default,
            topics,
            offsets_retention,
            expirations,
            producers_since: None,
        },
        used: OptionsUsed {
            settings,
            assumed,
            at: None,
        },
        ignored,
    })
}

fn parse_positive(key: &str, value: &str) -> Result<i64, BadSetting> {
    let number = java::parse_int(value.trim()).filter(|number| *number > 0);
    number.map(i64::from).ok_or_else(|| BadSetting {
        key: key.to_owned(),
        value: value.to_owned(),
        takes: "a whole number from 1 to 2147483647",
    })
}

/// Infers `segment.index.bytes` from the files. After a crash, the active segment's index still has
/// its full size and ends in zeros.
fn preallocated_index_size(store: &Store) -> Option<i64> {
    let indexes = store.files();
    let indexes = indexes.filter(|(path, _)| !path.as_str().starts_with(layout::METADATA_DIR));
    let indexes = indexes.filter(|(path, _)| path.as_str().ends_with(layout::INDEX));
    let last: BTreeMap<StorePath, _> = indexes
        .map(|(path, file)| (path.parent(), (path, file)))
        .collect();
    last.into_values()
        .filter(|(_, file)| file.size() >= 8)
        .filter(|(_, file)| {
            let mut last = [1; 8];
            let at = file.size().saturating_sub(8);
            file.read_exact_at(at, &mut last).is_ok() && last == [0; 8]
        })
        .map(|(_, file)| crate::decode::num::long_of(file.size()))
        .max()
}

/// The settings of a topic that affect its segments.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SegmentConfig {
    pub index_interval_bytes: i64,
    pub segment_index_bytes: u64,
    /// The value of `segment.bytes`, if new segments are created at full size (`preallocate`).
    pub preallocated: Option<u64>,
    /// The value of `max.message.bytes`, if the release checks it during recovery.
    pub largest_message: Option<i32>,
}

impl SegmentConfig {
    /// The settings of the KRaft metadata log, which ignores the broker's log settings.
    pub const METADATA_LOG: Self = Self {
        index_interval_bytes: TopicSettings::DEFAULT.index_interval_bytes,
        segment_index_bytes: TopicSettings::DEFAULT.segment_index_bytes.unsigned_abs(),
        preallocated: None,
        largest_message: None,
    };
}
