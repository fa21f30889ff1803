//! Divides the copies of each log at the same offsets, until their digests can be compared.
//!
//! The first cuts are the bounds of all runs. The range between two cuts is a *cell*. Copies of one
//! history then agree in every cell that they share, and any other cell is divided further.

use super::estimate;
use super::index::{Cuts, is_cut_between};
use super::peer::{Peer, Reply, Request, Result, ask_each, garbled};
use super::summary::{LogSummary, Run};
use super::survey::SharedLog;
use std::collections::BTreeMap;
use std::iter::once;

/// The number of parts into which a cell is divided.
const FAN_OUT: u64 = 16;
/// If more cells differ, the copies have forked, and only the ends of each fork are searched for.
const MAX_DIFFERING_CELLS: usize = 256;
/// This many divisions reach single offsets from any range.
const MAX_ROUNDS: usize = 20;

pub(super) fn align(logs: &mut [SharedLog], peers: &mut [&mut dyn Peer]) -> Result<()> {
    let is_saved: Vec<bool> = peers.iter().map(|peer| peer.is_saved()).collect();
    for log in logs.iter_mut() {
        let mut copies = log.copies.iter();
        log.is_estimated =
            copies.len() > 1 && copies.any(|copy| is_saved.get(copy.node) == Some(&true));
    }
    read_as_far_back_as_any(logs, peers)?;
    let mut new_cuts: Vec<Cuts> = logs.iter().map(first_cuts).collect();
    for _ in 0..MAX_ROUNDS {
        let mut requests = Requests::new();
        for (log, new) in logs.iter_mut().zip(&new_cuts) {
            log.cuts.extend(new);
            let is_divided = |run: &Run| {
                run.entries > 1 && is_cut_between(new, run.offset, run.end.saturating_sub(1))
            };
            request(&mut requests, log, i64::MAX, |copy| {
                copy.runs.iter().any(is_divided)
            });
        }
        divide(logs, peers, requests)?;
        new_cuts = logs.iter().map(finer_cuts).collect();
        if new_cuts.iter().all(Cuts::is_empty) {
            break;
        }
    }
    logs.iter_mut()
        .filter(|log| log.is_estimated)
        .for_each(estimate::align);
    Ok(())
}

/// What to ask of each node.
type Requests = BTreeMap<usize, BTreeMap<String, (i64, Cuts)>>;

fn request(
    requests: &mut Requests,
    log: &SharedLog,
    from: i64,
    is_asked: impl Fn(&LogSummary) -> bool,
) {
    for copy in log.copies.iter().filter(|copy| is_asked(&copy.log)) {
        let of_node = requests.entry(copy.node).or_default();
        of_node.insert(log.name.clone(), (from, log.cuts.clone()));
    }
}

/// Of a large log, each node has read only what its own startup affects. All must read as much, and
/// also from before any damage that one of them finds on the way.
fn read_as_far_back_as_any(logs: &mut [SharedLog], peers: &mut [&mut dyn Peer]) -> Result<()> {
    for _ in 0..MAX_ROUNDS {
        let mut requests = Requests::new();
        for log in logs.iter() {
            let needed = log.copies.iter().flat_map(|copy| {
                let start = copy.log.read_from.unwrap_or(copy.log.start());
                let mut ends = once(start)
                    .chain(copy.log.runs.iter().map(|run| run.end))
                    .zip(&copy.log.runs);
                let damage = ends.find(|(_, run)| run.follows_damage).map(|(end, _)| end);
                once(copy.log.affected_from.unwrap_or(copy.log.start()))
                    .chain(damage)
                    .chain(log.lost_start_of(copy))
            });
            let from = needed.min().unwrap_or(i64::MAX);
            request(&mut requests, log, from, |copy| copy.read_from > Some(from));
        }
        if requests.is_empty() {
            break;
        }
        divide(logs, peers, requests)?;
    }
    Ok(())
}

fn divide(
    logs: &mut [SharedLog],
    peers: &mut [&mut dyn Peer],
    mut requests: Requests,
) -> Result<()> {
    requests.retain(|node, _| peers.get(*node).is_some_and(|peer| !peer.is_saved()));
    let mut divided = BTreeMap::new();
    for (node, reply) in ask_each(peers, |node| requests.remove(&node).map(Request::Divide))? {
        match reply {
            Reply::Logs(logs) if logs.values().all(LogSummary::is_well_formed) => {
                divided.insert(node, logs)
            }
            _ => return Err(garbled(peers.get(node).map_or("", |peer| peer.name()))),
        };
    }
    for log in logs {
        for copy in &mut log.copies {
            if let Some(new) = divided
                .get_mut(&copy.node)
                .and_then(|logs| logs.remove(&log.name))
            {
                copy.log = new;
            }
        }
    }
    Ok(())
}

/// Returns every offset at which something about a copy changes.
fn first_cuts(log: &SharedLog) -> Cuts {
    let mut cuts = Cuts::from([log.compacted_to()]);
    cuts.extend(log.compared_from());
    cuts.extend(log.copies.iter().filter_map(|copy| log.lost_start_of(copy)));
    for copy in log.copies.iter().map(|copy| &copy.log) {
        cuts.extend(
            [copy.start(), copy.info.start]
                .into_iter()
                .chain(copy.kept_end),
        );
        cuts.extend(copy.epochs.iter().map(|(_, start)| *start));
        cuts.extend(copy.runs.iter().flat_map(|run| [run.offset, run.end]));
    }
    cuts
}

/// Returns new cuts inside the cells in which copies differ.
fn finer_cuts(log: &SharedLog) -> Cuts {
    let mut cuts = Cuts::new();
    if log.is_estimated {
        return cuts;
    }
    let compacted_to = log.compacted_to();
    let mut cells: BTreeMap<i64, Vec<&Run>> = BTreeMap::new();
    for run in log.copies.iter().flat_map(|copy| &copy.log.runs) {
        if !run.is_filler && run.offset >= compacted_to {
            cells.entry(log.cell_of(run.offset)).or_default().push(run);
        }
    }
    let shared: Vec<_> = cells.into_values().filter(|runs| runs.len() > 1).collect();
    let differs = |runs: &Vec<&Run>| {
        runs.iter()
            .zip(runs.iter().skip(1))
            .any(|(one, other)| !one.has_same_bytes(other))
    };
    let is_fork = shared.iter().filter(|runs| differs(runs)).count() > MAX_DIFFERING_CELLS;
    for stretch in shared.chunk_by(|one, other| is_fork && differs(one) && differs(other)) {
        let ends = stretch.first().into_iter().chain(stretch.last());
        for runs in ends.filter(|runs| differs(runs)) {
            let divisible = runs.iter().find(|run| run.entries > 1);
            cuts.extend(divisible.into_iter().flat_map(|run| cuts_inside(run)));
        }
    }
    cuts.difference(&log.cuts).copied().collect()
}

fn cuts_inside(run: &Run) -> impl Iterator<Item = i64> {
    let step = run.end.abs_diff(run.offset).div_ceil(FAN_OUT);
    let cuts = (1..FAN_OUT).map(move |part| {
        run.offset
            .saturating_add_unsigned(part.saturating_mul(step))
    });
    cuts.filter(|cut| *cut < run.end)
}
