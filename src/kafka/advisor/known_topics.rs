//! Says what it means when a topic with a known purpose loses records.

use crate::facts;
use crate::kafka::repairs::partition_dir_of;
use crate::kafka::topics::{self, Reader};
use crate::model::finding::FindingRole;
use crate::model::result::losses::{Loss, LossFate};
use crate::model::{Fact, Finding, Location, Severity};
use crate::store::StorePath;
use std::collections::BTreeMap;

/// The partitions of well-known topics that lose records which their reader needs.
#[derive(Default)]
pub(super) struct KnownTopicLosses(BTreeMap<StorePath, Finding>);

impl KnownTopicLosses {
    pub fn add(&mut self, loss: &Loss) {
        let Some(row) = topics::find(&loss.topic) else {
            return;
        };
        let is_needed = match row.reader {
            Reader::Broker => true,
            Reader::StateStore => loss.is_user_message(),
            Reader::Group => loss.is_user_message() && loss.consumed != Some(true),
        };
        // A write that the crash has torn was never acknowledged.
        let is_torn = loss.fate == LossFate::Cut && !loss.readable;
        if is_needed && loss.fate.is_loss() && !loss.refetched && !is_torn {
            self.0
                .entry(partition_dir_of(loss))
                .or_insert_with_key(|dir| {
                    let facts = facts! { path = dir, topic = Fact::topic(loss.topic.as_str()) };
                    let place = Some(Location::whole(dir, 0));
                    Finding::new(row.finding, Severity::Warning, place, facts)
                });
        }
    }

    pub fn contains(&self, dir: &StorePath) -> bool {
        self.0.contains_key(dir)
    }

    /// Returns a finding for each partition, unless one of the `precise` findings already says what
    /// its losses do.
    pub fn into_findings<'f>(self, precise: impl Iterator<Item = &'f Finding>) -> Vec<Finding> {
        let mut findings = self.0;
        for finding in precise.filter(|it| it.is_serious() && it.is(FindingRole::FollowsLoss)) {
            if let Some(path) = finding.facts.get("path").and_then(Fact::as_text) {
                findings.remove(&StorePath::new(path));
            }
        }
        findings.into_values().collect()
    }
}
