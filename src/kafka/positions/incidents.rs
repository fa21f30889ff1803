//! What of the groups' positions a person should know before the consumers are back: each with its evidence.
//!
//! Not here: the rows themselves, which say of each partition what comes next.

use super::coordinator::{Commit, Read};
use super::load::Failed;
use crate::contents::positions::{GroupPosition, QueueEnds};
use crate::decode::num::{long_len, pos_of};
use crate::facts;
use crate::kafka::account::consumer::Served;
use crate::kafka::format::layout::{self, DirMark};
use crate::kafka::release::Coordinator;
use crate::recovery::notes::Notes;
use crate::recovery::{Fact, Finding, Place, Severity};
use crate::store::StorePath;
use std::collections::{BTreeMap, BTreeSet};

/// `transaction.max.timeout.ms`: behind it the transaction coordinator ends a transaction itself.
const LONGEST_TRANSACTION: i64 = 900_000;

/// `orders-0`
fn partition(topic: &str, partition: i32) -> Fact {
    Fact::queue(format!("{topic}-{partition}"))
}

/// An offsets partition that the coordinator gives up. `before`: what its files say.
pub(super) fn not_loaded(
    notes: &mut Notes,
    by: Coordinator,
    dir: &StorePath,
    failed: &Failed,
    before: &BTreeMap<Read, Commit>,
) {
    let groups: BTreeSet<&str> = before.keys().map(|read| read.group.as_str()).collect();
    let place = failed.place.clone();
    let place = place.unwrap_or_else(|| Place::whole(dir, 0));
    let facts = facts! { path = dir, at = place.offset, why = failed.why, groups = groups.len() };
    let id = match by {
        Coordinator::Shards => "k-groups-not-served",
        _ => "k-groups-not-loaded",
    };
    notes.add(id, Severity::Error, place, facts);
}

/// What this start does to consumers is told before what it finds.
pub(super) fn was_there_before(finding: &Finding) -> bool {
    const BEFORE: [&str; 4] = [
        "k-groups-elsewhere",
        "k-positions-expire",
        "k-transaction-hangs",
        "k-transaction-holds-groups",
    ];
    BEFORE.contains(&finding.id.as_str())
}

#[derive(Default)]
struct Of {
    partitions: u64,
    messages: u64,
}

/// By group: the rows that say so, and the messages in them.
fn by_group(
    rows: &[GroupPosition],
    messages: impl Fn(&GroupPosition) -> Option<u64>,
) -> BTreeMap<&str, Of> {
    let mut groups: BTreeMap<&str, Of> = BTreeMap::new();
    for row in rows {
        if let Some(messages) = messages(row) {
            let of = groups.entry(&row.group).or_default();
            of.partitions = of.partitions.saturating_add(1);
            of.messages = of.messages.saturating_add(messages);
        }
    }
    groups
}

/// Positions that the start takes back, of the groups of one offsets partition, and those that are deleted soon after it.
pub(super) fn moved(notes: &mut Notes, dir: &StorePath, rows: &[GroupPosition]) {
    let place = || Place::whole(dir, 0);
    let again = |row: &GroupPosition| row.next.again.map(|again| again.messages);
    for (group, of) in by_group(rows, again) {
        let facts = facts! { group = Fact::group(group), path = dir, partitions = of.partitions, messages = of.messages };
        notes.add("k-commits-cut", Severity::Warning, place(), facts);
    }
    let is = |id: &'static str| move |row: &GroupPosition| (row.next.why.id == id).then_some(0);
    for (group, of) in by_group(rows, is("k-no-position")) {
        let facts = facts! { group = Fact::group(group), path = dir, partitions = of.partitions };
        notes.add("k-positions-gone", Severity::Warning, place(), facts);
    }
    // What it gets again if it begins anew at the log's start, and what it never gets if it does at its end.
    let told = |name: &'static str| {
        move |row: &GroupPosition| {
            let is_over = row.next.why.id.starts_with("k-expires");
            let number = row.next.why.facts.get(name).and_then(Fact::as_number);
            is_over.then(|| pos_of(number.unwrap_or(0)))
        }
    };
    let skipped = by_group(rows, told("skipped"));
    for (group, of) in by_group(rows, told("again")) {
        let skipped = skipped.get(group).map_or(0, |of| of.messages);
        if of.messages == 0 && skipped == 0 {
            continue; // wherever it begins, it is the same place
        }
        let facts = facts! {
            group = Fact::group(group),
            path = dir,
            partitions = of.partitions,
            again = of.messages,
            skipped = skipped,
        };
        notes.add("k-positions-expire", Severity::Warning, place(), facts);
    }
}

/// A group that has no row may have its positions where another broker leads.
pub(super) fn elsewhere(notes: &mut Notes, of_groups: &[Served]) {
    let numbers = of_groups.iter().map(|log| i64::from(log.name.partition));
    let least = numbers.max().map_or(1, |last| last.saturating_add(1));
    if long_len(of_groups.len()) < least {
        let facts = facts! { partitions = of_groups.len() };
        let place = Place::whole(&StorePath::new(layout::GROUPS_TOPIC), 0);
        notes.add("k-groups-elsewhere", Severity::Info, place, facts);
    }
}

/// Positions that do not lie in their partition.
pub(super) fn outside(notes: &mut Notes, rows: &[GroupPosition]) {
    for row in rows {
        let (id, severity) = match row.next.why.id.as_str() {
            "k-before-log" => ("k-position-before-log", Severity::Warning),
            "k-behind-log" => ("k-position-behind-log", Severity::Warning),
            "k-cut-back" => ("k-position-cut-back", Severity::Info),
            _ => continue,
        };
        let mut facts = row.next.why.facts.clone();
        facts.insert("group".into(), Fact::group(row.group.as_str()));
        facts.insert("queue".into(), partition(&row.topic, row.queue_id));
        let dir = StorePath::new(&format!("{}-{}", row.topic, row.queue_id));
        notes.add(id, severity, Place::whole(&dir, 0), facts);
    }
}

/// A transaction that nobody ends any more. One that is open for less time than any may be is ended by its coordinator.
pub(super) fn hanging<'l>(
    notes: &mut Notes,
    logs: impl Iterator<Item = &'l Served>,
    ends: &[QueueEnds],
) {
    let newest = ends.iter().filter_map(|ends| ends.last_update).max();
    for log in logs {
        let Some((open, newest)) = log.open().zip(newest) else {
            continue;
        };
        if newest.saturating_sub(open.last_timestamp) <= LONGEST_TRANSACTION {
            continue;
        }
        let name = &log.name;
        let mut facts = facts! {
            queue = partition(&name.topic, name.partition),
            topic = Fact::topic(name.topic.clone()),
            offset = open.first_offset,
            // Numbers as a command line and a search take them.
            partition = Fact::word(name.partition.to_string()),
            start = Fact::word(open.first_offset.to_string()),
            producer = Fact::word(open.producer.to_string()),
            since = open.last_timestamp,
            messages = log.end.saturating_sub(open.first_offset),
        };
        let place = Place::whole(&log.dir, 0);
        let id = match name.topic.as_str() {
            layout::GROUPS_TOPIC => {
                // What waits there are positions.
                facts.remove("messages");
                "k-transaction-holds-groups"
            }
            _ => "k-transaction-hangs",
        };
        notes.add(id, Severity::Warning, place, facts);
    }
}

/// Partitions that nobody reads though their files are there.
pub(super) fn set_aside<'l>(notes: &mut Notes, logs: impl Iterator<Item = &'l Served>) {
    for log in logs.filter(|log| log.name.mark == DirMark::Stray) {
        let records = log.end.saturating_sub(log.start);
        let facts = facts! { path = &log.dir, records = records };
        notes.add(
            "k-stray",
            Severity::Warning,
            Place::whole(&log.dir, 0),
            facts,
        );
    }
}
