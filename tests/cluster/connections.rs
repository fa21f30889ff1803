//! A failing connection or host gets an error that names the node, and loses nothing.

use crate::support::cluster::{Cluster, REPAIR, REVERT, printed};
use crate::support::texts::shows;
use fixtures::sampling::sample;
use std::collections::BTreeSet;
use std::fs;

const DIRECT: &str = r#"exec "$@""#;

/// Passes `$1` messages, and then ends the stream. Heartbeats pass without being counted.
const FORWARD: &str = r#"
forward() {
    left=$1
    while [ "$left" -gt 0 ]; do
        dd bs=1 count=20 of=header 2>/dev/null
        set -- $(od -An -tu4 header)
        [ $# = 5 ] || return
        cat header
        [ "$1" = 0 ] && continue
        dd bs=1 count=$(($1 + $2)) 2>/dev/null
        left=$((left - 1))
    done
}"#;

/// Reaches the host `n2` with `script`, and the others directly.
fn on_second_host(cluster: &mut Cluster, script: &str) {
    cluster.reach_with(&format!(
        "[ \"$host\" = n2 ] || {DIRECT}\n{FORWARD}\n{script}"
    ));
}

/// Cuts the connection after one more request each time, until `call` gets through. Returns the
/// statuses of the interrupted runs.
fn cut_at_every_stage(
    cluster: &mut Cluster,
    call: &str,
    after_each: impl Fn(&Cluster, i32),
) -> BTreeSet<i32> {
    let mut statuses = BTreeSet::new();
    for requests in 0..60 {
        on_second_host(cluster, &format!(r#"forward {requests} | "$@""#));
        let output = cluster.run(call);
        cluster.reach_with(DIRECT);
        let status = output.status.code().unwrap();
        if status == 0 {
            return statuses;
        }
        assert!(printed(&output).contains("n2:data"), "{output:?}");
        statuses.insert(status);
        after_each(cluster, status);
    }
    panic!("{call} never finishes");
}

#[test]
fn a_repair_that_is_cut_at_any_stage_can_be_finished_or_reverted() {
    for finishes_first in sample([true, false], 2) {
        let mut cluster = Cluster::unpack("kafka-all-short");
        let (original, logs) = (cluster.files(), cluster.logs(0));
        let statuses = cut_at_every_stage(&mut cluster, REPAIR, |cluster, status| {
            if status == 3 {
                return assert_eq!(cluster.files(), original);
            }
            // The node may start only before the first change, or after the last.
            if cluster.run_alone("guard n2/data").status.code() != Some(4)
                && cluster.logs(0) != logs
            {
                cluster.assert_equal_logs();
            }
            if finishes_first {
                cluster.expect(REPAIR, 0);
                cluster.assert_equal_logs();
                assert_eq!(cluster.run_alone("guard n2/data").status.code(), Some(0));
            }
            cluster.expect(REVERT, 0);
            assert_eq!(cluster.files(), original);
        });
        assert_eq!(statuses, [1, 3].into());
        cluster.assert_equal_logs();
    }
}

#[test]
fn a_revert_that_is_cut_at_any_stage_can_be_finished() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    let original = cluster.files();
    cluster.reach_with(DIRECT);
    cluster.expect(REPAIR, 0);
    let statuses = cut_at_every_stage(&mut cluster, REVERT, |cluster, _| {
        cluster.expect(REVERT, 0);
        assert_eq!(cluster.files(), original);
        cluster.expect(REPAIR, 0);
    });
    assert_eq!(statuses, [1, 3].into());
}

#[test]
fn each_failure_of_a_host_is_named_and_changes_nothing() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    let original = cluster.files();
    for (script, key) in [
        ("exit 255", "nodes.link.unreachable"),
        (r#"echo Welcome; exec "$@""#, "nodes.link.banner"),
        (
            "echo storescope-node 0; cat >/dev/null",
            "nodes.link.incompatible",
        ),
        (
            r#""$@" | { read -r line; echo "$line"; printf x; cat; }"#,
            "nodes.link.garbled",
        ),
        (r#"forward 3 | "$@""#, "nodes.link.dropped"),
    ] {
        on_second_host(&mut cluster, script);
        let said = cluster.expect(REPAIR, 3);
        assert!(
            shows(&said, key) && said.contains("n2:data"),
            "{script}: {said}"
        );
    }
    on_second_host(&mut cluster, "exec ./absent-program");
    let said = cluster.expect(REPAIR, 3);
    assert!(
        said.contains("n2:data") && said.contains("absent-program"),
        "{said}"
    );
    cluster.reach_with("exec sleep 60");
    let said = cluster.expect(&format!("{REPAIR} --timeout 1"), 3);
    assert!(
        shows(&said, "nodes.link.silent") && said.contains("n1:data"),
        "{said}"
    );
    assert_eq!(cluster.files(), original);
}

#[test]
fn no_node_is_changed_if_one_cannot_save_its_undo_file() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    let original = cluster.files();
    on_second_host(&mut cluster, r#"trap '' XFSZ; ulimit -f 1; exec "$@""#);
    assert!(cluster.expect(REPAIR, 3).contains("n2:data"));
    assert_eq!(cluster.files(), original);
    cluster.reach_with(DIRECT);
    cluster.expect(REPAIR, 0);
}

#[test]
fn a_node_of_another_cluster_is_named() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    let identity = cluster.path("n2/data/meta.properties");
    fs::write(
        &identity,
        fs::read_to_string(&identity).unwrap() + "\ncluster.id=AAAAAAAAAAAAAAAAAAAAAg\n",
    )
    .unwrap();
    cluster.reach_with(DIRECT);
    let said = cluster.expect(REPAIR, 3);
    assert!(
        shows(&said, "nodes.other-group") && said.contains("n2:data"),
        "{said}"
    );
}

#[test]
fn a_repair_is_not_reverted_without_all_its_nodes() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    cluster.expect(REPAIR, 0);
    cluster.nodes.pop();
    assert!(cluster.expect(REVERT, 3).contains("n3/data"));
    cluster.assert_equal_logs();
}

#[test]
fn only_the_end_of_a_hosts_errors_is_kept() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    on_second_host(
        &mut cluster,
        "head -c 30000000 /dev/zero | tr '\\0' x >&2; echo ' at last' >&2",
    );
    let said = cluster.expect("replicas", 3);
    assert!(
        said.contains("x at last") && said.len() < 4096,
        "{}",
        said.len()
    );
}

#[test]
fn a_path_can_begin_in_the_home_directory() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    for script in [DIRECT, r#"HOME=$PWD; export HOME; cd /; exec "$@""#] {
        on_second_host(&mut cluster, script);
        cluster.nodes[1] = "n2:~/data".to_owned();
        assert_eq!(cluster.comparison()["advice"]["action"], "repair");
    }
}

#[test]
fn after_sudo_the_undo_folder_is_one_that_any_user_can_write() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    let program = cluster.path("program");
    std::os::unix::fs::symlink(env!("CARGO_BIN_EXE_storescope"), &program).unwrap();
    cluster.reach_with(r#"exec ../program "$2""#);
    *cluster.nodes.last_mut().unwrap() = "sudo -u kafka storescope".to_owned();
    let said = cluster.expect("replicas", 1);
    assert!(said.contains("--undo /var/tmp/"), "{said}");
}
