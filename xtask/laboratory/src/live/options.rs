//! The command line of `cargo xtask live`, and the trials that it selects.

use super::{
    ageing::Biography,
    layout::{Past, SEEDS_PER_DRAW, Setup, Topology},
    lost_metadata,
    mutations::{Design, SEEDS_PER_DESIGN},
    power_cut,
};
use crate::{Result, oracle::Broker};
use std::path::PathBuf;

const ROCKETMQ_RELEASES: &[&str] = &["4.9.7", "5.3.3", "5.5.0"];
const KAFKA_RELEASES: &[&str] = &["3.9.2", "4.4.0"];
const OLDEST_WITH_WORKLOADS: &str = "4.1.1";

/// What the trials of a run test.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Kind {
    Plans,
    Startup,
    Resend,
    PowerCut,
    Unattended,
    Fillers,
    Metadata,
    Mutations,
    Ageing,
}

impl Kind {
    fn named(name: &str) -> Result<Self> {
        Ok(match name {
            "plans" => Self::Plans,
            "startup" => Self::Startup,
            "resend" => Self::Resend,
            "power-cut" | "replicas" | "guard" => Self::PowerCut,
            "unattended" => Self::Unattended,
            "fillers" => Self::Fillers,
            "metadata" => Self::Metadata,
            "mutations" => Self::Mutations,
            "ageing" => Self::Ageing,
            _ => {
                let kinds = "plans, startup, resend, power-cut, unattended, fillers, metadata, \
                             mutations or ageing";
                return Err(format!("--kind needs {kinds}").into());
            }
        })
    }

    /// Returns how many consecutive seeds share their recordings.
    pub fn seeds_per_block(self) -> u32 {
        match self {
            Self::Mutations => SEEDS_PER_DESIGN,
            Self::Ageing => 1,
            Self::Metadata => lost_metadata::SEEDS_PER_BLOCK,
            Self::PowerCut | Self::Unattended => power_cut::SEEDS_PER_BLOCK,
            _ => SEEDS_PER_DRAW,
        }
    }

    fn default_seeds(self, broker: Broker) -> u32 {
        match (self, broker) {
            (Self::Plans, _) => SEEDS_PER_DRAW,
            (Self::Startup, _) => 60,
            (Self::Resend, _) => 10,
            (Self::Fillers | Self::Unattended, _) => 20,
            (Self::Metadata, _) => lost_metadata::SEEDS_PER_BLOCK,
            (Self::Mutations, Broker::RocketMq) => 200,
            (Self::Mutations, Broker::Kafka) => 100,
            (Self::Ageing, _) => 5,
            (Self::PowerCut, _) => power_cut::SEEDS_PER_BLOCK,
        }
    }

    fn default_releases(self, broker: Broker) -> &'static [&'static str] {
        match (self, broker) {
            (Self::Plans | Self::Ageing | Self::Mutations, Broker::RocketMq) => ROCKETMQ_RELEASES,
            (Self::Plans, Broker::Kafka) => KAFKA_RELEASES,
            (Self::Ageing, Broker::Kafka) => &["3.9.2", "4.1.1", "4.4.0"],
            (_, Broker::RocketMq) => &["4.9.7", "5.3.3"],
            (_, Broker::Kafka) => &["3.9.2", "4.1.1"],
        }
    }
}

/// Returns a single node of the oldest default release that each client is compiled for, because
/// that release has the fewest APIs.
pub fn oldest_setups() -> [Setup; 3] {
    [
        (Broker::RocketMq, ROCKETMQ_RELEASES[0]),
        (Broker::Kafka, KAFKA_RELEASES[0]),
        (Broker::Kafka, OLDEST_WITH_WORKLOADS),
    ]
    .map(|(broker, release)| Setup {
        broker,
        release: release.to_owned(),
        topology: Topology::Single,
        history: None,
    })
}

#[derive(Debug, PartialEq)]
pub struct Options {
    pub kind: Kind,
    broker: Option<Broker>,
    releases: Vec<String>,
    topology: Option<Topology>,
    pub power_failures: bool,
    /// Every recording has this history. Without it, the seeds draw the histories.
    history: Option<Past>,
    seeds: Option<u32>,
    pub seed_base: Option<u32>,
    pub jobs: usize,
    pub work: Option<PathBuf>,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            kind: Kind::Plans,
            broker: None,
            releases: Vec::new(),
            topology: None,
            power_failures: true,
            history: None,
            seeds: None,
            seed_base: None,
            jobs: 4,
            work: None,
        }
    }
}

impl Options {
    pub fn takes(&self, option: &str) -> bool {
        [
            "--kind",
            "--broker",
            "--release",
            "--topology",
            "--power-failures",
            "--stores",
            "--seeds",
            "--seed-base",
            "--jobs",
            "--work",
        ]
        .contains(&option)
    }

    pub fn set(&mut self, option: &str, value: Option<&str>) -> Result<()> {
        let value = value.ok_or_else(|| format!("{option} needs a value"))?;
        let positive = || match value.parse::<u32>() {
            Ok(number) if number > 0 => Ok(number),
            _ => Err(format!("{option} needs a positive number")),
        };
        match option {
            "--kind" => self.kind = Kind::named(value)?,
            "--broker" => self.broker = Some(Broker::named(Some(value))?),
            "--release" => self.releases.push(value.to_owned()),
            "--topology" => self.topology = Some(Topology::named(value)?),
            "--power-failures" => {
                self.power_failures = match value {
                    "on" => true,
                    "off" => false,
                    _ => return Err("--power-failures needs on or off".into()),
                }
            }
            "--stores" => {
                self.history = match value {
                    "aged" => Some(Past::Aged),
                    "workloads" => Some(Past::Workloads),
                    "new" => None,
                    _ => return Err("--stores needs new, aged or workloads".into()),
                }
            }
            "--seeds" => self.seeds = Some(positive()?),
            "--seed-base" => self.seed_base = Some(positive()?),
            "--jobs" => self.jobs = positive()? as usize,
            "--work" => self.work = Some(value.into()),
            _ => return Err(format!("{option} is not an option of this task").into()),
        }
        Ok(())
    }

    /// Returns the setup and seed of every trial. The seed alone selects whatever the options
    /// leave open, so that one trial can be repeated with `--seeds 1`.
    pub fn trials(&self, first_seed: u32) -> Result<Vec<(Setup, u32)>> {
        let brokers = match self.broker {
            Some(Broker::RocketMq) if self.kind == Kind::Fillers => {
                return Err("--kind fillers needs --broker kafka".into());
            }
            _ if self.kind == Kind::Metadata
                && (self.broker == Some(Broker::RocketMq) || !self.releases.is_empty()) =>
            {
                return Err("--kind metadata chooses its own releases of Kafka".into());
            }
            _ if matches!(self.kind, Kind::Fillers | Kind::Metadata) => vec![Broker::Kafka],
            Some(Broker::Kafka) if self.kind == Kind::Unattended => {
                return Err("--kind unattended needs --broker rocketmq".into());
            }
            _ if self.kind == Kind::Unattended => vec![Broker::RocketMq],
            None if self.history == Some(Past::Workloads) => vec![Broker::Kafka],
            Some(broker) => vec![broker],
            None if self.releases.is_empty() => vec![Broker::RocketMq, Broker::Kafka],
            None => return Err("--release needs --broker".into()),
        };
        if self.topology.is_some() && !matches!(self.kind, Kind::Plans | Kind::PowerCut) {
            return Err("--topology needs --kind plans or power-cut".into());
        }
        match (self.history, self.kind) {
            (None, _) | (Some(Past::Aged), Kind::Plans | Kind::Mutations) => {}
            (Some(Past::Aged), _) => {
                return Err("--stores aged needs --kind plans or mutations".into());
            }
            (_, Kind::Plans) if self.topology.is_none_or(|it| it == Topology::Single) => {}
            _ => return Err("--stores workloads needs --kind plans and a single node".into()),
        }
        let mut trials = Vec::new();
        for broker in brokers {
            let end = first_seed
                .checked_add(self.seeds.unwrap_or(self.kind.default_seeds(broker)))
                .ok_or("--seed-base is too large")?;
            for seed in first_seed..end {
                if self.kind != Kind::PowerCut || self.selects_cut(broker, seed) {
                    trials.push((self.setup(broker, seed)?, seed));
                }
            }
        }
        if trials.is_empty() {
            return Err("none of these seeds has this --broker and --topology".into());
        }
        if self.kind == Kind::Fillers {
            if self.releases.is_empty() && self.seeds.is_none() {
                for release in super::size_limits::RELEASES {
                    let mut setup = self.setup(Broker::Kafka, first_seed)?;
                    setup.release = release.into();
                    trials.push((setup, first_seed));
                }
            }
            for (setup, _) in trials.iter_mut().filter(|it| it.0.is_old_kafka()) {
                setup.topology = Topology::ZooKeeper;
            }
        }
        // The brokers take turns, so that an interrupted run has results for both.
        trials.sort_by_key(|(_, seed)| *seed);
        Ok(trials)
    }

    /// The seed of a power cut decides on the broker and the topology, so options only filter.
    fn selects_cut(&self, broker: Broker, seed: u32) -> bool {
        let (drawn, topology) = power_cut::layout(seed);
        drawn == broker && self.topology.is_none_or(|only| only == topology)
    }

    /// Groups the seeds of mutation trials by the design that they share.
    pub fn designs(&self, trials: &[(Setup, u32)]) -> Result<Vec<(Design, Vec<u32>)>> {
        let mut all: Vec<(Design, Vec<u32>)> = Vec::new();
        for (setup, seed) in trials {
            let mut design = Design::draw(setup.broker, &self.releases(setup.broker), *seed)?;
            if self.history == Some(Past::Aged) {
                design = design.aged();
            }
            match all.iter_mut().find(|it| it.0.name() == design.name()) {
                Some((_, seeds)) => seeds.push(*seed),
                None => all.push((design, vec![*seed])),
            }
        }
        Ok(all)
    }

    /// Returns the life of each ageing trial, and none for another kind.
    pub fn biographies(&self, trials: &[(Setup, u32)]) -> Result<Vec<Biography>> {
        let lives = trials.iter().filter(|_| self.kind == Kind::Ageing);
        lives
            .map(|(it, seed)| Biography::draw(it.broker, &self.releases(it.broker), *seed))
            .collect()
    }

    fn releases(&self, broker: Broker) -> Vec<&str> {
        let mut releases: Vec<&str> = self.releases.iter().map(String::as_str).collect();
        if releases.is_empty() {
            releases.extend(self.kind.default_releases(broker));
        }
        releases
    }

    fn setup(&self, broker: Broker, seed: u32) -> Result<Setup> {
        let releases = self.releases(broker);
        let topology = match self.kind {
            Kind::Mutations => return Ok(Design::draw(broker, &releases, seed)?.setup),
            Kind::Ageing => return Ok(Design::of_life(broker, &releases, seed)?.setup),
            Kind::Metadata => return Ok(lost_metadata::Scenario::of(seed).setup()),
            Kind::PowerCut => return power_cut::setup(&releases, seed),
            Kind::Unattended => return Ok(power_cut::unattended::setup(&releases, seed)),
            Kind::Plans => {
                return match self.history {
                    Some(Past::Workloads) => Setup::with_workloads(broker, &releases),
                    Some(_) => Setup::draw_aged(broker, &releases, self.topology, seed),
                    None => Setup::draw(broker, &releases, self.topology, seed),
                };
            }
            Kind::Startup | Kind::Resend | Kind::Fillers => Topology::Single,
        };
        Ok(Setup {
            broker,
            release: releases[seed as usize % releases.len()].to_owned(),
            topology,
            history: None,
        })
    }

    /// Returns the options that repeat the plan trial of one seed on the same layout.
    pub fn to_repeat(&self, setup: &Setup, seed: u32) -> String {
        let mut words = vec![format!("--broker {}", setup.broker.name())];
        words.extend(self.releases.iter().map(|it| format!("--release {it}")));
        words.extend(self.topology.map(|it| format!("--topology {}", it.name())));
        words.extend((!self.power_failures).then(|| "--power-failures off".into()));
        words.extend(self.history.map(|it| format!("--stores {}", it.name())));
        format!("{} --seed-base {seed} --seeds 1", words.join(" "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seed_has_the_same_layout_alone_as_in_a_run() -> Result<()> {
        let trials = Options::default().trials(3000)?;
        assert_eq!(trials.len(), 60);
        for (setup, seed) in trials {
            let mut options = Options::default();
            let repeat = options.to_repeat(&setup, seed);
            for pair in repeat.split(' ').collect::<Vec<_>>().chunks(2) {
                options.set(pair[0], Some(pair[1]))?;
            }
            assert_eq!(options.trials(seed)?, [(setup, seed)]);
        }
        Ok(())
    }

    #[test]
    fn invalid_options_are_errors() -> Result<()> {
        let mut options = Options::default();
        assert!(options.set("--jobs", Some("0")).is_err());
        assert!(options.set("--topology", Some("ring")).is_err());
        assert!(options.set("--seeds", None).is_err());
        assert!(options.trials(u32::MAX).is_err());
        options.set("--release", Some("4.9.7"))?;
        assert!(options.trials(1).is_err());
        Ok(())
    }
}
