//! Reads the logs that tell of past harm, but not how the last startup ended: the cleaner's, and
//! one that is only near the store.

use super::server_log::read_server_log;
use storescope_bytes::store::Store;
use storescope_bytes::store::host::ListedHost;
use storescope_model::Finding;
use storescope_model::broker::salvage::Salvager;

/// The folder and the name of RocketMQ's log. By default, that folder is beside the store.
pub(super) const NEARBY_LOG: (&str, &str) = ("logs/rocketmqlogs", "store.log");

/// The ends of those logs.
pub(super) struct OtherLogs {
    cleaner: Option<String>,
    nearby: Option<String>,
}

impl OtherLogs {
    /// These logs are optional, so one that cannot be decoded gives no finding.
    pub fn read(salvager: &dyn Salvager, input: &Store, host: Option<&ListedHost>) -> Self {
        let read = |files: &Store, name| read_server_log(files, name, &mut Vec::new());
        let of_host = host.into_iter().flat_map(|host| &host.logs);
        let mut places = of_host.map(|(_, files)| files).chain([input]);
        let mut above = input.surroundings.folders.iter();
        let parent = above.find(|folder| folder.is_parent && !folder.is_public);
        Self {
            cleaner: (salvager.cleaner_log_file_name())
                .and_then(|name| places.find_map(|files| read(files, name))),
            nearby: parent.and_then(|folder| read(&folder.entries, NEARBY_LOG.1)),
        }
    }

    /// Reports a failure of the cleaner, and the truncations in the broker's log. A nearby log may
    /// be another broker's, so it counts only without `own_log`, and where the store confirms it.
    pub fn findings(
        &self,
        salvager: &dyn Salvager,
        store: &Store,
        own_log: Option<&str>,
    ) -> Vec<Finding> {
        let log = own_log.or(self.nearby.as_deref()).unwrap_or_default();
        let mut findings = salvager.logged_truncations(store, log);
        findings.retain(|finding| own_log.is_some() || finding.facts.contains_key("since"));
        findings
            .extend((self.cleaner.as_deref()).and_then(|log| salvager.logged_cleaner_failure(log)));
        findings
    }
}
