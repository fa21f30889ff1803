//! A node's own diagnosis in words, as a comparison of nodes shows it. Summary files store it.

use crate::model::result::advice::AdvisedAction;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// One text by the tag of its language.
pub type Translations = BTreeMap<String, String>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NodeReport {
    pub problems: Vec<NodeProblem>,
    /// What to do once the broker runs.
    pub after_startup: Option<NodeStep>,
}

impl NodeReport {
    pub(super) fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NodeProblem {
    pub id: String,
    pub sentence: Translations,
    /// The logs whose lost entries are the problem. It is empty for any other problem.
    pub logs: Vec<String>,
    /// What must happen before the node is started.
    pub action: AdvisedAction,
    pub lost_as_it_is: Option<u64>,
    pub lost_as_advised: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeStep {
    pub sentence: Translations,
    /// The parts of each command, between which its line may break.
    pub commands: Vec<Vec<String>>,
}
