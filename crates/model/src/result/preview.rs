//! A preview of a startup, which is available immediately for a store of any size.
//!
//! File names, file sizes and the first message of each file show how the broker stopped, where its
//! scan begins and how much it reads.
//!
//! A browser lists a folder about ten times faster than it provides the file handles. An even
//! earlier preview therefore uses only the listing and the few files that [`preview_file_filter`]
//! selects.

use crate::replay::rule::StepKind;
use crate::replay::trace::{Step, Trace};
use serde::{Deserialize, Serialize};
use std::collections::HashSet;

/// What is known about a startup before the log is scanned.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct StartupPreview {
    /// The first and the last step so far in which the broker makes a choice or refuses to start.
    /// The first one says whether the shutdown was clean.
    pub steps: Vec<Step>,
    /// The maximum number of log bytes that recovery reads, or `None` if that is not known yet.
    pub reads: Option<u64>,
    /// True if the broker refuses to start before it scans the log. The last step then says why.
    pub is_refused: bool,
}

impl StartupPreview {
    /// Creates a preview from the steps so far.
    pub fn of(trace: &Trace, reads: Option<u64>, is_refused: bool) -> Self {
        let decides = |step: &&Step| matches!(step.kind, StepKind::Choice | StepKind::Refuse);
        let mut steps = trace.steps.iter().filter(decides).cloned();
        let first = steps.next();
        Self {
            steps: first.into_iter().chain(steps.next_back()).collect(),
            reads,
            is_refused,
        }
    }
}

/// Returns a predicate that selects the files that must be read for the earliest preview: those in
/// a folder that has subfolders. Brokers keep their shutdown markers and checkpoints there, one
/// level above their logs.
pub fn preview_file_filter<'d>(dirs: impl Iterator<Item = &'d str>) -> impl Fn(&str) -> bool {
    fn parent(path: &str) -> &str {
        path.rsplit_once('/').map_or("", |(parent, _)| parent)
    }
    let above: HashSet<&str> = dirs.map(parent).collect();
    move |file| above.contains(parent(file))
}
