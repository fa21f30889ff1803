//! Saves the user's language, theme and finished lessons in local storage. The browser's settings
//! are the defaults.

use storescope_language::Language;
use web_sys::{Element, Storage};

/// The colour scheme of the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Theme {
    Light,
    Dark,
}

impl Theme {
    fn as_str(self) -> &'static str {
        match self {
            Self::Light => "light",
            Self::Dark => "dark",
        }
    }

    /// Returns the opposite theme.
    pub fn opposite(self) -> Self {
        match self {
            Self::Light => Self::Dark,
            Self::Dark => Self::Light,
        }
    }

    /// Returns the theme that the user chose, or else the system's theme.
    pub fn current() -> Self {
        let chosen =
            read_setting(THEME_KEY).or_else(|| document_root()?.get_attribute("data-theme"));
        let dark = match chosen.as_deref() {
            Some("dark") => true,
            Some("light") => false,
            _ => system_is_dark(),
        };
        if dark { Self::Dark } else { Self::Light }
    }

    /// Saves and applies this theme.
    pub fn save_and_apply(self) {
        write_setting(THEME_KEY, self.as_str());
        self.apply();
    }

    fn apply(self) {
        if let Some(root) = document_root() {
            // On failure the page keeps the system's colours.
            let _ = root.set_attribute("data-theme", self.as_str());
        }
    }
}

/// The id of an essay as the site was built, which is shown until the application has loaded.
pub const PRERENDERED_ID: &str = "prerendered";

const THEME_KEY: &str = "storescope.theme";
const LANGUAGE_KEY: &str = "storescope.language";

/// Applies the saved theme and language to the document, and returns the language. An essay that
/// is already shown keeps its own.
pub fn restore_preferences() -> Language {
    match read_setting(THEME_KEY).as_deref() {
        Some("dark") => Theme::Dark.apply(),
        Some("light") => Theme::Light.apply(),
        _ => {}
    }
    let essay = gloo::utils::document().get_element_by_id(PRERENDERED_ID);
    let preferred = essay
        .and_then(|essay| essay.get_attribute("lang"))
        .or_else(|| read_setting(LANGUAGE_KEY))
        .or_else(|| web_sys::window()?.navigator().language());
    let language = preferred.map_or(Language::English, |tag| Language::from_tag(&tag));
    set_document_language(language);
    language
}

/// Saves the language and sets it on the document.
pub fn save_language(language: Language) {
    write_setting(LANGUAGE_KEY, language.tag());
    set_document_language(language);
}

fn set_document_language(language: Language) {
    if let Some(root) = document_root() {
        // Ignore a failure to set `lang`, which only makes screen readers use the wrong
        // pronunciation.
        let _ = root.set_attribute("lang", language.tag());
    }
}

fn system_is_dark() -> bool {
    let query = web_sys::window().and_then(|window| {
        window
            .match_media("(prefers-color-scheme: dark)")
            .ok()
            .flatten()
    });
    query.is_some_and(|query| query.matches())
}

fn document_root() -> Option<Element> {
    web_sys::window()?.document()?.document_element()
}

/// Returns local storage. If the browser forbids it, choices last only until the page is closed.
fn browser_local_storage() -> Option<Storage> {
    web_sys::window()?.local_storage().ok().flatten()
}

/// Returns a saved setting.
pub fn read_setting(key: &str) -> Option<String> {
    browser_local_storage()?.get_item(key).ok().flatten()
}

/// Saves a setting, if the browser allows it.
pub fn write_setting(key: &str, value: &str) {
    if let Some(storage) = browser_local_storage() {
        let _ = storage.set_item(key, value);
    }
}
