//! Reports how the last startup ended, according to the broker's log in the input.
//!
//! The simulation sees only the store. A broker that failed because of its host or its cluster
//! fails again, however healthy its files are.

use std::convert::Infallible;
use storescope_bytes::store::Store;
use storescope_language::keys;
use storescope_model::broker::salvage::LoggedFailure;
use storescope_model::broker::{BrokerModel, RecoveryOptions};
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::server_log::explain::{
    ExplainedLine, LogExplainer, LogExplanation, LoggedStartup,
};
use storescope_model::server_log::{ServerLogCheck, compare_server_log};
use storescope_model::{Fact, Finding, Outcome, Severity, ids};

/// The number of bytes to read from the end of the log. A broker with thousands of partitions logs
/// several MiB while it exits.
const TAIL_BYTES: usize = 8 << 20;

/// Returns a warning if the last startup, or the broker after it, failed for a reason that may
/// still exist, or else a note. A log that shows no end of a startup, or several nodes, gives
/// neither.
/// `is_checked` accepts further causes that the analysis reports if they still exist.
pub(super) fn last_startup_finding(
    broker: &dyn BrokerModel,
    store: &Store,
    options: &RecoveryOptions,
    log: &str,
    is_checked: &dyn Fn(&ExplainedLine) -> bool,
) -> Option<Finding> {
    let explanation = explain_tail(broker, log)?;
    let [node] = explanation.nodes.as_slice() else {
        return None;
    };
    // A full disk also stops a running broker, and is still full afterwards.
    if explanation.events.iter().any(shows_full_disk) && store.disk().is_none() {
        let id = ids::DISK_FULL_IN_LOG;
        return Some(Finding::new(id, Severity::Warning, None, facts! {}));
    }
    let failure = || {
        let cause = node.cause.and_then(|index| explanation.events.get(index));
        let judged = cause.and_then(|cause| {
            if is_checked(cause) {
                return Some(LoggedFailure::Simulated);
            }
            broker
                .salvager()?
                .judge_logged_failure(store, options, cause)
        });
        failure_finding(broker, cause, judged)
    };
    match node.last_startup {
        LoggedStartup::Completed => {
            let fatal = node.fatal_line.as_ref().map(|line| (line, failure()));
            Some(match fatal.filter(|(_, failure)| failure.is_serious()) {
                Some((line, Finding { mut facts, .. })) => {
                    facts.insert("line".into(), Fact::text(line));
                    Finding::new(ids::LAST_RUN_FAILED, Severity::Warning, None, facts)
                }
                None => Finding::new(ids::LAST_STARTUP_COMPLETED, Severity::Info, None, facts! {}),
            })
        }
        LoggedStartup::Failed => Some(failure()),
        LoggedStartup::NotShown | LoggedStartup::Interrupted | LoggedStartup::Unfinished => None,
    }
}

/// Compares the lines and the end of the last startup in `log` with the simulated startup.
pub(crate) fn check_last_startup(
    broker: &dyn BrokerModel,
    outcome: &Outcome,
    log: &str,
) -> ServerLogCheck {
    let mut check = compare_server_log(outcome, broker.past_data_loss_log_lines(), log);
    if let Some(explanation) = explain_tail(broker, log) {
        check.compare_ending(outcome, &explanation);
    }
    check
}

fn explain_tail(broker: &dyn BrokerModel, log: &str) -> Option<LogExplanation> {
    let catalog = (broker.info().name, broker.known_log_lines()?);
    let mut explainer = LogExplainer::new(vec![catalog], false);
    let tail = log.as_bytes().get(log.len().saturating_sub(TAIL_BYTES)..)?;
    let mut tail = tail.to_vec();
    let name = broker.server_log_file_name();
    let mut next_chunk = || Ok::<_, Infallible>(std::mem::take(&mut tail));
    let Ok(()) = explainer.read(name, name, &mut next_chunk);
    explainer.finish().0
}

/// Reports a failed startup. Only a cause that the simulation covers lets an all-clear remain.
fn failure_finding(
    broker: &dyn BrokerModel,
    cause: Option<&ExplainedLine>,
    judged: Option<LoggedFailure>,
) -> Finding {
    let unexplained = |facts| {
        Finding::new(
            ids::LAST_STARTUP_UNEXPLAINED,
            Severity::Warning,
            None,
            facts,
        )
    };
    let Some(cause) = cause else {
        return unexplained(facts! { cause = Fact::word(keys::LAST_STARTUP_NO_CAUSE) });
    };
    let Some(text) = cause.texts.first().filter(|_| !cause.is_unknown()) else {
        return unexplained(facts! {
            cause = Fact::word(keys::LAST_STARTUP_UNKNOWN_CAUSE),
            quote = Fact::text(cause.exception.as_ref().unwrap_or(&cause.quote)),
        });
    };
    let mut facts = cause.facts.clone();
    facts.insert("cause".into(), Fact::word(text.clone()));
    if let Some(cure) = &cause.cure {
        facts.insert("cure".into(), Fact::word(cure.clone()));
    }
    if let Some(LoggedFailure::Specific(id)) = judged {
        Finding::new(id, Severity::Warning, None, facts)
    } else if judged == Some(LoggedFailure::Simulated)
        || shows_full_disk(cause)
        || is_checked_in_store(broker, cause)
    {
        Finding::new(ids::LAST_STARTUP_CHECKED, Severity::Info, None, facts)
    } else if cause.cure.is_some() {
        Finding::new(ids::LAST_STARTUP_FAILED, Severity::Warning, None, facts)
    } else {
        unexplained(facts)
    }
}

/// Returns true if the disk was full, and no later startup has completed.
fn shows_full_disk(line: &ExplainedLine) -> bool {
    let is_no_space = ids::with_role(FindingRole::FullDisk).any(|id| id == line.id);
    is_no_space && line.is_host_error && line.needs_attention()
}

/// Returns true if the cause is damage that the simulation finds for as long as it exists.
fn is_checked_in_store(broker: &dyn BrokerModel, cause: &ExplainedLine) -> bool {
    let catalog = broker.known_log_lines();
    let is_rule = catalog.is_some_and(|catalog| catalog.lines.has_rule(&cause.id));
    let is_damage = ids::find(&cause.id).is_some_and(|(_, effect)| {
        use Cure::{Repair, RepairOrRestore, Restore, RestoreLog};
        [Repair, RepairOrRestore, Restore, RestoreLog].contains(&effect.cure)
    });
    !cause.is_host_error && (is_rule || is_damage)
}
