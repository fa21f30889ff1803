//! Compares the logs of several nodes, and makes their copies equal.
//!
//! A node's files are read only where they are. The code that decides sees nothing but digests, and
//! asks for finer ones where they differ. It is the same for stores on this host, nodes on others,
//! and summary files.
//!
//! | module | responsibility |
//! |---|---|
//! | `summary` | The digests of a node, and the file that holds them. |
//! | `index` | Reads one copy of a log into digests. |
//! | `peer` | The requests that a node answers. |
//! | `local` | Answers them from a store, and stages its changes. |
//! | `identity` | Decides whether nodes belong together. |
//! | `survey` | Collects the copies of each log from all nodes. |
//! | `alignment` | Divides the copies at the same offsets, until their digests can be compared. |
//! | `estimate` | Does the same approximately, for summary files. |
//! | `wiped_quorum` | Gives a majority of voters that has lost the metadata another node's copy. |
//! | `gone` | Works out what the cluster lacks without the nodes that will never return. |
//! | `unflushed` | Finds the time from which acknowledged messages may be on no disk. |
//! | `history` | Chooses the entries that every copy should have. |
//! | `patches` | Derives the changes of each copy from them. |
//! | `merge`, `differences`, `compare` | Work out what each copy lacks, and what becomes of it if the nodes start as they are. |
//! | `quick` | Compares the ends of large logs first, and then has the rest read. |
//! | `lists` | Fetches what stays lost from the nodes. |
//! | `equalize` | Moves the entries between the nodes, until all copies are equal. |
//! | `repair` | Does that for one node only, as a repair of its plan. |
//! | `logs`, `nodes` | Compare the logs, or the committed offsets, of any two stores. |

mod alignment;
mod compare;
mod differences;
pub(crate) mod equalize;
mod estimate;
mod gone;
mod history;
mod identity;
mod index;
pub(crate) mod lists;
pub(crate) mod local;
pub(crate) mod logs;
mod merge;
pub(crate) mod nodes;
mod patches;
pub mod peer;
pub(crate) mod quick;
mod repair;
pub(crate) mod summary;
mod survey;
mod unflushed;
mod wiped_quorum;

pub use compare::{Node, compare, compare_remaining_peers};
pub(crate) use identity::ensure_same_group;
pub(crate) use identity::unread;
pub(crate) use repair::plan_repair_from_replicas;
