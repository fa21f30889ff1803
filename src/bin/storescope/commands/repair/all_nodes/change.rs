//! Takes the store of one node through the transaction of a repair, in step with the other nodes.

use crate::args::CommonArgs;
use crate::commands::repair::choice::Choice;
use crate::commands::repair::in_place::{NewRepair, SavedRepair, ensure_no_other_repair};
use crate::commands::repair::promise::{Promise, unread};
use crate::commands::repair::target::{Target, named_folders};
use crate::commands::repair::{Result, commit, ensure_new_path_outside_input};
use crate::input::OtherNodes;
use crate::marks::{self, RepairKind};
use crate::nodes::messages::{Members, RepairRecord};
use crate::nodes::open::{OpenNode, explain};
use crate::output_file::folder_of;
use crate::store_writer::transaction::{Locked, Verified, Written};
use crate::store_writer::undo_fit::Direction;
use crate::store_writer::{Error, HostDisk, IoResultExt, Listing, side_files};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use storescope_bytes::store::Store;
use storescope_bytes::store::spliced::FileSlice;
use storescope_engine::Analysis;
use storescope_engine::analysis::NodeRepair;
use storescope_language::keys;
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::Edit;
use storescope_model::result::plan::Plan;

/// Returns when all nodes have come as far as this one.
type Wait<'w> = &'w dyn Fn() -> Result<()>;

/// This node's part of the repair.
pub struct NodeChange {
    /// The undo file, which need not exist yet.
    path: PathBuf,
    saved: Option<SavedRepair>,
    written: Option<Written>,
    verified: Option<Verified>,
}

impl NodeChange {
    pub fn open(args: &CommonArgs, path: PathBuf) -> Result<Self> {
        let path = std::path::absolute(&path).with_path(&path)?;
        named_folders(args)?;
        ensure_new_path_outside_input(args, &path)?;
        let saved = SavedRepair::of_earlier_run(args, &path)?;
        if saved
            .as_ref()
            .is_some_and(|saved| saved.promise.all_nodes.is_none())
        {
            return Err(Error::at(keys::REPAIR_ERROR_OTHER_REPAIR, &path));
        }
        Ok(Self {
            path,
            saved,
            written: None,
            verified: None,
        })
    }

    pub fn ensure_no_other_repair(&self, store: &Analysis) -> Result<()> {
        ensure_no_other_repair(store, Some(&self.path))
    }

    /// Returns the record in the undo file, and whether its repair has begun on the store.
    pub fn state(&self) -> Result<Option<(RepairRecord, bool)>> {
        let Some(saved) = &self.saved else {
            return Ok(None);
        };
        let has_begun = self.written.is_some() || saved.has_begun()?;
        Ok(saved
            .promise
            .all_nodes
            .clone()
            .map(|record| (record, has_begun)))
    }

    fn saved(&self) -> Result<&SavedRepair> {
        self.saved
            .as_ref()
            .ok_or_else(|| Error::at(keys::NODES_NO_UNDO, folder_of(&self.path)))
    }

    /// Completes or reverts the saved repair.
    pub fn resume(&mut self, direction: Direction, wait: Wait<'_>) -> Result<()> {
        let disk = &mut HostDisk::default();
        let locked = self
            .saved()?
            .lock(disk, direction)
            .map_err(|error| match direction {
                Direction::Complete => error.then_text(keys::ALL_NODES_OTHER_FOLDER),
                Direction::Revert { .. } => error,
            })?;
        wait()?;
        let written = write(locked, wait)?;
        if direction != Direction::Complete {
            self.verified = Some(written.verify(Ok(()))?);
        }
        self.written = Some(written);
        Ok(())
    }

    /// Writes what `node` has staged. An earlier undo file is replaced, because the other side has
    /// made sure that its repair has begun on no node.
    pub fn repair(
        &mut self,
        node: &OpenNode,
        analysed: &Listing,
        members: Members,
        wait: Wait<'_>,
    ) -> Result<()> {
        let (args, analysis) = (&node.args, node.node.analysis());
        let staged = node
            .node
            .repair()
            .map_err(|why| Error::other(explain(args, &why)))?;
        let (own_plan, mut promise) = own_repair(&staged)?;
        let plan = staged.with_copies(&own_plan);
        let release = promise.release.as_deref();
        let target = Target::locate_staged(args, analysis, &plan, release, &staged.copies.bytes)?;
        let export = (staged.exported > 0).then(|| export_path(&self.path, &staged.exports));
        let export = export.transpose()?;
        let settings = staged
            .copies
            .edits
            .iter()
            .filter(|edit| edit.path().is_none());
        promise.steps.extend(settings.cloned());
        let changed_files: BTreeSet<_> = plan.steps().filter_map(Edit::path).collect();
        promise.all_nodes = Some(RepairRecord {
            members,
            changed_files: changed_files.len(),
            lost: promise.user_lost.unwrap_or(0),
            settings: promise
                .settings()
                .map(|(key, value)| format!("{key}={value}"))
                .collect(),
            export: export.clone().map(|path| (path, staged.exported)),
            replicas: staged.staged.options().replicas,
        });
        let repaired;
        let result = if own_plan.is_unrepaired() {
            promise.user_lost = Promise::user_lost_as_it_is(staged.staged).map_err(Error::other)?;
            staged.staged
        } else {
            repaired = staged.staged.with_plan(&own_plan).map_err(Error::other)?;
            &repaired
        };
        let repair = NewRepair {
            target: &target,
            plan: &plan,
            result,
            promise: &promise,
            analysed,
        };
        let disk = &mut HostDisk::default();
        let mut locked = repair.lock(disk, &self.path)?;
        wait()?;
        side_files::create_folder(locked.disk(), folder_of(&self.path))?;
        if let Some(path) = export.filter(|path| !path.exists()) {
            side_files::write_new(locked.disk(), &path, &staged.exports)?;
        }
        if self.saved.take().is_some() {
            side_files::remove(locked.disk(), &self.path)?;
        }
        let written = write(locked, wait)?;
        self.saved = Some(SavedRepair {
            undo: written.undo.clone(),
            promise,
            location: written.location.clone(),
        });
        self.written = Some(written);
        Ok(())
    }

    /// Checks the node's own promise. `node` has read the written files.
    pub fn verify(&mut self, node: &OpenNode) -> Result<()> {
        let promise = &self.saved()?.promise;
        let result = node
            .node
            .repair()
            .map_err(|why| unread(explain(&node.args, &why)))?
            .staged;
        let planned = promise
            .all_nodes
            .as_ref()
            .and_then(|record| record.replicas);
        let options = RecoveryOptions {
            replicas: planned.or(node.node.analysis().options().replicas),
            ..result.options().clone()
        };
        let kept = promise.ensure_kept(result, options, &OtherNodes::default(), node.args.language);
        self.verified = self
            .written
            .as_ref()
            .map(|written| written.verify(kept))
            .transpose()?;
        Ok(())
    }

    /// Lets `guard` start the node. `equal` are its files, if they equal the other nodes' logs.
    pub fn commit(&mut self, equal: Option<&Store>) -> Result<()> {
        let verified = self.verified.take();
        let verified = verified.ok_or_else(|| Error::other("the node has not been verified"))?;
        let disk = &mut HostDisk::default();
        let fingerprint = equal.map(marks::fingerprint);
        commit(disk, self.saved()?, verified, fingerprint.as_deref())
    }
}

/// No node is marked before all have their undo files, and none is changed before all are marked.
fn write(locked: Locked<'_>, wait: Wait<'_>) -> Result<Written> {
    let saved = locked.save()?;
    wait()?;
    let marked = saved.mark(RepairKind::AllNodes)?;
    wait()?;
    marked.write()
}

/// Returns the node's own repair, which follows the copies. It fails if `repair` would refuse it.
fn own_repair(repair: &NodeRepair<'_>) -> Result<(Plan, Promise)> {
    let no_repair = Plan::default();
    let choice = Choice::among_nodes(repair.staged, repair.own_plan, &no_repair)?;
    let mut promise = Promise::of(repair.staged, &choice)?;
    if !choice.plan.is_unrepaired() {
        choice.ensure_premises()?;
        promise.count_intact_messages(repair.staged)?;
    }
    Ok((choice.plan.clone(), promise))
}

/// An export is named after its content, so a second run neither repeats nor replaces it.
fn export_path(undo: &Path, lines: &FileSlice) -> Result<PathBuf> {
    let mut checksum = crc32fast::Hasher::new();
    for chunk in lines.chunks() {
        checksum.update(&chunk.read().map_err(Error::other)?);
    }
    Ok(undo.with_extension(format!("{:08x}.jsonl", checksum.finalize())))
}
