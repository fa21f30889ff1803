//! Checksums that other threads work out, ahead of who decides about the batches.
//!
//! A thread guesses where the first batch of its stripe begins. What it tells is true all the same: *these bytes are a batch whose checksum
//! holds*. Whether the broker's walk comes by that place is for the walk to find, and where nothing is told it reads for itself.

use crate::decode::num::{u64_of, usize_of};
use crate::kafka::format::batch::{self, Header};
use crate::store::stripes::{LONGEST, Stripes};
use crate::store::{ReadAt, Window};
use std::collections::VecDeque;
use std::ops::Range;

/// Sound batches of format v2, by their positions.
type Sound = VecDeque<(u64, Header)>;

pub(super) struct Ahead<'f> {
    stripes: Stripes<'f, Sound>,
    sound: Sound,
}

impl<'f> Ahead<'f> {
    pub fn of(file: &'f dyn ReadAt) -> Option<Self> {
        Some(Self {
            stripes: Stripes::of(file, sound_in)?,
            sound: Sound::new(),
        })
    }

    /// Asked from front to back.
    pub fn sound_at(&mut self, position: u64) -> Option<Header> {
        if let Some(sound) = self.stripes.reach(position) {
            self.sound = sound;
        }
        let (_, header) = self.sound.pop_front_if(|(at, _)| *at == position)?;
        Some(header)
    }
}

fn sound_in(file: &dyn ReadAt, stripe: Range<u64>) -> Sound {
    let mut window = Window::scan(file);
    let mut next = first_in(&mut window, &stripe).unwrap_or(stripe.end);
    let one = || {
        let at = Some(next).filter(|at| *at < stripe.end)?;
        let header = Header::new(window.from(at, batch::HEADER).ok()?);
        let size = likely_size(&header)?;
        let bytes = window.from(at, size).ok()?.get(..size)?;
        next = at.saturating_add(u64_of(size));
        (header.crc() == Ok(batch::computed_crc(bytes))).then_some((at, header))
    };
    std::iter::from_fn(one).collect()
}

fn first_in(window: &mut Window<'_>, stripe: &Range<u64>) -> Option<u64> {
    const LOOK: usize = 8 << 10;
    const MAGIC_AT: usize = 16;
    stripe.clone().step_by(LOOK).find_map(|from| {
        let bytes = window.from(from, LOOK + batch::HEADER).ok()?;
        let bytes = bytes.get(..LOOK + batch::HEADER).unwrap_or(bytes);
        let size_at = |at: usize| likely_size(&Header::new(bytes.get(at..)?));
        let at =
            memchr::memchr_iter(2, bytes.get(MAGIC_AT..)?).find(|at| size_at(*at).is_some())?;
        Some(from.saturating_add(u64_of(at)))
    })
}

/// Of what looks like a batch that a broker wrote.
fn likely_size(header: &Header) -> Option<usize> {
    let length = u64::try_from(header.length().ok()?).ok()?;
    let size = usize_of(length.saturating_add(batch::LOG_OVERHEAD));
    let offsets = header.last_offset_delta().ok()?.saturating_add(1);
    let is_likely = header.magic() == Ok(2)
        && (batch::HEADER..=LONGEST).contains(&size)
        && (0..128).contains(&header.attributes().ok()?)
        && (0..=offsets).contains(&header.count().ok()?);
    is_likely.then_some(size)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::stripes::tests::ByThree;

    fn batch_around(records: &[u8]) -> Vec<u8> {
        let mut bytes = [&[0; batch::HEADER], records].concat();
        let length = bytes.len() as u32 - 12;
        bytes[8..12].copy_from_slice(&length.to_be_bytes());
        bytes[16] = 2;
        let crc = batch::computed_crc(&bytes);
        bytes[17..21].copy_from_slice(&crc.to_be_bytes());
        bytes
    }

    #[test]
    fn a_damaged_batch_is_never_called_sound_though_it_holds_a_sound_one() {
        let good = batch_around(b"a record");
        let mut damaged = batch_around(&good);
        damaged[30] ^= 1;
        for block in 1..40 {
            let bytes = [good.repeat(20), damaged.clone(), good.clone()].concat();
            let file = ByThree { bytes, block };
            let mut ahead = Ahead::of(&file).unwrap();
            let first_untold = (0..).find(|no| ahead.sound_at(no * good.size()).is_none());
            assert_eq!(first_untold, Some(20), "blocks of {block}");
        }
    }
}
