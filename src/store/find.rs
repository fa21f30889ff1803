//! Bytes looked for in a file, a stretch at a time.

use super::stripes::{Look, Noted, Offer, Sight, Stripes};
use super::{PAGE, ReadAt, ReadError, Window};
use crate::decode::num::{u64_of, usize_of};
use std::ops::Range;

/// How far a search came.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Sought {
    Found(u64),
    /// Not up to here.
    NotYet(u64),
    Nowhere,
}

/// The first place at or behind `from` where a file holds `needle`, within about `budget` bytes.
pub fn find(file: &dyn ReadAt, needle: &[u8], from: u64, budget: u64) -> Result<Sought, ReadError> {
    let finder = memchr::memmem::Finder::new(needle);
    let mut window = Window::scan(file);
    let (size, need) = (file.size(), u64_of(needle.len()));
    let mut at = from;
    let stop = from.saturating_add(budget);
    while !needle.is_empty() && at.saturating_add(need) <= size {
        if at >= stop {
            return Ok(Sought::NotYet(at));
        }
        let want = file.block().max(needle.len());
        let bytes = window.from(at, want)?;
        if let Some(found) = finder.find(bytes) {
            return Ok(Sought::Found(at.saturating_add(u64_of(found))));
        }
        // What is looked for may lie across the seam.
        let step = bytes.len().saturating_sub(needle.len()).saturating_add(1);
        at = at.saturating_add(u64_of(step));
    }
    Ok(Sought::Nowhere)
}

/// Whether there are only zeros: a block at once, as processors like it.
pub fn is_zeros(bytes: &[u8]) -> bool {
    const BLOCK: usize = 256;
    let is_zero = |block: &[u8]| block.iter().fold(0, |all, byte| all | byte) == 0;
    bytes.chunks(BLOCK).all(is_zero)
}

/// Where the zeros begin that go to the end of the file.
pub fn end_of_data(file: &dyn ReadAt, from: u64) -> Result<u64, ReadError> {
    end_of_data_before(file, from, file.size())
}

const BLOCK: u64 = 1 << 20;

/// Where the zeros begin that go on up to `end`.
pub fn end_of_data_before(file: &dyn ReadAt, from: u64, end: u64) -> Result<u64, ReadError> {
    /// Less is not worth a crew.
    const LEAST: u64 = 12 * BLOCK;
    let (mut end, mut zeros, mut has_crew) = (end, 0, true);
    loop {
        if end.saturating_sub(from) > BLOCK {
            end = end_before_holes(file, from, end);
        }
        if end <= from {
            return Ok(from);
        }
        // A log's last file may have a gigabyte of them, and a browser knows of no holes. A crew reads forwards: as much again each time.
        let last = |bytes| end.saturating_sub(bytes).max(from)..end;
        let of_crew = last(LEAST.max(zeros));
        let by_crew = (has_crew && zeros > 0).then(|| end_by_crew(file, of_crew.clone()));
        // What hindered one would hinder the next.
        has_crew &= by_crew != Some(None);
        let (start, found) = match by_crew.flatten() {
            Some(found) => (of_crew.start, found),
            None => (last(BLOCK).start, end_by_reading(file, last(BLOCK))?),
        };
        if found > start {
            return Ok(found);
        }
        zeros = zeros.saturating_add(end.saturating_sub(start));
        end = start;
    }
}

/// Like [`end_of_data_before`], for a range that is expected to hold only zeros: one crew reads all of it.
pub(crate) fn end_of_data_in(file: &dyn ReadAt, part: Range<u64>) -> Result<u64, ReadError> {
    let end = end_before_holes(file, part.start, part.end);
    match end_by_crew(file, part.start..end) {
        Some(found) => Ok(found),
        None => end_of_data_before(file, part.start, end),
    }
}

fn end_by_reading(file: &dyn ReadAt, part: Range<u64>) -> Result<u64, ReadError> {
    let mut bytes = vec![0; usize_of(part.end.saturating_sub(part.start))];
    file.read_exact_at(part.start, &mut bytes)?;
    Ok(part.start.saturating_add(u64_of(before_zeros(&bytes))))
}

/// How many bytes stand before the zeros at the end.
fn before_zeros(bytes: &[u8]) -> usize {
    let is_zeros = |chunk: &&[u8; 256]| chunk.iter().fold(0, |any, byte| any | byte) == 0;
    let zeros = bytes
        .as_rchunks()
        .1
        .iter()
        .rev()
        .take_while(is_zeros)
        .count();
    let rest = bytes.len().saturating_sub(zeros.saturating_mul(256));
    let last = bytes.iter().take(rest).rposition(|byte| *byte != 0);
    last.map_or(0, |last| last.saturating_add(1))
}

/// `None` unless there is one that reads all of it.
fn end_by_crew(file: &dyn ReadAt, part: Range<u64>) -> Option<u64> {
    let mut stripes = Stripes::of_part(file, part.clone(), BeforeZeros)?;
    let (mut at, mut found) = (part.start, part.start);
    while at < part.end {
        let Offer::Stretch(stretch) = stripes.offer_at(at) else {
            return None;
        };
        if let data @ 1.. = u64::from_le_bytes(*stretch.notes.first_chunk()?) {
            found = at.saturating_add(data);
        }
        at = stretch.stop;
    }
    Some(found)
}

/// Takes all bytes, and notes [`before_zeros`] of each stretch.
pub(crate) struct BeforeZeros;

impl Look for BeforeZeros {
    fn first_in(&self, _: &[u8], _: u64) -> Option<usize> {
        Some(0)
    }

    fn note(&self, sight: Sight<'_>, notes: &mut Vec<u8>) -> Noted {
        let bytes = sight.bytes.get(..sight.until).unwrap_or(sight.bytes);
        notes.extend(u64_of(before_zeros(bytes)).to_le_bytes());
        let (good, needs) = (bytes.len(), Some(1));
        Noted { good, needs }
    }

    fn in_words(&self) -> String {
        "zeros".to_owned()
    }
}

/// A place behind which there are only holes up to `end`, to a page. A host tells where data goes on, not where it went before: the place
/// is closed in by halves.
fn end_before_holes(file: &dyn ReadAt, from: u64, end: u64) -> u64 {
    let is_data_behind = |at| file.data_from(at).is_some_and(|data| data < end);
    if !is_data_behind(from) {
        return from;
    }
    let (mut low, mut high) = (from, end);
    while high.saturating_sub(low) > u64_of(PAGE) {
        let middle = low.midpoint(high);
        if is_data_behind(middle) {
            low = middle;
        } else {
            high = middle;
        }
    }
    high
}

/// The first hit of `find` in a stretch, which is looked through block by block with as much overlap as a hit is long. No hit lies in
/// zeros alone: holes are passed by.
pub fn search(
    window: &mut Window<'_>,
    from: u64,
    end: u64,
    len: u64,
    find: impl Fn(&[u8]) -> Option<usize>,
) -> Result<Option<u64>, ReadError> {
    let overlap = len.saturating_sub(1);
    let mut at = from;
    while at.saturating_add(len) <= end {
        let bytes = window.from(at, usize_of(len))?;
        let here = usize_of(end.saturating_sub(at)).min(bytes.len());
        let bytes = bytes.get(..here).unwrap_or(bytes);
        if let Some(found) = find(bytes) {
            return Ok(Some(at.saturating_add(u64_of(found))));
        }
        let next = at.saturating_add(u64_of(here)).saturating_sub(overlap);
        let Some(data) = window.data_from(next) else {
            return Ok(None);
        };
        at = data.saturating_sub(overlap).max(next);
    }
    Ok(None)
}

/// What a person typed: `0xda a3 20a7` is bytes, anything else the bytes of the text.
pub fn needle(typed: &str) -> Option<Vec<u8>> {
    let Some(hex) = typed.strip_prefix("0x") else {
        return (!typed.is_empty()).then(|| typed.as_bytes().to_vec());
    };
    let digits: Vec<u8> = hex
        .chars()
        .filter(|c| !c.is_whitespace())
        .map(|c| c.to_digit(16).and_then(|digit| u8::try_from(digit).ok()))
        .collect::<Option<_>>()?;
    let (pairs, rest) = digits.as_chunks::<2>();
    (rest.is_empty() && !pairs.is_empty()).then(|| {
        let byte = |[high, low]: &[u8; 2]| (high << 4) | low;
        pairs.iter().map(byte).collect()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_crew_finds_the_last_byte_before_megabytes_of_zeros() {
        use crate::store::stripes::tests::ByThree;
        for (last, end) in [
            (99, 100),
            (100, 101),
            (16_099, 16_100),
            (16_100, 16_101),
            (1_999_999, 2_000_000),
        ] {
            let (mut bytes, block) = (vec![0; 26 << 20], 1000);
            (bytes[last / 2], bytes[last]) = (1, 1);
            let file = ByThree { bytes, block };
            assert_eq!(end_by_crew(&file, 100..file.size()), Some(end));
            assert_eq!(end_of_data(&file, 100), Ok(end));
        }
    }

    #[test]
    fn a_crew_that_failed_is_not_asked_again() {
        use crate::store::stripes::{Crew, Task};
        struct Failing(std::cell::Cell<u32>);
        impl ReadAt for Failing {
            fn size(&self) -> u64 {
                40 << 20
            }
            fn crew(&self, _: Task) -> Option<Crew> {
                self.0.update(|asked| asked + 1);
                Some(Box::new(std::iter::empty()))
            }
            fn read_exact_at(&self, _: u64, _: &mut [u8]) -> Result<(), ReadError> {
                Ok(())
            }
        }
        let file = Failing(0.into());
        assert_eq!((end_of_data(&file, 7), file.0.get()), (Ok(7), 1));
    }

    #[test]
    fn bytes_are_found_across_blocks_and_after_a_pause() {
        let mut file = vec![0u8; 300 << 10];
        let at = file.block() - 2;
        file[at..at + 4].copy_from_slice(b"stop");
        assert_eq!(
            find(&file, b"stop", 0, u64::MAX).unwrap(),
            Sought::Found(at as u64)
        );
        assert_eq!(
            find(&file, b"stop", at as u64 + 1, u64::MAX).unwrap(),
            Sought::Nowhere
        );
        let Sought::NotYet(next) = find(&file, b"stop", 0, 1).unwrap() else {
            panic!()
        };
        assert_eq!(
            find(&file, b"stop", next, u64::MAX).unwrap(),
            Sought::Found(at as u64)
        );
    }

    #[test]
    fn hex_is_bytes_and_text_is_text() {
        assert_eq!(needle("0xda a3 20A7"), Some(vec![0xda, 0xa3, 0x20, 0xa7]));
        assert_eq!(needle("0xda a"), None, "half a byte");
        assert_eq!(needle("0x"), None);
        assert_eq!(needle("TagA"), Some(b"TagA".to_vec()));
        assert_eq!(needle(""), None);
    }
}
