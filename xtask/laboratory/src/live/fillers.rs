//! Filler trials: do four clients get the same records from a repaired Kafka log, from a follower
//! that has fetched it, and after the log cleaner?
//!
//! Each trial damages a log of its own, so ten trials share one repair and three broker startups.

use super::{
    cluster::{self, Cluster},
    files,
    java::Installation,
    layout::Setup,
    readers::{self, ISOLATION_LEVELS, Record},
    records::{self, LogFile},
    settings, size_limits,
    table::Row,
};
use crate::{Result, oracle::Broker};
use fastrand::Rng;
use std::{
    collections::BTreeSet,
    fs,
    ops::Range,
    path::{Path, PathBuf},
    process::Command,
};

pub const HEADER: &[&str] = &["subject", "hole in bytes", "records lost", "records read"];

/// What a trial damages. `Fillers.java` writes a topic for each name that is not an internal log's.
struct Subject {
    name: &'static str,
    internal_log: Option<&'static str>,
    /// The damage begins in one of these batches of the first segment.
    batches: Range<usize>,
    /// The number of bytes that are overwritten, or `None` for exactly one batch.
    bytes: Option<Range<usize>>,
}

const fn topic(name: &'static str, batches: Range<usize>, bytes: Option<Range<usize>>) -> Subject {
    Subject {
        name,
        internal_log: None,
        batches,
        bytes,
    }
}

const fn internal(name: &'static str, log: &'static str, bytes: Option<Range<usize>>) -> Subject {
    Subject {
        name,
        internal_log: Some(log),
        batches: 2..20,
        bytes,
    }
}

static SUBJECTS: [Subject; 10] = [
    topic("transaction", 2..40, Some(200..6000)),
    topic("compacted", 2..20, Some(200..40_000)),
    internal("offsets", "__consumer_offsets", Some(100..800)),
    internal("coordinator", "__transaction_state", Some(100..800)),
    internal("metadata", METADATA_LOG, None),
    topic("tiny", 1..50, None),
    topic("large", 1..5, Some(2_000_000..3_500_000)),
    topic("limited", 1..30, Some(30_000..200_000)),
    topic("compressed", 1..8, Some(200..30_000)),
    topic("first", 0..1, Some(200..30_000)),
];

const METADATA_LOG: &str = "__cluster_metadata";
/// The size of a batch that an idle controller writes.
const NO_OP_BYTES: usize = 72;
/// The group and the transactional id whose records are the first in their internal topics.
const EARLY: &[u8] = b"early";
/// The header of a gzip member with an extra field, which no client writes.
const PADDED_GZIP: &[u8] = &[0x1f, 0x8b, 8, 4, 0, 0, 0, 0, 0, 0xff];

/// The two default releases take the seeds in turn, so both get every subject.
fn subject_of(seed: u32) -> &'static Subject {
    &SUBJECTS[seed as usize / 2 % SUBJECTS.len()]
}

/// Groups the trials into runs, each of one release and with every subject at most once.
pub fn runs(trials: &[(Setup, u32)]) -> Vec<(&Setup, Vec<u32>)> {
    let mut runs: Vec<(&Setup, Vec<u32>)> = Vec::new();
    for (setup, seed) in trials {
        let differs = |other: &u32| subject_of(*other).name != subject_of(*seed).name;
        let mut open = runs.iter_mut();
        match open.find(|(own, seeds)| *own == setup && seeds.iter().all(differs)) {
            Some((_, seeds)) => seeds.push(*seed),
            None => runs.push((setup, vec![*seed])),
        }
    }
    runs
}

/// Carries out one run, and returns a row for each of its seeds.
pub fn run(
    program: &Path,
    work: &Path,
    setup: &Setup,
    installation: &Installation,
    seeds: &[u32],
) -> Vec<Row> {
    if setup.is_old_kafka() {
        let trial = |seed: &u32| size_limits::run(program, work, setup, installation, *seed);
        return seeds.iter().map(trial).collect();
    }
    let folder = work.join(format!("{}-fillers-{}", setup.release_name(), seeds[0]));
    let run = Run {
        program,
        setup,
        installation,
        folder,
    };
    let result = run.carry_out(seeds);
    let row = |(index, seed): (usize, &u32)| {
        Row::of(setup, *seed, &run.folder, |row| {
            row.cells.push(subject_of(*seed).name.into());
            let (holes, mismatches) = result.as_ref().map_err(ToString::to_string)?;
            let hole = &holes[index];
            // A mismatch in an undamaged partition fails every trial.
            let is_foreign = |name: &String| {
                *name != hole.partition && holes.iter().any(|other| other.partition == *name)
            };
            let own = mismatches.iter().filter(|(name, _)| !is_foreign(name));
            row.failures.extend(own.map(|(_, text)| text.clone()));
            run.judge(hole, row)
        })
    };
    seeds.iter().enumerate().map(row).collect()
}

/// The batches that one trial has damaged.
struct Hole {
    partition: String,
    bytes: usize,
    offsets: Range<i64>,
}

/// A partition, and a description of how a client's records differ from Java's.
type Mismatches = Vec<(String, String)>;

struct Run<'a> {
    program: &'a Path,
    setup: &'a Setup,
    installation: &'a Installation,
    folder: PathBuf,
}

impl Run<'_> {
    fn store(&self, node: usize) -> PathBuf {
        cluster::store_of(&self.folder, node)
    }

    fn carry_out(&self, seeds: &[u32]) -> Result<(Vec<Hole>, Mismatches)> {
        files::recreate(&self.folder)?;
        let cluster = Cluster::new(self.setup, self.installation, &self.folder)?;
        let mut leader = settings::of_node(self.setup, 0, &self.store(0));
        leader.extend(settings::for_recording(self.setup));
        let follower = settings::of_added_broker(&leader, &self.store(1));
        let start = |node, settings| -> Result<_> {
            let mut process = cluster.start_node(node, settings)?;
            cluster.require_started(&mut process)?;
            Ok(process)
        };
        let topics: Vec<String> = seeds.iter().map(|seed| topic_of(*seed)).collect();
        let topics: Vec<&str> = topics.iter().map(String::as_str).collect();
        let mut client = cluster.start_client("Fillers", &topics)?;
        cluster.format(0, &leader)?;
        cluster.format(1, &follower)?;

        let first_life = start(0, &leader)?;
        client.resume()?;
        client.reach("original")?;
        drop(first_life);
        let holes = self.damage_and_repair(seeds)?;

        let mut nodes = vec![start(0, &leader)?];
        let mut mismatches = Mismatches::new();
        for stage in ["leader", "follower", "cleaned"] {
            if stage == "follower" {
                nodes.push(start(1, &follower)?);
            } else if stage == "cleaned" {
                mismatches.extend(self.find_unreplicated(&holes)?);
            }
            client.resume()?;
            client.reach(stage)?;
            for it in cluster.compare_readers(stage)? {
                let text = format!("{stage}: {it}");
                mismatches.push((it.partition, text));
            }
        }
        Ok((holes, mismatches))
    }

    fn damage_and_repair(&self, seeds: &[u32]) -> Result<Vec<Hole>> {
        let store = self.store(0);
        let logs = records::read_store(Broker::Kafka, &store)?;
        let holes = seeds.iter().map(|seed| damage(&store, &logs, *seed));
        let holes = holes.collect::<Result<_>>()?;
        files::copy_store(&store, &self.folder.join("damaged"))?;
        let output = Command::new(self.program)
            .arg("repair")
            .arg(store)
            .args(["--broker", &self.setup.release_name(), "--replicas", "1"])
            .args(["--in-place", "--undo"])
            .arg(self.folder.join("undo.zip"))
            .output()?;
        let log = self.folder.join("repair.log");
        fs::write(&log, [output.stdout, output.stderr].concat())?;
        // The status is 1 until the settings that the advice asks for are applied.
        if !matches!(output.status.code(), Some(0 | 1)) {
            return Err(format!("`repair` failed; see {}", log.display()).into());
        }
        Ok(holes)
    }

    /// Finds the damaged partitions of which the follower has no padded batch.
    fn find_unreplicated(&self, holes: &[Hole]) -> Result<Mismatches> {
        let mut unreplicated = Mismatches::new();
        for Hole { partition, .. } in holes {
            let mut has_filler = partition.starts_with(METADATA_LOG);
            for (_, segment) in records::segments(&self.store(1).join(partition))? {
                has_filler |= contains(&fs::read(segment)?, PADDED_GZIP);
            }
            if !has_filler {
                unreplicated.push((partition.clone(), "the follower has no filler".into()));
            }
        }
        Ok(unreplicated)
    }

    /// Compares Java's records, which the other clients have matched, with those before the damage.
    fn judge(&self, hole: &Hole, row: &mut Row) -> Result<()> {
        row.cells.push(hole.bytes.to_string());
        // No client can read the metadata log. Both nodes have replayed it, or they would not
        // serve.
        if hole.partition.starts_with(METADATA_LOG) {
            return Ok(());
        }
        let mut counts = [0; 2];
        for level in ISOLATION_LEVELS {
            let read = |stage| -> Result<Vec<(i64, Record)>> {
                let mut readout = readers::read_java(&self.folder.join(stage), level)?;
                let records = readout.remove(&hole.partition);
                Ok(records.ok_or(format!("{stage}: Java cannot read it with {level}"))?)
            };
            let (original, leader) = (read("original")?, read("leader")?);
            // The first or the last damaged batch may have been restored.
            let mut expected = original.clone();
            expected.retain(|it| !hole.offsets.contains(&it.0) || leader.contains(it));
            counts = [original.len() - expected.len(), expected.len()];
            let is_internal = !records::is_user_partition(&hole.partition);
            for (stage, records) in [("leader", leader), ("follower", read("follower")?)] {
                if !(records == expected || is_internal && records.starts_with(&expected)) {
                    let failure = format!("{stage}: Java gets other records with {level}");
                    row.failures.push(failure);
                }
            }
            if !keys(&expected).is_subset(&keys(&read("cleaned")?)) {
                row.failures.push("the cleaner has lost a key".into());
            }
        }
        row.cells.extend(counts.map(|count| count.to_string()));
        Ok(())
    }
}

fn keys(records: &[(i64, Record)]) -> BTreeSet<&Option<Vec<u8>>> {
    records.iter().map(|(_, record)| &record.key).collect()
}

fn topic_of(seed: u32) -> String {
    format!("{}.{seed}", subject_of(seed).name)
}

fn contains(bytes: &[u8], part: &[u8]) -> bool {
    bytes.windows(part.len()).any(|window| window == part)
}

/// Overwrites the bytes that the seed selects with zeros or with noise.
fn damage(store: &Path, logs: &[LogFile], seed: u32) -> Result<Hole> {
    let (subject, mut random) = (subject_of(seed), Rng::with_seed(seed.into()));
    let topic = subject.internal_log.map_or(topic_of(seed), String::from);
    let is_subject = |log: &&LogFile| {
        log.records[0].queue.starts_with(&topic)
            && (subject.internal_log.is_none() || contains(&log.bytes, EARLY))
    };
    let log = logs.iter().find(is_subject).ok_or("a log is missing")?;
    // Other metadata than an idle controller's cannot always be rebuilt.
    let mut candidates = Vec::from_iter(&log.records[..log.records.len() - 1]);
    candidates.retain(|batch| topic != METADATA_LOG || batch.bytes.len() == NO_OP_BYTES);
    let first = random.usize(subject.batches.clone()) % candidates.len().max(1);
    let first = candidates.get(first).ok_or("a log is too short")?;
    let range = match subject.bytes.clone() {
        Some(bytes) => {
            let start = random.usize(first.bytes.clone());
            start..start + random.usize(bytes)
        }
        None => first.bytes.clone(),
    };
    let mut bytes = log.bytes.clone();
    let overwritten = bytes.get_mut(range.clone()).ok_or("a log is too short")?;
    overwritten.fill(0);
    if random.bool() {
        random.fill(overwritten);
    }
    fs::write(store.join(&log.path), bytes)?;
    let last = log.records.iter().rfind(|it| it.bytes.start < range.end);
    let last = last.unwrap_or(first);
    Ok(Hole {
        partition: first.queue.clone(),
        bytes: last.bytes.end - first.bytes.start,
        offsets: first.offsets.start..last.offsets.end,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::live::Options;

    #[test]
    fn the_default_trials_give_every_subject_to_both_releases_in_two_runs() -> Result<()> {
        let mut options = Options::default();
        options.set("--kind", Some("fillers"))?;
        let all = options.trials(1237)?.into_iter();
        let (old, trials): (Vec<_>, Vec<_>) = all.partition(|it| it.0.is_old_kafka());
        assert!(old.iter().map(|it| &it.0.release).eq(size_limits::RELEASES));
        let sizes = Vec::from_iter(runs(&trials).iter().map(|(_, seeds)| seeds.len()));
        assert_eq!(sizes, [SUBJECTS.len(); 2]);
        Ok(())
    }
}
