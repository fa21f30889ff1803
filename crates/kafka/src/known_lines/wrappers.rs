//! The lines that say what failed, but not why. Their exception, or an earlier line, has the cause.

use storescope_model::server_log::catalog::Impact::{Exit, Symptom, Wrapper};
use storescope_model::server_log::catalog::{KnownLine, UNKNOWN};

/// Returns the consequences of a log directory's failure, and of a failed startup.
pub(super) fn symptoms() -> Vec<KnownLine> {
    let symptom = |text| Symptom.text(text).id(UNKNOWN).cure("earlier");
    vec![
        symptom("k-offline").matching(&[
            "Shutdown broker because",
            "is already offline due to a previous IO exception",
            "Stopping serving # in dir",
            "Halting broker because dir * is offline",
            "couldn't communicate offline log dir",
            "because they are in the failed log directory",
            "are offline due to failure on log directory",
            "are offline and logs for future partitions",
            "Can not create log * offline",
            "No log directories available",
            "replica for * is offline",
            "because it may be in one of the offline directories",
            "Failed to load * during broker startup",
            "The memory mapped buffer for log of * is already closed",
            "KafkaStorageException: Partition * is offline",
            "No readable meta.properties files found",
            "Encountered I/O error in metadata log directory",
            "Shutdown broker because the metadata log dir",
        ]),
        symptom("k-closed-file").matching(&["ClosedChannelException && FileChannelImpl && kafka"]),
        symptom("k-remote-offline")
            .cure("k-remote-offline")
            .distinctive()
            .matching(&[
                "Disk error when trying to access log file on",
                "KAFKA_STORAGE_ERROR",
                "KafkaStorageError",
            ]),
        symptom("exited").cure("exited").distinctive().matching(&[
            "Kafka failed to start",
            "Failed to start Apache Kafka",
            "exited: kafka (exit status 1",
        ]),
        // A signal gives these codes after a clean shutdown.
        symptom("exited")
            .cure("exited")
            .matching(&["kafka# exited with code {code}"])
            .generic()
            .when(|line| {
                !line.has_exception
                    && line
                        .number("code")
                        .is_some_and(|code| ![0, 130, 143].contains(&code))
            }),
        symptom("k-client-fatal")
            .cure("k-client-fatal")
            .distinctive()
            .when(|line| !line.has_exception)
            .matching(&["Local: Fatal error", "because we are in an error state"]),
        symptom("not-running")
            .cure("not-running")
            .distinctive()
            .matching(&["No kafka server to stop"]),
        symptom("earlier-failure").matching(&[
            "NullPointerException && SharedServer.raftManager()",
            "Halting Kafka",
        ]),
    ]
}

/// Returns the wrappers. The first one that matches says what failed.
pub(super) fn lines() -> Vec<KnownLine> {
    let mut lines = file_lines();
    lines.extend(process_lines());
    lines
}

fn file_lines() -> Vec<KnownLine> {
    vec![
        Wrapper
            .text("op.lock")
            .matching(&["Disk error while locking directory"]),
        Wrapper.text("op.load").cure("repair").matching(&[
            "Error while loading log dir",
            "There was an error in one of the threads during logs loading",
            "Disk error while loading ID",
            "Error while creating log for",
            "Error while reading meta.properties file",
            "Failed to read meta.properties file",
        ]),
        Wrapper
            .text("op.read-checkpoint")
            .matching(&["Error while reading checkpoint file"]),
        Wrapper.text("op.write-checkpoint").matching(&[
            "Error while writing to checkpoint file",
            "Error while writing to highwatermark file",
            "Disk error while writing * checkpoint",
            "Error while writing meta.properties",
            "Error while writing the Quorum status",
            "Error while writing to partition metadata file",
        ]),
        Wrapper.text("op.append").matching(&[
            "Error while appending records to",
            "I/O exception in append to log",
            "Error processing append operation on partition",
            "Failed to append records from position",
            "Append failed unexpectedly",
        ]),
        Wrapper
            .text("op.new-file")
            .matching(&["Error while rolling log segment for"]),
        Wrapper
            .text("op.flush")
            .matching(&["Error while flushing log for", "Error flushing topic"]),
        Wrapper.text("op.read").matching(&[
            "Error processing fetch",
            "Exception while reading from * in dir",
            "Failed to # record batch at position",
            "Failed # from the transaction index",
            "Invalid position: * in read from",
            "Invalid size: * in read from",
            "Invalid max size * for log read from segment",
        ]),
        Wrapper.text("op.delete").matching(&[
            "Error while deleting segments for",
            "Error while deleting log for",
            "Error while deleting dir for",
            "Error while renaming dir for",
            "Failed to change the # file suffix from",
            "Exception while deleting * in dir",
            "Exception in kafka-delete-logs thread",
            "Failed to schedule next delete in kafka-delete-logs",
            "Can not delete directory when",
            "IOException: Delete of * failed",
            "Error unmapping index",
        ]),
        Wrapper.text("op.compact").cure("k-cleaner").matching(&[
            "Failed to clean up log for",
            "[kafka-log-cleaner-thread-#]: Error due to",
            "[kafka-log-cleaner-thread-#], Error due to",
        ]),
        Wrapper.text("op.truncate").cure("replication").matching(&[
            "Failed to truncate * at offset",
            "Unexpected error occurred during truncation for",
            "Error while truncating",
            "Attempt to truncate log segment * failed",
            "Cannot truncate partition * to a negative offset",
        ]),
        Wrapper.text("op.replicate").cure("replication").matching(&[
            "while processing data for partition",
            "Error processing data for partition",
        ]),
        Wrapper.text("op.replicate").matching(&[
            "Error for partition * at offset",
            "Error in response for fetch request",
            "Error getting offset for partition",
            "Error building remote log auxiliary state",
            "not requested in OffsetsForLeaderEpoch request",
            "the leader does not know the earliest pending upload offset",
        ]),
    ]
}

fn process_lines() -> Vec<KnownLine> {
    vec![
        Wrapper.text("op.metadata").matching(&[
            "Encountered metadata # fault",
            "Unexpected error in raft IO thread",
            "Cannot create # snapshot # offset",
            "Cannot create a snapshot with an id",
            "Snapshot id * is not valid according to the log",
            "expected to find snapshot file",
            "is different from the local replica's high watermark",
        ]),
        Wrapper.text("op.shutdown").matching(&[
            "Fatal error during KafkaServerStable shutdown",
            "Fatal error during KafkaServer shutdown",
            "Fatal error during broker shutdown",
            "Fatal error during controller shutdown",
            "There was an error in one of the threads during LogManager shutdown",
            "Failed to * replica fetcher thread",
        ]),
        Wrapper.text("op.task").matching(&[
            "Uncaught exception in scheduled task",
            "Error while accepting connection",
            "Error when handling request",
            "Unexpected error handling request",
        ]),
        Wrapper.text("op.assertion").generic().matching(&[
            "Attempt to append an empty record set",
            "Unexpected searchResultType",
            "dir should not be null",
            "Inconsistent segment sizes after split",
            "Producer state must be empty during log initialization",
            "IllegalStateException: Unexpected exception",
            "Invalid producer id * passed to update",
            "Attempted to complete transaction * which was not started",
            "The partitionMetadataFile should have been initialized",
            "High watermark offset should be non-negative",
            "requestLocal should be defined",
            "RemoteLogManager is empty even though",
            "Can not create the future log for",
            "Log dir * is not found in the config",
        ]),
        Exit.text("op.start").matching(&[
            "Fatal error during # startup",
            "Got exception while starting SharedServer",
            "Exiting Kafka",
        ]),
        Exit.text("op.exit").matching(&[
            "Encountered fatal fault",
            "Halting due to unrecoverable I/O error",
            "Disk error while replicating data",
        ]),
    ]
}
