//! The crash lab's simulated broker writes the same bytes as the real brokers, and its stores can
//! be recovered.

use crate::input;
use crate::lab::{SimulationError, faults};
use crate::operations;
use analysed::kafka::KafkaCase;
use analysed::{case_of, kafka, recovery_options, store_of};
use storescope_bytes::store::{Store, StorePath};
use storescope_language::Language;
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_model::lab_action::{SimulatedMessageSpec, SimulatedWriteOrFault, WriteStage};
use storescope_model::result::outcome::EndKind;
use storescope_view::navigation::lab::describe_lab_action;

const RELEASES: [&str; 5] = ["4.9.3", "4.9.8", "5.1.4", "5.3.3", "5.5.1"];

fn append_and_recover(
    store: &Store,
    asked: &RecoveryOptions,
    message: &SimulatedMessageSpec,
    until: WriteStage,
) -> (Store, Outcome) {
    let life = SimulatedWriteOrFault::Live {
        message: message.clone(),
        until,
    };
    let left = after(store, asked, &[life]).unwrap();
    let next = operations::recover(&left, asked, false, &mut |_| {}).unwrap();
    assert_eq!(next.outcome.end.kind, EndKind::Started, "{until:?}");
    (left, next.outcome)
}

fn messages(store: &Store, asked: &RecoveryOptions) -> usize {
    let mut all = 0;
    let broker = input::model_for(store, asked);
    broker
        .for_each_log_entry(store, asked, &mut |_, _, _| all += 1)
        .unwrap();
    all
}

/// Wherever the broker crashes, nothing is lost, `abort` exists, and recovery adds the missing
/// queue entries.
#[test]
fn recovery_completes_the_queues_after_a_simulated_crash() {
    for release in RELEASES {
        let case = case_of(release, "clean-shutdown");
        let (store, asked) = (store_of(case.store()), recovery_options(&case));
        let message = SimulatedMessageSpec {
            topic: "TopicA".to_owned(),
            body: "hello".to_owned(),
            keys: "k1".to_owned(),
            tag: "TagA".to_owned(),
            count: 40,
            ..SimulatedMessageSpec::default()
        };
        let before = messages(&store, &asked);
        let abort = StorePath::new("abort");
        for until in [
            WriteStage::Stored,
            WriteStage::Dispatched,
            WriteStage::Forced,
            WriteStage::Stopped,
        ] {
            let (left, next) = append_and_recover(&store, &asked, &message, until);
            let label = format!("{release} {until:?}");
            assert_eq!(messages(&left, &asked), before + 40, "{label}");
            assert_eq!(
                left.get(&abort).is_none(),
                until == WriteStage::Stopped,
                "{label}"
            );
            let ignores_index = next.rules.contains_key("index.name-ignored");
            assert!(!ignores_index, "{label}");
            let cut = next.ledger.cut_readable.bytes + next.ledger.cut_unreadable.bytes;
            assert_eq!((cut, next.counts.queue_entries_cut), (0, 0), "{label}");
            if until == WriteStage::Stored {
                assert_eq!(next.counts.queue_entries_rebuilt, 40, "{label}");
            } else {
                assert_eq!(next.counts.queue_entries_rebuilt, 0, "{label}");
            }
        }
    }
}

/// Delayed and half messages are stored in internal queues.
#[test]
fn a_delayed_message_waits_in_the_queue_of_its_level() {
    let case = case_of("4.9.3", "clean-shutdown");
    let (store, asked) = (store_of(case.store()), recovery_options(&case));
    for (message, queue) in [
        (
            SimulatedMessageSpec {
                delay: 3,
                ..SimulatedMessageSpec::default()
            },
            "consumequeue/SCHEDULE_TOPIC_XXXX/2",
        ),
        (
            SimulatedMessageSpec {
                half: true,
                ..SimulatedMessageSpec::default()
            },
            "consumequeue/RMQ_SYS_TRANS_HALF_TOPIC/0",
        ),
    ] {
        let message = SimulatedMessageSpec {
            topic: "TopicA".to_owned(),
            body: "later".to_owned(),
            ..message
        };
        let (left, _) = append_and_recover(&store, &asked, &message, WriteStage::Dispatched);
        let units = |store: &Store| {
            let folder = StorePath::new(queue);
            let files = store.files().filter(|(path, _)| path.parent() == folder);
            let mut units = 0;
            for (_, file) in files {
                let mut bytes = vec![0; usize::try_from(file.size()).unwrap()];
                file.read_exact_at(0, &mut bytes).unwrap();
                units += bytes.chunks(20).filter(|unit| unit[11] > 0).count();
            }
            units
        };
        assert_eq!(units(&left), units(&store) + 1, "{queue}");
    }
}

/// After a clean shutdown, Kafka's recovery reads nothing. Without the marker it reads the segment,
/// which must be intact.
#[test]
fn a_partition_with_appended_records_loads_intact() {
    let case = kafka::case("3.9.2", "clean-index-deleted");
    let (store, asked) = (case.store(), case.recovery_options());
    let folder = store.dirs().find(|dir| dir.as_str().contains('-')).unwrap();
    let (topic, partition) = folder.as_str().rsplit_once('-').unwrap();
    let message = SimulatedMessageSpec {
        topic: topic.to_owned(),
        queue: partition.parse().unwrap(),
        body: "hello".to_owned(),
        keys: "k".to_owned(),
        count: 5,
        ..SimulatedMessageSpec::default()
    };
    let before = messages(&store, &asked);
    for until in [WriteStage::Stored, WriteStage::Forced, WriteStage::Stopped] {
        let (left, next) = append_and_recover(&store, &asked, &message, until);
        assert_eq!(messages(&left, &asked), before + 1, "{until:?}: one batch");
        let flag = StorePath::new(".kafka_cleanshutdown");
        assert_eq!(left.get(&flag).is_some(), until == WriteStage::Stopped);
        let cut = next.ledger.cut_readable.bytes + next.ledger.cut_unreadable.bytes;
        assert_eq!(cut, 0, "{until:?}");
    }
}

/// Covers the very first message, and the creation and deletion of `abort`.
#[test]
fn an_empty_store_has_its_first_messages() {
    let message = SimulatedMessageSpec {
        topic: "First".to_owned(),
        body: "hello".to_owned(),
        keys: "k1".to_owned(),
        count: 3,
        ..SimulatedMessageSpec::default()
    };
    let life = |until| SimulatedWriteOrFault::Live {
        message: message.clone(),
        until,
    };
    for release in RELEASES {
        let case = case_of(release, "clean-shutdown");
        let (store, asked) = (store_of(case.store()), recovery_options(&case));
        let empty = after(&store, &asked, &[SimulatedWriteOrFault::Empty]).unwrap();
        assert_eq!(messages(&empty, &asked), 0);
        // Data that the lab removed beforehand does not count as a loss.
        let left = faults::apply_actions(&store, &asked, &[SimulatedWriteOrFault::Empty]).unwrap();
        let mut started = operations::recover(&left.store, &asked, false, &mut |_| {}).unwrap();
        operations::count_losses(&left.held, &mut started, &asked, &mut drop, &mut drop).unwrap();
        assert_eq!(started.outcome.losses.unwrap().lost(), 0, "{release}");
        assert!(empty.get(&StorePath::new("abort")).is_none());
        let actions = [
            SimulatedWriteOrFault::Empty,
            life(WriteStage::Stored),
            life(WriteStage::Stopped),
        ];
        for (until, rebuilt) in [(2, 3), (3, 0)] {
            let left = after(&store, &asked, &actions[..until]).unwrap();
            assert_eq!(messages(&left, &asked), 3 * (until - 1), "{release}");
            let next = operations::recover(&left, &asked, false, &mut |_| {}).unwrap();
            assert_eq!(next.outcome.end.kind, EndKind::Started, "{release}");
            assert_eq!(
                next.outcome.counts.queue_entries_rebuilt, rebuilt,
                "{release}"
            );
        }
    }
    let case = kafka::case("3.9.2", "torn-tail");
    let (store, asked) = (case.store(), case.recovery_options());
    let left = after(
        &store,
        &asked,
        &[SimulatedWriteOrFault::Empty, life(WriteStage::Stored)],
    )
    .unwrap();
    assert_eq!(messages(&left, &asked), 1, "one batch");
    let next = operations::recover(&left, &asked, false, &mut |_| {}).unwrap();
    assert_eq!(next.outcome.end.kind, EndKind::Started);
}

fn after(
    store: &Store,
    asked: &RecoveryOptions,
    actions: &[SimulatedWriteOrFault],
) -> Result<Store, SimulationError> {
    faults::apply_actions(store, asked, actions).map(|left| left.store)
}

#[test]
fn the_list_of_edits_says_what_really_happened() {
    let write = |count| SimulatedWriteOrFault::Live {
        message: SimulatedMessageSpec {
            topic: "TopicA".to_owned(),
            count,
            ..SimulatedMessageSpec::default()
        },
        until: WriteStage::Stored,
    };
    let set_size = |value: &str| SimulatedWriteOrFault::Set {
        file: StorePath::new("commitlog/00000000000000000000"),
        at: 0,
        field: "totalSize".to_owned(),
        value: value.to_owned(),
    };
    let ineffective = |name, actions: &[SimulatedWriteOrFault]| {
        let case = case_of("4.9.3", name);
        let (store, asked) = (store_of(case.store()), recovery_options(&case));
        faults::apply_actions(&store, &asked, actions)
            .unwrap()
            .ineffective
    };
    assert_eq!(ineffective("crash-last-file-empty", &[write(3)]), [0]);
    let actions = [write(3), set_size("abc"), set_size("7")];
    assert_eq!(ineffective("clean-shutdown", &actions), [1]);

    let case = case_of("4.9.3", "clean-shutdown");
    let outcome = analysed::shared_outcome(&case);
    let said = describe_lab_action(outcome, &write(5000), Language::English).to_string();
    let limited = describe_lab_action(outcome, &write(1000), Language::English).to_string();
    assert_eq!(said, limited);
}
