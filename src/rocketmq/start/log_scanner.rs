//! Reads a log file from front to back and checks its records, ahead of who decides about them.
//!
//! Facts without decisions: a [`Block`] of whole good records, and what comes behind the last one. On a host with threads several of them
//! read in turn while the broker's decisions follow in order: where a block ends shows as soon as it is read, by the sizes of its records,
//! so that the next thread reads on while this one checks. Elsewhere a block is read when asked for. Either way the blocks are the same.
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
use crate::store::{ReadAt, ReadError};
use std::collections::VecDeque;
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};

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
pub(crate) enum LogScanner<'f> {
    Here(Reader<&'f dyn ReadAt>),
    /// The one whose block is next in front.
    Ahead(VecDeque<Ahead>),
}

/// A thread that reads every so many blocks.
pub(crate) struct Ahead {
    blocks: Receiver<Result<Block, ReadError>>,
    used: SyncSender<Block>,
}

/// So many blocks of a thread may wait to be decided about.
const WAITING: usize = 4;

impl<'f> LogScanner<'f> {
    pub fn open(file: &'f dyn ReadAt, checking: Checking) -> Self {
        let ahead = Self::ahead(file.for_threads(), &checking);
        ahead.unwrap_or_else(|| Self::Here(Reader::from(file, checking, 0)))
    }

    /// None without threads.
    fn ahead(files: Vec<Box<dyn ReadAt + Send>>, checking: &Checking) -> Option<Self> {
        let (mut next, turns): (Vec<_>, Vec<_>) = files.iter().map(|_| channel()).unzip();
        let first = Turn {
            at: 0,
            buffer: checking.buffer,
        };
        next.first()?.send(first).ok()?;
        next.rotate_left(1);
        let mut threads = VecDeque::new();
        for (file, (turns, next)) in files.into_iter().zip(turns.into_iter().zip(next)) {
            let (send, blocks) = sync_channel(WAITING);
            let (used, given_back) = sync_channel(WAITING);
            let reader = Reader::from(file, checking.clone(), 0);
            std::thread::Builder::new()
                .name("scan".to_owned())
                .spawn(move || reader.take_turns(&turns, &next, &send, &given_back))
                .ok()?;
            threads.push_back(Ahead { blocks, used });
        }
        Some(Self::Ahead(threads))
    }

    /// The next block; an empty one without an end does not come up. `used` is one that nobody needs any more: its memory serves again.
    pub fn next(&mut self, used: Option<Block>) -> Result<Block, ReadError> {
        let used = used.unwrap_or_default();
        match self {
            Self::Here(reader) => reader.read_block(used),
            Self::Ahead(threads) => {
                threads.rotate_left(1);
                let block = threads.back().and_then(|thread| {
                    // It may have all the memory it needs.
                    let _ = thread.used.try_send(used);
                    thread.blocks.recv().ok()
                });
                block.unwrap_or_else(|| {
                    Err(ReadError {
                        file: String::new(),
                        offset: 0,
                        len: 0,
                        why: "the reading thread ended".to_owned(),
                    })
                })
            }
        }
    }
}

/// Where a block begins, and what the records before it left behind.
#[derive(Clone, Copy)]
struct Turn {
    at: u64,
    buffer: Buffer,
}

pub(crate) struct Reader<F> {
    file: F,
    checking: Checking,
    at: u64,
    bytes: Vec<u8>,
}

impl<F: AsReadAt> Reader<F> {
    /// Begins at a record.
    pub fn from(file: F, checking: Checking, at: u64) -> Self {
        Self {
            file,
            checking,
            at,
            bytes: Vec::new(),
        }
    }

    /// Reads a block at each turn, until the file's scan ends or nobody listens.
    fn take_turns(
        mut self,
        turns: &Receiver<Turn>,
        next: &Sender<Turn>,
        blocks: &SyncSender<Result<Block, ReadError>>,
        used: &Receiver<Block>,
    ) {
        while let Ok(turn) = turns.recv() {
            self.at = turn.at;
            self.checking.buffer = turn.buffer;
            let pass_on = |turn| {
                // The next one has ended where the scan has.
                let _ = next.send(turn);
            };
            let block = self.read(used.try_recv().unwrap_or_default(), pass_on);
            let is_last = !matches!(&block, Ok(Block { end: None, .. }));
            if blocks.send(block).is_err() || is_last {
                return;
            }
        }
    }

    pub fn read_block(&mut self, used: Block) -> Result<Block, ReadError> {
        self.read(used, |_| {})
    }

    /// `pass_on` hears of the next turn, as soon as it is known.
    fn read(&mut self, used: Block, pass_on: impl Fn(Turn)) -> Result<Block, ReadError> {
        let (start, file) = (self.at, self.file.as_read_at());
        let left = file.size().saturating_sub(start);
        let read = |bytes: &mut Vec<u8>, want: usize| {
            bytes.resize(usize_of(left).min(want), 0);
            file.read_exact_at(start, bytes)
        };
        read(&mut self.bytes, file.block())?;
        let mut check = self.checking.check();
        let mut buffer = check.buffer;
        let whole = whole_records(&self.bytes, &mut buffer);
        let at = start.saturating_add(u64_of(whole));
        if whole > 0 {
            pass_on(Turn { at, buffer });
        }
        let Block {
            mut requests,
            mut texts,
            ..
        } = used;
        requests.clear();
        texts.clear();
        let (mut good, mut end) = (0, None);
        while end.is_none() && good < whole.max(1) {
            let record = self.bytes.get(good..).unwrap_or(&[]);
            let mut cursor = Cursor::new(record, left.saturating_sub(u64_of(good)));
            match check_message(&mut cursor, check) {
                Ok(Checked::Message(request)) => {
                    good = good.saturating_add(usize_of(len_of(request.msg_size)));
                    check.buffer.keep(request.msg_size);
                    requests.push_mut(request).move_texts(record, &mut texts);
                }
                Ok(Checked::Blank) => end = Some(BlockEnd::Blank),
                Ok(Checked::Bad(bad)) => end = Some(BlockEnd::Bad(bad)),
                Err(NeedMore(more)) => {
                    let twice = self.bytes.len().saturating_mul(2);
                    read(&mut self.bytes, good.saturating_add(more).max(twice))?;
                }
            }
        }
        let (stop, buffer) = (start.saturating_add(u64_of(good)), check.buffer);
        if whole == 0 && end.is_none() {
            pass_on(Turn { at: stop, buffer });
        }
        self.at = stop;
        self.checking.buffer = buffer;
        Ok(Block {
            start,
            stop,
            requests,
            texts,
            end,
        })
    }
}

/// Bytes of the records in front that are there whole, by what they say themselves: if they are good, the next record stands there. `buffer`
/// becomes what they leave behind.
fn whole_records(bytes: &[u8], buffer: &mut Buffer) -> usize {
    let mut whole = 0;
    while let Some(rest) = bytes.get(whole..)
        && let Ok(frame) = message::frame(&mut Cursor::whole(rest), &mut ())
        && Version::is_message(frame.magic)
        && frame.total_size > 0
        && let len = usize_of(len_of(frame.total_size))
        && len <= rest.len()
    {
        buffer.keep(frame.total_size);
        whole = whole.saturating_add(len);
    }
    whole
}

/// A borrowed file here, an own one in a thread.
pub(crate) trait AsReadAt {
    fn as_read_at(&self) -> &dyn ReadAt;
}

impl AsReadAt for &dyn ReadAt {
    fn as_read_at(&self) -> &dyn ReadAt {
        *self
    }
}

impl AsReadAt for Box<dyn ReadAt + Send> {
    fn as_read_at(&self) -> &dyn ReadAt {
        &**self
    }
}
