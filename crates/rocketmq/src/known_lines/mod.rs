//! Gives the lines of `store.log`, `broker.log` and the console, and the errors of RocketMQ's
//! clients, a meaning and a cure.
//!
//! The lines are in the TOML tables beside this file, whose format [`known_lines`] describes. The
//! wording of a line that the simulation prints comes from its own table.

mod conditions;

use super::ids;
use super::startup::common::store_log::lines;
use std::sync::LazyLock;
use storescope_model::server_log::RecoveryLogMarkers;
use storescope_model::server_log::catalog::LogCatalog;
use storescope_model::server_log::known_lines::{self, ParsedTables, Tables};

/// The first cause that matches a log entry explains it.
const TABLES: Tables = Tables {
    files: &[
        include_str!("lists.toml"),
        include_str!("before_host.toml"),
        known_lines::LAUNCH,
        known_lines::HOST,
        include_str!("startup.toml"),
        include_str!("running.toml"),
        known_lines::PROCESS,
        include_str!("symptoms.toml"),
        known_lines::NETWORK_CAUSES,
        include_str!("unrelated.toml"),
        include_str!("protocol.toml"),
        known_lines::NETWORK,
        include_str!("last_resorts.toml"),
        include_str!("wrappers.toml"),
        include_str!("progress.toml"),
    ],
    own_ids: &[
        ("disk-full", ids::DISK_WRITE_LIMIT),
        ("k-windows", "windows"),
        ("port-in-use", ids::PORT_TWICE),
    ],
    simulated,
    code_wordings,
    conditions: conditions::CONDITIONS,
    data_changes: conditions::DATA_CHANGES,
};

static PARSED: LazyLock<Result<ParsedTables, String>> = LazyLock::new(|| TABLES.parse());

/// The lines with which `DefaultMessageStore#load` reports its progress.
pub(super) static RECOVERY_MARKERS: RecoveryLogMarkers = RecoveryLogMarkers {
    begins: &["last shutdown abnormally", "last shutdown normally"],
    advances: &[" OK", "recover ", "find check timestamp"],
    ends: &[
        "load over, and the max phy offset",
        "message store recover end",
    ],
    fails: &[
        "load exception",
        " Failed",
        " failed; Time in",
        "please check it manually",
    ],
    signalled: &[],
};

/// Returns the catalog that recognises a RocketMQ log and explains its lines.
pub(super) fn catalog() -> Option<LogCatalog> {
    let parsed = PARSED.as_ref().ok()?;
    Some(LogCatalog {
        main_method: "BrokerStartup.main",
        recovery: &RECOVERY_MARKERS,
        serving: &[
            "shutdown service thread:PullRequestHoldService started:true",
            "new consumer connected",
            "new producer connected",
        ],
        fatal: &["Terminating due to java.lang.OutOfMemoryError"],
        stopping: &["Shutdown hook was invoked", "ShutdownHook"],
        before_node_id: &[],
        path_in_store,
        essentials: &[
            "commitlog",
            "consumequeue",
            "config",
            "checkpoint",
            "abort",
            "broker.conf",
        ],
        lines: &parsed.lines,
        terms: &parsed.terms,
        log_files: "~/logs/rocketmqlogs/broker.log, store.log, storeerror.log",
    })
}

/// A name in capitals is that of a line in [`lines`].
fn simulated(name: &str) -> Vec<&'static str> {
    let all = lines::ALL.iter();
    match name {
        "recovery-begins" => RECOVERY_MARKERS.begins.to_vec(),
        // The short templates, such as `load {path} OK`, would match most lines.
        "simulated" => all
            .flat_map(|(_, line)| line.templates())
            .filter(|template| template.split(' ').count() > 3)
            .collect(),
        _ => all
            .filter(|(known, _)| *known == name)
            .flat_map(|(_, line)| line.templates())
            .collect(),
    }
}

/// Returns a response code as the clients for Java, Go, C++, Node.js and gRPC print it.
fn code_wordings(code: &str) -> Vec<String> {
    vec![
        format!("CODE: {code} DESC"),
        format!("CODE: {code}, DESC"),
        format!("Response Code: {code}, remark"),
        format!("error:{code},in file"),
        format!("Exception\",\"code\":{code}}}"),
        format!("response-code={code}]"),
    ]
}

fn path_in_store(path: &str) -> Option<&str> {
    const FOLDERS: [&str; 8] = [
        "/consumequeue/",
        "/consumequeue_ext/",
        "/compaction/",
        "/dledger-",
        "/commitlog/",
        "/timerlog/",
        "/config/",
        "/index/",
    ];
    const FILES: [&str; 4] = ["/lock", "/abort", "/checkpoint", "/timerwheel"];
    let folder = FOLDERS.iter().find_map(|folder| path.rfind(folder));
    let file = || FILES.iter().find_map(|file| path.strip_suffix(file));
    let start = folder.or_else(|| file().map(str::len))?;
    path.get(start..)?.strip_prefix('/')
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_tables_are_valid() {
        if let Err(mistake) = &*super::PARSED {
            panic!("{mistake}");
        }
    }
}
