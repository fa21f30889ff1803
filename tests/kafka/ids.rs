//! The exit status follows the real broker on ids and locks.

use crate::support::goldens::kafka_identities;
use crate::support::program::{OnDisk, exit_status, storescope};
use crate::support::sampling::sample;

/// Scripts rely on the exit status.
#[test]
fn the_exit_status_matches_the_real_broker_on_sampled_directories() {
    let mut goldens = kafka_identities("ids");
    goldens.retain(|(_, golden)| golden["texts"].as_array().unwrap().len() == 1);
    for (release, golden) in sample(&goldens, 5) {
        let store = with_a_partition();
        if let Some(text) = golden["texts"][0].as_str() {
            std::fs::write(store.0.join("meta.properties"), text).unwrap();
        }
        std::fs::write(
            store.0.join("server.properties"),
            "process.roles=broker\nnode.id=1",
        )
        .unwrap();
        let ours = storescope(&["recover", store.path(), "--broker", release]);
        assert_eq!(golden["starts"], exit_status(&ours) < 2, "{golden}");
    }
}

#[test]
#[cfg(target_os = "linux")]
fn a_lock_prevents_startup_only_while_it_is_held() {
    let store = with_a_partition();
    let recover = || storescope(&["recover", store.path(), "--broker", "kafka-3.9.2"]);
    let held = crate::support::program::hold_lock(&store.0.join(".lock"));
    let refused = recover();
    assert_eq!(exit_status(&refused), 2);
    let said = String::from_utf8(refused.stdout).unwrap();
    assert!(said.contains("Another broker is running"), "{said}");
    drop(held);
    assert!(exit_status(&recover()) < 2);
}

fn with_a_partition() -> OnDisk {
    let store = OnDisk::empty("data");
    std::fs::create_dir(store.0.join("orders-0")).unwrap();
    std::fs::write(store.0.join("orders-0/00000000000000000000.log"), "").unwrap();
    store
}
