//! Assesses the impact of a Kafka startup on applications: the records that consumers lose, receive
//! twice or get stuck at.

mod premises;
mod served;

use super::analysis::consumer::{LoadedBroker, ServedPartition};
use super::analysis::losses::{self, CommittedOffsetRanges, ConsumerVisibleProblems};
use super::analysis::{hanging, metadata, retention, stray};
use super::format::layout::{self, DirSuffix};
use super::{consumer_offsets, repairs};
use crate::broker::advisor::{
    BrokerPremises, SimulatedStartup, StartupImpact, StartupImpactAnalyzer,
};
use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::decode::num::{pos_of, u64_of};
use crate::facts;
use crate::kafka::ids;
use crate::recovery::edit::Edit;
use crate::recovery::finding::{MIXED_OWNERS, UNSAVED_STATE};
use crate::recovery::result::advice::AdvisedAction;
use crate::recovery::result::effects::{ReplicationRole, StartupSideEffects};
use crate::recovery::result::losses::{Loss, LossFate, Slot};
use crate::recovery::result::plan::{
    MUST_LEAD, ManualPrerequisite, NEEDS_CONTROLLERS, ONLY_WITHOUT_REPLICAS,
};
use crate::recovery::retention::{DeletionReason, RetentionForecast};
use crate::recovery::{Finding, Progress, Severity};
use crate::store::{ReadError, Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

const METADATA_TRUNCATED: &str = ids::K_METADATA_CUT;
const LOG_SHORT: &str = ids::K_LOG_SHORT;
const RETENTION: &str = ids::K_RETENTION;

/// The ids of findings that require an operator action outside any repair plan, each with that
/// action. The most urgent come first.
const PREREQUISITES: &[(&str, AdvisedAction)] = &[
    (ids::K_NOT_MIGRATED, AdvisedAction::Configure),
    (premises::NO_SPACE, AdvisedAction::Configure),
    (MIXED_OWNERS, AdvisedAction::Configure),
    (UNSAVED_STATE, AdvisedAction::Configure),
    (METADATA_TRUNCATED, AdvisedAction::Restore),
    (ids::K_NOT_HERE, AdvisedAction::Restore),
    (ids::K_NOT_HERE_DELETED, AdvisedAction::Restore),
    (ids::K_NO_TOPIC_ID, AdvisedAction::Restore),
    (LOG_SHORT, AdvisedAction::Restore),
    (ids::K_HALF_WRITTEN, AdvisedAction::Start),
    (RETENTION, AdvisedAction::Start),
    (ids::K_POSITION_BEFORE_LOG, AdvisedAction::Start),
    (ids::K_POSITION_BEHIND_LOG, AdvisedAction::Start),
    (ids::K_POSITIONS_EXPIRE, AdvisedAction::Start),
    (ids::K_TRANSACTION_HANGS, AdvisedAction::Start),
    (stray::ALREADY_STRAY, AdvisedAction::Start),
];

/// Kafka's implementation of [`StartupImpactAnalyzer`], which measures the impact of a repair plan.
pub(super) struct KafkaAdvisor;

impl StartupImpactAnalyzer for KafkaAdvisor {
    fn unaffected_files(
        &self,
        original: &Store,
        started: &RecoveryResult,
    ) -> Result<BTreeSet<StorePath>, ReadError> {
        let mut unaffected = BTreeSet::new();
        let (Some(loaded), Some(stage)) = (
            started.memory.downcast_ref::<LoadedBroker>(),
            started.stages.first(),
        ) else {
            return Ok(unaffected);
        };
        let ready = stage.after.to_store();
        // Only user topics can be unaffected. Internal topics hold the committed offsets and
        // transaction outcomes of the other topics, so they are always assessed.
        let user_logs = loaded.partitions.iter().filter(|log| {
            !log.is_stray && !layout::INTERNAL_TOPICS.contains(&log.name.topic.as_str())
        });
        for log in user_logs {
            let segments = losses::input_segments(original, loaded.policy.read_mode, &log.dir)?;
            let changed = segments.iter().position(|segment| {
                ready
                    .get(&segment.path)
                    .is_none_or(|after| !Rc::ptr_eq(after, &segment.file))
            });
            let has_open = !log.all_open.is_empty();
            // The segment before the first changed one is assessed too, because it shows which
            // transactions are open where the changes begin.
            let kept = changed
                .or(has_open.then_some(segments.len()))
                .map_or(segments.len(), |first| first.saturating_sub(1));
            for segment in segments.iter().take(kept) {
                unaffected.extend(
                    layout::SEGMENT_EXTENSIONS.map(|ending| {
                        layout::segment_file_path(&log.dir, segment.base, ending, "")
                    }),
                );
            }
        }
        Ok(unaffected)
    }

    fn serve_the_same(
        &self,
        one: &RecoveryResult,
        other: &RecoveryResult,
    ) -> Result<bool, ReadError> {
        served::serve_the_same(one, other)
    }

    fn impact(
        &self,
        trial: &SimulatedStartup<'_>,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<StartupImpact, ReadError> {
        let Some(loaded) = trial.started.memory.downcast_ref::<LoadedBroker>() else {
            return Ok(StartupImpact::default());
        };
        let options = &RecoveryOptions {
            at: trial.time_ms,
            ..trial.asked.clone()
        };
        let logs: BTreeMap<&StorePath, &ServedPartition> = loaded
            .partitions
            .iter()
            .map(|log| (&log.dir, log))
            .collect();
        let replication = |dir: &StorePath| {
            logs.get(dir)
                .map_or(ReplicationRole::Unknown, |log| log.replication)
        };
        let (mut refetched, mut lost) = (BTreeSet::new(), BTreeSet::new());
        let mut with_damage = BTreeSet::new();
        let visit = &mut |loss: Loss| {
            if let Some(place) = &loss.place
                && matches!(loss.fate, LossFate::Damaged | LossFate::Gone)
            {
                with_damage.insert(place.file.parent());
            }
            if loss.refetched {
                &mut refetched
            } else {
                &mut lost
            }
            .insert(repairs::partition_dir_of(&loss));
            visit(loss);
        };
        let scanned = scan_losses(trial.examined, trial.started, options, visit, progress)?;
        let outcome = &trial.started.outcome;
        let truncated = outcome
            .partitions
            .iter()
            .filter(|fate| fate.cut_bytes() > 0);
        refetched.extend(
            truncated
                .map(|fate| StorePath::new(&fate.name))
                .filter(|dir| replication(dir) == ReplicationRole::Follower),
        );

        let mut positions =
            consumer_offsets::consumer_offsets(trial.edited, trial.started, options)?;
        // If all affected partitions are followers, this node refetches the truncated data before
        // any group resumes. No committed offset or record is then lost, so the consumer group
        // results are discarded.
        if lost.is_empty() && !refetched.is_empty() {
            positions.groups.clear();
            positions.findings.clear();
        }
        let forecast = options
            .at
            .map(|at| retention::predict_retention_deletions(trial.edited, trial.started, at))
            .unwrap_or_default();
        let metadata_truncated = outcome
            .findings
            .iter()
            .find(|finding| finding.id == METADATA_TRUNCATED);
        let metadata_lost = metadata_truncated
            .filter(|_| !loaded.has_other_controllers)
            .and_then(|finding| finding.facts.get("offsets")?.as_number());
        let filled = partitions_with_filler(trial);
        // Damaged metadata can hide a partition's replicas, but those of the other partitions still
        // show that the topics are replicated.
        let is_replicated = logs.values().any(|log| {
            matches!(
                log.replication,
                ReplicationRole::Source | ReplicationRole::Follower | ReplicationRole::Elected
            )
        });
        let may_be_copied = |dir: &StorePath| match replication(dir) {
            ReplicationRole::Unknown => is_replicated,
            role => matches!(role, ReplicationRole::Source | ReplicationRole::Elected),
        };
        // The followers of a leader that truncates do the same, but they keep their own copy of
        // what is damaged or replaced in its log.
        let damaged_leaders = filled.union(&with_damage).filter(|dir| may_be_copied(dir));
        // A follower never fetches the damaged records before its log end again.
        let unlisted_damage = scanned.defects.kept_by_followers.clone();
        let unlisted = BTreeSet::from_iter(unlisted_damage.iter().map(repairs::partition_dir_of));
        let damaged_followers = lost
            .union(&unlisted)
            .filter(|dir| replication(dir) == ReplicationRole::Follower);
        let effects = StartupSideEffects {
            redelivered: positions.delivered_twice(),
            aborted_delivered: scanned.defects.aborted_delivered,
            committed_hidden: scanned.defects.committed_hidden,
            transactions_stuck: u64_of(
                outcome
                    .findings
                    .iter()
                    .filter(|finding| finding.id == hanging::FINDING)
                    .count(),
            ),
            transactions_changed: scanned.defects.transactions_changed,
            deleted_by_retention: forecast.log_files_deleted(),
            replicas_diverge: u64_of(damaged_leaders.chain(damaged_followers).count()),
            metadata_lost: pos_of(metadata_lost.unwrap_or(0)).saturating_add(
                metadata::newly_replaced_records(trial.found, loaded.replaced_metadata)?,
            ),
            uncounted_losses: u64_of(scanned.defects.uncounted.len()),
            ..StartupSideEffects::default()
        };

        let mut notes = Vec::from_iter(scanned.defects.uncounted_loss_note());
        notes.extend(scanned.defects.notes);
        let note = |id, facts| Finding::new(id, Severity::Warning, None, facts);
        if let Some(first) = refetched.first() {
            notes.push(note(
                ids::PLAN_NEEDS_LEADER,
                facts! { path = first, partitions = refetched.len() },
            ));
        }
        if metadata_truncated.is_some() && loaded.has_other_controllers {
            notes.push(note(NEEDS_CONTROLLERS, facts! {}));
        }
        let is_sole_replica = |dir: &&StorePath| replication(dir) == ReplicationRole::Source;
        if let Some(first) = lost.iter().find(is_sole_replica) {
            notes.push(note(MUST_LEAD, facts! { path = first }));
        }
        // A replica that is out of sync can still have the damaged records, and would keep them
        // where this node has a filler.
        let is_alone = trial.found.replicas.is_empty();
        let mut incomplete = lost.union(&filled).filter(|_| is_alone);
        if let Some(first) = incomplete.find(is_sole_replica) {
            notes.push(note(ids::PLAN_REPLICA_MAY_HELP, facts! { path = first }));
        }
        let is_unknown = |dir: &StorePath| match replication(dir) {
            ReplicationRole::Elected => is_alone,
            role => role == ReplicationRole::Unknown,
        };
        if filled.iter().any(is_unknown) {
            notes.push(note(ONLY_WITHOUT_REPLICAS, facts! {}));
        } else if trial.remedies.is_empty()
            && lost.iter().any(is_unknown)
            && outcome.ledger.cut_readable.bytes > 0
        {
            notes.push(note(ids::PLAN_IF_FOLLOWER, facts! {}));
        }

        let is_resent = |finding: &Finding| match finding.id.as_str() {
            METADATA_TRUNCATED => loaded.has_other_controllers,
            LOG_SHORT | ids::K_NOT_HERE => finding
                .place
                .as_ref()
                .is_some_and(|place| replication(&place.file) == ReplicationRole::Follower),
            _ => false,
        };
        let no_space = premises::no_space_finding(trial.edited, outcome);
        let findings = outcome
            .findings
            .iter()
            .chain(&no_space)
            .chain(&forecast.findings)
            .chain(&positions.findings);
        let prerequisite = ManualPrerequisite::most_urgent(
            PREREQUISITES,
            findings.filter(|finding| !is_resent(finding)),
        );
        let prerequisite = lost_metadata_advice(trial, loaded).or(prerequisite);
        let unread = advice_for_expiring_unread_records(&forecast, &logs, &scanned.committed);
        let is_urgent = prerequisite
            .as_ref()
            .is_some_and(|first| first.action != AdvisedAction::Start);
        Ok(StartupImpact {
            blocking: scanned.blocking,
            effects,
            notes,
            prerequisite: unread.filter(|_| !is_urgent).or(prerequisite),
            retention: retention::settings_to_keep_segments(&forecast, loaded),
            // A follower fetches lost records by itself, and the other replicas of any other
            // partition are out of sync.
            prefers_restore: false,
            unlisted_damage,
        })
    }

    fn premises(
        &self,
        store: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
    ) -> BrokerPremises {
        premises::premises(store, started, options)
    }

    fn path_settings(&self, store: &Store, _options: &RecoveryOptions) -> Vec<(String, StorePath)> {
        let has_metadata = store.is_dir(&StorePath::new(layout::METADATA_DIR));
        let is_partition = |dir: &StorePath| {
            dir.as_str() != layout::METADATA_DIR
                && layout::parse_dir_name(dir.as_str(), &layout::DirSuffix::ALL).is_some()
        };
        // A directory with only the metadata log is not the one that holds the broker's partitions.
        let names = (!has_metadata || store.dirs().any(is_partition))
            .then_some("log.dirs")
            .into_iter()
            .chain(has_metadata.then_some("metadata.log.dir"));
        names
            .map(|name| (name.to_owned(), StorePath::new("")))
            .collect()
    }
}

/// The result of reading every partition as a consumer would.
#[derive(Default)]
pub(super) struct LossScanResult {
    /// The number of locations at which a consumer cannot decode what it receives.
    pub blocking: u64,
    defects: ConsumerVisibleProblems,
    committed: CommittedOffsetRanges,
}

/// Reads every partition as a consumer would after startup, and passes every lost record to
/// `visit`.
pub(super) fn scan_losses(
    original: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<LossScanResult, ReadError> {
    let Some(loaded) = started.memory.downcast_ref::<LoadedBroker>() else {
        return Ok(LossScanResult::default());
    };
    let committed =
        consumer_offsets::committed_offset_ranges(original, options, loaded.policy.coordinator)?;
    // Keep one loss per file location, because a damaged batch may claim millions of records.
    let mut damaged: Vec<Loss> = Vec::new();
    let visit = &mut |loss: Loss| {
        let is_new = damaged.last().is_none_or(|last| last.place != loss.place);
        if is_new && loss.fate.is_loss() && !loss.readable {
            damaged.push(loss.clone());
        }
        visit(loss);
    };
    let defects = losses::scan_losses_as_consumer(original, started, &committed, visit, progress)?;
    // Destroyed bytes of a compacted log have no row, but block a consumer like any other damage.
    damaged.extend(defects.uncounted.iter().map(|place| Loss {
        fate: LossFate::Gone,
        place: Some(place.clone()),
        ..Loss::bare(
            String::new(),
            Slot::Partition {
                partition: 0,
                offset: 0,
            },
        )
    }));
    // Keep only damage in partitions where a consumer gets stuck. Other damage, such as after the
    // log end offset, blocks no consumer.
    damaged.retain(|loss| {
        loss.place
            .as_ref()
            .is_some_and(|place| defects.stopping.contains(&place.file.parent()))
    });
    let blocking = match started.stages.last().filter(|_| !damaged.is_empty()) {
        Some(last) => repairs::count_consumer_blocking_batches(
            &last.after.to_store(),
            &loaded.policy,
            &damaged,
        )?,
        None => 0,
    };
    Ok(LossScanResult {
        blocking,
        defects,
        committed,
    })
}

/// Returns the folders of the partitions in which the repairs overwrite lost records with filler
/// batches.
fn partitions_with_filler(trial: &SimulatedStartup<'_>) -> BTreeSet<StorePath> {
    let remedies = trial
        .remedies
        .iter()
        .filter(|remedy| repairs::FILLER_REPAIR_IDS.contains(&remedy.id.as_str()));
    let writes = remedies
        .flat_map(|remedy| &remedy.edits)
        .filter(|edit| matches!(edit, Edit::Write { .. }));
    writes
        .filter_map(|edit| Some(edit.path()?.parent()))
        .collect()
}

/// Advises restoring the metadata log if an earlier startup renamed every partition to `-stray`
/// because their metadata was lost.
fn lost_metadata_advice(
    trial: &SimulatedStartup<'_>,
    loaded: &LoadedBroker,
) -> Option<ManualPrerequisite> {
    let mut findings = trial.started.outcome.findings.iter();
    let strays = findings.find(|finding| finding.id == stray::ALREADY_STRAY)?;
    stray::has_lost_topic_metadata(trial.edited, loaded).then(|| ManualPrerequisite {
        action: AdvisedAction::Restore,
        finding: Finding {
            id: ids::K_TOPICS_FORGOTTEN.to_owned(),
            ..strays.clone()
        },
    })
}

/// Advises changing the retention settings before startup if retention would delete records that a
/// group has not consumed yet.
fn advice_for_expiring_unread_records(
    forecast: &RetentionForecast,
    logs: &BTreeMap<&StorePath, &ServedPartition>,
    committed: &CommittedOffsetRanges,
) -> Option<ManualPrerequisite> {
    let is_unread = |path: &StorePath| {
        let log = logs
            .get(&path.parent())
            .filter(|log| log.name.mark == DirSuffix::None)?;
        let base = layout::offset_from_name(path.name()).ok()?;
        let end = log
            .segments
            .range(base.saturating_add(1)..)
            .next()
            .map_or(log.end, |(next, _)| *next);
        Some(*committed.get(log.dir.as_str())?.start() < end)
    };
    let mut deleted = forecast
        .files
        .iter()
        .filter(|(_, deletion)| deletion.because != DeletionReason::Useless);
    deleted.find(|(path, _)| is_unread(path) == Some(true))?;
    let finding = forecast
        .findings
        .iter()
        .find(|finding| finding.id == RETENTION)?;
    Some(ManualPrerequisite {
        action: AdvisedAction::Configure,
        finding: finding.clone(),
    })
}
