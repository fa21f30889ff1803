//! Recognises the settings that a broker prints when it starts. Their names and values can read
//! like any failure, so they are never searched for one.
//!
//! ```text
//! [2027-01-01 08:19:52,270] INFO KafkaConfig values:
//!     authorizer.class.name =
//!     connection.failed.authentication.delay.ms = 100
//!  (kafka.server.KafkaConfig)
//!
//! 2027-01-01 16:16:09 INFO main - brokerFastFailureEnable=true
//! ```

use super::prefix::{Level, level_of, skip_decoration};

const HEADING: &str = "Config values:";

/// Returns `line` without its settings, or `None` if it has none.
pub(super) fn without_settings(line: &str) -> Option<String> {
    if !line.contains('=') {
        return None;
    }
    // A paste or a collector can put the entire list on the line of its heading.
    if let Some((before, list)) = line.split_once(HEADING) {
        let after = list.split_once("Config)").map_or("", |(_, after)| after);
        return Some([before, HEADING, after].concat());
    }
    let (level, message) = level_of(line).unwrap_or((Level::None, line));
    // A collector can put any prefix, and a level of its own, before each line of the list.
    let indented = line.rsplit_once('\t').map(|(_, rest)| rest);
    let bare = [
        skip_decoration(line),
        message.trim_start_matches([']', ':']),
    ];
    if bare.into_iter().chain(indented).any(is_kafka_setting) {
        return Some(String::new());
    }
    let (_, setting) = message.split_once(" main - ")?;
    let (key, _) = setting.split_once('=')?;
    let is_setting = level == Level::Info && key.chars().all(|it| it.is_ascii_alphanumeric());
    let header = line.strip_suffix(setting).filter(|_| is_setting);
    header.map(str::to_owned)
}

fn is_kafka_setting(text: &str) -> bool {
    let is_in_key = |letter| matches!(letter, 'a'..='z' | '0'..='9' | '.' | '-' | '_');
    text.trim().split_once(" =").is_some_and(|(key, value)| {
        (key.contains('.') || key == "listeners")
            && (key.chars().all(is_in_key) || key == "zookeeper.clientCnxnSocket")
            && (value.is_empty() || value.starts_with(' '))
    })
}
