//! Passes scan results between workers through a ring buffer in shared memory, because a busy
//! worker cannot receive messages.
//!
//! A frame is three `u64` values (start offset, end offset, payload length), then the payload,
//! padded to a multiple of 8 bytes.

use js_sys::{Atomics, Int32Array, Uint8Array};
use storescope_bytes::store::stripes::VerifiedRecordRange;

/// One end of the pipe. The sender and the receiver use the same type.
pub struct SharedMemoryPipe {
    ring: Uint8Array,
    /// One shared counter of the bytes written but not yet read. It is negative once either end has
    /// closed the pipe.
    filled: Int32Array,
    /// This end's next offset in the ring.
    at: u32,
}

/// The value of the shared unread-byte counter once the pipe is closed. It is so negative that
/// later updates cannot make it positive.
pub const CLOSED: i32 = i32::MIN / 2;
/// The alignment of the frames in the ring buffer. Browsers copy unaligned shared memory byte by
/// byte, which takes four times as long.
const FRAME_ALIGNMENT: usize = 8;
/// The receiver's timeout, chosen to be longer than any disk stall.
const TIMEOUT_MS: f64 = 10_000.0;

/// Encodes the result for one scanned range as a frame (header, payload and padding), and appends
/// it to `into`.
pub fn encode_frame(scanned: &VerifiedRecordRange, into: &mut Vec<u8>) {
    let header = [scanned.start, scanned.stop, scanned.notes.len() as u64];
    into.extend_from_slice(bytemuck::bytes_of(&header));
    into.extend_from_slice(&scanned.notes);
    into.resize(into.len().next_multiple_of(FRAME_ALIGNMENT), 0);
}

impl SharedMemoryPipe {
    /// Creates one end of a pipe from the shared ring and counter.
    pub fn new(ring: Uint8Array, filled: Int32Array) -> Self {
        Self {
            ring,
            filled,
            at: 0,
        }
    }

    /// Moves as many bytes from `frames` into the ring as fit, without blocking. Returns `None` if
    /// the pipe is closed.
    pub fn send(&mut self, frames: &mut Vec<u8>) -> Option<()> {
        loop {
            let free = self.ring.length() as usize - self.unread_bytes()?;
            if free == 0 || frames.is_empty() {
                return Some(());
            }
            let (into, len) = self.take_next_ring_slice(free.min(frames.len()));
            into.copy_from(&frames[..len]);
            frames.drain(..len);
            self.add_unread_and_notify(len as i32);
        }
    }

    /// Blocks until the next frame arrives. Returns `None` if the pipe is closed or the wait times
    /// out.
    pub fn receive(&mut self) -> Option<VerifiedRecordRange> {
        let mut header = [0u64; 3];
        self.read(bytemuck::bytes_of_mut(&mut header))?;
        let [start, stop, len] = header;
        let mut payload = vec![0; (len as usize).next_multiple_of(FRAME_ALIGNMENT)];
        self.read(&mut payload)?;
        payload.truncate(len as usize);
        Some(VerifiedRecordRange {
            start,
            stop,
            notes: payload,
        })
    }

    /// Closes the pipe and returns its ring buffer for reuse.
    pub fn close(self) -> Uint8Array {
        // These atomic operations fail only on an array that is not in shared memory, so their
        // results are ignored.
        let _ = Atomics::store(&self.filled, 0, CLOSED);
        let _ = Atomics::notify(&self.filled, 0);
        self.ring
    }

    fn read(&mut self, mut buf: &mut [u8]) -> Option<()> {
        while !buf.is_empty() {
            if self.unread_bytes()? == 0
                && Atomics::wait_with_timeout(&self.filled, 0, 0, TIMEOUT_MS).ok()? == "timed-out"
            {
                return None;
            }
            let (from, len) = self.take_next_ring_slice(self.unread_bytes()?.min(buf.len()));
            from.copy_to(buf.split_off_mut(..len)?);
            self.add_unread_and_notify(-(len as i32));
        }
        Some(())
    }

    fn unread_bytes(&self) -> Option<usize> {
        Atomics::load(&self.filled, 0).ok()?.try_into().ok()
    }

    /// Moves this end's offset forward by at most `max_len` bytes, stopping at the end of the ring.
    /// Returns the part of the ring that it moved over, and the length of that part.
    fn take_next_ring_slice(&mut self, max_len: usize) -> (Uint8Array, usize) {
        let part = self.ring.subarray(self.at, self.at + max_len as u32);
        let len = part.length();
        self.at = (self.at + len) % self.ring.length();
        (part, len as usize)
    }

    fn add_unread_and_notify(&self, more: i32) {
        let _ = Atomics::add(&self.filled, 0, more);
        let _ = Atomics::notify(&self.filled, 0);
    }
}
