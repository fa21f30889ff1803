//! Compares the recovery of the figures' stores with that of the real brokers' classes.
//!
//! `RECORD=1` runs the harnesses in `tests/brokers` on the stores, and saves their results.

use super::scenes::{contents, open_link, random_scene};
use crate::operations;
use crate::simulation::simulate_figure;
use analysed::root;
use fixtures::compare;
use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use serde_json::{Value, json};
use std::fs::{self, File};
use std::process::Command;
use storescope_bytes::store::Store;
use storescope_model::broker::RecoveryOptions;
use storescope_view::course::essay::Essay;
use storescope_view::course::question::Question;
use storescope_view::course::scene::Scene;

const STORES: usize = 20;

/// Returns each figure after its question, and then random states and exercises in turn.
fn scenes(essay: Essay) -> Vec<Scene> {
    let first = essay
        .sections()
        .iter()
        .map(|it| Question::of(it).unwrap().scene);
    let varied = [essay.sections().last().unwrap(), essay.random_exercise()];
    let random = (1..).flat_map(|seed| varied.map(|section| random_scene(section, seed)));
    first.chain(random).take(STORES).collect()
}

fn run_real_broker(scene: &Scene, store: &Store, options: &RecoveryOptions) -> Value {
    let folder = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
    let (files, golden) = (
        folder.path().join("store"),
        folder.path().join("golden.json"),
    );
    for (path, _) in store.files() {
        let file = files.join(path.as_str());
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, contents(store, path)).unwrap();
    }
    let essay = scene.section.essay;
    let mut harness = Command::new(root().join(format!("tests/brokers/{}/run.sh", essay.id())));
    harness.args([scene.version(), "recover"]).arg(&files);
    if essay == Essay::RocketMq {
        let size = format!("cl={}", options.settings["mappedFileSizeCommitLog"]);
        harness
            .arg(&golden)
            .args([&size, "cqUnits=10", "slots=10", "idx=40"]);
    }
    let output = harness.output().unwrap();
    assert!(output.status.success(), "{output:?}");
    let json = match essay {
        Essay::RocketMq => fs::read(golden).unwrap(),
        Essay::Kafka => output.stdout,
    };
    serde_json::from_slice(&json).unwrap()
}

fn assert_real_broker_agrees(essay: Essay) {
    let stores = Vec::from_iter(scenes(essay).into_iter().map(|scene| {
        let (lab, options) = open_link(essay, &simulate_figure(&scene).unwrap());
        (scene, lab.store, options)
    }));
    let recording = root().join(format!("tests/cases/essays/{}.json.gz", essay.id()));
    if std::env::var_os("RECORD").is_some() {
        let goldens = stores
            .iter()
            .map(|(scene, store, options)| run_real_broker(scene, store, options));
        let mut file = GzEncoder::new(File::create(&recording).unwrap(), Compression::best());
        serde_json::to_writer(&mut file, &json!(Vec::from_iter(goldens))).unwrap();
        file.finish().unwrap();
    }
    let recorded = GzDecoder::new(File::open(recording).unwrap());
    let goldens: Vec<Value> = serde_json::from_reader(recorded).unwrap();
    assert_eq!(goldens.len(), STORES);
    let mut differences = Vec::new();
    for ((scene, store, options), golden) in stores.iter().zip(&goldens) {
        // Kafka's harness chooses the settings of the topics.
        let topics = golden.get("config").cloned().map(serde_json::from_value);
        let options = RecoveryOptions {
            topics: topics.transpose().unwrap().unwrap_or_default(),
            ..options.clone()
        };
        let outcome = operations::recover(store, &options, true, &mut drop)
            .unwrap()
            .outcome;
        let outcome: Value = serde_json::from_str(&outcome.to_json()).unwrap();
        let difference = match essay {
            Essay::RocketMq => compare::states(golden, &outcome["state"]),
            Essay::Kafka => compare::kafka_states(golden, &outcome["state"]),
        };
        differences
            .extend(difference.map(|it| format!("{} {}: {it}", scene.section.id, scene.state())));
    }
    assert!(differences.is_empty(), "{differences:#?}");
}

#[test]
fn rocketmq_recovers_the_figures_as_they_show() {
    assert_real_broker_agrees(Essay::RocketMq);
}

#[test]
fn kafka_recovers_the_figures_as_they_show() {
    assert_real_broker_agrees(Essay::Kafka);
}
