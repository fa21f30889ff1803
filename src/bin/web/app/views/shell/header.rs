//! The bar at the top: the store, the sections, the broker version, Export, and the page's own
//! settings.

use super::node_menu::NodeMenu;
use super::workbench::Dialog;
use crate::app::cluster::Cluster;
use crate::app::state::{LoadedStore, PtrEqRc};
use crate::app::views::course::contents;
use crate::app::views::widgets::focus;
use crate::app::views::widgets::focus::{close_menu, close_menu_on_escape};
use crate::app::views::widgets::release_picker::ReleasePicker;
use crate::app::{App, AppMsg};
use crate::landing::preferences::Theme;
use crate::landing::{icons, render_language_and_theme_buttons};
use storescope_bytes::decode::num::long_of;
use storescope_language::{Language, keys, numbers};
use storescope_model::evidence::aliases::is_name_alias;
use storescope_model::facts;
use storescope_view::navigation::course::CourseRoute;
use storescope_view::navigation::route::{Navigation, Route, View};
use storescope_view::navigation::sections::PageSection;
use yew::html::Scope;
use yew::prelude::*;

/// Renders the header. The controls for a store appear only when one is open.
pub fn render_header(
    loaded: Option<&PtrEqRc<LoadedStore>>,
    cluster: Option<&PtrEqRc<Cluster>>,
    route: &Route,
    theme: Theme,
    language: Language,
    link: &Scope<App>,
) -> Html {
    let text = |key| language.text(key);
    let start_over = link.callback(|_: MouseEvent| AppMsg::StartOver);
    let open_export = link.callback(|_: MouseEvent| AppMsg::SetDialog(Some(Dialog::Export)));
    let preference_buttons = render_language_and_theme_buttons(
        language,
        theme,
        &link.callback(AppMsg::SetLanguage),
        &link.callback(AppMsg::SetTheme),
    );
    html! {
        <header class="bar">
            if loaded.is_some() {
                <button class="skip" id="skip" onclick={|_| focus::focus_content()}>
                    { text(keys::TRACKS_SKIP_TO) }
                </button>
            }
            <button class="logo" onclick={start_over.clone()} title={text(keys::ACTION_START_OVER)}>
                { icons::logo() }
                <span>{ "storescope" }</span>
            </button>
            if let Some(cluster) = cluster {
                <NodeMenu cluster={cluster.clone()} route={route.clone()} {language} on_navigate={link.callback(AppMsg::Navigate)} />
            }
            if let Some(loaded) = loaded {
                { render_store_name(loaded, language) }
                { render_section_tabs(Some(loaded), route, language, link) }
                if loaded.requested_view_or_fallback(route.view).screen() == View::Result {
                    <button class="skip" id="skip-to-tracks" onclick={|_| focus::focus_content()}>
                        { text(keys::TRACKS_SKIP_TO_PICTURE) }
                    </button>
                }
                <div class="grow"></div>
                { render_version_picker(loaded, route, language, link) }
                <button id="export" aria-haspopup="dialog" onclick={open_export}>
                    { text(keys::EXPORT_OPEN) }
                </button>
                { render_menu(loaded, preference_buttons, language, link) }
            } else if cluster.is_some() {
                { render_section_tabs(None, route, language, link) }
                <div class="grow"></div>
                { preference_buttons }
                <button id="open-other" onclick={start_over}>{ text(keys::ACTION_OPEN_TITLE) }</button>
            } else if let Some(course) = &route.course {
                { render_course_tabs(course, language, link) }
                <div class="grow"></div>
                { preference_buttons }
                <button id="open-own" onclick={start_over}>{ text(keys::FIRST_COURSE_OWN) }</button>
            } else {
                <div class="grow"></div>
                { preference_buttons }
            }
        </header>
    }
}

fn render_course_tabs(course: &CourseRoute, language: Language, link: &Scope<App>) -> Html {
    let tabs = contents::pages(language).map(|(id, name, title)| {
        let route = Route::parse(&format!("course={id}"));
        let is_current = route.course.as_ref().is_some_and(|it| it.essay == course.essay);
        let onclick = link.callback(move |_| AppMsg::Navigate(Navigation::To(Box::new(route.clone()))));
        html! { <button data-course={id} {title} aria-current={is_current.then_some("page")} {onclick}>{ name }</button> }
    });
    html! { <nav class="sections course-tabs" aria-label={language.text(keys::FIRST_COURSE)}>{ for tabs }</nav> }
}

fn render_store_name(loaded: &LoadedStore, language: Language) -> Html {
    let name = match loaded.summary.name.as_str() {
        "" => language.text(keys::HEADER_LOOSE),
        name if loaded.summary.capsule.is_some() && is_name_alias(name) => {
            language.text(keys::HEADER_REDACTED)
        }
        name => name,
    };
    let files = language.plain(keys::HEADER_FILES, &facts! { n = loaded.summary.files });
    let title = format!(
        "{name} · {files} · {}",
        numbers::bytes(long_of(loaded.summary.bytes))
    );
    html! { <div class="crumb" {title}>{ name.to_owned() }</div> }
}

fn view_click_handler<E: 'static>(route: &Route, view: View, link: &Scope<App>) -> Callback<E> {
    let route = route.in_view(view);
    link.callback(move |_| AppMsg::Navigate(Navigation::To(Box::new(route.clone()))))
}

fn render_section_tabs(
    loaded: Option<&PtrEqRc<LoadedStore>>,
    route: &Route,
    language: Language,
    link: &Scope<App>,
) -> Html {
    let current = PageSection::containing(
        loaded.map_or(route.view, |it| it.requested_view_or_fallback(route.view)),
    );
    let tab = |section: PageSection| {
        let view = match loaded {
            Some(loaded) => loaded.available_views_in_section(section).next()?,
            None => *section.views().first()?,
        };
        Some(html! {
            <button data-section={section.id()}
                    aria-current={(current == Some(section)).then_some("page")}
                    onclick={view_click_handler::<MouseEvent>(route, view, link)}>
                { language.text(section.title()) }
            </button>
        })
    };
    html! {
        <nav class="sections" aria-label={language.text(keys::SECTION_LABEL)}>
            { for PageSection::TABS.into_iter().filter_map(tab) }
        </nav>
    }
}

fn render_version_picker(
    loaded: &PtrEqRc<LoadedStore>,
    route: &Route,
    language: Language,
    link: &Scope<App>,
) -> Html {
    html! {
        <div class="version-picker">
            // The Recovery screen has the version among its assumptions.
            if loaded.requested_view_or_fallback(route.view).screen() != View::Result {
                <ReleasePicker id="release-switch" loaded={loaded.clone()}
                    chosen={loaded.options.release.clone()} {language}
                    choose={link.callback(AppMsg::OpenRelease)}
                               compare={view_click_handler::<()>(route, View::Releases, link)} />
            }
        </div>
    }
}

/// Renders the drop-down menu with the dialogs and their shortcuts, and the language and theme
/// buttons.
fn render_menu(
    loaded: &LoadedStore,
    preference_buttons: Html,
    language: Language,
    link: &Scope<App>,
) -> Html {
    let item = |id: &'static str, label: &'static str, shortcut: Option<&str>, dialog: Dialog| {
        html! {
            <button {id} onclick={link.callback(move |_| AppMsg::SetDialog(Some(dialog)))}>
                { language.text(label) }
                if let Some(shortcut) = shortcut { <kbd>{ shortcut }</kbd> }
            </button>
        }
    };
    html! {
        <details class="menu"
                 onkeydown={close_menu_on_escape}>
            <summary id="menu" class="button" aria-label={language.text(keys::HEADER_MENU)}
                     title={language.text(keys::HEADER_MENU)}>
                { "⋯" }
            </summary>
            <div class="card" onclick={|event: MouseEvent| close_menu(&event)}>
                <button id="open-other" onclick={link.callback(|_| AppMsg::StartOver)}>
                    { language.text(keys::ACTION_OPEN_TITLE) }
                </button>
                { item("inventory-open", keys::INVENTORY_OPEN, None, Dialog::Files) }
                if loaded.has_file_contents() {
                    { item("settings-open", keys::SETTINGS_OPEN, Some("S"), Dialog::Settings) }
                }
                { item("palette-open", keys::HEADER_PALETTE, Some("Ctrl K"), Dialog::Palette) }
                { item("keys", keys::ACTION_KEYS, Some("?"), Dialog::Help) }
                <div class="switches">{ preference_buttons }</div>
            </div>
        </details>
    }
}
