//! Finds the delivered copy of a timed message where the commit log is destroyed.

use super::messages::TimerProperties;
use crate::contents::key_index::KeyIndex;
use crate::contents::running::RunningBroker;
use std::ops::Range;
use storescope_bytes::store::ReadError;

impl KeyIndex<'_> {
    /// Like [`Self::find_destroyed`], for a timed message. The copy must have a queue entry,
    /// because the list of losses may lack it otherwise.
    pub(super) fn find_destroyed_copy(
        self,
        original: &TimerProperties,
        after: i64,
        destroyed: &[Range<i64>],
        running: &RunningBroker<'_>,
    ) -> Result<Option<i64>, ReadError> {
        let topic = &original.topic;
        let Some(key) = &original.uniq_key else {
            return Ok(None);
        };
        let Some(copy) = self.find_destroyed(topic, key, after, destroyed)? else {
            return Ok(None);
        };
        for queue in running.queues().filter(|queue| queue.topic == *topic) {
            let target = |at| {
                running
                    .unit(topic, queue.id, at)
                    .map(|entry| Some(entry?.offset))
            };
            let ends = running.offset_range(topic, queue.id);
            let first = running.first_offset_where((ends.min_offset, ends.max_offset), |at| {
                Ok(target(at)? >= Some(copy))
            })?;
            if target(first)? == Some(copy) {
                return Ok(Some(copy));
            }
        }
        Ok(None)
    }
}
