//! Reports auxiliary stores whose recovery is not simulated: RocksDB queues that no setting
//! explains, batch queues, disabled extension files, a DLedger log next to a commit log, the
//! messages of compacted topics, and tiered storage.
//!
//! Each is recognised by its path and reported in a [`Finding`]. If the verdict depends on the
//! store, the finding is marked as a limit of the analysis. Dispatch still takes these stores into
//! account: `RocksDbAndBatchQueues` keeps it from creating queue files for queues that are stored
//! in another form.
//!
//! Their byte formats are in `format`, and their display is in `inspect`.

use crate::decode::Cursor;
use crate::decode::num::{pos_of, u64_of};
use crate::facts;
use crate::recovery::{Facts, Finding, Location, Severity};
use crate::rocketmq::format::auxiliary::{AuxiliaryStore, is_dledger_data};
use crate::rocketmq::format::layout::{self, FileRole, Layout};
use crate::rocketmq::format::{batch_queue, dledger, timer};
use crate::rocketmq::ids;
use crate::rocketmq::options::{DOUBLE_WRITE, Settings};
use crate::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};

/// The files of one kind of auxiliary store, with their sizes.
struct AuxiliaryFiles {
    kind: AuxiliaryStore,
    folder: StorePath,
    files: Vec<(StorePath, u64)>,
}

impl AuxiliaryFiles {
    fn total_size(&self) -> u64 {
        let sizes = self.files.iter().map(|(_, size)| *size);
        sizes.fold(0, u64::saturating_add)
    }

    fn finding_arguments(&self) -> Facts {
        facts! { path = &self.folder, files = self.files.len(), bytes = self.total_size() }
    }
}

/// Returns the findings about each kind of auxiliary store that is present.
pub fn findings(store: &Store, layout: &Layout, settings: &Settings) -> Vec<Finding> {
    let mut kinds: Vec<AuxiliaryFiles> = Vec::new();
    for (path, role) in layout.files() {
        let FileRole::Beside(kind) = role else {
            continue;
        };
        let size = store.get(path).map_or(0, |file| file.size());
        match kinds.iter_mut().find(|auxiliary| auxiliary.kind == *kind) {
            Some(auxiliary) => auxiliary.files.push((path.clone(), size)),
            None => kinds.push(AuxiliaryFiles {
                kind: *kind,
                folder: top_level_folder(path),
                files: vec![(path.clone(), size)],
            }),
        }
    }
    let both_forms = layout
        .files()
        .any(|(_, role)| matches!(role, FileRole::Queue { .. }));
    let mut findings = Vec::new();
    if settings.transient_store_pool {
        findings.push(Finding::new(
            ids::BESIDE_POOL,
            Severity::Info,
            None,
            facts! {},
        ));
    }
    // Do not warn about consume queues in RocksDB if their recovery is simulated for this release.
    let are_simulated = settings.has_rocksdb_queues() && settings.release.policy().rocksdb_queues;
    kinds.retain(|auxiliary| !(are_simulated && auxiliary.kind == AuxiliaryStore::RocksDbQueues));
    // Do not warn about a RocksDB copy of the queue files if `rocksdbCQDoubleWriteEnable` explains
    // why it exists. That copy is simulated, disabled, or reported below as an unsupported setting.
    let is_explained =
        both_forms && settings.double_write.enable.is_some() || settings.writes_twice();
    kinds.retain(|auxiliary| match auxiliary.kind {
        AuxiliaryStore::RocksDbQueues => !is_explained,
        AuxiliaryStore::QueueExtension => !settings.consume_queue_ext,
        _ => true,
    });
    findings.extend(unsimulated_double_write_finding(settings));
    for auxiliary in &kinds {
        // Read errors are ignored here, because they only make the counts in a finding too low.
        findings.extend(auxiliary_store_findings(
            store, auxiliary, settings, both_forms,
        ));
    }
    findings
}

fn unsimulated_double_write_finding(settings: &Settings) -> Option<Finding> {
    let (id, facts) = match settings.simulates_double_write() {
        false if settings.writes_twice() => {
            (ids::SETTING_NOT_FOLLOWED, facts! { key = DOUBLE_WRITE })
        }
        true if settings.reads_copy() => (ids::COPY_READ, facts! {}),
        _ => return None,
    };
    Some(Finding::new(id, Severity::Warning, None, facts).limiting())
}

/// Returns the top-level folder of a path. For a file at the top level or in `config/`, returns the
/// file's own path.
fn top_level_folder(path: &StorePath) -> StorePath {
    let first = path.as_str().split('/').next().unwrap_or("");
    match first {
        "config" => path.clone(),
        _ => StorePath::new(first),
    }
}

fn auxiliary_store_findings(
    store: &Store,
    auxiliary: &AuxiliaryFiles,
    settings: &Settings,
    both_forms: bool,
) -> Vec<Finding> {
    let place = auxiliary
        .files
        .first()
        .map(|(path, size)| Location::whole(path, *size));
    let limiting_finding =
        |id, severity, facts| vec![Finding::new(id, severity, place.clone(), facts).limiting()];
    let mut facts = auxiliary.finding_arguments();
    match auxiliary.kind {
        AuxiliaryStore::RocksDbQueues if both_forms => {
            limiting_finding(ids::BESIDE_ROCKSDB_TOO, Severity::Warning, facts)
        }
        AuxiliaryStore::RocksDbQueues => {
            limiting_finding(ids::BESIDE_ROCKSDB_QUEUES, Severity::Warning, facts)
        }
        AuxiliaryStore::RocksDb => {
            vec![Finding::new(
                ids::BESIDE_ROCKSDB,
                Severity::Info,
                place,
                facts,
            )]
        }
        AuxiliaryStore::BatchQueue => {
            let read = count_batch_entries_and_messages(store, auxiliary);
            facts.extend(facts! { units = read.units, messages = read.messages });
            limiting_finding(ids::BESIDE_BATCH_QUEUES, Severity::Warning, facts)
        }
        AuxiliaryStore::QueueExtension => vec![Finding::new(
            ids::BESIDE_EXTENSION,
            Severity::Info,
            place,
            facts,
        )],
        AuxiliaryStore::DLedger => {
            let read = count_dledger_entries(store);
            facts.extend(facts! { entries = read.entries, end = read.end });
            limiting_finding(ids::BESIDE_DLEDGER, Severity::Warning, facts)
        }
        AuxiliaryStore::TimerWheel => {
            let mut findings = wrong_wheel_size_findings(auxiliary, settings);
            let unsupported = timer_unsupported_reason(store);
            findings.extend(unsupported.into_iter().flat_map(|id| {
                let facts = facts.clone();
                limiting_finding(id, Severity::Info, facts)
            }));
            findings
        }
        // The timer's log and checkpoint have no effect without the timer wheel, so the wheel's
        // findings cover them.
        AuxiliaryStore::TimerLog | AuxiliaryStore::TimerCheckpoint => Vec::new(),
        // `log_roots` reports commit log files in other folders when the store is opened.
        AuxiliaryStore::LogElsewhere => Vec::new(),
        AuxiliaryStore::Compaction => {
            let holds_data = |(path, size): &&(StorePath, u64)| {
                *size > 0 && !path.name().starts_with("position-checkpoint")
            };
            if auxiliary.files.iter().any(|file| holds_data(&file)) {
                limiting_finding(ids::BESIDE_COMPACTION, Severity::Warning, facts)
            } else {
                // Every 5.x broker creates `compaction/`, so the folder is not reported unless it
                // holds data.
                Vec::new()
            }
        }
        AuxiliaryStore::TieredStorage => {
            limiting_finding(ids::BESIDE_TIERED, Severity::Info, facts)
        }
    }
}

/// Returns the id of the finding that explains why the timer wheel is not simulated, or `None` if
/// it is simulated.
pub fn timer_unsupported_reason(store: &Store) -> Option<&'static str> {
    let mut wheels = store.files().map(|(path, _)| path.as_str());
    if wheels.any(|path| path.starts_with("timerwheel.")) {
        return Some(ids::BESIDE_TIMER_SNAPSHOTS);
    }
    // A store without `lock` was copied only in part. If `config/` is missing too, the timer's
    // checkpoint in that folder was probably left out of the copy rather than lost.
    let is_complete = store.get(&layout::lock_file()).is_some();
    let has_config = store.is_dir(&layout::config_dir());
    (!is_complete && !has_config).then_some(ids::BESIDE_TIMER_PART)
}

/// Reports a timer wheel file of the wrong size. The broker fails to start with that file, because
/// `TimerWheel` throws after the store is loaded.
fn wrong_wheel_size_findings(auxiliary: &AuxiliaryFiles, settings: &Settings) -> Vec<Finding> {
    const ID: &str = ids::TIMER_WHEEL_LENGTH;
    // With snapshots, the broker may open another file than `timerwheel`.
    let is_opened = settings.release.policy().has_timer_wheel
        && settings.timer.wheel_enable
        && auxiliary
            .files
            .iter()
            .all(|(path, _)| path.as_str() == "timerwheel");
    let wrong = |(path, size): &(StorePath, u64)| {
        (*size != 0 && *size != timer::WHEEL_LENGTH).then(|| {
            let place = Some(Location::whole(path, *size));
            let facts = facts! { path = path, found = *size, expected = timer::WHEEL_LENGTH };
            match is_opened {
                true => Finding {
                    severity: Severity::Error,
                    ..Finding::startup_blocker(ID, place, facts)
                },
                false => Finding::new(ID, Severity::Error, place, facts),
            }
        })
    };
    auxiliary.files.iter().filter_map(wrong).collect()
}

#[derive(Default)]
struct BatchQueueTotals {
    units: u64,
    messages: u64,
}

fn count_batch_entries_and_messages(store: &Store, auxiliary: &AuxiliaryFiles) -> BatchQueueTotals {
    let mut read = BatchQueueTotals::default();
    for (path, _) in &auxiliary.files {
        let _ = scan_records(store, path, batch_queue::UNIT, |bytes| {
            let unit =
                batch_queue::parse_batch_queue_entry(&mut Cursor::whole(bytes), &mut ()).ok()?;
            if !unit.is_written() {
                return None;
            }
            read.units = read.units.saturating_add(1);
            let messages = pos_of(i64::from(unit.batch_size));
            read.messages = read.messages.saturating_add(messages);
            Some(u64_of(batch_queue::UNIT))
        });
    }
    read
}

#[derive(Default)]
struct DLedgerTotals {
    entries: u64,
    /// The log offset at which the last complete entry ends.
    end: i64,
}

fn count_dledger_entries(store: &Store) -> DLedgerTotals {
    let mut read = DLedgerTotals::default();
    let data = store.files().filter(|(path, _)| is_dledger_data(path));
    for (path, _) in data {
        let _ = scan_records(store, path, dledger::HEADER, |bytes| {
            let entry = dledger::parse_entry_header(&mut Cursor::whole(bytes), &mut ()).ok()?;
            let size = entry.total_size()?;
            read.entries = read.entries.saturating_add(1);
            read.end = entry.pos.saturating_add(i64::from(entry.size));
            Some(size)
        });
    }
    read
}

/// Scans the records of a file. `step` receives the first `head` bytes of each, and returns its
/// size or `None` to stop.
fn scan_records(
    store: &Store,
    path: &StorePath,
    head: usize,
    mut step: impl FnMut(&[u8]) -> Option<u64>,
) -> Result<(), ReadError> {
    let Some(file) = store.get(path) else {
        return Ok(());
    };
    let mut window = ReadWindow::scan(&**file);
    let mut at = 0u64;
    while at.saturating_add(u64_of(head)) <= file.size() {
        let bytes = window.bytes_at(at, head)?;
        let Some(size) = step(bytes.get(..head).unwrap_or(bytes)) else {
            return Ok(());
        };
        at = at.saturating_add(size.max(1));
    }
    Ok(())
}

#[doc(hidden)]
pub use crate::rocketmq::compat::open_auxiliary::*;
