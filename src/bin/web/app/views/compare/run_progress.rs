//! Shows the progress of the current background simulation, with a button to stop it.

use super::background_runs::{BackgroundJob, BackgroundRunMsg};
use crate::app::views::ViewProps;
use storescope_language::keys;
use storescope_model::facts;
use yew::prelude::*;

/// The properties of a view that starts background simulations, such as those of other releases or
/// repair plans.
#[derive(Clone, PartialEq, Properties)]
pub struct BackgroundRunProps {
    pub view: ViewProps,
    /// The bytes that the running background simulation has read so far, and the total to read.
    pub progress: Option<(u64, u64)>,
    /// Starts and stops background jobs.
    pub job_queue: Callback<BackgroundRunMsg>,
}

impl BackgroundRunProps {
    /// Returns a click handler that queues a job.
    pub fn enqueue_on_click(&self, job: BackgroundJob) -> Callback<MouseEvent> {
        self.job_queue
            .reform(move |_| BackgroundRunMsg::Enqueue(job.clone()))
    }
}

/// Renders the progress of the running background simulation, or nothing if none is running.
pub fn render_run_progress(props: &BackgroundRunProps) -> Html {
    let Some(job) = &props.view.background.running else {
        return html! {};
    };
    let (bytes_read, total_bytes) = props.progress.unzip();
    let stop = props
        .job_queue
        .reform(|_: MouseEvent| BackgroundRunMsg::Stop);
    html! {
        <>
            <progress max={total_bytes.map(|bytes| bytes.max(1).to_string())}
                      value={bytes_read.map(|bytes| bytes.to_string())} />
            <span class="quiet" role="status">{ progress_text(job, props) }</span>
            // The search for repair plans needs no stop button here. It is an ordinary query, so it
            // gets the cancel button for slow queries.
            if !matches!(job, BackgroundJob::Plans | BackgroundJob::QuickPlans) {
                <button class="small" id="beside-stop" onclick={stop}>
                    { props.view.language.text(keys::BESIDE_STOP) }
                </button>
            }
        </>
    }
}

/// Describes the running job, with the number of bytes it has read once that is known.
fn progress_text(job: &BackgroundJob, props: &BackgroundRunProps) -> String {
    let ViewProps {
        loaded, language, ..
    } = &props.view;
    let (plain_key, progress_key) = match job {
        BackgroundJob::ReleaseGroups => return language.text(keys::BESIDE_FINDING).to_owned(),
        BackgroundJob::Plans | BackgroundJob::QuickPlans => {
            (keys::PLANS_RUNNING, keys::PLANS_RUNNING_OF)
        }
        BackgroundJob::Repairs | BackgroundJob::WhatIf(_) => {
            (keys::BY_HAND_RUNNING, keys::BY_HAND_RUNNING_OF)
        }
        BackgroundJob::Script(_) => (keys::PLANS_SCRIPT_MAKING, keys::PLANS_SCRIPT_MAKING_OF),
        BackgroundJob::Archive(_) => (keys::PLANS_ARCHIVE_MAKING, keys::PLANS_ARCHIVE_MAKING_OF),
        BackgroundJob::Release(_) => (keys::BESIDE_RUNNING, keys::BESIDE_RUNNING_OF),
    };
    // Only the texts for a release's simulation have a placeholder for its name.
    let release = match job {
        BackgroundJob::Release(release) => loaded.outcome.broker.display_name(release),
        _ => String::new(),
    };
    match props.progress {
        None => language.plain(plain_key, &facts! { release = release }),
        Some((bytes, total)) => {
            let facts = facts! { release = release, bytes = bytes, of = total };
            language.plain(progress_key, &facts)
        }
    }
}
