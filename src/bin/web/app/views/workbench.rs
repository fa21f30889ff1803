//! An open store: the rail with its views, the one that is shown, and the keys that work in all of them.
//!
//! Another view is a variant of [`View`], its row in [`BUILT`], and a component that takes [`ViewProps`].

use super::ViewProps;
use super::byte_view::Bytes;
use super::check::Check;
use super::copying;
use super::files::Files;
use super::help::{self, help};
use super::keyboard::{is_plain, listen_to_keys};
use super::lab::Lab;
use super::lesson::Lesson;
use super::lists::Lists;
use super::losses::Losses;
use super::messages::Messages;
use super::others::{self, Others};
use super::palette::{self, Palette};
use super::partitions::Partitions;
use super::plans::Plans;
use super::positions::Positions;
use super::recovery::Recovery;
use super::releases::Releases;
use super::running::StartsProps;
use super::settings::Settings;
use super::terms::Meaning;
use crate::app::state::{Ask, Compare, Compared, Shared};
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use storescope::contents::positions::Positions as Found;
use storescope::decode::num::long_of;
use storescope::facts;
use storescope::language::numbers;
use storescope::protocol::{Answer, Question};
use storescope::view_model::palette::Act;
use storescope::view_model::route::{Go, Route, View};
use storescope::view_model::{scale, timeline};
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, KeyboardEvent, KeyboardEventInit};
use yew::prelude::*;

/// The views that there are, in the order of the rail.
const BUILT: &[View] = &[
    View::Lesson,
    View::Recovery,
    View::Losses,
    View::Plans,
    View::Positions,
    View::Partitions,
    View::Files,
    View::Messages,
    View::Queues,
    View::Index,
    View::Bytes,
    View::Check,
    View::Releases,
    View::Lab,
];

pub enum Msg {
    Show(View),
    Help,
    Settings,
    Palette,
    Close,
    Act(Act),
    Copy(Option<String>),
    /// What was copied; None: the browser refused.
    Copied(Option<String>),
    Say(Option<String>),
    Key(KeyboardEvent),
    Others(others::Msg),
    FindPositions,
    Positions(Result<Shared<Found>, String>),
}

/// What lies over the page.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Dialog {
    Help,
    Palette,
    Settings,
}

impl Dialog {
    /// What has the focus when it appears.
    fn first(self) -> &'static str {
        match self {
            Self::Help => help::CLOSE,
            Self::Palette => palette::FIELD,
            Self::Settings => "release",
        }
    }
}

pub struct Workbench {
    dialog: Option<Dialog>,
    /// It has just appeared, and takes the focus; what had it before gets it back.
    opened: bool,
    before: Option<HtmlElement>,
    /// Said for a moment at the foot of the page.
    said: Option<(String, Timeout)>,
    others: Others,
    /// How far the start is that runs under another release.
    progress: Option<(u64, u64)>,
    /// They are asked for once, by whoever needs them first.
    seeks_positions: bool,
    positions: Option<Result<Shared<Found>, String>>,
    /// They begin once the page is there.
    _begin: Option<Timeout>,
    copy: Callback<String>,
    _keys: Option<EventListener>,
}

impl Component for Workbench {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        Self {
            dialog: None,
            opened: false,
            before: None,
            said: None,
            others: Others::default(),
            progress: None,
            seeks_positions: false,
            positions: None,
            _begin: others::has_verdict(&ctx.props().loaded).then(|| {
                let link = ctx.link().clone();
                let as_dropped = ctx.props().loaded.asked.is_as_dropped();
                let is_small = Others::is_at_once(&ctx.props().loaded);
                Timeout::new(OTHERS_AFTER_MS, move || {
                    if is_small {
                        link.send_message(Msg::FindPositions);
                    }
                    // The advice comes from the plans, so they are worked out for a store of any size.
                    if as_dropped {
                        link.send_message(Msg::Others(others::Msg::Plans));
                    }
                    if is_small {
                        link.send_message(Msg::Others(others::Msg::All));
                    }
                })
            }),
            copy: ctx.link().callback(|text| Msg::Copy(Some(text))),
            _keys: listen_to_keys(ctx.link().callback(Msg::Key)),
        }
    }

    fn rendered(&mut self, _: &Context<Self>, _: bool) {
        if std::mem::take(&mut self.opened)
            && let Some(dialog) = self.dialog
        {
            focus(dialog.first());
        }
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        ctx.props().compare.emit(Compare::Stop);
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let language = ctx.props().language;
        match msg {
            Msg::Show(view) => {
                let ViewProps { route, go, .. } = ctx.props();
                go.emit(Go::To(Box::new(route.in_view(view))));
                false
            }
            Msg::Help => self.toggle(Dialog::Help),
            Msg::Settings => self.toggle(Dialog::Settings),
            Msg::Palette => self.toggle(Dialog::Palette),
            Msg::Close => self.close(),
            Msg::Act(act) => {
                act_on(ctx.props(), act);
                false
            }
            Msg::Copy(Some(text)) => {
                ctx.link().send_future(async move {
                    let done = crate::app::copy(&text).await;
                    Msg::Copied(done.then_some(text))
                });
                false
            }
            Msg::Copy(None) => self.say(ctx, language.text("copied.none").to_owned()),
            Msg::Copied(None) => self.say(ctx, language.text("copied.refused").to_owned()),
            Msg::Copied(Some(text)) => {
                let text = facts! { text = shorten(&text) };
                self.say(ctx, language.plain("copied.what", &text))
            }
            Msg::Say(text) => match text {
                Some(text) => self.say(ctx, text),
                None => self.said.take().is_some(),
            },
            Msg::Others(msg) => {
                self.progress = match &msg {
                    others::Msg::Heard(Compared::SoFar { bytes, of }) => Some((*bytes, *of)),
                    others::Msg::Heard(_) => None,
                    _ => self.progress,
                };
                let hear = ctx
                    .link()
                    .callback(|heard| Msg::Others(others::Msg::Heard(heard)));
                let is_news = self.others.update(msg, ctx.props(), hear);
                is_news || matches!(shown_view(ctx.props()), View::Releases | View::Plans)
            }
            Msg::FindPositions => {
                if !std::mem::replace(&mut self.seeks_positions, true) {
                    let reply = ctx.link().batch_callback(|answer| match answer {
                        Answer::Positions(found) => {
                            Some(Msg::Positions(found.map(|found| Shared((*found).into()))))
                        }
                        _ => None,
                    });
                    let question = Question::Positions;
                    ctx.props().ask.emit(Ask { question, reply });
                }
                false
            }
            Msg::Positions(found) => {
                self.positions = Some(found);
                true
            }
            Msg::Key(event) => {
                let Some(msg) = self.key(&event, ctx.props()) else {
                    return false;
                };
                event.prevent_default();
                ctx.link().send_message(msg);
                false
            }
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        html! {
            <>
            <main class="workbench">
                { self.rail(ctx) }
                { self.show(ctx) }
            </main>
            { self.dialog(ctx) }
            <Meaning language={ctx.props().language} />
            <div id="said" class={classes!("said", self.said.is_some().then_some("on"))} role="status">
                { self.said.as_ref().map_or("", |(text, _)| text.as_str()).to_owned() }
            </div>
            </>
        }
    }
}

/// A view that is not there shows the recovery.
fn shown_view(props: &ViewProps) -> View {
    let asked = props.route.view;
    if there(props).any(|view| view == asked) {
        asked
    } else {
        View::Recovery
    }
}

/// The views of this store: partitions only where it has some, and plans for a store as it was dropped, not for what one made of it.
fn there(props: &ViewProps) -> impl Iterator<Item = View> {
    let outcome = &props.loaded.outcome;
    let partitions = !outcome.partitions.is_empty();
    let as_dropped = props.loaded.asked.is_as_dropped();
    let lesson = props.loaded.opened.lesson.is_some();
    BUILT.iter().copied().filter(move |view| match view {
        View::Partitions => partitions,
        View::Lesson => lesson,
        View::Plans => as_dropped,
        _ => true,
    })
}

impl Workbench {
    fn show(&self, ctx: &Context<Self>) -> Html {
        let props = ViewProps {
            copy: self.copy.clone(),
            others: self.others.clone(),
            positions: self.positions.clone(),
            find_positions: ctx.link().callback(|()| Msg::FindPositions),
            ..ctx.props().clone()
        };
        let view = shown_view(&props);
        let starts = || StartsProps {
            view: props.clone(),
            progress: self.progress,
            run: ctx.link().callback(Msg::Others),
        };
        // The recovery's is its verdict.
        let heading = (view != View::Recovery).then(|| props.own(view.title()));
        let content = match view {
            View::Recovery | View::Report => html! { <Recovery ..props /> },
            View::Lesson => html! { <Lesson ..props /> },
            View::Lab => html! { <Lab ..props /> },
            View::Partitions => html! { <Partitions ..props /> },
            View::Files => html! { <Files ..props /> },
            View::Losses => html! { <Losses ..props /> },
            View::Messages => html! { <Messages ..props /> },
            View::Queues => html! { <Lists key="queues" ..props /> },
            View::Index => html! { <Lists key="index" ..props /> },
            View::Bytes => html! { <Bytes ..props /> },
            View::Check => html! { <Check ..props /> },
            View::Positions => html! { <Positions ..props /> },
            View::Plans => html! { <Plans ..starts() /> },
            View::Releases => html! { <Releases ..starts() /> },
        };
        html! {
            <>
            if let Some(heading) = heading { <h1 class="visually-hidden">{ heading }</h1> }
            { content }
            </>
        }
    }

    fn dialog(&self, ctx: &Context<Self>) -> Html {
        let (props, link) = (ctx.props(), ctx.link());
        match self.dialog {
            Some(Dialog::Help) => help(props.language, link.callback(|_| Msg::Close)),
            Some(Dialog::Settings) => html! {
                <Settings view={props.clone()} close={link.callback(|()| Msg::Close)} />
            },
            Some(Dialog::Palette) => html! {
                <Palette view={props.clone()} views={there(props).collect::<Vec<View>>()} act={link.callback(Msg::Act)} close={link.callback(|()| Msg::Close)} />
            },
            None => html! {},
        }
    }

    fn say(&mut self, ctx: &Context<Self>, text: String) -> bool {
        let link = ctx.link().clone();
        let over = Timeout::new(SAY_MS, move || link.send_message(Msg::Say(None)));
        self.said = Some((text, over));
        true
    }

    fn toggle(&mut self, dialog: Dialog) -> bool {
        if self.dialog == Some(dialog) {
            return self.close();
        }
        if self.dialog.is_none() {
            self.before = focused();
        }
        self.dialog = Some(dialog);
        self.opened = true;
        true
    }

    fn close(&mut self) -> bool {
        self.dialog = None;
        if let Some(before) = self.before.take() {
            // It may have left the page meanwhile; then the focus is nowhere, as after any click.
            let _ = before.focus();
        }
        true
    }

    /// The views there are, and the way to the keys.
    fn rail(&self, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let shown = shown_view(ctx.props());
        let link = ctx.link();
        let tab = |view: View| {
            let on = view == shown;
            html! {
                <button class={classes!(on.then_some("on"))} data-view={view.word()} aria-current={on.then_some("page")}
                    onclick={link.callback(move |_| Msg::Show(view))}>
                    { ctx.props().own(view.title()) }<span>{ self.count(view, ctx.props()) }</span>
                </button>
            }
        };
        html! {
            <nav class="rail" aria-label={language.text("nav.label")}>
                { for there(ctx.props()).map(tab) }
                <div class="grow"></div>
                <button class="keys" id="palette-open" onclick={link.callback(|_| Msg::Palette)}>{ language.text("help.palette") }<kbd>{ "Ctrl K" }</kbd></button>
                <button class="keys" id="settings-open" onclick={link.callback(|_| Msg::Settings)}>{ language.text("settings.open") }<kbd>{ "s" }</kbd></button>
                <button class="keys" id="keys" onclick={link.callback(|_| Msg::Help)}>{ language.text("action.keys") }<kbd>{ "?" }</kbd></button>
            </nav>
        }
    }

    /// How much there is in a view, where that is known.
    fn count(&self, view: View, props: &ViewProps) -> Option<String> {
        if shown_view(props) == View::Lesson {
            // It asks for a prediction.
            return None;
        }
        let count = match view {
            View::Losses => {
                let lost = props.loaded.outcome.losses?.lost();
                return Some(numbers::grouped(long_of(lost)));
            }
            View::Recovery => props.loaded.outcome.trace.steps.len(),
            View::Plans => self.others.plans.as_ref()?.as_ref().ok()?.len(),
            View::Partitions => props.loaded.outcome.partitions.len(),
            View::Files => props.loaded.outcome.files.len(),
            View::Positions => self.positions.as_ref()?.as_ref().ok()?.groups.len(),
            View::Queues => props.loaded.ground.queues.len(),
            _ => return None,
        };
        Some(numbers::grouped(i64::try_from(count).unwrap_or(i64::MAX)))
    }

    /// Keys that work in every view. While the list of keys is open, only those that close it.
    fn key(&self, event: &KeyboardEvent, props: &ViewProps) -> Option<Msg> {
        let key = event.key();
        if key == "Escape" && self.dialog.is_some() {
            return Some(Msg::Close);
        }
        if is_palette_key(event) {
            return Some(Msg::Palette);
        }
        if !is_plain(event) {
            return None;
        }
        match key.as_str() {
            "?" if self.dialog.is_none_or(|dialog| dialog == Dialog::Help) => Some(Msg::Help),
            _ if self.dialog.is_some() => None,
            "c" => Some(Msg::Copy(copying::number())),
            "C" => Some(Msg::Copy(copying::row())),
            "s" => Some(Msg::Settings),
            digit => {
                let number: usize = digit.parse().ok()?;
                there(props).nth(number.checked_sub(1)?).map(Msg::Show)
            }
        }
    }
}

/// Control or Command with K.
fn is_palette_key(event: &KeyboardEvent) -> bool {
    (event.ctrl_key() || event.meta_key())
        && !event.alt_key()
        && event.key().eq_ignore_ascii_case("k")
}

fn act_on(props: &ViewProps, act: Act) {
    let ViewProps {
        loaded, route, go, ..
    } = props;
    let to = |route: Route| go.emit(Go::To(Box::new(route)));
    match act {
        Act::View(view) => to(route.in_view(view)),
        Act::Key(key) => press(key),
        Act::Button(id) => {
            if let Some(button) = element(id) {
                button.click();
            }
        }
        Act::Step(step) => to(route.at_step(step)),
        Act::Offset(offset) => {
            let whole = (loaded.ground.from, loaded.ground.to);
            let stretch = (offset, offset.saturating_add(AROUND));
            to(Route {
                zoom: scale::around(whole, stretch),
                place: timeline::place_at(&loaded.outcome, offset),
                ..route.in_view(View::Recovery)
            });
        }
        Act::Filter(view, text) => to(route.in_view(view).went(Go::Filter(view, text))),
    }
}

/// How much of the log is shown from an offset on.
const AROUND: i64 = 1024;
const SAY_MS: u32 = 2600;
const OTHERS_AFTER_MS: u32 = 300;

/// As if the key had been pressed where the focus is.
fn press(key: &str) {
    let init = KeyboardEventInit::new();
    init.set_key(key);
    init.set_bubbles(true);
    init.set_cancelable(true);
    let document = web_sys::window().and_then(|window| window.document());
    let event = KeyboardEvent::new_with_keyboard_event_init_dict("keydown", &init);
    if let (Some(body), Ok(event)) = (document.and_then(|document| document.body()), event) {
        // Nobody waits for what comes of it.
        let _ = body.dispatch_event(&event);
    }
}

fn shorten(text: &str) -> String {
    const LETTERS: usize = 60;
    match text.char_indices().nth(LETTERS) {
        Some((end, _)) => format!("{}…", text.get(..end).unwrap_or(text)),
        None => text.to_owned(),
    }
}

fn focused() -> Option<HtmlElement> {
    let document = web_sys::window()?.document()?;
    document.active_element()?.dyn_into().ok()
}

fn element(id: &str) -> Option<HtmlElement> {
    let document = web_sys::window()?.document()?;
    document.get_element_by_id(id)?.dyn_into().ok()
}

fn focus(id: &str) {
    if let Some(element) = element(id) {
        // It is on the page; a refusal would only leave the focus where it was.
        let _ = element.focus();
    }
}
