//! Keeps the released names in `rocksdb` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(crate) mod block {
    use crate::rocksdb::block::Block;
    pub use crate::rocksdb::block::{ValueEncoding as Values, decompress as unpack};

    #[doc(hidden)]
    impl Block {
        pub fn first_not(&self, is_before: impl Fn(&[u8]) -> bool) -> usize {
            self.partition_point(is_before)
        }
    }
}

pub(crate) mod entries {
    pub use crate::rocksdb::entries::MergedEntries as Entries;
}

pub(crate) mod manifest {
    pub use crate::rocksdb::manifest::{ColumnFamilyFiles as Family, write_ahead_logs as logs};
}

pub(crate) mod record_log {
    pub use crate::rocksdb::record_log::NextRecord as Next;
}

pub(crate) mod root {
    use crate::rocksdb::DamageKind;
    pub use crate::rocksdb::{
        ColumnFamily as Family, DamageKind as Why, DatabaseError as Fault, DatabaseResult as Read,
        OpenOptions as Opened,
    };

    #[doc(hidden)]
    impl DamageKind {
        pub fn word(self) -> &'static str {
            self.id()
        }
    }
}

pub(crate) mod table {
    pub use crate::rocksdb::table::{KeyVersion as Change, TablePosition as At};
}

pub(crate) mod varint {
    pub use crate::rocksdb::varint::SliceReader as Bytes;
}

pub(crate) mod write_ahead {
    use crate::rocksdb::DatabaseResult;
    use crate::rocksdb::manifest::Manifest;
    use crate::rocksdb::write_ahead::replay_and_find_gap;
    pub use crate::rocksdb::write_ahead::{Memtable as Recent, WalRecoveryMode as Replay};
    use crate::store::{Store, StorePath};
    use std::collections::BTreeMap;

    /// Replays the logs in `folder`, and returns the unflushed changes by column family id.
    pub fn replay(
        store: &Store,
        folder: &StorePath,
        manifest: &Manifest,
        mode: Replay,
    ) -> DatabaseResult<BTreeMap<u64, Recent>> {
        Ok(replay_and_find_gap(store, folder, manifest, mode)?.0)
    }
}
