//! Implements the traits of a broker for Kafka.

use crate::open::detect_version::detect_release;
use crate::release::{Release, ReleaseBehavior};
use crate::{
    advisor, analysis, check, consumer_offsets, contents, format, known_lines, open, rehearsal,
    release, repairs, salvage, startup, writing,
};
use std::collections::BTreeSet;
use storescope_bytes::decode::FieldTree;
use storescope_bytes::store::host::{HostDirectory, MisplacedLog};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::broker::advisor::StartupImpactAnalyzer;
use storescope_model::broker::identity::{DirectoryEvidence, SettingsEvidence};
use storescope_model::broker::salvage::Salvager;
use storescope_model::broker::{
    self, BadRequest, BrokerConf, BrowseContext, LogRecordSpan, LossSearch, RecoveryOptions,
    RecoveryResult, RequiredAccessLookup,
};
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::contents::filter::Filter;
use storescope_model::contents::rows::{
    EntryRow, FetchRequest, FetchResponse, LogScanProgress, MessageDetails, MessageRow,
    QueueOrIndexEntryList, ScanPosition,
};
use storescope_model::edit::Edit;
use storescope_model::lab_action::{SimulatedMessageSpec, UnflushedRange, WriteStage};
use storescope_model::replay::map::LaneKind;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::result::check_report::CheckReport;
use storescope_model::result::losses::Loss;
use storescope_model::result::outcome::{BrokerInfo, Outcome};
use storescope_model::result::plan::Repair;
use storescope_model::result::preview::StartupPreview;
use storescope_model::retention::RetentionForecast;
use storescope_model::server_log::{PastEventLogPattern, RecoveryLogMarkers};
use storescope_model::versions::matrix;
use storescope_model::versions::release::ReleaseGroups;
use storescope_model::{Finding, Location, Progress};

/// The Kafka implementation of [`storescope_model::broker::BrokerModel`].
pub struct Kafka;

impl broker::StoreDetector for Kafka {
    fn info(&self) -> &'static BrokerInfo {
        &release::BROKER_INFO
    }

    fn is_store(&self, input: &Store, folder: &StorePath) -> bool {
        open::is_log_dir(input, folder)
    }

    fn main_folder_of_split_store<'f>(
        &self,
        input: &Store,
        folders: &'f [StorePath],
    ) -> Option<&'f StorePath> {
        open::directories::main_directory_if_mergeable(input, folders)
    }

    fn join_store_folders(
        &self,
        input: &Store,
        main: &StorePath,
        folders: &[StorePath],
    ) -> Option<(Store, Finding)> {
        Some(open::directories::merge_log_directories(
            input, main, folders,
        ))
    }

    fn keeps_file_open(&self, name: &str) -> bool {
        name.starts_with('0') && name.ends_with(".log")
    }

    fn maps_file(&self, name: &str) -> bool {
        name.ends_with(".index") || name.ends_with(".timeindex")
    }

    fn open_store(
        &self,
        input: &Store,
        folder: &StorePath,
        options: &RecoveryOptions,
    ) -> (Store, Vec<Finding>) {
        let nested = open::missing_directories::nested_directory_finding(input, folder, options);
        let other = open::cluster::other_cluster_finding(input, folder, |file| {
            // The simulated startup compares the directories that are joined.
            let both = [folder.clone(), file.parent()];
            open::ids::is_readable(input, file)
                && (options.store.is_some()
                    || self.main_folder_of_split_store(input, &both) != Some(folder))
        });
        let twice = open::cluster::duplicate_partition_finding(input, folder);
        let ids = open::ids::conflicting_dir_ids_finding(input, folder);
        let hidden = open::missing_files::missing_hidden_files_finding(input, folder);
        (
            input.rooted_at(folder),
            other
                .into_iter()
                .chain(twice)
                .chain(ids)
                .chain(hidden)
                .chain(nested)
                .collect(),
        )
    }

    fn version_of_jar(&self, name: &str) -> Option<String> {
        open::installation::version_of_jar(name)
    }

    fn directories_on_host(
        &self,
        options: &RecoveryOptions,
        _home: &str,
        _top: &Store,
    ) -> Vec<HostDirectory> {
        open::installation::directories(options)
    }

    fn misplaced_log<'s>(&self, store: &'s Store) -> Option<MisplacedLog<'s>> {
        open::host::misplaced_log(store)
    }

    fn empty_directories(&self, store: &Store, options: &RecoveryOptions) -> Vec<Finding> {
        open::host::empty_directories(store, options)
    }

    fn logging(&self) -> broker::Logging {
        open::installation::LOGGING
    }

    fn last_run_ms(&self, store: &Store) -> Option<i64> {
        let flag = StorePath::new(format::layout::CLEAN_SHUTDOWN_FILE);
        store.get(&flag)?.modified()
    }

    fn is_log_of_other_node(&self, log: &str, store: &Store, _options: &RecoveryOptions) -> bool {
        open::host::is_log_of_other_node(log, store)
    }

    fn node_names(&self, store: &Store, _options: &RecoveryOptions) -> broker::identity::NodeNames {
        broker::identity::NodeNames {
            id: open::cluster::read_node_id(store).map(|id| id.to_string()),
            group: None,
        }
    }

    fn is_read_at_startup(&self, path: &StorePath) -> bool {
        format::layout::is_read_by_broker(path)
    }

    fn required_permissions<'s>(
        &self,
        store: &'s Store,
        options: &RecoveryOptions,
    ) -> RequiredAccessLookup<'s> {
        let chosen = Release::choose(options.release.as_deref(), store, detect_release);
        let release = chosen.map_or_else(|_| Release::assumed(), |(release, _)| release);
        open::file_use::file_access_classifier(store, &release.known.recovery_behavior())
    }

    fn arrange_loose_files(&self, input: &Store) -> Option<(Store, Vec<Finding>)> {
        open::loose::wrap_loose_segments(input)
    }

    fn find_settings_file(&self, input: &Store) -> Option<BrokerConf> {
        let conf = open::server_properties::find(input)?;
        let file = input.get(&conf.file)?;
        Some(open::settings_forms::note_hidden_key(conf, &**file))
    }

    fn broker_identity_of_directory(&self, directory: &Store) -> Option<DirectoryEvidence> {
        open::identity::of_directory(directory)
    }

    fn compare_settings_with_store(
        &self,
        settings: &std::collections::BTreeMap<String, String>,
        input: &Store,
        folder: &StorePath,
    ) -> SettingsEvidence {
        open::identity::of_settings(settings, input, folder)
    }

    fn parse_settings_file(&self, file: StorePath, bytes: &dyn ReadAt) -> Option<BrokerConf> {
        let conf = open::server_properties::read(file, bytes)?;
        Some(open::settings_forms::note_hidden_key(conf, bytes))
    }

    fn missing_paths(&self, store: &Store) -> Vec<StorePath> {
        open::missing_files::missing_top_level_files(store)
    }

    fn server_log_file_name(&self) -> &'static str {
        startup::server_log::NAME
    }

    fn version_in_server_log<'l>(&self, log: &'l str) -> Option<&'l str> {
        let (_, rest) = log.rsplit_once("INFO Kafka version")?;
        rest.trim_start_matches([' ', ':'])
            .split_whitespace()
            .next()
    }

    fn cluster_id_in_server_log<'l>(&self, log: &'l str) -> Option<&'l str> {
        open::host::logged_cluster_id(log)
    }

    fn known_log_lines(&self) -> Option<storescope_model::server_log::LogCatalog> {
        known_lines::catalog()
    }

    fn recovery_progress_log_lines(&self) -> Option<&'static RecoveryLogMarkers> {
        Some(&known_lines::RECOVERY_MARKERS)
    }

    fn is_empty_store(&self, store: &Store, options: &RecoveryOptions) -> bool {
        open::preflight::runs_kraft(options) && open::ids::is_empty_directory(store)
    }

    fn past_data_loss_log_lines(&self) -> &'static [PastEventLogPattern] {
        analysis::history_patterns::ALL
    }
}

impl broker::StartupSimulator for Kafka {
    fn simulate_startup(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        with_state: bool,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<RecoveryResult, BadRequest> {
        let (release, version_findings) =
            Release::choose(options.release.as_deref(), store, detect_release)?;
        let mut recovered =
            analysis::recover_without(store, options, release, with_state, None, progress)?;
        let stalled = rehearsal::stalled_readers(store, &recovered);
        let outcome = &mut recovered.outcome;
        let stalled = analysis::value_or_end_unreadable(stalled, &mut outcome.end);
        outcome.findings.extend(stalled);
        outcome.findings.sort_by_key(|finding| finding.severity);
        recovered.outcome.findings.splice(0..0, version_findings);
        analysis::metadata::end_at_unusable_metadata(&mut recovered.outcome);
        if let Some(at) = options.at.filter(|_| recovered.outcome.end.is_loaded()) {
            let blocked = analysis::retention::blocked_retention_finding(store, &recovered, at);
            recovered.outcome.findings.extend(blocked);
        }
        Ok(recovered)
    }

    fn steps_before_log_scan(
        &self,
        store: &Store,
        options: &RecoveryOptions,
    ) -> Result<StartupPreview, BadRequest> {
        let (release, _) = Release::choose(options.release.as_deref(), store, detect_release)?;
        Ok(analysis::preview(store, options, &release)?)
    }

    /// Previews startup from file names and sizes alone, so the number of bytes to read is left
    /// unknown. File contents may point to a later release than the names do. If that is possible,
    /// only the first step, the check for the clean shutdown file, is returned.
    fn preview_startup_from_listing(
        &self,
        listed: &Store,
        options: &RecoveryOptions,
    ) -> Result<StartupPreview, BadRequest> {
        let (release, _) = Release::choose(options.release.as_deref(), listed, detect_release)?;
        let mut preview = analysis::preview(listed, options, &release)?;
        preview.reads = None;
        if options.release.is_none() && release.known != Release::assumed().known {
            preview.steps.truncate(1);
            preview.is_refused = false;
        }
        Ok(preview)
    }

    fn all_releases_with_test_status(&self) -> Vec<matrix::TestedRelease> {
        matrix::parse_release_test_table(include_str!("../releases.tsv"))
    }

    fn releases_that_can_start(&self, store: &Store) -> ReleaseGroups {
        detect_release(store).map_or_else(
            |_| ReleaseGroups::default(),
            |narrowed| narrowed.release_groups(),
        )
    }
}

impl broker::StoreAnalyzer for Kafka {
    fn check_integrity(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        outcome: &Outcome,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<CheckReport, BadRequest> {
        if let Err(unread) = store.is_listed() {
            return Ok(CheckReport::incomplete(&outcome.broker, unread));
        }
        Ok(check::audit(store, options, outcome, progress))
    }

    fn for_each_lost_message(
        &self,
        original: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<u64, ReadError> {
        let search = self.list_lost_messages(original, started, options, visit, progress)?;
        Ok(search.blocking)
    }

    fn list_lost_messages(
        &self,
        original: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<LossSearch, ReadError> {
        let scan = advisor::scan_losses(original, started, options, visit, progress)?;
        Ok(LossSearch {
            blocking: scan.blocking,
            unlisted: scan.unlisted(),
        })
    }

    fn forecast_retention(
        &self,
        original: &Store,
        started: &RecoveryResult,
        _options: &RecoveryOptions,
        at: i64,
    ) -> Result<RetentionForecast, ReadError> {
        Ok(analysis::retention::predict_retention_deletions(
            original, started, at,
        ))
    }

    fn consumer_offsets(
        &self,
        original: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
    ) -> Result<ConsumerOffsets, ReadError> {
        consumer_offsets::consumer_offsets(original, started, options)
    }

    fn count_redeliveries(
        &self,
        original: &Store,
        _edited: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
    ) -> Result<Option<u64>, ReadError> {
        let positions = self.consumer_offsets(original, started, options)?;
        Ok((!positions.groups.is_empty()).then(|| positions.delivered_twice()))
    }

    fn salvager(&self) -> Option<&dyn Salvager> {
        Some(&salvage::KafkaSalvager)
    }

    fn impact_analyzer(&self) -> Option<&dyn StartupImpactAnalyzer> {
        Some(&advisor::KafkaAdvisor)
    }
}

impl broker::RepairProposer for Kafka {
    fn required_repair(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        outcome: &Outcome,
    ) -> Option<Repair> {
        let repair = match outcome.end.is_loaded() {
            true => repairs::repair_for_loaded_broker(store, options, outcome).ok()?,
            false => repairs::repair_for_failed_startup(
                store,
                options,
                outcome,
                &release_policy(store, options)?,
            )
            .ok()?,
        };
        if let Some(repair) = repair {
            return Some(repairs::keep_intact_checkpoints(store, repair));
        }
        let read_mode = release_policy(store, options)?.read_mode;
        repairs::rebuild_of_only_copy(store, options, read_mode, outcome).ok()?
    }

    fn repairs_that_save_messages(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        damaged: &[Loss],
    ) -> Result<Vec<Repair>, ReadError> {
        let policy = release_policy(store, options);
        policy.map_or(Ok(Vec::new()), |policy| {
            repairs::available_repairs(store, options, &policy, damaged)
        })
    }

    fn is_expendable(&self, path: &StorePath, repair: &Repair) -> broker::Expendable {
        repairs::irreplaceable::is_expendable(path, repair)
    }

    fn count_intact_messages(
        &self,
        file: &dyn ReadAt,
        path: &StorePath,
        from: u64,
    ) -> Result<u64, ReadError> {
        repairs::irreplaceable::count_intact_messages(file, path, from)
    }

    fn objection_to(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        repair: &Repair,
    ) -> Result<Option<Finding>, ReadError> {
        match repairs::irreplaceable::inner_log_directory(store, options, repair)? {
            None => repairs::tiered_epochs::discarded_epochs(store, options, repair),
            objection => Ok(objection),
        }
    }

    fn files_to_restore(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        damaged: &[Loss],
    ) -> BTreeSet<StorePath> {
        repairs::partitions_to_restore(damaged)
    }
}

impl broker::FaultSimulator for Kafka {
    fn edits_to_empty_store(&self, store: &Store) -> Vec<Edit> {
        writing::append::edits_to_empty(store)
    }

    fn edits_for_first_commit(&self, group: &str, topic: &str, offset: i64) -> Vec<Edit> {
        Vec::from_iter(writing::append::first_commit_edit(group, topic, offset))
    }

    fn simulate_writes(
        &self,
        started: &RecoveryResult,
        options: &RecoveryOptions,
        message: &SimulatedMessageSpec,
        until: WriteStage,
    ) -> Result<Option<Store>, BadRequest> {
        writing::append::simulate_append(started, options, message, until)
    }

    fn unflushed_ranges(
        &self,
        store: &Store,
        _options: &RecoveryOptions,
        place: &Location,
    ) -> Result<Vec<UnflushedRange>, ReadError> {
        writing::power::unflushed_ranges(store, place)
    }
}

impl broker::StoreBrowser for Kafka {
    fn for_each_log_entry(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        visit: &mut dyn FnMut(&str, i64, &[u8]),
    ) -> Result<(), ReadError> {
        contents::dump::each_batch(store, options, visit)?;
        store.is_listed()
    }

    fn dump_log_as_json(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        line: &mut dyn FnMut(serde_json::Value),
    ) -> Result<(), ReadError> {
        contents::dump::dump(store, options, line)?;
        store.is_listed()
    }

    fn search_messages(
        &self,
        contents: BrowseContext<'_>,
        filter: &Filter,
        from: ScanPosition,
        budget: u64,
        hit: &mut dyn FnMut(ScanPosition, u64, &MessageRow) -> bool,
    ) -> Result<LogScanProgress, ReadError> {
        let BrowseContext {
            store,
            asked: options,
            known,
        } = contents;
        contents::records::search(store, options, known, filter, from, budget, hit)
    }

    fn message_details(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        place: &Location,
    ) -> Result<MessageDetails, ReadError> {
        contents::records::open(store, place, options)
    }

    fn decode_fields_at(
        &self,
        store: &Store,
        _options: &RecoveryOptions,
        place: &Location,
    ) -> Result<FieldTree, ReadError> {
        contents::inspect::fields(store, place)
    }

    fn log_records_around(
        &self,
        store: &Store,
        outcome: &Outcome,
        around: i64,
        bytes: u64,
    ) -> Result<Vec<LogRecordSpan>, ReadError> {
        contents::inspect::records(store, outcome, around, bytes)
    }

    fn queue_or_index_entry_list(
        &self,
        contents: BrowseContext<'_>,
        kind: LaneKind,
        name: &str,
        image: StoreSnapshotPoint,
    ) -> Result<QueueOrIndexEntryList, ReadError> {
        contents::entries::list(contents.store, kind, name, image)
    }

    fn queue_or_index_of_file(
        &self,
        _store: &Store,
        kind: LaneKind,
        file: &StorePath,
    ) -> Option<String> {
        contents::entries::list_of(kind, file)
    }

    fn for_each_queue_or_index_entry(
        &self,
        contents: BrowseContext<'_>,
        list: &QueueOrIndexEntryList,
        visit: &mut dyn FnMut(u64, EntryRow) -> bool,
    ) -> Result<(), ReadError> {
        let BrowseContext {
            store,
            asked: options,
            known,
        } = contents;
        contents::entries::for_each_entry(store, known, options, list, visit)
    }

    fn simulate_fetch(
        &self,
        contents: BrowseContext<'_>,
        fetch: &FetchRequest,
        image: StoreSnapshotPoint,
    ) -> Result<FetchResponse, ReadError> {
        let BrowseContext {
            store,
            asked: options,
            known,
        } = contents;
        contents::look_up::fetch(store, known, options, fetch, image)
    }
}

/// Returns the version-specific recovery behaviour of the requested or detected Kafka release, or
/// `None` if no release can be chosen.
fn release_policy(store: &Store, options: &RecoveryOptions) -> Option<ReleaseBehavior> {
    let chosen = Release::choose(options.release.as_deref(), store, detect_release);
    chosen
        .ok()
        .map(|(release, _)| release.known.recovery_behavior())
}
