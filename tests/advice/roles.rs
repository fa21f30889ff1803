//! Stores that `cargo xtask live` recorded, compared with what clients read from the real broker
//! after a restart without repairs.
//!
//! Each archive holds `store/`, the node's `broker.conf` if it has replicas, and `observed.tsv`.
//! That file has one line for each acknowledged plain message: its queue, its offset, and `served`
//! or `missing`.

use crate::support::incidents::{
    LOG, action, json, local_plans, overwrite, read, steps, zero_middle_page,
};
use crate::support::scratch::{Scratch, json_lines, stdout};
use crate::support::steps::screen;
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;

/// Shortly after the recordings, and before their two-hour delays are due.
const RESTART_TIME: &str = "2026-12-26T02:30Z";

fn recording(name: &str, release: &str) -> Scratch {
    let options = format!("--broker {release} --at {RESTART_TIME}");
    let mut scratch = Scratch::unpack(&format!("advice/replicas/{name}")).with(&options);
    let conf = scratch.store.join("broker.conf");
    if conf.exists() {
        scratch
            .options
            .extend(["--conf".to_owned(), conf.display().to_string()]);
    }
    scratch.store.push("store");
    scratch
}

/// Asserts that the `user` rows are exactly the plain messages that the real broker did not serve,
/// and returns their number.
fn assert_losses_as_observed(store: &Scratch) -> usize {
    let place = |row: &Value| {
        let queue = row.get("queueId").unwrap_or(&row["partition"]);
        let offset = row.get("queueOffset").unwrap_or(&row["offset"]);
        format!("{}-{queue}\t{offset}", row["topic"].as_str().unwrap())
    };
    let mut rows = json_lines(&store.run("losses --json"));
    rows.retain(|row| row["kind"] == "user" && row["refetched"] != true);
    let listed: BTreeSet<String> = rows.iter().map(place).collect();
    let observed = fs::read_to_string(store.store.with_file_name("observed.tsv")).unwrap();
    assert!(observed.lines().count() > 2000);
    for line in observed.lines() {
        let (place, result) = line.rsplit_once('\t').unwrap();
        assert_eq!(listed.contains(place), result == "missing", "{line}");
    }
    observed.matches("missing").count()
}

/// The zeroed page begins in the properties of Pay/1 #56. Recovery accepted the record, and clients
/// got it without keys or tag.
#[test]
fn a_message_whose_keys_are_zeroed_is_listed() {
    let store = recording("rocketmq-5.3.3-properties-zeroed", "rocketmq-5.3.3");
    assert_eq!(assert_losses_as_observed(&store), 2449);
    assert_eq!(action(&store), "repair");
}

/// The slave's log differed from the master's after the filler repair and after truncation alike.
#[test]
fn an_asynchronous_master_diverges_from_its_slave_under_every_local_plan() {
    let store = recording("rocketmq-5.5.0-master", "rocketmq-5.5.0");
    assert_eq!(assert_losses_as_observed(&store), 1940);
    let plans = local_plans(&store);
    assert_eq!(plans.len(), 2);
    for plan in plans {
        assert_eq!(plan["expect"]["replicasDiverge"], 1, "{}", plan["title"]);
    }
}

/// A power failure took the master's last messages and their queue entries. It started without a
/// trace of them, and wrote new messages at offsets that its slave had already filled.
#[test]
fn a_master_diverges_from_a_slave_that_has_more_of_the_log() {
    const LOG_END: u64 = 3_317_846;
    let [master, slave] = [(); 2].map(|()| recording("rocketmq-5.3.3-slave", "rocketmq-5.3.3"));
    let master = master
        .with("--set brokerRole=ASYNC_MASTER --set brokerId=0")
        .with(slave.store.to_str().unwrap());
    let diverges = || {
        let mut plans = local_plans(&master).into_iter();
        let unchanged = plans.find(|plan| steps(plan).all(|step| step["do"] != "write"));
        unchanged.unwrap()["expect"]["replicasDiverge"].take()
    };
    assert_eq!(diverges(), 0);
    let log = slave.store.join(LOG);
    overwrite(&log, LOG_END, &read::<100>(&log, 0));
    assert_eq!(diverges(), 1);
}

#[test]
fn a_synchronous_master_restores_from_its_slave_and_gets_a_filler_only_without_one() {
    let store =
        recording("rocketmq-5.5.0-master", "rocketmq-5.5.0").with("--set brokerRole=SYNC_MASTER");
    assert_eq!(action(&store), "restore");
    let text = screen(&store);
    assert!(!text.contains("storescope repair"), "{text}");
    let steps_of_json = stdout(&store.run("recover --json")).to_owned();
    let (_, without) = steps_of_json
        .rsplit_once("If you have nothing to restore from")
        .unwrap();
    assert!(without.contains("storescope repair"), "{without}");
    let mut fillers = local_plans(&store);
    let is_in_log = |path: &str| path.starts_with("commitlog");
    fillers.retain(|plan| {
        steps(plan).any(|step| step["do"] == "write" && is_in_log(step["path"].as_str().unwrap()))
    });
    assert_eq!(fillers.len(), 1);
    assert!(
        fillers[0].to_string().contains("without replicas"),
        "{}",
        fillers[0]
    );
}

/// The broker resets `brokerId` to 0 unless the role is SLAVE, so nothing would send the truncated
/// messages again.
#[test]
fn a_broker_id_alone_does_not_make_a_slave() {
    let store =
        recording("rocketmq-5.3.3-properties-zeroed", "rocketmq-5.3.3").with("--set brokerId=1");
    assert_eq!(action(&store), "repair");
}

/// The slave was killed before it had copied topics and offsets from its master. It started and
/// lost nothing.
#[test]
fn an_undamaged_slave_starts_and_redelivers_nothing() {
    let store = recording("rocketmq-5.3.3-slave", "rocketmq-5.3.3");
    assert_eq!(assert_losses_as_observed(&store), 0);
    assert_eq!(action(&store), "start");
    let expect = local_plans(&store)[0]["expect"].take();
    assert_eq!(
        (&expect["redelivered"], &expect["replicasDiverge"]),
        (&0.into(), &0.into())
    );
    assert!(
        !json(&store, "recover")["findings"]
            .to_string()
            .contains("-twice")
    );
}

#[test]
fn a_damaged_slave_truncates_and_fetches_from_its_master() {
    let store = zero_middle_page(recording("rocketmq-5.3.3-slave", "rocketmq-5.3.3"));
    assert_eq!(action(&store), "start");
    let expect = local_plans(&store)[0]["expect"].take();
    assert_eq!(expect["userLost"], 0);
    assert!(expect["refetched"].as_u64() > Some(1000), "{expect}");
}

/// Started as it is, a slave kept a record with zeroed properties, and its log differed from the
/// master's from then on.
#[test]
fn a_slave_also_fetches_the_damaged_record_that_recovery_accepts() {
    let store = recording("rocketmq-5.3.3-slave", "rocketmq-5.3.3");
    let queue = store
        .store
        .join("consumequeue/Orders/0/00000000000000000000");
    let offset = u64::from_be_bytes(read(&queue, 100 * 20));
    let size = u32::from_be_bytes(read(&queue, 100 * 20 + 8));
    overwrite(
        &store.store.join(LOG),
        offset + u64::from(size) - 120,
        &[0; 4096],
    );
    assert_eq!(action(&store), "repair");
    let first = &local_plans(&store)[0];
    assert_eq!(first["steps"][0]["length"], offset);
    assert_eq!(first["expect"]["userLost"], 0);
    assert_eq!(first["expect"]["replicasDiverge"], 0);
    assert_eq!(local_plans(&store)[1]["expect"]["replicasDiverge"], 1);
}

/// With a bit flipped in a transaction marker, one node of three truncated, fetched again, and
/// ended identical to the others.
#[test]
fn a_kafka_follower_fetches_a_damaged_marker_again() {
    let store = recording("kafka-3.9.2-follower", "kafka-3.9.2");
    let segment = store.store.join("payments-1/00000000000000000000.log");
    overwrite(&segment, 66999, &[read::<1>(&segment, 66999)[0] ^ 1]);
    assert_eq!(assert_losses_as_observed(&store), 0);
    assert_eq!(action(&store), "start");
    let expect = local_plans(&store)[0]["expect"].take();
    assert_eq!(
        (&expect["userLost"], &expect["replicasDiverge"]),
        (&0.into(), &0.into())
    );
    assert!(expect["refetched"].as_u64() > Some(0), "{expect}");
}
