//! Summary files stand for their nodes in a comparison.

use crate::support::archives::{gz, zip_of};
use crate::support::cluster::{Cluster, problem_ids};
use crate::support::scratch::cases;
use crate::support::texts::shows;
use rawzip::CompressionMethod;
use serde_json::Value;
use std::fs;

fn summarize(cluster: &mut Cluster) {
    for node in 0..cluster.stores.len() {
        let file = format!("{node}.summary");
        let output = cluster.run_alone(&format!("summary {} -o {file}", cluster.stores[node]));
        assert!(output.status.success(), "{output:?}");
        assert!(cluster.path(&file).metadata().unwrap().len() < 100 << 10);
        cluster.nodes[node] = file;
    }
}

/// Returns the first problem, and the end and the state of every copy.
fn conclusions(cluster: &Cluster) -> (String, Vec<[Value; 2]>) {
    let comparison = cluster.comparison();
    let logs = comparison["logs"].as_array().unwrap().iter();
    let copies = logs.flat_map(|log| log["nodes"].as_array().unwrap());
    let copies = copies.map(|copy| [copy["end"].clone(), copy["fix"].clone()]);
    (problem_ids(&comparison)[0].to_owned(), copies.collect())
}

#[test]
fn summaries_show_the_tails_the_damage_and_the_forks_of_their_nodes() {
    for name in [
        "kafka-mixed-tails",
        "kafka-diverged",
        "rocketmq-both-damaged",
    ] {
        let mut cluster = Cluster::unpack(name);
        let expected = conclusions(&cluster);
        summarize(&mut cluster);
        assert_eq!(conclusions(&cluster), expected, "{name}");
        assert!(
            shows(&cluster.expect("replicas", 1), "cluster.note.estimated"),
            "{name}"
        );
    }
}

/// The master and its slave differ only in their last 14 records, which the digests cannot resolve.
#[test]
fn summaries_that_hide_a_short_fork_report_a_difference_and_state_their_limit() {
    let mut cluster = Cluster::unpack("rocketmq-stuck-slave");
    assert_eq!(conclusions(&cluster).0, "fork");
    summarize(&mut cluster);
    let output = cluster.expect("replicas", 1);
    assert!(shows(&output, "cluster.note.estimated"));
}

/// A change to the digests would show as a fork.
#[test]
fn a_stored_summary_still_agrees_with_the_other_nodes() {
    for name in ["kafka-all-short", "rocketmq-master-behind"] {
        let mut cluster = Cluster::unpack(name);
        let expected = conclusions(&cluster);
        cluster.nodes[0] = cases()
            .join(format!("cluster/{name}.summary"))
            .display()
            .to_string();
        assert_eq!(conclusions(&cluster), expected, "{name}");
        assert!(!problem_ids(&cluster.comparison()).contains(&"altered"));
    }
}

#[test]
fn a_damaged_or_later_summary_is_an_error() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    summarize(&mut cluster);
    let text = fs::read_to_string(cluster.path("0.summary")).unwrap();
    for (content, key) in [
        (text[..200].to_owned(), "nodes.summary-damaged"),
        (
            text.replace(r#""version":1"#, r#""version":2"#),
            "nodes.summary-version",
        ),
    ] {
        fs::write(cluster.path("0.summary"), content).unwrap();
        assert!(shows(&cluster.expect("replicas", 3), key), "{key}");
    }
}

#[test]
fn summaries_are_read_as_people_send_them() {
    let mut cluster = Cluster::unpack("rocketmq-master-behind");
    summarize(&mut cluster);
    let expected = conclusions(&cluster);
    let [first, second] =
        ["0", "1"].map(|it| fs::read(cluster.path(&format!("{it}.summary"))).unwrap());
    let banner = "Welcome {user}\r\n".repeat(200);
    let after_login = [banner.as_bytes(), &first, b"\r\nlogout\r\n"].concat();
    let zip = |files: &[(&str, &[u8])]| {
        let entries: Vec<_> = files
            .iter()
            .map(|(name, bytes)| (*name, Some(*bytes)))
            .collect();
        zip_of(&entries, CompressionMethod::DEFLATE)
    };
    fs::create_dir(cluster.path("all")).unwrap();
    for (name, content) in [
        ("login.txt", after_login),
        ("0.summary.gz", gz(&first)),
        ("one.zip", zip(&[("0.summary", &first[..])])),
        (
            "both.zip",
            zip(&[("0.summary", &first), ("1.summary", &second)]),
        ),
        ("all/0.summary.gz", gz(&first)),
        ("all/1.summary", second.clone()),
        ("all/notes.txt", b"From both hosts".to_vec()),
    ] {
        fs::write(cluster.path(name), content).unwrap();
    }
    for nodes in [
        "login.txt 1.summary",
        "0.summary.gz 1.summary",
        "one.zip 1.summary",
        "both.zip",
        "all",
    ] {
        cluster.nodes = nodes.split(' ').map(str::to_owned).collect();
        assert_eq!(conclusions(&cluster), expected, "{nodes}");
    }
}
