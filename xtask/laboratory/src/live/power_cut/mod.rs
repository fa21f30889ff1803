//! Power-cut trials: all nodes lose power, and one printed command repairs them through ssh.
//! A single node is left to `guard --repair` instead, in [`unattended`].

mod cut;
mod equality;
mod host;
mod loss;
mod rack;
mod repair;
mod routine;
mod scenario;
mod ssh;
mod startup;
mod stuck_slave;
mod survivors;
pub mod unattended;
mod verdict;

pub use scenario::{SEEDS_PER_BLOCK, layout, setup};

use super::{
    admin,
    cluster::{self, Cluster, EVENTS_FILE},
    events::Observation,
    files, in_parallel,
    java::Installation,
    layout::{Past, Setup},
    sandbox::{self, BROKER_USER},
    table::Row,
};
use crate::Result;
use cut::Cut;
use host::Host;
use startup::Startup;
use std::{collections::BTreeMap, fs, path::Path, thread, time::Duration};
use survivors::Survivors;
use verdict::Verdict;

pub const HEADER: &[&str] = &[
    "topology",
    "nodes",
    "each lacked",
    "held",
    "repair",
    "kept",
    "only exported",
    "only uncommitted",
];
/// By this time, Kafka's open transactions have timed out and RocketMQ's short delays are due.
const SHORTEST_OUTAGE: Duration = Duration::from_secs(60);

/// Records the cuts that the work folder lacks, and then runs the trials.
pub fn run(
    program: &Path,
    work: &Path,
    installations: &BTreeMap<String, Installation>,
    trials: &[(Setup, u32)],
    jobs: usize,
) -> Result<Vec<Row>> {
    let needs_ssh = trials.iter().any(|(setup, _)| setup.nodes() > 1);
    if sandbox::broker_user()?.is_none() || needs_ssh && !Path::new(ssh::SERVER).exists() {
        return Err("power cuts need root, and those of clusters also openssh-server".into());
    }
    let installed = |setup: &Setup| &installations[&setup.release_name()];
    let first_seed = |seed: &u32| scenario::seeds_of_cluster(*seed).start;
    let mut clusters: Vec<_> = trials
        .iter()
        .map(|(setup, seed)| (setup, first_seed(seed)))
        .collect();
    clusters.dedup();
    let recorded = in_parallel(&clusters, jobs, |&(setup, seed)| {
        let result = rack::record(work, setup, installed(setup), seed);
        (
            seed,
            result.map_err(|error| format!("cannot record: {error}")),
        )
    });
    let recorded: BTreeMap<_, _> = recorded.into_iter().collect();
    // The clusters take turns, so that an interrupted run has results for all of them.
    let mut trials = trials.to_vec();
    trials.sort_by_key(|(_, seed)| seed - first_seed(seed));
    Ok(in_parallel(&trials, jobs, |(setup, seed)| {
        let cut = Cut::new(work, setup, *seed);
        let folder = cut.folder.with_file_name(format!("trial-{seed}"));
        Row::of(setup, *seed, &folder, |row| {
            if setup.nodes() == 1 {
                recorded[&first_seed(seed)].clone()?;
                return unattended::run_trial(program, &cut, installed(setup), &folder, row);
            }
            row.cells
                .extend([describe(setup), cut.scenario().describe()]);
            recorded[&first_seed(seed)].clone()?;
            run_trial(program, &cut, installed(setup), &folder, row)
        })
    }))
}

fn describe(setup: &Setup) -> String {
    use Past::*;
    let drawn = [
        DynamicQuorum,
        TwoDisks,
        SyncMaster,
        Failover,
        UnrepairedRestart,
    ];
    let mut parts = vec![setup.topology.name()];
    parts.extend(
        drawn
            .iter()
            .filter(|&&it| setup.has(it))
            .map(|it| it.name()),
    );
    parts.join(", ")
}

fn run_trial(
    program: &Path,
    cut: &Cut,
    installation: &Installation,
    folder: &Path,
    row: &mut Row,
) -> Result<()> {
    let (setup, traffic) = (cut.setup, cut.traffic()?);
    let survivors = Survivors::of(cut, &traffic)?;
    row.cells.push(format!("{:?}", survivors.lacking));
    let scenario = cut.scenario();
    let gone = scenario.gone_node();
    let mut order = survivors.nodes_from_shortest();
    order.retain(|&node| Some(node) != gone);
    files::recreate(folder)?;
    let mut hosts = host::restore(cut, folder, &order)?;
    hosts.iter().try_for_each(Host::reboot)?;
    let mut cluster = Cluster::new(setup, installation, folder)?.with_user(BROKER_USER);
    cluster.damaged_node = order[0];
    cluster.peers_first = false;
    cluster.gone_nodes = usize::from(gone.is_some());
    sandbox::give_to_broker(folder)?;

    thread::sleep(SHORTEST_OUTAGE.saturating_sub(cut.age()?));
    // The client also runs the name server, the controller or ZooKeeper.
    let start_client = || -> Result<_> {
        let mut client = cluster.start_client("Drain", &[])?;
        client.reach("ready")?;
        Ok(client)
    };
    let mut startup = Startup {
        program,
        setup,
        cluster: &cluster,
        failures: &mut row.failures,
        startups: 0,
    };
    row.cells.push(match scenario.starts_unrepaired {
        true => {
            let _client = start_client()?;
            format!("{} of {}", startup.try_unrepaired(&hosts)?, hosts.len())
        }
        false => "-".into(),
    });
    let repair = repair::run(program, setup, &cluster, folder, &hosts, gone)?;
    let status = repair.status.map(|status| format!("status {status}"));
    row.cells.push(status.unwrap_or("none".into()));

    hosts.swap(0, repair.first_host.unwrap_or(0));
    let mut client = start_client()?;
    let mut nodes = startup.run(&hosts, &repair.early_commands, &mut client)?;
    if repair.allows_token {
        let stated = startup::needs_token(&hosts[0]);
        startup.failures.retain(|failure| *failure != stated);
    }
    if let Err(error) = admin::carry_out(&cluster, setup, &repair.tool_commands) {
        startup.failures.push(error.to_string());
    }
    client.resume()?;
    client.reach("done")?;

    let events = folder.join(EVENTS_FILE);
    let seen = Observation::parse(&fs::read_to_string(&events)?)?;
    let verdict = Verdict::of(
        &traffic,
        &survivors,
        &repair,
        &seen,
        files::modified_millis(&events)?,
    );
    row.cells.extend([
        format!("{} of {}", verdict.owed - verdict.lost, verdict.owed),
        verdict.exported.to_string(),
        verdict.uncommitted.to_string(),
    ]);
    startup.failures.extend(verdict.failures);
    if repair.warns_of_stuck_slave {
        stuck_slave::replace_store(&mut startup, &hosts, &mut nodes)?;
    }
    let stores = Vec::from_iter(order.iter().map(|&node| cluster::store_of(folder, node)));
    startup.failures.extend(equality::differences(
        setup.broker,
        &stores,
        &traffic,
        &survivors,
    )?);
    if let Some(routine) = scenario.routine {
        routine.run(&mut startup, &hosts, &mut nodes)?;
    }
    for mut node in nodes {
        if !node.is_running()? {
            return Err(node.failure("has exited"));
        }
    }
    if row.failures.is_empty() {
        stores.iter().try_for_each(|store| files::remove(store))?;
    }
    Ok(())
}
