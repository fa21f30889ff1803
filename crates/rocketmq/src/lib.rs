//! RocketMQ support: simulates one broker startup on a store, from `load()` until dispatch has
//! caught up, and analyses the result.
//!
//! [`RocketMq`] implements the traits of a broker. Each module may import only the modules
//! above it in the table; a test enforces that.
//!
//! | module | contents |
//! |---|---|
//! | `ids` | the ids of findings and repairs |
//! | `format` | byte formats and the directory layout |
//! | `rules` | the decision table of recovery |
//! | `release` | the supported releases and how their behaviour differs |
//! | `options` | the broker's settings |
//! | `startup` | the simulation of the broker's startup procedures |
//! | `records` | reading the commit log, also after damage |
//! | `known_lines` | the meaning of the broker's log lines and exceptions |
//! | `contents` | browsing and searching the data in a store |
//! | `open` | assembling a store from the input files |
//! | `history` | which topics an operator has deleted, created again or reduced |
//! | `former_messages` | which messages belong to a deleted topic, or to a queue that began again |
//! | `outlived_queues` | the queues that a slave keeps after their topic was deleted |
//! | `analysis` | analysis of the result: losses, hazards and byte totals |
//! | `earlier_truncation` | the traces of a truncation by an earlier startup |
//! | `timer` | recovery of the timer wheel, and its effect on scheduled messages |
//! | `consumer_offsets` | the offsets at which consumers resume |
//! | `rehearsal` | whether every reader gets through after the startup |
//! | `redelivery` | delayed and transactional messages that are delivered twice after a crash |
//! | `early_delivery` | delayed messages that are delivered before they are due |
//! | `offset_resets` | queues that restart at offset 0 |
//! | `delay_offsets` | whether `delayOffset.json` agrees with the log |
//! | `check` | validation of the entire store, including the parts that recovery skips |
//! | `repairs` | repairs that reduce message loss when applied before startup |
//! | `advisor` | what applications receive after a startup |
//! | `salvage` | export of messages and the comparison of replicas |
//! | `writing` | simulated writes and power failures between two startups |
//! | `broker` | the implementation of those traits |
//! | `tests` | the comparisons with the real broker |
//!
//! Batch queues, the messages of compacted topics and the contents of a RocksDB copy of the queues
//! are not simulated. `open::auxiliary` detects them and reports how they limit the verdict.

#![cfg_attr(test, allow(clippy::restriction, reason = "tests may panic"))]

mod advisor;
mod analysis;
mod broker;
mod check;
mod consumer_offsets;
mod contents;
mod delay_offsets;
mod earlier_truncation;
mod early_delivery;
mod format;
mod former_messages;
mod history;
mod ids;
mod known_lines;
mod offset_resets;
mod open;
mod options;
mod outlived_queues;
mod records;
mod redelivery;
mod rehearsal;
mod release;
mod repairs;
mod rules;
mod salvage;
mod startup;
#[cfg(test)]
mod tests;
mod timer;
mod writing;

pub use broker::RocketMq;
pub use startup::queues::unit_summary::QueueFileScanner;
pub use startup::record::scanner::IntactRecordScanner;
