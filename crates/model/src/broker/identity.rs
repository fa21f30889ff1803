//! What a directory or a settings file shows about the broker that it belongs to.

use std::collections::BTreeSet;

/// What one directory shows about its broker.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DirectoryEvidence {
    /// The broker's ID, if its files have one.
    pub node: Option<String>,
    pub cluster: Option<String>,
    /// The partitions or files that a broker has in only one of its directories, as a message names
    /// them.
    pub parts: BTreeSet<String>,
}

/// What a settings file shows about whether it is that of a certain store.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SettingsEvidence {
    /// The paths that the file gives for the store.
    pub directories: Vec<String>,
    /// True if the file and the store have different node IDs.
    pub names_other_node: bool,
    /// True if the file is for a mode that did not write the store, such as ZooKeeper for a KRaft
    /// directory.
    pub is_for_other_mode: bool,
    /// True if the file is that of a node which copies its log from another.
    pub is_slave: bool,
}

/// How a node is known to the others.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeNames {
    pub id: Option<String>,
    /// The name of the nodes that share one commit log.
    pub group: Option<String>,
}
