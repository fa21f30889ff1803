//! What a start tells before it reads the log. Names, lengths and the first messages of files say how the broker stopped, where it begins to
//! read, and how much there is to read: an answer at once, however large the store is.

use super::rule::Kind;
use super::trace::{Step, Trace};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Foreseen {
    /// How it stopped, and what decided last.
    pub steps: Vec<Step>,
    /// Bytes of the log that it reads at most; none where more would have to be read to know.
    pub reads: Option<u64>,
    /// It ends here already: the last step says why.
    pub is_refused: bool,
}

impl Foreseen {
    pub fn of(trace: &Trace, reads: Option<u64>, is_refused: bool) -> Self {
        let decides = |step: &&Step| matches!(step.kind, Kind::Choice | Kind::Refuse);
        let mut steps = trace.steps.iter().filter(decides).cloned();
        let first = steps.next();
        Self {
            steps: first.into_iter().chain(steps.next_back()).collect(),
            reads,
            is_refused,
        }
    }
}
