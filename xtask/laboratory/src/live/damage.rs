//! Damages a copy of a recorded store. The seed selects both the kind of damage and its place.

use super::{
    files,
    records::{LogFile, Record, Role, TIERED_PARTITION},
};
use crate::{Result, oracle::Broker};
use fastrand::Rng;
use std::{
    fs::{self, File},
    io::{Seek, SeekFrom, Write},
    path::{Path, PathBuf},
};

const PAGE_BYTES: usize = 4096;
const STATE_FILES: [&str; 5] = [
    "checkpoint",
    "config/consumerOffset.json",
    "config/delayOffset.json",
    "recovery-point-offset-checkpoint",
    "replication-offset-checkpoint",
];

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Damage {
    None,
    ZeroedPage(Target),
    FlippedBit(Target),
    TornTail,
    /// The log ends early, but with a complete record.
    LostTail,
    DeletedIndexes,
    DeletedConsumeQueues,
    /// The first page of a consume queue is zeroed.
    ZeroedQueuePage,
    /// A checkpoint or a file of offsets keeps its length, but has only zeros.
    ZeroedStateFile,
    /// The tiered partition's `leader-epoch-checkpoint` is emptied, zeroed or deleted.
    LostEpochs,
    /// This is a torn tail in a partition whose name starts with the text.
    TornTopic(&'static str),
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Target {
    Message,
    TransactionDecision,
    /// The target is a log file that has rolled, which recovery usually does not read.
    ClosedSegment,
    MetadataLog,
    /// The target is in a partition whose name starts with the text.
    Topic(&'static str),
}

impl Damage {
    /// Consecutive seeds take the kinds in turn. Their number is a prime, so that every kind meets
    /// every release and topology, which also take turns.
    pub fn of(broker: Broker, seed: u32) -> Self {
        let (first, second) = match broker {
            Broker::RocketMq => (Self::DeletedConsumeQueues, Self::TornTail),
            Broker::Kafka => (
                Self::FlippedBit(Target::MetadataLog),
                Self::ZeroedPage(Target::ClosedSegment),
            ),
        };
        let kinds = [
            Self::None,
            Self::ZeroedPage(Target::Message),
            Self::FlippedBit(Target::Message),
            Self::TornTail,
            Self::FlippedBit(Target::TransactionDecision),
            first,
            Self::ZeroedPage(Target::Message),
            Self::DeletedIndexes,
            Self::ZeroedPage(Target::TransactionDecision),
            Self::FlippedBit(Target::Message),
            second,
        ];
        kinds[seed as usize % kinds.len()]
    }

    pub fn name(self) -> String {
        match self {
            Self::None => "none".into(),
            Self::ZeroedPage(target) => format!("zeroed page ({})", target.name()),
            Self::FlippedBit(target) => format!("flipped bit ({})", target.name()),
            Self::TornTail => "torn tail".into(),
            Self::LostTail => "lost tail".into(),
            Self::DeletedIndexes => "deleted indexes".into(),
            Self::DeletedConsumeQueues => "deleted consume queues".into(),
            Self::ZeroedQueuePage => "zeroed queue page".into(),
            Self::ZeroedStateFile => "zeroed state file".into(),
            Self::LostEpochs => "lost epochs".into(),
            Self::TornTopic(topic) => format!("torn tail ({topic})"),
        }
    }

    /// Returns true if a directory, whose log files are `logs`, has something to damage this way.
    pub fn is_possible(self, broker: Broker, store: &Path, logs: &[LogFile]) -> Result<bool> {
        Ok(match self {
            Self::None => true,
            Self::ZeroedPage(target) | Self::FlippedBit(target) => {
                !target.candidates(logs).is_empty()
            }
            Self::TornTail | Self::LostTail | Self::TornTopic(_) => !self.tails(logs).is_empty(),
            _ => !self.files(broker, store)?.is_empty(),
        })
    }

    /// Returns the last file of each log that this kind can tear.
    fn tails(self, logs: &[LogFile]) -> Vec<&LogFile> {
        let is_target = |record: &Record| match self {
            Self::TornTopic(topic) => record.queue.starts_with(topic),
            _ => record.role == Role::Deliverable,
        };
        let last_files = logs.iter().filter(|log| is_last(log, logs));
        Vec::from_iter(last_files.filter(|log| log.records.iter().any(is_target)))
    }

    /// Returns the files that a kind of damage other than to the log can hit.
    fn files(self, broker: Broker, store: &Path) -> Result<Vec<PathBuf>> {
        let mut all = files::below(store)?;
        all.retain(|file| match (self, broker) {
            (Self::DeletedIndexes, Broker::RocketMq) => file.starts_with(store.join("index")),
            (Self::DeletedIndexes, Broker::Kafka) => {
                files::has_extension(file, "index") || files::has_extension(file, "timeindex")
            }
            (Self::ZeroedStateFile, _) => STATE_FILES.iter().any(|name| *file == store.join(name)),
            (Self::LostEpochs, _) => {
                *file == store.join(TIERED_PARTITION).join("leader-epoch-checkpoint")
            }
            _ => file.starts_with(store.join("consumequeue")),
        });
        Ok(all)
    }

    /// Damages `store`, whose undamaged log files are `logs`, and says exactly what was done.
    pub fn apply(
        self,
        broker: Broker,
        store: &Path,
        logs: &[LogFile],
        seed: u32,
    ) -> Result<String> {
        let mut random = Rng::with_seed(seed.into());
        match self {
            Self::None => Ok("no damage besides the kill".into()),
            Self::ZeroedPage(target) => {
                let (log, record) = target.choose(logs, &mut random)?;
                let start = record.payload.start / PAGE_BYTES * PAGE_BYTES;
                zero(store, log, start, log.bytes.len().min(start + PAGE_BYTES))
            }
            Self::FlippedBit(target) => {
                let (log, record) = target.choose(logs, &mut random)?;
                let at = random.usize(record.payload.clone());
                overwrite(store, log, at, &[log.bytes[at] ^ (1 << random.u8(0..8))])?;
                let (file, queue, offsets) = (log.path.display(), &record.queue, &record.offsets);
                Ok(format!(
                    "flipped a bit in byte {at} of {file} ({queue}, offsets {offsets:?})"
                ))
            }
            Self::TornTail | Self::LostTail | Self::TornTopic(_) => {
                let log = random.choice(self.tails(logs));
                let log = log.ok_or("the store has no messages")?;
                tear(broker, store, log, self == Self::LostTail, &mut random)
            }
            Self::LostEpochs => {
                let file = self.files(broker, store)?.pop();
                lose_file(
                    &file.ok_or("the store has no tiered partition")?,
                    &mut random,
                )
            }
            Self::DeletedIndexes => {
                let indexes = self.files(broker, store)?;
                indexes.iter().try_for_each(fs::remove_file)?;
                Ok(format!("deleted all index files ({})", indexes.len()))
            }
            Self::DeletedConsumeQueues => {
                fs::remove_dir_all(store.join("consumequeue"))?;
                Ok("deleted consumequeue/".into())
            }
            Self::ZeroedQueuePage | Self::ZeroedStateFile => {
                let file = random
                    .choice(self.files(broker, store)?)
                    .ok_or("no file to zero")?;
                let mut length = usize::try_from(file.metadata()?.len())?;
                if self == Self::ZeroedQueuePage {
                    length = length.min(PAGE_BYTES);
                }
                File::options()
                    .write(true)
                    .open(&file)?
                    .write_all(&vec![0; length])?;
                Ok(format!(
                    "zeroed bytes 0..{length} of {}",
                    file.strip_prefix(store)?.display()
                ))
            }
        }
    }
}

impl Target {
    fn name(self) -> &'static str {
        match self {
            Self::Message => "message",
            Self::TransactionDecision => "transaction",
            Self::ClosedSegment => "closed segment",
            Self::MetadataLog => "metadata",
            Self::Topic(topic) => topic,
        }
    }

    fn choose<'a>(
        self,
        logs: &'a [LogFile],
        random: &mut Rng,
    ) -> Result<(&'a LogFile, &'a Record)> {
        let chosen = random.choice(self.candidates(logs));
        Ok(chosen.ok_or_else(|| format!("the store has no target of the kind {self:?}"))?)
    }

    fn candidates(self, logs: &[LogFile]) -> Vec<(&LogFile, &Record)> {
        let matches = |log: &LogFile, record: &Record| match self {
            Self::Message => matches!(record.role, Role::Deliverable | Role::Held),
            Self::TransactionDecision => record.role == Role::TransactionDecision,
            Self::ClosedSegment => record.role == Role::Deliverable && !is_last(log, logs),
            Self::MetadataLog => record.queue == "__cluster_metadata-0",
            Self::Topic(topic) => record.queue.starts_with(topic),
        };
        let mut candidates: Vec<_> = logs
            .iter()
            .flat_map(|log| log.records.iter().map(move |record| (log, record)))
            .collect();
        candidates.retain(|(log, record)| !record.payload.is_empty() && matches(log, record));
        candidates
    }
}

pub fn is_last(log: &LogFile, logs: &[LogFile]) -> bool {
    !logs
        .iter()
        .any(|other| other.path.parent() == log.path.parent() && other.path > log.path)
}

fn lose_file(file: &Path, random: &mut Rng) -> Result<String> {
    let length = usize::try_from(file.metadata()?.len())?;
    let verb = match random.usize(..3) {
        0 => fs::write(file, "").map(|()| "emptied"),
        1 => fs::write(file, vec![0; length]).map(|()| "zeroed"),
        _ => fs::remove_file(file).map(|()| "deleted"),
    };
    Ok(format!("{} the epochs of {TIERED_PARTITION}", verb?))
}

/// Removes the last few pages of a log, as a power failure does.
fn tear(
    broker: Broker,
    store: &Path,
    log: &LogFile,
    between_records: bool,
    random: &mut Rng,
) -> Result<String> {
    let end = log.records.last().map_or(0, |record| record.bytes.end);
    let mut start = end.saturating_sub(random.usize(1..8 * PAGE_BYTES)) / PAGE_BYTES * PAGE_BYTES;
    if between_records {
        let mut starts = log.records.iter().map(|record| record.bytes.start);
        start = starts.rfind(|it| *it <= start).unwrap_or(0);
    }
    match broker {
        // The commit log is preallocated, so its length does not change.
        Broker::RocketMq => zero(store, log, start, end),
        Broker::Kafka => {
            File::options()
                .write(true)
                .open(store.join(&log.path))?
                .set_len(start as u64)?;
            Ok(format!(
                "truncated {} from {end} to {start} bytes",
                log.path.display()
            ))
        }
    }
}

fn zero(store: &Path, log: &LogFile, start: usize, end: usize) -> Result<String> {
    overwrite(store, log, start, &vec![0; end - start])?;
    Ok(format!(
        "zeroed bytes {start}..{end} of {}",
        log.path.display()
    ))
}

fn overwrite(store: &Path, log: &LogFile, at: usize, bytes: &[u8]) -> Result<()> {
    let mut file = File::options().write(true).open(store.join(&log.path))?;
    file.seek(SeekFrom::Start(at as u64))?;
    Ok(file.write_all(bytes)?)
}
