//! Byte formats and directory layout of a RocketMQ store. These modules only decode; the broker's
//! decisions are in [`crate::startup`].

pub mod auxiliary;
pub mod batch_queue;
pub(crate) mod body;
pub mod broker_identity;
pub mod checkpoint;
pub mod consume_queue;
pub mod dledger;
pub mod epoch_file;
pub mod fastjson;
mod field;
pub mod index_file;
pub mod index_geometry;
pub mod layout;
pub mod message;
pub mod queue_ext;
pub mod rocksdb_queue;
pub mod timer;
pub(crate) mod topics;
