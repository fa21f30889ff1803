//! Provides the brokers' command-line tools, and runs the advice's commands with them.

use super::{cluster::Cluster, files, layout::Setup};
use crate::{Result, oracle::Broker};
use std::{
    fs,
    path::Path,
    process::Command,
    time::{Duration, Instant},
};

pub const NAME_SERVER: &str = "127.0.0.1:9876";

/// Each element is a script of Kafka's distribution, and its class in `org.apache.kafka.tools`.
const KAFKA_TOOLS: &[(&str, &str)] = &[
    (
        "kafka-consumer-groups.sh",
        "consumer.group.ConsumerGroupCommand",
    ),
    ("kafka-get-offsets.sh", "GetOffsetShell"),
    ("kafka-leader-election.sh", "LeaderElectionCommand"),
    ("kafka-metadata-quorum.sh", "MetadataQuorumCommand"),
    ("kafka-share-groups.sh", "consumer.group.ShareGroupCommand"),
    ("kafka-topics.sh", "TopicCommand"),
    ("kafka-transactions.sh", "TransactionsCommand"),
];
const ROCKETMQ_TOOLS: &[(&str, &str)] = &[("mqadmin", "command.MQAdminStartup")];

/// `mqadmin` and `kafka-consumer-groups.sh` exit with 0 after they print one of these.
const FAILURE_TEXTS: [&str; 3] = ["command failed", "Error: ", "not exist."];
/// A command is repeated after these. Kafka refuses to reset a group until its members from before
/// the crash expire, after 45 s. On a busy host, its tool can also miss its own limit of 5 s.
const TRANSIENT_TEXTS: [&str; 4] = [
    "fewer in-sync replicas than required",
    "can only be reset if the group",
    "is not empty",
    "TimeoutException",
];
const RETRY_TIME: Duration = Duration::from_secs(90);

/// Returns the addresses of all Kafka nodes.
pub fn bootstrap_servers(setup: &Setup) -> String {
    let address = |id| format!("127.0.0.1:{}", 9090 + 2 * id);
    Vec::from_iter((1..=setup.nodes()).map(address)).join(",")
}

/// A command can first write the file that its tool reads.
pub fn is_tool_command(line: &str) -> bool {
    let mut parts = line.split(" && ");
    parts.any(|part| part.starts_with("mqadmin ") || part.starts_with("kafka-"))
}

/// Quotes a word for the shell.
pub fn quote(word: &str) -> String {
    format!("'{}'", word.replace('\'', r"'\''"))
}

/// Writes a script for each tool into `bin`, because Maven has only the tools' classes.
pub fn write_scripts(broker: Broker, java_arguments: &[String], bin: &Path) -> Result<()> {
    if bin.exists() {
        return Ok(());
    }
    fs::create_dir_all(bin)?;
    let java = Vec::from_iter(java_arguments.iter().map(|it| quote(it))).join(" ");
    let tools = match broker {
        Broker::RocketMq => ROCKETMQ_TOOLS,
        Broker::Kafka => KAFKA_TOOLS,
    };
    for (name, class) in tools {
        let class = format!("org.apache.{}.tools.{class}", broker.name());
        let script = format!("#!/bin/sh\nexec java {java} {class} \"$@\"\n");
        fs::write(bin.join(name), script)?;
    }
    files::output_of(Command::new("chmod").args(["-R", "a+rx"]).arg(bin)).map(drop)
}

/// Fills in the placeholders and runs each command. The error names the first one that fails.
pub fn carry_out(cluster: &Cluster, setup: &Setup, commands: &[String]) -> Result<()> {
    if commands.is_empty() {
        return Ok(());
    }
    let address = match setup.broker {
        Broker::RocketMq => find_master(cluster)?,
        Broker::Kafka => bootstrap_servers(setup),
    };
    for (number, command) in (1..).zip(commands) {
        let line = command.replace("NAMESRV", NAME_SERVER);
        let line = line.replace("HOST:PORT", &address);
        let deadline = Instant::now() + RETRY_TIME;
        loop {
            let mut tool = cluster.start_shell(&line, &format!("command{number}"))?;
            let (status, output) = tool.wait()?;
            let has_any = |texts: &[&str]| texts.iter().any(|text| output.contains(text));
            if status.success() && !has_any(&FAILURE_TEXTS) {
                break;
            }
            if !has_any(&TRANSIENT_TEXTS) || Instant::now() > deadline {
                return Err(tool.failure(&format!("of `{line}` failed")));
            }
        }
    }
    Ok(())
}

/// Asks the name server, because an election can have moved the master. A restarted broker can be
/// absent there until its next heartbeat.
fn find_master(cluster: &Cluster) -> Result<String> {
    let line = format!("mqadmin clusterList -n {NAME_SERVER}");
    let address = |row: &str| match Vec::from_iter(row.split_whitespace())[..] {
        [_, _, "0", address, ..] => Some(address.to_owned()),
        _ => None,
    };
    let deadline = Instant::now() + RETRY_TIME;
    loop {
        let mut tool = cluster.start_shell(&line, "cluster-list")?;
        if let Some(master) = tool.wait()?.1.lines().find_map(address) {
            return Ok(master);
        }
        if Instant::now() > deadline {
            return Err(tool.failure("lists no master"));
        }
    }
}
