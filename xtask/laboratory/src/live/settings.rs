//! The configuration of each node. Settings that are not listed here keep the broker's default.

use super::layout::{Past, Setup, Topology};
use crate::{Result, oracle::Broker};
use std::{collections::BTreeMap, fs, path::Path};

pub type Settings = BTreeMap<String, String>;

const SEPARATE_CONTROLLER: &str = "controller.quorum.voters=9@127.0.0.1:9099
                                   controller.listener.names=CONTROLLER";

const LOCAL_TIERED_STORAGE: &str = "org.apache.kafka.server.log.remote.storage.LocalTieredStorage";
pub const REMOTE_FOLDER: &str = "remote";

/// Returns the settings that an operator would have for the node with this zero-based index.
pub fn of_node(setup: &Setup, node: usize, folder: &Path) -> Settings {
    let directories = setup.directories(folder);
    let directories: Vec<_> = directories
        .iter()
        .map(|it| it.display().to_string())
        .collect();
    match setup.broker {
        Broker::RocketMq => of_rocketmq_node(setup, node, &directories[0]),
        Broker::Kafka => of_kafka_node(setup, node, &directories),
    }
}

/// Writes the settings file into the folder of a node, where storescope should find it.
pub fn write_file(setup: &Setup, node: usize, folder: &Path) -> Result<()> {
    let text = to_text(&of_node(setup, node, folder));
    Ok(fs::write(folder.join(file_name(setup.broker)), text)?)
}

pub fn file_name(broker: Broker) -> &'static str {
    match broker {
        Broker::RocketMq => "broker.conf",
        Broker::Kafka => "server.properties",
    }
}

/// Returns the setting that names the directory of a node that has only one.
pub fn directory_key(broker: Broker) -> &'static str {
    match broker {
        Broker::RocketMq => "storePathRootDir",
        Broker::Kafka => "log.dirs",
    }
}

fn of_rocketmq_node(setup: &Setup, node: usize, store: &str) -> Settings {
    let mut all = parse(&format!(
        "brokerName=broker-a
         namesrvAddr=127.0.0.1:9876
         brokerIP1=127.0.0.1
         brokerIP2=127.0.0.1
         listenPort={port}
         storePathRootDir={store}
         storePathCommitLog={store}/commitlog",
        port = 10911 + 10 * node,
    ));
    all.extend(parse(&match setup.topology {
        Topology::DLedger => format!(
            "enableDLegerCommitLog=true
             dLegerGroup=broker-a
             dLegerPeers=n0-127.0.0.1:20911;n1-127.0.0.1:20912;n2-127.0.0.1:20913
             dLegerSelfId=n{node}
             timerWheelEnable=false
             reviveQueueNum=1"
        ),
        Topology::Controller => format!(
            "enableControllerMode=true
             controllerAddr=127.0.0.1:9878
             brokerId=-1
             brokerRole=SLAVE
             allAckInSyncStateSet=true
             haListenPort={}
             timerWheelEnable=false
             reviveQueueNum=1",
            10912 + 10 * node
        ),
        _ if node == 0 && setup.has(Past::SyncMaster) => {
            "brokerId=0\nbrokerRole=SYNC_MASTER".into()
        }
        _ if node == 0 => "brokerId=0\nbrokerRole=ASYNC_MASTER".into(),
        _ => format!("brokerId={node}\nbrokerRole=SLAVE"),
    }));
    if setup.is_drawn() {
        // The commit log rolls, and a script has few bytes to verify.
        all.extend(parse(
            "mappedFileSizeCommitLog=262144
             mappedFileSizeConsumeQueue=60000
             mappedFileSizeTimerLog=1048576
             maxHashSlotNum=5000
             maxIndexNum=50000",
        ));
    }
    all
}

fn of_kafka_node(setup: &Setup, node: usize, directories: &[String]) -> Settings {
    let (id, nodes) = (node + 1, setup.nodes());
    let listener = format!("PLAINTEXT://127.0.0.1:{}", 9090 + 2 * id);
    let mut all = parse(&format!(
        "listeners={listener}
         log.dirs={directories}
         default.replication.factor={nodes}
         offsets.topic.replication.factor={nodes}
         offsets.topic.num.partitions=3
         transaction.state.log.replication.factor={nodes}
         transaction.state.log.num.partitions=3
         transaction.state.log.min.isr={min_isr}
         min.insync.replicas={min_isr}
         log.cleaner.dedupe.buffer.size=4194304",
        directories = directories.join(","),
        min_isr = nodes.div_ceil(2),
    ));
    let controller = |id| format!("127.0.0.1:{}", 9091 + 2 * id);
    let voters = Vec::from_iter((1..=nodes).map(|id| format!("{id}@{}", controller(id))));
    all.extend(parse(&match setup.topology {
        Topology::ZooKeeper => format!("broker.id={id}\nzookeeper.connect=127.0.0.1:2181"),
        _ if setup.has_separate_controller() => {
            format!("process.roles=broker\nnode.id={id}\n{SEPARATE_CONTROLLER}")
        }
        _ => format!(
            "process.roles=broker,controller
             node.id={id}
             controller.quorum.voters={}
             controller.listener.names=CONTROLLER
             listeners={listener},CONTROLLER://{}",
            voters.join(","),
            controller(id)
        ),
    }));
    if setup.has(Past::Aged) {
        // Retention can only delete segments that have rolled, and metadata that has a snapshot.
        all.extend(parse(
            "log.roll.hours=48
             metadata.log.segment.ms=172800000
             metadata.log.max.record.bytes.between.snapshots=6000",
        ));
    }
    if setup.has(Past::Workloads) {
        all.extend(for_share_groups(nodes));
    }
    if setup.has(Past::Workloads) || setup.has(Past::Tiered) {
        all.extend(for_tiered_storage(nodes));
    }
    if let (true, [data @ .., metadata]) = (setup.has_metadata_directory(), directories)
        && !data.is_empty()
    {
        let data = data.join(",");
        all.extend(parse(&format!(
            "log.dirs={data}\nmetadata.log.dir={metadata}"
        )));
    }
    for_kind_of_quorum(setup, all)
}

/// A dynamic quorum's settings have only the addresses of its voters.
fn for_kind_of_quorum(setup: &Setup, mut all: Settings) -> Settings {
    if setup.has(Past::DynamicQuorum)
        && let Some(voters) = all.remove("controller.quorum.voters")
    {
        let addresses = voters.split(',').filter_map(|it| it.split('@').nth(1));
        let addresses = Vec::from_iter(addresses).join(",");
        all.insert("controller.quorum.bootstrap.servers".into(), addresses);
    }
    all
}

/// The members of a share group expire in 6 s.
fn for_share_groups(nodes: usize) -> Settings {
    parse(&format!(
        "share.coordinator.state.topic.replication.factor={nodes}
         share.coordinator.state.topic.min.isr={min_isr}
         share.coordinator.state.topic.num.partitions=1
         share.coordinator.snapshot.update.records.per.snapshot=20
         group.share.min.heartbeat.interval.ms=500
         group.share.heartbeat.interval.ms=500
         group.share.min.session.timeout.ms=6000
         group.share.session.timeout.ms=6000
         group.initial.rebalance.delay.ms=0",
        min_isr = nodes.div_ceil(2),
    ))
}

/// Remote storage is a folder in the working directory, so every run has its own copy. A jump of
/// the clock must not make the initialisation of the remote metadata time out.
fn for_tiered_storage(nodes: usize) -> Settings {
    parse(&format!(
        "remote.log.storage.system.enable=true
         remote.log.storage.manager.class.name={LOCAL_TIERED_STORAGE}
         remote.log.metadata.manager.listener.name=PLAINTEXT
         remote.log.manager.task.interval.ms=1000
         rsm.config.dir={REMOTE_FOLDER}
         rlmm.config.remote.log.metadata.topic.replication.factor={nodes}
         rlmm.config.remote.log.metadata.topic.num.partitions=1
         rlmm.config.remote.log.metadata.initialization.retry.max.timeout.ms=172800000"
    ))
}

/// Returns the settings of a second Kafka broker that joins the single node `first`.
pub fn of_added_broker(first: &Settings, directory: &Path) -> Settings {
    let mut all = first.clone();
    all.extend(parse(&format!(
        "process.roles=broker
         node.id=2
         listeners=PLAINTEXT://127.0.0.1:9094
         log.dirs={}",
        directory.display()
    )));
    all
}

/// Returns the settings of the name server, ZooKeeper or the separate controller, if there is one.
pub fn of_coordinator(setup: &Setup, directory: &Path) -> Settings {
    let directory = directory.display();
    let all = parse(&match (setup.broker, setup.topology) {
        (_, Topology::Controller) => format!(
            "listenPort=9876
             enableControllerInNamesrv=true
             controllerDLegerGroup=controllers
             controllerDLegerPeers=n0-127.0.0.1:9878
             controllerDLegerSelfId=n0
             controllerStorePath={directory}
             mappedFileSize=1048576"
        ),
        (Broker::RocketMq, _) => "listenPort=9876".into(),
        (_, Topology::ZooKeeper) => format!(
            "dataDir={directory}
             clientPort=2181
             clientPortAddress=127.0.0.1
             maxSessionTimeout=10000
             preAllocSize=64
             admin.enableServer=false
             4lw.commands.whitelist=dump"
        ),
        _ if setup.has_separate_controller() => format!(
            "process.roles=controller
             node.id=9
             listeners=CONTROLLER://127.0.0.1:9099
             log.dirs={directory}
             remote.log.storage.system.enable={}
             {SEPARATE_CONTROLLER}",
            setup.has(Past::Tiered)
        ),
        (Broker::Kafka, _) => String::new(),
    });
    for_kind_of_quorum(setup, all)
}

/// Returns the settings that make a store look after seconds as it would after minutes.
pub fn for_recording(setup: &Setup) -> Settings {
    parse(&match setup.broker {
        // Retention may run at any hour, and only DLedger has a preferred leader. The other
        // settings have the reasons given in `for_restart`.
        Broker::RocketMq => format!(
            "deleteWhen={}
             cleanResourceInterval=1000
             timerFlushIntervalMs=4000
             brokerFastFailureEnable=false
             osPageCacheBusyTimeOutMills=20000
             transactionMetricFlushInterval=500
             preferredLeaderId=n0",
            Vec::from_iter((0..24).map(|hour| format!("{hour:02}"))).join(";")
        ),
        // Without a recovery point, recovery would read the closed segments too.
        Broker::Kafka => "log.initial.task.delay.ms=1000
                          log.flush.offset.checkpoint.interval.ms=1000
                          log.retention.check.interval.ms=1000
                          log.cleaner.backoff.ms=1000"
            .into(),
    })
}

/// Returns the settings that let a broker catch up within seconds after its clock has jumped.
pub fn for_life(broker: Broker) -> Settings {
    parse(match broker {
        Broker::RocketMq => {
            "cleanResourceInterval=500
             deleteCommitLogFilesInterval=10
             deleteConsumeQueueFilesInterval=5
             registerNameServerPeriod=10000"
        }
        Broker::Kafka => {
            "log.retention.check.interval.ms=1000
             log.segment.delete.delay.ms=3000
             log.flush.start.offset.checkpoint.interval.ms=3000
             offsets.retention.check.interval.ms=3000
             producer.id.expiration.check.interval.ms=3000
             transaction.remove.expired.transaction.cleanup.interval.ms=3000
             group.initial.rebalance.delay.ms=0"
        }
    })
}

/// Returns the settings that make a restarted broker do in seconds what would take minutes.
pub fn for_restart(broker: Broker) -> Settings {
    parse(match broker {
        // The limit on checks grows with their frequency, so that no transaction is discarded.
        // The next two settings only save CPU time: 5.x busy-waits for one metrics interval, and
        // each timer flush scans the whole wheel. The last two keep a busy host from failing sends.
        Broker::RocketMq => {
            "transactionCheckInterval=3000
             transactionTimeOut=1000
             transactionCheckMax=300
             transactionMetricFlushInterval=500
             timerFlushIntervalMs=60000
             brokerFastFailureEnable=false
             osPageCacheBusyTimeOutMills=20000"
        }
        // The transaction timeout check keeps its interval. If it ran before the node has
        // registered again, the coordinator would drop the markers of the aborted transactions.
        Broker::Kafka => {
            "log.initial.task.delay.ms=1000
             log.retention.check.interval.ms=1000"
        }
    })
}

/// Returns further settings for nodes that restart in any order.
pub fn for_any_order(broker: Broker) -> Settings {
    parse(match broker {
        // A slave that starts before its master learns of it when it registers again.
        Broker::RocketMq => "registerNameServerPeriod=10000",
        Broker::Kafka => "",
    })
}

/// Returns further settings for a restart of RocketMQ nodes that elect their master.
pub fn for_election(damaged_node: usize) -> Settings {
    // A slave learns its master's address when it registers. Until the producer connects, every
    // transaction check stores each undecided message again.
    parse(&format!(
        "preferredLeaderId=n{damaged_node}
         registerNameServerPeriod=10000
         transactionCheckInterval=8000"
    ))
}

/// Collects the lines of the form `key=value`, which may be indented, and ignores all others.
pub fn parse(text: &str) -> Settings {
    let is_key =
        |key: &str| !key.is_empty() && key.chars().all(|c| c.is_ascii_alphanumeric() || c == '.');
    text.lines()
        .filter_map(|line| line.trim().split_once('='))
        .filter(|(key, _)| is_key(key))
        .map(|(key, value)| (key.to_owned(), value.to_owned()))
        .collect()
}

pub fn to_text(settings: &Settings) -> String {
    let lines = settings
        .iter()
        .map(|(key, value)| format!("{key}={value}\n"));
    lines.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_lines_that_hold_nothing_but_a_setting_count() {
        let printed = "The copy is ready\n  log.dirs=/a=b\nSet retention.ms=1 first\nx=1\n=2";
        assert_eq!(to_text(&parse(printed)), "log.dirs=/a=b\nx=1\n");
    }
}
