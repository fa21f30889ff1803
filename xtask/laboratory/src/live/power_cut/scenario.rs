//! What a seed selects: the layout, each node's moments of writeback, and further faults.

use crate::{
    Result,
    live::{
        damage::{Damage, Target},
        layout::{Past, Setup, Topology},
    },
    oracle::Broker,
};
use fastrand::Rng;
use std::{collections::BTreeSet, ops::Range, time::Duration};

const LAYOUTS: [(Broker, Topology); 5] = [
    (Broker::Kafka, Topology::Replicated),
    (Broker::Kafka, Topology::Dedicated),
    (Broker::Kafka, Topology::ZooKeeper),
    (Broker::RocketMq, Topology::Replicated),
    (Broker::RocketMq, Topology::DLedger),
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
    LAYOUTS[(seed / CUTS_PER_CLUSTER) as usize % LAYOUTS.len()]
}

/// Returns the seeds whose cuts are taken from the same running cluster as that of `seed`.
pub fn seeds_of_cluster(seed: u32) -> Range<u32> {
    let first = seed - seed % CUTS_PER_CLUSTER;
    first..first.saturating_add(CUTS_PER_CLUSTER)
}

/// Consecutive clusters take the releases in turn.
pub fn setup(releases: &[&str], seed: u32) -> Result<Setup> {
    let (broker, topology) = layout(seed);
    let turn = (seed / CUTS_PER_CLUSTER) as usize % releases.len();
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
}

impl Scenario {
    /// The cuts of a cluster damage no node, one and two. Before the last cut, a node stops.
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
        }
    }

    pub fn describe(&self) -> String {
        let damaged: BTreeSet<_> = self.faults.iter().map(|(node, _)| node).collect();
        let mut parts: Vec<_> = damaged
            .iter()
            .map(|node| format!("{node} damaged"))
            .collect();
        parts.extend(self.stopped.map(|node| format!("{node} stopped")));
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
    fn every_block_has_each_layout_with_a_stopped_node_and_one_with_tiered_storage() -> Result<()> {
        for block in 0..4 {
            let (mut with_stopped_node, mut is_tiered) = (Vec::new(), false);
            for seed in block * SEEDS_PER_BLOCK..(block + 1) * SEEDS_PER_BLOCK {
                let releases = ["3.9.2", "4.1.1"];
                let drawn = setup(&releases, seed)?;
                assert_eq!(drawn, setup(&releases, seeds_of_cluster(seed).start)?);
                is_tiered |= drawn.has(Past::Tiered);
                with_stopped_node
                    .extend(Scenario::draw(&drawn, seed).stopped.map(|_| layout(seed)));
            }
            assert_eq!(with_stopped_node, LAYOUTS);
            assert!(is_tiered);
        }
        Ok(())
    }
}
