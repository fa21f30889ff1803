//! Finds damage that no checksum covers: intact records that contradict their queue entry, their
//! neighbours in the queue, or the key index.

use super::corrupt_ranges::CorruptRanges;
use super::flipped_bit::FlippedBit;
use super::generations::Generations;
use super::key_damage::IndexedKeys;
use super::open_input_queues;
use super::queues::QueueBeforeAndAfterRecovery;
use super::tag_damage::TagDamage;
use crate::format::layout::QueueKey;
use crate::format::message;
use crate::ids;
use crate::open::parts::lacks_queue;
use crate::options::Settings;
use crate::records::{self, Record, RecordDetail, ScanItem};
use std::collections::BTreeSet;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::{Fact, Finding, Location, Scope, Severity, facts};

/// An intact record that disagrees with its queue or with the index.
pub(crate) struct Contradiction {
    pub place: Location,
    /// The commit log offset.
    pub offset: i64,
    /// The queue and the queue offset to which the record belongs.
    pub queue: QueueKey,
    pub queue_offset: i64,
    /// The queue that the record names. Crash recovery creates it if it is not the right one.
    pub named_queue: QueueKey,
    pub damage: Damage,
}

pub(crate) enum Damage {
    /// The record stores a wrong topic, queue id, queue offset or log offset. Rebuilding the queues
    /// would use the wrong value. If one bit differs from the record's queue entry, `flipped_field`
    /// has the name of that field.
    Header {
        flipped_field: Option<&'static str>,
    },
    Tag(TagDamage),
    /// A bit is flipped in the property with this name.
    Key(FlippedBit, &'static str),
}

impl Contradiction {
    /// Returns the name of the damaged field, if an entry proves the damage. The queue offsets
    /// of a store's history can look wrong for other reasons.
    pub fn proven_field(&self) -> Option<&'static str> {
        match &self.damage {
            Damage::Header { flipped_field } => *flipped_field,
            Damage::Tag(TagDamage::InEntry { .. }) => Some("tagsCode"),
            Damage::Tag(_) => Some("TAGS"),
            Damage::Key(_, name) => Some(name),
        }
    }

    fn is_correctable(&self) -> bool {
        !matches!(self.damage, Damage::Tag(TagDamage::Unknown))
    }
}

/// Returns one finding for the proven contradictions that a repair corrects, and one for the rest.
pub(crate) fn findings(contradictions: &[Contradiction]) -> impl Iterator<Item = Finding> {
    let kinds = [(ids::FIELD_DAMAGED, true), (ids::TAG_IN_DOUBT, false)];
    kinds.into_iter().filter_map(|(id, is_correctable)| {
        let mut all = (contradictions.iter())
            .filter(|it| it.proven_field().is_some() && it.is_correctable() == is_correctable);
        let count = all.clone().map(|_| 1).sum::<u64>();
        let first = all.next()?;
        let facts = facts! {
            n = count,
            field = first.proven_field()?,
            queue = Fact::queue(first.queue.label()),
            number = first.queue_offset,
            offset = first.offset,
        };
        let finding = Finding::new(id, Severity::Warning, Some(first.place.clone()), facts);
        // The first message can differ from plan to plan.
        Some(finding.about(Scope::Store).affecting(count))
    })
}

/// Returns the queues that recovery creates only because a record's header is damaged.
pub(crate) fn phantom_queues(store: &Store) -> Result<BTreeSet<QueueKey>, ReadError> {
    let proven = with_queues(store)?
        .into_iter()
        .filter(|it| it.proven_field().is_some());
    let named = proven.map(|it| it.named_queue);
    Ok(named
        .filter(|queue| lacks_queue(store, &queue.label()))
        .collect())
}

/// Returns the contradictions in log order.
pub(crate) fn find(store: &Store, settings: &Settings) -> Result<Vec<Contradiction>, ReadError> {
    compare(store, IndexedKeys::open(store, settings.max_hash_slot_num)?)
}

/// Like [`find`], without the key index.
pub(crate) fn with_queues(store: &Store) -> Result<Vec<Contradiction>, ReadError> {
    compare(store, IndexedKeys::default())
}

fn compare(store: &Store, mut index: IndexedKeys<'_>) -> Result<Vec<Contradiction>, ReadError> {
    let recovered_file_count = 0;
    let mut queues = open_input_queues(store, recovered_file_count)?;
    let log_start = records::log_start(store);
    let mut corrupt = CorruptRanges::default();
    let mut generations = Generations::of(store);
    let mut suspects = Vec::new();
    records::scan_log(store, RecordDetail::Runs, &mut |item| {
        let record = match item {
            ScanItem::Record(record) if record.belongs_in_queue() => record,
            ScanItem::Record(_) => return Ok(()),
            ScanItem::Run { run, skip } => {
                *skip = !queues.may_have_other_tags(run.totals)?
                    && index.try_pass(run.totals, || queues.try_add_run(run.totals, &corrupt))?;
                return Ok(());
            }
            ScanItem::Corrupt(range) => {
                corrupt.add(range);
                return Ok(());
            }
        };
        generations.observe(&mut queues, &record)?;
        let Some((queue, queue_offset)) =
            queues.identify_queue_of_record(&record, &corrupt, log_start)?
        else {
            return Ok(());
        };
        let follows_previous =
            queue
                .runs
                .last()
                .map_or(log_start == 0 && queue_offset == 0, |last| {
                    last.queue_offsets.end == queue_offset
                        && corrupt.bytes_between(last.end_log_offset, record.offset) == 0
                });
        let is_duplicate = !queue.add_message(queue_offset, &record);
        let damage = match damage_of(&record, queue, queue_offset, follows_previous)? {
            None => (index.damage_of(&record)?).map(|(bit, name)| Damage::Key(bit, name)),
            in_queue => in_queue,
        };
        if let Some(damage) = damage.filter(|_| !is_duplicate) {
            suspects.push(Contradiction {
                place: record.place,
                offset: record.offset,
                queue: queue.key.clone(),
                queue_offset,
                named_queue: QueueKey {
                    topic: message::decode_text(record.topic.unwrap_or_default()).into_owned(),
                    id: record.stored.queue_id,
                },
                damage,
            });
        }
        Ok(())
    })?;
    Ok(without_shifted_queues(suspects))
}

/// Compares a record with its place in `queue`. `follows_previous` is true if the log alone shows
/// that it has this queue offset.
fn damage_of(
    record: &Record<'_>,
    queue: &mut QueueBeforeAndAfterRecovery<'_>,
    queue_offset: i64,
    follows_previous: bool,
) -> Result<Option<Damage>, ReadError> {
    let entry = queue.original.entry(queue_offset)?.filter(|entry| {
        (entry.offset, i64::from(entry.size)) == (record.offset, record.size)
            && record.is_intact()
            && !message::is_repair_filler(record.stored.sys_flag)
    });
    let (stored, key) = (record.stored, &queue.key);
    let topic_bits = match record.topic.filter(|topic| topic.len() == key.topic.len()) {
        Some(topic) => topic
            .iter()
            .zip(key.topic.bytes())
            .map(|(a, b)| (a ^ b).count_ones())
            .sum(),
        None if record.has_valid_lengths => u8::BITS,
        None => 0,
    };
    let log_offset_bits =
        entry.map_or(0, |_| (stored.physical_offset ^ record.offset).count_ones());
    let wrong_bits = [
        ("queueId", (stored.queue_id ^ key.id).count_ones()),
        (
            "queueOffset",
            (stored.queue_offset ^ queue_offset).count_ones(),
        ),
        ("topic", topic_bits),
        // A copy of an earlier record stores another log offset, and is no damage of its own.
        ("physicalOffset", u32::from(log_offset_bits == 1)),
    ];
    let mut wrong = wrong_bits.into_iter().filter(|(_, bits)| *bits > 0);
    Ok(match (wrong.next(), entry) {
        (Some((field, bits)), _) => {
            let is_proven = entry.is_some() && (follows_previous || field != "queueOffset");
            let is_one_bit = bits == 1 && wrong.next().is_none();
            let flipped_field = (is_proven && is_one_bit).then_some(field);
            Some(Damage::Header { flipped_field })
        }
        (None, Some(entry)) => {
            TagDamage::find(record, entry, queue_offset, &mut queue.original)?.map(Damage::Tag)
        }
        (None, None) => None,
    })
}

/// Removes the wrong headers that are next to another in their queue. Those records are right, and
/// the queue's entries have shifted.
fn without_shifted_queues(mut suspects: Vec<Contradiction>) -> Vec<Contradiction> {
    let is_of_header = |it: &Contradiction| matches!(it.damage, Damage::Header { .. });
    let of_headers = suspects.iter().filter(|it| is_of_header(it));
    let slots = BTreeSet::from_iter(of_headers.map(|it| (it.queue.clone(), it.queue_offset)));
    suspects.retain(|it| {
        let is_listed =
            |step| slots.contains(&(it.queue.clone(), it.queue_offset.saturating_add(step)));
        !is_of_header(it) || !is_listed(-1) && !is_listed(1)
    });
    suspects
}
