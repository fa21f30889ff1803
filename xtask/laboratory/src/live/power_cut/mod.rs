//! Power-cut trials: all nodes lose power, and one printed command repairs them through ssh.
//! A single node is left to `guard --repair` instead, in [`unattended`].

mod cut;
mod equality;
mod host;
mod rack;
mod repair;
mod scenario;
mod ssh;
mod startup;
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
    layout::Setup,
    sandbox::{self, BROKER_USER},
    table::Row,
};
use crate::Result;
use cut::Cut;
use startup::Startup;
use std::{collections::BTreeMap, fs, path::Path, thread, time::Duration};
use survivors::Survivors;
use verdict::Verdict;

pub const HEADER: &[&str] = &[
    "topology",
    "nodes",
    "each lacked",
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
                .extend([setup.topology.name().into(), cut.scenario().describe()]);
            recorded[&first_seed(seed)].clone()?;
            run_trial(program, &cut, installed(setup), &folder, row)
        })
    }))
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
    let order = survivors.nodes_from_shortest();
    files::recreate(folder)?;
    let hosts = host::restore(cut, folder, order[0])?;
    let mut cluster = Cluster::new(setup, installation, folder)?.with_user(BROKER_USER);
    cluster.damaged_node = order[0];
    cluster.peers_first = false;
    sandbox::give_to_broker(folder)?;

    let repair = repair::run(program, setup, &cluster, folder, &hosts)?;
    row.cells.push(
        repair
            .status
            .map_or("none".into(), |status| format!("status {status}")),
    );

    thread::sleep(SHORTEST_OUTAGE.saturating_sub(cut.age()?));
    let mut client = cluster.start_client("Drain", &[])?;
    client.reach("ready")?;
    let mut startup = Startup {
        program,
        setup,
        cluster: &cluster,
        failures: &mut row.failures,
    };
    let nodes = startup.run(&hosts, &order, &mut client)?;
    if let Err(error) = admin::carry_out(&cluster, setup, &repair.tool_commands) {
        row.failures.push(error.to_string());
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
    row.failures.extend(verdict.failures);
    let stores: Vec<_> = (0..setup.nodes())
        .map(|node| cluster::store_of(folder, node))
        .collect();
    row.failures.extend(equality::differences(
        setup.broker,
        &stores,
        &traffic,
        &survivors,
    )?);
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
