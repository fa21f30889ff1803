//! Runs a simulated startup and analyses its result.
//!
//! | module | purpose |
//! |---|---|
//! | `ledger` | totals the bytes of the log by what recovery does to them |
//! | `file_fates` | determines what recovery does to each file |
//! | `hazards` | finds harm that startup causes silently |
//! | `retention` | simulates retention on the running broker |
//! | `index_lost` | counts the index entries that recovery loses |
//! | `membership` | checks the epochs and the identity of a broker in controller mode |
//! | [`losses`] | lists the messages that consumers will not receive |
//! | `idle_queues` | finds the queues whose messages retention has all deleted |
//! | `partial` | names older files that recovery would read but that were not provided |
//! | `state` | dumps the broker's state for comparison with real brokers |

pub(crate) mod file_fates;
pub(crate) mod hazards;
pub(crate) mod idle_queues;
pub(crate) mod index_lost;
pub(crate) mod ledger;
pub mod losses;
pub(crate) mod membership;
pub(crate) mod partial;
pub(crate) mod retention;
pub(crate) mod state;

use super::contents::running::BrokerStateAfterStartup;
use super::format::layout::{self, FileRole, Layout};
use super::open::{auxiliary, preflight};
use super::options;
use super::release::{BROKER_INFO, Release};
use super::startup::common::store_log::SimulatedBrokerLog;
use super::startup::{StartupContext, StartupError, StartupResult, TIMER_TOPIC};
use crate::broker::{BadSetting, RecoveryOptions, RecoveryResult};
use crate::contents::consumer_offsets::LogEnds;
use crate::decode::num::pos_of;
use crate::facts;
use crate::recovery::replay::map::StoreMap;
use crate::recovery::replay::sub_steps::{SubStepRange, SubStepRecorder, SubSteps};
use crate::recovery::result::outcome::{
    BrokerUsed, EntryCounts, Outcome, Stage, StageName, StartupEnd,
};
use crate::recovery::result::preview::StartupPreview;
use crate::recovery::{Fact, Finding, Location, Progress, Severity};
use crate::rocketmq::ids;
use crate::store::{Store, StorePath};
use std::collections::BTreeSet;
use std::rc::Rc;

/// Simulates the broker's startup on a store, and returns the complete result.
///
/// `with_state` adds a dump of the broker's state. `without_rule` disables one branch of the
/// recovery logic, to show what depends on it.
pub fn simulate_startup(
    store: &Store,
    options: &RecoveryOptions,
    release: Release,
    with_state: bool,
    without_rule: Option<&str>,
    progress: &mut dyn FnMut(Progress),
) -> Result<RecoveryResult, BadSetting> {
    let layout = Layout::of(store);
    let mut chosen = options::resolve_options(options, store, &layout)?;
    chosen.options.release = release.known;
    chosen.options.without_rule = without_rule.map(str::to_owned);
    let mut broker = StartupContext::new(store, &chosen.options, &layout, progress);
    broker.observations.with_state = with_state;
    broker.index.counts_only = options.is_trial;
    broker.store_log = SimulatedBrokerLog::new(chosen.options.release, with_state);

    let mut stages = Vec::new();
    let (after_load, ended) = broker.load_and_start(&mut stages);
    let without_peers = if chosen.options.dledger_commit_log {
        preflight::missing_dledger_peers_finding(store, options)
    } else {
        None
    };
    let end = match (&without_peers, ended) {
        (Some(finding), _) => StartupEnd::refused_by(finding),
        (None, None) => StartupEnd::started(),
        (None, Some(ended)) => ended.into_startup_end(after_load),
    };
    let (classified, end) = match ledger::classify_log(&broker, !after_load) {
        Ok(classified) => (classified, end),
        Err(error) => (
            Default::default(),
            StartupError::Unreadable(error).into_startup_end(after_load),
        ),
    };
    // Ignore a read error in the index files, so that the result of the startup is still reported.
    let index_lost = index_lost::count_lost_entries(&broker).unwrap_or_default();
    let counts = broker.entry_counts(index_lost.entries);
    let mut findings = ignored_setting_and_file_findings(store, &layout, &chosen.ignored);
    findings.append(&mut chosen.findings);
    findings.extend(auxiliary::findings(store, &layout, &chosen.options));
    findings.extend(preflight::findings(store, options, &release));
    findings.extend(without_peers);
    broker.adjust_findings_for_dledger(&release, &mut findings);
    findings.append(&mut broker.observations.findings);
    if after_load {
        let hazards = hazards::find_hazards(
            &broker,
            &end,
            &classified.skipped,
            index_lost,
            &mut findings,
        );
        findings.extend(hazards.unwrap_or_default());
        findings.extend(membership::epoch_and_identity_findings(&broker).unwrap_or_default());
    }
    findings.extend(partial::missing_older_file_findings(&broker));
    let files = broker.file_fates(&layout, &end, &classified.dirty);
    let state = with_state.then(|| broker.state_tree(&end));
    let map = broker.take_store_map();
    let dispatched_bytes = broker.bytes_dispatched_after_load();
    let marks = broker.observations.marks();
    broker
        .recorder
        .append_log_to_last_step(broker.store_log.take());
    let (trace, rules) = broker.recorder.finish();
    let memory = BrokerStateAfterStartup {
        dispatched_bytes,
        reput_from: broker.observations.reput_from,
        timer_queue: broker.observations.timer_queue,
        undelivered: BTreeSet::new(),
        waited_from: broker.observations.waited_from,
        log: broker.log,
        queues: broker.queues,
        in_rocksdb: broker.rocksdb.is_some(),
    };
    Ok(RecoveryResult {
        outcome: Outcome {
            options: chosen.used,
            end,
            marks,
            ledger: classified.ledger,
            counts,
            files: files.into(),
            findings,
            map: StoreMap {
                dirty: classified.dirty,
                ..map
            },
            trace,
            rules,
            state,
            ..Outcome::of(BrokerUsed::of(&BROKER_INFO, &release))
        },
        stages,
        memory: Rc::new(memory),
    })
}

/// Previews a startup by running it up to the point where it would scan the log.
pub fn preview(
    store: &Store,
    options: &RecoveryOptions,
    release: &Release,
) -> Result<StartupPreview, BadSetting> {
    let layout = Layout::of(store);
    let mut chosen = options::resolve_options(options, store, &layout)?;
    chosen.options.release = release.known;
    let progress = &mut |_| {};
    let mut broker = StartupContext::new(store, &chosen.options, &layout, progress);
    let start = broker.predict_first_scanned_file();
    let is_refused = matches!(start, Err(StartupError::Refused { .. }));
    let reads = start.ok().flatten().map(|start| {
        let all = broker.log_bytes_before_file(broker.log.files.len());
        all.saturating_sub(broker.log_bytes_before_file(start))
    });
    let (trace, _) = broker.recorder.finish();
    Ok(StartupPreview::of(&trace, reads, is_refused))
}

/// Previews a startup from the file listing. It reports only whether the shutdown was clean,
/// because the rest depends on file sizes.
pub fn preview_from_listing(
    listed: &Store,
    options: &RecoveryOptions,
    release: &Release,
) -> Result<StartupPreview, BadSetting> {
    let layout = Layout::of(listed);
    let mut chosen = options::resolve_options(options, listed, &layout)?;
    chosen.options.release = release.known;
    let progress = &mut |_| {};
    let mut broker = StartupContext::new(listed, &chosen.options, &layout, progress);
    broker.last_exit_ok();
    let (trace, _) = broker.recorder.finish();
    Ok(StartupPreview::of(&trace, None, false))
}

/// Repeats a startup to record how it handles each message in `range`, so that the page can replay
/// it. About `limit` events are kept.
pub fn record_playback_sub_steps(
    store: &Store,
    options: &RecoveryOptions,
    release: &Release,
    range: SubStepRange,
    limit: u32,
    progress: &mut dyn FnMut(Progress),
) -> Result<SubSteps, BadSetting> {
    let layout = Layout::of(store);
    let mut chosen = options::resolve_options(options, store, &layout)?;
    chosen.options.release = release.known;
    let mut broker = StartupContext::new(store, &chosen.options, &layout, progress);
    broker.moments = Some(SubStepRecorder::new(range, limit));
    // The result is ignored: the caller already knows how the startup ends, and needs only the
    // recorded events.
    let _ = broker
        .load()
        .and_then(|()| broker.prepare_load_snapshot())
        .and_then(|()| broker.start());
    let recorder = broker.moments.take();
    Ok(recorder
        .unwrap_or_else(|| SubStepRecorder::new(range, limit))
        .finish())
}

/// Returns the findings about ignored settings, unknown files and empty files.
fn ignored_setting_and_file_findings(
    store: &Store,
    layout: &Layout,
    ignored: &[String],
) -> Vec<Finding> {
    let settings = ignored.iter().map(|key| ignored_setting_finding(key));
    let files = layout
        .files()
        .filter_map(|(path, role)| unknown_or_empty_file_finding(store, path, role));
    settings.chain(files).collect()
}

/// Returns the finding for a setting that the simulation ignores. It limits the result if the
/// setting affects the real recovery.
fn ignored_setting_finding(key: &str) -> Finding {
    let facts = facts! { key = Fact::one_of(&options::UNSIMULATED_SETTINGS, key) };
    if options::UNSIMULATED_SETTINGS.contains(&key) {
        Finding::new(ids::SETTING_NOT_FOLLOWED, Severity::Warning, None, facts).limiting()
    } else {
        Finding::new(ids::SETTING_IGNORED, Severity::Info, None, facts)
    }
}

fn unknown_or_empty_file_finding(
    store: &Store,
    path: &StorePath,
    role: &FileRole,
) -> Option<Finding> {
    let size = store.get(path).map_or(0, |file| file.size());
    let (id, severity) = match role {
        FileRole::Other => (ids::FILE_UNKNOWN, Severity::Info),
        FileRole::Abort | FileRole::Lock | FileRole::Beside(_) => return None,
        _ if size == 0 && !may_be_empty_in_rocksdb(path) => (ids::ZERO_LENGTH, Severity::Warning),
        _ => return None,
    };
    let place = Location::whole(path, size);
    Some(Finding::new(
        id,
        severity,
        Some(place),
        facts! { path = path },
    ))
}

/// Returns true for the lock file, the write-ahead logs and the text logs of a RocksDB database in
/// `config/`.
fn may_be_empty_in_rocksdb(path: &StorePath) -> bool {
    let inside = path.below(&layout::config_dir());
    let name = path.name();
    inside.is_some_and(|inside| inside.contains('/'))
        && (name == "LOCK" || name.starts_with("LOG") || name.ends_with(".log"))
}

impl StartupContext<'_> {
    /// Runs `load()` and `start()`. Returns whether there is a recovered store, and the error that
    /// ended startup.
    fn load_and_start(&mut self, stages: &mut Vec<Stage>) -> (bool, Option<StartupError>) {
        let loaded = self
            .ensure_log_is_supported()
            .and_then(|()| self.read_config())
            .and_then(|()| self.load())
            .and_then(|()| self.prepare_load_snapshot());
        if let Err(error) = loaded {
            return (false, Some(error));
        }
        let error = self.start_after_load(stages).err();
        // If `start()` fails, the broker serves nothing, so there is no recovered store.
        let is_refused = matches!(error, Some(StartupError::Refused { .. }));
        if is_refused {
            stages.clear();
        }
        (!is_refused, error)
    }

    fn entry_counts(&self, index_entries_lost: u64) -> EntryCounts {
        EntryCounts {
            queue_entries_rebuilt: self.queues.rebuilt_count(),
            queue_entries_cut: self.queues.truncated_count(),
            index_entries_rebuilt: self.index.rebuilt_count(),
            index_entries_lost,
        }
    }

    /// If a DLedger log was simulated, removes the finding that says otherwise.
    fn adjust_findings_for_dledger(&self, release: &Release, findings: &mut Vec<Finding>) {
        if self.supported_dledger_dir().is_none() {
            return;
        }
        findings.retain(|finding| finding.id != ids::BESIDE_DLEDGER);
        // Warn about 5.2: it is simulated like 5.3.0, but the real 5.2 recovers a DLedger log
        // differently after a crash.
        let is_5_2 = release.is_since("5.2.0") && !release.is_since("5.3.0");
        if is_5_2 && self.observations.last_exit_ok == Some(false) {
            findings.push(
                Finding::new(ids::DLEDGER_5_2, Severity::Warning, None, facts! {}).limiting(),
            );
        }
    }

    /// Takes the map of the files, with one store time per log offset, in order of offset.
    fn take_store_map(&mut self) -> StoreMap {
        let mut map = std::mem::take(&mut self.map.before);
        map.clock.sort_unstable();
        map.clock.dedup_by_key(|(offset, _)| *offset);
        map
    }

    /// Returns the number of log bytes that the dispatcher reads between `load()` and the end of
    /// startup.
    fn bytes_dispatched_after_load(&self) -> u64 {
        let range = self
            .observations
            .reput_from_at_start
            .zip(self.observations.reput_from);
        range.map_or(0, |(from, to)| {
            pos_of(to.saturating_sub(from.max(self.log.min_offset())))
        })
    }

    /// Writes the in-memory index to its files and records the state, so that the snapshot after
    /// `load()` is complete.
    fn prepare_load_snapshot(&mut self) -> StartupResult {
        self.observations.timer_queue = self.timer_queue_range();
        self.write_index()?;
        self.record_state_after_load()?;
        Ok(())
    }

    fn timer_queue_range(&self) -> Option<LogEnds> {
        let queue = self.queues.find(TIMER_TOPIC.as_bytes(), 0);
        let queue = queue.and_then(|no| self.queues.get(no))?;
        Some(LogEnds {
            min_offset: queue.min_offset_in_queue(),
            max_offset: queue.max_offset_in_queue(),
        })
    }

    /// Runs `start()` after a successful `load()`, and adds a snapshot of the files before and
    /// after it to `stages`.
    fn start_after_load(&mut self, stages: &mut Vec<Stage>) -> StartupResult {
        stages.push(Stage {
            name: StageName::Load,
            after: self.disk.clone(),
        });
        let started = self.start();
        self.record_state_after_reput()?;
        stages.push(Stage {
            name: StageName::Reput,
            after: self.disk.clone(),
        });
        started
    }
}

#[doc(hidden)]
pub use crate::rocketmq::compat::analysis::*;
