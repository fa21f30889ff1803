//! Keeps the end of what a command prints on standard error, which says why it has failed.

use std::io::{self, Read};
use std::sync::mpsc::{self, Receiver};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

const MAX_BYTES: usize = 2048;
const MAX_LINES: usize = 4;

pub struct Complaints {
    tail: Arc<Mutex<Vec<u8>>>,
    /// It gets the result of reading, once the stream has ended.
    ended: Receiver<io::Result<()>>,
}

impl Complaints {
    pub fn read_from(mut errors: impl Read + Send + 'static) -> io::Result<Self> {
        let tail = Arc::new(Mutex::new(Vec::new()));
        let (sender, ended) = mpsc::channel();
        let shared = Arc::clone(&tail);
        let mut read = move || {
            let mut buffer = vec![0; 64 << 10];
            while let length @ 1.. = errors.read(&mut buffer)? {
                let mut tail = shared.lock().unwrap_or_else(PoisonError::into_inner);
                tail.extend(&buffer[length.saturating_sub(MAX_BYTES)..length]);
                let excess = tail.len().saturating_sub(MAX_BYTES);
                tail.drain(..excess);
            }
            Ok(())
        };
        thread::Builder::new().spawn(move || sender.send(read()))?;
        Ok(Self { tail, ended })
    }

    /// Returns the last lines as one, after waiting a moment for the stream to end.
    pub fn last_lines(&self) -> String {
        if let Ok(Err(error)) = self.ended.recv_timeout(Duration::from_secs(1)) {
            return error.to_string();
        }
        let tail = self.tail.lock().unwrap_or_else(PoisonError::into_inner);
        let text = String::from_utf8_lossy(&tail);
        let lines = text.split(['\n', '\0']).map(str::trim);
        let lines: Vec<_> = lines.filter(|line| !line.is_empty()).collect();
        let last = lines[lines.len().saturating_sub(MAX_LINES)..].join(" ");
        last.trim_end_matches('.').to_owned()
    }
}
