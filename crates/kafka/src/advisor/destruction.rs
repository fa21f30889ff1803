//! Says which of a Kafka startup's losses are gone for good.

use crate::analysis::consumer::{LoadedBroker, ServedPartition};
use crate::analysis::{metadata, stray, tiered};
use crate::format::layout::{self, DirSuffix};
use crate::topics;
use std::collections::BTreeSet;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::StorePath;
use storescope_model::Outcome;
use storescope_model::result::destruction::{Deletion, Destruction, DestructionRules};
use storescope_model::result::effects::ReplicationRole;

pub(super) fn rules(outcome: &Outcome, loaded: &LoadedBroker) -> DestructionRules {
    // Later versions only rename a stray partition. If the metadata is lost, however, clients
    // create the topics again, and new records take the offsets of the old ones.
    let is_final = !loaded.policy.knows_stray || loaded.has_lost_metadata;
    let is_deleted = |log: &&ServedPartition| {
        log.is_stray && is_final && !loaded.history.retired.contains(&log.dir)
    };
    let logs = loaded.partitions.iter();
    let served = logs.clone().map(|log| (log.dir.clone(), log.replication));
    let of_metadata = match loaded.has_other_controllers {
        true => ReplicationRole::Follower,
        false => ReplicationRole::OnlyCopy,
    };
    DestructionRules {
        roles: (loaded.assigned_roles.iter().cloned().chain(served))
            .chain([(StorePath::new(layout::METADATA_DIR), of_metadata)])
            .collect(),
        deleted_logs: logs.filter(is_deleted).map(|log| log.dir.clone()).collect(),
        renames_deleted_logs: loaded.policy.knows_stray,
        remains_from: None,
        resumes_fetching_at: None,
        displaced_from: None,
        expired: BTreeSet::new(),
        offsets_topic: Some(layout::GROUPS_TOPIC),
        deletions: (truncated_metadata(outcome).into_iter())
            .filter(|_| !loaded.has_other_controllers)
            .chain(tiered::remote_deletions(loaded))
            .chain(earlier_strays(loaded))
            .collect(),
    }
}

/// Returns the records that an earlier startup has set aside, unless another replica serves their
/// partition. Every new record makes it harder to bring them back.
fn earlier_strays(loaded: &LoadedBroker) -> Vec<Deletion> {
    let Some(cause) = stray::earlier_stray_partitions_finding(loaded) else {
        return Vec::new();
    };
    let has_other_replica = |stray: &ServedPartition| {
        loaded.partitions.iter().any(|log| {
            log.name.mark == DirSuffix::None
                && !log.is_stray
                && (&log.name.topic, log.name.partition)
                    == (&stray.name.topic, stray.name.partition)
                && matches!(
                    log.replication,
                    ReplicationRole::Follower | ReplicationRole::Source
                )
        })
    };
    let strays = stray::earlier_stray_partitions(loaded).filter(|log| !has_other_replica(log));
    let deletions = strays.map(|log| {
        let mut destroyed = Destruction::default();
        let count = if topics::is_internal(&log.name.topic) {
            &mut destroyed.unreadable_internal
        } else {
            &mut destroyed.unreadable_messages
        };
        *count = pos_of(log.end.saturating_sub(log.start));
        Deletion {
            cause: cause.clone(),
            log: log.dir.clone(),
            identity: [log.start, log.end],
            destroyed,
        }
    });
    deletions.collect()
}

fn truncated_metadata(outcome: &Outcome) -> Option<Deletion> {
    let cause = metadata::truncation_finding(&outcome.partitions)?;
    let truncated = metadata::truncated_offsets(&outcome.partitions)?;
    let (end, offsets) = (
        truncated.start,
        truncated.end.saturating_sub(truncated.start),
    );
    Some(Deletion {
        cause,
        log: StorePath::new(layout::METADATA_DIR),
        identity: [end, offsets],
        destroyed: Destruction {
            metadata_records: pos_of(offsets),
            ..Destruction::default()
        },
    })
}
