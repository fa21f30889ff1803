//! Finds hazards: harm that the broker's own startup logic causes silently, or with a log line that
//! is easy to miss. Each hazard is a finding that names the affected messages, the recovery step
//! that causes it and the releases that behave this way.
//!
//! | module | finds |
//! |---|---|
//! | [`unqueued`] | scanned messages that end up in no queue, or at the wrong queue offset |
//! | this one | hazards that the recovery steps and the files show directly |
//!
//! Truncation is not a hazard: the verdict reports it. Damage that recovery never reads is reported
//! by [`crate::check`]. Messages in files that recovery does not scan are not counted.

pub(crate) mod unqueued;

use super::index_lost::LostIndexEntries;
use super::ledger::SkippedMessages;
use crate::format::consume_queue::UNIT_U64;
use crate::format::{dledger, layout};
use crate::history::History;
use crate::ids;
use crate::release::SupportedRelease;
use crate::rules;
use crate::startup::StartupContext;
use crate::startup::common::observations::AffectedMessages;
use crate::startup::record::check_message::SCHEDULE_TOPIC;
use crate::startup::recover::RecoveryMode;
use storescope_bytes::decode::num;
use storescope_bytes::store::ReadError;
use storescope_model::facts;
use storescope_model::finding::Hazard;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::result::outcome::{EndKind, StartupEnd};
use storescope_model::versions::release::ReleaseRuleSet as _;
use storescope_model::{
    Fact, Facts, Finding, Location, Rule, Scope, Severity, Step, StepReference,
};
use unqueued::{RecoveredQueueReader, UnqueuedMessages};

/// Returns the findings about harm that startup causes silently (hazards), after a successful
/// `load()`. Existing `load_findings` that describe such harm are marked in place.
pub(crate) fn find_hazards(
    broker: &StartupContext<'_>,
    end: &StartupEnd,
    skipped: &[SkippedMessages],
    index_lost: LostIndexEntries,
    load_findings: &mut [Finding],
) -> Result<Vec<Finding>, ReadError> {
    let mut collector = HazardCollector {
        broker,
        findings: Vec::new(),
    };
    collector.report_dispatch_hang(end);
    collector.report_new_messages_held_back(end);
    let unqueued = unqueued::find_unqueued(broker, end)?;
    if let Some(topic) = unqueued.batch_topics.first() {
        let facts = facts! { topic = Fact::topic(topic.clone()) };
        let finding = Finding::new(ids::BATCH_QUEUES_ABSENT, Severity::Warning, None, facts);
        collector.findings.push(finding.limiting());
    }
    for (reason, affected) in unqueued.into_findings() {
        collector.report_unqueued(reason, affected);
    }
    collector.report_leading_blank_entries()?;
    collector.report_queues_ahead_of_dledger();
    collector.report_destroyed_queues();
    collector.mark_log_gaps(load_findings);
    mark_dledger_and_compaction_hazards(load_findings);
    collector.report_stale_records();
    collector.report_skipped_messages(skipped);
    collector.report_early_delivery();
    collector.report_delay_redelivery();
    collector.report_phantom_entries()?;
    collector.report_lost_index_entries(index_lost);
    collector.report_stuck_min_offset();
    Ok(collector.findings)
}

/// Marks the problems that `load()` tolerated in DLedger's log and in compacted topics as hazards
/// (harm that startup causes silently).
fn mark_dledger_and_compaction_hazards(load_findings: &mut [Finding]) {
    for finding in load_findings {
        let rule = match finding.id.as_str() {
            ids::DLEDGER_SHORT => &rules::DLEDGER_COMMITTED,
            ids::COMPACTION_PASSED_BY | ids::COMPACTION_CUT => &rules::COMPACTION_LOADED,
            _ => continue,
        };
        finding.hazard = Some(Hazard {
            releases: release_names(&releases_with_rule(rule)),
            ..Hazard::default()
        });
    }
}

/// Collects the hazards of one startup: harm that the broker causes silently. Most methods check
/// for one kind of harm.
struct HazardCollector<'b, 's> {
    broker: &'b StartupContext<'s>,
    findings: Vec<Finding>,
}

impl HazardCollector<'_, '_> {
    /// Returns a warning about silent harm, linked to the recovery step that causes the harm.
    /// `causes` lists the recovery branches that may be responsible. The link goes to the last step
    /// of the first listed branch that ran.
    fn hazard(
        &self,
        id: &str,
        causes: &[&'static Rule],
        releases: Vec<SupportedRelease>,
        affected: Option<&AffectedMessages>,
        more_facts: Facts,
    ) -> Finding {
        let mut facts = affected.map(AffectedMessages::facts).unwrap_or_default();
        facts.extend(more_facts);
        facts.insert(
            "releases".into(),
            Fact::word(format_release_ranges(&releases)),
        );
        let locations = affected.map_or_else(Vec::new, |affected| affected.places.clone());
        let first_location = locations.first().cloned();
        let depends_on = causes.iter().find_map(|rule| {
            Some(StepReference {
                step: self.last_step_applying_rule(rule)?.number,
                rule: rule.id.into(),
            })
        });
        Finding {
            hazard: Some(Hazard {
                releases: release_names(&releases),
                messages: affected.map(|affected| affected.messages),
                places: locations,
                ..Hazard::default()
            }),
            depends_on,
            ..Finding::new(id, Severity::Warning, first_location, facts)
        }
    }

    /// Adds the finding that [`Self::hazard`] returns.
    fn add_hazard(
        &mut self,
        id: &str,
        causes: &[&'static Rule],
        releases: Vec<SupportedRelease>,
        affected: Option<&AffectedMessages>,
        more_facts: Facts,
    ) {
        self.findings
            .push(self.hazard(id, causes, releases, affected, more_facts));
    }

    fn last_step_applying_rule(&self, rule: &Rule) -> Option<&Step> {
        let fired = |step: &&Step| {
            step.rule == *rule.id || step.tally.iter().any(|(inner, _)| *inner == *rule.id)
        };
        self.steps().iter().rfind(fired)
    }

    fn steps(&self) -> &[Step] {
        self.broker.recorder.steps()
    }

    fn steps_with_rule<'t>(&'t self, rule: &'static Rule) -> impl Iterator<Item = &'t Step> {
        self.steps().iter().filter(|step| step.rule == *rule.id)
    }

    /// Reports a dispatch that hangs: the process stays alive, but no message after that offset
    /// reaches a queue.
    fn report_dispatch_hang(&mut self, end: &StartupEnd) {
        let rule = end.rule.as_ref();
        let rule = rule.and_then(|rule| rules::ALL.iter().find(|release| rule == release.id));
        let (EndKind::Hangs, Some(rule)) = (end.kind, rule) else {
            return;
        };
        // A DLedger node that seems to hang is only waiting to become master. The startup result
        // already says so, so no finding is needed.
        if self.broker.dledger.is_some() {
            return;
        }
        let from = self.broker.reput.offset.unwrap_or(0);
        let lag = self.broker.log.max_offset().saturating_sub(from).max(0);
        let facts = facts! { offset = from, bytes = lag };
        self.add_hazard(
            ids::HAZARD_HANG,
            &[rule],
            releases_with_rule(rule),
            None,
            facts,
        );
    }

    /// Reports that with `duplicationEnable` the running broker never advances `confirmOffset`, so
    /// new messages are not dispatched.
    fn report_new_messages_held_back(&mut self, end: &StartupEnd) {
        if self.broker.settings.duplication_enable && end.kind == EndKind::Started {
            let causes = [&rules::SCAN_DUPLICATION, &rules::SCAN_UNCONFIRMED];
            self.add_hazard(
                ids::HAZARD_NEW_HELD_BACK,
                &causes,
                all_releases(),
                None,
                Facts::new(),
            );
        }
    }

    fn report_unqueued(&mut self, reason: unqueued::UnqueuedReason, affected: UnqueuedMessages) {
        let queues = affected.queues.len();
        let first = affected.queues.into_iter().next().unwrap_or_default();
        let facts = facts! { queues = queues, queue = Fact::queue(&first) };
        let (id, causes, releases) = (reason.id(), reason.rules(), reason.releases());
        let hazard = self.hazard(id, &causes, releases, Some(&affected.messages), facts);
        self.findings.push(hazard.about(Scope::queue(first)));
    }

    /// Reports queues that are rebuilt from the middle of the log. Their earlier entries are
    /// replaced by blank ones.
    fn report_leading_blank_entries(&mut self) -> Result<(), ReadError> {
        let rebuild_start = self.queue_rebuild_start().unwrap_or(0);
        let log_start = self.broker.log.min_offset();
        if rebuild_start <= log_start
            || self
                .steps_with_rule(&rules::DISPATCH_PRE_BLANK)
                .next()
                .is_none()
        {
            return Ok(());
        }
        let history = History::read(self.broker.store, self.broker.settings.release)?;
        let is_deleted = |queue: &Fact| {
            let label = queue.as_text().and_then(|label| label.rsplit_once('/'));
            label.is_some_and(|(topic, _)| history.is_deleted(topic, None))
        };
        let padded_queues: Vec<(u64, &Fact)> = self
            .steps_with_rule(&rules::DISPATCH_PRE_BLANK)
            .filter_map(|step| Some((entry_count_of_step(step)?, step.facts.get("queue")?)))
            .filter(|(entries, queue)| *entries > 0 && !is_deleted(queue))
            .collect();
        let Some(&(_, first_queue)) = padded_queues.first() else {
            return Ok(());
        };
        let blank_entries = padded_queues
            .iter()
            .fold(0u64, |sum, (entries, _)| sum.saturating_add(*entries));
        let mut facts = facts! { queues = padded_queues.len(), units = blank_entries, start = rebuild_start, min = log_start };
        facts.insert("queue".into(), first_queue.clone());
        let causes = [&rules::DISPATCH_PRE_BLANK];
        let mut hazard = self.hazard(ids::HAZARD_FRONT, &causes, all_releases(), None, facts);
        hazard
            .scopes
            .extend(first_queue.as_text().map(Scope::queue));
        self.findings.push(hazard);
        Ok(())
    }

    /// Returns the log offset from which startup rebuilds the queues.
    fn queue_rebuild_start(&self) -> Option<i64> {
        let StartupContext {
            log,
            scan,
            observations,
            dledger,
            ..
        } = self.broker;
        if dledger.is_some() {
            let phases = [observations.dispatched.load, observations.dispatched.start];
            let first_phase = phases.iter().find(|phase| phase.messages > 0)?;
            return Some(
                first_phase
                    .first
                    .saturating_sub(num::long_of(dledger::BODY_AT)),
            );
        }
        if scan.mode == Some(RecoveryMode::Normal) {
            return Some(observations.queues_max);
        }
        log.files.get(scan.start).map(|file| file.from)
    }

    /// Reports queue entries whose messages DLedger truncated. These entries will point into the
    /// new messages that overwrite the truncated part of the log.
    fn report_queues_ahead_of_dledger(&mut self) {
        let (ahead, end) = (
            self.broker.queues.max_physic_offset(),
            self.broker.log.max_offset(),
        );
        if self.broker.dledger.is_some() && ahead > end {
            let causes = [&rules::DLEDGER_QUEUES_LEFT, &rules::DLEDGER_AGAIN];
            let facts = facts! { ahead = ahead, end = end };
            self.add_hazard(
                ids::DLEDGER_AHEAD,
                &causes,
                releases_with_rule(&rules::DLEDGER_AGAIN),
                None,
                facts,
            );
        }
    }

    /// Reports that recovery deletes all queues because there is no commit log. The queues restart
    /// at 0, so every committed offset is too high.
    fn report_destroyed_queues(&mut self) {
        if !self.broker.scan.no_log || self.last_step_applying_rule(&rules::NO_LOG).is_none() {
            return;
        }
        let entries = self.broker.queues.truncated_count();
        if entries > 0 {
            let facts = facts! { entries = entries };
            let causes = [&rules::NO_LOG];
            self.add_hazard(
                ids::HAZARD_QUEUES_DESTROYED,
                &causes,
                all_releases(),
                None,
                facts,
            );
        }
    }

    /// Marks the findings about gaps between log files as silent harm. The broker scans the files
    /// in name order and does not check that they are contiguous.
    fn mark_log_gaps(&mut self, load_findings: &mut [Finding]) {
        let step = self.last_step_applying_rule(&rules::SCAN_NEXT_FILE);
        let depends_on = step.map(|step| StepReference {
            step: step.number,
            rule: step.rule.clone(),
        });
        for hole in load_findings
            .iter_mut()
            .filter(|finding| finding.id == ids::LOG_HOLE)
        {
            hole.hazard = Some(Hazard {
                releases: release_names(&all_releases()),
                ..Hazard::default()
            });
            hole.depends_on = depends_on.clone();
        }
    }

    /// Reports intact records whose `physicalOffset` is not their real offset. Most are leftovers
    /// of an earlier truncation. The broker accepts them because it does not check
    /// `physicalOffset`.
    fn report_stale_records(&mut self) {
        let affected = &self.broker.scan.misplaced;
        if affected.messages > 0 {
            let affected = affected.clone();
            let causes = [&rules::SCAN_ACCEPTED];
            self.add_hazard(
                ids::HAZARD_STRANGERS,
                &causes,
                all_releases(),
                Some(&affected),
                Facts::new(),
            );
        }
    }

    fn report_skipped_messages(&mut self, skipped: &[SkippedMessages]) {
        for range in skipped {
            let affected = AffectedMessages {
                messages: range.messages,
                first: range.from,
                last: range.to,
                places: vec![range.place.clone()],
            };
            let causes = [&rules::CHECK_BLANK];
            self.add_hazard(
                ids::HAZARD_SKIPPED,
                &causes,
                all_releases(),
                Some(&affected),
                facts! { path = &range.place.file },
            );
        }
    }

    /// Reports delayed messages that become due immediately. Releases 4.9.2 to 4.9.8 load the delay
    /// levels only after recovery, so the queue entries that recovery rebuilds have no delay.
    fn report_early_delivery(&mut self) {
        let affected = &self.broker.observations.due_at_once;
        if affected.messages > 0 {
            let affected = affected.clone();
            let causes = [&rules::DISPATCH_QUEUED];
            let releases = releases_where(|release| {
                release.policy().delay_levels == crate::release::DelayLevelsLoadPhase::AfterRecovery
            });
            self.add_hazard(
                ids::HAZARD_DELIVERY_TIME,
                &causes,
                releases,
                Some(&affected),
                Facts::new(),
            );
        }
    }

    /// Reports that the delay offsets are lost. The broker then delivers every delay queue again
    /// from its first message.
    fn report_delay_redelivery(&mut self) {
        if !self.broker.observations.delay_offsets_lost {
            return;
        }
        let delayed = self.broker.queues.iter();
        let delayed = delayed.filter(|queue| queue.key.topic == SCHEDULE_TOPIC);
        let messages = delayed.fold(0u64, |sum, queue| {
            let max = queue.max_offset_in_queue();
            sum.saturating_add(num::pos_of(max.saturating_sub(queue.min_offset_in_queue())))
        });
        if messages > 0 {
            let causes = [&rules::DELAY_OFFSETS_BAK, &rules::FIRST_DELAY_OFFSETS_BAK];
            let releases = releases_where(|release| {
                causes
                    .iter()
                    .any(|rule| rule.is_in(release.version_number()))
            });
            let facts = facts! { messages = messages };
            let hazard = self.hazard(ids::HAZARD_DELIVERED_AGAIN, &causes, releases, None, facts);
            self.findings.push(Finding {
                place: Some(Location::whole(&layout::delay_offset_file(), 0)),
                ..hazard.affecting(messages)
            });
        }
    }

    /// Reports queue entries that point to no message. They remain because the broker never checks
    /// the size field of the first entry in a queue's last file, and so keeps even an all-zero
    /// entry.
    fn report_phantom_entries(&mut self) -> Result<(), ReadError> {
        let mut reader = RecoveredQueueReader::new(self.broker);
        let mut affected = Vec::new();
        for queue_index in 0..self.broker.queues.len() {
            if let Some(entry) = reader.first_entry_of_last_file(queue_index)?
                && entry.size <= 0
                && let Some(queue) = self.broker.queues.get(queue_index)
                // RocksDB has no entries before a queue's first offset.
&& queue.next_in_rocksdb.is_none()
&& let Some(file) = queue.files.files.last()
            {
                affected.push((queue, file));
            }
        }
        let Some((queue, file)) = affected.first() else {
            return Ok(());
        };
        let place = Location::before(&self.broker.disk.path(file.file), 0, UNIT_U64);
        let facts = facts! { units = affected.len(), queue = Fact::queue(queue.key.label()) };
        let causes = [&rules::LOGIC_FIRST_KEPT, &rules::QUEUE_CUT];
        self.findings.push(Finding {
            place: Some(place.in_snapshot(StoreSnapshotPoint::AfterReput)),
            ..self
                .hazard(ids::HAZARD_PHANTOM, &causes, all_releases(), None, facts)
                .about(Scope::queue(queue.key.label()))
        });
        Ok(())
    }

    fn report_lost_index_entries(&mut self, lost: LostIndexEntries) {
        let Some((first, last)) = lost.store_time_range else {
            return;
        };
        let destroyed = self.steps_with_rule(&rules::INDEX_DESTROYED);
        let places: Vec<Location> = destroyed.filter_map(|step| step.place.clone()).collect();
        let path = places.first().map_or("", |place| place.file.as_str());
        let facts = facts! {
            entries = lost.entries,
            files = places.len(),
            path = Fact::path(path),
            first = first,
            last = last,
        };
        let causes = [&rules::INDEX_DESTROYED];
        self.findings.push(Finding {
            place: places.into_iter().next(),
            ..self.hazard(ids::HAZARD_INDEX_LOST, &causes, all_releases(), None, facts)
        });
    }

    /// Reports queues whose minimum offset the broker fails to correct, because all entries of
    /// their first file point to deleted log files.
    fn report_stuck_min_offset(&mut self) {
        let stuck: Vec<&Step> = self.steps_with_rule(&rules::MIN_OFFSET_NONE).collect();
        let Some(first) = stuck.first() else {
            return;
        };
        let mut facts = facts! { queues = stuck.len() };
        let queue = first.facts.get("queue");
        facts.extend(queue.map(|queue| ("queue".into(), queue.clone())));
        let scopes = queue
            .and_then(Fact::as_text)
            .map(Scope::queue)
            .into_iter()
            .collect();
        let rule = &rules::MIN_OFFSET_NONE;
        let releases = releases_with_rule(rule);
        self.findings.push(Finding {
            severity: Severity::Info,
            scopes,
            ..self.hazard(ids::HAZARD_MIN_OFFSET, &[rule], releases, None, facts)
        });
    }
}

fn entry_count_of_step(step: &Step) -> Option<u64> {
    u64::try_from(step.facts.get("units")?.as_number()?).ok()
}

fn release_names(releases: &[SupportedRelease]) -> Vec<String> {
    let names = releases.iter().map(|release| release.name().to_owned());
    names.collect()
}

fn all_releases() -> Vec<SupportedRelease> {
    SupportedRelease::PROVED.to_vec()
}

fn releases_where(predicate: impl Fn(SupportedRelease) -> bool) -> Vec<SupportedRelease> {
    let release = SupportedRelease::PROVED.iter().copied();
    release.filter(|release| predicate(*release)).collect()
}

fn releases_with_rule(rule: &Rule) -> Vec<SupportedRelease> {
    releases_where(|release| rule.is_in(release.version_number()))
}

/// Formats releases for display. Consecutive tested releases become a range (`4.9.3–5.1.4`), and
/// others a list (`5.3.3, 5.5.1`).
fn format_release_ranges(releases: &[SupportedRelease]) -> String {
    let place = |release: &SupportedRelease| {
        SupportedRelease::PROVED
            .iter()
            .position(|other| other == release)
    };
    let runs = releases.chunk_by(|a, b| place(a).map(|at| at.saturating_add(1)) == place(b));
    let runs: Vec<String> = runs
        .filter_map(|run| match run {
            [one] => Some(one.name().to_owned()),
            [first, .., last] => Some(format!("{}–{}", first.name(), last.name())),
            [] => None,
        })
        .collect();
    runs.join(", ")
}
