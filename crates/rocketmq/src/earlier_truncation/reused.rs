//! Says which queue offsets an earlier truncation may have caused to be assigned twice.

use super::{EarlierLogTruncation, stale_entries};
use crate::format::topics;
use crate::{ids, records};
use std::rc::Rc;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::Finding;

/// The part of the log that was written again after a truncation.
pub(crate) struct ReusedLog {
    pub offset: i64,
    /// The store time of the first new message.
    pub restart_ms: i64,
    /// It is `None` if new messages have overwritten all truncated ones.
    remains: Option<Rc<EarlierLogTruncation>>,
}

impl ReusedLog {
    /// Finds the latest truncation in the last two files, of which one may still be empty. Moving a
    /// group back further would repeat too much for a mere possibility.
    /// The startup's `findings` include those of the broker's log.
    pub fn find(store: &Store, findings: &[Finding]) -> Result<Option<Self>, ReadError> {
        let remains = EarlierLogTruncation::find(store)?;
        let start = match &remains {
            Some(truncation) => Some((truncation.offset, truncation.restart_ms)),
            None => {
                let inferred = stale_entries::infer_truncation(store)?;
                let logged = findings.iter().filter(|it| it.id == ids::TRUNCATED_IN_LOG);
                logged.chain(inferred.first()).filter_map(start_of).max()
            }
        };
        let files = records::commit_log_files(store);
        let horizon = files.iter().rev().nth(1).map_or(0, |(start, _)| *start);
        let start = start.filter(|(offset, _)| *offset >= horizon);
        Ok(start.map(|(offset, restart_ms)| Self {
            offset,
            restart_ms,
            remains,
        }))
    }

    /// Returns the highest queue offset at which a queue's reused offsets may begin, and how many
    /// they may be. Without the truncated messages, neither has a limit.
    pub fn limits(&self, topic: &str, queue_id: i32) -> Option<(i64, u64)> {
        let Some(remains) = &self.remains else {
            return topics::is_producers_topic(topic.as_bytes()).then_some((i64::MAX, u64::MAX));
        };
        let (first, last) = remains.reused_offsets(topic, queue_id)?.into_inner();
        Some((first, last.abs_diff(first).saturating_add(1)))
    }
}

fn start_of(truncation: &Finding) -> Option<(i64, i64)> {
    let number = |name| truncation.facts.get(name)?.as_number();
    number("offset").zip(number("restarted"))
}
