//! Writes the files of an incident folder without names, and then publishes them.
//!
//! A repair may not use its analysis once it holds the broker's locks, and a refused repair should
//! leave nothing behind. So the files are written before the locks are taken, and named after.

use super::{Folder, file_with, sync_folder};
use crate::args::CommonArgs;
use crate::clock::now_ms;
use crate::exported_set::read_export;
use crate::incident_place::read_record;
use crate::output_file::folder_of;
use crate::progress::with_read_progress;
use crate::unfinished_file::UnfinishedFile;
use std::collections::{BTreeSet, HashSet};
use std::error::Error;
use std::fs::DirBuilder;
use std::io::{self, BufWriter, Write};
use std::path::Path;
use storescope_engine::Analysis;
use storescope_engine::analysis::export::{ExportedLine, ExportedSet};
use storescope_engine::analysis::incident::LossLists;
use storescope_language::escape::escape_control;
use storescope_model::result::losses::Loss;
use storescope_model::result::plan::Plan;
use storescope_view::incident::{self as files, IncidentRecord, RecordedStart, line_digest};
use storescope_view::report::loss_export::{ExportFormat, spreadsheet_row};

const KAFKA_PROGRAM: &str = include_str!("../../../../examples/resend/ResendKafka.java");
const ROCKETMQ_PROGRAM: &str = include_str!("../../../../examples/resend/ResendRocketMq.java");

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

/// The two lists, which begin with the lines that the folder already has.
struct Lists {
    resend: BufWriter<UnfinishedFile>,
    lost: BufWriter<UnfinishedFile>,
    has_exports: bool,
    /// The first three cells of each earlier row, which are its position.
    listed: HashSet<String>,
    written: io::Result<()>,
}

impl LossLists for Lists {
    fn export(&mut self, line: &str) {
        self.has_exports = true;
        if self.written.is_ok() {
            self.written = writeln!(self.resend, "{}", escape_control(line));
        }
    }

    fn list(&mut self, loss: &Loss) {
        let row = spreadsheet_row(loss);
        if self.written.is_ok() && !self.listed.contains(&position_in(&row)) {
            self.written = writeln!(self.lost, "{}", escape_control(&row));
        }
    }
}

fn position_in(row: &str) -> String {
    row.split_inclusive(',').take(3).collect()
}

impl Lists {
    /// Also adds the exported messages of `folder` to `exported`.
    fn continuing(
        folder: &Folder,
        scratch: &Path,
        exported: &mut ExportedSet,
    ) -> Result<Self, Box<dyn Error>> {
        let header = format!("\u{feff}{}\n", ExportFormat::Csv.head().unwrap_or_default());
        let rows = folder.read(files::LOST)?.unwrap_or(header.into_bytes());
        let mut lists = Self {
            resend: BufWriter::new(file_with(scratch, &[])?),
            lost: BufWriter::new(file_with(scratch, &rows)?),
            has_exports: false,
            listed: String::from_utf8_lossy(&rows)
                .lines()
                .map(position_in)
                .collect(),
            written: Ok(()),
        };
        folder.for_each_line(files::RESEND, |line| {
            exported.insert_line(line);
            lists.export(line);
            Ok(())
        })?;
        Ok(lists)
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
        let files = Self::write_files(folder, args, analysis, start);
        Ok(Self {
            files: files.map_err(|error| format!("{}: {error}", folder.path.display()))?,
            folder: folder.clone(),
        })
    }

    fn write_files(
        folder: &Folder,
        args: &CommonArgs,
        analysis: &Analysis,
        start: &IntendedStart<'_>,
    ) -> Result<Vec<(&'static str, UnfinishedFile)>, Box<dyn Error>> {
        let mut above = folder.path.ancestors();
        let scratch = above.find(|it| it.is_dir()).unwrap_or(Path::new("."));
        let has_partitions = analysis.startup(&mut drop)?.outcome.broker.has_partitions();
        let mut record =
            read_record(&folder.path)?.unwrap_or_else(|| IncidentRecord::new(has_partitions));
        record.address = address_of(analysis, has_partitions);
        record
            .earlier_exports
            .clone_from(&analysis.invocation().earlier_exports);
        let mut exported = ExportedSet::default();
        for path in &record.earlier_exports {
            read_export(path.as_ref(), &mut exported, args.language)?;
        }
        let mut lists = Lists::continuing(folder, scratch, &mut exported)?;
        let mut small = Vec::new();
        if lists.has_exports {
            small.push((
                files::TO_BE_SAVED,
                saved_lines(folder, analysis, start.plan)?.into_bytes(),
            ));
        }
        let account = with_read_progress(|progress| {
            analysis.list_incident(start.plan, (&mut record, &mut lists), exported, progress)
        })?;
        lists.written?;

        let time_ms = now_ms().unwrap_or(0);
        record.add_start(RecordedStart {
            time_ms,
            state: folder.state.clone(),
            plan: start.index,
            is_advised: Plan::best_local(analysis.plans(&mut drop)?) == Some(start.plan),
            undo_file: start
                .undo
                .map(|undo| path_from(&folder.path, undo))
                .transpose()?,
            has_unlisted_losses: account.has_unlisted_losses,
            saved: account.saved,
            ..RecordedStart::default()
        });
        small.insert(0, (files::RECORD, record.to_json().into_bytes()));
        if record.starts.len() == 1 {
            let (capsule, mut bytes) =
                (analysis.capsule_of_advice(time_ms, &mut drop)?, Vec::new());
            capsule.write(&mut bytes)?;
            small.push((files::NAMES, capsule.table_as_json().into_bytes()));
            small.push((files::CAPSULE, bytes));
            small.push((
                files::REPAIRED,
                IncidentRecord::encode_startup(&account.startup)?,
            ));
        }
        if lists.has_exports || !record.earlier_exports.is_empty() {
            let program = if has_partitions {
                KAFKA_PROGRAM
            } else {
                ROCKETMQ_PROGRAM
            };
            small.push((files::program_name(has_partitions), program.into()));
        }
        let mut written = Vec::new();
        for (name, bytes) in small {
            written.push((name, file_with(scratch, &bytes)?));
        }
        for (name, list) in [(files::RESEND, lists.resend), (files::LOST, lists.lost)] {
            written.push((
                name,
                list.into_inner().map_err(io::IntoInnerError::into_error)?,
            ));
        }
        Ok(written)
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
fn saved_lines(
    folder: &Folder,
    analysis: &Analysis,
    plan: &Plan,
) -> Result<String, Box<dyn Error>> {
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

/// Returns the address that the broker's settings give to its clients.
fn address_of(analysis: &Analysis, has_partitions: bool) -> Option<String> {
    let setting = |key| analysis.options().any_setting(key).map(|it| it.trim());
    if !has_partitions {
        return setting("namesrvAddr")
            .filter(|it| !it.is_empty())
            .map(str::to_owned);
    }
    let mut listeners = setting("advertised.listeners")
        .or(setting("listeners"))?
        .split(',');
    let address = listeners.find_map(|listener| listener.trim().strip_prefix("PLAINTEXT://"))?;
    let lacks_host = address.starts_with(':') || address.starts_with("0.0.0.0:");
    let port = address.rsplit(':').next()?;
    Some(if lacks_host {
        format!("localhost:{port}")
    } else {
        address.to_owned()
    })
}
