//! Derives the side effects of a RocketMQ startup, and what the operator must do before it.

use super::damaged_fields::DamagedFields;
use super::deleted_topics::{UnservedMessages, possibly_deleted_queues};
use super::witnesses::Witnesses;
use super::{
    LossScan, claims, log_end, outliving_consumers, premises, rehearse, visit_annotated_losses,
};
use crate::analysis::losses::QueueDefects;
use crate::analysis::losses::normalized_input;
use crate::analysis::retention::{forecast_retention_after_startup, offsets_deleted_for_space};
use crate::contents::inspect::settings_of;
use crate::contents::running::{BrokerStateAfterStartup, RunningBroker};
use crate::format::layout::{self, QueueKey};
use crate::format::topics;
use crate::history::History;
use crate::offset_resets::{self, OffsetResets};
use crate::open::detect_version::detect_version;
use crate::open::{parts, replication};
use crate::options::Settings;
use crate::options::file::{unset_format_finding, unset_size_finding};
use crate::redelivery::{RETENTION_SETTING, keep_transactions};
use crate::rehearsal::Stops;
use crate::release::Release;
use crate::repairs::EntriesPastEnd;
use crate::startup::PROCESS_OFFSET;
use crate::startup::metadata::config;
use crate::{consumer_offsets, delay_offsets, early_delivery, ids, repairs};
use std::collections::BTreeSet;
use storescope_bytes::decode::num::{long_of, pos_of};
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::advisor::{SimulatedStartup, StartupImpact};
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::effect::{Cure, When};
use storescope_model::facts;
use storescope_model::harm::Harm;
use storescope_model::result::claim::contradiction;
use storescope_model::result::destruction::{Deletion, Destruction};
use storescope_model::result::effects::{ReplicationRole, StartupSideEffects};
use storescope_model::result::losses::{Loss, LossCount, LossFate};
use storescope_model::result::plan::{ONLY_WITHOUT_REPLICAS, Repair};
use storescope_model::retention::RetentionForecast;
use storescope_model::{Fact, Finding, Progress, Scope, Severity, history};

/// Totals over the messages that a startup loses.
#[derive(Default)]
struct LossTotals {
    count: LossCount,
    /// The number of lost half messages, whose transactions will never be decided.
    undecided_transactions: u64,
    /// The number of lost delayed and timer messages whose delivered copy could not be recognised,
    /// because their identity is destroyed.
    possibly_delivered: u64,
    /// True if the commit log loses a message that no replica sends again.
    log_lacks_messages: bool,
    /// The highest log offset at which a message is destroyed or missing.
    last_destroyed: Option<i64>,
    unserved: Option<UnservedMessages>,
    /// The queues that lack the entry of an intact message.
    incomplete_queues: BTreeSet<QueueKey>,
    /// The log offset and the store time of the first such message.
    first_unqueued: Option<(i64, i64)>,
}

impl LossTotals {
    fn add(&mut self, loss: &Loss, has_expired: bool) {
        self.count.add(loss);
        if loss.refetched {
            return;
        }
        if let Some(unserved) = &mut self.unserved {
            unserved.add(loss);
        }
        if matches!(
            loss.fate,
            LossFate::Cut | LossFate::Gone | LossFate::Damaged
        ) {
            self.log_lacks_messages = true;
        }
        // The finding about the outage counts the transactions that have only expired.
        let is_lost_half = loss.topic == topics::HALF && loss.is_user_message() && !has_expired;
        if is_lost_half && loss.fate.is_loss() {
            self.undecided_transactions = self.undecided_transactions.saturating_add(1);
        }
        if !loss.readable {
            self.last_destroyed = self.last_destroyed.max(loss.physical_offset);
        }
        if loss.fate == LossFate::Unreachable {
            let own = loss.physical_offset.zip(loss.store_timestamp);
            self.first_unqueued = self.first_unqueued.into_iter().chain(own).min();
            self.incomplete_queues.insert(QueueKey {
                topic: loss.topic.clone(),
                id: loss.slot.queue_number(),
            });
        }
        let is_timed = [topics::SCHEDULE, topics::TIMER].contains(&loss.topic.as_str());
        let is_unidentified = loss.fate == LossFate::Damaged && loss.uniq_key.is_none();
        if is_timed && is_unidentified && loss.is_user_message() {
            self.possibly_delivered = self.possibly_delivered.saturating_add(1);
        }
    }

    /// Returns a note if the count of lost messages may be too high.
    fn possibly_delivered_note(&self) -> Option<Finding> {
        let facts = facts! { n = self.possibly_delivered };
        (self.possibly_delivered > 0)
            .then(|| Finding::new(ids::PLAN_POSSIBLY_DELIVERED, Severity::Info, None, facts))
    }
}

/// Passes each message that `startup` loses to `visit`. Returns their totals, and what else the
/// search has found.
fn total_losses(
    startup: &SimulatedStartup<'_>,
    options: &RecoveryOptions,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<(LossTotals, LossScan), ReadError> {
    let mut totals = LossTotals {
        unserved: UnservedMessages::if_needed(startup),
        ..LossTotals::default()
    };
    let memory = (startup.started.memory).downcast_ref::<BrokerStateAfterStartup>();
    let count_and_visit = &mut |loss: Loss| {
        let offset = loss.physical_offset.zip(memory);
        totals.add(
            &loss,
            offset.is_some_and(|(offset, memory)| memory.expired.contains(&offset)),
        );
        visit(loss);
    };
    let (store, recovery) = (startup.examined, startup.started);
    let scan = visit_annotated_losses(
        store,
        recovery,
        &options.for_trial(),
        count_and_visit,
        progress,
    )?;
    Ok((totals, scan))
}

/// Returns the unread messages that retention deletes because of the outage, if `finding` has any.
fn unread_expiry(finding: &Finding) -> Option<Deletion> {
    if finding.id != ids::POSITIONS_UNREAD_GOES {
        return None;
    }
    let number = |name: &str| finding.facts.get(name).and_then(Fact::as_number);
    let messages = number("outage").filter(|messages| *messages > 0)?;
    Some(Deletion {
        cause: finding.clone(),
        log: StorePath::new(""),
        identity: [number("end")?, messages],
        destroyed: Destruction::expiring(pos_of(messages)),
    })
}

/// The results of the analyses from which the impact of one startup is derived.
pub(super) struct ImpactAnalysis<'s> {
    startup: &'s SimulatedStartup<'s>,
    release: Release,
    settings: Settings,
    role: ReplicationRole,
    /// True if the node is a slave by configuration, and not by election.
    is_slave: bool,
    losses: LossTotals,
    defects: QueueDefects,
    skipped: Vec<Finding>,
    fork: Option<Finding>,
    stops: Stops,
    offsets: ConsumerOffsets,
    /// One finding for each queue or topic that the findings of `offsets` only count.
    items: Vec<Finding>,
    retention: RetentionForecast,
    resets: OffsetResets,
}

impl<'s> ImpactAnalysis<'s> {
    /// Analyses the losses, consumer offsets, retention and replication of a startup. `visit`
    /// receives each lost message.
    pub fn of_startup(
        startup: &'s SimulatedStartup<'s>,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Self, ReadError> {
        let store = startup.edited;
        let recovery = startup.started;
        let options = &RecoveryOptions {
            at: startup.time_ms,
            ..startup.asked.clone()
        };
        let release = Release::choose_or_newest(options.release.as_deref(), store, detect_version);

        let (losses, scan) = total_losses(startup, options, visit, progress)?;
        let stops = rehearse(store, recovery, options, |rehearsal| {
            let mut stops = rehearsal.run(&scan.defects.unverified)?;
            rehearsal.walk_light_queues(&mut stops)?;
            Ok(stops)
        })?;
        let is_config_lost = parts::is_config_lost(store, options);
        let (mut offsets, mut items) = if store.is_dir(&layout::config_dir()) || is_config_lost {
            consumer_offsets::analyse_offsets_with_items(store, recovery, options, &release)?
        } else {
            Default::default()
        };
        consumer_offsets::find_unread_messages(startup, &release, &mut offsets, &mut items)?;
        consumer_offsets::find_passed_messages(startup, &release, &mut offsets, &mut items)?;
        let retention = match startup.time_ms {
            Some(time_ms) => {
                forecast_retention_after_startup(store, recovery, options, &release, time_ms)?
            }
            None => RetentionForecast::default(),
        };
        let settings = settings_of(store, options);
        let role = replication::replication_role(store, options, &settings);
        let is_slave = replication::is_fixed_slave(store, options, &settings);
        let resets = offset_resets::count_offset_resets(startup, &release, &settings)?;
        Ok(Self {
            startup,
            release,
            settings,
            role,
            is_slave,
            losses,
            defects: scan.defects,
            skipped: scan.skipped,
            fork: scan.fork,
            stops,
            offsets,
            items,
            retention,
            resets,
        })
    }

    /// Counts the side effects, and collects the notes and the findings of the plan.
    pub fn into_impact(self) -> Result<StartupImpact, ReadError> {
        let effects = self.count_side_effects()?;
        let (store, options) = (self.startup.edited, self.startup.asked);
        let settings = Settings {
            release: self.release.known,
            ..self.settings.clone()
        };
        let write_limit = premises::write_limit_finding(store, &settings, &self.retention);
        let unset = unset_format_finding(options, &settings)
            .or_else(|| premises::other_database_finding(store, options, &settings, &self.release))
            .or_else(|| unset_size_finding(options, &settings, &self.release));
        let absent_config = parts::absent_config_finding(self.startup.edited)
            .filter(|_| !self.startup.asked.has_no_backup);
        let mut findings = Vec::from_iter(self.findings(write_limit.as_ref()).cloned());
        findings.extend(unset.into_iter().chain(absent_config));
        findings.extend(self.contradictions()?);
        findings.extend(self.fork.clone());
        findings.extend(self.unexplained_stop(&findings));
        findings.extend(self.possibly_deleted_topics(&findings)?);
        findings.extend(self.queues_without_history(&findings)?);
        let lacks_log_data = (findings.iter())
            .any(|finding| finding.is_serious() && finding.has_cure(Cure::RestoreLog));
        let replication_note = self
            .replication_note_id(lacks_log_data)
            .map(|id| Finding::new(id, Severity::Warning, None, facts! {}));
        let claims = claims::claims(self.startup, &self.offsets, self.role, &mut findings);
        findings.extend(self.outliving_consumers(&findings));
        let past_end = self.entries_past_end(&findings)?;
        findings.extend(past_end.iter().map(|past_end| past_end.finding.clone()));
        let fields = DamagedFields::find(self.startup, &self.settings)?;
        findings.extend(fields.findings);
        let (mut resolved, findings): (Vec<_>, Vec<_>) =
            (findings.into_iter()).partition(|finding| self.is_resolved_by_master(finding));
        if !self.offsets_affect_delivery() {
            resolved.extend(self.offsets.findings.iter().cloned());
        }
        let lowered_offsets = self.lowered_offsets()?;
        let unread =
            consumer_offsets::unread_messages_note(self.startup, &self.release, &self.offsets)?;
        // A slave that lags has such offsets too, and its files do not show that it is one.
        let is_master = matches!(
            self.role,
            ReplicationRole::OnlyCopy | ReplicationRole::Source
        );
        let history_of = |id, severity, queue: &Option<QueueKey>| {
            let label = queue.as_ref()?.label();
            let facts = facts! { queue = Fact::queue(&label) };
            let finding = Finding::new(id, severity, None, facts);
            Some(Finding {
                history: true,
                ..finding.about(Scope::queue(label))
            })
        };
        let defects = &self.defects;
        let of_queues = [
            history_of(
                ids::FIRST_ENTRY_EXPIRED,
                Severity::Info,
                &defects.stuck_at_zero,
            ),
            history_of(ids::QUEUE_OUTLIVED, Severity::Warning, &defects.outlived),
        ];
        let retention_hours = self.retention_hours(&findings);
        let kept_transactions = contradiction(&findings, &[ids::TRANSACTIONS_EXPIRE])
            .and(retention_hours.clone())
            .map(keep_transactions);
        Ok(StartupImpact {
            committed_offsets: self.offsets.committed_offsets(),
            blocking: self.stops.entries,
            required_repair: self.stops.repair.clone(),
            effects,
            claims,
            history: history::summarize(
                self.offsets
                    .findings
                    .iter()
                    .chain(of_queues.iter().flatten()),
            ),
            stalls: findings.iter().any(Finding::predicts_hang),
            retention: (retention_hours.into_iter())
                .filter(|_| self.retention.log_files_deleted() > 0)
                .map(|hours| (RETENTION_SETTING.to_owned(), hours))
                .collect(),
            deletions: (findings.iter().filter_map(unread_expiry))
                .chain(self.forced_deletion(&findings)?)
                .collect(),
            findings,
            resolved,
            needs_finishing: past_end.is_some()
                || fields.repair.is_some()
                || is_master && lowered_offsets.is_some()
                || kept_transactions.is_some(),
            finishing_repairs: (past_end.map(|past_end| past_end.repair).into_iter())
                .chain(fields.repair)
                .chain(lowered_offsets)
                .chain(self.corrected_delay_offsets())
                .chain(kept_transactions)
                .collect(),
            prefers_restore: self.prefers_restore(),
            ineffective_repairs: self.ineffective_repairs(),
            narrower_repair: self.earlier_checkpoint()?,
            notes: replication_note
                .into_iter()
                .chain(self.resets.note)
                .chain(self.losses.possibly_delivered_note())
                .chain(unread)
                .collect(),
            ..StartupImpact::default()
        })
    }

    /// Returns the unread messages that a full disk makes the broker delete before they expire.
    fn forced_deletion(&self, findings: &[Finding]) -> Result<Option<Deletion>, ReadError> {
        let cause = contradiction(findings, &[ids::CLEAN_UP_FORCED, ids::CLEAN_UP_DISK]);
        let running = RunningBroker::new(self.startup.started, &self.release);
        // A slave deletes only its own copy, and its consumers read from the master.
        let Some((cause, running)) = cause.zip(running).filter(|_| !self.is_slave) else {
            return Ok(None);
        };
        let Some(offsets) = offsets_deleted_for_space(&self.retention, &running) else {
            return Ok(None);
        };
        let unread = consumer_offsets::count_unread(&running, &self.offsets, &offsets)?;
        Ok((unread > 0).then(|| Deletion {
            cause: cause.clone(),
            log: StorePath::new(""),
            identity: [offsets.end, long_of(unread)],
            destroyed: Destruction {
                user_messages: unread,
                ..Destruction::default()
            },
        }))
    }

    /// Says where consumers stop, if neither one of the `others` nor a lost message says why.
    fn unexplained_stop(&self, others: &[Finding]) -> Option<Finding> {
        let explains = |other: &Finding| other.harm() == Some(Harm::BlockedConsumers);
        let is_explained = self.losses.count.lost() > 0 || others.iter().any(explains);
        self.stops.consumers_finding().filter(|_| !is_explained)
    }

    /// Warns of the consumers that kept running, if the files suggest that the host went down.
    fn outliving_consumers(&self, others: &[Finding]) -> Option<Finding> {
        let end = self.offsets.commit_log?.max_offset;
        let of_tail = [ids::CHECKPOINT_LATER, ids::LOG_ENDS_BEFORE_INDEX];
        let lacks_tail = self.losses.last_destroyed >= Some(end) && !self.truncates()
            || contradiction(others, &of_tail).is_some();
        let has_consumers = self.offsets_affect_delivery() && !self.offsets.groups.is_empty();
        outliving_consumers::finding(self.startup.found, lacks_tail).filter(|_| has_consumers)
    }

    /// Asks for `config/` if only that can show whether some messages are lost.
    fn possibly_deleted_topics(&self, others: &[Finding]) -> Result<Option<Finding>, ReadError> {
        let (store, recovery) = (self.startup.edited, self.startup.started);
        let unserved = self.losses.unserved.as_ref();
        let Some(unserved) = unserved.filter(|unserved| unserved.has_unqueued()) else {
            return Ok(None);
        };
        let queues = normalized_input(store, &[], recovery.memory.downcast_ref(), &self.settings)?;
        // An input with `lock` is the entire directory, so there may be no `config/` to ask for.
        let keeps_advice = store.get(&layout::lock_file()).is_some()
            || self.stops.entries > 0
            || !recovery.outcome.end.gets_ready()
            || others.iter().any(Finding::predicts_hang);
        unserved.finding(&queues, keeps_advice)
    }

    /// Reports the queues that may look faulty only because the topic table is lost.
    fn queues_without_history(&self, others: &[Finding]) -> Result<Vec<Finding>, ReadError> {
        let store = self.startup.found;
        let lacks_topics = [ids::POSITIONS_TOPICS_GONE, ids::POSITIONS_TOPIC_GONE];
        if contradiction(others, &lacks_topics).is_none()
            || !History::read(store, self.release.known)?.is_unknown()
        {
            return Ok(Vec::new());
        }
        let mut faulty = self.losses.incomplete_queues.clone();
        let rows = self.offsets.groups.iter();
        let past_end = rows.filter(|row| row.diff.is_some_and(|lag| lag < 0));
        faulty.extend(past_end.map(|row| QueueKey {
            topic: row.topic.clone(),
            id: row.queue_id,
        }));
        Ok(possibly_deleted_queues(store, faulty))
    }

    /// Returns the queue entries that the startup leaves past the end of the log. They do no harm
    /// on a follower, which fetches the same messages to the same offsets.
    fn entries_past_end(&self, others: &[Finding]) -> Result<Option<EntriesPastEnd>, ReadError> {
        let startup = self.startup;
        let may_lack_tail = startup.started.outcome.counts.queue_entries_cut > 0
            || self.truncates()
            || self.losses.log_lacks_messages
            || contradiction(others, &[ids::CHECKPOINT_LATER]).is_some();
        let refetches = self.role == ReplicationRole::Follower && !startup.asked.has_equal_replicas;
        match RunningBroker::new(startup.started, &self.release) {
            Some(running) if may_lack_tail && !refetches => {
                EntriesPastEnd::find(startup.edited, &running)
            }
            _ => Ok(None),
        }
    }

    /// Returns the repair of the committed offsets that are past the end of their queue.
    fn lowered_offsets(&self) -> Result<Option<Repair>, ReadError> {
        if !self.offsets_affect_delivery() {
            return Ok(None);
        }
        repairs::lower_committed_offsets(self.startup.edited, self.release.known, &self.items)
    }

    /// Returns the repair of a `delayOffset.json` that lags by more than a crash explains.
    fn corrected_delay_offsets(&self) -> Option<Repair> {
        let (store, outcome) = (self.startup.edited, &self.startup.started.outcome);
        delay_offsets::corrected_file(store, outcome, self.release.known)
            .filter(|_| self.offsets_affect_delivery())
    }

    /// Compares the files that startup does not compare.
    fn contradictions(&self) -> Result<Vec<Finding>, ReadError> {
        let (startup, release) = (self.startup, &self.release);
        let Some(running) = RunningBroker::new(startup.started, release) else {
            return Ok(Vec::new());
        };
        let witnesses = Witnesses {
            startup,
            running,
            release,
            settings: &self.settings,
            offsets: &self.offsets,
        };
        let mut findings = Vec::from_iter(witnesses.misordered_log_file()?);
        findings.extend(witnesses.changed_broker_name());
        findings.extend(witnesses.unimported_offsets()?);
        findings.extend(witnesses.unbuilt_delay_queues()?);
        // A loss or a repair can explain absent messages, and a follower may never have had them.
        let is_repaired = !startup.remedies.is_empty() || self.defects.user_fillers() > 0;
        if is_repaired || self.losses.count.lost() > 0 || self.role == ReplicationRole::Follower {
            return Ok(findings);
        }
        if !self.truncates() {
            let (store, outcome) = (startup.edited, &startup.started.outcome);
            findings.extend(log_end::index_after_log_end(
                store,
                outcome,
                running.memory,
            )?);
        }
        // An elected master may have joined as a slave that fetched only the last file.
        if self.role != ReplicationRole::Elected {
            findings.extend(witnesses.missing_log_start()?);
        }
        Ok(findings)
    }

    /// Counts the effects of the startup on applications and replicas, apart from lost messages.
    fn count_side_effects(&self) -> Result<StartupSideEffects, ReadError> {
        let Self {
            startup,
            release,
            defects,
            ..
        } = self;
        let unrepaired_store = startup.found;
        let recovery = startup.started;
        let redelivered = if self.offsets_affect_delivery() {
            consumer_offsets::count_redelivered(unrepaired_store, &self.offsets, recovery, release)?
        } else {
            0
        };
        let delivered_early = early_delivery::count_early_deliveries(
            startup.edited,
            recovery,
            release,
            &self.settings,
            startup.time_ms,
        )?;
        // Consumers of a slave use the master's offsets, so an earlier shift misleads them too.
        let shifted = if self.is_slave {
            defects.misplaced
        } else {
            defects.shifted
        };
        Ok(StartupSideEffects {
            redelivered,
            delivered_early,
            transactions_stuck: self.stops.transaction_entries,
            transactions_changed: self.losses.undecided_transactions,
            offsets_shifted: shifted.user.saturating_add(self.resets.offsets),
            internal_offsets_shifted: shifted.internal,
            fillers: defects.user_fillers(),
            deleted_by_retention: self.retention.log_files_deleted(),
            replicas_diverge: u64::from(self.replicas_diverge() || self.is_slave_ahead()?),
            ..StartupSideEffects::default()
        })
    }

    /// Returns true if the node's consumer offsets affect what is delivered. Only a master delivers
    /// delayed, timer and transactional messages. A follower that fetches lost messages again also
    /// refills its queues, so its consumers are not reset.
    fn offsets_affect_delivery(&self) -> bool {
        let refills_queues =
            self.role == ReplicationRole::Follower && self.losses.count.refetched > 0;
        !self.is_slave && !refills_queues
    }

    fn truncates(&self) -> bool {
        let ledger = &self.startup.started.outcome.ledger;
        ledger.cut_readable.bytes > 0 || ledger.cut_unreadable.bytes > 0
    }

    fn writes_fillers(&self) -> bool {
        self.startup
            .remedies
            .iter()
            .any(|repair| repair.id == repairs::BRIDGE)
    }

    /// Returns true if the node's commit log may differ from that of a replica after the startup.
    fn replicas_diverge(&self) -> bool {
        // A slave never truncates its log to match the master's, so the two diverge if the master
        // loses data. The files of an asynchronous master do not show whether it has a slave.
        let may_have_slaves = matches!(
            self.role,
            ReplicationRole::Source | ReplicationRole::Elected | ReplicationRole::Unknown
        );
        let changes_log = self.truncates() || self.writes_fillers();
        let may_have_replicas = self.role != ReplicationRole::OnlyCopy;
        (may_have_slaves && changes_log) || (may_have_replicas && self.losses.log_lacks_messages)
    }

    /// Returns true if a given slave has a record where this master will write its next one.
    fn is_slave_ahead(&self) -> Result<bool, ReadError> {
        let end = self.startup.started.outcome.marks.get(&PROCESS_OFFSET);
        let is_master = !self.settings.may_be_follower;
        let Some(end) = end.and_then(|end| end.after).filter(|_| is_master) else {
            return Ok(false);
        };
        for slave in self.startup.edited.replicas.iter() {
            let size = layout::read_at_offset(slave, &layout::log_dir(slave), end, 4)?;
            if size.iter().any(|byte| *byte != 0) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Yields the findings that can require an action before the startup.
    fn findings<'f>(
        &'f self,
        write_limit: Option<&'f Finding>,
    ) -> impl Iterator<Item = &'f Finding> + Clone {
        let (offset_findings, items): (&[_], &[_]) = if self.offsets_affect_delivery() {
            (&self.offsets.findings, &self.items)
        } else {
            (&[], &[])
        };
        // The delivered copies in the log show which delayed messages are repeated, so the upper
        // bound from `delayOffset.json` alone does not count.
        let is_redelivery_counted =
            contradiction(offset_findings, &[ids::POSITIONS_DELAYED_TWICE]).is_some();
        let recovery_findings = self.startup.started.outcome.findings.iter();
        recovery_findings
            .chain(write_limit)
            .chain(&self.resets.missing)
            .chain(&self.defects.restarted)
            .chain(&self.stops.findings)
            .chain(&self.skipped)
            .chain(&self.retention.findings)
            .chain(offset_findings)
            .chain(items)
            .filter(|finding| !config::is_covered_by_backup(finding))
            .filter(|finding| !self.is_ordinary_redelivery(finding))
            .filter(move |finding| {
                !is_redelivery_counted || finding.id != ids::HAZARD_DELIVERED_AGAIN
            })
    }

    /// Returns true if only the last delayed messages are repeated, and `delayOffset.json` is
    /// intact. Any crash costs that, so it is a warning and no precaution.
    fn is_ordinary_redelivery(&self, finding: &Finding) -> bool {
        /// A slave copies the file every minute, and each node saves it every 10 seconds.
        const MAX_LAG_MS: i64 = 80_000;
        if finding.id != ids::POSITIONS_DELAYED_TWICE {
            return false;
        }
        let last_write = self
            .offsets
            .topics
            .iter()
            .filter_map(|queue| queue.last_update)
            .max();
        let first = finding.facts.get("first").and_then(Fact::as_number);
        let of_recovery = &self.startup.started.outcome.findings;
        let warnings = of_recovery.iter().filter(|it| it.is_serious());
        let mut damaged = warnings.filter_map(|it| it.place.as_ref());
        first.map(|time| time.saturating_add(MAX_LAG_MS)) >= last_write
            && !damaged.any(|place| place.file == layout::delay_offset_file())
            && contradiction(of_recovery, &[ids::HAZARD_DELIVERED_AGAIN]).is_none()
    }

    /// Returns true if `finding` does no harm on this node, because it copies from a master.
    fn is_resolved_by_master(&self, finding: &Finding) -> bool {
        let count = self.losses.count;
        let refetches_all =
            self.role == ReplicationRole::Follower && count.lost() <= count.refetched;
        finding.effect().is_some_and(|effect| {
            effect.cure == Cure::RestoreLog && refetches_all
                || effect.when == When::AsMaster && self.is_slave
        })
    }

    /// Returns the id of the note about what the plan assumes of the other replicas, if anything.
    fn replication_note_id(&self, lacks_log_data: bool) -> Option<&'static str> {
        let count = self.losses.count;
        let must_fetch = count.refetched > 0 || lacks_log_data || self.truncates();
        let loses_without_repair =
            self.truncates() && count.lost() > 0 && self.startup.remedies.is_empty();
        let has_replica_files = !self.startup.edited.replicas.is_empty();
        match self.role {
            _ if self.fork.is_some() => None,
            ReplicationRole::Follower if must_fetch => Some(ids::PLAN_NEEDS_MASTER),
            ReplicationRole::Unknown if self.writes_fillers() => Some(ONLY_WITHOUT_REPLICAS),
            ReplicationRole::Elected if self.writes_fillers() && !has_replica_files => {
                Some(ONLY_WITHOUT_REPLICAS)
            }
            ReplicationRole::Unknown if loses_without_repair => Some(ids::PLAN_IF_SLAVE),
            _ => None,
        }
    }

    /// Returns the retention time that keeps whatever has expired, if one of the open `findings`
    /// asks for a longer one.
    fn retention_hours(&self, findings: &[Finding]) -> Option<String> {
        let hours = |finding: &Finding| finding.facts.get("enough")?.to_string().parse().ok();
        let costs = findings.iter().filter(|finding| finding.is_serious());
        let needed: i64 = costs.filter_map(hours).max()?;
        let of_files = self.retention.findings.iter().filter_map(hours);
        Some(of_files.fold(needed, i64::max).to_string())
    }

    /// Without `checkpoint`, the scan begins at the first file and the confirm offset is 0. That
    /// changes nothing if the scan began there anyway, and the broker ignores that offset.
    fn ineffective_repairs(&self) -> Vec<&'static str> {
        let memory = &self.startup.started.memory;
        let scans_all = (memory.downcast_ref::<BrokerStateAfterStartup>())
            .is_some_and(|memory| memory.scans_from_first_file);
        let uses_confirm_offset = self.settings.duplication_enable || self.settings.controller_mode;
        Vec::from_iter((scans_all && !uses_confirm_offset).then_some(ids::REPAIR_CHECKPOINT_AWAY))
    }

    /// Returns the alternative to deleting `checkpoint`, which makes recovery scan the entire log.
    fn earlier_checkpoint(&self) -> Result<Option<(&'static str, Repair)>, ReadError> {
        let Some((offset, store_time)) = self.losses.first_unqueued else {
            return Ok(None);
        };
        let repair = repairs::move_checkpoint_back(self.startup.edited, offset, store_time)?;
        Ok(repair.map(|repair| (ids::REPAIR_CHECKPOINT_AWAY, repair)))
    }

    /// Returns true if restoring files from a replica is better than a local repair.
    fn prefers_restore(&self) -> bool {
        // A DLedger node fetches only what follows its log end, and has no repair for earlier
        // damage.
        let is_elected_follower = self.role == ReplicationRole::Follower && !self.is_slave;
        self.role == ReplicationRole::Source || is_elected_follower
    }
}
