//! One node is damaged, restarts and takes new traffic. Then its lost messages are exported and
//! sent again.

use super::{
    delivery::Delivery,
    export::Export,
    session::{self, Session},
    truncation,
};
use crate::{
    Result,
    live::{
        cluster::{self, EVENTS_FILE},
        damage::{Damage, Target},
        evidence::Evidence,
        files,
        prediction::Storescope,
        recording::Recording,
        records::{self, LogFile},
        table::Row,
    },
    oracle::Broker,
};
use fastrand::Rng;
use std::{
    fs,
    path::{Path, PathBuf},
};

pub const HEADER: &[&str] = &[
    "damage",
    "exported",
    "undecided",
    "reached a consumer",
    "duplicates",
    "aborted, by the broker",
    "truncation",
];

struct Trial<'a> {
    program: &'a Path,
    recording: &'a Recording<'a>,
    logs: Vec<LogFile>,
    folder: &'a Path,
    /// The copies of the store from before the restart, and from after the new traffic.
    before: PathBuf,
    after: PathBuf,
    /// The folder of the session.
    run: PathBuf,
}

pub fn run(program: &Path, recording: &Recording, seed: u32) -> Row {
    let broker = recording.setup.broker;
    let folder = recording.setup_folder.join(format!("resend-{seed}"));
    let damage = match Damage::of(broker, seed) {
        // The node would not start, and this trial is about a node that has.
        Damage::FlippedBit(Target::MetadataLog) => Damage::FlippedBit(Target::Message),
        other => other,
    };
    Row::of(recording.setup, seed, &folder, |row| {
        row.cells.push(damage.name());
        let trial = Trial {
            program,
            recording,
            logs: records::read_store(broker, &recording.store(0))?,
            folder: &folder,
            before: folder.join("before"),
            after: folder.join("after"),
            run: folder.join("run"),
        };
        let export = match trial.unchanged_export()? {
            Some(export) => export,
            None => trial.carry_out(damage, seed)?,
        };
        trial.judge(&export, row)
    })
}

impl Trial<'_> {
    fn broker(&self) -> Broker {
        self.recording.setup.broker
    }

    /// Kafka erases what it truncates, so it needs the copy from before the restart too.
    fn given(&self) -> Vec<&Path> {
        match self.broker() {
            Broker::RocketMq => vec![&self.after],
            Broker::Kafka => vec![&self.before, &self.after],
        }
    }

    fn ask(&self, store: &Path, command: &str, flag: &str) -> Result<String> {
        let storescope = Storescope {
            program: self.program,
            store,
            options: vec![
                "--broker".into(),
                self.recording.setup.release_name().into(),
            ],
            peers: Vec::new(),
        };
        storescope.call(command, &[flag])
    }

    fn export(&self) -> Result<Export> {
        let mut export = Export::default();
        for store in self.given() {
            let output = self.ask(store, "export", "--lost")?;
            export.add(&output, &self.recording.traffic)?;
        }
        Ok(export)
    }

    /// Returns the export if an earlier run has sent the same lines, so that no broker is needed.
    fn unchanged_export(&self) -> Result<Option<Export>> {
        let Ok(sent) = fs::read_to_string(self.run.join("sent.jsonl")) else {
            return Ok(None);
        };
        Ok(Some(self.export()?).filter(|export| export.text == sent))
    }

    fn carry_out(&self, damage: Damage, seed: u32) -> Result<Export> {
        self.recording.require_unexpired()?;
        files::recreate(self.folder)?;
        let store = cluster::store_of(self.folder, 0);
        files::copy_store(&self.recording.store(0), &store)?;
        let detail = damage.apply(self.broker(), &store, &self.logs, seed)?;
        fs::write(self.folder.join("damage.txt"), detail)?;
        files::copy_store(&store, &self.before)?;

        let new_messages = Rng::with_seed(seed.into()).usize(40..600);
        let mut session = Session::new(self.recording, &self.run, new_messages)?;
        session.start([(0, session::settings_of(self.recording, self.folder, 0))])?;
        session.resume_application()?;
        files::copy_store(&store, &self.after)?;

        let export = self.export()?;
        let lines = self.run.join("lost.jsonl");
        fs::write(&lines, &export.text)?;
        session.send_again(&lines)?;
        session.read_everything()?;
        drop(session);
        files::remove(&store)?;
        fs::rename(lines, self.run.join("sent.jsonl"))?;
        Ok(export)
    }

    fn judge(&self, export: &Export, row: &mut Row) -> Result<()> {
        let (broker, traffic) = (self.broker(), &self.recording.traffic);
        // The first copy holds every recorded byte that any of the copies holds.
        let evidence = Evidence::collect(broker, &self.logs, self.given()[0], traffic)?;
        let delivery = Delivery::judge(
            [traffic, &session::new_traffic(&self.run)?],
            |id| evidence.survives(id),
            export,
            &session::observation(&self.run)?,
            files::modified_millis(&self.run.join(EVENTS_FILE))?,
        );
        row.failures.extend(delivery.failures());
        row.cells.extend([
            export.lines.to_string(),
            export.undecided.to_string(),
            delivery.reached(),
            delivery.duplicates.to_string(),
            delivery.aborted_by_broker.to_string(),
        ]);

        let actual = truncation::actual(broker, &self.logs, &self.before, &self.after)?;
        let check = self.ask(&self.after, "check", "--json")?;
        fs::write(self.folder.join("check.json"), &check)?;
        match truncation::judge(&actual, &truncation::reported(&check)?) {
            Ok(word) => row.cells.push(word.into()),
            Err(failure) => row.failures.push(failure),
        }
        Ok(())
    }
}
