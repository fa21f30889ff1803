//! Simulates the recovery of the timer wheel (since 5.0), which holds messages scheduled for
//! arbitrary times, and predicts their delivery.
//!
//! The wheel (`TimerWheel`) and its log (`TimerLog`) are recovered after the store has loaded. The
//! simulation then re-enqueues the unread part of the timer topic, drains the slots, and reports
//! the messages that are lost, delivered twice or late.
//!
//! Delay levels use separate queues and are not handled here. Timers in RocksDB and snapshot wheels
//! (5.5) are not simulated; [`crate::open::auxiliary`] reports them.

mod dangling;
mod deliver;
mod destroyed_copies;
mod enqueued;
mod fates;
mod findings;
mod log;
mod loops;
mod messages;
mod pointers;
mod recover;
mod wheel;

pub(crate) use enqueued::{lacks_only_queue_entry, remove_enqueued};
pub(crate) use log::timer_log_dir;
pub(crate) use messages::TIMER_QUEUE;
pub(crate) use pointers::clear_pointers;
pub(crate) use recover::{checkpoint_file, read_checkpoint};

use super::contents::inspect::settings_of;
use super::contents::key_index::KeyIndex;
use super::contents::running::{BrokerStateAfterStartup, MessageKeys, RunningBroker, TimerRead};
use super::format::auxiliary::AuxiliaryStore;
use super::format::layout;
use super::format::timer::WHEEL_LENGTH;
use super::open::auxiliary;
use super::options::Settings;
use super::release::Release;
use super::startup::TIMER_TOPIC;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::result::outcome::{Fate, FileFate};
use storescope_model::result::plan::Repair;
use storescope_model::{Finding, Outcome};

/// Messages that were due in this period before the last write are checked too: recovery may have
/// truncated their delivered copies, and the timer may have been running some seconds late.
const DELIVERY_MARGIN_MS: i64 = 60_000;

/// Returns the first repair that the timer needs after this startup.
pub(crate) fn required_repair(
    store: &Store,
    outcome: &Outcome,
    settings: &Settings,
    has_no_backup: bool,
) -> Result<Option<Repair>, ReadError> {
    if let Some(repair) = dangling::dangling_slot_repair(store, outcome, settings, has_no_backup)? {
        return Ok(Some(repair));
    }
    loops::loop_repair(store, outcome, settings)
}

/// The result of simulating the timer's startup.
#[derive(Default)]
struct TimerOutcome {
    findings: Vec<Finding>,
    /// The state of `TimerMessageStore` after its `load()`, as JSON with the broker's field names.
    state: Value,
    /// The write position of each timer log file, or `None` if the log fails to load.
    write_positions: Option<BTreeMap<StorePath, u64>>,
    /// The commit log offsets of the messages that will never be delivered.
    undelivered: BTreeSet<i64>,
    /// See [`BrokerStateAfterStartup::expired`].
    expired: BTreeSet<i64>,
    /// See [`BrokerStateAfterStartup::timer_follows_queue`].
    follows_queue: bool,
    /// See [`BrokerStateAfterStartup::timer_deliveries`].
    deliveries: Vec<TimerRead>,
    /// See [`BrokerStateAfterStartup::destroyed_deliveries`].
    destroyed_deliveries: BTreeMap<i64, MessageKeys>,
}

/// Simulates the timer's startup after the store has recovered, and adds the results to the
/// outcome. Does nothing if the broker does not start, or has no timer that can be simulated.
pub fn simulate_recovery(
    original: &Store,
    recovery: &mut RecoveryResult,
    options: &RecoveryOptions,
    release: &Release,
) -> Result<(), ReadError> {
    let settings = Settings {
        release: release.known,
        ..settings_of(original, options)
    };
    if !release.known.policy().has_timer_wheel
        || auxiliary::timer_unsupported_reason(original).is_some()
    {
        return Ok(());
    }
    let Some(running) = RunningBroker::new(recovery, release) else {
        return Ok(());
    };
    if !running.serves || !has_recoverable_timer(&running) {
        return Ok(());
    }
    if !settings.timer.wheel_enable {
        let finding = findings::disabled_timer_finding(running.disk, &settings)?;
        recovery.outcome.findings.extend(finding);
        return Ok(());
    }
    let last_write = running.last_write(&recovery.outcome)?.unwrap_or(0);
    let timer =
        recover_and_predict_deliveries(original, &running, &settings, last_write, options.at)?;
    add_to_recovery(recovery, timer);
    Ok(())
}

/// Adds the timer's results to the broker's memory, the findings, the files and the state dump.
fn add_to_recovery(recovery: &mut RecoveryResult, timer: TimerOutcome) {
    let memory = Rc::get_mut(&mut recovery.memory)
        .and_then(|memory| memory.downcast_mut::<BrokerStateAfterStartup>());
    if let Some(memory) = memory {
        memory.undelivered = timer.undelivered;
        memory.expired = timer.expired;
        memory.timer_follows_queue = timer.follows_queue;
        memory.timer_deliveries = timer.deliveries;
        memory.destroyed_deliveries = timer.destroyed_deliveries;
    }
    let outcome = &mut recovery.outcome;
    outcome.findings.extend(timer.findings);
    if let Some(write_positions) = &timer.write_positions {
        record_timer_file_changes(outcome.files_mut(), write_positions);
    }
    if let Some(state) = &mut outcome.state
        && let Some(Value::Object(members)) = state.get_mut("afterLoad")
    {
        members.insert("timer".to_owned(), timer.state);
    }
}

/// Returns true if the store has timer messages or timer files that the broker can load.
fn has_recoverable_timer(running: &RunningBroker<'_>) -> bool {
    let wheel_file = running.disk.find(&recover::wheel_file());
    let wheel_size = wheel_file.map_or(0, |file| running.disk.size(file));
    // A timer wheel file of the wrong size stops the broker, so there is nothing to simulate. The
    // wrong size was reported when the store was opened.
    if wheel_size != 0 && wheel_size != WHEEL_LENGTH {
        return false;
    }
    let has_messages = running.offset_range(TIMER_TOPIC, TIMER_QUEUE).max_offset > 0;
    has_messages || recover::has_timer_files(running.disk)
}

/// Recovers the timer, and predicts its deliveries if it loads and its progress is known.
/// `last_write` is the last store time.
fn recover_and_predict_deliveries(
    original: &Store,
    running: &RunningBroker<'_>,
    settings: &Settings,
    last_write: i64,
    startup_time: Option<i64>,
) -> Result<TimerOutcome, ReadError> {
    // Without a given startup time, assume that the broker restarts at the time of its last write.
    let now = startup_time.unwrap_or(last_write);
    let mut timer = recover::recover_timer(running, settings, now)?;
    let mut outcome = TimerOutcome::default();
    if let Some(path) = &timer.log.wrong_size_file {
        let file_size = settings.timer.mapped_file_size_timer_log;
        let finding = findings::wrong_log_size_finding(running.disk, path, file_size);
        outcome.findings.push(finding);
        return Ok(outcome);
    }
    outcome.write_positions = Some(timer.log.write_positions());
    outcome.state = state_dump(&timer);
    // The timer's progress is in `config/timercheck`. Without it, every delivered message would
    // seem to be delivered again.
    if !original.is_dir(&layout::config_dir()) {
        return Ok(outcome);
    }

    let times = delivery_times(&timer, running, last_write, now)?;
    // These two calls need the timer as recovered, so they must precede `deliver::run`.
    outcome
        .findings
        .extend(findings::dangling_slots_finding(&timer));
    let timer_log = fates::scan_timer_log(&timer, times.checked_from)?;
    let activity = deliver::run(&mut timer, running, &settings.timer, now)?;
    let input = KeyIndex {
        store: original,
        settings,
    };
    let prediction =
        fates::predict_message_deliveries(input, &timer, running, &timer_log, &activity, times)?;
    let warnings = findings::delivery_warnings(&timer, &prediction, &activity, now);
    let notes = findings::delivery_notes(&timer, &prediction, &activity, startup_time);
    outcome.findings.extend(warnings);
    outcome.findings.extend(notes);
    outcome.undelivered = prediction.lost.iter().map(|lost| lost.offset).collect();
    let oldest_due = now.saturating_sub(timer.wheel.max_lookback_ms());
    let overdue = prediction.lost.iter().filter(|lost| lost.due < oldest_due);
    outcome.expired = overdue.map(|lost| lost.offset).collect();
    outcome.follows_queue = activity.reenqueued.skipped_new_messages == 0;
    outcome.deliveries = activity.reads(now);
    for (offset, original) in prediction.originals_of_destroyed {
        let keys = MessageKeys {
            keys: original.keys,
            uniq_key: original.uniq_key,
        };
        outcome.destroyed_deliveries.insert(offset, keys);
    }
    Ok(outcome)
}

fn delivery_times(
    timer: &recover::TimerStore,
    running: &RunningBroker<'_>,
    last_write: i64,
    startup: i64,
) -> Result<fates::DeliveryTimes, ReadError> {
    let margin_start = last_write.saturating_sub(DELIVERY_MARGIN_MS);
    let delivered_before = timer.curr_read_time_ms.min(margin_start);
    let first_recent = running.first_recent_offset(TIMER_TOPIC, TIMER_QUEUE)?;
    let stored = running.store_time(TIMER_TOPIC, TIMER_QUEUE, first_recent)?;
    Ok(fates::DeliveryTimes {
        checked_from: stored.map_or(delivered_before, |time| time.min(delivered_before)),
        delivered_before,
        last_write,
        startup,
    })
}

/// Returns the timer's state in the format of the state dumps of real brokers.
fn state_dump(timer: &recover::TimerStore) -> Value {
    let slots: Vec<Value> = timer
        .wheel
        .slots()
        .map(|slot| json!([slot.delayed_time, slot.first_pos, slot.last_pos]))
        .collect();
    json!({
        "currReadTimeMs": timer.curr_read_time_ms,
        "currQueueOffset": timer.curr_queue_offset,
        "timerLogEnd": timer.log.files.max_offset(),
        "flushedWhere": timer.process_offset,
        "slots": slots,
    })
}

/// Records what recovery does to the timer's files. `write_positions` holds the write position of
/// each timer log file.
fn record_timer_file_changes(files: &mut [FileFate], write_positions: &BTreeMap<StorePath, u64>) {
    for file in files {
        if file.role == AuxiliaryStore::TimerLog.id() {
            file.written = write_positions.get(&file.path).copied();
            let is_cut = file.written != file.before;
            file.fate = match file.written {
                None => Fate::Deleted,
                Some(_) if is_cut => Fate::Changed,
                Some(_) => Fate::Kept,
            };
            file.after = file.after.filter(|_| file.written.is_some());
        } else if [AuxiliaryStore::TimerWheel, AuxiliaryStore::TimerCheckpoint]
            .iter()
            .any(|kind| file.role == kind.id())
        {
            file.fate = Fate::Changed;
        }
    }
}
