//! The premises of advice that only Kafka's files and settings can settle, and the free space that
//! a startup needs.

use crate::broker::advisor::BrokerPremises;
use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::decode::num::u64_of;
use crate::facts;
use crate::kafka::analysis::retention;
use crate::kafka::format::layout;
use crate::kafka::ids;
use crate::kafka::open::replicas::NodeReplicationState;
use crate::recovery::result::basis::{Premise, PremiseState};
use crate::recovery::result::outcome::Fate;
use crate::recovery::{Finding, Outcome, Severity};
use crate::store::{Store, StorePath};

/// The id of the finding that the disk has no room for the files that startup writes.
pub(super) const NO_SPACE: &str = ids::K_NO_SPACE;

/// The space that the smallest file occupies on common file systems.
const BLOCK_BYTES: u64 = 4096;
/// Room for the checkpoints, and for the records that a node appends to its metadata log before it
/// is ready.
const SPARE_BYTES: u64 = 1 << 20;
/// Each 4 KiB of a recovered segment adds 20 bytes to its two indexes.
const LOG_BYTES_PER_INDEX_BYTE: u64 = 200;

/// Returns what the files and settings show about the node's role, its absent partitions and the
/// records that a crash may have left unflushed.
pub(super) fn premises(
    store: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
) -> BrokerPremises {
    let replicas = NodeReplicationState::read(store, options);
    let has_crashed = store
        .get(&StorePath::new(layout::CLEAN_SHUTDOWN_FILE))
        .is_none();
    // Kafka acknowledges a record before it is flushed, and relies on replicas to survive the crash
    // of a host.
    let may_lack_records = has_crashed && !replicas.has_only_followers(store);
    let role = replicas.premise(store);
    let files = match replicas.count_absent_partitions(store) {
        0 => Premise::new(PremiseState::Read, "files.complete"),
        absent => Premise::with_facts(
            PremiseState::Unknown,
            "files.partitions-absent",
            facts! { n = absent },
        ),
    };
    let unflushed_after = if may_lack_records {
        retention::newest_user_record_time(store, recovery)
    } else {
        None
    };
    BrokerPremises {
        role,
        files,
        unflushed_after,
    }
}

/// Reports a disk with less free space than the startup writes. The broker takes a directory
/// offline when a write to it fails.
pub(super) fn no_space_finding(store: &Store, outcome: &Outcome) -> Option<Finding> {
    let disk = store.disk()?;
    let written = outcome.files.iter();
    let written = written.filter(|file| matches!(file.fate, Fate::Created | Fate::Changed));
    let needed = u64_of(written.count())
        .saturating_mul(BLOCK_BYTES)
        .saturating_add(outcome.ledger.read_bytes() / LOG_BYTES_PER_INDEX_BYTE)
        .saturating_add(SPARE_BYTES);
    let facts = facts! { free = disk.free, needed = needed };
    (disk.free < needed).then(|| Finding::new(NO_SPACE, Severity::Error, None, facts))
}
