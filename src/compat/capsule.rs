//! Keeps the released names in `capsule` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(crate) mod pack {
    pub use crate::capsule::pack::PackedCapsule as Packed;
}

pub(crate) mod root {
    use crate::capsule::Manifest;
    pub use crate::capsule::{
        MANIFEST_FILE as FILE, Manifest as About, ManifestFile as Kept, NAMES_FILE_SUFFIX as TABLE,
        describe_read_error as unread,
    };

    #[doc(hidden)]
    impl Manifest {
        pub fn is_whole(&self) -> bool {
            self.includes_all_store_bytes()
        }
    }
}
