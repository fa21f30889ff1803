//! Follows the note about a slave that cannot catch up after its controller has lost its state.

use super::{host::Host, startup::Startup};
use crate::{
    Result,
    live::{
        files,
        sandbox::{self, Process},
    },
};
use std::fs;

/// Both the note and the slave's log have these words.
pub const SYMPTOM: &str = "Failed to find a consistent point";
const IDENTITY_FILE: &str = "brokerIdentity";

/// Gives a stuck slave a copy of the master's store. `nodes` has the process of each host.
pub fn replace_store(
    startup: &mut Startup,
    hosts: &[Host],
    nodes: &mut Vec<Process>,
) -> Result<()> {
    if hosts.len() != 2 {
        return Ok(());
    }
    for (index, (slave, master)) in hosts.iter().zip(hosts.iter().rev()).enumerate() {
        if nodes[index].output()?.contains(SYMPTOM) {
            nodes.remove(index).shut_down()?;
            let store = slave.disk.join("store");
            let identity = fs::read(store.join(IDENTITY_FILE))?;
            files::remove(&store)?;
            files::copy_store(&master.disk.join("store"), &store)?;
            fs::write(store.join(IDENTITY_FILE), identity)?;
            sandbox::give_to_broker(&slave.disk)?;
            nodes.splice(index..index, startup.start_together(&[slave])?);
        }
    }
    Ok(())
}
