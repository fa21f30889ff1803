//! Keeps `rocketmq::analysis::losses::losses` working; see `docs/development/library.md`.

use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::model::Progress;
use crate::model::result::losses::Loss;
use crate::rocketmq::analysis::losses::scan_losses;
use crate::rocketmq::options::Settings;
use crate::rocketmq::rehearsal::Rehearsal;
use crate::rocketmq::release::Release;
use crate::store::{ReadError, Store};

/// Passes each lost message to `visit`, and returns the number of queue entries at which a reader
/// stops.
pub fn losses(
    original: &Store,
    recovery: &RecoveryResult,
    settings: &Settings,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<u64, ReadError> {
    let defects = scan_losses(original, recovery, settings, visit, progress)?;
    let (options, release) = (RecoveryOptions::default(), Release::assumed());
    match Rehearsal::new(original, recovery, &options, &release, settings) {
        Some(rehearsal) => Ok(rehearsal.run(&defects.unverified)?.entries),
        None => Ok(0),
    }
}
