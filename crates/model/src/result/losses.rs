//! Lost messages: those that consumers will not receive as they were stored. Every reported loss
//! count is a sum over [`Loss`] rows.
//!
//! Each broker finds them by comparing the input files with the result of its recovery.

use crate::replay::trace::Location;
use serde::{Deserialize, Serialize};
use std::ops::Range;
use storescope_bytes::decode::fields::is_zero;
use storescope_bytes::decode::num::{pos_of, usize_of};
use storescope_bytes::store::StorePath;

/// A message, or a run of consecutive messages, that consumers will no longer receive as stored.
/// Unknown fields are `None`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Loss {
    /// The topic under which the message was stored.
    pub topic: String,
    #[serde(flatten)]
    pub slot: Slot,
    pub fate: LossFate,
    pub evidence: LossEvidence,
    /// The message is intact in the input files, so it can be saved.
    pub readable: bool,
    /// Consumers receive the message with a damaged body and without an error.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub altered: bool,
    /// True if the lost record is the broker's own bookkeeping. This duplicates `kind`, and is kept
    /// for programs that read it from the JSON.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub internal: bool,
    /// What the lost record means to applications. It is `None` only in analyses that an older
    /// storescope version saved.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<LossKind>,
    /// Whether every group with a committed offset on this queue has already consumed the message.
    /// `None` if no group is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub consumed: Option<bool>,
    /// This node loses the message, and fetches it again from another replica after startup.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub refetched: bool,
    /// The offset of the message in the log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub physical_offset: Option<i64>,
    /// The offset in a commit log at which the damage begins that has left no record of the
    /// message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub damage_start: Option<i64>,
    /// The size of its record in bytes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub size: Option<u64>,
    /// The store time in Unix milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub store_timestamp: Option<i64>,
    /// The keys of a message, or the key of a record. A binary key is `0x` and its hex digits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keys: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tag: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub uniq_key: Option<String>,
    /// The location in the input files of the message, or of the consume queue entry that refers to
    /// it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<Location>,
    /// The number of following messages in the queue that are lost in the same way. A missing file
    /// may have held millions.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub more: u64,
}

impl Loss {
    /// Creates the row for a message of which only the topic and position are known.
    pub fn bare(topic: String, slot: Slot) -> Self {
        Self {
            topic,
            slot,
            fate: LossFate::Gone,
            evidence: LossEvidence::Gap,
            readable: false,
            altered: false,
            internal: false,
            kind: None,
            consumed: None,
            refetched: false,
            physical_offset: None,
            damage_start: None,
            size: None,
            store_timestamp: None,
            keys: None,
            tag: None,
            uniq_key: None,
            place: None,
            more: 0,
        }
    }

    /// Sets `kind`, and `internal` to match.
    pub fn with_kind(self, kind: LossKind) -> Self {
        Self {
            kind: Some(kind),
            internal: kind == LossKind::Internal,
            ..self
        }
    }

    /// Returns true if an application sent this message and expects it to be delivered.
    pub fn is_user_message(&self) -> bool {
        self.kind
            .map_or(!self.internal, |kind| kind == LossKind::User)
    }

    /// Returns true for a user message that counts as lost, so not for one that retention deleted.
    pub fn is_lost_user_message(&self) -> bool {
        self.is_user_message() && self.fate.is_loss()
    }

    /// Sets `consumed` from `committed`, the lowest committed offset on the queue, and passes the
    /// loss to `visit`. If that offset is among the lost messages, the loss is split into a
    /// consumed and an unconsumed part.
    pub fn split_at_committed(self, committed: Option<i64>, visit: &mut dyn FnMut(Self)) {
        let Some(committed) = committed else {
            return visit(self);
        };
        let passed = pos_of(committed.saturating_sub(self.slot.offset()));
        let mut emit = |run: Option<Self>, consumed| {
            if let Some(run) = run {
                visit(Self {
                    consumed: Some(consumed),
                    ..run
                });
            }
        };
        match passed {
            0 => emit(Some(self), false),
            _ if passed > self.more => emit(Some(self), true),
            _ => {
                emit(self.clone().part(0..passed), true);
                emit(self.part(passed..u64::MAX), false);
            }
        }
    }

    /// Offers this loss to `firsts`, which holds one example per [`LossFate`]. It replaces the
    /// earlier example only if it is more useful. An example with a known position is preferred,
    /// and after that a user message.
    pub fn keep_if_best_example(&self, firsts: &mut Vec<Self>) {
        let rank = |loss: &Self| {
            let is_located = loss.place.is_some() || loss.physical_offset.is_some();
            (is_located, loss.is_user_message())
        };
        let without_content = || Self {
            keys: None,
            tag: None,
            uniq_key: None,
            ..self.clone()
        };
        match firsts.iter_mut().find(|first| first.fate == self.fate) {
            Some(first) if rank(self) > rank(first) => *first = without_content(),
            None if self.fate.is_loss() => firsts.push(without_content()),
            _ => {}
        }
    }

    /// Returns the folder of the message's partition, or an empty name for the commit log.
    pub fn log(&self) -> StorePath {
        match self.slot {
            Slot::Queue { .. } => StorePath::new(""),
            Slot::Partition { .. } => StorePath::new(&self.queue_name()),
        }
    }

    /// Returns the name of the message's queue or partition, such as `Orders/1` or `orders-1`.
    pub fn queue_name(&self) -> String {
        match self.slot {
            Slot::Queue { queue_id, .. } => format!("{}/{queue_id}", self.topic),
            Slot::Partition { partition, .. } => format!("{}-{partition}", self.topic),
        }
    }

    /// Returns the number of consecutive lost messages that this row stands for.
    pub fn messages(&self) -> u64 {
        self.more.saturating_add(1)
    }

    /// Narrows this row of consecutive lost messages to those with the zero-based indexes `which`.
    /// Returns `None` if none remains.
    pub fn part(self, which: Range<u64>) -> Option<Self> {
        let last = which.end.checked_sub(1)?.min(self.more);
        Some(Self {
            more: last.checked_sub(which.start)?,
            slot: self.slot.advanced_by(which.start),
            ..self
        })
    }

    /// Expands a row of consecutive lost messages into one row per message.
    pub fn each(self) -> impl Iterator<Item = Self> {
        let rows = usize_of(self.messages());
        std::iter::repeat_n(self, rows)
            .zip(0..)
            .map(|(first, index)| Self {
                slot: first.slot.advanced_by(index),
                more: 0,
                ..first
            })
    }
}

/// The position of a message within its topic, under the broker's own names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(untagged, rename_all_fields = "camelCase")]
pub enum Slot {
    Queue { queue_id: i32, queue_offset: i64 },
    Partition { partition: i32, offset: i64 },
}

impl Slot {
    /// Returns the queue id or the partition number.
    pub fn queue_number(self) -> i32 {
        match self {
            Self::Queue { queue_id, .. } => queue_id,
            Self::Partition { partition, .. } => partition,
        }
    }

    fn advanced_by(self, more: u64) -> Self {
        match self {
            Self::Queue {
                queue_id,
                queue_offset,
            } => Self::Queue {
                queue_id,
                queue_offset: queue_offset.saturating_add_unsigned(more),
            },
            Self::Partition { partition, offset } => Self::Partition {
                partition,
                offset: offset.saturating_add_unsigned(more),
            },
        }
    }

    /// Returns the offset within the queue or partition.
    pub fn offset(self) -> i64 {
        match self {
            Self::Queue { queue_offset, .. } => queue_offset,
            Self::Partition { offset, .. } => offset,
        }
    }
}

/// What a lost record means to applications.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LossKind {
    /// An application sent it and expects delivery. Pending delayed messages and undecided
    /// transactions are included.
    User,
    /// The record is the broker's own bookkeeping, or an internal copy of a user message. The
    /// original of such a copy either survives or is counted as a separate loss.
    Internal,
    /// Its transaction was aborted, so no application expects it.
    Aborted,
}

impl LossKind {
    /// Returns the id that is used in JSON and CSV.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::User => "user",
            Self::Internal => "internal",
            Self::Aborted => "aborted",
        }
    }
}

/// The reason why consumers will not receive a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LossFate {
    /// The message is after the offset at which recovery truncates the log.
    Cut,
    /// The message stays in the log, but no queue points to it.
    Unreachable,
    /// The message was scheduled for later, and the scheduler will never reach it.
    Undelivered,
    /// A queue points to the message, but its bytes differ from what was stored.
    Damaged,
    /// The message is missing. Only a queue entry or a gap in the offsets shows that it existed.
    Gone,
    /// The message is before the first remaining file. Retention deleted it, so it is not a loss.
    Cleaned,
}

impl LossFate {
    pub const ALL: [Self; 6] = [
        Self::Cut,
        Self::Unreachable,
        Self::Undelivered,
        Self::Damaged,
        Self::Gone,
        Self::Cleaned,
    ];

    /// Returns the id that is used in JSON, text keys, filters and style sheets.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Cut => "cut",
            Self::Unreachable => "unreachable",
            Self::Undelivered => "undelivered",
            Self::Damaged => "damaged",
            Self::Gone => "gone",
            Self::Cleaned => "cleaned",
        }
    }

    /// Returns true if this counts as data loss. Only deletion by retention does not.
    pub fn is_loss(self) -> bool {
        self != Self::Cleaned
    }
}

/// The evidence that a lost message existed, ordered from the most certain to the least.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LossEvidence {
    /// The message's record in the log, intact or not.
    Record,
    /// An entry of a queue or an index.
    Unit,
    /// A gap in the queue offsets: the queue has messages before and after the missing one.
    Gap,
    /// A consumer group has committed a higher offset, or Kafka's high watermark is higher.
    Offset,
}

impl LossEvidence {
    /// Returns the id that is used in JSON and CSV.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Record => "record",
            Self::Unit => "unit",
            Self::Gap => "gap",
            Self::Offset => "offset",
        }
    }
}

/// The number of lost messages, by the reason for the loss and by kind of message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LossCount {
    pub cut: u64,
    pub unreachable: u64,
    #[serde(default, skip_serializing_if = "is_zero")]
    pub undelivered: u64,
    pub damaged: u64,
    pub gone: u64,
    pub cleaned: u64,
    /// Lost messages that are intact in the input files.
    pub readable: u64,
    /// Lost rows that are the broker's own bookkeeping.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub internal: u64,
    /// Locations at which a consumer's decoder fails, and so discards the rest of what it pulled.
    pub blocking: u64,
    /// Lost records of aborted transactions.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub aborted: u64,
    /// The part of `readable` that is not a user message.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub readable_other: u64,
    /// The part of `readable` that is only in remote storage, and so cannot be exported.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub remote: u64,
    /// Lost user messages that every known group has already consumed.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub consumed: u64,
    /// Lost rows that this node fetches again from another replica.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub refetched: u64,
    /// The part of `refetched` that is not a user message.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub refetched_other: u64,
    /// The number of truncated bytes that hold no intact message. They count as a loss even if no
    /// lost message can be identified in them.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub torn_bytes: u64,
}

impl LossCount {
    /// Adds the messages of `loss` to the count for their fate. Unless retention deleted them, they
    /// are also added to every other count that applies to them.
    pub fn add(&mut self, loss: &Loss) {
        let fate_count = match loss.fate {
            LossFate::Cut => &mut self.cut,
            LossFate::Unreachable => &mut self.unreachable,
            LossFate::Undelivered => &mut self.undelivered,
            LossFate::Damaged => &mut self.damaged,
            LossFate::Gone => &mut self.gone,
            LossFate::Cleaned => &mut self.cleaned,
        };
        let messages = loss.messages();
        *fate_count = fate_count.saturating_add(messages);
        if !loss.fate.is_loss() {
            return;
        }
        let add_if = |applies: bool, count: &mut u64| {
            if applies {
                *count = count.saturating_add(messages);
            }
        };
        add_if(loss.readable, &mut self.readable);
        add_if(loss.refetched, &mut self.refetched);
        add_if(loss.internal, &mut self.internal);
        add_if(loss.kind == Some(LossKind::Aborted), &mut self.aborted);
        if loss.is_user_message() {
            add_if(loss.consumed == Some(true), &mut self.consumed);
            add_if(
                loss.readable && loss.evidence == LossEvidence::Offset,
                &mut self.remote,
            );
        } else {
            add_if(loss.readable, &mut self.readable_other);
            add_if(loss.refetched, &mut self.refetched_other);
        }
        self.debug_assert_parts_fit();
    }

    /// Asserts that no count exceeds the count that it is a part of. The methods that subtract them
    /// still saturate, because a count may also come from a capsule.
    fn debug_assert_parts_fit(self) {
        debug_assert!(self.readable_other <= self.readable, "{self:?}");
        debug_assert!(self.refetched_other <= self.refetched, "{self:?}");
        for part in [
            self.readable,
            self.refetched,
            self.internal,
            self.aborted,
            self.consumed,
        ] {
            debug_assert!(part <= self.lost(), "{self:?}");
        }
    }

    /// Returns the number of user messages that this node loses.
    pub fn lost_user_messages(self) -> u64 {
        self.lost()
            .saturating_sub(self.internal)
            .saturating_sub(self.aborted)
    }

    /// Returns the number of lost user messages that are intact on disk.
    pub fn intact_lost_user_messages(self) -> u64 {
        self.readable.saturating_sub(self.readable_other)
    }

    /// Returns the number of lost user messages that some group has not consumed. It is `None`
    /// unless a lost message is known to be consumed, because the store may otherwise simply lack
    /// committed offsets.
    pub fn unconsumed(self) -> Option<u64> {
        (self.consumed > 0).then(|| self.lost_user_messages().saturating_sub(self.consumed))
    }

    /// Returns the number of lost user messages that no other replica sends again.
    pub fn permanently_lost_user_messages(self) -> u64 {
        self.lost_user_messages()
            .saturating_sub(self.refetched_user_messages())
    }

    /// Returns the number of lost user messages that another replica sends again.
    pub fn refetched_user_messages(self) -> u64 {
        self.refetched.saturating_sub(self.refetched_other)
    }

    /// Returns the number of messages that are lost for the given reason.
    pub fn count_for_fate(self, fate: LossFate) -> u64 {
        match fate {
            LossFate::Cut => self.cut,
            LossFate::Unreachable => self.unreachable,
            LossFate::Undelivered => self.undelivered,
            LossFate::Damaged => self.damaged,
            LossFate::Gone => self.gone,
            LossFate::Cleaned => self.cleaned,
        }
    }

    /// Returns the total number of lost messages, excluding those that retention deleted.
    pub fn lost(self) -> u64 {
        let fates = LossFate::ALL.into_iter().filter(|fate| fate.is_loss());
        fates.fold(0, |sum, fate| sum.saturating_add(self.count_for_fate(fate)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn loss(slot: Slot, fate: LossFate) -> Loss {
        Loss {
            fate,
            ..Loss::bare("TopicA".to_owned(), slot)
        }
    }

    #[test]
    fn a_loss_is_serialized_with_its_brokers_field_names() {
        let queue = Slot::Queue {
            queue_id: 3,
            queue_offset: i64::MAX,
        };
        let row = loss(queue, LossFate::Gone);
        let json = serde_json::to_string(&row).unwrap();
        assert_eq!(
            json,
            r#"{"topic":"TopicA","queueId":3,"queueOffset":9223372036854775807,"fate":"gone","evidence":"gap","readable":false}"#
        );
        assert_eq!(serde_json::from_str::<Loss>(&json).unwrap(), row);
        let partition = Slot::Partition {
            partition: 0,
            offset: 7,
        };
        let json = serde_json::to_string(&loss(partition, LossFate::Cut)).unwrap();
        assert!(json.contains(r#""partition":0,"offset":7"#), "{json}");
    }

    #[test]
    fn a_run_of_lost_messages_counts_each_and_has_a_row_for_each() {
        let slot = |offset| Slot::Partition {
            partition: 0,
            offset,
        };
        let run = Loss {
            more: 2,
            ..loss(slot(7), LossFate::Gone)
        };
        let mut count = LossCount::default();
        count.add(&run);
        assert_eq!(count.lost(), 3);
        let slots: Vec<Slot> = run.each().map(|loss| loss.slot).collect();
        assert_eq!(slots, [slot(7), slot(8), slot(9)]);
    }

    #[test]
    fn a_committed_offset_divides_a_run_into_consumed_and_unconsumed() {
        let slot = Slot::Partition {
            partition: 0,
            offset: 7,
        };
        let run = Loss {
            more: 2,
            ..loss(slot, LossFate::Gone)
        };
        let split = |committed| {
            let mut parts = Vec::new();
            run.clone().split_at_committed(committed, &mut |part| {
                parts.push((part.slot.offset(), part.messages(), part.consumed));
            });
            parts
        };
        assert_eq!(split(None), [(7, 3, None)]);
        assert_eq!(split(Some(7)), [(7, 3, Some(false))]);
        assert_eq!(split(Some(9)), [(7, 2, Some(true)), (9, 1, Some(false))]);
        assert_eq!(split(Some(10)), [(7, 3, Some(true))]);
    }

    #[test]
    fn deletion_by_retention_is_not_a_loss() {
        let slot = Slot::Partition {
            partition: 0,
            offset: 7,
        };
        let mut count = LossCount::default();
        for fate in LossFate::ALL {
            count.add(&loss(slot, fate));
        }
        assert_eq!((count.lost(), count.cleaned), (5, 1));
    }
}
