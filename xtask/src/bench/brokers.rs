//! The real brokers on the same stores: what their `load()` takes of the processor.

use super::{
    ROUNDS, median,
    stores::{Store, copy_into},
};
use crate::{Result, workspace};
use std::{fs, path::PathBuf, process::Command};

/// A start, as the real one's harness and as storescope are asked for it.
pub struct Real {
    broker: &'static str,
    pub release: &'static str,
    sizes: &'static str,
    has_index: bool,
}

impl Real {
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

    /// Of storescope.
    pub fn call(&self, command: &str) -> String {
        let (broker, release) = (self.broker, self.release);
        format!("{command} --broker {broker}-{release} {}", self.settings())
    }

    pub fn settings(&self) -> &'static str {
        match self.has_index {
            true => "",
            false => "--set messageIndexEnable=false",
        }
    }

    /// The real one's seconds a GiB.
    pub fn cpu(&self, store: &Store) -> Result<f64> {
        let run = workspace::root().join(format!("tests/brokers/{}/run.sh", self.broker));
        let mut cpu = Vec::new();
        for _ in 0..ROUNDS {
            let mut load = Command::new(&run);
            load.args([self.release, "speed"]).arg(copy(store)?);
            load.args(self.sizes.split_whitespace());
            load.args((!self.has_index).then_some("indexEnable=false"));
            let told = String::from_utf8(load.output()?.stdout)?;
            // Its last line; the broker may have said something before.
            let seconds: f64 = told.lines().last().unwrap_or_default().parse()?;
            cpu.push(seconds / store.gib);
        }
        Ok(median(cpu))
    }
}

/// A broker writes where it starts. The log it only reads, where that is whole.
fn copy(store: &Store) -> Result<PathBuf> {
    let copy = workspace::target_dir()?.join("bench/copy");
    if copy.exists() {
        fs::remove_dir_all(&copy)?;
    }
    copy_into(&store.folder, &copy, &store.log)?;
    Ok(copy)
}
