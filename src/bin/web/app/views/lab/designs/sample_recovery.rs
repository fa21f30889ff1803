//! Recovers one sample for the design comparison. A dedicated worker recovers the files and lists
//! the lost messages.

use crate::app::crash_reason::CrashReason;
use crate::app::input::{self, InputFiles};
use crate::app::query::{self, Query};
use crate::app::state::FailureCause;
use crate::app::worker_link::{WorkerConnection, WorkerEvent};
use crate::landing::fetch;
use std::rc::Rc;
use storescope::broker::RecoveryOptions;
use storescope::language::Language;
use storescope::protocol::{Request, Response};
use storescope::recovery::Outcome;
use storescope::view_model::compare::designs::DesignComparisonColumn;
use yew::Callback;

/// The recovery of one broker's sample, from fetching its files to the finished result.
pub struct SampleRecovery {
    options: RecoveryOptions,
    /// `None` before the files arrive, and again once the result is complete.
    worker: Option<WorkerConnection>,
    outcome: Option<Outcome>,
    pub result: Option<Result<Rc<DesignComparisonColumn>, FailureCause>>,
}

/// The number of lost messages to fetch. No crash scenario of the comparison loses more.
const MAX_LOST: u64 = 1000;

/// Fetches a sample's files, and the English texts for describing a recovery, which are not
/// compiled into the page.
pub async fn fetch_sample_files(sample: String) -> Result<InputFiles, String> {
    fetch::load_localized_texts(Language::English).await?;
    input::load_sample(&sample).await
}

impl SampleRecovery {
    /// Prepares a recovery with the given release.
    pub fn with_release(release: &str) -> Self {
        Self {
            options: RecoveryOptions {
                release: Some(release.to_owned()),
                ..RecoveryOptions::default()
            },
            worker: None,
            outcome: None,
            result: None,
        }
    }

    /// Starts the worker once the files have arrived, or records why they did not.
    pub fn on_files_fetched(
        &mut self,
        files: Result<InputFiles, String>,
        on_event: Callback<WorkerEvent>,
    ) {
        match files {
            Ok(files) => {
                if let Err(error) = self.start_worker(files, on_event) {
                    self.fail(FailureCause::WorkerCrash(CrashReason::Error(error)));
                }
            }
            Err(error) => self.fail(FailureCause::Fetch(error)),
        }
    }

    fn start_worker(
        &mut self,
        files: InputFiles,
        on_event: Callback<WorkerEvent>,
    ) -> Result<(), String> {
        let worker = WorkerConnection::start("recover", on_event)?;
        worker.open_store(&files.into());
        let options = self.options.clone();
        worker.send(Request::Recover { asked: options });
        worker.send_single_query(query::Losses {
            filter: Box::default(),
            from: 0,
            count: MAX_LOST,
        });
        self.worker = Some(worker);
        Ok(())
    }

    /// Handles a worker event. Returns true if there is something new to show.
    pub fn on_worker_event(&mut self, event: WorkerEvent) -> bool {
        match event {
            WorkerEvent::Part(chunk, _) => {
                chunk.merge_into(&mut self.outcome);
                return false;
            }
            WorkerEvent::Crashed(reason) => self.fail(FailureCause::WorkerCrash(reason)),
            WorkerEvent::Response(response) => match *response {
                Response::Answered { answer, .. } => match query::Losses::reply_from(answer) {
                    Some(Ok(losses)) => {
                        self.result = self.outcome.take().map(|outcome| {
                            Ok(Rc::new(DesignComparisonColumn::new(outcome, &losses.rows)))
                        });
                        self.worker = None;
                    }
                    Some(Err(error)) => self.fail(FailureCause::RequestFailed(error.to_string())),
                    None => return false,
                },
                Response::Failed { why } | Response::Died { why } => {
                    self.fail(FailureCause::RequestFailed(why));
                }
                _ => return false,
            },
        }
        true
    }

    fn fail(&mut self, error: FailureCause) {
        self.worker = None;
        self.result = Some(Err(error));
    }
}
