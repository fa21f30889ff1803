//! Implements the traits of a broker for RocketMQ.

use crate::contents::inspect::settings_of;
use crate::open::detect_version::detect_version;
use crate::options::uses_dledger;
use crate::release::Release;
use crate::{
    advisor, analysis, check, consumer_offsets, contents, delay_offsets, early_delivery, format,
    ids, known_lines, open, options, redelivery, release, repairs, salvage, timer, writing,
};
use std::collections::BTreeSet;
use storescope_bytes::decode::FieldTree;
use storescope_bytes::store::host::{HostDirectory, MisplacedLog};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::broker::advisor::StartupImpactAnalyzer;
use storescope_model::broker::identity::{DirectoryEvidence, SettingsEvidence};
use storescope_model::broker::salvage::Salvager;
use storescope_model::broker::{
    self, BadRequest, BrokerConf, BrowseContext, LogRecordSpan, RecoveryOptions, RecoveryResult,
    RequiredAccessLookup,
};
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::contents::filter::Filter;
use storescope_model::contents::rows::{
    EntryRow, KeyQuery, KeyQueryResult, LogScanProgress, MessageDetails, MessageRow, PullRequest,
    PullResponse, QueueOrIndexEntryList, ScanPosition,
};
use storescope_model::edit::Edit;
use storescope_model::lab_action::{SimulatedMessageSpec, UnflushedRange, WriteStage};
use storescope_model::replay::map::{DiskExtents, LaneKind, StoreMap};
use storescope_model::replay::sub_steps::{SubStepRange, SubSteps};
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::result::check_report::CheckReport;
use storescope_model::result::losses::Loss;
use storescope_model::result::outcome::{BrokerInfo, Outcome};
use storescope_model::result::plan::Repair;
use storescope_model::result::preview::StartupPreview;
use storescope_model::retention::RetentionForecast;
use storescope_model::server_log::RecoveryLogMarkers;
use storescope_model::versions::matrix;
use storescope_model::versions::release::ReleaseGroups;
use storescope_model::{Finding, Location, Progress};

/// The RocketMQ implementation of the broker interface.
pub struct RocketMq;

impl broker::StoreDetector for RocketMq {
    fn info(&self) -> &'static BrokerInfo {
        &release::BROKER_INFO
    }

    fn is_store(&self, input: &Store, folder: &StorePath) -> bool {
        format::layout::is_root(input, folder)
    }

    fn main_folder_of_split_store<'f>(
        &self,
        input: &Store,
        folders: &'f [StorePath],
    ) -> Option<&'f StorePath> {
        open::log_roots::pick_store_root(input, folders)
    }

    fn keeps_file_open(&self, name: &str) -> bool {
        self.maps_file(name)
    }

    fn maps_file(&self, name: &str) -> bool {
        name.bytes().all(|byte| byte.is_ascii_digit())
    }

    fn open_store(
        &self,
        input: &Store,
        folder: &StorePath,
        options: &RecoveryOptions,
    ) -> (Store, Vec<Finding>) {
        let on_host = input
            .host
            .as_ref()
            .and_then(|host| match uses_dledger(options) {
                true => open::log_roots::with_dledger_folder_of_host(input, folder, options)
                    .zip(Some(Vec::new())),
                false => Some(open::log_roots::merge_log_folders_of_host(
                    input, folder, host,
                )),
            });
        if let Some((mut store, findings)) = on_host {
            open::client_offsets::import_client_offsets(input, &mut store);
            return (store, findings);
        }
        let setting = open::installation::listed_log_folders(options);
        let (mut store, mut findings) =
            open::log_roots::merge_log_folders(input, folder, setting.as_deref());
        let is_shared = open::shared_log_folder::named_by_settings(options).is_some();
        findings.retain(|finding| {
            finding.id != ids::LOG_ROOT_MISSING
                || !is_shared && !open::parts::needs_no_log_folder(&store)
        });
        if setting.is_none() && options.file_settings.is_some() {
            findings.extend(open::log_roots::unlisted_folders_finding(&findings));
        }
        open::client_offsets::import_client_offsets(input, &mut store);
        findings.extend(open::loose_files::place_files_beside_folders(&mut store));
        findings.extend(open::parts::missing_symlink_finding(&store));
        (store, findings)
    }

    fn settings_that_locate_files(&self) -> &'static [&'static str] {
        &[options::LOG_FOLDERS]
    }

    fn is_read_at_startup(&self, path: &StorePath) -> bool {
        format::layout::is_read(path)
    }

    fn required_permissions<'s>(
        &self,
        store: &'s Store,
        options: &RecoveryOptions,
    ) -> RequiredAccessLookup<'s> {
        let chosen = Release::choose(options.release.as_deref(), store, detect_version);
        let needs_index = chosen.is_ok_and(|(release, _)| release.is_since("5.1.0"));
        Box::new(move |path| open::file_use::required_access(store, path, needs_index))
    }

    fn arrange_loose_files(&self, input: &Store) -> Option<(Store, Vec<Finding>)> {
        Some(open::loose_files::sort_files_into_store_layout(input))
    }

    fn find_settings_file(&self, input: &Store) -> Option<BrokerConf> {
        open::broker_conf::find(input)
    }

    fn broker_identity_of_directory(&self, directory: &Store) -> Option<DirectoryEvidence> {
        open::identity::of_directory(directory)
    }

    fn compare_settings_with_store(
        &self,
        settings: &std::collections::BTreeMap<String, String>,
        _input: &Store,
        _folder: &StorePath,
    ) -> SettingsEvidence {
        open::identity::of_settings(settings)
    }

    fn parse_settings_file(&self, file: StorePath, bytes: &dyn ReadAt) -> Option<BrokerConf> {
        open::broker_conf::read(file, bytes)
    }

    fn version_of_jar(&self, name: &str) -> Option<String> {
        open::installation::version_of_jar(name)
    }

    fn directories_on_host(
        &self,
        options: &RecoveryOptions,
        home: &str,
        top: &Store,
    ) -> Vec<HostDirectory> {
        let mut directories = open::installation::directories(options, home, top);
        directories.retain(|directory| directory.is_opened() || !uses_dledger(options));
        directories
    }

    fn misplaced_log<'s>(&self, store: &'s Store) -> Option<MisplacedLog<'s>> {
        open::misplaced_log::find(store)
    }

    fn empty_directories(&self, store: &Store, options: &RecoveryOptions) -> Vec<Finding> {
        let is_known = !uses_dledger(options) || store.is_empty();
        let is_shared = open::shared_log_folder::find(store, options).is_some();
        let finding = open::log_roots::empty_log_finding(store);
        Vec::from_iter(finding.filter(|_| is_known && !is_shared))
    }

    fn logging(&self) -> broker::Logging {
        open::installation::LOGGING
    }

    fn last_run_ms(&self, store: &Store) -> Option<i64> {
        store.get(&format::layout::lock_file())?.modified()
    }

    fn is_log_of_other_node(&self, log: &str, _store: &Store, options: &RecoveryOptions) -> bool {
        open::identity::is_log_of_other_node(log, options)
    }

    fn node_names(&self, _store: &Store, options: &RecoveryOptions) -> broker::identity::NodeNames {
        open::identity::node_names(options)
    }

    fn missing_paths(&self, store: &Store) -> Vec<StorePath> {
        open::parts::paths_omitted_from_input(store)
    }

    fn known_log_lines(&self) -> Option<storescope_model::server_log::LogCatalog> {
        known_lines::catalog()
    }

    fn recovery_progress_log_lines(&self) -> Option<&'static RecoveryLogMarkers> {
        Some(&known_lines::RECOVERY_MARKERS)
    }

    fn server_log_file_name(&self) -> &'static str {
        "store.log"
    }
}

/// Adds to `recovery` what happens to timer, delayed and transactional messages after startup. A
/// failed read ends only the analysis that made it. The store records the failure, and
/// the analysis reports it.
fn analyse_deferred_delivery(
    store: &Store,
    recovery: &mut RecoveryResult,
    options: &RecoveryOptions,
    release: &Release,
) {
    let _ = timer::simulate_recovery(store, recovery, options, release);
    let settings = settings_of(store, options);
    let is_slave = open::replication::is_fixed_slave(store, options, &settings);
    if let Some(at) = options.at.filter(|_| !is_slave) {
        let _ = redelivery::add_expired_transactions(store, recovery, release, &settings, at);
    }
    if options.omits_side_effects {
        return;
    }
    let _ = redelivery::add_duplicate_delivery_findings(store, recovery, release);
    if is_slave {
        // A slave delivers none of these messages, and copies `delayOffset.json` from its master.
        let findings = &mut recovery.outcome.findings;
        findings.retain(|finding| !redelivery::MASTER_ONLY_FINDINGS.contains(&finding.id.as_str()));
    } else {
        let _ = delay_offsets::add_wrong_delay_offset_findings(store, recovery, release, &settings);
    }
    // Without a startup time, or if the count fails, the finding keeps its upper bound. That bound
    // would include the queues that were not provided.
    if (options.at.is_some() || store.has_loose_queues)
        && let Ok(early_count) =
            early_delivery::count_early_deliveries(store, recovery, release, &settings, options.at)
    {
        early_delivery::narrow_finding(&mut recovery.outcome.findings, early_count);
    }
}

impl broker::StartupSimulator for RocketMq {
    fn simulate_startup(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        with_state: bool,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<RecoveryResult, BadRequest> {
        let (release, version_findings) =
            Release::choose(options.release.as_deref(), store, detect_version)?;
        let options = &*options::file::with_detected_release(options, &release);
        let without_rule = None;
        let mut recovery = analysis::simulate_startup(
            store,
            options,
            release.clone(),
            with_state,
            without_rule,
            progress,
        )?;
        analyse_deferred_delivery(store, &mut recovery, options, &release);

        let findings = &mut recovery.outcome.findings;
        // Queues that were only left out of the input must not be reported as damage.
        let omitted_paths = open::parts::paths_omitted_from_input(store);
        if omitted_paths.contains(&format::layout::consume_queue_dir()) {
            findings.retain(open::parts::finding_applies_without_queues);
        }
        findings.retain(|finding| !open::parts::is_about_unknown_queue(store, finding));
        findings.splice(0..0, version_findings);
        Ok(recovery)
    }

    fn steps_before_log_scan(
        &self,
        store: &Store,
        options: &RecoveryOptions,
    ) -> Result<StartupPreview, BadRequest> {
        let (release, _) = Release::choose(options.release.as_deref(), store, detect_version)?;
        let options = &*options::file::with_detected_release(options, &release);
        Ok(analysis::preview(store, options, &release)?)
    }

    fn preview_startup_from_listing(
        &self,
        listed: &Store,
        options: &RecoveryOptions,
    ) -> Result<StartupPreview, BadRequest> {
        let (release, _) = Release::choose(options.release.as_deref(), listed, detect_version)?;
        let options = &*options::file::with_detected_release(options, &release);
        Ok(analysis::preview_from_listing(listed, options, &release)?)
    }

    fn record_playback_steps(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        range: SubStepRange,
        limit: u32,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<SubSteps, BadRequest> {
        let (release, _) = Release::choose(options.release.as_deref(), store, detect_version)?;
        let options = &*options::file::with_detected_release(options, &release);
        Ok(analysis::record_playback_sub_steps(
            store, options, &release, range, limit, progress,
        )?)
    }

    fn all_releases_with_test_status(&self) -> Vec<matrix::TestedRelease> {
        matrix::parse_release_test_table(include_str!("../releases.tsv"))
    }

    fn releases_that_can_start(&self, store: &Store) -> ReleaseGroups {
        detect_version(store).map_or_else(
            |_| ReleaseGroups::default(),
            |narrowed| narrowed.release_groups(),
        )
    }
}

impl broker::StoreAnalyzer for RocketMq {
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
        let release =
            Release::parse(&outcome.broker.release).unwrap_or_else(|_| Release::assumed());
        let options = &*options::file::with_detected_release(options, &release);
        Ok(check::validate(store, options, outcome, progress)?)
    }

    fn for_each_lost_message(
        &self,
        original: &Store,
        recovered: &RecoveryResult,
        options: &RecoveryOptions,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<u64, ReadError> {
        let scan = advisor::visit_annotated_losses(original, recovered, options, visit, progress)?;
        let stops = advisor::rehearse(original, recovered, options, |rehearsal| {
            rehearsal.run(&scan.defects.unverified)
        })?;
        Ok(stops.entries)
    }

    fn forecast_retention(
        &self,
        original: &Store,
        recovered: &RecoveryResult,
        options: &RecoveryOptions,
        at: i64,
    ) -> Result<RetentionForecast, ReadError> {
        let release =
            Release::choose_or_newest(options.release.as_deref(), original, detect_version);
        analysis::retention::forecast_retention_after_startup(
            original, recovered, options, &release, at,
        )
    }

    fn consumer_offsets(
        &self,
        original: &Store,
        recovered: &RecoveryResult,
        options: &RecoveryOptions,
    ) -> Result<ConsumerOffsets, ReadError> {
        let release =
            Release::choose_or_newest(options.release.as_deref(), original, detect_version);
        consumer_offsets::analyse_offsets(original, recovered, options, &release)
    }

    fn parse_consumer_offset_file(&self, file: &StorePath, text: &str) -> Option<ConsumerOffsets> {
        consumer_offsets::from_offsets_file(file, text)
    }

    fn count_redeliveries(
        &self,
        original: &Store,
        edited: &Store,
        recovered: &RecoveryResult,
        options: &RecoveryOptions,
    ) -> Result<Option<u64>, ReadError> {
        let release =
            Release::choose_or_newest(options.release.as_deref(), original, detect_version);
        consumer_offsets::delivered_twice(original, edited, recovered, options, &release).map(Some)
    }

    fn salvager(&self) -> Option<&dyn Salvager> {
        Some(&salvage::RocketMqSalvager)
    }

    fn impact_analyzer(&self) -> Option<&dyn StartupImpactAnalyzer> {
        Some(&advisor::RocketMqAdvisor)
    }
}

impl broker::RepairProposer for RocketMq {
    /// Returns the first repair that applies: of the store, of the timer, or of
    /// `delayOffset.json`. Nothing is proposed if a file cannot be read.
    fn required_repair(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        outcome: &Outcome,
    ) -> Option<Repair> {
        let settings = settings_of(store, options);
        let mut store_repair = repairs::required_repair(store, outcome, &settings).ok()?;
        if store_repair.is_none() {
            store_repair =
                timer::required_repair(store, outcome, &settings, options.has_no_backup).ok()?;
        }
        let release = Release::parse(&outcome.broker.release).ok()?;
        let mut repair = store_repair
            .or_else(|| delay_offsets::delay_offset_file_repair(store, outcome, release.known))?;
        repairs::keep_irreplaceable_queues(store, &settings, &mut repair).ok()?;
        repairs::fit_settings(repair, store, options, &release)
    }

    fn repairs_that_shorten_startup(
        &self,
        store: &Store,
        options: &RecoveryOptions,
    ) -> Result<Vec<Repair>, ReadError> {
        Ok(repairs::repairs_for_faster_startup(
            store,
            &settings_of(store, options),
        ))
    }

    fn repairs_that_save_messages(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        damaged: &[Loss],
    ) -> Result<Vec<Repair>, ReadError> {
        let release = Release::choose_or_newest(options.release.as_deref(), store, detect_version);
        repairs::propose_repairs(
            store,
            options,
            release,
            &settings_of(store, options),
            damaged,
        )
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
        _options: &RecoveryOptions,
        repair: &Repair,
    ) -> Result<Option<Finding>, ReadError> {
        repairs::irreplaceable::queue_ends_in_rocksdb(store, repair)
    }

    fn files_to_restore(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        damaged: &[Loss],
    ) -> BTreeSet<StorePath> {
        repairs::files_to_restore(store, &settings_of(store, options), damaged)
    }
}

impl broker::FaultSimulator for RocketMq {
    fn edits_to_empty_store(&self, store: &Store) -> Vec<Edit> {
        writing::simulate_writes::empty_store_edits(store)
    }

    fn edits_for_first_commit(&self, group: &str, topic: &str, offset: i64) -> Vec<Edit> {
        vec![writing::simulate_writes::first_commit_edit(
            group, topic, offset,
        )]
    }

    fn simulate_writes(
        &self,
        recovered: &RecoveryResult,
        options: &RecoveryOptions,
        message: &SimulatedMessageSpec,
        until: WriteStage,
    ) -> Result<Option<Store>, BadRequest> {
        writing::simulate_writes::simulate_writes(recovered, options, message, until)
    }

    fn unflushed_ranges(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        place: &Location,
    ) -> Result<Vec<UnflushedRange>, ReadError> {
        writing::power_failure::unflushed_ranges(store, place, &settings_of(store, options))
    }
}

impl broker::StoreBrowser for RocketMq {
    fn for_each_log_entry(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        visit: &mut dyn FnMut(&str, i64, &[u8]),
    ) -> Result<(), ReadError> {
        contents::messages::for_each_message(store, options, &mut |offset, bytes| {
            visit("commitlog", offset, bytes)
        })?;
        store.is_listed()
    }

    fn dump_log_as_json(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        line: &mut dyn FnMut(serde_json::Value),
    ) -> Result<(), ReadError> {
        contents::messages::dump(store, options, line)?;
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
        contents::messages::search(contents, filter, from, budget, hit)
    }

    fn message_details(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        place: &Location,
    ) -> Result<MessageDetails, ReadError> {
        contents::messages::read_message_details(store, place, &settings_of(store, options))
    }

    fn decode_fields_at(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        place: &Location,
    ) -> Result<FieldTree, ReadError> {
        contents::inspect::fields(store, place, &settings_of(store, options))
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
        let BrowseContext {
            store,
            asked: options,
            known,
        } = contents;
        contents::entries::entry_list(
            store,
            known,
            &settings_of(store, options),
            kind,
            name,
            image,
        )
    }

    fn extents_on_disk(&self, store: &Store, map: &StoreMap) -> Result<DiskExtents, ReadError> {
        contents::extents::extents_on_disk(store, map)
    }

    fn queue_or_index_of_file(
        &self,
        store: &Store,
        kind: LaneKind,
        file: &StorePath,
    ) -> Option<String> {
        let (actual_kind, name) = contents::entries::list_of(store, file)?;
        (actual_kind == kind).then_some(name)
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
        contents::entries::for_each_row(store, known, &settings_of(store, options), list, visit)
    }

    fn query_by_key(
        &self,
        contents: BrowseContext<'_>,
        key: &KeyQuery,
        image: StoreSnapshotPoint,
    ) -> Result<KeyQueryResult, ReadError> {
        let BrowseContext {
            store,
            asked: options,
            known,
        } = contents;
        contents::look_up::look_up(store, known, &settings_of(store, options), key, image)
    }

    fn simulate_pull(
        &self,
        contents: BrowseContext<'_>,
        pull: &PullRequest,
        image: StoreSnapshotPoint,
    ) -> Result<PullResponse, ReadError> {
        let BrowseContext {
            store,
            asked: options,
            known,
        } = contents;
        let release = Release::choose_or_newest(options.release.as_deref(), store, detect_version);
        let settings = settings_of(store, options);
        contents::look_up::pull(store, known, &settings, &release, pull, image)
    }
}
