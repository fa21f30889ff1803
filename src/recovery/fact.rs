//! Named values of a step, a finding or a row, each of a type that says whose it is: what a stranger may read is decided here, where
//! a fact is made, and never by its name.
//!
//! | made from | is | in a report without names |
//! |---|---|---|
//! | a number | [`Fact::Int`]: offset, length, count, time | stays |
//! | `&'static str`, [`Fact::word`] | [`Fact::Word`]: ours, or one that every broker of the release says | stays |
//! | `String`, a path, [`Fact::topic`], [`Fact::queue`] | [`Fact::Name`]: what a person chose or wrote | an alias, or nothing |
//! | [`Fact::content`] | [`Fact::Content`]: a number that a text can be guessed from | goes |
//!
//! A text that is known when this program is built is nobody's, and any other is somebody's until it is said to be a word: who forgets
//! to think of it hides too much, not too little. (A borrowed text that does not live for ever does not compile: own it.)
//!
//! Not here: how a value is shown (as bytes, time, hex). The sentence's slot says so: [`crate::language::sentence`].

use super::own_words;
use crate::store::StorePath;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use std::borrow::Cow;
use std::fmt;

pub type Facts = litemap::LiteMap<Cow<'static, str>, Fact>;

#[derive(Clone, Debug)]
pub enum Fact {
    Int(i64),
    Word(Cow<'static, str>),
    Name(Name, String),
    /// Worked out from what somebody wrote (a checksum, a hash), or read where his bytes may stand instead of a number: whoever tries
    /// all short texts finds the one that it belongs to.
    Content(i64),
}

/// What it is that a person named.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Name {
    /// A file or folder of the store.
    Path,
    Topic,
    /// `TopicA/0`
    Queue,
    /// Of consumers.
    Group,
    /// A key, a tag, a property, a setting's value, a host; or nobody knows.
    Text,
}

/// A fact as it reads, whoever's it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Told<'f> {
    Number(i64),
    Text(&'f str),
}

impl Fact {
    /// Put together from words and numbers alone: `4.9.3 and 5.1.4`.
    pub fn word(text: impl Into<Cow<'static, str>>) -> Self {
        Self::Word(text.into())
    }

    /// A word out of a list of ours; another text is somebody's.
    pub fn one_of(words: &[&'static str], text: &str) -> Self {
        let known = words.iter().find(|word| **word == text);
        known.map_or_else(|| Self::text(text), |word| Self::from(*word))
    }

    pub fn topic(name: impl Into<String>) -> Self {
        Self::Name(Name::Topic, name.into())
    }

    /// `TopicA/0`
    pub fn queue(label: impl Into<String>) -> Self {
        Self::Name(Name::Queue, label.into())
    }

    pub fn group(name: impl Into<String>) -> Self {
        Self::Name(Name::Group, name.into())
    }

    pub fn path(path: impl Into<String>) -> Self {
        Self::Name(Name::Path, path.into())
    }

    pub fn text(text: impl Into<String>) -> Self {
        Self::Name(Name::Text, text.into())
    }

    pub fn content(number: impl Into<i64>) -> Self {
        Self::Content(number.into())
    }

    pub fn told(&self) -> Told<'_> {
        match self {
            Self::Int(number) | Self::Content(number) => Told::Number(*number),
            Self::Word(text) => Told::Text(text),
            Self::Name(_, text) => Told::Text(text),
        }
    }

    pub fn as_number(&self) -> Option<i64> {
        match self.told() {
            Told::Number(number) => Some(number),
            Told::Text(_) => None,
        }
    }

    pub fn as_text(&self) -> Option<&str> {
        match self.told() {
            Told::Number(_) => None,
            Told::Text(text) => Some(text),
        }
    }

    /// Whether it says something that a person chose or wrote.
    pub fn is_somebodys(&self) -> bool {
        match self {
            Self::Int(_) | Self::Word(_) => false,
            Self::Name(Name::Path, path) => !own_words::all_in(path),
            Self::Name(..) | Self::Content(_) => true,
        }
    }
}

impl fmt::Display for Fact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.told() {
            Told::Number(number) => write!(f, "{number}"),
            Told::Text(text) => f.write_str(text),
        }
    }
}

/// By what they say: a fact that crossed a border equals the one that stayed.
impl PartialEq for Fact {
    fn eq(&self, other: &Self) -> bool {
        self.told() == other.told()
    }
}

impl Eq for Fact {}

/// A number or a text: readers of the JSON need no types. What no person reads keeps them.
impl Serialize for Fact {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        if !to.is_human_readable() {
            return Typed::of(self).serialize(to);
        }
        match self.told() {
            Told::Number(number) => to.serialize_i64(number),
            Told::Text(text) => to.serialize_str(text),
        }
    }
}

/// What comes back from JSON has lost its type: nobody knows whose a text or a number is.
impl<'de> Deserialize<'de> for Fact {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        if !from.is_human_readable() {
            return Typed::deserialize(from).map(Typed::into_fact);
        }
        from.deserialize_any(Plain)
    }
}

/// By hand: an untagged enum words an error for each text, before it sees that it is one.
struct Plain;

impl de::Visitor<'_> for Plain {
    type Value = Fact;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a number or a text")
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
}

/// A fact with its type, as a capsule has it.
#[derive(Serialize, Deserialize)]
enum Typed<'f> {
    Int(i64),
    Word(Cow<'f, str>),
    Path(Cow<'f, str>),
    Topic(Cow<'f, str>),
    Queue(Cow<'f, str>),
    Text(Cow<'f, str>),
    Content(i64),
    Group(Cow<'f, str>),
}

impl<'f> Typed<'f> {
    fn of(fact: &'f Fact) -> Self {
        match fact {
            Fact::Int(number) => Self::Int(*number),
            Fact::Word(word) => Self::Word(word.as_ref().into()),
            Fact::Name(Name::Path, path) => Self::Path(path.into()),
            Fact::Name(Name::Topic, topic) => Self::Topic(topic.into()),
            Fact::Name(Name::Queue, label) => Self::Queue(label.into()),
            Fact::Name(Name::Group, group) => Self::Group(group.into()),
            Fact::Name(Name::Text, text) => Self::Text(text.into()),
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
        Self::Int(crate::decode::num::long_of(value))
    }
}

impl From<usize> for Fact {
    fn from(value: usize) -> Self {
        Self::Int(crate::decode::num::long_len(value))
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
