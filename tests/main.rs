//! The integration tests, with one module for each subject. They are one program, so that their
//! helpers are compiled and their cases are read only once.

mod advice;
mod architecture;
mod capsule;
mod cli;
mod explain;
mod input;
mod kafka;
mod language;
mod lesson;
mod parsers;
mod recovery;
mod released;
mod report;
mod rocketmq;
mod salvage;
mod store;
mod support;
mod view_model;
mod what_if;
#[cfg(unix)]
mod worker;
