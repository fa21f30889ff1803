//! If only the last files of a store are provided, the verdict matches the complete store's or
//! names the missing files.

use analysed::case::{Case, StoreFiles};
use analysed::sampling::sample;
use analysed::{
    assert_none, case, cases_of_all_layouts, parallel_map, recover, recovery_options, store_of,
};
use storescope_language::Language;
use storescope_model::replay::trace::Mark;
use storescope_model::{Finding, Outcome, Severity};

fn is_log(dir: &str) -> bool {
    dir == "commitlog" || dir.starts_with("dledger-") && dir.ends_with("/data")
}

fn is_queue(dir: &str) -> bool {
    dir.starts_with("consumequeue/")
}

/// Keeps only the last `files` files in the directories that `of` selects.
fn keep_last_files(files: usize, of: fn(&str) -> bool, store: &StoreFiles) -> StoreFiles {
    let paths = store.files.keys().filter_map(|path| path.rsplit_once('/'));
    let paths = paths.filter(|(dir, name)| of(dir) && name.parse::<u64>().is_ok());
    let mut part = store.clone();
    for folder in paths.collect::<Vec<_>>().chunk_by(|a, b| a.0 == b.0) {
        for (dir, name) in folder.iter().rev().skip(files) {
            part.files.remove(&format!("{dir}/{name}"));
        }
    }
    part
}

fn recover_copy(case: &Case, store: &StoreFiles) -> Outcome {
    recover(&store_of(store.clone()), &recovery_options(case)).outcome
}

fn finding_with_id<'o>(outcome: &'o Outcome, id: &str) -> Option<&'o Finding> {
    outcome.findings.iter().find(|finding| finding.id == id)
}

fn names(finding: &Finding, path: &str, store: &StoreFiles) -> bool {
    let (dir, _) = path.rsplit_once('/').unwrap();
    match finding.id.as_str() {
        "partial-scanned" | "partial-searched" | "partial-dispatched" => {
            let from = finding.facts.get("from").unwrap().as_number().unwrap();
            // If the broker lacks a named file, the next older one is wanted.
            let oldest = format!("{dir}/{from:020}");
            let oldest = store.files.range(..=oldest).next_back();
            is_log(dir) && oldest.is_none_or(|(oldest, _)| oldest.as_str() <= path)
        }
        "partial-queue" => finding.facts.get("path").unwrap().as_text() == Some(path),
        _ => false,
    }
}

/// Adds the files that the findings name until none is left to add. The verdict must then equal
/// that of the complete store.
fn verdict_difference(case: &Case) -> Option<String> {
    let store = case.store();
    let whole = recover_copy(case, &store);
    let cut = |outcome: &Outcome| {
        (
            outcome.end.kind,
            outcome.marks.get(&Mark::PROCESS_OFFSET).copied(),
        )
    };
    let all = usize::MAX;
    [(1, all), (2, 1), (3, all)]
        .into_iter()
        .find_map(|(of_log, of_queues)| {
            let mut part = keep_last_files(
                of_queues,
                is_queue,
                &keep_last_files(of_log, is_log, &store),
            );
            loop {
                let outcome = recover_copy(case, &part);
                if cut(&outcome) == cut(&whole) {
                    return None;
                }
                let mut left = store.files.clone();
                left.retain(|path, _| !part.files.contains_key(path));
                // Any file can have a wrong length, even one that recovery does not read.
                let mut loading = whole
                    .trace
                    .steps
                    .iter()
                    .filter(|step| step.rule.ends_with("-length"));
                if loading.any(|step| {
                    step.place
                        .as_ref()
                        .is_some_and(|at| left.contains_key(at.file.as_str()))
                }) {
                    return None;
                }
                left.retain(|path, _| {
                    outcome
                        .findings
                        .iter()
                        .any(|told| names(told, path, &store))
                });
                if left.is_empty() {
                    return Some(format!(
                        "the last {of_log}: {:?}, all: {:?} {:?}",
                        cut(&outcome),
                        cut(&whole),
                        whole.end.rule
                    ));
                }
                part.files.extend(left);
            }
        })
}

#[test]
fn the_last_files_and_the_named_ones_give_the_same_truncation_as_the_complete_store() {
    let cases = sample(cases_of_all_layouts(), 3);
    assert_none(
        cases.iter().map(Case::label),
        parallel_map(&cases, verdict_difference),
    );
}

#[test]
fn after_a_clean_shutdown_three_files_decide() {
    let case = case("clean-shutdown");
    let store = case.store();
    let mut part = keep_last_files(1, is_log, &store);
    assert!(
        !recover_copy(&case, &part).is_limited(),
        "with its lock it counts as whole"
    );
    part.files.remove("lock");
    let one = recover_copy(&case, &part);
    assert_eq!(
        finding_with_id(&one, "partial-copy").unwrap().severity,
        Severity::Warning
    );
    let said = Language::English
        .finding(finding_with_id(&one, "partial-scanned").unwrap())
        .to_string();
    let log = store
        .files
        .keys()
        .filter_map(|path| path.strip_prefix("commitlog/"));
    let named: Vec<bool> = log.map(|name| said.contains(name)).collect();
    assert_eq!(named, [false, false, true, true, false], "{said}");

    let three = recover_copy(&case, &keep_last_files(3, is_log, &store));
    assert_eq!(three.limits().count(), 0);
    assert!(finding_with_id(&three, "partial-unread").is_some());
    let whole = recover_copy(&case, &store);
    assert!(
        !whole
            .findings
            .iter()
            .any(|told| told.id.starts_with("partial-"))
    );
}

#[test]
fn files_that_retention_may_have_deleted_cause_no_warning() {
    let case = case("clean-shutdown");
    let mut part = keep_last_files(1, |_| true, &case.store());
    assert_eq!(recover_copy(&case, &part).limits().count(), 0);
    // Without `lock`, the files may also be the newest of a longer log.
    part.files.remove("lock");
    let outcome = recover_copy(&case, &part);
    let note = finding_with_id(&outcome, "partial-perhaps").unwrap();
    assert_eq!(note.severity, Severity::Info);
}

#[test]
fn messages_that_seem_to_be_in_no_queue_come_with_the_missing_queue_files_name() {
    let case = case("clean-shutdown");
    let store = case.store();
    let mut part = keep_last_files(1, is_queue, &keep_last_files(2, is_log, &store));
    let outcome = recover_copy(&case, &part);
    assert!(outcome.hazards().next().is_some());
    let mut named = store.files.clone();
    named.retain(|path, _| {
        is_queue(path)
            && outcome
                .findings
                .iter()
                .any(|told| names(told, path, &store))
    });
    part.files.extend(named);
    assert_eq!(recover_copy(&case, &part).hazards().next(), None);
}

/// The messages of the absent queue files would count as lost.
#[test]
fn a_selection_without_needed_queue_files_asks_for_them() {
    let case = case("crash-intact");
    let mut part = keep_last_files(1, is_queue, &case.store());
    let asks = |part: &StoreFiles| {
        let outcome = recover_copy(&case, part);
        finding_with_id(&outcome, "partial-copy").is_some_and(Finding::is_serious)
    };
    assert!(!asks(&part));
    part.files.remove("lock");
    assert!(asks(&part));
}
