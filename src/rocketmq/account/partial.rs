//! Only the last files of the log or of a queue are here: which of the older ones the start would have read. All have one size, so their
//! names are known.
//!
//! Not here: whole parts that did not come along ([`crate::rocketmq::open::parts`]), and holes between files.

use crate::decode::num::long_len;
use crate::facts;
use crate::recovery::map::LaneKind;
use crate::recovery::partial::Absence;
use crate::recovery::{Fact, Finding, Place, Severity};
use crate::rocketmq::format::layout;
use crate::rocketmq::release::{NormalStart, ReputStart};
use crate::rocketmq::start::consume_queues::first_offset;
use crate::rocketmq::start::recover::Path;
use crate::rocketmq::start::{LOG_LANE, Starting};
use crate::store::StorePath;

pub(crate) fn findings(broker: &Starting<'_>) -> Vec<Finding> {
    let Some(log) = Log::of(broker) else {
        return Vec::new();
    };
    let mut told = log.older_files();
    told.extend(log.older_queue_files());
    told
}

/// The log as it was dropped.
struct Log<'b, 's> {
    broker: &'b Starting<'s>,
    dir: StorePath,
    /// Where its first file begins.
    start: i64,
    files: i64,
    file_size: i64,
}

impl<'b, 's> Log<'b, 's> {
    /// None where the start ended before it came to the log: older files would not have helped it.
    fn of(broker: &'b Starting<'s>) -> Option<Self> {
        if broker.scan.files.is_empty() && !broker.scan.no_log {
            return None;
        }
        let files = broker.map.before.files.iter();
        let files = files.filter(|file| file.lane == LOG_LANE);
        Some(Self {
            broker,
            dir: layout::log_dir(broker.store),
            start: files.clone().map(|file| file.start).min()?,
            files: long_len(files.filter(|file| file.size > 0).count()),
            file_size: broker.log.file_size.into(),
        })
    }

    fn older_files(&self) -> Vec<Finding> {
        let all = self.files_back_to(0);
        if all == 0 {
            return Vec::new();
        }
        let read = [self.scanned(), ("partial-dispatched", self.dispatched())];
        let read = read.into_iter().filter(|(_, files)| *files > 0);
        let mut told: Vec<_> = read
            .map(|(id, files)| self.name(id, files.min(all)))
            .collect();
        if told.is_empty() {
            return vec![self.name("partial-unread", all)];
        }
        let mut limit = self.absence().limit(&self.dir);
        // A folder that has it counts as whole, and a broker may stop between cleaning up its log and its queues.
        if self.broker.store.get(&layout::lock_file()).is_some() {
            limit.severity = Severity::Info;
        }
        told.insert(0, limit);
        told
    }

    /// How many files further back the scan would begin; where it searches for its first file, how many at most.
    fn scanned(&self) -> (&'static str, i64) {
        let Starting { scan, options, .. } = self.broker;
        let normal_start = options.release.policy().normal_start;
        let to_queues = self.files_back_to(self.broker.facts.queues_max);
        let known = |files| ("partial-scanned", files);
        let at_most = |files| ("partial-searched", files);
        // After a clean stop the first file is taken without a look, which it would get with older ones there.
        let first_would_match = scan.path == Some(Path::Normal)
            && to_queues == 0
            && scan.files.first().is_some_and(|file| file.messages > 0)
            && !options.message_index_safe
            && !options.writes_twice();
        match (scan.path, normal_start) {
            _ if scan.start > 0 || scan.start_matched => known(0),
            // Also where its scan would begin here: older entries can still keep it from starting.
            _ if self.broker.dledger.is_some() => at_most(i64::MAX),
            (Some(Path::Normal), NormalStart::ThirdLastFile) => {
                known(3i64.saturating_sub(self.files))
            }
            (Some(Path::Normal), NormalStart::FileAtQueues) => known(to_queues),
            (_, NormalStart::ThirdLastFile | NormalStart::FileAtQueues) => at_most(i64::MAX),
            _ if first_would_match => known(0),
            _ => at_most(i64::from(options.most_files_back()).saturating_sub(self.files)),
        }
    }

    /// How many files further back dispatch would go on, once the log is loaded.
    fn dispatched(&self) -> i64 {
        let Starting { facts, options, .. } = self.broker;
        let from = match options.release.policy().reput_start {
            _ if facts.reput_from_at_start != Some(self.start) => None,
            ReputStart::FurthestQueue => Some(facts.queues_max),
            _ if options.waits_for_role() => {
                let checkpoint = facts.checkpoint_before.as_ref();
                Some(checkpoint.map_or(0, |(_, read)| read.confirm_phy_offset))
            }
            _ => None,
        };
        from.map_or(0, |from| self.files_back_to(from))
    }

    /// From the file that holds an offset up to the first one that is here.
    fn files_back_to(&self, offset: i64) -> i64 {
        let number = |offset: i64| offset.max(0).checked_div(self.file_size).unwrap_or(0);
        number(self.start).saturating_sub(number(offset)).max(0)
    }

    /// A finding about so many files in front of the first one.
    fn name(&self, id: &str, files: i64) -> Finding {
        let start = |back: i64| {
            self.start
                .saturating_sub(back.saturating_mul(self.file_size))
        };
        let (oldest, newest) = (layout::file_name(start(files)), layout::file_name(start(1)));
        let path = self.dir.join(&newest);
        let names = match files {
            1 => newest,
            2 => format!("{oldest}, {newest}"),
            _ => format!("{oldest} … {newest}"),
        };
        let facts = facts! {
            path = &path,
            dir = &self.dir,
            names = Fact::word(names),
            files = files,
            from = start(files),
            to = self.start,
        };
        Finding::new(id, Severity::Info, Some(Place::missing(&path)), facts)
    }

    /// With the log's files clean-up deletes each file of a queue or of the index that leads only into them, but the last. So no second
    /// one begins before the log does.
    fn absence(&self) -> Absence {
        let map = &self.broker.map.before;
        let index = map.lanes.iter().filter(|lane| lane.kind == LaneKind::Index);
        let index = index.skip(1).map(|lane| lane.log_start);
        let lanes = map.files.chunk_by(|one, next| one.lane == next.lane);
        let queues = lanes.filter_map(|files| files.get(1).filter(|file| file.lane != LOG_LANE));
        let queues = queues.map(|file| first_offset(self.broker.store, &file.path));
        match index
            .chain(queues)
            .any(|begins| (1..self.start).contains(&begins))
        {
            true => Absence::NotCleanedUp,
            false => Absence::Unexplained,
        }
    }

    /// Of each queue whose first unit does not lead back to where the log begins, the file in front of it.
    fn older_queue_files(&self) -> impl Iterator<Item = Finding> {
        let map = &self.broker.map.before;
        let size = i64::from(self.broker.options.mapped_file_size_consume_queue);
        let lanes = map.files.chunk_by(|one, next| one.lane == next.lane);
        lanes.filter_map(move |files| {
            let first = files.first().filter(|file| file.start >= size)?;
            let lane = map.lanes.get(first.lane)?;
            if lane.kind != LaneKind::Queue || (0..=self.start).contains(&lane.log_start) {
                return None;
            }
            let name = layout::file_name(first.start.saturating_sub(size));
            let path = first.path.parent().join(&name);
            let place = Some(Place::missing(&path));
            Some(Finding::new(
                "partial-queue",
                Severity::Info,
                place,
                facts! { path = &path },
            ))
        })
    }
}
