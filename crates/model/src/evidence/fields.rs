//! Says what each field of the evidence holds, for its redaction.

use super::Evidence;
use super::aliases::Aliases;
use super::redact::{Redact, by, redactions};
use crate::Scope;
use crate::broker::RecoveryOptions;
use crate::contents::consumer_offsets::{
    ConsumerOffsetFile, ConsumerOffsets, GroupProgress, NextDelivery, QueueEnds, ReplicaEpochState,
};
use crate::contents::log_records::{
    LogPoint, LogRecord, LogSlice, LogWindow, MessageIdentity, WindowRequest,
};
use crate::contents::loss_map::{DamagedRange, DiagramRowLosses, LossMap, PartitionTimes};
use crate::contents::loss_table::LostTopic;
use crate::contents::repaired::RepairedStartup;
use crate::contents::rows::Explanation;
use crate::edit::Edit;
use crate::finding::{Finding, Hazard, Marks, StepReference};
use crate::replay::map::{MapFile, StoreMap};
use crate::replay::rule::{RuleCitation, UpstreamBug};
use crate::replay::trace::{Change, Location, Step, Trace};
use crate::result::basis::{Basis, Premise};
use crate::result::check_report::CheckReport;
use crate::result::claim::Claim;
use crate::result::damage::NamedDamage;
use crate::result::losses::Loss;
use crate::result::missed::MissedMessages;
use crate::result::outcome::{
    AlternativeReleases, BrokerUsed, ComparedVerdictField, FileFate, OptionsUsed, Outcome,
    StartupEnd,
};
use crate::result::partition::PartitionFate;
use crate::result::plan::{ManualPrerequisite, Plan, Repair};
use crate::result::problem::{Cause, Cost, Problem, Remedy};

impl Evidence {
    /// Replaces all names with placeholders such as `topic-1`. Also removes the checksums, and all
    /// options except the release and the startup time.
    pub fn redact(&mut self, aliases: &mut Aliases) {
        self.asked = RecoveryOptions {
            release: self.asked.release.take(),
            at: self.asked.at,
            ..RecoveryOptions::default()
        };
        self.inputs = None;
        self.rename(aliases);
    }

    /// Replaces all names with placeholders such as `topic-1`, or restores the real names,
    /// depending on how `aliases` was created.
    pub fn rename(&mut self, aliases: &mut Aliases) {
        // `redact` has already reduced `asked` and `inputs`.
        let Self {
            asked: _,
            inputs: _,
            outcome,
            findings,
            first_hour,
            lost_topics,
            losses,
            damage,
            times,
            plans,
            checked,
            positions,
        } = self;
        aliases.assign_partition_aliases(outcome, plans.as_deref().unwrap_or_default());
        aliases.replace_in_outcome(outcome);
        findings.apply(aliases);
        first_hour.apply(aliases);
        lost_topics.apply(aliases);
        losses.apply(aliases);
        damage.apply(aliases);
        times.apply(aliases);
        plans.apply(aliases);
        checked.apply(aliases);
        positions.apply(aliases);
    }
}

impl Redact for RepairedStartup {
    fn apply(&mut self, aliases: &mut Aliases) {
        let Self { outcome, losses } = self;
        aliases.replace_in_outcome(outcome);
        losses.apply(aliases);
    }
}

impl Redact for LogPoint {
    fn apply(&mut self, aliases: &mut Aliases) {
        match self {
            Self::Offset(_) => {}
            Self::Byte(location) => location.apply(aliases),
        }
    }
}

redactions! {
    // The map comes first, so that `topic-1`, `topic-2` follow the order of the queue list.
    Outcome {
        map, files, spared, partitions, trace, findings, marks: keys, options, end, candidates,
        broker, rules: values, state: remove, advice: remove, problems: remove,
        schema: keep, tool: keep;
        ledger, counts, losses
    }
    BrokerUsed {
        family: keep, release: keep, found: keep, rules_of: keep, releases: keep, stop_file: keep;
        is_proved, log, rebuilds_entries
    }
    OptionsUsed { settings: values, assumed: keep; at }
    StartupEnd { facts, unread, sentence: remove, rule: keep; kind, after_load, beside }
    FileFate { path, role: keep; before, after, written, fate, goes }
    PartitionFate {
        name: queue, rule: keep;
        verdict, bytes, walked_bytes, cut_readable, cut_unreadable, cut_zeros, indexes_rebuilt,
        segments, log_start, high_watermark, recovery_point, log_end, steps
    }
    AlternativeReleases { end, differs, releases: keep }
    ComparedVerdictField
        ::End { left_rule: keep, right_rule: keep; left, right }
        ::Mark { mark; left, right }
        ::Ledger { part: keep; left, right }
        ::Count { count: keep; left, right }
        ::Hazard { hazard: keep; left, right }

    StoreMap { lanes, files, clock: keep, dirty: keep }
    MapFile { path; lane, start, size }
    Trace { steps }
    Step { facts, place, log, changes, rule: keep, tally: keep; number, phase, kind, count }
    Change
        ::Created { path; lane, start, size }
        ::Mark { mark; from, to }
        ::NewLane { lane }
        ::Wrote { ; file, from, to }
        ::Deleted { ; file }
        ::Verified { ; from, to, messages }
        ::Filler { ; from, to }
        ::Lane { ; lane, from, to, how }
    Location { file; offset, length, image, inner }
    RuleCitation { fault, source: keep, since: keep, until: keep }
    UpstreamBug { issue: keep, mended: keep }

    Finding {
        facts, place, hazard, depends_on, scopes, marks, sentence: remove, id: keep;
        severity, decisive, limits, history
    }
    Marks { rest_of: keep; is_item, is_after_repair, is_caused_by_downtime, is_preallocated, messages, action }
    Hazard { places, releases: keep; messages, beside, later }
    StepReference { rule: keep; step }
    CheckReport {
        findings, unread, broker, advice: remove, problems: remove, schema: keep, tool: keep;
        seen, losses
    }

    Loss {
        topic: topic, keys: name, tag: name, uniq_key: name, place;
        slot, fate, evidence, readable, altered, internal, kind, consumed, refetched, physical_offset, size,
        damage_start, store_timestamp, more
    }
    LostTopic { topic: topic, queues: keep, hours: keep; lost, readable, between, timeless, stored }
    LogWindow { request, records, neighbours, times: keep; is_complete }
    WindowRequest { slice, focus, ticks: keep }
    LogSlice { log: topic; from, to }
    LogRecord { place, message; from, to, batch, time_ms, is_intact, loss }
    MessageIdentity { topic: topic, key: remove; slot, is_indexed }
    PartitionTimes { log, samples: keep }
    LossMap { rows: topic_keys, log, damage, times, filled: keep, expiring: remove; last_time }
    DiagramRowLosses { file, classes: keep, user_by_queue: keep; user }
    DamagedRange { log: path_unless_empty; from, to, bytes, kind, destroyed, is_lower_bound }

    Plan {
        damage, basis, first_losses, notes, history, claims, prerequisite, paths: pair_values, log,
        remedies, problems, missed, lacks: keep, elsewhere: keep, retention: keep;
        expect, stalls, is_optional
    }
    MissedMessages { group: group, topic: topic; queue_id, messages }
    Problem { cause, scope, places, findings, as_it_is, advised, remedies; origin, breaks_claim, hidden_losses, role }
    Cause { facts, first_unserved, rule: keep; kind, damage }
    Cost { topics: topic_counts, queues: queue_counts, harms: keep, destroyed: remove; torn_bytes, is_lower_bound }
    Scope
        ::LogRange { log: path_unless_empty; from, to }
        ::Partition { log }
        ::Topic { name: topic }
        ::Queue { name: queue }
        ::Group { name: group }
        ::File { path: path_unless_empty }
        ::Setting { key: keep }
        ::Store {}
        ::Bytes { file: path_unless_empty; from, to }
    Remedy
        ::First { finding }
        ::ByHand { finding }
        ::Repair { ; plan }
        ::Settings { ; plan }
        ::Offer { ; plan, is_precaution }
        ::OtherInput {}
        ::RemoveObstacle {}
        ::CompleteInput {}
        ::Unblock {}
        ::Restore {}
        ::Export {}
        ::ListLosses {}
        ::DoWithout {}
    NamedDamage { place; kind }
    Basis { version, settings, files, role, space, owners; unflushed_after, extent }
    Premise { facts, id: keep; state, is_decisive }
    Claim { finding; subject, state, compared }
    ManualPrerequisite { finding; action }
    Repair { edits, id: keep, further_scopes: remove; restores }
    Edit
        ::Create { path, bytes }
        ::Write { path, bytes; offset }
        ::Delete { path }
        ::Truncate { path; length }
        ::Restore { path }
        ::Rename { path, to }
        ::Set { setting: keep, value: keep }

    ConsumerOffsets {
        topics, groups, sources, findings, broker, replica, schema: keep;
        at, commit_log, dispatch
    }
    QueueEnds {
        topic: topic;
        queue_id, min_offset, max_offset, last_update, high_watermark, last_stable_offset, before
    }
    GroupProgress {
        group: group, topic: topic, next;
        queue_id, broker_offset, consumer_offset, diff, last_time, is_clients_own, log_offset, kept
    }
    NextDelivery { why; offset, again, skipped }
    ConsumerOffsetFile { path, why; taken }
    Explanation { facts, id: keep }
    ReplicaEpochState { epochs: keep; confirmed, end }
}
