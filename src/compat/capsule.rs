//! Keeps the released names in `capsule` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(crate) mod pack {
    use crate::capsule::checksums::Checksums;
    use crate::evidence::Evidence;
    use crate::store::{ReadError, Store};

    pub use crate::capsule::pack::PackedCapsule as Packed;

    pub fn pack(
        store: &Store,
        evidence: Evidence,
        created_ms: i64,
        with_names: bool,
    ) -> Result<Packed, ReadError> {
        if !with_names {
            return Ok(Packed::redacted(store, evidence, created_ms));
        }
        let checksums = Checksums::choose(store, &evidence.outcome, false);
        Packed::named(store, evidence, created_ms, checksums)
    }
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
