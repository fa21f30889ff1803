//! Serves the built page with the project's own servers, so that the tests get the same headers as
//! users do.

use crate::Result;
use serde_json::Value;
use std::{
    env,
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
    process::{Child, ChildStdout, Command, Stdio},
    sync::OnceLock,
};

/// A running server for the page. Dropping the value stops the server.
pub struct Page {
    url: String,
    server: Child,
    /// The pipe stays open because the server would fail if it wrote to a closed one.
    server_output: BufReader<ChildStdout>,
}

impl Page {
    /// Returns the server that all tests in this process share. The first call builds the page.
    ///
    /// A static is never dropped. The server still exits with this process, because its standard
    /// input closes.
    pub fn shared() -> Result<&'static Self> {
        static PAGE: OnceLock<std::result::Result<Page, String>> = OnceLock::new();
        let page = PAGE.get_or_init(|| Self::serve().map_err(|error| error.to_string()));
        page.as_ref().map_err(|error| error.as_str().into())
    }

    /// Builds the page and serves it on a free port. If `$PAGE_SERVER` names the packager's
    /// executable, the page is already built.
    pub fn serve() -> Result<Self> {
        let mut server = Command::new(match env::var_os("PAGE_SERVER") {
            Some(packager) => packager.into(),
            None => build(&["--package", "xtask"])?,
        });
        server.args(["serve", "--port", "0", "--until-stdin-closes"]);
        Self::served_by(server)
    }

    /// Serves the page for a local store with `storescope open`.
    pub fn open(store: &Path, options: &[&str]) -> Result<Self> {
        let mut program = Self::open_command()?;
        program.arg(store).args(options);
        Self::served_by(program)
    }

    /// Serves the start page with `storescope open` and no path.
    pub fn open_without_store() -> Result<Self> {
        Self::served_by(Self::open_command()?)
    }

    fn open_command() -> Result<Command> {
        if env::var_os("STORESCOPE").is_none() {
            // `storescope open` reads the page from `dist/`, so it must be built first.
            Self::shared()?;
        }
        let mut program = Command::new(command_line()?);
        program.arg("open");
        Ok(program)
    }

    /// Starts a program that serves the page and prints its address.
    pub fn served_by(mut program: Command) -> Result<Self> {
        let program = program.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut server = program.spawn()?;
        let stdout = server.stdout.take().ok_or("the server has no output")?;
        let mut page = Self {
            url: String::new(),
            server,
            server_output: BufReader::new(stdout),
        };
        page.url = page.read_url()?;
        Ok(page)
    }

    /// Returns the URL of the page, which ends with a slash.
    pub fn url(&self) -> &str {
        &self.url
    }

    fn read_url(&mut self) -> Result<String> {
        let mut line = String::new();
        while self.server_output.read_line(&mut line)? > 0 {
            if let Some(at) = line.find("http://") {
                return Ok(line[at..].trim_end().to_owned());
            }
            line.clear();
        }
        Err("the server printed no URL; run `cargo xtask serve` to see why".into())
    }
}

impl Drop for Page {
    fn drop(&mut self) {
        // The server may have exited already.
        let _ = self.server.kill();
        let _ = self.server.wait();
    }
}

/// Returns the path of the storescope program: `$STORESCOPE` if it is set, and otherwise a build
/// that the first call makes.
pub fn command_line() -> Result<PathBuf> {
    static BUILT: OnceLock<std::result::Result<PathBuf, String>> = OnceLock::new();
    if let Some(program) = env::var_os("STORESCOPE") {
        return Ok(program.into());
    }
    let selection = ["--package=storescope", "--bin=storescope", "--profile=test"];
    let built = BUILT.get_or_init(|| build(&selection).map_err(|error| error.to_string()));
    Ok(built.clone()?)
}

fn root() -> Result<&'static Path> {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    Ok(here
        .ancestors()
        .nth(2)
        .ok_or("tests/e2e is not inside the repository")?)
}

/// Builds a program and returns the path that Cargo reports for it.
fn build(selection: &[&str]) -> Result<PathBuf> {
    let cargo = env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let output = Command::new(cargo)
        .current_dir(root()?)
        .args(["build", "--locked"])
        .args(selection)
        .args(["--message-format", "json-render-diagnostics"])
        .stderr(Stdio::inherit())
        .output()?;
    let messages = String::from_utf8(output.stdout)?;
    let executable = messages
        .lines()
        .filter_map(|line| serde_json::from_str::<Value>(line).ok())
        .find_map(|message| message["executable"].as_str().map(PathBuf::from));
    executable.ok_or_else(|| format!("{selection:?} could not be built").into())
}
