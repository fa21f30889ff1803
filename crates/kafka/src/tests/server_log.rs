//! Matches the lines that real Kafka brokers wrote to `server.log` at startup with the simulated
//! steps.

use super::support::Recover;
use super::support::kafka::{KafkaCase, case, cases};
use super::support::kafka_archive::server_logs;
use super::support::{assert_none, parallel_map, root};
use crate::Kafka;
use storescope_model::Fact;
use storescope_model::broker::StoreDetector;
use storescope_model::server_log::{LineMatch, compare_server_log};

/// Lines that belong to no step: those of background tasks about deleted files, and those about
/// producers and epochs that the log contradicts.
const UNMATCHED_LINES: [&str; 5] = [
    "Failed atomic move of",
    "Failed to rename producer state snapshot",
    "Failed to delete producer state snapshot",
    "Epoch of producer",
    "New epoch entry",
];

/// Checks every line of every startup, except those of background tasks and exceptions.
#[test]
fn each_line_of_the_real_broker_matches_its_step_and_none_contradicts() {
    let logs = server_logs(root());
    let cases = cases();
    let found = parallel_map(&cases, |case| {
        let log = logs.get(&(case.release.clone(), case.name.clone()))?;
        let held = compare_server_log(&case.recover(), &[], log);
        let mut wrong: Vec<String> = held
            .lines
            .iter()
            .filter(|held| !matches!(held.says, LineMatch::Same { .. }))
            .map(|held| format!("{held:?}"))
            .collect();
        let known: Vec<&str> = held.lines.iter().map(|held| held.line.as_str()).collect();
        let unknown = log
            .lines()
            .filter(|line| line.starts_with('[') && !known.contains(line));
        let unknown =
            unknown.filter(|line| !UNMATCHED_LINES.iter().any(|says| line.contains(says)));
        wrong.extend(unknown.map(str::to_owned));
        (!wrong.is_empty()).then(|| wrong.join("\n    "))
    });
    assert_none(cases.iter().map(|case| case.label()), found);
}

/// Lines that a real 3.9 broker wrote hours before the analysed startup.
const EARLIER: &str = "\
[2026-07-31 21:00:00,001] INFO [UnifiedLog partition=orders-0, dir=/var/lib/kafka] Incremented log start offset to 500 due to segment deletion (kafka.log.UnifiedLog)
[2026-07-31 22:00:00,002] INFO [UnifiedLog partition=orders-0, dir=/var/lib/kafka] Truncating to offset 900 (kafka.log.UnifiedLog)
[2026-07-31 23:00:00,003] INFO [GroupMetadataManager brokerId=1] Removed 0 expired offsets in 2 milliseconds. (kafka.coordinator.group.GroupMetadataManager)
[2026-07-31 23:10:00,004] INFO [GroupMetadataManager brokerId=1] Removed 7 expired offsets in 3 milliseconds. (kafka.coordinator.group.GroupMetadataManager)
";

/// A follower truncated to its leader, and a group's offsets expired. The store has no trace of
/// either.
#[test]
fn older_lines_reveal_earlier_truncation_and_expiry() {
    let case = case("3.9.2", "crash-undamaged");
    let broker = Kafka;
    let held = compare_server_log(&case.recover(), broker.past_data_loss_log_lines(), EARLIER);
    assert_eq!((held.same, held.others, held.before), (0, 0, 3));
    let told = held.lines.iter().map(|held| match &held.says {
        LineMatch::Before { id, facts } => {
            let number = facts.get("offset").or_else(|| facts.get("count"));
            (id.as_str(), number.and_then(Fact::as_number))
        }
        says => panic!("{says:?}"),
    });
    let told: Vec<_> = told.collect();
    let lines = [
        ("k-log-start", 500),
        ("k-truncated", 900),
        ("k-offsets-expired", 7),
    ];
    assert_eq!(told, lines.map(|(id, number)| (id, Some(number))));
}
