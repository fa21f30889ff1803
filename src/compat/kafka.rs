//! Keeps the released names in `kafka` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(crate) mod analysis {
    pub use crate::kafka::analysis::preview as foresee;
}

pub(crate) mod consumer_offsets {
    pub use crate::kafka::consumer_offsets::consumer_offsets as positions;
}

pub(crate) mod contents_entries {
    pub use crate::kafka::contents::entries::for_each_entry as each;
}

pub(crate) mod format_batch {
    use crate::decode::Fields;
    pub use crate::kafka::format::batch::{BatchHeader as Header, TruncatedFieldError as Beyond};
    use crate::kafka::format::batch::{BatchHeader, TruncatedFieldError};

    #[doc(hidden)]
    impl BatchHeader {
        pub fn cut_to(&self, size: u64) -> Self {
            self.limited_to(size)
        }
        pub fn is_whole(&self) -> bool {
            self.is_complete()
        }
        pub fn name(&self, fields: &mut impl Fields) -> Result<(), TruncatedFieldError> {
            self.visit_fields(fields)
        }
    }
}

pub(crate) mod format_checkpoint {
    pub use crate::kafka::format::checkpoint::{
        PartitionMetadataError as BadMetadata, TextFileError as BadText, split_fields as words,
    };
}

pub(crate) mod format_compression {
    use crate::kafka::format::compression::Codec;
    pub use crate::kafka::format::compression::{
        CodecChecks as Reads, DecompressedData as Unpacked, GZIP_TRUNCATED as CUT_OFF,
        SnappyHeaderCheck as Snappy, ZstdTrailingBytesHandling as Zstd,
        decompress_stream as unpack,
    };

    #[doc(hidden)]
    impl Codec {
        pub fn of(id: i64) -> Option<Self> {
            Self::from_id(id)
        }
    }
}

pub(crate) mod format_legacy {
    pub use crate::kafka::format::batch::NO_TIMESTAMP;
    pub use crate::kafka::format::legacy::{
        LegacyMessage as Message, MIN_MESSAGE_SIZE as SMALLEST, WrapperDecodingMode as Inner,
    };
}

mod format_quorum_state {
    use crate::kafka::format::quorum_state::QuorumState;

    #[doc(hidden)]
    impl QuorumState {
        pub fn is_whole_as(&self, version: i64) -> bool {
            self.has_fields_of_version(version)
        }
    }
}

pub(crate) mod format_record {
    pub use crate::kafka::format::record::{
        DecodedRecords as Records, MAX_RECORDS as MOST, RecordError as Fault,
        decode_records_until_error as streamed,
    };
    use crate::kafka::format::record::{DecodedRecords, RecordError};

    #[doc(hidden)]
    impl RecordError {
        pub fn of_stream(why: &'static str) -> Self {
            Self::from_decompression(why)
        }
    }

    #[doc(hidden)]
    impl DecodedRecords {
        pub fn fails(fault: RecordError) -> Self {
            Self::from_error(fault)
        }
    }
}

pub(crate) mod format_schema {
    pub use crate::kafka::format::schema::{
        FieldType as Kind, SchemaValue as Node, read_struct as members,
    };
}

pub(crate) mod format_snapshot {
    pub use crate::kafka::format::snapshot::{
        SnapshotEntry as Entry, SnapshotError as BadSnapshot,
    };
}

pub(crate) mod format_varint {
    pub use crate::kafka::format::varint::VarintError as BadVarint;
}

pub(crate) mod open {
    pub use crate::kafka::open::{detect_version as narrow, missing_files as parts};
}

pub(crate) mod open_bootstrap {
    pub use crate::kafka::open::bootstrap::{
        BootstrapError as Wrong, find_bootstrap_error as wrong,
    };
}

pub(crate) mod open_cluster {
    pub use crate::kafka::open::cluster::{
        duplicate_partition_finding as twice, held_lock_finding as locked,
        is_kraft_meta_properties as is_of_kraft, other_cluster_finding as other,
        read_node_id as node, read_property as property,
    };
}

pub(crate) mod open_detect_version {
    pub use crate::kafka::open::detect_version::detect_release as narrow;
}

pub(crate) mod open_ids {
    pub use crate::kafka::open::ids::{
        LogDirMeta as Dir, MetaPropertiesError as Wrong, conflicting_dir_ids_finding as beside,
        find_meta_properties_error as wrong,
    };
}

pub(crate) mod open_missing_files {
    pub use crate::kafka::open::missing_files::missing_top_level_files as missing;
}

pub(crate) mod release {
    pub use crate::kafka::release::{BROKER_INFO as FAMILY, SupportedRelease as Known};
}

pub(crate) mod root {
    pub use crate::kafka::{
        analysis as account, analysis::recover_without, consumer_offsets as positions,
        contents::dump, contents::entries, contents::look_up, contents::records,
        open::detect_version as narrow, release::BROKER_INFO as FAMILY, repairs as remedies,
        startup as start,
    };

    pub mod audit {
        pub use crate::kafka::check::audit;
    }

    pub mod inspect {
        pub use crate::kafka::contents::inspect::*;
        pub use crate::kafka::open::{
            as_log_dir as as_directory, is_log_dir as looks_like,
            is_lone_partition as looks_like_partition,
        };
    }
}

pub(crate) mod writing {
    pub use crate::kafka::writing::append as life;
}

pub(crate) mod writing_append {
    pub use crate::kafka::writing::append::{edits_to_empty as emptied, simulate_append as live};
}

pub(crate) mod writing_batch {
    pub use crate::kafka::writing::batch::{BatchHeaderFields as Head, encode_batch as batch};
}

pub(crate) mod writing_power {
    pub use crate::kafka::writing::power::unflushed_ranges as unforced;
}
