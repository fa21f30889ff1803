//! The top-level operations on an opened store. Each one selects the broker, or answers from a
//! capsule that has no files.

pub mod message_search;
mod salvage;

pub use salvage::copy_layout;
pub(crate) use salvage::export_intact_messages;
pub(crate) use salvage::salvager_for;

use crate::input::{BrokerList, SUPPORTED, failed_reads, missing, model_for};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::{BadRequest, BrokerModel, RecoveryOptions, RecoveryResult};
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::evidence::Evidence;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::result::check_report::CheckReport;
use storescope_model::result::losses::{Loss, LossCount};
use storescope_model::result::outcome::{BrokerUsed, EndKind, SCHEMA, StartupEnd};
use storescope_model::result::plan::LossTotals;
use storescope_model::result::preview::StartupPreview;
use storescope_model::retention::RetentionForecast;
use storescope_model::{Fact, Finding, Outcome, Progress, Severity, ids};

/// Simulates the broker's startup on a store. With `with_state`, the outcome also includes the
/// broker's state after each stage.
///
/// A real broker starts on any directory, so the outcome has no verdict if the files are not a
/// store of that broker. The outcome also accounts for missing parts of the store, hazards that
/// prevent startup, and failed reads.
pub(crate) fn recover(
    store: &Store,
    options: &RecoveryOptions,
    with_state: bool,
    progress: &mut dyn FnMut(Progress),
) -> Result<RecoveryResult, BadRequest> {
    // A saved analysis has the outcome, but not the broker's state.
    if let Some(evidence) = Evidence::from_capsule_if_options_match(store, options)
        && !with_state
    {
        return Ok(RecoveryResult::of(evidence.outcome.clone(), Vec::new()));
    }
    let broker = model_for(store, options);
    let mut recovered = broker.simulate_startup(store, options, with_state, progress)?;
    let outcome = &mut recovered.outcome;
    if let Some(other) = SUPPORTED.detect_mismatched_broker(broker, store) {
        outcome.end = mismatched_broker_end(broker, other);
        return Ok(recovered);
    }
    missing::report_missing_parts(broker, store, options, outcome)?;
    if is_verdict_without_store(store, outcome) {
        outcome.end = StartupEnd::without_verdict("no-store");
    }
    // A hazard can prevent startup even though recovery itself succeeds.
    let blocker = outcome.hazards().find(|hazard| hazard.blocks_startup());
    if let Some(finding) = blocker
        && outcome.end.kind == EndKind::Started
    {
        outcome.end = StartupEnd::refused_by(finding);
    }
    failed_reads::limit_outcome(store, outcome);
    Ok(recovered)
}

/// Returns an end without a verdict, for a store of another broker than the `requested` one.
fn mismatched_broker_end(requested: &dyn BrokerModel, detected: &dyn BrokerModel) -> StartupEnd {
    StartupEnd {
        facts: facts! {
            asked = Fact::word(requested.info().name),
            found = Fact::word(detected.info().name),
        },
        ..StartupEnd::without_verdict("other-broker")
    }
}

/// Returns true if the outcome has a verdict that says nothing, because the files are not a store.
fn is_verdict_without_store(store: &Store, outcome: &Outcome) -> bool {
    let is_unformatted = outcome
        .hazards()
        .any(|hazard| hazard.is(FindingRole::Unformatted));
    // Kafka refuses any foreign folder, which says nothing about a store if no file is named after
    // an offset.
    let has_offset_name = |path: &StorePath| path.name().starts_with("00000");
    let has_no_log = outcome.end.kind == EndKind::Refused
        && !store.files().any(|(path, _)| has_offset_name(path));
    (outcome.end.kind == EndKind::Started || has_no_log)
        && !SUPPORTED.is_store(store, &StorePath::new(""))
        && !is_unformatted
        && store.host.is_none()
}

/// Returns a preview to show while the log of a large store is scanned. Returns `None` for a small
/// store, or if no step is known yet.
pub(crate) fn preview_startup(store: &Store, options: &RecoveryOptions) -> Option<StartupPreview> {
    let is_large = store.bytes() >= MIN_PREVIEW_BYTES
        && Evidence::from_capsule_if_options_match(store, options).is_none();
    let preview = is_large.then(|| {
        model_for(store, options)
            .steps_before_log_scan(store, options)
            .ok()
    });
    preview.flatten().filter(|result| !result.steps.is_empty())
}

/// Returns an early preview of the startup from file names and sizes; see
/// [`storescope_model::broker::StartupSimulator::preview_startup_from_listing`]. Returns `None` if
/// the files are not a store, or if the options include edits.
pub(crate) fn preview_from_listing(
    input: Store,
    options: &RecoveryOptions,
) -> Option<StartupPreview> {
    let opened = SUPPORTED.open(input, options, &mut |_| {}).ok()?;
    let (listed, options) = (&opened.store, options.with_config(opened.conf.as_ref()));
    let broker = model_for(listed, &options);
    let is_its_store = !opened.stores.is_empty()
        && opened.capsule.is_none()
        && broker.is_store(listed, &StorePath::new(""));
    let preview = (is_its_store && options.has_no_store_edits())
        .then(|| broker.preview_startup_from_listing(listed, &options));
    preview?.ok().filter(|result| !result.steps.is_empty())
}

/// The smallest store that gets a preview. For a smaller one, the full result arrives almost as
/// fast.
const MIN_PREVIEW_BYTES: u64 = 256 << 20;

/// Reads the entire log, passes every lost message to `visit` and returns the counts. All reported
/// loss counts are based on this.
///
/// `original` is the unmodified store. Returns `None` if the broker does not finish loading its
/// files, unless it has truncated records by then.
pub(crate) fn losses(
    original: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<Option<LossCount>, ReadError> {
    SUPPORTED.losses(original, started, options, visit, progress)
}

/// Runs [`losses`] and stores the counts in the outcome. On an error, the outcome gets a finding
/// that marks it as incomplete.
pub(crate) fn count_losses(
    original: &Store,
    started: &mut RecoveryResult,
    options: &RecoveryOptions,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<(), ReadError> {
    SUPPORTED.count_losses(original, started, options, visit, progress)
}

impl BrokerList<'_> {
    /// Like `losses`, for this list of brokers.
    pub fn losses(
        self,
        original: &Store,
        recovery: &RecoveryResult,
        options: &RecoveryOptions,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Option<LossCount>, ReadError> {
        let list = self.list_losses(original, recovery, options, visit, progress)?;
        Ok(list.count)
    }

    pub(crate) fn list_losses(
        self,
        original: &Store,
        recovery: &RecoveryResult,
        options: &RecoveryOptions,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<LossTotals, ReadError> {
        let is_loaded = recovery.outcome.end.is_loaded();
        if !is_loaded && !recovery.outcome.truncates_before_failing() {
            return Ok(LossTotals::default());
        }
        if let Some(evidence) = Evidence::from_capsule_if_options_match(original, options)
            && let Some(losses) = &evidence.losses
        {
            losses.iter().cloned().for_each(visit);
            let plans = evidence.plans.as_deref().unwrap_or_default();
            return Ok(LossTotals::of_plans(evidence.outcome.losses, plans));
        }
        let mut count = LossCount::from_torn_bytes(&recovery.outcome);
        let visit = &mut |loss| {
            count.add(&loss);
            visit(loss);
        };
        let broker = self.of(original, options);
        let search = || broker.list_lost_messages(original, recovery, options, visit, progress);
        let found = original.failed_reads.require_none_during(search)?;
        count.blocking = found.blocking;
        Ok(LossTotals {
            count: (is_loaded || count.lost() > 0).then_some(count),
            unlisted: found.unlisted,
        })
    }

    /// Like [`count_losses`], for this list of brokers.
    pub(crate) fn count_losses(
        self,
        original: &Store,
        started: &mut RecoveryResult,
        options: &RecoveryOptions,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(), ReadError> {
        let counted = self.losses(original, started, options, visit, progress);
        let outcome = &mut started.outcome;
        match counted {
            Ok(losses) => outcome.losses = losses,
            Err(error) => {
                let facts = facts! { path = Fact::path(error.file.as_str()), at = error.offset, why = error.why.clone() };
                let finding = Finding::new(ids::LOSSES_UNREAD, Severity::Warning, None, facts);
                outcome.findings.insert(0, finding.limiting());
                return Err(error);
            }
        }
        Ok(())
    }
}

/// Predicts what retention deletes in the first hour after a startup at `at`, in Unix milliseconds.
///
/// Returns `None` if the broker does not start, if its retention is not simulated, or if the input
/// is a saved analysis without the store's files.
pub(crate) fn first_hour_retention(
    original: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
    at: i64,
) -> Option<RetentionForecast> {
    let runs = started.outcome.end.is_loaded()
        && Evidence::from_capsule_if_options_match(original, options).is_none();
    match runs
        .then(|| model_for(original, options).forecast_retention(original, started, options, at))?
    {
        Err(error) if error.is_unsupported() => None,
        // On a read error, return an empty forecast, because the result of the startup itself is
        // still valid.
        result => Some(result.unwrap_or_default()),
    }
}

/// Works out where each consumer group resumes after startup.
pub(crate) fn consumer_offsets(
    original: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
) -> Result<ConsumerOffsets, ReadError> {
    if let Some(result) = Evidence::from_capsule_if_options_match(original, options)
        .and_then(|evidence| evidence.positions.clone())
    {
        return Ok(result);
    }
    let mut positions =
        model_for(original, options).consumer_offsets(original, started, options)?;
    failed_reads::add_failed_read_findings(original, &mut positions.findings);
    positions.findings.sort_by_key(|finding| finding.severity);
    Ok(ConsumerOffsets {
        schema: SCHEMA.to_owned(),
        broker: Some(started.outcome.broker.clone()),
        ..positions
    })
}

/// Parses the consumer offset file of any supported broker. Returns `None` if `text` is not one.
pub(crate) fn parse_consumer_offsets(file: &StorePath, text: &str) -> Option<ConsumerOffsets> {
    SUPPORTED.0.iter().find_map(|broker| {
        let positions = broker.parse_consumer_offset_file(file, text)?;
        Some(ConsumerOffsets {
            broker: Some(BrokerUsed::new(broker.info(), "")),
            ..positions
        })
    })
}

/// Like [`check`], for a startup that has already been simulated. It does not count losses.
pub(crate) fn check_store_with_outcome(
    store: &Store,
    options: &RecoveryOptions,
    outcome: &Outcome,
    progress: &mut dyn FnMut(Progress),
) -> Result<CheckReport, BadRequest> {
    if let Some(saved_report) = Evidence::from_capsule_if_options_match(store, options)
        .and_then(|evidence| evidence.checked.clone())
    {
        return Ok(saved_report);
    }
    let broker = model_for(store, options);
    let mut report = broker.check_integrity(store, options, outcome, progress)?;
    // Skip the search for earlier truncations if a file cannot be read. The check has already
    // reported that error.
    if let Some(salvager) = broker.salvager()
        && report.unread.is_none()
    {
        let mut findings = salvager
            .earlier_truncations(store, options)
            .unwrap_or_else(|error| vec![Finding::failed_read(error)]);
        findings.retain(|finding| !report.findings.iter().any(|known| known.id == finding.id));
        // The sort below is stable, so these findings come first within their severity.
        report.findings.splice(0..0, findings);
    }
    failed_reads::add_failed_read_findings(store, &mut report.findings);
    report.findings.sort_by_key(|finding| finding.severity);
    Ok(report)
}
