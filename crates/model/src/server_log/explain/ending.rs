//! Tracks whether an error ends a broker whose startup has completed.

use super::events::shorten;
use crate::server_log::catalog::LogCatalog;
use crate::server_log::paste::{Entry, Level};

/// What the entries after a completed startup show.
#[derive(Default)]
pub(super) struct Ending {
    /// The first line with which the broker gave up.
    exit: Option<String>,
    /// An error of the host that no routine line has followed. RocketMQ logs no exit, and neither
    /// does a JVM that fails.
    last_error: Option<String>,
    is_stopping: bool,
}

impl Ending {
    /// Reads the next entry. `exits` is true if the catalog says that the broker gives up with it.
    pub fn observe(&mut self, catalog: &LogCatalog, entry: &Entry, exits: bool) {
        let has = |texts: &[&str]| texts.iter().any(|text| entry.text.contains(text));
        let is_routine = matches!(entry.level, Level::Info | Level::Debug);
        if is_routine {
            self.last_error = None;
        }
        self.is_stopping |= has(catalog.stopping);
        // A broker that still serves, or that a signal stops, has survived.
        if has(catalog.recovery.signalled) || !self.is_stopping && has(catalog.serving) {
            self.exit = None;
        }
        if (exits || has(catalog.fatal)) && !is_routine && !self.is_stopping {
            self.exit.get_or_insert_with(|| shorten(entry.line(0).1));
        }
    }

    /// Notes that the latest entry, with this `quote`, is an error of the host.
    pub(crate) fn note_host_error(&mut self, quote: &str) {
        self.last_error = (!self.is_stopping).then(|| quote.to_owned());
    }

    pub fn fatal_line(&self) -> Option<String> {
        self.exit.as_ref().or(self.last_error.as_ref()).cloned()
    }
}
