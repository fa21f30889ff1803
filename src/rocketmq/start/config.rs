//! The files of `config/` that a broker reads before it opens its store: `BrokerController#initialize`, `ConfigManager#load`.
//!
//! One after the other, until one cannot be read: then the broker does not start. The store's own `load()` knows nothing of them.
//! A broker that keeps them in RocksDB reads them there ([`config_in_rocksdb`]), and takes over what a file has that changed more often.

use super::{Run, Starting, config_in_rocksdb};
use crate::decode::java;
use crate::decode::num::{u64_of, usize_of};
use crate::facts;
use crate::recovery::finding::Hazard;
use crate::recovery::release::Known as _;
use crate::recovery::{Finding, Place, Severity};
use crate::rocketmq::format::{fastjson, layout};
use crate::rocketmq::release::Known;
use crate::rocketmq::rules;
use crate::store::find::end_of_data;
use crate::store::{ReadError, Store, StorePath};
use serde_json::{Value, json};
use std::collections::BTreeMap;

impl Starting<'_> {
    /// What cannot be read ends the start before the store is opened.
    pub(crate) fn read_config(&mut self) -> Run {
        let loaded = load(self.store, self.options.release)?;
        let told = damaged(&loaded).map(|finding| Finding {
            hazard: Some(Hazard {
                releases: Known::PROVED
                    .iter()
                    .map(|known| known.name().to_owned())
                    .collect(),
                places: finding.place.iter().cloned().collect(),
                ..Hazard::default()
            }),
            ..finding
        });
        self.facts.findings.extend(told);
        self.refuse_unreadable(loaded.last())
    }

    /// `TimerMessageStore#load` (5.x) runs after the store has recovered. The file holds only statistics, but it can stop the startup.
    pub(crate) fn read_timer_metrics(&mut self) -> Run {
        if !self.options.timer.wheel_enable {
            return Ok(());
        }
        let metrics = load_one(self.store, self.options.release, layout::TIMER_METRICS)?;
        self.refuse_unreadable(Some(&metrics))
    }

    fn refuse_unreadable(&mut self, file: Option<&Loaded>) -> Run {
        let refused = file.filter(|file| file.refused);
        let place = refused.and_then(|file| file.unreadable.last());
        match place.filter(|_| self.has(&rules::CONFIG)) {
            Some(place) => {
                let facts = facts! { path = &place.file, position = place.offset };
                Err(self.refuse(&rules::CONFIG, Some(place.clone()), facts))
            }
            None => Ok(()),
        }
    }
}

/// What a manager made of its file.
#[derive(Clone, Debug, PartialEq)]
pub struct Loaded {
    pub name: &'static str,
    /// The file or its backup; None where neither says anything, which is no error.
    pub taken: Option<StorePath>,
    /// Null where there is nothing.
    pub said: Value,
    /// Where the parser gave up: in the file, in its backup, or in both.
    pub unreadable: Vec<Place>,
    /// Those without a byte.
    pub empty: Vec<StorePath>,
    /// A bad file does not outlive this start.
    pub deleted: bool,
    /// Neither can be read, and one of them should: there is no start.
    pub refused: bool,
}

/// What the broker goes without, since it cannot read it, or with an older copy.
pub fn damaged(loaded: &[Loaded]) -> impl Iterator<Item = Finding> {
    let places = loaded.iter().flat_map(|file| &file.unreadable);
    places.map(|place| {
        let facts = facts! { path = &place.file, at = place.offset };
        let place = Some(place.clone());
        Finding::new("positions-file-damaged", Severity::Error, place, facts)
    })
}

/// Where topics, groups and positions are in a form of RocksDB that is not read here (`configManagerVersion=v2`).
pub fn not_read(store: &Store) -> Option<StorePath> {
    let folder = layout::config_dir().join("rdb");
    let current = store.get(&folder.join("CURRENT"));
    current.map(|_| folder)
}

/// All that the broker reads, up to the one that ends its start. Nothing, where it is not kept in these files.
pub fn load(store: &Store, release: Known) -> Result<Vec<Loaded>, ReadError> {
    let mut all = Vec::new();
    if not_read(store).is_some() {
        return Ok(all);
    }
    let in_rocksdb = config_in_rocksdb::is_there(store);
    for name in release.policy().config.files {
        let loaded = match in_rocksdb && config_in_rocksdb::files().any(|file| file == *name) {
            true => load_from_rocksdb(store, release, name)?,
            false => load_one(store, release, name)?,
        };
        let refused = loaded.refused;
        all.push(loaded);
        if refused {
            break;
        }
    }
    Ok(all)
}

/// Returns, for each queue of the schedule topic, the offset up to which `delayOffset.json` says that it was delivered.
pub(crate) fn delay_offsets(
    store: &Store,
    release: Known,
) -> Result<BTreeMap<i32, i64>, ReadError> {
    let file = load_one(store, release, layout::DELAY_OFFSETS)?;
    let levels = file.said.get("offsetTable").and_then(Value::as_object);
    let queues = levels.into_iter().flatten().filter_map(|(level, offset)| {
        Some((level.parse::<i32>().ok()?.checked_sub(1)?, offset.as_i64()?))
    });
    Ok(queues.collect())
}

/// `merge`: the file, if it is still there, counts where it has changed more often.
fn load_from_rocksdb(
    store: &Store,
    release: Known,
    name: &'static str,
) -> Result<Loaded, ReadError> {
    let file = load_one(store, release, name)?;
    let mut table = match config_in_rocksdb::read(store, name)? {
        Ok(table) => table,
        Err(place) => {
            return Ok(Loaded {
                unreadable: vec![place],
                refused: true,
                ..Loaded::nothing(name)
            });
        }
    };
    let in_file = file.said.get("dataVersion");
    let is_newer = in_file.is_some_and(|said| config_in_rocksdb::changes(said) > table.changes);
    if is_newer {
        let said = file.said.get(table.name).and_then(Value::as_object);
        table.entries.extend(said.cloned().unwrap_or_default());
    }
    Ok(Loaded {
        taken: file.taken.filter(|_| is_newer).or(Some(table.folder)),
        said: json!({ table.name: table.entries }),
        ..Loaded::nothing(name)
    })
}

impl Loaded {
    fn nothing(name: &'static str) -> Self {
        Self {
            name,
            taken: None,
            said: Value::Null,
            unreadable: Vec::new(),
            empty: Vec::new(),
            deleted: false,
            refused: false,
        }
    }
}

pub fn load_one(store: &Store, release: Known, name: &'static str) -> Result<Loaded, ReadError> {
    let path = layout::config_dir().join(name);
    let backup = layout::config_dir().join(&format!("{name}.bak"));
    let mut loaded = Loaded::nothing(name);
    match read(store, name, &path, release)? {
        Read::Said(said) => {
            return Ok(Loaded {
                taken: Some(path),
                said,
                ..loaded
            });
        }
        Read::Nothing => loaded.empty.extend(store.get(&path).map(|_| path.clone())),
        Read::Unreadable(place) => loaded.unreadable.push(place),
    }
    loaded.deleted = store.get(&path).is_some() && release.policy().config.deletes_unreadable;
    match read(store, name, &backup, release)? {
        Read::Said(said) => {
            loaded.taken = Some(backup);
            loaded.said = said;
        }
        Read::Nothing => loaded.empty.extend(store.get(&backup).map(|_| backup)),
        Read::Unreadable(place) => {
            loaded.unreadable.push(place);
            loaded.refused = true;
        }
    }
    Ok(loaded)
}

enum Read {
    Said(Value),
    /// Missing, or without a byte.
    Nothing,
    Unreadable(Place),
}

fn read(store: &Store, name: &str, path: &StorePath, release: Known) -> Result<Read, ReadError> {
    let Some(text) = text(store, path)?.filter(|text| !text.is_empty()) else {
        return Ok(Read::Nothing);
    };
    let unreadable = |at| {
        // A torn file ends where the parser wants more.
        let size = store.get(path).map_or(0, |file| file.size());
        let at = u64_of(at).min(size);
        Read::Unreadable(Place::before(path, at, size.saturating_sub(at).min(1)))
    };
    Ok(match fastjson::read(&text) {
        Ok(Value::Null) if release.policy().config.wants_text.contains(&name) => unreadable(0),
        Ok(said) => Read::Said(said),
        Err(at) => unreadable(at),
    })
}

/// None where there is no such file.
pub fn text(store: &Store, path: &StorePath) -> Result<Option<String>, ReadError> {
    let Some(file) = store.get(path) else {
        return Ok(None);
    };
    let read = || {
        // No parser gets beyond the first of the zeros that a crash left.
        let end = end_of_data(&**file, 0)?.saturating_add(1);
        let mut bytes = vec![0; usize_of(end.min(file.size()).min(MOST_BYTES))];
        file.read_exact_at(0, &mut bytes)?;
        Ok(java::string(&bytes).into_owned())
    };
    read()
        .map(Some)
        .map_err(|error: ReadError| error.in_file(path.as_str()))
}

/// A larger one is cut, and will not parse: no broker's lists grow so long.
const MOST_BYTES: u64 = 256 << 20;
