//! The messages between the web page and its workers.
//!
//! Messages are JSON with exact 64-bit integers. What JSON cannot hold is attached to the message:
//! files travel as handles, never as bytes.
//!
//! One worker recovers the store, and a second one serves browsing queries so that the page stays
//! responsive. A third runs while other versions are tried or a large folder is previewed. All run
//! the same program. A busy worker receives no messages, so the page cancels work by terminating
//! the worker.
//!
//! No single message may block the page for long. Large results are therefore sent in chunks
//! ([`OutcomeChunk`]), and a record, which may have a million headers or a key of several
//! megabytes, is limited to what a screen can show ([`Answer::shortened`]).

mod chunking;
mod limits;
mod messages;
mod queries;

pub use chunking::{CHUNK_ITEMS, OutcomeChunk};
pub use messages::{BUILD, CapsuleSummary, Request, Response, StoreSummary, TrailingZeroOffsets};
pub use queries::{Answer, MissingKeys, OutcomeDetail, Question, SearchProgress};
pub use storescope_model::contents::InspectedBytes;
