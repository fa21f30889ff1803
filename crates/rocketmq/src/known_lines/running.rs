//! The lines about disk limits, refused sends, dispatch and replication.

use super::protocol::numbered;
use super::{CONF_FILES, RECOVERY_FILES};
use crate::ids;
use crate::startup::common::store_log::lines;
use storescope_model::server_log::catalog::Impact::{Degrades, Fails, Harmless, Harms, Waits};
use storescope_model::server_log::catalog::{KnownLine, LineContext, OTHER};
use storescope_model::server_log::host::unrelated;

/// `diskSpaceCleanForciblyRatio`. Above it the broker deletes files that have not expired, and a
/// broker that has refused writes keeps refusing them.
const FORCED_DELETION_PERCENT: i64 = 85;

pub(super) fn lines() -> Vec<KnownLine> {
    let groups = [
        disk_lines(),
        refusal_lines(),
        queue_lines(),
        undelivered_lines(),
        replica_lines(),
    ];
    groups.into_iter().flatten().collect()
}

fn is_above_limit(line: &LineContext<'_>) -> bool {
    line.number("percent") >= Some(FORCED_DELETION_PERCENT)
}

fn is_before_first_file(line: &LineContext<'_>) -> bool {
    let offsets = line.number("offset").zip(line.number("first"));
    offsets.is_some_and(|(offset, first)| offset < first)
}

fn is_outside_files(line: &LineContext<'_>) -> bool {
    let offsets = line.number("offset").zip(line.number("last"));
    is_before_first_file(line) || offsets.is_some_and(|(offset, last)| offset > last)
}

/// Returns the lines about the limits on disk usage.
fn disk_lines() -> Vec<KnownLine> {
    const REFUSED: &[&str] = &[
        "CL: {percent} CQ: {percent} INDEX: {percent} && service not available",
        "CL: {percent} CQ: {percent} INDEX: {percent} && disk # full",
    ];
    const NOT_DELETED: &[&str] = &["disk space will be full soon, but delete file failed"];
    const RECLAIM: &[&str] = &["disk maybe full soon, so reclaim space, {percent}"];
    let full = || {
        Degrades
            .text("disk-limit")
            .id(ids::DISK_WRITE_LIMIT)
            .cure("disk-limit")
    };
    let forced = || {
        Harms
            .text("forced-deletion")
            .id(ids::CLEAN_UP_FORCED)
            .cure("disk-limit")
    };
    let undispatched = || {
        Harms
            .text("expired-undispatched")
            .cure("check")
            .needs(RECOVERY_FILES)
    };
    vec![
        full().matching(REFUSED).when(is_above_limit),
        Degrades
            .text("refused-not-disk")
            .cure("refused")
            .matching(REFUSED)
            .when(|line| line.number("percent") >= Some(0)),
        full().matching(&[
            "maybe full soon, used {percent}, so mark disk full",
            "maybe full soon {percent}, so mark disk full",
            "name=DISK_FULL && DLedger",
        ]),
        // The broker takes a directory that it cannot measure for a full one.
        Harmless
            .text(super::NO_COMMITLOG_YET)
            .matching(NOT_DELETED)
            .when(|line| line.previous == Some(super::NO_COMMITLOG_YET)),
        Degrades
            .text("nothing-to-delete")
            .cure("nothing-to-delete")
            .matching(NOT_DELETED),
        forced().matching(RECLAIM).when(is_above_limit),
        forced().matching(&["begin to delete before # hours file * cleanAtOnce: true"]),
        Harmless
            .text("early-deletion")
            .id(OTHER)
            .matching(RECLAIM)
            .when(|line| line.number("percent") >= Some(0)),
        Harmless
            .text("first-dispatch")
            .id(OTHER)
            .matching(&["The reputFromOffset=0 is smaller than"]),
        undispatched().matching(&[
            "this usually indicate that the dispatch behind too much",
            "[TooSmallCqOffset] maxPhysicalPosInLogicQueue",
        ]),
        undispatched()
            .matching(&["Request offset: {offset}, firstOffset: {first}, && ReputMessageService"])
            .when(is_before_first_file),
        undispatched().matching(&[
            "not matched. Request offset: #, index: - && ReputMessageService",
            "FileByOffset failure && OutOfBoundsException: - && ReputMessage",
        ]),
    ]
}

/// Returns the lines about sends that the broker refuses, or answers late.
fn refusal_lines() -> Vec<KnownLine> {
    vec![
        unrelated("no-name-server").matching(&[
            "No name server address, please set it",
            "RemotingConnectException: connect to null failed",
            "RemotingConnectException: connect to <null> failed",
            "UnknownHostException: jmenv.tbsite.net",
            "Addresses of name server is empty",
            "NamesrvAddr is not configured",
        ]),
        Degrades.text("refused").cure("refused").matching(&[
            "CODE: 14 DESC: service not available",
            "service not available now, maybe disk full",
            "service not available now. It may be caused by",
            "message store is not writ#able",
            "message store is not readable, so getMessage is forbidden",
        ]),
        Degrades.text("sent-to-slave").cure("refused").matching(&[
            "message store is # slave mode, so putMessage is forbidden",
            "role is slave, so putMessage is forbidden",
        ]),
        Degrades.text("no-new-file").cure("no-new-file").matching(&[
            "create mapped file failed, server is busy or broken",
            "create map#ed file# error, topic:",
            "create mmap timeout",
            "CREATE_MAPPED_FILE_FAILED",
            "CREATE_MAPEDFILE_FAILED",
            "Create maped file failed, please make sure OS and JDK",
            "find preallocate mmap failed",
            "this mmap request expired",
            "never expected here, maybe cause timeout",
            "never expected here, add a request to preallocate queue failed",
            "service has exception. so return null",
            "appendData getLastMappedFile error",
        ]),
        Degrades
            .text("store-pool")
            .cure("setting")
            .needs(CONF_FILES)
            .matching(&[
                "TransientStorePool is not enough",
                "TransientStorePool only remain",
            ]),
        Degrades.text("busy").cure("busy").matching(&[
            "busy, start flow control for a while",
            "too many requests and system thread pool busy",
            "do groupcommit, wait for flush failed",
            "FLUSH_DISK_TIMEOUT",
            "OS_PAGE#CACHE_BUSY",
            "putMessageTimeout is much bigger than slaveTimeout",
        ]),
    ]
}

/// Returns the lines about consume queues and indexes that disagree with the commit log.
fn queue_lines() -> Vec<KnownLine> {
    let deleted = || Waits.text("read-deleted").cure("read-deleted");
    vec![
        // `mqadmin brokerStatus` reads the first message of the log, even if there is none.
        Harmless
            .text("notice")
            .id(OTHER)
            .matching(&["Buffer request pos invalid, request pos: 0, && AdminBrokerThread"]),
        Waits
            .text("read-unwritten")
            .cure("check")
            .simulated(&lines::POSITION_INVALID)
            .matching(&["Buffer request pos invalid, request pos"]),
        deleted().matching(&[
            "Request offset: #, index: - && PullMessageThread",
            "FileByOffset failure && OutOfBoundsException: - && PullMessage",
        ]),
        deleted()
            .matching(&[
                "Request offset: {offset}, firstOffset: {first}, && PullMessageThread",
                "Request offset: {offset}, firstOffset: {first}, && ScheduleMessage",
            ])
            .when(is_before_first_file),
        Waits
            .text("delay-stuck")
            .cure("recover")
            .matching(&[
                "offset: {offset}, firstOffset: {first}, lastOffset: {last}, && ScheduleMessage",
            ])
            .when(is_outside_files),
        Waits
            .text("read-unwritten")
            .cure("check")
            .matching(&[
                "offset: {offset}, firstOffset: {first}, lastOffset: {last}, && PullMessage",
                "offset: {offset}, firstOffset: {first}, lastOffset: {last}, && ReputMessage",
            ])
            .when(is_outside_files),
        Harms
            .text("queue-damaged")
            .cure("rebuild-queues")
            .needs(RECOVERY_FILES)
            .matching(&[
                "Failed to scan consume queue entries from file on correcting min offset",
                "can't find consume queue extend file content",
                "Found error data in [*] checkOffset",
                "CorrectLogicOffsetService.needCorrect. It should not happen",
                "CorrectLogicOffsetService.needCorrect. cqUnit is null",
                "[BUG]. Raw should NOT be 0",
                "[BUG] Consume queue extend unit(*) is not found",
            ]),
        Degrades
            .text("queue-shifted")
            .cure("check")
            .needs(RECOVERY_FILES)
            .matching(&["[BUG] pull message result maybe data wrong"]),
        Degrades
            .text("index-stopped")
            .cure("no-new-file")
            .needs(&["index"])
            .matching(&[
                "build index error, stop building index",
                "Mark index file cannot build flag",
                "putKey error commitlog * uniqkey",
            ]),
        Degrades
            .text("unclean-shutdown")
            .cure("recover")
            .matching(&[
                "the store may be wrong, so shutdown abnormally",
                "but CommitLog have not finish to be dispatched",
            ]),
        Fails
            .text("missing-file")
            .cure("missing-file")
            .generic()
            .matching(&[
                "NoSuchFileException: {path}",
                "{path} (No such file or directory)",
                "{path} (没有那个文件或目录)",
                "{path} (The system cannot find the",
                "{path} (系统找不到指定的",
            ]),
    ]
}

/// Returns the lines about timer, delayed and transactional messages that are not delivered.
fn undelivered_lines() -> Vec<KnownLine> {
    vec![
        Harms
            .text(ids::TIMER_STALLS)
            .cure(ids::TIMER_STALLS)
            .matching(&["NumberFormatException && TimerMessageStore.convertMessage("]),
        Harms
            .text("timer-unreadable")
            .cure("timer-unreadable")
            .matching(&[
                "Fail to read msg from commitLog offsetPy",
                "ScheduleMessageService resend not found message",
            ]),
        Harms
            .text("transaction-dropped")
            .cure("transaction-dropped")
            .matching(&["has been checked too many times, so discard it"]),
        Harms
            .text("timer-dropped")
            .cure("timer-dropped")
            .matching(&[
                "Skipping message due to unknown error, msg:",
                "Skipping message due to unrecoverable error. Msg:",
                "Message processing failed after # retries. Msg:",
                "the real topic of schedule msg is * discard the msg",
            ]),
    ]
}

/// Returns the lines that only tell which part has failed. Any more specific line precedes them.
pub(super) fn last_resorts() -> Vec<KnownLine> {
    vec![
        numbered(Degrades.text("refused").cure("refused"), [14])
            .matching(&["SERVICE_NOT_AVAILABLE"]),
        numbered(Degrades.text("busy").cure("busy"), [2, 10, 50401]),
        numbered(
            Degrades.text("slave-slow").cure("slave-slow"),
            [11, 12, 50002, 50402],
        ),
        Fails
            .text("timer-not-loaded")
            .cure("repair")
            .inferred()
            .matching(&["Exception && TimerMessageStore.recover("]),
        Degrades
            .text("timer-metrics")
            .cure("check-or-upgrade")
            .matching(&["Exception && TimerMessageStore.checkAndReviseMetrics("]),
        Degrades
            .text("timer-fails")
            .cure("check-or-upgrade")
            .needs(&["timerlog", "timerwheel", "config"])
            .matching(&[
                "Exception && rocketmq.store.timer.TimerMessageStore",
                "Exception && ScheduleMessageService$DeliverDelayedMessageTimerTask",
            ]),
        Degrades
            .text("send-failed")
            .cure("send-failed")
            .distinctive()
            .matching(&["Send [#] times, still failed, cost"]),
    ]
}

/// Returns the lines about a slave that cannot follow its master.
fn replica_lines() -> Vec<KnownLine> {
    vec![
        Harms.text("slave-mismatch").cure("replicas").needs(RECOVERY_FILES).matching(&[
            "master pushed offset not equal the max phy offset in slave, SLAVE: {slave} MASTER: {master}",
            "master pushed offset not equal the max phy offset in slave",
        ]),
        Degrades.text("slave-outside").cure("replicas").matching(&[
            "offset: {offset}, firstOffset: {first}, lastOffset: {last}, && WriteSocketService",
        ]).when(is_outside_files),
        Degrades.text("dledger-push").cure("replication").matching(&[
            "DLedgerMmapFileStore.get( && EntryDispatcher",
            "name=INDEX_OUT_OF_RANGE",
            "name=INDEX_LESS_THAN_LOCAL_BEGIN",
        ]),
        Harms.text("epochs-diverged").cure("replicas").needs(&["epochFileCheckpoint"]).matching(&[
            "Failed to find a consistent point between masterEpoch",
            "Failed to truncate slave log to",
            "truncate log failed in handshake state",
            "is not align, truncate failed, need manual fix",
            "Failed to find # epochEntry",
            "Can't find currentTransferEpoch",
            "Can't find a bigger epochEntry than epoch",
            "newMasterEpoch # < lastEpoch",
            "The appending entry's lastEpoch or endOffset",
        ]),
        Degrades.text("slave-slow").cure("slave-slow").distinctive().matching(&[
            "transfer message to slave timeout",
            "transfer messsage to slave timeout",
            "wait for other node, wait return, but failed",
            "FLUSH_SLAVE_TIMEOUT",
            "SLAVE_NOT_AVAILABLE",
            "in-sync replicas not enough",
            "IN_SYNC_REPLICAS_NOT_ENOUGH",
            "name=FALL_BEHIND_TOO_MUCH",
            "name=PUSH_REQUEST_IS_FULL",
            "name=WAIT_QUORUM_ACK_TIMEOUT",
            "name=LEADER_PENDING_FULL",
        ]),
    ]
}
