//! The nodes of a cluster are damaged differently, and the advice of `replicas` is followed.

use super::{
    delivery::Delivery,
    export::Export,
    scenario::{Prelude, Scenario},
    session::{self, Session},
};
use crate::{
    Result,
    live::{
        cluster::{self, EVENTS_FILE},
        events::Traffic,
        evidence::Evidence,
        files,
        prediction::Storescope,
        recording::Recording,
        records, replicas,
        settings::{self, Settings},
        table::Row,
    },
    oracle::Broker,
};
use serde::Deserialize;
use std::{
    collections::{BTreeMap, BTreeSet},
    ffi::OsString,
    fs,
    path::{Path, PathBuf},
};

pub const HEADER: &[&str] = &["damaged", "advice", "sent again", "reached a consumer"];
const NEW_MESSAGES: usize = 200;

#[derive(Deserialize)]
struct Comparison {
    logs: Vec<Log>,
}

#[derive(Deserialize)]
struct Log {
    name: String,
    leader: usize,
    metadata: bool,
    nodes: Vec<Replica>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Replica {
    fix: String,
    forks_at: Option<i64>,
}

struct Trial<'a> {
    program: &'a Path,
    recording: &'a Recording<'a>,
    folder: &'a Path,
    stores: Vec<PathBuf>,
}

pub fn run(program: &Path, recording: &Recording, seed: u32) -> Row {
    let folder = recording.setup_folder.join(format!("replicas-{seed}"));
    let nodes = 0..recording.setup.nodes();
    let trial = Trial {
        program,
        recording,
        folder: &folder,
        stores: nodes.map(|node| cluster::store_of(&folder, node)).collect(),
    };
    Row::of(recording.setup, seed, &folder, |row| {
        trial.run(seed, row)?;
        trial.stores.iter().try_for_each(|it| files::remove(it))
    })
}

impl Trial<'_> {
    fn broker(&self) -> Broker {
        self.recording.setup.broker
    }

    fn settings(&self, node: usize, role: usize) -> Settings {
        session::settings_of(self.recording, self.folder, node, role)
    }

    fn run(&self, seed: u32, row: &mut Row) -> Result<()> {
        let scenario = Scenario::of(self.broker(), seed);
        row.cells.push(scenario.name.into());
        let new_traffic = self.prepare(scenario, seed)?;
        let evidence = self.keep_evidence()?;

        let run = self.folder.join("run");
        let mut session = Session::new(self.recording, &run, 0)?;
        if scenario.prelude == Prelude::OthersRun {
            session.start((1..self.stores.len()).map(|node| (node, self.settings(node, node))))?;
        }
        let logs = self.compare()?;
        let replicas = logs.iter().flat_map(|log| &log.nodes);
        let fixes: BTreeSet<&str> = replicas.map(|replica| replica.fix.as_str()).collect();
        let fixes = Vec::from_iter(fixes.into_iter().filter(|fix| *fix != "none"));
        row.cells.push(fixes.join(", "));
        let export = self.export_forks(&logs)?;
        row.cells.push(export.sent.len().to_string());
        self.follow_advice(&logs, &mut session)?;

        session.resume_application()?;
        let lines = run.join("forked.jsonl");
        fs::write(&lines, &export.text)?;
        session.send_again(&lines)?;
        session.read_everything()?;
        let delivery = Delivery::judge(
            [&self.recording.traffic, &new_traffic],
            |id| evidence.iter().any(|node| node.survives(id)),
            &export,
            &session::observation(&run)?,
            files::modified_millis(&run.join(EVENTS_FILE))?,
        );
        row.cells.push(delivery.reached());
        row.failures.extend(delivery.failures());
        if delivery.aborted_by_broker > 0 {
            let count = delivery.aborted_by_broker;
            row.failures
                .push(format!("aborted messages that are delivered: {count}"));
        }
        row.failures.extend(session.compare_clients()?);
        // A consumer sees only the leader, so the other copies are compared with it on disk.
        row.failures
            .extend(replicas::differences(self.broker(), &self.stores)?);
        Ok(())
    }

    /// Makes the damaged stores, and returns the traffic that they have taken since the recording.
    fn prepare(&self, scenario: &Scenario, seed: u32) -> Result<Traffic> {
        self.recording.require_unexpired()?;
        files::recreate(self.folder)?;
        for (node, store) in self.stores.iter().enumerate() {
            files::copy_store(&self.recording.store(node), store)?;
            if self.broker() == Broker::RocketMq {
                let conf = settings::to_text(&self.settings(node, node));
                fs::write(store.join("broker.conf"), conf)?;
            }
        }
        let details = scenario.apply(self.recording, self.folder, seed)?;
        fs::write(self.folder.join("damage.txt"), details)?;
        if scenario.prelude != Prelude::MasterRestarted {
            return Ok(Traffic::default());
        }
        let run = self.folder.join("prelude");
        let mut session = Session::new(self.recording, &run, NEW_MESSAGES)?;
        session.start([(0, self.settings(0, 0))])?;
        session.resume_application()?;
        session::new_traffic(&run)
    }

    /// Copies the damaged stores for an investigation, and returns what each of them still has.
    fn keep_evidence(&self) -> Result<Vec<Evidence>> {
        let of_node = |(node, store): (usize, &PathBuf)| {
            files::copy_store(store, &self.folder.join(format!("damaged{node}")))?;
            let logs = records::read_store(self.broker(), &self.recording.store(node))?;
            Evidence::collect(self.broker(), &logs, store, &self.recording.traffic)
        };
        self.stores.iter().enumerate().map(of_node).collect()
    }

    /// Returns storescope for the store of one node, and with `with_others` for all the others too.
    fn storescope(&self, node: usize, with_others: bool) -> Storescope<'_> {
        let store = &self.stores[node];
        let others = self.stores.iter().filter(|it| with_others && *it != store);
        let mut options: Vec<OsString> = others.map(OsString::from).collect();
        let release = self.recording.setup.release_name();
        options.extend(["--broker".into(), release.into()]);
        Storescope {
            program: self.program,
            store,
            options,
            peers: Vec::new(),
        }
    }

    /// Leaves out the metadata log, which the controllers reconcile by themselves.
    fn compare(&self) -> Result<Vec<Log>> {
        let answer = self.storescope(0, true).call("replicas", &["--json"])?;
        fs::write(self.folder.join("replicas.json"), &answer)?;
        let mut logs = serde_json::from_str::<Comparison>(&answer)?.logs;
        logs.retain(|log| !log.metadata);
        Ok(logs)
    }

    fn export_forks(&self, logs: &[Log]) -> Result<Export> {
        let mut export = Export::default();
        for log in logs.iter().filter(|log| !log.name.starts_with("__")) {
            for (node, replica) in log.nodes.iter().enumerate() {
                let filter = match (replica.forks_at, log.name.rsplit_once('-')) {
                    (None, _) => continue,
                    (Some(offset), None) => format!("at:{offset}.."),
                    (Some(offset), Some((topic, partition))) => {
                        format!("topic:{topic} partition:{partition} offset:{offset}..")
                    }
                };
                let storescope = self.storescope(node, false);
                let output = storescope.call("export", &["--filter", &filter])?;
                export.add(&output, &self.recording.traffic)?;
            }
        }
        Ok(export)
    }

    /// Repairs, replaces and starts the nodes, in that order.
    fn follow_advice(&self, logs: &[Log], session: &mut Session) -> Result<()> {
        let all = 0..self.stores.len();
        let all_are_down = !all.clone().any(|node| session.is_running(node));
        let mut printed: BTreeMap<usize, Settings> = BTreeMap::new();
        for node in all.clone() {
            if logs.iter().any(|log| log.nodes[node].fix == "repair") {
                session.kill(node);
                printed.insert(node, self.repair(node)?);
            }
        }
        for log in logs {
            for (node, replica) in log.nodes.iter().enumerate() {
                let may_be_elected = all_are_down && self.broker() == Broker::Kafka;
                if replica.fix == "replace" || replica.fix == "fetch" && may_be_elected {
                    session.kill(node);
                    self.replace(log, node)?;
                }
            }
        }
        let mut order = Vec::from_iter(all);
        if let (Broker::RocketMq, Some(log)) = (self.broker(), logs.first()) {
            order.swap(0, log.leader);
        }
        session.start(order.into_iter().enumerate().map(|(role, node)| {
            let mut settings = printed.remove(&node).unwrap_or_default();
            settings.extend(self.settings(node, role));
            (node, settings)
        }))
    }

    /// Puts the repaired copy in the place of the store, and returns the settings that it needs.
    fn repair(&self, node: usize) -> Result<Settings> {
        let folder = self.folder.join(format!("repair{node}"));
        files::recreate(&folder)?;
        let copy = folder.join("copy");
        let storescope = self.storescope(node, true);
        let mut printed = storescope.run_script(None, &folder, &copy)?;
        let store = &self.stores[node];
        files::remove(store)?;
        fs::rename(&copy, store)?;
        for value in printed.values_mut() {
            *value = value.replace(&*copy.to_string_lossy(), &store.to_string_lossy());
        }
        Ok(printed)
    }

    fn replace(&self, log: &Log, node: usize) -> Result<()> {
        let (leader, store) = (&self.stores[log.leader], &self.stores[node]);
        if self.broker() == Broker::RocketMq {
            return files::copy_store(leader, store);
        }
        // The nodes were killed, so there is no `.kafka_cleanshutdown` to delete.
        files::copy_store(&leader.join(&log.name), &store.join(&log.name))
    }
}
