//! The decision table of the rehearsal: one row for each way in which a reader stops, with its Java
//! method and release range. A reader skips or delivers any other target.

use super::target::Target::{self, Empty, Hole, PastEnd, Undecodable, WithoutDestination};
use crate::format::topics;
use crate::release::Release;
use Reader::{DelayLevel, Group, Timer, TransactionCheck};

/// What follows the entries of a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reader {
    Group,
    DelayLevel,
    Timer,
    TransactionCheck,
}

struct Rule {
    readers: &'static [Reader],
    targets: &'static [Target],
    since: Option<&'static str>,
    /// The first release that no longer stops.
    before: Option<&'static str>,
}

const RULES: [Rule; 6] = [
    // `MessageDecoder#decode` trusts every length. It discards the rest of a pull, continues at the
    // wrong byte, or allocates any amount. New messages put such bytes under a pointer past the
    // end.
    Rule {
        readers: &[Group, DelayLevel, Timer, TransactionCheck],
        targets: &[Undecodable, PastEnd],
        since: None,
        before: None,
    },
    // `RocksDBConsumeQueue#iterateFrom` yields nothing, or null. A pull is then sent back by
    // `#rollNextFile`, and the broker's own readers try the same entry again.
    Rule {
        readers: &[Group, DelayLevel, Timer, TransactionCheck],
        targets: &[Hole],
        since: None,
        before: None,
    },
    // `DefaultMessageStore#getMessage` answers FOUND without a body, on which
    // `PullAPIWrapper#processPullResult` throws. The client then repeats that pull.
    Rule {
        readers: &[Group],
        targets: &[Empty],
        since: None,
        before: None,
    },
    // `TransactionalMessageServiceImpl#check` ends its round if a pull yields no message.
    Rule {
        readers: &[TransactionCheck],
        targets: &[Empty],
        since: None,
        before: None,
    },
    // `ScheduleMessageService#executeOnTimeUp` retries a message that it cannot convert.
    Rule {
        readers: &[DelayLevel],
        targets: &[WithoutDestination],
        since: Some("4.9.3"),
        before: Some("5.0.0"),
    },
    // `TimerMessageStore#convertMessage` throws, and the timer retries for ever.
    Rule {
        readers: &[Timer],
        targets: &[WithoutDestination],
        since: Some("5.0.0"),
        before: None,
    },
];

impl Reader {
    pub fn of(topic: &str) -> Self {
        match topic {
            topics::SCHEDULE => DelayLevel,
            topics::TIMER => Timer,
            topics::HALF | topics::OP => TransactionCheck,
            _ => Group,
        }
    }

    /// Returns true if it decodes one message, whatever follows that in the bytes of a pointer.
    pub fn ignores_the_rest(self) -> bool {
        matches!(self, DelayLevel | Timer)
    }

    pub fn stops_at(self, target: Target, release: &Release) -> bool {
        RULES.iter().any(|rule| {
            rule.readers.contains(&self)
                && rule.targets.contains(&target)
                && rule.since.is_none_or(|first| release.is_since(first))
                && rule.before.is_none_or(|fixed| !release.is_since(fixed))
        })
    }
}
