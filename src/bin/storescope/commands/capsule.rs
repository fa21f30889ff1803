//! The `capsule` command saves a store's analysis in one small, shareable `.zip` or `.html` file,
//! called a capsule. Topic and group names are replaced by aliases, and the real names are written
//! to a second file.

use crate::args::{CommonArgs, DepthOptions};
use crate::clock::now_ms;
use crate::companion_files::{CapsuleFiles, rules_for_names, sibling_of};
use crate::exit::fail;
use crate::input::{open_store, report_unreadable};
use crate::output_file::{OutputFile, written_note};
use crate::output_options::KeptOutputOption;
use crate::paths::Grouping;
use crate::progress::with_read_progress;
use crate::store_options::StoreArgs;
use crate::terminal::queue_note;
use std::ffi::OsStr;
use std::fs;
use std::process::ExitCode;
use storescope::types::SimulationError;
use storescope_engine::Analysis;
use storescope_engine::analysis::{displaced_names_path, names_file_path};
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_model::result::outcome::EndKind;

/// Returns the web page as one HTML file, into which a saved analysis (a capsule) can be embedded.
/// `build.rs` builds the file.
#[cfg(feature = "page")]
pub fn standalone_page() -> Result<&'static str, String> {
    Ok(include_str!(concat!(env!("OUT_DIR"), "/alone.html")))
}

/// Reads the single-file page from the checkout in which this program was built.
#[cfg(not(feature = "page"))]
pub fn standalone_page() -> Result<&'static str, String> {
    let built = concat!(env!("CARGO_MANIFEST_DIR"), "/dist/alone.html");
    match std::fs::read_to_string(built) {
        Ok(page) => Ok(page.leak()),
        Err(_) => Err(
            "this storescope was built without the page: install it with \
                       `--features page`, or run `cargo xtask build` in its checkout"
                .to_owned(),
        ),
    }
}

const DETAILS: &str = "\
Example:
  storescope capsule /data/store -o case.zip

The names behind the aliases are written to case.names.json. The exit status is that of `recover`.";

/// Save the analysis in one small .zip or .html that opens like the store
#[derive(clap::Args)]
#[command(override_usage = "storescope capsule PATH... -o FILE [OPTIONS]")]
#[command(after_long_help = DETAILS)]
pub struct CapsuleArgs {
    #[command(flatten)]
    output: KeptOutputOption,
    /// Keep the names of topics, groups and directories
    #[arg(long)]
    no_redact: bool,
    #[command(flatten)]
    depth: DepthOptions,
    #[command(flatten)]
    store: StoreArgs,
}

impl CapsuleArgs {
    pub fn run(self, language: Language) -> Result<ExitCode, String> {
        let mut args = self.store.resolve(Grouping::OneStore, language)?;
        args.depth = self.depth;
        let output = self.output.file.path.as_deref();
        let output = output.ok_or("capsule needs -o FILE.zip or FILE.html")?;
        let rules = self.output.rules(&args, self.no_redact);
        let files = CapsuleFiles::admit(rules, &args.paths, output)?;
        let page = match output.extension().and_then(OsStr::to_str) {
            Some("zip") => None,
            Some("html") => match standalone_page() {
                Ok(page) => Some(page),
                Err(error) => return Ok(fail(&error)),
            },
            _ => return Err(format!("{} must end in .zip or .html", output.display())),
        };
        let mut analysis = open_store(&mut args)?;
        report_unreadable(analysis.opened());
        let status = match pack_and_write(&args, &mut analysis, &files, page) {
            Ok(status) => status,
            Err(error) => return Ok(fail(&error)),
        };
        let names = Some(names_file_path(output)).filter(|names| !self.no_redact && names.exists());
        queue_note(&written_note(
            [output].into_iter().chain(names.as_deref()),
            language,
        ));
        Ok(ExitCode::from(status))
    }
}

/// Analyses the store, writes its capsule, and returns the exit status of the outcome.
pub fn pack_and_write(
    args: &CommonArgs,
    analysis: &mut Analysis,
    files: &CapsuleFiles,
    page: Option<&str>,
) -> Result<u8, String> {
    let now = now_ms().ok_or("the system clock is set to a time before 1970")?;
    super::quick::show_for_store(args, analysis);
    let (capsule, outcome) = with_read_progress(|progress| {
        let capsule = analysis.capsule(files.rules.is_private, now, progress)?;
        Ok((capsule, analysis.outcome(progress)?))
    })
    .map_err(|error: SimulationError| error.to_string())?;
    if outcome.end.kind == EndKind::Unreadable {
        return Err("cannot write a capsule, because the store could not be analysed".to_owned());
    }
    let status = analysis.with_diagnosis(&outcome, |diagnosed| diagnosed.diagnosis.status());
    if !capsule.table.is_empty() {
        keep_names_of_sibling(args, files)?;
    }
    files.write(&capsule, page)?;
    Ok(status.code())
}

/// Before the shared names file is replaced for one capsule, the other gets a copy of its own.
fn keep_names_of_sibling(args: &CommonArgs, files: &CapsuleFiles) -> Result<(), String> {
    let sibling = sibling_of(files.capsule.path());
    let (shared, own) = (names_file_path(&sibling), displaced_names_path(&sibling));
    if !sibling.is_file() || !shared.is_file() || own.exists() {
        return Ok(());
    }
    let names = fs::read(&shared).map_err(|error| format!("{}: {error}", shared.display()))?;
    let file = rules_for_names(&files.rules).admit(&args.paths, &own)?;
    OutputFile::write_all([(&file, names.as_slice())])?;
    let facts =
        facts! { capsule = sibling.display().to_string(), path = own.display().to_string() };
    queue_note(&args.language.plain(keys::SCREEN_NAMES_MOVED, &facts));
    Ok(())
}
