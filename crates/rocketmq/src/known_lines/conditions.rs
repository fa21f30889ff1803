//! The code that the tables name in `when` and `data`.

use crate::rules;
use storescope_model::Fact;
use storescope_model::server_log::catalog::{Condition, DataChange, LineContext};

/// `diskSpaceCleanForciblyRatio`. Above it the broker deletes files that have not expired, and a
/// broker that has refused writes keeps refusing them.
const FORCED_DELETION_PERCENT: i64 = 85;

pub(super) const CONDITIONS: &[(&str, Condition)] = &[
    ("above-forced-deletion", |line| {
        line.number("percent") >= Some(FORCED_DELETION_PERCENT)
    }),
    ("before-first-file", is_before_first_file),
    ("config-directory", |line| {
        let path = line.facts.get("value").and_then(Fact::as_text);
        path.is_some_and(|path| path.ends_with("/config"))
    }),
    ("has-bytes", |line| line.number("bytes") > Some(0)),
    ("has-percent", |line| line.number("percent") >= Some(0)),
    ("new-store", is_new_store),
    ("other-file-of-broker", names_other_file_of_broker),
    ("outside-files", is_outside_files),
    ("queues-within-log", |line| {
        let end = line.number("ahead");
        end.is_some() && end <= line.number("offset")
    }),
    ("zero-magic", |line| line.number("magic") == Some(0)),
];

/// The amount of data is the end offset of the commit log.
pub(super) const DATA_CHANGES: &[(&str, DataChange)] = &[
    ("clear", |_, _| 0),
    ("raise-to-offset", |before, facts| {
        let end = facts.get("offset").and_then(Fact::as_number);
        before.max(end.unwrap_or_default())
    }),
];

fn is_before_first_file(line: &LineContext<'_>) -> bool {
    let offsets = line.number("offset").zip(line.number("first"));
    offsets.is_some_and(|(offset, first)| offset < first)
}

fn is_outside_files(line: &LineContext<'_>) -> bool {
    let offsets = line.number("offset").zip(line.number("last"));
    is_before_first_file(line) || offsets.is_some_and(|(offset, last)| offset > last)
}

/// A store is new if its startup has begun but has loaded no queue.
fn is_new_store(line: &LineContext<'_>) -> bool {
    let has_begun = [&rules::ABORT_ABSENT, &rules::ABORT_PRESENT]
        .iter()
        .any(|rule| line.seen.contains(rule.id));
    has_begun && !line.seen.contains(rules::QUEUE_FILES.id)
}

/// Returns true if the line's path is one that the broker keeps beside its log, and is in no
/// directory into which it could have strayed.
fn names_other_file_of_broker(line: &LineContext<'_>) -> bool {
    const NAMES: [&str; 13] = [
        "abort",
        "abort.bak",
        "broker.conf",
        "checkpoint",
        "commitlog",
        "compaction",
        "config",
        "consumequeue",
        "index",
        "lock",
        "store",
        "timerlog",
        "timerwheel",
    ];
    let path = line.facts.get("path").and_then(Fact::as_text);
    let mut parts = path.unwrap_or_default().rsplit(['/', '\\']);
    let (name, folder) = (parts.next().unwrap_or_default(), parts.next());
    match folder {
        Some("config" | "index") => true,
        Some("commitlog" | "timerlog") => false,
        _ => NAMES.contains(&name) && folder.is_none_or(|it| it.parse::<u32>().is_err()),
    }
}
