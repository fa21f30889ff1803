//! The timer log must not lead to a filler, on which the timer would throw for ever.

use crate::support::incidents::{LOG, action, json, operation};
use crate::support::scratch::Scratch;
use crate::support::steps::{run_printed_repair, stated_losses};
use std::fs;

const TIMER_LOG: &str = "timerlog/00000000000000000000";
/// The log offset of the destroyed timed message. Its queue entry is lost too.
const DESTROYED: i64 = 180_406;

fn damaged() -> Scratch {
    operation("rocketmq-filler-under-timer", "").with("--replicas 1")
}

fn points_to_destroyed_message(store: &Scratch) -> bool {
    let records = fs::read(store.store.join(TIMER_LOG)).unwrap();
    let mut pointers = records
        .as_chunks::<52>()
        .0
        .iter()
        .map(|record| &record[28..36]);
    pointers.any(|pointer| pointer == DESTROYED.to_be_bytes())
}

/// With the pointer, RocketMQ 5.5.1 delivered neither 15 intact timed messages nor 5 new ones.
#[test]
fn the_repair_that_writes_the_filler_clears_the_pointer() {
    let store = damaged();
    assert!(points_to_destroyed_message(&store));
    assert_eq!(stated_losses(&store), [498, 10]);
    assert!(run_printed_repair(&store));
    assert!(!points_to_destroyed_message(&store));
    assert_eq!(action(&store), "start");
}

#[test]
fn the_filler_of_an_earlier_repair_is_found_unless_the_timer_skips_errors() {
    let (repaired, store) = (damaged(), damaged());
    assert!(run_printed_repair(&repaired));
    fs::copy(repaired.store.join(LOG), store.store.join(LOG)).unwrap();
    let is_found = |store: &Scratch| {
        json(store, "recover")["findings"]
            .to_string()
            .contains("timer-foreign-record")
    };
    assert!(is_found(&store));
    assert_eq!(action(&store), "repair");
    assert!(!is_found(&store.with("--set timerSkipUnknownError=true")));
}
