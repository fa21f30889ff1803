//! The single recommended action for a store. Every command, the web page and the report get it
//! from [`AdvisedAction::of`].

use super::basis::{StatedPremise, Subject};
use serde::{Deserialize, Serialize};

/// The recommended action for a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum AdvisedAction {
    /// Start the broker without repairs. This is advised if nothing will be lost, if no repair can
    /// save the lost messages, or if other replicas will send them again.
    Start,
    /// Apply the best repair plan before starting.
    Repair,
    /// Get files from a replica or a backup before starting.
    Restore,
    /// Change a setting, a permission or the version before starting.
    Configure,
    /// The analysis is incomplete.
    Unknown,
}

/// The recommended action and its explanation, as the `advice` member of the JSON output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Advice {
    pub action: AdvisedAction,
    /// The advice as an English sentence, for users who read the JSON output.
    pub sentence: String,
    /// The premises of the advice, one for each subject.
    #[serde(default)]
    pub basis: Vec<StatedPremise>,
    /// The subjects that are not settled and could change the action.
    #[serde(default, rename = "dependsOn")]
    pub depends_on: Vec<Subject>,
}

impl AdvisedAction {
    /// Returns the id that is used in JSON and in style sheets.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Start => "start",
            Self::Repair => "repair",
            Self::Restore => "restore",
            Self::Configure => "configure",
            Self::Unknown => "unknown",
        }
    }
}
