//! Compares a simulated state with the real broker's golden. This file does not use the library, so
//! that `xtask` can include it.

use serde_json::{Map, Value};

/// The members of a golden that describe the harness or its clock, and not the store.
const SKIP: [&str; 8] = [
    "schema",
    "version",
    "scenario",
    "geometry",
    "log",
    "volatile",
    "checkpointFileAfter",
    "reput.reputFromOffsetAtStartSource",
];

/// The members of a Kafka golden that describe how the case was made.
const KAFKA_CASE_METADATA: [&str; 9] = [
    "oracle",
    "scenario",
    "seed",
    "victim",
    "edits",
    "version",
    "config",
    "offlineDirs",
    "pendingTasks",
];

/// Members that are keyed by data. In these, the simulated state must not have extra keys either.
const MAPS: [&str; 7] = [
    "topicQueueTable",
    "filesAfter",
    "changes",
    "snapshots",
    "rootAfter",
    "recoveryPoints",
    "logStartOffsets",
];

/// Members of which only the presence is compared, because the JVM words their values.
const EXCEPTION_MEMBERS: [&str; 2] = ["exception", "error"];

/// Describes the first difference between a simulated RocketMQ state and its golden.
pub fn states(golden: &Value, ours: &Value) -> Option<String> {
    // If the harness timed out during dispatch, its progress depends on timing.
    let still_running = golden["reput"]["outcome"] == "timeout";
    let (mut golden, mut ours) = (normalize_state(golden), normalize_state(ours));
    for state in [&mut golden, &mut ours]
        .into_iter()
        .filter(|_| still_running)
    {
        state["reput"]["reputFromOffset"] = Value::Null;
        state["reput"]["dispatchBehindBytes"] = Value::Null;
        state["dispatchedAfterStart"] = Value::Null;
        state["afterReput"]["checkpoint"] = Value::Null;
    }
    difference(&golden, &ours, "")
}

/// Describes the first difference between a simulated Kafka state and its golden.
pub fn kafka_states(golden: &Value, ours: &Value) -> Option<String> {
    let mut golden = golden.clone();
    if let Value::Object(members) = &mut golden {
        members.retain(|key, _| !KAFKA_CASE_METADATA.contains(&key.as_str()));
    }
    for partition in golden["partitions"].as_array_mut().into_iter().flatten() {
        if let Value::Object(members) = partition {
            members.shift_remove("log");
        }
        if let Some(Value::Object(state)) = partition.get_mut("state") {
            // The log loader does not know these offsets; the replica manager sets them.
            state.retain(|key, _| key != "highWatermark" && key != "lastStableOffset");
        }
    }
    difference(&golden, ours, "")
}

/// Describes the first value of `want` that is missing or different in `got`.
pub fn difference(want: &Value, got: &Value, path: &str) -> Option<String> {
    if SKIP.contains(&path) {
        return None;
    }
    let key = path.rsplit(['.', '[']).next().unwrap_or("");
    if EXCEPTION_MEMBERS.contains(&key) {
        return (want.is_null() != got.is_null()).then(|| describe_mismatch(path, want, got));
    }
    match (want, got) {
        (Value::Object(want), Value::Object(got)) => {
            let lacking = want.iter().find_map(|(name, value)| {
                let here = if path.is_empty() {
                    name.clone()
                } else {
                    format!("{path}.{name}")
                };
                match got.get(name) {
                    _ if SKIP.contains(&here.as_str()) => None,
                    Some(got) => difference(value, got, &here),
                    None => Some(format!("{here}: missing (want {})", short(value))),
                }
            });
            let extra = || {
                got.keys()
                    .find(|name| MAPS.contains(&key) && !want.contains_key(*name))
            };
            lacking.or_else(|| {
                extra().map(|name| format!("{path}: has {name}, which the broker has not"))
            })
        }
        (Value::Array(want), Value::Array(got)) => {
            let pairs = want.iter().zip(got).enumerate();
            let first = pairs
                .into_iter()
                .find_map(|(i, (want, got))| difference(want, got, &format!("{path}[{i}]")));
            let lengths = (want.len() != got.len())
                .then(|| format!("{path}: want {} items, got {}", want.len(), got.len()));
            first.or(lengths)
        }
        // The broker names a new file after the current time.
        (Value::String(want), Value::String(got))
            if want.starts_with("<new-") && got.starts_with("<new-") =>
        {
            None
        }
        _ => (want != got).then(|| describe_mismatch(path, want, got)),
    }
}

fn describe_mismatch(path: &str, want: &Value, got: &Value) -> String {
    format!("{path}: want {}, got {}", short(want), short(got))
}

fn short(value: &Value) -> String {
    let text = value.to_string();
    if text.chars().count() <= 120 {
        text
    } else {
        text.chars().take(117).chain("...".chars()).collect()
    }
}

/// Normalizes a state: expands `"same"`, and removes values that come only from the harness's clock
/// or log.
pub fn normalize_state(state: &Value) -> Value {
    let mut state = state.clone();
    let load = state.get("afterLoad").cloned();
    if let (Some(load), Some(reput)) = (&load, state.get_mut("afterReput")) {
        if reput == "same" {
            *reput = load.clone();
        } else if let Value::Object(members) = reput {
            for (name, value) in members.iter_mut().filter(|(_, value)| *value == "same") {
                *value = load.get(name).cloned().unwrap_or(Value::Null);
            }
        }
    }
    if let Some(Value::Object(reput)) = state.get_mut("reput")
        && reput
            .get("outcome")
            .is_some_and(|outcome| outcome != "caughtUp")
    {
        reput.insert("outcome".to_owned(), Value::from("not caught up"));
    }
    // After a failed load, the harness knows what was read only from log lines, which may be
    // missing.
    if state["load"]["result"] != true
        && let Some(Value::Object(recovery)) = state.get_mut("recovery")
    {
        let kept = |name: &String| {
            ![
                "startFile",
                "startFileMatchedCheckpoint",
                "visitedFiles",
                "endedBy",
            ]
            .contains(&name.as_str())
        };
        let left: Map<String, Value> = recovery
            .clone()
            .into_iter()
            .filter(|(name, _)| kept(name))
            .collect();
        *recovery = left;
    }
    state
}
