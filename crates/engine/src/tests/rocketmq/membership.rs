//! Compares a node in controller mode with the real classes: its epochs and identity at startup,
//! its queues before it has a role and as master, and what it truncates as a slave.

use crate::operations;
use analysed::case::StoreFiles;
use analysed::goldens::{goldens_folder, read_goldens};
use analysed::{
    assert_none, case_of, parallel_map, recover_with_state, recovery_options, store_of,
};
use serde_json::Value;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::contents::epochs::Epochs;
use storescope_model::contents::node_pair::{NodePairComparison, SlaveTruncationAction};
use storescope_model::result::outcome::Outcome;
use storescope_model::{Fact, Finding};

/// `MEMBERS=FOLDER` selects newly recorded goldens, such as `FOLDER/5.1.4.jsonl.gz`.
fn goldens() -> Vec<(&'static str, Value)> {
    let folder = goldens_folder("MEMBERS", "rocketmq/membership");
    read_goldens(&folder, &["5.1.4", "5.3.3", "5.5.1"])
}

#[test]
fn a_controllers_node_does_what_the_real_one_did() {
    let goldens = goldens();
    assert!(goldens.len() >= 120);
    let found = parallel_map(&goldens, |(release, golden)| difference(release, golden));
    let labels = goldens
        .iter()
        .map(|(release, golden)| format!("{release} {} of {}", golden["seed"], golden["case"]));
    assert_none(labels, found);
}

fn put(store: &mut StoreFiles, files: &Value) {
    for (name, text) in files.as_object().unwrap() {
        if let Some(text) = text.as_str() {
            // The golden encodes each byte as one character.
            let bytes = text.chars().map(|byte| u8::try_from(byte).unwrap());
            store.files.insert(name.clone(), bytes.collect());
        }
    }
}

struct Node {
    started: RecoveryResult,
    positions: ConsumerOffsets,
}

fn start(store: StoreFiles, asked: &RecoveryOptions) -> Node {
    let store = store_of(store);
    let started = recover_with_state(&store, asked);
    let positions = operations::consumer_offsets(&store, &started, asked).unwrap();
    Node { started, positions }
}

impl Node {
    fn finding_with_id(&self, id: &str) -> Option<&Finding> {
        let mut findings = self.started.outcome.findings.iter();
        findings.find(|finding| finding.id == id)
    }

    /// Returns why the node does not start, in the harness's terms.
    fn fails(&self) -> Option<&'static str> {
        if !self.started.outcome.end.is_loaded() {
            return Some("load");
        }
        let stops = self.finding_with_id("member-epochs-stop");
        stops.map(|_| "NumberFormatException")
    }

    fn end(&self) -> i64 {
        self.positions.commit_log.unwrap().max_offset
    }

    fn queued(&self) -> i64 {
        let queues = self.positions.topics.iter();
        queues.map(|queue| queue.max_offset).sum()
    }
}

/// Returns the total number of queue entries after loading, before the node has a role.
fn queued_at_startup(outcome: &Outcome) -> i64 {
    let queues = &outcome.state.as_ref().unwrap()["afterLoad"]["consumeQueues"];
    let queues = queues.as_array().unwrap().iter();
    queues
        .map(|queue| queue["maxOffsetInQueue"].as_i64().unwrap())
        .sum()
}

fn epochs(told: &Value) -> Epochs {
    let told = told.as_array().unwrap().iter();
    let number = |of: &Value| of.as_i64().unwrap();
    told.map(|epoch| (number(&epoch[0]).try_into().unwrap(), number(&epoch[1])))
        .collect()
}

/// The epoch that the harness's controller gives to a new master.
const NEW_EPOCH: i32 = 100;

fn difference(release: &str, golden: &Value) -> Option<String> {
    let case = case_of(release, golden["case"].as_str().unwrap());
    let mut asked = recovery_options(&case);
    let mode = ("enableControllerMode".to_owned(), "true".to_owned());
    asked.settings.extend([mode]);
    let mut store = case.store();
    put(&mut store, &golden["files"]);
    if let Some(confirmed) = golden["confirmed"].as_i64() {
        let checkpoint = store.files.get_mut("checkpoint").unwrap();
        checkpoint[32..40].copy_from_slice(&confirmed.to_be_bytes());
    }
    match golden["crashed"].as_bool() {
        Some(true) => drop(store.files.insert("abort".to_owned(), Vec::new())),
        Some(false) => drop(store.files.remove("abort")),
        None => {}
    }
    let node = start(store, &asked);
    let mut differs = Vec::new();
    let mut hold = |what: &str, ours: String, theirs: String| {
        if ours != theirs {
            differs.push(format!("{what}: want {theirs}, got {ours}"));
        }
    };
    let text = |value: &Value| format!("{:?}", value.as_str());
    hold(
        "fails",
        format!("{:?}", node.fails()),
        text(&golden["fails"]),
    );
    if node.started.outcome.end.is_loaded() {
        hold("identity", claim(&node), claimed(&golden["identity"]));
    }
    if golden["fails"].is_string() || node.fails().is_some() {
        return (!differs.is_empty()).then(|| differs.join("; "));
    }
    let started = &golden["started"];
    let replica = node.positions.replica.as_ref().unwrap();
    hold("end", replica.end.to_string(), started["end"].to_string());
    hold(
        "confirmOffset",
        replica.confirmed.to_string(),
        started["confirmed"].to_string(),
    );
    let queued = queued_at_startup(&node.started.outcome);
    hold(
        "queued at the start",
        queued.to_string(),
        started["queued"].to_string(),
    );
    let show = |epochs: &Epochs| format!("{:?}", epochs.iter().collect::<Vec<_>>());
    hold(
        "epochs",
        show(&replica.epochs),
        show(&epochs(&started["epochs"])),
    );
    if let Some(master) = golden.get("master") {
        hold(
            "master's end",
            node.end().to_string(),
            master["end"].to_string(),
        );
        hold(
            "queued as master",
            node.queued().to_string(),
            master["queued"].to_string(),
        );
        let own = replica.as_master(node.end(), NEW_EPOCH);
        hold(
            "master's epochs",
            show(&own),
            show(&epochs(&master["epochs"])),
        );
        let is_written = own.last().is_some_and(|(epoch, _)| epoch == NEW_EPOCH);
        let told = node.finding_with_id("member-epoch-unwritten").is_none();
        hold(
            "its epoch is written",
            told.to_string(),
            is_written.to_string(),
        );
    }
    if let Some(slave) = golden.get("slave") {
        let mut store = case.store();
        if let Some(from) = slave["blankFrom"].as_i64().filter(|from| *from >= 0) {
            blank(&mut store, from);
        }
        put(&mut store, &slave["other"]);
        let other = start(store, &asked);
        hold(
            "the other fails",
            format!("{:?}", other.fails()),
            text(&slave["fails"]),
        );
        if slave["then"].is_object() && other.fails().is_none() {
            let pair = NodePairComparison::of(&node.positions, &other.positions);
            let end = slave["then"]["end"].as_i64().unwrap();
            let more = slave["more"].as_i64().unwrap();
            let follower = pair.right.follower.unwrap();
            let expected = match follower {
                SlaveTruncationAction::Never => (false, replica.end),
                SlaveTruncationAction::KeepsAll | SlaveTruncationAction::Unasked => {
                    (true, replica.end)
                }
                SlaveTruncationAction::CutsAtOnce { kept_to, .. } if more > 0 => (true, kept_to),
                SlaveTruncationAction::CutsAtOnce { offset, .. }
                | SlaveTruncationAction::Cuts { offset, .. } => {
                    match begins(&case.store(), offset) {
                        true => (true, offset),
                        false => (false, replica.end),
                    }
                }
            };
            hold(
                "as a slave",
                format!("{expected:?}"),
                format!("{:?}", (slave["follows"] == true, end)),
            );
        }
    }
    (!differs.is_empty()).then(|| differs.join("; "))
}

/// Describes the identity that the node claims or applies for.
fn claim(node: &Node) -> String {
    let of = |id: &str| {
        let facts = &node.finding_with_id(id)?.facts;
        let text = |key: &str| facts.get(key).and_then(Fact::as_text);
        let is_own =
            text("cluster") == Some("DefaultCluster") && text("broker") == Some("broker-a");
        Some((facts.get("id")?.as_number()?, is_own))
    };
    match (of("member-id"), of("member-id-applied")) {
        (Some(own), _) => format!("has {own:?}"),
        (_, Some(applied)) => format!("applies {applied:?}"),
        _ => "asks".to_owned(),
    }
}

fn claimed(identity: &Value) -> String {
    let own = || (identity["id"].as_i64().unwrap(), identity["valid"] == true);
    match identity["state"].as_str().unwrap() {
        "CREATE_METADATA_FILE_DONE" => format!("has {:?}", own()),
        "CREATE_TEMP_METADATA_FILE_DONE" => format!("applies {:?}", own()),
        _ => "asks".to_owned(),
    }
}

/// Zeroes the commit log from an offset on, as if the rest had never been replicated.
fn blank(store: &mut StoreFiles, from: i64) {
    let start = |path: &str| path.strip_prefix("commitlog/")?.parse::<i64>().ok();
    store
        .files
        .retain(|path, _| start(path).is_none_or(|start| start < from));
    for (path, bytes) in &mut store.files {
        if let Some(start) = start(path) {
            let from = usize::try_from(from - start).unwrap().min(bytes.len());
            bytes[from..].fill(0);
        }
    }
}

/// Returns true if a message or a file's end padding begins at a commit log offset.
fn begins(store: &StoreFiles, offset: i64) -> bool {
    store.files.iter().any(|(path, bytes)| {
        let start = path.strip_prefix("commitlog/");
        let start = start.and_then(|name| name.parse::<i64>().ok());
        let (Some(start), mut at) = (start, 0usize) else {
            return false;
        };
        while let Some(size) = bytes.get(at..at + 4) {
            let size = i32::from_be_bytes(size.try_into().unwrap());
            if start + at as i64 == offset {
                return true;
            }
            if size <= 0 {
                return false;
            }
            at += size as usize;
        }
        false
    })
}
