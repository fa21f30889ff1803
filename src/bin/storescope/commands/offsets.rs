//! The `offsets` command shows where each consumer group resumes. For two nodes it shows what is
//! lost if either one is kept.

use super::replicas;
use crate::args::Args;
use crate::clock::now_ms;
use crate::exit::{EXIT_NO_STARTUP, fail};
use crate::input;
use crate::progress::with_read_progress;
use crate::terminal::queue_note;
use std::path::Path;
use std::process::ExitCode;
use storescope::Analysis;
use storescope::contents::replicas::ReplicaComparison;
use storescope::contents::rows::Explanation;
use storescope::recovery::Outcome;
use storescope::recovery::Severity;

use storescope::view_model::compare::nodes;
use storescope::view_model::results::consumer_offsets;
use storescope::view_model::text;

/// Prints the consumer offsets of one store.
pub fn run(args: &Args, analysis: &Analysis, outcome: &Outcome) -> ExitCode {
    let mut positions = match analysis.consumer_offsets(&mut drop) {
        Ok(positions) => positions.clone(),
        Err(error) => return fail(&error.to_string()),
    };
    text::fill_finding_sentences(&mut positions.findings);
    let mut findings = positions.findings.iter();
    let needs_attention = findings.any(|finding| finding.severity != Severity::Info);
    let mut output = args.result_writer(0);
    if args.json {
        output.write_line(&positions.to_json());
    } else {
        for line in consumer_offsets::lines(&positions, args.language) {
            output.write_line(&line);
        }
    }
    output.finish(match outcome.end.fails() {
        true => EXIT_NO_STARTUP,
        false => u8::from(needs_attention || outcome.is_limited()),
    })
}

/// Compares two nodes. Each path is a store, or the saved output of `offsets --json`.
pub fn compare_nodes(args: &Args, other_path: &Path) -> ExitCode {
    let mut options = args.options.clone();
    options.at = options.at.or_else(now_ms);
    let explain = |why: Explanation| nodes::explain_why_not_comparable(&why, args.language);
    let read_offsets = |path: &Path| {
        let files = input::list_files(&[path.to_owned()])?;
        with_read_progress(|progress| Analysis::consumer_offsets_in(files, &options, progress))
            .map_err(explain)
    };
    let comparison = read_offsets(&args.path).and_then(|left| {
        let right = read_offsets(other_path)?;
        Analysis::compare_consumer_offsets(&left, &right).map_err(explain)
    });
    let comparison = match comparison {
        Ok(comparison) => comparison,
        Err(error) => return fail(&error),
    };
    let logs = compare_messages(args).unwrap_or_else(|error| {
        queue_note(&format!(
            "the messages of the nodes were not compared: {error}"
        ));
        None
    });
    let differing_logs = logs.as_ref().filter(|logs| logs.differs_in_content());
    let lines = if args.json {
        let mut json = serde_json::json!(comparison);
        if let Some(logs) = &logs {
            json["replicas"] = storescope::view_model::compare::replicas::json(logs);
        }
        vec![json.to_string()]
    } else {
        let [left, right] = [&args.path, other_path].map(|path| path.display().to_string());
        let mut lines = nodes::lines(&comparison, [&left, &right], args.language);
        if let Some(logs) = differing_logs {
            // Replace the conclusions drawn from the end offsets with the comparison of message
            // content, because the two would contradict.
            let conclusion_count =
                nodes::sentences(&comparison, [&left, &right], args.language).len();
            lines.splice(..conclusion_count, replicas::lines(args, logs));
        }
        lines
    };
    let nodes_differ = !comparison.is_same() || differing_logs.is_some();
    args.print_result_lines(lines, u8::from(nodes_differ))
}

/// Compares the messages of the nodes. Returns `None` unless both are stores, because saved offsets
/// hold no messages.
fn compare_messages(args: &Args) -> Result<Option<ReplicaComparison>, String> {
    let nodes = replicas::open_nodes(args)?;
    if nodes
        .iter()
        .any(|(_, node)| node.opened().stores.is_empty() || !node.opened().has_all_bytes())
    {
        return Ok(None);
    }
    replicas::compare_replica_logs(args, &nodes).map(Some)
}
