//! The commands that analyse a store and print or write a result, with the parts that they share.

pub mod capsule;
pub mod check;
pub mod cluster_screen;
pub mod compare;
pub mod dump;
pub mod explain;
pub mod export;
pub mod guard;
pub mod losses;
pub mod offsets;
pub mod plan;
pub mod quick;
pub mod recover;
pub mod recovery;
pub mod repair;
pub mod replicas;
pub mod report;
pub mod screen;
pub mod summary;
