//! Asks `replicas` about all hosts through ssh, and follows the steps that come before the start.

use super::{
    host::Host,
    ssh::{self, REMOTE_SHELL},
};
use crate::{
    Result,
    live::{
        admin::quote,
        cluster::Cluster,
        cluster_advice::{self, ClusterAdvice},
        files,
        layout::{Setup, Topology},
        salvage::export,
    },
    oracle::Broker,
};
use std::{
    collections::BTreeSet,
    fs,
    path::{self, Path},
    process::Command,
};

#[derive(Default)]
pub struct Repair {
    /// This is the exit status of `repair`, or `None` if the steps have no repair.
    pub status: Option<i32>,
    /// These are the problems and steps of the last answer.
    pub sentences: Vec<String>,
    /// The operator runs these after the startup.
    pub tool_commands: Vec<String>,
    /// These are the ids of the messages in the undo folders.
    pub exported: BTreeSet<String>,
    /// The steps say to start this host before the others.
    pub first_host: Option<usize>,
}

/// Returns what `--gone` takes for a node.
fn id_of(setup: &Setup, node: usize) -> String {
    match (setup.broker, setup.topology) {
        (_, Topology::DLedger) => format!("n{node}"),
        (Broker::RocketMq, Topology::Replicated) => node.to_string(),
        _ => (node + 1).to_string(),
    }
}

/// Leaves each command, its answer and its log in `folder`.
pub fn run(
    program: &Path,
    setup: &Setup,
    cluster: &Cluster,
    folder: &Path,
    hosts: &[Host],
    gone: Option<usize>,
) -> Result<Repair> {
    let _servers = ssh::start_servers(cluster, folder, hosts)?;
    let program = quote(&path::absolute(program)?.to_string_lossy());
    let call = |name: &str, arguments: &str| -> Result<(i32, ClusterAdvice)> {
        let script = format!("exec {program} {arguments} --json >{name}.json </dev/null\n");
        fs::write(folder.join(format!("{name}.sh")), &script)?;
        let mut process = ssh::start_apart_from(hosts, cluster, &script, name)?;
        let status = process.wait_in_time()?;
        let answer = serde_json::from_slice(&fs::read(folder.join(format!("{name}.json")))?);
        match (status.code(), answer) {
            (Some(code @ 0..=2), Ok(answer)) => Ok((code, answer)),
            _ => Err(process.failure(&format!("of `{name}` gave no advice ({status})"))),
        }
    };
    let node = |host: &Host| quote(&format!("{}:{}", host.name, host.conf.display()));
    let mut question = format!(
        "replicas {} --rsh {} --remote-program {program} --broker {}",
        hosts.iter().map(node).collect::<Vec<_>>().join(" "),
        quote(REMOTE_SHELL),
        setup.release_name()
    );
    question.extend(gone.map(|node| format!(" --gone {}", id_of(setup, node))));
    let (_, mut comparison) = call("replicas", &question)?;
    if comparison.has_step_with("kafka-storage.sh format") {
        for host in hosts {
            cluster.format_again(&host.conf.to_string_lossy())?;
        }
        (_, comparison) = call("replicas-formatted", &question)?;
    }
    if comparison.has_step_with("set `brokerId=0`") {
        hosts[0].change_settings("brokerId=0\nbrokerRole=ASYNC_MASTER")?;
        (_, comparison) = call("replicas-promoted", &question)?;
    }
    for arguments in comparison.export_commands() {
        let mut export = Command::new("sh");
        export.args(["-c", &format!("exec {program} {arguments}")]);
        files::output_with_status(export.current_dir(&hosts[0].home), &[0, 1])?;
    }
    let printed = comparison.repair_command();
    let (status, answer) = printed
        .map(|line| call("repair", line))
        .transpose()?
        .unzip();
    let answer = answer.unwrap_or(comparison);
    if !answer.has_step_with("Start ") {
        return Err("the steps do not end with a start".into());
    }
    let starts_first = |host: &Host| answer.has_step_with(&format!("Start `{}:", host.name));
    Ok(Repair {
        status,
        first_host: hosts.iter().position(starts_first),
        sentences: answer.sentences(),
        tool_commands: answer.tool_commands(),
        exported: exported(hosts)?,
    })
}

fn exported(hosts: &[Host]) -> Result<BTreeSet<String>> {
    let mut ids = BTreeSet::new();
    for host in hosts {
        for line in cluster_advice::exported_lines(&host.home)?.lines() {
            ids.extend(export::id_of(&serde_json::from_str(line)?));
        }
    }
    Ok(ids)
}
