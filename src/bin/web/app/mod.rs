//! The page. [`App`] holds its state and talks to the workers; the views lay out what `storescope::view_model` worked out.
//!
//! Not here: reading files (a worker does) and deciding what to show (the view model does). Nothing here takes long: the page answers.

mod hearing;
mod opening;
mod outbox;
mod readers;
mod route;
mod state;
mod views;
mod worker_link;

use crate::first::dropped::{Drag, Entries, Files, Walked};
use crate::first::preferences::Theme;
use crate::first::samples::Sample;
use crate::first::{self, Start, dropped, fetch, handed, preferences, samples, spoken};
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use readers::{Readers, Who};
use state::{Ask, Coming, Compare, Compared, Loaded, Screen, Shared, Stage, What, Work};
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use storescope::broker::Asked;
use storescope::language::Language;
use storescope::protocol::{Answer, Opened, Question};
use storescope::recovery::foreseen::Foreseen;
use storescope::view_model::route::{Go, Route, Source, View};
use views::workbench::Dialog;
use wasm_bindgen::prelude::*;
use worker_link::{Heard, WorkerLink};
use yew::platform::pinned::oneshot;
use yew::prelude::*;

pub fn start() {
    first::start::<App>("app");
}

pub enum Msg {
    // What a person does.
    Dragged(Drag),
    Taken(Entries),
    Open(Source, Asked),
    /// By its name in the list.
    OpenSample(String),
    OpenPicture,
    /// One of several stores that were dropped together.
    OpenStore(String),
    /// The same store under another release; None: under the one that the files show.
    OpenRelease(Option<String>),
    Go(Go),
    Cancel,
    StartOver,
    SetLanguage(Language),
    /// Its texts are here.
    Speak(Language),
    SetTheme(Theme),
    SetDialog(Option<Dialog>),
    // What comes of it.
    Walked(u32, Walked),
    Listed(u32, Rc<Files>),
    Glanced(u32, Option<Box<Foreseen>>),
    Gathered(u32, Result<Rc<Files>, What>),
    StillWorking(u32),
    Draw,
    Samples(Vec<Sample>),
    Heard(Who, Heard),
    Ask(Ask),
    /// The question of that number.
    TakesLong(u32),
    Compare(Compare),
    /// What has no answer is asked again.
    AskAgain,
    /// What takes long is not waited for.
    GiveUp,
    CloseTrouble,
    /// The browser's buttons led to another place.
    Went(Route),
    /// The address is to say where the page is.
    ShowRoute,
}

struct App {
    language: Language,
    theme: Theme,
    screen: Screen,
    work: Option<Work>,
    /// What is being read, and what was found in it.
    files: Rc<Files>,
    opened: Option<Opened>,
    /// None until it is known which there are.
    samples: Option<Vec<Sample>>,
    /// The first screen's recovered crash.
    picture: Option<Shared<Loaded>>,
    /// The store that the workers hold, recovered.
    held: Option<Shared<Loaded>>,
    /// While the result is provisional: the bytes of unused space that have been verified, and their total.
    verifying: Option<(u64, u64)>,
    /// The next outcome replaces the provisional one.
    is_revised: bool,
    /// Where that is a changed copy: the start of the store as it is.
    as_it_is: Option<Shared<Loaded>>,
    /// What a person dropped before, and what lies on the host of `storescope open`, by name: links and the back button lead there.
    dropped: BTreeMap<String, Rc<Files>>,
    /// By the number that the answer will bear.
    asked: BTreeMap<u32, hearing::Awaited>,
    /// Why something has no answer, until the person has read it.
    trouble: Option<What>,
    /// Each time that a view is to ask anew.
    turn: u32,
    /// Who waits for a start under another release.
    comparing: Option<Callback<Compared>>,
    readers: Readers,
    /// Tells what the names in a large folder do, while its files are handed out.
    glancing: Option<WorkerLink>,
    dragging: bool,
    last_token: u32,
    route: Route,
    /// The address is a moment behind: browsers do not let it follow a scrub.
    address: Option<Timeout>,
    _listeners: Vec<EventListener>,
    timer: Option<Timeout>,
    coming: Rc<RefCell<Coming>>,
    /// How somebody asks who is no view.
    asking: Callback<Ask>,
    /// The user has cancelled the worker that recovered the open store.
    is_cancelled: bool,
    /// The header opens dialogs, and the workbench shows them.
    dialog: Option<Dialog>,
}

/// Shorter work is over before a person could read that it runs.
const SHOW_WORK_AFTER_MS: u32 = 300;
const ADDRESS_AFTER_MS: u32 = 250;

impl Component for App {
    type Message = Msg;
    type Properties = Start;

    fn create(ctx: &Context<Self>) -> Self {
        let link = ctx.link();
        let coming = Rc::default();
        let readers = Readers::new(hearing::listen(ctx, Rc::clone(&coming)));
        let route = route::current();
        link.send_future(async { Msg::Samples(samples::index().await.unwrap_or_default()) });
        let dropped: Vec<Files> = handed::nodes().collect();
        let first = dropped
            .first()
            .map(|node| Source::Own(node.names.name.clone()));
        if let Some(source) = route.source.clone().or(first) {
            link.send_message(Msg::Open(source, route.asked.clone()));
        }
        Self {
            language: ctx.props().language,
            theme: Theme::current(),
            screen: Screen::First,
            work: None,
            files: Rc::default(),
            opened: None,
            samples: None,
            picture: None,
            held: None,
            verifying: None,
            is_revised: false,
            as_it_is: None,
            dropped: dropped
                .into_iter()
                .map(|node| (node.names.name.clone(), node.into()))
                .collect(),
            asked: BTreeMap::new(),
            trouble: None,
            turn: 0,
            comparing: None,
            readers,
            glancing: None,
            dragging: false,
            last_token: 0,
            route,
            address: None,
            _listeners: dropped::listen(&ctx.props().root, &link.callback(Msg::Dragged))
                .into_iter()
                .chain(route::listen(link.callback(Msg::Went)))
                .chain(handed::listen(link.callback(Msg::Taken)))
                .collect(),
            timer: None,
            coming,
            asking: link.callback(Msg::Ask),
            is_cancelled: false,
            dialog: None,
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Dragged(Drag::Over) => return !std::mem::replace(&mut self.dragging, true),
            Msg::Dragged(Drag::Left) => self.dragging = false,
            Msg::Dragged(Drag::Dropped(entries)) | Msg::Taken(entries) => {
                self.dragging = false;
                self.walk(ctx, entries);
            }
            Msg::Open(source, asked) => self.open(ctx, source, asked),
            Msg::OpenSample(id) => {
                let sample = self.samples.iter().flatten().find(|sample| sample.id == id);
                let Some(route) = sample.map(|sample| Route::parse(&sample.address())) else {
                    return false;
                };
                return self.go(ctx, Go::To(Box::new(route)));
            }
            Msg::OpenPicture => {
                if let Some(picture) = &self.picture {
                    self.open(ctx, picture.source.clone(), picture.asked.clone());
                }
            }
            Msg::OpenStore(folder) => {
                let asked = Asked {
                    store: Some(folder),
                    edits: Vec::new(),
                    ..self.route.asked.clone()
                };
                return self.go(ctx, Go::To(Box::new(self.route.under(asked))));
            }
            Msg::OpenRelease(release) => {
                let asked = Asked {
                    release,
                    ..self.route.asked.clone()
                };
                return self.go(ctx, Go::To(Box::new(self.route.under(asked))));
            }
            Msg::Go(go) => return self.go(ctx, go),
            Msg::Went(route) => self.went(ctx, route),
            Msg::ShowRoute => {
                self.show_route();
                return false;
            }
            // The store that was shown before cannot be asked about any more once the workers have the new files.
            Msg::Cancel if self.readers.have_outcome() || self.screen == Screen::First => {
                self.end_recovery();
                self.work = None;
            }
            Msg::Cancel | Msg::StartOver => {
                self.end_recovery();
                self.work = None;
                self.screen = Screen::First;
                self.go(ctx, Go::To(Box::default()));
            }
            Msg::SetLanguage(language) => {
                ctx.link()
                    .send_future(async move { Msg::Speak(spoken(language).await) });
            }
            Msg::Speak(language) => {
                self.language = language;
                preferences::choose_language(language);
            }
            Msg::SetTheme(theme) => {
                self.theme = theme;
                theme.choose();
            }
            Msg::SetDialog(dialog) => self.dialog = dialog,
            Msg::Walked(token, walked) => return self.stage(token, Stage::Walking(walked)),
            Msg::Listed(token, files) => self.glance(ctx, token, &files),
            Msg::Glanced(token, foreseen) => self.glanced(token, foreseen),
            Msg::Gathered(token, files) => self.gathered(token, files),
            Msg::StillWorking(token) => match &mut self.work {
                Some(work) if work.token == token && !work.hidden => work.visible = true,
                _ => return false,
            },
            Msg::Samples(samples) => {
                self.samples = Some(samples);
                self.make_picture(ctx);
            }
            Msg::Heard(who, heard) => return self.heard(ctx, who, heard),
            Msg::Draw => {}
            Msg::Ask(ask) => {
                self.ask(ctx, ask);
                return self.trouble.is_some();
            }
            Msg::TakesLong(id) => return self.takes_long(id),
            Msg::Compare(compare) => {
                self.compare(compare);
                return false;
            }
            Msg::AskAgain => {
                self.trouble = None;
                self.turn = self.turn.wrapping_add(1);
            }
            Msg::GiveUp => {
                self.give_up();
                self.is_cancelled = !self.readers.is_there(Who::Recover);
                // The view that waited would ask again.
                let view = match self.route.view {
                    View::Recovery => View::Recovery,
                    _ => View::Result,
                };
                self.go(
                    ctx,
                    Go::To(Box::new(Route {
                        view,
                        ..self.route.clone()
                    })),
                );
                self.turn = self.turn.wrapping_add(1);
            }
            Msg::CloseTrouble => self.trouble = None,
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let loaded = match &self.screen {
            Screen::Recovery(loaded) => Some(loaded),
            _ => None,
        };
        let class = classes!("app", loaded.is_some().then_some("app-recovery"));
        let busy = self.work.as_ref().is_some_and(|work| !work.hidden);
        html! {
            <div {class} aria-busy={busy.to_string()}>
                { views::header::header(loaded, &self.route, self.theme, self.language, ctx.link()) }
                { views::legend::patterns() }
                { self.view_screen(ctx) }
                if let Some(what) = &self.trouble { { views::failure::trouble(what, self.language, ctx.link()) } }
                else if let Some(long) = self.long_answer() { { views::working::answering(long.so_far, self.language, ctx.link()) } }
                if self.dragging { { first::veil(self.language) } }
            </div>
        }
    }

    fn rendered(&mut self, _: &Context<Self>, _: bool) {
        let has_something_to_show = match (&self.screen, &self.work) {
            (Screen::First, Some(work)) if !work.hidden => work.visible,
            (Screen::First, _) => self.samples.is_some(),
            _ => true,
        };
        if has_something_to_show {
            handed::take_place();
        }
    }
}

impl App {
    fn view_screen(&self, ctx: &Context<Self>) -> Html {
        let (link, language) = (ctx.link(), self.language);
        if let Some(work) = self.work.as_ref().filter(|work| work.visible) {
            return views::working::working(work, language, link);
        }
        if let (Screen::First, Some(scene)) = (&self.screen, self.route.designs) {
            let (step, go) = (self.route.step, link.callback(Msg::Go));
            return html! { <views::designs::Designs key={scene.word()} {scene} {step} {language} {go} /> };
        }
        match &self.screen {
            Screen::First => {
                let awaited = match &self.route.source {
                    Some(Source::Own(name)) => Some(name.as_str()),
                    _ => None,
                };
                let picture = self.picture.clone().map(|loaded| html! {
                    <views::picture::Picture {loaded} {language} on_open={link.callback(|()| Msg::OpenPicture)} />
                });
                let on_sample = link.callback(Msg::OpenSample);
                let samples = self.samples.as_deref().unwrap_or_default();
                let on_files = link.callback(Msg::Taken);
                first::first(samples, picture, awaited, language, &on_files, &on_sample)
            }
            Screen::NoStore(found) => views::no_store::no_store(found, language, link),
            Screen::Failed(failure) => views::failure::failure(failure, language, link),
            Screen::Recovery(loaded) => {
                let view = yew::props!(views::ViewProps {
                    loaded: loaded.clone(),
                    as_it_is: self.as_it_is.clone(),
                    language,
                    route: self.route.clone(),
                    ask: link.callback(Msg::Ask),
                    compare: link.callback(Msg::Compare),
                    go: link.callback(Msg::Go),
                });
                html! {
                    <views::workbench::Workbench key={format!("{}.{}", loaded.token, self.turn)}
                        {view} verifying={self.verifying} is_cancelled={self.is_cancelled} dialog={self.dialog} set_dialog={link.callback(Msg::SetDialog)} />
                }
            }
        }
    }

    /// A person goes somewhere; the address follows.
    fn go(&mut self, ctx: &Context<Self>, go: Go) -> bool {
        let far = matches!(go, Go::To(_));
        let next = self.route.went(go);
        if next == self.route {
            return false;
        }
        if !far {
            self.route = next;
            let link = ctx.link().clone();
            self.address = Some(Timeout::new(ADDRESS_AFTER_MS, move || {
                link.send_message(Msg::ShowRoute)
            }));
            return true;
        }
        if self.address.is_some() {
            self.show_route();
        }
        route::push(&next);
        self.went(ctx, next);
        true
    }

    /// The address says where the page is to be.
    fn went(&mut self, ctx: &Context<Self>, route: Route) {
        self.address = None;
        let old = std::mem::replace(&mut self.route, route);
        if old.source == self.route.source && old.asked == self.route.asked {
            return;
        }
        match self.route.source.clone() {
            Some(source) => self.open(ctx, source, self.route.asked.clone()),
            None => {
                self.end_recovery();
                self.work = None;
                self.screen = Screen::First;
            }
        }
    }

    fn show_route(&mut self) {
        self.address = None;
        route::replace(&self.route);
    }
}

/// As the command line prints it: it may be a gigabyte long, and is made when it is wanted. None where the worker ends first, or another
/// outcome comes.
async fn outcome_json(ask: Callback<Ask>) -> Option<String> {
    let (tell, told) = oneshot::channel();
    let tell = Cell::new(Some(tell));
    let reply = Callback::from(move |answer| {
        if let (Answer::Json(json), Some(tell)) = (answer, tell.take()) {
            // Who waits no longer needs none.
            let _ = tell.send(json);
        }
    });
    let question = Question::Json;
    ask.emit(Ask { question, reply });
    told.await.ok()
}

/// `window.storescope`: a promise of the outcome's JSON, and how much memory it took; for tests and for the curious.
fn tell_outcome(ask: Callback<Ask>, memory: f64) {
    let give = Closure::<dyn Fn() -> js_sys::Promise>::new(move || {
        let json = outcome_json(ask.clone());
        wasm_bindgen_futures::future_to_promise(async { Ok(json.await.into()) })
    });
    let object = js_sys::Object::new();
    let set = js_sys::Reflect::set(&object, &"outcomeJson".into(), &give.into_js_value());
    let bytes = Closure::<dyn Fn() -> f64>::new(move || memory);
    let _ = js_sys::Reflect::set(&object, &"wasmBytes".into(), &bytes.into_js_value());
    if set.is_ok() {
        // A page that forbids it (there is none) would lose the convenience and nothing else.
        let _ = js_sys::Reflect::set(&js_sys::global(), &"storescope".into(), &object);
    }
}

/// False only where the page has no right to the clipboard.
pub async fn copy(text: &str) -> bool {
    let Some(window) = web_sys::window() else {
        return false;
    };
    let written = window.navigator().clipboard().write_text(text);
    wasm_bindgen_futures::JsFuture::from(written).await.is_ok()
}
