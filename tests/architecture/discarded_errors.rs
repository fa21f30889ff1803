//! Forbids discarding the error of a read or of a decoder.
//!
//! Clippy cannot forbid `Result::ok` for some error types only, so this test finds the functions
//! that return such an error by their signatures, and then looks at their calls. It sees a direct
//! call, but not a result that is first kept in a variable.
//!
//! The parsers of single fields and records are not covered. Their error means "no valid record
//! here", which is what the analysis asks.

use super::sources::{PRODUCT, sources_without_tests};
use std::collections::BTreeSet;

/// The errors of reading a file, and of decoding a file, an archive or a compressed batch.
const ERROR_TYPES: [&str; 10] = [
    "ReadError",
    "SimulationError",
    "ArchiveError",
    "DatabaseError",
    "DecodeFailure",
    "EpochFileError",
    "PartitionMetadataError",
    "RecordError",
    "SnapshotError",
    "TextFileError",
];

/// The methods that discard an error and exist only on `Result`.
const RESULT_METHODS: [&str; 5] = [
    "ok(",
    "is_ok(",
    "is_ok_and(",
    "is_err(",
    "unwrap_or_else(|_|",
];
/// The methods that discard an error, but also exist on `Option`.
const SHARED_METHODS: [&str; 4] = ["unwrap_or(", "unwrap_or_default(", "map_or(", "into_iter("];
/// Names that the standard library uses too, so that a call shows nothing.
const COMMON_NAMES: [&str; 12] = [
    "add", "count", "find", "get", "new", "next", "parse", "peek", "replace", "start", "take",
    "write",
];

/// The reviewed exceptions: a reason, and each file with the functions whose error it discards.
#[rustfmt::skip]
const EXCEPTIONS: &[(&str, &[(&str, &str)])] = &[
    (
        "The directory is only a guess at a misplaced log, and may be another user's. The absent log is reported anyway.",
        &[("rocketmq/open/misplaced_log", "ends_in_log"), ("bytes/store/disk/host", "open")],
    ),
    (
        "A folder that only has a likely name may be another user's. It is not continued, and naming it gives the error.",
        &[("bin/storescope/incident_place", "read_record"), ("bin/storescope/commands/repair/incident", "read_record")],
    ),
    (
        "A failing disk must not prevent a capsule. The file gets no checksum, and the store has recorded the failed read.",
        &[("view/capsule/pack", "checksum_of_data")],
    ),
    (
        "The error is a failed read of an input file. The store has recorded it, and `input::failed_read_findings` limits the result.",
        &[
            ("rocketmq/earlier_truncation/logged", "pause_at"),
            ("kafka/salvage/mod", "period_at"),
            ("engine/analysis/compare", "is_older_copy"),
            ("engine/analysis/evidence", "checksum_files consumer_offsets damaged_ranges"),
            ("bin/storescope/commands/dump", "end_of_data"),
            ("model/broker/config", "read_exact_at"),
            ("engine/input/server_log", "by_content read_head read_text_from"),
            ("kafka/analysis/absent", "read_exact_at read_leader_epochs"),
            ("kafka/analysis/mod", "end_of_data read read_past_damage"),
            ("kafka/analysis/partial", "read_leader_epochs"),
            ("kafka/analysis/partitions", "read_small_file"),
            ("kafka/analysis/retention", "read_small_file"),
            ("kafka/analysis/state", "read_small_file"),
            ("kafka/broker", "rebuild_of_only_copy repair_for_failed_startup repair_for_loaded_broker"),
            ("kafka/open/bootstrap", "find_bootstrap_error"),
            ("kafka/open/cluster", "read_small_file"),
            ("kafka/open/detect_version", "read_past_damage"),
            ("kafka/open/directories", "read_small_file"),
            ("kafka/open/file_use", "read_small_file"),
            ("kafka/open/ids", "read_small_file"),
            ("kafka/open/loose", "bytes_at"),
            ("kafka/open/preflight", "read_small_file"),
            ("kafka/open/replicas", "formatted_voters read_past_damage read_small_file"),
            ("kafka/options/mod", "read_exact_at"),
            ("kafka/writing/append", "advance_recovery_point append_batch apply"),
            ("rocketmq/analysis/file_fates", "read_exact_at"),
            ("rocketmq/analysis/mod", "count_lost_entries"),
            ("rocketmq/analysis/retention", "write_time_from_messages"),
            ("rocketmq/analysis/state", "read_exact_at"),
            ("rocketmq/delay_offsets", "read_delay_queue_offsets"),
            ("rocketmq/format/index_geometry", "read_exact_at read_header"),
            ("rocketmq/format/layout", "bytes_at"),
            ("rocketmq/broker", "add_duplicate_delivery_findings add_expired_transactions add_wrong_delay_offset_findings count_early_deliveries keep_irreplaceable_queues required_repair simulate_recovery"),
            ("rocketmq/open/auxiliary", "scan_records"),
            ("rocketmq/open/parts", "read_exact_at scan_part"),
            ("rocketmq/startup/common/store_log/records", "read_exact_at"),
            ("rocketmq/startup/queues/consume_queues", "read_exact_at"),
            ("rocketmq/startup/queues/unit_summary", "read_exact_at"),
            ("rocketmq/startup/recover/steps", "bytes_at"),
            ("rocketmq/writing/simulate_writes", "append_messages apply checkpoint_edit"),
            ("engine/worker/session", "visit_losses"),
        ],
    ),
    (
        "The read only saves work. Its caller reads the same bytes again if it needs them, and that read reports the error.",
        &[
            ("engine/input/archives", "by_content"),
            ("bytes/store/archive/zip", "crc decode_to_end"),
            ("bytes/store/cache/file", "end_of_data"),
            ("bytes/store/scan_memory", "append"),
            ("bytes/store/cache/scans", "read_exact_at"),
            ("bytes/store/cache/tail", "end_of_data_expecting_zeros read_exact_at"),
            ("bytes/store/stripes/threads", "read_exact_at"),
        ],
    ),
    (
        "The error has already become a finding, or the caller of this function reports the same error.",
        &[
            ("engine/input/archives", "open_archive"),
            ("bin/storescope/commands/guard/target", "read"),
            ("bin/storescope/settings_file", "read"),
            ("engine/analysis/what_if", "count_losses"),
            ("bytes/store/disk/mod", "open"),
        ],
    ),
    (
        "The file is corrupt, and gives no optional evidence. The code that simulates or checks that file reports the damage.",
        &[
            ("kafka/analysis/log_end", "parse_offset_checkpoint"),
            ("kafka/analysis/partitions", "parse_offset_checkpoint"),
            ("kafka/analysis/retention", "entries"),
            ("kafka/analysis/tiered", "entries"),
            ("kafka/open/directories", "entries"),
            ("kafka/open/file_use", "parse_offset_checkpoint"),
            ("kafka/repairs/clients", "read"),
            ("kafka/repairs/mod", "entries"),
            ("kafka/repairs/removal", "end_marker"),
            ("kafka/salvage/repaired_copy", "entries"),
        ],
    ),
    (
        "A failure is the answer to a question, such as whether a file is intact, or becomes the function's own error.",
        &[
            ("bin/storescope/output_file", "read"),
            ("kafka/format/record", "next_fields"),
            ("kafka/open/ids", "is_listed"),
            ("kafka/repairs/mod", "topic_id"),
            ("engine/planner/claims", "compare"),
        ],
    ),
    (
        "The read is a prefetch of several files. Each is read again when it is needed, and that error is returned.",
        &[("bin/web/file_io/blob_file", "read")],
    ),
    (
        "Another function has the same name, and returns no read error.",
        &[
            ("bin/web/file_io/pipe", "load"),
            ("bin/storescope/unfinished_file", "open"),
            ("engine/input/last_startup", "read"),
            ("engine/input/nodes", "open"),
            ("engine/operations/mod", "open"),
            ("kafka/contents/dump", "crc"),
            ("kafka/salvage/older_copy", "crc"),
            ("rocksdb/block", "decompress"),
        ],
    ),
];

/// Converts a file's name in the table, which begins with its crate or with `bin`, to its path.
fn path_of(file: &str) -> String {
    match file.split_once('/').unwrap() {
        ("bin", _) => format!("src/{file}.rs"),
        (name, inner) => format!("crates/{name}/src/{inner}.rs"),
    }
}

/// Returns the code of a file without its comments and its unit tests.
fn product_code(text: &str) -> String {
    let code = text.split("#[cfg(test)]\nmod tests").next().unwrap();
    let lines = code.lines().map(str::trim);
    let lines = lines.filter(|line| !line.starts_with("//"));
    lines.collect::<Vec<_>>().join(" ")
}

/// A name that is followed by parentheses, with the code on both sides.
struct Use<'c> {
    before: &'c str,
    name: &'c str,
    after: &'c str,
}

fn is_name(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

fn uses(code: &str) -> impl Iterator<Item = Use<'_>> {
    code.match_indices('(').filter_map(|(open, _)| {
        let mut head = &code[..open];
        // Generic parameters come between a function's name and its parentheses.
        if head.ends_with('>') {
            let name = head.rfind("fn ")?;
            let generics = &head[name..];
            head = &head[..name + generics.find('<').filter(|_| !generics.contains('{'))?];
        }
        let before = head.trim_end_matches(is_name);
        let name = Some(&head[before.len()..]).filter(|name| !name.is_empty())?;
        let mut depth = 0;
        let length = code[open..].find(|letter| {
            depth += i32::from(letter == '(') - i32::from(letter == ')');
            depth == 0
        })?;
        let after = code[open + length + 1..].trim_start();
        Some(Use {
            before,
            name,
            after,
        })
    })
}

/// Returns each file with the functions whose read or decode error it discards.
fn discarded_errors(files: &[(String, String)]) -> BTreeSet<(String, String)> {
    let (mut fallible, mut others) = (BTreeSet::new(), BTreeSet::new());
    for found in files.iter().flat_map(|(_, code)| uses(code)) {
        if found.before.ends_with("fn ") {
            let returned = found.after.split(['{', ';']).next().unwrap();
            let mut words = returned.split(|letter| !is_name(letter));
            if returned.starts_with("-> Result<") && words.any(|word| ERROR_TYPES.contains(&word)) {
                fallible.insert(found.name);
            } else {
                others.insert(found.name);
            }
        }
    }
    let discards = |found: &Use<'_>| {
        let method = found.after.strip_prefix('.').unwrap_or("");
        let calls = |methods: &[&str]| methods.iter().any(|name| method.starts_with(name));
        let statement = found
            .before
            .trim_end_matches(|letter| is_name(letter) || ".: &*".contains(letter));
        let pattern = statement
            .strip_suffix('=')
            .and_then(|left| left.rsplit_once("let "));
        let is_bound = pattern.is_some_and(|(_, pattern)| {
            pattern == "_ " || pattern.starts_with("Ok(") && pattern.ends_with(") ")
        });
        let is_last_call = !found.after.starts_with(['?', '.']);
        calls(&RESULT_METHODS)
            || calls(&SHARED_METHODS) && !others.contains(found.name)
            || is_last_call && (is_bound || statement.ends_with("drop("))
    };
    let mut discarded = BTreeSet::new();
    for (file, code) in files {
        let calls = uses(code)
            .filter(|found| fallible.contains(found.name) && !COMMON_NAMES.contains(&found.name));
        discarded.extend(
            calls
                .filter(discards)
                .map(|found| (file.clone(), found.name.to_owned())),
        );
    }
    discarded
}

#[test]
fn no_read_or_decode_error_is_discarded_without_a_reason() {
    let files = sources_without_tests(&PRODUCT).into_iter();
    let files: Vec<_> = files
        .map(|(file, text)| (file, product_code(&text)))
        .collect();
    let discarded = discarded_errors(&files);
    let places = EXCEPTIONS.iter().flat_map(|(_, places)| *places);
    let allowed: BTreeSet<_> = places
        .flat_map(|(file, names)| {
            names
                .split(' ')
                .map(move |name| (path_of(file), name.to_owned()))
        })
        .collect();
    let new: Vec<_> = discarded.difference(&allowed).collect();
    assert!(
        new.is_empty(),
        "return these errors, report them as findings, or list them in EXCEPTIONS: {new:?}"
    );
    let obsolete: Vec<_> = allowed.difference(&discarded).collect();
    assert!(obsolete.is_empty(), "remove these EXCEPTIONS: {obsolete:?}");
}

#[test]
fn each_way_to_discard_an_error_is_found() {
    let is_found = |body: &str| {
        let code =
            format!("fn load<T>(a: T) -> Result<u8, ReadError> {{ todo }}\nfn main() {{ {body} }}");
        !discarded_errors(&[(String::new(), product_code(&code))]).is_empty()
    };
    for body in [
        "load(f(x)).ok()?;",
        "self.load(x)\n    .unwrap_or_default();",
        "let _ = file.load(x);",
        "let Ok(byte) = load(x) else { return };",
        "if let Ok(byte) = a::load(x) {}",
        "drop(load(x));",
    ] {
        assert!(is_found(body), "{body}");
    }
    for body in [
        "let _ = load(x)?;",
        "load(x).map_err(report)?;",
        "other(x).ok();",
    ] {
        assert!(!is_found(body), "{body}");
    }
}
