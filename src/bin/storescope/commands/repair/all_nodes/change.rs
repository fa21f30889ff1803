//! Changes the store of one node, with an ordinary undo file.

use crate::args::Args;
use crate::commands::repair::choice::Choice;
use crate::commands::repair::promise::Promise;
use crate::commands::repair::target::{Target, named_folders};
use crate::commands::repair::{
    EarlierRepair, Result, ensure_outside_input, open_earlier_undo_file,
};
use crate::nodes::marks;
use crate::nodes::messages::{Members, RepairRecord};
use crate::nodes::open::{OpenNode, explain};
use crate::output_file::folder_of;
use crate::store_writer::in_place::{self, Direction, Repair, Stage};
use crate::store_writer::{Disk, Error, HostDisk, IoResultExt, Listing, StoreLocation, side_files};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use storescope::analysis::NodeRepair;
use storescope::language::keys;
use storescope::model::edit::Edit;
use storescope::model::result::plan::Plan;
use storescope::store::Store;
use storescope::store::spliced::FileSlice;

/// Returns when all nodes have come as far as this one.
type Wait<'w> = &'w dyn Fn() -> Result<()>;

/// The undo file of this node, which need not exist yet.
pub struct NodeUndo {
    path: PathBuf,
    saved: Option<EarlierRepair>,
}

impl NodeUndo {
    /// It fails if a repair with another undo file has been interrupted.
    pub fn open(args: &Args, path: PathBuf) -> Result<Self> {
        let path = std::path::absolute(&path).with_path(&path)?;
        named_folders(args)?;
        let first_new = path.ancestors().find(|above| folder_of(above).exists());
        ensure_outside_input(args, first_new.unwrap_or(&path))?;
        let saved = open_earlier_undo_file(&path)?.map(|undo| EarlierRepair::locate(args, undo));
        let undo = Self {
            saved: saved.transpose()?,
            path,
        };
        match (
            undo.record(),
            &undo.saved,
            marks::interrupted_repair(&args.paths).map(|mark| mark.undo_file),
        ) {
            (None, Some(_), _) => Err(Error::at(keys::REPAIR_ERROR_OTHER_REPAIR, &undo.path)),
            (None, _, Some(other)) if Path::new(&other) != undo.path => {
                Err(Error::at(keys::ALL_NODES_UNFINISHED, other.as_ref()))
            }
            _ => Ok(undo),
        }
    }

    pub fn record(&self) -> Option<&RepairRecord> {
        self.saved.as_ref()?.promise.all_nodes.as_ref()
    }

    /// Returns the record of an earlier run, and whether the store has changed since it was saved.
    pub fn state(&self) -> Result<Option<(RepairRecord, bool)>> {
        let Some((saved, record)) = self.saved.as_ref().zip(self.record()) else {
            return Ok(None);
        };
        let is_changed = !in_place::is_unrepaired(&saved.location, &saved.undo)?;
        Ok(Some((record.clone(), is_changed)))
    }

    fn saved(&self) -> Result<&EarlierRepair> {
        self.saved
            .as_ref()
            .ok_or_else(|| Error::at(keys::NODES_NO_UNDO, folder_of(&self.path)))
    }

    /// Completes or reverts the saved repair.
    pub fn move_to(&self, direction: Direction, wait: Wait<'_>) -> Result<()> {
        let EarlierRepair { location, undo, .. } = self.saved()?;
        let mut pause = |disk: &mut dyn Disk, stage| match stage {
            Stage::Checked => wait(),
            Stage::Saved => mark(disk, location, &self.path, wait),
        };
        in_place::move_in_stages(
            &mut HostDisk::default(),
            location,
            undo,
            direction,
            &mut pause,
        )
        .map_err(|error| match direction {
            Direction::Complete if !error.is_store_changed => {
                error.then_text(keys::ALL_NODES_OTHER_FOLDER)
            }
            _ => error,
        })
    }

    /// Lets `guard` start the node. `verified` are its files, if they equal the other nodes' logs.
    pub fn finish(&self, verified: Option<&Store>) -> Result<()> {
        let (disk, location) = (&mut HostDisk::default(), &self.saved()?.location);
        side_files::set_mark(
            disk,
            location,
            marks::EQUAL,
            verified.map(marks::fingerprint).as_deref(),
        )?;
        side_files::set_mark(disk, location, marks::INTERRUPTED, None)
    }
}

/// Marks the store once every node has its undo file, and waits until all are marked.
fn mark(disk: &mut dyn Disk, location: &StoreLocation, undo: &Path, wait: Wait<'_>) -> Result<()> {
    wait()?;
    side_files::set_mark(
        disk,
        location,
        marks::INTERRUPTED,
        Some(&marks::describe_repair(undo)),
    )?;
    wait()
}

/// Writes what `node` has staged. An earlier undo file is replaced, because the other side has made
/// sure that no node was changed from it.
pub fn repair(
    undo: &mut NodeUndo,
    node: &OpenNode,
    analysed: &Listing,
    members: Members,
    wait: Wait<'_>,
) -> Result<()> {
    let (args, analysis) = (&node.args, node.node.analysis());
    let repair = node
        .node
        .repair()
        .map_err(|why| Error::other(explain(args, &why)))?;
    let (own_plan, mut promise) = own_repair(&repair)?;
    let plan = repair.with_copies(&own_plan);
    let target = Target::locate_staged(
        args,
        analysis,
        &plan,
        promise.release.as_deref(),
        &repair.copies.bytes,
    )?;
    let location = target.location_on_disk()?;
    let discarded = if own_plan.is_unrepaired() {
        repair.staged.discarded_log_ranges(&mut drop)
    } else {
        repair
            .staged
            .with_plan(&own_plan)
            .and_then(|repaired| repaired.discarded_log_ranges(&mut drop))
    };
    let export = (repair.exported > 0)
        .then(|| export_path(&undo.path, &repair.exports))
        .transpose()?;
    let settings = repair
        .copies
        .edits
        .iter()
        .filter(|edit| edit.path().is_none());
    promise.steps.extend(settings.cloned());
    promise.all_nodes = Some(RepairRecord {
        members,
        changed_files: plan
            .steps()
            .filter_map(Edit::path)
            .collect::<BTreeSet<_>>()
            .len(),
        lost: promise.user_lost.unwrap_or(0),
        settings: promise
            .settings()
            .map(|(key, value)| format!("{key}={value}"))
            .collect(),
        export: export.clone().map(|path| (path, repair.exported)),
    });
    let mut pause = |disk: &mut dyn Disk, stage| match stage {
        Stage::Checked => {
            wait()?;
            side_files::create_folder(disk, folder_of(&undo.path))?;
            if let Some(path) = export.as_ref().filter(|path| !path.exists()) {
                side_files::write_new(disk, path, &repair.exports)?;
            }
            match undo.saved.take() {
                Some(_) => side_files::remove(disk, &undo.path),
                None => Ok(()),
            }
        }
        Stage::Saved => mark(disk, location, &undo.path, wait),
    };
    let writing = Repair {
        location,
        analysed,
        steps: &target.steps,
        discarded: &target.in_original_files(&plan, discarded.map_err(Error::other)?)?,
        plan: &promise.to_json()?,
    };
    let file = writing.run_in_stages(&mut HostDisk::default(), &undo.path, &mut pause)?;
    undo.saved = Some(EarlierRepair {
        undo: file,
        promise,
        location: location.clone(),
    });
    Ok(())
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
