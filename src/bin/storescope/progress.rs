//! Shows the progress of long reads on a terminal, in one line that is overwritten and finally
//! erased.

use super::args::Args;
use std::io::{IsTerminal, Write, stderr};
use std::time::{Duration, Instant};
use storescope::decode::num::long_of;
use storescope::language::escape::escape_control;
use storescope::language::numbers;
use storescope::model::Progress;

/// The time between updates. Work that finishes sooner shows no progress line.
const UPDATE_INTERVAL: Duration = Duration::from_millis(500);
/// No progress line is longer than this.
const MAX_LINE_LENGTH: usize = 60;

/// Runs `work` and shows how many bytes it has read.
pub fn with_read_progress<T>(work: impl FnOnce(&mut dyn FnMut(Progress)) -> T) -> T {
    with_progress_line(|progress| format_progress(progress, "read"), work)
}

/// Like [`with_read_progress`], for work that prints its result as it reads. It shows nothing if
/// the result goes to a terminal, where the progress line would overwrite it.
pub fn with_streaming_progress<T>(
    args: &Args,
    work: impl FnOnce(&mut dyn FnMut(Progress)) -> T,
) -> T {
    if args.prints_to_terminal() {
        work(&mut drop)
    } else {
        with_read_progress(work)
    }
}

/// Runs `work` and shows how many bytes it has copied.
pub fn with_copy_progress<T>(work: impl FnOnce(&mut dyn FnMut(Progress)) -> T) -> T {
    with_progress_line(|progress| format_progress(progress, "copied"), work)
}

/// Runs `work`, which waits for `node`, and shows how many bytes that has read.
pub fn with_node_progress<T>(node: &str, work: impl FnOnce(&mut dyn FnMut(u64)) -> T) -> T {
    let node = escape_control(node);
    let line = |bytes| match bytes {
        0 => format!("storescope: waiting for {node:.30}"),
        _ => format!(
            "storescope: {} read on {node:.30}",
            numbers::bytes(long_of(bytes))
        ),
    };
    with_progress_line(line, work)
}

/// Runs `work` and shows how many files it has listed.
pub fn with_listing_progress<T>(work: impl FnOnce(&mut dyn FnMut(usize)) -> T) -> T {
    with_progress_line(|files| format!("storescope: {files} files listed"), work)
}

fn with_progress_line<P, T>(
    line: impl Fn(P) -> String,
    work: impl FnOnce(&mut dyn FnMut(P)) -> T,
) -> T {
    let mut last_update = Instant::now();
    let mut is_shown = false;
    let is_terminal = stderr().is_terminal();
    let done = work(&mut |progress| {
        if is_terminal && last_update.elapsed() >= UPDATE_INTERVAL {
            last_update = Instant::now();
            is_shown = true;
            overwrite_line(&line(progress));
        }
    });
    if is_shown {
        overwrite_line("");
    }
    done
}

fn format_progress(Progress { bytes, of }: Progress, verb: &str) -> String {
    let shown = |bytes| numbers::bytes(i64::try_from(bytes).unwrap_or(i64::MAX));
    format!("storescope: {} of {} {verb}", shown(bytes), shown(of))
}

fn overwrite_line(line: &str) {
    let mut out = stderr();
    // The classic Windows console prints escape sequences as text.
    let erase = if cfg!(windows) {
        format!("{:MAX_LINE_LENGTH$}\r", "")
    } else {
        "\x1b[K".to_owned()
    };
    // Progress is optional, so a write error is ignored.
    let _ = write!(out, "\r{erase}{line}").and_then(|()| out.flush());
}
