//! Starts the brokers and the client of one run inside a sandbox.

use super::{
    admin, files,
    java::{self, Installation},
    layout::{Past, Setup, Topology},
    readers::Mismatch,
    sandbox::{Process, Sandbox},
    settings::{self, Settings},
};
use crate::{Result, oracle::Broker};
use std::{
    ffi::OsStr,
    fs,
    path::{Path, PathBuf},
    process::Command,
    time::Duration,
};

pub const EVENTS_FILE: &str = "events.tsv";
pub const NEW_TRAFFIC_FILE: &str = "new-traffic.tsv";
pub const COORDINATOR_CONF: &str = "coordinator.conf";
const STARTUP_TIMEOUT: Duration = Duration::from_secs(240);
const NO_FIRST_VOTERS: &str = "--no-initial-controllers";
const KAFKA_CLUSTER_ID: &str = "q1Sh-9_ISia_zwGINzRvyQ";

/// Returns where a node keeps its store in the folder of a run.
pub fn store_of(folder: &Path, node: usize) -> PathBuf {
    folder.join(format!("store{node}"))
}

/// Returns where the settings file of a node is in the folder of a run.
pub fn conf_of(folder: &Path, node: usize) -> PathBuf {
    folder.join(format!("node{node}.conf"))
}

/// Returns where ZooKeeper or the separate controller keeps its data in the folder of a run.
pub fn coordinator_of(folder: &Path) -> PathBuf {
    folder.join("coordinator")
}

/// Copies the data of a run that belongs to no node, and returns the copies.
pub fn copy_shared_data(from: &Path, to: &Path) -> Result<Vec<PathBuf>> {
    let places = |folder: &Path| [coordinator_of(folder), folder.join(settings::REMOTE_FOLDER)];
    let pairs = places(from).into_iter().zip(places(to));
    let existing = pairs.filter(|(source, _)| source.exists());
    existing
        .map(|(source, copy)| files::copy_store(&source, &copy).map(|()| copy))
        .collect()
}

pub struct Cluster<'a> {
    setup: &'a Setup,
    installation: &'a Installation,
    folder: &'a Path,
    sandbox: Sandbox,
    /// The clients make this node the leader.
    pub damaged_node: usize,
    pub peers_first: bool,
    /// This many nodes never start.
    pub gone_nodes: usize,
}

impl<'a> Cluster<'a> {
    pub fn new(setup: &'a Setup, installation: &'a Installation, folder: &'a Path) -> Result<Self> {
        // Java looks up the host's own name, and the sandbox has no name service.
        let host = files::output_of(Command::new("uname").arg("-n"))?;
        fs::write(folder.join("hosts"), format!("127.0.0.1 localhost {host}"))?;
        let conf = folder.join("home/conf");
        fs::create_dir_all(&conf)?;
        let coordinator = settings::of_coordinator(setup, &coordinator_of(folder));
        if !coordinator.is_empty() {
            fs::write(
                folder.join(COORDINATOR_CONF),
                settings::to_text(&coordinator),
            )?;
        }
        if setup.broker == Broker::RocketMq {
            for name in ["broker", "namesrv", "tools"] {
                fs::copy(
                    java::sources().join("rocketmq/logback.xml"),
                    conf.join(format!("logback_{name}.xml")),
                )?;
            }
        }
        Ok(Self {
            setup,
            installation,
            folder,
            sandbox: Sandbox::new()?,
            damaged_node: 0,
            peers_first: setup.fails_over(),
            gone_nodes: 0,
        })
    }

    pub fn with_user(mut self, id: u32) -> Self {
        self.sandbox.user = Some(id);
        self
    }

    /// Lets every later process see the mounts of a namespace.
    pub fn use_mounts(&mut self, namespace: PathBuf) {
        self.sandbox.mounts = Some(namespace);
    }

    /// Gives every later Java process an environment variable.
    pub fn set_variable(&mut self, name: &'static str, value: impl AsRef<OsStr>) {
        self.sandbox.variables.push((name, value.as_ref().into()));
    }

    /// Starts the client `Traffic`, `Drain` or `Resume`, which first pauses at the stage `ready`.
    pub fn start_client(&self, class: &str, arguments: &[&str]) -> Result<Process> {
        let setup = self.setup;
        let mut layout = vec![
            format!("-Dlive.release={}", setup.release),
            format!("-Dlive.topology={}", setup.topology.name()),
            format!("-Dlive.nodes={}", setup.nodes()),
            format!("-Dlive.gone={}", self.gone_nodes),
            format!("-Dlive.damaged={}", self.damaged_node),
            format!("-Dlive.peersFirst={}", self.peers_first),
        ];
        layout.extend(
            setup
                .history_name()
                .map(|it| format!("-Dlive.history={it}")),
        );
        let layout: Vec<&str> = layout.iter().map(String::as_str).collect();
        self.java(
            "client",
            &[&layout, &[class, EVENTS_FILE][..], arguments].concat(),
        )
    }

    /// Starts the program that is beside the exported `lines` in an incident folder.
    pub fn start_resend(&self, lines: &Path) -> Result<Process> {
        let address = match self.setup.broker {
            Broker::RocketMq => "127.0.0.1:9876",
            Broker::Kafka => "127.0.0.1:9092",
        };
        let mut arguments = self.installation.resend_arguments(self.folder, lines);
        arguments.extend([address.into(), lines.display().to_string()]);
        self.sandbox
            .start("java", &arguments, &self.folder.join("resend.log"))
    }

    /// Lets the other clients read what the Java client has saved in the folder `name`.
    pub fn compare_readers(&self, name: &str) -> Result<Vec<Mismatch>> {
        // This node is the one that runs for longest, as in `Clients.java`.
        let node = match self.setup.topology {
            Topology::Shrunken => 1,
            _ => self.setup.nodes(),
        };
        let broker = format!("127.0.0.1:{}", 9090 + 2 * node);
        let readers = &self.installation.readers;
        readers.compare(&self.sandbox, &broker, &self.folder.join(name))
    }

    /// Reads every Kafka partition with four clients, once `client` has paused at the stage `done`.
    pub fn read_with_every_client(&self, client: &mut Process) -> Result<Vec<Mismatch>> {
        const STAGE: &str = "readout";
        if self.setup.broker != Broker::Kafka {
            return Ok(Vec::new());
        }
        client.resume()?;
        client.reach(STAGE)?;
        self.compare_readers(STAGE)
    }

    /// Prepares the empty log directory of a new Kafka node.
    pub fn format(&self, node: usize, settings: &Settings) -> Result<()> {
        let conf = self.write_conf(node, settings)?;
        if self.setup.has_separate_controller() {
            return self.format_with(&conf, &[], &[NO_FIRST_VOTERS]);
        }
        // A directory ID is 16 bytes in Base64, and the lowest values are reserved.
        let voter = |id| format!("{id}@127.0.0.1:{}:directory{id}AAAAAAAAAAAA", 9091 + 2 * id);
        let voters = Vec::from_iter((1..=self.setup.nodes()).map(voter)).join(",");
        self.format_with(&conf, &[], &["--initial-controllers", &voters])
    }

    /// Prepares the directories that a node of an existing cluster has lost.
    pub fn format_again(&self, conf: &str) -> Result<()> {
        self.format_with(conf, &["--ignore-formatted"], &[NO_FIRST_VOTERS])
    }

    /// Prepares the directory of a separate Kafka controller, if there is one.
    pub fn format_controller(&self) -> Result<()> {
        if self.setup.has_separate_controller() {
            self.format_with(COORDINATOR_CONF, &[], &["--standalone"])?;
        }
        Ok(())
    }

    fn format_with(&self, conf: &str, options: &[&str], if_dynamic: &[&str]) -> Result<()> {
        let tool = "kafka.tools.StorageTool";
        let mut words = vec![tool, "format", "-t", KAFKA_CLUSTER_ID, "-c", conf];
        words.extend(options);
        if self.setup.has(Past::DynamicQuorum) {
            words.extend(if_dynamic);
        }
        if self.setup.has(Past::Workloads) {
            words.extend(["--feature", "share.version=1"]);
        }
        self.java("format", &words)?.finish()
    }

    pub fn start_node(&self, node: usize, settings: &Settings) -> Result<Process> {
        self.start_node_with(node, &self.write_conf(node, settings)?)
    }

    /// Starts a node with a settings file that is already in the folder.
    pub fn start_node_with(&self, node: usize, conf: &str) -> Result<Process> {
        self.java(&format!("node{node}"), &self.broker_main(conf))
    }

    fn broker_main<'c>(&self, conf: &'c str) -> Vec<&'c str> {
        match self.setup.broker {
            Broker::RocketMq => vec!["org.apache.rocketmq.broker.BrokerStartup", "-c", conf],
            Broker::Kafka => vec!["kafka.Kafka", conf],
        }
    }

    /// Starts a node by appending its command to the words of `wrapper`. The log is `name`.log.
    pub fn start_wrapped(&self, wrapper: &[String], conf: &str, name: &str) -> Result<Process> {
        let java = self.java_arguments(name, &self.broker_main(conf));
        let words = [wrapper, &["java".into()], &java].concat();
        self.sandbox.start("env", &words, &self.log(name))
    }

    /// Writes the scripts of the broker's tools, and returns the folder whose `bin` has them.
    pub fn install_tools(&self) -> Result<PathBuf> {
        let home = self.folder.join("home");
        let mut java = self.java_arguments("tool", &[]);
        java.retain(|argument| !argument.starts_with("-Xlog"));
        admin::write_scripts(self.setup.broker, &java, &home.join("bin"))?;
        Ok(home)
    }

    /// Starts a shell command that can use the broker's tools. The log is `name`.log.
    pub fn start_shell(&self, line: &str, name: &str) -> Result<Process> {
        let bin = self.install_tools()?.join("bin");
        let script = format!("PATH=$0:$PATH; {line}");
        let arguments = ["-c".into(), script, bin.display().to_string()];
        self.sandbox.start("sh", &arguments, &self.log(name))
    }

    /// Starts a program as root, whichever user the brokers have. The log is `name`.log.
    pub fn start_as_root(
        &self,
        program: &str,
        arguments: &[String],
        name: &str,
    ) -> Result<Process> {
        self.sandbox
            .start_as(Some(0), program, arguments, &self.log(name))
    }

    /// Waits for a node and returns false if it exits or hangs during startup.
    pub fn has_started(&self, node: &mut Process) -> Result<bool> {
        node.prints(self.started_message(), STARTUP_TIMEOUT)
    }

    pub fn started_message(&self) -> &'static str {
        match self.setup.broker {
            Broker::RocketMq => "boot success",
            Broker::Kafka if self.setup.topology == Topology::ZooKeeper => "] started",
            Broker::Kafka => "Kafka Server started",
        }
    }

    /// Waits for a node whose store is undamaged.
    pub fn require_started(&self, node: &mut Process) -> Result<()> {
        if self.has_started(node)? {
            return Ok(());
        }
        Err(node.failure("did not start on an undamaged store"))
    }

    pub fn write_conf(&self, node: usize, settings: &Settings) -> Result<String> {
        let name = format!("node{node}.conf");
        fs::write(self.folder.join(&name), settings::to_text(settings))?;
        Ok(name)
    }

    fn log(&self, name: &str) -> PathBuf {
        self.folder.join(format!("{name}.log"))
    }

    fn java(&self, name: &str, main: &[&str]) -> Result<Process> {
        let arguments = self.java_arguments(name, main);
        self.sandbox.start("java", &arguments, &self.log(name))
    }

    fn java_arguments(&self, name: &str, main: &[&str]) -> Vec<String> {
        let mut arguments = self.installation.arguments(self.folder, name);
        if self.setup.broker == Broker::RocketMq {
            let home = self.folder.join("home");
            let home = home.display();
            arguments.extend([
                format!("-Drocketmq.home.dir={home}"),
                format!("-Drmq.logback.configurationFile={home}/conf/logback_broker.xml"),
                // Each server would otherwise spend seconds on a self-signed certificate.
                "-Dtls.server.mode=disabled".into(),
                "-Drocketmq.client.logLevel=WARN".into(),
                "-Drocketmq.client.rebalance.waitInterval=2000".into(),
            ]);
        } else {
            // The log of an aged broker is kept as an example of an ordinary one.
            let level = match self.setup.has(Past::Aged) {
                true => "info",
                false => "warn",
            };
            arguments.extend([
                format!("-Dorg.slf4j.simpleLogger.defaultLogLevel={level}"),
                "-Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients=warn".into(),
                "-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info".into(),
                "-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaServer=info".into(),
                "-Dorg.slf4j.simpleLogger.log.kafka.log=info".into(),
                "-Dorg.slf4j.simpleLogger.log.org.apache.kafka.storage=info".into(),
                "-Dorg.slf4j.simpleLogger.showDateTime=true".into(),
            ]);
        }
        arguments.extend(main.iter().map(|&argument| argument.to_owned()));
        arguments
    }
}
