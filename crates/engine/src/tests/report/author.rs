//! Drives the page's worker as someone does who has opened their own store.

use crate::Analysis;
use crate::worker::{RequestHandler, WorkerHost};
use analysed::views::report_options;
use analysed::{case, recovery_options, store_of};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_view::protocol::{Answer, Question, Request, Response};
use storescope_view::report::{Figure, Format, ReportOptions};

pub const NOW_MS: i64 = 1_700_100_000_000;

struct Host {
    store: Store,
    now_ms: Cell<i64>,
    answered: RefCell<Option<(Answer, Vec<u8>)>>,
    lost: Cell<Option<u64>>,
}

impl WorkerHost for Host {
    type File = Vec<u8>;

    fn input_files(&self) -> Result<Store, String> {
        Ok(self.store.clone())
    }

    fn prefetch_input_files(&self) {}

    fn send_response(&self, response: &Response, file: Option<Vec<u8>>) {
        match response {
            Response::Answered { answer, .. } => {
                self.answered
                    .replace(Some((answer.clone(), file.unwrap_or_default())));
            }
            Response::Counted { losses, .. } => self.lost.set(losses.map(|count| count.lost())),
            _ => {}
        }
    }

    fn now_ms(&self) -> i64 {
        self.now_ms.replace(self.now_ms.get() + 1)
    }

    fn used_memory_bytes(&self) -> f64 {
        0.0
    }
}

/// The page of someone who has opened their own store.
pub struct Author(Rc<Host>, RequestHandler<Host>);

impl Author {
    /// Opens a case of RocketMQ 4.9.3 at the clock's time, unless `choose` changes that.
    pub fn new(name: &str, choose: impl FnOnce(&mut RecoveryOptions)) -> Self {
        let mut asked = recovery_options(&case(name));
        choose(&mut asked);
        Self::of(store_of(case(name).store()), asked)
    }

    pub fn of(store: Store, asked: RecoveryOptions) -> Self {
        let host = Rc::new(Host {
            store,
            now_ms: NOW_MS.into(),
            answered: RefCell::default(),
            lost: Cell::default(),
        });
        let mut worker = RequestHandler::new(host.clone());
        worker.answer(Request::RecoverNow { asked }, "").unwrap();
        Self(host, worker)
    }

    /// Returns the count beside the timeline.
    pub fn lost(&self) -> Option<u64> {
        self.0.lost.get()
    }

    pub fn ask(&mut self, question: Question) -> (Answer, Vec<u8>) {
        self.1.answer(Request::Ask { id: 1, question }, "").unwrap();
        self.0.answered.take().unwrap()
    }

    pub fn report(&mut self, format: Format, figures: Vec<Figure>) -> String {
        let options = ReportOptions {
            with_names: true,
            ..report_options(format, Language::English)
        };
        match self.ask(Question::ReportWithFigures { options, figures }).0 {
            Answer::Report(text) => text,
            other => panic!("{other:?}"),
        }
    }

    /// Saves a capsule, and opens it as its reader does.
    pub fn share(&mut self, with_names: bool) -> Analysis {
        let (_, zip) = self.ask(Question::Capsule {
            with_names,
            page: None,
            choices: String::new(),
        });
        open_capsule(zip)
    }

    /// Copies a link, and opens it as its reader does.
    pub fn share_link(&mut self) -> Analysis {
        match self
            .ask(Question::Link {
                choices: String::new(),
            })
            .0
        {
            Answer::Link(Ok(text)) => open_capsule(BASE64_URL_SAFE_NO_PAD.decode(text).unwrap()),
            other => panic!("{other:?}"),
        }
    }
}

fn open_capsule(zip: Vec<u8>) -> Analysis {
    let mut files = Store::new("case.zip");
    files.insert(StorePath::new("case.zip"), Rc::new(zip));
    Analysis::from_files(files, &RecoveryOptions::default(), &mut drop).unwrap()
}
