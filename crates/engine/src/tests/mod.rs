//! Runs the engine on the recorded cases, with one module for each subject.

mod capsule;
mod checks;
mod course;
mod input;
mod kafka;
mod lab;
mod parsers;
mod report;
mod restarts;
mod rocketmq;
mod store;
mod view;
