//! `repair --all-nodes` makes the logs of a cluster equal, and applies each node's own repair.
//!
//! Every node, also a local one, has a process of its own (`agent`), which stages its changes and
//! writes them (`change`). This module keeps those in step, `incident` saves what stays lost, and
//! `report` prints the result.
//!
//! No store is marked or changed until every node has saved its undo file. A later run therefore
//! either finds neither and begins again, or can finish from those files alone. No mark is removed
//! until every node is verified.

mod agent;
mod change;
mod incident;
mod report;

pub use agent::serve;

use super::Mode;
use super::interruption::{self, print_failure};
use crate::args::CommonArgs;
use crate::commands::replicas;
use crate::exit::{EXIT_NEEDS_ATTENTION, fail, usage_error};
use crate::incident::Draft;
use crate::nodes::link::Link;
use crate::nodes::messages::{Answer, Change, Members, Order, RepairRecord};
use crate::nodes::open::{explain, failure};
use crate::progress::with_copy_progress;
use incident::ClusterFolder;
use std::collections::BTreeMap;
use std::path::Path;
use std::process::ExitCode;
use storescope_advice::ClusterDiagnosis;
use storescope_engine::analysis::nodes::Equalizer;
use storescope_engine::cluster::peer::{Detail, Peer, Result, as_peers, garbled};
use storescope_language::keys;
use storescope_model::Fact;
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;

pub(super) fn run(args: &CommonArgs, mode: &Mode, named: Option<&Path>) -> ExitCode {
    let folder = match mode {
        Mode::Copy(_) => {
            return usage_error("--all-nodes repairs in place; use --in-place --undo DIR");
        }
        Mode::Print => {
            return replicas::with_comparison(args, |compared| report::preview(args, compared));
        }
        Mode::InPlace(folder) | Mode::Revert { undo: folder, .. } => folder,
    };
    if args.nodes.addresses.len() + args.nodes.gone.len() < 2 {
        return usage_error("--all-nodes needs at least two nodes");
    }
    let mut cluster = Cluster {
        args,
        folder,
        incident: ClusterFolder::new(args, named, folder),
        links: Vec::new(),
        records: BTreeMap::new(),
        was_changed: false,
        is_writing: false,
    };
    let result = cluster.connect().and_then(|()| match *mode {
        Mode::Revert { is_forced, .. } => cluster.revert(is_forced),
        _ => cluster.repair(),
    });
    result.unwrap_or_else(|why| {
        let why = explain(args, &why);
        if !cluster.is_writing {
            return fail(&format!(
                "{why} {}",
                args.language.text(keys::ALL_NODES_UNCHANGED)
            ));
        }
        print_failure(&report::partly_changed(args, folder, &why));
        ExitCode::from(EXIT_NEEDS_ATTENTION)
    })
}

struct Cluster<'a> {
    args: &'a CommonArgs,
    folder: &'a Path,
    incident: ClusterFolder<'a>,
    links: Vec<Link>,
    /// What the undo file of each node says, by the node's index.
    records: BTreeMap<usize, RepairRecord>,
    /// True if an earlier run has marked or changed a store.
    was_changed: bool,
    /// True once this run may have.
    is_writing: bool,
}

impl Cluster<'_> {
    fn connect(&mut self) -> Result<()> {
        for (node, address) in self.args.nodes.addresses.iter().enumerate() {
            let stem = address.file_stem();
            if self
                .links
                .iter()
                .any(|link| link.address.file_stem() == stem)
            {
                return Err(Explanation::new(
                    "given-twice",
                    facts! { node = Fact::path(&address.name) },
                ));
            }
            let mut link = Link::connect(self.args, address)?;
            // The node's host may not know this one's separator.
            link.order(Order::UseUndoFile(
                format!("{}/{stem}.zip", self.folder.display()).into(),
            ))?;
            let Answer::Undo(earlier) = link.answer()? else {
                return Err(garbled(link.name()));
            };
            if let Some((record, is_changed)) = earlier {
                self.records.insert(node, record);
                self.was_changed |= is_changed;
            }
            self.links.push(link);
        }
        Ok(())
    }

    fn repair(&mut self) -> Result<ExitCode> {
        if self.was_changed {
            self.change(&self.members_of_earlier_run()?, &Change::Complete, None)?;
        }
        let (peers, gone) = (&mut as_peers(&mut self.links), &self.args.nodes.gone);
        super::super::quick::show_for_nodes(self.args, peers)?;
        let (equalizer, before) = Equalizer::compare_remaining(peers, gone, Detail::Startup)?;
        if !self.was_changed {
            if ClusterDiagnosis::new(&before).is_refused() {
                return Ok(report::refused(self.args, &before));
            }
            let draft = self.incident.draft(&before, |collect| {
                with_copy_progress(|progress| {
                    equalizer.stage(&mut as_peers(&mut self.links), collect, progress)
                })
            })?;
            let stopped: Vec<_> = (0..self.links.len())
                .filter(|node| !before.nodes[*node].running)
                .collect();
            self.change(
                &stopped,
                &Change::Repair(self.names_of(&stopped)),
                Some(draft),
            )?;
        }
        let mut after = equalizer.verify(&mut as_peers(&mut self.links))?;
        // The repaired files may no longer show the crash.
        after.resend_from_ms = before.resend_from_ms;
        let diagnosis = ClusterDiagnosis::new(&after);
        let verified = self.verify(&diagnosis);
        let exports = self.records.values().flat_map(|record| &record.export);
        let closing = self.incident.close(
            verified.is_ok().then_some(&after),
            exports.map(|(_, n)| n).sum(),
        );
        match verified {
            Ok(()) => {}
            Err(why) if self.links.iter().any(Link::is_broken) => return Err(why),
            Err(why) => return Ok(report::unverified(self.args, self.folder, &why)),
        }
        // The mark also lets a node start without metadata, so some node must be known to have it.
        let has_metadata =
            after.absent_voters.is_empty() || after.nodes.iter().any(|node| node.topics > Some(0));
        self.finish(diagnosis.has_equal_logs() && has_metadata)?;
        Ok(report::repaired(
            self.args,
            self.folder,
            [&before, &after],
            &self.records,
            closing,
        ))
    }

    /// Fails unless the logs are as equal as promised, and each node loses no more than promised.
    fn verify(&mut self, after: &ClusterDiagnosis<'_>) -> Result<()> {
        // An earlier run has promised nothing about a node that was added or stopped since.
        let mut nodes = after.comparison.nodes.iter().enumerate();
        let has_same_members =
            nodes.all(|(index, node)| node.running || self.records.contains_key(&index));
        if has_same_members && let Some((log, node)) = after.first_unrepaired_copy() {
            let facts = facts! { log = Fact::path(log), node = Fact::path(node) };
            return Err(Explanation::new("still-unequal", facts));
        }
        let nodes: Vec<_> = self.records.keys().copied().collect();
        self.order_all(&nodes, || Order::Verify).map(drop)
    }

    fn revert(&mut self, is_forced: bool) -> Result<ExitCode> {
        let members = self.members_of_earlier_run()?;
        self.change(&members, &Change::Revert { is_forced }, None)?;
        self.incident.note_reverted();
        self.finish(false)?;
        Ok(report::reverted(self.args, members.len()))
    }

    fn names_of(&self, nodes: &[usize]) -> Members {
        let addresses = nodes.iter().map(|node| &self.links[*node].address);
        addresses
            .map(|address| (address.file_stem(), address.name.clone()))
            .collect()
    }

    /// Returns the nodes that have an undo file. Once a store is changed, none may be missing.
    fn members_of_earlier_run(&self) -> Result<Vec<usize>> {
        let nodes: Vec<_> = self.records.keys().copied().collect();
        let (given, path) = (
            self.names_of(&nodes),
            Fact::path(self.folder.display().to_string()),
        );
        let mut members = self.records.values().flat_map(|record| &record.members);
        match members.find(|(stem, _)| self.was_changed && !given.contains_key(*stem)) {
            Some((_, name)) => Err(Explanation::new(
                "lacks-node",
                facts! { path = path, node = name },
            )),
            None if nodes.is_empty() => Err(Explanation::new("no-undo", facts! { path = path })),
            None => Ok(nodes),
        }
    }

    /// Takes `nodes` through a change. None begins a stage before all have finished the one before.
    /// The `draft` of the incident folder is published once every node is able to begin.
    fn change(&mut self, nodes: &[usize], change: &Change, draft: Option<Draft>) -> Result<()> {
        // They take their locks and make their checks, and then they save their undo files.
        self.order_all(nodes, || Order::Begin(change.clone()))?;
        draft
            .map_or(Ok(()), Draft::publish)
            .map_err(|why| failure("storescope", why))?;
        self.order_all(nodes, || Order::Continue)?;
        let cause = self.args.language.text(keys::REPAIR_STOPPED_SIGNAL);
        let message = report::partly_changed(self.args, self.folder, cause);
        interruption::report_with(EXIT_NEEDS_ATTENTION, || message)
            .map_err(|error| failure("storescope", error.to_string()))?;
        self.is_writing = true;
        // They mark their stores, and then they change them.
        self.order_all(nodes, || Order::Continue)?;
        let answers = self.order_all(nodes, || Order::Continue)?;
        self.records.clear();
        for (node, answer) in nodes.iter().zip(answers) {
            let Answer::Undo(Some((record, _))) = answer else {
                return Err(garbled(self.links[*node].name()));
            };
            self.records.insert(*node, record);
        }
        Ok(())
    }

    fn finish(&mut self, are_logs_equal: bool) -> Result<()> {
        let nodes: Vec<_> = self.records.keys().copied().collect();
        self.order_all(&nodes, || Order::Finish { are_logs_equal })
            .map(drop)
    }

    /// Waits for every node even if one fails, so that none is still writing afterwards.
    fn order_all(&mut self, nodes: &[usize], order: impl Fn() -> Order) -> Result<Vec<Answer>> {
        for node in nodes {
            self.links[*node].order(order())?;
        }
        let answers: Vec<_> = nodes
            .iter()
            .map(|node| self.links[*node].answer())
            .collect();
        answers.into_iter().collect()
    }
}
