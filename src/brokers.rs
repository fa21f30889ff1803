//! The brokers there are, which of them wrote a store, and the store in what a person dropped.

mod dropped;
pub mod hits;
mod missing;
mod owners;
mod server_log;

use crate::broker::Broker;
use crate::capsule::open::Capsule;
use crate::capsule::{self, About};
use crate::contents::positions::Positions;
use crate::decode::num::usize_of;
use crate::decode::text;
use crate::evidence::Evidence;
use crate::facts;
use crate::kafka::Kafka;
use crate::kafka::start::ahead::{DecodedBatches, SoundBatches};
use crate::lesson::{self, Lesson};
use crate::recovery::checked::Checked;
use crate::recovery::clean_up::CleanUp;
use crate::recovery::foreseen::Foreseen;
use crate::recovery::losses::{Loss, LossCount};
use crate::recovery::outcome::{BrokerUsed, End, EndKind, SCHEMA};
use crate::recovery::{Fact, Finding, Outcome, Progress, Severity};
use crate::rocketmq::RocketMq;
use crate::rocketmq::account::losses::records::WholeRecords;
use crate::rocketmq::start::log_scanner::Checking;
use crate::rocketmq::start::queue_front::QueueFile;
use crate::store::cache::Cache;
use crate::store::find::BeforeZeros;
use crate::store::stripes::Look;
use crate::store::{ReadAt, ReadError, Store, StorePath};
use serde::de::DeserializeOwned;
use std::sync::Arc;

/// In the order in which they are asked whether a store is theirs; what none of them knows is taken for the last one's.
#[derive(Clone, Copy)]
pub struct Brokers(pub &'static [&'static dyn Broker]);

pub const ALL: Brokers = Brokers(&[&Kafka, &RocketMq]);

/// What was put into words for another worker: [`Look::in_words`].
pub fn look_from(words: &str) -> Option<Arc<dyn Look>> {
    let plain: [Arc<dyn Look>; 4] = [
        Arc::new(WholeRecords),
        Arc::new(SoundBatches),
        Arc::new(DecodedBatches),
        Arc::new(BeforeZeros),
    ];
    let plain = plain.into_iter().find(|look| look.in_words() == words);
    plain
        .or_else(|| from_json::<Checking>(words))
        .or_else(|| from_json::<QueueFile>(words))
}

fn from_json<L: Look + DeserializeOwned + 'static>(words: &str) -> Option<Arc<dyn Look>> {
    Some(Arc::new(serde_json::from_str::<L>(words).ok()?))
}

/// Dropped files, seen from the folder that the broker calls its store.
pub struct Opened {
    pub store: Store,
    pub findings: Vec<Finding>,
    /// The folders in what was dropped that are stores, the likeliest first; `.` is the dropped folder itself.
    pub stores: Vec<String>,
    /// The broker's own file of settings, where it came along: [`Asked::with`] puts them to use.
    pub conf: Option<BrokerConf>,
    /// The end of the broker's own log, where that came along.
    pub own_log: Option<String>,
    /// What a teacher wrote about it, or what is wrong with that.
    pub lesson: Option<Result<Lesson, String>>,
    /// The capsule that it came in.
    pub capsule: Option<About>,
}

impl Opened {
    /// With nothing beside it.
    fn of(store: Store, findings: Vec<Finding>) -> Self {
        Self {
            store,
            findings,
            stores: Vec::new(),
            conf: None,
            own_log: None,
            lesson: None,
            capsule: None,
        }
    }
}

impl Brokers {
    /// The one whose release was asked for; else by the files.
    pub fn of(self, store: &Store, asked: &Asked) -> &'static dyn Broker {
        let family = asked.release.as_deref().and_then(|release| {
            let (family, _) = release.split_once('-')?;
            let mut all = self.0.iter();
            all.find(|broker| broker.family().name.eq_ignore_ascii_case(family))
        });
        family.map_or_else(|| self.whose(store, &StorePath::new("")), |broker| *broker)
    }

    /// Whose store it is, where it is not this one's: a start of the wrong broker tells nothing.
    fn others(self, asked: &dyn Broker, store: &Store) -> Option<&'static dyn Broker> {
        let root = StorePath::new("");
        if asked.recognises(store, &root) {
            return None;
        }
        let mut all = self.0.iter();
        all.find(|broker| broker.recognises(store, &root)).copied()
    }

    /// Whether a folder holds anything that only a broker makes.
    pub fn know(self, dropped: &Store, folder: &StorePath) -> bool {
        let mut all = self.0.iter();
        all.any(|broker| broker.recognises(dropped, folder))
    }

    fn whose(self, dropped: &Store, folder: &StorePath) -> &'static dyn Broker {
        let mut all = self.0.iter();
        match all
            .find(|broker| broker.recognises(dropped, folder))
            .or(self.0.last())
        {
            Some(broker) => *broker,
            None => &RocketMq,
        }
    }

    /// Finds the store in what was dropped: the folder itself, its parent, an archive of one, or loose files. Of several the one that is
    /// asked for is taken, or the first. `progress` hears how much of an archive was read.
    pub fn open(
        self,
        dropped: Store,
        asked: &Asked,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Opened, BadRequest> {
        Ok(self.open_cached(dropped, asked, progress)?.0)
    }

    /// Like [`Self::open`], and also returns the cache that the files are read through.
    pub(crate) fn open_cached(
        self,
        dropped: Store,
        asked: &Asked,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(Opened, Cache), BadRequest> {
        let mut tell = |bytes, of| progress(Progress { bytes, of });
        let has_store = |store: &Store| !self.folders(store).is_empty();
        let (mut dropped, mut findings) =
            dropped::look_into_archives(dropped, &has_store, &mut tell);
        if let Some(capsule) = capsule::open::open(&dropped) {
            return Ok((from_capsule(capsule, &dropped, findings), Cache::default()));
        }
        let folders = self.folders(&dropped);
        let conf = self.nearest_conf(&dropped, &folders, asked);
        if let Some(conf) = &conf {
            let names: Vec<&str> = conf.settings.keys().map(String::as_str).collect();
            let facts = facts! { path = &conf.file, count = names.len(), names = Fact::word(names.join(", ")) };
            let id = match asked.file_settings {
                Some(_) => "conf-replaced",
                None => "conf-used",
            };
            findings.push(Finding::new(id, Severity::Info, None, facts));
            // The broker's settings are no part of its store.
            dropped.remove(&conf.file);
        }
        let own_log = self.own_log(&dropped, &folders);
        let lesson = take_lesson(&mut dropped);
        let asked = asked.with(conf.as_ref());
        let mut opened = match &asked.store {
            Some(name) => {
                let named = |folder: &&StorePath| shown(folder) == shown(&StorePath::new(name));
                let Some(folder) = folders.iter().find(named) else {
                    return Err(BadRequest::Store {
                        asked: name.clone(),
                        stores: folders.iter().map(shown).collect(),
                    });
                };
                self.open_folder(&dropped, folder, &folders, &asked, findings)
            }
            None => self.open_first(dropped, &folders, &asked, findings),
        };
        let cache = Cache::install(&mut opened.store);
        let opened = Opened {
            conf,
            own_log,
            lesson,
            ..opened
        };
        Ok((opened, cache))
    }

    /// Finds the settings file in the store's folder, or else in the nearest folder above it. Each node can so have its own.
    fn nearest_conf(
        self,
        dropped: &Store,
        folders: &[StorePath],
        asked: &Asked,
    ) -> Option<BrokerConf> {
        let whole = || {
            self.0
                .iter()
                .find_map(|broker| broker.whole(dropped, folders))
        };
        let store = match &asked.store {
            Some(name) => StorePath::new(name),
            None => whole()
                .or(folders.first())
                .cloned()
                .unwrap_or_else(|| StorePath::new("")),
        };
        let above = |folder: &StorePath| (!folder.as_str().is_empty()).then(|| folder.parent());
        std::iter::successors(Some(store), above).find_map(|folder| {
            let inner = (!folder.as_str().is_empty()).then(|| dropped.rooted_at(&folder));
            let inner = inner.as_ref().unwrap_or(dropped);
            let conf = self.0.iter().find_map(|broker| broker.find_conf(inner))?;
            Some(BrokerConf {
                file: folder.join(conf.file.as_str()),
                ..conf
            })
        })
    }

    /// Returns the log of the broker that wrote the first store, or else that of any broker.
    fn own_log(self, dropped: &Store, folders: &[StorePath]) -> Option<String> {
        let likeliest = folders.first().map(|folder| self.whose(dropped, folder));
        let mut brokers = likeliest.iter().chain(self.0);
        brokers.find_map(|broker| server_log::read(dropped, broker.own_log()))
    }

    /// The folders that look like a broker's store, the ones nearest to the top first.
    fn folders(self, dropped: &Store) -> Vec<StorePath> {
        let mut folders: Vec<StorePath> = std::iter::once(StorePath::new(""))
            .chain(dropped.dirs().cloned())
            .filter(|folder| self.know(dropped, folder))
            .collect();
        folders.sort_by_key(|folder| (folder.as_str().split('/').count(), folder.clone()));
        folders
    }

    fn open_first(
        self,
        dropped: Store,
        folders: &[StorePath],
        asked: &Asked,
        mut findings: Vec<Finding>,
    ) -> Opened {
        let mut all = self.0.iter();
        if let Some(folder) = all.find_map(|broker| broker.whole(&dropped, folders)) {
            let only = std::slice::from_ref(folder);
            return self.open_folder(&dropped, folder, only, asked, findings);
        }
        if let Some(folder) = folders.first() {
            return self.open_folder(&dropped, folder, folders, asked, findings);
        }
        if dropped.is_empty() && findings.is_empty() {
            findings.push(Finding::new("empty", Severity::Error, None, facts! {}));
        }
        let is_error = |finding: &Finding| finding.severity == Severity::Error;
        // Where the one file is an archive that could not be opened, that is all there is to say.
        let is_told = dropped.is_empty() || dropped.len() == 1 && findings.iter().any(is_error);
        let mut store = dropped;
        if !is_told {
            let files = store.len();
            if let Some((gathered, placed)) = self.0.iter().find_map(|broker| broker.gather(&store))
            {
                store = gathered;
                findings.extend(placed);
            }
            if !self.know(&store, &StorePath::new("")) {
                findings.push(Finding::new(
                    "not-a-store",
                    Severity::Error,
                    None,
                    facts! { files = files },
                ));
            }
        }
        Opened::of(store, findings)
    }

    fn open_folder(
        self,
        dropped: &Store,
        folder: &StorePath,
        folders: &[StorePath],
        asked: &Asked,
        mut findings: Vec<Finding>,
    ) -> Opened {
        let broker = self.whose(dropped, folder);
        let (mut store, told) = broker.open(dropped, folder, asked);
        findings.extend(told);
        findings.extend(owners::finding(broker, dropped, folder));
        findings.extend(dropped::tell_unlisted(&mut store, |path| {
            broker.is_read(path)
        }));
        let stores: Vec<String> = folders.iter().map(shown).collect();
        if stores.len() > 1 {
            let others = stores.iter().filter(|store| **store != shown(folder));
            let others: Vec<&str> = others.map(String::as_str).collect();
            let facts = facts! {
                count = stores.len(),
                chosen = Fact::path(shown(folder)),
                others = Fact::path(others.join(", ")),
            };
            findings.push(match asked.store {
                Some(_) => Finding::new("several-stores", Severity::Info, None, facts),
                // Nobody chose: whoever dropped them all wants to know of all.
                None => Finding::new("several-stores", Severity::Warning, None, facts).limiting(),
            });
        }
        Opened {
            stores,
            ..Opened::of(store, findings)
        }
    }
}

/// The store that a capsule is of, and what was found when that was opened.
fn from_capsule(
    capsule: Result<Capsule, ReadError>,
    dropped: &Store,
    mut findings: Vec<Finding>,
) -> Opened {
    match capsule {
        Ok(capsule) => Opened {
            conf: Some(capsule.conf()),
            stores: vec![".".to_owned()],
            capsule: Some(capsule.about),
            ..Opened::of(capsule.store, capsule.evidence.findings.clone())
        },
        Err(error) => {
            let facts = facts! { path = Fact::path(error.file.as_str()), why = error.why.clone() };
            findings.push(Finding::new("capsule-unread", Severity::Error, None, facts));
            let mut store = Store::new(dropped.name());
            store.note_unlisted(StorePath::new(""), error);
            Opened::of(store, findings)
        }
    }
}

/// It is no part of the store.
fn take_lesson(dropped: &mut Store) -> Option<Result<Lesson, String>> {
    let (path, file) = dropped
        .files()
        .find(|(path, _)| path.name() == lesson::FILE)
        .map(|(path, file)| (path.clone(), file.clone()))?;
    dropped.remove(&path);
    let mut text = vec![0; usize_of(file.size().min(LESSON_BYTES))];
    let read = file.read_exact_at(0, &mut text);
    Some(match read {
        Ok(()) => Lesson::read(&text::decode(&text)),
        Err(error) => Err(error.to_string()),
    })
}

/// No lesson is as long.
const LESSON_BYTES: u64 = 1 << 20;

/// A folder as a person names it.
fn shown(folder: &StorePath) -> String {
    if folder.as_str().is_empty() {
        ".".to_owned()
    } else {
        folder.as_str().to_owned()
    }
}

/// Whose store it is.
pub fn of(store: &Store, asked: &Asked) -> &'static dyn Broker {
    ALL.of(store, asked)
}

/// Finds the store in what was dropped, whoever wrote it.
pub fn open(dropped: Store) -> Opened {
    let name = dropped.name().to_owned();
    let opened = ALL.open(dropped, &Asked::default(), &mut |_| {});
    // Only a store that was asked for can be missing.
    opened.unwrap_or_else(|_| Opened::of(Store::new(&name), Vec::new()))
}

/// Whether dropped files are opened in the same way: what else is asked for comes later.
pub fn opens_alike(asked: &Asked, other: &Asked) -> bool {
    finds_same_files(asked, other) && asked.edits == other.edits && asked.actions == other.actions
}

/// Returns true if both options select the same input files under the same paths.
pub(crate) fn finds_same_files(asked: &Asked, other: &Asked) -> bool {
    let mut settings = ALL.0.iter().flat_map(|broker| broker.opened_by());
    asked.store == other.store
        && settings.all(|key| asked.settings.get(*key) == other.settings.get(*key))
}

/// A broker's file of settings; None where it is none's, or cannot be read.
pub fn read_conf(file: &StorePath, bytes: &dyn ReadAt) -> Option<BrokerConf> {
    let mut all = ALL.0.iter();
    all.find_map(|broker| broker.read_conf(file.clone(), bytes))
}

/// Runs the broker's start over a store. It starts on anything, were it a folder of photographs; where there is no store its start says
/// nothing about one.
pub fn recover(
    store: &Store,
    asked: &Asked,
    with_state: bool,
    progress: &mut dyn FnMut(Progress),
) -> Result<Recovered, BadRequest> {
    if let Some(evidence) = Evidence::of(store, asked).filter(|_| !with_state) {
        return Ok(Recovered::of(evidence.outcome.clone(), Vec::new()));
    }
    let broker = of(store, asked);
    let mut recovered = broker.recover(store, asked, with_state, progress)?;
    let outcome = &mut recovered.outcome;
    let root = StorePath::new("");
    if let Some(other) = ALL.others(broker, store) {
        outcome.end = End {
            facts: facts! {
                asked = Fact::word(broker.family().name),
                found = Fact::word(other.family().name),
            },
            ..End::without_verdict("other-broker")
        };
        return Ok(recovered);
    }
    missing::tell(broker, store, asked, outcome)?;
    if outcome.end.kind == EndKind::Started && !ALL.know(store, &root) {
        outcome.end = End::without_verdict("no-store");
    }
    let in_the_way = outcome.hazards().find(|hazard| hazard.is_beside());
    if let (Some(finding), EndKind::Started) = (in_the_way, outcome.end.kind) {
        outcome.end = End::refused_by(finding);
    }
    Ok(recovered)
}

/// What becomes of the store within the hour behind the start, as a part of the outcome: where it was said when that is.
pub fn clean_up(found: &Store, started: &mut Recovered, asked: &Asked) {
    if let Some(at) = asked.at
        && let Some(clean_up) = first_hour(found, started, asked, at)
    {
        started.outcome.take_clean_up(at, clean_up);
    }
}

/// What becomes of the store within the hour behind a start at that moment. None where the broker does not start, or its files are not here.
pub fn first_hour(found: &Store, started: &Recovered, asked: &Asked, at: i64) -> Option<CleanUp> {
    let runs = started.outcome.end.is_loaded() && Evidence::of(found, asked).is_none();
    // Where the files cannot be read again there is a verdict all the same.
    runs.then(|| {
        let clean_up = of(found, asked).clean_up(found, started, asked, at);
        clean_up.unwrap_or_default()
    })
}

/// An answer before the log is read: for those who wait for the verdict on a large store. None where there is none to give.
pub fn foresee(store: &Store, asked: &Asked) -> Option<Foreseen> {
    let is_large = store.bytes() >= LARGE && Evidence::of(store, asked).is_none();
    let foreseen = is_large.then(|| of(store, asked).foresee(store, asked).ok());
    foreseen.flatten().filter(|told| !told.steps.is_empty())
}

/// An answer before the files have come: see [`Broker::glance`]. None where their names show no store, or it is to be changed first.
pub fn glance(dropped: Store, asked: &Asked) -> Option<Foreseen> {
    let opened = ALL.open(dropped, asked, &mut |_| {}).ok()?;
    let (listed, asked) = (&opened.store, asked.with(opened.conf.as_ref()));
    let broker = of(listed, &asked);
    let is_its_store = !opened.stores.is_empty()
        && opened.capsule.is_none()
        && broker.recognises(listed, &StorePath::new(""));
    let glanced = (is_its_store && asked.is_as_dropped()).then(|| broker.glance(listed, &asked));
    glanced?.ok().filter(|told| !told.steps.is_empty())
}

/// A smaller one has its verdict as soon.
const LARGE: u64 = 256 << 20;

/// Hands on every lost message, and counts them: who names a number of lost messages, has it from here. Reads the whole log. None where
/// nothing starts, and so nothing is lost yet.
pub fn losses(
    found: &Store,
    started: &Recovered,
    asked: &Asked,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<Option<LossCount>, ReadError> {
    if !started.outcome.end.is_loaded() {
        return Ok(None);
    }
    if let Some(evidence) = Evidence::of(found, asked)
        && let Some(losses) = &evidence.losses
    {
        losses.iter().cloned().for_each(visit);
        return Ok(evidence.outcome.losses);
    }
    let mut count = LossCount::of_startup(&started.outcome);
    let visit = &mut |loss| {
        count.add(&loss);
        visit(loss);
    };
    count.blocking = of(found, asked).losses(found, started, asked, visit, progress)?;
    Ok(Some(count))
}

/// Where consumers go on once the broker is ready.
pub fn positions(
    found: &Store,
    started: &Recovered,
    asked: &Asked,
) -> Result<Positions, ReadError> {
    if let Some(told) = Evidence::of(found, asked).and_then(|evidence| evidence.positions.clone()) {
        return Ok(told);
    }
    let mut positions = of(found, asked).positions(found, started, asked)?;
    positions.findings.sort_by_key(|finding| finding.severity);
    Ok(Positions {
        schema: SCHEMA.to_owned(),
        broker: Some(started.outcome.broker.clone()),
        ..positions
    })
}

/// Positions out of a broker's own file of them. None where it is none's.
pub fn read_positions(file: &StorePath, text: &str) -> Option<Positions> {
    ALL.0.iter().find_map(|broker| {
        let positions = broker.read_positions(file, text)?;
        Some(Positions {
            broker: Some(BrokerUsed::new(broker.family(), "")),
            ..positions
        })
    })
}

/// The lost messages, as a part of the outcome. What could not be read for it is then no part of the verdict.
pub fn count_losses(
    found: &Store,
    started: &mut Recovered,
    asked: &Asked,
    visit: &mut dyn FnMut(Loss),
) -> Result<(), ReadError> {
    let counted = losses(found, started, asked, visit, &mut |_| {});
    let outcome = &mut started.outcome;
    match counted {
        Ok(losses) => outcome.losses = losses,
        Err(error) => {
            let facts = facts! { path = Fact::path(error.file.as_str()), at = error.offset, why = error.why.clone() };
            let finding = Finding::new("losses-unread", Severity::Warning, None, facts);
            outcome.findings.insert(0, finding.limiting());
            return Err(error);
        }
    }
    Ok(())
}

/// Reads a whole store, and tells what is wrong with it. A start is run first: it says which finding it hangs on.
pub fn check(
    store: &Store,
    asked: &Asked,
    progress: &mut dyn FnMut(Progress),
) -> Result<Checked, BadRequest> {
    let recovered = recover(store, asked, false, progress)?;
    let checked = check_started(store, asked, &recovered.outcome, progress)?;
    Ok(Checked {
        // Where a log cannot be read to its end, the check says so.
        losses: losses(store, &recovered, asked, &mut drop, progress).unwrap_or_default(),
        ..checked
    })
}

/// The same, where the start has run and somebody else counts what it costs.
pub fn check_started(
    store: &Store,
    asked: &Asked,
    outcome: &Outcome,
    progress: &mut dyn FnMut(Progress),
) -> Result<Checked, BadRequest> {
    if let Some(told) = Evidence::of(store, asked).and_then(|evidence| evidence.checked.clone()) {
        return Ok(told);
    }
    of(store, asked).check(store, asked, outcome, progress)
}

// Aliases for the former paths of moved items; see docs/upgrading.md.
pub use crate::broker::{Asked, BadRequest, BrokerConf, Record, RecordKind, Recovered};
pub use crate::contents::filter;
pub use check_started as check_with;
pub mod rows {
    pub use crate::contents::rows::{AfterStart as Known, *};
}
