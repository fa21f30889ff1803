//! What `offsets` says about the groups of stores that complete brokers wrote.

use crate::support::aged::aged;
use crate::support::incidents::json;
use std::fs;

/// The padding of a rebuilt queue points to offset 0, which is the time of another message.
#[test]
fn the_messages_that_a_rebuilt_queue_lacks_have_no_invented_time() {
    let store = aged("rocketmq-abandoned-group", 0);
    fs::remove_dir_all(store.store.join("consumequeue/Orders/3")).unwrap();
    let offsets = json(&store, "offsets");
    let groups = offsets["groups"].as_array().unwrap().iter();
    let own = groups.filter(|row| row["topic"] == "Orders" && row["queueId"] == 3);
    let skipped = Vec::from_iter(own.filter_map(|row| row["next"].get("skipped")));
    assert!(!skipped.is_empty(), "{offsets}");
    assert!(
        skipped.iter().all(|span| span["firstTime"].is_null()),
        "{skipped:?}"
    );
}
