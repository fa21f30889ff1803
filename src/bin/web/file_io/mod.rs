//! Reads and writes the browser's files for the program `reader`.

pub mod blob_file;
pub mod blob_writer;
mod block_cache;
mod pass_through_scanner;
mod pipe;
pub mod read_ahead;
pub mod worker_pool;
