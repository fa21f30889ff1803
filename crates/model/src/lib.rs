//! What holds for any broker: the types that describe a recovery, and the traits of a broker.
//!
//! Each [`Rule`] that fires is recorded as a [`Step`], with its changes to the store map. The steps
//! form the [`Trace`], which is a part of the [`Outcome`]. A [`Finding`] is anything else that the
//! user should know about the store.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | `tool` | The version of the running program. |
//! | `harm` | The kinds of harm, in order of severity. |
//! | `effect` | What a finding means for the advice. |
//! | `ids` | The ids of findings and repairs, and other shared ids. |
//! | [`scope`] | The parts of a store that findings, problems and repairs are about. |
//! | [`edit`] | Edits to a copy of a store. |
//! | [`lab_action`] | The simulated writes and faults of the crash lab. |
//! | [`replay`] | Rules, steps and the store map. |
//! | [`finding`] | What the user should know about a store. |
//! | `unstated` | Derives the scopes of findings that state none. |
//! | [`finding_collector`] | Collects findings, with a limit for each kind. |
//! | `history` | The ids of the findings about earlier truncations. |
//! | [`retention`] | What retention deletes in the first hour. |
//! | [`versions`] | The broker versions, and which one to simulate. |
//! | [`result`] | The outcome, the losses, the plans and the advice. |
//! | [`server_log`] | Reads and explains a broker's log, and compares it with the simulated startup. |
//! | [`contents`] | The contents of a store: rows and filters. |
//! | [`broker`] | The traits that every supported broker implements. |
//! | [`what_if`] | A startup with other options or edited files. |
//! | [`evidence`] | All results for a store, and their redaction. |

#![cfg_attr(test, allow(clippy::restriction, reason = "tests may panic"))]

pub mod broker;
pub mod contents;
pub mod edit;
pub mod effect;
pub mod evidence;
pub mod finding;
pub mod finding_collector;
pub mod harm;
pub mod history;
pub mod ids;
pub mod lab_action;
pub mod replay;
pub mod result;
pub mod retention;
pub mod scope;
pub mod server_log;
pub mod tool;
pub mod unstated;
pub mod versions;
pub mod what_if;

pub use finding::{Finding, Hazard, Severity, StepReference};
pub use replay::fact::{Fact, Facts};
pub use replay::rule::{Phase, Rule, StepKind};
pub use replay::trace::{Change, Location, Step, Trace};
pub use result::outcome::Outcome;
pub use scope::Scope;

/// The progress of a long operation. There is no cancellation: the caller terminates the worker or
/// process, which is safe because the library writes nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The number of bytes read so far, out of at most `of`.
    pub bytes: u64,
    pub of: u64,
}

impl Progress {
    /// Counts `bytes` more bytes as read, without exceeding the total.
    #[inline]
    pub fn advance(&mut self, bytes: u64) {
        self.bytes = self.bytes.saturating_add(bytes).min(self.of);
    }
}

/// Builds [`crate::Facts`] from `name = value` pairs, converting each value with
/// `Fact::from`.
#[macro_export]
macro_rules! facts {
    ($($name:ident = $value:expr),* $(,)?) => {{
        // Using a `dyn Iterator` keeps the binary small. Otherwise `from_iter` and its sorting code
        // would be compiled once per array length.
        let facts: &mut dyn Iterator<Item = _> = &mut [
            $((std::borrow::Cow::Borrowed(stringify!($name)), $crate::Fact::from($value))),*
        ]
        .into_iter();
        $crate::Facts::from_iter(facts)
    }};
}
