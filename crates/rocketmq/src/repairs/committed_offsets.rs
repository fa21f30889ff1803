//! Lowers the committed offsets that point past the end of their queue. A group would otherwise
//! skip every message that is stored before it reconnects.

use crate::consumer_offsets::tables::parse_committed_offsets;
use crate::format::{fastjson, layout};
use crate::ids;
use crate::release::SupportedRelease;
use crate::startup::metadata::config;
use crate::startup::metadata::config_in_rocksdb::has_metadata_database;
use std::ops::Range;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::edit::Edit;
use storescope_model::result::plan::Repair;
use storescope_model::{Fact, Finding};

/// A committed offset that is past the end of its queue.
struct Excess<'f> {
    group: &'f str,
    topic: &'f str,
    queue_id: i32,
    /// The offset of the first message that the group may not have received.
    resume: i64,
}

impl<'f> Excess<'f> {
    fn of(item: &'f Finding) -> Option<Self> {
        let text = |name| item.facts.get(name).and_then(Fact::as_text);
        let number = |name| item.facts.get(name).and_then(Fact::as_number);
        Some(Self {
            group: text("group")?,
            topic: text("topic")?,
            queue_id: number("queueId")?.try_into().ok()?,
            resume: number("resume").or_else(|| number("end"))?,
        })
    }
}

/// Returns the repair for the `items` that report such offsets. It is `None` if there are none, or
/// if the broker does not take them from `consumerOffset.json` or its backup.
///
/// Only the numbers change, because the file has other tables that differ between versions.
pub(crate) fn lower_committed_offsets(
    store: &Store,
    release: SupportedRelease,
    items: &[Finding],
) -> Result<Option<Repair>, ReadError> {
    let excesses = Vec::from_iter(items.iter().filter_map(Excess::of));
    let has_other_file = store.get(&layout::config_dir().join(layout::LMQ_CONSUMER_OFFSETS));
    if excesses.is_empty() || has_metadata_database(store) || has_other_file.is_some() {
        return Ok(None);
    }
    let file = config::load_one(store, release, layout::CONSUMER_OFFSETS)?;
    let Some(path) = file.taken else {
        return Ok(None);
    };
    let text = config::read_text(store, &path)?.unwrap_or_default();
    let mut expected = parse_committed_offsets(&file.said);
    for excess in &excesses {
        let key = (excess.group.to_owned(), excess.topic.to_owned());
        expected
            .entry(key)
            .or_default()
            .insert(excess.queue_id, excess.resume);
    }
    let is_right = |text: &String| {
        fastjson::parse(text).is_ok_and(|json| parse_committed_offsets(&json) == expected)
    };
    let lowered = excesses.iter().try_fold(text, lower).filter(is_right);
    Ok(lowered.map(|text| {
        let edit = Edit::create(path, text.into_bytes());
        Repair::new(ids::REPAIR_OFFSETS_LOWERED, vec![edit])
    }))
}

fn lower(mut text: String, excess: &Excess<'_>) -> Option<String> {
    text.replace_range(find_offset(&text, excess)?, &excess.resume.to_string());
    Some(text)
}

/// Finds the number in `"offsetTable":{…"TOPIC@GROUP":{…QUEUE:NUMBER…}…}`. The queue id may be
/// quoted.
fn find_offset(text: &str, excess: &Excess<'_>) -> Option<Range<usize>> {
    let after = |from: usize, pattern: &str| {
        let found = text.get(from..)?.find(pattern)?;
        from.checked_add(found)?.checked_add(pattern.len())
    };
    let table = after(0, "\"offsetTable\"")?;
    let key = after(table, &format!("\"{}@{}\"", excess.topic, excess.group))?;
    let mut start = after(key, "{")?;
    let entries = text.get(start..after(start, "}")?.checked_sub(1)?)?;
    for entry in entries.split(',') {
        let (id, number) = entry.split_once(':')?;
        if id.trim().trim_matches('"').parse() == Ok(excess.queue_id) {
            let start = after(start, ":")?;
            return Some(start..start.checked_add(number.trim_end().len())?);
        }
        start = start.checked_add(entry.len())?.checked_add(1)?;
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_number_of_that_group_and_queue_changes() {
        let file = |offset| {
            format!(
                "{{\"groupTopicMap\":{{\"g\":[\"A\"]}},\"offsetTable\":{{\"BA@g\":{{1:9}},\n\
                 \t\"A@g\":{{0:9,\"11\":9,1:{offset}\n\t}}}},\"pullOffsetTable\":{{\"A@g\":{{1:9}}}}}}"
            )
        };
        let excess = |queue_id| Excess {
            group: "g",
            topic: "A",
            queue_id,
            resume: 7,
        };
        assert_eq!(lower(file(120), &excess(1)), Some(file(7)));
        assert_eq!(lower(file(120), &excess(2)), None);
    }
}
