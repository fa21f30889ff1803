//! Checks a store for damage, including the parts that recovery never reads. Every record, queue
//! entry and index entry is read once and compared with the others.
//!
//! | module | purpose |
//! |---|---|
//! | `log` | checks the records, the padding and the bytes after the end of the log |
//! | `units` | checks each message's queue entry, and then the entries that belong to no message |
//! | `index` | checks each message's index entries, the entries that belong to no message, and the hash chains |
//! | `compaction` | checks the messages in the logs of compacted topics |
//! | `findings` | sorts the findings and links each to the recovery step that depends on it |
//!
//! One pass over the log drives the check. Queues and index files are read in step with it, because
//! their entries are in log order. Memory use therefore does not grow with the store. This module
//! simulates no recovery.
//!
//! Batch queues, queues in RocksDB and light message queues (`%LMQ%`) are not checked.

mod compaction;
mod findings;
mod index;
mod log;
mod units;

use super::format::layout::{self, FileRole, Layout};
use super::options::{self, Settings};
use super::release::Release;
use super::rules;
use super::startup::record::check_message::{BrokerCopyBufferSize, RecordCheckOptions};
use super::startup::record::delay_levels::DelayLevels;
use super::startup::record::dispatch_request::DispatchRequest;
use crate::analysis::losses::contradictions::{self, Contradiction};
use crate::ids;
use index::IndexChecker;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::{BadSetting, RecoveryOptions};
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::result::check_report::{CheckReport, CheckTotals};
use storescope_model::{Fact, Location, Outcome, Progress, Severity};
use units::QueueChecker;

/// An intact message and its location in the log.
struct LogMessage<'m> {
    path: &'m StorePath,
    /// The position in the file.
    position: u64,
    /// The real commit log offset, which may differ from the stored one.
    offset: i64,
    request: &'m DispatchRequest,
    /// The bytes that the ranges of `request` refer to.
    texts: &'m [u8],
    topic: &'m str,
    /// True if a finding says that a field is damaged. The queue and the offsets here are the right
    /// ones, so that the same damage leads to no further finding.
    is_contradicted: bool,
}

impl LogMessage<'_> {
    fn size(&self) -> u64 {
        u64::try_from(self.request.msg_size).unwrap_or(0)
    }

    fn location(&self) -> Location {
        Location::before(self.path, self.position, self.size())
    }

    /// Returns the location of `len` bytes that begin `position` bytes into the message.
    fn field_location(&self, position: u64, len: u64) -> Location {
        Location::before(self.path, self.position.saturating_add(position), len)
    }

    fn queue_label_fact(&self) -> Fact {
        Fact::queue(format!("{}/{}", self.topic, self.request.queue_id))
    }
}

/// The inputs and the progress of one check.
struct CheckContext<'s> {
    store: &'s Store,
    settings: Settings,
    delays: DelayLevels,
    /// True if there is no `abort` file. A crash then cannot explain an inconsistency, which must
    /// have existed while the broker ran.
    stopped_cleanly: bool,
    /// The records with a damaged field that their queue entry proves, in log order.
    contradictions: Vec<Contradiction>,
    progress: Progress,
    on_progress: &'s mut dyn FnMut(Progress),
    totals: CheckTotals,
}

impl CheckContext<'_> {
    #[inline]
    fn contradiction_at(&self, offset: i64) -> Option<&Contradiction> {
        let index = self
            .contradictions
            .binary_search_by_key(&offset, |it| it.offset);
        self.contradictions.get(index.ok()?)
    }

    fn advance_progress(&mut self, bytes: u64) {
        self.progress.advance(bytes);
        (self.on_progress)(self.progress);
    }

    /// Returns the options that check a record and its checksum by the simulated release's rules.
    #[inline]
    fn record_check_options(&self) -> RecordCheckOptions<'_> {
        RecordCheckOptions {
            crc: true,
            body: true,
            dup_info: false,
            property_crc: self.settings.force_verify_prop_crc,
            buffer: BrokerCopyBufferSize::PER_RECORD,
            delays: &self.delays,
            splits_values: self.settings.release.policy().splits_values,
            rules: self.settings.rules(),
        }
    }
}

/// Checks the entire store for damage. `outcome` is a simulated recovery of the same store. Its
/// findings are included in the report, and each problem is linked to the recovery step that it
/// affects. A read error ends the check, and is returned in the report with the findings so far.
pub fn validate(
    store: &Store,
    options: &RecoveryOptions,
    outcome: &Outcome,
    on_progress: &mut dyn FnMut(Progress),
) -> Result<CheckReport, BadSetting> {
    let layout = Layout::of(store);
    let mut settings = options::resolve_options(options, store, &layout)?.options;
    // Use the release that recovery simulated, so that both judge records by the same rules.
    if let Ok(release) = Release::parse(&outcome.broker.release) {
        settings.release = release.known;
    }

    let mut context = CheckContext {
        store,
        delays: DelayLevels::parse_until_error(&settings.message_delay_level),
        settings,
        stopped_cleanly: store.get(&layout::abort_file()).is_none(),
        contradictions: Vec::new(),
        progress: Progress {
            bytes: 0,
            of: bytes_to_check(store, &layout),
        },
        on_progress,
        totals: CheckTotals::default(),
    };
    let mut collector = FindingCollector::default();
    let read_error = check_all_files(&mut context, &layout, &mut collector).err();
    report_dledger_and_compaction_errors(outcome, &mut collector);
    Ok(CheckReport::new(
        &outcome.broker,
        context.totals,
        findings::merge_findings(collector, &context.contradictions, outcome),
        read_error,
    ))
}

/// Returns the total size of the log, queue and index files.
fn bytes_to_check(store: &Store, layout: &Layout) -> u64 {
    layout
        .files()
        .filter(|(_, role)| {
            matches!(
                role,
                FileRole::CommitLog { .. } | FileRole::Queue { .. } | FileRole::Index
            )
        })
        .filter_map(|(path, _)| store.get(path))
        .fold(0, |sum, file| sum.saturating_add(file.size()))
}

/// Reports the errors that recovery met in DLedger's own files and in the file lists of compacted
/// topics, which the check does not examine.
fn report_dledger_and_compaction_errors(outcome: &Outcome, collector: &mut FindingCollector) {
    let steps = outcome.trace.steps.iter();
    let ends = steps.filter(|step| {
        outcome.end.rule.as_ref() == Some(&step.rule) || step.rule == rules::DLEDGER_BAD.id
    });
    for step in ends {
        let id = match step.rule.split_once('.') {
            Some(("dledger", _)) => ids::DLEDGER_STOPS,
            Some(("compaction", _)) => ids::COMPACTION_STOPS,
            _ => continue,
        };
        if let Some(place) = step.place.clone() {
            let facts = facts! { rule = Fact::word(step.rule.to_string()) };
            collector.add(id, Severity::Error, place, facts);
        }
    }
}

fn check_all_files(
    context: &mut CheckContext<'_>,
    layout: &Layout,
    collector: &mut FindingCollector,
) -> Result<(), ReadError> {
    // If DLedger is enabled but its log was not provided, there is no log to check the queues and
    // the index against.
    if context.settings.dledger_commit_log && layout::dledger_dir(context.store).is_none() {
        return Ok(());
    }
    context.contradictions = contradictions::find(context.store, &context.settings)?;
    context
        .contradictions
        .retain(|it| it.proven_field().is_some());
    let mut queues = QueueChecker::open(context, layout, collector)?;
    let mut index = IndexChecker::open(context, layout, collector)?;
    let last_message_end = log::check_log(context, layout, &mut queues, &mut index, collector)?;
    queues.finish(context, collector)?;
    index.finish(context, last_message_end, collector)?;
    compaction::check_compacted_topics(context, collector)
}
