//! Builds the single-file page for the feature `page`, so that an installed program needs no
//! checkout.

use crate::modules::{self, Profile, SINGLE_FILE};
use crate::{Result, assembly};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

/// Names a single-file page that is already built. `cargo xtask program` sets it.
const PREBUILT_VARIABLE: &str = "STORESCOPE_PAGE";

const SOURCES: [&str; 6] = [
    "Cargo.toml",
    "crates",
    "index.html",
    "lessons",
    "src",
    "static",
];

/// Writes the single-file page into `out`, where `src/bin/storescope/commands/capsule.rs` includes
/// it.
pub fn write(root: &Path, out: &Path) -> Result<()> {
    println!("cargo::rerun-if-env-changed={PREBUILT_VARIABLE}");
    let page = match env::var_os(PREBUILT_VARIABLE) {
        Some(prebuilt) => {
            println!("cargo::rerun-if-changed={}", prebuilt.display());
            prebuilt.into()
        }
        None => {
            for source in SOURCES {
                println!("cargo::rerun-if-changed={source}");
            }
            for file in crate::version::git_files(root) {
                println!("cargo::rerun-if-changed={}", file.display());
            }
            build(root, out)?;
            out.join("site").join(SINGLE_FILE)
        }
    };
    fs::copy(&page, out.join(SINGLE_FILE))
        .map_err(|error| format!("cannot read {}: {error}", page.display()))?;
    Ok(())
}

fn build(root: &Path, out: &Path) -> Result<()> {
    if !modules::has_target(root, modules::TARGET) {
        let target = modules::TARGET;
        return Err(format!(
            "the page needs the WebAssembly target: run `rustup target add {target}` and try again"
        )
        .into());
    }
    let profile = match env::var("PROFILE")?.as_str() {
        "release" => Profile::Release,
        _ => Profile::Local,
    };
    // The outer Cargo holds the lock on its own target directory until this script ends.
    let target_dir = out.join("target");
    let modules = compile(root, &target_dir, profile)?;
    assembly::assemble(root, &modules, &out.join("site"), profile)
}

/// Compiles all modules and returns their paths.
fn compile(root: &Path, target_dir: &Path, profile: Profile) -> Result<Vec<PathBuf>> {
    let status = nested_cargo(root, target_dir)
        .args(["build", "--locked"])
        .args(modules::cargo_arguments(profile))
        .status()
        .map_err(|error| format!("cannot start cargo: {error}"))?;
    if !status.success() {
        return Err(format!("cargo could not build the page ({status})").into());
    }
    let folder = target_dir.join(modules::TARGET).join(profile.cargo_name());
    let module = |name| folder.join(name).with_extension("wasm");
    Ok(modules::BINARIES.iter().map(module).collect())
}

/// Returns a Cargo command without the settings of the native build that runs this script.
fn nested_cargo(root: &Path, target_dir: &Path) -> Command {
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    for (name, _) in env::vars_os() {
        let text = name.to_string_lossy();
        if text.starts_with("CARGO_CFG_") || text.starts_with("CARGO_FEATURE_") {
            cargo.env_remove(&name);
        }
    }
    cargo
        .current_dir(root)
        .env("CARGO_TARGET_DIR", target_dir)
        .env("CARGO_BUILD_BUILD_DIR", target_dir)
        // This repeats `.cargo/config.toml`, which is not part of the package.
        .env("CARGO_ENCODED_RUSTFLAGS", "-Ctarget-feature=+simd128");
    cargo
}
