//! Startup trials: changes a setting, a permission or a state file of a killed broker, and checks
//! that the whole broker starts exactly when storescope says so.

mod permissions;
mod settings;
mod state_files;

use super::{
    cluster::{self, Cluster},
    files,
    java::Installation,
    layout::Setup,
    prediction::Storescope,
    recorder::Tools,
    recording::Recording,
    sandbox,
    table::Row,
};
use crate::Result;
use fastrand::Rng;
use serde_json::Value;
use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
    thread,
    time::Duration,
};

pub const HEADER: &[&str] = &["kind", "change", "broker", "storescope", "without --user"];
const STARTS: &str = "starts";
const NO_VERDICT: &str = "no verdict";
const HANG_TIME: Duration = Duration::from_secs(60);
/// Kafka handles a failed log directory on another thread, which can lose the race with startup.
const SETTLE_TIME: Duration = Duration::from_secs(1);
const CONF_FILE: &str = "changed.properties";

/// Keeps a copy of a recorded store. Whether a broker starts does not depend on the time, so the
/// copy and the broker's answers for it outlive the recording.
pub fn prepare(
    work: &Path,
    setup: &Setup,
    installation: &Installation,
    tools: Tools,
) -> Result<()> {
    let base = release_folder(work, setup).join("base");
    if !base.exists() {
        let recording = Recording::load_or_record(work, setup, installation, tools)?;
        files::recreate(&release_folder(work, setup))?;
        files::copy_store(&recording.store(0), &base)?;
    }
    Ok(())
}

fn release_folder(work: &Path, setup: &Setup) -> PathBuf {
    work.join("startup").join(setup.release_name())
}

pub fn run(
    program: &Path,
    work: &Path,
    setup: &Setup,
    installation: &Installation,
    seed: u32,
) -> Row {
    let release_folder = release_folder(work, setup);
    let folder = release_folder.join(format!("seed-{seed}"));
    Row::of(setup, seed, &folder, |row| {
        let store = cluster::store_of(&folder, 0);
        fs::create_dir_all(&folder)?;
        let make = || make_changed_store(setup, &release_folder.join("base"), &folder, seed);
        let (kind, change) = make()?;
        row.cells.extend([kind.into(), change.clone()]);
        let unaided = predict(program, setup, &folder, &[])?;
        let user = sandbox::BROKER_USER.to_string();
        let prediction = predict(program, setup, &folder, &["--user", &user])?;

        let answer_file = folder.join("answer");
        let cached = fs::read_to_string(&answer_file).unwrap_or_default();
        let answer = match cached.strip_prefix(&format!("{change}\n")) {
            Some(answer) => answer,
            None => start_broker(setup, installation, &folder)?,
        };
        fs::write(answer_file, format!("{change}\n{answer}"))?;
        row.cells
            .extend([answer, prediction, unaided].map(String::from));
        if prediction != NO_VERDICT && (answer == STARTS) == (prediction == STARTS) {
            return files::remove(&store);
        }
        row.failures
            .push(format!("the broker {answer}, but storescope: {prediction}"));
        // The broker has written to the store, and an investigation needs it as it was.
        make().map(drop)
    })
}

/// Writes the store and the settings file of a seed, and returns the kind of change and its
/// description. Consecutive seeds take the kinds, and the changes of each kind, in turn.
fn make_changed_store(
    setup: &Setup,
    base: &Path,
    folder: &Path,
    seed: u32,
) -> Result<(&'static str, String)> {
    let store = cluster::store_of(folder, 0);
    files::copy_store(base, &store)?;
    let mut conf = super::settings::of_node(setup, 0, &store);
    let (turn, mut random) = (seed as usize / 3, Rng::with_seed(seed.into()));
    sandbox::give_to_broker(&store)?;
    let broker = setup.broker;
    let change = match seed % 3 {
        0 => ("setting", settings::change(broker, &mut conf, turn)),
        1 => (
            "state file",
            state_files::change(broker, &store, turn, &mut random)?,
        ),
        _ => (
            "permission",
            permissions::change(broker, &store, turn, &mut random)?,
        ),
    };
    fs::write(folder.join(CONF_FILE), super::settings::to_text(&conf))?;
    Ok(change)
}

fn predict(program: &Path, setup: &Setup, folder: &Path, options: &[&str]) -> Result<&'static str> {
    let storescope = Storescope {
        program,
        store: &cluster::store_of(folder, 0),
        options: vec![
            "--broker".into(),
            setup.release_name().into(),
            "--conf".into(),
            folder.join(CONF_FILE).into(),
        ],
        peers: Vec::new(),
    };
    let output = storescope.output("recover", &[&["--json"], options].concat())?;
    fs::write(folder.join("recover.json"), &output.stdout)?;
    let result: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    let mut findings = result["findings"].as_array().into_iter().flatten();
    // Owners and modes give a warning and no verdict, because ACLs and further groups may allow
    // more.
    let warns_of_owners = result["advice"]["action"] == "configure"
        && findings.any(|finding| finding["id"] == "owners-mixed");
    Ok(match output.status.code() {
        Some(0 | 1) if warns_of_owners => "owners-mixed",
        Some(0 | 1) => STARTS,
        Some(2) => "does not start",
        _ => NO_VERDICT,
    })
}

fn start_broker(setup: &Setup, installation: &Installation, folder: &Path) -> Result<&'static str> {
    let cluster = Cluster::new(setup, installation, folder)?.with_user(sandbox::BROKER_USER);
    sandbox::give_to_broker(&folder.join("home"))?;
    let mut node = cluster.start_node_with(0, CONF_FILE)?;
    let announced = node.prints(cluster.started_message(), HANG_TIME)?;
    if announced {
        thread::sleep(SETTLE_TIME);
    }
    let answer = match (announced, node.is_running()?) {
        (true, true) => STARTS,
        (false, true) => "hangs",
        (_, false) => "exits",
    };
    drop(node);
    files::remove(&folder.join("home"))?;
    Ok(answer)
}

/// Returns a file or folder of the store whose relative path matches a shell pattern.
fn choose(store: &Path, pattern: &str, random: &mut Rng) -> Result<Option<String>> {
    let found = files::output_of(
        Command::new("find")
            .args([".", "-path", &format!("./{pattern}"), "-prune", "-printf"])
            .arg("%P\n")
            .current_dir(store),
    )?;
    let mut paths: Vec<&str> = found.lines().collect();
    paths.sort_unstable();
    Ok(random.choice(paths).map(String::from))
}

/// Returns a match of the pattern whose turn it is, or of the next one that this version has.
fn choose_in_turn(
    store: &Path,
    patterns: &[&str],
    turn: usize,
    random: &mut Rng,
) -> Result<String> {
    for step in 0..patterns.len() {
        if let Some(path) = choose(store, patterns[(turn + step) % patterns.len()], random)? {
            return Ok(path);
        }
    }
    Err("the store has none of the files to change".into())
}
