//! State that all phases of startup share: file sequences, collected observations and the simulated
//! broker log.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | `mapped_file_queue` | A sequence of equally sized files. |
//! | `observations` | What the analysis needs to know about the startup. |
//! | `store_log` | The lines that the broker logs. |

pub(crate) mod mapped_file_queue;
pub(crate) mod observations;
pub(crate) mod store_log;
