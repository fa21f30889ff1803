//! The incident folder on disk.
//!
//! | module | job |
//! |---|---|
//! | `choice` | Chooses the folder of this stop of the broker, or a new one. |
//! | `draft` | Writes its files without names, and then publishes them. |
//!
//! Every file is replaced by a rename, and a list only by a longer one. An interrupted run
//! therefore loses nothing.

mod choice;
mod draft;

pub use choice::volatile_place;
pub use draft::{Contents, Draft, IntendedStart};

use crate::answer::Layout;
use crate::args::CommonArgs;
use crate::clock::now_ms;
use crate::incident_place::{existing, read_record, state_of};
use crate::input::{list_files, open_first};
use crate::terminal::{discard_notes_after, note_count};
use crate::unfinished_file::UnfinishedFile;
use serde::de::DeserializeOwned;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use storescope_engine::analysis::nodes::open_saved_cluster;
use storescope_language::{Language, keys};
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::facts;
use storescope_view::incident::{
    self as files, IncidentRecord, Journal, RecordedStart, RepairedResult,
};
use storescope_view::report::{self, IncidentSubject, ReportOptions};
use storescope_view::summary::{DescribedStep, Invocation, StepPurpose};

/// An incident folder, which need not exist yet.
#[derive(Clone)]
pub struct Folder {
    pub path: PathBuf,
    /// The fingerprint of the store when the folder was chosen.
    state: String,
}

/// An incident whose folder is complete.
pub struct Closing {
    pub path: PathBuf,
    pub has_losses: bool,
    pub has_exports: bool,
    /// True if the broker is ready for its startup, which is among the `steps`.
    pub has_startup: bool,
    pub steps: Vec<DescribedStep>,
}

impl Closing {
    /// Says where the folder is.
    pub fn location(&self, language: Language) -> String {
        let facts = facts! { path = self.path.display().to_string() };
        language.plain(keys::CLOSING_FOLDER, &facts)
    }

    /// Lists the steps that remain, after an empty line, if anything is lost.
    pub fn step_lines(&self, layout: &Layout) -> Vec<String> {
        let mut lines = Vec::new();
        let mut steps = self.steps.clone();
        steps.retain(|step| self.has_startup || step.purpose == StepPurpose::Resend);
        if self.has_losses && !steps.is_empty() {
            lines.push(String::new());
            lines.extend(layout.steps(keys::SCREEN_NEXT, None, &steps));
        }
        lines
    }
}

impl Folder {
    pub fn at(path: &Path) -> Self {
        Self {
            path: path.to_owned(),
            state: String::new(),
        }
    }

    fn describe(&self, name: &str, error: impl ToString) -> String {
        format!("{}: {}", self.path.join(name).display(), error.to_string())
    }

    /// Returns `None` if the folder lacks the file.
    fn read(&self, name: &str) -> Result<Option<Vec<u8>>, String> {
        match fs::read(self.path.join(name)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            read => read.map(Some).map_err(|error| self.describe(name, error)),
        }
    }

    fn read_text(&self, name: &str) -> Result<String, String> {
        Ok(String::from_utf8_lossy(&self.read(name)?.unwrap_or_default()).into_owned())
    }

    /// Passes each line of a list to `visit`. An absent list is empty.
    fn for_each_line(
        &self,
        name: &str,
        mut visit: impl FnMut(&str) -> io::Result<()>,
    ) -> Result<(), String> {
        let visited = match File::open(self.path.join(name)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            file => {
                file.and_then(|file| BufReader::new(file).lines().try_for_each(|it| visit(&it?)))
            }
        };
        visited.map_err(|error| self.describe(name, error))
    }

    /// Gives a finished file its name in the folder, and makes that survive a power failure.
    fn publish(&self, name: &str, file: UnfinishedFile) -> Result<(), String> {
        crate::test_stop::FOLDER_WRITES.stop_if_reached();
        let named = file
            .finish(&self.path)
            .and_then(|it| Ok(it.persist(self.path.join(name))?));
        (named.and_then(|()| sync_folder(&self.path))).map_err(|error| self.describe(name, error))
    }

    fn write(&self, name: &str, bytes: &[u8]) -> Result<(), String> {
        let file = file_with(&self.path, bytes).map_err(|error| self.describe(name, error))?;
        self.publish(name, file)
    }

    /// Returns the store or the nodes, and the record with the counts of the lists and the journal.
    pub fn open(&self, language: Language) -> Result<(IncidentSubject, IncidentRecord), String> {
        let mut record = self.record()?;
        self.count(&mut record)?;
        Ok((self.subject(&record, language)?, record))
    }

    fn record(&self) -> Result<IncidentRecord, String> {
        let absent = || self.describe(files::RECORD, io::Error::from(io::ErrorKind::NotFound));
        read_record(&self.path)?.ok_or_else(absent)
    }

    fn subject(
        &self,
        record: &IncidentRecord,
        language: Language,
    ) -> Result<IncidentSubject, String> {
        let path = self.path.join(files::CAPSULE);
        let unusable = |why: String| self.describe(files::CAPSULE, why);
        if record.is_of_cluster {
            let saved = open_saved_cluster(list_files(&[path])?);
            let saved = saved.unwrap_or_else(|| Err("not the capsule of a cluster".to_owned()));
            return Ok(IncidentSubject::Cluster {
                before: Box::new(saved.map_err(unusable)?.comparison),
                after: self.result_after_repair()?,
            });
        }
        let args = CommonArgs {
            paths: vec![path.clone()],
            path,
            language,
            ..CommonArgs::default()
        };
        let notes = note_count();
        let evidence = open_first(&args)?.evidence_for_output(false, &mut drop);
        // The user has not asked about the capsule.
        discard_notes_after(notes);
        let evidence = evidence.map_err(|error| unusable(error.to_string()))?;
        let repaired = self
            .result_after_repair::<RepairedResult>()?
            .filter(|_| record.begins_with_repair());
        Ok(IncidentSubject::Store(Box::new((
            evidence,
            repaired.map(RepairedResult::into_startup),
        ))))
    }

    fn result_after_repair<T: DeserializeOwned>(&self) -> Result<Option<T>, String> {
        let result = self
            .read(files::REPAIRED)?
            .map(|bytes| files::decode_result(&bytes));
        result
            .transpose()
            .map_err(|error| self.describe(files::REPAIRED, error))
    }

    /// Saves the comparison of the repaired nodes, from which the report takes the steps.
    pub fn save_comparison(&self, after: &ReplicaComparison) -> Result<(), String> {
        self.write(files::REPAIRED, &files::encode_result(after)?)
    }

    fn count(&self, record: &mut IncidentRecord) -> Result<(), String> {
        record.count(&self.read_text(files::LOST)?);
        let (sent, saved) = (
            self.read_text(files::JOURNAL)?,
            self.read_text(files::SAVED)?,
        );
        let journal = Journal {
            sent: sent.lines().collect(),
            saved: saved.lines().collect(),
        };
        self.for_each_line(files::RESEND, |line| Ok(journal.count(line, record)?))
    }

    /// Makes the resend send the messages that a repair has saved, because that is reverted.
    pub fn forget_saved(&self) -> Result<(), String> {
        match self.path.join(files::SAVED).exists() {
            true => self.write(files::SAVED, &[]),
            false => Ok(()),
        }
    }

    /// Notes what has become of the store, writes the report, and returns the remaining steps.
    pub fn close(
        &self,
        args: &CommonArgs,
        update: impl FnOnce(&mut IncidentRecord),
    ) -> Result<Closing, String> {
        let language = args.language;
        let mut record = self.record()?;
        let subject = self.subject(&record, language)?;
        update(&mut record);
        let is_applied = |start: &RecordedStart| start.is_verified || !start.changes_files();
        if record.starts.iter().any(|start| start.is_reverted) {
            self.forget_saved()?;
        } else if record.starts.last().is_some_and(is_applied)
            && let Some(digests) = self.read(files::TO_BE_SAVED)?
        {
            self.write(files::SAVED, &digests)?;
        }
        self.count(&mut record)?;
        // A repair of all nodes prints their steps itself.
        let mut advised = Vec::new();
        if let IncidentSubject::Store(outcomes) = &subject {
            record.add_state(&state_of(args)?.0);
            let invocation = Invocation {
                incident: Some(existing(&self.path)),
                ..crate::input::invocation_of_paths(args)
            };
            advised = report::advised_steps(outcomes.0.clone(), &invocation, language);
        }
        self.write(files::RECORD, record.to_json().as_bytes())?;

        let folder = self.path.to_string_lossy();
        let steps = files::remaining_steps(&advised, &record, Some(&folder), language);
        let closing = Closing {
            path: self.path.clone(),
            has_losses: record.has_losses(),
            has_exports: record.total(|topic| topic.exported.total()) > 0,
            has_startup: steps.iter().any(|step| step.starts_broker),
            steps,
        };
        let options = ReportOptions::for_incident_folder(language, now_ms());
        let report = report::closing_report((subject, record), &options);
        self.write(files::REPORT, report.as_bytes())?;
        Ok(closing)
    }
}

/// Returns a private file without a name on the file system of `folder`.
fn file_with(folder: &Path, bytes: &[u8]) -> io::Result<UnfinishedFile> {
    let mut file = UnfinishedFile::create_private(folder)?;
    file.write_all(bytes)?;
    Ok(file)
}

/// Only Unix can open a folder.
fn sync_folder(folder: &Path) -> io::Result<()> {
    if cfg!(unix) {
        File::open(folder)?.sync_all()?;
    }
    Ok(())
}
