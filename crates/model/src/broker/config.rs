//! The settings that a broker's configuration file or a capsule supplies.

use crate::facts;
use crate::{Finding, Severity, ids};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::decode::properties::stored_settings;
use storescope_bytes::store::{ReadAt, StorePath};

/// The settings from a broker's configuration file, or from a capsule (a saved analysis).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrokerConf {
    pub file: StorePath,
    /// The settings that affect the simulation, under the broker's own names.
    pub settings: BTreeMap<String, String>,
    /// Topic-level settings. Like `release` and `at`, they come only from a saved analysis and
    /// never from a broker's configuration file.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub topics: BTreeMap<String, BTreeMap<String, String>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub release: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<i64>,
    /// This and the next three are the options that the author of a capsule has given.
    #[serde(default)]
    pub replicas: Option<u32>,
    #[serde(default)]
    pub disk_usage: Option<u8>,
    #[serde(default)]
    pub has_no_marker: bool,
    #[serde(default)]
    pub has_no_backup: bool,
    /// The keys of `settings` that come from the broker's file; see
    /// [`super::RecoveryOptions::file_settings`]. In a capsule (a saved analysis), the other
    /// settings were given by the user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file_settings: Option<BTreeSet<String>>,
    /// See [`super::RecoveryOptions::host_settings`].
    #[serde(skip)]
    pub host_settings: BTreeMap<String, String>,
}

impl BrokerConf {
    /// Parses all properties of a possible configuration file. Returns `None` if it is larger than
    /// 1 MiB or cannot be read.
    pub fn read_properties(file: &dyn ReadAt) -> Option<BTreeMap<String, String>> {
        const MAX_FILE_BYTES: u64 = 1 << 20;
        Self::read_text(file, MAX_FILE_BYTES).map(|text| stored_settings(&text))
    }

    /// Returns the bytes of a possible configuration file, unless it is too large or unreadable.
    pub fn read_text(file: &dyn ReadAt, max_bytes: u64) -> Option<Vec<u8>> {
        if file.size() > max_bytes {
            return None;
        }
        let mut text = vec![0; usize_of(file.size())];
        file.read_exact_at(0, &mut text).ok()?;
        Some(text)
    }

    /// Creates a configuration in which all `settings` come from `file`.
    pub fn new(file: StorePath, settings: BTreeMap<String, String>) -> Self {
        Self {
            file,
            file_settings: Some(settings.keys().cloned().collect()),
            settings,
            topics: BTreeMap::new(),
            release: None,
            at: None,
            replicas: None,
            disk_usage: None,
            has_no_marker: false,
            has_no_backup: false,
            host_settings: BTreeMap::new(),
        }
    }
}

impl Finding {
    /// Limits the result, because a setting has a value whose effect is not simulated.
    pub fn unsimulated_setting(key: &'static str) -> Self {
        let facts = facts! { key = key };
        Self::new(ids::SETTING_NOT_FOLLOWED, Severity::Warning, None, facts).limiting()
    }
}

/// Where a broker's distribution writes its own logs.
#[derive(Default)]
pub struct Logging {
    /// The names of the files with the logging settings, the preferred one first.
    pub settings_files: &'static [&'static str],
    /// The appender in lower case and the default path of each log, the one about the store first.
    pub logs: &'static [(&'static str, &'static str)],
}

/// The version of an installed broker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InstalledVersion {
    /// The version as the options have it, such as `kafka-4.1.1`.
    pub release: String,
    /// The name of the file that shows it.
    pub jar: String,
}
