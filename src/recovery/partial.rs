//! A log that does not begin at its beginning: clean-up leaves one, and so does who copies only its last files.
//!
//! Not here: which files a start would read. Each broker names them, in its `account/partial.rs`.

use super::{Finding, Outcome, Place, Severity};
use crate::facts;
use crate::store::StorePath;

const COPY: &str = "partial-copy";
const PERHAPS: &str = "partial-perhaps";

/// What the files that are here tell of why older ones are not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Absence {
    /// Clean-up would have taken more with them.
    NotCleanedUp,
    Unexplained,
}

impl Absence {
    /// The verdict hangs on older files of a folder. That is no warning where the store may as well be whole.
    pub fn limit(self, folder: &StorePath) -> Finding {
        let (id, severity) = match self {
            Self::NotCleanedUp => (COPY, Severity::Warning),
            Self::Unexplained => (PERHAPS, Severity::Info),
        };
        let place = Place::missing(folder);
        Finding::new(id, severity, Some(place), facts! { path = folder }).limiting()
    }
}

/// What [`Absence::limit`] has told, if anything.
pub fn limit_of(outcome: &Outcome) -> Option<&Finding> {
    outcome
        .limits()
        .find(|told| [COPY, PERHAPS].contains(&told.id.as_str()))
}
