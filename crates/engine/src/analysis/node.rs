//! One store as a node of a cluster. It answers the requests of a comparison, and works out its
//! part of a repair of all nodes.

use super::Analysis;
use super::export::ExportedSet;
use super::node_lists::NodeLists;
use crate::cluster::local::LocalLogs;
use crate::cluster::peer::{Detail, Reply, Request, Result};
use crate::cluster::summary::NodeSummary;
use crate::cluster::unread;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::store::spliced::FileSlice;
use storescope_bytes::store::spool::Spool;
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::salvage::ExportSelection;
use storescope_model::broker::staging::StagedEdits;
use storescope_model::contents::filter::Filter;
use storescope_model::contents::rows::Explanation;
use storescope_model::edit::Edit;
use storescope_model::evidence::aliases::Aliases;
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::plan::{FROM_REPLICA, Plan, Repair};
use storescope_model::{Fact, Progress};
use storescope_view::cluster::node_report;
use storescope_view::summary::Diagnosed;

pub struct ClusterNode {
    name: String,
    original: Rc<Analysis>,
    logs: LocalLogs,
    /// The latest analysis of the staged store, with the revision of that store.
    staged: (u64, Rc<Analysis>),
    /// The index of the node's own repair among the plans of `staged`.
    own_plan: Option<usize>,
    /// The settings that the fillers of a repaired log need.
    settings: Vec<Edit>,
    exports: Spool,
    exported: u64,
    /// The messages in `exports`.
    exported_set: ExportedSet,
    lists: NodeLists,
}

/// What a repair of all nodes does on one of them.
pub struct NodeRepair<'n> {
    /// The changes that make the logs equal to those of the other nodes.
    pub copies: StagedEdits,
    /// The store after those changes, and its own repair.
    pub staged: &'n Analysis,
    pub own_plan: Option<usize>,
    /// The user messages that no log keeps, as JSON Lines, and their number.
    pub exports: FileSlice,
    pub exported: u64,
}

impl NodeRepair<'_> {
    /// Returns the node's `own` plan with the copies before its repairs.
    pub fn with_copies(&self, own: &Plan) -> Plan {
        let mut plan = own.clone();
        plan.remedies
            .insert(0, Repair::new(FROM_REPLICA, self.copies.edits.clone()));
        plan
    }
}

type OnProgress<'p> = &'p mut dyn FnMut(Progress);

impl ClusterNode {
    /// Simulates the startup of the node that the user calls `name`, and reads its logs.
    pub fn new(name: &str, analysis: Analysis, progress: OnProgress<'_>) -> Result<Self> {
        let started = analysis
            .startup(progress)
            .map_err(|why| failed(name, why))?;
        let node = (name, analysis.store(), analysis.options());
        let reads_all = !analysis.scope.is_quick();
        let logs = LocalLogs::after_startup(node, started, reads_all, progress)?;
        let original = Rc::new(analysis);
        Ok(Self {
            name: name.to_owned(),
            staged: (logs.revision, original.clone()),
            original,
            logs,
            own_plan: None,
            settings: Vec::new(),
            exports: Spool::default(),
            exported: 0,
            exported_set: ExportedSet::default(),
            lists: NodeLists::default(),
        })
    }

    /// Returns the analysis of the files on disk.
    pub fn analysis(&self) -> &Analysis {
        &self.original
    }

    pub fn answer(&mut self, request: Request, progress: OnProgress<'_>) -> Result<Reply> {
        match &request {
            Request::Summary(detail) => {
                let started = self.original.known_startup();
                return Ok(Reply::Summary(Box::new(NodeSummary {
                    has_large_log: started.is_some_and(|it| it.outcome.has_large_log()),
                    ..self.summary(*detail, progress)?
                })));
            }
            Request::ReadAll => self.read_all(progress)?,
            Request::Propose(logs) => return self.propose(logs, progress).map(Reply::Proposal),
            Request::Repair { listed, repaired } => {
                self.list_and_repair(listed, repaired, progress)?
            }
            Request::SendLists(position) => {
                return Ok(Reply::Entries(
                    self.lists.part(*position).map_err(unread)?.into(),
                ));
            }
            Request::Plan(logs, detail) => self.choose_own_plan(logs, *detail, progress)?,
            Request::Patch(logs) => {
                for filter in self.logs.exports(logs).map_err(unread)? {
                    self.export_overwritten(filter, progress)?;
                }
                return self.logs.answer(request);
            }
            _ => return self.logs.answer(request),
        }
        Ok(Reply::Done)
    }

    /// Completes a node that was opened with a quick scope. Nothing may be staged yet.
    fn read_all(&mut self, progress: OnProgress<'_>) -> Result<()> {
        if !self.original.scope.is_quick() {
            return Ok(());
        }
        self.logs.read_all(progress).map_err(unread)?;
        self.original = Rc::new(self.original.with_quick(false));
        self.staged = (self.logs.revision, self.original.clone());
        Ok(())
    }

    /// Returns the summary for a file.
    pub fn saved_summary(&mut self, progress: OnProgress<'_>) -> Result<NodeSummary> {
        let mut summary = self.summary(Detail::Problems, progress)?;
        summary.logs = self.logs.detailed_logs().map_err(unread)?;
        Ok(summary)
    }

    /// Returns what the requests so far have staged.
    pub fn repair(&self) -> Result<NodeRepair<'_>> {
        let mut copies = self.logs.edits().map_err(unread)?;
        copies.edits.extend(self.settings.iter().cloned());
        Ok(NodeRepair {
            copies,
            staged: &self.staged.1,
            own_plan: self.own_plan,
            exports: self.exports.since(0),
            exported: self.exported,
        })
    }

    /// Returns the analysis of the staged store, for a node that has the only copy.
    fn staged_alone(&mut self) -> Rc<Analysis> {
        self.staged(Some(1), false)
    }

    /// Returns the analysis of the staged store, for a node with this many copies of its data.
    fn staged(&mut self, replicas: Option<u32>, has_equal_replicas: bool) -> Rc<Analysis> {
        let (revision, known) = &self.staged;
        let known = (known.options.replicas, known.options.has_equal_replicas);
        if *revision != self.logs.revision || known != (replicas, has_equal_replicas) {
            let options = RecoveryOptions {
                replicas,
                has_equal_replicas,
                may_have_other_nodes: true,
                ..self.original.options.clone()
            };
            let mut analysis = self.original.with_options(&options);
            Rc::make_mut(&mut analysis.opened).store = self.logs.store.clone();
            self.staged = (self.logs.revision, Rc::new(analysis));
        }
        self.staged.1.clone()
    }

    /// A Kafka replica that can fetch nothing is judged like an only copy. RocketMQ's roles decide
    /// much else about a startup, so those nodes keep theirs.
    fn staged_for(&mut self, detail: Detail) -> Rc<Analysis> {
        let given = self.original.options.replicas;
        let latest = &self.staged.1.options;
        match detail {
            Detail::Entries | Detail::Startup => {
                self.staged(latest.replicas, latest.has_equal_replicas)
            }
            Detail::ProblemsOfEqualCopy if !self.logs.identity().has_partitions => {
                self.staged(given, true)
            }
            Detail::ProblemsOfEqualCopy | Detail::ProblemsOfOnlyCopy => self.staged_alone(),
            Detail::Problems => self.staged(given, false),
        }
    }

    fn summary(&mut self, detail: Detail, progress: OnProgress<'_>) -> Result<NodeSummary> {
        if detail == Detail::Entries || self.logs.identity().is_running {
            return Ok(self.logs.summary());
        }
        let analysis = self.staged_for(detail);
        let unusable = |why| failed(&self.name, why);
        self.logs
            .record_startup(analysis.startup(progress).map_err(unusable)?);
        let mut summary = self.logs.summary();
        if detail != Detail::Startup {
            let outcome = analysis.outcome(progress).map_err(unusable)?;
            let only_log = summary.logs.keys().next().map_or("", String::as_str);
            let describe = |diagnosed: Diagnosed<'_>| {
                node_report::describe(&diagnosed, only_log, Aliases::omit_names)
            };
            summary.report = Some(analysis.with_diagnosis(&outcome, describe));
        }
        if matches!(detail, Detail::Problems | Detail::ProblemsOfOnlyCopy)
            && summary
                .report
                .iter()
                .any(|report| !report.problems.is_empty())
        {
            // `guard` goes by the node's settings, and does not know that the others are gone.
            let guarded = match detail {
                Detail::ProblemsOfOnlyCopy => &self.original,
                _ => &analysis,
            };
            let verdict = guarded
                .guard()
                .verdict(progress)
                .map_err(|why| failed(&self.name, why))?;
            summary.is_held = verdict.lacks_log_data();
        }
        Ok(summary)
    }

    /// Exports messages that only this node has, before a patch overwrites them.
    fn export_overwritten(&mut self, filter: Filter, progress: OnProgress<'_>) -> Result<()> {
        let analysis = self.staged_for(Detail::Startup);
        let selection = ExportSelection {
            only_lost: false,
            filter,
        };
        self.export(&analysis, &selection, progress)
    }

    /// Exports the delayed, timed and transactional messages whose delivered copy no node has, from
    /// their originals. A commit log with fillers no longer shows that loss.
    fn export_originals(&mut self, progress: OnProgress<'_>) -> Result<()> {
        let analysis = self.staged_alone();
        let diagnosis = analysis.diagnosis(progress);
        let diagnosis = diagnosis.map_err(|why| failed(&self.name, why))?;
        // The step that exports the other lost messages finds these too.
        if diagnosis.intact_messages_to_export() > 0 {
            return Ok(());
        }
        let repaired = analysis.after_repair(progress);
        let repaired = repaired.map_err(|why| failed(&self.name, why))?;
        let selection = ExportSelection {
            only_lost: true,
            filter: Filter::default(),
        };
        self.export(&repaired, &selection, progress)
    }

    /// Fails if a selected message cannot be decoded.
    fn export(
        &mut self,
        analysis: &Analysis,
        selection: &ExportSelection,
        progress: OnProgress<'_>,
    ) -> Result<()> {
        let mut written = Ok(());
        let mut write = |line: &str| {
            self.exported_set.insert_line(line);
            if written.is_ok() {
                written = self
                    .exports
                    .append(format!("{line}\n").as_bytes())
                    .map(drop);
            }
        };
        let summary = analysis.export(selection, &mut write, progress);
        let summary = summary.map_err(|why| failed(&self.name, why))?;
        self.exported = self.exported.saturating_add(summary.exported);
        written.map_err(unread)?;
        match summary.undecoded {
            0 => Ok(()),
            n => {
                let facts = facts! { node = Fact::path(&self.name), n = n };
                Err(Explanation::new("unexported", facts))
            }
        }
    }

    /// Returns the edits of the best repair for a node that has the only copy.
    fn repair_of_only_copy(&mut self, progress: OnProgress<'_>) -> Result<Vec<Edit>> {
        let analysis = self.staged_alone();
        let plans = analysis
            .plans(progress)
            .map_err(|why| failed(&self.name, why))?;
        Ok(Plan::best_local(plans)
            .into_iter()
            .flat_map(Plan::steps)
            .cloned()
            .collect())
    }

    fn propose(
        &mut self,
        logs: &BTreeSet<String>,
        progress: OnProgress<'_>,
    ) -> Result<BTreeMap<String, u64>> {
        let edits = self.repair_of_only_copy(progress)?;
        let mut changed = self.logs.changed_by(&edits).map_err(unread)?;
        changed.retain(|log, _| logs.contains(log));
        Ok(changed)
    }

    /// The lists come first, because a log with fillers no longer shows what it has lost.
    fn list_and_repair(
        &mut self,
        listed: &BTreeSet<String>,
        repaired: &BTreeSet<String>,
        progress: OnProgress<'_>,
    ) -> Result<()> {
        let has_partitions = self.logs.identity().has_partitions;
        if !repaired.is_empty() && !has_partitions {
            self.export_originals(progress)?;
        }
        let (analysis, exported) = (self.staged_alone(), std::mem::take(&mut self.exported_set));
        self.lists = NodeLists::of(&analysis, listed, exported, progress)
            .map_err(|why| failed(&self.name, why))?;
        if repaired.is_empty() {
            return Ok(());
        }
        let edits = self.repair_of_only_copy(progress)?;
        // The settings of a RocketMQ plan are for the node's own startup, which is planned later.
        let settings = edits
            .iter()
            .filter(|edit| has_partitions && edit.path().is_none());
        self.settings.extend(settings.cloned());
        self.logs.stage(repaired, edits.iter()).map_err(unread)
    }

    /// Chooses the advised plan, or else the best, that leaves the entries of the `shared` logs as
    /// they are.
    fn choose_own_plan(
        &mut self,
        shared: &BTreeSet<String>,
        detail: Detail,
        progress: OnProgress<'_>,
    ) -> Result<()> {
        if self.logs.identity().is_running {
            return Ok(());
        }
        let analysis = self.staged_for(detail);
        let diagnosis = analysis
            .diagnosis(progress)
            .map_err(|why| failed(&self.name, why))?;
        let is_known = diagnosis.action() != AdvisedAction::Unknown;
        let Some(advised) = diagnosis.advised_plan().filter(|_| is_known) else {
            return Ok(());
        };
        let plans = analysis
            .plans(progress)
            .map_err(|why| failed(&self.name, why))?;
        let mut plans: Vec<_> = plans.iter().enumerate().collect();
        plans.sort_by_key(|(index, _)| *index != advised);
        for (index, plan) in plans {
            if plan.is_served() && !plan.needs_a_backup() && !plan.has_failed_verification() {
                let edits: Vec<_> = plan.steps().cloned().collect();
                let changed = self.logs.changed_by(&edits).map_err(unread)?;
                if !changed.keys().any(|log| shared.contains(log)) {
                    self.own_plan = Some(index);
                    break;
                }
            }
        }
        Ok(())
    }
}

fn failed(name: &str, why: impl ToString) -> Explanation {
    Explanation::new(
        "unread",
        facts! { path = Fact::path(name), why = why.to_string() },
    )
}
