//! Matches the lines that a RocketMQ broker logged at its last startup with the simulated steps.

use super::support::{case, recover, recovery_options, store_of};
use storescope_model::Outcome;
use storescope_model::server_log::{LineMatch, compare_server_log};

/// Lines that the real 4.9.3 wrote for `clean-crc-middle-file`, after one line of an earlier
/// startup.
const WRITTEN: &str = "\
2023-11-16 01:00:00.001 INFO main - load over, and the max phy offset = 12345
2023-11-16 02:05:00.001 INFO main - last shutdown normally
2023-11-16 02:05:00.002 INFO main - load /data/mq/commitlog/00000000000000000000 OK
2023-11-16 02:05:00.003 INFO main - load commit log OK
2023-11-16 02:05:00.019 INFO brokerOutApi_thread_1 - register broker to name server OK
2023-11-16 02:05:00.020 WARN main - CRC check failed. bodyCRC=1259324869, currentCRC=76702991
2023-11-16 02:05:00.021 INFO main - recover physics file end, /data/mq/commitlog/00000000000000049152
2023-11-16 02:05:00.022 WARN main - maxPhyOffsetOfConsumeQueue(71110) >= processOffset(58160), truncate dirty logic files
2023-11-16 02:05:00.023 INFO main - load over, and the max phy offset = 58160
";

fn outcome() -> Outcome {
    let case = case("clean-crc-middle-file");
    recover(&store_of(case.store()), &recovery_options(&case)).outcome
}

#[test]
fn each_line_of_the_last_startup_matches_its_step() {
    let outcome = outcome();
    let held = compare_server_log(&outcome, &[], WRITTEN);
    assert_eq!((held.same, held.others), (7, 0), "{held:#?}");
    let step = |says: &LineMatch| match says {
        LineMatch::Same { step } => *step,
        _ => 0,
    };
    assert!(
        held.lines.is_sorted_by_key(|held| step(&held.says)),
        "{held:#?}"
    );
}

/// The broker's log has another end offset, so the broker did not start on these files.
#[test]
fn a_contradicting_line_is_shown_with_the_expected_one() {
    let outcome = outcome();
    let other = WRITTEN.replace("max phy offset = 58160", "max phy offset = 71110");
    let held = compare_server_log(&outcome, &[], &other);
    assert_eq!(held.others, 1);
    let expected = "load over, and the max phy offset = 58160".to_owned();
    assert!(
        matches!(&held.lines[0].says, LineMatch::Other { expected: here, .. } if *here == expected)
    );
}
