//! Assesses the impact of a RocketMQ startup: which messages applications lose, receive twice or
//! cannot read afterwards.

mod claims;
mod damaged_fields;
mod deleted_topics;
mod fork;
mod impact;
mod log_end;
mod outliving_consumers;
mod premises;
mod queue_gaps;
mod served;
mod unaffected;
mod witnesses;

use super::analysis::losses::{self, LossQuery, QueueDefects};
use super::consumer_offsets::tables::ConfigTables;
use super::contents::inspect::settings_of;
use super::contents::running::{BrokerStateAfterStartup, RunningBroker};
use super::format::layout;
use super::format::topics;
use super::open::detect_version::detect_version;
use super::open::replication;
use super::options::Settings;
use super::options::file::key_in_release;
use super::redelivery::{LostRecords, SkippedMessages};
use super::rehearsal::{Rehearsal, Stops};
use super::release::Release;
use super::startup::metadata::config;
use super::{repairs, timer};
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::advisor::{
    BrokerPremises, SimulatedStartup, StartupImpact, StartupImpactAnalyzer,
};
use storescope_model::broker::faulted_files::FaultedFiles;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::result::destruction::DestructionRules;
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::losses::{Loss, LossFate};
use storescope_model::result::plan::Repair;
use storescope_model::{Finding, Progress};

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

    fn serve_the_same_messages(
        &self,
        one: &RecoveryResult,
        other: &RecoveryResult,
    ) -> Result<bool, ReadError> {
        served::serve_the_same_messages(one, other)
    }

    fn impact(
        &self,
        startup: &SimulatedStartup<'_>,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<StartupImpact, ReadError> {
        impact::ImpactAnalysis::of_startup(startup, visit, progress)?.into_impact()
    }

    fn destruction_rules(
        &self,
        store: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
    ) -> Result<DestructionRules, ReadError> {
        let settings = settings_of(store, options);
        let role = replication::replication_role(store, options, &settings);
        // A slave takes each queue offset from its master, so its queues can be rebuilt later.
        let is_slave = replication::is_fixed_slave(store, options, &settings);
        let memory = started.memory.downcast_ref::<BrokerStateAfterStartup>();
        Ok(DestructionRules {
            roles: [(StorePath::new(""), role)].into(),
            displaced_from: queue_gaps::displaced_offsets(started).filter(|_| !is_slave),
            resumes_fetching_at: memory
                .filter(|_| is_slave)
                .map(|memory| memory.log.max_offset()),
            expired: memory.map(|it| it.expired.clone()).unwrap_or_default(),
            ..DestructionRules::default()
        })
    }

    fn comes_last(&self, repair: &Repair) -> bool {
        repair.id == super::ids::REPAIR_TIMER_RECORDS_CLEARED
    }

    fn unattended_repairs(&self, plan: &[Repair]) -> Option<Vec<Repair>> {
        repairs::unattended_repairs(plan)
    }

    fn assess_premises(
        &self,
        store: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
    ) -> BrokerPremises {
        premises::premises(store, started, options)
    }

    fn keep_irreplaceable_files(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        repair: &mut Repair,
    ) -> Result<(), ReadError> {
        repairs::keep_irreplaceable_queues(store, &settings_of(store, options), repair)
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
        paths.push(("storePathEpochFile", StorePath::new(epochs)));
        paths.push(("storePathBrokerIdentity", StorePath::new(identity)));
        let release = Release::choose_or_newest(options.release.as_deref(), store, detect_version);
        paths
            .into_iter()
            .filter(|(name, _)| key_in_release(name, &release).is_some())
            .map(|(name, path)| (name.to_owned(), path))
            .collect()
    }
}

/// Returns the release that `recovery` simulated, or the assumed one if its name is invalid.
pub(super) fn simulated_release(recovery: &RecoveryResult) -> Release {
    Release::parse(&recovery.outcome.broker.release).unwrap_or_else(|_| Release::assumed())
}

/// Returns the release and the settings with which the broker has `started` on `store`.
fn simulated_setup(
    store: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
) -> (Release, Settings) {
    let release = simulated_release(started);
    let settings = Settings {
        release: release.known,
        ..settings_of(store, options)
    };
    (release, settings)
}

/// Puts a `question` to the rehearsal of the broker that has `started` on `store`.
pub(super) fn rehearse(
    store: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
    question: impl FnOnce(&Rehearsal<'_>) -> Result<Stops, ReadError>,
) -> Result<Stops, ReadError> {
    let (release, settings) = simulated_setup(store, started, options);
    match Rehearsal::new(store, started, options, &release, &settings) {
        Some(rehearsal) => question(&rehearsal),
        None => Ok(Stops::default()),
    }
}

/// What the search for lost messages finds besides them.
pub(super) struct LossScan {
    pub defects: QueueDefects,
    /// The findings that the broker has passed messages that it did not deliver.
    pub skipped: Vec<Finding>,
    /// The finding that a slave has forked from its master, so that it fetches nothing again.
    pub fork: Option<Finding>,
}

/// Passes each lost message to `visit`, marked with whether consumers have already read it and
/// whether another replica will send it again. In a trial, many messages may share a row.
pub(super) fn visit_annotated_losses(
    original: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<LossScan, ReadError> {
    let (release, settings) = simulated_setup(original, recovery, options);
    let tables = ConfigTables::of(&config::load(original, release.known)?, &release);
    let lowest_committed = LowestCommittedOffsets::new(&tables);
    let running_follower = match replication::replication_role(original, options, &settings) {
        ReplicationRole::Follower => RunningBroker::new(recovery, &release),
        _ => None,
    };
    let fork = fork::finding(original, recovery, options, &settings)?;
    let fetching = running_follower.filter(|_| fork.is_none());
    let is_slave = replication::is_fixed_slave(original, options, &settings);
    let faulted = FaultedFiles::of(original, recovery, options);
    let running = RunningBroker::new(recovery, &release);
    let mut read_error = None;
    let mut annotate = |mut loss: Loss| {
        // A timer message that a slave's timer wheel never delivers is not lost, because the
        // master's wheel delivers it.
        if is_slave && loss.fate == LossFate::Undelivered {
            return;
        }
        if let Some(Err(error)) = faulted.as_ref().map(|it| it.mark_if_destroyed(&mut loss)) {
            read_error = Some(error);
        }
        loss.refetched = fetching.is_some_and(|follower| will_refetch(follower, &loss));
        let committed = lowest_committed.get(&loss.topic, loss.slot.queue_number());
        loss.split_at_committed(committed, visit);
    };
    let mut timed = Vec::new();
    let mut lacks_other_entries = false;
    let mut lost = LostRecords::default();
    let recent_from = running.map_or(0, |running| running.first_recent_log_offset());
    let mut sort_out = |loss: Loss| {
        if loss.fate.is_loss() {
            lost.add(&loss, recent_from);
        }
        if !lacks_other_entries && timer::lacks_only_queue_entry(&loss) {
            timed.push(loss);
        } else {
            lacks_other_entries |= loss.fate == LossFate::Unreachable;
            annotate(loss);
        }
    };
    let query = LossQuery {
        can_refetch: fetching.is_some() && !options.has_equal_replicas,
        only_counts: options.is_trial && faulted.is_none(),
    };
    let defects = losses::scan_losses(
        original,
        recovery,
        &settings,
        query,
        &mut sort_out,
        progress,
    )?;
    // If other queues lack entries too, all need rebuilding, and every record without one counts.
    if !lacks_other_entries && let Some(running) = running {
        timer::remove_enqueued(&mut timed, &running, &settings)?;
    }
    for (queue, count) in &defects.fillers {
        lost.add_unidentified(&queue.topic, queue.id, *count);
    }
    if defects.lacks_spent_half {
        lost.add_spent_half();
    }
    // A follower may never have had the record that handled a message.
    let skipped = if running_follower.is_some() {
        SkippedMessages::default()
    } else {
        SkippedMessages::find(original, recovery, &release, &lost)?
    };
    timed.into_iter().chain(skipped.losses).for_each(annotate);
    let scan = LossScan {
        defects,
        skipped: skipped.findings,
        fork,
    };
    read_error.map_or(Ok(scan), Err)
}

/// Returns true if the lost message is after the end of the follower's data, which is where the
/// follower resumes fetching.
fn will_refetch(follower: RunningBroker<'_>, loss: &Loss) -> bool {
    match loss.physical_offset {
        Some(offset) => offset >= follower.memory.log.max_offset(),
        None => {
            let queue = follower.offset_range(&loss.topic, loss.slot.queue_number());
            loss.slot.offset() >= queue.max_offset
        }
    }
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
