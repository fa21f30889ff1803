//! What the bytes of Kafka's files mean. Nothing here decides anything.

pub mod batch;
pub mod checkpoint;
pub mod compression;
pub mod group_record;
pub mod index;
pub mod layout;
pub mod legacy;
pub mod metadata_record;
pub mod quorum_state;
pub mod record;
pub mod schema;
pub mod snapshot;
pub(crate) mod transaction_record;
pub mod varint;
