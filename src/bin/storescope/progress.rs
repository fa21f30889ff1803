//! How far a long read is, on a terminal: one line that is written over, and gone when the answer comes.

use std::io::{IsTerminal, Write, stderr};
use std::time::{Duration, Instant};
use storescope::language::numbers;
use storescope::recovery::Progress;

/// What is over before that needs no line.
const PATIENCE: Duration = Duration::from_millis(500);

/// Does something that tells how much it has read.
pub fn telling<T>(work: impl FnOnce(&mut dyn FnMut(Progress)) -> T) -> T {
    showing(read_so_far, work)
}

/// Does something that tells how many files it has found.
pub fn listing<T>(work: impl FnOnce(&mut dyn FnMut(usize)) -> T) -> T {
    showing(|files| format!("storescope: {files} files listed"), work)
}

fn showing<P, T>(line: fn(P) -> String, work: impl FnOnce(&mut dyn FnMut(P)) -> T) -> T {
    let mut told = Instant::now();
    let mut is_shown = false;
    let is_terminal = stderr().is_terminal();
    let done = work(&mut |progress| {
        if is_terminal && told.elapsed() >= PATIENCE {
            told = Instant::now();
            is_shown = true;
            write_over(&line(progress));
        }
    });
    if is_shown {
        write_over("");
    }
    done
}

fn read_so_far(Progress { bytes, of }: Progress) -> String {
    let shown = |bytes| numbers::bytes(i64::try_from(bytes).unwrap_or(i64::MAX));
    format!("storescope: {} of {} read", shown(bytes), shown(of))
}

fn write_over(line: &str) {
    let mut out = stderr();
    // A terminal that is gone needs no progress.
    let _ = write!(out, "\r\x1b[K{line}").and_then(|()| out.flush());
}
