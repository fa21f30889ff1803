//! Reads the logs that tell of past harm, but not how the last startup ended: the cleaner's, and
//! one that is only near the store.

use super::server_log::read_server_log;
use storescope_bytes::store::Store;
use storescope_bytes::store::host::ListedHost;
use storescope_model::Finding;
use storescope_model::broker::salvage::Salvager;

/// The folder and the name of RocketMQ's log. By default, that folder is beside the store.
pub(super) const NEARBY_LOG: (&str, &str) = ("logs/rocketmqlogs", "store.log");

/// Where those logs are.
pub(super) struct OtherLogs {
    /// The end of the cleaner's log in the input.
    cleaner: Option<String>,
    /// The entries of the folder above the store.
    nearby: Option<Store>,
}

/// These logs are optional, so one that cannot be decoded gives no finding.
fn read(files: &Store, name: &str) -> Option<String> {
    read_server_log(files, name, &mut Vec::new())
}

impl OtherLogs {
    pub fn of(salvager: &dyn Salvager, input: &Store) -> Self {
        let mut above = input.surroundings.folders.iter();
        let parent = above.find(|folder| folder.is_parent && !folder.is_public);
        Self {
            cleaner: (salvager.cleaner_log_file_name()).and_then(|name| read(input, name)),
            nearby: parent.map(|folder| folder.entries.clone()),
        }
    }

    /// Reports a failure of the cleaner, and the truncations in the broker's log. A nearby log may
    /// be another broker's, so it counts only without `own_log`, and where the store confirms it.
    /// The logs of `host` must be this broker's current ones.
    pub fn findings(
        self,
        salvager: &dyn Salvager,
        store: &Store,
        own_log: Option<&str>,
        host: Option<&ListedHost>,
    ) -> Vec<Finding> {
        let nearby = self.nearby.filter(|_| own_log.is_none());
        let nearby = nearby.and_then(|files| read(&files, NEARBY_LOG.1));
        let log = own_log.or(nearby.as_deref()).unwrap_or_default();
        let mut findings = salvager.logged_truncations(store, log);
        findings.retain(|finding| own_log.is_some() || finding.facts.contains_key("since"));
        let mut of_host = host.into_iter().flat_map(|host| &host.logs);
        let cleaner = (salvager.cleaner_log_file_name())
            .and_then(|name| of_host.find_map(|(_, files)| read(files, name)));
        let cleaner = cleaner.or(self.cleaner);
        findings.extend(cleaner.and_then(|log| salvager.logged_cleaner_failure(&log)));
        findings
    }
}
