//! Generates the Kafka brokers of a ZooKeeper cluster after a power cut.
//!
//! Each partition has three replicas on consecutive nodes. Only the first has the tail, so the
//! bytes that each node must receive and donate are known.

use crate::{Result, bench::stores};
use std::{
    fs::{self, File},
    io::{BufWriter, Write},
    ops::Range,
    path::{Path, PathBuf},
};

pub const SETTINGS_FILE: &str = "server.properties";
const REPLICAS: u64 = 3;
const RECORDS_PER_BATCH: u64 = 16;
/// A batch then has almost exactly 16 KiB.
const VALUE_BYTES: usize = 1011;
const BATCHES_PER_SEGMENT: u64 = 2048;
/// These bytes of a batch hold its largest timestamp.
const TIMESTAMP: Range<usize> = 35..43;

#[derive(Clone, Copy)]
pub struct Shape {
    pub nodes: u64,
    pub partitions: u64,
    /// A complete replica has this many batches.
    pub batches: u64,
    /// The other replicas lack this many batches of the last segment.
    pub tail_batches: u64,
}

/// The folders of the hosts, which are deleted when this value is dropped.
pub struct Nodes {
    pub folder: PathBuf,
    pub shape: Shape,
    batch: Vec<u8>,
}

impl Nodes {
    pub fn generate(folder: PathBuf, shape: Shape) -> Result<Self> {
        if folder.exists() {
            fs::remove_dir_all(&folder)?;
        }
        let batch = stores::batch(RECORDS_PER_BATCH as usize, VALUE_BYTES);
        let nodes = Self {
            folder,
            shape,
            batch,
        };
        (0..shape.partitions).try_for_each(|number| nodes.write_partition(number))?;
        (0..shape.nodes).try_for_each(|node| nodes.write_node_files(node))?;
        Ok(nodes)
    }

    pub fn name(node: u64) -> String {
        format!("kafka{node}")
    }

    pub fn host(&self, node: u64) -> PathBuf {
        self.folder.join(Self::name(node))
    }

    pub fn missing_bytes(&self, node: u64) -> u64 {
        self.partitions_of(node, 1..REPLICAS).count() as u64 * self.tail_bytes()
    }

    /// Counts each tail once, although two replicas lack it.
    pub fn donated_bytes(&self, node: u64) -> u64 {
        self.partitions_of(node, 0..1).count() as u64 * self.tail_bytes()
    }

    /// Returns an error unless every replica has the length of the complete one.
    pub fn require_complete(&self) -> Result<()> {
        for number in 0..self.shape.partitions {
            for replica in 0..REPLICAS {
                let partition = self.partition(number, replica);
                let mut segments = crate::bench::files(&partition)?;
                segments.retain(|file| file.extension().is_some_and(|kind| kind == "log"));
                let lengths = segments.iter().map(|file| Ok(file.metadata()?.len()));
                if lengths.sum::<Result<u64>>()? != self.shape.batches * self.batch.len() as u64 {
                    return Err(format!("{} is not complete", partition.display()).into());
                }
            }
        }
        Ok(())
    }

    fn tail_bytes(&self) -> u64 {
        self.shape.tail_batches * self.batch.len() as u64
    }

    fn node_of(&self, number: u64, replica: u64) -> u64 {
        (number + replica) % self.shape.nodes
    }

    fn partitions_of(&self, node: u64, replicas: Range<u64>) -> impl Iterator<Item = u64> {
        (0..self.shape.partitions).filter(move |&number| {
            replicas
                .clone()
                .any(|replica| self.node_of(number, replica) == node)
        })
    }

    fn partition(&self, number: u64, replica: u64) -> PathBuf {
        self.host(self.node_of(number, replica))
            .join(format!("data/bench-{number}"))
    }

    fn closed_batches(&self) -> u64 {
        self.shape.batches / BATCHES_PER_SEGMENT * BATCHES_PER_SEGMENT
    }

    fn write_partition(&self, number: u64) -> Result<()> {
        for replica in 0..REPLICAS {
            let partition = self.partition(number, replica);
            fs::create_dir_all(&partition)?;
            for first in (0..self.closed_batches()).step_by(BATCHES_PER_SEGMENT as usize) {
                if replica == 0 {
                    self.write_segment(&partition, first..first + BATCHES_PER_SEGMENT)?;
                    continue;
                }
                // No repair writes to a closed segment, so the replicas share it.
                for name in ["log", "index", "timeindex"].map(|kind| file_name(first, kind)) {
                    fs::hard_link(self.partition(number, 0).join(&name), partition.join(name))?;
                }
            }
            let lost = if replica == 0 {
                0
            } else {
                self.shape.tail_batches
            };
            self.write_segment(&partition, self.closed_batches()..self.shape.batches - lost)?;
            fs::write(partition.join("leader-epoch-checkpoint"), "0\n1\n0 0\n")?;
            fs::write(
                partition.join("partition.metadata"),
                "version: 0\ntopic_id: AAAAAAAAAAcAAAAAAAAACQ",
            )?;
            if self.closed_batches() > 0 {
                // Without a snapshot of its producers, recovery would read the closed segments.
                let no_producers = [0; 4];
                let checksum = crc32c::crc32c(&no_producers).to_be_bytes();
                let file = partition.join(file_name(self.closed_batches(), "snapshot"));
                fs::write(file, [&[0, 1][..], &checksum, &no_producers].concat())?;
            }
        }
        Ok(())
    }

    fn write_segment(&self, partition: &Path, batches: Range<u64>) -> Result<()> {
        let file = |kind| partition.join(file_name(batches.start, kind));
        let last_offset = |count: u32| ((count + 1) * RECORDS_PER_BATCH as u32 - 1).to_be_bytes();
        let mut log = BufWriter::with_capacity(1 << 20, File::create(file("log"))?);
        let mut index = Vec::new();
        for (count, number) in (0..).zip(batches.clone()) {
            log.write_all(&(number * RECORDS_PER_BATCH).to_be_bytes())?;
            log.write_all(&self.batch[8..])?;
            if count > 0 {
                index.extend(last_offset(count));
                index.extend((count * self.batch.len() as u32).to_be_bytes());
            }
        }
        fs::write(file("index"), index)?;
        fs::write(
            file("timeindex"),
            [&self.batch[TIMESTAMP], &last_offset(0)].concat(),
        )?;
        Ok(log.flush()?)
    }

    fn write_node_files(&self, node: u64) -> Result<()> {
        let data = self.host(node).join("data");
        let replicated = self.shape.batches - self.shape.tail_batches;
        for (name, batches) in [
            ("recovery-point", self.closed_batches()),
            ("replication", replicated),
        ] {
            let line = |number| format!("bench {number} {}\n", batches * RECORDS_PER_BATCH);
            let lines: Vec<_> = self.partitions_of(node, 0..REPLICAS).map(line).collect();
            let text = format!("0\n{}\n{}", lines.len(), lines.concat());
            fs::write(data.join(format!("{name}-offset-checkpoint")), text)?;
        }
        fs::write(data.join(".lock"), "")?;
        let identity = format!("version=0\nbroker.id={node}\ncluster.id=q1Sh-9_ISia_zwGINzRvyQ\n");
        fs::write(data.join("meta.properties"), identity)?;
        let settings = format!(
            "broker.id={node}\nlog.dirs={}\nzookeeper.connect=127.0.0.1:2181\n\
             default.replication.factor={REPLICAS}\nlog.retention.ms=-1\n",
            data.display()
        );
        Ok(fs::write(self.host(node).join(SETTINGS_FILE), settings)?)
    }
}

impl Drop for Nodes {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.folder);
    }
}

fn file_name(first_batch: u64, kind: &str) -> String {
    format!("{:020}.{kind}", first_batch * RECORDS_PER_BATCH)
}
