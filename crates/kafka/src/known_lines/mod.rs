//! Gives the lines of `server.log`, and the errors of Kafka's clients, a meaning and a cure.
//!
//! The wording of a line that the simulation prints comes from its own table.
//!
//! | module | lines |
//! |---|---|
//! | `startup` | Settings, identities, checkpoints and the recovery of partitions |
//! | `running` | The metadata log, replication, compaction and corrupt batches |
//! | `wrappers` | Lines that say what failed, but not why |
//! | `protocol` | The errors of requests, clients and other nodes |
//! | `unrelated` | Harmless lines, and the names that show the broker |

mod protocol;
mod running;
mod startup;
mod unrelated;
mod wrappers;

use super::ids;
use super::startup::server_log;
use storescope_model::Fact;
use storescope_model::server_log::RecoveryLogMarkers;
use storescope_model::server_log::catalog::Impact::{Launch, Ready, Recovered, Routine, Underway};
use storescope_model::server_log::catalog::{KnownLine, KnownLines, LogCatalog};
use storescope_model::server_log::host::{self, HostIds};
use storescope_model::server_log::launch;

/// The ids of two failures whose cause can be checked in the files.
pub(super) const LINE_DIRECTORY_COPIED: &str = "k-directory-copied";
pub(super) const LINE_OTHER_MODE: &str = "k-zookeeper-directory";

const METADATA_FILES: &[&str] = &["__cluster_metadata-0", "meta.properties"];
const CHECKPOINTS: &[&str] = &[
    "recovery-point-offset-checkpoint",
    "replication-offset-checkpoint",
    "log-start-offset-checkpoint",
    "meta.properties",
];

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
pub(super) fn catalog() -> LogCatalog {
    let host_ids = HostIds {
        no_space: ids::K_NO_SPACE,
        windows: ids::K_WINDOWS,
        port_in_use: "port-in-use",
    };
    // The first cause that matches a log entry explains it.
    let groups = [
        unrelated::handled_errors(),
        startup::apparent_host_errors(),
        launch::specific_errors(),
        host::host_lines(&host_ids),
        startup::lines(),
        running::lines(),
        launch::general_lines(),
        wrappers::symptoms(),
        host::network_causes(),
        unrelated::lines(),
        unrelated::names(),
        protocol::lines(),
        host::network_lines(),
        wrappers::lines(),
        progress_lines(),
        partition_count_lines(),
    ];
    LogCatalog {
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
        lines: KnownLines::new(groups),
        terms: KnownLines::of_names(unrelated::TERMS),
        log_files: "server.log, controller.log",
    }
}

/// Returns the lines that show how far a startup got.
fn progress_lines() -> Vec<KnownLine> {
    vec![
        Launch
            .line()
            .matching(&["Registered signal handlers for TERM"]),
        Recovered.line().matching(&["Loaded # logs in"]),
        Underway
            .line()
            .matching(&["Starting log cleanup with a period"]),
        Ready.line().matching(&[
            "Kafka Server started",
            "[KafkaServer id=#] started",
            "[Kafka Server #], started",
        ]),
        Routine.line().matching(&["KafkaConfig values:"]),
        Routine.line().matching(&server_log::all_templates()),
    ]
}

/// Returns the lines that show how many partitions the node has. A node whose partitions were all
/// deleted or reassigned has a reason to be empty.
fn partition_count_lines() -> Vec<KnownLine> {
    let line = |wording| Routine.line().matching(&[wording]);
    vec![
        launch::empty_restart()
            .needs(&["server.properties"])
            .matching(&["Loaded 0 logs in"]),
        line("Loaded {count} logs in").changes_data(|before, facts| {
            facts
                .get("count")
                .and_then(Fact::as_number)
                .unwrap_or(before)
        }),
        line("Created log for partition").changes_data(|before, _| before.saturating_add(1)),
        line("Deleted log for partition").changes_data(|before, _| before.saturating_sub(1).max(0)),
    ]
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
