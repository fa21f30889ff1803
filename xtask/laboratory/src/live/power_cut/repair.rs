//! Asks `replicas` about all hosts through ssh, and runs the `repair` command that it prints.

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
        layout::Setup,
        salvage::export,
    },
};
use std::{
    collections::BTreeSet,
    fs,
    path::{self, Path},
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
}

/// Leaves each command, its answer and its log in `folder`.
pub fn run(
    program: &Path,
    setup: &Setup,
    cluster: &Cluster,
    folder: &Path,
    hosts: &[Host],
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
    let question = format!(
        "replicas {} --rsh {} --remote-program {program} --broker {}",
        hosts.iter().map(node).collect::<Vec<_>>().join(" "),
        quote(REMOTE_SHELL),
        setup.release_name()
    );
    let (_, comparison) = call("replicas", &question)?;
    let printed = comparison.repair_command();
    let (status, answer) = printed
        .map(|line| call("repair", line))
        .transpose()?
        .unzip();
    let answer = answer.unwrap_or(comparison);
    Ok(Repair {
        status,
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
