//! Tests the line that says what happened against the numbers that the diagram and the timeline
//! show.

use analysed::kafka::Recover;
use analysed::texts::shows;
use analysed::{case, kafka, recover, recovery_options, store_of};
use storescope_language::{Language, numbers};
use storescope_model::{Finding, Outcome, Severity, facts, ids};
use storescope_view::results::amounts::amounts;
use storescope_view::summary::happened::what_happened;

fn outcome_of(name: &str, without: &[&str]) -> Outcome {
    let case = case(name);
    let mut files = case.store();
    files
        .files
        .retain(|path, _| !without.contains(&path.as_str()));
    recover(&store_of(files), &recovery_options(&case)).outcome
}

fn line(outcome: &Outcome) -> String {
    what_happened(outcome, Language::English)
        .unwrap()
        .to_string()
}

#[test]
fn the_line_names_the_kind_of_shutdown() {
    for (outcome, key) in [
        (outcome_of("crash-intact", &[]), "happened.crash"),
        (outcome_of("clean-shutdown", &[]), "happened.clean"),
        (
            outcome_of("crash-intact", &["abort", "lock"]),
            "happened.clean.assumed",
        ),
        (
            outcome_of("crash-last-file-empty", &[]),
            "happened.unfinished",
        ),
        (
            kafka::case("3.9.2", "clean-corrupt-tail").recover(),
            "happened.clean",
        ),
        (
            kafka::case("3.9.2", "crc-flip-first-batch").recover(),
            "happened.crash",
        ),
    ] {
        assert!(shows(&line(&outcome), key), "{key}: {}", line(&outcome));
    }
}

#[test]
fn the_line_has_the_numbers_of_the_timeline() {
    let names = [
        "clean-shutdown",
        "crash-intact",
        "crash-crc-last-file",
        "crash-cq-deleted-all-rescan",
    ];
    let records = ["crc-flip-first-batch", "crc-flip-below-rp"]
        .map(|name| kafka::case("3.9.2", name).recover());
    for outcome in names
        .map(|name| outcome_of(name, &[]))
        .iter()
        .chain(&records)
    {
        let (line, last) = (line(outcome), outcome.map.at(&outcome.trace, u32::MAX));
        let amounts = amounts(outcome, &last);
        let log_end = outcome
            .partitions
            .first()
            .map_or(amounts.process_offset, |one| one.log_end.after);
        let entries = [
            last.of_queues.cut,
            last.of_queues.rebuilt,
            last.of_index.rebuilt,
        ];
        let entries = entries
            .into_iter()
            .filter(|count| *count > 0)
            .map(numbers::grouped);
        for number in entries.chain([
            numbers::bytes(amounts.verified),
            log_end.unwrap().to_string(),
        ]) {
            assert!(line.contains(&format!(" {number}")), "{number} in {line}");
        }
    }
}

/// The Lab creates the marker after the input was found to lack its hidden files.
#[test]
fn a_marker_that_exists_is_not_assumed() {
    let mut outcome = kafka::case("3.9.2", "clean-corrupt-tail").recover();
    let id = ids::K_HIDDEN_FILES_MISSING;
    outcome
        .findings
        .push(Finding::new(id, Severity::Info, None, facts! {}));
    assert!(
        shows(&line(&outcome), "happened.clean"),
        "{}",
        line(&outcome)
    );
}
