//! The ids of the rules that broker-independent code recognises. It cannot import the brokers' rule
//! tables.

pub const CHECK_BODY_CRC: &str = "check.body-crc";
pub const CHECK_NOTHING_WRITTEN: &str = "check.nothing-written";
pub const INDEX_NEWER_THAN_CHECKPOINT: &str = "index.newer-than-checkpoint";
pub const K_ALREADY_OFFLINE: &str = "k.already-offline";
pub const K_CHECK_OVERHEAD: &str = "k.check-overhead";
pub const K_CHECK_TORN: &str = "k.check-torn";
pub const K_FLAG_ABSENT: &str = "k.flag-absent";
pub const K_FLAG_PRESENT: &str = "k.flag-present";
pub const K_INDEX_MISSING: &str = "k.index-missing";
pub const K_INDEX_REBUILT: &str = "k.index-rebuilt";
pub const LOAD_ABORT_ABSENT: &str = "load.abort-absent";
pub const LOAD_ABORT_PRESENT: &str = "load.abort-present";
pub const LOAD_LOG_LENGTH: &str = "load.log-length";
pub const LOGIC_UNIT_AHEAD: &str = "logic.unit-ahead";
pub const REPUT_NO_DATA: &str = "reput.no-data";
pub const SCAN_ACCEPTED: &str = "scan.accepted";
pub const SCAN_NEXT_FILE: &str = "scan.next-file";
pub const START_FIRST_FILE: &str = "start.first-file";
pub const START_THIRD_LAST_FILE: &str = "start.third-last-file";

/// What a step means to code that does not know the broker.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum RuleRole {
    FindsCrash,
    FindsCleanShutdown,
    FindsUnwrittenSpace,
    StartsAtThirdLastFile,
    RebuildsIndex,
    FailsAfterEarlierError,
    Other,
}

impl RuleRole {
    pub fn of(rule: &str) -> Self {
        match rule {
            LOAD_ABORT_PRESENT | K_FLAG_ABSENT => Self::FindsCrash,
            LOAD_ABORT_ABSENT | K_FLAG_PRESENT => Self::FindsCleanShutdown,
            CHECK_NOTHING_WRITTEN => Self::FindsUnwrittenSpace,
            START_THIRD_LAST_FILE => Self::StartsAtThirdLastFile,
            K_INDEX_REBUILT => Self::RebuildsIndex,
            K_ALREADY_OFFLINE => Self::FailsAfterEarlierError,
            _ => Self::Other,
        }
    }
}
