//! storescope predicts what a RocketMQ or Kafka broker will do with its store files at the next
//! startup.
//!
//! An [`Analysis`] holds an opened store, and answers every question about it. Its main answer is
//! the [`Diagnosis`]: what is wrong, what that costs, and what to do. The others are in [`types`].
//! To support another broker, implement the traits in [`broker`].
//!
//! # Example
//!
//! This opens a RocketMQ store in which one page of the commit log was zeroed. The path may name a
//! directory or an archive.
//!
//! ```
//! use storescope::Analysis;
//! use storescope::types::AdvisedAction;
//!
//! let path = "tests/cases/incidents/rocketmq-5.3.3-page-zeroed.tar.zst";
//! let analysis = Analysis::open(path, &Default::default())?;
//!
//! let diagnosis = analysis.diagnosis(&mut |_progress| {})?;
//! assert_eq!(diagnosis.action(), AdvisedAction::Repair);
//! for problem in diagnosis.problems() {
//!     println!("{} in {:?}", problem.id(), problem.scope());
//! }
//! let (as_it_is, advised) = diagnosis.as_it_is().zip(diagnosis.advised()).ok_or("not counted")?;
//! assert!(advised.lost() < as_it_is.lost());
//!
//! // These are the messages that producers must send again after the repair.
//! let repaired = analysis.after_repair(&mut |_progress| {})?;
//! repaired.losses(&mut |loss| println!("{loss:?}"), &mut |_progress| {})?;
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Guarantees
//!
//! - The same files and options give the same outcome, byte for byte, natively and in WebAssembly.
//! - The library prints nothing and does not read the clock. Only `store::disk` opens paths. The
//!   only global state is the set of texts that the web page loads into `language`.
//! - The library never writes to input files. Every write goes to a `store::overlay::Overlay`.
//! - Damage in a store is a result, not an error. A file that cannot be read gives a
//!   `store::ReadError`.
//! - The library does not panic. Lints deny unchecked indexing, arithmetic and unwrapping.
//!
//! # Internal modules
//!
//! ```text
//! input ─► rocketmq, kafka ─► planner ─► advice ─► view_model ─► terminal, page, report
//!               └──────────► cluster ──────┘         `analysis` runs this once for each store
//! ```
//!
//! These modules are public for the programs of this package, and are hidden from this
//! documentation. A module may use only the modules above it in this table.
//! `tests/architecture/direction.rs` reads the table and enforces the order.
//!
//! | module | responsibility |
//! |---|---|
//! | `tool` | Holds the version of the running program. |
//! | `decode` | Decodes bytes into named fields. |
//! | `store` | Reads the input files from directories or archives, and keeps simulated writes in memory. |
//! | `rocksdb` | Reads keys and values from RocksDB files. |
//! | `model` | Defines the broker-independent types for a recovery: rules, steps, changes and the outcome. |
//! | `server_log` | Reads and explains a broker's server log, and compares it with the simulated startup. |
//! | `contents` | Defines the broker-independent types for the contents of a store: rows and filters. |
//! | `advice` | Builds the problems of a store, and derives its diagnosis from them: the action, the costs, the steps and the exit status. |
//! | `broker` | Defines the trait that every supported broker implements. |
//! | `language` | Holds every text that users see, in English and Chinese. |
//! | `course` | Outlines the essays and their figures, and parses lessons, which are a teacher's questions about a store. |
//! | `view_model` | Turns an outcome into diagrams, rows and sentences, independently of the broker and the DOM. |
//! | `evidence` | Collects all analysis results for a store, and redacts them. |
//! | `report` | Renders the evidence as a document. |
//! | `capsule` | Writes and reads capsules: small files with the evidence, which can be opened in place of the store. |
//! | `rocketmq` | Implements RocketMQ's file formats, startup and loss analysis. |
//! | `kafka` | Implements the same for Kafka, with the same module layout. |
//! | `input` | Finds the store, its settings and its log in the input, and detects which of the supported brokers wrote it. |
//! | `operations` | Runs one operation on an opened store: recover, check, list the losses, search or export. |
//! | `cluster` | Compares the stores of several nodes, and repairs one node from the others. |
//! | `lab` | Tries other versions, settings, edits and simulated faults on a store. |
//! | `planner` | Searches for the repairs that lose the least, and ranks the plans. |
//! | `analysis` | Answers every question about one opened store, and computes each answer once. |
//! | `course::simulation` | Builds and analyses the store of an essay's figure. |
//! | `types` | Gathers the documented types. |
//! | `protocol` | Defines the messages between the web page and its workers. |
//! | `worker` | Handles the page's requests in a worker. |

#![deny(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    clippy::arithmetic_side_effects,
    clippy::as_conversions,
    clippy::todo,
    clippy::unimplemented,
    clippy::unreachable
)]
#![cfg_attr(
    test,
    allow(
        clippy::unwrap_used,
        clippy::expect_used,
        clippy::panic,
        clippy::indexing_slicing,
        clippy::arithmetic_side_effects,
        clippy::as_conversions,
        reason = "a panic is how a test fails"
    )
)]

pub mod advice;
#[doc(hidden)]
pub mod analysis;
pub mod broker;
#[doc(hidden)]
pub mod capsule;
#[doc(hidden)]
pub mod cluster;
#[doc(hidden)]
pub mod contents;
#[doc(hidden)]
pub mod course;
#[doc(hidden)]
pub mod decode;
#[doc(hidden)]
pub mod evidence;
#[doc(hidden)]
pub mod input;
#[doc(hidden)]
pub mod kafka;
#[doc(hidden)]
pub mod lab;
#[doc(hidden)]
pub mod language;
#[doc(hidden)]
pub mod model;
#[doc(hidden)]
pub mod operations;
#[doc(hidden)]
pub mod planner;
#[doc(hidden)]
pub mod protocol;
#[doc(hidden)]
pub mod report;
#[doc(hidden)]
pub mod rocketmq;
#[doc(hidden)]
pub mod rocksdb;
#[doc(hidden)]
pub mod server_log;
#[doc(hidden)]
pub mod store;
#[doc(hidden)]
pub mod tool;
pub mod types;
#[doc(hidden)]
pub mod view_model;
#[doc(hidden)]
pub mod worker;

#[doc(inline)]
pub use advice::Diagnosis;
#[cfg(not(target_arch = "wasm32"))]
#[doc(inline)]
pub use analysis::OpenError;
#[doc(inline)]
pub use analysis::{Analysis, GuardAnalysis};
