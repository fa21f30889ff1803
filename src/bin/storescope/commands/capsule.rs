//! The `capsule` command saves a store's analysis in one small, shareable `.zip` or `.html` file,
//! called a capsule. Topic and group names are replaced by aliases, and the real names are written
//! to a second file.

use crate::args::Args;
use crate::clock::now_ms;
use crate::companion_files::{CapsuleFiles, rules_for_names, sibling_of};
use crate::exit::{fail, usage_error};
use crate::input::report_unreadable;
use crate::output_file::{OutputFile, OutputRules, written_note};
use crate::progress::with_read_progress;
use crate::terminal::queue_note;
use std::ffi::OsStr;
use std::fs;
use std::path::Path;
use std::process::ExitCode;
use storescope::types::SimulationError;
use storescope_engine::Analysis;
use storescope_engine::analysis::{displaced_names_path, names_file_path};
use storescope_language::keys;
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

/// Analyses the store and saves the analysis as one shareable `.zip` or `.html` file (a capsule) at
/// the `-o` path.
pub fn run(args: &Args, mut analysis: Analysis) -> ExitCode {
    let Some(output) = &args.output else {
        return usage_error("capsule needs -o FILE.zip or FILE.html");
    };
    let page = match output.extension().and_then(OsStr::to_str) {
        Some("zip") => None,
        Some("html") => match standalone_page() {
            Ok(page) => Some(page),
            Err(error) => return fail(&error),
        },
        _ => {
            let name = output.display();
            return usage_error(&format!("{name} must end in .zip or .html"));
        }
    };
    report_unreadable(analysis.opened());
    match pack_and_write(args, &mut analysis, output, page) {
        Ok(status) => {
            let names = Some(names_file_path(output)).filter(|it| !args.unredacted && it.exists());
            let paths = [output.as_path()].into_iter().chain(names.as_deref());
            queue_note(&written_note(paths, args.language));
            ExitCode::from(status)
        }
        Err(error) => fail(&error),
    }
}

/// Analyses the store, writes its capsule to `output`, and returns the exit status of the outcome.
pub fn pack_and_write(
    args: &Args,
    analysis: &mut Analysis,
    output: &Path,
    page: Option<&str>,
) -> Result<u8, String> {
    // The paths are validated first, because the analysis can be slow.
    let rules = OutputRules {
        is_private: args.unredacted,
        ..args.output_rules.clone()
    };
    let files = CapsuleFiles::admit(&rules, &args.paths, output)?;
    let now = now_ms().ok_or("the system clock is set to a time before 1970")?;
    super::quick::show_for_store(args, analysis);
    let (capsule, outcome) = with_read_progress(|progress| {
        let capsule = analysis.capsule(args.unredacted, now, progress)?;
        Ok((capsule, analysis.outcome(progress)?))
    })
    .map_err(|error: SimulationError| error.to_string())?;
    if outcome.end.kind == EndKind::Unreadable {
        return Err("cannot write a capsule, because the store could not be analysed".to_owned());
    }
    let status = analysis.with_diagnosis(&outcome, |diagnosed| diagnosed.diagnosis.status());
    if !capsule.table.is_empty() {
        keep_names_of_sibling(args, output)?;
    }
    files.write(&capsule, page)?;
    Ok(status.code())
}

/// Before the shared names file is replaced for one capsule, the other gets a copy of its own.
fn keep_names_of_sibling(args: &Args, output: &Path) -> Result<(), String> {
    let sibling = sibling_of(output);
    let (shared, own) = (names_file_path(&sibling), displaced_names_path(&sibling));
    if !sibling.is_file() || !shared.is_file() || own.exists() {
        return Ok(());
    }
    let names = fs::read(&shared).map_err(|error| format!("{}: {error}", shared.display()))?;
    let file = rules_for_names(&args.output_rules).admit(&args.paths, &own)?;
    OutputFile::write_all([(&file, names.as_slice())])?;
    let facts =
        facts! { capsule = sibling.display().to_string(), path = own.display().to_string() };
    queue_note(&args.language.plain(keys::SCREEN_NAMES_MOVED, &facts));
    Ok(())
}
