//! Chooses the broker's settings file: the best one in the store's folder, or else in the nearest
//! folder above it.
//!
//! A path in a settings file is only compared with the paths of the stores, and is never opened.

use crate::broker::identity::SettingsEvidence;
use crate::broker::{BrokerConf, BrokerModel};
use crate::facts;
use crate::recovery::{Fact, Finding, Severity, ids};
use crate::store::surroundings::FolderAbove;
use crate::store::{NearbyFiles, Store, StorePath};
use std::cmp::Reverse;

/// The settings files that are looked for outside the input. The subfolders are those of the
/// brokers' distributions.
pub const NEARBY_SETTINGS: NearbyFiles = NearbyFiles {
    subfolders: &["conf", "config", "config/kraft", "etc/kafka"],
    is_wanted: has_usual_name,
};
/// The maximum number of settings files that are compared in one folder.
const MAX_CANDIDATES: usize = 16;

/// Returns true if a file outside the input is worth reading. Other files there may be private, and
/// are left alone.
fn has_usual_name(name: &str) -> bool {
    let words = ["broker", "server", "controller", "kafka", "rocketmq"];
    has_settings_extension(name) && words.iter().any(|word| name.contains(word))
}

fn has_settings_extension(name: &str) -> bool {
    name.ends_with(".conf") || name.ends_with(".properties")
}

/// A search for the settings file of one store.
pub(super) struct SettingsSearch<'s> {
    pub input: &'s Store,
    /// The brokers whose files are accepted.
    pub brokers: Vec<&'s dyn BrokerModel>,
    /// The folder at which the search starts.
    pub main: StorePath,
    /// All folders of the store.
    pub own: Vec<StorePath>,
    /// The folders of the other stores in the input.
    pub others: Vec<StorePath>,
    /// Whether the folders above the input are searched too.
    pub looks_outside: bool,
}

/// A settings file, with the evidence for and against it.
struct Candidate {
    conf: BrokerConf,
    /// The number of trailing path components in which a directory in the file agrees with the
    /// store's.
    agreement: usize,
    names_other_store: bool,
    evidence: SettingsEvidence,
    is_in_subfolder: bool,
}

impl Candidate {
    /// Orders by the evidence in the files. The best candidate sorts first.
    fn fit(&self) -> impl Ord + use<> {
        (
            self.evidence.is_for_other_mode,
            self.evidence.names_other_node,
            Reverse(self.agreement),
        )
    }
}

impl SettingsSearch<'_> {
    /// Returns the chosen file, and findings that name the other files that could apply.
    pub fn run(&self) -> (Option<BrokerConf>, Vec<Finding>) {
        let mut passed_over = Vec::new();
        let mut found = self.search_input(&mut passed_over);
        if found.is_empty() && self.looks_outside {
            found = self.search_outside(&mut passed_over);
        }
        // A slave can fetch what it loses, so taking a master for one would be the worse mistake.
        found.sort_by_key(|file| (file.fit(), file.evidence.is_slave));
        let note = |id, facts| Finding::new(id, Severity::Info, None, facts);
        let Some((best, rest)) = found.split_first() else {
            let unused = (!passed_over.is_empty()).then(|| {
                note(
                    ids::CONF_UNUSED,
                    facts! { others = join_paths(&passed_over) },
                )
            });
            return (None, unused.into_iter().collect());
        };
        let rivals: Vec<_> = rest
            .iter()
            .filter(|file| file.fit() == best.fit())
            .collect();
        let several = (!rivals.is_empty()).then(|| {
            let facts = facts! { path = &best.conf.file, others = join_paths(rivals) };
            note(ids::CONF_SEVERAL, facts)
        });
        (Some(best.conf.clone()), several.into_iter().collect())
    }

    /// Returns the files that could apply in the nearest folder of the input that has any.
    fn search_input(&self, passed_over: &mut Vec<Candidate>) -> Vec<Candidate> {
        let root = &self.input.surroundings.root;
        let on_host = |folders: &[StorePath]| -> Vec<String> {
            folders
                .iter()
                .map(|folder| format!("{root}/{folder}"))
                .collect()
        };
        let own = on_host(&self.own);
        let others = on_host(&self.others);
        let mut files = Store::new("");
        let all = self
            .input
            .files()
            .filter(|(path, _)| has_settings_extension(path.name()));
        files.extend(all.map(|(path, file)| (path.clone(), file.clone())));
        let above = |folder: &StorePath| (!folder.as_str().is_empty()).then(|| folder.parent());
        let folders = std::iter::successors(Some(self.main.clone()), above);
        for folder in folders.chain(self.own.iter().filter(|own| **own != self.main).cloned()) {
            self.record_unopened(self.input, &folder, "");
            // The only node in the input is meant to start with the file that was provided, and
            // fails if the IDs differ.
            let is_foreign = |file: &Candidate| {
                folder != self.main
                    && (file.names_other_store
                        || file.evidence.names_other_node && !others.is_empty())
            };
            let candidates =
                self.candidates(files.rooted_at(&folder), folder.as_str(), (&own, &others));
            let (foreign, found): (Vec<_>, Vec<_>) = candidates.into_iter().partition(is_foreign);
            passed_over.extend(foreign);
            if !found.is_empty() {
                return found;
            }
        }
        Vec::new()
    }

    /// Returns the files that could apply in the nearest folder above the input that has any. The
    /// user did not provide these files, so the farther away one is, the more it must show that it
    /// is this store's.
    fn search_outside(&self, passed_over: &mut Vec<Candidate>) -> Vec<Candidate> {
        let surroundings = &self.input.surroundings;
        let on_host =
            |folder: &StorePath| format!("{}/{folder}", surroundings.root.trim_end_matches('/'));
        let own: Vec<String> = self.own.iter().map(on_host).collect();
        let depth = |path: &String| components(path).count();
        let full_agreement = own.iter().map(depth).min().unwrap_or(usize::MAX);
        let mut is_shared = false;
        for folder in &surroundings.folders {
            let was_shared = is_shared;
            is_shared |= folder.is_shared;
            let applies = |file: &Candidate| {
                let is_beside = folder.is_parent && !file.is_in_subfolder;
                let is_plausible =
                    is_beside || file.agreement > 0 || file.evidence.directories.is_empty();
                !(folder.is_public
                    || file.names_other_store
                    || file.evidence.names_other_node
                    || file.evidence.is_for_other_mode)
                    && (file.agreement >= full_agreement || is_plausible && !is_shared)
            };
            let mut files = folder.entries.clone();
            files.record_failed_reads();
            let failed_reads = files.failed_reads.clone();
            let others = neighbours(folder, &own);
            let candidates = self.candidates(files, &folder.path, (&own, &others));
            if !is_shared {
                self.record_unopened(&folder.entries, &StorePath::new(""), &folder.path);
                for (path, error) in failed_reads.by_file() {
                    self.input
                        .failed_reads
                        .record(&path_in(&folder.path, &path), error);
                }
            }
            let (found, unused): (Vec<_>, Vec<_>) = candidates.into_iter().partition(applies);
            if !found.is_empty() {
                return found;
            }
            if !was_shared {
                passed_over.extend(unused);
            }
        }
        Vec::new()
    }

    /// Records the settings files of `folder` that could not be opened as failed reads. The paths
    /// of `files` are relative to `base`.
    fn record_unopened(&self, files: &Store, folder: &StorePath, base: &str) {
        for (path, error) in files
            .unlisted()
            .filter(|(path, _)| has_usual_name(path.name()))
        {
            let mut subfolders = NEARBY_SETTINGS
                .subfolders
                .iter()
                .map(|inner| folder.join(inner));
            if path.parent() == *folder || subfolders.any(|inner| inner == path.parent()) {
                self.input
                    .failed_reads
                    .record(&path_in(base, path), error.clone());
            }
        }
    }

    /// Returns the settings files among `files`, in the order that their broker prefers. `files`
    /// are relative to `folder`.
    fn candidates(
        &self,
        mut files: Store,
        folder: &str,
        (own, others): (&[String], &[String]),
    ) -> Vec<Candidate> {
        let next = || {
            let mut brokers = self.brokers.iter();
            let (broker, conf) =
                brokers.find_map(|broker| Some((broker, broker.find_settings_file(&files)?)))?;
            let settings = BrokerConf::read_properties(&**files.get(&conf.file)?)?;
            files.remove(&conf.file);
            let evidence = broker.compare_settings_with_store(&settings, self.input, &self.main);
            let named = evidence.directories.iter();
            let scores: Vec<_> = named
                .map(|path| (agreement(path, own), agreement(path, others)))
                .collect();
            let ours = scores.iter().filter(|(own, other)| own >= other);
            let agreement = ours.map(|(own, _)| *own).max().unwrap_or(0);
            Some(Candidate {
                agreement,
                names_other_store: agreement == 0 && scores.iter().any(|(_, other)| *other > 0),
                evidence,
                is_in_subfolder: conf.file.as_str().contains('/'),
                conf: BrokerConf {
                    file: path_in(folder, &conf.file),
                    ..conf
                },
            })
        };
        std::iter::from_fn(next).take(MAX_CANDIDATES).collect()
    }
}

/// Returns the paths at which other stores could be in `folder`: its other subfolders, and the
/// store's own path with such a subfolder in place of its own.
fn neighbours(folder: &FolderAbove, own: &[String]) -> Vec<String> {
    let depth = components(&folder.path).count();
    let mut paths = Vec::new();
    for path in own {
        let mut below = components(path).skip(depth);
        let ours = below.next();
        let rest = below.collect::<Vec<_>>().join("/");
        for other in folder
            .entries
            .dirs()
            .filter(|dir| Some(dir.as_str()) != ours)
        {
            paths.push(format!("{}/{other}", folder.path));
            paths.push(format!("{}/{other}/{rest}", folder.path));
        }
    }
    paths
}

/// Returns the largest number of trailing components that `path` has in common with one of `paths`.
fn agreement(path: &str, paths: &[String]) -> usize {
    let in_common = |other: &String| {
        let pairs = components(path.trim()).rev().zip(components(other).rev());
        pairs.take_while(|(ours, theirs)| ours == theirs).count()
    };
    paths.iter().map(in_common).max().unwrap_or(0)
}

fn components(path: &str) -> impl DoubleEndedIterator<Item = &str> {
    path.split(['/', '\\'])
        .filter(|part| !["", "."].contains(part))
}

/// Returns the path of `file` in `folder`, which may be an absolute path on the host.
fn path_in(folder: &str, file: &StorePath) -> StorePath {
    let path = match folder {
        "" => file.to_string(),
        folder => format!("{}/{file}", folder.trim_end_matches('/')),
    };
    StorePath::new("").join(&path)
}

fn join_paths<'c>(files: impl IntoIterator<Item = &'c Candidate>) -> Fact {
    let paths: Vec<&str> = files
        .into_iter()
        .map(|file| file.conf.file.as_str())
        .collect();
    Fact::path(paths.join(", "))
}
