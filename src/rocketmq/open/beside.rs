//! What may stand beside the log, queues and index, and what a start makes of which is not followed here: a RocksDB that no setting explains, batch
//! queues, extension files that are switched off, DLedger's log beside a commit log, the messages of compacted topics, files of tiered storage.
//!
//! Each is known by its place, told in a [`Finding`] with what of it could be read, and where the verdict hangs on it the finding says
//! that it is limited. A start must not be told as if these were not there: [`QueuesElsewhere`] keeps dispatch from making files for
//! queues that are kept in another form.
//!
//! Not here: what their bytes mean (`format/`), and what a look at them shows (`inspect`).

use crate::decode::Cursor;
use crate::decode::num::{pos_of, u64_of};
use crate::facts;
use crate::recovery::{Facts, Finding, Place, Severity};
use crate::rocketmq::format::beside::{Beside, is_dledger_data};
use crate::rocketmq::format::layout::{self, Layout, Role};
use crate::rocketmq::format::{batch_queue, dledger, timer};
use crate::rocketmq::options::{DOUBLE_WRITE, Options};
use crate::store::{ReadAt, ReadError, Store, StorePath, Window};

/// A kind that is there: which files, where, and how large.
struct There {
    kind: Beside,
    folder: StorePath,
    files: Vec<(StorePath, u64)>,
}

impl There {
    fn bytes(&self) -> u64 {
        let sizes = self.files.iter().map(|(_, size)| *size);
        sizes.fold(0, u64::saturating_add)
    }

    fn facts(&self) -> Facts {
        facts! { path = &self.folder, files = self.files.len(), bytes = self.bytes() }
    }
}

/// What stands beside, each kind told once, with what could be read of it.
pub fn findings(store: &Store, layout: &Layout, options: &Options) -> Vec<Finding> {
    let mut kinds: Vec<There> = Vec::new();
    for (path, role) in layout.files() {
        let Role::Beside(kind) = role else { continue };
        let size = store.get(path).map_or(0, |file| file.size());
        match kinds.iter_mut().find(|there| there.kind == *kind) {
            Some(there) => there.files.push((path.clone(), size)),
            None => kinds.push(There {
                kind: *kind,
                folder: folder_of(path),
                files: vec![(path.clone(), size)],
            }),
        }
    }
    let both_forms = layout
        .files()
        .any(|(_, role)| matches!(role, Role::Queue { .. }));
    let mut found = Vec::new();
    if options.transient_store_pool {
        found.push(Finding::new("beside-pool", Severity::Info, None, facts! {}));
    }
    // Their units are read and written as the broker does it.
    let are_followed = options.has_rocksdb_queues() && options.release.policy().rocksdb_queues;
    kinds.retain(|there| !(are_followed && there.kind == Beside::RocksDbQueues));
    // So is a copy, or a setting is told that is not; and one that is switched off is not looked at.
    let is_said = both_forms && options.double_write.enable.is_some() || options.writes_twice();
    kinds.retain(|there| match there.kind {
        Beside::RocksDbQueues => !is_said,
        Beside::QueueExtension => !options.consume_queue_ext,
        _ => true,
    });
    found.extend(limit_of_double_write(options));
    for there in &kinds {
        // Where bytes cannot be had, what is there is told without them.
        found.extend(tell(store, there, both_forms));
    }
    found
}

fn limit_of_double_write(options: &Options) -> Option<Finding> {
    let (id, facts) = match options.follows_double_write() {
        false if options.writes_twice() => ("setting-not-followed", facts! { key = DOUBLE_WRITE }),
        true if options.reads_copy() => ("copy-read", facts! {}),
        _ => return None,
    };
    Some(Finding::new(id, Severity::Warning, None, facts).limiting())
}

/// `consumequeue` for its files; a file at the top stands for itself.
fn folder_of(path: &StorePath) -> StorePath {
    let first = path.as_str().split('/').next().unwrap_or("");
    match first {
        "config" => path.clone(),
        _ => StorePath::new(first),
    }
}

fn tell(store: &Store, there: &There, both_forms: bool) -> Vec<Finding> {
    let place = there
        .files
        .first()
        .map(|(path, size)| Place::whole(path, *size));
    let limits =
        |id, severity, facts| vec![Finding::new(id, severity, place.clone(), facts).limiting()];
    let mut facts = there.facts();
    match there.kind {
        Beside::RocksDbQueues if both_forms => {
            limits("beside-rocksdb-too", Severity::Warning, facts)
        }
        Beside::RocksDbQueues => limits("beside-rocksdb-queues", Severity::Warning, facts),
        Beside::RocksDb => vec![Finding::new("beside-rocksdb", Severity::Info, place, facts)],
        Beside::BatchQueue => {
            let read = count_batch_units(store, there);
            facts.extend(facts! { units = read.units, messages = read.messages });
            limits("beside-batch-queues", Severity::Warning, facts)
        }
        Beside::QueueExtension => vec![Finding::new(
            "beside-extension",
            Severity::Info,
            place,
            facts,
        )],
        Beside::DLedger => {
            let read = count_dledger_entries(store);
            facts.extend(facts! { entries = read.entries, end = read.end });
            limits("beside-dledger", Severity::Warning, facts)
        }
        Beside::TimerWheel => {
            let mut found = wheels_of_wrong_length(there);
            let not_followed = timer_not_followed(store);
            found.extend(not_followed.into_iter().flat_map(|id| {
                let facts = facts.clone();
                limits(id, Severity::Info, facts)
            }));
            found
        }
        // Told with the wheel, or with nothing: a log alone times nothing.
        Beside::TimerLog | Beside::TimerCheckpoint => Vec::new(),
        // Told when the store is opened.
        Beside::LogElsewhere => Vec::new(),
        Beside::Compaction => {
            let holds = |(path, size): &&(StorePath, u64)| {
                *size > 0 && !path.name().starts_with("position-checkpoint")
            };
            if there.files.iter().any(|file| holds(&file)) {
                limits("beside-compaction", Severity::Warning, facts)
            } else {
                // Every 5.x broker makes the folder.
                Vec::new()
            }
        }
        Beside::TieredStorage => limits("beside-tiered", Severity::Info, facts),
    }
}

/// Why nothing is said of the messages that wait in the timer wheel.
pub fn timer_not_followed(store: &Store) -> Option<&'static str> {
    let mut wheels = store.files().map(|(path, _)| path.as_str());
    if wheels.any(|path| path.starts_with("timerwheel.")) {
        return Some("beside-timer-snapshots");
    }
    // How far the timer came stands in `config/`: who copies a store without it did not lose it.
    let is_whole = store.get(&layout::lock_file()).is_some();
    let has_config = store.is_dir(&layout::config_dir());
    (!is_whole && !has_config).then_some("beside-timer-part")
}

/// A wheel of another length stops the start: `TimerWheel` throws, after the store was loaded.
fn wheels_of_wrong_length(there: &There) -> Vec<Finding> {
    let wrong = |(path, size): &(StorePath, u64)| {
        (*size != 0 && *size != timer::WHEEL_LENGTH).then(|| {
            Finding::new(
                "timer-wheel-length",
                Severity::Error,
                Some(Place::whole(path, *size)),
                facts! { path = path, found = *size, expected = timer::WHEEL_LENGTH },
            )
        })
    };
    there.files.iter().filter_map(wrong).collect()
}

#[derive(Default)]
struct BatchUnits {
    units: u64,
    messages: u64,
}

fn count_batch_units(store: &Store, there: &There) -> BatchUnits {
    let mut read = BatchUnits::default();
    for (path, _) in &there.files {
        let _ = each_of(store, path, batch_queue::UNIT, |bytes| {
            let unit = batch_queue::unit(&mut Cursor::whole(bytes), &mut ()).ok()?;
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
struct DLedgerRead {
    entries: u64,
    /// Where the last whole entry ends.
    end: i64,
}

fn count_dledger_entries(store: &Store) -> DLedgerRead {
    let mut read = DLedgerRead::default();
    let data = store.files().filter(|(path, _)| is_dledger_data(path));
    for (path, _) in data {
        let _ = each_of(store, path, dledger::HEADER, |bytes| {
            let entry = dledger::entry(&mut Cursor::whole(bytes), &mut ()).ok()?;
            let size = entry.whole_size()?;
            read.entries = read.entries.saturating_add(1);
            read.end = entry.pos.saturating_add(i64::from(entry.size));
            Some(size)
        });
    }
    read
}

/// Walks along a file: `step` reads the head of what stands there and says how far the next one is.
fn each_of(
    store: &Store,
    path: &StorePath,
    head: usize,
    mut step: impl FnMut(&[u8]) -> Option<u64>,
) -> Result<(), ReadError> {
    let Some(file) = store.get(path) else {
        return Ok(());
    };
    let mut window = Window::scan(&**file);
    let mut at = 0u64;
    while at.saturating_add(u64_of(head)) <= file.size() {
        let bytes = window.from(at, head)?;
        let Some(size) = step(bytes.get(..head).unwrap_or(bytes)) else {
            return Ok(());
        };
        at = at.saturating_add(size.max(1));
    }
    Ok(())
}
