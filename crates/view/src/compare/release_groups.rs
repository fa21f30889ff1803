//! Groups of releases that recover a store alike, and their names as ranges.

use storescope_model::Outcome;
use storescope_model::result::difference::ComparedVerdictField;

/// A group of releases that recover identically, with the differences between their verdict and the
/// one that is shown.
#[derive(Clone, Copy, Debug)]
pub struct ReleaseDifferences<'o> {
    /// The versions, such as `4.9.3`.
    pub releases: &'o [String],
    pub differs: &'o [ComparedVerdictField],
}

/// Returns true if the outcome was simulated with the recovery logic of one of `releases`.
pub fn is_simulated_with_any_release(outcome: &Outcome, releases: &[String]) -> bool {
    let broker = &outcome.broker;
    releases.contains(broker.rules_of.as_ref().unwrap_or(&broker.release))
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

    #[test]
    fn adjacent_releases_form_a_range_and_others_are_listed() {
        let all = ["4.9.3", "4.9.8", "5.1.4", "5.3.3", "5.5.1"].map(str::to_owned);
        let ranges = |chosen: &[&str]| {
            format_version_ranges(&all.each_ref(), |it| chosen.contains(&it.as_str()))
        };
        assert_eq!(ranges(&["4.9.3", "4.9.8", "5.1.4"]), "4.9–5.1");
        assert_eq!(ranges(&["4.9.8", "5.3.3", "5.5.1"]), "4.9.8, 5.3–5.5");
    }
}
