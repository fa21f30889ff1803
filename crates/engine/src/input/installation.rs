//! Reads a broker's version from the name of its jar, and its directories from its settings.

use super::SUPPORTED;
use storescope_bytes::store::{ReadAt, StorePath};
use storescope_model::broker::{BrokerConf, BrokerModel, InstalledVersion};
use storescope_model::facts;
use storescope_model::{Fact, Finding, Severity, ids};

/// The folders of an installation that hold the jars: Kafka's, RocketMQ's and Confluent's.
pub const JAR_FOLDERS: [&str; 3] = ["libs", "lib", "share/java/kafka"];

/// Returns the version of `broker` among the files with these `names`, unless there are several.
pub fn installed_version<'n>(
    broker: &dyn BrokerModel,
    names: impl IntoIterator<Item = &'n str>,
) -> Option<InstalledVersion> {
    let jars = names.into_iter().filter(|name| name.ends_with(".jar"));
    let mut versions = jars.filter_map(|name| {
        Some(InstalledVersion {
            release: broker.version_of_jar(name)?,
            jar: name.to_owned(),
        })
    });
    let first = versions.next()?;
    versions
        .all(|other| other.release == first.release)
        .then_some(first)
}

pub(super) fn is_jar_of_a_broker(name: &str) -> bool {
    (SUPPORTED.0.iter()).any(|broker| installed_version(*broker, [name]).is_some())
}

/// Parses the settings file of any supported broker, and returns that broker too.
pub fn read_conf_with_broker(
    file: &StorePath,
    bytes: &dyn ReadAt,
) -> Option<(&'static dyn BrokerModel, BrokerConf)> {
    let mut all = SUPPORTED.0.iter();
    all.find_map(|broker| Some((*broker, broker.parse_settings_file(file.clone(), bytes)?)))
}

/// Makes `installed` the version of `conf`, and returns the finding that says where it comes from.
pub(super) fn apply_version(
    installed: &InstalledVersion,
    conf: &mut Option<BrokerConf>,
) -> Finding {
    let without_settings = || BrokerConf {
        file_settings: None,
        ..BrokerConf::new(StorePath::new(&installed.jar), [].into())
    };
    conf.get_or_insert_with(without_settings).release = Some(installed.release.clone());
    let facts = facts! { jar = Fact::path(&installed.jar), release = Fact::word(installed.release.clone()) };
    Finding::new(ids::RELEASE_INSTALLED, Severity::Info, None, facts)
}
