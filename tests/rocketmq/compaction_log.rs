//! `check` reads the logs of compacted topics, which the broker serves without validating them.

use crate::support::incidents::{json, operation};

/// A page of one queue's log is zeroed, and RocketMQ 5.3.3 could not serve 34 messages from it.
#[test]
fn check_finds_a_zeroed_page_and_blames_no_other_queue() {
    let checked = json(&operation("rocketmq-compaction-page", ""), "check");
    let findings = checked["findings"].as_array().unwrap().iter();
    let damaged: Vec<_> = findings
        .filter(|finding| finding["id"] == "compaction-damaged")
        .map(|finding| &finding["place"]["file"])
        .collect();
    assert_eq!(
        damaged,
        ["compaction/compactionLog/Compact/0/00000000000000000000"]
    );
}
