//! The command line's plans for Kafka's stores.

use crate::support::aged::aged;
use crate::support::incidents::overwrite;
use crate::support::scratch::stdout;
use std::fs;

#[test]
fn the_plan_to_restore_has_every_partition_that_loses_records() {
    let store = aged("kafka-strays", 0).with("--replicas 1");
    fs::remove_file(store.store.join("d2/orders-0/00000000000000002863.log")).unwrap();
    let log = store.store.join("d2/ledger-0/00000000000000001604.log");
    overwrite(&log, 4096, &[0; 4096]);
    let plans = store.run("plan");
    assert!(
        stdout(&plans).contains("a backup: ledger-0, orders-0."),
        "{plans:?}"
    );
}
