//! Tries other versions, settings, edits and simulated faults on a store, and compares the
//! outcomes.
//!
//! The store is never modified: edits apply to a copy of its file list.

pub mod faults;

use crate::input;
use crate::operations;
use std::collections::BTreeMap;
use std::fmt;
use std::rc::Rc;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::{BadRequest, RecoveryOptions, RecoveryResult};
use storescope_model::edit::{self, Edit};
use storescope_model::evidence::Evidence;
use storescope_model::result::difference::verdict_differences;
use storescope_model::result::outcome::{AlternativeReleases, BrokerUsed, EndKind};
use storescope_model::what_if::WhatIf;
use storescope_model::{Outcome, Progress};

/// The reason why a scenario could not be simulated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SimulationError {
    Asked(BadRequest),
    Unread(ReadError),
}

impl From<BadRequest> for SimulationError {
    fn from(bad: BadRequest) -> Self {
        Self::Asked(bad)
    }
}

impl From<ReadError> for SimulationError {
    fn from(error: ReadError) -> Self {
        Self::Unread(error)
    }
}

impl fmt::Display for SimulationError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Asked(bad) => bad.fmt(f),
            Self::Unread(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for SimulationError {}

/// Simulates the startup in a scenario.
pub(crate) fn recover(
    scenario: &WhatIf,
    store: &Store,
    progress: &mut dyn FnMut(Progress),
) -> Result<RecoveryResult, SimulationError> {
    let edited = edit::apply(store, &scenario.edits)?;
    let options = options_with_setting_edits(&scenario.asked, &scenario.edits);
    Ok(operations::recover(&edited, &options, false, progress)?)
}

/// Returns the options with every `Edit::Set` in `edits` applied. These edits change broker
/// settings, which are not in the store's files.
pub(crate) fn options_with_setting_edits(
    options: &RecoveryOptions,
    edits: &[Edit],
) -> RecoveryOptions {
    let mut options = options.clone();
    for edit in edits {
        if let Edit::Set { setting, value } = edit {
            options.override_setting(setting, value);
            for topic in options.topics.values_mut() {
                if let Some(own) = topic.get_mut(setting) {
                    own.clone_from(value);
                }
            }
        }
    }
    options
}

/// Returns the other groups of broker versions that could have written the files, or none if the
/// options name a version.
pub(crate) fn other_release_groups(
    store: &Store,
    options: &RecoveryOptions,
    used: &BrokerUsed,
) -> Vec<Vec<&'static str>> {
    let mut groups = match options.release {
        None => {
            input::model_for(store, options)
                .releases_that_can_start(store)
                .allowed
        }
        Some(_) => Vec::new(),
    };
    let own = used.rules_of.as_ref().unwrap_or(&used.release);
    groups.retain(|group| !group.contains(&own.as_str()));
    groups
}

/// Startups on one store, by the option that selects their version.
pub(crate) type StartupsByVersion = BTreeMap<String, Rc<RecoveryResult>>;

/// The results under the other versions that could have written a store's files.
#[derive(Default)]
pub(crate) struct OtherVersions {
    pub candidates: Vec<AlternativeReleases>,
    /// The search for plans takes these, so that it need not simulate them again.
    pub startups: StartupsByVersion,
}

impl OtherVersions {
    pub(crate) fn without_startups(candidates: &[AlternativeReleases]) -> Self {
        Self {
            candidates: candidates.to_vec(),
            ..Self::default()
        }
    }

    /// Adds the result for a `group` of releases with identical recovery, compared with `outcome`.
    ///
    /// One startup normally covers the group. Its releases can differ in their earlier checks, such
    /// as those of settings, so a release that fails such a check covers only itself.
    fn simulate_group(
        &mut self,
        group: &[&str],
        store: &Store,
        options: &RecoveryOptions,
        outcome: &Outcome,
        describe: fn(&mut Outcome),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(), SimulationError> {
        let trial_options = options.for_trial();
        let mut remaining = group.iter();
        while let Some(release) = remaining.next() {
            let version = outcome.broker.release_option(release);
            let scenario = WhatIf::with_release(&trial_options, version.clone());
            let mut recovery = recover(&scenario, store, progress)?;
            describe(&mut recovery.outcome);

            let fails_early_check = recovery.outcome.end.beside && !outcome.end.beside;
            let mut releases = vec![(*release).to_owned()];
            if !fails_early_check {
                // This startup covers the rest of the group, which ends the loop.
                releases.extend(remaining.by_ref().map(|&name| name.to_owned()));
            }
            self.candidates.push(AlternativeReleases {
                releases,
                differs: verdict_differences(outcome, &recovery.outcome),
                end: recovery.outcome.end.clone(),
            });
            self.startups.insert(version, Rc::new(recovery));
        }
        Ok(())
    }
}

/// Simulates the startup under every other broker version that could have written the files.
/// `describe` adds the sentences to each outcome.
///
/// The result is empty if the options name a version, or if the store has no verdict.
pub(crate) fn simulate_other_versions(
    store: &Store,
    options: &RecoveryOptions,
    outcome: &Outcome,
    describe: fn(&mut Outcome),
    progress: &mut dyn FnMut(Progress),
) -> Result<OtherVersions, SimulationError> {
    if let Some(saved) = Evidence::from_capsule_if_options_match(store, options)
        && saved.asked.release == options.release
    {
        return Ok(OtherVersions::without_startups(&saved.outcome.candidates));
    }
    let mut others = OtherVersions::default();
    let groups = other_release_groups(store, options, &outcome.broker);
    if outcome.end.kind == EndKind::Unreadable {
        return Ok(others);
    }
    for group in groups {
        others.simulate_group(&group, store, options, outcome, describe, progress)?;
        // Keeping them would take more memory than simulating them again takes time.
        if outcome.has_many_files() {
            others.startups.clear();
        }
    }
    Ok(others)
}
