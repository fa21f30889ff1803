//! The options for one simulated recovery.

use super::{BrokerConf, BrokerUnixUser, InstalledVersion};
use crate::edit::Edit;
use crate::lab_action::SimulatedWriteOrFault;
use crate::{Finding, Outcome};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The options for one simulated recovery. Every field is optional.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecoveryOptions {
    /// The broker version, such as `rocketmq-4.9.3`. Without it, the version is inferred from the
    /// files.
    pub release: Option<String>,
    /// Broker settings under the broker's own names, such as `checkCRCOnRecover` → `false`.
    pub settings: BTreeMap<String, String>,
    /// Topic-level settings, as topic → name → value.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub topics: BTreeMap<String, BTreeMap<String, String>>,
    /// The folder of the store to open, if the input contains several stores.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub store: Option<String>,
    /// The startup time in Unix milliseconds. Retention and timers depend on it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<i64>,
    /// Edits to make on a copy before startup. The caller applies them with
    /// [`crate::edit::apply`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub edits: Vec<Edit>,
    /// Simulated writes and faults to apply after `edits`. The caller applies them with
    /// `storescope_engine::lab::faults::apply_actions`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub actions: Vec<SimulatedWriteOrFault>,
    /// The keys of `settings` that come from the broker's settings file, or `None` without such a
    /// file. An invalid value from the file is handled as the broker would handle it, whereas an
    /// invalid value from the user is an error.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file_settings: Option<BTreeSet<String>>,
    /// The user that runs the broker. Without it, the user is inferred from the owners of the
    /// files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<BrokerUnixUser>,
    /// The settings of the broker's file that name its directories or the broker, such as
    /// `log.dirs` and `brokerName`. They identify the host, so they are never saved.
    #[serde(skip)]
    pub host_settings: BTreeMap<String, String>,
    /// The number of copies of the data, this node included. It applies where the files and
    /// settings do not show the node's role, and 1 always means that this node has the only copy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replicas: Option<u32>,
    /// True if `replicas` is not the user's word, but only says that no replica will send anything.
    #[serde(skip)]
    pub may_have_other_nodes: bool,
    /// True if every replica has the same log as this node, so that a follower fetches nothing.
    #[serde(skip)]
    pub has_equal_replicas: bool,
    /// The times of the restarts to which the steps for an earlier stop have already moved the
    /// groups back.
    #[serde(skip)]
    pub replayed_restarts: Vec<i64>,
    /// The index of the plan that the operator has chosen against the advice. That plan then comes
    /// first, so that the steps are worked out for it.
    #[serde(skip)]
    pub chosen_plan: Option<usize>,
    /// How full the broker's own disk is, in percent. It replaces the usage of the disk that holds
    /// the files, which for a copy is another one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disk_usage: Option<u8>,
    /// True if the user says that the store has no shutdown marker, such as RocketMQ's `abort`. A
    /// selection of files does not show whether that file was only left out.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_no_marker: bool,
    /// True if the user has nothing to restore from. The advice then asks for files only if the
    /// broker cannot serve without them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_no_backup: bool,
    /// The installation that `release` was read from, if the input does not contain it.
    #[serde(skip)]
    pub installed: Option<InstalledVersion>,
    /// True if only the verdict, the counts and the served messages of this recovery are used. The
    /// contents of a rebuilt key index and Kafka's informational log lines are then not worked out.
    #[serde(skip)]
    pub is_trial: bool,
    /// True if only the end of this recovery and its losses are used. RocketMQ's redeliveries, lost
    /// index entries and other hazards are then not searched for.
    #[serde(skip)]
    pub omits_side_effects: bool,
    /// True if the advice is given findings and steps without their facts. A test shows with this
    /// that no decision reads them. The texts are then unusable.
    #[serde(skip)]
    pub withholds_facts: bool,
}

impl RecoveryOptions {
    /// Returns true if recovery runs on the input files with no edits or simulated faults.
    pub fn has_no_store_edits(&self) -> bool {
        self.edits.is_empty() && self.actions.is_empty()
    }

    /// Returns the outcome as the advice sees it; see [`Self::withholds_facts`].
    pub fn input_for_advice<'o>(&self, outcome: &'o Outcome) -> Cow<'o, Outcome> {
        let mut outcome = Cow::Borrowed(outcome);
        if self.withholds_facts {
            let outcome = outcome.to_mut();
            self.withhold_facts(&mut outcome.findings);
            outcome.end.facts.clear();
            Arc::make_mut(&mut outcome.trace)
                .steps
                .iter_mut()
                .for_each(|step| step.facts.clear());
        }
        outcome
    }

    /// Prepares findings for the advice; see [`Self::withholds_facts`].
    pub fn withhold_facts<'f>(&self, findings: impl IntoIterator<Item = &'f mut Finding>) {
        for finding in findings.into_iter().take_while(|_| self.withholds_facts) {
            finding.facts.clear();
        }
    }

    /// Returns these options for a trial; see [`Self::is_trial`].
    pub fn for_trial(&self) -> Self {
        Self {
            is_trial: true,
            ..self.clone()
        }
    }

    /// Returns true if the setting `key` comes from the broker's configuration file and not from
    /// the user.
    pub fn is_set_by_config_file(&self, key: &str) -> bool {
        self.file_settings
            .as_ref()
            .is_some_and(|keys| keys.contains(key))
    }

    /// Returns the value of a setting, also of one that names the broker or its directories.
    pub fn any_setting(&self, key: &str) -> Option<&String> {
        self.settings.get(key).or(self.host_settings.get(key))
    }

    /// Sets a value for the user, so that it no longer counts as one from the settings file.
    pub fn override_setting(&mut self, key: &str, value: &str) {
        self.settings.insert(key.to_owned(), value.to_owned());
        if let Some(keys) = &mut self.file_settings {
            keys.remove(key);
        }
    }

    /// Returns these options, with the unset ones filled in from `conf`: settings, topic settings,
    /// release, startup time and what a capsule's author has stated. Topic settings are taken only
    /// if these options have none.
    ///
    /// A broker reads only one settings file. If one was applied before, the settings that `conf`
    /// took from its file are therefore ignored.
    pub fn with_config(&self, conf: Option<&BrokerConf>) -> Self {
        let mut options = self.clone();
        let Some(conf) = conf else {
            return options;
        };
        options.add_unset_settings(conf);
        if options.topics.is_empty() {
            options.topics.clone_from(&conf.topics);
        }
        options.release = options.release.or_else(|| conf.release.clone());
        options.at = options.at.or(conf.at);
        options.replicas = options.replicas.or(conf.replicas);
        options.disk_usage = options.disk_usage.or(conf.disk_usage);
        options.has_no_marker |= conf.has_no_marker;
        options.has_no_backup |= conf.has_no_backup;
        options
    }

    /// Adds the broker settings of `conf` that are not set yet. Those from its settings file are
    /// recorded as such, or skipped if another file was applied before.
    fn add_unset_settings(&mut self, conf: &BrokerConf) {
        let mut added = conf.settings.clone();
        added.retain(|key, _| !self.settings.contains_key(key));
        if let Some(file_keys) = &conf.file_settings {
            if self.file_settings.is_some() {
                added.retain(|key, _| !file_keys.contains(key));
            } else {
                let unset_keys = file_keys
                    .iter()
                    .filter(|key| !self.settings.contains_key(*key));
                self.file_settings = Some(unset_keys.cloned().collect());
                self.host_settings.clone_from(&conf.host_settings);
            }
        }
        self.settings.extend(added);
    }

    /// Returns these options with the broker version of `outcome`. A startup on changed files needs
    /// this, because another version could be inferred from them.
    pub fn pinned_to_version_of(&self, outcome: &Outcome) -> Self {
        let broker = &outcome.broker;
        Self {
            release: Some(broker.release_option(&broker.release)),
            ..self.clone()
        }
    }
}
