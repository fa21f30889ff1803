//! What the program that the user runs says to the one on a node, and what that answers.

use super::wire::Message;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;
use storescope_engine::cluster::peer::{Reply, Request};

/// The program on a node first prints a line with this word and [`PROTOCOL`].
pub const GREETING: &str = "storescope-node ";
/// It must change with any of these messages.
pub const PROTOCOL: &str = "6";

#[derive(Serialize, Deserialize)]
pub enum Order {
    /// This comes first.
    Select {
        name: String,
        path: PathBuf,
        options: Vec<String>,
        timeout: Duration,
    },
    Ask(Request),
    /// Use this undo file, and say what it shows about an earlier run.
    UseUndoFile(PathBuf),
    /// Take the broker's locks, and check that the change is possible. It then waits at each stage.
    Begin(Change),
    Continue,
    /// Check the written files against the node's own promise.
    Verify,
    /// Remove the mark of a verified or reverted repair.
    Finish {
        are_logs_equal: bool,
    },
}

#[derive(Clone, Serialize, Deserialize)]
pub enum Change {
    /// Write what is staged, together with these nodes.
    Repair(Members),
    Complete,
    Revert {
        is_forced: bool,
    },
}

/// The names of the nodes that one repair writes to, by the names of their undo files.
pub type Members = BTreeMap<String, String>;

#[derive(Serialize, Deserialize)]
pub enum Answer {
    Reply(Reply),
    /// The undo file's record, and whether its repair has begun on the store.
    Undo(Option<(RepairRecord, bool)>),
    Done,
    Failed(String),
}

/// What a repair of all nodes does on one. Its undo file stores this as `allNodes` in `plan.json`.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RepairRecord {
    pub members: Members,
    pub changed_files: usize,
    /// The user messages that the node's files show, and that no node has.
    pub lost: u64,
    /// The settings that the repair needs, each as `KEY=VALUE`.
    pub settings: Vec<String>,
    /// The file with the messages that only this node had, and their number.
    pub export: Option<(PathBuf, u64)>,
    /// The number of copies under which the node's losses were counted.
    pub replicas: Option<u32>,
}

impl Message for Order {
    fn attachment(&mut self) -> Option<&mut Vec<u8>> {
        match self {
            Self::Ask(Request::Accept(entries)) => Some(&mut entries.bytes),
            _ => None,
        }
    }
}

impl Message for Answer {
    fn attachment(&mut self) -> Option<&mut Vec<u8>> {
        match self {
            Self::Reply(Reply::Entries(entries)) => Some(&mut entries.bytes),
            _ => None,
        }
    }
}
