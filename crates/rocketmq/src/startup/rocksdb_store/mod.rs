//! Consume queues in RocksDB, either as the only store or as a copy of the queue files.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | `queue_bounds` | Finds and corrects the first and last entry of a queue. |
//! | `rocksdb_queues` | Reproduces `RocksDBConsumeQueueStore`. |
//! | `double_write` | Simulates a broker that keeps its queues in both files and RocksDB. |

pub(crate) mod double_write;
pub(crate) mod queue_bounds;
pub(crate) mod rocksdb_queues;
