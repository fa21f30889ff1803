//! Lowers the committed offsets that point past the end of their queue. A group would otherwise
//! skip every message that is stored before it reconnects.

use crate::format::{fastjson, layout};
use crate::ids;
use crate::release::SupportedRelease;
use crate::startup::metadata::config;
use crate::startup::metadata::config_in_rocksdb::has_metadata_database;
use crate::startup::metadata::offset_table::parse_committed_offsets;
use std::collections::HashMap;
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
    let lowered = lower(&text, &excesses).filter(is_right);
    Ok(lowered.map(|text| {
        let edit = Edit::create(path, text.into_bytes());
        Repair::new(ids::REPAIR_OFFSETS_LOWERED, vec![edit])
    }))
}

/// Replaces the numbers in `"offsetTable":{…"TOPIC@GROUP":{…QUEUE:NUMBER…}…}`, in one pass. A
/// queue id may be quoted. Returns `None` if the table lacks one of the `excesses`.
fn lower(text: &str, excesses: &[Excess<'_>]) -> Option<String> {
    let key = |it: &Excess<'_>| (format!("{}@{}", it.topic, it.group), it.queue_id);
    let mut pending = HashMap::<_, _>::from_iter(excesses.iter().map(|it| (key(it), it.resume)));
    let (before, table) = text.split_at_checked(text.find("\"offsetTable\"")?)?;
    let mut lowered = before.to_owned();
    for row in table.split_inclusive('}') {
        let (name, entries) =
            row.split_at_checked(row.rfind('{').map_or(row.len(), |at| at.saturating_add(1)))?;
        lowered.push_str(name);
        let name = name.rsplit('"').nth(1).unwrap_or_default();
        for entry in entries.split_inclusive(',') {
            let replaced = entry.split_once(':').and_then(|(id, number)| {
                let queue_id = id.trim().trim_matches('"').parse().ok()?;
                let resume = pending.remove(&(name.to_owned(), queue_id))?;
                let rest = number
                    .trim_start()
                    .trim_start_matches(|it: char| it.is_ascii_digit());
                Some(format!("{id}:{resume}{rest}"))
            });
            lowered.push_str(replaced.as_deref().unwrap_or(entry));
        }
    }
    pending.is_empty().then_some(lowered)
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
        assert_eq!(lower(&file(120), &[excess(1)]), Some(file(7)));
        assert_eq!(lower(&file(120), &[excess(2)]), None);
    }
}
