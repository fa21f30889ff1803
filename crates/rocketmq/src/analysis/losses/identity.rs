//! Recognises the stored forms of one message: staged in a delay, timer or transaction topic,
//! delivered, and retried.
//!
//! `UNIQ_KEY` alone is not enough. All messages of a 5.x batch share one, and a `Message` object
//! that is forwarded or sent again keeps its own. The broker copies the body, keys and tag
//! unchanged, so they are part of the identity. Two sends can agree even in those, so a record
//! counts as a later form only if it also shows that the broker wrote it.

use crate::format::message::{self, Transaction};
use crate::format::topics;
use crate::records::Record;
use foldhash::quality::FixedState;
use memchr::memmem::Finder;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::hash::{BuildHasher, Hash};
use std::sync::LazyLock;

/// The number of equal staged messages that are searched for the best match. It keeps a reused
/// message from costing quadratic time.
const MAX_CANDIDATES: usize = 256;

/// What a record shows about the message that it stores. Texts are kept as hashes, to save memory.
#[derive(Clone, Copy)]
pub(crate) struct MessageForm {
    uniq_key: u64,
    /// The hash of the body's checksum, the keys and the tag.
    content: u64,
    /// The hash of the topic that consumers will read it from, unless it passes through another of
    /// the broker's own topics first.
    destination: Option<u64>,
    /// The hash of the delay level and the due time.
    schedule: u64,
    /// The hash of the staging topic that holds the record.
    staging_topic: Option<u64>,
    is_compressed: bool,
    /// True if the broker delivered this record from a staging topic, or put it into the same
    /// staging topic again.
    pub is_broker_copy: bool,
    /// True if the message is on its way to a retry or dead-letter topic, or is in one.
    pub is_retry: bool,
}

fn hash(value: impl Hash) -> u64 {
    FixedState::default().hash_one(value)
}

/// The properties that identify a message and show how the broker has handled it.
#[derive(Default)]
struct IdentityProperties<'r> {
    uniq_key: Option<&'r [u8]>,
    keys: Option<&'r [u8]>,
    tag: Option<&'r [u8]>,
    real_topic: Option<&'r [u8]>,
    delay_level: Option<&'r [u8]>,
    due_time: Option<&'r [u8]>,
    /// True if the broker has put the message into its staging topic again.
    is_restaged: bool,
}

impl<'r> IdentityProperties<'r> {
    fn parse(bytes: &'r [u8]) -> Self {
        let mut properties = Self::default();
        for (name, value) in message::properties(bytes) {
            match name {
                b"UNIQ_KEY" => properties.uniq_key = Some(value),
                b"KEYS" => properties.keys = Some(value),
                b"TAGS" => properties.tag = Some(value),
                b"REAL_TOPIC" => properties.real_topic = Some(value),
                b"DELAY" => properties.delay_level = Some(value),
                b"TIMER_OUT_MS" => properties.due_time = Some(value),
                b"TIMER_ROLL_TIMES"
                | b"TRANSACTION_CHECK_TIMES"
                | b"TRAN_PREPARED_QUEUE_OFFSET" => properties.is_restaged = true,
                _ => {}
            }
        }
        properties
    }
}

impl MessageForm {
    /// Returns what `record` shows about its message, or `None` if it has no `UNIQ_KEY`.
    pub fn of(record: &Record<'_>) -> Option<Self> {
        let properties = IdentityProperties::parse(record.properties);
        let uniq_key = properties.uniq_key?;
        let topic = message::decode_text(record.topic.unwrap_or_default());
        let is_staged = topics::is_deferred_delivery_topic(&topic);
        let destination = match properties.real_topic {
            Some(real_topic) if topics::is_internal(&topic) => message::decode_text(real_topic),
            _ => topic.clone(),
        };
        let sys_flag = record.stored.sys_flag;
        let is_committed = message::transaction(sys_flag) == Transaction::Commit;
        let was_staged =
            properties.real_topic.is_some() || properties.due_time.is_some() || is_committed;
        Some(Self {
            uniq_key: hash(uniq_key),
            content: hash((record.body_crc, properties.keys, properties.tag)),
            destination: (!topics::is_internal(&destination)).then(|| hash(&destination)),
            schedule: hash((properties.delay_level, properties.due_time)),
            staging_topic: is_staged.then(|| hash(&topic)),
            is_compressed: message::is_compressed(sys_flag),
            is_broker_copy: if is_staged {
                properties.is_restaged
            } else {
                was_staged
            },
            is_retry: topics::is_retry_or_dead_letter(&destination),
        })
    }

    /// Returns a hash that all forms of the message share, including its retries.
    pub fn id(&self) -> u64 {
        hash((self.uniq_key, self.content))
    }

    /// Returns a hash that identifies the message as it was sent to `topic`. One message can be
    /// forwarded to several topics.
    pub fn id_in_topic(&self, topic: &str) -> u64 {
        hash((self.id(), Some(hash(topic))))
    }

    /// Returns [`Self::id_in_topic`] for the topic that this record is in or on its way to.
    pub fn id_in_destination(&self) -> u64 {
        hash((self.id(), self.destination))
    }

    fn can_follow(&self, staged: &Self) -> bool {
        let has_moved = self.staging_topic.is_some() && self.staging_topic != staged.staging_topic;
        let destinations = self.destination.zip(staged.destination);
        (self.is_broker_copy || has_moved) && destinations.is_none_or(|(our, their)| our == their)
    }
}

/// Returns false if `record` is certainly neither a later form of a staged message nor a recall.
/// Most records are neither, which this shows faster than parsing their properties does.
pub(crate) fn may_follow_staged_message(record: &Record<'_>) -> bool {
    static NAMES: LazyLock<[Finder<'_>; 2]> =
        LazyLock::new(|| [Finder::new("REAL_TOPIC"), Finder::new("TIMER_")]);
    message::transaction(record.stored.sys_flag) == Transaction::Commit
        || NAMES
            .iter()
            .any(|name| name.find(record.properties).is_some())
        || topics::is_deferred_delivery_topic(&message::decode_text(
            record.topic.unwrap_or_default(),
        ))
}

/// Returns the topics that the producer of a retried message may have sent it to. A POP retry names
/// it only as a suffix of `retry_topic`.
pub(crate) fn possible_original_topics<'r>(
    properties: &'r [u8],
    retry_topic: &'r str,
) -> impl Iterator<Item = Cow<'r, str>> {
    let named = message::property_value(properties, "RETRY_TOPIC").map(message::decode_text);
    let suffixes = retry_topic.match_indices(['_', '+']);
    let suffixes = suffixes.filter_map(|(at, _)| retry_topic.get(at.saturating_add(1)..));
    named.into_iter().chain(suffixes.map(Cow::Borrowed))
}

/// Identifies a staged record: by its `UNIQ_KEY`, its content and its log offset.
pub(crate) type StagedKey = (u64, u64, i64);

/// The staged records for which no later form has been seen yet, each with a value.
pub(crate) struct WaitingMessages<T>(BTreeMap<StagedKey, (MessageForm, T)>);

impl<T> Default for WaitingMessages<T> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<T> WaitingMessages<T> {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn insert(&mut self, form: MessageForm, offset: i64, value: T) -> StagedKey {
        let key = (form.uniq_key, form.content, offset);
        self.0.insert(key, (form, value));
        key
    }

    pub fn remove(&mut self, key: &StagedKey) -> Option<T> {
        self.0.remove(key).map(|(_, value)| value)
    }

    /// Removes and returns the staged record of which `later` is the next form.
    pub fn take_predecessor(&mut self, later: &MessageForm) -> Option<T> {
        let id = later.uniq_key;
        let content = later.content;
        let equal = self
            .0
            .range((id, content, i64::MIN)..=(id, content, i64::MAX));
        let best = equal
            .take(MAX_CANDIDATES)
            .filter(|(_, (staged, _))| later.can_follow(staged))
            .min_by_key(|(_, (staged, _))| staged.schedule != later.schedule);
        // The transaction check of some versions stores a compressed half message again with its
        // body decompressed.
        let decompressed = || {
            self.with_uniq_key(id).find(|(_, (staged, _))| {
                staged.is_compressed
                    && !later.is_compressed
                    && later.staging_topic == Some(hash(topics::HALF))
                    && later.can_follow(staged)
            })
        };
        let key = *best.or_else(decompressed)?.0;
        self.remove(&key)
    }

    /// If the record is a recall, removes and returns the timer messages that it cancels: those
    /// with the `UNIQ_KEY` that it names, which are due at its own time.
    pub fn take_recalled(&mut self, recall: &Record<'_>) -> Option<Vec<T>> {
        let named = message::property_value(recall.properties, "TIMER_DEL_UNIQKEY")?;
        // Since 5.3.2 the key is prefixed with the topic and a plus sign.
        let uniq_key = named.rsplit(|byte| *byte == b'+').next()?;
        let [level, due] =
            ["DELAY", "TIMER_OUT_MS"].map(|name| message::property_value(recall.properties, name));
        let recalled = self.with_uniq_key(hash(uniq_key));
        let recalled = recalled.filter(|(_, (staged, _))| staged.schedule == hash((level, due)));
        let keys: Vec<StagedKey> = recalled.map(|(key, _)| *key).collect();
        Some(keys.iter().filter_map(|key| self.remove(key)).collect())
    }

    pub fn into_values(self) -> impl Iterator<Item = T> {
        self.0.into_values().map(|(_, value)| value)
    }

    fn with_uniq_key(&self, id: u64) -> impl Iterator<Item = (&StagedKey, &(MessageForm, T))> {
        let all = self.0.range((id, 0, i64::MIN)..=(id, u64::MAX, i64::MAX));
        all.take(MAX_CANDIDATES)
    }
}
