//! Says in one line what happened: how the broker stopped, how much recovery scans, where the log
//! ends, and what is rebuilt and truncated.

use storescope_language::{Language, Sentence, keys};
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::ids::RuleRole;
use storescope_model::replay::trace::Mark;
use storescope_model::result::outcome::{EndKind, FileFate};
use storescope_model::{Fact, Facts, Outcome};

/// Returns how the broker stopped and what its recovery will do, or `None` if recovery could not be
/// simulated.
pub fn what_happened(outcome: &Outcome, language: Language) -> Option<Sentence> {
    shutdown_and_recovery(outcome, false, language)
}

/// Like [`what_happened`]. If it `follows_repair` in the steps, it says that it describes the store
/// without that repair.
pub fn shutdown_and_recovery(
    outcome: &Outcome,
    follows_repair: bool,
    language: Language,
) -> Option<Sentence> {
    if outcome.end.kind == EndKind::Unreadable {
        return None;
    }
    let shutdown = shutdown(outcome, language).unwrap_or_default();
    Some(shutdown.then(describe_work(outcome, follows_repair, language)))
}

fn shutdown_key(outcome: &Outcome) -> Option<&'static str> {
    (outcome.trace.steps.iter()).find_map(|step| match RuleRole::of(&step.rule) {
        // Kafka also lacks the mark of a clean shutdown before its first startup.
        RuleRole::FindsCrash
            if outcome.broker.has_partitions() && outcome.partitions.is_empty() =>
        {
            None
        }
        RuleRole::FindsCrash => outcome.shows_crash().then_some(keys::HAPPENED_CRASH),
        RuleRole::FindsCleanShutdown => Some(keys::HAPPENED_CLEAN),
        _ => None,
    })
}

fn shutdown(outcome: &Outcome, language: Language) -> Option<Sentence> {
    let key = shutdown_key(outcome)?;
    let mut findings = outcome.findings.iter();
    // Only a marker that is absent can have been left out.
    let is_marker = |file: &FileFate| Some(file.path.name()) == outcome.broker.stop_file.as_deref();
    let is_assumed = findings.any(|finding| finding.has_cure(Cure::ProvideMarker))
        && !(outcome.files.iter()).any(|file| file.before.is_some() && is_marker(file));
    let key = format!("{key}{}", if is_assumed { ".assumed" } else { "" });
    Some(language.sentence(&key, &Facts::new()))
}

/// Returns what recovery will scan, truncate and rebuild.
pub(crate) fn describe_work(
    outcome: &Outcome,
    follows_repair: bool,
    language: Language,
) -> Sentence {
    if !outcome.end.is_loaded() {
        let key = match follows_repair {
            true => keys::HAPPENED_UNFINISHED_UNREPAIRED,
            false => keys::HAPPENED_UNFINISHED,
        };
        return language.sentence(key, &Facts::new());
    }
    let counts = outcome.counts;
    let changes = [
        (keys::HAPPENED_QUEUE_TRUNCATED, counts.queue_entries_cut),
        (
            keys::HAPPENED_QUEUE_REBUILT,
            outcome.known_rebuilt_queue_entries(),
        ),
        (keys::HAPPENED_INDEX_REBUILT, counts.index_entries_rebuilt),
        (keys::HAPPENED_INDEX_LOST, counts.index_entries_lost),
    ];
    let mut change_phrases = changes
        .into_iter()
        .filter(|(_, count)| *count > 0)
        .map(|(key, count)| language.plain(key, &facts! { n = count }));
    // The template puts a conjunction before the last phrase.
    let last = change_phrases
        .next_back()
        .unwrap_or_else(|| language.text(keys::HAPPENED_NO_ENTRIES).to_owned());
    let mut phrases = scan_and_log_end(outcome, language);
    phrases.extend(change_phrases);
    let leading = phrases.join(language.text(keys::HAPPENED_COMMA));
    let facts = facts! { first = Fact::word(leading), last = Fact::word(last) };
    let coverage = outcome
        .queue_coverage()
        .map(|coverage| language.sentence(keys::COVERAGE_SENTENCE, &coverage.facts()));
    let key = if outcome.end.fails() {
        keys::HAPPENED_WORK_LATER
    } else if follows_repair {
        keys::HAPPENED_WORK_UNREPAIRED
    } else {
        keys::HAPPENED_WORK
    };
    language
        .sentence(key, &facts)
        .then(coverage.unwrap_or_default())
}

/// Returns the phrases that say how much recovery reads, and where the log then ends.
fn scan_and_log_end(outcome: &Outcome, language: Language) -> Vec<String> {
    let bytes = outcome.ledger.read_bytes();
    let process_offset = outcome.marks.get(&Mark::PROCESS_OFFSET);
    if let Some(offset) = process_offset.and_then(|mark| mark.after) {
        let facts = facts! { bytes = bytes, offset = offset };
        return vec![language.plain(keys::HAPPENED_SCAN_TO, &facts)];
    }
    let scan = match bytes {
        0 => language.text(keys::HAPPENED_NO_SCAN).to_owned(),
        _ => language.plain(keys::HAPPENED_SCAN, &facts! { bytes = bytes }),
    };
    let mut phrases = vec![scan];
    phrases.extend(partition_log_end(outcome, language));
    phrases
}

/// Says where the only truncated partition, or the only partition, ends after recovery.
fn partition_log_end(outcome: &Outcome, language: Language) -> Option<String> {
    let truncated: Vec<_> = outcome
        .partitions
        .iter()
        .filter(|partition| partition.cut_bytes() > 0)
        .collect();
    let (key, partition) = match (truncated.as_slice(), outcome.partitions.as_slice()) {
        ([only], _) => (keys::HAPPENED_TRUNCATED, *only),
        ([_, ..], _) => {
            let facts = facts! { n = truncated.len() };
            return Some(language.plain(keys::HAPPENED_TRUNCATED_SEVERAL, &facts));
        }
        // After its recovery, the broker can still drop a partition that its metadata lacks.
        ([], [only])
            if outcome
                .losses
                .is_none_or(|it| it.intact_lost_user_messages() == 0) =>
        {
            (keys::HAPPENED_ENDS, only)
        }
        ([], []) => return None,
        ([], _) => return Some(language.text(keys::HAPPENED_NOT_TRUNCATED).to_owned()),
    };
    let log_end = partition.log_end.after?;
    let facts = facts! { name = &partition.name, offset = log_end };
    Some(language.plain(key, &facts))
}
