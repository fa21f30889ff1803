//! Finds the delivered copy of a timed message where the log is both destroyed and truncated. The
//! timer will not deliver the original again, but the message is lost only once.
//!
//! The timer finds the destroyed copies before the log's end. It cannot find these, because it runs
//! on the repaired files, from which a plan may have removed them.

use super::queues::RecordQueueResolver;
use crate::contents::key_index::KeyIndex;
use std::slice;
use storescope_bytes::store::ReadError;
use storescope_model::Outcome;
use storescope_model::result::losses::Loss;

/// After a long stop, every timed message can be overdue, and each needs a query of the index.
const MAX_QUERIES: u32 = 10_000;

/// The search for such copies.
pub(super) struct TruncatedCopies<'s> {
    index: KeyIndex<'s>,
    log_end: i64,
    queries_left: u32,
}

impl<'s> TruncatedCopies<'s> {
    pub fn new(index: KeyIndex<'s>, outcome: &Outcome, log_end: i64) -> Self {
        let truncates_queues = outcome.counts.queue_entries_cut > 0;
        Self {
            index,
            log_end,
            queries_left: if truncates_queues { MAX_QUERIES } else { 0 },
        }
    }

    /// Returns the log offset of the copy of `original` in `topic`. It must have a queue entry,
    /// because the list of losses may lack it otherwise.
    pub fn find(
        &mut self,
        original: &Loss,
        topic: &str,
        queues: &mut RecordQueueResolver<'_>,
    ) -> Result<Option<i64>, ReadError> {
        let known = original.uniq_key.as_ref().zip(original.physical_offset);
        let Some((key, offset)) = known.filter(|_| self.queries_left > 0) else {
            return Ok(None);
        };
        self.queries_left = self.queries_left.saturating_sub(1);
        let truncated = self.log_end..i64::MAX;
        let copy = (self.index).find_destroyed(topic, key, offset, slice::from_ref(&truncated))?;
        let Some(copy) = copy else {
            return Ok(None);
        };
        for index in 0..queues.len() {
            if let Some(queue) = queues.get(index).filter(|it| it.key.topic == topic)
                && queue.original.number_of(copy)?.is_some()
            {
                return Ok(Some(copy));
            }
        }
        Ok(None)
    }
}
