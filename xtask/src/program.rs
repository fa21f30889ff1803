//! `cargo xtask program`: the command line with the page in it, as one file that needs nothing of the host it is copied to.

use crate::{
    Result, prerequisites,
    site::standalone,
    web_build::{self, Profile},
    workspace,
};
use std::{env, path::PathBuf};

/// With its C library inside: on Linux a program runs wherever the kernel is. That is asked for random bytes directly: else a static program
/// would look for `/dev/urandom`, which a bare root lacks.
const STATIC: &str = r#"-Ctarget-feature=+crt-static --cfg getrandom_backend="linux_getrandom""#;
/// Not musl: a scan compares and copies a few bytes for every message, which glibc does with vectors.
const TARGET: Option<&str> = if cfg!(target_os = "linux") {
    match cfg!(target_arch = "aarch64") {
        true => Some("aarch64-unknown-linux-gnu"),
        false => Some("x86_64-unknown-linux-gnu"),
    }
} else {
    None
};

/// Building takes minutes, so one that is there may be named in `$STORESCOPE`.
pub fn named_or(build: fn() -> Result<PathBuf>) -> Result<PathBuf> {
    env::var_os("STORESCOPE").map_or_else(build, |built| Ok(built.into()))
}

/// Returns where it is.
pub fn build() -> Result<PathBuf> {
    prerequisites::ensure_c_compiler()?;
    let dist = web_build::build(Profile::Release)?;
    let mut cargo = workspace::cargo()?;
    cargo.env("STORESCOPE_PAGE", dist.join(standalone::FILE_NAME));
    cargo.args(["build", "--locked", "--release", "--features", "page"]);
    cargo.args(["--package", "storescope", "--bin", "storescope"]);
    if let Some(target) = TARGET {
        prerequisites::ensure_target(target)?;
        cargo.args(["--target", target]).env("RUSTFLAGS", STATIC);
    }
    workspace::run(&mut cargo)?;
    let folder = workspace::target_dir()?
        .join(TARGET.unwrap_or_default())
        .join("release");
    Ok(folder.join(format!("storescope{}", env::consts::EXE_SUFFIX)))
}
