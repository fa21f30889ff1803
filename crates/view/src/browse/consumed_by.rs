//! Says which groups have consumed a message, as far as their committed offsets show.

use storescope_language::{Language, Sentence, keys};
use storescope_model::contents::consumer_offsets::{ConsumerOffsets, GroupProgress};
use storescope_model::contents::rows::{MessageRow, RowContent};
use storescope_model::facts;

/// Names the groups that have passed the message in `row`, and those that have not reached it.
/// Returns `None` for a row that is not a message, and if the groups' offsets are unknown.
pub fn describe(
    row: &MessageRow,
    offsets: &ConsumerOffsets,
    language: Language,
) -> Option<Sentence> {
    let (topic, queue, offset) = match &row.what {
        RowContent::Message(message) => (&message.topic, message.queue, message.queue_offset),
        RowContent::Record(record) => (&record.topic, record.partition?, record.offset),
        RowContent::End(_) => return None,
    };
    let groups = (offsets.groups.iter()).filter(|it| it.topic == *topic && it.queue_id == queue);
    let is_unknown = |it: &GroupProgress| it.consumer_offset.is_none() && it.next.is_blocked();
    let lacks_offsets = !offsets.knows_queues() || groups.clone().any(is_unknown);
    let committed = groups.filter_map(|it| Some((it.group.as_str(), it.consumer_offset?)));
    let (passed, waiting): (Vec<_>, Vec<_>) = committed.partition(|(_, next)| *next > offset);
    if passed.is_empty() && waiting.is_empty() {
        return (!lacks_offsets).then(|| language.sentence(keys::MESSAGE_NO_GROUP, &facts! {}));
    }
    let lists = [
        (keys::MESSAGE_CONSUMED_BY, passed),
        (keys::MESSAGE_NOT_CONSUMED_BY, waiting),
    ];
    let sentences = lists.into_iter().filter(|(_, groups)| !groups.is_empty());
    let sentences = sentences.map(|(key, groups)| {
        let names = Vec::from_iter(groups.into_iter().map(|(name, _)| name));
        language.sentence(key, &facts! { groups = names.join(", ") })
    });
    sentences.reduce(Sentence::then)
}
