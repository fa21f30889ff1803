//! The data for browsing a store: files, partitions, queues, messages and bytes, and the filters
//! for them.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | [`byte_rows`] | The rows of a hex dump. |
//! | [`consumed_by`] | The groups that have consumed a message. |
//! | [`field_gaps`] | The fields of a record, and the bytes between them. |
//! | [`file_rows`] | The rows of the file browser. |
//! | [`inventory`] | The kinds of file that an input has and lacks. |
//! | [`list_names`] | The queues and index files that can be browsed. |
//! | [`time_range`] | Parses dates and times into ranges. |
//! | [`filter_terms`] | Splits a filter into terms, and writes them back. |
//! | [`message_filter`] | Parses the filter for messages. |
//! | [`list_route`] | The state of the queue and index views in a URL. |
//! | [`loss_filter`] | Parses and edits the filter for lost messages. |
//! | [`message_export`] | Parses the filters of an export. |
//! | [`partitions`] | The partition list of a Kafka store. |
//! | [`payload`] | Lays out the payload of a message as JSON or hex. |

pub mod byte_rows;
pub mod consumed_by;
pub mod field_gaps;
pub mod file_rows;
pub mod filter_terms;
pub mod inventory;
pub mod list_names;
pub mod list_route;
pub mod loss_filter;
pub mod message_export;
pub mod message_filter;
pub mod partitions;
pub mod payload;
pub mod time_range;
