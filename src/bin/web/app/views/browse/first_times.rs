//! Reads the time of the first message in commit log files. After a crash, it decides at which file
//! the scan begins.

use crate::app::query;
use crate::app::views::ViewProps;
use std::collections::BTreeMap;
use storescope::contents::log_records::{LogWindow, WindowRequest};
use storescope::recovery::replay::map::{LaneKind, MapFile};
use storescope::recovery::result::outcome::FileFate;
use storescope::store::{ReadError, StorePath};
use yew::prelude::*;

/// Returns the times of those `files` that are part of a commit log, once a worker has read them.
#[hook]
pub fn use_first_times(
    props: &ViewProps,
    files: &[FileFate],
) -> Result<BTreeMap<StorePath, i64>, ReadError> {
    let outcome = &props.loaded.outcome;
    let is_readable = props.loaded.has_file_contents() && !outcome.broker.has_partitions();
    let is_log = |file: &&MapFile| outcome.map.lanes[file.lane].kind == LaneKind::Log;
    let is_listed = |file: &&MapFile| is_readable && files.iter().any(|it| it.path == file.path);
    let logs = Vec::from_iter(outcome.map.files.iter().filter(is_log).filter(is_listed));
    let ticks = Vec::from_iter(logs.iter().map(|file| file.start));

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
    let times = BTreeMap::from_iter(Result::<Vec<(i64, i64)>, ReadError>::clone(&times)?);
    let timed = |file: &MapFile| Some((file.path.clone(), *times.get(&file.start)?));
    Ok(logs.into_iter().filter_map(timed).collect())
}
