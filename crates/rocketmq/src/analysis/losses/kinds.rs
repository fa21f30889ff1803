//! Decides whether a lost record is a user message, the broker's bookkeeping or a rolled-back
//! transaction.
//!
//! A delayed, timer or transactional message is stored in a staging topic first and under its real
//! topic later; see [`super::identity`]. Only the last stored form counts as the user's message. A
//! lost record of a staging topic is therefore not classified until the scan reaches a later form,
//! the transaction's op record or the end of the log.

use super::DETAILED_LOSSES;
use super::destroyed_decisions::DestroyedDecisions;
use super::identity::{
    MessageForm, StagedKey, WaitingMessages, may_follow_staged_message, possible_original_topics,
};
use super::log_search::LogSearch;
use crate::contents::running::MessageKeys;
use crate::format::layout::QueueKey;
use crate::format::message::{self, property_value};
use crate::format::topics;
use crate::records::{self, Record, RecordDetail, ScanItem};
use crate::release::SupportedRelease;
use crate::startup::metadata::config;
use crate::startup::metadata::offset_table::TransactionCheckOffsets;
use foldhash::fast::FixedState;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use storescope_bytes::store::{ReadError, Store};
use storescope_model::result::losses::{Loss, LossFate, LossKind};

/// Counts the intact user messages from the log offset `from`, as a list of their losses would.
/// `file_start` is the log offset of the file that holds `from`.
pub(crate) fn count_intact_user_messages(
    store: &Store,
    file_start: i64,
    from: i64,
) -> Result<u64, ReadError> {
    let mut count = 0u64;
    let mut add = |loss: Loss| count = count.saturating_add(loss.is_user_message().into());
    let mut classifier = LossClassifier::new(StagingProgress::default(), BTreeMap::new(), &mut add);
    records::scan_log_from(store, file_start, RecordDetail::Fields, &mut |item| {
        if let ScanItem::Record(record) = item
            && record.offset >= from
            && record.is_intact()
            && record.belongs_in_queue()
            && !message::is_repair_filler(record.stored.sys_flag)
        {
            if record.is_in_topic(topics::OP) {
                let apply = |body: &[u8]| classifier.apply_transaction_op_record(body);
                records::reread_body(store, &record, apply)?;
            }
            classifier.supersede_pending_by_record(&record);
            let queue = QueueKey {
                topic: message::decode_text(record.topic.unwrap_or_default()).into_owned(),
                id: record.stored.queue_id,
            };
            let loss = super::loss_of_record(&queue, record.stored.queue_offset, &record);
            classifier.add(loss, Some(&record));
        }
        Ok(())
    })?;
    classifier.report_remaining_pending_losses(|_, _| Ok(None))?;
    Ok(count)
}

/// A lost user message, unless it turns out to be a retry of one that is already listed.
struct UserLoss {
    loss: Loss,
    /// The message's identity in the topic that it is in or on its way to.
    id: Option<u64>,
    /// For a retry, the identities that its original may have. Otherwise it is empty.
    original_ids: Vec<u64>,
    /// The topic of a timed message that is never delivered.
    undelivered_to: Option<String>,
}

impl UserLoss {
    /// `real_topic` is the topic that a staged message is on its way to.
    fn new(
        loss: Loss,
        form: Option<&MessageForm>,
        real_topic: Option<&str>,
        properties: &[u8],
    ) -> Self {
        let destination = real_topic.unwrap_or(&loss.topic);
        let original_ids = match form {
            Some(form) if form.is_retry => possible_original_topics(properties, destination)
                .map(|topic| form.id_in_topic(&topic))
                .chain([form.id_in_destination()])
                .collect(),
            _ => Vec::new(),
        };
        let undelivered_to = real_topic.filter(|_| loss.fate == LossFate::Undelivered);
        Self {
            undelivered_to: undelivered_to.map(str::to_owned),
            loss,
            id: original_ids
                .first()
                .copied()
                .or(form.map(MessageForm::id_in_destination)),
            original_ids,
        }
    }
}

/// Searches for the messages with these identities in producers' topics, from a log offset.
#[derive(PartialEq)]
struct Originals {
    from: i64,
    ids: BTreeSet<u64>,
}

impl LogSearch for Originals {
    type Found = Vec<u64>;

    fn scan(&self, store: &Store) -> Result<Vec<u64>, ReadError> {
        let ids: HashSet<u64, FixedState> = self.ids.iter().copied().collect();
        let mut found = Vec::new();
        records::scan_log(store, RecordDetail::Runs, &mut |item| {
            match item {
                ScanItem::Run { run, skip } => *skip = run.totals.log_offsets.end <= self.from,
                ScanItem::Record(record)
                    if record.offset >= self.from
                        && record.topic.is_some_and(topics::is_producers_topic) =>
                {
                    let id = MessageForm::of(&record).map(|form| form.id_in_destination());
                    found.extend(id.filter(|id| ids.contains(id)));
                }
                ScanItem::Record(_) | ScanItem::Corrupt(_) => {}
            }
            Ok(())
        })?;
        Ok(found)
    }
}

/// A set of identities. Most logs have no retry to look up, so the hash table is filled on demand.
#[derive(Default)]
struct MessageIds {
    indexed: HashSet<u64, FixedState>,
    recent: Vec<u64>,
}

impl MessageIds {
    fn contains(&mut self, id: u64) -> bool {
        self.indexed.extend(std::mem::take(&mut self.recent));
        self.indexed.contains(&id)
    }
}

/// How far the broker has worked through its staging topics.
#[derive(Default)]
pub(super) struct StagingProgress {
    /// For each queue of the schedule topic, the offset up to which it is delivered.
    delivered: BTreeMap<i32, i64>,
    /// The check passes a half message only once it is decided, given up or stored again.
    checked: Option<i64>,
}

impl StagingProgress {
    pub fn read(store: &Store, release: SupportedRelease) -> Result<Self, ReadError> {
        Ok(Self {
            delivered: config::read_delay_queue_offsets(store, release)?,
            checked: TransactionCheckOffsets::read(store, release)?.half,
        })
    }
}

/// Classifies each lost record as a user message, broker bookkeeping or a rolled-back transaction,
/// and passes it to a visitor.
pub(super) struct LossClassifier<'v> {
    /// Lost delayed, timer and half messages that are not classified yet.
    staged: WaitingMessages<UserLoss>,
    /// The lost half messages, by the queue offset that they have stored.
    half_messages: BTreeMap<i64, StagedKey>,
    /// The queue offsets of the half messages that op records mark as committed or rolled back. Op
    /// records before the first damage are not read.
    decided: BTreeSet<i64>,
    /// The identities of the messages that were already reported as lost user messages.
    listed: MessageIds,
    progress: StagingProgress,
    destroyed: DestroyedDecisions,
    /// The keys of the destroyed copies of timed messages, by log offset. The originals have them.
    destroyed_keys: BTreeMap<i64, MessageKeys>,
    /// True if a half message is lost that nobody needs any more, and so was not reported.
    pub has_spent_half: bool,
    /// The number of rows so far.
    pub reported: u64,
    /// True if the original of a retry may be in a range, which has no identities.
    pub defers_retries: bool,
    /// The lost retries whose original has no row of its own.
    deferred_retries: Vec<UserLoss>,
    visit: &'v mut dyn FnMut(Loss),
}

impl<'v> LossClassifier<'v> {
    pub fn new(
        progress: StagingProgress,
        destroyed_keys: BTreeMap<i64, MessageKeys>,
        visit: &'v mut dyn FnMut(Loss),
    ) -> Self {
        Self {
            staged: WaitingMessages::default(),
            half_messages: BTreeMap::new(),
            decided: BTreeSet::new(),
            listed: MessageIds::default(),
            progress,
            destroyed: DestroyedDecisions::default(),
            destroyed_keys,
            has_spent_half: false,
            reported: 0,
            defers_retries: false,
            deferred_retries: Vec::new(),
            visit,
        }
    }

    /// Returns true if a lost half message is still waiting for the op record that commits it or
    /// rolls it back.
    pub fn has_undecided_half_messages(&self) -> bool {
        !self.half_messages.is_empty()
    }

    /// Returns true if any further record may be the later copy of a lost message.
    pub fn awaits_later_copies(&self) -> bool {
        !self.staged.is_empty()
    }

    /// If `record` is a later copy of a lost delayed, timer or half message, reports the lost
    /// original as internal rather than as a user message. Must be called for every record in log
    /// order, before [`Self::add`] is called for that record.
    pub fn supersede_pending_by_record(&mut self, record: &Record<'_>) {
        if !self.awaits_later_copies() {
            return;
        }
        // A restart can use a queue offset again, and later op records then mean this record.
        if record.topic == Some(topics::HALF.as_bytes()) {
            self.half_messages.remove(&record.stored.queue_offset);
        }
        if !may_follow_staged_message(record) {
            return;
        }
        let superseded = self.staged.take_recalled(record).unwrap_or_else(|| {
            let form = MessageForm::of(record);
            Vec::from_iter(form.and_then(|form| self.staged.take_predecessor(&form)))
        });
        for earlier in superseded {
            self.emit(earlier.loss, LossKind::Internal);
        }
    }

    /// Processes the body of an op record, which lists the half messages of finished transactions.
    /// The broker stores the committed copy before the op record. A listed half message whose copy
    /// has not been seen was therefore rolled back.
    pub fn apply_transaction_op_record(&mut self, body: &[u8]) {
        for offset in topics::parse_resolved_half_offsets(body) {
            self.decided.insert(offset);
            let key = self.half_messages.remove(&offset);
            if let Some(half) = key.and_then(|key| self.staged.remove(&key)) {
                self.emit(half.loss, LossKind::Aborted);
            }
        }
    }

    /// Classifies and reports a lost message. A delayed, timer or half message is held back,
    /// because a later copy may follow in the log. `record` is `None` if it is destroyed.
    pub fn add(&mut self, mut loss: Loss, record: Option<&Record<'_>>) {
        // A producer never learns the queue offset of a timed message, so it needs the keys.
        if let Some(original) = (loss.physical_offset).and_then(|at| self.destroyed_keys.get(&at)) {
            loss.keys.clone_from(&original.keys);
            loss.uniq_key.clone_from(&original.uniq_key);
        }
        if topics::is_deferred_delivery_topic(&loss.topic) {
            self.add_staged(loss, record);
        } else if topics::is_internal(&loss.topic) {
            if let Some(start) = loss.damage_start.filter(|_| loss.topic == topics::OP) {
                self.destroyed.add_op(start, &loss);
            }
            self.emit(loss, LossKind::Internal);
        } else {
            let properties = record.map_or(&[][..], |record| record.properties);
            let form = record.and_then(MessageForm::of);
            self.emit_user_loss(UserLoss::new(loss, form.as_ref(), None, properties));
        }
    }

    /// Holds back the loss of a delayed, timer or half message. It is reported at once if it is
    /// bookkeeping, or if a later copy could not be recognised.
    fn add_staged(&mut self, loss: Loss, record: Option<&Record<'_>>) {
        let properties = record.map_or(&[][..], |record| record.properties);
        let real_topic = property_value(properties, "REAL_TOPIC")
            .map(message::decode_text)
            .unwrap_or_default();
        let is_recall = property_value(properties, "TIMER_DEL_UNIQKEY").is_some();
        let ends_in_internal_topic =
            topics::is_internal(&real_topic) && !topics::is_deferred_delivery_topic(&real_topic);
        if is_recall || ends_in_internal_topic {
            self.emit(loss, LossKind::Internal);
            return;
        }
        let (Some(record), Some(form)) = (record, record.and_then(MessageForm::of)) else {
            let may_wait = loss.topic == topics::HALF && self.reported < DETAILED_LOSSES;
            return match loss.damage_start {
                _ if self.has_left_staging_topic(&loss) => self.emit(loss, LossKind::Internal),
                Some(start) if may_wait => self.destroyed.add_half(start, loss),
                _ => self.emit(loss, LossKind::User),
            };
        };
        let is_half = loss.topic == topics::HALF;
        let pending = UserLoss::new(loss, Some(&form), Some(&real_topic), properties);
        let key = self.staged.insert(form, record.offset, pending);
        if is_half {
            // An op record names the stored offset. In a shifted queue, the entry is at another.
            self.half_messages.insert(record.stored.queue_offset, key);
        }
    }

    /// Returns true if the queue offset of a lost half or delayed message shows that a later record
    /// has taken its place.
    fn has_left_staging_topic(&self, loss: &Loss) -> bool {
        let queue_offset = loss.slot.offset();
        let passed = match loss.topic.as_str() {
            topics::HALF if self.decided.contains(&queue_offset) => return true,
            topics::HALF => self.progress.checked,
            topics::SCHEDULE => self
                .progress
                .delivered
                .get(&loss.slot.queue_number())
                .copied(),
            _ => None,
        };
        passed.is_some_and(|passed| queue_offset < passed)
    }

    /// Reports the lost delayed, timer and half messages that have no later copy in the log. They
    /// count as user messages, unless `destroyed_copy` finds the log offset of a timed message's
    /// copy in its topic. That copy is a loss of its own.
    pub fn report_remaining_pending_losses(
        &mut self,
        mut destroyed_copy: impl FnMut(&Loss, &str) -> Result<Option<i64>, ReadError>,
    ) -> Result<(), ReadError> {
        let mut pending: Vec<_> = std::mem::take(&mut self.staged).into_values().collect();
        pending.sort_by_key(|pending| pending.loss.physical_offset);
        for lost in pending {
            if let Some(topic) = &lost.undelivered_to
                && let Some(copy) = destroyed_copy(&lost.loss, topic)?
            {
                self.listed.recent.extend(lost.id);
                let keys = MessageKeys {
                    keys: lost.loss.keys.clone(),
                    uniq_key: lost.loss.uniq_key.clone(),
                };
                self.destroyed_keys.insert(copy, keys);
                self.emit(lost.loss, LossKind::Internal);
            } else {
                self.emit_user_loss(lost);
            }
        }
        Ok(())
    }

    /// Emits the loss of a user message. A retry counts as internal if the original message is
    /// already listed.
    fn emit_user_loss(&mut self, lost: UserLoss) {
        if lost.original_ids.iter().any(|id| self.listed.contains(*id)) {
            return self.emit(lost.loss, LossKind::Internal);
        }
        if self.defers_retries && self.reported >= DETAILED_LOSSES && !lost.original_ids.is_empty()
        {
            return self.deferred_retries.push(lost);
        }
        self.listed.recent.extend(lost.id);
        self.emit(lost.loss, LossKind::User);
    }

    /// Reports the destroyed half messages. Call this once all queues are scanned.
    pub fn report_destroyed_halves(&mut self) {
        for (half, kind) in std::mem::take(&mut self.destroyed).into_halves() {
            self.emit(half, kind);
        }
    }

    /// Reports the deferred retries, and then the `ranges` of user messages, which begin at the log
    /// offset `start`. Their records are read only if there is such a retry.
    pub fn report_ranges(
        &mut self,
        store: &Store,
        start: Option<i64>,
        ranges: Vec<Loss>,
    ) -> Result<(), ReadError> {
        let retries = std::mem::take(&mut self.deferred_retries);
        let ids = BTreeSet::from_iter(retries.iter().flat_map(|it| &it.original_ids).copied());
        if let Some(from) = start.filter(|_| !ids.is_empty()) {
            self.listed
                .recent
                .extend(Originals { from, ids }.run(store)?.iter());
        }
        self.defers_retries = false;
        retries
            .into_iter()
            .for_each(|retry| self.emit_user_loss(retry));
        ranges
            .into_iter()
            .for_each(|range| self.emit(range, LossKind::User));
        Ok(())
    }

    fn emit(&mut self, loss: Loss, kind: LossKind) {
        // Do not report an intact bookkeeping record of the transaction and schedule topics,
        // because nobody needs it any more. Do report a destroyed one, because a repair must write
        // a filler record in its place.
        let is_spent = [topics::HALF, topics::OP, topics::SCHEDULE].contains(&loss.topic.as_str());
        if kind == LossKind::User || !is_spent || !loss.readable {
            self.reported = self.reported.saturating_add(1);
            (self.visit)(loss.with_kind(kind));
        } else if loss.topic == topics::HALF {
            self.has_spent_half = true;
        }
    }
}
