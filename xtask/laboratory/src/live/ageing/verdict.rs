//! Asks storescope about an undamaged copy, and lets the real broker decide about an alarm.

use super::{
    clock::{self, Clock},
    copies::{self, EXPECTED_FILE, StoreCopy},
};
use crate::{
    Result,
    live::{
        cluster::{self, Cluster},
        files,
        java::Installation,
        mutations::{Answer, Census, Design, Host},
        prediction::Storescope,
    },
};
use std::{ffi::OsString, fs, path::Path, thread, time::Duration};

/// A broker gets this many surveys to deliver its delayed messages and end its transactions.
const SURVEYS: usize = 8;
const SURVEY_INTERVAL: Duration = Duration::from_secs(3);
const LOSES_NOTHING: &str = "loses nothing";

pub struct Verdict {
    /// This is the advice with `--broker` and `--conf`.
    pub informed: Answer,
    /// This is the advice without them.
    pub bare: Answer,
    pub check_status: i32,
    /// This says what the real broker did on the copy. It is only started after an alarm.
    pub broker: Option<String>,
}

impl Verdict {
    /// Saves the answers in the folder of the copy. The broker is started on a copy only once.
    pub fn of(
        program: &Path,
        design: &Design,
        installation: &Installation,
        life: &Path,
        copy: &StoreCopy,
    ) -> Result<Self> {
        let (folder, store) = (copy.folder(life), copy.store(life));
        let mut storescope = Storescope {
            program,
            store: &store,
            options: vec!["--at".into(), copy.at.to_string().into()],
            peers: Vec::new(),
        };
        let ask = |storescope: &Storescope, name| {
            files::recreate(&folder.join(name))?;
            Answer::of(storescope, &folder.join(name))
        };
        let bare = ask(&storescope, "bare")?;
        let release = OsString::from(design.setup.release_name());
        let conf = copy.conf(life).into();
        (storescope.options).extend(["--broker".into(), release, "--conf".into(), conf]);
        let informed = ask(&storescope, "informed")?;
        let check = storescope.output("check", &["--json"])?;
        fs::write(folder.join("check.json"), &check.stdout)?;
        let check_status = check.status.code().filter(|status| *status <= 3);

        let mut broker = None;
        if informed.action != "start" || bare.action != "start" {
            let saved = folder.join("broker.txt");
            if !saved.exists() {
                fs::write(&saved, start_broker(design, installation, life, copy)?)?;
            }
            broker = Some(fs::read_to_string(saved)?);
        }
        Ok(Self {
            informed,
            bare,
            check_status: check_status.ok_or(format!("`check` failed ({})", check.status))?,
            broker,
        })
    }

    pub fn is_false_alarm(&self, answer: &Answer) -> bool {
        answer.action != "start" && self.broker.as_deref() == Some(LOSES_NOTHING)
    }
}

/// Starts all nodes in a new JVM at the time of the copy, and says what they lose.
fn start_broker(
    design: &Design,
    installation: &Installation,
    life: &Path,
    copy: &StoreCopy,
) -> Result<String> {
    let node = copies::read_from(design.setup.broker, copy.node);
    let (at, copy) = (copy.at, &copy.folder(life));
    let expected = Census::parse(&fs::read_to_string(copy.join(EXPECTED_FILE))?)?;
    if expected.messages.is_empty() {
        return Err("the surviving broker served no message, so the alarm cannot be judged".into());
    }
    let run = copy.join("run");
    let settings_files = copies::copy_cluster(design, copy, &run)?;
    let mut cluster = Cluster::new(&design.setup, installation, &run)?;
    let lag = clock::real_time()?
        .as_secs()
        .saturating_sub(at.div_ceil(1000));
    Clock::new(&run, lag)?.install(&mut cluster);
    let mut host = Host::new(cluster);
    let lost = match host.ask(&run, "start", &settings_files)? {
        Some(_) => count_lost(&mut host, &run, node, &expected)?,
        None => None,
    };
    drop(host);
    for node in 0..design.setup.nodes() {
        files::remove(&cluster::store_of(&run, node))?;
    }
    Ok(match lost {
        Some(0) => LOSES_NOTHING.into(),
        Some(lost) => format!("loses {lost} of {}", expected.messages.len()),
        None => "exits or hangs".into(),
    })
}

/// Returns `None` if the broker exits or hangs.
fn count_lost(
    host: &mut Host,
    run: &Path,
    node: usize,
    expected: &Census,
) -> Result<Option<usize>> {
    let mut words = vec![node.to_string()];
    words.extend(expected.queues());
    let mut lost = None;
    for _ in 0..SURVEYS {
        thread::sleep(SURVEY_INTERVAL);
        let Some(events) = host.ask(run, "survey", &words)? else {
            return Ok(None);
        };
        let served = Census::parse(&events)?.messages;
        let messages = expected.messages.keys();
        lost = Some(messages.filter(|it| !served.contains_key(*it)).count());
        if lost == Some(0) {
            break;
        }
    }
    Ok(lost)
}
