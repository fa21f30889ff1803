//! Getting data back: exports, earlier truncations and replicas.

#[cfg(unix)]
mod export;
#[cfg(unix)]
mod identity;
mod lost_messages;
#[cfg(unix)]
mod replicas;
