//! The copies of one life. Each has a folder with every node's store and settings.

use crate::{
    Result,
    live::{
        cluster, files,
        mutations::{Census, Design},
    },
    oracle::Broker,
};
use fastrand::Rng;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
    time::Duration,
};

/// This file of a copy lists the messages that a broker on the copy must serve.
pub const EXPECTED_FILE: &str = "expected.tsv";
/// A broker counts as idle for this long after its traffic.
const IDLE_TIME: Duration = Duration::from_secs(2);

/// The state of a life while its brokers are suspended.
pub struct Moment<'a> {
    pub name: &'a str,
    pub design: &'a Design,
    pub folder: &'a Path,
    pub running: &'a BTreeSet<usize>,
    pub at: u64,
    /// These are the clients' events up to now. The last line may be unfinished.
    pub events: String,
}

#[derive(Deserialize, Serialize)]
pub struct StoreCopy {
    pub number: usize,
    /// storescope is asked about this node. The others are needed to start the cluster.
    pub node: usize,
    pub release: String,
    pub moment: String,
    /// This is the broker's time in Unix milliseconds.
    pub at: u64,
}

impl StoreCopy {
    pub fn folder(&self, life: &Path) -> PathBuf {
        life.join(format!("copy-{:02}", self.number))
    }

    pub fn store(&self, life: &Path) -> PathBuf {
        cluster::store_of(&self.folder(life), self.node)
    }

    /// storescope does not find a settings file with this name by itself.
    pub fn conf(&self, life: &Path) -> PathBuf {
        cluster::conf_of(&self.folder(life), self.node)
    }
}

pub struct Copies {
    folder: PathBuf,
    random: Rng,
    /// These copies wait for a survey. Each has the messages that were acknowledged before it.
    pending: Vec<(StoreCopy, Census)>,
    pub settled: Vec<StoreCopy>,
}

impl Copies {
    pub fn new(folder: &Path, seed: u32) -> Self {
        Self {
            folder: folder.to_owned(),
            random: Rng::with_seed(seed.into()),
            pending: Vec::new(),
            settled: Vec::new(),
        }
    }

    /// Returns sorted times within `span`. With `may_idle`, half of them are after it instead.
    pub fn draw_delays(&mut self, count: usize, span: Duration, may_idle: bool) -> Vec<Duration> {
        let draw = |_| match may_idle && self.random.bool() {
            true => span + IDLE_TIME.mul_f64(self.random.f64()),
            false => span.mul_f64(self.random.f64()),
        };
        let mut delays = Vec::from_iter((0..count).map(draw));
        delays.sort();
        delays
    }

    pub fn take(&mut self, moment: &Moment) -> Result<()> {
        let copy = StoreCopy {
            number: self.settled.len() + self.pending.len(),
            node: *self.random.choice(moment.running).ok_or("no node runs")?,
            release: moment.design.setup.release.clone(),
            moment: moment.name.into(),
            at: moment.at,
        };
        copy_cluster(moment.design, moment.folder, &copy.folder(&self.folder))?;
        let lines = moment.events.split_inclusive('\n');
        let acknowledged = lines.filter(|it| it.starts_with("message\t") && it.ends_with('\n'));
        let acknowledged = Census::parse(&acknowledged.collect::<String>())?;
        self.pending.push((copy, acknowledged));
        Ok(())
    }

    /// Expects of each new copy those of its acknowledged messages that the survivor serves.
    pub fn settle(&mut self, broker: Broker, surveys: &BTreeMap<usize, String>) -> Result<()> {
        for (copy, acknowledged) in self.pending.drain(..) {
            let survey = surveys.get(&read_from(broker, copy.node));
            let served = Census::parse(survey.ok_or("the copied node has no survey")?)?;
            let mut expected = String::new();
            for message @ (queue, id) in served.messages.keys() {
                if acknowledged.messages.contains_key(message) {
                    expected += &format!("message\t{queue}\t-1\t{id}\n");
                }
            }
            fs::write(copy.folder(&self.folder).join(EXPECTED_FILE), expected)?;
            self.settled.push(copy);
        }
        Ok(())
    }
}

/// Returns the node that a survey asks about `node`. Kafka's clients always read from the leaders.
pub fn read_from(broker: Broker, node: usize) -> usize {
    match broker {
        Broker::RocketMq => node,
        Broker::Kafka => 0,
    }
}

/// Copies every node that has a store, and their shared data. Returns the new settings files.
pub fn copy_cluster(design: &Design, from: &Path, to: &Path) -> Result<Vec<String>> {
    files::recreate(to)?;
    cluster::copy_shared_data(from, to)?;
    let nodes = (0..design.setup.nodes()).filter(|&it| cluster::store_of(from, it).exists());
    let copy = |node| {
        files::copy_store(&cluster::store_of(from, node), &cluster::store_of(to, node))?;
        design.write_settings(node, to)
    };
    nodes.map(copy).collect()
}
