//! A report has one row for each cause, names every harm in its title, and keeps the store's
//! history apart from the incident.

use super::costs::first_page;
use super::opening::written;
use crate::support::aged::{aged, in_installation};
use crate::support::incidents::{json, overwrite};
use crate::support::scratch::Scratch;
use crate::support::steps::{commands, screen, stated_losses};
use crate::view::missing_values::missing_value;
use std::fs;

/// A healthy broker of 11 days. The group `g_tmp` was created again, and its retry queue with it.
pub(super) fn with_history() -> Scratch {
    installed("rocketmq-group-recreated").with("--broker rocketmq-5.5.1 --at 1794547858768")
}

/// Unpacks the only copy of a store, with the settings beside it.
pub(super) fn installed(name: &str) -> Scratch {
    in_installation(Scratch::unpack(&format!("report/{name}"))).with("--replicas 1")
}

pub(super) fn after_power_cuts() -> Scratch {
    Scratch::unpack("report/rocketmq-second-power-cut")
        .with("--broker rocketmq-5.5.1 --at 2027-01-02T15:02:58Z")
}

pub(super) fn with_malformed_checkpoint() -> Scratch {
    let store = aged("kafka-strays", 0).with("--replicas 1");
    overwrite(
        &store.store.join("d1/recovery-point-offset-checkpoint"),
        0,
        &[0; 64],
    );
    store
}

pub(super) fn zero_recent_page(store: &Scratch) {
    let log = store.store.join("commitlog/00000000000004456448");
    overwrite(&log, 24_576, &[0; 4096]);
}

pub(super) fn empty_with_backup(store: &Scratch, name: &str) {
    for suffix in ["", ".bak"] {
        fs::write(store.store.join(format!("config/{name}{suffix}")), "").unwrap();
    }
}

fn title(page: &str) -> &str {
    page.lines().next().unwrap()
}

fn row_count(page: &str) -> usize {
    (1..)
        .take_while(|n| page.contains(&format!("\n| {n} |")))
        .count()
}

#[test]
fn a_truncation_does_not_revive_the_retries_of_a_deleted_group() {
    let store = with_history();
    zero_recent_page(&store);
    assert_eq!(stated_losses(&store), [131, 11]);
    let page = first_page(&store);
    assert_eq!(row_count(&page), 1, "{page}");
}

#[test]
fn a_queue_without_files_is_one_cause() {
    for (queue, lost) in [("Timer/1", 64), ("Pay/1", 131)] {
        let store = with_history();
        // Only the recovery after a crash would rebuild the queue. Another then lacks one entry.
        fs::remove_file(store.store.join("abort")).unwrap();
        fs::remove_dir_all(store.store.join("consumequeue").join(queue)).unwrap();
        let page = first_page(&store);
        assert_eq!(row_count(&page), 2, "{page}");
        assert!(page.contains(&format!("| {lost} lost, ")), "{page}");
        assert!(
            !page.contains("idle queue") && !page.contains("more problem"),
            "{page}"
        );
    }
}

#[test]
fn the_title_names_the_harms_that_have_no_count() {
    let store = with_history();
    empty_with_backup(&store, "topics.json");
    let page = first_page(&store);
    assert!(title(&page).ends_with("topics unavailable"), "{page}");
    assert!(!page.contains("never be served"), "{page}");

    let store = with_history();
    zero_recent_page(&store);
    empty_with_backup(&store, "consumerOffset.json");
    let page = first_page(&store);
    assert!(
        title(&page).ends_with("120 more at risk; 7 groups without offsets"),
        "{page}"
    );
    assert!(
        page.contains("| These groups receive every message again, at least "),
        "{page}"
    );
    assert!(
        page.contains(". Also, 7 groups would repeat or skip their messages.\n"),
        "{page}"
    );
    assert!(!page.contains("The same applies"), "{page}");
}

#[test]
fn the_appendix_gives_no_order_about_what_an_all_clear_leaves_alone() {
    let store = aged("rocketmq-abandoned-group", 0);
    let report = written(&store, "report", "report.md");
    let (page, appendix) = report.split_once("# Appendix").unwrap();
    assert!(
        page.contains("the steps do not address them:\n\n- Retention deleted"),
        "{page}"
    );
    assert!(appendix.contains("Retention deleted"), "{appendix}");
    assert!(!appendix.contains("fileReservedTime="), "{appendix}");
}

#[test]
fn the_brokers_own_group_is_no_consumer_under_its_alias_either() {
    let store = after_power_cuts();
    let page = first_page(&store);
    assert!(page.contains("skipped 9 undecided transactions"), "{page}");
    assert!(!page.contains("end of RMQ_SYS_TRANS_HALF_TOPIC"), "{page}");
}

#[test]
fn a_clean_kafka_store_has_the_time_of_its_last_record() {
    let store = Scratch::unpack("incidents/kafka-recreated-topic-clean-stop")
        .with("--at 2026-12-27T00:00Z");
    let page = first_page(&store);
    assert!(title(&page).starts_with("# Kafka store of "), "{page}");
    assert!(page.contains("Last write: 2026-12-"), "{page}");
}

#[test]
fn a_repair_gets_no_step_against_its_own_effects() {
    let store = after_power_cuts();
    let text = screen(&store);
    assert!(text.contains("add the missing queue entries"), "{text}");
    for stray in [
        "why dispatch stopped",
        "no script deletes",
        "exported transactions",
    ] {
        assert!(!text.contains(stray), "{stray}: {text}");
    }
    for problem in json(&store, "recover")["problems"].as_array().unwrap() {
        assert_eq!(
            missing_value(problem["sentence"].as_str().unwrap()),
            None,
            "{problem}"
        );
    }
}

#[test]
fn the_repaired_picture_names_fillers_beside_the_damage_that_remains() {
    let store = with_history();
    zero_recent_page(&store);
    let svg = written(&store, "report", "picture.svg");
    assert!(
        svg.contains(">fillers, and a damaged message that counts as lost<"),
        "{svg}"
    );
    assert!(svg.contains("data-paint=\"filler\""), "{svg}");
}

#[test]
fn the_axis_has_offsets_where_recovery_reads_no_message() {
    let svg = written(&with_history(), "report", "picture.svg");
    assert!(svg.matches("class=\"tick\"").count() >= 3, "{svg}");
}

#[test]
fn the_queue_count_of_one_topic_is_not_advised_for_the_others() {
    let store = with_history();
    empty_with_backup(&store, "topics.json");
    let text = screen(&store.with("--backup none"));
    assert!(text.contains("each with its own values"), "{text}");
}

#[test]
fn a_missing_segment_and_a_missing_partition_each_keep_their_advice() {
    let store = aged("kafka-strays", 0).with("--replicas 1");
    fs::remove_file(store.store.join("d2/orders-0/00000000000000002863.log")).unwrap();
    fs::remove_dir_all(store.store.join("d1/sized-0")).unwrap();
    let page = first_page(&store.with("--no-redact"));
    for words in [
        "is missing. The partition sized-0 has no directory",
        "take the steps below, then start the broker",
        "Without the steps, 1 partition would be missing (sized-0)",
        "For orders-0, this advice assumes that you have nothing to restore from",
    ] {
        assert!(page.contains(words), "{words}: {page}");
    }
}

#[test]
fn the_picture_counts_the_losses_that_a_compacted_log_cannot_list() {
    let store = aged("kafka-strays", 0).with("--replicas 1");
    let log = store.store.join("d2/state-0/00000000000000000000.log");
    overwrite(&log, 4096, &[0; 4096]);
    let [now, after] = stated_losses(&store);
    assert!(after > 0);
    let svg = written(&store, "report", "picture.svg");
    let (unrepaired, repaired) = svg.rsplit_once(">After the repair<").unwrap();
    assert!(unrepaired.contains(&format!(">≥{now}<")), "{svg}");
    assert!(repaired.contains(&format!(">≥{after}<")), "{svg}");
}

#[test]
fn the_impact_says_if_the_lost_messages_were_consumed() {
    let store = with_history();
    zero_recent_page(&store);
    let consumed = &json(&store, "recover")["losses"]["consumed"];
    let words = format!("has already consumed {consumed} of the 131 messages");
    for name in ["report.md", "picture.svg"] {
        let text = written(&store, "report", name);
        assert!(text.contains(&words), "{words}: {text}");
    }
}

#[test]
fn a_failing_startup_names_its_directory_and_the_newest_truncated_record() {
    let store = with_malformed_checkpoint();
    let newest = |store: &Scratch| {
        let text = screen(store);
        let (_, rest) = text.split_once("newest stored record is from").unwrap();
        rest.split_once("UTC").unwrap().0.to_owned()
    };
    let before = newest(&store);
    let newest_segment = store.store.join("d1/graves-0/00000000000000000667.log");
    overwrite(&newest_segment, 64, &[0; 8]);
    assert_eq!(newest(&store), before);
    assert!(screen(&store).contains("takes the log directory d1 offline"));
    let svg = written(&store, "report", "picture.svg");
    assert!(svg.contains("checkpoint: Startup fails<"), "{svg}");
}

#[test]
fn a_missing_segment_without_a_count_has_a_step_and_a_place() {
    let store = aged("kafka-strays", 0).with("--replicas 1");
    let segment = "txstate-0/00000000000000001353.log";
    fs::remove_file(store.store.join("d1").join(segment)).unwrap();
    let text = screen(&store);
    assert!(text.contains(&format!("1. Restore {segment} ")), "{text}");
    let svg = written(&store, "report", "picture.svg");
    assert!(
        svg.contains("pin-stem") && !svg.contains(">Elsewhere<"),
        "{svg}"
    );
}

#[test]
fn an_empty_file_is_not_blamed_for_what_a_host_crash_does() {
    let store = with_history();
    empty_with_backup(&store, "delayOffset.json");
    let page = first_page(&store);
    assert!(
        page.contains("Stop the consumers that kept running"),
        "{page}"
    );
    assert!(
        !page.contains("are skipped") && !title(&page).contains("skip"),
        "{page}"
    );
}

#[test]
fn the_side_effects_of_the_repair_are_warnings() {
    let store = with_history();
    zero_recent_page(&store);
    let page = first_page(&store);
    let (warnings, assumptions) = page.split_once("## Assumptions").unwrap();
    assert!(warnings.contains("their body is unusable"), "{page}");
    assert!(warnings.matches("delivered twice").count() == 1, "{page}");
    assert!(!assumptions.contains("filler"), "{page}");
}

#[test]
fn a_failing_startup_does_not_charge_earlier_damage_to_the_repair() {
    let store = with_malformed_checkpoint();
    fs::remove_file(store.store.join("d2/orders-0/00000000000000002863.log")).unwrap();
    let page = first_page(&store);
    assert!(
        title(&page).ends_with("214 records damaged or missing"),
        "{page}"
    );
    assert!(page.contains("| at least 214 lost | 214 lost |"), "{page}");
    assert!(written(&store, "report", "picture.svg").contains(">≥214<"));
}

#[test]
fn consumed_records_are_not_sent_again() {
    let store = aged("kafka-strays", 0).with("--replicas 1");
    fs::remove_file(store.store.join("d2/ledger-0/00000000000000000812.log")).unwrap();
    let page = first_page(&store);
    assert!(
        page.contains("1. List what is lost. Every known group has consumed it"),
        "{page}"
    );
    assert!(!page.contains("them sent again"), "{page}");
}

#[test]
fn retention_is_not_blamed_for_a_queue_without_files() {
    let store = with_history();
    fs::remove_dir_all(store.store.join("consumequeue/Orders")).unwrap();
    let is_cleaned = |it: &&serde_json::Value| it["id"] == "positions-cleaned";
    let answer = json(&store, "recover");
    let mut findings = answer["findings"]
        .as_array()
        .unwrap()
        .iter()
        .filter(is_cleaned);
    assert!(findings.all(|it| {
        !it["facts"]["queue"]
            .as_str()
            .unwrap()
            .starts_with("Orders/")
    }));
    assert!(stated_losses(&store)[0] > 0);
}

#[test]
fn a_replay_of_every_message_is_not_given_a_small_total() {
    let store = with_history();
    empty_with_backup(&store, "delayOffset.json");
    empty_with_backup(&store, "consumerOffset.json");
    let text = screen(&store);
    assert!(
        text.contains("of those.") && !text.contains("reduces that"),
        "{text}"
    );
}

/// No queue shows the first destroyed message, so the known ones begin after the truncation.
#[test]
fn damage_that_begins_in_a_queue_without_files_is_one_cause() {
    let store = installed("rocketmq-4-aged");
    let log = store.store.join("commitlog/00000000000002621440");
    overwrite(&log, 81_920, &[0; 4096]);
    fs::remove_dir_all(store.store.join("consumequeue/Tx/1")).unwrap();
    let text = screen(&store.with("--broker rocketmq-4.9.7 --at 1794381812978"));
    assert_eq!(text.matches("of zeros").count(), 1, "{text}");
    assert!(text.contains("This loses at least 76 messages"), "{text}");
}

/// Recovery then scans no message, and so learns no time of the last write.
#[test]
fn damage_where_the_scan_begins_does_not_undo_past_deliveries() {
    let store = installed("rocketmq-5-stopped").with("--broker rocketmq-5.3.3 --at 1795052167421");
    let log = store.store.join("commitlog/00000000000005767168");
    overwrite(&log, 0, &[0; 4096]);
    let findings = json(&store, "recover")["findings"].clone();
    let mut findings = findings.as_array().unwrap().iter();
    let lost = findings.find(|it| it["id"] == "hazard-timer-lost").unwrap();
    // The truncation removes the delivered copies of these, and 130 are in the timer's queue.
    assert_eq!(lost["facts"]["messages"], 3);
}

#[test]
fn a_topic_is_created_again_with_the_queues_of_which_only_offsets_are_left() {
    let store = with_history();
    empty_with_backup(&store, "topics.json");
    let command = |store: &Scratch| {
        let answer = json(store, "recover");
        let mut commands = commands(&answer).into_iter();
        commands
            .find(|it| it.contains("-t Orders "))
            .unwrap()
            .to_owned()
    };
    let complete = command(&store);
    assert!(complete.contains("-r 4 -w 4"), "{complete}");
    fs::remove_dir_all(store.store.join("consumequeue/Orders/3")).unwrap();
    assert_eq!(command(&store), complete);
}

#[test]
fn timed_messages_that_expire_in_the_downtime_are_no_cost_of_the_damage() {
    let thirteen_days_later = "--at 2027-01-08T00:00Z";
    let store = Scratch::unpack("incidents/rocketmq-5.3.3-page-zeroed").with(thirteen_days_later);
    let text = screen(&store);
    assert!(text.contains("or 9 after the repair"), "{text}");
    assert!(text.contains("or 365 after the repair"), "{text}");
}
