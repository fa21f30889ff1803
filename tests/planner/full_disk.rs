//! A full Kafka disk gets a plan that deletes consumed segments, which is never advised.

use crate::support::incidents::{json, operation};
use crate::support::scratch::{Scratch, run, stdout};
use crate::support::texts::shows;
use serde_json::Value;
use std::fs;

/// The only group has reached offset 4000 of both partitions, in the fourth of six segments.
fn full_disk() -> Scratch {
    operation("kafka-full-disk", "").with("--disk-usage 100")
}

/// Returns the number of the last plan, and the segments that it deletes.
fn last_plan(store: &Scratch) -> (usize, Vec<String>) {
    let answer = json(store, "plan");
    let plans = answer["plans"].as_array().unwrap();
    let steps = plans.last().unwrap()["steps"].as_array().unwrap().iter();
    let deleted = steps.filter(|step| step["do"] == "delete");
    let paths = deleted.map(|step| step["path"].as_str().unwrap().to_owned());
    (
        plans.len(),
        paths.filter(|path| path.ends_with(".log")).collect(),
    )
}

#[test]
fn consumed_segments_are_deleted_only_on_request_and_the_group_resumes() {
    let store = full_disk();
    let (number, segments) = last_plan(&store);
    assert_eq!(segments.len(), 6, "{segments:?}");
    let plans = stdout(&store.run("plan")).to_owned();
    assert!(shows(&plans, "finding.plan-deletes-consumed"), "{plans}");
    let advice = json(&store, "recover")["advice"].take();
    let (notes, steps) = (advice["sentence"].to_string(), advice["steps"].to_string());
    assert!(notes.contains(&format!("plan {number} of")), "{notes}");
    assert!(!steps.contains("storescope repair"), "{steps}");

    let undo = store.folder.path().join("undo.zip").display().to_string();
    let repair = |flags: String| {
        let mut options = store.options.clone();
        options.extend(flags.split(' ').map(String::from));
        run("repair", &store.store, &options).status.code()
    };
    assert_eq!(repair(format!("--in-place --undo {undo}")), Some(3));
    let groups = |store: &Scratch| -> Vec<Value> {
        let rows = json(store, "offsets")["groups"].take();
        rows.as_array()
            .unwrap()
            .iter()
            .map(|row| row["diff"].clone())
            .collect()
    };
    let lags = groups(&store);
    // The given disk usage no longer applies to the result.
    assert_eq!(
        repair(format!("--plan {number} --in-place --undo {undo}")),
        Some(0)
    );
    assert!(segments.iter().all(|path| !store.store.join(path).exists()));
    assert_eq!(groups(&store), lags);
    let result = json(&store.with("--disk-usage 50"), "recover");
    assert_eq!(result["advice"]["action"], "start");
    assert_eq!(result["losses"]["gone"], 0);
}

#[test]
fn nothing_is_offered_if_there_is_room_or_the_records_may_still_be_needed() {
    for flags in [
        "--disk-usage 50",
        "--set log.cleanup.policy=compact",
        "--set log.cleanup.policy=compact,delete",
    ] {
        assert!(last_plan(&full_disk().with(flags)).1.is_empty(), "{flags}");
    }
    let unknown_groups = full_disk();
    fs::remove_dir_all(unknown_groups.store.join("__consumer_offsets-0")).unwrap();
    assert!(last_plan(&unknown_groups).1.is_empty());

    let unread = full_disk();
    fs::write(
        unread
            .store
            .join("__consumer_offsets-1/00000000000000000000.log"),
        "",
    )
    .unwrap();
    assert!(last_plan(&unread).1.is_empty());
}
