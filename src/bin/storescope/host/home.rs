//! Finds Java's `user.home` for a broker. RocketMQ keeps its store and its logs there by default.

use std::path::Path;
use std::{env, fs, io};
use storescope_model::broker::BrokerUnixUser;

const OPTION: &str = "-Duser.home=";

/// Returns the last value that RocketMQ's scripts or the command's `words` give to Java. It keeps
/// any shell variable, and is one itself if a script cannot be read.
pub fn set_for_java(installation: Option<&Path>, words: &[String]) -> Option<String> {
    let variable = |name| env::var(name).unwrap_or_default();
    let script = |name| match installation.map(|root| fs::read(root.join(name))) {
        Some(Ok(bytes)) => String::from_utf8_lossy(&bytes).into_owned(),
        Some(Err(error)) if error.kind() != io::ErrorKind::NotFound => format!("{OPTION}$HOME"),
        _ => String::new(),
    };
    let sources = [
        variable("JAVA_TOOL_OPTIONS"),
        variable("JAVA_OPT"),
        script("bin/runbroker.sh"),
        variable("JAVA_OPT_EXT"),
        script("bin/mqbroker"),
    ];
    let own_word = words.iter().rev().find_map(|it| it.strip_prefix(OPTION));
    let mut lines = sources.iter().chain(words).flat_map(|it| it.lines()).rev();
    let home = own_word.or_else(|| lines.find_map(value_in_line));
    home.map(str::to_owned)
}

fn value_in_line(line: &str) -> Option<&str> {
    let (_, rest) = line.split('#').next()?.rsplit_once(OPTION)?;
    rest.split([' ', '\t', '"', '\'']).find(|it| !it.is_empty())
}

/// Returns the home of `user`, or else of the owner of `store`, or else of this process's user.
/// Java asks the user database first, whatever `HOME` says.
pub fn of_broker_user(user: Option<BrokerUnixUser>, store: Option<&str>) -> String {
    let from_variable = || Some(env::home_dir()?.to_string_lossy().into_owned());
    (in_user_database(user, store).or_else(from_variable)).unwrap_or_default()
}

#[cfg(unix)]
fn in_user_database(user: Option<BrokerUnixUser>, store: Option<&str>) -> Option<String> {
    use std::os::unix::fs::MetadataExt;
    // The directory itself may be a mount point that belongs to root.
    let owner = || Some(Path::new(store?).join("lock").metadata().ok()?.uid());
    let uid = user.map(|it| it.uid).or_else(owner);
    let uid = uid.unwrap_or_else(|| rustix::process::getuid().as_raw());
    let users = fs::read_to_string("/etc/passwd").ok()?;
    users
        .lines()
        .find_map(|line| match Vec::from_iter(line.split(':'))[..] {
            [_, _, id, _, _, home, ..] if id.parse() == Ok(uid) => Some(home.to_owned()),
            _ => None,
        })
}

#[cfg(not(unix))]
fn in_user_database(_: Option<BrokerUnixUser>, _: Option<&str>) -> Option<String> {
    None
}
