//! Finds what stops a broker from starting although its store is healthy: the `lock` file, and the
//! ports, role and name servers in `broker.conf`.
//!
//! Source: `BrokerStartup`, `BrokerController#initialize`, `DefaultMessageStore#start`. A port that
//! another program uses cannot be detected from the files.

use super::shared_log_folder;
use crate::format::layout;
use crate::ids;
use crate::options::{DOUBLE_WRITE, NAME_SERVERS, PORTS, Settings, file};
use crate::release::Release;
use storescope_bytes::decode::java;
use storescope_bytes::store::Store;
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Location};

/// Returns the findings about the lock file, the settings and the ports.
pub fn findings(store: &Store, options: &RecoveryOptions, release: &Release) -> Vec<Finding> {
    check_lock(store)
        .into_iter()
        .chain(Finding::malformed_setting(&options.settings))
        .chain(check_settings(options, release))
        .chain(check_thread_pools(options))
        .chain(check_ports(options, release))
        .chain(shared_log_folder::finding(store, options, release))
        .collect()
}

/// Repeats the checks that `BrokerStartup` makes before it creates the broker, and returns a
/// finding for the first that fails.
fn check_settings(options: &RecoveryOptions, release: &Release) -> Option<Finding> {
    let settings = file::resolve_effective_settings(options, &Settings::default());
    if let Some(servers) = settings.get(NAME_SERVERS)
        && !accepts_name_servers(servers, release)
    {
        let is_spaced = accepts_name_servers(servers.trim_end(), release);
        let finding = Finding::invalid_setting(NAME_SERVERS, "HOST:PORT;HOST:PORT".to_owned());
        return Some(finding.caused_by_space(is_spaced.then_some(NAME_SERVERS)));
    }
    // A missing `brokerId` defaults to 0, the master's id, only if the role comes from
    // `broker.conf`. Otherwise the id is unknown.
    let broker_id = settings.get("brokerId").and_then(java::parse_long);
    let has_master_id = match broker_id {
        Some(id) => id <= 0,
        None => options.is_set_by_config_file("brokerRole"),
    };
    let is_slave = settings.get("brokerRole") == Some("SLAVE");
    let has_controller = settings.is_enabled("enableControllerMode");
    if is_slave && has_master_id && !has_controller {
        let written = options.settings.get("brokerId");
        let is_spaced = written.and_then(|id| java::parse_long(id.trim_end())) > Some(0);
        let finding = Finding::unmet_setting_dependency("brokerRole=SLAVE", "brokerId > 0");
        return Some(finding.caused_by_space(is_spaced.then_some("brokerId")));
    }
    let has_dledger = settings.is_enabled("enableDLegerCommitLog");
    if has_controller && has_dledger && release.is_since("5.1.1") {
        return Some(Finding::unmet_setting_dependency(
            "enableControllerMode=true",
            "enableDLegerCommitLog=false",
        ));
    }
    // `RocksDBLiteLifecycleManager#init` fails after the store has loaded. Only a settings file
    // shows that the second setting is absent.
    let is_unmet = release.is_since("5.5.0")
        && options.is_set_by_config_file(DOUBLE_WRITE)
        && settings.is_enabled(DOUBLE_WRITE)
        && !settings.is_enabled("combineCQUseRocksdbForLmq")
        && !(settings.get("storeType")).is_some_and(|it| it.eq_ignore_ascii_case("defaultRocksDB"));
    is_unmet.then(|| {
        Finding::unmet_setting_dependency(
            "rocksdbCQDoubleWriteEnable=true",
            "combineCQUseRocksdbForLmq=true",
        )
    })
}

/// Returns true if the broker accepts this value of `namesrvAddr`. Since 5.0 it may be blank.
fn accepts_name_servers(servers: &str, release: &Release) -> bool {
    let is_address = |address: &str| {
        let port = address
            .rsplit_once(':')
            .and_then(|(_, port)| java::parse_int(port));
        port.is_some_and(|port| u16::try_from(port).is_ok())
    };
    (servers.trim().is_empty() && release.is_since("5.0.0"))
        || servers.trim_end_matches(';').split(';').all(is_address)
}

/// Reports a `broker.conf` that enables DLedger without naming its peers, on a store that has never
/// used DLedger (`DLedgerCommitLog`).
pub(crate) fn missing_dledger_peers_finding(
    store: &Store,
    options: &RecoveryOptions,
) -> Option<Finding> {
    let is_unmet = options.is_set_by_config_file("enableDLegerCommitLog")
        && !options.settings.contains_key("dLegerPeers")
        && layout::dledger_dir(store).is_none();
    is_unmet.then(|| Finding::unmet_setting_dependency("enableDLegerCommitLog=true", "dLegerPeers"))
}

fn check_thread_pools(options: &RecoveryOptions) -> Option<Finding> {
    let mut lines = options.settings.iter();
    let (key, _) = lines.find(|(key, value)| file::is_nonpositive_pool_size(key, value))?;
    Some(Finding::invalid_setting(key, "INT >= 1".to_owned()))
}

/// Reports a `lock` that is held by a process or is a folder. An unlocked file from an earlier run
/// is harmless.
fn check_lock(store: &Store) -> Option<Finding> {
    let path = layout::lock_file();
    let id = match store.get(&path) {
        Some(file) if file.is_locked() => ids::LOCK_HELD,
        None if store.is_dir(&path) => ids::LOCK_FOLDER,
        _ => return None,
    };
    Some(Finding::startup_blocker(
        id,
        Some(Location::whole(&path, 0)),
        facts! {},
    ))
}

/// Reports an invalid or conflicting port setting. A broker listens on the client port, on that
/// port minus 2 (the VIP channel), and on a port for slaves. A value that is not a number counts as
/// unset.
fn check_ports(options: &RecoveryOptions, release: &Release) -> Option<Finding> {
    let [clients, slaves] = PORTS.map(|key| java::parse_int(options.settings.get(key)?));
    let clients = clients.unwrap_or(10911);
    let slaves = slaves.filter(|port| *port > 0 && release.is_since("5.1.1"));
    let slaves = slaves.unwrap_or(clients.saturating_add(1));
    let is_none = |port: &i32| u16::try_from(*port).is_err();
    if let Some(port) = [clients, slaves].into_iter().find(is_none) {
        return Some(Finding::startup_blocker(
            ids::PORT_NONE,
            None,
            facts! { port = Fact::word(port.to_string()) },
        ));
    }
    let is_taken = [clients, clients.saturating_sub(2)].contains(&slaves);
    is_taken.then(|| {
        Finding::startup_blocker(
            ids::PORT_TWICE,
            None,
            facts! { port = Fact::word(slaves.to_string()) },
        )
    })
}
