//! Opens the input: expands archives, finds the store with its settings and log, and detects which
//! broker wrote it. This module has the list of supported brokers.
//!
//! Programs use it through [`crate::Analysis`].

mod archives;
mod directories;
mod explain;
pub(crate) mod failed_reads;
mod host;
mod host_limits;
mod host_log;
mod installation;
mod interrupted;
pub(crate) mod last_startup;
mod misplaced_folders;
pub(crate) mod missing;
mod nodes;
mod other_logs;
mod owners;
mod repair_mark;
mod scanners;
mod server_log;
mod settings_file;

pub use directories::{DirectoryIdentity, DirectoryRelation};
pub use explain::ExplainedInput;
pub(crate) use failed_reads::add_failed_read_findings;
pub use failed_reads::failed_read_findings;
pub(crate) use host::misplacement;
pub use installation::{JAR_FOLDERS, installed_version, read_conf_with_broker};
pub(crate) use nodes::{NamedFile, files_named_as_summaries};
pub use scanners::deserialize_scanner;
#[cfg(not(target_arch = "wasm32"))]
pub(crate) use settings_file::NEARBY_SETTINGS;
pub use storescope_kafka::UNKNOWN_VALUE;
pub use storescope_kafka::version_in_confluent_platform;

use storescope_bytes::decode::num::usize_of;
use storescope_bytes::decode::text;
use storescope_bytes::store::cache::Cache;
use storescope_bytes::store::host::ListedHost;
use storescope_bytes::store::{DiskUsage, ReadAt, ReadError, Store, StorePath};
use storescope_kafka::Kafka;
use storescope_model::broker::{
    BadRequest, BrokerConf, BrokerModel, InstalledVersion, RecoveryOptions,
};
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::server_log::explain::LogExplanation;
use storescope_model::{Fact, Finding, Progress, Severity, history, ids};
use storescope_rocketmq::RocketMq;
use storescope_view::capsule::open::Capsule;
use storescope_view::capsule::{self, Manifest};
use storescope_view::course::lesson::{self, Lesson};
use storescope_view::incident;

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
    pub fn new(store: Store, findings: Vec<Finding>) -> Self {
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

    /// Returns false for a capsule that lacks bytes of the store, as it was before any edit.
    pub fn has_all_bytes(&self) -> bool {
        self.capsule
            .as_ref()
            .is_none_or(Manifest::can_be_analysed_again)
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
    pub(crate) fn expand_archives(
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
    pub(crate) fn detect_mismatched_broker(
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
        let is_own = |broker: &&&dyn BrokerModel| match &input.host {
            Some(host) => host.broker == broker.info().name,
            None => broker.is_store(input, folder),
        };
        match all.find(is_own).or(self.0.last()) {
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

    /// Like [`Self::open`], and also returns the cache that the files are read through, and the
    /// summaries of other nodes beside the store.
    pub(crate) fn open_with_read_cache(
        self,
        input: Store,
        options: &RecoveryOptions,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(OpenedStore, Cache, Vec<NamedFile>), BadRequest> {
        let host = input.host.clone();
        // A broker opens no archive and no capsule.
        let (mut input, mut findings) = match host {
            Some(_) => (input, Vec::new()),
            None => self.expand_archives(incident::without_other_files(input), progress),
        };
        let summaries = files_named_as_summaries(&input);
        input.record_failed_reads();
        if let Some(percent) = options.disk_usage {
            input.set_disk_usage(Some(DiskUsage::filled_to(percent)));
        }
        let mount_point = input.mount_point.clone();
        let on_other_disks = input.on_other_disks.clone();
        // The opened store shares this record, so that it includes the reads that fail here.
        let failed_reads = input.failed_reads.clone();
        let folders = self.store_folders(&input);
        // A saved analysis is opened only if the input has no store.
        if !folders.is_empty() || host.is_some() {
            findings.extend(unused_capsule_finding(&input));
        } else if let Some(capsule) = capsule::open::open(&input) {
            let mut opened = opened_store_from_capsule(capsule, &input, findings);
            opened.store.failed_reads = failed_reads;
            return Ok((opened, Cache::default(), summaries));
        }

        let conf = self.extract_settings_file(&mut input, &folders, options, &mut findings);
        let server_log = self.read_server_log(&input, &folders, &mut findings);
        let top = folders
            .first()
            .cloned()
            .unwrap_or_else(|| StorePath::new(""));
        let salvager = self.detect_broker(&input, &top).salvager();
        let other_logs = salvager.map(|it| other_logs::OtherLogs::of(it, &input));
        let lesson = extract_lesson_file(&mut input);

        let options = options.with_config(conf.as_ref());
        let mut opened = match &options.store {
            Some(name) => self.open_named_store(&input, name, &folders, &options, findings)?,
            None if let Some(host) = &host => {
                self.open_on_host(input, host, &folders, &options, findings)
            }
            None => self.open_default_store(input, &folders, &options, findings),
        };
        let server_log =
            self.add_server_log_findings(&mut opened, host.as_deref(), server_log, &options);
        if let Some((logs, salvager)) = other_logs.zip(self.of(&opened.store, &options).salvager())
        {
            let has_own_logs = (opened.findings.iter()).any(|it| it.id == ids::SERVER_LOG_READ);
            let host = host.as_deref().filter(|_| has_own_logs);
            let past = logs.findings(salvager, &opened.store, server_log.as_deref(), host);
            opened.findings.extend(past);
        }
        self.explain_lone_log(&mut opened);
        opened.store.mount_point = mount_point;
        opened.store.on_other_disks = on_other_disks;
        opened.store.failed_reads = failed_reads;
        if let Some(conf) = &conf {
            opened.store.host_settings = conf.host_settings.clone().into();
        }
        let settings = options.host_settings.into_iter().chain(options.settings);
        opened.store.opening_settings = std::rc::Rc::new(settings.collect());
        let cache = Cache::wrap_store_files(&mut opened.store);
        opened.conf = conf;
        opened.own_log = server_log;
        if lesson.is_some() {
            // A lesson says how its broker stopped, so no marker file was left out of its store.
            (opened.findings).retain(|finding| !finding.has_cure(Cure::ProvideMarker));
        }
        opened.lesson = lesson;
        Ok((opened, cache, summaries))
    }

    /// Opens the one of `folders` that the user named, with the other nodes' stores as its
    /// replicas.
    fn open_named_store(
        self,
        input: &Store,
        name: &str,
        folders: &[StorePath],
        options: &RecoveryOptions,
        findings: Vec<Finding>,
    ) -> Result<OpenedStore, BadRequest> {
        let wanted = display_path(&StorePath::new(name));
        let Some(folder) = folders.iter().find(|folder| display_path(folder) == wanted) else {
            return Err(BadRequest::Store {
                asked: name.to_owned(),
                stores: folders.iter().map(display_path).collect(),
            });
        };
        let mut opened = self.open_folder(input, folder, folders, options, findings);
        let replicas = self.open_other_node_stores(input, folders, folder, options);
        opened.store.set_replicas(replicas);
        Ok(opened)
    }

    /// Reports the interrupted recoveries and the last startup in the server log, and returns that
    /// log. It is the one of the `host`, or else the one `in_input`.
    fn add_server_log_findings(
        self,
        opened: &mut OpenedStore,
        host: Option<&ListedHost>,
        in_input: Option<String>,
        options: &RecoveryOptions,
    ) -> Option<String> {
        let broker = self.of(&opened.store, options);
        let of_host = host.and_then(|host| {
            let logs = host_log::read(broker, host, opened, options);
            let ending = host_log::last_startup_finding(broker, host, opened, options, &logs);
            Some((logs.into_iter().next()?.text, ending))
        });
        let (log, ending) = of_host.or_else(|| {
            let log = in_input?;
            let ending =
                last_startup::last_startup_finding(broker, &opened.store, options, &log, &|_| {
                    false
                });
            Some((log, ending))
        })?;
        opened.store.logged_version = broker.version_in_server_log(&log).map(str::to_owned);
        opened.store.has_logged_startup = ending.is_some() || opened.store.logged_version.is_some();
        opened.store.logged_cluster_id = broker.cluster_id_in_server_log(&log).map(str::to_owned);
        let finding =
            interrupted::interrupted_recovery_finding(broker, &opened.store, options, &log);
        opened.findings.extend(finding.into_iter().chain(ending));
        Some(log)
    }

    /// Returns the main folder, if a broker takes `folders` for the parts of one store.
    fn split_store_main_folder<'f>(
        self,
        input: &Store,
        folders: &'f [StorePath],
    ) -> Option<&'f StorePath> {
        self.0
            .iter()
            .find_map(|broker| broker.main_folder_of_split_store(input, folders))
    }

    /// Finds the settings file and the installed version of the store that will be opened, and
    /// reports them. The file is removed from the input, so that it is not treated as a file of the
    /// store.
    fn extract_settings_file(
        self,
        input: &mut Store,
        folders: &[StorePath],
        options: &RecoveryOptions,
        findings: &mut Vec<Finding>,
    ) -> Option<BrokerConf> {
        let search = self.settings_search(input, folders, options);
        let mut found = search.run();
        let installed = (options.installed.clone()).or_else(|| search.installed_version(&found));
        // The other candidates do not matter if the user supplied a file.
        if options.file_settings.is_none() {
            findings.extend(found.other_files);
        }
        if let Some(conf) = &found.conf {
            findings.push(settings_file_finding(conf, options));
            input.remove(&conf.file);
        }
        let given = options.release.as_ref();
        let applies = |it: &InstalledVersion| given.is_none_or(|given| *given == it.release);
        findings.extend(
            installed
                .filter(applies)
                .map(|it| installation::apply_version(&it, &mut found.conf)),
        );
        found.conf
    }

    /// Prepares the search for the settings file of the store that `options` name, or else of the
    /// most likely store among `folders`.
    fn settings_search<'s>(
        self,
        input: &'s Store,
        folders: &[StorePath],
        options: &RecoveryOptions,
    ) -> settings_file::SettingsSearch<'s>
    where
        'b: 's,
    {
        let split_store_main = self.split_store_main_folder(input, folders);
        let main_folder = match (&options.store, split_store_main.or(folders.first())) {
            (Some(name), _) => StorePath::new(name),
            (None, Some(folder)) => folder.clone(),
            (None, None) => StorePath::new(""),
        };
        // The remaining folders are either all parts of this store, or all other stores.
        let mut store_folders = vec![main_folder.clone()];
        let mut other_folders = folders.to_vec();
        other_folders.retain(|folder| *folder != main_folder);
        if options.store.is_none() && split_store_main.is_some() {
            store_folders.append(&mut other_folders);
        }
        // Without a store to detect the broker from, any broker's file is accepted.
        let brokers = match folders {
            [] => self.0.to_vec(),
            _ => vec![self.detect_broker(input, &main_folder)],
        };
        settings_file::SettingsSearch {
            input,
            brokers,
            main_folder,
            store_folders,
            other_folders,
            // A file that the user supplied takes precedence over any outside the input.
            looks_outside: options.file_settings.is_none() && !folders.is_empty(),
        }
    }

    /// Returns the text of the server log among the input files. The log file name of the first
    /// store's broker is tried first, then those of the other brokers, then pasted text.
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
        names.sort_by_cached_key(|name| {
            likeliest.is_none_or(|broker| broker.server_log_file_name() != *name)
        });
        let mut names = names.into_iter();
        let named = names.find_map(|name| server_log::read_server_log(input, name, findings));
        named.or_else(|| server_log::read_pasted_log(input))
    }

    /// Returns the folders that look like a store, the shallowest first.
    pub(crate) fn store_folders(self, input: &Store) -> Vec<StorePath> {
        let mut folders: Vec<StorePath> = std::iter::once(StorePath::new(""))
            .chain(input.dirs().cloned())
            .filter(|folder| {
                self.is_store(input, folder) && !self.only_mirrors_a_store(input, folder)
            })
            .collect();
        folders.sort_by_cached_key(|folder| (folder.as_str().split('/').count(), folder.clone()));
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

    /// Opens the most likely of the store `folders`. Without any, the input is treated as an empty
    /// store or as loose files.
    fn open_default_store(
        self,
        input: Store,
        folders: &[StorePath],
        options: &RecoveryOptions,
        mut findings: Vec<Finding>,
    ) -> OpenedStore {
        if let Some(main) = self.split_store_main_folder(&input, folders) {
            return self.open_multi_folder_store(&input, main, folders, options, findings);
        }
        if let Some(folder) = folders.first() {
            return self.open_folder(&input, folder, folders, options, findings);
        }
        let has_error = findings
            .iter()
            .any(|finding| finding.severity == Severity::Error);
        let is_empty_store = |broker: &&dyn BrokerModel| broker.is_empty_store(&input, options);
        if !has_error && self.0.iter().any(is_empty_store) {
            // Drop the input's folders. One of them may be the empty store directory itself, which
            // must not be taken for a partition.
            return OpenedStore::new(Store::new(input.name()), findings);
        }
        if input.is_empty() && findings.is_empty() {
            findings.push(Finding::new(ids::EMPTY, Severity::Error, None, facts! {}));
        }
        // If the only file is an archive that could not be opened, its error is the only useful
        // finding.
        let is_broken_archive = input.len() == 1 && has_error;
        if input.is_empty() || is_broken_archive {
            return OpenedStore::new(input, findings);
        }
        self.open_loose_files(input, findings)
    }

    /// Lets a broker arrange loose files into a store, and reports an error if they do not form
    /// one.
    fn open_loose_files(self, mut store: Store, mut findings: Vec<Finding>) -> OpenedStore {
        let file_count = store.len();
        let arranged = self
            .0
            .iter()
            .find_map(|broker| broker.arrange_loose_files(&store));
        if let Some((arranged_store, placement_findings)) = arranged {
            store = arranged_store;
            findings.extend(placement_findings);
        }
        if !self.is_store(&store, &StorePath::new("")) {
            let facts = facts! { files = file_count };
            findings.push(Finding::new(ids::NOT_A_STORE, Severity::Error, None, facts));
        }
        OpenedStore::new(store, findings)
    }

    /// Opens a store whose parts are in several folders. `main` is one of `folders`. If the broker
    /// cannot join them, only `main` is opened.
    fn open_multi_folder_store(
        self,
        input: &Store,
        main: &StorePath,
        folders: &[StorePath],
        options: &RecoveryOptions,
        findings: Vec<Finding>,
    ) -> OpenedStore {
        let broker = self.detect_broker(input, main);
        // The other folders are parts of this store, and must not be reported as further stores.
        let stores = std::slice::from_ref(main);
        let mut opened = self.open_folder(input, main, stores, options, findings);
        let Some((mut store, join_finding)) = broker.join_store_folders(input, main, folders)
        else {
            return opened;
        };
        // Notes about permissions are given only for the main folder, and problems for all.
        let permission_problems = folders
            .iter()
            .filter(|folder| *folder != main)
            .filter_map(|folder| {
                owners::check_file_permissions(broker, input, folder, &store, options)
            })
            .filter(|finding| finding.severity != Severity::Info);
        opened.findings.extend(permission_problems);
        opened.findings.push(join_finding);
        opened
            .findings
            .retain(|finding| finding.id != ids::MANY_FILES);
        opened
            .findings
            .extend(host_limits::many_files_finding(broker, &store));

        // `open_folder` checked the paths of the main folder only.
        let path_findings = check_paths(broker, &mut store);
        history::append_new_findings(&mut opened.findings, &path_findings);
        opened.store = store;
        opened
    }

    /// Opens the store in `folder`, and reports problems with access to its files. `folders` are
    /// all stores of the input.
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
        findings.extend(owners::check_file_permissions(
            broker, input, folder, &store, options,
        ));
        findings.extend(check_paths(broker, &mut store));
        findings.extend(host_limits::many_files_finding(broker, &store));
        let stores: Vec<String> = folders.iter().map(display_path).collect();
        if stores.len() > 1 {
            findings.push(several_stores_finding(
                &stores,
                &display_path(folder),
                options,
            ));
        }
        OpenedStore {
            stores,
            ..OpenedStore::new(store, findings)
        }
    }
}

/// Reports a folder in the place of a file, and the paths that could not be listed or opened. The
/// store forgets the unreadable paths that the broker does not need.
fn check_paths(broker: &dyn BrokerModel, store: &mut Store) -> Vec<Finding> {
    let misplaced = misplaced_folders::folder_in_place_of_a_file(broker, store);
    let is_needed = |store: &Store, path: &StorePath| {
        let mut salvager = broker.salvager().into_iter();
        broker.is_read_at_startup(path) && !salvager.any(|jobs| jobs.is_foreign_entry(store, path))
    };
    let unreadable = archives::unreadable_path_findings(store, is_needed);
    misplaced.into_iter().chain(unreadable).collect()
}

/// Reports that the input has several `stores`, of which only `chosen` is analysed.
fn several_stores_finding(stores: &[String], chosen: &str, options: &RecoveryOptions) -> Finding {
    let others: Vec<&str> = stores
        .iter()
        .map(String::as_str)
        .filter(|store| *store != chosen)
        .collect();
    let facts = facts! {
        count = stores.len(),
        chosen = Fact::path(chosen),
        others = Fact::path(others.join(", ")),
    };
    match options.store {
        Some(_) => Finding::new(ids::SEVERAL_STORES, Severity::Info, None, facts),
        // The user did not choose a store, so the result covers only a part of the input.
        None => Finding::new(ids::SEVERAL_STORES, Severity::Warning, None, facts).limiting(),
    }
}

/// Reports a saved analysis beside a store. It is not used, because it describes an earlier state.
fn unused_capsule_finding(input: &Store) -> Option<Finding> {
    let (manifest, _) = input
        .files()
        .find(|(path, _)| path.name() == capsule::MANIFEST_FILE)?;
    let facts = facts! { path = Fact::path(display_path(&manifest.parent())) };
    Some(Finding::new(
        ids::CAPSULE_UNUSED,
        Severity::Info,
        None,
        facts,
    ))
}

/// Reports the settings file that was found, and whether the user's own file replaces it.
fn settings_file_finding(conf: &BrokerConf, options: &RecoveryOptions) -> Finding {
    let names: Vec<&str> = conf.settings.keys().map(String::as_str).collect();
    let facts = facts! {
        path = &conf.file,
        count = names.len(),
        names = Fact::word(names.join(", ")),
    };
    let id = match options.file_settings {
        Some(_) => ids::CONF_REPLACED,
        None => ids::CONF_USED,
    };
    Finding::new(id, Severity::Info, None, facts)
}

/// Returns the store in a saved analysis (capsule), with the findings that were recorded when the
/// original store was opened. They replace `findings`. An unreadable capsule gives an empty store,
/// with `findings` and the error.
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
pub(crate) fn options_open_same_store(options: &RecoveryOptions, other: &RecoveryOptions) -> bool {
    options_select_same_files(options, other)
        && options.user == other.user
        && options.disk_usage == other.disk_usage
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
