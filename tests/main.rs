//! The tests of the programs, with one module for each subject. They are one program, so that their
//! helpers are compiled and their cases are read only once.

mod advice;
mod architecture;
mod cli;
mod cluster;
mod explain;
mod export;
mod input;
mod kafka;
mod model;
mod planner;
mod released;
mod report;
mod rocketmq;
mod store;
mod support;
mod view;
#[cfg(unix)]
mod worker;
