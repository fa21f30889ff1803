//! What the `repair` command is asked to do.

use crate::flags;
use std::path::PathBuf;

#[derive(Clone, PartialEq, Eq)]
pub enum Mode {
    /// Print the changes, and write nothing.
    Print,
    /// Write a repaired copy into this folder.
    Copy(PathBuf),
    /// Repair the store itself, with this undo file.
    InPlace(PathBuf),
    /// Restore the store from this undo file. If that is forced, other files may have new times.
    Revert { undo: PathBuf, is_forced: bool },
}

impl Mode {
    /// Reads the mode from the options. `value_of` returns the value of an option that was given.
    pub fn parse<'a>(value_of: impl Fn(&'static str) -> Option<&'a str>) -> Result<Self, String> {
        let options = [flags::COPY, flags::IN_PLACE, flags::UNDO, flags::REVERT].map(&value_of);
        let is_forced = value_of(flags::FORCE).is_some();
        let mode = match options {
            [.., None] if is_forced => Err("--force is for --revert FILE"),
            [Some(""), ..] | [_, _, Some(""), _] | [.., Some("")] => {
                Err("--copy, --undo and --revert take a path that is not empty")
            }
            [None, None, None, None] => Ok(Self::Print),
            [Some(folder), None, None, None] => Ok(Self::Copy(folder.into())),
            [None, Some(_), Some(file), None] => Ok(Self::InPlace(file.into())),
            [None, None, None, Some(file)] => Ok(Self::Revert {
                undo: file.into(),
                is_forced,
            }),
            [None, Some(_), None, None] => {
                Err("--in-place needs --undo FILE, a new file outside the store")
            }
            [None, None, Some(_), None] => {
                Err("--undo is for --in-place; to undo a repair, use --revert FILE")
            }
            _ => Err("give only one of --copy DIR, --in-place --undo FILE and --revert FILE"),
        };
        let mode = match (mode, value_of(flags::DRY_RUN)) {
            (Ok(Self::Revert { .. }), Some(_)) => {
                Err("--dry-run cannot show what --revert would do")
            }
            (Ok(_), Some(_)) => Ok(Self::Print),
            (mode, _) => mode,
        };
        mode.map_err(str::to_owned)
    }
}
