//! The prompt that asks which release wrote the store.

use crate::language::{Language, keys};
use crate::model::Outcome;
use crate::model::ids::totals;
use crate::model::result::difference::ComparedVerdictField;
use crate::model::versions::release::VersionSource;
use crate::view_model::compare::release_chips::{
    ReleaseDifferences, is_simulated_with_any_release,
};
use crate::view_model::compare::side_by_side::describe_main_difference;

/// One option in the prompt that asks the user which release wrote the store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReleaseOption {
    /// The version that the option selects, such as `4.9.3`.
    pub release: String,
    /// All versions that the option stands for, such as `4.9.3, 4.9.8`.
    pub names: String,
    /// How recovery differs with these versions.
    pub what: String,
}

/// Returns the releases that the user can choose from, or none if the user already gave a release
/// or the result does not depend on the release. No release newer than the assumed one is offered,
/// because the assumed release is the newest that fits the files. `release_groups` must be ordered
/// from oldest to newest.
pub fn release_options(
    outcome: &Outcome,
    release_groups: &[Vec<String>],
    others: &[ReleaseDifferences<'_>],
    language: Language,
) -> Vec<ReleaseOption> {
    if outcome.broker.version_source() == VersionSource::Given {
        return Vec::new();
    }
    let is_simulated = |group: &Vec<String>| is_simulated_with_any_release(outcome, group);
    let Some(simulated_index) = release_groups.iter().position(is_simulated) else {
        return Vec::new();
    };
    let offered = release_groups
        .iter()
        .take(simulated_index.saturating_add(1));
    let release_matters = offered
        .clone()
        .flat_map(|group| differences_of(group, others))
        .any(justifies_asking_for_release);
    if !release_matters {
        return Vec::new();
    }
    let mut options = Vec::new();
    for group in offered {
        let Some(oldest) = group.first() else {
            continue;
        };
        let fallback_key = if is_simulated(group) {
            keys::ASK_OWN
        } else {
            keys::ASK_SAME
        };
        options.push(ReleaseOption {
            release: oldest.clone(),
            names: group.join(", "),
            what: describe_main_difference(differences_of(group, others), language)
                .unwrap_or_else(|| language.text(fallback_key).to_owned()),
        });
    }
    options
}

/// Returns how the verdict differs with a group of releases. A group that is not among `others` has
/// no differences.
fn differences_of<'o>(
    group: &[String],
    others: &[ReleaseDifferences<'o>],
) -> &'o [ComparedVerdictField] {
    let other = others.iter().find(|other| other.releases == group);
    other.map(|other| other.differs).unwrap_or_default()
}

/// Returns true if a difference justifies asking the user for the release. A difference only in how
/// much of a healthy log is read is too minor to ask about.
fn justifies_asking_for_release(differs: &ComparedVerdictField) -> bool {
    const READ_TOTALS: [&str; 4] = [
        totals::BLANK,
        totals::KEPT,
        totals::UNREAD,
        totals::UNWRITTEN,
    ];
    !matches!(differs, ComparedVerdictField::Ledger { part, .. } if READ_TOTALS.contains(&part.as_str()))
}
