//! Reads Kafka's version from the name of its jar, and its directories from its settings.

use crate::options::file::{ZOOKEEPER, has_process_roles};
use crate::release::Release;
use storescope_bytes::decode::java::trim;
use storescope_bytes::store::host::{DirectoryRole, HostDirectory};
use storescope_model::broker::{Logging, RecoveryOptions};

/// The default of `log.dir`.
const DEFAULT_DIRECTORY: &str = "/tmp/kafka-logs";

pub(crate) const LOGGING: Logging = Logging {
    settings_files: &[
        "log4j.properties",
        "log4j2.yaml",
        "log4j2.properties",
        "log4j2.xml",
    ],
    logs: &[
        ("kafkaappender", "${kafka.logs.dir}/server.log"),
        ("cleanerappender", "${kafka.logs.dir}/log-cleaner.log"),
    ],
};

/// Returns the version in a name such as `kafka_2.13-4.1.1.jar`, if it can be simulated. A vendor
/// may add a suffix, and Confluent uses its own numbers.
pub(crate) fn version_of_jar(name: &str) -> Option<String> {
    let (_scala, version) = name.strip_prefix("kafka_")?.split_once('-')?;
    let mut parts = version.strip_suffix(".jar")?.split(['.', '-']).peekable();
    let is_number = |part: &&str| part.parse::<u8>().is_ok();
    let number = Vec::from_iter(std::iter::from_fn(|| parts.next_if(is_number))).join(".");
    let version = match parts.any(|suffix| ["ccs", "ce"].contains(&suffix)) {
        true => version_in_confluent_platform(&number)?,
        false => format!("kafka-{number}"),
    };
    Release::parse(&version).is_ok().then_some(version)
}

/// Returns the Kafka version on which a version of Confluent Platform is based.
pub fn version_in_confluent_platform(version: &str) -> Option<String> {
    let mut parts = version.split('.').map(|part| part.parse::<u8>().ok());
    let (major, minor) = match (parts.next()??, parts.next()??) {
        (5, minor @ 0..=5) => (2, minor),
        (6, minor @ 0..=2) => (2, minor.saturating_add(6)),
        (7, minor @ 0..=9) => (3, minor),
        (8, minor) => (4, minor),
        _ => return None,
    };
    Some(format!("kafka-{major}.{minor}.0"))
}

/// Returns the directories of a broker with these settings (`KafkaConfig#logDirs` and
/// `#metadataLogDir`).
pub(crate) fn directories(options: &RecoveryOptions) -> Vec<HostDirectory> {
    let setting = |key| Some((key, options.any_setting(key)?));
    let directory = |key, path| HostDirectory::new(key, trim(path), DirectoryRole::Store);
    let mut all = match setting("log.dirs").or_else(|| setting("log.dir")) {
        Some((key, list)) => Vec::from_iter(list.split(',').map(|path| directory(key, path))),
        None => vec![HostDirectory {
            is_default: true,
            ..directory("log.dirs", DEFAULT_DIRECTORY)
        }],
    };
    let release = options.release.as_deref().map(Release::parse);
    let lacks_kraft = release.is_some_and(|it| it.is_ok_and(|it| !it.is_since("2.8")))
        || options.settings.contains_key(ZOOKEEPER) && !has_process_roles(&options.settings);
    let metadata = setting("metadata.log.dir").filter(|_| !lacks_kraft);
    all.extend(metadata.map(|(key, path)| directory(key, path)));
    all.retain(|directory| !directory.path.is_empty());
    all
}

#[cfg(test)]
mod tests {
    use super::version_of_jar;

    #[test]
    fn only_the_brokers_own_jar_has_its_version() {
        for (jar, version) in [
            ("kafka_2.13-4.1.1.jar", Some("kafka-4.1.1")),
            ("kafka_2.11-0.10.2.2.jar", Some("kafka-0.10.2.2")),
            ("kafka_2.13-3.7.0.redhat-00004.jar", Some("kafka-3.7.0")),
            ("kafka_2.13-4.2.0-SNAPSHOT.jar", Some("kafka-4.2.0")),
            ("kafka_2.13-7.6.1-ccs.jar", Some("kafka-3.6.0")),
            ("kafka-clients-4.1.1.jar", None),
            ("kafka-streams-scala_2.13-4.1.1.jar", None),
            ("kafka_2.13-latest.jar", None),
        ] {
            assert_eq!(version_of_jar(jar).as_deref(), version, "{jar}");
        }
    }
}
