//! Which startups are held, and what accepts their loss.

use super::*;
use crate::support::aged::{aged, index};
use crate::support::incidents::{LOG, json, overwrite, site};
use crate::support::scratch::{run, stdout};
use crate::support::texts::shows;
use rayon::prelude::*;
use std::fs;

#[test]
fn undamaged_stores_start_whatever_their_history() {
    let rows = Vec::from_iter(index().filter(|[.., state]| *state != "other"));
    rows.into_par_iter().for_each(|[name, ..]| {
        assert_starts(&aged(name, 0), "--check-replicas true");
    });
}

#[test]
fn a_truncation_is_held_until_the_printed_command_has_repaired_it() {
    let store = damaged();
    let before = times_of_files(&store.store);
    let logs = [(); 2].map(|()| assert_held(&store, "--save saved"));
    assert_eq!(times_of_files(&store.store), before);
    assert_eq!(logs[0], logs[1]);
    assert!(logs[0].contains(LOG), "{}", logs[0]);

    let [capsule] = saved_capsules(&store).try_into().unwrap();
    let saved = run("recover", &capsule, &[]);
    assert!(stdout(&saved).starts_with("Do not start"), "{saved:?}");

    run_printed_command(&store, &logs[0], &[]);
    assert_starts(&store, "");
}

#[test]
fn a_token_accepts_its_own_loss_at_any_time_and_no_other() {
    let store = damaged();
    let token = token_in(&assert_held(&store, ""));
    let accept = format!("--accept {token}");
    assert_accepted(&store, &format!("{accept} --at 2026-12-28T00:00Z"));
    let mut with_variable = guard_command(&store, "");
    let output = with_variable.env("STORESCOPE_ACCEPT", &token).output();
    assert_eq!(status_and_log(output.unwrap()).0, STARTED);

    assert_held(&zero_middle_page(store), &accept);
    assert_starts(&incident("kafka-healthy"), &accept);
}

#[test]
fn max_loss_covers_user_messages_but_not_metadata() {
    let store = small_damaged();
    let intact = json(&store, "recover")["losses"]["readable"]
        .as_u64()
        .unwrap();
    assert_held(&store, &format!("--max-loss {}", intact - 1));
    assert_accepted(&store, &format!("--max-loss {intact}"));

    let log = assert_held(
        &incident("kafka-metadata-byte-flipped"),
        "--max-loss 1000000",
    );
    assert!(log.contains("of the cluster's metadata"), "{log}");
}

#[test]
fn truncated_commits_are_held_whatever_the_limit() {
    let store = incident("kafka-killed");
    let files = times_of_files(&store.store).into_keys();
    let commits = files.filter(|path| {
        path.to_str().unwrap().contains("__consumer_offsets")
            && path.extension() == Some("log".as_ref())
    });
    let longest = commits.max_by_key(|path| path.metadata().unwrap().len());
    overwrite(&longest.unwrap(), 70, b"damage");
    let log = assert_held(&store, "--max-loss 1000000");
    assert!(log.contains("of committed offsets"), "{log}");
}

#[test]
fn kafka_is_held_before_it_deletes_records() {
    let at = "--at 1798614208513 --broker kafka-4.1.1";
    assert_held(
        &Scratch::unpack("what_if/repairs/kafka-filler-sequence"),
        at,
    );
    // The real broker deleted 299 unexpired records because of the zeroed time index.
    assert!(assert_held(&aged("kafka-timeindex", 0), "").contains("intact messages"));
    assert_warns(&aged("kafka-timeindex", 400), "");
}

#[test]
fn a_startup_that_truncates_and_then_fails_is_held() {
    let store = zero_middle_page(incident("rocketmq-5.3.3-killed")).with("--broker rocketmq-5.3.3");
    for name in ["config/timermetrics", "config/timermetrics.bak"] {
        fs::write(store.store.join(name), "{\"timingCount\":{").unwrap();
    }
    let outcome = json(&store, "recover");
    assert_eq!(outcome["end"]["kind"], "refused");
    assert!(outcome["losses"]["cut"].as_u64().unwrap() > 0);
    assert_held(&store, "");
    assert_held(&incident("kafka-powercut-jbod"), "");
}

#[test]
fn only_the_last_copy_is_held() {
    let leads = "--check-replicas true";
    assert_starts(&incident("kafka-replica-3-page-zeroed"), leads);
    assert_starts(&small_damaged().with("--set brokerRole=SLAVE"), leads);
    let mut nodes = incident("kafka-sole-isr");
    let top = fs::read_dir(&nodes.store).unwrap().next().unwrap().unwrap();
    nodes.store = top.path().join("n3");
    assert_held(&nodes, "");
}

#[test]
fn a_torn_tail_and_a_failure_are_not_held() {
    assert!(assert_warns(&incident("kafka-torn-tails"), "").contains("would get stuck"));
    assert!(
        assert_warns(&incident("rocketmq-timermetrics-torn-stops-start"), "")
            .contains("timermetrics")
    );
}

/// The truncated messages were lost before, but their queue entries would spoil new messages.
#[test]
fn the_remains_of_an_earlier_truncation_are_held_only_for_their_queue_entries() {
    let log = assert_held(&incident("rocketmq-restarted-after-zeroed-page"), "");
    let is_only_unreadable = log.contains("messages unreadable") && !log.contains("would destroy");
    assert!(is_only_unreadable, "{log}");
}

/// Without the step of 5 s in its store times, the same 774 messages hold the startup.
#[test]
fn a_corrected_clock_is_no_earlier_truncation() {
    let log = assert_held(&site("rocketmq-clock-stepped-back"), "");
    assert!(log.contains("774 intact messages"), "{log}");
    assert!(!log.contains("startup before"), "{log}");
}

#[test]
fn an_expiring_segment_is_read_to_its_end() {
    assert_held(&site("kafka-long-segment-indexes-zeroed"), "");
}

/// The follower deleted the segment and became the leader. The healthy node then deleted its copy.
#[test]
fn a_follower_is_held_before_it_deletes_an_old_segment() {
    let log = assert_held(&site("kafka-follower-time-index"), "--check-replicas true");
    assert!(log.contains("104 intact messages"), "{log}");
}

/// `k-age-unchecked`: the time index is zeroed, and so is the only batch that could correct it.
#[test]
fn a_check_that_gives_up_holds_the_startup_as_unchecked() {
    let store = site("kafka-follower-time-index");
    let segment = store.store.join("orders-0/00000000000000000000");
    let length = segment.with_extension("log").metadata().unwrap().len();
    let zeros = vec![0; length as usize];
    overwrite(&segment.with_extension("log"), 0, &zeros);
    let store = store.with("--check-replicas true");
    let log = assert_held(&store, "--max-loss 1000000");
    assert!(shows(&log, "guard.held-unchecked"), "{log}");
    assert!(log.contains("could not all be compared"), "{log}");
    for flags in [&format!("--accept {}", token_in(&log)), "--undecided start"] {
        assert_eq!(guard(&store, flags).0, STARTED, "{flags}");
    }
}

/// Readers got stuck without the first, and 173 finished jobs returned without the second.
#[test]
fn the_records_of_any_internal_topic_are_held_whatever_the_limit() {
    for (name, topic) in [
        ("kafka-txn-page", "__transaction_state"),
        ("kafka-share-page", "__share_group_state"),
    ] {
        let store = site(name);
        let log = assert_held(&store, "--max-loss 1000000");
        assert!(log.lines().next().unwrap().contains(topic), "{log}");
        assert_starts(&store, &format!("--accept {}", token_in(&log)));
    }
}

/// The real broker deleted ten files, with 1,020 of 1,214 unread messages, within 75 seconds. One
/// check deletes no more, and the forecast includes the eleventh.
#[test]
fn a_full_disk_that_forces_the_deletion_of_unread_messages_is_held() {
    let store = site("rocketmq-full-disk-unread");
    assert_starts(&store, "");
    let store = store.with("--disk-usage 100");
    let log = assert_held(&store, "--max-loss 1121");
    assert!(log.contains("destroy 1 122 intact messages"), "{log}");
    assert!(log.contains("100% full"), "{log}");
    assert_accepted(&store, "--max-loss 1122");
    assert_accepted(&store, &format!("--accept {}", token_in(&log)));
    assert_warns(&store, "--set brokerRole=SLAVE --check-replicas true");
}

#[test]
fn a_full_disk_holds_only_for_the_slowest_group_of_each_queue() {
    let store = site("rocketmq-full-disk-unread").with("--disk-usage 100");
    let commit = |first_queue: u64| {
        let [fast, slow] = [300, first_queue].map(|it| format!("{{0:{it},1:300,2:300,3:300}}"));
        let table =
            format!(r#"{{"offsetTable":{{"Orders@audit":{fast},"Orders@billing":{slow}}}}}"#);
        fs::write(store.store.join("config/consumerOffset.json"), table).unwrap();
    };
    commit(300);
    assert!(assert_warns(&store, "").contains("100% full"));
    // The deleted files have the first 281 messages of this queue.
    commit(271);
    let log = assert_held(&store, "");
    assert!(log.contains("destroy 10 intact messages"), "{log}");
}

/// The wheel points past the end of the timer log, but no timed message is known to be lost.
#[test]
fn a_timer_that_may_loop_is_a_warning() {
    let log = assert_warns(&operation("rocketmq-timer-loop-and-repeats", ""), "");
    assert!(log.contains("timerwheel"), "{log}");
}

/// The real Kafka exits, and RocketMQ rejects every message.
#[test]
fn a_disk_without_room_for_the_broker_is_a_warning() {
    for store in [
        operation("kafka-full-disk", ""),
        incident("rocketmq-4.9.7-killed"),
    ] {
        let log = assert_warns(&store, "--disk-usage 100");
        assert!(log.contains("would advise configure"), "{log}");
    }
}

#[test]
fn a_hold_reads_from_the_loss_to_its_acceptance() {
    let log = assert_held(&damaged(), "--save saved");
    let beginnings = [
        "storescope guard: the broker was not started. Its startup would destroy",
        "Cause: ",
        "If this is the only copy",
        "  storescope repair ",
        "If other nodes have the data",
        "  storescope repair ",
        "The analysis is saved",
        "To accept this loss",
    ];
    let mut lines = Vec::from_iter(log.lines());
    lines.dedup_by(|one, other| one.starts_with("Cause: ") && other.starts_with("Cause: "));
    assert_eq!(lines.len(), beginnings.len(), "{log}");
    for (line, beginning) in lines.iter().zip(beginnings) {
        assert!(line.starts_with(beginning), "{log}");
    }
}

/// Commit f553af84 printed this token.
#[test]
fn a_released_token_still_accepts_its_loss_on_any_node() {
    for role in ["", "--replicas 1", "--replicas 2"] {
        assert_held(&small_damaged(), role);
        assert_accepted(
            &small_damaged(),
            &format!("{role} --accept 9baf0d64f9e17f4c"),
        );
    }
}
