//! Raises the message size limit for Kafka 0.8 to 0.10, whose recovery truncates at a message above
//! it, and for padding that cannot stay below it.

use super::served_partitions;
use crate::analysis::batch_limits::{BROKER_LIMIT_KEY, TOPIC_LIMIT_KEY};
use crate::format::batch::LOG_OVERHEAD;
use crate::format::layout;
use crate::ids;
use crate::options;
use crate::release::{ReleaseBehavior, SegmentReadMode};
use crate::startup::batches::BatchReader;
use crate::startup::{BrokerException, none_if_thrown};
use crate::survey::segments::{InputSegment, input_segments};
use std::collections::BTreeMap;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::Edit;
use storescope_model::result::plan::Repair;

/// Returns a repair that raises the message size limit, so that recovery accepts every valid
/// message. Returns `None` if none is too large.
pub(super) fn raise_message_size_limit(
    store: &Store,
    options: &RecoveryOptions,
    policy: &ReleaseBehavior,
) -> Result<Option<Repair>, ReadError> {
    if !policy.checks_max_message_size {
        return Ok(None);
    }
    // The simulated startup reports invalid settings, which leave no limit to raise.
    let Ok(resolved) = options::resolve_settings(options, store) else {
        return Ok(None);
    };
    let mut needed_limits: BTreeMap<&str, u64> = BTreeMap::new();
    for dir in served_partitions(store, policy) {
        let Some(name) = layout::parse_dir_name(dir.as_str(), &[]) else {
            continue;
        };
        let config = resolved.settings.segment_config(&name.topic, policy);
        let Some(limit) = config.largest_message.map(i64::from) else {
            continue;
        };
        let setting = limit_setting_to_raise(options, &name.topic);
        for segment in input_segments(store, policy.read_mode, &dir)? {
            if let Some(size) = largest_message_above(limit, &segment, policy.read_mode)? {
                let needed = needed_limits.entry(setting).or_default();
                *needed = size.max(*needed);
            }
        }
    }
    let edits: Vec<Edit> = needed_limits
        .into_iter()
        .map(|(setting, size)| Edit::Set {
            setting: setting.to_owned(),
            value: size.to_string(),
        })
        .collect();
    Ok((!edits.is_empty()).then(|| Repair::new(ids::REPAIR_MESSAGE_LIMIT_RAISED, edits)))
}

/// Returns the edits that let a broker store and replicate batches of `size` bytes.
pub(super) fn raise_for_padding(setting: &str, size: u64, policy: &ReleaseBehavior) -> Vec<Edit> {
    const DEFAULT_FETCH_BYTES: u64 = 1 << 20;
    // Up to 0.10.0, a fetch never exceeds its size, and the broker refuses a lower one at startup.
    let needs_larger_fetch = policy.read_mode.is_legacy() && size > DEFAULT_FETCH_BYTES;
    let settings = [setting]
        .into_iter()
        .chain(needs_larger_fetch.then_some("replica.fetch.max.bytes"));
    let set = |setting: &str| Edit::Set {
        setting: setting.to_owned(),
        value: size.to_string(),
    };
    settings.map(set).collect()
}

/// Keeps only the highest value of each limit that the edits of several segments raise.
pub(super) fn merge_raised_limits(mut edits: Vec<Edit>) -> Vec<Edit> {
    let mut highest: BTreeMap<String, String> = BTreeMap::new();
    for edit in edits.extract_if(.., |edit| edit.path().is_none()) {
        if let Edit::Set { setting, value } = edit {
            let known = highest.entry(setting).or_default();
            if (value.len(), &value) > (known.len(), &*known) {
                *known = value;
            }
        }
    }
    edits.extend(
        highest
            .into_iter()
            .map(|(setting, value)| Edit::Set { setting, value }),
    );
    edits
}

/// Returns the topic-level name of the limit if the user has set it under that name, for `topic` or
/// as the default of a topic without overrides. Otherwise returns the broker-level name.
fn limit_setting_to_raise(options: &RecoveryOptions, topic: &str) -> &'static str {
    let settings = options.topics.get(topic).unwrap_or(&options.settings);
    if settings.contains_key(TOPIC_LIMIT_KEY) {
        TOPIC_LIMIT_KEY
    } else {
        BROKER_LIMIT_KEY
    }
}

/// Returns the size of the largest valid message in `segment` that exceeds `limit`.
fn largest_message_above(
    limit: i64,
    segment: &InputSegment,
    read_mode: SegmentReadMode,
) -> Result<Option<u64>, ReadError> {
    let file = &*segment.file;
    let mut batches = BatchReader::new(file, &segment.path, 0, file.size())
        .with_read_mode(read_mode)
        .with_parallel_crc_verification(file, 0..file.size());
    let mut largest = None;
    loop {
        let batch = match batches.next() {
            Ok(Some(batch)) => batch,
            Err(BrokerException::Read(error)) => return Err(error),
            // Recovery does not get past a corrupt length, whatever the limit is.
            Ok(None) | Err(_) => return Ok(largest),
        };
        let is_too_large = long_of(batch.size.saturating_sub(LOG_OVERHEAD)) > limit;
        if is_too_large && none_if_thrown(batches.ensure_valid(&batch))?.is_some() {
            largest = largest.max(Some(batch.size));
        }
    }
}
