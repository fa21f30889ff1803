//! The state of the open store, and the answers to questions about it.

use super::NOTHING_OPEN;
use super::browse::BrowseState;
use super::verify::TrailingZerosCheckProgress;
use crate::broker::salvage::{ExportSelection, ExportSummary};
use crate::broker::{BrokerModel, RecoveryOptions, RecoveryResult};
use crate::capsule::pack::pack;
use crate::contents::InspectedBytes;
use crate::contents::loss_table::{LossFilter, LossTable, RereadLossesCallback};
use crate::decode::num::usize_of;
use crate::language::{Language, Sentence};
use crate::protocol::{Answer, Question};
use crate::recovery::edit::{self, Edit};
use crate::recovery::lab_action::PowerLossRisk;
use crate::recovery::replay::trace::StoreSnapshotPoint;
use crate::recovery::result::losses::{Loss, LossCount};
use crate::recovery::result::plan::Plan;
use crate::recovery::server_log::compare_server_log;
use crate::recovery::{Finding, Location, Outcome, Progress};
use crate::report::loss_export::ExportFormat;
use crate::report::{self, script};
use crate::store::as_tar::write_tar;
use crate::store::cache::Cache;
use crate::store::{ReadError, Store};
use crate::view_model::browse::file_rows;
use crate::view_model::{summary, text};
use crate::what_if::assessment::{AssessmentScope, visit_losses};
use crate::what_if::{self, OutcomeSummary};
use crate::{Analysis, brokers, salvage};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use std::io::Write;
use std::rc::Rc;

/// The open store, with its recovery and the results that are cached for it.
pub struct StoreSession {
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
    pub browse_state: BrowseState,
    pub cache: Cache,
    /// The progress of verifying preallocated file space that was assumed to be zeros. `None` if
    /// there is nothing to verify.
    pub verification: Option<TrailingZerosCheckProgress>,
}

/// The maximum number of intermediate states to record for animating one recovery step. The
/// timeline cannot show more than one per pixel.
const MAX_SUB_STEPS: u32 = 1000;
/// The number of topics in the summary above the table of lost messages.
const MAX_LOST_TOPICS: usize = 50;

impl StoreSession {
    /// Stores the result of a recovery that another worker ran, so that this worker can answer
    /// questions about it.
    pub fn set_outcome_from_other_worker(&mut self, outcome: Outcome, options: &RecoveryOptions) {
        let with_conf = options.with_config(self.analysis.opened().conf.as_ref());
        // With unchanged options, `outcome` only adds detail to the current result, so the cached
        // search and recovery stay valid.
        if self.outcome.is_none() || *self.analysis.options() != with_conf {
            self.browse_state = BrowseState::new(&outcome, options);
            self.analysis.restart(options);
        }
        self.outcome = Some(outcome);
    }

    /// Counts the lost messages in the entire log, and returns the counts with the updated summary
    /// sentence. Returns `None` if they were already counted, or if another worker ran the
    /// recovery.
    pub fn count_losses(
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
        let count = brokers::losses(
            self.analysis.baseline(),
            &started,
            self.analysis.options(),
            keep,
            progress,
        );
        let losses = count.clone().unwrap_or_default();
        self.lost = count.map(|_| lost);
        Some(self.update_outcome_with_losses(losses))
    }

    /// Counts the lost messages only in the files that startup affects. The rest of a large log is
    /// read when the user opens the list of losses.
    pub fn count_losses_skipping_unaffected_files(
        &mut self,
        progress: &mut dyn FnMut(Progress),
    ) -> (Option<LossCount>, String) {
        let mut lost = LossTable::default();
        let count = |started: &Rc<RecoveryResult>| {
            let visit = &mut |loss| lost.map.add(&loss);
            visit_losses(
                self.analysis.baseline(),
                started,
                self.analysis.options(),
                visit,
                progress,
            )
            .ok()?
        };
        let losses = self.analysis.known_startup().and_then(count);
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

    fn plans(
        &mut self,
        scope: AssessmentScope,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Vec<Plan>, String> {
        self.analysis.set_scope(scope);
        let plans = self.analysis.plans(progress);
        plans
            .map(<[Plan]>::to_vec)
            .map_err(|error| error.to_string())
    }

    /// Returns the outcome with its advice as JSON. The losses are those that the page shows, which
    /// include an edit's.
    fn outcome_json(
        &mut self,
        now: i64,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<String, String> {
        let losses = self.outcome.as_ref().ok_or(NOTHING_OPEN)?.losses;
        self.analysis.set_scope(AssessmentScope::at(now));
        let outcome = self
            .analysis
            .outcome_without_retention(progress)
            .map_err(|bad| bad.to_string())?;
        let mut outcome = Outcome { losses, ..outcome };
        text::fill_sentences(&mut outcome);
        Ok(text::outcome_json(&outcome))
    }

    /// Returns warnings about the data that retention will delete in the first hour after a startup
    /// at time `at`.
    pub fn retention_hazards(&self, at: i64) -> Vec<Finding> {
        let mut findings = self.analysis.retention(at).unwrap_or_default().findings;
        findings.retain(|finding| finding.hazard.is_some());
        findings
    }

    fn broker(&self) -> &'static dyn BrokerModel {
        brokers::model_for(self.analysis.store(), self.analysis.options())
    }

    fn snapshot(&self, image: StoreSnapshotPoint) -> Option<&Store> {
        match image {
            StoreSnapshotPoint::Before => Some(self.analysis.store()),
            StoreSnapshotPoint::AfterLoad => self.after_load.as_ref(),
            StoreSnapshotPoint::AfterReput => self.after_reput.as_ref(),
            StoreSnapshotPoint::Missing => None,
        }
    }

    /// Answers a question. `now` is the default startup time. If the answer is a download, its
    /// content is stored in `file`.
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
                Answer::Records(self.broker().log_records_around(
                    self.analysis.store(),
                    outcome,
                    around,
                    bytes,
                ))
            }
            Question::AtRisk { place } => {
                let unflushed = self.broker().unflushed_ranges(
                    self.analysis.store(),
                    self.analysis.options(),
                    &place,
                );
                Answer::AtRisk(unflushed.map(|unflushed| PowerLossRisk::of(&unflushed)))
            }
            Question::Check => {
                let damage = self
                    .analysis
                    .damage(progress)
                    .map_err(|bad| bad.to_string())?;
                Answer::Check(Box::new(damage.clone()))
            }
            Question::Positions => {
                self.analysis.set_scope(AssessmentScope::at(now));
                let offsets = self.analysis.consumer_offsets(progress).cloned();
                Answer::Positions(offsets.map(Box::new).map_err(|error| error.to_string()))
            }
            Question::OwnLog { pasted } => {
                let outcome = self.outcome.as_ref().ok_or(NOTHING_OPEN)?;
                let log = pasted.as_ref().or(self.analysis.opened().own_log.as_ref());
                let compared = log.map(|log| {
                    compare_server_log(outcome, self.broker().past_data_loss_log_lines(), log)
                });
                Answer::OwnLog(compared.map(Box::new))
            }
            Question::WhatIf(mut what_if) => {
                what_if.asked = what_if
                    .asked
                    .with_config(self.analysis.opened().conf.as_ref());
                let outcome = self.outcome.as_ref().ok_or(NOTHING_OPEN)?;
                let recovered = what_if.recover(self.analysis.store(), progress);
                let outcome_summary = recovered.map(|recovered| {
                    Box::new(OutcomeSummary::compared_with(outcome, &recovered.outcome))
                });
                Answer::WhatIf(outcome_summary.map_err(|bad| bad.to_string()))
            }
            Question::Json => Answer::Json(self.outcome_json(now, progress)?),
            Question::Report(wanted) => {
                self.analysis.set_scope(AssessmentScope::at(now));
                let evidence = self
                    .analysis
                    .evidence(progress)
                    .map_err(|error| error.to_string())?;
                Answer::Report(report::report(evidence, &wanted))
            }
            Question::Moments { stretch } => {
                let moments = self.broker().record_playback_steps(
                    self.analysis.store(),
                    self.analysis.options(),
                    stretch,
                    MAX_SUB_STEPS,
                    &mut |_| {},
                );
                Answer::Moments(moments.map_err(|bad| bad.to_string()))
            }
            Question::Courses => {
                let groups = self
                    .broker()
                    .compatible_releases(self.analysis.store())
                    .onward
                    .into_iter();
                let named = |group: Vec<&str>| group.into_iter().map(str::to_owned).collect();
                Answer::Courses(groups.map(named).collect())
            }
            Question::Matrix => Answer::Matrix(self.broker().all_releases_with_test_status()),
            Question::Beside(mut what_if) => {
                what_if.asked = what_if
                    .asked
                    .with_config(self.analysis.opened().conf.as_ref());
                let outcome = self.outcome.as_ref().ok_or(NOTHING_OPEN)?;
                let store = match what_if.asked.has_no_store_edits() {
                    true => &self.input,
                    false => self.analysis.store(),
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
                let started = self
                    .analysis
                    .startup(progress)
                    .map_err(|bad| bad.to_string())?;
                let remedies = what_if::plans::available_repairs(
                    self.analysis.store(),
                    started,
                    self.analysis.options(),
                );
                Answer::Remedies(remedies.map_err(|error| error.to_string()))
            }
            Question::Script {
                plan,
                as_it_is,
                language,
            } => {
                // The browser does not reveal the store's path on disk, so the repair script is
                // generated without a path.
                let layout = salvage::copy_layout(
                    self.analysis.store(),
                    self.analysis.options(),
                    &plan,
                    None,
                );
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
                // If the startup failed before it reached the requested stage, browse an empty
                // store.
                let none = Store::default();
                let store = match browse_question.required_snapshot() {
                    StoreSnapshotPoint::Before => self.analysis.store(),
                    StoreSnapshotPoint::AfterLoad => self.after_load.as_ref().unwrap_or(&none),
                    StoreSnapshotPoint::AfterReput => self.after_reput.as_ref().unwrap_or(&none),
                    StoreSnapshotPoint::Missing => &none,
                };
                self.browse_state.answer(store, browse_question)?
            }
        })
    }

    /// Runs the query `ask` on the table of lost messages. For rows that are not in memory, `ask`
    /// gets a callback that reads the log again.
    fn query_losses<T>(
        &mut self,
        progress: &mut dyn FnMut(Progress),
        ask: impl FnOnce(&mut LossTable, RereadLossesCallback<'_>) -> Result<T, ReadError>,
    ) -> Result<T, ReadError> {
        let lost = self.lost.as_mut().map_err(|error| error.clone())?;
        ask(lost, &mut |visit| match self.analysis.known_startup() {
            Some(started) => brokers::losses(
                self.analysis.baseline(),
                started,
                self.analysis.options(),
                visit,
                progress,
            )
            .map(drop),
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
            // The file is for the producers. Like `losses --user-messages`, it omits the broker's
            // own records and aborted ones.
            if written.is_ok() && run.is_user_message() {
                written = run
                    .each()
                    .try_for_each(|loss| writeln!(text, "{}", lines.row(&loss)));
            }
        };
        let read = self.query_losses(progress, |lost, again| lost.each(filter, again, write));
        read.map_err(|error| error.to_string())?;
        written.map_err(|error| error.to_string())
    }

    /// Writes the selected messages as JSON Lines. They are read from the files as they were before
    /// any edit.
    fn export_messages(
        &mut self,
        selection: &ExportSelection,
        lines: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<ExportSummary, String> {
        let mut written = Ok(());
        let write = &mut |line: &str| {
            if written.is_ok() {
                written = writeln!(lines, "{line}");
            }
        };
        let summary = self.analysis.export(selection, write, progress);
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
        let store = edit::apply(self.analysis.store(), steps).map_err(|error| error.to_string())?;
        let of = store.bytes();
        let mut report_progress = |bytes| progress(Progress { bytes, of });
        let now_s = now.unsigned_abs() / 1000;
        write_tar(&store, now_s, tar, &mut report_progress).map_err(|error| error.to_string())?;
        Ok(String::new())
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
        now: i64,
        capsule: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(String, Option<String>), String> {
        self.analysis.set_scope(AssessmentScope::at(now));
        let answers = self.analysis.starting_now().evidence(progress);
        let answers = answers.map_err(|error| error.to_string())?;
        let packed = pack(self.analysis.store(), answers, now, with_names);
        let packed = packed.map_err(|error| error.to_string())?;
        match page {
            Some(page) => packed.write_page(page, capsule)?,
            None => packed.write(capsule)?,
        }
        let names = (!packed.table.is_empty()).then(|| packed.table_as_json());
        Ok((String::new(), names))
    }

    /// Returns the fields of the record at `place`, and `length` bytes from `from` or else from the
    /// start of the record.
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
        let fields = self
            .broker()
            .decode_fields_at(store, self.analysis.options(), &place)?;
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
