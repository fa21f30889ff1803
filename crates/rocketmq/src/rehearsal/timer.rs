//! Walks the timer through the pointers that it will follow after the startup. It retries a failure
//! for ever, unless `timerSkipUnknownError` is set, and skips only what it cannot decode.

use super::rules::Reader;
use super::target::Target;
use super::{Rehearsal, Stops};
use crate::contents::running::TimerRead;
use crate::format::consume_queue::Unit;
use crate::format::topics;
use crate::ids;
use crate::options::file::key_in_release;
use crate::options::{DEFAULT_MAX_MESSAGE_SIZE, TIMER_SKIPS_ERRORS};
use crate::timer::{self, TIMER_QUEUE};
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::calendar::DAY_MS;
use storescope_bytes::decode::java;
use storescope_bytes::store::ReadError;
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::result::plan::Repair;
use storescope_model::{Finding, Location, Scope, Severity};

/// The timer reads each message into a buffer that is this much larger than `maxMessageSize`
/// (`TimerMessageStore#getMessageByCommitOffset`).
const BUFFER_MARGIN: i32 = 100;

const SIZE_LIMIT: &str = "maxMessageSize";

impl Rehearsal<'_> {
    /// `torn` has the log offsets of the messages in the timer's queue that name no destination.
    pub(super) fn walk_timer(
        &self,
        torn: &[i64],
        refills_log: bool,
        stops: &mut Stops,
    ) -> Result<(), ReadError> {
        stops.findings.extend(self.timer_ahead_of_clock()?);
        let reads = &self.running.memory.timer_deliveries;
        let skip_setting = key_in_release(TIMER_SKIPS_ERRORS, self.release);
        if reads.is_empty() || skip_setting.is_some_and(|key| self.is_enabled(key)) {
            return Ok(());
        }
        if let Some((finding, repair)) = self.oversized_message(reads) {
            stops.findings.push(finding);
            stops.repair = Some(repair);
        }
        // The timer is safe once it has passed the last such message.
        let torn = BTreeSet::from_iter(torn);
        let failing = reads
            .iter()
            .filter(|read| read.delivers && torn.contains(&read.pointer.offset));
        if let Some(last) = failing.max_by_key(|read| read.time) {
            let id = skip_setting.map_or(ids::TIMER_CANNOT_SKIP, |_| ids::TIMER_STALLS);
            let offset = last.pointer.offset;
            let facts = facts! { offset = offset, time = last.time };
            let place = Some(Location::whole(&timer::timer_log_dir(), 0));
            let finding = Finding::new(id, Severity::Warning, place, facts);
            (stops.findings).push(finding.about(Scope::message_at(offset)));
        }
        self.add_stale_pointers(reads, refills_log, stops)
    }

    /// Adds the pointers whose timed message is gone. A filler or a newer message has taken its
    /// place, or a new one will.
    fn add_stale_pointers(
        &self,
        reads: &[TimerRead],
        refills_log: bool,
        stops: &mut Stops,
    ) -> Result<(), ReadError> {
        let (mut replaced, mut past_end) = (BTreeSet::new(), BTreeSet::new());
        for pointer in self.absent_from_queue(reads)? {
            match Target::of(&self.running, pointer, Reader::Timer)? {
                Target::WithoutDestination => replaced.insert(pointer.offset),
                Target::PastEnd if !refills_log => past_end.insert(pointer.offset),
                _ => continue,
            };
        }
        let all = &replaced | &past_end;
        let Some((place, repair)) = timer::clear_pointers(self.running.disk, self.settings, &all)?
        else {
            return Ok(());
        };
        stops.repair = Some(repair);
        let kinds = [
            (ids::TIMER_FOREIGN_RECORD, replaced),
            (ids::TIMER_PAST_END, past_end),
        ];
        for (id, offsets) in kinds {
            if let Some(first) = offsets.first() {
                let facts = facts! { n = offsets.len(), offset = *first };
                let finding = Finding::new(id, Severity::Warning, Some(place.clone()), facts);
                (stops.findings).push(finding.about(Scope::message_at(*first)));
            }
        }
        Ok(())
    }

    /// Returns the pointers that the timer's queue does not have. Reading that queue costs far less
    /// than reading every waiting message.
    fn absent_from_queue(&self, reads: &[TimerRead]) -> Result<Vec<Unit>, ReadError> {
        let running = &self.running;
        let pointers = reads.iter().map(|read| (read.pointer.offset, read.pointer));
        let queue = running.offset_range(topics::TIMER, TIMER_QUEUE);
        let offset_at = |number| {
            let entry = running.unit(topics::TIMER, TIMER_QUEUE, number);
            entry.map(|entry| entry.map(|entry| entry.offset))
        };
        let mut next = queue.min_offset;
        let mut absent = Vec::new();
        for (offset, pointer) in pointers.collect::<BTreeMap<_, _>>() {
            if offset_at(next)? != Some(offset) {
                let is_reached = |number| Ok(offset_at(number)? >= Some(offset));
                next = running.first_offset_where((next, queue.max_offset), is_reached)?;
            }
            // Past its end, a queue file still has the entries that recovery has truncated.
            if next < queue.max_offset && offset_at(next)? == Some(offset) {
                next = next.saturating_add(1);
            } else {
                absent.push(pointer);
            }
        }
        Ok(absent)
    }

    /// Reports a message that does not fit the timer's buffer. The broker accepts one whose body
    /// is just within the limit. Only a settings file shows that limit. The repair raises it.
    fn oversized_message(&self, reads: &[TimerRead]) -> Option<(Finding, Repair)> {
        let limit = match self.options.any_setting(SIZE_LIMIT) {
            Some(value) => java::parse_int(value),
            None => self
                .options
                .file_settings
                .as_ref()
                .map(|_| DEFAULT_MAX_MESSAGE_SIZE),
        }?;
        let pointers = reads.iter().map(|read| read.pointer);
        let largest = pointers
            .filter(|pointer| self.running.locate_message(*pointer).is_some())
            .max_by_key(|pointer| pointer.size)?;
        let facts = facts! { size = largest.size, limit = limit, offset = largest.offset };
        (largest.size > limit.saturating_add(BUFFER_MARGIN)).then(|| {
            let finding =
                Finding::new(ids::TIMER_MESSAGE_TOO_LARGE, Severity::Warning, None, facts);
            let edits = vec![Edit::Set {
                setting: SIZE_LIMIT.to_owned(),
                value: largest.size.to_string(),
            }];
            let repair = Repair::new(ids::REPAIR_TIMER_LIMIT_RAISED, edits);
            let scope = Scope::setting(SIZE_LIMIT);
            (finding.about(scope.clone()), repair.about(scope))
        })
    }

    /// Reports a timer that has read up to a future time, because the clock was once ahead. It
    /// delivers nothing until the clock gets there.
    fn timer_ahead_of_clock(&self) -> Result<Option<Finding>, ReadError> {
        let has_timer =
            self.release.known.policy().has_timer_wheel && self.settings.timer.wheel_enable;
        let Some(startup) = self.options.at.filter(|_| has_timer) else {
            return Ok(None);
        };
        // A startup time before the last message is only a question about the past.
        let now = startup.max(self.running.last_write(self.outcome)?.unwrap_or(0));
        let time = timer::read_checkpoint(self.running.disk)?.last_read_time_ms;
        let path = timer::checkpoint_file();
        let facts = facts! { path = &path, time = time };
        let place = Some(Location::whole(&path, 0));
        Ok((time.saturating_sub(now) > DAY_MS)
            .then(|| Finding::new(ids::TIMER_AHEAD, Severity::Warning, place, facts)))
    }
}
