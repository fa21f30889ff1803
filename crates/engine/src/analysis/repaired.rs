//! The analysis of a store after a plan has been applied to it in memory.

use super::{Analysis, Answers};
use crate::input::{self, OpenedStore};
use crate::lab::{SimulationError, options_with_setting_edits};
use crate::operations;
use crate::planner::with_folders_moved_back;
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Outcome;
use storescope_model::Progress;
use storescope_model::broker::omissions::Omissions;
use storescope_model::broker::repaired_copy::CopyLayout;
use storescope_model::broker::{BadRequest, RecoveryOptions};
use storescope_model::contents::loss_table::LossTable;
use storescope_model::contents::repaired::RepairedStartup;
use storescope_model::edit::{self, Edit};
use storescope_model::evidence::Evidence;
use storescope_model::result::losses::Loss;
use storescope_model::result::outcome::{Fate, FileFate};
use storescope_model::result::plan::Plan;
use storescope_view::incident::RepairedResult;

/// The endings of segments that retention or compaction had already taken out of the log.
const OBSOLETE_SUFFIXES: [&str; 2] = [".deleted", ".cleaned"];

/// Returns true for a commit log file or a segment that is still part of the log.
fn is_live_log_file(file: &FileFate) -> bool {
    let is_obsolete = OBSOLETE_SUFFIXES
        .iter()
        .any(|suffix| file.path.name().ends_with(suffix));
    file.is_log_file() && !is_obsolete
}

/// What a broker keeps at a path of one of its directories.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PathUse {
    /// A folder at the top of the directory, such as the commit log or a partition.
    DataFolder,
    File,
    Unused,
}

/// Returns a function that judges paths for the broker of `release`, such as `kafka-4.1.1`. Without
/// a version, any path may be one of the broker's files.
pub fn path_use(release: Option<&str>) -> impl Fn(&StorePath) -> PathUse + use<> {
    let broker = release.map(|release| {
        let options = RecoveryOptions {
            release: Some(release.to_owned()),
            ..RecoveryOptions::default()
        };
        input::model_for(&Store::default(), &options)
    });
    move |path| {
        let Some((broker, salvager)) = broker.and_then(|one| Some((one, one.salvager()?))) else {
            return PathUse::File;
        };
        let is_at_top = !path.as_str().is_empty() && path.parent().as_str().is_empty();
        if is_at_top && broker.is_read_at_startup(&path.join("0")) {
            PathUse::DataFolder
        } else if salvager.uses_file(path) {
            PathUse::File
        } else {
            PathUse::Unused
        }
    }
}

impl Analysis {
    /// Returns the options for a startup under `plan`. They name the version, because a repair can
    /// delete the files that showed it.
    pub fn options_with_plan(&self, plan: &Plan) -> Result<RecoveryOptions, BadRequest> {
        let outcome = &self.startup(&mut drop)?.outcome;
        let steps: Vec<Edit> = plan.steps().cloned().collect();
        Ok(options_with_setting_edits(&self.options, &steps).pinned_to_version_of(outcome))
    }

    /// Returns the analysis of the store that `plan` produces. It shares the scans of all unchanged
    /// bytes.
    pub fn with_plan(&self, plan: &Plan) -> Result<Self, SimulationError> {
        let steps: Vec<Edit> = plan.steps().cloned().collect();
        let repaired = edit::apply(self.store(), &steps)?;
        Ok(Self {
            opened: Rc::new(OpenedStore::new(repaired, Vec::new())),
            unedited: None,
            options: self.options_with_plan(plan)?,
            invocation: self.invocation.clone(),
            answers: Answers::default(),
            ..*self
        })
    }

    /// Like [`Self::with_plan`], but counts the losses against this store, as the plan does. Its
    /// [`Self::losses`] are therefore the messages that stay lost, including those that the plan
    /// overwrites or truncates.
    pub fn after_plan(&self, plan: &Plan) -> Result<Self, SimulationError> {
        let timed = self.starting_now();
        if plan.is_unrepaired() {
            return Ok(timed);
        }
        if !self.opened.has_all_bytes() {
            let why = "this capsule lacks the files to repair; use the store itself";
            return Err(ReadError::of_file(self.store().name(), why).into());
        }
        let mut repaired = self.with_plan(plan)?;
        repaired.options.at = timed.options.at;
        let original = with_folders_moved_back(self.baseline(), &plan.remedies);
        Ok(repaired.with_unedited_store(original.into_owned()))
    }

    /// Like [`Self::after_plan`], for the plan that the advised steps apply: the best one that
    /// needs no backup.
    pub fn after_repair(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Self, SimulationError> {
        match Plan::best_local(self.plans(progress)?) {
            Some(plan) => self.after_plan(plan),
            None => Ok(self.starting_now()),
        }
    }

    /// Returns the analysis of a capsule's store after the repair, from the `result` that its
    /// incident folder has. Returns `None` for a store with all its bytes.
    pub(crate) fn with_stored_result(&self, result: &RepairedResult) -> Option<Self> {
        let before: &Evidence = self.store().precomputed_results()?;
        let mut opened = OpenedStore::clone(&self.opened);
        opened.findings.clear();
        opened.store.attach_precomputed_results(Rc::new(Evidence {
            outcome: result.outcome.clone(),
            losses: result.rows.clone(),
            positions: result.offsets.clone(),
            plans: None,
            lost_topics: None,
            ..before.clone()
        }));
        let options = RecoveryOptions::default();
        Some(Self {
            options,
            ..Self::new(opened, &self.options, self.scope)
        })
    }

    /// Simulates the startup after the advised repair, for a picture. Returns `None` if there is no
    /// such repair, or if a capsule lacks the files for it.
    pub fn repaired_startup(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Option<RepairedStartup>, SimulationError> {
        if !self.opened.has_all_bytes() || !self.options.has_no_store_edits() {
            return Ok(None);
        }
        let diagnosis = self.diagnosis(progress)?;
        if diagnosis.steps().iter().all(|step| step.repair().is_none()) {
            return Ok(None);
        }
        self.after_repair(progress)?
            .as_repaired_startup(&mut |_| {}, progress)
            .map(Some)
    }

    /// Returns the startup of this analysis, which follows a plan. `visit` receives its losses.
    pub(super) fn as_repaired_startup(
        &self,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<RepairedStartup, SimulationError> {
        let startup = self.startup(progress)?;
        let (mut outcome, mut table) = (startup.outcome.clone(), LossTable::default());
        let visit = &mut |loss| {
            table.add(&loss, &startup.outcome.map.clock);
            visit(loss);
        };
        outcome.losses = self.visit_losses(startup, visit, progress)?;
        let forecast = (self.options.at).and_then(|time_ms| self.retention(time_ms));
        outcome.mark_expiring_files(&forecast.unwrap_or_default().files);
        let mut losses = table.map;
        self.complete_map(&mut losses)?;
        Ok(RepairedStartup { outcome, losses })
    }

    /// Returns the directories that `plan` changes, and the settings that point the broker at their
    /// copies. `location` is the path of the store on disk, if it is known.
    pub fn copy_layout(
        &self,
        plan: &Plan,
        location: Option<&str>,
    ) -> Result<CopyLayout<'_>, ReadError> {
        operations::copy_layout(self.store(), &self.options, plan, location)
    }

    /// Like [`Self::copy_layout`], for a script that may meet more than the analysed files.
    /// `outcome` is the startup without repairs.
    pub fn script_layout(
        &self,
        plan: &Plan,
        outcome: &Outcome,
        location: Option<&str>,
    ) -> Result<CopyLayout<'_>, ReadError> {
        let mut layout = self.copy_layout(plan, location)?;
        if let Some(salvager) = input::model_for(self.store(), &self.options).salvager() {
            for it in &mut layout.directories {
                it.omissions = Omissions::of(salvager, it.files, &it.steps, outcome);
            }
        }
        Ok(layout)
    }

    /// Returns the file that a running broker locks in each of its directories.
    pub fn lock_file(&self) -> Option<StorePath> {
        input::model_for(self.store(), &self.options)
            .salvager()?
            .lock_file()
    }

    /// Returns an analysis of the same store with the settings that `steps` change.
    pub fn with_settings_of(&self, steps: &[Edit]) -> Self {
        self.with_options(&options_with_setting_edits(&self.options, steps))
    }

    /// Returns the ranges of log files that the startup truncates or deletes, without their
    /// trailing zeros.
    pub fn discarded_log_ranges(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Vec<(StorePath, Range<u64>)>, SimulationError> {
        let mut ranges = Vec::new();
        let file_fates = &self.startup(progress)?.outcome.files;
        for fate in file_fates.iter().filter(|fate| is_live_log_file(fate)) {
            let start = match fate.fate {
                Fate::Deleted => Some(0),
                Fate::Cut => fate.written.or(fate.after),
                _ => None,
            };
            let Some((start, file)) = start.zip(self.store().get(&fate.path)) else {
                continue;
            };
            let end =
                end_of_data(&**file, start).map_err(|error| error.in_file(fate.path.as_str()))?;
            if start < end {
                ranges.push((fate.path.clone(), start..end));
            }
        }
        Ok(ranges)
    }
}
