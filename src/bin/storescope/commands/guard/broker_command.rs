//! Reads what the broker's command shows: its settings file, and the jars that it runs.

use crate::host::{Launch, has_variable};
use crate::settings_file::{UNKNOWN_VALUE, file_names, jars_of_installation};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::{env, fs};

const KAFKA_SCRIPT: &str = "kafka-server-start";
/// The last is also the name of the native program.
const KAFKA_CLASSES: [&str; 2] = ["io.confluent.support.metrics.SupportedKafka", "kafka.Kafka"];
const ROCKETMQ: &str = "RocketMQ";
const ROCKETMQ_SCRIPT: &str = "mqbroker";
const ROCKETMQ_CLASS: &str = "org.apache.rocketmq.broker.BrokerStartup";
/// A proxy in local mode runs a broker.
const PROXY_SCRIPT: &str = "mqproxy";
const PROXY_CLASS: &str = "org.apache.rocketmq.proxy.ProxyStartup";
/// The default of `brokerConfigPath` in `ProxyConfig`.
const PROXY_SETTINGS: &str = "conf/broker.conf";

#[derive(Debug, Default, PartialEq, Eq)]
pub struct BrokerCommand {
    pub settings: Option<PathBuf>,
    /// True if it runs RocketMQ's broker, which needs no settings file.
    is_rocketmq: bool,
    /// True if it certainly gives that broker none.
    lacks_settings: bool,
    /// True if shell text leaves the working directory first.
    pub changes_directory: bool,
    /// The values of Kafka's `--override`.
    overrides: Vec<String>,
    /// True if a shell reads the command, and may do more than run the broker with these words.
    pub is_scripted: bool,
    /// The words up to the one that names the broker's script or class.
    launcher: Vec<String>,
}

impl BrokerCommand {
    /// Finds the broker among the words, which may begin with a wrapper such as `sh` or `nice`. The
    /// result is empty for any other command.
    pub fn parse(command: &[OsString]) -> Self {
        let (words, is_shell_text) = words_of(command);
        let parse_from = |(index, word): (usize, &String)| {
            let (launcher, arguments) = words.split_at(index + 1);
            let name = Path::new(word).file_name()?.to_str()?;
            let found = match name.trim_end_matches(".sh") {
                name if name == KAFKA_SCRIPT || KAFKA_CLASSES.contains(&name) => {
                    of_kafka(arguments)
                }
                ROCKETMQ_SCRIPT | ROCKETMQ_CLASS => of_rocketmq(arguments),
                PROXY_SCRIPT | PROXY_CLASS => of_proxy(arguments),
                _ => return None,
            };
            let is_plain = |word: &String| ["exec", "sh", "bash"].contains(&word.as_str());
            let is_expanded = |word: &String| has_variable(word) || word.contains('~');
            Some(Self {
                is_scripted: is_shell_text
                    && (!words[..index].iter().all(is_plain)
                        || !found.overrides.is_empty()
                        || arguments.iter().any(is_expanded)),
                changes_directory: is_shell_text && changes_directory(launcher),
                launcher: launcher.to_vec(),
                ..found
            })
        };
        let found = words.iter().enumerate().find_map(parse_from);
        let mut found = found.unwrap_or_default();
        // The script then runs the proxy, whose broker reads the file of the installation.
        if found.lacks_settings && words.iter().any(|word| word == "--enable-proxy") {
            found.lacks_settings = false;
            found.settings = found.installation().map(|root| root.join(PROXY_SETTINGS));
        }
        found
    }

    /// Returns the broker's name if it runs with the default of every setting that concerns its
    /// store, because it is given no file, or one that sets none of them.
    pub fn broker_with_defaults(&self) -> Option<&'static str> {
        let sets_no_path = |file: &PathBuf| {
            let text = file.is_file().then(|| fs::read(file));
            text.is_some_and(|text| {
                text.is_ok_and(|text| !String::from_utf8_lossy(&text).contains("storePath"))
            })
        };
        let has_defaults =
            self.lacks_settings || self.is_rocketmq && self.settings.iter().any(sets_no_path);
        has_defaults.then_some(ROCKETMQ)
    }

    /// Returns the names of the files on the command's class path.
    pub fn jars(&self) -> Vec<String> {
        let class_path = value_of(&self.launcher, &["-cp", "-classpath", "--class-path"]);
        match (class_path, self.installation()) {
            (Some(class_path), _) => jars_on_class_path(class_path.as_ref()),
            (None, Some(root)) => jars_of_installation(&root),
            (None, None) if self.launcher.is_empty() => Vec::new(),
            (None, None) => jars_on_class_path(&env::var_os("CLASSPATH").unwrap_or_default()),
        }
    }

    pub fn launch(&self) -> Launch<'_> {
        Launch {
            installation: self.installation(),
            words: &self.launcher,
        }
    }

    /// Returns the installation of the command's script.
    fn installation(&self) -> Option<PathBuf> {
        let script = self.launcher.iter().rfind(|word| is_script(word))?;
        // RocketMQ's scripts use their own folder only if this variable is empty.
        env::var_os("ROCKETMQ_HOME")
            .filter(|home| !home.is_empty() && !script.contains("kafka-"))
            .map(PathBuf::from)
            .or_else(|| Some(find_script(script)?.ancestors().nth(2)?.to_owned()))
    }

    /// Returns the overrides, with each value that the shell decides marked as unknown. A directory
    /// keeps its text, which the error about it quotes.
    pub fn effective_overrides(&self) -> Vec<String> {
        let mark = |setting: &String| match setting.split_once('=') {
            Some((key, value))
                if self.is_scripted && has_variable(value) && !key.contains("log.dir") =>
            {
                format!("{key}={UNKNOWN_VALUE}")
            }
            _ => setting.clone(),
        };
        self.overrides.iter().map(mark).collect()
    }
}

/// Returns the words of the command, or those of a script that it gives to `sh -c` and true.
fn words_of(command: &[OsString]) -> (Vec<String>, bool) {
    let words = Vec::from_iter(command.iter().map(|it| it.to_string_lossy().into_owned()));
    match words.as_slice() {
        [shell, option, script, ..]
            if shell.ends_with("sh") && option.starts_with('-') && option.ends_with('c') =>
        {
            (shlex::split(script).unwrap_or_default(), true)
        }
        _ => (words, false),
    }
}

fn of_kafka(arguments: &[String]) -> BrokerCommand {
    let mut command = BrokerCommand::default();
    let mut words = arguments.iter();
    while let Some(word) = words.next() {
        match (word.as_str(), word.strip_prefix("--override=")) {
            (_, Some(setting)) => command.overrides.push(setting.to_owned()),
            ("--override", _) => command.overrides.extend(words.next().cloned()),
            ("-daemon" | "start" | "--config", _) => {}
            _ => drop(command.settings.get_or_insert_with(|| word.into())),
        }
    }
    command
}

fn of_rocketmq(arguments: &[String]) -> BrokerCommand {
    let may_name_settings =
        |word: &String| word.starts_with("-c") || word.starts_with("--c") || has_variable(word);
    BrokerCommand {
        settings: value_of(arguments, &["-c", "--configFile"]).map(PathBuf::from),
        is_rocketmq: true,
        lacks_settings: !arguments.iter().any(may_name_settings),
        ..BrokerCommand::default()
    }
}

fn of_proxy(arguments: &[String]) -> BrokerCommand {
    BrokerCommand {
        settings: value_of(arguments, &["-bc", "--brokerConfigPath"]).map(PathBuf::from),
        ..BrokerCommand::default()
    }
}

/// Returns true if these words of shell text change to another directory than the current one.
fn changes_directory(words: &[String]) -> bool {
    let resolve = |path: &str| fs::canonicalize(path.trim_end_matches(';')).ok();
    let mut pairs = words.iter().zip(words.iter().skip(1));
    pairs.any(|(word, target)| {
        ["cd", "pushd"].contains(&word.as_str()) && resolve(target) != resolve(".")
    })
}

/// Returns the value of an option with one of these `names`, after a space or an equals sign.
fn value_of<'w>(words: &'w [String], names: &[&str]) -> Option<&'w str> {
    let following = words.iter().skip(1).map(|it| Some(it.as_str()));
    let mut pairs = words.iter().zip(following.chain([None]));
    pairs.find_map(|(word, next)| match word.split_once('=') {
        Some((name, value)) => names.contains(&name).then_some(value),
        None => next.filter(|_| names.contains(&word.as_str())),
    })
}

fn is_script(word: &str) -> bool {
    let name = Path::new(word).file_stem().and_then(|it| it.to_str());
    let others = ["kafka-run-class", "runbroker"];
    name.is_some_and(|name| {
        [KAFKA_SCRIPT, ROCKETMQ_SCRIPT, PROXY_SCRIPT].contains(&name) || others.contains(&name)
    })
}

/// Finds a script in the working directory or on `PATH`, and follows links to its installation.
fn find_script(script: &str) -> Option<PathBuf> {
    let path = env::var_os("PATH").unwrap_or_default();
    let folders = [PathBuf::new()].into_iter().chain(env::split_paths(&path));
    let mut candidates = folders.map(|folder| folder.join(script));
    candidates.find(|it| it.is_file())?.canonicalize().ok()
}

fn jars_on_class_path(class_path: &std::ffi::OsStr) -> Vec<String> {
    let jars_of = |entry: PathBuf| match (entry.file_name(), entry.parent()) {
        (Some(name), Some(folder)) if name == "*" => file_names(&Path::new(".").join(folder)),
        (name, _) => Vec::from_iter(name.map(|it| it.to_string_lossy().into_owned())),
    };
    env::split_paths(class_path).flat_map(jars_of).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(line: &str) -> BrokerCommand {
        let words = shlex::split(line).unwrap().into_iter();
        BrokerCommand::parse(&Vec::from_iter(words.map(OsString::from)))
    }

    #[test]
    fn the_settings_file_is_found_in_each_form_of_command() {
        for line in [
            "bin/kafka-server-start.sh my.conf",
            "nice /usr/bin/kafka-server-start -daemon my.conf --override a=b",
            "java -Xmx1g -cp libs/* kafka.Kafka my.conf",
            "/opt/kafka/kafka.Kafka start --config my.conf",
            "bash -ec 'exec kafka-server-start.sh my.conf'",
            "sh mqbroker -n localhost:9876 -c my.conf",
            "bin/mqbroker --configFile=my.conf --enable-proxy",
            "java -cp lib/* org.apache.rocketmq.broker.BrokerStartup -c my.conf",
            "sh mqproxy -pc proxy.json -bc my.conf",
        ] {
            assert_eq!(parse(line).settings, Some("my.conf".into()), "{line}");
        }
        for (line, has_defaults) in [
            ("sh mqbroker -n localhost:9876", true),
            ("mqbroker -cmy.conf", false),
            ("sh -c 'mqbroker $OPTIONS'", false),
            ("mqproxy", false),
            ("kafka-server-start.sh", false),
        ] {
            let broker = parse(line).broker_with_defaults();
            assert_eq!(broker.is_some(), has_defaults, "{line}");
        }
        for line in ["sh -c 'exit 42'", "mqbroker -n localhost:9876", "run -c x"] {
            assert_eq!(parse(line).settings, None, "{line}");
        }
    }

    #[test]
    fn overrides_and_the_class_path_are_read() {
        let command = parse("java -cp a.jar:b/c.jar kafka.Kafka s --override a=1 --override=b=2");
        assert_eq!(command.overrides, ["a=1", "b=2"]);
        assert_eq!(command.jars(), ["a.jar", "c.jar"]);
    }
}
