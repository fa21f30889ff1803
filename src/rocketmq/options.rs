//! The settings of `MessageStoreConfig` that recovery reads, by the broker's own names, and what is assumed where nobody gave them.

pub(crate) mod file;

use super::format::layout::{self, EPOCHS, IDENTITY, Layout, Role};
use super::format::{beside, index_geometry};
use super::format::{consume_queue, index_file};
use super::release::{ConfirmOffset, Known};
use super::rules;
use crate::broker::Asked;
pub use crate::broker::BadSetting;
use crate::decode::{java, num};
use crate::recovery::outcome::{OptionsUsed, Source};
use crate::recovery::release::InForce;
use crate::recovery::{Fact, Finding};
use crate::store::{Store, StorePath};
use std::collections::BTreeMap;

/// What a recovery runs with. Sizes are Java `int`s, as the broker keeps them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    pub mapped_file_size_commit_log: i32,
    pub mapped_file_size_consume_queue: i32,
    pub max_hash_slot_num: i32,
    pub max_index_num: i32,
    pub message_index_enable: bool,
    pub message_index_safe: bool,
    pub check_crc_on_recover: bool,
    pub duplication_enable: bool,
    pub message_delay_level: String,
    /// 5.2
    pub enabled_append_prop_crc: bool,
    pub force_verify_prop_crc: bool,
    /// 5.4
    pub commit_log_recover_max_num: i32,
    /// 5.5
    pub check_commit_log_offset_on_recover: bool,
    /// Folders that are read as one log: see [`super::open::log_roots`].
    pub store_path_commit_log: String,
    /// `default` or `defaultRocksDB`
    pub store_type: String,
    pub consume_queue_ext: bool,
    pub mapped_file_size_consume_queue_ext: i32,
    pub double_write: DoubleWrite,
    /// The messages are in DLedger's log.
    pub dledger_commit_log: bool,
    /// `mappedFileSizeForEntryIndex`: DLedger's own setting, which no broker changes.
    pub dledger_index_file_size: i32,
    pub compaction: Compaction,
    /// A node of a controller's group.
    pub controller_mode: bool,
    pub transient_store_pool: bool,
    /// Hours; an older file of the log is deleted …
    pub file_reserved_time: i32,
    /// … at these hours of the day, `04;16`, or at once where the disk is fuller than this, in per cent.
    pub delete_when: String,
    pub disk_max_used_space_ratio: i32,
    /// Over this one files go whatever their age …
    pub disk_space_clean_forcibly_ratio: i32,
    /// … if that is wanted.
    pub clean_file_forcibly_enable: bool,
    pub timer: Timer,
    /// Whose rules hold.
    pub release: Known,
    /// For tests: the id of a rule to take out of the table, to see what hangs on it.
    pub without_rule: Option<String>,
}

/// Queues in files and in RocksDB. All but the first is of 5.4.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DoubleWrite {
    /// None where nobody said: a database beside files of units may as well be left from another `storeType`.
    pub enable: Option<bool>,
    /// `combineCQPreferCQType`: consumers get their units from RocksDB.
    pub prefers_rocksdb: bool,
    /// `combineCQMaxExtraSearchCommitLogFiles`
    pub extra_files: i32,
    /// Some setting makes RocksDB other than a copy of all files: it leads, or stands alone, or has only some topics.
    pub is_no_copy: bool,
}

/// Compacted topics (5.1).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Compaction {
    pub enable: bool,
    pub mapped_file_size: i32,
    pub cq_mapped_file_size: i32,
}

impl Compaction {
    /// The lengths that the broker makes of the two settings, of a log's files and of their units'. The first is five times the second or a
    /// higher multiple: the nearest, but of one that is exact the next.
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

    /// Settings that give the lengths which most files have, if any do.
    fn by_files(store: &Store) -> Option<Self> {
        let [log, units] = [layout::COMPACTION_LOG, layout::COMPACTION_QUEUE].map(|dir| {
            let inside = store
                .files()
                .filter(|(path, _)| path.as_str().starts_with(dir));
            most_frequent(inside.map(|(_, file)| file.size()))
        });
        let settings = Self {
            enable: true,
            mapped_file_size: log?.saturating_add(1),
            cq_mapped_file_size: units?,
        };
        (settings.file_sizes() == (log?, units?)).then_some(settings)
    }
}

/// The wheel of messages that wait (5.0).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timer {
    pub wheel_enable: bool,
    /// How long a slot is.
    pub precision_ms: i64,
    /// A message that is due in more slots than these goes round again.
    pub roll_window_slot: i64,
    pub mapped_file_size_timer_log: i32,
}

/// The broker's own values of settings that take any text.
const DELAY_LEVELS: &str = "1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h";
const COMMIT_LOG: &str = "commitlog";
const STORE_TYPES: [&str; 2] = ["default", "defaultRocksDB"];

impl Default for Options {
    /// The broker's own defaults, which all releases share.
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
            store_path_commit_log: COMMIT_LOG.to_owned(),
            store_type: STORE_TYPES[0].to_owned(),
            consume_queue_ext: false,
            mapped_file_size_consume_queue_ext: 48 << 20,
            double_write: DoubleWrite {
                enable: None,
                prefers_rocksdb: false,
                extra_files: 3,
                is_no_copy: false,
            },
            dledger_commit_log: false,
            dledger_index_file_size: 160 << 20,
            compaction: Compaction {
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
            clean_file_forcibly_enable: true,
            timer: Timer {
                wheel_enable: true,
                precision_ms: 1000,
                roll_window_slot: 2 * 24 * 3600,
                mapped_file_size_timer_log: 100 << 20,
            },
            release: Known::R4_9_8,
            without_rule: None,
        }
    }
}

/// The settings that decide something here, by the broker's names.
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

/// The folders of a log that stands in several.
pub const LOG_FOLDERS: &str = "storePathCommitLog";

pub const EXTENSION: &str = "enableConsumeQueueExt";
pub const EXTENSION_SIZE: &str = "mappedFileSizeConsumeQueueExt";
pub const DOUBLE_WRITE: &str = "rocksdbCQDoubleWriteEnable";
pub const PREFERRED_QUEUES: &str = "combineCQPreferCQType";

/// Settings that count only with extension files, or with double write.
pub const OF_QUEUES: [&str; 7] = [
    EXTENSION_SIZE,
    PREFERRED_QUEUES,
    "combineCQMaxExtraSearchCommitLogFiles",
    "combineCQLoadingCQTypes",
    "combineAssignOffsetCQType",
    "combineCQUseRocksdbForLmq",
    "rocksdbCQSelectiveDoubleWriteEnable",
];

/// Settings that say in which form a broker keeps its store. Where nobody gives them, the files show it.
pub const FORMS: [&str; 7] = [
    LOG_FOLDERS,
    "storeType",
    EXTENSION,
    DOUBLE_WRITE,
    "enableDLegerCommitLog",
    "enableControllerMode",
    "transientStorePoolEnable",
];

/// Settings of the clean-up: no start hangs on them, and what consumers find behind it does.
pub const CLEAN_UP: [&str; 5] = [
    "fileReservedTime",
    "deleteWhen",
    "diskMaxUsedSpaceRatio",
    "diskSpaceCleanForciblyRatio",
    "cleanFileForciblyEnable",
];

/// Where a broker listens: its store knows nothing of them.
pub const PORTS: [&str; 2] = ["listenPort", "haListenPort"];

pub(crate) const NAME_SERVERS: &str = "namesrvAddr";

/// Settings that say whether a node has other replicas. They affect the advice and not the startup.
pub(crate) const ROLE: [&str; 3] = ["brokerRole", "brokerId", "dLegerPeers"];

/// Settings of compacted topics, which are loaded behind the queues.
pub const COMPACTION: [&str; 3] = [
    "enableCompaction",
    "compactionMappedFileSize",
    "compactionCqMappedFileSize",
];

/// Settings of the timer wheel, which is loaded behind the store.
pub const TIMER: [&str; 4] = [
    "timerWheelEnable",
    "timerPrecisionMs",
    "timerRollWindowSlot",
    "mappedFileSizeTimerLog",
];

/// Settings that change what a broker does with its store and that are not followed here: a verdict with one of them on is limited.
pub const NOT_FOLLOWED: [&str; 8] = [
    "enableCalcFilterBitMap",
    "enableMultiDispatch",
    "enableLmq",
    "enableAcceleratedRecovery",
    "indexRocksDBEnable",
    "timerRocksDBEnable",
    "timerWheelSnapshotFlush",
    "transRocksDBEnable",
];

impl Options {
    /// The rows that hold.
    pub fn rules(&self) -> InForce<'_> {
        InForce::of(self.release).without(self.without_rule.as_deref())
    }

    /// `isEnableRocksDBStore`: consume queues are in RocksDB, and not in files of units.
    pub fn has_rocksdb_queues(&self) -> bool {
        self.store_type.eq_ignore_ascii_case(STORE_TYPES[1])
    }

    /// With `storeType=defaultRocksDB` the setting does nothing.
    pub fn writes_twice(&self) -> bool {
        self.double_write.enable == Some(true) && !self.has_rocksdb_queues()
    }

    pub fn follows_double_write(&self) -> bool {
        self.writes_twice()
            && !self.double_write.is_no_copy
            && self.rules().has(&rules::COPY_OPENED)
    }

    /// Consumers get their units from the copy in RocksDB.
    pub fn reads_copy(&self) -> bool {
        self.writes_twice()
            && self.double_write.prefers_rocksdb
            && self.rules().has(&rules::COPY_ANEW)
    }

    /// A node of a controller's group, until it has a role: what the others are not known to have waits (5.1.1). With `duplicationEnable`
    /// it is none.
    pub fn waits_for_role(&self) -> bool {
        let knows_how_far = ConfirmOffset::LastMessageOrStart;
        let is_member = self.controller_mode && !self.duplication_enable;
        is_member && self.release.policy().confirm_offset == knows_how_far
    }

    /// `commitLogRecoverMaxNum`, and what is taken where it is none.
    pub fn most_files_back(&self) -> i32 {
        match self.commit_log_recover_max_num {
            most if most > 0 => most,
            _ => 10,
        }
    }

    /// How full a disk may be before clean-up begins at once, and before it takes files of any age.
    pub fn disk_marks(&self) -> (u64, u64) {
        let most = self.disk_max_used_space_ratio.clamp(10, 95);
        let forcibly = self.disk_space_clean_forcibly_ratio.clamp(30, 85);
        let (most, forcibly) = match self.release.policy().cleans_forcibly_alone {
            true => (most.min(forcibly), forcibly),
            false => (most, 85),
        };
        let forcibly = match self.clean_file_forcibly_enable {
            true => num::pos_of(forcibly.into()),
            false => u64::MAX,
        };
        (num::pos_of(most.into()), forcibly)
    }

    pub fn index_file_size(&self) -> i64 {
        // IndexFile computes it in `int`.
        let slots = self.max_hash_slot_num.wrapping_mul(4);
        let entries = self.max_index_num.wrapping_mul(20);
        i64::from(40i32.wrapping_add(slots).wrapping_add(entries))
    }

    fn set(&mut self, key: &str, value: &str) -> Result<bool, BadSetting> {
        let bad = |takes| BadSetting {
            key: key.to_owned(),
            value: value.to_owned(),
            takes,
        };
        let size = || {
            java::parse_int(value.trim())
                .filter(|size| *size > 0)
                .ok_or_else(|| bad("a whole number from 1 to 2147483647"))
        };
        let flag = || match value.trim().to_ascii_lowercase().as_str() {
            "true" => Ok(true),
            "false" => Ok(false),
            _ => Err(bad("true or false")),
        };
        let names = |kind: &str| {
            value
                .split(';')
                .any(|named| named.trim().eq_ignore_ascii_case(kind))
        };
        match key {
            "mappedFileSizeCommitLog" => self.mapped_file_size_commit_log = size()?,
            "mappedFileSizeConsumeQueue" => {
                self.mapped_file_size_consume_queue = whole_units(size()?)
            }
            "maxHashSlotNum" => self.max_hash_slot_num = size()?,
            "maxIndexNum" => self.max_index_num = size()?,
            "messageIndexEnable" => self.message_index_enable = flag()?,
            "messageIndexSafe" => self.message_index_safe = flag()?,
            "checkCRCOnRecover" => self.check_crc_on_recover = flag()?,
            "duplicationEnable" => self.duplication_enable = flag()?,
            "messageDelayLevel" => value.clone_into(&mut self.message_delay_level),
            "enabledAppendPropCRC" => self.enabled_append_prop_crc = flag()?,
            "forceVerifyPropCRC" => self.force_verify_prop_crc = flag()?,
            "commitLogRecoverMaxNum" => {
                self.commit_log_recover_max_num =
                    java::parse_int(value.trim()).ok_or_else(|| bad("a whole number"))?;
            }
            "checkCommitLogOffsetOnRecover" => {
                self.check_commit_log_offset_on_recover = flag()?;
            }
            LOG_FOLDERS => value.clone_into(&mut self.store_path_commit_log),
            "storeType" => value.trim().clone_into(&mut self.store_type),
            EXTENSION => self.consume_queue_ext = flag()?,
            EXTENSION_SIZE => self.mapped_file_size_consume_queue_ext = size()?,
            DOUBLE_WRITE => self.double_write.enable = Some(flag()?),
            PREFERRED_QUEUES => self.double_write.prefers_rocksdb = names(STORE_TYPES[1]),
            "combineCQMaxExtraSearchCommitLogFiles" => {
                self.double_write.extra_files =
                    java::parse_int(value.trim()).ok_or_else(|| bad("a whole number"))?;
            }
            "combineCQLoadingCQTypes" => {
                self.double_write.is_no_copy |= !STORE_TYPES.into_iter().all(names);
            }
            "combineAssignOffsetCQType" => self.double_write.is_no_copy |= !names(STORE_TYPES[0]),
            "combineCQUseRocksdbForLmq" | "rocksdbCQSelectiveDoubleWriteEnable" => {
                self.double_write.is_no_copy |= flag()?;
            }
            "enableDLegerCommitLog" => self.dledger_commit_log = flag()?,
            "mappedFileSizeForEntryIndex" => self.dledger_index_file_size = size()?,
            "enableCompaction" => self.compaction.enable = flag()?,
            "compactionMappedFileSize" => self.compaction.mapped_file_size = size()?,
            "compactionCqMappedFileSize" => self.compaction.cq_mapped_file_size = size()?,
            "enableControllerMode" => self.controller_mode = flag()?,
            "transientStorePoolEnable" => self.transient_store_pool = flag()?,
            "fileReservedTime" => {
                self.file_reserved_time =
                    java::parse_int(value.trim()).ok_or_else(|| bad("a number of hours"))?;
            }
            "deleteWhen" => value.clone_into(&mut self.delete_when),
            "diskMaxUsedSpaceRatio" => self.disk_max_used_space_ratio = size()?,
            "diskSpaceCleanForciblyRatio" => self.disk_space_clean_forcibly_ratio = size()?,
            "cleanFileForciblyEnable" => self.clean_file_forcibly_enable = flag()?,
            "timerWheelEnable" => self.timer.wheel_enable = flag()?,
            "timerPrecisionMs" => self.timer.precision_ms = precision(size()?),
            "timerRollWindowSlot" => self.timer.roll_window_slot = i64::from(size()?),
            "mappedFileSizeTimerLog" => self.timer.mapped_file_size_timer_log = size()?,
            _ => return Ok(PORTS.contains(&key) || ROLE.contains(&key) || key == NAME_SERVERS),
        }
        Ok(true)
    }

    /// A number or a flag says nothing of anybody; any other value may.
    fn get(&self, key: &str) -> Fact {
        match key {
            "mappedFileSizeCommitLog" => Fact::word(self.mapped_file_size_commit_log.to_string()),
            "mappedFileSizeConsumeQueue" => {
                Fact::word(self.mapped_file_size_consume_queue.to_string())
            }
            "maxHashSlotNum" => Fact::word(self.max_hash_slot_num.to_string()),
            "maxIndexNum" => Fact::word(self.max_index_num.to_string()),
            "messageIndexEnable" => Fact::word(self.message_index_enable.to_string()),
            "messageIndexSafe" => Fact::word(self.message_index_safe.to_string()),
            "checkCRCOnRecover" => Fact::word(self.check_crc_on_recover.to_string()),
            "duplicationEnable" => Fact::word(self.duplication_enable.to_string()),
            "messageDelayLevel" => Fact::one_of(&[DELAY_LEVELS], &self.message_delay_level),
            "enabledAppendPropCRC" => Fact::word(self.enabled_append_prop_crc.to_string()),
            "forceVerifyPropCRC" => Fact::word(self.force_verify_prop_crc.to_string()),
            "commitLogRecoverMaxNum" => Fact::word(self.commit_log_recover_max_num.to_string()),
            "checkCommitLogOffsetOnRecover" => {
                Fact::word(self.check_commit_log_offset_on_recover.to_string())
            }
            LOG_FOLDERS => Fact::one_of(&[COMMIT_LOG], &self.store_path_commit_log),
            "storeType" => Fact::one_of(&STORE_TYPES, &self.store_type),
            EXTENSION => Fact::word(self.consume_queue_ext.to_string()),
            DOUBLE_WRITE => Fact::word(self.double_write.enable.unwrap_or(false).to_string()),
            "enableDLegerCommitLog" => Fact::word(self.dledger_commit_log.to_string()),
            "enableControllerMode" => Fact::word(self.controller_mode.to_string()),
            "transientStorePoolEnable" => Fact::word(self.transient_store_pool.to_string()),
            _ => Fact::from(""),
        }
    }
}

/// Returns false if `UtilAll#isItTimeToDo` throws at the first hour of `deleteWhen`. Retention then never runs.
pub(crate) fn is_hour_list(delete_when: &str) -> bool {
    delete_when
        .split(';')
        .next()
        .and_then(java::parse_int)
        .is_some()
}

/// `getMappedFileSizeConsumeQueue` rounds up to whole units.
fn whole_units(size: i32) -> i32 {
    let units = num::java_div(i64::from(size).saturating_add(19), 20);
    num::java_int(units.saturating_mul(20))
}

/// `setTimerPrecisionMs` takes the nearest of these that is not longer.
fn precision(asked: i32) -> i64 {
    let known = [1000, 500, 200].into_iter().find(|known| asked >= *known);
    i64::from(known.unwrap_or(100))
}

/// The options to run with, what they were, and asked settings that nothing here reads.
pub struct Chosen {
    pub options: Options,
    pub used: OptionsUsed,
    pub ignored: Vec<String>,
    /// About lines of `broker.conf` that do not do what they say.
    pub findings: Vec<Finding>,
}

/// Takes what was asked; reads file sizes off the files; takes the broker's defaults for the rest, and says so.
pub fn choose(asked: &Asked, store: &Store, layout: &Layout) -> Result<Chosen, BadSetting> {
    let mut options = Options::default();
    let mut assumed: BTreeMap<String, Source> = SETTINGS
        .iter()
        .chain(&FORMS)
        .map(|key| ((*key).to_owned(), Source::Default))
        .collect();
    let is_extension = |role: &Role| *role == Role::Beside(beside::Beside::QueueExtension);
    if let Some(size) = common_length(store, layout, is_extension) {
        options.consume_queue_ext = true;
        options.mapped_file_size_consume_queue_ext = size;
        assumed.insert(EXTENSION.to_owned(), Source::Files);
    }
    // Who writes both forms and has no files of units has lost them.
    let twice = asked.settings.get(DOUBLE_WRITE);
    if beside::queues_are_in_rocksdb(layout)
        && twice.is_none_or(|on| !on.trim().eq_ignore_ascii_case("true"))
    {
        "defaultRocksDB".clone_into(&mut options.store_type);
        assumed.insert("storeType".to_owned(), Source::Files);
    }
    if let Some(compaction) = Compaction::by_files(store) {
        options.compaction = compaction;
    }
    if layout::dledger_dir(store).is_some() || beside::dledger_has_entries(store, layout) {
        options.dledger_commit_log = true;
        assumed.insert("enableDLegerCommitLog".to_owned(), Source::Files);
    }
    let mut of_members = EPOCHS.iter().chain(&IDENTITY);
    if of_members.any(|name| store.get(&StorePath::new(name)).is_some()) {
        options.controller_mode = true;
        assumed.insert("enableControllerMode".to_owned(), Source::Files);
    }
    let is_log = |role: &Role| matches!(role, Role::CommitLog { .. });
    let is_alone = layout.files().filter(|(_, role)| is_log(role)).count() == 1;
    // A log's files are whole pages long. A lone one that is not tells no setting: its copy broke off.
    let is_set = |size: &i32| !is_alone || size.checked_rem(PAGE) == Some(0);
    if let Some(size) = common_length(store, layout, is_log).filter(is_set) {
        options.mapped_file_size_commit_log = size;
        assumed.insert("mappedFileSizeCommitLog".to_owned(), Source::Files);
    }
    if let Some(size) = common_length(store, layout, |role| matches!(role, Role::Queue { .. })) {
        options.mapped_file_size_consume_queue = whole_units(size);
        assumed.insert("mappedFileSizeConsumeQueue".to_owned(), Source::Files);
    }
    let timer_log = |role: &Role| *role == Role::Beside(beside::Beside::TimerLog);
    if let Some(size) = common_length(store, layout, timer_log) {
        options.timer.mapped_file_size_timer_log = size;
    }
    let default_size = index_size(options.max_hash_slot_num, options.max_index_num);
    if let Some((slots, entries)) = index_geometry::geometry_of(store, layout, default_size) {
        options.max_hash_slot_num = slots;
        options.max_index_num = entries;
        assumed.insert("maxHashSlotNum".to_owned(), Source::Files);
        assumed.insert("maxIndexNum".to_owned(), Source::Files);
    }
    let mut ignored = Vec::new();
    let resolved = file::resolve(asked, &options);
    for (key, value) in &resolved.settings {
        if options.set(key, value)? {
            if assumed.remove(key).is_some() && resolved.defaulted.contains(&key.as_str()) {
                assumed.insert(key.clone(), Source::Default);
            }
        } else if !NOT_FOLLOWED.contains(&key.as_str()) || value.trim() == "true" {
            ignored.push(key.clone());
        }
    }
    let settings = SETTINGS
        .iter()
        .chain(&FORMS)
        .map(|key| ((*key).to_owned(), options.get(key)))
        .collect();
    Ok(Chosen {
        options,
        used: OptionsUsed {
            settings,
            assumed,
            at: None,
        },
        ignored,
        findings: resolved.findings,
    })
}

const PAGE: i32 = 4096;

/// The length that most files of a kind have; of several equally frequent ones the largest, since files get torn, not stretched.
pub(super) fn common_length(
    store: &Store,
    layout: &Layout,
    of_kind: impl Fn(&Role) -> bool,
) -> Option<i32> {
    let files = layout.files().filter(|(_, role)| of_kind(role));
    most_frequent(files.filter_map(|(path, _)| Some(store.get(path)?.size())))
}

fn most_frequent(sizes: impl Iterator<Item = u64>) -> Option<i32> {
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

/// Bytes of an index file with this geometry; `None` where the broker's `int` overflows.
pub fn index_size(slots: i32, entries: i32) -> Option<u64> {
    let slots = u64::try_from(slots).ok()?.checked_mul(index_file::SLOT)?;
    let entries = u64::try_from(entries)
        .ok()?
        .checked_mul(index_file::ENTRY)?;
    index_file::HEADER.checked_add(slots)?.checked_add(entries)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_queue_file_holds_whole_units() {
        let mut options = Options::default();
        assert!(options.set("mappedFileSizeConsumeQueue", "1001").unwrap());
        assert_eq!(options.mapped_file_size_consume_queue, 1020);
    }

    #[test]
    fn a_setting_of_the_wrong_kind_is_named() {
        let error = Options::default()
            .set("checkCRCOnRecover", "maybe")
            .unwrap_err();
        assert_eq!(error.takes, "true or false");
        assert!(
            !Options::default().set("brokerName", "a").unwrap(),
            "not one that recovery reads"
        );
    }
}
