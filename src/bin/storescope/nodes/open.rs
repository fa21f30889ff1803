//! Opens a node on its own host, with its own settings and version.

use super::origin;
use crate::args::{self, Args, ParseResult};
use crate::settings_file::SettingsFile;
use crate::{failed_reads, flags, input, marks};
use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::Path;
use storescope::analysis::ClusterNode;
use storescope::analysis::nodes::NodeSummary;
use storescope::analysis::nodes::peer::{self, Detail, Reply, Request};
use storescope::contents::rows::Explanation;
use storescope::model::{Fact, Progress};
use storescope::view_model::compare::nodes::explain_why_not_comparable;
use storescope::{Analysis, facts};

/// Returns the options that every node gets.
pub fn shared_options(args: &Args) -> Vec<String> {
    let mut options = args.store_options.clone();
    options.push(format!("--{}={}", flags::LANGUAGE, args.language.tag()));
    options.extend(args.scans_entire_log.then(|| format!("--{}", flags::FULL)));
    options
}

/// Returns the arguments of `recover` for one node. `path` is its store or its settings file.
pub fn arguments(path: &Path, options: &[String]) -> Result<Args, String> {
    let before_path = format!(
        "--{}",
        if is_settings_file(path) {
            flags::CONF
        } else {
            ""
        }
    );
    let words = ["storescope", "recover"]
        .into_iter()
        .chain(options.iter().map(String::as_str));
    let words = words
        .map(OsString::from)
        .chain([before_path.into(), path.into()]);
    match args::parse(words.collect())? {
        ParseResult::Call(args) => Ok(*args),
        ParseResult::Text(text) | ParseResult::Usage(text) => Err(text),
    }
}

/// An archive can hold a settings file as it is, but also has zeros. A file that cannot be read is
/// taken for a store, whose opening reports the error.
pub fn is_settings_file(path: &Path) -> bool {
    matches!(head_of(path), Ok(Some(head)) if !head.contains(&0))
        && SettingsFile::read(path).is_ok()
}

/// Reads the start of a regular file. Returns `None` for anything else, such as a folder or a pipe.
fn head_of(path: &Path) -> Result<Option<Vec<u8>>, String> {
    let read = || -> io::Result<Vec<u8>> {
        let mut head = Vec::new();
        File::open(path)?
            .take(NodeSummary::HEAD_BYTES)
            .read_to_end(&mut head)?;
        Ok(head)
    };
    path.is_file()
        .then(read)
        .transpose()
        .map_err(|error| format!("{}: {error}", path.display()))
}

/// Reads the summary at `path`, if that is one.
pub fn saved_summary(args: &Args, path: &Path) -> Result<Option<NodeSummary>, String> {
    if !head_of(path)?.is_some_and(|head| NodeSummary::is_start_of_file(&head)) {
        return Ok(None);
    }
    let name = path.display().to_string();
    let bytes = fs::read(path).map_err(|error| format!("{name}: {error}"))?;
    NodeSummary::from_json(&name, &bytes)
        .map(Some)
        .map_err(|why| explain(args, &why))
}

pub fn explain(args: &Args, why: &Explanation) -> String {
    explain_why_not_comparable(why, args.language)
}

/// Returns an error that names its node.
pub fn failure(node: &str, why: String) -> Explanation {
    Explanation::new("failed", facts! { node = Fact::path(node), why = why })
}

/// A node whose files are on this host.
pub struct OpenNode {
    pub name: String,
    pub args: Args,
    pub node: ClusterNode,
    /// True if this run repairs all nodes, and so will replace the marks for `guard`.
    pub is_being_repaired: bool,
    /// Identifies the node's files. The nodes in one archive have none.
    pub origin: Option<String>,
}

impl OpenNode {
    pub fn open(
        name: &str,
        mut args: Args,
        progress: &mut dyn FnMut(Progress),
    ) -> peer::Result<Self> {
        let analysis = input::open_for_command(&mut args).map_err(|why| failure(name, why))?;
        let mut node = Self::new(name, args, analysis, progress)?;
        node.origin = node.origin.or_else(|| origin::of_archive(&node.args));
        Ok(node)
    }

    pub fn new(
        name: &str,
        args: Args,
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

    /// Adds what the marks in the store say. It fails if a file could not be read, because that may
    /// have the entries that seem to be lost.
    pub fn complete(&self, summary: &mut NodeSummary) -> peer::Result<()> {
        let store = self.node.analysis().store();
        summary.origin.clone_from(&self.origin);
        summary.is_interrupted = !self.is_being_repaired && marks::is_interrupted(store);
        summary.is_held &= !self.is_being_repaired && !self.is_marked_equal()?;
        failed_reads::require_none(store, self.args.language)
            .map_err(|why| failure(&self.name, why))
    }
}
