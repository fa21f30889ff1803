//! A documented type keeps its exact fields and variants, unless it is non-exhaustive or has a
//! private field. A released program may build it with a literal, or match it without a wildcard.
//!
//! These tests do the same, so they stop compiling if such a type gains or loses a member. Do not
//! change an entry then: put the new data into a type that may grow, such as `Diagnosis`. After a
//! release, add its new exhaustive types.

/// Destructures each struct without `..`.
macro_rules! structs {
    ($($($path:ident)::+ { $($field:ident)* })+) => {$(
        let _ = |storescope$(::$path)+ { $($field: _),* }| ();
    )+};
}

/// Matches each enum without a wildcard, and each of its variants without `..`.
macro_rules! enums {
    ($($($path:ident)::+ { $($variant:ident $(($($field:tt)+))?)+ })+) => {$({
        use storescope$(::$path)+ as Shape;
        let _ = |value: Shape| match value {
            $(Shape::$variant { $($($field: _),+)? } => (),)+
        };
    })+};
}

#[test]
fn documented_structs_keep_their_fields() {
    structs! {
        advice::AcceptedLosses { max_messages tokens }
        broker::BadSetting { key value takes }
        broker::BrokerConf { file settings topics release at file_settings host_settings }
        broker::BrokerUnixUser { uid gid }
        broker::BrowseContext { store asked known }
        broker::InstalledVersion { release jar }
        broker::LogRecordSpan { place log_offset kind label }
        broker::Logging { settings_files logs }
        broker::RecoveryOptions { release settings topics store at edits actions file_settings user
            host_settings replicas may_have_other_nodes disk_usage has_no_marker has_no_backup
            installed is_trial omits_side_effects withholds_facts }
        broker::RecoveryResult { outcome stages memory }
        broker::advisor::BrokerPremises { role files unflushed_after }
        broker::advisor::SimulatedStartup { found examined edited remedies started asked time_ms }
        broker::advisor::StartupImpact { blocking effects notes findings resolved prerequisite
            unlisted_losses deletions finishing_repairs needs_finishing retention prefers_restore
            unlisted_damage claims history required_repair stalls committed_offsets
            ineffective_repairs narrower_repair }
        broker::identity::DirectoryEvidence { node cluster parts }
        broker::identity::NodeNames { id group }
        broker::identity::SettingsEvidence { directories names_other_node is_for_other_mode is_slave
            }
        broker::repaired_copy::CopyLayout { directories settings }
        broker::repaired_copy::PlannedDirectory { folder files steps is_copied }
        broker::replication::Assignment { id replicas electable is_tiered }
        broker::replication::Membership { node_count metadata_end is_complete assignments quorum }
        broker::replication::Patch { offsets holes erases }
        broker::replication::PieceOrigin { offset position file_size }
        broker::replication::Splice { patch previous next pieces epochs log_id }
        broker::salvage::ExportSelection { only_lost filter }
        broker::salvage::ExportSummary { exported undecided still_compressed refetched destroyed
            undecoded damaged_ranges rescued }
        broker::salvage::LogEntry { offset end messages hash unprotected_hash epoch time_ms
            is_filler is_suspect place }
        broker::salvage::LogGap { previous next entries }
        broker::salvage::LogReplicationInfo { start compacted_to is_elected needs_overlap is_master
            is_follower is_metadata confirmed_to lost_from user_topics }
        broker::staging::StagedEdits { edits bytes }
        types::Advice { action sentence basis depends_on claims steps }
        types::AffectedMessageCount { messages }
        types::AlternativeReleases { releases end differs }
        types::Amount { bytes messages }
        types::AssessmentScope { whole_log all_losses faster_plans now_ms }
        types::Basis { version settings files role space owners unflushed_after }
        types::Batch { base_offset position size magic codec producer_id producer_epoch
            transactional control }
        types::BatchRecord { topic partition offset time_ms key value headers more_headers batch
            means }
        types::BeforeAfter { before after }
        types::BrokerInfo { name log rebuilds_entries stop_file }
        types::BrokerUsed { family release found rules_of is_proved releases log rebuilds_entries
            stop_file }
        types::CheckReport { schema tool broker seen losses advice problems findings unread }
        types::CheckTotals { messages message_bytes covered_bytes units entries }
        types::Claim { subject state finding compared }
        types::ConsumerOffsetFile { path taken why }
        types::ConsumerOffsets { schema broker at topics groups commit_log dispatch replica sources
            findings }
        types::DispatchLag { reput_from_offset behind_bytes queues_to index_to }
        types::EntryCounts { queue_entries_rebuilt queue_entries_cut index_entries_rebuilt
            index_entries_lost }
        types::EntryRow { number place fields target note wrong }
        types::Evidence { asked findings outcome losses plans checked positions inputs lost_topics
            first_hour damage }
        types::ExpectedPlanResult { starts losses rebuilt index_lost bytes_read delivered_twice
            lost_by_crash destroyed effects unexamined_bytes }
        types::ExplainedLine { file line quote count id severity texts facts sample node operation
            exception cure further_cure is_host_error is_recognised relevance }
        types::Explanation { id facts }
        types::FetchRequest { partition from }
        types::FetchResponse { status steps }
        types::FetchStep { why place target }
        types::FieldRow { name start len value }
        types::FieldTree { title start rows more stopped }
        types::FileEntryRange { file start step first count }
        types::FileFate { path role before after written fate goes }
        types::Filter { topic queue queue_offset log_offset stands_at key unique_key tag store_ms
            properties value codec producer any only }
        types::Finding { id severity place scopes facts sentence decisive limits history hazard
            depends_on marks }
        types::GroupProgress { group topic queue_id broker_offset consumer_offset diff last_time
            is_clients_own log_offset kept next }
        types::HashChainEntry { entry time_ms taken why }
        types::HashSlot { number place value }
        types::Hazard { releases messages places beside later }
        types::IndexFileSearch { file head why slot chain ended }
        types::InputFile { path length sha256 }
        types::InternalRecord { kind fields }
        types::KeyMatch { log_offset target has_key why }
        types::KeyQuery { topic key from_ms to_ms most }
        types::KeyQueryResult { hashed hash files found }
        types::Lane { kind name log_start }
        types::LaneEnd { entries log_offset }
        types::Ledger { kept cut_readable cut_unreadable blank unwritten unread total }
        types::Location { file offset length image inner }
        types::LogEnds { min_offset max_offset }
        types::LogExplanation { broker events needs unknown_warnings partly_read nodes }
        types::LogLine { level file text more names }
        types::LogScanProgress { next bytes of }
        types::LoggedNode { file name last_startup cause }
        types::Loss { topic slot fate evidence readable altered internal kind consumed refetched
            physical_offset damage_start size store_timestamp keys tag uniq_key place more }
        types::LossCount { cut unreachable undelivered damaged gone cleaned readable internal
            blocking aborted readable_other remote consumed refetched refetched_other torn_bytes }
        types::LostOffsets { first last lost }
        types::LostTopic { topic lost readable queues hours between timeless stored }
        types::Manifest { edited schema evidence_version tool made broker verdict with_names name
            dirs files }
        types::ManifestFile { path length sha256 data pieces }
        types::ManualPrerequisite { action finding }
        types::MapFile { path lane start size }
        types::Message { topic queue queue_offset log_offset born_ms store_ms tag keys unique_key
            body_bytes }
        types::MessageDetails { heading fields properties more_properties parts compressed }
        types::MessageRow { place log_offset fate what wrong }
        types::MessageSpan { from_offset messages first_time last_time }
        types::NamedDamage { place kind }
        types::NextDelivery { offset why again skipped }
        types::OpenedStore { store findings stores conf own_log lesson capsule explained_log }
        types::OptionsUsed { settings assumed at }
        types::Outcome { schema tool broker options end marks ledger counts files partitions
            findings map trace rules spared candidates state advice problems losses }
        types::PartitionFate { name verdict rule bytes walked_bytes cut_readable cut_unreadable
            cut_zeros indexes_rebuilt segments log_start high_watermark recovery_point log_end steps
            }
        types::PastEventLogPattern { id wording }
        types::PayloadPart { name bytes size at }
        types::Plan { remedies expect lacks elsewhere log notes prerequisite retention paths
            first_losses history damage basis claims stalls is_optional problems missed }
        types::Premise { state id facts is_decisive }
        types::Progress { bytes of }
        types::PullRequest { queue offset tags most }
        types::PullResponse { status min_offset max_offset next_offset codes units }
        types::PulledEntry { entry taken why }
        types::QueueEnds { topic queue_id min_offset max_offset last_update high_watermark
            last_stable_offset before }
        types::QueueOrIndexEntryList { kind name image columns pieces }
        types::ReadError { file offset len why }
        types::RecordInspection { size kind }
        types::RecoveryLogMarkers { begins advances ends fails signalled }
        types::RedactableName { at name }
        types::ReleaseGroups { allowed onward }
        types::Repair { id edits restores further_scopes }
        types::ReplicaEpochState { epochs confirmed end }
        types::RetentionDeadline { until left files_before }
        types::RetentionForecast { files findings }
        types::RuleCitation { source since until fault }
        types::ScanBuffer { bytes left until }
        types::ScanPosition { file pos }
        types::ScanProgress { good needs }
        types::ScanTask { part look }
        types::ScheduledDeletion { because waits }
        types::SimulatedMessageSpec { topic queue body keys tag delay half count interval_seconds }
        types::Stage { name after }
        types::StartupEnd { kind rule facts sentence after_load beside unread }
        types::StartupPreview { steps reads is_refused }
        types::StartupSideEffects { redelivered delivered_early aborted_delivered committed_hidden
            transactions_stuck transactions_changed offsets_shifted internal_offsets_shifted fillers
            deleted_by_retention replicas_diverge metadata_lost uncounted_losses }
        types::StatedClaim { subject state finding compared }
        types::StatedPremise { subject state sentence }
        types::Step { number phase rule kind place facts count tally changes log }
        types::StepReference { step rule }
        types::StoreMap { lanes files clock dirty }
        types::SubStep { log_offset messages steps changes }
        types::SubStepRange { phase from to }
        types::SubSteps { stretch moments }
        types::TargetMessage { place log_offset label fate }
        types::TestedRelease { release rules_of proof }
        types::TextPrefix { text bytes }
        types::Trace { steps }
        types::UnflushedRange { file from to is_log grows }
        types::UpstreamBug { issue mended }
        types::VerifiedRecordRange { start stop notes }
    }
}

#[test]
fn documented_enums_keep_their_variants() {
    enums! {
        advice::GuardDecision { Harmless Accepted Hold }
        advice::Status { Ok NeedsAttention NoStartup NoResult }
        broker::BadRequest { Release(asked) Setting(key value takes) Store(asked stores) }
        broker::RecordKind { Message Bad Torn Blank Zeros Unknown }
        broker::RequiredFileAccess { Unused Read Written Extended Scanned Saved Optional }
        broker::repaired_copy::PathEntry { Kept(0) InCopy(directory path) }
        broker::repaired_copy::PathSetting { Value(name entries is_inferred) ReplaceEntry(name
            directory) }
        broker::salvage::LogEntryOrDamage { Entry(0) Damage }
        types::AdvisedAction { Start Repair Restore Configure Unknown }
        types::Change { Wrote(file from to) Deleted(file) Created(path lane start size)
            Verified(from to messages) Filler(from to) Mark(mark from to) Lane(lane from to how)
            NewLane(lane) }
        types::ClaimState { Holds Explained Broken Unchecked }
        types::ClaimSubject { Partitions LogFiles LogEnds MetadataLog Timer Topics CommittedOffsets
            Identity Version Features SecondStartup BrokerLog OtherNodes }
        types::ComparedVerdictField { End(left right left_rule right_rule) Mark(mark left right)
            Ledger(part left right) Count(count left right) Hazard(hazard left right) }
        types::DamageKind { FlippedBit CorruptByte TornWrite Zeros(0) }
        types::DeletionReason { Age Size Disk Useless }
        types::Edit { Delete(path) Create(path bytes) Truncate(path length) Write(path offset bytes)
            Rename(path to) Set(setting value) Restore(path) }
        types::EndKind { Started Refused Hangs Unreadable }
        types::Fact { Int(0) Word(0) Name(0 1) Content(0) }
        types::Fate { Kept Cut Deleted Created Changed Ignored NotFollowed Refused }
        types::FetchFrom { Offset(0) Time(0) }
        types::LaneKind { Log Queue Index }
        types::LaneMove { Read Cut Rebuilt Destroyed }
        types::LogEntryKind { Messages Records }
        types::LogLevel { Info Warn Error }
        types::LoggedStartup { NotShown Completed Failed Interrupted Unfinished }
        types::LossEvidence { Record Unit Gap Offset }
        types::LossFate { Cut Unreachable Undelivered Damaged Gone Cleaned }
        types::LossKind { User Internal Aborted }
        types::PartitionVerdict { Fails Offline Cut Rebuilt NotLoaded Kept NotRead ToDelete }
        types::Phase { Load Queues StartFile Scan Truncate Reput Ready Walk Check Producers Shutdown
            }
        types::PremiseState { Read Given Inferred Unknown }
        types::ReleaseTestResult { Run(cases differences date) Lacks(0) }
        types::RowCategory { Kept Cut Wrong Ends Transactional Control }
        types::RowContent { Message(0) Record(0) End(0) }
        types::RowFate { Kept Cut Unknown }
        types::SettingSource { Files Default }
        types::Severity { Error Warning Info }
        types::SimulatedWriteOrFault { Cut(file at) Flip(file at bit) Zero(file at length)
            Garbage(file at length seed) Delete(file) Create(file) Swap(file with) Set(file at field
            value) Checksum(file at) PowerLoss(file at kept) Empty Live(message until) }
        types::SimulationError { Asked(0) Unread(0) }
        types::Slot { Queue(queue_id queue_offset) Partition(partition offset) }
        types::StageName { Load Reput Shutdown }
        types::StepKind { Notice Choice Accept Reject Cut Rebuild Refuse Hang Limit }
        types::StoreSnapshotPoint { Before AfterLoad AfterReput Missing }
        types::Subject { Version Settings Files Role Space Owners }
        types::SurvivingPages { Nothing Log Queues Some(seed) }
        types::UserDataKind { Path Topic Queue Group Text }
        types::Value { Int(0) Hex(0) Time(0) Text(0) Bytes(0) Differs(stored computed) }
        types::WriteStage { Stored Dispatched Forced Stopped }
    }
}
