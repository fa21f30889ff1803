//! A repair from other nodes succeeds only if the node then has their messages.

use crate::support::incidents::{json, operation};
use crate::support::scratch::stdout;

/// The real cluster elected this node, and lost the 720 records.
#[test]
fn a_repair_that_leaves_a_tail_uncopied_says_so_each_time() {
    let mut store = operation("kafka-big-tail", "n2");
    let top = store.folder.path().to_owned();
    let others = ["n1", "n3"].map(|node| format!("{}/store/{node}/data", top.display()));
    store.options.extend(others);
    let in_place = format!("repair --in-place --undo {}/undo.zip", top.display());
    for call in ["repair", &in_place, &in_place, "repair"] {
        let output = store.run(call);
        let text = stdout(&output);
        assert_eq!(output.status.code(), Some(1), "{output:?}");
        assert!(text.contains("it leaves 720 messages"), "{text}");
        assert!(
            !text.contains("Verified") && !text.contains("Start the broker"),
            "{text}"
        );
    }
    let answer = json(&store, "repair");
    let logs = answer["uncopied"].as_array().unwrap().iter();
    assert_eq!(
        logs.filter_map(|log| log["missing"].as_u64()).sum::<u64>(),
        720
    );
}
