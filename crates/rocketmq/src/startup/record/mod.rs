//! Validation of commit log records, and the dispatch requests that valid records produce.
//!
//! Outside its tests, a module imports only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | [`delay_levels`] | How long a delayed message waits. |
//! | [`dispatch_request`] | What dispatch needs to know about a valid record. |
//! | [`reject`] | The reasons for which a record is invalid. |
//! | [`check_message`] | Validates one record. |
//! | `entry_digest` | Digests of the queue and index entries that records should have. |
//! | `run_totals` | Adds up a run of ordinary records. |
//! | `summary` | Summarizes intact records, once for all versions. |
//! | `survey` | Remembers a file as long runs, and the short ones in which a scan had to look. |
//! | `scanner` | Summarizes and adds up records on the threads that read them. |
//! | `summaries` | Moves through the runs and the summaries of a file. |
//! | `log_scanner` | Validates the records of a file. |
//! | `log_walker` | Walks through a file outside recovery, and past damage. |

pub mod check_message;
pub mod delay_levels;
pub mod dispatch_request;
pub(crate) mod entry_digest;
pub(crate) mod log_scanner;
pub(crate) mod log_walker;
pub mod reject;
pub(crate) mod run_totals;
pub(crate) mod scanner;
pub(crate) mod summaries;
pub mod summary;
mod survey;
