//! Stretches on their way from one worker to another, through memory that both share: a worker that computes hears no messages.

use js_sys::{Atomics, Int32Array, Uint8Array};
use storescope::store::stripes::Stretch;

/// Either end of it.
pub struct Pipe {
    ring: Uint8Array,
    /// One word: the bytes that are written and not yet read. Negative once either end has closed it.
    filled: Int32Array,
    /// Where in the ring this end goes on.
    at: u32,
}

/// Stays negative whatever the other end still adds or takes.
pub const CLOSED: i32 = i32::MIN / 2;
/// All that is sent has whole words: else a browser copies shared memory byte by byte, which takes four times as long.
const WORD: usize = 8;
/// Longer than any disk takes for its next bytes.
const PATIENCE_MS: f64 = 10_000.0;

/// A stretch as it is sent.
pub fn frame(stretch: &Stretch, into: &mut Vec<u8>) {
    let head = [stretch.start, stretch.stop, stretch.notes.len() as u64];
    into.extend_from_slice(bytemuck::bytes_of(&head));
    into.extend_from_slice(&stretch.notes);
    into.resize(into.len().next_multiple_of(WORD), 0);
}

impl Pipe {
    pub fn new(ring: Uint8Array, filled: Int32Array) -> Self {
        Self {
            ring,
            filled,
            at: 0,
        }
    }

    /// Takes as much of the frames as there is room for, and does not wait. `None` when it is closed.
    pub fn send(&mut self, frames: &mut Vec<u8>) -> Option<()> {
        loop {
            let room = self.ring.length() as usize - self.filled()?;
            if room == 0 || frames.is_empty() {
                return Some(());
            }
            let (into, len) = self.next(room.min(frames.len()));
            into.copy_from(&frames[..len]);
            frames.drain(..len);
            self.tell(len as i32);
        }
    }

    /// Waits for it. `None` when it is closed, or the other end has fallen silent.
    pub fn receive(&mut self) -> Option<Stretch> {
        let mut head = [0u64; 3];
        self.read(bytemuck::bytes_of_mut(&mut head))?;
        let [start, stop, len] = head;
        let mut notes = vec![0; (len as usize).next_multiple_of(WORD)];
        self.read(&mut notes)?;
        notes.truncate(len as usize);
        Some(Stretch { start, stop, notes })
    }

    /// Returns its ring.
    pub fn close(self) -> Uint8Array {
        // These only fail on an array that is not shared.
        let _ = Atomics::store(&self.filled, 0, CLOSED);
        let _ = Atomics::notify(&self.filled, 0);
        self.ring
    }

    fn read(&mut self, mut buf: &mut [u8]) -> Option<()> {
        while !buf.is_empty() {
            if self.filled()? == 0
                && Atomics::wait_with_timeout(&self.filled, 0, 0, PATIENCE_MS).ok()? == "timed-out"
            {
                return None;
            }
            let (from, len) = self.next(self.filled()?.min(buf.len()));
            from.copy_to(buf.split_off_mut(..len)?);
            self.tell(-(len as i32));
        }
        Some(())
    }

    fn filled(&self) -> Option<usize> {
        Atomics::load(&self.filled, 0).ok()?.try_into().ok()
    }

    /// So many bytes of the ring, or those up to its end.
    fn next(&mut self, most: usize) -> (Uint8Array, usize) {
        let part = self.ring.subarray(self.at, self.at + most as u32);
        let len = part.length();
        self.at = (self.at + len) % self.ring.length();
        (part, len as usize)
    }

    fn tell(&self, more: i32) {
        let _ = Atomics::add(&self.filled, 0, more);
        let _ = Atomics::notify(&self.filled, 0);
    }
}
