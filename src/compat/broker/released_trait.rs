//! The released [`Broker`] trait, and its adapters to and from the current traits.

use crate::broker::{
    BadRequest, BrokerConf, BrokerModel, BrowseContext, FaultSimulator, LogRecordSpan,
    RecoveryOptions, RecoveryResult, RepairProposer, RequiredAccessLookup, RequiredFileAccess,
    StartupSimulator, StoreAnalyzer, StoreBrowser, StoreDetector, advisor, salvage,
};
use crate::contents::consumer_offsets::ConsumerOffsets;
use crate::contents::filter::Filter;
use crate::contents::rows::{
    EntryRow, FetchRequest, FetchResponse, KeyQuery, KeyQueryResult, LogScanProgress,
    MessageDetails, MessageRow, PullRequest, PullResponse, QueueOrIndexEntryList, ScanPosition,
};
use crate::decode::FieldTree;
use crate::model::edit::Edit;
use crate::model::lab_action::{SimulatedMessageSpec, UnflushedRange, WriteStage};
use crate::model::replay::map::LaneKind;
use crate::model::replay::sub_steps::{SubStepRange, SubStepRecorder, SubSteps};
use crate::model::replay::trace::StoreSnapshotPoint;
use crate::model::result::check_report::CheckReport;
use crate::model::result::losses::Loss;
use crate::model::result::outcome::{BrokerInfo, Outcome};
use crate::model::result::plan::Repair;
use crate::model::result::preview::StartupPreview;
use crate::model::retention::RetentionForecast;
use crate::model::versions::matrix;
use crate::model::versions::release::ReleaseGroups;
use crate::model::{Finding, Location, Progress};
use crate::server_log::PastEventLogPattern;
use crate::store::{ReadAt, ReadError, Store, StorePath};
use std::collections::BTreeSet;

/// Makes an implementation of [`Broker`] usable as a [`BrokerModel`].
pub(crate) struct BrokerAdapter(pub &'static dyn Broker);

/// Declares each released method, and connects it with its current one in both directions.
macro_rules! released_methods {
    ($($job:ident {$(
        fn $released:ident $(<$life:lifetime>)? (&$this:ident $(, $argument:ident: $kind:ty)* $(,)?)
            -> $result:ty = $current:ident $default:tt
    )*})*) => {
        /// The released form of [`BrokerModel`], in which one trait does all six jobs.
        pub trait Broker: Sync {
            /// Returns this broker if it has the current traits, which have more methods.
            fn as_model(&self) -> Option<&dyn BrokerModel> {
                None
            }
            $($(fn $released $(<$life>)? (&$this, $($argument: $kind),*) -> $result $default)*)*
        }

        impl<T: BrokerModel> Broker for T {
            fn as_model(&self) -> Option<&dyn BrokerModel> {
                Some(self)
            }
        $($(
            fn $released $(<$life>)? (&self, $($argument: $kind),*) -> $result {
                $job::$current(self, $($argument),*)
            }
        )*)*}

        $(impl $job for BrokerAdapter {$(
            fn $current $(<$life>)? (&self, $($argument: $kind),*) -> $result {
                self.0.$released($($argument),*)
            }
        )*})*
    };
}

released_methods! {
    StoreDetector {
        fn family(&self) -> &'static BrokerInfo = info;
        fn recognises(&self, input: &Store, folder: &StorePath) -> bool = is_store;
        fn whole<'f>(
            &self,
            _input: &Store,
            _folders: &'f [StorePath],
        ) -> Option<&'f StorePath> = main_folder_of_split_store {
            None
        }
        fn join(
            &self,
            _input: &Store,
            _main: &StorePath,
            _folders: &[StorePath],
        ) -> Option<(Store, Finding)> = join_store_folders {
            None
        }
        fn open(
            &self,
            input: &Store,
            folder: &StorePath,
            _options: &RecoveryOptions,
        ) -> (Store, Vec<Finding>) = open_store {
            (input.rooted_at(folder), Vec::new())
        }
        fn opened_by(&self) -> &'static [&'static str] = settings_that_locate_files {
            &[]
        }
        fn is_read(&self, _path: &StorePath) -> bool = is_read_at_startup {
            true
        }
        fn file_uses<'s>(
            &self,
            _store: &'s Store,
            _options: &RecoveryOptions,
        ) -> RequiredAccessLookup<'s> = required_permissions {
            Box::new(|_| RequiredFileAccess::Unused)
        }
        fn gather(&self, _input: &Store) -> Option<(Store, Vec<Finding>)> = arrange_loose_files {
            None
        }
        fn find_conf(&self, _input: &Store) -> Option<BrokerConf> = find_settings_file {
            None
        }
        fn read_conf(
            &self,
            _file: StorePath,
            _bytes: &dyn ReadAt,
        ) -> Option<BrokerConf> = parse_settings_file {
            None
        }
        fn missing(&self, _store: &Store) -> Vec<StorePath> = missing_paths {
            Vec::new()
        }
        fn own_log(&self) -> &'static str = server_log_file_name {
            ""
        }
        fn memories(&self) -> &'static [PastEventLogPattern] = past_data_loss_log_lines {
            &[]
        }
    }
    StartupSimulator {
        fn recover(
            &self,
            store: &Store,
            options: &RecoveryOptions,
            with_state: bool,
            progress: &mut dyn FnMut(Progress),
        ) -> Result<RecoveryResult, BadRequest> = simulate_startup;
        fn foresee(
            &self,
            _store: &Store,
            _options: &RecoveryOptions,
        ) -> Result<StartupPreview, BadRequest> = steps_before_log_scan {
            Ok(StartupPreview::default())
        }
        fn glance(
            &self,
            _listed: &Store,
            _options: &RecoveryOptions,
        ) -> Result<StartupPreview, BadRequest> = preview_startup_from_listing {
            Ok(StartupPreview::default())
        }
        fn moments(
            &self,
            _store: &Store,
            _options: &RecoveryOptions,
            range: SubStepRange,
            limit: u32,
            _progress: &mut dyn FnMut(Progress),
        ) -> Result<SubSteps, BadRequest> = record_playback_steps {
            Ok(SubStepRecorder::new(range, limit).finish())
        }
        fn matrix(&self) -> Vec<matrix::TestedRelease> = all_releases_with_test_status {
            Vec::new()
        }
        fn courses(&self, _store: &Store) -> ReleaseGroups = releases_that_can_start {
            ReleaseGroups::default()
        }
    }
    StoreAnalyzer {
        fn check(
            &self,
            store: &Store,
            options: &RecoveryOptions,
            outcome: &Outcome,
            progress: &mut dyn FnMut(Progress),
        ) -> Result<CheckReport, BadRequest> = check_integrity;
        fn losses(
            &self,
            _original: &Store,
            _started: &RecoveryResult,
            _options: &RecoveryOptions,
            _visit: &mut dyn FnMut(Loss),
            _progress: &mut dyn FnMut(Progress),
        ) -> Result<u64, ReadError> = for_each_lost_message {
            Err(ReadError::unsupported(
                self.family().name,
                "the loss analysis",
            ))
        }
        fn clean_up(
            &self,
            _original: &Store,
            _started: &RecoveryResult,
            _options: &RecoveryOptions,
            _at: i64,
        ) -> Result<RetentionForecast, ReadError> = forecast_retention {
            Err(ReadError::unsupported(
                self.family().name,
                "the simulation of retention",
            ))
        }
        fn positions(
            &self,
            _original: &Store,
            _started: &RecoveryResult,
            _options: &RecoveryOptions,
        ) -> Result<ConsumerOffsets, ReadError> = consumer_offsets {
            Err(ReadError::unsupported(
                self.family().name,
                "the analysis of consumer offsets",
            ))
        }
        fn read_positions(
            &self,
            _file: &StorePath,
            _text: &str,
        ) -> Option<ConsumerOffsets> = parse_consumer_offset_file {
            None
        }
        fn delivered_twice(
            &self,
            _original: &Store,
            _edited: &Store,
            _started: &RecoveryResult,
            _options: &RecoveryOptions,
        ) -> Result<Option<u64>, ReadError> = count_redeliveries {
            Ok(None)
        }
        fn advisor(&self) -> Option<&dyn advisor::StartupImpactAnalyzer> = impact_analyzer {
            None
        }
        fn salvager(&self) -> Option<&dyn salvage::Salvager> = salvager {
            None
        }
    }
    RepairProposer {
        fn needed(
            &self,
            _store: &Store,
            _options: &RecoveryOptions,
            _outcome: &Outcome,
        ) -> Option<Repair> = required_repair {
            None
        }
        fn remedies(
            &self,
            _store: &Store,
            _options: &RecoveryOptions,
            _damaged: &[Loss],
        ) -> Result<Vec<Repair>, ReadError> = repairs_that_save_messages {
            Ok(Vec::new())
        }
        fn shortcuts(
            &self,
            _store: &Store,
            _options: &RecoveryOptions,
        ) -> Result<Vec<Repair>, ReadError> = repairs_that_shorten_startup {
            Ok(Vec::new())
        }
        fn to_put_back(
            &self,
            _store: &Store,
            _options: &RecoveryOptions,
            _damaged: &[Loss],
        ) -> BTreeSet<StorePath> = files_to_restore {
            BTreeSet::new()
        }
    }
    FaultSimulator {
        fn emptied(&self, _store: &Store) -> Vec<Edit> = edits_to_empty_store {
            Vec::new()
        }
        fn live(
            &self,
            _started: &RecoveryResult,
            _options: &RecoveryOptions,
            _message: &SimulatedMessageSpec,
            _until: WriteStage,
        ) -> Result<Option<Store>, BadRequest> = simulate_writes {
            Ok(None)
        }
        fn unforced(
            &self,
            _store: &Store,
            _options: &RecoveryOptions,
            _place: &Location,
        ) -> Result<Vec<UnflushedRange>, ReadError> = unflushed_ranges {
            Err(ReadError::unsupported(
                self.family().name,
                "the simulation of power failures",
            ))
        }
    }
    StoreBrowser {
        fn log_entries(
            &self,
            _store: &Store,
            _options: &RecoveryOptions,
            _visit: &mut dyn FnMut(&str, i64, &[u8]),
        ) -> Result<(), ReadError> = for_each_log_entry {
            Err(ReadError::unsupported(
                self.family().name,
                "listing the log",
            ))
        }
        fn dump(
            &self,
            _store: &Store,
            _options: &RecoveryOptions,
            _line: &mut dyn FnMut(serde_json::Value),
        ) -> Result<(), ReadError> = dump_log_as_json {
            Err(ReadError::unsupported(
                self.family().name,
                "dumping the log",
            ))
        }
        fn search(
            &self,
            contents: BrowseContext<'_>,
            filter: &Filter,
            from: ScanPosition,
            budget: u64,
            hit: &mut dyn FnMut(ScanPosition, u64, &MessageRow) -> bool,
        ) -> Result<LogScanProgress, ReadError> = search_messages;
        fn open_message(
            &self,
            store: &Store,
            options: &RecoveryOptions,
            place: &Location,
        ) -> Result<MessageDetails, ReadError> = message_details {
            Ok(MessageDetails {
                fields: self.fields(store, options, place)?,
                ..MessageDetails::default()
            })
        }
        fn fields(
            &self,
            _store: &Store,
            _options: &RecoveryOptions,
            place: &Location,
        ) -> Result<FieldTree, ReadError> = decode_fields_at {
            Ok(FieldTree::new("", place.offset))
        }
        fn records(
            &self,
            _store: &Store,
            _outcome: &Outcome,
            _around: i64,
            _bytes: u64,
        ) -> Result<Vec<LogRecordSpan>, ReadError> = log_records_around {
            Err(ReadError::unsupported(
                self.family().name,
                "listing log records",
            ))
        }
        fn list(
            &self,
            _contents: BrowseContext<'_>,
            kind: LaneKind,
            name: &str,
            image: StoreSnapshotPoint,
        ) -> Result<QueueOrIndexEntryList, ReadError> = queue_or_index_entry_list {
            Ok(QueueOrIndexEntryList {
                kind,
                name: name.to_owned(),
                image,
                columns: Vec::new(),
                pieces: Vec::new(),
            })
        }
        fn list_of(
            &self,
            _store: &Store,
            _kind: LaneKind,
            _file: &StorePath,
        ) -> Option<String> = queue_or_index_of_file {
            None
        }
        fn each_entry(
            &self,
            _contents: BrowseContext<'_>,
            _list: &QueueOrIndexEntryList,
            _visit: &mut dyn FnMut(u64, EntryRow) -> bool,
        ) -> Result<(), ReadError> = for_each_queue_or_index_entry {
            Err(ReadError::unsupported(
                self.family().name,
                "listing entries",
            ))
        }
        fn entries(
            &self,
            contents: BrowseContext<'_>,
            list: &QueueOrIndexEntryList,
        ) -> Result<Vec<EntryRow>, ReadError> = check_all_entries {
            let mut rows = Vec::new();
            self.each_entry(contents, list, &mut |_, row| {
                rows.push(row);
                true
            })?;
            Ok(rows)
        }
        fn first_wrong(
            &self,
            contents: BrowseContext<'_>,
            list: &QueueOrIndexEntryList,
        ) -> Result<Option<u64>, ReadError> = first_invalid_entry {
            let mut found = None;
            self.each_entry(contents, list, &mut |row, entry| {
                if entry.wrong.is_some() {
                    found = Some(row);
                }
                found.is_none()
            })?;
            Ok(found)
        }
        fn look_up(
            &self,
            _contents: BrowseContext<'_>,
            _key: &KeyQuery,
            _image: StoreSnapshotPoint,
        ) -> Result<KeyQueryResult, ReadError> = query_by_key {
            Err(ReadError::unsupported(
                self.family().name,
                "querying by key",
            ))
        }
        fn pull(
            &self,
            _contents: BrowseContext<'_>,
            _pull: &PullRequest,
            _image: StoreSnapshotPoint,
        ) -> Result<PullResponse, ReadError> = simulate_pull {
            Err(ReadError::unsupported(
                self.family().name,
                "pulling from a queue",
            ))
        }
        fn fetch(
            &self,
            _contents: BrowseContext<'_>,
            _fetch: &FetchRequest,
            _image: StoreSnapshotPoint,
        ) -> Result<FetchResponse, ReadError> = simulate_fetch {
            Err(ReadError::unsupported(
                self.family().name,
                "fetching from a partition",
            ))
        }
    }
}
