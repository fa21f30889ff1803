//! Drives `Host.java`, which runs whole brokers on one store after another.

use super::design::Design;
use crate::{
    Result,
    live::{
        admin,
        cluster::{self, Cluster},
        files,
        sandbox::Process,
        settings::{self, Settings},
    },
};
use std::{
    fs,
    path::{Path, PathBuf},
    thread,
    time::{Duration, Instant},
};

const HANG_TIME: Duration = Duration::from_secs(180);
const LAST_EVENT: &str = "done\n";
/// A stopped RocketMQ broker does not free all of its memory.
const RUNS_PER_PROCESS: usize = 10;

pub struct Host<'a> {
    process: Option<Process>,
    cluster: Cluster<'a>,
    runs: usize,
}

impl<'a> Host<'a> {
    pub fn new(cluster: Cluster<'a>) -> Self {
        Self {
            process: None,
            cluster,
            runs: 0,
        }
    }

    /// Returns the events of a command, or `None` if a broker has exited or hangs. The next command
    /// then gets a new process. The events and the log stay in `folder`.
    pub fn ask(
        &mut self,
        folder: &Path,
        command: &str,
        words: &[String],
    ) -> Result<Option<String>> {
        let file = self.begin(folder, command, words)?;
        self.finish(&file)
    }

    /// Starts a command, and returns the file of its events.
    pub fn begin(&mut self, folder: &Path, command: &str, words: &[String]) -> Result<PathBuf> {
        let mut process = match self.process.take() {
            Some(process) => process,
            None => {
                self.runs = 0;
                self.cluster.start_client("Host", &[])?
            }
        };
        let file = folder.join(command);
        fs::write(&file, "")?;
        if process.is_running()? {
            process.tell(&format!(
                "{}\t{command}\t{}",
                file.display(),
                words.join("\t")
            ))?;
        }
        self.process = Some(process);
        Ok(file)
    }

    /// Waits for the command that writes `file`, with the result of [`Self::ask`].
    pub fn finish(&mut self, file: &Path) -> Result<Option<String>> {
        let mut process = self.process.take().ok_or("no command has begun")?;
        let deadline = Instant::now() + HANG_TIME;
        while process.is_running()? && Instant::now() < deadline {
            if let Some(events) = Self::events(file)? {
                self.process = Some(process);
                return Ok(Some(events));
            }
            thread::sleep(Duration::from_millis(100));
        }
        Ok(None)
    }

    /// Returns the events of a command, or `None` if it has not ended.
    pub fn events(file: &Path) -> Result<Option<String>> {
        let text = fs::read_to_string(file)?;
        Ok(text.strip_suffix(LAST_EVENT).map(String::from))
    }

    /// Runs commands of the broker's own tools against the running brokers.
    pub fn run_tools(&self, design: &Design, commands: &[String]) -> Result<()> {
        admin::carry_out(&self.cluster, &design.setup, commands)
    }

    /// Runs a command on undamaged stores.
    pub fn require(&mut self, folder: &Path, command: &str, words: &[String]) -> Result<String> {
        let failure = format!("`{command}` failed in {}", folder.display());
        Ok(self.ask(folder, command, words)?.ok_or(failure)?)
    }

    /// Stops the brokers, if they still run.
    pub fn stop(&mut self, folder: &Path) -> Result<()> {
        self.runs += 1;
        if self.runs >= RUNS_PER_PROCESS {
            self.kill();
        } else if self.process.is_some() {
            self.ask(folder, "stop", &[])?;
        }
        Ok(())
    }

    pub fn kill(&mut self) {
        self.process = None;
    }

    /// Suspends the brokers during `task`, which therefore sees the files as SIGKILL leaves them.
    pub fn while_frozen(&mut self, task: impl FnOnce() -> Result<()>) -> Result<()> {
        let Some(process) = &self.process else {
            return task();
        };
        process.freeze()?;
        task()?;
        process.thaw()
    }
}

/// Copies the folder of every node, and gives each copy its settings file. `first` are the settings
/// of the first node. Returns the paths of those files.
pub fn copy_nodes(
    design: &Design,
    first: &Settings,
    from: &Path,
    to: &Path,
) -> Result<Vec<String>> {
    fs::create_dir_all(to)?;
    let copy = |node| {
        let store = cluster::store_of(to, node);
        files::copy_store(&cluster::store_of(from, node), &store)?;
        let own = match node {
            0 => first.clone(),
            _ => design.settings(node),
        };
        let file = store.join(settings::file_name(design.setup.broker));
        fs::write(&file, design.settings_text(&own, &store))?;
        Ok(file.display().to_string())
    };
    (0..design.setup.nodes()).map(copy).collect()
}
