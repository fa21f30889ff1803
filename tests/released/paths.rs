//! Names every public path of the latest release, 1200638b, so that removing one does not compile.
//!
//! Each module lists its items in braces, and their associated functions and constants in brackets.
//! Generic functions are left out of the brackets, because they cannot be named without their
//! types.

#![allow(unused_imports, reason = "the imports are the test")]

macro_rules! released {
    ($($($module:ident)::+ {$($item:ident)*} $([$($kind:ident::$member:ident)*])?)*) => {$(
        const _: fn() = || {
            use $($module)::+ as module;
            $(use module::$item as _;)*
            $($(let _ = module::$kind::$member;)*)?
        };
    )*};
}

released! {
    storescope {
        Analysis OpenError advice analysis broker brokers capsule commit_of_program contents decode
        evidence facts kafka language lesson protocol reader recovery report rocketmq rocksdb rules
        salvage store tool types view_model what_if worker
    } [
        Analysis::advice Analysis::check Analysis::check_replica Analysis::compare_consumer_offsets
        Analysis::compare_logs Analysis::compare_replicas Analysis::conserve_memory
        Analysis::consumer_offsets Analysis::consumer_offsets_in Analysis::copy_layout
        Analysis::damage Analysis::damaged_ranges Analysis::deletes_expired_files
        Analysis::destruction Analysis::discarded_log_ranges Analysis::dump Analysis::evidence
        Analysis::evidence_for_output Analysis::expect_single_recovery Analysis::export
        Analysis::for_guard Analysis::from_files Analysis::guard_verdict Analysis::has_crashed
        Analysis::intact_messages_after Analysis::intact_messages_in_files_of Analysis::invocation
        Analysis::list_files Analysis::lock_file Analysis::log_window Analysis::losses Analysis::new
        Analysis::node_names Analysis::nodes_from_files Analysis::opened Analysis::options
        Analysis::options_with_plan Analysis::outcome Analysis::outcome_after_edits Analysis::plans
        Analysis::preview Analysis::slice_totals Analysis::startup Analysis::store
        Analysis::with_invocation Analysis::with_options Analysis::with_plan Analysis::with_replicas
        Analysis::with_scope Analysis::with_settings_of Analysis::with_state
    ]
    storescope::advice {
        AcceptedLosses GuardDecision GuardVerdict LostOnMaster OtherCopy Problem Status Verdict
    } [
        GuardDecision::of GuardVerdict::decide GuardVerdict::token
        GuardVerdict::token_without_leader Problem::id Problem::lost_as_advised
        Problem::lost_as_it_is Problem::places Status::code Status::of_check Status::of_losses
        Status::of_replicas Verdict::new Verdict::problems Verdict::status Verdict::status_of_plans
    ]
    storescope::analysis {
        Analysis IntactMessages OpenError PathUse ReplicaError assess_and_record_advice
        collect_evidence collect_evidence_in_scope names_file_path path_use simulate_figure
        try_other_releases
    }
    storescope::broker {
        Asked BadRequest BadSetting Broker BrokerConf BrokerModel BrokerUnixUser BrowseContext
        Contents FaultSimulator InstalledVersion LogRecordSpan Record RecordKind Recovered
        RecoveryOptions RecoveryResult RepairProposer RequiredAccessLookup RequiredFileAccess
        StartupSimulator StoreAnalyzer StoreBrowser StoreDetector advisor identity repaired_copy
        salvage
    } [
        Asked::has_no_store_edits Asked::is_as_dropped Asked::with Asked::with_config
        BrokerConf::all_in BrokerConf::new BrokerConf::read_properties BrowseContext::of
        Recovered::of
    ]
    storescope::broker::advisor {
        BrokerPremises LossSearch SimulatedStartup StartupImpact StartupImpactAnalyzer
    } [
        BrokerPremises::unknown
    ]
    storescope::broker::identity {
        DirectoryEvidence NodeNames SettingsEvidence
    }
    storescope::broker::repaired_copy {
        CopyLayout PathEntry PathSetting PlannedDirectory
    } [
        CopyLayout::copied CopyLayout::of_one_directory
    ]
    storescope::broker::salvage {
        ExportSelection ExportSummary GroupIdentity LogCopies LogCopy LogEntry LogEntryIterator
        LogEntryOrDamage LogGap LogReplica LogReplicationInfo Salvager
    } [
        ExportSummary::is_complete
    ]
    storescope::brokers {
        ALL Asked BadRequest BrokerConf BrokerList Brokers DirectoryIdentity DirectoryRelation
        ExplainedInput JAR_FOLDERS LogReader NEARBY_SETTINGS Opened OpenedStore Record RecordKind
        Recovered SUPPORTED add_retention_forecast broker_for check check_started
        check_store_with_outcome check_with clean_up consumer_offsets count_losses
        deserialize_scanner failed_read_findings filter first_hour first_hour_retention foresee
        glance hits installed_version look_from losses message_search model_for of open opens_alike
        options_open_same_store parse_consumer_offsets positions preview_from_listing
        preview_startup read_conf read_conf_with_broker read_positions recover rows
        version_in_confluent_platform
    } [
        BrokerList::count_losses BrokerList::explain_logs BrokerList::is_store
        BrokerList::log_reader BrokerList::losses BrokerList::of BrokerList::open
        BrokerList::open_nodes Brokers::count_losses Brokers::is_store Brokers::know Brokers::losses
        Brokers::of Brokers::open Brokers::open_nodes DirectoryIdentity::read
        DirectoryIdentity::relation_to DirectoryIdentity::unknown LogReader::finish
        LogReader::read_files LogReader::read_stream Opened::has_all_bytes
    ]
    storescope::brokers::filter {
        Filter Only RecordBytes RowCategory TextPattern Word
    } [
        Filter::lets_loss_through Filter::lets_record_through Filter::matches_loss
        Filter::matches_record TextPattern::is_in TextPattern::matches TextPattern::new
    ]
    storescope::brokers::hits {
        Hits MessageSearch
    } [
        Hits::filter Hits::get Hits::go_on Hits::of Hits::read Hits::resume Hits::row_of Hits::rows
    ]
    storescope::brokers::message_search {
        Hits MessageSearch
    }
    storescope::brokers::rows {
        AfterStart At Batch BatchRecord Beginning EntryRow Explanation FetchAsked FetchFrom
        FetchRequest FetchResponse FetchStep Fetched FileEntryRange FileLookUp Found HashChainEntry
        HashSlot IndexFileSearch InternalRecord KeyAsked KeyMatch KeyQuery KeyQueryResult Known Link
        List LogScanProgress LookUp Looked Means Message MessageDetails MessageRow OpenMessage Part
        PayloadPart Piece Pull PullAsked PullRequest PullResponse Pulled PulledEntry
        QueueOrIndexEntryList ReadTo RecoveredLogState RowContent RowFate ScanPosition Slot Target
        TargetMessage TextPrefix What Why
    } [
        AfterStart::bounds AfterStart::fate AfterStart::is_cut AfterStart::of AfterStart::with_sums
        AfterStart::written Explanation::new List::part List::row_at List::row_of List::rows
        MessageRow::begins
    ]
    storescope::capsule {
        About FILE Kept MANIFEST_FILE Manifest ManifestFile NAMES_FILE_SUFFIX TABLE
        describe_read_error open pack unread
    } [
        About::facts About::includes_all_store_bytes About::is_whole
    ]
    storescope::capsule::open {
        Capsule open
    } [
        Capsule::conf
    ]
    storescope::capsule::pack {
        Packed PackedCapsule pack
    } [
        Packed::table_as_json
    ]
    storescope::contents {
        InspectedBytes Seen consumer_offsets epochs filter log_pair log_records loss_map loss_table
        lost node_pair positions replicas rows
    }
    storescope::contents::consumer_offsets {
        ConsumerOffsetFile ConsumerOffsets Dispatch DispatchLag GroupPosition GroupProgress Kept
        LogEnds MessageSpan Next NextDelivery PositionFile Positions QueueEnds Replica
        ReplicaEpochState RetentionDeadline Span
    } [
        ConsumerOffsets::delivered_twice ConsumerOffsets::knows_queues ConsumerOffsets::to_json
        Replica::as_master
    ]
    storescope::contents::epochs {
        Epochs
    } [
        Epochs::begin Epochs::common Epochs::consistent_point Epochs::cut Epochs::is_empty
        Epochs::iter Epochs::last Epochs::truncate_suffix
    ]
    storescope::contents::filter {
        Filter Only RecordBytes RowCategory TextPattern Word
    }
    storescope::contents::log_pair {
        EntryTotals Held LogComparison LogPair
    }
    storescope::contents::log_records {
        LogPoint LogRecord LogSlice LogWindow MAX_WINDOW_RECORDS MessageIdentity TopicTotals
        WindowRequest
    } [
        LogRecord::contains
    ]
    storescope::contents::loss_map {
        DamagedRange DiagramRowLosses LossClass LossMap LossRanges offsets_in_log
    } [
        LossClass::from_loss LossMap::add LossMap::damage_in
    ]
    storescope::contents::loss_table {
        Again LossFilter LossTable Lost LostOffsets LostRows LostTopic LostTopics
        RereadLossesCallback
    } [
        LossFilter::lets_through LossFilter::matches LossTable::add LossTable::each LossTable::rows
        LostTopics::add LostTopics::top_by_losses LostTopics::worst
    ]
    storescope::contents::lost {
        Again LossFilter LossTable Lost LostOffsets LostRows LostTopic LostTopics
        RereadLossesCallback
    }
    storescope::contents::node_pair {
        FailoverResult Follower GoesOn GroupPair NodePair NodePairComparison QueuePair
        SlaveTruncationAction
    } [
        FailoverResult::goes_back FailoverResult::has_all FailoverResult::loses_offsets
        NodePair::forked NodePair::is_same NodePair::of NodePair::to_json
    ]
    storescope::contents::positions {
        ConsumerOffsetFile ConsumerOffsets Dispatch DispatchLag GroupPosition GroupProgress Kept
        LogEnds MessageSpan Next NextDelivery PositionFile Positions QueueEnds Replica
        ReplicaEpochState RetentionDeadline Span
    }
    storescope::contents::replicas {
        ComparedLog ComparedNode ReplicaComparison ReplicaFix ReplicaLogStatus
    } [
        ComparedLog::has_replica_needing_fix ReplicaComparison::differing_logs
        ReplicaComparison::differs_in_content ReplicaComparison::has_unexplained_difference
    ]
    storescope::contents::rows {
        AfterStart At Batch BatchRecord Beginning EntryRow Explanation FetchAsked FetchFrom
        FetchRequest FetchResponse FetchStep Fetched FileEntryRange FileLookUp Found HashChainEntry
        HashSlot IndexFileSearch InternalRecord KeyAsked KeyMatch KeyQuery KeyQueryResult Link List
        LogScanProgress LookUp Looked Means Message MessageDetails MessageRow OpenMessage Part
        PayloadPart Piece Pull PullAsked PullRequest PullResponse Pulled PulledEntry
        QueueOrIndexEntryList ReadTo RecoveredLogState RowContent RowFate ScanPosition Slot Target
        TargetMessage TextPrefix What Why
    }
    storescope::decode {
        Cursor CursorError FieldRow FieldTree Fields Stop Value calendar crc field_names fields hex
        java num properties
    } [
        Cursor::behind Cursor::consumed Cursor::i16 Cursor::i32 Cursor::i64 Cursor::i8 Cursor::left
        Cursor::new Cursor::pos Cursor::take Cursor::whole FieldTree::end FieldTree::new
        FieldTree::set
    ]
    storescope::decode::calendar {
        date_from_days
    }
    storescope::decode::crc {
        CASTAGNOLI IEEE crc32 crc32c flipped_bit rocketmq_crc32
    }
    storescope::decode::field_names {
        TIMESTAMP
    }
    storescope::decode::fields {
        FieldRow FieldTree Fields Value
    }
    storescope::decode::java {
        hash hash_map_order hash_onto hash_utf8 parse_int parse_long string table_order
    }
    storescope::decode::num {
        civil i32_be i32_bits java_div java_int java_rem long_len long_of pos_of u32_bits u64_of
        usize_of
    }
    storescope::decode::properties {
        properties
    }
    storescope::evidence {
        Evidence aliases inputs
    } [
        Evidence::from_capsule_if_options_match Evidence::from_outcome Evidence::of
        Evidence::of_start Evidence::redact Evidence::rename Evidence::take_names_out
    ]
    storescope::evidence::aliases {
        AliasTable Aliases Table
    } [
        Aliases::back Aliases::facts Aliases::finding Aliases::for_restoring_real_names
        Aliases::group Aliases::group_alias Aliases::line Aliases::name_alias Aliases::other
        Aliases::outcome Aliases::path Aliases::place Aliases::redact_or_restore_repair_bytes
        Aliases::replace_in_finding Aliases::replace_in_location Aliases::replace_in_log_line
        Aliases::replace_in_outcome Aliases::replace_in_path Aliases::replace_in_read_error
        Aliases::replace_in_text_arguments Aliases::table Aliases::topic Aliases::topic_alias
        Aliases::unread Aliases::written
    ]
    storescope::evidence::inputs {
        Input InputFile all checksum_files digest is_read is_used_by_recovery
    }
    storescope::kafka {
        FAMILY Kafka account analysis audit check consumer_offsets contents dump entries format
        inspect look_up narrow open options positions records recover_without release remedies
        repairs rules start startup writing
    }
    storescope::kafka::account {
        foresee losses preview recover_without
    }
    storescope::kafka::account::losses {
        losses
    }
    storescope::kafka::analysis {
        foresee losses preview recover_without
    }
    storescope::kafka::analysis::losses {
        losses
    }
    storescope::kafka::audit {
        audit
    }
    storescope::kafka::check {
        audit
    }
    storescope::kafka::consumer_offsets {
        consumer_offsets positions
    }
    storescope::kafka::contents {
        dump entries inspect look_up records
    }
    storescope::kafka::contents::dump {
        dump each_batch
    }
    storescope::kafka::contents::entries {
        each for_each_entry list list_of
    }
    storescope::kafka::contents::inspect {
        fields records
    }
    storescope::kafka::contents::look_up {
        fetch
    }
    storescope::kafka::contents::records {
        open search
    }
    storescope::kafka::dump {
        dump each_batch
    }
    storescope::kafka::entries {
        each for_each_entry list list_of
    }
    storescope::kafka::format {
        batch checkpoint compression group_record index layout legacy metadata_record quorum_state
        record schema snapshot varint
    }
    storescope::kafka::format::batch {
        BatchHeader Beyond CODEC_MASK CONTROL DELETE_HORIZON HEADER HEADER_TO_MAGIC HEADER_U64
        Header LOG_APPEND_TIME LOG_OVERHEAD NO_SEQUENCE NO_TIMESTAMP TRANSACTIONAL
        TruncatedFieldError ZSTD attributes_text computed_crc decrement_sequence increment_sequence
    } [
        BatchHeader::attributes BatchHeader::base_sequence BatchHeader::base_timestamp
        BatchHeader::bytes BatchHeader::count BatchHeader::crc BatchHeader::cut_to
        BatchHeader::is_complete BatchHeader::is_whole BatchHeader::last_offset_delta
        BatchHeader::last_sequence BatchHeader::leader_epoch BatchHeader::legacy_attributes
        BatchHeader::legacy_crc BatchHeader::legacy_timestamp BatchHeader::length
        BatchHeader::limited_to BatchHeader::magic BatchHeader::max_timestamp BatchHeader::new
        BatchHeader::offset BatchHeader::producer_epoch BatchHeader::producer_id
    ]
    storescope::kafka::format::checkpoint {
        BadMetadata BadText PartitionMetadataError TextFileError counted_entries entries epoch_entry
        lines offset_entry split_fields topic_id words write
    }
    storescope::kafka::format::compression {
        CUT_OFF Codec CodecChecks DecompressedData GZIP_TRUNCATED Reads Snappy SnappyHeaderCheck
        TOO_LARGE Unpacked Zstd ZstdTrailingBytesHandling decompress_stream unpack
    } [
        Codec::from_id Codec::name Codec::of CodecChecks::NEWEST
    ]
    storescope::kafka::format::group_record {
        GroupRecord GroupValue read
    } [
        GroupRecord::rows
    ]
    storescope::kafka::format::index {
        ABORTED_TXN AbortedTxn OFFSET_ENTRY TIME_ENTRY aborted_txn offset_entry time_entry
    } [
        AbortedTxn::bytes AbortedTxn::version_read
    ]
    storescope::kafka::format::legacy {
        Inner LegacyMessage MIN_MESSAGE_SIZE Message NO_TIMESTAMP SMALLEST WrapperDecodingMode
        first_offset messages read_fields records
    } [
        LegacyMessage::attributes LegacyMessage::codec LegacyMessage::computed_crc
        LegacyMessage::crc LegacyMessage::is_valid LegacyMessage::key LegacyMessage::magic
        LegacyMessage::new LegacyMessage::timestamp LegacyMessage::value
    ]
    storescope::kafka::format::metadata_record {
        MetadataRecord SNAPSHOT_FOOTER SNAPSHOT_HEADER read read_control
    } [
        MetadataRecord::rows
    ]
    storescope::kafka::format::quorum_state {
        QuorumState
    } [
        QuorumState::has_fields_of_version QuorumState::is_whole_as QuorumState::read
    ]
    storescope::kafka::format::record {
        DecodedRecords EndMarker Fault MAX_RECORDS MOST Record RecordError Records
        decode_records_until_error end_marker records size_of streamed
    } [
        DecodedRecords::fails DecodedRecords::from_error Fault::from_decompression Fault::of_stream
        Fault::why Record::size
    ]
    storescope::kafka::format::schema {
        Field FieldType Kind Members Node SchemaValue Version get members number read_struct rows
        text unsigned_varint
    } [
        Field::new Field::since Field::tag Field::until Version::flexible Version::plain
    ]
    storescope::kafka::format::snapshot {
        BadSnapshot Entry SnapshotEntry SnapshotError read read_fields write
    }
    storescope::kafka::format::varint {
        BadVarint VarintError put_varint put_varlong varint varlong
    }
    storescope::kafka::inspect {
        as_directory fields looks_like looks_like_partition records
    }
    storescope::kafka::look_up {
        fetch
    }
    storescope::kafka::narrow {
        detect_release narrow
    }
    storescope::kafka::open {
        as_log_dir bootstrap cluster cluster_image detect_version ids is_log_dir is_lone_partition
        missing_files narrow parts server_properties
    }
    storescope::kafka::open::bootstrap {
        BootstrapError Wrong find_bootstrap_error finding wrong
    }
    storescope::kafka::open::cluster {
        duplicate_partition_finding held_lock_finding is_kraft_meta_properties is_of_kraft locked
        node other other_cluster_finding property read_node_id read_property twice
    }
    storescope::kafka::open::cluster_image {
        ClusterImage
    } [
        ClusterImage::has ClusterImage::of_broker ClusterImage::read
    ]
    storescope::kafka::open::detect_version {
        detect_release narrow
    }
    storescope::kafka::open::ids {
        Dir LogDirMeta MetaPropertiesError Wrong beside conflicting_dir_ids_finding
        find_meta_properties_error finding is_readable wrong
    }
    storescope::kafka::open::missing_files {
        missing missing_top_level_files
    }
    storescope::kafka::open::narrow {
        detect_release narrow
    }
    storescope::kafka::open::parts {
        missing missing_top_level_files
    }
    storescope::kafka::open::server_properties {
        find read
    }
    storescope::kafka::options {
        BadSetting
    }
    storescope::kafka::positions {
        consumer_offsets positions
    }
    storescope::kafka::records {
        open search
    }
    storescope::kafka::release {
        BROKER_INFO FAMILY Known Release SupportedRelease
    }
    storescope::kafka::rules {
        ALL ALREADY_OFFLINE BATCHES_GOOD CHECKPOINT_MADE CHECKPOINT_REFUSED CHECKPOINT_RESET
        CHECKPOINT_UNREADABLE CHECK_CONTROL CHECK_CRC32 CHECK_CRC32C CHECK_LARGEST CHECK_OVERHEAD
        CHECK_SIZE CHECK_TORN CHECK_WRAPPER CORRUPT_UNCAUGHT DELETED_EMPTY DIR_NAME DIR_TO_DELETE
        EPOCHS_BEFORE_START EPOCHS_BEHIND_END EPOCHS_UNREADABLE EPOCH_FOUND FILE_CLEANED
        FILE_DELETED FILE_NAME FLAG_ABSENT FLAG_PRESENT FLAG_REMOVED INDEX_CORRUPT INDEX_MISSING
        INDEX_ORPHAN INDEX_REBUILT INDEX_REFUSED LATER_DELETED LOADED LOAD_THROWS LOG_STARTS
        LOG_START_BEYOND LOG_TRUNCATED MARKER_FENCED METADATA_LOG METADATA_UNREADABLE
        PRODUCERS_ASSUMED_NONE PRODUCERS_REPLAYED RAFT_NO_SNAPSHOT RAFT_OPENED RAFT_QUORUM_RESET
        RAFT_QUORUM_UNREADABLE RAFT_READ_STUCK RAFT_SNAPSHOT_AHEAD RAFT_SNAPSHOT_CORRUPT
        RAFT_SNAPSHOT_DELETED RAFT_TOPIC_ID RECOVERY_POINTS SEGMENT_CUT SEGMENT_EMPTIED SEGMENT_NEW
        SEGMENT_REPLACED SEGMENT_SPLIT SNAPSHOT_BAD SNAPSHOT_MARKED SNAPSHOT_OUTSIDE SNAPSHOT_READ
        SNAPSHOT_STRAY SNAPSHOT_WRITTEN SPLIT_IMPOSSIBLE STOP_CHECKPOINT STOP_FLAG STOP_FLUSH
        SWAP_COVERED SWAP_INDEX_DELETED SWAP_INVALID SWAP_RECOVERED SWAP_RENAMED TIME_INDEX_LAST
        TIME_INDEX_MISSING TRANSACTION_NOT_FOUND TXN_INDEX_BELOW TXN_INDEX_REBUILT TXN_INDEX_VERSION
        WALK_FROM
    }
    storescope::kafka::writing {
        append batch life power
    }
    storescope::kafka::writing::append {
        edits_to_empty emptied live simulate_append
    }
    storescope::kafka::writing::batch {
        BatchHeaderFields Head batch encode_batch
    } [
        BatchHeaderFields::PLAIN
    ]
    storescope::kafka::writing::life {
        edits_to_empty emptied live simulate_append
    }
    storescope::kafka::writing::power {
        unflushed_ranges unforced
    }
    storescope::language {
        Language Look Sentence Span TextSpan TextStyle escape fetched keys numbers obeyed sentence
    } [
        Language::ALL Language::find Language::finding Language::from_tag Language::other
        Language::plain Language::sentence Language::tag Language::text Language::texts
        Language::time Language::time_in_seconds Sentence::ended Sentence::is_empty Sentence::plain
        Sentence::then
    ]
    storescope::language::escape {
        escape_control escape_control_keeping_lines is_control_or_bidi is_obeyed shell_word spelled
        spelled_lines
    }
    storescope::language::fetched {
        enable_compiled_in has has_essays have_all is_loaded learn load_essays load_json
        load_json_for_page
    }
    storescope::language::keys {
        ACTION_CANCEL ACTION_CHOOSE_FILES ACTION_CHOOSE_FOLDER ACTION_CLOSE ACTION_COPY_JSON
        ACTION_COPY_LINK ACTION_KEYS ACTION_LANGUAGE ACTION_LANGUAGE_TITLE ACTION_OPEN
        ACTION_OPEN_TITLE ACTION_START_OVER ACTION_THEME ACTION_THEME_DARK ACTION_THEME_LIGHT
        ACTION_TRY_AGAIN ADVICE_NOT_ASSESSED ADVICE_UNEXAMINED ADVICE_UNEXAMINED_ON_PAGE
        ADVICE_WORKING ASK_OWN ASK_RELEASE ASK_REPLICAS_NONE ASK_REPLICAS_SOME ASK_SAME
        ASK_TIME_OF_CRASH ASSUMES_DAYS ASSUMES_FROM_FILES ASSUMES_HOURS ASSUMES_LABEL ASSUMES_NODES
        ASSUMES_OLD_FILES ASSUMES_ONLY_COPY ASSUMES_OTHER_TIME ASSUMES_OWNERS ASSUMES_REPLICAS
        ASSUMES_SPACE ASSUMES_STARTUP ASSUMES_STARTUP_AT ASSUMES_STARTUP_AT_ONCE ASSUMES_STARTUP_NOW
        ASSUMES_UNCHECKED BANNER_ASSUMPTIONS BANNER_BASIS BANNER_CAUSE BANNER_EXPORT BANNER_FIX
        BANNER_SCRIPT BANNER_TO_RESULT BASIS_FILES_COMPLETE BASIS_FILES_COMPLETE_SHORT
        BASIS_FILES_CONTRADICTORY BASIS_FILES_CONTRADICTORY_SHORT BASIS_FILES_INCOMPLETE
        BASIS_FILES_INCOMPLETE_SHORT BASIS_FILES_MISSING BASIS_FILES_MISSING_SHORT
        BASIS_FILES_NOT_ASSESSED BASIS_FILES_NOT_ASSESSED_SHORT BASIS_FILES_NOT_COMPARED
        BASIS_FILES_NOT_COMPARED_SHORT BASIS_FILES_NO_CONFIG BASIS_FILES_NO_CONFIG_SHORT
        BASIS_FILES_PARTIAL BASIS_FILES_PARTIAL_SHORT BASIS_FILES_PARTITIONS_ABSENT
        BASIS_FILES_PARTITIONS_ABSENT_SHORT BASIS_FILES_SEGMENT_ABSENT
        BASIS_FILES_SEGMENT_ABSENT_SHORT BASIS_FILES_UNCHECKED BASIS_FILES_UNCHECKED_SHORT
        BASIS_OTHER_DISK BASIS_OTHER_DISK_ON_PAGE BASIS_OWNERS_GIVEN BASIS_OWNERS_GIVEN_SHORT
        BASIS_OWNERS_ONE BASIS_OWNERS_ONE_SHORT BASIS_OWNERS_ROOT BASIS_OWNERS_ROOT_SHORT
        BASIS_OWNERS_ROOT_SHORT_ON_PAGE BASIS_OWNERS_SEVERAL BASIS_OWNERS_SEVERAL_SHORT
        BASIS_OWNERS_SEVERAL_SHORT_ON_PAGE BASIS_OWNERS_UNKNOWN BASIS_OWNERS_UNKNOWN_SHORT
        BASIS_REPLICA_AHEAD BASIS_ROLE_BEHIND BASIS_ROLE_BEHIND_SHORT BASIS_ROLE_COMPARED
        BASIS_ROLE_COMPARED_SHORT BASIS_ROLE_COPIES BASIS_ROLE_COPIES_SHORT BASIS_ROLE_DLEDGER
        BASIS_ROLE_DLEDGER_SHORT BASIS_ROLE_ELECTED BASIS_ROLE_ELECTED_SHORT BASIS_ROLE_IN_SYNC
        BASIS_ROLE_IN_SYNC_SHORT BASIS_ROLE_ONLY_COPY BASIS_ROLE_ONLY_COPY_SHORT BASIS_ROLE_OUTDATED
        BASIS_ROLE_OUTDATED_SHORT BASIS_ROLE_PARTLY_IN_SYNC BASIS_ROLE_PARTLY_IN_SYNC_SHORT
        BASIS_ROLE_REPLICATED BASIS_ROLE_REPLICATED_SHORT BASIS_ROLE_SLAVE BASIS_ROLE_SLAVE_SHORT
        BASIS_ROLE_SYNC_MASTER BASIS_ROLE_SYNC_MASTER_SHORT BASIS_ROLE_UNKNOWN
        BASIS_ROLE_UNKNOWN_SHORT BASIS_SEPARATOR BASIS_SETTINGS_DEFAULT BASIS_SETTINGS_DEFAULT_SHORT
        BASIS_SETTINGS_FILE BASIS_SETTINGS_FILE_SHORT BASIS_SETTINGS_GIVEN
        BASIS_SETTINGS_GIVEN_SHORT BASIS_SETTINGS_NOT_ASSESSED BASIS_SETTINGS_NOT_ASSESSED_SHORT
        BASIS_SETTINGS_SOME BASIS_SETTINGS_SOME_SHORT BASIS_SPACE_GIVEN BASIS_SPACE_GIVEN_SHORT
        BASIS_SPACE_READ BASIS_SPACE_READ_SHORT BASIS_SPACE_UNKNOWN BASIS_SPACE_UNKNOWN_SHORT
        BASIS_UNFLUSHED BASIS_UNFLUSHED_KAFKA BASIS_VERSION_ASSUMED BASIS_VERSION_ASSUMED_SHORT
        BASIS_VERSION_ASSUMED_SHORT_ON_PAGE BASIS_VERSION_GIVEN BASIS_VERSION_GIVEN_SHORT
        BASIS_VERSION_INFERRED BASIS_VERSION_INFERRED_SHORT BASIS_VERSION_INFERRED_SHORT_ON_PAGE
        BASIS_VERSION_INSTALLED BASIS_VERSION_INSTALLED_SHORT BESIDE_ALL BESIDE_CHOOSE BESIDE_COUNTS
        BESIDE_DIFFERS BESIDE_FAILED BESIDE_FINDING BESIDE_FIRST BESIDE_HAZARDS BESIDE_LEAD
        BESIDE_LEDGER BESIDE_MARKS BESIDE_MORE BESIDE_NO_STEP BESIDE_NO_STEPS BESIDE_OTHERS
        BESIDE_OTHER_STORE BESIDE_RULE BESIDE_RUNNING BESIDE_RUNNING_OF BESIDE_SAME BESIDE_START
        BESIDE_STEPS BESIDE_STOP BESIDE_STOPPED BESIDE_THAT_STORE BESIDE_THIS_STORE BESIDE_VERDICT
        BESIDE_WHAT BRANCHES_FILES_PARTIAL BRANCHES_FILES_PARTITIONS_ABSENT
        BRANCHES_FILES_SEGMENT_ABSENT BRANCHES_ROLE_BEHIND BRANCHES_ROLE_DLEDGER
        BRANCHES_ROLE_ELECTED BRANCHES_ROLE_OUTDATED BRANCHES_ROLE_REPLICATED
        BRANCHES_ROLE_REPLICATED_ON_PAGE BRANCHES_ROLE_UNKNOWN BRANCHES_ROLE_UNKNOWN_KAFKA
        BRANCHES_ROLE_UNKNOWN_KAFKA_ON_PAGE BRANCHES_ROLE_UNKNOWN_ON_PAGE BRANCHES_VERSION
        BRANCHES_VERSION_ON_PAGE BRANCHES_VERSION_UNTRIED BRANCHES_VERSION_UNTRIED_ON_PAGE
        BYTES_AFTER_LOAD BYTES_AFTER_REPUT BYTES_BEFORE BYTES_BYTES BYTES_CHOOSE BYTES_COPY_HEX
        BYTES_COPY_JAVA BYTES_DIFFERS BYTES_EARLIER BYTES_EMPTY BYTES_ERROR BYTES_FIELDS BYTES_FIND
        BYTES_FIND_EXAMPLE BYTES_FIND_NEXT BYTES_FIND_NONE BYTES_FIND_RUNNING BYTES_FIND_WHAT
        BYTES_GAP BYTES_GAP_OF BYTES_IS_ABORTED_TRANSACTION BYTES_IS_BATCH_UNIT BYTES_IS_BLANK
        BYTES_IS_CHECKPOINT BYTES_IS_DLEDGER_ENTRY BYTES_IS_EXTENSION_UNIT BYTES_IS_INDEX_ENTRY
        BYTES_IS_INDEX_HEADER BYTES_IS_MESSAGE BYTES_IS_OFFSET_INDEX_ENTRY
        BYTES_IS_PRODUCER_SNAPSHOT BYTES_IS_RECORD BYTES_IS_RECORD_BATCH BYTES_IS_SLOT BYTES_IS_TEXT
        BYTES_IS_TIMER_CHECKPOINT BYTES_IS_TIMER_RECORD BYTES_IS_TIMER_SLOT
        BYTES_IS_TIME_INDEX_ENTRY BYTES_IS_UNIT BYTES_JUMP BYTES_LATER BYTES_MISSING BYTES_NONE
        BYTES_NO_RECORD BYTES_OF_FILE BYTES_RANGE BYTES_RECORD BYTES_STOPPED BYTES_WAITING
        BYTES_WHICH_FILE BY_HAND_DELETE BY_HAND_HEAD BY_HAND_OPEN BY_HAND_RUN BY_HAND_RUNNING
        BY_HAND_RUNNING_OF BY_HAND_SETTINGS CALENDAR_DAY CALENDAR_MONTHS CANDIDATES_AND
        CANDIDATES_ASSUMED CANDIDATES_DAMAGED_TRUNCATED CANDIDATES_DIFFER CANDIDATES_END
        CANDIDATES_HAZARD CANDIDATES_HAZARD_LESS CANDIDATES_HAZARD_MORE CANDIDATES_INDEX_LOST
        CANDIDATES_INDEX_REBUILT CANDIDATES_INTACT_TRUNCATED CANDIDATES_QUEUE_CUT
        CANDIDATES_QUEUE_REBUILT CANDIDATES_ROW CANDIDATES_SAME CANDIDATES_VERIFIED CAPSULE_LINK
        CAPSULE_NAMES CAPSULE_NOT_KEPT CAPSULE_NO_BYTES CAPSULE_OF CAPSULE_PAGE CAPSULE_PART
        CAPSULE_SAVE CAPSULE_SAVED CAPSULE_TOO_LONG CAUSE_AFTER_LAST_FILE CAUSE_CHECK_BODY_CRC
        CAUSE_CHECK_DUP_INFO CAUSE_CHECK_MAGIC_CODE CAUSE_CHECK_NOTHING_WRITTEN
        CAUSE_CHECK_PROPERTY_CRC_MISSING CAUSE_CUT CAUSE_CUT_KAFKA CAUSE_DAMAGED CAUSE_DAMAGED_KAFKA
        CAUSE_DLEDGER_UNQUEUED CAUSE_FILE_MISSING CAUSE_GONE CAUSE_GONE_KAFKA CAUSE_HAZARD_FRONT
        CAUSE_HAZARD_HANG CAUSE_HAZARD_HELD_BACK CAUSE_HAZARD_LAG_STAYS CAUSE_HAZARD_LEFT_OUT
        CAUSE_HAZARD_NOT_REACHED CAUSE_HAZARD_OTHER_QUEUE_AHEAD CAUSE_HAZARD_QUEUES_DESTROYED
        CAUSE_HAZARD_REFUSED CAUSE_HAZARD_SKIPPED CAUSE_INVALID CAUSE_INVALID_KAFKA
        CAUSE_K_CHECK_CRC32 CAUSE_K_CHECK_CRC32C CAUSE_K_CHECK_TORN CAUSE_K_LOG_START_BEYOND
        CAUSE_K_NOT_HERE CAUSE_K_NOT_HERE_DELETED CAUSE_K_NOT_MIGRATED CAUSE_K_NO_TOPIC_ID
        CAUSE_K_SEGMENT_EMPTIED CAUSE_LOG_HOLE CAUSE_METADATA CAUSE_MISSING_TAIL CAUSE_MORE_FAULTS
        CAUSE_MORE_NAMES CAUSE_NO_FILE CAUSE_QUEUE_GAP CAUSE_REPAIRED_BYTES
        CAUSE_REPAIRED_BYTES_KAFKA CAUSE_REPAIRED_FILE CAUSE_REPLACED CAUSE_SAME CAUSE_SEE
        CAUSE_SEGMENT_BELOW_WATERMARK CAUSE_SEGMENT_EMPTY CAUSE_SEGMENT_GAP CAUSE_SEGMENT_SHORT
        CAUSE_SIDE_EFFECT CAUSE_TRUNCATES CAUSE_TRUNCATES_KAFKA CAUSE_TRUNCATES_METADATA
        CAUSE_TRUNCATES_MORE CAUSE_UNDELIVERED CAUSE_UNDETECTED CAUSE_UNREACHABLE
        CAUSE_UNREACHABLE_KAFKA CHAIN_END_BEFORE_WINDOW CHAIN_END_CHAIN_END CHAIN_END_CIRCLE
        CHAIN_END_ENOUGH CHAIN_END_PREV_BEYOND CHAIN_END_PREV_SELF CHAIN_END_SHORT
        CHAIN_END_SLOT_BEYOND CHAIN_END_SLOT_EMPTY CHAIN_END_TIME_NEGATIVE CHAIN_OTHER_HASH
        CHAIN_OUTSIDE CHAIN_TAKEN CHAIN_TIME_NEGATIVE CHAPTER_BLOCKED CHAPTER_CHOOSE_FILE
        CHAPTER_CLEAN CHAPTER_CLEAN_KAFKA CHAPTER_CRASH CHAPTER_CRASH_KAFKA CHAPTER_DAMAGE
        CHAPTER_DAMAGE_KAFKA CHAPTER_DETAIL_FLUSHED CHAPTER_DETAIL_MARGIN
        CHAPTER_DETAIL_NEVER_FLUSHED CHAPTER_DETAIL_NOTHING_FOLLOWS CHAPTER_DETAIL_QUEUED
        CHAPTER_DETAIL_RECOVERY_POINT CHAPTER_DETAIL_TRUNCATES CHAPTER_DISPATCH CHAPTER_END_FOUND
        CHAPTER_END_SET CHAPTER_END_SET_KAFKA CHAPTER_FAIL CHAPTER_FIRST_FILE CHAPTER_HANG
        CHAPTER_LOAD CHAPTER_NO_LOG CHAPTER_OPEN CHAPTER_OPEN_KAFKA CHAPTER_OTHERS
        CHAPTER_OTHERS_TRUNCATED CHAPTER_OTHERS_UNREAD CHAPTER_PARTITION CHAPTER_PARTITION_ALL
        CHAPTER_PARTITION_SKIP CHAPTER_PARTITION_UNREAD CHAPTER_SKIP_FILES CHAPTER_START
        CHAPTER_START_REBUILT CHAPTER_STEPS CHAPTER_STOP_EARLY CHAPTER_TRUNCATE
        CHAPTER_TRUNCATE_FILES CHAPTER_TRUNCATE_FILES_KAFKA CHAPTER_TRUNCATE_KAFKA
        CHAPTER_TRUNCATE_QUEUES CHAPTER_VERIFY CHAPTER_VERIFY_INDEX CHAPTER_VERIFY_KAFKA
        CHAPTER_VERIFY_QUEUES CHECK_CONCERNED CHECK_DECISIVE CHECK_DEPENDS_ON CHECK_ERROR CHECK_INFO
        CHECK_MORE CHECK_NOTHING CHECK_RUNNING CHECK_SEEN CHECK_SEEN_WITHOUT_QUEUES CHECK_STEP
        CHECK_UNCHECKED CHECK_UNCHECKED_FILES CHECK_UNCHECKED_OWNERS CHECK_UNCHECKED_ROLE
        CHECK_UNCHECKED_SETTINGS CHECK_UNCHECKED_SPACE CHECK_WARNING CHIP_BESIDE_BATCH_QUEUES
        CHIP_BESIDE_COMPACTION CHIP_BESIDE_DLEDGER CHIP_BESIDE_ROCKSDB_QUEUES
        CHIP_BESIDE_ROCKSDB_TOO CHIP_BESIDE_TIERED CHIP_BESIDE_TIMER_PART
        CHIP_BESIDE_TIMER_SNAPSHOTS CHIP_CHECK_BEYOND_FILE CHIP_CHECK_BODY_CRC
        CHIP_CHECK_DELAY_LEVEL CHIP_CHECK_LENGTHS_DIFFER CHIP_CHECK_MAGIC_CODE
        CHIP_CHECK_NEGATIVE_SIZE CHIP_CHECK_PART_BEYOND_SIZE CHIP_CLEAN_UP_DISK CHIP_CLEAN_UP_FORCED
        CHIP_CLEAN_UP_OLD CHIP_COMPACTION_CUT CHIP_COMPACTION_PASSED_BY CHIP_COPY_READ
        CHIP_DLEDGER_5_2 CHIP_DLEDGER_AHEAD CHIP_DLEDGER_ELECTED CHIP_DLEDGER_FILES
        CHIP_DLEDGER_SHORT CHIP_DLEDGER_UNQUEUED CHIP_END CHIP_HAZARD_COMMITTED_TWICE
        CHIP_HAZARD_DELAYED_TWICE CHIP_HAZARD_DELIVERED_AGAIN CHIP_HAZARD_DELIVERY_TIME
        CHIP_HAZARD_FRONT CHIP_HAZARD_HANG CHIP_HAZARD_HELD_BACK CHIP_HAZARD_INDEX_LOST
        CHIP_HAZARD_LAG_STAYS CHIP_HAZARD_LEFT_OUT CHIP_HAZARD_MISPLACED CHIP_HAZARD_NEW_HELD_BACK
        CHIP_HAZARD_NOT_REACHED CHIP_HAZARD_OFFSET_AGAIN CHIP_HAZARD_OTHER_QUEUE_AHEAD
        CHIP_HAZARD_PHANTOM CHIP_HAZARD_QUEUES_DESTROYED CHIP_HAZARD_REFUSED CHIP_HAZARD_SKIPPED
        CHIP_HAZARD_STRANGERS CHIP_HAZARD_TIMER_CIRCLE CHIP_HAZARD_TIMER_DANGLING
        CHIP_HAZARD_TIMER_LOST CHIP_HAZARD_TIMER_PASSED_BY CHIP_HAZARD_TIMER_TWICE
        CHIP_K_BOOTSTRAP_DAMAGED CHIP_K_BOOTSTRAP_LEVEL CHIP_K_BOOTSTRAP_NO_LEVEL
        CHIP_K_CLEANER_OFFSETS_CORRUPT CHIP_K_DIRECTORIES_MISSING CHIP_K_DIRECTORY_UNKNOWN
        CHIP_K_HALF_WRITTEN CHIP_K_HIGH_WATERMARKS_CORRUPT CHIP_K_IDS_BESIDE CHIP_K_IDS_MISSING
        CHIP_K_IDS_NODE CHIP_K_IDS_UNREADABLE CHIP_K_LOCK_HELD CHIP_K_LOG_SHORT CHIP_K_MARKER_LOST
        CHIP_K_METADATA_CUT CHIP_K_METADATA_ELSEWHERE CHIP_K_METADATA_HOLE CHIP_K_METADATA_LOG
        CHIP_K_METADATA_VERSION CHIP_K_NOT_HERE CHIP_K_NOT_HERE_DELETED CHIP_K_NOT_MIGRATED
        CHIP_K_NO_TOPIC_ID CHIP_K_ONLY_SNAPSHOT_TORN CHIP_K_OTHER_CLUSTER CHIP_K_PARTITION_TWICE
        CHIP_K_RETENTION CHIP_K_RETENTION_BLOCKED CHIP_K_SNAPSHOT_SHORT CHIP_K_SNAPSHOT_TORN
        CHIP_K_STRAYS CHIP_K_TIERED_STORAGE CHIP_K_TOPIC_TWICE CHIP_K_VOTERS_CHANGED
        CHIP_K_ZOOKEEPER_REMOVED CHIP_LOAD_ABORT_ABSENT CHIP_LOAD_ABORT_PRESENT
        CHIP_LOAD_CHECKPOINT_MISSING CHIP_LOCK_FOLDER CHIP_LOCK_HELD CHIP_LOG_ELSEWHERE
        CHIP_LOG_HOLE CHIP_LOG_ROOT_MISSING CHIP_LOSSES_UNREAD CHIP_MEMBER_EPOCHS_STOP
        CHIP_MULTI_DISPATCH CHIP_NOT_FORMATTED CHIP_PARTIAL_COPY CHIP_PARTIAL_PERHAPS
        CHIP_PARTS_MISSING CHIP_PORT_NONE CHIP_PORT_TWICE CHIP_POSITIONS_FILE_DAMAGED
        CHIP_PROCESS_OFFSET CHIP_READ_FAILED CHIP_READ_FAILED_MORE CHIP_RELEASES_DIFFER
        CHIP_RELEASES_OPEN CHIP_RELEASES_RUNNING CHIP_RELEASES_SAME CHIP_RELEASE_ASSUMED
        CHIP_ROCKSDB_TABLE CHIP_SETTING_ESCAPE CHIP_SETTING_INVALID CHIP_SETTING_NOT_FOLLOWED
        CHIP_SETTING_UNMET CHIP_SEVERAL_STORES CHIP_START_FIRST_FILE CHIP_START_MATCHED
        CHIP_START_THIRD_LAST_FILE CHIP_TIMER_LOG_LENGTH CHIP_TIMER_WHEEL_LENGTH
        COMMAND_K_MARKER_LOST COMMAND_K_POSITION_BEHIND_LOG COMMAND_K_POSITION_CUT_BACK
        COMMAND_K_SHARE_PAST_END COMMAND_K_TRANSACTION_HANGS COMMAND_OLDER_POSITIONS_BEYOND
        COMMAND_OLDER_POSITIONS_BEYOND_AGAIN COMMAND_POSITIONS_BEYOND COMMAND_POSITIONS_BEYOND_AGAIN
        COMMAND_POSITIONS_QUEUES_HIDDEN COMMAND_POSITIONS_TOPIC_GONE CONDITION_PLAN_NEEDS_LEADER
        CONDITION_PLAN_NEEDS_MASTER CONDITION_PLAN_OUTDATED_FILLERS CONDITION_PLAN_UNCOUNTED_LOSS
        CONSEQUENCE_FAILS CONSEQUENCE_HANGS CONSEQUENCE_LOSES CONSEQUENCE_LOSES_KAFKA
        CONSEQUENCE_TRUNCATES CONSEQUENCE_TRUNCATES_NOTHING COPIED_NONE COPIED_REFUSED COPIED_WHAT
        COSTS_CONDITIONS COSTS_DESTROYED COSTS_DESTROYED_KAFKA COSTS_HEAD COSTS_IN COSTS_MOSTLY_IN
        COSTS_TRUNCATED COSTS_TRUNCATED_KAFKA COSTS_UNDELIVERED COSTS_UNREACHABLE
        COSTS_UNREACHABLE_KAFKA COST_AFTER_REPAIR COST_ALL_SAVED COST_AMOUNT COST_AMOUNT_KAFKA
        COST_AT_LEAST COST_EITHER_WAY COST_LOST COST_SOME_SAVED COUNTER_INDEX_DROPPED
        COUNTER_INDEX_REBUILT COUNTER_LABEL COUNTER_MESSAGES COUNTER_MESSAGES_KAFKA COUNTER_MORE
        COUNTER_QUEUE_CUT COUNTER_QUEUE_REBUILT COUNTER_VERIFIED COVERAGE_QUEUES COVERAGE_SENTENCE
        DAMAGE_CORRUPT_BYTE DAMAGE_CORRUPT_BYTE_KAFKA DAMAGE_FLIPPED_BIT DAMAGE_FLIPPED_BIT_KAFKA
        DAMAGE_TORN_WRITE DAMAGE_TORN_WRITE_KAFKA DAMAGE_ZEROS DAMAGE_ZEROS_KAFKA DESIGNS_AFTER
        DESIGNS_AFTER_K_FLAG_PRESENT DESIGNS_AFTER_K_LOADED DESIGNS_AFTER_REPUT_CAUGHT_UP
        DESIGNS_CHECK DESIGNS_CHECK_K_BATCHES_GOOD DESIGNS_CHECK_K_FLAG_PRESENT
        DESIGNS_CHECK_SCAN_ACCEPTED DESIGNS_CUT DESIGNS_CUT_CHECK_BODY_CRC
        DESIGNS_CUT_K_FLAG_PRESENT DESIGNS_CUT_K_SEGMENT_CUT DESIGNS_FLIPPED
        DESIGNS_FLIPPED_HAPPENED DESIGNS_HEAD DESIGNS_LEFT DESIGNS_REBUILD
        DESIGNS_REBUILD_INDEX_KEPT DESIGNS_REBUILD_INDEX_NEW_FILE DESIGNS_REBUILD_K_FLAG_PRESENT
        DESIGNS_REBUILD_K_INDEX_REBUILT DESIGNS_REBUILD_K_SNAPSHOT_WRITTEN
        DESIGNS_REBUILD_LOGIC_AHEAD_OF_LOG DESIGNS_SCENES DESIGNS_SEE DESIGNS_START
        DESIGNS_START_K_FLAG_PRESENT DESIGNS_START_K_WALK_FROM DESIGNS_START_START_MATCHED
        DESIGNS_START_START_THIRD_LAST_FILE DESIGNS_STOP DESIGNS_STOP_K_FLAG_ABSENT
        DESIGNS_STOP_K_FLAG_PRESENT DESIGNS_STOP_LOAD_ABORT_ABSENT DESIGNS_STOP_LOAD_ABORT_PRESENT
        DESIGNS_TORN DESIGNS_TORN_HAPPENED DIAGRAM_BREAK DIAGRAM_CHECKPOINT DIAGRAM_CLOSE_UP
        DIAGRAM_COLUMN_HIGH_WATERMARK DIAGRAM_COLUMN_LOG_END DIAGRAM_COLUMN_LOG_START
        DIAGRAM_COLUMN_LOST DIAGRAM_COLUMN_LOST_KAFKA DIAGRAM_COLUMN_LOST_OFFSETS
        DIAGRAM_COLUMN_PARTITION DIAGRAM_COLUMN_QUEUES DIAGRAM_COLUMN_REBUILT
        DIAGRAM_COLUMN_RECOVERY_POINT DIAGRAM_COLUMN_TOPIC DIAGRAM_COLUMN_TRUNCATED DIAGRAM_COPY
        DIAGRAM_COPY_LACKS DIAGRAM_INTERNAL DIAGRAM_INTERNAL_KAFKA DIAGRAM_LABEL DIAGRAM_LABEL_KAFKA
        DIAGRAM_LOST DIAGRAM_MORE DIAGRAM_MORE_KAFKA DIAGRAM_OFFSETS DIAGRAM_PARTITIONS
        DIAGRAM_REBUILT DIAGRAM_REPLICAS DIAGRAM_TOPIC_LOSS DIAGRAM_TORN_BATCH DIAGRAM_TRUNCATED
        DIFFERS_AMOUNT DIFFERS_AND_MORE DIFFERS_BYTES DIFFERS_END DIFFERS_HANGS DIFFERS_MESSAGES
        DIFFERS_NONE DIFFERS_NOT DIFFERS_REFUSES DIFFERS_SAME DIFFERS_SO DIFFERS_STARTS
        DIFFERS_UNREADABLE DOORS_SHOW_IN DOUBT_FIRST_ENTRY_EXPIRED DOUBT_JOINED_LATE
        DOUBT_K_DIRECTORY_EMPTY DOUBT_K_FIRST_STARTUP DOUBT_K_PARTITIONS_NEW
        DOUBT_K_ZOOKEEPER_UNREAD DOUBT_POSITIONS_DISK_WAS_FULL DOUBT_POSITIONS_NONE
        DOUBT_POSITIONS_OLD DOUBT_POSITIONS_TOPICS_GONE DOUBT_POSITIONS_TOPIC_GONE
        DOUBT_QUEUE_OUTLIVED DOUBT_RETENTION_OVERDUE DRAWBACK_ABORTED DRAWBACK_BLOCKED
        DRAWBACK_EARLY DRAWBACK_FAILS DRAWBACK_HANGS DRAWBACK_INCOMPLETE DRAWBACK_INDEX
        DRAWBACK_INTERNAL DRAWBACK_METADATA DRAWBACK_MORE_CHANGES DRAWBACK_NEEDS_REPLICA
        DRAWBACK_NEXT_CRASH DRAWBACK_SHIFTED DRAWBACK_STALLS DRAWBACK_STUCK DRAWBACK_TRANSACTIONS
        DRAWBACK_UNSOLVED DRAWBACK_UNVERIFIED DRAWBACK_VERSION DROP_ANYWHERE DROP_AWAITED
        DROP_FAILED DROP_FAILED_FROM_DISK DROP_FASTER DROP_HERE DROP_NOTHING DROP_OR DROP_PASTE
        DROP_PRIVACY DROP_READING EFFECT_ABORTED_DELIVERED EFFECT_COMMITTED_HIDDEN
        EFFECT_DELETED_AS_USUAL EFFECT_DELETED_BY_RETENTION EFFECT_DELIVERED_EARLY EFFECT_FILLERS
        EFFECT_INTERNAL_OFFSETS_SHIFTED EFFECT_METADATA_LOST EFFECT_OFFSETS_SHIFTED
        EFFECT_REDELIVERED EFFECT_REPLICAS_DIVERGE EFFECT_TRANSACTIONS_CHANGED
        EFFECT_TRANSACTIONS_STUCK END_BESIDE_DLEDGER END_CHECK_HUGE_SIZE END_COMPACTION_FILE_ALONE
        END_COMPACTION_NAME END_DLEDGER_CHECKPOINT_UNREADABLE END_DLEDGER_ENTRY_NOT_INDEXED
        END_DLEDGER_FILE_LENGTH END_DLEDGER_FILE_MISSING END_DLEDGER_FILE_NAME
        END_DLEDGER_NEVER_MASTER END_DLEDGER_TOO_MUCH_TO_CUT END_INDEX_FOLDER_REFUSES
        END_K_ALREADY_OFFLINE END_K_CHECKPOINT_REFUSED END_K_CHECKPOINT_UNREADABLE
        END_K_CORRUPT_UNCAUGHT END_K_DELETED_EMPTY END_K_DIR_NAME END_K_EPOCHS_UNREADABLE
        END_K_FILE_NAME END_K_INDEX_REFUSED END_K_LOAD_THROWS END_K_MARKER_FENCED
        END_K_METADATA_UNREADABLE END_K_ONLY_SNAPSHOT_TORN END_K_RAFT_NO_SNAPSHOT
        END_K_RAFT_QUORUM_UNREADABLE END_K_RAFT_READ_STUCK END_K_RAFT_SNAPSHOT_CORRUPT
        END_K_RAFT_TOPIC_ID END_K_SNAPSHOT_TORN END_K_SPLIT_IMPOSSIBLE END_K_TRANSACTION_NOT_FOUND
        END_K_TXN_INDEX_VERSION END_LOAD_CHECKPOINT_UNREADABLE END_LOAD_CONFIG END_LOAD_COPY_DAMAGED
        END_LOAD_DELAY_LEVELS END_LOAD_DELAY_OFFSETS END_LOAD_EXTENSION_LENGTH
        END_LOAD_FIRST_DELAY_LEVELS END_LOAD_FIRST_DELAY_OFFSETS END_LOAD_LOG_LENGTH
        END_LOAD_LOG_NAME END_LOAD_QUEUE_LENGTH END_LOAD_QUEUE_NAME END_LOAD_ROCKSDB_DAMAGED
        END_LOGIC_ONE_UNIT_FILE_NEVER_ENDS END_LOGIC_ROCKSDB_CUT_FAILS END_NO_STORE END_OTHER_BROKER
        END_QUEUE_EXTENSION_OVERRUN END_REPUT_BEYOND_CONFIRM_OFFSET END_REPUT_COPY_APART
        END_REPUT_GOES_ROUND END_REPUT_NO_DATA END_REPUT_THREAD_DIES END_START_COPY_TOO_FAR_BEHIND
        END_TABLE_EMPTY_LAST_FILE END_TABLE_UNCONFIRMED_MAGIC ESSAY_ABORT_MORE ESSAY_ABORT_TEXT
        ESSAY_ABORT_TITLE ESSAY_ABORT_TRY ESSAY_ADDRESS ESSAY_ADDRESS_KAFKA ESSAY_BYTES_CHECKSUM
        ESSAY_BYTES_DIFFERS ESSAY_BYTES_DIFFERS_KAFKA ESSAY_BYTES_FLIP ESSAY_BYTES_MATCHES
        ESSAY_BYTES_MISSING ESSAY_BYTES_SIZE ESSAY_BYTES_SIZE_KAFKA ESSAY_CHECK
        ESSAY_CHECKPOINT_MORE ESSAY_CHECKPOINT_TEXT ESSAY_CHECKPOINT_TITLE ESSAY_CHECKPOINT_TRY
        ESSAY_CHECKSUM_MORE ESSAY_CHECKSUM_TEXT ESSAY_CHECKSUM_TITLE ESSAY_CHECKSUM_TRY ESSAY_CLEAN
        ESSAY_CLEAN_KAFKA ESSAY_CONSUMER ESSAY_CONSUMER_AGAIN ESSAY_CONSUMER_LOWERED
        ESSAY_CONSUMER_LOWERED_KAFKA ESSAY_CONSUMER_RESUMES ESSAY_CONSUMER_WAITS
        ESSAY_CONTROL_COMMITTED ESSAY_CONTROL_CRASH ESSAY_CONTROL_CRASH_0 ESSAY_CONTROL_CRASH_1
        ESSAY_CONTROL_FLUSHED ESSAY_CONTROL_GUESS_END ESSAY_CONTROL_GUESS_END_KAFKA
        ESSAY_CONTROL_GUESS_LOST ESSAY_CONTROL_GUESS_LOST_KAFKA ESSAY_CONTROL_GUESS_START
        ESSAY_CONTROL_GUESS_START_KAFKA ESSAY_CONTROL_INDEX_TIME ESSAY_CONTROL_LOG_TIME
        ESSAY_CONTROL_ON_DISK ESSAY_CONTROL_QUEUED ESSAY_CONTROL_QUEUE_TIME
        ESSAY_CONTROL_RECOVERY_POINT ESSAY_CONTROL_SEED ESSAY_CONTROL_SEED_KAFKA ESSAY_CONTROL_SENT
        ESSAY_CONTROL_SENT_KAFKA ESSAY_CONTROL_SYNCHRONOUS ESSAY_CONTROL_UNPLUGGED
        ESSAY_CONTROL_VERSION ESSAY_CONTROL_WATERMARK ESSAY_CONTROL_WITHOUT_QUEUES ESSAY_CRASH
        ESSAY_CRASH_KAFKA ESSAY_DESIGNS ESSAY_DESIGNS_OPEN ESSAY_END ESSAY_END_KAFKA
        ESSAY_END_MARKER ESSAY_END_MARKER_KAFKA ESSAY_END_UNREAD ESSAY_END_VALID
        ESSAY_END_VALID_KAFKA ESSAY_EXERCISES ESSAY_EXERCISES_NEXT ESSAY_EXERCISE_NONE
        ESSAY_EXERCISE_RIGHT ESSAY_EXERCISE_TEXT ESSAY_EXERCISE_TITLE ESSAY_EXERCISE_WRONG
        ESSAY_FAILS ESSAY_FILE ESSAY_FILE_KAFKA ESSAY_FILE_TIME ESSAY_FLUSH_KEPT ESSAY_FLUSH_LOST
        ESSAY_FLUSH_MORE ESSAY_FLUSH_SAFE ESSAY_FLUSH_TEXT ESSAY_FLUSH_TITLE ESSAY_FLUSH_TRY
        ESSAY_FLUSH_UNSAFE ESSAY_HIDDEN_MORE ESSAY_HIDDEN_TEXT ESSAY_HIDDEN_TITLE ESSAY_HIDDEN_TRY
        ESSAY_INDEX_INCOMPLETE ESSAY_INDEX_REBUILT ESSAY_INVALID ESSAY_INVALID_KAFKA
        ESSAY_KAFKA_ALL_TEXT ESSAY_KAFKA_ALL_TITLE ESSAY_KAFKA_ALL_TRY ESSAY_KAFKA_RESUME_MORE
        ESSAY_KAFKA_RESUME_TEXT ESSAY_KAFKA_RESUME_TITLE ESSAY_KAFKA_RESUME_TRY ESSAY_LEAD
        ESSAY_LEAD_KAFKA ESSAY_LIMIT ESSAY_LOOK_ABSENT ESSAY_LOOK_DAMAGED ESSAY_LOOK_REBUILT
        ESSAY_LOOK_REJECTED ESSAY_LOOK_STORED ESSAY_LOOK_TRUNCATED ESSAY_LOOK_TRUSTED
        ESSAY_LOOK_UNREACHABLE ESSAY_LOOK_VERIFIED ESSAY_LOSS_ABSENT ESSAY_LOSS_ABSENT_KAFKA
        ESSAY_LOSS_DAMAGED ESSAY_LOSS_DAMAGED_KAFKA ESSAY_LOSS_NONE ESSAY_LOSS_NONE_KAFKA
        ESSAY_LOSS_TOTAL ESSAY_LOSS_TOTAL_KAFKA ESSAY_LOSS_TRUNCATED ESSAY_LOSS_TRUNCATED_KAFKA
        ESSAY_LOSS_UNREACHABLE ESSAY_LOSS_UNREACHABLE_KAFKA ESSAY_MARKER ESSAY_MARKER_CLEAN
        ESSAY_MARKER_CLEAN_KAFKA ESSAY_MARKER_KAFKA ESSAY_MARKER_MORE ESSAY_MARKER_TEXT
        ESSAY_MARKER_TITLE ESSAY_MARKER_TRY ESSAY_NOUN ESSAY_NOUN_KAFKA ESSAY_PROJECT
        ESSAY_PROJECT_END ESSAY_QUEUES_MORE ESSAY_QUEUES_TEXT ESSAY_QUEUES_TITLE ESSAY_QUEUES_TRY
        ESSAY_QUEUE_REBUILT ESSAY_QUEUE_TRUNCATED ESSAY_RECOVERY_POINT_MORE
        ESSAY_RECOVERY_POINT_TEXT ESSAY_RECOVERY_POINT_TITLE ESSAY_RECOVERY_POINT_TRY
        ESSAY_REPLAY_MORE ESSAY_REPLAY_TEXT ESSAY_REPLAY_TITLE ESSAY_REPLAY_TRY ESSAY_RESET
        ESSAY_RESUMES ESSAY_RESUME_MORE ESSAY_RESUME_TEXT ESSAY_RESUME_TITLE ESSAY_RESUME_TRY
        ESSAY_ROCKETMQ_ALL_TEXT ESSAY_ROCKETMQ_ALL_TITLE ESSAY_ROCKETMQ_ALL_TRY ESSAY_ROW_BATCHES
        ESSAY_ROW_BYTES ESSAY_ROW_BYTES_KAFKA ESSAY_ROW_CONSUMER ESSAY_ROW_DISK ESSAY_ROW_FILES
        ESSAY_ROW_FILES_KAFKA ESSAY_ROW_INDEX ESSAY_ROW_LOG ESSAY_ROW_LOG_KAFKA ESSAY_ROW_MARKER
        ESSAY_ROW_MEMORY ESSAY_ROW_PARTITION ESSAY_ROW_QUEUE ESSAY_SCAN_MORE ESSAY_SCAN_TEXT
        ESSAY_SCAN_TITLE ESSAY_SCAN_TRY ESSAY_SEARCH_BEGINS ESSAY_SEARCH_TOO_NEW ESSAY_SEGMENTS_MORE
        ESSAY_SEGMENTS_TEXT ESSAY_SEGMENTS_TITLE ESSAY_SEGMENTS_TRY ESSAY_START
        ESSAY_START_AT_QUEUES ESSAY_START_FIRST ESSAY_START_FOUND ESSAY_START_FOUND_KAFKA
        ESSAY_START_KAFKA ESSAY_START_NONE ESSAY_START_THIRD_LAST ESSAY_STEP_DELETED
        ESSAY_STEP_DELETED_KAFKA ESSAY_STEP_FOUND ESSAY_STEP_INDEX_DELETED ESSAY_STEP_INDEX_REBUILT
        ESSAY_STEP_REPLAYED ESSAY_STEP_TOO_NEW ESSAY_STEP_TRUNCATED ESSAY_STEP_TRUNCATED_KAFKA
        ESSAY_STEP_VALID ESSAY_STEP_VALID_KAFKA ESSAY_TIMELINE ESSAY_TITLE ESSAY_TITLE_KAFKA
        ESSAY_TORN ESSAY_VERSION ESSAY_VERSION_KAFKA ESSAY_WATERMARK_BELOW ESSAY_WATERMARK_LOWERED
        EXPLAIN_ACCESS EXPLAIN_ACL_FILE EXPLAIN_ADDRESS EXPLAIN_ARCHITECTURE EXPLAIN_BROKER_REJECTS
        EXPLAIN_BUSY EXPLAIN_CLASSES EXPLAIN_CLASS_INIT EXPLAIN_CLIENTS EXPLAIN_CLIENT_USAGE
        EXPLAIN_CLOSED EXPLAIN_CONFIRM_OFFSET EXPLAIN_CONSUMER_STALLS EXPLAIN_CONTROLLER
        EXPLAIN_CURE_ACCESS EXPLAIN_CURE_ACL_FILE EXPLAIN_CURE_ADDRESS EXPLAIN_CURE_ARCHITECTURE
        EXPLAIN_CURE_BROKER_LOG EXPLAIN_CURE_BUSY EXPLAIN_CURE_CHECK EXPLAIN_CURE_CHECK_OR_UPGRADE
        EXPLAIN_CURE_CLASSES EXPLAIN_CURE_CLASS_INIT EXPLAIN_CURE_CLIENT EXPLAIN_CURE_CLIENT_USAGE
        EXPLAIN_CURE_CLOSED EXPLAIN_CURE_CONSUMER_STALLS EXPLAIN_CURE_CONTROLLER
        EXPLAIN_CURE_CREDENTIALS EXPLAIN_CURE_DECODING EXPLAIN_CURE_DEFECT
        EXPLAIN_CURE_DELAY_CORRECTED EXPLAIN_CURE_DIRECT_MEMORY EXPLAIN_CURE_DISK_FULL
        EXPLAIN_CURE_DISK_LIMIT EXPLAIN_CURE_DISPATCH_LAGS EXPLAIN_CURE_DLEDGER_PEERS
        EXPLAIN_CURE_DUPLICATE EXPLAIN_CURE_EARLIER EXPLAIN_CURE_ENTRY_EXISTS EXPLAIN_CURE_EXITED
        EXPLAIN_CURE_FILE_BUSY EXPLAIN_CURE_FILE_FOR_FOLDER EXPLAIN_CURE_FILE_IN_USE
        EXPLAIN_CURE_FILE_LENGTH EXPLAIN_CURE_FILE_SIZE_LIMIT EXPLAIN_CURE_FILE_SYSTEM
        EXPLAIN_CURE_FOLDER_FOR_FILE EXPLAIN_CURE_FORBIDDEN EXPLAIN_CURE_FOREIGN_FILE
        EXPLAIN_CURE_GROUP_OFFLINE EXPLAIN_CURE_HEAP EXPLAIN_CURE_HEAP_SIZE EXPLAIN_CURE_HOST_MEMORY
        EXPLAIN_CURE_HOST_NAME EXPLAIN_CURE_IDENTITY EXPLAIN_CURE_IMAGE EXPLAIN_CURE_INTERRUPTED
        EXPLAIN_CURE_INVALID_PATH EXPLAIN_CURE_IO_ERROR EXPLAIN_CURE_JAVA_AGENT
        EXPLAIN_CURE_JAVA_VERSION EXPLAIN_CURE_JMX_PORT EXPLAIN_CURE_JSON EXPLAIN_CURE_JVM_CRASH
        EXPLAIN_CURE_JVM_LOG EXPLAIN_CURE_JVM_NOTICE EXPLAIN_CURE_JVM_START EXPLAIN_CURE_KILLED
        EXPLAIN_CURE_K_CLEANER EXPLAIN_CURE_K_CLEANER_BUFFER EXPLAIN_CURE_K_CLIENT_FATAL
        EXPLAIN_CURE_K_CONSUMER EXPLAIN_CURE_K_COORDINATOR EXPLAIN_CURE_K_CORRUPT_CODE
        EXPLAIN_CURE_K_CORRUPT_PRODUCE EXPLAIN_CURE_K_DIRECTORY_MOVED
        EXPLAIN_CURE_K_DUPLICATE_BROKER EXPLAIN_CURE_K_FETCH_SIZE EXPLAIN_CURE_K_FOLLOWER_LAGS
        EXPLAIN_CURE_K_FOLLOWER_RESTARTS EXPLAIN_CURE_K_FORMATTED EXPLAIN_CURE_K_FUTURE_TIMESTAMP
        EXPLAIN_CURE_K_HANDSHAKE EXPLAIN_CURE_K_HUGE_REQUEST EXPLAIN_CURE_K_IDS_MISSING
        EXPLAIN_CURE_K_IDS_NODE EXPLAIN_CURE_K_INDEX_REBUILT EXPLAIN_CURE_K_LEADER
        EXPLAIN_CURE_K_LEADER_CHANGE EXPLAIN_CURE_K_LEADER_RETURNS EXPLAIN_CURE_K_METADATA
        EXPLAIN_CURE_K_METADATA_VERSION EXPLAIN_CURE_K_NEW_DIRECTORY EXPLAIN_CURE_K_NOT_REPLICA
        EXPLAIN_CURE_K_NO_CONTROLLER EXPLAIN_CURE_K_NO_DIRECTORY EXPLAIN_CURE_K_NO_LEADER
        EXPLAIN_CURE_K_NO_LISTENER EXPLAIN_CURE_K_NO_TOPIC_ID EXPLAIN_CURE_K_OTHER_CLUSTER
        EXPLAIN_CURE_K_OUT_OF_RANGE EXPLAIN_CURE_K_PRODUCER EXPLAIN_CURE_K_RECORD_OFFSETS
        EXPLAIN_CURE_K_RECORD_REJECTED EXPLAIN_CURE_K_REMOTE_OFFLINE EXPLAIN_CURE_K_RENAME_REFUSED
        EXPLAIN_CURE_K_REQUEST_REJECTED EXPLAIN_CURE_K_ROLL_BLOCKED EXPLAIN_CURE_K_SERIALIZATION
        EXPLAIN_CURE_K_SERVICE_VARIABLE EXPLAIN_CURE_K_STALE_STATE EXPLAIN_CURE_K_STRAY
        EXPLAIN_CURE_K_TOPIC_DIFFERS EXPLAIN_CURE_K_TOPIC_ID EXPLAIN_CURE_K_UNREADABLE_RECORD
        EXPLAIN_CURE_K_VERSIONS EXPLAIN_CURE_K_VOTERS EXPLAIN_CURE_K_WINDOWS
        EXPLAIN_CURE_K_WRONG_LISTENER EXPLAIN_CURE_K_WRONG_PROTOCOL EXPLAIN_CURE_K_ZOOKEEPER
        EXPLAIN_CURE_K_ZOOKEEPER_ACCESS EXPLAIN_CURE_K_ZOOKEEPER_DATA
        EXPLAIN_CURE_K_ZOOKEEPER_DIRECTORY EXPLAIN_CURE_K_ZOOKEEPER_SESSION
        EXPLAIN_CURE_LOCAL_OFFSETS EXPLAIN_CURE_LOCK EXPLAIN_CURE_LONG_COMMAND
        EXPLAIN_CURE_MAPPED_FILE_FAULT EXPLAIN_CURE_MAP_FAILED EXPLAIN_CURE_MESSAGE_ILLEGAL
        EXPLAIN_CURE_MESSAGE_REJECTED EXPLAIN_CURE_MISSING EXPLAIN_CURE_MISSING_FILE
        EXPLAIN_CURE_NAME_SERVER EXPLAIN_CURE_NATIVE_LIBRARY EXPLAIN_CURE_NETWORK
        EXPLAIN_CURE_NETWORK_FILE_SYSTEM EXPLAIN_CURE_NOTHING_TO_DELETE EXPLAIN_CURE_NOT_RUNNING
        EXPLAIN_CURE_NO_BROKER EXPLAIN_CURE_NO_COMMITLOG_YET EXPLAIN_CURE_NO_JAVA
        EXPLAIN_CURE_NO_MESSAGE EXPLAIN_CURE_NO_MMAP EXPLAIN_CURE_NO_NAME_SERVER
        EXPLAIN_CURE_NO_NEW_FILE EXPLAIN_CURE_NO_OFFSET_YET EXPLAIN_CURE_NO_ROUTE
        EXPLAIN_CURE_NO_TIMER EXPLAIN_CURE_NO_TOPIC EXPLAIN_CURE_OFFSET
        EXPLAIN_CURE_OFFSET_CORRECTED EXPLAIN_CURE_OPEN_FILES EXPLAIN_CURE_OUTSIDE_FILES
        EXPLAIN_CURE_OVERLOAD EXPLAIN_CURE_OWN_NAME EXPLAIN_CURE_PERMISSION EXPLAIN_CURE_PLACEMENT
        EXPLAIN_CURE_PLUGIN EXPLAIN_CURE_PORT_IN_USE EXPLAIN_CURE_PROBE EXPLAIN_CURE_PROXY
        EXPLAIN_CURE_QUEUE_NOT_WRITABLE EXPLAIN_CURE_QUORUM EXPLAIN_CURE_QUOTA
        EXPLAIN_CURE_READ_DELETED EXPLAIN_CURE_READ_ONLY EXPLAIN_CURE_REBUILD_QUEUES
        EXPLAIN_CURE_RECOVER EXPLAIN_CURE_REFUSED EXPLAIN_CURE_REPAIR EXPLAIN_CURE_REPLICAS
        EXPLAIN_CURE_REPLICATION EXPLAIN_CURE_REQUEST EXPLAIN_CURE_REQUEST_FAILED
        EXPLAIN_CURE_RESOURCES EXPLAIN_CURE_RESTARTED_EMPTY EXPLAIN_CURE_SALVAGE EXPLAIN_CURE_SCRIPT
        EXPLAIN_CURE_SECURITY EXPLAIN_CURE_SEND_FAILED EXPLAIN_CURE_SETTING
        EXPLAIN_CURE_SETTINGS_MISSING EXPLAIN_CURE_SHUTTING_DOWN EXPLAIN_CURE_SIGNAL
        EXPLAIN_CURE_SIZE EXPLAIN_CURE_SLAVE_AHEAD EXPLAIN_CURE_SLAVE_LAGS EXPLAIN_CURE_SLAVE_SLOW
        EXPLAIN_CURE_SLOW_WRITE EXPLAIN_CURE_STARTUP EXPLAIN_CURE_STOPPED EXPLAIN_CURE_STORE_LOG
        EXPLAIN_CURE_SUBSCRIPTION EXPLAIN_CURE_THREADS EXPLAIN_CURE_THREAD_DUMP EXPLAIN_CURE_TIMEOUT
        EXPLAIN_CURE_TIMER_DROPPED EXPLAIN_CURE_TIMER_STALLS EXPLAIN_CURE_TIMER_UNREADABLE
        EXPLAIN_CURE_TLS EXPLAIN_CURE_TOO_FEW_REPLICAS EXPLAIN_CURE_TOO_LARGE
        EXPLAIN_CURE_TRANSACTION EXPLAIN_CURE_TRANSACTION_DROPPED EXPLAIN_CURE_UNAVAILABLE
        EXPLAIN_CURE_UNFINISHED EXPLAIN_CURE_UNKNOWN EXPLAIN_CURE_UNREAD EXPLAIN_CURE_UNSUPPORTED
        EXPLAIN_CURE_VALUE EXPLAIN_CURE_VERSIONS EXPLAIN_CURE_VIP_CHANNEL EXPLAIN_CURE_VOLUME
        EXPLAIN_CURE_WINDOWS_SYNC EXPLAIN_CURE_WRONG_PROTOCOL EXPLAIN_DAMAGED_FILE EXPLAIN_DEFECT
        EXPLAIN_DELAY_CORRECTED EXPLAIN_DELAY_STUCK EXPLAIN_DIRECT_MEMORY EXPLAIN_DISK_FULL
        EXPLAIN_DISK_LIMIT EXPLAIN_DISPATCH_LAGS EXPLAIN_DISPATCH_SKIPS EXPLAIN_DISPATCH_STUCK
        EXPLAIN_DLEDGER_PEERS EXPLAIN_DLEDGER_PUSH EXPLAIN_DLEDGER_TRUNCATES EXPLAIN_EARLIER_FAILURE
        EXPLAIN_EARLY_DELETION EXPLAIN_ENTRY_EXISTS EXPLAIN_EPOCHS_DIVERGED EXPLAIN_EPOCH_FILE
        EXPLAIN_EXITED EXPLAIN_EXPIRED_UNDISPATCHED EXPLAIN_FILE_BUSY EXPLAIN_FILE_FOR_FOLDER
        EXPLAIN_FILE_GAP EXPLAIN_FILE_IN_USE EXPLAIN_FILE_LENGTH EXPLAIN_FILE_SIZE_LIMIT
        EXPLAIN_FILE_SYSTEM EXPLAIN_FIRST_DISPATCH EXPLAIN_FIX EXPLAIN_FOLDER_FOR_FILE
        EXPLAIN_FORBIDDEN EXPLAIN_FORCED_DELETION EXPLAIN_FOREIGN_FILE EXPLAIN_GROUP_OFFLINE
        EXPLAIN_HALF_MESSAGE EXPLAIN_HEAD_ALSO EXPLAIN_HEAD_CAUSE EXPLAIN_HEAD_FAILS
        EXPLAIN_HEAD_HARMLESS EXPLAIN_HEAD_HARMS EXPLAIN_HEAD_LATER EXPLAIN_HEAD_OVERCOME
        EXPLAIN_HEAD_PARTLY EXPLAIN_HEAD_QUIET EXPLAIN_HEAD_ROUTINE EXPLAIN_HEAD_STARTED
        EXPLAIN_HEAD_UNKNOWN EXPLAIN_HEAP EXPLAIN_HEAP_SIZE EXPLAIN_HOLE EXPLAIN_HOST_MEMORY
        EXPLAIN_HOST_NAME EXPLAIN_HOST_NOT_DAMAGE EXPLAIN_IDENTITY EXPLAIN_IF_BROKER EXPLAIN_IGNORED
        EXPLAIN_IMAGE EXPLAIN_INDEX_STOPPED EXPLAIN_INEXACT EXPLAIN_INTERRUPTED EXPLAIN_INVALID_PATH
        EXPLAIN_IN_CLEANER EXPLAIN_IN_CLIENT EXPLAIN_IN_CONNECTION EXPLAIN_IN_CONTROLLER
        EXPLAIN_IN_COORDINATOR EXPLAIN_IN_FILES EXPLAIN_IN_JSON EXPLAIN_IN_LOADING EXPLAIN_IN_PLUGIN
        EXPLAIN_IN_PROXY EXPLAIN_IN_QUORUM EXPLAIN_IN_REPLICATION EXPLAIN_IN_REQUEST
        EXPLAIN_IN_SECURITY EXPLAIN_IN_SETTINGS EXPLAIN_IN_STARTUP EXPLAIN_IN_SUPERVISOR
        EXPLAIN_IN_TIMER EXPLAIN_IN_TRANSACTION EXPLAIN_IN_ZOOKEEPER EXPLAIN_IO_ERROR
        EXPLAIN_JAVA_AGENT EXPLAIN_JAVA_VERSION EXPLAIN_JMX_PORT EXPLAIN_JSON
        EXPLAIN_JSON_AND_BACKUP EXPLAIN_JVM_CRASH EXPLAIN_JVM_LOG EXPLAIN_JVM_NOTICE
        EXPLAIN_JVM_START EXPLAIN_KILLED EXPLAIN_KIND_ERROR EXPLAIN_KIND_INFO EXPLAIN_KIND_UNRELATED
        EXPLAIN_KIND_WARNING EXPLAIN_K_BOOTSTRAP EXPLAIN_K_BROKER_OFFLINE EXPLAIN_K_CHECKPOINT
        EXPLAIN_K_CHECKPOINT_RESET EXPLAIN_K_CLEANER_BUFFER EXPLAIN_K_CLIENT_AHEAD
        EXPLAIN_K_CLIENT_FATAL EXPLAIN_K_CLOSED_FILE EXPLAIN_K_COMMITTED_TRUNCATED
        EXPLAIN_K_CONSUMER EXPLAIN_K_COORDINATOR EXPLAIN_K_CORRUPT_CLEANER EXPLAIN_K_CORRUPT_CLIENT
        EXPLAIN_K_CORRUPT_CODE EXPLAIN_K_CORRUPT_PRODUCE EXPLAIN_K_CORRUPT_READ
        EXPLAIN_K_DIRECTORY_COPIED EXPLAIN_K_DIRECTORY_MOVED EXPLAIN_K_DIVERGED
        EXPLAIN_K_DUPLICATE_BROKER EXPLAIN_K_EMPTIED EXPLAIN_K_EMPTIED_BY_HOST EXPLAIN_K_ENVIRONMENT
        EXPLAIN_K_FETCH_PAUSED EXPLAIN_K_FETCH_SESSION EXPLAIN_K_FETCH_SIZE EXPLAIN_K_FIRST_JOIN
        EXPLAIN_K_FOLLOWER_AHEAD EXPLAIN_K_FOLLOWER_LAGS EXPLAIN_K_FOLLOWER_RESET
        EXPLAIN_K_FOLLOWER_RESTARTS EXPLAIN_K_FORMATTED EXPLAIN_K_FUTURE_TIMESTAMP
        EXPLAIN_K_HANDSHAKE EXPLAIN_K_HUGE_REQUEST EXPLAIN_K_IDS_MISSING EXPLAIN_K_IDS_NODE
        EXPLAIN_K_IDS_UNREADABLE EXPLAIN_K_INDEX_AFTER_CRASH EXPLAIN_K_INDEX_DAMAGED
        EXPLAIN_K_INDEX_REBUILT EXPLAIN_K_INVALID EXPLAIN_K_LEADER EXPLAIN_K_LEADER_CHANGE
        EXPLAIN_K_LEADER_RETURNS EXPLAIN_K_LISTENERS EXPLAIN_K_METADATA_DIVERGED
        EXPLAIN_K_METADATA_FILE EXPLAIN_K_METADATA_REPLAY EXPLAIN_K_METADATA_VERSION
        EXPLAIN_K_NEW_DIRECTORY EXPLAIN_K_NOT_REPLICA EXPLAIN_K_NO_CONTROLLER EXPLAIN_K_NO_DIRECTORY
        EXPLAIN_K_NO_LEADER EXPLAIN_K_NO_LISTENER EXPLAIN_K_NO_TOPIC_ID EXPLAIN_K_OFFLINE
        EXPLAIN_K_OFFSETS_GO_BACK EXPLAIN_K_OFFSETS_NOT_LOADED EXPLAIN_K_OTHER_CLUSTER
        EXPLAIN_K_OUT_OF_RANGE EXPLAIN_K_PARTITION_TWICE EXPLAIN_K_PERHAPS_TORN EXPLAIN_K_PRODUCER
        EXPLAIN_K_RECORD_OFFSETS EXPLAIN_K_RECORD_REJECTED EXPLAIN_K_REMOTE_OFFLINE
        EXPLAIN_K_RENAME_REFUSED EXPLAIN_K_REQUEST_REJECTED EXPLAIN_K_ROLL_BLOCKED
        EXPLAIN_K_SECURITY EXPLAIN_K_SEGMENTS_DELETED EXPLAIN_K_SEGMENT_SIZE EXPLAIN_K_SERIALIZATION
        EXPLAIN_K_SERVICE_VARIABLE EXPLAIN_K_SHUTDOWN EXPLAIN_K_STALE_STATE EXPLAIN_K_STRAY
        EXPLAIN_K_TOPIC_DIFFERS EXPLAIN_K_TOPIC_ID EXPLAIN_K_TRUNCATED EXPLAIN_K_UNCLEANABLE
        EXPLAIN_K_UNCLEAN_ELECTION EXPLAIN_K_UNREADABLE_RECORD EXPLAIN_K_VERSIONS EXPLAIN_K_VOTERS
        EXPLAIN_K_VOTER_BEHIND EXPLAIN_K_WATERMARK_FELL EXPLAIN_K_WINDOWS EXPLAIN_K_WRONG_LISTENER
        EXPLAIN_K_WRONG_PROTOCOL EXPLAIN_K_ZOOKEEPER EXPLAIN_K_ZOOKEEPER_ACCESS
        EXPLAIN_K_ZOOKEEPER_DIRECTORY EXPLAIN_K_ZOOKEEPER_LOGIN EXPLAIN_K_ZOOKEEPER_SESSION
        EXPLAIN_LENGTHS EXPLAIN_LOAD_FAILED EXPLAIN_LOCAL_OFFSETS EXPLAIN_LOCK EXPLAIN_LONG_COMMAND
        EXPLAIN_MAPPED_FILE_FAULT EXPLAIN_MAP_FAILED EXPLAIN_MESSAGE_ILLEGAL
        EXPLAIN_MESSAGE_REJECTED EXPLAIN_MISSING_FILE EXPLAIN_NAME_SERVER EXPLAIN_NATIVE_LIBRARY
        EXPLAIN_NEEDS EXPLAIN_NETWORK EXPLAIN_NETWORK_FILE_SYSTEM EXPLAIN_NEW_STORE
        EXPLAIN_NEXT_COMMAND EXPLAIN_NEXT_PAGE EXPLAIN_NOTHING_TO_DELETE EXPLAIN_NOTICE
        EXPLAIN_NOT_A_LOG_COMMAND EXPLAIN_NOT_A_LOG_PAGE EXPLAIN_NOT_RUNNING EXPLAIN_NO_BROKER
        EXPLAIN_NO_COMMITLOG_YET EXPLAIN_NO_JAVA EXPLAIN_NO_LOG EXPLAIN_NO_MESSAGE EXPLAIN_NO_MMAP
        EXPLAIN_NO_NAME_SERVER EXPLAIN_NO_NEW_FILE EXPLAIN_NO_OFFSET_YET EXPLAIN_NO_PRODUCER
        EXPLAIN_NO_REASON EXPLAIN_NO_ROUTE EXPLAIN_NO_TIMER EXPLAIN_NO_TOPIC
        EXPLAIN_OFFSET_CORRECTED EXPLAIN_OPEN_FILES EXPLAIN_OP_APPEND EXPLAIN_OP_ASSERTION
        EXPLAIN_OP_COMPACT EXPLAIN_OP_DELETE EXPLAIN_OP_EXIT EXPLAIN_OP_FLUSH EXPLAIN_OP_LOAD
        EXPLAIN_OP_LOCK EXPLAIN_OP_METADATA EXPLAIN_OP_NEW_FILE EXPLAIN_OP_PAGE_CACHE
        EXPLAIN_OP_READ EXPLAIN_OP_READ_CHECKPOINT EXPLAIN_OP_REPLICATE EXPLAIN_OP_SHUTDOWN
        EXPLAIN_OP_START EXPLAIN_OP_TASK EXPLAIN_OP_TRUNCATE EXPLAIN_OP_WRITE_CHECKPOINT
        EXPLAIN_OP_WRITE_CONFIG EXPLAIN_ORIGIN EXPLAIN_OUTSIDE_FILES EXPLAIN_OVERCOME
        EXPLAIN_OWN_NAME EXPLAIN_PARTLY_READ EXPLAIN_PERMISSION EXPLAIN_PLACE EXPLAIN_PLACEMENT
        EXPLAIN_PLACE_REPEATED EXPLAIN_PORT_IN_USE EXPLAIN_PROBE EXPLAIN_PROXY EXPLAIN_QUEUES_AHEAD
        EXPLAIN_QUEUES_LEVEL EXPLAIN_QUEUE_DAMAGED EXPLAIN_QUEUE_GAP EXPLAIN_QUEUE_NOT_WRITABLE
        EXPLAIN_QUEUE_SHIFTED EXPLAIN_QUEUE_STORES_DIFFER EXPLAIN_QUOTA EXPLAIN_READ_DELETED
        EXPLAIN_READ_ONLY EXPLAIN_READ_UNWRITTEN EXPLAIN_REFUSED EXPLAIN_REFUSED_NOT_DISK
        EXPLAIN_REPLICATION_IDLE EXPLAIN_REPLICA_CONNECTION EXPLAIN_REQUEST_FAILED
        EXPLAIN_RESTARTED_EMPTY EXPLAIN_SAMPLE EXPLAIN_SAYS_COMMAND EXPLAIN_SAYS_CONNECTION
        EXPLAIN_SAYS_DECODING EXPLAIN_SAYS_DUPLICATE EXPLAIN_SAYS_FILE EXPLAIN_SAYS_MISSING
        EXPLAIN_SAYS_OFFSET EXPLAIN_SAYS_OVERLOAD EXPLAIN_SAYS_RESOURCES EXPLAIN_SAYS_SECURITY
        EXPLAIN_SAYS_SIZE EXPLAIN_SAYS_STOPPED EXPLAIN_SAYS_THREADS EXPLAIN_SAYS_TIMEOUT
        EXPLAIN_SAYS_UNAVAILABLE EXPLAIN_SAYS_UNSUPPORTED EXPLAIN_SAYS_VALUE EXPLAIN_SCAN_STOPS
        EXPLAIN_SCRIPT EXPLAIN_SEND_FAILED EXPLAIN_SENT_TO_SLAVE EXPLAIN_SETTINGS_MISSING
        EXPLAIN_SETTING_ESCAPE EXPLAIN_SETTING_INVALID EXPLAIN_SETTING_NOTICE EXPLAIN_SETTING_UNMET
        EXPLAIN_SETTING_VALUE EXPLAIN_SHUTTING_DOWN EXPLAIN_SIGNAL EXPLAIN_SLAVE_AHEAD
        EXPLAIN_SLAVE_LAGS EXPLAIN_SLAVE_MISMATCH EXPLAIN_SLAVE_OUTSIDE EXPLAIN_SLAVE_SLOW
        EXPLAIN_SLOW_WRITE EXPLAIN_STARTUP_COMPLETED EXPLAIN_STARTUP_FAILED EXPLAIN_STARTUP_OPEN
        EXPLAIN_STORE_POOL EXPLAIN_SUBSCRIPTION EXPLAIN_THREADS EXPLAIN_TIMEOUT
        EXPLAIN_TIMER_DROPPED EXPLAIN_TIMER_FAILS EXPLAIN_TIMER_LOOP EXPLAIN_TIMER_METRICS
        EXPLAIN_TIMER_NOT_LOADED EXPLAIN_TIMER_STALLS EXPLAIN_TIMER_UNREADABLE EXPLAIN_TIMER_WHEEL
        EXPLAIN_TLS EXPLAIN_TOO_FEW_REPLICAS EXPLAIN_TOO_LARGE EXPLAIN_TRANSACTION_DROPPED
        EXPLAIN_UNCLEAN_SHUTDOWN EXPLAIN_UNFINISHED EXPLAIN_UNKNOWN EXPLAIN_UNKNOWN_EXCEPTION
        EXPLAIN_UNLESS_NEW EXPLAIN_UNREAD EXPLAIN_UNSUPPORTED EXPLAIN_VIP_CHANNEL EXPLAIN_VOLUME
        EXPLAIN_WARNINGS EXPLAIN_WINDOWS_SYNC EXPLAIN_WRONG_PROTOCOL EXPLAIN_ZEROS
        EXPLAIN_ZEROS_TOO_EARLY EXPORTED_BAD_FILTER EXPORTED_COMPRESSED EXPORTED_COUNT
        EXPORTED_DAMAGED EXPORTED_DESTROYED EXPORTED_NO_STARTUP EXPORTED_NO_STARTUP_ON_PAGE
        EXPORTED_REFETCHED EXPORTED_RESCUED EXPORTED_UNDECIDED EXPORTED_UNDECODED EXPORT_ADD_FIGURE
        EXPORT_CAPSULE EXPORT_CAPSULE_HOLDS EXPORT_CAPTION EXPORT_MESSAGES EXPORT_MESSAGES_ALL
        EXPORT_MESSAGES_FILTER EXPORT_MESSAGES_HOLDS EXPORT_MESSAGES_LOST EXPORT_NAMES EXPORT_OPEN
        EXPORT_PREVIEW EXPORT_RAW EXPORT_RAW_HOLDS EXPORT_REMOVE_FIGURE EXPORT_REPORT
        EXPORT_REPORT_HOLDS EXPORT_WORKING FAILURE_BUILD FAILURE_FETCH FAILURE_HEAD FAILURE_LAST
        FAILURE_MEMORY FAILURE_NEXT FAILURE_UNANSWERED FAILURE_WHAT FATE_CHANGED FATE_CREATED
        FATE_CUT FATE_DELETED FATE_IGNORED FATE_KEPT FATE_NOT_FOLLOWED FATE_REFUSED
        FETCH_ABOUT_OFFSET FETCH_ABOUT_TIME FETCH_AT_THE_END FETCH_BATCH FETCH_BOUNDS FETCH_FOUND
        FETCH_GO FETCH_HEAD_OFFSET FETCH_HEAD_TIME FETCH_INDEX FETCH_INDEX_NONE FETCH_NEXT_SEGMENT
        FETCH_NO_BATCH FETCH_NO_INDEX FETCH_NO_RECORD FETCH_NO_RECORDS FETCH_NO_TIME_INDEX
        FETCH_NO_YOUNGER FETCH_OFFSET FETCH_OFFSET_OUT_OF_RANGE FETCH_PASSED FETCH_PASSED_MORE
        FETCH_PASSED_OLDER FETCH_RECORD FETCH_SEGMENT FETCH_SEGMENT_OLDER FETCH_SEGMENT_UNTIMED
        FETCH_SEGMENT_YOUNGER FETCH_TIME FETCH_TIME_INDEX FILES_AFTER FILES_BEFORE FILES_CHANGE
        FILES_CHOOSE FILES_COUNT FILES_DELETE FILES_DETAIL FILES_FATE FILES_FILTER FILES_FIRST_TIME
        FILES_MORE FILES_NOT_IN_MENU FILES_NO_STEPS FILES_PATH FILES_ROLE FILES_WHY
        FILES_WITHOUT_ALL FILES_WITHOUT_BUTTON FILES_WITHOUT_ONE FILES_WITHOUT_RUNNING
        FILES_WITHOUT_SAME FILES_WRITTEN FILE_ABORT FILE_ABORT_ABOUT FILE_BATCHQUEUE
        FILE_BATCHQUEUE_ABOUT FILE_CHECKPOINT FILE_CHECKPOINT_ABOUT FILE_CHECKPOINT_ABOUT_KAFKA
        FILE_CLEANSHUTDOWN FILE_CLEANSHUTDOWN_ABOUT FILE_COMMITLOG FILE_COMMITLOG_ABOUT
        FILE_COMPACTION FILE_COMPACTION_ABOUT FILE_CONFIG FILE_CONFIG_ABOUT FILE_CONFIG_ABOUT_KAFKA
        FILE_CONSUMEQUEUE FILE_CONSUMEQUEUE_ABOUT FILE_DELETE_ABORT FILE_DELETE_CHECKPOINT
        FILE_DELETE_CHECKPOINT_KAFKA FILE_DELETE_COMMITLOG FILE_DELETE_CONFIG
        FILE_DELETE_CONFIG_KAFKA FILE_DELETE_CONSUMEQUEUE FILE_DELETE_CONSUMEROFFSET_JSON
        FILE_DELETE_INDEX FILE_DELETE_INDEX_KAFKA FILE_DELETE_LOCK FILE_DELETE_MADE
        FILE_DELETE_NOT_FOLLOWED FILE_DELETE_OTHER FILE_DELETE_REFUSED FILE_DELETE_SEGMENT
        FILE_DELETE_UNKNOWN FILE_DLEDGER FILE_DLEDGER_ABOUT FILE_INDEX FILE_INDEX_ABOUT
        FILE_INDEX_ABOUT_KAFKA FILE_LEADEREPOCHS FILE_LEADEREPOCHS_ABOUT FILE_LOCK FILE_LOCK_ABOUT
        FILE_LOGELSEWHERE FILE_LOGELSEWHERE_ABOUT FILE_OTHER FILE_OTHER_ABOUT FILE_PARTITIONMETADATA
        FILE_PARTITIONMETADATA_ABOUT FILE_QUEUEEXTENSION FILE_QUEUEEXTENSION_ABOUT FILE_QUORUMSTATE
        FILE_QUORUMSTATE_ABOUT FILE_RAFTSNAPSHOT FILE_RAFTSNAPSHOT_ABOUT FILE_ROCKSDB
        FILE_ROCKSDBQUEUES FILE_ROCKSDBQUEUES_ABOUT FILE_ROCKSDB_ABOUT FILE_SEGMENT
        FILE_SEGMENT_ABOUT FILE_SNAPSHOT FILE_SNAPSHOT_ABOUT FILE_TIEREDSTORAGE
        FILE_TIEREDSTORAGE_ABOUT FILE_TIMEINDEX FILE_TIMEINDEX_ABOUT FILE_TIMERCHECKPOINT
        FILE_TIMERCHECKPOINT_ABOUT FILE_TIMERLOG FILE_TIMERLOG_ABOUT FILE_TIMERWHEEL
        FILE_TIMERWHEEL_ABOUT FILE_TXNINDEX FILE_TXNINDEX_ABOUT FINDINGS_HEAD FINDINGS_MORE
        FINDING_ARCHIVE_CUT FINDING_ARCHIVE_DAMAGED FINDING_ARCHIVE_FOREIGN FINDING_ARCHIVE_HELD
        FINDING_ARCHIVE_LARGE FINDING_ARCHIVE_LEFT_CUT FINDING_ARCHIVE_LEFT_DAMAGED
        FINDING_ARCHIVE_LEFT_EARLIER FINDING_ARCHIVE_LEFT_ENCRYPTED FINDING_ARCHIVE_LEFT_LINK
        FINDING_ARCHIVE_LEFT_METHOD FINDING_ARCHIVE_LEFT_NAME FINDING_ARCHIVE_LEFT_SPECIAL
        FINDING_ARCHIVE_NONE FINDING_ARCHIVE_UNREADABLE FINDING_BESIDE_BATCH_QUEUES
        FINDING_BESIDE_COMPACTION FINDING_BESIDE_DLEDGER FINDING_BESIDE_EXTENSION
        FINDING_BESIDE_POOL FINDING_BESIDE_ROCKSDB FINDING_BESIDE_ROCKSDB_QUEUES
        FINDING_BESIDE_ROCKSDB_TOO FINDING_BESIDE_TIERED FINDING_BESIDE_TIMER_PART
        FINDING_BESIDE_TIMER_SNAPSHOTS FINDING_BYTES_BEHIND_END FINDING_CAPSULE_UNREAD
        FINDING_CAPSULE_UNUSED FINDING_CHAIN_BROKEN FINDING_CHAIN_LOOP FINDING_CHANGED_COPY
        FINDING_CHECKPOINT_LATER FINDING_CLEAN_UP_COPIED FINDING_CLEAN_UP_DISK
        FINDING_CLEAN_UP_FORCED FINDING_CLEAN_UP_OLD FINDING_COMPACTION_CUT
        FINDING_COMPACTION_PASSED_BY FINDING_COMPACTION_STOPS FINDING_CONFIG_ABSENT
        FINDING_CONF_KEY_AFTER_BOM FINDING_CONF_KEY_TOO_NEW FINDING_CONF_KEY_UNKNOWN
        FINDING_CONF_LACKS_FORMAT FINDING_CONF_LACKS_LOG_ROOTS FINDING_CONF_LACKS_SIZE
        FINDING_CONF_READ_AS_FALSE FINDING_CONF_REPLACED FINDING_CONF_RETENTION_FAILS
        FINDING_CONF_SEVERAL FINDING_CONF_SEVERAL_ON_PAGE FINDING_CONF_UNUSED
        FINDING_CONF_UNUSED_ON_PAGE FINDING_CONF_USED FINDING_CONF_VALUE_IGNORED FINDING_COPY_AHEAD
        FINDING_COPY_GIVEN_UP FINDING_COPY_LACKS FINDING_COPY_READ FINDING_DELAY_OFFSET_AHEAD
        FINDING_DELAY_OFFSET_BEHIND FINDING_DELAY_OFFSET_SKIPPED FINDING_DELAY_OFFSET_STUCK
        FINDING_DELAY_OFFSET_UNSET FINDING_DELAY_QUEUES_UNBUILT FINDING_DELAY_STALLS
        FINDING_DEPENDS_ON_FILES FINDING_DEPENDS_ON_ROLE FINDING_DEPENDS_ON_VERSION
        FINDING_DISK_FULL_IN_LOG FINDING_DISK_WRITE_LIMIT FINDING_DLEDGER_5_2 FINDING_DLEDGER_AHEAD
        FINDING_DLEDGER_LEADER FINDING_DLEDGER_SHORT FINDING_DLEDGER_STOPS FINDING_DLEDGER_UNQUEUED
        FINDING_EMPTY FINDING_ENTRIES_EXPIRED FINDING_ENTRY_AHEAD FINDING_ENTRY_DANGLING
        FINDING_ENTRY_GARBAGE FINDING_ENTRY_MISSING FINDING_ENTRY_OUT_OF_ORDER
        FINDING_ENTRY_STAND_IN FINDING_ENTRY_WRONG_KEY FINDING_EXTENSION_SHORT FINDING_FILES_IGNORED
        FINDING_FILE_STOPS_START FINDING_FILE_UNKNOWN FINDING_FIRST_ENTRY_EXPIRED
        FINDING_FOLDER_FOR_FILE FINDING_FOREIGN_DATA FINDING_HAZARD_COMMITTED_TWICE
        FINDING_HAZARD_DELAYED_TWICE FINDING_HAZARD_DELIVERED_AGAIN FINDING_HAZARD_DELIVERY_TIME
        FINDING_HAZARD_FRONT FINDING_HAZARD_HANG FINDING_HAZARD_HELD_BACK FINDING_HAZARD_INDEX_LOST
        FINDING_HAZARD_LAG_STAYS FINDING_HAZARD_LEFT_OUT FINDING_HAZARD_MIN_OFFSET
        FINDING_HAZARD_MISPLACED FINDING_HAZARD_NEW_HELD_BACK FINDING_HAZARD_NOT_REACHED
        FINDING_HAZARD_OFFSET_AGAIN FINDING_HAZARD_OTHER_QUEUE_AHEAD FINDING_HAZARD_PHANTOM
        FINDING_HAZARD_QUEUES_DESTROYED FINDING_HAZARD_REFUSED FINDING_HAZARD_SKIPPED
        FINDING_HAZARD_STRANGERS FINDING_HAZARD_TIMER_CIRCLE FINDING_HAZARD_TIMER_DANGLING
        FINDING_HAZARD_TIMER_LOST FINDING_HAZARD_TIMER_PASSED_BY FINDING_HAZARD_TIMER_TWICE
        FINDING_HEADER_TORN FINDING_HEAP FINDING_INDEX_BEHIND FINDING_INDEX_EMPTY
        FINDING_INDEX_HEADER FINDING_INDEX_LOST FINDING_INDEX_NONE FINDING_INDEX_SIZE
        FINDING_JOINED_LATE FINDING_K_AGE_UNCHECKED FINDING_K_BOOTSTRAP_DAMAGED
        FINDING_K_BOOTSTRAP_LEVEL FINDING_K_BOOTSTRAP_NO_LEVEL FINDING_K_CHECKSUM
        FINDING_K_CLEANER_OFFSETS_CORRUPT FINDING_K_COMMITS_CUT FINDING_K_DIRECTORIES_JOINED
        FINDING_K_DIRECTORIES_MISSING FINDING_K_DIRECTORY_EMPTY FINDING_K_DIRECTORY_NESTED
        FINDING_K_DIRECTORY_UNKNOWN FINDING_K_DIRECTORY_UNLISTED FINDING_K_FIRST_STARTUP
        FINDING_K_GROUPS_ELSEWHERE FINDING_K_GROUPS_NOT_LOADED FINDING_K_GROUPS_NOT_SERVED
        FINDING_K_HALF_RENAMED FINDING_K_HALF_WRITTEN FINDING_K_HIDDEN_FILES_MISSING
        FINDING_K_HIGH_WATERMARKS_CORRUPT FINDING_K_IDS_BESIDE FINDING_K_IDS_MISSING
        FINDING_K_IDS_NODE FINDING_K_IDS_UNREADABLE FINDING_K_INDEX_ENTRY FINDING_K_INDEX_MISMATCH
        FINDING_K_INDEX_MISSING FINDING_K_INNER_LOG_DIRECTORY FINDING_K_LOCK_HELD
        FINDING_K_LOG_ENDS_EARLY FINDING_K_LOG_SHORT FINDING_K_LOG_START_MISSING
        FINDING_K_LOOSE_PLACED FINDING_K_LOST_CHANGELOG FINDING_K_LOST_COMMITS
        FINDING_K_LOST_CONNECT_CONFIGS FINDING_K_LOST_CONNECT_OFFSETS FINDING_K_LOST_CONNECT_STATUS
        FINDING_K_LOST_REMOTE_METADATA FINDING_K_LOST_REPARTITION FINDING_K_LOST_SCHEMAS
        FINDING_K_LOST_SHARE_STATE FINDING_K_LOST_TRANSACTION_STATE FINDING_K_MARKER_LOST
        FINDING_K_MAY_GO FINDING_K_METADATA_CUT FINDING_K_METADATA_ELSEWHERE FINDING_K_METADATA_HOLE
        FINDING_K_METADATA_LOG FINDING_K_METADATA_MISSING FINDING_K_METADATA_STOPS
        FINDING_K_METADATA_VERSION FINDING_K_NODE_ID_TAKEN FINDING_K_NOTHING_CHECKED
        FINDING_K_NOT_CHECKED FINDING_K_NOT_HERE FINDING_K_NOT_HERE_DELETED FINDING_K_NOT_MIGRATED
        FINDING_K_NO_BATCH FINDING_K_NO_SPACE FINDING_K_NO_TOPIC_ID FINDING_K_OFFSET_BACK
        FINDING_K_ONLY_SNAPSHOT_TORN FINDING_K_OTHER_CLUSTER FINDING_K_OUTDATED_FILLER
        FINDING_K_PADDING_NEEDS_LIMIT FINDING_K_PADDING_TOO_LARGE FINDING_K_PARTIAL_INDEX
        FINDING_K_PARTIAL_SNAPSHOT FINDING_K_PARTIAL_TRANSACTION FINDING_K_PARTIAL_UNREAD
        FINDING_K_PARTIAL_WALKED FINDING_K_PARTITIONS_ABSENT FINDING_K_PARTITIONS_NEW
        FINDING_K_PARTITIONS_RETIRED FINDING_K_PARTITION_TWICE FINDING_K_POSITIONS_EXPIRE
        FINDING_K_POSITIONS_GONE FINDING_K_POSITION_BEFORE_LOG FINDING_K_POSITION_BEHIND_LOG
        FINDING_K_POSITION_CUT_BACK FINDING_K_PRODUCERS_FORGOTTEN FINDING_K_RECORDS
        FINDING_K_REMOTE_SEGMENTS_UNKNOWN FINDING_K_RETENTION FINDING_K_RETENTION_BLOCKED
        FINDING_K_SEGMENT_ABSENT FINDING_K_SEGMENT_GAP FINDING_K_SETTING_PROVIDED
        FINDING_K_SETTING_PROVIDED_ON_PAGE FINDING_K_SHARE_PAST_END FINDING_K_SHARE_STATE_CUT
        FINDING_K_SHARE_STATE_GONE FINDING_K_SNAPSHOT_BAD FINDING_K_SNAPSHOT_SHORT
        FINDING_K_SNAPSHOT_TORN FINDING_K_STRAY FINDING_K_STRAYS FINDING_K_TIERED_EPOCHS
        FINDING_K_TIERED_EPOCHS_LOST FINDING_K_TIERED_STORAGE FINDING_K_TIME_INDEX
        FINDING_K_TIME_INDEX_STALE FINDING_K_TOPICS_FORGOTTEN FINDING_K_TOPIC_TWICE
        FINDING_K_TRANSACTION_HANGS FINDING_K_TRANSACTION_HOLDS_GROUPS FINDING_K_TRUNCATED_EARLIER
        FINDING_K_TRUNCATED_IN_LOG FINDING_K_TRUNCATED_SEGMENTS FINDING_K_TXN_INDEX
        FINDING_K_VOTERS_CHANGED FINDING_K_VOTERS_MISSING FINDING_K_VOTER_DIRECTORY
        FINDING_K_WINDOWS FINDING_K_ZEROS FINDING_K_ZOOKEEPER_REMOVED FINDING_K_ZOOKEEPER_UNREAD
        FINDING_LAB_COPY FINDING_LAST_STARTUP_CHECKED FINDING_LAST_STARTUP_COMPLETED
        FINDING_LAST_STARTUP_FAILED FINDING_LAST_STARTUP_UNEXPLAINED FINDING_LOCK_FOLDER
        FINDING_LOCK_HELD FINDING_LOG_BLANK FINDING_LOG_COPY FINDING_LOG_ELSEWHERE
        FINDING_LOG_ELSEWHERE_ON_PAGE FINDING_LOG_EMPTIED FINDING_LOG_ENDS_BEFORE_INDEX
        FINDING_LOG_FILE_NEWER FINDING_LOG_HOLE FINDING_LOG_LENGTH FINDING_LOG_OVERLAP
        FINDING_LOG_REST FINDING_LOG_ROOTS FINDING_LOG_ROOT_MISSING FINDING_LOG_START_MISSING
        FINDING_LOG_ZEROS FINDING_LOOSE_PLACED FINDING_LOOSE_UNPLACED
        FINDING_LOOSE_UNPLACED_PREALLOCATED FINDING_LOOSE_UNREAD FINDING_LOSSES_UNREAD
        FINDING_MANY_FILES FINDING_MEMBER_EPOCHS_BACKUP FINDING_MEMBER_EPOCHS_NONE
        FINDING_MEMBER_EPOCHS_STOP FINDING_MEMBER_EPOCH_UNWRITTEN FINDING_MEMBER_ID
        FINDING_MEMBER_ID_APPLIED FINDING_MEMBER_ID_NEW FINDING_MEMBER_NAME_DIFFERS
        FINDING_MISPLACED_MESSAGES FINDING_MULTI_DISPATCH FINDING_NAMES_AMBIGUOUS
        FINDING_NAMES_OF_ANOTHER FINDING_NAMES_UNREADABLE FINDING_NODES_FORKED FINDING_NODE_AHEAD
        FINDING_NODE_BEHIND FINDING_NODE_DIVERGED FINDING_NOT_A_STORE FINDING_NOT_COVERED
        FINDING_NOT_FORMATTED FINDING_NOT_LISTED FINDING_NOT_LISTED_ON_PAGE FINDING_OFFSETS_REUSED
        FINDING_OFFSETS_WITHOUT_LOG FINDING_ONLY_A_LOG FINDING_OWNERS_MIXED FINDING_OWNERS_UNKNOWN
        FINDING_OWNERS_UNKNOWN_ON_PAGE FINDING_OWNERS_UNSAVED FINDING_PARTIAL_COPY
        FINDING_PARTIAL_DISPATCHED FINDING_PARTIAL_PERHAPS FINDING_PARTIAL_QUEUE
        FINDING_PARTIAL_SCANNED FINDING_PARTIAL_SEARCHED FINDING_PARTIAL_UNREAD
        FINDING_PARTS_MISSING FINDING_PHYSICAL_OFFSET FINDING_PLAN_BACKUP_MAY_LAG
        FINDING_PLAN_HIDES_TRANSACTION FINDING_PLAN_IF_FOLLOWER FINDING_PLAN_IF_SLAVE
        FINDING_PLAN_MUST_LEAD FINDING_PLAN_NEEDS_CONTROLLERS FINDING_PLAN_NEEDS_LEADER
        FINDING_PLAN_NEEDS_MASTER FINDING_PLAN_ONLY_WITHOUT_REPLICAS FINDING_PLAN_OUTDATED_FILLERS
        FINDING_PLAN_PADDING_LIMIT FINDING_PLAN_POSSIBLY_DELIVERED FINDING_PLAN_PRODUCER_SEQUENCE
        FINDING_PLAN_QUEUES_RESTART FINDING_PLAN_REPLICA_MAY_HELP FINDING_PLAN_REPLICA_MAY_LAG
        FINDING_PLAN_SHOWS_TRANSACTION FINDING_PLAN_UNCOUNTED_LOSS FINDING_PLAN_UNVERIFIED
        FINDING_PORT_NONE FINDING_PORT_TWICE FINDING_POSITIONS_BACKUP
        FINDING_POSITIONS_BACKUP_UNCOUNTED FINDING_POSITIONS_BEYOND FINDING_POSITIONS_BEYOND_AGAIN
        FINDING_POSITIONS_CLEANED FINDING_POSITIONS_CLIENT_IDS FINDING_POSITIONS_DEAD_LETTERS
        FINDING_POSITIONS_DELAYED_TWICE FINDING_POSITIONS_DISK_WAS_FULL
        FINDING_POSITIONS_DISPATCH_STOOD_STILL FINDING_POSITIONS_FILE_DAMAGED
        FINDING_POSITIONS_FLUSHED FINDING_POSITIONS_IN_ROCKSDB FINDING_POSITIONS_MOVED_NOTICES
        FINDING_POSITIONS_NEVER_FLUSHED FINDING_POSITIONS_NONE FINDING_POSITIONS_NOT_IMPORTED
        FINDING_POSITIONS_OLD FINDING_POSITIONS_OLD_GOES FINDING_POSITIONS_QUEUES_HIDDEN
        FINDING_POSITIONS_RETRIES_GROW FINDING_POSITIONS_STORE_TYPE_CHANGED
        FINDING_POSITIONS_TOPICS_GONE FINDING_POSITIONS_TOPIC_GONE FINDING_POSITIONS_UNCONFIRMED
        FINDING_POSITIONS_UNREAD_GOES FINDING_POSSIBLY_LINKED FINDING_PROPERTIES_TORN
        FINDING_QUEUES_MISSING FINDING_QUEUE_BEHIND FINDING_QUEUE_ENDS_IN_ROCKSDB
        FINDING_QUEUE_FRONT_MISSING FINDING_QUEUE_HOLE FINDING_QUEUE_LENGTH FINDING_QUEUE_MISSING
        FINDING_QUEUE_OFFSET_BACK FINDING_QUEUE_OFFSET_GAP FINDING_QUEUE_OUTLIVED
        FINDING_QUEUE_REBUILT FINDING_QUEUE_RESTARTED FINDING_READ_FAILED FINDING_READ_FAILED_MORE
        FINDING_RECORD_BATCH FINDING_RECORD_CRC FINDING_RECORD_CRC_MISSING FINDING_RECORD_CUT
        FINDING_RECORD_DELAY FINDING_RECORD_LENGTHS FINDING_RECORD_MAGIC FINDING_RECORD_PART
        FINDING_RECORD_SIZE FINDING_RECOVERY_INTERRUPTED FINDING_RELEASE_ABORT_BACKUP
        FINDING_RELEASE_ABORT_EMPTY FINDING_RELEASE_ABORT_PID FINDING_RELEASE_BOOTSTRAP
        FINDING_RELEASE_CONFIRM_OFFSET FINDING_RELEASE_FLAG_EMPTY FINDING_RELEASE_FLAG_EPOCH
        FINDING_RELEASE_FORMAT_1 FINDING_RELEASE_FORMAT_2 FINDING_RELEASE_INSTALLED
        FINDING_RELEASE_IN_LOG FINDING_RELEASE_LEADER_EPOCHS FINDING_RELEASE_LOGICS_OFFSET
        FINDING_RELEASE_METADATA_VERSION FINDING_RELEASE_NO_ABORT_BACKUP
        FINDING_RELEASE_NO_LEADER_EPOCHS FINDING_RELEASE_NO_LOGICS_OFFSET
        FINDING_RELEASE_NO_TIME_INDEX FINDING_RELEASE_PROPERTIES_CLOSED
        FINDING_RELEASE_PROPERTIES_CLOSED_EARLY FINDING_RELEASE_PROPERTIES_OPEN
        FINDING_RELEASE_PROPERTY_CRC FINDING_RELEASE_QUORUM_STATE FINDING_RELEASE_SLOTS_COUNTED
        FINDING_RELEASE_TIME_INDEX FINDING_RELEASE_TOPIC_ID FINDING_RELEASE_VERSION_2
        FINDING_RELEASE_ZOOKEEPER FINDING_RETENTION_BLOCKED FINDING_RETENTION_OVERDUE
        FINDING_ROCKSDB_TABLE FINDING_SECOND_STARTUP_FAILS FINDING_SERVER_LOG_DAMAGED
        FINDING_SETTING_ESCAPE FINDING_SETTING_IGNORED FINDING_SETTING_INVALID
        FINDING_SETTING_NOT_FOLLOWED FINDING_SETTING_TOPIC_UNKNOWN FINDING_SETTING_UNMET
        FINDING_SEVERAL_STORES FINDING_SLOT_WRONG FINDING_STALE_ENTRIES FINDING_STALE_IN_LINE
        FINDING_STALE_RECORDS FINDING_STARTUP_HARMS FINDING_STARTUP_LOSES FINDING_STARTUP_STOPS
        FINDING_STOP_DIFFERS FINDING_STOP_ENDS FINDING_STOP_OPEN FINDING_STOP_SAME
        FINDING_STORE_READ_ONLY FINDING_TIMER_AHEAD FINDING_TIMER_CANNOT_SKIP FINDING_TIMER_DISABLED
        FINDING_TIMER_LATE FINDING_TIMER_LOG_LENGTH FINDING_TIMER_MORE FINDING_TIMER_SKIPPED
        FINDING_TIMER_STALLS FINDING_TIMER_WAITS FINDING_TIMER_WHEEL_LENGTH FINDING_TOPICS_DELETED
        FINDING_TRUNCATED_EARLIER FINDING_TRUNCATED_EARLIER_ON_PAGE FINDING_TRUNCATED_IN_LOG
        FINDING_TRUNCATED_OVERWRITTEN FINDING_UNITS_EXPIRED FINDING_UNITS_NOT_TOLD_APART
        FINDING_UNIT_AHEAD FINDING_UNIT_DELIVER_TIME FINDING_UNIT_DUPLICATE FINDING_UNIT_EMPTY
        FINDING_UNIT_FILLER FINDING_UNIT_GARBAGE FINDING_UNIT_MISPLACED FINDING_UNIT_NO_EXTENSION
        FINDING_UNIT_ORPHAN FINDING_UNIT_OVERLAP FINDING_UNIT_SHIFTED FINDING_UNIT_SIZE
        FINDING_UNIT_STAND_IN FINDING_UNIT_TAGS FINDING_UNLISTED FINDING_UNLISTED_ASIDE
        FINDING_VERSIONS_UNTRIED FINDING_VERSION_TOO_OLD FINDING_ZERO_LENGTH FIRST_COURSE
        FIRST_COURSE_EXERCISES FIRST_COURSE_EXERCISES_WHAT FIRST_COURSE_KAFKA_WHAT FIRST_COURSE_OWN
        FIRST_COURSE_ROCKETMQ_WHAT FIRST_DESIGNS FIRST_FOOT FIRST_HEAD FIRST_LEAD FIRST_LESSONS
        FIRST_LESSONS_LIST FIRST_LESSONS_PROGRESS FIRST_LESSON_OPEN FIRST_LESSON_TAKEN
        FIRST_MORE_SAMPLES FIRST_PICTURE FIRST_PICTURE_OPEN FIRST_SAMPLES FIRST_SHOWS
        FIRST_SHOWS_ADVICE FIRST_SHOWS_CONSUMERS FIRST_SHOWS_LOSSES FIRST_SHOWS_TIMELINE FIX_AGAIN
        FIX_ASSESS FIX_BEYOND_REPAIR FIX_COPY_FIRST FIX_COPY_FIRST_KAFKA FIX_EXPORT
        FIX_K_DIRECTORIES_MISSING FIX_K_DIRECTORY_UNKNOWN FIX_K_METADATA_ELSEWHERE FIX_LIMITED
        FIX_LIST_LOSSES FIX_LIST_LOSSES_KAFKA FIX_LOSES FIX_LOSES_KAFKA FIX_LOSES_NONE
        FIX_LOSES_NONE_KAFKA FIX_LOSES_UNCOUNTED FIX_MULTI_DISPATCH FIX_MULTI_DISPATCH_ON_PAGE
        FIX_NO_KNOWN_REPAIR FIX_OFFER FIX_OR_REPAIR FIX_OR_RESTORE FIX_READ_FAILED FIX_REMOVE_SPACE
        FIX_REPAIR FIX_SALVAGE FIX_SALVAGE_KAFKA FIX_SAVES FIX_SAVES_ALL FIX_SAVES_ALL_KAFKA
        FIX_SAVES_KAFKA FIX_SAVES_UNCOUNTED FIX_SETTING FIX_SEVERAL_STORES FIX_START
        FIX_TRUNCATED_EARLIER FIX_UNVERIFIED_REPAIR FIX_WITHOUT_COPY FORESEEN_READS
        FORESEEN_READS_NOTHING FORESEEN_REFUSED FOUND_COLLISION FOUND_CUT FOUND_FOUND FOUND_NO_FILE
        FOUND_NO_MESSAGE GOES_AGE GOES_DISK GOES_SIZE GOES_USELESS GOES_WAITS GROUPS_ALL_RESUME
        GROUPS_ATTENTION GROUPS_COLUMN_AGAIN GROUPS_COLUMN_LAG GROUPS_COLUMN_MISSED
        GROUPS_COLUMN_MISSED_AFTER GROUPS_COLUMN_NAME GROUPS_COLUMN_NAME_KAFKA GROUPS_COLUMN_SKIPPED
        GROUPS_COLUMN_STATE GROUPS_IDLE GROUPS_INTERNAL GROUPS_LEAD GROUPS_MISSES GROUPS_NONE_ACTIVE
        GROUPS_OFFSETS GROUPS_OFFSETS_KAFKA GROUPS_OTHER_NODE GROUPS_OVERTAKEN GROUPS_PAST_END
        GROUPS_QUEUES GROUPS_QUEUES_KAFKA GROUPS_QUEUE_RANGE GROUPS_REMEDY GROUPS_REPEATS
        GROUPS_RULER GROUPS_RULER_KAFKA GROUPS_SAYS_MISSES GROUPS_SAYS_MISSES_KAFKA
        GROUPS_SAYS_OVERTAKEN GROUPS_SAYS_OVERTAKEN_KAFKA GROUPS_SAYS_PAST_END
        GROUPS_SAYS_PAST_END_KAFKA GROUPS_SAYS_REPEATS GROUPS_SAYS_REPEATS_KAFKA GROUPS_SAYS_RESUMES
        GROUPS_SAYS_RESUMES_KAFKA GROUPS_SAYS_SKIPS GROUPS_SAYS_SKIPS_KAFKA GROUPS_SAYS_UNDECIDED
        GROUPS_SAYS_UNDECIDED_KAFKA GROUPS_SKIPS GROUPS_TOTALS GROUPS_UNDECIDED GROUPS_WARNED
        GROUPS_WARNINGS GUARD_ACCEPT GUARD_ACCEPTED GUARD_ACCEPTED_TAIL GUARD_ACCEPT_IF_REPAIRED
        GUARD_ADVICE GUARD_ALL_STEPS GUARD_CHECKED GUARD_CHECKED_AS_INFERRED GUARD_CONDITION
        GUARD_CONFIRMED GUARD_CRASHED GUARD_DOUBTFUL GUARD_EXPENDABLE GUARD_FAILS GUARD_HARMLESS
        GUARD_HELD GUARD_HELD_LEADER GUARD_HELD_MASTER GUARD_HELD_MASTER_UNCOUNTED GUARD_INTERNAL
        GUARD_LIMITED GUARD_MAY_HAVE_SLAVE GUARD_MESSAGES GUARD_METADATA GUARD_NEW
        GUARD_NOTHING_READ GUARD_NOT_ONE_STORE GUARD_NOT_SAVED GUARD_NO_PROCESS GUARD_NO_SETTINGS
        GUARD_NO_SHELL GUARD_NO_STORE GUARD_OFFSETS GUARD_PLAN GUARD_REFETCHES GUARD_REPAIR
        GUARD_REPAIR_FROM_OTHERS GUARD_REPAIR_IF_OTHERS GUARD_REPAIR_ONLY_COPY
        GUARD_REPAIR_WITHOUT_LEADER GUARD_REPAIR_WITHOUT_OTHERS GUARD_RETENTION GUARD_SAVED
        GUARD_SEPARATOR GUARD_TIMEOUT GUARD_UNDECIDED GUARD_UNFINISHED GUARD_UNREAD_DIRECTORY
        HAPPENED_CLEAN HAPPENED_CLEAN_ASSUMED HAPPENED_COMMA HAPPENED_CRASH HAPPENED_CRASH_ASSUMED
        HAPPENED_ENDS HAPPENED_INDEX_LOST HAPPENED_INDEX_REBUILT HAPPENED_NOT_TRUNCATED
        HAPPENED_NO_ENTRIES HAPPENED_NO_SCAN HAPPENED_QUEUE_REBUILT HAPPENED_QUEUE_TRUNCATED
        HAPPENED_SCAN HAPPENED_SCAN_TO HAPPENED_TRUNCATED HAPPENED_TRUNCATED_SEVERAL
        HAPPENED_UNFINISHED HAPPENED_WORK HARM_ABORTED HARM_AVOIDED HARM_BY_HAND HARM_EARLY
        HARM_EXPORTED HARM_FAILED_WRITES HARM_FAILS HARM_HANGS HARM_INCOMPLETE HARM_INDEX
        HARM_INTERNAL HARM_LOST HARM_MAY_LOSE HARM_MAY_LOSE_KAFKA HARM_METADATA HARM_NEXT_CRASH
        HARM_NONE HARM_OVERWRITTEN HARM_PAST HARM_REDELIVERED HARM_REFETCHED HARM_RESTORED
        HARM_RETENTION HARM_SHIFTED HARM_STUCK HARM_TORN HARM_TRANSACTIONS HARM_UNKNOWN
        HARM_UNSERVED HEADER_COMPARE HEADER_FILES HEADER_LOOSE HEADER_MENU HEADER_PALETTE
        HEADER_RELEASE HEADER_STORES HEADLINE_CLEAN_UP_DISK HEADLINE_CLEAN_UP_FORCED
        HEADLINE_CLEAN_UP_OLD HEADLINE_COMPACTION_CUT HEADLINE_COMPACTION_PASSED_BY
        HEADLINE_HAZARD_COMMITTED_TWICE HEADLINE_HAZARD_DELAYED_TWICE
        HEADLINE_HAZARD_DELIVERED_AGAIN HEADLINE_HAZARD_DELIVERY_TIME HEADLINE_HAZARD_FRONT
        HEADLINE_HAZARD_INDEX_LOST HEADLINE_HAZARD_NEW_HELD_BACK HEADLINE_HAZARD_QUEUES_DESTROYED
        HEADLINE_HAZARD_TIMER_LOST HEADLINE_HAZARD_TIMER_PASSED_BY HEADLINE_HAZARD_TIMER_TWICE
        HEADLINE_K_BOOTSTRAP_DAMAGED HEADLINE_K_BOOTSTRAP_LEVEL HEADLINE_K_BOOTSTRAP_NO_LEVEL
        HEADLINE_K_CLEANER_OFFSETS_CORRUPT HEADLINE_K_HIGH_WATERMARKS_CORRUPT HEADLINE_K_IDS_BESIDE
        HEADLINE_K_IDS_MISSING HEADLINE_K_IDS_NODE HEADLINE_K_IDS_UNREADABLE HEADLINE_K_LOCK_HELD
        HEADLINE_K_LOG_SHORT HEADLINE_K_MARKER_LOST HEADLINE_K_METADATA_CUT
        HEADLINE_K_METADATA_VERSION HEADLINE_K_NOT_HERE HEADLINE_K_NOT_HERE_DELETED
        HEADLINE_K_NOT_MIGRATED HEADLINE_K_NO_TOPIC_ID HEADLINE_K_ONLY_SNAPSHOT_TORN
        HEADLINE_K_OTHER_CLUSTER HEADLINE_K_PARTITION_TWICE HEADLINE_K_RETENTION
        HEADLINE_K_SNAPSHOT_SHORT HEADLINE_K_SNAPSHOT_TORN HEADLINE_K_STRAYS HEADLINE_K_TOPIC_TWICE
        HEADLINE_K_VOTERS_CHANGED HEADLINE_K_ZOOKEEPER_REMOVED HEADLINE_LOCK_FOLDER
        HEADLINE_LOCK_HELD HEADLINE_LOG_HOLE HEADLINE_MEMBER_EPOCHS_STOP HEADLINE_NOT_FORMATTED
        HEADLINE_PORT_NONE HEADLINE_PORT_TWICE HEADLINE_POSITIONS_FILE_DAMAGED
        HEADLINE_SETTING_ESCAPE HEADLINE_SETTING_INVALID HEADLINE_SETTING_UNMET
        HEADLINE_TIMER_LOG_LENGTH HEADLINE_TIMER_WHEEL_LENGTH HELP_ARROWS HELP_CLEAR HELP_COPY
        HELP_CROSSHAIR HELP_DECIDE HELP_DECISION HELP_ENDS HELP_FOLD HELP_HEAD HELP_HELP
        HELP_MESSAGE HELP_PALETTE HELP_PAN HELP_PLAY HELP_SETTINGS HELP_SPEED HELP_TABLE HELP_VIEWS
        HELP_WHY HELP_ZOOM HOW_LONG_CAUSE HOW_LONG_SHORTER HOW_LONG_SPEED HOW_LONG_WORK IMAGE_BEFORE
        IMAGE_BEFORE_TITLE IMAGE_LABEL IMAGE_LOAD IMAGE_LOAD_TITLE IMAGE_REPUT IMAGE_REPUT_TITLE
        INCIDENT_AFTER INCIDENT_AFTER_KAFKA INCIDENT_AFTER_NONE INCIDENT_AFTER_UNKNOWN
        INCIDENT_CRASH INCIDENT_CRASH_PROBLEMS INCIDENT_EXPORT INCIDENT_FAILS INCIDENT_LOSES
        INCIDENT_LOSES_KAFKA INCIDENT_LOSES_NONE INCIDENT_NO_ADVICE INCIDENT_NO_STEP INCIDENT_STOP
        INCIDENT_STOP_PROBLEMS INCIDENT_UNKNOWN INSIDE_ABOUT INSIDE_LABEL INSIDE_MESSAGE
        INSIDE_TITLE INVENTORY_ABORT INVENTORY_ABORT_ADDS INVENTORY_ADD INVENTORY_ADDED
        INVENTORY_ADD_INSTEAD INVENTORY_CHECKPOINT INVENTORY_CHECKPOINT_ADDS
        INVENTORY_CHECKPOINT_ADDS_KAFKA INVENTORY_CHECKPOINT_KAFKA INVENTORY_COLUMN_ADDS
        INVENTORY_COLUMN_KIND INVENTORY_COLUMN_STATE INVENTORY_COMMITLOG INVENTORY_COMMITLOG_ADDS
        INVENTORY_CONFIG INVENTORY_CONFIG_ADDS INVENTORY_CONFIG_ADDS_KAFKA INVENTORY_CONFIG_KAFKA
        INVENTORY_CONSUMEQUEUE INVENTORY_CONSUMEQUEUE_ADDS INVENTORY_HEAD INVENTORY_HINT
        INVENTORY_INDEX INVENTORY_INDEX_ADDS INVENTORY_NEEDS_LOG INVENTORY_OPEN INVENTORY_REPLACED
        INVENTORY_REPLACE_INSTEAD INVENTORY_SEGMENT INVENTORY_SEGMENT_ADDS INVENTORY_SNAPSHOT
        INVENTORY_SNAPSHOT_ADDS INVENTORY_STATE_EMPTY INVENTORY_STATE_MISSING
        INVENTORY_STATE_PROVIDED INVENTORY_STATE_UNPLACED INVENTORY_UNRECOGNISED KIND_ACCEPT
        KIND_CHOICE KIND_CUT KIND_HANG KIND_LIMIT KIND_NOTICE KIND_REBUILD KIND_REFUSE KIND_REJECT
        LAB_ADVANCED LAB_AS_IT_WAS LAB_AT_BYTE LAB_AT_RECORD LAB_BYTES LAB_CHANGED
        LAB_CHANGED_BEFORE LAB_CHOOSE LAB_DID_CHECKSUM LAB_DID_CREATE LAB_DID_CUT LAB_DID_DELETE
        LAB_DID_EMPTY LAB_DID_FLIP LAB_DID_GARBAGE LAB_DID_LIVE_DISPATCHED LAB_DID_LIVE_FORCED
        LAB_DID_LIVE_FORCED_KAFKA LAB_DID_LIVE_STOPPED LAB_DID_LIVE_STOPPED_KAFKA
        LAB_DID_LIVE_STORED LAB_DID_LIVE_STORED_KAFKA LAB_DID_POWER_LOG LAB_DID_POWER_NOTHING
        LAB_DID_POWER_QUEUES LAB_DID_POWER_SOME LAB_DID_SET LAB_DID_SWAP LAB_DID_UNWRITTEN
        LAB_DID_ZERO LAB_DO_CHECKSUM LAB_DO_CHECKSUM_WHY LAB_DO_CUT LAB_DO_CUT_WHY LAB_DO_DELETE
        LAB_DO_DELETE_WHY LAB_DO_FLIP LAB_DO_FLIP_WHY LAB_DO_GARBAGE LAB_DO_GARBAGE_WHY LAB_DO_HALF
        LAB_DO_HALF_WHY LAB_DO_POWER_LOG LAB_DO_POWER_LOG_WHY LAB_DO_POWER_NOTHING
        LAB_DO_POWER_NOTHING_WHY LAB_DO_POWER_QUEUES LAB_DO_POWER_QUEUES_WHY LAB_DO_POWER_SOME
        LAB_DO_POWER_SOME_WHY LAB_DO_STOP_FILE LAB_DO_STOP_FILE_AWAY LAB_DO_STOP_FILE_AWAY_WHY
        LAB_DO_STOP_FILE_AWAY_WHY_KAFKA LAB_DO_STOP_FILE_WHY LAB_DO_STOP_FILE_WHY_KAFKA
        LAB_DO_UNWRITTEN LAB_DO_UNWRITTEN_WHY LAB_DO_ZERO LAB_DO_ZERO_WHY LAB_FIELD LAB_FILE
        LAB_FORCED LAB_HAPPENED LAB_LEAD LAB_NOTHING_YET LAB_NOW LAB_POWER LAB_REDO LAB_SAME
        LAB_SEE_STEPS LAB_SET LAB_SWAP LAB_TAKE_OUT LAB_UNDO LAB_VALUE LAB_WRITE LAB_WRITE_BODY
        LAB_WRITE_COUNT LAB_WRITE_DELAY LAB_WRITE_DISPATCHED LAB_WRITE_EMPTY LAB_WRITE_FORCED
        LAB_WRITE_HALF LAB_WRITE_KEYS LAB_WRITE_KEYS_KAFKA LAB_WRITE_LEAD LAB_WRITE_QUEUE
        LAB_WRITE_QUEUE_KAFKA LAB_WRITE_STOPPED LAB_WRITE_STORED LAB_WRITE_TAG LAB_WRITE_TOPIC
        LACKS_AS_FILES_ARE LACKS_BESIDE LACKS_CHECKPOINTS_AWAY LACKS_DELAY_OFFSETS_CORRECTED
        LACKS_DUPLICATION_OFF LACKS_FILE_AWAY LACKS_FILE_LENGTH LACKS_LOG_NAME_RIGHT
        LACKS_QUEUES_ANEW LACKS_QUEUES_EXCEPT_IDLE LACKS_QUEUE_SIZE LACKS_READY LACKS_SNAPSHOT_AWAY
        LACKS_TIMER_LOOP_ENDED LACKS_TIMER_SLOTS_CLEARED LACKS_TIME_INDEXES_REBUILT LANES_FILTER
        LANES_FILTER_KAFKA LANES_FILTER_LABEL LANES_FILTER_LABEL_KAFKA LANES_PIN LANES_SORT
        LANES_SORT_KAFKA LANES_UNPIN LAST_STARTUP_NO_CAUSE LAST_STARTUP_UNKNOWN_CAUSE LEGEND_BLANK
        LEGEND_DESTROYED LEGEND_DROPPED LEGEND_ENTRIES LEGEND_REBUILT LEGEND_TRUSTED LEGEND_UNKNOWN
        LEGEND_UNREAD LEGEND_VERIFIED LESSON_AGAIN LESSON_AWAY LESSON_BACK LESSON_CLAIM
        LESSON_CLOSING LESSON_CLOSING_1 LESSON_CLOSING_2 LESSON_CLOSING_3 LESSON_CLOSING_4
        LESSON_CLOSING_5 LESSON_CLOSING_RANDOM LESSON_CLOSING_TRY LESSON_CORRECT_CHOICE LESSON_NEXT
        LESSON_NO_ANSWER LESSON_NUMBER LESSON_OTHER LESSON_PREVIOUS LESSON_RIGHT LESSON_SEE
        LESSON_SOURCE LESSON_TRY LESSON_UNREAD LIMIT_AND LIMIT_BESIDE_BATCH_QUEUES
        LIMIT_BESIDE_COMPACTION LIMIT_BESIDE_DLEDGER LIMIT_BESIDE_ROCKSDB_QUEUES
        LIMIT_BESIDE_ROCKSDB_TOO LIMIT_COPY_READ LIMIT_DLEDGER_5_2 LIMIT_K_DIRECTORIES_MISSING
        LIMIT_K_DIRECTORY_UNKNOWN LIMIT_K_METADATA_ELSEWHERE LIMIT_K_METADATA_HOLE
        LIMIT_K_METADATA_LOG LIMIT_K_TIERED_STORAGE LIMIT_LOG_ELSEWHERE LIMIT_LOG_ROOT_MISSING
        LIMIT_LOSSES_UNREAD LIMIT_MULTI_DISPATCH LIMIT_PARTIAL_COPY LIMIT_PARTS_MISSING
        LIMIT_POSSIBLY_LINKED LIMIT_READ_FAILED LIMIT_READ_FAILED_MORE LIMIT_ROCKSDB_TABLE
        LIMIT_SETTING_NOT_FOLLOWED LIMIT_SEVERAL_STORES LISTS_CHOOSE LISTS_DETAIL LISTS_ENTRIES
        LISTS_LABEL LISTS_MESSAGE LISTS_MESSAGE_KAFKA LISTS_NAMED LISTS_NEXT_WRONG LISTS_NONE_WRONG
        LISTS_NOTE LISTS_NOT_SHOWN LISTS_SEEKING LOGS_DIFFER LOGS_HELD LOGS_NOTHING LOGS_ONLY_LEFT
        LOGS_ONLY_RIGHT LOGS_OTHER_BYTES LOGS_SAME LOOK_ABOUT LOOK_ENTRY LOOK_GO LOOK_HASHED
        LOOK_HEAD LOOK_KEY LOOK_NOT_REACHED LOOK_NO_HEAD LOOK_NO_TIME LOOK_OTHER_TIME LOOK_READ
        LOOK_RESULT LOOK_SLOT LOOK_TIME LOOK_TOPIC LOOK_WINDOW LOSSES_ALL_HOURS LOSSES_ALL_KINDS
        LOSSES_ALL_REASONS LOSSES_ALL_REFETCHED LOSSES_ALL_REFETCHED_KAFKA LOSSES_ALL_TOPICS
        LOSSES_AND LOSSES_BYTES LOSSES_BYTES_KAFKA LOSSES_CONSUMED LOSSES_COUNTING LOSSES_EXPORT
        LOSSES_EXPORTED LOSSES_EXPORT_NAMES LOSSES_FATE LOSSES_FILTER_EXAMPLE LOSSES_INTERNAL
        LOSSES_LOST LOSSES_LOST_KAFKA LOSSES_MORE_QUEUES LOSSES_NO LOSSES_NONE LOSSES_NONE_KAFKA
        LOSSES_NOT_STARTED LOSSES_NO_USER LOSSES_OF_KIND LOSSES_OTHERS LOSSES_OTHER_TIMES
        LOSSES_READ LOSSES_READABLE LOSSES_READABLE_ALL LOSSES_READABLE_NONE LOSSES_SIDE_EFFECTS
        LOSSES_SOME_REFETCHED LOSSES_TIMES_BETWEEN LOSSES_TIMES_UNKNOWN LOSSES_TOPICS LOSSES_TORN
        LOSSES_UNKNOWN_TOPIC LOSSES_USER LOSSES_USER_KAFKA LOSSES_WHOLE LOSSES_YES LOSS_BY_GAP
        LOSS_BY_GAP_KAFKA LOSS_BY_OFFSET LOSS_BY_RECORD LOSS_BY_RECORD_KAFKA LOSS_BY_UNIT
        LOSS_CLEANED LOSS_CUT LOSS_DAMAGED LOSS_GONE LOSS_UNDELIVERED LOSS_UNREACHABLE
        LOSS_WHY_CLEANED LOSS_WHY_CUT LOSS_WHY_DAMAGED LOSS_WHY_DAMAGED_KAFKA LOSS_WHY_GONE
        LOSS_WHY_UNDELIVERED LOSS_WHY_UNREACHABLE LOSS_WHY_UNREACHABLE_KAFKA MAP_AXIS MAP_AXIS_KAFKA
        MAP_CLOCK MAP_COMING MAP_DELETED MAP_GROUPS MAP_GROUPS_TITLE MAP_INDEX MAP_LANE_CUT
        MAP_LANE_READ MAP_LANE_REBUILT MAP_LESS_QUEUES MAP_LOG MAP_LOG_KAFKA MAP_MORE_QUEUES
        MAP_PIECE_BLANK MAP_PIECE_DELETED MAP_PIECE_DROPPED MAP_PIECE_DROPPED_KAFKA
        MAP_PIECE_TRUSTED MAP_PIECE_TRUSTED_KAFKA MAP_PIECE_UNREAD MAP_PIECE_UNREAD_KAFKA
        MAP_PIECE_VERIFIED MAP_PIECE_VERIFIED_KAFKA MAP_QUEUES MAP_QUEUES_KAFKA MAP_QUEUES_NONE
        MAP_QUEUES_NONE_KAFKA MAP_READER MAP_READER_OWN_FILE MAP_SUMMARY MAP_SUMMARY_KAFKA
        MATRIX_CASES MATRIX_DATE MATRIX_DIFFERENCES MATRIX_HEAD MATRIX_LACKS MATRIX_LEAD
        MATRIX_RELEASE MATRIX_RULES MESSAGES_CHOOSE MESSAGES_CHOOSE_KAFKA MESSAGES_DETAIL
        MESSAGES_DETAIL_KAFKA MESSAGES_END_BADMAGIC MESSAGES_END_BADTOTALSIZE MESSAGES_END_BLANK
        MESSAGES_END_DAMAGED MESSAGES_END_EMPTY MESSAGES_END_ENDOFFILE MESSAGES_END_FILLER
        MESSAGES_END_NO_BATCH MESSAGES_END_RECORDS MESSAGES_END_UNDECODABLE MESSAGES_END_ZERO
        MESSAGES_END_ZEROED MESSAGES_END_ZEROED_FRONT MESSAGES_END_ZEROS MESSAGES_FATE
        MESSAGES_FILTER MESSAGES_FILTER_AT MESSAGES_FILTER_AT_KAFKA MESSAGES_FILTER_CODEC
        MESSAGES_FILTER_EXAMPLE MESSAGES_FILTER_EXAMPLE_KAFKA MESSAGES_FILTER_HEADER
        MESSAGES_FILTER_HELP MESSAGES_FILTER_ID MESSAGES_FILTER_IS MESSAGES_FILTER_IS_KAFKA
        MESSAGES_FILTER_KEY MESSAGES_FILTER_KEY_KAFKA MESSAGES_FILTER_OFFSET
        MESSAGES_FILTER_OFFSET_KAFKA MESSAGES_FILTER_PARTITION MESSAGES_FILTER_PHYSICAL
        MESSAGES_FILTER_PRODUCER MESSAGES_FILTER_PROP MESSAGES_FILTER_QUEUE MESSAGES_FILTER_TAG
        MESSAGES_FILTER_TIME MESSAGES_FILTER_TIME_KAFKA MESSAGES_FILTER_TOPIC MESSAGES_FILTER_UNIQ
        MESSAGES_FILTER_VALUE MESSAGES_FOUND MESSAGES_GO_ON MESSAGES_KEYS MESSAGES_KEYS_KAFKA
        MESSAGES_LABEL MESSAGES_LABEL_KAFKA MESSAGES_NOT_A_FIELD MESSAGES_OFFSET MESSAGES_ONLY_CUT
        MESSAGES_ONLY_WRONG MESSAGES_QUEUE MESSAGES_QUEUE_KAFKA MESSAGES_READING MESSAGES_SIZE
        MESSAGES_TAG MESSAGES_TIME MESSAGES_TIME_KAFKA MESSAGES_TOPIC MESSAGES_UNKNOWN
        MESSAGE_COMPRESSED MESSAGE_CONSUMED_BY MESSAGE_HEX MESSAGE_JSON MESSAGE_LONG_JSON
        MESSAGE_MORE MESSAGE_MORE_ROWS MESSAGE_NOT_CONSUMED_BY MESSAGE_NO_BODY MESSAGE_NO_BODY_KAFKA
        MESSAGE_NO_GROUP MESSAGE_NO_JSON MESSAGE_NO_JSON_KAFKA MESSAGE_NO_PROPERTIES
        MESSAGE_NO_PROPERTIES_KAFKA MESSAGE_NULL MESSAGE_PART_BODY MESSAGE_PART_KEY
        MESSAGE_PART_VALUE MESSAGE_PROPERTIES MESSAGE_PROPERTIES_KAFKA MESSAGE_TEXT NAV_BYTES
        NAV_CHECK NAV_FILES NAV_INDEX NAV_LAB NAV_LABEL NAV_LESSON NAV_LOSSES NAV_MESSAGES
        NAV_MESSAGES_KAFKA NAV_PARTITIONS NAV_PLANS NAV_POSITIONS NAV_QUEUES NAV_QUEUES_KAFKA
        NAV_RECOVERY NAV_RELEASES NAV_REPORT NAV_RESULT NEXT_ALL_READ NEXT_BESIDE_DLEDGER
        NEXT_BEYOND_TO_END NEXT_BEYOND_TO_START NEXT_CACHE_DECIDES NEXT_CHECKPOINT_LATER
        NEXT_CHECK_HUGE_SIZE NEXT_CIRCLE NEXT_CLEANED NEXT_CLEAN_UP_DISK NEXT_CLEAN_UP_FORCED
        NEXT_CLEAN_UP_OLD NEXT_CLIENT_DECIDES NEXT_COMPACTION_FILE_ALONE NEXT_COMPACTION_NAME
        NEXT_CONFIG_ABSENT NEXT_CONF_LACKS_FORMAT NEXT_CONF_LACKS_LOG_ROOTS NEXT_CONF_LACKS_SIZE
        NEXT_DELAY_OFFSET_SKIPPED NEXT_DELAY_OFFSET_STUCK NEXT_DELAY_OFFSET_UNSET
        NEXT_DELAY_QUEUES_UNBUILT NEXT_DELAY_STALLS NEXT_DISK_FULL_IN_LOG NEXT_DISK_WRITE_LIMIT
        NEXT_DLEDGER_CHECKPOINT_UNREADABLE NEXT_DLEDGER_ENTRY_NOT_INDEXED NEXT_DLEDGER_FILE_LENGTH
        NEXT_DLEDGER_FILE_MISSING NEXT_DLEDGER_FILE_NAME NEXT_DLEDGER_NEVER_MASTER
        NEXT_DLEDGER_TOO_MUCH_TO_CUT NEXT_ELSEWHERE NEXT_FOREIGN_DATA NEXT_GOES_ON NEXT_GONE
        NEXT_HANGS NEXT_HAZARD_DELIVERED_AGAIN NEXT_HAZARD_TIMER_CIRCLE NEXT_HAZARD_TIMER_DANGLING
        NEXT_INDEX_FOLDER_REFUSES NEXT_K_AGAIN NEXT_K_ALREADY_OFFLINE NEXT_K_BEFORE_LOG
        NEXT_K_BEHIND_LOG NEXT_K_BOOTSTRAP_DAMAGED NEXT_K_BOOTSTRAP_LEVEL NEXT_K_BOOTSTRAP_NO_LEVEL
        NEXT_K_CHECKPOINT_REFUSED NEXT_K_CHECKPOINT_UNREADABLE NEXT_K_CLEANER_OFFSETS_CORRUPT
        NEXT_K_CORRUPT_UNCAUGHT NEXT_K_CUT_BACK NEXT_K_DELETED_EMPTY NEXT_K_DIRECTORY_NESTED
        NEXT_K_DIRECTORY_UNLISTED NEXT_K_DIR_NAME NEXT_K_ELSEWHERE NEXT_K_EPOCHS_UNREADABLE
        NEXT_K_EXPIRES NEXT_K_EXPIRES_ELSEWHERE NEXT_K_FILE_NAME NEXT_K_GOES_ON NEXT_K_HALF_WRITTEN
        NEXT_K_HIGH_WATERMARKS_CORRUPT NEXT_K_IDS_BESIDE NEXT_K_IDS_MISSING NEXT_K_IDS_NODE
        NEXT_K_IDS_UNREADABLE NEXT_K_INDEX_MISMATCH NEXT_K_INDEX_REFUSED NEXT_K_INNER_LOG_DIRECTORY
        NEXT_K_LOAD_THROWS NEXT_K_LOCK_HELD NEXT_K_LOG_ENDS_EARLY NEXT_K_LOG_START_MISSING
        NEXT_K_LOST_CHANGELOG NEXT_K_LOST_COMMITS NEXT_K_LOST_CONNECT_CONFIGS
        NEXT_K_LOST_CONNECT_OFFSETS NEXT_K_LOST_CONNECT_STATUS NEXT_K_LOST_REMOTE_METADATA
        NEXT_K_LOST_REPARTITION NEXT_K_LOST_SCHEMAS NEXT_K_LOST_SHARE_STATE
        NEXT_K_LOST_TRANSACTION_STATE NEXT_K_MARKER_FENCED NEXT_K_MARKER_LOST
        NEXT_K_METADATA_MISSING NEXT_K_METADATA_UNREADABLE NEXT_K_METADATA_VERSION
        NEXT_K_NEVER_COMMITTED NEXT_K_NODE_ID_TAKEN NEXT_K_NOT_MIGRATED NEXT_K_NOT_SERVED
        NEXT_K_NO_POSITION NEXT_K_NO_SPACE NEXT_K_NO_TOPIC_ID NEXT_K_ONLY_SNAPSHOT_TORN
        NEXT_K_OTHER_CLUSTER NEXT_K_PARTITIONS_ABSENT NEXT_K_PARTITION_TWICE NEXT_K_POSITIONS_EXPIRE
        NEXT_K_POSITION_BEFORE_LOG NEXT_K_POSITION_BEHIND_LOG NEXT_K_POSITION_CUT_BACK
        NEXT_K_RAFT_NO_SNAPSHOT NEXT_K_RAFT_QUORUM_UNREADABLE NEXT_K_RAFT_READ_STUCK
        NEXT_K_RAFT_SNAPSHOT_CORRUPT NEXT_K_RAFT_TOPIC_ID NEXT_K_REMOTE_SEGMENTS_UNKNOWN
        NEXT_K_RETENTION NEXT_K_SEGMENT_GAP NEXT_K_SET_ASIDE NEXT_K_SHARE_NEW NEXT_K_SHARE_PAST_END
        NEXT_K_SHARE_RESETS NEXT_K_SHARE_RESUMES NEXT_K_SHARE_WAITS NEXT_K_SNAPSHOT_SHORT
        NEXT_K_SNAPSHOT_TORN NEXT_K_SPLIT_IMPOSSIBLE NEXT_K_STOPS NEXT_K_STRAYS
        NEXT_K_STRAYS_ON_PAGE NEXT_K_TIERED_EPOCHS NEXT_K_TIERED_EPOCHS_LOST NEXT_K_TOPIC_TWICE
        NEXT_K_TRANSACTION_HANGS NEXT_K_TRANSACTION_NOT_FOUND NEXT_K_TXN_INDEX_VERSION
        NEXT_K_VOTERS_CHANGED NEXT_K_VOTERS_MISSING NEXT_K_VOTER_DIRECTORY NEXT_K_WAITS
        NEXT_K_WINDOWS NEXT_K_ZOOKEEPER_REMOVED NEXT_LABEL NEXT_LAST_STARTUP_FAILED
        NEXT_LAST_STARTUP_UNEXPLAINED NEXT_LOAD_CHECKPOINT_UNREADABLE NEXT_LOAD_CONFIG
        NEXT_LOAD_COPY_DAMAGED NEXT_LOAD_DELAY_LEVELS NEXT_LOAD_DELAY_OFFSETS
        NEXT_LOAD_EXTENSION_LENGTH NEXT_LOAD_FIRST_DELAY_LEVELS NEXT_LOAD_FIRST_DELAY_OFFSETS
        NEXT_LOAD_LOG_LENGTH NEXT_LOAD_LOG_NAME NEXT_LOAD_QUEUE_LENGTH NEXT_LOAD_QUEUE_NAME
        NEXT_LOAD_ROCKSDB_DAMAGED NEXT_LOCK_FOLDER NEXT_LOCK_HELD
        NEXT_LOGIC_ONE_UNIT_FILE_NEVER_ENDS NEXT_LOGIC_ROCKSDB_CUT_FAILS NEXT_LOG_EMPTIED
        NEXT_LOG_ENDS_BEFORE_INDEX NEXT_LOG_FILE_NEWER NEXT_LOG_START_MISSING
        NEXT_MEMBER_EPOCHS_STOP NEXT_MEMBER_NAME_DIFFERS NEXT_MEMORY_DECIDES NEXT_MISPLACED_MESSAGES
        NEXT_NEW_FROM_START NEXT_NEW_ON_EMPTY NEXT_NEW_ON_RETRY NEXT_NODES_FORKED NEXT_NODE_AHEAD
        NEXT_NODE_BEHIND NEXT_NODE_DIVERGED NEXT_NOT_FORMATTED NEXT_NOT_SERVED NEXT_NO_STORE
        NEXT_OFFSETS_WITHOUT_LOG NEXT_OLDER_FILES NEXT_ONLY_A_LOG NEXT_OTHER_BROKER NEXT_PLAN
        NEXT_PORT_NONE NEXT_PORT_TWICE NEXT_POSITIONS_BACKUP NEXT_POSITIONS_BACKUP_UNCOUNTED
        NEXT_POSITIONS_BEYOND NEXT_POSITIONS_BEYOND_AGAIN NEXT_POSITIONS_DELAYED_TWICE
        NEXT_POSITIONS_DISK_WAS_FULL NEXT_POSITIONS_DISPATCH_STOOD_STILL NEXT_POSITIONS_FILE_DAMAGED
        NEXT_POSITIONS_NONE NEXT_POSITIONS_NOT_IMPORTED NEXT_POSITIONS_OLD
        NEXT_POSITIONS_QUEUES_HIDDEN NEXT_POSITIONS_TOPICS_GONE NEXT_POSITIONS_TOPIC_GONE
        NEXT_POSITIONS_UNCONFIRMED NEXT_POSITIONS_UNREAD_GOES NEXT_QUEUES_MISSING
        NEXT_QUEUE_ENDS_IN_ROCKSDB NEXT_QUEUE_EXTENSION_OVERRUN NEXT_QUEUE_REBUILT
        NEXT_QUEUE_RESTARTED NEXT_REFUSED NEXT_REPUT_BEYOND_CONFIRM_OFFSET NEXT_REPUT_COPY_APART
        NEXT_REPUT_GOES_ROUND NEXT_REPUT_NO_DATA NEXT_REPUT_THREAD_DIES NEXT_SETTING_ESCAPE
        NEXT_SETTING_INVALID NEXT_SETTING_UNMET NEXT_START_COPY_TOO_FAR_BEHIND
        NEXT_TABLE_EMPTY_LAST_FILE NEXT_TABLE_UNCONFIRMED_MAGIC NEXT_TIMER_AHEAD
        NEXT_TIMER_CANNOT_SKIP NEXT_TIMER_DISABLED NEXT_TIMER_LOG_LENGTH NEXT_TIMER_SKIPPED
        NEXT_TIMER_STALLS NEXT_TIMER_WHEEL_LENGTH NEXT_UNREADABLE NEXT_VERSION_TOO_OLD
        NEXT_VERSION_TOO_OLD_ON_PAGE NODES_BESIDE NODES_BOTH_WRITTEN NODES_DROP NODES_ENDS
        NODES_FILE_IS_NEWER NODES_FOLLOWER_CUTS NODES_FOLLOWER_CUTS_AT_ONCE NODES_FOLLOWER_NEVER
        NODES_FOLLOWER_UNASKED NODES_FORKED NODES_GOES_BACK NODES_LEFT_UNKNOWN NODES_LOSES
        NODES_LOSES_NOTHING NODES_NOTHING_SHARED NODES_NO_STORE NODES_OPEN NODES_OTHER
        NODES_OTHER_BROKER NODES_OTHER_GROUP NODES_OTHER_JSON NODES_POSITIONS NODES_RIGHT_UNKNOWN
        NODES_RUNNING NODES_SAME NODES_TAKE NODES_TAKE_AND_RESET NODES_TAKE_WITH_POSITIONS
        NODES_THIS NODES_UNREAD NODES_WITHOUT NODES_WITH_FILE NOTICE_ORIGINAL NOTICE_PROVISIONAL
        NUMBER_CONSUMED NUMBER_HIDDEN NUMBER_INTACT NUMBER_INTERNAL NUMBER_LISTED NUMBER_REDELIVERED
        NUMBER_REFETCHED NUMBER_TRANSACTIONS NUMBER_UNCONSUMED NUMBER_UNCOUNTED OPTION_ADVISED
        OPTION_AS_IT_IS OPTION_CONFIGURE OPTION_DRAWBACK OPTION_FASTER OPTION_FROM_REPLICA
        OPTION_NUMBER OPTION_REFETCH OPTION_REPAIR OPTION_RESTORE OUTPUT_IN_OTHER_STORE
        OUTPUT_IN_STORE OVERVIEW_NAME OVERVIEW_NAME_KAFKA OVERVIEW_TITLE OWN_LOG_ALONE
        OWN_LOG_DROPPED OWN_LOG_EXPECTED OWN_LOG_HELD OWN_LOG_K_BEFORE_START OWN_LOG_K_CORRUPT
        OWN_LOG_K_GROUPS_CLEANED OWN_LOG_K_LOG_START OWN_LOG_K_OFFSETS_EXPIRED OWN_LOG_K_RETENTION
        OWN_LOG_K_SEGMENTS_BEHIND OWN_LOG_K_SET_ASIDE OWN_LOG_K_STARTED_ANEW OWN_LOG_K_TOPIC_DELETED
        OWN_LOG_K_TRUNCATED OWN_LOG_PASTE PALETTE_BYTES PALETTE_COPY PALETTE_DECIDE PALETTE_FIRST
        PALETTE_HEAD PALETTE_KEYS PALETTE_LANGUAGE PALETTE_LAST PALETTE_MESSAGES
        PALETTE_MESSAGES_KAFKA PALETTE_NEXT_DECISION PALETTE_NONE PALETTE_OFFSET PALETTE_PLAY
        PALETTE_PREVIOUS_DECISION PALETTE_SEARCHING PALETTE_SETTINGS PALETTE_STEP PALETTE_TABLE
        PALETTE_VIEW PALETTE_WHY PALETTE_ZOOM_ALL PALETTE_ZOOM_STEP PARTITIONS_CHOOSE
        PARTITIONS_COUNT PARTITIONS_CUT PARTITIONS_DETAIL PARTITIONS_FILTER PARTITIONS_HEAD
        PARTITIONS_HIGH_WATERMARK PARTITIONS_LOG_END PARTITIONS_LOG_START PARTITIONS_MORE
        PARTITIONS_MORE_STEPS PARTITIONS_NAME PARTITIONS_NO_STEPS PARTITIONS_ON_MAP
        PARTITIONS_RECOVERY_POINT PARTITIONS_SEGMENTS PARTITIONS_STEPS PARTITIONS_VERDICT
        PARTITION_CUT PARTITION_CUT_BACK PARTITION_CUT_INSIDE PARTITION_CUT_TORN PARTITION_FAILS
        PARTITION_FAILS_WHAT PARTITION_KEPT PARTITION_KEPT_WHAT PARTITION_NOT_LOADED
        PARTITION_NOT_LOADED_WHAT PARTITION_NOT_READ PARTITION_NOT_READ_WHAT PARTITION_OFFLINE
        PARTITION_OFFLINE_WHAT PARTITION_REBUILT PARTITION_REBUILT_WHAT PARTITION_TO_DELETE
        PARTITION_TO_DELETE_WHAT PAST_FAILS PAST_HANGS PAST_LOSES PAST_LOSES_KAFKA
        PAST_LOSES_NOTHING PAST_PROBLEMS PAST_UNKNOWN PHASE_CHECK PHASE_LOAD PHASE_PRODUCERS
        PHASE_QUEUES PHASE_READY PHASE_REPUT PHASE_SCAN PHASE_SHUTDOWN PHASE_START_FILE
        PHASE_TRUNCATE PHASE_WALK PICTURE_ABOUT PICTURE_FAILED PICTURE_NAMES PICTURE_SAVE
        PICTURE_TITLE PICTURE_TITLE_CRASH PLANS_ARCHIVE PLANS_ARCHIVE_MAKING PLANS_ARCHIVE_MAKING_OF
        PLANS_ARCHIVE_OWNER PLANS_ARCHIVE_SAVE PLANS_COPY PLANS_COSTS PLANS_DOWNLOAD
        PLANS_EXPECT_LOG PLANS_LEAD PLANS_NAMES PLANS_PLAY PLANS_REPAIR PLANS_REPAIR_ON_PAGE
        PLANS_RUNNING PLANS_RUNNING_OF PLANS_SCRIPT PLANS_SCRIPT_FAILED PLANS_SCRIPT_MAKING
        PLANS_SCRIPT_MAKING_OF PLANS_SCRIPT_USE PLANS_SEARCH PLANS_SEE PLAN_AS_IT_IS PLAN_CHANGE
        PLAN_ELSE PLAN_EXPECT_LOG PLAN_MORE_FILES PLAN_NEXT_AVOIDS PLAN_NEXT_LASTS PLAN_NEXT_PASSES
        PLAN_NEXT_SAVES PLAN_NEXT_STARTS PLAN_RESULT_LOST PLAN_RESULT_NO_START PLAN_RESULT_UNKNOWN
        PLAN_SETTING PLAN_THEN PLAN_WHY_BLOCKING PLAN_WHY_CRASH PLAN_WHY_DESTROYED
        PLAN_WHY_DESTROYED_ALL PLAN_WHY_ELSEWHERE PLAN_WHY_ELSEWHERE_NO_START PLAN_WHY_KEEPS_INDEX
        PLAN_WHY_LOST PLAN_WHY_NONE_LOST PLAN_WHY_NO_START PLAN_WHY_QUICKER PLAN_WHY_REFETCHED
        PLAN_WHY_RESTORE PLAN_WHY_SAVES PLAYER_BACK PLAYER_DECIDE PLAYER_FORWARD PLAYER_PAUSE
        PLAYER_PLAY PLAYER_POSITION PLAYER_SPEED POSITIONS_AGAIN POSITIONS_AGAIN_TIMES
        POSITIONS_AT_LEAST POSITIONS_BY_GROUP POSITIONS_CONSUMERS POSITIONS_END
        POSITIONS_ENDS_BEFORE POSITIONS_FILE_BACKUP POSITIONS_FILE_CLIENT POSITIONS_FILE_EMPTY
        POSITIONS_FILE_TAKEN POSITIONS_FILE_UNREADABLE POSITIONS_FILTER POSITIONS_FOLDED
        POSITIONS_GROUP POSITIONS_GROUPS POSITIONS_HIGH_WATERMARK POSITIONS_INTERNAL
        POSITIONS_IN_INDEX POSITIONS_IN_QUEUES POSITIONS_KEPT POSITIONS_KEPT_DUE
        POSITIONS_KEPT_FIRST POSITIONS_LAG POSITIONS_LAST POSITIONS_LAST_STABLE POSITIONS_LEAD
        POSITIONS_LEGEND_AGAIN POSITIONS_LEGEND_NEXT POSITIONS_LEGEND_POSITION
        POSITIONS_LEGEND_QUEUE POSITIONS_LEGEND_SKIPPED POSITIONS_LOG POSITIONS_MESSAGES
        POSITIONS_MORE POSITIONS_MORE_LIKE_IT POSITIONS_NEXT POSITIONS_NONE POSITIONS_POSITION
        POSITIONS_QUEUE POSITIONS_QUEUES POSITIONS_REACHES POSITIONS_RULER POSITIONS_RUNNING
        POSITIONS_SKIPPED POSITIONS_SKIPPED_TIMES POSITIONS_SKIPS_NEW POSITIONS_WAITING PREDICT_ASK
        PREDICT_DAMAGED_LOST PREDICT_INTACT_LOST PREDICT_NO_LOSS PREDICT_NO_STARTUP PRICE_ABORT_AWAY
        PRICE_ABORT_THERE PRICE_BATCH_EMPTIED PRICE_DLEDGER_CHECKPOINT_AWAY PRICE_EXTENSION_ANEW
        PRICE_FLAG_AWAY PRICE_INDEX_LOST PRICE_LOG_STARTS_AWAY PRICE_NOT_ASSESSED
        PRICE_TOPIC_ID_AWAY PROBLEMS_AFFECTS_STARTUP PROBLEMS_BYTES PROBLEMS_CHECKED
        PROBLEMS_CHECKED_KAFKA PROBLEMS_COLUMN_COUNT PROBLEMS_COLUMN_EFFECT PROBLEMS_COLUMN_PLACE
        PROBLEMS_COLUMN_PROBLEM PROBLEMS_COMPARE_LOG PROBLEMS_CORRECTED PROBLEMS_COUNT
        PROBLEMS_COUNT_ALL_AT_STARTUP PROBLEMS_COUNT_AT_STARTUP PROBLEMS_DESTROYED
        PROBLEMS_DESTROYED_AT_LEAST PROBLEMS_DESTROYED_AT_LEAST_KAFKA PROBLEMS_DESTROYED_KAFKA
        PROBLEMS_FILE PROBLEMS_HISTORY PROBLEMS_NONE PROBLEMS_NOTES PROBLEMS_OTHER
        PROBLEM_CHAIN_BROKEN PROBLEM_CHAIN_LOOP PROBLEM_CLEAN_UP_OLD PROBLEM_DEPENDS_ON_FILES
        PROBLEM_DEPENDS_ON_ROLE PROBLEM_DEPENDS_ON_VERSION PROBLEM_ENTRIES_EXPIRED
        PROBLEM_ENTRY_AHEAD PROBLEM_ENTRY_DANGLING PROBLEM_ENTRY_GARBAGE PROBLEM_ENTRY_MISSING
        PROBLEM_ENTRY_OUT_OF_ORDER PROBLEM_ENTRY_WRONG_KEY PROBLEM_HAZARD_COMMITTED_TWICE
        PROBLEM_HAZARD_DELAYED_TWICE PROBLEM_HAZARD_INDEX_LOST PROBLEM_HAZARD_TIMER_DANGLING
        PROBLEM_HAZARD_TIMER_LOST PROBLEM_HAZARD_TIMER_TWICE PROBLEM_INDEX_BEHIND
        PROBLEM_INDEX_HEADER PROBLEM_INDEX_LOST PROBLEM_K_CHECKSUM PROBLEM_K_HALF_WRITTEN
        PROBLEM_K_INDEX_ENTRY PROBLEM_K_INDEX_MISSING PROBLEM_K_LOCK_HELD PROBLEM_K_MARKER_LOST
        PROBLEM_K_NO_BATCH PROBLEM_K_OFFSET_BACK PROBLEM_K_PARTITIONS_ABSENT PROBLEM_K_RECORDS
        PROBLEM_K_SNAPSHOT_BAD PROBLEM_K_STRAYS PROBLEM_K_TIME_INDEX PROBLEM_K_TXN_INDEX
        PROBLEM_K_ZEROS PROBLEM_LOCK_HELD PROBLEM_LOG_HOLE PROBLEM_LOG_LENGTH PROBLEM_LOG_ZEROS
        PROBLEM_NEXT PROBLEM_NOT_COVERED PROBLEM_PLAN_QUEUES_RESTART PROBLEM_QUEUE_BEHIND
        PROBLEM_QUEUE_HOLE PROBLEM_QUEUE_LENGTH PROBLEM_QUEUE_MISSING PROBLEM_QUEUE_OFFSET_BACK
        PROBLEM_QUEUE_OFFSET_GAP PROBLEM_RECORD_CRC PROBLEM_RECORD_CUT PROBLEM_RECORD_LENGTHS
        PROBLEM_RECORD_MAGIC PROBLEM_SHOWN PROBLEM_SLOT_WRONG PROBLEM_TOPICS_DELETED
        PROBLEM_TRUNCATED_EARLIER PROBLEM_UNITS_EXPIRED PROBLEM_UNIT_AHEAD PROBLEM_UNIT_DUPLICATE
        PROBLEM_UNIT_EMPTY PROBLEM_UNIT_GARBAGE PROBLEM_UNIT_MISPLACED PROBLEM_UNIT_ORPHAN
        PROBLEM_UNIT_SHIFTED PROBLEM_UNIT_SIZE PROBLEM_UNIT_TAGS PROBLEM_ZERO_LENGTH
        PULLED_OTHER_TAG PULLED_REMOVED PULLED_ROLLED PULLED_TAKEN PULL_ABOUT PULL_BOUNDS PULL_FOUND
        PULL_GO PULL_HEAD PULL_MESSAGE_WAS_REMOVING PULL_NO_MATCHED_LOGIC_QUEUE
        PULL_NO_MATCHED_MESSAGE PULL_NO_MESSAGE_IN_QUEUE PULL_OFFSET PULL_OFFSET_FOUND_NULL
        PULL_OFFSET_OVERFLOW_BADLY PULL_OFFSET_OVERFLOW_ONE PULL_OFFSET_TOO_SMALL PULL_TAGS
        RANGE_CLEAR RANGE_COLUMN_INTACT RANGE_COLUMN_MESSAGES RANGE_COLUMN_MESSAGES_KAFKA
        RANGE_COLUMN_UNCONSUMED RANGE_COUNTING RANGE_COUNTS RANGE_COUNTS_KAFKA RANGE_DAMAGED
        RANGE_EMPTY RANGE_EXPORT RANGE_HEAD RANGE_MESSAGES RANGE_MESSAGES_KAFKA RANGE_NO_GROUP
        RANGE_OFFSETS RANGE_OFFSETS_KAFKA RANGE_UNDECIDED RANGE_UNPLACED RANGE_ZOOM READOUT_BYTE
        READOUT_FATE_BLANK READOUT_FATE_ENTRIES READOUT_FATE_LOST READOUT_FATE_REBUILT
        READOUT_FATE_TRUSTED READOUT_FATE_UNDELIVERED READOUT_FATE_UNKNOWN READOUT_FATE_UNREACHABLE
        READOUT_FATE_UNREAD READOUT_FATE_VERIFIED READOUT_INDEX_LOST READOUT_KEPT
        READOUT_KEPT_DAMAGED READOUT_KEYED READOUT_LABEL READOUT_NOTHING READOUT_OFFSET
        READOUT_OFFSET_AND_TIME READOUT_OFFSET_AND_TIME_KAFKA READOUT_OFFSET_KAFKA READOUT_TRUNCATED
        READOUT_TRUNCATED_DAMAGED READOUT_UNDECIDED RECONCILE_LOST RECONCILE_REDELIVERED
        RECONCILE_UNCONSUMED RECONCILE_UNLISTED RECORDS_BATCH RECORDS_CONTROL RECORDS_HEADERS
        RECORDS_KEY RECORDS_OFFSET RECORDS_OF_BATCH RECORDS_PARTITION RECORDS_PRODUCER RECORDS_TIME
        RECORDS_TRANSACTIONAL RECORDS_VALUE RELEASE_ASSUMED RELEASE_NARROWED RELEASE_NONE
        RELEASE_RULES_OF REMEDY_ABORT_AWAY REMEDY_ABORT_THERE REMEDY_AS_FILES_ARE
        REMEDY_BATCH_EMPTIED REMEDY_BRIDGE REMEDY_CHECKPOINTS_AWAY REMEDY_CHECKPOINT_AWAY
        REMEDY_COMMIT_LOG_RESTORED REMEDY_COPY_OFF REMEDY_COPY_UNREAD REMEDY_DELAY_LEVELS
        REMEDY_DELAY_OFFSETS_CORRECTED REMEDY_DLEDGER_CHECKPOINT_AWAY REMEDY_DLEDGER_INDEX_ANEW
        REMEDY_DUPLICATION_OFF REMEDY_EPOCHS_REBUILT REMEDY_EXTENSION_ANEW REMEDY_FILE_AWAY
        REMEDY_FILE_LENGTH REMEDY_FILLERS_REPLACED REMEDY_FLAG_AWAY REMEDY_FOLDER_AWAY
        REMEDY_FOLDER_BACK REMEDY_FROM_LOCAL_COPY REMEDY_FROM_REPLICA REMEDY_IDLE_QUEUES_RECREATED
        REMEDY_INDEXES_ANEW REMEDY_INDEX_ANEW REMEDY_INDEX_TIME_OUT REMEDY_LOG_MENDED
        REMEDY_LOG_NAME_RIGHT REMEDY_LOG_RESTORED REMEDY_LOG_STARTS_AWAY REMEDY_LOG_START_RIGHT
        REMEDY_MESSAGE_LIMIT_RAISED REMEDY_METADATA_ANEW REMEDY_METADATA_FILLED
        REMEDY_METADATA_RESTORED REMEDY_NAME_RIGHT REMEDY_OFFSETS_LOWERED REMEDY_QUEUES_ANEW
        REMEDY_QUEUES_EXCEPT_IDLE REMEDY_QUEUES_WHOLE REMEDY_QUEUES_WITHOUT_DELETED
        REMEDY_QUEUE_OFFSET_RIGHT REMEDY_QUEUE_SIZE REMEDY_REFETCH REMEDY_REFETCH_PARTITIONS
        REMEDY_RESTORE REMEDY_RESTORE_BACKUP REMEDY_SCAN_LIMIT_RAISED REMEDY_SNAPSHOT_AWAY
        REMEDY_TIMER_LOOP_ENDED REMEDY_TIMER_SLOTS_CLEARED REMEDY_TIME_INDEXES_REBUILT
        REMEDY_TOPICS_REBUILT REMEDY_TOPIC_ID_AWAY REMEDY_TOPIC_ID_BACK REPAIR_ADVICE REPAIR_BROKEN
        REPAIR_BROKEN_LOSES REPAIR_BROKEN_MESSAGES REPAIR_BROKEN_UNCOUNTED REPAIR_BROKEN_UNREAD
        REPAIR_COPIED REPAIR_COPIED_ARCHIVE REPAIR_DIFFERS_BOTH REPAIR_DIFFERS_CHANGED
        REPAIR_DIFFERS_MISSING REPAIR_DIFFERS_NEW REPAIR_DIFFERS_TIME REPAIR_DISCARDED
        REPAIR_ERROR_ACCESS REPAIR_ERROR_ARCHIVED REPAIR_ERROR_CAPSULE
        REPAIR_ERROR_CHANGED_MEANWHILE REPAIR_ERROR_CHANGED_SINCE_ANALYSIS
        REPAIR_ERROR_CHANGES_NOTHING REPAIR_ERROR_COPY_BUSY REPAIR_ERROR_COPY_DIFFERS
        REPAIR_ERROR_COPY_EXISTS REPAIR_ERROR_COPY_NAME REPAIR_ERROR_COPY_PARENT
        REPAIR_ERROR_COPY_REMAINS REPAIR_ERROR_FILE REPAIR_ERROR_FOREIGN_LINK REPAIR_ERROR_HARD_LINK
        REPAIR_ERROR_IN_THE_WAY REPAIR_ERROR_LINKED_FOLDER REPAIR_ERROR_LOCK_ACCESS
        REPAIR_ERROR_LOCK_HELD REPAIR_ERROR_MISFIT REPAIR_ERROR_MISFIT_OTHERS
        REPAIR_ERROR_MISFIT_REPAIRED REPAIR_ERROR_NEEDS_BACKUP REPAIR_ERROR_NOT_ADVISED
        REPAIR_ERROR_NOT_AS_WRITTEN REPAIR_ERROR_NOT_A_FOLDER REPAIR_ERROR_OTHER
        REPAIR_ERROR_OTHER_PLAN REPAIR_ERROR_OTHER_REPAIR REPAIR_ERROR_OUTSIDE REPAIR_ERROR_PARTIAL
        REPAIR_ERROR_SHARED_LINK REPAIR_ERROR_SPACE REPAIR_ERROR_SPECIAL_FILE
        REPAIR_ERROR_STORE_LOCKED REPAIR_ERROR_UNDO_DAMAGED REPAIR_ERROR_UNDO_FORMAT
        REPAIR_ERROR_UNDO_KEPT REPAIR_ERROR_UNDO_NOT_A_FILE REPAIR_ERROR_UNDO_REPLACED
        REPAIR_ERROR_UNREACHABLE REPAIR_LINK_PLANNED REPAIR_LINK_WRITTEN REPAIR_NEXT_APPLY
        REPAIR_NEXT_APPLY_ELSEWHERE REPAIR_NEXT_INSPECT REPAIR_NEXT_INSPECT_COPY
        REPAIR_NEXT_KEEP_ORIGINAL REPAIR_NEXT_KEEP_UNDO REPAIR_NEXT_NODES REPAIR_NEXT_RECOVER
        REPAIR_NEXT_START REPAIR_NOTHING REPAIR_PLAN REPAIR_REPAIRED REPAIR_REVERTED
        REPAIR_REVERTED_FORCED REPAIR_REVERTED_SETTINGS REPAIR_SETTINGS REPAIR_SETTINGS_ESCAPES
        REPAIR_STEP_CREATE REPAIR_STEP_DELETE REPAIR_STEP_LENGTH REPAIR_STEP_RENAME
        REPAIR_STEP_WRITE REPAIR_STOPPED_COPY REPAIR_STOPPED_COPY_UNASSESSED REPAIR_STOPPED_EARLIER
        REPAIR_STOPPED_OR_REVERT REPAIR_STOPPED_PARTLY REPAIR_STOPPED_REMOVE_CAUSE
        REPAIR_STOPPED_SIGNAL REPAIR_STOPPED_UNCHANGED REPAIR_STOPPED_UNREPAIRED
        REPAIR_UNSETTLED_CHOOSE REPAIR_UNSETTLED_OTHER REPAIR_UNSETTLED_ROLE
        REPAIR_UNSETTLED_VERSION REPAIR_UNSET_ATTRIBUTES REPAIR_VERIFIED REPAIR_VERIFIED_FILES
        REPAIR_VERIFIED_LOSSES REPLICAS_ALTERED REPLICAS_ALTERED_PARTITIONS REPLICAS_ANALYSE
        REPLICAS_APPOINT REPLICAS_COLUMN_DAMAGED REPLICAS_COLUMN_END REPLICAS_COLUMN_LOG
        REPLICAS_COLUMN_MISSING REPLICAS_COLUMN_NODE REPLICAS_COLUMN_START REPLICAS_COLUMN_STATE
        REPLICAS_CONFIRM REPLICAS_CONFIRM_PARTITIONS REPLICAS_EXPORT REPLICAS_FAILS REPLICAS_FETCH
        REPLICAS_FETCH_PARTITIONS REPLICAS_FORKED REPLICAS_LEADER REPLICAS_LEADERS
        REPLICAS_LEADER_INCOMPLETE REPLICAS_MORE_LOGS REPLICAS_MORE_ROWS REPLICAS_NOT_EQUAL
        REPLICAS_RECREATED REPLICAS_REPAIR REPLICAS_REPLACE REPLICAS_REPLACE_PARTITIONS
        REPLICAS_SAME REPLICAS_SAME_WHERE_SHARED REPLICAS_STATE_COMPLETE REPLICAS_STATE_FETCH
        REPLICAS_STATE_LEADER REPLICAS_STATE_REPAIR REPLICAS_STATE_REPLACE REPLICAS_STATE_UNKNOWN
        REPLICAS_UNCOMPARED REPLICAS_UNRELATED REPLICAS_WORKING REPORT_ACTION REPORT_ADVISES_CAUTION
        REPORT_ADVISES_CONFIGURE REPORT_ADVISES_EXPORT REPORT_ADVISES_NOTHING
        REPORT_ADVISES_ON_PREMISE REPORT_ADVISES_REPAIR REPORT_ADVISES_RESTORE REPORT_AFTER
        REPORT_APPENDIX REPORT_ASSUMED REPORT_AS_IT_IS REPORT_BASIS REPORT_BEFORE REPORT_BYTES
        REPORT_BYTES_AFTER REPORT_BYTES_BEFORE REPORT_CAUSE REPORT_CHECK REPORT_CHECK_FOUND
        REPORT_CHECK_FOUND_KAFKA REPORT_CHECK_NOT_RUN REPORT_CONCERNED REPORT_CONCERNED_NONE
        REPORT_CONCERNED_WAITING REPORT_COPIED REPORT_COPY REPORT_COST_AS_IT_IS
        REPORT_COST_ATTENTION REPORT_COST_AT_RISK REPORT_COST_AT_RISK_KAFKA REPORT_COST_BOTH
        REPORT_COST_BOTH_KAFKA REPORT_COST_DESTROYED REPORT_COST_DESTROYED_KAFKA REPORT_COST_DOWN
        REPORT_COST_NONE REPORT_COST_NONE_KAFKA REPORT_COST_TRUNCATED_EARLIER REPORT_COST_UNKNOWN
        REPORT_COUNT REPORT_DEFAULT REPORT_DETAILS REPORT_DIFFERENCE REPORT_DIGEST REPORT_EFFECT
        REPORT_FAILED REPORT_FATE REPORT_FILE REPORT_FILES REPORT_FINDING REPORT_FINDINGS
        REPORT_FROM REPORT_FROM_FILES REPORT_GIVEN REPORT_GROUP REPORT_HAPPENED REPORT_HIDDEN
        REPORT_HOW REPORT_IMPACT REPORT_IMPACT_DOWN REPORT_IMPACT_LOSES REPORT_IMPACT_LOSES_KAFKA
        REPORT_IMPACT_MISSING REPORT_IMPACT_MISSING_KAFKA REPORT_IMPACT_MOST_TOPICS
        REPORT_IMPACT_NONE REPORT_IMPACT_NONE_KAFKA REPORT_IMPACT_REFETCHES
        REPORT_IMPACT_REFETCHES_KAFKA REPORT_IMPACT_STORED REPORT_IMPACT_TOPICS REPORT_IMPACT_TORN
        REPORT_IMPACT_TORN_KAFKA REPORT_IMPACT_UNKNOWN REPORT_INPUTS REPORT_LAST_WRITE REPORT_LEDGER
        REPORT_LEDGER_BLANK REPORT_LEDGER_CUT_READABLE REPORT_LEDGER_CUT_UNREADABLE
        REPORT_LEDGER_KEPT REPORT_LEDGER_TOTAL REPORT_LEDGER_UNREAD REPORT_LEDGER_UNWRITTEN
        REPORT_LOST REPORT_MADE REPORT_MARKS REPORT_METHOD REPORT_METHOD_EDITED REPORT_MORE
        REPORT_MORE_STEPS REPORT_MORE_WARNINGS REPORT_NAME REPORT_OFFSETS REPORT_ON_CLIPBOARD
        REPORT_OPTION REPORT_PART REPORT_PICTURE REPORT_PLACE REPORT_PLAN REPORT_PRESS_AGAIN
        REPORT_PROBLEM_NUMBER REPORT_QUEUE REPORT_RECOMMENDATION REPORT_RELEASE REPORT_RULE
        REPORT_SAVE REPORT_SAVED REPORT_SAVE_MARKDOWN REPORT_SETTING REPORT_SETTINGS REPORT_SEVERITY
        REPORT_SHA256 REPORT_SIMILAR_FINDINGS REPORT_SOURCE REPORT_START REPORT_STARTUP_TIME
        REPORT_STEP REPORT_STEPS REPORT_STEP_DOES REPORT_STORED REPORT_STORED_AT REPORT_STORED_SPAN
        REPORT_TIMELESS REPORT_TIMELESS_KAFKA REPORT_TITLE REPORT_TITLE_CRASH REPORT_TITLE_STORE
        REPORT_TOOL REPORT_TOPIC REPORT_TOPICS REPORT_TRIED REPORT_VALUE REPORT_VERSIONS
        REPORT_WHOLE REPORT_WITHOUT_NAMES REPORT_WITH_NAMES REPORT_WORDS REPORT_WORDS_IMPACT
        REPORT_WORDS_NEXT REPORT_WORDS_SUMMARY REPORT_WORDS_TIMELINE RESTORE_COMPACTION_CUT
        RESTORE_COMPACTION_PASSED_BY RESTORE_DLEDGER_SHORT RESTORE_HAZARD_QUEUES_DESTROYED
        RESTORE_K_LOG_SHORT RESTORE_K_METADATA_CUT RESTORE_K_METADATA_HOLE RESTORE_K_NOT_HERE
        RESTORE_K_NOT_HERE_DELETED RESTORE_LOG_HOLE RESTORE_PARTS_MISSING RESTORE_POSSIBLY_LINKED
        RESULT_AFTER_STEPS RESULT_ALL_NODES RESULT_CONSUMERS RESULT_DIAGRAM RESULT_EVERY_NODE
        RESULT_FEWER_PROBLEMS RESULT_IMPACT RESULT_MORE_PROBLEMS RESULT_MORE_WARNINGS RESULT_NOW
        RESULT_NO_PROBLEM RESULT_ONE_NODE RESULT_OPTIONS RESULT_OTHER_COSTS RESULT_REDELIVERED
        RESULT_THEN RESULT_TO_CHECK RESULT_TO_LOSSES RESULT_TO_LOSSES_KAFKA RESULT_TO_PLANS
        RESULT_TO_TIMELINE RESULT_UNKNOWN RESULT_WARNINGS RESULT_WRONG ROW_BLANK ROW_BLANK_SHORT
        ROW_BODY_CRC ROW_CHECK ROW_CUT ROW_CUT_SHORT ROW_EXPIRED ROW_EXPIRED_SHORT ROW_EXTENSION
        ROW_EXTENSION_SHORT ROW_FATE_CUT ROW_FATE_KEPT ROW_FATE_UNKNOWN ROW_GAP ROW_KEY_HASH
        ROW_KEY_HASH_SHORT ROW_K_CHECKSUM ROW_K_CUT ROW_K_CUT_SHORT ROW_K_ENTRY_BACK
        ROW_K_ENTRY_BACK_SHORT ROW_K_ENTRY_OFFSET ROW_K_ENTRY_OFFSET_SHORT ROW_K_ENTRY_TIME
        ROW_K_ENTRY_TIME_SHORT ROW_K_NO_BATCH ROW_K_NO_BATCH_SHORT ROW_K_NO_LOG ROW_K_NO_LOG_SHORT
        ROW_K_NO_OFFSET ROW_K_NO_OFFSET_SHORT ROW_K_RECORDS ROW_K_TIME_BACK ROW_K_TIME_BACK_SHORT
        ROW_K_TXN_BELOW ROW_K_TXN_BELOW_SHORT ROW_K_TXN_MARKER ROW_K_TXN_MARKER_SHORT
        ROW_K_TXN_VERSION ROW_K_TXN_VERSION_SHORT ROW_LENGTHS ROW_MISPLACED ROW_NO_EXTENSION
        ROW_NO_EXTENSION_SHORT ROW_NO_FILE ROW_NO_FILE_SHORT ROW_NO_MESSAGE ROW_NO_MESSAGE_SHORT
        ROW_OTHER_QUEUE ROW_OTHER_QUEUE_SHORT ROW_QUEUE_OFFSET ROW_QUEUE_OFFSET_SHORT ROW_SHORT
        ROW_SHORT_SHORT ROW_SIZE ROW_SIZE_SHORT ROW_TAGS_CODE ROW_TAGS_CODE_SHORT ROW_TRANSACTION
        ROW_TRANSACTION_SHORT ROW_UNWRITTEN ROW_UNWRITTEN_SHORT ROW_WRONG RULE_CHECK_BEYOND_FILE
        RULE_CHECK_BEYOND_FILE_THEN RULE_CHECK_BEYOND_FILE_WHEN RULE_CHECK_BLANK
        RULE_CHECK_BLANK_THEN RULE_CHECK_BLANK_WHEN RULE_CHECK_BODY_CRC RULE_CHECK_BODY_CRC_THEN
        RULE_CHECK_BODY_CRC_WHEN RULE_CHECK_DELAY_LEVEL RULE_CHECK_DELAY_LEVEL_THEN
        RULE_CHECK_DELAY_LEVEL_WHEN RULE_CHECK_DUP_INFO RULE_CHECK_DUP_INFO_THEN
        RULE_CHECK_DUP_INFO_WHEN RULE_CHECK_HUGE_SIZE RULE_CHECK_HUGE_SIZE_THEN
        RULE_CHECK_HUGE_SIZE_WHEN RULE_CHECK_INNER_BATCH RULE_CHECK_INNER_BATCH_THEN
        RULE_CHECK_INNER_BATCH_WHEN RULE_CHECK_LENGTHS_DIFFER RULE_CHECK_LENGTHS_DIFFER_THEN
        RULE_CHECK_LENGTHS_DIFFER_WHEN RULE_CHECK_MAGIC_CODE RULE_CHECK_MAGIC_CODE_THEN
        RULE_CHECK_MAGIC_CODE_WHEN RULE_CHECK_NEGATIVE_SIZE RULE_CHECK_NEGATIVE_SIZE_FIRST
        RULE_CHECK_NEGATIVE_SIZE_FIRST_THEN RULE_CHECK_NEGATIVE_SIZE_FIRST_WHEN
        RULE_CHECK_NEGATIVE_SIZE_THEN RULE_CHECK_NEGATIVE_SIZE_WHEN RULE_CHECK_NOTHING_WRITTEN
        RULE_CHECK_NOTHING_WRITTEN_THEN RULE_CHECK_NOTHING_WRITTEN_WHEN RULE_CHECK_OFFSET_FIELD
        RULE_CHECK_OFFSET_FIELD_THEN RULE_CHECK_OFFSET_FIELD_WHEN RULE_CHECK_PART_BEYOND_SIZE
        RULE_CHECK_PART_BEYOND_SIZE_THEN RULE_CHECK_PART_BEYOND_SIZE_WHEN RULE_CHECK_PROPERTY_CRC
        RULE_CHECK_PROPERTY_CRC_MISSING RULE_CHECK_PROPERTY_CRC_MISSING_THEN
        RULE_CHECK_PROPERTY_CRC_MISSING_WHEN RULE_CHECK_PROPERTY_CRC_THEN
        RULE_CHECK_PROPERTY_CRC_WHEN RULE_CHECK_PROPERTY_CRC_ZERO RULE_CHECK_PROPERTY_CRC_ZERO_THEN
        RULE_CHECK_PROPERTY_CRC_ZERO_WHEN RULE_CHECK_SIZE_BEYOND_FILE
        RULE_CHECK_SIZE_BEYOND_FILE_THEN RULE_CHECK_SIZE_BEYOND_FILE_WHEN
        RULE_CHECK_TOPIC_LENGTH_OF_TWO_BYTES RULE_CHECK_TOPIC_LENGTH_OF_TWO_BYTES_THEN
        RULE_CHECK_TOPIC_LENGTH_OF_TWO_BYTES_WHEN RULE_CHECK_V6_HOSTS RULE_CHECK_V6_HOSTS_THEN
        RULE_CHECK_V6_HOSTS_WHEN RULE_COMPACTION_FILE_ALONE RULE_COMPACTION_FILE_ALONE_THEN
        RULE_COMPACTION_FILE_ALONE_WHEN RULE_COMPACTION_LOADED RULE_COMPACTION_LOADED_THEN
        RULE_COMPACTION_LOADED_WHEN RULE_COMPACTION_NAME RULE_COMPACTION_NAME_THEN
        RULE_COMPACTION_NAME_WHEN RULE_COMPACTION_PASSED_BY RULE_COMPACTION_PASSED_BY_THEN
        RULE_COMPACTION_PASSED_BY_WHEN RULE_DISPATCH_ALREADY_QUEUED
        RULE_DISPATCH_ALREADY_QUEUED_THEN RULE_DISPATCH_ALREADY_QUEUED_WHEN
        RULE_DISPATCH_COPY_QUEUED RULE_DISPATCH_COPY_QUEUED_THEN RULE_DISPATCH_COPY_QUEUED_WHEN
        RULE_DISPATCH_DELIVER_TIME RULE_DISPATCH_DELIVER_TIME_THEN RULE_DISPATCH_DELIVER_TIME_WHEN
        RULE_DISPATCH_EXTENSION_WRITTEN RULE_DISPATCH_EXTENSION_WRITTEN_THEN
        RULE_DISPATCH_EXTENSION_WRITTEN_WHEN RULE_DISPATCH_FRONT_FILLED
        RULE_DISPATCH_FRONT_FILLED_THEN RULE_DISPATCH_FRONT_FILLED_WHEN RULE_DISPATCH_NEW_QUEUE_FILE
        RULE_DISPATCH_NEW_QUEUE_FILE_THEN RULE_DISPATCH_NEW_QUEUE_FILE_WHEN
        RULE_DISPATCH_OUT_OF_ORDER RULE_DISPATCH_OUT_OF_ORDER_THEN RULE_DISPATCH_OUT_OF_ORDER_WHEN
        RULE_DISPATCH_PLACE_TAKEN RULE_DISPATCH_PLACE_TAKEN_THEN RULE_DISPATCH_PLACE_TAKEN_WHEN
        RULE_DISPATCH_QUEUED RULE_DISPATCH_QUEUED_THEN RULE_DISPATCH_QUEUED_WHEN
        RULE_DISPATCH_QUEUE_FILE_NOT_MADE RULE_DISPATCH_QUEUE_FILE_NOT_MADE_THEN
        RULE_DISPATCH_QUEUE_FILE_NOT_MADE_WHEN RULE_DISPATCH_ROCKSDB_QUEUED
        RULE_DISPATCH_ROCKSDB_QUEUED_THEN RULE_DISPATCH_ROCKSDB_QUEUED_WHEN
        RULE_DISPATCH_TRANSACTION_NOT_QUEUED RULE_DISPATCH_TRANSACTION_NOT_QUEUED_THEN
        RULE_DISPATCH_TRANSACTION_NOT_QUEUED_WHEN RULE_DLEDGER_BAD_HEADER
        RULE_DLEDGER_BAD_HEADER_THEN RULE_DLEDGER_BAD_HEADER_WHEN RULE_DLEDGER_CHECKPOINT_UNREADABLE
        RULE_DLEDGER_CHECKPOINT_UNREADABLE_THEN RULE_DLEDGER_CHECKPOINT_UNREADABLE_WHEN
        RULE_DLEDGER_COMMITTED RULE_DLEDGER_COMMITTED_THEN RULE_DLEDGER_COMMITTED_WHEN
        RULE_DLEDGER_DISPATCHED_AGAIN RULE_DLEDGER_DISPATCHED_AGAIN_THEN
        RULE_DLEDGER_DISPATCHED_AGAIN_WHEN RULE_DLEDGER_ELECTED RULE_DLEDGER_ELECTED_THEN
        RULE_DLEDGER_ELECTED_WHEN RULE_DLEDGER_ENTRIES RULE_DLEDGER_ENTRIES_THEN
        RULE_DLEDGER_ENTRIES_WHEN RULE_DLEDGER_ENTRY_NOT_INDEXED RULE_DLEDGER_ENTRY_NOT_INDEXED_THEN
        RULE_DLEDGER_ENTRY_NOT_INDEXED_WHEN RULE_DLEDGER_FILES RULE_DLEDGER_FILES_THEN
        RULE_DLEDGER_FILES_WHEN RULE_DLEDGER_FILE_LENGTH RULE_DLEDGER_FILE_LENGTH_THEN
        RULE_DLEDGER_FILE_LENGTH_WHEN RULE_DLEDGER_FILE_MISSING RULE_DLEDGER_FILE_MISSING_THEN
        RULE_DLEDGER_FILE_MISSING_WHEN RULE_DLEDGER_FILE_NAME RULE_DLEDGER_FILE_NAME_THEN
        RULE_DLEDGER_FILE_NAME_WHEN RULE_DLEDGER_INDEX_REBUILT RULE_DLEDGER_INDEX_REBUILT_THEN
        RULE_DLEDGER_INDEX_REBUILT_WHEN RULE_DLEDGER_NEVER_MASTER RULE_DLEDGER_NEVER_MASTER_THEN
        RULE_DLEDGER_NEVER_MASTER_WHEN RULE_DLEDGER_QUEUES_CUT_SHORT
        RULE_DLEDGER_QUEUES_CUT_SHORT_THEN RULE_DLEDGER_QUEUES_CUT_SHORT_WHEN
        RULE_DLEDGER_QUEUES_LEFT RULE_DLEDGER_QUEUES_LEFT_THEN RULE_DLEDGER_QUEUES_LEFT_WHEN
        RULE_DLEDGER_REPUT_FROM_COMMITTED RULE_DLEDGER_REPUT_FROM_COMMITTED_THEN
        RULE_DLEDGER_REPUT_FROM_COMMITTED_WHEN RULE_DLEDGER_REPUT_SKIPS
        RULE_DLEDGER_REPUT_SKIPS_THEN RULE_DLEDGER_REPUT_SKIPS_WHEN RULE_DLEDGER_START_FILE
        RULE_DLEDGER_START_FILE_THEN RULE_DLEDGER_START_FILE_WHEN RULE_DLEDGER_TOO_MUCH_TO_CUT
        RULE_DLEDGER_TOO_MUCH_TO_CUT_THEN RULE_DLEDGER_TOO_MUCH_TO_CUT_WHEN RULE_FAULT
        RULE_INDEX_ALREADY_INDEXED RULE_INDEX_ALREADY_INDEXED_THEN RULE_INDEX_ALREADY_INDEXED_WHEN
        RULE_INDEX_COUNT_FROM_ONE RULE_INDEX_COUNT_FROM_ONE_THEN RULE_INDEX_COUNT_FROM_ONE_WHEN
        RULE_INDEX_FOLDER_REFUSES RULE_INDEX_FOLDER_REFUSES_THEN RULE_INDEX_FOLDER_REFUSES_WHEN
        RULE_INDEX_FOLDER_STOPS_LOADING RULE_INDEX_FOLDER_STOPS_LOADING_THEN
        RULE_INDEX_FOLDER_STOPS_LOADING_WHEN RULE_INDEX_KEPT RULE_INDEX_KEPT_THEN
        RULE_INDEX_KEPT_WHEN RULE_INDEX_MAPPED_TO_SIZE RULE_INDEX_MAPPED_TO_SIZE_THEN
        RULE_INDEX_MAPPED_TO_SIZE_WHEN RULE_INDEX_NAME_IGNORED RULE_INDEX_NAME_IGNORED_THEN
        RULE_INDEX_NAME_IGNORED_WHEN RULE_INDEX_NEWER_THAN_CHECKPOINT
        RULE_INDEX_NEWER_THAN_CHECKPOINT_THEN RULE_INDEX_NEWER_THAN_CHECKPOINT_WHEN
        RULE_INDEX_NEW_FILE RULE_INDEX_NEW_FILE_THEN RULE_INDEX_NEW_FILE_WHEN RULE_INDEX_PUT
        RULE_INDEX_PUT_THEN RULE_INDEX_PUT_WHEN RULE_INDEX_ROLLBACK_NOT_INDEXED
        RULE_INDEX_ROLLBACK_NOT_INDEXED_THEN RULE_INDEX_ROLLBACK_NOT_INDEXED_WHEN
        RULE_INDEX_SLOT_NOT_BELIEVED RULE_INDEX_SLOT_NOT_BELIEVED_THEN
        RULE_INDEX_SLOT_NOT_BELIEVED_WHEN RULE_INDEX_SWITCHED_OFF RULE_INDEX_SWITCHED_OFF_THEN
        RULE_INDEX_SWITCHED_OFF_WHEN RULE_INDEX_TAGS RULE_INDEX_TAGS_THEN RULE_INDEX_TAGS_WHEN
        RULE_INDEX_TIME_BOUNDED RULE_INDEX_TIME_BOUNDED_THEN RULE_INDEX_TIME_BOUNDED_WHEN
        RULE_K_ALREADY_OFFLINE RULE_K_ALREADY_OFFLINE_THEN RULE_K_ALREADY_OFFLINE_WHEN
        RULE_K_BATCHES_GOOD RULE_K_BATCHES_GOOD_THEN RULE_K_BATCHES_GOOD_WHEN RULE_K_CHECKPOINT_MADE
        RULE_K_CHECKPOINT_MADE_THEN RULE_K_CHECKPOINT_MADE_WHEN RULE_K_CHECKPOINT_REFUSED
        RULE_K_CHECKPOINT_REFUSED_THEN RULE_K_CHECKPOINT_REFUSED_WHEN RULE_K_CHECKPOINT_RESET
        RULE_K_CHECKPOINT_RESET_THEN RULE_K_CHECKPOINT_RESET_WHEN RULE_K_CHECKPOINT_UNREADABLE
        RULE_K_CHECKPOINT_UNREADABLE_THEN RULE_K_CHECKPOINT_UNREADABLE_WHEN RULE_K_CHECK_CONTROL
        RULE_K_CHECK_CONTROL_THEN RULE_K_CHECK_CONTROL_WHEN RULE_K_CHECK_CRC32 RULE_K_CHECK_CRC32C
        RULE_K_CHECK_CRC32C_THEN RULE_K_CHECK_CRC32C_WHEN RULE_K_CHECK_CRC32_THEN
        RULE_K_CHECK_CRC32_WHEN RULE_K_CHECK_LARGEST RULE_K_CHECK_LARGEST_THEN
        RULE_K_CHECK_LARGEST_WHEN RULE_K_CHECK_OVERHEAD RULE_K_CHECK_OVERHEAD_THEN
        RULE_K_CHECK_OVERHEAD_WHEN RULE_K_CHECK_SIZE RULE_K_CHECK_SIZE_THEN RULE_K_CHECK_SIZE_WHEN
        RULE_K_CHECK_TORN RULE_K_CHECK_TORN_THEN RULE_K_CHECK_TORN_WHEN RULE_K_CHECK_WRAPPER
        RULE_K_CHECK_WRAPPER_THEN RULE_K_CHECK_WRAPPER_WHEN RULE_K_CORRUPT_UNCAUGHT
        RULE_K_CORRUPT_UNCAUGHT_THEN RULE_K_CORRUPT_UNCAUGHT_WHEN RULE_K_DELETED_EMPTY
        RULE_K_DELETED_EMPTY_THEN RULE_K_DELETED_EMPTY_WHEN RULE_K_DIR_NAME RULE_K_DIR_NAME_THEN
        RULE_K_DIR_NAME_WHEN RULE_K_DIR_TO_DELETE RULE_K_DIR_TO_DELETE_THEN
        RULE_K_DIR_TO_DELETE_WHEN RULE_K_EPOCHS_BEFORE_START RULE_K_EPOCHS_BEFORE_START_THEN
        RULE_K_EPOCHS_BEFORE_START_WHEN RULE_K_EPOCHS_BEHIND_END RULE_K_EPOCHS_BEHIND_END_THEN
        RULE_K_EPOCHS_BEHIND_END_WHEN RULE_K_EPOCHS_UNREADABLE RULE_K_EPOCHS_UNREADABLE_THEN
        RULE_K_EPOCHS_UNREADABLE_WHEN RULE_K_EPOCH_FOUND RULE_K_EPOCH_FOUND_THEN
        RULE_K_EPOCH_FOUND_WHEN RULE_K_FILE_CLEANED RULE_K_FILE_CLEANED_THEN
        RULE_K_FILE_CLEANED_WHEN RULE_K_FILE_DELETED RULE_K_FILE_DELETED_THEN
        RULE_K_FILE_DELETED_WHEN RULE_K_FILE_NAME RULE_K_FILE_NAME_THEN RULE_K_FILE_NAME_WHEN
        RULE_K_FLAG_ABSENT RULE_K_FLAG_ABSENT_THEN RULE_K_FLAG_ABSENT_WHEN RULE_K_FLAG_PRESENT
        RULE_K_FLAG_PRESENT_THEN RULE_K_FLAG_PRESENT_WHEN RULE_K_FLAG_REMOVED
        RULE_K_FLAG_REMOVED_THEN RULE_K_FLAG_REMOVED_WHEN RULE_K_INDEX_CORRUPT
        RULE_K_INDEX_CORRUPT_THEN RULE_K_INDEX_CORRUPT_WHEN RULE_K_INDEX_MISSING
        RULE_K_INDEX_MISSING_THEN RULE_K_INDEX_MISSING_WHEN RULE_K_INDEX_ORPHAN
        RULE_K_INDEX_ORPHAN_THEN RULE_K_INDEX_ORPHAN_WHEN RULE_K_INDEX_REBUILT
        RULE_K_INDEX_REBUILT_THEN RULE_K_INDEX_REBUILT_WHEN RULE_K_INDEX_REFUSED
        RULE_K_INDEX_REFUSED_THEN RULE_K_INDEX_REFUSED_WHEN RULE_K_LATER_DELETED
        RULE_K_LATER_DELETED_THEN RULE_K_LATER_DELETED_WHEN RULE_K_LOADED RULE_K_LOADED_THEN
        RULE_K_LOADED_WHEN RULE_K_LOAD_THROWS RULE_K_LOAD_THROWS_THEN RULE_K_LOAD_THROWS_WHEN
        RULE_K_LOG_STARTS RULE_K_LOG_STARTS_THEN RULE_K_LOG_STARTS_WHEN RULE_K_LOG_START_BEYOND
        RULE_K_LOG_START_BEYOND_THEN RULE_K_LOG_START_BEYOND_WHEN RULE_K_LOG_TRUNCATED
        RULE_K_LOG_TRUNCATED_THEN RULE_K_LOG_TRUNCATED_WHEN RULE_K_MARKER_FENCED
        RULE_K_MARKER_FENCED_THEN RULE_K_MARKER_FENCED_WHEN RULE_K_METADATA_LOG
        RULE_K_METADATA_LOG_THEN RULE_K_METADATA_LOG_WHEN RULE_K_METADATA_UNREADABLE
        RULE_K_METADATA_UNREADABLE_THEN RULE_K_METADATA_UNREADABLE_WHEN RULE_K_PRODUCERS_NONE
        RULE_K_PRODUCERS_NONE_THEN RULE_K_PRODUCERS_NONE_WHEN RULE_K_PRODUCERS_REPLAYED
        RULE_K_PRODUCERS_REPLAYED_THEN RULE_K_PRODUCERS_REPLAYED_WHEN RULE_K_RAFT_NO_SNAPSHOT
        RULE_K_RAFT_NO_SNAPSHOT_THEN RULE_K_RAFT_NO_SNAPSHOT_WHEN RULE_K_RAFT_OPENED
        RULE_K_RAFT_OPENED_THEN RULE_K_RAFT_OPENED_WHEN RULE_K_RAFT_QUORUM_RESET
        RULE_K_RAFT_QUORUM_RESET_THEN RULE_K_RAFT_QUORUM_RESET_WHEN RULE_K_RAFT_QUORUM_UNREADABLE
        RULE_K_RAFT_QUORUM_UNREADABLE_THEN RULE_K_RAFT_QUORUM_UNREADABLE_WHEN RULE_K_RAFT_READ_STUCK
        RULE_K_RAFT_READ_STUCK_THEN RULE_K_RAFT_READ_STUCK_WHEN RULE_K_RAFT_SNAPSHOT_AHEAD
        RULE_K_RAFT_SNAPSHOT_AHEAD_THEN RULE_K_RAFT_SNAPSHOT_AHEAD_WHEN RULE_K_RAFT_SNAPSHOT_CORRUPT
        RULE_K_RAFT_SNAPSHOT_CORRUPT_THEN RULE_K_RAFT_SNAPSHOT_CORRUPT_WHEN
        RULE_K_RAFT_SNAPSHOT_DELETED RULE_K_RAFT_SNAPSHOT_DELETED_THEN
        RULE_K_RAFT_SNAPSHOT_DELETED_WHEN RULE_K_RAFT_TOPIC_ID RULE_K_RAFT_TOPIC_ID_THEN
        RULE_K_RAFT_TOPIC_ID_WHEN RULE_K_RECOVERY_POINTS RULE_K_RECOVERY_POINTS_THEN
        RULE_K_RECOVERY_POINTS_WHEN RULE_K_SEGMENT_CUT RULE_K_SEGMENT_CUT_THEN
        RULE_K_SEGMENT_CUT_WHEN RULE_K_SEGMENT_CUT_ZEROS RULE_K_SEGMENT_EMPTIED
        RULE_K_SEGMENT_EMPTIED_THEN RULE_K_SEGMENT_EMPTIED_WHEN RULE_K_SEGMENT_NEW
        RULE_K_SEGMENT_NEW_THEN RULE_K_SEGMENT_NEW_WHEN RULE_K_SEGMENT_REPLACED
        RULE_K_SEGMENT_REPLACED_THEN RULE_K_SEGMENT_REPLACED_WHEN RULE_K_SEGMENT_SPLIT
        RULE_K_SEGMENT_SPLIT_THEN RULE_K_SEGMENT_SPLIT_WHEN RULE_K_SNAPSHOT_BAD
        RULE_K_SNAPSHOT_BAD_THEN RULE_K_SNAPSHOT_BAD_WHEN RULE_K_SNAPSHOT_MARKED
        RULE_K_SNAPSHOT_MARKED_THEN RULE_K_SNAPSHOT_MARKED_WHEN RULE_K_SNAPSHOT_OUTSIDE
        RULE_K_SNAPSHOT_OUTSIDE_THEN RULE_K_SNAPSHOT_OUTSIDE_WHEN RULE_K_SNAPSHOT_READ
        RULE_K_SNAPSHOT_READ_THEN RULE_K_SNAPSHOT_READ_WHEN RULE_K_SNAPSHOT_STRAY
        RULE_K_SNAPSHOT_STRAY_THEN RULE_K_SNAPSHOT_STRAY_WHEN RULE_K_SNAPSHOT_WRITTEN
        RULE_K_SNAPSHOT_WRITTEN_THEN RULE_K_SNAPSHOT_WRITTEN_WHEN RULE_K_SPLIT_IMPOSSIBLE
        RULE_K_SPLIT_IMPOSSIBLE_THEN RULE_K_SPLIT_IMPOSSIBLE_WHEN RULE_K_STOP_CHECKPOINT
        RULE_K_STOP_CHECKPOINT_THEN RULE_K_STOP_CHECKPOINT_WHEN RULE_K_STOP_FLAG
        RULE_K_STOP_FLAG_THEN RULE_K_STOP_FLAG_WHEN RULE_K_STOP_FLUSH RULE_K_STOP_FLUSH_THEN
        RULE_K_STOP_FLUSH_WHEN RULE_K_SWAP_COVERED RULE_K_SWAP_COVERED_THEN RULE_K_SWAP_COVERED_WHEN
        RULE_K_SWAP_INDEX_DELETED RULE_K_SWAP_INDEX_DELETED_THEN RULE_K_SWAP_INDEX_DELETED_WHEN
        RULE_K_SWAP_INVALID RULE_K_SWAP_INVALID_THEN RULE_K_SWAP_INVALID_WHEN RULE_K_SWAP_RECOVERED
        RULE_K_SWAP_RECOVERED_THEN RULE_K_SWAP_RECOVERED_WHEN RULE_K_SWAP_RENAMED
        RULE_K_SWAP_RENAMED_THEN RULE_K_SWAP_RENAMED_WHEN RULE_K_TIME_INDEX_LAST
        RULE_K_TIME_INDEX_LAST_THEN RULE_K_TIME_INDEX_LAST_WHEN RULE_K_TIME_INDEX_MISSING
        RULE_K_TIME_INDEX_MISSING_THEN RULE_K_TIME_INDEX_MISSING_WHEN RULE_K_TRANSACTION_NOT_FOUND
        RULE_K_TRANSACTION_NOT_FOUND_THEN RULE_K_TRANSACTION_NOT_FOUND_WHEN RULE_K_TXN_INDEX_BELOW
        RULE_K_TXN_INDEX_BELOW_THEN RULE_K_TXN_INDEX_BELOW_WHEN RULE_K_TXN_INDEX_REBUILT
        RULE_K_TXN_INDEX_REBUILT_THEN RULE_K_TXN_INDEX_REBUILT_WHEN RULE_K_TXN_INDEX_VERSION
        RULE_K_TXN_INDEX_VERSION_THEN RULE_K_TXN_INDEX_VERSION_WHEN RULE_K_WALK_FROM
        RULE_K_WALK_FROM_THEN RULE_K_WALK_FROM_WHEN RULE_LOAD_ABORT_ABSENT
        RULE_LOAD_ABORT_ABSENT_THEN RULE_LOAD_ABORT_ABSENT_WHEN RULE_LOAD_ABORT_PRESENT
        RULE_LOAD_ABORT_PRESENT_THEN RULE_LOAD_ABORT_PRESENT_WHEN RULE_LOAD_CHECKPOINT_MISSING
        RULE_LOAD_CHECKPOINT_MISSING_THEN RULE_LOAD_CHECKPOINT_MISSING_WHEN
        RULE_LOAD_CHECKPOINT_READ RULE_LOAD_CHECKPOINT_READ_THEN RULE_LOAD_CHECKPOINT_READ_WHEN
        RULE_LOAD_CHECKPOINT_UNREADABLE RULE_LOAD_CHECKPOINT_UNREADABLE_THEN
        RULE_LOAD_CHECKPOINT_UNREADABLE_WHEN RULE_LOAD_CONFIG RULE_LOAD_CONFIG_THEN
        RULE_LOAD_CONFIG_WHEN RULE_LOAD_COPY_DAMAGED RULE_LOAD_COPY_DAMAGED_THEN
        RULE_LOAD_COPY_DAMAGED_WHEN RULE_LOAD_COPY_OPENED RULE_LOAD_COPY_OPENED_THEN
        RULE_LOAD_COPY_OPENED_WHEN RULE_LOAD_DELAY_LEVELS RULE_LOAD_DELAY_LEVELS_THEN
        RULE_LOAD_DELAY_LEVELS_WHEN RULE_LOAD_DELAY_OFFSETS RULE_LOAD_DELAY_OFFSETS_BACKUP
        RULE_LOAD_DELAY_OFFSETS_BACKUP_THEN RULE_LOAD_DELAY_OFFSETS_BACKUP_WHEN
        RULE_LOAD_DELAY_OFFSETS_THEN RULE_LOAD_DELAY_OFFSETS_WHEN RULE_LOAD_DELAY_QUEUES
        RULE_LOAD_DELAY_QUEUES_THEN RULE_LOAD_DELAY_QUEUES_WHEN RULE_LOAD_EMPTY_LAST_FILE
        RULE_LOAD_EMPTY_LAST_FILE_THEN RULE_LOAD_EMPTY_LAST_FILE_WHEN RULE_LOAD_EXTENSION_LENGTH
        RULE_LOAD_EXTENSION_LENGTH_THEN RULE_LOAD_EXTENSION_LENGTH_WHEN RULE_LOAD_FIRST_DELAY_LEVELS
        RULE_LOAD_FIRST_DELAY_LEVELS_THEN RULE_LOAD_FIRST_DELAY_LEVELS_WHEN
        RULE_LOAD_FIRST_DELAY_OFFSETS RULE_LOAD_FIRST_DELAY_OFFSETS_BACKUP
        RULE_LOAD_FIRST_DELAY_OFFSETS_BACKUP_THEN RULE_LOAD_FIRST_DELAY_OFFSETS_BACKUP_WHEN
        RULE_LOAD_FIRST_DELAY_OFFSETS_THEN RULE_LOAD_FIRST_DELAY_OFFSETS_WHEN
        RULE_LOAD_FOLDER_PASSED_BY RULE_LOAD_FOLDER_PASSED_BY_THEN RULE_LOAD_FOLDER_PASSED_BY_WHEN
        RULE_LOAD_LOG_FILES RULE_LOAD_LOG_FILES_THEN RULE_LOAD_LOG_FILES_WHEN RULE_LOAD_LOG_LENGTH
        RULE_LOAD_LOG_LENGTH_THEN RULE_LOAD_LOG_LENGTH_WHEN RULE_LOAD_LOG_NAME
        RULE_LOAD_LOG_NAME_THEN RULE_LOAD_LOG_NAME_WHEN RULE_LOAD_LOG_REST_PASSED_BY
        RULE_LOAD_LOG_REST_PASSED_BY_THEN RULE_LOAD_LOG_REST_PASSED_BY_WHEN RULE_LOAD_QUEUE_FILES
        RULE_LOAD_QUEUE_FILES_THEN RULE_LOAD_QUEUE_FILES_WHEN RULE_LOAD_QUEUE_FOLDER_IGNORED
        RULE_LOAD_QUEUE_FOLDER_IGNORED_THEN RULE_LOAD_QUEUE_FOLDER_IGNORED_WHEN
        RULE_LOAD_QUEUE_LENGTH RULE_LOAD_QUEUE_LENGTH_THEN RULE_LOAD_QUEUE_LENGTH_WHEN
        RULE_LOAD_QUEUE_NAME RULE_LOAD_QUEUE_NAME_THEN RULE_LOAD_QUEUE_NAME_WHEN
        RULE_LOAD_QUEUE_REST_PASSED_BY RULE_LOAD_QUEUE_REST_PASSED_BY_THEN
        RULE_LOAD_QUEUE_REST_PASSED_BY_WHEN RULE_LOAD_ROCKSDB_DAMAGED RULE_LOAD_ROCKSDB_DAMAGED_THEN
        RULE_LOAD_ROCKSDB_DAMAGED_WHEN RULE_LOAD_ROCKSDB_QUEUES RULE_LOAD_ROCKSDB_QUEUES_THEN
        RULE_LOAD_ROCKSDB_QUEUES_WHEN RULE_LOGIC_AHEAD_OF_LOG RULE_LOGIC_AHEAD_OF_LOG_THEN
        RULE_LOGIC_AHEAD_OF_LOG_WHEN RULE_LOGIC_COPY_SET_BACK RULE_LOGIC_COPY_SET_BACK_THEN
        RULE_LOGIC_COPY_SET_BACK_WHEN RULE_LOGIC_FIRST_UNIT_AHEAD RULE_LOGIC_FIRST_UNIT_AHEAD_THEN
        RULE_LOGIC_FIRST_UNIT_AHEAD_WHEN RULE_LOGIC_FIRST_UNIT_BELIEVED
        RULE_LOGIC_FIRST_UNIT_BELIEVED_THEN RULE_LOGIC_FIRST_UNIT_BELIEVED_WHEN
        RULE_LOGIC_ONE_UNIT_FILE_GOES_TOO RULE_LOGIC_ONE_UNIT_FILE_GOES_TOO_THEN
        RULE_LOGIC_ONE_UNIT_FILE_GOES_TOO_WHEN RULE_LOGIC_ONE_UNIT_FILE_NEVER_ENDS
        RULE_LOGIC_ONE_UNIT_FILE_NEVER_ENDS_THEN RULE_LOGIC_ONE_UNIT_FILE_NEVER_ENDS_WHEN
        RULE_LOGIC_ROCKSDB_CUT_FAILS RULE_LOGIC_ROCKSDB_CUT_FAILS_THEN
        RULE_LOGIC_ROCKSDB_CUT_FAILS_WHEN RULE_LOGIC_ROCKSDB_LEFT_AHEAD
        RULE_LOGIC_ROCKSDB_LEFT_AHEAD_THEN RULE_LOGIC_ROCKSDB_LEFT_AHEAD_WHEN
        RULE_LOGIC_ROCKSDB_SET_BACK RULE_LOGIC_ROCKSDB_SET_BACK_THEN
        RULE_LOGIC_ROCKSDB_SET_BACK_WHEN RULE_LOGIC_UNIT_AHEAD RULE_LOGIC_UNIT_AHEAD_THEN
        RULE_LOGIC_UNIT_AHEAD_WHEN RULE_LOGIC_UNIT_EMPTY RULE_LOGIC_UNIT_EMPTY_THEN
        RULE_LOGIC_UNIT_EMPTY_WHEN RULE_LOG_END_SET RULE_LOG_END_SET_THEN RULE_LOG_END_SET_WHEN
        RULE_LOG_FILE_BEHIND_END RULE_LOG_FILE_BEHIND_END_THEN RULE_LOG_FILE_BEHIND_END_WHEN
        RULE_LOG_NO_FILES RULE_LOG_NO_FILES_QUEUES_KEPT RULE_LOG_NO_FILES_QUEUES_KEPT_THEN
        RULE_LOG_NO_FILES_QUEUES_KEPT_WHEN RULE_LOG_NO_FILES_THEN RULE_LOG_NO_FILES_WHEN
        RULE_MARK_CONFIRM_BOUNDED RULE_MARK_CONFIRM_BOUNDED_THEN RULE_MARK_CONFIRM_BOUNDED_WHEN
        RULE_MARK_CONFIRM_OFFSET RULE_MARK_CONFIRM_OFFSET_THEN RULE_MARK_CONFIRM_OFFSET_WHEN
        RULE_MARK_PROCESS_OFFSET RULE_MARK_PROCESS_OFFSET_THEN RULE_MARK_PROCESS_OFFSET_WHEN
        RULE_ONLY RULE_QUEUE_END_SET RULE_QUEUE_END_SET_THEN RULE_QUEUE_END_SET_WHEN
        RULE_QUEUE_EXTENSION_CUT RULE_QUEUE_EXTENSION_CUT_THEN RULE_QUEUE_EXTENSION_CUT_WHEN
        RULE_QUEUE_EXTENSION_END_SET RULE_QUEUE_EXTENSION_END_SET_THEN
        RULE_QUEUE_EXTENSION_END_SET_WHEN RULE_QUEUE_EXTENSION_OVERRUN
        RULE_QUEUE_EXTENSION_OVERRUN_THEN RULE_QUEUE_EXTENSION_OVERRUN_WHEN
        RULE_QUEUE_FILE_BEHIND_END RULE_QUEUE_FILE_BEHIND_END_THEN RULE_QUEUE_FILE_BEHIND_END_WHEN
        RULE_QUEUE_FIRST_BAD_UNIT_ENDS_IT RULE_QUEUE_FIRST_BAD_UNIT_ENDS_IT_THEN
        RULE_QUEUE_FIRST_BAD_UNIT_ENDS_IT_WHEN RULE_QUEUE_LAST_THREE_FILES
        RULE_QUEUE_LAST_THREE_FILES_THEN RULE_QUEUE_LAST_THREE_FILES_WHEN
        RULE_REPUT_BEYOND_CONFIRM_OFFSET RULE_REPUT_BEYOND_CONFIRM_OFFSET_THEN
        RULE_REPUT_BEYOND_CONFIRM_OFFSET_WHEN RULE_REPUT_CAUGHT_UP RULE_REPUT_CAUGHT_UP_THEN
        RULE_REPUT_CAUGHT_UP_WHEN RULE_REPUT_COPY_APART RULE_REPUT_COPY_APART_THEN
        RULE_REPUT_COPY_APART_WHEN RULE_REPUT_COPY_BEGINS_ANEW RULE_REPUT_COPY_BEGINS_ANEW_THEN
        RULE_REPUT_COPY_BEGINS_ANEW_WHEN RULE_REPUT_DISPATCHED RULE_REPUT_DISPATCHED_THEN
        RULE_REPUT_DISPATCHED_WHEN RULE_REPUT_FROM RULE_REPUT_FROM_CONFIRM_OFFSET
        RULE_REPUT_FROM_CONFIRM_OFFSET_THEN RULE_REPUT_FROM_CONFIRM_OFFSET_WHEN
        RULE_REPUT_FROM_LOG_END RULE_REPUT_FROM_LOG_END_THEN RULE_REPUT_FROM_LOG_END_WHEN
        RULE_REPUT_FROM_THEN RULE_REPUT_FROM_WHEN RULE_REPUT_GOES_ROUND RULE_REPUT_GOES_ROUND_THEN
        RULE_REPUT_GOES_ROUND_WHEN RULE_REPUT_MADE_MASTER RULE_REPUT_MADE_MASTER_THEN
        RULE_REPUT_MADE_MASTER_WHEN RULE_REPUT_MASTER_CUTS RULE_REPUT_MASTER_CUTS_THEN
        RULE_REPUT_MASTER_CUTS_WHEN RULE_REPUT_NEXT_FILE RULE_REPUT_NEXT_FILE_THEN
        RULE_REPUT_NEXT_FILE_WHEN RULE_REPUT_NO_DATA RULE_REPUT_NO_DATA_THEN RULE_REPUT_NO_DATA_WHEN
        RULE_REPUT_REST_SKIPPED RULE_REPUT_REST_SKIPPED_THEN RULE_REPUT_REST_SKIPPED_WHEN
        RULE_REPUT_SIZE_SKIPPED RULE_REPUT_SIZE_SKIPPED_THEN RULE_REPUT_SIZE_SKIPPED_WHEN
        RULE_REPUT_THREAD_DIES RULE_REPUT_THREAD_DIES_THEN RULE_REPUT_THREAD_DIES_WHEN
        RULE_SCAN_ACCEPTED RULE_SCAN_ACCEPTED_THEN RULE_SCAN_ACCEPTED_WHEN
        RULE_SCAN_BEHIND_QUEUES_DISPATCHED RULE_SCAN_BEHIND_QUEUES_DISPATCHED_THEN
        RULE_SCAN_BEHIND_QUEUES_DISPATCHED_WHEN RULE_SCAN_FILES_USED_UP RULE_SCAN_FILES_USED_UP_THEN
        RULE_SCAN_FILES_USED_UP_WHEN RULE_SCAN_NEXT_FILE RULE_SCAN_NEXT_FILE_THEN
        RULE_SCAN_NEXT_FILE_WHEN RULE_SCAN_NOT_DISPATCHED RULE_SCAN_NOT_DISPATCHED_THEN
        RULE_SCAN_NOT_DISPATCHED_WHEN RULE_SCAN_STOPS RULE_SCAN_STOPS_THEN RULE_SCAN_STOPS_WHEN
        RULE_SCAN_UNCONFIRMED_NOT_DISPATCHED RULE_SCAN_UNCONFIRMED_NOT_DISPATCHED_THEN
        RULE_SCAN_UNCONFIRMED_NOT_DISPATCHED_WHEN RULE_SINCE RULE_START_ABORT_BACKED_UP
        RULE_START_ABORT_BACKED_UP_THEN RULE_START_ABORT_BACKED_UP_WHEN RULE_START_ABORT_MADE
        RULE_START_ABORT_MADE_THEN RULE_START_ABORT_MADE_WHEN RULE_START_BEHIND_COPY
        RULE_START_BEHIND_COPY_THEN RULE_START_BEHIND_COPY_WHEN RULE_START_BEHIND_ROCKSDB
        RULE_START_BEHIND_ROCKSDB_THEN RULE_START_BEHIND_ROCKSDB_WHEN RULE_START_COPY_EMPTY
        RULE_START_COPY_EMPTY_THEN RULE_START_COPY_EMPTY_WHEN RULE_START_COPY_LEFT_BEHIND
        RULE_START_COPY_LEFT_BEHIND_THEN RULE_START_COPY_LEFT_BEHIND_WHEN
        RULE_START_COPY_TOO_FAR_BEHIND RULE_START_COPY_TOO_FAR_BEHIND_THEN
        RULE_START_COPY_TOO_FAR_BEHIND_WHEN RULE_START_DISPATCH_FROM_COPY
        RULE_START_DISPATCH_FROM_COPY_THEN RULE_START_DISPATCH_FROM_COPY_WHEN
        RULE_START_FILE_AT_QUEUES_END RULE_START_FILE_AT_QUEUES_END_THEN
        RULE_START_FILE_AT_QUEUES_END_WHEN RULE_START_FILE_LIMIT RULE_START_FILE_LIMIT_THEN
        RULE_START_FILE_LIMIT_WHEN RULE_START_FIRST_FILE RULE_START_FIRST_FILE_THEN
        RULE_START_FIRST_FILE_WHEN RULE_START_FIRST_MESSAGE_BAD RULE_START_FIRST_MESSAGE_BAD_THEN
        RULE_START_FIRST_MESSAGE_BAD_WHEN RULE_START_INDEX_TIME_COUNTS
        RULE_START_INDEX_TIME_COUNTS_THEN RULE_START_INDEX_TIME_COUNTS_WHEN RULE_START_MATCHED
        RULE_START_MATCHED_THEN RULE_START_MATCHED_WHEN RULE_START_NEWER_THAN_CHECKPOINT
        RULE_START_NEWER_THAN_CHECKPOINT_THEN RULE_START_NEWER_THAN_CHECKPOINT_WHEN
        RULE_START_NEWER_THAN_INDEX RULE_START_NEWER_THAN_INDEX_THEN
        RULE_START_NEWER_THAN_INDEX_WHEN RULE_START_NEWER_THAN_QUEUES
        RULE_START_NEWER_THAN_QUEUES_THEN RULE_START_NEWER_THAN_QUEUES_WHEN RULE_START_NO_MESSAGE
        RULE_START_NO_MESSAGE_THEN RULE_START_NO_MESSAGE_WHEN RULE_START_NO_STORE_TIME
        RULE_START_NO_STORE_TIME_THEN RULE_START_NO_STORE_TIME_WHEN RULE_START_OFFSET_BEHIND
        RULE_START_OFFSET_BEHIND_THEN RULE_START_OFFSET_BEHIND_WHEN RULE_START_OFFSET_MATCHED
        RULE_START_OFFSET_MATCHED_THEN RULE_START_OFFSET_MATCHED_WHEN RULE_START_ROCKSDB_MATCHED
        RULE_START_ROCKSDB_MATCHED_THEN RULE_START_ROCKSDB_MATCHED_WHEN RULE_START_THIRD_LAST_FILE
        RULE_START_THIRD_LAST_FILE_THEN RULE_START_THIRD_LAST_FILE_WHEN RULE_TABLE_EMPTY_LAST_FILE
        RULE_TABLE_EMPTY_LAST_FILE_THEN RULE_TABLE_EMPTY_LAST_FILE_WHEN
        RULE_TABLE_EXTENSION_FRONT_DELETED RULE_TABLE_EXTENSION_FRONT_DELETED_THEN
        RULE_TABLE_EXTENSION_FRONT_DELETED_WHEN RULE_TABLE_MIN_OFFSET
        RULE_TABLE_MIN_OFFSET_BY_HALVES RULE_TABLE_MIN_OFFSET_BY_HALVES_THEN
        RULE_TABLE_MIN_OFFSET_BY_HALVES_WHEN RULE_TABLE_MIN_OFFSET_NOT_FOUND
        RULE_TABLE_MIN_OFFSET_NOT_FOUND_THEN RULE_TABLE_MIN_OFFSET_NOT_FOUND_WHEN
        RULE_TABLE_MIN_OFFSET_STANDS RULE_TABLE_MIN_OFFSET_STANDS_THEN
        RULE_TABLE_MIN_OFFSET_STANDS_WHEN RULE_TABLE_MIN_OFFSET_THEN RULE_TABLE_MIN_OFFSET_WHEN
        RULE_TABLE_NO_UNIT_IN_LOG RULE_TABLE_NO_UNIT_IN_LOG_THEN RULE_TABLE_NO_UNIT_IN_LOG_WHEN
        RULE_TABLE_QUEUE_OFFSETS RULE_TABLE_QUEUE_OFFSETS_THEN RULE_TABLE_QUEUE_OFFSETS_WHEN
        RULE_TABLE_QUEUE_WITHOUT_FILES RULE_TABLE_QUEUE_WITHOUT_FILES_THEN
        RULE_TABLE_QUEUE_WITHOUT_FILES_WHEN RULE_TABLE_ROCKSDB_MIN_OFFSET
        RULE_TABLE_ROCKSDB_MIN_OFFSET_THEN RULE_TABLE_ROCKSDB_MIN_OFFSET_WHEN
        RULE_TABLE_UNCONFIRMED_COUNTED RULE_TABLE_UNCONFIRMED_COUNTED_THEN
        RULE_TABLE_UNCONFIRMED_COUNTED_WHEN RULE_TABLE_UNCONFIRMED_MAGIC
        RULE_TABLE_UNCONFIRMED_MAGIC_THEN RULE_TABLE_UNCONFIRMED_MAGIC_WHEN RULE_UNTIL
        RUN_INDEX_KEPT RUN_INDEX_NEWER_THAN_CHECKPOINT RUN_INDEX_NEW_FILE RUN_LOAD_LOG_FILES
        RUN_LOGIC_FIRST_UNIT_AHEAD RUN_LOGIC_UNIT_AHEAD RUN_LOG_FILE_BEHIND_END RUN_PARTITIONS_CUT
        RUN_PARTITIONS_INTERNAL RUN_PARTITIONS_KEPT RUN_PARTITIONS_NOT_READ RUN_PARTITIONS_REBUILT
        RUN_PARTITIONS_TO_DELETE RUN_PARTITIONS_USER RUN_PHASE_CHECK RUN_PHASE_LOAD
        RUN_PHASE_PRODUCERS RUN_PHASE_QUEUES RUN_PHASE_READY RUN_PHASE_REPUT RUN_PHASE_SCAN
        RUN_PHASE_SHUTDOWN RUN_PHASE_START_FILE RUN_PHASE_TRUNCATE RUN_PHASE_WALK RUN_QUEUE_END_SET
        RUN_QUEUE_FILE_BEHIND_END RUN_SAME RUN_SCAN_ACCEPTED RUN_SEGMENTS
        RUN_START_NEWER_THAN_CHECKPOINT RUN_START_NO_MESSAGE SAMPLE_AGED_ROCKETMQ_TITLE
        SAMPLE_AGED_ROCKETMQ_WHAT SAMPLE_CLEAN_STOP_TITLE SAMPLE_CLEAN_STOP_WHAT
        SAMPLE_DEFAULT_KAFKA_TITLE SAMPLE_DEFAULT_KAFKA_WHAT SAMPLE_DEFAULT_ROCKETMQ_TITLE
        SAMPLE_DEFAULT_ROCKETMQ_WHAT SAMPLE_FLIPPED_BYTE_TITLE SAMPLE_FLIPPED_BYTE_WHAT
        SAMPLE_HOLE_IN_THE_MIDDLE_TITLE SAMPLE_HOLE_IN_THE_MIDDLE_WHAT SAMPLE_INDEX_LOST_TITLE
        SAMPLE_INDEX_LOST_WHAT SAMPLE_KAFKA_CLEAN_DAMAGED_TITLE SAMPLE_KAFKA_CLEAN_DAMAGED_WHAT
        SAMPLE_KAFKA_INDEX_LOST_TITLE SAMPLE_KAFKA_INDEX_LOST_WHAT SAMPLE_KAFKA_PARTITIONS_TITLE
        SAMPLE_KAFKA_PARTITIONS_WHAT SAMPLE_KAFKA_TORN_TAIL_TITLE SAMPLE_KAFKA_TORN_TAIL_WHAT
        SAMPLE_PREDICT SAMPLE_QUEUES_AHEAD_TITLE SAMPLE_QUEUES_AHEAD_WHAT SAMPLE_QUEUES_BEHIND_TITLE
        SAMPLE_QUEUES_BEHIND_WHAT SAMPLE_REFUSED_TITLE SAMPLE_REFUSED_WHAT SAMPLE_SIZE
        SAMPLE_START_THAT_HANGS_TITLE SAMPLE_START_THAT_HANGS_WHAT SAMPLE_TORN_TAIL_TITLE
        SAMPLE_TORN_TAIL_WHAT SCREEN_APPLY SCREEN_AS_IT_IS SCREEN_BASIS SCREEN_CAUSE SCREEN_FIX
        SCREEN_HAPPENED SCREEN_LOST SCREEN_MORE_COMMANDS SCREEN_MORE_NOTES SCREEN_MORE_WARNINGS
        SCREEN_NEXT SCREEN_NEXT_AGAIN SCREEN_NEXT_CHECK SCREEN_NEXT_EXPORT SCREEN_NEXT_LOSSES
        SCREEN_NEXT_OFFSETS SCREEN_NEXT_PLAN SCREEN_NEXT_REPAIR SCREEN_NOTE SCREEN_OPTIONS
        SCREEN_REDELIVERED SCREEN_RELATED_FINDINGS SCREEN_VERBOSE SCREEN_WARNINGS
        SCRIPT_KEEP_ORIGINAL SCRIPT_LOG_DIRS SCRIPT_REPLACE_ENTRY SCRIPT_SETTINGS SECTION_BROWSE
        SECTION_LAB SECTION_LABEL SECTION_RESULT SELF_CHECK_AND SELF_CHECK_AS_IT_IS SELF_CHECK_AUDIT
        SELF_CHECK_AUDIT_BLOCKS SELF_CHECK_AUDIT_MET SELF_CHECK_AUDIT_SOUND SELF_CHECK_AUDIT_WRONG
        SELF_CHECK_CHECK SELF_CHECK_COST SELF_CHECK_CUT_BYTES SELF_CHECK_CUT_RECORDS SELF_CHECK_ENDS
        SELF_CHECK_HEAD SELF_CHECK_NO_FILE_CHECKSUM SELF_CHECK_READ SELF_CHECK_START
        SELF_CHECK_START_SAYS SELF_CHECK_WHAT_IF SELF_CHECK_WITHOUT SETTINGS_FROM_ASKED
        SETTINGS_FROM_CONF SETTINGS_FROM_DEFAULT SETTINGS_FROM_FILES SETTINGS_HEAD SETTINGS_LEAD
        SETTINGS_OPEN SETTINGS_RELEASE SETTINGS_RELEASE_WHY SETTINGS_RESET SETTINGS_RUN
        SETTINGS_STARTUP_TIME SETTINGS_STARTUP_TIME_DEFAULT SETTINGS_UNSET SETTINGS_VALUE_NONE
        SEVERITY_ERROR SEVERITY_INFO SEVERITY_WARNING SORT_CUT SORT_LAGGING SORT_MOST SORT_NAME
        SORT_REBUILT SPELLINGS_KAFKA_BATCH SPELLINGS_KAFKA_CHECKSUM SPELLINGS_KAFKA_CLEAN_SHUTDOWN
        SPELLINGS_KAFKA_HIGH_WATERMARK SPELLINGS_KAFKA_LOG_END SPELLINGS_KAFKA_OFFSET_INDEX
        SPELLINGS_KAFKA_PRODUCER_SNAPSHOT SPELLINGS_KAFKA_RECOVERY_POINT SPELLINGS_KAFKA_SEGMENT
        SPELLINGS_ROCKETMQ_ABORT SPELLINGS_ROCKETMQ_CHECKPOINT SPELLINGS_ROCKETMQ_COMMITLOG
        SPELLINGS_ROCKETMQ_CRC SPELLINGS_ROCKETMQ_DELAYED SPELLINGS_ROCKETMQ_DISPATCH
        SPELLINGS_ROCKETMQ_INDEX SPELLINGS_ROCKETMQ_INDEX_TIME SPELLINGS_ROCKETMQ_LOGICS_TIME
        SPELLINGS_ROCKETMQ_MAGIC SPELLINGS_ROCKETMQ_PHYSIC_TIME SPELLINGS_ROCKETMQ_PROCESS_OFFSET
        SPELLINGS_ROCKETMQ_QUEUE SPELLINGS_ROCKETMQ_REPUT SPELLINGS_ROCKETMQ_STAND_IN
        SPELLINGS_ROCKETMQ_START_FILE SPELLINGS_ROCKETMQ_UNIT STARTS_K_BOOTSTRAP_DAMAGED
        STARTS_K_BOOTSTRAP_LEVEL STARTS_K_BOOTSTRAP_NO_LEVEL STARTS_K_CLEANER_OFFSETS_CORRUPT
        STARTS_K_HIGH_WATERMARKS_CORRUPT STARTS_K_IDS_MISSING STARTS_K_IDS_NODE
        STARTS_K_IDS_UNREADABLE STARTS_K_LOCK_HELD STARTS_K_METADATA_VERSION
        STARTS_K_ONLY_SNAPSHOT_TORN STARTS_K_SNAPSHOT_TORN STARTS_K_VOTERS_CHANGED
        STARTS_K_ZOOKEEPER_REMOVED STARTS_LOCK_FOLDER STARTS_LOCK_HELD STARTS_MEMBER_EPOCHS_STOP
        STARTS_NOT_FORMATTED STARTS_PORT_NONE STARTS_PORT_TWICE STARTS_SETTING_ESCAPE
        STARTS_SETTING_INVALID STARTS_SETTING_UNMET STARTS_TIMER_LOG_LENGTH
        STARTS_TIMER_WHEEL_LENGTH START_AS_IT_IS START_CHANGED START_CHANGED_SAYS
        STATEMENT_CLEAN_UP_OLD STATEMENT_HAZARD_TIMER_DANGLING STATEMENT_K_HALF_WRITTEN
        STATEMENT_K_LOCK_HELD STATEMENT_K_POSITION_BEHIND_LOG STATEMENT_K_POSITION_CUT_BACK
        STATEMENT_K_STRAYS STATEMENT_LOCK_HELD STATEMENT_PLAN_QUEUES_RESTART
        STATEMENT_POSITIONS_BACKUP STATEMENT_POSITIONS_BACKUP_UNCOUNTED STATEMENT_POSITIONS_BEYOND
        STATEMENT_POSITIONS_BEYOND_AGAIN STATEMENT_TRUNCATED_EARLIER STEPS_CLOSE STEPS_EARLIER
        STEPS_HEAD STEPS_LATER STEPS_OPEN STEPS_TIMES STORY_CLEAN_STOP_HAPPENED
        STORY_CLEAN_STOP_WATCH STORY_CLEAN_STOP_WHY STORY_DEFAULT_KAFKA_HAPPENED
        STORY_DEFAULT_ROCKETMQ_HAPPENED STORY_FLIPPED_BYTE_HAPPENED STORY_FLIPPED_BYTE_WATCH
        STORY_FLIPPED_BYTE_WHY STORY_HAPPENED STORY_HOLE_IN_THE_MIDDLE_HAPPENED
        STORY_HOLE_IN_THE_MIDDLE_WATCH STORY_HOLE_IN_THE_MIDDLE_WHY STORY_INDEX_LOST_HAPPENED
        STORY_INDEX_LOST_WATCH STORY_INDEX_LOST_WHY STORY_KAFKA_CLEAN_DAMAGED_HAPPENED
        STORY_KAFKA_CLEAN_DAMAGED_WATCH STORY_KAFKA_CLEAN_DAMAGED_WHY
        STORY_KAFKA_INDEX_LOST_HAPPENED STORY_KAFKA_INDEX_LOST_WATCH STORY_KAFKA_INDEX_LOST_WHY
        STORY_KAFKA_PARTITIONS_HAPPENED STORY_KAFKA_PARTITIONS_WATCH STORY_KAFKA_PARTITIONS_WHY
        STORY_KAFKA_TORN_TAIL_HAPPENED STORY_KAFKA_TORN_TAIL_WATCH STORY_KAFKA_TORN_TAIL_WHY
        STORY_LABEL STORY_QUEUES_AHEAD_HAPPENED STORY_QUEUES_AHEAD_WATCH STORY_QUEUES_AHEAD_WHY
        STORY_QUEUES_BEHIND_HAPPENED STORY_QUEUES_BEHIND_WATCH STORY_QUEUES_BEHIND_WHY
        STORY_REFUSED_HAPPENED STORY_REFUSED_WATCH STORY_REFUSED_WHY STORY_SHOW
        STORY_START_THAT_HANGS_HAPPENED STORY_START_THAT_HANGS_WATCH STORY_START_THAT_HANGS_WHY
        STORY_TORN_TAIL_HAPPENED STORY_TORN_TAIL_WATCH STORY_TORN_TAIL_WHY STORY_WATCH STORY_WHY
        STRIP_LABEL STRIP_STEPS SUMMARY_AFTER_REPAIR SUMMARY_COPY_NOW SUMMARY_COPY_NOW_NEXT
        SUMMARY_EDITED SUMMARY_LEAD_COPY SUMMARY_LEAD_START SUMMARY_LEAD_UNKNOWN SUMMARY_LEAD_WAIT
        SUMMARY_NO_RESULT SUMMARY_ON_NO_NODE SUMMARY_SAVES SUMMARY_SAVES_ALL SUMMARY_START
        SUMMARY_START_ABORTED SUMMARY_START_BEHIND SUMMARY_START_CHECKPOINT_LATER
        SUMMARY_START_CONDITION SUMMARY_START_CONFIG_ABSENT SUMMARY_START_CONTRADICTION
        SUMMARY_START_DELAY_OFFSET_SKIPPED SUMMARY_START_FILES_PARTIAL
        SUMMARY_START_FILES_PARTITIONS_ABSENT SUMMARY_START_FILES_SEGMENT_ABSENT
        SUMMARY_START_INTERNAL SUMMARY_START_KAFKA SUMMARY_START_K_LOG_ENDS_EARLY
        SUMMARY_START_K_LOG_START_MISSING SUMMARY_START_K_LOST_COMMITS
        SUMMARY_START_K_LOST_REMOTE_METADATA SUMMARY_START_K_LOST_SHARE_STATE
        SUMMARY_START_K_LOST_TRANSACTION_STATE SUMMARY_START_K_SEGMENT_GAP SUMMARY_START_K_WINDOWS
        SUMMARY_START_LOG_EMPTIED SUMMARY_START_LOG_ENDS_BEFORE_INDEX SUMMARY_START_LOG_FILE_NEWER
        SUMMARY_START_LOG_START_MISSING SUMMARY_START_LOSES SUMMARY_START_LOSES_AT_LEAST
        SUMMARY_START_LOSES_KAFKA SUMMARY_START_NODE_AHEAD SUMMARY_START_NODE_BEHIND
        SUMMARY_START_NOTE SUMMARY_START_OFFSETS_WITHOUT_LOG SUMMARY_START_PRECAUTION
        SUMMARY_START_PRECAUTION_KAFKA SUMMARY_START_QUEUE_RESTARTED SUMMARY_START_REFETCHES
        SUMMARY_START_REFETCHES_KAFKA SUMMARY_START_SECOND_STARTUP_FAILS SUMMARY_START_STUCK
        SUMMARY_START_TIMER_SKIPPED SUMMARY_START_TORN SUMMARY_START_TRUNCATED_EARLIER
        SUMMARY_START_UNSIMULATED SUMMARY_UNKNOWN SUMMARY_UNKNOWN_FAILS SUMMARY_UNKNOWN_LOSES
        SUMMARY_UNKNOWN_LOSES_KAFKA SUMMARY_WAIT_ABORTED SUMMARY_WAIT_CONFIGURE
        SUMMARY_WAIT_DELAY_STALLS SUMMARY_WAIT_DISCARDS SUMMARY_WAIT_DISCARDS_AT_LEAST
        SUMMARY_WAIT_DISCARDS_KAFKA SUMMARY_WAIT_DISK_FULL_IN_LOG SUMMARY_WAIT_DISK_WRITE_LIMIT
        SUMMARY_WAIT_EARLY SUMMARY_WAIT_FAILS SUMMARY_WAIT_FAILS_AFTER_TRUNCATING
        SUMMARY_WAIT_FAILS_AFTER_TRUNCATING_KAFKA SUMMARY_WAIT_FOREIGN_DATA
        SUMMARY_WAIT_FROM_REPLICA SUMMARY_WAIT_HANGS SUMMARY_WAIT_HAZARD_TIMER_CIRCLE
        SUMMARY_WAIT_INDEX SUMMARY_WAIT_INTERNAL SUMMARY_WAIT_K_DIRECTORY_NESTED
        SUMMARY_WAIT_K_INNER_LOG_DIRECTORY SUMMARY_WAIT_K_LOST_COMMITS
        SUMMARY_WAIT_K_LOST_REMOTE_METADATA SUMMARY_WAIT_K_LOST_SHARE_STATE
        SUMMARY_WAIT_K_LOST_TRANSACTION_STATE SUMMARY_WAIT_K_METADATA_MISSING
        SUMMARY_WAIT_K_NO_SPACE SUMMARY_WAIT_K_REMOTE_SEGMENTS_UNKNOWN
        SUMMARY_WAIT_K_SHARE_STATE_CUT SUMMARY_WAIT_K_SHARE_STATE_GONE SUMMARY_WAIT_K_TIERED_EPOCHS
        SUMMARY_WAIT_K_TIERED_EPOCHS_LOST SUMMARY_WAIT_K_TIME_INDEX_STALE
        SUMMARY_WAIT_LAST_STARTUP_FAILED SUMMARY_WAIT_LAST_STARTUP_UNEXPLAINED SUMMARY_WAIT_LOSES
        SUMMARY_WAIT_LOSES_AT_LEAST SUMMARY_WAIT_LOSES_KAFKA SUMMARY_WAIT_MEMBER_NAME_DIFFERS
        SUMMARY_WAIT_METADATA SUMMARY_WAIT_MISPLACED_MESSAGES SUMMARY_WAIT_MISSING
        SUMMARY_WAIT_MISSING_AT_LEAST SUMMARY_WAIT_MISSING_KAFKA SUMMARY_WAIT_NEXT_CRASH
        SUMMARY_WAIT_NEXT_CRASH_KAFKA SUMMARY_WAIT_NODES_FORKED SUMMARY_WAIT_NODE_DIVERGED
        SUMMARY_WAIT_POSITIONS_BEYOND SUMMARY_WAIT_POSITIONS_BEYOND_AGAIN
        SUMMARY_WAIT_QUEUE_ENDS_IN_ROCKSDB SUMMARY_WAIT_REDELIVERS SUMMARY_WAIT_RESTORE
        SUMMARY_WAIT_RETENTION SUMMARY_WAIT_SHIFTS SUMMARY_WAIT_SIDE_EFFECTS SUMMARY_WAIT_STUCK
        SUMMARY_WAIT_TIMER_CANNOT_SKIP SUMMARY_WAIT_TIMER_STALLS SUMMARY_WAIT_VERSION
        SUMMARY_WITHOUT_REPAIR TABLE_CUT TABLE_DETAILS TABLE_END TABLE_FATE TABLE_FILE TABLE_FILES
        TABLE_HIDE TABLE_LANE TABLE_LANES TABLE_LOG_OFFSET TABLE_MARK TABLE_MARKS TABLE_MORE
        TABLE_MORE_ROWS TABLE_NOT_KNOWN TABLE_REBUILT TABLE_SHOW TABLE_SIZE TABLE_START TABLE_TITLE
        TABLE_VALUE TABLE_WROTE TALLY_DISPATCH_OUT_OF_ORDER TALLY_DISPATCH_QUEUE_FILE_NOT_MADE
        TALLY_LOGIC_FIRST_UNIT_BELIEVED TALLY_LOGIC_UNIT_AHEAD TALLY_LOGIC_UNIT_EMPTY
        TALLY_TABLE_MIN_OFFSET TERM_KAFKA_BATCH TERM_KAFKA_CHECKSUM TERM_KAFKA_CLEAN_SHUTDOWN
        TERM_KAFKA_HIGH_WATERMARK TERM_KAFKA_LOG_END TERM_KAFKA_OFFSET_INDEX
        TERM_KAFKA_PRODUCER_SNAPSHOT TERM_KAFKA_RECOVERY_POINT TERM_KAFKA_SEGMENT
        TERM_ROCKETMQ_ABORT TERM_ROCKETMQ_CHECKPOINT TERM_ROCKETMQ_COMMITLOG TERM_ROCKETMQ_CRC
        TERM_ROCKETMQ_DELAYED TERM_ROCKETMQ_DISPATCH TERM_ROCKETMQ_INDEX TERM_ROCKETMQ_INDEX_TIME
        TERM_ROCKETMQ_LOGICS_TIME TERM_ROCKETMQ_MAGIC TERM_ROCKETMQ_PHYSIC_TIME
        TERM_ROCKETMQ_PROCESS_OFFSET TERM_ROCKETMQ_QUEUE TERM_ROCKETMQ_REPUT TERM_ROCKETMQ_STAND_IN
        TERM_ROCKETMQ_START_FILE TERM_ROCKETMQ_UNIT TILE_DROPPED TILE_INDEX_LOST TILE_INDEX_REBUILT
        TILE_LOST TILE_LOST_KAFKA TILE_QUEUE_CUT TILE_QUEUE_REBUILT TILE_REFETCHED TILE_UNLISTED
        TILE_UNREAD TILE_VERIFIED TIMELINE_LABEL TIME_NONE TIME_UNKNOWN TITLE_K_COMMITS_CUT
        TITLE_K_GROUPS_NOT_LOADED TITLE_K_GROUPS_NOT_SERVED TITLE_K_POSITIONS_EXPIRE
        TITLE_K_POSITIONS_GONE TITLE_K_POSITION_BEFORE_LOG TITLE_K_POSITION_BEHIND_LOG
        TITLE_K_SHARE_PAST_END TITLE_K_SHARE_STATE_CUT TITLE_K_SHARE_STATE_GONE
        TITLE_K_TRANSACTION_HANGS TITLE_K_TRANSACTION_HOLDS_GROUPS TITLE_POSITIONS_BACKUP
        TITLE_POSITIONS_BACKUP_UNCOUNTED TITLE_POSITIONS_BEYOND TITLE_POSITIONS_BEYOND_AGAIN
        TITLE_POSITIONS_CLEANED TITLE_POSITIONS_CLIENT_IDS TITLE_POSITIONS_DEAD_LETTERS
        TITLE_POSITIONS_DELAYED_TWICE TITLE_POSITIONS_DISK_WAS_FULL
        TITLE_POSITIONS_DISPATCH_STOOD_STILL TITLE_POSITIONS_FILE_DAMAGED TITLE_POSITIONS_IN_ROCKSDB
        TITLE_POSITIONS_NEVER_FLUSHED TITLE_POSITIONS_NONE TITLE_POSITIONS_OLD
        TITLE_POSITIONS_RETRIES_GROW TITLE_POSITIONS_STORE_TYPE_CHANGED TITLE_POSITIONS_TOPICS_GONE
        TITLE_POSITIONS_TOPIC_GONE TITLE_POSITIONS_UNCONFIRMED TITLE_POSITIONS_UNREAD_GOES
        TITLE_QUEUE_REBUILT TO_DO_COMMANDS TO_DO_COPY TO_DO_EXPORT TO_DO_HEAD TO_DO_HEAD_PAST
        TO_DO_KEEP_STOPPED TO_DO_LIST TO_DO_NO_RESTARTS TO_DO_ON_HOST TO_DO_PAST TO_DO_PREVIEW
        TO_DO_SCRIPT TO_DO_TO_NOW TO_DO_WRITE_UP TRACKS_ALL_ROWS TRACKS_AT_CHOSEN TRACKS_AT_DAMAGE
        TRACKS_AT_END TRACKS_BATCH TRACKS_CHECKPOINTS TRACKS_CHOSEN TRACKS_CORRUPT_BYTE
        TRACKS_DAMAGED_BYTES TRACKS_DESTROYED TRACKS_DESTROYED_AT_LEAST
        TRACKS_DESTROYED_AT_LEAST_KAFKA TRACKS_DESTROYED_KAFKA TRACKS_EACH_PARTITION TRACKS_EARLIER
        TRACKS_END TRACKS_ENTIRE_STORE TRACKS_ENTRIES TRACKS_EXPIRES TRACKS_FLIPPED_BIT TRACKS_GROUP
        TRACKS_GROUPS TRACKS_HIGH_WATERMARK TRACKS_HINT TRACKS_INDEXES TRACKS_INDEX_FLUSHED
        TRACKS_INDEX_FLUSHED_SHORT TRACKS_INTACT TRACKS_LABEL TRACKS_LABEL_KAFKA TRACKS_LOG_FLUSHED
        TRACKS_LOG_FLUSHED_SHORT TRACKS_LOG_START TRACKS_MARGIN TRACKS_NEW_END TRACKS_NO_DATA
        TRACKS_NO_MARKER TRACKS_NO_MESSAGE_RECORD TRACKS_NO_MESSAGE_RECORD_KAFKA TRACKS_OFFSET
        TRACKS_OFFSET_KAFKA TRACKS_OPTIONS TRACKS_OTHER_FILES TRACKS_PAST_END TRACKS_PROBLEM
        TRACKS_QUEUES_FLUSHED TRACKS_QUEUES_FLUSHED_SHORT TRACKS_REBUILT TRACKS_RECOVERY_POINT
        TRACKS_SCAN_BEGINS TRACKS_SEARCH_OLD_ENOUGH TRACKS_SEARCH_TOO_NEW TRACKS_SEGMENT
        TRACKS_SKIP_TO TRACKS_SKIP_TO_PICTURE TRACKS_SNAPSHOT TRACKS_SNAPSHOTS TRACKS_TIME
        TRACKS_TORN_WRITE TRACKS_TO_DAMAGE TRACKS_TO_END TRACKS_WILL_LOSE TRACKS_WILL_LOSE_KAFKA
        TRACKS_ZEROS TROUBLE_AGAIN TROUBLE_STORE_STAYS VERDICT_ALL_THERE VERDICT_ALL_THERE_KAFKA
        VERDICT_COLON VERDICT_CUT_ALL_READ VERDICT_CUT_ALL_READ_KAFKA VERDICT_CUT_BYTES_ALL_READ
        VERDICT_CUT_BYTES_ALL_READ_KAFKA VERDICT_CUT_BYTES_UNREAD VERDICT_CUT_BYTES_UNREAD_KAFKA
        VERDICT_CUT_NONE_ALL_READ VERDICT_CUT_NONE_UNREAD VERDICT_CUT_UNREAD
        VERDICT_CUT_UNREAD_KAFKA VERDICT_CUT_ZEROS_ALL_READ VERDICT_CUT_ZEROS_UNREAD
        VERDICT_ENDED_AFTER VERDICT_ENDED_AFTER_CUT VERDICT_ENDED_AFTER_QUEUES VERDICT_FULL_STOP
        VERDICT_HANGS VERDICT_INDEX_REBUILT VERDICT_LIMITED VERDICT_MORE_IN_THE_WAY
        VERDICT_NONE_READ VERDICT_NOTHING_CHECKED VERDICT_NO_LOG VERDICT_QUEUE_CUT
        VERDICT_QUEUE_REBUILT VERDICT_READ_ERROR VERDICT_REFUSED VERDICT_STARTS VERDICT_STARTS_ALONE
        VERDICT_TORN_TOO VERDICT_TORN_TOO_KAFKA VERDICT_UNREADABLE VERDICT_WHY VERSIONS_AGREE
        VERSIONS_COLUMN_LOG VERSIONS_COLUMN_REBUILT VERSIONS_COLUMN_TRUNCATED
        VERSIONS_COLUMN_VERSIONS VERSIONS_DETAILS VERSIONS_DIFFER VERSIONS_DIFFER_AT_LEAST
        VERSIONS_FIRST_DIFFERENCE VERSIONS_LEAD VERSIONS_NOT_COMPARED VERSIONS_OPEN
        VERSIONS_OTHER_STORE VERSIONS_PANEL VERSIONS_SAME VERSIONS_SHOWN WARNING_CLEAN_UP_DISK
        WARNING_CLEAN_UP_FORCED WARNING_CLEAN_UP_OLD WARNING_HAZARD_DELIVERY_TIME
        WARNING_HAZARD_FRONT WARNING_HAZARD_HANG WARNING_HAZARD_HELD_BACK WARNING_HAZARD_INDEX_LOST
        WARNING_HAZARD_LAG_STAYS WARNING_HAZARD_LEFT_OUT WARNING_HAZARD_MISPLACED
        WARNING_HAZARD_NOT_REACHED WARNING_HAZARD_OFFSET_AGAIN WARNING_HAZARD_OTHER_QUEUE_AHEAD
        WARNING_HAZARD_PHANTOM WARNING_HAZARD_QUEUES_DESTROYED WARNING_HAZARD_REFUSED
        WARNING_HAZARD_SKIPPED WARNING_HAZARD_STRANGERS WARNING_HAZARD_TIMER_CIRCLE
        WARNING_HAZARD_TIMER_LOST WARNING_HAZARD_TIMER_PASSED_BY WARNING_HAZARD_TIMER_TWICE
        WARNING_K_HALF_RENAMED WARNING_K_HALF_WRITTEN WARNING_K_LOG_SHORT WARNING_K_METADATA_CUT
        WARNING_K_NOT_HERE WARNING_K_POSITION_BEFORE_LOG WARNING_K_POSITION_BEHIND_LOG
        WARNING_K_RETENTION WARNING_K_TRANSACTION_HANGS WARNING_LOG_HOLE WARNING_POSITIONS_BEYOND
        WARNING_POSITIONS_BEYOND_AGAIN WARNING_POSITIONS_DELAYED_TWICE WARNING_RECOVERY_INTERRUPTED
        WHY_FAULT WHY_HEAD WHY_SOURCE WHY_TALLY WHY_THEN WHY_WHEN WORK_ANSWERING WORK_FINDING
        WORK_OF WORK_START ZOOM_ALL ZOOM_ERROR ZOOM_FIT ZOOM_HEAD ZOOM_IN ZOOM_KIND_BAD
        ZOOM_KIND_BLANK ZOOM_KIND_MESSAGE ZOOM_KIND_TORN ZOOM_KIND_UNKNOWN ZOOM_KIND_ZEROS
        ZOOM_LABEL ZOOM_NONE ZOOM_OUT ZOOM_RECORD ZOOM_STEP ZOOM_UNNAMED ZOOM_WINDOW
    }
    storescope::language::numbers {
        bytes clock format_duration grouped hex lasting offset time time_of_day with_plain_spaces
    }
    storescope::language::obeyed {
        escape_control escape_control_keeping_lines is_control_or_bidi is_obeyed shell_word spelled
        spelled_lines
    }
    storescope::language::sentence {
        Look Sentence Span TextSpan TextStyle fill slots unknown_formats
    }
    storescope::lesson {
        AnswerChoice CONSUMER_OFFSETS_PREFIX Choice FILE Lesson LocalizedText POSITIONS
        SuggestedStoreEdits Try Words control essay figure scene
    } [
        Lesson::answer Lesson::asks_for_positions Lesson::correct_answer
        Lesson::needs_consumer_offsets Lesson::read LocalizedText::in_language LocalizedText::of
    ]
    storescope::lesson::control {
        Control LETTERS SECONDS_PER_MESSAGE clock
    } [
        Control::id Control::is_time Control::range
    ]
    storescope::lesson::essay {
        Essay Row Section Topic lesson_order precedes_checkpoint
    } [
        Essay::ALL Essay::empty_store Essay::id Essay::messages Essay::random_exercise Essay::sample
        Essay::sections Essay::sentence Essay::versions Section::all Section::find
        Section::is_exercise
    ]
    storescope::lesson::figure {
        Answers Figure Frame LogFile Look Message MessageBytes Phrase
    } [
        Look::id
    ]
    storescope::lesson::scene {
        Scene
    } [
        Scene::is_on Scene::parse Scene::state Scene::store_state Scene::value Scene::version
        Scene::with
    ]
    storescope::protocol {
        Answer BUILD CHUNK_ITEMS CapsuleOf CapsuleSummary FoundSoFar InspectedBytes Knowledge
        MAX_PAYLOAD_BYTES MAX_RECORD_FIELDS MOST_CARRIED MOST_OF_A_RECORD Opened OutcomeChunk
        OutcomeDetail PART Part Question Request Response SearchProgress Seen StoreSummary
        TrailingZeroOffsets
    } [
        Answer::save_from Answer::set_download_url Answer::shortened OutcomeChunk::belongs_to
        OutcomeChunk::detail_level OutcomeChunk::merge_into OutcomeChunk::put_into
        OutcomeChunk::split Question::image Question::needs Question::required_snapshot
        Request::from_json
    ]
    storescope::reader {
        Host Reader RequestHandler WorkerHost
    }
    storescope::recovery {
        Change DependsOn Fact Facts Finding Hazard Kind Location Outcome Phase Place Progress Rule
        Severity Step StepKind StepReference Trace action amount checked clean_up difference edit
        fact finding finding_collector foreseen ids lab_action lane log_read losses map matrix
        moments notes outcome own_log own_words partial partition plan release replay result
        retention rule server_log trace versions
    } [
        Fact::as_number Fact::as_text Fact::is_somebodys Fact::is_user_data Fact::one_of Fact::told
        Fact::value Finding::beside Finding::blocks_startup Finding::decisive Finding::is
        Finding::is_beside Finding::is_later Finding::limiting Finding::new Finding::orders_nodes
        Finding::startup_blocker Location::before Location::in_image Location::in_snapshot
        Location::missing Location::whole Outcome::add_retention Outcome::files_mut
        Outcome::has_exportable_truncated_messages Outcome::has_many_files Outcome::hazards
        Outcome::installed_jar Outcome::is_limited Outcome::known_rebuilt_queue_entries
        Outcome::limits Outcome::mark_expiring_files Outcome::of Outcome::queue_coverage
        Outcome::steps_mut Outcome::take_clean_up Outcome::to_json Outcome::was_truncated_earlier
        Rule::is_in Trace::between Trace::portions Trace::split_into_chunks
    ]
    storescope::recovery::action {
        Action AtRisk Chance Kept Message PAGE PowerLossRisk SimulatedMessageSpec
        SimulatedWriteOrFault SurvivingPages UnflushedRange Unforced Until WriteStage Xorshift
        garbage
    } [
        Action::file AtRisk::of Chance::draw Chance::of Message::body_of UnflushedRange::pages
    ]
    storescope::recovery::amount {
        Amount BeforeAfter Moved
    } [
        Amount::NONE Amount::new Amount::unknown
    ]
    storescope::recovery::checked {
        CheckReport CheckTotals Checked Seen
    } [
        CheckReport::above_info CheckReport::incomplete CheckReport::met_by_start CheckReport::new
        CheckReport::of_a_part CheckReport::problem_count
        CheckReport::startup_affecting_problem_count CheckReport::to_json
    ]
    storescope::recovery::clean_up {
        Because CleanUp DeletionReason Goes RetentionForecast ScheduledDeletion
    } [
        CleanUp::add_finding CleanUp::tell
    ]
    storescope::recovery::difference {
        AffectedMessageCount ComparedVerdictField Cost Difference Differs FileDifference FileDiffers
        NOT_KEPT OutcomeDifference Pair StepAlignment UNUSED_MARK compare_verdict_fields compared
        difference verdict verdict_differences
    } [
        ComparedVerdictField::is_different ComparedVerdictField::is_otherwise Difference::left_at
    ]
    storescope::recovery::edit {
        Edit Hex HexBytes apply
    } [
        Edit::delete Edit::path Edit::write_over Hex::read
    ]
    storescope::recovery::fact {
        Fact FactValue Facts Name Told UserDataKind
    }
    storescope::recovery::finding {
        DependsOn Finding FindingRole Hazard Severity StepReference
    }
    storescope::recovery::finding_collector {
        FindingCollector Notes
    } [
        FindingCollector::add FindingCollector::finish
    ]
    storescope::recovery::foreseen {
        Foreseen StartupPreview is_glanced_at preview_file_filter
    } [
        Foreseen::of
    ]
    storescope::recovery::ids {
        CAPSULE_UNUSED CONF_SEVERAL CONF_UNUSED FOLDER_FOR_FILE K_LOCK_HELD LOCK_HELD LOOSE_PLACED
        LOOSE_UNPLACED LOSSES_UNREAD MANY_FILES NAMES_AMBIGUOUS NAMES_OF_ANOTHER NAMES_UNREADABLE
        NOT_A_STORE OWNERS_UNKNOWN PLAN_IF_FOLLOWER PLAN_IF_SLAVE PLAN_MUST_LEAD
        PLAN_NEEDS_CONTROLLERS PLAN_NEEDS_LEADER PLAN_NEEDS_MASTER SERVER_LOG_DAMAGED
        SETTING_IGNORED SETTING_TOPIC_UNKNOWN UNLISTED_ASIDE dump_markers node_roles version_sources
    }
    storescope::recovery::ids::dump_markers {
        BLANK END LOG
    }
    storescope::recovery::ids::node_roles {
        ONLY_COPY
    }
    storescope::recovery::ids::version_sources {
        ASSUMED NARROWED
    }
    storescope::recovery::lab_action {
        Action AtRisk Chance Kept Message PAGE PowerLossRisk SimulatedMessageSpec
        SimulatedWriteOrFault SurvivingPages UnflushedRange Unforced Until WriteStage Xorshift
        garbage
    }
    storescope::recovery::lane {
        Lane LaneKind
    }
    storescope::recovery::log_read {
        LogRange LogRead ScannedRanges
    } [
        LogRead::add LogRead::furthest LogRead::has_verified LogRead::iter LogRead::since
        LogRead::within
    ]
    storescope::recovery::losses {
        Evidence Loss LossCount LossEvidence LossFate LossKind Slot
    } [
        Evidence::as_str Evidence::word Loss::bare Loss::each Loss::is_lost_user_message
        Loss::is_user_message Loss::messages Loss::part LossCount::add LossCount::count_for_fate
        LossCount::lost LossCount::lost_user_messages LossCount::of
        LossCount::permanently_lost_user_messages LossCount::refetched_user_messages
        LossCount::unconsumed LossFate::ALL LossFate::as_str LossFate::is_loss LossFate::word
        LossKind::as_str Slot::of Slot::offset Slot::queue_number
    ]
    storescope::recovery::map {
        EntryLogRange FileNow FileState Lane LaneKind LaneNow LaneState LogRange MapFile MapNow
        RebuiltAndTruncatedCounts StoreMap StoreStateAtStep Stretch Sums
    } [
        MapNow::apply MapNow::complete MapNow::kind_of MapNow::replay StoreMap::as_found
        StoreMap::at StoreMap::with_log
    ]
    storescope::recovery::matrix {
        Line Proof ReleaseTestResult TestedRelease lines parse_release_test_table
    }
    storescope::recovery::moments {
        Moment MomentRecorder Moments RunOfMessages Stretch SubStep SubStepRange SubStepRecorder
        SubSteps
    } [
        MomentRecorder::finish MomentRecorder::moved MomentRecorder::new MomentRecorder::read
        MomentRecorder::record MomentRecorder::tell Moments::at RunOfMessages::of
    ]
    storescope::recovery::notes {
        FindingCollector Notes
    }
    storescope::recovery::outcome {
        AffectedMessageCount AlternativeReleases Amount BeforeAfter BrokerInfo BrokerUsed Candidate
        ComparedVerdictField Cost Counts Differs End EndKind EntryCounts Family Fate FileFate Holds
        LARGE_LOG_BYTES Ledger LogEntryKind Moved OptionsUsed Outcome SCHEMA SettingSource Source
        Stage StageName StartupEnd StateTree UNASKED_BYTES
    } [
        BrokerUsed::asked_as BrokerUsed::display_name BrokerUsed::has_partitions
        BrokerUsed::has_records BrokerUsed::named BrokerUsed::new BrokerUsed::release_option
        BrokerUsed::stand_in Counts::rebuilt End::fails End::gets_ready End::is_loaded
        End::is_locked_out End::refused_by End::started End::without_verdict Ledger::read_bytes
        OptionsUsed::as_asked OptionsUsed::settings_as_strings
    ]
    storescope::recovery::own_log {
        Held HeldLog Line LineMatch LogCatalog LogEvent LogTemplate MatchedLine Memory PASTED_FILE
        PastEventLogPattern PendingLogLines RecoveryLogMarkers Row Says ServerLogCheck Waiting
        compare_server_log explain fill fill_template hold
    }
    storescope::recovery::own_log::explain {
        ExplainedLine LogExplanation LoggedNode LoggedStartup Relevance
    } [
        ExplainedLine::is_unknown ExplainedLine::needs_attention LogExplanation::needs_attention
    ]
    storescope::recovery::own_words {
        NameOrigin TOPICS Whose all_in classify_path_components is_broker_defined_path parts
    }
    storescope::recovery::partial {
        Absence MissingLogFilesCause limit_of partial_log_finding
    } [
        Absence::limit
    ]
    storescope::recovery::partition {
        PartitionFate PartitionVerdict Verdict sort_worst_first worst_first
    } [
        PartitionFate::cut_bytes PartitionVerdict::ALL PartitionVerdict::as_str
        PartitionVerdict::word
    ]
    storescope::recovery::plan {
        Expected ExpectedPlanResult ManualPrerequisite NEVER_READY Plan Remedy Repair
    } [
        Expected::blocking Expected::decoder_failures Expected::lost Expected::user_lost
        Plan::is_as_it_is Plan::is_served Plan::is_unrepaired Plan::needs_a_backup Plan::steps
        Remedy::new
    ]
    storescope::recovery::release {
        ActiveRules BadRelease Bound Courses DetectedVersion InForce Known Narrowed Release
        ReleaseGroups ReleaseRuleSet Row RuleSetVersions Sign VersionBound VersionHint
    } [
        ActiveRules::has ActiveRules::whole ActiveRules::with_all_rules_enabled ActiveRules::without
    ]
    storescope::recovery::replay {
        fact lane map reserved_names rule scanned_ranges sub_steps trace
    }
    storescope::recovery::replay::fact {
        Fact FactValue Facts Name Told UserDataKind
    }
    storescope::recovery::replay::lane {
        Lane LaneKind
    }
    storescope::recovery::replay::map {
        EntryLogRange FileNow FileState Lane LaneKind LaneNow LaneState LogRange MapFile MapNow
        RebuiltAndTruncatedCounts StoreMap StoreStateAtStep Stretch Sums
    }
    storescope::recovery::replay::reserved_names {
        NameOrigin TOPICS Whose all_in classify_path_components is_broker_defined_path parts
    }
    storescope::recovery::replay::rule {
        Cited Fault Kind Number Phase Rule RuleCitation StepKind UpstreamBug VersionNumber first_of
        first_version_in_line is_between last_of last_version_in_line
    } [
        Cited::fault_of
    ]
    storescope::recovery::replay::scanned_ranges {
        LogRange LogRead ScannedRanges
    }
    storescope::recovery::replay::sub_steps {
        Moment MomentRecorder Moments RunOfMessages Stretch SubStep SubStepRange SubStepRecorder
        SubSteps
    }
    storescope::recovery::replay::trace {
        Change Fact Facts Image LaneEnd LaneMove Level Location LogLevel LogLine Mark Named Place
        Recorder RedactableName RuleId Step StoreSnapshotPoint Trace TraceRecorder
    } [
        LaneEnd::EMPTY Level::as_str Level::word Mark::is_time Mark::new
        Recorder::append_log_to_last_step Recorder::finish Recorder::printed_last Recorder::run
        Recorder::step Recorder::step_with_log Recorder::steps
    ]
    storescope::recovery::result {
        advice amount basis check_report claim coverage damage destruction difference effects losses
        missed outcome partial_log partition plan preview
    }
    storescope::recovery::result::advice {
        Advice AdvisedAction Problem StatedLoss StatedProblem StatedStep
    } [
        Advice::has_broken_claim AdvisedAction::as_str AdvisedAction::of
    ]
    storescope::recovery::result::amount {
        Amount BeforeAfter Moved
    }
    storescope::recovery::result::basis {
        Basis Premise PremiseState StatedPremise Subject
    } [
        Basis::depends_on Basis::of Basis::premises Premise::is_settled Premise::new
        Premise::with_facts
    ]
    storescope::recovery::result::check_report {
        CheckReport CheckTotals Checked Seen
    }
    storescope::recovery::result::claim {
        Claim ClaimState ClaimSubject StatedClaim
    } [
        Claim::explained Claim::new
    ]
    storescope::recovery::result::coverage {
        QueueCoverage
    } [
        QueueCoverage::facts QueueCoverage::total
    ]
    storescope::recovery::result::damage {
        DamageKind NamedDamage RecordInspection
    }
    storescope::recovery::result::destruction {
        Deletion Destruction DestructionRules
    } [
        Destruction::is_empty Destruction::token
    ]
    storescope::recovery::result::difference {
        AffectedMessageCount ComparedVerdictField Cost Difference Differs FileDifference FileDiffers
        NOT_KEPT OutcomeDifference Pair StepAlignment UNUSED_MARK compare_verdict_fields compared
        difference verdict verdict_differences
    }
    storescope::recovery::result::effects {
        StartupSideEffects
    } [
        StartupSideEffects::transactions_affected
    ]
    storescope::recovery::result::losses {
        Evidence Loss LossCount LossEvidence LossFate LossKind Slot
    }
    storescope::recovery::result::missed {
        MissedMessages
    }
    storescope::recovery::result::outcome {
        AffectedMessageCount AlternativeReleases Amount BeforeAfter BrokerInfo BrokerUsed Candidate
        ComparedVerdictField Cost Counts Differs End EndKind EntryCounts Family Fate FileFate Holds
        LARGE_LOG_BYTES Ledger LogEntryKind Moved OptionsUsed Outcome SCHEMA SettingSource Source
        Stage StageName StartupEnd StateTree UNASKED_BYTES
    }
    storescope::recovery::result::partial_log {
        Absence MissingLogFilesCause limit_of partial_log_finding
    }
    storescope::recovery::result::partition {
        PartitionFate PartitionVerdict Verdict sort_worst_first worst_first
    }
    storescope::recovery::result::plan {
        Expected ExpectedPlanResult ManualPrerequisite NEVER_READY Plan Remedy Repair
    }
    storescope::recovery::result::preview {
        Foreseen StartupPreview is_glanced_at preview_file_filter
    }
    storescope::recovery::retention {
        Because CleanUp DeletionReason Goes RetentionForecast ScheduledDeletion
    }
    storescope::recovery::rule {
        Cited Fault Kind Number Phase Rule RuleCitation StepKind UpstreamBug VersionNumber first_of
        first_version_in_line is_between last_of last_version_in_line
    }
    storescope::recovery::server_log {
        Held HeldLog Line LineMatch LogCatalog LogEvent LogTemplate MatchedLine Memory PASTED_FILE
        PastEventLogPattern PendingLogLines RecoveryLogMarkers Row Says ServerLogCheck Waiting
        compare_server_log explain fill fill_template hold
    }
    storescope::recovery::server_log::explain {
        ExplainedLine LogExplanation LoggedNode LoggedStartup Relevance
    }
    storescope::recovery::trace {
        Change Fact Facts Image LaneEnd LaneMove Level Location LogLevel LogLine Mark Named Place
        Recorder RedactableName RuleId Step StoreSnapshotPoint Trace TraceRecorder
    }
    storescope::recovery::versions {
        matrix release
    }
    storescope::recovery::versions::matrix {
        Line Proof ReleaseTestResult TestedRelease lines parse_release_test_table
    }
    storescope::recovery::versions::release {
        ActiveRules BadRelease Bound Courses DetectedVersion InForce Known Narrowed Release
        ReleaseGroups ReleaseRuleSet Row RuleSetVersions Sign VersionBound VersionHint
    }
    storescope::report {
        Figure Format PictureOptions ReportOptions Wanted aftermath consequences inputs loss_export
        loss_lines report report_with_figures saved_picture script timeline_svg
    } [
        Format::from_file_name Format::of
    ]
    storescope::report::aftermath {
        AuthorNotes Words
    } [
        AuthorNotes::said AuthorNotes::sections
    ]
    storescope::report::consequences {
        AuthorNotes Words
    }
    storescope::report::inputs {
        Input InputFile all checksum_files digest is_read is_used_by_recovery
    }
    storescope::report::loss_export {
        ExportFormat Lines spreadsheet_row
    } [
        ExportFormat::format_notice_line ExportFormat::head ExportFormat::row
    ]
    storescope::report::loss_lines {
        ExportFormat Lines spreadsheet_row
    }
    storescope::report::script {
        FILE Script properties_escapes script script_for_layout write_script_zip zip
    } [
        Script::with_notice
    ]
    storescope::rocketmq {
        CONFIRM_OFFSET FAMILY INDEX_MSG_TIMESTAMP LOGICS_MSG_TIMESTAMP MAX_OFFSET
        MAX_PHY_OFFSET_OF_CONSUME_QUEUE MIN_OFFSET PHYSIC_MSG_TIMESTAMP PROCESS_OFFSET
        REPUT_FROM_OFFSET RocketMq account analysis beside broker_conf check check_message
        consumer_offsets contents delay_levels dispatch_request entries format inspect layout
        log_roots look_up messages moments narrow open options place_loose positions recover_without
        reject release remedies repairs rules start startup timer validate writing
    }
    storescope::rocketmq::account {
        foresee glance losses moments preview preview_from_listing record_playback_sub_steps
        recover_without simulate_startup
    }
    storescope::rocketmq::account::losses {
        Misplaced MisplacedRecord losses misplaced
    }
    storescope::rocketmq::analysis {
        foresee glance losses moments preview preview_from_listing record_playback_sub_steps
        recover_without simulate_startup
    }
    storescope::rocketmq::analysis::losses {
        Misplaced MisplacedRecord losses misplaced
    }
    storescope::rocketmq::beside {
        AuxiliaryStore Beside dledger_has_entries findings queues_are_in_rocksdb
    } [
        AuxiliaryStore::from_path AuxiliaryStore::id AuxiliaryStore::of AuxiliaryStore::word
    ]
    storescope::rocketmq::broker_conf {
        BrokerConf find properties read
    }
    storescope::rocketmq::check {
        validate
    }
    storescope::rocketmq::check_message {
        Bad BrokerCopyBufferSize Buffer Check Checked InvalidRecord NeedMore RecordCheckOptions
        RecordCheckResult SCHEDULE_TOPIC check_message
    } [
        BrokerCopyBufferSize::KEPT BrokerCopyBufferSize::OF_EACH_RECORD
        BrokerCopyBufferSize::PER_RECORD BrokerCopyBufferSize::REUSED BrokerCopyBufferSize::forget
        BrokerCopyBufferSize::grow_for BrokerCopyBufferSize::keep BrokerCopyBufferSize::reset
    ]
    storescope::rocketmq::consumer_offsets {
        analyse_offsets delivered_twice from_offsets_file of_file positions tables
    }
    storescope::rocketmq::consumer_offsets::tables {
        CommittedOffsets ConfigTables Positions Tables Topic TopicQueueCounts
        parse_committed_offsets positions
    } [
        ConfigTables::of
    ]
    storescope::rocketmq::contents {
        entries inspect look_up messages
    }
    storescope::rocketmq::contents::entries {
        each entry_list for_each_row list list_of
    }
    storescope::rocketmq::contents::inspect {
        fields options_of records settings_of
    }
    storescope::rocketmq::contents::look_up {
        look_up pull
    }
    storescope::rocketmq::contents::messages {
        dump each for_each_message open read_message_details search
    }
    storescope::rocketmq::delay_levels {
        DelayLevels
    } [
        DelayLevels::NONE DelayLevels::deliver_at DelayLevels::max_level DelayLevels::parse
        DelayLevels::parse_front DelayLevels::parse_until_error
    ]
    storescope::rocketmq::dispatch_request {
        DispatchProperties DispatchRequest Properties belongs_to_a_queue
    } [
        DispatchProperties::has_delay DispatchProperties::keys DispatchProperties::keys_as_given
        DispatchProperties::tags DispatchProperties::tags_code DispatchProperties::uniq_key
        DispatchRequest::properties DispatchRequest::topic
    ]
    storescope::rocketmq::entries {
        each entry_list for_each_row list list_of
    }
    storescope::rocketmq::format {
        auxiliary batch_queue beside broker_identity checkpoint consume_queue dledger epoch_file
        fastjson index_file index_geometry layout message queue_ext rocksdb_queue timer
    }
    storescope::rocketmq::format::auxiliary {
        AuxiliaryStore Beside dledger_has_entries queues_are_in_rocksdb
    }
    storescope::rocketmq::format::batch_queue {
        BatchUnit UNIT parse_batch_queue_entry unit
    } [
        BatchUnit::is_written
    ]
    storescope::rocketmq::format::beside {
        AuxiliaryStore Beside dledger_has_entries queues_are_in_rocksdb
    }
    storescope::rocketmq::format::broker_identity {
        BrokerIdentity Identity identity parse_identity
    }
    storescope::rocketmq::format::checkpoint {
        Checkpoint FILE_SIZE checkpoint parse_checkpoint
    } [
        Checkpoint::min_timestamp Checkpoint::min_timestamp_index Checkpoint::to_bytes
    ]
    storescope::rocketmq::format::consume_queue {
        UNIT UNIT_U64 Unit parse_queue_entry unit
    } [
        Unit::BLANK Unit::end Unit::is_one Unit::is_valid Unit::to_bytes
    ]
    storescope::rocketmq::format::dledger {
        BODY_AT CHECKPOINT DATA Entry EntryHeader FILLER_MAGIC HEADER INDEX MAGIC UNIT end_by_unit
        entry entry_end_from_index_record header header_or_padding_len is_filler own_bytes
        parse_entry_header parse_valid_entry_header
    } [
        Entry::adds_up Entry::has_consistent_size Entry::total_size Entry::unit Entry::whole_size
    ]
    storescope::rocketmq::format::epoch_file {
        Bad EpochFileError epochs parse_epochs
    }
    storescope::rocketmq::format::fastjson {
        parse read salvage
    }
    storescope::rocketmq::format::index_file {
        ENTRY Entry HEADER Header IndexEntry IndexHeader SLOT entry entry_at header header_of
        key_hash parse_entry parse_header read_header slot_at
    } [
        Entry::to_bytes Header::count Header::entries Header::to_bytes
    ]
    storescope::rocketmq::format::index_geometry {
        geometry_of infer_slot_and_entry_counts
    }
    storescope::rocketmq::format::layout {
        ABORT CLIENT_OFFSETS COMPACTION_LOG COMPACTION_QUEUE CONSUMER_OFFSETS DELAY_OFFSETS EPOCHS
        FILTERS FileRole GROUPS IDENTITY Layout ORDER_INFO QUEUE_MAPPING QueueKey Role TOPICS
        abort_backup_file abort_file checkpoint_file commit_log_dir config_dir consume_queue_dir
        delay_offset_file dledger_dir dledger_has_entries extension_dir file_name index_dir is_read
        is_root lock_file log_dir queues_are_in_rocksdb
    } [
        FileRole::id FileRole::word Layout::files Layout::of Layout::role QueueKey::extension_folder
        QueueKey::folder QueueKey::label
    ]
    storescope::rocketmq::format::message {
        BLANK_MAGIC Broken Frame Head Host MAGIC_AT MESSAGE_MAGIC MESSAGE_MAGIC_V2 MessageVersion
        PHYSICAL_OFFSET_AT Properties PropertyIter QUEUE_OFFSET_AT RecordHeaderAndBody
        RecordParseError SYS_FLAG_AT Tail TopicAndProperties Transaction Version born_host_len
        decode_text expected_length find_magic find_next_record frame has_v6_host head head_by
        host_flags is_compressed is_repair_filler is_stand_in next_begin parse_head_for_release
        parse_header_and_body parse_size_and_magic parse_topic_and_properties properties
        store_host_len store_timestamp_at tail text transaction
    } [
        Host::address Host::port MessageVersion::from_magic MessageVersion::is_message
        MessageVersion::of
    ]
    storescope::rocketmq::format::queue_ext {
        ExtUnit FILE_END HEADER address extension_offset_from_tags_code parse_extension_entry
        tags_code_for unit
    } [
        ExtUnit::bytes_read ExtUnit::header ExtUnit::plain
    ]
    storescope::rocketmq::format::rocksdb_queue {
        FOLDERS OFFSETS Offset OffsetRecord PhyAndCqOffset UNITS end_key offset parse_offset_record
        parse_queue_entry_key unit_key unit_of
    }
    storescope::rocketmq::format::timer {
        BLANK_MAGIC Checkpoint LOG_RECORD LogRecord MAGIC_DELETE MAGIC_ROLL SLOT Slot
        TimerCheckpoint TimerLogRecord WHEEL_LENGTH WheelSlot checkpoint log_record parse_checkpoint
        parse_log_record parse_slot slot
    } [
        LogRecord::bytes LogRecord::due LogRecord::is_good
    ]
    storescope::rocketmq::inspect {
        fields options_of records settings_of
    }
    storescope::rocketmq::layout {
        ABORT CLIENT_OFFSETS COMPACTION_LOG COMPACTION_QUEUE CONSUMER_OFFSETS DELAY_OFFSETS EPOCHS
        FILTERS FileRole GROUPS IDENTITY Layout ORDER_INFO QUEUE_MAPPING QueueKey Role TOPICS
        abort_backup_file abort_file checkpoint_file commit_log_dir config_dir consume_queue_dir
        delay_offset_file dledger_dir dledger_has_entries extension_dir file_name index_dir is_read
        is_root lock_file log_dir queues_are_in_rocksdb
    }
    storescope::rocketmq::log_roots {
        SETTING join merge_log_folders pick_store_root root_of
    }
    storescope::rocketmq::look_up {
        look_up pull
    }
    storescope::rocketmq::messages {
        dump each for_each_message open read_message_details search
    }
    storescope::rocketmq::narrow {
        detect_version narrow
    }
    storescope::rocketmq::open {
        auxiliary beside broker_conf client_offsets detect_version log_roots loose_files narrow
        parts place_loose
    }
    storescope::rocketmq::open::auxiliary {
        findings timer_not_followed timer_unsupported_reason
    }
    storescope::rocketmq::open::beside {
        findings timer_not_followed timer_unsupported_reason
    }
    storescope::rocketmq::open::broker_conf {
        find read
    }
    storescope::rocketmq::open::client_offsets {
        bring import_client_offsets
    }
    storescope::rocketmq::open::detect_version {
        detect_version narrow
    }
    storescope::rocketmq::open::log_roots {
        join merge_log_folders pick_store_root root_of
    }
    storescope::rocketmq::open::loose_files {
        place sort_files_into_store_layout
    }
    storescope::rocketmq::open::narrow {
        detect_version narrow
    }
    storescope::rocketmq::open::parts {
        finding_applies_without_queues holds_without_queues missing paths_omitted_from_input
    }
    storescope::rocketmq::open::place_loose {
        place sort_files_into_store_layout
    }
    storescope::rocketmq::options {
        BadSetting CLEAN_UP COMPACTION Chosen Compaction CompactionOptions DOUBLE_WRITE DoubleWrite
        DoubleWriteOptions EXTENSION EXTENSION_SIZE FORMS LOG_FOLDERS NOT_FOLLOWED OF_QUEUES Options
        PORTS PREFERRED_QUEUES QUEUE_SETTINGS RETENTION_SETTINGS ResolvedOptions SETTINGS
        STORAGE_MODE_SETTINGS Settings TIMER Timer TimerOptions UNSIMULATED_SETTINGS choose
        index_size resolve_options
    } [
        Compaction::file_sizes Options::disk_marks Options::disk_usage_thresholds
        Options::follows_double_write Options::has_rocksdb_queues Options::index_file_size
        Options::max_recovery_files Options::most_files_back Options::reads_copy Options::rules
        Options::simulates_double_write Options::waits_for_role Options::writes_twice
    ]
    storescope::rocketmq::place_loose {
        place sort_files_into_store_layout
    }
    storescope::rocketmq::positions {
        analyse_offsets delivered_twice from_offsets_file of_file positions tables
    }
    storescope::rocketmq::positions::tables {
        CommittedOffsets ConfigTables Positions Tables Topic TopicQueueCounts
        parse_committed_offsets positions
    }
    storescope::rocketmq::reject {
        Reject RejectReason
    } [
        Reject::rule
    ]
    storescope::rocketmq::release {
        BROKER_INFO CleanShutdownScanStart Config ConfigFilePolicy ConfirmOffset
        CrashRecoveryScanStart DelayLevelsLoadPhase DelayLevelsRead FAMILY Known MatchTest
        MinOffsetSearch NormalDispatch NormalStart Policy QueueEnd Release ReputStart
        SupportedRelease Truncation TruncationOrder
    } [
        Known::policy
    ]
    storescope::rocketmq::remedies {
        files_to_restore needed propose_repairs remedies repairs_for_faster_startup required_repair
        shortcuts to_put_back
    }
    storescope::rocketmq::repairs {
        files_to_restore needed propose_repairs remedies repairs_for_faster_startup required_repair
        shortcuts to_put_back
    }
    storescope::rocketmq::rules {
        ABORT_ABSENT ABORT_BACKED_UP ABORT_MADE ABORT_PRESENT ALL ActiveRules CHECKPOINT_MISSING
        CHECKPOINT_READ CHECKPOINT_UNREADABLE CHECK_BLANK CHECK_BODY_CRC CHECK_DELAY_LEVEL
        CHECK_DUP_INFO CHECK_HUGE_SIZE CHECK_INNER_BATCH CHECK_LENGTHS CHECK_MAGIC
        CHECK_NEGATIVE_FIRST CHECK_NEGATIVE_SIZE CHECK_OFFSET_FIELD CHECK_PART CHECK_PROPERTY_CRC
        CHECK_PROPERTY_CRC_MISSING CHECK_PROPERTY_CRC_ZERO CHECK_REMAINING CHECK_TOPIC_OF_TWO_BYTES
        CHECK_UNDERFLOW CHECK_V6_HOSTS CHECK_ZEROS COMPACTION_ALONE COMPACTION_LOADED
        COMPACTION_NAME COMPACTION_PASSED CONFIG CONFIRM_BOUNDED CONFIRM_LAST COPY_ANEW COPY_APART
        COPY_BEHIND COPY_CUT COPY_DAMAGED COPY_DISPATCH_FROM COPY_EMPTY COPY_LEFT_BEHIND COPY_OPENED
        COPY_PUT COPY_TOO_FAR DELAY_LEVELS DELAY_OFFSETS DELAY_OFFSETS_BAK DELAY_QUEUES
        DISPATCH_DELIVER_TIME DISPATCH_NEW_FILE DISPATCH_NO_FILE DISPATCH_OUT_OF_ORDER
        DISPATCH_PLACE_TAKEN DISPATCH_PRE_BLANK DISPATCH_QUEUED DISPATCH_REPEATED
        DISPATCH_TRANSACTION DLEDGER_AGAIN DLEDGER_BAD DLEDGER_CHECKPOINT DLEDGER_COMMITTED
        DLEDGER_ENTRIES DLEDGER_FILES DLEDGER_HOLE DLEDGER_INDEX DLEDGER_LEADER DLEDGER_LENGTH
        DLEDGER_NAME DLEDGER_NO_UNIT DLEDGER_QUEUES_LEFT DLEDGER_QUEUES_SHORT DLEDGER_REPUT_FROM
        DLEDGER_SKIPPED DLEDGER_START DLEDGER_STUCK DLEDGER_TOO_FAR EXTENSION_CUT EXTENSION_END
        EXTENSION_FRONT EXTENSION_LENGTH EXTENSION_OVERRUN EXTENSION_PUT FIRST_DELAY_LEVELS
        FIRST_DELAY_OFFSETS FIRST_DELAY_OFFSETS_BAK INDEX_COUNT INDEX_DESTROYED INDEX_FOLDER
        INDEX_FOLDER_REFUSED INDEX_KEPT INDEX_NAME INDEX_NEW_FILE INDEX_OFF INDEX_PUT INDEX_REPEATED
        INDEX_RESIZED INDEX_ROLLBACK INDEX_SLOT INDEX_TAGS INDEX_TIME InForce LOGIC_DIRTY
        LOGIC_ENDLESS LOGIC_FIRST_DIRTY LOGIC_FIRST_KEPT LOGIC_GOES_TOO LOGIC_UNIT_BAD
        LOGIC_UNIT_DIRTY LOG_CUT LOG_EMPTY_LAST LOG_FILES LOG_FILE_BEHIND LOG_FOLDER LOG_LENGTH
        LOG_NAME LOG_REST_PASSED MADE_MASTER MASTER_CUTS MIN_OFFSET MIN_OFFSET_EMPTY
        MIN_OFFSET_EMPTY_FILE MIN_OFFSET_HALVES MIN_OFFSET_NONE MIN_OFFSET_PASSED MIN_OFFSET_STANDS
        NO_LOG NO_LOG_QUEUES_KEPT PROCESS_OFFSET QUEUE_CUT QUEUE_END QUEUE_FILES QUEUE_FILE_BEHIND
        QUEUE_FOLDER QUEUE_LAST_THREE QUEUE_LENGTH QUEUE_NAME QUEUE_REST_PASSED QUEUE_TABLE
        REPUT_BLANK REPUT_CAUGHT_UP REPUT_DIES REPUT_DISPATCHED REPUT_DUPLICATION REPUT_FROM
        REPUT_FROM_CONFIRM REPUT_FROM_END REPUT_NO_DATA REPUT_ROUND REPUT_SKIPPED_ONE
        REPUT_SKIPPED_REST ROCKSDB_BEHIND ROCKSDB_CUT ROCKSDB_CUT_FAILS ROCKSDB_DAMAGED
        ROCKSDB_MATCHED ROCKSDB_MIN ROCKSDB_NOT_CUT ROCKSDB_PUT ROCKSDB_QUEUES SCAN_ACCEPTED
        SCAN_BEHIND_QUEUES SCAN_DUPLICATION SCAN_END SCAN_NEXT_FILE SCAN_OVER SCAN_UNCONFIRMED
        START_FILE_AT_QUEUES START_FIRST START_FIRST_BAD START_INDEX_NEWER START_INDEX_SAFE
        START_LIMIT START_LOGICS_NEWER START_MATCHED START_NEWER START_NO_MAGIC START_NO_TIME
        START_OFFSET_BEHIND START_OFFSET_MATCHED START_THIRD_LAST UNCONFIRMED_COUNTED
        UNCONFIRMED_MAGIC
    }
    storescope::rocketmq::start {
        CONFIRM_OFFSET INDEX_MSG_TIMESTAMP LOGICS_MSG_TIMESTAMP MAX_OFFSET
        MAX_PHY_OFFSET_OF_CONSUME_QUEUE MIN_OFFSET PHYSIC_MSG_TIMESTAMP PROCESS_OFFSET
        REPUT_FROM_OFFSET TIMER_TOPIC check_message config delay_levels dispatch_request membership
        metadata record reject
    }
    storescope::rocketmq::start::check_message {
        Bad BrokerCopyBufferSize Buffer Check Checked InvalidRecord NeedMore RecordCheckOptions
        RecordCheckResult SCHEDULE_TOPIC check_message
    }
    storescope::rocketmq::start::config {
        Loaded LoadedConfig damaged load load_one not_read read_text text unparsable_config_findings
        unsupported_metadata_dir
    }
    storescope::rocketmq::start::delay_levels {
        DelayLevels
    }
    storescope::rocketmq::start::dispatch_request {
        DispatchProperties DispatchRequest Properties belongs_to_a_queue
    }
    storescope::rocketmq::start::membership {
        Claim EpochLoadResult EpochsRead RegistrationState read_epochs read_identity
    }
    storescope::rocketmq::start::metadata {
        config membership
    }
    storescope::rocketmq::start::metadata::config {
        Loaded LoadedConfig damaged load load_one not_read read_text text unparsable_config_findings
        unsupported_metadata_dir
    }
    storescope::rocketmq::start::metadata::membership {
        Claim EpochLoadResult EpochsRead RegistrationState read_epochs read_identity
    }
    storescope::rocketmq::start::record {
        check_message delay_levels dispatch_request reject
    }
    storescope::rocketmq::start::record::check_message {
        Bad BrokerCopyBufferSize Buffer Check Checked InvalidRecord NeedMore RecordCheckOptions
        RecordCheckResult SCHEDULE_TOPIC check_message
    }
    storescope::rocketmq::start::record::delay_levels {
        DelayLevels
    }
    storescope::rocketmq::start::record::dispatch_request {
        DispatchProperties DispatchRequest Properties belongs_to_a_queue
    }
    storescope::rocketmq::start::record::reject {
        Reject RejectReason
    }
    storescope::rocketmq::start::reject {
        Reject RejectReason
    }
    storescope::rocketmq::startup {
        CONFIRM_OFFSET INDEX_MSG_TIMESTAMP LOGICS_MSG_TIMESTAMP MAX_OFFSET
        MAX_PHY_OFFSET_OF_CONSUME_QUEUE MIN_OFFSET PHYSIC_MSG_TIMESTAMP PROCESS_OFFSET
        REPUT_FROM_OFFSET TIMER_TOPIC check_message config delay_levels dispatch_request membership
        metadata record reject
    }
    storescope::rocketmq::startup::check_message {
        Bad BrokerCopyBufferSize Buffer Check Checked InvalidRecord NeedMore RecordCheckOptions
        RecordCheckResult SCHEDULE_TOPIC check_message
    }
    storescope::rocketmq::startup::config {
        Loaded LoadedConfig damaged load load_one not_read read_text text unparsable_config_findings
        unsupported_metadata_dir
    }
    storescope::rocketmq::startup::delay_levels {
        DelayLevels
    }
    storescope::rocketmq::startup::dispatch_request {
        DispatchProperties DispatchRequest Properties belongs_to_a_queue
    }
    storescope::rocketmq::startup::membership {
        Claim EpochLoadResult EpochsRead RegistrationState read_epochs read_identity
    }
    storescope::rocketmq::startup::metadata {
        config membership
    }
    storescope::rocketmq::startup::metadata::config {
        Loaded LoadedConfig damaged load load_one not_read read_text text unparsable_config_findings
        unsupported_metadata_dir
    }
    storescope::rocketmq::startup::metadata::membership {
        Claim EpochLoadResult EpochsRead RegistrationState read_epochs read_identity
    }
    storescope::rocketmq::startup::record {
        check_message delay_levels dispatch_request reject
    }
    storescope::rocketmq::startup::record::check_message {
        Bad BrokerCopyBufferSize Buffer Check Checked InvalidRecord NeedMore RecordCheckOptions
        RecordCheckResult SCHEDULE_TOPIC check_message
    }
    storescope::rocketmq::startup::record::delay_levels {
        DelayLevels
    }
    storescope::rocketmq::startup::record::dispatch_request {
        DispatchProperties DispatchRequest Properties belongs_to_a_queue
    }
    storescope::rocketmq::startup::record::reject {
        Reject RejectReason
    }
    storescope::rocketmq::startup::reject {
        Reject RejectReason
    }
    storescope::rocketmq::timer {
        follow simulate_recovery
    }
    storescope::rocketmq::validate {
        validate
    }
    storescope::rocketmq::writing {
        life power power_failure record simulate_writes
    }
    storescope::rocketmq::writing::life {
        emptied empty_store_edits live simulate_writes
    }
    storescope::rocketmq::writing::power {
        unflushed_ranges unforced
    }
    storescope::rocketmq::writing::power_failure {
        unflushed_ranges unforced
    }
    storescope::rocketmq::writing::record {
        LEAST_BLANK MIN_BLANK_LEN blank encode_end_of_file_padding encode_message fits fits_in_file
        message
    }
    storescope::rocketmq::writing::simulate_writes {
        emptied empty_store_edits live simulate_writes
    }
    storescope::rocksdb {
        ColumnFamily DamageKind Database DatabaseError DatabaseResult Family Fault OpenOptions
        Opened Read Why block entries manifest record_log table varint write_ahead
    } [
        ColumnFamily::from ColumnFamily::get ColumnFamily::is_newest DamageKind::id DamageKind::word
        Database::families Database::family Database::open
    ]
    storescope::rocksdb::block {
        Block Entry ValueEncoding Values decompress unpack
    } [
        Block::get Block::iter Block::of
    ]
    storescope::rocksdb::entries {
        Entries MergedEntries
    } [
        Entries::next_entry
    ]
    storescope::rocksdb::manifest {
        ColumnFamilyFiles Family Manifest logs write_ahead_logs
    } [
        Manifest::read
    ]
    storescope::rocksdb::record_log {
        Next NextRecord RecordLog
    } [
        RecordLog::next_record RecordLog::of
    ]
    storescope::rocksdb::table {
        At Change KeyVersion Table TablePosition
    } [
        Table::change Table::deleted_at Table::next Table::open Table::seek
    ]
    storescope::rocksdb::varint {
        Bytes SliceReader masked_crc
    } [
        Bytes::byte Bytes::length Bytes::slice Bytes::take Bytes::u32 Bytes::u64 Bytes::varint
    ]
    storescope::rocksdb::write_ahead {
        Memtable Recent Replay WalRecoveryMode replay
    } [
        Memtable::has_deleted
    ]
    storescope::salvage {
        Node compare copy_layout ensure_same_group export_intact_messages
    }
    storescope::store {
        Dated DirEntry Disk DiskUsage Entry MemoryFileWithMtime NearbyFiles PAGE ReadAt ReadError
        ReadWindow Store StorePath Window archive as_tar as_zip disk find in_page overlay
        partial_file pieces stripes
    } [
        Disk::percent Disk::without ReadError::in_file ReadError::is_unsupported ReadWindow::along
        ReadWindow::at_most ReadWindow::bytes_at ReadWindow::data_from ReadWindow::file_size
        ReadWindow::for_point_reads ReadWindow::from ReadWindow::growing ReadWindow::look
        ReadWindow::over ReadWindow::reuse_for ReadWindow::scan ReadWindow::with_block
        ReadWindow::with_share_of_memory_budget Store::attach_precomputed_results Store::bytes
        Store::dirs Store::disk Store::emptied Store::files Store::forget_unlisted Store::get
        Store::has_several_directories Store::insert Store::insert_dir Store::is_dir Store::is_empty
        Store::is_listed Store::len Store::lie_on Store::list Store::name Store::new
        Store::note_unlisted Store::remove Store::rooted_at Store::set_disk_usage
        Store::set_replicas Store::tell Store::unlisted StorePath::as_str StorePath::below
        StorePath::join StorePath::name StorePath::new StorePath::parent
    ]
    storescope::store::archive {
        ArchiveDamage ArchiveError ArchiveFormat Damage Kind Left LeftOut Limits OpenedArchive
        Refused SkipReason SkippedEntries Unpacked open open_stream
    } [
        ArchiveFormat::by_content ArchiveFormat::by_name LeftOut::as_str LeftOut::word
    ]
    storescope::store::as_tar {
        write_tar
    }
    storescope::store::as_zip {
        write_zip
    }
    storescope::store::disk {
        common_folder contains_path current_metadata folders_above list_two_levels_of_names open
        open_directories open_top_level outline reaches to_host_path
    }
    storescope::store::find {
        SearchResult Sought end_of_data end_of_data_before find is_zeros needle parse_search_term
        search
    }
    storescope::store::in_page {
        embed_zip_in_html extract_zip_from_html put_in take_out
    }
    storescope::store::overlay {
        FileNo LastFile LastUsedFileReadBuffer Overlay
    } [
        LastFile::of Overlay::add_scratch_file Overlay::create Overlay::delete Overlay::delete_all
        Overlay::extend Overlay::find Overlay::is_present Overlay::is_written Overlay::keep_aside
        Overlay::names_in Overlay::numbers Overlay::over Overlay::path Overlay::paths
        Overlay::put_below Overlay::reader Overlay::rename Overlay::replace
        Overlay::replace_file_content Overlay::set_size Overlay::shared Overlay::size
        Overlay::size_before Overlay::to_store Overlay::write
    ]
    storescope::store::partial_file {
        AvailableRange PartialFile Piece Pieces
    }
    storescope::store::pieces {
        AvailableRange PartialFile Piece Pieces
    }
    storescope::store::stripes {
        AddUpRecords Crew HEAD HEADER_BYTES LONGEST Look MAX_RECORD_BYTES Noted Offer ParallelScan
        ParallelScanLookup RecordScanner RecordTotals ScanBuffer ScanProgress ScanTask
        ScanThreadPool Sight Stretch StripeResults StripeScanState StripeScanner Stripes Task
        Threads TotalsKind VerifiedRecordRange Walk
    } [
        ParallelScan::offer_at ScanTask::size Stretch::empty_at Stretch::is_empty
        StripeScanState::begin StripeScanState::end StripeScanState::go_on
        StripeScanState::input_buffer StripeScanState::new StripeScanState::room_for
        StripeScanState::scan_buffered_bytes StripeScanState::wants
    ]
    storescope::tool {
        set_commit version
    }
    storescope::types {
        Advice AdvisedAction AffectedMessageCount AlternativeReleases Amount AssessmentScope Basis
        Batch BatchRecord BeforeAfter BrokerInfo BrokerUsed Change CheckReport CheckTotals Claim
        ClaimState ClaimSubject ComparedVerdictField ConsumerOffsetFile ConsumerOffsets DamageKind
        DeletionReason Destruction DispatchLag Edit EndKind EntryCounts EntryRow Epochs Evidence
        ExpectedPlanResult ExplainedLine Explanation Fact Facts Fate FetchFrom FetchRequest
        FetchResponse FetchStep FieldRow FieldTree FileEntryRange FileFate Filter Finding
        GroupProgress HashChainEntry HashSlot Hazard HexBytes IndexFileSearch InputFile
        InternalRecord KeyMatch KeyQuery KeyQueryResult Lane LaneEnd LaneKind LaneMove Ledger
        Location LogEnds LogEntryKind LogExplanation LogLevel LogLine LogScanProgress LoggedNode
        LoggedStartup Loss LossCount LossEvidence LossFate LossKind LostOffsets LostTopic Manifest
        ManifestFile ManualPrerequisite MapFile Mark Message MessageDetails MessageRow MessageSpan
        NamedDamage NextDelivery OpenedStore OptionsUsed Outcome Overlay PartitionFate
        PartitionVerdict PastEventLogPattern PayloadPart Phase Plan Premise PremiseState Progress
        PullRequest PullResponse PulledEntry QueueEnds QueueOrIndexEntryList ReadAt ReadError
        RecordInspection RecordScanner RecoveredLogState RecoveryLogMarkers RedactableName
        ReleaseGroups ReleaseTestResult Repair ReplicaEpochState RetentionDeadline RetentionForecast
        RowCategory RowContent RowFate RuleCitation RuleId ScanBuffer ScanPosition ScanProgress
        ScanTask ScheduledDeletion SettingSource Severity SimulatedMessageSpec SimulatedWriteOrFault
        SimulationError Slot Stage StageName StartupEnd StartupPreview StartupSideEffects StateTree
        StatedClaim StatedPremise Step StepKind StepReference Store StoreMap StorePath
        StoreSnapshotPoint StripeResults SubStep SubStepRange SubSteps Subject SurvivingPages
        TargetMessage TestedRelease TextPattern TextPrefix Trace UnflushedRange UpstreamBug
        UserDataKind Value VerifiedRecordRange WriteStage
    } [
        AssessmentScope::at
    ]
    storescope::view_model {
        Bar Tone advice amounts browse byte_rows carried changed close_up common compare costs
        designs diagram explained_log file_rows foreseen gaps how_long lab lane_choice lanes layout
        list_names list_route log_bars loss_filter losses magnifier map_table message_filter
        navigation nodes overview palette partitions plans positions prediction problems
        release_chips replay results route scale scroll selection side_by_side steps stories strip
        summary terms text timeline verdict words
    } [
        Tone::id Tone::word
    ]
    storescope::view_model::advice {
        advice_for_json advice_with_commands sentence stated_problems
    }
    storescope::view_model::amounts {
        Amounts amounts
    }
    storescope::view_model::browse {
        byte_rows consumed_by field_gaps file_rows inventory list_names list_route loss_filter
        message_filter partitions payload time_range
    }
    storescope::view_model::browse::byte_rows {
        BYTES_PER_ROW ByteRow ByteRun ROW chosen field_at field_bytes format_value hex java
        java_array_literal rows rows_of rows_of_width structure_name title tone value
    }
    storescope::view_model::browse::consumed_by {
        describe
    }
    storescope::view_model::browse::field_gaps {
        FieldOrGap Line fields_and_gaps lines
    }
    storescope::view_model::browse::file_rows {
        FileDetail change detail dropped files_listed_in_menu goes in_menu input_paths lane_kind
        lane_of_role length_change retention_reason steps_affecting tone touching
    }
    storescope::view_model::browse::inventory {
        FileKind Inventory KindState
    } [
        Inventory::is_partial Inventory::of Inventory::without_log KindState::id KindState::label
    ]
    storescope::view_model::browse::list_names {
        ListName QueueOrIndexSummary names queue_or_index_summaries
    }
    storescope::view_model::browse::list_route {
        IMAGES ListRoute SNAPSHOT_IDS
    } [
        ListRoute::image ListRoute::parse ListRoute::text
    ]
    storescope::view_model::browse::loss_filter {
        LOSS_FIELDS NAMES Parsed ParsedLossFilter has has_terms hour_term hour_word parse
        parse_for_view toggle_terms toggled
    }
    storescope::view_model::browse::message_filter {
        FilterFields MESSAGE_FIELDS Names OF_MESSAGES OF_RECORDS Parsed ParsedMessageFilter
        RECORD_FIELDS fields_for_broker format_term names parse split_terms times word_of words
    }
    storescope::view_model::browse::partitions {
        Choice Drawing OffsetMarker PartitionDrawing PartitionFilter Tick counts counts_by_verdict
        deciding deciding_step drawing lines partition_range_on_byte_axis sentence stretch tone
        verdict_label word
    } [
        Choice::matches Choice::parse Choice::toggle Choice::wants
    ]
    storescope::view_model::browse::payload {
        json pretty_json
    }
    storescope::view_model::browse::time_range {
        parse_time_range
    }
    storescope::view_model::byte_rows {
        BYTES_PER_ROW ByteRow ByteRun ROW chosen field_at field_bytes format_value hex java
        java_array_literal rows rows_of rows_of_width structure_name title tone value
    }
    storescope::view_model::carried {
        json pretty_json
    }
    storescope::view_model::changed {
        Counter changed_range counters lane
    }
    storescope::view_model::close_up {
        BYTES ByteBox MAX_BYTE_WINDOW MAX_RECORD_WINDOW RECORDS byte_boxes bytes record_boxes
        records
    }
    storescope::view_model::common {
        broker_terms glossary scale scroll steps
    }
    storescope::view_model::common::broker_terms {
        broker_specific_text_key broker_text is_internal_topic key_for_broker of_broker own own_text
        release_label
    }
    storescope::view_model::common::glossary {
        Glossary Piece SentenceFragment Terms definition meaning
    } [
        Glossary::in_label Glossary::mark Glossary::new Glossary::of
    ]
    storescope::view_model::common::scale {
        AxisTick Scale Tick around float pan_window panned round_step ticks to_float to_int whole
        window_around zoom_window zoomed
    } [
        Scale::contains Scale::new Scale::offset Scale::overlaps Scale::pixel_extent Scale::stretch
        Scale::x
    ]
    storescope::view_model::common::scroll {
        Held RowCache Slice VisibleRows is_row_visible is_seen scaled_wheel_delta scroll_top_for
        slice top_for turned visible_rows
    }
    storescope::view_model::common::steps {
        Row Run StepGroup StepRow describe_known_bug extend_rendered_rows fault
        find_repetitive_step_groups group_containing group_sentence kind_key phase_key row_index_of
        row_of rows run_of run_sentence runs sentence shifted step tally_sentence tone window_around
    } [
        Row::contains_step Row::holds Row::selected_step Row::stands_for
    ]
    storescope::view_model::compare {
        designs nodes release_chips replicas side_by_side versions
    }
    storescope::view_model::compare::designs {
        Answer DesignAnswer DesignComparisonColumn DesignQuestion FaultScenario Question RELEASES
        Scene Side
    } [
        DesignComparisonColumn::answer DesignComparisonColumn::left DesignComparisonColumn::new
        DesignComparisonColumn::row DesignComparisonColumn::sent
        DesignComparisonColumn::surviving_order_count DesignQuestion::ALL
        DesignQuestion::from_number DesignQuestion::id DesignQuestion::numbered DesignQuestion::word
        FaultScenario::ALL FaultScenario::from_id FaultScenario::id FaultScenario::named
        FaultScenario::sample FaultScenario::word
    ]
    storescope::view_model::compare::nodes {
        ON_HOST SERVED_STORE_SUFFIX explain_why_not_comparable lines refusal sentences
    }
    storescope::view_model::compare::release_chips {
        Choice Other ReleaseChip ReleaseDifferences ReleaseOption chips is_own
        is_simulated_with_any_release release_options to_choose
    }
    storescope::view_model::compare::replicas {
        ReplicaAdvice json replica_advice table
    }
    storescope::view_model::compare::side_by_side {
        Beside ComparedValue ComparisonRow DivergentStep Line Parted RecoveryComparison Row
        candidates compared_value comparison_rows describe_differences describe_main_difference
        describe_other_releases describe_rule_releases differing divergent_steps foremost in_words
        lines log_comparison_lines log_lines parted releases_of row startup_result_label
        terminal_lines
    } [
        Beside::headline Beside::new Beside::of
    ]
    storescope::view_model::compare::versions {
        VersionResult distinct_results headline
    }
    storescope::view_model::costs {
        CostChapter cost_chapters
    }
    storescope::view_model::designs {
        Answer DesignAnswer DesignComparisonColumn DesignQuestion FaultScenario Question RELEASES
        Scene Side
    }
    storescope::view_model::diagram {
        CollapsibleRowGroup Diagram DiagramClickAction DiagramInput DiagramTable ExpandedRowGroups
        data draw_result overview paint partitions pin replicas result_table steps svg tracks
    } [
        Diagram::fills_needing_legend DiagramClickAction::open_problem DiagramClickAction::problem
        DiagramInput::phrase ExpandedRowGroups::is_open ExpandedRowGroups::toggled
    ]
    storescope::view_model::diagram::data {
        DiagramData
    } [
        DiagramData::losses DiagramData::new DiagramData::range_affected_by_recovery
        DiagramData::scale DiagramData::unplaced_user_losses DiagramData::user_losses_by_topic
    ]
    storescope::view_model::diagram::overview {
        HEIGHT draw
    }
    storescope::view_model::diagram::paint {
        Paint fill_pattern_definitions
    } [
        Paint::ALL Paint::fill Paint::from_tone Paint::id Paint::legend_text_key
    ]
    storescope::view_model::diagram::partitions {
        draw
    }
    storescope::view_model::diagram::pin {
        Pin Pins Site SiteKind
    } [
        Pin::log Pin::window Pins::log Pins::selection Site::offset_in
    ]
    storescope::view_model::diagram::replicas {
        draw
    }
    storescope::view_model::diagram::steps {
        LOG_ROW NAMES_WIDTH StepDiagramOptions draw draw_partitions draw_result step_diagram_scale
    }
    storescope::view_model::diagram::svg {
        Element shorten_to_width text_width
    } [
        Element::attribute Element::descendants
    ]
    storescope::view_model::diagram::tracks {
        NAMES_WIDTH TrackOptions Tracks axis draw draw_log_and_queues draw_summary draw_with_pins
        readout
    } [
        TrackOptions::compact Tracks::box_at Tracks::contains Tracks::describe Tracks::offset_at
        Tracks::overview_at Tracks::row_centres Tracks::slice_at
    ]
    storescope::view_model::diagram::tracks::axis {
        damage_offsets default_window extent has_partition log_end log_of log_of_bytes
        most_affected_log offset_of_byte offsets_of_bytes window_of_messages
    }
    storescope::view_model::diagram::tracks::readout {
        Readout filter_text selection_table
    }
    storescope::view_model::explained_log {
        by_importance headline label labelled_cure limits meaning quotes refusal startups to_json
    }
    storescope::view_model::file_rows {
        FileDetail change detail dropped files_listed_in_menu goes in_menu input_paths lane_kind
        lane_of_role length_change retention_reason steps_affecting tone touching
    }
    storescope::view_model::foreseen {
        sentences
    }
    storescope::view_model::gaps {
        FieldOrGap Line fields_and_gaps lines
    }
    storescope::view_model::how_long {
        DEFAULT_DISK_SPEED USUAL_SPEED cause describe_scan_start describe_startup_work_and_time
        last_known_write lasting read_duration work
    }
    storescope::view_model::lab {
        Offer SuggestedLabAction at_place damaged_offsets default_message_to_write
        describe_lab_action describe_location editable_fields fields_to_set first_message
        lab_actions_at_location main_differences marks moments otherwise power_loss_actions
        power_losses says stop_file toggle_shutdown_marker_action what write_form_label write_stages
        write_word
    }
    storescope::view_model::lane_choice {
        LaneChoice QueueRowFilter QueueSortOrder Sort
    } [
        LaneChoice::apply LaneChoice::is_pinned LaneChoice::of LaneChoice::parse
        LaneChoice::toggle_pin QueueSortOrder::ALL QueueSortOrder::from_id QueueSortOrder::id
        QueueSortOrder::named QueueSortOrder::word
    ]
    storescope::view_model::lanes {
        Highlight LaneRow index_bars name_order name_sort_key order queue_row queues_by_impact
    }
    storescope::view_model::layout {
        animation close_up lane_filter lanes log_bars magnifier map_table partition_steps
        phase_strip readout replay selection step_changes story timeline
    }
    storescope::view_model::layout::animation {
        Frame GROWTH_MS frames_after state_during
    }
    storescope::view_model::layout::close_up {
        BYTES ByteBox MAX_BYTE_WINDOW MAX_RECORD_WINDOW RECORDS byte_boxes bytes record_boxes
        records
    }
    storescope::view_model::layout::lane_filter {
        LaneChoice QueueRowFilter QueueSortOrder Sort
    }
    storescope::view_model::layout::lanes {
        Highlight LaneRow index_bars name_order name_sort_key order queue_row queues_by_impact
    }
    storescope::view_model::layout::log_bars {
        FileBox FileExtent Log LogLayout LogRegion Piece ReadSoFar ScanCoverage Span boxes
        file_boxes file_regions pieces process_offset short_name unread unread_bytes
    } [
        Log::between Log::new Log::of ReadSoFar::new ReadSoFar::of
    ]
    storescope::view_model::layout::magnifier {
        KIND_LABEL_WIDTH Known ReadLog RecordBox ScanState WORDS_FIT boxes kind kind_label
        lay_out_magnified_records record_tooltip title
    }
    storescope::view_model::layout::map_table {
        FileLine LaneLine MAX_TABLE_ROWS MOST_LINES MapTable MarkLine fate_id fate_word table
    }
    storescope::view_model::layout::partition_steps {
        group_sentence startup_phases step_groups
    }
    storescope::view_model::layout::phase_strip {
        PhaseSection Section lay_out_sections phases position sections step_at step_x
    }
    storescope::view_model::layout::readout {
        COUNTED describe_gap describe_offset describe_row filter_at filter_in filter_text
    }
    storescope::view_model::layout::replay {
        Replay ReplayCache
    } [
        Replay::at Replay::file Replay::follow Replay::new Replay::of Replay::replay_new_steps
    ]
    storescope::view_model::layout::selection {
        Move StepMove deciding deciding_step interest log_offset_of log_offset_to_magnify moved
        of_place place step_after_move step_location
    }
    storescope::view_model::layout::step_changes {
        Counter changed_range counters lane
    }
    storescope::view_model::layout::story {
        Chapter chapters main_chapter stops
    } [
        Chapter::contains Chapter::detail Chapter::stops_early Chapter::title
    ]
    storescope::view_model::layout::timeline {
        Chosen ClockTick Ground Highlight Line MAX_TABLE_ROWS MapSelection MarkerLine RowLabels Spot
        Timeline TimelineLayout TimelineOptions Wanted Words accessible_description location_at
        place_at process_offset summary timeline
    } [
        Chosen::new Chosen::of Ground::new Ground::of
    ]
    storescope::view_model::list_names {
        ListName QueueOrIndexSummary names queue_or_index_summaries
    }
    storescope::view_model::list_route {
        IMAGES ListRoute SNAPSHOT_IDS
    }
    storescope::view_model::log_bars {
        FileBox FileExtent Log LogLayout LogRegion Piece ReadSoFar ScanCoverage Span boxes
        file_boxes file_regions pieces process_offset short_name unread unread_bytes
    }
    storescope::view_model::loss_filter {
        LOSS_FIELDS NAMES Parsed ParsedLossFilter has has_terms hour_term hour_word parse
        parse_for_view toggle_terms toggled
    }
    storescope::view_model::losses {
        describe_counts_by_loss_kind describe_losses_in_unlisted_hours describe_totals explain_loss
        fate format_lost_offsets glossary headline kinds line_formatter lines loss_kind_definitions
        loss_kind_label message_label message_label_in name offsets other_times sum topic_label why
    }
    storescope::view_model::magnifier {
        KIND_LABEL_WIDTH Known ReadLog RecordBox ScanState WORDS_FIT boxes kind kind_label
        lay_out_magnified_records record_tooltip title
    }
    storescope::view_model::map_table {
        FileLine LaneLine MAX_TABLE_ROWS MOST_LINES MapTable MarkLine fate_id fate_word table
    }
    storescope::view_model::message_filter {
        FilterFields MESSAGE_FIELDS Names OF_MESSAGES OF_RECORDS Parsed ParsedMessageFilter
        RECORD_FIELDS fields_for_broker format_term names parse split_terms times word_of words
    }
    storescope::view_model::navigation {
        course drops lab palette route sections stories
    }
    storescope::view_model::navigation::course {
        CourseRoute
    } [
        CourseRoute::at CourseRoute::new CourseRoute::projected_section CourseRoute::scene
        CourseRoute::sections CourseRoute::with_scene
    ]
    storescope::view_model::navigation::drops {
        Combination DropAction Listing combine default_action
    } [
        Listing::is_store
    ]
    storescope::view_model::navigation::lab {
        Offer SuggestedLabAction at_place damaged_offsets default_message_to_write
        describe_lab_action describe_location editable_fields fields_to_set first_message
        lab_actions_at_location main_differences marks moments otherwise power_loss_actions
        power_losses says stop_file toggle_shutdown_marker_action what write_form_label write_stages
        write_word
    }
    storescope::view_model::navigation::palette {
        Act COPY_JSON_BUTTON COPY_LINK_BUTTON Entry PaletteAction PaletteEntry PaletteSearch Search
    } [
        PaletteSearch::begin PaletteSearch::go_on PaletteSearch::is_finished PaletteSearch::is_over
        PaletteSearch::search_next_batch
    ]
    storescope::view_model::navigation::route {
        Go INLINE INLINE_PREFIX LONGEST_CAPSULE MAX_INLINE_CAPSULE Navigation Route Source
        StoreSource View
    } [
        Route::after Route::all_undone Route::asked_of Route::at Route::at_partition Route::at_step
        Route::emptied Route::filter Route::fragment Route::in_filtered Route::in_view
        Route::navigate Route::new Route::of Route::parse Route::recovery_options_for_store
        Route::redone Route::to_course Route::under Route::undone Route::went Route::with_lab_action
        Route::with_options Route::without Route::without_lab_action Source::name View::ALL View::id
        View::title View::word
    ]
    storescope::view_model::navigation::sections {
        PageSection
    } [
        PageSection::ALL PageSection::containing PageSection::id PageSection::title
        PageSection::views
    ]
    storescope::view_model::navigation::stories {
        STORIES is_sample_with_explanation is_told step_to_watch
    }
    storescope::view_model::nodes {
        ON_HOST SERVED_STORE_SUFFIX explain_why_not_comparable lines refusal sentences
    }
    storescope::view_model::overview {
        Overview
    } [
        Overview::new Overview::of
    ]
    storescope::view_model::palette {
        Act COPY_JSON_BUTTON COPY_LINK_BUTTON Entry PaletteAction PaletteEntry PaletteSearch Search
    }
    storescope::view_model::partitions {
        Choice Drawing OffsetMarker PartitionDrawing PartitionFilter Tick counts counts_by_verdict
        deciding deciding_step drawing lines partition_range_on_byte_axis sentence stretch tone
        verdict_label word
    }
    storescope::view_model::plans {
        asked best_repair better changed_files describe_caveats_and_side_effects
        describe_faster_startup describe_fastest_plan describe_result describe_settings
        explain_why_repair_first files_of in_full instructions messages_saved next
        options_with_edits percent_lost price quicker repair_instruction restore_and_repair_advice
        result result_label saved settings shorter to_do to_do_alone why
    }
    storescope::view_model::positions {
        ConsumerFindingGroup ConsumerOffsetDrawing GroupTotals Incident OfGroup Readers ResumePoints
        Ruler advice_before_consumers_connect by_group dispatch_progress grave group_details
        incidents is_moved is_next_step_about_retention lines more more_of_queue next
        next_keeps_messages queue_details reaches readers resume_points resumes_off_committed_offset
        ruler serious_incident_labels totals_by_group
    } [
        ConsumerFindingGroup::in_short ConsumerFindingGroup::short_label GroupTotals::cells
    ]
    storescope::view_model::prediction {
        answer lesson
    }
    storescope::view_model::problems {
        ListedProblem ProblemClass SimilarFindings describe_extent headline list_problems
        related_step
    } [
        ProblemClass::heading_key ProblemClass::is_serious
    ]
    storescope::view_model::release_chips {
        Choice Other ReleaseChip ReleaseDifferences ReleaseOption chips is_own
        is_simulated_with_any_release release_options to_choose
    }
    storescope::view_model::replay {
        Replay ReplayCache
    }
    storescope::view_model::results {
        amounts consumer_offsets export groups losses overview plans preview reconcile startup_time
        verdict
    }
    storescope::view_model::results::amounts {
        Amounts amounts
    }
    storescope::view_model::results::consumer_offsets {
        ConsumerFindingGroup ConsumerOffsetDrawing GroupTotals Incident OfGroup Readers ResumePoints
        Ruler advice_before_consumers_connect by_group dispatch_progress grave group_details
        incidents is_moved is_next_step_about_retention lines more more_of_queue next
        next_keeps_messages queue_details reaches readers resume_points resumes_off_committed_offset
        ruler serious_incident_labels totals_by_group
    }
    storescope::view_model::results::export {
        sentences
    }
    storescope::view_model::results::groups {
        ConsumerGroup ConsumerState GroupQueue consumer_groups consumer_groups_under_plans headline
        remedy
    } [
        ConsumerGroup::describe ConsumerGroup::is_active ConsumerGroup::is_internal
        ConsumerGroup::missed ConsumerState::label ConsumerState::needs_attention GroupQueue::name
    ]
    storescope::view_model::results::losses {
        describe_counts_by_loss_kind describe_losses_in_unlisted_hours describe_totals explain_loss
        fate format_lost_offsets glossary headline kinds line_formatter lines loss_kind_definitions
        loss_kind_label message_label message_label_in name offsets other_times sum topic_label why
    }
    storescope::view_model::results::overview {
        Overview
    }
    storescope::view_model::results::plans {
        asked best_repair better changed_files describe_caveats_and_side_effects
        describe_faster_startup describe_fastest_plan describe_result describe_settings
        explain_why_repair_first files_of in_full instructions messages_saved next
        options_with_edits percent_lost price quicker repair_instruction restore_and_repair_advice
        result result_label saved settings shorter to_do to_do_alone why
    }
    storescope::view_model::results::preview {
        sentences
    }
    storescope::view_model::results::reconcile {
        describe_consumer_totals describe_unlisted_losses total_of_lost_column unlisted_losses_tile
    }
    storescope::view_model::results::startup_time {
        DEFAULT_DISK_SPEED USUAL_SPEED cause describe_scan_start describe_startup_work_and_time
        last_known_write lasting read_duration work
    }
    storescope::view_model::results::verdict {
        Amounts Basis Chip ReasonChip StatTile Tile Verdict VerdictData amounts can_save
        describe_retention discards_intact_messages headline soon unlisted_losses_tile verdict
    } [
        Basis::new Basis::of Basis::verdict Verdict::may_start
    ]
    storescope::view_model::route {
        Go INLINE INLINE_PREFIX LONGEST_CAPSULE MAX_INLINE_CAPSULE Navigation Route Source
        StoreSource View
    }
    storescope::view_model::scale {
        AxisTick Scale Tick around float pan_window panned round_step ticks to_float to_int whole
        window_around zoom_window zoomed
    }
    storescope::view_model::scroll {
        Held RowCache Slice VisibleRows is_row_visible is_seen scaled_wheel_delta scroll_top_for
        slice top_for turned visible_rows
    }
    storescope::view_model::selection {
        Move StepMove deciding deciding_step interest log_offset_of log_offset_to_magnify moved
        of_place place step_after_move step_location
    }
    storescope::view_model::side_by_side {
        Beside ComparedValue ComparisonRow DivergentStep Line Parted RecoveryComparison Row
        candidates compared_value comparison_rows describe_differences describe_main_difference
        describe_other_releases describe_rule_releases differing divergent_steps foremost in_words
        lines log_comparison_lines log_lines parted releases_of row startup_result_label
        terminal_lines
    }
    storescope::view_model::steps {
        Row Run StepGroup StepRow describe_known_bug extend_rendered_rows fault
        find_repetitive_step_groups group_containing group_sentence kind_key phase_key row_index_of
        row_of rows run_of run_sentence runs sentence shifted step tally_sentence tone window_around
    }
    storescope::view_model::stories {
        STORIES is_sample_with_explanation is_told step_to_watch
    }
    storescope::view_model::strip {
        PhaseSection Section lay_out_sections phases position sections step_at step_x
    }
    storescope::view_model::summary {
        CostLabels DescribedStep Invocation ListedCause PlanComparisonRow ShellCommand Summary
        Warning consequence edited_notice edited_notice_from_findings happened plan_conditions
        role_label stated_premises summary summary_with_commands
    } [
        Invocation::PLACEHOLDER Invocation::command Invocation::repair_command
        PlanComparisonRow::explained_label PlanComparisonRow::marked_label Summary::broker_commands
        Summary::in_the_past Summary::numbers_of Summary::split_headline
    ]
    storescope::view_model::summary::happened {
        recovery_work what_happened
    }
    storescope::view_model::terms {
        Glossary Piece SentenceFragment Terms definition meaning
    }
    storescope::view_model::text {
        check_lines check_totals detail_lines end fill_finding_sentences fill_sentences findings
        outcome_json outcome_lines problem_lines severity severity_label verdict_lines whole
    }
    storescope::view_model::timeline {
        Chosen ClockTick Ground Highlight Line MAX_TABLE_ROWS MapSelection MarkerLine RowLabels Spot
        Timeline TimelineLayout TimelineOptions Wanted Words accessible_description location_at
        place_at process_offset summary timeline
    }
    storescope::view_model::verdict {
        Amounts Basis Chip ReasonChip StatTile Tile Verdict VerdictData amounts can_save
        describe_retention discards_intact_messages headline soon unlisted_losses_tile verdict
    }
    storescope::view_model::words {
        broker_specific_text_key broker_text is_internal_topic key_for_broker of_broker own own_text
        release_label
    }
    storescope::what_if {
        Edit Gist OutcomeSummary SimulationError Untried WhatIf assessment candidates evidence lab
        logs nodes options_with_setting_edits plans try_other_releases
    } [
        Gist::beside Gist::compared_with Gist::of WhatIf::beside WhatIf::compare WhatIf::recover
        WhatIf::under WhatIf::with_release
    ]
    storescope::what_if::assessment {
        AssessmentScope assess_and_record_advice evaluate_repair_plans find_plans record_losses
    }
    storescope::what_if::evidence {
        collect_evidence collect_evidence_in_scope evidence
    }
    storescope::what_if::lab {
        FaultInjectionResult Left after apply_actions
    }
    storescope::what_if::logs {
        EntryTotals Held LogComparison LogPair compare
    }
    storescope::what_if::nodes {
        beside compare_nodes positions read_node_offsets
    }
    storescope::what_if::plans {
        RepairScriptDirectory available_repairs plans remedies repair_script_directory
    }
    storescope::worker {
        Host Reader RequestHandler WorkerHost
    }
}
