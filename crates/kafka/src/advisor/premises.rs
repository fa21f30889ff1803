//! The premises of advice that only Kafka's files and settings can settle, and the free space that
//! a startup needs.

use storescope_bytes::decode::num::u64_of;
use storescope_model::broker::advisor::BrokerPremises;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::facts;
use storescope_model::result::premises::FILES_COMPLETE;

use crate::analysis::retention;
use crate::format::layout;
use crate::ids;
use crate::open::replicas::NodeReplicationState;
use crate::startup::disks;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::ids::node_roles;
use storescope_model::result::basis::{InputExtent, Premise, PremiseState};
use storescope_model::result::claim::contradiction;
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::outcome::Fate;
use storescope_model::result::partition::PartitionFate;
use storescope_model::{Finding, Outcome, Severity};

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
    let has_crashed = disks::has_crashed(store);
    // Kafka acknowledges a record before it is flushed, and relies on replicas to survive the crash
    // of a host.
    let may_lack_records = has_crashed && !replicas.has_only_followers(store);
    let outcome = &recovery.outcome;
    let role = match first_follower_behind(outcome, &replicas) {
        Some(log) if has_crashed && options.replicas.is_none() => {
            let facts = facts! { path = &StorePath::new(&log.name) };
            Premise::with_facts(PremiseState::Unknown, node_roles::BEHIND, facts)
        }
        _ => replicas.premise(store),
    };
    let files = files_premise(outcome);
    let unflushed_after = if may_lack_records {
        retention::newest_user_record_time(store, recovery)
    } else {
        None
    };
    BrokerPremises {
        role,
        files,
        unflushed_after,
        // No file of a log directory shows that the others were chosen.
        extent: InputExtent::Whole,
    }
}

/// Returns a followed partition whose log ends below its own high watermark, preferably a user's.
/// Its host has lost power, and those of the other replicas may have too.
fn first_follower_behind<'o>(
    outcome: &'o Outcome,
    replicas: &NodeReplicationState,
) -> Option<&'o PartitionFate> {
    let is_behind = |log: &&PartitionFate| {
        let offsets = log.log_end.before.zip(log.high_watermark.before);
        offsets.is_some_and(|(end, high_watermark)| end < high_watermark)
            && layout::parse_dir_name(&log.name, &[]).is_some()
            && replicas.partition_replication(&StorePath::new(&log.name))
                == ReplicationRole::Follower
    };
    let behind = outcome.partitions.iter().filter(is_behind);
    behind.min_by_key(|log| log.name.starts_with("__"))
}

fn files_premise(outcome: &Outcome) -> Premise {
    let found = |ids: &[&str]| contradiction(&outcome.findings, ids);
    if found(&[ids::K_METADATA_MISSING]).is_some() {
        Premise::new(PremiseState::Read, "files.missing")
    } else if let Some(finding) = found(&[ids::K_PARTITIONS_ABSENT]) {
        let mut facts = finding.facts.clone();
        if let Some(all) = facts.get("partitions").cloned() {
            facts.try_insert("needed".into(), all.clone());
            facts.insert("n".into(), all);
        }
        Premise::decisive("files.partitions-absent", facts)
    } else if let Some(finding) = found(&[ids::K_SEGMENT_ABSENT]) {
        Premise::decisive("files.segment-absent", finding.facts.clone())
    } else if found(&[ids::K_LOG_SHORT, ids::K_LOG_ENDS_EARLY]).is_some() {
        Premise::new(PremiseState::Read, "files.missing")
    } else {
        Premise::new(PremiseState::Read, FILES_COMPLETE)
    }
}

/// Reports a disk with less free space than the startup writes. The broker takes a directory
/// offline when a write to it fails.
pub(super) fn no_space_finding(store: &Store, outcome: &Outcome) -> Option<Finding> {
    let disk = store.disk()?;
    let needed = space_for_startup(outcome);
    let facts = facts! { free = disk.free, needed = needed };
    (disk.free < needed).then(|| Finding::new(ids::K_NO_SPACE, Severity::Error, None, facts))
}

/// Estimates the bytes that the startup writes.
pub(super) fn space_for_startup(outcome: &Outcome) -> u64 {
    let written = outcome.files.iter();
    let written = written.filter(|file| matches!(file.fate, Fate::Created | Fate::Changed));
    u64_of(written.count())
        .saturating_mul(BLOCK_BYTES)
        .saturating_add(outcome.ledger.read_bytes() / LOG_BYTES_PER_INDEX_BYTE)
        .saturating_add(SPARE_BYTES)
}
