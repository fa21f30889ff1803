//! Loading and rebuilding of the message key index.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | `slots` | Tracks which hash slots are in use. |
//! | `lazy_rebuild` | Computes the bytes of a rebuilt index file on demand. |
//! | `index_service` | Reproduces `IndexService` and `IndexFile`. |
//! | `runs` | Indexes a run of ordinary records at once. |

pub(crate) mod index_service;
pub(crate) mod lazy_rebuild;
mod runs;
mod slots;
