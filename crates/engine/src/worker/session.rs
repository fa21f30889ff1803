//! The state of the open store, and the answers to questions about it.

use super::browse::BrowseState;
use super::error::WorkerError;
use super::losses::{LossList, count_user_losses};
use super::verify::TrailingZerosCheckProgress;
use crate::analysis::compare_scenario;
use crate::input::last_startup::check_last_startup;
use crate::lab;
use crate::planner;
use crate::planner::assessment::AssessmentScope;
use crate::{Analysis, input, operations};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use std::io::Write;
use std::rc::Rc;
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::store::as_tar::write_tar;
use storescope_bytes::store::cache::Cache;
use storescope_bytes::store::{ReadError, Store};
use storescope_language::{Language, Sentence};
use storescope_model::broker::{BrokerModel, RecoveryOptions, RecoveryResult};
use storescope_model::contents::InspectedBytes;
use storescope_model::contents::loss_table::LossTable;
use storescope_model::edit::{self, Edit};
use storescope_model::lab_action::PowerLossRisk;
use storescope_model::replay::sub_steps::SubStepRange;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::result::losses::LossCount;
use storescope_model::result::outcome::StageName;
use storescope_model::result::plan::{ExpectedPlanResult, Plan};
use storescope_model::what_if::{OutcomeSummary, WhatIf};
use storescope_model::{Finding, Location, Outcome, Progress, ids};
use storescope_view::browse::file_rows;
use storescope_view::incident::RepairedResult;
use storescope_view::protocol::{Answer, Question};
use storescope_view::report::script::{self, Script};
use storescope_view::report::{self, Figure, ReportOptions};
use storescope_view::{summary, text};

/// The open store, with its recovery and the results that are cached for it.
pub(crate) struct StoreSession {
    /// The store before any edit.
    pub input: Store,
    /// The analysis of the store after the user's edits and simulated crashes.
    pub analysis: Analysis,
    pub outcome: Option<Outcome>,
    pub after_load: Option<Store>,
    pub after_reput: Option<Store>,
    /// Whether the losses have been counted in the entire log.
    pub is_counted: bool,
    pub lost: Result<LossTable, ReadError>,
    /// The lost user messages alone, once the page has asked.
    user_losses: Option<LossTable>,
    /// The store after the advised repair, once the page has asked.
    repaired: Option<Box<Self>>,
    /// The result after the repair, if the input is an incident folder.
    pub stored_result: Result<Option<RepairedResult>, String>,
    pub browse_state: BrowseState,
    pub cache: Cache,
    /// The progress of verifying preallocated file space that was assumed to be zeros. `None` if
    /// there is nothing to verify.
    pub verification: Option<TrailingZerosCheckProgress>,
    /// True if the startup time comes from the clock, and not from the user or the input.
    follows_clock: bool,
    /// Marks a report or a capsule, if the user has moved the startup of their store into the past.
    past_startup: Option<Finding>,
    /// The clock's time at the recovery of the user's own store. A sample or a capsule has none.
    pub now_ms: Option<i64>,
    /// The creation time of this result's first capsule. The later ones have the same, so that one
    /// names file fits all of them.
    capsule_time_ms: Option<i64>,
}

/// The maximum number of intermediate states to record for animating one recovery step. The
/// timeline cannot show more than one per pixel.
const MAX_SUB_STEPS: u32 = 1000;
/// The URL of a download in an answer. The page fills it in when it receives the file.
pub(super) const PENDING_URL: String = String::new();

impl StoreSession {
    /// Creates the session of a store that has not been recovered yet.
    pub fn new(input: Store, analysis: Analysis, cache: Cache) -> Self {
        Self {
            input,
            analysis,
            cache,
            verification: None,
            follows_clock: false,
            past_startup: None,
            now_ms: None,
            capsule_time_ms: None,
            outcome: None,
            after_load: None,
            after_reput: None,
            is_counted: false,
            lost: Ok(LossTable::default()),
            user_losses: None,
            repaired: None,
            stored_result: Ok(None),
            browse_state: BrowseState::default(),
        }
    }

    /// Returns `options` with the input's settings. `now_ms` is the startup time if neither
    /// gives one. A capsule keeps the time at which it was analysed.
    pub(crate) fn with_default_time(
        &mut self,
        options: &RecoveryOptions,
        now_ms: Option<i64>,
    ) -> RecoveryOptions {
        let opened = self.analysis.opened();
        let mut options = options.with_config(opened.conf.as_ref());
        let now_ms = now_ms.filter(|_| opened.capsule.is_none());
        self.now_ms = now_ms;
        let times = options.at.zip(now_ms);
        self.past_startup = times.and_then(|(at, now)| summary::past_startup(at, now));
        let now_ms = now_ms.filter(|_| options.at.is_none());
        self.follows_clock = now_ms.is_some();
        options.at = options.at.or(now_ms);
        options
    }

    /// Returns true if the user, or the author of the capsule, has moved the startup into the past.
    pub(super) fn is_past(&self) -> bool {
        let mut findings = self.analysis.opened().findings.iter();
        self.past_startup.is_some() || findings.any(|finding| finding.id == ids::PAST_STARTUP)
    }

    /// Returns the options of a scenario, completed by the input's settings and the startup time.
    fn scenario_options(&self, asked: &RecoveryOptions) -> RecoveryOptions {
        RecoveryOptions {
            at: asked.at.or(self.analysis.options().at),
            ..asked.with_config(self.analysis.opened().conf.as_ref())
        }
    }

    /// Stores the result of this worker's recovery, with the files after each stage.
    pub(crate) fn set_own_recovery(&mut self, recovery: &RecoveryResult, outcome: Outcome) {
        for stage in &recovery.stages {
            let snapshot = Some(stage.after.to_store());
            match stage.name {
                StageName::Load => self.after_load = snapshot,
                StageName::Reput => self.after_reput = snapshot,
                StageName::Shutdown => {}
            }
        }
        self.browse_state = BrowseState::new(&outcome, self.analysis.options());
        self.outcome = Some(outcome);
        self.is_counted = false;
        self.capsule_time_ms = None;
        self.repaired = None;
    }

    /// Stores the result of a recovery that another worker ran, so that this worker can answer
    /// questions about it.
    pub(crate) fn set_outcome_from_other_worker(
        &mut self,
        outcome: Outcome,
        options: &RecoveryOptions,
    ) {
        let options = &self.with_default_time(options, outcome.options.at);
        // With unchanged options, `outcome` only adds detail to the current result, so the cached
        // search and recovery stay valid.
        if self.outcome.is_none() || self.analysis.options() != options {
            self.browse_state = BrowseState::new(&outcome, options);
            self.analysis.restart(options);
        }
        self.outcome = Some(outcome);
    }

    /// Counts the lost messages in the entire log, and returns the counts with the updated summary
    /// sentence. Returns `None` if they were already counted, or if another worker ran the
    /// recovery.
    pub(crate) fn count_losses(
        &mut self,
        progress: &mut dyn FnMut(Progress),
    ) -> Option<(Option<LossCount>, String)> {
        let started = self
            .analysis
            .known_startup()
            .cloned()
            .filter(|_| !self.is_counted)?;
        self.is_counted = true;
        let mut lost = LossTable::default();
        let keep = &mut |loss| lost.add(&loss, &started.outcome.map.clock);
        let count = operations::losses(
            self.analysis.baseline(),
            &started,
            self.analysis.options(),
            keep,
            progress,
        );
        let losses = count.clone().unwrap_or_default();
        self.lost = count.and_then(|_| self.with_damage(lost));
        Some(self.update_outcome_with_losses(losses))
    }

    /// Leaves out the old files of a large log until a question needs them, and returns true if
    /// there are any. An edited store gets no plans, which would have those files read.
    pub(crate) fn begin_quickly(&mut self, progress: &mut dyn FnMut(Progress)) -> bool {
        let is_quick =
            self.analysis.options().has_no_store_edits() && self.analysis.can_skip_files(progress);
        self.analysis = self.analysis.with_quick(is_quick);
        is_quick
    }

    /// Returns the scope for a question that does not end a quick analysis.
    fn current_scope(&self) -> AssessmentScope {
        AssessmentScope {
            all_losses: !self.analysis.is_quick(),
            ..AssessmentScope::default()
        }
    }

    /// Counts the lost messages in the files that the analysis includes so far.
    pub(crate) fn count_losses_in_scope(
        &mut self,
        progress: &mut dyn FnMut(Progress),
    ) -> (Option<LossCount>, String) {
        let mut lost = LossTable::default();
        let count = |started: &Rc<RecoveryResult>| {
            let visit = &mut |loss| lost.add(&loss, &started.outcome.map.clock);
            self.analysis.visit_losses(started, visit, progress).ok()?
        };
        let losses = self.analysis.known_startup().and_then(count);
        self.lost = self.with_damage(lost);
        self.update_outcome_with_losses(losses)
    }

    fn with_damage(&self, mut lost: LossTable) -> Result<LossTable, ReadError> {
        self.analysis.complete_map(&mut lost.map)?;
        Ok(lost)
    }

    pub fn loss_table(&self) -> Result<&LossTable, ReadError> {
        self.lost.as_ref().map_err(Clone::clone)
    }

    fn update_outcome_with_losses(
        &mut self,
        losses: Option<LossCount>,
    ) -> (Option<LossCount>, String) {
        let mut sentence = String::new();
        if let Some(outcome) = &mut self.outcome {
            outcome.losses = losses;
            text::fill_sentences(outcome);
            sentence.clone_from(&outcome.end.sentence);
        }
        (losses, sentence)
    }

    /// Searches all of the log for repair plans. They assume a startup at `now_ms` if the options
    /// give no time.
    fn plans(
        &mut self,
        now_ms: Option<i64>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Vec<Plan>, WorkerError> {
        self.repaired
            .take_if(|repaired| repaired.analysis.is_quick());
        self.plans_in(AssessmentScope::default(), now_ms, progress)
    }

    /// Like [`Self::plans`], without the old files. Returns `None` if there are none, or on an
    /// error, which the complete search will report.
    fn quick_plans(
        &mut self,
        now_ms: Option<i64>,
        progress: &mut dyn FnMut(Progress),
    ) -> Option<Vec<Plan>> {
        if !self.analysis.is_quick() {
            return None;
        }
        self.plans_in(self.current_scope(), now_ms, progress).ok()
    }

    fn plans_in(
        &mut self,
        scope: AssessmentScope,
        now_ms: Option<i64>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Vec<Plan>, WorkerError> {
        self.analysis.set_scope(AssessmentScope {
            faster_plans: true,
            now_ms,
            ..scope
        });
        Ok(self.analysis.plans(progress)?.to_vec())
    }

    /// Returns the outcome with its advice as JSON. As with `recover --json`, the clock affects
    /// only the advice and the losses. For an edited store, those include the edits' losses.
    fn outcome_json(
        &mut self,
        now_ms: i64,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<String, WorkerError> {
        self.analysis.set_scope(AssessmentScope::at(now_ms));
        let outcome = match self.follows_clock {
            true => (self.analysis.without_startup_time(progress))
                .and_then(|timeless| timeless.outcome_without_retention(progress)),
            false => self.analysis.outcome_without_retention(progress),
        };
        let mut outcome = outcome?;
        if !self.analysis.options().has_no_store_edits() {
            outcome.losses = self.outcome()?.losses;
        }
        text::fill_sentences(&mut outcome);
        Ok(text::outcome_json(&outcome))
    }

    fn broker(&self) -> &'static dyn BrokerModel {
        input::model_for(self.analysis.store(), self.analysis.options())
    }

    fn snapshot(&self, image: StoreSnapshotPoint) -> Option<&Store> {
        match image {
            StoreSnapshotPoint::Before => Some(self.analysis.store()),
            StoreSnapshotPoint::AfterLoad => self.after_load.as_ref(),
            StoreSnapshotPoint::AfterReput => self.after_reput.as_ref(),
            StoreSnapshotPoint::Missing => None,
        }
    }

    /// Answers a question. `now_ms` is the default startup time. If the answer is a download, its
    /// content is stored in `download`.
    pub fn answer<F: Write + Default>(
        &mut self,
        question: Question,
        now_ms: i64,
        download: &mut Option<F>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Answer, WorkerError> {
        Ok(match question {
            Question::Look {
                place,
                from,
                length,
            } => Answer::Look(self.inspect_bytes(place, from, length)),
            Question::Records { around, bytes } => self.records_around(around, bytes)?,
            Question::LogWindow(request) => Answer::LogWindow(
                self.loss_table()
                    .and_then(|lost| self.analysis.log_window(lost, request).map(Box::new)),
            ),
            Question::LogTimes(request) => {
                Answer::LogWindow(self.analysis.log_times(request).map(Box::new))
            }
            Question::SliceTotals(slice) => Answer::SliceTotals(
                self.loss_table()
                    .and_then(|lost| self.analysis.slice_totals(lost, &slice, progress)),
            ),
            Question::AtRisk { place } => Answer::AtRisk(self.power_loss_risk(&place)),
            Question::Extents => {
                let (store, map) = (self.analysis.store(), &self.outcome()?.map);
                Answer::Extents(self.broker().extents_on_disk(store, map))
            }
            Question::Check => Answer::Check(self.analysis.findings_about_files(progress)?.into()),
            Question::Positions => self.resume_offsets(progress),
            Question::OwnLog { pasted } => self.check_server_log(pasted.as_ref())?,
            Question::WhatIf(what_if) => self.summarize_what_if(*what_if, progress)?,
            Question::Beside(what_if) => self.compare_what_if(*what_if, progress)?,
            Question::Moments { stretch } => self.playback_steps(stretch),
            Question::Courses => Answer::Courses(self.release_groups()),
            Question::Matrix => Answer::Matrix(self.broker().all_releases_with_test_status()),
            Question::Losses { .. } | Question::LostTopics | Question::LossLines { .. } => {
                let table = self.lost.as_mut().map_err(|error| error.clone());
                let list = table.map(|table| LossList::as_it_is(&self.analysis, table));
                answer_about_losses(list, question, download, progress)?
            }
            Question::AfterRepair(question) => match *question {
                Question::Losses { .. } | Question::LostTopics | Question::LossLines { .. } => {
                    let name = self.analysis.store().name().to_owned();
                    let list = self.remaining_losses(progress);
                    let list = list.map_err(|error| ReadError::of_file(&name, error.to_string()));
                    answer_about_losses(list, *question, download, progress)?
                }
                Question::Messages { .. } => self.answer(*question, now_ms, download, progress)?,
                other => (self.repaired(progress)?).answer(other, now_ms, download, progress)?,
            },
            Question::StepsOf { file } => {
                Answer::StepsOf(file_rows::steps_affecting(self.outcome()?, &file))
            }
            Question::Plans => Answer::Plans(for_page(self.plans(None, progress))),
            Question::PlansNow => Answer::Plans(for_page(self.plans(Some(now_ms), progress))),
            Question::QuickPlans { is_now } => {
                Answer::QuickPlans(self.quick_plans(is_now.then_some(now_ms), progress))
            }
            Question::Remedies => self.list_repairs(progress)?,
            other => self.answer_export_or_browse(other, now_ms, download, progress)?,
        })
    }

    /// Answers a request for an export, and passes any other question on to the browsing state.
    fn answer_export_or_browse<F: Write + Default>(
        &mut self,
        question: Question,
        now_ms: i64,
        download: &mut Option<F>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Answer, WorkerError> {
        Ok(match question {
            Question::Json => Answer::Json(self.outcome_json(now_ms, progress)?),
            Question::Report(options) => {
                Answer::Report(self.render_report(&options, &[], progress)?)
            }
            Question::ReportWithFigures { options, figures } => {
                Answer::Report(self.render_report(&options, &figures, progress)?)
            }
            Question::Script {
                plan,
                as_it_is: unrepaired,
                language,
            } => Answer::Script(write_download(download, |zip| {
                let script = self.export_script(&plan, &unrepaired, language, zip, progress)?;
                Ok((script, PENDING_URL))
            })),
            Question::Archive { steps } => Answer::Archive(write_download(download, |tar| {
                self.export_edited_store_as_tar(&steps, now_ms, tar, progress)
            })),
            Question::Capsule {
                with_names,
                page,
                choices,
            } => Answer::Capsule(write_download(download, |zip| {
                self.export_capsule(with_names, page.as_deref(), &choices, now_ms, zip, progress)
            })),
            Question::Messages { export, earlier } => {
                Answer::Messages(write_download(download, |out| {
                    let summary = self.export_messages(&export, &earlier, out, progress)?;
                    Ok((PENDING_URL, summary))
                }))
            }
            Question::RowLines(filter) => Answer::Messages(write_download(download, |out| {
                Ok((PENDING_URL, self.save_rows(&filter, out, progress)?))
            })),
            Question::Incident(language) => Answer::Archive(write_download(download, |zip| {
                self.export_incident(language, now_ms, zip, progress)?;
                Ok(PENDING_URL)
            })),
            Question::Sent { sent, language } => Answer::Sent(write_download(download, |csv| {
                Ok((
                    PENDING_URL,
                    self.export_missing(&sent, language, csv, progress)?,
                ))
            })),
            Question::Znodes => Answer::Znodes(
                self.analysis
                    .znode_script()
                    .map_err(|error| error.to_string()),
            ),
            Question::Link { choices } => Answer::Link(for_page(
                self.export_capsule_for_link(&choices, now_ms, progress),
            )),
            other => self.browse(other)?,
        })
    }

    fn browse(&mut self, question: Question) -> Result<Answer, WorkerError> {
        // If the startup failed before it reached the requested stage, browse an empty store.
        let empty = Store::default();
        let store = match question.required_snapshot() {
            StoreSnapshotPoint::Before => self.analysis.store(),
            StoreSnapshotPoint::AfterLoad => self.after_load.as_ref().unwrap_or(&empty),
            StoreSnapshotPoint::AfterReput => self.after_reput.as_ref().unwrap_or(&empty),
            StoreSnapshotPoint::Missing => &empty,
        };
        self.browse_state.answer(store, question)
    }

    pub fn outcome(&self) -> Result<&Outcome, WorkerError> {
        self.outcome.as_ref().ok_or(WorkerError::NothingOpen)
    }

    fn records_around(&self, offset: i64, bytes: u64) -> Result<Answer, WorkerError> {
        let outcome = self.outcome()?;
        let store = self.analysis.store();
        Ok(Answer::Records(
            self.broker()
                .log_records_around(store, outcome, offset, bytes),
        ))
    }

    fn power_loss_risk(&self, location: &Location) -> Result<PowerLossRisk, ReadError> {
        let unflushed = self.broker().unflushed_ranges(
            self.analysis.store(),
            self.analysis.options(),
            location,
        )?;
        Ok(PowerLossRisk::of(&unflushed))
    }

    /// Like the plans and the report, this uses the time of the options. A store that was opened
    /// without one, such as a sample, has not aged since its last write.
    fn resume_offsets(&mut self, progress: &mut dyn FnMut(Progress)) -> Answer {
        self.analysis.set_scope(self.current_scope());
        let offsets = self.analysis.consumer_offsets(progress).cloned();
        Answer::Positions(offsets.map(Box::new).map_err(|error| error.to_string()))
    }

    fn check_server_log(&self, pasted: Option<&String>) -> Result<Answer, WorkerError> {
        let outcome = self.outcome()?;
        let log = pasted.or(self.analysis.opened().own_log.as_ref());
        let comparison = log.map(|log| check_last_startup(self.broker(), outcome, log));
        Ok(Answer::OwnLog(comparison.map(Box::new)))
    }

    fn summarize_what_if(
        &self,
        mut what_if: WhatIf,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Answer, WorkerError> {
        what_if.asked = self.scenario_options(&what_if.asked);
        let outcome = self.outcome()?;
        let summary = lab::recover(&what_if, self.analysis.store(), progress)
            .map(|recovery| Box::new(OutcomeSummary::compared_with(outcome, &recovery.outcome)));
        Ok(Answer::WhatIf(summary.map_err(|error| error.to_string())))
    }

    fn compare_what_if(
        &self,
        mut what_if: WhatIf,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Answer, WorkerError> {
        what_if.asked = self.scenario_options(&what_if.asked);
        let outcome = self.outcome()?;
        let store = if what_if.asked.has_no_store_edits() {
            &self.input
        } else {
            self.analysis.store()
        };
        let comparison = compare_scenario(&what_if, store, outcome, progress).map(Box::new);
        Ok(Answer::Beside(
            comparison.map_err(|error| error.to_string()),
        ))
    }

    /// Returns the findings with which a report or a capsule is worded as the page has worded it.
    fn marks_of_saved_result(&self) -> Vec<Finding> {
        let is_advised = self.now_ms.is_some() && self.analysis.options().has_no_store_edits();
        let outcome = self.outcome.as_ref().filter(|_| is_advised);
        let config = outcome.and_then(summary::config_wanted);
        self.past_startup.iter().cloned().chain(config).collect()
    }

    fn render_report(
        &mut self,
        options: &ReportOptions,
        figures: &[Figure],
        progress: &mut dyn FnMut(Progress),
    ) -> Result<String, WorkerError> {
        self.analysis.set_scope(AssessmentScope::default());
        let shows_checksums = options.with_names && options.format != report::Format::Svg;
        let mut evidence = (self.analysis).evidence_for_output(shows_checksums, progress)?;
        evidence.findings.extend(self.marks_of_saved_result());
        if !self.analysis.opened().has_all_bytes() {
            return Ok(report::report_with_figures(evidence, options, figures));
        }
        let outcomes = (evidence, self.analysis.repaired_startup(progress)?);
        let read = |request| self.analysis.log_window(self.loss_table()?, request);
        Ok(report::report_with_records(
            outcomes, options, figures, read,
        )?)
    }

    fn playback_steps(&self, range: SubStepRange) -> Answer {
        let steps = self.broker().record_playback_steps(
            self.analysis.store(),
            self.analysis.options(),
            range,
            MAX_SUB_STEPS,
            &mut |_| {},
        );
        Answer::Moments(steps.map_err(|error| error.to_string()))
    }

    fn release_groups(&self) -> Vec<Vec<String>> {
        let releases = self.broker().releases_that_can_start(self.analysis.store());
        let to_owned = |group: Vec<&str>| group.into_iter().map(str::to_owned).collect();
        releases.onward.into_iter().map(to_owned).collect()
    }

    fn list_repairs(&mut self, progress: &mut dyn FnMut(Progress)) -> Result<Answer, WorkerError> {
        let recovery = self.analysis.startup(progress)?;
        let repairs = planner::plans::available_repairs(
            self.analysis.store(),
            recovery,
            self.analysis.options(),
        );
        Ok(Answer::Remedies(repairs.map_err(|error| error.to_string())))
    }

    /// Generates the script of a plan, and writes it to a .zip file.
    fn export_script(
        &self,
        plan: &Plan,
        unrepaired: &ExpectedPlanResult,
        language: Language,
        zip: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Script, WorkerError> {
        // The browser does not reveal the store's path on disk, so the repair script is generated
        // without a path.
        let location = None;
        let outcome = &self.analysis.startup(progress)?.outcome;
        let layout = self.analysis.script_layout(plan, outcome, location)?;
        let script =
            script::script_for_layout(plan, unrepaired, location, &layout, language, progress)?
                .with_notice(self.edited_notice(language));
        script::write_script_zip(&script, plan, zip)?;
        Ok(script)
    }

    /// Returns the session of the store after the advised repair, and recovers that at first.
    pub fn repaired(
        &mut self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<&mut Self, WorkerError> {
        if let Some(known) = self.repaired.take() {
            return Ok(self.repaired.insert(known));
        }
        let stored = self
            .stored_result
            .as_ref()
            .map_err(|why| WorkerError::Input(why.clone()))?
            .as_ref();
        let analysis = match stored.and_then(|result| self.analysis.with_stored_result(result)) {
            Some(analysis) => analysis,
            None => self.analysis.after_repair(progress)?,
        };
        let recovery = Rc::clone(analysis.startup(progress)?);
        let mut session = Self::new(analysis.store().clone(), analysis, Cache::default());
        session.set_own_recovery(&recovery, recovery.outcome.clone());
        session.count_losses_in_scope(progress);
        if let (Some(stored), Ok(lost)) = (stored, &mut session.lost) {
            lost.map.clone_from(&stored.losses);
        }
        Ok(self.repaired.insert(Box::new(session)))
    }

    fn remaining_losses(
        &mut self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<LossList<'_>, WorkerError> {
        let repaired = self.repaired(progress)?;
        let table = match repaired.user_losses.take() {
            Some(table) => table,
            None => count_user_losses(&repaired.analysis, progress)?,
        };
        let table = repaired.user_losses.insert(table);
        Ok(LossList::of_users(&repaired.analysis, table))
    }

    fn export_edited_store_as_tar(
        &self,
        steps: &[Edit],
        now_ms: i64,
        tar: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<String, WorkerError> {
        let store = edit::apply(self.analysis.store(), steps)?;
        let of = store.bytes();
        let mut report_progress = |bytes| progress(Progress { bytes, of });
        let now_s = now_ms.unsigned_abs() / 1000;
        write_tar(&store, now_s, tar, &mut report_progress)?;
        Ok(PENDING_URL)
    }

    /// Returns the notice that the store was edited, which is put at the top of exports. Returns
    /// `None` for an unedited store.
    fn edited_notice(&self, language: Language) -> Option<Sentence> {
        summary::edited_notice_from_findings(&self.analysis.opened().findings, language)
    }

    fn export_capsule(
        &mut self,
        with_names: bool,
        page: Option<&str>,
        choices: &str,
        now_ms: i64,
        capsule: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(String, Option<String>), WorkerError> {
        self.analysis.set_scope(AssessmentScope::default());
        let created_ms = *self.capsule_time_ms.get_or_insert(now_ms);
        let mut analysis = self
            .analysis
            .starting_now()
            .with_findings(self.marks_of_saved_result());
        let mut packed = analysis.capsule(with_names, created_ms, progress)?;
        packed.add_choices(choices);
        let written = match page {
            Some(page) => packed.write_page(page, capsule),
            None => packed.write(capsule),
        };
        written.map_err(WorkerError::Capsule)?;
        let names = (!packed.table.is_empty()).then(|| packed.table_as_json());
        Ok((PENDING_URL, names))
    }

    /// Returns a capsule with redacted names, encoded for use in a URL.
    fn export_capsule_for_link(
        &mut self,
        choices: &str,
        now_ms: i64,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<String, WorkerError> {
        let with_names = false;
        let page = None;
        let mut zip = Vec::new();
        self.export_capsule(with_names, page, choices, now_ms, &mut zip, progress)?;
        Ok(BASE64_URL_SAFE_NO_PAD.encode(zip))
    }

    /// Returns the fields of the record at `location`, and up to `length` bytes of its file. The
    /// bytes begin at `from`, which defaults to the record's first byte, or to `location` if no
    /// record is there.
    fn inspect_bytes(
        &self,
        location: Location,
        from: Option<u64>,
        length: u64,
    ) -> Result<InspectedBytes, ReadError> {
        let no_such_file = || ReadError {
            file: location.file.as_str().to_owned(),
            offset: location.offset,
            len: location.length,
            why: "there is no such file".to_owned(),
        };
        let store = self.snapshot(location.image).ok_or_else(no_such_file)?;
        let file = store.get(&location.file).ok_or_else(no_such_file)?;
        let fields = self
            .broker()
            .decode_fields_at(store, self.analysis.options(), &location)?;
        let default_from = if fields.rows.is_empty() {
            location.offset
        } else {
            fields.start
        };
        let from = from.unwrap_or(default_from).min(file.size());
        let length = length.min(file.size().saturating_sub(from));
        let mut bytes = vec![0; usize_of(length)];
        file.read_exact_at(from, &mut bytes)
            .map_err(|error| error.in_file(location.file.as_str()))?;
        Ok(InspectedBytes {
            file_size: file.size(),
            fields,
            from,
            bytes,
            place: location,
        })
    }
}

/// Lets `write` fill a new download, and stores that in `file` if it succeeds.
pub(super) fn write_download<F: Default, T>(
    file: &mut Option<F>,
    write: impl FnOnce(&mut F) -> Result<T, WorkerError>,
) -> Result<T, String> {
    let mut download = F::default();
    let value = for_page(write(&mut download))?;
    *file = Some(download);
    Ok(value)
}

/// Replaces an error by its message, which is how an [`Answer`] holds it.
fn for_page<T>(result: Result<T, WorkerError>) -> Result<T, String> {
    result.map_err(|error| error.to_string())
}

fn answer_about_losses<F: Write + Default>(
    list: Result<LossList<'_>, ReadError>,
    question: Question,
    download: &mut Option<F>,
    progress: &mut dyn FnMut(Progress),
) -> Result<Answer, WorkerError> {
    Ok(match question {
        Question::Losses {
            filter,
            from,
            count,
        } => {
            let rows = from..from.saturating_add(count);
            Answer::Losses(list.and_then(|list| list.rows(&filter, rows, progress)))
        }
        Question::LostTopics => Answer::LostTopics(list.map(LossList::topics)),
        Question::LossLines { filter, lines } => {
            Answer::LossLines(write_download(download, |out| {
                list?.export(&filter, lines, out, progress)?;
                Ok(PENDING_URL)
            }))
        }
        _ => return Err(WorkerError::NotAboutLosses),
    })
}
