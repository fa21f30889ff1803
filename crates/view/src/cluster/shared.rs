//! The result of a cluster as its author saw it, from which its report and its capsule are made.

use super::words::invocation_for_copies;
use crate::summary::{Invocation, past_startup_finding};
use serde::{Deserialize, Serialize};
use storescope_language::{Language, Sentence};
use storescope_model::Finding;
use storescope_model::contents::replicas::ReplicaComparison;

/// The user's choices for the startup of all nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ClusterStartup {
    pub release: Option<String>,
    /// The startup time in Unix milliseconds.
    pub at: Option<i64>,
    /// True if that was in the past when the result was saved, so that it is no advice.
    pub is_past: bool,
}

impl ClusterStartup {
    /// Returns the arguments that repeat `comparison`, with placeholders for the nodes.
    pub fn invocation(&self, comparison: &ReplicaComparison) -> Invocation {
        let options = [
            ("--broker", self.release.clone()),
            ("--at", self.at.map(|time| time.to_string())),
        ];
        let options = options.into_iter();
        let options = options.filter_map(|(name, value)| Some((name.to_owned(), value?)));
        let mut invocation = invocation_for_copies(comparison);
        invocation.options.splice(0..0, options);
        invocation
    }

    /// Says that the startup is in the past, if it is.
    pub fn past_notice(&self, language: Language) -> Option<Sentence> {
        let at = self.at.filter(|_| self.is_past)?;
        Some(language.finding(&past_startup_finding(at)))
    }
}

/// A comparison of nodes, with the choices that it was made under.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SharedCluster {
    pub startup: ClusterStartup,
    pub comparison: ReplicaComparison,
    /// Why the names files beside an opened capsule were not used.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Finding>,
}
