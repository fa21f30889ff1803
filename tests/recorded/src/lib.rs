//! Presents the recorded cases as stores in memory, for the tests of every crate. It knows no
//! broker.

pub mod archives;
pub mod auxiliary;
pub mod cache;
pub mod goldens;
pub mod host;
pub mod inventory;
pub mod kafka;
pub mod releases;

pub use fixtures::*;

use case::{Case, StoreFiles};
use host::VariedBlockFile;
use rayon::prelude::*;
use std::path::Path;
use std::rc::Rc;
use std::sync::{LazyLock, Mutex};
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::outcome::Ledger;

/// The tests use the program's allocator, with which their thousands of recoveries take less time.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Returns the RocketMQ cases, which are read once and shared. `CASES=FOLDER` selects newly
/// recorded ones in `FOLDER/RELEASE/NAME`.
pub fn cases() -> Vec<Case> {
    static ALL: LazyLock<Vec<Case>> = LazyLock::new(|| match std::env::var_os("CASES") {
        Some(folder) => case::all(Path::new(&folder)),
        None => case::all(&case::cases_folder(root())),
    });
    ALL.clone()
}

/// Returns the RocketMQ cases of all store layouts, including RocksDB queues, extension files,
/// DLedger and compacted topics.
pub fn cases_of_all_layouts() -> Vec<Case> {
    let mut all = cases();
    if std::env::var_os("CASES").is_none() {
        for form in ["rocketmq/rocksdb_queues", "rocketmq/queue_forms"] {
            all.extend(case::all(&root().join("tests/cases").join(form)));
        }
        all.extend(other_logs());
    }
    all
}

/// Returns the cases of DLedger logs and compacted topics.
pub fn other_logs() -> Vec<Case> {
    let own = root().join("tests/cases/rocketmq/other_logs");
    case::all(&std::env::var_os("OTHER_LOGS").map_or(own, Into::into))
}

/// Returns one case of RocketMQ 4.9.3.
pub fn case(name: &str) -> Case {
    case_of("4.9.3", name)
}

/// Returns one RocketMQ case by version and name.
pub fn case_of(release: &str, name: &str) -> Case {
    Case::open(&case::cases_folder(root()).join(release).join(name))
}

/// Turns files in memory into a store.
pub fn store_of(unpacked: StoreFiles) -> Store {
    store_with(unpacked, VariedBlockFile::with_few_threads)
}

/// Like [`store_of`], but with any combination of block size and thread count, which is slower.
pub fn store_with_varied_threads(unpacked: StoreFiles) -> Store {
    store_with(unpacked, |file| file)
}

fn store_with(unpacked: StoreFiles, adjust: fn(VariedBlockFile) -> VariedBlockFile) -> Store {
    let mut store = Store::new("store");
    for dir in unpacked.dirs {
        store.insert_dir(StorePath::new(&dir));
    }
    for (path, bytes) in unpacked.files {
        let file = adjust(VariedBlockFile::new(&path, bytes));
        store.insert(StorePath::new(&path), Rc::new(file));
    }
    store
}

/// Returns the version and settings that the real broker ran with.
pub fn recovery_options(case: &Case) -> RecoveryOptions {
    RecoveryOptions {
        release: Some(format!("rocketmq-{}", case.release)),
        settings: case.settings(),
        ..RecoveryOptions::default()
    }
}

/// Maps `work` over the cases on all cores, and returns the results in order. Stores are not
/// `Send`, so `work` must open its own.
pub fn parallel_map<C: Sync, T: Send>(cases: &[C], work: impl Fn(&C) -> T + Sync) -> Vec<T> {
    let results: Vec<_> = cases.iter().map(|_| Mutex::new(None)).collect();
    for_each_in_parallel(cases.len(), &|index| {
        *results[index].lock().unwrap() = Some(work(&cases[index]));
    });
    let finished = results
        .into_iter()
        .map(|result| result.into_inner().unwrap());
    finished.map(Option::unwrap).collect()
}

/// This is not generic, because rayon would be compiled again for each test.
fn for_each_in_parallel(count: usize, work: &(dyn Fn(usize) + Sync)) {
    // The global pool could deadlock: its threads may wait for a `LazyLock` whose initializer needs
    // the pool.
    let pool = rayon::ThreadPoolBuilder::new().build().unwrap();
    pool.install(|| (0..count).into_par_iter().with_max_len(1).for_each(work));
}

/// Prints how many cases a test skips, and asserts that they are at most `max`. The limit does not
/// apply to new cases in `CASES`.
pub fn assert_few_skipped(reason: &str, skipped: &[String], max: usize) {
    let count = skipped.len();
    println!("skipped {count} cases (limit {max}): {reason}");
    assert!(
        count <= max || std::env::var_os("CASES").is_some(),
        "skipped {count} cases, above the limit of {max}: {reason}: {skipped:#?}"
    );
}

/// Asserts that no case has a difference. `labels` and `found` are in the same order.
pub fn assert_none(labels: impl IntoIterator<Item = String>, found: Vec<Option<String>>) {
    let cases = found.len();
    let differing: Vec<String> = labels
        .into_iter()
        .zip(found)
        .filter_map(|(label, found)| Some(format!("{label}\n    {}", found?)))
        .collect();
    assert!(
        differing.is_empty(),
        "{} of {cases} cases differ:\n{}",
        differing.len(),
        differing.join("\n")
    );
}

/// Adds up the bytes of a ledger's parts, which must give its total.
pub fn sum_of_parts(ledger: &Ledger) -> u64 {
    let parts = [
        ledger.kept,
        ledger.cut_readable,
        ledger.cut_unreadable,
        ledger.blank,
        ledger.unwritten,
        ledger.unread,
    ];
    parts.iter().map(|part| part.bytes).sum()
}
