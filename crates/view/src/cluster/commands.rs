//! Builds the commands in the steps for a cluster.

use super::words::{ClusterWords, NODE_PLACEHOLDER, split_host};
use crate::browse::message_export::ExportRequest;
use crate::summary::{CommandEffect, Invocation, ShellCommand};
use storescope_language::escape::shell_word;

const CLUSTER_OPTIONS: [&str; 4] = ["--rsh", "--remote-program", "--timeout", "--gone"];

impl ClusterWords<'_> {
    /// Returns the storescope command `name` for the host of one node.
    pub(super) fn command_on_node(&self, node: usize, name: &'static str) -> ShellCommand {
        self.invocation_on_node(node).command(name, &[])
    }

    /// Returns the command that exports messages from one node into `file`.
    pub(super) fn export_on_node(
        &self,
        node: usize,
        request: ExportRequest,
        file: &str,
    ) -> ShellCommand {
        let own = self.invocation_on_node(node);
        let mut command = own.export_command(request, file);
        command.leave_out(&own.earlier_exports);
        if let Some(CommandEffect::Export(export)) = &mut command.effect {
            export.node = Some(node);
        }
        command
    }

    /// A command on the host of one node takes neither a host name nor `--rsh`.
    fn invocation_on_node(&self, node: usize) -> Invocation {
        let mut own = self.invocation.clone();
        own.paths = vec![match self.invocation.paths.get(node) {
            Some(address) if address != NODE_PLACEHOLDER => split_host(address)
                .map_or(address.as_str(), |(_, path)| path.trim_start_matches("~/"))
                .to_owned(),
            _ => Invocation::PLACEHOLDER.to_owned(),
        }];
        own.options
            .retain(|(option, _)| !CLUSTER_OPTIONS.contains(&option.as_str()));
        let address = self.invocation.paths.get(node);
        if address.is_none_or(|address| split_host(address).is_some()) {
            // The files in this host's folder are not on the node's.
            own.existing_outputs.clear();
            own.earlier_exports.clear();
        }
        own
    }
}

/// Returns the command that elects a leader for each of the `partitions` that has none, even if it
/// is not in sync.
pub(super) fn unclean_election(partitions: &[String]) -> ShellCommand {
    let partitions = partitions.iter().filter_map(|name| name.rsplit_once('-'));
    let entries = partitions.enumerate().map(|(index, (topic, number))| {
        let separator = if index == 0 { "" } else { "," };
        let topic = serde_json::Value::from(topic);
        shell_word(&format!(
            r#"{separator}{{"topic":{topic},"partition":{number}}}"#
        ))
    });
    let mut words = vec![r#"printf %s '{"partitions":['"#.to_owned()];
    words.extend(entries);
    let rest = [
        "']}' > elect.json &&",
        "kafka-leader-election.sh",
        "--bootstrap-server HOST:PORT",
        "--election-type unclean",
        "--path-to-json-file elect.json",
    ];
    words.extend(rest.map(str::to_owned));
    ShellCommand::of_tool(words)
}

/// Like [`unclean_election`], for every partition that has no leader.
pub(super) fn unclean_election_of_all() -> ShellCommand {
    let words = [
        "kafka-leader-election.sh",
        "--bootstrap-server HOST:PORT",
        "--election-type unclean",
        "--all-topic-partitions",
    ];
    ShellCommand::of_tool(words.map(str::to_owned).into())
}

/// Returns the command that lets `topic` accept `acks=all` writes with this many `replicas`.
pub(super) fn lower_min_in_sync(topic: &str, replicas: usize) -> ShellCommand {
    let words = [
        "kafka-configs.sh",
        "--bootstrap-server HOST:PORT",
        "--alter",
        "--entity-type topics",
        &format!("--entity-name {}", shell_word(topic)),
        &format!("--add-config min.insync.replicas={replicas}"),
    ];
    ShellCommand::of_tool(words.map(str::to_owned).into())
}
