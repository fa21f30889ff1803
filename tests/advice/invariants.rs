//! Rules that hold for the recorded stores, and that need no broker to judge. `failed_reads` has
//! the rule for unreadable files.

use crate::cli::screen::checked_screen;
use crate::support::incidents::incident;
use crate::support::scratch::stdout;
use crate::support::scratch::{Scratch, cases, list};
use crate::view::figures::figures_agree;
use crate::view::missing_values::no_text_has_a_missing_value;
use crate::view::pins::problems_agree;
use crate::view::tracks::diagrams_agree;
use fixtures::sampling::{is_complete, sample, step};
use rayon::prelude::*;
use serde_json::Value;
use std::fs;
use storescope_engine::AssessmentScope;
use storescope_engine::{Analysis, input};
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::salvage::ExportSelection;
use storescope_model::edit::{self, Edit};
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::losses::Loss;
use storescope_model::result::plan::Plan;

/// 2026-12-26T13:45Z, shortly after the newest store was written.
const STARTUP_TIME_MS: i64 = 1_798_292_700_000;

/// These stores take longer than all others together, and have their own tests. They are included
/// if `EVERY` is set.
const SLOW_STORES: [&str; 2] = [
    "rocketmq-restarted-after-zeroed-page",
    "rocketmq-three-gib-no-queues",
];

/// A rule returns whether it applies to the store, or how the store breaks it.
type Verdict = Result<bool, String>;

pub fn analyse(store: &Scratch) -> Analysis {
    let opened = input::open(list(&store.store));
    let options = RecoveryOptions {
        at: Some(STARTUP_TIME_MS),
        ..RecoveryOptions::default()
    };
    Analysis::new(opened, &options, AssessmentScope::default())
}

fn action(analysis: &Analysis) -> AdvisedAction {
    analysis.outcome(&mut drop).unwrap().advice.unwrap().action
}

fn unrepaired(analysis: &Analysis) -> &Plan {
    let mut plans = analysis.plans(&mut drop).unwrap().iter();
    plans.find(|plan| plan.is_unrepaired()).unwrap()
}

/// Unless the advice is to start, neither `recover` nor `check` exits with 0.
fn status_agrees_with_advice(store: &Scratch, analysis: &Analysis) -> Verdict {
    let advised = action(analysis);
    if advised == AdvisedAction::Start {
        return Ok(false);
    }
    for call in ["recover --json", "check --json"] {
        let output = store.run(call);
        let answer: Value = serde_json::from_slice(&output.stdout).unwrap();
        let action = &answer["advice"]["action"];
        if output.status.success() || action != advised.as_str() {
            return Err(format!("{call} advises {action} with {}", output.status));
        }
    }
    Ok(true)
}

/// The repaired store starts and needs no further repair. Its new losses and the plan's fillers are
/// within the promise. The promise can be higher, because it also counts messages of which the
/// repair leaves no trace, such as those of a torn tail.
fn repair_keeps_its_promise(analysis: &Analysis) -> Verdict {
    if action(analysis) != AdvisedAction::Repair {
        return Ok(false);
    }
    let plan = &analysis.plans(&mut drop).unwrap()[0];
    let steps: Vec<Edit> = plan.steps().cloned().collect();
    let broker = &analysis.startup(&mut drop).unwrap().outcome.broker;
    let mut options = analysis.options().clone();
    options.release = Some(broker.release_option(&broker.release));
    for step in &steps {
        if let Edit::Set { setting, value } = step {
            options.settings.insert(setting.clone(), value.clone());
        }
    }
    let mut opened = input::open(analysis.store().emptied());
    (opened.store, opened.findings) = (edit::apply(analysis.store(), &steps).unwrap(), Vec::new());
    let repaired = Analysis::new(opened, &options, AssessmentScope::default());
    let after = unrepaired(&repaired);
    let (lost, promised) = (after.user_lost_apart_from_passed(), plan.expect.user_lost());
    let is_verified = plan.notes.iter().all(|note| note.id != "plan-unverified");
    if !is_verified
        || !after.is_served()
        || action(&repaired) == AdvisedAction::Repair
        || lost > promised
    {
        return Err(format!(
            "the repaired store needs {:?}, and loses {lost:?} for {promised:?}",
            action(&repaired)
        ));
    }
    Ok(true)
}

/// `export --lost` has a message for each intact user message that is lost. It may also rescue a
/// destroyed one from another copy.
fn export_accounts_for_losses(analysis: &Analysis) -> Verdict {
    let (mut intact, mut lost, mut exported) = (0, 0, 0);
    let count = &mut |loss: Loss| {
        if loss.is_user_message() && loss.fate.is_loss() {
            lost += loss.messages();
            intact += if loss.readable { loss.messages() } else { 0 };
        }
    };
    analysis.losses(count, &mut drop).unwrap();
    // An export also has the messages that an earlier startup truncated.
    if intact == 0 || analysis.outcome(&mut drop).unwrap().was_truncated_earlier() {
        return Ok(false);
    }
    let selection = ExportSelection {
        only_lost: true,
        ..ExportSelection::default()
    };
    analysis
        .export(&selection, &mut |_| exported += 1, &mut drop)
        .unwrap();
    if !(intact..=lost).contains(&exported) {
        return Err(format!(
            "{exported} messages are exported for {intact} intact ones"
        ));
    }
    Ok(true)
}

/// This rule changes the store and reverts it, so it comes last.
#[cfg(target_os = "linux")]
fn every_way_to_repair_agrees(store: &Scratch, analysis: &Analysis) -> Verdict {
    if action(analysis) != AdvisedAction::Repair {
        return Ok(false);
    }
    crate::cli::repair::all_ways_agree(store, analysis).map(|()| true)
}

/// One test applies all rules, so that each store is unpacked and analysed once.
#[test]
fn screen_status_repair_export_and_figures_hold_for_the_recorded_stores() {
    let archives = fs::read_dir(cases().join("incidents")).unwrap();
    let mut names: Vec<String> = archives
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .filter_map(|name| Some(name.split_once(".tar.")?.0.to_owned()))
        .filter(|name| is_complete() || !SLOW_STORES.contains(&name.as_str()))
        .collect();
    assert!(names.len() >= 12, "{names:?}");
    names.sort();
    let names = sample(names, 3);
    let judge = |name: &String| {
        let store = incident(name).with("--at 2026-12-26T13:45Z");
        let analysis = analyse(&store);
        let screen = checked_screen(name, &store, "en");
        let commands = |text: &str| text.matches("  storescope ").count().min(1);
        let chinese = checked_screen(name, &store, "zh");
        assert_eq!(commands(&chinese), commands(&screen), "{name}: {chinese}");
        let verdicts = [
            status_agrees_with_advice(&store, &analysis),
            no_text_has_a_missing_value(&analysis),
            diagrams_agree(&analysis),
            repair_keeps_its_promise(&analysis),
            export_accounts_for_losses(&analysis),
            figures_agree(stdout(&store.run("recover --verbose")), &analysis),
            problems_agree(&analysis),
            #[cfg(target_os = "linux")]
            every_way_to_repair_agrees(&store, &analysis),
        ];
        verdicts.map(|verdict| verdict.map_err(|broken| format!("{name}: {broken}")))
    };
    let verdicts: Vec<_> = names.par_iter().map(judge).collect();
    let broken: Vec<_> = verdicts
        .iter()
        .flatten()
        .filter_map(|verdict| verdict.as_ref().err())
        .collect();
    assert!(broken.is_empty(), "{broken:#?}");
    for rule in 0..verdicts[0].len() {
        let applied = verdicts
            .iter()
            .filter(|verdicts| verdicts[rule] == Ok(true));
        assert!(
            applied.count() >= 10 / step(3),
            "rule {rule} applies to too few stores"
        );
    }
}
