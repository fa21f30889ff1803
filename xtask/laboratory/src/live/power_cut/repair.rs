//! Asks `replicas` about all hosts through ssh, and follows the steps that come before the start.

use super::{
    host::Host,
    ssh::{self, REMOTE_SHELL},
    stuck_slave,
};
use crate::{
    Result,
    live::{
        admin::quote,
        cluster::{COORDINATOR_CONF, Cluster},
        cluster_advice::{self, ClusterAdvice},
        files,
        layout::{Setup, Topology},
        records,
        salvage::export,
        sandbox,
    },
    oracle::Broker,
};
use std::{
    collections::BTreeSet,
    fs,
    path::{self, Path},
    process::Command,
};

const UNCLEAN_MASTER: &str = "enableElectUncleanMaster=true";
/// A note has these words, for nodes that run under `guard`.
const RELEASE_GUARD: &str = "has recorded that the copies are equal";
const COPY_TO_MASTER: &str = "with a copy of the entire store";
const COPY_A_STORE: &str = "Give it a copy of the most complete store";

#[derive(Default)]
pub struct Repair {
    /// This is the exit status of `repair`, or `None` if the steps have no repair.
    pub status: Option<i32>,
    /// These are the problems and steps of the last answer.
    pub sentences: Vec<String>,
    /// The operator runs these after the startup.
    pub tool_commands: Vec<String>,
    /// The operator runs these before the last nodes start.
    pub early_commands: Vec<String>,
    /// These are the ids of the messages in the undo folders.
    pub exported: BTreeSet<String>,
    /// The steps say to start this host before the others.
    pub first_host: Option<usize>,
    /// The steps say that this host may need a token.
    pub allows_token: bool,
    pub warns_of_stuck_slave: bool,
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
    let call_on_host = |arguments: &str, statuses: &[i32]| -> Result<String> {
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("exec {program} {arguments}")]);
        files::output_with_status(shell.current_dir(&hosts[0].home), statuses)
    };
    let carry_out = |arguments: &str| call_on_host(arguments, &[0, 1]).map(drop);
    let export = |answer: &ClusterAdvice| answer.export_commands().try_for_each(carry_out);
    let node = |host: &Host| quote(&format!("{}:{}", host.name, host.conf.display()));
    let mut question = format!(
        "replicas {} --rsh {} --remote-program {program} --broker {}",
        hosts.iter().map(node).collect::<Vec<_>>().join(" "),
        quote(REMOTE_SHELL),
        setup.release_name()
    );
    question.extend(gone.map(|node| format!(" --gone {}", id_of(setup, node))));
    let mut first = call("replicas", &question);
    if first.is_err() && fs::read_to_string(folder.join("replicas.log"))?.contains(COPY_A_STORE) {
        copy_to_empty_nodes(hosts)?;
        first = call("replicas-copied", &question);
    }
    let (_, mut comparison) = first?;
    if comparison.has_step_with("kafka-storage.sh format") {
        for host in hosts {
            cluster.format_again(&host.conf.to_string_lossy())?;
        }
        (_, comparison) = call("replicas-formatted", &question)?;
    }
    if comparison.has_step_with(COPY_TO_MASTER) {
        copy_to_empty_nodes(hosts)?;
        (_, comparison) = call("replicas-copied", &question)?;
    }
    export(&comparison)?;
    let release =
        question.replacen("replicas", "repair --all-nodes", 1) + " --in-place --undo undo";
    let release = comparison.says(RELEASE_GUARD).then_some(release.as_str());
    let printed = comparison.repair_command().or(release);
    let (status, answer) = printed
        .map(|line| call("repair", line))
        .transpose()?
        .unzip();
    answer.iter().try_for_each(export)?;
    let answer = answer.unwrap_or(comparison);
    if answer.has_step_with("set brokerId=0") {
        hosts[0].change_settings("brokerId=0\nbrokerRole=ASYNC_MASTER")?;
    }
    if answer.has_step_with("Set brokerRole=ASYNC_MASTER") {
        hosts[0].change_settings("brokerRole=ASYNC_MASTER")?;
    }
    if answer.says(UNCLEAN_MASTER) {
        let conf = folder.join(COORDINATOR_CONF);
        fs::write(&conf, fs::read_to_string(&conf)? + UNCLEAN_MASTER)?;
    }
    if !answer.has_step_with("Start ") {
        return Err("no step starts the nodes".into());
    }
    let mut tool_commands = Vec::new();
    for arguments in answer.commands_for_one_node() {
        let own = call_on_host(&format!("{arguments} --backup none --json"), &[0, 1, 2])?;
        let own: ClusterAdvice = serde_json::from_str(&own)?;
        export(&own)?;
        own.own_repair_commands().try_for_each(carry_out)?;
        tool_commands.extend(own.tool_commands());
    }
    tool_commands.extend(answer.tool_commands());
    let is_early = |line: &mut String| line.contains("--all-topic-partitions");
    let early_commands = tool_commands.extract_if(.., is_early).collect();
    let starts_last = |host: &Host| answer.has_step_with(&format!("Start {} last", host.name));
    let starts_first = |host: &Host| answer.has_step_with(&format!("Start {} first", host.name));
    Ok(Repair {
        status,
        allows_token: answer.says("token that guard prints"),
        first_host: (hosts.iter().position(starts_first))
            .or_else(|| hosts.iter().position(|host| !starts_last(host))),
        warns_of_stuck_slave: answer.says(stuck_slave::SYMPTOM),
        sentences: answer.sentences(),
        tool_commands,
        early_commands,
        exported: exported(folder, hosts)?,
    })
}

/// The last host has the most complete store.
fn copy_to_empty_nodes(hosts: &[Host]) -> Result<()> {
    let store = |host: &Host| host.disk.join("store");
    let log = |host: &Host| host.name.replace("node", "dledger-n");
    let source = hosts.last().ok_or("there is no host")?;
    for host in hosts {
        let logs = records::read_store(Broker::RocketMq, &host.disk)?;
        if logs.iter().all(|log| log.records.is_empty()) {
            files::copy_store(&store(source), &store(host))?;
            if store(host).join(log(source)).exists() {
                fs::rename(store(host).join(log(source)), store(host).join(log(host)))?;
            }
            sandbox::give_to_broker(&host.disk)?;
        }
    }
    Ok(())
}

/// The incident folder is in `folder`, and the export of a fork on its host.
fn exported(folder: &Path, hosts: &[Host]) -> Result<BTreeSet<String>> {
    let mut ids = BTreeSet::new();
    let mut places = Vec::from_iter(hosts.iter().map(|host| host.home.clone()));
    for entry in fs::read_dir(folder)? {
        places.extend(Some(entry?.path()).filter(|it| it.join("incident.json").exists()));
    }
    for place in places {
        for line in cluster_advice::exported_lines(&place)?.lines() {
            ids.extend(export::id_of(&serde_json::from_str(line)?));
        }
    }
    Ok(ids)
}
