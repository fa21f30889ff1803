//! Builds the page into `dist/`: Cargo compiles its modules, and the packager assembles the site.

use crate::{
    Result,
    cargo_build::{Build, RunningBuild},
    join,
    modules::{self, Profile},
    prerequisites::ensure_wasm_target,
    tools::Tool,
    workspace,
};
use std::{
    path::{Path, PathBuf},
    process::Command,
    thread,
};

/// Returns the directory of the built page.
pub fn folder() -> PathBuf {
    workspace::root().join("dist")
}

/// Builds the page into its [`folder`], and returns the packager, which can also serve it.
pub fn build(profile: Profile) -> Result<PathBuf> {
    ensure_wasm_target()?;
    println!(
        "Building the page's three WebAssembly modules, and the packager that assembles them. \
         The first build takes several minutes."
    );
    let mut cargo = workspace::cargo()?;
    cargo.arg("build").args(modules::cargo_arguments(profile));
    // The modules take the cores first. The packager gets one when the compiler cannot use them
    // all, as while it checks the library.
    let modules = RunningBuild::start(cargo)?;
    let (modules, packager) = thread::scope(|scope| {
        let packager = scope.spawn(|| Tool::Packager.build().map_err(|error| error.to_string()));
        (modules.finish(), join(packager))
    });
    let packager = packager?;
    assemble(&packager, &modules?, profile)?;
    Ok(packager)
}

/// Lets the packager write `dist/` from the compiled modules.
pub fn assemble(packager: &Path, compiled: &Build, profile: Profile) -> Result<()> {
    compiled.require_success()?;
    let mut command = Command::new(packager);
    command.arg("assemble");
    command.args((profile == Profile::Release).then_some("--release"));
    for name in modules::BINARIES {
        command.arg(compiled.program(name)?);
    }
    workspace::run(&mut command)
}
