//! Puts seeded faults into aged stores.

use super::aged::aged;
use super::incidents::overwrite;
use super::scratch::Scratch;
use fastrand::Rng;
use fixtures::sampling::step;
use std::fs;
use std::mem::discriminant;
use std::ops::Range;
use std::path::{Path, PathBuf};
use walkdir::WalkDir;

pub const STORES: [&str; 6] = [
    "kafka-deleted-topic",
    "rocketmq-deleted-topic",
    "kafka-lazy-index",
    "rocketmq-abandoned-group",
    "kafka-strays",
    "rocketmq-stale-offset-no-queue",
];
pub const PAGE: usize = 4096;

#[derive(Clone, Debug)]
pub enum Change {
    ZeroPage(u64),
    Remove,
    /// A file in `config/` is emptied, and so is its backup.
    Empty,
}

#[derive(Clone, Debug)]
pub struct Fault {
    pub change: Change,
    /// The path below the store.
    pub path: PathBuf,
    /// The word with which a text names the faulty part.
    pub subject: String,
}

impl Fault {
    fn apply(&self, store: &Path) {
        let path = store.join(&self.path);
        match self.change {
            Change::ZeroPage(at) => {
                let before = path.metadata().unwrap();
                overwrite(
                    &path,
                    at,
                    &[0; PAGE][..PAGE.min((before.len() - at) as usize)],
                );
                let file = fs::File::options().write(true).open(path).unwrap();
                file.set_modified(before.modified().unwrap()).unwrap();
            }
            Change::Remove if path.is_dir() => fs::remove_dir_all(path).unwrap(),
            Change::Remove => fs::remove_file(path).unwrap(),
            Change::Empty => {
                fs::write(path.with_extension("json.bak"), "").unwrap();
                fs::write(path, "").unwrap();
            }
        }
    }
}

pub fn paths_in(store: &Path) -> Vec<PathBuf> {
    let entries = WalkDir::new(store)
        .min_depth(1)
        .sort_by_file_name()
        .into_iter();
    Vec::from_iter(entries.map(|it| it.unwrap().path().strip_prefix(store).unwrap().to_owned()))
}

pub fn possible_faults(store: &Path, random: &mut Rng) -> Vec<Fault> {
    let mut faults = Vec::new();
    for path in paths_in(store) {
        let parts = Vec::from_iter(path.iter().map(|part| part.to_str().unwrap()));
        let is_users = |name: &str| {
            name.starts_with(|c: char| c.is_ascii_alphabetic())
                && !name.contains('_')
                && !name.contains('.')
        };
        let is_partition = |name: &str| {
            is_users(name) && name.contains('-') && name.ends_with(|c: char| c.is_ascii_digit())
        };
        let mut page = || {
            let bytes = fs::read(store.join(&path)).unwrap();
            let written = bytes.iter().rposition(|byte| *byte != 0)?;
            Some(Change::ZeroPage(
                (random.usize(..=written / PAGE) * PAGE) as u64,
            ))
        };
        let (change, subject) = match parts[..] {
            ["commitlog", name] => (page(), name.to_owned()),
            [
                "config",
                name @ ("consumerOffset.json" | "topics.json" | "delayOffset.json"),
            ] => (Some(Change::Empty), name.to_owned()),
            ["consumequeue", topic, queue] if is_users(topic) => {
                (Some(Change::Remove), format!("{topic}/{queue}"))
            }
            [.., name @ "recovery-point-offset-checkpoint"] => (page(), name.to_owned()),
            [.., folder, name] if is_partition(folder) && name.ends_with(".log") => {
                (page(), folder.to_owned())
            }
            [.., folder] if is_partition(folder) && store.join(&path).is_dir() => {
                (Some(Change::Remove), folder.to_owned())
            }
            _ => continue,
        };
        faults.extend(change.map(|change| Fault {
            change,
            path: path.clone(),
            subject,
        }));
    }
    faults
}

/// Draws a kind of change first, so that the many queues and partitions do not crowd out the rest.
pub fn draw(faults: &[Fault], random: &mut Rng) -> Fault {
    let mut kinds = [Change::ZeroPage(0), Change::Remove, Change::Empty];
    random.shuffle(&mut kinds);
    let of_kind = |kind| {
        let alike = faults
            .iter()
            .filter(|it| discriminant(&it.change) == discriminant(kind));
        random.choice(Vec::from_iter(alike))
    };
    kinds.iter().find_map(of_kind).unwrap().clone()
}

pub fn damaged(name: &str, faults: &[&Fault]) -> Scratch {
    let store = aged(name, 0).with("--replicas 1");
    faults.iter().for_each(|fault| fault.apply(&store.store));
    store
}

/// Returns a sample of the first `count` seeds, or those of `LAW_SEEDS=FIRST..END`.
pub fn seeds(count: u64) -> Range<u64> {
    let Ok(range) = std::env::var("LAW_SEEDS") else {
        return 0..count / step(3) as u64;
    };
    let (first, end) = range.split_once("..").unwrap();
    first.parse().unwrap()..end.parse().unwrap()
}
