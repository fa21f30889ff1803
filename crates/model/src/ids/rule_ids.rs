//! The ids of the rules that broker-independent code recognises. It cannot import the brokers' rule
//! tables.

pub(crate) const CHECK_BODY_CRC: &str = "check.body-crc";
pub(crate) const CHECK_NOTHING_WRITTEN: &str = "check.nothing-written";
pub(crate) const INDEX_NEWER_THAN_CHECKPOINT: &str = "index.newer-than-checkpoint";
pub(crate) const K_ALREADY_OFFLINE: &str = "k.already-offline";
pub(crate) const K_CHECK_OVERHEAD: &str = "k.check-overhead";
pub(crate) const K_CHECK_TORN: &str = "k.check-torn";
pub(crate) const K_FLAG_ABSENT: &str = "k.flag-absent";
pub(crate) const K_FLAG_PRESENT: &str = "k.flag-present";
pub(crate) const K_INDEX_MISSING: &str = "k.index-missing";
pub(crate) const K_INDEX_REBUILT: &str = "k.index-rebuilt";
pub(crate) const LOAD_ABORT_ABSENT: &str = "load.abort-absent";
pub(crate) const LOAD_ABORT_PRESENT: &str = "load.abort-present";
pub(crate) const LOAD_LOG_LENGTH: &str = "load.log-length";
pub(crate) const LOGIC_UNIT_AHEAD: &str = "logic.unit-ahead";
pub(crate) const REPUT_NO_DATA: &str = "reput.no-data";
pub(crate) const SCAN_ACCEPTED: &str = "scan.accepted";
pub(crate) const SCAN_NEXT_FILE: &str = "scan.next-file";
pub(crate) const START_FIRST_FILE: &str = "start.first-file";
pub(crate) const START_THIRD_LAST_FILE: &str = "start.third-last-file";

/// What a step means to code that does not know the broker.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RuleRole {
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
