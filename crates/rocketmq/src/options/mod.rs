//! The `MessageStoreConfig` settings that recovery reads, under the broker's own names.
//!
//! A setting that the user does not give is inferred from the store's files if possible, and
//! otherwise has the broker's default. `inventory.tsv` says which settings matter.

pub(crate) mod file;

use super::format::auxiliary::AuxiliaryStore;
use super::format::layout::{self, EPOCHS, FileRole, IDENTITY, Layout};
use super::format::{consume_queue, index_file, index_geometry};
use super::release::{ConfirmOffset, SupportedRelease};
use super::rules;
use std::collections::BTreeMap;
use std::sync::LazyLock;
use storescope_bytes::decode::{java, num};
use storescope_bytes::store::inventory::{Entry, EntryKind, Inventory};
use storescope_bytes::store::{Store, StorePath};
pub use storescope_model::broker::BadSetting;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::outcome::{OptionsUsed, SettingSource};
use storescope_model::versions::release::ActiveRules;
use storescope_model::{Fact, Finding};

/// Every setting of the broker, and every path that it writes.
pub(crate) static INVENTORY: LazyLock<Inventory> =
    LazyLock::new(|| Inventory::parse(include_str!("inventory.tsv")));

/// The broker settings for one simulated recovery. Sizes are `i32` because the broker keeps them in
/// Java `int`s.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settings {
    pub mapped_file_size_commit_log: i32,
    pub mapped_file_size_consume_queue: i32,
    pub max_hash_slot_num: i32,
    pub max_index_num: i32,
    pub message_index_enable: bool,
    pub message_index_safe: bool,
    pub check_crc_on_recover: bool,
    pub duplication_enable: bool,
    pub message_delay_level: String,
    /// `enabledAppendPropCRC`, available since 5.2.
    pub enabled_append_prop_crc: bool,
    pub force_verify_prop_crc: bool,
    /// `commitLogRecoverMaxNum`, available since 5.4.
    pub commit_log_recover_max_num: i32,
    /// `checkCommitLogOffsetOnRecover`, available since 5.5.
    pub check_commit_log_offset_on_recover: bool,
    /// One or more directories that are read as a single commit log; see
    /// [`super::open::log_roots`].
    pub store_path_commit_log: String,
    /// `storeType`: `default` keeps the consume queues in files, and `defaultRocksDB` keeps them in
    /// RocksDB.
    pub store_type: String,
    pub consume_queue_ext: bool,
    pub mapped_file_size_consume_queue_ext: i32,
    pub double_write: DoubleWriteOptions,
    /// `enableDLegerCommitLog`: messages are stored in a DLedger log.
    pub dledger_commit_log: bool,
    /// `mappedFileSizeForEntryIndex`, a DLedger setting that the broker always leaves at its
    /// default.
    pub dledger_index_file_size: i32,
    pub compaction: CompactionOptions,
    /// False if the settings show that the node has never copied its log from another one.
    pub may_be_follower: bool,
    /// `enableControllerMode`: a controller assigns this node's role.
    pub controller_mode: bool,
    pub transient_store_pool: bool,
    /// Retention time of commit log files, in hours.
    pub file_reserved_time: i32,
    /// The hours of the day at which expired files are deleted, such as `04;16`.
    pub delete_when: String,
    /// Disk usage, in percent, above which expired files are deleted immediately.
    pub disk_max_used_space_ratio: i32,
    /// Disk usage, in percent, above which files are deleted even if they have not expired.
    pub disk_space_clean_forcibly_ratio: i32,
    /// Disk usage, in percent, above which the broker also refuses messages.
    pub disk_space_warning_level_ratio: i32,
    /// Whether files that have not expired may be deleted to free disk space.
    pub clean_file_forcibly_enable: bool,
    pub timer: TimerOptions,
    /// The release whose behaviour is simulated.
    pub release: SupportedRelease,
    /// The id of one branch of the recovery logic to disable, so that a test can see what depends
    /// on that branch.
    pub without_rule: Option<String>,
}

/// Settings for writing consume queues both to files and to RocksDB. All except `enable` exist
/// since 5.4.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DoubleWriteOptions {
    /// `rocksdbCQDoubleWriteEnable`, or `None` if the user did not set it. The files do not reveal
    /// this setting, because a RocksDB database next to queue files may be left over from another
    /// `storeType`.
    pub enable: Option<bool>,
    /// `combineCQPreferCQType`: consumers read queue entries from RocksDB.
    pub prefers_rocksdb: bool,
    /// `combineCQMaxExtraSearchCommitLogFiles`: how many extra log files recovery may scan for the
    /// RocksDB copy.
    pub extra_files: i32,
    /// True if RocksDB is not configured as a full copy of the queue files. It is then the primary
    /// store, the only store, or a store for some topics only.
    pub is_no_copy: bool,
}

/// The setting that names the broker group. Only the nodes of one group have the same queues.
pub(crate) const BROKER_NAME: &str = "brokerName";
pub(crate) const CLUSTER_NAME: &str = "brokerClusterName";
pub(crate) const CONFIG_VERSION: &str = "configManagerVersion";
pub(crate) const DLEDGER_ID: &str = "dLegerSelfId";
pub(crate) const ROOT_FOLDER: &str = "storePathRootDir";

pub(crate) const DEFAULT_MAX_MESSAGE_SIZE: i32 = 4 << 20;

/// The setting that says whether a message is flushed before it is acknowledged. It affects only
/// what the advice may claim.
pub(crate) const FLUSH_TYPE: &str = "flushDiskType";
pub(crate) const SYNC_FLUSH: &str = "SYNC_FLUSH";
/// The setting with which the timer drops a message that it cannot process, instead of retrying it
/// forever. It too affects only the advice.
pub(crate) const TIMER_SKIPS_ERRORS: &str = "timerSkipUnknownError";
/// The setting with which the broker itself resets committed offsets. It affects only the commands
/// in the advice.
pub(crate) const SERVER_SIDE_RESET: &str = "useServerSideResetOffset";
/// The number of copies, its own included, for which a `SYNC_MASTER` waits (since 5.0).
pub(crate) const IN_SYNC_REPLICAS: &str = "inSyncReplicas";
pub(crate) const WARNING_RATIO: &str = "diskSpaceWarningLevelRatio";
/// The setting that keeps all metadata tables in one database (since 5.3.4).
pub(crate) const SINGLE_DATABASE: &str = "useSingleRocksDBForAllConfigs";
/// The setting that gives the database of the queues a directory of its own (since 5.5).
pub(crate) const SEPARATE_QUEUE_FOLDER: &str = "useSeparateStorePathForRocksdbCQ";

/// Settings for compacted topics (since 5.1).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CompactionOptions {
    pub enable: bool,
    pub mapped_file_size: i32,
    pub cq_mapped_file_size: i32,
}

impl CompactionOptions {
    /// Returns the sizes of a compaction log file and of its queue file, as the broker derives them
    /// from the two settings.
    ///
    /// The log size is rounded to the nearest multiple of the queue file size, and is at least five
    /// times that size. A log size that is already an exact multiple is raised to the next
    /// multiple.
    pub fn file_sizes(&self) -> (i32, i32) {
        let units = (self.cq_mapped_file_size / 46).saturating_mul(46);
        let times = self.mapped_file_size.checked_div(units).unwrap_or(0);
        let rest = self.mapped_file_size.checked_rem(units).unwrap_or(0);
        let times = match times {
            ..5 => 5,
            _ if rest > 0 && rest < units / 2 => times,
            _ => times.saturating_add(1),
        };
        (times.wrapping_mul(units), units)
    }

    /// Infers settings that produce the most common sizes of the store's compaction files, if such
    /// settings exist.
    fn infer_from_files(store: &Store) -> Option<Self> {
        let [log, units] = [layout::COMPACTION_LOG, layout::COMPACTION_QUEUE].map(|dir| {
            let inside = store
                .files()
                .filter(|(path, _)| path.as_str().starts_with(dir));
            most_frequent_size(inside.map(|(_, file)| file.size()))
        });
        let settings = Self {
            enable: true,
            mapped_file_size: log?.saturating_add(1),
            cq_mapped_file_size: units?,
        };
        (settings.file_sizes() == (log?, units?)).then_some(settings)
    }
}

/// Settings for the timer wheel, which holds scheduled messages (since 5.0).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimerOptions {
    pub wheel_enable: bool,
    /// The time span of one slot.
    pub precision_ms: i64,
    /// A message that is due more than this many slots ahead is rolled: it is put into the wheel
    /// again later.
    pub roll_window_slot: i64,
    pub mapped_file_size_timer_log: i32,
}

/// The default of `messageDelayLevel`.
const DELAY_LEVELS: &str = "1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h";
const DEFAULT_LOG_DIR: &str = "commitlog";
const FILE_STORE_TYPE: &str = "default";
pub(crate) const ROCKSDB_STORE_TYPE: &str = "defaultRocksDB";
const STORE_TYPES: [&str; 2] = [FILE_STORE_TYPE, ROCKSDB_STORE_TYPE];

impl Default for Settings {
    /// Returns the broker's own defaults, with 4.9.8 as the release to simulate.
    fn default() -> Self {
        Self {
            mapped_file_size_commit_log: 1 << 30,
            mapped_file_size_consume_queue: 300_000 * consume_queue::UNIT,
            max_hash_slot_num: 5_000_000,
            max_index_num: 20_000_000,
            message_index_enable: true,
            message_index_safe: false,
            check_crc_on_recover: true,
            duplication_enable: false,
            message_delay_level: DELAY_LEVELS.to_owned(),
            enabled_append_prop_crc: false,
            force_verify_prop_crc: false,
            commit_log_recover_max_num: 10,
            check_commit_log_offset_on_recover: false,
            store_path_commit_log: DEFAULT_LOG_DIR.to_owned(),
            store_type: FILE_STORE_TYPE.to_owned(),
            consume_queue_ext: false,
            mapped_file_size_consume_queue_ext: 48 << 20,
            double_write: DoubleWriteOptions {
                enable: None,
                prefers_rocksdb: false,
                extra_files: 3,
                is_no_copy: false,
            },
            dledger_commit_log: false,
            may_be_follower: false,
            dledger_index_file_size: 160 << 20,
            compaction: CompactionOptions {
                enable: true,
                mapped_file_size: 100 << 20,
                cq_mapped_file_size: 10 << 20,
            },
            controller_mode: false,
            transient_store_pool: false,
            file_reserved_time: 72,
            delete_when: "04".to_owned(),
            disk_max_used_space_ratio: 75,
            disk_space_clean_forcibly_ratio: 85,
            disk_space_warning_level_ratio: 90,
            clean_file_forcibly_enable: true,
            timer: TimerOptions {
                wheel_enable: true,
                precision_ms: 1000,
                roll_window_slot: 2 * 24 * 3600,
                mapped_file_size_timer_log: 100 << 20,
            },
            release: SupportedRelease::R4_9_8,
            without_rule: None,
        }
    }
}

/// The core settings that affect recovery, under the broker's names.
pub const SETTINGS: [&str; 13] = [
    "mappedFileSizeCommitLog",
    "mappedFileSizeConsumeQueue",
    "maxHashSlotNum",
    "maxIndexNum",
    "messageIndexEnable",
    "messageIndexSafe",
    "checkCRCOnRecover",
    "duplicationEnable",
    "messageDelayLevel",
    "enabledAppendPropCRC",
    "forceVerifyPropCRC",
    "commitLogRecoverMaxNum",
    "checkCommitLogOffsetOnRecover",
];

/// The setting that lists the directories of the commit log.
pub const LOG_FOLDERS: &str = "storePathCommitLog";

/// The setting that enables consume queue extension files.
pub const EXTENSION: &str = "enableConsumeQueueExt";
/// The setting for the size of a consume queue extension file.
pub const EXTENSION_SIZE: &str = "mappedFileSizeConsumeQueueExt";
/// The setting that makes the broker write consume queues to RocksDB as well as to files.
pub const DOUBLE_WRITE: &str = "rocksdbCQDoubleWriteEnable";
/// The setting that selects whether consumers read queues from files or from RocksDB.
pub const PREFERRED_QUEUES: &str = "combineCQPreferCQType";

/// Settings that select how the store is laid out. Most are inferred from the files if the user
/// does not give them.
pub const STORAGE_MODE_SETTINGS: [&str; 7] = [
    LOG_FOLDERS,
    "storeType",
    EXTENSION,
    DOUBLE_WRITE,
    "enableDLegerCommitLog",
    "enableControllerMode",
    "transientStorePoolEnable",
];

/// The broker's port settings, which leave no trace in the store.
pub const PORTS: [&str; 2] = ["listenPort", "haListenPort"];

pub(crate) const NAME_SERVERS: &str = "namesrvAddr";

/// Settings that show whether a node has other replicas. They affect the repair advice, but not the
/// simulated startup.
pub(crate) const ROLE: [&str; 3] = ["brokerRole", "brokerId", "dLegerPeers"];

/// Settings for compacted topics, which are loaded after the consume queues.
pub const COMPACTION: [&str; 3] = [
    "enableCompaction",
    "compactionMappedFileSize",
    "compactionCqMappedFileSize",
];

/// Settings for the timer wheel, which is loaded after the store.
pub const TIMER: [&str; 4] = [
    "timerWheelEnable",
    "timerPrecisionMs",
    "timerRollWindowSlot",
    "mappedFileSizeTimerLog",
];

impl Settings {
    /// Returns `deleteWhen` for a text. Hours of the day are no user data, so redaction keeps them.
    pub(crate) fn deletion_hours(&self) -> Fact {
        let mut hours = self.delete_when.split(';');
        match hours.all(|hour| hour.parse::<u8>().is_ok_and(|hour| hour < 24)) {
            true => Fact::word(self.delete_when.clone()),
            false => Fact::text(&self.delete_when),
        }
    }

    /// Returns the branches of the broker's recovery logic that exist in the selected release,
    /// except the one that a test has disabled.
    pub fn rules(&self) -> ActiveRules<'_> {
        ActiveRules::of(self.release).without(self.without_rule.as_deref())
    }

    /// Returns true if consume queues are stored in RocksDB instead of files
    /// (`isEnableRocksDBStore`).
    pub fn has_rocksdb_queues(&self) -> bool {
        self.store_type.eq_ignore_ascii_case(ROCKSDB_STORE_TYPE)
    }

    /// Returns true if queues are written both to files and to RocksDB. The setting has no effect
    /// with `storeType=defaultRocksDB`.
    pub fn writes_twice(&self) -> bool {
        self.double_write.enable == Some(true) && !self.has_rocksdb_queues()
    }

    /// Returns true if queues are written both to files and to RocksDB, in a configuration that
    /// storescope can simulate for this release.
    pub fn simulates_double_write(&self) -> bool {
        self.writes_twice()
            && !self.double_write.is_no_copy
            && self.rules().has(&rules::COPY_OPENED)
    }

    /// Returns true if consumers read queue entries from the RocksDB copy.
    pub fn reads_copy(&self) -> bool {
        self.writes_twice()
            && self.double_write.prefers_rocksdb
            && self.rules().has(&rules::COPY_ANEW)
    }

    /// Returns true if the node is in controller mode and holds back unconfirmed messages until it
    /// gets a role (since 5.1.1). `duplicationEnable` turns this behaviour off.
    pub fn waits_for_role(&self) -> bool {
        let tracks_confirm_offset = ConfirmOffset::LastMessageOrStart;
        let is_member = self.controller_mode && !self.duplication_enable;
        is_member && self.release.policy().confirm_offset == tracks_confirm_offset
    }

    /// Returns how many commit log files recovery may go back: `commitLogRecoverMaxNum`, or 10 if
    /// that is not positive.
    pub fn max_recovery_files(&self) -> i32 {
        match self.commit_log_recover_max_num {
            limit if limit > 0 => limit,
            _ => 10,
        }
    }

    /// Returns two disk usage thresholds in percent: above the first, expired files are deleted at
    /// once; above the second, files of any age.
    pub fn disk_usage_thresholds(&self) -> (u64, u64) {
        let limit = num::pos_of(self.disk_max_used_space_ratio.clamp(10, 95).into());
        let (forcibly, _) = self.full_disk_thresholds();
        let limit = match self.release.policy().cleans_forcibly_alone {
            true => limit.min(forcibly),
            false => limit,
        };
        match self.clean_file_forcibly_enable {
            true => (limit, forcibly),
            false => (limit, u64::MAX),
        }
    }

    /// Returns two disk usage thresholds in percent. Above the second the broker refuses messages,
    /// until the usage has fallen to the first. Before 5.0, `broker.conf` cannot change them.
    ///
    /// Source: `CleanCommitLogService#isSpaceToDelete`.
    pub fn full_disk_thresholds(&self) -> (u64, u64) {
        if !self.release.policy().cleans_forcibly_alone {
            return (85, 90);
        }
        let warning = self.disk_space_warning_level_ratio.clamp(35, 90);
        let forcibly = self.disk_space_clean_forcibly_ratio.clamp(30, 85);
        (
            num::pos_of(forcibly.min(warning).into()),
            num::pos_of(warning.into()),
        )
    }

    /// Returns the size of an index file in bytes.
    pub fn index_file_size(&self) -> i64 {
        // Java's `IndexFile` computes the size as an `int`, so it can overflow.
        let slots = self.max_hash_slot_num.wrapping_mul(4);
        let entries = self.max_index_num.wrapping_mul(20);
        i64::from(40i32.wrapping_add(slots).wrapping_add(entries))
    }

    /// Applies one setting by the broker's name for it. Returns false if the key is unknown.
    fn set(&mut self, key: &str, text: &str) -> Result<bool, BadSetting> {
        let value = SettingValue { key, text };
        match key {
            "mappedFileSizeCommitLog" => self.mapped_file_size_commit_log = value.positive()?,
            "mappedFileSizeConsumeQueue" => {
                self.mapped_file_size_consume_queue = round_up_to_entry_size(value.positive()?)
            }
            "maxHashSlotNum" => self.max_hash_slot_num = value.positive()?,
            "maxIndexNum" => self.max_index_num = value.positive()?,
            "messageIndexEnable" => self.message_index_enable = value.flag()?,
            "messageIndexSafe" => self.message_index_safe = value.flag()?,
            "checkCRCOnRecover" => self.check_crc_on_recover = value.flag()?,
            "duplicationEnable" => self.duplication_enable = value.flag()?,
            "messageDelayLevel" => text.clone_into(&mut self.message_delay_level),
            "enabledAppendPropCRC" => self.enabled_append_prop_crc = value.flag()?,
            "forceVerifyPropCRC" => self.force_verify_prop_crc = value.flag()?,
            "commitLogRecoverMaxNum" => {
                self.commit_log_recover_max_num = value.integer("a whole number")?
            }
            "checkCommitLogOffsetOnRecover" => {
                self.check_commit_log_offset_on_recover = value.flag()?;
            }
            LOG_FOLDERS => text.clone_into(&mut self.store_path_commit_log),
            "storeType" => text.trim().clone_into(&mut self.store_type),
            EXTENSION => self.consume_queue_ext = value.flag()?,
            EXTENSION_SIZE => self.mapped_file_size_consume_queue_ext = value.positive()?,
            "enableDLegerCommitLog" => self.dledger_commit_log = value.flag()?,
            "mappedFileSizeForEntryIndex" => self.dledger_index_file_size = value.positive()?,
            "enableCompaction" => self.compaction.enable = value.flag()?,
            "compactionMappedFileSize" => self.compaction.mapped_file_size = value.positive()?,
            "compactionCqMappedFileSize" => {
                self.compaction.cq_mapped_file_size = value.positive()?
            }
            "enableControllerMode" => self.controller_mode = value.flag()?,
            "transientStorePoolEnable" => self.transient_store_pool = value.flag()?,
            "fileReservedTime" => self.file_reserved_time = value.integer("a number of hours")?,
            "deleteWhen" => text.clone_into(&mut self.delete_when),
            "diskMaxUsedSpaceRatio" => self.disk_max_used_space_ratio = value.positive()?,
            "diskSpaceCleanForciblyRatio" => {
                self.disk_space_clean_forcibly_ratio = value.positive()?
            }
            WARNING_RATIO => self.disk_space_warning_level_ratio = value.positive()?,
            "cleanFileForciblyEnable" => self.clean_file_forcibly_enable = value.flag()?,
            "timerWheelEnable" => self.timer.wheel_enable = value.flag()?,
            "timerPrecisionMs" => {
                self.timer.precision_ms = round_timer_precision(value.positive()?)
            }
            "timerRollWindowSlot" => self.timer.roll_window_slot = i64::from(value.positive()?),
            "mappedFileSizeTimerLog" => self.timer.mapped_file_size_timer_log = value.positive()?,
            // Other code reads the remaining settings of the inventory.
            _ => {
                let is_applied = self.set_double_write(&value)?;
                return Ok(is_applied || INVENTORY.simulates(EntryKind::Setting, key));
            }
        }
        Ok(true)
    }

    /// Applies one setting of the RocksDB copy of the queues. Returns false for any other key.
    fn set_double_write(&mut self, value: &SettingValue<'_>) -> Result<bool, BadSetting> {
        match value.key {
            DOUBLE_WRITE => self.double_write.enable = Some(value.flag()?),
            PREFERRED_QUEUES => self.double_write.prefers_rocksdb = value.lists(ROCKSDB_STORE_TYPE),
            "combineCQMaxExtraSearchCommitLogFiles" => {
                self.double_write.extra_files = value.integer("a whole number")?
            }
            "combineCQLoadingCQTypes" => {
                self.double_write.is_no_copy |= !STORE_TYPES.iter().all(|name| value.lists(name));
            }
            "combineAssignOffsetCQType" => {
                self.double_write.is_no_copy |= !value.lists(FILE_STORE_TYPE)
            }
            "combineCQUseRocksdbForLmq" | "rocksdbCQSelectiveDoubleWriteEnable" => {
                self.double_write.is_no_copy |= value.flag()?;
            }
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// Returns the value of a setting for display. Numbers and flags are always safe to show. Other
    /// non-default values may contain user data, so they are marked for redaction.
    /// Returns `None` for a key outside [`SETTINGS`] and [`STORAGE_MODE_SETTINGS`].
    fn display_value(&self, key: &str) -> Option<Fact> {
        let plain = |value: &dyn ToString| Fact::word(value.to_string());
        Some(match key {
            "mappedFileSizeCommitLog" => plain(&self.mapped_file_size_commit_log),
            "mappedFileSizeConsumeQueue" => plain(&self.mapped_file_size_consume_queue),
            "maxHashSlotNum" => plain(&self.max_hash_slot_num),
            "maxIndexNum" => plain(&self.max_index_num),
            "messageIndexEnable" => plain(&self.message_index_enable),
            "messageIndexSafe" => plain(&self.message_index_safe),
            "checkCRCOnRecover" => plain(&self.check_crc_on_recover),
            "duplicationEnable" => plain(&self.duplication_enable),
            "messageDelayLevel" => Fact::one_of(&[DELAY_LEVELS], &self.message_delay_level),
            "enabledAppendPropCRC" => plain(&self.enabled_append_prop_crc),
            "forceVerifyPropCRC" => plain(&self.force_verify_prop_crc),
            "commitLogRecoverMaxNum" => plain(&self.commit_log_recover_max_num),
            "checkCommitLogOffsetOnRecover" => plain(&self.check_commit_log_offset_on_recover),
            LOG_FOLDERS => Fact::one_of(&[DEFAULT_LOG_DIR], &self.store_path_commit_log),
            "storeType" => Fact::one_of(&STORE_TYPES, &self.store_type),
            EXTENSION => plain(&self.consume_queue_ext),
            DOUBLE_WRITE => plain(&self.double_write.enable.unwrap_or(false)),
            "enableDLegerCommitLog" => plain(&self.dledger_commit_log),
            "enableControllerMode" => plain(&self.controller_mode),
            "transientStorePoolEnable" => plain(&self.transient_store_pool),
            _ => return None,
        })
    }
}

/// The unparsed value of a setting, with its key for error messages.
struct SettingValue<'v> {
    key: &'v str,
    text: &'v str,
}

impl SettingValue<'_> {
    fn invalid(&self, expected: &'static str) -> BadSetting {
        BadSetting {
            key: self.key.to_owned(),
            value: self.text.to_owned(),
            takes: expected,
        }
    }

    fn integer(&self, expected: &'static str) -> Result<i32, BadSetting> {
        java::parse_int(self.text.trim()).ok_or_else(|| self.invalid(expected))
    }

    fn positive(&self) -> Result<i32, BadSetting> {
        java::parse_int(self.text.trim())
            .filter(|number| *number > 0)
            .ok_or_else(|| self.invalid("a whole number from 1 to 2147483647"))
    }

    fn flag(&self) -> Result<bool, BadSetting> {
        match self.text.trim().to_ascii_lowercase().as_str() {
            "true" => Ok(true),
            "false" => Ok(false),
            _ => Err(self.invalid("true or false")),
        }
    }

    /// Returns true if the value is a list, separated by semicolons, that contains `item`.
    fn lists(&self, item: &str) -> bool {
        self.text
            .split(';')
            .any(|listed| listed.trim().eq_ignore_ascii_case(item))
    }
}

/// Returns true if `deleteWhen` begins with a number. Otherwise `UtilAll#isItTimeToDo` throws, and
/// retention never runs.
pub(crate) fn is_hour_list(delete_when: &str) -> bool {
    delete_when
        .split(';')
        .next()
        .and_then(java::parse_int)
        .is_some()
}

/// Rounds a queue file size up to a multiple of the entry size, as `getMappedFileSizeConsumeQueue`
/// does.
fn round_up_to_entry_size(size: i32) -> i32 {
    let units = num::java_div(i64::from(size).saturating_add(19), 20);
    num::java_int(units.saturating_mul(20))
}

/// Rounds a timer precision down to a supported value, and to at least 100 ms, as
/// `setTimerPrecisionMs` does.
fn round_timer_precision(requested_ms: i32) -> i64 {
    let supported = [1000, 500, 200]
        .into_iter()
        .find(|supported| requested_ms >= *supported);
    i64::from(supported.unwrap_or(100))
}

/// The options for a recovery, a record of where each value came from, and the requested settings
/// that storescope ignores.
pub struct ResolvedOptions {
    pub options: Settings,
    pub used: OptionsUsed,
    pub ignored: Vec<String>,
    /// Findings about lines of `broker.conf` that do not have their intended effect.
    pub findings: Vec<Finding>,
}

/// Combines the user's settings, values inferred from the files and the broker's defaults, in that
/// order of priority.
pub fn resolve_options(
    options: &RecoveryOptions,
    store: &Store,
    layout: &Layout,
) -> Result<ResolvedOptions, BadSetting> {
    let mut settings = Settings::default();
    let mut inferred_keys = infer_storage_modes(&mut settings, options, store, layout);
    inferred_keys.extend(infer_file_sizes(&mut settings, store, layout));
    let effective = file::resolve_effective_settings(options, &settings);
    let mut ignored = Vec::new();
    for (key, value) in &effective.settings {
        if !settings.set(key, value)? && INVENTORY.limit_setting(key).is_none() {
            ignored.push(key.clone());
        }
    }
    let limits = INVENTORY.limit_settings().filter(|limit| match limit.kind {
        EntryKind::HostSetting => settings.controller_mode && is_moved_from_root(limit, options),
        _ => (effective.get(limit.name)).is_some_and(|value| !limit.is_default(value)),
    });
    ignored.extend(limits.map(|limit| limit.name.to_owned()));

    settings.may_be_follower = settings.controller_mode
        || settings.dledger_commit_log
        || is_role_unknown(options)
        || effective
            .get("brokerRole")
            .is_some_and(|role| role == "SLAVE");
    let used = describe_settings(&settings, &effective, &inferred_keys);
    Ok(ResolvedOptions {
        options: settings,
        used,
        ignored,
        findings: effective.findings,
    })
}

/// Returns true if `setting` names another file than its default one in the store's root.
fn is_moved_from_root(setting: &Entry, options: &RecoveryOptions) -> bool {
    let path = |key| {
        Some(StorePath::new(
            &options.any_setting(key)?.trim().replace('\\', "/"),
        ))
    };
    path(setting.name).is_some_and(|file| {
        let is_in_root = match path(ROOT_FOLDER) {
            Some(root) => file.parent() == root,
            // The default root is `store` in a home directory that is not known.
            None => file.parent().name() == "store",
        };
        !is_in_root || file.name() != setting.value
    })
}

/// Returns true if no option says whether the node is a master or a slave.
pub(crate) fn is_role_unknown(options: &RecoveryOptions) -> bool {
    options.file_settings.is_none()
        && options.replicas.is_none()
        && !options.settings.contains_key("brokerRole")
}

/// Returns the values of the displayed settings, and the source of each one that was assumed.
fn describe_settings(
    settings: &Settings,
    effective: &file::EffectiveSettings,
    inferred_keys: &[&'static str],
) -> OptionsUsed {
    let displayed_keys = || SETTINGS.into_iter().chain(STORAGE_MODE_SETTINGS);
    let assumed = displayed_keys()
        .filter_map(|key| {
            let source = assumed_source(key, effective, inferred_keys)?;
            Some((key.to_owned(), source))
        })
        .collect();
    OptionsUsed {
        settings: displayed_keys()
            .filter_map(|key| Some((key.to_owned(), settings.display_value(key)?)))
            .collect(),
        assumed,
        at: None,
    }
}

/// Returns where the value of a setting comes from, or `None` if the user has given it.
fn assumed_source(
    key: &str,
    effective: &file::EffectiveSettings,
    inferred_keys: &[&str],
) -> Option<SettingSource> {
    if effective.settings.contains_key(key) {
        // A line that the broker ignores leaves the default in effect.
        effective
            .defaulted
            .contains(&key)
            .then_some(SettingSource::Default)
    } else if inferred_keys.contains(&key) {
        Some(SettingSource::Files)
    } else {
        Some(SettingSource::Default)
    }
}

/// Enables the storage modes that the store has files for, and sets the size of its extension
/// files. Returns the keys of the displayed settings that it has set.
fn infer_storage_modes(
    settings: &mut Settings,
    options: &RecoveryOptions,
    store: &Store,
    layout: &Layout,
) -> Vec<&'static str> {
    let mut keys = Vec::new();
    let is_extension = |role: &FileRole| *role == FileRole::Beside(AuxiliaryStore::QueueExtension);
    if let Some(size) = most_common_file_size(store, layout, is_extension) {
        settings.consume_queue_ext = true;
        settings.mapped_file_size_consume_queue_ext = size;
        keys.push(EXTENSION);
    }
    // A RocksDB database without queue files implies `storeType=defaultRocksDB`, unless double
    // write is enabled. In that case the queue files were lost.
    let double_write = options.settings.get(DOUBLE_WRITE);
    let writes_twice = double_write.is_some_and(|value| value.trim().eq_ignore_ascii_case("true"));
    if layout::queues_are_in_rocksdb(layout) && !writes_twice {
        ROCKSDB_STORE_TYPE.clone_into(&mut settings.store_type);
        keys.push("storeType");
    }
    if layout::dledger_dir(store).is_some() || layout::dledger_has_entries(store, layout) {
        settings.dledger_commit_log = true;
        keys.push("enableDLegerCommitLog");
    }
    let mut controller_files = EPOCHS.iter().chain(&IDENTITY);
    if controller_files.any(|name| store.get(&StorePath::new(name)).is_some()) {
        settings.controller_mode = true;
        keys.push("enableControllerMode");
    }
    keys
}

/// Sets the file sizes and the index geometry that the store's files have. Returns the keys of the
/// displayed settings that it has set.
fn infer_file_sizes(settings: &mut Settings, store: &Store, layout: &Layout) -> Vec<&'static str> {
    let mut keys = Vec::new();
    let is_log = |role: &FileRole| matches!(role, FileRole::CommitLog { .. });
    let has_one_log_file = layout.files().filter(|(_, role)| is_log(role)).count() == 1;
    // The size of a commit log file is a multiple of the page size. If the only file has another
    // size, it was copied incompletely, and the setting cannot be inferred from it.
    if let Some(size) = most_common_file_size(store, layout, is_log)
        && (!has_one_log_file || size.checked_rem(PAGE_SIZE) == Some(0))
    {
        settings.mapped_file_size_commit_log = size;
        keys.push("mappedFileSizeCommitLog");
    }
    let is_queue = |role: &FileRole| matches!(role, FileRole::Queue { .. });
    if let Some(size) = most_common_file_size(store, layout, is_queue) {
        settings.mapped_file_size_consume_queue = round_up_to_entry_size(size);
        keys.push("mappedFileSizeConsumeQueue");
    }
    let is_timer_log = |role: &FileRole| *role == FileRole::Beside(AuxiliaryStore::TimerLog);
    if let Some(size) = most_common_file_size(store, layout, is_timer_log) {
        settings.timer.mapped_file_size_timer_log = size;
    }
    if let Some(compaction) = CompactionOptions::infer_from_files(store) {
        settings.compaction = compaction;
    }
    let default_size = index_size(settings.max_hash_slot_num, settings.max_index_num);
    if let Some((slots, entries)) =
        index_geometry::infer_slot_and_entry_counts(store, layout, default_size)
    {
        settings.max_hash_slot_num = slots;
        settings.max_index_num = entries;
        keys.extend(["maxHashSlotNum", "maxIndexNum"]);
    }
    keys
}

const PAGE_SIZE: i32 = 4096;

/// Returns the most common size among the files of one kind. A tie goes to the largest, because
/// damage shortens files and never extends them.
pub(super) fn most_common_file_size(
    store: &Store,
    layout: &Layout,
    of_kind: impl Fn(&FileRole) -> bool,
) -> Option<i32> {
    let files = layout.files().filter(|(_, role)| of_kind(role));
    most_frequent_size(files.filter_map(|(path, _)| Some(store.get(path)?.size())))
}

fn most_frequent_size(sizes: impl Iterator<Item = u64>) -> Option<i32> {
    let mut lengths: BTreeMap<u64, u32> = BTreeMap::new();
    for size in sizes.filter(|size| *size > 0) {
        let count = lengths.entry(size).or_default();
        *count = count.saturating_add(1);
    }
    let (size, _) = lengths
        .into_iter()
        .max_by_key(|(size, count)| (*count, *size))?;
    i32::try_from(size).ok()
}

/// Returns the size in bytes of an index file with these slot and entry counts, or `None` if a
/// count is negative.
pub fn index_size(slots: i32, entries: i32) -> Option<u64> {
    let slots = u64::try_from(slots).ok()?.checked_mul(index_file::SLOT)?;
    let entries = u64::try_from(entries)
        .ok()?
        .checked_mul(index_file::ENTRY)?;
    index_file::HEADER.checked_add(slots)?.checked_add(entries)
}

/// DLedger keeps its log in a directory of its own, and not in `storePathCommitLog`.
pub fn uses_dledger(options: &RecoveryOptions) -> bool {
    let setting = options.settings.get("enableDLegerCommitLog");
    setting.is_some_and(|value| value.eq_ignore_ascii_case("true"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_inventory_classifies_every_recorded_setting_and_path() {
        let mut settings =
            include_str!("../../../../tests/cases/hosts/rocketmq-settings.tsv").to_owned();
        // These are the setters of all other versions, without their defaults.
        let changes =
            include_str!("../../../../tests/cases/rocketmq/setters.tsv").split_whitespace();
        for key in changes.filter_map(|change| change.strip_prefix('+')) {
            settings.extend([key, "\t\n"]);
        }
        let paths = include_str!("../../../../tests/cases/hosts/rocketmq-paths.txt");
        recorded::inventory::assert_classifies(&INVENTORY, &settings, paths);
    }

    #[test]
    fn queue_file_size_is_rounded_up_to_the_entry_size() {
        let mut settings = Settings::default();
        assert!(settings.set("mappedFileSizeConsumeQueue", "1001").unwrap());
        assert_eq!(settings.mapped_file_size_consume_queue, 1020);
    }

    #[test]
    fn an_unsimulated_feature_is_reported_in_any_letter_case() {
        let mut options = RecoveryOptions::default();
        options.settings.insert("enableLmq".into(), "TRUE".into());
        let store = Store::default();
        let resolved = resolve_options(&options, &store, &Layout::of(&store)).unwrap();
        assert_eq!(resolved.ignored, ["enableLmq"]);
    }

    #[test]
    fn invalid_value_reports_the_expected_type() {
        let error = Settings::default()
            .set("checkCRCOnRecover", "maybe")
            .unwrap_err();
        assert_eq!(error.takes, "true or false");
        assert!(
            !Settings::default().set("brokerName", "a").unwrap(),
            "not a setting that recovery reads"
        );
    }
}
