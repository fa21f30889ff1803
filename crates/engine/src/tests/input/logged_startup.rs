//! Compares the log of a real startup with the simulated startup of another store.

use crate::input::last_startup::check_last_startup;
use analysed::kafka::{Recover, case};
use analysed::kafka_archive::server_logs;
use analysed::root;
use storescope_kafka::Kafka;
use storescope_model::result::outcome::EndKind;
use storescope_model::server_log::{LineMatch, OtherEnding};

const STARTED: &str = "[2026-03-02 14:02:11,902] INFO Kafka Server started\n";
const FAILED: &str = "\
[2026-03-02 14:02:10,204] INFO Loading logs from log dirs ArrayBuffer(/data) (kafka.log.LogManager)
[2026-03-02 14:02:10,210] ERROR Encountered fatal fault: Error starting LogManager (org.apache.kafka.server.fault.ProcessTerminatingFaultHandler)
org.apache.kafka.common.KafkaException: Found directory /data/backup, 'backup' is not in the form of topic-partition or topic-partition.uniqueId-delete (if marked for deletion).
";

fn log_of(name: &str) -> String {
    server_logs(root())[&("3.9.2".to_owned(), name.to_owned())].clone()
}

#[test]
fn another_ending_is_a_difference() {
    let mut outcome = case("3.9.2", "crash-undamaged").recover();
    let completed = log_of("crash-undamaged") + STARTED;
    assert_eq!(
        check_last_startup(&Kafka, &outcome, &completed).differences(),
        0
    );
    let failed = check_last_startup(&Kafka, &outcome, FAILED);
    let Some(OtherEnding::Failed(Some(line))) = &failed.ending else {
        panic!("{failed:?}");
    };
    assert!(
        line.contains("backup") && failed.differences() == 1,
        "{failed:?}"
    );

    outcome.end.kind = EndKind::Refused;
    assert_eq!(check_last_startup(&Kafka, &outcome, FAILED).ending, None);
    let completed = check_last_startup(&Kafka, &outcome, &completed);
    assert_eq!(completed.ending, Some(OtherEnding::Completed));
}

#[test]
fn a_predicted_line_is_absent_only_if_the_log_has_a_later_one() {
    let outcome = case("3.9.2", "torn-tail").recover();
    let log = log_of("torn-tail");
    let is_truncation = |line: &&str| line.contains("Corruption found");
    let without = Vec::from_iter(log.lines().filter(|line| !is_truncation(line)));
    let check = check_last_startup(&Kafka, &outcome, &without.join("\n"));
    assert_eq!((check.absent, check.differences()), (1, 1));
    assert!(matches!(check.lines[0].says, LineMatch::Absent { .. }));
    assert!(is_truncation(&check.lines[0].line.as_str()));

    let excerpt = Vec::from_iter(log.lines().take(2));
    let check = check_last_startup(&Kafka, &outcome, &excerpt.join("\n"));
    assert!(check.same > 0 && check.differences() == 0, "{check:?}");
}
