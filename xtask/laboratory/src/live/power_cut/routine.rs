//! The outages of a healthy cluster, through which `guard` must need no person.

use super::{host::Host, startup::Startup};
use crate::{
    Result,
    live::{recorder::FAILOVER_TIME, sandbox::Process},
};
use std::thread;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Routine {
    RollingRestart,
    /// Every process is killed, and every host stays up.
    Kills,
    /// The host of one broker goes down. It is no fixed master, for which nobody can lead.
    Reboot,
}

impl Routine {
    pub const ALL: [Self; 3] = [Self::RollingRestart, Self::Kills, Self::Reboot];

    pub fn name(self) -> &'static str {
        match self {
            Self::RollingRestart => "a rolling restart",
            Self::Kills => "kills",
            Self::Reboot => "a reboot",
        }
    }

    /// `nodes` has the process of each of the `hosts`.
    pub fn run(
        self,
        startup: &mut Startup,
        hosts: &[Host],
        nodes: &mut Vec<Process>,
    ) -> Result<()> {
        match self {
            Self::RollingRestart => {
                for host in hosts {
                    nodes.remove(0).shut_down()?;
                    nodes.extend(startup.start_together(&[host])?);
                }
            }
            Self::Kills => {
                nodes.clear();
                thread::sleep(FAILOVER_TIME);
                *nodes = startup.start_together(&Vec::from_iter(hosts))?;
            }
            Self::Reboot => {
                let found = hosts.iter().enumerate().find(|(_, it)| it.name == "node1");
                let (index, host) = found.ok_or("the cluster has no second node")?;
                drop(nodes.remove(index));
                thread::sleep(FAILOVER_TIME);
                host.reboot()?;
                nodes.extend(startup.start_together(&[host])?);
            }
        }
        Ok(())
    }
}
