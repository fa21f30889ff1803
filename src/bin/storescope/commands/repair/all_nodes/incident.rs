//! Ties a repair of all nodes, and its revert, to the incident folder on this host.

use crate::args::CommonArgs;
use crate::incident::{Closing, Contents, Draft, Folder, volatile_place};
use crate::incident_place::is_volatile;
use crate::nodes::open::failure;
use crate::terminal::queue_note;
use std::path::Path;
use storescope_engine::analysis::nodes::Listed;
use storescope_engine::cluster::peer::Result;
use storescope_model::contents::replicas::ReplicaComparison;

pub(super) struct ClusterFolder<'a> {
    args: &'a CommonArgs,
    /// The value of `--incident`.
    named: Option<&'a Path>,
    /// The folder of the undo files on each host.
    undo: &'a Path,
    /// It is `None` unless this run has begun the repair.
    own: Option<Folder>,
}

impl<'a> ClusterFolder<'a> {
    pub fn new(args: &'a CommonArgs, named: Option<&'a Path>, undo: &'a Path) -> Self {
        Self {
            args,
            named,
            undo,
            own: None,
        }
    }

    /// Saves what `stage` lists, in files that have no names yet.
    pub fn draft(
        &mut self,
        before: &ReplicaComparison,
        stage: impl FnOnce(&mut dyn FnMut(Listed)) -> Result<()>,
    ) -> Result<Draft> {
        let args = self.args;
        let refused = |why| failure("storescope", why);
        let folder = Folder::choose_for_nodes(args, self.named, before).map_err(refused)?;
        let folder = self.own.insert(folder);
        let unwritten = |why| failure(&folder.path.display().to_string(), format!("{why}"));
        let mut contents =
            Contents::open(folder, before.has_partitions, &[], args.language).map_err(unwritten)?;
        stage(&mut |entry| contents.add(entry))?;
        // Nothing else may have those messages after the startup.
        let is_at_risk =
            contents.has_exports() && self.named.is_none() && is_volatile(Path::new("."));
        if is_at_risk && !(args.nodes.addresses.iter()).all(|node| is_volatile(node.name.as_ref()))
        {
            return Err(refused(volatile_place(args.language)));
        }
        contents
            .into_draft_of_cluster(before, self.undo)
            .map_err(unwritten)
    }

    /// Completes the folder. `after` is the comparison of the repaired nodes if they are verified,
    /// and `exported` the number of messages that they have exported on their own hosts.
    pub fn close(&self, after: Option<&ReplicaComparison>, exported: u64) -> Option<Closing> {
        self.update(|folder| {
            after
                .map(|after| folder.save_comparison(after))
                .transpose()?;
            folder.close(self.args, |record| {
                record.exported_on_hosts = exported;
                if let Some(start) = record.starts.last_mut() {
                    (start.is_verified, start.is_reverted) = (after.is_some(), false);
                }
            })
        })
    }

    pub fn note_reverted(&self) {
        self.update(|folder| {
            folder.close(self.args, |record| {
                record.exported_on_hosts = 0;
                record
                    .starts
                    .last_mut()
                    .into_iter()
                    .for_each(|start| start.is_reverted = true);
            })
        });
    }

    /// The stores are already changed, so a failure is only a note. A repair that an earlier
    /// release has begun has no folder.
    fn update(
        &self,
        close: impl FnOnce(&Folder) -> std::result::Result<Closing, String>,
    ) -> Option<Closing> {
        let folder = match &self.own {
            Some(own) => Ok(Some(own.clone())),
            None => Folder::of_undo_folder(self.named, self.undo),
        };
        let closed = folder.and_then(|folder| folder.as_ref().map(close).transpose());
        closed
            .inspect_err(|error| queue_note(error))
            .unwrap_or_default()
    }
}
