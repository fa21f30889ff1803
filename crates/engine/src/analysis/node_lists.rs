//! Lists what stays lost in the logs of one node, and keeps that until another host fetches it.

use super::Analysis;
use super::export::ExportedSet;
use super::incident::{Listing, LossLists};
use crate::SimulationError;
use crate::cluster::lists::Listed;
use std::collections::BTreeSet;
use storescope_bytes::store::ReadError;
use storescope_bytes::store::spool::Spool;
use storescope_model::Progress;
use storescope_model::result::losses::Loss;
use storescope_model::result::plan::Plan;
use storescope_view::incident::IncidentRecord;

#[derive(Default)]
pub(super) struct NodeLists {
    lines: Spool,
    error: Option<ReadError>,
}

impl LossLists for NodeLists {
    fn export(&mut self, line: &str) {
        self.add(&Listed::Export(line.to_owned()));
    }

    fn list(&mut self, loss: &Loss) {
        self.add(&Listed::Gone(Box::new(loss.clone())));
    }
}

impl NodeLists {
    /// Lists these `logs` of a node that has the only copy, apart from the `earlier` exports.
    pub fn of(
        analysis: &Analysis,
        logs: &BTreeSet<String>,
        earlier: ExportedSet,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Self, SimulationError> {
        let mut lists = Self::default();
        let Some(plan) = Plan::best_local(analysis.plans(progress)?).filter(|it| it.expect.starts)
        else {
            return Ok(lists);
        };
        let has_partitions = analysis.startup(progress)?.outcome.broker.has_partitions();
        let mut record = Box::new(IncidentRecord::new(has_partitions));
        // The messages may be sent from another host.
        let address = analysis.client_address(has_partitions);
        record.address = address.filter(|it| !it.starts_with("localhost:"));
        let listing = &mut Listing {
            record: &mut record,
            lists: &mut lists,
            earlier,
            partitions: has_partitions.then_some(logs),
        };
        let has_unlisted_losses = analysis
            .list_incident(plan, listing, progress)?
            .has_unlisted_losses;
        lists.add(&Listed::Account {
            record,
            has_unlisted_losses,
        });
        lists
            .error
            .take()
            .map_or(Ok(lists), |error| Err(error.into()))
    }

    fn add(&mut self, entry: &Listed) {
        let line = format!("{}\n", serde_json::json!(entry));
        self.error = self
            .error
            .take()
            .or_else(|| self.lines.append(line.as_bytes()).err());
    }

    /// Returns some of the bytes from `position` on, and none only at the end.
    pub fn part(&self, position: u64) -> Result<Vec<u8>, ReadError> {
        let first = self.lines.since(position).chunks().next();
        first.map_or(Ok(Vec::new()), |chunk| chunk.read())
    }
}
