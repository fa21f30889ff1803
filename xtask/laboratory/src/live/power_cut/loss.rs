//! What a node can lose in a power cut, besides the ends of its files.

use crate::{
    Result,
    live::{
        cluster, files,
        layout::{Setup, Topology},
    },
    oracle::Broker,
};
use fastrand::Rng;
use std::{collections::BTreeMap, path::Path};

pub const METADATA_LOG: &str = "__cluster_metadata-0";

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Loss {
    /// The directory that has Kafka's metadata is empty. If it has partitions too, they remain.
    Metadata,
    /// One of the directories that have the messages is empty.
    Data,
    /// The node never returns.
    Life,
}

impl Loss {
    /// Returns the loss of each node that has one. The index after the brokers is the controller.
    /// One broker keeps everything, and at most one is gone, so that the cluster can be saved.
    pub fn draw(setup: &Setup, random: &mut Rng) -> BTreeMap<usize, Self> {
        let mut kinds = vec![Self::Data, Self::Life];
        if setup.broker == Broker::Kafka && setup.topology != Topology::ZooKeeper {
            kinds.extend([Self::Metadata; 2]);
        }
        let spared = random.usize(..setup.nodes());
        let mut losses = BTreeMap::new();
        for node in (0..setup.nodes()).filter(|&node| node != spared) {
            if random.u8(..3) > 0 {
                let loss = kinds[random.usize(..kinds.len())];
                kinds.retain(|&kind| kind != Self::Life || loss != Self::Life);
                losses.insert(node, loss);
            }
        }
        if setup.topology == Topology::Dedicated && random.bool() {
            losses.insert(setup.nodes(), Self::Metadata);
        }
        losses
    }

    pub fn name(self) -> &'static str {
        match self {
            Self::Metadata => "without metadata",
            Self::Data => "without data",
            Self::Life => "gone",
        }
    }

    /// Applies the loss to the node's disk in `folder`.
    pub fn apply(self, setup: &Setup, folder: &Path, node: usize) -> Result<()> {
        if node == setup.nodes() {
            return files::recreate(&cluster::coordinator_of(folder));
        }
        let store = cluster::store_of(folder, node);
        let data = setup.data_directories(&store);
        match self {
            Self::Metadata => match setup.directories(&store).get(data.len()) {
                Some(own) => files::recreate(own),
                None => files::remove(&data[0].join(METADATA_LOG)),
            },
            Self::Data => files::recreate(&data[node % data.len()]),
            Self::Life => data.iter().try_for_each(|it| files::recreate(it)),
        }
    }
}
