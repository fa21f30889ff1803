//! Reads the files in `config/` that the broker loads before it opens its store
//! (`BrokerController#initialize`, `ConfigManager#load`).
//!
//! The files are read in order, and an unreadable one prevents startup. The store's own `load()`
//! does not use them. A broker that keeps this metadata in RocksDB reads it there, and merges in a
//! JSON file that has a newer data version.

use super::{config_database, config_in_rocksdb, config_types, config_v2};
use crate::format::{fastjson, layout};
use crate::ids;
use crate::release::SupportedRelease;
use crate::rules;
use crate::startup::{StartupContext, StartupResult};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use storescope_bytes::decode::java;
use storescope_bytes::decode::num::{u64_of, usize_of};
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::facts;
use storescope_model::finding::Hazard;
use storescope_model::versions::release::ReleaseRuleSet as _;
use storescope_model::{Facts, Finding, Location, Severity};
use storescope_rocksdb::{Database, DatabaseResult};

impl StartupContext<'_> {
    /// Loads the JSON metadata files in `config/`. An unreadable file ends startup before the store
    /// is opened.
    pub(crate) fn read_config(&mut self) -> StartupResult {
        let loaded = load(self.store, self.settings.release)?;
        let findings = unparsable_config_findings(&loaded).map(|finding| Finding {
            hazard: Some(Hazard {
                releases: SupportedRelease::PROVED
                    .iter()
                    .map(|known| known.name().to_owned())
                    .collect(),
                places: finding.place.iter().cloned().collect(),
                ..Hazard::default()
            }),
            ..finding
        });
        self.observations.findings.extend(findings);
        self.observations
            .config_files_read
            .extend(loaded.iter().flat_map(LoadedConfig::files_read));
        self.fail_if_config_unreadable(loaded.last())
    }

    /// Loads `config/timermetrics`, which `TimerMessageStore#load` (5.x) reads after the store has
    /// recovered. The file holds only statistics, but startup fails if the broker cannot load it.
    pub(crate) fn read_timer_metrics(&mut self) -> StartupResult {
        if !self.settings.timer.wheel_enable {
            return Ok(());
        }
        let metrics = load_one(self.store, self.settings.release, layout::TIMER_METRICS)?;
        self.observations
            .config_files_read
            .extend(metrics.files_read());
        self.fail_if_config_unreadable(Some(&metrics))
    }

    fn fail_if_config_unreadable(&mut self, file: Option<&LoadedConfig>) -> StartupResult {
        let refused = file.filter(|file| file.refused);
        let place = refused.and_then(|file| file.unreadable.last());
        match place.filter(|_| self.is_rule_enabled(&rules::CONFIG)) {
            Some(place) => {
                let mut facts = facts! { path = &place.file, position = place.offset };
                facts.extend(database_facts(&place.file));
                Err(self.record_startup_failure(&rules::CONFIG, Some(place.clone()), facts))
            }
            None => Ok(()),
        }
    }
}

/// The result of loading one metadata file, with fallback to its backup.
#[derive(Clone, Debug, PartialEq)]
pub struct LoadedConfig {
    pub name: &'static str,
    /// The file or backup that was used. `None` if both are missing or empty, which is not an
    /// error.
    pub taken: Option<StorePath>,
    /// The parsed content, or null if there is none.
    pub said: Value,
    /// The locations of syntax errors in the file, its backup, or both.
    pub unreadable: Vec<Location>,
    /// The paths of the file and its backup, where they exist but are empty.
    pub empty: Vec<StorePath>,
    /// True if the broker deletes the unusable file during this startup.
    pub deleted: bool,
    /// True if the file is unusable and its backup is corrupt, so the broker does not start.
    pub refused: bool,
    /// The write-ahead log of the table's database, if the broker skips damaged changes in it.
    pub(crate) damaged_log: Option<StorePath>,
}

/// Returns the folder of the database in `config/` that `file` belongs to. A database is one unit:
/// none of its files can be restored or removed alone.
pub(crate) fn database_of(file: &StorePath) -> Option<StorePath> {
    Some(file.parent()).filter(|folder| folder.parent() == layout::config_dir())
}

fn database_facts(file: &StorePath) -> Facts {
    database_of(file).map_or_else(Facts::new, |folder| facts! { folder = &folder })
}

/// Returns a finding for each metadata file or backup that cannot be parsed.
pub fn unparsable_config_findings(loaded: &[LoadedConfig]) -> impl Iterator<Item = Finding> {
    loaded.iter().flat_map(|file| {
        file.unreadable.iter().map(|place| {
            let mut facts = facts! { path = &place.file, at = place.offset };
            facts.extend(database_facts(&place.file));
            facts.extend(
                file.taken
                    .iter()
                    .flat_map(|backup| facts! { backup = backup }),
            );
            Finding::new(
                ids::POSITIONS_FILE_DAMAGED,
                Severity::Error,
                Some(place.clone()),
                facts,
            )
        })
    })
}

/// Returns true if the finding is about a corrupt file whose `.bak` the broker loads instead.
/// Nothing needs to be restored then.
pub(crate) fn is_covered_by_backup(finding: &Finding) -> bool {
    finding.id == ids::POSITIONS_FILE_DAMAGED && finding.facts.get("backup").is_some()
}

/// Loads the metadata files in the broker's order, up to the first that prevents startup.
pub fn load(store: &Store, release: SupportedRelease) -> Result<Vec<LoadedConfig>, ReadError> {
    let mut all = Vec::new();
    let in_rocksdb = config_in_rocksdb::has_metadata_database(store);
    let v2 = config_v2::is_used(store).then(|| config_database::open(store, &config_v2::folder()));
    for name in release.policy().config.files {
        let loaded = if !in_rocksdb || config_in_rocksdb::files().all(|file| file != *name) {
            load_one(store, release, name)?
        } else if let Some(database) = &v2 {
            load_from_v2(store, database, name)?
        } else {
            load_from_rocksdb(store, release, name)?
        };
        let refused = loaded.refused;
        all.push(loaded);
        if refused {
            break;
        }
    }
    Ok(all)
}

/// Returns the delivery progress in `delayOffset.json`: for each queue of the delayed-message
/// topic, the queue offset up to which messages were delivered.
pub(crate) fn read_delay_queue_offsets(
    store: &Store,
    release: SupportedRelease,
) -> Result<BTreeMap<i32, i64>, ReadError> {
    Ok(load_one(store, release, layout::DELAY_OFFSETS)?.delay_queue_offsets())
}

/// Loads a table from RocksDB and merges in the JSON file if that has a newer data version
/// (`merge`). A damaged database prevents startup, but an unusable JSON file is ignored.
fn load_from_rocksdb(
    store: &Store,
    release: SupportedRelease,
    name: &'static str,
) -> Result<LoadedConfig, ReadError> {
    let LoadedConfig {
        taken: json_path,
        said: json_content,
        ..
    } = load_one(store, release, name)?;
    let mut table = match config_in_rocksdb::read_table(store, name)? {
        Ok(table) => table,
        Err(location) => return Ok(LoadedConfig::of_damaged_database(name, location)),
    };
    let is_file_newer = json_content
        .get("dataVersion")
        .is_some_and(|version| config_in_rocksdb::version_counter(version) > table.data_version);
    let mut source = table.folder;
    if is_file_newer {
        if let Some(Value::Object(file_entries)) = json_content.get(table.name) {
            table.entries.extend(file_entries.clone());
        }
        source = json_path.unwrap_or(source);
    }
    Ok(LoadedConfig {
        taken: Some(source),
        damaged_log: table.damaged_log,
        said: json!({
            table.name: table.entries,
            "dataVersion": { "counter": table.data_version, "timestamp": table.changed_ms },
        }),
        ..LoadedConfig::without_content(name)
    })
}

fn load_from_v2(
    store: &Store,
    database: &DatabaseResult<Database>,
    name: &'static str,
) -> Result<LoadedConfig, ReadError> {
    let table = database
        .as_ref()
        .map_err(Clone::clone)
        .and_then(|database| {
            let damaged_log = database.skipped_log().cloned();
            Ok((config_v2::read_table(database, name)?, damaged_log))
        });
    Ok(match config_database::locate_damage(store, table)? {
        Ok((said, damaged_log)) => LoadedConfig {
            taken: Some(config_v2::folder()),
            said,
            damaged_log,
            ..LoadedConfig::without_content(name)
        },
        Err(location) => LoadedConfig::of_damaged_database(name, location),
    })
}

impl LoadedConfig {
    fn of_damaged_database(name: &'static str, damage: Location) -> Self {
        Self {
            unreadable: vec![damage],
            refused: true,
            ..Self::without_content(name)
        }
    }

    /// Returns the contents of `delayOffset.json` by queue id, which is one less than the delay
    /// level.
    pub(crate) fn delay_queue_offsets(&self) -> BTreeMap<i32, i64> {
        let levels = self.said.get("offsetTable").and_then(Value::as_object);
        let queues = levels.into_iter().flatten().filter_map(|(level, offset)| {
            Some((
                fastjson::int_key(level)?.checked_sub(1)?,
                fastjson::long(offset)?,
            ))
        });
        queues.collect()
    }

    /// Yields the file, and its backup if the broker has tried that too.
    fn files_read(&self) -> impl Iterator<Item = StorePath> {
        let corrupt = self.unreadable.iter().map(|place| &place.file);
        corrupt.chain(&self.empty).chain(&self.taken).cloned()
    }

    fn without_content(name: &'static str) -> Self {
        Self {
            name,
            taken: None,
            said: Value::Null,
            unreadable: Vec::new(),
            empty: Vec::new(),
            deleted: false,
            refused: false,
            damaged_log: None,
        }
    }

    /// Takes the content of the file at `path`, or notes why that file is unusable.
    fn load_copy(
        &mut self,
        store: &Store,
        path: &StorePath,
        release: SupportedRelease,
    ) -> Result<CopyState, ReadError> {
        Ok(match parse_file(store, self.name, path, release)? {
            ConfigParseResult::Parsed(content) => {
                self.taken = Some(path.clone());
                self.said = content;
                CopyState::Loaded
            }
            ConfigParseResult::Nothing => {
                if store.get(path).is_some() {
                    self.empty.push(path.clone());
                }
                CopyState::MissingOrEmpty
            }
            ConfigParseResult::Unreadable(location) => {
                self.unreadable.push(location);
                CopyState::Corrupt
            }
        })
    }
}

/// Loads one JSON metadata file, and falls back to its `.bak` copy if it is missing, empty or
/// corrupt.
pub fn load_one(
    store: &Store,
    release: SupportedRelease,
    name: &'static str,
) -> Result<LoadedConfig, ReadError> {
    let path = layout::config_dir().join(name);
    let backup = layout::config_dir().join(&format!("{name}.bak"));
    let mut config = LoadedConfig::without_content(name);
    if config.load_copy(store, &path, release)? == CopyState::Loaded {
        return Ok(config);
    }
    config.deleted = store.get(&path).is_some() && release.policy().config.deletes_unreadable;
    config.refused = config.load_copy(store, &backup, release)? == CopyState::Corrupt;
    Ok(config)
}

/// What an attempt to load a metadata file or its backup has found.
#[derive(PartialEq, Eq)]
enum CopyState {
    Loaded,
    MissingOrEmpty,
    Corrupt,
}

/// The result of parsing one copy of a metadata file.
enum ConfigParseResult {
    Parsed(Value),
    /// The file is missing or empty.
    Nothing,
    Unreadable(Location),
}

fn parse_file(
    store: &Store,
    name: &str,
    path: &StorePath,
    release: SupportedRelease,
) -> Result<ConfigParseResult, ReadError> {
    let Some(text) = read_text(store, path)?.filter(|text| !text.is_empty()) else {
        return Ok(ConfigParseResult::Nothing);
    };
    let unreadable = |at| {
        // Clamp the position of the syntax error, because in a partly written file it can be past
        // the last byte.
        let size = store.get(path).map_or(0, |file| file.size());
        let at = u64_of(at).min(size);
        ConfigParseResult::Unreadable(Location::before(path, at, size.saturating_sub(at).min(1)))
    };
    Ok(match config_types::parse(name, &text) {
        Ok(Value::Null) if release.policy().config.wants_text.contains(&name) => unreadable(0),
        Ok(content) => ConfigParseResult::Parsed(content),
        Err(at) => unreadable(at),
    })
}

/// Reads a metadata file as text. Returns `None` if it does not exist.
pub fn read_text(store: &Store, path: &StorePath) -> Result<Option<String>, ReadError> {
    let Some(file) = store.get(path) else {
        return Ok(None);
    };
    let read = || {
        // A crash may have padded the file with zeros. Read only the first of them, because the
        // rest cannot affect parsing.
        let end = end_of_data(&**file, 0)?.saturating_add(1);
        let mut bytes = vec![0; usize_of(end.min(file.size()).min(MAX_FILE_BYTES))];
        file.read_exact_at(0, &mut bytes)?;
        Ok(java::string(&bytes).into_owned())
    };
    read()
        .map(Some)
        .map_err(|error: ReadError| error.in_file(path.as_str()))
}

/// The most bytes that are read from a metadata file. A larger file fails to parse, but no real
/// metadata file is this large.
const MAX_FILE_BYTES: u64 = 256 << 20;
