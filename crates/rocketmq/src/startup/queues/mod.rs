//! Recovery and truncation of file-based consume queues and their extensions.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | `special_queues` | Identifies RocksDB queues and batch queues. |
//! | `unit_summary` | Summarizes the valid entries of a queue file. |
//! | `consume_queues` | Loads the queues and finds their ends. |
//! | `dirty_queues` | Truncates the queues to the end of the log. |
//! | `queue_extension` | Reproduces `ConsumeQueueExt`. |
//! | `queue_table` | Computes the next and the minimum offset of every queue. |

pub(crate) mod consume_queues;
pub(crate) mod dirty_queues;
pub(crate) mod queue_extension;
pub(crate) mod queue_table;
pub(crate) mod special_queues;
pub mod unit_summary;
