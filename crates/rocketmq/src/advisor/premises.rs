//! The premises of advice that only RocketMQ's files and settings can settle, and the settings
//! and the disk usage under which the broker would not serve.

use crate::contents::inspect::settings_of;
use crate::format::{layout, rocksdb_queue};
use crate::ids;
use crate::open::{parts, replication};
use crate::options::file::{key_in_release, resolve_effective_settings};
use crate::options::{
    FLUSH_TYPE, SEPARATE_QUEUE_FOLDER, SINGLE_DATABASE, SYNC_FLUSH, Settings, WARNING_RATIO,
};
use crate::records;
use crate::release::Release;
use crate::startup::metadata::config_in_rocksdb::has_shared_database;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::advisor::BrokerPremises;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::result::basis::{InputExtent, Premise, PremiseState};
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::premises::FILES_COMPLETE;
use storescope_model::retention::RetentionForecast;
use storescope_model::{Finding, Outcome, Severity};

pub(super) fn premises(
    store: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
) -> BrokerPremises {
    let (role, premise) =
        replication::role_and_premise(store, options, &settings_of(store, options));
    let flush_type = options.settings.get(FLUSH_TYPE);
    let may_lack_messages = store.get(&layout::abort_file()).is_some()
        && flush_type.is_none_or(|value| value != SYNC_FLUSH)
        && role != ReplicationRole::Follower;
    let mut times = started.outcome.map.clock.iter().map(|(_, time)| *time);
    BrokerPremises {
        role: premise,
        extent: extent(store),
        files: files_premise(store, &started.outcome),
        unflushed_after: times
            .next_back()
            .filter(|time| may_lack_messages && *time > 0),
    }
}

fn extent(store: &Store) -> InputExtent {
    if !parts::is_selection(store) {
        InputExtent::Whole
    } else if records::commit_log_files(store)
        .iter()
        .any(|(start, _)| *start == 0)
    {
        InputExtent::Selection
    } else {
        InputExtent::NewestFiles
    }
}

fn files_premise(store: &Store, outcome: &Outcome) -> Premise {
    let has = |id: &str| outcome.findings.iter().any(|finding| finding.id == id);
    let mut findings = outcome.findings.iter();
    if has(ids::LOOSE_PLACED) || has(ids::PARTIAL_PERHAPS) {
        Premise::decisive("files.partial", facts! {})
    } else if findings.any(|finding| finding.is_serious() && finding.has_cure(Cure::RestoreLog)) {
        Premise::new(PremiseState::Read, "files.missing")
    } else if !store.is_dir(&layout::config_dir()) {
        Premise::new(PremiseState::Unknown, "files.no-config")
    } else if parts::is_selection(store) {
        Premise::new(PremiseState::Unknown, "files.unchecked")
    } else {
        Premise::new(PremiseState::Read, FILES_COMPLETE)
    }
}

/// Reports a disk that is still above the write limit after retention has deleted what it can.
pub(super) fn write_limit_finding(
    store: &Store,
    settings: &Settings,
    forecast: &RetentionForecast,
) -> Option<Finding> {
    let disk = store.disk()?;
    let deleted = forecast
        .files
        .iter()
        .filter(|(_, deletion)| !deletion.waits);
    let freed = deleted
        .filter_map(|(path, _)| Some(store.get(path)?.size()))
        .sum();
    let (below, limit) = settings.full_disk_thresholds();
    let (_, usual) = Settings::default().full_disk_thresholds();
    let mut facts = facts! { full = disk.percent(), limit = limit, below = below };
    facts.extend((limit < usual).then(|| ("key".into(), WARNING_RATIO.into())));
    (disk.without(freed).percent() > limit)
        .then(|| Finding::new(ids::DISK_WRITE_LIMIT, Severity::Warning, None, facts))
}

/// Reports a setting that selects another RocksDB database than the store has. The broker would
/// start without its topics and groups, or exit because of the other queue database.
///
/// Source: `RocksDBTopicConfigManager#rocksdbConfigFilePath`, `RocksDBConsumeQueueStore#<init>`.
pub(super) fn other_database_finding(
    store: &Store,
    options: &RecoveryOptions,
    settings: &Settings,
    release: &Release,
) -> Option<Finding> {
    let effective = resolve_effective_settings(options, settings);
    let is_known = |key| {
        key_in_release(key, release).is_some()
            && (options.file_settings.is_some() || effective.get(key).is_some())
    };
    let [in_usual_folder, in_separate_folder] = rocksdb_queue::FOLDERS
        .map(|folder| store.get(&StorePath::new(folder).join("CURRENT")).is_some());
    let opens_queues = settings.has_rocksdb_queues() || settings.writes_twice();
    let needs = [
        (
            SEPARATE_QUEUE_FOLDER,
            true,
            opens_queues && in_separate_folder,
        ),
        (
            SEPARATE_QUEUE_FOLDER,
            false,
            opens_queues && in_usual_folder,
        ),
        // In the other direction, the broker migrates the tables.
        (
            SINGLE_DATABASE,
            true,
            settings.has_rocksdb_queues() && has_shared_database(store),
        ),
    ];
    let (key, value, _) = needs.into_iter().find(|(key, value, is_needed)| {
        *is_needed && is_known(key) && effective.is_enabled(key) != *value
    })?;
    Some(Finding::needed_setting(
        key,
        if value { "true" } else { "false" },
    ))
}
