//! The contract: what a person may ask of a broker, and what any broker answers. [`Broker`] is the only door to one.
//!
//! Nobody asks which broker it is: what views, reports and programs must know of it beside its answers is in the outcome
//! ([`crate::recovery::outcome::BrokerUsed`], the rules that its steps cite).

pub mod advisor;

use crate::contents::filter::Filter;
use crate::contents::positions::Positions;
use crate::contents::rows::{
    AfterStart, At, EntryRow, FetchAsked, Fetched, KeyAsked, List, LookUp, MessageRow, OpenMessage,
    Pull, PullAsked, ReadTo,
};
use crate::decode::FieldTree;
use crate::decode::num::usize_of;
use crate::decode::properties::properties;
use crate::recovery::action::{Action, Message, Unforced, Until};
use crate::recovery::checked::Checked;
use crate::recovery::clean_up::CleanUp;
use crate::recovery::edit::Edit;
use crate::recovery::foreseen::Foreseen;
use crate::recovery::losses::Loss;
use crate::recovery::map::LaneKind;
use crate::recovery::matrix;
use crate::recovery::moments::{MomentRecorder, Moments, Stretch};
use crate::recovery::outcome::{Family, Outcome, Stage};
use crate::recovery::own_log::Memory;
use crate::recovery::plan::Remedy;
use crate::recovery::release::{BadRelease, Courses};
use crate::recovery::trace::Image;
use crate::recovery::{Finding, Place, Progress};
use crate::store::{ReadAt, ReadError, Store, StorePath};
use serde::{Deserialize, Serialize};
use std::any::Any;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::rc::Rc;

/// All that anybody may ask of a broker. What one has no answer to is left as it is here: an empty one.
pub trait Broker: Sync {
    fn family(&self) -> &'static Family;

    // From what was dropped to a store.

    /// Whether a folder of dropped files is a store of this broker.
    fn recognises(&self, dropped: &Store, folder: &StorePath) -> bool;

    /// Of several such folders the one that is the store, where the others are nothing but further parts of it.
    fn whole<'f>(&self, _dropped: &Store, _folders: &'f [StorePath]) -> Option<&'f StorePath> {
        None
    }

    /// The store in such a folder, with what lies outside of it and belongs to it.
    fn open(&self, dropped: &Store, folder: &StorePath, _asked: &Asked) -> (Store, Vec<Finding>) {
        (dropped.rooted_at(folder), Vec::new())
    }

    /// Settings on which it hangs what [`Broker::open`] gives.
    fn opened_by(&self) -> &'static [&'static str] {
        &[]
    }

    /// Whether a start looks at a path of a store, or at what may lie below it.
    fn is_read(&self, _path: &StorePath) -> bool {
        true
    }

    /// Returns true for a file that the broker opens for writing during startup.
    fn is_written(&self, _path: &StorePath) -> bool {
        false
    }

    /// Files that no folder shows to be a store, put where they belong.
    fn gather(&self, _dropped: &Store) -> Option<(Store, Vec<Finding>)> {
        None
    }

    /// The broker's own file of settings among dropped files.
    fn find_conf(&self, _dropped: &Store) -> Option<BrokerConf> {
        None
    }

    /// None where it is no such file, or cannot be read.
    fn read_conf(&self, _file: StorePath, _bytes: &dyn ReadAt) -> Option<BrokerConf> {
        None
    }

    /// Parts that every store has and that did not come along with this one.
    fn missing(&self, _store: &Store) -> Vec<StorePath> {
        Vec::new()
    }

    /// The name of the log that the broker itself writes.
    fn own_log(&self) -> &'static str {
        ""
    }

    /// Lines in it that tell what was in a store before.
    fn memories(&self) -> &'static [Memory] {
        &[]
    }

    // What a start does.

    /// Runs the broker's start over a store.
    fn recover(
        &self,
        store: &Store,
        asked: &Asked,
        with_state: bool,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Recovered, BadRequest>;

    /// What a start tells before it reads the log.
    fn foresee(&self, _store: &Store, _asked: &Asked) -> Result<Foreseen, BadRequest> {
        Ok(Foreseen::default())
    }

    /// As much of that as can be told while only the files beside folders have come, and all others seem to be empty.
    fn glance(&self, _listed: &Store, _asked: &Asked) -> Result<Foreseen, BadRequest> {
        Ok(Foreseen::default())
    }

    /// Runs it once more for the moments of one of its runs of messages, about `most` of them.
    fn moments(
        &self,
        _store: &Store,
        _asked: &Asked,
        stretch: Stretch,
        most: u32,
        _progress: &mut dyn FnMut(Progress),
    ) -> Result<Moments, BadRequest> {
        Ok(MomentRecorder::new(stretch, most).finish())
    }

    /// Every published release, and how it was held to the real one.
    fn matrix(&self) -> Vec<matrix::Line> {
        Vec::new()
    }

    /// The releases that may start a store. None where its files cannot be read: the recovery says so.
    fn courses(&self, _store: &Store) -> Courses {
        Courses::default()
    }

    /// Reads a whole store, and tells what is wrong with it, whether a start looks at it or not. `outcome` is that of a start: it says
    /// which finding it hangs on.
    fn check(
        &self,
        store: &Store,
        asked: &Asked,
        outcome: &Outcome,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Checked, BadRequest>;

    /// Every message that consumers will not get as it was stored, once the broker is ready. `found` is the store as it was dropped, which
    /// gives the evidence; `started` the start on it, or on an edited copy of it. Says at how many places a consumer's decoder gives
    /// up, or goes on from the wrong byte: what else it pulled is passed over.
    fn losses(
        &self,
        _found: &Store,
        _started: &Recovered,
        _asked: &Asked,
        _visit: &mut dyn FnMut(Loss),
        _progress: &mut dyn FnMut(Progress),
    ) -> Result<u64, ReadError> {
        Ok(0)
    }

    /// What the broker's own clean-up deletes within the hour behind a start at that moment.
    fn clean_up(
        &self,
        _found: &Store,
        _started: &Recovered,
        _asked: &Asked,
        _at: i64,
    ) -> Result<CleanUp, ReadError> {
        Ok(CleanUp::default())
    }

    /// Where consumers go on once the broker is ready. `found` is the store as it was dropped, `started` the start on it.
    fn positions(
        &self,
        _found: &Store,
        _started: &Recovered,
        _asked: &Asked,
    ) -> Result<Positions, ReadError> {
        Ok(Positions::default())
    }

    /// The broker's own file of positions, without a store beside it. None where it is no such file.
    fn read_positions(&self, _file: &StorePath, _text: &str) -> Option<Positions> {
        None
    }

    /// How many messages consumers get a second time, once a broker is ready that was started on an edited copy. None where nothing tells
    /// how far they had come.
    fn delivered_twice(
        &self,
        _found: &Store,
        _edited: &Store,
        _started: &Recovered,
        _asked: &Asked,
    ) -> Result<Option<u64>, ReadError> {
        Ok(None)
    }

    // What a person may do before a start.

    /// Returns `None` if the effects of a startup on applications are not worked out for this broker.
    fn advisor(&self) -> Option<&dyn advisor::Advisor> {
        None
    }

    /// What has to be done before the broker serves at all, one thing after the other: against the file that stopped a start, most often.
    /// None where nothing has to, and where nothing is known to help.
    fn needed(&self, _store: &Store, _asked: &Asked, _outcome: &Outcome) -> Option<Remedy> {
        None
    }

    /// What may save messages, the gentlest first: any of them may be done together. `damaged` are the lost ones whose own bytes are not
    /// whole.
    fn remedies(
        &self,
        _store: &Store,
        _asked: &Asked,
        _damaged: &[Loss],
    ) -> Result<Vec<Remedy>, ReadError> {
        Ok(Vec::new())
    }

    /// What may let a start read less.
    fn shortcuts(&self, _store: &Store, _asked: &Asked) -> Result<Vec<Remedy>, ReadError> {
        Ok(Vec::new())
    }

    /// Files that a replica or a backup may have whole, with these messages in them.
    fn to_put_back(
        &self,
        _store: &Store,
        _asked: &Asked,
        _damaged: &[Loss],
    ) -> BTreeSet<StorePath> {
        BTreeSet::new()
    }

    // What happens between two starts.

    /// What makes an empty store of one. Its files keep their sizes, as far as a first one is there from the beginning.
    fn emptied(&self, _store: &Store) -> Vec<Edit> {
        Vec::new()
    }

    /// The store that a broker leaves which stores messages after a start, and stops or dies. None where it cannot store them.
    fn live(
        &self,
        _started: &Recovered,
        _asked: &Asked,
        _message: &Message,
        _until: Until,
    ) -> Result<Option<Store>, BadRequest> {
        Ok(None)
    }

    /// What a power failure may take that comes after the record of the log which holds a place: all that was written from it on, but what the
    /// store tells to have been forced to disk.
    fn unforced(
        &self,
        _store: &Store,
        _asked: &Asked,
        _place: &Place,
    ) -> Result<Vec<Unforced>, ReadError> {
        Ok(Vec::new())
    }

    // What a store holds.

    /// Every message or batch that can be read: the name of its log, its offset there, its bytes. An error means that there are more.
    fn log_entries(
        &self,
        _store: &Store,
        _asked: &Asked,
        _visit: &mut dyn FnMut(&str, i64, &[u8]),
    ) -> Result<(), ReadError> {
        Ok(())
    }

    /// The same, each as a JSON object in the form of the real brokers' dumps.
    fn dump(
        &self,
        _store: &Store,
        _asked: &Asked,
        _line: &mut dyn FnMut(serde_json::Value),
    ) -> Result<(), ReadError> {
        Ok(())
    }

    /// Reads the log from a place on and hands out the rows that a filter lets through: where each stands, how much of the log was read
    /// before it, and the row. Stops after about `budget` bytes, or when `hit` has enough.
    fn search(
        &self,
        contents: Contents<'_>,
        filter: &Filter,
        from: At,
        budget: u64,
        hit: &mut dyn FnMut(At, u64, &MessageRow) -> bool,
    ) -> Result<ReadTo, ReadError>;

    /// The message or record at a place, with all that it carries.
    fn open_message(
        &self,
        store: &Store,
        asked: &Asked,
        place: &Place,
    ) -> Result<OpenMessage, ReadError> {
        Ok(OpenMessage {
            fields: self.fields(store, asked, place)?,
            ..OpenMessage::default()
        })
    }

    /// The fields of what lies at a place.
    fn fields(
        &self,
        _store: &Store,
        _asked: &Asked,
        place: &Place,
    ) -> Result<FieldTree, ReadError> {
        Ok(FieldTree::new("", place.offset))
    }

    /// The records of the log around an offset, so many bytes to both sides.
    fn records(
        &self,
        _store: &Store,
        _outcome: &Outcome,
        _around: i64,
        _bytes: u64,
    ) -> Result<Vec<Record>, ReadError> {
        Ok(Vec::new())
    }

    /// A queue or an index file as a list; of a log of many, its indexes.
    fn list(
        &self,
        _contents: Contents<'_>,
        kind: LaneKind,
        name: &str,
        image: Image,
    ) -> Result<List, ReadError> {
        Ok(List {
            kind,
            name: name.to_owned(),
            image,
            columns: Vec::new(),
            pieces: Vec::new(),
        })
    }

    /// The list of a kind that a file belongs to.
    fn list_of(&self, _store: &Store, _kind: LaneKind, _file: &StorePath) -> Option<String> {
        None
    }

    /// The entries of a list, or of a part of one, each held to its message or batch, until `visit` has enough.
    fn each_entry(
        &self,
        _contents: Contents<'_>,
        _list: &List,
        _visit: &mut dyn FnMut(u64, EntryRow) -> bool,
    ) -> Result<(), ReadError> {
        Ok(())
    }

    /// All of them.
    fn entries(&self, contents: Contents<'_>, list: &List) -> Result<Vec<EntryRow>, ReadError> {
        let mut rows = Vec::new();
        self.each_entry(contents, list, &mut |_, row| {
            rows.push(row);
            true
        })?;
        Ok(rows)
    }

    /// The first one that is wrong, by its row.
    fn first_wrong(&self, contents: Contents<'_>, list: &List) -> Result<Option<u64>, ReadError> {
        let mut found = None;
        self.each_entry(contents, list, &mut |row, entry| {
            if entry.wrong.is_some() {
                found = Some(row);
            }
            found.is_none()
        })?;
        Ok(found)
    }

    /// A key looked up as the broker does it.
    fn look_up(
        &self,
        _contents: Contents<'_>,
        _key: &KeyAsked,
        _image: Image,
    ) -> Result<LookUp, ReadError> {
        Ok(LookUp::default())
    }

    /// A queue read as a consumer reads it.
    fn pull(
        &self,
        _contents: Contents<'_>,
        _pull: &PullAsked,
        _image: Image,
    ) -> Result<Pull, ReadError> {
        Ok(Pull::default())
    }

    /// A log of many read from an offset or a time on, as the broker reads it for a consumer.
    fn fetch(
        &self,
        _contents: Contents<'_>,
        _fetch: &FetchAsked,
        _image: Image,
    ) -> Result<Fetched, ReadError> {
        Ok(Fetched::default())
    }
}

/// A store to read in: its files, what was asked for, and what a start made of its log.
#[derive(Clone, Copy)]
pub struct Contents<'s> {
    pub store: &'s Store,
    pub asked: &'s Asked,
    pub known: &'s AfterStart,
}

impl<'s> Contents<'s> {
    pub fn of(store: &'s Store, asked: &'s Asked, known: &'s AfterStart) -> Self {
        Self {
            store,
            asked,
            known,
        }
    }
}

/// What a person asked for: nothing of it need be there.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Asked {
    /// `rocketmq-4.9.3`
    pub release: Option<String>,
    /// By the broker's own names: `checkCRCOnRecover` → `false`.
    pub settings: BTreeMap<String, String>,
    /// Per topic, where the broker has settings of that kind: topic → name → value.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub topics: BTreeMap<String, BTreeMap<String, String>>,
    /// Which of several stores: its folder in what was dropped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub store: Option<String>,
    /// ms; the moment of the start: what a broker does by the clock hangs on it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<i64>,
    /// What is done to a copy of it before the start: whoever opens the store does it ([`crate::recovery::edit::apply`]).
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub edits: Vec<Edit>,
    /// What then happens to it in the lab ([`crate::what_if::lab::after`]).
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub actions: Vec<Action>,
    /// The keys of `settings` that come from the broker's settings file, or `None` without such a file. Their values are read as the
    /// broker reads them, whereas a bad value from the user is an error.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file_settings: Option<BTreeSet<String>>,
}

impl Asked {
    /// Whether the start is one on the store as it was dropped.
    pub fn is_as_dropped(&self) -> bool {
        self.edits.is_empty() && self.actions.is_empty()
    }

    pub(crate) fn is_from_file(&self, key: &str) -> bool {
        self.file_settings
            .as_ref()
            .is_some_and(|keys| keys.contains(key))
    }

    /// Adds the settings of the broker's file, except those that are already given. A broker reads one file, so the first one wins.
    pub fn with(&self, conf: Option<&BrokerConf>) -> Self {
        let mut asked = self.clone();
        let Some(conf) = conf else {
            return asked;
        };
        for (key, value) in &conf.settings {
            let is_from_file = conf
                .file_settings
                .as_ref()
                .is_some_and(|keys| keys.contains(key));
            if !is_from_file || self.file_settings.is_none() {
                asked
                    .settings
                    .entry(key.clone())
                    .or_insert_with(|| value.clone());
            }
        }
        if let Some(keys) = conf
            .file_settings
            .as_ref()
            .filter(|_| self.file_settings.is_none())
        {
            let taken = keys.iter().filter(|key| !self.settings.contains_key(*key));
            asked.file_settings = Some(taken.cloned().collect());
        }
        if asked.topics.is_empty() {
            asked.topics.clone_from(&conf.topics);
        }
        asked.release = asked.release.or_else(|| conf.release.clone());
        asked.at = asked.at.or(conf.at);
        asked
    }
}

/// A recovery that has run: what to show, and the store as each stage left it.
pub struct Recovered {
    pub outcome: Outcome,
    /// `load` and `reput`, those that were reached.
    pub stages: Vec<Stage>,
    /// What the broker then has in memory, for its own account of what readers are served. It says what files do not: of an index that
    /// grows, how much is written.
    pub memory: Rc<dyn Any>,
}

impl Recovered {
    /// Of a broker that keeps nothing in memory that its readers depend on.
    pub fn of(outcome: Outcome, stages: Vec<Stage>) -> Self {
        Self {
            outcome,
            stages,
            memory: Rc::new(()),
        }
    }
}

/// One record, filler or other stretch of a log file: what the magnifier shows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Record {
    pub place: Place,
    /// Offset in the log.
    pub log_offset: i64,
    pub kind: RecordKind,
    /// `TopicA/0 #17`; empty for what is no message.
    pub label: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RecordKind {
    Message,
    /// A record whose check fails: torn or corrupt.
    Bad,
    /// The beginning of a record, at a file's end.
    Torn,
    /// Filler written on purpose.
    Blank,
    /// Zeros to the end of the file.
    Zeros,
    /// Bytes that are no record.
    Unknown,
}

/// What a file of settings says of the store.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrokerConf {
    pub file: StorePath,
    /// Those that decide something here, by the broker's names.
    pub settings: BTreeMap<String, String>,
    /// Per topic, the release and the moment of the start: a capsule knows them, and no file of a broker's.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub topics: BTreeMap<String, BTreeMap<String, String>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub release: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<i64>,
    /// See [`Asked::file_settings`]. In a capsule, the other settings were given by the user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file_settings: Option<BTreeSet<String>>,
}

impl BrokerConf {
    /// All that stands in a file that may be a broker's. None where it is too long for one, or cannot be read.
    pub fn all_in(file: &dyn ReadAt) -> Option<BTreeMap<String, String>> {
        const LARGEST: u64 = 1 << 20;
        if file.size() > LARGEST {
            return None;
        }
        let mut text = vec![0; usize_of(file.size())];
        file.read_exact_at(0, &mut text).ok()?;
        Some(properties(&text))
    }

    pub fn new(file: StorePath, settings: BTreeMap<String, String>) -> Self {
        Self {
            file,
            file_settings: Some(settings.keys().cloned().collect()),
            settings,
            topics: BTreeMap::new(),
            release: None,
            at: None,
        }
    }
}

/// A setting with a value that it does not take.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadSetting {
    pub key: String,
    pub value: String,
    pub takes: &'static str,
}

impl From<BadRelease> for BadRequest {
    fn from(bad: BadRelease) -> Self {
        Self::Release { asked: bad.asked }
    }
}

impl From<BadSetting> for BadRequest {
    fn from(bad: BadSetting) -> Self {
        Self::Setting {
            key: bad.key,
            value: bad.value,
            takes: bad.takes,
        }
    }
}

/// What was asked for cannot be: which word, and what it may be.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BadRequest {
    Release {
        asked: String,
    },
    Setting {
        key: String,
        value: String,
        takes: &'static str,
    },
    Store {
        asked: String,
        stores: Vec<String>,
    },
}

impl fmt::Display for BadRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Release { asked } => write!(f, "no rules are known for the release {asked}"),
            Self::Setting { key, value, takes } => {
                write!(f, "the setting {key} takes {takes}, and got {value}")
            }
            Self::Store { asked, stores } => write!(
                f,
                "there is no store in {asked}; there are: {}",
                stores.join(", ")
            ),
        }
    }
}
