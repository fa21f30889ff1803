//! The `replicas` command compares the logs of several nodes by content.

use crate::args::Args;
use crate::exit::{fail, usage_error};
use crate::progress::with_read_progress;
use crate::{failed_reads, input, wrap};
use std::process::ExitCode;
use std::slice;
use storescope::Analysis;
use storescope::contents::replicas::ReplicaComparison;
use storescope::recovery::result::advice::AdvisedAction;
use storescope::view_model::compare::{nodes, replicas};
use textwrap::core::display_width;

/// Prints which node should lead, what to do with the others, and how their logs differ.
pub fn run(args: &Args) -> ExitCode {
    let nodes = match open_nodes(args) {
        Ok(nodes) if nodes.len() > 1 => nodes,
        Ok(_) => {
            return usage_error(
                "replicas needs the stores of at least two nodes, or one folder that holds them",
            );
        }
        Err(error) => return usage_error(&error),
    };
    let comparison = match compare_replica_logs(args, &nodes) {
        Ok(comparison) => comparison,
        Err(error) => return fail(&error),
    };
    let is_same = comparison.differing_logs().next().is_none()
        && replicas::replica_advice(&comparison, args.language).action == AdvisedAction::Start;
    match args.json {
        true => args.print_result_lines(
            [replicas::json(&comparison).to_string()],
            u8::from(!is_same),
        ),
        false => args.print_wrapped_text(lines(args, &comparison), u8::from(!is_same)),
    }
}

/// Opens each path as the store of one node. If only one path is given, it is searched for the
/// stores of several nodes.
pub fn open_nodes(args: &Args) -> Result<Vec<(String, Analysis)>, String> {
    if args.open.others.is_empty() {
        return find_nodes(args);
    }
    let paths = std::iter::once(&args.path).chain(&args.open.others);
    paths
        .map(|path| {
            let analysis = input::open(slice::from_ref(path), &args.options)?;
            Ok((path.display().to_string(), analysis))
        })
        .collect()
}

fn find_nodes(args: &Args) -> Result<Vec<(String, Analysis)>, String> {
    let files = input::list_files(slice::from_ref(&args.path))?;
    let mut nodes =
        with_read_progress(|progress| Analysis::nodes_from_files(files, &args.options, progress));
    for (name, analysis) in &mut nodes {
        failed_reads::watch(analysis.store());
        if args.path.is_dir() {
            *name = args.path.join(&name).display().to_string();
        }
    }
    Ok(nodes)
}

/// Compares the nodes, or says why they cannot be compared.
pub fn compare_replica_logs(
    args: &Args,
    nodes: &[(String, Analysis)],
) -> Result<ReplicaComparison, String> {
    with_read_progress(|progress| Analysis::compare_replicas(nodes, progress))
        .map_err(|why| nodes::explain_why_not_comparable(&why, args.language))
}

/// Returns the advice and the table of differences.
pub fn lines(args: &Args, comparison: &ReplicaComparison) -> Vec<String> {
    let advice = replicas::replica_advice(comparison, args.language);
    let mut lines = vec![advice.headline.to_string()];
    lines.extend(
        advice
            .steps
            .iter()
            .zip(1..)
            .map(|(step, number)| format!("{number}. {step}")),
    );
    let (headings, rows) = replicas::table(comparison, args.language);
    if rows.is_empty() {
        return lines;
    }
    let rows: Vec<Vec<String>> = [headings.into_iter().map(str::to_owned).collect()]
        .into_iter()
        .chain(rows)
        .collect();
    let widths: Vec<usize> = (0..rows[0].len())
        .map(|column| {
            rows.iter()
                .map(|row| display_width(&row[column]))
                .max()
                .unwrap_or(0)
        })
        .collect();
    let line = |row: &Vec<String>| {
        row.iter()
            .zip(&widths)
            .map(|(cell, width)| wrap::pad_to_width(cell, width + 2))
            .collect::<String>()
    };
    lines.push(String::new());
    lines.extend(rows.iter().map(|row| line(row).trim_end().to_owned()));
    lines
}
