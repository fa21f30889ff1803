//! The landing page, where the user drops a store or opens a sample.
//!
//! Two programs render it. The small `src/bin/first` loads at once and shows nothing else. The
//! application loads in the background, replaces it (see [`handoff`]), and renders the same page
//! when the user returns to it.
//!
//! Both programs include this folder, so it holds only what both of them use.

pub mod drag_drop;
pub mod fetch;
pub mod handoff;
pub mod icons;
pub mod paste;
pub mod picker;
pub mod preferences;
pub mod samples;
pub mod sentence;

use drag_drop::DroppedOrPickedFiles;
use preferences::Theme;
use samples::Sample;
use storescope_language::{Language, keys};
use storescope_model::facts;
use web_sys::Element;
use yew::prelude::*;

/// The number of samples that are shown before the user asks for the others.
const FIRST_SAMPLES: usize = 4;

/// The properties of the root component, both in the landing program and in the full application.
#[derive(Clone, PartialEq, Properties)]
pub struct RootProps {
    pub language: Language,
    /// The element in which the component is mounted.
    pub root: Element,
}

/// Mounts a root component in the element with this id, in the saved language.
pub fn mount_root_component<C: BaseComponent<Properties = RootProps>>(id: &'static str) {
    let language = preferences::restore_preferences();
    wasm_bindgen_futures::spawn_local(async move {
        let document = web_sys::window().and_then(|window| window.document());
        let root = document.and_then(|document| document.get_element_by_id(id));
        let language = load_language_or_english(language).await;
        if let Some(root) = root {
            yew::Renderer::<C>::with_root_and_props(root.clone(), RootProps { language, root })
                .render();
        }
    });
}

/// Loads the localized texts of `language` and returns that language. Returns English instead if
/// the texts cannot be fetched.
pub async fn load_language_or_english(language: Language) -> Language {
    if language == Language::English {
        return language;
    }
    if let Err(error) = fetch::load_localized_texts(language).await {
        web_sys::console::error_1(&error.into());
        return Language::English;
    }
    language
}

/// The parts of the landing page that vary.
pub struct LandingContent<'c> {
    pub samples: &'c [Sample],
    /// An example of a recovery. Until it has loaded, a list of what the page shows takes its
    /// place.
    pub example: Option<Html>,
    /// The name of a local store that a link refers to, and that the user must drop.
    pub awaited_store: Option<&'c str>,
}

impl LandingContent<'_> {
    /// Renders the landing page. `on_sample` receives the id of the sample that the user opens.
    pub fn render(
        self,
        language: Language,
        on_files: &Callback<DroppedOrPickedFiles>,
        on_sample: &Callback<String>,
    ) -> Html {
        let text = |key| language.text(key);
        html! {
            <>
                <main class="first">
                    <div class="hero">
                        <div class="pitch">
                            <div><h1>{ text(keys::FIRST_HEAD) }</h1><p>{ text(keys::FIRST_LEAD) }</p></div>
                            { render_drop_zone(self.awaited_store, language, on_files) }
                            <a class="button" id="to-course" href="#course=rocketmq">{ text(keys::FIRST_COURSE) }</a>
                        </div>
                        { self.example.unwrap_or_else(|| render_outlook(language)) }
                    </div>
                    if !self.samples.is_empty() {
                        { render_first_samples(self.samples, language, on_sample) }
                    }
                </main>
                <footer class="foot"><span>{ text(keys::FIRST_FOOT) }</span></footer>
            </>
        }
    }
}

/// Lists the questions that the page answers.
fn render_outlook(language: Language) -> Html {
    let answers = [
        keys::FIRST_SHOWS_ADVICE,
        keys::FIRST_SHOWS_TIMELINE,
        keys::FIRST_SHOWS_LOSSES,
        keys::FIRST_SHOWS_CONSUMERS,
    ];
    html! {
        <section class="card picture outlook">
            <h2>{ language.text(keys::FIRST_SHOWS) }</h2>
            <ul>{ for answers.map(|key| html! { <li>{ language.text(key) }</li> }) }</ul>
        </section>
    }
}

/// Renders the ways to provide a store, and asks for the store named `awaited` if there is one.
fn render_drop_zone(
    awaited: Option<&str>,
    language: Language,
    on_files: &Callback<DroppedOrPickedFiles>,
) -> Html {
    let prompt = awaited
        .map(|name| language.sentence(keys::DROP_AWAITED, &facts! { name = name.to_owned() }));
    html! {
        <section id="drop" class="drop" aria-labelledby="drop-head">
            <b id="drop-head">{ language.text(keys::DROP_HERE) }</b>
            if let Some(prompt) = prompt {
                <p id="awaited" role="status">{ sentence::render_sentence(&prompt) }</p>
            }
            <span class="quiet">{ language.text(keys::DROP_OR) }</span>
            { picker::render_file_pickers(language, on_files) }
            { paste::render_paste_box(language, on_files) }
            <span class="quiet">{ language.text(keys::DROP_PRIVACY) }</span>
        </section>
    }
}

fn render_first_samples(
    samples: &[Sample],
    language: Language,
    on_sample: &Callback<String>,
) -> Html {
    let stores = samples.iter().filter(|sample| sample.lesson.is_none());
    let card = |sample| html! { <li>{ render_sample_card(sample, language, on_sample) }</li> };
    html! {
        <>
            <h2 id="samples-head">{ language.text(keys::FIRST_SAMPLES) }</h2>
            <ul class="samples" aria-labelledby="samples-head">
                { for stores.take(FIRST_SAMPLES).map(card) }
            </ul>
        </>
    }
}

pub fn render_sample_card(
    sample: &Sample,
    language: Language,
    on_sample: &Callback<String>,
) -> Html {
    let id = sample.id.clone();
    let sample_text = |part: &str| language.find(&format!("sample.{id}.{part}"));
    let size = language.plain(
        keys::SAMPLE_SIZE,
        &facts! { broker = release_label(&sample.release), bytes = sample.bytes },
    );
    html! {
        <button id={format!("sample-{id}")} class="sample" data-id={id.clone()}
                onclick={on_sample.reform({ let id = id.clone(); move |_| id.clone() })}>
            <b>{ sample_text("title").unwrap_or(&id).to_owned() }</b>
            <span>{ sample_text("what") }</span>
            <i>{ size }</i>
        </button>
    }
}

/// Formats `rocketmq-4.9.3` as "RocketMQ 4.9". The patch version is left out because the files do
/// not reveal it.
fn release_label(release: &str) -> String {
    let line = release.rsplit_once('.').map_or(release, |(line, _)| line);
    line.replace("rocketmq-", "RocketMQ ")
        .replace("kafka-", "Kafka ")
}

/// Renders the language and theme buttons of the header.
pub fn render_language_and_theme_buttons(
    language: Language,
    theme: Theme,
    on_language: &Callback<Language>,
    on_theme: &Callback<Theme>,
) -> Html {
    let text = |key| language.text(key);
    let other_language = language.other();
    let other_theme = theme.opposite();
    let theme_title = text(match other_theme {
        Theme::Dark => keys::ACTION_THEME_DARK,
        Theme::Light => keys::ACTION_THEME_LIGHT,
    });
    html! {
        <>
            <button id="language" onclick={on_language.reform(move |_| other_language)}
                    title={text(keys::ACTION_LANGUAGE_TITLE)} lang={other_language.tag()}>
                { text(keys::ACTION_LANGUAGE) }
            </button>
            <button id="theme" class="icon-button" onclick={on_theme.reform(move |_| other_theme)}
                    aria-label={theme_title} title={theme_title}>
                { icons::theme_toggle_icon() }
            </button>
        </>
    }
}

/// Renders the overlay that covers the page while files are dragged over it.
pub fn render_drop_overlay(language: Language) -> Html {
    html! {
        <div class="drop-veil" aria-hidden="true"><b>{ language.text(keys::DROP_ANYWHERE) }</b></div>
    }
}
