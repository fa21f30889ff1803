//! `guard` presumes nothing about the other nodes.

use super::*;
use crate::support::incidents::{LOG, json, node_of_site, overwrite, site};
use crate::support::scratch::{run, stdout};
use std::fs;

/// Only the processes of these nodes have died.
fn node(name: &str) -> Scratch {
    written_at(
        node_of_site("kafka-cluster-one-damaged", name),
        SystemTime::now(),
    )
}

/// Runs `guard` with a shell script as its replica check.
fn with_check(store: &Scratch, script: &str, flags: &str) -> (i32, String) {
    fs::write(store.folder.path().join("check.sh"), script).unwrap();
    let mut command = bare_guard(store, flags);
    command.args(["--check-replicas", "sh check.sh", "--", "sh", "-c"]);
    status_and_log(command.arg(format!("exit {STARTED}")).output().unwrap())
}

/// All three nodes had died. This one was elected, and 629 records were lost on every node.
#[test]
fn without_a_check_the_node_is_held() {
    let log = assert_held(&node("n1"), "");
    assert!(log.contains("lacks data of orders-0, orders-1, orders-2."));
    assert!(log.contains("--check-replicas true"), "{log}");
}

#[cfg(target_os = "linux")]
#[test]
fn the_check_learns_which_logs_are_intact() {
    let store = written_at(node("n1"), before_boot());
    let script = r#"echo " $STORESCOPE_INTACT_LOGS " > intact"#;
    assert_eq!(with_check(&store, script, "").0, STARTED);
    let intact = fs::read_to_string(store.folder.path().join("intact")).unwrap();
    assert!(intact.contains(" __consumer_offsets-0 "), "{intact}");
    assert!(!intact.contains(" orders-"), "{intact}");
}

#[test]
fn the_check_is_repeated_until_it_succeeds() {
    let store = node("n1");
    let script = r#"echo "$STORESCOPE_NODE: $STORESCOPE_LOGS" >> runs; [ $(wc -l < runs) = 2 ]"#;
    let (status, log) = with_check(&store, script, "");
    assert!(status == STARTED && log.contains("has confirmed"), "{log}");
    let runs = fs::read_to_string(store.folder.path().join("runs")).unwrap();
    assert_eq!(runs, "1: orders-0 orders-1 orders-2\n".repeat(2));
}

/// The output ends only when the check's own child has ended too.
#[test]
fn a_check_that_never_succeeds_holds_until_the_node_is_repaired() {
    let store = node("n1");
    let (status, log) = with_check(&store, "sleep 1000 & wait", "--timeout 15");
    assert!(status == HELD && !log.contains("may start"), "{log}");
    assert!(log.lines().last().unwrap().contains("--accept"), "{log}");
    let accept = format!("--accept {}", token_in(&log));
    assert_eq!(with_check(&store, "false", &accept).0, STARTED);

    let others = ["../../n2/data", "../../n3/data"].map(|it| store.store.join(it));
    run_printed_command(&store, &log, &[&others[0], &others[1]]);
    assert!(assert_starts(&store, "--check-replicas false").contains("no intact data"));
}

#[test]
fn the_check_runs_only_where_the_startup_depends_on_a_leader() {
    for (store, expected) in [(node("n2"), STARTED), (small_damaged(), HELD)] {
        assert_eq!(with_check(&store, "touch ran", "").0, expected);
        assert!(!store.folder.path().join("ran").exists());
    }
}

#[test]
fn a_follower_that_lost_its_tail_or_a_partition_awaits_a_leader() {
    let store = node("n2");
    fs::remove_dir_all(store.store.join("orders-0")).unwrap();
    let segment = store.store.join("orders-2/00000000000000000000.log");
    fs::write(segment, "").unwrap();
    let line = assert_starts(&store, "--check-replicas true");
    assert!(line.contains("leads orders-0, orders-2."), "{line}");
}

/// Nothing is damaged, so only the high watermark shows that this node does not merely lag.
#[test]
fn the_printed_repair_copies_a_lost_tail_from_the_other_nodes() {
    let store = node("n2");
    let segment = store.store.join("orders-2/00000000000000000000.log");
    let complete = fs::read(&segment).unwrap();
    let first_batch = 12 + u32::from_be_bytes(complete[8..12].try_into().unwrap()) as usize;
    fs::write(&segment, &complete[..first_batch]).unwrap();
    let (status, log) = with_check(&store, "false", "--timeout 15");
    assert_eq!(status, HELD, "{log}");
    run_printed_command(&store, &log, &[&store.store.join("../../n3/data")]);
    assert!(fs::read(&segment).unwrap().starts_with(&complete));
    assert!(assert_starts(&store, "--check-replicas false").contains("no intact data"));
}

#[test]
fn a_slave_names_its_broker_to_the_check() {
    let store = small_damaged().with("--conf broker.conf");
    let settings = "brokerName=broker-a\nbrokerRole=SLAVE\nbrokerId=1\n";
    fs::write(store.folder.path().join("broker.conf"), settings).unwrap();
    let script = r#"[ "$STORESCOPE_NODE $STORESCOPE_LOGS" = "1 broker-a" ]"#;
    let (status, log) = with_check(&store, script, "");
    assert!(status == STARTED && log.contains("has confirmed"), "{log}");
}

/// Started as it is, the master lost 49 messages that its slave had, and the slave stopped
/// dispatching.
#[test]
fn a_master_that_lost_its_tail_is_held_until_it_is_repaired_from_its_slave() {
    let (master, slave) = (
        site("rocketmq-master-lost-tail"),
        site("rocketmq-master-lost-tail-slave"),
    );
    // Whatever its role is, its stale queue entries would make new messages unreadable.
    assert!(assert_held(&master, "").contains("118 stale queue entries"));
    assert!(assert_held(&master, "--replicas 1").contains("The timer can stop"));
    assert_held(&master, "--set brokerRole=SYNC_MASTER");
    let log = assert_held(&master, "--replicas 2");
    let accept = format!("--replicas 2 --accept {}", token_in(&log));
    assert_starts(&master, &accept);
    assert_held(&small_damaged(), &accept);

    let lost = |store| json(store, "recover")["problems"][0]["lost"]["asItIs"].as_u64();
    let before = lost(&master);
    run_printed_command(&master, &log, &[&slave.store]);
    assert!(lost(&master) < before);
}

/// Either file that startup does not compare with the log is enough.
#[test]
fn a_lost_tail_is_found_without_the_queues() {
    for unusable in ["checkpoint", "config/consumerOffset.json"] {
        let master = site("rocketmq-master-lost-tail");
        fs::remove_dir_all(master.store.join("consumequeue")).unwrap();
        overwrite(&master.store.join(LOG), 1_000_000, &vec![0; 1_100_000]);
        match unusable {
            "checkpoint" => overwrite(&master.store.join(unusable), 0, &[0; 4096]),
            _ => fs::write(master.store.join(unusable), r#"{"offsetTable":{}}"#).unwrap(),
        }
        assert_held(&master, "--replicas 2");
    }
}

#[test]
fn replicas_prints_the_command_that_repairs_all_nodes() {
    let store = node("n1");
    let others = ["../../n2/data", "../../n3/data"].map(|it| store.store.join(it));
    let others = others.map(|it| it.canonicalize().unwrap().display().to_string());
    let output = run("replicas --json", &store.store, &others);
    let command = format!(
        "storescope repair --all-nodes {} {} ",
        store.store.display(),
        others.join(" ")
    );
    assert!(stdout(&output).contains(&command), "{output:?}");
}
