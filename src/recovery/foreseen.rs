//! What a start tells before it reads the log. Names, lengths and the first messages of files say how the broker stopped, where it begins to
//! read, and how much there is to read: an answer at once, however large the store is.
//!
//! A browser lists a folder in a tenth of the time in which it hands out its files. So before that comes a *glance*: the same, as far as the
//! names of all files tell it, and the bytes of the few that [`is_glanced_at`] picks.

use super::rule::Kind;
use super::trace::{Step, Trace};
use serde::{Deserialize, Serialize};
use std::collections::HashSet;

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

/// Of a listing with these folders, the files that stand beside one: a broker keeps its flags and checkpoints above its logs.
pub fn is_glanced_at<'d>(dirs: impl Iterator<Item = &'d str>) -> impl Fn(&str) -> bool {
    fn parent(path: &str) -> &str {
        path.rsplit_once('/').map_or("", |(parent, _)| parent)
    }
    let above: HashSet<&str> = dirs.map(parent).collect();
    move |file| above.contains(parent(file))
}
