//! Names every public path of the released commit d348825a, so that removing one does not compile.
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
        broker brokers capsule contents decode evidence facts kafka language lesson protocol reader
        recovery report rocketmq rocksdb rules salvage store view_model what_if worker
    }
    storescope::broker {
        Asked BadRequest BadSetting Broker BrokerConf BrokerUnixUser BrowseContext Contents
        LogRecordSpan Record RecordKind Recovered RecoveryOptions RecoveryResult
        RequiredAccessLookup RequiredFileAccess advisor salvage
    } [
        BrokerConf::all_in BrokerConf::new BrokerConf::read_properties BrowseContext::of
        RecoveryOptions::has_no_store_edits RecoveryOptions::is_as_dropped RecoveryOptions::with
        RecoveryOptions::with_config RecoveryResult::of
    ]
    storescope::broker::advisor {
        SimulatedStartup StartupImpact StartupImpactAnalyzer
    }
    storescope::broker::salvage {
        ExportSelection ExportSummary LogCopies LogCopy LogEntry LogEntryIterator LogEntryOrDamage
        LogGap LogReplicationInfo Salvager
    }
    storescope::brokers {
        ALL Asked BadRequest BrokerConf Brokers Opened OpenedStore Record RecordKind Recovered
        add_retention_forecast broker_for check check_started check_store_with_outcome check_with
        clean_up consumer_offsets count_losses deserialize_scanner filter first_hour
        first_hour_retention foresee glance hits look_from losses message_search of open opens_alike
        options_open_same_store parse_consumer_offsets positions preview_from_listing
        preview_startup read_conf read_positions recover rows
    } [
        Brokers::count_losses Brokers::is_store Brokers::know Brokers::losses Brokers::of
        Brokers::open Brokers::open_nodes
    ]
    storescope::brokers::message_search {
        Hits MessageSearch
    } [
        MessageSearch::filter MessageSearch::get MessageSearch::go_on MessageSearch::of
        MessageSearch::read MessageSearch::resume MessageSearch::row_of MessageSearch::rows
    ]
    storescope::brokers::rows {
        AfterStart At Batch BatchRecord Beginning EntryRow Explanation FetchAsked FetchFrom
        FetchRequest FetchResponse FetchStep Fetched FileEntryRange FileLookUp Found HashChainEntry
        HashSlot IndexFileSearch InternalRecord KeyAsked KeyMatch KeyQuery KeyQueryResult Known Link
        List LogScanProgress LookUp Looked Means Message MessageDetails MessageRow OpenMessage Part
        PayloadPart Piece Pull PullAsked PullRequest PullResponse Pulled PulledEntry
        QueueOrIndexEntryList ReadTo RecoveredLogState RowContent RowFate ScanPosition Slot Target
        TargetMessage TextPrefix What Why
    }
    storescope::capsule {
        About FILE Kept MANIFEST_FILE Manifest ManifestFile NAMES_FILE_SUFFIX TABLE
        describe_read_error open pack unread
    } [
        Manifest::facts Manifest::includes_all_store_bytes Manifest::is_whole
    ]
    storescope::capsule::open {
        Capsule open
    } [
        Capsule::conf
    ]
    storescope::capsule::pack {
        Packed PackedCapsule pack
    } [
        PackedCapsule::table_as_json
    ]
    storescope::contents {
        InspectedBytes Seen consumer_offsets epochs filter log_pair loss_map loss_table lost
        node_pair positions replicas rows
    }
    storescope::contents::consumer_offsets {
        ConsumerOffsetFile ConsumerOffsets Dispatch DispatchLag GroupPosition GroupProgress Kept
        LogEnds MessageSpan Next NextDelivery PositionFile Positions QueueEnds Replica
        ReplicaEpochState RetentionDeadline Span
    } [
        ConsumerOffsets::delivered_twice ConsumerOffsets::knows_queues ConsumerOffsets::to_json
        ReplicaEpochState::as_master
    ]
    storescope::contents::epochs {
        Epochs
    } [
        Epochs::begin Epochs::common Epochs::consistent_point Epochs::cut Epochs::is_empty
        Epochs::iter Epochs::last Epochs::truncate_suffix
    ]
    storescope::contents::filter {
        Filter Only RecordBytes RowCategory TextPattern Word
    } [
        Filter::lets_loss_through Filter::lets_record_through Filter::matches_loss
        Filter::matches_record TextPattern::is_in TextPattern::matches TextPattern::new
    ]
    storescope::contents::log_pair {
        EntryTotals Held LogComparison LogPair
    }
    storescope::contents::loss_map {
        DiagramRowLosses LossClass LossMap LossRanges
    } [
        LossMap::add
    ]
    storescope::contents::loss_table {
        Again LossFilter LossTable Lost LostOffsets LostRows LostTopic LostTopics
        RereadLossesCallback
    } [
        LossFilter::lets_through LossFilter::matches LossTable::add LossTable::each LossTable::rows
        LostTopics::add LostTopics::top_by_losses LostTopics::worst
    ]
    storescope::contents::node_pair {
        FailoverResult Follower GoesOn GroupPair NodePair NodePairComparison QueuePair
        SlaveTruncationAction
    } [
        FailoverResult::goes_back FailoverResult::has_all FailoverResult::loses_offsets
        NodePairComparison::forked NodePairComparison::is_same NodePairComparison::of
        NodePairComparison::to_json
    ]
    storescope::contents::replicas {
        ComparedLog ComparedNode ReplicaComparison ReplicaFix ReplicaLogStatus
    } [
        ComparedLog::has_replica_needing_fix ReplicaComparison::differing_logs
        ReplicaComparison::differs_in_content
    ]
    storescope::contents::rows {
        AfterStart At Batch BatchRecord Beginning EntryRow Explanation FetchAsked FetchFrom
        FetchRequest FetchResponse FetchStep Fetched FileEntryRange FileLookUp Found HashChainEntry
        HashSlot IndexFileSearch InternalRecord KeyAsked KeyMatch KeyQuery KeyQueryResult Link List
        LogScanProgress LookUp Looked Means Message MessageDetails MessageRow OpenMessage Part
        PayloadPart Piece Pull PullAsked PullRequest PullResponse Pulled PulledEntry
        QueueOrIndexEntryList ReadTo RecoveredLogState RowContent RowFate ScanPosition Slot Target
        TargetMessage TextPrefix What Why
    } [
        Explanation::new MessageRow::begins QueueOrIndexEntryList::part
        QueueOrIndexEntryList::row_at QueueOrIndexEntryList::row_of QueueOrIndexEntryList::rows
        RecoveredLogState::bounds RecoveredLogState::fate RecoveredLogState::is_cut
        RecoveredLogState::of RecoveredLogState::with_sums RecoveredLogState::written
    ]
    storescope::decode {
        Cursor CursorError Stop calendar crc
    } [
        Cursor::behind Cursor::consumed Cursor::i16 Cursor::i32 Cursor::i64 Cursor::i8 Cursor::left
        Cursor::new Cursor::pos Cursor::take Cursor::whole
    ]
    storescope::decode::calendar {
        date_from_days
    }
    storescope::decode::crc {
        CASTAGNOLI IEEE crc32 crc32c flipped_bit rocketmq_crc32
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
        DecodedRecords::fails DecodedRecords::from_error Record::size
        RecordError::from_decompression RecordError::of_stream RecordError::why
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
    storescope::kafka::open::server_properties {
        find read
    }
    storescope::kafka::options {
        BadSetting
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
    storescope::kafka::writing::power {
        unflushed_ranges unforced
    }
    storescope::language {
        Language Look Sentence Span TextSpan TextStyle escape fetched numbers obeyed sentence
    } [
        Language::ALL Language::find Language::finding Language::from_tag Language::other
        Language::plain Language::sentence Language::tag Language::text Language::texts
        Language::time
    ]
    storescope::language::escape {
        escape_control escape_control_keeping_lines is_control_or_bidi is_obeyed spelled
        spelled_lines
    }
    storescope::language::fetched {
        enable_compiled_in has have_all is_loaded learn load_json
    }
    storescope::language::numbers {
        bytes clock format_duration grouped hex lasting time time_of_day
    }
    storescope::language::sentence {
        Look Sentence Span TextSpan TextStyle fill slots unknown_formats
    } [
        Sentence::ended Sentence::is_empty Sentence::plain Sentence::then
    ]
    storescope::lesson {
        AnswerChoice CONSUMER_OFFSETS_PREFIX Choice FILE Lesson LocalizedText POSITIONS
        SuggestedStoreEdits Try Words
    } [
        Lesson::answer Lesson::asks_for_positions Lesson::needs_consumer_offsets Lesson::read
        LocalizedText::in_language LocalizedText::of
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
    ]
    storescope::recovery {
        Change DependsOn Fact Facts Finding Hazard Kind Location Outcome Phase Place Progress Rule
        Severity Step StepKind StepReference Trace action amount checked clean_up difference edit
        fact finding finding_collector foreseen lab_action lane log_read losses map matrix moments
        notes outcome own_log own_words partial partition plan release replay result retention rule
        server_log trace versions
    }
    storescope::recovery::edit {
        Edit Hex HexBytes apply
    } [
        Edit::delete Edit::path Edit::write_over HexBytes::read
    ]
    storescope::recovery::finding {
        DependsOn Finding Hazard Severity StepReference
    } [
        Finding::beside Finding::blocks_startup Finding::decisive Finding::is_beside
        Finding::is_later Finding::limiting Finding::new Finding::startup_blocker
    ]
    storescope::recovery::finding_collector {
        FindingCollector Notes
    } [
        FindingCollector::add FindingCollector::finish
    ]
    storescope::recovery::lab_action {
        Action AtRisk Chance Kept Message PAGE PowerLossRisk SimulatedMessageSpec
        SimulatedWriteOrFault SurvivingPages UnflushedRange Unforced Until WriteStage Xorshift
        garbage
    } [
        PowerLossRisk::of SimulatedMessageSpec::body_of SimulatedWriteOrFault::file
        UnflushedRange::pages Xorshift::draw Xorshift::of
    ]
    storescope::recovery::replay {
        fact lane map reserved_names rule scanned_ranges sub_steps trace
    }
    storescope::recovery::replay::fact {
        Fact FactValue Facts Name Told UserDataKind
    } [
        Fact::as_number Fact::as_text Fact::is_somebodys Fact::is_user_data Fact::one_of Fact::told
        Fact::value
    ]
    storescope::recovery::replay::lane {
        Lane LaneKind
    }
    storescope::recovery::replay::map {
        EntryLogRange FileNow FileState Lane LaneKind LaneNow LaneState LogRange MapFile MapNow
        RebuiltAndTruncatedCounts StoreMap StoreStateAtStep Stretch Sums
    } [
        StoreMap::as_found StoreMap::at StoreMap::with_log StoreStateAtStep::apply
        StoreStateAtStep::complete StoreStateAtStep::kind_of StoreStateAtStep::replay
    ]
    storescope::recovery::replay::reserved_names {
        NameOrigin TOPICS Whose all_in classify_path_components is_broker_defined_path parts
    }
    storescope::recovery::replay::rule {
        Cited Fault Kind Number Phase Rule RuleCitation StepKind UpstreamBug VersionNumber first_of
        first_version_in_line is_between last_of last_version_in_line
    } [
        Rule::is_in RuleCitation::fault_of
    ]
    storescope::recovery::replay::scanned_ranges {
        LogRange LogRead ScannedRanges
    } [
        ScannedRanges::add ScannedRanges::furthest ScannedRanges::has_verified ScannedRanges::iter
        ScannedRanges::since ScannedRanges::within
    ]
    storescope::recovery::replay::sub_steps {
        Moment MomentRecorder Moments RunOfMessages Stretch SubStep SubStepRange SubStepRecorder
        SubSteps
    } [
        RunOfMessages::of SubStepRecorder::finish SubStepRecorder::moved SubStepRecorder::new
        SubStepRecorder::read SubStepRecorder::record SubStepRecorder::tell SubSteps::at
    ]
    storescope::recovery::replay::trace {
        Change Fact Facts Image LaneEnd LaneMove Level Location LogLevel LogLine Mark Named Place
        Recorder RedactableName RuleId Step StoreSnapshotPoint Trace TraceRecorder
    } [
        LaneEnd::EMPTY Location::before Location::in_image Location::in_snapshot Location::missing
        Location::whole LogLevel::as_str LogLevel::word Mark::is_time Mark::new Trace::between
        Trace::portions Trace::split_into_chunks TraceRecorder::append_log_to_last_step
        TraceRecorder::finish TraceRecorder::printed_last TraceRecorder::run TraceRecorder::step
        TraceRecorder::step_with_log TraceRecorder::steps
    ]
    storescope::recovery::result {
        advice amount check_report difference effects losses outcome partial_log partition plan
        preview
    }
    storescope::recovery::result::advice {
        Advice AdvisedAction
    } [
        AdvisedAction::as_str AdvisedAction::of
    ]
    storescope::recovery::result::amount {
        Amount BeforeAfter Moved
    } [
        Amount::NONE Amount::new Amount::unknown
    ]
    storescope::recovery::result::check_report {
        CheckReport CheckTotals Checked Seen
    } [
        CheckReport::above_info CheckReport::incomplete CheckReport::met_by_start CheckReport::new
        CheckReport::of_a_part CheckReport::problem_count
        CheckReport::startup_affecting_problem_count CheckReport::to_json
    ]
    storescope::recovery::result::difference {
        AffectedMessageCount ComparedVerdictField Cost Difference Differs FileDifference FileDiffers
        NOT_KEPT OutcomeDifference Pair StepAlignment UNUSED_MARK compare_verdict_fields compared
        difference verdict verdict_differences
    } [
        OutcomeDifference::left_at
    ]
    storescope::recovery::result::effects {
        StartupSideEffects
    } [
        StartupSideEffects::transactions_affected
    ]
    storescope::recovery::result::losses {
        Evidence Loss LossCount LossEvidence LossFate LossKind Slot
    } [
        Loss::bare Loss::each Loss::is_user_message Loss::messages Loss::part LossCount::add
        LossCount::count_for_fate LossCount::lost LossCount::lost_user_messages LossCount::of
        LossCount::refetched_user_messages LossEvidence::as_str LossEvidence::word LossFate::ALL
        LossFate::as_str LossFate::is_loss LossFate::word LossKind::as_str Slot::of Slot::offset
        Slot::queue_number
    ]
    storescope::recovery::result::outcome {
        AffectedMessageCount AlternativeReleases Amount BeforeAfter BrokerInfo BrokerUsed Candidate
        ComparedVerdictField Cost Counts Differs End EndKind EntryCounts Family Fate FileFate Holds
        LARGE_LOG_BYTES Ledger LogEntryKind Moved OptionsUsed Outcome SCHEMA SettingSource Source
        Stage StageName StartupEnd StateTree UNASKED_BYTES
    } [
        BrokerUsed::asked_as BrokerUsed::display_name BrokerUsed::has_records BrokerUsed::named
        BrokerUsed::new BrokerUsed::release_option BrokerUsed::stand_in
        ComparedVerdictField::is_different ComparedVerdictField::is_otherwise EntryCounts::rebuilt
        Ledger::read_bytes OptionsUsed::as_asked OptionsUsed::settings_as_strings
        Outcome::add_retention Outcome::files_mut Outcome::has_exportable_truncated_messages
        Outcome::has_many_files Outcome::hazards Outcome::is_limited Outcome::limits Outcome::of
        Outcome::steps_mut Outcome::take_clean_up Outcome::to_json Outcome::was_truncated_earlier
        StartupEnd::fails StartupEnd::gets_ready StartupEnd::is_loaded StartupEnd::refused_by
        StartupEnd::started StartupEnd::without_verdict
    ]
    storescope::recovery::result::partial_log {
        Absence MissingLogFilesCause limit_of partial_log_finding
    } [
        MissingLogFilesCause::limit
    ]
    storescope::recovery::result::partition {
        PartitionFate PartitionVerdict Verdict sort_worst_first worst_first
    } [
        PartitionFate::cut_bytes PartitionVerdict::ALL PartitionVerdict::as_str
        PartitionVerdict::word
    ]
    storescope::recovery::result::plan {
        Expected ExpectedPlanResult ManualPrerequisite NEVER_READY Plan Remedy Repair
    } [
        ExpectedPlanResult::blocking ExpectedPlanResult::decoder_failures ExpectedPlanResult::lost
        ExpectedPlanResult::user_lost Plan::is_as_it_is Plan::is_served Plan::is_unrepaired
        Plan::needs_a_backup Plan::steps Repair::new
    ]
    storescope::recovery::result::preview {
        Foreseen StartupPreview is_glanced_at preview_file_filter
    } [
        StartupPreview::of
    ]
    storescope::recovery::retention {
        Because CleanUp DeletionReason Goes RetentionForecast ScheduledDeletion
    } [
        RetentionForecast::add_finding RetentionForecast::tell
    ]
    storescope::recovery::server_log {
        Held HeldLog Line LineMatch LogEvent LogTemplate MatchedLine Memory PastEventLogPattern
        PendingLogLines Row Says ServerLogCheck Waiting compare_server_log fill fill_template hold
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
    } [
        ActiveRules::has ActiveRules::whole ActiveRules::with_all_rules_enabled ActiveRules::without
    ]
    storescope::report {
        Format ReportOptions Wanted aftermath consequences inputs loss_export loss_lines report
        script
    } [
        Format::from_file_name Format::of
    ]
    storescope::report::consequences {
        AuthorNotes Words
    } [
        AuthorNotes::said AuthorNotes::sections
    ]
    storescope::report::loss_export {
        ExportFormat Lines spreadsheet_row
    } [
        ExportFormat::format_notice_line ExportFormat::head ExportFormat::row
    ]
    storescope::report::script {
        FILE Script script write_script_zip zip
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
    storescope::rocketmq::analysis {
        foresee glance losses moments preview preview_from_listing record_playback_sub_steps
        recover_without simulate_startup
    }
    storescope::rocketmq::analysis::losses {
        Misplaced MisplacedRecord losses misplaced
    }
    storescope::rocketmq::beside {
        AuxiliaryStore Beside dledger_has_entries findings queues_are_in_rocksdb
    }
    storescope::rocketmq::broker_conf {
        BrokerConf find properties read
    }
    storescope::rocketmq::check {
        validate
    }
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
        fields options_of records
    }
    storescope::rocketmq::contents::look_up {
        look_up pull
    }
    storescope::rocketmq::contents::messages {
        dump each for_each_message open read_message_details search
    }
    storescope::rocketmq::format {
        auxiliary batch_queue beside broker_identity checkpoint consume_queue dledger epoch_file
        fastjson index_file index_geometry layout message queue_ext rocksdb_queue timer
    }
    storescope::rocketmq::format::auxiliary {
        AuxiliaryStore Beside dledger_has_entries queues_are_in_rocksdb
    } [
        AuxiliaryStore::from_path AuxiliaryStore::id AuxiliaryStore::of AuxiliaryStore::word
    ]
    storescope::rocketmq::format::batch_queue {
        BatchUnit UNIT parse_batch_queue_entry unit
    } [
        BatchUnit::is_written
    ]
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
        EntryHeader::adds_up EntryHeader::has_consistent_size EntryHeader::total_size
        EntryHeader::unit EntryHeader::whole_size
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
        IndexEntry::to_bytes IndexHeader::count IndexHeader::entries IndexHeader::to_bytes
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
        TimerLogRecord::bytes TimerLogRecord::due TimerLogRecord::is_good
    ]
    storescope::rocketmq::log_roots {
        SETTING join merge_log_folders pick_store_root root_of
    }
    storescope::rocketmq::open {
        auxiliary beside broker_conf client_offsets detect_version log_roots loose_files narrow
        parts place_loose
    }
    storescope::rocketmq::open::auxiliary {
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
    storescope::rocketmq::open::parts {
        finding_applies_without_queues holds_without_queues missing paths_omitted_from_input
    }
    storescope::rocketmq::options {
        BadSetting CLEAN_UP COMPACTION Chosen Compaction CompactionOptions DOUBLE_WRITE DoubleWrite
        DoubleWriteOptions EXTENSION EXTENSION_SIZE FORMS LOG_FOLDERS NOT_FOLLOWED OF_QUEUES Options
        PORTS PREFERRED_QUEUES QUEUE_SETTINGS RETENTION_SETTINGS ResolvedOptions SETTINGS
        STORAGE_MODE_SETTINGS TIMER Timer TimerOptions UNSIMULATED_SETTINGS choose index_size
        resolve_options
    } [
        CompactionOptions::file_sizes Options::disk_marks Options::disk_usage_thresholds
        Options::follows_double_write Options::has_rocksdb_queues Options::index_file_size
        Options::max_recovery_files Options::most_files_back Options::reads_copy Options::rules
        Options::simulates_double_write Options::waits_for_role Options::writes_twice
    ]
    storescope::rocketmq::release {
        BROKER_INFO CleanShutdownScanStart Config ConfigFilePolicy ConfirmOffset
        CrashRecoveryScanStart DelayLevelsLoadPhase DelayLevelsRead FAMILY Known MatchTest
        MinOffsetSearch NormalDispatch NormalStart Policy QueueEnd Release ReputStart
        SupportedRelease Truncation TruncationOrder
    } [
        SupportedRelease::policy
    ]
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
    storescope::rocketmq::startup {
        CONFIRM_OFFSET INDEX_MSG_TIMESTAMP LOGICS_MSG_TIMESTAMP MAX_OFFSET
        MAX_PHY_OFFSET_OF_CONSUME_QUEUE MIN_OFFSET PHYSIC_MSG_TIMESTAMP PROCESS_OFFSET
        REPUT_FROM_OFFSET TIMER_TOPIC check_message config delay_levels dispatch_request membership
        metadata record reject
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
    } [
        BrokerCopyBufferSize::KEPT BrokerCopyBufferSize::OF_EACH_RECORD
        BrokerCopyBufferSize::PER_RECORD BrokerCopyBufferSize::REUSED BrokerCopyBufferSize::forget
        BrokerCopyBufferSize::grow_for BrokerCopyBufferSize::keep BrokerCopyBufferSize::reset
    ]
    storescope::rocketmq::startup::record::delay_levels {
        DelayLevels
    } [
        DelayLevels::NONE DelayLevels::deliver_at DelayLevels::max_level DelayLevels::parse
        DelayLevels::parse_front DelayLevels::parse_until_error
    ]
    storescope::rocketmq::startup::record::dispatch_request {
        DispatchProperties DispatchRequest Properties belongs_to_a_queue
    } [
        DispatchProperties::has_delay DispatchProperties::keys DispatchProperties::keys_as_given
        DispatchProperties::tags DispatchProperties::tags_code DispatchProperties::uniq_key
        DispatchRequest::properties DispatchRequest::topic
    ]
    storescope::rocketmq::startup::record::reject {
        Reject RejectReason
    } [
        RejectReason::rule
    ]
    storescope::rocketmq::timer {
        follow simulate_recovery
    }
    storescope::rocketmq::validate {
        validate
    }
    storescope::rocketmq::writing {
        life power power_failure record simulate_writes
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
        MergedEntries::next_entry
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
        SliceReader::byte SliceReader::length SliceReader::slice SliceReader::take SliceReader::u32
        SliceReader::u64 SliceReader::varint
    ]
    storescope::rocksdb::write_ahead {
        Memtable Recent Replay WalRecoveryMode replay
    } [
        Memtable::has_deleted
    ]
    storescope::salvage {
        Node compare export_intact_messages
    }
    storescope::store {
        Dated DirEntry Disk DiskUsage Entry MemoryFileWithMtime PAGE ReadAt ReadError ReadWindow
        Store StorePath Window archive as_tar as_zip disk find in_page overlay partial_file pieces
        stripes
    } [
        DiskUsage::percent DiskUsage::without ReadError::in_file ReadError::is_unsupported
        ReadWindow::along ReadWindow::at_most ReadWindow::bytes_at ReadWindow::data_from
        ReadWindow::file_size ReadWindow::for_point_reads ReadWindow::from ReadWindow::growing
        ReadWindow::look ReadWindow::over ReadWindow::reuse_for ReadWindow::scan
        ReadWindow::with_block ReadWindow::with_share_of_memory_budget
        Store::attach_precomputed_results Store::bytes Store::dirs Store::disk Store::emptied
        Store::files Store::forget_unlisted Store::get Store::insert Store::insert_dir Store::is_dir
        Store::is_empty Store::is_listed Store::len Store::lie_on Store::list Store::name Store::new
        Store::note_unlisted Store::remove Store::rooted_at Store::set_disk_usage
        Store::set_replicas Store::tell Store::unlisted StorePath::as_str StorePath::below
        StorePath::join StorePath::name StorePath::new StorePath::parent
    ]
    storescope::store::archive {
        ArchiveDamage ArchiveError ArchiveFormat Damage Kind Left LeftOut Limits OpenedArchive
        Refused SkipReason SkippedEntries Unpacked open open_stream
    } [
        ArchiveFormat::by_content ArchiveFormat::by_name SkipReason::as_str SkipReason::word
    ]
    storescope::store::as_tar {
        write_tar
    }
    storescope::store::as_zip {
        write_zip
    }
    storescope::store::disk {
        contains_path folders_above list_two_levels_of_names open outline reaches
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
        LastUsedFileReadBuffer::of Overlay::add_scratch_file Overlay::create Overlay::delete
        Overlay::delete_all Overlay::extend Overlay::find Overlay::is_present Overlay::is_written
        Overlay::keep_aside Overlay::names_in Overlay::numbers Overlay::over Overlay::path
        Overlay::paths Overlay::put_below Overlay::reader Overlay::rename Overlay::replace
        Overlay::replace_file_content Overlay::set_size Overlay::shared Overlay::size
        Overlay::size_before Overlay::to_store Overlay::write
    ]
    storescope::store::partial_file {
        AvailableRange PartialFile Piece Pieces
    }
    storescope::store::stripes {
        Crew HEAD HEADER_BYTES LONGEST Look MAX_RECORD_BYTES Noted Offer ParallelScan
        ParallelScanLookup ScanBuffer ScanProgress ScanTask ScanThreadPool Sight Stretch
        StripeResults StripeScanState StripeScanner Stripes Task Threads VerifiedRecordRange Walk
    } [
        ParallelScan::offer_at ScanTask::size StripeScanState::begin StripeScanState::end
        StripeScanState::go_on StripeScanState::input_buffer StripeScanState::new
        StripeScanState::room_for StripeScanState::scan_buffered_bytes StripeScanState::wants
        VerifiedRecordRange::empty_at VerifiedRecordRange::is_empty
    ]
    storescope::view_model {
        Bar Tone advice amounts browse byte_rows carried changed close_up common compare designs
        diagram file_rows foreseen gaps how_long lab lane_choice lanes layout list_names list_route
        log_bars loss_filter losses magnifier map_table message_filter navigation nodes overview
        palette partitions plans positions release_chips replay results route scale scroll selection
        side_by_side steps stories strip summary terms text timeline verdict words
    } [
        Tone::id Tone::word
    ]
    storescope::view_model::advice {
        advice_for_json sentence
    }
    storescope::view_model::browse {
        byte_rows field_gaps file_rows list_names list_route loss_filter message_filter partitions
        payload time_range
    }
    storescope::view_model::browse::byte_rows {
        BYTES_PER_ROW ByteRow ByteRun ROW chosen field_at field_bytes format_value hex java
        java_array_literal rows rows_of rows_of_width structure_name title tone value
    }
    storescope::view_model::browse::field_gaps {
        FieldOrGap Line fields_and_gaps lines
    }
    storescope::view_model::browse::file_rows {
        FileDetail change detail dropped files_listed_in_menu goes in_menu input_paths lane_kind
        lane_of_role length_change retention_reason steps_affecting tone touching
    }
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
        toggle_terms toggled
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
        PartitionFilter::matches PartitionFilter::parse PartitionFilter::toggle
        PartitionFilter::wants
    ]
    storescope::view_model::browse::payload {
        json pretty_json
    }
    storescope::view_model::browse::time_range {
        parse_time_range
    }
    storescope::view_model::common {
        broker_terms glossary scale scroll steps
    }
    storescope::view_model::common::broker_terms {
        broker_specific_text_key broker_text key_for_broker of_broker own own_text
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
        StepRow::contains_step StepRow::holds StepRow::selected_step StepRow::stands_for
    ]
    storescope::view_model::compare {
        designs nodes release_chips replicas side_by_side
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
        lines log_comparison_lines log_lines parted releases_of row terminal_lines
    } [
        RecoveryComparison::headline RecoveryComparison::new RecoveryComparison::of
    ]
    storescope::view_model::diagram {
        CollapsibleRowGroup Diagram DiagramClickAction DiagramInput DiagramTable ExpandedRowGroups
        data draw_result paint partitions result_table steps svg
    } [
        Diagram::fills_needing_legend ExpandedRowGroups::is_open ExpandedRowGroups::toggled
    ]
    storescope::view_model::diagram::data {
        DiagramData
    } [
        DiagramData::new DiagramData::range_affected_by_recovery DiagramData::scale
    ]
    storescope::view_model::diagram::paint {
        Paint fill_pattern_definitions
    } [
        Paint::ALL Paint::fill Paint::from_tone Paint::id Paint::legend_text_key
    ]
    storescope::view_model::diagram::partitions {
        draw
    }
    storescope::view_model::diagram::steps {
        LOG_ROW NAMES_WIDTH StepDiagramOptions draw step_diagram_scale
    }
    storescope::view_model::diagram::svg {
        Element
    } [
        Element::attribute Element::descendants
    ]
    storescope::view_model::layout {
        close_up lane_filter lanes log_bars magnifier map_table phase_strip replay selection
        step_changes timeline
    }
    storescope::view_model::layout::close_up {
        BYTES ByteBox MAX_BYTE_WINDOW MAX_RECORD_WINDOW RECORDS byte_boxes bytes record_boxes
        records
    }
    storescope::view_model::layout::lane_filter {
        LaneChoice QueueRowFilter QueueSortOrder Sort
    } [
        QueueRowFilter::apply QueueRowFilter::is_pinned QueueRowFilter::of QueueRowFilter::parse
        QueueRowFilter::toggle_pin QueueSortOrder::ALL QueueSortOrder::from_id QueueSortOrder::id
        QueueSortOrder::named QueueSortOrder::word
    ]
    storescope::view_model::layout::lanes {
        Highlight LaneRow index_bars name_order name_sort_key order queue_row queues_by_impact
    }
    storescope::view_model::layout::log_bars {
        FileBox FileExtent Log LogLayout LogRegion Piece ReadSoFar ScanCoverage Span boxes
        file_boxes file_regions pieces process_offset short_name unread unread_bytes
    } [
        LogLayout::between LogLayout::new LogLayout::of ScanCoverage::new ScanCoverage::of
    ]
    storescope::view_model::layout::magnifier {
        KIND_LABEL_WIDTH Known ReadLog RecordBox ScanState WORDS_FIT boxes kind kind_label
        lay_out_magnified_records record_tooltip title
    }
    storescope::view_model::layout::map_table {
        FileLine LaneLine MAX_TABLE_ROWS MOST_LINES MapTable MarkLine fate_id fate_word table
    }
    storescope::view_model::layout::phase_strip {
        PhaseSection Section lay_out_sections phases position sections step_at step_x
    }
    storescope::view_model::layout::replay {
        Replay ReplayCache
    } [
        ReplayCache::at ReplayCache::file ReplayCache::follow ReplayCache::new ReplayCache::of
        ReplayCache::replay_new_steps
    ]
    storescope::view_model::layout::selection {
        Move StepMove deciding deciding_step interest log_offset_of log_offset_to_magnify moved
        of_place place step_after_move step_location
    }
    storescope::view_model::layout::step_changes {
        Counter changed_range counters lane
    }
    storescope::view_model::layout::timeline {
        Chosen ClockTick Ground Highlight Line MAX_TABLE_ROWS MapSelection MarkerLine RowLabels Spot
        Timeline TimelineLayout TimelineOptions Wanted Words accessible_description location_at
        place_at process_offset summary timeline
    } [
        MapSelection::new MapSelection::of TimelineLayout::new TimelineLayout::of
    ]
    storescope::view_model::navigation {
        lab palette route sections stories
    }
    storescope::view_model::navigation::lab {
        Offer SuggestedLabAction at_place damaged_offsets default_message_to_write
        describe_lab_action describe_location editable_fields fields_to_set first_message
        lab_actions_at_location main_differences marks moments otherwise power_loss_actions
        power_losses says stop_file toggle_shutdown_marker_action what write_form_label write_stages
        write_word
    }
    storescope::view_model::navigation::palette {
        Act Entry PaletteAction PaletteEntry PaletteSearch Search
    } [
        PaletteSearch::begin PaletteSearch::go_on PaletteSearch::is_finished PaletteSearch::is_over
        PaletteSearch::search_next_batch
    ]
    storescope::view_model::navigation::route {
        Go INLINE INLINE_PREFIX LONGEST_CAPSULE MAX_INLINE_CAPSULE Navigation Route Source
        StoreSource View
    } [
        Route::after Route::all_undone Route::asked_of Route::at Route::at_step Route::emptied
        Route::filter Route::fragment Route::in_filtered Route::in_view Route::navigate Route::new
        Route::of Route::parse Route::recovery_options_for_store Route::redone Route::under
        Route::undone Route::went Route::with_lab_action Route::with_options Route::without
        Route::without_lab_action StoreSource::name View::ALL View::id View::title View::word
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
    storescope::view_model::results {
        amounts consumer_offsets export losses overview plans preview startup_time verdict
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
    } [
        ConsumerFindingGroup::in_short ConsumerFindingGroup::short_label
    ]
    storescope::view_model::results::export {
        sentences
    }
    storescope::view_model::results::losses {
        describe_counts_by_loss_kind describe_losses_in_unlisted_hours describe_totals explain_loss
        fate format_lost_offsets glossary headline kinds line_formatter lines loss_kind_definitions
        loss_kind_label message_label name offsets other_times sum why
    }
    storescope::view_model::results::overview {
        Overview
    } [
        Overview::new Overview::of
    ]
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
    storescope::view_model::results::startup_time {
        DEFAULT_DISK_SPEED USUAL_SPEED cause describe_scan_start describe_startup_work_and_time
        lasting read_duration work
    }
    storescope::view_model::results::verdict {
        Amounts Basis Chip ReasonChip StatTile Tile Verdict VerdictData amounts can_save
        describe_retention discards_intact_messages headline soon verdict
    } [
        Verdict::may_start VerdictData::new VerdictData::of VerdictData::verdict
    ]
    storescope::view_model::summary {
        PlanComparisonRow Summary Warning edited_notice edited_notice_from_findings plan_conditions
        summary
    } [
        PlanComparisonRow::marked_label
    ]
    storescope::view_model::text {
        check_lines check_totals detail_lines end fill_finding_sentences fill_sentences findings
        outcome_json outcome_lines severity severity_label verdict_lines whole
    }
    storescope::what_if {
        Edit Gist OutcomeSummary SimulationError Untried WhatIf assessment candidates evidence lab
        logs nodes plans try_other_releases
    } [
        OutcomeSummary::beside OutcomeSummary::compared_with OutcomeSummary::of WhatIf::beside
        WhatIf::compare WhatIf::recover WhatIf::under WhatIf::with_release
    ]
    storescope::what_if::assessment {
        AssessmentScope assess_and_record_advice evaluate_repair_plans find_plans record_losses
    } [
        AssessmentScope::at
    ]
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
        Host Reader RequestHandler
    }
}
