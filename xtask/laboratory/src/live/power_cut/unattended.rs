//! A single RocketMQ broker loses power, and restarts under `guard --repair` without an operator.

use super::{SHORTEST_OUTAGE, cut::Cut, host, scenario::CUTS_PER_CLUSTER, survivors::Survivors};
use crate::{
    Result,
    live::{
        cluster::{Cluster, EVENTS_FILE, NEW_TRAFFIC_FILE},
        events::{Observation, Traffic},
        files,
        guard::{self, EXIT_HELD, UNDECIDED},
        java::Installation,
        judge::examples,
        layout::{Past, Setup, Topology},
        salvage::{delivery::Delivery, export::Export, session},
        sandbox::{self, BROKER_USER},
        table::Row,
    },
    oracle::Broker,
};
use std::{
    collections::BTreeSet,
    path::{self, Path},
    thread,
};

pub const HEADER: &[&str] = &["moment", "guard", "kept", "skipped"];
const NEW_MESSAGES: &str = "90";

/// Consecutive recordings take the releases in turn.
pub fn setup(releases: &[&str], seed: u32) -> Setup {
    Setup {
        broker: Broker::RocketMq,
        release: releases[(seed / CUTS_PER_CLUSTER) as usize % releases.len()].into(),
        topology: Topology::Single,
        history: Some([Past::PowerCuts].into()),
    }
}

pub(super) fn run_trial(
    program: &Path,
    cut: &Cut,
    installation: &Installation,
    folder: &Path,
    row: &mut Row,
) -> Result<()> {
    row.cells.push(cut.scenario().describe());
    files::recreate(folder)?;
    let host = host::restore(cut, folder, &[0])?.remove(0);
    let cluster = Cluster::new(cut.setup, installation, folder)?.with_user(BROKER_USER);
    sandbox::give_to_broker(folder)?;
    thread::sleep(SHORTEST_OUTAGE.saturating_sub(cut.age()?));
    let mut client = cluster.start_client("Resume", &[NEW_TRAFFIC_FILE, NEW_MESSAGES, "new"])?;
    client.reach("ready")?;

    let program = path::absolute(program)?.display().to_string();
    let words = [&program, "guard", "--repair=undo", "--replicas=1", "--"].map(String::from);
    let mut node = cluster.start_wrapped(&words, &host.conf.to_string_lossy(), &host.name)?;
    if !cluster.has_started(&mut node)? {
        if node.status()?.and_then(|status| status.code()) != Some(EXIT_HELD) {
            return Err(node.failure("did not start"));
        }
        if node.output()?.contains(UNDECIDED) {
            return Err(node.failure("was not checked"));
        }
        row.cells.push("held".into());
        return guard::token(&node.output()?).map(drop);
    }
    let log = node.output()?;
    let action = if folder.join("undo").exists() {
        "repaired"
    } else {
        "started"
    };
    let warning = if log.contains("\nwarning: ") {
        ", warned"
    } else {
        ""
    };
    row.cells.push(format!("{action}{warning}"));
    for stage in ["resumed", "done"] {
        client.resume()?;
        client.reach(stage)?;
    }
    judge(cut, folder, row)?;
    if !node.is_running()? {
        return Err(node.failure("has exited"));
    }
    drop(node);
    if row.failures.is_empty() {
        files::remove(&host.disk)?;
    }
    Ok(())
}

fn judge(cut: &Cut, folder: &Path, row: &mut Row) -> Result<()> {
    let (old, new) = (cut.traffic()?, session::new_traffic(folder)?);
    let survivors = Survivors::of(cut, &old)?;
    let seen = session::observation(folder)?;
    let now = files::modified_millis(&folder.join(EVENTS_FILE))?;
    let survives = |id: &str| survivors.ids.contains(id);
    let delivery = Delivery::judge([&old, &new], survives, &Export::default(), &seen, now);
    let skipped = skipped_by_groups(&old, &new, &seen);
    row.cells
        .extend([delivery.reached(), skipped.len().to_string()]);
    row.failures.extend(delivery.failures());
    if !skipped.is_empty() {
        row.failures
            .push(format!("a group skips {}", examples(&skipped)));
    }
    let stalls = seen.blocked.iter().chain(&seen.transactions_dead);
    row.failures
        .extend(stalls.map(|why| format!("blocked: {why}")));
    Ok(())
}

/// Returns the messages in the queues that a subscribed group got neither before nor after the cut.
fn skipped_by_groups(old: &Traffic, new: &Traffic, seen: &Observation) -> BTreeSet<String> {
    let mut skipped = BTreeSet::new();
    for (id, message) in old.messages.iter().chain(&new.messages) {
        for group in old.subscribers.get(&message.topic).into_iter().flatten() {
            let delivery = (group.clone(), id.clone());
            let is_received = old.received.contains(&delivery) || seen.received.contains(&delivery);
            if seen.stored.contains_key(id) && !is_received {
                skipped.insert(id.clone());
            }
        }
    }
    skipped
}
