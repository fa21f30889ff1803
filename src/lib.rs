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
//! - The library prints nothing and does not read the clock. Only [`Analysis::open`] and its
//!   like open paths. The only global state is the set of texts that the web page loads.
//! - The library never writes to input files. Every write goes to a [`types::Overlay`].
//! - Damage in a store is a result, not an error. A file that cannot be read gives a
//!   [`types::ReadError`].
//! - The library does not panic. Lints deny unchecked indexing, arithmetic and unwrapping.

pub mod advice;
pub mod broker;
pub mod types;

#[doc(inline)]
pub use storescope_advice::Diagnosis;
#[cfg(not(target_arch = "wasm32"))]
#[doc(inline)]
pub use storescope_engine::OpenError;
#[doc(inline)]
pub use storescope_engine::{Analysis, GuardAnalysis};
