//! Runs the programs in `tests/brokers/bench`, in which real brokers write and recover stores.

use super::stores::{self, Store};
use crate::{Result, live, oracle::Broker, prerequisites, workspace};
use std::{
    fs,
    path::PathBuf,
    process::{Command, Stdio},
};

/// What a broker writes before it is killed.
#[derive(Clone, Copy)]
pub struct Workload {
    pub log_mib: u64,
    /// The number of Kafka's partitions. RocketMQ always has 64 queues.
    pub partitions: u64,
}

/// A broker's jars, with the benchmark's program compiled against them.
pub struct RealBroker {
    broker: Broker,
    workload: Workload,
    /// The broker and its version, in the form of `--broker`.
    pub name: String,
    main_class: &'static str,
    jars: String,
    /// Holds the compiled program, and whatever the broker writes outside its store.
    home: PathBuf,
}

impl RealBroker {
    pub fn prepare(broker: Broker, workload: Workload) -> Result<Self> {
        prerequisites::ensure_java()?;
        let (release, main_class) = match broker {
            Broker::RocketMq => ("4.9.7", "RocketMqBench"),
            Broker::Kafka => ("3.9.2", "KafkaBench"),
        };
        let name = format!("{}-{release}", broker.name());
        let target = workspace::target_dir()?;
        let jars = live::fetch_jars(&target.join("live/brokers").join(&name), broker, release)?;
        let home = target.join("bench/java").join(&name);
        let source = |class| workspace::root().join(format!("tests/brokers/bench/{class}.java"));
        live::javac(&[main_class, "Workload"].map(source), &jars, &home)?;
        Ok(Self {
            broker,
            workload,
            name,
            main_class,
            jars,
            home,
        })
    }

    pub fn log_gib(&self) -> f64 {
        self.workload.log_mib as f64 / 1024.0
    }

    /// Returns the store that this broker leaves when it is killed after its workload.
    pub fn crashed_store(&self) -> Result<Store> {
        let Workload {
            log_mib,
            partitions,
        } = self.workload;
        let name = match self.broker {
            Broker::RocketMq => format!("real-{}-{log_mib}", self.name),
            Broker::Kafka => format!("real-{}-{log_mib}-{partitions}", self.name),
        };
        let folder = stores::cached(&name, |folder| {
            let mut java = self.java("1g", self.main_class);
            workspace::run(java.arg("write").arg(folder).stdout(std::io::stderr()))
        })?;
        match self.broker {
            Broker::RocketMq => Store::new(folder, "commitlog"),
            Broker::Kafka => Store::new(folder, "orders-"),
        }
    }

    /// Returns the CPU-seconds that the broker needs to recover a copy of an undamaged store.
    pub fn recovery_cpu_seconds(&self, store: &Store) -> Result<f64> {
        let copy = self.home.join("copy");
        store.copy_sharing_the_log(&copy)?;
        let mut java = self.java("1g", self.main_class);
        let output = java
            .arg("recover")
            .arg(&copy)
            .stderr(Stdio::inherit())
            .output()?;
        fs::remove_dir_all(copy)?;
        if !output.status.success() {
            return Err(format!("{} did not recover {}", self.name, store.folder.display()).into());
        }
        // The time follows any output of the broker.
        let printed = String::from_utf8(output.stdout)?;
        Ok(printed.lines().last().unwrap_or_default().parse()?)
    }

    /// Returns the command that `kafka-dump-log.sh` runs to print every record of the store.
    pub fn dump_log(&self, store: &Store) -> Result<Command> {
        // Absolute paths would exceed the length limit of one argument.
        let mut segments = Vec::new();
        for file in &store.log {
            segments.push(file.strip_prefix(&store.folder)?.to_string_lossy());
        }
        let mut java = self.java("256m", "kafka.tools.DumpLogSegments");
        java.args(["--deep-iteration", "--print-data-log", "--files"]);
        java.arg(segments.join(",")).current_dir(&store.folder);
        Ok(java)
    }

    fn java(&self, heap: &str, class: &str) -> Command {
        let home = self.home.display();
        let mut java = Command::new("java");
        java.args(
            live::OPENED_PACKAGES.map(|it| format!("--add-opens=java.base/{it}=ALL-UNNAMED")),
        );
        // This collector uses the least CPU time.
        java.arg("-XX:+UseSerialGC").args([
            format!("-Xms{heap}"),
            format!("-Xmx{heap}"),
            format!("-Dbench.logMiB={}", self.workload.log_mib),
            format!("-Dbench.partitions={}", self.workload.partitions),
            format!("-Duser.home={home}"),
            format!("-Djava.io.tmpdir={home}"),
        ]);
        java.args(["-cp", &format!("{}:{home}", self.jars), class]);
        java
    }
}
