//! The essays, the built-in lessons and the samples.

mod figures;
mod lessons;
mod real_brokers;
mod samples;
mod scenes;
