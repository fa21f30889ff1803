//! The reasons for which a commit log record fails validation, and the rule for each.

use crate::rules;
use storescope_model::Rule;

/// The reason why a commit log record is invalid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RejectReason {
    /// Fewer bytes are left than a field needs (`BufferUnderflowException`).
    Underflow {
        need: u64,
        left: u64,
    },
    Magic {
        found: u32,
    },
    /// The size and magic code are zero, as after the last message of every healthy log. The broker
    /// treats this like any unknown magic code.
    NothingWritten,
    /// `totalSize` exceeds the rest of the file. Since 5.3.2 this is checked before the record is
    /// parsed.
    BeyondFile {
        need: u64,
        left: u64,
    },
    /// `totalSize` is negative. Since 5.5.1 this is checked before the record is parsed.
    NegativeFirst {
        stored: i32,
    },
    /// `new byte[totalSize]` with a negative size (`NegativeArraySizeException`).
    NegativeSize {
        stored: i32,
    },
    /// `new byte[totalSize]` exceeds the JVM's array limit and throws an uncaught
    /// `OutOfMemoryError`.
    HugeSize {
        stored: i32,
    },
    /// A field's length is negative or greater than `totalSize` (`IndexOutOfBoundsException`).
    Part {
        name: &'static str,
        len: i32,
        room: i32,
    },
    BodyCrc {
        stored: u32,
        computed: u32,
    },
    /// With `duplicationEnable` (5.x), `DUP_INFO` is missing or does not have two parts.
    DupInfo {
        found: Option<String>,
    },
    /// With `forceVerifyPropCRC`, the checksum over the entire record does not match.
    PropertyCrc {
        stored: u32,
        computed: u32,
    },
    PropertyCrcMissing,
    /// The property CRC is 0, which 5.2 to 5.3.1 treat as missing.
    PropertyCrcZero,
    /// `INNER_BASE` or `INNER_NUM` is not a number (`NumberFormatException`, 5.x).
    InnerBatch {
        name: &'static str,
        text: String,
    },
    /// With `checkCommitLogOffsetOnRecover` (5.5), the record's `physicalOffset` is outside its
    /// file.
    OffsetField {
        stored: i64,
    },
    /// The level of a delayed message is not a number (`NumberFormatException`).
    DelayLevel {
        text: String,
    },
    Lengths {
        total_size: i32,
        sum: i32,
        body_len: i32,
        topic_len: i32,
        properties_len: i32,
    },
}

impl RejectReason {
    /// Returns the recovery rule that represents the broker's check for this kind of invalid
    /// record.
    pub fn rule(&self) -> &'static Rule {
        match self {
            Self::Underflow { .. } => &rules::CHECK_UNDERFLOW,
            Self::Magic { .. } => &rules::CHECK_MAGIC,
            Self::NothingWritten => &rules::CHECK_ZEROS,
            Self::NegativeSize { .. } => &rules::CHECK_NEGATIVE_SIZE,
            Self::NegativeFirst { .. } => &rules::CHECK_NEGATIVE_FIRST,
            Self::HugeSize { .. } => &rules::CHECK_HUGE_SIZE,
            Self::Part { .. } => &rules::CHECK_PART,
            Self::BodyCrc { .. } => &rules::CHECK_BODY_CRC,
            Self::BeyondFile { .. } => &rules::CHECK_REMAINING,
            Self::DupInfo { .. } => &rules::CHECK_DUP_INFO,
            Self::PropertyCrc { .. } => &rules::CHECK_PROPERTY_CRC,
            Self::PropertyCrcMissing => &rules::CHECK_PROPERTY_CRC_MISSING,
            Self::PropertyCrcZero => &rules::CHECK_PROPERTY_CRC_ZERO,
            Self::InnerBatch { .. } => &rules::CHECK_INNER_BATCH,
            Self::OffsetField { .. } => &rules::CHECK_OFFSET_FIELD,
            Self::DelayLevel { .. } => &rules::CHECK_DELAY_LEVEL,
            Self::Lengths { .. } => &rules::CHECK_LENGTHS,
        }
    }
}
