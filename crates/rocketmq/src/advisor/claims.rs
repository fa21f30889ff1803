//! Lists what RocketMQ's files claim about each other, and whether each claim holds.

use crate::contents::running::BrokerStateAfterStartup;
use crate::format::{layout, topics};
use crate::ids;
use crate::timer::timer_log_dir;
use storescope_model::broker::advisor::SimulatedStartup;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::facts;
use storescope_model::ids::subject;
use storescope_model::result::claim::{Checked, Claim, ClaimSubject};
use storescope_model::result::effects::ReplicationRole;
use storescope_model::{Finding, Location, Severity};

/// Returns what the checks of a startup have compared, and adds their differences to `findings`.
pub(super) fn claims(
    startup: &SimulatedStartup<'_>,
    offsets: &ConsumerOffsets,
    role: ReplicationRole,
    findings: &mut Vec<Finding>,
) -> Vec<Claim> {
    let store = startup.edited;
    let memory = &startup.started.memory;
    let memory = memory.downcast_ref::<BrokerStateAfterStartup>();
    // Queue entries show that the log has had messages. A repair may have erased them.
    let may_be_new_slave =
        startup.started.outcome.counts.queue_entries_cut == 0 && startup.remedies.is_empty();
    let of_slave = memory.filter(|_| may_be_new_slave);
    findings.extend(of_slave.and_then(|memory| offsets_without_log(memory, offsets)));
    let log_end = check_log_end(startup, memory, role).unwrap_or_else(|finding| {
        findings.push(*finding);
        Checked::Unchecked
    });
    let claim = |subject, compared| Claim::of(subject, [Checked::agreed(compared)]);
    // Every broker creates `lock`, so an input without it is a selection of files.
    let entire_log = memory.filter(|_| store.get(&layout::lock_file()).is_some());
    let log_files = entire_log.map_or(0, |memory| memory.log.files.len());
    let mut claims = vec![
        claim(ClaimSubject::LogFiles, log_files),
        Claim::of(ClaimSubject::LogEnds, [log_end]),
        claim(ClaimSubject::Topics, offsets.topics.len()),
        claim(ClaimSubject::CommittedOffsets, offsets.count_compared()),
    ];
    let timer_queue = memory.and_then(|memory| memory.timer_queue);
    let is_about_timer =
        |it: &Finding| it.is_serious() && subject(&it.id) == Some(ClaimSubject::Timer);
    if store.is_dir(&timer_log_dir())
        || timer_queue.is_some_and(|queue| queue.max_offset > 0)
        || findings.iter().any(is_about_timer)
    {
        let has_config = store.is_dir(&layout::config_dir());
        claims.push(claim(ClaimSubject::Timer, has_config.into()));
    }
    claims
}

/// Checks that the log reaches the time in `checkpoint`, which is that of a flushed message.
fn check_log_end(
    startup: &SimulatedStartup<'_>,
    memory: Option<&BrokerStateAfterStartup>,
    role: ReplicationRole,
) -> Result<Checked, Box<Finding>> {
    let outcome = &startup.started.outcome;
    let has_truncated = outcome.ledger.cut_readable.bytes > 0;
    if let Some(finding) = memory
        .and_then(emptied_log_finding)
        .filter(|_| !has_truncated)
    {
        return Err(Box::new(finding));
    }
    let clock = &outcome.map.clock;
    // The last sample is that of the last message only if the scan has read up to the log's end.
    // Its time shows nothing if it is damaged, or if the clock was set back.
    let times = memory.and_then(|memory| {
        let (end, last) = *clock.last()?;
        let is_newest = clock.iter().all(|(_, time)| *time <= last);
        (end == memory.log.max_offset() && is_newest).then_some((last, memory.checkpoint_time?))
    });
    match times {
        Some((last, flushed)) if last < flushed => {
            if role == ReplicationRole::Follower || has_truncated {
                return Ok(Checked::Explained);
            }
            let place = Some(Location::whole(&layout::checkpoint_file(), 0));
            let facts = facts! { from = last, to = flushed };
            let finding = Finding::new(ids::CHECKPOINT_LATER, Severity::Warning, place, facts);
            Err(Box::new(finding))
        }
        times => Ok(Checked::agreed(times.iter().count())),
    }
}

/// Reports a log that has had messages, but consists only of a preallocated file. Retention never
/// deletes the file with the last message.
fn emptied_log_finding(memory: &BrokerStateAfterStartup) -> Option<Finding> {
    let offset = memory.log.min_offset();
    // A young store's checkpoint has no time yet.
    let has_entries = memory.queues.iter().any(|it| it.max_offset_in_queue() > 0);
    let has_had_messages = offset > 0 && (memory.checkpoint_time? > 0 || has_entries);
    let facts = facts! { offset = offset };
    (has_had_messages && memory.log.max_offset() == offset)
        .then(|| Finding::new(ids::LOG_EMPTIED, Severity::Warning, None, facts))
}

/// Reports committed offsets on a node whose log has never had a message. A slave copies those
/// offsets from its master even if the replication of the log fails.
fn offsets_without_log(
    memory: &BrokerStateAfterStartup,
    offsets: &ConsumerOffsets,
) -> Option<Finding> {
    let rows = offsets.groups.iter();
    let rows = rows.filter(|row| !topics::is_internal(&row.topic));
    let highest = rows.filter_map(|row| row.consumer_offset).max()?;
    let place = Some(Location::missing(&layout::commit_log_dir()));
    (highest > 0 && memory.log.max_offset() == 0).then(|| {
        Finding::new(
            ids::OFFSETS_WITHOUT_LOG,
            Severity::Warning,
            place,
            facts! {},
        )
    })
}
