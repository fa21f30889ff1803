//! Reads RocketMQ's version from the name of its jar, and its directories from its settings.

use crate::broker::RecoveryOptions;
use crate::rocketmq::options::LOG_FOLDERS;
use crate::rocketmq::release::Release;

pub(super) const ROOT_FOLDER: &str = "storePathRootDir";

/// Returns the version in a name such as `rocketmq-broker-5.3.3.jar`, if it can be simulated.
pub(crate) fn version_of_jar(name: &str) -> Option<String> {
    let version = name
        .strip_prefix("rocketmq-broker-")?
        .strip_suffix(".jar")?;
    let version = format!("rocketmq-{}", version.split('-').next()?);
    Release::parse(&version).is_ok().then_some(version)
}

/// Returns the store's root, and then the folders of its commit log. `home` is that of the user who
/// runs the broker.
pub(crate) fn directories(options: &RecoveryOptions, home: &str) -> Vec<String> {
    let setting = |key| options.any_setting(key);
    let default_root = format!("{home}/store");
    let release = options.release.as_deref().map(Release::parse);
    // Up to 4.9.3, the default of the commit log does not follow the root.
    let is_log_at_home = release.is_some_and(|it| it.is_ok_and(|it| !it.is_since("4.9.4")));
    let logs = match setting(LOG_FOLDERS) {
        Some(list) => list.split(',').map(|it| it.trim().to_owned()).collect(),
        None => Vec::from_iter(is_log_at_home.then(|| format!("{default_root}/commitlog"))),
    };
    let root = setting(ROOT_FOLDER).map_or(default_root, |root| root.trim().to_owned());
    [root].into_iter().chain(logs).collect()
}
