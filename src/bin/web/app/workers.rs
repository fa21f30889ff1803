//! Manages the three web workers. The recovery worker simulates the recovery. The inspection worker
//! answers queries in the meantime. The comparison worker is started on demand, to simulate other
//! releases or edits.
//!
//! Only the recovery worker has the files as they are after recovery, so it answers queries about
//! that state. The inspection worker answers all other queries.

use super::input::InputFiles;
use super::state::{LoadedStore, PtrEqRc};
use super::worker_link::{WorkerConnection, WorkerEvent};
use std::rc::Rc;
use storescope_model::broker::RecoveryOptions;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_view::protocol::{OutcomeDetail, Question, Request, TrailingZeroOffsets};
use yew::Callback;

/// Identifies one of the workers by its job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkerRole {
    Recover,
    Inspect,
    Compare,
}

impl WorkerRole {
    /// Returns the worker that can answer a query. Only the recovery worker has the files as they
    /// are after recovery.
    pub fn for_query(question: &Question) -> Self {
        match question.required_snapshot() {
            StoreSnapshotPoint::AfterLoad | StoreSnapshotPoint::AfterReput => Self::Recover,
            StoreSnapshotPoint::Before | StoreSnapshotPoint::Missing => Self::Inspect,
        }
    }

    /// Returns the worker's name. `static/worker.js` recognises the recovery worker by it, and
    /// debuggers show it.
    fn name(self) -> &'static str {
        match self {
            Self::Recover => "recover",
            Self::Inspect => "inspect",
            Self::Compare => "compare",
        }
    }
}

/// The running workers, and the state that a new worker needs.
pub struct Workers {
    on_event: Callback<(WorkerRole, WorkerEvent)>,
    recover: Option<WorkerConnection>,
    inspect: Option<WorkerConnection>,
    compare: Option<WorkerConnection>,
    /// The input that the workers have.
    files: Rc<InputFiles>,
    /// The latest recovery of the open files. The other workers receive it with their first query.
    loaded: Option<PtrEqRc<LoadedStore>>,
    zero_tails: Option<Rc<TrailingZeroOffsets>>,
    /// True while the recovery worker is computing and cannot receive messages.
    busy: bool,
    last_id: u32,
}

impl Workers {
    /// Starts the recovery and inspection workers.
    pub fn new(on_event: Callback<(WorkerRole, WorkerEvent)>) -> Self {
        let mut workers = Self {
            on_event,
            recover: None,
            inspect: None,
            compare: None,
            files: Rc::default(),
            loaded: None,
            zero_tails: None,
            busy: false,
            last_id: 0,
        };
        // Start the workers now, so that they have loaded by the time they are needed. A failure is
        // reported when the worker is first used.
        let _ = workers.get_or_start(WorkerRole::Recover);
        let _ = workers.get_or_start(WorkerRole::Inspect);
        workers
    }

    fn get_or_start(&mut self, role: WorkerRole) -> Result<&mut WorkerConnection, String> {
        let slot = match role {
            WorkerRole::Recover => &mut self.recover,
            WorkerRole::Inspect => &mut self.inspect,
            WorkerRole::Compare => &mut self.compare,
        };
        if slot.is_none() {
            let on_event = self.on_event.reform(move |event| (role, event));
            *slot = Some(WorkerConnection::start(role.name(), on_event)?);
        }
        slot.as_mut().ok_or_else(|| "the worker is gone".to_owned())
    }

    /// Sends a new store to the recovery and inspection workers.
    pub fn open_store(&mut self, files: &Rc<InputFiles>) -> Result<(), String> {
        self.cancel_recovery();
        self.files = files.clone();
        self.loaded = None;
        self.zero_tails = None;
        for role in [WorkerRole::Recover, WorkerRole::Inspect] {
            self.get_or_start(role)?.open_store(files);
        }
        Ok(())
    }

    /// Starts the recovery of the open store. With `starts_now`, the startup time defaults to the
    /// current time.
    pub fn recover(&mut self, asked: RecoveryOptions, starts_now: bool) -> Result<(), String> {
        self.busy = true;
        self.get_or_start(WorkerRole::Recover)?
            .send(match starts_now {
                true => Request::RecoverNow { asked },
                false => Request::Recover { asked },
            });
        Ok(())
    }

    /// Records a new or extended outcome. The inspection and comparison workers keep their copy of
    /// the previous outcome only up to the detail level `still_true`.
    pub fn set_outcome(&mut self, loaded: PtrEqRc<LoadedStore>, still_true: OutcomeDetail) {
        self.loaded = Some(loaded);
        for link in self.inspect.iter_mut().chain(&mut self.compare) {
            link.invalidate_outcome_above_detail(still_true);
        }
    }

    /// Records where each file's zero-filled unused space starts, so that the inspection and
    /// comparison workers need not read that space.
    pub fn set_unused_space_offsets(&mut self, tails: TrailingZeroOffsets) {
        self.zero_tails = Some(tails.into());
    }

    /// Marks the recovery worker as idle.
    pub fn mark_idle(&mut self) {
        self.busy = false;
    }

    /// Terminates the recovery worker if it is busy.
    pub fn cancel_recovery(&mut self) {
        if self.busy {
            self.terminate(WorkerRole::Recover);
        }
    }

    /// Returns true if a recovery has finished for the files that the workers currently have.
    pub fn has_outcome(&self) -> bool {
        self.loaded.is_some()
    }

    /// Terminates a worker, or forgets one that has crashed. The next request starts a new one.
    pub fn terminate(&mut self, role: WorkerRole) {
        match role {
            WorkerRole::Recover => {
                self.recover = None;
                self.busy = false;
            }
            WorkerRole::Inspect => self.inspect = None,
            WorkerRole::Compare => self.compare = None,
        }
    }

    /// Starts a worker that is not running, and sends it the files of the open store.
    fn restart_if_needed(&mut self, role: WorkerRole) -> Result<(), String> {
        if self.is_running(role) {
            return Ok(());
        }
        let files = self.files.clone();
        self.get_or_start(role)?.open_store(&files);
        match (role, &self.loaded) {
            // The recovered state of the files was lost with the old worker, so the new worker
            // repeats the recovery before it answers.
            (WorkerRole::Recover, Some(loaded)) => {
                let request = match loaded.now_ms {
                    Some(now_ms) => Request::RecoverAgain {
                        asked: loaded.options.clone(),
                        now_ms,
                    },
                    None => Request::Recover {
                        asked: loaded.options_with_startup_time(),
                    },
                };
                self.busy = true;
                self.get_or_start(role)?.send(request);
                Ok(())
            }
            _ => Ok(()),
        }
    }

    pub fn files(&self) -> &Rc<InputFiles> {
        &self.files
    }

    /// Returns true if the worker is running.
    pub fn is_running(&self, role: WorkerRole) -> bool {
        match role {
            WorkerRole::Recover => self.recover.is_some(),
            WorkerRole::Inspect => self.inspect.is_some(),
            WorkerRole::Compare => self.compare.is_some(),
        }
    }

    /// Sends a query and returns the id that its reply will carry.
    pub fn send_query(&mut self, role: WorkerRole, question: Question) -> Result<u32, String> {
        self.restart_if_needed(role)?;
        if let Some(loaded) = self.loaded.clone().filter(|_| role != WorkerRole::Recover) {
            self.get_or_start(role)?
                .send_outcome(&loaded, &loaded.options, question.needs());
            // Tell the worker where each file's zero-filled unused space starts, so that it can
            // skip that space. The comparison worker builds downloads, which must be exact, so it
            // receives these offsets only after the zeros have been verified.
            let tails = self.zero_tails.clone();
            if let Some(tails) = tails.filter(|tails| tails.verified || role == WorkerRole::Inspect)
            {
                self.get_or_start(role)?.send_unused_space_offsets(tails);
            }
        }
        self.last_id = self.last_id.wrapping_add(1);
        let id = self.last_id;
        self.get_or_start(role)?.send(Request::Ask { id, question });
        Ok(id)
    }
}
