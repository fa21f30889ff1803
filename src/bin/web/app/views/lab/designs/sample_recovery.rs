//! Recovers one sample for the design comparison. A dedicated worker recovers the files and lists
//! the lost messages.

use crate::app::crash_reason::CrashReason;
use crate::app::input::{self, InputFiles};
use crate::app::query::{self, Query};
use crate::app::state::FailureCause;
use crate::app::worker_link::{WorkerConnection, WorkerEvent};
use crate::landing::fetch;
use std::rc::Rc;
use storescope_language::Language;
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_view::compare::designs::DesignComparisonColumn;
use storescope_view::protocol::{Request, Response};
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
                false
            }
            WorkerEvent::Crashed(reason) => {
                self.fail(FailureCause::WorkerCrash(reason));
                true
            }
            WorkerEvent::Response(response) => self.on_response(*response),
        }
    }

    /// Ends the recovery if the response is a failure or the list of losses, and then returns true.
    fn on_response(&mut self, response: Response) -> bool {
        let reply = match response {
            Response::Answered { answer, .. } => query::Losses::reply_from(answer)
                .map(|reply| reply.map_err(|error| error.to_string())),
            Response::Failed { why } | Response::Died { why } => Some(Err(why)),
            _ => None,
        };
        match reply {
            None => return false,
            Some(Err(error)) => self.fail(FailureCause::RequestFailed(error)),
            Some(Ok(losses)) => {
                // The losses are requested after the recovery, so its outcome has arrived.
                self.result = self
                    .outcome
                    .take()
                    .map(|outcome| Ok(Rc::new(DesignComparisonColumn::new(outcome, &losses.rows))));
                self.worker = None;
            }
        }
        true
    }

    fn fail(&mut self, error: FailureCause) {
        self.worker = None;
        self.result = Some(Err(error));
    }
}
