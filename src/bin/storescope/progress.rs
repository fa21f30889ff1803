//! Shows the progress of long reads on a terminal, in one line that is overwritten and finally
//! erased.

use super::args::CommonArgs;
use std::io::{IsTerminal, Write, stderr};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, Instant};
use storescope_bytes::decode::num::long_of;
use storescope_language::escape::escape_control;
use storescope_language::numbers;
use storescope_model::Progress;

/// The time between updates. Work that finishes sooner shows no progress line.
const UPDATE_INTERVAL: Duration = Duration::from_millis(500);
/// No progress line is longer than this.
const MAX_LINE_LENGTH: usize = 79;

/// True once the work is known to be long.
static IS_SHOWN_AT_ONCE: AtomicBool = AtomicBool::new(false);

/// Makes all later work show its progress from its first report on.
pub fn show_progress_at_once() {
    IS_SHOWN_AT_ONCE.store(true, Relaxed);
}

/// Runs `work` and shows how many bytes it has read, and the time left.
pub fn with_read_progress<T>(work: impl FnOnce(&mut dyn FnMut(Progress)) -> T) -> T {
    with_byte_progress("read", work)
}

/// Like [`with_read_progress`], for work that prints its result as it reads. It shows nothing if
/// the result goes to a terminal, where the progress line would overwrite it.
pub fn with_streaming_progress<T>(
    args: &CommonArgs,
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
    with_byte_progress("copied", work)
}

/// Runs `work`, which waits for `node`, and shows how many bytes that has read.
pub fn with_node_progress<T>(node: &str, work: impl FnOnce(&mut dyn FnMut(Progress)) -> T) -> T {
    let (node, mut pace) = (escape_control(node), Pace::default());
    let line = |progress: Progress| match progress.bytes {
        0 => format!("storescope: waiting for {node:.30}"),
        _ => pace.describe(progress, &format!("read on {node:.12}"), Instant::now()),
    };
    with_progress_line(line, work)
}

/// Runs `work` and shows how many files it has listed.
pub fn with_listing_progress<T>(work: impl FnOnce(&mut dyn FnMut(usize)) -> T) -> T {
    with_progress_line(|files| format!("storescope: {files} files listed"), work)
}

fn with_byte_progress<T>(verb: &str, work: impl FnOnce(&mut dyn FnMut(Progress)) -> T) -> T {
    let mut pace = Pace::default();
    with_progress_line(
        |progress| pace.describe(progress, verb, Instant::now()),
        work,
    )
}

fn with_progress_line<P, T>(
    mut line: impl FnMut(P) -> String,
    work: impl FnOnce(&mut dyn FnMut(P)) -> T,
) -> T {
    let mut last_update = Instant::now();
    let mut is_shown = false;
    let is_terminal = stderr().is_terminal();
    let done = work(&mut |progress| {
        let is_awaited = !is_shown && IS_SHOWN_AT_ONCE.load(Relaxed);
        if is_terminal && (is_awaited || last_update.elapsed() >= UPDATE_INTERVAL) {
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

/// Estimates the time left from the speed of the current pass over the log.
#[derive(Default)]
struct Pace {
    /// The first report of the pass, with its time.
    first: Option<(Progress, Instant)>,
    last_bytes: u64,
}

impl Pace {
    fn describe(&mut self, progress: Progress, verb: &str, now: Instant) -> String {
        let [bytes, of] = [progress.bytes, progress.of].map(|n| numbers::bytes(long_of(n)));
        let left = match self.seconds_left(progress, now) {
            Some(seconds) => format!("{} left", numbers::format_duration(seconds)),
            None => "estimating the time left".to_owned(),
        };
        format!("storescope: {bytes} of {of} {verb}, {left}")
    }

    fn seconds_left(&mut self, progress: Progress, now: Instant) -> Option<i64> {
        // Another pass can come from the cache, and so has a speed of its own.
        let has_restarted = progress.bytes < self.last_bytes;
        self.first
            .take_if(|(first, _)| has_restarted || first.of != progress.of);
        self.last_bytes = progress.bytes;
        let (first, since) = *self.first.get_or_insert((progress, now));
        let left = u128::from(progress.of.saturating_sub(progress.bytes));
        let done = u128::from(progress.bytes - first.bytes);
        let ms = ((now - since).as_millis() * left).checked_div(done)?;
        i64::try_from(ms / 1000).ok()
    }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_left_follows_the_speed_of_the_current_pass() {
        let (mut pace, start) = (Pace::default(), Instant::now());
        let left = [(100, 0), (200, 10), (600, 20), (50, 21), (525, 22)].map(|(bytes, seconds)| {
            let progress = Progress { bytes, of: 1000 };
            pace.seconds_left(progress, start + Duration::from_secs(seconds))
        });
        assert_eq!(left, [None, Some(80), Some(16), None, Some(1)]);
    }
}
