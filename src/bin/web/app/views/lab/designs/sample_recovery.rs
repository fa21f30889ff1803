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
    request: RecoveryOptions,
    /// `None` before the files arrive, and again once the result is complete.
    worker: Option<WorkerConnection>,
    outcome: Option<Outcome>,
    pub side: Option<Result<Rc<DesignComparisonColumn>, FailureCause>>,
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
            request: RecoveryOptions {
                release: Some(release.to_owned()),
                ..RecoveryOptions::default()
            },
            worker: None,
            outcome: None,
            side: None,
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
                if let Err(why) = self.start_worker(files, on_event) {
                    self.fail(FailureCause::WorkerCrash(CrashReason::Error(why)));
                }
            }
            Err(why) => self.fail(FailureCause::Fetch(why)),
        }
    }

    fn start_worker(
        &mut self,
        files: InputFiles,
        on_event: Callback<WorkerEvent>,
    ) -> Result<(), String> {
        let worker = WorkerConnection::start("recover", on_event)?;
        worker.open_store(&files.into());
        let options = self.request.clone();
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
            WorkerEvent::Part(part, _) => {
                part.merge_into(&mut self.outcome);
                return false;
            }
            WorkerEvent::Crashed(death) => self.fail(FailureCause::WorkerCrash(death)),
            WorkerEvent::Response(response) => match *response {
                Response::Answered { answer, .. } => {
                    let Some(Ok(lost)) = query::Losses::reply_from(answer) else {
                        return false;
                    };
                    let side = self
                        .outcome
                        .take()
                        .map(|outcome| DesignComparisonColumn::new(outcome, &lost.rows));
                    self.side = side.map(|side| Ok(Rc::new(side)));
                    self.worker = None;
                }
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
        self.side = Some(Err(error));
    }
}
