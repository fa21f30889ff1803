//! Every reader must get past the stored messages to a new one, after the steps of the advice.

use crate::support::incidents::{
    LOG, action, incident, json, local_plans, operation, overwrite, steps,
};
use crate::support::scratch::Scratch;
use crate::support::steps::{
    assert_says, commands, run_printed, run_printed_repair, saved_by_steps, screen,
};
use std::fs;

fn only_copy(name: &str) -> Scratch {
    operation(&format!("rocketmq-{name}"), "").with("--replicas 1")
}

fn reports(store: &Scratch, id: &str) -> bool {
    let answer = json(store, "recover");
    let all = [&answer["findings"], &answer["problems"]];
    all.iter()
        .any(|part| part.to_string().contains(&format!("\"{id}\"")))
}

fn guard_warnings(store: &Scratch) -> String {
    let said = String::from_utf8(store.run("guard").stderr).unwrap();
    let warnings = said.lines().filter(|line| line.contains("warning:"));
    warnings.collect()
}

/// On RocketMQ 5.3.3, a consumer got nothing that was sent after the restart. It got all 110
/// messages when `consumequeue/` was deleted first.
#[test]
fn a_phantom_entry_is_repaired_because_it_stops_consumers() {
    let store = only_copy("phantom-entry");
    assert_eq!(action(&store), "repair");
    assert_says(&store, &["consumers would get stuck", "Orders/0"]);
    assert!(guard_warnings(&store).contains("stuck"));
    assert!(run_printed_repair(&store));
    assert!(!reports(&store, "hazard-phantom"));
}

/// On RocketMQ 5.3.3, consumers and a delay level never got past the entries that the rebuilt
/// queues lacked. After the repair they did.
#[test]
fn a_hole_in_rocksdb_queues_is_filled_because_it_stops_readers() {
    let options = "--broker rocketmq-5.3.3 --at 2026-12-29T06:07Z --replicas 1 --backup none";
    let store = Scratch::unpack("advice/claims/rocketmq-5.3.3-rocksdb").with(options);
    assert!(!screen(&store).contains("stuck"));
    // The crash has left the queues' database empty, so the startup rebuilds them from the log.
    fs::remove_file(store.store.join("store/commitlog/00000000000000196608")).unwrap();
    assert_says(&store, &["consumers would get stuck", "writes fillers"]);
    assert!(run_printed_repair(&store));
    assert!(!screen(&store).contains("stuck"));
}

#[test]
fn a_stop_that_no_finding_explains_is_stated_as_a_plain_fact() {
    let store = only_copy("transaction-topic-lost");
    let queue = "consumequeue/Orders/0/00000000000000000000";
    let size_of_entry_3 = 3 * 20 + 8;
    overwrite(&store.store.join(queue), size_of_entry_3, &[0, 0, 0, 7]);
    assert_says(&store, &["Consumers of Orders/0 will stop at entry 3"]);
    assert!(run_printed_repair(&store));
    assert!(!reports(&store, "consumers-stop"));
}

/// New messages took those offsets, and the timer of RocketMQ 5.5.0 stopped.
#[test]
fn timer_pointers_past_the_end_of_the_log_are_cleared() {
    let store = only_copy("timer-past-the-end");
    assert!(reports(&store, "timer-past-end"));
    let held = store.run("guard");
    assert_eq!(held.status.code(), Some(4));
    assert!(String::from_utf8(held.stderr).unwrap().contains("timer"));
    assert!(run_printed_repair(&store));
    assert!(!reports(&store, "timer-past-end"));
}

#[test]
fn a_timer_that_skips_errors_passes_any_pointer() {
    let store = only_copy("timer-past-the-end").with("--set timerSkipUnknownError=true");
    assert!(!reports(&store, "timer-past-end"));
}

/// A shorter message has taken the place of a timed one. After a repair of the queues alone,
/// RocketMQ 5.5.0 delivered none of 13 timed messages.
#[test]
fn timer_pointers_to_newer_messages_are_cleared() {
    let store = only_copy("timer-overwritten");
    assert_says(&store, &["its timer would stop delivering"]);
    assert!(run_printed_repair(&store));
    assert!(!reports(&store, "timer-foreign-record"));
    assert_eq!(action(&store), "start");
}

/// It has 4,387 bytes, and the limit is 4,096. RocketMQ 5.1.4 delivered no later timed message
/// until the limit was raised.
#[test]
fn a_timed_message_that_exceeds_the_timers_buffer_asks_for_a_higher_limit() {
    let store = only_copy("timed-message-too-large");
    assert_says(&store, &["maxMessageSize=4387"]);
    // Deleting the queues also frees the timer, but only by losing its messages.
    let steps = &json(&store, "plan")["plans"][0]["steps"];
    assert_eq!(steps[0]["setting"], "maxMessageSize");
    assert!(steps[1].is_null(), "{steps}");
    let store = store.with("--set maxMessageSize=8192");
    assert!(!reports(&store, "timer-message-too-large"));
}

/// Both copies of `topics.json` are zeroed. After the repair alone, 804 of 983 messages had no
/// route.
#[test]
fn the_steps_continue_until_every_topic_has_a_route() {
    let answer = json(&only_copy("topics-zeroed").with("--backup none"), "recover");
    let commands = commands(&answer);
    let created = commands.iter().filter_map(|line| line.split_once(" -t "));
    assert_eq!(
        Vec::from_iter(created.map(|(_, topic)| topic)),
        [
            "Delay -r 1 -w 1",
            "Logs -r 1 -w 1",
            "Orders -r 2 -w 2",
            "Pay -r 2 -w 2",
            "Tx -r 1 -w 1"
        ]
    );
    assert!(commands[0].starts_with("storescope repair"));
}

#[test]
fn a_topic_is_created_again_with_its_type() {
    let answer = json(&only_copy("transaction-topic-lost"), "recover");
    let expected = "-t Pay -r 2 -w 2 -a +message.type=TRANSACTION";
    assert!(commands(&answer).iter().any(|it| it.ends_with(expected)));
}

/// `delayOffset.json` has passed two intact messages, whose delivered copies never reached the
/// disk.
#[test]
fn delayed_messages_without_their_copies_are_exported() {
    let store = only_copy("delayed-copies-lost");
    let [_, exported] = saved_by_steps(&store);
    assert_eq!(exported.lines().count(), 2);
}

/// The queue has the entries of four copies that are not in the log. RocketMQ 5.3.3 never delivered
/// those messages again.
#[test]
fn delayed_messages_whose_copies_were_in_the_missing_end_are_exported() {
    let store = only_copy("delayed-copies-past-the-end");
    let [_, exported] = saved_by_steps(&store);
    for key in ["delay1227", "delay1282", "delay1996", "delay2003"] {
        assert_eq!(
            exported.matches(&format!(r#""keys":"{key}""#)).count(),
            1,
            "{key}"
        );
    }
}

/// Consumers that kept running skipped 14 of 28 new messages, and restarted ones skipped none.
#[test]
fn consumers_that_outlived_the_host_are_stopped_first() {
    let step = "Stop the consumers that kept running";
    let store = only_copy("consumers-outlive-host");
    assert!(reports(&store, "consumers-outlive-host"));
    assert_says(&store, &[step]);
    fs::remove_file(store.store.join("abort")).unwrap();
    assert!(!screen(&store).contains(step));
}

/// The store is undamaged, and the group skipped none of 24 new messages.
#[test]
fn a_batch_queue_has_an_unknown_end_and_keeps_its_offsets() {
    let store = only_copy("batch-healthy");
    assert!(!screen(&store).contains("skip"));
    let plans = json(&store, "plan")["plans"].to_string();
    assert!(!plans.contains("consumerOffset.json"), "{plans}");
}

/// RocketMQ 5.5.0 loaded the store, and exited after "rocksdbCQ is not ready for LMQ".
#[test]
fn double_write_alone_stops_the_startup_of_version_5_5() {
    let store = only_copy("timer-overwritten");
    let settings = store.store.join("../conf/broker.conf");
    let text = fs::read_to_string(&settings).unwrap() + "\nrocksdbCQDoubleWriteEnable=true\n";
    fs::write(&settings, &text).unwrap();
    assert_says(&store, &["requires combineCQUseRocksdbForLmq=true"]);
    fs::write(&settings, text + "combineCQUseRocksdbForLmq=true\n").unwrap();
    assert!(!reports(&store, "setting-unmet"));
}

/// The check had asked about a transaction and stored it again, but that copy never reached the
/// disk. RocketMQ 5.5.0 completed the other three.
#[test]
fn a_transaction_that_the_check_has_passed_is_exported() {
    let store = only_copy("transaction-passed");
    assert!(reports(&store, "transactions-skipped"));
    assert_says(&store, &["has skipped 1 undecided transaction"]);
    let [_, exported] = saved_by_steps(&store);
    assert_eq!(exported.lines().count(), 1);
    assert!(exported.contains("own3x10"));
}

/// The queue's folder is an older copy. RocketMQ 4.9.7 served 8 messages too few.
#[test]
fn entries_that_a_light_queue_lacks_are_counted() {
    let store = only_copy("light-queue-older");
    assert!(reports(&store, "light-queue-gap"));
    assert_says(&store, &["%LMQ%box/0 will not serve at least 8 messages"]);
    assert!(!reports(&store, "consumers-stop"));
    run_printed(&store, "export").unwrap();
    let exported = fs::read_to_string(store.folder.path().join("light.jsonl")).unwrap();
    assert_eq!(exported.lines().count(), 8);
    assert_says(&store, &["prop:INNER_MULTI_DISPATCH=%LMQ%box"]);
}

const LIGHT_ENTRIES: &str = "consumequeue/%LMQ%box/0/00000000000000000000";

fn apply_first_plan(store: &Scratch) {
    let undo = store.folder.path().join("undo.zip");
    let call = format!("repair --plan 1 --in-place --undo {}", undo.display());
    let output = store.run(&call);
    assert!(undo.exists(), "{output:?}");
}

/// A pull at such entries exhausted the heap of RocketMQ 4.9.7.
#[test]
fn entries_of_a_light_queue_that_lead_to_no_message_are_corrected() {
    let store = only_copy("light-queue-older");
    let file = store.store.join(LIGHT_ENTRIES);
    let entries = fs::read(&file).unwrap();
    overwrite(&file, 0, &7u64.to_be_bytes());
    overwrite(&file, 48, &5i32.to_be_bytes());
    assert!(reports(&store, "consumers-stop"));
    assert_says(&store, &["No advice", "storescope plan lists repairs"]);
    apply_first_plan(&store);
    assert!(fs::read(&file).unwrap() == entries);
}

#[test]
fn an_entry_of_a_light_queue_that_no_message_names_repeats_the_one_before() {
    let store = only_copy("light-queue-older");
    let folder = store.store.join("consumequeue/%LMQ%other/0");
    fs::create_dir_all(&folder).unwrap();
    let file = folder.join("00000000000000000000");
    fs::copy(store.store.join(LIGHT_ENTRIES), &file).unwrap();
    overwrite(&file, 20, &7u64.to_be_bytes());
    apply_first_plan(&store);
    let entries = fs::read(&file).unwrap();
    assert_eq!(entries[20..40], entries[..20]);
    assert!(!reports(&store, "consumers-stop"));
}

/// RocketMQ 5.3.3 served none of that queue's 40 messages.
#[test]
fn light_queues_need_their_setting() {
    let store = only_copy("light-queue-older");
    assert!(!reports(&store, "light-queues-disabled"));
    let store = store.with("--set enableLmq=false");
    assert!(reports(&store, "light-queues-disabled"));
    assert_says(&store, &["Set enableLmq=true"]);
}

#[test]
fn lost_groups_are_created_again_if_the_broker_does_not_create_them() {
    let store = only_copy("delayed-copies-lost").with("--backup none");
    for name in ["subscriptionGroup.json", "subscriptionGroup.json.bak"] {
        fs::write(store.store.join("config").join(name), "").unwrap();
    }
    assert!(!reports(&store, "group-gone"));
    let store = store.with("--set autoCreateSubscriptionGroup=false");
    assert!(reports(&store, "group-gone"));
    let answer = json(&store, "recover");
    assert!(
        commands(&answer)
            .iter()
            .any(|it| it.contains("updateSubGroup"))
    );
}

/// Without these steps, 200 of 200 messages had no route.
#[test]
fn topics_are_created_again_if_all_of_config_is_lost() {
    let store = Scratch::unpack("advice/operations/rocketmq-transaction-passed")
        .with("--broker rocketmq-5.5.0 --at 2027-01-02T21:45Z --replicas 1");
    fs::remove_dir_all(store.store.join("store/config")).unwrap();
    let creates_topics = |store: &Scratch| {
        let answer = json(store, "recover");
        commands(&answer)
            .iter()
            .any(|it| it.contains("updateTopic"))
    };
    assert!(!creates_topics(&store));
    assert!(creates_topics(&store.with("--backup none")));
}

/// Starting as it is would truncate 2,720 timed messages, which the fillers save.
#[test]
fn a_repair_that_saves_timed_messages_keeps_their_pointers() {
    let store = incident("rocketmq-5.3.3-page-zeroed").with("--at 2026-12-25T23:30Z --replicas 1");
    let plans = local_plans(&store);
    let paths = steps(&plans[0]).filter_map(|step| step["path"].as_str());
    let cleared = paths.filter(|path| path.starts_with("timerlog")).count();
    let destroyed = 9;
    assert!(cleared <= destroyed, "{cleared}");
}

#[test]
fn a_lost_timer_log_leaves_no_pointer_that_the_timer_could_loop_on() {
    let store = only_copy("delayed-copies-lost").with("--backup none");
    fs::remove_dir_all(store.store.join("timerlog")).unwrap();
    assert!(reports(&store, "hazard-timer-dangling"));
    run_printed_repair(&store);
    assert!(!reports(&store, "hazard-timer-dangling"));
}

#[test]
fn light_queues_are_compared_unless_a_setting_moves_them() {
    let setting = "--set combineCQUseRocksdbForLmq=false";
    let store = only_copy("light-queue-older").with(setting);
    assert!(reports(&store, "light-queue-gap"));
}

/// The broker has run on an older copy of the queue of half messages. After the repair, RocketMQ
/// 4.9.7 never asked about these three transactions.
#[test]
fn a_decision_settles_only_one_of_two_transactions_with_the_same_offset() {
    let store = only_copy("half-offsets-reused");
    let [_, exported] = saved_by_steps(&store);
    assert_eq!(exported.lines().count(), 3);
    for key in ["own1x10", "own2x10", "own3x10"] {
        assert!(exported.contains(key), "{key}");
    }
}

#[test]
fn a_passed_transaction_is_reported_beside_a_destroyed_message() {
    let store = only_copy("transaction-passed");
    let log = store.store.join(LOG);
    let size = |bytes: &[u8]| u32::from_be_bytes(bytes[..4].try_into().unwrap());
    let end_of_first = u64::from(size(&fs::read(&log).unwrap()));
    overwrite(&log, 88, &vec![0; end_of_first as usize - 88]);
    assert!(reports(&store, "transactions-skipped"));
}

/// These are the first files of a slave whose master had restarted with a shorter log. On RocketMQ
/// 4.9.7, 69 undecided transactions were neither delivered nor exported.
#[test]
fn a_rollback_concerns_the_offset_that_a_lost_half_message_has_stored() {
    let store = only_copy("half-queue-shifted").with("--lost");
    let exported = String::from_utf8(store.run("export").stdout).unwrap();
    assert!(exported.contains(r#""keys":"deferred1072""#));
    assert!(!exported.contains(r#""keys":"aborted1075""#));
}
