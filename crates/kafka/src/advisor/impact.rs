//! Derives the side effects, notes and findings of a startup from its losses and from the
//! replication role of each affected partition.

use super::expiry::assess_expiry;
use super::kept_faults::KeptFaults;
use super::segments::{SegmentChecks, gap_finding};
use super::{
    LOG_SHORT, LossScanResult, METADATA_TRUNCATED, claims, forgotten_topics_finding,
    partitions_with_filler, premises, scan_losses,
};
use crate::analysis::consumer::{LoadedBroker, ServedPartition};
use crate::analysis::{metadata, retention, tiered};
use crate::{ids, rehearsal, repairs};
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::advisor::{SimulatedStartup, StartupImpact};
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::facts;
use storescope_model::result::destruction::{Deletion, Destruction};
use storescope_model::result::effects::{ReplicationRole, StartupSideEffects};
use storescope_model::result::finding_scope::partition_of;
use storescope_model::result::losses::{Loss, LossEvidence, LossFate, LossKind};
use storescope_model::result::partition::PartitionFate;
use storescope_model::result::plan::{MUST_LEAD, NEEDS_CONTROLLERS, ONLY_WITHOUT_REPLICAS};
use storescope_model::retention::RetentionForecast;
use storescope_model::{Finding, Progress, Scope, Severity, history};

/// Passes every lost record to `visit`, and returns the startup's other effects on applications.
pub(super) fn assess_impact(
    trial: &SimulatedStartup<'_>,
    loaded: &LoadedBroker,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<StartupImpact, ReadError> {
    let recovery = trial.started;
    let options = &RecoveryOptions {
        at: trial.time_ms,
        ..trial.asked.clone()
    };
    let mut partitions = AffectedPartitions::new(trial, loaded);
    let mut last_lost = repairs::LastLostOffsets::default();
    let track_and_visit = &mut |loss: Loss| {
        partitions.add_loss(&loss);
        last_lost.add(&loss);
        visit(loss);
    };
    let scan = scan_losses(trial.examined, recovery, options, track_and_visit, progress)?;
    partitions.add_truncated_followers();

    let offsets = rehearsal::resume_groups(trial.edited, recovery, options)?;
    let forecast = match trial.time_ms {
        Some(time_ms) => retention::predict_retention_deletions(trial.edited, recovery, time_ms),
        None => RetentionForecast::default(),
    };
    let expiry = assess_expiry(trial, loaded, &forecast, &offsets)?;
    let offsets = partitions.offsets_after_refetch(offsets);
    let effects = partitions.side_effects(&scan, &offsets, &forecast)?;
    let damaged = partitions.with_reported_damage(&scan);
    let segments = partitions.check_segments(&damaged, &forecast)?;
    let kept = KeptFaults::find(trial, loaded, &damaged, &segments.mismatched)?;
    let deletes = forecast.log_files_deleted() > 0 && !recovery.outcome.end.fails();
    let mut deletions = match trial.time_ms.filter(|_| deletes) {
        Some(time_ms) => segments.early_deletions(time_ms),
        None => Vec::new(),
    };
    deletions.extend(partitions.truncated_markers());
    let required_repair = segments.time_index_repair();
    // A wrong time index misleads the forecast, and no setting is the cure.
    let cost_of_downtime = expiry
        .cost_of_downtime
        .filter(|_| required_repair.is_none());
    deletions.extend(
        expiry
            .unread
            .into_iter()
            .filter(|_| deletes && cost_of_downtime.is_some()),
    );
    let required_repair = required_repair.or_else(|| kept.index_repair());
    let outcome = &recovery.outcome;
    let reported = outcome.findings.iter().chain(&offsets.findings);
    let history = history::summarize(reported.clone().chain(&expiry.doubt));
    let claims = claims::claims(trial, loaded, &segments, &offsets);
    // A cost of the downtime replaces the forecast's first finding.
    let of_retention = forecast
        .findings
        .iter()
        .skip(cost_of_downtime.iter().count());
    let of_known_topics =
        (scan.known_topics).into_findings(offsets.findings.iter().chain(&scan.hidden_remote));
    let findings = (reported.chain(of_retention).cloned())
        .map(|finding| warn_of_undetected_truncation(finding, outcome, loaded))
        .chain(cost_of_downtime)
        .chain(scan.hidden_remote)
        .chain(of_known_topics)
        .chain(premises::no_space_finding(trial.edited, outcome))
        .chain(tiered::disabled_tiering_finding(loaded, options))
        .chain(forgotten_topics_finding(trial, loaded))
        .chain(scan.problems.lost_commits.finding())
        .chain(segments.into_findings())
        .chain(kept.into_findings());
    let (resolved, findings) =
        findings.partition(|finding| partitions.is_resolved_by_replication(finding));

    let mut notes = Vec::from_iter(scan.problems.uncounted_loss_note());
    notes.extend(scan.problems.outdated_filler_note());
    notes.extend(scan.problems.notes);
    notes.extend(partitions.replication_notes());
    notes.extend(repairs::padding_notes(trial, loaded)?);
    notes.extend(repairs::rebuild_notes(trial, loaded)?);
    notes.extend(last_lost.producer_note(trial.found, loaded)?);
    Ok(StartupImpact {
        committed_offsets: offsets.committed_offsets(),
        blocking: scan.blocking,
        effects,
        notes,
        findings,
        resolved,
        unlisted_losses: scan.problems.unlisted,
        retention: retention::settings_to_keep_segments(&forecast, loaded),
        // A follower fetches lost records by itself, and the other replicas of any other partition
        // are out of sync.
        prefers_restore: false,
        unlisted_damage: scan.problems.kept_by_followers,
        claims,
        history,
        required_repair,
        deletions,
        ..StartupImpact::default()
    })
}

/// Turns the note about a committed offset past the end of its log into a warning, unless recovery
/// truncates that very log, and a new leader epoch shows that to the clients.
fn warn_of_undetected_truncation(
    mut finding: Finding,
    outcome: &Outcome,
    loaded: &LoadedBroker,
) -> Finding {
    let folder = finding.place.as_ref().map(|place| place.file.as_str());
    let is_truncated =
        |log: &PartitionFate| Some(log.name.as_str()) == folder && log.cut_bytes() > 0;
    if finding.id == ids::K_POSITION_CUT_BACK
        && !finding.history
        && (loaded.keeps_leader_epochs || !outcome.partitions.iter().any(is_truncated))
    {
        finding.severity = Severity::Warning;
    }
    finding
}

/// The folders of the partitions that one startup affects, by the way in which it does.
struct AffectedPartitions<'t> {
    trial: &'t SimulatedStartup<'t>,
    loaded: &'t LoadedBroker,
    /// All served partitions, affected or not.
    logs: BTreeMap<&'t StorePath, &'t ServedPartition>,
    /// The partitions whose missing records this node fetches from the leader.
    refetched: BTreeSet<StorePath>,
    /// The partitions with missing records that this node does not fetch again.
    lost: BTreeSet<StorePath>,
    /// The partitions that keep damage in their files.
    damaged: BTreeSet<StorePath>,
    /// The partitions in which a repair writes filler batches.
    filled: BTreeSet<StorePath>,
    /// The last loss whose partition was added to `refetched` or `lost`.
    last_added: Option<Loss>,
    /// The first offsets of each partition that are missing between two segments.
    gaps: BTreeMap<StorePath, Finding>,
    /// True if startup truncates an intact record that is neither a marker nor aborted.
    truncates_records: bool,
}

impl<'t> AffectedPartitions<'t> {
    fn new(trial: &'t SimulatedStartup<'t>, loaded: &'t LoadedBroker) -> Self {
        Self {
            trial,
            loaded,
            logs: loaded
                .partitions
                .iter()
                .map(|log| (&log.dir, log))
                .collect(),
            refetched: BTreeSet::new(),
            lost: BTreeSet::new(),
            damaged: BTreeSet::new(),
            last_added: None,
            gaps: BTreeMap::new(),
            truncates_records: false,
            filled: partitions_with_filler(trial),
        }
    }

    fn role(&self, dir: &StorePath) -> ReplicationRole {
        self.logs
            .get(dir)
            .map_or(ReplicationRole::Unknown, |log| log.replication)
    }

    /// Returns the partitions whose damage the losses or a stuck consumer already show.
    fn with_reported_damage(&self, scan: &LossScanResult) -> BTreeSet<StorePath> {
        let problems = &scan.problems;
        let unlisted = problems.unlisted.iter().chain(&problems.kept_by_followers);
        let blocked = (problems.blocked_partitions.iter()).filter(|_| scan.blocking > 0);
        let listed = self.lost.iter().chain(&self.refetched).chain(blocked);
        (listed
            .cloned()
            .chain(unlisted.map(repairs::partition_dir_of)))
        .collect()
    }

    fn check_segments(
        &self,
        damaged: &BTreeSet<StorePath>,
        forecast: &RetentionForecast,
    ) -> Result<SegmentChecks, ReadError> {
        let trial = self.trial;
        let mut checks = SegmentChecks::run(
            trial.edited,
            trial.examined,
            trial.started,
            self.loaded,
            forecast,
        )?;
        checks.gaps.extend(self.gaps.clone());
        // Damage to a segment explains why its index does not match, and is reported already.
        checks.mismatches.retain(|dir, _| !damaged.contains(dir));
        Ok(checks)
    }

    /// Returns the intact markers that startup truncates and the coordinator does not write again.
    /// They have no row among the losses. Where records are truncated too, those identify the loss.
    fn truncated_markers(&self) -> Vec<Deletion> {
        let outcome = &self.trial.started.outcome;
        let hanging = (outcome.findings.iter())
            .filter(|finding| finding.id == ids::K_MARKER_LOST && !self.truncates_records);
        let deletions = hanging.filter_map(|finding| {
            let log = self.logs.get(&finding.place.as_ref()?.file)?;
            let mut fates = outcome.partitions.iter();
            fates.find(|it| it.name == log.dir.as_str() && it.cut_readable.bytes > 0)?;
            Some(Deletion {
                cause: finding.clone(),
                log: log.dir.clone(),
                identity: [log.end, log.end],
                destroyed: Destruction {
                    internal_records: BTreeMap::from([(log.name.topic.clone(), 1)]),
                    ..Destruction::default()
                },
            })
        });
        deletions.collect()
    }

    fn add_loss(&mut self, loss: &Loss) {
        self.truncates_records |= loss.fate == LossFate::Cut
            && loss.readable
            && !loss.refetched
            && loss.kind != Some(LossKind::Aborted);
        if loss.evidence == LossEvidence::Gap && loss.place.is_none() && !loss.refetched {
            let (dir, first) = (repairs::partition_dir_of(loss), loss.slot.offset());
            let next = self
                .logs
                .get(&dir)
                .and_then(|log| log.segments.keys().find(|base| **base > first));
            if let Some(next) = next {
                let gap = gap_finding(&dir, first..*next);
                self.gaps.entry(dir).or_insert(gap);
            }
        }
        if let Some(location) = &loss.place
            && matches!(loss.fate, LossFate::Damaged | LossFate::Gone)
        {
            self.damaged.insert(location.file.parent());
        }
        // Losses come in long runs from one partition, whose folder need not be named again.
        let is_known = self.last_added.as_ref().is_some_and(|last| {
            last.topic == loss.topic
                && last.slot.queue_number() == loss.slot.queue_number()
                && last.refetched == loss.refetched
        });
        if is_known {
            return;
        }
        self.last_added = Some(loss.clone());
        let dir = repairs::partition_dir_of(loss);
        if loss.refetched {
            self.refetched.insert(dir);
        } else {
            self.lost.insert(dir);
        }
    }

    fn add_truncated_followers(&mut self) {
        let fates = &self.trial.started.outcome.partitions;
        for fate in fates.iter().filter(|fate| fate.cut_bytes() > 0) {
            let dir = StorePath::new(&fate.name);
            if self.role(&dir) == ReplicationRole::Follower {
                self.refetched.insert(dir);
            }
        }
    }

    /// Returns the effects on consumer groups, without those of the partitions that this node
    /// fetches again before any group resumes. If it fetches all that it lacks, there are none.
    fn offsets_after_refetch(&self, mut offsets: ConsumerOffsets) -> ConsumerOffsets {
        let outcome = &self.trial.started.outcome;
        if self.lost.is_empty() && !self.refetched.is_empty() {
            offsets.groups.clear();
        }
        let is_refetched =
            |dir: StorePath| self.refetched.contains(&dir) && !self.lost.contains(&dir);
        (offsets.findings).retain(|it| !partition_of(outcome, it).is_some_and(is_refetched));
        offsets
    }

    /// Returns the finding that startup truncates the metadata log.
    fn metadata_truncation(&self) -> Option<&Finding> {
        let findings = &self.trial.started.outcome.findings;
        findings
            .iter()
            .find(|finding| finding.id == METADATA_TRUNCATED)
    }

    /// Counts the effects of the startup other than lost records.
    fn side_effects(
        &self,
        scan: &LossScanResult,
        offsets: &ConsumerOffsets,
        forecast: &RetentionForecast,
    ) -> Result<StartupSideEffects, ReadError> {
        let problems = &scan.problems;
        let findings = self.trial.started.outcome.findings.iter();
        let hanging_transactions = findings.filter(|finding| finding.id == ids::K_MARKER_LOST);
        Ok(StartupSideEffects {
            redelivered: offsets.delivered_twice(),
            aborted_delivered: problems.aborted_delivered,
            committed_hidden: problems.committed_hidden,
            transactions_stuck: u64_of(hanging_transactions.count()),
            transactions_changed: problems.transactions_changed,
            deleted_by_retention: forecast.log_files_deleted(),
            replicas_diverge: self.count_diverging(&problems.kept_by_followers),
            metadata_lost: self.count_lost_metadata_records()?,
            uncounted_losses: scan.unlisted(),
            ..StartupSideEffects::default()
        })
    }

    /// Counts the metadata records that a repair replaces, or that startup truncates and no other
    /// controller can resend.
    fn count_lost_metadata_records(&self) -> Result<u64, ReadError> {
        let replaced =
            metadata::newly_replaced_records(self.trial.found, self.loaded.replaced_metadata)?;
        if self.loaded.has_other_controllers {
            return Ok(replaced);
        }
        let truncated = metadata::truncated_offsets(&self.trial.started.outcome.partitions);
        let mut lost = truncated.map_or(0, |offsets| offsets.end.abs_diff(offsets.start));
        if self.logs.values().any(|log| log.is_stray_only_copy()) {
            let (store, read_mode) = (self.trial.edited, self.loaded.policy.read_mode);
            lost = lost.max(repairs::count_records_in_lost_tail(store, read_mode)?);
        }
        Ok(lost.saturating_add(replaced))
    }

    /// Counts the partitions whose log will differ from that of their other replicas.
    /// `unlisted_damage` is the damage that has no row among the losses.
    fn count_diverging(&self, unlisted_damage: &[Loss]) -> u64 {
        use ReplicationRole::{Elected, Follower, Source, Unknown};
        // Damaged metadata can hide a partition's replicas, but those of the other partitions still
        // show that the topics are replicated.
        let is_replicated = self
            .logs
            .values()
            .any(|log| matches!(log.replication, Source | Follower | Elected));
        let may_have_followers = |dir: &StorePath| match self.role(dir) {
            Unknown => is_replicated,
            role => matches!(role, Source | Elected),
        };
        // The followers of a leader that truncates do the same, but they keep their own copy of
        // what is damaged or replaced in its log.
        let leaders = self
            .filled
            .union(&self.damaged)
            .filter(|dir| may_have_followers(dir));
        // A follower never fetches the damaged records before its log end again.
        let unlisted = BTreeSet::from_iter(unlisted_damage.iter().map(repairs::partition_dir_of));
        let followers = self
            .lost
            .union(&unlisted)
            .filter(|dir| self.role(dir) == Follower);
        u64_of(leaders.chain(followers).count())
    }

    /// Returns warnings about what the plan assumes of the other nodes.
    fn replication_notes(&self) -> Vec<Finding> {
        let warning = |id, facts| Finding::new(id, Severity::Warning, None, facts);
        let mut notes = Vec::new();
        if let Some(dir) = self.refetched.first() {
            let facts = facts! { path = dir, partitions = self.refetched.len() };
            notes.push(warning(ids::PLAN_NEEDS_LEADER, facts));
        }
        if self.metadata_truncation().is_some() && self.loaded.has_other_controllers {
            notes.push(warning(NEEDS_CONTROLLERS, facts! {}));
        }
        let is_source = |dir: &&StorePath| self.role(dir) == ReplicationRole::Source;
        if let Some(dir) = self.lost.iter().find(is_source) {
            notes.push(warning(MUST_LEAD, facts! { path = dir }).about(Scope::partition(dir)));
        }
        // A replica that is out of sync can still have the damaged records, and would keep them
        // where this node has a filler.
        let lacks_replica_files = self.trial.found.replicas.is_empty();
        if lacks_replica_files && let Some(dir) = self.lost.union(&self.filled).find(is_source) {
            notes.push(warning(ids::PLAN_REPLICA_MAY_HELP, facts! { path = dir }));
        }
        notes.extend(self.unknown_role_note_id().map(|id| warning(id, facts! {})));
        notes
    }

    /// Returns the id of the warning that the plan depends on a replication role that is unknown.
    fn unknown_role_note_id(&self) -> Option<&'static str> {
        let lacks_replica_files = self.trial.found.replicas.is_empty();
        let has_unknown_role = |dir: &StorePath| match self.role(dir) {
            ReplicationRole::Elected => lacks_replica_files,
            role => role == ReplicationRole::Unknown,
        };
        if self.filled.iter().any(has_unknown_role) {
            return Some(ONLY_WITHOUT_REPLICAS);
        }
        let is_unrepaired = self.trial.remedies.is_empty();
        let truncates_records = self.trial.started.outcome.ledger.cut_readable.bytes > 0;
        (is_unrepaired && truncates_records && self.lost.iter().any(has_unknown_role))
            .then_some(ids::PLAN_IF_FOLLOWER)
    }

    /// Returns true if another node resends the data that `finding` reports as missing.
    fn is_resolved_by_replication(&self, finding: &Finding) -> bool {
        match finding.id.as_str() {
            METADATA_TRUNCATED => self.loaded.has_other_controllers,
            ids::K_LOG_ENDS_EARLY => finding.place.as_ref().is_some_and(|location| {
                self.role(&location.file.parent()) == ReplicationRole::Follower
            }),
            LOG_SHORT
            | ids::K_SEGMENTS_GONE
            | ids::K_NOT_HERE
            | ids::K_SHARE_PAST_END
            | ids::K_POSITION_BEHIND_LOG
            | ids::K_POSITION_CUT_BACK => finding
                .place
                .as_ref()
                .is_some_and(|location| self.role(&location.file) == ReplicationRole::Follower),
            _ => false,
        }
    }
}
