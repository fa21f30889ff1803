//! Reads the broker's version from the name of a package or a container image, or from the output
//! of `mqadmin`.

use super::terminal::queue_note;
use storescope_engine::input::version_in_confluent_platform;

/// The parts of a name that mark a Confluent Platform version.
const CONFLUENT_WORDS: [&str; 5] = ["confluent", "confluentinc", "cp", "ccs", "ce"];

/// The products whose image tags begin with their own version. Strimzi adds `-kafka-VERSION`.
const PRODUCTS_WITH_OWN_VERSION: [&str; 7] = [
    "strimzi",
    "amq",
    "amq7",
    "debezium",
    "operator",
    "charts",
    "bitnamicharts",
];

/// Converts the value of `--broker` to the form `rocketmq-4.9.4` or `kafka-3.6.1`. A text without a
/// broker's name, such as `4.9.4`, is returned unchanged for the library to validate.
pub fn normalize(text: &str) -> Result<String, String> {
    let lower = text.trim().to_ascii_lowercase();
    let image = Image::parse(&lower);
    let (name, numbered) = image
        .as_ref()
        .map_or((&*lower, &*lower), |image| (image.repository, image.tag));
    let no_version = || {
        format!(
            "--broker {text} does not show the broker's version; give the version itself, such as kafka-3.9.2 or rocketmq-5.3.3"
        )
    };
    if has_word(name, &CONFLUENT_WORDS) {
        let kafka = first_version(numbered).and_then(|own| version_in_confluent_platform(&own));
        let kafka = kafka.ok_or_else(no_version)?;
        queue_note(&format!(
            "--broker {text} is read as {kafka}, on which that Confluent Platform is based"
        ));
        return Ok(kafka);
    }
    match image {
        Some(image) => image.broker_version().ok_or_else(no_version),
        None => Ok(version_after_name(&lower)
            .or_else(|| version_after_v(&lower))
            .unwrap_or_else(|| text.to_owned())),
    }
}

/// The name of a container image, without its registry and its digest.
struct Image<'t> {
    repository: &'t str,
    tag: &'t str,
}

impl<'t> Image<'t> {
    /// Parses `[REGISTRY/]REPOSITORY:TAG[@DIGEST]`. A registry has a dot or a port.
    fn parse(text: &'t str) -> Option<Self> {
        let name = text.split('@').next()?;
        let (repository, tag) = name.rsplit_once(':')?;
        let repository = match repository.split_once('/') {
            Some((registry, rest)) if registry.contains(['.', ':']) => rest,
            _ => repository,
        };
        (!tag.contains(['/', '\\'])).then_some(Self { repository, tag })
    }

    fn broker_version(&self) -> Option<String> {
        if let Some(named_in_tag) = version_after_name(self.tag) {
            return Some(named_in_tag);
        }
        if has_word(self.repository, &PRODUCTS_WITH_OWN_VERSION) {
            return None;
        }
        let (broker, _) = last_broker_name(self.repository)?;
        Some(format!("{broker}-{}", first_version(self.tag)?))
    }
}

fn has_word(text: &str, words: &[&str]) -> bool {
    text.split(|c: char| !c.is_ascii_alphanumeric())
        .any(|word| words.contains(&word))
}

/// Returns the last broker's name in `text`, and the text after it.
fn last_broker_name(text: &str) -> Option<(&'static str, &str)> {
    ["rocketmq", "kafka"]
        .into_iter()
        .find_map(|broker| Some((broker, text.rsplit_once(broker)?.1)))
}

/// Returns `BROKER-VERSION` for the last broker's name that a version follows.
fn version_after_name(text: &str) -> Option<String> {
    let (broker, rest) = last_broker_name(text)?;
    match first_version(rest) {
        Some(version) => Some(format!("{broker}-{version}")),
        None => version_after_name(&text[..text.len() - rest.len() - broker.len()]),
    }
}

/// Reads a version such as `v3.6.1`. Underscores imply RocketMQ, because `mqadmin` prints V4_9_4.
fn version_after_v(text: &str) -> Option<String> {
    let prefix = if text.contains('_') { "rocketmq-" } else { "" };
    let version = first_version(text.strip_prefix('v')?)?;
    Some(format!("{prefix}{version}"))
}

/// Returns the first number with dots or underscores that is not Scala's version, as 2.13 is in
/// `kafka_2.13-3.6.1`. No broker has had such a version.
fn first_version(text: &str) -> Option<String> {
    const SCALA_VERSIONS: [&str; 4] = ["2.10", "2.11", "2.12", "2.13"];
    text.replace('_', ".")
        .split(|c: char| !c.is_ascii_digit() && c != '.')
        .map(|run| run.trim_matches('.'))
        .find(|run| run.contains('.') && !SCALA_VERSIONS.contains(run))
        .map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::normalize;

    #[test]
    fn an_image_name_gives_the_version_of_its_broker() {
        for (image, version) in [
            ("quay.io/strimzi/kafka:1.2.0-kafka-4.3.1", "kafka-4.3.1"),
            ("strimzi/kafka:latest-kafka-3.9.0-arm64", "kafka-3.9.0"),
            ("mirror/kafka:0.45.0-kafka-3.8.1@sha256:1a", "kafka-3.8.1"),
            ("bitnamilegacy/kafka:4.0.0-debian-12-r10", "kafka-4.0.0"),
            ("apache/kafka-native:4.1.0-rc1", "kafka-4.1.0"),
            ("kafka.example:5000/apache/kafka:3.9.2", "kafka-3.9.2"),
            ("10.0.0.5:5000/gcp-mirror/kafka:3.7", "kafka-3.7"),
            ("eu-central-1.example/kafka:3.6.1", "kafka-3.6.1"),
            ("wurstmeister/kafka:2.13-2.8.1", "kafka-2.8.1"),
            ("confluentinc/cp-server:7.6.1.arm64", "kafka-3.6.0"),
            ("10.0.0.5/cp-kafka:8.0.2-1-ubi9", "kafka-4.0.0"),
            ("kafka_2.13-7.5.0-ccs", "kafka-3.5.0"),
            ("/opt/kafka_2.13-3.6.1/bin/kafka-topics.sh", "kafka-3.6.1"),
            (
                "apacherocketmq/rocketmq-broker:4.5.0-alpine-operator-0.3.0",
                "rocketmq-4.5.0",
            ),
        ] {
            assert_eq!(normalize(image).as_deref(), Ok(version), "{image}");
        }
    }

    #[test]
    fn an_image_name_without_the_version_of_its_broker_is_refused() {
        for image in [
            "quay.io/strimzi/kafka:0.45.0",
            "quay.io/strimzi/operator:1.2.0",
            "amq-streams/kafka-37-rhel9:2.7.0",
            "bitnamicharts/kafka:32.4.3",
            "apache/kafka:latest",
            "bitnami/kafka:3-debian-11",
            "confluentinc/cp-kafka:4.1.4",
        ] {
            assert!(normalize(image).unwrap_err().contains(image), "{image}");
        }
    }
}
