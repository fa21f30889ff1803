//! A version is marked as tested only if `cargo xtask matrix` recorded a run for it in
//! the broker's `releases.tsv`, without a difference that is not explained.

use storescope_model::broker::BrokerModel;
use storescope_model::versions::matrix::ReleaseTestResult;
use storescope_model::versions::release::{Release, ReleaseRuleSet};

/// The minimum number of cases for a tested version: 100 named and 100 random ones.
const MIN_CASES: u32 = 200;

/// The versions whose recorded run has one of the known differences in `docs/measurements.md`.
/// Recovery matched in these cases. A run is not repeated to remove one.
const WITH_ONE_KNOWN_DIFFERENCE: [&str; 1] = [
    // In `fuzz-372105659`, Kafka stops reading at an inner message with an unknown codec.
    "0.8.2.2",
];

/// Asserts that a version is marked as tested exactly if it was run and no other case differed.
pub fn assert_tested_versions<K: ReleaseRuleSet>(broker: &dyn BrokerModel) {
    let mut proved = Vec::new();
    for line in broker.all_releases_with_test_status() {
        let release = Release::<K>::parse(&line.release).unwrap();
        assert_eq!(release.known.name(), line.rules_of, "{line:?}");
        let known = u32::from(WITH_ONE_KNOWN_DIFFERENCE.contains(&line.release.as_str()));
        let agrees = matches!(
            line.proof,
            ReleaseTestResult::Run { cases: MIN_CASES.., differences, .. } if differences == known
        );
        assert_eq!(release.is_proved(), agrees, "{line:?}");
        proved.extend(agrees.then_some(line.release));
    }
    assert_eq!(proved, K::all_tested_versions());
}
