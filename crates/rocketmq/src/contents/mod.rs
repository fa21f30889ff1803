//! Reads the contents of a store, before or after recovery.
//!
//! | module | purpose |
//! |---|---|
//! | [`messages`] | lists, searches and opens messages |
//! | [`entries`] | lists queue and index entries, and checks them against their messages |
//! | [`look_up`] | simulates a query by key and a consumer's pull |
//! | [`inspect`] | decodes the fields and records at a location |
//! | `extension` | reads the `ConsumeQueueExt` files |
//! | `extents` | measures how far the files are written |
//! | `key_index` | finds a destroyed message by its key |
//! | `running` | reads queues as the recovered broker serves them |

pub mod entries;
pub(crate) mod extension;
pub(crate) mod extents;
pub mod inspect;
pub(crate) mod key_index;
pub mod look_up;
pub mod messages;
pub(crate) mod running;
