//! `recover`, `check`, `losses`, `offsets` and `repair` agree about one log directory.

use crate::support::incidents::{action, incident, json, operation, overwrite, problems, site};
use crate::support::scratch::{Scratch, json_lines, stdout};
use crate::support::steps::{assert_says, run_printed, run_printed_repair, stated_losses};

const TRANSACTION_INDEX: &str = "payments-0/00000000000000000000.txnindex";
/// The position of the last offset in the last entry of that index.
const LAST_OFFSET: u64 = 1072;

fn healthy_store_with(path: &str, position: u64, bytes: &[u8]) -> Scratch {
    let store = incident("kafka-healthy");
    overwrite(&store.store.join(path), position, bytes);
    store.with("--broker 4.1.1 --replicas 1 --at 2026-12-25T23:30Z")
}

#[test]
fn a_wrong_index_entry_that_startup_keeps_is_repaired() {
    for (path, position) in [
        (TRANSACTION_INDEX, LAST_OFFSET + 4),
        ("payments-0/00000000000000000000.timeindex", 24),
        ("payments-0/00000000000000000000.index", 23),
    ] {
        let store = healthy_store_with(path, position, &[1]);
        assert_eq!(action(&store), "repair", "{path}");
        assert!(run_printed_repair(&store), "{path}");
        assert_eq!(action(&store), "start", "{path}");
        let remaining = problems(&store);
        let is_rebuilt = |finding: &String| finding.contains("k-index-missing");
        assert!(remaining.iter().all(is_rebuilt), "{remaining:?}");
    }
}

/// `TransactionIndex#sanityCheck` rejects an entry that ends before its segment.
#[test]
fn a_wrong_index_entry_that_startup_rebuilds_does_no_harm() {
    let store = healthy_store_with(TRANSACTION_INDEX, LAST_OFFSET, &[0xff]);
    assert_eq!(action(&store), "start");
    let checked = store.run("check");
    let text = Vec::from_iter(stdout(&checked).split_whitespace()).join(" ");
    assert!(text.contains("Startup will rebuild the index"), "{text}");
    assert!(!text.contains("aborted records"), "{text}");
}

/// Of the acknowledged records, 64 were missing after the real startup. Twelve were aborted.
#[test]
fn destroyed_markers_are_not_user_records() {
    let store = operation("kafka-markers-counted", "").with("--replicas 1");
    let [lost, _] = stated_losses(&store);
    assert!((46..=52).contains(&lost), "{lost}");
    let rows = json_lines(&store.run("losses --user-messages --json"));
    assert_eq!(rows.len() as u64, lost);
    assert_says(&store, &["at least", "only partly visible"]);
    let answer = json(&store, "recover").to_string();
    assert!(answer.contains("k-commits-partial"));
}

#[test]
fn the_closing_advice_of_a_repair_keeps_the_assumption_of_the_steps() {
    let store = operation("kafka-repair-contradicts-steps", "store").with("--replicas 1");
    let output = run_printed(&store, "repair").unwrap();
    let text = stdout(&output);
    assert!(!text.contains("Do not start"), "{text}");
    assert!(text.to_lowercase().contains("start the broker"), "{text}");
}

#[test]
fn a_cause_stays_with_its_partition() {
    let store = operation("kafka-reformatted", "");
    let cause = "The partition of orders-0/00000000000000000000.log has no partition.metadata";
    assert_says(&store, &[cause]);
}

#[test]
fn an_internal_record_that_the_repair_cannot_save_is_listed() {
    let store = site("kafka-txn-page").with("--replicas 1");
    let rows = json_lines(&store.run("losses --after-repair --json"));
    let kinds = Vec::from_iter(rows.iter().map(|row| &row["kind"]));
    assert_eq!(kinds, ["internal"]);
}

#[test]
fn a_hanging_transaction_is_shown_on_the_rows_of_its_groups() {
    let offsets = site("kafka-txn-page").run("offsets");
    let text = stdout(&offsets);
    let expected = "will get stuck at offset 648, where a transaction hangs";
    assert!(text.contains(expected), "{text}");
}
