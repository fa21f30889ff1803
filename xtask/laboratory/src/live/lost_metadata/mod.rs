//! Takes a Kafka broker's metadata away, follows the printed steps, and checks what it then serves.

mod scenario;
mod site;

pub use scenario::{SEEDS_PER_BLOCK, Scenario};

use super::{files, in_parallel, java, layout::Setup, sandbox::Process, table::Row};
use crate::{Result, oracle::Broker};
use scenario::{Loss, Quorum};
use serde_json::Value;
use site::{ClassPaths, Site};
use std::{fs, path::Path, thread, time::Duration};

pub const HEADER: &[&str] = &["loss", "quorum", "served", "after a restart"];

/// The clients of this release can talk to every broker of the trials.
const CLIENT_RELEASE: &str = "3.9.2";
const CLUSTER_ID: &str = "b2xkLWNsdXN0ZXItaWQtMQ";
const OTHER_CLUSTER_ID: &str = "bmV3LWNsdXN0ZXItaWQtMg";

pub fn run(
    storescope: &Path,
    work: &Path,
    trials: &[(Setup, u32)],
    jobs: usize,
) -> Result<Vec<Row>> {
    let mut class_paths = ClassPaths::new();
    for (_, seed) in trials {
        let scenario = Scenario::of(*seed);
        for release in [scenario.release, scenario.before_loss().release] {
            class_paths.insert(release, fetch(work, release)?);
        }
    }
    class_paths.insert(CLIENT_RELEASE, compile_client(work)?);
    Ok(in_parallel(trials, jobs, |(setup, seed)| {
        let folder = work.join(format!("metadata/{seed}"));
        Row::of(setup, *seed, &folder, |row| {
            let mut site = Site::create(&folder, &class_paths)?;
            site.install_tools(storescope, &setup.release)?;
            let trial = Trial {
                scenario: Scenario::of(*seed),
                witness: site.java("witness", CLIENT_RELEASE, &format!("Witness {seed}"))?,
                site,
                requests: 0,
            };
            trial.run(row)?;
            files::remove(&folder)
        })
    }))
}

fn fetch(work: &Path, release: &str) -> Result<String> {
    java::fetch_jars(
        &work.join(format!("brokers/kafka-{release}")),
        Broker::Kafka,
        release,
    )
}

/// Compiles `Witness.java`, and returns its class path.
pub fn compile_client(work: &Path) -> Result<String> {
    let (libraries, classes) = (fetch(work, CLIENT_RELEASE)?, work.join("metadata/classes"));
    let names = ["common/Harness.java", "kafka-metadata/Witness.java"];
    java::javac(
        &names.map(|name| java::sources().join(name)),
        &libraries,
        &classes,
    )?;
    Ok(format!("{libraries}:{}", classes.display()))
}

struct Trial<'a> {
    scenario: Scenario,
    site: Site<'a>,
    witness: Process,
    requests: u32,
}

impl Trial<'_> {
    fn run(mut self, row: &mut Row) -> Result<()> {
        let Scenario {
            loss,
            quorum,
            release,
        } = self.scenario;
        row.cells
            .extend([format!("{loss:?}"), format!("{quorum:?}")]);
        self.write_records()?;
        self.lose_metadata()?;
        self.follow_steps()?;
        for _ in 0..2 {
            self.site.start(self.scenario)?;
            // Retention must have had its turn. Older releases wait 30 seconds for the first.
            thread::sleep(Duration::from_secs(if release < "3.8" { 33 } else { 3 }));
            self.ask("verify")?;
            let output = self.witness.output()?;
            let served = output
                .lines()
                .rev()
                .find_map(|line| line.strip_prefix("SERVED "));
            row.cells
                .push(served.ok_or("the client has counted nothing")?.to_owned());
            self.site.stop()?;
        }
        Ok(())
    }

    fn ask(&mut self, command: &str) -> Result<()> {
        self.requests += 1;
        let line = format!("{command} {}", self.requests);
        self.witness.tell(&line)?;
        self.witness.reach(&line)
    }

    /// The broker runs twice, so that the group commits a leader epoch above 0.
    fn write_records(&mut self) -> Result<()> {
        let scenario = self.scenario.before_loss();
        self.site.configure(scenario)?;
        for (node, _) in scenario.nodes() {
            match scenario.quorum {
                Quorum::ZooKeeper => self.site.start_empty_zookeeper(scenario.release)?,
                _ => self.site.format(scenario, node, CLUSTER_ID)?,
            }
        }
        for command in ["create", "write"] {
            self.site.start(scenario)?;
            self.ask(command)?;
            self.site.stop()?;
        }
        Ok(())
    }

    fn lose_metadata(&mut self) -> Result<()> {
        let (scenario, folder) = (self.scenario, self.site.folder.clone());
        let (data, log) = (
            folder.join("data"),
            folder.join("data/__cluster_metadata-0"),
        );
        match scenario.loss {
            Loss::LogGone => files::remove(&log),
            Loss::ZooKeeperVolume(_) => self.site.configure(scenario),
            Loss::Reformatted => {
                // The tool formats only while the volume with the old id is not mounted.
                fs::rename(&data, folder.join("unmounted"))?;
                files::remove(&folder.join("meta"))?;
                self.site.format(scenario, "server", OTHER_CLUSTER_ID)?;
                files::remove(&data)?;
                Ok(fs::rename(folder.join("unmounted"), &data)?)
            }
            Loss::Stray | Loss::StrayWithSuccessors => {
                files::remove(&log)?;
                self.site.start(scenario)?;
                if scenario.loss == Loss::StrayWithSuccessors {
                    self.ask("return")?;
                }
                self.site.stop()
            }
            Loss::ControllerWiped => {
                files::remove(&folder.join("meta"))?;
                self.site.format(scenario, "controller", CLUSTER_ID)
            }
            Loss::ZooKeeperEmpty => {
                self.site.start_empty_zookeeper(scenario.release)?;
                let mut broker = self.site.launch(scenario.release, "server")?;
                broker.wait_in_time()?;
                Ok(fs::write(folder.join("logs/server.log"), broker.output()?)?)
            }
        }
    }

    /// Runs every command of the advice as it is printed. Each must succeed.
    fn follow_steps(&mut self) -> Result<()> {
        let question = match self.scenario.loss {
            Loss::ControllerWiped => {
                "replicas config/server.properties config/controller.properties"
            }
            Loss::ZooKeeperEmpty => "recover . --replicas 1",
            _ => "recover --conf config/server.properties --replicas 1",
        };
        let release = self.scenario.release;
        let line = format!("storescope {question} --broker kafka-{release} --json > advice.json");
        self.site.shell("advice", &line)?.wait()?;
        let answer: Value =
            serde_json::from_slice(&fs::read(self.site.folder.join("advice.json"))?)?;
        let steps = answer["advice"]["steps"].as_array().into_iter().flatten();
        let commands: Vec<_> = steps
            .filter_map(|step| step["command"].as_str())
            .flat_map(str::lines)
            .collect();
        if commands.is_empty() {
            return Err("the advice has no command".into());
        }
        commands
            .into_iter()
            .try_for_each(|line| self.site.shell("step", line)?.finish())
    }
}
