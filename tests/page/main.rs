//! What a person drops, asks and gets, whichever broker wrote it: archives, what is no store, reports, samples, comparisons, the command line.

#[path = "../support/mod.rs"]
mod support;

mod archives;
mod arguments;
mod bad_input;
mod capsule;
mod capsule_schema;
mod claims;
mod cli;
mod designs;
mod diagram;
mod exports;
mod foreseen;
mod forms;
mod host;
mod lab;
mod lessons;
mod nodes;
mod parsers;
mod plan_script;
mod power;
mod report;
mod samples;
mod secrets;
mod summary;
mod what_if;
mod written;
