//! Kafka support: simulates a broker's startup on one log directory, from the clean shutdown file
//! to the last partition, and a clean shutdown afterwards.
//!
//! [`Kafka`] implements the traits of a broker. Each module may
//! import only those above it in the table, which a test enforces.
//!
//! | module | purpose |
//! |---|---|
//! | `ids` | the ids of findings and repairs |
//! | `format` | file formats and the layout of a log directory |
//! | `topics` | the topics whose records have a known purpose |
//! | `rules` | the decision table of log recovery |
//! | `release` | the supported releases and how their behaviour differs |
//! | `options` | the broker and topic settings |
//! | `startup` | the broker's startup procedures |
//! | `survey` | the intact batches, the damage and the wrong index entries of each segment |
//! | `known_lines` | the meaning of the broker's log lines and exceptions |
//! | `contents` | browsing batches, records and index entries |
//! | `open` | recognising and validating a log directory in the input files |
//! | `history` | which partitions the cluster has deleted, moved or only just created |
//! | `analysis` | running a startup and analysing its result |
//! | `consumer_offsets` | committed offsets, and where consumer groups resume |
//! | `rehearsal` | whether every reader gets through after the startup |
//! | `check` | a full integrity check, including files that startup does not read |
//! | `writing` | simulated appends, shutdowns and power failures |
//! | `repairs` | repairs to apply before startup so that fewer records are lost |
//! | `advisor` | the impact of a startup on applications |
//! | `salvage` | export of records, earlier truncations and the comparison of replicas |
//! | `broker` | the implementation of those traits |
//! | `tests` | the comparisons with the real broker |
//!
//! Replication between KRaft nodes is not simulated, and remote storage is never read.

#![cfg_attr(test, allow(clippy::restriction, reason = "tests may panic"))]

mod advisor;
mod analysis;
mod broker;
mod check;
mod consumer_offsets;
mod contents;
mod format;
mod history;
mod ids;
mod known_lines;
mod open;
mod options;
mod rehearsal;
mod release;
mod repairs;
mod rules;
mod salvage;
mod startup;
mod survey;
#[cfg(test)]
mod tests;
mod topics;
mod writing;

pub use broker::Kafka;
pub use open::installation::version_in_confluent_platform;
pub use options::file::PROVIDED as UNKNOWN_VALUE;
pub use startup::parallel_crc::BatchScanner;
