//! Takes real brokers through a story, and copies them at random moments.

use super::{
    clock::{Clock, HOUR},
    copies::{self, Copies, Moment},
    story::{Outage, Step, Story},
};
use crate::{
    Result,
    live::{
        cluster::{self, Cluster},
        files,
        mutations::{Design, Host},
    },
    oracle::Broker,
};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    fs::{self, File},
    io,
    path::{Path, PathBuf},
    thread,
    time::{Duration, Instant},
};

/// With the shortened intervals, the brokers run their periodic tasks within this time.
const SETTLE_TIME: Duration = Duration::from_secs(2);
/// RocketMQ first looks for expired files a minute after its startup.
const FIRST_RETENTION: Duration = Duration::from_secs(61);
/// RocketMQ deletes files in the hour of `deleteWhen`, once they are older than `fileReservedTime`.
const DELETE_HOUR: u64 = 4;
const RESERVED_HOURS: u64 = 72;
/// Each command has a numbered folder in this one, with its events and its part of the log.
const COMMANDS: &str = "commands";
const FAILED_ACTION: &str = "other\tfailed";

pub struct Life<'a> {
    story: Story,
    design: &'a Design,
    host: Host<'a>,
    upgrade: Option<(&'a Design, Host<'a>)>,
    folder: &'a Path,
    /// This process reaches the folder by this name, if the stores are mounted elsewhere.
    pub reachable: PathBuf,
    clock: Clock,
    /// Without this, the life makes no copies.
    pub copies: Option<Copies>,
    running: BTreeSet<usize>,
    last_startup: Instant,
    commands: usize,
    /// This has the last duration of each command, over which the next copies are spread.
    durations: HashMap<&'static str, Duration>,
    /// These are the events of all actions so far.
    events: String,
    /// These are the events of the last survey of each node that has its own readers.
    served: BTreeMap<usize, String>,
}

impl<'a> Life<'a> {
    /// The stores of the nodes will be in `folder`.
    pub fn new(
        story: Story,
        design: &'a Design,
        mut cluster: Cluster<'a>,
        folder: &'a Path,
    ) -> Result<Self> {
        let clock = Clock::new(folder, story.hours() * HOUR)?;
        clock.install(&mut cluster);
        Ok(Self {
            story,
            design,
            host: Host::new(cluster),
            upgrade: None,
            folder,
            reachable: folder.to_owned(),
            clock,
            copies: None,
            running: BTreeSet::new(),
            last_startup: Instant::now(),
            commands: 0,
            durations: HashMap::new(),
            events: String::new(),
            served: BTreeMap::new(),
        })
    }

    pub fn plan_upgrade(&mut self, design: &'a Design, mut cluster: Cluster<'a>) {
        self.clock.install(&mut cluster);
        self.upgrade = Some((design, Host::new(cluster)));
    }

    /// Leaves the brokers running in the present, and their log in `broker.log`.
    pub fn live(&mut self) -> Result<()> {
        let result = self.live_all_steps();
        let mut whole = File::create(self.folder.join("broker.log"))?;
        for file in files::below(&self.folder.join(COMMANDS))? {
            if files::has_extension(&file, "log") {
                io::copy(&mut File::open(file)?, &mut whole)?;
            }
        }
        result
    }

    /// Returns the host, and what its brokers serve and must never serve as events of a census.
    pub fn into_present(mut self) -> (Host<'a>, String) {
        let lines = self.events.split_inclusive('\n');
        let aborted: String = lines.filter(|it| it.starts_with("aborted\t")).collect();
        (
            self.host,
            self.served.remove(&0).unwrap_or_default() + &aborted,
        )
    }

    pub fn failed_actions(&self) -> usize {
        self.events.matches(FAILED_ACTION).count()
    }

    fn live_all_steps(&mut self) -> Result<()> {
        let (birth_lag, steps) = (self.clock.lag(), std::mem::take(&mut self.story.steps));
        let nodes = self.design.setup.nodes() - usize::from(self.story.follower_joins_late);
        self.running.extend(0..nodes);
        let words = [vec!["own".into()], self.write_settings(0..nodes)?].concat();
        self.command("create", &words, 0)?;
        self.last_startup = Instant::now();
        for (number, step) in steps.iter().enumerate() {
            let lag = self.clock.lag() - step.hours * HOUR;
            if self.design.setup.broker == Broker::RocketMq
                && birth_lag - lag > RESERVED_HOURS * HOUR
            {
                self.stop_at_delete_hour(lag)?;
            }
            self.jump(lag)?;
            self.act(number, step, number + 1 == steps.len())?;
            if let Some(outage) = step.outage {
                self.interrupt(outage)?;
            }
        }
        let actions: usize = steps.iter().map(|step| step.actions.len()).sum();
        match self.failed_actions() {
            failed if failed * 10 > actions => Err(format!("{failed} actions failed").into()),
            _ => Ok(()),
        }
    }

    /// Lets RocketMQ's retention run, if the jump to `lag` would pass its hour.
    fn stop_at_delete_hour(&mut self, lag: u64) -> Result<()> {
        let day = 24 * HOUR;
        let until = (day + DELETE_HOUR * HOUR - self.clock.now()?.as_secs() % day) % day;
        // A shifted time within the last hour could be taken for a real one.
        if until + lag.max(HOUR) < self.clock.lag() {
            thread::sleep(FIRST_RETENTION.saturating_sub(self.last_startup.elapsed()));
            self.jump(self.clock.lag() - until)?;
        }
        Ok(())
    }

    fn jump(&mut self, lag: u64) -> Result<()> {
        let (clock, stores) = (&mut self.clock, stores_in(self.design, &self.reachable));
        self.host.while_frozen(|| {
            stores.iter().try_for_each(|store| clock.restamp(store))?;
            clock.set_lag(lag)
        })?;
        thread::sleep(SETTLE_TIME);
        Ok(())
    }

    fn act(&mut self, number: usize, step: &Step, is_last: bool) -> Result<()> {
        let words = [&[number.to_string()], &step.actions[..]].concat();
        let began = Instant::now();
        let events = self.command("live", &words, 1)?;
        self.events += &events;
        thread::sleep((self.durations["live"] + SETTLE_TIME).saturating_sub(began.elapsed()));
        if is_last || self.copies.is_some() {
            let broker = self.design.setup.broker;
            let nodes = self.running.iter().map(|&it| copies::read_from(broker, it));
            for node in BTreeSet::from_iter(nodes) {
                let words = [&[node.to_string()], &step.queues[..]].concat();
                let events = self.command("survey", &words, 0)?;
                self.served.insert(node, events);
            }
        }
        self.settle_copies()
    }

    fn settle_copies(&mut self) -> Result<()> {
        let (mut copies, broker) = (self.copies.iter_mut(), self.design.setup.broker);
        copies.try_for_each(|copies| copies.settle(broker, &self.served))
    }

    /// A recovery can itself lose messages, so these copies are compared with the survey before it.
    fn interrupt(&mut self, outage: Outage) -> Result<()> {
        let setup = &self.design.setup;
        // Kafka's clients find the cluster through its last node.
        let follower = match setup.broker {
            Broker::RocketMq => 1,
            Broker::Kafka => setup.nodes().saturating_sub(2),
        };
        match outage {
            Outage::Kill => self.host.kill(),
            Outage::Restart => {
                self.command("stop", &[], 2)?;
                if let Some(upgrade) = self.upgrade.take() {
                    (self.design, self.host) = upgrade;
                }
            }
            Outage::FollowerStops => {
                self.running.remove(&follower);
                self.command("stop-node", &self.write_settings([follower])?, 0)?;
                return Ok(());
            }
            Outage::FollowerStarts => {
                self.command("start", &self.write_settings([follower])?, 0)?;
                self.running.insert(follower);
            }
        }
        if outage != Outage::FollowerStarts {
            self.command("start", &self.write_settings(self.running.clone())?, 2)?;
        }
        self.last_startup = Instant::now();
        self.settle_copies()
    }

    fn write_settings(&self, nodes: impl IntoIterator<Item = usize>) -> Result<Vec<String>> {
        let write = |node| self.design.write_settings(node, self.folder);
        nodes.into_iter().map(write).collect()
    }

    /// Runs a command of the host, and makes `count` copies during it or shortly after it.
    fn command(&mut self, name: &'static str, words: &[String], count: usize) -> Result<String> {
        let folder = (self.folder.join(COMMANDS)).join(format!("{:03}", self.commands));
        self.commands += 1;
        fs::create_dir_all(&folder)?;
        let began = Instant::now();
        let file = self.host.begin(&folder, name, words)?;
        let known = match name {
            "start" => self.durations.get("create"),
            _ => self.durations.get(name),
        };
        let span = known.copied().unwrap_or(SETTLE_TIME);
        let mut delays = Vec::new();
        if let Some(copies) = &mut self.copies {
            delays = copies.draw_delays(count, span, name == "live");
        }
        let mut duration = None;
        for delay in delays {
            while began.elapsed() < delay && duration.is_none() {
                thread::sleep(Duration::from_millis(10));
                duration = Host::events(&file)?.map(|_| began.elapsed());
            }
            if name == "live" {
                thread::sleep(delay.saturating_sub(began.elapsed()));
            }
            self.copy(name, &file)?;
            if duration.is_some() {
                break;
            }
        }
        let events = self.host.finish(&file)?;
        self.durations
            .insert(name, duration.unwrap_or(began.elapsed()));
        Ok(events.ok_or(format!("`{name}` failed in {}", folder.display()))?)
    }

    fn copy(&mut self, command: &str, events_file: &Path) -> Result<()> {
        let Some(copies) = &mut self.copies else {
            return Ok(());
        };
        self.host.while_frozen(|| {
            let stores = stores_in(self.design, self.folder);
            stores.iter().try_for_each(|it| self.clock.restamp(it))?;
            let recent = fs::read_to_string(events_file)?;
            let is_done = Host::events(events_file)?.is_some();
            let name = match (command, is_done) {
                ("live", false) => "traffic",
                ("stop", false) => "shutdown",
                ("stop", true) => "stopped",
                ("start", false) => "startup",
                _ => "idle",
            };
            copies.take(&Moment {
                name,
                design: self.design,
                folder: self.folder,
                running: &self.running,
                at: self.clock.now()?.as_millis().try_into()?,
                events: self.events.clone() + &recent,
            })
        })
    }
}

/// Returns the stores that exist. A slave that joins late has none at first.
fn stores_in(design: &Design, folder: &Path) -> Vec<PathBuf> {
    let stores = (0..design.setup.nodes()).map(|node| cluster::store_of(folder, node));
    stores.filter(|store| store.exists()).collect()
}
