//! Finds what the startup on the unrepaired store destroys, without trying any plan.

use super::assessment::visit_losses;
use crate::broker::advisor::LossSearch;
use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::brokers;
use crate::recovery::Progress;
use crate::recovery::result::destruction::Destruction;
use crate::recovery::result::losses::Loss;
use crate::store::{ReadError, Store};

/// Returns the intact data that `recovery` destroys. The log is searched only if the broker asks
/// for it, so a startup that truncates nothing costs no further scan.
pub(crate) fn find_destruction(
    store: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> Result<Destruction, ReadError> {
    let broker = brokers::model_for(store, options);
    let unsupported = || ReadError::unsupported(broker.info().name, "guard");
    let analyzer = broker.impact_analyzer().ok_or_else(unsupported)?;
    let search: LossSearch<'_> = &mut |visit| {
        // A broker that had kept running would overwrite the remains of an earlier truncation too.
        let remains = match broker.salvager() {
            Some(salvager) => salvager.start_of_truncated_remains(store)?,
            None => None,
        };
        let visit_new = &mut |loss: Loss| {
            let both = remains.zip(loss.physical_offset);
            if both.is_none_or(|(remains, offset)| offset < remains) {
                visit(loss);
            }
        };
        visit_losses(store, recovery, options, visit_new, progress).map(drop)
    };
    analyzer.destruction(store, recovery, options, search)
}
