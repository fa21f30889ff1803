//! Asks Maven which releases of a broker are published, so that its mirror settings apply.

use crate::{Result, oracle::Broker, prerequisites, workspace};
use std::{fs, process::Command};

/// Returns the final releases of a broker, without previews.
pub fn releases(broker: Broker) -> Result<Vec<String>> {
    let (group, artifact) = match broker {
        Broker::RocketMq => ("org.apache.rocketmq", "rocketmq-broker"),
        Broker::Kafka => ("org.apache.kafka", "kafka_2.13"),
    };
    prerequisites::ensure_java()?;
    let repository = workspace::target_dir()?.join("matrix-maven");
    // To resolve `RELEASE`, Maven downloads the list of all versions into its local repository.
    let mut maven = Command::new("mvn");
    maven.args(["-q", "-B", "-U", "dependency:get", "-Dtransitive=false"]);
    maven.arg(format!("-Dartifact={group}:{artifact}:RELEASE:pom"));
    maven.arg(format!("-Dmaven.repo.local={}", repository.display()));
    workspace::run(&mut maven)?;

    let folder = repository.join(group.replace('.', "/")).join(artifact);
    let mut releases = Vec::new();
    for entry in fs::read_dir(&folder)? {
        let path = entry?.path();
        if path.extension().is_some_and(|ending| ending == "xml") {
            releases.extend(final_versions(&fs::read_to_string(path)?));
        }
    }
    if releases.is_empty() {
        return Err(format!("Maven left no list of versions in {}", folder.display()).into());
    }
    releases.sort();
    releases.dedup();
    Ok(releases)
}

/// Returns the versions in a `maven-metadata.xml` that consist only of numbers.
fn final_versions(metadata: &str) -> Vec<String> {
    let elements = metadata.split("<version>").skip(1);
    elements
        .filter_map(|rest| Some(rest.split_once("</version>")?.0))
        .filter(|version| version.split('.').all(|part| part.parse::<u32>().is_ok()))
        .map(str::to_owned)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn previews_are_left_out() {
        let metadata = "<versions><version>4.9.8</version><version>5.0.0-ALPHA</version>\n\
                        <version>5.0.0</version></versions>";
        assert_eq!(final_versions(metadata), ["4.9.8", "5.0.0"]);
    }
}
