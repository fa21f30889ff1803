//! Groups the versions of a broker by the result of their recovery of one store.

use super::release_groups::format_version_ranges;
use super::side_by_side::RecoveryComparison;
use storescope_language::{Language, Sentence, keys};
use storescope_model::harm::Harm;
use storescope_model::ids::{self, totals};
use storescope_model::result::difference::ComparedVerdictField;
use storescope_model::{Fact, facts};

/// Versions whose recoveries have the same result.
pub struct VersionResult<'c> {
    pub releases: Vec<&'c String>,
    /// The versions as ranges, such as `4.9–5.1`.
    pub label: String,
    /// The comparison with the shown recovery, or `None` if the result is that recovery's.
    pub comparison: Option<&'c RecoveryComparison>,
}

/// Returns the distinct results, that of the oldest version first. `simulated` has the groups of
/// versions that recover alike in ascending order, with `None` for that of the shown recovery.
/// `all` also has the versions that were not simulated, which interrupt a range.
pub fn distinct_results<'c>(
    simulated: impl Iterator<Item = (&'c [String], Option<&'c RecoveryComparison>)>,
    all: &[&String],
) -> Vec<VersionResult<'c>> {
    let differences = |comparison: Option<&'c RecoveryComparison>| {
        comparison.map_or::<&[ComparedVerdictField], _>(&[], |it| &it.differs)
    };
    let mut results: Vec<VersionResult<'c>> = Vec::new();
    for (releases, comparison) in simulated {
        let comparison = comparison.filter(|it| !it.differs.is_empty());
        let mut known = results.iter_mut();
        match known.find(|it| differences(it.comparison) == differences(comparison)) {
            Some(result) => result.releases.extend(releases),
            None => results.push(VersionResult {
                releases: releases.iter().collect(),
                label: String::new(),
                comparison,
            }),
        }
    }
    for result in &mut results {
        result.label = format_version_ranges(all, |name| result.releases.contains(&name));
    }
    results
}

/// Says whether the version matters. `is_complete` is true once all versions were simulated.
pub fn headline(results: &[VersionResult<'_>], is_complete: bool, language: Language) -> Sentence {
    let comparisons = results.iter().filter_map(|result| result.comparison);
    let are_details = comparisons
        .flat_map(|comparison| &comparison.differs)
        .all(is_detail);
    let key = match (results.len(), is_complete) {
        (_, false) if are_details => keys::VERSIONS_NOT_COMPARED,
        (..=1, true) => keys::VERSIONS_AGREE,
        (_, true) if are_details => keys::VERSIONS_DIFFER_IN_DETAILS,
        (_, false) => keys::VERSIONS_DIFFER_AT_LEAST,
        (_, true) => keys::VERSIONS_DIFFER,
    };
    let releases = results.first().map_or("", |result| &result.label);
    let facts = facts! { n = results.len(), releases = Fact::word(releases.to_owned()) };
    language.sentence(key, &facts)
}

/// Returns true if a difference changes nothing for producers and consumers.
fn is_detail(field: &ComparedVerdictField) -> bool {
    match field {
        ComparedVerdictField::End { .. } => false,
        ComparedVerdictField::Mark { mark, .. } => mark.0.ends_with("Timestamp"),
        ComparedVerdictField::Ledger { part, .. } => {
            ![totals::CUT_READABLE, totals::CUT_UNREADABLE].contains(&part.as_str())
        }
        ComparedVerdictField::Count { count, .. } => {
            [totals::INDEX_ENTRIES_REBUILT, totals::INDEX_ENTRIES_LOST].contains(&count.as_str())
        }
        ComparedVerdictField::Hazard { hazard, .. } => {
            ids::find(hazard).is_some_and(|(_, effect)| effect.harm == Harm::LostIndex)
        }
    }
}
