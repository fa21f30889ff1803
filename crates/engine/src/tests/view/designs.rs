//! Tests the comparison of the two brokers' designs. Both got the same messages and the same
//! failure, and the results match the real brokers.

use analysed::{case_of, kafka, losses, recover, store_of};
use serde_json::Value;
use std::collections::BTreeMap;
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_view::compare::designs::{
    DesignComparisonColumn, DesignQuestion, FaultScenario, RELEASES,
};

/// Returns the store of a scene, and the end offset of its only queue or partition after the real
/// startup.
fn case(scene: FaultScenario, release: &str) -> (BTreeMap<String, Vec<u8>>, i64) {
    let name = format!("designs-{}", scene.id());
    let (family, release) = release.split_once('-').unwrap();
    if family == "kafka" {
        let case = kafka::case(release, &name);
        let end = &case.golden["partitions"][0]["state"]["logEndOffset"];
        return (case.unpacked.files, end.as_i64().unwrap());
    }
    let case = case_of(release, &name);
    let real = &case.golden;
    let queues = match &real["afterReput"]["consumeQueues"] {
        Value::String(_) => &real["afterLoad"]["consumeQueues"],
        queues => queues,
    };
    let mut queues = queues.as_array().unwrap().iter();
    let queue = queues.find(|queue| queue["topic"] == "orders").unwrap();
    let end = queue["units"].as_array().unwrap().len();
    (case.store().files, i64::try_from(end).unwrap())
}

fn each() -> impl Iterator<Item = (FaultScenario, &'static str)> {
    let scenes = FaultScenario::ALL.into_iter();
    scenes.flat_map(|scene| RELEASES.map(|release| (scene, release)))
}

/// Opens one broker's side of a scene as the page does.
fn side(scene: FaultScenario, release: &str) -> DesignComparisonColumn {
    let asked = RecoveryOptions {
        release: Some(release.to_owned()),
        ..RecoveryOptions::default()
    };
    let (files, _) = case(scene, release);
    let bytes: usize = files.values().map(Vec::len).sum();
    assert!(bytes <= 64 << 10, "{scene:?} {release}: {bytes} bytes");
    let store = store_of(analysed::case::StoreFiles {
        files,
        dirs: Vec::new(),
    });
    DesignComparisonColumn::new(
        recover(&store, &asked).outcome,
        &losses::lost_messages(&store, &asked),
    )
}

/// Returns the bodies of the order messages in a log.
fn orders(files: &BTreeMap<String, Vec<u8>>) -> Vec<String> {
    let logs = files
        .iter()
        .filter(|(path, _)| path.starts_with("commitlog/") || path.ends_with(".log"));
    let bytes: Vec<u8> = logs.flat_map(|(_, bytes)| bytes.clone()).collect();
    let text = String::from_utf8_lossy(&bytes);
    let orders = text.split("order ").skip(1);
    let orders = orders.filter_map(|order| Some(order.split_once("cash")?.0.to_owned()));
    orders.collect()
}

#[test]
fn both_brokers_were_sent_the_same_orders() {
    let [rocketmq, kafka] = RELEASES.map(|release| orders(&case(FaultScenario::Torn, release).0));
    assert_eq!(rocketmq.len(), 119, "and half of one");
    assert_eq!(rocketmq, kafka);
}

#[test]
fn both_answer_every_question_in_both_languages() {
    for (scene, release) in each() {
        let side = side(scene, release);
        for question in DesignQuestion::ALL {
            for language in Language::ALL {
                let answer = side.answer(question, language);
                let answer = answer.unwrap_or_else(|| panic!("{scene:?} {release} {question:?}"));
                let says = answer.says.to_string();
                assert!(!says.contains('{'), "{says}");
            }
        }
    }
}

/// Messages that consumers cannot read do not count as remaining.
#[test]
fn as_many_orders_are_left_as_after_the_real_startup() {
    let mut left = Vec::new();
    for (scene, release) in each() {
        let side = side(scene, release);
        assert_eq!(side.sent(), 120, "{scene:?} {release}");
        let (_, real) = case(scene, release);
        assert_eq!(
            side.surviving_order_count(DesignQuestion::Cut),
            real,
            "{scene:?} {release}"
        );
        left.push(side.surviving_order_count(DesignQuestion::After));
    }
    assert_eq!(left, [119, 114, 50, 114]);
}

#[test]
fn kafkas_consumers_stop_at_a_damaged_batch() {
    let delivered = each()
        .map(|(scene, release)| side(scene, release).delivered_order_count(DesignQuestion::After));
    assert_eq!(delivered.collect::<Vec<_>>(), [119, 114, 50, 48]);
}
