//! The essays, the built-in lessons and the samples.

mod exercises;
mod figures;
mod incidents;
mod lessons;
mod pages;
mod real_brokers;
mod samples;
mod scenes;
