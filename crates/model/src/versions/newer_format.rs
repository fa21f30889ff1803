//! Intact data in a format that the chosen release cannot read. That release takes the data for
//! damage, so a repair that was planned for it would destroy the data.

use crate::facts;
use crate::finding::{Finding, Severity};
use crate::ids;
use crate::replay::fact::Fact;
use crate::replay::trace::Location;

/// Data that only later releases can read.
pub struct NewerFormat {
    pub place: Location,
    /// The broker's own name of the format, such as `zstd`.
    pub name: &'static str,
    /// The first release that reads the format.
    pub since: &'static str,
}

impl NewerFormat {
    /// Returns the finding that `release` of the broker `family` cannot read this data.
    pub fn into_finding(self, family: &str, release: &str) -> Finding {
        let facts = facts! {
            path = &self.place.file,
            format = self.name,
            needs = Fact::word(format!("{family} {}", self.since)),
            release = Fact::word(format!("{family} {release}")),
        };
        Finding::new(
            ids::VERSION_TOO_OLD,
            Severity::Error,
            Some(self.place),
            facts,
        )
    }
}
