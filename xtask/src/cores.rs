//! Shares the cores between the builds and the test programs of `cargo xtask test` and `lint`.
//!
//! Each Cargo would otherwise start a compiler for every core. Processes that take turns on a core
//! evict each other's data from its caches, which slows them all.

use crate::Result;
use jobserver::{Acquired, Client};
use std::{env, io, num::NonZero, process::Command, sync::LazyLock, thread};

/// The jobserver has one token for each core.
static TOKENS: LazyLock<io::Result<Client>> = LazyLock::new(|| Client::new(count()));

/// Cargo ignores `CARGO_BUILD_JOBS` when it inherits a jobserver, so that limit applies here.
fn count() -> usize {
    let jobs = env::var("CARGO_BUILD_JOBS").ok();
    jobs.and_then(|jobs| jobs.parse().ok())
        .or_else(|| thread::available_parallelism().ok())
        .map_or(1, NonZero::get)
}

fn tokens() -> Result<&'static Client> {
    let tokens = TOKENS.as_ref();
    tokens.map_err(|error| format!("cannot create a jobserver: {error}").into())
}

/// Waits for one core, and lets `cargo` take others while they are free. Keep the result until
/// Cargo exits.
pub fn share_with(cargo: &mut Command) -> Result<Acquired> {
    let tokens = tokens()?;
    tokens.configure(cargo);
    Ok(tokens.acquire()?)
}

/// Keeps half of the cores from the compilers until the result is dropped.
pub fn reserve_half() -> Result<Vec<Acquired>> {
    (0..count() / 2).map(|_| Ok(tokens()?.acquire()?)).collect()
}
