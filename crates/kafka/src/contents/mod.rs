//! Reads the contents of a log directory without simulating a startup.
//!
//! | module | purpose |
//! |---|---|
//! | `walk` | iterates over segments, batches and records, and continues after damage |
//! | `anchor` | finds a batch boundary near a byte position |
//! | [`records`] | records as table rows, and the details of one record |
//! | [`entries`] | index entries as table rows, each checked against its batch |
//! | `index_file` | decodes index files |
//! | `segment_log` | finds the batch that an index entry points to |
//! | [`look_up`] | traces a fetch by offset or timestamp |
//! | [`inspect`] | the fields and batches at a location |
//! | `record_fields` | Kafka's internal records: `__consumer_offsets`, `__cluster_metadata`, control batches |
//! | [`dump`] | every batch and record as JSON lines |

pub(crate) mod anchor;
pub mod dump;
pub mod entries;
pub(crate) mod index_file;
pub mod inspect;
pub mod look_up;
pub(crate) mod record_fields;
pub mod records;
pub(crate) mod segment_log;
pub(crate) mod walk;
