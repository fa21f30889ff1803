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
    fs::{self, File},
    path::{Path, PathBuf},
    time::{Duration, UNIX_EPOCH},
};

pub struct Host {
    pub name: String,
    pub disk: PathBuf,
    /// storescope and the broker get the same settings file.
    pub conf: PathBuf,
    /// A login starts in this folder.
    pub home: PathBuf,
}

impl Host {
    /// Dates every file before this machine's boot, so that `guard` finds that the host went down.
    pub fn reboot(&self) -> Result<()> {
        let statistics = fs::read_to_string("/proc/stat")?;
        let boot = statistics.lines().find_map(|it| it.strip_prefix("btime "));
        let boot: u64 = boot.ok_or("/proc/stat has no boot time")?.parse()?;
        let earlier = UNIX_EPOCH + Duration::from_secs(boot - 60);
        for file in files::below(&self.disk)? {
            File::open(file)?.set_modified(earlier)?;
        }
        Ok(())
    }

    pub fn change_settings(&self, lines: &str) -> Result<()> {
        let all = settings::parse(&(fs::read_to_string(&self.conf)? + lines));
        Ok(fs::write(&self.conf, settings::to_text(&all))?)
    }
}

/// Copies a cut into `folder`. Returns any controller, and then the brokers in this `order`.
/// DLedger prefers the first one.
pub fn restore(cut: &Cut, folder: &Path, order: &[usize]) -> Result<Vec<Host>> {
    let setup = cut.setup;
    let host = |name: String, disk, conf| Host {
        home: folder.join(format!("home-{name}")),
        name,
        disk,
        conf,
    };
    let mut hosts = Vec::new();
    for &node in order {
        let disk = cluster::store_of(folder, node);
        files::copy_store(&cut.store(node), &disk)?;
        let mut all = settings::for_restart(setup.broker);
        all.extend(settings::for_any_order(setup.broker));
        if matches!(setup.topology, Topology::DLedger | Topology::Controller) {
            all.extend(settings::for_election(order[0]));
        }
        all.extend(settings::of_node(setup, node, &disk));
        let conf = disk.join(settings::file_name(setup.broker));
        fs::write(&conf, settings::to_text(&all))?;
        hosts.push(host(format!("node{node}"), disk, conf));
    }
    cluster::copy_shared_data(&cut.folder, folder)?;
    if setup.topology == Topology::Dedicated {
        let disk = cluster::coordinator_of(folder);
        hosts.insert(
            0,
            host("controller".into(), disk, folder.join(COORDINATOR_CONF)),
        );
    }
    Ok(hosts)
}
