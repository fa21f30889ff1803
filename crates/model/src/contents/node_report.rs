//! A node's own diagnosis in words, as a comparison of nodes shows it. Summary files store it.

use crate::Finding;
use crate::result::advice::AdvisedAction;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storescope_bytes::decode::fields::is_zero;

/// One text by the tag of its language.
pub type Translations = BTreeMap<String, String>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NodeReport {
    pub problems: Vec<NodeProblem>,
    /// The findings whose remedies follow the startup. Those of all nodes are worded together.
    pub later_findings: Vec<Finding>,
    /// This many intact messages stay lost, and can be exported.
    pub exportable: u64,
    /// The later findings in words, as the summaries of earlier releases have it.
    pub after_startup: Option<NodeStep>,
    /// The broker and its version, for the heading of a report.
    pub release: Option<String>,
    /// The time of the newest message.
    pub last_write_ms: Option<i64>,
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
    /// The shorter texts, by the tag of their language.
    #[serde(default)]
    pub labels: BTreeMap<String, ProblemLabels>,
    /// True if starting the node as it is loses messages or stops a service.
    #[serde(default)]
    pub is_serious: bool,
    /// True if a part of the node was not given, or is not simulated.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub limits_result: bool,
    /// Keeps problems apart, and in order, whose sentences become equal when they are redacted.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub rank: usize,
}

impl NodeProblem {
    /// Returns true if only the time since the shutdown causes the problem.
    pub fn is_downtime(&self) -> bool {
        self.labels.values().any(|labels| labels.is_downtime)
    }
}

/// The parts of a problem's description. Only `cause` and `precaution` contain the user's names.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ProblemLabels {
    pub cause: String,
    pub redacted_cause: String,
    /// The worst harm of starting the node as it is, as a clause.
    pub harm: Option<String>,
    pub as_it_is: Vec<String>,
    pub after_steps: Vec<String>,
    /// What to do before the startup, if that is one step which no repair of all nodes takes.
    pub precaution: Option<String>,
    /// True if only the time since the shutdown causes the problem.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_downtime: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeStep {
    pub sentence: Translations,
    /// The parts of each command, between which its line may break.
    pub commands: Vec<Vec<String>>,
}
