//! Gives the lines of `store.log`, `broker.log` and the console, and the errors of RocketMQ's
//! clients, a meaning and a cure.
//!
//! The wording of a line that the simulation prints comes from its own table.
//!
//! | module | lines |
//! |---|---|
//! | `startup` | Settings, the loading of files, and recovery |
//! | `running` | Disk limits, refused sends, dispatch and replication |
//! | `wrappers` | Lines that say what failed, but not why |
//! | `protocol` | The error codes that nodes and clients exchange |
//! | `unrelated` | Harmless lines, and those about clients and other nodes |

mod protocol;
mod running;
mod startup;
mod unrelated;
mod wrappers;

use super::ids;
use super::startup::common::store_log::lines;
use storescope_model::Fact;
use storescope_model::server_log::RecoveryLogMarkers;
use storescope_model::server_log::catalog::Impact::{Launch, Ready, Routine};
use storescope_model::server_log::catalog::{KnownLine, KnownLines, LogCatalog};
use storescope_model::server_log::host::{self, HostIds};
use storescope_model::server_log::launch;

/// The id of the lines about a commit log directory that does not exist yet.
const NO_COMMITLOG_YET: &str = "no-commitlog-yet";
const CONF_FILES: &[&str] = &["broker.conf"];
const RECOVERY_FILES: &[&str] = &["commitlog", "consumequeue", "checkpoint", "abort"];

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
pub(super) fn catalog() -> LogCatalog {
    let host_ids = HostIds {
        no_space: ids::DISK_WRITE_LIMIT,
        windows: "windows",
        port_in_use: ids::PORT_TWICE,
    };
    // The first cause that matches a log entry explains it.
    let groups = [
        startup::apparent_host_errors(),
        launch::specific_errors(),
        host::host_lines(&host_ids),
        startup::lines(),
        running::lines(),
        launch::general_lines(),
        wrappers::symptoms(),
        host::network_causes(),
        unrelated::lines(),
        protocol::lines(),
        host::network_lines(),
        running::last_resorts(),
        wrappers::lines(),
        progress_lines(),
    ];
    LogCatalog {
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
        lines: KnownLines::new(groups),
        terms: KnownLines::of_names(unrelated::TERMS),
        log_files: "~/logs/rocketmqlogs/broker.log, store.log, storeerror.log",
    }
}

/// Returns the lines that show how far a startup got.
fn progress_lines() -> Vec<KnownLine> {
    let simulated = lines::ALL.iter().flat_map(|(_, line)| line.templates());
    // The short templates, such as `load {path} OK`, would match most lines.
    let simulated = Vec::from_iter(simulated.filter(|template| template.split(' ').count() > 3));
    vec![
        Launch.line().matching(&["/config/topics.json OK"]),
        Ready.line().matching(&[
            "] boot success. serializeType",
            "] boot success",
            "/abort create OK",
            "/abort already exists",
        ]),
        // A store that fails to load reports the offset 0, although it still has its files.
        Routine
            .line()
            .simulated(&lines::LOAD_OVER)
            .changes_data(|before, facts| {
                let end = facts.get("offset").and_then(Fact::as_number);
                before.max(end.unwrap_or_default())
            }),
        Routine.line().generic().matching(&[
            "For more information, please visit the url",
            "See http* for further details",
        ]),
        Routine
            .line()
            .matching(&simulated)
            .matching(RECOVERY_MARKERS.begins),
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
