//! Tests the hazards, which are harms that the broker does not report. The real broker's queue
//! entries, index entries and queue offset table are compared with the messages in its log.

use crate::input;
use analysed::advice::advised;
use analysed::case::Case;
use analysed::{case_of, cases, recovery_options, shared_outcome, store_of};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::Store;
use storescope_language::Language;
use storescope_model::Fact;
use storescope_model::broker::StartupSimulator;
use storescope_model::{Change, Finding, Outcome};
use storescope_rocketmq::RocketMq;

/// The hazards that mean that a message in the log is in no queue.
const IN_NO_QUEUE: [&str; 6] = [
    "hazard-left-out",
    "hazard-lag-stays",
    "hazard-other-queue-ahead",
    "hazard-refused",
    "hazard-held-back",
    "hazard-not-reached",
];

const OF_4: [&str; 8] = [
    "4.4.0", "4.5.2", "4.7.0", "4.9.0", "4.9.1", "4.9.2", "4.9.3", "4.9.8",
];

struct RecoveredCase {
    case: Case,
    store: Store,
    ours: &'static Outcome,
}

fn recover_case(case: Case) -> RecoveredCase {
    let store = store_of(case.store());
    let ours = shared_outcome(&case);
    RecoveredCase { case, store, ours }
}

/// Recovers the named case in every version that has it.
fn recover_each_version(name: &str) -> Vec<RecoveredCase> {
    let named = cases().into_iter().filter(|case| case.name == name);
    let found: Vec<RecoveredCase> = named.map(recover_case).collect();
    assert!(!found.is_empty(), "{name}");
    found
}

/// Recovers the case with a label such as `5.3.3/clean-lag`.
fn recover_labelled(label: &str) -> RecoveredCase {
    let (release, name) = label.split_once('/').unwrap();
    recover_case(case_of(release, name))
}

/// A message with the queue and the offsets that are stored in it.
struct Message {
    queue: (String, i64),
    queue_offset: i64,
    says_offset: i64,
}

impl RecoveredCase {
    /// Returns the valid scanned messages that belong in a queue, up to where a new master
    /// truncated the log.
    fn scanned(&self) -> Vec<Message> {
        let end = self.ready("commitLog")["maxOffset"].as_i64();
        let end = end.unwrap_or(i64::MAX);
        let changes = self.ours.trace.steps.iter().flat_map(|step| &step.changes);
        let verified: Vec<(i64, i64)> = changes
            .filter_map(|change| match change {
                Change::Verified { from, to, .. } => Some((*from, *to)),
                _ => None,
            })
            .collect();
        let mut found = Vec::new();
        input::model_for(&self.store, &recovery_options(&self.case))
            .dump_log_as_json(&self.store, &recovery_options(&self.case), &mut |line| {
                let (Some(topic), Some(file)) = (line["topic"].as_str(), line["file"].as_str())
                else {
                    return;
                };
                let name = file.rsplit('/').next().unwrap();
                let number = |key: &str| line[key].as_i64().unwrap();
                let stands_at = name.parse::<i64>().unwrap() + number("pos");
                let was_read = |(from, to): &(i64, i64)| (*from..*to).contains(&stands_at);
                // These bits mark a half message and a rollback.
                let is_queued = ![4, 12].contains(&(number("sysFlag") & 12));
                if is_queued && stands_at < end && verified.iter().any(was_read) {
                    found.push(Message {
                        queue: (topic.to_owned(), number("queueId")),
                        queue_offset: number("queueOffset"),
                        says_offset: number("physicalOffset"),
                    });
                }
            })
            .unwrap();
        found
    }

    /// Returns a part of the real broker's final state. The golden omits parts that did not change
    /// after `load()`.
    fn ready(&self, part: &str) -> &Value {
        let golden = &self.case.golden;
        let (load, ready) = (&golden["afterLoad"], &golden["afterReput"]);
        match ready.as_str().or(ready[part].as_str()) {
            Some("same") => &load[part],
            _ => &ready[part],
        }
    }

    /// Returns the commit log offsets in each queue of the real broker.
    fn queued(&self) -> BTreeMap<(String, i64), BTreeSet<i64>> {
        let queues = self.ready("consumeQueues").as_array().into_iter().flatten();
        queues
            .map(|queue| {
                let key = (
                    queue["topic"].as_str().unwrap().to_owned(),
                    queue["queueId"].as_i64().unwrap(),
                );
                let units = queue["units"].as_array().into_iter().flatten();
                let is_one = |unit: &&Value| unit[1].as_i64() > Some(0);
                let offsets = units.filter(is_one).map(|unit| unit[0].as_i64().unwrap());
                (key, offsets.collect())
            })
            .collect()
    }

    fn hazard_with_id(&self, id: &str) -> Option<&Finding> {
        let mut told = self.ours.findings.iter();
        let found = told.find(|finding| finding.id == id)?;
        assert!(found.hazard.is_some(), "{id} is a hazard");
        Some(found)
    }

    fn messages(&self, id: &str) -> u64 {
        let hazard = self
            .hazard_with_id(id)
            .and_then(|told| told.hazard.as_ref());
        hazard.and_then(|hazard| hazard.messages).unwrap_or(0)
    }

    fn number(&self, id: &str, fact: &str) -> i64 {
        match self
            .hazard_with_id(id)
            .and_then(|told| told.facts.get(fact))
        {
            Some(Fact::Int(number)) => *number,
            other => panic!("{}: {id}: {fact}: {other:?}", self.case.label()),
        }
    }

    fn releases(&self, id: &str) -> Vec<&str> {
        let hazard = self.hazard_with_id(id).unwrap().hazard.as_ref().unwrap();
        hazard.releases.iter().map(String::as_str).collect()
    }
}

/// Returns the number of simulated rule sets.
fn release_count() -> usize {
    let releases = RocketMq.all_releases_with_test_status().into_iter();
    BTreeSet::from_iter(releases.map(|release| release.rules_of)).len()
}

#[test]
fn every_message_that_the_real_broker_leaves_in_no_queue_is_reported() {
    let (mut stores, mut left) = (0, 0);
    for case in cases() {
        if !case.starts() || case.is_excused() {
            continue;
        }
        let start = recover_case(case);
        let queued = start.queued();
        let is_missing = |message: &&Message| {
            let units = queued.get(&message.queue);
            units.is_none_or(|units| !units.contains(&message.says_offset))
        };
        let scanned = start.scanned();
        let missing = scanned.iter().filter(is_missing).count();
        let told: u64 = IN_NO_QUEUE.iter().map(|id| start.messages(id)).sum();
        assert_eq!(told, missing as u64, "{}", start.case.label());
        stores += usize::from(missing > 0);
        left += missing;
    }
    assert!(
        stores > 40 && left > 500,
        "{left} messages in {stores} stores: enough to mean something"
    );
}

#[test]
fn a_queue_offset_that_the_real_broker_reuses_is_reported() {
    let mut given_again = 0;
    for case in cases() {
        if !case.starts() || case.is_excused() {
            continue;
        }
        let start = recover_case(case);
        if start.ours.end.kind != storescope_model::result::outcome::EndKind::Started {
            continue;
        }
        let table = start.ready("topicQueueTable");
        let again: BTreeSet<(String, i64)> = start
            .scanned()
            .into_iter()
            .filter(|message| {
                let (topic, queue) = &message.queue;
                let next = table[format!("{topic}-{queue}")].as_i64().unwrap_or(0);
                next <= message.queue_offset
            })
            .map(|message| message.queue)
            .collect();
        let told = start.messages("hazard-offset-again");
        assert_eq!(
            told,
            again.len() as u64,
            "{}: {again:?}",
            start.case.label()
        );
        given_again += told;
    }
    assert!(given_again > 20, "{given_again}");
}

/// From 5.3.2 on, dispatch after a clean shutdown skips exactly the first message that is in no
/// queue.
#[test]
fn the_first_lagging_message_is_left_out_from_5_3_on() {
    for release in ["5.3.3", "5.5.1"] {
        let lag = recover_labelled(&format!("{release}/clean-lag"));
        assert_eq!(lag.messages("hazard-left-out"), 1, "{release}");
        assert_eq!(
            lag.releases("hazard-left-out"),
            ["5.3.3", "5.3.4", "5.4.0", "5.5.0", "5.5.1"]
        );
        let left_out = lag.hazard_with_id("hazard-left-out").unwrap();
        let place = left_out.place.as_ref().unwrap();
        assert!(place.file.as_str().starts_with("commitlog/") && place.length > 0);
        assert!(left_out.depends_on.is_some(), "the step that leaves it out");
    }
    assert!(
        recover_labelled("4.9.3/clean-lag")
            .hazard_with_id("hazard-left-out")
            .is_none()
    );
}

/// In 4.4, and from 5.0 to 5.3.1, nothing is dispatched after a clean shutdown, and dispatch
/// resumes at the log end.
#[test]
fn a_lag_is_permanent_in_5_1() {
    let lag = recover_labelled("5.1.4/clean-lag");
    assert_eq!(lag.messages("hazard-lag-stays"), 14);
    assert_eq!(
        lag.releases("hazard-lag-stays"),
        [
            "4.4.0", "5.0.0", "5.1.0", "5.1.1", "5.1.4", "5.2.0", "5.3.1"
        ]
    );
    assert!(
        recover_labelled("4.9.3/clean-lag")
            .hazard_with_id("hazard-lag-stays")
            .is_none()
    );
}

#[test]
fn a_lost_queue_is_not_rebuilt_while_another_is_further() {
    for lost in recover_each_version("clean-cq-deleted-one") {
        assert!(lost.messages("hazard-other-queue-ahead") > 0);
        assert_eq!(
            lost.releases("hazard-other-queue-ahead").len(),
            release_count()
        );
    }
    let crash = recover_labelled("4.9.3/crash-cq-deleted-one");
    assert!(crash.hazard_with_id("hazard-other-queue-ahead").is_none());
    // After a crash, the queue is rebuilt from the first scanned file on, and blank entries fill
    // its front.
    let filler = |unit: &&Value| unit[1].as_i64() == Some(i64::from(i32::MAX));
    let queues = crash.ready("consumeQueues").as_array().unwrap();
    let fillers = queues
        .iter()
        .flat_map(|queue| queue["units"].as_array().unwrap());
    let fillers = fillers.filter(filler).count();
    assert_eq!(crash.number("hazard-front", "units"), fillers as i64);
}

#[test]
fn a_queue_entry_beyond_the_log_costs_a_good_message() {
    for huge in recover_each_version("crash-cq-unit-huge-offset") {
        assert_eq!(huge.messages("hazard-refused"), 1);
        assert_eq!(huge.messages("hazard-offset-again"), 1);
    }
}

#[test]
fn index_entries_are_lost_by_a_plain_crash() {
    let crash = recover_labelled("4.9.3/crash-intact");
    let entries = |start: &RecoveredCase| {
        let files = start.ready("index").as_array().unwrap();
        let entries = files
            .iter()
            .map(|file| file["entries"].as_array().unwrap().len());
        entries.sum::<usize>() as i64
    };
    let whole = entries(&recover_labelled("4.9.3/clean-shutdown"));
    let lost = crash.number("hazard-index-lost", "entries");
    assert_eq!(entries(&crash) + lost, whole);
    let place = crash
        .hazard_with_id("hazard-index-lost")
        .unwrap()
        .place
        .clone();
    assert!(place.unwrap().file.as_str().starts_with("index/"));
}

/// From 4.9.2 to 4.9.8 the delay levels are loaded after recovery, so rebuilt entries have a tag
/// hash instead of a delivery time.
#[test]
fn delivery_times_are_lost_in_4_9() {
    let times = |start: &RecoveredCase| {
        let queues = start.ready("consumeQueues").as_array().unwrap().iter();
        let delayed = queues.filter(|queue| queue["topic"] == "SCHEDULE_TOPIC_XXXX");
        let units = delayed.flat_map(|queue| queue["units"].as_array().unwrap());
        units
            .filter(|unit| unit[2].as_i64() > Some(1 << 40))
            .count() as u64
    };
    let (rebuilt, whole) = (
        recover_labelled("4.9.3/crash-cq-deleted-all-rescan"),
        recover_labelled("4.9.3/clean-shutdown"),
    );
    let lost = rebuilt.messages("hazard-delivery-time");
    assert_eq!(times(&rebuilt) + lost, times(&whole));
    let releases = ["4.9.2", "4.9.3", "4.9.8"];
    assert_eq!(rebuilt.releases("hazard-delivery-time"), releases);
    let later = recover_labelled("5.3.3/crash-cq-deleted-all-rescan");
    assert!(later.hazard_with_id("hazard-delivery-time").is_none());
}

#[test]
fn without_the_committed_offsets_of_the_delay_queues_all_is_delivered_again() {
    for name in ["crash-delay-offsets-broken", "clean-delay-offsets-broken"] {
        let start = recover_labelled(&format!("4.9.3/{name}"));
        let queues = start.ready("consumeQueues").as_array().unwrap().iter();
        let delayed = queues.filter(|queue| queue["topic"] == "SCHEDULE_TOPIC_XXXX");
        let units: i64 = delayed
            .map(|queue| {
                queue["maxOffsetInQueue"].as_i64().unwrap()
                    - queue["minOffsetInQueue"].as_i64().unwrap()
            })
            .sum();
        assert!(units > 0, "{name}");
        assert_eq!(start.number("hazard-delivered-again", "messages"), units);
        assert_eq!(
            start.releases("hazard-delivered-again").len(),
            release_count()
        );
    }
    let backed_up = recover_labelled("4.9.3/crash-delay-offsets-broken-bak");
    assert!(backed_up.hazard_with_id("hazard-delivered-again").is_none());
}

/// The real broker accepts messages with this setting, but does not update its queues.
#[test]
fn with_duplication_on_nothing_new_is_queued() {
    let on = recover_labelled("4.9.3/settings-dup-crash-intact");
    assert_eq!(on.releases("hazard-new-held-back").len(), release_count());
    let off = recover_labelled("4.9.3/crash-intact");
    assert!(off.hazard_with_id("hazard-new-held-back").is_none());
}

#[test]
fn a_hole_is_accepted_and_4_9_may_wait_in_it_for_ever() {
    let hole = recover_labelled("4.9.3/crash-middle-file-missing");
    assert_eq!(hole.releases("log-hole").len(), release_count());
    let hangs = recover_labelled("4.9.3/clean-middle-file-missing-queues-lost");
    assert!(hangs.ours.end.after_load && hangs.number("hazard-hang", "bytes") > 0);
    assert_eq!(hangs.releases("hazard-hang"), OF_4[1..]);
    assert!(hangs.messages("hazard-not-reached") > 0);
}

#[test]
fn a_stale_record_after_the_end_is_accepted() {
    for stale in recover_each_version("crash-stale-message-after-tail") {
        assert_eq!(stale.messages("hazard-strangers"), 1);
    }
    assert!(
        recover_labelled("4.9.3/crash-intact")
            .hazard_with_id("hazard-strangers")
            .is_none()
    );
}

#[test]
fn zeros_become_phantom_entries() {
    let zeros = recover_labelled("5.5.1/clean-cq-tail-zero-5-all");
    let queues = zeros.ready("consumeQueues").as_array().unwrap();
    let units = queues
        .iter()
        .flat_map(|queue| queue["units"].as_array().unwrap());
    let phantoms = units
        .filter(|unit| **unit == serde_json::json!([0, 0, 0]))
        .count();
    assert_eq!(zeros.number("hazard-phantom", "units"), phantoms as i64);
}

#[test]
fn messages_after_a_blank_in_mid_file_are_passed_over() {
    let blank = recover_labelled("4.9.3/crash-blank-magic-mid");
    let ledger = &blank.ours.ledger;
    assert!(blank.messages("hazard-skipped") > 0);
    assert!(blank.messages("hazard-skipped") < ledger.kept.messages.unwrap());
}

#[test]
fn without_a_log_every_queue_begins_at_0_again() {
    for name in ["clean-commitlog-empty", "crash-commitlog-empty"] {
        let empty = recover_labelled(&format!("4.9.3/{name}"));
        assert!(empty.number("hazard-queues-destroyed", "entries") > 0);
        assert!(empty.queued().values().all(BTreeSet::is_empty), "{name}");
    }
}

#[test]
fn the_minimum_offset_is_stale_after_retention_in_4_9() {
    let old = recover_labelled("4.9.3/clean-retention-first-deleted");
    assert_eq!(old.releases("hazard-min-offset"), OF_4);
    let later = recover_labelled("5.3.3/clean-retention-first-deleted");
    assert!(later.hazard_with_id("hazard-min-offset").is_none());
}

#[test]
fn a_cleanly_shut_down_store_has_no_hazard() {
    for release in ["4.9.3", "4.9.8", "5.1.4", "5.3.3", "5.5.1"] {
        let clean = recover_labelled(&format!("{release}/clean-shutdown"));
        let told: Vec<&str> = clean.ours.hazards().map(|told| told.id.as_str()).collect();
        assert!(told.is_empty(), "{release}: {told:?}");
    }
}

/// A power failure left half of the committed offsets file, which has no backup. The log is intact.
#[test]
fn a_torn_file_of_committed_offsets_is_in_the_verdict() {
    for release in ["4.9.3", "5.5.1"] {
        let case = case_of(release, "clean-shutdown");
        let mut dropped = case.store();
        let torn = br#"{"offsetTable":{"TopicA@group":{0:1"#;
        let path = "config/consumerOffset.json";
        dropped.files.insert(path.to_owned(), torn.to_vec());
        let (outcome, next) = advised(
            &store_of(dropped),
            &recovery_options(&case),
            Language::English,
        );
        let told: Vec<&str> = outcome.hazards().map(|told| told.id.as_str()).collect();
        assert_eq!(told, ["positions-file-damaged"], "{release}");
        assert!(next.contains(path), "{next}");
    }
}

/// A new kind of hazard needs a recorded store that has it.
#[test]
fn every_hazard_is_met_in_a_real_store() {
    let met: BTreeSet<String> = cases()
        .into_iter()
        .flat_map(|case| {
            let findings = shared_outcome(&case).findings.iter();
            findings
                .filter(|told| told.hazard.is_some())
                .map(|told| told.id.clone())
        })
        .collect();
    let texts = Language::English.texts();
    let kinds = texts.filter_map(|(key, _)| key.strip_prefix("finding."));
    // Timer hazards have their own stores, and only a complete broker delivers staged messages
    // twice.
    let of_whole_brokers = ["hazard-committed-twice", "hazard-delayed-twice"];
    let kinds =
        kinds.filter(|id| !id.starts_with("hazard-timer-") && !of_whole_brokers.contains(id));
    let without: Vec<_> = kinds
        .filter(|id| id.starts_with("hazard-") && !met.contains(*id))
        .collect();
    assert!(without.is_empty(), "in no store: {without:?}");
}
