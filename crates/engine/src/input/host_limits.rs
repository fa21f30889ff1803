//! Notes a store that needs more open files or memory maps than some hosts allow.

use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::Store;
use storescope_model::broker::BrokerModel;
use storescope_model::facts;
use storescope_model::{Finding, Severity, ids};

/// Linux's default hard limit, to which the JVM raises its own. With two maps for each open file, a
/// store reaches it long before the default `vm.max_map_count`.
const DEFAULT_OPEN_FILES: u64 = 4096;

/// Returns a note and not an alarm, because no file shows the limits of the broker's process.
pub(super) fn many_files_finding(broker: &dyn BrokerModel, store: &Store) -> Option<Finding> {
    let names = || store.files().map(|(path, _)| path.name());
    let files = u64_of(names().filter(|name| broker.keeps_file_open(name)).count());
    let maps = u64_of(names().filter(|name| broker.maps_file(name)).count());
    let facts = facts! { files = files, maps = maps };
    (files >= DEFAULT_OPEN_FILES)
        .then(|| Finding::new(ids::MANY_FILES, Severity::Info, None, facts))
}
