//! Opens the files that a repair has written. It asks `recover` about them, and compares them with
//! what the plan promised.

use super::Result;
use super::promise::{Promise, unread};
use super::settings::PathSettings;
use super::uncopied::{self, Remaining};
use crate::args::{CommonArgs, Needs};
use crate::input::{OtherNodes, note_ignored_input, open_again};
use crate::progress::with_read_progress;
use crate::store_writer::Disk;
use crate::store_writer::links::Link;
use crate::store_writer::transaction::Written;
use std::path::PathBuf;
use storescope_bytes::store::Store;
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::plan::Plan;

/// A repair that has been written and read back.
pub struct RepairResult {
    pub place: WrittenTo,
    pub promise: Promise,
    /// The options of the plan, including the settings of the original's configuration file.
    options: RecoveryOptions,
    /// It is `None` if this run has completed an interrupted repair without opening them.
    pub other_nodes: Option<OtherNodes>,
    /// The files that this run has analysed, and that the repair has left alone.
    pub unedited: Store,
}

pub enum WrittenTo {
    Copy {
        folder: PathBuf,
        settings: PathSettings,
        is_from_archive: bool,
    },
    Store(Box<Written>, Vec<Link>),
}

/// What `recover` says about the result.
pub struct Recovered {
    pub outcome: Outcome,
    pub plans: Vec<Plan>,
    pub uncopied: Result<Remaining>,
}

/// What `recover` says about the result, unless it fails, and whether the result keeps the promise.
pub type Assessment = (Option<Recovered>, Result<()>);

impl RepairResult {
    pub fn new(args: &CommonArgs, place: WrittenTo, promise: Promise) -> Self {
        Self {
            place,
            promise,
            options: args.startup_options(),
            other_nodes: None,
            unedited: Store::default(),
        }
    }

    /// Assesses the result with the options that the user typed. A repair in place is committed if
    /// it keeps its promise. `record` learns first whether it does, because no later run returns to
    /// a committed repair.
    pub fn assess(
        &self,
        typed: &CommonArgs,
        disk: &mut dyn Disk,
        record: impl FnOnce(bool),
    ) -> Assessment {
        let (recovered, promise_kept) = self.read_back(typed);
        record(promise_kept.is_ok());
        let verification = match &self.place {
            WrittenTo::Copy { .. } => promise_kept,
            WrittenTo::Store(written, _) => {
                (written.verify(promise_kept)).and_then(|verified| verified.commit(disk))
            }
        };
        (recovered, verification)
    }

    fn read_back(&self, typed: &CommonArgs) -> Assessment {
        let mut args = typed.clone();
        args.needs = Needs::of_recover(args.json);
        let mut options = self.options.clone();
        if self.promise.frees_space {
            // A given usage is that from before the repair, so the disk is measured instead.
            (args.options.disk_usage, options.disk_usage) = (None, None);
        }
        if self.promise.lacks_copy {
            // The closing advice continues the steps, so it keeps their assumption.
            (args.options.has_no_backup, options.has_no_backup) = (true, true);
        }
        if let WrittenTo::Copy { folder, .. } = &self.place {
            args.paths = vec![folder.clone()];
        }
        let opened;
        let others = match &self.other_nodes {
            Some(others) => Ok(others),
            None => {
                opened = OtherNodes::open(typed);
                opened.as_ref()
            }
        };
        let mut recover = || {
            let analysis = open_again(&mut args, &self.unedited).map_err(unread)?;
            let outcome = with_read_progress(|progress| analysis.outcome(progress));
            let outcome = outcome.map_err(unread)?;
            let plans = analysis.plans(&mut drop).map_err(unread)?.to_vec();
            note_ignored_input(&args, &outcome);
            let uncopied = others
                .map_err(uncopied::not_compared)
                .and_then(|others| uncopied::find(&args, &analysis, others));
            Ok((
                analysis,
                Recovered {
                    outcome,
                    plans,
                    uncopied,
                },
            ))
        };
        match recover() {
            Ok((analysis, recovered)) => {
                let promise_kept = others.map_err(unread).and_then(|others| {
                    (self.promise).ensure_kept(&analysis, options, others, typed.language)
                });
                (Some(recovered), promise_kept)
            }
            Err(error) => (None, Err(error)),
        }
    }
}
