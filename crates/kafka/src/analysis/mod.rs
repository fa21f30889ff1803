//! Runs a simulated startup and analyses its result: byte totals, lost records, hazards and
//! retention.
//!
//! | module | purpose |
//! |---|---|
//! | `ledger` | byte totals by what recovery does with the data |
//! | `partitions` | the result for each partition |
//! | [`losses`] | the records that consumers no longer receive |
//! | `log_end` | how far each partition once reached, according to the checkpoints |
//! | `transactions` | the outcome of each transaction, even if its marker is destroyed |
//! | `lost_transactions` | the markers among lost offsets, and the transactions that lose a part |
//! | `coordinator_log` | what the transaction coordinator decided |
//! | `remote_segments` | the segments that the metadata shows to be in remote storage |
//! | `tiered` | records in remote storage that the broker can no longer find |
//! | `full_disk` | files left half-written on a full disk, and files that can be deleted |
//! | `windows` | signs that the broker runs on Windows, where it cannot delete segments |
//! | `metadata` | findings about the KRaft metadata log |
//! | `stray` | stray partitions, which are loaded but not served |
//! | `retention` | what retention deletes after startup |
//! | `consumer` | what a consumer receives after startup |
//! | `offset_set` | a set of offsets |
//! | `history_patterns` | patterns for `server.log` lines about earlier truncation and deletion |
//! | `partial` | files that startup would read but that are not in the input |
//! | `absent` | partitions, segments and metadata that other files show to have existed |
//! | `state` | the broker's state, in the format of the dumps from real brokers |

pub(crate) mod absent;
pub(crate) mod batch_limits;
pub(crate) mod consumer;
pub(crate) mod coordinator_log;
pub(crate) mod full_disk;
pub(crate) mod history_patterns;
pub(crate) mod ledger;
pub(crate) mod log_end;
pub mod losses;
pub(crate) mod lost_transactions;
pub(crate) mod metadata;
pub(crate) mod offset_set;
pub(crate) mod partial;
pub(crate) mod partitions;
pub(crate) mod remote_segments;
pub(crate) mod retention;
pub(crate) mod state;
pub(crate) mod stray;
pub(crate) mod tiered;
pub(crate) mod transactions;
pub(crate) mod windows;

use super::format::layout;
use super::history::History;
use super::open::cluster::{held_lock_finding, read_node_id};
use super::open::cluster_image::ClusterImage;
use super::open::missing_directories::{missing_directories_finding, unlisted_directory_finding};
use super::open::newer_formats::find_newer_format;
use super::open::replicas::NodeReplicationState;
use super::open::{self, bootstrap, preflight};
use super::release::{BROKER_INFO, Release};
use super::startup::{
    BrokerException, ExceptionDetails, StartupContext, StartupResult, disks, observations,
};
use super::{options, rules};
use crate::ids;
use metadata::MetadataLoss;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::{BadSetting, RecoveryOptions, RecoveryResult};
use storescope_model::facts;
use storescope_model::finding::Hazard;
use storescope_model::ids::file_roles;
use storescope_model::replay::rule::StepKind;
use storescope_model::replay::trace::Mark;
use storescope_model::result::claim::{Checked, ClaimSubject, contradiction};
use storescope_model::result::outcome::{
    BeforeAfter, BrokerUsed, EndKind, Fate, FileFate, Outcome, Stage, StageName, StartupEnd,
};
use storescope_model::result::partition::PartitionFate;
use storescope_model::result::preview::StartupPreview;
use storescope_model::versions::release::ActiveRules;
use storescope_model::{Fact, Finding, Location, Progress, Severity, Trace};

/// Simulates a broker's startup on a log directory and returns the full result.
///
/// `without_rule` disables one rule of the decision table in `kafka::rules`, to show which results
/// depend on that rule. `with_state` adds a dump of the broker's state.
pub fn recover_without(
    store: &Store,
    options: &RecoveryOptions,
    release: Release,
    with_state: bool,
    without_rule: Option<&str>,
    progress: &mut dyn FnMut(Progress),
) -> Result<RecoveryResult, BadSetting> {
    let mut resolved = options::resolve_settings(options, store)?;
    if let Some(startup_time_ms) = options.at {
        let has_producer_expiration = release.is_since("3.4.0");
        resolved
            .settings
            .set_startup_time(startup_time_ms, has_producer_expiration);
    }
    let policy = release.known.recovery_behavior();
    let rules = ActiveRules::of(release.known).without(without_rule);

    // The broker opens the metadata log before it knows the settings that are stored there.
    let initial_settings = resolved.settings.clone();
    let mut broker = StartupContext::new(store, &initial_settings, policy, rules, progress);
    broker.omits_info_lines = options.is_trial;
    let opens_metadata = metadata::is_metadata_log_simulated(store, options, &release);
    // Fail if the store's files could not all be listed, because simulating on a partial listing
    // would give a wrong result.
    let open_result = match store.is_listed() {
        Err(error) => Err(BrokerException::from(error)),
        Ok(()) if opens_metadata => broker.open_metadata_log(),
        Ok(()) => Ok(()),
    };
    let metadata = ClusterMetadata::read(&broker, options, &release, opens_metadata, &open_result);
    metadata.apply_topic_settings(store, options, &mut resolved.settings);
    broker.settings = &resolved.settings;
    let load_result = open_result.and_then(|()| broker.load_logs());

    let inputs = StartupInputs {
        options,
        release: &release,
        metadata: &metadata,
        ignored_settings: &resolved.ignored,
    };
    let analysis = LoadAnalysis::new(&broker, &load_result, &inputs);
    let outcome = Outcome {
        options: resolved.used,
        ..Outcome::of(BrokerUsed::of(&BROKER_INFO, &release))
    };
    Ok(analysis.into_result(broker, outcome, with_state))
}

/// What a startup was run with, apart from the store.
struct StartupInputs<'a> {
    options: &'a RecoveryOptions,
    release: &'a Release,
    metadata: &'a ClusterMetadata,
    ignored_settings: &'a [String],
}

/// The analysis of a broker directly after it has loaded its logs, or has failed to.
struct LoadAnalysis {
    end: StartupEnd,
    totals: ledger::RecoveryByteTotals,
    partitions: Vec<PartitionFate>,
    marks: BTreeMap<Mark, BeforeAfter>,
    files: Vec<FileFate>,
    loaded: consumer::LoadedBroker,
    findings: Vec<Finding>,
}

impl LoadAnalysis {
    /// Analyses `broker` after loading has ended with `load_result`. If a read for the byte totals
    /// or the metadata snapshot fails, the startup is reported as unreadable.
    fn new(
        broker: &StartupContext<'_>,
        load_result: &StartupResult,
        inputs: &StartupInputs<'_>,
    ) -> Self {
        let StartupInputs {
            options,
            release,
            metadata,
            ..
        } = *inputs;
        let store = broker.store;
        let mut end = classify_startup_result(load_result, broker.offline.as_ref());
        let offline = broker.directories_offline_alone();
        if load_result.is_ok() && !offline.is_empty() {
            (end.facts).insert("offline".into(), Fact::path(offline.join(", ")));
        }
        let totals = ledger::compute_recovery_byte_totals(broker, end.kind == EndKind::Started);
        let totals = value_or_end_unreadable(totals, &mut end);
        let torn_snapshot = metadata.torn_snapshot_finding(store, options, release);
        let torn_snapshot = value_or_end_unreadable(torn_snapshot, &mut end);
        // A trial has the formats of the store that it was made from, so it need not search again.
        let newer_format = match options.is_trial {
            true => None,
            false => value_or_end_unreadable(find_newer_format(store, release), &mut end),
        };
        let image = metadata.image_for_strays(torn_snapshot.as_ref());
        let mut strays = stray::find_stray_partitions(broker, options, image.as_deref());
        let history = History::read(store, metadata.image.as_ref());
        let history = value_or_end_unreadable(history, &mut end);
        let partitions = broker.partition_fates(&totals);
        let marks = broker.partition_offset_summary();
        let failure = ending_failure(load_result, broker.offline.as_ref());
        let refused = failure.filter(|_| end.kind == EndKind::Refused);
        let files = broker.file_fates(refused.and_then(|failure| failure.place.as_ref()));
        let is_stray = |dir: &StorePath| strays.contains_key(dir);
        let mut loaded = consumer::LoadedBroker::new(
            broker,
            is_stray,
            &metadata.replicas,
            metadata.image.as_ref(),
            history,
        );
        // A truncation of intact metadata is a loss of its own, which stands for these partitions.
        loaded.has_lost_metadata = metadata.is_lost_before_startup()
            || metadata.replicas.is_only_controller
                && metadata::truncated_offsets(&partitions).is_none()
                && stray::makes_all_partitions_stray(&loaded);
        loaded.needs_newer_marker_epoch = release.is_since("4.2");
        loaded.describes_producers = release.is_since("3.0");
        strays.retain(|dir, _| !loaded.history.retired.contains(dir));
        let mut analysis = Self {
            end,
            totals,
            partitions,
            marks,
            files,
            loaded,
            findings: Vec::new(),
        };
        analysis.findings = analysis.collect_findings(broker, inputs, &strays, torn_snapshot);
        if let Some(format) = newer_format {
            let finding = format.into_finding(BROKER_INFO.name, &release.asked);
            analysis.findings.insert(0, finding);
        }
        analysis
    }

    /// Returns all findings, sorted by severity. Those of equal severity stay in the order in which
    /// they are added here. The checks behind them are kept for the claims.
    fn collect_findings(
        &mut self,
        broker: &StartupContext<'_>,
        inputs: &StartupInputs<'_>,
        strays: &BTreeMap<StorePath, stray::StrayReason>,
        torn_snapshot: Option<Finding>,
    ) -> Vec<Finding> {
        let metadata = inputs.metadata;
        let has_started = self.end.kind == EndKind::Started;
        let mut findings = broker.ignored_input_findings(inputs.ignored_settings);
        findings.extend(super::options::unsimulated_setting_findings(inputs.options));
        if has_started {
            findings.extend(broker.unvalidated_data_finding());
        }
        findings.extend(metadata.coverage_finding(broker.store, torn_snapshot.is_some()));
        findings.extend(torn_snapshot);
        findings.extend(metadata::truncation_finding(&self.partitions));
        findings.extend(log_below_recovery_point_findings(&self.partitions));
        findings.extend(stray::history_findings(&self.loaded.history));
        if has_started {
            findings.extend(stray::stray_findings(
                broker,
                strays,
                metadata.image.as_ref(),
            ));
        }
        findings.extend(input_findings(broker, inputs));
        let mut checks = self.check_presence(broker.store, inputs, &mut findings);
        let recovery_points = self
            .partitions
            .iter()
            .filter_map(|it| it.recovery_point.before);
        checks.push((
            ClaimSubject::LogEnds,
            Checked::agreed(recovery_points.count()),
        ));
        self.loaded.checks = checks;
        if has_started {
            findings.extend(stray::earlier_stray_partitions_finding(&self.loaded));
            let lost_epochs = tiered::find_lost_epochs(broker.store, &self.loaded);
            let (lost_epochs, doubt) = value_or_end_unreadable(lost_epochs, &mut self.end);
            findings.extend(doubt);
            findings.extend(lost_epochs.iter().map(|lost| lost.finding.clone()));
            self.loaded.lost_epochs = lost_epochs;
        }
        findings.sort_by_key(|finding| finding.severity);
        findings
    }

    /// Checks what is absent from the input, unless the earlier `findings` ask for a directory
    /// that can hold it.
    fn check_presence(
        &self,
        store: &Store,
        inputs: &StartupInputs<'_>,
        findings: &mut Vec<Finding>,
    ) -> Vec<(ClaimSubject, Checked)> {
        let other_directories = [ids::K_DIRECTORIES_MISSING, ids::K_DIRECTORY_UNKNOWN];
        if contradiction(&*findings, &other_directories).is_some() {
            return Vec::new();
        }
        let metadata = inputs.metadata;
        let check = absent::AbsenceCheck {
            store,
            partitions: &self.partitions,
            replicas: &metadata.replicas,
            history: &self.loaded.history,
            metadata_loss: metadata.loss,
        };
        check.run(findings)
    }

    /// Shuts the broker down if it has started, and completes `outcome` with this analysis and the
    /// trace. `with_state` adds a dump of the broker's state.
    fn into_result(
        self,
        mut broker: StartupContext<'_>,
        outcome: Outcome,
        with_state: bool,
    ) -> RecoveryResult {
        let mut stages = vec![Stage {
            name: StageName::Load,
            after: broker.disk.clone(),
        }];
        let mut state = with_state.then(|| broker.state_json(&self.end));
        if self.end.kind == EndKind::Started {
            broker.record_shutdown(&mut stages, state.as_mut());
        }
        let mut map = broker.diagram.take_store_map();
        map.dirty = self.totals.truncated_ranges;
        let (trace, rules) = broker.recorder.finish();
        RecoveryResult {
            outcome: Outcome {
                end: self.end,
                marks: self.marks,
                ledger: self.totals.ledger,
                counts: broker.counts,
                files: self.files.into(),
                partitions: self.partitions,
                findings: self.findings,
                map,
                spared: deletions_to_force_recovery(&trace),
                trace,
                rules,
                state,
                ..outcome
            },
            stages,
            memory: Rc::new(self.loaded),
        }
    }
}

/// Returns the value, or its default after replacing `end` with the read error.
pub(super) fn value_or_end_unreadable<T: Default>(
    result: Result<T, ReadError>,
    end: &mut StartupEnd,
) -> T {
    result.unwrap_or_else(|error| {
        *end = classify_startup_result(&Err(error.into()), None);
        T::default()
    })
}

/// What a node knows about its cluster when it begins to load its partitions.
struct ClusterMetadata {
    /// True if the recovery of the metadata log is simulated.
    is_simulated: bool,
    /// The content of the recovered metadata log. An unreadable log is treated as absent.
    image: Option<ClusterImage>,
    replicas: NodeReplicationState,
    /// True if the node fetches truncated metadata from the other controllers before it loads its
    /// partitions.
    is_refetched: bool,
    is_truncated: bool,
    loss: Option<MetadataLoss>,
}

impl ClusterMetadata {
    /// Reads the metadata log as `broker` has recovered it. `is_simulated` is true if that recovery
    /// was attempted. After an error in `open_result`, the log is not replayed.
    fn read(
        broker: &StartupContext<'_>,
        options: &RecoveryOptions,
        release: &Release,
        is_simulated: bool,
        open_result: &StartupResult,
    ) -> Self {
        let store = broker.store;
        let is_kraft_release = broker.policy.metadata_topic == Some(layout::METADATA_TOPIC);
        let can_replay = open_result.is_ok()
            && is_kraft_release
            && store.is_dir(&StorePath::new(layout::METADATA_DIR));
        // An unreadable log is treated as absent. The store records and reports the failed read.
        let image = if can_replay {
            let files = metadata::without_unread_snapshots(broker.disk.to_store(), release);
            ClusterImage::read(&files).ok().flatten()
        } else {
            None
        };
        let is_truncated = is_simulated && metadata::is_metadata_log_truncated(broker);
        let has_hole = image
            .as_ref()
            .is_some_and(|image| image.first_hole.is_some());
        // An incomplete image may be out of date, so the input is then replayed past the damage.
        let replicas = if is_truncated || has_hole {
            NodeReplicationState::read(store, options)
        } else {
            NodeReplicationState::from_image(store, options, image.as_ref())
        };
        let is_opened = open_result.is_ok() && is_kraft_release;
        let loss = is_opened
            .then(|| MetadataLoss::find(broker, options, image.as_ref(), &replicas, is_truncated))
            .flatten();
        let mut metadata = Self {
            loss,
            is_simulated,
            image,
            is_refetched: is_truncated && replicas.has_other_controllers,
            is_truncated,
            replicas,
        };
        if metadata.is_lost_before_startup() {
            metadata.replicas.rule_out_leaders();
        }
        metadata
    }

    /// Returns true if the cluster's only metadata is gone, whatever this startup does.
    fn is_lost_before_startup(&self) -> bool {
        matches!(
            self.loss,
            Some(MetadataLoss::Absent | MetadataLoss::Reformatted)
        ) && self.replicas.is_only_controller
    }

    /// Adds the settings that the cluster stores to `settings`. Without metadata, the files show
    /// which topics are compacted or tiered.
    fn apply_topic_settings(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        settings: &mut options::Settings,
    ) {
        let refetched = if self.is_refetched {
            ClusterImage::read_past_damage(store).ok().flatten()
        } else {
            None
        };
        match refetched.as_ref().or(self.image.as_ref()) {
            Some(image) => {
                let broker_configs = image.of_broker(read_node_id(store));
                settings.apply_cluster_configs(&broker_configs, &image.configs, options);
                // The records that are gone may include a topic's settings.
                if self.is_truncated || image.may_be_outdated() {
                    settings.mark_topics_tiered(tiered::topics_that_look_tiered(store));
                }
            }
            None => {
                settings.mark_topics_compacted(retention::compacted_topics(store));
                settings.mark_topics_tiered(tiered::topics_that_look_tiered(store));
            }
        }
    }

    fn torn_snapshot_finding(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        release: &Release,
    ) -> Result<Option<Finding>, ReadError> {
        match &self.image {
            Some(image) if self.is_simulated => {
                metadata::torn_snapshot_finding(store, options, image, release)
            }
            _ => Ok(None),
        }
    }

    /// Returns the metadata by which the node sets stray partitions aside. A node that exits while
    /// it loads its metadata sets none aside.
    fn image_for_strays(&self, torn_snapshot: Option<&Finding>) -> Option<Cow<'_, ClusterImage>> {
        if self.is_refetched || torn_snapshot.is_some_and(Finding::blocks_startup) {
            return None;
        }
        let is_blank = self.loss == Some(MetadataLoss::Truncated) || self.is_lost_before_startup();
        match &self.image {
            Some(image) => Some(Cow::Borrowed(image)),
            None => is_blank.then(Cow::default),
        }
    }

    /// Reports a metadata log that is not simulated, or that has a gap.
    fn coverage_finding(&self, store: &Store, has_torn_snapshot: bool) -> Option<Finding> {
        if !self.is_simulated {
            return metadata::metadata_log_not_simulated_finding(store);
        }
        metadata::metadata_gap_finding(self.image.as_ref()?, has_torn_snapshot)
    }
}

/// Returns the findings about the files, the settings and the host. They apply whether or not the
/// broker starts.
fn input_findings(broker: &StartupContext<'_>, inputs: &StartupInputs<'_>) -> Vec<Finding> {
    let StartupInputs {
        options, release, ..
    } = *inputs;
    let store = broker.store;
    let image = inputs.metadata.image.as_ref();
    let mut findings = Vec::new();
    findings.extend(partial::missing_file_findings(broker));
    findings.extend(missing_directories_finding(store, options, image));
    findings.extend(unlisted_directory_finding(store, options));
    findings.extend(open::host::unformatted_directory_finding(store, options));
    findings.extend(expired_producers_finding(broker));
    findings.extend(held_lock_finding(store));
    findings.extend(tiered::tiered_storage_finding(store));
    findings.extend(windows::windows_findings(store, options));
    findings.extend(broker.corrupt_late_checkpoint_findings(options, release));
    findings.extend(preflight::startup_blocking_setting_findings(
        store, options, release,
    ));
    findings.extend(image.and_then(|image| preflight::missing_voters_finding(options, image)));
    findings.extend(image.and_then(|image| preflight::changed_directory_id_finding(store, image)));
    findings.extend(preflight::provided_setting_findings(options));
    findings.extend(preflight::stored_node_id_note(store, options));
    findings.extend(preflight::hidden_setting_finding(options));
    let identity = open::ids::finding(store, options);
    findings
        .extend(identity.map(|finding| preflight::with_known_ids(finding, store, options, image)));
    findings.extend(open::cluster::foreign_metadata_directory_finding(store));
    findings.extend(image.and_then(|image| metadata::unsupported_version_finding(image, release)));
    findings
        .extend(image.and_then(|image| metadata::duplicate_topic_finding(options, image, release)));
    findings.extend(absent::absent_evidence_finding(store));
    findings.extend(unknown_topic_findings(store, options));
    findings.extend(bootstrap::finding(store, release));
    let log_starts = broker.observations.log_starts.offsets.as_ref();
    findings.extend(full_disk::half_written_file_findings(store, log_starts));
    findings
}

/// Previews a startup by simulating only the steps that do not read segments.
pub fn preview(
    store: &Store,
    options: &RecoveryOptions,
    release: &Release,
) -> Result<StartupPreview, BadSetting> {
    let chosen = options::resolve_settings(options, store)?;
    let rules = ActiveRules::of(release.known);
    let progress = &mut |_| {};
    let policy = release.known.recovery_behavior();
    let mut broker = StartupContext::new(store, &chosen.settings, policy, rules, progress);
    let reads = broker.predict_bytes_read();
    let is_refused = matches!(reads, Err(BrokerException::Fatal(_)));
    let (trace, _) = broker.recorder.finish();
    let before = metadata::metadata_log_size(store, options, release);
    let reads = reads
        .ok()
        .flatten()
        .map(|bytes| bytes.saturating_add(before));
    Ok(StartupPreview::of(&trace, reads, is_refused))
}

/// Reports topics that the user gave settings for and that have no partition here. The name is
/// probably mistyped.
fn unknown_topic_findings(
    store: &Store,
    options: &RecoveryOptions,
) -> impl Iterator<Item = Finding> {
    let has_partition = |topic: &str| {
        let mut names = store
            .dirs()
            .filter_map(|dir| layout::parse_dir_name(dir.as_str(), &layout::DirSuffix::ALL));
        names.any(|name| name.topic == topic)
    };
    let unknown = options
        .topics
        .keys()
        .filter(move |topic| !has_partition(topic));
    unknown.map(|topic| {
        let facts = facts! { topic = Fact::topic(topic.as_str()) };
        Finding::new(ids::SETTING_TOPIC_UNKNOWN, Severity::Info, None, facts)
    })
}

fn classify_startup_result(
    loaded: &StartupResult,
    offline: Option<&ExceptionDetails>,
) -> StartupEnd {
    let failure = ending_failure(loaded, offline);
    let (kind, unread) = match (loaded, failure) {
        (Err(BrokerException::Read(error)), _) => (EndKind::Unreadable, Some(error.clone())),
        (Err(_), Some(failure)) if failure.rule.kind == StepKind::Hang => (EndKind::Hangs, None),
        (Ok(()), None) => (EndKind::Started, None),
        _ => (EndKind::Refused, None),
    };
    StartupEnd {
        kind,
        rule: failure.map(|failure| failure.rule.id.into()),
        facts: failure
            .map(|failure| failure.facts.clone())
            .unwrap_or_default(),
        unread,
        ..StartupEnd::started()
    }
}

/// Returns the exception that ends a startup, or else the one that took its directory `offline`.
fn ending_failure<'f>(
    loaded: &'f StartupResult,
    offline: Option<&'f ExceptionDetails>,
) -> Option<&'f ExceptionDetails> {
    match loaded {
        Err(BrokerException::Fatal(failure)) => Some(failure),
        Err(_) => None,
        Ok(()) => offline,
    }
}

impl StartupContext<'_> {
    /// Simulates a clean shutdown. It adds the resulting files to `stages`, and the changes since
    /// loading to `state`.
    fn record_shutdown(&mut self, stages: &mut Vec<Stage>, state: Option<&mut serde_json::Value>) {
        let closed = self.shut_down();
        stages.push(Stage {
            name: StageName::Shutdown,
            after: self.disk.clone(),
        });
        if let Some(serde_json::Value::Object(state)) = state
            && let Some(loaded) = stages.first()
        {
            let after_close = self.state_after_shutdown_json(&loaded.after, &closed);
            state.insert("afterClose".to_owned(), after_close);
        }
    }

    /// Returns the log start offset, recovery point and log end offset of every partition. Each key
    /// is prefixed with the partition's name, unless there is only one partition.
    fn partition_offset_summary(&self) -> BTreeMap<Mark, BeforeAfter> {
        let mut marks = BTreeMap::new();
        for log in &self.logs {
            let prefix = if self.logs.len() == 1 {
                String::new()
            } else {
                format!("{} ", log.dir.as_str())
            };
            let key = log.name.topic_partition();
            let offset_in = |checkpoint: &observations::OffsetCheckpoint| {
                checkpoint.offsets.as_ref()?.get(&key).copied()
            };
            let old_log_start = offset_in(&self.observations.log_starts);
            let old_recovery_point = offset_in(&self.observations.recovery_points);
            for (name, before, after) in [
                ("logStartOffset", old_log_start, log.first_offset()),
                ("recoveryPoint", old_recovery_point, log.recovery_point),
                ("logEndOffset", None, log.log_end),
            ] {
                let mark = Mark(format!("{prefix}{name}").into());
                let after = Some(after);
                marks.insert(mark, BeforeAfter { before, after });
            }
        }
        marks
    }

    /// Returns what startup does to each file, including the files that it creates. It fails at
    /// `refused`.
    fn file_fates(&self, refused: Option<&Location>) -> Vec<FileFate> {
        let input_paths = self.store.files().map(|(path, _)| path);
        let paths: BTreeSet<&StorePath> = input_paths.chain(self.disk.paths()).collect();
        let refused_path = refused.map(|place| &place.file);
        paths
            .into_iter()
            .map(|path| self.file_fate(path, refused_path == Some(path)))
            .collect()
    }

    /// Returns what startup does to one file. `is_refused` is true if startup fails on this file.
    fn file_fate(&self, path: &StorePath, is_refused: bool) -> FileFate {
        let input_file = self.store.get(path);
        let recovered_file = self.disk.find(path);
        let size_before = input_file.map(|file| file.size());
        let size_after = recovered_file.map(|file| self.disk.size(file));
        let is_written = recovered_file.is_some_and(|file| self.disk.is_written(file));
        let role = layout::file_role(path);
        // Truncating only trailing zeros loses no data. The store reports a failed read separately.
        let loses_data = |new_size| {
            input_file
                .is_some_and(|file| end_of_data(&**file, new_size).is_ok_and(|end| new_size < end))
        };
        let fate = match (size_before, size_after) {
            _ if is_refused => Fate::Refused,
            (_, None) => Fate::Deleted,
            (None, Some(_)) => Fate::Created,
            (Some(old), Some(new)) if new < old && loses_data(new) => Fate::Cut,
            _ if is_written || size_after != size_before => Fate::Changed,
            _ if role == file_roles::OTHER => Fate::Ignored,
            _ => Fate::Kept,
        };
        FileFate {
            path: path.clone(),
            role: role.to_owned(),
            before: size_before,
            after: size_after,
            written: None,
            fate,
            goes: None,
        }
    }

    /// Reports the settings and the files that startup ignores.
    fn ignored_input_findings(&self, ignored_settings: &[String]) -> Vec<Finding> {
        let info = |id, location, facts| Finding::new(id, Severity::Info, location, facts);
        let mut findings = Vec::new();
        for key in ignored_settings {
            let facts = facts! { key = key.clone() };
            findings.push(info(ids::SETTING_IGNORED, None, facts));
        }
        for (path, file) in self.store.files() {
            if layout::file_role(path) == file_roles::OTHER {
                let location = Some(Location::whole(path, file.size()));
                findings.push(info(ids::FILE_UNKNOWN, location, facts! { path = path }));
            }
        }
        findings
    }

    /// Reports the loaded segments that startup does not validate.
    fn unvalidated_data_finding(&self) -> Option<Finding> {
        let bytes = self.observations.unvalidated_bytes(self);
        let id = if disks::has_crashed(self.store) {
            ids::K_NOT_CHECKED
        } else {
            ids::K_NOTHING_CHECKED
        };
        (bytes > 0).then(|| Finding::new(id, Severity::Info, None, facts! { bytes = bytes }))
    }
}

/// Reports logs that end before their recovery point. Flushed data is then missing, so a segment is
/// absent or was copied incompletely. The broker does not detect either case.
fn log_below_recovery_point_findings(
    partitions: &[PartitionFate],
) -> impl Iterator<Item = Finding> {
    let missing = |partition: &PartitionFate| {
        let (end, point) = (partition.log_end.before?, partition.recovery_point.before?);
        (end < point).then_some((end, point))
    };
    let short = partitions
        .iter()
        // The checkpoint says nothing about a folder with a suffix, such as that of a deleted topic
        // whose name is in use again.
        .filter(|partition| layout::parse_dir_name(&partition.name, &[]).is_some())
        .filter_map(|partition| Some((StorePath::new(&partition.name), missing(partition)?)));
    let short = Vec::from_iter(short);
    let count = short.len();
    absent::users_first(short, |(dir, _)| dir).map(move |(dir, (end, point))| {
        let facts = facts! {
            path = &dir,
            end = end,
            point = point,
            offsets = point.saturating_sub(end),
            partitions = count,
        };
        let place = Some(Location::whole(&dir, 0));
        Finding {
            hazard: Some(Hazard::default()),
            ..Finding::new(ids::K_LOG_SHORT, Severity::Warning, place, facts)
        }
    })
}

/// Reports producers whose state expired while the broker was down.
fn expired_producers_finding(broker: &StartupContext<'_>) -> Option<Finding> {
    let facts = facts! { producers = broker.observations.expired_producers.len() };
    let is_any = !broker.observations.expired_producers.is_empty();
    is_any.then(|| Finding::new(ids::K_PRODUCERS_FORGOTTEN, Severity::Info, None, facts))
}

/// Returns two sets of files whose deletion forces recovery, if a clean shutdown made startup skip
/// it. Deleting the first set recovers from the recovery points, and deleting the second recovers
/// all segments.
fn deletions_to_force_recovery(trace: &Trace) -> Vec<Vec<StorePath>> {
    let flag = StorePath::new(layout::CLEAN_SHUTDOWN_FILE);
    let points = StorePath::new(layout::RECOVERY_POINTS);
    let mut steps = trace.steps.iter();
    if !steps.any(|step| step.rule == rules::FLAG_PRESENT.id) {
        return Vec::new();
    }
    vec![vec![flag.clone()], vec![flag, points]]
}
