//! Kafka's on-disk formats. These modules only decode and encode; recovery decisions are made
//! elsewhere.

pub mod batch;
pub mod checkpoint;
pub mod compression;
pub mod group_record;
pub mod index;
pub mod layout;
pub mod legacy;
pub mod metadata_record;
pub(crate) mod padded_gzip;
pub mod quorum_state;
pub mod record;
pub(crate) mod remote_record;
pub mod schema;
pub(crate) mod share_record;
pub mod snapshot;
pub(crate) mod transaction_record;
pub mod varint;
