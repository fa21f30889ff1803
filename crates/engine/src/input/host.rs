//! Opens a store on its broker's host, where the settings say which directories belong to it.

use super::{BrokerList, OpenedStore, owners};
use std::rc::Rc;
use storescope_bytes::store::host::{DirectoryRole, HostDirectory, ListedHost, MisplacedLog};
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Scope, Severity, ids};

impl BrokerList<'_> {
    /// Opens the directories of `host`. `found` are the folders of the input that look like a
    /// store.
    pub(super) fn open_on_host(
        self,
        input: Store,
        host: &ListedHost,
        found: &[StorePath],
        options: &RecoveryOptions,
        findings: Vec<Finding>,
    ) -> OpenedStore {
        let broker = self.detect_broker(&input, &StorePath::new(""));
        let mut folders = host.folders(DirectoryRole::Store);
        let mut used = folders.clone();
        used.retain(|folder| found.contains(folder));
        let main = match used.as_slice() {
            [] => folders.first(),
            [only] => Some(only),
            several => broker.main_folder_of_split_store(&input, several),
        };
        let logs = host.folders(DirectoryRole::Log);
        let has_own_log = (host.opened.iter()).any(|(it, _)| it.role == DirectoryRole::Log);
        // The findings for a copy describe directories that conflict, or that are nested.
        if main.is_none() && !used.is_empty() || used.len() < found.len() && !has_own_log {
            return self.open_default_store(input, found, options, findings);
        }
        let main = main.cloned().unwrap_or_else(|| StorePath::new("(absent)"));
        folders.sort();
        let mut opened = if folders.len() > 1 {
            self.open_multi_folder_store(&input, &main, &folders, options, findings)
        } else {
            self.open_folder(&input, &main, &folders, options, findings)
        };
        // The broker may have added what it found out about the host.
        opened.store.host = opened.store.host.take().or_else(|| input.host.clone());

        let store = &opened.store;
        let outside = logs.iter().filter(|log| log.below(&main).is_none());
        let denied = outside
            .filter_map(|log| owners::check_file_permissions(broker, &input, log, store, options));
        opened.findings.extend(denied.filter(Finding::is_serious));
        if let Some(MisplacedLog { directory, files }) = broker.misplaced_log(store) {
            opened.findings.push(misplacement(host, directory));
            opened.store.host = Some(Rc::new(ListedHost {
                misplaced: Some((directory.clone(), files)),
                ..store.host.as_deref().unwrap_or(host).clone()
            }));
        }
        opened
    }
}

/// Reports that the broker will not open the log files in `directory`.
pub(crate) fn misplacement(host: &ListedHost, directory: &HostDirectory) -> Finding {
    let setting = &directory.setting;
    let named = host.opened.iter().filter(|(it, _)| it.setting == *setting);
    let named = Vec::from_iter(named.map(|(it, _)| it.path.as_str()));
    let facts = facts! {
        key = Fact::word(setting.clone()),
        named = Fact::path(named.join(",")),
        folder = Fact::path(&directory.path),
    };
    Finding::new(ids::LOG_MISPLACED, Severity::Warning, None, facts).about(Scope::setting(setting))
}
