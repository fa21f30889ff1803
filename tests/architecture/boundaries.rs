//! Checks the boundaries that the graph of the crates does not draw.

use super::sources::{ALL_CODE, PRODUCT, assert_absent, sources};

#[test]
fn a_broker_is_named_only_by_the_list_of_brokers() {
    let lists = [
        "crates/engine/src/input/mod.rs",
        "crates/engine/src/input/scanners.rs",
    ];
    assert_absent(
        &["crates/engine/src"],
        &lists,
        &["storescope_rocketmq", "storescope_kafka"],
    );
    let tables = ["crates/rocketmq/", "crates/kafka/", "crates/model/src/ids"];
    assert_absent(&PRODUCT, &tables, &["rule_ids"]);
}

#[test]
fn the_plans_are_decided_without_a_view() {
    let deciding = ["crates/engine/src/planner", "crates/engine/src/lab"];
    assert_absent(&deciding, &[], &["storescope_view", "storescope_language"]);
}

#[test]
fn only_the_worker_of_the_page_runs_the_engine() {
    let worker = ["src/bin/web/reader.rs", "src/bin/web/file_io/"];
    assert_absent(
        &["src/bin/web"],
        &worker,
        &["storescope_engine", "storescope::"],
    );
}

#[test]
fn the_command_line_opens_and_analyses_a_store_only_through_analysis() {
    let engines = ["Analysis::new", "disk::open(", "disk::open_directories"];
    assert_absent(&["src/bin/storescope"], &[], &engines);
    // These read a settings file, a version, a log, recorded errors or the names in a folder.
    let without_a_store = [
        "src/bin/storescope/broker_version.rs",
        "src/bin/storescope/commands/explain.rs",
        "src/bin/storescope/commands/guard/target.rs",
        "src/bin/storescope/failed_reads.rs",
        "src/bin/storescope/output_file.rs",
        "src/bin/storescope/paths.rs",
        "src/bin/storescope/settings_file.rs",
    ];
    assert_absent(
        &["src/bin/storescope"],
        &without_a_store,
        &["storescope_engine::input"],
    );
}

#[test]
fn only_one_module_of_the_library_opens_a_path() {
    assert_absent(
        &PRODUCT,
        &["crates/bytes/src/store/disk", "src/bin/"],
        &["std::fs", "File::open"],
    );
    let with_paths = [
        "crates/bytes/src/store/disk",
        "crates/engine/src/analysis/open.rs",
        "src/bin/",
    ];
    assert_absent(&PRODUCT, &with_paths, &["std::path"]);
    assert_absent(
        &PRODUCT,
        &["src/bin/"],
        &[
            "println!",
            "eprintln!",
            "dbg!",
            "SystemTime",
            "Instant::now",
        ],
    );
}

#[test]
fn every_module_says_what_it_is_for() {
    for (name, text) in ALL_CODE.into_iter().flat_map(sources) {
        let first = text.lines().next().unwrap_or_default();
        assert!(first.starts_with("//! "), "{name} begins with {first:?}");
    }
}
