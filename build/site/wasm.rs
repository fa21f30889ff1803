//! Compiles the site's three WebAssembly modules and generates their JavaScript bindings.
//!
//! wasm-bindgen runs as a library, so its version is the one in `Cargo.lock` and there is no tool
//! to install. wasm-opt is not used: the newest version saves less than 1% of the download, and the
//! versions in Linux distributions cannot read what rustc writes.

use super::{Profile, compact::compact};
use crate::Result;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, thread};
use wasm_bindgen_cli_support::Bindgen;

pub const TARGET: &str = "wasm32-unknown-unknown";

/// The binaries of the landing screen, the application and the web workers.
pub const BINARIES: [&str; 3] = ["first", "web", "reader"];

/// Returns true if the standard library for `target` is installed. This asks rustc, because Rust
/// may not come from rustup.
pub fn has_target(root: &Path, target: &str) -> bool {
    let mut rustc = Command::new(env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
    rustc
        .current_dir(root)
        .args(["--print", "target-libdir", "--target", target]);
    rustc.output().is_ok_and(|output| {
        let dir = String::from_utf8_lossy(&output.stdout);
        output.status.success() && Path::new(dir.trim()).is_dir()
    })
}

fn cargo_profile(profile: Profile) -> &'static str {
    match profile {
        Profile::Debug => "wasm-dev",
        Profile::Quick => "quick",
        Profile::Release => "web",
    }
}

/// Returns the arguments that select all modules for `cargo build` or `cargo check`.
pub fn cargo_arguments(profile: Profile) -> Vec<&'static str> {
    let mut arguments = vec!["--package", "storescope", "--features", "web"];
    arguments.extend(["--target", TARGET, "--profile", cargo_profile(profile)]);
    arguments.extend(BINARIES.into_iter().flat_map(|name| ["--bin", name]));
    arguments
}

/// Compiles all modules and returns their paths. `cargo` must build into `target_dir`.
pub fn compile(mut cargo: Command, target_dir: &Path, profile: Profile) -> Result<Vec<PathBuf>> {
    let status = cargo
        .args(["build", "--locked"])
        .args(cargo_arguments(profile))
        .status()
        .map_err(|error| format!("cannot start cargo: {error}"))?;
    if !status.success() {
        return Err(format!("cargo could not build the page ({status})").into());
    }
    let folder = target_dir.join(TARGET).join(cargo_profile(profile));
    let module = |name| folder.join(name).with_extension("wasm");
    Ok(BINARIES.iter().map(module).collect())
}

/// Writes `NAME.js` and `NAME_bg.wasm` into `site` for each module, in parallel.
pub fn generate_bindings(modules: &[PathBuf], site: &Path, profile: Profile) -> Result<()> {
    thread::scope(|scope| {
        let bind = |module| {
            generate_module_bindings(module, site, profile).map_err(|error| error.to_string())
        };
        let threads: Vec<_> = modules
            .iter()
            .map(|module| scope.spawn(move || bind(module)))
            .collect();
        for thread in threads {
            thread.join().map_err(|_| "wasm-bindgen panicked")??;
        }
        Ok(())
    })
}

fn generate_module_bindings(module: &Path, site: &Path, profile: Profile) -> Result<()> {
    let mut bindgen = Bindgen::new();
    bindgen
        .input_path(module)
        .web(true)?
        .typescript(false)
        // Function names are a third of a module. `compact` sorts by them, and then removes them.
        .remove_name_section(profile != Profile::Release)
        .remove_producers_section(true)
        .generate(site)?;
    if profile == Profile::Release {
        let file = site.join(format!("{}_bg.wasm", bindgen.stem()?));
        fs::write(&file, compact(&fs::read(&file)?)?)?;
    }
    Ok(())
}
