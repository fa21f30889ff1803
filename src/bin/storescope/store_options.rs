//! The paths and the options that describe a store and its broker.

use crate::args::CommonArgs;
use crate::paths::{Grouping, group_into_stores};
use crate::settings_file::{SettingsFile, apply_version, is_settings_file};
use crate::typed_options::TypedOptions;
use crate::{broker_version, host, values};
use clap::{CommandFactory, FromArgMatches};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use storescope_bytes::store::host::{DirectoryRole, Host};
use storescope_engine::analysis::{displaced_names_path, names_file_path};
use storescope_language::Language;
use storescope_model::broker::{BrokerUnixUser, RecoveryOptions};

type TopicSettings = BTreeMap<String, BTreeMap<String, String>>;

/// The stores that a command reads. Flatten it last, because later options would come under the
/// heading of the store options.
#[derive(Clone, clap::Args)]
pub struct StoreArgs {
    #[command(flatten)]
    typed: TypedOptions,
    #[arg(value_name = "PATH", required_unless_present = "conf", help = paths_help(""))]
    pub paths: Vec<PathBuf>,
    #[command(flatten)]
    pub options: StoreOptions,
}

/// Returns the help for the paths. `further` adds what else a further one can be.
pub fn paths_help(further: &str) -> String {
    format!(
        "A RocketMQ store, a Kafka log directory, an archive of one, a capsule or a settings file.\n\
         A further PATH is another directory of the same broker{further}"
    )
}

/// What the files of a store do not say about its broker.
#[derive(Clone, clap::Parser)]
#[command(next_help_heading = "Store options")]
pub struct StoreOptions {
    /// The store to read, if PATH holds several
    #[arg(long, value_name = "FOLDER", hide_short_help = true)]
    store: Option<String>,
    /// Such as rocketmq-4.9.3 or kafka-3.9.1 [default: inferred]
    #[arg(long, value_name = "VERSION", value_parser = broker_version::normalize)]
    broker: Option<String>,
    /// A broker.conf or server.properties, which also gives PATH [default: in or above PATH]
    #[arg(long, value_name = "FILE")]
    pub conf: Option<String>,
    /// A broker setting; overrides the file, and can be repeated
    #[arg(long, value_name = "KEY=VALUE", hide_short_help = true, value_parser = parse_setting)]
    set: Vec<(String, String)>,
    /// Kafka's topic settings: {"orders": {"retention.ms": "-1"}}
    #[arg(long, value_name = "JSON", hide_short_help = true, value_parser = parse_topic_settings)]
    settings: Option<TopicSettings>,
    /// How full the broker's own disk is, for a copy [default: the disk that holds PATH]
    #[arg(long, value_name = "PERCENT", hide_short_help = true, value_parser = parse_disk_usage)]
    disk_usage: Option<u8>,
    /// There is nothing to restore from, so advise what to do without it
    #[arg(long, value_name = "none", hide_short_help = true, value_parser = parse_backup)]
    backup: Option<()>,
    /// The number of copies of the data, this node included [default: from the files]
    #[arg(long, value_name = "N", value_parser = parse_replicas)]
    replicas: Option<u32>,
    /// The user that runs the broker [default: inferred from the owners]
    #[arg(long, value_name = "UID[:GID]", hide_short_help = true)]
    #[arg(value_parser = values::parse_user)]
    user: Option<BrokerUnixUser>,
    /// The startup time, such as 2026-12-17T23:00+08:00 [default: now]
    #[arg(long, value_name = "TIME", hide_short_help = true)]
    #[arg(value_parser = values::parse_startup_time)]
    at: Option<i64>,
}

impl StoreArgs {
    /// Reads the settings file, and sorts the paths into stores.
    pub fn resolve(self, grouping: Grouping, language: Language) -> Result<CommonArgs, String> {
        Ok(self.resolve_pair(None, grouping, language)?.0)
    }

    /// Like [`Self::resolve`], but also returns the options of a `second` startup.
    pub fn resolve_pair(
        mut self,
        second: Option<StoreOptions>,
        grouping: Grouping,
        language: Language,
    ) -> Result<(CommonArgs, Option<RecoveryOptions>), String> {
        if grouping != Grouping::Nodes {
            self.take_path_as_settings(is_settings_file);
        }
        let first = self.options.with_settings_file(None)?;
        let second = second.map(|options| options.with_settings_file(first.file.as_ref()));
        let (second, host) = (second.transpose()?, first.host());
        let mut stores = if self.paths.is_empty() {
            vec![first.configured_directories()?]
        } else {
            group_into_stores(grouping, &self.paths, host.as_ref())?
        };
        let mut other_inputs = companion_inputs(&stores.concat(), host.as_ref());
        let files = second.iter().chain([&first]).flat_map(|side| &side.file);
        other_inputs.extend(files.map(|file| file.path.clone()));
        // Where the options describe several nodes, one node's installation does not show their
        // version.
        let is_one_node = stores.len() == 1 || grouping == Grouping::StoreAndReplicas;
        let paths = stores.remove(0);
        let finish = |side: RecoveryOptionsBuilder| side.finish(is_one_node.then_some(&paths));
        let (options, second) = (finish(first), second.map(finish));
        let args = CommonArgs {
            host: host.filter(|host| host::is_certainly_at(host, &paths)),
            other_stores: stores,
            other_inputs,
            options,
            ..self.with_unread_paths(paths, language)
        };
        Ok((args, second))
    }

    /// Returns the arguments for one store at `paths`, without opening any file.
    pub fn with_unread_paths(&self, paths: Vec<PathBuf>, language: Language) -> CommonArgs {
        let definitions = StoreOptions::command();
        let store_options = self.typed.iter().filter_map(|(id, value)| {
            let option = definitions.get_arguments().find(|arg| arg.get_id() == id)?;
            Some([format!("--{}", option.get_long()?), value.to_owned()])
        });
        CommonArgs {
            path: paths.first().cloned().unwrap_or_default(),
            paths,
            options: self.options.recovery_options().with_config(None),
            store_options: store_options.flatten().collect(),
            language,
            ..CommonArgs::default()
        }
    }

    /// Lets the only PATH stand for `--conf`, if it is a settings file.
    pub fn take_path_as_settings(&mut self, is_settings: impl Fn(&Path) -> bool) {
        if let ([path], None) = (&self.paths[..], &self.options.conf)
            && is_settings(path)
        {
            self.options.conf = Some(path.to_string_lossy().into_owned());
            self.typed.rename("paths", "conf");
            self.paths.clear();
        }
    }
}

/// Returns the files outside the `stores` that are read with them.
pub fn companion_inputs(stores: &[PathBuf], host: Option<&Host>) -> Vec<PathBuf> {
    let logs = host.iter().flat_map(|host| &host.logs);
    let mut files: Vec<_> = logs.map(PathBuf::from).collect();
    for store in stores {
        let extension = store.extension().unwrap_or_default();
        if extension == "zip" || extension == "html" {
            files.extend([names_file_path(store), displaced_names_path(store)]);
        } else if store == Path::new("-") {
            files.push("/dev/stdin".into());
        }
    }
    files
}

/// Returns true if the file of `--conf` names exactly the directories at `paths`. The
/// file has been read before, which has reported any error.
pub fn names_the_store(store_options: &[String], paths: &[PathBuf]) -> bool {
    let matches = values::parser_of_options::<StoreOptions>().try_get_matches_from(store_options);
    let options = matches.and_then(|matches| StoreOptions::from_arg_matches(&matches));
    let is_at_paths = |given: RecoveryOptionsBuilder| {
        (given.host()).is_some_and(|host| host::is_certainly_at(&host, paths))
    };
    options.is_ok_and(|options| options.with_settings_file(None).is_ok_and(is_at_paths))
}

impl StoreOptions {
    /// Returns the options without the settings of `--conf`.
    fn recovery_options(&self) -> RecoveryOptions {
        RecoveryOptions {
            store: self.store.clone(),
            release: self.broker.clone(),
            settings: self.set.iter().cloned().collect(),
            topics: self.settings.clone().unwrap_or_default(),
            disk_usage: self.disk_usage,
            has_no_backup: self.backup.is_some(),
            replicas: self.replicas,
            user: self.user,
            at: self.at,
            ..RecoveryOptions::default()
        }
    }

    /// Reads the settings file. The `inherited` one is not read again, because it may be a pipe.
    fn with_settings_file(
        &self,
        inherited: Option<&SettingsFile>,
    ) -> Result<RecoveryOptionsBuilder, String> {
        let file = match self.conf.as_deref().map(Path::new) {
            Some(path) if inherited.is_none_or(|file| file.path != path) => {
                Some(SettingsFile::read(path)?)
            }
            _ => inherited.cloned(),
        };
        let options = self.recovery_options();
        Ok(RecoveryOptionsBuilder { options, file })
    }
}

/// The options of one startup, with the settings file that they name.
#[derive(Clone)]
struct RecoveryOptionsBuilder {
    options: RecoveryOptions,
    file: Option<SettingsFile>,
}

impl RecoveryOptionsBuilder {
    /// Returns where the broker of the settings file has its files, if this is its host.
    fn host(&self) -> Option<Host> {
        let file = self.file.as_ref()?;
        Some(host::locate(file, &self.clone().finish(Some(&[])), None))
    }

    /// Returns the directories that the settings file names, for a command
    /// without PATH. There are none without that file.
    fn configured_directories(&self) -> Result<Vec<PathBuf>, String> {
        let Some((file, host)) = self.file.as_ref().zip(self.host()) else {
            return Ok(Vec::new());
        };
        host::require_literal(&host)?;
        let paths = host.input_paths();
        // Without any directory, only an installation or a misread setting shows that this is the
        // broker's host. A default and a relative path also depend on who starts it, and where.
        let is_host = host.directories.iter().any(|directory| {
            let path = Path::new(&directory.path);
            let is_fixed = path.is_absolute() && !directory.is_default;
            directory.role != DirectoryRole::Nearby && path.try_exists().unwrap_or(true)
                || directory.role == DirectoryRole::Store
                    && is_fixed
                    && file.installation().is_some()
        });
        match paths.first().filter(|_| !is_host) {
            Some(path) => Err(format!(
                "a broker with the settings in {} uses {}, which does not exist here; give the store as PATH",
                file.path.display(),
                path.display()
            )),
            None => Ok(paths),
        }
    }

    /// Returns the options with the file's settings. If they are for the one store at `paths`, the
    /// file's installation can give the version.
    fn finish(self, paths: Option<&[PathBuf]>) -> RecoveryOptions {
        let mut options = (self.options).with_config(self.file.as_ref().map(|file| &file.conf));
        if let Some((file, paths)) = self.file.zip(paths) {
            let installed = file.installed_version(&host::locate(&file, &options, None), paths);
            apply_version(&mut options, installed);
        }
        options
    }
}

fn parse_disk_usage(text: &str) -> Result<u8, String> {
    match text.strip_suffix('%').unwrap_or(text).parse() {
        Ok(percent @ 0..=100) => Ok(percent),
        _ => Err(format!(
            "--disk-usage takes a percentage from 0 to 100, and got {text}"
        )),
    }
}

fn parse_setting(text: &str) -> Result<(String, String), String> {
    match text.split_once('=') {
        Some((key, value)) => Ok((key.to_owned(), value.to_owned())),
        None => Err(format!("--set takes KEY=VALUE, and got {text}")),
    }
}

fn parse_topic_settings(text: &str) -> Result<TopicSettings, String> {
    serde_json::from_str(text)
        .map_err(|error| format!("--settings takes JSON, topic → setting → value: {error}"))
}

fn parse_backup(text: &str) -> Result<(), String> {
    match text {
        "none" => Ok(()),
        _ => Err(format!("--backup takes none, and got {text}")),
    }
}

fn parse_replicas(text: &str) -> Result<u32, String> {
    let usage = "--replicas takes the number of copies, this node included";
    values::parse_positive(usage, text)
}
