//! Renders a repair plan as a shell script. The script copies the store, verifies that the copy has the files that were analysed, and
//! applies the edits to the copy. It does not start the broker.
//!
//! The script uses only POSIX `sh` and tools, plus `sha256sum`, `stat` and `truncate`, so that it runs under dash, bash and busybox. Every
//! name is quoted and its control characters are escaped: the shell gets the exact bytes, and a terminal shows harmless text. Copying
//! follows symbolic links, so that no edit can reach the original through a link.

use crate::evidence::inputs::InputFile;
use crate::facts;
use crate::language::escape::{escape_control, is_control_or_bidi};
use crate::language::{Language, Sentence};
use crate::recovery::edit::Edit;
use crate::recovery::replay::reserved_names;
use crate::recovery::result::plan::{ExpectedPlanResult, Plan};
use crate::store::StorePath;
use crate::store::as_zip::write_zip;
use crate::view_model::results::plans;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::fmt::Write as _;
use std::io::Write;

/// A generated repair script.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Script {
    pub text: String,
    /// True if the script contains user data, such as topic names, which anyone who receives it can read.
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

/// Writes a .zip with the script and `steps.json`, which lists every edit and its bytes for other programs.
pub fn write_script_zip(script: &Script, plan: &Plan, to: impl Write) -> Result<(), rawzip::Error> {
    let steps: Vec<&Edit> = plan.steps().collect();
    let steps = serde_json::to_vec_pretty(&steps).unwrap_or_default();
    let files = [(FILE, script.text.as_bytes()), ("steps.json", &steps)];
    write_zip(&files, to)
}

/// Generates the script for a plan. `store` is the store's path, if it is known. `inputs` are the files that were analysed.
pub fn script(
    plan: &Plan,
    as_it_is: &ExpectedPlanResult,
    store: Option<&str>,
    inputs: &[InputFile],
    language: Language,
) -> Script {
    let mut text = String::from("#!/bin/sh\n");
    let to_do = plans::instructions(plan, language);
    let head = [
        plans::describe_result(plan, as_it_is, language),
        plans::describe_caveats_and_side_effects(plan, language),
    ];
    for sentence in to_do.iter().chain(head.iter().flatten()) {
        let _ = writeln!(text, "# {}", escape_control(&sentence.to_string()));
    }
    text.push_str(&SCRIPT_PRELUDE.replace("@STORE@", &shell_quote(store.unwrap_or(""))));
    for input in inputs {
        let name = input.path.as_str();
        let _ = write!(text, "same {} {}", input.sha256, shell_quote(name));
        if let Cow::Owned(shown) = escape_control(name) {
            let _ = write!(text, " {}", shell_quote(&shown));
        }
        text.push('\n');
    }
    let data_files = inputs
        .iter()
        .filter(|input| !is_configuration(input.path.name()));
    let _ = writeln!(text, "no_more_than {}", data_files.count());
    text.push_str("\nwhat='A repair step failed. Is the disk full?'\n");
    for step in plan.steps() {
        append_edit_commands(&mut text, step);
    }
    text.push_str("\ntrap - EXIT\nready\n");
    append_startup_instructions(&mut text, plan, language);
    let is_named = |input: &InputFile| !reserved_names::is_broker_defined_path(input.path.as_str());
    // Treat any plan that writes bytes as containing user data. The filler record that a repair writes over damage includes a topic
    // name.
    let writes = |step: &Edit| matches!(step, Edit::Write { .. });
    Script {
        text,
        has_names: store.is_some() || inputs.iter().any(is_named) || plan.steps().any(writes),
    }
}

/// Returns true for broker configuration and tutorial (`.toml`) files. The script's file count check (`no_more_than`) skips them, because
/// storescope does not treat them as part of the store.
fn is_configuration(name: &str) -> bool {
    [".conf", ".properties", ".toml"]
        .iter()
        .any(|ending| name.ends_with(ending))
}

/// Adds commands that print how to start the broker on the copy. Each setting has its own line, to be pasted into the configuration.
fn append_startup_instructions(text: &mut String, plan: &Plan, language: Language) {
    let say = |text: &mut String, sentence: Sentence| {
        let _ = writeln!(
            text,
            "say {}",
            shell_quote(&escape_control(&sentence.to_string()))
        );
    };
    say(text, language.sentence("script.settings", &facts! {}));
    for (name, path) in &plan.paths {
        let below = if path.as_str().is_empty() {
            String::new()
        } else {
            format!("/{path}")
        };
        let _ = writeln!(
            text,
            "say {}\"$copy\"{}",
            shell_quote(&escape_control(&format!("{name}="))),
            shell_quote(&escape_control(&below))
        );
    }
    let of_steps = plan.steps().filter_map(|step| match step {
        Edit::Set { setting, value } => Some((setting, value)),
        _ => None,
    });
    for (name, value) in of_steps.chain(plan.retention.iter().map(|(name, value)| (name, value))) {
        say(text, Sentence::plain(&format!("{name}={value}")));
    }
    if plan.paths.iter().any(|(name, _)| name == "log.dirs") {
        say(text, language.sentence("script.log-dirs", &facts! {}));
    }
    let log = plan
        .log
        .iter()
        .map(|line| language.sentence("plan.expect-log", &facts! { line = &line.text }));
    let keep = language.sentence("script.keep-original", &facts! {});
    for sentence in plans::describe_caveats_and_side_effects(plan, language)
        .into_iter()
        .chain([keep])
        .chain(log)
    {
        say(text, sentence);
    }
}

const SCRIPT_PRELUDE: &str = r#"#
# sh THIS_SCRIPT [STORE [COPY]]
# Works on a new copy of the store and never writes to the store itself. The broker that uses the store must be stopped.
# It does not start a broker.

set -eu
LC_ALL=C
export LC_ALL
unset CDPATH
newline='
'
store=@STORE@
store=${1:-$store}
say() { printf '%s\n' "$1"; }
stop() {
    what=
    say "$1" >&2
    exit 1
}
[ -n "$store" ] || stop "No store given. Usage: sh $0 STORE [COPY]"
[ -d "$store" ] || stop "The store folder does not exist: $store"
for tool in sha256sum truncate dd cp find grep stat du chown chmod; do
    command -v "$tool" >/dev/null || stop "The required tool $tool is not installed"
done
# Use $PWD, because $(pwd) would strip a trailing newline from a name.
here=$PWD
cd -P -- "$store"
store=$PWD
cd -- "$here"
copy=${2:-$store-copy}
copy=${copy%/}
case $copy in
*/*) parent=${copy%/*}/ ;;
*) parent=. ;;
esac
cd -P -- "$parent" 2>/dev/null || stop "The parent folder of $copy does not exist"
copy=${PWD%/}/${copy##*/}
# Follow symbolic links, because a linked folder is part of the store too.
met=$(find -L "$store" -type d -exec sh -c 'for folder; do [ ! "$folder" -ef "$0" ] || echo met; done' "$PWD" {} + 2>/dev/null) || :
[ -z "$met" ] || stop "The copy would be inside the store: $copy"
mkdir "$copy" 2>/dev/null || stop "Nothing was changed: $copy already exists or cannot be created. Remove it, or choose another path: sh $0 STORE COPY"

what='Copying failed. Is the disk full?'
trap 'code=$?; [ -z "$what" ] || say "$what The copy is incomplete, so remove it: $copy" >&2; exit "$code"' EXIT
mebibytes() {
    used=$(cd -- "$1" && du -skL . 2>/dev/null) || :
    used=${used%%[!0-9]*}
    echo "$(((${used:-0} + 1023) / 1024))"
}
options=
if cp --help 2>&1 | grep -q -e --reflink; then options='--reflink=auto --sparse=always'; fi
say "Copying the store, which takes $(mebibytes "$store") MiB on disk."
cp -RLp $options "$store/." "$copy/"
cd "$copy"

# Verify by checksum that the copy has the files that were analysed.
# same SUM FILE [ESCAPED NAME FOR MESSAGES]
same() {
    [ -f "./$2" ] || stop "The store differs from the one that was analysed: ${3:-$2} is missing. Nothing was changed. Remove $copy"
    sum=$(sha256sum <"./$2")
    [ "${sum%% *}" = "$1" ] || stop "The store differs from the one that was analysed: ${3:-$2} has changed. Generate the script again, and remove $copy"
}
no_more_than() {
    # No name contains two slashes, so each line that starts with .// is one file, even if names contain newlines.
    [ "$(find .//. -type f ! -name '*.conf' ! -name '*.properties' ! -name '*.toml' | grep -c '^\.//')" -le "$1" ] || stop "The store differs from the one that was analysed: it has more files now. Generate the script again, and remove $copy"
}
# inherit NAME MASK: gives a new file or folder the owner and mode of the original's, or else those of its folder
inherit() {
    like=$store/$1
    mask=07777
    [ -e "$like" ] || { like=./$1 && like=${like%/*} && mask=$2; }
    chown "$(stat -L -c %u:%g "$like")" "./$1" 2>/dev/null || :
    chmod "$(printf %o "$((0$(stat -L -c %a "$like") & mask))")" "./$1"
}
# folder NAME: creates a folder unless it exists
folder() {
    [ -d "./$1" ] || { mkdir "./$1" && inherit "$1" 07777; }
}
# create FILE: creates an empty file, or empties one
create() {
    [ -e "./$1" ] || { : >"./$1" && inherit "$1" 0666; }
    : >"./$1"
}
ready() {
    say "The copy is ready, and takes $(mebibytes "$copy") MiB on disk: $copy"
    # Only root can give files to another user.
    owner=$(stat -L -c %u:%g "$store")
    [ "$(stat -c %u:%g "$copy")" = "$owner" ] || say "The copy and the store have different owners. As root, run: chown -R $owner $copy"
}
# put FILE OFFSET: overwrites a file at OFFSET with standard input
put() {
    dd of="./$1" bs=1 seek="$2" conv=notrunc 2>/dev/null
}
"#;

fn append_edit_commands(text: &mut String, step: &Edit) {
    let path = |path: &StorePath| shell_quote(&format!("./{path}"));
    let _ = match step {
        Edit::Delete { path: gone } => writeln!(text, "rm -rf {}", path(gone)),
        Edit::Create { path: new, bytes } => {
            let name = new.as_str();
            for folder in name
                .match_indices('/')
                .filter_map(|(end, _)| name.get(..end))
            {
                let _ = writeln!(text, "folder {}", shell_quote(folder));
            }
            let _ = writeln!(text, "create {}", shell_quote(name));
            append_byte_write_commands(text, new, 0, &bytes.0);
            Ok(())
        }
        Edit::Truncate { path: file, length } => {
            writeln!(text, "truncate -s {length} {}", path(file))
        }
        Edit::Write {
            path: file,
            offset,
            bytes,
        } => {
            append_byte_write_commands(text, file, *offset, &bytes.0);
            Ok(())
        }
        Edit::Rename { path: from, to } => writeln!(text, "mv {} {}", path(from), path(to)),
        // The user must change settings and restore files manually. The script only prints instructions for them.
        Edit::Set { .. } | Edit::Restore { .. } => Ok(()),
    };
}

/// Adds commands that write `bytes` at `offset`. The bytes are split into chunks to keep the script's lines short.
fn append_byte_write_commands(text: &mut String, path: &StorePath, offset: u64, bytes: &[u8]) {
    const BYTES_PER_LINE: usize = 512;
    let mut at = offset;
    for part in bytes.chunks(BYTES_PER_LINE) {
        let (bytes, file) = (octal_escapes(part), shell_quote(path.as_str()));
        let _ = writeln!(text, "printf '{bytes}' | put {file} {at}");
        at = at.saturating_add(crate::decode::num::u64_of(part.len()));
    }
}

/// Quotes a text as one shell word. Every shell reads back the exact text, and the word contains no control characters.
fn shell_quote(text: &str) -> String {
    let mut word = String::from("'");
    for c in text.chars() {
        match c {
            '\'' => word.push_str("'\\''"),
            // Command substitution would strip a trailing newline.
            '\n' => word.push_str("'\"$newline\"'"),
            c if is_control_or_bidi(c) => {
                let bytes = octal_escapes(c.encode_utf8(&mut [0; 4]).as_bytes());
                let _ = write!(word, "'\"$(printf '{bytes}')\"'");
            }
            c => word.push(c),
        }
    }
    word.push('\'');
    word
}

/// Encodes bytes as octal escapes, which `printf` understands in every shell.
fn octal_escapes(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("\\{byte:03o}")).collect()
}

// Aliases for the former paths of moved items; see docs/upgrading.md.
#[doc(hidden)]
pub use self::write_script_zip as zip;
