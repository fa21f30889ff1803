//! Reads another node's queues and consumer offsets for a comparison. The input may be its store,
//! the output of `storescope offsets --json`, or the broker's own consumer offset file, which does
//! not describe the queues.

use crate::broker::RecoveryOptions;
use crate::brokers;
use crate::contents::consumer_offsets::ConsumerOffsets;
use crate::contents::node_pair::NodePairComparison;
use crate::contents::rows::Explanation;
use crate::decode::num::usize_of;
use crate::decode::text;
use crate::facts;
use crate::recovery::result::outcome::{EndKind, SCHEMA};
use crate::recovery::{Fact, Progress};
use crate::store::{ReadError, Store};

/// Returns a node's consumer offsets. The text key of an error is `nodes.<id>`.
pub fn read_node_offsets(
    input: Store,
    options: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> Result<ConsumerOffsets, Explanation> {
    if let Some(parsed) = parse_offsets_json(&input).map_err(read_error_reason)? {
        return parsed;
    }
    let name = Fact::path(input.name());
    let failed =
        |why: String| Explanation::new("unread", facts! { path = name.clone(), why = why });
    let opened = brokers::SUPPORTED.open(input, options, progress);
    let opened = opened.map_err(|bad| failed(bad.to_string()))?;
    let options = options.with_config(opened.conf.as_ref());
    let started = brokers::recover(&opened.store, &options, false, progress);
    let started = started.map_err(|bad| failed(bad.to_string()))?;
    let offsets = match started.outcome.end.kind {
        EndKind::Unreadable => Err(Explanation::new("no-store", facts! { path = name })),
        _ => {
            brokers::consumer_offsets(&opened.store, &started, &options).map_err(read_error_reason)
        }
    };
    // A comparison of nodes has no place for findings, so any failed read prevents it.
    match opened.store.failed_reads.by_file().into_iter().next() {
        Some((_, error)) => Err(read_error_reason(error)),
        None => offsets,
    }
}

fn read_error_reason(error: ReadError) -> Explanation {
    Explanation::new(
        "unread",
        facts! { path = Fact::path(error.file.as_str()), why = error.to_string() },
    )
}

/// The size limit for a JSON file of queues and groups.
const MAX_JSON_BYTES: u64 = 1 << 30;

/// Parses the input as a single JSON file of consumer offsets. Returns `None` if it is not JSON,
/// and so may be a store or an archive.
fn parse_offsets_json(
    input: &Store,
) -> Result<Option<Result<ConsumerOffsets, Explanation>>, ReadError> {
    let mut files = input.files();
    let (Some((path, file)), None) = (files.next(), files.next()) else {
        return Ok(None);
    };
    let in_file = |error: ReadError| error.in_file(path.as_str());
    let mut head = vec![0; usize_of(file.size().min(4096))];
    if file.size() == 0 || file.size() > MAX_JSON_BYTES {
        return Ok(None);
    }
    file.read_exact_at(0, &mut head).map_err(in_file)?;
    if !text::decode_text_file(&head).trim_start().starts_with('{') {
        return Ok(None);
    }
    let mut text = vec![0; usize_of(file.size())];
    file.read_exact_at(0, &mut text).map_err(in_file)?;
    let text = text::decode_text_file(&text);
    let read = serde_json::from_str::<ConsumerOffsets>(&text).ok();
    let is_ours = |read: &ConsumerOffsets| read.schema == SCHEMA;
    let brokers_own = || brokers::parse_consumer_offsets(path, text.trim_start());
    let other = || Explanation::new("other-json", facts! { path = path });
    let read = read.filter(is_ours).or_else(brokers_own);
    Ok(Some(read.ok_or_else(other)))
}

/// Compares the queues and consumer offsets of two nodes.
pub fn compare_nodes(
    left: &ConsumerOffsets,
    right: &ConsumerOffsets,
) -> Result<NodePairComparison, Explanation> {
    let family = |of: &ConsumerOffsets| of.broker.as_ref().map(|broker| broker.family.clone());
    if let (Some(ours), Some(theirs)) = (family(left), family(right))
        && ours != theirs
    {
        return Err(Explanation::new(
            "other-broker",
            facts! { left = Fact::word(ours), right = Fact::word(theirs) },
        ));
    }
    // If a store does not start, the end offsets of its queues are unknown.
    let is_known = |of: &ConsumerOffsets| of.knows_queues() || !of.groups.is_empty();
    match (is_known(left), is_known(right)) {
        (true, true) => Ok(NodePairComparison::of(left, right)),
        (ours, _) => Err(Explanation::new(
            if ours {
                "right-unknown"
            } else {
                "left-unknown"
            },
            facts! {},
        )),
    }
}

#[doc(hidden)]
pub use crate::what_if::compat::nodes::*;
