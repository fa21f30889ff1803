//! Interprets the lines of `broker.conf` as a given version of the broker does.
//!
//! The broker reports nothing about a line that it cannot use, and keeps its default. It trims
//! neither numbers nor booleans, and it trims strings only since 5.2.
//!
//! Source: `MixAll#properties2Object`, and the setters of `MessageStoreConfig` and `BrokerConfig`
//! (4.4 to 5.5).

use super::{
    COMPACTION, CONFIG_VERSION, DEFAULT_MAX_MESSAGE_SIZE, EXTENSION_SIZE, FLUSH_TYPE,
    IN_SYNC_REPLICAS, INVENTORY, LOG_FOLDERS, NAME_SERVERS, PREFERRED_QUEUES,
    SEPARATE_QUEUE_FOLDER, SERVER_SIDE_RESET, SINGLE_DATABASE, Settings, TIMER, TIMER_SKIPS_ERRORS,
    WARNING_RATIO,
};
use crate::ids;
use crate::release::Release;
use std::borrow::Cow;
use std::collections::BTreeMap;
use storescope_bytes::decode::java;
use storescope_bytes::decode::properties::{BYTE_ORDER_MARK, has_malformed_unicode_escape};
use storescope_bytes::store::inventory::EntryKind;
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::{Fact, Facts, Finding, Scope, Severity};

/// The two settings whose names were misspelled up to 4.5.1, each as its old and its new name.
const RENAMED_SETTINGS: [(&str, &str); 2] = [
    ("mapedFileSizeCommitLog", "mappedFileSizeCommitLog"),
    ("mapedFileSizeConsumeQueue", "mappedFileSizeConsumeQueue"),
];
const RENAMED_IN: &str = "4.5.2";

/// Settings that older versions do not know, by the version that introduced their setters.
const SETTINGS_BY_FIRST_VERSION: &[(&str, &[&str])] = &[
    ("4.5.0", &["enableDLegerCommitLog", "dLegerPeers"]),
    ("4.9.3", &["enableLmq", "enableMultiDispatch"]),
    ("4.9.4", &["storePathDLedgerCommitLog"]),
    (
        "5.0.0",
        &["enableControllerMode", "diskSpaceCleanForciblyRatio"],
    ),
    ("5.0.0", &TIMER),
    ("5.0.0", &["storePathEpochFile"]),
    ("5.0.0", &["recheckReputOffsetFromCq", "timerStopEnqueue"]),
    (
        "5.0.0",
        &[IN_SYNC_REPLICAS, WARNING_RATIO, "replicasPerDiskPartition"],
    ),
    ("5.1.0", &COMPACTION),
    ("5.1.0", &[SERVER_SIDE_RESET]),
    ("5.1.0", &["enableBuildConsumeQueueConcurrently"]),
    ("5.1.1", &["storePathBrokerIdentity"]),
    ("5.1.4", &["storeType"]),
    (
        "5.2.0",
        &[
            "enabledAppendPropCRC",
            "forceVerifyPropCRC",
            TIMER_SKIPS_ERRORS,
        ],
    ),
    ("5.3.0", &["readUnCommitted"]),
    ("5.3.1", &[super::DOUBLE_WRITE]),
    (
        "5.3.4",
        &[
            PREFERRED_QUEUES,
            "combineAssignOffsetCQType",
            "combineCQLoadingCQTypes",
            "combineCQMaxExtraSearchCommitLogFiles",
            "enableAcceleratedRecovery",
            "timerWheelSnapshotFlush",
            SINGLE_DATABASE,
        ],
    ),
    (
        "5.4.0",
        &[
            "commitLogRecoverMaxNum",
            "indexFileReadEnable",
            "indexFileWriteEnable",
            "indexRocksDBEnable",
            "timerRocksDBEnable",
            "transRocksDBEnable",
        ],
    ),
    (
        "5.5.0",
        &[
            "checkCommitLogOffsetOnRecover",
            "combineCQUseRocksdbForLmq",
            SEPARATE_QUEUE_FOLDER,
        ],
    ),
    ("5.5.1", &["rocksdbCQSelectiveDoubleWriteEnable"]),
];

const STRING_SETTINGS: [&str; 13] = [
    FLUSH_TYPE,
    CONFIG_VERSION,
    "messageStorePlugIn",
    "messageDelayLevel",
    "storeType",
    "deleteWhen",
    "brokerRole",
    "dLegerPeers",
    "combineCQLoadingCQTypes",
    "combineAssignOffsetCQType",
    PREFERRED_QUEUES,
    LOG_FOLDERS,
    NAME_SERVERS,
];
/// The numeric settings that the broker raises to a minimum.
const CLAMPED_SETTINGS: [&str; 4] = [
    WARNING_RATIO,
    "diskMaxUsedSpaceRatio",
    "diskSpaceCleanForciblyRatio",
    "timerPrecisionMs",
];
const ROLES: [&str; 3] = ["ASYNC_MASTER", "SYNC_MASTER", "SLAVE"];

/// Returns the setting that a key names or is meant to name, if it is one that storescope uses.
pub(crate) fn intended_setting(key: &str) -> Option<&'static str> {
    let current = INVENTORY
        .relevant(EntryKind::Setting)
        .map(|name| (name, name));
    let key = key.strip_prefix(BYTE_ORDER_MARK).unwrap_or(key);
    let mut names = current.chain(RENAMED_SETTINGS);
    let (_, setting) = names.find(|(name, _)| name.eq_ignore_ascii_case(key))?;
    Some(setting)
}

/// The name prefixes of the `BrokerController` settings for thread pool sizes (`…ThreadPoolNums`).
/// `POOL_QUEUES` has the prefixes of the settings for the pools' queue sizes
/// (`…PoolQueueCapacity`).
const POOL_THREADS: &str = "sendMessage pullMessage litePullMessage putMessageFuture ackMessage processReplyMessage queryMessage \
    adminBroker clientManage consumerManage heartbeat endTransaction loadBalanceProcessor";
const POOL_QUEUES: &str = "sendThread putThread pullThread litePullThread ackThread replyThread queryThread adminBrokerThread \
    clientManagerThread consumerManagerThread heartbeatThread endTransaction loadBalanceThread";

/// Returns true if a line sets the size of a thread pool or of its queue to 0 or less. Java rejects
/// that, so the broker does not start.
pub(crate) fn is_nonpositive_pool_size(key: &str, value: &str) -> bool {
    let sizes = |pools: &str, ending| {
        let pool = key.strip_suffix(ending);
        pool.is_some_and(|pool| pools.split(' ').any(|known| known == pool))
    };
    (sizes(POOL_THREADS, "ThreadPoolNums") || sizes(POOL_QUEUES, "PoolQueueCapacity"))
        && java::parse_int(value).is_some_and(|size| size <= 0)
}

/// Returns the old, misspelled name of a setting if `release` still uses it.
pub(crate) fn legacy_setting_name(setting: &str, release: &Release) -> Option<&'static str> {
    let (old, _) = RENAMED_SETTINGS
        .into_iter()
        .find(|(_, new)| *new == setting)?;
    (!release.is_since(RENAMED_IN)).then_some(old)
}

/// Returns the key under which `release` reads a setting, if it does.
pub(crate) fn key_in_release<'s>(setting: &'s str, release: &Release) -> Option<&'s str> {
    let mut versions = SETTINGS_BY_FIRST_VERSION.iter();
    let is_too_new =
        versions.any(|(since, new)| new.contains(&setting) && !release.is_since(since));
    (!is_too_new).then(|| legacy_setting_name(setting, release).unwrap_or(setting))
}

/// Replaces the old, misspelled name of a setting with the current one.
fn current_setting_name(key: &str) -> &str {
    let renamed = RENAMED_SETTINGS.iter().find(|(old, _)| *old == key);
    renamed.map_or(key, |(_, new)| new)
}

/// Returns `options` with the version set to the detected `release`, so that `broker.conf` is
/// interpreted as that release would do. They are unchanged if they already name a version or
/// have no settings file.
pub(crate) fn with_detected_release<'a>(
    options: &'a RecoveryOptions,
    release: &Release,
) -> Cow<'a, RecoveryOptions> {
    match options.release.is_none() && options.file_settings.is_some() {
        true => Cow::Owned(RecoveryOptions {
            release: Some(release.asked.clone()),
            ..options.clone()
        }),
        false => Cow::Borrowed(options),
    }
}

/// The settings that take effect, and a finding for each line of `broker.conf` that does not have
/// its intended effect.
#[derive(Default)]
pub(crate) struct EffectiveSettings {
    pub settings: BTreeMap<String, String>,
    /// The size settings whose line the broker ignores. They have the broker's default, even if the
    /// store's files have another size.
    pub defaulted: Vec<&'static str>,
    pub findings: Vec<Finding>,
}

impl EffectiveSettings {
    /// Returns the effective value of a setting, if it has one.
    pub fn get(&self, key: &str) -> Option<&str> {
        self.settings.get(key).map(String::as_str)
    }

    /// Returns true if a setting is `true`, in any letter case.
    pub fn is_enabled(&self, key: &str) -> bool {
        self.get(key)
            .is_some_and(|value| value.eq_ignore_ascii_case("true"))
    }
}

/// Works out which settings take effect. `inferred` holds the sizes inferred from the store's
/// files. Settings that do not come from a file are trimmed and given their current names, but
/// are left for the caller to validate.
pub(crate) fn resolve_effective_settings(
    options: &RecoveryOptions,
    inferred: &Settings,
) -> EffectiveSettings {
    let mut reader = SettingsReader::new(options, inferred);
    let mut unrecognised_lines = Vec::new();
    let mut passed_through = BTreeMap::new();
    for (key, value) in &options.settings {
        let is_from_file = options.is_set_by_config_file(key);
        if is_from_file && let Some(setting) = intended_setting(key) {
            if key_in_release(setting, &reader.release) == Some(key) {
                reader.read_line(setting, value);
            } else {
                unrecognised_lines.push((key, setting, value));
            }
            continue;
        }
        // Such a line sets nothing, and the preflight checks report it.
        if is_from_file && line_stops_broker(key, value) {
            continue;
        }
        // If both spellings of a setting are given, the old one sorts first and wins. The old one
        // must win, because a repair plan for an old broker version uses it.
        passed_through
            .entry(current_setting_name(key).to_owned())
            .or_insert_with(|| value.trim().to_owned());
    }
    reader.resolved.settings.extend(passed_through);
    // A key that this release does not know matters only if nothing else has set its setting.
    for (key, setting, value) in unrecognised_lines {
        if reader.resolved.get(setting).is_none() {
            reader.read_unknown_key(key, setting, value);
        }
    }
    reader.resolved
}

/// Reports a storage format that the files have, but that the settings file does not select.
pub(crate) fn unset_format_finding(options: &RecoveryOptions, used: &Settings) -> Option<Finding> {
    options.file_settings.as_ref()?;
    let formats = [
        (
            "storeType",
            super::ROCKSDB_STORE_TYPE,
            used.has_rocksdb_queues(),
        ),
        ("enableDLegerCommitLog", "true", used.dledger_commit_log),
    ];
    let mut formats = formats.into_iter();
    let (key, value, _) =
        formats.find(|(key, _, is_used)| *is_used && !options.settings.contains_key(*key))?;
    Some(Finding::needed_setting(key, value))
}

/// Reports a file size that is not the default, although the settings file does not set it. The
/// simulation has `used` the size of the files, because the broker may get other settings.
pub(crate) fn unset_size_finding(
    options: &RecoveryOptions,
    used: &Settings,
    release: &Release,
) -> Option<Finding> {
    options.file_settings.as_ref()?;
    let is_set = |setting| {
        options
            .settings
            .keys()
            .any(|key| intended_setting(key) == Some(setting))
    };
    let sizes = |all: &Settings| {
        [
            (
                "mappedFileSizeCommitLog",
                true,
                all.mapped_file_size_commit_log,
            ),
            (
                "mappedFileSizeConsumeQueue",
                true,
                all.mapped_file_size_consume_queue,
            ),
            (
                "mappedFileSizeTimerLog",
                all.timer.wheel_enable,
                all.timer.mapped_file_size_timer_log,
            ),
            (
                EXTENSION_SIZE,
                is_set(super::EXTENSION) && all.consume_queue_ext,
                all.mapped_file_size_consume_queue_ext,
            ),
        ]
    };
    let mut pairs = sizes(used).into_iter().zip(sizes(&Settings::default()));
    let ((setting, _, size), _) = pairs.find(|&((setting, is_used, size), (.., default))| {
        is_used && size != default && !is_set(setting)
    })?;
    let key = legacy_setting_name(setting, release).unwrap_or(setting);
    let facts = facts! { key = key, size = size };
    Some(Finding::new(
        ids::CONF_LACKS_SIZE,
        Severity::Warning,
        None,
        facts,
    ))
}

/// Returns true if a line of `broker.conf` is malformed or gives an invalid thread pool size.
fn line_stops_broker(key: &str, value: &str) -> bool {
    has_malformed_unicode_escape(value) || is_nonpositive_pool_size(key, value)
}

/// Interprets settings lines for one release and collects the findings.
struct SettingsReader<'o> {
    release: Release,
    inferred: &'o Settings,
    resolved: EffectiveSettings,
}

impl<'o> SettingsReader<'o> {
    /// Creates a reader for the requested release, or for the assumed one if `options` names no
    /// valid release.
    fn new(options: &RecoveryOptions, inferred: &'o Settings) -> Self {
        let name = options.release.as_deref();
        let release = name.and_then(|name| Release::parse(name).ok());
        Self {
            release: release.unwrap_or_else(Release::assumed),
            inferred,
            resolved: EffectiveSettings::default(),
        }
    }

    fn read_line(&mut self, setting: &'static str, value: &str) {
        if let Some(default) = numeric_setting(&Settings::default(), setting) {
            self.read_number_line(setting, value, default);
        } else if STRING_SETTINGS.contains(&setting) {
            self.read_string_line(setting, value);
        } else {
            let is_true = value.eq_ignore_ascii_case("true");
            if !is_true && !value.eq_ignore_ascii_case("false") {
                let is_meant = value.trim().eq_ignore_ascii_case("false");
                let is_spaced = value.trim_end().eq_ignore_ascii_case("true");
                let finding = line_finding(
                    ids::CONF_READ_AS_FALSE,
                    setting,
                    !is_meant,
                    facts! { key = setting },
                );
                self.resolved
                    .findings
                    .push(finding.caused_by_space(is_spaced.then_some(setting)));
            }
            self.set(setting, &is_true);
        }
    }

    /// Applies a numeric setting from the configuration file. A value that does not parse leaves
    /// the default, and is reported.
    fn read_number_line(&mut self, setting: &'static str, value: &str, default: i64) {
        let parse = |value| match setting {
            "brokerId" => java::parse_long(value),
            _ => java::parse_int(value).map(i64::from),
        };
        match parse(value) {
            // `Settings` takes only positive values, and raises 1 to the broker's minimum.
            Some(..=0) if CLAMPED_SETTINGS.contains(&setting) => {
                self.set(setting, &1);
            }
            // A size that is not positive cannot be simulated, so it limits the result.
            Some(..=0) if is_size_setting(setting) => {
                let finding = Finding::unsimulated_setting(setting);
                self.resolved.findings.push(finding);
            }
            Some(number) => self.set(setting, &number),
            None => {
                self.override_inferred_size(setting, default);
                self.report_bad_value(setting, &default, parse(value.trim()).as_ref());
            }
        }
    }

    fn read_string_line(&mut self, setting: &'static str, value: &str) {
        let value = match self.release.is_since("5.2.0") {
            true => value.trim_matches(|letter| letter <= ' '),
            false => value,
        };
        if setting == "brokerRole" && !ROLES.contains(&value) {
            let [default, ..] = ROLES;
            let trimmed = ROLES.iter().find(|role| **role == value.trim());
            return self.report_bad_value(setting, &default, trimmed);
        }
        if setting == "deleteWhen" && !super::is_hour_list(value) {
            self.report(ids::CONF_RETENTION_FAILS, setting, true, facts! {});
        }
        self.set(setting, &value);
    }

    /// Handles a `broker.conf` line whose key this broker version does not recognise. If the line
    /// gives the size that the store's files have, an earlier broker honoured it. This version will
    /// use the default size instead.
    fn read_unknown_key(&mut self, key: &str, setting: &'static str, value: &str) {
        let default = numeric_setting(&Settings::default(), setting);
        let on_disk = numeric_setting(self.inferred, setting).filter(|size| Some(*size) != default);
        let was_effective = on_disk.is_some() && java::parse_long(value.trim()) == on_disk;
        let key = key.strip_prefix(BYTE_ORDER_MARK).unwrap_or(key);
        let release = Fact::word(self.release.asked.clone());
        let Some(spelling) = key_in_release(setting, &self.release) else {
            let facts = facts! { key = setting, release = release };
            return self.report(ids::CONF_KEY_TOO_NEW, setting, false, facts);
        };
        if let Some(default) = default.filter(|_| was_effective) {
            self.override_inferred_size(setting, default);
        }
        let matters = was_effective || key.eq_ignore_ascii_case(spelling);
        let facts =
            facts! { key = Fact::word(key.to_owned()), spelling = spelling, release = release };
        let id = match key == spelling {
            true => ids::CONF_KEY_AFTER_BOM,
            false => ids::CONF_KEY_UNKNOWN,
        };
        self.report(id, key, matters, facts);
    }

    fn set(&mut self, setting: &str, value: &dyn ToString) {
        self.resolved
            .settings
            .insert(setting.to_owned(), value.to_string());
    }

    /// Makes the default override a size that was inferred from the files. Other numeric settings
    /// are never inferred, so they already have their default.
    fn override_inferred_size(&mut self, setting: &'static str, default: i64) {
        if is_size_setting(setting) {
            self.set(setting, &default);
            self.resolved.defaulted.push(setting);
        }
    }

    /// Reports a value that the broker ignores. `trimmed` is the value that it would have read
    /// without the spaces, which may be the default anyway.
    fn report_bad_value<V: PartialEq + ToString>(
        &mut self,
        setting: &'static str,
        default: &V,
        trimmed: Option<&V>,
    ) {
        let facts = facts! { key = setting, default = Fact::word(default.to_string()) };
        let finding = line_finding(
            ids::CONF_VALUE_IGNORED,
            setting,
            trimmed != Some(default),
            facts,
        );
        self.resolved
            .findings
            .push(finding.caused_by_space(trimmed.and(Some(setting))));
    }

    fn report(&mut self, id: &str, key: &str, matters: bool, facts: Facts) {
        self.resolved
            .findings
            .push(line_finding(id, key, matters, facts));
    }
}

/// Creates a finding about a line of `broker.conf`. It is a warning only if the line `matters`.
fn line_finding(id: &str, key: &str, matters: bool, facts: Facts) -> Finding {
    let severity = if matters {
        Severity::Warning
    } else {
        Severity::Info
    };
    Finding::new(id, severity, None, facts).about(Scope::setting(key))
}

/// Returns true for a setting that gives a file size or a capacity. Its value must be positive, and
/// most can be inferred from the files.
fn is_size_setting(setting: &str) -> bool {
    setting.contains("FileSize")
        || ["maxHashSlotNum", "maxIndexNum", "timerRollWindowSlot"].contains(&setting)
}

/// Returns the value of a numeric setting, or `None` for a setting of another type.
fn numeric_setting(settings: &Settings, setting: &str) -> Option<i64> {
    Some(match setting {
        "mappedFileSizeCommitLog" => settings.mapped_file_size_commit_log.into(),
        "mappedFileSizeConsumeQueue" => settings.mapped_file_size_consume_queue.into(),
        EXTENSION_SIZE => settings.mapped_file_size_consume_queue_ext.into(),
        "maxHashSlotNum" => settings.max_hash_slot_num.into(),
        "maxIndexNum" => settings.max_index_num.into(),
        "commitLogRecoverMaxNum" => settings.commit_log_recover_max_num.into(),
        "combineCQMaxExtraSearchCommitLogFiles" => settings.double_write.extra_files.into(),
        "compactionMappedFileSize" => settings.compaction.mapped_file_size.into(),
        "compactionCqMappedFileSize" => settings.compaction.cq_mapped_file_size.into(),
        "fileReservedTime" => settings.file_reserved_time.into(),
        "diskMaxUsedSpaceRatio" => settings.disk_max_used_space_ratio.into(),
        "diskSpaceCleanForciblyRatio" => settings.disk_space_clean_forcibly_ratio.into(),
        WARNING_RATIO => settings.disk_space_warning_level_ratio.into(),
        IN_SYNC_REPLICAS | "replicasPerDiskPartition" => 1,
        "timerPrecisionMs" => settings.timer.precision_ms,
        "timerRollWindowSlot" => settings.timer.roll_window_slot,
        "mappedFileSizeTimerLog" => settings.timer.mapped_file_size_timer_log.into(),
        "maxMessageSize" => DEFAULT_MAX_MESSAGE_SIZE.into(),
        "listenPort" => 10911,
        "haListenPort" => 10912,
        "brokerId" => 0,
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_version_reads_exactly_the_settings_that_its_class_has_setters_for() {
        let recorded = include_str!("../../../../tests/cases/rocketmq/setters.tsv");
        let rows = recorded.lines().map(|row| row.split_once('\t').unwrap());
        let added = rows.clone().flat_map(|(_, changes)| changes.split(' '));
        let mut used = Vec::from_iter(added.filter_map(|change| change.strip_prefix('+')));
        used.retain(|key| intended_setting(key) == Some(key) || key.starts_with("storePath"));
        assert!(used.len() > 45, "{used:?}");
        let mut setters = Vec::new();
        for (version, changes) in rows {
            for change in changes.split_whitespace() {
                match change.split_at(1) {
                    ("+", key) => setters.push(key),
                    (_, key) => setters.retain(|known| *known != key),
                }
            }
            let release = Release::parse(version).unwrap();
            for setting in &used {
                let mut keys = setters.iter().copied();
                let key = keys.find(|key| current_setting_name(key) == *setting);
                assert_eq!(key_in_release(setting, &release), key, "{version}");
            }
        }
    }
}
