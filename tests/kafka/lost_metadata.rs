//! A broker whose metadata is lost gets its topics back. Each store has 120 records, which the real
//! broker served after the same cure. `cargo xtask live --kind metadata` repeats that.

use crate::support::aged::{aged, index};
use crate::support::cluster::{Cluster, printed};
use crate::support::program::files_below;
use crate::support::scratch::{json_lines, list, stdout};
use crate::support::steps::commands;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs;
use std::process::{Command, Output};
use storescope_bytes::decode::Value as Field;
use storescope_kafka::Kafka;
use storescope_language::Language;
use storescope_model::broker::{BrowseContext, StoreBrowser};
use storescope_model::contents::filter::Filter;
use storescope_model::contents::rows::MessageRow;
use storescope_model::contents::rows::RowContent;

const GONE: &str = "kafka-metadata-log-gone";
const STRAY: &str = "kafka-stray";
const WRITTEN: &str = "kafka-stray-written";
const ZOOKEEPER_VOLUME: &str = "kafka-zk-under-kraft";
const NEW_ID: &str = "kafka-meta-dir-new-id";
const REPAIR: &str = "repair --replicas 1 --in-place --undo ../undo.zip";
const DYNAMIC_QUORUM: &str = "echo controller.quorum.voters= >> $CONF; echo controller.quorum.bootstrap.servers=127.0.0.1:26191 >> $CONF";

/// An installation, whose commands name its settings file and its directories.
struct Host(Cluster);

impl Host {
    /// Unpacks a store, and runs the shell `script` beside it.
    fn new(name: &str, script: &str) -> Self {
        let mut host = Self(Cluster::unpack(name));
        host.0.nodes = vec!["--conf=config/server.properties".to_owned()];
        let output = host.shell(script);
        assert!(output.status.success(), "{output:?}");
        let directories = ["data", "meta", "a"]
            .into_iter()
            .filter(|name| host.0.path(name).exists());
        let directories: Vec<_> = directories.map(str::to_owned).collect();
        host.0.nodes.extend(directories);
        host
    }

    fn shell(&self, script: &str) -> Output {
        let mut command = Command::new("sh");
        command.args(["-ec", script]).current_dir(self.0.path(""));
        command
            .env("CONF", "config/server.properties")
            .output()
            .unwrap()
    }

    fn json(&self, call: &str) -> Value {
        serde_json::from_slice(&self.0.run(&format!("{call} --json")).stdout).unwrap()
    }

    fn plans_mention(&self, options: &str, id: &str) -> bool {
        has_note(&self.0.run(format!("plan {options}").trim()), id)
    }

    fn offers_rebuild(&self, options: &str) -> bool {
        self.plans_mention(options, "plan-replaces-metadata")
    }

    /// Returns the fields of each record of a kind in the metadata log.
    fn metadata(&self, kind: &str) -> Vec<BTreeMap<String, Field>> {
        let mut folders = ["meta", "data"].map(|name| self.0.path(name)).into_iter();
        let store = list(&folders.find(|path| path.exists()).unwrap());
        let (known, options) = Default::default();
        let contents = BrowseContext::of(&store, &options, &known);
        let mut records = Vec::new();
        let visit = &mut |_, _, row: &MessageRow| {
            if let RowContent::Record(record) = &row.what {
                records.extend(record.means.clone());
            }
            true
        };
        Kafka
            .search_messages(
                contents,
                &Filter::default(),
                Default::default(),
                u64::MAX,
                visit,
            )
            .unwrap();
        let of_kind = records.into_iter().filter(|record| record.kind == kind);
        of_kind
            .map(|record| {
                let fields = record.fields.into_iter();
                fields
                    .map(|(path, field)| (path.replace("value.", ""), field))
                    .collect()
            })
            .collect()
    }

    /// Returns each topic's own value of a setting.
    fn topic_settings(&self, name: &str) -> BTreeMap<String, String> {
        let text = |field: &Field| match field {
            Field::Text(text) => text.clone(),
            other => panic!("{other:?}"),
        };
        let records = self.metadata("ConfigRecord").into_iter();
        let named = records.filter(|it| text(&it["name"]) == name);
        named
            .map(|it| (text(&it["resourceName"]), text(&it["value"])))
            .collect()
    }

    /// Repairs the store, and returns the rebuilt topics.
    #[track_caller]
    fn rebuild(&self) -> Vec<String> {
        let answer = self.json(REPAIR);
        assert_eq!(answer["verified"], true, "{answer}");
        assert!(!self.offers_rebuild("--replicas 1"));
        let mut configs = self.topic_settings("retention.ms");
        configs.retain(|_, value| value == "-1");
        configs.into_keys().collect()
    }

    /// Counts the records that are served, and those in stray folders.
    fn records(&self) -> (usize, usize) {
        let rows = json_lines(&self.0.run("export"));
        let strays = rows
            .iter()
            .filter(|row| row["file"].to_string().contains("-stray/"))
            .count();
        (rows.len() - strays, strays)
    }
}

/// Returns true if the output of `plan` has the beginning of the note `id`.
fn has_note(plans: &Output, id: &str) -> bool {
    assert_ne!(plans.status.code(), Some(3), "{plans:?}");
    let text = Language::English.find(&format!("finding.{id}")).unwrap();
    printed(plans).contains(text.split('`').next().unwrap())
}

#[test]
fn every_record_comes_back_and_a_revert_restores_every_byte_and_name() {
    let log = "data/__cluster_metadata-0/00000000000000000000.log";
    let second_disk = "mkdir a; mv data/orders-1* a; cp data/*-checkpoint data/.kafka* a; \
        grep -v directory.id data/meta.properties > a/meta.properties; echo log.dirs=data,a >> $CONF";
    for (name, script) in [
        (GONE, ""),
        (
            GONE,
            &format!("mkdir data/__cluster_metadata-0; touch {log}"),
        ),
        (NEW_ID, ""),
        (ZOOKEEPER_VOLUME, ""),
        (ZOOKEEPER_VOLUME, "rm data/*/partition.metadata"),
        (ZOOKEEPER_VOLUME, DYNAMIC_QUORUM),
        (ZOOKEEPER_VOLUME, second_disk),
        (STRAY, ""),
        (STRAY, second_disk),
        (STRAY, "rm -r data/__cluster_metadata-0"),
        (STRAY, &format!("printf torn >> {log}")),
        (STRAY, "mv data/orders-0.* data/orders-0"),
    ] {
        println!("{name}: {script}");
        let host = Host::new(name, script);
        let state = || {
            (
                files_below(&host.0.path("")),
                host.shell("find . | sort").stdout,
            )
        };
        let before = state();
        assert_eq!(
            host.rebuild(),
            ["__consumer_offsets", "audit", "orders", "users"]
        );
        assert_eq!(
            host.json("recover --replicas 1")["advice"]["action"],
            "start"
        );
        assert_eq!(host.records(), (120, 0));
        assert_eq!(stdout(&host.0.run("losses --json")), "");
        host.0.expect("repair --revert ../undo.zip", 0);
        assert!(state() == before);
    }
}

#[test]
fn a_rebuilt_topic_keeps_its_id_and_its_records_whatever_the_defaults() {
    let host = Host::new(
        GONE,
        "echo log.retention.bytes=1 >> $CONF; echo log.cleanup.policy=compact >> $CONF",
    );
    let id = fs::read_to_string(host.0.path("data/orders-1/partition.metadata")).unwrap();
    host.0.expect(REPAIR, 0);
    let expected = [
        (
            "topicId",
            Field::Text(id.split_whitespace().last().unwrap().into()),
        ),
        ("partitionId", Field::Int(1)),
        ("replicas[0]", Field::Int(1)),
    ];
    let partitions = host.metadata("PartitionRecord");
    let is_expected = |it: &BTreeMap<_, _>| {
        expected
            .iter()
            .all(|(key, value)| it.get(*key) == Some(value))
    };
    assert!(partitions.iter().any(is_expected), "{partitions:?}");
    assert_eq!(host.topic_settings("retention.bytes")["orders"], "-1");
    assert_eq!(host.topic_settings("cleanup.policy")["orders"], "delete");
    assert_eq!(
        host.topic_settings("cleanup.policy")["__consumer_offsets"],
        "compact"
    );
}

#[test]
fn the_steps_begin_with_the_mount_and_end_with_what_is_gone() {
    for name in [GONE, NEW_ID, STRAY, ZOOKEEPER_VOLUME] {
        let host = Host::new(name, "");
        let answer = host.json("recover --replicas 1");
        let steps = answer["advice"]["steps"].as_array().unwrap();
        let [premise, first, last] =
            [&steps[0], &steps[1], steps.last().unwrap()].map(Value::to_string);
        assert!(premise.contains("no copy of the metadata"), "{premise}");
        assert!(first.contains("mounted"), "{first}");
        let advice = answer["advice"]["sentence"].to_string();
        assert_eq!(advice.contains("migration"), name == ZOOKEEPER_VOLUME);
        assert!(
            last.contains("retention") && last.contains("ACLs, credentials and quotas"),
            "{last}"
        );
        assert!(host.plans_mention("--replicas 1", "plan-topics-rebuilt"));
        assert_eq!(
            answer["problems"][0]["id"] == "k-metadata-other-cluster",
            name == NEW_ID
        );
    }
}

#[test]
fn without_the_users_word_the_steps_lead_to_the_rebuild_and_not_to_a_startup() {
    for name in [GONE, STRAY, ZOOKEEPER_VOLUME] {
        let host = Host::new(name, "");
        assert!(!host.offers_rebuild("") && host.plans_mention("", "plan-rebuild-if-alone"));
        let answer = host.json("recover");
        let [as_only_node, export, again] = commands(&answer)[..] else {
            panic!("{}", answer["advice"]);
        };
        assert!(as_only_node.ends_with("--replicas 1") && export.starts_with("storescope export"));
        assert!(again.starts_with("storescope recover"));
        assert!(
            !answer["advice"]["steps"]
                .to_string()
                .contains("Start the broker")
        );
    }
}

#[test]
fn a_node_that_may_have_others_gets_no_rebuild() {
    for script in [
        "echo controller.quorum.voters=1@a:1,2@b:1,3@c:1 >> $CONF",
        "echo controller.quorum.voters= >> $CONF; echo controller.quorum.bootstrap.servers=a:1,b:1 >> $CONF",
        "echo metadata.log.dir=absent >> $CONF",
    ] {
        let host = Host::new(GONE, script);
        assert!(!host.offers_rebuild("--replicas 1"), "{script}");
    }
    for (script, options) in [
        ("rm -r data/orders-0", "--replicas 1"),
        ("", "--replicas 3"),
    ] {
        let host = Host::new(GONE, script);
        assert!(!host.offers_rebuild(options) && host.plans_mention(options, "plan-no-rebuild"));
    }
}

#[test]
fn no_undamaged_aged_store_is_offered_a_rebuild() {
    for [name, ..] in index().filter(|row| row[0].starts_with("kafka")) {
        let plans = aged(name, 0).run("plan --replicas 1");
        assert!(!has_note(&plans, "plan-replaces-metadata"), "{name}");
    }
}

#[test]
fn what_was_deleted_on_purpose_stays_deleted() {
    let never_served = "printf '0\\n3\\n__consumer_offsets 1 11\\naudit 0 30\\nusers 0 12\\n' > data/replication-offset-checkpoint";
    for (name, script) in [
        (GONE, "mv data/orders-1 data/orders-1.0a-delete"),
        (
            ZOOKEEPER_VOLUME,
            "for n in 0 1; do mv data/orders-$n data/orders-$n.0a-stray; done",
        ),
        (STRAY, never_served),
    ] {
        assert_eq!(
            Host::new(name, script).rebuild(),
            ["__consumer_offsets", "audit", "users"],
            "{script}"
        );
    }
}

/// `kafka-delete-records.sh` leaves this checkpoint.
#[test]
fn a_stray_partition_gets_its_log_start_offset_back() {
    let host = Host::new(
        STRAY,
        "cd data/audit-0.*; printf '0\\n1\\n0 5\\n' > leader-epoch-checkpoint",
    );
    host.rebuild();
    let starts = fs::read_to_string(host.0.path("data/log-start-offset-checkpoint")).unwrap();
    assert_eq!(starts, "0\n1\naudit 0 5\n");
}

#[test]
fn newer_records_stay_and_the_steps_export_the_older_ones() {
    let host = Host::new(WRITTEN, "");
    assert!(!host.offers_rebuild("--replicas 1"));
    let answer = host.json("recover --replicas 1");
    let export = commands(&answer)[0].replacen("storescope", env!("CARGO_BIN_EXE_storescope"), 1);
    let saved = host.shell(&export);
    assert_eq!(saved.status.code(), Some(1), "{saved:?}");
    assert_eq!(
        fs::read_to_string(host.0.path("incident/resend.jsonl"))
            .unwrap()
            .lines()
            .count(),
        120
    );
}

#[test]
fn only_a_successor_without_records_makes_way() {
    let emptied = |partitions: &str| {
        let script = format!(
            "cd data; rm re*-checkpoint; for p in {partitions}; do rm $p/0*; touch $p/00000000000000000000.log; done"
        );
        Host::new(WRITTEN, &script)
    };
    let partly = emptied("audit-0 orders-0");
    assert_eq!(partly.rebuild(), ["audit"]);
    assert_eq!(partly.records(), (30 + 2 + 2, 90));

    let all = emptied("audit-0 orders-0 orders-1 users-0");
    assert_eq!(
        all.rebuild(),
        ["__consumer_offsets", "audit", "orders", "users"]
    );
    assert_eq!(all.records(), (120, 0));
    assert!(
        all.shell("test -s data/__consumer_offsets-1.*-stray/*0.log")
            .status
            .success()
    );
}

/// 4.1.1 renamed every partition to `-stray`, and 3.4.0 erased them.
#[test]
fn guard_holds_a_startup_that_makes_every_partition_stray() {
    let renamed_by_hand = "for dir in data/*-stray; do mv $dir ${dir%.*}; done";
    for (name, script) in [(GONE, ""), (ZOOKEEPER_VOLUME, ""), (STRAY, renamed_by_hand)] {
        let host = Host::new(name, script);
        assert!(host.0.expect("guard", 4).contains("120 intact messages"));
        host.rebuild();
        host.0.expect("guard", 0);
    }
}

#[test]
fn an_empty_zookeeper_gets_the_znodes_and_another_gets_nothing() {
    // This stands in for `zookeeper-shell.sh`, and lists `$TOPICS`.
    const SHELL: &str = r#"#!/bin/sh
while read -r verb path data; do
    case $verb$path in
    ls/brokers/topics) echo "[$TOPICS]" ;;
    ls*) echo "Node does not exist: $path" ;;
    create*) echo "Created $path"; echo "$path $data" >> written ;;
    set*) value=$data ;;
    get*) echo "$value" ;;
    esac
done"#;
    let mut host = Host::new("kafka-zk-empty", "");
    host.0.nodes = vec![".".to_owned()];
    let answer = host.json("recover --replicas 1");
    assert_eq!(answer["problems"][0]["id"], "k-zookeeper-other-cluster");
    // The current folder is the input, so the script is written above it.
    assert!(commands(&answer)[1].ends_with("zookeeper-shell.sh sh ../znodes.sh"));
    let export = commands(&answer)[0].replacen("storescope", env!("CARGO_BIN_EXE_storescope"), 1);
    let exported = host.shell(&export);
    assert!(exported.status.success(), "{exported:?}");
    fs::write(host.0.path("shell"), SHELL).unwrap();
    let run = |topics| {
        host.shell(&format!(
            "cp shell mock; chmod +x mock; TOPICS={topics} ZOOKEEPER_SHELL=./mock sh ../znodes.sh"
        ))
    };

    let refused = run("foreign");
    assert!(!refused.status.success() && stdout(&refused).contains("127.0.0.1:26181"));
    assert!(!host.0.path("written").exists());
    assert!(run("").status.success());
    let written = fs::read_to_string(host.0.path("written")).unwrap();
    let id = fs::read_to_string(host.0.path("data/orders-1/partition.metadata")).unwrap();
    assert!(written.contains(id.split_whitespace().last().unwrap()));
    assert_eq!(written.matches(r#""leader_epoch":100"#).count(), 6);
    assert!(
        written
            .lines()
            .last()
            .unwrap()
            .contains("f36lH4zwQEm8xvO36g42pA")
    );

    // The broker would create a chroot that is missing, so the script does too.
    let script = "rm written; TOPICS= ZOOKEEPER_SHELL=./mock sh ../znodes.sh 127.0.0.1:26181/a/b";
    assert!(host.shell(script).status.success());
    let written = fs::read_to_string(host.0.path("written")).unwrap();
    assert!(written.starts_with("/a null\n/a/b null\n/brokers null\n"));
}

#[test]
fn there_is_no_script_for_several_brokers_or_for_a_foreign_name() {
    for (script, options, cause) in [
        ("", "", "--replicas 1"),
        ("rm -r data/orders-0", " --replicas 1", "another broker"),
        (
            "mv data/audit-0 'data/a b-0'",
            " --replicas 1",
            "valid topic",
        ),
    ] {
        let said = Host::new("kafka-zk-empty", script)
            .0
            .expect(&format!("export --znodes{options}"), 3);
        assert!(said.contains(cause), "{said}");
    }
}

#[test]
fn the_error_about_the_cluster_id_leads_to_the_cures() {
    let said = printed(
        &Host::new("kafka-zk-empty", "")
            .0
            .run_alone("explain logs/server.log"),
    );
    assert!(
        said.contains("--znodes") && said.contains("manual"),
        "{said}"
    );
}

/// As it is, the broker truncated the only copy and served nothing.
#[test]
fn a_wiped_controller_gets_the_newest_copy_of_a_broker() {
    let log = "__cluster_metadata-0/00000000000000000000.log";
    let lagging_broker = format!(
        "mkdir old; cp -r data/__cluster* old; sed s/node.id=1/node.id=2/ data/meta.properties > old/meta.properties; \
         head -c 9000 data/{log} > old/{log}"
    );
    let mut host = Host::new("kafka-controller-wiped", &lagging_broker);
    host.0.nodes = ["data", "old", "ctl"].map(str::to_owned).into();
    let before = files_below(&host.0.path(""));
    assert_eq!(host.0.comparison()["problems"][0]["id"], "wiped-quorum");
    host.0.expect(
        "repair --all-nodes --in-place --undo ../undo --incident ../incident",
        0,
    );
    assert!(
        host.shell(&format!("cmp data/{log} ctl/{log}"))
            .status
            .success()
    );
    host.0.expect("repair --all-nodes --revert ../undo", 0);
    assert!(files_below(&host.0.path("")) == before);
    assert!(!host.0.path("ctl/__cluster_metadata-0").exists());
}

#[test]
fn a_new_controller_gets_nothing_while_another_voter_may_have_the_log() {
    let state = "data/__cluster_metadata-0/quorum-state";
    let second_voter = format!(
        r#"sed 's/"voterId":9/&}},{{"voterId":8/; s/"leaderId":9/"leaderId":8/' {state} > new; mv new {state}"#
    );
    let with_log = "; cp -r ctl two; cp -r data/__cluster* two; sed s/node.id=9/node.id=8/ ctl/meta.properties > two/meta.properties";
    for (more, nodes) in [("", "data ctl"), (with_log, "data ctl two")] {
        let host = Host::new(
            "kafka-controller-wiped",
            &format!("rm -r config; {second_voter}{more}"),
        );
        let output = host.0.run_alone(&format!(
            "repair --all-nodes {nodes} --in-place --undo ../undo"
        ));
        assert!(
            !host.0.path("ctl/__cluster_metadata-0").exists(),
            "{output:?}"
        );
    }
}

/// Kafka's snapshot beside it has mode 0400. With that mode, 4.1.1 exited.
#[test]
fn the_rebuilt_log_of_a_dynamic_quorum_is_writable() {
    use std::os::unix::fs::PermissionsExt;
    let nodes = "k1/d1 k1/meta --conf=k1/server.properties";
    let node = Cluster::with_nodes("kafka-standalone-without-log", nodes);
    node.run(REPAIR);
    let log = node.path("k1/meta/__cluster_metadata-0/00000000000000000000.log");
    assert_eq!(log.metadata().unwrap().permissions().mode() & 0o600, 0o600);
}
