//! The intact data that a startup truncates, deletes or hides, and that nothing brings back.
//!
//! Intact data is precious unless a rule in [`DestructionRules`] says why not.

use super::effects::ReplicationRole;
use super::losses::{Loss, LossFate, LossKind};
use crate::Finding;
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::hex;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::StorePath;

/// What a startup destroys. Data that is already damaged or missing does not count.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Destruction {
    pub user_messages: u64,
    /// Records of committed offsets and of the groups that own them.
    pub committed_offsets: u64,
    /// Records of the cluster's metadata.
    pub metadata_records: u64,
    /// The broker's other records by their topic, such as the state of transactions.
    pub internal_records: BTreeMap<String, u64>,
    pub hidden_messages: u64,
    /// The user messages that consumers would have received, had the broker not been down so long.
    pub expired_messages: u64,
    /// The other intact user messages that stay on disk, and that consumers cannot receive.
    pub unreadable_messages: u64,
    /// The same for the records of the broker's own topics.
    pub unreadable_internal: u64,
    /// The records that an earlier startup has truncated already. They are not destroyed again.
    pub remains: u64,
    /// True if some of the records stay on disk, in partitions that the broker renames.
    pub is_set_aside: bool,
    pub token: Option<String>,
}

impl Destruction {
    /// Returns the cost of a startup that only hides this many user messages.
    pub fn hiding(hidden_messages: u64) -> Self {
        Self {
            hidden_messages,
            ..Self::default()
        }
    }

    /// Returns the cost of an outage during which this many unread user messages have expired.
    pub fn expiring(expired_messages: u64) -> Self {
        Self {
            expired_messages,
            ..Self::default()
        }
    }

    /// Returns the number of intact user messages that stay on disk without being served. New ones
    /// take their offsets, so a later repair cannot bring them all back.
    pub fn hidden_messages(&self) -> u64 {
        self.hidden_messages
    }

    /// Returns true if nothing is destroyed. Messages may still be hidden.
    pub fn is_empty(&self) -> bool {
        self.user_messages == 0
            && self.committed_offsets == 0
            && self.metadata_records == 0
            && self.internal_records.is_empty()
    }

    /// Returns true if the broker renames partitions instead of deleting them. Their records are
    /// still counted, because new ones will take their offsets.
    pub fn sets_partitions_aside(&self) -> bool {
        self.is_set_aside
    }

    /// Returns a short name for exactly this loss. It does not depend on the startup time.
    pub fn token(&self) -> String {
        (self.token.clone()).unwrap_or_else(|| Fingerprint::default().token())
    }

    pub fn add(&mut self, other: &Self) {
        add_to(&mut self.user_messages, other.user_messages);
        add_to(&mut self.committed_offsets, other.committed_offsets);
        add_to(&mut self.metadata_records, other.metadata_records);
        add_to(&mut self.hidden_messages, other.hidden_messages);
        add_to(&mut self.expired_messages, other.expired_messages);
        add_to(&mut self.unreadable_messages, other.unreadable_messages);
        add_to(&mut self.unreadable_internal, other.unreadable_internal);
        add_to(&mut self.remains, other.remains);
        self.is_set_aside |= other.is_set_aside;
        for (topic, records) in &other.internal_records {
            self.add_internal(topic, *records);
        }
    }

    fn add_internal(&mut self, topic: &str, records: u64) {
        match self.internal_records.get_mut(topic) {
            Some(count) => add_to(count, records),
            None => drop(self.internal_records.insert(topic.to_owned(), records)),
        }
    }
}

fn add_to(count: &mut u64, amount: u64) {
    *count = count.saturating_add(amount);
}

/// What a broker knows about one startup that decides which of its losses are gone for good.
#[derive(Debug, Default)]
pub struct DestructionRules {
    /// This node's role for each log. The commit log has an empty name.
    pub roles: BTreeMap<StorePath, ReplicationRole>,
    /// The logs that the broker deletes entirely.
    pub deleted_logs: BTreeSet<StorePath>,
    /// True if the broker only renames the `deleted_logs`.
    pub renames_deleted_logs: bool,
    /// The offset in the commit log from which the records are the remains of an earlier
    /// truncation. A broker that had kept running would overwrite them too.
    pub remains_from: Option<i64>,
    /// The topic that holds the committed offsets, if one does.
    pub offsets_topic: Option<&'static str>,
    /// The offset from which new messages displace those that a queue lacks, by the queue's name.
    /// It is 0 for an unlisted queue. There is no map if this node assigns no queue offsets.
    pub displaced_from: Option<BTreeMap<String, i64>>,
    /// The end of a slave's commit log. It fetches nothing before that offset again.
    pub resumes_fetching_at: Option<i64>,
    /// The log offsets of the messages that the broker discards because they are overdue.
    pub expired: BTreeSet<i64>,
    pub deletions: Vec<Deletion>,
}

/// Intact records that the broker deletes or hides, and that have no row among the losses.
#[derive(Clone, Debug)]
pub struct Deletion {
    pub cause: Finding,
    pub log: StorePath,
    /// The numbers by which a token tells these records from others, such as their offsets.
    pub identity: [i64; 2],
    /// It is empty if that part is not due yet at this startup time.
    pub destroyed: Destruction,
}

impl DestructionRules {
    /// Returns true if `loss` is intact, leaves the disk, and is not fetched again.
    pub(crate) fn erases(&self, loss: &Loss) -> bool {
        let is_in_deleted_log =
            || !self.deleted_logs.is_empty() && self.deleted_logs.contains(&loss.log());
        loss.readable
            && !loss.refetched
            && !self.is_remains(loss)
            && (loss.fate == LossFate::Cut || is_in_deleted_log())
    }

    /// Returns true if `loss` is intact, and new messages will take its place in its queue.
    pub(crate) fn hides(&self, loss: &Loss) -> bool {
        let is_displaced = |queues: &BTreeMap<String, i64>| {
            loss.slot.offset() >= queues.get(&loss.queue_name()).copied().unwrap_or(0)
        };
        loss.fate == LossFate::Unreachable
            && loss.readable
            && !loss.refetched
            && self.displaced_from.as_ref().is_some_and(is_displaced)
    }

    /// Returns true if `loss` is intact, and stays on disk without being delivered.
    fn withholds(&self, loss: &Loss) -> bool {
        let is_unserved = matches!(loss.fate, LossFate::Unreachable | LossFate::Undelivered)
            && loss.readable
            && !loss.refetched
            && loss.kind != Some(LossKind::Aborted)
            && !self.erases(loss);
        is_unserved || self.displaces_intact_copy(loss)
    }

    /// Returns true if `loss` is the damaged last message of a slave, which therefore never fetches
    /// the master's intact one.
    fn displaces_intact_copy(&self, loss: &Loss) -> bool {
        let place = loss.physical_offset.zip(loss.size);
        let end = place.map(|(offset, size)| offset.saturating_add_unsigned(size));
        loss.fate == LossFate::Damaged && end.is_some() && end == self.resumes_fetching_at
    }

    /// Returns true if the broker withholds `loss` only because of the outage.
    fn has_expired(&self, loss: &Loss) -> bool {
        let offset = loss.physical_offset;
        self.withholds(loss)
            && loss.is_user_message()
            && offset.is_some_and(|offset| self.expired.contains(&offset))
    }

    /// Returns true if another node can lead `log`, and then serves its messages instead.
    fn may_follow(&self, log: &StorePath) -> bool {
        matches!(
            self.roles.get(log),
            Some(ReplicationRole::Follower | ReplicationRole::Elected)
        )
    }

    fn is_remains(&self, loss: &Loss) -> bool {
        let offsets = self.remains_from.zip(loss.physical_offset);
        offsets.is_some_and(|(remains, offset)| offset >= remains)
    }

    /// Counts what `loss` destroys. No application expects the records of an aborted transaction.
    pub fn count(&self, loss: &Loss, destroyed: &mut Destruction) {
        let records = loss.messages();
        destroyed.is_set_aside |=
            self.renames_deleted_logs && loss.fate != LossFate::Cut && self.erases(loss);
        match loss.kind {
            _ if self.is_remains(loss) => add_to(&mut destroyed.remains, records),
            _ if self.hides(loss) && loss.is_user_message() => {
                destroyed.add(&Destruction::hiding(records));
            }
            _ if self.has_expired(loss) => add_to(&mut destroyed.expired_messages, records),
            _ if self.withholds(loss) && loss.is_user_message() => {
                add_to(&mut destroyed.unreadable_messages, records);
            }
            _ if self.withholds(loss) => add_to(&mut destroyed.unreadable_internal, records),
            _ if !self.erases(loss) => {}
            _ if self.offsets_topic == Some(loss.topic.as_str()) => {
                add_to(&mut destroyed.committed_offsets, records);
            }
            Some(LossKind::Aborted) => {}
            _ if loss.is_user_message() => add_to(&mut destroyed.user_messages, records),
            _ => destroyed.add_internal(&loss.topic, records),
        }
    }
}

/// Identifies each kind of loss of a startup apart from the others, because a token accepts only
/// the kinds for which it was printed.
#[derive(Clone, Default)]
pub struct Fingerprints {
    pub destroyed: Fingerprint,
    pub hidden: Fingerprint,
    pub unreadable: Fingerprint,
    /// What expires in the logs that only this node can lead.
    pub expired: Expiry,
    /// What expires in the other logs. It is lost only if this node comes to lead them.
    pub expired_as_leader: Expiry,
}

/// The unread messages that expire because of an outage.
#[derive(Clone, Default)]
pub struct Expiry {
    pub messages: u64,
    pub logs: BTreeSet<String>,
    pub fingerprint: Fingerprint,
}

impl Fingerprints {
    pub fn add_loss(&mut self, rules: &DestructionRules, loss: &Loss) {
        let fingerprint = if rules.erases(loss) {
            &mut self.destroyed
        } else if rules.hides(loss) {
            &mut self.hidden
        } else if rules.has_expired(loss) {
            self.count_expired(rules, &loss.log(), loss.messages())
        } else if rules.withholds(loss) {
            if loss.more > 0 {
                self.unreadable.add("", &[long_of(loss.more)]);
            }
            &mut self.unreadable
        } else {
            return;
        };
        fingerprint.add_loss(loss);
    }

    pub fn add_deletion(&mut self, rules: &DestructionRules, deletion: &Deletion) {
        let cost = &deletion.destroyed;
        let fingerprint = if cost.expired_messages > 0 {
            self.count_expired(rules, &deletion.log, cost.expired_messages)
        } else if cost.hidden_messages > 0 {
            &mut self.hidden
        } else if cost.unreadable_messages > 0 || cost.unreadable_internal > 0 {
            &mut self.unreadable
        } else {
            &mut self.destroyed
        };
        fingerprint.add(deletion.log.as_str(), &deletion.identity);
    }

    /// Counts expired `messages` of `log`, and returns the fingerprint to which they belong.
    fn count_expired(
        &mut self,
        rules: &DestructionRules,
        log: &StorePath,
        messages: u64,
    ) -> &mut Fingerprint {
        let expiry = if rules.may_follow(log) {
            &mut self.expired_as_leader
        } else {
            &mut self.expired
        };
        add_to(&mut expiry.messages, messages);
        expiry.logs.insert(log.to_string());
        &mut expiry.fingerprint
    }
}

/// Identifies a loss. Operators keep its token in their settings, so the bytes that are hashed must
/// not change.
#[derive(Clone, Default)]
pub struct Fingerprint(Sha256);

impl Fingerprint {
    /// Adds erased records of any kind, so that the token is the same whether or not a timed
    /// message is due.
    pub fn add_loss(&mut self, loss: &Loss) {
        let numbers = [
            i64::from(loss.slot.queue_number()),
            loss.slot.offset(),
            loss.physical_offset.unwrap_or(-1),
            loss.store_timestamp.unwrap_or(-1),
        ];
        self.add(&loss.topic, &numbers);
    }

    /// Adds the part of the log `name` that `numbers` describe.
    pub fn add(&mut self, name: &str, numbers: &[i64]) {
        self.0.update(name);
        self.0.update([0]);
        for number in numbers {
            self.0.update(number.to_be_bytes());
        }
    }

    pub fn token(&self) -> String {
        const TOKEN_BYTES: usize = 8;
        let digest = self.0.clone().finalize();
        hex(digest.get(..TOKEN_BYTES).unwrap_or_default())
    }
}
