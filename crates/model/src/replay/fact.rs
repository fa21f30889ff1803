//! Facts: the named arguments of a step, a finding or a table row, which fill the placeholders in
//! its message template.
//!
//! The type of a fact says whether it is user data. Redaction is therefore decided where a fact is
//! created, and never by its name.
//!
//! | created from | variant | in a redacted report |
//! |---|---|---|
//! | a number | [`Fact::Int`]: an offset, length, count or time | kept |
//! | `&'static str`, [`Fact::word`] | [`Fact::Word`]: a fixed text of storescope or of the broker | kept |
//! | `String`, a path, [`Fact::topic`], [`Fact::queue`] | [`Fact::Name`]: text that a user chose | replaced by an alias, or removed |
//! | [`Fact::content`] | [`Fact::Content`]: a number from which user data could be guessed | removed |
//!
//! Text that is known at compile time is safe. Any other text counts as user data unless it is
//! explicitly marked as safe, so a mistake redacts too much rather than too little. A non-static
//! `&str` does not convert to a fact; pass a `String`.
//!
//! The placeholder in the template decides how a value is formatted (as bytes, a time or hex); see
//! `storescope_language::sentence`.

use super::reserved_names;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use std::borrow::Cow;
use std::fmt;
use storescope_bytes::store::StorePath;

/// The arguments of a message template, as a small ordered map by name.
pub type Facts = litemap::LiteMap<Cow<'static, str>, Fact>;

/// One argument of a message template. The variant says whether it is user data, which a redacted
/// report hides.
#[derive(Clone, Debug)]
pub enum Fact {
    Int(i64),
    Word(Cow<'static, str>),
    Name(UserDataKind, String),
    /// A number that could reveal user data: a checksum, or bytes of a message that were read as a
    /// number. Redacted reports remove it, because short data could be recovered from it by brute
    /// force.
    Content(i64),
}

/// The kind of a user-chosen name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UserDataKind {
    /// A file or folder of the store.
    Path,
    Topic,
    /// A queue label, such as `TopicA/0`.
    Queue,
    /// A consumer group.
    Group,
    /// Any other or unclassified text, such as a key, tag, property, setting value or host name.
    Text,
}

/// The number or text in a [`Fact`] (an argument of a message template), without the tag that says
/// whether it is user data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FactValue<'f> {
    Number(i64),
    Text(&'f str),
}

impl Fact {
    /// Creates a template argument that redacted reports keep. `text` must consist only of fixed
    /// words and numbers, such as `4.9.3 and 5.1.4`.
    pub fn word(text: impl Into<Cow<'static, str>>) -> Self {
        Self::Word(text.into())
    }

    /// Creates a template argument from `text`. Redacted reports keep it if it is one of the fixed
    /// `words`, and hide it otherwise.
    pub fn one_of(words: &[&'static str], text: &str) -> Self {
        let known = words.iter().find(|word| **word == text);
        known.map_or_else(|| Self::text(text), |word| Self::from(*word))
    }

    /// Creates a template argument for a topic name, which redacted reports hide.
    pub fn topic(name: impl Into<String>) -> Self {
        Self::Name(UserDataKind::Topic, name.into())
    }

    /// Creates a template argument for a queue label such as `TopicA/0`, which redacted reports
    /// hide.
    pub fn queue(label: impl Into<String>) -> Self {
        Self::Name(UserDataKind::Queue, label.into())
    }

    /// Creates a template argument for a consumer group name, which redacted reports hide.
    pub fn group(name: impl Into<String>) -> Self {
        Self::Name(UserDataKind::Group, name.into())
    }

    /// Creates a template argument for a path in the store. Redacted reports hide its user-chosen
    /// components.
    pub fn path(path: impl Into<String>) -> Self {
        Self::Name(UserDataKind::Path, path.into())
    }

    /// Creates a template argument for user text such as a key or a tag, which redacted reports
    /// hide.
    pub fn text(text: impl Into<String>) -> Self {
        Self::Name(UserDataKind::Text, text.into())
    }

    /// Creates a template argument for a number that is derived from user data, such as a checksum.
    /// Redacted reports remove it.
    pub fn content(number: impl Into<i64>) -> Self {
        Self::Content(number.into())
    }

    /// Returns the number or text, without the tag that says whether it is user data.
    pub fn value(&self) -> FactValue<'_> {
        match self {
            Self::Int(number) | Self::Content(number) => FactValue::Number(*number),
            Self::Word(text) => FactValue::Text(text),
            Self::Name(_, text) => FactValue::Text(text),
        }
    }

    /// Returns the value if it is a number.
    pub fn as_number(&self) -> Option<i64> {
        match self.value() {
            FactValue::Number(number) => Some(number),
            FactValue::Text(_) => None,
        }
    }

    /// Returns the value if it is text.
    pub fn as_text(&self) -> Option<&str> {
        match self.value() {
            FactValue::Number(_) => None,
            FactValue::Text(text) => Some(text),
        }
    }

    /// Returns true if this value contains or reveals user data, so that a redacted report must
    /// hide it.
    pub fn is_user_data(&self) -> bool {
        match self {
            Self::Int(_) | Self::Word(_) => false,
            Self::Name(UserDataKind::Path, path) => !reserved_names::is_broker_defined_path(path),
            Self::Name(..) | Self::Content(_) => true,
        }
    }
}

impl fmt::Display for Fact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.value() {
            FactValue::Number(number) => write!(f, "{number}"),
            FactValue::Text(text) => f.write_str(text),
        }
    }
}

/// Compares only the number or text, and ignores whether it is tagged as user data. JSON drops that
/// tag, and a value must equal itself after a round trip through JSON.
impl PartialEq for Fact {
    fn eq(&self, other: &Self) -> bool {
        self.value() == other.value()
    }
}

impl Eq for Fact {}

/// Human-readable formats such as JSON get a plain number or string. Binary formats also keep the
/// tag that marks user data.
impl Serialize for Fact {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        if !to.is_human_readable() {
            return TaggedFact::from_fact(self).serialize(to);
        }
        match self.value() {
            FactValue::Number(number) => to.serialize_i64(number),
            FactValue::Text(text) => to.serialize_str(text),
        }
    }
}

/// A plain number or string does not show whether it is user data, so it is treated as such.
impl<'de> Deserialize<'de> for Fact {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        if !from.is_human_readable() {
            return TaggedFact::deserialize(from).map(TaggedFact::into_fact);
        }
        from.deserialize_any(UntaggedVisitor)
    }
}

/// Deserializes a [`Fact`] from a plain number or string. A derived untagged enum would be slow,
/// because it formats an error for every string.
struct UntaggedVisitor;

impl<'de> de::Visitor<'de> for UntaggedVisitor {
    type Value = Fact;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a number or a string")
    }

    fn visit_i64<E>(self, number: i64) -> Result<Fact, E> {
        Ok(Fact::Content(number))
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<Fact, E> {
        i64::try_from(number).map(Fact::Content).map_err(E::custom)
    }

    fn visit_str<E>(self, text: &str) -> Result<Fact, E> {
        Ok(Fact::text(text))
    }

    /// A capsule's evidence keeps its tags when it is converted to JSON.
    fn visit_map<M: de::MapAccess<'de>>(self, map: M) -> Result<Fact, M::Error> {
        TaggedFact::deserialize(de::value::MapAccessDeserializer::new(map))
            .map(TaggedFact::into_fact)
    }
}

/// The binary encoding of a [`Fact`] in a saved analysis. Unlike JSON, it keeps the tag that says
/// whether the value is user data.
#[derive(Serialize, Deserialize)]
enum TaggedFact<'f> {
    Int(i64),
    Word(Cow<'f, str>),
    Path(Cow<'f, str>),
    Topic(Cow<'f, str>),
    Queue(Cow<'f, str>),
    Text(Cow<'f, str>),
    Content(i64),
    Group(Cow<'f, str>),
}

impl<'f> TaggedFact<'f> {
    fn from_fact(fact: &'f Fact) -> Self {
        match fact {
            Fact::Int(number) => Self::Int(*number),
            Fact::Word(word) => Self::Word(word.as_ref().into()),
            Fact::Name(UserDataKind::Path, path) => Self::Path(path.into()),
            Fact::Name(UserDataKind::Topic, topic) => Self::Topic(topic.into()),
            Fact::Name(UserDataKind::Queue, label) => Self::Queue(label.into()),
            Fact::Name(UserDataKind::Group, group) => Self::Group(group.into()),
            Fact::Name(UserDataKind::Text, text) => Self::Text(text.into()),
            Fact::Content(number) => Self::Content(*number),
        }
    }

    fn into_fact(self) -> Fact {
        match self {
            Self::Int(number) => Fact::Int(number),
            Self::Word(word) => Fact::word(word.into_owned()),
            Self::Path(path) => Fact::path(path),
            Self::Topic(topic) => Fact::topic(topic),
            Self::Queue(label) => Fact::queue(label),
            Self::Group(group) => Fact::group(group),
            Self::Text(text) => Fact::text(text),
            Self::Content(number) => Fact::Content(number),
        }
    }
}

impl From<i64> for Fact {
    fn from(value: i64) -> Self {
        Self::Int(value)
    }
}

impl From<i32> for Fact {
    fn from(value: i32) -> Self {
        Self::Int(i64::from(value))
    }
}

impl From<u32> for Fact {
    fn from(value: u32) -> Self {
        Self::Int(i64::from(value))
    }
}

impl From<u64> for Fact {
    fn from(value: u64) -> Self {
        Self::Int(storescope_bytes::decode::num::long_of(value))
    }
}

impl From<usize> for Fact {
    fn from(value: usize) -> Self {
        Self::Int(storescope_bytes::decode::num::long_len(value))
    }
}

impl From<&'static str> for Fact {
    fn from(value: &'static str) -> Self {
        Self::Word(Cow::Borrowed(value))
    }
}

impl From<String> for Fact {
    fn from(value: String) -> Self {
        Self::text(value)
    }
}

impl From<&String> for Fact {
    fn from(value: &String) -> Self {
        Self::text(value)
    }
}

impl From<&StorePath> for Fact {
    fn from(value: &StorePath) -> Self {
        Self::path(value.as_str())
    }
}
