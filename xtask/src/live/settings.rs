//! The configuration of each node. Settings that are not listed here keep the broker's default.

use super::options::Setup;
use crate::oracle::Broker;
use std::{collections::BTreeMap, path::Path};

pub type Settings = BTreeMap<String, String>;

/// Returns the settings that an operator would have for the node with this zero-based index.
pub fn of_node(setup: &Setup, node: usize, store: &Path) -> Settings {
    let store = store.display();
    parse(&match setup.broker {
        Broker::RocketMq => format!(
            "brokerName=broker-a
             brokerId={node}
             brokerRole={role}
             namesrvAddr=127.0.0.1:9876
             brokerIP1=127.0.0.1
             brokerIP2=127.0.0.1
             listenPort={port}
             storePathRootDir={store}
             storePathCommitLog={store}/commitlog",
            role = if node == 0 { "ASYNC_MASTER" } else { "SLAVE" },
            port = 10911 + 10 * node,
        ),
        Broker::Kafka => {
            let nodes = setup.nodes();
            let voters: Vec<_> = (1..=nodes)
                .map(|id| format!("{id}@127.0.0.1:{}", 9091 + 2 * id))
                .collect();
            let id = node + 1;
            format!(
                "process.roles=broker,controller
                 node.id={id}
                 controller.quorum.voters={voters}
                 controller.listener.names=CONTROLLER
                 listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller_port}
                 log.dirs={store}
                 offsets.topic.replication.factor={nodes}
                 offsets.topic.num.partitions=3
                 transaction.state.log.replication.factor={nodes}
                 transaction.state.log.num.partitions=3
                 transaction.state.log.min.isr={min_isr}
                 min.insync.replicas={min_isr}
                 log.cleaner.dedupe.buffer.size=4194304",
                voters = voters.join(","),
                port = 9090 + 2 * id,
                controller_port = 9091 + 2 * id,
                min_isr = nodes.min(2),
            )
        }
    })
}

/// Returns the settings that make a store look after seconds as it would after minutes.
pub fn for_recording(broker: Broker) -> Settings {
    parse(match broker {
        Broker::RocketMq => "",
        // Without a recovery point, recovery would read the closed segments too.
        Broker::Kafka => {
            "log.initial.task.delay.ms=1000
             log.flush.offset.checkpoint.interval.ms=1000"
        }
    })
}

/// Returns the settings that make a restarted broker do in seconds what would take minutes.
pub fn for_restart(broker: Broker) -> Settings {
    parse(match broker {
        // The limit on checks grows with their frequency, so that no transaction is discarded.
        // The last two settings only save CPU time: 5.x busy-waits for one metrics interval, and
        // each timer flush scans the whole wheel.
        Broker::RocketMq => {
            "transactionCheckInterval=3000
             transactionTimeOut=1000
             transactionCheckMax=300
             transactionMetricFlushInterval=500
             timerFlushIntervalMs=60000"
        }
        // The transaction timeout check keeps its interval. If it ran before the node has
        // registered again, the coordinator would drop the markers of the aborted transactions.
        Broker::Kafka => {
            "log.initial.task.delay.ms=1000
             log.retention.check.interval.ms=1000"
        }
    })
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
