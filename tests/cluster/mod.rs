//! Comparing nodes, and repairing one from the others.

#[cfg(unix)]
mod identity;
#[cfg(unix)]
mod replicas;
