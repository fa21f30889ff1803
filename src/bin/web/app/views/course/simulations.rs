//! Keeps the simulation of each figure up to date with the route, in a worker of its own.

use crate::app::crash_reason::CrashReason;
use crate::app::query::{Query, SimulateFigure};
use crate::app::state::{FailureCause, PtrEqRc};
use crate::app::worker_link::{WorkerConnection, WorkerEvent};
use std::collections::BTreeMap;
use std::rc::Rc;
use storescope::course::essay::{Essay, Section};
use storescope::course::figure::Figure;
use storescope::course::scene::Scene;
use storescope::protocol::Response;
use storescope::view_model::navigation::course::CourseRoute;
use yew::Callback;

/// A figure with the scene for which it was simulated. The controls may have moved since.
pub struct Simulated {
    pub scene: Scene,
    pub figure: Box<Figure>,
}

#[derive(Default)]
pub struct Simulations {
    /// `None` after a failure.
    worker: Option<WorkerConnection>,
    /// The worker gets one scene at a time, so that a dragged slider leaves no backlog.
    running: Option<Scene>,
    finished: BTreeMap<&'static str, PtrEqRc<Simulated>>,
    pub failure: Option<FailureCause>,
}

impl Simulations {
    pub fn start(on_event: Callback<WorkerEvent>) -> Self {
        let mut simulations = Self::default();
        match WorkerConnection::start("figures", on_event) {
            Ok(worker) => {
                // `storescope open` chooses the kind of worker by the first store that it opens.
                worker.open_store(&Rc::default());
                simulations.worker = Some(worker);
            }
            Err(error) => simulations.fail(FailureCause::WorkerCrash(CrashReason::Error(error))),
        }
        simulations
    }

    pub fn latest(&self, section: &Section) -> Option<PtrEqRc<Simulated>> {
        self.finished.get(section.id).cloned()
    }

    /// Starts the simulation of the first figure that is out of date, unless one is running.
    pub fn request(&mut self, route: &CourseRoute) {
        let (Some(worker), None) = (&self.worker, &self.running) else {
            return;
        };
        // One exercise replaces the other, and a wait would take the focus from its button.
        let exercises = (route.essay.is_none()).then(|| Essay::ALL.map(Essay::random_exercise));
        let exercises = exercises.into_iter().flatten();
        let sections = route.sections().iter().chain(exercises);
        let mut scenes = sections.map(|section| route.scene(section));
        self.running = scenes.find(|scene| {
            let latest = self.finished.get(scene.section.id);
            latest.is_none_or(|latest| latest.scene.store_state() != scene.store_state())
        });
        if let Some(scene) = &self.running {
            worker.send_single_query(SimulateFigure {
                section: scene.section.id.to_owned(),
                state: scene.store_state(),
            });
        }
    }

    pub fn receive(&mut self, event: WorkerEvent) {
        let reply = match event {
            WorkerEvent::Crashed(reason) => return self.fail(FailureCause::WorkerCrash(reason)),
            WorkerEvent::Part(..) => None,
            WorkerEvent::Response(response) => match *response {
                Response::Answered { answer, .. } => SimulateFigure::reply_from(answer),
                Response::Failed { why } => Some(Err(why)),
                _ => None,
            },
        };
        match reply {
            Some(Ok(figure)) => self.finished.extend(
                self.running
                    .take()
                    .map(|scene| (scene.section.id, PtrEqRc::new(Simulated { scene, figure }))),
            ),
            Some(Err(error)) => self.fail(FailureCause::RequestFailed(error)),
            None => {}
        }
    }

    fn fail(&mut self, cause: FailureCause) {
        self.worker = None;
        self.failure = Some(cause);
    }
}
