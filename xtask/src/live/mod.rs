//! `cargo xtask live`: tests storescope's advice against whole brokers with real clients.

mod options;

pub use options::Options;

use crate::{Result, oracle};
use std::process::ExitCode;

pub fn run(options: &Options) -> Result<ExitCode> {
    let first_seed = options.seed_base.map_or_else(oracle::fresh_seed, Ok)?;
    let trials = options.trials(first_seed)?;
    Err(format!(
        "{} trials selected, but running them is not implemented yet",
        trials.len()
    )
    .into())
}
