//! On a broker's own host, storescope opens what that broker opens.

mod commands;
mod directories;
mod disks;
mod logs;
mod recorded;
mod settings;
mod shared_log_folder;

use crate::support::program::{exit_status, program};
use crate::support::scratch::Scratch;
use serde_json::Value;
use std::fs;
use std::path::PathBuf;
use std::process::Output;

const HELD: i32 = 4;

/// A case of `tests/cases/hosts`. Its settings name `/srv/NAME`, which becomes its own folder.
struct Host {
    files: Scratch,
    settings: &'static str,
    version: &'static str,
    time: &'static str,
}

impl Host {
    fn new(name: &str) -> Self {
        let mut rows = include_str!("../../cases/hosts/index.tsv").lines();
        let row = rows.find_map(|row| row.strip_prefix(&format!("{name}\t")));
        let (version, time) = row.unwrap().split_once('\t').unwrap();
        let files = Scratch::unpack(&format!("hosts/{name}"));
        let names = [
            "conf/broker.conf",
            "config/server.properties",
            "broker.conf",
            "server.properties",
        ];
        let settings = names
            .into_iter()
            .find(|it| files.store.join(it).exists())
            .unwrap();
        let host = Self {
            files,
            settings,
            version,
            time,
        };
        if let Some((_, rest)) = host.read(settings).split_once("/srv/") {
            let original = format!("/srv/{}/", rest.split('/').next().unwrap());
            for file in [
                settings,
                "conf/logback_broker.xml",
                "logs/rocketmqlogs/broker.log",
            ] {
                if host.path(file).exists() {
                    host.replace(file, &original, host.path("").to_str().unwrap());
                }
            }
        }
        host
    }

    fn path(&self, path: &str) -> PathBuf {
        self.files.store.join(path)
    }

    fn read(&self, path: &str) -> String {
        fs::read_to_string(self.path(path)).unwrap()
    }

    fn write(&self, path: &str, text: &str) {
        fs::create_dir_all(self.path(path).parent().unwrap()).unwrap();
        fs::write(self.path(path), text).unwrap();
    }

    /// Edits a file and keeps its time, so that no test depends on the clock.
    fn replace(&self, path: &str, old: &str, new: &str) {
        let time = self.path(path).metadata().unwrap().modified().unwrap();
        self.write(path, &self.read(path).replace(old, new));
        fs::File::open(self.path(path))
            .unwrap()
            .set_modified(time)
            .unwrap();
    }

    fn rename(&self, from: &str, to: &str) {
        fs::create_dir_all(self.path(to).parent().unwrap()).unwrap();
        fs::rename(self.path(from), self.path(to)).unwrap();
    }

    fn set(&self, line: &str) {
        self.write(
            self.settings,
            &format!("{}\n{line}\n", self.read(self.settings)),
        );
    }

    fn run_words(&self, words: &[&str]) -> Output {
        let mut command = program();
        command
            .args([words[0], "--at", self.time])
            .args(fixtures::disk::USAGE_OPTION);
        if !self.version.is_empty() {
            command.args(["--broker", self.version]);
        }
        command
            .env_remove("ROCKETMQ_HOME")
            .env_remove("LOG_DIR")
            .env_remove("JAVA_OPT_EXT");
        command
            .env("JAVA_OPT", "-Duser.home=home")
            .args(&words[1..]);
        command.current_dir(self.path("")).output().unwrap()
    }

    fn run(&self, call: &str) -> Output {
        let words = call.split_whitespace().chain(["--conf", self.settings]);
        self.run_words(&Vec::from_iter(words))
    }

    #[track_caller]
    fn assert_action(&self, arguments: &str, action: &str) -> Value {
        let output = self.run(&format!("recover --json {arguments}"));
        let answer: Value = serde_json::from_slice(&output.stdout).expect("no JSON");
        assert_eq!(
            answer["advice"]["action"], action,
            "{}",
            answer["advice"]["sentence"]
        );
        answer
    }
}

fn has_finding(answer: &Value, id: &str) -> bool {
    let mut findings = answer["findings"].as_array().unwrap().iter();
    findings.any(|finding| finding["id"] == id)
}

/// Asserts the status and a part of the output, and returns all of that on one line.
#[track_caller]
fn assert_says(output: Output, status: i32, part: &str) -> String {
    let actual = exit_status(&output);
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    let text = Vec::from_iter(text.split_whitespace()).join(" ");
    assert!(actual == status && text.contains(part), "{actual}: {text}");
    text
}
