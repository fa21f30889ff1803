//! Queues the background jobs and keeps their results. The jobs simulate other releases, repair
//! plans and the user's own edits, and build repair scripts. They run one at a time in workers, so
//! that the page stays responsive.

use crate::app::query;
use crate::app::query_sender::ComparisonWorkerEvent;
use crate::app::state::{LoadedStore, PtrEqRc};
use crate::app::views::ViewProps;
use std::collections::{BTreeMap, VecDeque};
use storescope_language::Language;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::plan::{Plan, Repair};
use storescope_model::what_if::WhatIf;
use storescope_view::compare::release_groups::{self, ReleaseDifferences};
use storescope_view::compare::side_by_side::RecoveryComparison;
use storescope_view::report::script::Script;
use yew::Callback;

/// Stores up to this size are compared across releases automatically. Each comparison reads the
/// store again, so a larger store is compared only when the user asks.
const MAX_AUTOMATIC_BYTES: u64 = 256 << 20;

/// A request to start or stop a background simulation, or an event from the worker that runs it.
pub enum BackgroundRunMsg {
    /// Queues a job, unless it is already running or queued.
    Enqueue(BackgroundJob),
    Worker(ComparisonWorkerEvent<BackgroundJobResult>),
    Stop,
}

/// The comparison with another recovery, or the reason why that recovery failed.
pub type ComparisonResult = Result<PtrEqRc<RecoveryComparison>, String>;

/// The queue of background simulations (other releases, repair plans and the user's edits), and
/// their results.
#[derive(Clone, Default, PartialEq)]
pub struct BackgroundSimulationQueue {
    /// The releases, oldest first, in groups that recover identically. It is empty until the worker
    /// has replied.
    pub release_groups: Vec<Vec<String>>,
    /// The finished comparisons, by full release name.
    pub by_release: BTreeMap<String, ComparisonResult>,
    pub plans: Option<Result<PtrEqRc<Vec<Plan>>, String>>,
    /// True if the `plans` leave out the old files of a large log.
    pub is_quick: bool,
    /// The generated scripts and their download URLs, by plan index.
    pub scripts: BTreeMap<usize, Result<PtrEqRc<(Script, String)>, String>>,
    /// The download URLs of repaired stores, by plan index. They become invalid when the worker
    /// ends.
    pub archives: BTreeMap<usize, Result<String, String>>,
    pub repairs: Option<Result<PtrEqRc<Vec<Repair>>, String>>,
    /// The edits that the user simulated most recently, and the result of that simulation.
    pub latest_what_if: Option<(WhatIf, ComparisonResult)>,
    pub running: Option<BackgroundJob>,
    waiting: VecDeque<BackgroundJob>,
    /// True if the user has cancelled the background simulations, or if `stop_error` is set.
    pub is_stopped: bool,
    /// The error that prevented the comparison of releases from starting.
    pub stop_error: Option<String>,
}

/// One job for a worker.
#[derive(Clone, Debug, PartialEq)]
pub enum BackgroundJob {
    /// Finds the groups of releases that recover identically, among those that are compatible with
    /// the files and all later ones. Its result queues one `Release` job for each other group.
    ReleaseGroups,
    /// Simulates one broker release, given by its full name.
    Release(String),
    /// Searches for repair plans that lose fewer messages than an unrepaired startup.
    Plans,
    /// Does that without the old files of a large log, for an answer in the meantime.
    QuickPlans,
    /// Generates the shell script that carries out the repair plan with this index.
    Script(usize),
    /// Builds an archive of the store as the repair plan with this index leaves it.
    Archive(usize),
    /// Lists the repairs that the user can apply to a copy.
    Repairs,
    /// Simulates the user's own edits.
    WhatIf(Box<WhatIf>),
}

/// The result of the [`BackgroundJob`] variant of the same name.
pub enum BackgroundJobResult {
    ReleaseGroups(Vec<Vec<String>>),
    Release(String, ComparisonResult),
    Plans(Result<PtrEqRc<Vec<Plan>>, String>),
    QuickPlans(Option<PtrEqRc<Vec<Plan>>>),
    Script(usize, Result<PtrEqRc<(Script, String)>, String>),
    Archive(usize, Result<String, String>),
    Repairs(Result<PtrEqRc<Vec<Repair>>, String>),
    WhatIf(Box<WhatIf>, ComparisonResult),
}

/// A group of releases that recover identically, and its comparison with the shown recovery.
pub struct ReleaseGroup<'a> {
    pub releases: &'a [String],
    /// The full name of the release that is simulated for the group.
    pub representative: String,
    /// `None` until the simulation has finished.
    pub result: Option<&'a ComparisonResult>,
}

impl<'a> ReleaseGroup<'a> {
    /// Returns the comparison, if the simulation has succeeded.
    pub fn comparison(&self) -> Option<&'a RecoveryComparison> {
        self.result?.as_deref().ok()
    }
}

/// The error for a job that needs a repair plan which has not been found.
struct MissingPlan;

impl BackgroundSimulationQueue {
    /// Creates the state with no jobs. If the user has stopped them, it keeps the `quick_plans`.
    pub fn idle(is_stopped: bool, quick_plans: Option<PtrEqRc<Vec<Plan>>>) -> Self {
        let plans = quick_plans.filter(|_| is_stopped).map(Ok);
        Self {
            is_stopped,
            is_quick: plans.is_some(),
            plans,
            ..Self::default()
        }
    }

    /// Returns true while the quick plans are shown, and the complete ones are being searched.
    pub fn is_provisional(&self) -> bool {
        self.is_quick && self.is_pending(&BackgroundJob::Plans)
    }

    /// Returns true if the store is small enough that its recovery is simulated for all other
    /// broker releases without the user asking.
    pub fn should_auto_compare_releases(loaded: &LoadedStore) -> bool {
        recovery_reached_verdict(loaded)
            && loaded.summary.bytes <= MAX_AUTOMATIC_BYTES
            && !loaded.outcome.has_many_files()
    }

    /// Handles a message and starts the next job. Returns true if the state has changed.
    pub fn update(
        &mut self,
        msg: BackgroundRunMsg,
        props: &ViewProps,
        on_event: Callback<ComparisonWorkerEvent<BackgroundJobResult>>,
    ) -> bool {
        match msg {
            BackgroundRunMsg::Enqueue(job) => self.enqueue(job),
            BackgroundRunMsg::Stop => {
                // The queue is cleared when the `Stopped` event arrives.
                props.comparison_worker.stop();
                return false;
            }
            // The screen that owns this queue records the progress.
            BackgroundRunMsg::Worker(ComparisonWorkerEvent::Progress { .. }) => return false,
            BackgroundRunMsg::Worker(ComparisonWorkerEvent::Finished(result)) => {
                self.running = None;
                if let Some(result) = result {
                    self.record_job_result(result, &props.loaded);
                }
            }
            BackgroundRunMsg::Worker(ComparisonWorkerEvent::Failed(reason)) => {
                let job = self.running.take();
                self.record_job_error(job, reason);
            }
            BackgroundRunMsg::Worker(ComparisonWorkerEvent::Stopped) => {
                self.running = None;
                self.waiting.clear();
                // The download URLs became invalid when the worker ended.
                self.archives.clear();
                self.is_stopped = true;
                self.stop_error = None;
            }
        }
        self.start_next_job(props, on_event);
        true
    }

    fn enqueue(&mut self, job: BackgroundJob) {
        self.is_stopped = false;
        self.stop_error = None;
        if !self.is_pending(&job) {
            self.waiting.push_back(job);
        }
    }

    /// Returns true if the job is running or queued.
    pub fn is_pending(&self, job: &BackgroundJob) -> bool {
        self.running.as_ref() == Some(job) || self.waiting.contains(job)
    }

    /// Stores a job's result. Once the groups of releases are known, queues one simulation for
    /// each other group that has no successful result yet.
    fn record_job_result(&mut self, result: BackgroundJobResult, loaded: &LoadedStore) {
        match result {
            BackgroundJobResult::ReleaseGroups(groups) => {
                self.release_groups = groups;
                for release in self.releases_to_run(loaded) {
                    self.enqueue(BackgroundJob::Release(release));
                }
            }
            BackgroundJobResult::Release(release, comparison) => {
                self.by_release.insert(release, comparison);
            }
            BackgroundJobResult::Plans(plans) => {
                (self.plans, self.is_quick) = (Some(plans), false);
                // These may have been built from the quick plans.
                self.scripts.clear();
                self.archives.clear();
            }
            BackgroundJobResult::QuickPlans(plans) => {
                self.is_quick = plans.is_some();
                self.plans = plans.map(Ok);
            }
            BackgroundJobResult::Script(plan_index, script) => {
                self.scripts.insert(plan_index, script);
            }
            BackgroundJobResult::Archive(plan_index, url) => {
                self.archives.insert(plan_index, url);
            }
            BackgroundJobResult::Repairs(repairs) => self.repairs = Some(repairs),
            BackgroundJobResult::WhatIf(what_if, comparison) => {
                self.latest_what_if = Some((*what_if, comparison))
            }
        }
    }

    fn record_job_error(&mut self, job: Option<BackgroundJob>, error: String) {
        match job {
            Some(BackgroundJob::Release(release)) => {
                self.by_release.insert(release, Err(error));
            }
            Some(BackgroundJob::Plans | BackgroundJob::QuickPlans) => self.plans = Some(Err(error)),
            Some(BackgroundJob::Archive(plan)) => {
                self.archives.insert(plan, Err(error));
            }
            Some(BackgroundJob::Repairs) => self.repairs = Some(Err(error)),
            Some(BackgroundJob::WhatIf(what_if)) => {
                self.latest_what_if = Some((*what_if, Err(error)))
            }
            Some(BackgroundJob::Script(plan)) => {
                self.scripts.insert(plan, Err(error));
            }
            Some(BackgroundJob::ReleaseGroups) | None => {
                self.is_stopped = true;
                self.stop_error = Some(error);
            }
        }
    }

    /// Starts the first waiting job, unless one is running. Jobs for missing plans are discarded.
    fn start_next_job(
        &mut self,
        props: &ViewProps,
        on_event: Callback<ComparisonWorkerEvent<BackgroundJobResult>>,
    ) {
        while self.running.is_none()
            && let Some(job) = self.waiting.pop_front()
        {
            if self.send_job(job.clone(), props, &on_event).is_ok() {
                self.running = Some(job);
            }
        }
    }

    /// Returns the repair plans, best first, if the search for them has succeeded.
    pub fn found_plans(&self) -> Option<&[Plan]> {
        Some(self.plans.as_ref()?.as_ref().ok()?.as_slice())
    }

    /// Sends the query for a job. `on_event` receives its progress and its result. Fails without
    /// sending anything if the job needs a repair plan that is not available.
    fn send_job(
        &self,
        job: BackgroundJob,
        props: &ViewProps,
        on_event: &Callback<ComparisonWorkerEvent<BackgroundJobResult>>,
    ) -> Result<(), MissingPlan> {
        let plans = self.found_plans().ok_or(MissingPlan);
        let worker = &props.comparison_worker;
        match job {
            BackgroundJob::ReleaseGroups => worker.send(
                query::ReleaseGroups,
                on_event,
                BackgroundJobResult::ReleaseGroups,
            ),
            BackgroundJob::Release(release) => {
                let what_if = WhatIf::with_release(&props.loaded.options, release.clone());
                worker.send(query::CompareWhatIf { what_if }, on_event, move |reply| {
                    BackgroundJobResult::Release(release.clone(), share_comparison(reply))
                });
            }
            BackgroundJob::Plans => request_repair_plans(props, on_event.clone()),
            BackgroundJob::QuickPlans => request_quick_plans(props, on_event.clone()),
            BackgroundJob::Script(plan_index) => {
                let query = script_query(plans?, plan_index, props.language).ok_or(MissingPlan)?;
                worker.send(query, on_event, move |reply| {
                    BackgroundJobResult::Script(plan_index, reply.map(PtrEqRc::new))
                });
            }
            BackgroundJob::Archive(plan_index) => {
                let plan = plans?.get(plan_index).ok_or(MissingPlan)?;
                let steps = plan.steps().cloned().collect();
                worker.send(query::ExportArchive { steps }, on_event, move |reply| {
                    BackgroundJobResult::Archive(plan_index, reply)
                });
            }
            BackgroundJob::Repairs => worker.send(query::Repairs, on_event, |reply| {
                BackgroundJobResult::Repairs(reply.map(PtrEqRc::new))
            }),
            BackgroundJob::WhatIf(what_if) => {
                let query = query::CompareWhatIf {
                    what_if: WhatIf::clone(&what_if),
                };
                worker.send(query, on_event, move |reply| {
                    BackgroundJobResult::WhatIf(what_if.clone(), share_comparison(reply))
                });
            }
        }
        Ok(())
    }

    /// Returns the groups of releases that recover identically, except the group of the shown
    /// release.
    pub fn other_release_groups<'o>(
        &'o self,
        loaded: &'o LoadedStore,
    ) -> impl Iterator<Item = ReleaseGroup<'o>> {
        let outcome = &loaded.outcome;
        self.release_groups
            .iter()
            .filter(|releases| !release_groups::is_simulated_with_any_release(outcome, releases))
            .filter_map(|releases| {
                let representative = outcome.broker.release_option(releases.first()?);
                let result = self.by_release.get(&representative);
                Some(ReleaseGroup {
                    releases,
                    representative,
                    result,
                })
            })
    }

    /// Returns one release of each other group that has not been simulated successfully.
    fn releases_to_run(&self, loaded: &LoadedStore) -> Vec<String> {
        self.other_release_groups(loaded)
            .filter(|group| group.comparison().is_none())
            .map(|group| group.representative)
            .collect()
    }

    /// Returns how each other group of releases differs from the shown recovery, or `None` until
    /// all groups have been simulated successfully.
    pub fn all_release_differences<'o>(
        &'o self,
        loaded: &'o LoadedStore,
    ) -> Option<Vec<ReleaseDifferences<'o>>> {
        if self.release_groups.is_empty() {
            return None;
        }
        self.other_release_groups(loaded)
            .map(|group| {
                Some(ReleaseDifferences {
                    releases: group.releases,
                    differs: &group.comparison()?.differs,
                })
            })
            .collect()
    }
}

/// Returns the query for the script of the plan at `plan_index`, or `None` if that plan or the
/// unrepaired startup is not among `plans`.
pub fn script_query(
    plans: &[Plan],
    plan_index: usize,
    language: Language,
) -> Option<query::ExportScript> {
    Some(query::ExportScript {
        plan: Box::new(plans.get(plan_index)?.clone()),
        unrepaired: Plan::unrepaired(plans)?.expect,
        language,
    })
}

/// Asks the recovery worker for the repair plans, not the comparison worker. The recovery worker
/// has already read the store, and it keeps the repair plans for the exports.
fn request_repair_plans(
    props: &ViewProps,
    on_event: Callback<ComparisonWorkerEvent<BackgroundJobResult>>,
) {
    let is_about_to_start = props.loaded.is_users_live_store();
    props
        .queries
        .send(query::Plans { is_about_to_start }, move |reply| {
            let result = BackgroundJobResult::Plans(reply.map(PtrEqRc::new));
            on_event.emit(ComparisonWorkerEvent::Finished(Some(result)));
        });
}

fn request_quick_plans(
    props: &ViewProps,
    on_event: Callback<ComparisonWorkerEvent<BackgroundJobResult>>,
) {
    let is_about_to_start = props.loaded.is_users_live_store();
    let query = query::QuickPlans { is_about_to_start };
    props.queries.send(query, move |reply| {
        let result = BackgroundJobResult::QuickPlans(reply.map(PtrEqRc::new));
        on_event.emit(ComparisonWorkerEvent::Finished(Some(result)));
    });
}

fn share_comparison(reply: Result<Box<RecoveryComparison>, String>) -> ComparisonResult {
    reply.map(|comparison| PtrEqRc::new(*comparison))
}

/// Returns true unless the store is unreadable. An unreadable store gets no verdict, and simulating
/// other releases would fail too.
pub fn recovery_reached_verdict(loaded: &LoadedStore) -> bool {
    loaded.outcome.end.kind != EndKind::Unreadable
}
