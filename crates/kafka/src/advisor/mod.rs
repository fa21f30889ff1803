//! Assesses the impact of a Kafka startup on applications: the records that consumers lose, receive
//! twice or get stuck at.

mod claims;
mod consumed_segments;
mod destruction;
mod expiry;
mod impact;
mod kept_faults;
mod known_topics;
mod other_nodes;
mod premises;
mod segment_tail;
mod segments;
mod served;

use super::analysis::consumer::{LoadedBroker, ServedPartition};
use super::analysis::losses::{self, ConsumerVisibleProblems};
use super::analysis::stray;
use super::analysis::tiered::{self, DamagedRemoteMetadata, HiddenRemoteRecords};
use super::format::layout;
use super::{consumer_offsets, rehearsal, repairs};
use crate::ids;
use crate::survey::segments::{InputSegment, input_segments};
use crate::topics;
use storescope_bytes::decode::num::u64_of;
use storescope_model::broker::advisor::{
    BrokerPremises, SimulatedStartup, SpaceRelease, StartupImpact, StartupImpactAnalyzer,
};
use storescope_model::broker::faulted_files::FaultedFiles;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::edit::Edit;

use storescope_model::result::destruction::DestructionRules;
use storescope_model::result::losses::Loss;

use known_topics::KnownTopicLosses;
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::{Finding, Progress};

const METADATA_TRUNCATED: &str = ids::K_METADATA_CUT;
const LOG_SHORT: &str = ids::K_LOG_SHORT;

/// Kafka's implementation of [`StartupImpactAnalyzer`], which measures the impact of a repair plan.
pub(super) struct KafkaAdvisor;

impl StartupImpactAnalyzer for KafkaAdvisor {
    /// Returns the files of each user partition's leading segments that startup does not change.
    fn unaffected_files(
        &self,
        original: &Store,
        recovery: &RecoveryResult,
    ) -> Result<BTreeSet<StorePath>, ReadError> {
        let mut unaffected = BTreeSet::new();
        let Some(loaded) = recovery.memory.downcast_ref::<LoadedBroker>() else {
            return Ok(unaffected);
        };
        let Some(stage) = recovery.stages.first() else {
            return Ok(unaffected);
        };
        let recovered_store = stage.after.to_store();
        let fates = recovery.outcome.partitions.iter();
        let lacking_tails: BTreeSet<&str> = fates
            .filter(|fate| fate.log_end.after < fate.checkpointed_end())
            .map(|fate| fate.name.as_str())
            .collect();
        // Only user topics can be unaffected. Internal topics hold the committed offsets and
        // transaction outcomes of the other topics, so they are always assessed.
        let user_logs = loaded
            .partitions
            .iter()
            .filter(|log| !log.is_stray && !topics::is_internal(&log.name.topic));
        for log in user_logs {
            let segments = input_segments(original, loaded.policy.read_mode, &log.dir)?;
            let lacks_tail = lacking_tails.contains(log.dir.as_str());
            let count = count_unaffected_segments(log, &segments, &recovered_store, lacks_tail);
            for segment in segments.iter().take(count) {
                let path_with = |extension| {
                    layout::segment_file_path(&log.dir, segment.base, extension, layout::NO_SUFFIX)
                };
                unaffected.extend(layout::SEGMENT_EXTENSIONS.map(path_with));
            }
        }
        Ok(unaffected)
    }

    fn serve_the_same_messages(
        &self,
        one: &RecoveryResult,
        other: &RecoveryResult,
    ) -> Result<bool, ReadError> {
        served::serve_the_same_messages(one, other)
    }

    fn impact(
        &self,
        trial: &SimulatedStartup<'_>,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<StartupImpact, ReadError> {
        match trial.started.memory.downcast_ref::<LoadedBroker>() {
            Some(loaded) => impact::assess_impact(trial, loaded, visit, progress),
            None => Ok(StartupImpact::default()),
        }
    }

    fn destruction_rules(
        &self,
        _store: &Store,
        started: &RecoveryResult,
        _options: &RecoveryOptions,
    ) -> Result<DestructionRules, ReadError> {
        let loaded = started.memory.downcast_ref::<LoadedBroker>();
        let rules = loaded.map(|loaded| destruction::rules(&started.outcome, loaded));
        Ok(rules.unwrap_or_default())
    }

    fn release_space(
        &self,
        store: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
    ) -> Result<Option<SpaceRelease>, ReadError> {
        consumed_segments::release_space(store, started, options)
    }

    fn assess_premises(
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

/// Returns how many of a partition's leading `segments` need not be searched for losses. If it
/// `lacks_tail`, its checkpoints show records after the last segment.
fn count_unaffected_segments(
    log: &ServedPartition,
    segments: &[InputSegment],
    recovered_store: &Store,
    lacks_tail: bool,
) -> usize {
    let is_changed = |segment: &InputSegment| {
        recovered_store
            .get(&segment.path)
            .is_none_or(|file| !Rc::ptr_eq(file, &segment.file))
    };
    // The segment before the first changed one is assessed too, because it shows which transactions
    // are open where the changes begin.
    match segments.iter().position(is_changed) {
        Some(first_changed) => first_changed.saturating_sub(1),
        // The last segment can be empty.
        None if lacks_tail => segments.len().saturating_sub(2),
        None if log.open_transactions.is_empty() => segments.len(),
        None => segments.len().saturating_sub(1),
    }
}

/// The result of reading every partition as a consumer would.
#[derive(Default)]
pub(super) struct LossScanResult {
    /// The number of locations at which a consumer cannot decode what it receives.
    pub blocking: u64,
    problems: ConsumerVisibleProblems,
    known_topics: KnownTopicLosses,
    /// The findings about records in remote storage that lost metadata hides.
    hidden_remote: Vec<Finding>,
}

impl LossScanResult {
    /// Counts the destroyed ranges of compacted logs, each of which held at least one record.
    pub fn unlisted(&self) -> u64 {
        u64_of(self.problems.uncounted.len())
    }
}

/// Reads every partition as a consumer would after startup, and passes every lost record to
/// `visit`. If the broker does not start, those are the records that it has truncated, and
/// those that are already missing.
pub(super) fn scan_losses(
    original: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<LossScanResult, ReadError> {
    let Some(loaded) = recovery.memory.downcast_ref::<LoadedBroker>() else {
        return Ok(LossScanResult::default());
    };
    let committed = consumer_offsets::committed_offset_ranges(original, loaded.policy.coordinator)?;
    let mut known_topics = KnownTopicLosses::default();
    // Keep one loss per file location, because a damaged batch may claim millions of records.
    let mut damaged: Vec<Loss> = Vec::new();
    let other_nodes = other_nodes::ReplicaLogEnds::read(original, loaded)?;
    let faulted = FaultedFiles::of(original, recovery, options);
    let mut read_error = None;
    let collect_and_visit = &mut |mut loss: Loss| {
        let is_new_location = damaged.last().is_none_or(|last| last.place != loss.place);
        if is_new_location && loss.fate.is_loss() && !loss.readable {
            damaged.push(loss.clone());
        }
        if let Some(Err(error)) = faulted.as_ref().map(|it| it.mark_if_destroyed(&mut loss)) {
            read_error = Some(error);
        }
        other_nodes.limit_refetch(loss, &mut |loss| {
            known_topics.add(&loss);
            visit(loss);
        });
    };
    let problems = losses::scan_losses_as_consumer(
        original,
        recovery,
        &committed,
        collect_and_visit,
        progress,
    )?;
    read_error.map_or(Ok(()), Err)?;
    (problems.unlisted.iter()).for_each(|loss| known_topics.add(loss));
    let mut hidden_remote = HiddenRemoteRecords::default();
    if let Some(stage) = recovery.stages.first()
        && recovery.outcome.end.gets_ready()
        && (loaded.partitions.iter()).any(|log| log.remote_start.is_some())
    {
        let logs = loaded.partitions.iter();
        let metadata = logs
            .filter(|log| log.name.topic == topics::REMOTE_METADATA_TOPIC)
            // A destroyed end of the log leaves no trace there, but the tiered partitions need it.
            .filter(|log| loaded.has_all_remote_metadata || known_topics.contains(&log.dir))
            .map(|log| DamagedRemoteMetadata {
                log,
                is_blocked: problems.blocked_partitions.contains(&log.dir),
            });
        hidden_remote = tiered::scan_unreachable_records(
            original,
            &stage.after,
            loaded,
            &Vec::from_iter(metadata),
            visit,
        )?;
    }
    let blocking = rehearsal::count_blocking_locations(recovery, loaded, damaged, &problems)?;
    Ok(LossScanResult {
        blocking: blocking
            .saturating_add(u64_of(problems.outdated_fillers.len()))
            .saturating_add(hidden_remote.blocked_partitions),
        problems,
        known_topics,
        hidden_remote: hidden_remote.findings,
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

/// Reports that an earlier startup renamed every partition to `-stray` because their metadata was
/// lost.
fn forgotten_topics_finding(
    trial: &SimulatedStartup<'_>,
    loaded: &LoadedBroker,
) -> Option<Finding> {
    let mut findings = trial.started.outcome.findings.iter();
    let strays = findings.find(|finding| finding.id == stray::ALREADY_STRAY)?;
    stray::has_lost_topic_metadata(trial.edited, loaded).then(|| Finding {
        id: ids::K_TOPICS_FORGOTTEN.to_owned(),
        ..strays.clone()
    })
}
