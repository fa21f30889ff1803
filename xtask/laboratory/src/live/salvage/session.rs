//! One run of the brokers with the client `Resume`.

use crate::{
    Result,
    live::{
        cluster::{self, Cluster, EVENTS_FILE, NEW_TRAFFIC_FILE},
        events::{Observation, Traffic},
        files,
        recording::Recording,
        sandbox::Process,
        settings::{self, Settings},
    },
    oracle::Broker,
};
use std::{collections::BTreeMap, fs, path::Path, thread, time::Duration};

pub struct Session<'a> {
    recording: &'a Recording<'a>,
    pub cluster: Cluster<'a>,
    client: Process,
    nodes: BTreeMap<usize, Process>,
}

impl<'a> Session<'a> {
    /// Starts the client, which sends `new_messages` once it is resumed. Logs go into `folder`,
    /// with whose name the ids of the messages begin.
    pub fn new(recording: &'a Recording, folder: &'a Path, new_messages: usize) -> Result<Self> {
        files::recreate(folder)?;
        let cluster = Cluster::new(recording.setup, recording.installation, folder)?;
        let count = new_messages.to_string();
        let prefix = folder.file_name().unwrap_or_default().to_string_lossy();
        let mut client = cluster.start_client("Resume", &[NEW_TRAFFIC_FILE, &count, &prefix])?;
        client.reach("ready")?;
        Ok(Self {
            recording,
            cluster,
            client,
            nodes: BTreeMap::new(),
        })
    }

    /// Starts those of the nodes that are down: RocketMQ's in order, and Kafka's together because
    /// they wait for a quorum.
    pub fn start(&mut self, nodes: impl IntoIterator<Item = (usize, Settings)>) -> Result<()> {
        let broker = self.recording.setup.broker;
        for (node, own) in nodes {
            if !self.nodes.contains_key(&node) {
                let mut all = settings::for_restart(broker);
                all.extend(own);
                self.nodes
                    .insert(node, self.cluster.start_node(node, &all)?);
            }
            if broker == Broker::RocketMq {
                self.await_nodes()?;
            }
        }
        self.await_nodes()
    }

    fn await_nodes(&mut self) -> Result<()> {
        for node in self.nodes.values_mut() {
            if !self.cluster.has_started(node)? {
                return Err(node.failure("did not start"));
            }
        }
        Ok(())
    }

    /// Resumes the application, and waits until it has sent its new messages.
    pub fn resume_application(&mut self) -> Result<()> {
        self.client.resume()?;
        self.client.reach("resumed")
    }

    /// Runs the program of the incident folder, kills it once it has sent something, and runs it
    /// again. Returns the number of kills, which is 0 if it had finished by then.
    pub fn send_again(&self, lines: &Path) -> Result<usize> {
        let journal = lines.with_extension("jsonl.journal");
        let mut first = self.cluster.start_resend(lines)?;
        // A new journal has one empty line.
        while first.is_running()? && !journal.metadata().is_ok_and(|it| it.len() > 1) {
            thread::sleep(Duration::from_millis(1));
        }
        let kills = usize::from(first.is_running()?);
        drop(first);
        self.cluster.start_resend(lines)?.finish()?;
        Ok(kills)
    }

    /// Shuts the nodes down cleanly, and then ends the client.
    pub fn stop(self) -> Result<()> {
        self.nodes.into_values().try_for_each(Process::shut_down)
    }

    pub fn read_everything(&mut self) -> Result<()> {
        self.client.resume()?;
        self.client.reach("done")
    }
}

/// Returns the settings of a node whose store is in `folder`.
pub fn settings_of(recording: &Recording, folder: &Path, node: usize) -> Settings {
    settings::of_node(recording.setup, node, &cluster::store_of(folder, node))
}

/// Returns what the client of the session in `folder` has sent.
pub fn new_traffic(folder: &Path) -> Result<Traffic> {
    Traffic::parse(&fs::read_to_string(folder.join(NEW_TRAFFIC_FILE))?)
}

/// Returns what the client of the session in `folder` has read.
pub fn observation(folder: &Path) -> Result<Observation> {
    Observation::parse(&fs::read_to_string(folder.join(EVENTS_FILE))?)
}
