//! Where a node is, and the options that say how to reach it.

use crate::values::parse_timeout;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;
use storescope_view::cluster::words::split_host;

/// The only argument of the program on a node.
pub const SERVE_COMMAND: &str = "serve-node";
const HOST_PLACEHOLDER: &str = "{}";
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Clone, Debug, PartialEq)]
pub struct Address {
    /// The node as the user has typed it.
    pub name: String,
    pub host: Option<String>,
    pub path: PathBuf,
}

impl Address {
    /// Reads `HOST:PATH`, unless that is an existing path or begins with a Windows drive.
    pub fn parse(typed: &Path) -> Result<Self, String> {
        let name = typed.display().to_string();
        let remote = typed
            .to_str()
            .and_then(split_host)
            .filter(|_| typed.symlink_metadata().is_err());
        match remote {
            None => Ok(Self {
                name,
                host: None,
                path: typed.to_owned(),
            }),
            Some((host, _)) if host.starts_with('-') => {
                Err(format!("{name}: a host must not begin with -"))
            }
            Some((_, "")) => Err(format!(
                "{name}: give the store or its settings file after the colon"
            )),
            Some((host, path)) => Ok(Self {
                name,
                host: Some(host.replace(['[', ']'], "")),
                path: path.into(),
            }),
        }
    }

    /// Returns the name of the node's files in an undo folder, which several nodes may share.
    pub fn file_stem(&self) -> String {
        const MAX_CHARACTERS: usize = 100;
        let path = self.path.to_string_lossy();
        let parts = self
            .host
            .as_deref()
            .into_iter()
            .chain(path.split(['/', '\\']));
        let name = parts
            .filter(|part| !matches!(*part, "" | "."))
            .collect::<Vec<_>>()
            .join("/");
        let mut stem = name.replace(|character: char| !character.is_ascii_alphanumeric(), "-");
        stem.truncate(MAX_CHARACTERS);
        let stem = format!("{stem}-{:08x}", crc32fast::hash(name.as_bytes()));
        stem.trim_start_matches('-').to_owned()
    }
}

/// How to reach the nodes, and which are gone.
#[derive(clap::Args)]
pub struct ConnectionOptions {
    /// The node with this ID will never return with its data; can be repeated
    #[arg(long, value_name = "ID")]
    gone: Vec<String>,
    /// The command that reaches a host, with {} for HOST [default: ssh {}]
    #[arg(long, value_name = "COMMAND")]
    rsh: Option<String>,
    /// Where storescope is on the hosts [default: storescope]
    #[arg(long, value_name = "PATH", hide_short_help = true)]
    remote_program: Option<String>,
    /// The time limit for a silent host [default: 30]
    #[arg(long, value_name = "SECONDS", hide_short_help = true)]
    timeout: Option<String>,
}

impl ConnectionOptions {
    /// Returns the given options that say how to reach a host, with their values.
    pub fn for_hosts(&self) -> impl Iterator<Item = (&'static str, &String)> {
        let options = [
            ("--rsh", &self.rsh),
            ("--remote-program", &self.remote_program),
            ("--timeout", &self.timeout),
        ];
        (options.into_iter()).filter_map(|(name, value)| Some((name, value.as_ref()?)))
    }
}

/// The nodes of `replicas` or `repair --all-nodes`, and how to reach them.
#[derive(Clone, Default)]
pub struct NodeOptions {
    pub addresses: Vec<Address>,
    /// The IDs of the nodes that will never return with their data.
    pub gone: BTreeSet<String>,
    /// How long a connection may be silent.
    pub timeout: Duration,
    /// The options as they were typed, for a suggested command.
    pub typed: Vec<(String, String)>,
    remote_shell: Vec<String>,
    remote_program: String,
}

impl NodeOptions {
    pub fn new(paths: &[PathBuf], options: &ConnectionOptions) -> Result<Self, String> {
        let ids = options.gone.iter().flat_map(|ids| ids.split(','));
        let gone: BTreeSet<_> = ids.map(|id| id.trim().to_owned()).collect();
        if gone.contains("") {
            return Err("--gone takes the ID of a node, such as 3".to_owned());
        }
        let shell = options.rsh.as_deref().unwrap_or("ssh");
        let words = shlex::split(shell).filter(|words| !words.is_empty());
        let mut remote_shell = words
            .ok_or_else(|| format!("--rsh takes a command such as 'ssh {{}}', and got {shell}"))?;
        if !shell.contains(HOST_PLACEHOLDER) {
            remote_shell.push(HOST_PLACEHOLDER.to_owned());
        }
        let typed = options
            .for_hosts()
            .chain(gone.iter().map(|id| ("--gone", id)));
        Ok(Self {
            addresses: paths
                .iter()
                .map(|path| Address::parse(path))
                .collect::<Result<_, _>>()?,
            timeout: (options.timeout.as_deref()).map_or(Ok(DEFAULT_TIMEOUT), parse_timeout)?,
            typed: typed
                .map(|(name, value)| (name.to_owned(), value.clone()))
                .collect(),
            gone,
            remote_shell,
            remote_program: (options.remote_program.as_deref())
                .unwrap_or("storescope")
                .to_owned(),
        })
    }

    /// After `sudo -u`, the program cannot write to the folder in which the login begins.
    pub fn suggested_undo_folder(&self) -> &'static str {
        let mut words = self.remote_program.split(' ');
        if words.next() == Some("sudo")
            && words.any(|word| word.starts_with("-u") || word.starts_with("--user"))
        {
            "/var/tmp/storescope-undo"
        } else {
            "undo"
        }
    }

    pub fn local_paths(&self) -> Vec<PathBuf> {
        let local = self.addresses.iter().filter(|node| node.host.is_none());
        local.map(|node| node.path.clone()).collect()
    }

    /// Returns the command that runs this program for a node. It has no path and no option, because
    /// ssh would pass them to a shell.
    pub fn command_for(&self, address: &Address) -> std::io::Result<Command> {
        let mut command = match &address.host {
            None => Command::new(std::env::current_exe()?),
            Some(host) => {
                let mut words = self
                    .remote_shell
                    .iter()
                    .map(|word| word.replace(HOST_PLACEHOLDER, host));
                let mut command = Command::new(words.next().unwrap_or_default());
                command.args(words).arg(&self.remote_program);
                command
            }
        };
        command.arg(SERVE_COMMAND);
        Ok(command)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_are_told_from_paths() {
        for (typed, host) in [
            ("kafka@k1:/data:1", Some("kafka@k1")),
            ("pod/kafka-0:/data", Some("pod/kafka-0")),
            ("[::1]:data", Some("::1")),
            ("root@[::1]:data", Some("root@::1")),
            ("k1:data[1]:x", Some("k1")),
            (r"C:\data", None),
            ("./k1:data", None),
            ("/copies/12:30", None),
        ] {
            assert_eq!(
                Address::parse(typed.as_ref()).unwrap().host.as_deref(),
                host
            );
        }
        assert!(Address::parse("-oProxyCommand=x:data".as_ref()).is_err());
    }

    #[test]
    fn an_undo_file_has_one_name_for_each_node() {
        let stem = |typed: &str| Address::parse(typed.as_ref()).unwrap().file_stem();
        assert_eq!(stem("k1:./data/"), stem("k1:data"));
        assert_ne!(stem("k1:a/b"), stem("k1:a-b"));
    }
}
