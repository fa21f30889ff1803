//! Keeps the released names in `rocketmq` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(crate) mod analysis {
    pub use crate::rocketmq::analysis::{
        preview as foresee, preview_from_listing as glance, record_playback_sub_steps as moments,
        simulate_startup as recover_without,
    };
}

pub(crate) mod analysis_losses {
    pub use crate::rocketmq::analysis::losses::MisplacedRecord as Misplaced;
}

pub(crate) mod consumer_offsets {
    pub use crate::rocketmq::consumer_offsets::{
        analyse_offsets as positions, from_offsets_file as of_file,
    };
}

pub(crate) mod consumer_offsets_tables {
    pub use crate::rocketmq::consumer_offsets::tables::{
        CommittedOffsets as Positions, ConfigTables as Tables, TopicQueueCounts as Topic,
        parse_committed_offsets as positions,
    };
}

pub(crate) mod contents_entries {
    pub use crate::rocketmq::contents::entries::{entry_list as list, for_each_row as each};
}

pub(crate) mod contents_inspect {
    pub use crate::rocketmq::contents::inspect::settings_of as options_of;
}

pub(crate) mod contents_messages {
    pub use crate::rocketmq::contents::messages::{
        for_each_message as each, read_message_details as open,
    };
}

pub(crate) mod format {
    pub use crate::rocketmq::format::auxiliary as beside;
}

pub(crate) mod format_auxiliary {
    pub use crate::rocketmq::format::auxiliary::AuxiliaryStore as Beside;
    use crate::rocketmq::format::auxiliary::AuxiliaryStore;
    pub use crate::rocketmq::format::layout::{dledger_has_entries, queues_are_in_rocksdb};

    #[doc(hidden)]
    impl AuxiliaryStore {
        pub fn word(self) -> &'static str {
            self.id()
        }
        pub fn of(parts: &[&str]) -> Option<Self> {
            Self::from_path(parts)
        }
    }
}

pub(crate) mod format_batch_queue {
    pub use crate::rocketmq::format::batch_queue::parse_batch_queue_entry as unit;
}

pub(crate) mod format_broker_identity {
    pub use crate::rocketmq::format::broker_identity::{
        BrokerIdentity as Identity, parse_identity as identity,
    };
}

pub(crate) mod format_checkpoint {
    pub use crate::rocketmq::format::checkpoint::parse_checkpoint as checkpoint;
}

pub(crate) mod format_consume_queue {
    use crate::rocketmq::format::consume_queue::Unit;
    pub use crate::rocketmq::format::consume_queue::parse_queue_entry as unit;

    #[doc(hidden)]
    impl Unit {
        pub fn is_one(self) -> bool {
            self.is_valid()
        }
    }
}

pub(crate) mod format_dledger {
    use crate::rocketmq::format::dledger::EntryHeader;
    pub use crate::rocketmq::format::dledger::{
        EntryHeader as Entry, entry_end_from_index_record as end_by_unit,
        header_or_padding_len as own_bytes, parse_entry_header as entry,
        parse_valid_entry_header as header,
    };

    #[doc(hidden)]
    impl EntryHeader {
        pub fn whole_size(self) -> Option<u64> {
            self.total_size()
        }
        pub fn adds_up(self) -> bool {
            self.has_consistent_size()
        }
    }
}

pub(crate) mod format_epoch_file {
    pub use crate::rocketmq::format::epoch_file::{EpochFileError as Bad, parse_epochs as epochs};
}

pub(crate) mod format_fastjson {
    pub use crate::rocketmq::format::fastjson::parse as read;
}

pub(crate) mod format_index_file {
    pub use crate::rocketmq::format::index_file::{
        IndexEntry as Entry, IndexHeader as Header, parse_entry as entry, parse_header as header,
        read_header as header_of,
    };
}

pub(crate) mod format_index_geometry {
    pub use crate::rocketmq::format::index_geometry::infer_slot_and_entry_counts as geometry_of;
}

pub(crate) mod format_layout {
    pub use crate::rocketmq::format::layout::FileRole as Role;
    use crate::rocketmq::format::layout::FileRole;

    #[doc(hidden)]
    impl FileRole {
        pub fn word(&self) -> &'static str {
            self.id()
        }
    }
}

pub(crate) mod format_message {
    use crate::rocketmq::format::message::MessageVersion;
    pub use crate::rocketmq::format::message::{
        MessageVersion as Version, PropertyIter as Properties, RecordHeaderAndBody as Head,
        RecordParseError as Broken, TopicAndProperties as Tail, decode_text as text,
        find_next_record as next_begin, is_repair_filler as is_stand_in,
        parse_head_for_release as head_by, parse_header_and_body as head,
        parse_size_and_magic as frame, parse_topic_and_properties as tail,
    };

    #[doc(hidden)]
    impl MessageVersion {
        pub fn of(magic: i32) -> Option<Self> {
            Self::from_magic(magic)
        }
    }
}

pub(crate) mod format_queue_ext {
    pub use crate::rocketmq::format::queue_ext::{
        extension_offset_from_tags_code as address, parse_extension_entry as unit,
    };
}

pub(crate) mod format_rocksdb_queue {
    pub use crate::rocketmq::format::rocksdb_queue::{
        OffsetRecord as Offset, parse_offset_record as offset, parse_queue_entry_key as unit_of,
    };
}

pub(crate) mod format_timer {
    pub use crate::rocketmq::format::timer::{
        TimerCheckpoint as Checkpoint, TimerLogRecord as LogRecord, WheelSlot as Slot,
        parse_checkpoint as checkpoint, parse_log_record as log_record, parse_slot as slot,
    };
}

pub(crate) mod open {
    pub use crate::rocketmq::open::{
        auxiliary as beside, detect_version as narrow, loose_files as place_loose,
    };
}

pub(crate) mod open_auxiliary {
    pub use crate::rocketmq::open::auxiliary::timer_unsupported_reason as timer_not_followed;
}

pub(crate) mod open_client_offsets {
    pub use crate::rocketmq::open::client_offsets::import_client_offsets as bring;
}

pub(crate) mod open_detect_version {
    pub use crate::rocketmq::open::detect_version::detect_version as narrow;
}

pub(crate) mod open_log_roots {
    pub use crate::rocketmq::open::log_roots::{
        merge_log_folders as join, pick_store_root as root_of,
    };
}

pub(crate) mod open_loose_files {
    pub use crate::rocketmq::open::loose_files::sort_files_into_store_layout as place;
}

pub(crate) mod open_parts {
    pub use crate::rocketmq::open::parts::{
        finding_applies_without_queues as holds_without_queues, paths_omitted_from_input as missing,
    };
}

pub(crate) mod options {
    pub use self::{
        QUEUE_SETTINGS as OF_QUEUES, RETENTION_SETTINGS as CLEAN_UP,
        UNSIMULATED_SETTINGS as NOT_FOLLOWED,
    };
    use crate::rocketmq::options::Settings;
    pub use crate::rocketmq::options::{
        CompactionOptions as Compaction, DoubleWriteOptions as DoubleWrite,
        ResolvedOptions as Chosen, STORAGE_MODE_SETTINGS as FORMS, Settings as Options,
        TimerOptions as Timer, resolve_options as choose,
    };

    pub const QUEUE_SETTINGS: [&str; 7] = [
        "mappedFileSizeConsumeQueueExt",
        "combineCQPreferCQType",
        "combineCQMaxExtraSearchCommitLogFiles",
        "combineCQLoadingCQTypes",
        "combineAssignOffsetCQType",
        "combineCQUseRocksdbForLmq",
        "rocksdbCQSelectiveDoubleWriteEnable",
    ];
    pub const RETENTION_SETTINGS: [&str; 5] = [
        "fileReservedTime",
        "deleteWhen",
        "diskMaxUsedSpaceRatio",
        "diskSpaceCleanForciblyRatio",
        "cleanFileForciblyEnable",
    ];
    pub const UNSIMULATED_SETTINGS: [&str; 8] = [
        "enableCalcFilterBitMap",
        "enableMultiDispatch",
        "enableLmq",
        "enableAcceleratedRecovery",
        "indexRocksDBEnable",
        "timerRocksDBEnable",
        "timerWheelSnapshotFlush",
        "transRocksDBEnable",
    ];

    #[doc(hidden)]
    impl Settings {
        pub fn follows_double_write(&self) -> bool {
            self.simulates_double_write()
        }
        pub fn most_files_back(&self) -> i32 {
            self.max_recovery_files()
        }
        pub fn disk_marks(&self) -> (u64, u64) {
            self.disk_usage_thresholds()
        }
    }
}

pub(crate) mod release {
    pub use crate::rocketmq::release::{
        BROKER_INFO as FAMILY, CleanShutdownScanStart as NormalStart, ConfigFilePolicy as Config,
        CrashRecoveryScanStart as MatchTest, DelayLevelsLoadPhase as DelayLevelsRead,
        SupportedRelease as Known, TruncationOrder as Truncation,
    };
}

pub(crate) mod repairs {
    pub use crate::rocketmq::repairs::{
        files_to_restore as to_put_back, propose_repairs as remedies,
        repairs_for_faster_startup as shortcuts, required_repair as needed,
    };
}

pub(crate) mod root {
    pub use crate::rocketmq::{
        analysis as account, analysis::record_playback_sub_steps as moments,
        analysis::simulate_startup as recover_without, consumer_offsets as positions,
        contents::entries, contents::inspect, contents::look_up, contents::messages,
        format::layout, open::detect_version as narrow, open::loose_files as place_loose,
        release::BROKER_INFO as FAMILY, repairs as remedies, startup as start,
        startup::CONFIRM_OFFSET, startup::INDEX_MSG_TIMESTAMP, startup::LOGICS_MSG_TIMESTAMP,
        startup::MAX_OFFSET, startup::MAX_PHY_OFFSET_OF_CONSUME_QUEUE, startup::MIN_OFFSET,
        startup::PHYSIC_MSG_TIMESTAMP, startup::PROCESS_OFFSET, startup::REPUT_FROM_OFFSET,
        startup::record::check_message, startup::record::delay_levels,
        startup::record::dispatch_request, startup::record::reject,
    };

    pub mod beside {
        pub use crate::rocketmq::format::auxiliary::*;
        pub use crate::rocketmq::open::auxiliary::findings;
    }

    pub mod broker_conf {
        pub use crate::broker::BrokerConf;
        pub use crate::decode::properties::properties;
        pub use crate::rocketmq::open::broker_conf::*;
    }

    pub mod log_roots {
        pub use crate::rocketmq::open::log_roots::*;
        pub use crate::rocketmq::options::LOG_FOLDERS as SETTING;
    }

    pub mod validate {
        pub use crate::rocketmq::check::validate;
    }
}

pub(crate) mod rules {
    pub use crate::rocketmq::rules::ActiveRules as InForce;
}

pub(crate) mod startup {
    pub use crate::rocketmq::startup::{
        metadata::config, metadata::membership, record::check_message, record::delay_levels,
        record::dispatch_request, record::reject,
    };
}

pub(crate) mod startup_metadata_config {
    pub use crate::rocketmq::startup::metadata::config::{
        LoadedConfig as Loaded, read_text as text, unparsable_config_findings as damaged,
    };
    use crate::store::{Store, StorePath};
    pub use unsupported_metadata_dir as not_read;

    /// Returns `None`, because every format of the metadata is read.
    pub fn unsupported_metadata_dir(_store: &Store) -> Option<StorePath> {
        None
    }
}

pub(crate) mod startup_metadata_membership {
    pub use crate::rocketmq::startup::metadata::membership::{
        EpochLoadResult as EpochsRead, RegistrationState as Claim,
    };
}

pub(crate) mod startup_record_check_message {
    use crate::rocketmq::startup::record::check_message::BrokerCopyBufferSize;
    pub use crate::rocketmq::startup::record::check_message::{
        BrokerCopyBufferSize as Buffer, InvalidRecord as Bad, RecordCheckOptions as Check,
        RecordCheckResult as Checked,
    };

    #[doc(hidden)]
    impl BrokerCopyBufferSize {
        pub const OF_EACH_RECORD: Self = Self::PER_RECORD;
        pub const KEPT: Self = Self::REUSED;
        pub fn keep(&mut self, record: i32) {
            self.grow_for(record)
        }
        pub fn forget(&mut self) {
            self.reset()
        }
    }
}

mod startup_record_delay_levels {
    use crate::rocketmq::startup::record::delay_levels::DelayLevels;

    #[doc(hidden)]
    impl DelayLevels {
        pub fn parse_front(text: &str) -> Self {
            Self::parse_until_error(text)
        }
    }
}

pub(crate) mod startup_record_dispatch_request {
    pub use crate::rocketmq::startup::record::dispatch_request::DispatchProperties as Properties;
}

pub(crate) mod startup_record_reject {
    pub use crate::rocketmq::startup::record::reject::RejectReason as Reject;
}

pub(crate) mod timer {
    pub use crate::rocketmq::timer::simulate_recovery as follow;
}

pub(crate) mod writing {
    pub use crate::rocketmq::writing::{power_failure as power, simulate_writes as life};
}

pub(crate) mod writing_power_failure {
    pub use crate::rocketmq::writing::power_failure::unflushed_ranges as unforced;
}

pub(crate) mod writing_record {
    pub use crate::rocketmq::writing::record::{
        MIN_BLANK_LEN as LEAST_BLANK, encode_end_of_file_padding as blank,
        encode_message as message, fits_in_file as fits,
    };
}

pub(crate) mod writing_simulate_writes {
    pub use crate::rocketmq::writing::simulate_writes::{
        empty_store_edits as emptied, simulate_writes as live,
    };
}
