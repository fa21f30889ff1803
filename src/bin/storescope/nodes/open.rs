//! Opens a node on its own host, with its own settings and version.

use super::origin;
use crate::args::{CommonArgs, DepthOptions, Needs};
use crate::paths::Grouping;
use crate::settings_file::is_settings_file;
use crate::store_options::StoreArgs;
use crate::values::parser_of_options;
use crate::{clock, failed_reads, input, marks};
use clap::FromArgMatches;
use std::ffi::OsString;
use std::path::Path;
use storescope_advice::UnseenCause;
use storescope_engine::Analysis;
use storescope_engine::analysis::ClusterNode;
use storescope_engine::analysis::nodes::{NodeSummary, read_summaries};
use storescope_engine::cluster::peer::{self, Detail, Reply, Request, Saved};
use storescope_language::Language;
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;
use storescope_model::{Fact, Progress};
use storescope_view::compare::nodes::explain_why_not_comparable;

/// The arguments from which a node is opened.
#[derive(clap::Parser)]
struct NodeArgs {
    #[arg(long)]
    language: String,
    #[command(flatten)]
    depth: DepthOptions,
    #[command(flatten)]
    store: StoreArgs,
}

/// Returns the options that every node gets.
pub fn shared_options(args: &CommonArgs) -> Vec<String> {
    let mut options = args.store_options.clone();
    options.push(format!("--language={}", args.language.tag()));
    options.extend(args.depth.full.then(|| "--full".to_owned()));
    options.extend(args.opens_nodes_quickly().then(|| "--quick".to_owned()));
    options
}

/// Returns the arguments of `recover` for one node. `path` is its store or its settings file.
pub fn arguments(path: &Path, options: &[String]) -> Result<CommonArgs, String> {
    let before_path = if is_settings_file(path) {
        "--conf"
    } else {
        "--"
    };
    let words = options.iter().map(OsString::from);
    let own = parser_of_options::<NodeArgs>()
        .try_get_matches_from(words.chain([before_path.into(), path.into()]))
        .and_then(|matches| NodeArgs::from_arg_matches(&matches))
        .map_err(|error| error.to_string())?;
    Ok(CommonArgs {
        depth: own.depth,
        needs: Needs::of_recover(false),
        ..own
            .store
            .resolve(Grouping::OneStore, Language::from_tag(&own.language))?
    })
}

/// Reads the summaries in the file at `path`. There are none if it is a folder, a pipe, or an
/// archive of a store.
pub fn summaries_in_file(args: &CommonArgs, path: &Path) -> Result<Vec<Saved>, String> {
    /// A larger archive is taken for a store, because a look into it would take long.
    const MAX_ARCHIVE_BYTES: u64 = 16 << 20;
    let size = path.metadata().map_or(0, |meta| meta.len());
    let is_named = path.to_string_lossy().contains(".summary");
    if !path.is_file() || size > MAX_ARCHIVE_BYTES && !is_named {
        return Ok(Vec::new());
    }
    let files = input::list_files(&[path.to_owned()])?;
    let mut summaries = read_summaries(files).map_err(|why| explain(args, &why))?;
    if let [only] = &mut summaries[..] {
        only.name = path.display().to_string();
    }
    Ok(summaries)
}

pub fn explain(args: &CommonArgs, why: &Explanation) -> String {
    explain_why_not_comparable(why, args.language)
}

/// Returns an error that names its node.
pub fn failure(node: &str, why: String) -> Explanation {
    Explanation::new("failed", facts! { node = Fact::path(node), why = why })
}

/// A node whose files are on this host.
pub struct OpenNode {
    pub name: String,
    pub args: CommonArgs,
    pub node: ClusterNode,
    /// True if this run repairs all nodes, and so will replace the marks for `guard`.
    pub is_being_repaired: bool,
    /// Identifies the node's files. The nodes in one archive have none.
    pub origin: Option<String>,
}

impl OpenNode {
    pub fn open(
        name: &str,
        mut args: CommonArgs,
        progress: &mut dyn FnMut(Progress),
    ) -> peer::Result<Self> {
        let analysis = input::open_for_command(&mut args).map_err(|why| failure(name, why))?;
        let mut node = Self::new(name, args, analysis, progress)?;
        node.origin = node.origin.or_else(|| origin::of_archive(&node.args));
        Ok(node)
    }

    pub fn new(
        name: &str,
        args: CommonArgs,
        analysis: Analysis,
        progress: &mut dyn FnMut(Progress),
    ) -> peer::Result<Self> {
        Ok(Self {
            name: name.to_owned(),
            args,
            is_being_repaired: false,
            origin: origin::of_store(analysis.store()),
            node: ClusterNode::new(name, analysis, progress)?,
        })
    }

    pub fn answer(
        &mut self,
        request: Request,
        progress: &mut dyn FnMut(Progress),
    ) -> peer::Result<Reply> {
        // A follower would otherwise be advised to fetch what no node has.
        let request = match request {
            Request::Summary(Detail::Problems) if self.is_marked_equal()? => {
                Request::Summary(Detail::ProblemsOfEqualCopy)
            }
            request => request,
        };
        let mut reply = self.node.answer(request, progress)?;
        if let Reply::Summary(summary) = &mut reply {
            self.complete(summary)?;
        }
        Ok(reply)
    }

    fn is_marked_equal(&self) -> peer::Result<bool> {
        marks::is_equal_to_other_nodes(self.node.analysis().store())
            .map_err(|why| failure(&self.name, why.to_string()))
    }

    /// Returns true if `guard` would wait for another leader, because this host has gone down.
    fn waits_after_boot(&self) -> peer::Result<bool> {
        let analysis = self.node.analysis();
        let boot = clock::last_boot().filter(|_| origin::of_store(analysis.store()).is_some());
        let unseen = analysis.unseen_loss(boot.as_ref());
        let unseen = unseen.map_err(|why| failure(&self.name, why.to_string()))?;
        Ok(unseen.is_some_and(|it| it.cause == UnseenCause::HostWentDown && !it.logs.is_empty()))
    }

    /// Adds what the marks in the store say. It fails if a file could not be read, because that may
    /// have the entries that seem to be lost.
    pub fn complete(&self, summary: &mut NodeSummary) -> peer::Result<()> {
        let store = self.node.analysis().store();
        summary.origin.clone_from(&self.origin);
        summary.is_interrupted = !self.is_being_repaired && store.has_repair_mark();
        let is_released = self.is_being_repaired || self.is_marked_equal()?;
        summary.is_held &= !is_released;
        summary.host_went_down = !is_released && self.waits_after_boot()?;
        failed_reads::require_none(store, self.args.language)
            .map_err(|why| failure(&self.name, why))
    }
}
