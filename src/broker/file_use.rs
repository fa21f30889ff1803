//! The permissions that a broker needs on each file or folder of its store.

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
    /// The broker starts even without access to the path, but then cannot load or save its state.
    Saved,
}
