//! The `replicas` command compares the logs of several nodes by content.

use super::cluster_screen::ClusterScreen;
use super::quick;
use crate::args::{CommonArgs, DepthOptions};
use crate::exit::{fail, usage_error};
use crate::node_address::{Address, ConnectionOptions};
use crate::nodes::link::Link;
use crate::nodes::open::{self, OpenNode, explain};
use crate::output_options::OutputOption;
use crate::paths::Grouping;
use crate::progress::with_read_progress;
use crate::store_options::StoreArgs;
use crate::terminal::queue_note;
use crate::{failed_reads, input};
use std::process::ExitCode;
use std::slice;
use storescope_advice::Status;
use storescope_engine::Analysis;
use storescope_engine::analysis::nodes::{
    compare_remaining_peers, open_nodes_and_summaries, open_saved_cluster,
};
use storescope_engine::cluster::peer::{InProcess, Peer, Saved};
use storescope_language::Language;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_view::cluster::shared::{ClusterStartup, SharedCluster};

const DETAILS: &str = "\
Examples:
  storescope replicas k1:/data k2:/data k3:/data
  storescope replicas kafka-0:/data kafka-1:/data --rsh 'kubectl exec -i {} --'
  storescope replicas folder-with-all-nodes

A NODE is a store or its settings file, here or at HOST:PATH, or the file of `storescope summary`.

Exit status: 0 the nodes have the same messages and may start; 1 they differ, or something must be
done first; 3 a store could not be read, or the arguments are wrong.";

/// Compare the nodes of a broker group or cluster, and say how to make them equal
#[derive(clap::Args)]
#[command(override_usage = "storescope replicas NODE... [OPTIONS]")]
#[command(after_long_help = DETAILS)]
#[command(mut_arg("paths", |paths| paths.value_name("NODE")
    .help("Each node, or one folder that holds all")))]
#[command(mut_arg("replicas", |replicas| replicas
    .help("The number of nodes with a copy [default: from the files]")))]
pub struct ReplicasArgs {
    /// Also print every problem, and a table of the copies
    #[arg(short, long)]
    verbose: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    connection: ConnectionOptions,
    #[command(flatten)]
    depth: DepthOptions,
    #[command(flatten)]
    output: OutputOption,
    #[command(flatten)]
    store: StoreArgs,
}

impl ReplicasArgs {
    pub fn run(self, language: Language) -> Result<ExitCode, String> {
        let mut args = CommonArgs {
            depth: self.depth,
            verbose: self.verbose,
            json: self.json,
            ..self.store.resolve(Grouping::Nodes, language)?
        };
        args.connect_with(&self.connection)?;
        args.output = self.output.admit(&args)?;
        Ok(match saved_cluster(&args) {
            Some(Ok(saved)) => print(&args, &saved.comparison, &saved.startup),
            Some(Err(why)) => fail(&why),
            None => with_compared_nodes(&args, |it| print(&args, it, &ClusterStartup::default())),
        })
    }
}

/// Prints a comparison. One for a startup in the past says so first, and has no commands.
fn print(args: &CommonArgs, comparison: &ReplicaComparison, startup: &ClusterStartup) -> ExitCode {
    let mut screen = ClusterScreen::new(args, comparison);
    let mut more = serde_json::Value::Null;
    if let Some(notice) = startup.past_notice(screen.language) {
        more = serde_json::json!({ "past": notice.to_string() });
        screen.headline = notice.then(screen.headline);
        for step in &mut screen.steps {
            step.commands.clear();
        }
    }
    screen.print(Status::of_replicas(comparison).code(), more)
}

/// Compares the nodes that the arguments name. If only one path is given, it is searched for the
/// stores of several nodes.
pub fn with_comparison(
    args: &CommonArgs,
    print: impl FnOnce(&ReplicaComparison) -> ExitCode,
) -> ExitCode {
    match saved_cluster(args) {
        Some(Ok(saved)) if saved.startup.is_past => fail(
            "this capsule is for a startup in the past. `storescope replicas` and the page show it",
        ),
        Some(Ok(saved)) => print(&saved.comparison),
        Some(Err(why)) => fail(&why),
        None => with_compared_nodes(args, print),
    }
}

fn with_compared_nodes(
    args: &CommonArgs,
    print: impl FnOnce(&ReplicaComparison) -> ExitCode,
) -> ExitCode {
    match open_nodes(args) {
        Ok(nodes) if nodes.is_empty() || nodes.len() + args.nodes.gone.len() < 2 => usage_error(
            "replicas needs the stores of at least two nodes, or one folder that holds them",
        ),
        nodes => match nodes.and_then(|nodes| compare(args, nodes)) {
            Ok(comparison) => print(&comparison),
            Err(error) => fail(&error),
        },
    }
}

/// Opens the only argument, if it is the capsule of a cluster.
fn saved_cluster(args: &CommonArgs) -> Option<Result<SharedCluster, String>> {
    let [Address { host: None, .. }] = &args.nodes.addresses[..] else {
        return None;
    };
    let extension = args.path.extension()?;
    let is_capsule = args.path.is_file() && (extension == "zip" || extension == "html");
    let files = is_capsule.then(|| input::list_files(slice::from_ref(&args.path)))?;
    let saved = open_saved_cluster(files.ok()?)?;
    for warning in saved.iter().flat_map(|saved| &saved.warnings) {
        queue_note(&args.language.finding(warning).to_string());
    }
    Some(saved)
}

fn open_nodes(args: &CommonArgs) -> Result<Vec<Box<dyn Peer>>, String> {
    if let [Address { host: None, .. }] = &args.nodes.addresses[..] {
        let found = find_nodes(args)?;
        if found.len() > 1 || args.nodes.gone.is_empty() {
            return Ok(found);
        }
    }
    let mut nodes = Vec::new();
    for address in &args.nodes.addresses {
        let elsewhere = nodes_elsewhere(args, address)?;
        if elsewhere.is_empty() {
            let own = open::arguments(&address.path, &open::shared_options(args))?;
            let node = with_read_progress(|progress| OpenNode::open(&address.name, own, progress));
            nodes.push(as_peer(node.map_err(|why| explain(args, &why))?));
        }
        nodes.extend(elsewhere);
    }
    Ok(nodes)
}

/// Opens a node on another host, or the summaries in a file. There are none for a store on this
/// host.
pub fn nodes_elsewhere(args: &CommonArgs, address: &Address) -> Result<Vec<Box<dyn Peer>>, String> {
    if address.host.is_some() {
        let link = Link::connect(args, address).map_err(|why| explain(args, &why))?;
        return Ok(vec![Box::new(link)]);
    }
    let summaries = open::summaries_in_file(args, &address.path)?;
    Ok(summaries.into_iter().map(boxed).collect())
}

fn boxed(summary: Saved) -> Box<dyn Peer> {
    Box::new(summary)
}

/// Opens the nodes whose stores or summaries are all below the first path.
pub fn find_nodes(args: &CommonArgs) -> Result<Vec<Box<dyn Peer>>, String> {
    let files = input::list_files(slice::from_ref(&args.path))?;
    let options = args.startup_options();
    let found =
        with_read_progress(|progress| open_nodes_and_summaries(files.clone(), &options, progress));
    let (nodes, summaries) = found.map_err(|why| explain(args, &why))?;
    if nodes.is_empty() && summaries.is_empty() && args.path.is_file() {
        input::report_unreadable(input::open_listed(files, &options)?.opened());
    }
    let nodes = nodes.into_iter().map(|(mut name, analysis)| {
        failed_reads::watch(analysis.store());
        if args.path.is_dir() {
            name = args.path.join(&name).display().to_string();
        }
        in_process(args, &name, analysis)
    });
    let summaries = summaries.into_iter().map(|summary| Ok(boxed(summary)));
    nodes.chain(summaries).collect()
}

/// Returns a node that this process answers for.
pub fn in_process(
    args: &CommonArgs,
    name: &str,
    analysis: Analysis,
) -> Result<Box<dyn Peer>, String> {
    let mut scope = args.assessment_scope();
    if args.opens_nodes_quickly() {
        scope = scope.quick();
    }
    let analysis = analysis.with_scope(scope);
    let node = with_read_progress(|progress| OpenNode::new(name, args.clone(), analysis, progress));
    Ok(as_peer(node.map_err(|why| explain(args, &why))?))
}

fn as_peer(mut node: OpenNode) -> Box<dyn Peer> {
    let name = node.name.clone();
    let answer = move |request| with_read_progress(|progress| node.answer(request, progress));
    Box::new(InProcess::new(&name, answer))
}

/// Compares the nodes, or says why they cannot be compared.
pub fn compare(
    args: &CommonArgs,
    mut nodes: Vec<Box<dyn Peer>>,
) -> Result<ReplicaComparison, String> {
    let mut peers: Vec<_> = nodes
        .iter_mut()
        .map(|node| &mut **node as &mut dyn Peer)
        .collect();
    quick::show_for_nodes(args, &mut peers)
        .and_then(|()| compare_remaining_peers(&mut peers, &args.nodes.gone))
        .map_err(|why| explain(args, &why))
}
