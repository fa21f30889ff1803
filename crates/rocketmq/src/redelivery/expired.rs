//! Finds the undecided transactions that the broker discards because it was down for too long.
//!
//! The transaction check does not ask the producer about a half message that was sent more than
//! `fileReservedTime` ago, even if retention keeps its file.
//!
//! Source: `TransactionalMessageServiceImpl#needSkip`, which is the same from 4.3.0 to 5.5.1.

use super::{
    DelayedOrHalfMessage, LAST_CHECK, NO_DUE_TIME, QueueReader, TRANSACTION_QUEUE,
    TransactionCheckOffsets,
};
use crate::analysis::retention::{hours_for_another_week, retention_ms};
use crate::contents::running::{BrokerStateAfterStartup, RunningBroker};
use crate::format::layout::{self, QueueKey};
use crate::format::message::property_value;
use crate::format::topics;
use crate::ids;
use crate::options::Settings;
use crate::records::Record;
use crate::release::Release;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::RecoveryResult;
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::result::plan::Repair;
use storescope_model::retention::Downtime;
use storescope_model::{Fact, Finding, Hazard, Scope, Severity};

pub(crate) const RETENTION_SETTING: &str = "fileReservedTime";

/// By default, the first check runs at most this long after startup.
const FIRST_CHECK_MS: i64 = 60_000;

/// The last stored form of a transaction's half message.
struct HalfMessage {
    message: DelayedOrHalfMessage,
    log_offset: i64,
    /// The producer's time of sending, which every later form keeps.
    born: i64,
    /// True if the check has asked so often that it gives up, whatever the age.
    is_given_up: bool,
}

impl HalfMessage {
    fn from_record(record: &Record<'_>, queue_offset: i64) -> Option<Self> {
        const BORN_TIMESTAMP_AT: usize = 40;
        let born = record.bytes.get(BORN_TIMESTAMP_AT..)?.first_chunk()?;
        let checks = property_value(record.properties, "TRANSACTION_CHECK_TIMES");
        Some(Self {
            message: DelayedOrHalfMessage::from_record(record, NO_DUE_TIME)?.at_entry(queue_offset),
            log_offset: record.offset,
            born: i64::from_be_bytes(*born),
            is_given_up: checks == Some(LAST_CHECK),
        })
    }
}

/// Records the transactions that a startup at the time `startup` discards, in the broker's memory
/// and as a finding. Without `config/`, the progress of the check is unknown and nothing is
/// claimed.
pub(crate) fn add_expired_transactions(
    original: &Store,
    recovery: &mut RecoveryResult,
    release: &Release,
    settings: &Settings,
    startup: i64,
) -> Result<(), ReadError> {
    let running = RunningBroker::new(recovery, release);
    let Some(running) = running.filter(|running| running.serves && layout::has_config(original))
    else {
        return Ok(());
    };
    let half_queue = running.offset_range(topics::HALF, TRANSACTION_QUEUE);
    if half_queue.max_offset == 0 {
        return Ok(());
    }
    let downtime = Downtime {
        stopped: running.last_write(&recovery.outcome)?.unwrap_or(startup),
        startup,
    };
    let first_check = startup.saturating_add(FIRST_CHECK_MS);
    let born_before = first_check.saturating_sub(retention_ms(settings));
    // A short outage is to blame for nothing this old, so an ordinary restart reads no message.
    if !downtime.is_to_blame(Some(born_before)) {
        return Ok(());
    }
    let mut reader = QueueReader {
        running,
        window: None,
    };
    let committed = TransactionCheckOffsets::read(original, release.known)?;
    let undecided = reader.undecided_half_messages(&committed)?;
    let mut expired = reader.last_forms(&undecided)?;
    expired.retain(|half| {
        !half.is_given_up && half.born < born_before && downtime.is_to_blame(Some(half.born))
    });
    expired.sort_by_key(|half| half.log_offset);

    let finding = expiry_finding(&expired, settings, startup);
    recovery.outcome.findings.extend(finding);
    let memory = Rc::get_mut(&mut recovery.memory)
        .and_then(|memory| memory.downcast_mut::<BrokerStateAfterStartup>());
    if let Some(memory) = memory {
        let offsets = expired.iter().map(|half| half.log_offset);
        memory.undelivered.extend(offsets.clone());
        memory.expired.extend(offsets);
    }
    Ok(())
}

impl QueueReader<'_> {
    /// Returns the last form of each `undecided` half message, unless that form is decided or its
    /// real topic has the message. Each check stores a half message again.
    fn last_forms(
        &mut self,
        undecided: &[DelayedOrHalfMessage],
    ) -> Result<Vec<HalfMessage>, ReadError> {
        let open = BTreeSet::from_iter(undecided.iter().map(|half| half.source.1));
        let Some(first) = undecided.first() else {
            return Ok(Vec::new());
        };
        let mut by_key = BTreeMap::new();
        for offset in self.offsets_to_read(topics::HALF, TRANSACTION_QUEUE, Some(first.source.1)) {
            let record = self.read(topics::HALF, TRANSACTION_QUEUE, offset)?;
            if let Some(half) = record.and_then(|record| HalfMessage::from_record(&record, offset))
            {
                by_key.insert(half.message.key.clone(), half);
            }
        }
        // The op record of a commit can be lost in a crash. A commit can also refer to an earlier
        // form, so its copy is searched from the first one.
        let mut seen = BTreeSet::new();
        let first_forms = undecided.iter().filter(|half| seen.insert(&half.key));
        let first_forms: Vec<_> = first_forms.cloned().collect();
        for committed in self.find_duplicates(&first_forms)? {
            by_key.remove(&committed.key);
        }
        let forms = by_key.into_values();
        Ok(forms
            .filter(|half| open.contains(&half.message.source.1))
            .collect())
    }
}

fn expiry_finding(expired: &[HalfMessage], settings: &Settings, startup: i64) -> Option<Finding> {
    let oldest = expired.iter().min_by_key(|half| half.born)?;
    let (topic, _) = &oldest.message.queue;
    let facts = facts! {
        messages = expired.len(),
        topic = Fact::topic(topic.as_str()),
        first = oldest.born,
        hours = settings.file_reserved_time,
        enough = Fact::word(hours_for_another_week(oldest.born, startup).to_string()),
    };
    let place = Some(oldest.message.location.clone());
    let half_queue = QueueKey {
        topic: topics::HALF.to_owned(),
        id: TRANSACTION_QUEUE,
    };
    let mut finding = Finding::new(ids::TRANSACTIONS_EXPIRE, Severity::Warning, place, facts)
        .about(Scope::setting(RETENTION_SETTING))
        .about(Scope::queue(half_queue.label()));
    finding.hazard = Some(Hazard {
        messages: Some(u64_of(expired.len())),
        later: true,
        ..Hazard::default()
    });
    Some(finding)
}

/// Returns the repair that sets the retention time to `hours`, so that the check asks the
/// producers.
pub(crate) fn keep_transactions(hours: String) -> Repair {
    let edit = Edit::Set {
        setting: RETENTION_SETTING.to_owned(),
        value: hours,
    };
    Repair::new(ids::REPAIR_RETENTION_RAISED, vec![edit]).about(Scope::setting(RETENTION_SETTING))
}
