//! Queues in files with a copy in RocksDB (`rocksdbCQDoubleWriteEnable`), as a broker has them on its way from the one form to the other.
//!
//! In 5.3 the copy is one more dispatcher: it gets what the files get, is never cut, and no start hangs on it. From 5.4 on
//! (`CombineConsumeQueueStore`) it has to open, has a say in where the scan begins, and is held to the files when the broker starts.
//!
//! Not here: what its new units hold. It is enough to know which there are, as long as consumers read the files.

use super::dispatch_request::DispatchRequest;
use super::rocksdb_ends::{Cut, Ends};
use super::rocksdb_queues::{self, read_ends, stored_unit};
use super::{Run, Starting};
use crate::facts;
use crate::recovery::{Fact, Finding, Place, Severity};
use crate::rocketmq::format::layout::QueueKey;
use crate::rocketmq::format::message;
use crate::rocketmq::format::rocksdb_queue::PhyAndCqOffset;
use crate::rocketmq::rules;
use crate::rocksdb::{Database, Fault};
use crate::store::StorePath;
use std::collections::BTreeMap;
use std::ops::Range;

pub(crate) struct RocksDbCopy {
    database: Database,
    /// Where the message ends that was put last; 0 where none ever was.
    pub max_phy_offset: i64,
    pub queues: BTreeMap<QueueKey, CopiedQueue>,
    /// `extraSearchCommitLogFilesForRecovery`: how many more files the scan goes back for its sake.
    files_back: i32,
}

#[derive(Default)]
pub(crate) struct CopiedQueue {
    ends: Ends,
    /// The numbers of its units, in runs. Those before the last one that it was loaded with are taken to be there.
    units: Vec<Range<i64>>,
}

impl CopiedQueue {
    pub fn next(&self) -> i64 {
        self.ends.next()
    }

    /// How many of these units it has not.
    pub fn lacking(&self, wanted: Range<i64>) -> i64 {
        let mut runs = self.units.clone();
        runs.push(wanted.end..wanted.end);
        runs.sort_unstable_by_key(|run| run.start);
        let (mut lacking, mut at) = (0i64, wanted.start);
        for run in runs {
            let gap = run.start.min(wanted.end).saturating_sub(at);
            lacking = lacking.saturating_add(gap.max(0));
            at = at.max(run.end);
        }
        lacking
    }

    fn add(&mut self, units: Range<i64>) {
        match self.units.last_mut() {
            Some(run) if run.end == units.start => run.end = units.end,
            _ => self.units.push(units),
        }
    }
}

impl Starting<'_> {
    /// `CombineConsumeQueueStore#load`; in 5.3 `enableRocksdbCQWrite`, whose failure is only logged.
    pub(crate) fn load_copy(&mut self) -> Run {
        if !self.holds(&rules::COPY_OPENED, self.options.follows_double_write()) {
            return Ok(());
        }
        let mut opened = rocksdb_queues::open(self.store);
        if self.has(&rules::COPY_DAMAGED) {
            opened = opened.and_then(rocksdb_queues::with_its_end);
        }
        let database = match opened {
            Ok(database) => database,
            Err(Fault::Unread(error)) => return Err(error.into()),
            Err(Fault::Damaged { file, why }) => {
                let place = Some(rocksdb_queues::place_of(self.store, &file));
                let facts = facts! { path = &file, reason = why.word() };
                if self.has(&rules::COPY_DAMAGED) {
                    return Err(self.refuse(&rules::COPY_DAMAGED, place, facts));
                }
                let finding = Finding::new("copy-given-up", Severity::Warning, place, facts);
                self.facts.findings.push(finding);
                return Ok(());
            }
        };
        let (max_phy_offset, ends) = read_ends(&database)?;
        let damaged = rocksdb_queues::damaged_table(self.store, &database, &ends)?;
        self.facts.findings.extend(damaged);
        let facts = facts! { queues = ends.len(), offset = max_phy_offset };
        self.step(&rules::COPY_OPENED, None, facts, Vec::new());
        let queues = ends.into_iter().map(|(key, ends)| {
            let units = std::iter::once(0..ends.next()).collect();
            (key, CopiedQueue { ends, units })
        });
        self.copy = Some(RocksDbCopy {
            database,
            max_phy_offset,
            queues: queues.collect(),
            files_back: self.options.double_write.extra_files,
        });
        Ok(())
    }

    /// `getDispatchFromPhyOffset`: after a clean stop, what either form lacks is dispatched to both.
    pub(crate) fn dispatch_from_copy(&mut self) {
        let end = self.copy.as_ref().map(|copy| copy.max_phy_offset);
        let files = self.facts.queues_max;
        if let Some(end) = end.filter(|end| self.holds(&rules::COPY_DISPATCH_FROM, *end < files)) {
            self.facts.dispatch_from = end;
            let facts = facts! { offset = end, limit = files };
            self.step(&rules::COPY_DISPATCH_FROM, None, facts, Vec::new());
        }
    }

    /// `isMappedFileMatchedRecover`, of a file that would do for the files of units. `offset` is where its first message says that it stands.
    pub(crate) fn goes_back_for_copy(&mut self, path: &StorePath, offset: i64) -> Run<bool> {
        let table = self.rules;
        let is_behind = |copy: &&mut RocksDbCopy| offset > copy.max_phy_offset;
        let Some(copy) = self.copy.as_mut().filter(is_behind) else {
            return Ok(false);
        };
        let place = Some(Place::before(path, message::PHYSICAL_OFFSET_AT, 8));
        let facts = facts! { path = path, offset = offset, limit = copy.max_phy_offset };
        let (rule, goes_back) = if copy.max_phy_offset <= 0 && table.has(&rules::COPY_EMPTY) {
            (&rules::COPY_EMPTY, false)
        } else if copy.files_back > 0 || !table.has(&rules::COPY_LEFT_BEHIND) {
            copy.files_back = copy.files_back.saturating_sub(1);
            (&rules::COPY_BEHIND, table.has(&rules::COPY_BEHIND))
        } else if self.holds(&rules::COPY_TOO_FAR, self.options.reads_copy()) {
            return Err(self.refuse(&rules::COPY_TOO_FAR, place, facts));
        } else {
            (&rules::COPY_LEFT_BEHIND, false)
        };
        self.step(rule, place, facts, Vec::new());
        Ok(goes_back)
    }

    /// A unit goes where its message's queue offset says, and the queue ends there, whatever the files make of it.
    #[inline(never)]
    pub(crate) fn put_in_copy(&mut self, request: &DispatchRequest, topic: &str) {
        let holds = self.has(&rules::COPY_PUT);
        let Some(copy) = self.copy.as_mut().filter(|_| holds) else {
            return;
        };
        let (phy, cq) = (request.commit_log_offset, request.queue_offset);
        copy.max_phy_offset = phy.wrapping_add(request.msg_size.into()).max(0);
        let (topic, id) = (topic.to_owned(), request.queue_id);
        let queue = copy.queues.entry(QueueKey { topic, id }).or_default();
        queue.ends.max = Some(PhyAndCqOffset { phy, cq });
        queue.add(cq..cq.saturating_add(1));
        self.dispatched.count(&rules::COPY_PUT);
    }

    /// `truncateDirty`. A copy that the scan has put anything in does not seem ahead any more: so only stored units are searched.
    pub(crate) fn truncate_copy(&mut self, log_end: i64) -> Run {
        let holds = self.has(&rules::COPY_CUT);
        let is_ahead = |copy: &&mut RocksDbCopy| holds && copy.max_phy_offset > log_end;
        let Some(copy) = self.copy.as_mut().filter(is_ahead) else {
            return Ok(());
        };
        let from = std::mem::replace(&mut copy.max_phy_offset, log_end);
        let log = (self.log.min_offset(), log_end);
        for (key, queue) in &mut copy.queues {
            let unit_at = |number| stored_unit(&copy.database, key, number);
            if queue.ends.max.is_some_and(|max| max.phy >= log_end)
                && let Cut::To(last) = queue.ends.decide_cut(log, &unit_at)?
            {
                queue.ends.max = Some(last);
            }
        }
        let facts = facts! { from = from, offset = log_end };
        self.step(&rules::COPY_CUT, None, facts, Vec::new());
        Ok(())
    }

    /// Without a log the database is made anew; where its queues ended, the broker still has in memory.
    pub(crate) fn destroy_copy(&mut self) {
        let holds = self.has(&rules::COPY_CUT);
        if let Some(copy) = self.copy.as_mut().filter(|_| holds) {
            copy.database = Database::default();
            copy.max_phy_offset = 0;
            for queue in copy.queues.values_mut() {
                queue.units.clear();
            }
        }
    }

    /// `verifyAndInitOffsetForAllStore`: a queue of the copy that ends elsewhere than its files begins anew, empty, where they end.
    pub(crate) fn hold_copy_to_files(&mut self) -> Run {
        let holds = self.has(&rules::COPY_ANEW);
        let Some(copy) = self.copy.as_mut().filter(|_| holds) else {
            return Ok(());
        };
        let mut apart = Vec::new();
        for queue in self.queues.iter() {
            let copied = copy.queues.entry(queue.key.clone()).or_default();
            let (found, expected) = (copied.next(), queue.max_offset_in_queue());
            if found.max(0) != expected.max(0) {
                let cq = expected.wrapping_sub(1);
                copied.ends.max = Some(PhyAndCqOffset { phy: 0, cq });
                copied.units.clear();
                let queue = Fact::queue(queue.key.label());
                let facts = facts! { queue = queue, found = found, expected = expected };
                apart.push((found, facts));
            }
        }
        for (_, facts) in &apart {
            self.step(&rules::COPY_ANEW, None, facts.clone(), Vec::new());
        }
        // One that the copy knew nothing of is no fault.
        match apart.into_iter().find(|(found, _)| *found > 0) {
            Some((_, facts)) if self.holds(&rules::COPY_APART, self.options.reads_copy()) => {
                Err(self.refuse(&rules::COPY_APART, None, facts))
            }
            _ => Ok(()),
        }
    }

    /// What one should know before consumers are let read the copy.
    pub(crate) fn compare_copy(&mut self) {
        let Some(copy) = &self.copy else {
            return;
        };
        let none = CopiedQueue::default();
        let (mut lacking, mut ahead) = (Vec::new(), Vec::new());
        for queue in self.queues.iter() {
            let copied = copy.queues.get(&queue.key).unwrap_or(&none);
            let (min, max) = (queue.min_offset_in_queue(), queue.max_offset_in_queue());
            lacking.push((&queue.key, copied.lacking(min..max)));
            ahead.push((&queue.key, copied.next().saturating_sub(max)));
        }
        let severity = match self.options.reads_copy() {
            true => Severity::Warning,
            false => Severity::Info,
        };
        for (id, mut queues) in [("copy-lacks", lacking), ("copy-ahead", ahead)] {
            queues.retain(|(_, units)| *units > 0);
            let Some((first, _)) = queues.first() else {
                continue;
            };
            let units = queues.iter().map(|(_, units)| *units);
            let facts = facts! {
                units = units.fold(0, i64::saturating_add),
                queues = queues.len(),
                queue = Fact::queue(first.label()),
            };
            let finding = Finding::new(id, severity, None, facts);
            self.facts.findings.push(finding);
        }
    }
}
