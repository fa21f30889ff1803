//! What the broker itself writes about a start into `server.log`, so that a line there finds its step here: most by the rule of the step,
//! some where the procedure comes to them. Worded as the source of the release has it ([`crate::recovery::own_log`]).
//!
//! Of the values, `{loader}` is who speaks, `{dir}` the partition's folder, `{partition}` its name without a mark, `{name}` a file's name and `{base}` the offset in it, all by
//! the step's path.
//!
//! Not here: exceptions behind their message, and what tasks beside the start write (the renaming of files to be deleted).

use super::Starting;
use crate::kafka::format::layout::{self, DirMark};
use crate::kafka::release::Known;
use crate::kafka::rules;
use crate::recovery::own_log::{self, Row};
use crate::recovery::trace::Level;
use crate::recovery::{Fact, Facts, Rule};
use crate::store::StorePath;

pub const NAME: &str = "server.log";

type Line = own_log::Line<Known>;

macro_rules! rows {
    ($($level:ident $since:ident $(to $until:ident)? $text:literal;)+) => {
        Line { rows: &[$(Row {
            level: Level::$level,
            file: NAME,
            since: Known::$since,
            until: [$(Some(Known::$until),)? None][0],
            text: $text,
        }),+] }
    };
}

/// `RULE { Level Since [to Until] "text"; … }`: a rule may stand here more than once, a line each.
macro_rules! by_rule {
    ($($rule:ident { $($rows:tt)+ })*) => {
        static BY_RULE: &[(&Rule, Line)] = &[$((&rules::$rule, rows! { $($rows)+ })),*];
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

/// Of a segment that was about to take others' places.
pub(crate) static SWAP_FOUND: Line = rows! {
    Info R1_1_0 to R1_1_1 "{loader} Found * file $STORE/{path} from interrupted swap operation. Deleting index files (if they exist).";
    Info R2_0_0 to R2_8_2 "{loader} Found file $STORE/{path} from interrupted swap operation.";
    Info R3_0_2 "{loader} Found log file $STORE/{path} from interrupted swap operation, which is recoverable from .swap files by renaming.";
};
pub(crate) static SWAP_INDEXES_DELETED: Line = rows! {
    Info R2_0_0 to R2_8_2 "{loader} Deleting index files with suffix {suffix} for baseFile $STORE/{path}";
};

/// Of a missing offset index, where it is told.
pub(crate) static INDEX_MISSING: Line = rows! {
    Error R0_8_2 to R0_10_2 "Could not find index file corresponding to log file $STORE/{path}, rebuilding index...";
    Error R0_11_0_0 to R0_11_0 "Could not find offset index file corresponding to log file $STORE/{path}, rebuilding index...";
    Error R1_0_2 to R1_0_2 "{loader} Could not find offset index file corresponding to log file $STORE/{path}, rebuilding index...";
    Error R1_1_0 "{loader} Could not find offset index file corresponding to log file $STORE/{path}, recovering segment and rebuilding index files...";
};

/// Before a segment is walked.
pub(crate) static UNFLUSHED: Line = rows! {
    Info R0_8_2 to R0_11_0 "Recovering unflushed segment {base} in log {dir}.";
    Info R1_0_2 to R3_2_0 "{loader} Recovering unflushed segment {base}";
    Info R3_4_1 to R3_9_2 "{loader} Recovering unflushed segment {base}. #/# recovered for {partition}.";
    Info R4_0_2 "{loader} Recovering unflushed segment {base}. # recovered for {partition}.";
};

/// Those behind a cut, all in one line; the first is told of.
pub(crate) static SEGMENTS_REMOVED: Line = rows! {
    Info R2_4_0 to R2_6_3 "{loader} Scheduling segments for deletion *";
    Info R2_7_2 "{loader} Deleting segments as part of log recovery: LogSegment(baseOffset={base}, size={size}, *";
};

/// `rebuildProducerState`
pub(crate) static PRODUCERS_LOADED: Line = rows! {
    Info R0_11_0_0 to R0_11_0 "Loading producer state from offset {end} for partition {partition} with message format version #";
    Info R1_0_2 to R1_1_1 "{loader} Loading producer state from offset {end} with message format version #";
    Info R2_0_0 to R3_9_2 "{loader} Loading producer state till offset {end} with message format version #";
    Info R4_0_2 "{loader} Loading producer state till offset {end}";
};

/// The same, where there was anything to load.
pub(crate) static PRODUCERS_RELOADED: Line = rows! {
    Info R3_0_2 "{loader} Reloading from producer snapshot and rebuilding producer state from offset {end}";
};
pub(crate) static PRODUCERS_RECOVERED: Line = rows! {
    Info R3_0_2 "{loader} Producer state recovery took #ms for snapshot load and #ms for segment recovery from offset {end}";
};

/// Behind what a partition throws.
pub(crate) static PARTITION_FAILED: Line = rows! {
    Info R3_4_1 "Error while loading logs in $STORE/{path} in #ms (#/# completed in $STORE)";
};

/// Behind the last partition.
pub(crate) static ALL_LOADED: Line = rows! {
    Info R0_8_2 to R0_10_0 "Logs loading complete.";
    Info R0_10_1 to R2_5_1 "Logs loading complete in # ms.";
    Info R2_6_0 to R3_4_1 "Loaded # logs in #ms.";
    Info R3_5_2 "Loaded # logs in #ms *";
};
pub(crate) static LOADING_FAILED: Line = rows! {
    Error R0_8_2 to R4_3_2 "There was an error in one of the threads during logs loading: *";
    Error R4_4_0 "There was an error in one of the threads during logs loading";
};

impl Starting<'_> {
    /// The broker tells something behind the last step.
    pub(crate) fn print_behind(&mut self, line: &'static Line, facts: Facts) {
        self.print(line, facts);
        let printed = self.server_log.take();
        self.recorder.printed_last(printed);
    }

    /// The broker tells something on the way to the next step.
    pub(crate) fn print(&mut self, line: &'static Line, facts: Facts) {
        let release = self.policy.release;
        if let Some(row) = line.row(release).filter(|_| !self.is_silent) {
            self.server_log.add(row, || named(facts, row.text, release));
        }
    }

    /// What it tells at a step.
    pub(super) fn print_step(&mut self, rule: &'static Rule, facts: &Facts) {
        for (_, line) in BY_RULE.iter().filter(|(of, _)| std::ptr::eq(*of, rule)) {
            self.print(line, facts.clone());
        }
    }
}

/// With what the path tells, as far as the wording asks for it: a start prints several lines for each segment.
fn named(mut facts: Facts, wording: &'static str, release: Known) -> Facts {
    let Some(path) = facts.get("path").and_then(Fact::as_text) else {
        return facts;
    };
    let path = StorePath::new(path);
    let dir = path.as_str().split('/').next().unwrap_or_default();
    let partition = || match layout::dir_name(dir, &DirMark::ALL) {
        Some(name) => format!("{}-{}", name.topic, name.partition),
        None => dir.to_owned(),
    };
    let loader = if release < Known::R3_0_2 {
        "Log"
    } else {
        "LogLoader"
    };
    for (slot, _) in wording.split('{').filter_map(|rest| rest.split_once('}')) {
        let value = match slot {
            "loader" => Fact::text(format!("[{loader} partition={}, dir=$STORE]", partition())),
            "partition" => Fact::queue(partition()),
            "dir" => Fact::path(dir),
            "name" => Fact::path(path.name()),
            "stem" => Fact::path(path.name().split('.').next().unwrap_or_default()),
            "base" if !facts.contains_key(slot) => match layout::offset_of(path.name()) {
                Ok(base) => base.into(),
                Err(_) => continue,
            },
            _ => continue,
        };
        facts.insert(slot.into(), value);
    }
    facts
}
