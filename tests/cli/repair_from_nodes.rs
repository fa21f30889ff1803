//! A repair from other nodes succeeds only if the node then has their messages.

use crate::support::cluster::{Cluster, printed};

/// The real cluster elected this node, and lost the 720 records of its 40 MB tail.
#[test]
fn a_long_tail_is_copied_entirely() {
    let cluster = Cluster::unpack("kafka-big-tail");
    let output =
        cluster.run_alone("repair n2/data n1/data n3/data --in-place --undo undo.zip --json");
    let answer: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(answer["verified"], true);
    for log in cluster.comparison()["logs"].as_array().unwrap() {
        assert!(
            log["metadata"] == true || log["nodes"][1]["missing"] == 0,
            "{log}"
        );
    }
}

#[test]
fn a_repair_that_leaves_a_tail_uncopied_asks_for_the_joining_segment_each_time() {
    let cluster = Cluster::unpack("kafka-partial-peers");
    let in_place = " --in-place --undo undo.zip";
    for options in ["", in_place, in_place, ""] {
        let output = cluster.run_alone(&format!("repair n3/data p1 p2{options}"));
        let text = printed(&output);
        assert_eq!(output.status.code(), Some(1), "{output:?}");
        assert!(
            text.contains("up to orders-0/00000000000000000436.log"),
            "{text}"
        );
        assert!(
            !text.contains("Verified") && !text.contains("Start the broker"),
            "{text}"
        );
    }
}

#[test]
fn a_node_can_come_from_a_pipe_and_an_incomplete_repair_is_not_verified() {
    let cluster = Cluster::unpack("kafka-partial-peers");
    let script = r#"tar -cf - p1 | "$0" repair n3/data /dev/stdin p2 "$@" \
        --in-place --undo undo.zip --json"#;
    let output = std::process::Command::new("sh")
        .args(["-c", script, env!("CARGO_BIN_EXE_storescope")])
        .args(["--broker", "kafka-4.2.0", "--at", "1798791531993"])
        .args(fixtures::disk::USAGE_OPTION)
        .current_dir(cluster.path(""))
        .output()
        .unwrap();
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    let answer: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_ne!(answer["uncopied"], serde_json::json!([]), "{output:?}");
    assert_eq!(answer["verified"], false);
}

/// Each node of the real cluster had lost another tail, and a shorter one truncated the others.
#[test]
fn a_repair_of_one_node_does_not_clear_the_others() {
    let cluster = Cluster::unpack("kafka-mixed-tails");
    let mut command = String::new();
    // The second run finds nothing to change on the first node.
    for undo in ["first.zip", "second.zip"] {
        let output = cluster.run(&format!("repair --in-place --undo {undo}"));
        let text = printed(&output);
        assert_eq!(output.status.code(), Some(1), "{text}");
        assert!(text.contains("n2/data, n3/data are not"), "{text}");
        assert!(!text.contains("Start the"), "{text}");
        let mut lines = crate::support::scratch::stdout(&output).lines();
        command = lines.find(|it| it.contains("--all-nodes")).unwrap().into();
    }
    cluster.shell(&command);
    cluster.assert_equal_logs();
}
