//! The ways in which a trial loses the metadata, and the settings of its nodes.

use super::super::layout::{Setup, Topology};
use crate::oracle::Broker;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Loss {
    LogGone,
    /// The separate metadata directory was formatted with another cluster id.
    Reformatted,
    /// A volume that this release wrote under ZooKeeper gets KRaft's settings.
    ZooKeeperVolume(&'static str),
    /// The broker has started without its metadata.
    Stray,
    /// A consumer has then come back, too.
    StrayWithSuccessors,
    ControllerWiped,
    ZooKeeperEmpty,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Quorum {
    Static,
    Dynamic,
    ZooKeeper,
}

#[derive(Clone, Copy)]
pub struct Scenario {
    pub loss: Loss,
    pub release: &'static str,
    pub quorum: Quorum,
}

pub const SEEDS_PER_BLOCK: u32 = 12;

const SCENARIOS: [(Loss, &str, Quorum); SEEDS_PER_BLOCK as usize] = [
    (Loss::LogGone, "3.4.0", Quorum::Static),
    (Loss::LogGone, "4.1.1", Quorum::Dynamic),
    (Loss::Reformatted, "3.9.2", Quorum::Static),
    (Loss::Reformatted, "4.4.0", Quorum::Dynamic),
    (Loss::ZooKeeperVolume("2.5.0"), "3.9.2", Quorum::Static),
    (Loss::ZooKeeperVolume("3.9.2"), "4.1.1", Quorum::Dynamic),
    (Loss::Stray, "3.9.2", Quorum::Static),
    (Loss::StrayWithSuccessors, "4.1.1", Quorum::Static),
    (Loss::ZooKeeperEmpty, "2.5.0", Quorum::ZooKeeper),
    (Loss::ZooKeeperEmpty, "3.9.2", Quorum::ZooKeeper),
    (Loss::ControllerWiped, "3.9.2", Quorum::Static),
    (Loss::ControllerWiped, "4.1.1", Quorum::Dynamic),
];

const BROKER_SETTINGS: &str = "\
log.dirs=data
advertised.listeners=PLAINTEXT://127.0.0.1:9092
offsets.topic.replication.factor=1
offsets.topic.num.partitions=2
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=2
group.initial.rebalance.delay.ms=0
broker.heartbeat.interval.ms=500
log.index.size.max.bytes=40960
log.cleaner.dedupe.buffer.size=4000000
log.cleaner.backoff.ms=500
log.initial.task.delay.ms=500
log.retention.check.interval.ms=500
";
const FOR_CLIENTS: &str = "PLAINTEXT://127.0.0.1:9092";
const CONTROLLER: &str = "127.0.0.1:9093";

impl Scenario {
    pub fn of(seed: u32) -> Self {
        let (loss, release, quorum) = SCENARIOS[(seed % SEEDS_PER_BLOCK) as usize];
        Self {
            loss,
            release,
            quorum,
        }
    }

    pub fn setup(self) -> Setup {
        Setup {
            broker: Broker::Kafka,
            release: self.release.to_owned(),
            topology: Topology::Single,
            history: None,
        }
    }

    /// Returns the broker that writes the records.
    pub fn before_loss(self) -> Self {
        match self.loss {
            Loss::ZooKeeperVolume(release) => Self {
                release,
                quorum: Quorum::ZooKeeper,
                ..self
            },
            _ => self,
        }
    }

    /// Returns the name and the settings of each node, in the order in which they start.
    pub fn nodes(self) -> Vec<(&'static str, String)> {
        let kraft = |roles: &str, id: u32, voter: u32| {
            let quorum = match self.quorum {
                Quorum::Dynamic => format!("bootstrap.servers={CONTROLLER}"),
                _ => format!("voters={voter}@{CONTROLLER}"),
            };
            format!(
                "process.roles={roles}\nnode.id={id}\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.{quorum}\n"
            )
        };
        let broker = format!("{BROKER_SETTINGS}listeners={FOR_CLIENTS}");
        let combined = format!(
            "{broker},CONTROLLER://{CONTROLLER}\n{}",
            kraft("broker,controller", 1, 1)
        );
        match (self.quorum, self.loss) {
            (Quorum::ZooKeeper, _) => vec![(
                "server",
                format!("{broker}\nbroker.id=1\nzookeeper.connect=127.0.0.1:2181\n"),
            )],
            (_, Loss::ControllerWiped) => vec![
                (
                    "controller",
                    format!(
                        "log.dirs=meta\nlisteners=CONTROLLER://{CONTROLLER}\n{}",
                        kraft("controller", 9, 9)
                    ),
                ),
                ("server", format!("{broker}\n{}", kraft("broker", 1, 9))),
            ],
            (_, Loss::Reformatted) => vec![("server", combined + "metadata.log.dir=meta\n")],
            _ => vec![("server", combined)],
        }
    }
}
