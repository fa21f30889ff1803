//! Gets data out of a store: exports its messages, and lays out a repaired copy.

use crate::input;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::Progress;
use storescope_model::broker::repaired_copy::CopyLayout;
use storescope_model::broker::salvage::{ExportSelection, ExportSummary, Salvager};
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::evidence::Evidence;
use storescope_model::result::plan::Plan;

/// Passes each selected intact message to `line` as one JSON object, in log order. `started` is the
/// simulated startup on `store`.
pub(crate) fn export_intact_messages(
    store: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
    selection: &ExportSelection,
    line: &mut dyn FnMut(&str),
    progress: &mut dyn FnMut(Progress),
) -> Result<ExportSummary, ReadError> {
    salvager_for(store, options)?.export(store, started, options, selection, line, progress)
}

/// Returns the directories that a plan changes, and the settings that point the broker at their
/// copies.
///
/// `location` is the path of the store on disk, if it is known. For a store of several directories,
/// it is the path to which their folders are relative. It shows which entry of a setting names
/// which directory.
pub fn copy_layout<'s>(
    store: &'s Store,
    options: &RecoveryOptions,
    plan: &Plan,
    location: Option<&str>,
) -> Result<CopyLayout<'s>, ReadError> {
    match input::model_for(store, options).salvager() {
        Some(salvager) => salvager.split_plan_by_directory(store, options, plan, location),
        None => Ok(CopyLayout::of_one_directory(store, plan)),
    }
}

/// Returns the broker's [`Salvager`] for a store, or an error if the store's messages cannot be
/// read.
pub(crate) fn salvager_for(
    store: &Store,
    options: &RecoveryOptions,
) -> Result<&'static dyn Salvager, ReadError> {
    let error = |why: &str| ReadError::of_file(store.name(), why);
    store.is_listed()?;
    if Evidence::from_capsule_if_options_match(store, options).is_some() {
        return Err(error(
            "this capsule holds only the analysis; use the store itself",
        ));
    }
    input::model_for(store, options)
        .salvager()
        .ok_or_else(|| error("this broker's messages cannot be read"))
}
