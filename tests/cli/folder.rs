//! A temporary working directory in which a test arranges stores and files, and runs the command
//! line.

use crate::support::case::StoreFiles;
use crate::support::program::{exit_status, program, storescope_in};
use crate::support::{case, kafka};
use serde_json::{Value, json};
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::sync::LazyLock;
use tempfile::TempDir;

/// Startup truncates 4 messages of this store at a flipped bit, or none with
/// `checkCRCOnRecover=false`.
pub static ROCKETMQ: LazyLock<StoreFiles> = LazyLock::new(|| case("crash-crc-last-file").store());

/// Startup truncates 2 records of the only partition, `trimmed-0`.
pub static KAFKA: LazyLock<StoreFiles> =
    LazyLock::new(|| kafka::case("3.9.2", "torn-tail").unpacked);

pub struct Folder(TempDir);

impl Folder {
    pub fn empty() -> Self {
        Self(tempfile::tempdir_in(fixtures::scratch_folder()).unwrap())
    }

    pub fn with(store: &StoreFiles, path: &str) -> Self {
        let folder = Self::empty();
        store.write_to(&folder.path(path));
        folder
    }

    pub fn path(&self, path: impl AsRef<Path>) -> PathBuf {
        self.0.path().join(path)
    }

    /// Writes a file and its missing parents. A path that ends in `/` creates a directory.
    pub fn write(&self, path: &str, bytes: impl AsRef<[u8]>) {
        if path.ends_with('/') {
            return fs::create_dir_all(self.path(path)).unwrap();
        }
        fs::create_dir_all(self.path(path).parent().unwrap()).unwrap();
        fs::write(self.path(path), bytes).unwrap();
    }

    pub fn command(&self) -> Command {
        let mut command = program();
        command.current_dir(self.0.path());
        command
    }

    pub fn run(&self, arguments: &[&str]) -> Output {
        storescope_in(self.0.path(), arguments)
    }

    /// Runs `recover --json` on a path below this directory.
    pub fn recover(&self, path: impl AsRef<OsStr>, options: &[&str]) -> Answer {
        let mut command = self.command();
        command.args(["recover", "--json"]).arg(&path);
        command.args(fixtures::disk::usage_option(&self.path(path.as_ref())));
        let output = command.args(options).output().unwrap();
        Answer {
            status: exit_status(&output),
            json: serde_json::from_slice(&output.stdout).unwrap_or_default(),
            stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
        }
    }
}

pub struct Answer {
    pub status: i32,
    /// `Null` if the call was refused.
    pub json: Value,
    pub stderr: String,
}

impl Answer {
    /// Returns the result for a store in a directory of its own.
    pub fn of(store: &StoreFiles, options: &[&str]) -> Value {
        let answer = Folder::with(store, "store").recover("store", options);
        assert_eq!(answer.json["end"]["kind"], "started", "{}", answer.stderr);
        answer.result()
    }

    /// Returns how startup ends and what it costs, without the findings about the input.
    pub fn result(&self) -> Value {
        let json = &self.json;
        let end = &json["end"]["kind"];
        json!([
            self.status,
            end,
            json["losses"],
            json["ledger"],
            json["counts"]
        ])
    }

    /// Returns the facts of a finding as JSON text.
    #[track_caller]
    pub fn facts(&self, id: &str) -> String {
        let findings = &self.json["findings"];
        let mut all = findings.as_array().into_iter().flatten();
        let found = all.find(|finding| finding["id"] == id);
        let found = found.unwrap_or_else(|| panic!("no {id} in {findings} {}", self.stderr));
        found["facts"].to_string()
    }

    /// Asserts that there is no result, and that the error contains `cause`.
    #[track_caller]
    pub fn assert_error(&self, cause: &str) {
        assert_eq!(self.status, 3, "{cause}");
        assert!(self.stderr.contains(cause), "{cause}: {}", self.stderr);
    }
}
