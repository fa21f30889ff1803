//! Parses option values such as times and users, in the various formats that users copy
//! from other tools.

use super::terminal::queue_note;
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;
use std::ops::Range;
use std::str::FromStr;
use std::time::Duration;
use storescope_language::{Language, numbers};
use storescope_model::broker::BrokerUnixUser;

/// Lets the value of every option of `command` begin with `-`, as a file's name or a filter can.
pub fn allow_hyphen_values(command: clap::Command) -> clap::Command {
    command.mut_args(|arg| {
        let has_value = !arg.is_positional() && arg.get_action().takes_values();
        arg.allow_hyphen_values(has_value)
    })
}

/// Returns a parser for options that this program has passed on, without a program's name.
pub fn parser_of_options<T: clap::CommandFactory>() -> clap::Command {
    allow_hyphen_values(T::command().no_binary_name(true).args_override_self(true))
}

/// Parses a number greater than zero. `takes` starts the error message, for example "--speed takes
/// MB/s".
pub fn parse_positive<N: FromStr + Default + PartialOrd>(
    takes: &str,
    text: &str,
) -> Result<N, String> {
    let number = text.parse().ok().filter(|number| *number > N::default());
    number.ok_or_else(|| format!("{takes}, and got {text}"))
}

pub fn parse_plan_number(text: &str) -> Result<usize, String> {
    parse_positive("--plan takes a positive number", text)
}

pub fn parse_timeout(text: &str) -> Result<Duration, String> {
    let seconds = text.parse().ok().filter(|seconds| *seconds > 0.0);
    let timeout = seconds.and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
    timeout.ok_or_else(|| format!("--timeout takes a positive number of seconds, and got {text}"))
}

/// Parses the value of `--language`. An unsupported language gives English and a note.
pub fn parse_language(tag: &str) -> Language {
    let language = Language::from_tag(tag);
    if language == Language::English && !tag.to_ascii_lowercase().starts_with("en") {
        queue_note(&format!(
            "--language takes en or zh, and got {tag}; English is used"
        ));
    }
    language
}

/// Parses the value of `--user`. Names are not accepted, because the store may come from a host
/// that numbers its users differently.
pub fn parse_user(text: &str) -> Result<BrokerUnixUser, String> {
    text.parse().map_err(|_| {
        format!("--user takes UID or UID:GID, and got {text}; run `id NAME` on the broker's host to find the numbers")
    })
}

/// Parses a time into Unix milliseconds. A time without a zone is in UTC, so that a command means
/// the same on every host.
pub fn parse_startup_time(text: &str) -> Result<i64, String> {
    let (ms, assumption) = parse_time(text.trim()).map_err(|why| {
        format!("--at takes a time such as 2026-12-17T23:00+08:00, or Unix seconds or milliseconds, and got {text}: {why}")
    })?;
    if let Some(assumption) = assumption {
        queue_note(&format!("--at {text} {assumption}: {}", numbers::time(ms)));
    }
    Ok(ms)
}

/// Returns the time in Unix milliseconds, and a description of any assumption about its unit or
/// zone.
fn parse_time(text: &str) -> Result<(i64, Option<&'static str>), String> {
    if !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit()) {
        return parse_number(text);
    }
    let text = to_iso_8601(text);
    if let Ok(time) = text.parse::<Timestamp>() {
        return Ok((time.as_millisecond(), None));
    }
    if text.contains('[') {
        return Err("give the zone as an offset from UTC".to_owned());
    }
    let (local, assumption) = match text.strip_suffix('Z') {
        Some(local) => (local, None),
        None => (text.as_str(), Some("has no zone and is read as UTC")),
    };
    let time = local.parse::<DateTime>();
    let time = time.and_then(|time| Offset::UTC.to_timestamp(time));
    let time = time.map_err(|error| error.to_string())?;
    Ok((time.as_millisecond(), assumption))
}

/// Parses a date such as `20261217` or `202612172300`, or Unix seconds or milliseconds. The number
/// of digits tells them apart.
fn parse_number(digits: &str) -> Result<(i64, Option<&'static str>), String> {
    /// The years 2001 to 2099, in Unix milliseconds.
    const PLAUSIBLE: Range<i64> = 978_307_200_000..4_102_444_800_000;
    let number = || digits.parse::<i64>().map_err(|error| error.to_string());
    let time = match digits.len() {
        8 => Some(parse_time(&format!("{digits}T00"))?),
        12 | 14 => Some(parse_time(&format!("{}T{}", &digits[..8], &digits[8..]))?),
        10 => Some((number()? * 1000, Some("is read as Unix seconds"))),
        13 => Some((number()?, None)),
        _ => None,
    };
    let time = time.filter(|(ms, _)| PLAUSIBLE.contains(ms));
    time.ok_or_else(|| "this number is no time between 2001 and 2099".to_owned())
}

/// Rewrites `2026/1/5 9:00 +0800` as `2026-01-05 09:00+0800`. For a range `FROM..TO` it keeps only
/// `FROM`.
fn to_iso_8601(text: &str) -> String {
    let text = text.split("..").next().unwrap_or(text);
    let text = text
        .replace(" UTC", "Z")
        .replace(" +", "+")
        .replace(" -", "-");
    let mut iso = String::new();
    for part in text.split_inclusive(|c: char| !c.is_ascii_digit()) {
        let digits = part.bytes().take_while(u8::is_ascii_digit).count();
        if digits == 1 && !iso.ends_with(['.', ',']) {
            iso.push('0');
        }
        iso.push_str(part);
    }
    if iso.contains('[') {
        iso
    } else {
        iso.replace('/', "-")
    }
}
