//! The layouts that trials run on: a release, a topology and a history. A seed draws one of them.

use crate::{Result, oracle::Broker};
use fastrand::Rng;
use std::{
    collections::BTreeSet,
    ops::Range,
    path::{Path, PathBuf},
};

/// This many consecutive seeds share a few layouts, because each layout needs a recording.
pub const SEEDS_PER_DRAW: u32 = 30;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Topology {
    Single,
    /// A RocketMQ master with one slave, or three Kafka nodes of which the first fails early.
    Replicated,
    /// Two Kafka brokers with ZooKeeper, of which the first fails early.
    ZooKeeper,
    /// A Kafka broker with its own metadata directory and a separate controller.
    Separate,
    /// A Kafka node with two log directories.
    Disks,
    /// Two Kafka brokers and a separate controller. The first is the only replica in sync.
    Shrunken,
    /// Three Kafka brokers and a controller that is a process of its own.
    Dedicated,
    /// Three RocketMQ nodes.
    DLedger,
    /// Two RocketMQ nodes and a controller.
    Controller,
}

impl Topology {
    const NAMES: [(Self, &str); 9] = [
        (Self::Single, "single"),
        (Self::Replicated, "replicated"),
        (Self::ZooKeeper, "zookeeper"),
        (Self::Separate, "separate"),
        (Self::Disks, "disks"),
        (Self::Shrunken, "shrunken"),
        (Self::Dedicated, "dedicated"),
        (Self::DLedger, "dledger"),
        (Self::Controller, "controller"),
    ];

    pub fn name(self) -> &'static str {
        let found = Self::NAMES.iter().find(|(topology, _)| *topology == self);
        found.map_or("", |(_, name)| name)
    }

    pub fn named(name: &str) -> Result<Self> {
        let found = Self::NAMES.iter().find(|(_, own)| *own == name);
        let all = Self::NAMES.map(|(_, name)| name).join(", ");
        Ok(found.ok_or(format!("--topology needs one of {all}"))?.0)
    }

    /// Returns the topology of each layout in a draw.
    fn of_draw(broker: Broker) -> &'static [Self] {
        use Topology::*;
        match broker {
            Broker::RocketMq => &[Single, Single, Replicated, Controller, DLedger],
            Broker::Kafka => &[Single, Disks, Separate, Shrunken, ZooKeeper, Replicated],
        }
    }

    pub fn runs_on(self, release: &str) -> bool {
        match self {
            Self::ZooKeeper => release.starts_with("3."),
            // A slave of 5.5.0 cannot parse its master's consumer offsets, so it cannot take over.
            Self::Controller | Self::DLedger if release == "5.5.0" => false,
            Self::Controller => !release.starts_with("4."),
            _ => true,
        }
    }
}

/// Something that happened to the store before the recorded traffic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Past {
    Retention,
    /// Retention has deleted every message of one topic.
    IdleTopic,
    Compaction,
    RecreatedTopic,
    /// storescope has repaired a zeroed page, and the broker has run on the repaired copy.
    Repair,
    /// The brokers have lived through simulated days. No earlier history is combined with this one.
    Aged,
    /// Kafka also serves Streams, a share group and a tiered topic.
    Workloads,
    /// Kafka has the tiered topic without the other workloads.
    Tiered,
    /// The traffic never ends, and the disks of all nodes are copied several times.
    PowerCuts,
    /// Kafka's voters are in its metadata log, which a combined node keeps in its own directory.
    DynamicQuorum,
    /// Each Kafka broker has two log directories.
    TwoDisks,
    /// RocketMQ's master has always waited for its slave.
    SyncMaster,
    /// The first node was killed during the traffic, and has returned.
    Failover,
    /// The first node has also lost the end of a log then, and nobody has repaired it.
    UnrepairedRestart,
}

impl Past {
    const ALL: [Self; 5] = [
        Self::Retention,
        Self::IdleTopic,
        Self::Compaction,
        Self::RecreatedTopic,
        Self::Repair,
    ];

    /// The clients know the history by these names.
    pub fn name(self) -> &'static str {
        match self {
            Self::Retention => "retention",
            Self::IdleTopic => "idle",
            Self::Compaction => "compaction",
            Self::RecreatedTopic => "recreated",
            Self::Repair => "repair",
            Self::Aged => "aged",
            Self::Workloads => "workloads",
            Self::Tiered => "tiered",
            Self::PowerCuts => "cuts",
            Self::DynamicQuorum => "dynamic",
            Self::TwoDisks => "disks",
            Self::SyncMaster => "sync",
            Self::Failover => "failover",
            Self::UnrepairedRestart => "unrepaired",
        }
    }

    fn fits(self, broker: Broker, topology: Topology) -> bool {
        match self {
            Self::Compaction => broker == Broker::Kafka,
            // Without timers, RocketMQ 5.3.3 fails to delete a topic.
            Self::RecreatedTopic => !matches!(topology, Topology::DLedger | Topology::Controller),
            Self::Repair => topology == Topology::Single,
            _ => true,
        }
    }
}

/// A broker release in one layout. Traffic is recorded once for each setup.
#[derive(Clone, Debug, PartialEq)]
pub struct Setup {
    pub broker: Broker,
    pub release: String,
    pub topology: Topology,
    /// Only a drawn layout has a history. It also has less traffic and smaller files, and each
    /// node has a folder that holds its directories and its settings file.
    pub history: Option<BTreeSet<Past>>,
}

impl Setup {
    /// Returns the layout of a seed. `only` replaces the topology that the seed would select.
    pub fn draw(
        broker: Broker,
        releases: &[&str],
        only: Option<Topology>,
        seed: u32,
    ) -> Result<Self> {
        let layouts = Self::draw_all(broker, releases, seed / SEEDS_PER_DRAW);
        Self::choose(layouts, broker, releases, only, seed)
    }

    /// Returns an aged layout. A life runs all nodes in one JVM, which not every topology allows.
    pub fn draw_aged(
        broker: Broker,
        releases: &[&str],
        only: Option<Topology>,
        seed: u32,
    ) -> Result<Self> {
        use Topology::*;
        let mut layouts = Self::draw_all(broker, releases, seed / SEEDS_PER_DRAW);
        layouts.retain(|setup| matches!(setup.topology, Single | Disks | Replicated));
        for setup in &mut layouts {
            setup.history = Some([Past::Aged].into());
        }
        Self::choose(layouts, broker, releases, only, seed)
    }

    /// Returns a single Kafka node with workloads, on the first release that can run them.
    pub fn with_workloads(broker: Broker, releases: &[&str]) -> Result<Self> {
        let single = |release: &&str| Self {
            broker,
            release: (*release).into(),
            topology: Topology::Single,
            history: Some([Past::Workloads].into()),
        };
        let found = releases.iter().map(single).find(Self::can_run_workloads);
        Ok(found.ok_or("--stores workloads needs Kafka 4.1 or later")?)
    }

    /// Share groups first work in Kafka 4.1.
    pub fn can_run_workloads(&self) -> bool {
        self.broker == Broker::Kafka && self.release.as_str() >= "4.1"
    }

    fn choose(
        mut layouts: Vec<Self>,
        broker: Broker,
        releases: &[&str],
        only: Option<Topology>,
        seed: u32,
    ) -> Result<Self> {
        layouts.retain(|setup| only.is_none_or(|topology| setup.topology == topology));
        // The seeds take the layouts in turn, so the first ones, which cost least, get most.
        let turn = (seed % 15) as usize;
        if layouts.is_empty() {
            let (broker, releases) = (broker.name(), releases.join(", "));
            return Err(format!("{broker} {releases} cannot run in this --topology").into());
        }
        Ok(layouts.swap_remove(turn % layouts.len()))
    }

    /// Returns layouts that together have every topology and every kind of history.
    fn draw_all(broker: Broker, releases: &[&str], draw: u32) -> Vec<Self> {
        let mut random = Rng::with_seed(draw.into());
        let first_release = random.usize(..60);
        let mut layouts = Vec::new();
        for (turn, &topology) in (first_release..).zip(Topology::of_draw(broker)) {
            let mut history = BTreeSet::from(Past::ALL);
            history.retain(|past| random.bool() && past.fits(broker, topology));
            let mut in_turn = (0..releases.len()).map(|it| releases[(turn + it) % releases.len()]);
            let release = in_turn.find(|release| topology.runs_on(release));
            layouts.extend(release.map(|release| Self {
                broker,
                release: release.into(),
                topology,
                history: Some(history),
            }));
        }
        for past in Past::ALL {
            if !layouts.iter().any(|setup| setup.has(past)) {
                let fitting = layouts.iter_mut();
                let fitting = fitting.filter(|setup| past.fits(broker, setup.topology));
                if let Some(setup) = random.choice(fitting.collect::<Vec<_>>()) {
                    setup.history.get_or_insert_default().insert(past);
                }
            }
        }
        layouts
    }

    /// Returns true for a Kafka release that is too old for the usual clients.
    pub fn is_old_kafka(&self) -> bool {
        self.broker == Broker::Kafka && self.release.starts_with(['1', '2'])
    }

    pub fn is_drawn(&self) -> bool {
        self.history.is_some()
    }

    pub fn has(&self, past: Past) -> bool {
        self.history.iter().any(|all| all.contains(&past))
    }

    /// Returns the release as storescope's `--broker` option takes it.
    pub fn release_name(&self) -> String {
        format!("{}-{}", self.broker.name(), self.release)
    }

    pub fn history_name(&self) -> Option<String> {
        let names: Vec<_> = self.history.as_ref()?.iter().map(|it| it.name()).collect();
        Some(if names.is_empty() {
            "new".into()
        } else {
            names.join("+")
        })
    }

    pub fn name(&self) -> String {
        let mut parts = vec![self.release_name(), self.topology.name().into()];
        parts.extend(self.history_name());
        parts.join("-")
    }

    /// Returns the number of nodes that store messages, which is also the number of copies.
    pub fn nodes(&self) -> usize {
        use Topology::*;
        match (self.topology, self.broker) {
            (Single | Separate | Disks, _) => 1,
            (DLedger | Dedicated, _) | (Replicated, Broker::Kafka) => 3,
            (Replicated | ZooKeeper | Shrunken | Controller, _) => 2,
        }
    }

    /// Returns the nodes that a plan trial may damage.
    pub fn damageable_nodes(&self) -> Range<usize> {
        match self.broker {
            Broker::RocketMq => 0..self.nodes().min(2),
            Broker::Kafka => 0..1,
        }
    }

    /// Returns true if the other nodes elect a leader while the damaged one is down.
    pub fn fails_over(&self) -> bool {
        match self.topology {
            Topology::Replicated => self.broker == Broker::Kafka,
            Topology::ZooKeeper | Topology::DLedger | Topology::Controller => true,
            _ => false,
        }
    }

    pub fn has_separate_controller(&self) -> bool {
        matches!(
            self.topology,
            Topology::Separate | Topology::Shrunken | Topology::Dedicated
        )
    }

    pub fn has_metadata_directory(&self) -> bool {
        match self.topology {
            Topology::Replicated => self.has(Past::DynamicQuorum),
            topology => topology == Topology::Separate,
        }
    }

    /// Returns the directories in the folder of a node. Those that hold messages come first.
    pub fn directories(&self, folder: &Path) -> Vec<PathBuf> {
        let mut directories = self.data_directories(folder);
        if self.is_drawn() && self.has_metadata_directory() {
            directories.push(folder.join("meta"));
        }
        directories
    }

    pub fn data_directories(&self, folder: &Path) -> Vec<PathBuf> {
        let names: &[&str] = match self.broker {
            _ if !self.is_drawn() => return vec![folder.to_owned()],
            Broker::RocketMq => &["store"],
            _ if self.topology == Topology::Disks || self.has(Past::TwoDisks) => {
                &["disk1", "disk2"]
            }
            Broker::Kafka => &["data"],
        };
        names.iter().map(|name| folder.join(name)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_seeds_of_a_draw_share_few_layouts_that_cover_everything() -> Result<()> {
        let releases: [&[&str]; 2] = [&["4.9.7", "5.3.3"], &["3.9.2", "4.4.0"]];
        for (broker, releases) in [Broker::RocketMq, Broker::Kafka].into_iter().zip(releases) {
            for draw in 0..50 {
                let seeds = draw * SEEDS_PER_DRAW..(draw + 1) * SEEDS_PER_DRAW;
                let drawn = seeds.map(|seed| Setup::draw(broker, releases, None, seed));
                let setups = drawn.collect::<Result<Vec<_>>>()?;
                assert!(
                    setups
                        .iter()
                        .map(Setup::name)
                        .collect::<BTreeSet<_>>()
                        .len()
                        <= 6
                );
                assert!(setups.iter().all(|it| it.topology.runs_on(&it.release)));
                for topology in Topology::of_draw(broker) {
                    assert!(setups.iter().any(|setup| setup.topology == *topology));
                }
                for past in Past::ALL {
                    let is_drawn = setups.iter().any(|setup| setup.has(past));
                    assert_eq!(is_drawn, past.fits(broker, Topology::Single));
                }
            }
        }
        Ok(())
    }

    #[test]
    fn a_topology_that_the_release_lacks_is_an_error() {
        for topology in [Topology::ZooKeeper, Topology::DLedger] {
            assert!(Setup::draw(Broker::Kafka, &["4.4.0"], Some(topology), 1).is_err());
        }
    }
}
