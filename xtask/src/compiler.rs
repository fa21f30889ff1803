//! The compiler that `cargo xtask test` uses for the crates of this workspace.
//!
//! Cargo's profiles cannot express the settings that shorten the compilation. So Cargo calls xtask
//! as its `RUSTC_WORKSPACE_WRAPPER`, and xtask calls Clippy's driver, which lints a crate and
//! compiles it in one pass. Release builds do not use this module.

use crate::{Result, workspace};
use std::{
    env,
    process::{Command, ExitCode},
};

/// The variable that tells xtask that Cargo has started it in place of rustc.
const WRAPPER_VARIABLE: &str = "XTASK_WRAPS_RUSTC";

/// The LLVM passes that replace the default ones. They inline, clean up, and vectorise the loops
/// that search for zeros.
const LLVM_PASSES: &str = "-Cpasses=function(lower-expect,simplifycfg,sroa) \
    cgscc(inline,function-attrs,function(sroa,early-cse,instsimplify,simplifycfg)) globaldce \
    function(instcombine<no-verify-fixpoint>,jump-threading,memcpyopt,sroa,simplifycfg,\
    loop-mssa(loop-rotate,licm),loop(indvars,loop-idiom,indvars,loop-deletion),\
    loop-vectorize,simplifycfg)";

/// The inliner would otherwise copy alias metadata for every call, which is slow.
const NO_ALIAS_METADATA: &str = "-Cllvm-args=-enable-noalias-to-md-conversion=false";

/// These inline only small functions, and skip the slowest optimisations of machine code.
/// Do not add `-fast-isel`: with these passes, it can produce a program that crashes.
const NATIVE_LLVM_OPTIONS: &str = "-Cllvm-args=-inline-threshold=50 -inlinehint-threshold=200 \
    -enable-misched=false -disable-copyprop -disable-lsr -disable-machine-sink";

/// These keep `debug_assert!` and the overflow checks, without the standard library's checks for
/// undefined behaviour. The workspace has no unsafe code that could fail those.
const OWN_ASSERTIONS_ONLY: [&str; 4] = [
    "-Cdebug-assertions=off",
    "-Coverflow-checks=on",
    "--cfg=debug_assertions",
    "--allow=explicit_builtin_cfgs_in_flags",
];

/// Returns a Cargo command that uses this compiler. Cargo keeps its output apart from that of plain
/// builds.
pub fn cargo() -> Result<Command> {
    let mut cargo = workspace::cargo()?;
    cargo.env("RUSTC_WORKSPACE_WRAPPER", env::current_exe()?);
    cargo.env(WRAPPER_VARIABLE, "1");
    cargo.env("CARGO_INCREMENTAL", "0");
    // This must match the alias `xtask` in `.cargo/config.toml`, which explains it.
    cargo.env("CARGO_PROFILE_DEV_LTO", "false");
    Ok(cargo)
}

/// Returns true if Cargo has started this process in place of rustc.
pub fn is_called_by_cargo() -> bool {
    env::var_os(WRAPPER_VARIABLE).is_some()
}

/// Lints and compiles one crate. `arguments` are the path of rustc and Cargo's arguments for it.
pub fn run(arguments: &[String]) -> Result<ExitCode> {
    workspace::run(&mut command(arguments))?;
    Ok(ExitCode::SUCCESS)
}

/// Appends the settings for tests, which override Cargo's earlier ones.
fn command(arguments: &[String]) -> Command {
    let has = |wanted: &str| arguments.iter().any(|argument| argument == wanted);
    let is_native_storescope = has("storescope") && !has("--target");
    let is_unit_test = is_native_storescope && has("--test");
    let builds_library = has("lib") && has("--emit=dep-info,metadata,link");
    let mut driver = match arguments {
        // Clippy lints the library anyway: with its unit tests, and for three other targets.
        [rustc, options @ ..] if is_native_storescope && builds_library => program(rustc, options),
        _ => program("clippy-driver", arguments),
    };
    driver.args(["-Cdebuginfo=0", "-Clto=off"]);
    if is_native_storescope && has("bin") {
        // The released program aborts too.
        driver.arg("-Cpanic=abort");
    }
    if has("debug-assertions=on") {
        driver.args(OWN_ASSERTIONS_ONLY);
    }
    if is_unit_test || has("build_script_build") {
        // These run for only seconds.
        driver.arg("-Copt-level=0");
    } else if has("opt-level=2") || has("opt-level=s") {
        driver.args(["-Cno-prepopulate-passes", LLVM_PASSES, NO_ALIAS_METADATA]);
        if has("opt-level=2") {
            driver.arg(NATIVE_LLVM_OPTIONS);
        }
    }
    driver
}

fn program(name: &str, arguments: &[String]) -> Command {
    let mut command = Command::new(name);
    command.args(arguments);
    command
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    const PROGRAM: &str = "fn main() {
        let count = std::env::args().count() as u8;
        debug_assert!(count > 1, \"too few\");
        return println!(\"{}\", count + 254);
    }";

    #[test]
    fn optimised_code_is_linted_and_keeps_its_assertions_and_overflow_checks() -> Result<()> {
        let folder = workspace::target_dir()?.join("compiler-test");
        fs::create_dir_all(&folder)?;
        fs::write(folder.join("sum.rs"), PROGRAM)?;
        let arguments = "rustc -C opt-level=2 -C debug-assertions=on".split(' ');
        let mut compile = command(&arguments.map(String::from).collect::<Vec<_>>());
        compile.arg(folder.join("sum.rs"));
        compile.arg("--out-dir").arg(&folder);

        let assert_reports = |command: &mut Command, expected: &str| {
            let errors = String::from_utf8(command.output().unwrap().stderr).unwrap();
            assert!(errors.contains(expected), "{errors}");
        };
        assert_reports(&mut compile, "needless_return");
        let mut program = Command::new(folder.join("sum"));
        assert_reports(&mut program, "too few");
        assert_reports(program.arg("second"), "attempt to add with overflow");
        Ok(())
    }
}
