//! Starts the nodes under `guard`, so that the formerly shortest ones elect the leaders.

use super::host::Host;
use crate::{
    Result,
    live::{
        admin,
        cluster::Cluster,
        guard::{self, EXIT_HELD, UNDECIDED},
        layout::{Past, Setup, Topology},
        recorder::FAILOVER_TIME,
        sandbox::Process,
    },
    oracle::Broker,
};
use std::{
    path::Path,
    thread,
    time::{Duration, Instant},
};

const STARTUP_TIMEOUT: Duration = Duration::from_secs(240);
/// A node that waits for a leader is held after this time, well before the others give up on it.
const GUARD_TIMEOUT: &str = "--timeout=25";
const MAY_START: &str = "storescope guard: the broker may start";
const SLAVE_CONNECTION_TIME: Duration = Duration::from_secs(20);
const UNREPAIRED_TIME: Duration = Duration::from_secs(10);

pub fn needs_token(host: &Host) -> String {
    format!("{} needs a token", host.name)
}

pub struct Startup<'a> {
    pub program: &'a Path,
    pub setup: &'a Setup,
    pub cluster: &'a Cluster<'a>,
    pub failures: &'a mut Vec<String>,
    pub startups: usize,
}

impl Startup<'_> {
    /// Starts the `hosts` in order: as few as can elect a leader, and the rest once those run.
    /// The `commands` of the broker's tools come in between.
    pub fn run(
        &mut self,
        hosts: &[Host],
        commands: &[String],
        client: &mut Process,
    ) -> Result<Vec<Process>> {
        let quorum = match (self.setup.broker, self.setup.topology) {
            (Broker::Kafka, Topology::Replicated)
            | (_, Topology::DLedger | Topology::Dedicated) => 2,
            _ => 1,
        };
        let mut first = Vec::from_iter(hosts);
        let rest = first.split_off(quorum);
        let mut nodes = self.start_together(&first)?;
        admin::carry_out(self.cluster, self.setup, commands)?;
        let mut await_master = || client.resume().and_then(|()| client.reach("damaged-leads"));
        if self.setup.topology == Topology::DLedger {
            await_master()?;
        }
        nodes.extend(self.start_together(&rest)?);
        // A controller elects no node that was out of sync, so it may have waited for the other.
        if self.setup.topology == Topology::Controller {
            await_master()?;
        }
        // A synchronous master fails every send until its slave has connected.
        if self.setup.has(Past::SyncMaster) {
            thread::sleep(SLAVE_CONNECTION_TIME);
        }
        Ok(nodes)
    }

    /// Starts all nodes at once, lets those run for a while that `guard` does not hold, and kills
    /// them. Returns how many were held.
    pub fn try_unrepaired(&mut self, hosts: &[Host]) -> Result<usize> {
        let started = hosts.iter().map(|host| self.start(host, None));
        let mut nodes = started.collect::<Result<Vec<_>>>()?;
        let mut held = 0;
        for node in &mut nodes {
            node.prints(MAY_START, STARTUP_TIMEOUT)?;
        }
        for node in &mut nodes {
            node.prints(self.cluster.started_message(), UNREPAIRED_TIME)?;
            held += usize::from(node.status()?.and_then(|it| it.code()) == Some(EXIT_HELD));
        }
        drop(nodes);
        if held < hosts.len() {
            thread::sleep(FAILOVER_TIME);
        }
        Ok(held)
    }

    /// A held node fails the trial. It then gets its token, so that the rest can still be judged.
    pub fn start_together(&mut self, hosts: &[&Host]) -> Result<Vec<Process>> {
        let started = hosts.iter().map(|host| self.start(host, None));
        let mut nodes = started.collect::<Result<Vec<_>>>()?;
        let deadline = Instant::now() + STARTUP_TIMEOUT;
        while Instant::now() < deadline {
            let mut all_are_up = true;
            for (host, node) in hosts.iter().zip(&mut nodes) {
                let (status, output) = (node.status()?, node.output()?);
                if output.contains(UNDECIDED) {
                    return Err(node.failure("was not checked"));
                }
                all_are_up &= output.contains(self.cluster.started_message());
                let Some(status) = status else { continue };
                let failure = needs_token(host);
                if status.code() != Some(EXIT_HELD) || self.failures.contains(&failure) {
                    return Err(node.failure("has exited"));
                }
                self.failures.push(failure);
                *node = self.start(host, Some(guard::token(&output)?))?;
            }
            if all_are_up {
                return Ok(nodes);
            }
            thread::sleep(Duration::from_millis(250));
        }
        Err("the nodes did not start in time".into())
    }

    fn start(&mut self, host: &Host, token: Option<&str>) -> Result<Process> {
        let mut words = guard::words(self.program, self.setup, self.cluster)?;
        if matches!(
            (self.setup.broker, self.setup.topology),
            (Broker::RocketMq, Topology::Replicated) | (_, Topology::ZooKeeper)
        ) {
            // No file shows the slave of an asynchronous master, or the replicas under ZooKeeper.
            words.push("--replicas=2".into());
        }
        if self.setup.broker == Broker::RocketMq {
            // The recipes for RocketMQ have this option.
            words.push(format!("--repair=undo-{}", host.name));
        }
        words.extend(token.map(|token| format!("--accept={token}")));
        words.extend([GUARD_TIMEOUT.into(), "--".into()]);
        self.startups += 1;
        let log = format!("startup{}-{}", self.startups, host.name);
        self.cluster
            .start_wrapped(&words, &host.conf.to_string_lossy(), &log)
    }
}
