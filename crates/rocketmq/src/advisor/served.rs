//! Compares what two RocketMQ startups serve.

use crate::analysis::losses;
use crate::contents::running::BrokerStateAfterStartup;
use crate::records;
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::store::same_bytes::have_same_prefix;
use storescope_bytes::store::{ReadAt, ReadError, StorePath};
use storescope_model::broker::RecoveryResult;

/// Everything about a startup that decides which messages are lost.
struct ServedState<'r> {
    /// The log and queue files, each with its write position.
    files: Vec<(StorePath, Rc<dyn ReadAt>, u64)>,
    undelivered: &'r BTreeSet<i64>,
    timer_follows_queue: bool,
}

impl<'r> ServedState<'r> {
    /// Returns `None` if the broker does not start, or if any queue is in RocksDB.
    fn of(started: &'r RecoveryResult) -> Option<Self> {
        let memory = started.memory.downcast_ref::<BrokerStateAfterStartup>()?;
        let after = &started.stages.last()?.after;
        let uses_rocksdb = memory.in_rocksdb || !memory.rocksdb_queues_as_files(after).is_empty();
        if uses_rocksdb || !started.outcome.end.is_loaded() {
            return None;
        }
        let ready = after.to_store();
        let written = losses::write_position_by_file(&started.outcome);
        let log = records::commit_log_files(&ready).into_iter();
        let queues = losses::queue_files(&ready).into_iter();
        let paths = log
            .map(|(_, path)| path)
            .chain(queues.map(|(path, ..)| path));
        let with_content = |path: StorePath| {
            let data = ready.get(&path)?.clone();
            let len = *written.get(&path)?;
            (len > 0).then_some((path, data, len))
        };
        Some(Self {
            files: paths.filter_map(with_content).collect(),
            undelivered: &memory.undelivered,
            timer_follows_queue: memory.timer_follows_queue,
        })
    }
}

/// Returns true if both startups end with the same log and queues, and their timers miss the same
/// messages.
pub(super) fn serve_the_same_messages(
    one: &RecoveryResult,
    other: &RecoveryResult,
) -> Result<bool, ReadError> {
    let (Some(one), Some(other)) = (ServedState::of(one), ServedState::of(other)) else {
        return Ok(false);
    };
    if one.undelivered != other.undelivered
        || one.timer_follows_queue != other.timer_follows_queue
        || one.files.len() != other.files.len()
    {
        return Ok(false);
    }
    for ((path, data, len), (other_path, other_data, other_len)) in
        one.files.iter().zip(&other.files)
    {
        let in_file = |error: ReadError| error.in_file(path.as_str());
        if path != other_path
            || len != other_len
            || !have_same_prefix(data, other_data, *len).map_err(in_file)?
        {
            return Ok(false);
        }
    }
    Ok(true)
}
