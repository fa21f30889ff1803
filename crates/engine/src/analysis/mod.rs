//! [`Analysis`] holds an opened store with its options, and answers every question about its next
//! startup.
//!
//! | module | responsibility |
//! |---|---|
//! | `assessment` | Keeps the plans, and the losses in a bounded size. |
//! | `check` | Adds the grounds of the advice to the search for damage. |
//! | `compare` | Compares two startups, and the logs and consumer offsets of several nodes. |
//! | `destroyed_periods` | Finds when destroyed messages were stored. |
//! | `diagnosis` | Builds the diagnosis once, and writes it into the outcome. |
//! | `evidence` | Collects all answers for a report or a capsule. |
//! | `export` | Exports each message once, across filters and files. |
//! | `guard` | Judges an unattended startup, without searching for plans. |
//! | `incident` | Lists what stays lost under a plan, for an incident folder. |
//! | `incident_files` | Makes the files of that folder. |
//! | `intact_messages` | Compares the intact messages before and after a plan. |
//! | `log_map` | Finds the extent and the kind of the damage in each log. |
//! | `log_window` | Reads and counts the records in a part of a log. |
//! | `node_lists` | Lists what stays lost in the logs of one node. |
//! | `node` | Answers for the store as one node of a cluster. |
//! | `nodes_in_input` | Compares the stores and the summary files of one input. |
//! | `open` | Opens a store on disk. |
//! | `partition_times` | Samples the times of partitions for a capsule. |
//! | `quick` | Answers without the old files of a large log, before all of it is read. |
//! | `what_if` | Compares a scenario with the startup. |
//! | `repaired` | Analyses the store that a plan produces. |
//! | `sent` | Finds the messages of a producer's own record that no consumer can read. |
//! | `summary_files` | Finds and reads the summaries of nodes. |

mod assessment;
mod check;
mod compare;
mod destroyed_periods;
pub(crate) mod diagnosis;
mod evidence;
pub mod export;
mod guard;
pub mod incident;
pub mod incident_files;
mod intact_messages;
mod log_map;
mod log_window;
mod node;
mod node_lists;
pub(crate) mod nodes_in_input;
#[cfg(not(target_arch = "wasm32"))]
mod open;
mod partition_times;
mod quick;
mod repaired;
pub mod sent;
pub(crate) mod summary_files;
mod what_if;

pub use compare::ReplicaError;
pub use guard::GuardAnalysis;
pub use node::{ClusterNode, NodeRepair};
#[cfg(not(target_arch = "wasm32"))]
pub use open::{OpenError, displaced_names_path, names_file_path};
pub use repaired::{PathUse, path_use};
pub use what_if::compare_scenario;

use crate::input::{self, OpenedStore};
use crate::lab::SimulationError;
use crate::operations;
use crate::planner::assessment::AssessmentScope;
use assessment::Assessment;
use diagnosis::KnownDiagnosis;
use std::cell::{OnceCell, RefCell};
use std::rc::Rc;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::salvage::{ExportSelection, ExportSummary};
use storescope_model::broker::{BadRequest, RecoveryOptions, RecoveryResult};
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::result::advice::Advice;
use storescope_model::result::check_report::CheckReport;
use storescope_model::result::losses::{Loss, LossCount};
use storescope_model::result::plan::LossTotals;
use storescope_model::result::plan::Plan;
use storescope_model::result::preview::StartupPreview;
use storescope_model::retention::RetentionForecast;
use storescope_model::{Finding, Progress};
use storescope_view::summary::Invocation;

/// What a program needs to connect [`ClusterNode`]s across hosts. None of it opens a store.
pub mod nodes {
    pub use super::nodes_in_input::{open_nodes_and_summaries, open_saved_cluster};
    pub use super::summary_files::read_summaries;

    pub use crate::cluster::equalize::Equalizer;
    pub use crate::cluster::lists::Listed;
    pub use crate::cluster::quick::{compare_quickly, read_all};
    pub use crate::cluster::summary::NodeSummary;
    pub use crate::cluster::{compare_remaining_peers, peer};
}

/// How long plans stay valid. They expire because the files that retention deletes depend on the
/// current time.
const ASSESSMENT_LIFETIME_MS: u64 = 10 * 60 * 1000;

/// One store under one set of options.
///
/// Each answer is computed on first use and then kept, so that all callers see the same figures.
/// The exceptions are [`Self::losses`] and [`Self::export`], whose rows may not fit into memory.
/// Every `progress` argument receives the number of bytes read.
pub struct Analysis {
    opened: Rc<OpenedStore>,
    /// The store before the user's edits, if there are any. Losses are counted against it.
    unedited: Option<Rc<Store>>,
    options: RecoveryOptions,
    scope: AssessmentScope,
    with_state: bool,
    invocation: Rc<Invocation>,
    answers: Answers,
}

/// The answers that have been computed.
#[derive(Default)]
struct Answers {
    startup: OnceCell<Result<Rc<RecoveryResult>, BadRequest>>,
    damage: OnceCell<Result<CheckReport, BadRequest>>,
    assessment: OnceCell<Rc<Assessment>>,
    diagnosis: RefCell<Option<KnownDiagnosis>>,
    consumer_offsets: OnceCell<Result<ConsumerOffsets, ReadError>>,
}

impl Analysis {
    /// Prepares the analysis of a store. The settings of its configuration file apply where
    /// `options` has none.
    pub fn new(opened: OpenedStore, options: &RecoveryOptions, scope: AssessmentScope) -> Self {
        Self {
            options: options.with_config(opened.conf.as_ref()),
            opened: Rc::new(opened),
            unedited: None,
            scope,
            with_state: false,
            invocation: Rc::default(),
            answers: Answers::default(),
        }
    }

    /// Finds and opens the store among `files`, which may be its folder, a folder above it, an
    /// archive or loose files.
    pub fn from_files(
        files: Store,
        options: &RecoveryOptions,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Self, BadRequest> {
        let opened = input::SUPPORTED.open(files, options, progress)?;
        Ok(Self::new(opened, options, AssessmentScope::default()))
    }

    /// Returns an analysis of the same store under other options. It shares the scans of the log.
    pub fn with_options(&self, options: &RecoveryOptions) -> Self {
        Self {
            opened: self.opened.clone(),
            unedited: self.unedited.clone(),
            options: options.with_config(self.opened.conf.as_ref()),
            invocation: self.invocation.clone(),
            answers: Answers::default(),
            ..*self
        }
    }

    /// Sets how thoroughly the plans are searched, and forgets all answers.
    pub fn with_scope(self, scope: AssessmentScope) -> Self {
        Self {
            scope,
            answers: Answers::default(),
            ..self
        }
    }

    /// Makes the outcome include the broker's in-memory state after each stage.
    pub fn with_state(self, with_state: bool) -> Self {
        Self { with_state, ..self }
    }

    /// Sets how the commands of the advice name the store.
    pub fn with_invocation(self, invocation: Invocation) -> Self {
        let invocation = Rc::new(invocation);
        Self { invocation, ..self }
    }

    /// Makes an unfinished repair a problem of the store. Call it before any question.
    pub fn reporting_unfinished_repair(mut self) -> Self {
        // Only then is a shared store copied.
        if self.store().has_repair_mark() {
            Rc::make_mut(&mut self.opened).report_unfinished_repair();
        }
        self
    }

    /// Returns how the commands of the advice name the store.
    pub fn invocation(&self) -> &Invocation {
        &self.invocation
    }

    /// Counts losses against `unedited`, the store before the user edited it. They then include the
    /// messages that the edits destroyed.
    pub(crate) fn with_unedited_store(self, unedited: Store) -> Self {
        Self {
            unedited: Some(Rc::new(unedited)),
            ..self
        }
    }

    /// Changes the options, and forgets all answers.
    pub(crate) fn restart(&mut self, options: &RecoveryOptions) {
        self.options = options.with_config(self.opened.conf.as_ref());
        self.answers = Answers::default();
    }

    /// Changes the scope. The plans are kept if they are recent, and if the new scope asks for
    /// nothing more.
    pub(crate) fn set_scope(&mut self, scope: AssessmentScope) {
        let is_recent = match (self.scope.now_ms, scope.now_ms) {
            _ if self.options.at.is_some() => true,
            (Some(then), Some(now)) => then.abs_diff(now) < ASSESSMENT_LIFETIME_MS,
            (then, now) => then == now,
        };
        if !is_recent {
            self.answers.consumer_offsets.take();
        }
        if !is_recent || !self.scope.includes(scope) {
            self.answers.assessment.take();
            self.answers.diagnosis.take();
            self.scope = scope;
        }
    }

    /// Returns the analysis with the scope's current time as its startup time, unless the options
    /// give one.
    pub(crate) fn starting_now(&self) -> Self {
        self.sharing_plans(self.options_with_startup_time().at)
    }

    /// Adds findings to those from opening the store. Call it before any question.
    pub(crate) fn with_findings(mut self, findings: Vec<Finding>) -> Self {
        if !findings.is_empty() {
            Rc::make_mut(&mut self.opened).findings.extend(findings);
        }
        self
    }

    /// Returns the analysis in which only the plans assume the startup time. The rest of its
    /// outcome is then the same at any time.
    pub(crate) fn without_startup_time(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Self, BadRequest> {
        self.assessment(progress)?;
        Ok(self.sharing_plans(None))
    }

    /// Returns the analysis with `at` in its options. The plans keep their time, and so are shared.
    fn sharing_plans(&self, at: Option<i64>) -> Self {
        Self {
            opened: self.opened.clone(),
            unedited: self.unedited.clone(),
            options: RecoveryOptions {
                at,
                ..self.options.clone()
            },
            scope: AssessmentScope {
                now_ms: self.options_with_startup_time().at,
                ..self.scope
            },
            with_state: self.with_state,
            invocation: self.invocation.clone(),
            answers: Answers {
                assessment: self.answers.assessment.clone(),
                consumer_offsets: self.answers.consumer_offsets.clone(),
                ..Answers::default()
            },
        }
    }

    /// Returns the store with the other inputs that concern it.
    pub fn opened(&self) -> &OpenedStore {
        &self.opened
    }

    /// Returns the files that the broker starts on.
    pub fn store(&self) -> &Store {
        &self.opened.store
    }

    /// Keeps little of the store in memory from now on, which makes repeated reads slower.
    pub fn conserve_memory(&self) {
        for (_, file) in self.store().files() {
            file.conserve_memory();
        }
    }

    /// Announces that only the startup will be asked for, so scan results need not be written to a
    /// temporary file. Other questions still work, but may read the log once more.
    pub fn expect_single_recovery(&self) {
        for (_, file) in self.store().files() {
            file.expect_single_recovery();
        }
    }

    /// Returns the files against which losses are counted.
    pub(crate) fn baseline(&self) -> &Store {
        self.unedited.as_deref().unwrap_or(self.store())
    }

    /// Returns the options, including the settings of the configuration file.
    pub fn options(&self) -> &RecoveryOptions {
        &self.options
    }

    fn options_with_startup_time(&self) -> RecoveryOptions {
        RecoveryOptions {
            at: self.options.at.or(self.scope.now_ms),
            ..self.options.clone()
        }
    }

    /// Simulates the next startup. The findings begin with those from opening the store.
    pub fn startup(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<&Rc<RecoveryResult>, BadRequest> {
        let startup = self.answers.startup.get_or_init(|| {
            let mut started =
                operations::recover(self.store(), &self.options, self.with_state, progress)?;
            started
                .outcome
                .findings
                .splice(0..0, self.opened.findings.iter().cloned());
            Ok(Rc::new(started))
        });
        startup.as_ref().map_err(Clone::clone)
    }

    /// Returns the startup if it has already been simulated.
    pub(crate) fn known_startup(&self) -> Option<&Rc<RecoveryResult>> {
        self.answers.startup.get()?.as_ref().ok()
    }

    /// The plans rest on a startup at their own time, even if the options give none. A timer that
    /// was simulated at another time would hide the messages that it skips.
    fn assessment(&self, progress: &mut dyn FnMut(Progress)) -> Result<&Assessment, BadRequest> {
        if let Some(known) = self.answers.assessment.get() {
            return Ok(known);
        }
        let lacks_time = self.options.at.is_none() && self.scope.now_ms.is_some();
        let at_current_time = lacks_time.then(|| self.starting_now().with_state(false));
        let timed = at_current_time.as_ref().unwrap_or(self);
        let assessment = Assessment::new(timed, timed.startup(progress)?, progress);
        Ok(self.answers.assessment.get_or_init(|| Rc::new(assessment)))
    }

    /// Returns the ways to start the broker, best first. There are none if the startup could not be
    /// simulated.
    pub fn plans(&self, progress: &mut dyn FnMut(Progress)) -> Result<&[Plan], SimulationError> {
        self.assessment(progress)?
            .plans
            .as_deref()
            .map_err(Clone::clone)
    }

    /// Returns the [`Self::diagnosis`] in English, as the JSON output has it.
    pub fn advice(&self) -> Result<Option<Advice>, BadRequest> {
        Ok(self.outcome(&mut |_| {})?.advice)
    }

    /// Returns the first steps of the startup without scanning the log. Returns `None` for a small
    /// store, whose full result arrives almost as fast.
    pub fn preview(&self) -> Option<StartupPreview> {
        operations::preview_startup(self.store(), &self.options)
    }

    /// Passes each readable message or batch to `line`, in the format of the real broker's dump.
    pub fn dump(&self, line: &mut dyn FnMut(serde_json::Value)) -> Result<(), ReadError> {
        let (store, options) = (self.store(), &self.options);
        input::model_for(store, options).dump_log_as_json(store, options, line)
    }

    /// Predicts what retention deletes in the first hour after a startup at `at`. Returns `None`
    /// before the startup was simulated.
    pub(crate) fn retention(&self, at: i64) -> Option<RetentionForecast> {
        operations::first_hour_retention(self.baseline(), self.known_startup()?, &self.options, at)
    }

    /// Works out where each consumer group resumes.
    pub fn consumer_offsets(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<&ConsumerOffsets, SimulationError> {
        let started = self.startup(progress)?;
        let offsets = self.answers.consumer_offsets.get_or_init(|| {
            operations::consumer_offsets(
                self.baseline(),
                started,
                &self.options_with_startup_time(),
            )
        });
        Ok(offsets.as_ref().map_err(Clone::clone)?)
    }

    /// Reads the entire log, and passes every lost message to `visit`. Returns the counts, or
    /// `None` if the broker does not start.
    pub fn losses(
        &self,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Option<LossCount>, SimulationError> {
        Ok(self.list_losses(visit, progress)?.count)
    }

    /// Like [`Self::losses`]. The totals also count the messages that cannot be listed.
    pub fn list_losses(
        &self,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<LossTotals, SimulationError> {
        let (store, started) = (self.baseline(), self.startup(progress)?);
        Ok(input::SUPPORTED.list_losses(store, started, &self.options, visit, progress)?)
    }

    /// Passes each selected intact message to `write`, as one line of JSON.
    pub fn export(
        &self,
        selection: &ExportSelection,
        write: &mut dyn FnMut(&str),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<ExportSummary, SimulationError> {
        let started = self.startup(progress)?;
        let store = self.baseline();
        let options = &self.options;
        Ok(operations::export_intact_messages(
            store, started, options, selection, write, progress,
        )?)
    }

    /// Returns a shell script that writes the topics of a single Kafka broker into an empty
    /// ZooKeeper.
    pub fn znode_script(&self) -> Result<String, SimulationError> {
        let (store, options) = (self.baseline(), &self.options);
        Ok(operations::salvager_for(store, options)?.znode_script(store, options)?)
    }
}
