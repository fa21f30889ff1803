//! The `summary` command writes a small file that stands for one node in a comparison.

use crate::args::Args;
use crate::exit::{EXIT_OK, fail};
use crate::nodes::open::{self, OpenNode, explain};
use crate::output_file::ensure_outside_stores;
use crate::progress::with_read_progress;
use crate::terminal::queue_note;
use std::process::ExitCode;
use storescope_engine::analysis::nodes::NodeSummary;
use storescope_language::keys;
use storescope_model::facts;

pub fn run(args: &Args) -> ExitCode {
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

fn summarize(args: &Args) -> Result<NodeSummary, String> {
    let own = match &args.paths[..] {
        [path] => open::arguments(path, &open::shared_options(args))?,
        _ => args.clone(),
    };
    if let Some(output) = &args.output {
        ensure_outside_stores(&own.paths, output, args.language)?;
    }
    let name = args.path.display().to_string();
    let summary = with_read_progress(|progress| {
        let mut opened = OpenNode::open(&name, own, progress)?;
        let mut summary = opened.node.saved_summary(progress)?;
        opened.complete(&mut summary).map(|()| summary)
    });
    summary.map_err(|why| explain(args, &why))
}
