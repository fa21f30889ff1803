//! The files show which versions can have written them, and only recorded runs prove a version.

use crate::RocketMq;
use crate::open::detect_version::detect_version;
use crate::release::SupportedRelease;
use recorded::releases::assert_tested_versions;
use recorded::{case_of, store_of};

#[test]
fn properties_end_with_a_separator_from_5_2_on() {
    let has_sign = |release| {
        let narrowed = detect_version(&store_of(case_of(release, "clean-lag").store())).unwrap();
        let mut ids = narrowed.findings.iter().map(|finding| &finding.id);
        ids.any(|id| id == "release-properties-closed")
    };
    assert!(has_sign("5.3.3") && !has_sign("5.1.4"));
}

#[test]
fn versions_are_marked_tested_only_if_the_real_broker_agreed() {
    assert_tested_versions::<SupportedRelease>(&RocketMq);
}
