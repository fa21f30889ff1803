//! Compares two replicas to show what is lost by keeping one of them. The input is their stores or
//! their `offsets` files.

use super::commands::json;
use crate::support::kafka_archive;
use crate::support::program::{OnDisk, exit_status, storescope};
use crate::support::texts::{shows, shows_with};
use crate::support::{case, root};
use serde_json::Value as Json;
use std::fs;
use storescope_model::facts;

/// Returns a replica that lacks the last `without` messages, and whose group `orders` has committed
/// the offset `orders` in TopicA.
fn node(name: &str, without: usize, orders: i64) -> OnDisk {
    let case = case("clean-shutdown");
    let mut store = case.store();
    let all = case.dump().unwrap();
    let messages: Vec<&Json> = all.iter().filter(|line| line["end"].is_null()).collect();
    if let Some(first) = messages.get(messages.len() - without) {
        let file = format!("commitlog/{}", first["file"].as_str().unwrap());
        let at = first["pos"].as_u64().unwrap() as usize;
        store.files.get_mut(&file).unwrap()[at..].fill(0);
    }
    let positions = format!("{{\"offsetTable\":{{\"TopicA@orders\":{{0:{orders}}}}}}}");
    let path = "config/consumerOffset.json".to_owned();
    store.files.insert(path, positions.into());
    let node = OnDisk::empty(name);
    store.write_to(&node.0);
    node
}

/// After two failovers, one node has the complete log and old committed offsets. The other has
/// newer offsets and lacks two messages.
#[test]
fn one_node_has_the_log_and_the_other_the_committed_offsets() {
    let (long, short) = (node("long", 0, 12), node("short", 2, 40));
    let pair = storescope(&["offsets", long.path(), short.path(), "--json"]);
    assert_eq!(exit_status(&pair), 1);
    let pair = json(&pair);
    assert_eq!(
        (&pair["left"]["lost"], &pair["right"]["lost"]),
        (&0.into(), &2.into())
    );
    assert_eq!(
        (&pair["left"]["again"], &pair["right"]["again"]),
        (&28.into(), &0.into())
    );

    let said = storescope(&["offsets", long.path(), short.path()]);
    let said = String::from_utf8(said.stdout).unwrap();
    let facts = facts! { this = long.path().to_owned(), path = "config/consumerOffset.json", other = short.path().to_owned() };
    assert!(
        shows_with(&said, "nodes.take-with-positions", &facts),
        "{said}"
    );

    // The other host's `offsets` file gives the same offsets as its store, but its logs cannot be
    // compared.
    let small = OnDisk::empty("small");
    let file = small.0.join("short.json");
    fs::write(
        &file,
        storescope(&["offsets", short.path(), "--json"]).stdout,
    )
    .unwrap();
    let by_file = storescope(&["offsets", long.path(), file.to_str().unwrap(), "--json"]);
    let mut without_logs = pair.clone();
    without_logs
        .as_object_mut()
        .unwrap()
        .remove("replicas")
        .unwrap();
    assert_eq!(json(&by_file), without_logs);
}

#[test]
fn the_other_brokers_committed_offsets_file_is_enough_for_a_comparison() {
    let (old, newer) = (node("old", 0, 12), node("newer", 0, 40));
    let file = newer.0.join("config/consumerOffset.json");
    let file = file.to_str().unwrap();
    let pair = json(&storescope(&["offsets", old.path(), file, "--json"]));
    assert_eq!(
        (&pair["left"]["lost"], &pair["right"]["lost"]),
        (&0.into(), &0.into())
    );
    assert_eq!(
        (&pair["left"]["again"], &pair["right"]["again"]),
        (&28.into(), &0.into())
    );
    let said = |this: &str, other: &str| {
        let said = storescope(&["offsets", this, other]);
        String::from_utf8(said.stdout).unwrap()
    };
    let facts = facts! { this = old.path().to_owned(), path = "consumerOffset.json", other = file.to_owned() };
    let both = said(old.path(), file);
    assert!(
        shows_with(&both, "nodes.take-with-positions", &facts),
        "{both}"
    );
    // Older committed offsets are not recommended.
    let file = old.0.join("config/consumerOffset.json");
    let both = said(newer.path(), file.to_str().unwrap());
    let facts = facts! { this = newer.path().to_owned() };
    assert!(shows_with(&both, "nodes.take", &facts), "{both}");
}

#[test]
fn either_of_two_identical_replicas_can_be_kept() {
    let node = node("one", 0, 12);
    let same = storescope(&["offsets", node.path(), node.path()]);
    assert_eq!(exit_status(&same), 0);
    assert!(shows(&String::from_utf8_lossy(&same.stdout), "nodes.same"));
}

/// Kafka has one log per partition, and keeps committed offsets in a partition too.
#[test]
fn a_lagging_kafka_replica_is_reported_by_partition() {
    let cases = root().join("tests/cases/kafka/positions-3.9.2.tar.zst");
    let cases = kafka_archive::in_archive(&cases, "3.9.2");
    let whole = cases
        .into_iter()
        .find(|case| case.golden["edits"] == Json::Array(vec![]))
        .unwrap();
    let mut behind = whole.unpacked.clone();
    // The replica never received the newest segment of orders-0.
    let logs = behind.files.keys();
    let newest = logs
        .filter(|path| path.starts_with("orders-0/") && path.ends_with(".log"))
        .max();
    let newest = newest.unwrap().clone();
    behind.files.insert(newest, Vec::new());
    let (left, right) = (OnDisk::empty("whole"), OnDisk::empty("behind"));
    whole.unpacked.write_to(&left.0);
    behind.write_to(&right.0);
    let pair = json(&storescope(&[
        "offsets",
        left.path(),
        right.path(),
        "--json",
    ]));
    assert_eq!(pair["left"]["lost"], 0, "{pair}");
    assert!(pair["right"]["lost"].as_u64().unwrap() > 0, "{pair}");
    assert_eq!(pair["queues"][0]["topic"], "orders");

    let other = storescope(&["offsets", left.path(), OnDisk::of("clean-shutdown").path()]);
    assert_eq!(exit_status(&other), 3);
    assert!(shows_with(
        &String::from_utf8_lossy(&other.stderr),
        "nodes.other-broker",
        &facts! { left = "Kafka", right = "RocketMQ" }
    ));
}

/// A wrong directory must not look like a node that lost everything.
#[test]
fn what_is_no_store_is_not_compared() {
    let (node, wrong) = (node("one", 0, 12), OnDisk::empty("wrong"));
    fs::write(wrong.0.join("holiday.jpg"), "no store").unwrap();
    let refused = storescope(&["offsets", node.path(), wrong.path()]);
    assert_eq!(exit_status(&refused), 3);
    assert!(shows(
        &String::from_utf8_lossy(&refused.stderr),
        "nodes.no-store"
    ));
}

/// The error says which file was expected.
#[test]
fn another_json_file_is_refused_by_name() {
    let node = node("one", 0, 12);
    let wrong = node.0.join("config/topics.json");
    fs::write(&wrong, r#"{"topicConfigTable":{}}"#).unwrap();
    let refused = storescope(&["offsets", node.path(), wrong.to_str().unwrap()]);
    assert_eq!(exit_status(&refused), 3);
    let said = String::from_utf8_lossy(&refused.stderr).into_owned();
    assert!(
        said.contains("topics.json") && shows(&said, "nodes.other-json"),
        "{said}"
    );
}
