//! Explains a broker's log without its store: what failed, why, and what to do next.
//!
//! | module | responsibility |
//! |---|---|
//! | `explainer` | Reads the logs, decides which broker wrote them, and assembles the result. |
//! | `scan` | Gives each entry of one node its meaning. |
//! | `startup` | Tracks where that node's startups begin and how they end. |
//! | `ending` | Tracks whether an error ends the broker after its startup. |
//! | `events` | Keeps a limited number of events, by folding those of one kind. |

mod ending;
mod events;
mod explainer;
mod scan;
mod startup;

pub use explainer::LogExplainer;

use super::catalog::UNKNOWN;
use crate::{Fact, Facts, Severity};
use serde::{Deserialize, Serialize};

/// The names of the facts that say where an unknown line comes from.
const LOGGER: &str = "logger";
const METHOD: &str = "method";

/// What a broker's logs show.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct LogExplanation {
    /// The broker's name, such as `Kafka`.
    pub broker: String,
    pub events: Vec<ExplainedLine>,
    /// The paths in the store, and the settings file, that show what happened.
    pub needs: Vec<String>,
    /// The number of warnings that are not known. They are among the events too.
    pub unknown_warnings: u64,
    /// Always empty, because every file is read to its end.
    pub partly_read: Vec<(String, u64)>,
    /// Each node of each log. A log's rotated files count as one log.
    #[serde(default)]
    pub nodes: Vec<LoggedNode>,
}

/// What a log shows about the last startup of one node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LoggedNode {
    /// The newest file with lines of this node.
    pub file: String,
    /// The name in the prefix of its lines, or an empty string.
    pub name: String,
    pub last_startup: LoggedStartup,
    /// The index of the event that best explains why the last startup did not complete, or else
    /// the `fatal_line`.
    pub cause: Option<usize>,
    /// The error that ended the broker after its startup had completed.
    #[serde(default)]
    pub fatal_line: Option<String>,
}

/// How a startup ended, according to the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LoggedStartup {
    /// The log shows no startup, or only its recovery.
    NotShown,
    Completed,
    Failed,
    /// Recovery was stopped from outside.
    Interrupted,
    /// The log ends during the startup.
    Unfinished,
}

/// A line that matters. If it repeats, this is its last occurrence.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExplainedLine {
    pub file: String,
    /// The line's number, from 1.
    pub line: u64,
    pub quote: String,
    /// The number of lines of this kind that the event covers.
    pub count: u64,
    /// The id of a rule, a finding or a cause, `unknown` or `other`.
    pub id: String,
    pub severity: Severity,
    /// The keys of the texts that explain the line, and their values.
    pub texts: Vec<String>,
    pub facts: Facts,
    /// The id of the sample or lesson that shows the same thing.
    pub sample: Option<String>,
    /// The name in the line's prefix, or an empty string.
    #[serde(default)]
    pub node: String,
    /// The key of the text that says what failed. `texts` say why.
    #[serde(default)]
    pub operation: Option<String>,
    /// The deepest exception of the line's stack trace, with its message.
    #[serde(default)]
    pub exception: Option<String>,
    /// The key of the text that says what to do.
    #[serde(default)]
    pub cure: Option<String>,
    /// Always `None`, because a line has one cure.
    #[serde(default)]
    pub further_cure: Option<String>,
    /// True if the operating system or the JVM is the cause, and not the store's contents.
    #[serde(default)]
    pub is_host_error: bool,
    /// True if the catalog has the line, even if the line does not show its cause.
    #[serde(default)]
    pub is_recognised: bool,
    #[serde(default)]
    pub relevance: Relevance,
}

/// How much a line says about the trouble that a log shows. The most relevant kind is first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Relevance {
    HostError,
    KnownFailure,
    /// The node gave up with this line, so a problem that it survived is not the cause.
    UnknownExit,
    /// The node continued after this problem, or started again.
    KnownProblem,
    UnknownException,
    Symptom,
    UnknownError,
    /// Healthy startups log this line too.
    Wait,
    #[default]
    UnknownWarning,
    /// A known error of a client, the network or another node.
    Elsewhere,
    /// The line is routine, or a completed startup follows it.
    Note,
}

impl LogExplanation {
    /// Returns true unless the log shows that all is well.
    pub fn needs_attention(&self) -> bool {
        self.events.iter().any(ExplainedLine::needs_attention)
    }
}

impl ExplainedLine {
    /// Returns true unless the line is harmless, or a later startup has resolved it.
    pub fn needs_attention(&self) -> bool {
        self.severity < Severity::Info
    }

    /// Returns true if the line's cause is not known.
    pub fn is_unknown(&self) -> bool {
        self.id == UNKNOWN
    }

    /// Returns the logger or thread of an unknown line, or the method that threw its exception.
    pub fn component(&self) -> Option<&str> {
        let fact = self.facts.get(LOGGER).or(self.facts.get(METHOD));
        fact.and_then(Fact::as_text)
    }

    /// Returns a key that sorts the lines that need attention first, and then by relevance.
    pub fn rank(&self) -> impl Ord + use<> {
        let lacks_reason = self.is_unknown() && self.exception.is_none();
        (!self.needs_attention(), self.relevance, lacks_reason)
    }
}
