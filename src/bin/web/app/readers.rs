//! The workers: one recovers, the second looks at bytes meanwhile; a third runs the start under other releases, and is there only while
//! it is needed.
//!
//! The images after a recovery live in the one that recovered, so looks at those go there; all others go to the second.

use super::dropped::Files;
use super::state::{Loaded, Shared};
use super::worker_link::{Heard, WorkerLink};
use std::rc::Rc;
use storescope::broker::Asked;
use storescope::protocol::{Knowledge, Question, Request, ZeroTails};
use storescope::recovery::trace::Image;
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
    /// What came of the last recovery of the files that they have. The others learn it when they are asked something.
    loaded: Option<Shared<Loaded>>,
    zero_tails: Option<Rc<ZeroTails>>,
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
            loaded: None,
            zero_tails: None,
            busy: false,
            last_id: 0,
        };
        // Started before they are needed. One that cannot be started says why when it is asked for.
        let _ = readers.link(Who::Recover);
        let _ = readers.link(Who::Inspect);
        readers
    }

    fn link(&mut self, who: Who) -> Result<&mut WorkerLink, String> {
        let slot = match who {
            Who::Recover => &mut self.recover,
            Who::Inspect => &mut self.inspect,
            Who::Compare => &mut self.compare,
        };
        if slot.is_none() {
            let hear = self.hear.reform(move |heard| (who, heard));
            *slot = Some(WorkerLink::start(who.name(), hear)?);
        }
        slot.as_mut().ok_or_else(|| "the worker is gone".to_owned())
    }

    /// Begins with a store, in both.
    pub fn open(&mut self, files: &Rc<Files>) -> Result<(), String> {
        self.cancel();
        self.loaded = None;
        self.zero_tails = None;
        for who in [Who::Recover, Who::Inspect] {
            self.link(who)?.open(files);
        }
        Ok(())
    }

    /// The first one recovers it.
    pub fn recover(&mut self, asked: &Asked) -> Result<(), String> {
        self.busy = true;
        let asked = asked.clone();
        self.link(Who::Recover)?.send(Request::Recover { asked });
        Ok(())
    }

    /// There is an outcome, or more is known of it.
    pub fn know(&mut self, loaded: Shared<Loaded>, still_true: Knowledge) {
        self.loaded = Some(loaded);
        for link in self.inspect.iter_mut().chain(&mut self.compare) {
            link.keep(still_true);
        }
    }

    pub fn know_zero_tails(&mut self, tails: ZeroTails) {
        self.zero_tails = Some(tails.into());
    }

    /// The first worker is done.
    pub fn counted(&mut self) {
        self.busy = false;
    }

    /// Ends a running recovery.
    pub fn cancel(&mut self) {
        if self.busy {
            self.bury(Who::Recover);
        }
    }

    /// Of the files that they have.
    pub fn have_outcome(&self) -> bool {
        self.loaded.is_some()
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

    /// Gives a worker that is not there, or no more, the same files.
    pub fn revive(&mut self, who: Who, files: &Rc<Files>) -> Result<(), String> {
        let Some(loaded) = self.loaded.clone().filter(|_| !self.is_there(who)) else {
            return Ok(());
        };
        self.link(who)?.open(files);
        match who {
            // The images after the start are its own: it makes them again, and then hears what is asked about them.
            Who::Recover => self.recover(&loaded.asked),
            Who::Inspect | Who::Compare => Ok(()),
        }
    }

    pub fn is_there(&self, who: Who) -> bool {
        match who {
            Who::Recover => self.recover.is_some(),
            Who::Inspect => self.inspect.is_some(),
            Who::Compare => self.compare.is_some(),
        }
    }

    /// Returns the number that the answer will bear.
    pub fn ask(&mut self, who: Who, question: Question) -> Result<u32, String> {
        if let Some(loaded) = self.loaded.clone().filter(|_| who != Who::Recover) {
            self.link(who)?
                .teach(&loaded, &loaded.asked, question.needs());
            // The comparing worker also makes files that leave the page, so it gets no assumptions.
            let tails = self.zero_tails.clone();
            if let Some(tails) = tails.filter(|tails| tails.verified || who == Who::Inspect) {
                self.link(who)?.share(tails);
            }
        }
        self.last_id = self.last_id.wrapping_add(1);
        let id = self.last_id;
        self.link(who)?.send(Request::Ask { id, question });
        Ok(id)
    }
}
