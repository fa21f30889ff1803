//! Runs new brokers through their history and their traffic, and kills them.

use super::{
    ageing::{Life, Story},
    cluster::{self, COORDINATOR_CONF, Cluster, EVENTS_FILE},
    damage::{Damage, Target},
    disk::Disks,
    files,
    java::Installation,
    layout::{Past, Setup, Topology},
    moments::{self, EARLIER_MOMENTS},
    mutations::{Census, Design},
    operator::Operator,
    records,
    sandbox::Process,
    settings::{self, Settings},
};
use crate::{Result, oracle::Broker};
use std::{
    collections::BTreeMap,
    fs::{self, File},
    path::{Path, PathBuf},
    thread,
    time::{Duration, Instant, SystemTime},
};

/// RocketMQ keeps files for 72 hours.
const EXPIRED_AGE: Duration = Duration::from_secs(4 * 24 * 3600);
/// RocketMQ first looks for expired files a minute after its startup.
const RETENTION_TIMEOUT: Duration = Duration::from_secs(150);
/// By this time, the session of a killed node has expired.
pub const FAILOVER_TIME: Duration = Duration::from_secs(13);
const MOMENT_INTERVAL: Duration = Duration::from_secs(1);

/// What a recording needs besides its setup.
#[derive(Clone, Copy)]
pub struct Tools<'a> {
    /// This program makes the earlier repair of a history.
    pub storescope: &'a Path,
    pub power_failures: bool,
}

struct Recorder<'a> {
    setup: &'a Setup,
    folder: &'a Path,
    cluster: Cluster<'a>,
    nodes: BTreeMap<usize, Process>,
    disks: Option<Disks>,
}

/// Leaves the store of each node, and the events of the clients, in `folder`.
pub fn record(
    setup: &Setup,
    installation: &Installation,
    tools: Tools,
    folder: &Path,
) -> Result<()> {
    let mut recorder = Recorder {
        setup,
        folder,
        cluster: Cluster::new(setup, installation, folder)?,
        nodes: BTreeMap::new(),
        disks: None,
    };
    if tools.power_failures {
        let disks = Disks::create(&recorder.damageable_stores())?;
        recorder.cluster.use_mounts(disks.namespace());
        recorder.disks = Some(disks);
    }
    let earlier_traffic = match setup.has(Past::Aged) {
        true => recorder.age(installation)?,
        false => String::new(),
    };
    let mut client = recorder.start()?;
    recorder.make_history(&mut client, tools.storescope)?;
    recorder.run_until_killed(client)?;
    let events = folder.join(EVENTS_FILE);
    fs::write(&events, earlier_traffic + &fs::read_to_string(&events)?)?;
    if let Some(disks) = &recorder.disks {
        let stores = recorder.damageable_stores();
        stores.iter().try_for_each(|store| disks.unpack(store))?;
    }
    if setup.is_drawn() {
        for node in 0..setup.nodes() {
            settings::write_file(setup, node, &cluster::store_of(folder, node))?;
        }
    }
    Ok(())
}

/// Starts new nodes, and runs their traffic past its midway pause. Returns the client, and the
/// nodes by their indexes. This process reaches the first node's folder as `first_store`.
pub fn start_traffic(
    setup: &Setup,
    folder: &Path,
    cluster: Cluster,
    first_store: &Path,
) -> Result<(Process, BTreeMap<usize, Process>)> {
    let mut recorder = Recorder {
        setup,
        folder,
        cluster,
        nodes: BTreeMap::new(),
        disks: None,
    };
    let mut client = recorder.start()?;
    client.reach("midway")?;
    if setup.has(Past::Failover) || setup.has(Past::UnrepairedRestart) {
        recorder.nodes.remove(&0);
        if setup.has(Past::UnrepairedRestart) {
            let logs = records::read_store(setup.broker, first_store)?;
            Damage::LostTail.apply(setup.broker, first_store, &logs, 1)?;
        }
        thread::sleep(FAILOVER_TIME);
        recorder.start_nodes(0..1)?;
    }
    client.resume()?;
    Ok((client, recorder.nodes))
}

impl Recorder<'_> {
    fn damageable_stores(&self) -> Vec<PathBuf> {
        let nodes = self.setup.damageable_nodes();
        nodes.map(|it| cluster::store_of(self.folder, it)).collect()
    }

    /// Returns the first directory of a node, by a name that works outside the mount namespace.
    fn directory(&self, node: usize) -> PathBuf {
        let store = cluster::store_of(self.folder, node);
        self.reach(&self.setup.directories(&store).remove(0))
    }

    fn reach(&self, path: &Path) -> PathBuf {
        match &self.disks {
            Some(disks) => disks.reach(path),
            None => path.to_owned(),
        }
    }

    fn settings(&self, node: usize) -> Settings {
        let mut all = settings::of_node(self.setup, node, &cluster::store_of(self.folder, node));
        all.extend(settings::for_recording(self.setup));
        if self.setup.has(Past::Aged) {
            // Retention must not delete the messages that the life has left.
            all.remove("deleteWhen");
        }
        if self.setup.has(Past::PowerCuts)
            && self.setup.broker == Broker::RocketMq
            && self.setup.nodes() > 1
        {
            // With a flush every 500 ms, the same node would be the shorter one in every cut.
            all.extend(settings::parse(
                "flushCommitLogTimed=true\nflushIntervalCommitLog=6000",
            ));
        }
        all
    }

    /// Takes the nodes through a life and stops them. Returns their messages as events of traffic.
    fn age(&self, installation: &Installation) -> Result<String> {
        let design = Design::for_plans(self.setup);
        let mut cluster = Cluster::new(self.setup, installation, self.folder)?;
        let mut reachable = self.folder.to_owned();
        if let Some(disks) = &self.disks {
            cluster.use_mounts(disks.namespace());
            reachable = disks.reach(self.folder);
        }
        let story = Story::short(&design, design.number);
        let mut life = Life::new(story, &design, cluster, self.folder)?;
        life.reachable = reachable;
        life.live()?;
        let (mut host, survey) = life.into_present();
        host.require(self.folder, "stop", &[])?;
        let mut events = String::new();
        for ((queue, id), offsets) in Census::parse(&survey)?.messages {
            let (topic, _) = queue.rsplit_once('-').ok_or("a queue has no number")?;
            let offset = offsets[0];
            events += &format!("send\t{id}\t{topic}\tplain\t0\nack\t{id}\t{queue}\t{offset}\n");
        }
        Ok(events)
    }

    fn start(&mut self) -> Result<Process> {
        let setup = self.setup;
        let is_kraft = setup.broker == Broker::Kafka && setup.topology != Topology::ZooKeeper;
        if is_kraft && !setup.has(Past::Aged) {
            self.cluster.format_controller()?;
            for node in 0..setup.nodes() {
                self.cluster.format(node, &self.settings(node))?;
            }
        }
        let mut client = self.cluster.start_client("Traffic", &[])?;
        client.reach("ready")?;
        if setup.topology == Topology::Dedicated {
            let controller = self
                .cluster
                .start_node_with(setup.nodes(), COORDINATOR_CONF)?;
            self.nodes.insert(setup.nodes(), controller);
        }
        // A slave that starts before its master looks for it again only after 30 s, and a
        // controller elects the node that registers first. Other nodes need a quorum.
        let together = match (setup.broker, setup.topology) {
            (Broker::Kafka, _) | (_, Topology::DLedger) => setup.nodes(),
            (Broker::RocketMq, _) => 1,
        };
        self.start_nodes(0..together)?;
        client.resume()?;
        if setup.broker == Broker::RocketMq {
            client.reach("first-leads")?;
            self.start_nodes(together..setup.nodes())?;
            client.resume()?;
        }
        Ok(client)
    }

    fn start_nodes(&mut self, nodes: impl Iterator<Item = usize>) -> Result<()> {
        for node in nodes {
            let process = self.cluster.start_node(node, &self.settings(node))?;
            self.nodes.insert(node, process);
        }
        let mut running = self.nodes.values_mut();
        running.try_for_each(|node| self.cluster.require_started(node))
    }

    /// The client `History` makes the rest.
    fn make_history(&mut self, client: &mut Process, storescope: &Path) -> Result<()> {
        let setup = self.setup;
        let expires = setup.has(Past::Retention) || setup.has(Past::IdleTopic);
        if setup.broker == Broker::RocketMq && expires {
            client.reach("expire")?;
            self.expire_commit_logs()?;
            client.resume()?;
        }
        if setup.has(Past::Repair) {
            client.reach("repair")?;
            self.nodes.clear();
            self.damage_and_repair(storescope)?;
            self.start_nodes(0..1)?;
            client.resume()?;
        }
        Ok(())
    }

    /// Makes the first two files of each commit log look old, and waits until they are deleted.
    fn expire_commit_logs(&self) -> Result<()> {
        let deadline = Instant::now() + RETENTION_TIMEOUT;
        let wait = || {
            thread::sleep(Duration::from_millis(250));
            let in_time = Instant::now() < deadline;
            in_time.then_some(()).ok_or("retention did not run in time")
        };
        let mut expired = Vec::new();
        for node in 0..self.setup.nodes() {
            let list = || records::commit_log_files(&self.directory(node));
            // A slave may still be copying. The broker creates its next file in advance.
            let has_data =
                |file: &PathBuf| fs::read(file).is_ok_and(|it| it.iter().any(|&byte| byte > 0));
            while !list()?.get(2).is_some_and(has_data) {
                wait()?;
            }
            for file in list()?.into_iter().take(2) {
                let old = SystemTime::now() - EXPIRED_AGE;
                File::options().write(true).open(&file)?.set_modified(old)?;
                expired.push(file);
            }
        }
        while expired.iter().any(|file| file.exists()) {
            wait()?;
        }
        Ok(())
    }

    /// Puts the repaired copy in the place of the store of a single node.
    fn damage_and_repair(&self, program: &Path) -> Result<()> {
        let setup = self.setup;
        let folder = self.folder.join("earlier-repair");
        let damaged = folder.join("damaged");
        let directory = setup.directories(&damaged).remove(0);
        files::recreate(&damaged)?;
        files::copy_store(&self.directory(0), &directory)?;
        settings::write_file(setup, 0, &damaged)?;
        let mut logs = records::read_store(setup.broker, &damaged)?;
        for log in &mut logs {
            // The intact messages after these make a repair worthwhile.
            log.records
                .retain(|it| it.queue.eq_ignore_ascii_case("orders-0"));
            log.records.truncate(log.records.len().div_ceil(4));
        }
        logs.retain(|log| !log.records.is_empty());
        logs.truncate(1);
        Damage::ZeroedPage(Target::Message).apply(setup.broker, &damaged, &logs, 1)?;

        let operator = Operator {
            program,
            setup,
            node: 0,
            recording: self.folder,
        };
        let (storescope, prediction) = operator.consult(&damaged, &folder)?;
        let mut plans = prediction.plans.iter();
        let index = plans.position(|plan| plan.is_local() && !plan.is_as_it_is());
        let number = index.ok_or("storescope has no plan for the earlier repair")? + 1;
        let printed = storescope.run_script(Some(number), &folder, &folder.join("copy"))?;
        let repaired = printed.get(settings::directory_key(setup.broker));
        let repaired = repaired.ok_or("the script of the earlier repair names no directory")?;
        files::copy_store(Path::new(repaired), &self.directory(0))
    }

    fn run_until_killed(&mut self, mut client: Process) -> Result<()> {
        let setup = self.setup;
        client.reach("midway")?;
        if setup.topology == Topology::Shrunken {
            self.nodes.remove(&1);
        }
        let stores = self.damageable_stores();
        if let Some(disks) = &self.disks {
            stores.iter().try_for_each(|it| disks.write_back(it))?;
        }
        let sources = Vec::from_iter(stores.iter().map(|store| self.reach(store)));
        let save = |moment| {
            let mut nodes = sources.iter().zip(&stores);
            let saved = nodes.try_for_each(|(source, store)| moments::save(source, store, moment));
            saved.map_err(|error| error.to_string())
        };
        save(0)?;
        client.resume()?;
        // The kill must not wait for the copies, or the broker would flush everything.
        let saved = thread::scope(|scope| -> Result<_> {
            let copies = scope.spawn(|| {
                (1..EARLIER_MOMENTS).try_for_each(|moment| {
                    thread::sleep(MOMENT_INTERVAL);
                    save(moment)
                })
            });
            client.reach("loaded")?;
            self.kill(&stores)?;
            Ok(copies
                .join()
                .map_err(|_| "copying the stores has panicked")?)
        })?;
        saved?;
        if setup.broker == Broker::RocketMq {
            client.finish()?;
        } else if setup.fails_over() {
            client.reach("failed-over")?;
            self.nodes.clear();
            client.resume()?;
            client.finish()?;
        } else {
            // The client still has to record the responses that it has received.
            thread::sleep(Duration::from_secs(1));
        }
        self.nodes.clear();
        Ok(())
    }

    fn kill(&mut self, stores: &[PathBuf]) -> Result<()> {
        let setup = self.setup;
        if setup.topology == Topology::Controller {
            self.kill_slave_of_frozen_master()?;
        }
        self.nodes.remove(&0);
        // Otherwise the other nodes would elect a master and take the traffic.
        if setup.broker == Broker::RocketMq && setup.is_drawn() {
            self.nodes.clear();
        }
        if self.disks.is_some() {
            stores.iter().try_for_each(|it| Disks::cut_power(it))?;
        }
        Ok(())
    }

    /// Lets the controller see both nodes fail at once: it can elect no slave, and the master
    /// cannot shrink the SyncStateSet. The controller must survive to see that. Otherwise the
    /// master would restart in its old epoch, and no slave could find a common point with it.
    fn kill_slave_of_frozen_master(&mut self) -> Result<()> {
        self.nodes.get(&0).ok_or("there is no master")?.freeze()?;
        self.nodes.remove(&1);
        thread::sleep(Duration::from_millis(500));
        Ok(())
    }
}
