//! Decides whether `guard --repair` may apply the advised plan without an operator.

use super::{Diagnosis, GuardVerdict};
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::outcome::BrokerUsed;
use storescope_model::result::plan::{Plan, Repair};

/// A longer recovery could outlast the supervisor's patience.
const MAX_FURTHER_SCAN_BYTES: u64 = 4 << 30;

/// The advised plan, as far as it needs no operator.
#[non_exhaustive]
pub struct UnattendedRepair {
    /// Its index in [`Analysis::plans`](storescope_engine::Analysis::plans).
    pub index: usize,
    pub plan: Plan,
}

/// Why the advised plan needs an operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RepairRefusal {
    /// A slave may have what this node lacks, so the two must be compared first.
    HasSlave,
    NeedsSetting,
    /// The plan changes files that are not derived from the log.
    ChangesData,
    LosesMessages,
    /// Another step comes first, or a premise could change the advice.
    Unsettled,
    LongScan,
    /// The broker is newer than any tested version, so its recovery may differ.
    UntestedVersion,
}

impl UnattendedRepair {
    /// Returns `None` if no repair is advised. `unattended_part` is the broker's choice among the
    /// repairs of a plan.
    pub fn choose(
        diagnosis: &Diagnosis,
        broker: &BrokerUsed,
        plans: &[Plan],
        verdict: &GuardVerdict,
        unattended_part: impl FnOnce(&[Repair]) -> Option<Vec<Repair>>,
    ) -> Option<Result<Self, RepairRefusal>> {
        let index = diagnosis.advised_plan()?;
        let advised = plans.get(index).filter(|plan| !plan.is_unrepaired())?;
        let unrepaired = Plan::unrepaired(plans)?;
        let remedies = unattended_part(&advised.remedies);

        let mut roles = verdict
            .plan
            .problems
            .iter()
            .flatten()
            .filter_map(|problem| problem.role);
        let has_slave =
            roles.any(|role| matches!(role, ReplicationRole::Source | ReplicationRole::Elected));
        let needs_setting =
            !advised.retention.is_empty() || advised.steps().any(|step| step.path().is_none());
        // A lost tail can make the broker pass delayed messages. No repair delivers those, and they
        // stay in the log, so they are no reason to leave the other faults.
        let undelivered = (unrepaired.expect.losses).map_or(0, |losses| losses.undelivered);
        // A plan can also avoid a truncation by making recovery overlook the damage.
        let keeps_messages = verdict.destruction.is_empty()
            && advised.is_served()
            && (advised.expect.losses).is_some_and(|losses| {
                losses.intact_lost_user_messages() <= losses.undelivered.min(undelivered)
            });
        let is_settled = diagnosis.basis().depends_on().is_empty()
            && matches!(
                diagnosis.action(),
                AdvisedAction::Start | AdvisedAction::Repair
            );
        let further_scan = advised
            .expect
            .bytes_read
            .saturating_sub(unrepaired.expect.bytes_read);
        Some(match remedies {
            _ if broker.is_newer_than_tested() => Err(RepairRefusal::UntestedVersion),
            _ if needs_setting => Err(RepairRefusal::NeedsSetting),
            None => Err(RepairRefusal::ChangesData),
            _ if has_slave => Err(RepairRefusal::HasSlave),
            _ if !keeps_messages => Err(RepairRefusal::LosesMessages),
            _ if !is_settled => Err(RepairRefusal::Unsettled),
            _ if further_scan > MAX_FURTHER_SCAN_BYTES => Err(RepairRefusal::LongScan),
            Some(remedies) => Ok(Self {
                index,
                plan: Plan {
                    remedies,
                    ..advised.clone()
                },
            }),
        })
    }
}
