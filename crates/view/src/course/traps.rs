//! Draws the store of an exercise, so that one or more misconceptions give a wrong answer.
//!
//! A real failure could leave each store: a checkpoint never claims more than is on the disk. Links
//! contain only the level and the seed, so the draws and their order must not change.

use super::control::{Control, SECONDS_PER_MESSAGE, store_time};
use super::essay::Essay;
use storescope_model::lab_action::Xorshift;

/// What a reader may wrongly believe.
#[derive(Clone, Copy, PartialEq)]
enum Trap {
    /// A clean shutdown rules out damage.
    CleanShutdown,
    /// A flipped bit costs only its own message.
    ScannedDamage,
    /// Recovery finds all damage.
    HiddenDamage,
    /// The scan begins exactly where the checkpoint says.
    Boundary,
    /// The queues, the high watermark or the last bytes on the disk say where the log ends.
    LostTail,
}
use Trap::{Boundary, CleanShutdown, HiddenDamage, LostTail, ScannedDamage};

/// The first digit of a payment.
const FLIPPED_LETTER: u32 = 5;

struct Dice(Xorshift);

impl Dice {
    fn between(&mut self, low: u32, high: u32) -> u32 {
        let count = high.saturating_sub(low).saturating_add(1);
        low.saturating_add(u32::from(self.0.draw()).checked_rem(count).unwrap_or(0))
    }

    /// Draws a number from `low` up to, but not including, `end`.
    fn below(&mut self, low: u32, end: u32) -> u32 {
        self.between(low, end.saturating_sub(1))
    }
}

/// Returns the values of the controls that make up an exercise's store.
pub(super) fn draw(essay: Essay, level: u32, seed: u32) -> Vec<(Control, u32)> {
    let mut dice = Dice(Xorshift::of(seed));
    if level == 0 {
        return any_crash(essay, dice);
    }
    let traps: &[Trap] = match (level, dice.below(0, 3)) {
        (1, 0) => &[ScannedDamage],
        (1, 1) => &[LostTail],
        (1, _) => &[CleanShutdown, ScannedDamage],
        (2, 0) => &[HiddenDamage],
        (2, 1) => &[Boundary, ScannedDamage],
        (2, _) => &[CleanShutdown, HiddenDamage],
        (_, 0) => &[Boundary, ScannedDamage, LostTail],
        _ => &[Boundary, HiddenDamage, LostTail],
    };
    with_traps(essay, traps, dice)
}

fn with_traps(essay: Essay, traps: &[Trap], mut dice: Dice) -> Vec<(Control, u32)> {
    let (has, all) = (|trap| traps.contains(&trap), essay.messages());
    let version = dice.between(0, *Control::Version.range(essay).end());
    let per_file = match essay {
        Essay::RocketMq => 2,
        Essay::Kafka => 3,
    };
    // The damage is placed relative to the file at which the scan is meant to begin.
    let file = match essay {
        Essay::RocketMq if has(CleanShutdown) => {
            if version == 0 {
                1
            } else {
                3
            }
        }
        _ if has(Boundary) && has(ScannedDamage) => dice.between(0, 2),
        _ => dice.between(1, 2),
    };
    let first = file.saturating_mul(per_file);
    let flushed = match essay {
        Essay::RocketMq if has(Boundary) => first.saturating_add(3),
        Essay::RocketMq => first.saturating_add(2),
        // A flush ends with a batch, and only the middle segment begins with a batch of one.
        Essay::Kafka if has(Boundary) => first.saturating_add(if file == 1 { 1 } else { 2 }),
        Essay::Kafka => first,
    };
    let on_disk = if has(LostTail) {
        dice.below(flushed.max(first.saturating_add(1)), all)
    } else {
        all
    };
    let message = if has(HiddenDamage) {
        dice.below(0, first)
    } else if has(Boundary) {
        dice.below(first, flushed)
    } else {
        dice.below(first, on_disk)
    };
    let mut values = vec![
        (Control::Version, version),
        (Control::Crash, (!has(CleanShutdown)).into()),
        (Control::OnDisk, on_disk),
        (Control::Message, message),
    ];
    if has(HiddenDamage) || has(ScannedDamage) {
        values.push((Control::Letter, FLIPPED_LETTER));
    }
    match essay {
        Essay::RocketMq => values.extend(checkpoint(flushed, on_disk, dice)),
        Essay::Kafka => values.extend([
            (Control::RecoveryPoint, flushed),
            (Control::Watermark, dice.between(1, all)),
        ]),
    }
    values
}

/// Draws RocketMQ's queues and checkpoint. The earlier of its times covers `flushed` messages.
fn checkpoint(flushed: u32, on_disk: u32, mut dice: Dice) -> [(Control, u32); 3] {
    let all = Essay::RocketMq.messages();
    let time = |messages: u32| messages.saturating_mul(SECONDS_PER_MESSAGE);
    let (log, queues) = match dice.between(0, 1) {
        0 => (flushed, all),
        _ => (on_disk, flushed),
    };
    [
        (Control::LogTime, time(log)),
        (Control::QueueTime, time(queues)),
        (Control::Queued, dice.between(queues, all)),
    ]
}

/// Draws the store of a link without a level, which earlier releases wrote.
fn any_crash(essay: Essay, mut dice: Dice) -> Vec<(Control, u32)> {
    let mut between = |low, high| dice.between(low, high);
    let all = essay.messages();
    let is_crash = between(0, 3) > 0;
    let on_disk = match is_crash && between(0, 1) == 1 {
        true => between(all.saturating_sub(3), all.saturating_sub(1)),
        false => all,
    };
    let is_damaged = !is_crash || between(0, 3) > 0;
    let mut values = vec![
        (Control::Crash, is_crash.into()),
        (Control::OnDisk, on_disk),
        (Control::Message, between(0, on_disk.saturating_sub(1))),
        (Control::Letter, is_damaged.into()),
    ];
    let mut time_before = |index| between(store_time(0), store_time(index).saturating_sub(1));
    match (essay, is_crash) {
        (Essay::RocketMq, true) => {
            let (log_time, queue_time) = (time_before(on_disk), time_before(all));
            values.extend([
                (Control::LogTime, log_time),
                (Control::QueueTime, queue_time),
                (
                    Control::Queued,
                    between(queue_time / SECONDS_PER_MESSAGE, all),
                ),
                (Control::Version, between(0, 1)),
            ]);
        }
        (Essay::RocketMq, false) => values.push((Control::Version, between(0, 1))),
        (Essay::Kafka, true) => values.extend([
            (
                Control::RecoveryPoint,
                between(0, on_disk.saturating_sub(1)),
            ),
            (Control::Watermark, between(1, all)),
        ]),
        (Essay::Kafka, false) => {}
    }
    values
}
