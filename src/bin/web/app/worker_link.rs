//! One worker, seen from the page. A worker that dies says so once, and its link is then of no more use.

use super::dropped::Files;
use super::fetch;
use crate::wire::{self, Beside};
use gloo::timers::callback::Timeout;
use js_sys::{Array, JsString};
use storescope::broker::Asked;
use storescope::protocol::{BUILD, PART, Request, Response};
use storescope::recovery::Outcome;
use storescope::recovery::losses::LossCount;
use wasm_bindgen::prelude::*;
use web_sys::{ErrorEvent, MessageEvent, Url, Worker, WorkerOptions};
use yew::Callback;

/// What comes from a worker.
#[derive(Clone, Debug, PartialEq)]
pub enum Heard {
    Response(Box<Response>),
    /// The outcome, but for its parts, and its JSON.
    Recovered {
        rest: Box<Outcome>,
        json: JsString,
        memory: f64,
    },
    /// It is gone, and this is what is known.
    Dead(Death),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Death {
    /// Its program is another than the page's.
    OtherBuild,
    OutOfMemory,
    Because(String),
}

impl Death {
    /// What is known of one that left no last words. Rust ends a program without any only where memory is refused, and the browser then
    /// speaks of `unreachable`.
    fn without_words(browser: &str) -> Self {
        if browser.contains("unreachable") {
            Self::OutOfMemory
        } else {
            Self::Because(browser.to_owned())
        }
    }
}

/// Last words may reach the page behind the news of the death. They say more, so the news waits for them.
const LAST_WORDS_MS: u32 = 100;

pub struct WorkerLink {
    worker: Worker,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(ErrorEvent)>,
}

impl WorkerLink {
    pub fn start(name: &str, hear: Callback<Heard>) -> Result<Self, String> {
        let options = WorkerOptions::new();
        options.set_name(name);
        let worker = Worker::new_with_options(&fetch::address("worker.js"), &options)
            .map_err(|error| wire::describe(&error))?;
        let on_message = {
            let hear = hear.clone();
            Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
                hear.emit(understand(&event.data()))
            })
        };
        let mut news = None;
        let on_error = Closure::<dyn FnMut(ErrorEvent)>::new(move |event: ErrorEvent| {
            let (hear, death) = (hear.clone(), Death::without_words(&event.message()));
            let _ = news.insert(Timeout::new(LAST_WORDS_MS, move || {
                hear.emit(Heard::Dead(death));
            }));
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Ok(Self {
            worker,
            _on_message: on_message,
            _on_error: on_error,
        })
    }

    /// Begins with a store, and hands over all of its files.
    pub fn open(&self, files: &Files) -> Result<(), String> {
        let names = &files.names;
        let open = Request::Open {
            build: BUILD.to_owned(),
            name: names.name.clone(),
            dirs: names.dirs.clone(),
        };
        self.send(&open, Beside::default())?;
        for (files, handles) in names.files.chunks(PART).zip(files.handles.chunks(PART)) {
            let add = Request::Add {
                files: files.to_vec(),
            };
            let beside = Beside {
                text: None,
                files: handles,
            };
            self.send(&add, beside)?;
        }
        Ok(())
    }

    /// Tells it what came of a recovery that another one ran.
    pub fn teach(
        &self,
        json: &JsString,
        asked: Asked,
        losses: Option<LossCount>,
    ) -> Result<(), String> {
        let text = Some(json);
        self.send(&Request::Learn { asked }, Beside { text, files: &[] })?;
        losses.map_or(Ok(()), |losses| {
            self.send(&Request::Count { losses }, Beside::default())
        })
    }

    pub fn send(&self, request: &Request, beside: Beside<'_>) -> Result<(), String> {
        let message = wire::pack(request, beside)?;
        self.worker
            .post_message(&message)
            .map_err(|error| wire::describe(&error))
    }
}

impl Drop for WorkerLink {
    /// Ends what it is doing at once: the only way to stop a worker that computes.
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}

fn understand(data: &JsValue) -> Heard {
    match wire::unpack::<Response>(data) {
        Ok(Response::Ready { build }) if build != BUILD => Heard::Dead(Death::OtherBuild),
        Ok(Response::Died { why }) => Heard::Dead(Death::Because(why)),
        Ok(Response::Recovered { rest, memory }) => Heard::Recovered {
            rest,
            memory,
            json: wire::text(data),
        },
        Ok(Response::Answered { id, mut answer }) => {
            if let Some(file) = address_beside(data) {
                answer.save_from(file);
            }
            Heard::Response(Box::new(Response::Answered { id, answer }))
        }
        Ok(response) => Heard::Response(Box::new(response)),
        Err(why) => Heard::Dead(Death::Because(why)),
    }
}

/// Of the file that came with a message.
fn address_beside(data: &JsValue) -> Option<String> {
    let files: Array = wire::get(data, wire::FILES)?.dyn_into().ok()?;
    Url::create_object_url_with_blob(&files.get(0).dyn_into().ok()?).ok()
}
