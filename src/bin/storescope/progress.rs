//! Shows long work on a terminal as one bar, with its phase and the time left. The bar is erased
//! after each phase, and the next phase continues it.

use super::args::CommonArgs;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use std::io::{IsTerminal, stderr};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use storescope_bytes::decode::num::long_of;
use storescope_language::escape::escape_control;
use storescope_language::numbers;
use storescope_model::Progress;

/// Work that finishes sooner shows no bar.
const DELAY: Duration = Duration::from_millis(500);
const UPDATES_PER_SECOND: u8 = 5;
const BAR_LENGTH: u64 = 1 << 40;
const WITH_TIME: &str = "storescope: [{bar:12}] {msg}, {eta} left";
const WITHOUT_TIME: &str = "storescope: [{bar:12}] {msg}";

/// True once the work is known to be long.
static IS_SHOWN_AT_ONCE: AtomicBool = AtomicBool::new(false);
static FILL: Mutex<Fill> = Mutex::new(Fill::EMPTY);

/// Makes all later work show its progress from its first report on.
pub fn show_progress_at_once() {
    IS_SHOWN_AT_ONCE.store(true, Relaxed);
}

/// Announces a store that the command will read, so that a pass over a part of it leaves room in
/// the bar for the rest.
pub fn expect_to_read(bytes: u64) {
    fill().expected_bytes += bytes;
}

/// Runs `work` and shows how many bytes it has read.
pub fn with_read_progress<T>(work: impl FnOnce(&mut dyn FnMut(Progress)) -> T) -> T {
    with_bar(
        |progress| match progress.bytes < progress.of {
            true => Status::of_pass("reading", progress),
            false => Status::untimed("simulating startups and repairs".to_owned()),
        },
        work,
    )
}

/// Like [`with_read_progress`], for work that prints its result as it reads. It shows nothing if
/// the result goes to a terminal, where the bar would overwrite it.
pub fn with_streaming_progress<T>(
    args: &CommonArgs,
    work: impl FnOnce(&mut dyn FnMut(Progress)) -> T,
) -> T {
    if args.prints_to_terminal() {
        work(&mut drop)
    } else {
        with_bar(|progress| Status::of_pass("listing", progress), work)
    }
}

/// Runs `work` and shows how many bytes it has copied.
pub fn with_copy_progress<T>(work: impl FnOnce(&mut dyn FnMut(Progress)) -> T) -> T {
    with_bar(|progress| Status::of_pass("copying", progress), work)
}

/// Runs `work`, which waits for `node`, and shows how many bytes that has read.
pub fn with_node_progress<T>(node: &str, work: impl FnOnce(&mut dyn FnMut(Progress)) -> T) -> T {
    let node = escape_control(node);
    let describe = |progress: Progress| match progress.bytes {
        0 => Status::untimed(format!("waiting for {node:.30}")),
        _ => Status::of_pass(&format!("{node:.12} reads"), progress),
    };
    with_bar(describe, work)
}

/// Runs `work` and shows how many files it has listed.
pub fn with_listing_progress<T>(work: impl FnOnce(&mut dyn FnMut(usize)) -> T) -> T {
    with_bar(
        |files| Status::untimed(format!("{files} files listed")),
        work,
    )
}

struct Status {
    text: String,
    /// The pass over the files, unless the length of the work is unknown.
    pass: Option<Progress>,
}

impl Status {
    fn of_pass(verb: &str, pass: Progress) -> Self {
        let [bytes, of] = [pass.bytes, pass.of].map(|n| numbers::bytes(long_of(n)));
        Self {
            text: format!("{verb} {bytes} of {of}"),
            pass: Some(pass),
        }
    }

    fn untimed(text: String) -> Self {
        Self { text, pass: None }
    }
}

fn with_bar<P, T>(describe: impl Fn(P) -> Status, work: impl FnOnce(&mut dyn FnMut(P)) -> T) -> T {
    if !stderr().is_terminal() {
        return work(&mut drop);
    }
    let (started, mut bar) = (Instant::now(), None);
    let done = work(&mut |progress| {
        let Status { text, pass } = describe(progress);
        let position = fill().advance(pass);
        if IS_SHOWN_AT_ONCE.load(Relaxed) || started.elapsed() >= DELAY {
            let bar = bar.get_or_insert_with(|| new_bar(position));
            let has_time = pass.is_some() && bar.per_sec() > 0.0;
            let template = if has_time { WITH_TIME } else { WITHOUT_TIME };
            if let Ok(style) = ProgressStyle::with_template(template) {
                bar.set_style(style.progress_chars("=> "));
            }
            bar.set_position(position);
            bar.set_message(text);
        }
    });
    bar.inspect(ProgressBar::finish_and_clear);
    done
}

fn new_bar(position: u64) -> ProgressBar {
    // The default target would hide the bar if `TERM` is unset, as under `kubectl exec`.
    let terminal = Box::new(console::Term::stderr());
    let target = ProgressDrawTarget::term_like_with_hz(terminal, UPDATES_PER_SECOND);
    let bar = ProgressBar::with_draw_target(Some(BAR_LENGTH), target).with_position(position);
    bar.reset_eta();
    bar
}

fn fill() -> MutexGuard<'static, Fill> {
    FILL.lock().unwrap_or_else(PoisonError::into_inner)
}

/// How far the bar is filled. The number of passes is not known in advance, so each takes a share
/// of what the earlier ones have left.
struct Fill {
    position: u64,
    /// The bytes of the stores that no earlier pass can have read.
    expected_bytes: u64,
    /// The current pass, and the positions at which it begins and ends.
    pass: Option<(Progress, u64, u64)>,
}

impl Fill {
    const EMPTY: Self = Self {
        position: 0,
        expected_bytes: 0,
        pass: None,
    };

    fn advance(&mut self, now: Option<Progress>) -> u64 {
        let Some(now) = now.filter(|now| now.of > 0) else {
            return self.position;
        };
        let share = |whole: u64, part: u64, of: u64| {
            (u128::from(whole) * u128::from(part.min(of)) / u128::from(of)) as u64
        };
        let (start, end) = match self.pass {
            Some((last, start, end)) if last.of == now.of && last.bytes <= now.bytes => {
                (start, end)
            }
            _ => {
                let all = self.expected_bytes.max(now.of);
                self.expected_bytes = all - now.of;
                let room = (BAR_LENGTH - self.position) / 10 * 9;
                (self.position, self.position + share(room, now.of, all))
            }
        };
        self.pass = Some((now, start, end));
        self.position = start + share(end - start, now.bytes, now.of);
        self.position
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_pass_continues_the_bar_and_leaves_room_for_the_unread_bytes() {
        let mut fill = Fill {
            expected_bytes: 1000,
            ..Fill::EMPTY
        };
        let passes = [
            (100, 200),
            (200, 200),
            (0, 1000),
            (1000, 1000),
            (10, 1000),
            (1000, 1000),
        ];
        let percents = passes.map(|(bytes, of)| {
            let position = fill.advance(Some(Progress { bytes, of }));
            (position * 100 + BAR_LENGTH / 2) / BAR_LENGTH
        });
        assert_eq!(percents, [9, 18, 18, 92, 92, 99]);
    }
}
