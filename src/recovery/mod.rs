//! The words all brokers share: a rule that fired is a step; a step changes the map; all steps and what they led to are the outcome.
//! Names no broker.

pub mod action;
pub mod advice;
pub mod amount;
pub mod checked;
pub mod clean_up;
pub mod difference;
pub mod edit;
pub mod effects;
pub mod fact;
pub mod finding;
pub mod foreseen;
pub mod lane;
pub mod log_read;
pub mod losses;
pub mod map;
pub mod matrix;
pub mod moments;
pub mod notes;
pub mod outcome;
pub mod own_log;
pub mod own_words;
pub mod partial;
pub mod partition;
pub mod plan;
pub mod release;
pub mod rule;
pub mod trace;

pub use fact::{Fact, Facts};
pub use finding::{DependsOn, Finding, Hazard, Severity};
pub use outcome::Outcome;
pub use rule::{Kind, Phase, Rule};
pub use trace::{Change, Place, Step, Trace};

/// Told while a recovery runs, so that a person sees how far it is. The library cannot be stopped from inside: a worker is ended, a
/// process killed, and nothing was written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// Bytes of the log read so far, and how many there are to read at most.
    pub bytes: u64,
    pub of: u64,
}

#[macro_export]
macro_rules! facts {
    ($($name:ident = $value:expr),* $(,)?) => {{
        // One function puts them in order, however many there are: with one for each length every program is larger.
        let facts: &mut dyn Iterator<Item = _> = &mut [
            $((std::borrow::Cow::Borrowed(stringify!($name)), $crate::recovery::Fact::from($value))),*
        ]
        .into_iter();
        $crate::recovery::Facts::from_iter(facts)
    }};
}
