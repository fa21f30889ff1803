//! The Browse section shows the contents of the store: files, partitions, messages, queues, indexes
//! and bytes.

mod consumed_by;
pub mod files;
mod first_times;
mod hex_view;
pub mod lists;
mod message_panel;
pub mod messages;
pub mod partitions;
mod read_results;
