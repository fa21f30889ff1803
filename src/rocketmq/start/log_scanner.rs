//! Reads a log file from front to back and checks its records, ahead of who decides about them.
//!
//! Facts without decisions: a [`Block`] of whole good records, and what comes behind the last one. A host with threads cuts the file into
//! stripes. Each thread looks for the first record of its stripe and checks from there, waiting for no other. That is a guess, for a body may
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
use crate::rocketmq::format::message::{self, Version};
use crate::rocketmq::release::Known;
use crate::store::{ReadAt, ReadError, Window};
use std::collections::VecDeque;
use std::ops::Range;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};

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
    /// The one whose stripe is next in front.
    threads: VecDeque<Ahead>,
    /// Where that stripe begins.
    next_stripe: u64,
}

/// A thread that reads every so many stripes.
struct Ahead {
    stripes: Receiver<Block>,
    used: SyncSender<Block>,
}

/// So many stripes of a thread may wait to be decided about.
const WAITING: usize = 2;

/// Many reads long: to wake another thread costs as much as to check a hundred messages.
fn stripe_len(file: &dyn ReadAt) -> u64 {
    u64_of(file.block()).saturating_mul(32)
}

impl<'f> LogScanner<'f> {
    pub fn open(file: &'f dyn ReadAt, checking: Checking) -> Self {
        let (files, len) = (file.for_threads(), stripe_len(file));
        let every = files.len();
        let threads = files.into_iter().enumerate().map(|(no, own)| {
            let starts = (0..file.size())
                .step_by(usize_of(len))
                .skip(no)
                .step_by(every);
            let stripes = starts.map(move |start| start..start.saturating_add(len));
            Ahead::start(own, checking.clone(), stripes)
        });
        Self {
            threads: threads.collect(),
            reader: Reader::from(file, checking, 0),
            next_stripe: 0,
        }
    }

    /// The next block; an empty one without an end does not come up. `used` is one that nobody needs any more: its memory serves again.
    pub fn next(&mut self, used: Option<Block>) -> Result<Block, ReadError> {
        let (used, reader) = (used.unwrap_or_default(), &mut self.reader);
        if self.threads.is_empty() {
            return reader.read_block(used);
        }
        while self.next_stripe <= reader.at {
            self.next_stripe = self.next_stripe.saturating_add(stripe_len(reader.file));
            self.threads.rotate_left(1);
            if let Some(thread) = self.threads.back()
                && let Ok(stripe) = thread.stripes.recv()
                && stripe.start == reader.at
                && stripe.stop > stripe.start
            {
                // It may have all the memory it needs.
                let _ = thread.used.try_send(used);
                reader.pass(&stripe);
                return Ok(stripe);
            }
        }
        let mut block = used.anew(reader.at);
        reader.read_on(&mut block, self.next_stripe, usize::MAX)?;
        Ok(block)
    }
}

impl Ahead {
    /// It ends with its stripes, or when nobody listens. One that the host does not start offers nothing.
    fn start(
        file: Box<dyn ReadAt + Send>,
        checking: Checking,
        its_stripes: impl Iterator<Item = Range<u64>> + Send + 'static,
    ) -> Self {
        let (offer, stripes) = sync_channel(WAITING);
        let (used, given_back) = sync_channel(WAITING);
        let read = move || {
            let mut reader = Reader::from(&*file, checking, 0);
            let read = |stripe| reader.guess(stripe, given_back.try_recv().unwrap_or_default());
            its_stripes.map(read).all(|block| offer.send(block).is_ok())
        };
        let _ = std::thread::Builder::new()
            .name("scan".to_owned())
            .spawn(read);
        Self { stripes, used }
    }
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

    /// Goes on behind records that another one has read.
    fn pass(&mut self, block: &Block) {
        self.at = block.stop;
        for request in &block.requests {
            self.checking.buffer.keep(request.msg_size);
        }
    }

    /// The good records that begin in a stripe, from what looks like its first one on. Why they end is for the scan to find.
    fn guess(&mut self, stripe: Range<u64>, used: Block) -> Block {
        self.at = self.first_in(&stripe).unwrap_or(stripe.end);
        // What is good with the shortest one is good with any.
        self.checking.buffer.forget();
        let longest = usize_of(stripe_len(self.file));
        let mut block = used.anew(self.at);
        while self.at < stripe.end && self.read_on(&mut block, stripe.end, longest) == Ok(true) {}
        block.end = None;
        block
    }

    fn first_in(&self, stripe: &Range<u64>) -> Option<u64> {
        let is_record = |bytes: &[u8]| {
            let frame = message::frame(&mut Cursor::whole(bytes), &mut ());
            frame.is_ok_and(|frame| Version::is_message(frame.magic))
        };
        // Both versions' magic numbers begin so.
        let [first, ..] = message::MESSAGE_MAGIC.to_be_bytes();
        let mut window = Window::with_block(self.file, LOOK);
        stripe.clone().step_by(LOOK).find_map(|from| {
            let bytes = window.from(from, LOOK + 8).ok()?;
            let mut found = memchr::memchr_iter(first, bytes.get(usize_of(message::MAGIC_AT)..)?);
            let at = found.find(|at| bytes.get(*at..).is_some_and(is_record))?;
            Some(from.saturating_add(u64_of(at)))
        })
    }

    /// Adds the records of one read to a block, those that begin before `until`. Whether it may go on: not behind the scan's end, nor at a
    /// record that asks for more than `longest` bytes.
    fn read_on(
        &mut self,
        block: &mut Block,
        until: u64,
        longest: usize,
    ) -> Result<bool, ReadError> {
        let (start, file) = (self.at, self.file);
        let left = file.size().saturating_sub(start);
        let read = |bytes: &mut Vec<u8>, want: usize| {
            bytes.resize(usize_of(left).min(want), 0);
            file.read_exact_at(start, bytes)
        };
        read(&mut self.bytes, file.block())?;
        let mut check = self.checking.check();
        let (mut good, enough) = (0, usize_of(until.saturating_sub(start)));
        while block.end.is_none() && good < enough {
            let record = self.bytes.get(good..).unwrap_or(&[]);
            let mut cursor = Cursor::new(record, left.saturating_sub(u64_of(good)));
            match check_message(&mut cursor, check) {
                Ok(Checked::Message(request)) => {
                    good = good.saturating_add(usize_of(len_of(request.msg_size)));
                    check.buffer.keep(request.msg_size);
                    block
                        .requests
                        .push_mut(request)
                        .move_texts(record, &mut block.texts);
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
        Ok(good > 0 && block.end.is_none())
    }
}

/// Bytes in which a stripe's first record is looked for at a time.
const LOOK: usize = 16 << 10;

#[cfg(test)]
mod tests {
    use super::super::check_message::tests::message;
    use super::*;

    #[derive(Clone)]
    struct ByThree {
        bytes: Vec<u8>,
        block: usize,
    }

    impl ReadAt for ByThree {
        fn size(&self) -> u64 {
            self.bytes.size()
        }

        fn block(&self) -> usize {
            self.block
        }

        fn for_threads(&self) -> Vec<Box<dyn ReadAt + Send>> {
            (0..3).map(|_| Box::new(self.clone()) as _).collect()
        }

        fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
            self.bytes.read_exact_at(offset, buf)
        }
    }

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
