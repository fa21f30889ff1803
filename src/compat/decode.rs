//! Keeps the released names in `decode` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(crate) mod java {
    pub use crate::decode::java::hash_map_order as table_order;
}

pub(crate) mod num {
    pub use crate::decode::calendar::date_from_days as civil;
}

pub(crate) mod root {
    use crate::decode::Cursor;
    pub use crate::decode::CursorError as Stop;

    #[doc(hidden)]
    impl<'a> Cursor<'a> {
        pub fn behind(&self) -> &'a [u8] {
            self.consumed()
        }
    }
}
