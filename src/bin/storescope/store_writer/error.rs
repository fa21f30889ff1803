//! The error of a repair: sentences that name the file, the cause and what to do, in any language.

use std::path::Path;
use std::{fmt, io};
use storescope_language::{Language, Sentence, keys};
use storescope_model::facts;
use storescope_model::{Fact, Facts};

pub type Result<T> = std::result::Result<T, Error>;

/// Why a repair was refused or has stopped.
#[derive(Debug)]
pub struct Error {
    /// The key and the facts of each text.
    texts: Vec<(&'static str, Facts)>,
    /// True if the store may already have been changed.
    pub is_store_changed: bool,
}

impl Error {
    pub fn new(key: &'static str, facts: Facts) -> Self {
        Self {
            texts: vec![(key, facts)],
            is_store_changed: false,
        }
    }

    /// Returns the error for a text whose only slot is `path`.
    pub fn at(key: &'static str, path: &Path) -> Self {
        Self::new(key, facts! { path = shown(path) })
    }

    /// Returns the error for a text with the slots `path` and `why`.
    pub fn caused(key: &'static str, path: &Path, why: impl fmt::Display) -> Self {
        Self::new(key, facts! { path = shown(path), why = why.to_string() })
    }

    /// Wraps a message of the library or of the system.
    pub fn other(why: impl fmt::Display) -> Self {
        let why = why.to_string().trim_end_matches(['.', '。']).to_owned();
        Self::new(keys::REPAIR_ERROR_OTHER, facts! { why = why })
    }

    /// Appends the sentences of another error.
    pub fn then(mut self, next: Self) -> Self {
        self.texts.extend(next.texts);
        self
    }

    /// Appends a text that has no slots.
    pub fn then_text(self, key: &'static str) -> Self {
        self.then(Self::new(key, facts! {}))
    }

    /// Marks an error that occurred while the store was being changed.
    pub fn after_changes(self) -> Self {
        Self {
            is_store_changed: true,
            ..self
        }
    }

    pub fn text(&self, language: Language) -> String {
        let sentences = self.texts.iter();
        let sentences = sentences.map(|(key, facts)| language.sentence(key, facts));
        sentences
            .fold(Sentence::default(), Sentence::then)
            .to_string()
    }
}

impl From<(&'static str, Facts)> for Error {
    fn from((key, facts): (&'static str, Facts)) -> Self {
        Self::new(key, facts)
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(Language::English))
    }
}

/// Returns a path of this host as the value of a slot.
pub fn shown(path: &Path) -> Fact {
    Fact::path(path.display().to_string())
}

/// Adds a path to an error that has none.
pub trait IoResultExt<T> {
    fn with_path(self, path: &Path) -> Result<T>;
}

impl<T, E: fmt::Display> IoResultExt<T> for std::result::Result<T, E> {
    fn with_path(self, path: &Path) -> Result<T> {
        self.map_err(|why| Error::caused(keys::REPAIR_ERROR_FILE, path, why))
    }
}

/// Turns the error for a path that does not exist into `None`.
pub(super) fn if_present<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    use io::ErrorKind::{NotADirectory, NotFound};
    match result {
        Err(error) if matches!(error.kind(), NotFound | NotADirectory) => Ok(None),
        other => other.map(Some),
    }
}
