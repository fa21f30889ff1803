//! The ways in which the trials damage the nodes of a replicated recording.

use crate::{
    Result,
    live::{
        cluster,
        damage::{Damage, Target},
        recording::Recording,
        records::{self, LogFile},
    },
    oracle::Broker,
};
use std::path::Path;

const ZEROED: Damage = Damage::ZeroedPage(Target::Message);
const FLIPPED: Damage = Damage::FlippedBit(Target::Message);

/// The part that a node played when the recording ended.
#[derive(Clone, Copy)]
enum Node {
    /// The leader of the partition, or the master.
    Leader,
    /// The follower that is in sync, or the slave.
    Follower,
    /// The Kafka node that was killed first, and lacks the end of every partition.
    Stale,
}

/// What happens between the damage and the question to storescope.
#[derive(Clone, Copy, PartialEq)]
pub enum Prelude {
    AllDown,
    /// All nodes but the stale one are running.
    OthersRun,
    /// The master has restarted alone and taken new traffic, and is down again.
    MasterRestarted,
}

pub struct Scenario {
    pub name: &'static str,
    pub prelude: Prelude,
    /// The Kafka partition that is damaged.
    partition: &'static str,
    damage: &'static [(Node, Damage)],
}

const fn scenario(
    name: &'static str,
    prelude: Prelude,
    partition: &'static str,
    damage: &'static [(Node, Damage)],
) -> Scenario {
    Scenario {
        name,
        prelude,
        partition,
        damage,
    }
}

#[rustfmt::skip]
const KAFKA: &[Scenario] = {
    use {Node::*, Prelude::*};
    &[
        scenario("stale node, the others run", OthersRun, "orders-0", &[(Stale, ZEROED)]),
        scenario("stale node's closed segment, the others run", OthersRun, "events-0",
            &[(Stale, Damage::ZeroedPage(Target::ClosedSegment))]),
        scenario("leader", AllDown, "orders-1", &[(Leader, ZEROED)]),
        scenario("leader and follower", AllDown, "clicks-0", &[(Leader, FLIPPED), (Follower, ZEROED)]),
        scenario("all three nodes", AllDown, "events-0",
            &[(Leader, ZEROED), (Follower, FLIPPED), (Stale, ZEROED)]),
        scenario("leader's tail and follower's marker", AllDown, "payments-0",
            &[(Leader, Damage::TornTail), (Follower, Damage::FlippedBit(Target::TransactionDecision))]),
    ]
};

#[rustfmt::skip]
const ROCKETMQ: &[Scenario] = {
    use {Node::*, Prelude::*};
    &[
        scenario("master", AllDown, "", &[(Leader, ZEROED)]),
        scenario("slave", AllDown, "", &[(Follower, FLIPPED)]),
        scenario("master and slave", AllDown, "", &[(Leader, FLIPPED), (Follower, ZEROED)]),
        scenario("master, restarted with new traffic", MasterRestarted, "", &[(Leader, ZEROED)]),
        scenario("master's tail", AllDown, "", &[(Leader, Damage::TornTail)]),
    ]
};

impl Scenario {
    fn all(broker: Broker) -> &'static [Self] {
        match broker {
            Broker::RocketMq => ROCKETMQ,
            Broker::Kafka => KAFKA,
        }
    }

    /// Consecutive seeds take the scenarios in turn.
    pub fn of(broker: Broker, seed: u32) -> &'static Self {
        let all = Self::all(broker);
        &all[seed as usize % all.len()]
    }

    /// Damages the stores in `folder`, and says exactly what was done.
    pub fn apply(&self, recording: &Recording, folder: &Path, seed: u32) -> Result<String> {
        let broker = recording.setup.broker;
        let leader = recording.traffic.leaders.get(self.partition).copied();
        let mut details = String::new();
        for (part, damage) in self.damage {
            let node = match (broker, part) {
                (Broker::RocketMq, Node::Follower) => 1,
                (Broker::RocketMq, _) | (_, Node::Stale) => 0,
                (_, Node::Leader) => leader.ok_or("the recording names no leader")?,
                // The two nodes that ran until the end have the indexes 1 and 2.
                (_, Node::Follower) => 3 - leader.ok_or("the recording names no leader")?,
            };
            let mut logs: Vec<LogFile> = records::read_store(broker, &recording.store(node))?;
            logs.retain(|log| log.path.starts_with(self.partition));
            let own_seed = seed.wrapping_mul(3).wrapping_add(node as u32);
            let detail = damage.apply(broker, &cluster::store_of(folder, node), &logs, own_seed)?;
            details += &format!("node {node}: {detail}\n");
        }
        Ok(details)
    }
}
