//! Gives the `html` element the attribute `data-pending` while the page waits for something that
//! may change its layout. The browser tests click only while that attribute is absent.
//!
//! `aria-busy` would not do, because it can silence a screen reader during background work.

use gloo::timers::callback::Timeout;
use std::cell::Cell;
use storescope_view::protocol::{Request, Response};

thread_local! {
    static COUNT: Cell<usize> = const { Cell::new(0) };
}

/// Marks the page as waiting until the value is dropped.
pub struct PendingWork(());

impl PendingWork {
    pub fn begin() -> Self {
        set_count(COUNT.get() + 1);
        Self(())
    }
}

impl Drop for PendingWork {
    fn drop(&mut self) {
        set_count(COUNT.get() - 1);
    }
}

fn set_count(count: usize) {
    COUNT.set(count);
    let document = web_sys::window().and_then(|window| window.document());
    if let Some(root) = document.and_then(|document| document.document_element()) {
        // Only an invalid attribute name can fail.
        let _ = root.toggle_attribute_with_force("data-pending", count > 0);
    }
}

/// Starts a timer, and marks the page as waiting until it fires or is dropped.
pub fn timeout(delay_ms: u32, callback: impl FnOnce() + 'static) -> Timeout {
    let work = PendingWork::begin();
    Timeout::new(delay_ms, move || {
        callback();
        drop(work);
    })
}

/// The replies that one worker still owes.
#[derive(Default)]
pub struct PendingReplies {
    answers: Vec<PendingWork>,
    recovery: Option<PendingWork>,
    verification: Option<PendingWork>,
}

impl PendingReplies {
    pub fn on_request(&mut self, request: &Request) {
        match request {
            Request::Ask { .. } => self.answers.push(PendingWork::begin()),
            Request::Recover { .. } | Request::RecoverNow { .. } | Request::RecoverAgain { .. } => {
                self.recovery = Some(PendingWork::begin());
            }
            // The worker abandons the verification of its previous store.
            Request::Open { .. } => self.verification = None,
            _ => {}
        }
    }

    pub fn on_response(&mut self, response: &Response) {
        match response {
            Response::Answered { .. } => drop(self.answers.pop()),
            Response::Counted { .. } => self.recovery = None,
            Response::Verifying { .. } => self.verification = Some(PendingWork::begin()),
            Response::Verified => self.verification = None,
            // A failure does not say which request will get no reply.
            Response::Failed { .. } => *self = Self::default(),
            _ => {}
        }
    }
}
