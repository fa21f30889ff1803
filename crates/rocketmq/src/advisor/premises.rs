//! The premises of advice that only RocketMQ's files and settings can settle, and the disk usage
//! above which the broker refuses messages.

use crate::broker::advisor::BrokerPremises;
use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::facts;
use crate::model::effect::Cure;
use crate::model::result::basis::{Premise, PremiseState};
use crate::model::result::effects::ReplicationRole;
use crate::model::result::premises::FILES_COMPLETE;
use crate::model::retention::RetentionForecast;
use crate::model::{Finding, Outcome, Severity};
use crate::rocketmq::contents::inspect::settings_of;
use crate::rocketmq::format::layout;
use crate::rocketmq::ids;
use crate::rocketmq::open::replication;
use crate::rocketmq::options::{FLUSH_TYPE, SYNC_FLUSH};
use crate::store::Store;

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
        files: files_premise(store, &started.outcome),
        unflushed_after: times
            .next_back()
            .filter(|time| may_lack_messages && *time > 0),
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
    } else if store.get(&layout::lock_file()).is_none() {
        // Every broker creates this file, so the input is a selection of its files.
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
