//! If only the last segments of each partition are provided, the verdict matches the complete
//! directory's or names the missing files.

use analysed::case::StoreFiles;
use analysed::kafka::{Case, KafkaCase, case, cases};
use analysed::sampling::sample;
use analysed::{assert_none, parallel_map, recover, store_of};
use std::collections::BTreeMap;
use storescope_language::Language;
use storescope_model::{Fact, Finding, Outcome};

/// Returns the directory and the base offset of a segment file.
fn segment(path: &str) -> Option<(&str, i64)> {
    let (dir, name) = path.split_once('/')?;
    Some((dir, name.split_once('.')?.0.parse().ok()?))
}

/// Returns a partition's base offsets, newest first.
fn bases(case: &Case, dir: &str) -> Vec<i64> {
    let logs = case.files().keys().filter(|path| path.ends_with(".log"));
    let logs = logs.filter_map(|path| segment(path).filter(|(of, _)| *of == dir));
    let mut bases: Vec<i64> = logs.map(|(_, base)| base).collect();
    bases.sort_by(|a, b| b.cmp(a));
    bases
}

/// Keeps the last segments of each partition, without the files that have one of the suffixes in
/// `without`.
fn keep_last_segments(segments: usize, without: &[&str], case: &Case) -> StoreFiles {
    let mut part = case.unpacked.clone();
    part.files.retain(|path, _| {
        let is_older = |(dir, base)| bases(case, dir).get(segments - 1) > Some(&base);
        segment(path)
            .is_none_or(|of| !is_older(of) && !without.iter().any(|end| path.ends_with(end)))
    });
    part
}

fn recover_copy(case: &Case, store: &StoreFiles) -> Outcome {
    recover(&store_of(store.clone()), &case.recovery_options()).outcome
}

fn names(finding: &Finding, path: &str, case: &Case) -> bool {
    let (Some((dir, base)), Some(place)) = (segment(path), &finding.place) else {
        return false;
    };
    match finding.id.as_str() {
        "k-partial-walked" | "k-partial-transaction" => {
            let from = finding.facts.get("from").unwrap().as_number().unwrap();
            let holding = bases(case, dir).into_iter().find(|base| *base <= from);
            place.file.as_str() == dir && Some(base) >= holding
        }
        "k-partial-index" => place.file.parent().as_str() == dir && path.ends_with("index"),
        "k-partial-snapshot" => place.file.as_str() == path,
        _ => false,
    }
}

/// Adds the files that the findings name until none is left to add. The verdict must then equal
/// that of the complete directory.
fn verdict_difference(case: &&Case) -> Option<String> {
    let whole = recover_copy(case, &case.unpacked);
    let cut = |outcome: &Outcome| {
        let ends = outcome
            .partitions
            .iter()
            .map(|log| (log.name.clone(), log.log_end.after));
        (outcome.end.kind, ends.collect::<BTreeMap<_, _>>())
    };
    let bare = ["index", ".snapshot"];
    let copies: [(usize, &[&str]); 4] = [(1, &[]), (2, &[]), (1, &bare), (usize::MAX, &bare)];
    copies.into_iter().find_map(|(segments, without)| {
        let mut part = keep_last_segments(segments, without, case);
        loop {
            let outcome = recover_copy(case, &part);
            if cut(&outcome) == cut(&whole) {
                return None;
            }
            // The broker also opens segments that it does not scan, and the finding warns that this
            // can fail.
            let refused = whole.end.facts.get("path").and_then(Fact::as_text);
            let is_left = |path: &str| path.ends_with("index") && !part.files.contains_key(path);
            // 0.11 discards producers whose records are not in the log, and their transactions with
            // them.
            let is_forgotten = case.release.starts_with("0.11")
                && whole.end.rule.as_deref() == Some("k.transaction-not-found");
            if (refused.is_some_and(is_left) || is_forgotten)
                && missing_file_findings(&outcome).contains(&"k-partial-unread")
            {
                return None;
            }
            let mut left = case.files().clone();
            left.retain(|path, _| {
                !part.files.contains_key(path)
                    && outcome.findings.iter().any(|told| names(told, path, case))
            });
            if left.is_empty() {
                return Some(format!(
                    "the last {segments} without {without:?}: {:?}, all: {:?} {:?} {:?} {:?}",
                    cut(&outcome),
                    cut(&whole),
                    whole.end.rule,
                    whole.end.facts.get("path"),
                    missing_file_findings(&outcome)
                ));
            }
            part.files.extend(left);
        }
    })
}

/// Returns the ids of the findings about missing files, and asserts that their sentences have no
/// empty slot.
fn missing_file_findings(outcome: &Outcome) -> Vec<&str> {
    let told = outcome
        .findings
        .iter()
        .filter(|told| told.id.contains("partial-"));
    for (finding, language) in told
        .clone()
        .flat_map(|told| Language::ALL.map(|language| (told, language)))
    {
        assert!(!language.finding(finding).to_string().contains('{'));
    }
    told.map(|told| told.id.as_str()).collect()
}

#[test]
fn the_last_segments_and_the_named_files_give_the_same_log_ends_as_all_files() {
    let cases = sample(cases(), 3);
    assert_none(
        cases.iter().map(|case| case.label()),
        parallel_map(&cases, verdict_difference),
    );
}

#[test]
fn leader_epochs_distinguish_a_partial_copy_from_retention() {
    const EPOCHS: &str = "mix-0/leader-epoch-checkpoint";
    let case = case("3.9.2", "attributes-crc-fixed");
    assert_eq!(
        missing_file_findings(&recover_copy(&case, &case.unpacked)),
        [""; 0]
    );
    let mut part = keep_last_segments(1, &[], &case);
    let copied = recover_copy(&case, &part);
    assert_eq!(
        missing_file_findings(&copied),
        ["partial-copy", "k-partial-walked"]
    );
    assert!(copied.is_limited());

    part.files.remove(EPOCHS);
    let open = recover_copy(&case, &part);
    assert_eq!(
        missing_file_findings(&open),
        ["partial-perhaps", "k-partial-walked"]
    );
    assert!(!open.is_limited());

    let moved_up = format!("0\n1\n10 {}\n", bases(&case, "mix-0")[0]);
    part.files.insert(EPOCHS.to_owned(), moved_up.into_bytes());
    assert_eq!(recover_copy(&case, &part).limits().count(), 0);
}

#[test]
fn after_a_clean_shutdown_the_last_segment_with_its_index_and_snapshot_suffices() {
    let case = case("3.9.2", "clean-shutdown");
    assert_eq!(
        missing_file_findings(&recover_copy(&case, &keep_last_segments(1, &[], &case))),
        ["k-partial-transaction", "k-partial-unread"]
    );
    for (without, id) in [
        (".index", "k-partial-index"),
        (".snapshot", "k-partial-snapshot"),
    ] {
        let outcome = recover_copy(&case, &keep_last_segments(1, &[without], &case));
        assert!(missing_file_findings(&outcome).contains(&id));
        for named in outcome.findings.iter().filter(|told| told.id == id) {
            assert!(
                case.files()
                    .contains_key(named.facts.get("path").unwrap().as_text().unwrap())
            );
        }
    }
}
