//! An incident folder has everything that people ask for after one stop of a broker.
//!
//! | module | job |
//! |---|---|
//! | `record` | What `incident.json` has: the repairs, and an account for each topic |
//! | `after` | The result after the repair |
//! | `resend` | What has become of each line of `resend.jsonl` |
//! | `remaining` | The steps that are left once the folder exists |

mod after;
mod record;
mod remaining;
mod resend;

pub use after::{RepairedResult, decode_result, encode_result};
pub use record::{GroupEffect, IncidentRecord, Period, RecordedStart, TopicAccount};
pub use remaining::remaining_steps;
pub use resend::{Journal, ResendCounts, RetryMark, line_digest};

use storescope_bytes::store::{Store, StorePath};

/// The name of a new folder begins with this, and ends with the time.
pub const FOLDER_PREFIX: &str = "storescope-incident-";
pub const RECORD: &str = "incident.json";
/// A capsule of the store as it was, and the names behind its aliases.
pub const CAPSULE: &str = "before.zip";
pub const NAMES: &str = "before.names.json";
/// The result after the first repair.
pub const REPAIRED: &str = "after.msgpack";
pub const RESEND: &str = "resend.jsonl";
/// The resend program appends the digest of each line that it has sent.
pub const JOURNAL: &str = "resend.jsonl.journal";
/// The digests of the lines whose messages a later repair has saved.
pub const SAVED: &str = "resend.jsonl.saved";
/// What becomes [`SAVED`] once the last repair is verified.
pub const TO_BE_SAVED: &str = "resend.jsonl.planned";
pub const LOST: &str = "lost.csv";
pub const REPORT: &str = "report.html";

/// Returns the file name and the source of the resend program for a broker with or without
/// partitions.
pub fn resend_program(has_partitions: bool) -> (&'static str, &'static str) {
    const KAFKA: &str = include_str!("../../../../examples/resend/ResendKafka.java");
    const ROCKETMQ: &str = include_str!("../../../../examples/resend/ResendRocketMq.java");
    (
        program_name(has_partitions),
        if has_partitions { KAFKA } else { ROCKETMQ },
    )
}

fn program_name(has_partitions: bool) -> &'static str {
    if has_partitions {
        "ResendKafka.java"
    } else {
        "ResendRocketMq.java"
    }
}

/// Reduces each incident folder in `input` to its capsule. The log data in an undo file would
/// otherwise pass for a store.
pub fn without_other_files(mut input: Store) -> Store {
    let records = input.files().filter(|(path, _)| path.name() == RECORD);
    let folders: Vec<StorePath> = records.map(|(path, _)| path.parent()).collect();
    for folder in folders {
        if input.get(&folder.join(CAPSULE)).is_none() {
            continue;
        }
        let paths = input.files().map(|(path, _)| path.clone());
        let is_other =
            |path: &StorePath| path.parent() == folder && ![CAPSULE, NAMES].contains(&path.name());
        let others: Vec<StorePath> = paths.filter(is_other).collect();
        others.iter().for_each(|path| input.remove(path));
    }
    input
}
