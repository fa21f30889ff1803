//! Compares two startups, and the logs and consumer offsets of several nodes.

use super::{Analysis, Answers};
use crate::cluster::{self, Node};
use crate::input;
use crate::lab::SimulationError;
use crate::planner::assessment::{AssessmentScope, record_losses};
use std::rc::Rc;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::contents::log_pair::LogComparison;
use storescope_model::contents::node_pair::NodePairComparison;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::contents::rows::Explanation;
use storescope_model::what_if::WhatIf;
use storescope_model::{Outcome, Progress};
use storescope_view::text;

/// Why a node cannot serve as a replica of another.
#[derive(Debug)]

pub enum ReplicaError {
    /// The node's files are not a complete store of `broker`.
    NotAStore { broker: &'static str },
    /// The nodes belong to different clusters or broker groups. The text key is `nodes.<id>`.
    OtherGroup(Explanation),
}

impl Analysis {
    pub(crate) fn of_nodes(
        nodes: Vec<(String, input::OpenedStore)>,
        options: &RecoveryOptions,
    ) -> Vec<(String, Self)> {
        nodes
            .into_iter()
            .map(|(folder, opened)| {
                (
                    folder,
                    Self::new(opened, options, AssessmentScope::default()),
                )
            })
            .collect()
    }

    /// Returns true if a node without messages votes in an election with other nodes. It can then
    /// help to elect a leader that lacks what they have.
    pub fn is_empty_voter(store: &Store, options: &RecoveryOptions) -> Result<bool, ReadError> {
        crate::operations::salvager_for(store, options)?.votes_while_empty(store, options)
    }

    /// Checks that plans for this store may copy from `replica`, which the user calls `name`.
    pub fn check_replica(&self, name: &str, replica: &Self) -> Result<(), ReplicaError> {
        let broker_of = |store| {
            input::model_for(store, &RecoveryOptions::default())
                .info()
                .name
        };
        let broker = broker_of(self.store());
        if broker_of(replica.store()) != broker {
            return Err(ReplicaError::NotAStore { broker });
        }
        let stores = [(self.store().name(), self.store()), (name, replica.store())];
        cluster::ensure_same_group(stores).map_err(ReplicaError::OtherGroup)?;
        if replica.opened.stores.is_empty() || replica.opened.capsule.is_some() {
            return Err(ReplicaError::NotAStore { broker });
        }
        Ok(())
    }

    /// Returns true if `other` is a copy of this node from before a truncation.
    pub fn has_older_copy(&self, other: &Self) -> bool {
        let salvager = input::model_for(self.store(), self.options()).salvager();
        salvager.is_some_and(|it| {
            it.is_older_copy(self.store(), other.store())
                .unwrap_or(false)
        })
    }

    /// Lets the plans copy damaged ranges from `replicas`. A node of another cluster or broker
    /// group is never used. An [older copy](Self::has_older_copy) is exported from instead.
    pub fn with_replicas(mut self, replicas: &[Self]) -> Self {
        if !replicas.is_empty() {
            let (older, others): (Vec<_>, _) =
                replicas.iter().partition(|it| self.has_older_copy(it));
            let stores = |all: Vec<&Self>| all.into_iter().map(|it| it.store().clone()).collect();
            let store = &mut Rc::make_mut(&mut self.opened).store;
            (store.older_copies, store.replicas) = (stores(older), stores(others));
            self.answers = Answers::default();
        }
        self
    }

    /// Simulates the startup after the edits in the options, and counts its losses against the
    /// unedited store. If they cannot be counted, a finding says why, and `report_error` receives
    /// the error.
    pub fn outcome_after_edits(
        &self,
        report_error: &mut dyn FnMut(ReadError),
    ) -> Result<Outcome, SimulationError> {
        let scenario = WhatIf {
            asked: self.options.clone(),
            edits: self.options.edits.clone(),
        };
        let mut recovery = crate::lab::recover(&scenario, self.store(), &mut drop)?;
        if let Err(error) = record_losses(self.store(), &mut recovery, &self.options) {
            report_error(error);
        }
        text::fill_sentences(&mut recovery.outcome);
        Ok(recovery.outcome)
    }

    /// Compares the logs of two stores entry by entry. Returns `None` if one of them is a capsule
    /// without the log files.
    pub fn compare_logs(&self, other: &Self) -> Result<Option<Vec<LogComparison>>, ReadError> {
        if !self.opened.has_all_bytes() || !other.opened.has_all_bytes() {
            return Ok(None);
        }
        cluster::logs::compare(
            (self.store(), &self.options),
            (other.store(), &other.options),
        )
        .map(Some)
    }

    /// Compares the logs of the named nodes, and works out which one should lead. The text key of
    /// an error is `nodes.<id>`.
    pub fn compare_replicas(
        nodes: &[(String, Self)],
        progress: &mut dyn FnMut(Progress),
    ) -> Result<ReplicaComparison, Explanation> {
        let nodes = nodes.iter().map(|(name, analysis)| Node {
            name: name.clone(),
            store: analysis.store().clone(),
            request: analysis.options.clone(),
        });
        cluster::compare(&nodes.collect::<Vec<_>>(), progress)
    }

    /// Returns the consumer offsets in `files`: a store, the saved output of `offsets --json`, or
    /// the broker's own offsets file. The text key of an error is `nodes.<id>`.
    pub fn consumer_offsets_in(
        files: Store,
        options: &RecoveryOptions,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<ConsumerOffsets, Explanation> {
        cluster::nodes::read_node_offsets(files, options, progress)
    }

    /// Works out what is lost if only one of two nodes is kept. The text key of an error is
    /// `nodes.<id>`.
    pub fn compare_consumer_offsets(
        left: &ConsumerOffsets,
        right: &ConsumerOffsets,
    ) -> Result<NodePairComparison, Explanation> {
        cluster::nodes::compare_nodes(left, right)
    }
}
