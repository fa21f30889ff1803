//! The nodes of a recorded cluster in a temporary folder, and the command line run on all of them.

use super::program::program;
use super::scratch::Scratch;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use walkdir::WalkDir;

pub const REPAIR: &str = "repair --all-nodes --in-place --undo undo";
pub const REVERT: &str = "repair --all-nodes --revert undo";

pub struct Cluster {
    scratch: Scratch,
    /// The folder of each node's store.
    pub stores: Vec<String>,
    /// How a command names the nodes.
    pub nodes: Vec<String>,
}

impl Cluster {
    pub fn unpack(name: &str) -> Self {
        let indexes = [
            ("cluster", include_str!("../cases/cluster/index.tsv")),
            (
                "advice/operations",
                include_str!("../cases/advice/operations/index.tsv"),
            ),
        ];
        let scratch = indexes.iter().find_map(|(folder, index)| {
            let row = index
                .lines()
                .find_map(|row| row.strip_prefix(&format!("{name}\t")))?;
            let (broker, time) = row.split_once('\t')?;
            Some(
                Scratch::unpack(&format!("{folder}/{name}"))
                    .with(&format!("--broker {broker} --at {time}")),
            )
        });
        let scratch = scratch.unwrap();
        let folders = WalkDir::new(&scratch.store)
            .min_depth(2)
            .max_depth(2)
            .sort_by_file_name();
        let stores: Vec<_> = folders
            .into_iter()
            .map(|entry| entry.unwrap().into_path())
            .filter(|path| path.ends_with("data") || path.ends_with("store"))
            .map(|path| {
                path.strip_prefix(&scratch.store)
                    .unwrap()
                    .display()
                    .to_string()
            })
            .collect();
        Self {
            scratch,
            nodes: stores.clone(),
            stores,
        }
    }

    /// Unpacks a cluster whose nodes are named by these paths, separated by spaces.
    pub fn with_nodes(name: &str, nodes: &str) -> Self {
        let nodes: Vec<_> = nodes.split(' ').map(str::to_owned).collect();
        Self {
            stores: nodes.clone(),
            nodes,
            ..Self::unpack(name)
        }
    }

    /// Names the nodes as `HOST:PATH`. In place of ssh, `script` runs in the folder `$host`, with
    /// the remote command as its arguments.
    pub fn reach_with(&mut self, script: &str) {
        fs::write(
            self.path("rsh"),
            format!("host=$1; shift; cd \"$host\" || exit 255\n{script}\n"),
        )
        .unwrap();
        self.nodes = self
            .stores
            .iter()
            .map(|store| store.replace('/', ":"))
            .collect();
        let options = [
            "--rsh",
            "sh rsh {}",
            "--remote-program",
            env!("CARGO_BIN_EXE_storescope"),
        ];
        self.nodes.extend(options.map(str::to_owned));
    }

    pub fn path(&self, path: &str) -> PathBuf {
        self.scratch.store.join(path)
    }

    /// Runs a command that names its own paths.
    pub fn run_alone(&self, call: &str) -> Output {
        self.run_on(call, &[])
    }

    fn run_on(&self, call: &str, nodes: &[String]) -> Output {
        self.command(call, nodes).output().unwrap()
    }

    pub fn command(&self, call: &str, nodes: &[String]) -> Command {
        let mut command = program();
        command
            .current_dir(&self.scratch.store)
            .args(call.split(' '))
            .args(nodes);
        // `explain` reads no store.
        if !call.starts_with("explain") {
            command.args(fixtures::disk::USAGE_OPTION);
        }
        command.args(&self.scratch.options);
        command
    }

    pub fn run(&self, call: &str) -> Output {
        self.run_on(call, &self.nodes)
    }

    /// Runs a command that must exit with `status`, and returns all that it prints on one line.
    #[track_caller]
    pub fn expect(&self, call: &str, status: i32) -> String {
        let output = self.run(call);
        assert_eq!(output.status.code(), Some(status), "{output:?}");
        printed(&output)
    }

    pub fn comparison(&self) -> Value {
        let output = self.run("replicas --json");
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
    }

    /// Returns the size of each file in the stores, and the checksum of its [`head`].
    pub fn files(&self) -> BTreeMap<PathBuf, (u64, u32)> {
        let entries = self
            .stores
            .iter()
            .flat_map(|store| WalkDir::new(self.path(store)));
        let paths = entries
            .map(|entry| entry.unwrap().into_path())
            .filter(|path| path.is_file());
        let describe = |path: PathBuf| {
            let bytes = head(&path);
            let size = path.metadata().unwrap().len();
            (path, (size, crc32fast::hash(&bytes)))
        };
        paths.map(describe).collect()
    }

    /// Returns each log of one node as the bytes of its files, without the metadata log.
    pub fn logs(&self, node: usize) -> BTreeMap<String, Vec<u8>> {
        let mut logs: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for entry in WalkDir::new(self.path(&self.stores[node]))
            .min_depth(2)
            .sort_by_file_name()
        {
            let path = entry.unwrap().into_path();
            let log = path
                .parent()
                .and_then(Path::file_name)
                .unwrap()
                .to_str()
                .unwrap();
            let is_segment = path.extension().is_some_and(|ending| ending == "log");
            if is_segment && log != "__cluster_metadata-0" || ["commitlog", "data"].contains(&log) {
                logs.entry(log.to_owned()).or_default().extend(head(&path));
            }
        }
        for bytes in logs.values_mut() {
            while bytes.pop_if(|byte| *byte == 0).is_some() {}
        }
        logs
    }

    /// Returns the lines of the `.jsonl` files in `folder`.
    pub fn exported(&self, folder: &str) -> Vec<Value> {
        let files = fs::read_dir(self.path(folder)).unwrap();
        let files = files.map(|entry| entry.unwrap().path());
        let exports = files.filter(|path| path.extension().is_some_and(|it| it == "jsonl"));
        let text: String = exports.map(|it| fs::read_to_string(it).unwrap()).collect();
        let lines = text.lines().map(|line| serde_json::from_str(line).unwrap());
        lines.collect()
    }

    /// Runs a printed command with `sh`, which finds storescope.
    #[track_caller]
    pub fn shell(&self, command: &str) -> String {
        let output = super::steps::run_in_shell(command, &self.scratch.store);
        assert!(output.status.success(), "{command}: {output:?}");
        String::from_utf8(output.stdout).unwrap()
    }

    #[track_caller]
    pub fn assert_equal_logs(&self) {
        let first = self.logs(0);
        assert!(!first.is_empty());
        for node in 1..self.stores.len() {
            let logs = self.logs(node);
            for (name, bytes) in &first {
                assert!(logs[name] == *bytes, "{name} differs on node {node}");
            }
        }
    }
}

/// Reads a segment, or the first MiB of any other file. No recorded one has a log entry after that.
fn head(path: &Path) -> Vec<u8> {
    let is_segment = path.extension().is_some_and(|ending| ending == "log");
    let mut file = fs::File::open(path)
        .unwrap()
        .take(if is_segment { u64::MAX } else { 1 << 20 });
    let mut bytes = Vec::new();
    file.read_to_end(&mut bytes).unwrap();
    bytes
}

/// Returns both outputs on one line.
pub fn printed(output: &Output) -> String {
    let text = String::from_utf8([&output.stdout[..], &output.stderr].concat()).unwrap();
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Returns the ids of the problems in the JSON of `replicas`.
pub fn problem_ids(comparison: &Value) -> Vec<&str> {
    let problems = comparison["problems"].as_array().unwrap().iter();
    problems
        .map(|problem| problem["id"].as_str().unwrap())
        .collect()
}
