//! Reads a broker's settings in the forms that people have.
//!
//! | form | a line |
//! |---|---|
//! | `server.properties` | `log.dirs=/data` |
//! | The log's last `KafkaConfig values` block | `process.roles = [broker, controller]` |
//! | `kafka-configs.sh --describe` | `log.dirs=/data sensitive=false synonyms={}` |
//! | A container's variables, in a shell, YAML or JSON | `KAFKA_LOG_DIRS=/data`, `KAFKA_CFG_LOG_DIRS: /data` |

use crate::options::constraints;
use crate::options::file::PROVIDED;
use std::collections::BTreeMap;
use storescope_bytes::decode::properties::{BYTE_ORDER_MARK, stored_settings};
use storescope_bytes::store::ReadAt;
use storescope_model::broker::BrokerConf;

type Settings = BTreeMap<String, String>;

const MAX_LOG_BYTES: u64 = 64 << 20;
const MAX_OTHER_BYTES: usize = 1 << 20;

/// The entry of `host_settings` whose value is the key that a byte order mark hides.
pub(super) const HIDDEN_KEY: &str = "key after byte order mark";

/// Notes in `conf` the first key of its `file`, if Java takes a byte order mark for a part of it
/// and no later line sets it.
pub(crate) fn note_hidden_key(mut conf: BrokerConf, file: &dyn ReadAt) -> BrokerConf {
    let settings = read(file).unwrap_or_default();
    let mut hidden = settings
        .keys()
        .filter_map(|key| key.strip_prefix(BYTE_ORDER_MARK));
    let is_lost = |key: &&str| key.starts_with(char::is_lowercase) && !settings.contains_key(*key);
    if let Some(key) = hidden.find(is_lost) {
        conf.host_settings
            .insert(HIDDEN_KEY.to_owned(), key.to_owned());
    }
    conf
}

/// Returns the settings as `server.properties` would have them. Returns `None` if the file is
/// unreadable or too large, or lists the differing settings of several brokers.
pub(super) fn read(file: &dyn ReadAt) -> Option<Settings> {
    let bytes = BrokerConf::read_text(file, MAX_LOG_BYTES)?;
    let text = String::from_utf8_lossy(&bytes);
    let lines = || {
        text.lines()
            .map(str::trim)
            .filter(|line| !line.starts_with(['#', '!']))
    };
    if lines().any(|line| line.ends_with("KafkaConfig values:")) {
        let (_, block) = text.rsplit_once("KafkaConfig values:")?;
        return as_properties(block.lines().skip(1).map_while(logged_setting).collect());
    }
    if bytes.len() > MAX_OTHER_BYTES {
        return None;
    }
    let mut listed = Vec::from_iter(lines().filter_map(described_setting));
    // In a properties file, the broker ignores a line that looks like a variable.
    if listed.is_empty() && !lines().any(is_property) {
        listed = variables(&Vec::from_iter(lines()));
    }
    if listed.is_empty() {
        return Some(stored_settings(&bytes));
    }
    as_properties(listed)
}

fn is_property(line: &str) -> bool {
    let key = line.split_once('=').map_or("", |(key, _)| key.trim_end());
    key.contains('.')
        && key
            .chars()
            .all(|letter| letter.is_ascii_lowercase() || letter == '.')
}

/// Parses a line of the log's block, which may have a prefix such as a container's name.
fn logged_setting(line: &str) -> Option<(String, String)> {
    let (before, value) = line.split_once(" =")?;
    let key = before.split_whitespace().next_back()?;
    let value = value.trim();
    let list = value
        .strip_prefix('[')
        .and_then(|rest| rest.strip_suffix(']'));
    let value = list.map_or_else(|| value.to_owned(), |items| items.replace(", ", ","));
    Some((key.to_owned(), value))
}

fn described_setting(line: &str) -> Option<(String, String)> {
    let (key, value) = line.split_once(" sensitive=")?.0.split_once('=')?;
    Some((key.to_owned(), value.to_owned()))
}

/// Returns the settings in the variables. With `KAFKA_CFG_`, as in Bitnami's image, the other
/// variables configure the image and not the broker.
fn variables(lines: &[&str]) -> Vec<(String, String)> {
    let following = lines.iter().skip(1).chain(&[""]);
    let all = lines.iter().zip(following);
    let all = Vec::from_iter(all.filter_map(|(line, next)| variable(line, next)));
    let is_bitnami = all.iter().any(|(name, _)| name.starts_with("KAFKA_CFG_"));
    let prefix = if is_bitnami { "KAFKA_CFG_" } else { "KAFKA_" };
    let setting = |(name, value): (&str, &str)| {
        let key = name
            .strip_prefix(prefix)?
            .to_ascii_lowercase()
            .replace('_', ".");
        let is_unresolved = value.contains('$') || value.starts_with(['<', '(', '>', '|', '*']);
        let value = if is_unresolved { PROVIDED } else { value };
        Some((key.replace("...", "-").replace("..", "_"), value.to_owned()))
    };
    all.into_iter().filter_map(setting).collect()
}

/// Returns a variable's name and value. A pod's YAML has the value on the `next` line.
fn variable<'t>(line: &'t str, next: &'t str) -> Option<(&'t str, &'t str)> {
    let unquote = |text: &'t str| {
        let text = text.split_once(" #").map_or(text, |(before, _)| before);
        text.trim_matches([' ', '\t', '"', '\'', ','])
    };
    let line = line.trim_start_matches("- ").trim_start_matches("export ");
    let (name, value) = match line.strip_prefix("name:") {
        Some(name) if next.starts_with("valueFrom:") => (name, PROVIDED),
        Some(name) => (name, next.strip_prefix("value:")?),
        None => line.split_once(['=', ':'])?,
    };
    Some((unquote(name), unquote(value)))
}

/// Leaves out the settings that are not set, and those that are only checked against each other.
/// Those checks depend on which settings are explicit, and these forms do not show that.
fn as_properties(listed: Vec<(String, String)>) -> Option<Settings> {
    let mut settings = Settings::new();
    for (key, value) in listed {
        let is_unset = ["", "null"].contains(&value.as_str())
            || ["node.id", "broker.id"].contains(&key.as_str()) && value == "-1";
        // This key also shows that the settings are a KRaft node's complete ones.
        let is_only_checked =
            constraints::KEYS.contains(&key.as_str()) && key != "controller.listener.names";
        if !is_unset && !is_only_checked && *settings.entry(key).or_insert(value.clone()) != value {
            return None;
        }
    }
    // The listeners were left out, which must not look as if the controller had none.
    if settings.contains_key("controller.listener.names") {
        settings.insert("listeners".to_owned(), PROVIDED.to_owned());
    }
    if settings.contains_key("log.dirs") {
        settings.remove("log.dir");
    }
    Some(settings)
}
