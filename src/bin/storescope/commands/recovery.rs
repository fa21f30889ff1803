//! The first step of the commands that build on a simulated recovery, such as `losses` and `plan`.

use super::plan::plan_by_number;
use crate::args::{CommonArgs, DepthOptions};
use crate::exit::{fail, usage_error};
use crate::input::note_ignored_input;
use crate::paths::Grouping;
use crate::progress::with_read_progress;
use crate::store_options::StoreArgs;
use crate::terminal::{EXIT_FAILED, note_if_unused, print_error, queue_note};
use crate::values::parse_plan_number;
use std::process::ExitCode;
use storescope_engine::Analysis;
use storescope_language::{Language, keys};
use storescope_model::Severity;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::outcome::{EndKind, Outcome};
use storescope_model::result::plan::Plan;
use storescope_view::summary::summary;
use storescope_view::text;

/// Which startup the lost messages are those of.
#[derive(Clone, Copy, clap::Args)]
pub struct AfterRepairOptions {
    /// Only messages that stay lost after the advised repair, or after --plan N
    #[arg(long)]
    pub after_repair: bool,
    /// With --after-repair: assume plan N [default: the advised one]
    #[arg(long, value_name = "N", value_parser = parse_plan_number)]
    plan: Option<usize>,
    #[command(flatten)]
    depth: DepthOptions,
}

impl AfterRepairOptions {
    /// A plan depends on the replicas, so with `--after-repair` they are named as for `repair`.
    pub fn resolve(self, store: StoreArgs, language: Language) -> Result<CommonArgs, String> {
        let grouping = if self.after_repair {
            Grouping::StoreAndReplicas
        } else {
            note_if_unused(self.plan.is_some(), "--plan", "--after-repair");
            note_if_unused(self.depth.full, "--full", "--after-repair");
            Grouping::OneStore
        };
        let mut args = store.resolve(grouping, language)?;
        args.depth = self.depth;
        args.needs.faster_plans = self.after_repair && self.plan.is_some();
        Ok(args)
    }

    /// Like [`run_after_startup`]. With `--after-repair`, the startup follows the chosen plan.
    pub fn run_on_losses(
        self,
        args: &CommonArgs,
        analysis: &Analysis,
        command: impl FnOnce(&Analysis, &Outcome) -> ExitCode,
    ) -> ExitCode {
        if !self.after_repair {
            return run_after_startup(args, analysis, |outcome| command(analysis, outcome));
        }
        super::quick::show_for_store(args, analysis);
        match after_chosen_plan(args, analysis, self.plan) {
            Ok(repaired) => {
                run_after_startup(args, &repaired, |outcome| command(&repaired, outcome))
            }
            Err(error) => fail(&error.to_string()),
        }
    }
}

/// Like [`with_startup`], but queues a note if the startup fails or the result is incomplete.
pub fn run_after_startup(
    args: &CommonArgs,
    analysis: &Analysis,
    command: impl FnOnce(&Outcome) -> ExitCode,
) -> ExitCode {
    with_startup(args, analysis, |outcome| {
        note_failure_and_limits(outcome, args.language);
        command(outcome)
    })
}

/// Simulates recovery, and then runs `command` on the result. If the store is unreadable, this
/// prints why and fails instead.
pub fn with_startup(
    args: &CommonArgs,
    analysis: &Analysis,
    command: impl FnOnce(&Outcome) -> ExitCode,
) -> ExitCode {
    let outcome = match with_read_progress(|progress| analysis.startup(progress)) {
        Ok(startup) => &startup.outcome,
        Err(error) => return usage_error(&error.to_string()),
    };
    if outcome.end.kind == EndKind::Unreadable {
        let summary = summary(outcome, None, &[], args.language);
        print_error(&summary.headline.to_string());
        for sentence in summary.cause.iter().chain(&summary.fix) {
            print_error(&sentence.to_string());
        }
        return ExitCode::from(EXIT_FAILED);
    }
    note_ignored_input(args, outcome);
    command(outcome)
}

fn after_chosen_plan(
    args: &CommonArgs,
    analysis: &Analysis,
    plan_number: Option<usize>,
) -> Result<Analysis, Box<dyn std::error::Error>> {
    let Some(number) = plan_number else {
        let diagnosis = with_read_progress(|progress| analysis.diagnosis(progress))?;
        // Without advice, the best plan is only a guess, and `repair` refuses it too.
        let best = with_read_progress(|progress| analysis.plans(progress)).map(Plan::best_local)?;
        if diagnosis.action() == AdvisedAction::Unknown
            && best.is_some_and(|it| !it.is_unrepaired())
        {
            return Err(args.language.text(keys::SCREEN_NO_ADVISED_REPAIR).into());
        }
        return Ok(with_read_progress(|progress| {
            analysis.after_repair(progress)
        })?);
    };
    let plan = plan_by_number(
        with_read_progress(|progress| analysis.plans(progress))?,
        number,
    )?;
    if plan.needs_a_backup() {
        return Err(format!(
            "plan {number} needs files from elsewhere; restore them, and run this command without --plan"
        ).into());
    }
    Ok(analysis.after_plan(plan)?)
}

/// Queues a note if the startup fails, and one for each error or warning that limits the result.
pub fn note_failure_and_limits(outcome: &Outcome, language: Language) {
    if outcome.end.fails()
        && let Some(verdict) = text::verdict_lines(outcome, language).first()
    {
        queue_note(verdict);
    }
    for limit in outcome.limits() {
        if limit.severity < Severity::Info {
            queue_note(&language.finding(limit).to_string());
        }
    }
}

/// Returns one line for each error-level risk of starting the broker. `losses` and `plan` print
/// these lines separately, because the loss counts and the repair plans do not cover those risks.
pub fn severe_hazard_lines(outcome: &Outcome, language: Language) -> impl Iterator<Item = String> {
    let gravest = outcome.hazards();
    let gravest = gravest.filter(|finding| finding.severity == Severity::Error);
    gravest.map(move |finding| language.finding(finding).to_string())
}
