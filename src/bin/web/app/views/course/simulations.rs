//! Keeps the simulation of each figure up to date with the route, in a worker of its own.

use crate::app::crash_reason::CrashReason;
use crate::app::query::{Query, SimulateFigure};
use crate::app::state::FailureCause;
use crate::app::worker_link::{WorkerConnection, WorkerEvent};
use std::collections::BTreeMap;
use std::rc::Rc;
use storescope_view::course::scene::Scene;
use storescope_view::essay::Simulated;
use storescope_view::protocol::Response;
use yew::Callback;

#[derive(Default)]
pub struct Simulations {
    /// `None` after a failure.
    worker: Option<WorkerConnection>,
    /// The worker gets one scene at a time, so that a dragged slider leaves no backlog.
    running: Option<Scene>,
    pub finished: BTreeMap<&'static str, Simulated>,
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

    /// Returns the figure of a scene, unless it is out of date.
    pub fn current(&self, scene: &Scene) -> Option<&Simulated> {
        self.finished
            .get(scene.section.id)
            .filter(|latest| latest.is_of(scene))
    }

    /// Starts the simulation of the first figure that is out of date, unless one is running.
    pub fn request(&mut self, mut scenes: impl Iterator<Item = Scene>) {
        let (Some(worker), None) = (&self.worker, &self.running) else {
            return;
        };
        self.running = scenes.find(|scene| self.current(scene).is_none());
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
            Some(Ok(figure)) => self.finished.extend(self.running.take().map(|scene| {
                (
                    scene.section.id,
                    Simulated {
                        scene,
                        figure: *figure,
                    },
                )
            })),
            Some(Err(error)) => self.fail(FailureCause::RequestFailed(error)),
            None => {}
        }
    }

    pub fn fail(&mut self, cause: FailureCause) {
        self.worker = None;
        self.failure = Some(cause);
    }
}
