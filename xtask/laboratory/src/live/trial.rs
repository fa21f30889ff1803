//! One trial: damages a recorded store, asks storescope, carries out each plan, and judges it.

use super::{
    cluster::EVENTS_FILE,
    events::Observation,
    evidence::Evidence,
    explanation::Relevance,
    faults::Faults,
    files::{self, Fingerprint},
    in_place,
    judge::{self, Judge},
    layout::Past,
    operator::Operator,
    outcome::Outcome,
    prediction::{Plan, Prediction, Storescope},
    recording::Recording,
    records,
    report::Verdict,
    restart::Restart,
    sandbox,
    settings::{self, Settings},
};
use crate::Result;
use std::{
    fs,
    path::{Path, PathBuf},
    time::{Instant, SystemTime, UNIX_EPOCH},
};

struct Trial<'a> {
    recording: &'a Recording<'a>,
    operator: Operator<'a>,
    faults: Faults,
    folder: &'a Path,
    /// This is the damaged node's folder, which neither storescope nor a plan may change.
    original: PathBuf,
    /// This describes the clients and the faults, on which every run of the brokers depends.
    cache_key: String,
    now: u64,
}

/// What the operator does besides starting the nodes.
#[derive(Debug, Default)]
struct Procedure {
    /// The damaged node starts before the others.
    starts_first: bool,
    /// These commands use the broker's own tools.
    commands: Vec<String>,
}

/// The outcome of each way to proceed that was carried out, by its label.
type Outcomes = Vec<(String, Outcome)>;

/// Runs a trial. An error fails this trial and leaves the others running.
pub fn run(program: &Path, recording: &Recording, seed: u32) -> Verdict {
    let began = Instant::now();
    let faults = Faults::draw(recording, seed);
    let folder = recording.setup_folder.join(format!("seed-{seed}"));
    let mut verdict = Verdict::new(recording.setup, seed, faults.node, &folder);
    let recording_folder = recording.folder();
    let operator = Operator {
        program,
        setup: recording.setup,
        node: faults.node,
        recording: &recording_folder,
    };
    let result = Trial::new(recording, operator, faults, &folder, &mut verdict).and_then(|trial| {
        trial.run(&mut verdict)?;
        for entry in fs::read_dir(&folder)? {
            files::remove(&entry?.path().join("copy"))?;
        }
        if !verdict.needs_attention() {
            files::remove(&trial.original)?;
        }
        Ok(())
    });
    verdict.error = result.err().map(|error| error.to_string());
    verdict.duration = began.elapsed();
    verdict
}

impl<'a> Trial<'a> {
    fn new(
        recording: &'a Recording,
        operator: Operator<'a>,
        faults: Faults,
        folder: &'a Path,
        verdict: &mut Verdict,
    ) -> Result<Self> {
        recording.require_unexpired()?;
        fs::create_dir_all(folder)?;
        let original = folder.join("damaged");
        verdict.faults = faults.apply(recording, &original)?;
        let unused = [
            "Traffic.java",
            "Fillers.java",
            "History.java",
            "Resume.java",
        ];
        let clients = recording.installation.checksum_without(&unused)?;
        let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH)?;
        Ok(Self {
            recording,
            operator,
            faults,
            folder,
            original,
            cache_key: format!("{clients} {:?}", verdict.faults.details),
            now: since_epoch.as_millis().try_into()?,
        })
    }

    fn run(&self, verdict: &mut Verdict) -> Result<()> {
        let (setup, traffic) = (self.recording.setup, &self.recording.traffic);
        let node = self.faults.node;
        let logs = records::read_store(setup.broker, &self.recording.store(node))?;
        let evidence = Evidence::collect(setup.broker, &logs, &self.original, traffic)?;

        let fingerprint = Fingerprint::of(&self.original)?;
        let (storescope, prediction) = self.operator.consult(&self.original, self.folder)?;
        verdict.command = storescope.command_line("plan");
        verdict.advice = Some(prediction.advice.clone());
        if setup.has(Past::Aged) {
            let (undamaged, faults) =
                (self.recording.store(node), verdict.faults.details.join(" "));
            verdict.relevance = Some(Relevance::of(
                &storescope,
                &undamaged,
                &faults,
                self.folder,
            )?);
        }
        verdict.original_changed =
            Some(self.restore_if_changed(&fingerprint, "storescope", &[])?);
        if !prediction.consistent {
            return Err("`recover` and `plan` give different advice".into());
        }
        let baseline = self.folder.join("as-it-is");
        let as_it_is = self.start_copy(&self.original, &baseline, "", &Procedure::default())?;
        verdict.lost_as_it_is = Some(as_it_is.unavailable().len());
        let judge = Judge {
            traffic,
            evidence: &evidence,
            as_it_is: &as_it_is,
            refetches: node > 0 || setup.fails_over(),
            now: self.now,
        };
        // The list describes a broker that has started, so it cannot be compared otherwise.
        verdict.loss_list = as_it_is
            .seen
            .running
            .then(|| judge.loss_list(&prediction.losses));
        self.judge_plans(&storescope, &prediction, &judge, verdict)?;
        self.recording.require_unexpired()
    }

    fn judge_plans(
        &self,
        storescope: &Storescope,
        prediction: &Prediction,
        judge: &Judge,
        verdict: &mut Verdict,
    ) -> Result<()> {
        let mut outcomes = Outcomes::new();
        let restored = self.restore(prediction, verdict)?;
        let follows_restore = restored.is_some() && prediction.advice.prefers_a_replica();
        outcomes.extend(restored.map(|outcome| ("restore".into(), outcome)));
        let mut advised = follows_restore.then_some(0);
        let local_choice = prediction.local_choice()?;
        for (index, plan) in prediction.plans.iter().enumerate() {
            let label = format!("plan {}", index + 1);
            let description = format!("{label}: {} {}", plan.title, plan.expect);
            verdict.plans.push(description);
            if !plan.is_local() {
                continue;
            }
            let is_advised = !follows_restore && index == local_choice;
            let folder = self.folder.join(format!("plan-{}", index + 1));
            let procedure = Procedure {
                starts_first: false,
                commands: prediction.commands_after(plan),
            };
            let outcome = if is_advised && !plan.is_as_it_is() {
                self.repair_in_place(storescope, prediction, &folder, "", verdict)?
            } else if is_advised && !procedure.commands.is_empty() {
                self.start_copy(&self.original, &folder, "", &procedure)?
            } else {
                self.carry_out(storescope, plan, index + 1, judge, verdict)?
            };
            let unnamed = judge
                .unnamed_effects(plan, &outcome, is_advised)
                .into_iter();
            let all_unnamed = verdict.unnamed_effects.get_or_insert_default();
            all_unnamed.extend(unnamed.map(|effect| format!("{label}: {effect}")));
            if is_advised {
                let promised = prediction.promised_loss();
                all_unnamed.extend(promised.and_then(|it| judge.broken_promise(it, &outcome)));
                all_unnamed.extend(judge::unstated_wrong_totals(prediction, &outcome));
                advised = Some(outcomes.len());
            }
            outcomes.push((label, outcome));
        }
        let (label, advised) = outcomes.remove(advised.ok_or("no plan can be carried out")?);
        if follows_restore {
            let may_skip = false;
            let all_unnamed = verdict.unnamed_effects.get_or_insert_default();
            all_unnamed.extend(judge::harm_to_clients(&advised, may_skip));
        }
        verdict.followed = Some(label);
        verdict.lost_as_advised = Some(advised.unavailable().len());
        verdict.harm = Some(judge.harm(&advised));
        let better = verdict.better_plans.insert(Vec::new());
        for (label, other) in &outcomes {
            let advantages = judge.advantages(other, &advised).into_iter();
            better.extend(advantages.map(|it| format!("compared with {label}, {it}")));
        }
        if self.recording.setup.nodes() == 1 {
            let (rescue, unsaved) = judge.rescue(&advised);
            verdict.rescue = Some(rescue);
            verdict.unsaved = judge::examples(&unsaved);
        }
        Ok(())
    }

    /// Carries out a local plan on the original, and checks that the original stays as it is.
    fn carry_out(
        &self,
        storescope: &Storescope,
        plan: &Plan,
        number: usize,
        judge: &Judge,
        verdict: &mut Verdict,
    ) -> Result<Outcome> {
        if plan.is_as_it_is() {
            return Ok(judge.as_it_is.clone());
        }
        let label = format!("plan {number}");
        let folder = self.folder.join(format!("plan-{number}"));
        let fingerprint = Fingerprint::of(&self.original)?;
        let result = self.run_script(storescope, plan, number, &folder);
        let in_use = self.left_in_use(&folder);
        let changes = self.restore_if_changed(&fingerprint, &label, &in_use)?;
        if !changes.is_empty() {
            // A cached run would hide the change next time.
            files::remove(&folder.join("run/complete"))?;
        }
        let all_changes = verdict.original_changed.get_or_insert_default();
        all_changes.extend(changes);
        Ok(result.map_err(|error| format!("{label}: {error}"))?)
    }

    /// Returns the directories of the original that the broker runs on, because the script in
    /// `folder` has copied only others.
    fn left_in_use(&self, folder: &Path) -> Vec<PathBuf> {
        let printed = fs::read_to_string(folder.join("plan.log")).unwrap_or_default();
        let mut settings = self.settings_for(&self.original);
        settings.extend(settings::parse(&printed));
        let mut names = self.recording.setup.directories(Path::new(""));
        let count = names.len();
        names.retain(|name| {
            let mut paths = settings.values().flat_map(|value| value.split(','));
            paths.any(|path| self.original.join(name) == Path::new(path))
        });
        if names.len() == count {
            names.clear();
        }
        names
    }

    /// Restores the files that the advice or a plan names, asks again as the manual says, and
    /// follows that answer. Returns nothing if no replica has the files.
    fn restore(&self, prediction: &Prediction, verdict: &mut Verdict) -> Result<Option<Outcome>> {
        let paths = prediction.paths_to_restore();
        if paths.is_empty() {
            return Ok(None);
        }
        let folder = self.folder.join("restore");
        let store = folder.join("restored");
        fs::create_dir_all(&folder)?;
        files::copy_store(&self.original, &store)?;
        settings::write_file(self.recording.setup, self.faults.node, &store)?;
        let (sentence, traffic) = (&prediction.advice.sentence, &self.recording.traffic);
        let done = self.operator.restore(&store, &paths, sentence, traffic)?;
        if done.is_empty() {
            files::remove(&store)?;
            return Ok(None);
        }
        let (storescope, again) = self.operator.consult(&store, &folder)?;
        let plan = &again.plans[again.local_choice()?];
        let done = done.join(", ");
        verdict.restored = Some(format!(
            "{done}; then {}: {}",
            again.advice.action, plan.title
        ));
        Ok(Some(if plan.is_as_it_is() {
            let procedure = Procedure {
                starts_first: self.operator.starts_it_first(&storescope, &folder)?,
                commands: again.commands_after(plan),
            };
            self.start_copy(&store, &folder, &done, &procedure)?
        } else {
            self.repair_in_place(&storescope, &again, &folder, &done, verdict)?
        }))
    }

    /// Reports a change of the original and undoes it, so that the next plan gets a fair test.
    fn restore_if_changed(
        &self,
        before: &Fingerprint,
        actor: &str,
        in_use: &[PathBuf],
    ) -> Result<Vec<String>> {
        let mut changes = before.changes(&self.original)?;
        if !changes.is_empty() {
            self.faults.apply(self.recording, &self.original)?;
        }
        changes.retain(|file| !in_use.iter().any(|it| Path::new(file).starts_with(it)));
        if changes.is_empty() {
            return Ok(Vec::new());
        }
        let count = changes.len();
        let examples = judge::examples(&changes.into_iter().collect());
        Ok(vec![format!(
            "{actor} changed files of the original: {count}, such as {examples}"
        )])
    }

    /// Starts the node on a plain copy of `store`. `done` says how that differs from the original.
    fn start_copy(
        &self,
        store: &Path,
        folder: &Path,
        done: &str,
        procedure: &Procedure,
    ) -> Result<Outcome> {
        let copy = folder.join("copy");
        fs::create_dir_all(folder)?;
        files::copy_store(store, &copy)?;
        self.restart(folder, self.settings_for(&copy), done, procedure, None)
    }

    /// The node keeps its old configuration, which names the original, except for the settings
    /// that the script prints. A path that the script forgets therefore changes the original.
    fn run_script(
        &self,
        storescope: &Storescope,
        plan: &Plan,
        number: usize,
        folder: &Path,
    ) -> Result<Outcome> {
        let copy = folder.join("copy");
        fs::create_dir_all(folder)?;
        files::remove(&copy)?;
        let mut settings = self.settings_for(storescope.store);
        settings.extend(storescope.run_script(Some(number), folder, &copy)?);
        let procedure = Procedure {
            starts_first: self.starts_first(storescope, plan, folder)?,
            commands: Vec::new(),
        };
        let changes = format!("{:?}", plan.steps);
        self.restart(folder, settings, &changes, &procedure, None)
    }

    /// Installs a copy of the store as the node's own, repairs it in place as the advice says, and
    /// starts the node there. `done` says how the store differs from the original.
    fn repair_in_place(
        &self,
        storescope: &Storescope,
        prediction: &Prediction,
        folder: &Path,
        done: &str,
        verdict: &mut Verdict,
    ) -> Result<Outcome> {
        let store = folder.join("copy");
        fs::create_dir_all(folder)?;
        files::copy_store(storescope.store, &store)?;
        settings::write_file(self.recording.setup, self.faults.node, &store)?;
        let index = prediction.local_choice()?;
        let plan = &prediction.plans[index];
        let own = Storescope {
            store: &store,
            ..storescope.clone()
        };
        let mut settings = self.settings_for(&store);
        settings.extend(in_place::repair(&own, plan, index + 1, folder)?);
        verdict.repaired_in_place = true;
        let procedure = Procedure {
            starts_first: self.starts_first(storescope, plan, folder)?,
            commands: prediction.commands_after(plan),
        };
        let changes = format!("{done} in place {:?}", plan.steps);
        self.restart(
            folder,
            settings,
            &changes,
            &procedure,
            sandbox::broker_user()?,
        )
    }

    /// A plan that truncates the log relies on another node, which must lead.
    fn starts_first(&self, storescope: &Storescope, plan: &Plan, folder: &Path) -> Result<bool> {
        Ok(!plan.names("refetched") && self.operator.starts_it_first(storescope, folder)?)
    }

    /// Runs the brokers, unless they have run before with the same changes and settings.
    fn restart(
        &self,
        folder: &Path,
        settings: Settings,
        changes: &str,
        procedure: &Procedure,
        user: Option<u32>,
    ) -> Result<Outcome> {
        let run = folder.join("run");
        let stamp = run.join("complete");
        let key = format!("{} {changes} {settings:?} {procedure:?}", self.cache_key);
        if !fs::read_to_string(&stamp).is_ok_and(|stored| stored == key) {
            files::recreate(&run)?;
            let restart = Restart {
                recording: self.recording,
                folder: &run,
                damaged_node: self.faults.node,
                damaged_first: procedure.starts_first,
                is_repaired: !changes.is_empty(),
                settings,
                commands: &procedure.commands,
                user,
            };
            restart.observe()?;
            fs::write(stamp, key)?;
        }
        let seen = Observation::parse(&fs::read_to_string(run.join(EVENTS_FILE))?)?;
        let (broker, traffic) = (self.recording.setup.broker, &self.recording.traffic);
        Ok(Outcome::of(broker, traffic, seen, self.now))
    }

    fn settings_for(&self, store: &Path) -> Settings {
        settings::of_node(self.recording.setup, self.faults.node, store)
    }
}
