//! The timer wheel (5.0), in which messages wait that are due at any time: its start behind the store's, and what becomes of them.
//!
//! | file | tells |
//! |---|---|
//! | [`wheel`] | `TimerWheel`: slots |
//! | [`log`] | `TimerLog`: a record for each message that waits |
//! | [`messages`] | those messages, out of the commit log |
//! | [`recover`] | `TimerMessageStore#recover` |
//! | [`deliver`] | what is read again, and what comes out of the slots |
//! | [`fates`] | which messages are lost, delivered twice or late |
//! | [`told`] | all that as findings |
//!
//! Not here: delay levels, which have queues of their own; timers in RocksDB, and a wheel that is written as snapshots (5.5), of which
//! [`crate::rocketmq::open::beside`] says that they are not followed.

mod deliver;
mod fates;
mod log;
mod messages;
mod recover;
mod told;
mod wheel;

use super::contents::inspect::options_of;
use super::contents::running::{Memory, Running};
use super::format::beside::Beside;
use super::format::timer::WHEEL_LENGTH;
use super::open::beside;
use super::options::Options;
use super::release::Release;
use super::start::TIMER_TOPIC;
use crate::broker::{Asked, Recovered};
use crate::recovery::Finding;
use crate::recovery::outcome::{Fate, FileFate};
use crate::store::{ReadError, Store, StorePath};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// What the timer's start comes to.
#[derive(Default)]
struct Followed {
    findings: Vec<Finding>,
    /// The timer's store behind its `load()`, under the broker's names.
    state: Value,
    /// How far each file of its log is written.
    ends: BTreeMap<StorePath, u64>,
    /// Where messages stand in the log that are never delivered.
    undelivered: BTreeSet<i64>,
}

/// Starts the timer's store behind a start, and adds to the outcome what that comes to.
pub fn follow(
    found: &Store,
    started: &mut Recovered,
    asked: &Asked,
    release: &Release,
) -> Result<(), ReadError> {
    let options = Options {
        release: release.known,
        ..options_of(found, asked)
    };
    let is_on = options.timer.wheel_enable && release.known.policy().has_timer_wheel;
    if !is_on || beside::timer_not_followed(found).is_some() {
        return Ok(());
    }
    let Some(running) = Running::of(started, release).filter(|running| running.serves) else {
        return Ok(());
    };
    let wheel = running.disk.find(&recover::wheel_file());
    let wheel = wheel.map_or(0, |wheel| running.disk.size(wheel));
    // Of a wheel of another length it was told where it was found: the broker stops at it.
    let is_loaded = wheel == 0 || wheel == WHEEL_LENGTH;
    let waits = running.ends(TIMER_TOPIC, 0).max_offset > 0;
    if !is_loaded || !(waits || recover::is_there(running.disk)) {
        return Ok(());
    }
    let newest = started.outcome.map.clock.last();
    let written = newest.map_or(0, |(_, time)| *time);
    let followed = start(found, &running, &options, written, asked.at)?;
    let memory = Rc::get_mut(&mut started.memory).and_then(|memory| memory.downcast_mut());
    if let Some(Memory { undelivered, .. }) = memory {
        *undelivered = followed.undelivered;
    }
    let outcome = &mut started.outcome;
    outcome.findings.extend(followed.findings);
    tell_files(outcome.files_mut(), &followed.ends);
    let after_load = outcome.state.as_mut();
    if let Some(Value::Object(members)) = after_load.and_then(|state| state.get_mut("afterLoad")) {
        members.insert("timer".to_owned(), followed.state);
    }
    Ok(())
}

fn start(
    found: &Store,
    running: &Running<'_>,
    options: &Options,
    written: i64,
    at: Option<i64>,
) -> Result<Followed, ReadError> {
    // Whoever does not say when it is started, starts it where it stopped.
    let now = at.unwrap_or(written);
    let queue = running.memory.timer_queue;
    let mut timer = recover::recover(running.disk, running, queue, options, now)?;
    if let Some(path) = &timer.log.stopped_at {
        let size = options.timer.mapped_file_size_timer_log;
        return Ok(Followed {
            findings: vec![told::log_length(running.disk, path, size)],
            ..Followed::default()
        });
    }
    let ends = timer.log.ends();
    let slots = timer.wheel.slots();
    let slots = slots.map(|slot| json!([slot.delayed_time, slot.first_pos, slot.last_pos]));
    let state = json!({
        "currReadTimeMs": timer.curr_read_time_ms,
        "currQueueOffset": timer.curr_queue_offset,
        "timerLogEnd": timer.log.files.max_offset(),
        "flushedWhere": timer.process_offset,
        "slots": slots.collect::<Vec<_>>(),
    });
    // What came out of the wheel last may have been cut off the log; and a wheel may be some seconds late.
    const LATE: i64 = 60_000;
    let since = timer.curr_read_time_ms.min(written.saturating_sub(LATE));
    let known = fates::known(&timer, since)?;
    let again = deliver::read_again(&mut timer, running, &options.timer, now)?;
    let out = deliver::out(&timer)?;
    let both = (&again, &out);
    let fates = fates::fates(found, &timer, running, &known, both, (since, written, now))?;
    Ok(Followed {
        findings: told::findings(&timer, &fates, &again, out.circle, at),
        state,
        ends,
        undelivered: fates.lost.iter().map(|message| message.offset).collect(),
    })
}

/// What becomes of the timer's files. `ends`: how far each file of its log is written.
fn tell_files(files: &mut [FileFate], ends: &BTreeMap<StorePath, u64>) {
    for file in files {
        if file.role == Beside::TimerLog.word() {
            file.written = ends.get(&file.path).copied();
            let is_cut = file.written != file.before;
            file.fate = match file.written {
                None => Fate::Deleted,
                Some(_) if is_cut => Fate::Changed,
                Some(_) => Fate::Kept,
            };
            file.after = file.after.filter(|_| file.written.is_some());
        } else if [Beside::TimerWheel, Beside::TimerCheckpoint]
            .iter()
            .any(|kind| file.role == kind.word())
        {
            file.fate = Fate::Changed;
        }
    }
}
