//! Simulates double write (`rocksdbCQDoubleWriteEnable`), in which a migrating broker keeps its
//! queues in files and a copy in RocksDB.
//!
//! In 5.3 the copy is just another dispatcher: it is never truncated and cannot prevent startup.
//! Since 5.4 (`CombineConsumeQueueStore`) it must open, it influences where the scan starts, and it
//! is checked against the files at startup.
//!
//! Only the queue offsets of new entries in the copy are tracked. Their content does not matter
//! while consumers read the files.

use super::queue_bounds::{QueueBounds, TruncationResult};
use super::rocksdb_queues::{self, read_original_queue_entry, read_queue_bounds};
use crate::format::layout::QueueKey;
use crate::format::message;
use crate::format::rocksdb_queue::PhyAndCqOffset;
use crate::ids;
use crate::rules;
use crate::startup::record::dispatch_request::DispatchRequest;
use crate::startup::{StartupContext, StartupResult};
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::store::StorePath;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Location, Scope, Severity};
use storescope_rocksdb::{Database, DatabaseError};

/// The state of the RocksDB copy of the consume queues.
pub(crate) struct RocksDbQueueCopy {
    database: Database,
    /// The end offset of the last message written to the copy, or 0 if there is none.
    pub max_phy_offset: i64,
    pub queues: BTreeMap<QueueKey, CopiedQueue>,
    /// `extraSearchCommitLogFilesForRecovery`: by how many more files the start of the log scan may
    /// move back, so that the RocksDB copy of the queues catches up.
    extra_files_left: i32,
}

/// One queue in the RocksDB copy.
#[derive(Default)]
pub(crate) struct CopiedQueue {
    bounds: QueueBounds,
    /// The ranges of queue offsets for which the RocksDB copy has entries. The copy is assumed to
    /// have had no gaps when it was loaded.
    offset_ranges: Vec<Range<i64>>,
}

impl CopiedQueue {
    /// Returns the queue offset that follows the last entry.
    pub fn next_offset(&self) -> i64 {
        self.bounds.next_offset()
    }

    /// Describes a queue that has an entry for every offset up to its last one.
    fn without_gaps(bounds: QueueBounds) -> Self {
        Self {
            bounds,
            offset_ranges: std::iter::once(0..bounds.next_offset()).collect(),
        }
    }

    /// Empties the queue, so that it continues at `next_offset`.
    fn reset_to(&mut self, next_offset: i64) {
        self.bounds.max = Some(PhyAndCqOffset {
            phy: 0,
            cq: next_offset.wrapping_sub(1),
        });
        self.offset_ranges.clear();
    }

    /// Counts the queue offsets in `wanted` that have no entry in the copy.
    pub fn count_missing(&self, wanted: Range<i64>) -> i64 {
        let mut runs = self.offset_ranges.clone();
        runs.push(wanted.end..wanted.end);
        runs.sort_by_key(|run| run.start);
        let (mut lacking, mut at) = (0i64, wanted.start);
        for run in runs {
            let gap = run.start.min(wanted.end).saturating_sub(at);
            lacking = lacking.saturating_add(gap.max(0));
            at = at.max(run.end);
        }
        lacking
    }

    fn add_offset_range(&mut self, offsets: Range<i64>) {
        match self.offset_ranges.last_mut() {
            Some(run) if run.end == offsets.start => run.end = offsets.end,
            _ => self.offset_ranges.push(offsets),
        }
    }
}

/// Sums up by how many entries each queue differs from its copy. Returns `None` if none does.
fn difference_finding(
    id: &str,
    severity: Severity,
    mut counts: Vec<(&QueueKey, i64)>,
) -> Option<Finding> {
    counts.retain(|(_, count)| *count > 0);
    let (first_queue, _) = counts.first()?;
    let total = counts
        .iter()
        .map(|(_, count)| *count)
        .fold(0, i64::saturating_add);
    let facts = facts! {
        units = total,
        queues = counts.len(),
        queue = Fact::queue(first_queue.label()),
    };
    Some(Finding::new(id, severity, None, facts).about(Scope::queue(first_queue.label())))
}

impl StartupContext<'_> {
    /// Loads the bounds of each queue in the RocksDB copy (`CombineConsumeQueueStore#load`).
    pub(crate) fn load_rocksdb_copy(&mut self) -> StartupResult {
        if !self.rule_applies(&rules::COPY_OPENED, self.settings.simulates_double_write()) {
            return Ok(());
        }
        let Some(database) = self.open_rocksdb_copy()? else {
            return Ok(());
        };
        let (max_phy_offset, all_bounds) = read_queue_bounds(&database)?;
        let damage_finding =
            rocksdb_queues::damaged_sst_file_finding(self.store, &database, &all_bounds)?;
        self.observations.findings.extend(damage_finding);
        let facts = facts! { queues = all_bounds.len(), offset = max_phy_offset };
        self.record_decision(&rules::COPY_OPENED, None, facts);
        let queues = all_bounds
            .into_iter()
            .map(|(key, bounds)| (key, CopiedQueue::without_gaps(bounds)));
        self.rocksdb_copy = Some(RocksDbQueueCopy {
            database,
            max_phy_offset,
            queues: queues.collect(),
            extra_files_left: self.settings.double_write.extra_files,
        });
        Ok(())
    }

    /// Opens the database of the RocksDB copy. Damage fails startup since 5.3.4. Earlier releases
    /// continue without the copy, which gives a warning and `None`.
    fn open_rocksdb_copy(&mut self) -> StartupResult<Option<Database>> {
        let is_required = self.is_rule_enabled(&rules::COPY_DAMAGED);
        let mut result = rocksdb_queues::open_database(self.store);
        if is_required {
            result = result.and_then(rocksdb_queues::verify_max_offset_readable);
        }
        let (file, reason) = match result {
            Ok(database) => return Ok(Some(database)),
            Err(DatabaseError::Unread(error)) => return Err(error.into()),
            Err(DatabaseError::Damaged { file, why }) => (file, why),
        };
        let location = Some(rocksdb_queues::database_file_location(self.store, &file));
        let facts = facts! { path = &file, reason = reason.id() };
        if is_required {
            return Err(self.record_startup_failure(&rules::COPY_DAMAGED, location, facts));
        }
        let finding = Finding::new(ids::COPY_GIVEN_UP, Severity::Warning, location, facts);
        self.observations.findings.push(finding);
        Ok(None)
    }

    /// Lowers the dispatch offset after a clean shutdown so that the RocksDB copy of the queues
    /// also gets the messages that it lacks (`getDispatchFromPhyOffset`).
    pub(crate) fn rewind_dispatch_for_rocksdb_copy(&mut self) {
        let end = self.rocksdb_copy.as_ref().map(|copy| copy.max_phy_offset);
        let files = self.observations.queues_max;
        if let Some(end) =
            end.filter(|end| self.rule_applies(&rules::COPY_DISPATCH_FROM, *end < files))
        {
            self.observations.dispatch_from = end;
            let facts = facts! { offset = end, limit = files };
            self.record_decision(&rules::COPY_DISPATCH_FROM, None, facts);
        }
    }

    /// Decides whether the scan steps back before the log file `path` because the RocksDB copy lags
    /// behind the file-based queues (`isMappedFileMatchedRecover`), and records the reason. Returns
    /// true if it does. `offset` is the `physicalOffset` of the file's first message.
    pub(crate) fn rocksdb_copy_needs_earlier_file(
        &mut self,
        path: &StorePath,
        offset: i64,
    ) -> StartupResult<bool> {
        let Some(copy) = &mut self.rocksdb_copy else {
            return Ok(false);
        };
        if offset <= copy.max_phy_offset {
            return Ok(false);
        }
        let location = Some(Location::before(
            path,
            message::PHYSICAL_OFFSET_AT,
            message::LONG_LEN,
        ));
        let facts = facts! { path = path, offset = offset, limit = copy.max_phy_offset };
        // Since 5.5, an empty copy does not move the start of the scan.
        if copy.max_phy_offset <= 0 && self.rules.has(&rules::COPY_EMPTY) {
            self.record_decision(&rules::COPY_EMPTY, location, facts);
            return Ok(false);
        }
        // Each step back uses up one of the extra files that the settings allow.
        let is_search_limited = self.rules.has(&rules::COPY_LEFT_BEHIND);
        if !is_search_limited || copy.extra_files_left > 0 {
            copy.extra_files_left = copy.extra_files_left.saturating_sub(1);
            self.record_decision(&rules::COPY_BEHIND, location, facts);
            return Ok(self.is_rule_enabled(&rules::COPY_BEHIND));
        }
        // The search may go back no further, which fails startup if consumers read from the copy.
        if self.rule_applies(&rules::COPY_TOO_FAR, self.settings.reads_copy()) {
            return Err(self.record_startup_failure(&rules::COPY_TOO_FAR, location, facts));
        }
        self.record_decision(&rules::COPY_LEFT_BEHIND, location, facts);
        Ok(false)
    }

    /// Adds an entry to the RocksDB copy at the message's queue offset and makes it the queue's
    /// last entry, independently of the file-based queue.
    #[inline(never)]
    pub(crate) fn put_in_rocksdb_copy(&mut self, request: &DispatchRequest, topic: &str) {
        if !self.is_rule_enabled(&rules::COPY_PUT) {
            return;
        }
        let Some(copy) = &mut self.rocksdb_copy else {
            return;
        };
        let (phy, cq) = (request.commit_log_offset, request.queue_offset);
        copy.max_phy_offset = phy.wrapping_add(request.msg_size.into()).max(0);
        let (topic, id) = (topic.to_owned(), request.queue_id);
        let queue = copy.queues.entry(QueueKey { topic, id }).or_default();
        queue.bounds.max = Some(PhyAndCqOffset { phy, cq });
        queue.add_offset_range(cq..cq.saturating_add(1));
        self.dispatched.count_rule_application(&rules::COPY_PUT);
    }

    /// Truncates the RocksDB copy of the queues to the end of the log (`truncateDirty`). Entries
    /// added during this startup can be ignored: once the scan has dispatched a message, the copy
    /// ends within the log and is not truncated.
    pub(crate) fn truncate_rocksdb_copy(&mut self, log_end: i64) -> StartupResult {
        let is_enabled = self.is_rule_enabled(&rules::COPY_CUT);
        let is_ahead = |copy: &&mut RocksDbQueueCopy| is_enabled && copy.max_phy_offset > log_end;
        let Some(copy) = self.rocksdb_copy.as_mut().filter(is_ahead) else {
            return Ok(());
        };
        let from = std::mem::replace(&mut copy.max_phy_offset, log_end);
        let log = (self.log.min_offset(), log_end);
        for (key, queue) in &mut copy.queues {
            let unit_at = |number| read_original_queue_entry(&copy.database, key, number);
            if queue.bounds.max.is_some_and(|max| max.phy >= log_end)
                && let TruncationResult::To(last) = queue.bounds.plan_truncation(log, &unit_at)?
            {
                queue.bounds.max = Some(last);
            }
        }
        let facts = facts! { from = from, offset = log_end };
        self.record_decision(&rules::COPY_CUT, None, facts);
        Ok(())
    }

    /// Recreates the database of the RocksDB queue copy because there is no commit log. The broker
    /// keeps the old queue ends in memory.
    pub(crate) fn destroy_rocksdb_copy(&mut self) {
        if self.is_rule_enabled(&rules::COPY_CUT)
            && let Some(copy) = &mut self.rocksdb_copy
        {
            copy.database = Database::default();
            copy.max_phy_offset = 0;
            for queue in copy.queues.values_mut() {
                queue.offset_ranges.clear();
            }
        }
    }

    /// Resets each queue of the RocksDB copy that ends at a different queue offset than its
    /// file-based queue (`verifyAndInitOffsetForAllStore`). A reset queue is empty and continues at
    /// the file-based queue's next offset. Startup then fails if such a queue had entries and
    /// consumers read from the copy.
    pub(crate) fn align_rocksdb_copy_with_files(&mut self) -> StartupResult {
        if !self.is_rule_enabled(&rules::COPY_ANEW) {
            return Ok(());
        }
        let Some(copy) = &mut self.rocksdb_copy else {
            return Ok(());
        };
        let mut resets = Vec::new();
        let mut first_conflict = None;
        for queue in self.queues.iter() {
            let copied = copy.queues.entry(queue.key.clone()).or_default();
            let copy_end = copied.next_offset();
            let files_end = queue.max_offset_in_queue();
            // A negative end counts as an empty queue.
            if copy_end.max(0) == files_end.max(0) {
                continue;
            }
            copied.reset_to(files_end);
            let label = Fact::queue(queue.key.label());
            let facts = facts! { queue = label, found = copy_end, expected = files_end };
            // A queue that is simply absent from the copy is no conflict.
            if copy_end > 0 && first_conflict.is_none() {
                first_conflict = Some(facts.clone());
            }
            resets.push(facts);
        }
        for facts in resets {
            self.record_decision(&rules::COPY_ANEW, None, facts);
        }
        if let Some(facts) = first_conflict
            && self.rule_applies(&rules::COPY_APART, self.settings.reads_copy())
        {
            return Err(self.record_startup_failure(&rules::COPY_APART, None, facts));
        }
        Ok(())
    }

    /// Reports entries that are only in the queue files or only in their RocksDB copy. The
    /// differences affect consumers once they read from the copy.
    pub(crate) fn report_rocksdb_copy_differences(&mut self) {
        let Some(copy) = &self.rocksdb_copy else {
            return;
        };
        let empty_queue = CopiedQueue::default();
        let mut missing_entries = Vec::new();
        let mut extra_entries = Vec::new();
        for queue in self.queues.iter() {
            let copied = copy.queues.get(&queue.key).unwrap_or(&empty_queue);
            let min = queue.min_offset_in_queue();
            let max = queue.max_offset_in_queue();
            missing_entries.push((&queue.key, copied.count_missing(min..max)));
            extra_entries.push((&queue.key, copied.next_offset().saturating_sub(max)));
        }
        let severity = if self.settings.reads_copy() {
            Severity::Warning
        } else {
            Severity::Info
        };
        let findings = &mut self.observations.findings;
        findings.extend(difference_finding(
            ids::COPY_LACKS,
            severity,
            missing_entries,
        ));
        findings.extend(difference_finding(ids::COPY_AHEAD, severity, extra_entries));
    }
}
