//! Owners and modes as they are left by a restore, an edit or a single run as root, or by `chmod`.

use super::choose_in_turn;
use crate::{Result, live::files, oracle::Broker};
use fastrand::Rng;
use std::{path::Path, process::Command};

/// Each entry is a shell command in which `{}` stands for the path. The first is the commonest.
const COMMANDS: &[&str] = &[
    "chown -R 0:0 {}",
    "chown -R 0:0 {}",
    "chown 1000:1000 {}",
    "chmod -R a-w {}",
    "chmod -R 644 {}",
    "chmod -R 777 {}",
    "chown -R 0:0 {}; chmod -R go= {}",
    "chown -R 0 {}; chmod -R g+w {}",
];

/// The patterns of the paths to change. The last stands for the whole store.
const ROCKETMQ: &[&str] = &[
    "commitlog/00000000000000000000",
    "config",
    "consumequeue/*/*/*",
    "checkpoint",
    "index/*",
    "config/*.json",
    "lock",
    "consumequeue/*",
    "abort",
    "commitlog",
    "timer*",
    "config/timer*",
    "index",
    "consumequeue",
    "*",
];

const KAFKA: &[&str] = &[
    "[a-z]*-[0-9]/*.log",
    "meta.properties",
    "[a-z]*-[0-9]",
    ".lock",
    "*-[0-9]/*index",
    "*-offset-checkpoint",
    "__cluster_metadata-0",
    "*/leader-epoch-checkpoint",
    "__consumer_offsets-*",
    "*/partition.metadata",
    "*/quorum-state",
    "bootstrap.checkpoint",
    "*/*.snapshot",
    "__cluster_metadata-0/*.log",
    "*",
];

/// Runs a random command on the file or folder whose turn it is, and describes the change.
pub fn change(broker: Broker, store: &Path, turn: usize, random: &mut Rng) -> Result<String> {
    let patterns = match broker {
        Broker::RocketMq => ROCKETMQ,
        Broker::Kafka => KAFKA,
    };
    let path = match patterns[turn % patterns.len()] {
        "*" => ".".into(),
        _ => choose_in_turn(store, patterns, turn, random)?,
    };
    let script = COMMANDS[random.usize(..COMMANDS.len())].replace("{}", &path);
    files::output_of(Command::new("sh").args(["-ec", &script]).current_dir(store))?;
    Ok(format!("`{script}`"))
}
