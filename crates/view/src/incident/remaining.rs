//! The steps that are left once the incident folder exists, and any repair is done.

use super::{IncidentRecord, LOST, Period, RESEND, program_name};
use crate::summary::{DescribedStep, ShellCommand, StepPurpose, join_clauses, step};
use storescope_language::escape::shell_word;
use storescope_language::{Language, Sentence, keys};
use storescope_model::{Facts, facts};

/// Continues the `advised` steps for the store as it was. With the path of the `folder`, the step
/// that sends the messages has its command.
pub fn remaining_steps(
    advised: &[DescribedStep],
    record: &IncidentRecord,
    folder: Option<&str>,
    language: Language,
) -> Vec<DescribedStep> {
    let follows_advice = matches!(record.starts.as_slice(), [only] if only.is_advised);
    // Nothing shows whether a script has been run.
    let is_scripted = record.starts.iter().any(|start| start.is_scripted);
    let mut parts = advised.rsplit(|step| step.purpose == StepPurpose::Repair && !is_scripted);
    let mut steps = parts
        .next()
        .filter(|_| follows_advice)
        .unwrap_or_default()
        .to_vec();
    steps.retain(|step| step.purpose != StepPurpose::SaveLosses);
    // A journal shows that the broker has started, and that the commands before the resend ran.
    if record.total(|topic| topic.exported.sent) > 0 {
        let start = steps.iter().position(|step| step.starts_broker);
        steps.drain(..start.map_or(0, |index| index.saturating_add(1)));
        let resend = steps
            .iter()
            .position(|it| it.purpose == StepPurpose::Resend);
        let done = steps.extract_if(..resend.unwrap_or(0), |it| !it.commands.is_empty());
        done.for_each(drop);
    }
    let resend = steps
        .iter()
        .position(|it| it.purpose == StepPurpose::Resend);
    let replaced = resend.map_or(steps.len()..steps.len(), |at| at..at.saturating_add(1));
    steps.splice(replaced, steps_for_lists(record, folder, language));
    steps
}

fn steps_for_lists(
    record: &IncidentRecord,
    folder: Option<&str>,
    language: Language,
) -> Vec<DescribedStep> {
    let path = |name: &str| folder.map_or(name.to_owned(), |folder| format!("{folder}/{name}"));
    let [resend, lost] = [RESEND, LOST].map(path);
    let for_count = |key, n: u64, file: &str| {
        (n > 0).then(|| language.sentence(key, &facts! { n = n, file = file.to_owned() }))
    };
    let command = folder.map(|_| {
        let (jars, placeholder) = if record.has_partitions {
            ("$KAFKA_HOME/libs", "BOOTSTRAP_SERVER")
        } else {
            ("$ROCKETMQ_HOME/lib", "NAME_SERVER")
        };
        let program = path(program_name(record.has_partitions));
        let arguments = [
            &program,
            record.address.as_deref().unwrap_or(placeholder),
            &resend,
        ];
        let java = format!("java -cp \"{jars}/*\"");
        ShellCommand::of_tool(
            [java]
                .into_iter()
                .chain(arguments.map(shell_word))
                .collect(),
        )
    });
    let pending = for_count(
        keys::CLOSING_STEP_RESEND,
        record.total(|it| it.exported.pending),
        &resend,
    );
    let earlier = (!record.earlier_exports.is_empty()).then(|| {
        let facts = facts! { files = record.earlier_exports.join(", ") };
        language.sentence(keys::CLOSING_STEP_EARLIER, &facts)
    });
    let others = [
        earlier,
        // The repair of all nodes prints these files itself.
        for_count(keys::CLOSING_STEP_ON_HOSTS, record.exported_on_hosts, "")
            .filter(|_| folder.is_none()),
        for_count(
            keys::CLOSING_STEP_HELD,
            record.total(|it| it.exported.held),
            &resend,
        ),
        for_count(
            keys::CLOSING_STEP_GONE,
            record.total(|it| it.gone.saturating_sub(it.gone_consumed)),
            &lost,
        )
        // The steps for a cluster's nodes cover the rows that have no period here.
        .filter(|_| !record.is_of_cluster || !record.destroyed_periods.is_empty()),
        step_for_periods(record, language),
        (record.starts.last())
            .filter(|start| start.leaves_stale_entries)
            .map(|_| language.sentence(keys::CLOSING_STEP_STALE_ENTRIES, &facts! {})),
    ];
    let others = others
        .into_iter()
        .flatten()
        .map(|text| step(text, Vec::new(), []));
    let retries = for_count(
        keys::CLOSING_STEP_RETRIES,
        record.total(|it| it.exported.retries),
        &resend,
    );
    let timed = record.total(|it| it.exported.timed);
    let timed = for_count(keys::CLOSING_STEP_TIMED, timed, &resend);
    let dry_run = folder.map(|_| language.sentence(keys::SCREEN_RESEND_DRY_RUN, &facts! {}));
    let details = dry_run
        .unwrap_or_default()
        .then(retries.unwrap_or_default())
        .then(timed.unwrap_or_default());
    let resend = pending.map(|text| step(text.then(details), Vec::new(), command));
    let purpose = StepPurpose::Resend;
    let steps = resend.into_iter().chain(others);
    steps
        .map(|step| DescribedStep { purpose, ..step })
        .collect()
}

/// A producer cannot find a message by its offset, so the destroyed ones get their periods.
fn step_for_periods(record: &IncidentRecord, language: Language) -> Option<Sentence> {
    /// More periods than these are given as one.
    const MAX_PERIODS: usize = 5;
    let mut periods = record.destroyed_periods.clone();
    let all = periods.iter().copied().reduce(Period::with)?;
    if periods.len() > MAX_PERIODS {
        periods = vec![all];
    }
    let describe = |period: Period| {
        let ends = [("since", period.since), ("until", period.until)].into_iter();
        let facts: Facts = ends
            .filter_map(|(name, time)| Some((name.into(), time?.into())))
            .collect();
        let key = period
            .until
            .map_or(keys::CLOSING_SENT_AFTER, |_| keys::CLOSING_SENT_UNTIL);
        language.plain(key, &facts)
    };
    let periods = join_clauses(periods.into_iter().map(describe).collect(), language);
    let key = if record.has_unlisted_losses() {
        keys::CLOSING_STEP_UNLISTED
    } else {
        keys::CLOSING_STEP_KEYLESS
    };
    Some(language.sentence(key, &facts! { periods = periods }))
}
