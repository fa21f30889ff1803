//! Plans in words: what to do, what comes of it, and what it costs.

use super::{Tone, losses};
use crate::broker::Asked;
use crate::facts;
use crate::language::{Language, Sentence};
use crate::recovery::edit::Edit;
use crate::recovery::plan::{Expected, Plan, Remedy};

/// What to do: a sentence for each remedy and setting; one alone where nothing is to be done.
pub fn to_do(plan: &Plan, language: Language) -> Vec<Sentence> {
    if plan.is_as_it_is() {
        return vec![language.sentence("plan.as-it-is", &facts! {})];
    }
    let remedies = plan.remedies.iter();
    let remedies = remedies.map(|remedy| to_do_alone(remedy, language));
    remedies.chain(settings(plan, language)).collect()
}

pub fn to_do_alone(remedy: &Remedy, language: Language) -> Sentence {
    let written = remedy.edits.iter().map(|edit| match edit {
        Edit::Write { bytes, .. } => bytes.0.len(),
        _ => 0,
    });
    let facts = facts! {
        names = names(&remedy.edits, language),
        bytes = written.fold(0, usize::saturating_add),
    };
    language.sentence(&format!("remedy.{}", remedy.id), &facts)
}

/// The first of the files that some edits are about, and how many more there are. One that gets another name stands with both.
fn names(edits: &[Edit], language: Language) -> String {
    const MOST: usize = 3;
    let name = |edit: &Edit| match edit {
        Edit::Rename { path, to } => Some(format!("{} → {}", path.as_str(), to.name())),
        other => Some(other.path()?.as_str().to_owned()),
    };
    let mut files: Vec<String> = edits.iter().filter_map(name).collect();
    files.dedup();
    let named = files.get(..MOST).unwrap_or(&files).join(", ");
    match files.len().saturating_sub(MOST) {
        0 => named,
        more => language.plain("plan.more-files", &facts! { names = named, n = more }),
    }
}

/// The files that some edits are about, each once.
pub fn files_of(edits: &[Edit]) -> Vec<&str> {
    let mut files: Vec<&str> = edits
        .iter()
        .filter_map(|edit| Some(edit.path()?.as_str()))
        .collect();
    files.dedup();
    files
}

/// What to ask for, so that the store is opened with these steps done, and started with the settings among them.
pub fn asked<'e>(steps: impl Iterator<Item = &'e Edit>, as_it_is: &Asked) -> Asked {
    let mut asked = as_it_is.clone();
    for step in steps {
        match step {
            Edit::Set { setting, value } => {
                asked.settings.insert(setting.clone(), value.clone());
            }
            other => asked.edits.push(other.clone()),
        }
    }
    asked
}

/// With which settings the broker is to be started.
pub fn settings(plan: &Plan, language: Language) -> Vec<Sentence> {
    let settings = plan.steps().filter_map(|step| match step {
        Edit::Set { setting, value } => Some(facts! { setting = setting, value = value }),
        _ => None,
    });
    settings
        .map(|facts| language.sentence("plan.setting", &facts))
        .collect()
}

/// What comes of it, beside the start of the store as it is.
pub fn why(plan: &Plan, as_it_is: &Expected, language: Language) -> Vec<Sentence> {
    let expect = &plan.expect;
    let how = expect.losses.map(|losses| losses::kinds(&losses, language));
    let how = how.unwrap_or_default();
    let mut sentences = vec![match (expect.starts, expect.lost(), as_it_is.lost()) {
        (false, ..) => language.sentence("plan.why.no-start", &facts! {}),
        (true, Some(0), _) => language.sentence("plan.why.none-lost", &facts! {}),
        (true, Some(lost), Some(otherwise)) if lost < otherwise => {
            let saved = otherwise.saturating_sub(lost);
            language.sentence(
                "plan.why.saves",
                &facts! { lost = lost, how = how, saved = saved },
            )
        }
        (true, Some(lost), _) => {
            language.sentence("plan.why.lost", &facts! { lost = lost, how = how })
        }
        (true, None, _) => language.sentence("plan.why.restore", &facts! {}),
    }];
    if expect.destroyed > 0 {
        let facts = facts! { n = expect.destroyed };
        let key = match expect.lost() == Some(expect.destroyed) {
            true => "plan.why.destroyed-all",
            false => "plan.why.destroyed",
        };
        sentences.push(language.sentence(key, &facts));
    }
    sentences.extend(plan.elsewhere.iter().map(|(release, lost)| match lost {
        Some(lost) => {
            let facts = facts! { release = release, lost = *lost };
            language.sentence("plan.why.elsewhere", &facts)
        }
        None => language.sentence("plan.why.elsewhere.no-start", &facts! { release = release }),
    }));
    if let Some(lacks) = plan.lacks.as_ref().filter(|_| expect.starts) {
        sentences.push(language.sentence(&format!("lacks.{lacks}"), &facts! {}));
    }
    if expect.blocking() > 0 {
        sentences.push(language.sentence("plan.why.blocking", &facts! { n = expect.blocking() }));
    }
    let kept = as_it_is.index_lost.saturating_sub(expect.index_lost);
    if kept > 0 && expect.losses.is_some() {
        sentences.push(language.sentence("plan.why.keeps-index", &facts! { n = kept }));
    }
    if expect.lost_by_crash > 0 {
        let facts = facts! { lost = expect.lost_by_crash };
        sentences.push(language.sentence("plan.why.crash", &facts));
    }
    sentences
}

/// Why one would choose a way that loses no less than a better one: its start has less to read.
pub fn quicker(plan: &Plan, plans: &[Plan], language: Language) -> Option<Sentence> {
    let best = plans.iter().find(|plan| !plan.needs_a_backup())?;
    let (read, otherwise) = (plan.expect.bytes_read, best.expect.bytes_read);
    let is_as_good = plan != best && plan.is_served() && plan.expect.lost() == best.expect.lost();
    let facts = facts! { bytes = read, otherwise = otherwise };
    (is_as_good && read < otherwise).then(|| language.sentence("plan.why.quicker", &facts))
}

/// The first of those that can be tried here and are better than to start the store as it is: fewer messages lost, or fewer in the way.
pub fn better(plans: &[Plan]) -> Option<&Plan> {
    let best = plans.iter().find(|plan| !plan.needs_a_backup())?;
    let as_it_is = plans.iter().find(|plan| plan.is_as_it_is())?;
    let cost = |plan: &Plan| {
        let expect = &plan.expect;
        (
            !plan.is_served(),
            expect.lost(),
            plan.lacks.is_some(),
            expect.blocking(),
            expect.lost_by_crash,
        )
    };
    (cost(best) < cost(as_it_is)).then_some(best)
}

/// How many messages the better way saves, if there is one.
pub fn saved(plans: &[Plan]) -> Option<u64> {
    let lost = |plan: &Plan| plan.expect.lost().unwrap_or(0);
    let as_it_is = plans.iter().find(|plan| plan.is_as_it_is())?;
    let saved = lost(as_it_is).saturating_sub(lost(better(plans)?));
    Some(saved).filter(|saved| *saved > 0)
}

/// What to do next, where something is better than a start.
pub fn next(plans: &[Plan], language: Language) -> Option<Sentence> {
    let as_it_is = plans.iter().find(|plan| plan.is_as_it_is())?;
    let better = better(plans)?;
    let lost = better.expect.lost().unwrap_or(0);
    let saved = saved(plans).unwrap_or(0);
    let key = match (as_it_is.expect.starts, saved) {
        (false, _) => "plan.next.starts",
        (true, 0) if as_it_is.expect.lost_by_crash > 0 => "plan.next.lasts",
        (true, 0) => "plan.next.passes",
        (true, _) => "plan.next.saves",
    };
    Some(language.sentence(key, &facts! { lost = lost, saved = saved }))
}

/// What to do next for somebody who has no page at hand that shows the plans: what needs a backup, else the better way, in full.
pub fn in_full(plans: &[Plan], language: Language) -> Option<Sentence> {
    let all = |first: Sentence, plan| {
        to_do(plan, language)
            .into_iter()
            .fold(first, Sentence::then)
    };
    let say = |key| language.sentence(key, &facts! {});
    let better = next(plans, language)?.then(say("plan.change"));
    let better = all(better, self::better(plans)?).then(say("plan.then"));
    let elsewhere = plans.iter().find(|plan| plan.needs_a_backup());
    Some(match elsewhere {
        Some(plan) => all(Sentence::default(), plan)
            .then(say("plan.else"))
            .then(better),
        None => better,
    })
}

/// What comes of a plan in two words, and how it is to look.
pub fn result(plan: &Plan, language: Language) -> (Sentence, Tone) {
    match (plan.expect.starts, plan.expect.lost()) {
        (false, _) => (
            language.sentence("plan.result.no-start", &facts! {}),
            Tone::Lost,
        ),
        (true, None) => (
            language.sentence("plan.result.unknown", &facts! {}),
            Tone::Plain,
        ),
        (true, Some(lost)) => {
            let tone = if lost == 0 {
                Tone::Verified
            } else {
                Tone::Lost
            };
            let facts = facts! { lost = lost };
            (language.sentence("plan.result.lost", &facts), tone)
        }
    }
}

/// How much of what the worst plan loses this one loses as well, of 100, rounded up: one message is seen. `None` where nobody knows, or
/// nothing is at stake.
pub fn percent_lost(plan: &Plan, plans: &[Plan]) -> Option<u64> {
    let lost = |plan: &Plan| plan.expect.lost();
    let most = plans.iter().filter_map(lost).max()?;
    let nearly_one = most.saturating_sub(1);
    let hundredfold = lost(plan)?.saturating_mul(100);
    hundredfold.saturating_add(nearly_one).checked_div(most)
}

/// What each remedy costs, where it costs anything here.
pub fn price(plan: &Plan, language: Language) -> Vec<Sentence> {
    let expect = &plan.expect;
    let ids = plan.remedies.iter().map(|remedy| remedy.id.as_str());
    let costs = |id: &&str| match *id {
        // Without a gap nothing moves up.
        "queues-anew" | "queues-whole" | "extension-anew" => expect.lost() != Some(0),
        other => language.find(&format!("price.{other}")).is_some(),
    };
    let of_remedies = ids
        .filter(costs)
        .map(|id| language.sentence(&format!("price.{id}"), &facts! {}));
    let of_index = (expect.index_lost > 0).then(|| {
        let facts = facts! { entries = expect.index_lost };
        language.sentence("price.index-lost", &facts)
    });
    let twice = expect.delivered_twice.filter(|messages| *messages > 0);
    let twice = twice.map(|messages| {
        language.sentence("price.delivered-twice", &facts! { messages = messages })
    });
    of_remedies.chain(of_index).chain(twice).collect()
}

/// What would let the start read less than it does as the store is, and lose no more.
pub fn shorter(plans: &[Plan], language: Language) -> Option<Sentence> {
    let as_it_is = &plans.iter().find(|plan| plan.is_as_it_is())?.expect;
    let loses_no_more = |expect: &Expected| {
        expect
            .lost()
            .is_some_and(|lost| Some(lost) <= as_it_is.lost())
    };
    let shortest = plans
        .iter()
        .filter(|plan| plan.lacks.is_none() && loses_no_more(&plan.expect))
        .min_by_key(|plan| plan.expect.bytes_read)?;
    // A few bytes less are no shorter start.
    let nearly_all = as_it_is.bytes_read.saturating_mul(9) / 10;
    if shortest.expect.bytes_read > nearly_all || as_it_is.bytes_read == 0 {
        return None;
    }
    let facts = facts! { bytes = shortest.expect.bytes_read, otherwise = as_it_is.bytes_read };
    let says = language.sentence("how-long.shorter", &facts);
    Some(
        to_do(shortest, language)
            .into_iter()
            .fold(says, Sentence::then),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recovery::losses::LossCount;
    use crate::store::StorePath;

    fn plan(steps: Vec<Edit>, starts: bool, lost: Option<u64>) -> Plan {
        let losses = lost.map(|cut| LossCount {
            cut,
            ..LossCount::default()
        });
        let remedies = match steps.is_empty() {
            true => Vec::new(),
            false => vec![Remedy::new("bridge", steps)],
        };
        Plan {
            remedies,
            expect: Expected {
                starts,
                losses,
                rebuilt: 0,
                index_lost: 0,
                bytes_read: 0,
                delivered_twice: lost.map(|_| 0),
                lost_by_crash: 0,
                destroyed: 0,
            },
            lacks: None,
            elsewhere: Vec::new(),
            log: Vec::new(),
        }
    }

    fn without(name: &str) -> Vec<Edit> {
        vec![Edit::delete(StorePath::new(name))]
    }

    fn from_backup() -> Plan {
        let path = StorePath::new("commitlog/0");
        plan(vec![Edit::Restore { path }], true, None)
    }

    #[test]
    fn the_next_step_is_the_best_plan_that_can_be_tried() {
        let plans = [
            from_backup(),
            plan(without("abort"), true, Some(1)),
            plan(Vec::new(), true, Some(49)),
        ];
        assert_eq!(better(&plans), Some(&plans[1]));
        let next = next(&plans, Language::English).unwrap().to_string();
        assert!(next.contains("keeps 48 more"), "{next}");
        assert_eq!(percent_lost(&plans[0], &plans), None);
        assert_eq!(percent_lost(&plans[1], &plans), Some(3));
        assert_eq!(percent_lost(&plans[2], &plans), Some(100));
    }

    /// Any plan is better than a broker that does not start.
    #[test]
    fn a_store_that_does_not_start_has_a_next_step() {
        let plans = [
            plan(without("index"), true, Some(7)),
            plan(Vec::new(), false, None),
        ];
        assert_eq!(better(&plans), Some(&plans[0]));
    }

    #[test]
    fn where_nothing_saves_more_the_store_is_started_as_it_is() {
        let plans = [from_backup(), plan(Vec::new(), true, Some(1))];
        assert_eq!(better(&plans), None);
        assert_eq!(next(&plans, Language::English), None);
        assert_eq!(
            better(&[plan(Vec::new(), true, Some(0))]),
            None,
            "nothing to save"
        );
    }
}
