//! Damages a copy of a recorded store. The seed selects both the kind of damage and its place.

use super::{
    files,
    records::{LogFile, Record, Role},
};
use crate::{Result, oracle::Broker};
use fastrand::Rng;
use std::{
    fs::{self, File},
    io::{Seek, SeekFrom, Write},
    path::Path,
};

const PAGE_BYTES: usize = 4096;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Damage {
    None,
    ZeroedPage(Target),
    FlippedBit(Target),
    TornTail,
    DeletedIndexes,
    DeletedConsumeQueues,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Target {
    Message,
    TransactionDecision,
    /// The target is a Kafka segment that has rolled, which recovery usually does not read.
    ClosedSegment,
    MetadataLog,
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
            Self::DeletedIndexes => "deleted indexes".into(),
            Self::DeletedConsumeQueues => "deleted consume queues".into(),
        }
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
            Self::TornTail => tear(broker, store, logs, &mut random),
            Self::DeletedIndexes => {
                let mut indexes = files::below(store)?;
                indexes.retain(|file| {
                    file.starts_with(store.join("index"))
                        || ["index", "timeindex"]
                            .iter()
                            .any(|it| files::has_extension(file, it))
                });
                indexes.iter().try_for_each(fs::remove_file)?;
                Ok(format!("deleted all index files ({})", indexes.len()))
            }
            Self::DeletedConsumeQueues => {
                fs::remove_dir_all(store.join("consumequeue"))?;
                Ok("deleted consumequeue/".into())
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
        }
    }

    fn choose<'a>(
        self,
        logs: &'a [LogFile],
        random: &mut Rng,
    ) -> Result<(&'a LogFile, &'a Record)> {
        let matches = |log: &LogFile, record: &Record| match self {
            Self::Message => matches!(record.role, Role::Deliverable | Role::Held),
            Self::TransactionDecision => record.role == Role::TransactionDecision,
            Self::ClosedSegment => record.role == Role::Deliverable && !is_last(log, logs),
            Self::MetadataLog => record.queue == "__cluster_metadata-0",
        };
        let mut candidates: Vec<_> = logs
            .iter()
            .flat_map(|log| log.records.iter().map(move |record| (log, record)))
            .collect();
        candidates.retain(|(log, record)| !record.payload.is_empty() && matches(log, record));
        let chosen = random.choice(candidates);
        Ok(chosen.ok_or_else(|| format!("the store has no target of the kind {self:?}"))?)
    }
}

fn is_last(log: &LogFile, logs: &[LogFile]) -> bool {
    !logs
        .iter()
        .any(|other| other.path.parent() == log.path.parent() && other.path > log.path)
}

/// Removes the last few pages of a log, as a power failure does.
fn tear(broker: Broker, store: &Path, logs: &[LogFile], random: &mut Rng) -> Result<String> {
    let mut candidates: Vec<&LogFile> = logs.iter().filter(|log| is_last(log, logs)).collect();
    candidates.retain(|log| {
        log.records
            .iter()
            .any(|record| record.role == Role::Deliverable)
    });
    let log = random
        .choice(candidates)
        .ok_or("the store has no messages")?;
    let end = log.records.last().map_or(0, |record| record.bytes.end);
    let start = end.saturating_sub(random.usize(1..8 * PAGE_BYTES)) / PAGE_BYTES * PAGE_BYTES;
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
