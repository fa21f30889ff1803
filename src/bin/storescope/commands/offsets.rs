//! The `offsets` command shows where each consumer group resumes. For two nodes it shows what is
//! lost if either one is kept.

use super::cluster_screen::ClusterScreen;
use super::recovery::run_after_startup;
use super::replicas;
use crate::args::CommonArgs;
use crate::clock::now_ms;
use crate::exit::{EXIT_NO_STARTUP, EXIT_OK, attention_status, fail};
use crate::input;
use crate::output_options::OutputOption;
use crate::paths::Grouping;
use crate::progress::with_read_progress;
use crate::store_options::{StoreArgs, paths_help};
use crate::terminal::queue_note;
use std::path::Path;
use std::process::ExitCode;
use storescope::types::Store;
use storescope_engine::Analysis;
use storescope_language::Language;
use storescope_model::Outcome;
use storescope_model::Severity;
use storescope_model::contents::node_pair::NodePairComparison;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::contents::rows::Explanation;

use storescope_view::compare::nodes;
use storescope_view::results::consumer_offsets;
use storescope_view::text;

const DETAILS: &str = "\
Examples:
  storescope offsets /data/store
  storescope offsets /data/store other-node.json

A node is a store, or the output of `offsets --json` for it.

Exit status: 0 no warning, or the nodes agree; 1 a warning, or they differ; 2 the broker does not
start; 3 the store could not be read, or the arguments are wrong.";

/// Show where each consumer group resumes, or compare two nodes
#[derive(clap::Args)]
#[command(override_usage = "storescope offsets PATH [PATH]... [OPTIONS]")]
#[command(after_long_help = DETAILS)]
#[command(mut_arg("paths", |paths| paths.help(paths_help(", or the store to compare it with"))))]
pub struct OffsetsArgs {
    /// For two nodes: also print every problem, and a table of the copies
    #[arg(short, long)]
    verbose: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
    /// For the advice, read only the log files that startup affects
    #[arg(long)]
    quick: bool,
    #[command(flatten)]
    output: OutputOption,
    #[command(flatten)]
    store: StoreArgs,
}

impl OffsetsArgs {
    pub fn run(self, language: Language) -> Result<ExitCode, String> {
        let mut args = self.store.resolve(Grouping::OneOrTwoStores, language)?;
        (args.verbose, args.json, args.depth.quick) = (self.verbose, self.json, self.quick);
        args.output = self.output.admit(&args)?;
        if let Some(other_node) = args.other_stores.iter().flatten().next() {
            return Ok(compare_nodes(&args, other_node));
        }
        let analysis = input::open_store(&mut args)?;
        analysis.expect_single_recovery();
        Ok(run_after_startup(&args, &analysis, |outcome| {
            print_offsets(&args, &analysis, outcome)
        }))
    }
}

/// Prints the consumer offsets of one store.
fn print_offsets(args: &CommonArgs, analysis: &Analysis, outcome: &Outcome) -> ExitCode {
    let mut offsets = match analysis.consumer_offsets(&mut drop) {
        Ok(offsets) => offsets.clone(),
        Err(error) => return fail(&error.to_string()),
    };
    text::fill_finding_sentences(&mut offsets.findings);
    let mut findings = offsets.findings.iter();
    let needs_attention = findings.any(|finding| finding.severity != Severity::Info);
    let mut output = args.result_writer(EXIT_OK);
    if args.json {
        output.write_line(&offsets.to_json());
    } else {
        for line in consumer_offsets::lines(&offsets, args.language) {
            output.write_line(&line);
        }
    }
    if outcome.end.fails() {
        return output.finish(EXIT_NO_STARTUP);
    }
    output.finish(attention_status(needs_attention || outcome.is_limited()))
}

/// Prints how the offsets of two nodes differ, and also their logs if both are stores. Each path is
/// a store, or the saved output of `offsets --json`.
fn compare_nodes(args: &CommonArgs, other_path: &Path) -> ExitCode {
    let paths = [args.path.as_path(), other_path];
    // A path may be a pipe, so each is read only once.
    let nodes = match paths.map(list_node) {
        [Ok(left), Ok(right)] => [left, right],
        [Err(error), _] | [_, Err(error)] => return fail(&error),
    };
    let comparison = match compare_offsets(args, &nodes) {
        Ok(comparison) => comparison,
        Err(error) => return fail(&error),
    };
    // The comparison of the offsets is still useful if the messages cannot be read.
    let logs = compare_logs(args, nodes).unwrap_or_else(|error| {
        queue_note(&format!(
            "the messages of the nodes were not compared: {error}"
        ));
        None
    });
    if let Some(unread) =
        (logs.as_ref()).and_then(|logs| ClusterScreen::new(args, logs).words().unread())
    {
        queue_note(&unread.to_string());
    }
    let differing_logs = logs.as_ref().filter(|logs| logs.differs_in_content());
    let lines = if args.json {
        vec![comparison_json(args, &comparison, logs.as_ref()).to_string()]
    } else {
        let [left, right] = paths.map(|path| path.display().to_string());
        comparison_lines(args, [&left, &right], &comparison, differing_logs)
    };
    let nodes_differ = !comparison.is_same() || differing_logs.is_some();
    args.print_result_lines(lines, attention_status(nodes_differ))
}

/// Returns the comparison of two nodes as JSON, with a `replicas` member if logs were compared.
fn comparison_json(
    args: &CommonArgs,
    offsets: &NodePairComparison,
    logs: Option<&ReplicaComparison>,
) -> serde_json::Value {
    let mut json = serde_json::json!(offsets);
    if let Some(logs) = logs {
        json["replicas"] = ClusterScreen::new(args, logs).json();
    }
    json
}

/// Returns the comparison of two nodes as text. If their messages differ, that result replaces the
/// leading conclusions from the end offsets, because the two would contradict.
fn comparison_lines(
    args: &CommonArgs,
    names: [&str; 2],
    offsets: &NodePairComparison,
    differing_logs: Option<&ReplicaComparison>,
) -> Vec<String> {
    let mut lines = nodes::lines(offsets, names, args.language);
    if let Some(logs) = differing_logs {
        let conclusion_count = nodes::sentences(offsets, names, args.language).len();
        lines.splice(..conclusion_count, ClusterScreen::new(args, logs).lines());
    }
    lines
}

/// The name and the files of a node.
type ListedNode = (String, Store);

fn list_node(path: &Path) -> Result<ListedNode, String> {
    let files = input::list_files(&[path.to_owned()])?;
    Ok((path.display().to_string(), files))
}

fn compare_offsets(
    args: &CommonArgs,
    [left, right]: &[ListedNode; 2],
) -> Result<NodePairComparison, String> {
    let mut options = args.options.clone();
    options.at = options.at.or_else(now_ms);
    let explain = |why: Explanation| nodes::explain_why_not_comparable(&why, args.language);
    let read_offsets = |(_, files): &ListedNode| {
        with_read_progress(|progress| {
            Analysis::consumer_offsets_in(files.clone(), &options, progress)
        })
        .map_err(explain)
    };
    Analysis::compare_consumer_offsets(&read_offsets(left)?, &read_offsets(right)?).map_err(explain)
}

/// Compares the messages of the nodes. Returns `None` unless both are stores, because saved offsets
/// hold no messages.
fn compare_logs(
    args: &CommonArgs,
    listed: [ListedNode; 2],
) -> Result<Option<ReplicaComparison>, String> {
    let mut nodes = Vec::new();
    for (name, files) in listed {
        let node = input::open_listed(files, &args.startup_options())?;
        if node.opened().stores.is_empty() || !node.opened().has_all_bytes() {
            return Ok(None);
        }
        nodes.push(replicas::in_process(args, &name, node)?);
    }
    replicas::compare(args, nodes).map(Some)
}
