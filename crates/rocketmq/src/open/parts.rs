//! Detects which parts of a store were left out of the input.
//!
//! The callers decide which conclusions are unreliable without those parts.

use crate::format::{layout, message};
use crate::ids;
use crate::options::{BROKER_NAME, CLUSTER_NAME};
use crate::records::{self, ScanItem};
use storescope_bytes::decode::num::{pos_of, usize_of};
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::{Finding, Scope, Severity};

/// Returns true if someone has chosen the files of the input. It then lacks `lock`, which every
/// broker creates.
pub(crate) fn is_selection(store: &Store) -> bool {
    store.get(&layout::lock_file()).is_none()
}

/// Returns the standard files and folders that the user left out of the input. The result is empty
/// for a store with a `lock` file: every broker creates that file and never deletes it, so its
/// presence suggests that the entire store was copied.
pub fn paths_omitted_from_input(store: &Store) -> Vec<StorePath> {
    let has_log = store
        .list(&layout::log_dir(store))
        .is_some_and(|files| !files.is_empty());
    if !has_log || store.host.is_some() || store.get(&layout::lock_file()).is_some() {
        return Vec::new();
    }
    let parts = [
        layout::consume_queue_dir(),
        layout::index_dir(),
        layout::checkpoint_file(),
        layout::abort_file(),
    ];
    let is_missing = |part: &StorePath| !store.is_dir(part) && store.get(part).is_none();
    parts.into_iter().filter(is_missing).collect()
}

/// Reports a missing commit log or queue directory in a store that is otherwise complete. Both are
/// often symbolic links to other disks, and browsers and some copy tools leave links out.
pub(crate) fn missing_symlink_finding(store: &Store) -> Option<Finding> {
    let log = layout::log_dir(store);
    let queues = layout::consume_queue_dir();
    let is_absent =
        |dir: &StorePath| !store.is_dir(dir) && store.unlisted().all(|(path, _)| path != dir);
    let finding = |severity, path: &StorePath| {
        Finding::new(ids::POSSIBLY_LINKED, severity, None, facts! { path = path })
            .about(Scope::file(path))
    };
    store.get(&layout::lock_file())?;
    if is_absent(&log) && (has_files(store, &queues) || is_absent(&queues) && !is_unused(store)) {
        return Some(finding(Severity::Warning, &log).limiting());
    }
    // A missing `consumequeue/` is reported only as information: operators also delete the folder
    // on purpose, and RocksDB queues may use another directory.
    let has_other_queues = || {
        store
            .dirs()
            .any(|dir| dir.as_str().contains("consumequeue"))
    };
    (is_absent(&queues) && has_files(store, &log) && !has_other_queues())
        .then(|| finding(Severity::Info, &queues))
}

/// Returns true if startup depends on no file in `storePathCommitLog`, so that the directory need
/// not be provided. That holds if the broker has never stored a message, or uses DLedger. Only a
/// store that was converted to DLedger has older files there, and recovery does not scan them.
pub(crate) fn needs_no_log_folder(store: &Store) -> bool {
    layout::dledger_dir(store).is_some() || is_unused(store)
}

/// Returns true for a complete store that has no queue or index file, and whose checkpoint has no
/// store time.
fn is_unused(store: &Store) -> bool {
    let mut time = [0; 8];
    let checkpoint = store.get(&layout::checkpoint_file());
    let mut dirs = [layout::consume_queue_dir(), layout::index_dir()].into_iter();
    store.get(&layout::lock_file()).is_some()
        && !dirs.any(|dir| has_files(store, &dir))
        && checkpoint
            .is_some_and(|file| file.size() >= 8 && file.read_exact_at(0, &mut time).is_ok())
        && time == [0; 8]
}

fn has_files(store: &Store, dir: &StorePath) -> bool {
    store.files().any(|(path, _)| path.below(dir).is_some())
}

/// Returns true if a finding still holds when the consume queues were left out of the input. Most
/// predictions of lost or repeated messages need the queues.
pub fn finding_applies_without_queues(finding: &Finding) -> bool {
    let log_only_ids = [
        ids::LOG_HOLE,
        ids::HAZARD_HANG,
        ids::HAZARD_SKIPPED,
        ids::HAZARD_STRANGERS,
    ];
    finding.hazard.is_none() || log_only_ids.contains(&finding.id.as_str())
}

/// Returns true if the input has only a selection of queue files, and none of this queue. The
/// simulation rebuilds such a queue, which shows nothing about the real one.
pub(crate) fn is_queue_unknown(store: &Store, topic: &str, id: i32) -> bool {
    store.has_loose_queues && lacks_queue(store, &format!("{topic}/{id}"))
}

/// Returns true if a topic has batch queues. They are not simulated, so their ends are unknown.
pub(crate) fn has_batch_queues(store: &Store, topic: &str) -> bool {
    store.is_dir(&StorePath::new("batchconsumequeue").join(topic))
}

/// Returns true if a message belongs to a batch queue, whether or not the input has that. A broker
/// that has lost the topic's configuration puts even such a message into an ordinary queue.
pub(crate) fn is_for_batch_queue(store: &Store, topic: &str, sys_flag: i32) -> bool {
    message::is_inner_batch(sys_flag) && lacks_queue(store, topic)
}

/// Returns true for a hazard that names a queue that [is unknown](is_queue_unknown).
pub(crate) fn is_about_unknown_queue(store: &Store, finding: &Finding) -> bool {
    let is_unknown =
        |scope: &Scope| matches!(scope, Scope::Queue { name } if lacks_queue(store, name));
    store.has_loose_queues && finding.hazard.is_some() && finding.scopes.iter().any(is_unknown)
}

/// Returns true if the store has no directory for the queue `TOPIC/ID`, or for a topic.
pub(crate) fn lacks_queue(store: &Store, label: &str) -> bool {
    !store.is_dir(&layout::consume_queue_dir().join(label))
}

/// Returns true if the input has `lock` and a settings file that names the broker or this very
/// directory. A selection of files and an embedded store lack one of them.
pub(crate) fn is_brokers_own_directory(store: &Store) -> bool {
    let is_set = |key| store.host_settings.contains_key(key);
    store.get(&layout::lock_file()).is_some()
        && (store.host.is_some() || is_set(BROKER_NAME) || is_set(CLUSTER_NAME))
}

/// Returns true if a program has embedded the store, as for the lessons, so that it never had a
/// `config/`. Its log files are too small for a broker, or its first messages name changing store
/// hosts, whereas a broker writes its own address. The store itself reports a failed read.
fn is_embedded(store: &Store) -> bool {
    /// No message can be larger than a log file, so a broker with smaller ones is of no use.
    const MIN_FILE_BYTES: u64 = 64 << 10;
    const SAMPLED_MESSAGES: usize = 16;
    /// A broker's address can change at a restart, and a slave can get another master.
    const MAX_CHANGES: usize = 3;
    /// The bytes of a record before its store host, apart from the born host.
    const BEFORE_STORE_HOST: i32 = 56;
    let files = records::commit_log_files(store);
    let sizes = files.iter().filter_map(|(_, path)| store.get(path));
    let largest = sizes.map(|file| file.size()).max();
    if largest.is_some_and(|size| size < MIN_FILE_BYTES) {
        return true;
    }
    let mut hosts = Vec::new();
    for (start, path) in files {
        let Some(file) = store.get(&path).filter(|_| hosts.len() < SAMPLED_MESSAGES) else {
            break;
        };
        let visit = &mut |item: ScanItem<'_>| {
            if let ScanItem::Record(record) = item {
                let flag = record.stored.sys_flag;
                let from = BEFORE_STORE_HOST.saturating_add(message::born_host_len(flag));
                let to = from.saturating_add(message::store_host_len(flag));
                let [from, to] = [from, to].map(|at| usize_of(pos_of(at.into())));
                hosts.push(record.bytes.get(from..to).map(<[u8]>::to_vec));
            }
            hosts.len() < SAMPLED_MESSAGES
        };
        if records::scan_part(&**file, &path, start, 0..file.size(), visit).is_err() {
            return false;
        }
    }
    hosts.dedup();
    hosts.len().saturating_sub(1) > MAX_CHANGES
}

/// Reports that only `config/` is absent from a directory that a broker has used.
pub(crate) fn absent_config_finding(store: &Store) -> Option<Finding> {
    let is_absent = !store.is_dir(&layout::config_dir())
        && store.get(&layout::lock_file()).is_some()
        && has_files(store, &layout::consume_queue_dir())
        && (is_brokers_own_directory(store) || !is_embedded(store));
    is_absent.then(|| Finding::new(ids::CONFIG_ABSENT, Severity::Warning, None, facts! {}))
}

/// Returns true if that `config/` is gone for good, because there is nothing to restore it from.
pub(crate) fn is_config_lost(store: &Store, options: &RecoveryOptions) -> bool {
    options.has_no_backup && absent_config_finding(store).is_some()
}
