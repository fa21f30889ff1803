//! Reads another node's queues and consumer offsets for a comparison. The input may be its store,
//! the output of `storescope offsets --json`, or the broker's own consumer offset file, which does
//! not describe the queues.

use crate::input;
use crate::operations;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::contents::node_pair::NodePairComparison;
use storescope_model::contents::rows::Explanation;

use storescope_bytes::decode::text;
use storescope_bytes::store::{ReadError, Store, StorePath, read_range};
use storescope_model::facts;
use storescope_model::result::outcome::{EndKind, SCHEMA};
use storescope_model::{Fact, Progress};

/// Returns a node's consumer offsets, from a JSON file or by simulating the startup on its store.
/// The text key of an error is `nodes.<id>`.
pub(crate) fn read_node_offsets(
    input: Store,
    options: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> Result<ConsumerOffsets, Explanation> {
    if let Some((path, json)) = read_single_json_file(&input).map_err(read_error_reason)? {
        return parse_offsets_json(path, &json);
    }
    let input_name = Fact::path(input.name());
    let unreadable = |reason: String| {
        Explanation::new("unread", facts! { path = input_name.clone(), why = reason })
    };
    let opened = input::SUPPORTED
        .open(input, options, progress)
        .map_err(|error| unreadable(error.to_string()))?;
    let options = options.with_config(opened.conf.as_ref());
    let with_state = false;
    let recovery = operations::recover(&opened.store, &options, with_state, progress)
        .map_err(|error| unreadable(error.to_string()))?;
    let offsets = if recovery.outcome.end.kind == EndKind::Unreadable {
        Err(Explanation::new("no-store", facts! { path = input_name }))
    } else {
        operations::consumer_offsets(&opened.store, &recovery, &options).map_err(read_error_reason)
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

/// The number of bytes that are read to decide whether a file is JSON.
const JSON_PROBE_BYTES: u64 = 4096;

/// Returns the path and text of the input's only file, if it looks like a JSON object. Any other
/// input may be a store or an archive.
fn read_single_json_file(input: &Store) -> Result<Option<(&StorePath, String)>, ReadError> {
    let mut files = input.files();
    let (Some((path, file)), None) = (files.next(), files.next()) else {
        return Ok(None);
    };
    let size = file.size();
    if size == 0 || size > MAX_JSON_BYTES {
        return Ok(None);
    }
    let read_prefix =
        |len| read_range(file.as_ref(), 0..len).map_err(|error| error.in_file(path.as_str()));
    let head = read_prefix(size.min(JSON_PROBE_BYTES))?;
    if !text::decode_text_file(&head).trim_start().starts_with('{') {
        return Ok(None);
    }
    let bytes = read_prefix(size)?;
    Ok(Some((path, text::decode_text_file(&bytes))))
}

/// Parses the output of `storescope offsets --json`, or else a broker's own consumer offset file.
fn parse_offsets_json(path: &StorePath, json: &str) -> Result<ConsumerOffsets, Explanation> {
    if let Ok(offsets) = serde_json::from_str::<ConsumerOffsets>(json)
        && offsets.schema == SCHEMA
    {
        return Ok(offsets);
    }
    operations::parse_consumer_offsets(path, json.trim_start())
        .ok_or_else(|| Explanation::new("other-json", facts! { path = path }))
}

/// Compares the queues and consumer offsets of two nodes. It is an error if they are different
/// kinds of broker, or if nothing is known about one of them.
pub(crate) fn compare_nodes(
    left: &ConsumerOffsets,
    right: &ConsumerOffsets,
) -> Result<NodePairComparison, Explanation> {
    if let (Some(left_broker), Some(right_broker)) = (&left.broker, &right.broker)
        && left_broker.family != right_broker.family
    {
        let families = facts! {
            left = Fact::word(left_broker.family.clone()),
            right = Fact::word(right_broker.family.clone()),
        };
        return Err(Explanation::new("other-broker", families));
    }
    // If a store does not start, the end offsets of its queues are unknown.
    let is_known = |node: &ConsumerOffsets| node.knows_queues() || !node.groups.is_empty();
    if !is_known(left) {
        return Err(Explanation::new("left-unknown", facts! {}));
    }
    if !is_known(right) {
        return Err(Explanation::new("right-unknown", facts! {}));
    }
    Ok(NodePairComparison::of(left, right))
}
