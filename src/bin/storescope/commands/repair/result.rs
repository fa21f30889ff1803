//! Opens the files that a repair has written. It asks `recover` about them, and compares them with
//! what the plan promised.

use super::Result;
use super::promise::Promise;
use super::settings::PathSettings;
use super::uncopied::{self, UncopiedLog};
use crate::args::{Args, Command};
use crate::input::{OtherNodes, note_ignored_input, open_for_command};
use crate::progress::with_read_progress;
use crate::store_writer::links::Link;
use crate::store_writer::{Error, UndoFile};
use std::path::PathBuf;
use storescope::broker::RecoveryOptions;
use storescope::language::keys;
use storescope::model::Outcome;
use storescope::model::result::plan::Plan;
use storescope::{Analysis, facts};

/// A repair that has been written and read back.
pub struct Written {
    pub place: WrittenTo,
    pub promise: Promise,
    /// The options of the plan, including the settings of the original's configuration file.
    pub options: RecoveryOptions,
    /// It is `None` if this run has completed an interrupted repair without opening them.
    pub other_nodes: Option<OtherNodes>,
}

pub enum WrittenTo {
    Copy {
        folder: PathBuf,
        settings: PathSettings,
        is_from_archive: bool,
    },
    Store(Box<UndoFile>, Vec<Link>),
}

/// What `recover` says about the result.
pub struct Recovered {
    pub outcome: Outcome,
    pub plans: Vec<Plan>,
    pub uncopied: Result<Vec<UncopiedLog>>,
}

impl Written {
    /// Returns what `recover` says about the result with the options that the user typed, unless it
    /// fails, and whether the result keeps the promise.
    pub fn assess(&self, typed: &Args) -> (Option<Recovered>, Result<()>) {
        let mut args = typed.clone();
        args.command = Command::Recover;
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
            let analysis = open_for_command(&mut args).map_err(unread)?;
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
                let messages = self.ensure_messages_remain(&analysis);
                let losses =
                    || self.ensure_losses_as_promised(typed, analysis, others.map_err(unread)?);
                (Some(recovered), messages.and_then(|()| losses()))
            }
            Err(error) => (None, Err(error)),
        }
    }

    fn ensure_messages_remain(&self, result: &Analysis) -> Result<()> {
        let Some(expected) = self.promise.intact_messages else {
            return Ok(());
        };
        let found = result.intact_messages_in_files_of(&self.promise.steps);
        let found = found.map_err(unread)?;
        if found != expected {
            let facts = facts! { found = found, expected = expected };
            return Err(Error::new(keys::REPAIR_BROKEN_MESSAGES, facts));
        }
        Ok(())
    }

    /// Counts the losses of the result under the version and the settings of the plan.
    fn ensure_losses_as_promised(
        &self,
        typed: &Args,
        result: Analysis,
        others: &OtherNodes,
    ) -> Result<()> {
        let Some(promised) = self.promise.user_lost else {
            return Ok(());
        };
        let options = RecoveryOptions {
            release: self.promise.release.clone(),
            ..self.options.clone()
        };
        let steps = &self.promise.steps;
        let as_planned = result.with_options(&options);
        let as_planned = others
            .attach_to(as_planned, typed.language)
            .map_err(unread)?;
        let as_planned = as_planned.with_settings_of(steps);
        let is_known = others.is_empty() && as_planned.options() == result.options();
        let analysis = if is_known { &result } else { &as_planned };
        let plans = with_read_progress(|progress| analysis.plans(progress)).map_err(unread)?;
        // These files are already repaired, so the plan without repairs describes their startup.
        let unrepaired = plans.iter().find(|plan| plan.is_unrepaired());
        match unrepaired.and_then(Promise::user_lost_by) {
            Some(lost) if lost <= promised => Ok(()),
            Some(lost) => {
                let facts = facts! { lost = lost, promised = promised };
                Err(Error::new(keys::REPAIR_BROKEN_LOSES, facts))
            }
            None => Err(Error::new(keys::REPAIR_BROKEN_UNCOUNTED, facts! {})),
        }
    }
}

fn unread(why: impl ToString) -> Error {
    Error::new(keys::REPAIR_BROKEN_UNREAD, facts! { why = why.to_string() })
}
