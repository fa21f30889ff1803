//! Chooses the broker's settings file: the best one in the store's folder, or else in the nearest
//! folder above it.
//!
//! A path in a settings file is only compared with the paths of the stores, and is never opened.

use super::installation::{JAR_FOLDERS, installed_version, is_jar_of_a_broker};
use super::other_logs::NEARBY_LOG;
use std::cmp::Reverse;
use storescope_bytes::store::failed_reads::FailedReads;
use storescope_bytes::store::surroundings::FolderAbove;
use storescope_bytes::store::{NearbyFiles, Store, StorePath};
use storescope_model::broker::identity::SettingsEvidence;
use storescope_model::broker::{BrokerConf, BrokerModel, InstalledVersion};
use storescope_model::facts;
use storescope_model::{Fact, Finding, Severity, ids};

/// The settings files and jars that are looked for outside the input. The subfolders are those of
/// the brokers' distributions.
pub(crate) const NEARBY_SETTINGS: NearbyFiles = NearbyFiles {
    subfolders: &[
        "conf",
        "config",
        "config/kraft",
        "etc/kafka",
        NEARBY_LOG.0,
        JAR_FOLDERS[0],
        JAR_FOLDERS[1],
        JAR_FOLDERS[2],
    ],
    is_wanted: |name| has_usual_name(name) || is_jar_of_a_broker(name) || name == NEARBY_LOG.1,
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
    pub main_folder: StorePath,
    /// All folders of the store.
    pub store_folders: Vec<StorePath>,
    /// The folders of the other stores in the input.
    pub other_folders: Vec<StorePath>,
    /// Whether the folders above the input are searched too.
    pub looks_outside: bool,
}

/// The result of a search.
pub(super) struct FoundSettings {
    pub conf: Option<BrokerConf>,
    /// Names the other files that could apply.
    pub other_files: Option<Finding>,
    /// True if `conf` names the store's very directory, and not only one of the same name.
    names_this_directory: bool,
}

/// A settings file, with the evidence for and against it.
struct Candidate {
    conf: BrokerConf,
    /// The number of trailing path components in which a directory in the file agrees with the
    /// store's.
    matching_components: usize,
    /// True if it has the store's absolute path. The broker of that file will then start on the
    /// store, even if it fails on another node ID.
    names_this_directory: bool,
    names_other_store: bool,
    evidence: SettingsEvidence,
    is_in_subfolder: bool,
}

impl Candidate {
    /// Orders by the evidence in the files. The best candidate sorts first.
    fn rank(&self) -> impl Ord + use<> {
        (
            self.evidence.is_for_other_mode,
            !self.names_this_directory,
            self.evidence.names_other_node,
            Reverse(self.matching_components),
        )
    }

    fn is_for_other_node(&self) -> bool {
        self.evidence.names_other_node && !self.names_this_directory
    }

    fn contradicts_store(&self) -> bool {
        self.names_other_store || self.is_for_other_node() || self.evidence.is_for_other_mode
    }

    /// Returns true if a directory in the file agrees with the store in as many components as one
    /// of `store_paths` has.
    fn names_store_in_full(&self, store_paths: &[String]) -> bool {
        store_paths
            .iter()
            .any(|path| self.matching_components >= components(path).count())
    }

    /// Returns true if the file is beside the input, or names a similar directory or none at all.
    fn is_plausible_in(&self, folder: &FolderAbove) -> bool {
        let is_beside_input = folder.is_parent && !self.is_in_subfolder;
        is_beside_input || self.matching_components > 0 || self.evidence.directories.is_empty()
    }
}

impl SettingsSearch<'_> {
    pub fn run(&self) -> FoundSettings {
        let mut passed_over = Vec::new();
        let mut candidates = self.search_input(&mut passed_over);
        if candidates.is_empty() && self.looks_outside {
            candidates = self.search_outside(&mut passed_over);
        }
        // Among files that fit equally well, prefer a master's. A slave can fetch lost messages
        // again, so mistaking a master for a slave would understate the loss.
        candidates.sort_by_cached_key(|file| (file.rank(), file.evidence.is_slave));
        let best = candidates.first();
        FoundSettings {
            conf: best.map(|best| best.conf.clone()),
            other_files: other_files_finding(&candidates, &passed_over),
            names_this_directory: best.is_some_and(|best| best.names_this_directory),
        }
    }

    /// Returns the version of the installation in the input, or else of the one around a settings
    /// file that names this directory. A copy that merely lies under an installation may come from
    /// any version.
    pub fn installed_version(&self, found: &FoundSettings) -> Option<InstalledVersion> {
        let [broker] = self.brokers.as_slice() else {
            return None;
        };
        let among = |files: &Store| installed_version(*broker, files.files().map(|it| it.0.name()));
        among(self.input).or_else(|| {
            let conf = found.conf.as_ref().filter(|_| found.names_this_directory)?;
            let has_conf = |folder: &&FolderAbove| {
                (folder.entries.files()).any(|(path, _)| path_in(&folder.path, path) == conf.file)
            };
            let folders = self.input.surroundings.folders.iter();
            folders.filter(has_conf).find_map(|it| among(&it.entries))
        })
    }

    /// Returns the files that could apply in the nearest folder of the input that has any. Files
    /// that belong to another store are added to `passed_over`.
    fn search_input(&self, passed_over: &mut Vec<Candidate>) -> Vec<Candidate> {
        let store_paths = self.host_paths(&self.store_folders);
        let other_paths = self.host_paths(&self.other_folders);
        let settings_files = self.settings_files_in_input();
        for folder in self.folders_to_search() {
            self.record_unopened(self.input, &folder, "");
            let is_foreign = |file: &Candidate| {
                // A different node ID rules a file out only if the input has other nodes. A single
                // node is meant to start with the provided file, and then fails on that ID.
                let is_for_other_node = file.is_for_other_node() && !other_paths.is_empty();
                // A file in the store's own folder always applies.
                folder != self.main_folder && (file.names_other_store || is_for_other_node)
            };
            let files = settings_files.rooted_at(&folder);
            let candidates = self.candidates(files, folder.as_str(), &store_paths, &other_paths);
            let (foreign, applicable): (Vec<_>, Vec<_>) =
                candidates.into_iter().partition(is_foreign);
            passed_over.extend(foreign);
            if !applicable.is_empty() {
                return applicable;
            }
        }
        Vec::new()
    }

    /// Returns the paths on the host of these folders of the input.
    fn host_paths(&self, folders: &[StorePath]) -> Vec<String> {
        let root = self.input.surroundings.root.trim_end_matches('/');
        folders
            .iter()
            .map(|folder| format!("{root}/{folder}"))
            .collect()
    }

    fn settings_files_in_input(&self) -> Store {
        let files = self
            .input
            .files()
            .filter(|(path, _)| has_settings_extension(path.name()));
        let mut store = Store::new("");
        store.extend(files.map(|(path, file)| (path.clone(), file.clone())));
        store
    }

    /// Yields the main folder, the input's folders above it, and then the store's other folders.
    fn folders_to_search(&self) -> impl Iterator<Item = StorePath> {
        let parent = |folder: &StorePath| (!folder.as_str().is_empty()).then(|| folder.parent());
        let secondary = self
            .store_folders
            .iter()
            .filter(|folder| **folder != self.main_folder);
        std::iter::successors(Some(self.main_folder.clone()), parent).chain(secondary.cloned())
    }

    /// Returns the files that could apply in the nearest folder above the input that has any. The
    /// user did not provide these files, so the farther away one is, the more it must show that it
    /// is this store's. The files of the nearer folders, in which none applies, are added to
    /// `passed_over`, up to the first shared folder.
    fn search_outside(&self, passed_over: &mut Vec<Candidate>) -> Vec<Candidate> {
        let store_paths = self.host_paths(&self.store_folders);
        let folders = &self.input.surroundings.folders;
        // Every folder above a shared one counts as shared too.
        let first_shared_level = folders
            .iter()
            .take_while(|folder| !folder.is_shared)
            .count();
        for (level, folder) in folders.iter().enumerate() {
            let is_shared = level >= first_shared_level;
            let (candidates, failed_reads) = self.candidates_above(folder, &store_paths);
            // An unreadable file in a shared folder is unlikely to be this store's.
            if !is_shared {
                self.record_unreadable_above(folder, &failed_reads);
            }
            let applies = |file: &Candidate| {
                let fits = file.names_store_in_full(&store_paths)
                    || (!is_shared && file.is_plausible_in(folder));
                // Anyone can have put a file into a public folder.
                fits && !folder.is_public && !file.contradicts_store()
            };
            let (applicable, unused): (Vec<_>, Vec<_>) = candidates.into_iter().partition(applies);
            if !applicable.is_empty() {
                return applicable;
            }
            // Unused files are reported only up to the first shared folder.
            if level <= first_shared_level {
                passed_over.extend(unused);
            }
        }
        Vec::new()
    }

    /// Returns the settings files in a folder above the input, and the reads of them that failed.
    fn candidates_above(
        &self,
        folder: &FolderAbove,
        store_paths: &[String],
    ) -> (Vec<Candidate>, FailedReads) {
        let mut files = folder.entries.clone();
        files.record_failed_reads();
        let failed_reads = files.failed_reads.clone();
        let other_paths = possible_other_stores(folder, store_paths);
        let candidates = self.candidates(files, &folder.path, store_paths, &other_paths);
        (candidates, failed_reads)
    }

    /// Records the settings files of `folder` that could not be opened or read as failed reads of
    /// the input.
    fn record_unreadable_above(&self, folder: &FolderAbove, failed_reads: &FailedReads) {
        self.record_unopened(&folder.entries, &StorePath::new(""), &folder.path);
        for (path, error) in failed_reads.by_file() {
            let host_path = path_in(&folder.path, &path);
            self.input.failed_reads.record(&host_path, error);
        }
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
    /// are relative to `folder`. The paths are those of this store and of other stores on the host.
    fn candidates(
        &self,
        mut files: Store,
        folder: &str,
        store_paths: &[String],
        other_paths: &[String],
    ) -> Vec<Candidate> {
        std::iter::from_fn(|| self.take_candidate(&mut files, folder, store_paths, other_paths))
            .take(MAX_CANDIDATES)
            .collect()
    }

    /// Removes the preferred settings file from `files`, and compares the directories that it names
    /// with the paths of this store and of the other stores. Returns `None` if no readable settings
    /// file is found.
    fn take_candidate(
        &self,
        files: &mut Store,
        folder: &str,
        store_paths: &[String],
        other_paths: &[String],
    ) -> Option<Candidate> {
        let (broker, conf) = self
            .brokers
            .iter()
            .find_map(|broker| Some((broker, broker.find_settings_file(files)?)))?;
        let settings = BrokerConf::read_properties(&**files.get(&conf.file)?)?;
        files.remove(&conf.file);
        let evidence = broker.compare_settings_with_store(&settings, self.input, &self.main_folder);
        let mut matching_components = 0;
        let mut resembles_other_store = false;
        for directory in &evidence.directories {
            let with_store = count_matching_components(directory, store_paths);
            let with_others = count_matching_components(directory, other_paths);
            // A directory that is more like another store's is no evidence for this one.
            if with_store >= with_others {
                matching_components = matching_components.max(with_store);
            }
            resembles_other_store |= with_others > 0;
        }
        let is_store = |directory: &String| {
            let is_same = |path: &String| components(directory.trim()).eq(components(path));
            directory.trim().starts_with('/') && store_paths.iter().any(is_same)
        };
        let is_on_host = !self.input.surroundings.root.is_empty();
        Some(Candidate {
            names_this_directory: is_on_host && evidence.directories.iter().any(is_store),
            matching_components,
            names_other_store: matching_components == 0 && resembles_other_store,
            evidence,
            is_in_subfolder: conf.file.as_str().contains('/'),
            conf: BrokerConf {
                file: path_in(folder, &conf.file),
                ..conf
            },
        })
    }
}

/// Returns the paths at which other stores could be in `folder`: its other subfolders, and the
/// store's own path with such a subfolder in place of its own.
fn possible_other_stores(folder: &FolderAbove, store_paths: &[String]) -> Vec<String> {
    let depth = components(&folder.path).count();
    let mut paths = Vec::new();
    for path in store_paths {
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
fn count_matching_components(path: &str, paths: &[String]) -> usize {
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

/// Names the files that fit as well as the first of the `ranked` ones. If no file applies, it names
/// those that were `passed_over`.
fn other_files_finding(ranked: &[Candidate], passed_over: &[Candidate]) -> Option<Finding> {
    let (id, facts) = match ranked {
        [] if passed_over.is_empty() => return None,
        [] => (
            ids::CONF_UNUSED,
            facts! { others = join_paths(passed_over) },
        ),
        [best, rest @ ..] => {
            let rivals: Vec<_> = rest
                .iter()
                .filter(|file| file.rank() == best.rank())
                .collect();
            if rivals.is_empty() {
                return None;
            }
            let facts = facts! { path = &best.conf.file, others = join_paths(rivals) };
            (ids::CONF_SEVERAL, facts)
        }
    };
    Some(Finding::new(id, Severity::Info, None, facts))
}
