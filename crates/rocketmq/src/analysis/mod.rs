//! Runs a simulated startup and analyses its result.
//!
//! | module | purpose |
//! |---|---|
//! | `ledger` | totals the bytes of the log by what recovery does to them |
//! | `file_fates` | determines what recovery does to each file |
//! | `hazards` | finds harm that startup causes silently |
//! | `retention` | simulates retention on the running broker |
//! | `index_entries` | surveys the entries of an index file in blocks |
//! | `index_lost` | counts the index entries that recovery loses |
//! | `membership` | checks the epochs and the identity of a broker in controller mode |
//! | [`losses`] | lists the messages that consumers will not receive |
//! | `idle_queues` | finds the queues whose messages retention has all deleted |
//! | `partial` | names older files that recovery would read but that were not provided |
//! | `state` | dumps the broker's state for comparison with real brokers |

pub(crate) mod file_fates;
pub(crate) mod hazards;
pub(crate) mod idle_queues;
mod index_entries;
pub(crate) mod index_lost;
pub(crate) mod ledger;
pub mod losses;
pub(crate) mod membership;
pub(crate) mod partial;
pub(crate) mod retention;
pub(crate) mod state;

use super::contents::running::BrokerStateAfterStartup;
use super::format::layout::{self, FileRole, Layout};
use super::open::{auxiliary, multi_dispatch, newer_formats, preflight};
use super::options;
use super::release::{BROKER_INFO, Release};
use super::startup::common::store_log::SimulatedBrokerLog;
use super::startup::{StartupContext, StartupError, StartupResult, TIMER_TOPIC};
use crate::ids;
use index_lost::LostIndexEntries;
use ledger::ClassifiedLog;
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::{BadSetting, RecoveryOptions, RecoveryResult};
use storescope_model::contents::consumer_offsets::LogEnds;
use storescope_model::facts;
use storescope_model::replay::map::StoreMap;
use storescope_model::replay::sub_steps::{SubStepRange, SubStepRecorder, SubSteps};
use storescope_model::result::outcome::{
    BrokerUsed, EntryCounts, Outcome, Stage, StageName, StartupEnd,
};
use storescope_model::result::preview::StartupPreview;
use storescope_model::{Fact, Finding, Location, Progress, Scope, Severity};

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
    let mut resolved = options::resolve_options(options, store, &layout)?;
    resolved.options.release = release.known;
    resolved.options.without_rule = without_rule.map(str::to_owned);
    let mut broker = StartupContext::new(store, &resolved.options, &layout, progress);
    broker.observations.with_state = with_state;
    broker.index.counts_only = options.is_trial;
    broker.store_log = SimulatedBrokerLog::new(resolved.options.release, with_state);
    let run = broker.run_startup(options);

    let mut findings = ignored_setting_and_file_findings(store, &layout, &resolved.ignored);
    findings.append(&mut resolved.findings);
    findings.extend(auxiliary::findings(store, &layout, &resolved.options));
    findings.extend(preflight::findings(store, options, &release));
    broker.add_startup_findings(&run, options, &mut findings);

    let mut result = broker.into_result(run, &layout, &release);
    let or_read_failure = |error| Some(Finding::failed_read(error));
    let newer = newer_formats::find_newer_format(store, &release, &result.outcome.trace)
        .map(|format| Some(format?.into_finding(BROKER_INFO.name, &release.asked)));
    findings.extend(newer.unwrap_or_else(or_read_failure));
    if !options.is_trial {
        findings.extend(multi_dispatch::finding(store, options).unwrap_or_else(or_read_failure));
    }
    result.outcome.options = resolved.used;
    result.outcome.findings = findings;
    Ok(result)
}

/// How a simulated startup ended, and what it did to the log and the index.
struct StartupRun {
    end: StartupEnd,
    stages: Vec<Stage>,
    /// True if there is a recovered store.
    is_loaded: bool,
    /// The finding that refuses the startup because the DLedger peers are not configured.
    missing_peers: Option<Finding>,
    log: ClassifiedLog,
    lost_index_entries: LostIndexEntries,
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
    broker.check_clean_shutdown();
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
    broker.playback = Some(SubStepRecorder::new(range, limit));
    // The result is ignored: the caller already knows how the startup ends, and needs only the
    // recorded events.
    let _ = broker
        .load()
        .and_then(|()| broker.prepare_load_snapshot())
        .and_then(|()| broker.start());
    let recorder = broker.playback.take();
    Ok(recorder
        .unwrap_or_else(|| SubStepRecorder::new(range, limit))
        .finish())
}

/// Returns the findings about ignored settings, and about unread, unknown and empty files.
fn ignored_setting_and_file_findings(
    store: &Store,
    layout: &Layout,
    ignored: &[String],
) -> Vec<Finding> {
    let settings = ignored.iter().map(|key| ignored_setting_finding(key));
    let unread = options::INVENTORY.unread_folders(store);
    let files = layout
        .files()
        .filter(|(path, _)| unread.iter().all(|folder| path.below(folder).is_none()))
        .filter_map(|(path, role)| unknown_or_empty_file_finding(store, path, role));
    let folders = unread.iter().map(|folder| {
        let facts = facts! { path = folder };
        Finding::new(ids::PATH_NOT_READ, Severity::Warning, None, facts).limiting()
    });
    settings.chain(folders).chain(files).collect()
}

/// Returns the finding for a setting that the simulation ignores. It limits the result if the
/// setting affects the real recovery.
fn ignored_setting_finding(key: &str) -> Finding {
    if let Some(limit) = options::INVENTORY.limit_setting(key) {
        return Finding::unsimulated_setting(limit.name);
    }
    let facts = facts! { key = Fact::text(key) };
    Finding::new(ids::SETTING_IGNORED, Severity::Info, None, facts)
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
    Some(Finding::new(id, severity, Some(place), facts! { path = path }).about(Scope::file(path)))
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
    /// Runs the startup, and measures what it does to the log and the index.
    fn run_startup(&mut self, options: &RecoveryOptions) -> StartupRun {
        let mut stages = Vec::new();
        let (is_loaded, error) = self.load_and_start(&mut stages);
        let missing_peers = if self.settings.dledger_commit_log {
            preflight::missing_dledger_peers_finding(self.store, options)
        } else {
            None
        };
        let mut end = if let Some(finding) = &missing_peers {
            StartupEnd::refused_by(finding)
        } else if let Some(error) = error {
            error.into_startup_end(is_loaded)
        } else {
            StartupEnd::started()
        };
        let log = match ledger::classify_log(self) {
            Ok(log) => log,
            Err(error) => {
                // The losses cannot be counted, so the read error replaces the simulated result.
                end = StartupError::Unreadable(error).into_startup_end(is_loaded);
                ClassifiedLog::default()
            }
        };
        // The losses of a failed startup are found in the files that it has truncated.
        if !is_loaded && log.ledger.cut_readable.bytes > 0 {
            stages.push(Stage {
                name: StageName::Load,
                after: self.disk.clone(),
            });
        }
        // Ignore a read error in the index files, so that the result of the startup is still
        // reported.
        let lost_index_entries = match options.omits_side_effects {
            true => LostIndexEntries::default(),
            false => index_lost::count_lost_entries(self).unwrap_or_default(),
        };
        StartupRun {
            end,
            stages,
            is_loaded,
            missing_peers,
            log,
            lost_index_entries,
        }
    }

    /// Adds the findings about the startup to `findings`, which has those about the input. It also
    /// revises those: it marks the ones about silent harm, and removes one that no longer applies.
    fn add_startup_findings(
        &mut self,
        run: &StartupRun,
        options: &RecoveryOptions,
        findings: &mut Vec<Finding>,
    ) {
        findings.extend(run.missing_peers.clone());
        self.adjust_findings_for_dledger(findings);
        findings.append(&mut self.observations.findings);
        let or_read_failure = |error| vec![Finding::failed_read(error)];
        if run.is_loaded && !options.omits_side_effects {
            let hazards = hazards::find_hazards(
                self,
                &run.end,
                &run.log.skipped,
                run.lost_index_entries,
                findings,
            );
            findings.extend(hazards.unwrap_or_else(or_read_failure));
        }
        if run.is_loaded {
            let membership = membership::epoch_and_identity_findings(self);
            findings.extend(membership.unwrap_or_else(or_read_failure));
        }
        findings.extend(partial::missing_older_file_findings(self));
    }

    /// Turns the broker into the result of its startup. The caller adds the options and findings.
    fn into_result(
        mut self,
        run: StartupRun,
        layout: &Layout,
        release: &Release,
    ) -> RecoveryResult {
        let counts = self.entry_counts(run.lost_index_entries.entries);
        let files = file_fates::file_fates(&self, layout, &run.end, &run.log.truncated_ranges);
        let state = self
            .observations
            .with_state
            .then(|| state::take_state_tree(&mut self, &run.end));
        let map = StoreMap {
            dirty: run.log.truncated_ranges,
            ..self.take_store_map()
        };
        let dispatched_bytes = self.bytes_dispatched_after_load();
        let marks = self.observations.marks();
        self.recorder.append_log_to_last_step(self.store_log.take());
        let (trace, mut rules) = self.recorder.finish();
        crate::rules::cite_method_that_runs(&mut rules, self.observations.last_exit_ok);
        let memory = BrokerStateAfterStartup {
            dispatched_bytes,
            checkpoint_time: (self.observations.checkpoint_before.as_ref())
                .map(|(_, checkpoint)| checkpoint.physic_msg_timestamp),
            reput_from: self.reput.offset,
            scans_from_first_file: self.scan.start == 0,
            scan_start: self.scan.files.first().map_or(0, |file| file.from),
            timer_queue: self.observations.timer_queue,
            // The recovery of the timer is simulated later, and fills this set.
            undelivered: BTreeSet::new(),
            expired: BTreeSet::new(),
            timer_follows_queue: false,
            timer_deliveries: Vec::new(),
            destroyed_deliveries: Default::default(),
            waited_from: self.reput.waited_from,
            newest_in_queues: Default::default(),
            log: self.log,
            queues: self.queues,
            in_rocksdb: self.rocksdb.is_some(),
        };
        RecoveryResult {
            outcome: Outcome {
                end: run.end,
                marks,
                ledger: run.log.ledger,
                counts,
                files: files.into(),
                map,
                trace,
                rules,
                state,
                ..Outcome::of(BrokerUsed::of(&BROKER_INFO, release))
            },
            stages: run.stages,
            memory: Rc::new(memory),
        }
    }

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
    fn adjust_findings_for_dledger(&self, findings: &mut Vec<Finding>) {
        if self.supported_dledger_dir().is_some() {
            findings.retain(|finding| finding.id != ids::BESIDE_DLEDGER);
        }
    }

    /// Takes the map of the files, with one store time per log offset, in order of offset.
    fn take_store_map(&mut self) -> StoreMap {
        let mut map = std::mem::take(&mut self.diagram.before);
        map.clock.sort();
        map.clock.dedup_by_key(|(offset, _)| *offset);
        map
    }

    /// Returns the number of log bytes that the dispatcher reads between `load()` and the end of
    /// startup.
    fn bytes_dispatched_after_load(&self) -> u64 {
        let range = self.reput.resumed_at.zip(self.reput.offset);
        range.map_or(0, |(from, to)| {
            pos_of(to.saturating_sub(from.max(self.log.min_offset())))
        })
    }

    /// Writes the in-memory index to its files and records the state, so that the snapshot after
    /// `load()` is complete.
    fn prepare_load_snapshot(&mut self) -> StartupResult {
        self.observations.timer_queue = self.timer_queue_range();
        self.write_index()?;
        state::record_state_after_load(self)?;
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
        state::record_state_after_reput(self)?;
        stages.push(Stage {
            name: StageName::Reput,
            after: self.disk.clone(),
        });
        started
    }
}
