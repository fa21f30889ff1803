//! Runs the engine on the recorded cases, with one module for each subject.

#![allow(clippy::restriction, reason = "tests may panic")]

mod capsule;
mod course;
mod input;
mod kafka;
mod lab;
mod parsers;
mod report;
mod rocketmq;
mod store;
mod view;

use analysed as support;
