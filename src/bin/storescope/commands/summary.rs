//! The `summary` command writes a small file that stands for one node in a comparison.

use crate::args::{CommonArgs, DepthOptions};
use crate::exit::{EXIT_OK, fail};
use crate::nodes::open::{self, OpenNode, explain};
use crate::output_file::ensure_outside_stores;
use crate::output_options::OutputOption;
use crate::paths::Grouping;
use crate::progress::with_read_progress;
use crate::store_options::StoreArgs;
use crate::terminal::queue_note;
use std::process::ExitCode;
use storescope_engine::analysis::nodes::NodeSummary;
use storescope_language::{Language, keys};
use storescope_model::facts;

const DETAILS: &str = "\
Example:
  storescope summary /data/store -o node1.summary

The file has the names of topics and groups, but no keys or bodies.";

/// Write a small file that stands for this node in `replicas`
#[derive(clap::Args)]
#[command(override_usage = "storescope summary PATH... -o FILE [OPTIONS]")]
#[command(after_long_help = DETAILS)]
pub struct SummaryArgs {
    #[command(flatten)]
    depth: DepthOptions,
    #[command(flatten)]
    output: OutputOption,
    #[command(flatten)]
    store: StoreArgs,
}

impl SummaryArgs {
    pub fn run(self, language: Language) -> Result<ExitCode, String> {
        let mut args = self.store.resolve(Grouping::OneStore, language)?;
        (args.depth, args.is_data) = (self.depth, true);
        args.needs.complete_answer_only = true;
        args.output = self.output.admit(&args)?;
        Ok(print_summary(&args))
    }
}

fn print_summary(args: &CommonArgs) -> ExitCode {
    match summarize(args) {
        Ok(summary) => {
            if summary.is_partial() {
                queue_note(
                    &args
                        .language
                        .plain(keys::ALL_NODES_PARTIAL_SUMMARY, &facts! {}),
                );
            }
            args.print_result_lines([summary.to_json()], EXIT_OK)
        }
        Err(error) => fail(&error),
    }
}

fn summarize(args: &CommonArgs) -> Result<NodeSummary, String> {
    let own = match &args.paths[..] {
        [path] => open::arguments(path, &open::shared_options(args))?,
        _ => args.clone(),
    };
    if let Some(output) = &args.output {
        ensure_outside_stores(&own.paths, output.path(), args.language)?;
    }
    let name = args.path.display().to_string();
    let summary = with_read_progress(|progress| {
        let mut opened = OpenNode::open(&name, own, progress)?;
        let mut summary = opened.node.saved_summary(progress)?;
        opened.complete(&mut summary).map(|()| summary)
    });
    summary.map_err(|why| explain(args, &why))
}
