//! The code that the tables name in `when` and `data`.

use crate::ids;
use storescope_model::Fact;
use storescope_model::server_log::catalog::{Condition, DataChange, LineContext};

pub(super) const CONDITIONS: &[(&str, Condition)] = &[
    ("failure-code", has_failure_code),
    ("last-leader-returns", |line| {
        let leader = line.number("leader");
        leader.is_some() && leader == line.number("last")
    }),
    ("level-too-old", |line| {
        let levels = line.number("level").zip(line.number("from"));
        levels.is_some_and(|(level, lowest)| level < lowest)
    }),
    ("moves-back", |line| moves_back(line) == Some(true)),
    ("moves-forward", |line| moves_back(line) == Some(false)),
    ("no-info-lines", |line| !line.has_info_lines),
    ("no-previous-line", |line| line.previous.is_none()),
    ("no-unreadable-identity", |line| {
        !line.is_after_host_error && !line.seen.contains(ids::K_IDS_UNREADABLE)
    }),
];

/// The amount of data is the number of partitions.
pub(super) const DATA_CHANGES: &[(&str, DataChange)] = &[
    ("set-to-count", |before, facts| {
        let count = facts.get("count").and_then(Fact::as_number);
        count.unwrap_or(before)
    }),
    ("add-one", |before, _| before.saturating_add(1)),
    ("remove-one", |before, _| before.saturating_sub(1).max(0)),
];

fn has_failure_code(line: &LineContext<'_>) -> bool {
    // A signal gives 130 or 143 after a clean shutdown.
    let is_failure = |code| ![0, 130, 143].contains(&code);
    !line.has_exception && line.number("code").is_some_and(is_failure)
}

fn moves_back(line: &LineContext<'_>) -> Option<bool> {
    Some(line.number("offset")? < line.number("from")?)
}
