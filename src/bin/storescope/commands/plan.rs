//! The `plan` command simulates each way to start the broker and lists them, best first. With
//! `--sh` it prints one as a script.

use super::recovery::severe_hazard_lines;
use crate::args::Args;
use crate::exit::{fail, simulation_failed, usage_error};
use crate::progress::with_read_progress;
use crate::terminal::queue_note;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use storescope::Analysis;
use storescope::broker::repaired_copy::CopyLayout;
use storescope::facts;
use storescope::language::{Language, Sentence};
use storescope::recovery::result::advice::{Advice, AdvisedAction};
use storescope::recovery::result::effects::StartupSideEffects;
use storescope::recovery::result::losses::LossCount;
use storescope::recovery::result::outcome::Outcome;
use storescope::recovery::result::plan::{ExpectedPlanResult, Plan};
use storescope::report::script;
use storescope::types::OpenedStore;

use storescope::store::find::end_of_data;
use storescope::store::{ReadError, Store};
use storescope::view_model::advice;
use storescope::view_model::results::{plans as words, startup_time};
use storescope::view_model::summary::{edited_notice, plan_conditions, summary};

/// Prints the repair plans as text or JSON, or one plan as a shell script.
pub fn run(args: &Args, analysis: &Analysis, outcome: &Outcome) -> ExitCode {
    if args.json && args.sh {
        return usage_error("give either --json or --sh");
    }
    let opened = analysis.opened();
    let plans = match with_read_progress(|progress| analysis.plans(progress)) {
        Ok(plans) => plans,
        Err(error) => return simulation_failed(&error),
    };
    let as_it_is = plans.iter().find(|plan| plan.is_unrepaired());
    let Some(as_it_is) = as_it_is.map(|plan| plan.expect) else {
        return fail("recovery of the unmodified store could not be simulated");
    };
    let findings: Vec<String> = severe_hazard_lines(outcome, Language::English).collect();
    let advice = advice::advice_for_json(outcome, Some(plans));
    let is_lossless = as_it_is
        .losses
        .is_some_and(|count| count.lost() == 0 && count.torn_bytes == 0);
    let needs_attention = !findings.is_empty()
        || advice.action != AdvisedAction::Start && advice.action != AdvisedAction::Unknown
        || !advice.depends_on.is_empty()
        || outcome.is_limited();
    let status = match outcome.end.fails() {
        true => 2,
        false => u8::from(!is_lossless || needs_attention),
    };
    if args.json {
        let mut answer = plans_json(plans, &as_it_is);
        answer["advice"] = serde_json::json!(advice);
        if !findings.is_empty() {
            answer["findings"] = findings.into();
        }
        return args.print_result_lines([answer.to_string()], status);
    }
    if args.sh {
        return print_repair_script(args, analysis, outcome, plans, &as_it_is, &advice);
    }
    // A repair needs the store's bytes, which most capsules leave out.
    let has_bytes = opened.has_all_bytes();
    let repair = words::best_repair(plans).filter(|_| has_bytes);
    let is_complete = !opened.stores.is_empty();
    let copied = repair
        .filter(|_| is_complete)
        .map(|_| sparse_copy_size(&opened.store));
    let copied = match copied.transpose() {
        Ok(bytes) => bytes,
        Err(error) => return fail(&error.to_string()),
    };
    let language = args.language;
    let result = summary(outcome, Some(plans), &[], language);
    // If the advice is to repair, omit the summary's suggested fix, because the numbered plans
    // printed below describe the repair.
    let fix = result
        .fix
        .filter(|_| advice.action != AdvisedAction::Repair);
    let with_plan = plans
        .iter()
        .take(1)
        .flat_map(|best| plan_conditions(best, language));
    let with_plan: Vec<Sentence> = with_plan.collect();
    let conditions = result
        .conditions
        .into_iter()
        .filter(|one| !with_plan.contains(one));
    let top = edited_notice(outcome, language)
        .into_iter()
        .chain([result.headline])
        .chain(result.branches);
    let top = top.chain(result.cause).chain(fix).chain(conditions);
    let mut lines: Vec<String> = top.map(|sentence| sentence.to_string()).collect();
    lines.extend(severe_hazard_lines(outcome, language));
    lines.push(String::new());
    lines.extend(plan_lines(args, plans, &as_it_is, copied));
    lines.extend(words::describe_fastest_plan(plans, language).map(|why| why.to_string()));
    lines.push(format!(
        "{} {}",
        language.text("banner.basis"),
        result.basis
    ));
    args.print_wrapped_text(lines, status)
}

fn plans_json(plans: &[Plan], as_it_is: &ExpectedPlanResult) -> serde_json::Value {
    let plans: Vec<_> = plans
        .iter()
        .map(|plan| {
            serde_json::json!({
                "title": join_sentences(&words::instructions(plan, Language::English)),
                "steps": plan.steps().collect::<Vec<_>>(),
                "expect": expected_result_json(plan),
                "why": join_sentences(&words::describe_result(plan, as_it_is, Language::English)),
                "price": join_sentences(&words::describe_caveats_and_side_effects(plan, Language::English)),
            })
        })
        .collect();
    serde_json::json!({ "plans": plans })
}

fn expected_result_json(plan: &Plan) -> serde_json::Value {
    let expect = &plan.expect;
    // A null in the JSON means that the value was not computed.
    let effects = expect.effects.filter(|_| expect.starts);
    let effect = |count: fn(&StartupSideEffects) -> u64| effects.as_ref().map(count);
    serde_json::json!({
        "starts": expect.starts,
        "lost": expect.lost(),
        "blocking": expect.decoder_failures(),
        "goesOn": expect.starts && plan.lacks.is_none(),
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
        "offsetsShifted": effect(|effects| effects.offsets_shifted + effects.internal_offsets_shifted),
        "fillers": effect(|effects| effects.fillers),
        "metadataLost": effect(|effects| effects.metadata_lost),
        "uncountedLosses": effect(|effects| effects.uncounted_losses),
    })
}

fn join_sentences(sentences: &[Sentence]) -> String {
    let words: Vec<String> = sentences.iter().map(Sentence::to_string).collect();
    words.join(" ")
}

/// Returns the size of a sparse copy, which leaves out the zeros at the end of each file.
fn sparse_copy_size(store: &Store) -> Result<u64, ReadError> {
    store
        .files()
        .map(|(path, file)| end_of_data(&**file, 0).map_err(|error| error.in_file(path.as_str())))
        .sum()
}

/// Returns the repair plans as text, numbered as `--plan` expects.
/// `copied` is the number of bytes in a repaired copy, or `None` if no plan can be applied.
fn plan_lines(
    args: &Args,
    plans: &[Plan],
    as_it_is: &ExpectedPlanResult,
    copied: Option<u64>,
) -> Vec<String> {
    let (language, speed) = (args.language, args.speed);
    let mut lines = Vec::new();
    for (number, plan) in (1..).zip(plans) {
        lines.push(format!(
            "{number}. {}",
            join_sentences(&words::describe_result(plan, as_it_is, language))
        ));
        let to_do = words::instructions(plan, language).into_iter();
        lines.extend(to_do.map(|sentence| format!("   - {sentence}")));
        let expect = &plan.expect;
        let work = (expect.starts && !plan.needs_a_backup()).then(|| {
            startup_time::describe_startup_work_and_time(
                expect.bytes_read,
                expect.rebuilt,
                speed,
                language,
            )
        });
        let price = words::describe_caveats_and_side_effects(plan, language)
            .into_iter()
            .chain(work);
        lines.extend(price.map(|sentence| format!("     {sentence}")));
    }
    if let Some((bytes, index)) = copied.zip(plans.iter().position(|plan| !plan.needs_a_backup())) {
        let facts = facts! { n = index + 1, bytes = bytes };
        lines.push(language.plain("screen.apply", &facts));
    }
    lines
}

/// Prints the script for the plan that `--plan` names, or else for the best one that needs no
/// backup.
fn print_repair_script(
    args: &Args,
    analysis: &Analysis,
    outcome: &Outcome,
    plans: &[Plan],
    as_it_is: &ExpectedPlanResult,
    advice: &Advice,
) -> ExitCode {
    let plan = match args.plan {
        Some(number) => plans.get(number - 1),
        None => plans.iter().find(|plan| !plan.needs_a_backup()),
    };
    let Some(plan) = plan else {
        return usage_error(&format!("--plan takes a number from 1 to {}", plans.len()));
    };
    if plan.needs_a_backup() {
        return fail("this plan needs a backup or a replica, so there is no script");
    }
    if advice.action != AdvisedAction::Repair && !outcome.end.fails() {
        queue_note(&advice.sentence);
    }
    if plan.is_unrepaired() && outcome.end.fails() {
        queue_note("there is no script, because no known repair lets the broker start");
        return ExitCode::from(2);
    }
    if plan.is_unrepaired() {
        queue_note("this plan changes no file, so there is no script");
        return ExitCode::from(u8::from(as_it_is.lost() != Some(0)));
    }
    let layout = match script_layout(args, analysis, plan) {
        Ok(layout) => layout,
        Err(NoScript::Unread(error)) => return fail(&error.to_string()),
        Err(NoScript::Unavailable(why)) => return fail(&why),
    };
    let location = store_location(args, analysis.opened());
    let location = location.as_deref().and_then(Path::to_str);
    match script::script_for_layout(
        plan,
        as_it_is,
        location,
        &layout,
        args.language,
        &mut |_| {},
    ) {
        Ok(script) => {
            let script = script.with_notice(edited_notice(outcome, args.language));
            args.print_result_lines(script.text.lines(), 0)
        }
        Err(error) => fail(&error.to_string()),
    }
}

/// The reason why no repair script can be written.
enum NoScript {
    Unread(ReadError),
    Unavailable(String),
}

/// Returns the directories that the script for a plan copies. A script needs every one of their
/// files on disk.
fn script_layout<'s>(
    args: &Args,
    analysis: &'s Analysis,
    plan: &Plan,
) -> Result<CopyLayout<'s>, NoScript> {
    let location = store_location(args, analysis.opened());
    let path = location.as_deref().and_then(Path::to_str);
    let layout = analysis.copy_layout(plan, path).map_err(NoScript::Unread)?;
    let missing = location.and_then(|location| {
        layout.copied().find_map(|(_, directory)| {
            let folder = location.join(directory.folder.as_str());
            let mut files = directory.files.files().map(|(path, _)| path.as_str());
            files.find(|path| !folder.join(path).exists())
        })
    });
    match missing {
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

/// Returns the store's folder on this host, or the folder above its directories. Returns `None` if
/// the store came from an archive.
fn store_location(args: &Args, opened: &OpenedStore) -> Option<PathBuf> {
    let mut folder = args.input_root();
    if !opened.store.has_several_directories() {
        folder.extend(args.options.store.as_ref().or(opened.stores.first()));
    }
    folder.is_dir().then(|| folder.canonicalize().ok())?
}
