//! What the clients wrote or read, and the harm that the difference shows.

use crate::{Result, live::files};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
    process::Command,
};

/// The queue and the id of a message.
type Message = (String, String);

/// The events of `Rounds.java`, `Census.java` or `Survey.java`.
#[derive(Default)]
pub struct Census {
    /// The offsets of each message. A producer that does not know the offset gives -1.
    pub messages: BTreeMap<Message, Vec<i64>>,
    /// The offsets that the group has committed in each queue, oldest first.
    committed: BTreeMap<String, Vec<i64>>,
    /// The offset that a new message got in each queue.
    ends: BTreeMap<String, i64>,
    aborted: BTreeSet<Message>,
    blocked: Vec<String>,
}

impl Census {
    pub fn parse(events: &str) -> Result<Self> {
        let mut all = Self::default();
        for line in events.lines() {
            match line.split('\t').collect::<Vec<_>>()[..] {
                ["message", queue, offset, id] => {
                    let offsets = all.messages.entry((queue.into(), id.into()));
                    offsets.or_default().push(offset.parse()?);
                }
                ["committed", queue, offset] => {
                    let offsets = all.committed.entry(queue.into());
                    offsets.or_default().push(offset.parse()?);
                }
                ["end", queue, offset] => all.ends.extend([(queue.into(), offset.parse()?)]),
                ["aborted", queue, _, id] => all.aborted.extend([(queue.into(), id.into())]),
                ["blocked", why] => all.blocked.push(why.into()),
                ["other", ..] => {}
                _ => return Err(format!("unknown event: {line}").into()),
            }
        }
        Ok(all)
    }

    pub fn queues(&self) -> BTreeSet<String> {
        let with_messages = self.messages.keys().map(|it| &it.0);
        with_messages
            .chain(self.committed.keys())
            .cloned()
            .collect()
    }

    fn last_commit(&self, queue: &str) -> i64 {
        let last = self.committed.get(queue).and_then(|all| all.last());
        last.copied().unwrap_or(-1)
    }
}

/// What the files that storescope was given show of the messages, found without its help.
#[derive(Default)]
pub struct Traces {
    /// The ids of the messages whose body begins in some file.
    ids: BTreeSet<String>,
    /// The highest offset that a Kafka checkpoint has for each partition.
    checkpoints: BTreeMap<String, i64>,
}

impl Traces {
    pub fn in_stores(stores: &[PathBuf]) -> Result<Self> {
        let mut traces = Self::default();
        let mut grep = Command::new("grep");
        grep.env("LC_ALL", "C").args(["-rahoE", "own[0-9]x[0-9]+ "]);
        grep.args(["--exclude=*index", "--exclude=timerwheel"]);
        let found = files::output_with_status(grep.args(stores), &[0, 1])?;
        traces
            .ids
            .extend(found.split_whitespace().map(String::from));
        for store in stores {
            for file in files::below(store)? {
                if file.to_string_lossy().ends_with("-offset-checkpoint") {
                    traces.add_checkpoint(&file)?;
                }
            }
        }
        Ok(traces)
    }

    fn add_checkpoint(&mut self, file: &Path) -> Result<()> {
        // The file may be damaged, and then shows only its intact lines.
        for line in String::from_utf8_lossy(&fs::read(file)?).lines() {
            if let [topic, partition, offset] = line.split(' ').collect::<Vec<_>>()[..]
                && let Ok(offset) = offset.parse::<i64>()
            {
                let known = self.checkpoints.entry(format!("{topic}-{partition}"));
                let known = known.or_default();
                *known = offset.max(*known);
            }
        }
        Ok(())
    }

    fn show(&self, (queue, id): &Message, offset: i64, read: &Census) -> bool {
        let end = read.ends.get(queue).copied().unwrap_or(0);
        let is_checkpointed = self.checkpoints.get(queue).is_some_and(|it| *it > offset);
        let served = read.messages.iter().filter(|(it, _)| it.0 == *queue);
        let served = Vec::from_iter(served.flat_map(|(_, offsets)| offsets));
        // After a restart, a newer message can have taken the offset.
        let leaves_a_gap = served.iter().any(|it| **it < offset) && !served.contains(&&offset);
        self.ids.contains(id)
            || if offset < end {
                leaves_a_gap
            } else {
                is_checkpointed
            }
    }
}

/// What a startup did to the application.
#[derive(Debug, Default, PartialEq)]
pub struct Harm {
    /// These effects contradict an all-clear.
    pub serious: Vec<String>,
    /// These effects lose nothing, but justify a warning.
    pub minor: Vec<String>,
    /// This many acknowledged messages cannot be read, although a file shows that they existed.
    pub shown_losses: u64,
    /// This many more have left no trace.
    traceless: u64,
    /// This many committed offsets are past the end of their queue.
    pub skipping_groups: usize,
    /// Each element says which client makes no progress.
    pub blocked: Vec<String>,
}

impl Harm {
    /// Without `traces`, the files are taken to show every loss. The last `unflushed` commits of
    /// the group may be missing.
    pub fn of(written: &Census, read: &Census, traces: Option<&Traces>, unflushed: usize) -> Self {
        let mut harm = Self::default();
        let (mut shifted, mut repeated) = (0, 0);
        let mut unshown_queues = written.queues();
        for (message, offsets) in &written.messages {
            if let Some(found) = read.messages.get(message) {
                shifted += usize::from(offsets[0] >= 0 && !found.contains(&offsets[0]));
                repeated += usize::from(found.len() > offsets.len());
            } else {
                let is_shown = traces.is_none_or(|it| it.show(message, offsets[0], read));
                harm.shown_losses += u64::from(is_shown);
                harm.traceless += u64::from(!is_shown);
                if !is_shown {
                    continue;
                }
            }
            unshown_queues.remove(&message.0);
        }
        let ends = read.ends.iter();
        let skipping = ends.filter(|(queue, end)| read.last_commit(queue) > **end);
        let rewound = written.committed.iter().filter(|(queue, commits)| {
            let flushed = commits.iter().nth_back(unflushed);
            flushed.is_some_and(|offset| read.last_commit(queue) < *offset)
        });
        let aborted = written.aborted.iter();
        let aborted = aborted.filter(|it| read.messages.contains_key(*it));
        // Nothing shows that a queue existed if none of its messages has left a trace.
        let is_excused = |why: &&String| unshown_queues.iter().any(|queue| why.starts_with(queue));
        let blocked = read.blocked.iter().filter(|why| !is_excused(why));
        harm.blocked = blocked.map(|why| why.chars().take(60).collect()).collect();
        harm.skipping_groups = skipping.count();
        let named = |(count, what): (usize, &str)| (count > 0).then(|| format!("{count} {what}"));
        let serious = [
            (harm.shown_losses as usize, "lost"),
            (shifted, "shifted"),
            (aborted.count(), "aborted delivered"),
            (harm.skipping_groups, "offsets beyond the end"),
        ];
        harm.serious.extend(harm.blocked.first().cloned());
        harm.serious.extend(serious.into_iter().filter_map(named));
        let minor = [(repeated, "repeated"), (rewound.count(), "offsets rewound")];
        harm.minor.extend(minor.into_iter().filter_map(named));
        harm
    }

    pub fn describe(&self) -> String {
        let mut all = [&self.serious[..], &self.minor].concat();
        if self.traceless > 0 {
            all.push(format!("{} lost without a trace", self.traceless));
        }
        if all.is_empty() {
            return "no harm".into();
        }
        all.join(", ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lost_tail_is_excused_only_if_no_file_shows_it() -> Result<()> {
        let written = Census::parse("message\tq-0\t0\ta\nmessage\tq-0\t1\tb")?;
        let read = Census::parse("message\tq-0\t0\ta\nend\tq-0\t1")?;
        let harm = |traces: Option<&Traces>| Harm::of(&written, &read, traces, 0).describe();
        assert_eq!(harm(None), "1 lost");
        let mut traces = Traces::default();
        assert_eq!(harm(Some(&traces)), "1 lost without a trace");
        traces.checkpoints.insert("q-0".into(), 2);
        assert_eq!(harm(Some(&traces)), "1 lost");
        assert_eq!(Harm::of(&written, &written, None, 0), Harm::default());
        Ok(())
    }

    #[test]
    fn a_group_that_skips_is_serious_and_one_that_repeats_is_not() -> Result<()> {
        let written = Census::parse("committed\tq-0\t5\ncommitted\tq-1\t5")?;
        let read = Census::parse("committed\tq-0\t5\nend\tq-0\t3\ncommitted\tq-1\t2")?;
        let harm = Harm::of(&written, &read, None, 0);
        assert_eq!(harm.serious, ["1 offsets beyond the end"]);
        assert_eq!(harm.minor, ["1 offsets rewound"]);
        Ok(())
    }
}
