//! The lines that the broker writes to `server.log` during startup, so that a real log line can be
//! matched to a simulated step. Most lines are logged when a recovery rule applies, and the startup
//! code logs the others explicitly. Each line has the wording of its release (see
//! [`storescope_model::server_log`]).
//!
//! These placeholders come from the step's path: `{loader}` is the logger prefix, `{dir}` the
//! partition folder, `{partition}` its name without a suffix, `{name}` the file name and `{base}`
//! the offset in that name.
//!
//! Stack traces and the lines of background tasks, such as asynchronous file deletion, are not
//! included.

use super::StartupContext;
use crate::format::layout::{self, DirSuffix};
use crate::release::SupportedRelease;
use crate::rules;
use storescope_bytes::store::StorePath;
use storescope_model::replay::trace::LogLevel;
use storescope_model::server_log::{self, LogTemplate};
use storescope_model::{Fact, Facts, Rule};

/// The name of the broker's application log.
pub const NAME: &str = "server.log";

type ServerLogLineTemplates = server_log::LogEvent<SupportedRelease>;

macro_rules! rows {
    ($($level:ident $since:ident $(to $until:ident)? $text:literal;)+) => {
        ServerLogLineTemplates { rows: &[$(LogTemplate {
            level: LogLevel::$level,
            file: NAME,
            since: SupportedRelease::$since,
            until: [$(Some(SupportedRelease::$until),)? None][0],
            text: $text,
        }),+] }
    };
}

/// Defines the `server.log` lines that each recovery branch (rule) logs, as
/// `RULE { Level Since [to Until] "text"; … }`. A rule that logs several lines is listed once per
/// line.
macro_rules! by_rule {
    ($($rule:ident { $($rows:tt)+ })*) => {
        static LINES_BY_RULE: &[(&Rule, ServerLogLineTemplates)] = &[$((&rules::$rule, rows! { $($rows)+ })),*];
    };
}

by_rule! {
    FLAG_PRESENT {
        Info R0_8_2 to R2_5_1 "Loading logs.";
        Info R2_6_0 "Loading logs from log dirs *";
    }
    FLAG_PRESENT {
        Info R2_6_0 to R3_4_1 "Skipping recovery for all logs in $STORE since clean shutdown file was found";
        Info R3_5_2 "Skipping recovery of # logs from $STORE since clean shutdown file was found";
    }
    FLAG_ABSENT {
        Info R0_8_2 to R2_5_1 "Loading logs.";
        Info R2_6_0 "Loading logs from log dirs *";
    }
    FLAG_ABSENT {
        Info R2_6_0 to R3_4_1 "Attempting recovery for all logs in $STORE since no clean shutdown file was found";
        Info R3_5_2 "Recovering # logs from $STORE since no clean shutdown file was found";
    }
    CHECKPOINT_UNREADABLE {
        Error R1_0_2 "Error while reading checkpoint file $STORE/{path}";
    }
    CHECKPOINT_UNREADABLE {
        Warn R1_0_2 to R2_5_1 "Error occurred while reading {path} file of directory $STORE";
        Warn R2_6_0 "Error occurred while reading {path} file of directory $STORE, resetting *";
    }
    CHECKPOINT_RESET {
        Warn R0_9_0 to R0_10_2 "Error occured while reading recovery-point-offset-checkpoint file of directory $STORE";
        Warn R0_11_0_0 to R2_5_1 "Error occurred while reading {path} file of directory $STORE";
        Warn R2_6_0 "Error occurred while reading {path} file of directory $STORE, resetting *";
    }
    CHECKPOINT_RESET {
        Warn R0_9_0 to R0_10_2 "Resetting the recovery checkpoint to 0";
    }

    INDEX_ORPHAN {
        Warn R0_8_2 to R0_11_0 "Found an orphaned index file, $STORE/{path}, with no corresponding log file.";
        Warn R1_0_2 to R1_0_2 "{loader} Found an orphaned index file, $STORE/{path}, with no corresponding log file.";
        Warn R1_1_0 "{loader} Found an orphaned index file $STORE/{path}, with no corresponding log file.";
    }
    INDEX_CORRUPT {
        Warn R0_9_0 to R0_10_0 "Found a corrupted index file, $STORE/{dir}/{stem}.index, deleting and rebuilding index...";
        Warn R0_10_1 to R0_10_2 "Found a corrupted index file due to requirement failed: * deleting $STORE/{dir}/{stem}.timeindex, $STORE/{dir}/{stem}.index and rebuilding index...";
        Warn R0_11_0_0 to R0_11_0 "Found a corrupted index file due to requirement failed: * deleting $STORE/{dir}/{stem}.timeindex, $STORE/{dir}/{stem}.index, and $STORE/{dir}/{stem}.txnindex and rebuilding index...";
        Warn R1_0_2 to R1_0_2 "{loader} Found a corrupted index file due to requirement failed: * deleting $STORE/{dir}/{stem}.timeindex, $STORE/{dir}/{stem}.index, and $STORE/{dir}/{stem}.txnindex and rebuilding index...";
        Warn R1_1_0 to R2_2_2 "{loader} Found a corrupted index file corresponding to log file $STORE/{dir}/{stem}.log due to *";
    }
    SWAP_RECOVERED {
        Info R0_8_2 to R0_11_0 "Found log file $STORE/{path} from interrupted swap operation, repairing.";
        Info R1_0_2 to R2_8_2 "{loader} Found log file $STORE/{path} from interrupted swap operation, repairing.";
    }
    SWAP_COVERED {
        Info R3_0_2 "{loader} Deleting segment files {name} that is compacted but has not been deleted yet.";
    }
    SWAP_RENAMED {
        Info R3_0_2 "{loader} Recovering file {name} by renaming from .swap files.";
    }

    CHECK_SIZE {
        Warn R0_8_2 to R3_6_2 "Found invalid messages in log segment $STORE/{path} at byte offset {at}: *";
        Warn R3_7_2 "Found invalid messages in log segment $STORE/{path} at byte offset {at}.";
    }
    CHECK_LARGEST {
        Warn R0_8_2 to R3_6_2 "Found invalid messages in log segment $STORE/{path} at byte offset {at}: *";
    }
    CHECK_OVERHEAD {
        Warn R0_11_0_0 to R3_6_2 "Found invalid messages in log segment $STORE/{path} at byte offset {at}: *";
        Warn R3_7_2 "Found invalid messages in log segment $STORE/{path} at byte offset {at}.";
    }
    CHECK_CRC32C {
        Warn R0_11_0_0 to R3_6_2 "Found invalid messages in log segment $STORE/{path} at byte offset {at}: *";
        Warn R3_7_2 "Found invalid messages in log segment $STORE/{path} at byte offset {at}.";
    }
    CHECK_CRC32 {
        Warn R0_8_2 to R3_6_2 "Found invalid messages in log segment $STORE/{path} at byte offset {at}: *";
        Warn R3_7_2 "Found invalid messages in log segment $STORE/{path} at byte offset {at}.";
    }
    CHECK_WRAPPER {
        Warn R0_9_0 to R1_1_1 "Found invalid messages in log segment $STORE/{path} at byte offset {at}: *";
    }
    CHECK_CONTROL {
        Warn R0_11_0_0 to R3_6_2 "Found invalid messages in log segment $STORE/{path} at byte offset {at}: *";
        Warn R3_7_2 "Found invalid messages in log segment $STORE/{path} at byte offset {at}.";
    }
    SEGMENT_SPLIT {
        Info R2_0_0 "{loader} Caught segment overflow error: Detected offset overflow at offset {offset} in segment LogSegment(baseOffset={base}, *";
    }
    SEGMENT_SPLIT {
        Info R2_0_0 "{loader} Splitting overflowed segment LogSegment(baseOffset={base}, *";
    }
    SEGMENT_SPLIT {
        Info R2_0_0 "{loader} Replacing overflowed segment LogSegment(baseOffset={base}, *";
    }
    SPLIT_IMPOSSIBLE {
        Info R2_0_0 "{loader} Caught segment overflow error: Detected offset overflow at offset {offset} in segment LogSegment(baseOffset={base}, *";
    }

    SEGMENT_EMPTIED {
        Warn R0_8_2 to R0_11_0 "Found invalid offset during recovery for log {dir}. Deleting the corrupt segment and creating an empty one with starting offset {base}";
        Warn R1_0_2 "{loader} Found invalid offset during recovery. Deleting the corrupt segment and creating an empty one with starting offset {base}";
    }
    LOG_TRUNCATED {
        Warn R0_8_2 to R0_11_0 "Corruption found in segment {base} of log {dir}, truncating to offset {next}.";
        Warn R1_0_2 "{loader} Corruption found in segment {base}, truncating to offset {next}";
    }
    LATER_DELETED {
        Info R0_8_2 to R0_11_0 "Scheduling log segment {base} for log {dir} for deletion.";
        Info R1_0_2 to R2_3_1 "{loader} Scheduling log segment [baseOffset {base}, size {bytes}] for deletion.";
    }
    LOG_START_BEYOND {
        Warn R2_2_1 to R2_8_2 "{loader} Deleting all segments because logEndOffset ({end}) is smaller than logStartOffset ({start}). This could happen if segment files were deleted from the file system.";
        Warn R3_0_2 "{loader} Deleting all segments because logEndOffset ({end}) is smaller than logStartOffset {start}. This could happen if segment files were deleted from the file system.";
    }

    SNAPSHOT_STRAY {
        Info R3_0_2 "Deleted producer state snapshot $STORE/{path}";
    }
    SNAPSHOT_OUTSIDE {
        Info R3_0_2 "Deleted producer state snapshot $STORE/{path}";
    }
    SNAPSHOT_BAD {
        Info R0_11_0_0 to R0_11_0_0 "Loading producer state from snapshot file {name} for partition {partition}";
        Info R0_11_0 to R0_11_0 "Loading producer state from snapshot file '$STORE/{path}' for partition {partition}";
        Info R1_0_2 to R2_7_2 "[ProducerStateManager partition={partition}] Loading producer state from snapshot file '$STORE/{path}'";
        Info R2_8_2 to R3_4_1 "[ProducerStateManager partition={partition}] Loading producer state from snapshot file 'SnapshotFile($STORE/{path},{base})'";
        Info R3_5_2 to R3_6_2 "[ProducerStateManager partition={partition}]Loading producer state from snapshot file 'SnapshotFile(offset={base}, file=$STORE/{path})'";
        Info R3_7_2 "[ProducerStateManager partition={partition}] Loading producer state from snapshot file 'SnapshotFile(offset={base}, file=$STORE/{path})'";
    }
    SNAPSHOT_BAD {
        Info R3_0_2 "Deleted producer state snapshot $STORE/{path}";
    }
    SNAPSHOT_BAD {
        Warn R0_11_0 to R0_11_0 "Failed to load producer snapshot from '$STORE/{path}': *";
        Warn R1_0_2 "[ProducerStateManager partition={partition}] Failed to load producer snapshot from '$STORE/{path}': *";
    }
    SNAPSHOT_READ {
        Info R0_11_0_0 to R0_11_0_0 "Loading producer state from snapshot file {name} for partition {partition}";
        Info R0_11_0 to R0_11_0 "Loading producer state from snapshot file '$STORE/{path}' for partition {partition}";
        Info R1_0_2 to R2_7_2 "[ProducerStateManager partition={partition}] Loading producer state from snapshot file '$STORE/{path}'";
        Info R2_8_2 to R3_4_1 "[ProducerStateManager partition={partition}] Loading producer state from snapshot file 'SnapshotFile($STORE/{path},{offset})'";
        Info R3_5_2 to R3_6_2 "[ProducerStateManager partition={partition}]Loading producer state from snapshot file 'SnapshotFile(offset={offset}, file=$STORE/{path})'";
        Info R3_7_2 "[ProducerStateManager partition={partition}] Loading producer state from snapshot file 'SnapshotFile(offset={offset}, file=$STORE/{path})'";
    }
    SNAPSHOT_WRITTEN {
        Info R1_0_2 to R2_8_2 "[ProducerStateManager partition={partition}] Writing producer snapshot at offset {offset}";
        Info R3_0_2 to R3_4_1 "[ProducerStateManager partition={partition}] Wrote producer snapshot at offset {offset} with {producers} producer ids in # ms.";
        Info R3_5_2 to R3_6_2 "[ProducerStateManager partition={partition}]Wrote producer snapshot at offset {offset} with {producers} producer ids in # ms.";
        Info R3_7_2 "[ProducerStateManager partition={partition}] Wrote producer snapshot at offset {offset} with {producers} producer ids in # ms.";
    }

    EPOCHS_UNREADABLE {
        Error R1_0_2 "Error while reading checkpoint file $STORE/{path}";
    }
    METADATA_UNREADABLE {
        Error R2_8_2 "Error while reading partition metadata file $STORE/{path}";
    }
    DIR_TO_DELETE {
        Info R0_10_1 to R0_10_2 "Completed load of log {dir} with {segments} log segments and log end offset {end} in # ms";
        Info R0_11_0_0 to R0_11_0 "Completed load of log {dir} with {segments} log segments, log start offset {start} and log end offset {end} in # ms";
        Info R1_0_2 to R2_5_1 "{loader} Completed load of log with {segments} segments, log start offset {start} and log end offset {end} in # ms";
        Info R2_6_0 to R3_2_0 "Completed load of Log(dir=$STORE/{dir}, * logStartOffset={start}, logEndOffset={end}) with {segments} segments in #ms (#/# loaded in $STORE)";
        Info R3_4_1 to R3_4_1 "Completed load of Log(dir=$STORE/{dir}, * logStartOffset={start}, logEndOffset={end}) with {segments} segments in #ms (#/# completed in $STORE)";
        Info R3_5_2 "Completed load of Log(dir=$STORE/{dir}, * logStartOffset={start}, logEndOffset={end}) with {segments} segments, local-log-start-offset # and log-end-offset {end} in #ms (#/# completed in $STORE)";
    }
    LOADED {
        Info R0_8_2 to R0_10_0 "Completed load of log {dir} with log end offset {end}";
        Info R0_10_1 to R0_10_2 "Completed load of log {dir} with {segments} log segments and log end offset {end} in # ms";
        Info R0_11_0_0 to R0_11_0 "Completed load of log {dir} with {segments} log segments, log start offset {start} and log end offset {end} in # ms";
        Info R1_0_2 to R2_5_1 "{loader} Completed load of log with {segments} segments, log start offset {start} and log end offset {end} in # ms";
        Info R2_6_0 to R3_2_0 "Completed load of Log(dir=$STORE/{dir}, * logStartOffset={start}, logEndOffset={end}) with {segments} segments in #ms (#/# loaded in $STORE)";
        Info R3_4_1 to R3_4_1 "Completed load of Log(dir=$STORE/{dir}, * logStartOffset={start}, logEndOffset={end}) with {segments} segments in #ms (#/# completed in $STORE)";
        Info R3_5_2 "Completed load of Log(dir=$STORE/{dir}, * logStartOffset={start}, logEndOffset={end}) with {segments} segments, local-log-start-offset # and log-end-offset {end} in #ms (#/# completed in $STORE)";
    }
}

/// Logged when a `.swap` file is found.
pub(crate) static SWAP_FOUND: ServerLogLineTemplates = rows! {
    Info R1_1_0 to R1_1_1 "{loader} Found * file $STORE/{path} from interrupted swap operation. Deleting index files (if they exist).";
    Info R2_0_0 to R2_8_2 "{loader} Found file $STORE/{path} from interrupted swap operation.";
    Info R3_0_2 "{loader} Found log file $STORE/{path} from interrupted swap operation, which is recoverable from .swap files by renaming.";
};
/// Logged when the indexes of a `.swap` segment are deleted.
pub(crate) static SWAP_INDEXES_DELETED: ServerLogLineTemplates = rows! {
    Info R2_0_0 to R2_8_2 "{loader} Deleting index files with suffix {suffix} for baseFile $STORE/{path}";
};

/// Logged when an offset index is missing.
pub(crate) static INDEX_MISSING: ServerLogLineTemplates = rows! {
    Error R0_8_2 to R0_10_2 "Could not find index file corresponding to log file $STORE/{path}, rebuilding index...";
    Error R0_11_0_0 to R0_11_0 "Could not find offset index file corresponding to log file $STORE/{path}, rebuilding index...";
    Error R1_0_2 to R1_0_2 "{loader} Could not find offset index file corresponding to log file $STORE/{path}, rebuilding index...";
    Error R1_1_0 "{loader} Could not find offset index file corresponding to log file $STORE/{path}, recovering segment and rebuilding index files...";
};

/// Logged before an unflushed segment is recovered.
pub(crate) static UNFLUSHED: ServerLogLineTemplates = rows! {
    Info R0_8_2 to R0_11_0 "Recovering unflushed segment {base} in log {dir}.";
    Info R1_0_2 to R3_2_0 "{loader} Recovering unflushed segment {base}";
    Info R3_4_1 to R3_9_2 "{loader} Recovering unflushed segment {base}. #/# recovered for {partition}.";
    Info R4_0_2 "{loader} Recovering unflushed segment {base}. # recovered for {partition}.";
};

/// Logged once for all segments that recovery deletes. The template matches only the first segment
/// that the line lists.
pub(crate) static SEGMENTS_REMOVED: ServerLogLineTemplates = rows! {
    Info R2_4_0 to R2_6_3 "{loader} Scheduling segments for deletion *";
    Info R2_7_2 "{loader} Deleting segments as part of log recovery: LogSegment(baseOffset={base}, size={size}, *";
};

/// Logged when `rebuildProducerState` begins.
pub(crate) static PRODUCERS_LOADED: ServerLogLineTemplates = rows! {
    Info R0_11_0_0 to R0_11_0 "Loading producer state from offset {end} for partition {partition} with message format version #";
    Info R1_0_2 to R1_1_1 "{loader} Loading producer state from offset {end} with message format version #";
    Info R2_0_0 to R3_9_2 "{loader} Loading producer state till offset {end} with message format version #";
    Info R4_0_2 "{loader} Loading producer state till offset {end}";
};

/// Logged when `rebuildProducerState` has a snapshot or batches to load.
pub(crate) static PRODUCERS_RELOADED: ServerLogLineTemplates = rows! {
    Info R3_0_2 "{loader} Reloading from producer snapshot and rebuilding producer state from offset {end}";
};
/// Logged when `rebuildProducerState` has finished.
pub(crate) static PRODUCERS_RECOVERED: ServerLogLineTemplates = rows! {
    Info R3_0_2 "{loader} Producer state recovery took #ms for snapshot load and #ms for segment recovery from offset {end}";
};

/// Logged after loading a partition has thrown.
pub(crate) static PARTITION_FAILED: ServerLogLineTemplates = rows! {
    Info R3_4_1 "Error while loading logs in $STORE/{path} in #ms (#/# completed in $STORE)";
};

/// Logged after the last partition has loaded.
pub(crate) static ALL_LOADED: ServerLogLineTemplates = rows! {
    Info R0_8_2 to R0_10_0 "Logs loading complete.";
    Info R0_10_1 to R2_5_1 "Logs loading complete in # ms.";
    Info R2_6_0 to R3_4_1 "Loaded # logs in #ms.";
    Info R3_5_2 "Loaded # logs in #ms *";
};
/// Logged when an uncaught exception ends loading.
pub(crate) static LOADING_FAILED: ServerLogLineTemplates = rows! {
    Error R0_8_2 to R4_3_2 "There was an error in one of the threads during logs loading: *";
    Error R4_4_0 "There was an error in one of the threads during logs loading";
};

/// Returns the templates of the lines that the broker logs when a rule applies, in all releases.
pub(crate) fn templates_of_rule(id: &str) -> Vec<&'static str> {
    let events = LINES_BY_RULE.iter().filter(|(of, _)| of.id == id);
    events.flat_map(|(_, event)| event.templates()).collect()
}

/// Returns the templates by which an excerpt of a startup can be recognised.
pub(crate) fn all_templates() -> Vec<&'static str> {
    let others = [
        &INDEX_MISSING,
        &UNFLUSHED,
        &PRODUCERS_LOADED,
        &LOADING_FAILED,
    ];
    let events = LINES_BY_RULE.iter().map(|(_, event)| event).chain(others);
    events.flat_map(|event| event.templates()).collect()
}

impl StartupContext<'_> {
    /// Adds a simulated `server.log` line to the recovery step that was recorded last.
    pub(crate) fn log_line_to_previous_step(
        &mut self,
        line: &'static ServerLogLineTemplates,
        facts: Facts,
    ) {
        self.log_line(line, facts);
        let printed = self.server_log.take();
        self.recorder.append_log_to_last_step(printed);
    }

    /// Queues a simulated `server.log` line for the next recovery step that is recorded.
    pub(crate) fn log_line(&mut self, line: &'static ServerLogLineTemplates, facts: Facts) {
        let release = self.policy.release;
        if let Some(row) = line.row(release)
            && !self.mutes_server_log
            && !(self.omits_info_lines && row.level == LogLevel::Info)
        {
            self.server_log.add(row, || {
                with_path_placeholder_values(facts, row.text, release)
            });
        }
    }

    /// Queues the `server.log` lines that the broker writes when it takes the recovery branch
    /// `rule`.
    pub(super) fn log_rule_lines(&mut self, rule: &'static Rule, facts: &Facts) {
        for (_, line) in LINES_BY_RULE
            .iter()
            .filter(|(of, _)| std::ptr::eq(*of, rule))
        {
            self.log_line(line, facts.clone());
        }
    }
}

/// Adds values for the log line placeholders that derive from the `path` entry of `facts`, such as
/// `{dir}`. Startup logs several lines per segment, so only the placeholders in the template
/// are computed, to save time.
fn with_path_placeholder_values(
    mut facts: Facts,
    template: &'static str,
    release: SupportedRelease,
) -> Facts {
    let Some(path) = facts.get("path").and_then(Fact::as_text) else {
        return facts;
    };
    let path = StorePath::new(path);
    let dir = path.as_str().split('/').next().unwrap_or_default();
    let partition = || match layout::parse_dir_name(dir, &DirSuffix::ALL) {
        Some(name) => name.topic_partition(),
        None => dir.to_owned(),
    };
    let loader = if release < SupportedRelease::R3_0_2 {
        "Log"
    } else {
        "LogLoader"
    };
    for (placeholder, _) in template.split('{').filter_map(|rest| rest.split_once('}')) {
        let value = match placeholder {
            "loader" => Fact::text(format!("[{loader} partition={}, dir=$STORE]", partition())),
            "partition" => Fact::queue(partition()),
            "dir" => Fact::path(dir),
            "name" => Fact::path(path.name()),
            "stem" => Fact::path(path.name().split('.').next().unwrap_or_default()),
            // A base offset that the step supplies takes precedence over the file name.
            "base" if facts.contains_key("base") => continue,
            "base" if let Ok(base_offset) = layout::offset_from_name(path.name()) => {
                base_offset.into()
            }
            _ => continue,
        };
        facts.insert(placeholder.into(), value);
    }
    facts
}
