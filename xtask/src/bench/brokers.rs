//! Measures the CPU time that the real brokers need to load the benchmark's stores.

use super::{
    ROUNDS, median,
    stores::{Store, copy_into},
};
use crate::{Result, prerequisites, workspace};
use std::{
    fs,
    path::PathBuf,
    process::{Command, Stdio},
};

/// A broker version and its settings, in the forms that the Java harness and storescope accept.
pub struct RealBroker {
    broker: &'static str,
    pub release: &'static str,
    sizes: &'static str,
    has_index: bool,
}

impl RealBroker {
    pub const ROCKETMQ: Self = Self {
        broker: "rocketmq",
        release: "4.9.3",
        sizes: "cl=1073741824 cqUnits=300000 slots=5000000 idx=20000000",
        has_index: true,
    };
    pub const WITHOUT_INDEX: Self = Self {
        has_index: false,
        ..Self::ROCKETMQ
    };
    pub const KAFKA: Self = Self {
        broker: "kafka",
        release: "3.9.2",
        sizes: "",
        has_index: true,
    };

    /// Returns storescope's arguments for running `command` with this version and these settings.
    pub fn arguments(&self, command: &str) -> String {
        let (broker, release) = (self.broker, self.release);
        format!("{command} --broker {broker}-{release} {}", self.settings())
    }

    /// Returns the settings as storescope options.
    pub fn settings(&self) -> &'static str {
        match self.has_index {
            true => "",
            false => "--set messageIndexEnable=false",
        }
    }

    /// Returns the directory of the Kafka release's jars, and downloads them first if they are
    /// missing.
    pub fn kafka_jars() -> Result<PathBuf> {
        prerequisites::ensure_java()?;
        let harness = workspace::root().join("tests/brokers/kafka");
        let release = Self::KAFKA.release;
        // Every command of the harness fetches the jars. This one only lists the scenarios.
        let mut list = Command::new(harness.join("run.sh"));
        workspace::run(list.args([release, "scenarios"]).stdout(Stdio::null()))?;
        Ok(harness.join("build").join(release).join("lib"))
    }

    /// Returns the CPU-seconds per GiB that the real broker needs to load the store.
    pub fn cpu_seconds_per_gib(&self, store: &Store) -> Result<f64> {
        let run = workspace::root().join(format!("tests/brokers/{}/run.sh", self.broker));
        let mut cpu = Vec::new();
        for _ in 0..ROUNDS {
            let mut load = Command::new(&run);
            load.args([self.release, "speed"]).arg(copy(store)?);
            load.args(self.sizes.split_whitespace());
            load.args((!self.has_index).then_some("indexEnable=false"));
            let output = String::from_utf8(load.output()?.stdout)?;
            // The harness prints the time last, after any output of the broker.
            let seconds: f64 = output.lines().last().unwrap_or_default().parse()?;
            cpu.push(seconds / store.gib);
        }
        Ok(median(cpu))
    }
}

/// Copies a store, because a broker writes to the store that it loads, and truncates a damaged log.
fn copy(store: &Store) -> Result<PathBuf> {
    let copy = workspace::target_dir()?.join("bench/copy");
    if copy.exists() {
        fs::remove_dir_all(&copy)?;
    }
    copy_into(&store.folder, &copy, &[])?;
    Ok(copy)
}
