//! All results of analysing a store, in one value. It is the input for reports, and the content of
//! capsules (saved analyses).
//!
//! | module | job |
//! |---|---|
//! | [`inputs`] | the lengths and SHA-256 checksums of the files |
//! | [`aliases`] | replaces topics, groups, folders and message texts with `topic-1`, `group-1`, `name-2` |
//! | `redact` | makes redaction a property of types |
//! | `fields` | says what each field of the evidence holds |
//!
//! `storescope_engine::Analysis::evidence` computes the evidence.

pub mod aliases;
mod fields;
pub mod inputs;
pub mod redact;

use crate::broker::RecoveryOptions;
use crate::contents::consumer_offsets::ConsumerOffsets;
use crate::contents::loss_map::{DamagedRange, PartitionTimes};
use crate::contents::loss_table::LostTopic;
use crate::result::check_report::CheckReport;
use crate::result::losses::Loss;
use crate::result::plan::Plan;
use crate::{Finding, Outcome};
use inputs::InputFile;
use serde::{Deserialize, Serialize};
use storescope_bytes::store::Store;

/// The results of analysing a complete store.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Evidence {
    pub asked: RecoveryOptions,
    /// The warnings and notes from opening the store's files.
    pub findings: Vec<Finding>,
    /// The result of recovery, including the loss counts and the results for other broker releases
    /// that could have written the store.
    pub outcome: Outcome,
    /// The lost messages. `None` if the log is so large that they are only listed when the user
    /// requests it.
    pub losses: Option<Vec<Loss>>,
    pub plans: Option<Vec<Plan>>,
    pub checked: Option<CheckReport>,
    pub positions: Option<ConsumerOffsets>,
    /// The checksums of the store's files. A saved analysis may omit file contents, so saving it
    /// again could not recompute them.
    pub inputs: Option<Vec<InputFile>>,
    /// The lost user messages by topic, the most affected topic first. Unlike `losses`, this covers
    /// the store times of all lost messages. `None` in analyses that were saved by older versions.
    #[serde(default)]
    pub lost_topics: Option<Vec<LostTopic>>,
    /// Warnings about what retention deletes in the first hour after startup.
    #[serde(default)]
    pub first_hour: Vec<Finding>,
    /// The damage in each log. It is empty in analyses that were saved by older versions.
    #[serde(default)]
    pub damage: Vec<DamagedRange>,
    /// The times with which the most affected partitions get an axis without their records.
    #[serde(default)]
    pub times: Vec<PartitionTimes>,
}

impl Evidence {
    /// Returns the saved results of a store that was opened from a saved analysis with partial file
    /// contents. Returns `None` for any other store, or if the results were computed with other
    /// options.
    pub fn from_capsule_if_options_match<'s>(
        store: &'s Store,
        options: &RecoveryOptions,
    ) -> Option<&'s Self> {
        let evidence: &Self = store.precomputed_results()?;
        evidence
            .was_computed_with_options(options)
            .then_some(evidence)
    }

    /// Returns true if these results were computed with the options in `request`. The startup time
    /// is ignored, because it defaults to the current time and so would never match.
    fn was_computed_with_options(&self, options: &RecoveryOptions) -> bool {
        let broker = &self.outcome.broker;
        let is_release = |release: &String| *release == broker.release_option(&broker.release);
        let used = &self.outcome.options.settings;
        let mut settings = options.settings.iter();
        options.has_no_store_edits()
            && options.release.as_ref().is_none_or(is_release)
            && (options.replicas.is_none() || options.replicas == self.asked.replicas)
            && (options.topics.is_empty() || options.topics == self.asked.topics)
            && settings.all(|(key, value)| {
                let stored = self.asked.settings.get(key);
                stored == Some(value)
                    || used.get(key).is_some_and(|used| used.to_string() == *value)
            })
    }
}
