//! Runs nodes under `storescope guard` as a supervisor does, and follows the steps of each hold.

use crate::{
    Result,
    live::{
        admin,
        cluster::{self, Cluster},
        files,
        guard::{self, EXIT_HELD, UNDECIDED},
        recording::Recording,
        sandbox::Process,
        settings::{self, Settings},
    },
};
use std::{
    collections::BTreeMap,
    fs,
    path::{self, Path},
    process::Command,
    thread,
    time::{Duration, Instant},
};

const MAY_START: &str = "storescope guard: the broker may start";
const CONFIRMED: &str = "--check-replicas has confirmed";
const OTHER_NODES: &str = "HOST:PATH...";
const STARTUP_TIMEOUT: Duration = Duration::from_secs(360);

pub struct Supervisor<'a> {
    program: &'a Path,
    recording: &'a Recording<'a>,
    /// This folder has the stores, and their settings files in `run`.
    folder: &'a Path,
    /// The first node gets these settings and these options of `guard` too.
    pub first_node: (Settings, &'a [&'a str]),
    nodes: BTreeMap<usize, Process>,
    startups: usize,
    /// These nodes were held and then repaired.
    pub repaired: Vec<usize>,
    /// These nodes were held again after their repair, and start with the printed token.
    pub tokens: BTreeMap<usize, String>,
}

impl<'a> Supervisor<'a> {
    pub fn new(program: &'a Path, recording: &'a Recording, folder: &'a Path) -> Self {
        Self {
            program,
            recording,
            folder,
            first_node: Default::default(),
            nodes: BTreeMap::new(),
            startups: 0,
            repaired: Vec::new(),
            tokens: BTreeMap::new(),
        }
    }

    /// Starts all nodes that are down at the same time, and returns once every node is up.
    pub fn start_all(&mut self, cluster: &Cluster) -> Result<()> {
        let deadline = Instant::now() + STARTUP_TIMEOUT;
        let mut held = BTreeMap::new();
        while Instant::now() < deadline {
            let (mut is_checking, mut all_are_up) = (false, true);
            for node in 0..self.recording.setup.nodes() {
                if held.contains_key(&node) {
                    continue;
                }
                let mut process = match self.nodes.remove(&node) {
                    Some(process) => process,
                    None => self.start(cluster, node)?,
                };
                let (status, output) = (process.status()?, process.output()?);
                if output.contains(UNDECIDED) {
                    return Err(process.failure("started unchecked"));
                }
                is_checking |= status.is_none() && !output.contains(MAY_START);
                all_are_up &= status.is_none() && output.contains(cluster.started_message());
                match status.map(|it| it.code()) {
                    None => drop(self.nodes.insert(node, process)),
                    Some(Some(EXIT_HELD)) => drop(held.insert(node, output)),
                    // Kafka exits after a minute without a quorum. The next pass restarts it.
                    Some(_) if output.contains("unable to register with the controller") => {}
                    Some(_) => return Err(process.failure("has exited")),
                }
            }
            if held.is_empty() && all_are_up {
                return Ok(());
            }
            // The other held nodes start again, because the repaired one may now lead for them.
            if !is_checking && let Some((node, hold)) = std::mem::take(&mut held).pop_first() {
                match self.repaired.contains(&node) {
                    true => self.accept(node, &hold)?,
                    false => self.repair(node, &hold)?,
                }
            }
            thread::sleep(Duration::from_millis(250));
        }
        Err("the nodes did not start in time".into())
    }

    fn start(&mut self, cluster: &Cluster, node: usize) -> Result<Process> {
        let setup = self.recording.setup;
        let mut all = settings::for_restart(setup.broker);
        all.extend(super::session::settings_of(
            self.recording,
            self.folder,
            node,
        ));
        all.extend(settings::for_any_order(setup.broker));
        let mut words = guard::words(self.program, setup, cluster)?;
        if node == 0 {
            all.extend(self.first_node.0.clone());
            words.extend(self.first_node.1.iter().map(|&word| word.into()));
        }
        words.extend(self.tokens.get(&node).map(|it| format!("--accept={it}")));
        words.push("--".into());
        self.startups += 1;
        let name = format!("node{node}-startup{}", self.startups);
        cluster.start_wrapped(&words, &cluster.write_conf(node, &all)?, &name)
    }

    /// Runs the printed command with the settings files of the other nodes, which may be running.
    fn repair(&mut self, node: usize, hold: &str) -> Result<()> {
        let mut commands = hold
            .lines()
            .filter_map(|it| it.strip_prefix("  storescope "));
        let command = commands.find(|it| it.starts_with("repair ") && it.contains(OTHER_NODES));
        let command = command.ok_or(format!("node {node} is held without a repair from others"))?;
        let folder = self.folder.join(format!("repair{node}"));
        files::recreate(&folder)?;
        let others = (0..self.recording.setup.nodes()).filter(|&other| other != node);
        let conf = |other| {
            admin::quote(&cluster::conf_of(&self.folder.join("run"), other).to_string_lossy())
        };
        let command = command.replace(OTHER_NODES, &others.map(conf).collect::<Vec<_>>().join(" "));
        fs::write(folder.join("command.txt"), format!("storescope {command}"))?;
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!(r#"exec "$0" {command} >repair.log 2>&1"#)]);
        shell
            .arg(path::absolute(self.program)?)
            .current_dir(&folder);
        // The status is 1 if a warning remains. The next check decides whether the node may start.
        files::output_with_status(&mut shell, &[0, 1])
            .map_err(|error| format!("the repair of node {node}: {error}"))?;
        self.repaired.push(node);
        Ok(())
    }

    fn accept(&mut self, node: usize, hold: &str) -> Result<()> {
        match self.tokens.insert(node, guard::token(hold)?.into()) {
            Some(_) => Err(format!("node {node} is held despite its token").into()),
            None => Ok(()),
        }
    }

    /// Stops a running node during the copy, so that none of its files disappears.
    pub fn copy_store(&self, node: usize, to: &Path) -> Result<()> {
        let running = self.nodes.get(&node);
        running.map_or(Ok(()), Process::freeze)?;
        files::copy_store(&cluster::store_of(self.folder, node), to)?;
        running.map_or(Ok(()), Process::thaw)
    }

    pub fn kill(&mut self, node: usize) {
        self.nodes.remove(&node);
    }

    /// Returns the running nodes that started only after the check had found another leader.
    pub fn confirmed(&self) -> Result<Vec<usize>> {
        let mut confirmed = Vec::new();
        for (node, process) in &self.nodes {
            confirmed.extend(process.output()?.contains(CONFIRMED).then_some(*node));
        }
        Ok(confirmed)
    }
}
