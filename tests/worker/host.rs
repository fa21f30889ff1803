//! Runs the page's worker on given files, and keeps its last answer.

use std::cell::RefCell;
use std::rc::Rc;
use storescope_bytes::store::Store;
use storescope_engine::worker::{RequestHandler, WorkerHost};
use storescope_model::broker::RecoveryOptions;
use storescope_view::protocol::{Answer, Question, Request, Response};

struct Host {
    files: Store,
    answered: RefCell<Option<(Answer, Vec<u8>)>>,
}

impl WorkerHost for Host {
    type File = Vec<u8>;

    fn input_files(&self) -> Result<Store, String> {
        Ok(self.files.clone())
    }

    fn prefetch_input_files(&self) {}

    fn send_response(&self, response: &Response, file: Option<Vec<u8>>) {
        if let Response::Answered { answer, .. } = response {
            self.answered
                .replace(Some((answer.clone(), file.unwrap_or_default())));
        }
    }

    fn now_ms(&self) -> i64 {
        0
    }

    fn used_memory_bytes(&self) -> f64 {
        0.0
    }
}

pub struct Worker(Rc<Host>, RequestHandler<Host>);

impl Worker {
    pub fn new(files: Store) -> Self {
        let answered = RefCell::default();
        let host = Rc::new(Host { files, answered });
        Self(host.clone(), RequestHandler::new(host))
    }

    pub fn recover(mut self, asked: RecoveryOptions) -> Self {
        self.1.answer(Request::Recover { asked }, "").unwrap();
        self
    }

    /// Returns the answer with its download.
    pub fn ask(&mut self, question: Question) -> (Answer, Vec<u8>) {
        self.1.answer(Request::Ask { id: 1, question }, "").unwrap();
        self.0.answered.take().unwrap()
    }
}
