//! Works out where a group must resume if its committed offset is past the end of a queue.
//!
//! The broker corrects such an offset at the group's next pull. So the group has received nothing
//! that was stored since the queue became shorter, and must resume at the first of those messages.
//! If the files do not show when that was, a duplicate is better than a skipped message.
//!
//! | The files show that | The group resumes at |
//! |---|---|
//! | It was consuming when the broker stopped | The queue's end |
//! | The last messages of the log are gone, so that no traffic has followed | The queue's end |
//! | An earlier startup truncated the log | The first message after that |
//! | This startup truncates the log, or the repair fills a hole | The queue's end |
//! | The queues were once longer | The first message since the last startup |
//! | None of these, as for a queue that began again | The queue's first message |

use super::tables::ConfigTables;
use crate::contents::look_up;
use crate::contents::running::RunningBroker;
use crate::format::{fastjson, layout};
use crate::open::detect_version::read_checkpoint;
use crate::release::Release;
use crate::startup::metadata::config;
use crate::startup::metadata::offset_table::{CommittedOffsets, parse_committed_offsets};
use crate::{earlier_truncation, ids};
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::broker::advisor::SimulatedStartup;
use storescope_model::contents::consumer_offsets::{ConsumerOffsets, GroupProgress};
use storescope_model::contents::rows::RecoveredLogState;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::{Fact, Finding, Scope, Severity};

/// After a crash, an offset counts as that of a lost tail if the group would otherwise receive this
/// many messages for each that the queue lacks. New traffic would stop so near to the old offset
/// only by chance.
const MAX_DUPLICATES_PER_MISSING_MESSAGE: i64 = 100;

/// Rewords the findings about the groups that must resume before the end of a queue. `items` has
/// one finding for each offset, and those get the value `resume`.
pub(crate) fn find_unread_messages(
    startup: &SimulatedStartup<'_>,
    release: &Release,
    offsets: &mut ConsumerOffsets,
    items: &mut [Finding],
) -> Result<(), ReadError> {
    let running = RunningBroker::new(startup.started, release);
    let Some(running) = running.filter(|_| items.iter().any(is_past_end)) else {
        return Ok(());
    };
    let traces = Traces::read(startup, running, &offsets.groups)?;
    let rows = offsets.groups.iter().filter(|row| !row.is_clients_own);
    let rows = rows.map(|row| ([Scope::group(&row.group), queue_scope(row)], row));
    let rows: BTreeMap<_, _> = rows.collect();
    let mut totals: BTreeMap<Scope, u64> = BTreeMap::new();
    let mut resumed = Vec::new();
    for item in items.iter_mut().filter(|item| is_past_end(item)) {
        let Some(row) = item.scopes.first_chunk::<2>().and_then(|key| rows.get(key)) else {
            continue;
        };
        let end = running.offset_range(&row.topic, row.queue_id).max_offset;
        let unread = traces.first_unread(row)?..end;
        if !unread.is_empty() {
            let total = totals.entry(Scope::group(&row.group)).or_default();
            *total = total.saturating_add(pos_of(end.saturating_sub(unread.start)));
        }
        resumed.push((item, *row, unread));
    }
    // All queues of a group are one problem.
    let mut rewound = BTreeMap::new();
    for (item, row, unread) in resumed {
        if totals.contains_key(&Scope::group(&row.group)) {
            let stored_ms = running.store_time(&row.topic, row.queue_id, unread.start)?;
            if reword_item(item, unread, stored_ms) {
                rewound.insert(Scope::group(&row.group), Fact::topic(&*row.topic));
            }
        }
    }
    for finding in offsets.findings.iter_mut().filter(|it| is_past_end(it)) {
        if let Some(n) = finding.scopes.first().and_then(|group| totals.get(group)) {
            ids::POSITIONS_BEYOND_UNREAD.clone_into(&mut finding.id);
            finding.facts.extend(facts! { n = *n });
            let topic = finding.scopes.first().and_then(|group| rewound.get(group));
            (finding.facts).extend(topic.map(|topic| ("rewound".into(), topic.clone())));
        }
    }
    Ok(())
}

/// Returns the note that says how many stored messages the groups receive, if a repair has lowered
/// their offsets to before the ends of their queues.
pub(crate) fn unread_messages_note(
    startup: &SimulatedStartup<'_>,
    release: &Release,
    offsets: &ConsumerOffsets,
) -> Result<Option<Finding>, ReadError> {
    let mut repairs = startup.remedies.iter();
    if !repairs.any(|repair| repair.id == ids::REPAIR_OFFSETS_LOWERED) {
        return Ok(None);
    }
    let before = ConfigTables::of(&config::load(startup.found, release.known)?, release).positions;
    let was_past_end = |row: &&GroupProgress| offset_in(&before, row) > row.broker_offset;
    let lags = offsets.groups.iter().filter(was_past_end);
    let lags = lags.filter_map(|row| row.diff.map(pos_of));
    let n = lags.fold(0, u64::saturating_add);
    let note = Finding::new(
        ids::PLAN_DELIVERS_UNREAD,
        Severity::Info,
        None,
        facts! { n = n },
    );
    Ok((n > 0).then(|| note.affecting(n)))
}

fn is_past_end(finding: &Finding) -> bool {
    !finding.history
        && [ids::POSITIONS_BEYOND, ids::POSITIONS_BEYOND_AGAIN].contains(&finding.id.as_str())
}

/// A broadcasting client's offsets are in none of the broker's files.
fn offset_in(offsets: &CommittedOffsets, row: &GroupProgress) -> Option<i64> {
    let queues = offsets.get(&(row.group.clone(), row.topic.clone()))?;
    queues
        .get(&row.queue_id)
        .copied()
        .filter(|_| !row.is_clients_own)
}

fn queue_scope(row: &GroupProgress) -> Scope {
    Scope::queue(format!("{}/{}", row.topic, row.queue_id))
}

/// `stored_ms` is the time of the first of the `unread` messages. Returns true if the item's
/// command moves the group back in all queues of its topic.
fn reword_item(item: &mut Finding, unread: Range<i64>, stored_ms: Option<i64>) -> bool {
    let Range { start: resume, end } = unread;
    ids::POSITIONS_BEYOND_UNREAD.clone_into(&mut item.id);
    let facts = &mut item.facts;
    facts.extend(facts! { resume = resume, n = end.saturating_sub(resume) });
    let since = match (facts.remove("resetTo"), facts.remove("force")) {
        (Some(_), _) if resume > 0 => {
            facts.extend(facts! { resetTo = resume });
            None
        }
        // The tool ignores the offset 0. This broker also moves groups forward to a time, so only
        // the time 0 skips nothing.
        (Some(_), _) => Some(0),
        (_, Some(_)) if resume == end => {
            facts.extend(facts! { since = Fact::word("now") });
            None
        }
        // A search by time may find any of the messages of one millisecond.
        (_, Some(_)) => stored_ms.map(|time| time.saturating_sub(1)),
        (None, None) => None,
    };
    facts.extend(since.map(|time| ("since".into(), time.into())));
    since.is_some()
}

/// What the input shows about the time at which its queues became shorter.
struct Traces<'s> {
    startup: &'s SimulatedStartup<'s>,
    running: RunningBroker<'s>,
    /// The time of the broker's last startup, if the log has both earlier and later messages.
    restart_ms: Option<i64>,
    lacks_last_messages: bool,
    /// The groups and topics whose offsets rose between the broker's last two saves.
    consuming: BTreeSet<(&'s str, &'s str)>,
    /// The log offset at which an earlier startup truncated the log. Finding it can take a scan.
    earlier_truncation: OnceCell<Option<i64>>,
}

impl<'s> Traces<'s> {
    fn read(
        startup: &'s SimulatedStartup<'s>,
        running: RunningBroker<'s>,
        rows: &'s [GroupProgress],
    ) -> Result<Self, ReadError> {
        let input = startup.found;
        let modified = |path: &StorePath| input.get(path).and_then(|file| file.modified());
        let last_ms = running.last_write(&startup.started.outcome)?;
        let first_ms = match running.memory.log.files.first() {
            Some(file) => running.first_store_time(file)?,
            None => None,
        };
        // Each startup writes `lock`. In a copy without the files' times, it is the newest file.
        let restart_ms = modified(&layout::lock_file())
            .filter(|time| first_ms < Some(*time) && Some(*time) <= last_ms);

        let checkpoint = read_checkpoint(input, &layout::checkpoint_file())?;
        let flushed_ms = checkpoint.map(|it| it.physic_msg_timestamp.max(it.logics_msg_timestamp));

        let path = layout::config_dir().join(layout::CONSUMER_OFFSETS);
        let is_of_last_run = modified(&path) >= restart_ms;
        let backup = config::read_text(input, &StorePath::new(&format!("{path}.bak")))?;
        let backup = backup.filter(|_| is_of_last_run).unwrap_or_default();
        let backup = parse_committed_offsets(&fastjson::salvage(&backup));
        let consuming = rows.iter().filter(|row| {
            offset_in(&backup, row).is_some_and(|before| Some(before) < row.consumer_offset)
        });
        Ok(Self {
            startup,
            running,
            restart_ms,
            lacks_last_messages: flushed_ms.filter(|time| *time > 0) > last_ms,
            consuming: consuming.map(|row| (&*row.group, &*row.topic)).collect(),
            earlier_truncation: OnceCell::new(),
        })
    }

    /// Returns the queue offset of the first message that the group may not have received.
    fn first_unread(&self, row: &GroupProgress) -> Result<i64, ReadError> {
        let queue = self.running.offset_range(&row.topic, row.queue_id);
        let (start, end) = (queue.min_offset.min(queue.max_offset), queue.max_offset);
        let was_consuming = self.consuming.contains(&(&*row.group, &*row.topic));
        if start == end || was_consuming || self.lacks_last_messages {
            return Ok(end);
        }
        let first_where = |is_later: &dyn Fn(i64) -> Result<bool, ReadError>| {
            self.running.first_offset_where((start, end), is_later)
        };
        let since_restart = first_where(&|offset| {
            let stored_ms = self.running.store_time(&row.topic, row.queue_id, offset)?;
            Ok(self.restart_ms.is_some() && stored_ms >= self.restart_ms)
        })?;
        if let Some(truncation) = self.earlier_truncation()? {
            let since_truncation = first_where(&|offset| {
                let entry = self.running.unit(&row.topic, row.queue_id, offset)?;
                Ok(entry.is_some_and(|entry| entry.offset >= truncation))
            })?;
            return Ok(since_truncation.min(since_restart));
        }
        if self.is_log_damaged() {
            return Ok(end);
        }

        let first = if self.was_longer(row, end)? {
            since_restart
        } else {
            start
        };
        let missing = row.consumer_offset.unwrap_or(end).saturating_sub(end);
        let most = missing.saturating_mul(MAX_DUPLICATES_PER_MISSING_MESSAGE);
        let has_crashed = self.startup.found.get(&layout::abort_file()).is_some();
        Ok(if has_crashed && end.saturating_sub(first) > most {
            end
        } else {
            first
        })
    }

    fn earlier_truncation(&self) -> Result<Option<i64>, ReadError> {
        if let Some(known) = self.earlier_truncation.get() {
            return Ok(*known);
        }
        let findings = earlier_truncation::findings(self.startup.found)?;
        let truncations = findings
            .iter()
            .filter(|it| it.is(FindingRole::EarlierTruncation));
        let offset = truncations.filter_map(|it| it.facts.get("offset").and_then(Fact::as_number));
        Ok(*self.earlier_truncation.get_or_init(|| offset.min()))
    }

    /// Returns true if this startup truncates the log, or if the repair has changed it.
    fn is_log_damaged(&self) -> bool {
        let ledger = &self.startup.started.outcome.ledger;
        let log_dir = layout::log_dir(self.startup.found);
        let mut edits = self
            .startup
            .remedies
            .iter()
            .flat_map(|repair| &repair.edits);
        ledger.cut_readable.bytes > 0
            || ledger.cut_unreadable.bytes > 0
            || edits.any(|edit| edit.path().is_some_and(|path| path.parent() == log_dir))
    }

    /// Returns true if the input has queue entries whose messages the log lacks.
    fn was_longer(&self, row: &GroupProgress, end: i64) -> Result<bool, ReadError> {
        let outcome = &self.startup.started.outcome;
        let before = look_up::queue_offset_range(
            self.startup.found,
            &RecoveredLogState::of(outcome),
            &format!("{}/{}", row.topic, row.queue_id),
            StoreSnapshotPoint::Before,
            None,
        )?;
        Ok(outcome.counts.queue_entries_cut > 0 || before.is_some_and(|it| it.max_offset > end))
    }
}
