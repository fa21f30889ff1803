//! The store map at each step shows the effect of the steps so far, and at the last step it matches
//! the real broker.
//!
//! The map is compared with an independent replay of the changes. Queue ends, marks, byte totals
//! and counts are compared with the store's bytes before startup and with the golden after it.

use super::support;
use super::support::case::{Case, StoreFiles};
use super::support::sampling::sample;
use super::support::{
    cases, compare, parallel_map, recover, recover_with_state, recovery_options, shared_outcome,
    store_of,
};
use crate::RocketMq;
use crate::startup::PROCESS_OFFSET;
use serde_json::Value as Json;
use std::collections::{BTreeMap, HashSet};
use std::ops::Range;
use storescope_model::Phase;
use storescope_model::broker::StartupSimulator;
use storescope_model::replay::map::{LaneKind, StoreMap, StoreStateAtStep};
use storescope_model::replay::sub_steps::RunOfMessages;
use storescope_model::replay::trace::{Change, LaneEnd, LaneMove, Step};
use storescope_model::result::outcome::{Fate, Outcome};

/// The state of the files, lanes, log and marks as plain values that can be compared.
#[derive(Clone, Debug, Default, PartialEq)]
struct Replay {
    files: Vec<(String, usize, u64, bool)>,
    lanes: Vec<(String, LaneEnd, i64, i64)>,
    log: Vec<(i64, i64, u64, bool)>,
    marks: BTreeMap<String, Option<i64>>,
}

impl Replay {
    fn before(map: &StoreMap) -> Self {
        let files = map.files.iter();
        let lanes = map.lanes.iter();
        Self {
            files: files
                .map(|file| (file.path.to_string(), file.lane, file.size, false))
                .collect(),
            lanes: lanes
                .map(|lane| (lane.name.clone(), LaneEnd::EMPTY, 0, 0))
                .collect(),
            ..Self::default()
        }
    }

    fn shown(now: &StoreStateAtStep) -> Self {
        let files = now.files.iter();
        let lanes = now.lanes.iter();
        let log = now.log.iter();
        let marks = now.marks.iter();
        Self {
            files: files
                .map(|now| {
                    (
                        now.file.path.to_string(),
                        now.file.lane,
                        now.wrote,
                        now.deleted,
                    )
                })
                .collect(),
            lanes: lanes
                .map(|now| (now.lane.name.clone(), now.end, now.rebuilt, now.cut))
                .collect(),
            log: log
                .map(|range| (range.from, range.to, range.messages, range.filler))
                .collect(),
            marks: marks
                .map(|(mark, to)| (mark.0.clone().into_owned(), *to))
                .collect(),
        }
    }

    /// Applies a step's changes. Panics if a change refers to an unknown file or lane, because the
    /// map would silently omit it.
    fn step(&mut self, step: &Step) {
        for change in &step.changes {
            match change {
                Change::Wrote { file, to, .. } => self.files[*file].2 = *to,
                Change::Deleted { file } => self.files[*file].3 = true,
                Change::Created { path, lane, .. } => {
                    self.files.push((path.to_string(), *lane, 0, false))
                }
                Change::Verified { from, to, messages } => {
                    self.log.push((*from, *to, *messages, false))
                }
                Change::Filler { from, to } => self.log.push((*from, *to, 0, true)),
                Change::Mark { mark, to, .. } => {
                    self.marks.insert(mark.0.clone().into_owned(), *to);
                }
                Change::NewLane { lane } => {
                    self.lanes.push((lane.name.clone(), LaneEnd::EMPTY, 0, 0))
                }
                Change::Lane {
                    lane,
                    from,
                    to,
                    how,
                } => {
                    let lane = &mut self.lanes[*lane];
                    // A rebuilt lane continues from the same number of entries, but at a later
                    // message.
                    let goes_on = *how == LaneMove::Rebuilt || from.entries == 0;
                    let goes_on = goes_on && lane.1.entries == from.entries;
                    assert!(
                        *how == LaneMove::Read || lane.1 == *from || goes_on,
                        "{}: at {:?}, moved from {from:?}",
                        lane.0,
                        lane.1
                    );
                    lane.1 = *to;
                    let more = to.entries - from.entries;
                    match how {
                        LaneMove::Read => {}
                        LaneMove::Rebuilt => lane.2 += more,
                        LaneMove::Cut | LaneMove::Destroyed => lane.3 -= more,
                    }
                }
            }
        }
    }
}

/// A reason why a check does not apply to a case. A case is counted under the first reason that
/// applies.
struct Skip {
    reason: &'static str,
    /// The number of cases that may be skipped for this reason.
    max: usize,
    applies: fn(&Case, &Outcome) -> bool,
}

const NO_STATE: Skip = Skip {
    reason: "the real broker did not start, so the golden has no state",
    max: 69,
    applies: |case, _| last_state(case).is_none(),
};

const NO_TRUNCATION: Skip = Skip {
    reason: "recovery does not reach the truncation step",
    max: 100,
    applies: |_, outcome| truncation(outcome).is_none(),
};

const IGNORED_FILES: Skip = Skip {
    reason: "the broker ignores files that are still on disk",
    max: 25,
    applies: |_, outcome| ignores_later_files(outcome),
};

/// Runs a check on every case that has a valid golden, and reports the failures.
fn for_every_case(check: impl Fn(&Case, &Outcome) -> Result<(), String> + Sync) {
    check_cases(cases(), &[], check);
}

/// Runs a check on those `cases` that have a valid golden and none of the `skips`. Reports the
/// failures, and limits the skipped cases.
fn check_cases(
    mut cases: Vec<Case>,
    skips: &[Skip],
    check: impl Fn(&Case, &Outcome) -> Result<(), String> + Sync,
) {
    cases.retain(|case| !case.is_excused());
    let (reasons, failed): (Vec<_>, Vec<_>) = parallel_map(&cases, |case| {
        let outcome = shared_outcome(case);
        match skips.iter().find(|skip| (skip.applies)(case, outcome)) {
            Some(skip) => (Some(skip.reason), None),
            None => {
                let error = check(case, outcome).err();
                (
                    None,
                    error.map(|error| format!("\n{}\n    {error}", case.label())),
                )
            }
        }
    })
    .into_iter()
    .unzip();
    for skip in skips {
        let skipped = cases
            .iter()
            .zip(&reasons)
            .filter(|(_, reason)| **reason == Some(skip.reason));
        let skipped: Vec<String> = skipped.map(|(case, _)| case.label()).collect();
        support::assert_few_skipped(skip.reason, &skipped, skip.max);
    }
    let failed: Vec<String> = failed.into_iter().flatten().collect();
    assert!(
        failed.is_empty(),
        "{} of {} cases fail:{}",
        failed.len(),
        cases.len(),
        failed[..failed.len().min(20)].concat()
    );
}

/// Returns true if the broker ignores a file of the wrong length and all later ones, as 4.4 to
/// 4.9.2 do. They stay on disk and on the map.
fn ignores_later_files(outcome: &Outcome) -> bool {
    let mut steps = outcome.trace.steps.iter();
    steps.any(|step| step.rule.ends_with("-rest-passed-by"))
}

/// Returns true if a queue's end is the end of its last message. In 4.4 it is the message's
/// beginning.
fn ends_with_its_message(case: &Case) -> bool {
    case.release != "4.4.0"
}

fn same<T: PartialEq + std::fmt::Debug>(what: &str, want: &T, ours: &T) -> Result<(), String> {
    if want == ours {
        Ok(())
    } else {
        Err(format!("{what}: want {want:?}, ours {ours:?}"))
    }
}

#[test]
fn the_map_at_every_step_is_the_replay_of_the_steps_up_to_it() {
    for_every_case(|_, outcome| {
        let Outcome { map, trace, .. } = outcome;
        let mut replay = Replay::before(map);
        same("step 0", &replay, &Replay::shown(&map.at(trace, 0)))?;
        for (n, step) in (1u32..).zip(&trace.steps) {
            same("number", &n, &step.number)?;
            replay.step(step);
            same(
                &format!("step {n}, {}", step.rule),
                &replay,
                &Replay::shown(&map.at(trace, n)),
            )?;
        }
        Ok(())
    });
}

/// Returns the golden's state after startup, if the broker got that far.
fn last_state(case: &Case) -> Option<Json> {
    let golden = compare::normalize_state(&case.golden);
    let reached = |stage: &str| golden.get(stage).filter(|state| state.is_object()).cloned();
    reached("afterReput").or_else(|| reached("afterLoad"))
}

fn shown_at_the_end(outcome: &Outcome) -> StoreStateAtStep {
    outcome.map.at(&outcome.trace, u32::MAX)
}

fn lane<'m>(
    now: &'m StoreStateAtStep,
    kind: LaneKind,
    name: &str,
) -> Option<&'m storescope_model::replay::map::LaneState> {
    now.lanes
        .iter()
        .find(|now| now.lane.kind == kind && now.lane.name == name)
}

fn queue_name(queue: &Json) -> String {
    format!("{}/{}", queue["topic"].as_str().unwrap(), queue["queueId"])
}

#[test]
fn at_the_last_step_the_queues_end_where_the_real_ones_do() {
    check_cases(cases(), &[NO_STATE], |case, outcome| {
        let state = last_state(case).unwrap();
        let now = shown_at_the_end(outcome);
        for queue in state["consumeQueues"].as_array().unwrap() {
            let name = queue_name(queue);
            let files = queue["files"].as_array().unwrap();
            let Some(lane) = lane(&now, LaneKind::Queue, &name) else {
                same(
                    &format!("files of {name}, which has no lane"),
                    &0,
                    &files.len(),
                )?;
                continue;
            };
            if files.is_empty() && !lane.known {
                continue; // an empty directory has nothing to read or show
            }
            same(
                &format!("entries of {name}"),
                &queue["maxOffsetInQueue"],
                &Json::from(lane.end.entries),
            )?;
            same(
                &format!("maxPhysicOffset of {name}"),
                &queue["maxPhysicOffset"],
                &Json::from(lane.end.log_offset),
            )?;
        }
        Ok(())
    });
}

#[test]
fn at_the_last_step_the_log_and_its_files_end_where_the_real_ones_do() {
    check_cases(cases(), &[NO_STATE, IGNORED_FILES], |case, outcome| {
        let state = last_state(case).unwrap();
        let now = shown_at_the_end(outcome);
        let log = &state["commitLog"];
        let process_offset = outcome
            .marks
            .get(&PROCESS_OFFSET)
            .and_then(|moved| moved.after);
        // Without a log file there is no log end, and the golden has 0.
        if !case.golden["commitLogFilesBefore"]
            .as_array()
            .unwrap()
            .is_empty()
        {
            same(
                "processOffset",
                &case.golden["recovery"]["processOffset"],
                &Json::from(process_offset),
            )?;
        }
        let mut files: Vec<(&str, u64)> = now
            .files
            .iter()
            .filter(|now| now.file.lane == 0 && !now.deleted)
            .map(|now| (now.file.path.name(), now.wrote))
            .collect();
        files.sort();
        let theirs: Vec<(&str, u64)> = log["files"]
            .as_array()
            .unwrap()
            .iter()
            .map(|file| {
                (
                    file["name"].as_str().unwrap(),
                    file["wrotePosition"].as_u64().unwrap(),
                )
            })
            .collect();
        same("files of the log", &theirs, &files)
    });
}

#[test]
fn at_the_last_step_the_index_files_hold_as_many_entries_as_the_real_ones() {
    check_cases(cases(), &[NO_STATE], |case, outcome| {
        let state = last_state(case).unwrap();
        let now = shown_at_the_end(outcome);
        let deleted: HashSet<usize> = now
            .files
            .iter()
            .filter(|now| now.deleted)
            .map(|now| now.file.lane)
            .collect();
        let lanes = now.lanes.iter().enumerate();
        let ours: Vec<i64> = lanes
            .filter(|(no, now)| {
                now.lane.kind == LaneKind::Index && now.known && !deleted.contains(no)
            })
            .map(|(_, now)| now.end.entries)
            .collect();
        let theirs: Vec<i64> = state["index"]
            .as_array()
            .unwrap()
            .iter()
            .map(|file| file["indexCount"].as_i64().unwrap().max(1) - 1)
            .collect();
        same("entries of each index file", &theirs, &ours)
    });
}

/// A queue's files before startup, and the settings needed to read them.
struct QueueBefore<'s> {
    files: Vec<(i64, &'s [u8])>,
}

impl<'s> QueueBefore<'s> {
    fn of(store: &'s StoreFiles, name: &str) -> Self {
        let folder = format!("consumequeue/{name}/");
        let files = store.files.iter();
        let files = files.filter_map(|(path, bytes)| {
            Some((path.strip_prefix(&folder)?.parse().ok()?, bytes.as_slice()))
        });
        Self {
            files: files.collect(),
        }
    }

    /// Returns the end at the first invalid entry, searching from the third-last file as
    /// `ConsumeQueue#recover` does.
    fn end(&self) -> LaneEnd {
        let mut end = LaneEnd::EMPTY;
        for (start, bytes) in &self.files[self.files.len().saturating_sub(3)..] {
            let mut good = 0;
            for unit in bytes.chunks_exact(20) {
                let offset = i64::from_be_bytes(unit[..8].try_into().unwrap());
                let size = i32::from_be_bytes(unit[8..12].try_into().unwrap());
                if offset < 0 || size <= 0 {
                    break;
                }
                good += 1;
                end.log_offset = offset + i64::from(size);
            }
            end.entries = start / 20 + good;
            if good < i64::try_from(bytes.len()).unwrap() / 20 {
                break;
            }
        }
        end
    }
}

impl QueueBefore<'_> {
    /// Returns the number of entries up to the end, over all files.
    fn units(&self) -> i64 {
        self.files
            .first()
            .map_or(0, |(first, _)| (self.end().entries - first / 20).max(0))
    }
}

/// Returns the step at which truncation begins.
fn truncation(outcome: &Outcome) -> Option<&Step> {
    outcome
        .trace
        .steps
        .iter()
        .find(|step| step.rule == "mark.process-offset")
}

#[test]
fn before_the_truncation_step_the_old_ends_of_the_queues_are_shown() {
    check_cases(cases(), &[NO_TRUNCATION, IGNORED_FILES], |case, outcome| {
        let truncation = truncation(outcome).unwrap();
        let before = outcome.map.at(&outcome.trace, truncation.number - 1);
        let store = case.store();
        for now in before
            .lanes
            .iter()
            .filter(|now| now.lane.kind == LaneKind::Queue && now.known)
        {
            let name = &now.lane.name;
            let queue = QueueBefore::of(&store, name);
            if queue.files.is_empty() {
                continue; // the queue was created during the scan
            }
            let old = queue.end();
            same(
                &format!("entries of {name}"),
                &(old.entries + now.rebuilt),
                &now.end.entries,
            )?;
            same(&format!("cut of {name}"), &0, &now.cut)?;
            if now.rebuilt == 0 && ends_with_its_message(case) {
                same(
                    &format!("log offset of {name}"),
                    &old.log_offset,
                    &now.end.log_offset,
                )?;
            }
        }
        Ok(())
    });
}

#[test]
fn the_ledger_accounts_for_every_byte_of_the_log() {
    for_every_case(|case, outcome| {
        let ledger = &outcome.ledger;
        same("sum", &ledger.total.bytes, &support::sum_of_parts(ledger))?;
        let is_log = |path: &str| {
            path.strip_prefix("commitlog/")
                .is_some_and(|name| !name.contains('/'))
        };
        let on_disk = case
            .store()
            .files
            .iter()
            .filter(|(path, _)| is_log(path))
            .map(|(_, bytes)| bytes.len() as u64)
            .sum();
        same("total", &on_disk, &ledger.total.bytes)
    });
}

#[test]
fn the_ledger_counts_every_message_where_the_entire_log_is_read() {
    // This is the log of `crash-intact` without queues, index and checkpoint, so the scan begins at
    // the first file.
    let case = support::case("crash-cq-deleted-all-rescan");
    let dump = support::case("crash-intact").dump().unwrap();
    let messages = dump.iter().filter(|line| line["end"].is_null()).count() as u64;
    let ledger = recover(&store_of(case.store()), &recovery_options(&case))
        .outcome
        .ledger;
    assert_eq!(ledger.kept.messages, Some(messages));
    assert_eq!(ledger.total.messages, Some(messages));
    assert_eq!(
        (
            ledger.cut_readable.bytes,
            ledger.cut_unreadable.bytes,
            ledger.unread.bytes
        ),
        (0, 0, 0)
    );
    let end = &case.golden["afterReput"]["commitLog"];
    assert_eq!(end, "same");
    assert_eq!(
        Json::from(ledger.kept.bytes + ledger.blank.bytes),
        case.golden["afterLoad"]["commitLog"]["maxOffset"]
    );
}

/// Counts the entries that truncation accepts unchecked after the queue's own recovery rejected
/// them. A queue that loses all its files restarts at 0, which does not count.
fn unchecked_entries(outcome: &Outcome) -> i64 {
    let lanes = shown_at_the_end(outcome).lanes;
    let truncation = outcome
        .trace
        .steps
        .iter()
        .filter(|step| step.phase == Phase::Truncate);
    truncation
        .flat_map(|step| &step.changes)
        .map(|change| match change {
            Change::Lane {
                lane,
                from,
                to,
                how: LaneMove::Read,
            } if lanes[*lane].lane.kind == LaneKind::Queue => (to.entries - from.entries).max(0),
            _ => 0,
        })
        .sum()
}

#[test]
fn rebuilt_and_truncated_queue_entries_add_up_to_the_real_brokers_total() {
    check_cases(cases(), &[NO_STATE, IGNORED_FILES], |case, outcome| {
        let state = last_state(case).unwrap();
        let store = case.store();
        let counts = outcome.counts;
        let lanes = outcome.map.lanes.iter();
        let names = lanes
            .filter(|lane| lane.kind == LaneKind::Queue)
            .map(|lane| lane.name.clone());
        let before: i64 = names
            .map(|name| QueueBefore::of(&store, &name).units())
            .sum();
        // Blank entries at the front of a file do not count.
        let blank = serde_json::json!([0, i32::MAX, 0]);
        let after = state["consumeQueues"].as_array().unwrap().iter();
        let after: usize = after
            .map(|queue| {
                queue["units"]
                    .as_array()
                    .unwrap()
                    .iter()
                    .filter(|unit| **unit != blank)
                    .count()
            })
            .sum();
        let rebuilt = i64::try_from(counts.queue_entries_rebuilt).unwrap();
        let cut = i64::try_from(counts.queue_entries_cut).unwrap();
        let believed = unchecked_entries(outcome);
        let found = before + rebuilt + believed - cut;
        same(
            &format!("{before} before, {rebuilt} rebuilt, {believed} believed, {cut} cut; after"),
            &(after as i64),
            &found,
        )
    });
}

/// Returns the key hash and log offset of each entry in an index file before startup. Entry 0 is
/// never used.
fn entries_before(bytes: &[u8], slots: usize) -> Vec<(i64, i64)> {
    let count = bytes
        .get(36..40)
        .map_or(0, |count| i32::from_be_bytes(count.try_into().unwrap()));
    let entry = |n: usize| {
        let at = 40 + slots * 4 + n * 20;
        let entry = bytes.get(at..at + 20)?;
        let hash = i32::from_be_bytes(entry[..4].try_into().unwrap());
        Some((
            i64::from(hash),
            i64::from_be_bytes(entry[4..12].try_into().unwrap()),
        ))
    };
    (1..usize::try_from(count).unwrap_or(0))
        .map_while(entry)
        // A corrupt count also covers entries that were never written.
        .filter(|entry| *entry != (0, 0))
        .collect()
}

#[test]
fn rebuilt_and_lost_index_entries_add_up_to_the_real_brokers_total() {
    check_cases(cases(), &[NO_STATE], |case, outcome| {
        let state = last_state(case).unwrap();
        let store = case.store();
        let counts = outcome.counts;
        let slots = case.golden["geometry"]["maxHashSlotNum"].as_u64().unwrap() as usize;
        let (mut rebuilt, mut present, mut kept) = (0, HashSet::new(), HashSet::new());
        for file in state["index"].as_array().unwrap() {
            let path = format!("index/{}", file["name"].as_str().unwrap());
            let count_before = store.files.get(&path).and_then(|bytes| bytes.get(36..40));
            let count_before = count_before.map_or(1, |count| {
                i32::from_be_bytes(count.try_into().unwrap()).max(1)
            });
            rebuilt += file["indexCount"].as_i64().unwrap().max(1) - i64::from(count_before);
            for entry in file["entries"].as_array().unwrap() {
                present.insert((entry[0].as_i64().unwrap(), entry[1].as_i64().unwrap()));
            }
            kept.insert(path);
        }
        same(
            "rebuilt",
            &rebuilt,
            &i64::try_from(counts.index_entries_rebuilt).unwrap(),
        )?;
        let deleted = outcome
            .files
            .iter()
            .filter(|file| file.role == "index" && file.before.is_some() && file.after.is_none());
        let deleted: HashSet<String> = deleted.map(|file| file.path.to_string()).collect();
        for path in &deleted {
            same(&format!("{path} is gone"), &false, &kept.contains(path))?;
        }
        let end = case.golden["recovery"]["processOffset"].as_i64().unwrap();
        // An entry that points into a missing file was already invalid.
        let log = store.files.iter().filter_map(|(path, bytes)| {
            let start: i64 = path.strip_prefix("commitlog/")?.parse().ok()?;
            Some(start..start + bytes.len() as i64)
        });
        let log: Vec<Range<i64>> = log.collect();
        let is_there = |offset| offset < end && log.iter().any(|file| file.contains(&offset));
        let lost = deleted
            .iter()
            .flat_map(|path| entries_before(&store.files[path], slots))
            .filter(|entry| is_there(entry.1) && !present.contains(entry))
            .count();
        same(
            "lost",
            &lost,
            &usize::try_from(counts.index_entries_lost).unwrap(),
        )
    });
}

/// Playback can stop at any message of a run. The map then shows what was written up to that
/// message, and nothing later.
#[test]
fn inside_a_run_the_map_is_that_of_the_message() {
    let runs = std::sync::atomic::AtomicU64::new(0);
    check_cases(sample(cases(), 3), &[], |case, outcome| {
        let store = store_of(case.store());
        let units = units_by_queue(&recover_with_state(&store, &recovery_options(case)).outcome);
        // A dispatch that loops forever meets the same messages again, so its run is not a range of
        // the log.
        let goes_round = outcome.end.rule.as_deref() == Some("reput.goes-round");
        for step in &outcome.trace.steps {
            let Some(run) = RunOfMessages::of(step)
                .filter(|run| !goes_round || run.stretch.phase == Phase::Scan)
            else {
                continue;
            };
            let moments = RocketMq
                .record_playback_steps(
                    &store,
                    &recovery_options(case),
                    run.stretch,
                    u32::MAX,
                    &mut |_| {},
                )
                .map_err(|bad| format!("{bad:?}"))?;
            let Some(last) = moments.moments.len().checked_sub(1) else {
                return Err(format!("step {} has no moments", step.number));
            };
            runs.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
            same("messages", &run.messages, &(moments.moments.len() as i64))?;
            let end = moments.map(|step| outcome.map.at(&outcome.trace, step), last);
            let whole = outcome.map.at(&outcome.trace, step.number);
            same("lanes at the end of the run", &ends(&whole), &ends(&end))?;
            same("read", &read(&whole), &read(&end))?;
            let log_end = whole.log.iter().map(|range| range.to).max();
            for at in 0..=last {
                let moment = &moments.moments[at];
                let now = moments.map(|step| outcome.map.at(&outcome.trace, step), at);
                for lane in now.lanes.iter().filter(|lane| lane.rebuilt > 0) {
                    let Some((first, units)) = units.get(&lane.lane.name) else {
                        continue;
                    };
                    let at = (lane.end.entries - first) as usize;
                    if let Some((offset, size)) = at.checked_sub(1).and_then(|at| units.get(at)) {
                        let size = if ends_with_its_message(case) {
                            *size
                        } else {
                            0
                        };
                        same(
                            "the queue's last unit",
                            &(offset + size),
                            &lane.end.log_offset,
                        )?;
                    }
                    // A message whose stored offset is past the log end moves its queue's end
                    // there.
                    let in_log = Some(lane.end.log_offset) <= log_end;
                    if in_log && lane.end.log_offset > moment.log_offset {
                        return Err(format!(
                            "{} is ahead of {}",
                            lane.lane.name, moment.log_offset
                        ));
                    }
                }
            }
        }
        Ok(())
    });
    assert!(runs.into_inner() > 300, "runs were looked into");
}

/// Returns the ends of the lanes. A new queue without entries is left out, because it appears only
/// with the run's step.
fn ends(now: &StoreStateAtStep) -> Vec<(String, LaneEnd, i64)> {
    let lanes = now.lanes.iter().filter(|lane| lane.end.entries > 0);
    lanes
        .map(|lane| (lane.lane.name.clone(), lane.end, lane.rebuilt))
        .collect()
}

/// Returns the numbers of messages and log bytes that were read.
fn read(now: &StoreStateAtStep) -> (u64, i64) {
    let ranges = now.log.iter().filter(|range| !range.filler);
    ranges.fold((0, 0), |(messages, bytes), range| {
        (messages + range.messages, bytes + range.to - range.from)
    })
}

/// Returns each queue after startup: its first queue offset, and the log offset and size of each
/// entry.
fn units_by_queue(outcome: &Outcome) -> BTreeMap<String, (i64, Vec<(i64, i64)>)> {
    let state = outcome.state.as_ref();
    let queues = state.and_then(|state| {
        let after = state.get("afterReput").or_else(|| state.get("afterLoad"))?;
        after["consumeQueues"].as_array().cloned()
    });
    let mut found = BTreeMap::new();
    for queue in queues.unwrap_or_default() {
        let first = queue["files"][0]["name"].as_str();
        let first = first.and_then(|name| name.parse::<i64>().ok()).unwrap_or(0) / 20;
        let units = queue["units"].as_array().unwrap().iter();
        let units = units.map(|unit| (unit[0].as_i64().unwrap(), unit[1].as_i64().unwrap()));
        found.insert(queue_name(&queue), (first, units.collect()));
    }
    found
}

/// Trailing zeros were never written, so removing them does not count as truncation.
#[test]
fn a_file_is_marked_truncated_only_if_it_loses_data() {
    let whole = ["clean-shutdown", "crash-intact"];
    for_every_case(|case, outcome| {
        let cut = |role: &str| {
            let mut files = outcome.files.iter();
            files.any(|file| file.role == role && file.fate == Fate::Cut)
        };
        let ledger = &outcome.ledger;
        let bytes = ledger.cut_readable.bytes + ledger.cut_unreadable.bytes;
        if cut("commitLog") && bytes == 0 {
            return Err("a log file is cut, and the ledger has nothing that is".to_owned());
        }
        if whole.contains(&case.name.as_str()) && (cut("commitLog") || cut("consumeQueue")) {
            return Err("nothing is lost, and a file is cut".to_owned());
        }
        if case.name == "crash-torn-tail-body" && !cut("commitLog") {
            return Err("no log file is cut".to_owned());
        }
        Ok(())
    });
}
