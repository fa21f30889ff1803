//! Runs a Cargo build, and collects its warnings and executables from Cargo's JSON messages.

use crate::{Result, cores};
use jobserver::Acquired;
use serde_json::Value;
use std::{
    io::{BufRead, BufReader},
    path::PathBuf,
    process::{Child, ChildStdout, Command, Stdio},
};

/// The result of a build that may have failed in part.
#[derive(Default)]
pub struct Build {
    /// The test programs that were compiled.
    pub tests: Vec<Executable>,
    programs: Vec<Executable>,
    diagnostics: usize,
    succeeded: bool,
}

/// A compiled program or test program.
pub struct Executable {
    /// The name of its Cargo target.
    pub name: String,
    pub path: PathBuf,
    /// The directory of its package.
    pub package: PathBuf,
}

/// A Cargo that has started to compile.
pub struct RunningBuild {
    cargo: Child,
    messages: BufReader<ChildStdout>,
    _core: Acquired,
}

impl RunningBuild {
    /// Starts a Cargo command that compiles, and waits for its first message. By then Cargo has
    /// taken the cores that it can use.
    pub fn start(mut cargo: Command) -> Result<Self> {
        cargo.args(["--locked", "--message-format=json"]);
        let _core = cores::share_with(&mut cargo)?;
        let mut cargo = cargo.stdout(Stdio::piped()).spawn()?;
        let mut messages = BufReader::new(cargo.stdout.take().ok_or("cargo has no output")?);
        messages.fill_buf()?;
        Ok(Self {
            cargo,
            messages,
            _core,
        })
    }

    /// Waits for the end of the build, and prints its diagnostics. Cargo repeats the warnings of
    /// crates that are already up to date.
    pub fn finish(mut self) -> Result<Build> {
        let mut build = Build::default();
        let mut lines = self.messages.lines();
        let read = lines.try_for_each(|line| build.add(&serde_json::from_str(&line?)?));
        drop(lines);
        build.succeeded = self.cargo.wait()?.success();
        read.map(|()| build)
    }
}

impl Build {
    /// Runs a Cargo command that compiles, and prints its diagnostics.
    pub fn run(cargo: Command) -> Result<Self> {
        RunningBuild::start(cargo)?.finish()
    }

    fn add(&mut self, message: &Value) -> Result<()> {
        let text = |pointer| {
            let text = message.pointer(pointer).and_then(Value::as_str);
            text.ok_or_else(|| format!("a message from Cargo lacks {pointer}: {message}"))
        };
        match text("/reason")? {
            "compiler-message" => {
                eprint!("{}", text("/message/rendered")?);
                self.diagnostics += 1;
            }
            "compiler-artifact" if !message["executable"].is_null() => {
                let executable = Executable {
                    name: text("/target/name")?.to_owned(),
                    path: text("/executable")?.into(),
                    package: PathBuf::from(text("/manifest_path")?).with_file_name(""),
                };
                if message["profile"]["test"] == true {
                    self.tests.push(executable);
                } else {
                    self.programs.push(executable);
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns an error unless everything compiled.
    pub fn require_success(&self) -> Result<()> {
        self.succeeded
            .then_some(())
            .ok_or_else(|| "the build failed".into())
    }

    /// Returns an error unless everything compiled without a warning.
    pub fn require_no_warnings(&self) -> Result<()> {
        self.require_success()?;
        match self.diagnostics {
            0 => Ok(()),
            count => Err(format!("warnings: {count}").into()),
        }
    }

    /// Returns the path of a program, or an error if it was not compiled.
    pub fn program(&self, name: &str) -> Result<PathBuf> {
        let program = self.programs.iter().find(|program| program.name == name);
        let program = program.ok_or_else(|| format!("the program {name} was not built"))?;
        Ok(program.path.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workspace;
    use std::fs;

    /// Writes a package with one program, and returns a function that builds it.
    fn package(name: &str, source: &str) -> impl Fn() -> Build {
        let folder = workspace::target_dir().unwrap().join(name);
        fs::create_dir_all(folder.join("src")).unwrap();
        let package = "name = \"demo\"\nversion = \"0.1.0\"\n";
        let manifest = format!("[workspace]\n[package]\nedition = \"2024\"\n{package}");
        let lock = format!("version = 4\n[[package]]\n{package}");
        fs::write(folder.join("Cargo.toml"), manifest).unwrap();
        fs::write(folder.join("Cargo.lock"), lock).unwrap();
        fs::write(folder.join("src/main.rs"), source).unwrap();
        move || {
            let mut cargo = workspace::cargo().unwrap();
            cargo.args(["build", "--all-targets", "--quiet", "--manifest-path"]);
            cargo.arg(folder.join("Cargo.toml"));
            cargo.env("CARGO_TARGET_DIR", folder.join("target"));
            cargo.stderr(Stdio::null()); // the errors are expected
            Build::run(cargo).unwrap()
        }
    }

    #[test]
    fn a_warning_fails_every_build_but_the_tests_can_run() {
        let build = package("build-test-warning", "fn main() { let unused = 1; }");
        for build in [build(), build()] {
            assert!(build.require_no_warnings().is_err());
            build.require_success().unwrap();
            assert_eq!(build.tests.len(), 1);
            assert!(build.tests[0].package.join("Cargo.toml").exists());
            assert_ne!(build.program("demo").unwrap(), build.tests[0].path);
        }
    }

    #[test]
    fn a_failed_build_does_not_offer_the_programs_of_an_earlier_one() {
        let earlier = package("build-test-error", "fn main() {}")();
        earlier.require_no_warnings().unwrap();
        let build = package("build-test-error", "fn main() {")();
        assert!(build.require_no_warnings().is_err());
        assert!(build.tests.is_empty() && build.program("demo").is_err());
    }
}
