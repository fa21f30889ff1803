//! The integration tests, with one module for each subject. They are one program, so that their
//! helpers are compiled and their cases are read only once.

mod advice;
mod architecture;
mod capsule;
mod cli;
mod cluster;
mod course;
mod explain;
mod export;
mod input;
mod kafka;
mod lab;
mod language;
mod model;
mod parsers;
mod planner;
mod released;
mod report;
mod rocketmq;
mod store;
mod support;
mod view_model;
#[cfg(unix)]
mod worker;
