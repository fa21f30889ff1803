//! Takes an incident on one node to its end: the printed steps, the resend, new traffic, a clean
//! restart and a last read. In half of the trials, the broker has already restarted and taken
//! traffic when storescope is asked. Half of Kafka's operators do without a repair that only saves
//! messages, because they would otherwise hardly ever have any to send again.

use super::{
    account::{Account, Fate},
    delivery::{self, Delivery},
    export::Export,
    session::{self, Session},
    steps::Remaining,
    truncation,
};
use crate::{
    Result,
    live::{
        admin,
        cluster::{self, EVENTS_FILE},
        damage::{Damage, Target},
        events::{Message, Observation, State, Traffic},
        evidence::Evidence,
        files,
        judge::examples,
        operator::Operator,
        prediction::Storescope,
        recording::Recording,
        records::{self, LogFile},
        settings::Settings,
        table::Row,
    },
    oracle::Broker,
};
use fastrand::Rng;
use serde_json::Value;
use std::{
    collections::{BTreeSet, HashSet},
    fs,
    path::{Path, PathBuf},
};

pub const HEADER: &[&str] = &[
    "damage",
    "earlier truncation",
    "sent again",
    "kills",
    "duplicates",
    "received",
    "listed",
    "in a period",
];

/// Each run of the broker has a folder of this name, with which its new messages' ids begin.
const RUNS: [&str; 3] = ["early", "new", "last"];

struct Trial<'a> {
    program: &'a Path,
    recording: &'a Recording<'a>,
    logs: Vec<LogFile>,
    folder: &'a Path,
    store: PathBuf,
}

/// What the operator has done.
struct Incident {
    remaining: Remaining,
    export: Export,
    kills: usize,
}

pub fn run(program: &Path, recording: &Recording, seed: u32) -> Row {
    let broker = recording.setup.broker;
    let folder = recording.setup_folder.join(format!("resend-{seed}"));
    let damage = match Damage::of(broker, seed) {
        // The node would not start without a repair.
        Damage::FlippedBit(Target::MetadataLog) => Damage::FlippedBit(Target::Message),
        other => other,
    };
    Row::of(recording.setup, seed, &folder, |row| {
        row.cells.push(damage.name());
        recording.require_unexpired()?;
        files::recreate(&folder)?;
        let trial = Trial {
            program,
            recording,
            logs: records::read_store(broker, &recording.store(0))?,
            folder: &folder,
            store: cluster::store_of(&folder, 0),
        };
        files::copy_store(&recording.store(0), &trial.store)?;
        let detail = damage.apply(broker, &trial.store, &trial.logs, seed)?;
        fs::write(folder.join("damage.txt"), detail)?;
        let evidence = Evidence::collect(broker, &trial.logs, &trial.store, &recording.traffic)?;

        let mut random = Rng::with_seed(seed.into());
        match random.bool() {
            true => trial.restart_unadvised(random.usize(40..600), row)?,
            false => row.cells.push("not restarted".into()),
        }
        files::copy_store(&trial.store, &folder.join("asked"))?;
        let incident = trial.carry_out_steps(
            random.usize(10..100),
            broker == Broker::Kafka && random.bool(),
        )?;
        trial.restart_and_read(&incident.remaining.settings)?;
        trial.judge(&incident, &evidence, row)
    })
}

impl Trial<'_> {
    fn broker(&self) -> Broker {
        self.recording.setup.broker
    }

    fn storescope(&self) -> Storescope<'_> {
        let release = self.recording.setup.release_name();
        Storescope {
            program: self.program,
            store: &self.store,
            options: vec!["--broker".into(), release.into()],
            peers: Vec::new(),
        }
    }

    fn start<'s>(&'s self, run: &'s Path, messages: usize, own: &Settings) -> Result<Session<'s>> {
        let mut session = Session::new(self.recording, run, messages)?;
        let mut settings = session::settings_of(self.recording, self.folder, 0);
        settings.extend(own.clone());
        session.start([(0, settings)])?;
        Ok(session)
    }

    /// Lets the damaged broker take traffic, and compares its truncations with those of `check`.
    fn restart_unadvised(&self, new_messages: usize, row: &mut Row) -> Result<()> {
        let (before, run) = (self.folder.join("damaged"), self.folder.join(RUNS[0]));
        files::copy_store(&self.store, &before)?;
        let mut session = self.start(&run, new_messages, &Settings::new())?;
        session.resume_application()?;
        session.stop()?;
        if self.broker() == Broker::RocketMq {
            // By default, the broker writes its log beside the store.
            let logs = self.folder.join("logs/rocketmqlogs");
            fs::create_dir_all(&logs)?;
            fs::copy(run.join("node0.log"), logs.join("store.log"))?;
        }

        let actual = truncation::actual(self.broker(), &self.logs, &before, &self.store)?;
        let check = self.storescope().call("check", &["--json"])?;
        fs::write(self.folder.join("check.json"), &check)?;
        let verdict = truncation::judge(&actual, &truncation::reported(&check)?);
        row.cells.push(verdict.clone().unwrap_or("wrong").into());
        row.failures.extend(verdict.err());
        Ok(())
    }

    /// An operator who `skips_repair` starts the store as it is, and relies on the resend.
    fn carry_out_steps(&self, new_messages: usize, skips_repair: bool) -> Result<Incident> {
        let operator = Operator {
            program: self.program,
            setup: self.recording.setup,
            node: 0,
            recording: &self.recording.folder(),
        };
        let (storescope, mut prediction) = operator.consult(&self.store, self.folder)?;
        if prediction.advice.text().contains("Only server.log shows") {
            let log = self.folder.join(RUNS[0]).join("node0.log");
            // The recording's own restarts truncate nothing, and their log is not kept.
            if log.exists() {
                fs::copy(log, self.store.join("server.log"))?;
                prediction = storescope.predict(self.folder)?;
            }
        }
        let desk = self.folder.join("desk");
        let remaining = match skips_repair && prediction.repairs_only_to_save_messages() {
            true => Remaining::without_repair(&storescope, &desk)?,
            false => Remaining::after(&storescope, &prediction, &desk)?,
        };

        let run = self.folder.join(RUNS[1]);
        let mut session = self.start(&run, new_messages, &remaining.settings)?;
        let commands = &remaining.tool_commands;
        admin::carry_out(&session.cluster, self.recording.setup, commands)?;
        let (mut export, mut kills) = (Export::default(), 0);
        if let Some(lines) = remaining.saved("resend.jsonl") {
            export.add(&fs::read_to_string(&lines)?, &self.recording.traffic)?;
            fs::write(&lines, &export.text)?;
            kills = session.send_again(&lines)?;
        }
        session.resume_application()?;
        session.stop()?;
        Ok(Incident {
            remaining,
            export,
            kills,
        })
    }

    fn restart_and_read(&self, settings: &Settings) -> Result<()> {
        let run = self.folder.join(RUNS[2]);
        let mut session = self.start(&run, 0, settings)?;
        session.resume_application()?;
        session.read_everything()?;
        session.stop()
    }

    fn judge(&self, incident: &Incident, evidence: &Evidence, row: &mut Row) -> Result<()> {
        let recorded = &self.recording.traffic;
        let mut received = recorded.received.clone();
        let mut new = Traffic::default();
        for run in RUNS.map(|name| self.folder.join(name)) {
            if run.exists() {
                let traffic = session::new_traffic(&run)?;
                received.extend(traffic.received);
                received.extend(session::observation(&run)?.received);
                new.messages.extend(traffic.messages);
            }
        }
        let last = self.folder.join(RUNS[2]);
        let seen = session::observation(&last)?;
        let now = files::modified_millis(&last.join(EVENTS_FILE))?;
        // Retention had deleted the other messages before the crash.
        let was_stored = |(id, _): &(&String, _)| evidence.copies_of(id).next().is_some();
        let owed = (recorded.messages.iter().filter(was_stored)).chain(&new.messages);
        let owed = Vec::from_iter(owed.filter(|(_, it)| delivery::is_owed(it) && it.due < now));

        let rows = incident.remaining.listed()?;
        let named = rows
            .iter()
            .filter_map(|row| evidence.find(row)?.id.as_deref());
        let listed = HashSet::<&str>::from_iter(named);
        let periods = incident.remaining.periods();
        let times = records::store_times(self.broker(), &self.logs);
        let is_in_period = |id: &str| {
            let mut stored = evidence.copies_of(id).filter_map(|it| times.get(&it.place));
            stored.any(|time| periods.iter().any(|period| period.contains(time)))
        };
        let account = Account::of(owed.iter().copied(), recorded, &received, |id| match id {
            _ if incident.export.sent.contains(id) => Fate::NeverArrived,
            _ if listed.contains(id) => Fate::Listed,
            _ if is_in_period(id) => Fate::InPeriod,
            _ => Fate::Unaccounted,
        });
        row.failures.extend(account.failures());
        let hindered = seen.blocked.iter().chain(&seen.transactions_dead);
        row.failures
            .extend(hindered.map(|why| format!("blocked: {why}")));

        // The account has judged what is missing.
        let traffic = [recorded, &Traffic::default()];
        let mut delivery = Delivery::judge(traffic, |_| false, &incident.export, &seen, now);
        let early = self.folder.join(RUNS[0]);
        if early.exists() {
            // No step can undo what the unadvised restart has delivered.
            for (_, id) in session::observation(&early)?
                .received
                .iter()
                .chain(&session::new_traffic(&early)?.received)
            {
                delivery.early.remove(id);
            }
        }
        row.failures.extend(delivery.failures());
        if delivery.duplicates > incident.kills + incident.export.repeatable {
            let duplicates = delivery.duplicates;
            row.failures
                .push(format!("messages that are stored twice: {duplicates}"));
        }
        row.failures.extend(self.judge_sent_list(&owed, &seen)?);
        let counts = [Fate::Received, Fate::Listed, Fate::InPeriod].map(|it| account.count(it));
        let resend = [
            incident.export.sent.len(),
            incident.kills,
            delivery.duplicates,
        ];
        row.cells
            .extend(resend.iter().chain(&counts).map(usize::to_string));
        Ok(())
    }

    /// `losses --sent` must name exactly the plain messages that no consumer could read.
    fn judge_sent_list(
        &self,
        owed: &[(&String, &Message)],
        seen: &Observation,
    ) -> Result<Option<String>> {
        let subscribers = &self.recording.traffic.subscribers;
        let is_plain = |it: &Message| {
            it.state == State::Plain && it.due == 0 && subscribers.contains_key(&it.topic)
        };
        let sent = owed.iter().filter(|(_, message)| is_plain(message));
        let sent = Vec::from_iter(sent.map(|(id, _)| id.as_str()));
        let list = self.folder.join("sent.txt");
        fs::write(&list, sent.join("\n"))?;
        let flags = ["--json", "--sent", &list.to_string_lossy()];
        let mut named = BTreeSet::new();
        for line in self.storescope().call("losses", &flags)?.lines() {
            let line: Value = serde_json::from_str(line)?;
            named.extend(line["key"].as_str().map(String::from));
        }
        let unread = sent.into_iter().filter(|&id| !seen.stored.contains_key(id));
        let wrong = &named ^ &unread.map(String::from).collect();
        Ok((!wrong.is_empty()).then(|| {
            let (count, examples) = (wrong.len(), examples(&wrong));
            format!("messages that --sent gets wrong: {count}, such as {examples}")
        }))
    }
}
