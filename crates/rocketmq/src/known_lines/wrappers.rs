//! The lines that say what failed, but not why. Their exception, or an earlier line, has the cause.

use crate::startup::common::store_log::lines;
use storescope_model::server_log::catalog::Impact::{Exit, Symptom, Wrapper};
use storescope_model::server_log::catalog::{KnownLine, UNKNOWN};

/// The broker stops a service that it never started, so it has given up its startup.
const SHUTDOWN_BEFORE_START: &str =
    "Try to shutdown service thread:PullRequestHoldService started:false";

/// Returns the consequences of a store that could not be loaded.
pub(super) fn symptoms() -> Vec<KnownLine> {
    let load_failed = || Symptom.text("load-failed").id(UNKNOWN).cure("store-log");
    vec![
        Symptom
            .text("not-running")
            .id(UNKNOWN)
            .cure("not-running")
            .matching(&["No mqbroker running"]),
        // `BrokerStartup` exits with -3.
        load_failed().distinctive().matching(&[
            "exited with code 253",
            "Exited (253)",
            "Restarting (253)",
            "Exit 253",
            "Exit Code: 253",
            "exitCode=253",
            "status=253",
        ]),
        load_failed()
            .simulated(&lines::LOG_FAILED)
            .simulated(&lines::QUEUE_FAILED)
            .simulated(&lines::STATE_MISSED)
            .matching(&[
                "NullPointerException && .shutdown( && BrokerStartup.createBrokerController(",
                "NullPointerException && ScheduleMessageService.configFilePath",
                "Try to shutdown service thread:AllocateMappedFileService && INFO main",
                "BrokerController.getMessageStore()\" is null",
                SHUTDOWN_BEFORE_START,
            ]),
    ]
}

/// Returns the wrappers. The first one that matches says what failed.
pub(super) fn lines() -> Vec<KnownLine> {
    let mut lines = file_lines();
    lines.extend(service_lines());
    lines
}

fn file_lines() -> Vec<KnownLine> {
    let wrapper = |text| Wrapper.text(text).generic();
    vec![
        wrapper("op.load").matching(&[
            "load exception",
            "load file * error",
            "load * failed, and delete invalid file",
            "load /* Failed",
            "- load # Failed",
            "Exception occurs while recover consume queue concurrently",
            "Exception thrown when correctMinOffset",
        ]),
        wrapper("op.new-file").matching(&[
            "create mappedFile exception",
            "Failed to create file",
            "Failed to map file",
            "create file channel * Failed",
            "map file * Failed",
            "getLastIndexFile exception",
            "Preprocess handler in AllocateMappedFileService",
        ]),
        wrapper("op.append").matching(&[
            "Error occurred when append message to mappedFile",
            "Failed to write to mappedFile",
            "MappedFile.appendMessage return null",
            "failed to append data to commitLog",
            "Put message error",
            "HandleAppend return false due to error code",
            "Failed to wrap multi-dispatch",
            "putKey exception, Key",
        ]),
        wrapper("op.flush").matching(&[
            "Error occurred when force data to disk",
            "Error occurred when commit data to FileChannel",
            "Failed to flush",
            "GroupCommitService Exception",
            "flush error when shutdown",
            "Error happen when flush epochEntries",
        ]),
        wrapper("op.write-config").matching(&[
            "Failed to persist",
            "schedule persist * error",
            "consumer offset persist Failed",
            "persist file * exception",
        ]),
        wrapper("op.read").matching(&[
            "getMessage Failed",
            "getMinOffsetInQueue Failed",
            "getOffsetInQueueByTime Failed",
            "queryMessage exception",
            "queryOffset exception",
            "selectPhyOffset exception",
            "findMappedFileByOffset Exception",
            "get#MappedFile error",
            "get#MappedFile has exception",
            "getMinOffset has exception",
            "Get data failed pos",
            "Checksum range from * exceeds threshold",
        ]),
        wrapper("op.delete").matching(&[
            "deleteExpiredFile remove failed",
            "deleteExpiredFile has exception",
            "close file channel * Failed",
            "the mappedFile re delete failed",
            "ConsumeQueue file * should have been deleted",
            "destroy exception",
            "move file * failed",
        ]),
    ]
}

fn service_lines() -> Vec<KnownLine> {
    let wrapper = |text| Wrapper.text(text).generic();
    vec![
        wrapper("op.replicate").matching(&[
            "HAClient, dispatchReadRequest error",
            "Error when ha client process read request",
            "new HAConnection exception",
            "State not matched, masterState",
            "Current state illegal",
            "build handshake buffer failed",
            "Error happen when change ha to slave",
            "Unexpected ops in select",
            "ha master write # error < 0",
            "Exception: unexpected state",
        ]),
        wrapper("op.page-cache").matching(&[
            "scanFilesInPageCache exception",
            "checkFileInPageCache call the LibC",
            "initPageSize error",
            "isMsgInColdArea group",
            "scanFileAndSetReadMode exception",
            "setFileReadMode",
            "Failed to # MADV_",
            "Map file * Failed && swap",
        ]),
        wrapper("op.shutdown").matching(&[
            "shutdown # exception",
            "release file lock error",
            "lock file close error",
            "Failed to close file channel",
            "closeMaster exception",
            "Close the selector of",
        ]),
        Exit.text("op.start").generic().matching(&[
            SHUTDOWN_BEFORE_START,
            "Failed to initialize && BrokerController",
            "BrokerController#initialize: unexpected error occurs",
        ]),
        wrapper("op.task").matching(&[
            "service has e",
            "There is an exception in task execution",
            "process request exception",
            "ERROR # Interrupted",
            "Unknown error in # process",
        ]),
        wrapper("op.assertion").matching(&[
            "Unknown boundary type",
            "UnsupportedOperationException: remove",
            "queues.length!=queueOffsets.length",
            "[BUG]The message * inner batch",
            "transMessageRocksDBStore is null",
            "this being not executed forever",
            "have not shutdown, stop unmapping",
            "have cleanup, do not do it again",
            "RuntimeException: Unknown magicCode",
            "RuntimeException: queue type",
        ]),
    ]
}
