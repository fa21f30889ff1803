//! Parses the tab-separated events that the Java clients write.
//!
//! | event | fields | meaning |
//! |---|---|---|
//! | `subscribed` | group, topic | The group consumes the topic. |
//! | `send` | id, topic, state, due time | A producer is about to send a message. |
//! | `ack` | id, queue, offset | The broker acknowledged the message. |
//! | `state` | id, state | The transaction of the message has advanced. |
//! | `received` | group, id, queue, offset | A group received the message intact. |
//! | `leader` | partition, node | The node led the partition when the recording ended. |
//! | `counted` | id, key | The Streams application counts the message under this key. |
//! | `total` | key, count | A new instance of that application has restored this total. |
//! | `stored` | id, is new | An intact copy can be consumed from a user topic. |
//! | `held` | id | An intact copy exists in a form that applications may not see. |
//! | `start` | queue, offset | The queue starts at this offset. |
//! | `committed` | queue, offset | A Kafka group has this committed offset. |
//! | `position` | group, queue, start, lowest | The group resumed here and fell back this far. |
//! | `blocked` | who, why | A consumer, producer or service makes no progress. |
//! | `transactions-dead` | why | A new transaction is not completed. |
//! | `running` | | The damaged node is up at the end of the run. |
//! | `diverged` | where | The replicas of a log differ. |

use crate::Result;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

/// Identifies a queue or partition, and an offset in it.
pub type Place = (String, i64);

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum State {
    Plain,
    Committed,
    Aborted,
    /// The RocketMQ producer commits this transaction when the broker checks back.
    Deferred,
    /// The Kafka producer never ends this transaction, so the coordinator aborts it.
    Open,
    /// The Kafka producer asked for a commit and got no answer.
    InDoubt,
}

impl State {
    fn parse(word: &str) -> Result<Self> {
        Ok(match word {
            "plain" => Self::Plain,
            "committed" => Self::Committed,
            "aborted" => Self::Aborted,
            "deferred" => Self::Deferred,
            "open" => Self::Open,
            "in-doubt" => Self::InDoubt,
            _ => return Err(format!("unknown state `{word}`").into()),
        })
    }
}

#[derive(Debug)]
pub struct Message {
    pub topic: String,
    pub state: State,
    /// The time is in Unix milliseconds, and is zero if the message has no delay.
    pub due: u64,
    pub acknowledged_at: Option<Place>,
}

/// What the clients did before the crash.
#[derive(Debug, Default)]
pub struct Traffic {
    pub messages: BTreeMap<String, Message>,
    /// Maps each topic to the groups that consume it.
    pub subscribers: HashMap<String, Vec<String>>,
    /// Each element is a group and a message id.
    pub received: HashSet<(String, String)>,
    /// Maps a group and a queue to the highest offset that the group received from it.
    pub progress: HashMap<(String, String), i64>,
    /// Maps each partition of a Kafka cluster to the index of the node that led it last.
    pub leaders: HashMap<String, usize>,
    /// Maps each key of the Streams application to the ids that it counts under it.
    pub counted: HashMap<String, Vec<String>>,
}

impl Traffic {
    pub fn parse(text: &str) -> Result<Self> {
        let mut traffic = Self::default();
        for cells in lines(text) {
            match cells[..] {
                ["subscribed", group, topic] => {
                    traffic
                        .subscribers
                        .entry(topic.into())
                        .or_default()
                        .push(group.into());
                }
                ["send", id, topic, state, due] => {
                    let message = Message {
                        topic: topic.into(),
                        state: State::parse(state)?,
                        due: due.parse()?,
                        acknowledged_at: None,
                    };
                    traffic.messages.insert(id.into(), message);
                }
                ["ack", id, queue, offset] => {
                    traffic.sent(id)?.acknowledged_at = Some((queue.into(), offset.parse()?));
                }
                ["leader", partition, node] => {
                    traffic.leaders.insert(partition.into(), node.parse()?);
                }
                ["counted", id, key] => traffic
                    .counted
                    .entry(key.into())
                    .or_default()
                    .push(id.into()),
                ["state", id, state] => traffic.sent(id)?.state = State::parse(state)?,
                ["received", group, id, queue, offset] => {
                    let highest = traffic
                        .progress
                        .entry((group.into(), queue.into()))
                        .or_insert(-1);
                    *highest = offset.parse::<i64>()?.max(*highest);
                    traffic.received.insert((group.into(), id.into()));
                }
                _ => return Err(format!("unknown event {cells:?}").into()),
            }
        }
        Ok(traffic)
    }

    fn sent(&mut self, id: &str) -> Result<&mut Message> {
        Ok(self
            .messages
            .get_mut(id)
            .ok_or_else(|| format!("{id} was never sent"))?)
    }
}

#[derive(Clone, Copy, Debug, Default)]
pub struct Copies {
    pub total: usize,
    /// The broker wrote this many of them after the restart.
    pub new: usize,
}

#[derive(Clone, Copy, Debug)]
pub struct Position {
    pub start: i64,
    /// This is the lowest offset that the group committed or received after the restart.
    pub lowest: i64,
}

/// What the clients saw after a restart.
#[derive(Clone, Debug, Default)]
pub struct Observation {
    pub running: bool,
    pub stored: HashMap<String, Copies>,
    pub held: HashSet<String>,
    /// Each element is a group and a message id.
    pub received: HashSet<(String, String)>,
    pub queue_starts: HashMap<String, i64>,
    /// Maps each partition to the highest offset that any group has committed.
    pub committed: HashMap<String, i64>,
    /// Each key is a group and a queue.
    pub positions: BTreeMap<(String, String), Position>,
    pub totals: HashMap<String, usize>,
    pub blocked: BTreeSet<String>,
    pub transactions_dead: BTreeSet<String>,
    pub diverged: BTreeSet<String>,
}

impl Observation {
    pub fn parse(text: &str) -> Result<Self> {
        let mut seen = Self::default();
        let mut deliveries = Vec::new();
        for cells in lines(text) {
            match cells[..] {
                ["running"] => seen.running = true,
                ["stored", id, is_new] => {
                    let copies = seen.stored.entry(id.into()).or_default();
                    copies.total += 1;
                    copies.new += usize::from(is_new.parse::<bool>()?);
                }
                ["held", id] => _ = seen.held.insert(id.into()),
                ["received", group, id, queue, offset] => {
                    seen.received.insert((group.into(), id.into()));
                    deliveries.push(((group.into(), queue.into()), offset.parse::<i64>()?));
                }
                ["start", queue, offset] => {
                    _ = seen.queue_starts.insert(queue.into(), offset.parse()?)
                }
                ["committed", queue, offset] => {
                    let highest = seen.committed.entry(queue.into()).or_default();
                    *highest = offset.parse::<i64>()?.max(*highest);
                }
                ["position", group, queue, start, lowest] => {
                    let (start, lowest) = (start.parse()?, lowest.parse()?);
                    seen.positions
                        .insert((group.into(), queue.into()), Position { start, lowest });
                }
                ["total", key, count] => _ = seen.totals.insert(key.into(), count.parse()?),
                ["blocked", who, why] => _ = seen.blocked.insert(format!("{who}: {why}")),
                ["transactions-dead", why] => _ = seen.transactions_dead.insert(why.into()),
                ["diverged", place] => _ = seen.diverged.insert(place.into()),
                _ => return Err(format!("unknown event {cells:?}").into()),
            }
        }
        // A retry has the offset -1, because it comes from another queue.
        for (key, offset) in deliveries.into_iter().filter(|(_, offset)| *offset >= 0) {
            if let Some(position) = seen.positions.get_mut(&key) {
                position.lowest = position.lowest.min(offset);
            }
        }
        Ok(seen)
    }
}

/// Ignores an unfinished last line, which a killed client can leave.
fn lines(text: &str) -> impl Iterator<Item = Vec<&str>> {
    let complete = text
        .split_inclusive('\n')
        .filter_map(|line| line.strip_suffix('\n'));
    complete.map(|line| line.split('\t').collect())
}

/// Turns events that are separated by semicolons and spaces into the clients' format.
#[cfg(test)]
pub fn from_shorthand(events: &str) -> String {
    let line = |event: &str| event.split_whitespace().collect::<Vec<_>>().join("\t") + "\n";
    events
        .split(';')
        .filter(|event| !event.trim().is_empty())
        .map(line)
        .collect()
}
