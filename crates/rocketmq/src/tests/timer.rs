//! The timer wheel's offsets and slots after startup match the real broker. So do the messages that
//! are lost, delivered twice or delivered once.

use super::support::case::{settings_of, unpack};
use super::support::{assert_none, parallel_map, recover, recover_with_state, root, store_of};
use crate::RocketMq;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::StoreBrowser;

const SLOT: u64 = 32;
const SLOTS: u64 = 2 * 7 * 24 * 3600;

/// A timer wheel file that stores only its used slots. The complete file has 38 MB.
struct Wheel(BTreeMap<u64, [u8; 32]>);

impl Wheel {
    fn of(rows: &[Value]) -> Self {
        let rows = rows.iter().map(|row| {
            let number = |at: usize| row[at].as_i64().unwrap();
            let mut bytes = [0; 32];
            for at in 0..3 {
                bytes[at * 8..at * 8 + 8].copy_from_slice(&number(at).to_be_bytes());
            }
            (number(0) as u64 % SLOTS * SLOT, bytes)
        });
        Self(rows.collect())
    }
}

impl ReadAt for Wheel {
    fn size(&self) -> u64 {
        SLOTS * SLOT
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        let from = offset / SLOT * SLOT;
        let next = self.0.range(from..).next();
        next.map(|(at, _)| (*at).max(offset))
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        buf.fill(0);
        let end = offset + buf.len() as u64;
        for (at, row) in self.0.range(offset / SLOT * SLOT..end) {
            for (byte, at) in row.iter().zip(*at..) {
                if let Some(place) = at.checked_sub(offset)
                    && let Some(place) = buf.get_mut(place as usize)
                {
                    *place = *byte;
                }
            }
        }
        Ok(())
    }
}

struct Case {
    label: String,
    golden: Value,
    folder: PathBuf,
}

/// `TIMER=FOLDER` selects newly recorded cases, such as `FOLDER/5.1.4/007`.
fn cases() -> Vec<Case> {
    let folder = std::env::var_os("TIMER")
        .map_or_else(|| root().join("tests/cases/rocketmq/timer"), PathBuf::from);
    let mut cases = Vec::new();
    for release in fs::read_dir(folder).unwrap() {
        for case in fs::read_dir(release.unwrap().path()).unwrap() {
            let folder = case.unwrap().path();
            let Ok(golden) = fs::read(folder.join("timer.json")) else {
                continue;
            };
            let golden: Value = serde_json::from_slice(&golden).unwrap();
            let name = folder.file_name().unwrap().to_string_lossy();
            cases.push(Case {
                label: format!(
                    "{} {name}: {}",
                    golden["version"].as_str().unwrap(),
                    golden["changes"]
                ),
                golden,
                folder: folder.clone(),
            });
        }
    }
    cases.sort_by(|a, b| a.label.cmp(&b.label));
    cases
}

impl Case {
    fn store(&self) -> Store {
        let mut store = store_of(unpack(&self.folder.join("store.tar.zst")));
        if let Some(rows) = self.golden["wheel"].as_array() {
            store.insert(StorePath::new("timerwheel"), Rc::new(Wheel::of(rows)));
        }
        store
    }

    fn recovery_options(&self) -> RecoveryOptions {
        RecoveryOptions {
            release: Some(format!(
                "rocketmq-{}",
                self.golden["version"].as_str().unwrap()
            )),
            settings: settings_of(&self.golden["settings"]),
            at: self.golden["at"].as_i64(),
            ..RecoveryOptions::default()
        }
    }
}

#[test]
fn the_wheel_starts_as_the_real_one_and_delivers_what_that_delivers() {
    let cases = cases();
    let found = parallel_map(&cases, difference);
    assert_none(cases.iter().map(|case| case.label.clone()), found);
}

#[test]
fn every_hazard_of_the_wheel_is_met_in_a_real_store() {
    let cases = cases();
    let met = parallel_map(&cases, |case| {
        let outcome = recover(&case.store(), &case.recovery_options()).outcome;
        let ids = outcome.findings.into_iter().map(|finding| finding.id);
        ids.collect::<Vec<String>>()
    });
    let met: BTreeSet<String> = met.into_iter().flatten().collect();
    for kind in ["lost", "twice", "passed-by", "circle"] {
        let id = format!("hazard-timer-{kind}");
        assert!(met.contains(&id), "{id}: {met:?}");
    }
}

fn difference(case: &Case) -> Option<String> {
    let golden = &case.golden;
    if golden["load"] != true {
        return None;
    }
    let store = case.store();
    let asked = case.recovery_options();
    let outcome = recover_with_state(&store, &asked).outcome;
    let ours = &outcome.state.as_ref().unwrap()["afterLoad"]["timer"];
    for member in [
        "currReadTimeMs",
        "currQueueOffset",
        "flushedWhere",
        "timerLogEnd",
        "slots",
    ] {
        if ours[member] != golden[member] {
            return Some(format!(
                "{member}: want {}, got {}",
                golden[member], ours[member]
            ));
        }
    }
    let told = Deliveries::of(&outcome);
    let real = Deliveries::real(golden, &messages(&store, &asked), &outcome);
    (told != real).then(|| format!("want {real:?}, got {told:?}"))
}

/// The fate of the waiting messages, either as predicted or as observed in the real broker.
#[derive(Debug, Default, PartialEq)]
struct Deliveries {
    lost: i64,
    first_lost: Option<i64>,
    twice: i64,
    first_twice: Option<i64>,
    once: i64,
    passed_by: i64,
    /// True if a chain of timer entries loops. The real broker would never get past it, so the
    /// harness stopped there.
    circle: bool,
}

impl Deliveries {
    fn of(outcome: &Outcome) -> Self {
        let fact = |id: &str, fact: &str| {
            let finding = outcome.findings.iter().find(|finding| finding.id == id)?;
            finding.facts.get(fact)?.as_number()
        };
        let count = |id| fact(id, "messages").unwrap_or(0);
        if fact("hazard-timer-circle", "time").is_some() {
            return Self {
                circle: true,
                ..Self::default()
            };
        }
        Self {
            lost: count("hazard-timer-lost"),
            first_lost: fact("hazard-timer-lost", "first"),
            twice: count("hazard-timer-twice"),
            first_twice: fact("hazard-timer-twice", "first"),
            once: count("timer-late") + count("timer-waits"),
            passed_by: count("hazard-timer-passed-by"),
            circle: false,
        }
    }

    fn real(golden: &Value, messages: &[Message], outcome: &Outcome) -> Self {
        let number = |name: &str| golden[name].as_i64().unwrap();
        if golden["circle"].is_i64() {
            return Self {
                circle: true,
                ..Self::default()
            };
        }
        let mut real = Self {
            passed_by: (number("readTo") - number("queueMax")).max(0),
            ..Self::default()
        };
        let end = outcome.marks[&crate::startup::MAX_OFFSET].after;
        let end = end.unwrap();
        let recalled: BTreeSet<&str> = messages
            .iter()
            .filter(|message| message.recalls && message.offset < end)
            .map(|message| &*message.key)
            .collect();
        let earliest = |known: &mut Option<i64>, due: i64| {
            *known = Some(known.map_or(due, |known| known.min(due)));
        };
        for message in messages {
            let Some(due) = message.due.filter(|_| !message.recalls) else {
                continue;
            };
            let is_queued = message.offset < end && message.queue_offset < number("queueMax");
            let times = ["atOnce", "later", "rolled"];
            let times = times.map(|when| golden[when][&message.key].as_i64().unwrap_or(0));
            let times: i64 = times.iter().sum();
            let copies = messages.iter().filter(|copy| {
                copy.came_out && copy.key == message.key && copy.offset > message.offset
            });
            let copies: Vec<i64> = copies.map(|copy| copy.offset).collect();
            let is_kept = copies.iter().any(|copy| *copy < end);
            if times > 1 || (times == 1 && is_kept) {
                real.twice += 1;
                earliest(&mut real.first_twice, due);
            }
            if times > 0 && copies.is_empty() {
                real.once += 1;
            }
            let is_lost = times == 0 && copies.is_empty() && is_queued;
            if is_lost && !recalled.contains(&*message.key) {
                real.lost += 1;
                earliest(&mut real.first_lost, due);
            }
        }
        real
    }
}

struct Message {
    offset: i64,
    key: String,
    queue_offset: i64,
    due: Option<i64>,
    recalls: bool,
    came_out: bool,
}

/// Returns all messages that involve the timer.
fn messages(store: &Store, asked: &RecoveryOptions) -> Vec<Message> {
    let mut messages = Vec::new();
    let mut add = |line: Value| {
        let properties = &line["properties"];
        let Some(due) = properties["TIMER_OUT_MS"].as_str() else {
            return;
        };
        let waits = line["topic"] == "rmq_sys_wheel_timer";
        let file: i64 = line["file"].as_str().unwrap().parse().unwrap();
        // The properties may be partly damaged.
        let Some(key) = properties["UNIQ_KEY"].as_str() else {
            return;
        };
        messages.push(Message {
            offset: file + line["pos"].as_i64().unwrap(),
            key: key.to_owned(),
            queue_offset: line["queueOffset"].as_i64().unwrap(),
            due: waits.then(|| due.parse().unwrap()),
            recalls: properties["TIMER_DEL_UNIQKEY"].is_string(),
            came_out: properties["TIMER_DEQUEUE_MS"].is_string(),
        });
    };
    let broker = RocketMq;
    broker.dump_log_as_json(store, asked, &mut add).unwrap();
    messages
}
