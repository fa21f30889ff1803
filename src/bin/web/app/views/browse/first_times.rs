//! Reads the time of the first message in commit log files. After a crash, it decides at which file
//! the scan begins.

use crate::app::query;
use crate::app::views::ViewProps;
use std::collections::BTreeMap;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::contents::log_records::{LogWindow, WindowRequest};
use storescope_model::replay::map::{LaneKind, MapFile};
use storescope_model::result::outcome::FileFate;
use yew::prelude::*;

/// A file that begins with damage is searched for its first message, which can take as long as
/// reading all of it. In a larger log, only the files that recovery has looked at get a time.
const MAX_LOG_BYTES: u64 = 256 << 20;

/// Returns the times of those `files` that are part of a commit log, as far as they are known.
#[hook]
pub fn use_first_times(
    props: &ViewProps,
    files: &[FileFate],
) -> Result<BTreeMap<StorePath, i64>, ReadError> {
    let outcome = &props.loaded.outcome;
    let is_log = |file: &&MapFile| {
        outcome.map.lanes[file.lane].kind == LaneKind::Log && !outcome.broker.has_partitions()
    };
    let is_listed = |file: &&MapFile| files.iter().any(|it| it.path == file.path);
    let logs = Vec::from_iter(outcome.map.files.iter().filter(is_log).filter(is_listed));
    let is_small = logs.iter().map(|file| file.size).sum::<u64>() <= MAX_LOG_BYTES;
    let is_readable = is_small && props.loaded.has_file_contents();
    let ticks = Vec::from_iter(logs.iter().filter(|_| is_readable).map(|file| file.start));

    let times = use_state(|| Ok(Vec::new()));
    let (queries, set_times) = (props.queries.clone(), times.setter());
    use_effect_with(ticks, move |ticks| {
        if !ticks.is_empty() {
            let request = WindowRequest {
                ticks: ticks.clone(),
                ..WindowRequest::default()
            };
            let on_reply =
                move |reply: Result<Box<LogWindow>, _>| set_times.set(reply.map(|it| it.times));
            queries.send(query::ReadTimes { request }, on_reply);
        }
    });
    let read = Result::<Vec<(i64, i64)>, ReadError>::clone(&times)?;
    let times = BTreeMap::from_iter(outcome.map.clock.iter().copied().chain(read));
    let timed = |file: &MapFile| Some((file.path.clone(), *times.get(&file.start)?));
    Ok(logs.into_iter().filter_map(timed).collect())
}
