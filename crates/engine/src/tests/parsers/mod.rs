//! Runs the fuzz targets on valid inputs with seeded random damage. `FUZZ_CORPUS=DIR` also saves
//! the valid inputs for the fuzzer.

mod targets;

use crate::tests::store::archives::content;
use analysed::advice::analysis_of;
use analysed::archives::{entries_of, gz, tar_of, zip_of};
use analysed::case::{entries, unpack};
use analysed::damage::SeededRng;
use analysed::kafka::KafkaCase;
use analysed::{case, kafka, root, store_of};
use rawzip::CompressionMethod;
use std::path::Path;
use std::rc::Rc;
use std::{env, fs};
use storescope_bytes::store::archive::{self, Limits};
use storescope_model::broker::RecoveryOptions;

const TRIALS: u64 = 300;

fn run(name: &str, target: fn(&[u8]), inputs: &[Vec<u8>]) {
    if let Some(corpus) = env::var_os("FUZZ_CORPUS") {
        let folder = Path::new(&corpus).join(name);
        fs::create_dir_all(&folder).unwrap();
        for (number, input) in inputs.iter().enumerate() {
            fs::write(folder.join(format!("valid-{number}")), input).unwrap();
        }
    }
    for seed in 0..TRIALS {
        let mut dice = SeededRng::of_seed(seed);
        let mut bytes = dice.of(inputs).clone();
        (0..=dice.below(4)).for_each(|_| damage(&mut bytes, &mut dice));
        let survived = std::panic::catch_unwind(|| target(&bytes));
        assert!(survived.is_ok(), "{name} fails with seed {seed}");
    }
}

fn damage(bytes: &mut Vec<u8>, dice: &mut SeededRng) {
    // Padding is most of a tar or a log, so the damage moves on to the next data.
    let from = dice.below(bytes.len());
    let at = from
        + bytes[from..]
            .iter()
            .position(|byte| *byte != 0)
            .unwrap_or(0);
    let range = at..bytes.len().min(at + 1 + dice.below(8));
    match dice.below(8) {
        0 => bytes.truncate(at),
        1 => drop(bytes.drain(range)),
        2 => bytes[range].fill(0),
        3 => bytes[range].fill(0xff),
        _ => bytes[range]
            .iter_mut()
            .take(1)
            .for_each(|byte| *byte ^= 1 << dice.below(8)),
    }
}

#[test]
fn damaged_archives_are_survived() {
    let (store, mut names) = (case("crash-tiny").store(), Vec::new());
    let files = entries_of(&store, &mut names, "store/");
    let mut inputs = vec![
        tar_of(&files),
        gz(&tar_of(&files)),
        zip_of(&files, CompressionMethod::DEFLATE),
    ];
    for name in [
        "deflate64.zip",
        "store.tar.xz",
        "pzstd.tar.zst",
        "sparse-0.1.tar.gz",
    ] {
        inputs.push(fs::read(root().join("tests/cases/store/archives").join(name)).unwrap());
    }
    run("archive", targets::archive, &inputs);
}

#[test]
fn damaged_rocksdb_files_are_survived() {
    let folders = entries(&root().join("tests/cases/rocketmq/rocksdb_files"));
    let databases = folders
        .iter()
        .map(|folder| unpack(&folder.join("database.tar.zst")));
    let tars = databases.map(|files| tar_of(&entries_of(&files, &mut Vec::new(), "")));
    let inputs: Vec<_> = tars.filter(|tar| tar.len() < 100_000).collect();
    run("rocksdb", targets::rocksdb, &inputs);
}

#[test]
fn damaged_json_and_properties_are_survived() {
    let json =
        r#"{"offsetTable":{"Orders@group\u0041":{0:7,1:-2e3},'b':[true,null,{"$ref":"$.a"}]}}"#;
    run("fastjson", targets::fastjson, &[json.into()]);
    let properties =
        "# note\r\nbrokerName = a\\u0041\nlevels: 1s \\\r\n  5s\n! old\nkey\\ 2\tvalue";
    run("properties", targets::properties, &[properties.into()]);
}

#[test]
fn damaged_logs_are_survived() {
    let commit_log = case("crash-tiny").store().files["commitlog/00000000000000000000"].clone();
    run("rocketmq_log", targets::rocketmq_log, &[commit_log]);
    let directory = kafka::case("3.9.2", "crash-undamaged");
    let segments = directory
        .files()
        .iter()
        .filter(|(path, _)| path.ends_with("00000.log"));
    let inputs: Vec<_> = segments.map(|(_, bytes)| bytes.clone()).collect();
    run("kafka_log", targets::kafka_log, &inputs);
}

#[test]
fn damaged_capsules_are_survived() {
    let store = store_of(case("crash-tiny").store());
    let inputs = [false, true].map(|with_names| {
        let mut analysis = analysis_of(&store, &RecoveryOptions::default());
        let mut zip = Vec::new();
        analysis
            .capsule(with_names, 0, &mut drop)
            .unwrap()
            .write(&mut zip)
            .unwrap();
        let unpacked = archive::open(
            "capsule.zip",
            Rc::new(zip),
            Limits::default(),
            &mut |_, _| {},
        );
        let files = content(&unpacked.unwrap().store);
        let files = files
            .iter()
            .map(|(path, bytes)| (path.as_str(), Some(&bytes[..])));
        tar_of(&files.collect::<Vec<_>>())
    });
    run("capsule", targets::capsule, &inputs);
}
