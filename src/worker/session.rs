//! The state of the open store, and the answers to questions about it.

use super::NOTHING_OPEN;
use super::browse::BrowseState;
use super::verify::TrailingZerosCheckProgress;
use crate::broker::salvage::{ExportSelection, ExportSummary};
use crate::broker::{Broker, BrokerConf, RecoveryOptions, RecoveryResult};
use crate::capsule::pack::pack;
use crate::contents::InspectedBytes;
use crate::contents::consumer_offsets::ConsumerOffsets;
use crate::contents::loss_table::{LossFilter, LossTable, RereadLossesCallback};
use crate::decode::num::usize_of;
use crate::evidence::Evidence;
use crate::language::{Language, Sentence};
use crate::protocol::{Answer, Question};
use crate::recovery::edit::{self, Edit};
use crate::recovery::lab_action::PowerLossRisk;
use crate::recovery::replay::trace::StoreSnapshotPoint;
use crate::recovery::result::losses::{Loss, LossCount};
use crate::recovery::result::outcome::EndKind;
use crate::recovery::result::plan::Plan;
use crate::recovery::server_log::compare_server_log;
use crate::recovery::{Finding, Location, Outcome, Progress};
use crate::report::loss_export::ExportFormat;
use crate::report::{self, script};
use crate::store::as_tar::write_tar;
use crate::store::cache::Cache;
use crate::store::{ReadError, Store};
use crate::view_model::browse::file_rows;
use crate::view_model::{advice, summary, text};
use crate::what_if::assessment::{AssessmentScope, visit_losses};
use crate::what_if::evidence::{
    Assessment, evidence_from_assessment, recount_losses_against_original,
};
use crate::what_if::{self, OutcomeSummary};
use crate::{brokers, salvage};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use std::io::Write;
use std::rc::Rc;

/// The open store, with its recovery and the results that are cached for it.
pub struct StoreSession {
    pub input: Store,
    /// The store against which lost messages are counted, without any edits. It is the input files or, after simulated crashes, the files
    /// that the last simulated broker left.
    pub baseline: Store,
    pub store: Store,
    pub conf: Option<BrokerConf>,
    pub server_log: Option<String>,
    pub findings: Vec<Finding>,
    pub options: RecoveryOptions,
    pub outcome: Option<Outcome>,
    pub after_load: Option<Store>,
    pub after_reput: Option<Store>,
    /// The result of the simulated startup, or `None` if this worker has not run the simulation.
    pub recovered: Option<Rc<RecoveryResult>>,
    /// Whether the losses have been counted in the entire log.
    pub is_counted: bool,
    pub lost: Result<LossTable, ReadError>,
    pub browse_state: BrowseState,
    pub cache: Cache,
    /// The progress of verifying preallocated file space that was assumed to be zeros. `None` if there is nothing to verify.
    pub verification: Option<TrailingZerosCheckProgress>,
    /// The cached repair plans and losses of the store, each with the parameters that they were computed for.
    pub assessments: Vec<(AssessmentScope, Rc<Assessment>)>,
}

/// How long cached repair plans and losses stay valid. They expire because the files that retention deletes depend on the current time.
const ASSESSMENT_LIFETIME_MS: u64 = 10 * 60 * 1000;

/// The maximum number of intermediate states to record for animating one recovery step. The timeline cannot show more than one per pixel.
const MAX_SUB_STEPS: u32 = 1000;
/// The number of topics in the summary above the table of lost messages.
const MAX_LOST_TOPICS: usize = 50;

impl StoreSession {
    /// Stores the result of a recovery that another worker ran, so that this worker can answer questions about it.
    pub fn set_outcome_from_other_worker(&mut self, outcome: Outcome, request: &RecoveryOptions) {
        let with_conf = request.with_config(self.conf.as_ref());
        // With unchanged options, `outcome` only adds detail to the current result, so the cached search and recovery stay valid.
        if self.outcome.is_none() || self.options != with_conf {
            self.browse_state = BrowseState::new(&outcome, request);
            self.options = with_conf;
            self.recovered = None;
            self.assessments.clear();
        }
        self.outcome = Some(outcome);
    }

    /// Counts the lost messages in the entire log, and returns the counts with the updated summary sentence. Returns `None` if they were
    /// already counted, or if another worker ran the recovery.
    pub fn count_losses(
        &mut self,
        progress: &mut dyn FnMut(Progress),
    ) -> Option<(Option<LossCount>, String)> {
        let started = self.recovered.clone().filter(|_| !self.is_counted)?;
        self.is_counted = true;
        let mut lost = LossTable::default();
        let keep = &mut |loss| lost.add(&loss, &started.outcome.map.clock);
        let count = brokers::losses(&self.baseline, &started, &self.options, keep, progress);
        let losses = count.clone().unwrap_or_default();
        self.lost = count.map(|_| lost);
        Some(self.update_outcome_with_losses(losses))
    }

    /// Counts the lost messages only in the files that startup affects. The rest of a large log is read when the user opens the list of
    /// losses.
    pub fn count_losses_skipping_unaffected_files(
        &mut self,
        progress: &mut dyn FnMut(Progress),
    ) -> (Option<LossCount>, String) {
        let mut lost = LossTable::default();
        let count = |started: &Rc<RecoveryResult>| {
            let visit = &mut |loss| lost.map.add(&loss);
            visit_losses(&self.baseline, started, &self.options, visit, progress).ok()?
        };
        let losses = self.recovered.as_ref().and_then(count);
        self.lost = Ok(lost);
        self.update_outcome_with_losses(losses)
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

    /// Returns the repair plans and losses of the open store. The result is cached, and reused if a later call's `scope` needs nothing
    /// more.
    fn cached_plans_and_losses(
        &mut self,
        scope: AssessmentScope,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Rc<Assessment>, String> {
        let is_current = |made: &AssessmentScope| match (made.now_ms, scope.now_ms) {
            _ if self.options.at.is_some() => true,
            (Some(then), Some(now)) => then.abs_diff(now) < ASSESSMENT_LIFETIME_MS,
            (then, now) => then == now,
        };
        let covers =
            |made: &AssessmentScope| is_current(made) && (made.faster_plans || !scope.faster_plans);
        if let Some((_, cached)) = self.assessments.iter().rfind(|(made, _)| covers(made)) {
            return Ok(cached.clone());
        }
        let started = self.cached_recovery(progress)?;
        let assessment = Assessment::new(&self.store, &started, &self.options, scope, progress);
        let assessment = Rc::new(assessment);
        self.assessments
            .retain(|(made, _)| made.now_ms.is_some() != scope.now_ms.is_some());
        self.assessments.push((scope, assessment.clone()));
        Ok(assessment)
    }

    fn plans(
        &mut self,
        scope: AssessmentScope,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Vec<Plan>, String> {
        let plans = self.cached_plans_and_losses(scope, progress)?.plans.clone();
        plans.map_err(|error| error.to_string())
    }

    /// Returns all analysis results, for a report or for saving to a file. `request` may add a startup time to the open store's options.
    fn collect_report_data(
        &mut self,
        request: &RecoveryOptions,
        now: i64,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Evidence, String> {
        if let Some(evidence) = Evidence::from_capsule_if_options_match(&self.store, request) {
            return Ok(evidence.clone());
        }
        let started = brokers::recover(&self.store, request, false, progress);
        let started = started.map_err(|bad| bad.to_string())?;
        let scope = AssessmentScope::at(now).for_report_or_capsule(&started.outcome);
        let assessment = self.cached_plans_and_losses(scope, progress)?;
        let findings = &self.findings;
        let evidence = evidence_from_assessment(
            &self.store,
            findings,
            request,
            started,
            &assessment,
            progress,
        );
        let mut evidence = evidence.map_err(|error| error.to_string())?;
        if !request.has_no_store_edits() {
            let started = self.cached_recovery(progress)?;
            recount_losses_against_original(
                &mut evidence,
                &self.baseline,
                &started,
                request,
                progress,
            )
            .map_err(|error| error.to_string())?;
        }
        Ok(evidence)
    }

    /// Returns warnings about the data that retention will delete in the first hour after a startup at time `at`.
    pub fn retention_hazards(&self, at: i64) -> Vec<Finding> {
        let started = self.recovered.as_ref();
        let clean_up = started.and_then(|started| {
            brokers::first_hour_retention(&self.baseline, started, &self.options, at)
        });
        let mut findings = clean_up.unwrap_or_default().findings;
        findings.retain(|finding| finding.hazard.is_some());
        findings
    }

    fn broker(&self) -> &'static dyn Broker {
        brokers::broker_for(&self.store, &self.options)
    }

    fn snapshot(&self, image: StoreSnapshotPoint) -> Option<&Store> {
        match image {
            StoreSnapshotPoint::Before => Some(&self.store),
            StoreSnapshotPoint::AfterLoad => self.after_load.as_ref(),
            StoreSnapshotPoint::AfterReput => self.after_reput.as_ref(),
            StoreSnapshotPoint::Missing => None,
        }
    }

    /// Returns the options, with `now` as the startup time unless one was given.
    fn options_with_default_startup_time(&self, now: i64) -> RecoveryOptions {
        RecoveryOptions {
            at: self.options.at.or(Some(now)),
            ..self.options.clone()
        }
    }

    fn consumer_offsets(
        &mut self,
        now: i64,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<ConsumerOffsets, String> {
        let started = self.cached_recovery(progress)?;
        let positions = brokers::consumer_offsets(
            &self.baseline,
            &started,
            &self.options_with_default_startup_time(now),
        );
        positions.map_err(|error| error.to_string())
    }

    /// Returns the result of the simulated startup. The simulation runs once, and its result is cached for later questions.
    fn cached_recovery(
        &mut self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Rc<RecoveryResult>, String> {
        if let Some(started) = &self.recovered {
            return Ok(started.clone());
        }
        let started = brokers::recover(&self.store, &self.options, false, progress);
        let started = Rc::new(started.map_err(|bad| bad.to_string())?);
        self.recovered = Some(started.clone());
        Ok(started)
    }

    /// Answers a question. `now` is the default startup time. If the answer is a download, its content is stored in `file`.
    pub fn answer<F: Write + Default>(
        &mut self,
        question: Question,
        now: i64,
        file: &mut Option<F>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Answer, String> {
        Ok(match question {
            Question::Look {
                place,
                from,
                length,
            } => Answer::Look(self.inspect_bytes(place, from, length)),
            Question::Records { around, bytes } => {
                let outcome = self.outcome.as_ref().ok_or(NOTHING_OPEN)?;
                Answer::Records(self.broker().records(&self.store, outcome, around, bytes))
            }
            Question::AtRisk { place } => {
                let unflushed = self.broker().unforced(&self.store, &self.options, &place);
                Answer::AtRisk(unflushed.map(|unflushed| PowerLossRisk::of(&unflushed)))
            }
            Question::Check => {
                let outcome = self.outcome.as_ref().ok_or(NOTHING_OPEN)?;
                let checked = brokers::check_store_with_outcome(
                    &self.store,
                    &self.options,
                    outcome,
                    progress,
                );
                Answer::Check(Box::new(checked.map_err(|bad| bad.to_string())?))
            }
            Question::Positions => {
                Answer::Positions(self.consumer_offsets(now, progress).map(Box::new))
            }
            Question::OwnLog { pasted } => {
                let outcome = self.outcome.as_ref().ok_or(NOTHING_OPEN)?;
                let log = pasted.as_ref().or(self.server_log.as_ref());
                let compared =
                    log.map(|log| compare_server_log(outcome, self.broker().memories(), log));
                Answer::OwnLog(compared.map(Box::new))
            }
            Question::WhatIf(mut what_if) => {
                what_if.asked = what_if.asked.with_config(self.conf.as_ref());
                let outcome = self.outcome.as_ref().ok_or(NOTHING_OPEN)?;
                let recovered = what_if.recover(&self.store, progress);
                let outcome_summary = recovered.map(|recovered| {
                    Box::new(OutcomeSummary::compared_with(outcome, &recovered.outcome))
                });
                Answer::WhatIf(outcome_summary.map_err(|bad| bad.to_string()))
            }
            Question::Json => {
                let mut outcome = self.outcome.clone().ok_or(NOTHING_OPEN)?;
                let has_result = outcome.end.kind != EndKind::Unreadable;
                let plans = has_result
                    .then(|| self.plans(AssessmentScope::at(now), progress).ok())
                    .flatten();
                for plan in plans.iter().flatten() {
                    crate::recovery::history::append_new_findings(
                        &mut outcome.findings,
                        &plan.history,
                    );
                }
                text::fill_finding_sentences(&mut outcome.findings);
                outcome.advice = Some(advice::advice_for_json(&outcome, plans.as_deref()));
                Answer::Json(text::outcome_json(&outcome))
            }
            Question::Report(wanted) => {
                let evidence = self.collect_report_data(&self.options.clone(), now, progress)?;
                Answer::Report(report::report(evidence, &wanted))
            }
            Question::Moments { stretch } => {
                let moments = self.broker().moments(
                    &self.store,
                    &self.options,
                    stretch,
                    MAX_SUB_STEPS,
                    &mut |_| {},
                );
                Answer::Moments(moments.map_err(|bad| bad.to_string()))
            }
            Question::Courses => {
                let groups = self.broker().courses(&self.store).onward.into_iter();
                let named = |group: Vec<&str>| group.into_iter().map(str::to_owned).collect();
                Answer::Courses(groups.map(named).collect())
            }
            Question::Matrix => Answer::Matrix(self.broker().matrix()),
            Question::Beside(mut what_if) => {
                what_if.asked = what_if.asked.with_config(self.conf.as_ref());
                let outcome = self.outcome.as_ref().ok_or(NOTHING_OPEN)?;
                let store = match what_if.asked.has_no_store_edits() {
                    true => &self.input,
                    false => &self.store,
                };
                let comparison = what_if.compare(store, outcome, progress);
                Answer::Beside(comparison.map(Box::new).map_err(|bad| bad.to_string()))
            }
            Question::Losses {
                filter,
                from,
                count,
            } => {
                let rows = from..from.saturating_add(count);
                Answer::Losses(
                    self.query_losses(progress, |lost, again| lost.rows(&filter, rows, again)),
                )
            }
            Question::LostTopics => Answer::LostTopics(self.query_losses(progress, |lost, _| {
                Ok(lost.topics.top_by_losses(MAX_LOST_TOPICS))
            })),
            Question::LossLines { filter, lines } => {
                let mut text = F::default();
                let written = self.export_losses(&filter, lines, &mut text, progress);
                *file = written.is_ok().then_some(text);
                Answer::LossLines(written.map(|()| String::new()))
            }
            Question::StepsOf { file } => {
                let outcome = self.outcome.as_ref().ok_or(NOTHING_OPEN)?;
                Answer::StepsOf(file_rows::steps_affecting(outcome, &file))
            }
            Question::Plans | Question::PlansNow => {
                let now_ms = matches!(question, Question::PlansNow).then_some(now);
                Answer::Plans(self.plans(
                    AssessmentScope {
                        faster_plans: true,
                        now_ms,
                        ..AssessmentScope::default()
                    },
                    progress,
                ))
            }
            Question::Remedies => {
                let started = self.cached_recovery(progress)?;
                let remedies =
                    what_if::plans::available_repairs(&self.store, &started, &self.options);
                Answer::Remedies(remedies.map_err(|error| error.to_string()))
            }
            Question::Script {
                plan,
                as_it_is,
                language,
            } => {
                // The browser does not reveal the store's path on disk, so the repair script is generated without a path.
                let layout = salvage::copy_layout(&self.store, &self.options, &plan, None);
                let script = layout.and_then(|layout| {
                    script::script_for_layout(&plan, &as_it_is, None, &layout, language, progress)
                });
                let zipped = script
                    .map_err(|error| error.to_string())
                    .and_then(|script| {
                        let script = script.with_notice(self.edited_notice(language));
                        let mut zip = F::default();
                        script::write_script_zip(&script, &plan, &mut zip)
                            .map_err(|error| error.to_string())?;
                        *file = Some(zip);
                        Ok((script, String::new()))
                    });
                Answer::Script(zipped)
            }
            Question::Archive { steps } => {
                let mut tar = F::default();
                let archive = self.export_edited_store_as_tar(&steps, now, &mut tar, progress);
                *file = archive.is_ok().then_some(tar);
                Answer::Archive(archive)
            }
            Question::Capsule { with_names, page } => {
                let mut zip = F::default();
                let page = page.as_deref();
                let capsule = self.export_capsule(with_names, page, now, &mut zip, progress);
                *file = capsule.is_ok().then_some(zip);
                Answer::Capsule(capsule)
            }
            Question::Messages(selection) => {
                let mut lines = F::default();
                let summary = self.export_messages(&selection, &mut lines, progress);
                *file = summary.is_ok().then_some(lines);
                Answer::Messages(summary.map(|summary| (String::new(), summary)))
            }
            Question::Link => {
                let mut zip = Vec::new();
                let packed = self.export_capsule(false, None, now, &mut zip, progress);
                Answer::Link(packed.map(|_| BASE64_URL_SAFE_NO_PAD.encode(zip)))
            }
            browse_question => {
                // If the startup failed before it reached the requested stage, browse an empty store.
                let none = Store::default();
                let store = match browse_question.required_snapshot() {
                    StoreSnapshotPoint::Before => &self.store,
                    StoreSnapshotPoint::AfterLoad => self.after_load.as_ref().unwrap_or(&none),
                    StoreSnapshotPoint::AfterReput => self.after_reput.as_ref().unwrap_or(&none),
                    StoreSnapshotPoint::Missing => &none,
                };
                self.browse_state.answer(store, browse_question)?
            }
        })
    }

    /// Runs the query `ask` on the table of lost messages. For rows that are not in memory, `ask` gets a callback that reads the log again.
    fn query_losses<T>(
        &mut self,
        progress: &mut dyn FnMut(Progress),
        ask: impl FnOnce(&mut LossTable, RereadLossesCallback<'_>) -> Result<T, ReadError>,
    ) -> Result<T, ReadError> {
        let lost = self.lost.as_mut().map_err(|error| error.clone())?;
        ask(lost, &mut |visit| match &self.recovered {
            Some(started) => {
                brokers::losses(&self.baseline, started, &self.options, visit, progress).map(drop)
            }
            None => Ok(()),
        })
    }

    fn export_losses(
        &mut self,
        filter: &LossFilter,
        lines: ExportFormat,
        text: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(), String> {
        let notice = self.edited_notice(Language::English);
        let notice = notice.map(|notice| lines.format_notice_line(&notice.to_string()));
        let mut top = notice.as_deref().into_iter().chain(lines.head());
        let mut written = top.try_for_each(|line| writeln!(text, "{line}"));
        let write = &mut |run: Loss| {
            if written.is_ok() {
                written = run
                    .each()
                    .try_for_each(|loss| writeln!(text, "{}", lines.row(&loss)));
            }
        };
        let read = self.query_losses(progress, |lost, again| lost.each(filter, again, write));
        read.map_err(|error| error.to_string())?;
        written.map_err(|error| error.to_string())
    }

    /// Writes the selected messages as JSON Lines. They are read from the files as they were before any edit.
    fn export_messages(
        &mut self,
        selection: &ExportSelection,
        lines: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<ExportSummary, String> {
        let started = self.cached_recovery(progress)?;
        let mut written = Ok(());
        let write = &mut |line: &str| {
            if written.is_ok() {
                written = writeln!(lines, "{line}");
            }
        };
        let summary = salvage::export_intact_messages(
            &self.baseline,
            &started,
            &self.options,
            selection,
            write,
            progress,
        );
        written.map_err(|error| error.to_string())?;
        summary.map_err(|error| error.to_string())
    }

    fn export_edited_store_as_tar(
        &self,
        steps: &[Edit],
        now: i64,
        tar: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<String, String> {
        let store = edit::apply(&self.store, steps).map_err(|error| error.to_string())?;
        let of = store.bytes();
        let mut report_progress = |bytes| progress(Progress { bytes, of });
        let now_s = now.unsigned_abs() / 1000;
        write_tar(&store, now_s, tar, &mut report_progress).map_err(|error| error.to_string())?;
        Ok(String::new())
    }

    /// Returns the notice that the store was edited, which is put at the top of exports. Returns `None` for an unedited store.
    fn edited_notice(&self, language: Language) -> Option<Sentence> {
        summary::edited_notice_from_findings(&self.findings, language)
    }

    fn export_capsule(
        &mut self,
        with_names: bool,
        page: Option<&str>,
        now: i64,
        capsule: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(String, Option<String>), String> {
        let answers =
            self.collect_report_data(&self.options_with_default_startup_time(now), now, progress)?;
        let packed = pack(&self.store, answers, now, with_names);
        let packed = packed.map_err(|error| error.to_string())?;
        match page {
            Some(page) => packed.write_page(page, capsule)?,
            None => packed.write(capsule)?,
        }
        let names = (!packed.table.is_empty()).then(|| packed.table_as_json());
        Ok((String::new(), names))
    }

    /// Returns the fields of the record at `place`, and `length` bytes from `from` or else from the start of the record.
    fn inspect_bytes(
        &self,
        place: Location,
        from: Option<u64>,
        length: u64,
    ) -> Result<InspectedBytes, ReadError> {
        let missing = |place: &Location| ReadError {
            file: place.file.as_str().to_owned(),
            offset: place.offset,
            len: place.length,
            why: "there is no such file".to_owned(),
        };
        let store = self.snapshot(place.image).ok_or_else(|| missing(&place))?;
        let file = store.get(&place.file).ok_or_else(|| missing(&place))?;
        let fields = self.broker().fields(store, &self.options, &place)?;
        let record = if fields.rows.is_empty() {
            place.offset
        } else {
            fields.start
        };
        let from = from.unwrap_or(record).min(file.size());
        let length = length.min(file.size().saturating_sub(from));
        let mut bytes = vec![0; usize_of(length)];
        file.read_exact_at(from, &mut bytes)
            .map_err(|error| error.in_file(place.file.as_str()))?;
        Ok(InspectedBytes {
            file_size: file.size(),
            fields,
            from,
            bytes,
            place,
        })
    }
}
