//! `cargo xtask log-lines`: lists the warnings, errors and exceptions in a broker's source that
//! `storescope explain` does not know.
//!
//! It downloads the release's sources from Maven Central, makes a log line of each message in the
//! classes that load, recover, flush and replicate the log, and lets the program explain it.

use crate::{Result, oracle, oracle::Broker, prerequisites, program, workspace};
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

const KAFKA_CLASSES: &str = "AbstractFetcherThread AbstractIndex CheckpointFileWithFailureHandler \
    FileLogInputStream FileRecords KafkaMetadataLog KafkaRaftLog LeaderEpochFileCache LocalLog Log \
    LogCleaner LogLoader LogManager LogSegment OffsetIndex PartitionMetadataFile \
    ProducerStateManager ReplicaFetcherThread TimeIndex TransactionIndex UnifiedLog";
const ROCKETMQ_CLASSES: &str = "AllocateMappedFileService AutoSwitchHAClient \
    AutoSwitchHAConnection AutoSwitchHAService CommitLog ConfigManager ConsumeQueue \
    ConsumeQueueStore DLedgerCommitLog DefaultHAClient DefaultHAConnection DefaultHAService \
    DefaultMappedFile DefaultMessageStore EpochFileCache GroupTransferService HAConnection \
    HAService IndexFile IndexService MappedFile MappedFileQueue StoreCheckpoint";

/// The value that takes the place of every variable part of a message.
const VALUE: &str = "1";

/// Prints each message that is not known, and fails if there is one.
pub fn run(broker: Broker, release: &str) -> Result<ExitCode> {
    let storescope = program::named_or(|| oracle::build_storescope("test"))?;
    let folder = workspace::target_dir()?.join("log-lines");
    let folder = folder.join(format!("{}-{release}", broker.name()));
    unpack_sources(broker, release, &folder)?;
    let classes = match broker {
        Broker::Kafka => KAFKA_CLASSES,
        Broker::RocketMq => ROCKETMQ_CLASSES,
    };
    let (mut known, mut unknown) = (0, 0);
    for path in source_files(&folder)? {
        let class = path.file_stem().unwrap_or_default().to_string_lossy();
        if !classes.split_whitespace().any(|name| name == class) {
            continue;
        }
        for line in log_lines(&fs::read_to_string(&path)?) {
            if is_known(&storescope, broker, &line, &folder.join("line.log"))? {
                known += 1;
            } else {
                unknown += 1;
                println!("{class}: {line}");
            }
        }
    }
    if known + unknown == 0 {
        return Err(format!("found no messages in {}", folder.display()).into());
    }
    println!("{known} messages are known, {unknown} are not");
    Ok(ExitCode::from(u8::from(unknown > 0)))
}

/// Returns the Maven modules that have the classes.
fn modules(broker: Broker, release: &str) -> Vec<&'static str> {
    let version: Vec<u32> = release
        .split('.')
        .map_while(|part| part.parse().ok())
        .collect();
    match broker {
        Broker::RocketMq => vec!["rocketmq-common", "rocketmq-store"],
        Broker::Kafka if version < vec![2, 4] => vec!["kafka-clients", "kafka_2.11"],
        Broker::Kafka if version < vec![3] => vec!["kafka-clients", "kafka_2.13"],
        Broker::Kafka => vec!["kafka-clients", "kafka_2.13", "kafka-raft", "kafka-storage"],
    }
}

fn unpack_sources(broker: Broker, release: &str, folder: &Path) -> Result<()> {
    prerequisites::ensure_java()?;
    fs::create_dir_all(folder)?;
    for module in modules(broker, release) {
        let artifact = format!(
            "org.apache.{}:{module}:{release}:jar:sources",
            broker.name()
        );
        let mut maven = Command::new("mvn");
        maven.args(["-q", "-B", "dependency:copy", "-DoutputDirectory=."]);
        workspace::run(
            maven
                .arg(format!("-Dartifact={artifact}"))
                .current_dir(folder),
        )
        .map_err(|error| format!("Maven could not download {artifact}: {error}"))?;
        let jar = format!("{module}-{release}-sources.jar");
        workspace::run(Command::new("jar").args(["xf", &jar]).current_dir(folder))?;
    }
    Ok(())
}

fn source_files(folder: &Path) -> Result<BTreeSet<PathBuf>> {
    let mut files = BTreeSet::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            files.extend(source_files(&path)?);
        } else if path
            .extension()
            .is_some_and(|ending| ending == "java" || ending == "scala")
        {
            files.insert(path);
        }
    }
    Ok(files)
}

/// Returns true if `explain` gives the line a meaning, or at least knows what failed.
fn is_known(storescope: &Path, broker: Broker, line: &str, file: &Path) -> Result<bool> {
    fs::write(file, line)?;
    let mut explain = Command::new(storescope);
    explain.args(["explain", "--json", "--broker", broker.name()]);
    let answer: Value = serde_json::from_slice(&explain.arg(file).output()?.stdout)?;
    let events = answer["events"]
        .as_array()
        .ok_or("`explain` listed no events")?;
    Ok(events.iter().all(|event| event["known"] == true))
}

/// Returns a log line for each warning, error and exception in Java or Scala source.
fn log_lines(source: &str) -> BTreeSet<String> {
    let code = source.lines().map(str::trim);
    let code: Vec<&str> = code.filter(|line| !line.starts_with(['*', '/'])).collect();
    let code = code.join(" ");
    let calls = code.match_indices('(').filter_map(|(at, _)| {
        let (before, arguments) = (&code[..at], &code[at + 1..]);
        let name = before
            .rsplit(|letter: char| !letter.is_alphanumeric())
            .next()?;
        let is_created = before[..at - name.len()].ends_with("new ");
        let header = match name {
            "warn" => "WARN main -".to_owned(),
            "error" | "fatal" | "maybeAddOfflineLogDir" => "ERROR main -".to_owned(),
            _ if is_created && name.ends_with("Exception") => format!("thrown.{name}:"),
            _ => return None,
        };
        Some(format!("{header} {}", message(arguments)?))
    });
    calls.collect()
}

/// Joins the string literals of the first argument that has any.
fn message(arguments: &str) -> Option<String> {
    let mut letters = arguments.chars();
    let (mut text, mut depth, mut has_words) = (String::new(), 0, false);
    while let Some(letter) = letters.next() {
        match letter {
            '"' => {
                text.push_str(&literal(&mut letters));
                has_words = text.contains(char::is_alphabetic);
            }
            ',' | ')' if depth == 0 && has_words => break,
            ',' if has_words && text.contains(['%', '{']) => break,
            ')' if depth == 0 => return None,
            ',' if depth == 0 => text.clear(),
            '(' => depth += 1,
            ')' => depth -= 1,
            '+' if !letters
                .as_str()
                .trim_start()
                .trim_start_matches('s')
                .starts_with('"') =>
            {
                text.push_str(VALUE);
            }
            _ => {}
        }
    }
    let placeholders = ["{}", "%s", "%d"].iter();
    Some(placeholders.fold(text, |text, placeholder| text.replace(placeholder, VALUE)))
}

/// Reads a string literal after its opening quotation mark, with Scala's interpolations.
fn literal(letters: &mut std::str::Chars<'_>) -> String {
    let mut text = String::new();
    while let Some(letter) = letters.next().filter(|letter| *letter != '"') {
        let rest = letters.as_str();
        match letter {
            '\\' => text.extend(
                letters
                    .next()
                    .map(|next| if next == '"' { '"' } else { ' ' }),
            ),
            '$' => {
                let end = match rest.starts_with('{') {
                    true => rest.find('}').map(|end| end + 1),
                    false => rest.find(|letter: char| !letter.is_alphanumeric()),
                };
                *letters = rest[end.unwrap_or(rest.len())..].chars();
                text.push_str(VALUE);
            }
            _ => text.push(letter),
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_are_found_in_java_and_scala() {
        let source = r#"
            log.info("not a warning");
            // log.warn("in a comment");
            log.warn("slow disk " + name(file) + " took {} ms", time);
            log.error(e.getMessage(), e);
            throw new IOException(String.format("no room in %s", folder));
            error(s"lost $count of " +
              s"${all.mkString(", ")} files", e)
        "#;
        let expected = [
            "ERROR main - lost 1 of 1 files",
            "WARN main - slow disk 1 took 1 ms",
            "thrown.IOException: no room in 1",
        ];
        assert_eq!(Vec::from_iter(log_lines(source)), expected);
    }
}
