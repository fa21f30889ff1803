//! What to do before a start, so that the fewest messages are lost: a search over what a broker's remedies come to.
//!
//! Each way is tried by the same recovery that gives the verdict, on an edited copy in memory, and counted by the same list of losses,
//! against the store as it was dropped. The search begins with doing nothing and takes few remedies before many; it ends as soon as all
//! messages are saved whose bytes are whole, or can be made so, since no more can be. Where something stays lost it ends after
//! [`MOST_TRIED`] starts, each of which reads the log once or twice. Not here: what the remedies are (each broker knows its own), and
//! sentences.

use super::{Untried, with_settings};
use crate::broker::{Asked, Recovered};
use crate::brokers;
use crate::evidence::Evidence;
use crate::recovery::Progress;
use crate::recovery::edit::{self, Edit};
use crate::recovery::losses::{Loss, LossCount};
use crate::recovery::outcome::{EndKind, Outcome, StageName};
use crate::recovery::plan::{Expected, NEVER_READY, Plan, Remedy};
use crate::recovery::trace::{Level, LogLine};
use crate::store::{ReadError, Store, StorePath};
use std::collections::BTreeSet;

/// Files that stop a start are seen to one after the other; a store in which more than so many do is past help.
const MOST_NEEDED: usize = 64;
/// Six remedies can be chosen from in 63 ways; what helps at all helps with two or three of them.
const MOST_TRIED: usize = 32;

/// The ways to start that are worth knowing, the one that saves most first. To start the store as it is, is always among them.
pub fn plans(
    store: &Store,
    started: &Recovered,
    asked: &Asked,
    progress: &mut dyn FnMut(Progress),
) -> Result<Vec<Plan>, Untried> {
    if let Some(told) = Evidence::of(store, asked).and_then(|evidence| evidence.plans.clone()) {
        return Ok(told);
    }
    let used = &started.outcome.broker;
    let others = super::other_courses(store, asked, used);
    // What a remedy writes says nothing of the release that will start.
    let asked = &Asked {
        release: Some(used.asked_as(&used.release)),
        ..asked.clone()
    };
    let mut search = Search {
        found: store,
        asked,
        others: others
            .iter()
            .filter_map(|course| Some(used.asked_as(course.first()?)))
            .collect(),
        progress,
        tried: 0,
        damaged: Some(Vec::new()),
    };
    let mut as_it_is = search.judge(store, started, asked, &[])?;
    as_it_is.plan.expect.lost_by_crash = search.crash(&as_it_is.plan)?.lost;
    let mut needed: Vec<Remedy> = Vec::new();
    let mut base = as_it_is.clone();
    while let Some(remedy) = base.needs.take().filter(|_| needed.len() < MOST_NEEDED) {
        if needed.contains(&remedy) {
            // It was done, and did not help.
            break;
        }
        needed.push(remedy);
        base = search.start(&needed)?;
    }
    let damaged = search.damaged.take().unwrap_or_default();
    let remedies = match search.is_done(&mut base, 0)? {
        true => Vec::new(),
        false => {
            let steps = steps_of(&needed);
            let (edited, asked) = (edit::apply(store, &steps)?, with_settings(asked, &steps));
            brokers::of(store, &asked).remedies(&edited, &asked, &damaged)?
        }
    };
    let lost = base.plan.expect.losses.unwrap_or_default();
    let restored = remedies.iter().map(|remedy| remedy.restores);
    let can_be_saved = restored.fold(lost.readable, u64::saturating_add);
    let least = lost.lost().saturating_sub(can_be_saved);
    let mut tried = vec![as_it_is, base];
    for some in subsets(&remedies).take(MOST_TRIED) {
        let all: Vec<Remedy> = needed.iter().chain(some).cloned().collect();
        let mut way = search.start(&all)?;
        let is_done = search.is_done(&mut way, least)?;
        tried.push(way);
        if is_done {
            break;
        }
    }
    let mut plans = worth_knowing(tried);
    if let Some(best) = plans.first().cloned() {
        // It saves as much, and stands with it.
        if let Some(shorter) = search.shorter(&best)? {
            plans.insert(1, shorter);
        }
    }
    for plan in &mut plans {
        plan.expect.destroyed = least.min(plan.expect.lost().unwrap_or(0));
    }
    let files = brokers::of(store, asked).to_put_back(store, asked, &damaged);
    let saves_all = plans
        .first()
        .is_some_and(|best| best.expect.lost() == Some(0));
    if !files.is_empty() && !saves_all {
        plans.insert(0, from_elsewhere(files));
    }
    Ok(plans)
}

/// What may be done to a copy before a start, for a person to choose from.
pub fn remedies(store: &Store, started: &Recovered, asked: &Asked) -> Result<Vec<Remedy>, Untried> {
    let mut damaged = Vec::new();
    count(store, started, asked, &mut damaged)?;
    Ok(brokers::of(store, asked).remedies(store, asked, &damaged)?)
}

/// How many messages are lost, and those of them whose own bytes are not whole.
fn count(
    found: &Store,
    started: &Recovered,
    asked: &Asked,
    damaged: &mut Vec<Loss>,
) -> Result<Option<LossCount>, ReadError> {
    damaged.clear();
    let keep = &mut |loss: Loss| {
        if loss.fate.is_loss() && !loss.readable {
            damaged.push(loss);
        }
    };
    brokers::losses(found, started, asked, keep, &mut |_| {})
}

/// What is damaged here may be whole there. What comes of it nobody can work out: the files are to be looked at anew.
fn from_elsewhere(files: BTreeSet<StorePath>) -> Plan {
    let edits = files.into_iter().map(|path| Edit::Restore { path });
    Plan {
        remedies: vec![Remedy::new("restore", edits.collect())],
        expect: Expected {
            starts: true,
            losses: None,
            rebuilt: 0,
            index_lost: 0,
            bytes_read: 0,
            delivered_twice: None,
            lost_by_crash: 0,
            destroyed: 0,
        },
        lacks: None,
        elsewhere: Vec::new(),
        log: Vec::new(),
    }
}

#[derive(Default)]
struct Crash {
    /// Bytes, zeros too: what is new stands behind them.
    cut: u64,
    /// Messages more than by the start before it.
    lost: u64,
}

struct Search<'s> {
    found: &'s Store,
    asked: &'s Asked,
    /// One release of each other course that the files allow.
    others: Vec<String>,
    progress: &'s mut dyn FnMut(Progress),
    tried: u64,
    /// The lost messages of the last way whose own bytes are not whole, until the remedies are made of them: there may be millions.
    damaged: Option<Vec<Loss>>,
}

/// A way that was tried.
#[derive(Clone)]
struct Way {
    plan: Plan,
    /// What has to be done as well before the broker serves.
    needs: Option<Remedy>,
}

impl Way {
    /// Nothing whole is lost, and nothing stands in a consumer's way.
    fn is_best(&self, least: u64) -> bool {
        let expect = &self.plan.expect;
        let in_the_way = expect.blocking().saturating_add(expect.lost_by_crash);
        let goes_on = expect.starts && self.plan.lacks.is_none() && in_the_way == 0;
        goes_on && expect.lost().is_some_and(|lost| lost <= least)
    }

    /// The most that it loses under any release that the files allow, as far as that was looked at.
    fn lost(&self) -> u64 {
        let elsewhere = self.plan.elsewhere.iter().map(|(_, lost)| *lost);
        let all = elsewhere.chain([self.plan.expect.lost()]);
        all.map(|lost| lost.unwrap_or(u64::MAX)).max().unwrap_or(0)
    }

    /// The better, the smaller: fewer messages lost, fewer in the way, then less to do.
    fn cost(&self) -> (bool, u64, bool, u64, u64, usize) {
        let expect = &self.plan.expect;
        (
            !self.plan.is_served(),
            self.lost(),
            self.plan.lacks.is_some(),
            expect.blocking(),
            expect.lost_by_crash,
            self.plan.remedies.len(),
        )
    }
}

impl Search<'_> {
    /// Whether no way can be better, whichever release it is that will start.
    fn is_done(&mut self, way: &mut Way, least: u64) -> Result<bool, Untried> {
        if way.is_best(least) && !way.plan.is_as_it_is() {
            way.plan.expect.lost_by_crash = self.crash(&way.plan)?.lost;
        }
        if !way.is_best(least) {
            return Ok(false);
        }
        let steps: Vec<Edit> = way.plan.steps().cloned().collect();
        let edited = edit::apply(self.found, &steps)?;
        for release in &self.others {
            let asked = Asked {
                release: Some(release.clone()),
                ..with_settings(self.asked, &steps)
            };
            let started = brokers::recover(&edited, &asked, false, self.progress)?;
            let losses = brokers::losses(self.found, &started, &asked, &mut drop, &mut |_| {})?;
            let lost = losses.map(LossCount::lost);
            if lost.is_none_or(|lost| lost > least) {
                let broker = &started.outcome.broker;
                let name = format!("{} {}", broker.family, broker.release);
                way.plan.elsewhere.push((name, lost));
            }
        }
        Ok(way.plan.elsewhere.is_empty())
    }

    /// Starts the broker on a copy with these remedies.
    fn start(&mut self, remedies: &[Remedy]) -> Result<Way, Untried> {
        let steps = steps_of(remedies);
        let edited = edit::apply(self.found, &steps)?;
        let asked = with_settings(self.asked, &steps);
        let before = self.tried;
        self.tried = self.tried.saturating_add(1);
        let tell = &mut *self.progress;
        let recovered = brokers::recover(&edited, &asked, false, &mut |one| {
            // How many starts it takes is known when one of them saves all.
            let of = one.of.saturating_mul(before.saturating_add(2));
            let bytes = one.of.saturating_mul(before).saturating_add(one.bytes);
            tell(Progress { bytes, of });
        })?;
        self.judge(&edited, &recovered, &asked, remedies)
    }

    /// The way on which the start reads least of the log, and loses no more than on the best one.
    fn shorter(&mut self, best: &Plan) -> Result<Option<Plan>, Untried> {
        let steps: Vec<Edit> = best.steps().cloned().collect();
        let (edited, asked) = (
            edit::apply(self.found, &steps)?,
            with_settings(self.asked, &steps),
        );
        let least = best.expect.lost().unwrap_or(0);
        let mut shortest: Option<Plan> = None;
        for shortcut in brokers::of(self.found, &asked).shortcuts(&edited, &asked)? {
            if !steps.iter().all(|step| goes_with(step, &shortcut)) {
                continue;
            }
            let mut remedies = best.remedies.clone();
            remedies.push(shortcut);
            let mut way = self.start(&remedies)?;
            let read = shortest.as_ref().unwrap_or(best).expect.bytes_read;
            if way.plan.expect.bytes_read < read
                && self.is_done(&mut way, least)?
                && self.crash(&way.plan)?.cut <= self.crash(best)?.cut
            {
                shortest = Some(way.plan);
            }
        }
        Ok(shortest)
    }

    /// What becomes of the store when the broker crashes behind this start and is started again. What is cut then takes along what is new.
    fn crash(&mut self, plan: &Plan) -> Result<Crash, Untried> {
        let steps: Vec<Edit> = plan.steps().cloned().collect();
        let edited = edit::apply(self.found, &steps)?;
        let asked = with_settings(self.asked, &steps);
        let started = brokers::recover(&edited, &asked, false, self.progress)?;
        let mut stages = started.stages.iter();
        let running = stages.rfind(|stage| stage.name != StageName::Shutdown);
        let Some(running) = running.filter(|_| plan.is_served()) else {
            return Ok(Crash::default());
        };
        let again = brokers::recover(&running.after.to_store(), &asked, false, self.progress)?;
        let losses = brokers::losses(self.found, &again, &asked, &mut drop, &mut |_| {})?;
        let (cut, lost) = (again.outcome.ledger, losses.map_or(0, LossCount::lost));
        let cut = [cut.cut_readable, cut.cut_unreadable, cut.unwritten];
        Ok(Crash {
            cut: cut.iter().map(|part| part.bytes).sum(),
            lost: lost.saturating_sub(plan.expect.lost().unwrap_or(0)),
        })
    }

    fn judge(
        &mut self,
        edited: &Store,
        started: &Recovered,
        asked: &Asked,
        remedies: &[Remedy],
    ) -> Result<Way, Untried> {
        let losses = match &mut self.damaged {
            Some(damaged) => count(self.found, started, asked, damaged)?,
            None => brokers::losses(self.found, started, asked, &mut drop, &mut |_| {})?,
        };
        let outcome = &started.outcome;
        let broker = brokers::of(self.found, asked);
        let needs = broker.needed(edited, asked, outcome);
        let twice = broker.delivered_twice(self.found, edited, started, asked)?;
        let never_ready = (outcome.end.kind == EndKind::Hangs).then(|| NEVER_READY.to_owned());
        let beside = outcome.end.beside.then(|| "beside".to_owned());
        let plan = Plan {
            lacks: never_ready
                .or(beside)
                .or(needs.as_ref().map(|remedy| remedy.id.clone())),
            remedies: remedies.to_vec(),
            expect: Expected {
                starts: outcome.end.is_loaded(),
                losses,
                rebuilt: outcome.counts.rebuilt(),
                index_lost: outcome.counts.index_entries_lost,
                bytes_read: outcome.ledger.read_bytes(),
                delivered_twice: losses.and(twice),
                lost_by_crash: 0,
                destroyed: 0,
            },
            elsewhere: Vec::new(),
            log: loud_lines(outcome),
        };
        Ok(Way { plan, needs })
    }
}

/// The first of the lines in which the broker warns, each kind once.
fn loud_lines(outcome: &Outcome) -> Vec<LogLine> {
    const MOST: usize = 8;
    let lines = outcome.trace.steps.iter().flat_map(|step| &step.log);
    let mut loud: Vec<LogLine> = Vec::new();
    for line in lines.filter(|line| line.level != Level::Info) {
        // Lines of a kind differ in their numbers.
        let kind = |line: &LogLine| line.text.replace(|c: char| c.is_ascii_digit(), "");
        if loud.len() < MOST && !loud.iter().any(|known| kind(known) == kind(line)) {
            loud.push(line.clone());
        }
    }
    loud
}

fn steps_of(remedies: &[Remedy]) -> Vec<Edit> {
    let steps = remedies.iter().flat_map(|remedy| &remedy.edits);
    steps.cloned().collect()
}

/// Whether a shortcut leaves alone what a step is about.
fn goes_with(step: &Edit, shortcut: &Remedy) -> bool {
    let about = |edit: &Edit| edit.path().cloned();
    about(step).is_none() || shortcut.edits.iter().all(|edit| about(edit) != about(step))
}

/// All choices of remedies but none, few before many, and of as many those that come first.
fn subsets(remedies: &[Remedy]) -> impl Iterator<Item = Vec<&Remedy>> {
    let all = 1u32.checked_shl(u32::try_from(remedies.len()).unwrap_or(31));
    let mut choices: Vec<u32> = (1..all.unwrap_or(1)).collect();
    choices.sort_by_key(|choice| choice.count_ones());
    choices.into_iter().map(|choice| {
        let numbered = remedies.iter().enumerate();
        let taken = numbered.filter(move |(no, _)| {
            choice & 1u32.wrapping_shl(u32::try_from(*no).unwrap_or(31)) != 0
        });
        taken.map(|(_, remedy)| remedy).collect()
    })
}

/// The best way; the start as it is; and between them those that ask for less than all better ones.
fn worth_knowing(mut tried: Vec<Way>) -> Vec<Plan> {
    tried.sort_by_key(Way::cost);
    let mut least_to_do = usize::MAX;
    tried.retain(|way| {
        let to_do = way.plan.remedies.len();
        let is_less = to_do < least_to_do;
        least_to_do = least_to_do.min(to_do);
        is_less
    });
    tried.into_iter().map(|way| way.plan).collect()
}
