//! The `offsets` command shows where each consumer group resumes. For two nodes it shows what is
//! lost if either one is kept.

use super::replicas;
use crate::args::Args;
use crate::clock::now_ms;
use crate::exit::fail;
use crate::input;
use crate::progress::with_read_progress;
use std::path::Path;
use std::process::ExitCode;
use storescope::Analysis;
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
        true => 2,
        false => u8::from(needs_attention || outcome.is_limited()),
    })
}

/// Compares two nodes. Each path is a store, or the saved output of `offsets --json`.
pub fn compare_nodes(args: &Args, other: &Path) -> ExitCode {
    let mut options = args.options.clone();
    options.at = options.at.or_else(now_ms);
    let describe = |why: Explanation| nodes::explain_why_not_comparable(&why, args.language);
    let positions = |path: &Path| {
        let files = input::list_files(&[path.to_owned()])?;
        with_read_progress(|progress| Analysis::consumer_offsets_in(files, &options, progress))
            .map_err(describe)
    };
    let pair = positions(&args.path).and_then(|left| {
        let right = positions(other)?;
        Analysis::compare_consumer_offsets(&left, &right).map_err(describe)
    });
    let pair = match pair {
        Ok(pair) => pair,
        Err(error) => return fail(&error),
    };
    // The saved output of `offsets --json` holds no messages, so message content is compared only
    // if both paths are stores.
    let stores = replicas::open_nodes(args).ok();
    let content = stores.and_then(|stores| replicas::compare_replica_logs(args, &stores).ok());
    let differing = content
        .as_ref()
        .filter(|content| content.differs_in_content());
    let lines = if args.json {
        let mut json = serde_json::json!(pair);
        if let Some(content) = &content {
            json["replicas"] = storescope::view_model::compare::replicas::json(content);
        }
        vec![json.to_string()]
    } else {
        let [left, right] = [&args.path, other].map(|path| path.display().to_string());
        let mut lines = nodes::lines(&pair, [&left, &right], args.language);
        if let Some(content) = differing {
            // Replace the conclusions drawn from the end offsets with the comparison of message
            // content, because the two would contradict.
            let conclusions = nodes::sentences(&pair, [&left, &right], args.language).len();
            lines.splice(..conclusions, replicas::lines(args, content));
        }
        lines
    };
    args.print_result_lines(lines, u8::from(!pair.is_same() || differing.is_some()))
}
