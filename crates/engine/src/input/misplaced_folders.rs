//! Finds folders that have the name of one of the broker's files. Docker creates one when it mounts
//! a file that does not exist.

use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::BrokerModel;
use storescope_model::facts;
use storescope_model::{Finding, Location, Severity, ids};

/// Returns a finding if the store has a folder where the broker expects a file.
pub(super) fn folder_in_place_of_a_file(
    broker: &dyn BrokerModel,
    store: &Store,
) -> Option<Finding> {
    let mut folders = store
        .dirs()
        .filter(|path| is_named_like_a_file(path) && broker.is_read_at_startup(path));
    let path = folders.next()?;
    let facts = facts! { path = path, count = folders.count().saturating_add(1) };
    let place = Some(Location::whole(path, 0));
    Some(Finding::new(
        ids::FOLDER_FOR_FILE,
        Severity::Warning,
        place,
        facts,
    ))
}

fn is_named_like_a_file(path: &StorePath) -> bool {
    const ENDINGS: [&str; 6] = [
        "checkpoint",
        ".properties",
        ".metadata",
        ".json",
        "quorum-state",
        ".kafka_cleanshutdown",
    ];
    let name = path.name();
    let parent = path.parent();
    let stem = name.split('.').next().unwrap_or(name);
    let is_offset_or_time =
        [17, 20].contains(&stem.len()) && stem.bytes().all(|c| c.is_ascii_digit());
    let is_fixed_name =
        ENDINGS.iter().any(|ending| name.ends_with(ending)) && parent.parent().as_str().is_empty();
    // A RocketMQ topic has a folder, and may have any name.
    let is_topic = parent.name().contains("consumequeue");
    !is_topic
        && (is_offset_or_time
            || is_fixed_name
            || ["abort", "lock", ".lock"].contains(&path.as_str()))
}
