//! The back end of the web page: receives requests, calls the library and sends responses. It runs
//! outside the page's thread because a request can take arbitrarily long, and the page terminates
//! it when the result is no longer needed.
//!
//! | module | responsibility |
//! |---|---|
//! | `error` | Lists the reasons why a request fails. |
//! | `losses` | Lists and exports the lost messages, as it is or after the repair. |
//! | `session` | Holds the state of the open store, and answers questions about it. |
//! | `messages` | Saves messages with their bodies: an export, or the rows of a list. |
//! | `incident` | Saves the incident folder, and compares a producer's record with the store. |
//! | `browse` | Answers the browsing queries, and resumes message searches. |
//! | `verify` | Reads the unused space of the files after a provisional result. |
//!
//! A [`WorkerHost`] supplies the environment: the web worker `reader`, or the machine that has the
//! store (`storescope open`).

mod browse;
mod error;
mod incident;
mod losses;
mod messages;
mod session;
mod verify;

use crate::analysis::nodes_in_input::{
    compare_nodes_in, compare_nodes_quickly_in, stores_and_summary_files,
};
use crate::analysis::summary_files::summary_files;
use crate::input::OpenedStore;
use crate::simulation::simulate_figure;
use storescope_model::broker::RecoveryOptions;

use crate::cluster::nodes;
use crate::lab::faults;
use crate::planner::assessment::AssessmentScope;
use crate::{Analysis, input, operations};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::Store;
use storescope_language::Language;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::contents::loss_map::LossMap;
use storescope_model::edit;
use storescope_model::facts;
use storescope_model::result::losses::LossCount;
use storescope_model::{Finding, Outcome, Progress, Severity, ids};
use storescope_view::capsule;
use storescope_view::compare::nodes::explain_why_not_comparable;
use storescope_view::course::essay::Section;
use storescope_view::course::figure::Figure;
use storescope_view::course::scene::Scene;
use storescope_view::incident::RepairedResult;
use storescope_view::protocol::{
    Answer, BUILD, CapsuleSummary, OutcomeChunk, Question, Request, Response, StoreSummary,
    TrailingZeroOffsets,
};
use storescope_view::report::cluster_report;
use storescope_view::results::overview::Overview;
use storescope_view::results::plans;
use storescope_view::text;

use error::WorkerError;
use session::StoreSession;
use std::io::Write;
use std::rc::Rc;

/// The environment in which a [`RequestHandler`] runs.
pub trait WorkerHost: 'static {
    /// A file for the user to download. It is written first, and then attached to an answer.
    type File: Write + Default;

    /// Returns the input files.
    fn input_files(&self) -> Result<Store, String>;
    /// Hints that all input files will be read soon.
    fn prefetch_input_files(&self);
    /// Sends a response to the page, with an optional attached file.
    fn send_response(&self, response: &Response, file: Option<Self::File>);
    /// Returns the current time in Unix milliseconds.
    fn now_ms(&self) -> i64;
    /// Returns the memory that this program uses, in bytes.
    fn used_memory_bytes(&self) -> f64;
    /// Returns true if the host calls [`RequestHandler::verify_next_trailing_zeros_chunk`] between
    /// requests. The handler may then send an early result that assumes zeros in preallocated file
    /// space, and verify the zeros later.
    fn verifies_zeros_when_idle(&self) -> bool {
        false
    }
}

/// The only [`Response`] that the page forwards from one worker to another. Decoding it on its own
/// keeps the decoders of all other responses out of the worker.
#[derive(serde::Deserialize)]
enum ForwardedResponse {
    Part(storescope_view::protocol::OutcomeChunk),
}

/// Handles the page's requests for one store.
pub struct RequestHandler<H: WorkerHost> {
    host: Rc<H>,
    session: Option<StoreSession>,
    /// The chunks of another worker's recovery result that have arrived so far.
    /// [`Request::OutcomeComplete`] signals that they are complete.
    received_outcome: Option<Outcome>,
    /// The offset at which each file's trailing zeros start. Another worker found them, or this one
    /// did before the store was edited.
    trailing_zeros: Option<Box<TrailingZeroOffsets>>,
}

/// Why a store is opened.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OpenPurpose {
    /// A recovery will read the files next, and the page shows its progress.
    Recovery,
    Query,
}

/// The minimum interval between progress messages. Each one makes the page redraw, which takes CPU
/// time from the scan.
const PROGRESS_INTERVAL_MS: i64 = 300;

impl<H: WorkerHost> RequestHandler<H> {
    /// Creates a handler with no open store.
    pub fn new(host: Rc<H>) -> Self {
        Self {
            host,
            session: None,
            received_outcome: None,
            trailing_zeros: None,
        }
    }

    fn send(&self, response: &Response) {
        self.host.send_response(response, None);
    }

    fn input_files(&self) -> Result<Store, WorkerError> {
        self.host.input_files().map_err(WorkerError::Input)
    }

    /// Returns the session of the open store, or an error if no store is open.
    fn session_mut(&mut self) -> Result<&mut StoreSession, WorkerError> {
        self.session.as_mut().ok_or(WorkerError::NothingOpen)
    }

    /// Handles one request, and posts the responses to the host. `text` is the string that was
    /// attached to the request.
    pub fn answer(&mut self, request: Request, text: &str) -> Result<(), String> {
        self.handle_request(request, text)
            .map_err(|error| error.to_string())
    }

    fn handle_request(&mut self, request: Request, text: &str) -> Result<(), WorkerError> {
        match request {
            Request::Open { build, .. } => self.reset_for_new_input(&build),
            // The host itself stores the added files, so there is nothing to do here.
            Request::Add { .. } => {}
            Request::Recover { asked } => self.open_and_recover(asked, None)?,
            Request::RecoverNow { asked } => {
                self.open_and_recover(asked, Some(self.host.now_ms()))?
            }
            Request::RecoverAgain { asked, now_ms } => {
                self.open_and_recover(asked, Some(now_ms))?
            }
            Request::Glance { asked: options } => self.send_listing_preview(&options)?,
            Request::OutcomePart => self.receive_outcome_chunk(text)?,
            Request::OutcomeComplete { asked, losses } => {
                self.adopt_received_outcome(&asked, losses)?
            }
            Request::Ask { id, question } => self.answer_question(id, question)?,
            Request::ZeroTails(tails) => {
                self.trailing_zeros = Some(tails);
                self.import_trailing_zero_offsets();
            }
        }
        Ok(())
    }

    /// Forgets the open store. If the page is of another build, it is sent this worker's build id,
    /// so that it detects the mismatch and tells the user.
    fn reset_for_new_input(&mut self, page_build: &str) {
        if page_build != BUILD {
            self.send(&Response::Ready {
                build: BUILD.to_owned(),
            });
        }
        self.session = None;
        self.trailing_zeros = None;
    }

    /// Sends a preview of the startup, if the names and sizes of the files give one.
    fn send_listing_preview(&self, options: &RecoveryOptions) -> Result<(), WorkerError> {
        if let Some(preview) = operations::preview_from_listing(self.input_files()?, options) {
            self.send(&Response::Foreseen(Box::new(preview)));
        }
        Ok(())
    }

    /// Adds one chunk to the recovery result that the page forwards from another worker.
    fn receive_outcome_chunk(&mut self, json: &str) -> Result<(), WorkerError> {
        let ForwardedResponse::Part(chunk) = serde_json::from_str(json)?;
        chunk.merge_into(&mut self.received_outcome);
        Ok(())
    }

    /// Makes the forwarded recovery result the one that questions are answered from.
    fn adopt_received_outcome(
        &mut self,
        options: &RecoveryOptions,
        losses: Option<LossCount>,
    ) -> Result<(), WorkerError> {
        let received = self.received_outcome.take().ok_or(WorkerError::NoOutcome)?;
        let session = self.open_with_options(options, OpenPurpose::Query)?;
        session.set_outcome_from_other_worker(Outcome { losses, ..received }, options);
        Ok(())
    }

    /// Opens and recovers a store, by default at the time `now_ms`. The first result for a large
    /// store may assume that its preallocated space holds only zeros.
    fn open_and_recover(
        &mut self,
        options: RecoveryOptions,
        now_ms: Option<i64>,
    ) -> Result<(), WorkerError> {
        let has_idle_time = self.host.verifies_zeros_when_idle();
        let session = self.open_with_options(&options, OpenPurpose::Recovery)?;
        let options = session.with_default_time(&options, now_ms);
        let is_large = session.input.bytes() >= verify::MIN_STORE_BYTES;
        session
            .cache
            .set_assume_trailing_zeros(has_idle_time && is_large);
        let result = self.recover_and_send_results(&options);
        // Even after an error, zeros may only be assumed while a verification is pending.
        if let Some(session) = &self.session {
            session
                .cache
                .set_assume_trailing_zeros(session.verification.is_some());
        }
        result
    }

    fn import_trailing_zero_offsets(&self) {
        if let (Some(session), Some(tails)) = (&self.session, &self.trailing_zeros)
            && input::options_select_same_files(session.analysis.options(), &tails.asked)
        {
            session.cache.import_trailing_zero_offsets(&tails.starts);
        }
    }

    /// Does the work that must precede the answer to a question: verifies assumed zeros, announces
    /// long reads to the host, and counts the losses.
    fn prepare_for(&mut self, question: &Question) -> Result<(), WorkerError> {
        // The current result may assume zeros in preallocated file space. Verify them before an
        // export, which cannot be corrected later.
        if is_export(question) {
            self.finish_verification()?;
        }
        match question {
            // These simulate further recoveries, or read entire files.
            Question::Beside(_)
            | Question::QuickPlans { .. }
            | Question::Remedies
            | Question::Script { .. }
            | Question::Archive { .. } => self.host.prefetch_input_files(),
            // The count and the picture must agree with the plans.
            Question::Plans | Question::PlansNow => {
                self.host.prefetch_input_files();
                self.count_and_send_losses();
            }
            Question::Losses { .. } | Question::LostTopics | Question::LossLines { .. } => {
                self.count_and_send_losses();
            }
            _ => {}
        }
        Ok(())
    }

    /// Answers a question, and posts its progress and its answer under `id`.
    fn answer_question(&mut self, id: u32, question: Question) -> Result<(), WorkerError> {
        self.prepare_for(&question)?;
        let mut report_progress =
            throttled_progress(self.host.clone(), move |Progress { bytes, of }| {
                Response::Answering { id, bytes, of }
            });
        let mut download = None;
        // The comparisons of nodes and the figures have their own stores. The rest concern the open
        // one.
        let answer = match question {
            Question::OtherNode {
                ours,
                asked: options,
            } => self.compare_with_input_node(&ours, &options, &mut report_progress)?,
            Question::Cluster(options, gone) => {
                let (files, options) = (self.input_files()?, self.options_of_nodes(*options));
                let comparison = compare_nodes_in(files, &options, &gone, &mut report_progress);
                Answer::Replicas(comparison.map(Box::new))
            }
            Question::QuickCluster(options, gone) => {
                let (files, options) = (self.input_files()?, self.options_of_nodes(*options));
                let answer = compare_nodes_quickly_in(files, &options, &gone, &mut report_progress);
                Answer::QuickReplicas(answer.map(|(nodes, is_quick)| (Box::new(nodes), is_quick)))
            }
            Question::NodeMessages {
                options,
                export,
                earlier,
            } => {
                let (files, options) = (self.input_files()?, self.options_of_nodes(*options));
                let progress = &mut report_progress;
                Answer::Messages(session::write_download(&mut download, |file| {
                    let nodes = stores_and_summary_files(files, &options, progress);
                    let (stores, _) = nodes.map_err(|why| {
                        WorkerError::Input(
                            explain_why_not_comparable(&why, Language::English).to_string(),
                        )
                    })?;
                    let summary = messages::export_messages_of_nodes(
                        &stores, &export, &earlier, file, progress,
                    )?;
                    Ok((session::PENDING_URL, summary))
                }))
            }
            Question::ClusterReport { cluster, options } => {
                Answer::Report(cluster_report(*cluster, &options))
            }
            Question::ClusterCapsule {
                cluster,
                with_names,
                page,
            } => {
                let file = download.insert(H::File::default());
                let written = capsule::cluster::write(*cluster, with_names, page.as_deref(), file);
                Answer::Capsule(written.map(|names| (session::PENDING_URL, names)))
            }
            Question::ClusterLink(cluster) => {
                let (with_names, mut zip) = (false, Vec::new());
                let written = capsule::cluster::write(*cluster, with_names, None, &mut zip);
                Answer::Link(written.map(|_| BASE64_URL_SAFE_NO_PAD.encode(zip)))
            }
            Question::Figure { section, state } => Answer::Figure(figure(&section, &state)),
            Question::RepairedStartup => {
                let startup = self.send_repaired_outcome(&mut report_progress);
                Answer::RepairedStartup(startup.map_err(|error| error.to_string()))
            }
            store_question => {
                let now = self.host.now_ms();
                let session = self.current_store()?;
                session
                    .answer(store_question, now, &mut download, &mut report_progress)?
                    .shortened()
            }
        };
        self.host
            .send_response(&Response::Answered { id, answer }, download);
        Ok(())
    }

    /// Sends the outcome of the startup after the advised repair, and returns what a picture of it
    /// needs as well.
    fn send_repaired_outcome(
        &mut self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Box<(Overview, LossMap)>, WorkerError> {
        let host = Rc::clone(&self.host);
        let session = self.current_store()?;
        let is_past = session.is_past();
        let repaired = session.repaired(progress)?;
        let (outcome, losses) = (repaired.outcome()?, repaired.loss_table()?);
        let send = &mut |chunk| host.send_response(&Response::Part(chunk), None);
        OutcomeChunk::split(outcome, send);
        let overview = Overview {
            is_past,
            ..Overview::new(outcome)
        };
        Ok(Box::new((overview, losses.map.clone())))
    }

    /// Compares the consumer offsets `ours` with those of the node in this worker's input.
    fn compare_with_input_node(
        &self,
        ours: &ConsumerOffsets,
        options: &RecoveryOptions,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Answer, WorkerError> {
        let theirs = nodes::read_node_offsets(self.input_files()?, options, progress);
        let comparison = theirs.and_then(|theirs| nodes::compare_nodes(ours, &theirs));
        Ok(Answer::OtherNode(comparison.map(Box::new)))
    }

    /// Each node has its own settings file, so only the version and the startup time are taken from
    /// `asked`.
    fn options_of_nodes(&self, asked: RecoveryOptions) -> RecoveryOptions {
        RecoveryOptions {
            release: asked.release,
            at: asked.at.or(Some(self.host.now_ms())),
            ..RecoveryOptions::default()
        }
    }

    /// Returns the open store. If none is open, opens the best candidate among the input files.
    fn current_store(&mut self) -> Result<&mut StoreSession, WorkerError> {
        let options = match &self.session {
            Some(session) => session.analysis.options().clone(),
            None => RecoveryOptions::default(),
        };
        self.open_with_options(&options, OpenPurpose::Query)
    }

    /// Returns the store that the options select, and opens it if necessary.
    fn open_with_options(
        &mut self,
        options: &RecoveryOptions,
        purpose: OpenPurpose,
    ) -> Result<&mut StoreSession, WorkerError> {
        let is_open = self.session.as_ref().is_some_and(|session| {
            input::options_open_same_store(session.analysis.options(), options)
        });
        if !is_open {
            let session = self.open_session(options, purpose)?;
            if purpose == OpenPurpose::Recovery && self.host.verifies_zeros_when_idle() {
                self.remember_trailing_zero_offsets();
            }
            self.session = Some(session);
            self.import_trailing_zero_offsets();
        }
        self.session_mut()
    }

    /// Saves where the verified trailing zeros of the open store start, so that the next session
    /// need not read them again.
    fn remember_trailing_zero_offsets(&mut self) {
        let Some(session) = &self.session else { return };
        let include_assumed = false;
        self.trailing_zeros = Some(Box::new(TrailingZeroOffsets {
            asked: session.analysis.options().clone(),
            starts: session.cache.trailing_zero_offsets(include_assumed),
            verified: true,
        }));
    }

    /// Opens a store, applies the user's edits and simulated faults, and sends the page a summary.
    fn open_session(
        &self,
        options: &RecoveryOptions,
        purpose: OpenPurpose,
    ) -> Result<StoreSession, WorkerError> {
        let mut progress: Box<dyn FnMut(Progress)> = match purpose {
            OpenPurpose::Recovery => {
                self.host.prefetch_input_files();
                Box::new(throttled_progress(self.host.clone(), progress_response))
            }
            OpenPurpose::Query => Box::new(|_| {}),
        };
        let files = self.input_files()?;
        let stored_result = RepairedResult::find(&files);
        let (mut opened, cache, summaries) =
            input::SUPPORTED.open_with_read_cache(files, options, &mut *progress)?;
        let edited = apply_edits(&opened.store, options)?;
        let input = std::mem::replace(&mut opened.store, edited.store);
        opened.findings.extend(edit_findings(options));
        opened.report_unfinished_repair();
        // That result has real names, so it fits only a capsule that has them too.
        let has_names = opened
            .capsule
            .as_ref()
            .is_some_and(|it| it.has_restored_names);
        let stored_result = if has_names { stored_result } else { Ok(None) };
        let summary = store_summary(
            summaries,
            &opened,
            edited.ineffective,
            !matches!(stored_result, Ok(None)),
        );
        self.send(&Response::Opened(Box::new(summary)));
        let mut analysis = Analysis::new(opened, options, AssessmentScope::default());
        if !options.has_no_store_edits() {
            analysis = analysis.with_unedited_store(edited.held);
        }
        let mut session = StoreSession::new(input, analysis, cache);
        session.stored_result = stored_result;
        Ok(session)
    }

    /// Recovers the open store, and sends the page a preview, the result, the losses and the
    /// retention hazards, each as soon as it is known.
    fn recover_and_send_results(&mut self, options: &RecoveryOptions) -> Result<(), WorkerError> {
        let mut report_progress = throttled_progress(self.host.clone(), progress_response);
        self.session_mut()?.analysis.restart(options);
        self.send_startup_preview()?;
        self.recover_and_send_outcome(&mut report_progress)?;
        let session = self.session_mut()?;
        if session.begin_quickly(&mut report_progress) {
            let (losses, sentence) = session.count_losses_in_scope(&mut report_progress);
            self.send_losses(losses, sentence);
        } else {
            self.count_and_send_losses();
        }
        self.send_retention_hazards();
        Ok(())
    }

    /// Sends a preview of the open store's startup, if its broker gives one.
    fn send_startup_preview(&self) -> Result<(), WorkerError> {
        let analysis = &self
            .session
            .as_ref()
            .ok_or(WorkerError::NothingOpen)?
            .analysis;
        if let Some(preview) = operations::preview_startup(analysis.store(), analysis.options()) {
            self.send(&Response::Foreseen(Box::new(preview)));
        }
        Ok(())
    }

    /// Recovers the open store and sends the outcome. Later questions are answered from it.
    fn recover_and_send_outcome(
        &mut self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(), WorkerError> {
        let startup = self.session_mut()?.analysis.startup(progress);
        let recovery = Rc::clone(startup?);
        let mut outcome = recovery.outcome.clone();
        outcome.options.at = self.session_mut()?.analysis.options().at;
        text::fill_sentences(&mut outcome);
        self.send_outcome(&outcome);
        self.session_mut()?.set_own_recovery(&recovery, outcome);
        Ok(())
    }

    /// Sends a recovery result in chunks, and then tells the page that it is complete.
    fn send_outcome(&mut self, outcome: &Outcome) {
        OutcomeChunk::split(outcome, &mut |chunk| self.send(&Response::Part(chunk)));
        let overview = Box::new(Overview {
            is_past: self.session.as_ref().is_some_and(StoreSession::is_past),
            now_ms: self.session.as_ref().and_then(|session| session.now_ms),
            ..Overview::new(outcome)
        });
        let memory = self.host.used_memory_bytes();
        self.report_verification();
        self.send_trailing_zero_offsets();
        self.send(&Response::Recovered { overview, memory });
    }

    /// Sends the progress of any pending verification, and then the map and the count of losses.
    fn send_losses(&mut self, losses: Option<LossCount>, sentence: String) {
        self.report_verification();
        let lost = self
            .session
            .as_ref()
            .and_then(|session| session.lost.as_ref().ok());
        if let Some(lost) = lost.filter(|lost| lost.map != LossMap::default()) {
            self.send(&Response::LossMap(Box::new(lost.map.clone())));
        }
        self.send(&Response::Counted { losses, sentence });
    }

    fn send_retention_hazards(&mut self) {
        let now = self.host.now_ms();
        let Some(session) = &self.session else { return };
        let at = session.analysis.options().at;
        let forecast = session
            .analysis
            .retention(at.unwrap_or(now))
            .unwrap_or_default();
        if at.is_some() && !forecast.files.is_empty() {
            let lost = session.lost.as_ref().ok();
            let mut map = lost.map(|lost| lost.map.clone()).unwrap_or_default();
            map.expiring = Vec::from_iter(forecast.files);
            self.send(&Response::LossMap(Box::new(map)));
        }
        let mut hazards = forecast.findings;
        hazards.retain(|finding| finding.hazard.is_some());
        if !hazards.is_empty() {
            self.send(&Response::FirstHour { hazards });
        }
    }

    /// Reads the entire log to count the lost messages, and sends the counts to the page. Does
    /// nothing if they are already counted.
    fn count_and_send_losses(&mut self) {
        let mut report_progress = throttled_progress(self.host.clone(), progress_response);
        let counted = self
            .session
            .as_mut()
            .and_then(|session| session.count_losses(&mut report_progress));
        if let Some((losses, sentence)) = counted {
            self.send_losses(losses, sentence);
        }
    }
}

fn figure(section: &str, state: &str) -> Result<Box<Figure>, String> {
    let section = Section::find(section).ok_or_else(|| format!("there is no figure {section}"))?;
    let figure = simulate_figure(&Scene::parse(section, state));
    figure.map(Box::new).map_err(|error| error.to_string())
}

/// Applies the user's edits, and then the simulated writes and faults.
fn apply_edits(
    input: &Store,
    options: &RecoveryOptions,
) -> Result<faults::FaultInjectionResult, WorkerError> {
    let edited = edit::apply(input, &options.edits)?;
    let mut result = faults::apply_actions(&edited, options, &options.actions)?;
    // Without any action, the losses include those of the edits.
    if options.actions.is_empty() {
        result.held = input.clone();
    }
    Ok(result)
}

/// Returns the findings that mark a store as edited, so that an exported report mentions the edits.
fn edit_findings(options: &RecoveryOptions) -> impl Iterator<Item = Finding> {
    let counts = [
        (
            ids::CHANGED_COPY,
            plans::changed_files(&options.edits).len(),
        ),
        (ids::LAB_COPY, options.actions.len()),
    ];
    counts
        .into_iter()
        .filter(|(_, count)| *count > 0)
        .map(|(id, count)| Finding::new(id, Severity::Info, None, facts! { n = count }))
}

/// Returns true if the user takes the answer away, as a file or a link.
fn is_export(question: &Question) -> bool {
    if let Question::AfterRepair(inner) = question {
        return is_export(inner);
    }
    matches!(
        question,
        Question::Json
            | Question::Report(_)
            | Question::ReportWithFigures { .. }
            | Question::Capsule { .. }
            | Question::Link { .. }
            | Question::Messages { .. }
            | Question::RowLines(_)
            | Question::Znodes
            | Question::Sent { .. }
            | Question::Incident(_)
            | Question::Script { .. }
            | Question::Archive { .. }
            | Question::LossLines { .. }
    )
}

fn store_summary(
    summaries: Vec<input::NamedFile>,
    opened: &OpenedStore,
    ineffective_actions: Vec<usize>,
    has_repaired_result: bool,
) -> StoreSummary {
    let directories = opened.store.directories.iter();
    let directories = Vec::from_iter(directories.map(|(path, _)| path.name()));
    let summaries = summary_files(summaries, opened).into_iter();
    StoreSummary {
        node_summaries: summaries.map(|(name, _)| name).collect(),
        saved_cluster: (opened.stores.is_empty())
            .then(|| capsule::cluster::open(&opened.store))
            .flatten(),
        name: match directories.is_empty() {
            true => opened.store.name().to_owned(),
            false => directories.join(", "),
        },
        files: u64_of(opened.store.len()),
        bytes: opened.store.bytes(),
        findings: opened.findings.clone(),
        stores: opened.stores.clone(),
        ineffective_actions,
        conf: opened.conf.clone(),
        lesson: opened.lesson.clone(),
        explained_log: opened.explained_log.clone(),
        capsule: opened.capsule.as_ref().map(|capsule| CapsuleSummary {
            is_whole: capsule.can_be_analysed_again(),
            with_names: capsule.with_names,
            has_restored_names: capsule.has_restored_names,
            choices: capsule.choices.clone(),
            facts: capsule.facts(),
            has_repaired_result,
        }),
    }
}

/// Returns a callback that sends progress to the page, at most every [`PROGRESS_INTERVAL_MS`].
fn throttled_progress<H: WorkerHost>(
    host: Rc<H>,
    as_response: impl Fn(Progress) -> Response,
) -> impl FnMut(Progress) {
    let mut last_sent_ms = 0;
    move |progress| {
        let now = host.now_ms();
        if now.saturating_sub(last_sent_ms) >= PROGRESS_INTERVAL_MS {
            last_sent_ms = now;
            host.send_response(&as_response(progress), None);
        }
    }
}

/// Returns the response that reports the progress of opening, recovering or counting.
fn progress_response(Progress { bytes, of }: Progress) -> Response {
    Response::Progress { bytes, of }
}
