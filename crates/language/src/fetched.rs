//! The texts that the page loads on demand: the English ones that the page's start screen does not
//! need, and all Chinese ones.
//!
//! The page fetches them so that a first visit does not wait for them, and its workers fetch the
//! same files when they start. Native programs have them compiled in. A third-party broker
//! implementation adds its own texts with [`load_json`], as the page does.

use super::Language;
use super::tables::{CHINESE, MORE_ENGLISH, TextTable};
use std::collections::BTreeMap;
use std::sync::OnceLock;

/// The English and Chinese texts that are built into the program. The cell is empty until they are
/// enabled.
static COMPILED_IN: OnceLock<(TextTable, TextTable)> = OnceLock::new();
static FETCHED_ENGLISH: OnceLock<TextTable> = OnceLock::new();
static FETCHED_CHINESE: OnceLock<TextTable> = OnceLock::new();
static ESSAYS_ENGLISH: OnceLock<TextTable> = OnceLock::new();
static ESSAYS_CHINESE: OnceLock<TextTable> = OnceLock::new();

fn essays_cell(language: Language) -> &'static OnceLock<TextTable> {
    match language {
        Language::English => &ESSAYS_ENGLISH,
        Language::Chinese => &ESSAYS_CHINESE,
    }
}

fn fetched_cell(language: Language) -> &'static OnceLock<TextTable> {
    match language {
        Language::English => &FETCHED_ENGLISH,
        Language::Chinese => &FETCHED_CHINESE,
    }
}

/// Returns a language's text tables that are not needed at first load: the compiled-in table if
/// enabled, then the fetched one if loaded.
pub(super) fn on_demand_text_tables(language: Language) -> impl Iterator<Item = TextTable> {
    // Native programs always use the compiled-in texts. `cfg!` is a constant, so the linker can
    // remove those texts from a WebAssembly module that never enables them.
    if cfg!(not(target_arch = "wasm32")) {
        enable_compiled_in();
    }
    let compiled_in = COMPILED_IN.get().map(|(english, chinese)| match language {
        Language::English => *english,
        Language::Chinese => *chinese,
    });
    compiled_in
        .into_iter()
        .chain(fetched_cell(language).get().copied())
        .chain(essays_cell(language).get().copied())
}

/// Enables the compiled-in texts. A WebAssembly module that does not fetch texts must call this.
pub(crate) fn enable_compiled_in() {
    COMPILED_IN.get_or_init(|| (MORE_ENGLISH, CHINESE));
}

/// Returns true if texts for the language have been added with [`load_json`].
pub fn is_loaded(language: Language) -> bool {
    fetched_cell(language).get().is_some()
}

/// Loads texts from a JSON object that maps keys to templates.
/// The texts are never freed, and only the first call for a language takes effect.
pub fn load_json(language: Language, json: &str) -> Result<(), String> {
    install(fetched_cell(language), parse(json)?);
    Ok(())
}

/// Returns true if [`load_essays`] has added the essays in the language.
pub fn has_essays(language: Language) -> bool {
    essays_cell(language).get().is_some()
}

/// Like [`load_json`], for the texts of the essays. The page fetches them when one is opened.
pub fn load_essays(language: Language, json: &str) -> Result<(), String> {
    install(essays_cell(language), parse(json)?);
    Ok(())
}

/// Like [`load_json`], but each text `KEY.on-page` replaces the text `KEY`. The page's workers do
/// not use this, because their reports and JSON must equal those of the command line.
pub fn load_json_for_page(language: Language, json: &str) -> Result<(), String> {
    let mut texts = BTreeMap::new();
    // A key sorts before its variant, which therefore overwrites it.
    for (key, text) in parse(json)? {
        texts.insert(
            key.strip_suffix(".on-page").unwrap_or(&key).to_owned(),
            text,
        );
    }
    install(fetched_cell(language), texts);
    Ok(())
}

fn parse(json: &str) -> Result<BTreeMap<String, String>, String> {
    serde_json::from_str(json).map_err(|error| error.to_string())
}

fn install(cell: &OnceLock<TextTable>, texts: BTreeMap<String, String>) {
    let sorted: Vec<(&'static str, &'static str)> = texts
        .into_iter()
        .map(|(key, text)| (&*key.leak(), &*text.leak()))
        .collect();
    cell.get_or_init(|| sorted.leak());
}
