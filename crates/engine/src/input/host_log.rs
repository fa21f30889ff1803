//! Reads the logs of a broker on its host. There, the files also show whether the cause of a
//! logged failure still exists.

use super::{OpenedStore, last_startup, server_log};
use storescope_bytes::store::StorePath;
use storescope_bytes::store::host::ListedHost;
use storescope_model::broker::{BrokerModel, RecoveryOptions};
use storescope_model::facts;
use storescope_model::server_log::explain::ExplainedLine;
use storescope_model::server_log::known_lines::SETTINGS_MISSING;
use storescope_model::{Fact, Finding, Severity, ids};

/// A broker that has used its store this long after a log's last line wrote to another log.
const STALE_AFTER_MS: i64 = 60_000;

/// The end of one of the broker's logs.
pub(super) struct HostLog {
    pub text: String,
    modified_ms: Option<i64>,
}

/// Returns the logs of `host` that are this broker's current ones, and reports which those are. A
/// log is optional, so one that cannot be read gives only a note.
pub(super) fn read(
    broker: &dyn BrokerModel,
    host: &ListedHost,
    opened: &mut OpenedStore,
    options: &RecoveryOptions,
) -> Vec<HostLog> {
    let last_run_ms = broker.last_run_ms(&opened.store);
    let (mut logs, mut paths) = (Vec::new(), Vec::new());
    for (path, files) in &host.logs {
        let mut files = files.clone();
        files.record_failed_reads();
        let name = path.rsplit(['/', '\\']).next().unwrap_or(path);
        if broker.salvager().and_then(|it| it.cleaner_log_file_name()) == Some(name) {
            continue;
        }
        let text = server_log::read_server_log(&files, name, &mut opened.findings);
        let failed = files.failed_reads.by_file();
        let unlisted = files.unlisted().map(|(_, error)| error);
        if let Some(error) = unlisted.chain(failed.iter().map(|(_, it)| it)).next() {
            let facts = facts! { path = Fact::path(path), why = error.why.clone() };
            let finding = Finding::new(ids::SERVER_LOG_UNREAD, Severity::Info, None, facts);
            opened.findings.push(finding);
            continue;
        }
        let modified_ms = (files.get(&StorePath::new(name))).and_then(|file| file.modified());
        let times = modified_ms.zip(last_run_ms);
        let is_stale = times.is_some_and(|(log, run)| run.saturating_sub(log) > STALE_AFTER_MS);
        if let Some(text) = text.filter(|_| !is_stale) {
            logs.push(HostLog { text, modified_ms });
            paths.push(path.as_str());
        }
    }
    // Several brokers can share an installation or a home directory, and so their logs.
    let is_foreign = |log: &HostLog| broker.is_log_of_other_node(&log.text, &opened.store, options);
    if logs.is_empty() || logs.iter().any(is_foreign) {
        return Vec::new();
    }
    let facts = facts! { path = Fact::path(paths.join(", ")) };
    let finding = Finding::new(ids::SERVER_LOG_READ, Severity::Info, None, facts);
    opened.findings.push(finding);
    logs
}

/// Reports how the last startup ended. The first of `logs` that shows a failure decides.
pub(super) fn last_startup_finding(
    broker: &dyn BrokerModel,
    host: &ListedHost,
    opened: &OpenedStore,
    options: &RecoveryOptions,
    logs: &[HostLog],
) -> Option<Finding> {
    let findings = logs.iter().filter_map(|log| {
        let is_checked = |cause: &ExplainedLine| match cause.id.as_str() {
            SETTINGS_MISSING => true,
            ids::SETTING_ESCAPE | ids::SETTING_INVALID | ids::SETTING_UNMET => {
                host.settings_modified_ms > log.modified_ms
            }
            ids::OWNERS_MIXED => options.user.is_some() && names_a_directory(host, cause),
            _ => false,
        };
        last_startup::last_startup_finding(broker, &opened.store, options, &log.text, &is_checked)
    });
    findings.min_by_key(|finding| finding.id == ids::LAST_STARTUP_COMPLETED)
}

fn names_a_directory(host: &ListedHost, cause: &ExplainedLine) -> bool {
    let text = cause.exception.as_ref().unwrap_or(&cause.quote);
    let mut directories = host.opened.iter();
    directories.any(|(directory, folder)| folder.is_some() && text.contains(&directory.path))
}
