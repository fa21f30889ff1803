//! Ageing trials: real brokers live through simulated weeks, and are copied without any damage.
//! storescope should advise to start on every copy, unless the real broker then loses something.

mod clock;
mod copies;
mod life;
mod story;
mod verdict;

pub use life::Life;
pub use story::Story;

use super::{
    cluster::Cluster,
    files,
    java::Installation,
    mutations::Design,
    table::{self, Row},
};
use crate::{Result, oracle::Broker};
use copies::{Copies, StoreCopy};
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
};
use verdict::Verdict;

const HEADER: &[&str] = &[
    "features", "copy", "node", "moment", "informed", "bare", "check", "broker",
];
const FOLDER: &str = "ageing";

/// The layout of one life, and the release that it is upgraded to.
pub struct Biography {
    pub design: Design,
    pub upgraded: Option<Design>,
    seed: u32,
}

/// What a life has left. A rerun judges these copies again, unless the life has failed.
#[derive(Deserialize, Serialize)]
struct Remains {
    copies: Vec<StoreCopy>,
    error: Option<String>,
}

pub struct Results {
    broker: Broker,
    rows: Vec<Row>,
    verdicts: Vec<Verdict>,
    /// These are the lines of `copies.tsv`.
    index: String,
}

impl Biography {
    /// An even seed upgrades to the next of the releases, if there is one.
    pub fn draw(broker: Broker, releases: &[&str], seed: u32) -> Result<Self> {
        let design = Design::of_life(broker, releases, seed)?;
        let mut later = releases
            .iter()
            .skip_while(|it| **it != design.setup.release);
        let next = later.nth(1).filter(|_| seed.is_multiple_of(2));
        Ok(Self {
            upgraded: next.and_then(|release| design.upgraded_to(release)),
            design,
            seed,
        })
    }

    fn folder(&self, work: &Path) -> PathBuf {
        let upgrade = self.upgraded.as_ref().map(|it| &it.setup.release);
        let suffix = upgrade.map_or(String::new(), |release| format!("-to-{release}"));
        work.join(FOLDER).join(self.design.name() + &suffix)
    }

    /// Lives the life unless its copies exist, and judges them. `installations` are by release.
    pub fn run(
        &self,
        program: &Path,
        work: &Path,
        installations: &BTreeMap<String, Installation>,
    ) -> Results {
        let (folder, setup) = (self.folder(work), &self.design.setup);
        let remains = self.load_or_live(&folder, installations);
        let remains = remains.unwrap_or_else(|error| Remains {
            copies: Vec::new(),
            error: Some(error.to_string()),
        });
        let failed = |error: String| Row::of(setup, self.seed, &folder, |_| Err(error.into()));
        let mut results = Results {
            broker: setup.broker,
            rows: Vec::from_iter(remains.error.map(failed)),
            verdicts: Vec::new(),
            index: String::new(),
        };
        for copy in &remains.copies {
            let upgraded = self.upgraded.as_ref();
            let design = upgraded.filter(|it| it.setup.release == copy.release);
            let design = design.unwrap_or(&self.design);
            let release = design.setup.release_name();
            let row = Row::of(&design.setup, self.seed, &copy.folder(&folder), |row| {
                let verdict =
                    Verdict::of(program, design, &installations[&release], &folder, copy)?;
                fill_in(row, design, copy, &verdict);
                results.verdicts.push(verdict);
                Ok(())
            });
            results.rows.push(row);
            let (store, conf) = (copy.store(&folder), copy.conf(&folder));
            let (store, conf, at) = (store.display(), conf.display(), copy.at);
            results.index += &format!("{store}\t{release}\t{conf}\t{at}\n");
        }
        results
    }

    fn load_or_live(
        &self,
        folder: &Path,
        installations: &BTreeMap<String, Installation>,
    ) -> Result<Remains> {
        let saved = folder.join("life.json");
        if saved.exists() {
            let remains: Remains = serde_json::from_slice(&fs::read(&saved)?)?;
            if remains.error.is_none() {
                return Ok(remains);
            }
        }
        let name = self.design.name();
        eprintln!("Ageing {name}");
        files::recreate(folder)?;
        let story = Story::long(&self.design, self.seed);
        let days = story.hours() / 24;
        let installed = |design: &Design| &installations[&design.setup.release_name()];
        let cluster = Cluster::new(&self.design.setup, installed(&self.design), folder)?;
        let mut life = Life::new(story, &self.design, cluster, folder)?;
        if let Some(design) = &self.upgraded {
            life.plan_upgrade(
                design,
                Cluster::new(&design.setup, installed(design), folder)?,
            );
        }
        life.copies = Some(Copies::new(folder, self.seed));
        let error = life.live().err().map(|error| error.to_string());
        let failed = life.failed_actions();
        eprintln!("{name}: a life of {days} days has ended; failed actions: {failed}");
        let copies = life.copies.map(|it| it.settled).unwrap_or_default();
        let remains = Remains { copies, error };
        fs::write(saved, serde_json::to_vec_pretty(&remains)?)?;
        Ok(remains)
    }
}

fn fill_in(row: &mut Row, design: &Design, copy: &StoreCopy, verdict: &Verdict) {
    row.cells = vec![
        design.features.join("+"),
        format!("{:02}", copy.number),
        copy.node.to_string(),
        copy.moment.clone(),
        verdict.informed.describe(),
        verdict.bare.describe(),
        verdict.check_status.to_string(),
        verdict.broker.clone().unwrap_or("-".into()),
    ];
    for (answer, how) in [(&verdict.informed, "with"), (&verdict.bare, "without")] {
        if verdict.is_false_alarm(answer) {
            (row.failures).push(format!("false alarm {how} --broker and --conf"));
        }
    }
}

/// Writes the index of the copies, prints the results, and returns true if no copy has failed.
pub fn report(work: &Path, lives: Vec<Results>) -> Result<bool> {
    let index: String = lives.iter().map(|life| life.index.as_str()).collect();
    let file = work.join(FOLDER).join("copies.tsv");
    fs::write(&file, format!("store\tbroker\tconf\tat\n{index}"))?;
    let totals = Broker::ALL.map(|broker| {
        let own = lives.iter().filter(|life| life.broker == broker);
        let all = Vec::from_iter(own.flat_map(|life| &life.verdicts));
        let count = |test: fn(&Verdict) -> bool| all.iter().filter(|it| test(it)).count();
        let counts = [
            all.len(),
            count(|it| it.is_false_alarm(&it.informed)),
            count(|it| it.is_false_alarm(&it.bare)),
            count(|it| it.broker.is_some()),
            count(|it| it.informed.is_all_clear),
            count(|it| it.check_status == 0),
        ];
        let cells = counts.map(|count| count.to_string());
        [&[broker.name().to_owned()], &cells[..]].concat()
    });
    let rows = Vec::from_iter(lives.into_iter().flat_map(|life| life.rows));
    let passed = table::report(HEADER, &rows);
    println!();
    let header = [
        "broker",
        "copies",
        "false alarms (informed)",
        "false alarms (bare)",
        "copies with any alarm",
        "all-clears (informed)",
        "check passes",
    ];
    table::print(&header, totals.into());
    println!("\nThe copies are listed in {}.", file.display());
    Ok(passed)
}
