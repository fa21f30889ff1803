//! What a seed selects: the layout, each node's moments of writeback, and further faults.

use super::{loss::Loss, routine::Routine};
use crate::{
    Result,
    live::{
        damage::{Damage, Target},
        layout::{Past, Setup, Topology},
    },
    oracle::Broker,
};
use fastrand::Rng;
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
    time::Duration,
};

const LAYOUTS: [(Broker, Topology, Option<Past>); 8] = [
    (Broker::Kafka, Topology::Replicated, None),
    (Broker::RocketMq, Topology::Replicated, None),
    (
        Broker::Kafka,
        Topology::Replicated,
        Some(Past::DynamicQuorum),
    ),
    (
        Broker::RocketMq,
        Topology::Replicated,
        Some(Past::SyncMaster),
    ),
    (Broker::Kafka, Topology::Dedicated, None),
    (Broker::RocketMq, Topology::DLedger, None),
    (Broker::Kafka, Topology::ZooKeeper, None),
    (Broker::RocketMq, Topology::Controller, None),
];
const EARLIER_OUTAGES: [Option<Past>; 4] = [
    None,
    None,
    Some(Past::Failover),
    Some(Past::UnrepairedRestart),
];
pub const CUTS_PER_CLUSTER: u32 = 4;
pub const SEEDS_PER_BLOCK: u32 = CUTS_PER_CLUSTER * LAYOUTS.len() as u32;
/// The traffic runs for this long before each cut.
pub const TRAFFIC_TIME: Duration = Duration::from_secs(5);
const FAULTS_PER_NODE: usize = 2;
const FAULTS: [Damage; 4] = [
    Damage::ZeroedPage(Target::Message),
    Damage::FlippedBit(Target::Message),
    Damage::FlippedBit(Target::TransactionDecision),
    Damage::TornTail,
];

pub fn layout(seed: u32) -> (Broker, Topology) {
    let (broker, topology, _) = LAYOUTS[index_of_layout(seed)];
    (broker, topology)
}

fn index_of_layout(seed: u32) -> usize {
    (seed / CUTS_PER_CLUSTER) as usize % LAYOUTS.len()
}

/// Returns the seeds whose cuts are taken from the same running cluster as that of `seed`.
pub fn seeds_of_cluster(seed: u32) -> Range<u32> {
    let first = seed - seed % CUTS_PER_CLUSTER;
    first..first.saturating_add(CUTS_PER_CLUSTER)
}

/// The first seed of a cluster draws its release and its history.
pub fn setup(releases: &[&str], seed: u32) -> Result<Setup> {
    let (broker, topology, feature) = LAYOUTS[index_of_layout(seed)];
    let mut random = Rng::with_seed(!u64::from(seeds_of_cluster(seed).start));
    let turn = random.usize(..releases.len());
    let mut in_turn = releases[turn..].iter().chain(releases);
    let release = in_turn.find(|release| topology.runs_on(release));
    let release =
        release.ok_or_else(|| format!("no --release has the topology {}", topology.name()))?;
    let mut setup = Setup {
        broker,
        release: (*release).into(),
        topology,
        history: None,
    };
    let mut history = BTreeSet::from([Past::PowerCuts]);
    history.extend((broker == Broker::Kafka).then_some(Past::Compaction));
    history.extend(setup.can_run_workloads().then_some(Past::Tiered));
    history.extend(feature);
    let is_dynamic = topology == Topology::Dedicated && random.bool();
    history.extend(is_dynamic.then_some(Past::DynamicQuorum));
    history.extend(EARLIER_OUTAGES[random.usize(..EARLIER_OUTAGES.len())]);
    history.extend((broker == Broker::Kafka && random.bool()).then_some(Past::TwoDisks));
    setup.history = Some(history);
    Ok(setup)
}

pub struct Writeback {
    /// The time is measured from the start of the [`TRAFFIC_TIME`].
    pub at: Duration,
    pub node: usize,
    /// The kernel writes each file at its own time, so a cut can find only some of them written.
    pub is_partial: bool,
}

pub struct Scenario {
    /// This node has a clean shutdown, and the others run on until the cut.
    pub stopped: Option<usize>,
    /// These are sorted by time.
    pub writebacks: Vec<Writeback>,
    /// Each element is a node and one of its faults.
    pub faults: Vec<(usize, Damage)>,
    /// The cut waits for the next commit log file, and then for this long.
    pub after_roll: Option<Duration>,
    pub losses: BTreeMap<usize, Loss>,
    /// Supervisors start the nodes under `guard` before the operator arrives.
    pub starts_unrepaired: bool,
    /// The repaired cluster goes through this.
    pub routine: Option<Routine>,
}

impl Scenario {
    /// The cuts of a cluster damage no node, one and two. Before the last cut, a node stops. The
    /// first cut has a routine instead of losses.
    pub fn draw(setup: &Setup, seed: u32) -> Self {
        let mut random = Rng::with_seed(seed.into());
        if setup.nodes() == 1 {
            return Self::of_single_node(&mut random, seed % 2 == 1);
        }
        let turn = seed % CUTS_PER_CLUSTER;
        // The clients need Kafka's last node and RocketMQ's first.
        let stopped = (turn == CUTS_PER_CLUSTER - 1).then(|| {
            random.usize(..setup.nodes() - 1) + usize::from(setup.broker == Broker::RocketMq)
        });
        let mut writebacks = Vec::new();
        for node in 0..setup.nodes() {
            for is_partial in [false, true] {
                let at = TRAFFIC_TIME.mul_f64(random.f64());
                writebacks.push(Writeback {
                    at,
                    node,
                    is_partial,
                });
            }
        }
        writebacks.sort_by_key(|writeback| writeback.at);

        let mut damaged: Vec<_> = (0..setup.nodes())
            .filter(|&node| Some(node) != stopped)
            .collect();
        random.shuffle(&mut damaged);
        damaged.truncate(stopped.map_or(turn as usize, |_| random.usize(..2)));
        let faults = damaged.into_iter().flat_map(|node| [node; FAULTS_PER_NODE]);
        let faults = faults
            .map(|node| (node, FAULTS[random.usize(..FAULTS.len())]))
            .collect();
        Self {
            stopped,
            writebacks,
            faults,
            after_roll: None,
            losses: match turn {
                0 => BTreeMap::new(),
                _ => Loss::draw(setup, &mut random),
            },
            starts_unrepaired: random.u8(..3) == 0,
            routine: random.choice(Routine::ALL).filter(|_| turn == 0),
        }
    }

    /// Nothing is damaged, and only the broker and the kernel write the entire disk back.
    fn of_single_node(random: &mut Rng, follows_roll: bool) -> Self {
        let writeback = Writeback {
            at: TRAFFIC_TIME.mul_f64(random.f64()),
            node: 0,
            is_partial: true,
        };
        Self {
            stopped: None,
            writebacks: random.bool().then_some(writeback).into_iter().collect(),
            faults: Vec::new(),
            after_roll: follows_roll.then(|| TRAFFIC_TIME.mul_f64(random.f64())),
            losses: BTreeMap::new(),
            starts_unrepaired: false,
            routine: None,
        }
    }

    pub fn gone_node(&self) -> Option<usize> {
        let found = self.losses.iter().find(|(_, loss)| **loss == Loss::Life);
        found.map(|(node, _)| *node)
    }

    pub fn has_lost_messages(&self, node: usize) -> bool {
        matches!(self.losses.get(&node), Some(Loss::Data | Loss::Life))
    }

    pub fn describe(&self) -> String {
        let damaged: BTreeSet<_> = self.faults.iter().map(|(node, _)| node).collect();
        let mut parts: Vec<_> = damaged
            .iter()
            .map(|node| format!("{node} damaged"))
            .collect();
        parts.extend(self.stopped.map(|node| format!("{node} stopped")));
        let losses = self.losses.iter();
        parts.extend(losses.map(|(node, loss)| format!("{node} {}", loss.name())));
        parts.extend(self.starts_unrepaired.then(|| "guard first".into()));
        parts.extend(self.routine.map(|it| format!("then {}", it.name())));
        parts.extend(
            self.after_roll
                .map(|time| format!("{:.1} s after a roll", time.as_secs_f64())),
        );
        if parts.is_empty() {
            "-".into()
        } else {
            parts.join(", ")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_seeds_draw_every_fault_and_always_leave_one_broker_its_files() -> Result<()> {
        let releases = ["3.9.2", "4.1.1"];
        let (mut histories, mut faults) = (BTreeSet::new(), String::new());
        for seed in 0..4 * SEEDS_PER_BLOCK {
            let drawn = setup(&releases, seed)?;
            assert_eq!(drawn, setup(&releases, seeds_of_cluster(seed).start)?);
            let scenario = Scenario::draw(&drawn, seed);
            assert!((0..drawn.nodes()).any(|node| !scenario.losses.contains_key(&node)));
            assert_eq!(scenario.stopped.is_some(), seed % CUTS_PER_CLUSTER == 3);
            faults += &scenario.describe();
            histories.extend(drawn.history.into_iter().flatten());
        }
        use Past::*;
        let expected = [
            Tiered,
            DynamicQuorum,
            TwoDisks,
            SyncMaster,
            Failover,
            UnrepairedRestart,
        ];
        assert!(histories.is_superset(&expected.into()));
        let losses = [Loss::Metadata, Loss::Data, Loss::Life].map(Loss::name);
        for name in losses.into_iter().chain(Routine::ALL.map(Routine::name)) {
            assert!(faults.contains(name), "{name}");
        }
        Ok(())
    }
}
