//! The permissions that a broker needs on each file or folder of its store.

use storescope_bytes::store::StorePath;

/// Says how a broker uses each path of one store.
pub type RequiredAccessLookup<'s> = Box<dyn Fn(&StorePath) -> RequiredFileAccess + 's>;

/// How a broker uses a file or folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequiredFileAccess {
    /// The broker needs no access to the path, so its owner and mode do not matter.
    Unused,
    /// Startup fails unless the broker may read the file. It needs no write permission, because it
    /// only ever replaces the file by a rename.
    Read,
    /// Startup fails unless the broker may read and write the file or folder.
    Written,
    /// Startup fails unless the broker may list this folder. The running broker also needs write
    /// permission, to create files in it.
    Extended,
    /// If the broker may not list this folder, it treats the folder as empty. The running broker
    /// also needs write permission, to create files in it.
    Scanned,
    /// The broker starts even without access to the path, but then cannot load or save its state.
    Saved,
    /// Startup succeeds without access to the file. The broker either skips the file, or fails
    /// later when the file is first needed.
    Optional,
}
