//! Describes repair plans: their steps, their results and their side effects.

use super::losses;
use crate::Tone;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::StorePath;
use storescope_language::{Language, Sentence, keys, numbers};
use storescope_model::Finding;
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::result::plan::{ExpectedPlanResult, Plan, Repair};

/// Returns the instructions of a plan, with one sentence for each repair and setting. A plan
/// without changes gets a single sentence.
pub fn instructions(plan: &Plan, language: Language) -> Vec<Sentence> {
    if plan.is_unrepaired() {
        return vec![language.sentence(keys::PLAN_AS_IT_IS, &facts! {})];
    }
    let remedies = plan.remedies.iter();
    let remedies = remedies.map(|remedy| repair_instruction(remedy, language));
    remedies.chain(describe_settings(plan, language)).collect()
}

/// Returns the instruction for one repair.
pub fn repair_instruction(remedy: &Repair, language: Language) -> Sentence {
    let edits = Vec::from_iter(&remedy.edits);
    repair_text(&format!("remedy.{}", remedy.id), &edits, None, language)
}

/// Returns a clause for each different change that `plan` makes to the files.
pub(crate) fn changes_to_files(plan: &Plan, language: Language) -> Vec<String> {
    let mut changes: Vec<(String, Vec<&Edit>)> = Vec::new();
    for repair in &plan.remedies {
        let key = format!("change.{}", repair.id);
        let template = language.find(&key);
        match (changes.iter_mut()).find(|(other, _)| language.find(other) == template) {
            Some((_, edits)) => edits.extend(&repair.edits),
            None => changes.extend(template.map(|_| (key, Vec::from_iter(&repair.edits)))),
        }
    }
    let note = plan
        .notes
        .iter()
        .find(|it| it.is(FindingRole::DeliversUnread));
    let unread = note.and_then(Finding::affected_messages);
    let clause = |(key, edits): (String, Vec<&Edit>)| repair_text(&key, &edits, unread, language);
    changes
        .into_iter()
        .map(|it| clause(it).to_string())
        .collect()
}

/// `unread` counts the stored messages that groups receive because the plan lowers their offsets.
fn repair_text(key: &str, edits: &[&Edit], unread: Option<u64>, language: Language) -> Sentence {
    let written = edits.iter().map(|edit| match edit {
        Edit::Write { bytes, .. } => bytes.0.len(),
        _ => 0,
    });
    let bytes = written.fold(0, usize::saturating_add);
    let mut facts = facts! { names = list_changed_files(edits, language), bytes = bytes };
    facts.extend((bytes > 0).then(|| ("written".into(), bytes.into())));
    facts.extend(unread.map(|n| ("unread".into(), n.into())));
    language.sentence(key, &facts)
}

/// Lists the first files that `edits` change, and says how many more there are. A renamed file is
/// shown with both names, and a moved one by both folders.
fn list_changed_files(edits: &[&Edit], language: Language) -> String {
    const MAX_NAMED_FILES: usize = 3;
    let is_emptied = |folder: &StorePath| {
        let moves_out =
            |edit: &Edit| matches!(edit, Edit::Rename { path, .. } if path.below(folder).is_some());
        edits.iter().copied().any(moves_out)
    };
    let name = |edit: &Edit| match edit {
        Edit::Rename { path, to } if path.parent() != to.parent() => {
            Some(format!("{} → {}", path.parent(), to.parent()))
        }
        Edit::Delete { path } if is_emptied(path) => None,
        Edit::Rename { path, to } => Some(format!("{} → {}", path.as_str(), to.name())),
        other => Some(other.path()?.as_str().to_owned()),
    };
    let mut files: Vec<String> = edits.iter().copied().filter_map(name).collect();
    files.dedup();
    let named = files.get(..MAX_NAMED_FILES).unwrap_or(&files).join(", ");
    match files.len().saturating_sub(MAX_NAMED_FILES) {
        0 => named,
        more => language.plain(keys::PLAN_MORE_FILES, &facts! { names = named, n = more }),
    }
}

/// Returns the files that `edits` change, without consecutive duplicates.
pub fn changed_files(edits: &[Edit]) -> Vec<&str> {
    let mut files: Vec<&str> = edits
        .iter()
        .filter_map(|edit| Some(edit.path()?.as_str()))
        .collect();
    files.dedup();
    files
}

/// Returns the recovery options `as_it_is` with a plan's edits and settings added.
pub fn options_with_edits<'e>(
    steps: impl Iterator<Item = &'e Edit>,
    as_it_is: &RecoveryOptions,
) -> RecoveryOptions {
    let mut options = as_it_is.clone();
    for step in steps {
        match step {
            Edit::Set { setting, value } => options.override_setting(setting, value),
            other => options.edits.push(other.clone()),
        }
    }
    options
}

/// Describes each setting with which the plan starts the broker.
pub(crate) fn describe_settings(plan: &Plan, language: Language) -> Vec<Sentence> {
    let settings = plan.steps().filter_map(|step| match step {
        Edit::Set { setting, value } => Some(facts! { setting = setting, value = value }),
        _ => None,
    });
    settings
        .map(|facts| language.sentence(keys::PLAN_SETTING, &facts))
        .collect()
}

/// Describes the result of a plan, compared with starting the store as it is.
pub fn describe_result(
    plan: &Plan,
    unrepaired: &ExpectedPlanResult,
    language: Language,
) -> Vec<Sentence> {
    let expect = &plan.expect;
    let mut sentences = Vec::new();
    if plan.space_release().is_some() {
        sentences.push(language.sentence(keys::PLAN_WHY_FREES_SPACE, &facts! {}));
    }
    if sentences.is_empty() || expect.user_lost() != Some(0) {
        sentences.push(describe_user_result(expect, unrepaired, language));
    }
    sentences.extend(describe_other_losses(expect, language));
    sentences.extend(describe_worse_releases(plan, language));
    if expect.starts
        && let Some(remaining_problem) = &plan.lacks
    {
        let own = language.find_sentence(&format!("lacks.{remaining_problem}"), &facts! {});
        sentences.push(own.unwrap_or_else(|| language.sentence(keys::PLAN_LACKS, &facts! {})));
    }
    sentences.extend(describe_consumer_problems(plan, language));
    // A plan that fails to start or depends on a backup has no losses to compare.
    let has_known_losses = expect.losses.is_some();
    let saved_entries = unrepaired.index_lost.saturating_sub(expect.index_lost);
    if has_known_losses && saved_entries > 0 {
        sentences
            .push(language.sentence(keys::PLAN_WHY_KEEPS_INDEX, &facts! { n = saved_entries }));
    }
    if expect.lost_by_crash > 0 {
        let facts = facts! { lost = expect.lost_by_crash };
        sentences.push(language.sentence(keys::PLAN_WHY_CRASH, &facts));
    }
    sentences
}

/// Describes each other possible release with which the plan loses more or does not start.
fn describe_worse_releases(plan: &Plan, language: Language) -> Vec<Sentence> {
    let describe = |(release, lost): &(String, Option<u64>)| match lost {
        Some(lost) => {
            let facts = facts! { release = release, lost = *lost };
            language.sentence(keys::PLAN_WHY_ELSEWHERE, &facts)
        }
        None => language.sentence(
            keys::PLAN_WHY_ELSEWHERE_NO_START,
            &facts! { release = release },
        ),
    };
    plan.elsewhere.iter().map(describe).collect()
}

/// Says whether the broker starts with a plan, and how many user messages it loses or saves.
fn describe_user_result(
    expect: &ExpectedPlanResult,
    unrepaired: &ExpectedPlanResult,
    language: Language,
) -> Sentence {
    let refetched = expect.losses.unwrap_or_default().refetched_user_messages();
    let saved = messages_saved_by(expect, unrepaired);
    let key = match expect.user_lost() {
        _ if !expect.starts => keys::PLAN_WHY_NO_START,
        None => keys::PLAN_WHY_RESTORE,
        Some(0) if refetched > 0 => keys::PLAN_WHY_REFETCHED,
        Some(0) => keys::PLAN_WHY_NONE_LOST,
        Some(_) if saved > 0 => keys::PLAN_WHY_SAVES,
        Some(_) => keys::PLAN_WHY_LOST,
    };
    let lost = expect.user_lost().unwrap_or(0);
    let facts = facts! { lost = lost, saved = saved, refetched = refetched };
    language.sentence(key, &facts)
}

/// Describes a plan's lost internal records, its torn tail, and the messages that are destroyed.
fn describe_other_losses(expect: &ExpectedPlanResult, language: Language) -> Vec<Sentence> {
    let count = expect.losses.unwrap_or_default();
    let mut sentences = Vec::new();
    let others = losses::permanently_lost_other_records(count);
    if others > 0 {
        sentences.push(language.sentence(keys::LOSSES_OTHERS, &facts! { others = others }));
    }
    if count.lost() == 0 && count.torn_bytes > 0 {
        sentences.push(losses::describe_torn_tail(&count, language));
    }
    if expect.destroyed > 0 {
        let key = if expect.permanently_lost() == Some(expect.destroyed) {
            keys::PLAN_WHY_DESTROYED_ALL
        } else {
            keys::PLAN_WHY_DESTROYED
        };
        sentences.push(language.sentence(key, &facts! { n = expect.destroyed }));
    }
    sentences
}

/// Returns a sentence for each count that is not zero. Each count comes with its text key.
fn describe_counts(counts: &[(&str, u64)], language: Language) -> Vec<Sentence> {
    let positive = counts.iter().filter(|(_, count)| *count > 0);
    positive
        .map(|(key, count)| language.sentence(key, &facts! { n = *count }))
        .collect()
}

/// Describes the effects of a plan that block consumers or deliver aborted records to them.
pub(crate) fn describe_consumer_problems(plan: &Plan, language: Language) -> Vec<Sentence> {
    let effects = plan.expect.effects.unwrap_or_default();
    let counts = [
        (keys::PLAN_WHY_BLOCKING, plan.expect.decoder_failures()),
        (keys::EFFECT_TRANSACTIONS_STUCK, effects.transactions_stuck),
        (keys::EFFECT_ABORTED_DELIVERED, effects.aborted_delivered),
    ];
    describe_counts(&counts, language)
}

/// Describes the side effects of a plan, each with its count, except for those that
/// `describe_consumer_problems` covers.
fn describe_side_effects(plan: &Plan, language: Language) -> Vec<Sentence> {
    let effects = plan.expect.effects.unwrap_or_default();
    let counts = [
        (
            keys::EFFECT_REDELIVERED,
            plan.expect.delivered_twice.unwrap_or(0),
        ),
        (keys::EFFECT_DELIVERED_EARLY, effects.delivered_early),
        (keys::EFFECT_COMMITTED_HIDDEN, effects.committed_hidden),
        (
            keys::EFFECT_TRANSACTIONS_CHANGED,
            effects.transactions_changed,
        ),
        (keys::EFFECT_OFFSETS_SHIFTED, effects.offsets_shifted),
        (
            keys::EFFECT_INTERNAL_OFFSETS_SHIFTED,
            effects.internal_offsets_shifted,
        ),
        (keys::EFFECT_FILLERS, effects.fillers),
        (keys::EFFECT_REPLICAS_DIVERGE, effects.replicas_diverge),
        (keys::EFFECT_METADATA_LOST, effects.metadata_lost),
    ];
    let mut sentences = describe_counts(&counts, language);
    let deleted_count = effects.deleted_by_retention;
    if deleted_count > 0 {
        sentences.push(describe_retention_effect(plan, deleted_count, language));
    }
    sentences
}

/// Says how many messages retention deletes, with the settings that prevent it if there are any.
fn describe_retention_effect(plan: &Plan, deleted_count: u64, language: Language) -> Sentence {
    let settings: Vec<String> = plan
        .retention
        .iter()
        .map(|(name, value)| format!("{name}={value}"))
        .collect();
    let facts = facts! { n = deleted_count, settings = settings.join(", ") };
    let key = if settings.is_empty() {
        keys::EFFECT_DELETED_AS_USUAL
    } else {
        keys::EFFECT_DELETED_BY_RETENTION
    };
    language.sentence(key, &facts)
}

/// Says that the broker starts faster with `plan`. Returns `None` unless `plan` reads fewer bytes
/// than the best plan and loses equally many messages.
pub fn describe_faster_startup(
    plan: &Plan,
    plans: &[Plan],
    language: Language,
) -> Option<Sentence> {
    let best = plans.iter().find(|plan| !plan.needs_a_backup())?;
    let (read, otherwise) = (plan.expect.bytes_read, best.expect.bytes_read);
    let is_as_good = plan != best && plan.is_served() && plan.expect.lost() == best.expect.lost();
    let facts = facts! { bytes = read, otherwise = otherwise };
    // A difference that rounding hides would read as "1.92 MiB instead of 1.92 MiB".
    let [shown, other] = [read, otherwise].map(|bytes| numbers::bytes(long_of(bytes)));
    (is_as_good && read < otherwise && shown != other)
        .then(|| language.sentence(keys::PLAN_WHY_QUICKER, &facts))
}

/// Returns the best plan that needs no backup, or `None` if that plan is to start the store
/// unchanged. `plans` are ordered best first.
pub fn best_repair(plans: &[Plan]) -> Option<&Plan> {
    plans
        .iter()
        .find(|plan| !plan.needs_a_backup())
        .filter(|best| !best.is_unrepaired())
}

pub fn messages_saved_by(repair: &ExpectedPlanResult, as_it_is: &ExpectedPlanResult) -> u64 {
    let lost = |expect: &ExpectedPlanResult| expect.user_lost().unwrap_or(0);
    lost(as_it_is).saturating_sub(lost(repair))
}

/// Returns a short label for the result of a plan, and its colour.
pub fn result_label(plan: &Plan, language: Language) -> (Sentence, Tone) {
    match (plan.expect.starts, plan.expect.user_lost()) {
        (false, _) => (
            language.sentence(keys::PLAN_RESULT_NO_START, &facts! {}),
            Tone::Lost,
        ),
        (true, None) => (
            language.sentence(keys::PLAN_RESULT_UNKNOWN, &facts! {}),
            Tone::Plain,
        ),
        (true, Some(lost)) => {
            let tone = if lost == 0 {
                Tone::Verified
            } else {
                Tone::Lost
            };
            let facts = facts! { lost = lost };
            (language.sentence(keys::PLAN_RESULT_LOST, &facts), tone)
        }
    }
}

/// Returns a plan's losses as a percentage of the worst plan's. It is rounded up, so that a single
/// message is visible. Returns `None` if the losses are unknown, or if no plan loses anything.
pub fn percent_lost(plan: &Plan, plans: &[Plan]) -> Option<u64> {
    let lost = |plan: &Plan| plan.expect.user_lost();
    let worst = plans.iter().filter_map(lost).max()?;
    let nearly_one = worst.saturating_sub(1);
    let hundredfold = lost(plan)?.saturating_mul(100);
    hundredfold.saturating_add(nearly_one).checked_div(worst)
}

/// Describes the conditions and the side effects of a plan.
pub fn describe_caveats_and_side_effects(plan: &Plan, language: Language) -> Vec<Sentence> {
    let expect = &plan.expect;
    let notes = plan.notes.iter().map(|note| language.finding(note));
    let keys = plan
        .remedies
        .iter()
        .map(|remedy| format!("price.{}", remedy.id));
    let of_remedies = keys
        .filter(|key| language.find(key).is_some())
        .map(|key| language.sentence(&key, &facts! {}));
    let of_index = (expect.index_lost > 0).then(|| {
        let facts = facts! { entries = expect.index_lost };
        language.sentence(keys::PRICE_INDEX_LOST, &facts)
    });
    let is_unassessed = expect.effects.is_none() && !plan.needs_a_backup();
    let unassessed = is_unassessed.then(|| language.sentence(keys::PRICE_NOT_ASSESSED, &facts! {}));
    notes
        .chain(of_remedies)
        .chain(describe_side_effects(plan, language))
        .chain(of_index)
        .chain(unassessed)
        .collect()
}

/// Describes the plan with which recovery reads the fewest bytes, among those that lose no more
/// messages than starting the store unchanged. Returns `None` if that plan saves less than 10% of
/// the reading.
pub fn describe_fastest_plan(plans: &[Plan], language: Language) -> Option<Sentence> {
    let as_it_is = &Plan::unrepaired(plans)?.expect;
    let loses_no_more = |expect: &ExpectedPlanResult| {
        expect
            .lost()
            .is_some_and(|lost| Some(lost) <= as_it_is.lost())
    };
    let shortest = plans
        .iter()
        .filter(|plan| plan.lacks.is_none() && loses_no_more(&plan.expect))
        .filter(|plan| !plan.has_failed_verification())
        .min_by_key(|plan| plan.expect.bytes_read)?;
    // The plan is only worth mentioning if it reads at least 10% fewer bytes.
    let nearly_all = as_it_is.bytes_read.saturating_mul(9) / 10;
    if shortest.expect.bytes_read > nearly_all || as_it_is.bytes_read == 0 {
        return None;
    }
    let facts = facts! { bytes = shortest.expect.bytes_read, otherwise = as_it_is.bytes_read };
    let intro = language.sentence(keys::HOW_LONG_SHORTER, &facts);
    Some(
        instructions(shortest, language)
            .into_iter()
            .fold(intro, Sentence::then),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_bytes::store::StorePath;
    use storescope_model::result::losses::LossCount;

    fn plan(steps: Vec<Edit>, starts: bool, lost: Option<u64>) -> Plan {
        let losses = lost.map(|cut| LossCount {
            cut,
            ..LossCount::default()
        });
        let remedies = match steps.is_empty() {
            true => Vec::new(),
            false => vec![Repair::new("bridge", steps)],
        };
        Plan {
            remedies,
            expect: ExpectedPlanResult {
                starts,
                losses,
                delivered_twice: lost.map(|_| 0),
                ..ExpectedPlanResult::default()
            },
            ..Plan::default()
        }
    }

    fn delete_edits(name: &str) -> Vec<Edit> {
        vec![Edit::delete(StorePath::new(name))]
    }

    fn from_backup() -> Plan {
        let path = StorePath::new("commitlog/0");
        plan(vec![Edit::Restore { path }], true, None)
    }

    #[test]
    fn the_next_step_is_the_best_plan_that_needs_no_backup() {
        let plans = [
            from_backup(),
            plan(delete_edits("abort"), true, Some(1)),
            plan(Vec::new(), true, Some(49)),
        ];
        assert_eq!(best_repair(&plans), Some(&plans[1]));
        assert_eq!(percent_lost(&plans[0], &plans), None);
        assert_eq!(percent_lost(&plans[1], &plans), Some(3));
        assert_eq!(percent_lost(&plans[2], &plans), Some(100));
    }

    /// Any plan is better than a broker that does not start.
    #[test]
    fn a_store_that_does_not_start_has_a_next_step() {
        let plans = [
            plan(delete_edits("index"), true, Some(7)),
            plan(Vec::new(), false, None),
        ];
        assert_eq!(best_repair(&plans), Some(&plans[0]));
    }

    #[test]
    fn no_repair_is_advised_if_none_saves_more() {
        let plans = [from_backup(), plan(Vec::new(), true, Some(1))];
        assert_eq!(best_repair(&plans), None);
        assert_eq!(
            best_repair(&[plan(Vec::new(), true, Some(0))]),
            None,
            "nothing to save"
        );
    }
}
