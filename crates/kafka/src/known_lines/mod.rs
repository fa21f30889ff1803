//! Gives the lines of `server.log`, and the errors of Kafka's clients, a meaning and a cure.
//!
//! The lines are in the TOML tables beside this file, whose format [`known_lines`] describes. The
//! wording of a line that the simulation prints comes from its own table.

mod conditions;

use super::ids;
use super::startup::server_log;
use std::sync::LazyLock;
use storescope_model::server_log::RecoveryLogMarkers;
use storescope_model::server_log::catalog::LogCatalog;
use storescope_model::server_log::known_lines::{self, ParsedTables, Tables};

/// The ids of two failures whose cause can be checked in the files.
pub(super) const LINE_DIRECTORY_COPIED: &str = "k-directory-copied";
pub(super) const LINE_OTHER_MODE: &str = "k-zookeeper-directory";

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
        include_str!("wrappers.toml"),
        include_str!("progress.toml"),
    ],
    own_ids: &[("disk-full", ids::K_NO_SPACE)],
    simulated,
    code_wordings,
    conditions: conditions::CONDITIONS,
    data_changes: conditions::DATA_CHANGES,
};

static PARSED: LazyLock<Result<ParsedTables, String>> = LazyLock::new(|| TABLES.parse());

/// The lines with which `LogManager#loadLogs` reports its progress.
pub(super) static RECOVERY_MARKERS: RecoveryLogMarkers = RecoveryLogMarkers {
    begins: &["Loading logs"],
    advances: &["Completed load of", "Recovering ", "Loading producer state"],
    ends: &[
        "Logs loading complete",
        "Starting log cleanup",
        "Kafka Server started",
    ],
    fails: &[
        "during logs loading",
        "Fatal error during",
        "Exiting Kafka",
        "Shutdown broker because",
    ],
    signalled: &["Terminating process due to signal"],
};

/// Returns the catalog that recognises a Kafka log and explains its lines.
pub(super) fn catalog() -> Option<LogCatalog> {
    let parsed = PARSED.as_ref().ok()?;
    Some(LogCatalog {
        main_method: "kafka.Kafka.main",
        recovery: &RECOVERY_MARKERS,
        serving: &[
            "Beginning controlled shutdown",
            "Starting controlled shutdown",
            "Rolled new log segment",
            "Stabilized group",
            "Created log for partition",
        ],
        fatal: &[
            "Shutdown broker because",
            "Halting broker because",
            "Halting because",
            "Halting Kafka",
            "Exiting because",
            "couldn't communicate offline log dir",
            "Terminating due to java.lang.OutOfMemoryError",
        ],
        stopping: &[
            "Terminating process due to signal",
            "] shutting down",
            "], shutting down",
        ],
        before_node_id: &["Server id=", "Server nodeId="],
        path_in_store,
        essentials: &[
            "meta.properties",
            "recovery-point-offset-checkpoint",
            "replication-offset-checkpoint",
            "log-start-offset-checkpoint",
            "server.properties",
        ],
        lines: &parsed.lines,
        terms: &parsed.terms,
        log_files: "server.log, controller.log",
    })
}

/// A name is that of a line, or the id of the rule with which the broker logs it.
fn simulated(name: &str) -> Vec<&'static str> {
    match name {
        "simulated" => server_log::all_templates(),
        "INDEX_MISSING" => server_log::INDEX_MISSING.templates().collect(),
        "UNFLUSHED" => server_log::UNFLUSHED.templates().collect(),
        rule => server_log::templates_of_rule(rule),
    }
}

/// Clients write `NOT_COORDINATOR` also as `NotCoordinatorError` or `Not coordinator`, which match
/// the name without its underscores.
fn code_wordings(name: &str) -> Vec<String> {
    vec![name.to_owned(), name.replace('_', "")]
}

/// Only a file's name shows its depth, because a log directory can be named like a partition.
fn path_in_store(path: &str) -> Option<&str> {
    let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
    let starts = |prefixes: &[&str]| prefixes.iter().any(|prefix| name.starts_with(prefix));
    if starts(&["00", "leader-epoch-", "partition.metadata", "quorum-state"]) {
        let parent = folder.rsplit_once('/').map_or("", |(parent, _)| parent);
        return Some(path.get(parent.len()..)?.trim_start_matches('/'));
    }
    let is_top_level = name.contains("-offset-checkpoint")
        || starts(&[
            "meta.properties",
            "bootstrap.checkpoint",
            ".lock",
            ".kafka_",
        ]);
    is_top_level.then_some(name)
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
