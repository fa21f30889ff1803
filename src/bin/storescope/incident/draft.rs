//! Writes the files of an incident folder without names, and then publishes them.
//!
//! A repair may not use its analysis once it holds the broker's locks, and a refused repair should
//! leave nothing behind. So the files are written before the locks are taken, and named after.

use super::{Folder, file_with, sync_folder};
use crate::args::CommonArgs;
use crate::clock::now_ms;
use crate::exported_set::read_export;
use crate::incident_place::{folders_in, read_record};
use crate::output_file::folder_of;
use crate::progress::with_read_progress;
use crate::unfinished_file::UnfinishedFile;
use std::collections::BTreeSet;
use std::error::Error;
use std::fs::DirBuilder;
use std::io::{self, BufWriter};
use std::path::Path;
use storescope_engine::Analysis;
use storescope_engine::analysis::export::{ExportedLine, ExportedSet};
use storescope_engine::analysis::incident::{Listing, LossLists};
use storescope_engine::analysis::incident_files::{Lists, NamedBytes};
use storescope_engine::analysis::nodes::Listed;
use storescope_language::Language;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::result::plan::Plan;
use storescope_view::capsule;
use storescope_view::cluster::shared::{ClusterStartup, SharedCluster};
use storescope_view::incident::{self as files, IncidentRecord, RecordedStart, line_digest};

/// How the broker is to start.
pub struct IntendedStart<'a> {
    pub plan: &'a Plan,
    /// The index of the plan among those of the analysis.
    pub index: usize,
    /// The undo file, if the plan changes files.
    pub undo: Option<&'a Path>,
}

/// The new contents of a folder. Dropping them leaves no trace.
pub struct Draft {
    folder: Folder,
    /// The record comes first, because it makes a later run continue this folder.
    files: Vec<(&'static str, UnfinishedFile)>,
}

type Result<T, E = Box<dyn Error>> = std::result::Result<T, E>;

/// The record and the two lists, which begin with what the folder already has.
pub struct Contents {
    folder: Folder,
    record: IncidentRecord,
    lists: Lists<BufWriter<UnfinishedFile>>,
    /// The messages that need no further line.
    exported: ExportedSet,
    /// True if a node of a cluster cannot list all that it has lost.
    has_unlisted_losses: bool,
}

impl Contents {
    /// The messages of the `earlier_exports` are left out, and so are those of other folders.
    pub fn open(
        folder: &Folder,
        has_partitions: bool,
        earlier_exports: &[String],
        language: Language,
    ) -> Result<Self> {
        let mut record =
            read_record(&folder.path)?.unwrap_or_else(|| IncidentRecord::new(has_partitions));
        record.earlier_exports = earlier_exports.to_vec();
        let mut exported = ExportedSet::default();
        for path in earlier_exports {
            read_export(path.as_ref(), &mut exported, language)?;
        }
        let new_file = || file_with(folder.nearest_existing(), &[]).map(BufWriter::new);
        let rows = Some(folder.read_text(files::LOST)?).filter(|rows| !rows.is_empty());
        let mut lists = Lists::new(new_file()?, new_file()?, rows);
        folder.for_each_line(files::RESEND, |line| {
            exported.insert_line(line);
            lists.export(line);
            Ok(())
        })?;
        for other in folders_in(folder_of(&folder.path)) {
            let (path, mut messages) = (other.join(files::RESEND), ExportedSet::default());
            // An export that cannot be read cannot be sent, so its messages are exported again.
            if other.file_name() != folder.path.file_name()
                && read_export(&path, &mut messages, language).is_ok()
            {
                lists.others.push((path.display().to_string(), messages));
            }
        }
        Ok(Self {
            folder: folder.clone(),
            record,
            lists,
            exported,
            has_unlisted_losses: false,
        })
    }

    /// Adds an entry of a node's lists.
    pub fn add(&mut self, entry: Listed) {
        match entry {
            Listed::Export(line)
                if ExportedLine::parse(&line).is_none_or(|it| self.exported.insert(&it)) =>
            {
                self.lists.export(&line)
            }
            Listed::Export(_) => {}
            Listed::Gone(loss) => self.lists.list(&loss),
            Listed::Account {
                record,
                has_unlisted_losses,
            } => {
                self.record.add_node(*record);
                self.has_unlisted_losses |= has_unlisted_losses;
            }
        }
    }

    pub fn has_exports(&self) -> bool {
        self.lists.has_exports
    }

    /// Completes the folder of a repair of all nodes, whose undo files are in the folder `undo`.
    pub fn into_draft_of_cluster(
        mut self,
        before: &ReplicaComparison,
        undo: &Path,
    ) -> Result<Draft> {
        self.record.is_of_cluster = true;
        // The steps for the nodes have everything since that time sent again.
        if let Some(time) = before.resend_from_ms {
            (self.record.destroyed_periods).retain(|period| period.since < Some(time));
        }
        self.record.add_start(RecordedStart {
            is_advised: true,
            undo_folder: Some(undo.display().to_string()),
            has_unlisted_losses: self.has_unlisted_losses || before.resend_from_ms.is_some(),
            ..self.folder.new_start()
        });
        let cluster = SharedCluster {
            startup: ClusterStartup::default(),
            comparison: before.clone(),
            warnings: Vec::new(),
        };
        let (with_names, mut zip) = (false, Vec::new());
        let names = capsule::cluster::write(cluster, with_names, None, &mut zip)?;
        self.into_draft(vec![
            (files::NAMES, names.unwrap_or_default().into_bytes()),
            (files::CAPSULE, zip),
        ])
    }

    fn into_draft(mut self, mut small: Vec<NamedBytes>) -> Result<Draft> {
        let (lists, program) = self.lists.finish(&mut self.record)?;
        small.insert(0, (files::RECORD, self.record.to_json().into_bytes()));
        small.extend(program);
        let mut files = Vec::new();
        for (name, bytes) in small {
            files.push((name, file_with(self.folder.nearest_existing(), &bytes)?));
        }
        for (name, list) in lists {
            files.push((
                name,
                list.into_inner().map_err(io::IntoInnerError::into_error)?,
            ));
        }
        Ok(Draft {
            folder: self.folder,
            files,
        })
    }
}

impl Folder {
    /// Returns a folder on the same file system, in which to write files without names.
    fn nearest_existing(&self) -> &Path {
        let mut above = self.path.ancestors();
        above.find(|it| it.is_dir()).unwrap_or(Path::new("."))
    }

    fn new_start(&self) -> RecordedStart {
        RecordedStart {
            time_ms: now_ms().unwrap_or(0),
            state: self.state.clone(),
            ..RecordedStart::default()
        }
    }
}

impl Draft {
    /// Saves what stays lost if the broker starts as intended.
    pub fn new(
        folder: &Folder,
        args: &CommonArgs,
        analysis: &Analysis,
        start: &IntendedStart<'_>,
    ) -> Result<Self, String> {
        Self::of_store(folder, args.language, analysis, start)
            .map_err(|error| format!("{}: {error}", folder.path.display()))
    }

    fn of_store(
        folder: &Folder,
        language: Language,
        analysis: &Analysis,
        start: &IntendedStart<'_>,
    ) -> Result<Self> {
        let has_partitions = analysis.startup(&mut drop)?.outcome.broker.has_partitions();
        let earlier = &analysis.invocation().earlier_exports;
        let mut contents = Contents::open(folder, has_partitions, earlier, language)?;
        let mut small = Vec::new();
        if contents.has_exports() {
            small.push((
                files::TO_BE_SAVED,
                saved_lines(folder, analysis, start.plan)?.into_bytes(),
            ));
        }
        let recorded = RecordedStart {
            plan: start.index,
            undo_file: start
                .undo
                .map(|undo| path_from(&folder.path, undo))
                .transpose()?,
            ..folder.new_start()
        };
        let listing = Listing {
            record: &mut contents.record,
            lists: &mut contents.lists,
            earlier: std::mem::take(&mut contents.exported),
            partitions: None,
        };
        small.extend(with_read_progress(|progress| {
            analysis.record_incident(start.plan, recorded, listing, progress)
        })?);
        contents.into_draft(small)
    }

    /// Creates the folder if it is new, and gives each file its name.
    pub fn publish(self) -> Result<(), String> {
        let path = &self.folder.path;
        if !path.is_dir() {
            let builder = &mut DirBuilder::new();
            #[cfg(unix)]
            std::os::unix::fs::DirBuilderExt::mode(builder, 0o700);
            (builder
                .create(path)
                .and_then(|()| sync_folder(folder_of(path))))
            .map_err(|error| format!("{}: {error}", path.display()))?;
        }
        let mut files = self.files.into_iter();
        files.try_for_each(|(name, file)| self.folder.publish(name, file))
    }
}

/// Returns the digests of the folder's exported lines whose messages `plan`, or an earlier repair,
/// saves.
fn saved_lines(folder: &Folder, analysis: &Analysis, plan: &Plan) -> Result<String> {
    let [before, after] = with_read_progress(|progress| analysis.intact_losses(plan, progress))?;
    let earlier = folder.read_text(files::SAVED)?;
    let (earlier, mut saved) = (earlier.lines().collect::<BTreeSet<_>>(), String::new());
    folder.for_each_line(files::RESEND, |line| {
        let digest = line_digest(line);
        if let Some(message) = ExportedLine::parse(line)
            && (before.contains(&message) || earlier.contains(digest.as_str()))
            && !after.contains(&message)
        {
            saved.extend([&digest, "\n"]);
        }
        Ok(())
    })?;
    Ok(saved)
}

/// A file in the folder is named without it, so that the folder can be moved.
fn path_from(folder: &Path, file: &Path) -> io::Result<String> {
    let (folder, file) = (std::path::absolute(folder)?, std::path::absolute(file)?);
    Ok(file
        .strip_prefix(folder)
        .unwrap_or(&file)
        .to_string_lossy()
        .into_owned())
}
