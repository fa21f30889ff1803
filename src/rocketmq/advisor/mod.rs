//! Assesses the impact of a RocketMQ startup: which messages applications lose, receive twice or
//! cannot read afterwards.

mod premises;
mod served;
mod unaffected;

use super::analysis::losses::{self, QueueDefects};
use super::consumer_offsets::tables::ConfigTables;
use super::contents::inspect::settings_of;
use super::contents::running::{BrokerStateAfterStartup, RunningBroker};
use super::format::{layout, topics};
use super::open::detect_version::detect_version;
use super::open::replication;
use super::options::Settings;
use super::release::Release;
use super::startup::metadata::config;
use super::{consumer_offsets, early_delivery, offset_resets, repairs, timer};
use crate::broker::advisor::{
    BrokerPremises, SimulatedStartup, StartupImpact, StartupImpactAnalyzer,
};
use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::contents::consumer_offsets::ConsumerOffsets;
use crate::facts;
use crate::recovery::finding::{MIXED_OWNERS, UNSAVED_STATE};
use crate::recovery::result::advice::AdvisedAction;
use crate::recovery::result::effects::{ReplicationRole, StartupSideEffects};
use crate::recovery::result::losses::{Loss, LossCount, LossFate};
use crate::recovery::result::plan::{ManualPrerequisite, ONLY_WITHOUT_REPLICAS, Repair};
use crate::recovery::retention::RetentionForecast;
use crate::recovery::{Finding, Progress, Severity};
use crate::rocketmq::ids;
use crate::store::{ReadError, Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};

/// Pairs the id of each finding about missing log data with the action to take before startup. A
/// follower needs no action, because it fetches the data again from another replica.
const MISSING_DATA_PREREQUISITES: &[(&str, AdvisedAction)] = &[
    (ids::HAZARD_QUEUES_DESTROYED, AdvisedAction::Restore),
    (ids::LOG_HOLE, AdvisedAction::Restore),
    (ids::DLEDGER_SHORT, AdvisedAction::Restore),
];

/// Pairs the id of each finding about the node's own files with the action that the operator must
/// take, because a repair plan cannot fix the problem. The most urgent comes first.
const NODE_FILE_PREREQUISITES: &[(&str, AdvisedAction)] = &[
    (MIXED_OWNERS, AdvisedAction::Configure),
    (UNSAVED_STATE, AdvisedAction::Configure),
    (ids::COMPACTION_CUT, AdvisedAction::Restore),
    (ids::COMPACTION_PASSED_BY, AdvisedAction::Restore),
    (ids::CLEAN_UP_FORCED, AdvisedAction::Configure),
    (ids::CLEAN_UP_DISK, AdvisedAction::Configure),
    (premises::WRITE_LIMIT, AdvisedAction::Configure),
    (ids::POSITIONS_DISK_WAS_FULL, AdvisedAction::Configure),
];

/// Pairs the id of each finding about consumers with the action that the operator must take,
/// because a repair plan cannot fix the problem. The list does not apply to a slave: most findings
/// concern files in `config/`, which a slave copies from its master.
const CONSUMER_PREREQUISITES: &[(&str, AdvisedAction)] = &[
    (timer::DANGLING_SLOTS, AdvisedAction::Restore),
    (offset_resets::QUEUES_MISSING, AdvisedAction::Restore),
    (ids::POSITIONS_UNREAD_GOES, AdvisedAction::Configure),
    (ids::POSITIONS_NONE, AdvisedAction::Restore),
    (ids::POSITIONS_TOPICS_GONE, AdvisedAction::Restore),
    (ids::POSITIONS_FILE_DAMAGED, AdvisedAction::Restore),
    (ids::POSITIONS_OLD, AdvisedAction::Restore),
    (ids::POSITIONS_DELAYED_TWICE, AdvisedAction::Start),
    (ids::HAZARD_DELIVERED_AGAIN, AdvisedAction::Restore),
    (ids::POSITIONS_BACKUP, AdvisedAction::Start),
    (ids::POSITIONS_BACKUP_UNCOUNTED, AdvisedAction::Start),
    (ids::DELAY_OFFSET_STUCK, AdvisedAction::Start),
    (ids::POSITIONS_TOPIC_GONE, AdvisedAction::Start),
    (ids::POSITIONS_QUEUES_HIDDEN, AdvisedAction::Start),
    (ids::POSITIONS_UNCONFIRMED, AdvisedAction::Start),
    (ids::POSITIONS_BEYOND_AGAIN, AdvisedAction::Start),
    (ids::POSITIONS_BEYOND, AdvisedAction::Start),
    (ids::POSITIONS_DISPATCH_STOOD_STILL, AdvisedAction::Start),
    (ids::CLEAN_UP_OLD, AdvisedAction::Start),
];

/// The [`StartupImpactAnalyzer`] for RocketMQ stores.
pub(super) struct RocketMqAdvisor;

impl StartupImpactAnalyzer for RocketMqAdvisor {
    fn unaffected_files(
        &self,
        original: &Store,
        started: &RecoveryResult,
    ) -> Result<BTreeSet<StorePath>, ReadError> {
        unaffected::unaffected_log_files(original, started)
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
        let SimulatedStartup {
            edited, started, ..
        } = *trial;
        let options = &RecoveryOptions {
            at: trial.time_ms,
            ..trial.asked.clone()
        };
        let release = Release::choose_or_newest(options.release.as_deref(), edited, detect_version);
        let (mut count, mut undecided) = (LossCount::default(), 0u64);
        let mut log_lacks_messages = false;
        let visit = &mut |loss: Loss| {
            count.add(&loss);
            log_lacks_messages |= !loss.refetched
                && matches!(
                    loss.fate,
                    LossFate::Cut | LossFate::Gone | LossFate::Damaged
                );
            if loss.topic == topics::HALF
                && loss.is_user_message()
                && loss.fate.is_loss()
                && !loss.refetched
            {
                undecided = undecided.saturating_add(1);
            }
            visit(loss);
        };
        let defects = visit_annotated_losses(trial.examined, started, options, visit, progress)?;
        let positions = match edited.is_dir(&layout::config_dir()) {
            true => consumer_offsets::analyse_offsets(edited, started, options, &release)?,
            false => ConsumerOffsets::default(),
        };
        let clean_up = match options.at {
            Some(at) => super::analysis::retention::forecast_retention_after_startup(
                edited, started, options, &release, at,
            )?,
            None => RetentionForecast::default(),
        };
        let settings = settings_of(edited, options);
        let replication = replication::replication_role(edited, options, &settings);
        let is_slave = replication::is_fixed_slave(edited, options, &settings);
        let outcome = &started.outcome;
        // Only a master delivers delayed, timer and transactional messages. A follower that fetches
        // lost messages again also refills its queues, so its consumers are not reset.
        let delivers =
            !is_slave && (replication != ReplicationRole::Follower || count.refetched == 0);
        let truncates =
            outcome.ledger.cut_readable.bytes > 0 || outcome.ledger.cut_unreadable.bytes > 0;
        let has_filler = trial
            .remedies
            .iter()
            .any(|remedy| remedy.id == repairs::BRIDGE);
        // A slave never truncates its log to match the master's, so the two diverge if the master
        // loses data. The files of an asynchronous master do not show whether it has a slave.
        let may_have_slaves = matches!(
            replication,
            ReplicationRole::Source | ReplicationRole::Elected | ReplicationRole::Unknown
        );
        let resets = offset_resets::count_offset_resets(trial, &release, &settings)?;
        let effects = StartupSideEffects {
            redelivered: if delivers {
                consumer_offsets::count_redelivered(trial.found, &positions, started, &release)?
            } else {
                0
            },
            delivered_early: early_delivery::count_early_deliveries(
                edited, started, &release, &settings, options.at,
            )?,
            transactions_stuck: defects.blocking_transactions,
            transactions_changed: undecided,
            offsets_shifted: defects.shifted.saturating_add(resets.offsets),
            internal_offsets_shifted: defects.internal_shifted,
            fillers: defects.fillers,
            deleted_by_retention: clean_up.log_files_deleted(),
            replicas_diverge: u64::from(
                may_have_slaves && (truncates || has_filler)
                    || replication != ReplicationRole::OnlyCopy && log_lacks_messages,
            ),
            ..StartupSideEffects::default()
        };
        let offset_findings = positions.findings.iter().filter(|_| delivers);
        let write_limit = premises::write_limit_finding(edited, &clean_up);
        let findings = outcome
            .findings
            .iter()
            .chain(&write_limit)
            .chain(&resets.missing)
            .chain(&clean_up.findings)
            .chain(offset_findings)
            .filter(|finding| !config::is_covered_by_backup(finding));
        let missing = ManualPrerequisite::most_urgent(MISSING_DATA_PREREQUISITES, findings.clone());
        let is_short = missing.is_some();
        let missing = missing
            .filter(|_| replication != ReplicationRole::Follower || count.lost() > count.refetched);
        let note = match replication {
            ReplicationRole::Follower if count.refetched > 0 || is_short || truncates => {
                Some(ids::PLAN_NEEDS_MASTER)
            }
            ReplicationRole::Unknown if has_filler => Some(ONLY_WITHOUT_REPLICAS),
            ReplicationRole::Elected if has_filler && edited.replicas.is_empty() => {
                Some(ONLY_WITHOUT_REPLICAS)
            }
            ReplicationRole::Unknown
                if truncates && count.lost() > 0 && trial.remedies.is_empty() =>
            {
                Some(ids::PLAN_IF_SLAVE)
            }
            _ => None,
        };
        let hours = clean_up
            .findings
            .iter()
            .find_map(|finding| finding.facts.get("enough"));
        let hours = hours.filter(|_| effects.deleted_by_retention > 0);
        Ok(StartupImpact {
            blocking: defects.blocking,
            effects,
            notes: note
                .map(|id| Finding::new(id, Severity::Warning, None, facts! {}))
                .into_iter()
                .chain(resets.note)
                .collect(),
            prerequisite: missing
                .or_else(|| {
                    ManualPrerequisite::most_urgent(NODE_FILE_PREREQUISITES, findings.clone())
                })
                .or_else(|| {
                    ManualPrerequisite::most_urgent(CONSUMER_PREREQUISITES, findings)
                        .filter(|_| !is_slave)
                }),
            retention: hours
                .map(|hours| ("fileReservedTime".to_owned(), hours.to_string()))
                .into_iter()
                .collect(),
            // A DLedger node fetches only what follows its log end, and has no repair for earlier
            // damage.
            prefers_restore: replication == ReplicationRole::Source
                || replication == ReplicationRole::Follower && !is_slave,
            unlisted_damage: Vec::new(),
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

    fn narrow_repair(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        repair: &mut Repair,
    ) -> Result<(), ReadError> {
        repairs::keep_idle_queues(store, &settings_of(store, options), repair)
    }

    /// Returns the longer of the recovery scan and the dispatch after it, which both end where the
    /// log does. Without queues, dispatch reads the entire log.
    fn bytes_read(&self, started: &RecoveryResult) -> u64 {
        let memory = started.memory.downcast_ref::<BrokerStateAfterStartup>();
        let dispatched = memory.map_or(0, |memory| memory.dispatched_bytes);
        started.outcome.ledger.read_bytes().max(dispatched)
    }

    /// Returns the path settings for a broker that runs on this store. Each path is explicit,
    /// because `broker.conf` can place it outside the root folder. Up to 4.9.3 the commit log path
    /// does not follow `storePathRootDir` even by default.
    fn path_settings(&self, store: &Store, options: &RecoveryOptions) -> Vec<(String, StorePath)> {
        let ([epochs, _], [identity, _]) = (layout::EPOCHS, layout::IDENTITY);
        let mut paths = vec![
            ("storePathRootDir", StorePath::new("")),
            ("storePathCommitLog", layout::commit_log_dir()),
        ];
        if layout::dledger_dir(store).is_some() {
            paths.push(("storePathDLedgerCommitLog", layout::log_dir(store)));
        }
        if Release::choose_or_newest(options.release.as_deref(), store, detect_version)
            .is_since("5.0.0")
        {
            paths.push(("storePathEpochFile", StorePath::new(epochs)));
            paths.push(("storePathBrokerIdentity", StorePath::new(identity)));
        }
        paths
            .into_iter()
            .map(|(name, path)| (name.to_owned(), path))
            .collect()
    }
}

/// Passes each lost message to `visit`, marked with whether consumers have already read it and
/// whether another replica will send it again.
pub(super) fn visit_annotated_losses(
    original: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<QueueDefects, ReadError> {
    let release =
        Release::parse(&started.outcome.broker.release).unwrap_or_else(|_| Release::assumed());
    let settings = Settings {
        release: release.known,
        ..settings_of(original, options)
    };
    let tables = ConfigTables::of(&config::load(original, release.known)?, &release);
    let slowest = LowestCommittedOffsets::new(&tables);
    let is_follower =
        replication::replication_role(original, options, &settings) == ReplicationRole::Follower;
    let follower = RunningBroker::new(started, &release).filter(|_| is_follower);
    let is_slave = replication::is_fixed_slave(original, options, &settings);
    let annotate = &mut |mut loss: Loss| {
        // A timer message that a slave's timer wheel never delivers is not lost, because the
        // master's wheel delivers it.
        if is_slave && loss.fate == LossFate::Undelivered {
            return;
        }
        loss.refetched = follower.is_some_and(|running| match loss.physical_offset {
            Some(offset) => offset >= running.memory.log.max_offset(),
            None => {
                loss.slot.offset()
                    >= running
                        .offset_range(&loss.topic, loss.slot.queue_number())
                        .max_offset
            }
        });
        let committed = slowest.get(&loss.topic, loss.slot.queue_number());
        loss.split_at_committed(committed, visit);
    };
    losses::scan_losses(original, started, &settings, annotate, progress)
}

/// The lowest committed offset of any group on each queue of a user topic.
pub(super) struct LowestCommittedOffsets<'t>(BTreeMap<&'t str, BTreeMap<i32, i64>>);

impl<'t> LowestCommittedOffsets<'t> {
    /// Collects the lowest committed offset of each queue from the broker's consumer offset table.
    pub fn new(tables: &'t ConfigTables) -> Self {
        let mut topics: BTreeMap<&str, BTreeMap<i32, i64>> = BTreeMap::new();
        for ((_, topic), offsets) in tables
            .positions
            .iter()
            .filter(|((_, topic), _)| !topics::is_internal(topic))
        {
            for (id, offset) in offsets {
                let lowest = topics
                    .entry(topic)
                    .or_default()
                    .entry(*id)
                    .or_insert(*offset);
                *lowest = (*lowest).min(*offset);
            }
        }
        Self(topics)
    }

    /// Returns `None` if no group has committed an offset on the queue.
    pub fn get(&self, topic: &str, queue_id: i32) -> Option<i64> {
        self.0.get(topic)?.get(&queue_id).copied()
    }
}
