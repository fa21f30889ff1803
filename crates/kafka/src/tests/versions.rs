//! Only recorded runs prove a version, and each proved version has its cases.

use crate::Kafka;
use crate::release::SupportedRelease;
use std::collections::BTreeSet;
use storescope_model::versions::release::ReleaseRuleSet as _;

#[test]
fn versions_are_marked_tested_only_if_the_real_broker_agreed() {
    recorded::releases::assert_tested_versions::<SupportedRelease>(&Kafka);
}

#[test]
fn every_proved_version_has_cases() {
    let cases = recorded::kafka::cases().into_iter();
    let with_cases = BTreeSet::from_iter(cases.map(|case| case.release.as_str()));
    let proved = SupportedRelease::PROVED
        .iter()
        .map(|release| release.name());
    assert_eq!(with_cases, proved.collect());
}
