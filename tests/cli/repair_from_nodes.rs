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

#[test]
fn a_node_can_come_from_a_pipe_and_an_incomplete_repair_is_not_verified() {
    let store = operation("kafka-big-tail", "n2");
    let script = r#"tar -cf - -C store/n1 data | "$0" repair "$@" /dev/stdin store/n3/data \
        --in-place --undo undo.zip --json"#;
    let output = std::process::Command::new("sh")
        .args(["-c", script, env!("CARGO_BIN_EXE_storescope")])
        .args(&store.options)
        .arg(&store.store)
        .current_dir(store.folder.path())
        .output()
        .unwrap();
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    let answer: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_ne!(answer["uncopied"], serde_json::json!([]), "{output:?}");
    assert_eq!(answer["verified"], false);
}
