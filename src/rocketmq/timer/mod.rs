//! Simulates the recovery of the timer wheel (since 5.0), which holds messages scheduled for
//! arbitrary times, and predicts their delivery.
//!
//! The wheel (`TimerWheel`) and its log (`TimerLog`) are recovered after the store has loaded. The
//! simulation then re-enqueues the unread part of the timer topic, drains the slots, and reports
//! the messages that are lost, delivered twice or late.
//!
//! Delay levels use separate queues and are not handled here. Timers in RocksDB and snapshot wheels
//! (5.5) are not simulated; [`crate::rocketmq::open::auxiliary`] reports them.

mod dangling;
mod deliver;
mod fates;
mod findings;
mod log;
mod messages;
mod recover;
mod wheel;

pub(crate) use dangling::{DANGLING_SLOTS, dangling_slot_repair};
pub(crate) use recover::read_checkpoint;

use super::contents::inspect::settings_of;
use super::contents::running::{BrokerStateAfterStartup, RunningBroker};
use super::format::auxiliary::AuxiliaryStore;
use super::format::layout;
use super::format::timer::WHEEL_LENGTH;
use super::open::auxiliary;
use super::options::Settings;
use super::release::Release;
use super::startup::TIMER_TOPIC;
use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::recovery::Finding;
use crate::recovery::result::outcome::{Fate, FileFate};
use crate::store::{ReadError, Store, StorePath};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// The result of simulating the timer's startup.
#[derive(Default)]
struct TimerOutcome {
    findings: Vec<Finding>,
    /// The state of `TimerMessageStore` after its `load()`, as JSON with the broker's field names.
    state: Value,
    /// The write position of each timer log file.
    ends: BTreeMap<StorePath, u64>,
    /// The commit log offsets of the messages that will never be delivered.
    undelivered: BTreeSet<i64>,
}

/// Simulates the timer's startup after the store has recovered, and adds the results to the
/// outcome.
pub fn simulate_recovery(
    original: &Store,
    started: &mut RecoveryResult,
    options: &RecoveryOptions,
    release: &Release,
) -> Result<(), ReadError> {
    let settings = Settings {
        release: release.known,
        ..settings_of(original, options)
    };
    let is_on = settings.timer.wheel_enable && release.known.policy().has_timer_wheel;
    if !is_on || auxiliary::timer_unsupported_reason(original).is_some() {
        return Ok(());
    }
    let Some(running) = RunningBroker::new(started, release).filter(|running| running.serves)
    else {
        return Ok(());
    };
    let wheel = running.disk.find(&recover::wheel_file());
    let wheel = wheel.map_or(0, |wheel| running.disk.size(wheel));
    // A timer wheel file of the wrong size stops the broker, so there is nothing to simulate. The
    // wrong size was reported when the store was opened.
    let is_loaded = wheel == 0 || wheel == WHEEL_LENGTH;
    let waits = running.offset_range(TIMER_TOPIC, 0).max_offset > 0;
    if !is_loaded || !(waits || recover::has_timer_files(running.disk)) {
        return Ok(());
    }
    let newest = started.outcome.map.clock.last();
    let written = newest.map_or(0, |(_, time)| *time);
    let simulated =
        recover_and_predict_deliveries(original, &running, &settings, written, options.at)?;
    let memory = Rc::get_mut(&mut started.memory).and_then(|memory| memory.downcast_mut());
    if let Some(BrokerStateAfterStartup { undelivered, .. }) = memory {
        *undelivered = simulated.undelivered;
    }
    let outcome = &mut started.outcome;
    outcome.findings.extend(simulated.findings);
    record_timer_file_changes(outcome.files_mut(), &simulated.ends);
    let after_load = outcome.state.as_mut();
    if let Some(Value::Object(members)) = after_load.and_then(|state| state.get_mut("afterLoad")) {
        members.insert("timer".to_owned(), simulated.state);
    }
    Ok(())
}

/// Recovers the timer and predicts its deliveries. `written` is the last store time, and `at` the
/// startup time, if given.
fn recover_and_predict_deliveries(
    original: &Store,
    running: &RunningBroker<'_>,
    settings: &Settings,
    written: i64,
    at: Option<i64>,
) -> Result<TimerOutcome, ReadError> {
    // Without a given startup time, assume that the broker restarts at the time of its last write.
    let now = at.unwrap_or(written);
    let queue = running.memory.timer_queue;
    let mut timer = recover::recover_timer(running.disk, running, queue, settings, now)?;
    if let Some(path) = &timer.log.stopped_at {
        let size = settings.timer.mapped_file_size_timer_log;
        return Ok(TimerOutcome {
            findings: vec![findings::wrong_log_size_finding(running.disk, path, size)],
            ..TimerOutcome::default()
        });
    }
    let ends = timer.log.write_positions();
    let slots = timer.wheel.slots();
    let slots = slots.map(|slot| json!([slot.delayed_time, slot.first_pos, slot.last_pos]));
    let state = json!({
        "currReadTimeMs": timer.curr_read_time_ms,
        "currQueueOffset": timer.curr_queue_offset,
        "timerLogEnd": timer.log.files.max_offset(),
        "flushedWhere": timer.process_offset,
        "slots": slots.collect::<Vec<_>>(),
    });
    // The timer's progress is in `config/timercheck`. Without it, every delivered message would
    // seem to be delivered again.
    if !original.is_dir(&layout::config_dir()) {
        return Ok(TimerOutcome {
            state,
            ends,
            ..TimerOutcome::default()
        });
    }
    // Also check the messages that were due in the minute before the last write: recovery may have
    // truncated their delivered copies, and the timer may have been running some seconds late.
    const DELIVERY_MARGIN_MS: i64 = 60_000;
    let since = timer
        .curr_read_time_ms
        .min(written.saturating_sub(DELIVERY_MARGIN_MS));
    let dangling = findings::dangling_slots_finding(&timer);
    let timer_log = fates::scan_timer_log(&timer, since)?;
    let reenqueued =
        deliver::enqueue_unread_timer_messages(&mut timer, running, &settings.timer, now)?;
    let dequeued = deliver::dequeue_all(&timer)?;
    let both = (&reenqueued, &dequeued);
    let fates = fates::predict_message_deliveries(
        original,
        &timer,
        running,
        &timer_log,
        both,
        fates::DeliveryTimes {
            delivered_before: since,
            last_write: written,
            startup: now,
        },
    )?;
    let findings = findings::findings(&timer, &fates, &reenqueued, dequeued.cycle_at, at);
    Ok(TimerOutcome {
        findings: dangling.into_iter().chain(findings).collect(),
        state,
        ends,
        undelivered: fates.lost.iter().map(|message| message.offset).collect(),
    })
}

/// Records what recovery does to the timer's files. `ends` holds the write position of each timer
/// log file.
fn record_timer_file_changes(files: &mut [FileFate], ends: &BTreeMap<StorePath, u64>) {
    for file in files {
        if file.role == AuxiliaryStore::TimerLog.id() {
            file.written = ends.get(&file.path).copied();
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

#[doc(hidden)]
pub use crate::rocketmq::compat::timer::*;
