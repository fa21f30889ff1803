//! What the command line says about DLedger logs and compacted topics.

use crate::support::root;

/// A complete 5.2.0 broker served 460 of its 600 messages after the crash, and all of them after
/// the repair.
#[cfg(unix)]
#[test]
fn a_crash_on_5_2_0_costs_the_queue_entries_of_the_last_file() {
    use crate::support::incidents::{action, operation};
    use crate::support::steps::{run_printed_repair, stated_losses};

    let store = operation("rocketmq-dledger-520", "");
    let settings = store.store.with_file_name("conf/broker.conf");
    let text = std::fs::read_to_string(&settings).unwrap();
    let root = store.store.to_str().unwrap();
    std::fs::write(settings, text.replace("/srv/r1/store", root)).unwrap();
    assert_eq!(stated_losses(&store), [140, 0]);
    assert_eq!(action(&store), "repair");
    assert!(run_printed_repair(&store));
    assert_eq!(action(&store), "start");
}

#[test]
fn a_capsule_from_before_the_5_2_0_rule_keeps_its_warning() {
    let capsule = root().join("tests/cases/rocketmq/other_logs/capsule-before-5.2.0-rule.zip");
    let output = std::process::Command::new(env!("CARGO_BIN_EXE_storescope"))
        .arg("recover")
        .arg(capsule)
        .output();
    let text = String::from_utf8(output.unwrap().stdout).unwrap();
    assert!(text.contains("5.2.0 will truncate more"), "{text}");
}
