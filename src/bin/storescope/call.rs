//! What was called: the command, its stores and options.

use std::path::PathBuf;
use storescope::broker::Asked;
use storescope::brokers;
use storescope::language::Language;
use storescope::recovery::edit::{Edit, Hex};
use storescope::report::aftermath::Words;
use storescope::store::StorePath;
use storescope::view_model::{how_long, message_filter};
use storescope::what_if::assessment::Scope;

pub const USAGE: &str = "\
storescope recover PATH [STORE OPTIONS] [--json [--state]]   what the broker will do with this store
storescope dump    PATH [STORE OPTIONS] [--json]             every message, one JSON object a line
storescope check   PATH [STORE OPTIONS] [--json]             damage and contradictions, also those no broker looks for
storescope losses  PATH [STORE OPTIONS] [--json|--csv]       every message that consumers will no longer get as it was stored
storescope plan    PATH [STORE OPTIONS] [--json|--sh]        what to do: ways to start, each tried, the one that saves most first
                        [--plan N]                           with --sh: the script for plan N instead of the first
                        [--speed MB/S]                       how fast the disk is that the broker will read, for how long each start takes
storescope offsets PATH [STORE OPTIONS] [--json]             where consumers go on: ends of every queue, each group's position and lag
storescope offsets PATH PATH [STORE OPTIONS] [--json]        two nodes: what each would lose if it goes on; each a store, or what --json wrote of one
storescope report  PATH [STORE OPTIONS] -o FILE.html|.md|.json|.svg [--language en|zh] [--no-redact] [--words FILE.toml]
                                                             a document to attach to an incident, without the names in the store
                                                             what you have to say stands in FILE.toml: summary, impact, timeline, next
                                                             FILE is made whole and then named: an earlier one is replaced, and never a file of the store
storescope capsule PATH [STORE OPTIONS] -o FILE.zip|.html [--no-redact]
                                                             the evidence in one small file: given to any command or to the page, it is the store again;
                                                             as .html it has the page in it, opens from disk and shows the store
                                                             the names behind its aliases stand in FILE.names.json, for whoever may read them
storescope open    PATH... [STORE OPTIONS] [--port N]        the page over this store, which stays here: served on this machine alone, read-only;
                                                             of several nodes each, and what is lost with the one that does not go on
storescope open    [--port N]                                the start page, with its samples and lessons
storescope compare PATH [PATH] [STORE OPTIONS] [--with STORE OPTIONS] [--json]
                                                             two stores, or one store under two releases or settings, side by side
storescope compare PATH --with [--delete FILE]... [--create FILE]...
                                                             what if a file or folder were not there, or an empty one were: tried in memory
storescope --version                                         the version and the commit of this build

STORE OPTIONS: [--store FOLDER] [--broker RELEASE] [--set KEY=VALUE]... [--settings JSON] [--conf BROKER.CONF] [--at TIME] [--full]
PATH is a RocketMQ store, a Kafka log directory or a .zip, .tar, .tar.gz or .tar.zst of one, or a capsule, opened read-only; --store names one of several stores in it.
The settings of a broker.conf in PATH, or named by --conf, are used; --set goes before them.
RELEASE: rocketmq-4.4.0 or later, kafka-0.8.2.0 or later; each published one is held to the real broker. Of one that could
not be run the verdict says that it is not proved, and whose rules it took. Without it the files tell, as far as they can.
--settings gives Kafka's settings per topic: {\"topic\": {\"segment.index.bytes\": \"10240\"}}.
--at is the moment of the start, for what a broker does by the clock: 2026-12-17T15:00Z, or milliseconds since 1970.
Without it, now; recover --json then uses the clock only for its advice.
Of a log over 2 GiB, advice and plans cover the files that startup affects. With --full they cover all of it.
Exit status: 0 the broker starts and nothing was cut or lost; 1 it starts and something was cut, lost or needs a look;
2 it does not start; 3 the store could not be read, or the call was wrong.
Exit status of compare: 0 the verdict is the same, and so are the logs of two stores; 1 they differ; 3 as above.
Exit status of check: 0 no finding above info; 1 there are some; 3 the store could not be read, or the call was wrong.";

/// What was called.
pub struct Call {
    pub command: Command,
    pub path: PathBuf,
    pub asked: Asked,
    pub json: bool,
    /// `losses`: for a spreadsheet.
    pub csv: bool,
    /// `plan`: as a script.
    pub sh: bool,
    /// `plan --sh`: which plan, counted from 1.
    pub plan: Option<usize>,
    /// Search all of a large log for losses.
    pub full: bool,
    /// `plan`: MB/s of the broker's disk.
    pub speed: u64,
    pub state: bool,
    /// `-o`
    pub output: Option<PathBuf>,
    pub open: ForOpen,
    pub language: Language,
    pub with_names: bool,
    /// `report`: the author's.
    pub words: Words,
    /// `compare`: the right side, where it is another store, or the same under other options. `offsets`: the other node.
    pub beside: Beside,
}

impl Call {
    /// Returns how much the assessment covers. Every command uses the same scope, so they give the same advice.
    pub fn scope(&self) -> Scope {
        Scope {
            whole_log: self.full,
            now_ms: super::now_ms(),
            ..Scope::default()
        }
    }

    /// Returns the options for the simulated startup. Output for programs is kept and compared, so it uses the clock only with `--at`.
    pub fn startup(&self) -> Asked {
        let now = if self.json || self.csv {
            None
        } else {
            super::now_ms()
        };
        Asked {
            at: self.asked.at.or(now),
            ..self.asked.clone()
        }
    }
}

#[derive(Default)]
pub struct ForOpen {
    /// Other nodes of the same broker.
    pub others: Vec<PathBuf>,
    /// True if no PATH was given, so the page starts with its samples.
    pub is_without_store: bool,
    /// 0 for any.
    pub port: u16,
    /// Whether this is the reader behind a worker of the page: `open` itself starts those.
    pub is_reader: bool,
}

#[derive(Default)]
pub struct Beside {
    pub path: Option<PathBuf>,
    /// What stands behind `--with`, over the options of the left side.
    pub asked: Option<Asked>,
}

#[derive(Clone, Copy)]
pub enum Command {
    Recover,
    Dump,
    Check,
    Losses,
    Plan,
    Offsets,
    Report,
    Capsule,
    Open,
    Compare,
    Version,
}

pub fn parse() -> Result<Option<Call>, String> {
    use lexopt::prelude::*;
    let mut parser = lexopt::Parser::from_env();
    let (mut command, mut path) = (None, None);
    let mut asked = Asked::default();
    let (mut json, mut state, mut with_names) = (false, false, false);
    let (mut csv, mut sh, mut full) = (false, false, false);
    let mut plan = None;
    let mut speed = how_long::USUAL_SPEED;
    let mut output = None;
    let mut open = ForOpen::default();
    let mut language = Language::English;
    let mut conf = None;
    let mut words = Words::default();
    let mut beside = Beside::default();
    while let Some(argument) = parser.next().map_err(|error| error.to_string())? {
        let sided = beside.asked.as_mut().unwrap_or(&mut asked);
        match argument {
            Long("json") => json = true,
            Long("csv") => csv = true,
            Long("sh") => sh = true,
            Long("full") => full = true,
            Long("plan") => {
                let given = value_of(&mut parser)?;
                let number = given.parse().ok().filter(|number| *number > 0);
                plan =
                    Some(number.ok_or_else(|| {
                        format!("--plan takes a number from 1 on, and got {given}")
                    })?);
            }
            Long("speed") => {
                let given = value_of(&mut parser)?;
                let known = given.parse().ok().filter(|speed| *speed > 0);
                speed = known.ok_or_else(|| format!("--speed takes MB/s, and got {given}"))?;
            }
            Long("port") => {
                let given = value_of(&mut parser)?;
                open.port = given
                    .parse()
                    .map_err(|_| format!("--port takes a number up to 65535, and got {given}"))?;
            }
            Long("reader") => open.is_reader = true,
            Long("state") => state = true,
            Long("no-redact") => with_names = true,
            Long("language") => language = Language::from_tag(&value_of(&mut parser)?),
            Short('o') | Long("output") => output = Some(PathBuf::from(value_of(&mut parser)?)),
            // From here on the options are the right side's.
            Long("with") => beside.asked = Some(asked.clone()),
            Long("store") => sided.store = Some(value_of(&mut parser)?),
            Long("at") => sided.at = Some(moment(&value_of(&mut parser)?)?),
            Long("broker") => sided.release = Some(value_of(&mut parser)?),
            Long("set") => {
                let setting = value_of(&mut parser)?;
                let (key, value) = setting
                    .split_once('=')
                    .ok_or_else(|| format!("--set takes KEY=VALUE, and got {setting}"))?;
                sided.settings.insert(key.to_owned(), value.to_owned());
            }
            Long("delete") => {
                let path = StorePath::new(&value_of(&mut parser)?);
                sided.edits.push(Edit::Delete { path });
            }
            Long("create") => {
                let path = StorePath::new(&value_of(&mut parser)?);
                let bytes = Hex::default();
                sided.edits.push(Edit::Create { path, bytes });
            }
            Long("settings") => {
                sided.topics = serde_json::from_str(&value_of(&mut parser)?).map_err(|error| {
                    format!("--settings takes JSON, topic → setting → value: {error}")
                })?;
            }
            Long("conf") => {
                let path = value_of(&mut parser)?;
                let bytes = std::fs::read(&path).map_err(|error| format!("{path}: {error}"))?;
                let read = brokers::read_conf(&StorePath::new(&path), &bytes);
                conf = Some(read.ok_or_else(|| format!("{path} holds no settings of a broker"))?);
            }
            Long("words") => {
                let path = value_of(&mut parser)?;
                let text = std::fs::read_to_string(&path);
                let text = text.map_err(|error| format!("{path}: {error}"))?;
                words = toml::from_str(&text).map_err(|error| format!("{path}: {error}"))?;
            }
            Short('V') | Long("version") => command = Some(Command::Version),
            Short('h') | Long("help") => return Ok(None),
            Value(word) if command.is_none() => {
                command = Some(match word.to_str() {
                    Some("recover") => Command::Recover,
                    Some("dump") => Command::Dump,
                    Some("check") => Command::Check,
                    Some("losses") => Command::Losses,
                    Some("plan") => Command::Plan,
                    Some("offsets") => Command::Offsets,
                    Some("report") => Command::Report,
                    Some("capsule") => Command::Capsule,
                    Some("open") => Command::Open,
                    Some("compare") => Command::Compare,
                    _ => return Err(format!("no such command: {}", word.to_string_lossy())),
                });
            }
            Value(word) if path.is_none() => path = Some(PathBuf::from(word)),
            Value(word) if matches!(command, Some(Command::Open)) => {
                open.others.push(PathBuf::from(word));
            }
            Value(word)
                if beside.path.is_none()
                    && matches!(command, Some(Command::Compare | Command::Offsets)) =>
            {
                beside.path = Some(PathBuf::from(word));
            }
            other => return Err(other.unexpected().to_string()),
        }
    }
    if beside.asked.is_some() && !matches!(command, Some(Command::Compare)) {
        return Err("--with is for compare".to_owned());
    }
    if !asked.edits.is_empty() {
        return Err("--delete and --create are for compare, behind --with".to_owned());
    }
    if path.is_none() && matches!(command, Some(Command::Open | Command::Version)) {
        open.is_without_store = true;
        path = Some(PathBuf::new());
    }
    match (command, path) {
        (Some(command), Some(path)) => Ok(Some(Call {
            command,
            path,
            asked: asked.with(conf.as_ref()),
            json,
            csv,
            sh,
            plan,
            full,
            speed,
            state,
            output,
            open,
            language,
            with_names,
            words,
            beside,
        })),
        (None, _) => Err("which command?".to_owned()),
        (Some(_), None) => Err("which store? A PATH is missing".to_owned()),
    }
}

fn moment(text: &str) -> Result<i64, String> {
    let times = message_filter::times(text);
    times.map(|times| *times.start()).ok_or_else(|| {
        format!(
            "--at takes milliseconds since 1970 or a time like 2026-12-17T15:00Z, and got {text}"
        )
    })
}

fn value_of(parser: &mut lexopt::Parser) -> Result<String, String> {
    let value = parser.value().map_err(|error| error.to_string())?;
    value
        .into_string()
        .map_err(|_| "an option is not UTF-8".to_owned())
}
