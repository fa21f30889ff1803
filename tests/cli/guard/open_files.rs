//! The broker inherits the limit on open files from `guard`.

use super::*;

fn guard_with_limit(store: &Scratch, limit: u32) -> (i32, String) {
    let guard = guard_command(store, "--replicas 1");
    let mut shell = Command::new("sh");
    shell.args(["-c", &format!("ulimit -n {limit} && exec \"$@\""), "sh"]);
    shell.arg(guard.get_program()).args(guard.get_args());
    status_and_log(shell.output().unwrap())
}

/// At that limit, Kafka's recovery takes the failed read for damage, and empties the segment.
#[test]
fn a_recovery_that_would_run_out_of_open_files_is_held() {
    let store = incident("kafka-killed");
    let (status, log) = guard_with_limit(&store, 110);
    assert!(
        status == HELD && log.contains("only 110"),
        "{status}: {log}"
    );
    assert_eq!(guard_with_limit(&store, 1000).0, STARTED);
}
