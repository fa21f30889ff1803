//! The decision table of RocketMQ recovery: one rule per branch of the broker's code, with its Java
//! method and release range.
//!
//! The simulation checks each rule at the point where the branch is decided. If the rule is
//! disabled or absent from the release, the branch is not taken. The user-facing texts are in
//! `storescope-texts`, under `rule.<id>`.

use std::collections::BTreeMap;
use storescope_model::ids::rule_ids;
use storescope_model::replay::rule::RuleCitation;
use storescope_model::replay::trace::RuleId;
use storescope_model::rules;

rules! {
    // Files that the broker reads before it opens its store
    CONFIG "load.config" "ConfigManager#load" Load Refuse "4.4", "apache/rocketmq#9705" mended "5.4.0";

    // load(): finding and opening the files
    ABORT_PRESENT (rule_ids::LOAD_ABORT_PRESENT) "DefaultMessageStore#isTempFileExist" Load Choice "4.4";
    ABORT_ABSENT (rule_ids::LOAD_ABORT_ABSENT) "DefaultMessageStore#isTempFileExist" Load Choice "4.4";
    FIRST_DELAY_OFFSETS "load.first-delay-offsets" "ConfigManager#load" Load Refuse "4.4" to "4.9.1";
    FIRST_DELAY_OFFSETS_BAK "load.first-delay-offsets-backup" "ConfigManager#loadBak" Load Notice "4.4" to "4.9.1";
    FIRST_DELAY_LEVELS "load.first-delay-levels" "ScheduleMessageService#parseDelayLevel" Load Refuse "4.4" to "4.9.1";
    LOG_REST_PASSED "load.log-rest-passed-by" "MappedFileQueue#doLoad" Load Reject "4.4" to "4.9.2";
    LOG_LENGTH (rule_ids::LOAD_LOG_LENGTH) "MappedFileQueue#doLoad" Load Refuse "4.5";
    LOG_NAME "load.log-name" "MappedFile#init" Load Refuse "4.4";
    LOG_EMPTY_LAST "load.empty-last-file" "MappedFileQueue#doLoad" Load Cut "5.1.3";
    LOG_FOLDER "load.folder-passed-by" "MappedFileQueue#doLoad" Load Notice "5.1";
    LOG_FILES "load.log-files" "MappedFileQueue#doLoad" Load Notice "4.4";
    QUEUE_FOLDER "load.queue-folder-ignored" "DefaultMessageStore#loadConsumeQueue" Load Notice "4.4";
    QUEUE_REST_PASSED "load.queue-rest-passed-by" "MappedFileQueue#doLoad" Load Reject "4.4" to "4.9.2";
    QUEUE_LENGTH "load.queue-length" "MappedFileQueue#doLoad" Load Refuse "4.5";
    QUEUE_NAME "load.queue-name" "MappedFile#init" Load Refuse "4.4";
    EXTENSION_LENGTH "load.extension-length" "ConsumeQueueExt#load" Load Refuse "4.5";
    QUEUE_FILES "load.queue-files" "DefaultMessageStore#loadConsumeQueue" Load Notice "4.4";
    ROCKSDB_DAMAGED "load.rocksdb-damaged" "AbstractRocksDBStorage#open" Load Refuse "5.2";
    ROCKSDB_QUEUES "load.rocksdb-queues" "RocksDBConsumeQueueStore#load" Load Notice "5.2";
    COPY_DAMAGED "load.copy-damaged" "CombineConsumeQueueStore#load" Load Refuse "5.3.4";
    COPY_OPENED "load.copy-opened" "RocksDBConsumeQueueStore#load" Load Notice "5.3.2";
    CHECKPOINT_UNREADABLE "load.checkpoint-unreadable" "StoreCheckpoint#<init>" Load Refuse "4.4";
    CHECKPOINT_READ "load.checkpoint-read" "StoreCheckpoint#<init>" Load Notice "4.4";
    CHECKPOINT_MISSING "load.checkpoint-missing" "StoreCheckpoint#<init>" Load Notice "4.4";
    INDEX_FOLDER "index.folder-stops-loading" "IndexService#load" Load Reject "4.4" to "5.0";
    INDEX_FOLDER_REFUSED "index.folder-refuses" "DefaultMessageStore#load" Truncate Refuse "5.1";
    INDEX_NAME "index.name-ignored" "IndexService#load" Load Notice "4.4";
    INDEX_RESIZED "index.mapped-to-size" "IndexFile#<init>" Load Notice "4.4";
    INDEX_COUNT "index.count-from-one" "IndexHeader#load" Load Notice "4.4";
    INDEX_DESTROYED (rule_ids::INDEX_NEWER_THAN_CHECKPOINT) "IndexService#load" Load Cut "4.4";
    INDEX_KEPT "index.kept" "IndexService#load" Load Notice "4.4";

    // recoverConsumeQueue(): finding the end of each queue
    QUEUE_LAST_THREE "queue.last-three-files" "ConsumeQueue#recover" Queues Choice "4.4";
    QUEUE_END "queue.first-bad-unit-ends-it" "ConsumeQueue#recover" Queues Accept "4.4";
    QUEUE_CUT "queue.end-set" "MappedFileQueue#truncateDirtyFiles" Queues Accept "4.4";
    QUEUE_FILE_BEHIND "queue.file-behind-end" "MappedFileQueue#truncateDirtyFiles" Queues Cut "4.4";
    EXTENSION_OVERRUN "queue.extension-overrun" "ConsumeQueueExt#recover" Queues Refuse "4.4";
    EXTENSION_END "queue.extension-end-set" "ConsumeQueueExt#recover" Queues Accept "4.4";
    EXTENSION_CUT "queue.extension-cut" "ConsumeQueueExt#truncateByMaxAddress" Queues Cut "4.4";

    // Choosing the file at which the log scan starts
    NO_LOG_QUEUES_KEPT "log.no-files-queues-kept" "CommitLog#recoverNormally" StartFile Choice "4.4" to "4.4";
    NO_LOG "log.no-files" "CommitLog#recoverAbnormally" StartFile Cut "4.4";
    START_THIRD_LAST (rule_ids::START_THIRD_LAST_FILE) "CommitLog#recoverNormally" StartFile Choice "4.4" to "5.3.1";
    START_FILE_AT_QUEUES "start.file-at-queues-end" "CommitLog#recoverNormally" StartFile Choice "5.3.2" to "5.3.3";
    START_FIRST_BAD "start.first-message-bad" "CommitLog#isMappedFileMatchedRecover" StartFile Choice "5.3.4";
    START_NO_MAGIC "start.no-message" "CommitLog#isMappedFileMatchedRecover" StartFile Choice "4.4" to "5.3.3";
    START_NO_TIME "start.no-store-time" "CommitLog#isMappedFileMatchedRecover" StartFile Choice "4.4";
    START_INDEX_SAFE "start.index-time-counts" "CommitLog#isMappedFileMatchedRecover" StartFile Choice "4.4" to "5.3.3";
    START_NEWER "start.newer-than-checkpoint" "CommitLog#isMappedFileMatchedRecover" StartFile Choice "4.4" to "5.4";
    START_MATCHED "start.matched" "CommitLog#isMappedFileMatchedRecover" StartFile Choice "4.4" to "5.3.3";
    START_OFFSET_BEHIND "start.offset-behind" "ConsumeQueueStore#isMappedFileMatchedRecover" StartFile Choice "5.3.4";
    START_LOGICS_NEWER "start.newer-than-queues" "ConsumeQueueStore#isMappedFileMatchedRecover" StartFile Choice "5.5";
    START_INDEX_NEWER "start.newer-than-index" "IndexService#isMappedFileMatchedRecover" StartFile Choice "5.3.4";
    START_OFFSET_MATCHED "start.offset-matched" "CommitLog#isMappedFileMatchedRecover" StartFile Choice "5.3.4";
    ROCKSDB_BEHIND "start.behind-rocksdb" "RocksDBConsumeQueueStore#isMappedFileMatchedRecover" StartFile Choice "5.2";
    ROCKSDB_MATCHED "start.rocksdb-matched" "CommitLog#isMappedFileMatchedRecover" StartFile Choice "5.2" to "5.3.3";
    COPY_EMPTY "start.copy-empty" "CombineConsumeQueueStore#isMappedFileMatchedRecover" StartFile Choice "5.5";
    COPY_BEHIND "start.behind-copy" "CombineConsumeQueueStore#isMappedFileMatchedRecover" StartFile Choice "5.3.4";
    COPY_LEFT_BEHIND "start.copy-left-behind" "CombineConsumeQueueStore#isMappedFileMatchedRecover" StartFile Choice "5.3.4";
    COPY_TOO_FAR "start.copy-too-far-behind" "CombineConsumeQueueStore#isMappedFileMatchedRecover" StartFile Refuse "5.3.4";
    COPY_DISPATCH_FROM "start.dispatch-from-copy" "CombineConsumeQueueStore#getDispatchFromPhyOffset" StartFile Choice "5.3.4";
    START_LIMIT "start.file-limit" "CommitLog#recoverAbnormally" StartFile Choice "5.4";
    START_FIRST (rule_ids::START_FIRST_FILE) "CommitLog#recoverAbnormally" StartFile Choice "4.4";

    // checkMessageAndReturnSize(): validating one record
    CHECK_REMAINING "check.size-beyond-file" "CommitLog#checkMessageAndReturnSize" Scan Reject "5.3.2";
    CHECK_TOPIC_OF_TWO_BYTES "check.topic-length-of-two-bytes" "MessageVersion#getTopicLength" Scan Accept "5.1";
    CHECK_V6_HOSTS "check.v6-hosts" "CommitLog#checkMessageAndReturnSize" Scan Accept "4.6";
    CHECK_BLANK "check.blank" "CommitLog#checkMessageAndReturnSize" Scan Accept "4.4";
    CHECK_ZEROS (rule_ids::CHECK_NOTHING_WRITTEN) "CommitLog#checkMessageAndReturnSize" Scan Accept "4.4";
    CHECK_MAGIC "check.magic-code" "CommitLog#checkMessageAndReturnSize" Scan Reject "4.4";
    CHECK_NEGATIVE_SIZE "check.negative-size" "CommitLog#checkMessageAndReturnSize" Scan Reject "4.4" to "5.5.0";
    CHECK_NEGATIVE_FIRST "check.negative-size-first" "CommitLog#checkMessageAndReturnSize" Scan Reject "5.5.1";
    CHECK_HUGE_SIZE "check.huge-size" "CommitLog#checkMessageAndReturnSize" Scan Refuse "4.4" to "5.3.1", "apache/rocketmq#9002" mended "5.3.2";
    CHECK_UNDERFLOW "check.beyond-file" "CommitLog#checkMessageAndReturnSize" Scan Reject "4.4";
    CHECK_PART "check.part-beyond-size" "CommitLog#checkMessageAndReturnSize" Scan Reject "4.4";
    CHECK_BODY_CRC (rule_ids::CHECK_BODY_CRC) "CommitLog#checkMessageAndReturnSize" Scan Reject "4.4";
    CHECK_DUP_INFO "check.dup-info" "CommitLog#checkMessageAndReturnSize" Scan Reject "5.0";
    CHECK_PROPERTY_CRC "check.property-crc" "CommitLog#checkMessageAndReturnSize" Scan Reject "5.2";
    CHECK_PROPERTY_CRC_ZERO "check.property-crc-zero" "CommitLog#checkMessageAndReturnSize" Scan Reject "5.2" to "5.3.1";
    CHECK_PROPERTY_CRC_MISSING "check.property-crc-missing" "CommitLog#checkMessageAndReturnSize" Scan Reject "5.2";
    CHECK_DELAY_LEVEL "check.delay-level" "CommitLog#checkMessageAndReturnSize" Scan Reject "4.4";
    CHECK_LENGTHS "check.lengths-differ" "CommitLog#checkMessageAndReturnSize" Scan Reject "4.4";
    CHECK_INNER_BATCH "check.inner-batch" "CommitLog#setBatchSizeIfNeeded" Scan Reject "5.0";
    CHECK_OFFSET_FIELD "check.offset-field" "CommitLog#recoverAbnormally" Scan Reject "5.5";

    // Scanning the log
    SCAN_ACCEPTED (rule_ids::SCAN_ACCEPTED) "CommitLog#recoverAbnormally" Scan Accept "4.4";
    SCAN_DUPLICATION "scan.not-dispatched" "CommitLog#recoverAbnormally" Scan Choice "4.4" to "5.1.0";
    SCAN_UNCONFIRMED "scan.unconfirmed-not-dispatched" "CommitLog#recoverAbnormally" Scan Choice "5.1.1";
    SCAN_BEHIND_QUEUES "scan.behind-queues-dispatched" "CommitLog#recoverNormally" Scan Choice "5.3.2";
    SCAN_NEXT_FILE (rule_ids::SCAN_NEXT_FILE) "CommitLog#recoverAbnormally" Scan Accept "4.4";
    SCAN_OVER "scan.files-used-up" "CommitLog#recoverAbnormally" Scan Accept "4.4";
    SCAN_END "scan.stops" "CommitLog#recoverAbnormally" Scan Choice "4.4";

    // Dispatching a message to its queue and to the index
    DISPATCH_TRANSACTION "dispatch.transaction-not-queued" "DefaultMessageStore.CommitLogDispatcherBuildConsumeQueue#dispatch" Scan Choice "4.4";
    DISPATCH_REPEATED "dispatch.already-queued" "ConsumeQueue#putMessagePositionInfo" Scan Choice "4.4";
    DISPATCH_NO_FILE "dispatch.queue-file-not-made" "ConsumeQueue#putMessagePositionInfoWrapper" Scan Reject "4.4";
    DISPATCH_NEW_FILE "dispatch.new-queue-file" "MappedFileQueue#getLastMappedFile" Scan Rebuild "4.4";
    DISPATCH_PRE_BLANK "dispatch.front-filled" "ConsumeQueue#fillPreBlank" Scan Rebuild "4.4";
    DISPATCH_PLACE_TAKEN "dispatch.place-taken" "ConsumeQueue#putMessagePositionInfo" Scan Choice "4.4";
    DISPATCH_OUT_OF_ORDER "dispatch.out-of-order" "ConsumeQueue#putMessagePositionInfo" Scan Reject "4.4";
    DISPATCH_QUEUED "dispatch.queued" "ConsumeQueue#putMessagePositionInfo" Scan Rebuild "4.4";
    ROCKSDB_PUT "dispatch.rocksdb-queued" "RocksDBConsumeQueueStore#putMessagePosition" Scan Rebuild "5.2";
    COPY_PUT "dispatch.copy-queued" "RocksDBConsumeQueueStore#putMessagePosition" Scan Rebuild "5.3.2";
    EXTENSION_PUT "dispatch.extension-written" "ConsumeQueueExt#put" Scan Rebuild "4.4";
    DISPATCH_DELIVER_TIME "dispatch.deliver-time" "ScheduleMessageService#computeDeliverTimestamp" Scan Choice "4.4";
    INDEX_OFF "index.switched-off" "DefaultMessageStore.CommitLogDispatcherBuildIndex#dispatch" Scan Choice "4.4";
    INDEX_REPEATED "index.already-indexed" "IndexService#buildIndex" Scan Choice "4.4";
    INDEX_ROLLBACK "index.rollback-not-indexed" "IndexService#buildIndex" Scan Choice "4.4";
    INDEX_NEW_FILE "index.new-file" "IndexService#getAndCreateLastIndexFile" Scan Rebuild "4.4";
    INDEX_SLOT "index.slot-not-believed" "IndexFile#putKey" Scan Choice "4.4";
    INDEX_TIME "index.time-bounded" "IndexFile#putKey" Scan Choice "4.4";
    INDEX_PUT "index.put" "IndexFile#putKey" Scan Rebuild "4.4";
    INDEX_TAGS "index.tags" "IndexService#buildIndex" Scan Rebuild "5.4";

    // Truncation
    PROCESS_OFFSET "mark.process-offset" "CommitLog#recoverAbnormally" Truncate Choice "4.4";
    CONFIRM_LAST "mark.confirm-offset" "CommitLog#setConfirmOffset" Truncate Choice "5.0";
    CONFIRM_BOUNDED "mark.confirm-bounded" "CommitLog#recoverAbnormally" Truncate Choice "5.1.1";
    LOG_CUT "log.end-set" "MappedFileQueue#truncateDirtyFiles" Truncate Cut "4.4";
    LOG_FILE_BEHIND "log.file-behind-end" "MappedFileQueue#truncateDirtyFiles" Truncate Cut "4.4";
    LOGIC_DIRTY "logic.ahead-of-log" "CommitLog#recoverAbnormally" Truncate Choice "4.4";
    LOGIC_FIRST_DIRTY "logic.first-unit-ahead" "ConsumeQueue#truncateDirtyLogicFiles" Truncate Cut "4.4";
    LOGIC_FIRST_KEPT "logic.first-unit-believed" "ConsumeQueue#truncateDirtyLogicFiles" Truncate Choice "4.4";
    LOGIC_UNIT_DIRTY (rule_ids::LOGIC_UNIT_AHEAD) "ConsumeQueue#truncateDirtyLogicFiles" Truncate Cut "4.4";
    LOGIC_UNIT_BAD "logic.unit-empty" "ConsumeQueue#truncateDirtyLogicFiles" Truncate Choice "4.4";
    LOGIC_GOES_TOO "logic.one-unit-file-goes-too" "ConsumeQueue#truncateDirtyLogicFiles" Truncate Cut "5.0";
    LOGIC_ENDLESS "logic.one-unit-file-never-ends" "ConsumeQueue#truncateDirtyLogicFiles" Truncate Hang "4.4";
    ROCKSDB_CUT "logic.rocksdb-set-back" "RocksDBConsumeQueueOffsetTable#correctMaxCqOffset" Truncate Cut "5.2";
    ROCKSDB_NOT_CUT "logic.rocksdb-left-ahead" "RocksDBConsumeQueueOffsetTable#correctMaxCqOffset" Truncate Choice "5.3.2";
    ROCKSDB_CUT_FAILS "logic.rocksdb-cut-fails" "RocksDBConsumeQueueOffsetTable#correctMaxCqOffset" Truncate Refuse "5.2" to "5.3.1";
    COPY_CUT "logic.copy-set-back" "CombineConsumeQueueStore#truncateDirty" Truncate Cut "5.3.4";
    ROCKSDB_MIN "table.rocksdb-min-offset" "RocksDBConsumeQueueOffsetTable#getMinCqOffset" Truncate Choice "5.2";
    QUEUE_TABLE "table.queue-offsets" "DefaultMessageStore#recoverTopicQueueTable" Truncate Notice "4.4";
    MIN_OFFSET "table.min-offset" "ConsumeQueue#correctMinOffset" Truncate Choice "4.4" to "4.9";
    MIN_OFFSET_NONE "table.min-offset-not-found" "ConsumeQueue#correctMinOffset" Truncate Choice "4.4" to "4.9";
    MIN_OFFSET_EMPTY "table.queue-without-files" "ConsumeQueue#correctMinOffset" Truncate Choice "5.5.1";
    MIN_OFFSET_EMPTY_FILE "table.empty-last-file" "ConsumeQueue#correctMinOffset" Truncate Refuse "5.0" to "5.4";
    MIN_OFFSET_PASSED "table.no-unit-in-log" "ConsumeQueue#correctMinOffset" Truncate Choice "5.0";
    MIN_OFFSET_STANDS "table.min-offset-stands" "ConsumeQueue#correctMinOffset" Truncate Choice "5.0";
    MIN_OFFSET_HALVES "table.min-offset-by-halves" "ConsumeQueue#correctMinOffset" Truncate Choice "5.0";
    EXTENSION_FRONT "table.extension-front-deleted" "ConsumeQueueExt#truncateByMinAddress" Truncate Cut "4.4";
    UNCONFIRMED_COUNTED "table.unconfirmed-counted" "ConsumeQueueStore#recoverOffsetTable" Truncate Choice "5.0";
    UNCONFIRMED_MAGIC "table.unconfirmed-magic" "ConsumeQueueStore#recoverOffsetTable" Truncate Refuse "5.0";
    DELAY_OFFSETS "load.delay-offsets" "ConfigManager#load" Truncate Refuse "4.9.2", "apache/rocketmq#9705" mended "5.4.0";
    DELAY_OFFSETS_BAK "load.delay-offsets-backup" "ConfigManager#loadBak" Truncate Notice "4.9.2";
    DELAY_LEVELS "load.delay-levels" "ScheduleMessageService#parseDelayLevel" Truncate Refuse "4.9.2";
    DELAY_QUEUES "load.delay-queues" "ScheduleMessageService#correctDelayOffset" Truncate Notice "4.9.2" to "4.9";

    // DLedger logs
    DLEDGER_LENGTH "dledger.file-length" "MmapFileList#load" Load Refuse "4.9.3";
    DLEDGER_NAME "dledger.file-name" "DefaultMmapFile#<init>" Load Refuse "4.9.3";
    DLEDGER_HOLE "dledger.file-missing" "MmapFileList#checkSelf" Load Refuse "4.9.3";
    DLEDGER_FILES "dledger.files" "DLedgerMmapFileStore#load" StartFile Notice "4.9.3";
    DLEDGER_START "dledger.start-file" "DLedgerMmapFileStore#recover" StartFile Choice "4.9.3";
    DLEDGER_ENTRIES "dledger.entries" "DLedgerMmapFileStore#recover" Scan Accept "4.9.3";
    DLEDGER_BAD "dledger.bad-header" "DLedgerMmapFileStore#recover" Scan Reject "4.9.3";
    DLEDGER_INDEX "dledger.index-rebuilt" "DLedgerMmapFileStore#recover" Scan Rebuild "4.9.3";
    DLEDGER_TOO_FAR "dledger.too-much-to-cut" "DLedgerMmapFileStore#recover" Truncate Refuse "4.9.3";
    DLEDGER_NO_UNIT "dledger.entry-not-indexed" "DLedgerMmapFileStore#getEntryPosAndSize" Truncate Refuse "4.9.3";
    DLEDGER_CHECKPOINT "dledger.checkpoint-unreadable" "DLedgerMmapFileStore#recover" Truncate Refuse "4.9.3";
    DLEDGER_COMMITTED "dledger.committed" "DLedgerMmapFileStore#updateCommittedIndex" Truncate Notice "4.9.3";
    DLEDGER_AGAIN "dledger.dispatched-again" "DLedgerCommitLog#dledgerRecoverAbnormally" Truncate Rebuild "5.2";
    DLEDGER_DUP_INFO "dledger.dup-info-required" "DLedgerCommitLog#dledgerRecoverAbnormally" Truncate Choice "5.2" to "5.2", "apache/rocketmq#8032" mended "5.3.0";
    DLEDGER_QUEUES_SHORT "dledger.queues-cut-short" "DLedgerCommitLog#dledgerRecoverAbnormally" Truncate Choice "5.2";
    DLEDGER_QUEUES_LEFT "dledger.queues-left" "ConsumeQueueStore#getDispatchFromPhyOffset" Truncate Choice "5.5";
    DLEDGER_REPUT_FROM "dledger.reput-from-committed" "DLedgerCommitLog#getConfirmOffset" Reput Choice "5.0";
    DLEDGER_SKIPPED "dledger.reput-skips" "DefaultMessageStore.ReputMessageService#doReput" Reput Reject "4.9.3";
    DLEDGER_LEADER "dledger.elected" "DLedgerRoleChangeHandler#handle" Reput Choice "4.9.3";
    DLEDGER_STUCK "dledger.never-master" "DLedgerRoleChangeHandler#handle" Reput Hang "4.9.3";

    // Compacted topics
    COMPACTION_NAME "compaction.name" "CompactionStore#load" Load Refuse "5.1.3";
    COMPACTION_PASSED "compaction.passed-by" "CompactionStore#loadAndGetClog" Load Reject "5.1.3";
    COMPACTION_ALONE "compaction.file-alone" "CompactionLog.TopicPartitionLog#sanityCheck" Load Refuse "5.1.3";
    COMPACTION_LOADED "compaction.loaded" "CompactionLog.TopicPartitionLog#recover" Load Notice "5.1.3";

    // start(): dispatching (reput) until the queues have caught up with the log
    REPUT_FROM "reput.from" "DefaultMessageStore#start" Reput Choice "4.5" to "4.9";
    REPUT_FROM_END "reput.from-log-end" "DefaultMessageStore#start" Reput Choice "4.4" to "4.4";
    REPUT_FROM_CONFIRM "reput.from-confirm-offset" "DefaultMessageStore#start" Reput Choice "5.0";
    REPUT_DUPLICATION "reput.beyond-confirm-offset" "DefaultMessageStore.ReputMessageService#doReput" Reput Hang "4.5" to "4.9";
    REPUT_NO_DATA (rule_ids::REPUT_NO_DATA) "DefaultMessageStore.ReputMessageService#doReput" Reput Hang "4.5" to "4.9";
    REPUT_ROUND "reput.goes-round" "DefaultMessageStore.ReputMessageService#doReput" Reput Hang "4.5" to "4.9";
    REPUT_DISPATCHED "reput.dispatched" "DefaultMessageStore.ReputMessageService#doReput" Reput Rebuild "4.5";
    REPUT_BLANK "reput.next-file" "DefaultMessageStore.ReputMessageService#doReput" Reput Accept "4.5";
    REPUT_SKIPPED_ONE "reput.size-skipped" "DefaultMessageStore.ReputMessageService#doReput" Reput Reject "4.5" to "4.9";
    REPUT_SKIPPED_REST "reput.rest-skipped" "DefaultMessageStore.ReputMessageService#doReput" Reput Reject "4.5" to "4.9";
    REPUT_DIES "reput.thread-dies" "DefaultMessageStore.ReputMessageService#run" Reput Hang "4.5" to "4.9";
    REPUT_CAUGHT_UP "reput.caught-up" "DefaultMessageStore#start" Reput Accept "4.4";
    COPY_ANEW "reput.copy-begins-anew" "CombineConsumeQueueStore#verifyAndInitOffsetForAllStore" Reput Choice "5.3.4";
    COPY_APART "reput.copy-apart" "CombineConsumeQueueStore#start" Reput Refuse "5.3.4";
    MASTER_CUTS "reput.master-cuts" "AutoSwitchHAService#truncateInvalidMsg" Reput Cut "5.1.1";
    MADE_MASTER "reput.made-master" "AutoSwitchHAService#changeToMaster" Reput Choice "5.1.1";
    ABORT_MADE "start.abort-made" "DefaultMessageStore#createTempFile" Ready Notice "4.4";
    ABORT_BACKED_UP "start.abort-backed-up" "MixAll#string2File" Ready Notice "5.0";
}

/// The two methods that recover the commit log share many decisions, and the table cites only one
/// of them for each. This cites the one that runs after a clean shutdown or after a crash.
pub(crate) fn cite_method_that_runs(
    citations: &mut BTreeMap<RuleId, RuleCitation>,
    was_clean_shutdown: Option<bool>,
) {
    const METHODS: [&str; 2] = ["CommitLog#recoverAbnormally", "CommitLog#recoverNormally"];
    let [abnormal, normal] = METHODS;
    for citation in citations.values_mut() {
        if let Some(was_clean) = was_clean_shutdown
            && METHODS.contains(&&*citation.source)
        {
            citation.source = if was_clean { normal } else { abnormal }.into();
        }
    }
}
