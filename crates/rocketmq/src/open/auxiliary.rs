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

use crate::format::auxiliary::{AuxiliaryStore, is_dledger_data};
use crate::format::layout::{self, FileRole, Layout};
use crate::format::{batch_queue, dledger, timer};
use crate::ids;
use crate::options::{DOUBLE_WRITE, Settings};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{pos_of, u64_of};
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use storescope_model::facts;
use storescope_model::{Finding, Location, Severity};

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

    /// Returns a finding that gives the size of this store and points to its first file.
    fn finding(&self, id: &str, severity: Severity) -> Finding {
        let location = self
            .files
            .first()
            .map(|(path, size)| Location::whole(path, *size));
        let bytes = self.total_size();
        let facts = facts! { path = &self.folder, files = self.files.len(), bytes = bytes };
        Finding::new(id, severity, location, facts)
    }

    fn has_compaction_data(&self) -> bool {
        self.files
            .iter()
            .any(|(path, size)| *size > 0 && !path.name().starts_with("position-checkpoint"))
    }
}

/// Returns the findings about storage features that are not fully simulated: the transient store
/// pool, double write, and each auxiliary store that the settings do not account for.
pub fn findings(store: &Store, layout: &Layout, settings: &Settings) -> Vec<Finding> {
    let mut findings = Vec::new();
    if settings.transient_store_pool {
        findings.push(Finding::new(
            ids::BESIDE_POOL,
            Severity::Info,
            None,
            facts! {},
        ));
    }
    findings.extend(unsimulated_double_write_finding(settings));
    let has_queue_files = layout
        .files()
        .any(|(_, role)| matches!(role, FileRole::Queue { .. }));
    for auxiliary in group_files_by_kind(store, layout) {
        if !is_explained_by_settings(auxiliary.kind, settings, has_queue_files) {
            findings.extend(auxiliary_store_findings(
                store,
                &auxiliary,
                settings,
                has_queue_files,
            ));
        }
    }
    findings
}

fn group_files_by_kind(store: &Store, layout: &Layout) -> Vec<AuxiliaryFiles> {
    let mut groups: Vec<AuxiliaryFiles> = Vec::new();
    for (path, role) in layout.files() {
        let FileRole::Beside(kind) = role else {
            continue;
        };
        let size = store.get(path).map_or(0, |file| file.size());
        match groups.iter_mut().find(|group| group.kind == *kind) {
            Some(group) => group.files.push((path.clone(), size)),
            None => groups.push(AuxiliaryFiles {
                kind: *kind,
                folder: top_level_folder(path),
                files: vec![(path.clone(), size)],
            }),
        }
    }
    groups
}

/// Returns true if the settings account for an auxiliary store, so that it needs no finding.
fn is_explained_by_settings(
    kind: AuxiliaryStore,
    settings: &Settings,
    has_queue_files: bool,
) -> bool {
    match kind {
        AuxiliaryStore::RocksDbQueues => {
            let is_simulated =
                settings.has_rocksdb_queues() && settings.release.policy().rocksdb_queues;
            // `rocksdbCQDoubleWriteEnable` explains a RocksDB copy of the queue files. That copy is
            // simulated, disabled, or reported as an unsupported setting.
            let is_copy = (has_queue_files && settings.double_write.enable.is_some())
                || settings.writes_twice();
            is_simulated || is_copy
        }
        AuxiliaryStore::QueueExtension => settings.consume_queue_ext,
        _ => false,
    }
}

fn unsimulated_double_write_finding(settings: &Settings) -> Option<Finding> {
    match settings.simulates_double_write() {
        false if settings.writes_twice() => Some(Finding::unsimulated_setting(DOUBLE_WRITE)),
        true if settings.reads_copy() => {
            Some(Finding::new(ids::COPY_READ, Severity::Warning, None, facts! {}).limiting())
        }
        _ => None,
    }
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

/// Returns the findings about one auxiliary store. Those that the verdict depends on are marked as
/// limits of the analysis.
fn auxiliary_store_findings(
    store: &Store,
    auxiliary: &AuxiliaryFiles,
    settings: &Settings,
    has_queue_files: bool,
) -> Vec<Finding> {
    let note = |id| auxiliary.finding(id, Severity::Info);
    let limiting_warning = |id| auxiliary.finding(id, Severity::Warning).limiting();
    match auxiliary.kind {
        AuxiliaryStore::RocksDbQueues if has_queue_files => {
            vec![limiting_warning(ids::BESIDE_ROCKSDB_TOO)]
        }
        AuxiliaryStore::RocksDbQueues => vec![limiting_warning(ids::BESIDE_ROCKSDB_QUEUES)],
        AuxiliaryStore::RocksDb => vec![note(ids::BESIDE_ROCKSDB)],
        AuxiliaryStore::BatchQueue => {
            let BatchQueueTotals { units, messages } =
                count_batch_entries_and_messages(store, auxiliary);
            let mut finding = limiting_warning(ids::BESIDE_BATCH_QUEUES);
            finding
                .facts
                .extend(facts! { units = units, messages = messages });
            vec![finding]
        }
        AuxiliaryStore::QueueExtension => vec![note(ids::BESIDE_EXTENSION)],
        AuxiliaryStore::DLedger => {
            let DLedgerTotals { entries, end } = count_dledger_entries(store);
            let mut finding = limiting_warning(ids::BESIDE_DLEDGER);
            finding
                .facts
                .extend(facts! { entries = entries, end = end });
            vec![finding]
        }
        AuxiliaryStore::TimerWheel => {
            let mut findings = wrong_wheel_size_findings(auxiliary, settings);
            findings.extend(timer_unsupported_reason(store).map(|id| note(id).limiting()));
            findings
        }
        // The timer's log and checkpoint have no effect without the timer wheel, so the wheel's
        // findings cover them.
        AuxiliaryStore::TimerLog | AuxiliaryStore::TimerCheckpoint => Vec::new(),
        // `log_roots` reports commit log files in other folders when the store is opened.
        AuxiliaryStore::LogElsewhere => Vec::new(),
        // Every 5.x broker creates `compaction/`, so the folder is reported only if it holds data.
        AuxiliaryStore::Compaction if !auxiliary.has_compaction_data() => Vec::new(),
        AuxiliaryStore::Compaction => vec![limiting_warning(ids::BESIDE_COMPACTION)],
        AuxiliaryStore::TieredStorage => vec![note(ids::BESIDE_TIERED).limiting()],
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

/// Counts the entries of the batch queues and their messages. A read error only makes the counts
/// too low, so it is ignored.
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

/// Counts the entries of the DLedger log. A read error only makes the totals too low, so it is
/// ignored.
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
