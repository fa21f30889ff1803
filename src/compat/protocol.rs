//! Keeps the released names in `protocol` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

mod chunking {
    use crate::model::Outcome;
    use crate::protocol::OutcomeChunk;
    use crate::protocol::OutcomeDetail;

    #[doc(hidden)]
    impl OutcomeChunk {
        pub fn put_into(self, outcome: &mut Option<Outcome>) {
            self.merge_into(outcome)
        }
        pub fn belongs_to(&self) -> OutcomeDetail {
            self.detail_level()
        }
    }
}

mod queries {
    use crate::model::replay::trace::StoreSnapshotPoint;
    use crate::protocol::{Answer, Question};

    #[doc(hidden)]
    impl Question {
        pub fn image(&self) -> StoreSnapshotPoint {
            self.required_snapshot()
        }
    }

    #[doc(hidden)]
    impl Answer {
        pub fn save_from(&mut self, file: String) {
            self.set_download_url(file)
        }
    }
}

pub(crate) mod root {
    pub use crate::protocol::{
        CHUNK_ITEMS as PART, CapsuleSummary as CapsuleOf, InspectedBytes as Seen,
        MAX_PAYLOAD_BYTES as MOST_CARRIED, MAX_RECORD_FIELDS as MOST_OF_A_RECORD,
        OutcomeChunk as Part, OutcomeDetail as Knowledge, SearchProgress as FoundSoFar,
        StoreSummary as Opened,
    };
}
