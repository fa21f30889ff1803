//! All that a store says of itself, in one piece: for a report, and for a capsule, which tells it when the store is far away.
//!
//! | file | what it does |
//! |---|---|
//! | [`inputs`] | the files with lengths and SHA-256 |
//! | [`aliases`] | topics, groups, folders and a message's texts become `topic-1`, `group-1`, `name-2` |
//! | [`unnamed`] | evidence without the names that people gave, and with them again |
//!
//! Not here: how it is worked out ([`crate::what_if::evidence`]).

pub mod aliases;
pub mod inputs;
mod unnamed;

use crate::broker::Asked;
use crate::contents::lost::LostTopic;
use crate::contents::positions::Positions;
use crate::recovery::checked::Checked;
use crate::recovery::losses::Loss;
use crate::recovery::plan::Plan;
use crate::recovery::{Finding, Outcome};
use crate::store::Store;
use inputs::Input;
use serde::{Deserialize, Serialize};

/// What a store said when all of it was at hand.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Evidence {
    pub asked: Asked,
    /// Of opening it.
    pub findings: Vec<Finding>,
    /// With its candidates and the count of losses.
    pub outcome: Outcome,
    /// None where the log is too large to be read before somebody asks.
    pub losses: Option<Vec<Loss>>,
    pub plans: Option<Vec<Plan>>,
    pub checked: Option<Checked>,
    pub positions: Option<Positions>,
    /// The checksums of its files, for a capsule that is made of this one.
    pub inputs: Option<Vec<Input>>,
    /// The lost user messages by topic, worst first. Unlike `losses`, it has the times of all of them. `None` in older capsules.
    #[serde(default)]
    pub lost_topics: Option<Vec<LostTopic>>,
    /// Warnings about what retention deletes in the first hour after startup.
    #[serde(default)]
    pub first_hour: Vec<Finding>,
}

impl Evidence {
    /// What a start says, and nothing else.
    pub fn of_start(outcome: Outcome) -> Self {
        Self {
            asked: Asked::default(),
            findings: Vec::new(),
            outcome,
            losses: None,
            plans: None,
            checked: None,
            positions: None,
            inputs: None,
            lost_topics: None,
            first_hour: Vec::new(),
        }
    }

    /// What the store said, where a part of its bytes is missing now and nothing else is asked than was then.
    pub fn of<'s>(store: &'s Store, asked: &Asked) -> Option<&'s Self> {
        let evidence: &Self = store.told()?;
        evidence.fit(asked).then_some(evidence)
    }

    /// The moment of the start is the one of then: a clock that went on is no other question.
    fn fit(&self, asked: &Asked) -> bool {
        let broker = &self.outcome.broker;
        let is_release = |release: &String| *release == broker.asked_as(&broker.release);
        let used = &self.outcome.options.settings;
        let mut settings = asked.settings.iter();
        asked.is_as_dropped()
            && asked.release.as_ref().is_none_or(is_release)
            && (asked.topics.is_empty() || asked.topics == self.asked.topics)
            && settings.all(|(key, value)| {
                let of_then = self.asked.settings.get(key);
                of_then == Some(value)
                    || used.get(key).is_some_and(|used| used.to_string() == *value)
            })
    }
}
