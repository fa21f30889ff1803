//! The broker and topic settings that affect recovery, under Kafka's own names, and their defaults.
//! `inventory.tsv` says which broker settings matter.

pub(crate) mod constraints;
pub mod file;

use super::format::layout;
use super::release::ReleaseBehavior;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;
use storescope_bytes::decode::java;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::inventory::{EntryKind, Inventory};
use storescope_bytes::store::{Store, StorePath};
pub use storescope_model::broker::BadSetting;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::outcome::{OptionsUsed, SettingSource};
use storescope_model::{Fact, Finding};

/// Every setting of the broker, and every path that it writes.
pub(crate) static INVENTORY: LazyLock<Inventory> =
    LazyLock::new(|| Inventory::parse(include_str!("inventory.tsv")));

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
    /// The value of `remote.storage.enable`.
    is_tiered: bool,
    retention: Retention,
}

/// The retention settings of a topic, which decide when the broker deletes old segments.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Retention {
    /// True if `cleanup.policy` includes `delete`.
    pub deletes: bool,
    /// True if it includes `compact`.
    pub compacts: bool,
    /// The value of `retention.ms`. A negative value means no limit.
    pub ms: i64,
    /// The value of `retention.bytes`. A negative value means no limit.
    pub bytes: i64,
    /// True if a topic config or a dynamic broker config sets `ms`, so that `server.properties`
    /// cannot change it.
    pub is_ms_overridden: bool,
    pub is_bytes_overridden: bool,
}

impl Retention {
    /// Returns the retention time, or `None` if it is unlimited.
    pub fn max_age_ms(self) -> Option<i64> {
        (self.ms >= 0).then_some(self.ms)
    }

    /// Returns the size limit of a log, or `None` if it is unlimited.
    pub fn max_bytes(self) -> Option<i64> {
        (self.bytes >= 0).then_some(self.bytes)
    }
}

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
pub(crate) const REPLICATION_SETTINGS: [&str; 2] = ["default.replication.factor", MIN_IN_SYNC];

/// A partition with fewer in-sync replicas refuses every `acks=all` write.
pub(crate) const MIN_IN_SYNC: &str = "min.insync.replicas";

/// With this setting, a replica that is not in sync can be elected.
pub(crate) const UNCLEAN_ELECTION: &str = "unclean.leader.election.enable";

const SEGMENT_INDEX_BYTES: &str = "segment.index.bytes";
const INDEX_INTERVAL_BYTES: &str = "index.interval.bytes";
const MAX_MESSAGE_BYTES: &str = "max.message.bytes";
const PREALLOCATE: &str = "preallocate";
pub(crate) const REMOTE_STORAGE: &str = "remote.storage.enable";
const OFFSETS_RETENTION: &str = "offsets.retention.minutes";
const EXPIRATION_SETTINGS: [&str; 2] = [
    "transactional.id.expiration.ms",
    "producer.id.expiration.ms",
];
const BYTE: i64 = 1;
const MILLISECOND: i64 = 1;
const MINUTE: i64 = 60_000;
const HOUR: i64 = 60 * MINUTE;

impl TopicSettings {
    /// Returns these broker defaults as they apply to a topic that has no overrides.
    fn for_topic(mut self, topic: &str) -> Self {
        self.retention.deletes &= !super::topics::is_internal(topic);
        self
    }

    /// Kafka's own defaults.
    const DEFAULT: Self = Self {
        segment_bytes: 1 << 30,
        segment_index_bytes: 10 << 20,
        index_interval_bytes: 4096,
        max_message_bytes: 1_048_588,
        preallocate: false,
        is_tiered: false,
        retention: Retention {
            deletes: true,
            compacts: false,
            ms: 7 * 24 * HOUR,
            bytes: -1,
            is_ms_overridden: false,
            is_bytes_overridden: false,
        },
    };

    /// Applies a setting given under its topic-level or broker-level name. Returns false if
    /// storescope does not use the setting.
    fn apply_setting(&mut self, key: &str, value: &str) -> Result<bool, BadSetting> {
        let size = || parse_size(key, value);
        let limit_in = |unit| parse_limit(key, value, unit);
        // A topic-level name overrides `server.properties`.
        self.retention.is_ms_overridden |= key == "retention.ms";
        self.retention.is_bytes_overridden |= key == "retention.bytes";
        match key {
            "segment.bytes" | "internal.segment.bytes" | "log.segment.bytes" => {
                self.segment_bytes = size()?.into();
            }
            SEGMENT_INDEX_BYTES | "log.index.size.max.bytes" => {
                self.segment_index_bytes = size()?.into();
            }
            INDEX_INTERVAL_BYTES | "log.index.interval.bytes" => {
                self.index_interval_bytes = size()?.into();
            }
            // Settings arrive sorted by name, so the finest unit is applied last and wins, as it
            // does in the broker.
            "log.retention.hours" => self.retention.ms = limit_in(HOUR)?,
            "log.retention.minutes" => self.retention.ms = limit_in(MINUTE)?,
            "retention.ms" | "log.retention.ms" => self.retention.ms = limit_in(MILLISECOND)?,
            "retention.bytes" | "log.retention.bytes" => self.retention.bytes = limit_in(BYTE)?,
            "cleanup.policy" | "log.cleanup.policy" => {
                self.retention.deletes = value.split(',').any(|policy| policy.trim() == "delete");
                self.retention.compacts = value.split(',').any(|policy| policy.trim() == "compact");
            }
            MAX_MESSAGE_BYTES | "message.max.bytes" => self.max_message_bytes = size()?,
            PREALLOCATE | "log.preallocate" => self.preallocate = parse_flag(key, value)?,
            REMOTE_STORAGE => self.is_tiered = parse_flag(key, value)?,
            _ => return Ok(is_used_outside_recovery(key)),
        }
        Ok(true)
    }

    /// Returns the settings that the report lists, under their topic-level names.
    fn reported_values(&self) -> BTreeMap<String, Fact> {
        [
            (SEGMENT_INDEX_BYTES, self.segment_index_bytes.to_string()),
            (INDEX_INTERVAL_BYTES, self.index_interval_bytes.to_string()),
            (MAX_MESSAGE_BYTES, self.max_message_bytes.to_string()),
            (PREALLOCATE, self.preallocate.to_string()),
        ]
        .into_iter()
        .map(|(key, value)| (key.to_owned(), Fact::word(value)))
        .collect()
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
    const KAFKA_DEFAULTS: Self = Self {
        default: TopicSettings::DEFAULT,
        topics: BTreeMap::new(),
        offsets_retention: None,
        expirations: BTreeMap::new(),
        producers_since: None,
    };

    /// Applies a broker setting. Returns false if storescope does not use it.
    fn apply_broker_setting(&mut self, key: &str, value: &str) -> Result<bool, BadSetting> {
        if key == OFFSETS_RETENTION {
            self.offsets_retention = Some(parse_positive(key, value)?);
        } else if let Some(name) = EXPIRATION_SETTINGS.into_iter().find(|name| *name == key) {
            self.expirations.insert(name, parse_positive(key, value)?);
        } else {
            return self.default.apply_setting(key, value);
        }
        Ok(true)
    }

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

    /// Returns true if the topic has segments in remote storage, or will have.
    pub(super) fn is_tiered(&self, topic: &str) -> bool {
        self.topic_settings(topic).is_tiered
    }

    /// Applies the dynamic broker and topic configs from the cluster metadata. The user's settings
    /// take precedence. Invalid values are ignored, because the cluster has already validated its
    /// configs.
    pub(super) fn apply_cluster_configs(
        &mut self,
        broker_configs: &BTreeMap<String, String>,
        topic_configs: &BTreeMap<String, BTreeMap<String, String>>,
        options: &RecoveryOptions,
    ) {
        // Topics inherit the broker settings, so those are applied first.
        self.apply_dynamic_retention(broker_configs, options);
        for topic in topic_configs.keys().chain(options.topics.keys()) {
            let mut settings = self.default.for_topic(topic);
            let overrides = [topic_configs.get(topic), options.topics.get(topic)];
            for (key, value) in overrides.into_iter().flatten().flatten() {
                let _ = settings.apply_setting(key, value);
            }
            self.topics.insert(topic.clone(), settings);
        }
    }

    /// Applies the retention settings among the dynamic broker configs. The others do not affect
    /// recovery, because the broker applies dynamic configs after it has loaded its logs.
    fn apply_dynamic_retention(
        &mut self,
        broker_configs: &BTreeMap<String, String>,
        options: &RecoveryOptions,
    ) {
        let mut running_broker = self.default;
        for (key, value) in broker_configs {
            if !options.settings.contains_key(key) {
                // The cluster has already validated this value.
                let _ = running_broker.apply_setting(key, value);
            }
        }
        self.default.retention = running_broker.retention;
        self.default.retention.is_ms_overridden |= broker_configs.contains_key("log.retention.ms");
        self.default.retention.is_bytes_overridden |=
            broker_configs.contains_key("log.retention.bytes");
    }

    /// Applies the user's topic settings. Returns the keys to report as ignored.
    fn apply_topic_overrides(
        &mut self,
        options: &RecoveryOptions,
    ) -> Result<Vec<String>, BadSetting> {
        let mut ignored = Vec::new();
        for (topic, overrides) in &options.topics {
            let mut settings = self.default.for_topic(topic);
            for (key, value) in overrides {
                let is_used = settings.apply_setting(key, value)?;
                if !is_used && !IRRELEVANT_TOPIC_SETTINGS.contains(&key.as_str()) {
                    ignored.push(key.clone());
                }
            }
            self.topics.insert(topic.clone(), settings);
        }
        Ok(ignored)
    }

    /// Marks topics as compacted, unless they already have settings of their own.
    pub(super) fn mark_topics_compacted(&mut self, topics: impl Iterator<Item = String>) {
        for topic in topics {
            let mut settings = self.default;
            settings.retention.deletes = false;
            settings.retention.compacts = true;
            self.topics.entry(topic).or_insert(settings);
        }
    }

    /// Marks topics as tiered.
    pub(super) fn mark_topics_tiered(&mut self, topics: Vec<String>) {
        for topic in topics {
            self.topics.entry(topic).or_insert(self.default).is_tiered = true;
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
    let mut settings = Settings::KAFKA_DEFAULTS;
    // This holds the source of each reported setting that the user has not set.
    let mut assumed: BTreeMap<String, SettingSource> = settings
        .default
        .reported_values()
        .into_keys()
        .map(|key| (key, SettingSource::Default))
        .collect();
    if let Some(size) = preallocated_index_size(store) {
        settings.default.segment_index_bytes = size;
        assumed.insert(SEGMENT_INDEX_BYTES.to_owned(), SettingSource::Files);
    }
    let mut ignored = BTreeSet::new();
    for (key, value) in &options.settings {
        if is_skipped_config_line(key, value, options) || INVENTORY.limit_setting(key).is_some() {
            continue;
        }
        let is_used = settings.apply_broker_setting(key, value)?;
        if is_used {
            assumed.remove(topic_level_name(key));
        } else {
            ignored.insert(key.clone());
        }
    }
    // Topics inherit the broker settings, so their overrides are applied last.
    ignored.extend(settings.apply_topic_overrides(options)?);
    Ok(ResolvedSettings {
        used: OptionsUsed {
            settings: settings.default.reported_values(),
            assumed,
            at: None,
        },
        settings,
        ignored: ignored.into_iter().collect(),
    })
}

/// Returns a limit for each setting whose value has an effect that is not simulated.
pub(super) fn unsimulated_setting_findings(
    options: &RecoveryOptions,
) -> impl Iterator<Item = Finding> {
    INVENTORY.limit_settings().filter_map(|limit| {
        let value = options.settings.get(limit.name)?;
        (!limit.is_default(value)).then(|| Finding::unsimulated_setting(limit.name))
    })
}

/// Returns true for a line of `server.properties` that is unused, unknown or invalid. Startup is
/// simulated without it. An invalid line would make the broker exit, which is reported separately.
fn is_skipped_config_line(key: &str, value: &str, options: &RecoveryOptions) -> bool {
    options.is_set_by_config_file(key)
        && (!SETTINGS.contains(&key)
            || value == file::PROVIDED
            || file::violated_constraint(key, value, options).is_some())
}

/// Returns true for a setting that is checked when the directory is opened, such as the node's id
/// and role, or that affects only the advice.
fn is_used_outside_recovery(key: &str) -> bool {
    INVENTORY.simulates(EntryKind::Setting, key)
        || INVENTORY.simulates(EntryKind::HostSetting, key)
        || constraints::KEYS.contains(&key)
}

/// Returns the topic-level name of a broker setting that the report lists.
fn topic_level_name(key: &str) -> &str {
    match key {
        "log.index.size.max.bytes" => SEGMENT_INDEX_BYTES,
        "message.max.bytes" => MAX_MESSAGE_BYTES,
        _ => key.strip_prefix("log.").unwrap_or(key),
    }
}

fn bad_setting(key: &str, value: &str, takes: &'static str) -> BadSetting {
    BadSetting {
        key: key.to_owned(),
        value: value.to_owned(),
        takes,
    }
}

fn parse_positive(key: &str, value: &str) -> Result<i64, BadSetting> {
    let number = java::parse_int(value.trim()).filter(|number| *number > 0);
    number
        .map(i64::from)
        .ok_or_else(|| bad_setting(key, value, "a whole number from 1 to 2147483647"))
}

fn parse_size(key: &str, value: &str) -> Result<i32, BadSetting> {
    let size = java::parse_int(value.trim()).filter(|size| *size >= 0);
    size.ok_or_else(|| bad_setting(key, value, "a whole number from 0 to 2147483647"))
}

/// Parses a retention limit in multiples of `unit`. Any negative number means no limit, or -1.
fn parse_limit(key: &str, value: &str, unit: i64) -> Result<i64, BadSetting> {
    match java::parse_long(value.trim()) {
        Some(..0) => Ok(-1),
        Some(number) => Ok(number.saturating_mul(unit)),
        None => Err(bad_setting(
            key,
            value,
            "a whole number, or -1 for no limit",
        )),
    }
}

fn parse_flag(key: &str, value: &str) -> Result<bool, BadSetting> {
    match value.trim().to_ascii_lowercase().as_str() {
        "true" => Ok(true),
        "false" => Ok(false),
        _ => Err(bad_setting(key, value, "true or false")),
    }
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
        .map(|(_, file)| storescope_bytes::decode::num::long_of(file.size()))
        .max()
}

/// The settings of a topic that affect its segments.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_inventory_classifies_every_recorded_setting_and_path() {
        recorded::inventory::assert_classifies(
            &INVENTORY,
            include_str!("../../../../tests/cases/hosts/kafka-settings.tsv"),
            include_str!("../../../../tests/cases/hosts/kafka-paths.txt"),
        );
    }
}
