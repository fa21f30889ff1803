//! The `plan` command simulates each way to start the broker and lists them, best first. With
//! `--sh` it prints one as a script.

use super::recovery::{note_failure_and_limits, severe_hazard_lines, with_startup};
use crate::args::{CommonArgs, DepthOptions};
use crate::exit::{EXIT_NO_STARTUP, attention_status, fail, simulation_failed, usage_error};
use crate::input::open_store;
use crate::output_options::OutputOption;
use crate::paths::Grouping;
use crate::progress::with_read_progress;
use crate::store_options::{StoreArgs, paths_help};
use crate::terminal::{note_if_unused, queue_note};
use crate::values::{parse_plan_number, parse_positive};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use storescope::types::OpenedStore;
use storescope_engine::Analysis;
use storescope_language::{Language, Sentence, keys};
use storescope_model::broker::repaired_copy::CopyLayout;
use storescope_model::facts;
use storescope_model::result::advice::{Advice, AdvisedAction};
use storescope_model::result::effects::StartupSideEffects;
use storescope_model::result::losses::LossCount;
use storescope_model::result::outcome::Outcome;
use storescope_model::result::plan::{ExpectedPlanResult, Plan};
use storescope_view::report::script;

use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadError, Store};
use storescope_view::results::{plans as plan_text, startup_time};
use storescope_view::summary::{Diagnosed, Summary, edited_notice, plan_conditions};

const DETAILS: &str = "\
Examples:
  storescope plan /data/store
  storescope plan /data/store --sh -o plan.sh
  storescope plan /data/store /other-node/store --sh -o plan.sh

With the store of another node, a plan copies the damaged ranges from it.

Exit status: 0 starting as it is loses nothing; 1 it loses messages or needs attention; 2 the broker
does not start; 3 the store could not be read, or the arguments are wrong.";

/// Compare the ways to start the broker, or write a repair script
#[derive(clap::Args)]
#[command(override_usage = "storescope plan PATH... [REPLICA]... [OPTIONS]")]
#[command(after_long_help = DETAILS)]
#[command(mut_arg("paths", |paths| paths.help(paths_help(", or the store of a replica"))))]
pub struct PlanArgs {
    /// Print JSON
    #[arg(long, conflicts_with = "sh")]
    json: bool,
    /// Print a script that applies the best plan to a copy of the store
    #[arg(long)]
    sh: bool,
    /// With --sh: write the script of plan N [default: the best]
    #[arg(long, value_name = "N", value_parser = parse_plan_number)]
    plan: Option<usize>,
    /// The disk speed for time estimates
    #[arg(long, value_name = "MB/S", hide_short_help = true, value_parser = parse_speed)]
    #[arg(default_value_t = startup_time::DEFAULT_DISK_SPEED)]
    speed: u64,
    #[command(flatten)]
    depth: DepthOptions,
    #[command(flatten)]
    output: OutputOption,
    #[command(flatten)]
    store: StoreArgs,
}

impl PlanArgs {
    pub fn run(self, language: Language) -> Result<ExitCode, String> {
        let mut args = CommonArgs {
            depth: self.depth,
            json: self.json,
            is_data: self.sh,
            ..self
                .store
                .clone()
                .resolve(Grouping::StoreAndReplicas, language)?
        };
        (args.needs.local_commands, args.needs.faster_plans) = (true, true);
        note_if_unused(self.plan.is_some() && !self.sh, "--plan", "--sh");
        args.output = self.output.admit(&args)?;
        let analysis = open_store(&mut args)?;
        Ok(with_startup(&args, &analysis, |outcome| {
            // The text has a summary, which already reports a failed startup or an incomplete
            // result.
            if self.json || self.sh {
                note_failure_and_limits(outcome, language);
            }
            print_plans(&self, &args, &analysis, outcome)
        }))
    }
}

fn parse_speed(text: &str) -> Result<u64, String> {
    parse_positive("--speed takes MB/s", text)
}

/// Prints the repair plans as text or JSON, or one plan as a shell script.
fn print_plans(
    own: &PlanArgs,
    args: &CommonArgs,
    analysis: &Analysis,
    outcome: &Outcome,
) -> ExitCode {
    super::quick::show_for_store(args, analysis);
    let plans = match with_read_progress(|progress| analysis.plans(progress)) {
        Ok(plans) => plans,
        Err(error) => return simulation_failed(&error),
    };
    let unrepaired = match unrepaired_result(plans) {
        Ok(unrepaired) => unrepaired,
        Err(error) => return fail(&error),
    };
    let (advice, status) = analysis.with_diagnosis(outcome, |diagnosed| {
        let advice = diagnosed.stated_advice(analysis.invocation());
        (advice, diagnosed.diagnosis.status_of_plans().code())
    });
    if args.json {
        let json = analysis.with_diagnosis(outcome, |diagnosed| {
            plans_json(diagnosed, unrepaired, &advice)
        });
        return args.print_result_lines([json.to_string()], status);
    }
    if own.sh {
        return match choose_script_plan(own.plan, outcome, plans, unrepaired, &advice) {
            Ok(plan) => print_repair_script(args, analysis, outcome, plan, unrepaired),
            Err(exit_code) => exit_code,
        };
    }
    let hint = match apply_hint(analysis.opened(), plans, args.language) {
        Ok(hint) => hint,
        Err(error) => return fail(&error.to_string()),
    };
    let mut lines = plan_lines(plans, unrepaired, own.speed, args.language);
    lines.extend(hint);
    let summary = super::screen::summary_of(args, analysis, outcome);
    let lines = surround_with_summary(lines, outcome, plans, summary, args.language);
    args.print_wrapped_text(lines, status)
}

/// Returns the expected result of starting the store unchanged.
pub(super) fn unrepaired_result(plans: &[Plan]) -> Result<&ExpectedPlanResult, String> {
    Plan::unrepaired(plans)
        .map(|plan| &plan.expect)
        .ok_or_else(|| "recovery of the unmodified store could not be simulated".to_owned())
}

/// Returns the plan that the output of `plan` lists under `number`, counting from 1.
pub(super) fn plan_by_number(plans: &[Plan], number: usize) -> Result<&Plan, String> {
    number
        .checked_sub(1)
        .and_then(|index| plans.get(index))
        .ok_or_else(|| format!("--plan takes a number from 1 to {}", plans.len()))
}

/// Returns the line that says how to apply the best plan that needs no backup, and how large its
/// copy is. Returns `None` if there is no repair to apply.
fn apply_hint(
    opened: &OpenedStore,
    plans: &[Plan],
    language: Language,
) -> Result<Option<String>, ReadError> {
    let Some(index) = plans.iter().position(|plan| !plan.needs_a_backup()) else {
        return Ok(None);
    };
    // A repair needs the store's bytes, which most capsules leave out.
    let is_complete = opened.has_all_bytes() && !opened.stores.is_empty();
    if !is_complete || plans[index].is_unrepaired() {
        return Ok(None);
    }
    let copy_size = sparse_copy_size(&opened.store)?;
    let facts = facts! { n = index + 1, bytes = copy_size };
    Ok(Some(language.plain(keys::SCREEN_APPLY, &facts)))
}

/// Puts the summary and the severe risks before `plan_lines`, and the fastest plan and the basis of
/// the result after them.
fn surround_with_summary(
    plan_lines: Vec<String>,
    outcome: &Outcome,
    plans: &[Plan],
    summary: Summary,
    language: Language,
) -> Vec<String> {
    let mut sentences: Vec<Sentence> = edited_notice(outcome, language).into_iter().collect();
    sentences.push(summary.headline);
    sentences.extend(summary.branches);
    sentences.extend(summary.causes.into_iter().map(|cause| cause.sentence));
    // If the advice is to repair, omit the summary's suggested fix, because the numbered plans
    // printed below describe the repair.
    if summary.action != AdvisedAction::Repair {
        sentences.extend(summary.fix);
    }
    // The conditions of the best plan are printed with that plan.
    let best_conditions = plans
        .first()
        .map(|best| plan_conditions(best, language))
        .unwrap_or_default();
    let conditions = summary.conditions.into_iter();
    sentences.extend(conditions.filter(|condition| !best_conditions.contains(condition)));

    let mut lines: Vec<String> = sentences.iter().map(Sentence::to_string).collect();
    lines.extend(severe_hazard_lines(outcome, language));
    lines.push(String::new());
    lines.extend(plan_lines);
    lines.extend(plan_text::describe_fastest_plan(plans, language).map(|why| why.to_string()));
    let basis_label = language.text(keys::BANNER_BASIS);
    lines.push(format!("{basis_label} {}", summary.basis));
    lines
}

/// Returns the output of `plan --json`. It has a `findings` member only if there are severe risks.
fn plans_json(
    diagnosed: Diagnosed<'_>,
    unrepaired: &ExpectedPlanResult,
    advice: &Advice,
) -> serde_json::Value {
    let Diagnosed { outcome, plans, .. } = diagnosed;
    let problems = diagnosed.stated_problems(&[]);
    let plans: Vec<_> = plans
        .iter()
        .map(|plan| plan_json(plan, unrepaired))
        .collect();
    let mut json = serde_json::json!({ "plans": plans, "advice": advice, "problems": problems });
    let hazards: Vec<String> = severe_hazard_lines(outcome, Language::English).collect();
    if !hazards.is_empty() {
        json["findings"] = hazards.into();
    }
    json
}

fn plan_json(plan: &Plan, unrepaired: &ExpectedPlanResult) -> serde_json::Value {
    let language = Language::English;
    serde_json::json!({
        "title": join_sentences(&plan_text::instructions(plan, language)),
        "steps": plan.steps().collect::<Vec<_>>(),
        "expect": expected_result_json(plan),
        "why": join_sentences(&plan_text::describe_result(plan, unrepaired, language)),
        "price": join_sentences(&plan_text::describe_caveats_and_side_effects(plan, language)),
    })
}

/// Returns the `expect` member of a plan in the output of `plan --json`.
fn expected_result_json(plan: &Plan) -> serde_json::Value {
    let expect = &plan.expect;
    // The side effects are null if they were not computed, or if the broker does not start.
    let effects = if expect.starts { expect.effects } else { None };
    let effect = |count: fn(&StartupSideEffects) -> u64| effects.as_ref().map(count);
    let works_after_startup = expect.starts && plan.lacks.is_none();
    let shifted_offsets =
        effect(|effects| effects.offsets_shifted + effects.internal_offsets_shifted);
    serde_json::json!({
        "starts": expect.starts,
        "lost": expect.lost(),
        "blocking": expect.decoder_failures(),
        "goesOn": works_after_startup,
        "rebuilt": expect.rebuilt,
        "bytesRead": expect.bytes_read,
        "deliveredTwice": expect.delivered_twice,
        "lostByCrash": expect.lost_by_crash,
        "userLost": expect.user_lost(),
        "refetched": expect.losses.map(LossCount::refetched_user_messages),
        "redelivered": effect(|effects| effects.redelivered),
        "abortedDelivered": effect(|effects| effects.aborted_delivered),
        "deliveredEarly": effect(|effects| effects.delivered_early),
        "transactionsAffected": effect(StartupSideEffects::transactions_affected),
        "deletedByRetention": effect(|effects| effects.deleted_by_retention),
        "replicasDiverge": effect(|effects| effects.replicas_diverge),
        "offsetsShifted": shifted_offsets,
        "fillers": effect(|effects| effects.fillers),
        "metadataLost": effect(|effects| effects.metadata_lost),
        "uncountedLosses": effect(|effects| effects.uncounted_losses),
    })
}

fn join_sentences(sentences: &[Sentence]) -> String {
    let texts: Vec<String> = sentences.iter().map(Sentence::to_string).collect();
    texts.join(" ")
}

/// Returns the size of a sparse copy, which leaves out the zeros at the end of each file.
fn sparse_copy_size(store: &Store) -> Result<u64, ReadError> {
    store
        .files()
        .map(|(path, file)| end_of_data(&**file, 0).map_err(|error| error.in_file(path.as_str())))
        .sum()
}

/// Returns the repair plans as text, numbered as `--plan` expects.
fn plan_lines(
    plans: &[Plan],
    unrepaired: &ExpectedPlanResult,
    disk_speed: u64,
    language: Language,
) -> Vec<String> {
    let mut lines = Vec::new();
    for (number, plan) in (1..).zip(plans) {
        let result = join_sentences(&plan_text::describe_result(plan, unrepaired, language));
        lines.push(format!("{number}. {result}"));
        for instruction in plan_text::instructions(plan, language) {
            lines.push(format!("   - {instruction}"));
        }
        let mut remarks = plan_text::describe_caveats_and_side_effects(plan, language);
        if plan.expect.starts && !plan.needs_a_backup() {
            remarks.push(startup_time::describe_startup_work_and_time(
                plan.expect.bytes_read,
                plan.expect.rebuilt,
                disk_speed,
                language,
            ));
        }
        lines.extend(remarks.iter().map(|remark| format!("     {remark}")));
    }
    lines
}

/// Returns the plan that `--plan` names, or else the best one that needs no backup. If that plan
/// has no script, this tells the user why and returns the exit status as the error.
fn choose_script_plan<'p>(
    plan_number: Option<usize>,
    outcome: &Outcome,
    plans: &'p [Plan],
    unrepaired: &ExpectedPlanResult,
    advice: &Advice,
) -> Result<&'p Plan, ExitCode> {
    let eligible_plans = match plan_number {
        Some(number) => {
            let plan = plan_by_number(plans, number).map_err(|error| usage_error(&error))?;
            std::slice::from_ref(plan)
        }
        None => plans,
    };
    let Some(plan) = eligible_plans.iter().find(|plan| !plan.needs_a_backup()) else {
        return Err(fail(
            "this plan needs a backup or a replica, so there is no script",
        ));
    };
    // The user asked for a script although no repair is advised, so say what the advice is.
    if advice.action != AdvisedAction::Repair && !outcome.end.fails() {
        queue_note(&advice.sentence);
    }
    if !plan.is_unrepaired() {
        return Ok(plan);
    }
    // `--plan` may name the unrepaired plan although another one repairs the store.
    if outcome.end.fails() && plan_text::best_repair(plans).is_none() {
        queue_note("there is no script, because no known repair lets the broker start");
    } else {
        queue_note("this plan changes no file, so there is no script");
    }
    if outcome.end.fails() {
        return Err(ExitCode::from(EXIT_NO_STARTUP));
    }
    let may_lose_messages = unrepaired.lost() != Some(0);
    Err(ExitCode::from(attention_status(may_lose_messages)))
}

/// Prints the shell script that applies `plan` to a copy of the store.
fn print_repair_script(
    args: &CommonArgs,
    analysis: &Analysis,
    outcome: &Outcome,
    plan: &Plan,
    unrepaired: &ExpectedPlanResult,
) -> ExitCode {
    let layout = match script_layout(args, analysis, outcome, plan) {
        Ok(layout) => layout,
        Err(NoScript::ReadFailed(error)) => return fail(&error.to_string()),
        Err(NoScript::Unavailable(why)) => return fail(&why),
    };
    let location = store_location(args, analysis.opened());
    let location = location.as_deref().and_then(Path::to_str);
    let language = args.language;
    match script::script_for_layout(plan, unrepaired, location, &layout, language, &mut |_| {}) {
        Ok(script) => {
            let script = script.with_notice(edited_notice(outcome, language));
            args.print_result_lines(script.text.lines(), 0)
        }
        Err(error) => fail(&error.to_string()),
    }
}

/// The reason why no repair script can be written.
enum NoScript {
    ReadFailed(ReadError),
    Unavailable(String),
}

/// Returns the directories that the script for a plan copies. A script needs every one of their
/// files on disk.
fn script_layout<'s>(
    args: &CommonArgs,
    analysis: &'s Analysis,
    outcome: &Outcome,
    plan: &Plan,
) -> Result<CopyLayout<'s>, NoScript> {
    let location = store_location(args, analysis.opened());
    let path = location.as_deref().and_then(Path::to_str);
    let layout = analysis
        .script_layout(plan, outcome, path)
        .map_err(NoScript::ReadFailed)?;
    match location.and_then(|location| find_missing_file(&layout, &location)) {
        None => Ok(layout),
        // Store paths escape bytes that are not UTF-8 as `\xNN`.
        Some(name) if name.contains("\\x") => Err(NoScript::Unavailable(format!(
            "the name of {name} is not in UTF-8, so a script cannot refer to it"
        ))),
        Some(_) => Err(NoScript::Unavailable(
            "this is only a part of a store, but a script needs the complete store".to_owned(),
        )),
    }
}

/// Returns the first file that the script would copy, but that is not on disk below `location`.
fn find_missing_file(layout: &CopyLayout<'_>, location: &Path) -> Option<String> {
    for (_, directory) in layout.copied() {
        let folder = location.join(directory.folder.as_str());
        for (path, _) in directory.files.files() {
            if !folder.join(path.as_str()).exists() {
                return Some(path.as_str().to_owned());
            }
        }
    }
    None
}

/// Returns the store's folder on this host, or the folder above its directories. Returns `None` if
/// the store came from an archive.
fn store_location(args: &CommonArgs, opened: &OpenedStore) -> Option<PathBuf> {
    let mut folder = args.input_root();
    if !opened.store.has_several_directories() {
        folder.extend(args.options.store.as_ref().or(opened.stores.first()));
    }
    folder.is_dir().then(|| folder.canonicalize().ok())?
}
