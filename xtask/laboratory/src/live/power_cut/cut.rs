//! The folder that keeps one power cut, so that its trial can be repeated.
//!
//! | entry | content |
//! |---|---|
//! | `store0`, `store1`, … | Each node's disk after the cut and the damage, and its settings |
//! | `coordinator`, `remote` | The disk of ZooKeeper or the controller, and remote storage |
//! | `cached0`, `cached1`, … | Each node's log files as its page cache had them |
//! | `events.tsv` | What the clients had done |
//! | `uploaded` | The offset below which a disk knows the tiered records to be in remote storage |
//! | `damage.txt` | The faults. This file is written last. |

use super::scenario::Scenario;
use crate::{
    Result,
    live::{
        cluster::{self, COORDINATOR_CONF, EVENTS_FILE},
        events::Traffic,
        layout::{Setup, Topology},
        records, settings,
    },
};
use std::{
    fs,
    path::{Path, PathBuf},
    time::Duration,
};

pub const UPLOADED_FILE: &str = "uploaded";
const DAMAGE_FILE: &str = "damage.txt";
/// After a day, Kafka forgets its producers and RocketMQ's longest timers are due.
const LIFETIME: Duration = Duration::from_secs(22 * 3600);

pub struct Cut<'a> {
    pub setup: &'a Setup,
    pub seed: u32,
    pub folder: PathBuf,
}

impl<'a> Cut<'a> {
    pub fn new(work: &Path, setup: &'a Setup, seed: u32) -> Self {
        let folder = work.join(setup.name()).join(format!("cut-{seed}"));
        Self {
            setup,
            seed,
            folder,
        }
    }

    pub fn scenario(&self) -> Scenario {
        Scenario::draw(self.setup, self.seed)
    }

    pub fn store(&self, node: usize) -> PathBuf {
        cluster::store_of(&self.folder, node)
    }

    pub fn cached(&self, node: usize) -> PathBuf {
        self.folder.join(format!("cached{node}"))
    }

    pub fn traffic(&self) -> Result<Traffic> {
        Traffic::parse(&fs::read_to_string(self.folder.join(EVENTS_FILE))?)
    }

    pub fn age(&self) -> Result<Duration> {
        let written = self.folder.join(EVENTS_FILE).metadata()?.modified()?;
        Ok(written.elapsed().unwrap_or_default())
    }

    pub fn is_usable(&self) -> bool {
        self.folder.join(DAMAGE_FILE).exists() && self.age().is_ok_and(|age| age < LIFETIME)
    }

    /// Adds the settings and the faults to the extracted disks.
    pub fn complete(&self) -> Result<()> {
        let setup = self.setup;
        for node in 0..setup.nodes() {
            settings::write_file(setup, node, &self.store(node))?;
        }
        if setup.topology == Topology::Dedicated {
            let own = settings::of_coordinator(setup, &cluster::coordinator_of(&self.folder));
            fs::write(self.folder.join(COORDINATOR_CONF), settings::to_text(&own))?;
        }
        let mut random = fastrand::Rng::with_seed(self.seed.into());
        let mut details = String::new();
        for (node, fault) in self.scenario().faults {
            let store = self.store(node);
            let logs = records::read_store(setup.broker, &store)?;
            let detail = fault.apply(setup.broker, &store, &logs, random.u32(..))?;
            details += &format!("node {node}: {detail}\n");
        }
        for (node, loss) in self.scenario().losses {
            loss.apply(setup, &self.folder, node)?;
        }
        Ok(fs::write(self.folder.join(DAMAGE_FILE), details)?)
    }
}
