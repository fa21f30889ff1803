//! The metadata that the broker reads in addition to its store: topics, groups, consumer offsets
//! and controller membership.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | `config_database` | Opens a RocksDB database in `config/`. |
//! | `config_v2` | Reads the metadata from `config/rdb`. |
//! | `config_in_rocksdb` | Reads it from the databases of the first format. |
//! | `config_types` | Checks that offsets and queue counts are numbers. |
//! | [`config`] | Reads the files in `config/`. |
//! | `offset_table` | Reads the committed offsets in them. |
//! | [`membership`] | Reads the epochs and the identity of a node in controller mode. |

pub mod config;
mod config_database;
pub(crate) mod config_in_rocksdb;
pub(crate) mod config_types;
mod config_v2;
pub mod membership;
pub(crate) mod offset_table;
