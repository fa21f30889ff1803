//! A selection of a healthy store's files raises no unconditional alarm.

use crate::support::aged::{aged, index};
use crate::support::incidents::{action, json, operation, zero_middle_page};
use crate::support::scratch::{Scratch, list, stdout};
use crate::support::steps::{commands, screen};
use std::fs;
use storescope_bytes::store::StorePath;
use storescope_engine::Analysis;
use storescope_model::broker::RecoveryOptions;

#[test]
fn the_headline_asks_for_config_if_the_topic_may_have_been_deleted() {
    let store = operation("rocketmq-five-items", "");
    let text = screen(&store);
    let headline = "No advice without config/: consumers would miss 92 messages, unless";
    assert!(text.starts_with(headline), "{text}");
    assert_eq!(action(&store), "unknown");
    let answer = json(&store, "recover");
    assert_eq!(answer["problems"][0]["id"], "topics-unconfirmed");
    assert_eq!(commands(&answer), [""; 0]);
}

#[test]
fn other_faults_get_their_advice_without_config() {
    let without_queue = operation("rocketmq-five-items", "");
    fs::remove_dir_all(without_queue.store.join("consumequeue/Orders/1")).unwrap();
    for store in [
        without_queue,
        zero_middle_page(operation("rocketmq-five-items", "")),
    ] {
        assert_eq!(action(&store), "repair");
        assert!(screen(&store).contains("which only config/ shows"));
    }
}

#[test]
fn the_five_items_of_a_healthy_store_get_the_advice_to_start_or_a_condition() {
    let healthy =
        index().filter(|[name, .., state]| name.starts_with("rocketmq") && *state == "healthy");
    for [name, _, time, _] in healthy {
        let store = aged(name, 0);
        let mut files = list(&store.store);
        for entry in files.list(&StorePath::new("")).unwrap() {
            if !["commitlog", "consumequeue", "index", "checkpoint", "abort"]
                .contains(&&*entry.name)
            {
                files.remove(&StorePath::new(&entry.name));
            }
        }
        let options = RecoveryOptions {
            at: time.parse().ok(),
            has_no_marker: true,
            ..RecoveryOptions::default()
        };
        let analysis = Analysis::from_files(files, &options, &mut drop).unwrap();
        let advice = analysis.advice().unwrap().unwrap().sentence;
        assert!(
            advice.starts_with("Start the broker")
                || advice.starts_with("No advice without config/"),
            "{name}: {advice}"
        );
    }
}

#[test]
fn messages_that_the_absent_config_may_explain_have_one_cause() {
    let text = screen(&operation("rocketmq-five-items", ""));
    assert!(
        text.contains("That is no loss if those topics were deleted"),
        "{text}"
    );
    assert!(!text.contains("This loses"), "{text}");
}

#[test]
fn no_list_of_losses_assumes_a_repair_that_is_not_advised() {
    let store = operation("rocketmq-five-items", "");
    let refused = store.run("losses --after-repair");
    let error = String::from_utf8_lossy(&refused.stderr);
    assert!(error.contains("no repair is advised"), "{refused:?}");
    assert!(refused.stdout.is_empty() && !refused.status.success());
    assert!(store.run("losses --after-repair --plan 1").status.success());
}

#[test]
fn an_edit_does_not_change_the_guessed_version() {
    let store = Scratch::unpack("advice/operations/rocketmq-five-items");
    let compared = store.run("compare --with --delete abort");
    let sides = stdout(&compared).lines().take(2);
    let same = sides.filter(|side| side.contains("RocketMQ 4.9.8"));
    assert_eq!(same.count(), 2, "{compared:?}");
}

/// Without its topics, the broker serves nothing. `lock` shows that the input is its directory.
#[test]
fn a_directory_without_config_gets_no_all_clear_even_without_settings() {
    let store = Scratch::unpack("incidents/rocketmq-4.9.7-killed").with("--replicas 1");
    fs::remove_dir_all(store.store.join("config")).unwrap();
    let text = screen(&store);
    assert!(text.contains("Restore config/"), "{text}");
    assert_eq!(store.run("recover").status.code(), Some(1));

    // A program that embeds the store has written this one, and never had a `config/`.
    let embedded = Scratch::unpack("incidents/rocketmq-4.4.0-clean-shutdown");
    assert!(!screen(&embedded).contains("Restore config/"));
}
