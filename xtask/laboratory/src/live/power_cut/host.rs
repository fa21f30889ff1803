//! The hosts of a trial, each with a copy of one node's disk.

use super::cut::Cut;
use crate::{
    Result,
    live::{
        cluster::{self, COORDINATOR_CONF},
        files,
        layout::Topology,
        settings,
    },
};
use std::{
    fs,
    path::{Path, PathBuf},
};

pub struct Host {
    pub name: String,
    pub disk: PathBuf,
    /// storescope and the broker get the same settings file.
    pub conf: PathBuf,
    /// A login starts in this folder.
    pub home: PathBuf,
}

/// Copies a cut into `folder`. Returns the brokers by their indexes, and then any controller.
/// DLedger prefers the node `leader`.
pub fn restore(cut: &Cut, folder: &Path, leader: usize) -> Result<Vec<Host>> {
    let setup = cut.setup;
    let host = |name: String, disk, conf| Host {
        home: folder.join(format!("home-{name}")),
        name,
        disk,
        conf,
    };
    let mut hosts = Vec::new();
    for node in 0..setup.nodes() {
        let disk = cluster::store_of(folder, node);
        files::copy_store(&cut.store(node), &disk)?;
        let mut all = settings::for_restart(setup.broker);
        all.extend(settings::for_any_order(setup.broker));
        if setup.topology == Topology::DLedger {
            all.extend(settings::for_election(leader));
        }
        all.extend(settings::of_node(setup, node, &disk));
        let conf = disk.join(settings::file_name(setup.broker));
        fs::write(&conf, settings::to_text(&all))?;
        hosts.push(host(format!("node{node}"), disk, conf));
    }
    cluster::copy_shared_data(&cut.folder, folder)?;
    if setup.topology == Topology::Dedicated {
        let disk = cluster::coordinator_of(folder);
        hosts.push(host(
            "controller".into(),
            disk,
            folder.join(COORDINATOR_CONF),
        ));
    }
    Ok(hosts)
}
