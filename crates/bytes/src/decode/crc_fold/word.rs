//! A 16-byte word. It is a SIMD register in wasm, and a `u128` on other targets, where the tests
//! run.

#[cfg(not(target_feature = "simd128"))]
pub use number::Word;
#[cfg(target_feature = "simd128")]
pub use vector::Word;

#[cfg(not(target_feature = "simd128"))]
mod number {
    /// Sixteen bytes in an integer.
    #[derive(Clone, Copy)]
    pub struct Word(u128);

    impl Word {
        pub const ZERO: Self = Self(0);

        /// Loads a 128-bit value from little-endian bytes.
        pub fn from_bytes(bytes: &[u8; 16]) -> Self {
            Self(u128::from_le_bytes(*bytes))
        }

        /// Returns the 128-bit value as little-endian bytes.
        pub fn bytes(self) -> [u8; 16] {
            self.0.to_le_bytes()
        }

        /// Returns the last `bytes` bytes of the word `before`, followed by the first bytes of this
        /// word.
        pub(crate) fn preceded_by(self, before: Self, bytes: usize) -> Self {
            let bits = 8 * bytes as u32;
            Self(before.0.unbounded_shr(128 - bits) | self.0 << bits)
        }
    }

    impl std::ops::BitXor for Word {
        type Output = Self;

        fn bitxor(self, other: Self) -> Self {
            Self(self.0 ^ other.0)
        }
    }
}

#[cfg(target_feature = "simd128")]
mod vector {
    use std::arch::wasm32::{u8x16_shuffle, u64x2, u64x2_extract_lane, v128, v128_xor};

    /// Sixteen bytes in a SIMD register. Every method is inlined by force, because calls make the
    /// checksum twenty times slower in a build without link-time optimisation.
    #[derive(Clone, Copy)]
    pub struct Word(v128);

    impl Word {
        pub const ZERO: Self = Self(u64x2(0, 0));

        /// Loads a 128-bit value from little-endian bytes.
        #[inline(always)]
        pub fn from_bytes(bytes: &[u8; 16]) -> Self {
            let number = u128::from_le_bytes(*bytes);
            Self(u64x2(number as u64, (number >> 64) as u64))
        }

        /// Returns the 128-bit value as little-endian bytes.
        #[inline(always)]
        pub fn bytes(self) -> [u8; 16] {
            let low = u128::from(u64x2_extract_lane::<0>(self.0));
            (low | u128::from(u64x2_extract_lane::<1>(self.0)) << 64).to_le_bytes()
        }

        /// Returns the last `bytes` bytes of the word `before`, followed by the first bytes of this
        /// word. The SIMD shuffle instruction takes only constant indexes, so each byte count has
        /// its own match arm.
        #[inline(always)]
        pub(crate) fn preceded_by(self, before: Self, bytes: usize) -> Self {
            macro_rules! shuffle {
                ($n:literal: $($own:literal)*) => { Self(u8x16_shuffle::<$({ $own - $n }),*>(before.0, self.0)) };
                ($($n:literal)*) => {
                    match bytes {
                        $($n => shuffle!($n: 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31),)*
                        _ => self,
                    }
                };
            }
            shuffle!(1 2 3 4 5 6 7 8 9 10 11 12 13 14 15)
        }
    }

    impl std::ops::BitXor for Word {
        type Output = Self;

        #[inline(always)]
        fn bitxor(self, other: Self) -> Self {
            Self(v128_xor(self.0, other.0))
        }
    }
}
