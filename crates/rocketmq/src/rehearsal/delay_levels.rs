//! Walks each delay level from its offset in `delayOffset.json`.

use super::Rehearsal;
use crate::format::{layout, topics};
use crate::ids;
use crate::startup::metadata::config::read_delay_queue_offsets;
use storescope_bytes::store::ReadError;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Location, Scope, Severity};

impl Rehearsal<'_> {
    /// Reports the first of the `obstacles` that a level has yet to pass. Each is a queue id, a
    /// queue offset and a log offset.
    pub(super) fn stalled_level(
        &self,
        obstacles: &[(i32, i64, i64)],
    ) -> Result<Option<Finding>, ReadError> {
        if obstacles.is_empty() {
            return Ok(None);
        }
        let delivered = read_delay_queue_offsets(self.store, self.release.known)?;
        let mut obstacles = obstacles.iter();
        let pending = obstacles.find(|(id, number, _)| delivered.get(id) <= Some(number));
        Ok(pending.map(|(id, _, offset)| {
            let facts = facts! { level = id.saturating_add(1), offset = *offset };
            let place = Some(Location::whole(&layout::commit_log_dir(), 0));
            Finding::new(ids::DELAY_STALLS, Severity::Warning, place, facts)
                .about(Scope::message_at(*offset))
        }))
    }

    /// Reports the levels that resume before the first entry of their queues in RocksDB.
    /// `ScheduleMessageService#executeOnTimeUp` then throws and retries forever, because
    /// `#correctDelayOffset` leaves out the levels that `delayOffset.json` lacks.
    pub(super) fn levels_without_offset(&self) -> Result<Option<Finding>, ReadError> {
        let is_affected = self.settings.has_rocksdb_queues() && self.release.is_since("5.3.3");
        if !is_affected || !layout::has_config(self.store) {
            return Ok(None);
        }
        let running = self.running;
        let stored = read_delay_queue_offsets(self.store, self.release.known)?;
        let levels = running
            .queues()
            .filter(|queue| queue.topic == topics::SCHEDULE);
        let mut stopped = Vec::new();
        for queue in levels.filter(|queue| !stored.contains_key(&queue.id)) {
            let first = running.offset_range(topics::SCHEDULE, queue.id).min_offset;
            let entry = running.entry_ignoring_min_offset(topics::SCHEDULE, queue.id, 0)?;
            if first > 0 && !entry.is_some_and(|entry| entry.is_valid()) {
                stopped.push((i64::from(queue.id).saturating_add(1), first));
            }
        }
        stopped.sort();
        let Some((&(level, offset), others)) = stopped.split_first() else {
            return Ok(None);
        };
        let path = layout::delay_offset_file();
        let mut facts = facts! { path = &path, level = level, offset = offset };
        let waiting = (stopped.iter()).filter_map(|(level, _)| self.waiting_messages(*level));
        if let waiting @ 1.. = waiting.fold(0, i64::saturating_add) {
            facts.extend(facts! { waiting = waiting });
        }
        if !others.is_empty() {
            let entries = Vec::from_iter(others.iter().map(|(level, at)| format!("{level}:{at}")));
            facts
                .extend(facts! { levels = stopped.len(), entries = Fact::word(entries.join(",")) });
        }
        let (id, place) = (ids::DELAY_OFFSET_UNSET, Location::whole(&path, 0));
        Ok(Some(Finding::new(
            id,
            Severity::Warning,
            Some(place),
            facts,
        )))
    }

    /// Counts the messages that a level has yet to deliver, if the log was searched for that.
    fn waiting_messages(&self, level: i64) -> Option<i64> {
        let findings = self.outcome.findings.iter();
        let mut lags = findings.filter(|finding| finding.id == ids::DELAY_OFFSET_BEHIND);
        lags.find_map(|finding| {
            let number = |name| finding.facts.get(name)?.as_number();
            let waiting = number("end")?.saturating_sub(number("right")?);
            (number("level")? == level).then_some(waiting)
        })
    }
}
