//! The workers: one recovers, the second looks at bytes meanwhile; a third runs the start under other releases, and is there only while
//! it is needed.
//!
//! The images after a recovery live in the one that recovered, so looks at those go there; all others go to the second.

use super::dropped::{Dropped, Files};
use super::state::Loaded;
use super::worker_link::{Heard, WorkerLink};
use crate::wire::Beside;
use storescope::broker::Asked;
use storescope::protocol::{BUILD, Question, Request};
use storescope::recovery::losses::LossCount;
use storescope::recovery::trace::Image;
use wasm_bindgen::JsValue;
use yew::Callback;

/// Which of them speaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Who {
    Recover,
    Inspect,
    Compare,
}

impl Who {
    /// Whom to ask: the images after a recovery live in the worker that recovered.
    pub fn knows(question: &Question) -> Self {
        match question.image() {
            Image::AfterLoad | Image::AfterReput => Self::Recover,
            Image::Before | Image::Missing => Self::Inspect,
        }
    }

    /// By which `static/worker.js` knows who recovers, and a debugger's list of threads who is who.
    fn name(self) -> &'static str {
        match self {
            Self::Recover => "recover",
            Self::Inspect => "inspect",
            Self::Compare => "compare",
        }
    }
}

pub struct Readers {
    hear: Callback<(Who, Heard)>,
    recover: Option<WorkerLink>,
    inspect: Option<WorkerLink>,
    compare: Option<WorkerLink>,
    /// The recovering one computes and hears nothing.
    busy: bool,
    last_id: u32,
}

impl Readers {
    pub fn new(hear: Callback<(Who, Heard)>) -> Self {
        let mut readers = Self {
            hear,
            recover: None,
            inspect: None,
            compare: None,
            busy: false,
            last_id: 0,
        };
        // Started before they are needed. One that cannot be started says why when it is asked for.
        let _ = readers.link(Who::Recover);
        let _ = readers.link(Who::Inspect);
        readers
    }

    fn link(&mut self, who: Who) -> Result<&WorkerLink, String> {
        let slot = match who {
            Who::Recover => &mut self.recover,
            Who::Inspect => &mut self.inspect,
            Who::Compare => &mut self.compare,
        };
        if slot.is_none() {
            let hear = self.hear.reform(move |heard| (who, heard));
            *slot = Some(WorkerLink::start(who.name(), hear)?);
        }
        slot.as_ref().ok_or_else(|| "the worker is gone".to_owned())
    }

    /// Begins with a store, in both.
    pub fn open(&mut self, names: &Dropped) -> Result<(), String> {
        self.cancel();
        let (name, dirs) = (names.name.clone(), names.dirs.clone());
        self.send_both(
            &Request::Open {
                build: BUILD.to_owned(),
                name,
                dirs,
            },
            &[],
        )
    }

    /// Some more of its files.
    pub fn add(&mut self, files: &[String], handles: &[JsValue]) -> Result<(), String> {
        self.send_both(
            &Request::Add {
                files: files.to_vec(),
            },
            handles,
        )
    }

    fn send_both(&mut self, request: &Request, files: &[JsValue]) -> Result<(), String> {
        for who in [Who::Recover, Who::Inspect] {
            self.link(who)?
                .send(request, Beside { text: None, files })?;
        }
        Ok(())
    }

    /// After the last file: the first one recovers it.
    pub fn recover(&mut self, asked: &Asked) -> Result<(), String> {
        self.busy = true;
        self.link(Who::Recover)?.send(
            &Request::Recover {
                asked: asked.clone(),
            },
            Beside::default(),
        )
    }

    /// There is an outcome, and the second worker learns it. The first one still counts what it costs.
    pub fn recovered(&mut self, files: &Files, loaded: &Loaded) -> Result<(), String> {
        if self.is_there(Who::Inspect) {
            return self.teach(Who::Inspect, loaded);
        }
        self.revive(Who::Inspect, files, loaded)
    }

    /// The first worker is done, and the second one learns the count.
    pub fn counted(&mut self, losses: Option<LossCount>) -> Result<(), String> {
        self.busy = false;
        // One that has to be started anew learns it with the outcome.
        let (Some(losses), Some(link)) = (losses, &self.inspect) else {
            return Ok(());
        };
        link.send(&Request::Count { losses }, Beside::default())
    }

    fn teach(&mut self, who: Who, loaded: &Loaded) -> Result<(), String> {
        let (asked, losses) = (loaded.asked.clone(), loaded.outcome.losses);
        self.link(who)?.teach(&loaded.first_json, asked, losses)
    }

    /// Ends a running recovery.
    pub fn cancel(&mut self) {
        if self.busy {
            self.bury(Who::Recover);
        }
    }

    /// A recovery runs.
    pub fn is_busy(&self) -> bool {
        self.busy
    }

    /// After a death, or to end it: the next request starts a new one.
    pub fn bury(&mut self, who: Who) {
        match who {
            Who::Recover => {
                self.recover = None;
                self.busy = false;
            }
            Who::Inspect => self.inspect = None,
            Who::Compare => self.compare = None,
        }
    }

    /// Gives a worker that is not there, or no more, the same files and what came of their recovery.
    pub fn revive(&mut self, who: Who, files: &Files, loaded: &Loaded) -> Result<(), String> {
        if self.is_there(who) {
            return Ok(());
        }
        self.link(who)?.open(files)?;
        match who {
            // The images after the start are its own: it makes them again, and then hears what is asked about them.
            Who::Recover => self.recover(&loaded.asked),
            Who::Inspect | Who::Compare => self.teach(who, loaded),
        }
    }

    fn is_there(&self, who: Who) -> bool {
        match who {
            Who::Recover => self.recover.is_some(),
            Who::Inspect => self.inspect.is_some(),
            Who::Compare => self.compare.is_some(),
        }
    }

    /// Returns the number that the answer will bear.
    pub fn ask(&mut self, who: Who, question: Question) -> Result<u32, String> {
        self.last_id = self.last_id.wrapping_add(1);
        let id = self.last_id;
        let request = Request::Ask { id, question };
        self.link(who)?.send(&request, Beside::default())?;
        Ok(id)
    }
}
