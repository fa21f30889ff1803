//! The released module `lesson`, which is now `course`.

pub use crate::course::lesson::*;
pub use crate::course::lesson::{
    AnswerChoice as Choice, CONSUMER_OFFSETS_PREFIX as POSITIONS, LocalizedText as Words,
    SuggestedStoreEdits as Try,
};
pub use crate::course::{control, essay, figure, scene};
use crate::language::Language;

#[doc(hidden)]
impl LocalizedText {
    pub fn of(&self, language: Language) -> &str {
        self.in_language(language)
    }
}

#[doc(hidden)]
impl Lesson {
    pub fn asks_for_positions(&self) -> bool {
        self.needs_consumer_offsets()
    }
}
