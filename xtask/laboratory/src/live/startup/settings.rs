//! Edits that operators make to `broker.conf` and `server.properties`, both sound and mistaken.

use crate::{live::settings::Settings, oracle::Broker};

/// Each entry is a line to set, or a key to remove. The number of entries is odd, so that every
/// entry meets both releases of a broker, which take turns.
const ROCKETMQ: &[&str] = &[
    "mappedFileSizeCommitLog=536870912",
    "mappedFileSizeCommitLog=1G",
    "namesrvAddr=127.0.0.1:9876,127.0.0.1:9877",
    "brokerRole=SLAVE",
    "messageDelayLevel=1s 5s 10s 30s 1m 1h 1d 1w",
    "mappedFileSizeConsumeQueue=300000",
    "listenPort=109110",
    "haListenPort=10911",
    "enableDLegerCommitLog=true",
    "timerPrecisionMs=100",
    "maxIndexNum=40000000",
    "namesrvAddr=127.0.0.1",
    "sendMessageThreadPoolNums=0",
    "enableControllerMode=true",
    "fileReservedTime=720 ",
    "storeType=defaultRocksDB",
    r"storeCheckpoint=D:\ums\checkpoint",
    "flushDiskType=SYNC",
    "aclEnable=true",
    "messageDelayLevel=1s,5s,10s,30s,1m",
    "deleteWhen=04:00",
    "brokerRole=SYNC_MASTER ",
    "diskMaxUsedSpaceRatio=0.85",
];

const KAFKA: &[&str] = &[
    "node.id=2",
    "log.retention.hours=168 # one week",
    "listeners=PLAINTEXT://127.0.0.1:9092",
    "zookeeper.connect=127.0.0.1:2181",
    "process.roles",
    "log.segment.bytes=524288",
    "advertised.listeners=PLAINTEXT://0.0.0.0:9092",
    "log.cleanup.policy=compact, delete",
    "controller.listener.names",
    "auto.create.topics.enable=no",
    "log.retention.hour=24",
    "inter.broker.listener.name=INTERNAL",
    "controller.quorum.voters=127.0.0.1:9093",
    "log.retention.bytes=107374182400 ",
    "replica.lag.time.max.ms=300",
    "authorizer.class.name=kafka.security.authorizer.AclAuthorizer",
    "inter.broker.protocol.version=3.5",
    "listeners=PLAINTEXT://127.0.0.1:9093,CONTROLLER://127.0.0.1:9093",
    "message.max.bytes=10MB",
    "controller.quorum.voters=1@127.0.0.1:9094",
    "broker.id=0",
    "compression.type=ZSTD",
    "process.roles=broker",
];

/// Makes the edit whose turn it is, and describes it.
pub fn change(broker: Broker, settings: &mut Settings, turn: usize) -> String {
    let edits = match broker {
        Broker::RocketMq => ROCKETMQ,
        Broker::Kafka => KAFKA,
    };
    let edit = edits[turn % edits.len()];
    match edit.split_once('=') {
        Some((key, value)) => {
            settings.insert(key.into(), value.into());
            format!("`{edit}`")
        }
        None => {
            settings.remove(edit);
            format!("removed `{edit}`")
        }
    }
}
