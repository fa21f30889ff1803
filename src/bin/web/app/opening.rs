//! A store on its way in: gathered, handed to the workers, recovered again under other settings; or why that ended.

use super::dropped::{self, Entries, Files, Walked};
use super::readers::Who;
use super::state::{Compare, Failure, Loaded, Screen, Shared, Stage, What, Work};
use super::worker_link::{Death, Heard, WorkerLink};
use super::{App, Msg, SHOW_WORK_AFTER_MS, fetch, samples};
use gloo::timers::callback::Timeout;
use std::rc::Rc;
use storescope::broker::Asked;
use storescope::language::Language;
use storescope::protocol::{Request, Response};
use storescope::recovery::foreseen::Foreseen;
use storescope::view_model::route::{Go, Route, Source};
use yew::prelude::*;

impl App {
    /// New work takes the place of what runs.
    pub(super) fn begin(&mut self, ctx: &Context<Self>, source: Source, asked: Asked) -> u32 {
        self.give_up();
        self.end_recovery();
        self.compare(Compare::Stop);
        // What was looked at last may be the start without the changes that the next one is with.
        let is_plain = |held: &Shared<Loaded>| held.asked.is_as_dropped();
        self.as_it_is = self.held.take().filter(is_plain).or(self.as_it_is.take());
        self.trouble = None;
        (self.verifying, self.is_revised) = (None, false);
        (self.dialog, self.is_cancelled) = (None, false);
        self.last_token = self.last_token.wrapping_add(1);
        let token = self.last_token;
        self.work = Some(Work {
            token,
            name: source.name().to_owned(),
            stage: Stage::Walking(Walked::default()),
            visible: false,
            hidden: false,
            source,
            asked,
            foreseen: None,
        });
        let link = ctx.link().clone();
        self.timer = Some(Timeout::new(SHOW_WORK_AFTER_MS, move || {
            link.send_message(Msg::StillWorking(token))
        }));
        token
    }

    pub(super) fn walk(&mut self, ctx: &Context<Self>, entries: Entries) {
        let token = self.begin(ctx, Source::Own(String::new()), Asked::default());
        let link = ctx.link().clone();
        self.gather(ctx, token, async move {
            let counted = link.callback(move |walked| Msg::Walked(token, walked));
            let glance = link.callback(move |files| Msg::Listed(token, Rc::new(files)));
            let files = dropped::walk(entries, counted, glance).await;
            files.map_err(What::Drop)
        });
    }

    /// By a worker of its own: the others keep the store that a person who cancels comes back to.
    pub(super) fn glance(&mut self, ctx: &Context<Self>, token: u32, listed: &Rc<Files>) {
        if self.work.as_ref().is_none_or(|work| work.token != token) {
            return;
        }
        let link = ctx.link().clone();
        // Whatever else it says, those that get the files will say again.
        let hear = Callback::from(move |heard| {
            if let Heard::Response(response) = heard
                && let Response::Foreseen(foreseen) = *response
            {
                link.send_future(async move {
                    let has_texts = fetch::texts(Language::English).await.is_ok();
                    Msg::Glanced(token, has_texts.then_some(foreseen))
                });
            }
        });
        let source = Source::Own(listed.names.name.clone());
        let asked = self.route.asked_of(&source).cloned().unwrap_or_default();
        self.glancing = WorkerLink::start("glance", hear).ok().inspect(|worker| {
            worker.open(listed);
            worker.send(Request::Glance { asked });
        });
    }

    pub(super) fn glanced(&mut self, token: u32, foreseen: Option<Box<Foreseen>>) {
        if let Some(work) = self.work.as_mut().filter(|work| work.token == token) {
            self.glancing = None;
            work.foreseen = work.foreseen.take().or(foreseen);
        }
    }

    /// Waits for what is opened, and for the texts about stores.
    pub(super) fn gather<F: Into<Rc<Files>> + 'static>(
        &self,
        ctx: &Context<Self>,
        token: u32,
        files: impl Future<Output = Result<F, What>> + 'static,
    ) {
        ctx.link().send_future(async move {
            let files = match files.await {
                Ok(files) => fetch::texts(Language::English)
                    .await
                    .map(|()| files.into())
                    .map_err(What::Fetch),
                Err(what) => Err(what),
            };
            Msg::Gathered(token, files)
        });
    }

    pub(super) fn stage(&mut self, token: u32, stage: Stage) -> bool {
        match &mut self.work {
            Some(work) if work.token == token => {
                work.stage = stage;
                work.visible
            }
            _ => false,
        }
    }

    pub(super) fn gathered(&mut self, token: u32, files: Result<Rc<Files>, What>) {
        let Some(work) = self.work.as_mut().filter(|work| work.token == token) else {
            return;
        };
        let hidden = work.hidden;
        let files = match files {
            Ok(files) if files.is_empty() && files.names.name.is_empty() => Err(What::Nothing),
            other => other,
        };
        let files = match files {
            Ok(files) => files,
            Err(_) if hidden => {
                self.work = None;
                return;
            }
            Err(what) => return self.fail(what),
        };
        work.name.clone_from(&files.names.name);
        if let Source::Own(name) = &mut work.source {
            name.clone_from(&files.names.name);
            self.dropped.insert(name.clone(), files.clone());
        }
        if let Some(asked) = self.route.asked_of(&work.source) {
            work.asked.clone_from(asked);
        }
        work.stage = Stage::Starting;
        self.glancing = None;
        self.files = files;
        self.opened = None;
        let opened = self.readers.open(&self.files);
        if let Err(why) = opened.and_then(|()| self.readers.recover(&work.asked)) {
            self.fail(What::Death(Death::Because(why)));
        }
    }

    pub(super) fn fail(&mut self, what: What) {
        self.glancing = None;
        let work = self.work.take();
        let progress = match work.as_ref().map(|work| work.stage) {
            Some(Stage::Reading { bytes, of }) => Some((bytes, of)),
            _ => None,
        };
        self.screen = Screen::Failed(Rc::new(Failure {
            what,
            progress,
            wanted: work.map(|work| (work.source, work.asked)),
        }));
    }

    /// The first small sample, recovered while nobody asked for anything.
    pub(super) fn make_picture(&mut self, ctx: &Context<Self>) {
        let Some(first) = self
            .samples
            .iter()
            .flatten()
            .find(|sample| !sample.default_settings)
        else {
            return;
        };
        let (sample, asked) = (first.id.clone(), Route::parse(&first.address()).asked);
        if self.work.is_some() || self.screen != Screen::First {
            return;
        }
        self.last_token = self.last_token.wrapping_add(1);
        let token = self.last_token;
        self.work = Some(Work {
            token,
            name: sample.clone(),
            stage: Stage::Starting,
            visible: false,
            hidden: true,
            source: Source::Sample(sample.clone()),
            asked,
            foreseen: None,
        });
        self.held = None;
        self.gather(ctx, token, async move {
            samples::load(&sample).await.map_err(What::Fetch)
        });
    }

    pub(super) fn open(&mut self, ctx: &Context<Self>, source: Source, asked: Asked) {
        if let Some(held) = self.held.clone().filter(|held| held.source == source) {
            if held.asked != asked {
                return self.open_again(ctx, held, asked);
            }
            let view = held.first_view();
            self.screen = Screen::Recovery(held);
            if !self.is_at(&source, &asked) {
                let route = Route {
                    view,
                    asked,
                    ..Route::of(source)
                };
                self.go(ctx, Go::To(Box::new(route)));
            }
            return;
        }
        match &source {
            Source::Sample(id) => {
                let id = id.clone();
                let token = self.begin(ctx, source, asked);
                self.gather(ctx, token, async move {
                    samples::load(&id).await.map_err(What::Fetch)
                });
            }
            Source::Capsule(address) => {
                let address = address.clone();
                let token = self.begin(ctx, source, asked);
                self.gather(ctx, token, async move {
                    samples::capsule(&address).await.map_err(What::Fetch)
                });
            }
            Source::Own(name) => match self.dropped.get(name).cloned() {
                Some(files) => {
                    let token = self.begin(ctx, source, asked);
                    self.gather(ctx, token, async { Ok(files) });
                }
                // The first screen says what to drop.
                None => self.screen = Screen::First,
            },
        }
    }

    /// The files that the workers have, under another release or other settings, or another store among them.
    pub(super) fn open_again(&mut self, ctx: &Context<Self>, held: Shared<Loaded>, asked: Asked) {
        let files = self.files.clone();
        let token = self.begin(ctx, held.source.clone(), asked.clone());
        if !self.readers.is_there(Who::Recover) || !self.readers.is_there(Who::Inspect) {
            // A worker that had them was ended.
            return self.gathered(token, Ok(files));
        }
        if let Some(work) = &mut self.work {
            work.stage = Stage::Starting;
        }
        // A worker says so if it opens another store.
        self.opened = Some(held.opened.clone());
        if let Err(why) = self.readers.recover(&asked) {
            self.fail(What::Death(Death::Because(why)));
        }
    }

    /// The address speaks of this store, under this release and these settings.
    pub(super) fn is_at(&self, source: &Source, asked: &Asked) -> bool {
        self.route.asked_of(source) == Some(asked)
    }
}
