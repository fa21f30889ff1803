//! Restarts the brokers on one version of the damaged store and observes what applications get.

use super::{
    admin,
    cluster::{self, Cluster, EVENTS_FILE},
    files,
    layout::Topology,
    recording::Recording,
    replicas,
    sandbox::{self, Process},
    settings::{self, Settings},
};
use crate::Result;
use std::{
    fs,
    path::{Path, PathBuf},
    time::Duration,
};

/// One run, in which the damaged node has the given settings and all others are as recorded.
pub struct Restart<'a> {
    pub recording: &'a Recording<'a>,
    pub folder: &'a Path,
    pub damaged_node: usize,
    /// The operator starts the damaged node before the others, so that it is elected.
    pub damaged_first: bool,
    /// The store has been changed, so Kafka's other clients read it too.
    pub is_repaired: bool,
    pub settings: Settings,
    /// The operator runs these after the startup, before the consumers connect.
    pub commands: &'a [String],
    /// All processes run as this user, who owns the damaged store, or else as the caller.
    pub user: Option<u32>,
}

impl Restart<'_> {
    /// Leaves the events and logs in the folder, and deletes the other nodes' stores there.
    pub fn observe(&self) -> Result<()> {
        let setup = self.recording.setup;
        let mut cluster = Cluster::new(setup, self.recording.installation, self.folder)?;
        cluster.damaged_node = self.damaged_node;
        cluster.peers_first &= !self.damaged_first;
        let mut copies = cluster::copy_shared_data(&self.recording.folder(), self.folder)?;
        for node in self.peers() {
            let copy = cluster::store_of(self.folder, node);
            files::copy_store(&self.recording.store(node), &copy)?;
            copies.push(copy);
        }
        if let Some(user) = self.user {
            sandbox::give_to_broker(self.folder)?;
            cluster = cluster.with_user(user);
        }
        let mut client = cluster.start_client("Drain", &[])?;
        client.reach("ready")?;
        let own_events = if cluster.peers_first {
            self.run_peers_first(&cluster, client)?
        } else if self.damaged_first {
            self.run_damaged_first(&cluster, client)?
        } else {
            self.run_in_order(&cluster, client)?
        };
        let file = self.folder.join(EVENTS_FILE);
        let events = fs::read_to_string(&file)? + &own_events;
        fs::write(file, &events)?;
        copies.iter().try_for_each(|copy| files::remove(copy))?;
        files::remove(&self.folder.join("home"))
    }

    fn peers(&self) -> impl Iterator<Item = usize> {
        (0..self.recording.setup.nodes()).filter(|&node| node != self.damaged_node)
    }

    /// Starts a single node, or the only possible leader and then its follower.
    fn run_in_order(&self, cluster: &Cluster, mut client: Process) -> Result<String> {
        let mut nodes = Vec::new();
        for node in 0..self.recording.setup.nodes() {
            let mut process = cluster.start_node(node, &self.settings_of(node))?;
            if node != self.damaged_node {
                cluster.require_started(&mut process)?;
            } else if !cluster.has_started(&mut process)? && node == 0 {
                return Ok(String::new());
            }
            nodes.push(process);
        }
        self.drain(cluster, &mut client, &mut nodes[self.damaged_node], None)
    }

    /// Starts the damaged node when the others lead.
    fn run_peers_first(&self, cluster: &Cluster, mut client: Process) -> Result<String> {
        let mut peers = self.start_peers(cluster)?;
        client.resume()?;
        client.reach("peers-lead")?;
        let node = self.damaged_node;
        let mut damaged = cluster.start_node(node, &self.settings_of(node))?;
        let started = cluster.has_started(&mut damaged)?;
        let mut diverged = None;
        if self.recording.setup.topology == Topology::Controller {
            // A master that is asked to hand over takes a minute to become a slave.
            client.resume()?;
            client.reach("may-fail-over")?;
            diverged = Some(self.diverged()?);
            if client.prints("STAGE in-sync", Duration::ZERO)? {
                peers.clear();
            }
        }
        let events = self.drain(cluster, &mut client, &mut damaged, diverged)?;
        Ok(if started { events } else { String::new() })
    }

    /// Starts the others when the damaged node leads.
    fn run_damaged_first(&self, cluster: &Cluster, mut client: Process) -> Result<String> {
        let node = self.damaged_node;
        let mut damaged = cluster.start_node(node, &self.settings_of(node))?;
        if !cluster.has_started(&mut damaged)? {
            return Ok(String::new());
        }
        client.resume()?;
        client.reach("damaged-leads")?;
        let _peers = self.start_peers(cluster)?;
        self.drain(cluster, &mut client, &mut damaged, None)
    }

    fn start_peers(&self, cluster: &Cluster) -> Result<Vec<Process>> {
        let start = |node| cluster.start_node(node, &self.settings_of(node));
        let mut peers = self.peers().map(start).collect::<Result<Vec<_>>>()?;
        for peer in &mut peers {
            cluster.require_started(peer)?;
        }
        Ok(peers)
    }

    /// Returns the events that the client cannot see: whether the node is up and has diverged, and
    /// whether another client is blocked. `diverged` is given if the logs were compared earlier.
    fn drain(
        &self,
        cluster: &Cluster,
        client: &mut Process,
        damaged: &mut Process,
        diverged: Option<String>,
    ) -> Result<String> {
        if damaged.is_running()? {
            admin::carry_out(cluster, self.recording.setup, self.commands)?;
        }
        client.resume()?;
        // The application waits in vain for a node that has exited, unless another one leads.
        let is_needed = !self.recording.setup.fails_over();
        let mut is_up =
            || -> Result<bool> { Ok(damaged.is_running()? && !damaged.is_out_of_memory()?) };
        let drained = client.reach_while("done", || Ok(!is_needed || is_up()?));
        if !is_up()? {
            return Ok(String::new());
        }
        drained?;
        let diverged = diverged.map_or_else(|| self.diverged(), Ok)?;
        let mut events = format!("running\n{diverged}");
        if self.is_repaired {
            for it in cluster.read_with_every_client(client)? {
                events += &format!("blocked\t{} on {}\t{}\n", it.client, it.partition, it.why);
            }
        }
        Ok(events)
    }

    fn diverged(&self) -> Result<String> {
        let setup = self.recording.setup;
        let stores: Vec<PathBuf> = (0..setup.nodes())
            .map(|node| self.directory(node))
            .collect();
        let mut events = String::new();
        for difference in replicas::differences(setup.broker, &stores)? {
            events += &format!("diverged\t{difference}\n");
        }
        Ok(events)
    }

    fn settings_of(&self, node: usize) -> Settings {
        let setup = self.recording.setup;
        let mut all = settings::for_restart(setup.broker);
        if matches!(setup.topology, Topology::DLedger | Topology::Controller) {
            all.extend(settings::for_election(self.damaged_node));
        }
        all.extend(if node == self.damaged_node {
            self.settings.clone()
        } else {
            settings::of_node(setup, node, &cluster::store_of(self.folder, node))
        });
        all
    }

    fn directory(&self, node: usize) -> PathBuf {
        let key = settings::directory_key(self.recording.setup.broker);
        self.settings_of(node)
            .remove(key)
            .unwrap_or_default()
            .into()
    }
}
