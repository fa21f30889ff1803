//! Measures `replicas` and `repair --all-nodes` on synthetic clusters: the cost on each host, the
//! bytes on each link, and the lines on the screen.

mod nodes;
pub mod relay;

use crate::{Result, usage, workspace};
use nodes::{Nodes, SETTINGS_FILE, Shape};
use relay::HostCost;
use std::{
    path::{self, Path},
    process::{Command, Stdio},
};

const BROKER: &str = "--broker=kafka-3.9.2";
const REPAIR: &str = "repair --all-nodes --in-place --undo undo";
/// Each node has 5 GiB, and lacks 200 MiB.
const LARGE: Shape = Shape {
    nodes: 3,
    partitions: 24,
    batches: 14_190,
    tail_batches: 800,
};

/// What one command has used and printed.
struct Run {
    hosts: Vec<HostCost>,
    /// The time includes the operator's process, the relays and the hosts.
    cpu_seconds: f64,
    lines: usize,
}

pub fn run(storescope: &Path) -> Result<()> {
    let storescope = path::absolute(storescope)?.display().to_string();
    let folder = workspace::target_dir()?.join("bench/cluster");
    measure_large(&storescope, &Nodes::generate(folder.clone(), LARGE)?)?;
    for (nodes, partitions) in [(3, 500), (6, 1000), (12, 2000)] {
        let shape = Shape {
            nodes,
            partitions,
            batches: 3,
            tail_batches: 1,
        };
        measure_growth(&storescope, &Nodes::generate(folder.clone(), shape)?)?;
    }
    Ok(())
}

fn measure_large(storescope: &str, nodes: &Nodes) -> Result<()> {
    let mut limits = Vec::new();
    for node in 0..nodes.shape.nodes {
        let host = nodes.host(node);
        let conf = format!("--conf={SETTINGS_FILE}");
        let recover = HostCost::of(
            &host,
            &[storescope, "recover", "--quick", "data", &conf, BROKER],
        )?;
        let pipeline = format!(
            "cat data/*/*.log | dd of=copy bs=1M count={} iflag=count_bytes,fullblock conv=fsync",
            nodes.missing_bytes(node)
        );
        let copying = HostCost::of(&host, &["sh", "-c", &pipeline])?.cpu_seconds;
        println!(
            "| 5 GiB, node {node}: `recover` | {:.1} CPU-seconds, {} MiB | |",
            recover.cpu_seconds, recover.memory_mib
        );
        println!("| 5 GiB, node {node}: a plain copy | {copying:.1} CPU-seconds | |");
        limits.push(2.0 * recover.cpu_seconds + copying);
    }
    let run = run_on(storescope, &format!("{REPAIR} --quick"), nodes)?;
    nodes.require_complete()?;
    for ((node, cost), limit) in (0..).zip(&run.hosts).zip(limits) {
        println!(
            "| 5 GiB, node {node}: the repair | {:.1} CPU-seconds, {} MiB | {limit:.1}, 400 |",
            cost.cpu_seconds, cost.memory_mib
        );
        for (direction, bytes, needed) in [
            ("received", cost.bytes_received, nodes.missing_bytes(node)),
            ("sent", cost.bytes_sent, nodes.donated_bytes(node)),
        ] {
            println!(
                "| 5 GiB, node {node}: {direction} | {:.2} MiB | {:.2} + 2 |",
                mib(bytes),
                mib(needed)
            );
        }
    }
    Ok(())
}

fn measure_growth(storescope: &str, nodes: &Nodes) -> Result<()> {
    for (command, arguments) in [("replicas", "replicas"), ("repair", REPAIR)] {
        let run = run_on(storescope, arguments, nodes)?;
        let name = format!(
            "{} nodes, {} partitions, `{command}`",
            nodes.shape.nodes, nodes.shape.partitions
        );
        let on_hosts: f64 = run.hosts.iter().map(|host| host.cpu_seconds).sum();
        let memory = run
            .hosts
            .iter()
            .map(|host| host.memory_mib)
            .fold(0, u64::max);
        let bytes = run
            .hosts
            .iter()
            .map(|host| host.bytes_received + host.bytes_sent);
        println!(
            "| {name}: CPU time | {:.1} s, {on_hosts:.1} s on the nodes | linear |",
            run.cpu_seconds
        );
        println!("| {name}: memory of a node | {memory} MiB | 400 |");
        println!(
            "| {name}: all links | {:.2} MiB | linear |",
            mib(bytes.sum())
        );
        println!("| {name}: screen | {} lines | 39 |", run.lines);
    }
    nodes.require_complete()
}

fn run_on(storescope: &str, arguments: &str, nodes: &Nodes) -> Result<Run> {
    let all = 0..nodes.shape.nodes;
    let mut command = Command::new(storescope);
    command
        .args(arguments.split(' '))
        .current_dir(&nodes.folder);
    command.args(
        all.clone()
            .map(|node| format!("{}:{SETTINGS_FILE}", Nodes::name(node))),
    );
    command.args([
        BROKER,
        "--remote-program",
        storescope,
        "--rsh",
        &relay::remote_shell()?,
    ]);
    let cpu_before = usage::of_children()?.cpu_time;
    let output = command.stderr(Stdio::inherit()).output()?;
    let screen = String::from_utf8_lossy(&output.stdout);
    if !matches!(output.status.code(), Some(0 | 1)) {
        return Err(format!(
            "storescope {arguments} failed ({})\n{screen}",
            output.status
        )
        .into());
    }
    Ok(Run {
        cpu_seconds: (usage::of_children()?.cpu_time - cpu_before).as_secs_f64(),
        hosts: all
            .map(|node| HostCost::take(&nodes.host(node)))
            .collect::<Result<_>>()?,
        lines: screen.lines().count(),
    })
}

fn mib(bytes: u64) -> f64 {
    bytes as f64 / f64::from(1 << 20)
}
