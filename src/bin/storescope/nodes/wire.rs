//! Sends messages over a pair of pipes, and notices if the other side is gone, silent or garbled.
//!
//! | bytes | content of a frame, little-endian |
//! |---|---|
//! | 4 | the length of the message, or 0 in a heartbeat |
//! | 4 | the length of the attachment |
//! | 4 | the CRC-32 of both, or in a heartbeat the MiB that the sender's current work must read |
//! | 4 | the MiB that the sender has read for its current work |
//! | 4 | the CRC-32 of the above |
//! | | the message as deflated JSON, and the attachment |

use miniz_oxide::{deflate, inflate};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::io::{self, Read, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread;
use std::time::{Duration, Instant};
use storescope_model::Progress;

const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(500);
const MAX_BYTES: usize = 512 << 20;
/// A long frame is read in parts of this size, which count as signs of life.
const PART_BYTES: u64 = 64 << 10;

pub trait Message: Serialize + DeserializeOwned {
    /// Returns the bytes that are sent as they are, and not as JSON.
    fn attachment(&mut self) -> Option<&mut Vec<u8>>;
}

#[derive(Debug)]
pub enum WireError {
    Closed,
    Silent,
    Garbled,
    /// The other side began with this line instead of its greeting.
    Greeting(String),
}

impl From<io::Error> for WireError {
    fn from(_: io::Error) -> Self {
        Self::Closed
    }
}

#[derive(Default)]
struct Frame {
    message: Vec<u8>,
    attachment: Vec<u8>,
}

enum Event {
    /// A long frame is still arriving.
    Alive,
    /// The MiB that the other side has read, and their total.
    Heartbeat([u32; 2]),
    Frame(Frame),
    Failed(WireError),
}

/// Each direction has a thread, so that neither a full pipe nor long work stops the heartbeats.
pub struct Wire {
    outgoing: Sender<Frame>,
    incoming: Receiver<Event>,
    /// The MiB that this side has read, and their total.
    mib: Arc<[AtomicU32; 2]>,
    pub timeout: Duration,
}

impl Wire {
    /// Begins to use the pipes. The other side must first send the line `greeting`, if there is
    /// one.
    pub fn new(
        mut input: impl Read + Send + 'static,
        mut output: impl Write + Send + 'static,
        greeting: Option<String>,
        timeout: Duration,
    ) -> io::Result<Self> {
        let (events, incoming) = mpsc::channel();
        thread::Builder::new().spawn(move || {
            let Err(error) = read_frames(&mut input, greeting, &events);
            events.send(Event::Failed(error))
        })?;
        let (outgoing, frames) = mpsc::channel();
        let mib = Arc::<[AtomicU32; 2]>::default();
        let progress = mib.clone();
        // A write fails only if the other side has gone, which the reader reports.
        thread::Builder::new().spawn(move || -> io::Result<()> {
            loop {
                let frame = match frames.recv_timeout(HEARTBEAT_INTERVAL) {
                    Err(RecvTimeoutError::Disconnected) => return Ok(()),
                    frame => frame.unwrap_or_default(),
                };
                let mib = progress.each_ref().map(|mib| mib.load(Relaxed));
                write_frame(&mut output, &frame, mib)?;
            }
        })?;
        Ok(Self {
            outgoing,
            incoming,
            mib,
            timeout,
        })
    }

    pub fn report_progress(&self, Progress { bytes, of }: Progress) {
        for (mib, bytes) in self.mib.iter().zip([bytes, of]) {
            mib.store((bytes >> 20) as u32, Relaxed);
        }
    }

    /// Queues a message. If the pipe is closed, [`Self::receive`] says why.
    pub fn send(&self, mut message: impl Message) -> serde_json::Result<()> {
        const FAST: u8 = 3;
        let attachment = message.attachment().map(std::mem::take).unwrap_or_default();
        let message = deflate::compress_to_vec(&serde_json::to_vec(&message)?, FAST);
        drop(self.outgoing.send(Frame {
            message,
            attachment,
        }));
        Ok(())
    }

    /// Waits for the next message. `progress` gets the bytes that the other side has read. The
    /// time during which `is_excused` returns true does not count as silence.
    pub fn receive<M: Message>(
        &self,
        progress: &mut dyn FnMut(Progress),
        is_excused: &dyn Fn() -> bool,
    ) -> Result<M, WireError> {
        let interval = self.timeout.min(HEARTBEAT_INTERVAL);
        let mut silence = Duration::ZERO;
        while silence < self.timeout {
            match self.incoming.recv_timeout(interval) {
                Ok(Event::Alive) => silence = Duration::ZERO,
                Ok(Event::Heartbeat(mib)) => {
                    silence = Duration::ZERO;
                    let [bytes, of] = mib.map(|mib| u64::from(mib) << 20);
                    progress(Progress { bytes, of });
                }
                Ok(Event::Frame(frame)) => return decode(frame),
                Ok(Event::Failed(error)) => return Err(error),
                Err(RecvTimeoutError::Timeout) if is_excused() => {}
                Err(RecvTimeoutError::Timeout) => silence += interval,
                Err(RecvTimeoutError::Disconnected) => return Err(WireError::Closed),
            }
        }
        Err(WireError::Silent)
    }

    /// Closes the outgoing pipe, at which the other side ends.
    pub fn close(&mut self) {
        self.outgoing = mpsc::channel().0;
    }
}

impl Frame {
    fn checksum(&self) -> u32 {
        let mut crc = crc32fast::Hasher::new();
        crc.update(&self.message);
        crc.update(&self.attachment);
        crc.finalize()
    }
}

fn decode<M: Message>(frame: Frame) -> Result<M, WireError> {
    let json = inflate::decompress_to_vec_with_limit(&frame.message, MAX_BYTES)
        .map_err(|_| WireError::Garbled)?;
    let mut message: M = serde_json::from_slice(&json).map_err(|_| WireError::Garbled)?;
    if let Some(attachment) = message.attachment() {
        *attachment = frame.attachment;
    }
    Ok(message)
}

fn write_frame(
    output: &mut impl Write,
    frame: &Frame,
    [mib_read, mib_to_read]: [u32; 2],
) -> io::Result<()> {
    let Frame {
        message,
        attachment,
    } = frame;
    let fields = [
        message.len() as u32,
        attachment.len() as u32,
        if message.is_empty() {
            mib_to_read
        } else {
            frame.checksum()
        },
        mib_read,
    ];
    let header = fields.map(u32::to_le_bytes).concat();
    output.write_all(
        &[
            &header,
            &crc32fast::hash(&header).to_le_bytes()[..],
            message,
        ]
        .concat(),
    )?;
    output.write_all(attachment)?;
    output.flush()
}

fn read_frames(
    input: &mut impl Read,
    greeting: Option<String>,
    events: &Sender<Event>,
) -> Result<std::convert::Infallible, WireError> {
    if let Some(expected) = greeting {
        let line = read_line(input)?;
        if line != expected {
            return Err(WireError::Greeting(line));
        }
    }
    let report = |event| events.send(event).map_err(|_| WireError::Closed);
    loop {
        let mut header = [[0; 4]; 5];
        input.read_exact(header.as_flattened_mut())?;
        let [message, attachment, checksum, mib_read, header_checksum] =
            header.map(u32::from_le_bytes);
        if crc32fast::hash(header[..4].as_flattened()) != header_checksum
            || message.max(attachment) as usize > MAX_BYTES
        {
            return Err(WireError::Garbled);
        }
        let mut alive = || report(Event::Alive);
        let frame = Frame {
            message: read_in_parts(input, message, &mut alive)?,
            attachment: read_in_parts(input, attachment, &mut alive)?,
        };
        report(match message {
            0 => Event::Heartbeat([mib_read, checksum]),
            _ if frame.checksum() != checksum => return Err(WireError::Garbled),
            _ => Event::Frame(frame),
        })?;
    }
}

/// Reads `length` bytes. Calling `alive` wakes another thread, so it is done only on a slow link.
fn read_in_parts(
    input: &mut impl Read,
    length: u32,
    alive: &mut impl FnMut() -> Result<(), WireError>,
) -> Result<Vec<u8>, WireError> {
    let mut bytes = Vec::with_capacity(length as usize);
    let (mut rest, mut reported) = (input.take(length.into()), Instant::now());
    while rest.limit() > 0 {
        if rest.by_ref().take(PART_BYTES).read_to_end(&mut bytes)? == 0 {
            return Err(WireError::Closed);
        }
        if reported.elapsed() > HEARTBEAT_INTERVAL / 10 {
            alive()?;
            reported = Instant::now();
        }
    }
    Ok(bytes)
}

/// Reads the first line that is not empty, or the start of a long one.
fn read_line(input: &mut impl Read) -> io::Result<String> {
    const MAX_LINE_BYTES: usize = 100;
    let mut line = Vec::new();
    for _ in 0..MAX_LINE_BYTES {
        let mut byte = [0];
        input.read_exact(&mut byte)?;
        match byte {
            [b'\n'] if line.is_empty() => {}
            [b'\n'] => break,
            _ => line.extend(byte),
        }
    }
    Ok(String::from_utf8_lossy(&line).into_owned())
}
