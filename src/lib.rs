//! storescope predicts what a RocketMQ or Kafka broker will do with its store files at the next startup.
//!
//! The library reads a [`store::Store`], simulates the broker's recovery on it and returns a [`recovery::Outcome`]. Most programs
//! need only the functions in [`brokers`].
//!
//! # Example
//!
//! This opens a RocketMQ store in which one page of the commit log was zeroed, recovers it and lists the messages that will be lost.
//! The path may name a directory or an archive.
//!
//! ```
//! use std::path::Path;
//! use storescope::broker::RecoveryOptions;
//! use storescope::{brokers, store::disk};
//!
//! // Open the store. If the input contains the broker's configuration file, apply its settings.
//! let path = Path::new("tests/cases/incidents/rocketmq-5.3.3-page-zeroed.tar.zst");
//! let opened = brokers::open(disk::open(path, &mut |_files| {})?);
//! let options = RecoveryOptions::default().with_config(opened.conf.as_ref());
//!
//! // Simulate the next startup.
//! let recovered = brokers::recover(&opened.store, &options, false, &mut |_progress| {})?;
//! assert_eq!(recovered.outcome.broker.family, "RocketMQ");
//! assert!(recovered.outcome.end.is_loaded());
//!
//! // List the losses. The count is `None` if the broker does not start.
//! let mut losses = Vec::new();
//! let visit = &mut |loss| losses.push(loss);
//! let count = brokers::losses(&opened.store, &recovered, &options, visit, &mut |_progress| {})?;
//! for loss in &losses {
//!     println!("{} at queue offset {}: {:?}", loss.topic, loss.slot.offset(), loss.fate);
//! }
//! assert!(count.is_some_and(|count| count.lost() > 0));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! [`what_if::assessment::assess_and_record_advice`] goes further: it tries repairs and returns the plans, best first.
//!
//! # Guarantees
//!
//! - The same files and options give the same outcome, byte for byte, natively and in WebAssembly.
//! - The library prints nothing and does not read the clock. Only [`store::disk`] opens paths. The only global state is the set of
//!   texts that the web page loads into [`language`].
//! - Input files are never written. Every write goes to a [`store::overlay::Overlay`].
//! - Damage in a store is a result, not an error. A file that cannot be read gives a [`store::ReadError`].
//! - The library does not panic. Lints deny unchecked indexing, arithmetic and unwrapping.
//!
//! # Modules
//!
//! A module may use only the modules above it in this table. `tests/architecture/direction.rs` reads the table and enforces the order.
//!
//! | module | responsibility |
//! |---|---|
//! | [`decode`] | Decodes bytes into named fields. |
//! | [`store`] | Reads the input files from directories or archives, and keeps simulated writes in memory. |
//! | [`rocksdb`] | Reads keys and values from RocksDB files. |
//! | [`recovery`] | Defines the broker-independent types for a recovery: rules, steps, changes and the outcome. |
//! | [`contents`] | Defines the broker-independent types for the contents of a store: rows and filters. |
//! | [`broker`] | Defines the trait that every supported broker implements. |
//! | [`language`] | Holds every text that users see, in English and Chinese. |
//! | [`lesson`] | Parses lessons: a teacher's explanations and questions about a store. |
//! | [`view_model`] | Turns an outcome into diagrams, rows and sentences, independently of the broker and the DOM. |
//! | [`evidence`] | Collects all analysis results for a store, and redacts them. |
//! | [`report`] | Renders the evidence as a document. |
//! | [`capsule`] | Writes and reads capsules: small files with the evidence, which can be opened in place of the store. |
//! | [`rocketmq`] | Implements RocketMQ's file formats, startup and loss analysis. |
//! | [`kafka`] | Implements the same for Kafka, with the same module layout. |
//! | [`brokers`] | Lists the supported brokers, detects which one wrote a store, and runs the top-level operations. |
//! | [`salvage`] | Exports messages, compares replicas and repairs one node from another. |
//! | [`what_if`] | Tries other versions, settings, repairs and simulated faults on a store, and compares two stores. |
//! | [`protocol`] | Defines the messages between the web page and its workers. |
//! | [`worker`] | Handles the page's requests in a worker. |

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

pub mod broker;
pub mod brokers;
pub mod capsule;
pub mod contents;
pub mod decode;
pub mod evidence;
pub mod kafka;
pub mod language;
pub mod lesson;
pub mod protocol;
pub mod recovery;
pub mod report;
pub mod rocketmq;
pub mod rocksdb;
pub mod salvage;
pub mod store;
pub mod view_model;
pub mod what_if;
pub mod worker;

// Aliases for the former paths of moved items; see docs/upgrading.md.
#[doc(hidden)]
pub use self::worker as reader;
