//! Renders a repair plan as a shell script. The script copies the store, verifies that the copy has
//! the files on which the plan rests, and applies the edits to the copy. It does not start the
//! broker.
//!
//! The script uses only POSIX `sh` and tools, plus `sha256sum`, `stat` and `truncate`, so that it
//! runs under dash, bash and busybox. Every name is quoted and its control characters are escaped:
//! the shell gets the exact bytes, and a terminal shows harmless text. Copying follows symbolic
//! links, so that no edit can reach the original through a link.

use crate::results::plans;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::io::Write;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::as_zip::write_zip;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_language::escape::{escape_control, shell_quote};
use storescope_language::numbers::with_plain_spaces;
use storescope_language::{Language, Sentence, keys};
use storescope_model::broker::repaired_copy::{
    CopyLayout, PathEntry, PathSetting, PlannedDirectory,
};
use storescope_model::edit::Edit;
use storescope_model::evidence::inputs::{InputFile, checksum_files};
use storescope_model::facts;
use storescope_model::replay::reserved_names;
use storescope_model::result::plan::{ExpectedPlanResult, Plan};
use storescope_model::{Fact, Progress};

/// A generated repair script.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Script {
    pub text: String,
    /// True if the script contains user data, such as topic names, which anyone who receives it can
    /// read.
    pub has_names: bool,
}

impl Script {
    /// Inserts a notice as a comment directly after the `#!/bin/sh` line.
    pub fn with_notice(mut self, notice: Option<Sentence>) -> Self {
        if let Some(notice) = notice {
            self.text = self.text.replacen('\n', &format!("\n# {notice}\n"), 1);
        }
        self
    }
}

/// The file name of a script. It is fixed, so that it reveals nothing about the store.
pub const FILE: &str = "storescope-plan.sh";

/// Writes a .zip with the script and `steps.json`, which lists every edit and its bytes for other
/// programs.
pub fn write_script_zip(script: &Script, plan: &Plan, to: impl Write) -> Result<(), rawzip::Error> {
    let steps: Vec<&Edit> = plan.steps().collect();
    let steps = serde_json::to_vec_pretty(&steps).unwrap_or_default();
    let files = [(FILE, script.text.as_bytes()), ("steps.json", &steps)];
    write_zip(&files, to)
}

/// Generates the script for a plan that changes one directory. `store` is the store's path, if it
/// is known. `inputs` are the files that were analysed.
pub fn script(
    plan: &Plan,
    as_it_is: &ExpectedPlanResult,
    store: Option<&str>,
    inputs: &[InputFile],
    language: Language,
) -> Script {
    let no_files = Store::default();
    let layout = CopyLayout::of_one_directory(&no_files, plan);
    let files = inputs.iter().map(|input| ListedFile {
        input: input.clone(),
        data_length: input.length,
    });
    render(plan, as_it_is, store, &layout, &[files.collect()], language)
}

/// Generates the script for a plan, and reads the files that it will copy. `location` is as in
/// `storescope_engine::operations::copy_layout`.
pub fn script_for_layout(
    plan: &Plan,
    as_it_is: &ExpectedPlanResult,
    location: Option<&str>,
    layout: &CopyLayout<'_>,
    language: Language,
    progress: &mut dyn FnMut(Progress),
) -> Result<Script, ReadError> {
    let mut listings = Vec::new();
    for (_, directory) in layout.copied() {
        let inputs = checksum_files(directory.files, progress)?;
        let mut listing = FileListing::new();
        for (input, (path, file)) in inputs.into_iter().zip(directory.files.files()) {
            let data_length =
                end_of_data(&**file, 0).map_err(|error| error.in_file(path.as_str()))?;
            listing.push(ListedFile { input, data_length });
        }
        listings.push(listing);
    }
    Ok(render(
        plan, as_it_is, location, layout, &listings, language,
    ))
}

/// A file that the script copies and verifies.
struct ListedFile {
    input: InputFile,
    /// The length after which the file has only zeros.
    data_length: u64,
}

impl ListedFile {
    fn is_preallocated(&self) -> bool {
        self.input.length.saturating_sub(self.data_length) >= BLOCK_BYTES
    }
}

const BLOCK_BYTES: u64 = 4096;

/// The files of one directory.
type FileListing = Vec<ListedFile>;

/// Renders the script of a plan. `listings` has one element for each copied directory, in the
/// layout's order. `check`, `unchanged` and `ready` are functions in `prelude.sh`.
fn render(
    plan: &Plan,
    unrepaired: &ExpectedPlanResult,
    location: Option<&str>,
    layout: &CopyLayout<'_>,
    listings: &[FileListing],
    language: Language,
) -> Script {
    let mut text = String::from("#!/bin/sh\n");
    append_description(&mut text, plan, unrepaired, language);
    append_prelude(&mut text, location, layout);
    let (copied, unchanged): (Vec<_>, Vec<_>) = layout
        .directories
        .iter()
        .partition(|directory| directory.is_copied);
    append_stop_if_outside(&mut text, &copied);
    append_calls(&mut text, "check", &copied);
    for (directory, listing) in copied.iter().zip(listings) {
        append_copy_commands(&mut text, directory, listing);
        for edit in &directory.steps {
            append_edit_commands(&mut text, edit);
        }
    }
    append_calls(&mut text, "unchanged", &unchanged);
    // The copy is complete, so the prelude's handlers for an early exit are removed.
    text.push_str("\ntrap - EXIT HUP INT TERM\n");
    append_calls(&mut text, "ready", &copied);
    append_startup_instructions(&mut text, plan, layout, language);
    let has_names = location.is_some() || contains_user_data(plan, layout, listings);
    Script { text, has_names }
}

/// Adds comments that describe the plan, its result and its side effects.
fn append_description(
    text: &mut String,
    plan: &Plan,
    unrepaired: &ExpectedPlanResult,
    language: Language,
) {
    let sections = [
        plans::instructions(plan, language),
        plans::describe_result(plan, unrepaired, language),
        plans::describe_caveats_and_side_effects(plan, language),
    ];
    for sentence in sections.iter().flatten() {
        append_line(text, &format!("# {}", terminal_text(sentence)));
    }
}

/// Makes the script stop before its first write if an edit would lead out of the copy. A damaged
/// topic name can put `..` into a plan.
fn append_stop_if_outside(text: &mut String, directories: &[&PlannedDirectory<'_>]) {
    let edits = directories.iter().flat_map(|directory| &directory.steps);
    let mut paths = edits.flat_map(|edit| match edit {
        Edit::Rename { path, to } => vec![path, to],
        _ => Vec::from_iter(edit.path()),
    });
    if let Some(path) = paths.find(|path| path.as_str().split('/').any(|name| name == "..")) {
        let path = escape_control(path.as_str());
        let why = format!("Nothing was changed: the path {path} leads out of the store.");
        append_line(text, &format!("stop {}", shell_quote(&why)));
    }
}

/// Adds a call of one of the prelude's shell functions for each directory.
fn append_calls(text: &mut String, function: &str, directories: &[&PlannedDirectory<'_>]) {
    for directory in directories {
        let folder = shell_quote(directory.folder.as_str());
        append_line(text, &format!("{function} {folder}"));
    }
}

/// Returns true if the script's paths or edits can reveal user data, such as topic names.
fn contains_user_data(plan: &Plan, layout: &CopyLayout<'_>, listings: &[FileListing]) -> bool {
    let is_user_path = |path: &StorePath| !reserved_names::is_broker_defined_path(path.as_str());
    let lists_several_paths = |setting: &PathSetting| match setting {
        PathSetting::Value { entries, .. } => entries.len() > 1,
        PathSetting::ReplaceEntry { .. } => false,
    };
    let mut files = listings.iter().flatten().map(|file| &file.input.path);
    let mut folders = layout
        .copied()
        .flat_map(|(_, directory)| directory.files.dirs());
    // Treat any plan that writes bytes as containing user data. The filler record that a repair
    // writes over damage includes a topic name.
    let writes_bytes = plan.steps().any(|edit| matches!(edit, Edit::Write { .. }));
    layout.directories.len() > 1
        || layout.settings.iter().any(lists_several_paths)
        || files.any(is_user_path)
        || folders.any(is_user_path)
        || writes_bytes
}

/// Adds the script's functions, and decides what STORE means. For several directories it is the
/// folder above them. If only one of them changes, it may also be that directory.
fn append_prelude(text: &mut String, location: Option<&str>, layout: &CopyLayout<'_>) {
    let folders: Vec<&str> = layout
        .copied()
        .map(|(_, directory)| directory.folder.as_str())
        .collect();
    let (store, is_parent) = match folders.as_slice() {
        [""] => (location.map(str::to_owned), String::new()),
        [folder] => (
            location.map(|parent| format!("{}/{folder}", parent.trim_end_matches('/'))),
            format!(
                "[ ! -d \"$store\"/{} ] || is_parent=yes\n",
                shell_quote(folder)
            ),
        ),
        _ => (location.map(str::to_owned), "is_parent=yes\n".to_owned()),
    };
    let store = shell_quote(&store.unwrap_or_default());
    text.push_str(&include_str!("prelude.sh").replace("@STORE@", &store));
    let _ = write!(text, "\n{is_parent}");
}

/// Adds the commands that copy a directory and verify the copy. `begin`, `folder`, `spare`,
/// `spare_older` and `no_more_than` are functions in `prelude.sh`.
fn append_copy_commands(
    text: &mut String,
    directory: &PlannedDirectory<'_>,
    listing: &FileListing,
) {
    let folders = folders_to_create(directory, listing);
    let files: Vec<_> = listing
        .iter()
        .filter(|file| !is_lost_and_found(&file.input.path))
        .collect();
    let data_lengths = files.iter().map(|file| file.data_length);
    let needed_mib = disk_space_mib(folders.len(), data_lengths);
    let name = shell_quote(directory.folder.as_str());
    append_line(text, &format!("\nbegin {name} {needed_mib}"));
    for folder in &folders {
        append_line(text, &format!("folder {}", shell_quote(folder.as_str())));
    }
    let omissions = &directory.omissions;
    // Only `same` releases the zeros that a `cp` other than GNU's has written.
    let mut spared = omissions.entries.clone();
    for file in files.iter().filter(|file| file.is_preallocated()) {
        spared.remove(&file.input.path);
    }
    let verified = (files.into_iter()).filter(|file| !spared.contains(&file.input.path));
    for file in verified.clone() {
        append_file_copy_command(text, file);
    }
    // The script counts the older files itself.
    let is_counted = |path: &&StorePath| !omissions.is_older(path) && !is_lost_and_found(path);
    for entry in spared.iter().filter(is_counted) {
        append_line(text, &format!("spare {}", shell_quote(entry.as_str())));
    }
    for (folder, first) in &omissions.first_files {
        let folder = shell_quote(folder.as_str());
        append_line(text, &format!("spare_older {folder} {first}"));
    }
    let data_files = (verified.map(|file| &file.input.path))
        .filter(|path| is_counted(path) && !is_configuration(path.name()));
    append_line(text, &format!("no_more_than {}\n", data_files.count()));
}

/// Estimates the disk space of a copy. A folder takes one block. `data_lengths` are the lengths of
/// the files without their trailing zeros, which take no space.
fn disk_space_mib(folder_count: usize, data_lengths: impl Iterator<Item = u64>) -> u64 {
    const BLOCKS_PER_MIB: u64 = 256;
    data_lengths
        .map(|length| length.div_ceil(BLOCK_BYTES))
        .fold(u64_of(folder_count), u64::saturating_add)
        .div_ceil(BLOCKS_PER_MIB)
}

/// Returns the folders of a directory and all ancestors of its files, without `lost+found`.
fn folders_to_create(
    directory: &PlannedDirectory<'_>,
    listing: &FileListing,
) -> BTreeSet<StorePath> {
    let parent = |path: &StorePath| (!path.as_str().is_empty()).then(|| path.parent());
    let ancestors = listing
        .iter()
        .flat_map(|file| std::iter::successors(parent(&file.input.path), parent));
    directory
        .files
        .dirs()
        .cloned()
        .chain(ancestors)
        .filter(|folder| !folder.as_str().is_empty() && !is_lost_and_found(folder))
        .collect()
}

/// Adds the command that copies and verifies one file. A name with control characters is also
/// passed in a printable form.
fn append_file_copy_command(text: &mut String, file: &ListedFile) {
    let ListedFile { input, data_length } = file;
    let name = input.path.as_str();
    let _ = write!(
        text,
        "same {} {data_length} {} {}",
        input.sha256,
        input.length,
        shell_quote(name)
    );
    if let Cow::Owned(printable) = escape_control(name) {
        let _ = write!(text, " {}", shell_quote(&printable));
    }
    text.push('\n');
}

fn is_lost_and_found(path: &StorePath) -> bool {
    path.as_str().split('/').any(|name| name == "lost+found")
}

/// Returns true for broker configuration and tutorial (`.toml`) files. The script's file count
/// check (`no_more_than`) skips them, because storescope does not treat them as part of the store.
fn is_configuration(name: &str) -> bool {
    [".conf", ".properties", ".toml"]
        .iter()
        .any(|ending| name.ends_with(ending))
}

/// Adds commands that print how to start the broker on the copy. Each setting has its own line, to
/// be pasted into the configuration. The plan's caveats and the log lines to expect follow.
fn append_startup_instructions(
    text: &mut String,
    plan: &Plan,
    layout: &CopyLayout<'_>,
    language: Language,
) {
    append_say(text, &language.sentence(keys::SCRIPT_SETTINGS, &facts! {}));
    append_path_settings(text, layout, language);
    for edit in plan.steps() {
        if let Edit::Set { setting, value } = edit {
            append_setting(text, setting, value);
        }
    }
    for (setting, value) in &plan.retention {
        append_setting(text, setting, value);
    }
    for caveat in plans::describe_caveats_and_side_effects(plan, language) {
        append_say(text, &caveat);
    }
    append_say(
        text,
        &language.sentence(keys::SCRIPT_KEEP_ORIGINAL, &facts! {}),
    );
    for line in &plan.log {
        let facts = facts! { line = &line.text };
        append_say(text, &language.sentence(keys::PLAN_EXPECT_LOG, &facts));
    }
}

/// Adds a command that prints one line of the broker's configuration.
fn append_setting(text: &mut String, setting: &str, value: &str) {
    append_say(text, &Sentence::plain(&format!("{setting}={value}")));
}

/// Adds commands that print the settings that point the broker to the copy. `say` and `replacement`
/// are functions in `prelude.sh`.
fn append_path_settings(text: &mut String, layout: &CopyLayout<'_>, language: Language) {
    let mut last_explained = None;
    for setting in &layout.settings {
        match setting {
            PathSetting::Value {
                name,
                entries,
                is_inferred,
            } => {
                let paths: Vec<String> = entries
                    .iter()
                    .map(|entry| quoted_path_entry(layout, entry))
                    .collect();
                let name = shell_quote(&escape_control(name));
                append_line(text, &format!("say {name}={}", paths.join(",")));
                if *is_inferred {
                    append_say(text, &language.sentence(keys::SCRIPT_LOG_DIRS, &facts! {}));
                }
            }
            PathSetting::ReplaceEntry { name, directory } => {
                // Consecutive replacements in one setting share an explanation.
                if last_explained != Some(name) {
                    let facts = facts! { setting = Fact::word(name.clone()) };
                    append_say(text, &language.sentence(keys::SCRIPT_REPLACE_ENTRY, &facts));
                    last_explained = Some(name);
                }
                append_line(
                    text,
                    &format!("replacement {}", quoted_folder(layout, *directory)),
                );
            }
        }
    }
}

/// Returns the shell word for one path in a setting. The script resolves a path in the copy.
fn quoted_path_entry(layout: &CopyLayout<'_>, entry: &PathEntry) -> String {
    match entry {
        PathEntry::Kept(path) => shell_quote(&properties_escapes(path)),
        PathEntry::InCopy { directory, path } => {
            let slash = if path.as_str().is_empty() { "" } else { "/" };
            let suffix = shell_quote(&properties_escapes(&format!("{slash}{path}")));
            format!(
                "\"$(path_of {})\"{suffix}",
                quoted_folder(layout, *directory)
            )
        }
    }
}

fn quoted_folder(layout: &CopyLayout<'_>, directory_index: usize) -> String {
    let directory = layout.directories.get(directory_index);
    shell_quote(directory.map_or("", |directory| directory.folder.as_str()))
}

/// Adds a command that prints a sentence.
fn append_say(text: &mut String, sentence: &Sentence) {
    append_line(
        text,
        &format!("say {}", shell_quote(&terminal_text(sentence))),
    );
}

fn append_line(text: &mut String, line: &str) {
    text.push_str(line);
    text.push('\n');
}

/// Appends the shell commands that apply one edit. `folder` and `create` are functions in
/// `prelude.sh`.
fn append_edit_commands(text: &mut String, edit: &Edit) {
    // The prefix keeps a name that begins with `-` from being read as an option.
    let quote = |path: &StorePath| shell_quote(&format!("./{path}"));
    match edit {
        Edit::Delete { path } => {
            append_line(text, &format!("rm -rf {}", quote(path)));
        }
        Edit::Create { path, bytes } => {
            append_folder_commands(text, path);
            append_line(text, &format!("create {}", shell_quote(path.as_str())));
            append_byte_write_commands(text, path, 0, &bytes.0);
        }
        Edit::Truncate { path, length } => {
            append_line(text, &format!("truncate -s {length} {}", quote(path)));
        }
        Edit::Write {
            path,
            offset,
            bytes,
        } => append_byte_write_commands(text, path, *offset, &bytes.0),
        Edit::Rename { path, to } => {
            if to.parent() != path.parent() {
                append_folder_commands(text, to);
            }
            append_line(text, &format!("mv {} {}", quote(path), quote(to)));
        }
        // The user must change settings and restore files manually. The script only prints
        // instructions for them.
        Edit::Set { .. } | Edit::Restore { .. } => {}
    }
}

/// Adds commands that create the folders above `file`.
fn append_folder_commands(text: &mut String, file: &StorePath) {
    let name = file.as_str();
    let ends = name.match_indices('/');
    for folder in ends.filter_map(|(end, _)| name.get(..end)) {
        append_line(text, &format!("folder {}", shell_quote(folder)));
    }
}

/// Adds commands that write `bytes` at `offset`. The bytes are split into chunks to keep the
/// script's lines short.
fn append_byte_write_commands(text: &mut String, path: &StorePath, offset: u64, bytes: &[u8]) {
    const BYTES_PER_LINE: usize = 512;
    let mut at = offset;
    for part in bytes.chunks(BYTES_PER_LINE) {
        let bytes = octal_escapes(part);
        let file = shell_quote(path.as_str());
        append_line(text, &format!("printf '{bytes}' | put {file} {at}"));
        at = at.saturating_add(u64_of(part.len()));
    }
}

/// Returns a sentence as one line that can be searched in a terminal.
fn terminal_text(sentence: &Sentence) -> String {
    escape_control(&with_plain_spaces(&sentence.to_string())).into_owned()
}

/// Escapes a value for a settings file, which the brokers read as ISO-8859-1.
pub fn properties_escapes(value: &str) -> String {
    let escape = |code: u16| match u8::try_from(code) {
        Ok(b'\\') => "\\\\".to_owned(),
        Ok(byte @ b' '..=b'~') => char::from(byte).to_string(),
        _ => format!("\\u{code:04x}"),
    };
    value.encode_utf16().map(escape).collect()
}

/// Encodes bytes as octal escapes, which `printf` understands in every shell.
fn octal_escapes(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("\\{byte:03o}")).collect()
}
