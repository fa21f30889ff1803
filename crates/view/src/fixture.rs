//! A synthetic outcome for the unit tests of the view model. It has three log files of 1000, 2000
//! and 1000 bytes, a corrupt message at offset 3000, one queue that is ahead of the log, one that
//! lags, and an index file that recovery deletes.

use storescope_bytes::store::StorePath;
use storescope_model::facts;
use storescope_model::replay::map::{Lane, LaneKind, MapFile, StoreMap};
use storescope_model::replay::rule::{Phase, StepKind};
use storescope_model::replay::trace::{LaneEnd, LaneMove, Mark};
use storescope_model::result::outcome::{
    Amount, BeforeAfter, BrokerInfo, BrokerUsed, EntryCounts, Ledger, LogEntryKind, Outcome,
};
use storescope_model::{Change, Facts, Location, Step, Trace};

static BROKER_INFO: BrokerInfo = BrokerInfo {
    name: "RocketMQ",
    log: LogEntryKind::Messages,
    rebuilds_entries: true,
    stop_file: Some("abort"),
};

/// The offset at which the log is truncated.
pub(crate) const TRUNCATION_OFFSET: i64 = 3000;
/// The index of the queue `Order/1` in `StoreMap::lanes`. That queue has an entry that points past
/// the end of the valid log.
pub(crate) const ORDER_1: usize = 2;
const COMMIT_LOG: usize = 0;
const ORDER_0: usize = 1;
const PAY_10: usize = 3;
const PAY_2: usize = 4;
const INDEX: usize = 5;
/// The indices of two files in `StoreMap::files`.
const LAST_LOG_FILE: usize = 2;
const INDEX_FILE: usize = 3;
/// The step that stops the scan.
pub(crate) const STEP_STOP: u32 = 10;

fn step(number: u32, phase: Phase, rule: &str, facts: Facts, changes: Vec<Change>) -> Step {
    Step {
        number,
        phase,
        rule: rule.to_owned().into(),
        kind: rule_kind(rule),
        place: None,
        facts,
        count: 1,
        tally: Vec::new(),
        changes,
        log: Vec::new(),
    }
}

/// Returns the step kind for a recovery rule's ID, as the real broker implementations define it.
fn rule_kind(rule: &str) -> StepKind {
    match rule {
        "queue.end-set" | "reput.caught-up" | "scan.accepted" | "scan.next-file" => {
            StepKind::Accept
        }
        "k.flag-present"
        | "k.index-missing"
        | "load.abort-present"
        | "mark.process-offset"
        | "scan.stops"
        | "start.first-file"
        | "start.matched"
        | "start.third-last-file" => StepKind::Choice,
        "index.newer-than-checkpoint" | "k.segment-cut" | "log.end-set" | "logic.unit-ahead" => {
            StepKind::Cut
        }
        "reput.no-data" => StepKind::Hang,
        "load.log-length" => StepKind::Refuse,
        "check.body-crc" | "k.check-overhead" => StepKind::Reject,
        _ => StepKind::Notice,
    }
}

fn lane_end(entries: i64, log_offset: i64) -> LaneEnd {
    LaneEnd {
        entries,
        log_offset,
    }
}

fn lane(kind: LaneKind, name: &str) -> Lane {
    Lane {
        kind,
        name: name.to_owned(),
        log_start: 0,
    }
}

/// Returns a synthetic RocketMQ recovery result, in which a corrupt message at offset 3000
/// truncates the log.
pub(crate) fn crashed_outcome() -> Outcome {
    Outcome {
        marks: [(
            Mark::new("processOffset"),
            BeforeAfter {
                before: None,
                after: Some(TRUNCATION_OFFSET),
            },
        )]
        .into(),
        ledger: Ledger {
            kept: Amount::new(3000, 40),
            cut_readable: Amount::new(0, 0),
            cut_unreadable: Amount::unknown(200),
            unwritten: Amount::new(800, 0),
            total: Amount::unknown(4000),
            ..Ledger::default()
        },
        counts: EntryCounts {
            queue_entries_rebuilt: 5,
            queue_entries_cut: 1,
            index_entries_rebuilt: 0,
            index_entries_lost: 30,
        },
        map: store_map(),
        trace: Trace {
            steps: [load_steps(), scan_steps(), steps_after_scan()].concat(),
        }
        .into(),
        ..Outcome::of(BrokerUsed::new(&BROKER_INFO, "4.9.3"))
    }
}

/// Returns the files, queues and index of the store before recovery.
fn store_map() -> StoreMap {
    let log_file = |start: i64, size| MapFile {
        path: StorePath::new(&format!("commitlog/{start:020}")),
        lane: COMMIT_LOG,
        start,
        size,
    };
    let index_file = MapFile {
        path: StorePath::new("index/20231114221320000"),
        lane: INDEX,
        start: 0,
        size: 40,
    };
    StoreMap {
        lanes: vec![
            lane(LaneKind::Log, "commitlog"),
            lane(LaneKind::Queue, "Order/0"),
            lane(LaneKind::Queue, "Order/1"),
            lane(LaneKind::Queue, "Pay/10"),
            lane(LaneKind::Queue, "Pay/2"),
            lane(LaneKind::Index, "20231114221320000"),
        ],
        files: vec![
            log_file(0, 1000),
            log_file(1000, 2000),
            log_file(3000, 1000),
            index_file,
        ],
        clock: vec![(0, 10_000), (1000, 20_000), (3000, 40_000)],
        dirty: vec![(TRUNCATION_OFFSET, 3200)],
    }
}

fn lane_change(lane: usize, from: LaneEnd, to: LaneEnd, how: LaneMove) -> Change {
    Change::Lane {
        lane,
        from,
        to,
        how,
    }
}

/// Returns the steps that delete the index file and read the queues.
fn load_steps() -> Vec<Step> {
    let read = |lane, end| lane_change(lane, LaneEnd::EMPTY, end, LaneMove::Read);
    let read_queue = |number, lane, end| {
        step(
            number,
            Phase::Queues,
            "queue.end-set",
            facts! {},
            vec![read(lane, end)],
        )
    };
    let index_end = lane_end(30, 2900);
    let delete_index = vec![
        read(INDEX, index_end),
        lane_change(INDEX, index_end, LaneEnd::EMPTY, LaneMove::Destroyed),
        Change::Deleted { file: INDEX_FILE },
    ];
    vec![
        step(1, Phase::Load, "load.abort-present", facts! {}, vec![]),
        step(2, Phase::Load, "load.log-files", facts! {}, vec![]),
        step(
            3,
            Phase::Load,
            "index.newer-than-checkpoint",
            facts! {},
            delete_index,
        ),
        read_queue(4, ORDER_0, lane_end(10, 2000)),
        read_queue(5, ORDER_1, lane_end(16, 3200)),
        read_queue(6, PAY_10, lane_end(5, 3000)),
        read_queue(7, PAY_2, lane_end(5, 3000)),
    ]
}

/// Returns the steps that scan the log up to the corrupt message.
fn scan_steps() -> Vec<Step> {
    let accepted = vec![
        Change::Verified {
            from: 1000,
            to: 3000,
            messages: 20,
        },
        lane_change(
            ORDER_0,
            lane_end(10, 2000),
            lane_end(15, 3000),
            LaneMove::Rebuilt,
        ),
    ];
    let checksums = facts! { stored = 1i64, computed = 2i64 };
    let mut rejection = step(STEP_STOP, Phase::Scan, "check.body-crc", checksums, vec![]);
    let file = StorePath::new("commitlog/00000000000000003000");
    rejection.place = Some(Location::before(&file, 0, 200));
    vec![
        step(8, Phase::StartFile, "start.matched", facts! {}, vec![]),
        step(9, Phase::Scan, "scan.accepted", facts! {}, accepted),
        rejection,
        step(11, Phase::Scan, "scan.stops", facts! {}, vec![]),
    ]
}

/// Returns the steps that set processOffset, truncate the log and the queue that is ahead of it,
/// and finish reput.
fn steps_after_scan() -> Vec<Step> {
    let truncation =
        |number, rule, change| step(number, Phase::Truncate, rule, facts! {}, vec![change]);
    let set_process_offset = Change::Mark {
        mark: Mark::new("processOffset"),
        from: None,
        to: Some(TRUNCATION_OFFSET),
    };
    let truncate_log = Change::Wrote {
        file: LAST_LOG_FILE,
        from: 1000,
        to: 0,
    };
    let truncate_queue = lane_change(
        ORDER_1,
        lane_end(16, 3200),
        lane_end(15, 3000),
        LaneMove::Cut,
    );
    vec![
        truncation(12, "mark.process-offset", set_process_offset),
        truncation(13, "log.end-set", truncate_log),
        truncation(14, "logic.unit-ahead", truncate_queue),
        step(15, Phase::Reput, "reput.caught-up", facts! {}, vec![]),
    ]
}
