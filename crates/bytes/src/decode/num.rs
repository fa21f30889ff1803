//! Converts between Java's `int` and `long` (signed and wrapping), file positions (`u64`) and slice
//! lengths (`usize`, which has 32 bits in wasm). The conversions are in one place so that the rest
//! of the library needs no `as`.

/// Converts a slice length to a `u64`.
#[expect(
    clippy::as_conversions,
    reason = "usize has at most 64 bits on every target"
)]
#[inline]
pub const fn u64_of(len: usize) -> u64 {
    len as u64
}

/// Converts a `u64` to a slice length, saturating. In wasm, `usize::MAX` is past the end of every
/// slice, like any position over 4 GiB.
#[inline]
pub fn usize_of(pos: u64) -> usize {
    usize::try_from(pos).unwrap_or(usize::MAX)
}

/// Truncates to the low 32 bits, like Java's `(int)` cast.
#[expect(clippy::as_conversions, reason = "Java truncates in the same way")]
#[inline]
pub const fn java_int(long: i64) -> i32 {
    long as i32
}

/// Converts a file position to a `long`, saturating.
#[inline]
pub fn long_of(pos: u64) -> i64 {
    i64::try_from(pos).unwrap_or(i64::MAX)
}

/// Converts a `long` to a file position. Negative values become 0.
#[inline]
pub fn pos_of(long: i64) -> u64 {
    u64::try_from(long).unwrap_or(0)
}

/// Returns `to - from` for two positions that the caller's own logic has put in order. Builds with
/// debug assertions check the order, and others saturate. Values from a file need `saturating_sub`.
#[track_caller]
pub fn distance(from: u64, to: u64) -> u64 {
    debug_assert!(from <= to, "{from} is after {to}");
    to.saturating_sub(from)
}

/// Converts a slice length to a `long`.
pub fn long_len(len: usize) -> i64 {
    long_of(u64_of(len))
}

/// Decodes a big-endian `int`.
pub fn i32_be(bytes: [u8; 4]) -> i32 {
    i32::from_be_bytes(bytes)
}

/// Reinterprets an `int` as unsigned, which is how it is written in hex.
#[inline]
pub const fn u32_bits(int: i32) -> u32 {
    int.cast_unsigned()
}

/// Reinterprets 32 bits as a signed `int`, which is how Java prints them.
pub const fn i32_bits(bits: u32) -> i32 {
    bits.cast_signed()
}

/// Computes Java's `%` on `long`. A zero divisor gives 0, where Java would throw.
pub fn java_rem(a: i64, b: i64) -> i64 {
    a.checked_rem(b).unwrap_or(0)
}

/// Computes Java's `/` on `long`. A zero divisor or an overflow gives 0.
#[inline]
pub fn java_div(a: i64, b: i64) -> i64 {
    a.checked_div(b).unwrap_or(0)
}
