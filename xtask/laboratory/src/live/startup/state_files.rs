//! What crashes, full disks, editors and hasty clean-ups do to the files beside the log.

use super::choose_in_turn;
use crate::{
    Result,
    live::{files, sandbox},
    oracle::Broker,
};
use fastrand::Rng;
use std::{
    fs::{self, File},
    path::Path,
    process::Command,
};

const ROCKETMQ: &[&str] = &[
    "config/topics.json",
    "checkpoint",
    "config/consumerOffset.json",
    "config/timermetrics",
    "config/delayOffset.json",
    "index/*",
    "config/subscriptionGroup.json",
    "config/timercheck",
    "config/consumerFilter.json",
    "abort",
    "consumequeue/*/*/*",
    "timerwheel",
    "config/consumerOrderInfo.json",
    "lock",
    "config/transactionMetrics",
];

const KAFKA: &[&str] = &[
    "meta.properties",
    "recovery-point-offset-checkpoint",
    "[a-z]*/leader-epoch-checkpoint",
    "*/quorum-state",
    "replication-offset-checkpoint",
    "[a-z]*/partition.metadata",
    "bootstrap.checkpoint",
    "log-start-offset-checkpoint",
    "*/*.snapshot",
    "__cluster_metadata-0/leader-epoch-checkpoint",
    "*/*index",
    "cleaner-offset-checkpoint",
    "__cluster_metadata-0/partition.metadata",
];

#[derive(Clone, Copy, PartialEq)]
enum Fault {
    Deleted,
    Emptied,
    Zeroed,
    Torn,
    /// An operator has left a copy of the file beside it.
    Copied,
    /// A Windows editor has added a byte order mark and carriage returns.
    Resaved,
    LineDeleted,
}

/// The last two apply only to text files.
const FAULTS: [Fault; 7] = [
    Fault::Deleted,
    Fault::Emptied,
    Fault::Zeroed,
    Fault::Torn,
    Fault::Copied,
    Fault::Resaved,
    Fault::LineDeleted,
];
const LARGEST_TEXT_BYTES: u64 = 1 << 20;

/// Applies a random fault to the file whose turn it is, and describes the change.
pub fn change(broker: Broker, store: &Path, turn: usize, random: &mut Rng) -> Result<String> {
    let patterns = match broker {
        Broker::RocketMq => ROCKETMQ,
        Broker::Kafka => KAFKA,
    };
    let name = choose_in_turn(store, patterns, turn, random)?;
    let file = store.join(&name);
    let is_text = file.metadata()?.len() < LARGEST_TEXT_BYTES
        && fs::read_to_string(&file).is_ok_and(|text| text.contains('\n') && !text.contains('\0'));
    let fault = FAULTS[random.usize(..FAULTS.len() - if is_text { 0 } else { 2 })];
    let mut description = format!("{name} {}", fault.apply(&file, random)?);
    // RocketMQ writes a file and its backup within milliseconds, so one crash often hits both.
    let backup = store.join(format!("{name}.bak"));
    if backup.exists() && fault != Fault::Copied && random.u8(..3) > 0 {
        description += &format!(", its backup {}", fault.apply(&backup, random)?);
    }
    sandbox::give_to_broker(store)?;
    Ok(description)
}

impl Fault {
    fn apply(self, path: &Path, random: &mut Rng) -> Result<String> {
        let file = File::options().write(true).open(path)?;
        let length = file.metadata()?.len();
        Ok(match self {
            Self::Deleted => {
                fs::remove_file(path)?;
                "deleted".into()
            }
            Self::Emptied => {
                file.set_len(0)?;
                "emptied".into()
            }
            Self::Zeroed => {
                file.set_len(0)?;
                file.set_len(length)?;
                "filled with zeros".into()
            }
            Self::Torn => {
                let kept = random.u64(..length.max(1));
                file.set_len(kept)?;
                format!("truncated to {kept} of {length} bytes")
            }
            Self::Copied => {
                let copy = format!("{}.old", path.display());
                files::output_of(Command::new("cp").arg(path).arg(copy))?;
                "copied to .old".into()
            }
            Self::Resaved => {
                let text = fs::read_to_string(path)?.replace('\n', "\r\n");
                fs::write(path, format!("\u{feff}{text}"))?;
                "saved with a BOM and CRLF".into()
            }
            Self::LineDeleted => {
                let text = fs::read_to_string(path)?;
                let mut lines: Vec<&str> = text.split_inclusive('\n').collect();
                let index = random.usize(..lines.len());
                lines.remove(index);
                fs::write(path, lines.concat())?;
                format!("without line {}", index + 1)
            }
        })
    }
}
