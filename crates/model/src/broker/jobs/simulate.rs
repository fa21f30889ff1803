//! The [`StartupSimulator`] trait.

use super::StoreDetector;
use crate::Progress;
use crate::broker::{BadRequest, RecoveryOptions, RecoveryResult};
use crate::replay::sub_steps::{SubStepRange, SubStepRecorder, SubSteps};
use crate::result::preview::StartupPreview;
use crate::versions::matrix;
use crate::versions::release::ReleaseGroups;
use storescope_bytes::store::Store;

/// Simulates the broker's startup on a store.
pub trait StartupSimulator: StoreDetector {
    /// Simulates the broker's startup on `store`. With `with_state`, the outcome also includes the
    /// broker's state after each stage.
    fn simulate_startup(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        with_state: bool,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<RecoveryResult, BadRequest>;

    /// Returns a preview of the startup: the steps that come before the log is scanned.
    fn steps_before_log_scan(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
    ) -> Result<StartupPreview, BadRequest> {
        Ok(StartupPreview::default())
    }

    /// Returns an early preview of the startup from file names and sizes. Only the store's
    /// top-level files can be read yet; all others appear empty.
    fn preview_startup_from_listing(
        &self,
        _listed: &Store,
        _options: &RecoveryOptions,
    ) -> Result<StartupPreview, BadRequest> {
        Ok(StartupPreview::default())
    }

    /// Repeats the simulated startup to record its progress message by message within `range` of
    /// the log, for playback. About `limit` positions are recorded.
    fn record_playback_steps(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        range: SubStepRange,
        limit: u32,
        _progress: &mut dyn FnMut(Progress),
    ) -> Result<SubSteps, BadRequest> {
        Ok(SubStepRecorder::new(range, limit).finish())
    }

    /// Returns every published release, with how the simulation was tested against it.
    fn all_releases_with_test_status(&self) -> Vec<matrix::TestedRelease> {
        Vec::new()
    }

    /// Returns the releases that can start this store, grouped by recovery behaviour. The result is
    /// empty if the files cannot be read.
    fn releases_that_can_start(&self, _store: &Store) -> ReleaseGroups {
        ReleaseGroups::default()
    }
}
