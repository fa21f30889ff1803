//! The [`StoreDetector`] trait.

use crate::Finding;
use crate::broker::{
    BrokerConf, Logging, RecoveryOptions, RequiredAccessLookup, RequiredFileAccess, identity,
};
use crate::result::outcome::BrokerInfo;
use crate::server_log::{LogCatalog, PastEventLogPattern, RecoveryLogMarkers};
use std::collections::BTreeMap;
use storescope_bytes::store::host::{HostDirectory, MisplacedLog};
use storescope_bytes::store::{ReadAt, Store, StorePath};

/// Finds a store in the input files, with its settings file and its server log.
pub trait StoreDetector {
    /// Returns the static description of this broker.
    fn info(&self) -> &'static BrokerInfo;

    /// Returns true if `folder` of the input files is a store of this broker.
    fn is_store(&self, input: &Store, folder: &StorePath) -> bool;

    /// Returns the main folder if all `folders` are parts of a single store, or `None` if they are
    /// separate stores.
    fn main_folder_of_split_store<'f>(
        &self,
        _input: &Store,
        _folders: &'f [StorePath],
    ) -> Option<&'f StorePath> {
        None
    }

    /// Joins all `folders` into one store, with a finding that reports the join. Returns `None` if
    /// [`Self::open_store`] on `main` already includes the other folders.
    fn join_store_folders(
        &self,
        _input: &Store,
        _main: &StorePath,
        _folders: &[StorePath],
    ) -> Option<(Store, Finding)> {
        None
    }

    /// Returns true if the running broker keeps a file with this name open.
    fn keeps_file_open(&self, _name: &str) -> bool {
        false
    }

    /// Returns true if the running broker may map a file with this name into memory.
    fn maps_file(&self, _name: &str) -> bool {
        false
    }

    /// Returns the store in `folder`, including files outside the folder that belong to it, and any
    /// findings from opening it.
    fn open_store(
        &self,
        input: &Store,
        folder: &StorePath,
        _options: &RecoveryOptions,
    ) -> (Store, Vec<Finding>) {
        (input.rooted_at(folder), Vec::new())
    }

    /// Returns the names of the broker settings that change which files [`Self::open_store`]
    /// includes in the store, or under which paths.
    fn settings_that_locate_files(&self) -> &'static [&'static str] {
        &[]
    }

    /// Returns true if startup reads this path of the store, or anything below it.
    fn is_read_at_startup(&self, _path: &StorePath) -> bool {
        true
    }

    /// Returns how the broker uses each file of the store, and each folder that contains one.
    fn required_permissions<'s>(
        &self,
        _store: &'s Store,
        _options: &RecoveryOptions,
    ) -> RequiredAccessLookup<'s> {
        Box::new(|_| RequiredFileAccess::Unused)
    }

    /// Arranges loose files into the layout of a store. It is called if no input folder is
    /// recognised as a store.
    fn arrange_loose_files(&self, _input: &Store) -> Option<(Store, Vec<Finding>)> {
        None
    }

    /// Finds the broker's configuration file among the input files.
    fn find_settings_file(&self, _input: &Store) -> Option<BrokerConf> {
        None
    }

    /// Returns what a directory shows about the broker that it belongs to, or `None` if it shows
    /// nothing. Only the directory's top two levels are listed.
    fn broker_identity_of_directory(
        &self,
        _directory: &Store,
    ) -> Option<identity::DirectoryEvidence> {
        None
    }

    /// Compares all settings of a file with the store at `folder` of the input.
    fn compare_settings_with_store(
        &self,
        _settings: &BTreeMap<String, String>,
        _input: &Store,
        _folder: &StorePath,
    ) -> identity::SettingsEvidence {
        identity::SettingsEvidence::default()
    }

    /// Parses a configuration file. Returns `None` if it is not one of this broker's, or cannot be
    /// read.
    fn parse_settings_file(&self, _file: StorePath, _bytes: &dyn ReadAt) -> Option<BrokerConf> {
        None
    }

    /// Returns the version that the name of the broker's own jar shows, such as `kafka-4.1.1`.
    fn version_of_jar(&self, _name: &str) -> Option<String> {
        None
    }

    /// Returns the directories that a broker with these settings opens, and then those in which a
    /// wrong setting may leave its log. `home` is that of the user who runs it. Unless the options
    /// name the version, the `top` level of the first directory suggests it.
    fn directories_on_host(
        &self,
        _options: &RecoveryOptions,
        _home: &str,
        _top: &Store,
    ) -> Vec<HostDirectory> {
        Vec::new()
    }

    /// Returns log files on the host that belong to `store`, but that the broker will not open.
    fn misplaced_log<'s>(&self, _store: &'s Store) -> Option<MisplacedLog<'s>> {
        None
    }

    /// Reports the directories on the host in which the broker will begin a new log.
    fn empty_directories(&self, _store: &Store, _options: &RecoveryOptions) -> Vec<Finding> {
        Vec::new()
    }

    /// Returns where the broker writes its own logs.
    fn logging(&self) -> Logging {
        Logging::default()
    }

    /// Returns the time of a file that only a broker with a loaded store writes.
    fn last_run_ms(&self, _store: &Store) -> Option<i64> {
        None
    }

    /// Returns true if the last startup in `log` is not that of the node of `store`.
    fn is_log_of_other_node(&self, _log: &str, _store: &Store, _options: &RecoveryOptions) -> bool {
        false
    }

    /// Returns how the node of `store` is known to the others.
    fn node_names(&self, _store: &Store, _options: &RecoveryOptions) -> identity::NodeNames {
        identity::NodeNames::default()
    }

    /// Returns the paths of the files and folders that every store of this broker should have, but
    /// that are missing from `store`.
    fn missing_paths(&self, _store: &Store) -> Vec<StorePath> {
        Vec::new()
    }

    /// Returns the version that the last startup in the broker's log names.
    fn version_in_server_log<'l>(&self, _log: &'l str) -> Option<&'l str> {
        None
    }

    /// Returns the ID of the cluster that the broker has last joined, according to its log.
    fn cluster_id_in_server_log<'l>(&self, _log: &'l str) -> Option<&'l str> {
        None
    }

    /// Returns the file name of the broker's server log, such as `server.log`.
    fn server_log_file_name(&self) -> &'static str {
        ""
    }

    /// Returns the meaning of the broker's log lines, or `None` if its logs cannot be explained.
    fn known_log_lines(&self) -> Option<LogCatalog> {
        None
    }

    /// Returns the lines of the server log that show how far a recovery got.
    fn recovery_progress_log_lines(&self) -> Option<&'static RecoveryLogMarkers> {
        None
    }

    /// Returns true if the store is empty, and the settings show that it is this broker's.
    fn is_empty_store(&self, _store: &Store, _options: &RecoveryOptions) -> bool {
        false
    }

    /// Returns the patterns of server log lines that report an earlier truncation or deletion.
    fn past_data_loss_log_lines(&self) -> &'static [PastEventLogPattern] {
        &[]
    }
}
