//! Broker-independent types for describing a recovery.
//!
//! Each [`Rule`] that fires is recorded as a [`Step`], with its changes to the store map. The steps
//! form the [`Trace`], which is a part of the [`Outcome`]. A [`Finding`] is anything else that the
//! user should know about the store.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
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

pub mod edit;
pub(crate) mod effect;
pub mod finding;
pub mod finding_collector;
pub(crate) mod harm;
pub(crate) mod history;
pub mod ids;
pub mod lab_action;
pub mod replay;
pub mod result;
pub mod retention;
pub mod scope;
pub(crate) mod unstated;
pub mod versions;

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
    pub(crate) fn advance(&mut self, bytes: u64) {
        self.bytes = self.bytes.saturating_add(bytes).min(self.of);
    }
}

/// Builds [`crate::model::Facts`] from `name = value` pairs, converting each value with
/// `Fact::from`.
#[macro_export]
macro_rules! facts {
    ($($name:ident = $value:expr),* $(,)?) => {{
        // Using a `dyn Iterator` keeps the binary small. Otherwise `from_iter` and its sorting code
        // would be compiled once per array length.
        let facts: &mut dyn Iterator<Item = _> = &mut [
            $((std::borrow::Cow::Borrowed(stringify!($name)), $crate::model::Fact::from($value))),*
        ]
        .into_iter();
        $crate::model::Facts::from_iter(facts)
    }};
}
