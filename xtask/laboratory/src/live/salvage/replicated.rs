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
        cluster_advice::{self, ClusterAdvice},
        events::Traffic,
        evidence::Evidence,
        files,
        recording::Recording,
        records, replicas,
        settings::{self, Settings},
        table::Row,
    },
    oracle::Broker,
};
use std::{
    fs,
    path::{self, Path, PathBuf},
    process::Command,
};

pub const HEADER: &[&str] = &["damaged", "repair", "sent again", "reached a consumer"];
const NEW_MESSAGES: usize = 200;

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

    fn settings(&self, node: usize) -> Settings {
        session::settings_of(self.recording, self.folder, node)
    }

    fn run(&self, seed: u32, row: &mut Row) -> Result<()> {
        let scenario = Scenario::of(self.broker(), seed);
        row.cells.push(scenario.name.into());
        let new_traffic = self.prepare(scenario, seed)?;
        let evidence = self.keep_evidence()?;

        let run = self.folder.join("run");
        let mut session = Session::new(self.recording, &run, 0)?;
        if scenario.prelude == Prelude::OthersRun {
            session.start((1..self.stores.len()).map(|node| (node, self.settings(node))))?;
        }
        let (status, export) = self.follow_advice()?;
        row.cells.extend([status, export.sent.len().to_string()]);
        session.start((0..self.stores.len()).map(|node| (node, self.settings(node))))?;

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
                let conf = settings::to_text(&self.settings(node));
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
        session.start([(0, self.settings(0))])?;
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

    /// Runs the `repair` command that `replicas` prints. Returns its status and its export.
    fn follow_advice(&self) -> Result<(String, Export)> {
        let program = path::absolute(self.program)?;
        let release = self.recording.setup.release_name();
        let mut compare = Command::new(&program);
        compare
            .args(["replicas", "--json", "--broker", &release])
            .args(&self.stores);
        let answer = files::output_with_status(&mut compare, &[0, 1, 2])?;
        fs::write(self.folder.join("replicas.json"), &answer)?;
        let answer: ClusterAdvice = serde_json::from_str(&answer)?;
        let mut export = Export::default();
        let Some(line) = answer.repair_command() else {
            return Ok(("none".into(), export));
        };
        let folder = self.folder.join("repair");
        files::recreate(&folder)?;
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!(r#"exec "$0" {line} >repair.log 2>&1"#)]);
        let Some(status @ (0 | 1)) = shell.arg(program).current_dir(&folder).status()?.code()
        else {
            return Err("the printed repair has failed; see repair/repair.log".into());
        };
        export.add(
            &cluster_advice::exported_lines(&folder)?,
            &self.recording.traffic,
        )?;
        Ok((format!("status {status}"), export))
    }
}
