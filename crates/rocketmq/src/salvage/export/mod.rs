//! Writes the intact messages of a commit log as JSON Lines, each once and under the topic that its
//! producer sent it to.

pub(super) mod rows;

use super::group_identity;
use super::progress::ProgressMeter;
use super::staged::{StagedMessageStatus, StagedMessages};
use crate::advisor::{LowestCommittedOffsets, simulated_release, visit_annotated_losses};
use crate::analysis::losses::identity::MessageForm;
use crate::consumer_offsets::tables::ConfigTables;
use crate::contents::inspect::settings_of;
use crate::contents::key_index::KeyIndex;
use crate::earlier_truncation::EarlierLogTruncation;
use crate::format::message::{self, RecordHeaderAndBody, Transaction, property_value};
use crate::format::{body, topics};
use crate::options::{BROKER_NAME, Settings};
use crate::records::{self, Record, RecordDetail, Run, ScanItem};
use crate::startup::metadata::config;
use crate::startup::record::delay_levels::DelayLevels;
use crate::timer;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde::Serialize;
use std::borrow::Cow;
use std::collections::{BTreeMap, HashSet};
use std::rc::Rc;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Progress;
use storescope_model::broker::salvage::{ExportSelection, ExportSummary};
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::contents::filter::Filter;
use storescope_model::contents::rows::{Message, MessageRow, RecoveredLogState, RowContent};
use storescope_model::contents::saved_rows::SkipReason;
use storescope_model::result::losses::{Loss, LossFate};

/// One line of the export; see docs/json.md.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ExportedMessage<'m> {
    topic: &'m str,
    #[serde(skip_serializing_if = "Option::is_none")]
    broker_name: Option<&'m str>,
    queue_id: i32,
    /// The queue offset, or null for a message that has not reached its real queue.
    queue_offset: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    stored_topic: Option<&'m str>,
    physical_offset: i64,
    keys: Option<Cow<'m, str>>,
    tag: Option<Cow<'m, str>>,
    uniq_key: Option<Cow<'m, str>>,
    flag: i32,
    properties: BTreeMap<Cow<'m, str>, Cow<'m, str>>,
    born_timestamp: i64,
    store_timestamp: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    deliver_at: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    transaction: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    consumed: Option<bool>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    compressed: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    skip: Option<SkipReason>,
    body: String,
}

impl ExportedMessage<'_> {
    /// Adds the stored body, decompressed if possible, and serializes the message.
    fn encode_with_body(
        mut self,
        stored: &[u8],
        sys_flag: i32,
    ) -> Result<EncodedMessage, Undecodable> {
        let body = body::decompress_body(stored, sys_flag);
        self.compressed = body.is_none();
        self.body = BASE64_STANDARD.encode(body.as_deref().unwrap_or(stored));
        Ok(EncodedMessage {
            json: serde_json::to_string(&self).map_err(|_| Undecodable)?,
            is_still_compressed: self.compressed,
        })
    }
}

/// The intact user messages that a startup loses. They are stored as log ranges, so that a long
/// truncated tail takes little memory.
#[derive(Default)]
struct LostRanges {
    /// The ranges by their start offset.
    ranges: BTreeMap<i64, LostRange>,
    destroyed: u64,
    /// True if queues point to messages that are in no file, as after the loss of the log's end.
    lacks_end: bool,
}

#[derive(Clone, Copy)]
struct LostRange {
    end: i64,
    /// True if another replica will send the messages again.
    is_refetched: bool,
}

impl LostRanges {
    fn add(&mut self, loss: &Loss) {
        if !loss.is_user_message() || !loss.fate.is_loss() {
            return;
        }
        let Some((offset, size)) = loss
            .physical_offset
            .zip(loss.size)
            .filter(|_| loss.readable)
        else {
            self.destroyed = self.destroyed.saturating_add(loss.messages());
            self.lacks_end |= loss.fate == LossFate::Gone && !loss.refetched;
            return;
        };
        let range = LostRange {
            end: offset.saturating_add_unsigned(size),
            is_refetched: loss.refetched,
        };
        match self.ranges.values_mut().next_back() {
            Some(last) if last.end == offset && last.is_refetched == loss.refetched => {
                *last = range
            }
            _ => drop(self.ranges.insert(offset, range)),
        }
    }

    /// Returns the range of the record at `offset`, or `None` if that record is not lost.
    fn containing(&self, offset: i64) -> Option<LostRange> {
        let (_, range) = self.ranges.range(..=offset).next_back()?;
        (offset < range.end).then_some(*range)
    }
}

struct Exporter<'e> {
    store: &'e Store,
    selection: &'e ExportSelection,
    broker_name: Option<String>,
    settings: Settings,
    delays: DelayLevels,
    /// For each queue of the schedule topic, the offset up to which it was delivered.
    delay_offsets: BTreeMap<i32, i64>,
    /// The time up to which timer messages were delivered.
    timer_read_ms: i64,
    tables: &'e ConfigTables,
    committed: LowestCommittedOffsets<'e>,
    recovered: RecoveredLogState,
    staged: Rc<StagedMessages>,
    lost: LostRanges,
    /// The log offset of the first intact record that an earlier startup truncated, if any.
    survivors_from: Option<i64>,
    /// The identities of the messages that the log has more than once and that have already been
    /// exported.
    exported_ids: HashSet<u64>,
    /// The identities of the messages that the log has more than once and that consumers can still
    /// receive.
    served_ids: HashSet<u64>,
    summary: ExportSummary,
}

/// Passes one JSON line for each selected message to `emit_line`, and returns the totals. See
/// [`storescope_model::broker::salvage::Salvager::export`].
pub(super) fn export(
    store: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    selection: &ExportSelection,
    emit_line: &mut dyn FnMut(&str),
    progress: &mut dyn FnMut(Progress),
) -> Result<ExportSummary, ReadError> {
    let tables = config_tables(store, recovery)?;
    Exporter::new(store, recovery, options, selection, &tables, progress)?
        .export_log(emit_line, progress)
}

/// See [`storescope_model::broker::salvage::Salvager::count_rescued`].
pub(super) fn count_rescued(
    store: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
) -> Result<u64, ReadError> {
    let selection = ExportSelection {
        only_lost: true,
        ..ExportSelection::default()
    };
    let (tables, options) = (config_tables(store, recovery)?, options.for_trial());
    let exporter = Exporter::new(store, recovery, &options, &selection, &tables, &mut drop)?;
    let mut count = 0u64;
    if !exporter.staged.last_forms.is_empty() {
        records::scan_log(store, RecordDetail::Staged, &mut |item| {
            // An original that is lost itself has a row among the losses.
            if let ScanItem::Record(record) = item
                && exporter.replaces_destroyed_copy(&record)?
                && exporter.lost.containing(record.offset).is_none()
            {
                count = count.saturating_add(1);
            }
            Ok(())
        })?;
    }
    Ok(count)
}

fn config_tables(store: &Store, recovery: &RecoveryResult) -> Result<ConfigTables, ReadError> {
    let release = simulated_release(recovery);
    Ok(ConfigTables::of(
        &config::load(store, release.known)?,
        &release,
    ))
}

impl<'e> Exporter<'e> {
    /// Reads the log for its losses and its staged messages.
    fn new(
        store: &'e Store,
        recovery: &RecoveryResult,
        options: &RecoveryOptions,
        selection: &'e ExportSelection,
        tables: &'e ConfigTables,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Self, ReadError> {
        let mut lost = LostRanges::default();
        if selection.only_lost && recovery.outcome.end.is_loaded() {
            let add_loss = &mut |loss| lost.add(&loss);
            visit_annotated_losses(store, recovery, options, add_loss, progress)?;
        }
        let release = simulated_release(recovery);
        let truncation = EarlierLogTruncation::find(store)?;
        let settings = settings_of(store, options);
        let log_end = recovery
            .outcome
            .log_end(&StorePath::new(""))
            .filter(|_| recovery.outcome.end.is_loaded())
            .unwrap_or(0);
        Ok(Self {
            store,
            selection,
            broker_name: broker_name(store, options)?,
            delays: DelayLevels::parse_until_error(&settings.message_delay_level),
            delay_offsets: config::read_delay_queue_offsets(store, release.known)?,
            timer_read_ms: timer::read_checkpoint(&Overlay::over(store))?.last_read_time_ms,
            settings,
            tables,
            committed: LowestCommittedOffsets::new(tables),
            recovered: RecoveredLogState::of(&recovery.outcome),
            staged: records::known_for_log(store, || {
                StagedMessages::scan(store, truncation.as_deref(), progress)
            })?,
            // A repair can make those records a part of the log again.
            survivors_from: truncation.map(|truncation| truncation.survivors_from.max(log_end)),
            exported_ids: HashSet::new(),
            served_ids: HashSet::new(),
            summary: ExportSummary {
                destroyed: lost.destroyed,
                ..ExportSummary::default()
            },
            lost,
        })
    }
}

/// Returns the broker's name from its settings, or else from the files of its store.
fn broker_name(store: &Store, options: &RecoveryOptions) -> Result<Option<String>, ReadError> {
    Ok(match options.host_settings.get(BROKER_NAME) {
        Some(name) => Some(name.trim().to_owned()),
        None => group_identity(store)?.remove(BROKER_NAME),
    })
}

/// The destination and the delivery state of a record, which may be a delayed, timer or half
/// message in one of the broker's own topics.
struct RecordDeliveryState<'r> {
    stored_topic: Cow<'r, str>,
    /// The topic to which the broker delivers this record. It may be a retry topic.
    real_topic: Cow<'r, str>,
    is_staged: bool,
    deliver_at: Option<i64>,
    is_undecided: bool,
    /// True if this delayed, timer or half message was delivered to its real topic, and the
    /// delivered copy is destroyed.
    has_destroyed_copy: bool,
    /// The label of a row that only a saved list has.
    skip: Option<SkipReason>,
}

/// When a delayed or timer message is due.
struct Schedule {
    due_ms: Option<i64>,
    /// True if the broker's delivery progress is past the message.
    was_delivered: bool,
}

/// Counts the damaged ranges of a log. Bytes without a record are damage only if a record follows
/// them. Otherwise they are the unwritten end of the log.
#[derive(Default)]
struct DamagedRangeCounter {
    /// The number of ranges that an intact record has ended.
    ended_ranges: u64,
    follows_non_record: bool,
    follows_damaged_record: bool,
}

impl DamagedRangeCounter {
    fn add_non_record(&mut self) {
        self.follows_non_record = true;
    }

    fn add_damaged_record(&mut self) {
        self.follows_damaged_record = true;
    }

    fn add_intact_record(&mut self) {
        if self.follows_non_record || self.follows_damaged_record {
            self.ended_ranges = self.ended_ranges.saturating_add(1);
        }
        self.follows_non_record = false;
        self.follows_damaged_record = false;
    }

    fn total(&self) -> u64 {
        self.ended_ranges
            .saturating_add(self.follows_damaged_record.into())
    }
}

impl Exporter<'_> {
    /// Exports the selected records of the entire log, and counts its damaged ranges.
    fn export_log(
        mut self,
        emit_line: &mut dyn FnMut(&str),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<ExportSummary, ReadError> {
        let mut meter = ProgressMeter::new(self.store, progress);
        let mut damage = DamagedRangeCounter::default();
        let detail = if self.selection.only_lost {
            RecordDetail::BytesOrRuns
        } else {
            RecordDetail::Bytes
        };
        records::scan_log(self.store, detail, &mut |item| {
            let record = match item {
                ScanItem::Record(record) => record,
                ScanItem::Run { run, skip } => {
                    *skip = self.try_pass_run(run)?;
                    meter.add_bytes(if *skip { run.totals.record_bytes() } else { 0 });
                    return Ok(());
                }
                ScanItem::Corrupt(_) => {
                    damage.add_non_record();
                    return Ok(());
                }
            };
            // A filler from a repair is neither a message nor damage.
            let is_filler = message::is_repair_filler(record.stored.sys_flag);
            if record.is_intact() {
                damage.add_intact_record();
                if !is_filler {
                    meter.add(&record);
                    self.export_record_if_selected(&record, emit_line)?;
                }
            } else if !is_filler {
                damage.add_damaged_record();
            }
            Ok(())
        })?;
        // An export of lost messages reports the number of destroyed messages instead.
        if !self.selection.only_lost {
            self.summary.damaged_ranges = damage.total();
        }
        Ok(self.summary)
    }

    /// Returns true if `run` has no lost message, and notes the copies that consumers find there.
    fn try_pass_run(&mut self, run: Run<'_>) -> Result<bool, ReadError> {
        let offsets = &run.totals.log_offsets;
        let last_lost = self.lost.ranges.range(..offsets.end).next_back();
        let has_lost = last_lost.is_some_and(|(_, lost)| lost.end > offsets.start)
            || self
                .survivors_from
                .is_some_and(|offset| offset < offsets.end);
        let Some(staged) = (!has_lost).then(|| run.totals.staged.bytes()).flatten() else {
            return Ok(false);
        };
        for record in run.staged_records(&staged) {
            if self.replaces_destroyed_copy(&record)? {
                return Ok(false);
            }
        }
        for record in run.staged_records(&staged) {
            self.export_record_if_selected(&record, &mut |_| {})?;
        }
        Ok(true)
    }

    /// Returns true if `record` is the intact original of a destroyed copy.
    fn replaces_destroyed_copy(&self, record: &Record<'_>) -> Result<bool, ReadError> {
        Ok(self.staged.last_forms.contains_key(&record.offset)
            && self
                .delivery_state_of(record)?
                .is_some_and(|state| state.has_destroyed_copy))
    }

    fn was_truncated_earlier(&self, record: &Record<'_>) -> bool {
        self.survivors_from
            .is_some_and(|offset| record.offset >= offset)
    }

    /// Exports an intact record, unless the selection excludes it or it repeats another message.
    fn export_record_if_selected(
        &mut self,
        record: &Record<'_>,
        emit_line: &mut dyn FnMut(&str),
    ) -> Result<(), ReadError> {
        let Some(delivery) = self.delivery_state_of(record)? else {
            return Ok(());
        };
        let lost_range = self.lost.containing(record.offset);
        let is_lost = lost_range.is_some()
            || self.was_truncated_earlier(record)
            || delivery.has_destroyed_copy;
        let repeated_id = self.repeated_message_id(record, &delivery.real_topic);
        let is_retry = topics::is_retry_or_dead_letter(&delivery.real_topic);
        if self.selection.only_lost && !is_lost {
            // Consumers still receive this copy, so a lost redelivery of it need not be exported.
            if !is_retry {
                self.served_ids.extend(repeated_id);
            }
            return Ok(());
        }
        if repeated_id.is_some_and(|id| self.is_duplicate(record, id, is_retry)) {
            return Ok(());
        }
        let message = match self.encode_if_passes_filter(record, &delivery) {
            Ok(Some(message)) => message,
            Ok(None) => return Ok(()),
            Err(Undecodable) => {
                self.summary.undecoded = self.summary.undecoded.saturating_add(1);
                return Ok(());
            }
        };
        self.exported_ids.extend(repeated_id);
        self.count_exported(&message, &delivery, lost_range);
        emit_line(&message.json);
        Ok(())
    }

    /// Adds an exported message to the totals of the summary.
    fn count_exported(
        &mut self,
        message: &EncodedMessage,
        delivery: &RecordDeliveryState<'_>,
        lost_range: Option<LostRange>,
    ) {
        let is_refetched = lost_range.is_some_and(|range| range.is_refetched);
        let summary = &mut self.summary;
        for (count, applies) in [
            (&mut summary.exported, true),
            (&mut summary.undecided, delivery.is_undecided),
            (&mut summary.still_compressed, message.is_still_compressed),
            (&mut summary.refetched, is_refetched),
            (&mut summary.rescued, delivery.has_destroyed_copy),
        ] {
            *count = count.saturating_add(applies.into());
        }
    }

    /// Returns the identity of a record's message, if the log has that message more than once.
    fn repeated_message_id(&self, record: &Record<'_>, real_topic: &str) -> Option<u64> {
        if self.staged.repeated_ids.is_empty() {
            return None;
        }
        let form =
            MessageForm::of(record).filter(|form| self.staged.repeated_ids.contains(&form.id()))?;
        Some(form.id_in_topic(&self.original_topic(record, real_topic)))
    }

    /// Returns true if another copy of the message `id` makes this record unnecessary.
    ///
    /// A record that a producer sent is never a duplicate. A lost retry is exported even if the
    /// original survives, because the consumer group is still waiting for the retry.
    fn is_duplicate(&self, record: &Record<'_>, id: u64, is_retry: bool) -> bool {
        if is_retry {
            return self.exported_ids.contains(&id);
        }
        self.staged.redeliveries.contains(&record.offset)
            && (self.exported_ids.contains(&id) || self.served_ids.contains(&id))
    }

    /// Returns the destination and delivery state of a record, or `None` if it must not be
    /// exported. That applies to the broker's own records, and to a delayed, timer or half message
    /// that has a later copy or was rolled back.
    fn delivery_state_of<'r>(
        &self,
        record: &Record<'r>,
    ) -> Result<Option<RecordDeliveryState<'r>>, ReadError> {
        let stored_topic = message::decode_text(record.topic.unwrap_or_default());
        let is_staged = topics::is_deferred_delivery_topic(&stored_topic);
        let real_topic = if is_staged {
            property(record, "REAL_TOPIC").unwrap_or_default()
        } else {
            stored_topic.clone()
        };
        if real_topic.is_empty() || topics::is_internal(&real_topic) {
            return Ok(None);
        }
        let state = RecordDeliveryState {
            is_undecided: message::transaction(record.stored.sys_flag) == Transaction::Prepared,
            stored_topic,
            real_topic,
            is_staged,
            deliver_at: None,
            has_destroyed_copy: false,
            skip: None,
        };
        if !is_staged {
            return Ok(Some(state));
        }
        match self.staged.last_forms.get(&record.offset) {
            None => Ok(None),
            Some(status) if state.stored_topic == topics::HALF => {
                self.with_transaction_state(record, *status, state)
            }
            Some(_) => self.with_schedule_state(record, state).map(Some),
        }
    }

    /// Completes the `state` of a half message that has no intact later copy. Returns `None` if
    /// its transaction was rolled back.
    fn with_transaction_state<'r>(
        &self,
        record: &Record<'_>,
        status: StagedMessageStatus,
        mut state: RecordDeliveryState<'r>,
    ) -> Result<Option<RecordDeliveryState<'r>>, ReadError> {
        state.is_undecided = status == StagedMessageStatus::Pending;
        if state.is_undecided {
            return Ok(Some(state));
        }
        state.has_destroyed_copy = self.has_indexed_destroyed_copy(record, &state.real_topic)?;
        Ok(state.has_destroyed_copy.then_some(state))
    }

    /// Completes the `state` of a delayed or timer message that has no intact later copy. Either
    /// its delivered copy is destroyed, or it is still to be delivered.
    fn with_schedule_state<'r>(
        &self,
        record: &Record<'_>,
        mut state: RecordDeliveryState<'r>,
    ) -> Result<RecordDeliveryState<'r>, ReadError> {
        let Schedule {
            due_ms,
            was_delivered,
        } = self.schedule_of(record, &state.stored_topic);
        let was_due = due_ms.is_some_and(|due_ms| due_ms <= self.staged.last_write_ms);
        // The progress since an earlier truncation says nothing about the messages that it removed.
        let was_delivered = was_delivered && !self.was_truncated_earlier(record);
        // Recovery rebuilds the key index. After a restart, only the broker's delivery progress
        // shows that a delivered copy once existed.
        let is_in_damage = self.is_before_damage(record)
            && was_due
            && (was_delivered || self.has_indexed_destroyed_copy(record, &state.real_topic)?);
        // A copy in the missing end of the log can be due after the last write that survives.
        state.has_destroyed_copy = is_in_damage || was_delivered && self.lost.lacks_end;
        if !state.has_destroyed_copy {
            state.deliver_at = due_ms;
        }
        Ok(state)
    }

    /// Returns true if a destroyed range follows `record`, and so may have held a copy of it.
    fn is_before_damage(&self, record: &Record<'_>) -> bool {
        let destroyed = &self.staged.destroyed_ranges;
        destroyed.iter().any(|range| range.end > record.offset)
    }

    /// Returns the schedule of a delayed or timer message.
    fn schedule_of(&self, record: &Record<'_>, stored_topic: &str) -> Schedule {
        if stored_topic != topics::SCHEDULE {
            let due_ms = property(record, "TIMER_OUT_MS").and_then(|time| time.parse().ok());
            let was_delivered = due_ms.is_some_and(|due_ms| due_ms < self.timer_read_ms);
            return Schedule {
                due_ms,
                was_delivered,
            };
        }
        // Each delay level has its own queue, and the levels count from 1.
        let level = record.stored.queue_id.saturating_add(1);
        let delivered_to = self.delay_offsets.get(&record.stored.queue_id);
        Schedule {
            due_ms: record
                .store_timestamp
                .map(|time| self.delays.deliver_at(level, time)),
            was_delivered: delivered_to.is_some_and(|end| record.stored.queue_offset < *end),
        }
    }

    /// Returns true if the key index lists a later copy of the message under its real topic, at an
    /// offset that is now destroyed.
    ///
    /// An op record does not distinguish commit from rollback, so this index entry is the only
    /// proof that a transaction was committed.
    fn has_indexed_destroyed_copy(
        &self,
        record: &Record<'_>,
        real_topic: &str,
    ) -> Result<bool, ReadError> {
        let destroyed = &self.staged.destroyed_ranges;
        let Some(key) = property(record, "UNIQ_KEY") else {
            return Ok(false);
        };
        let index = KeyIndex {
            store: self.store,
            settings: &self.settings,
        };
        let copy = index.find_destroyed(real_topic, &key, record.offset, destroyed)?;
        Ok(copy.is_some())
    }

    /// Returns the topic that the producer sent the message to. For a POP retry, that topic is
    /// found only as a suffix of the retry topic's name.
    fn original_topic<'r>(&'r self, record: &Record<'r>, real_topic: &'r str) -> Cow<'r, str> {
        if !topics::is_retry_or_dead_letter(real_topic) {
            return Cow::Borrowed(real_topic);
        }
        let is_suffix = |topic: &&String| {
            real_topic
                .strip_suffix(topic.as_str())
                .is_some_and(|group| group.ends_with(['_', '+']))
        };
        let longest = || {
            self.tables
                .topics
                .keys()
                .filter(is_suffix)
                .max_by_key(|topic| topic.len())
        };
        let named =
            property(record, "RETRY_TOPIC").filter(|topic| !topics::is_retry_or_dead_letter(topic));
        named.unwrap_or_else(|| Cow::Borrowed(longest().map_or(real_topic, String::as_str)))
    }

    /// Encodes a message, unless the filter rejects it.
    fn encode_if_passes_filter(
        &self,
        record: &Record<'_>,
        delivery: &RecordDeliveryState<'_>,
    ) -> Result<Option<EncodedMessage>, Undecodable> {
        let header = parse_header_and_body(record)?;
        let topic = self.original_topic(record, &delivery.real_topic);
        let real_queue_id = if delivery.is_staged {
            property(record, "REAL_QID").and_then(|id| id.parse().ok())
        } else {
            None
        };
        let committed = self.committed_offset(record, &delivery.stored_topic, header.queue_id);
        let message = ExportedMessage {
            topic: &topic,
            broker_name: self.broker_name.as_deref(),
            queue_id: real_queue_id.unwrap_or(header.queue_id),
            queue_offset: (!delivery.is_staged).then_some(header.queue_offset),
            stored_topic: (delivery.stored_topic != topic).then_some(&delivery.stored_topic),
            physical_offset: record.offset,
            keys: property(record, "KEYS"),
            tag: property(record, "TAGS"),
            uniq_key: property(record, "UNIQ_KEY"),
            flag: header.flag,
            properties: message::properties(record.properties)
                .map(|(name, value)| (message::decode_text(name), message::decode_text(value)))
                .collect(),
            born_timestamp: header.born_timestamp,
            store_timestamp: header.store_timestamp,
            deliver_at: delivery.deliver_at,
            transaction: delivery.is_undecided.then_some("open"),
            consumed: committed.map(|committed| header.queue_offset < committed),
            compressed: false,
            skip: delivery.skip,
            body: String::new(),
        };
        if !self.passes_filter(record, &message, &delivery.real_topic) {
            return Ok(None);
        }
        // The body is added last, because decompressing it is the expensive part.
        message
            .encode_with_body(header.body, header.sys_flag)
            .map(Some)
    }

    /// Returns the lowest committed offset in the queue of `record`. It does not apply to a record
    /// that an earlier startup truncated, whose queue offset may now belong to a new message.
    fn committed_offset(&self, record: &Record<'_>, topic: &str, queue_id: i32) -> Option<i64> {
        if self.was_truncated_earlier(record) {
            return None;
        }
        self.committed.get(topic, queue_id)
    }

    /// The filter sees the producer's topic, unless it names only the retry or dead-letter topic
    /// `real_topic`.
    fn passes_filter(
        &self,
        record: &Record<'_>,
        message: &ExportedMessage<'_>,
        real_topic: &str,
    ) -> bool {
        let filter = &self.selection.filter;
        let is_named = real_topic != message.topic
            && filter.names_topic(real_topic)
            && !filter.names_topic(message.topic);
        let topic = if is_named { real_topic } else { message.topic };
        let owned = |text: &Option<Cow<'_, str>>| text.as_deref().map(str::to_owned);
        let row = || MessageRow {
            place: record.place.clone(),
            log_offset: Some(record.offset),
            fate: self.recovered.fate(Some(record.offset)),
            what: RowContent::Message(Box::new(Message {
                topic: topic.to_owned(),
                queue: message.queue_id,
                queue_offset: message.queue_offset.unwrap_or(-1),
                log_offset: record.stored.physical_offset,
                born_ms: message.born_timestamp,
                store_ms: message.store_timestamp,
                tag: owned(&message.tag),
                keys: owned(&message.keys),
                unique_key: owned(&message.uniq_key),
                body_bytes: u64_of(record.body().len()),
            })),
            wrong: Vec::new(),
        };
        *filter == Filter::default() || filter.matches_row(&row(), |name| property(record, name))
    }
}

/// The error for an intact record that has no line in the export.
struct Undecodable;

struct EncodedMessage {
    json: String,
    is_still_compressed: bool,
}

fn parse_header_and_body<'r>(record: &Record<'r>) -> Result<RecordHeaderAndBody<'r>, Undecodable> {
    let mut cursor = Cursor::whole(record.bytes);
    message::parse_size_and_magic(&mut cursor, &mut ()).map_err(|_| Undecodable)?;
    let read_body = true;
    message::parse_header_and_body(&mut cursor, None, read_body, &mut ()).map_err(|_| Undecodable)
}

fn property<'r>(record: &Record<'r>, name: &str) -> Option<Cow<'r, str>> {
    property_value(record.properties, name).map(message::decode_text)
}
