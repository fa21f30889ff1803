//! Mutation trials: changes anything in a recorded store, asks storescope, and then lets the whole
//! broker show whether an all-clear or an alarm was true. They need no list of cases.

mod answer;
mod census;
mod design;
mod host;
mod images;
mod mutation;

pub use answer::Answer;
pub use census::Census;
pub use design::{Design, SEEDS_PER_DESIGN};
pub use host::Host;

use super::{
    cluster::{self, Cluster, EVENTS_FILE},
    explanation::Relevance,
    files,
    java::Installation,
    layout::Past,
    prediction::Storescope,
    recorder::Tools,
    settings::Settings,
    table::Row,
};
use crate::Result;
use answer::FALSE_ALARM;
use census::{Harm, Traces};
use fastrand::Rng;
use images::{Image, ROUNDS};
use serde::{Deserialize, Serialize};
use std::{
    fs,
    path::{Path, PathBuf},
    thread,
    time::Duration,
};

pub const HEADER: &[&str] = &[
    "features",
    "state",
    "change",
    "storescope",
    "broker",
    "cause",
];
/// A restarted broker rewrites its checkpoints and offsets within this time.
const RESTART_TIME: Duration = Duration::from_secs(13);
/// Retention would change the advice for an older recording.
const RECORDING_LIFE: Duration = Duration::from_secs(20 * 3600);
/// The next messages of an aged store expire six hours after its life.
const AGED_RECORDING_LIFE: Duration = Duration::from_secs(4 * 3600);
const BROKER_FAILS: &str = "blocked\texits or hangs";
/// This folder of a trial has the nodes as storescope sees them.
const GIVEN: &str = "given";

/// What a seed did, and what the broker made of it. A rerun only asks storescope again.
#[derive(Deserialize, Serialize)]
struct Experiment {
    state: String,
    change: String,
    has_lost_power: bool,
    may_leave_no_trace: bool,
    gives_all_nodes: bool,
    events: String,
}

/// The trials on one recording.
struct Batch<'a> {
    design: &'a Design,
    tools: Tools<'a>,
    recording: PathBuf,
    written: Census,
    host: Host<'a>,
}

/// Returns a row for each unchanged image of a design, with the seed 0, and one for each seed.
pub fn run(
    tools: Tools,
    work: &Path,
    design: &Design,
    installation: &Installation,
    seeds: &[u32],
) -> Vec<Row> {
    let kind = match tools.power_failures {
        true => "mutations",
        false => "mutations-no-power-failures",
    };
    let setup = &design.setup;
    let age = if setup.has(Past::Aged) { "-aged" } else { "" };
    let folder = work.join(format!("{kind}{age}")).join(design.name());
    let mut batch = match Batch::prepare(tools, design, installation, &folder) {
        Ok(batch) => batch,
        Err(error) => return vec![Row::of(setup, 0, &folder, |_| Err(error))],
    };
    let mut rows = Vec::new();
    for image in (1..=ROUNDS).map(Image::Killed).chain([Image::Stopped]) {
        let folder = image.folder(&batch.recording);
        rows.push(Row::of(setup, 0, &folder, |row| {
            batch.judge_unchanged(image, row)
        }));
    }
    for &seed in seeds {
        let folder = folder.join(format!("seed-{seed}"));
        rows.push(Row::of(setup, seed, &folder, |row| {
            let result = batch.run_trial(seed, &folder, row);
            result.inspect_err(|_| batch.host.kill())
        }));
    }
    rows
}

impl<'a> Batch<'a> {
    fn prepare(
        tools: Tools<'a>,
        design: &'a Design,
        installation: &'a Installation,
        folder: &'a Path,
    ) -> Result<Self> {
        let recording = folder.join("recording");
        let events = recording.join(EVENTS_FILE);
        let life = match design.setup.has(Past::Aged) {
            true => AGED_RECORDING_LIFE,
            false => RECORDING_LIFE,
        };
        if !events.exists() || events.metadata()?.modified()?.elapsed()? > life {
            eprintln!("Recording {}", design.name());
            files::recreate(folder)?;
            images::record(design, installation, tools.power_failures, &recording)?;
        }
        Ok(Self {
            design,
            tools,
            recording,
            written: Census::parse(&fs::read_to_string(events)?)?,
            host: Host::new(Cluster::new(&design.setup, installation, folder)?),
        })
    }

    fn storescope<'b>(&'b self, stores: &'b [PathBuf]) -> Storescope<'b> {
        Storescope {
            program: self.tools.storescope,
            store: &stores[0],
            options: vec!["--broker".into(), self.design.setup.release_name().into()],
            peers: stores[1..].to_vec(),
        }
    }

    fn judge_unchanged(&self, image: Image, row: &mut Row) -> Result<()> {
        let folder = image.folder(&self.recording);
        let answer = Answer::of(&self.storescope(&[cluster::store_of(&folder, 0)]), &folder)?;
        let features = self.design.features.join("+");
        row.cells = vec![features, image.name(), "none".into(), answer.describe()];
        // storescope does not simulate light message queues, so it promises nothing for them.
        let is_right = match self.design.has("lmq") {
            true => answer.action == "start",
            false => answer.is_all_clear,
        };
        if !is_right {
            row.failures.push("wrong advice for a healthy store".into());
        }
        Ok(())
    }

    /// The threads of a warm JVM can run in another order than after a real startup, and so avoid
    /// a harm. A false alarm therefore counts only if a new JVM confirms it.
    fn run_trial(&mut self, seed: u32, folder: &Path, row: &mut Row) -> Result<()> {
        self.judge(seed, folder, row)?;
        if row.failures == [FALSE_ALARM] {
            row.failures.clear();
            self.host.kill();
            files::remove(folder)?;
            self.judge(seed, folder, row)?;
            row.cells[1] += ", new JVM";
        }
        Ok(())
    }

    fn judge(&mut self, seed: u32, folder: &Path, row: &mut Row) -> Result<()> {
        let saved = folder.join("experiment.json");
        if !saved.exists() {
            files::recreate(folder)?;
            fs::write(&saved, serde_json::to_vec(&self.experiment(seed, folder)?)?)?;
        }
        let experiment: Experiment = serde_json::from_slice(&fs::read(saved)?)?;
        let nodes =
            (0..self.design.setup.nodes()).filter(|it| *it == 0 || experiment.gives_all_nodes);
        let stores = Vec::from_iter(nodes.map(|it| cluster::store_of(&folder.join(GIVEN), it)));
        let storescope = self.storescope(&stores);
        let answer = Answer::of(&storescope, folder)?;
        let traces = experiment
            .may_leave_no_trace
            .then(|| Traces::in_stores(&stores));
        let harm = Harm::of(
            &self.written,
            &Census::parse(&experiment.events)?,
            traces.transpose()?.as_ref(),
            experiment.has_lost_power.into(),
        );
        row.cells = vec![
            self.design.features.join("+"),
            experiment.state.clone(),
            experiment.change.clone(),
            answer.describe(),
            harm.describe(),
        ];
        row.failures.extend(answer.fault(&harm).map(String::from));
        if self.design.setup.has(Past::Aged) {
            // A power failure is one of the injected faults, so its image is not undamaged.
            let image = match experiment.state.starts_with(&Image::Stopped.name()) {
                true => Image::Stopped,
                false => Image::Killed(ROUNDS),
            };
            let undamaged = cluster::store_of(&image.folder(&self.recording), 0);
            let relevance = Relevance::of(&storescope, &undamaged, &experiment.change, folder)?;
            row.cells.push(relevance.name().into());
            row.failures.extend(relevance.failure());
        }
        Ok(())
    }

    fn experiment(&mut self, seed: u32, folder: &Path) -> Result<Experiment> {
        let (design, mut random) = (self.design, Rng::with_seed(seed.into()));
        let image = match random.usize(..5) {
            0 if self.tools.power_failures => Image::PowerFailure,
            1 => Image::Stopped,
            _ => Image::Killed(ROUNDS),
        };
        let (restarts, gives_all_nodes) = (random.usize(..5) == 0, random.bool());
        let (source, given) = (image.folder(&self.recording), folder.join(GIVEN));
        let mut settings = design.settings(0);
        let mutation = if random.usize(..6) == 0 {
            let mutation = mutation::change_setting(design, &mut settings, &mut random)?;
            host::copy_nodes(design, &settings, &source, &given)?;
            mutation
        } else {
            host::copy_nodes(design, &settings, &source, &given)?;
            let older = Image::Killed(random.usize(1..=2)).folder(&self.recording);
            let other = match design.setup.nodes() {
                1 => cluster::store_of(&Image::Foreign.folder(&self.recording), 0),
                _ => cluster::store_of(&source, 1),
            };
            let [store, older] = [&given, &older].map(|it| cluster::store_of(it, 0));
            mutation::change_files(&store, &older, &other, &mut random)?
        };
        if restarts {
            self.restart(&settings, &given, &folder.join("restart"))?;
        }
        let has_lost_power = image == Image::PowerFailure;
        Ok(Experiment {
            state: image.name() + if restarts { ", restarted" } else { "" },
            change: mutation.description,
            has_lost_power,
            may_leave_no_trace: mutation.may_leave_no_trace || restarts || has_lost_power,
            gives_all_nodes,
            events: self.read_everything(&settings, &given, &folder.join("run"))?,
        })
    }

    /// Replaces `given` with what a supervisor's restart and another kill leave of it.
    fn restart(&mut self, settings: &Settings, given: &Path, run: &Path) -> Result<()> {
        let design = self.design;
        let files = host::copy_nodes(design, settings, given, run)?;
        if self.host.ask(run, "start", &files)?.is_some() {
            thread::sleep(RESTART_TIME);
        }
        let copy_back = || host::copy_nodes(design, settings, run, given).map(drop);
        self.host.while_frozen(copy_back)?;
        self.clean_up(run)
    }

    fn read_everything(&mut self, settings: &Settings, given: &Path, run: &Path) -> Result<String> {
        let files = host::copy_nodes(self.design, settings, given, run)?;
        let mut words = vec![self.written.messages.len().to_string()];
        words.extend(self.written.queues());
        let events = match self.host.ask(run, "start", &files)? {
            Some(_) => self.host.ask(run, "read", &words)?,
            None => None,
        };
        self.clean_up(run)?;
        Ok(events.unwrap_or(BROKER_FAILS.into()))
    }

    fn clean_up(&mut self, run: &Path) -> Result<()> {
        self.host.stop(run)?;
        let mut nodes = 0..self.design.setup.nodes();
        nodes.try_for_each(|node| files::remove(&cluster::store_of(run, node)))
    }
}
