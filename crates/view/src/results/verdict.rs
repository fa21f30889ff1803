//! The details of one recovery: why it ends as it does, what was not checked, and its figures.

pub use super::amounts::{Amounts, amounts};
use crate::Tone;
use crate::common::broker_terms::{broker_specific_text_key, broker_text};
use crate::common::steps;
use crate::layout::selection;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storescope_bytes::decode::num::long_of;
use storescope_language::{FindingText, Language, Sentence, keys, numbers};
use storescope_model::facts;
use storescope_model::ids::file_roles;
use storescope_model::replay::map::StoreStateAtStep;
use storescope_model::result::outcome::{EndKind, EntryCounts};
use storescope_model::result::partial_log;
use storescope_model::{Fact, Facts, Finding, Outcome, Severity, ids};

/// A labelled number that is shown next to the verdict.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct StatTile {
    /// The tile's ID for tests, such as `verified`. The text `tile.<id>` is its label.
    pub id: &'static str,
    pub label: &'static str,
    pub value: i64,
    pub shown: String,
    /// The exact number, because the displayed one may be rounded.
    pub exact: String,
    pub tone: Tone,
}

/// The data for a verdict that takes a pass over all recovery steps and files. With this data, a
/// verdict is quick to render in any language.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct VerdictData {
    pub amounts: Amounts,
    /// The number of the step that decides the verdict.
    pub deciding: u32,
}

impl VerdictData {
    /// Collects the data in one pass over the trace. `last` is the state of the store after the
    /// last recovery step.
    pub fn new(outcome: &Outcome, last: &StoreStateAtStep) -> Self {
        Self {
            amounts: amounts(outcome, last),
            deciding: selection::deciding_step(outcome),
        }
    }
}

/// Says which parts of the store the verdict does not cover.
pub(crate) fn describe_unchecked_parts(outcome: &Outcome, language: Language) -> Sentence {
    unchecked_parts(outcome, language).map_or_else(Sentence::default, |what| {
        language.sentence(keys::VERDICT_LIMITED, &facts! { what = what })
    })
}

/// Lists those parts, if there are any.
pub(crate) fn unchecked_parts(outcome: &Outcome, language: Language) -> Option<String> {
    let names: BTreeSet<String> = outcome
        .limits()
        .filter(|finding| finding.severity < Severity::Info)
        .map(|finding| language.plain(&FindingText::Limit.key(&finding.id), &finding.facts))
        .collect();
    let names: Vec<String> = names.into_iter().collect();
    (!names.is_empty()).then(|| names.join(language.text(keys::LIMIT_AND)))
}

pub(crate) fn has_lost_entries(counts: &EntryCounts) -> bool {
    counts.queue_entries_cut > 0 || counts.index_entries_lost > 0
}

/// Returns the reasons for the verdict and its consequences, the most important first.
pub(crate) fn verdict_reasons(
    outcome: &Outcome,
    data: &VerdictData,
    language: Language,
) -> Vec<Sentence> {
    let amounts = &data.amounts;
    if outcome.end.kind == EndKind::Unreadable {
        return reasons_for_no_result(outcome, language);
    }
    if !outcome.end.is_loaded() {
        return reasons_for_failed_startup(outcome, amounts, language);
    }
    let mut reasons = Vec::new();
    if amounts.dropped > 0
        && let Some(step) = steps::step(&outcome.trace, data.deciding)
    {
        reasons.push(steps::sentence(step, language).ended(language.text(keys::VERDICT_FULL_STOP)));
    }
    if amounts.cut_messages > 0 && amounts.torn > 0 {
        let key = broker_specific_text_key(outcome, keys::VERDICT_TORN_TOO, language);
        reasons.push(language.sentence(&key, &facts! { bytes = amounts.torn }));
    }
    reasons.extend(main_findings(outcome).map(|finding| language.finding(finding)));
    reasons.extend(describe_entry_changes(outcome, amounts, language));
    // Nothing is wrong. Say so only if the entire store was simulated.
    if reasons.is_empty() && !outcome.is_limited() {
        let key = if amounts.verified == 0 && amounts.unread > 0 {
            keys::VERDICT_NONE_READ.to_owned()
        } else {
            broker_specific_text_key(outcome, keys::VERDICT_ALL_THERE, language)
        };
        reasons.push(language.sentence(&key, &Facts::new()));
    }
    reasons
}

/// Returns the first few warnings and errors. Those about what was not simulated come first.
fn main_findings(outcome: &Outcome) -> impl Iterator<Item = &Finding> {
    const MAX_FINDINGS: usize = 3;
    let (limits, others): (Vec<_>, Vec<_>) = outcome
        .findings
        .iter()
        .filter(|finding| finding.severity != Severity::Info)
        .partition(|finding| finding.limits);
    limits.into_iter().chain(others).take(MAX_FINDINGS)
}

/// Explains why recovery could not be simulated: by the findings, or else by the failed read.
fn reasons_for_no_result(outcome: &Outcome, language: Language) -> Vec<Sentence> {
    let is_reason = |finding: &&Finding| match outcome.end.rule {
        Some(_) => finding.limits,
        None => finding.severity == Severity::Error,
    };
    let mut reasons: Vec<Sentence> = outcome
        .findings
        .iter()
        .filter(is_reason)
        .map(|finding| language.finding(finding))
        .collect();
    if reasons.is_empty()
        && let Some(error) = &outcome.end.unread
    {
        let facts = facts! {
            file = Fact::path(error.file.as_str()),
            offset = error.offset,
            length = error.len,
            why = error.why.clone(),
        };
        reasons.push(language.sentence(keys::VERDICT_READ_ERROR, &facts));
    }
    reasons
}

/// Says how far a failed startup gets, and names the broker's bug if that is known.
fn reasons_for_failed_startup(
    outcome: &Outcome,
    amounts: &Amounts,
    language: Language,
) -> Vec<Sentence> {
    let key = match (amounts.dropped, amounts.verified) {
        (1.., _) => keys::VERDICT_ENDED_AFTER_CUT,
        (_, 0) if outcome.counts.queue_entries_cut > 0 => keys::VERDICT_ENDED_AFTER_QUEUES,
        (_, 0) => keys::VERDICT_NOTHING_CHECKED,
        _ => keys::VERDICT_ENDED_AFTER,
    };
    let facts = facts! { bytes = amounts.verified, cut = amounts.dropped };
    let mut reasons = vec![language.sentence(key, &facts)];
    if let Some(rule) = &outcome.end.rule {
        reasons.extend(steps::describe_known_bug(outcome, rule, language));
    }
    reasons
}

fn describe_entry_changes(
    outcome: &Outcome,
    amounts: &Amounts,
    language: Language,
) -> impl Iterator<Item = Sentence> {
    let counts = &outcome.counts;
    // The text `verdict.queue-cut` says that the queues were ahead of the log. Skip it if there is
    // no log, because recovery then removes all queues for a different reason.
    let ahead_of_log = if amounts.total > 0 {
        counts.queue_entries_cut
    } else {
        0
    };
    let changes = [
        (keys::VERDICT_QUEUE_CUT, ahead_of_log),
        (
            keys::VERDICT_QUEUE_REBUILT,
            outcome.known_rebuilt_queue_entries(),
        ),
        (keys::VERDICT_INDEX_REBUILT, counts.index_entries_rebuilt),
    ];
    changes
        .into_iter()
        .filter(|(_, count)| *count > 0)
        .map(move |(key, count)| language.sentence(key, &facts! { n = count }))
}

/// Says which missing part of the store to restore before startup, if any.
pub(crate) fn restore_advice(outcome: &Outcome, language: Language) -> Option<Sentence> {
    language.finding_text(&[FindingText::Restore], finding_to_restore(outcome)?)
}

fn finding_to_restore(outcome: &Outcome) -> Option<&Finding> {
    let has_text = |it: &&Finding| {
        Language::English
            .find(&FindingText::Restore.key(&it.id))
            .is_some()
    };
    outcome.findings.iter().find(has_text)
}

/// If the input may contain only the newest log files, tells the user which older files to copy
/// before following any advice.
pub(crate) fn advice_to_copy_older_files(outcome: &Outcome, language: Language) -> Sentence {
    let advice = partial_log::partial_log_finding(outcome)
        .map(|relevant| language.sentence(keys::NEXT_OLDER_FILES, &relevant.facts));
    advice.unwrap_or_default()
}

/// Says what to do when there is no repair plan to follow, and when that does not apply. It never
/// advises starting the broker, which is only known to be safe once the plans are assessed.
pub(crate) fn order_without_plans(outcome: &Outcome, language: Language) -> (Sentence, Sentence) {
    let texts = |kind: FindingText, id: &str, facts: &Facts| {
        let otherwise = language.find_sentence(&FindingText::Otherwise.key(id), facts);
        Some((
            language.find_sentence(&kind.key(id), facts)?,
            otherwise.unwrap_or_default(),
        ))
    };
    let end = &outcome.end;
    let log = outcome.findings.iter().find(|it| it.id == ids::ONLY_A_LOG);
    let restore = finding_to_restore(outcome)
        .filter(|_| matches!(end.kind, EndKind::Started | EndKind::Hangs));
    let own = (log.and_then(|log| texts(FindingText::Next, &log.id, &log.facts)))
        .or_else(|| texts(FindingText::Restore, &restore?.id, &restore?.facts))
        .or_else(|| texts(FindingText::Next, end.rule.as_ref()?, &end.facts));
    own.unwrap_or_else(|| (general_order(outcome, language), Sentence::default()))
}

fn general_order(outcome: &Outcome, language: Language) -> Sentence {
    let key = match outcome.end.kind {
        EndKind::Refused => keys::NEXT_REFUSED,
        EndKind::Hangs => keys::NEXT_HANGS,
        EndKind::Unreadable => keys::NEXT_UNREADABLE,
        EndKind::Started => keys::ADVICE_NOT_ASSESSED,
    };
    language.sentence(
        &broker_specific_text_key(outcome, key, language),
        &Facts::new(),
    )
}

/// The parts of a tile that do not depend on its value.
struct TileKind {
    id: &'static str,
    label_key: &'static str,
    /// The colour for a value other than zero.
    tone: Tone,
}

impl TileKind {
    const fn new(id: &'static str, label_key: &'static str, tone: Tone) -> Self {
        Self {
            id,
            label_key,
            tone,
        }
    }

    fn tile(
        self,
        value: i64,
        format: fn(i64) -> String,
        outcome: &Outcome,
        language: Language,
    ) -> StatTile {
        StatTile {
            id: self.id,
            label: broker_text(outcome, self.label_key, language),
            value,
            shown: format(value),
            exact: numbers::grouped(value),
            tone: if value == 0 { Tone::Plain } else { self.tone },
        }
    }
}

const LOST: TileKind = TileKind::new("lost", keys::TILE_LOST, Tone::Lost);
const REFETCHED: TileKind = TileKind::new("refetched", keys::TILE_REFETCHED, Tone::Warn);
const VERIFIED: TileKind = TileKind::new("verified", keys::TILE_VERIFIED, Tone::Verified);
const UNREAD: TileKind = TileKind::new("unread", keys::TILE_UNREAD, Tone::Trusted);
const TRUNCATED: TileKind = TileKind::new("dropped", keys::TILE_DROPPED, Tone::Lost);
const QUEUE_TRUNCATED: TileKind = TileKind::new("queue-cut", keys::TILE_QUEUE_CUT, Tone::Lost);
const QUEUE_REBUILT: TileKind =
    TileKind::new("queue-rebuilt", keys::TILE_QUEUE_REBUILT, Tone::Rebuilt);
const INDEX_REBUILT: TileKind =
    TileKind::new("index-rebuilt", keys::TILE_INDEX_REBUILT, Tone::Rebuilt);
const INDEX_LOST: TileKind = TileKind::new("index-lost", keys::TILE_INDEX_LOST, Tone::Lost);

/// Returns the labelled numbers that are shown next to the verdict. There are none if a recovery
/// rule ended the simulation without a result, because zeros would look like one.
pub(crate) fn stat_tiles(
    outcome: &Outcome,
    amounts: &Amounts,
    language: Language,
) -> Vec<StatTile> {
    if outcome.end.kind == EndKind::Unreadable && outcome.end.rule.is_some() {
        return Vec::new();
    }
    let byte_tile = |kind: TileKind, bytes| kind.tile(bytes, numbers::bytes, outcome, language);
    let count_tile =
        |kind: TileKind, count| kind.tile(long_of(count), numbers::grouped, outcome, language);
    let mut tiles = Vec::new();
    if let Some(losses) = outcome.losses {
        tiles.push(count_tile(LOST, losses.permanently_lost_user_messages()));
        let refetched = losses.refetched_user_messages();
        if refetched > 0 {
            tiles.push(count_tile(REFETCHED, refetched));
        }
    }
    let counts = &outcome.counts;
    tiles.extend([
        byte_tile(VERIFIED, amounts.verified),
        byte_tile(UNREAD, amounts.unread),
        byte_tile(TRUNCATED, amounts.dropped),
    ]);
    let shows_queues = needs_queue_tiles(outcome);
    if shows_queues {
        tiles.push(count_tile(QUEUE_TRUNCATED, counts.queue_entries_cut));
        tiles.push(count_tile(
            QUEUE_REBUILT,
            outcome.known_rebuilt_queue_entries(),
        ));
    }
    // Both brokers rebuild indexes, so this tile is always shown.
    tiles.push(count_tile(INDEX_REBUILT, counts.index_entries_rebuilt));
    if shows_queues {
        tiles.push(count_tile(INDEX_LOST, counts.index_entries_lost));
    }
    tiles
}

/// Returns true if the store has consume queue files, or if recovery changes queue entries or loses
/// index entries.
fn needs_queue_tiles(outcome: &Outcome) -> bool {
    outcome
        .files
        .iter()
        .any(|file| file.role == file_roles::CONSUME_QUEUE)
        || outcome.counts.queue_entries_rebuilt > 0
        || has_lost_entries(&outcome.counts)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;
    use storescope_model::result::losses::LossCount;

    fn tiles(outcome: &Outcome) -> Vec<(&'static str, i64)> {
        let last = outcome.map.at(&outcome.trace, u32::MAX);
        let tiles = stat_tiles(outcome, &amounts(outcome, &last), Language::English);
        tiles.iter().map(|tile| (tile.id, tile.value)).collect()
    }

    #[test]
    fn the_tiles_report_the_truncation_and_the_unchecked_bytes() {
        let outcome = fixture::crashed_outcome();
        assert_eq!(
            tiles(&outcome),
            [
                ("verified", 2000),
                ("unread", 1000),
                ("dropped", 200),
                ("queue-cut", 1),
                ("queue-rebuilt", 5),
                ("index-rebuilt", 0),
                ("index-lost", 30),
            ]
        );
    }

    #[test]
    fn the_first_tile_counts_the_lost_messages() {
        let mut outcome = fixture::crashed_outcome();
        outcome.losses = Some(LossCount {
            cut: 1,
            unreachable: 3,
            readable: 4,
            ..LossCount::default()
        });
        assert_eq!(tiles(&outcome)[0], ("lost", 4));
    }

    #[test]
    fn a_failed_startup_has_a_next_step() {
        let mut outcome = fixture::crashed_outcome();
        outcome.end.kind = EndKind::Refused;
        outcome.end.rule = Some("load.log-length".into());
        assert!(
            !order_without_plans(&outcome, Language::English)
                .0
                .is_empty()
        );
    }
}
