//! A small WebAssembly program that shows only the landing page, so that a visitor does not wait
//! for the full application.
//!
//! The application loads in the background and takes over whatever the user has dropped, picked or
//! opened in the meantime.

mod js;
mod landing;

use gloo::events::EventListener;
use landing::drag_drop::{DropEvent, DroppedOrPickedFiles};
use landing::preferences::{self, Theme};
use landing::samples::{self, Sample};
use landing::{RootProps, drag_drop, handoff, icons, load_language_or_english};
use storescope_language::{Language, keys};
use web_sys::Event;
use yew::prelude::*;

fn main() {
    console_error_panic_hook::set_once();
    landing::mount_root_component::<LandingPage>("first");
}

/// Queues the files that the user dropped or picked for the full application, and notifies the
/// application with an event.
fn queue_files_for_main_app(entries: &DroppedOrPickedFiles) {
    if let Some(window) = web_sys::window() {
        handoff::queued_files_for_main_app(&window).push(&entries.0);
        if let Ok(event) = Event::new(handoff::HANDOFF_KEY) {
            // If the full application has not loaded yet, it misses this event, but it reads the
            // queue when it starts.
            let _ = window.dispatch_event(&event);
        }
    }
}

enum Msg {
    Samples(Vec<Sample>),
    Dragged(DropEvent),
    FilesPicked(DroppedOrPickedFiles),
    OpenSample(String),
    SetLanguage(Language),
    LanguageLoaded(Language),
    SetTheme(Theme),
}

/// The root component of the landing page.
struct LandingPage {
    language: Language,
    theme: Theme,
    samples: Vec<Sample>,
    is_dragging: bool,
    /// True if the user has chosen a store, a sample or the course, and the full application that
    /// will open it is still loading.
    is_opening_store: bool,
    _listeners: Vec<EventListener>,
}

impl LandingPage {
    /// Puts a sample into the URL, from where the full application opens it once it has loaded.
    /// Returns true on success.
    fn put_sample_in_url(&self, id: &str) -> bool {
        let Some(sample) = self.samples.iter().find(|sample| sample.id == id) else {
            return false;
        };
        web_sys::window()
            .is_some_and(|window| window.location().set_hash(&sample.url_fragment()).is_ok())
    }
}

impl Component for LandingPage {
    type Message = Msg;
    type Properties = RootProps;

    fn create(ctx: &Context<Self>) -> Self {
        let link = ctx.link();
        link.send_future(async {
            Msg::Samples(samples::fetch_sample_list().await.unwrap_or_default())
        });
        Self {
            language: ctx.props().language,
            theme: Theme::current(),
            samples: Vec::new(),
            is_dragging: false,
            is_opening_store: web_sys::window().is_some_and(|window| {
                let opens_course = window
                    .location()
                    .hash()
                    .is_ok_and(|hash| hash.starts_with("#course"));
                opens_course || handoff::queued_files_for_main_app(&window).length() > 0
            }),
            _listeners: drag_drop::listen_for_drops(
                &ctx.props().root,
                &link.callback(Msg::Dragged),
            )
            .into_iter()
            .chain(landing::paste::listen_for_pastes(
                &ctx.props().root,
                link.callback(Msg::FilesPicked),
            ))
            .collect(),
        }
    }

    /// Applies a message, and returns true if the page must be rendered again.
    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Samples(samples) => self.samples = samples,
            Msg::Dragged(DropEvent::Over) if self.is_dragging => return false,
            Msg::Dragged(DropEvent::Over) => self.is_dragging = true,
            Msg::Dragged(DropEvent::Left) => self.is_dragging = false,
            Msg::Dragged(DropEvent::Dropped(entries)) | Msg::FilesPicked(entries) => {
                self.is_dragging = false;
                self.is_opening_store = true;
                queue_files_for_main_app(&entries);
            }
            Msg::OpenSample(id) => self.is_opening_store = self.put_sample_in_url(&id),
            Msg::SetLanguage(language) => {
                ctx.link().send_future(async move {
                    Msg::LanguageLoaded(load_language_or_english(language).await)
                });
                return false;
            }
            Msg::LanguageLoaded(language) => {
                self.language = language;
                preferences::save_language(language);
            }
            Msg::SetTheme(theme) => {
                self.theme = theme;
                theme.save_and_apply();
            }
        }
        true
    }

    /// Renders the landing page, or a progress bar while the full application is loading.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let language = self.language;
        let on_files = link.callback(Msg::FilesPicked);
        let on_sample = link.callback(Msg::OpenSample);
        let preference_buttons = landing::render_language_and_theme_buttons(
            language,
            self.theme,
            &link.callback(Msg::SetLanguage),
            &link.callback(Msg::SetTheme),
        );
        // Only the full application can recover an example or follow a link to a local store.
        let page = landing::LandingContent {
            samples: &self.samples,
            example: None,
            awaited_store: None,
        };
        html! {
            <div class="app" aria-busy={self.is_opening_store.to_string()}>
                <header class="bar">
                    <span class="logo">{ icons::logo() }{ "storescope" }</span>
                    <div class="grow"></div>
                    { preference_buttons }
                </header>
                if self.is_opening_store {
                    <main class="alone">
                        <section class="card work">
                            <progress />
                            <p class="quiet" role="status">{ language.text(keys::WORK_START) }</p>
                        </section>
                    </main>
                } else {
                    { page.render(language, &on_files, &on_sample) }
                }
                if self.is_dragging { { landing::render_drop_overlay(language) } }
            </div>
        }
    }
}
