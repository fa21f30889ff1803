//! Draws the faults of a plan trial: two or three on one node.

use super::{
    damage::{Damage, Target},
    disk, files,
    layout::{Past, Topology},
    moments,
    recording::Recording,
    records::{self, TIERED_PARTITION},
    settings,
};
use crate::{Result, oracle::Broker};
use fastrand::Rng;
use std::path::Path;

/// A kind is listed twice if it should be drawn twice as often.
const COMMON: [Damage; 10] = [
    Damage::ZeroedPage(Target::Message),
    Damage::ZeroedPage(Target::Message),
    Damage::FlippedBit(Target::Message),
    Damage::FlippedBit(Target::Message),
    Damage::ZeroedPage(Target::TransactionDecision),
    Damage::FlippedBit(Target::TransactionDecision),
    Damage::ZeroedPage(Target::ClosedSegment),
    Damage::TornTail,
    Damage::DeletedIndexes,
    Damage::ZeroedStateFile,
];

/// On a store with workloads, consecutive seeds take one of these in turn as their first fault.
const OF_WORKLOADS: [Damage; 15] = [
    Damage::ZeroedPage(Target::Topic("__consumer_offsets")),
    Damage::ZeroedPage(Target::Topic("__transaction_state")),
    Damage::ZeroedPage(Target::Topic("__share_group_state")),
    Damage::ZeroedPage(Target::Topic("__remote_log_metadata")),
    Damage::ZeroedPage(Target::Topic("counting-totals-changelog")),
    Damage::LostEpochs,
    Damage::TornTopic("jobs"),
    Damage::ZeroedPage(Target::Topic(TIERED_PARTITION)),
    Damage::FlippedBit(Target::Topic("__consumer_offsets")),
    Damage::FlippedBit(Target::Topic("__transaction_state")),
    Damage::FlippedBit(Target::Topic("__share_group_state")),
    Damage::FlippedBit(Target::Topic("__remote_log_metadata")),
    Damage::FlippedBit(Target::Topic("counting-totals-changelog")),
    Damage::LostEpochs,
    Damage::TornTopic("counting-"),
];

pub struct Faults {
    pub node: usize,
    power_failure: bool,
    /// The files are from different moments.
    mixes_moments: bool,
    directory: usize,
    count: usize,
    /// This fault is one of the `count`.
    first: Option<Damage>,
    /// One of the faults hits a message in the node's other log directory.
    hits_both: bool,
    random: Rng,
}

/// The short name and the exact description of each fault.
#[derive(Default)]
pub struct Applied {
    pub names: Vec<String>,
    pub details: Vec<String>,
    /// This many directories have a fault other than the power failure.
    pub directories: usize,
}

impl Faults {
    pub fn draw(recording: &Recording, seed: u32) -> Self {
        let setup = recording.setup;
        let mut random = Rng::with_seed(seed.into());
        let node = random.usize(setup.damageable_nodes());
        let has_image = disk::after_power_failure(&recording.store(node)).exists();
        let ending = random.usize(..6);
        let power_failure = ending < 2 && has_image;
        let mixes_moments = ending == 2 && moments::are_saved(&recording.store(node));
        // The first directory has most of the messages.
        let directory = random.usize(..3) % setup.directories(Path::new("")).len();
        let mut count = random.usize(2..=3) - usize::from(power_failure || mixes_moments);
        let hits_both = setup.topology == Topology::Disks && random.usize(..3) > 0;
        if hits_both {
            count = count.saturating_sub(1).max(1);
        }
        Self {
            node,
            power_failure,
            mixes_moments,
            directory,
            count,
            first: (setup.has(Past::Workloads))
                .then(|| OF_WORKLOADS[seed as usize % OF_WORKLOADS.len()]),
            hits_both,
            random,
        }
    }

    /// Replaces `folder` with the damaged folder of the node, which has its settings file.
    pub fn apply(&self, recording: &Recording, folder: &Path) -> Result<Applied> {
        let (setup, mut random) = (recording.setup, self.random.clone());
        let mut applied = Applied::default();
        let mut source = recording.store(self.node);
        if self.power_failure {
            source = disk::after_power_failure(&source);
            applied.names.push("power failure".into());
            applied.details.push("power failure".into());
        }
        files::copy_store(&source, folder)?;
        if self.mixes_moments {
            moments::mix(&source, folder, &mut random)?;
            applied.names.push("mixed moments".into());
            applied.details.push("mixed moments".into());
        }
        settings::write_file(setup, self.node, folder)?;

        let mut directories = setup.directories(folder);
        let directory = directories.swap_remove(self.directory);
        let logs = records::read_store(setup.broker, &directory)?;
        let own_kinds = match setup.broker {
            Broker::RocketMq => [Damage::DeletedConsumeQueues, Damage::ZeroedQueuePage],
            Broker::Kafka => {
                [Damage::FlippedBit, Damage::ZeroedPage].map(|it| it(Target::MetadataLog))
            }
        };
        let mut kinds = Vec::new();
        for kind in COMMON.into_iter().chain(own_kinds) {
            if kind.is_possible(setup.broker, &directory, &logs)? {
                kinds.push(kind);
            }
        }
        random.shuffle(&mut kinds);
        if let Some(first) = self.first
            && first.is_possible(setup.broker, &directory, &logs)?
        {
            kinds.insert(0, first);
        }
        kinds.truncate(self.count);
        // These remove what the other faults would change.
        kinds.sort_by_key(|it| {
            use Damage::{DeletedConsumeQueues, TornTail, TornTopic};
            matches!(it, TornTail | TornTopic(_) | DeletedConsumeQueues)
        });
        let mut targets = vec![(directory, logs, kinds)];
        if let Some(other) = directories.pop().filter(|_| self.hits_both) {
            let logs = records::read_store(setup.broker, &other)?;
            let kinds = [Damage::ZeroedPage, Damage::FlippedBit].map(|it| it(Target::Message));
            targets.push((other, logs, Vec::from_iter(random.choice(kinds))));
        }
        for (directory, logs, kinds) in targets {
            applied.directories += usize::from(!kinds.is_empty());
            let name = directory.strip_prefix(folder)?.display();
            for kind in kinds {
                let detail = kind.apply(setup.broker, &directory, &logs, random.u32(..))?;
                applied.names.push(kind.name());
                applied.details.push(format!("{name}: {detail}"));
            }
        }
        Ok(applied)
    }
}
