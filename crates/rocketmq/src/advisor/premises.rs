//! The premises of advice that only RocketMQ's files and settings can settle, and the disk usage
//! above which the broker refuses messages.

use crate::contents::inspect::settings_of;
use crate::format::layout;
use crate::ids;
use crate::open::{parts, replication};
use crate::options::{FLUSH_TYPE, SYNC_FLUSH};
use crate::records;
use storescope_bytes::store::Store;
use storescope_model::broker::advisor::BrokerPremises;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::result::basis::{InputExtent, Premise, PremiseState};
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::premises::FILES_COMPLETE;
use storescope_model::retention::RetentionForecast;
use storescope_model::{Finding, Outcome, Severity};

/// The default of `diskSpaceWarningLevelRatio` in percent, which is also its highest value. Source:
/// `CleanCommitLogService#isSpaceToDelete`.
const WRITE_LIMIT_PERCENT: u64 = 90;

pub(super) fn premises(
    store: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
) -> BrokerPremises {
    let (role, premise) =
        replication::role_and_premise(store, options, &settings_of(store, options));
    let flush_type = options.settings.get(FLUSH_TYPE);
    let may_lack_messages = store.get(&layout::abort_file()).is_some()
        && flush_type.is_none_or(|value| value != SYNC_FLUSH)
        && role != ReplicationRole::Follower;
    let mut times = started.outcome.map.clock.iter().map(|(_, time)| *time);
    BrokerPremises {
        role: premise,
        extent: extent(store),
        files: files_premise(store, &started.outcome),
        unflushed_after: times
            .next_back()
            .filter(|time| may_lack_messages && *time > 0),
    }
}

fn extent(store: &Store) -> InputExtent {
    if !parts::is_selection(store) {
        InputExtent::Whole
    } else if records::commit_log_files(store)
        .iter()
        .any(|(start, _)| *start == 0)
    {
        InputExtent::Selection
    } else {
        InputExtent::NewestFiles
    }
}

fn files_premise(store: &Store, outcome: &Outcome) -> Premise {
    let has = |id: &str| outcome.findings.iter().any(|finding| finding.id == id);
    let mut findings = outcome.findings.iter();
    if has(ids::LOOSE_PLACED) || has(ids::PARTIAL_PERHAPS) {
        Premise::decisive("files.partial", facts! {})
    } else if findings.any(|finding| finding.is_serious() && finding.has_cure(Cure::RestoreLog)) {
        Premise::new(PremiseState::Read, "files.missing")
    } else if !store.is_dir(&layout::config_dir()) {
        Premise::new(PremiseState::Unknown, "files.no-config")
    } else if parts::is_selection(store) {
        Premise::new(PremiseState::Unknown, "files.unchecked")
    } else {
        Premise::new(PremiseState::Read, FILES_COMPLETE)
    }
}

/// Reports a disk that is still above the write limit after retention has deleted what it can.
pub(super) fn write_limit_finding(store: &Store, forecast: &RetentionForecast) -> Option<Finding> {
    let disk = store.disk()?;
    let deleted = forecast
        .files
        .iter()
        .filter(|(_, deletion)| !deletion.waits);
    let freed = deleted
        .filter_map(|(path, _)| Some(store.get(path)?.size()))
        .sum();
    let facts = facts! { full = disk.percent(), limit = WRITE_LIMIT_PERCENT };
    (disk.without(freed).percent() > WRITE_LIMIT_PERCENT)
        .then(|| Finding::new(ids::DISK_WRITE_LIMIT, Severity::Warning, None, facts))
}
