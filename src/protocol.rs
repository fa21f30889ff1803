//! What the page and its workers say to each other: JSON, and beside it what JSON cannot hold. Files travel as handles, never as
//! bytes; 64-bit numbers are exact.
//!
//! There are two workers: one recovers, the other looks at bytes, so that the page answers while a recovery runs; and a third one while
//! the start is run under other releases, or a large folder is glanced at. All are this same program. A worker that computes hears nothing: to cancel it is to end it.
//!
//! What may be large comes in parts, because the page must not be busy for long with any one message; and of one record no more comes
//! than a screen shows ([`Answer::shortened`]): it may have a million headers, or a key of megabytes.

use crate::broker::{Asked, BrokerConf, Record};
pub use crate::contents::Seen;
use crate::contents::filter::Filter;
use crate::contents::loss_map::LossMap;
use crate::contents::lost::{LossFilter, LostRows, LostTopic};
use crate::contents::node_pair::NodePair;
use crate::contents::positions::Positions;
use crate::contents::rows::{
    EntryRow, FetchAsked, Fetched, KeyAsked, List, LookUp, MessageRow, OpenMessage, Pull,
    PullAsked, ReadTo, What, Why,
};
use crate::decode::num::u64_of;
use crate::decode::{FieldTree, Value};
use crate::language::Language;
use crate::lesson::Lesson;
use crate::recovery::action::AtRisk;
use crate::recovery::checked::Checked;
use crate::recovery::edit::Edit;
use crate::recovery::foreseen::Foreseen;
use crate::recovery::losses::LossCount;
use crate::recovery::map::{Lane, LaneKind, MapFile};
use crate::recovery::matrix;
use crate::recovery::moments::{Moments, Stretch};
use crate::recovery::outcome::{FileFate, Moved};
use crate::recovery::own_log::HeldLog;
use crate::recovery::partition::PartitionFate;
use crate::recovery::plan::{Expected, Plan, Remedy};
use crate::recovery::trace::{Image, Mark};
use crate::recovery::{Facts, Finding, Outcome, Place, Step, Trace};
use crate::report::Wanted;
use crate::report::loss_lines::Lines;
use crate::report::script::Script;
use crate::store::find::Sought;
use crate::store::{ReadError, StorePath};
use crate::view_model::overview::Overview;
use crate::view_model::side_by_side::Beside;
use crate::what_if::{Gist, WhatIf};
use serde::{Deserialize, Serialize};
use std::mem::take;

/// Page and worker must be of one build: a page from a cache and a worker from the net would misunderstand each other.
pub const BUILD: &str = match option_env!("STORESCOPE_BUILD") {
    Some(build) => build,
    None => concat!(env!("CARGO_PKG_VERSION"), "-unnumbered"),
};

/// Items of one part at most.
pub const PART: usize = 1000;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Request {
    /// The first message about a store. `name` is what a person calls it; `dirs` are all folders, for an empty queue folder still is
    /// a queue to the broker.
    Open {
        build: String,
        name: String,
        dirs: Vec<String>,
    },
    /// Some of its files; their handles come beside, in the same order. Before a glance most have none yet.
    Add { files: Vec<String> },
    /// After the last file.
    Recover { asked: Asked },
    /// The same while the browser still hands them out: [`Response::Foreseen`], if their names tell anything.
    Glance { asked: Asked },
    /// A [`Response::Part`] of the worker that recovered comes beside, word for word.
    Hear,
    /// What it has heard is the outcome of that recovery, so that this one can tell records apart.
    Learn {
        asked: Asked,
        losses: Option<LossCount>,
    },
    /// A view wants to know something; the answer bears the same number.
    Ask { id: u32, question: Question },
    /// Passes on a [`Response::ZeroTails`] of the worker that recovered.
    ZeroTails(Box<ZeroTails>),
}

/// What a view may ask about the open store and its recovery. Another view's question is one variant here, one of [`Answer`], and a line
/// in the worker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[allow(
    clippy::large_enum_variant,
    reason = "the fields are public API, and only one question exists at a time"
)]
pub enum Question {
    /// The record at a place, and `length` bytes from `from` on.
    Look {
        place: Place,
        from: Option<u64>,
        length: u64,
    },
    /// The log around an offset.
    Records { around: i64, bytes: u64 },
    /// What a power failure may take from a place on.
    AtRisk { place: Place },
    /// What is wrong with the store: reads all of it, and tells how far it is with [`Response::Answering`].
    Check,
    /// Where consumers go on.
    Positions,
    /// What was dropped is another node of the store that is asked for, or the small file about one: these are the store's own positions.
    OtherNode { ours: Box<Positions>, asked: Asked },
    /// The broker's own log held to its start: a pasted one, or that which came with the store.
    OwnLog { pasted: Option<String> },
    /// What would come of a start if something were otherwise; tells how far it is too.
    WhatIf(Box<WhatIf>),
    /// The steps that touched a file, those that decided about it first.
    StepsOf { file: StorePath },
    /// The outcome as the command line prints it.
    Json,
    /// A document about the recovery.
    Report(Wanted),
    /// Where the broker stood at each message of a run.
    Moments { stretch: Stretch },
    /// The releases that the files allow and all later ones.
    Courses,
    /// Every published release of the broker, and how it was held to the real one.
    Matrix,
    /// The start as it would be under another release, with other settings or on a changed copy, beside this one; also tells how far it is.
    Beside(Box<WhatIf>),
    /// Ways to start that lose fewer messages; tells how far it is as well.
    Plans,
    /// The same for a store that is about to be started, so that retention is simulated for the current time.
    PlansNow,
    /// What a person may do to a copy before the start, each alone.
    Remedies,
    /// A plan as a shell script: all files are read for their checksums.
    Script {
        plan: Box<Plan>,
        as_it_is: Expected,
        language: Language,
    },
    /// The store as these steps make it, as an archive: the answer is where a link can save it from.
    Archive { steps: Vec<Edit> },
    /// The evidence in one small file: a .zip, or this page with the .zip in it.
    Capsule {
        with_names: bool,
        page: Option<String>,
    },
    /// The evidence without names, as the part of a link: in base64.
    Link,
    /// Reads on for the messages that a filter lets through, about so many bytes.
    Find { filter: Box<Filter>, budget: u64 },
    /// Some of the rows that were found by now.
    Rows {
        filter: Box<Filter>,
        from: u64,
        count: u64,
    },
    /// Which of them holds a place.
    RowOf { filter: Box<Filter>, place: Place },
    /// A message with its properties and its body.
    Open { place: Place },
    /// A queue or an index file as a list.
    List {
        kind: LaneKind,
        name: String,
        image: Image,
    },
    /// The list of a kind that a file belongs to.
    ListOf { kind: LaneKind, place: Place },
    /// The entries of a list, or of a part of one.
    Entries { list: List },
    /// The first of them that is wrong.
    FirstWrong { list: List },
    /// A key, as the broker looks it up.
    LookUp { key: KeyAsked, image: Image },
    /// A log of many, as the broker reads it from an offset or a time on.
    Fetch { fetch: FetchAsked, image: Image },
    /// A queue, as a consumer reads it.
    Pull { pull: PullAsked, image: Image },
    /// Some of the lost messages. Where nobody has counted them yet, the whole log is read first.
    Losses {
        filter: Box<LossFilter>,
        from: u64,
        count: u64,
    },
    /// The topics that lose most, and when they lost it.
    LostTopics,
    /// All of them, as the lines of a file.
    LossLines {
        filter: Box<LossFilter>,
        lines: Lines,
    },
    /// Bytes in the file of a place, from the place on.
    Seek {
        place: Place,
        needle: Vec<u8>,
        budget: u64,
    },
}

/// How much of an outcome a worker knows that did not recover.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Knowledge {
    Nothing,
    /// All but the steps, the fates of files and the count of losses: enough to look at the store as it was dropped.
    Outline,
    All,
}

impl Question {
    pub fn needs(&self) -> Knowledge {
        match self {
            Self::Check | Self::WhatIf(_) | Self::Beside(_) => Knowledge::All,
            _ => Knowledge::Outline,
        }
    }

    /// Which image of the store it is about: those after a recovery live in the worker that recovered.
    pub fn image(&self) -> Image {
        match self {
            Self::Look { place, .. } => place.image,
            Self::Records { .. }
            | Self::AtRisk { .. }
            | Self::Check
            | Self::OtherNode { .. }
            | Self::WhatIf(_) => Image::Before,
            // Whose a fact is, only the worker knows that recovered: JSON does not tell.
            Self::Report(_) => Image::AfterReput,
            // Nobody else is told what the broker prints.
            Self::OwnLog { .. } | Self::Json => Image::AfterReput,
            // Any other would have to be told all steps first.
            Self::StepsOf { .. } => Image::AfterReput,
            Self::Courses | Self::Matrix | Self::Beside(_) => Image::Before,
            // The worker that recovered has the startup, the assessment and the cached bytes.
            Self::Plans
            | Self::PlansNow
            | Self::Positions
            | Self::Remedies
            | Self::Script { .. }
            | Self::Archive { .. }
            | Self::Capsule { .. }
            | Self::Link => Image::AfterReput,
            // The start is run once more; whoever ran it last knows how, and what it costs.
            Self::Moments { .. }
            | Self::Losses { .. }
            | Self::LostTopics
            | Self::LossLines { .. } => Image::AfterReput,
            Self::Find { .. } | Self::Rows { .. } | Self::RowOf { .. } => Image::Before,
            Self::Open { place } | Self::ListOf { place, .. } | Self::Seek { place, .. } => {
                place.image
            }
            Self::Entries { list } | Self::FirstWrong { list } => list.image,
            Self::List { image, .. }
            | Self::LookUp { image, .. }
            | Self::Fetch { image, .. }
            | Self::Pull { image, .. } => *image,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Answer {
    Look(Result<Seen, ReadError>),
    Records(Result<Vec<Record>, ReadError>),
    AtRisk(Result<AtRisk, ReadError>),
    Check(Box<Checked>),
    Positions(Result<Box<Positions>, String>),
    OtherNode(Result<Box<NodePair>, Why>),
    /// None where none came.
    OwnLog(Option<Box<HeldLog>>),
    WhatIf(Result<Box<Gist>, String>),
    Json(String),
    Report(String),
    Moments(Result<Moments, String>),
    /// `4.9.3`, oldest first, those with the same rules together.
    Courses(Vec<Vec<String>>),
    Matrix(Vec<matrix::Line>),
    Beside(Result<Box<Beside>, String>),
    Plans(Result<Vec<Plan>, String>),
    Remedies(Result<Vec<Remedy>, String>),
    /// With the address of its .zip.
    Script(Result<(Script, String), String>),
    Archive(Result<String, String>),
    /// Where a link can save it from, and the names behind its aliases.
    Capsule(Result<(String, Option<String>), String>),
    Link(Result<String, String>),
    Find(Result<FoundSoFar, ReadError>),
    Rows(Result<Vec<MessageRow>, ReadError>),
    RowOf(Result<Option<u64>, ReadError>),
    Open(Result<Box<OpenMessage>, ReadError>),
    List(Result<List, ReadError>),
    ListOf(Option<String>),
    Entries(Result<Vec<EntryRow>, ReadError>),
    FirstWrong(Result<Option<u64>, ReadError>),
    LookUp(Result<Box<LookUp>, ReadError>),
    Fetch(Result<Box<Fetched>, ReadError>),
    Pull(Result<Box<Pull>, ReadError>),
    Seek(Result<Sought, ReadError>),
    Losses(Result<LostRows, ReadError>),
    LostTopics(Result<Vec<LostTopic>, ReadError>),
    /// Where a link can save them from.
    LossLines(Result<String, String>),
    StepsOf(Vec<Step>),
}

/// Fields, properties or headers of one record on the page at most, …
pub const MOST_OF_A_RECORD: usize = 500;
/// … bytes of its body or value, …
pub const MOST_CARRIED: usize = 256 << 10;
/// … letters of a property, …
const MOST_LETTERS: usize = 4096;
/// … and headers or fields where it is a row among others.
const MOST_IN_A_ROW: usize = 12;
const MOST_LETTERS_IN_A_ROW: usize = 300;

impl Answer {
    /// A worker hands over the file that it made beside its answer, and the page puts in where a link can save it from: an address that a
    /// worker gives is worth nothing to a page that was opened from disk.
    pub fn save_from(&mut self, file: String) {
        if let Self::Archive(Ok(address))
        | Self::LossLines(Ok(address))
        | Self::Script(Ok((_, address)))
        | Self::Capsule(Ok((address, _))) = self
        {
            *address = file;
        }
    }

    /// The same, no larger than the page can draw at once; what is left out is counted.
    pub fn shortened(mut self) -> Self {
        match &mut self {
            Self::Look(Ok(seen)) => shorten_fields(&mut seen.fields),
            Self::Open(Ok(open)) => {
                shorten_fields(&mut open.fields);
                open.more_properties = cut(&mut open.properties, MOST_OF_A_RECORD);
                for (name, value) in &mut open.properties {
                    shorten(name, MOST_LETTERS);
                    shorten(value, MOST_LETTERS);
                }
                for bytes in open.parts.iter_mut().filter_map(|part| part.bytes.as_mut()) {
                    bytes.truncate(MOST_CARRIED);
                }
            }
            Self::Rows(Ok(rows)) => rows.iter_mut().for_each(shorten_row),
            _ => {}
        }
        self
    }
}

fn shorten_fields(fields: &mut FieldTree) {
    fields.more = cut(&mut fields.rows, MOST_OF_A_RECORD);
    for row in &mut fields.rows {
        if let Value::Text(text) = &mut row.value {
            shorten(text, MOST_LETTERS);
        }
    }
}

fn shorten_row(row: &mut MessageRow) {
    let What::Record(record) = &mut row.what else {
        return;
    };
    record.more_headers = cut(&mut record.headers, MOST_IN_A_ROW);
    if let Some(means) = &mut record.means {
        means.fields.truncate(MOST_IN_A_ROW);
        for (_, value) in &mut means.fields {
            if let Value::Text(text) = value {
                shorten(text, MOST_LETTERS_IN_A_ROW);
            }
        }
    }
}

/// Returns how many were left out.
fn cut<T>(list: &mut Vec<T>, most: usize) -> u64 {
    let more = list.len().saturating_sub(most);
    list.truncate(most);
    u64_of(more)
}

fn shorten(text: &mut String, letters: usize) {
    if let Some((end, _)) = text.char_indices().nth(letters) {
        text.truncate(end);
        text.push('…');
    }
}

/// How many rows a filter found, and how far it has read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundSoFar {
    pub rows: u64,
    pub read: ReadTo,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Response {
    /// The worker runs, and this is its build.
    Ready {
        build: String,
    },
    /// So many files were found by now, where the reader looks for them itself.
    Listing {
        files: usize,
    },
    Opened(Box<Opened>),
    Progress {
        bytes: u64,
        of: u64,
    },
    /// What is known while a large log is read.
    Foreseen(Box<Foreseen>),
    Part(Part),
    /// All parts of the outcome have come.
    Recovered {
        overview: Box<Overview>,
        /// The worker's wasm memory after it, in bytes.
        memory: f64,
    },
    /// How many messages that costs. It comes after the outcome, for the whole log is read for it; none where it is too large to be read
    /// before somebody asks, or cannot be read.
    Counted {
        losses: Option<LossCount>,
        /// The verdict in English, which says it too: [`crate::recovery::outcome::End::sentence`].
        sentence: String,
    },
    /// What the broker's own clean-up then deletes that should not go, if it is started now. Apart from the outcome, which is the same at any
    /// time.
    FirstHour {
        hazards: Vec<Finding>,
    },
    /// The result is provisional: it assumes that `of` bytes of unused space hold only zeros, and `bytes` of them have been read. The first
    /// one precedes the [`Self::Recovered`] or [`Self::Counted`] that it applies to.
    Verifying {
        bytes: u64,
        of: u64,
    },
    /// The unused space held data. A new outcome follows, and all earlier answers are void.
    Revised,
    /// The provisional result, or its revision, is final.
    Verified,
    ZeroTails(Box<ZeroTails>),
    /// Where the losses are. It comes just before [`Response::Counted`].
    LossMap(Box<LossMap>),
    /// How far a question that takes its time is.
    Answering {
        id: u32,
        bytes: u64,
        of: u64,
    },
    Answered {
        id: u32,
        answer: Answer,
    },
    /// The request could not be understood or carried out; the worker lives.
    Failed {
        why: String,
    },
    /// The worker's last words.
    Died {
        why: String,
    },
}

/// Where the unused space of each file starts. With these offsets, other workers need not read that space again.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ZeroTails {
    /// The options that the store was opened with.
    pub asked: Asked,
    pub starts: Vec<(StorePath, u64)>,
    /// False while the result is provisional.
    pub verified: bool,
}

/// An outcome without its lists, or up to [`PART`] members of one of them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Part {
    Head(Box<Outcome>),
    /// How many will come: a list that outgrows its room is moved, all of it at once.
    Room {
        steps: usize,
        files: usize,
    },
    /// Without what the broker prints: that is most of their bytes, and no view shows it.
    Steps(Vec<Step>),
    Files(Vec<FileFate>),
    Partitions(Vec<PartitionFate>),
    Marks(Vec<(Mark, Moved)>),
    Findings(Vec<Finding>),
    MapFiles(Vec<MapFile>),
    Lanes(Vec<Lane>),
    Clock(Vec<(i64, i64)>),
}

impl Part {
    /// Hands on an outcome part by part: its head first, and its map before its steps.
    pub fn split(outcome: &Outcome, send: &mut dyn FnMut(Part)) {
        let mut head = outcome.clone();
        let (trace, files) = (take(&mut head.trace), take(&mut head.files));
        let (partitions, findings) = (take(&mut head.partitions), take(&mut head.findings));
        let (map, marks) = (take(&mut head.map), take(&mut head.marks));
        head.map.dirty = map.dirty;
        send(Part::Head(Box::new(head)));
        send(Part::Room {
            steps: trace.steps.len(),
            files: files.len(),
        });
        in_parts(partitions, Part::Partitions, send);
        in_parts(marks, Part::Marks, send);
        in_parts(findings, Part::Findings, send);
        in_parts(map.files, Part::MapFiles, send);
        in_parts(map.lanes, Part::Lanes, send);
        in_parts(map.clock, Part::Clock, send);
        in_parts(files.iter().cloned(), Part::Files, send);
        let silent = |step: &Step| Step {
            rule: step.rule.clone(),
            place: step.place.clone(),
            facts: step.facts.clone(),
            tally: step.tally.clone(),
            changes: step.changes.clone(),
            log: Vec::new(),
            ..*step
        };
        for steps in Trace::portions(&trace.steps, PART) {
            send(Part::Steps(steps.iter().map(silent).collect()));
        }
    }

    pub fn belongs_to(&self) -> Knowledge {
        match self {
            Self::Room { .. } | Self::Steps(_) | Self::Files(_) => Knowledge::All,
            _ => Knowledge::Outline,
        }
    }

    /// Puts the parts together again, in the order in which they came.
    pub fn put_into(self, outcome: &mut Option<Outcome>) {
        match (self, outcome) {
            (Self::Head(head), outcome) => *outcome = Some(*head),
            (_, None) => {}
            (Self::Room { steps, files }, Some(outcome)) => {
                outcome.steps_mut().reserve_exact(steps);
                outcome.files_mut().reserve_exact(files);
            }
            (Self::Steps(part), Some(outcome)) => outcome.steps_mut().extend(part),
            (Self::Files(part), Some(outcome)) => outcome.files_mut().extend(part),
            (Self::Partitions(part), Some(outcome)) => outcome.partitions.extend(part),
            (Self::Marks(part), Some(outcome)) => outcome.marks.extend(part),
            (Self::Findings(part), Some(outcome)) => outcome.findings.extend(part),
            (Self::MapFiles(part), Some(outcome)) => outcome.map.files.extend(part),
            (Self::Lanes(part), Some(outcome)) => outcome.map.lanes.extend(part),
            (Self::Clock(part), Some(outcome)) => outcome.map.clock.extend(part),
        }
    }
}

fn in_parts<T>(
    list: impl IntoIterator<Item = T>,
    part: fn(Vec<T>) -> Part,
    send: &mut dyn FnMut(Part),
) {
    let mut rest = list.into_iter().peekable();
    while rest.peek().is_some() {
        send(part(rest.by_ref().take(PART).collect()));
    }
}

/// The store that was found in what was dropped.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Opened {
    pub name: String,
    pub files: u64,
    pub bytes: u64,
    pub findings: Vec<Finding>,
    /// The stores in what was dropped, this one among them; [`Asked::store`] asks for another.
    #[serde(default)]
    pub stores: Vec<String>,
    /// The broker's own settings, where their file came along.
    #[serde(default)]
    pub conf: Option<BrokerConf>,
    /// What a teacher wrote beside them, or what is wrong with that.
    #[serde(default)]
    pub lesson: Option<Result<Lesson, String>>,
    /// The capsule that it came in.
    #[serde(default)]
    pub capsule: Option<CapsuleOf>,
}

/// What a page says of a capsule.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CapsuleOf {
    /// For the sentence `capsule.of`.
    pub facts: Facts,
    /// All bytes of the store came along.
    pub is_whole: bool,
    /// Without them none did.
    pub with_names: bool,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::contents::rows::{BatchRecord, Means, Part as Carried};
    use crate::view_model::fixture;

    #[test]
    fn an_outcome_in_parts_is_the_outcome() {
        let whole = fixture::crash();
        let mut parts = Vec::new();
        Part::split(&whole, &mut |part| parts.push(part));
        let mut heard = None;
        for part in parts {
            let sent = serde_json::to_string(&part).unwrap();
            serde_json::from_str::<Part>(&sent)
                .unwrap()
                .put_into(&mut heard);
        }
        assert_eq!(heard, Some(whole));
    }

    /// A record of a million headers and a value of megabytes once froze the page that opened it.
    #[test]
    fn of_a_huge_record_no_more_is_sent_than_a_screen_shows() {
        let headers = || (0..100_000).map(|n| (format!("h{n}"), "x".repeat(100)));
        let open = OpenMessage {
            properties: headers().collect(),
            parts: vec![Carried {
                bytes: Some(vec![b'['; 1 << 20]),
                size: 1 << 20,
                ..Carried::default()
            }],
            ..OpenMessage::default()
        };
        let Answer::Open(Ok(open)) = Answer::Open(Ok(Box::new(open))).shortened() else {
            panic!("another answer");
        };
        assert_eq!(open.properties.len(), MOST_OF_A_RECORD);
        assert_eq!(open.more_properties, 100_000 - 500);
        let part = &open.parts[0];
        assert_eq!(part.bytes.as_ref().unwrap().len(), MOST_CARRIED);
        assert_eq!(part.size, 1 << 20, "and how much there is");

        let record = BatchRecord {
            headers: headers().map(|(name, value)| (name, Some(value))).collect(),
            means: Some(Means {
                kind: "GroupMetadata".to_owned(),
                fields: vec![("members".to_owned(), Value::Text("é".repeat(1 << 20)))],
            }),
            ..BatchRecord::default()
        };
        let row = MessageRow {
            place: Place::before(&StorePath::new("orders-0/0.log"), 0, 1),
            log_offset: None,
            fate: crate::contents::rows::RowFate::Unknown,
            what: What::Record(Box::new(record)),
            wrong: Vec::new(),
        };
        let rows = Answer::Rows(Ok(vec![row])).shortened();
        assert!(serde_json::to_string(&rows).unwrap().len() < 4096);
    }

    #[test]
    fn a_long_list_comes_in_several_parts_in_order() {
        let mut parts = Vec::new();
        let list: Vec<(i64, i64)> = (0..2500).map(|at| (at, at)).collect();
        in_parts(list, Part::Clock, &mut |part| parts.push(part));
        let lengths: Vec<usize> = parts
            .iter()
            .map(|part| {
                if let Part::Clock(part) = part {
                    part.len()
                } else {
                    0
                }
            })
            .collect();
        assert_eq!(lengths, [1000, 1000, 500]);
    }
}
