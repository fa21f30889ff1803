//! A report opens with the cause, the worst harms and the remedy.

use crate::support::incidents::{incident, site};
use crate::support::scratch::Scratch;
use std::fs;

/// Writes a file with `command`, and returns its text with plain spaces and without Markdown.
pub fn written(store: &Scratch, command: &str, name: &str) -> String {
    let file = store.folder.path().join(name);
    store.run(&format!("{command} --force -o {}", file.display()));
    let text = fs::read_to_string(file).unwrap();
    text.replace(['\u{202f}', '\u{a0}'], " ")
        .replace(['*', '`', '\\'], "")
}

/// Asserts that each sentence after the title and the metadata has its words, and that the Chinese
/// opening has as many sentences.
fn assert_opening(store: &Scratch, expected: &[&str]) {
    let [english, chinese] = ["en", "zh"].map(|language| {
        let report = written(store, &format!("report --language {language}"), "report.md");
        assert!(!report.contains('{'), "{report}");
        report.split("\n\n").nth(2).unwrap().to_owned()
    });
    let sentences: Vec<_> = english.split(". ").collect();
    assert_eq!(sentences.len(), expected.len(), "{english}");
    for (sentence, words) in sentences.iter().zip(expected) {
        assert!(sentence.contains(words), "{words}: {english}");
    }
    assert_eq!(chinese.matches('。').count(), expected.len(), "{chinese}");
}

#[test]
fn stuck_consumers_are_named_although_no_message_is_lost() {
    assert_opening(
        &site("kafka-txn-page"),
        &[
            "its log is damaged",
            "__transaction_state-1/00000000000000000178.log has 4 KiB of zeros",
            "producer name-33 will be blocked",
            "consumers would get stuck",
            "repair the store before startup",
        ],
    );
}

#[test]
fn the_assumption_that_decides_the_remedy_is_named() {
    assert_opening(
        &Scratch::unpack("advice/all_clear/rocketmq-several-damages"),
        &[
            "its log is damaged",
            "from the message at offset 2179028",
            "from the message at offset 2280933",
            "369 messages would be lost",
            "saves 351 and leaves at least 18 messages lost",
            "this node has the only copy",
        ],
    );
}

#[test]
fn a_failed_startup_does_not_hide_the_losses() {
    assert_opening(
        &incident("kafka-powercut-jbod"),
        &[
            "A Kafka broker crashed",
            "partition.metadata",
            "has 8 KiB of zeros",
            "startup would fail, and at least 484 records would be lost",
            "saves 323 and leaves at least 161 records lost",
        ],
    );
}

#[test]
fn a_remedy_by_hand_is_spelled_out() {
    assert_opening(
        &site("kafka-kraft-meta-properties-removed"),
        &[
            "A Kafka broker crashed",
            "meta.properties is missing",
            "startup would fail",
            "restore meta.properties from a backup",
        ],
    );
}

#[test]
fn a_harm_that_no_startup_counts_is_no_all_clear() {
    assert_opening(
        &site("kafka-follower-time-index"),
        &[
            "A Kafka broker crashed",
            ".timeindex",
            "consumers could miss records",
            "repair the store",
        ],
    );
}

#[test]
fn an_empty_directory_is_no_healthy_store() {
    assert_opening(
        &site("kafka-empty-after-reboot"),
        &["holds no log", "would lose no record", "volume is mounted"],
    );
}

#[test]
fn the_loss_of_internal_records_is_told_by_its_effect() {
    assert_opening(
        &site("kafka-share-page"),
        &[
            "its log is damaged",
            "__share_group_state-0",
            "173 records would be delivered again",
            "repair the store",
        ],
    );
}

#[test]
fn a_healthy_store_needs_nothing() {
    assert_opening(
        &incident("kafka-healthy"),
        &[
            "no problem was found",
            "has checked the entire log",
            "would lose no record",
            "can be started without a repair",
        ],
    );
}

#[test]
fn every_premise_that_can_decide_has_an_assumption() {
    let english = storescope_language::Language::English;
    let premises = [
        "files.partial",
        "files.partitions-absent",
        "files.segment-absent",
        "role.behind",
        "role.dledger",
        "role.elected",
        "role.outdated",
        "role.replicated",
        "role.unknown",
    ];
    for id in premises {
        assert!(
            english.find(&format!("incident.assumes.{id}")).is_some(),
            "{id}"
        );
    }
}
