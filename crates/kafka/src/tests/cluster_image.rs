//! A KRaft node opens its metadata log before anything else. These tests compare with the real
//! classes whether it succeeds, what remains of the log, and which partitions and settings the log
//! describes.

use super::support::kafka::{Case, KafkaCase, of_subject};
use super::support::{assert_none, compare, parallel_map};
use crate::open::cluster_image::ClusterImage;
use crate::release::Release;
use crate::{Kafka, rules};
use serde_json::{Map, Value, json};
use std::sync::LazyLock;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::{RecoveryOptions, RecoveryResult, RepairProposer, StoreAnalyzer};
use storescope_model::result::outcome::EndKind;

static CASES: LazyLock<Vec<Case>> = LazyLock::new(|| of_subject("image"));

const DIR: &str = "__cluster_metadata-0";
/// The node id in the harness's `meta.properties`.
const NODE: i64 = 1;

#[test]
fn the_metadata_log_is_recovered_and_read_as_the_real_node_does() {
    assert!(CASES.len() >= 60, "{}", CASES.len());
    let found = parallel_map(&CASES, |case| difference(case, &recover_case(case, None)));
    assert_none(CASES.iter().map(Case::label), found);
}

#[test]
fn every_metadata_rule_matters() {
    let fired = parallel_map(&CASES, |case| {
        let outcome = recover_case(case, None).outcome;
        let steps = outcome.trace.steps.iter();
        steps.map(|step| step.rule.clone()).collect::<Vec<_>>()
    });
    for rule in rules::ALL
        .iter()
        .filter(|rule| rule.id.starts_with("k.raft-"))
    {
        let matters = CASES.iter().zip(&fired).any(|(case, fired)| {
            fired.contains(&rule.id.into())
                && difference(case, &recover_case(case, Some(rule.id))).is_some()
        });
        assert!(matters, "{}", rule.id);
    }
}

#[test]
fn check_reports_what_stops_the_real_node_and_what_its_metadata_lacks() {
    for case in CASES.iter().filter(|case| case.release == "4.4.0") {
        let outcome = recover_case(case, None).outcome;
        let checked = Kafka.check_integrity(
            &case.store(),
            &RecoveryOptions::default(),
            &outcome,
            &mut |_| {},
        );
        let findings = checked.unwrap().findings;
        let tells = |id| findings.iter().any(|told| told.id == id);
        assert_eq!(tells("k-metadata-stops"), !case.starts(), "{}", case.name);
        assert_eq!(tells("k-metadata-hole"), case.golden["whole"] == false);
    }
}

/// A controller may have the only copy of the metadata log.
#[test]
fn only_a_node_that_is_not_a_controller_is_advised_to_delete_its_metadata() {
    let mut starts = CASES
        .iter()
        .map(|case| (case, recover_case(case, None).outcome));
    let (case, outcome) = starts
        .find(|(_, outcome)| outcome.end.rule.as_deref() == Some("k.raft-no-snapshot"))
        .unwrap();
    for roles in ["broker", "broker,controller", ""] {
        let mut asked = RecoveryOptions::default();
        asked.settings.insert("process.roles".into(), roles.into());
        let remedy = Kafka.required_repair(&case.store(), &asked, &outcome);
        assert_eq!(remedy.is_some(), roles == "broker");
    }
}

fn recover_case(case: &Case, without: Option<&str>) -> RecoveryResult {
    let (store, asked) = (case.store(), RecoveryOptions::default());
    let release = Release::parse(&case.release).unwrap();
    crate::analysis::recover_without(&store, &asked, release, false, without, &mut |_| {}).unwrap()
}

fn has_other_voters(case: &Case) -> bool {
    let state = case.files().get(&format!("{DIR}/quorum-state"));
    let state: Option<Value> = state.and_then(|state| serde_json::from_slice(state).ok());
    let voters = state.and_then(|state| state["currentVoters"].as_array().cloned());
    voters.is_some_and(|voters| voters.iter().any(|voter| voter["voterId"] != NODE))
}

fn is_shortened(before: &Store, after: &Store) -> bool {
    before.files().any(|(path, file)| {
        let is_segment = path.parent().as_str() == DIR && path.name().ends_with(".log");
        is_segment && after.get(path).map(|file| file.size()) < Some(file.size())
    })
}

fn difference(case: &Case, started: &RecoveryResult) -> Option<String> {
    let (outcome, golden) = (&started.outcome, &case.golden);
    let mut found = Vec::new();
    let mut check = |what: &str, ours: Value, golden: &Value| {
        if ours != *golden {
            let first = compare::difference(golden, &ours, what);
            found.push(first.unwrap_or_else(|| format!("{what}: {ours}, the real one: {golden}")));
        }
    };
    let result = match outcome.end.kind {
        EndKind::Started => "ok",
        EndKind::Hangs => "hangs",
        _ => "exception",
    };
    check("result", result.into(), &golden["result"]);
    let after = started.stages[0].after.to_store();
    let folder = after.rooted_at(&StorePath::new(DIR));
    let sizes = folder
        .files()
        .map(|(path, file)| (path.to_string(), file.size().into()));
    let mut sizes: Map<String, Value> = sizes.collect();
    sizes.retain(|name, _| match result {
        "ok" => name != "quorum-state",
        _ => name.contains(".log") || name.contains(".checkpoint"),
    });
    check("files", sizes.into(), &golden["filesAfter"]);
    let finding = |id| outcome.findings.iter().find(|finding| finding.id == id);
    let row = outcome.partitions.iter().find(|row| row.name == DIR);
    if let (Some(row), "ok") = (row, result) {
        check(
            "start",
            row.log_start.after.into(),
            &golden["logStartOffset"],
        );
        check("end", row.log_end.after.into(), &golden["logEndOffset"]);
        check(
            "whole",
            finding("k-metadata-hole").is_none().into(),
            &golden["whole"],
        );
    }
    if !golden["image"].is_null() {
        let image = ClusterImage::read(&after).unwrap().unwrap_or_default();
        let set = image.configs.iter().filter(|(_, set)| !set.is_empty());
        let set = set.map(|(topic, set)| (topic.clone(), json!(set)));
        check("configs", set.collect(), &golden["image"]["configs"]);
        let strays = golden["image"]["strays"].as_object().unwrap();
        for (partition, golden) in strays {
            let text = &case.files()[&format!("{partition}/partition.metadata")];
            let text = String::from_utf8_lossy(text);
            let (_, id) = text.split_once("topic_id: ").unwrap();
            check(partition, (!image.has(id.trim(), 0, NODE)).into(), golden);
        }
        // Recovery must warn of stray partitions. An empty log causes none, because the node
        // fetches all metadata.
        if !strays.is_empty() && golden["logEndOffset"] != 0 {
            let count = |id| -> usize {
                let partitions = finding(id).and_then(|told| told.facts.get("partitions"));
                partitions.map_or(0, |partitions| partitions.to_string().parse().unwrap())
            };
            let told = count("k-not-here");
            let strays = strays.values().filter(|is_stray| **is_stray == true);
            // A node that lost the end of its metadata log fetches it from the other controllers
            // before it looks for strays.
            let refetches = has_other_voters(case) && is_shortened(&case.store(), &after);
            // A controller that exits on a torn snapshot never gets as far as the strays. The
            // harness runs no controller.
            let exits = finding("k-snapshot-torn")
                .or(finding("k-only-snapshot-torn"))
                .is_some();
            let strays = if refetches || exits {
                0
            } else {
                // Those that the cluster has deleted or moved get a note instead.
                strays.count() - count("k-partitions-retired")
            };
            check("told", told.into(), &strays.into());
        }
    }
    (!found.is_empty()).then(|| format!("{} {}: {found:#?}", golden["edits"], golden["why"]))
}
