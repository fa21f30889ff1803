//! The back end of the web page: receives requests, calls the library and sends responses. It runs
//! outside the page's thread because a request can take arbitrarily long, and the page terminates
//! it when the result is no longer needed.
//!
//! | module | responsibility |
//! |---|---|
//! | `session` | Holds the state of the open store, and answers questions about it. |
//! | `browse` | Answers the browsing queries, and resumes message searches. |
//! | `verify` | Reads the unused space of the files after a provisional result. |
//!
//! A [`Host`] supplies the environment: a web worker (`src/bin/reader`), or the machine that has
//! the store (`storescope open`).

mod browse;
mod compat;
mod session;
mod verify;

use crate::broker::RecoveryOptions;
use crate::brokers::OpenedStore;
use crate::contents::loss_table::LossTable;
use crate::decode::num::u64_of;
use crate::protocol::{
    Answer, BUILD, CapsuleSummary, OutcomeChunk, Question, Request, Response, StoreSummary,
    TrailingZeroOffsets,
};
use crate::recovery::edit;
use crate::recovery::result::losses::LossCount;
use crate::recovery::result::outcome::{LARGE_LOG_BYTES, StageName};
use crate::recovery::{Finding, Outcome, Progress, Severity, ids};
use crate::store::Store;
use crate::view_model::results::overview::Overview;
use crate::view_model::results::plans;
use crate::view_model::text;
use crate::what_if::assessment::AssessmentScope;
use crate::what_if::{lab, nodes};
use crate::{Analysis, brokers, facts, salvage};
use browse::BrowseState;
use session::StoreSession;
use std::io::Write;
use std::rc::Rc;

/// The environment in which a [`RequestHandler`] runs.
pub trait Host: 'static {
    /// A file for the user to download. It is written first, and then attached to an answer.
    type File: Write + Default;

    /// Returns the input files.
    fn dropped(&self) -> Result<Store, String>;
    /// Hints that all input files will be read soon.
    fn expect_reading(&self);
    /// Sends a response to the page, with an optional attached file.
    fn post(&self, response: &Response, file: Option<Self::File>);
    /// Returns the current time in Unix milliseconds.
    fn now(&self) -> i64;
    /// Returns the memory that this program uses, in bytes.
    fn memory(&self) -> f64;
    /// Returns true if the host calls [`RequestHandler::verify_next_trailing_zeros_chunk`] between
    /// requests. The handler may then send an early result that assumes zeros in preallocated file
    /// space, and verify the zeros later.
    fn has_idle_time(&self) -> bool {
        false
    }
}

/// Handles the page's requests for one store.
pub struct RequestHandler<H: Host> {
    host: Rc<H>,
    open: Option<StoreSession>,
    /// The chunks of another worker's recovery result that have arrived so far. [`Request::Learn`]
    /// signals that they are complete.
    received_outcome: Option<Outcome>,
    /// The offset at which each file's trailing zeros start. Another worker found them, or this one
    /// did before the store was edited.
    zero_tails: Option<Box<TrailingZeroOffsets>>,
}

const NOTHING_OPEN: &str = "no store is open";
/// The minimum interval between progress messages. Each one makes the page redraw, which takes CPU
/// time from the scan.
const PROGRESS_INTERVAL_MS: i64 = 300;

impl<H: Host> RequestHandler<H> {
    /// Creates a handler with no open store.
    pub fn new(host: Rc<H>) -> Self {
        Self {
            host,
            open: None,
            received_outcome: None,
            zero_tails: None,
        }
    }

    fn send(&self, response: &Response) {
        self.host.post(response, None);
    }

    /// Handles one request, and posts the responses to the host. `text` is the string that was
    /// attached to the request.
    pub fn answer(&mut self, request: Request, text: &str) -> Result<(), String> {
        match request {
            Request::Open { build, .. } => {
                if build != BUILD {
                    // Send this worker's build id. The page then detects the version mismatch, and
                    // tells the user.
                    self.send(&Response::Ready {
                        build: BUILD.to_owned(),
                    });
                }
                self.open = None;
                self.zero_tails = None;
            }
            // The host itself stores the added files, so there is nothing to do here.
            Request::Add { .. } => {}
            Request::Recover { asked } => {
                let has_idle_time = self.host.has_idle_time();
                let open = self.open_with_options(&asked, true)?;
                let is_large = open.input.bytes() >= verify::MIN_STORE_BYTES;
                open.cache
                    .set_assume_trailing_zeros(has_idle_time && is_large);
                let recovered = self.recover_and_send_results(asked);
                if let Some(open) = &self.open {
                    open.cache
                        .set_assume_trailing_zeros(open.verification.is_some());
                }
                recovered?;
            }
            Request::Glance { asked } => {
                if let Some(preview) = brokers::preview_from_listing(self.host.dropped()?, &asked) {
                    self.send(&Response::Foreseen(Box::new(preview)));
                }
            }
            Request::Hear => {
                let response = serde_json::from_str(text).map_err(|error| error.to_string())?;
                if let Response::Part(part) = response {
                    part.merge_into(&mut self.received_outcome);
                }
            }
            Request::Learn { asked, losses } => {
                let received = self
                    .received_outcome
                    .take()
                    .ok_or("no outcome was received")?;
                let outcome = Outcome { losses, ..received };
                self.open_with_options(&asked, false)?
                    .set_outcome_from_other_worker(outcome, &asked);
            }
            Request::Ask { id, question } => self.answer_question(id, question)?,
            Request::ZeroTails(tails) => {
                self.zero_tails = Some(tails);
                self.import_trailing_zero_offsets();
            }
        }
        Ok(())
    }

    fn import_trailing_zero_offsets(&self) {
        if let (Some(open), Some(tails)) = (&self.open, &self.zero_tails)
            && brokers::options_select_same_files(open.analysis.options(), &tails.asked)
        {
            open.cache.import_trailing_zero_offsets(&tails.starts);
        }
    }

    fn answer_question(&mut self, id: u32, question: Question) -> Result<(), String> {
        // The current result may assume zeros in preallocated file space. Verify them before an
        // export, which cannot be corrected later.
        if matches!(
            question,
            Question::Json
                | Question::Report(_)
                | Question::Capsule { .. }
                | Question::Link
                | Question::Messages(_)
                | Question::Script { .. }
                | Question::Archive { .. }
                | Question::LossLines { .. }
        ) {
            self.finish_verification()?;
        }
        match question {
            Question::Beside(_)
            | Question::Plans
            | Question::PlansNow
            | Question::Remedies
            | Question::Script { .. }
            | Question::Archive { .. } => self.host.expect_reading(),
            Question::Losses { .. } | Question::LostTopics | Question::LossLines { .. } => {
                self.count_losses();
            }
            _ => {}
        }
        let mut report_progress =
            throttled_progress(self.host.clone(), move |Progress { bytes, of }| {
                Response::Answering { id, bytes, of }
            });
        let (answer, file) = match question {
            Question::OtherNode { ours, asked } => {
                let theirs =
                    nodes::read_node_offsets(self.host.dropped()?, &asked, &mut report_progress);
                let pair = theirs.and_then(|theirs| nodes::compare_nodes(&ours, &theirs));
                (Answer::OtherNode(pair.map(Box::new)), None)
            }
            Question::Replicas => {
                // Each replica has its own settings file, so only the broker release is taken from
                // the open store's options.
                let options = RecoveryOptions {
                    release: self
                        .open
                        .as_ref()
                        .and_then(|open| open.analysis.options().release.clone()),
                    ..RecoveryOptions::default()
                };
                let comparison = salvage::compare_nodes_in_input(
                    self.host.dropped()?,
                    &options,
                    &mut report_progress,
                );
                (Answer::Replicas(comparison.map(Box::new)), None)
            }
            store_question => {
                let now = self.host.now();
                let mut file = None;
                let open = self.current_store()?;
                let answer = open.answer(store_question, now, &mut file, &mut report_progress)?;
                (answer.shortened(), file)
            }
        };
        self.host.post(&Response::Answered { id, answer }, file);
        Ok(())
    }

    /// Returns the open store. If none is open, opens the best candidate among the input files.
    fn current_store(&mut self) -> Result<&mut StoreSession, String> {
        let options = match &self.open {
            Some(open) => open.analysis.options().clone(),
            None => RecoveryOptions::default(),
        };
        self.open_with_options(&options, false)
    }

    /// Returns the store that the options select, and opens it if necessary. `read_all` is true if
    /// a recovery will read the files next.
    fn open_with_options(
        &mut self,
        options: &RecoveryOptions,
        read_all: bool,
    ) -> Result<&mut StoreSession, String> {
        let is_open = self
            .open
            .as_ref()
            .is_some_and(|open| brokers::options_open_same_store(open.analysis.options(), options));
        if !is_open {
            if read_all {
                self.host.expect_reading();
            }
            let mut report_progress = throttled_progress(self.host.clone(), progress_response);
            let mut silent = |_: Progress| {};
            let progress: &mut dyn FnMut(Progress) = if read_all {
                &mut report_progress
            } else {
                &mut silent
            };
            let (opened, cache) = brokers::SUPPORTED
                .open_with_read_cache(self.host.dropped()?, options, progress)
                .map_err(|bad| bad.to_string())?;
            let edited =
                edit::apply(&opened.store, &options.edits).map_err(|error| error.to_string())?;
            let left = lab::apply_actions(&edited, options, &options.actions)
                .map_err(|error| error.to_string())?;
            let store = left.store;
            let mut findings = opened.findings.clone();
            // Add a finding for an edited store, so that an exported report mentions the edits too.
            let files = plans::changed_files(&options.edits).len();
            let changed = [
                (ids::CHANGED_COPY, files),
                (ids::LAB_COPY, options.actions.len()),
            ];
            let changed = changed.into_iter().filter(|(_, n)| *n > 0);
            findings.extend(
                changed.map(|(id, n)| Finding::new(id, Severity::Info, None, facts! { n = n })),
            );
            self.send(&Response::Opened(Box::new(StoreSummary {
                name: store.name().to_owned(),
                files: u64_of(store.len()),
                bytes: store.bytes(),
                findings: findings.clone(),
                stores: opened.stores.clone(),
                conf: opened.conf.clone(),
                lesson: opened.lesson.clone(),
                explained_log: opened.explained_log.clone(),
                capsule: opened.capsule.as_ref().map(|about| CapsuleSummary {
                    is_whole: about.includes_all_store_bytes(),
                    with_names: about.with_names,
                    facts: about.facts(),
                }),
            })));
            if let Some(before) = self
                .open
                .as_ref()
                .filter(|_| read_all && self.host.has_idle_time())
            {
                self.zero_tails = Some(Box::new(TrailingZeroOffsets {
                    asked: before.analysis.options().clone(),
                    starts: before.cache.trailing_zero_offsets(false),
                    verified: true,
                }));
            }
            let input = opened.store.clone();
            let baseline = if options.actions.is_empty() {
                input.clone()
            } else {
                left.held
            };
            let edited = OpenedStore {
                store,
                findings,
                ..opened
            };
            let mut analysis = Analysis::new(edited, options, AssessmentScope::default());
            if !options.has_no_store_edits() {
                analysis = analysis.with_unedited_store(baseline);
            }
            self.open = Some(StoreSession {
                input,
                analysis,
                cache,
                verification: None,
                outcome: None,
                after_load: None,
                after_reput: None,
                is_counted: false,
                lost: Ok(LossTable::default()),
                browse_state: BrowseState::default(),
            });
            self.import_trailing_zero_offsets();
        }
        self.open.as_mut().ok_or_else(|| NOTHING_OPEN.to_owned())
    }

    fn recover_and_send_results(&mut self, options: RecoveryOptions) -> Result<(), String> {
        let open = self.open.as_mut().ok_or(NOTHING_OPEN)?;
        open.analysis.restart(&options);
        let options = open.analysis.options().clone();
        if let Some(preview) = brokers::preview_startup(open.analysis.store(), &options) {
            let response = Response::Foreseen(Box::new(preview));
            self.host.post(&response, None);
        }
        let mut report_progress = throttled_progress(self.host.clone(), progress_response);
        let recovered = open.analysis.startup(&mut report_progress);
        let recovered = recovered.map_err(|bad| bad.to_string())?.clone();
        let outcome = &mut recovered.outcome.clone();
        text::fill_sentences(outcome);
        // Send the recovery result first, so that the page can show it while the lost messages are
        // counted.
        OutcomeChunk::split(outcome, &mut |part| {
            self.host.post(&Response::Part(part), None)
        });
        let overview = Box::new(Overview::new(outcome));
        let memory = self.host.memory();
        self.report_verification();
        self.send_trailing_zero_offsets();
        self.send(&Response::Recovered { overview, memory });
        let open = self.open.as_mut().ok_or(NOTHING_OPEN)?;
        for stage in &recovered.stages {
            let image = Some(stage.after.to_store());
            match stage.name {
                StageName::Load => open.after_load = image,
                StageName::Reput => open.after_reput = image,
                StageName::Shutdown => {}
            }
        }
        open.browse_state = BrowseState::new(outcome, &options);
        let is_small = outcome.ledger.total.bytes <= LARGE_LOG_BYTES;
        open.outcome = Some(outcome.clone());
        open.is_counted = false;
        if is_small {
            self.count_losses();
        } else {
            let (losses, sentence) =
                open.count_losses_skipping_unaffected_files(&mut report_progress);
            self.report_verification();
            self.send_losses(losses, sentence);
        }
        self.send_retention_hazards();
        Ok(())
    }

    fn send_losses(&self, losses: Option<LossCount>, sentence: String) {
        let lost = self.open.as_ref().and_then(|open| open.lost.as_ref().ok());
        if let Some(lost) = lost.filter(|lost| !lost.map.rows.is_empty()) {
            self.send(&Response::LossMap(Box::new(lost.map.clone())));
        }
        self.send(&Response::Counted { losses, sentence });
    }

    fn send_retention_hazards(&mut self) {
        let now = self.host.now();
        let Some(open) = &self.open else { return };
        let at = open.analysis.options().at.unwrap_or(now);
        let hazards = open.retention_hazards(at);
        if !hazards.is_empty() {
            self.send(&Response::FirstHour { hazards });
        }
    }

    /// Reads the entire log to count the lost messages, and sends the counts to the page. Does
    /// nothing if they are already counted.
    fn count_losses(&mut self) {
        let mut report_progress = throttled_progress(self.host.clone(), progress_response);
        let counted = self
            .open
            .as_mut()
            .and_then(|open| open.count_losses(&mut report_progress));
        if let Some((losses, sentence)) = counted {
            self.report_verification();
            self.send_losses(losses, sentence);
        }
    }
}

/// Returns a callback that sends progress to the page, at most every [`PROGRESS_INTERVAL_MS`].
fn throttled_progress<H: Host>(
    host: Rc<H>,
    as_response: impl Fn(Progress) -> Response,
) -> impl FnMut(Progress) {
    let mut last_sent_ms = 0;
    move |progress| {
        let now = host.now();
        if now.saturating_sub(last_sent_ms) >= PROGRESS_INTERVAL_MS {
            last_sent_ms = now;
            host.post(&as_response(progress), None);
        }
    }
}

/// Returns the response that reports the progress of opening, recovering or counting.
fn progress_response(Progress { bytes, of }: Progress) -> Response {
    Response::Progress { bytes, of }
}

#[doc(hidden)]
pub use compat::root::*;
