//! The `replicas` command compares the logs of several nodes by content.

use super::cluster_screen::ClusterScreen;
use crate::args::Args;
use crate::exit::{fail, usage_error};
use crate::node_address::Address;
use crate::nodes::link::Link;
use crate::nodes::open::{self, OpenNode, explain};
use crate::progress::with_read_progress;
use crate::{failed_reads, input};
use std::process::ExitCode;
use std::slice;
use storescope::Analysis;
use storescope::advice::Status;
use storescope::analysis::nodes::compare_peers;
use storescope::analysis::nodes::peer::{InProcess, Peer, Saved};
use storescope::contents::replicas::ReplicaComparison;

/// Prints what is wrong with the cluster, what that costs, and what to do.
pub fn run(args: &Args) -> ExitCode {
    with_comparison(args, |comparison| {
        let status = Status::of_replicas(comparison).code();
        ClusterScreen::new(args, comparison).print(status, serde_json::Value::Null)
    })
}

/// Compares the nodes that the arguments name. If only one path is given, it is searched for the
/// stores of several nodes.
pub fn with_comparison(
    args: &Args,
    print: impl FnOnce(&ReplicaComparison) -> ExitCode,
) -> ExitCode {
    let nodes = match &args.nodes.addresses[..] {
        [Address { host: None, .. }] => find_nodes(args),
        addresses => addresses.iter().map(|node| open_node(args, node)).collect(),
    };
    match nodes {
        Ok(nodes) if nodes.len() < 2 => usage_error(
            "replicas needs the stores of at least two nodes, or one folder that holds them",
        ),
        nodes => match nodes.and_then(|nodes| compare(args, nodes)) {
            Ok(comparison) => print(&comparison),
            Err(error) => fail(&error),
        },
    }
}

fn open_node(args: &Args, address: &Address) -> Result<Box<dyn Peer>, String> {
    if let Some(node) = node_elsewhere(args, address)? {
        return Ok(node);
    }
    let own = open::arguments(&address.path, &open::shared_options(args))?;
    let node = with_read_progress(|progress| OpenNode::open(&address.name, own, progress));
    Ok(as_peer(node.map_err(|why| explain(args, &why))?))
}

/// Opens a node on another host, or a summary file. Returns `None` for a store on this host.
pub fn node_elsewhere(args: &Args, address: &Address) -> Result<Option<Box<dyn Peer>>, String> {
    if address.host.is_some() {
        let link = Link::connect(args, address).map_err(|why| explain(args, &why))?;
        return Ok(Some(Box::new(link)));
    }
    let name = address.name.clone();
    let summary = open::saved_summary(args, &address.path)?;
    Ok(summary.map(|summary| Box::new(Saved { name, summary }) as Box<dyn Peer>))
}

/// Opens the nodes whose stores are all below the first path.
pub fn find_nodes(args: &Args) -> Result<Vec<Box<dyn Peer>>, String> {
    let files = input::list_files(slice::from_ref(&args.path))?;
    let options = args.startup_options();
    let nodes = with_read_progress(|progress| {
        Analysis::nodes_from_files(files.clone(), &options, progress)
    });
    if nodes.is_empty() && args.path.is_file() {
        input::report_unreadable(input::open_listed(files, &options)?.opened());
    }
    let nodes = nodes.into_iter().map(|(mut name, analysis)| {
        failed_reads::watch(analysis.store());
        if args.path.is_dir() {
            name = args.path.join(&name).display().to_string();
        }
        in_process(args, &name, analysis)
    });
    nodes.collect()
}

/// Returns a node that this process answers for.
pub fn in_process(args: &Args, name: &str, analysis: Analysis) -> Result<Box<dyn Peer>, String> {
    let analysis = analysis.with_scope(args.assessment_scope());
    let node = with_read_progress(|progress| OpenNode::new(name, args.clone(), analysis, progress));
    Ok(as_peer(node.map_err(|why| explain(args, &why))?))
}

fn as_peer(mut node: OpenNode) -> Box<dyn Peer> {
    let name = node.name.clone();
    let answer = move |request| with_read_progress(|progress| node.answer(request, progress));
    Box::new(InProcess::new(&name, answer))
}

/// Compares the nodes, or says why they cannot be compared.
pub fn compare(args: &Args, mut nodes: Vec<Box<dyn Peer>>) -> Result<ReplicaComparison, String> {
    let mut peers: Vec<_> = nodes
        .iter_mut()
        .map(|node| &mut **node as &mut dyn Peer)
        .collect();
    compare_peers(&mut peers).map_err(|why| explain(args, &why))
}
