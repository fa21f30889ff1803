//! The short labels (chips) next to the verdict that say whether other broker releases would
//! recover the store differently.

use super::side_by_side::describe_main_difference;
use crate::Tone;
use storescope_language::{Language, Sentence, keys};
use storescope_model::Outcome;
use storescope_model::facts;
use storescope_model::result::difference::ComparedVerdictField;

/// A group of releases that recover identically, with the differences between their verdict and the
/// one that is shown.
#[derive(Clone, Copy, Debug)]
pub struct ReleaseDifferences<'o> {
    /// The versions, such as `4.9.3`.
    pub releases: &'o [String],
    pub differs: &'o [ComparedVerdictField],
}

/// A label that names a set of releases and says how their verdict differs.
#[derive(Clone, Debug, PartialEq)]
pub struct ReleaseChip {
    pub text: Sentence,
    pub tone: Tone,
    pub is_same: bool,
    /// A version such as `4.9.3`. A click on the label compares this version's recovery with the
    /// recovery that is shown.
    pub release: String,
}

/// Returns true if the outcome was simulated with the recovery logic of one of `releases`.
pub fn is_simulated_with_any_release(outcome: &Outcome, releases: &[String]) -> bool {
    let broker = &outcome.broker;
    releases.contains(broker.rules_of.as_ref().unwrap_or(&broker.release))
}

/// Returns one label (chip) for each verdict that other releases would reach. If all releases
/// agree, returns one chip that says so.
pub fn chips<'o>(
    outcome: &Outcome,
    release_groups: &'o [Vec<String>],
    others: &[ReleaseDifferences<'o>],
    language: Language,
) -> Vec<ReleaseChip> {
    let mut verdicts = group_by_differences(others);
    if let [only] = verdicts.as_mut_slice()
        && only.differences.is_empty()
    {
        // All releases agree, so the chip also names those that were simulated.
        let simulated = release_groups
            .iter()
            .find(|group| is_simulated_with_any_release(outcome, group));
        only.releases.extend(simulated.into_iter().flatten());
    } else {
        verdicts.retain(|verdict| !verdict.differences.is_empty());
    }
    let all_releases: Vec<&String> = release_groups.iter().flatten().collect();
    verdicts
        .iter()
        .filter_map(|verdict| verdict.chip(&all_releases, language))
        .collect()
}

/// The releases that reach one verdict, and how it differs from the one that is shown.
struct SharedVerdict<'o> {
    differences: &'o [ComparedVerdictField],
    releases: Vec<&'o String>,
}

impl SharedVerdict<'_> {
    /// Returns a chip that links to the first of the releases, or `None` if there are none.
    fn chip(&self, all_releases: &[&String], language: Language) -> Option<ReleaseChip> {
        let release = *self.releases.first()?;
        let names = format_version_ranges(all_releases, |name| self.releases.contains(&name));
        let is_same = self.differences.is_empty();
        Some(ReleaseChip {
            text: release_difference_label(self.differences, names, language),
            is_same,
            tone: if is_same { Tone::Plain } else { Tone::Warn },
            release: release.clone(),
        })
    }
}

/// Returns each distinct list of differences with the releases that have it.
fn group_by_differences<'o>(others: &[ReleaseDifferences<'o>]) -> Vec<SharedVerdict<'o>> {
    let mut verdicts: Vec<SharedVerdict<'o>> = Vec::new();
    for other in others {
        match verdicts
            .iter_mut()
            .find(|verdict| verdict.differences == other.differs)
        {
            Some(verdict) => verdict.releases.extend(other.releases),
            None => verdicts.push(SharedVerdict {
                differences: other.differs,
                releases: other.releases.iter().collect(),
            }),
        }
    }
    verdicts
}

fn release_difference_label(
    differs: &[ComparedVerdictField],
    releases: String,
    language: Language,
) -> Sentence {
    match describe_main_difference(differs, language) {
        None => language.sentence(keys::CHIP_RELEASES_SAME, &facts! { releases = releases }),
        Some(what) => {
            let facts = facts! { releases = releases, what = what };
            language.sentence(keys::CHIP_RELEASES_DIFFER, &facts)
        }
    }
}

/// Formats the chosen versions as ranges: `4.9–5.1, 5.5`. The patch number is left out if every
/// patch of that minor version is chosen. `releases` must be in ascending order.
pub(super) fn format_version_ranges(
    releases: &[&String],
    is_chosen: impl Fn(&String) -> bool,
) -> String {
    let shorten = |release: &str| {
        let minor = minor_version(release);
        let mut patches = releases
            .iter()
            .filter(|other| minor_version(other) == minor);
        if patches.all(|patch| is_chosen(patch)) {
            minor.to_owned()
        } else {
            release.to_owned()
        }
    };
    let mut ranges = Vec::new();
    for run in releases.split(|release| !is_chosen(release)) {
        let (Some(first), Some(last)) = (run.first(), run.last()) else {
            continue;
        };
        let first = shorten(first);
        let last = shorten(last);
        ranges.push(if first == last {
            first
        } else {
            format!("{first}–{last}")
        });
    }
    ranges.join(", ")
}

/// Returns the minor version of a release: `4.9` for `4.9.3`.
fn minor_version(release: &str) -> &str {
    release.rsplit_once('.').map_or(release, |(line, _)| line)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;

    fn release_groups() -> Vec<Vec<String>> {
        let release_group = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
        vec![
            release_group(&["4.9.3", "4.9.8"]),
            release_group(&["5.1.4"]),
            release_group(&["5.3.3"]),
            release_group(&["5.5.1"]),
        ]
    }

    fn rebuilt_difference(right: u64) -> Vec<ComparedVerdictField> {
        vec![ComparedVerdictField::Count {
            count: "queueEntriesRebuilt".to_owned(),
            left: 12,
            right,
        }]
    }

    /// Returns the release labels (chips) for a recovery with 4.9.3, given the differences of the
    /// three other groups of releases.
    fn chip_texts(differs: [&[ComparedVerdictField]; 3]) -> Vec<(String, String)> {
        let mut outcome = fixture::crashed_outcome();
        "4.9.3".clone_into(&mut outcome.broker.release);
        outcome.broker.rules_of = None;
        let version_groups = release_groups();
        let others: Vec<ReleaseDifferences> = version_groups[1..]
            .iter()
            .zip(differs)
            .map(|(releases, differs)| ReleaseDifferences { releases, differs })
            .collect();
        let chips = chips(&outcome, &version_groups, &others, Language::English);
        let chips = chips.into_iter();
        chips
            .map(|chip| (chip.text.to_string(), chip.release))
            .collect()
    }

    #[test]
    fn one_verdict_under_all_releases_is_one_chip_from_the_oldest_to_the_newest() {
        let facts = storescope_model::facts! { releases = "4.9–5.5" };
        let same = Language::English
            .sentence("chip.releases-same", &facts)
            .to_string();
        assert_eq!(chip_texts([&[], &[], &[]]), [(same, "5.1.4".to_owned())]);
    }

    /// Returns the start of a release label's text, before the description of the difference.
    fn chip_prefix(releases: &str) -> String {
        let facts =
            storescope_model::facts! { releases = releases.to_owned(), what = String::new() };
        Language::English
            .sentence("chip.releases-differ", &facts)
            .to_string()
    }

    #[test]
    fn releases_with_the_same_difference_share_a_chip() {
        let (none, one_less) = (rebuilt_difference(0), rebuilt_difference(11));
        let chips = chip_texts([&none, &one_less, &one_less]);
        let releases: Vec<&str> = chips.iter().map(|chip| chip.1.as_str()).collect();
        assert_eq!(releases, ["5.1.4", "5.3.3"]);
        assert!(chips[0].0.starts_with(&chip_prefix("5.1")), "{chips:?}");
        assert!(chips[1].0.starts_with(&chip_prefix("5.3–5.5")), "{chips:?}");
        let facts = storescope_model::facts! { left = 12i64, right = 11i64 };
        let values = Language::English
            .sentence("candidates.queue-rebuilt", &facts)
            .to_string();
        assert!(chips[1].0.ends_with(&values), "{chips:?}");
    }

    #[test]
    fn a_partly_chosen_minor_version_keeps_its_patch_numbers() {
        let all = ["4.9.2", "4.9.3", "5.0.0"].map(str::to_owned);
        let all: Vec<&String> = all.iter().collect();
        assert_eq!(format_version_ranges(&all, |name| name == "4.9.2"), "4.9.2");
        assert_eq!(
            format_version_ranges(&all, |name| name != "4.9.2"),
            "4.9.3–5.0"
        );
    }

    #[test]
    fn agreeing_releases_get_no_chip_if_another_differs() {
        let none = rebuilt_difference(0);
        let chips = chip_texts([&[], &none, &[]]);
        assert_eq!(chips.len(), 1);
        assert!(chips[0].0.starts_with(&chip_prefix("5.3")), "{chips:?}");
    }

    #[test]
    fn releases_that_are_not_adjacent_are_listed_separately() {
        let none = rebuilt_difference(0);
        let chips = chip_texts([&none, &[], &none]);
        assert!(
            chips[0].0.starts_with(&chip_prefix("5.1, 5.5")),
            "{chips:?}"
        );
    }
}
