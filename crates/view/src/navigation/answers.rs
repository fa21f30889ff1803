//! The user's replies to the questions of the advice. A reply that is an option of the analysis,
//! such as the number of replicas, is kept as that option instead.

use std::collections::BTreeSet;
use storescope_language::keys;

/// The replies that differ from what the steps assume.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answers {
    /// The ids of the questions whose assumption is wrong.
    pub denied: BTreeSet<String>,
    pub cluster: ClusterAnswers,
}

/// The replies that change the comparison of the nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterAnswers {
    /// The IDs of the nodes that will never return, as in `--gone`.
    pub gone: BTreeSet<String>,
    /// True if only the brokers' processes were killed, so that every write has reached a disk.
    pub hosts_stayed_up: bool,
}

const DENIED: &str = "denied";
const GONE: &str = "gone";
const HOSTS: &str = "hosts";
const HOSTS_UP: &str = "up";

impl Answers {
    /// Returns true if the user lacks the backup or the replica on which the steps rely.
    pub fn lacks_copy(&self) -> bool {
        let questions = [keys::QUESTION_HAS_COPY, keys::QUESTION_HAS_REPLICA];
        questions.iter().any(|id| self.denied.contains(*id))
    }

    /// Applies a parameter of the URL fragment, if it is one of the answers.
    pub(super) fn apply_parameter(&mut self, key: &str, value: &str) {
        match key {
            DENIED => self.denied.extend([value.to_owned()]),
            GONE => self.cluster.gone.extend([value.to_owned()]),
            HOSTS => self.cluster.hosts_stayed_up = value == HOSTS_UP,
            _ => {}
        }
    }

    pub(super) fn parameters(&self) -> impl Iterator<Item = (&str, &str)> {
        let denied = self.denied.iter().map(|id| (DENIED, id.as_str()));
        let gone = self.cluster.gone.iter().map(|id| (GONE, id.as_str()));
        let hosts = self.cluster.hosts_stayed_up.then_some((HOSTS, HOSTS_UP));
        denied.chain(gone).chain(hosts)
    }
}
