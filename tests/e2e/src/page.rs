//! The built page under the project's own server, so that the tests meet the same headers as a visitor.

use crate::Result;
use serde_json::Value;
use std::{
    env,
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
    process::{Child, ChildStdout, Command, Stdio},
    sync::OnceLock,
};

/// The page, built and served.
pub struct Page {
    url: String,
    server: Child,
    /// Kept open: a server that prints into a closed pipe would fail.
    server_output: BufReader<ChildStdout>,
}

impl Page {
    /// The page that all tests of this process share; the first to ask builds it.
    ///
    /// Nothing drops a static. The server ends nevertheless, because it watches its input, which closes with this
    /// process.
    pub fn shared() -> Result<&'static Self> {
        static PAGE: OnceLock<std::result::Result<Page, String>> = OnceLock::new();
        let page = PAGE.get_or_init(|| Self::serve().map_err(|error| error.to_string()));
        page.as_ref().map_err(|error| error.as_str().into())
    }

    /// Builds the page and serves it on a free port for as long as the value lives. Who runs all suites has built it once for all, and
    /// names itself by PAGE_BUILT_BY.
    ///
    /// Starts the program itself and not `cargo xtask`: stopping cargo would leave the server behind.
    pub fn serve() -> Result<Self> {
        let (program, how) = match env::var_os("PAGE_BUILT_BY") {
            Some(program) => (program.into(), "--as-built"),
            None => (build(&["--package", "xtask"])?, "--debug"),
        };
        let mut xtask = Command::new(program);
        xtask.args(["serve", how, "--port", "0", "--until-stdin-closes"]);
        Self::served_by(xtask)
    }

    /// The page over a store on this machine, as `storescope open` serves it.
    pub fn open(store: &Path, options: &[&str]) -> Result<Self> {
        let mut program = Self::open_command()?;
        program.arg(store).args(options);
        Self::served_by(program)
    }

    /// The start page, as `storescope open` serves it without a path.
    pub fn open_without_store() -> Result<Self> {
        Self::served_by(Self::open_command()?)
    }

    fn open_command() -> Result<Command> {
        if env::var_os("STORESCOPE").is_none() {
            // It takes the built page.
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

    /// Where the page is, with a slash at the end.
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
        Err("the page was not served: see what `cargo xtask serve` says".into())
    }
}

impl Drop for Page {
    fn drop(&mut self) {
        // It may have ended already, which is all that is wanted.
        let _ = self.server.kill();
        let _ = self.server.wait();
    }
}

/// The program in `$STORESCOPE`, or else the one of these sources.
pub fn command_line() -> Result<PathBuf> {
    match env::var_os("STORESCOPE") {
        Some(program) => Ok(program.into()),
        None => build(&["--package", "storescope", "--bin", "storescope"]),
    }
}

fn root() -> Result<&'static Path> {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    Ok(here
        .ancestors()
        .nth(2)
        .ok_or("tests/e2e is not in its place")?)
}

/// Returns the program, wherever cargo was told to put it.
fn build(which: &[&str]) -> Result<PathBuf> {
    let cargo = env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let output = Command::new(cargo)
        .current_dir(root()?)
        .args(["build", "--locked"])
        .args(which)
        .args(["--message-format", "json-render-diagnostics"])
        .stderr(Stdio::inherit())
        .output()?;
    let messages = String::from_utf8(output.stdout)?;
    let executable = messages
        .lines()
        .filter_map(|line| serde_json::from_str::<Value>(line).ok())
        .find_map(|message| message["executable"].as_str().map(PathBuf::from));
    executable.ok_or_else(|| format!("{which:?} could not be built").into())
}
