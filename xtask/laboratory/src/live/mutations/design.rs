//! The features of a recorded store, which a block of seeds draws from the broker's switches.

use crate::{
    Result,
    live::{
        cluster,
        layout::{Past, Setup, Topology},
        settings::{self, Settings},
    },
    oracle::Broker,
};
use fastrand::Rng;
use std::{collections::BTreeSet, fs, path::Path};

/// This many consecutive seeds share a recording.
pub const SEEDS_PER_DESIGN: u32 = 20;

/// This stands for the folder of a node in its settings.
const FOLDER: &str = "@FOLDER";

/// The name of a feature, and the settings that turn it on. An empty value removes a setting.
type Switch = (&'static str, &'static str);

/// Consecutive designs take the first five switches in turn, and then the storage modes.
const IN_TURN: usize = 5;
/// The switches from this index on are also added at random.
const FIRST_COMBINABLE: usize = 3;

const ROCKETMQ: &[Switch] = &[
    ("replicated", ""),
    ("lmq", "enableLmq=true\nenableMultiDispatch=true"),
    ("rocksdb", "storeType=defaultRocksDB"),
    ("timers", "timerWheelEnable=true"),
    (
        "paths",
        "storePathCommitLog=@FOLDER/disk1/commitlog,@FOLDER/disk2/commitlog",
    ),
    ("sync", "flushDiskType=SYNC_FLUSH"),
    (
        "extension",
        "enableConsumeQueueExt=true\nmappedFileSizeConsumeQueueExt=65536",
    ),
];

/// The further ways in which RocketMQ 5 stores queues and metadata. No life has one.
const STORAGE_MODES: &[Switch] = &[
    ("config-v2", "configManagerVersion=v2"),
    ("double-write", "rocksdbCQDoubleWriteEnable=true"),
    ("batch", "mapperFileSizeBatchConsumeQueue=4600"),
    (
        "rocksdb-v2",
        "storeType=defaultRocksDB\nconfigManagerVersion=v2",
    ),
    (
        "compacted",
        "compactionMappedFileSize=65536\ncompactionCqMappedFileSize=4600\nmaxOffsetMapSize=1048576",
    ),
];

const KAFKA: &[Switch] = &[
    // The last node would wait for a quorum that has already stopped.
    ("replicated", "controlled.shutdown.enable=false"),
    (
        "dynamic",
        "controller.quorum.voters=\ncontroller.quorum.bootstrap.servers=127.0.0.1:9093",
    ),
    ("metadata", "metadata.log.dir=@FOLDER/meta"),
    ("paths", "log.dirs=@FOLDER/data,@FOLDER/disk2"),
    (
        "snapshots",
        "metadata.log.max.record.bytes.between.snapshots=2048\nmetadata.log.segment.ms=8000",
    ),
    ("compaction", "log.cleaner.min.cleanable.ratio=0.01"),
];

#[derive(Clone)]
pub struct Design {
    pub setup: Setup,
    pub features: Vec<&'static str>,
    pub number: u32,
    /// The nodes keep the settings of their setup, because plan trials continue on their stores.
    is_for_plans: bool,
}

impl Design {
    pub fn draw(broker: Broker, releases: &[&str], seed: u32) -> Result<Self> {
        let mut turns = switches(broker)[..IN_TURN].to_vec();
        turns.extend(storage_modes(broker));
        Self::numbered(broker, releases, seed / SEEDS_PER_DESIGN, &turns)
    }

    fn numbered(broker: Broker, releases: &[&str], number: u32, turns: &[Switch]) -> Result<Self> {
        let mut random = Rng::with_seed(number.into());
        let is_mode = |feature: &str| STORAGE_MODES.iter().any(|(name, _)| *name == feature);
        let runs_on = |feature: &str, release: &str| {
            let is_new = matches!(feature, "rocksdb" | "timers") || is_mode(feature);
            // 5.5 exits with that setting alone.
            let is_refused = feature == "double-write" && release.starts_with("5.5.");
            !(is_new && release.starts_with("4.") || is_refused)
        };
        let (main, _) = turns[number as usize % turns.len()];
        let in_turn = releases.iter().cycle().skip(number as usize % 60);
        let release = in_turn.take(releases.len()).find(|it| runs_on(main, it));
        let release = release.or(releases.first()).ok_or("there is no release")?;
        let mut features = Vec::from_iter(Some(main).filter(|_| is_mode(main)));
        features.retain(|name| runs_on(name, release));
        for (index, &(name, _)) in switches(broker).iter().enumerate() {
            let is_added = index >= FIRST_COMBINABLE && random.usize(..3) == 0;
            if (name == main || is_added) && runs_on(name, release) {
                features.push(name);
            }
        }
        let setup = Setup {
            broker,
            release: (*release).into(),
            topology: match main {
                "replicated" => Topology::Replicated,
                _ => Topology::Single,
            },
            history: Some(BTreeSet::new()),
        };
        Ok(Self {
            setup,
            features,
            number,
            is_for_plans: false,
        })
    }

    pub fn aged(mut self) -> Self {
        self.setup.history = Some([Past::Aged].into());
        self
    }

    /// Returns the design of an ageing trial. Five consecutive seeds have every main switch.
    pub fn of_life(broker: Broker, releases: &[&str], seed: u32) -> Result<Self> {
        let mut design =
            Self::numbered(broker, releases, seed, &switches(broker)[..IN_TURN])?.aged();
        // Every aged KRaft node has snapshots, so ZooKeeper takes the turn of that switch.
        if switches(broker)[seed as usize % IN_TURN].0 == "snapshots"
            && let Some(release) = releases.iter().find(|it| it.starts_with("3."))
        {
            design.setup.release = (*release).into();
            design.setup.topology = Topology::ZooKeeper;
            design.features = vec!["zookeeper"];
        }
        if design.setup.can_run_workloads() {
            design.setup.history = Some([Past::Aged, Past::Workloads].into());
            design.features.push("workloads");
        }
        Ok(design.with_default_timers())
    }

    /// Returns the design of the life that precedes a recording for plan trials.
    pub fn for_plans(setup: &Setup) -> Self {
        let design = Self {
            setup: setup.clone(),
            features: match setup.topology {
                Topology::Disks => vec!["paths"],
                _ => Vec::new(),
            },
            number: crc32fast::hash(setup.name().as_bytes()),
            is_for_plans: true,
        };
        design.with_default_timers()
    }

    /// Returns `None` for ZooKeeper, which later releases do not support.
    pub fn upgraded_to(&self, release: &str) -> Option<Self> {
        let mut design = self.clone();
        design.setup.release = release.into();
        (self.setup.topology != Topology::ZooKeeper).then(|| design.with_default_timers())
    }

    fn with_default_timers(mut self) -> Self {
        let is_default =
            self.setup.broker == Broker::RocketMq && !self.setup.release.starts_with("4.");
        if is_default && !self.has("timers") {
            self.features.push("timers");
        }
        self
    }

    pub fn has(&self, feature: &str) -> bool {
        self.features.contains(&feature)
    }

    pub fn name(&self) -> String {
        let (release, features) = (self.setup.release_name(), self.features.join("+"));
        format!("{release}-{features}-{}", self.number)
    }

    /// Returns the settings of a node that a trial may change.
    pub fn settings(&self, node: usize) -> Settings {
        let mut all = settings::of_node(&self.setup, node, Path::new(FOLDER));
        if self.is_for_plans {
            all.extend(settings::parse(match self.setup.broker {
                Broker::RocketMq => "reviveQueueNum=8",
                Broker::Kafka => "controlled.shutdown.enable=false",
            }));
            return all;
        }
        if self.setup.broker == Broker::RocketMq && self.setup.has(Past::Aged) {
            let sizes = "maxHashSlotNum=200\nmaxIndexNum=1000\nmappedFileSizeTimerLog=8192";
            all.extend(settings::parse(sizes));
        }
        all.extend(settings::parse(match self.setup.broker {
            Broker::RocketMq => "mappedFileSizeCommitLog=65536\nmappedFileSizeConsumeQueue=600",
            Broker::Kafka => {
                "offsets.topic.num.partitions=1\ntransaction.state.log.num.partitions=1"
            }
        }));
        if self.setup.broker == Broker::RocketMq && !self.setup.release.starts_with("4.") {
            all.insert("timerWheelEnable".into(), "false".into());
        }
        let broker = self.setup.broker;
        for (name, lines) in switches(broker).iter().chain(storage_modes(broker)) {
            if self.features.contains(name) {
                all.extend(settings::parse(lines));
            }
        }
        all.retain(|_, value| !value.is_empty());
        all
    }

    /// Returns the lines of every switch that needs no further directory.
    pub fn switch_lines(&self) -> Settings {
        let all = switches(self.setup.broker).iter();
        all.flat_map(|(_, lines)| settings::parse(lines))
            .filter(|(_, value)| !value.is_empty() && !value.contains(FOLDER))
            .collect()
    }

    /// Returns the settings file of the node in `folder`. It adds shorter intervals to `own`, so
    /// that a store looks after seconds as it would after minutes.
    pub fn settings_text(&self, own: &Settings, folder: &Path) -> String {
        let mut all = settings::parse(match self.setup.broker {
            Broker::RocketMq => {
                "flushConsumerOffsetInterval=2000
                 flushDelayOffsetInterval=2000
                 flushConsumeQueueThoroughInterval=4000
                 timerFlushIntervalMs=5000
                 transactionMetricFlushInterval=100
                 transactionCheckInterval=3000
                 transactionTimeOut=2000
                 transactionCheckMax=1000
                 reviveQueueNum=1
                 syncFlushTimeout=20000
                 brokerFastFailureEnable=false
                 osPageCacheBusyTimeOutMills=20000"
            }
            Broker::Kafka => {
                "log.initial.task.delay.ms=1000
                 log.flush.offset.checkpoint.interval.ms=3000
                 log.cleaner.backoff.ms=3000
                 broker.heartbeat.interval.ms=1000
                 broker.session.timeout.ms=6000
                 controller.quorum.fetch.timeout.ms=5000
                 num.network.threads=1
                 num.io.threads=2"
            }
        });
        if self.setup.has(Past::Aged) {
            all.extend(settings::for_life(self.setup.broker));
        }
        all.extend(own.clone());
        settings::to_text(&all).replace(FOLDER, &folder.to_string_lossy())
    }

    /// Writes the settings of a node beside its store in the folder of a run, and returns the path.
    pub fn write_settings(&self, node: usize, folder: &Path) -> Result<String> {
        let (file, store) = (
            cluster::conf_of(folder, node),
            cluster::store_of(folder, node),
        );
        fs::write(&file, self.settings_text(&self.settings(node), &store))?;
        Ok(file.display().to_string())
    }
}

fn switches(broker: Broker) -> &'static [Switch] {
    match broker {
        Broker::RocketMq => ROCKETMQ,
        Broker::Kafka => KAFKA,
    }
}

fn storage_modes(broker: Broker) -> &'static [Switch] {
    match broker {
        Broker::RocketMq => STORAGE_MODES,
        Broker::Kafka => &[],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_hundred_seeds_cover_the_main_switches_on_releases_that_have_them() -> Result<()> {
        let mut features = BTreeSet::new();
        for seed in 7040..7240 {
            let design = Design::draw(Broker::RocketMq, &["4.9.7", "5.3.3"], seed)?;
            assert!(!design.features.contains(&"rocksdb") || design.setup.release == "5.3.3");
            features.extend(design.features);
        }
        let mut turns = ROCKETMQ[..IN_TURN].iter().chain(STORAGE_MODES);
        assert!(turns.all(|(name, _)| features.contains(name)));
        Ok(())
    }
}
