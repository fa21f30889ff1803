//! Reads a log file from front to back and checks its records, ahead of who decides about them.
//!
//! Facts without decisions: a [`Block`] of whole good records, and what comes behind the last one. A host with threads cuts the file into
//! [`Stripes`]. Each thread looks for the first record of its stripe and checks from there, waiting for no other. That is a guess, for a body may
//! hold what looks like a record: a stripe is taken only if it begins exactly where the scan has come to. What no thread offers, and every
//! bad record, the scan reads itself. So the records are the same with any number of threads.
//!
//! The bytes of a record stay with the thread that read them, and in its processor's cache: of all but its texts nobody wants to know more.

use super::check_message::{Bad, Buffer, Check, Checked, NeedMore, check_message};
use super::delay_levels::DelayLevels;
use super::dispatch_request::DispatchRequest;
use crate::decode::Cursor;
use crate::decode::num::{pos_of, u64_of, usize_of};
use crate::recovery::release::InForce;
use crate::rocketmq::format::message;
use crate::rocketmq::release::Known;
use crate::store::stripes::{LONGEST, Stripes};
use crate::store::{ReadAt, ReadError, Window};
use std::collections::VecDeque;
use std::ops::Range;

/// Records that were checked, one after the other.
#[derive(Default)]
pub(crate) struct Block {
    /// Where in the file it begins.
    pub start: u64,
    /// Where in the file its last good record ends.
    pub stop: u64,
    /// What is dispatched of each good record; they stand one behind the other.
    requests: Vec<DispatchRequest>,
    /// Their topics and properties.
    texts: Vec<u8>,
    /// What comes behind the good records, if the scan of the file ends here.
    pub end: Option<BlockEnd>,
}

impl Block {
    /// Its good records, in memory of their own. Written there one by one, each would wait for memory that another core has read last.
    fn good(&self) -> Self {
        Self {
            requests: self.requests.clone(),
            texts: self.texts.clone(),
            end: None,
            ..*self
        }
    }

    /// Empty, in the same memory.
    fn anew(mut self, start: u64) -> Self {
        self.requests.clear();
        self.texts.clear();
        (self.start, self.stop, self.end) = (start, start, None);
        self
    }

    /// The good records, each with what its texts lie in.
    pub fn messages(&self) -> impl Iterator<Item = (&DispatchRequest, &[u8])> {
        self.requests
            .iter()
            .map(|request| (request, self.texts.as_slice()))
    }
}

/// How far it is from a record to the next.
pub(crate) fn len_of(msg_size: i32) -> u64 {
    pos_of(i64::from(msg_size)).max(1)
}

pub(crate) enum BlockEnd {
    Blank,
    Bad(Bad),
}

/// How records are checked: what [`Check`] is, in a form that can go to a thread.
#[derive(Clone)]
pub(crate) struct Checking {
    pub crc: bool,
    pub dup_info: bool,
    pub property_crc: bool,
    pub buffer: Buffer,
    pub delays: DelayLevels,
    pub release: Known,
    pub without: Option<String>,
}

impl Checking {
    pub fn check(&self) -> Check<'_> {
        Check {
            crc: self.crc,
            body: true,
            dup_info: self.dup_info,
            property_crc: self.property_crc,
            buffer: self.buffer,
            delays: &self.delays,
            splits_values: self.release.policy().splits_values,
            rules: InForce::of(self.release).without(self.without.as_deref()),
        }
    }
}

/// Gives the blocks of a file in order.
pub(crate) struct LogScanner<'f> {
    reader: Reader<'f>,
    stripes: Option<Stripes<'f, Guessed>>,
    guessed: Guessed,
}

/// The blocks of a stripe, each with the buffer that the records up to its end take.
type Guessed = VecDeque<(Block, Buffer)>;

impl<'f> LogScanner<'f> {
    pub fn open(file: &'f dyn ReadAt, checking: Checking) -> Self {
        Self {
            reader: Reader::from(file, checking.clone(), 0),
            guessed: Guessed::new(),
            stripes: Stripes::of(file, move |file, stripe| {
                guess(file, checking.clone(), stripe)
            }),
        }
    }

    /// The next block; an empty one without an end does not come up. `used` is one that nobody needs any more: its memory serves again.
    pub fn next(&mut self, used: Option<Block>) -> Result<Block, ReadError> {
        let (used, reader) = (used.unwrap_or_default(), &mut self.reader);
        let Some(stripes) = &mut self.stripes else {
            return reader.read_block(used);
        };
        if let Some(guessed) = stripes.reach(reader.at) {
            self.guessed = guessed;
        }
        if let Some((block, buffer)) = self.guessed.pop_front()
            && block.start == reader.at
        {
            reader.at = block.stop;
            reader.checking.buffer = reader.checking.buffer.max(buffer);
            return Ok(block);
        }
        self.guessed.clear();
        let mut block = used.anew(reader.at);
        reader.read_on(&mut block, stripes.end(), usize::MAX)?;
        Ok(block)
    }
}

/// The good records that begin in a stripe, from what looks like its first one on. Why they end is for the scan to find.
fn guess(file: &dyn ReadAt, mut checking: Checking, stripe: Range<u64>) -> Guessed {
    // What is good with the shortest one is good with any.
    checking.buffer.forget();
    let start = first_in(file, &stripe).unwrap_or(stripe.end);
    let mut reader = Reader::from(file, checking, start);
    let (mut guessed, mut block) = (Guessed::new(), Block::default());
    while reader.at < stripe.end && block.end.is_none() {
        block = block.anew(reader.at);
        if reader.read_on(&mut block, stripe.end, LONGEST).is_err() || block.requests.is_empty() {
            break;
        }
        guessed.push_back((block.good(), reader.checking.buffer));
    }
    guessed
}

fn first_in(file: &dyn ReadAt, stripe: &Range<u64>) -> Option<u64> {
    let mut window = Window::with_block(file, LOOK);
    stripe.clone().step_by(LOOK).find_map(|from| {
        let bytes = window.from(from, LOOK + 8).ok()?;
        let at = message::find_magic(bytes.get(usize_of(message::MAGIC_AT)..)?)?;
        Some(from.saturating_add(u64_of(at)))
    })
}

pub(crate) struct Reader<'f> {
    file: &'f dyn ReadAt,
    checking: Checking,
    at: u64,
    bytes: Vec<u8>,
}

impl<'f> Reader<'f> {
    /// Begins at a record.
    pub fn from(file: &'f dyn ReadAt, checking: Checking, at: u64) -> Self {
        Self {
            file,
            checking,
            at,
            bytes: Vec::new(),
        }
    }

    pub fn read_block(&mut self, used: Block) -> Result<Block, ReadError> {
        let mut block = used.anew(self.at);
        self.read_on(&mut block, u64::MAX, usize::MAX)?;
        Ok(block)
    }

    /// Adds the records of one read to a block, those that begin before `until`. None that asks for more than `longest` bytes.
    fn read_on(&mut self, block: &mut Block, until: u64, longest: usize) -> Result<(), ReadError> {
        let (start, file) = (self.at, self.file);
        let left = file.size().saturating_sub(start);
        let read = |bytes: &mut Vec<u8>, want: usize| {
            bytes.resize(usize_of(left).min(want), 0);
            file.read_exact_at(start, bytes)
        };
        let mut check = self.checking.check();
        let (mut good, enough) = (0, usize_of(until.saturating_sub(start)));
        read(
            &mut self.bytes,
            file.block().min(enough.saturating_add(LOOK)),
        )?;
        while block.end.is_none() && good < enough {
            let record = self.bytes.get(good..).unwrap_or(&[]);
            let mut cursor = Cursor::new(record, left.saturating_sub(u64_of(good)));
            match check_message(&mut cursor, check) {
                Ok(Checked::Message(mut request)) => {
                    good = good.saturating_add(usize_of(len_of(request.msg_size)));
                    check.buffer.keep(request.msg_size);
                    request.move_texts(record, &mut block.texts);
                    block.requests.push(request);
                }
                Ok(Checked::Blank) => block.end = Some(BlockEnd::Blank),
                Ok(Checked::Bad(bad)) => block.end = Some(BlockEnd::Bad(bad)),
                // The next read begins with it.
                Err(NeedMore(more)) if good > 0 || more > longest => break,
                Err(NeedMore(more)) => {
                    // With what stands behind its body, most likely.
                    read(&mut self.bytes, more.saturating_add(file.block()))?;
                }
            }
        }
        self.checking.buffer = check.buffer;
        self.at = start.saturating_add(u64_of(good));
        block.stop = self.at;
        Ok(())
    }
}

/// Most records are shorter: so far a stripe's first one is looked for at a time, and its last one read beyond it.
const LOOK: usize = 8 << 10;

#[cfg(test)]
mod tests {
    use super::super::check_message::tests::message;
    use super::*;
    use crate::store::stripes::tests::ByThree;

    /// A tool that mirrors a cluster sends stored messages as bodies; and behind a torn one stand more that are whole.
    #[test]
    fn records_in_a_body_and_behind_the_end_are_none_of_the_scan_wherever_stripes_begin() {
        let inner = message("Inner", b"x", "");
        let good: Vec<u8> = (0..40)
            .flat_map(|n| message("Outer", &inner.repeat(n % 7), ""))
            .collect();
        let bytes = [&good, &[0; 9][..], &inner.repeat(30)].concat();
        for block in 1..80 {
            let file = ByThree {
                bytes: bytes.clone(),
                block,
            };
            let checking = Checking {
                crc: true,
                dup_info: false,
                property_crc: false,
                buffer: Buffer::KEPT,
                delays: DelayLevels::NONE,
                release: Known::R5_5_1,
                without: None,
            };
            let (mut scanner, mut topics) = (LogScanner::open(&file, checking), Vec::new());
            let end = loop {
                let block = scanner.next(None).unwrap();
                topics.extend(
                    block
                        .messages()
                        .map(|(one, texts)| one.topic(texts).into_owned()),
                );
                if block.end.is_some() {
                    break block.stop;
                }
            };
            assert_eq!(topics, ["Outer"; 40], "blocks of {block}");
            assert_eq!(end, good.size());
        }
    }
}
