//! Rehearses the first minute after a startup: whether every reader gets past the stored messages
//! to a new one.
//!
//! A reader can stop only at a pointer into bytes that are damaged, edited, overwritten or past the
//! end, or at a record that breaks a limit. The search for lost messages has verified most queue
//! entries, so only the others are followed here.
//!
//! | module | purpose |
//! |---|---|
//! | `rules` | the readers, and the targets at which each of them stops |
//! | `target` | what a pointer into the commit log leads to |
//! | `delay_levels` | the readers of delayed messages |
//! | `timer` | the reader of timed messages |
//! | `light_queues` | the readers of light message queues |
//!
//! Routes and committed offsets are rehearsed in [`super::consumer_offsets`].

mod delay_levels;
mod light_queues;
mod rules;
mod target;
mod timer;

use super::analysis::losses::UnverifiedEntries;
use super::contents::running::RunningBroker;
use super::format::layout::QueueKey;
use super::format::topics;
use super::ids;
use super::open::replication;
use super::options::Settings;
use super::options::file::resolve_effective_settings;
use super::release::Release;
use rules::Reader;
use std::collections::BTreeMap;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::facts;
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::plan::Repair;
use storescope_model::{Fact, Finding, Outcome, Scope, Severity};
use target::Target;

/// A broker that has started, with what decides how its readers behave.
pub(crate) struct Rehearsal<'r> {
    /// The files that the broker has started on.
    store: &'r Store,
    outcome: &'r Outcome,
    running: RunningBroker<'r>,
    options: &'r RecoveryOptions,
    release: &'r Release,
    settings: &'r Settings,
}

/// Where the readers stop.
#[derive(Default)]
pub(crate) struct Stops {
    /// The first entry of each queue at which a consumer group stops.
    first_entries: BTreeMap<QueueKey, i64>,
    /// The number of such entries.
    pub entries: u64,
    /// The number of those that the transaction check reads.
    pub transaction_entries: u64,
    /// The reasons why the timer or a delay level stops, or why a reader misses messages.
    pub findings: Vec<Finding>,
    /// The repair that lets the timer, or the consumers of a light message queue, continue.
    pub repair: Option<Repair>,
}

impl Stops {
    /// States the plain fact that consumers stop, for a store in which nothing explains why.
    pub fn consumers_finding(&self) -> Option<Finding> {
        let (queue, offset) = self.first_entries.first_key_value()?;
        let facts = facts! {
            queue = Fact::queue(queue.label()),
            offset = *offset,
            queues = self.first_entries.len(),
        };
        let finding = Finding::new(ids::CONSUMERS_STOP, Severity::Warning, None, facts);
        Some(finding.about(Scope::queue(queue.label())))
    }

    fn add_entry(&mut self, queue: &QueueKey, number: i64) {
        self.entries = self.entries.saturating_add(1);
        match Reader::of(&queue.topic) {
            Reader::TransactionCheck => {
                self.transaction_entries = self.transaction_entries.saturating_add(1);
            }
            Reader::Group if !self.first_entries.contains_key(queue) => {
                self.first_entries.insert(queue.clone(), number);
            }
            _ => {}
        }
    }
}

impl<'r> Rehearsal<'r> {
    /// Returns `None` if the store has not loaded.
    pub fn new(
        store: &'r Store,
        started: &'r RecoveryResult,
        options: &'r RecoveryOptions,
        release: &'r Release,
        settings: &'r Settings,
    ) -> Option<Self> {
        Some(Self {
            store,
            outcome: &started.outcome,
            running: RunningBroker::new(started, release)?,
            options,
            release,
            settings,
        })
    }

    fn is_enabled(&self, setting: &str) -> bool {
        resolve_effective_settings(self.options, self.settings).is_enabled(setting)
    }

    /// Walks every reader. It is certain to pass all queue entries but the `unverified` ones.
    pub fn run(&self, unverified: &[UnverifiedEntries]) -> Result<Stops, ReadError> {
        let mut stops = Stops::default();
        // A node that copies from another gets the same bytes at the same offsets.
        let role = replication::replication_role(self.store, self.options, self.settings);
        let refills_log = matches!(role, ReplicationRole::Follower | ReplicationRole::Elected);
        let (mut delayed, mut timed) = (Vec::new(), Vec::new());
        for UnverifiedEntries { queue, numbers } in unverified {
            let reader = Reader::of(&queue.topic);
            let first = self.running.offset_range(&queue.topic, queue.id).min_offset;
            let may_be_hole = self.running.memory.in_rocksdb && numbers.start > first;
            for number in numbers.clone() {
                let entry = self.running.unit(&queue.topic, queue.id, number)?;
                let (target, offset) = match entry {
                    _ if may_be_hole && entry.is_none_or(|it| it.size == 0) => (Target::Hole, 0),
                    Some(entry) => (Target::of(&self.running, entry, reader)?, entry.offset),
                    None => continue,
                };
                match target {
                    Target::PastEnd if refills_log => {}
                    target if !reader.stops_at(target, self.release) => {}
                    Target::WithoutDestination if queue.topic == topics::TIMER => {
                        timed.push(offset)
                    }
                    Target::WithoutDestination => delayed.push((queue.id, number, offset)),
                    _ => stops.add_entry(queue, number),
                }
            }
        }
        stops.findings.extend(self.levels_without_offset()?);
        stops.findings.extend(self.stalled_level(&delayed)?);
        self.walk_timer(&timed, refills_log, &mut stops)?;
        Ok(stops)
    }
}
