//! Starts the nodes under `guard`, so that the formerly shortest ones elect the leaders.

use super::host::Host;
use crate::{
    Result,
    live::{
        cluster::Cluster,
        guard::{self, EXIT_HELD, UNDECIDED},
        layout::{Setup, Topology},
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

pub struct Startup<'a> {
    pub program: &'a Path,
    pub setup: &'a Setup,
    pub cluster: &'a Cluster<'a>,
    pub failures: &'a mut Vec<String>,
}

impl Startup<'_> {
    /// Starts as few of the brokers in `order` as can elect a leader, and the rest once those run.
    pub fn run(
        &mut self,
        hosts: &[Host],
        order: &[usize],
        client: &mut Process,
    ) -> Result<Vec<Process>> {
        let quorum = match (self.setup.broker, self.setup.topology) {
            (Broker::Kafka, Topology::Replicated) | (_, Topology::DLedger) => 2,
            _ => 1,
        };
        let mut first: Vec<_> = order.iter().map(|&node| &hosts[node]).collect();
        let rest = first.split_off(quorum);
        let controller = hosts.get(self.setup.nodes());
        first.extend(controller);
        let mut nodes = self.start_together(&first)?;
        if self.setup.topology == Topology::DLedger {
            client.resume()?;
            client.reach("damaged-leads")?;
        }
        nodes.extend(self.start_together(&rest)?);
        Ok(nodes)
    }

    /// A held node fails the trial. It then gets its token, so that the rest can still be judged.
    fn start_together(&mut self, hosts: &[&Host]) -> Result<Vec<Process>> {
        let started = hosts.iter().map(|host| self.start(host, None));
        let mut nodes = started.collect::<Result<Vec<_>>>()?;
        let deadline = Instant::now() + STARTUP_TIMEOUT;
        while Instant::now() < deadline {
            let mut all_are_up = true;
            for (host, node) in hosts.iter().zip(&mut nodes) {
                let (status, output) = (node.status()?, node.output()?);
                if output.contains(UNDECIDED) {
                    return Err(node.failure("started unchecked"));
                }
                all_are_up &= output.contains(self.cluster.started_message());
                let Some(status) = status else { continue };
                let failure = format!("{} needs a token", host.name);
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

    fn start(&self, host: &Host, token: Option<&str>) -> Result<Process> {
        let mut words = guard::words(self.program, self.setup, self.cluster)?;
        if (self.setup.broker, self.setup.topology) == (Broker::RocketMq, Topology::Replicated) {
            // No file of an asynchronous master shows that it has a slave.
            words.push("--replicas=2".into());
        }
        words.extend(token.map(|token| format!("--accept={token}")));
        words.extend([GUARD_TIMEOUT.into(), "--".into()]);
        let log = format!("{}{}", host.name, token.map_or("", |_| "-accepted"));
        self.cluster
            .start_wrapped(&words, &host.conf.to_string_lossy(), &log)
    }
}
