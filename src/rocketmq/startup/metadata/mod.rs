//! The metadata that the broker reads in addition to its store: topics, groups, consumer offsets
//! and controller membership.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | `config_in_rocksdb` | Reads the metadata from RocksDB. |
//! | `config_types` | Checks that offsets and queue counts are numbers. |
//! | [`config`] | Reads the files in `config/`. |
//! | [`membership`] | Reads the epochs and the identity of a node in controller mode. |

pub mod config;
pub(crate) mod config_in_rocksdb;
pub(crate) mod config_types;
pub mod membership;
