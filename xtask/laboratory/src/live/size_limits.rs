//! The filler trial for Kafka before 2.6: do a follower and the log cleaner get past the repair of
//! a log whose batches are near its size limit? `SizeLimits.java` runs the brokers.

use super::{
    cluster::{self, Cluster},
    files,
    java::Installation,
    layout::Setup,
    records,
    settings::{self, Settings},
    table::Row,
};
use crate::{Result, oracle::Broker};
use fastrand::Rng;
use serde_json::Value;
use std::{collections::BTreeMap, fs, path::Path, process::Command};

/// The last version whose followers refuse a large batch, and the last whose cleaner does.
pub const RELEASES: [&str; 2] = ["2.5.1", "1.1.1"];

pub fn run(
    program: &Path,
    work: &Path,
    setup: &Setup,
    installation: &Installation,
    seed: u32,
) -> Row {
    let folder = work.join(format!("{}-fillers-{seed}", setup.release_name()));
    Row::of(setup, seed, &folder, |row| {
        files::recreate(&folder)?;
        let cluster = Cluster::new(setup, installation, &folder)?;
        let configure = |changes: Settings| -> Result<()> {
            for node in 0..setup.nodes() {
                let mut all = settings::of_node(setup, node, &cluster::store_of(&folder, node));
                all.extend(changes.clone());
                all.insert("log.cleaner.backoff.ms".into(), "500".into());
                all.insert("zookeeper.connection.timeout.ms".into(), "60000".into());
                cluster.write_conf(node, &all)?;
            }
            Ok(())
        };
        configure([("log.cleaner.enable".into(), "false".into())].into())?;
        let mut client = cluster.start_client("SizeLimits", &[])?;
        client.reach("original")?;
        let store = cluster::store_of(&folder, 0);
        let (hole_bytes, intact) = destroy_one_batch_of_each_topic(&store, seed)?;
        configure(repair(program, setup, &store)?)?;
        client.resume()?;
        client.reach("done")?;

        let output = fs::read_to_string(folder.join("client.log"))?;
        if !output.contains("CLEANED\n") {
            row.failures.push("the cleaner has stopped".into());
        }
        let mut read = 0;
        for (topic, count) in &intact {
            if output.contains(&format!("READ {topic} {count}\n")) {
                read += count;
            } else {
                row.failures.push(format!(
                    "the follower does not serve {count} records of {topic}"
                ));
            }
        }
        row.cells.push("size limits".into());
        row.cells
            .extend([hole_bytes, intact.len(), read].map(|it| it.to_string()));
        Ok(())
    })
}

/// Returns the number of destroyed bytes, and the number of records that each topic keeps.
fn destroy_one_batch_of_each_topic(
    store: &Path,
    seed: u32,
) -> Result<(usize, BTreeMap<String, usize>)> {
    let mut random = Rng::with_seed(seed.into());
    let (mut destroyed, mut intact) = (0, BTreeMap::new());
    for mut log in records::read_store(Broker::Kafka, store)? {
        let first = &log.records[0];
        let count = intact
            .entry(first.queue.trim_end_matches("-0").to_owned())
            .or_insert(0);
        *count += log.records.len();
        if first.offsets.start == 0 {
            let batch = log.records[random.usize(1..4)].bytes.clone();
            destroyed += batch.len();
            *count -= 1;
            random.fill(&mut log.bytes[batch]);
            fs::write(store.join(&log.path), log.bytes)?;
        }
    }
    Ok((destroyed, intact))
}

/// Applies the advised plan, and returns the settings that it changes.
fn repair(program: &Path, setup: &Setup, store: &Path) -> Result<Settings> {
    let undo = store.with_file_name("undo.zip").display().to_string();
    let answer = |call: &[&str]| -> Result<Value> {
        let options = [
            "--broker",
            &setup.release_name(),
            "--replicas",
            "1",
            "--json",
        ];
        let output = Command::new(program)
            .args(call)
            .arg(store)
            .args(options)
            .output()?;
        let error = |_| String::from_utf8_lossy(&output.stderr).into();
        serde_json::from_slice(&output.stdout).map_err(error)
    };
    let plans = answer(&["plan"])?;
    if answer(&["repair", "--in-place", "--undo", &undo])?["verified"] != true {
        return Err("the repair was not verified".into());
    }
    let steps = plans["plans"][0]["steps"].as_array().into_iter().flatten();
    let setting = |step: &Value| {
        Some((
            step["setting"].as_str()?.into(),
            step["value"].as_str()?.into(),
        ))
    };
    Ok(steps.filter_map(setting).collect())
}
