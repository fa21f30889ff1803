//! Passes the logs among the input files to the explainer, in chunks and oldest first.

use super::{BrokerList, OpenedStore, server_log};
use storescope_model::broker::{BrokerModel, RecoveryOptions};

use std::cmp::Reverse;
use std::rc::Rc;
use storescope_bytes::store::archive::ArchiveFormat;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath, read_range};
use storescope_model::facts;
use storescope_model::server_log::PASTED_FILE;
use storescope_model::server_log::explain::{ExplainedLine, LogExplainer, LogExplanation};
use storescope_model::{Fact, Finding, Progress, Severity, ids};

/// If a larger input lacks a store, only the files that are named like logs are read.
const MAX_FILES_OF_ANY_NAME: usize = 8;
const CHUNK_BYTES: u64 = 1 << 20;
/// The number of archives inside each other that are opened, such as a `.gz` in a `.zip`.
const MAX_ARCHIVE_DEPTH: usize = 3;

/// The result of looking for a broker's logs in the input.
pub struct ExplainedInput {
    /// `None` if no file is a broker's log.
    pub explanation: Option<LogExplanation>,
    /// The files that were read, but are not logs of that broker.
    pub ignored: Vec<String>,
    /// Problems with archives, compressed files and encodings.
    pub findings: Vec<Finding>,
    /// The chief error in text that names no broker, such as a JVM that lacks memory.
    pub unattributed_error: Option<ExplainedLine>,
}

/// Reads files and streams of any size, and explains them together.
pub struct LogReader<'b> {
    brokers: BrokerList<'b>,
    explainer: LogExplainer,
    findings: Vec<Finding>,
}

impl<'b> BrokerList<'b> {
    /// Returns a reader for logs that are not all files. Of the options, only the broker counts.
    pub fn log_reader(self, options: &RecoveryOptions) -> LogReader<'b> {
        // The version does not matter, so the broker's name is enough.
        let name = options
            .release
            .as_deref()
            .and_then(|release| release.split('-').next());
        let is_named = |broker: &&dyn BrokerModel| {
            name.is_some_and(|name| broker.info().name.eq_ignore_ascii_case(name))
        };
        let named = self.0.iter().copied().find(is_named);
        let brokers = named.map_or_else(|| self.0.to_vec(), |broker| vec![broker]);
        let brokers = brokers.iter();
        let catalogs = brokers.filter_map(|one| Some((one.info().name, one.known_log_lines()?)));
        let mut explainer = LogExplainer::new(catalogs.collect(), named.is_some());
        explainer.is_given_as_log = true;
        LogReader {
            brokers: self,
            explainer,
            findings: Vec::new(),
        }
    }

    /// Adds the explanation of the logs to an input that has no store, with a finding that says so.
    pub(super) fn explain_lone_log(self, opened: &mut OpenedStore) {
        let mut findings = opened.findings.iter();
        let Some(index) = findings.position(|finding| finding.id == ids::NOT_A_STORE) else {
            return;
        };
        let is_any_name_allowed = opened.store.len() <= MAX_FILES_OF_ANY_NAME;
        let may_be_log = |path: &StorePath| {
            !quotes_logs(path) && (is_any_name_allowed || is_named_like_log(path))
        };
        let mut reader = self.log_reader(&RecoveryOptions::default());
        reader.explainer.is_given_as_log = opened
            .store
            .files()
            .all(|(path, _)| path.name() == PASTED_FILE);
        match reader.read_selected(&opened.store, &may_be_log, 0, &mut |_| {}) {
            Ok(()) => {
                opened.findings.extend(reader.encoding_errors());
                opened.explained_log = reader.finish().explanation;
            }
            Err(error) => opened.store.note_unlisted(StorePath::new(""), error),
        }
        if let Some(log) = &opened.explained_log {
            let facts = facts! { broker = Fact::word(log.broker.clone()) };
            let finding = Finding::new(ids::ONLY_A_LOG, Severity::Error, None, facts);
            opened.findings.insert(index, finding);
        }
    }
}

impl LogReader<'_> {
    /// Reads every text file of the input. Settings and reports are read only if they are alone.
    pub fn read_files(
        &mut self,
        input: Store,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(), ReadError> {
        let (input, findings) = self.brokers.expand_archives(input, progress);
        self.findings.extend(findings);
        let may_be_log = |path: &StorePath| input.len() == 1 || !quotes_logs(path);
        self.read_selected(&input, &may_be_log, 0, progress)
    }

    /// Reads a stream, such as a pipe. Only an archive is buffered, if necessary in a temporary
    /// file.
    #[cfg(not(target_arch = "wasm32"))]
    pub fn read_stream(
        &mut self,
        name: &str,
        stream: &mut dyn std::io::Read,
    ) -> std::io::Result<()> {
        use std::io::{Error, Read};
        use storescope_bytes::decode::num::u64_of;
        let read_chunk = |stream: &mut dyn Read| {
            let mut chunk = Vec::new();
            stream.take(CHUNK_BYTES).read_to_end(&mut chunk)?;
            Ok(chunk)
        };
        let first: Vec<u8> = read_chunk(stream)?;
        // A terminal would wait for a second end of input.
        let mut is_at_end = u64_of(first.len()) < CHUNK_BYTES;
        if ArchiveFormat::by_content(&first)
            .map_err(Error::other)?
            .is_some()
        {
            let files = storescope_bytes::store::archive::open_stream(
                name,
                first.as_slice().chain(stream),
            )?;
            return self.read_files(files, &mut |_| {}).map_err(Error::other);
        }
        let mut first = Some(first);
        self.explainer.read(name, name, &mut || match first.take() {
            Some(chunk) => Ok(chunk),
            None if is_at_end => Ok(Vec::new()),
            None => {
                read_chunk(stream).inspect(|chunk| is_at_end = u64_of(chunk.len()) < CHUNK_BYTES)
            }
        })
    }

    /// Explains what has been read.
    pub fn finish(mut self) -> ExplainedInput {
        self.findings.extend(self.encoding_errors());
        let unattributed_error = self.explainer.chief_error();
        let (explanation, ignored) = self.explainer.finish();
        ExplainedInput {
            unattributed_error: unattributed_error.filter(|_| explanation.is_none()),
            explanation,
            ignored,
            findings: self.findings,
        }
    }

    fn encoding_errors(&self) -> Vec<Finding> {
        let files = self.explainer.unmarked_utf16.iter();
        files
            .map(|file| server_log::encoding_finding(file, Severity::Error))
            .collect()
    }

    fn read_selected(
        &mut self,
        input: &Store,
        may_be_log: &dyn Fn(&StorePath) -> bool,
        depth: usize,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(), ReadError> {
        let files = input.files().filter(|(path, _)| may_be_log(path));
        let mut files = Vec::from_iter(files.map(|file| (server_log::rotation_of(file.0), file)));
        files.sort_by_cached_key(|((log, age), _)| (log.clone(), Reverse(age.clone())));
        let sizes = files.iter().map(|(_, (_, file))| file.size());
        let (mut bytes, of) = (0u64, sizes.fold(0, u64::saturating_add));
        for ((log, _), (path, file)) in files {
            let mut progress = |read: u64| {
                let bytes = bytes.saturating_add(read);
                progress(Progress { bytes, of });
            };
            let read = self.read_file(&log, path, file, depth, &mut progress);
            read.map_err(|error| error.in_file(path.as_str()))?;
            bytes = bytes.saturating_add(file.size());
        }
        Ok(())
    }

    fn read_file(
        &mut self,
        log: &str,
        path: &StorePath,
        file: &Rc<dyn ReadAt>,
        depth: usize,
        progress: &mut dyn FnMut(u64),
    ) -> Result<(), ReadError> {
        if depth < MAX_ARCHIVE_DEPTH && ArchiveFormat::by_content(&**file)?.is_some() {
            return self.read_archive(log, path, file, depth.saturating_add(1));
        }
        let mut offset = 0u64;
        self.explainer.read(log, path.as_str(), &mut || {
            let start = offset;
            offset = start.saturating_add(CHUNK_BYTES).min(file.size());
            progress(offset);
            read_range(&**file, start..offset)
        })
    }

    /// Opens one archive at a time, so that many compressed logs need no more memory than one.
    fn read_archive(
        &mut self,
        log: &str,
        path: &StorePath,
        file: &Rc<dyn ReadAt>,
        depth: usize,
    ) -> Result<(), ReadError> {
        let mut findings = Vec::new();
        let opened = super::archives::open_archive(path, file, &mut |_, _| {}, &mut findings);
        for finding in findings {
            if !self.findings.contains(&finding) {
                self.findings.push(finding);
            }
        }
        // An archive that cannot be opened has a finding.
        let Ok(contents) = opened else { return Ok(()) };
        if let Some((_, only)) = contents.files().next().filter(|_| contents.len() == 1) {
            return self.read_file(log, path, only, depth, &mut |_| {});
        }
        let mut inside = Store::default();
        for (inner, file) in contents.files() {
            inside.insert(path.join(inner.as_str()), file.clone());
        }
        self.read_selected(&inside, &|path| !quotes_logs(path), depth, &mut |_| {})
    }
}

fn is_named_like_log(path: &StorePath) -> bool {
    let name = path.name();
    [".log", ".out", ".txt"]
        .iter()
        .any(|part| name.contains(part))
}

/// Returns true for settings and reports, which can contain the texts of a log.
fn quotes_logs(path: &StorePath) -> bool {
    let endings = [".properties", ".conf", ".xml", ".yaml", ".html", ".md"];
    endings.iter().any(|ending| path.name().ends_with(ending))
}

#[cfg(test)]
mod tests {
    use crate::input::SUPPORTED;
    use storescope_language::Language;
    use storescope_model::ids;
    use storescope_model::ids::samples::STORIES;
    use storescope_model::server_log::catalog::Impact::{Degrades, Fails, Harms, Symptom, Waits};
    use storescope_model::server_log::catalog::{OTHER, UNKNOWN};

    fn has_text(key: &str) -> bool {
        Language::English.find(key).is_some()
    }

    #[test]
    fn every_id_in_the_tables_of_known_lines_exists() {
        for broker in SUPPORTED.0 {
            let lines = broker.known_log_lines().unwrap().lines;
            let mut earlier_ids = Vec::new();
            for line in lines.iter() {
                earlier_ids.extend(line.after.iter().chain(&line.seen));
                earlier_ids.extend(line.blames.iter().map(|blame| &blame.id));
            }
            for id in &earlier_ids {
                assert!(lines.iter().any(|line| line.id == **id), "{id}");
            }
            for line in lines.iter() {
                let id = &line.id;
                // RocketMQ has no finding for the file locks of Windows.
                let exists = [OTHER, UNKNOWN, "windows"].contains(&id.as_str())
                    || ids::find(id).is_some()
                    || has_text(&format!("rule.{id}.when"))
                    || has_text(&format!("explain.{id}"))
                    || earlier_ids.contains(&id);
                assert!(exists, "{id}");
                if let Some(sample) = &line.sample {
                    let is_lesson = sample.starts_with(|first: char| first.is_ascii_digit());
                    assert!(
                        is_lesson || STORIES.iter().any(|(name, _)| name == sample),
                        "{sample}"
                    );
                }
            }
        }
    }

    #[test]
    fn every_known_line_has_its_texts_and_every_problem_a_headline_and_a_cure() {
        for broker in SUPPORTED.0 {
            let catalog = broker.known_log_lines().unwrap();
            for line in catalog.lines.iter() {
                for key in line.texts.iter().chain(&line.cure) {
                    assert!(has_text(key), "{key}");
                }
                let blamed = line.blames.iter().map(|blame| &blame.text);
                for name in blamed.chain(&line.text_with_host_error) {
                    assert!(has_text(&format!("explain.{name}")), "{name}");
                }
                if [Degrades, Fails, Harms, Symptom, Waits].contains(&line.impact) {
                    assert!(line.cure.is_some(), "{}", line.id);
                    for language in Language::ALL {
                        let text = language.find(&line.texts[0]).unwrap();
                        let cause = text.strip_prefix("**").unwrap().split("**").next().unwrap();
                        assert!(!cause.contains('{'), "{text}");
                    }
                }
            }
        }
    }
}
