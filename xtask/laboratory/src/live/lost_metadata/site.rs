//! The folder and the processes of one trial. Each process can be of another release.

use super::super::{
    admin::quote,
    files,
    java::FAST_STARTUP,
    sandbox::{Process, Sandbox},
};
use super::scenario::{Quorum, Scenario};
use crate::Result;
use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    process::Command,
    time::Duration,
};

const STARTUP_TIME: Duration = Duration::from_secs(240);

/// The class path of each release.
pub type ClassPaths = BTreeMap<&'static str, String>;

pub struct Site<'a> {
    pub folder: PathBuf,
    class_paths: &'a ClassPaths,
    sandbox: Sandbox,
    nodes: Vec<Process>,
    zookeeper: Option<Process>,
    /// The number of processes so far. Each has a numbered log.
    launches: u32,
}

impl<'a> Site<'a> {
    pub fn create(folder: &Path, class_paths: &'a ClassPaths) -> Result<Self> {
        files::recreate(folder)?;
        for name in ["bin", "config", "logs"] {
            fs::create_dir(folder.join(name))?;
        }
        let host = files::output_of(Command::new("uname").arg("-n"))?;
        fs::write(folder.join("hosts"), format!("127.0.0.1 localhost {host}"))?;
        Ok(Self {
            folder: folder.to_owned(),
            class_paths,
            sandbox: Sandbox::new()?,
            nodes: Vec::new(),
            zookeeper: None,
            launches: 0,
        })
    }

    /// Provides the programs that the steps name.
    pub fn install_tools(&self, storescope: &Path, release: &str) -> Result<()> {
        let shell = "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn org.apache.zookeeper.ZooKeeperMain -server";
        let bin = self.folder.join("bin");
        for (name, line) in [
            ("storescope", quote(&storescope.to_string_lossy())),
            ("zookeeper-shell.sh", self.java_line(release, shell)),
        ] {
            fs::write(bin.join(name), format!("#!/bin/sh\nexec {line} \"$@\"\n"))?;
        }
        files::output_of(Command::new("chmod").args(["-R", "a+rx"]).arg(bin)).map(drop)
    }

    fn java_line(&self, release: &str, arguments: &str) -> String {
        let (flags, class_path) = (FAST_STARTUP.join(" "), quote(&self.class_paths[release]));
        format!("java {flags} -Xmx512m -Djdk.net.hosts.file=hosts -cp {class_path} {arguments}")
    }

    /// Starts a line of shell in the folder.
    pub fn shell(&mut self, name: &str, line: &str) -> Result<Process> {
        self.launches += 1;
        let log = self.folder.join(format!("{:02}-{name}.out", self.launches));
        let arguments = ["-c".to_owned(), format!("PATH=\"$PWD/bin:$PATH\"; {line}")];
        self.sandbox.start("sh", &arguments, &log)
    }

    pub fn java(&mut self, name: &str, release: &str, arguments: &str) -> Result<Process> {
        self.shell(
            name,
            &format!("exec {}", self.java_line(release, arguments)),
        )
    }

    pub fn configure(&self, scenario: Scenario) -> Result<()> {
        for (name, settings) in scenario.nodes() {
            fs::write(
                self.folder.join(format!("config/{name}.properties")),
                settings,
            )?;
        }
        Ok(())
    }

    pub fn format(&mut self, scenario: Scenario, node: &str, cluster: &str) -> Result<()> {
        let mut line =
            format!("kafka.tools.StorageTool format -t {cluster} -c config/{node}.properties");
        if scenario.quorum == Quorum::Dynamic && scenario.nodes()[0].0 == node {
            line += " --standalone";
        }
        self.java("format", scenario.release, &line)?.finish()
    }

    /// Starts a ZooKeeper without any data, in place of the one that runs.
    pub fn start_empty_zookeeper(&mut self, release: &str) -> Result<()> {
        self.zookeeper = None;
        files::recreate(&self.folder.join("zookeeper"))?;
        let line = "-Dzookeeper.admin.enableServer=false -Dzookeeper.preAllocSize=64 \
                    org.apache.zookeeper.server.ZooKeeperServerMain 2181 zookeeper";
        let process = self.java("zookeeper", release, line)?;
        self.zookeeper = Some(when_it_prints(process, "binding to port")?);
        Ok(())
    }

    pub fn launch(&mut self, release: &str, node: &str) -> Result<Process> {
        self.java(
            node,
            release,
            &format!("kafka.Kafka config/{node}.properties"),
        )
    }

    pub fn start(&mut self, scenario: Scenario) -> Result<()> {
        for (node, _) in scenario.nodes() {
            let process = self.launch(scenario.release, node)?;
            self.nodes
                .push(when_it_prints(process, "Kafka startTimeMs")?);
        }
        Ok(())
    }

    pub fn stop(&mut self) -> Result<()> {
        self.nodes.drain(..).rev().try_for_each(Process::shut_down)
    }
}

fn when_it_prints(mut process: Process, text: &str) -> Result<Process> {
    if process.prints(text, STARTUP_TIME)? {
        return Ok(process);
    }
    Err(process.failure("did not start"))
}
