//! Files that are put together from ranges of other files, without copying their bytes.

use super::stripes::{ScanTask, StripeResults};
use super::{ReadAt, ReadError, read_range};
use crate::decode::num::{distance, u64_of, usize_of};
use std::fmt;
use std::ops::Range;
use std::rc::Rc;

/// A range of a file, or as many zeros.
#[derive(Clone)]
pub struct FileSlice {
    file: Option<Rc<dyn ReadAt>>,
    range: Range<u64>,
}

impl FileSlice {
    pub fn new(file: Rc<dyn ReadAt>, range: Range<u64>) -> Self {
        let file = Some(file);
        Self { file, range }
    }

    pub fn zeros(length: u64) -> Self {
        let range = 0..length;
        Self { file: None, range }
    }

    pub fn len(&self) -> u64 {
        distance(self.range.start, self.range.end)
    }

    pub fn is_empty(&self) -> bool {
        self.range.is_empty()
    }

    /// Returns as much of `part` as this slice has. Its first byte is at 0.
    pub fn slice(&self, part: Range<u64>) -> Self {
        let in_file = |at| self.range.start.saturating_add(at).min(self.range.end);
        Self {
            file: self.file.clone(),
            range: in_file(part.start)..in_file(part.end.max(part.start)),
        }
    }

    pub fn read(&self) -> Result<Vec<u8>, ReadError> {
        match &self.file {
            Some(file) => read_range(&**file, self.range.clone()),
            None => Ok(vec![0; usize_of(self.len())]),
        }
    }

    /// Splits the slice into parts that fit into memory.
    pub fn chunks(&self) -> impl Iterator<Item = Self> {
        const CHUNK_BYTES: u64 = 256 << 10;
        let starts = (0..self.len()).step_by(usize_of(CHUNK_BYTES));
        starts.map(|start| self.slice(start..start.saturating_add(CHUNK_BYTES)))
    }

    pub fn is_zeros(&self) -> bool {
        self.file.is_none()
    }

    pub(crate) fn is_of(&self, file: &Rc<dyn ReadAt>) -> bool {
        self.file.as_ref().is_some_and(|own| Rc::ptr_eq(own, file))
    }

    fn is_continued_by(&self, next: &Self) -> bool {
        match &next.file {
            Some(file) => self.is_of(file) && self.range.end == next.range.start,
            None => self.is_zeros(),
        }
    }
}

impl From<Vec<u8>> for FileSlice {
    fn from(bytes: Vec<u8>) -> Self {
        let length = u64_of(bytes.len());
        Self::new(Rc::new(bytes), 0..length)
    }
}

impl fmt::Debug for FileSlice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} bytes", self.len())
    }
}

/// A sequence of slices that reads as one file.
#[derive(Clone, Default)]
pub struct SplicedFile {
    /// The file that this one replaces. Its scans are reused where its bytes have stayed in place.
    original: Option<Rc<dyn ReadAt>>,
    /// Each slice with its position.
    slices: Vec<(u64, FileSlice)>,
}

impl SplicedFile {
    /// Returns an unchanged view of `file`.
    pub fn over(file: &Rc<dyn ReadAt>) -> Self {
        let mut spliced = Self::default().replacing(Some(file));
        spliced.push(FileSlice::new(file.clone(), 0..file.size()));
        spliced
    }

    pub fn replacing(self, original: Option<&Rc<dyn ReadAt>>) -> Self {
        let original = original.cloned();
        Self { original, ..self }
    }

    pub fn push(&mut self, slice: FileSlice) {
        let position = self.size();
        match self.slices.last_mut() {
            _ if slice.is_empty() => {}
            Some((_, last)) if last.is_continued_by(&slice) => {
                last.range.end = last.range.end.saturating_add(slice.len());
            }
            _ => self.slices.push((position, slice)),
        }
    }

    /// Appends a range of `other`.
    pub fn append(&mut self, other: &Self, range: Range<u64>) {
        for (_, slice) in other.slices_in(range) {
            self.push(slice);
        }
    }

    /// Yields the slices that make up `range`, with their positions.
    pub fn slices_in(&self, range: Range<u64>) -> impl Iterator<Item = (u64, FileSlice)> {
        let Range { start, end } = range;
        let ends_before = |(at, slice): &(u64, FileSlice)| at.saturating_add(slice.len()) <= start;
        let first = self.slices.partition_point(ends_before);
        let following = self.slices.iter().skip(first);
        following
            .take_while(move |(at, _)| *at < end)
            .map(move |(at, slice)| {
                let part = start.saturating_sub(*at)..end.saturating_sub(*at);
                (start.max(*at), slice.slice(part))
            })
    }

    /// Truncates the file, or extends it with zeros.
    pub fn set_len(&mut self, length: u64) {
        self.slices = self.slices_in(0..length).collect();
        self.push(FileSlice::zeros(length.saturating_sub(self.size())));
    }

    pub fn write(&mut self, position: u64, slice: FileSlice) {
        let before = self.clone();
        self.set_len(position);
        self.push(slice);
        self.append(&before, self.size()..u64::MAX);
    }

    /// Returns true if the original has these bytes at the same position.
    pub fn is_in_place(&self, position: u64, slice: &FileSlice) -> bool {
        slice.range.start == position && self.original.iter().any(|file| slice.is_of(file))
    }

    pub fn is_unchanged(&self) -> bool {
        let original = self.base_file_if_unedited(&(0..self.size()));
        original.is_some_and(|file| file.size() == self.size())
    }
}

impl ReadAt for SplicedFile {
    fn size(&self) -> u64 {
        let last = self.slices.last();
        last.map_or(0, |(at, slice)| at.saturating_add(slice.len()))
    }

    fn modified(&self) -> Option<i64> {
        self.original.as_ref()?.modified()
    }

    fn start_parallel_scan(&self, mut task: ScanTask) -> Option<StripeResults> {
        if task.look.has_independent_records() {
            let (at, first) = self.slices_in(task.part.clone()).next()?;
            task.part.end = at.saturating_add(first.len());
        }
        self.base_file_if_unedited(&task.part)?
            .start_parallel_scan(task)
    }

    fn base_file_if_unedited(&self, range: &Range<u64>) -> Option<&Rc<dyn ReadAt>> {
        let mut slices = self.slices_in(range.clone());
        let is_unedited =
            range.end <= self.size() && slices.all(|(at, slice)| self.is_in_place(at, &slice));
        self.original.as_ref().filter(|_| is_unedited)
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        self.slices_in(offset..u64::MAX).find_map(|(at, slice)| {
            let Range { start, end } = slice.range;
            let data = slice.file?.data_from(start).filter(|data| *data < end)?;
            Some(at.saturating_add(data.saturating_sub(start)))
        })
    }

    fn read_exact_at(&self, offset: u64, mut buf: &mut [u8]) -> Result<(), ReadError> {
        let end = offset.saturating_add(u64_of(buf.len()));
        if end > self.size() {
            return Err(ReadError::at(offset, buf.len(), "the file ends earlier"));
        }
        for (_, slice) in self.slices_in(offset..end) {
            let (part, rest) = buf.split_at_mut(usize_of(slice.len()));
            match slice.file {
                Some(file) => file.read_exact_at(slice.range.start, part)?,
                None => part.fill(0),
            }
            buf = rest;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn random_writes_and_truncations_match_those_of_a_vector() {
        let mut random = fastrand::Rng::with_seed(0);
        let mut expected: Vec<u8> = (1..=200).collect();
        let original: Rc<dyn ReadAt> = Rc::new(expected.clone());
        let mut file = SplicedFile::over(&original);
        assert!(file.is_unchanged());
        for _ in 0..500 {
            let (at, length) = (random.usize(..250), random.usize(1..30));
            if random.u8(..5) == 0 {
                expected.resize(at, 0);
                file.set_len(at as u64);
            } else {
                let bytes: Vec<u8> = (0..length).map(|_| random.u8(..)).collect();
                expected.resize(expected.len().max(at + length), 0);
                expected[at..at + length].copy_from_slice(&bytes);
                file.write(at as u64, bytes.into());
            }
            let from = random.usize(..=expected.len());
            let found = read_range(&file, from as u64..file.size()).unwrap();
            assert_eq!(found, expected[from..]);
        }
    }
}
