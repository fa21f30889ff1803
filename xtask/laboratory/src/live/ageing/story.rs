//! Draws what happens in a life. The clients' class `Actions` carries out the actions.
//!
//! | action | meaning |
//! |---|---|
//! | `create TOPIC N [SETTING…]`, `resize TOPIC N`, `delete TOPIC` | N is the number of queues. |
//! | `send QUEUE KIND N` | Producers send about N messages of one kind. |
//! | `consume GROUP N QUEUE…` | The group advances by at most N messages in each queue. |
//! | `pop GROUP QUEUE` | A RocketMQ group pops messages, and acknowledges most of them. |
//! | `rewind GROUP QUEUE` | An operator resets the committed offset to the start. |
//! | `delete-group GROUP [with-offsets]` | Without `with-offsets`, RocketMQ keeps the offsets. |
//! | `trim QUEUE N` | Kafka's DeleteRecords leaves N records. |
//! | `assign QUEUE NODE…`, `change-disk QUEUE` | A Kafka partition moves. |
//! | `deploy WORKLOAD`, `work WORKLOAD N` | A `Workload` gets its topics, or processes N records. |

use crate::{live::mutations::Design, oracle::Broker};
use fastrand::Rng;
use std::collections::BTreeMap;

/// Every jump and every retention time is a multiple of this. Nothing therefore expires while a
/// copy is judged, or in the first hours after the life.
const GRID_HOURS: u64 = 6;
const EVERYTHING: usize = 10_000;

const FEED: &str = "aged-feed";
const IDLE: &str = "aged-idle";
const RARE: &str = "aged-rare";
const RECREATED: &str = "aged-again";
const DELETED: &str = "aged-gone";
const RESIZED: &str = "aged-resized";
const TRIMMED: &str = "aged-short";
const MOVING: &str = "aged-moving";
const POPPED: &str = "aged-pop";
/// These are the names of the classes that implement `Workload`.
const WORKLOADS: [&str; 2] = ["Counting", "Jobs"];
/// `Rounds.java` has the same light message queue.
const LIGHT_QUEUE: &str = "%LMQ%box-0";

/// What happens to the nodes after the actions of a step.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Outage {
    Kill,
    /// This restart is also the upgrade, if the life has one.
    Restart,
    FollowerStops,
    FollowerStarts,
}

pub struct Step {
    /// The clock advances by this much before the actions.
    pub hours: u64,
    pub actions: Vec<String>,
    /// These queues exist after the actions.
    pub queues: Vec<String>,
    pub outage: Option<Outage>,
}

pub struct Story {
    pub steps: Vec<Step>,
    /// The RocketMQ slave first starts in the step that has the first `FollowerStarts`.
    pub follower_joins_late: bool,
}

struct Topic {
    queues: usize,
    kind: &'static str,
}

struct Author<'a> {
    design: &'a Design,
    random: Rng,
    length: usize,
    topics: BTreeMap<&'static str, Topic>,
    actions: Vec<String>,
}

impl Story {
    /// Returns a life of about 18 days, in which a slave joins late.
    pub fn long(design: &Design, seed: u32) -> Self {
        Self::draw(design, seed, 28, design.setup.broker == Broker::RocketMq)
    }

    /// Returns a life of about 11 days, after which all nodes have the same messages.
    pub fn short(design: &Design, seed: u32) -> Self {
        Self::draw(design, seed, 18, false)
    }

    fn draw(design: &Design, seed: u32, length: usize, joins_late: bool) -> Self {
        let mut author = Author {
            design,
            random: Rng::with_seed(seed.into()),
            length,
            topics: BTreeMap::new(),
            actions: Vec::new(),
        };
        let mut restarts = [Outage::Kill, Outage::Restart];
        author.random.shuffle(&mut restarts);
        let mut outages = BTreeMap::from([
            (length / 3 - author.random.usize(..2), restarts[0]),
            (length * 2 / 3 + author.random.usize(..3), restarts[1]),
        ]);
        let has_follower = design.setup.nodes() > 1;
        if has_follower {
            // The follower is down when a topic is deleted, but not for as long as the retention.
            outages.insert(length / 2 - 1, Outage::FollowerStops);
            outages.insert(length / 2 + 1, Outage::FollowerStarts);
            outages.extend(joins_late.then_some((3, Outage::FollowerStarts)));
        }
        let steps = (0..length).map(|number| author.step(number, outages.get(&number).copied()));
        Self {
            steps: steps.collect(),
            follower_joins_late: has_follower && joins_late,
        }
    }

    pub fn hours(&self) -> u64 {
        self.steps.iter().map(|step| step.hours).sum()
    }
}

impl Author<'_> {
    fn is_kafka(&self) -> bool {
        self.design.setup.broker == Broker::Kafka
    }

    fn one_in(&mut self, count: usize) -> bool {
        self.random.usize(..count) == 0
    }

    fn step(&mut self, number: usize, outage: Option<Outage>) -> Step {
        if number == 0 {
            self.create_topics();
        } else {
            self.change_topics(number);
        }
        self.send(number);
        self.consume(number);
        if self.design.has("workloads") {
            for name in WORKLOADS {
                let count = self.random.usize(20..200);
                self.actions.push(format!("work {name} {count}"));
            }
        }
        let mut queues = self.queues(|_| true);
        queues.extend(self.design.has("lmq").then(|| LIGHT_QUEUE.into()));
        Step {
            hours: match number {
                0 => 0,
                _ => GRID_HOURS * self.random.u64(1..=4),
            },
            actions: std::mem::take(&mut self.actions),
            queues,
            outage,
        }
    }

    fn queues(&self, is_wanted: impl Fn(&str) -> bool) -> Vec<String> {
        let topics = self.topics.iter().filter(|(name, _)| is_wanted(name));
        topics
            .flat_map(|(name, topic)| (0..topic.queues).map(move |id| format!("{name}-{id}")))
            .collect()
    }

    fn create(&mut self, name: &'static str, queues: usize, kind: &'static str, settings: &str) {
        self.topics.insert(name, Topic { queues, kind });
        let action = format!("create {name} {queues} {settings}");
        self.actions.push(action.trim_end().into());
    }

    fn delete(&mut self, name: &str) {
        self.topics.remove(name);
        self.actions.push(format!("delete {name}"));
    }

    fn create_topics(&mut self) {
        self.create(FEED, 2, "plain", "");
        self.create("aged-pay", 1, "transactional", "");
        self.create(RESIZED, 2, "batch", "");
        for name in [IDLE, RARE, RECREATED, DELETED] {
            self.create(name, 1, "plain", "");
        }
        if self.is_kafka() {
            // The plan trials know this topic as the compacted one.
            let compacted = "cleanup.policy=compact min.cleanable.dirty.ratio=0.1";
            self.create("profiles", 1, "keyed", compacted);
            self.create(TRIMMED, 1, "plain", "retention.ms=172800000");
            self.create(MOVING, 1, "plain", "min.insync.replicas=1");
            if self.design.has("workloads") {
                self.create_workloads();
            }
            return;
        }
        self.create("aged-delay", 1, "delayed", "");
        if self.design.has("timers") {
            self.create("aged-timer", 1, "timed", "");
            self.create(POPPED, 1, "plain", "");
        }
        if self.design.has("lmq") {
            self.create("aged-light", 1, "light", "");
        }
    }

    fn create_workloads(&mut self) {
        self.actions
            .extend(WORKLOADS.map(|name| format!("deploy {name}")));
        let tiered = "remote.storage.enable=true segment.ms=21600000 local.retention.ms=86400000";
        self.create("aged-tiered", 1, "plain", tiered);
        self.create("aged-behind", 1, "behind", "");
        let tolerant = "message.timestamp.after.max.ms=86400000";
        self.create("aged-ahead", 1, "ahead", tolerant);
        let stamped = "message.timestamp.type=LogAppendTime";
        self.create("aged-stamped", 1, "behind", stamped);
        self.create("aged-backfill", 1, "backfill", "");
    }

    fn change_topics(&mut self, number: usize) {
        if number == self.length / 2 {
            self.delete(DELETED);
        }
        if !self.topics.contains_key(RECREATED) {
            if self.one_in(2) {
                let queues = self.random.usize(1..=2);
                self.create(RECREATED, queues, "plain", "");
            }
        } else if number == self.length / 4 || self.one_in(7) {
            self.delete(RECREATED);
        }
        if number % 7 == 5 {
            let queues = match self.is_kafka() {
                true => self.topics[RESIZED].queues + 1,
                false => self.random.usize(1..=4),
            };
            let topic = self.topics.entry(RESIZED);
            topic.and_modify(|topic| topic.queues = queues);
            self.actions.push(format!("resize {RESIZED} {queues}"));
        }
        if self.is_kafka() {
            self.move_partitions(number);
        }
    }

    fn move_partitions(&mut self, number: usize) {
        if self.one_in(5) {
            let kept = self.random.usize(..6);
            self.actions.push(format!("trim {TRIMMED}-0 {kept}"));
        }
        let is_due = number % 4 == 2 && number + 3 < self.length;
        if is_due && self.design.has("paths") {
            self.actions.push(format!("change-disk {MOVING}-0"));
        }
        let mut nodes = Vec::from_iter((1..=self.design.setup.nodes()).map(|id| id.to_string()));
        // The partition has all of its replicas while the follower is down, and at the end.
        let is_complete = (self.length / 2 - 2..=self.length / 2 + 1).contains(&number)
            || number + 3 == self.length;
        if nodes.len() > 1 && (is_due || is_complete) {
            if !is_complete {
                nodes.remove(self.random.usize(..nodes.len()));
            }
            let nodes = nodes.join(" ");
            self.actions.push(format!("assign {MOVING}-0 {nodes}"));
        }
    }

    fn send(&mut self, number: usize) {
        let rare_is_silent = !self.one_in(8);
        for (&name, topic) in &self.topics {
            let count = match name {
                IDLE if number > 1 => continue,
                RARE if rare_is_silent => continue,
                FEED => 8..20,
                _ => 2..8,
            };
            for id in 0..topic.queues {
                let (kind, count) = (topic.kind, self.random.usize(count.clone()));
                self.actions
                    .push(format!("send {name}-{id} {kind} {count}"));
            }
        }
    }

    fn consume(&mut self, number: usize) {
        let feed = self.queues(|name| name == FEED);
        let several = self.queues(|name| [FEED, IDLE, RECREATED, DELETED].contains(&name));
        let lag_limit = if self.one_in(9) { EVERYTHING } else { 6 };
        // The mutation trials check the offsets of `billing`.
        let mut groups = vec![
            ("billing", EVERYTHING, self.queues(|name| name != POPPED)),
            ("lagging", lag_limit, feed.clone()),
        ];
        if number < 3 {
            groups.push(("abandoned", EVERYTHING, several.clone()));
        } else if number < self.length * 2 / 3 {
            groups.push(("retired", EVERYTHING, several.clone()));
        }
        if number % 8 < 3 {
            groups.push(("temporary", EVERYTHING, several));
        } else if number % 8 == 4 {
            let offsets = ["", " with-offsets"][self.random.usize(..2)];
            self.actions
                .push(format!("delete-group temporary{offsets}"));
        }
        for (group, limit, queues) in groups {
            let queues = queues.join(" ");
            self.actions
                .push(format!("consume {group} {limit} {queues}"));
        }
        if self.topics.contains_key(POPPED) {
            self.actions.push(format!("pop popping {POPPED}-0"));
        }
        if self.one_in(10) {
            self.actions.push(format!("rewind lagging {}", feed[0]));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Result;

    #[test]
    fn every_life_outlasts_the_retention_and_has_deletions_and_restarts() -> Result<()> {
        for seed in 0..50 {
            let design = Design::of_life(Broker::Kafka, &["3.9.2"], seed)?;
            let story = Story::long(&design, seed);
            assert!(story.hours() > 7 * 24);
            let actions = Vec::from_iter(story.steps.iter().flat_map(|step| &step.actions));
            for start in [
                "delete aged-gone",
                "delete aged-again",
                "delete-group",
                "resize",
            ] {
                assert!(actions.iter().any(|it| it.starts_with(start)), "{start}");
            }
            for outage in [Outage::Kill, Outage::Restart] {
                assert!(story.steps.iter().any(|step| step.outage == Some(outage)));
            }
        }
        Ok(())
    }
}
