//! Keeps released names working; see `docs/development/library.md`. Only released programs use
//! anything here.
//!
//! Each submodule belongs to the top-level module of the same name.

// These modules were renamed or split. Each has the whole tree of its released paths.
pub mod brokers;
pub mod lesson;
pub mod recovery;
pub mod salvage;
pub mod what_if;

// These modules still exist, and re-export their former names from here.
pub(crate) mod advice;
pub(crate) mod analysis;
pub(crate) mod broker;
pub(crate) mod capsule;
pub(crate) mod contents;
pub(crate) mod decode;
pub(crate) mod evidence;
pub(crate) mod input;
pub(crate) mod kafka;
pub(crate) mod language;
pub(crate) mod operations;
pub(crate) mod planner;
pub(crate) mod protocol;
pub(crate) mod report;
pub(crate) mod rocketmq;
pub(crate) mod rocketmq_losses;
pub(crate) mod rocksdb;
pub(crate) mod saved_picture;
pub(crate) mod store;
pub(crate) mod view_model;
pub(crate) mod worker;
