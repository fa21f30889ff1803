//! What a report, a picture and a capsule of a real broker's store show to someone else.

use super::opening::written;
use crate::support::incidents::{incident, json};
use crate::support::scratch::{Scratch, run, stdout};
use sha2::{Digest, Sha256};
use std::fs;
use std::path::{Path, PathBuf};
use storescope_bytes::store::disk;
use storescope_engine::input;

fn capsule(store: &Scratch, command: &str) -> PathBuf {
    let file = store.folder.path().join("case.zip");
    store.run(&format!("{command} --force -o {}", file.display()));
    file
}

fn open(capsule: &Path) -> input::OpenedStore {
    input::open(disk::open(capsule, &mut drop).unwrap())
}

/// The host is in the store's path, in valid and invalid settings, and in the broker's log.
#[test]
fn no_host_name_is_in_a_redacted_report_or_capsule() {
    const HOST: &str = "sekrit7.example";
    let kafka = "process.roles=broker,controller\nnode.id=1\nlog.dirs=/HOST/a,/HOST/b\n\
        controller.quorum.voters=1@HOST:9093\nlisteners=HOST://HOST:9092\n\
        advertised.listeners=PLAINTEXT://HOST:9092\nzookeeper.connect=HOST:2181\n\
        log.retention.ms=HOST\n";
    let rocketmq = "brokerName=HOST\nbrokerClusterName=HOST\nbrokerIP1=HOST\nnamesrvAddr=HOST:9876\n\
        haMasterAddress=HOST:10912\ndLegerPeers=n0-HOST:40911\ndLegerSelfId=HOST\n\
        storePathCommitLog=/HOST/a,/HOST/b\ndeleteWhen=HOST\nHOST=1\n";
    let log = "[2026-12-25 23:00:00,000] ERROR Exiting Kafka due to fatal exception during \
        startup. (kafka.Kafka$)\njava.net.UnknownHostException: HOST\n";
    for (name, file, settings) in [
        ("kafka-page-zeroed", "server.properties", kafka),
        ("rocketmq-controller-master-page", "broker.conf", rocketmq),
    ] {
        let mut store = incident(name);
        let (top, folder) = (store.store.with_file_name(HOST), store.store.clone());
        fs::rename(folder, &top).unwrap();
        fs::write(top.join("server.log"), log.replace("HOST", HOST)).unwrap();
        let conf = top.with_file_name(format!("{HOST}-{file}"));
        fs::write(&conf, settings.replace("HOST", HOST)).unwrap();
        store.options.push(format!("--conf={}", conf.display()));
        store.store = top;
        assert!(json(&store, "recover").to_string().contains(HOST), "{name}");

        let mut texts = ["r.html", "r.json", "r.svg"]
            .map(|file| written(&store, "report", file))
            .to_vec();
        let opened = open(&capsule(&store, "capsule"));
        let evidence = storescope_model::evidence::Evidence::from_capsule_if_options_match(
            &opened.store,
            &Default::default(),
        );
        texts.push(serde_json::to_string(&(&opened.capsule, evidence.unwrap())).unwrap());
        for text in texts {
            let found = text
                .lines()
                .find(|line| line.to_lowercase().contains("sekrit"));
            assert_eq!(found, None, "{name}");
        }
    }
}

#[test]
fn a_picture_has_a_key_and_folds_the_same_topics_with_aliases() {
    let store = Scratch::unpack("advice/all_clear/rocketmq-several-damages");
    let [aliased, named] = ["report", "report --no-redact"].map(|command| {
        let svg = written(&store, command, "picture.svg");
        assert!(
            super::outcomes::words(&svg)
                .contains("commitlog/00000000000002097152 has 4 KiB of zeros")
        );
        assert!(svg.contains("data-row=\"4 internal"), "{command}");
        let counts = svg.split("data-lost=\"").skip(1);
        counts
            .map(|rest| rest.split('"').next().unwrap().to_owned())
            .collect::<Vec<_>>()
    });
    assert_eq!(aliased, named);
}

#[test]
fn a_backup_is_read_only_if_its_file_is_unusable() {
    let store = Scratch::unpack("advice/all_clear/rocketmq-several-damages");
    let outcome = json(&store, "recover");
    for (path, fate) in [
        ("config/consumerOffset.json.bak", "kept"),
        ("config/topics.json", "kept"),
        ("config/topics.json.bak", "ignored"),
    ] {
        let mut files = outcome["files"].as_array().unwrap().iter();
        assert_eq!(
            files.find(|file| file["path"] == path).unwrap()["fate"],
            fate,
            "{path}"
        );
    }
}

#[test]
fn a_command_has_a_placeholder_for_each_directory() {
    let store = incident("kafka-powercut-jbod");
    let report = written(&store, "report", "report.md");
    assert!(report.contains("storescope plan DIR1 DIR2 DIR3 --sh"));
    let output = run("recover", &capsule(&store, "capsule"), &[]);
    assert!(
        stdout(&output).contains("storescope repair DIR1 DIR2 DIR3 "),
        "{output:?}"
    );
}

#[test]
fn a_capsule_of_a_large_store_hashes_trailing_zeros_only_on_request() {
    let store = Scratch::unpack("advice/all_clear/rocketmq-several-damages");
    let has_checksums = |command| {
        let manifest = open(&capsule(&store, command)).capsule.unwrap();
        manifest.files.iter().any(|file| file.sha256.is_some())
    };
    assert!(has_checksums("capsule --no-redact"));
    let files = disk::open(&store.store, &mut drop).unwrap();
    let log = files
        .dirs()
        .find(|path| path.name() == "commitlog")
        .unwrap();
    for number in 0..32 {
        let path = store
            .store
            .join(log.as_str())
            .with_file_name(format!("zeros-{number}"));
        fs::File::create(path).unwrap().set_len(8 << 20).unwrap();
    }
    let manifest = open(&capsule(&store, "capsule --no-redact"))
        .capsule
        .unwrap();
    for file in manifest.files {
        let bytes = fs::read(
            store
                .store
                .join(log.parent().as_str())
                .join(file.path.as_str()),
        )
        .unwrap();
        let length = bytes
            .iter()
            .rposition(|byte| *byte != 0)
            .map_or(0, |last| last + 1);
        let checksum = storescope_bytes::decode::hex(&Sha256::digest(&bytes[..length]));
        assert_eq!(
            (file.sha256, file.data),
            (None, Some((length as u64, checksum)))
        );
    }
    assert!(has_checksums("capsule --no-redact --full"));
}
