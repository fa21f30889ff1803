//! Lists the supported brokers, finds the store in the input files and runs operations on it.
//!
//! Programs use it through [`crate::Analysis`], which runs the operations and keeps their results.

mod archives;
mod compat;
mod directories;
mod explain;
mod failed_reads;
mod interrupted;
pub mod message_search;
mod misplaced_folders;
mod missing;
mod nodes;
mod operations;
mod owners;
mod scanners;
mod server_log;
mod settings_file;

pub use directories::{DirectoryIdentity, DirectoryRelation};
pub use explain::ExplainedInput;
pub(crate) use failed_reads::add_failed_read_findings;
pub use failed_reads::failed_read_findings;
pub use operations::{
    add_retention_forecast, check, check_store_with_outcome, consumer_offsets, count_losses,
    first_hour_retention, losses, parse_consumer_offsets, preview_from_listing, preview_startup,
    recover,
};
pub use scanners::deserialize_scanner;
pub use settings_file::NEARBY_SETTINGS;

use crate::broker::{BrokerModel, RecoveryOptions};
use crate::capsule::open::Capsule;
use crate::capsule::{self, Manifest};
use crate::decode::num::usize_of;
use crate::decode::text;
use crate::facts;
use crate::kafka::Kafka;
use crate::lesson::{self, Lesson};
use crate::recovery::server_log::explain::LogExplanation;
use crate::recovery::{Fact, Finding, Progress, Severity, history, ids};
use crate::rocketmq::RocketMq;
use crate::store::cache::Cache;
use crate::store::{ReadAt, ReadError, Store, StorePath};

/// A list of brokers in detection order. A store that none of them recognises is assigned to the
/// last one.
#[derive(Clone, Copy)]
pub struct BrokerList<'b>(pub &'b [&'b dyn BrokerModel]);

/// The brokers that storescope supports.
pub const SUPPORTED: BrokerList<'static> = BrokerList(&[&Kafka, &RocketMq]);

/// A store that was found in the input files, together with the other inputs that concern it.
#[derive(Clone)]
pub struct OpenedStore {
    pub store: Store,
    pub findings: Vec<Finding>,
    /// The input folders that are stores, the most likely first. `.` is the input folder itself.
    pub stores: Vec<String>,
    /// The broker's configuration file, if it was provided. [`RecoveryOptions::with_config`]
    /// applies it.
    pub conf: Option<BrokerConf>,
    /// The end of the broker's server log, if it was provided.
    pub own_log: Option<String>,
    /// The tutorial (lesson file) that was provided with the store, or the error from parsing it.
    pub lesson: Option<Result<Lesson, String>>,
    /// The manifest of the saved analysis (capsule), if the input was one.
    pub capsule: Option<Manifest>,
    /// The explanation of the broker's logs, if the input has logs but no store.
    pub explained_log: Option<LogExplanation>,
}

impl OpenedStore {
    /// Creates a result with only a store and its findings.
    pub(crate) fn new(store: Store, findings: Vec<Finding>) -> Self {
        Self {
            store,
            findings,
            stores: Vec::new(),
            conf: None,
            own_log: None,
            lesson: None,
            capsule: None,
            explained_log: None,
        }
    }

    /// Returns false for a capsule that leaves out bytes of the store.
    pub fn has_all_bytes(&self) -> bool {
        self.capsule
            .as_ref()
            .is_none_or(Manifest::includes_all_store_bytes)
    }
}

impl<'b> BrokerList<'b> {
    /// Returns the broker whose version the options name, or else the one that recognises the
    /// files.
    pub fn of(self, store: &Store, options: &RecoveryOptions) -> &'b dyn BrokerModel {
        let of_empty_store = || {
            let mut brokers = self.0.iter().copied();
            brokers.find(|broker| broker.is_empty_store(store, options))
        };
        self.named_in(options)
            .or_else(of_empty_store)
            .unwrap_or_else(|| self.detect_broker(store, &StorePath::new("")))
    }

    /// Returns the broker whose version the options name.
    fn named_in(self, options: &RecoveryOptions) -> Option<&'b dyn BrokerModel> {
        let (name, _version) = options.release.as_deref()?.split_once('-')?;
        let mut brokers = self.0.iter().copied();
        brokers.find(|broker| broker.info().name.eq_ignore_ascii_case(name))
    }

    /// Replaces the archives in the input by their files.
    fn expand_archives(
        self,
        input: Store,
        progress: &mut dyn FnMut(Progress),
    ) -> (Store, Vec<Finding>) {
        let find_stores = |store: &Store| self.store_folders(store);
        archives::expand_archives(input, &find_stores, &mut |bytes, of| {
            progress(Progress { bytes, of })
        })
    }

    /// Detects a mismatch between the requested broker and the store's files. Returns the broker
    /// that recognises the store, or `None` if `requested` recognises it or no broker does.
    fn detect_mismatched_broker(
        self,
        requested: &dyn BrokerModel,
        store: &Store,
    ) -> Option<&'b dyn BrokerModel> {
        let root = StorePath::new("");
        if requested.is_store(store, &root) {
            return None;
        }
        let mut all = self.0.iter();
        all.find(|broker| broker.is_store(store, &root)).copied()
    }

    /// Returns true if any of the brokers recognises `folder` as its store.
    pub fn is_store(self, input: &Store, folder: &StorePath) -> bool {
        let mut all = self.0.iter();
        all.any(|broker| broker.is_store(input, folder))
    }

    fn detect_broker(self, input: &Store, folder: &StorePath) -> &'b dyn BrokerModel {
        let mut all = self.0.iter();
        match all
            .find(|broker| broker.is_store(input, folder))
            .or(self.0.last())
        {
            Some(broker) => *broker,
            None => &RocketMq,
        }
    }

    /// Finds and opens the store in the input, which may be the store's folder, a folder above it,
    /// an archive or loose files. If there are several stores, it opens the one named in the
    /// options, or else the first. `progress` reports how much of an archive has been read.
    pub fn open(
        self,
        input: Store,
        options: &RecoveryOptions,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<OpenedStore, BadRequest> {
        Ok(self.open_with_read_cache(input, options, progress)?.0)
    }

    /// Like [`Self::open`], and also returns the cache that the files are read through.
    pub(crate) fn open_with_read_cache(
        self,
        input: Store,
        options: &RecoveryOptions,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(OpenedStore, Cache), BadRequest> {
        let (mut input, mut findings) = self.expand_archives(input, progress);
        input.record_failed_reads();
        let failed_reads = input.failed_reads.clone();
        let folders = self.store_folders(&input);
        // A saved analysis beside a store describes an earlier state of it.
        if !folders.is_empty() {
            let manifest = input
                .files()
                .find(|(path, _)| path.name() == capsule::MANIFEST_FILE);
            findings.extend(manifest.map(|(path, _)| {
                let facts = facts! { path = Fact::path(display_path(&path.parent())) };
                Finding::new(ids::CAPSULE_UNUSED, Severity::Info, None, facts)
            }));
        } else if let Some(capsule) = capsule::open::open(&input) {
            let mut opened = opened_store_from_capsule(capsule, &input, findings);
            opened.store.failed_reads = failed_reads;
            return Ok((opened, Cache::default()));
        }
        let (conf, other_files) = self.find_settings_file(&input, &folders, options);
        findings.extend(other_files);
        if let Some(conf) = &conf {
            let names: Vec<&str> = conf.settings.keys().map(String::as_str).collect();
            let facts = facts! { path = &conf.file, count = names.len(), names = Fact::word(names.join(", ")) };
            let id = match options.file_settings {
                Some(_) => ids::CONF_REPLACED,
                None => ids::CONF_USED,
            };
            findings.push(Finding::new(id, Severity::Info, None, facts));
            // Remove the configuration file from the input, so that it is not treated as a file of
            // the store.
            input.remove(&conf.file);
        }
        let server_log = self.read_server_log(&input, &folders, &mut findings);
        let lesson = extract_lesson_file(&mut input);
        let options = options.with_config(conf.as_ref());
        let mut opened = match &options.store {
            Some(name) => {
                let named = |folder: &&StorePath| {
                    display_path(folder) == display_path(&StorePath::new(name))
                };
                let Some(folder) = folders.iter().find(named) else {
                    return Err(BadRequest::Store {
                        asked: name.clone(),
                        stores: folders.iter().map(display_path).collect(),
                    });
                };
                let mut opened = self.open_folder(&input, folder, &folders, &options, findings);
                opened
                    .store
                    .set_replicas(self.open_other_node_stores(&input, &folders, folder, &options));
                opened
            }
            None => self.open_default_store(input, &folders, &options, findings),
        };
        if let Some((log, salvager)) = server_log
            .as_ref()
            .zip(self.of(&opened.store, &options).salvager())
        {
            opened.findings.extend(salvager.logged_truncations(log));
        }
        if let Some(log) = &server_log {
            let (store, broker) = (&opened.store, self.of(&opened.store, &options));
            let finding = interrupted::interrupted_recovery_finding(broker, store, &options, log);
            opened.findings.extend(finding);
        }
        self.explain_lone_log(&mut opened);
        opened.store.failed_reads = failed_reads;
        if let Some(conf) = &conf {
            opened.store.host_settings = conf.host_settings.clone().into();
        }
        let cache = Cache::wrap_store_files(&mut opened.store);
        let opened = OpenedStore {
            conf,
            own_log: server_log,
            lesson,
            ..opened
        };
        Ok((opened, cache))
    }

    /// Finds the settings file of the store that will be opened. If the input has several nodes,
    /// each gets its own file.
    fn find_settings_file(
        self,
        input: &Store,
        folders: &[StorePath],
        options: &RecoveryOptions,
    ) -> (Option<BrokerConf>, Vec<Finding>) {
        let mut all = self.0.iter();
        let (main, is_joined) = match (
            &options.store,
            all.find_map(|broker| broker.main_folder_of_split_store(input, folders)),
        ) {
            (Some(name), _) => (StorePath::new(name), false),
            (None, Some(main)) => (main.clone(), true),
            (None, None) => (
                folders
                    .first()
                    .cloned()
                    .unwrap_or_else(|| StorePath::new("")),
                false,
            ),
        };
        let others = folders.iter().filter(|folder| **folder != main).cloned();
        let (more, others): (Vec<_>, Vec<_>) = others.partition(|_| is_joined);
        let brokers = match folders {
            [] => self.0.to_vec(),
            _ => vec![self.detect_broker(input, &main)],
        };
        let is_given = options.file_settings.is_some();
        let search = settings_file::SettingsSearch {
            input,
            brokers,
            own: std::iter::once(main.clone()).chain(more).collect(),
            main,
            others,
            looks_outside: !is_given && !folders.is_empty(),
        };
        let (conf, mut findings) = search.run();
        findings.retain(|_| !is_given);
        (conf, findings)
    }

    /// Returns the text of the server log among the input files. The log file name of the first
    /// store's broker is tried first, then those of the other brokers.
    fn read_server_log(
        self,
        input: &Store,
        folders: &[StorePath],
        findings: &mut Vec<Finding>,
    ) -> Option<String> {
        let likeliest = folders
            .first()
            .map(|folder| self.detect_broker(input, folder));
        let mut names: Vec<&str> = self
            .0
            .iter()
            .map(|broker| broker.server_log_file_name())
            .collect();
        names.sort_by_key(|name| {
            likeliest.is_none_or(|broker| broker.server_log_file_name() != *name)
        });
        let mut names = names.into_iter();
        names.find_map(|name| server_log::read_server_log(input, name, findings))
    }

    /// Returns the folders that look like a store, the shallowest first.
    fn store_folders(self, input: &Store) -> Vec<StorePath> {
        let mut folders: Vec<StorePath> = std::iter::once(StorePath::new(""))
            .chain(input.dirs().cloned())
            .filter(|folder| {
                self.is_store(input, folder) && !self.only_mirrors_a_store(input, folder)
            })
            .collect();
        folders.sort_by_key(|folder| (folder.as_str().split('/').count(), folder.clone()));
        folders
    }

    /// Returns true if a folder only looks like a store: it is the metadata that macOS adds to a
    /// zip file, or it holds the folders that a store links to.
    fn only_mirrors_a_store(self, input: &Store, folder: &StorePath) -> bool {
        if folder.as_str().split('/').any(|name| name == "__MACOSX") {
            return true;
        }
        let targets = input
            .link_targets
            .iter()
            .filter(|target| target.parent() == *folder);
        let targets: Vec<&str> = targets.map(StorePath::name).collect();
        if targets.is_empty() {
            return false;
        }
        let is_kept =
            |path: &StorePath| !targets.contains(&path.as_str().split('/').next().unwrap_or(""));
        let all = input.rooted_at(folder);
        let mut rest = Store::new("");
        let files = all.files().filter(|(path, _)| is_kept(path));
        rest.extend(files.map(|(path, file)| (path.clone(), file.clone())));
        all.dirs()
            .filter(|dir| is_kept(dir))
            .for_each(|dir| rest.insert_dir(dir.clone()));
        !self.is_store(&rest, &StorePath::new(""))
    }

    fn open_default_store(
        self,
        input: Store,
        folders: &[StorePath],
        options: &RecoveryOptions,
        mut findings: Vec<Finding>,
    ) -> OpenedStore {
        let mut all = self.0.iter();
        if let Some(folder) =
            all.find_map(|broker| broker.main_folder_of_split_store(&input, folders))
        {
            return self.open_multi_folder_store(&input, folder, folders, options, findings);
        }
        if let Some(folder) = folders.first() {
            return self.open_folder(&input, folder, folders, options, findings);
        }
        let mut all = self.0.iter();
        if findings
            .iter()
            .all(|finding| finding.severity != Severity::Error)
            && all.any(|broker| broker.is_empty_store(&input, options))
        {
            // The input may be a folder above the empty directory, whose name is then not that of a
            // partition.
            return OpenedStore::new(Store::new(input.name()), findings);
        }
        if input.is_empty() && findings.is_empty() {
            findings.push(Finding::new(ids::EMPTY, Severity::Error, None, facts! {}));
        }
        let is_error = |finding: &Finding| finding.severity == Severity::Error;
        // If the only file is an archive that could not be opened, its error is the only useful
        // finding.
        let is_reported = input.is_empty() || input.len() == 1 && findings.iter().any(is_error);
        let mut store = input;
        if !is_reported {
            let files = store.len();
            if let Some((gathered, placed)) = self
                .0
                .iter()
                .find_map(|broker| broker.arrange_loose_files(&store))
            {
                store = gathered;
                findings.extend(placed);
            }
            if !self.is_store(&store, &StorePath::new("")) {
                findings.push(Finding::new(
                    ids::NOT_A_STORE,
                    Severity::Error,
                    None,
                    facts! { files = files },
                ));
            }
        }
        OpenedStore::new(store, findings)
    }

    /// Opens a store whose parts are in several folders. `main` is one of `folders`.
    fn open_multi_folder_store(
        self,
        input: &Store,
        main: &StorePath,
        folders: &[StorePath],
        options: &RecoveryOptions,
        findings: Vec<Finding>,
    ) -> OpenedStore {
        let broker = self.detect_broker(input, main);
        let mut opened =
            self.open_folder(input, main, std::slice::from_ref(main), options, findings);
        if let Some((store, finding)) = broker.join_store_folders(input, main, folders) {
            let others = folders.iter().filter(|folder| *folder != main);
            let owners = others.filter_map(|folder| {
                owners::check_file_permissions(broker, input, folder, &store, options)
            });
            opened.findings.extend(
                owners
                    .filter(|finding| finding.severity < Severity::Info)
                    .chain([finding]),
            );
            let misplaced = misplaced_folders::folder_in_place_of_a_file(broker, &store);
            history::append_new_findings(&mut opened.findings, misplaced.as_slice());
            opened.store = store;
            let unlisted = archives::unreadable_path_findings(&mut opened.store, |path| {
                broker.is_read_at_startup(path)
            });
            history::append_new_findings(&mut opened.findings, &Vec::from_iter(unlisted));
        }
        opened
    }

    fn open_folder(
        self,
        input: &Store,
        folder: &StorePath,
        folders: &[StorePath],
        options: &RecoveryOptions,
        mut findings: Vec<Finding>,
    ) -> OpenedStore {
        let broker = self.detect_broker(input, folder);
        let (mut store, open_findings) = broker.open_store(input, folder, options);
        findings.extend(open_findings);
        let owners = owners::check_file_permissions(broker, input, folder, &store, options);
        findings.extend(owners);
        findings.extend(misplaced_folders::folder_in_place_of_a_file(broker, &store));
        findings.extend(archives::unreadable_path_findings(&mut store, |path| {
            broker.is_read_at_startup(path)
        }));
        let stores: Vec<String> = folders.iter().map(display_path).collect();
        if stores.len() > 1 {
            let others = stores
                .iter()
                .filter(|store| **store != display_path(folder));
            let others: Vec<&str> = others.map(String::as_str).collect();
            let facts = facts! {
                count = stores.len(),
                chosen = Fact::path(display_path(folder)),
                others = Fact::path(others.join(", ")),
            };
            findings.push(match options.store {
                Some(_) => Finding::new(ids::SEVERAL_STORES, Severity::Info, None, facts),
                // The user did not choose a store, so the result covers only a part of the input.
                None => {
                    Finding::new(ids::SEVERAL_STORES, Severity::Warning, None, facts).limiting()
                }
            });
        }
        OpenedStore {
            stores,
            ..OpenedStore::new(store, findings)
        }
    }
}

/// Returns the store in a saved analysis (capsule), with the findings that were recorded when the
/// original store was opened.
fn opened_store_from_capsule(
    capsule: Result<Capsule, ReadError>,
    input: &Store,
    mut findings: Vec<Finding>,
) -> OpenedStore {
    match capsule {
        Ok(capsule) => OpenedStore {
            conf: Some(capsule.conf()),
            stores: vec![".".to_owned()],
            capsule: Some(capsule.about),
            ..OpenedStore::new(capsule.store, capsule.evidence.findings.clone())
        },
        Err(error) => {
            let facts = facts! { path = Fact::path(error.file.as_str()), why = error.why.clone() };
            findings.push(Finding::new(
                ids::CAPSULE_UNREAD,
                Severity::Error,
                None,
                facts,
            ));
            let mut store = Store::new(input.name());
            store.note_unlisted(StorePath::new(""), error);
            OpenedStore::new(store, findings)
        }
    }
}

/// Parses the tutorial (lesson file) among the input files. The file is removed from the input,
/// because it is not part of the store.
fn extract_lesson_file(input: &mut Store) -> Option<Result<Lesson, String>> {
    let (path, file) = input
        .files()
        .find(|(path, _)| path.name() == lesson::FILE)
        .map(|(path, file)| (path.clone(), file.clone()))?;
    input.remove(&path);
    let mut text = vec![0; usize_of(file.size().min(MAX_LESSON_BYTES))];
    let read = file.read_exact_at(0, &mut text);
    Some(match read {
        Ok(()) => Lesson::read(&text::decode_text_file(&text)),
        Err(error) => Err(error.to_string()),
    })
}

/// The maximum number of bytes to read from a lesson file.
const MAX_LESSON_BYTES: u64 = 1 << 20;

/// Returns the path of a folder for display, with `.` for the root.
fn display_path(folder: &StorePath) -> String {
    if folder.as_str().is_empty() {
        ".".to_owned()
    } else {
        folder.as_str().to_owned()
    }
}

/// Returns the broker for a store. See [`BrokerList::of`].
pub fn model_for(store: &Store, options: &RecoveryOptions) -> &'static dyn BrokerModel {
    SUPPORTED.of(store, options)
}

/// Finds the store in the input files, with default options. See [`BrokerList::open`].
pub fn open(input: Store) -> OpenedStore {
    let name = input.name().to_owned();
    let opened = SUPPORTED.open(input, &RecoveryOptions::default(), &mut |_| {});
    // Opening fails only if the options name a store, and the default options do not.
    opened.unwrap_or_else(|_| OpenedStore::new(Store::new(&name), Vec::new()))
}

/// Returns true if both sets of options select the same files and apply the same edits. An opened
/// store can then be reused.
pub fn options_open_same_store(options: &RecoveryOptions, other: &RecoveryOptions) -> bool {
    options_select_same_files(options, other)
        && options.user == other.user
        && options.edits == other.edits
        && options.actions == other.actions
}

/// Returns true if both options select the same input files under the same paths.
pub(crate) fn options_select_same_files(
    options: &RecoveryOptions,
    other: &RecoveryOptions,
) -> bool {
    let mut settings = SUPPORTED
        .0
        .iter()
        .flat_map(|broker| broker.settings_that_locate_files());
    options.store == other.store
        && settings.all(|key| options.settings.get(*key) == other.settings.get(*key))
}

/// Parses the configuration file of any supported broker. Returns `None` if it is not one, or
/// cannot be read.
pub fn read_conf(file: &StorePath, bytes: &dyn ReadAt) -> Option<BrokerConf> {
    let mut all = SUPPORTED.0.iter();
    all.find_map(|broker| broker.parse_settings_file(file.clone(), bytes))
}

#[doc(hidden)]
pub use compat::root::*;
