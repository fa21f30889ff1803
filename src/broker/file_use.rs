//! The permissions that a broker needs on each file or folder of its store.

use crate::store::StorePath;

/// Says how a broker uses each path of one store.
pub type FileUses<'s> = Box<dyn Fn(&StorePath) -> FileUse + 's>;

/// How a broker uses a file or folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileUse {
    /// The broker needs no access to the path, so its owner and mode do not matter.
    Unused,
    /// Startup fails unless the broker may read the file. It needs no write permission, because it only ever replaces the file by a rename.
    Read,
    /// Startup fails unless the broker may read and write the file or folder.
    Written,
    /// Startup fails unless the broker may list this folder. New files are created in it later.
    Extended,
    /// The broker takes this folder to be empty if it may not list it. New files are created in it later.
    Scanned,
    /// The broker starts even without access to the path, but then cannot load or save its state.
    Saved,
    /// Startup succeeds without access to the file. The broker then skips it, or fails when it first needs it.
    Optional,
}
