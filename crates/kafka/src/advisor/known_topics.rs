//! Says what it means when a topic with a known purpose loses records.

use crate::format::layout;
use crate::repairs::partition_dir_of;
use crate::topics::{self, Reader};
use std::collections::BTreeMap;
use storescope_bytes::store::StorePath;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::result::losses::{Loss, LossFate};
use storescope_model::{Fact, Finding, Location, Severity};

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
            let path = finding
                .place
                .as_ref()
                .map_or("", |place| place.file.as_str());
            let folder = path.split('/').next().unwrap_or_default();
            // A finding in an application's topic is about a group that reads it, not its purpose.
            if layout::parse_dir_name(folder, &[])
                .is_some_and(|name| topics::is_internal(&name.topic))
            {
                findings.remove(&StorePath::new(folder));
            }
        }
        findings.into_values().collect()
    }
}
