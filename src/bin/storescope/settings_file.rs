//! A broker's settings file on this host, and the installation around it.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use storescope_bytes::decode::text::{is_unmarked_utf16, is_utf16};
use storescope_bytes::store::StorePath;
use storescope_bytes::store::host::Host;
use storescope_engine::input::{self, JAR_FOLDERS};
use storescope_model::broker::{BrokerConf, BrokerModel, InstalledVersion, RecoveryOptions};

pub use storescope_engine::input::UNKNOWN_VALUE;

/// `config/kraft/server.properties` is this many levels below its installation.
const MAX_LEVELS: usize = 3;

/// Returns true if `path` is named like a broker's settings. A log directory's identity is not one.
pub fn has_settings_name(path: &Path) -> bool {
    let ending = path.extension().unwrap_or_default();
    (ending == "conf" || ending == "properties") && !path.ends_with("meta.properties")
}

/// An archive can hold a settings file as it is, but also has zeros. A file that cannot be read is
/// taken for a store, whose opening reports the error.
pub fn is_settings_file(path: &Path) -> bool {
    const MAX_BYTES: u64 = 1 << 20;
    let read = || -> io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        File::open(path)?.take(MAX_BYTES).read_to_end(&mut bytes)?;
        Ok(bytes)
    };
    let is_settings = |bytes: Vec<u8>| {
        if is_utf16(&bytes) || is_unmarked_utf16(&bytes) {
            return has_settings_name(path);
        }
        !bytes.contains(&0)
            && (has_settings_name(path) || !has_dated_line(&bytes))
            && SettingsFile::parse(path, bytes).is_ok()
    };
    path.is_file() && !path.ends_with("meta.properties") && read().is_ok_and(is_settings)
}

/// A broker's log prints the settings too, but its own lines begin with a date.
fn has_dated_line(bytes: &[u8]) -> bool {
    let mut lines = bytes.split(|byte| *byte == b'\n');
    lines.any(|line| {
        let line = line.strip_prefix(b"[").unwrap_or(line);
        matches!(
            line,
            [b'0'..=b'9', b'0'..=b'9', b'0'..=b'9', b'0'..=b'9', b'-', ..]
        )
    })
}

#[derive(Clone)]
pub struct SettingsFile {
    pub path: PathBuf,
    pub broker: &'static dyn BrokerModel,
    pub conf: BrokerConf,
    bytes: Vec<u8>,
}

impl SettingsFile {
    pub fn read(path: &Path) -> Result<Self, String> {
        let bytes = fs::read(path).map_err(|error| format!("{}: {error}", path.display()))?;
        Self::parse(path, bytes)
    }

    /// Returns the settings of a broker that is given no file. They have an empty path.
    pub fn of_defaults(broker: &'static dyn BrokerModel) -> Self {
        Self {
            path: PathBuf::new(),
            broker,
            conf: BrokerConf::new(StorePath::new(""), BTreeMap::new()),
            bytes: Vec::new(),
        }
    }

    fn parse(path: &Path, bytes: Vec<u8>) -> Result<Self, String> {
        let name = path.to_string_lossy();
        let (broker, conf) = input::read_conf_with_broker(&StorePath::new(&name), &bytes)
            .ok_or_else(|| {
                if is_utf16(&bytes) || is_unmarked_utf16(&bytes) {
                    format!("{name} is in UTF-16, which no broker can read; save it as UTF-8 without a byte order mark")
                } else {
                    format!("{name} contains no settings for a broker, or those of several")
                }
            })?;
        let path = path.to_owned();
        Ok(Self {
            path,
            broker,
            conf,
            bytes,
        })
    }

    /// Returns the file as if it ended with these lines of the form `KEY=VALUE`.
    pub fn with_overrides(&self, overrides: &[String]) -> Result<Self, String> {
        if overrides.is_empty() {
            return Ok(self.clone());
        }
        // Java decodes its arguments by the locale, but the file as Latin-1.
        let escape = |unit: u16| match u8::try_from(unit) {
            Ok(byte @ (b' '..=b'[' | b']'..=b'~')) => char::from(byte).to_string(),
            _ => format!("\\u{unit:04x}"),
        };
        let line =
            |it: &String| format!("\n\n{}", String::from_iter(it.encode_utf16().map(escape)));
        let lines = overrides.iter().map(line);
        let appended = String::from_iter(lines).into_bytes();
        Self::parse(&self.path, [self.bytes.clone(), appended].concat())
    }

    /// Returns the folder above this file that has the broker's jars.
    pub fn installation(&self) -> Option<PathBuf> {
        let file = std::path::absolute(&self.path).ok()?;
        let is_brokers = |jar: &String| self.broker.version_of_jar(jar).is_some();
        let mut above = file.ancestors().skip(1).take(MAX_LEVELS);
        let root = above.find(|root| jars_of_installation(root).iter().any(is_brokers));
        root.map(Path::to_owned)
    }

    /// Returns the version of the installation that holds this file, provided that its `host` has
    /// one of `paths`, or that there are none. A copy of a store may come from any version.
    pub fn installed_version(&self, host: &Host, paths: &[PathBuf]) -> Option<InstalledVersion> {
        let named = host.paths();
        let is_named = |path: &PathBuf| named.iter().any(|it| is_same_directory(it, path));
        if !paths.is_empty() && !paths.iter().any(is_named) {
            return None;
        }
        version_among(self.broker, &jars_of_installation(&self.installation()?))
    }
}

/// Makes `installed` the version of `options`, unless they have one.
pub fn apply_version(options: &mut RecoveryOptions, installed: Option<InstalledVersion>) {
    if let Some(installed) = installed.filter(|_| options.release.is_none()) {
        options.release = Some(installed.release.clone());
        options.installed = Some(installed);
    }
}

/// Returns the version of `broker`, if `jars` have exactly one.
pub fn version_among(broker: &dyn BrokerModel, jars: &[String]) -> Option<InstalledVersion> {
    input::installed_version(broker, jars.iter().map(String::as_str))
}

pub fn jars_of_installation(root: &Path) -> Vec<String> {
    let folders = JAR_FOLDERS.iter().map(|folder| root.join(folder));
    folders.flat_map(|folder| file_names(&folder)).collect()
}

/// Lists a folder in which something may be found, such as a jar. Most such folders do not exist,
/// and after any error the result says what is unknown or absent.
pub fn file_names(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    Vec::from_iter(entries.filter_map(|entry| entry.file_name().into_string().ok()))
}

fn is_same_directory(one: &Path, other: &Path) -> bool {
    one == other
        || (one.canonicalize().ok())
            .is_some_and(|one| other.canonicalize().is_ok_and(|it| it == one))
}
