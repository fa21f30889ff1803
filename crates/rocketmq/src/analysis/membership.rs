//! Reports on a broker in controller mode: whether its epoch file lets it start and compare its log
//! with other replicas, and which identity it presents to the controller.
//!
//! Two related topics are handled elsewhere. The recovery steps show which part of the log is not
//! dispatched until the broker has a role, and [`storescope_model::contents::node_pair`] works out
//! how a replica is truncated to match a given master.

use crate::format::broker_identity::BrokerIdentity;
use crate::format::layout::{EPOCHS, IDENTITY};
use crate::ids;
use crate::release::{ConfirmOffset, SupportedRelease};
use crate::startup::StartupContext;
use crate::startup::metadata::membership::{
    EpochLoadResult, RegistrationState, read_epochs, read_identity,
};
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::facts;
use storescope_model::finding::Hazard;
use storescope_model::versions::release::ReleaseRuleSet as _;
use storescope_model::{Fact, Finding, Location, Severity};

/// Returns the findings about the epoch and identity files. There are none outside controller mode.
pub(crate) fn epoch_and_identity_findings(
    broker: &StartupContext<'_>,
) -> Result<Vec<Finding>, ReadError> {
    let confirm_policy = broker.settings.release.policy().confirm_offset;
    if !broker.settings.controller_mode || confirm_policy == ConfirmOffset::NotKept {
        return Ok(Vec::new());
    }
    let mut findings: Vec<Finding> = epoch_finding(broker)?.into_iter().collect();
    if confirm_policy == ConfirmOffset::LastMessageOrStart {
        findings.extend(identity_finding(broker)?);
    }
    Ok(findings)
}

/// Reports an epoch file that is invalid, has no epochs, is ahead of the log, or is replaced by
/// its backup.
fn epoch_finding(broker: &StartupContext<'_>) -> Result<Option<Finding>, ReadError> {
    let [path, _backup] = EPOCHS.map(StorePath::new);
    let (epochs, loaded_path) = match read_epochs(broker.store)? {
        EpochLoadResult::Taken { epochs, from } => (epochs, from),
        EpochLoadResult::Thrown(location) => return Ok(Some(invalid_epoch_file_finding(location))),
    };
    let log_end = broker.log.max_offset();
    let warning = |id, facts| {
        let location = Location::whole(&path, 0);
        Finding::new(id, Severity::Warning, Some(location), facts)
    };
    let Some((epoch, epoch_start)) = epochs.last() else {
        return Ok((log_end > 0).then(|| warning(ids::MEMBER_EPOCHS_NONE, facts! {})));
    };
    // The last epoch may begin at or after the end of the log. No warning is needed if messages are
    // waiting for dispatch, because the broker then removes that epoch itself.
    let waiting_range = broker.reput.waited_from;
    let has_waiting_messages = waiting_range.is_some_and(|(from, to)| from < to);
    if epoch_start >= log_end && !has_waiting_messages {
        let facts = facts! { epoch = epoch, start = epoch_start, end = log_end };
        return Ok(Some(warning(ids::MEMBER_EPOCH_UNWRITTEN, facts)));
    }
    if let Some(loaded_path) = loaded_path
        && loaded_path != path
    {
        let facts = facts! { path = &path, taken = &loaded_path, epoch = epoch };
        return Ok(Some(warning(ids::MEMBER_EPOCHS_BACKUP, facts)));
    }
    Ok(None)
}

/// Builds the finding for an epoch file that stops the broker from starting, although the store
/// itself may be healthy.
fn invalid_epoch_file_finding(place: Location) -> Finding {
    let facts = facts! { path = &place.file };
    let mut finding = Finding::new(
        ids::MEMBER_EPOCHS_STOP,
        Severity::Warning,
        Some(place),
        facts,
    );
    let names = SupportedRelease::PROVED.iter();
    let names = names.filter(|release| release.policy().confirm_offset != ConfirmOffset::NotKept);
    finding.hazard = Some(Hazard {
        releases: names.map(|release| release.name().to_owned()).collect(),
        beside: true,
        ..Hazard::default()
    });
    finding
}

fn identity_finding(broker: &StartupContext<'_>) -> Result<Option<Finding>, ReadError> {
    let [own, temporary] = IDENTITY.map(StorePath::new);
    Ok(match read_identity(broker.store)? {
        RegistrationState::Has(identity) => Some(broker_id_finding(ids::MEMBER_ID, &own, identity)),
        RegistrationState::Applies(identity) => Some(broker_id_finding(
            ids::MEMBER_ID_APPLIED,
            &temporary,
            identity,
        )),
        // A node with an empty log is new, so it is expected to have no identity.
        RegistrationState::Asks => (broker.log.max_offset() > 0).then(|| {
            let place = Some(Location::whole(&own, 0));
            Finding::new(ids::MEMBER_ID_NEW, Severity::Warning, place, facts! {})
        }),
    })
}

fn broker_id_finding(id: &str, path: &StorePath, identity: BrokerIdentity) -> Finding {
    let facts = facts! {
        id = identity.id,
        cluster = Fact::text(identity.cluster),
        broker = Fact::text(identity.broker),
    };
    Finding::new(id, Severity::Info, Some(Location::whole(path, 0)), facts)
}
