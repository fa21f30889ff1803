//! The number of faults of a kind changes neither the action nor the number of repairs.

use crate::support::incidents::{action, json, operation};
use crate::support::scratch::Scratch;
use std::fs;
use std::path::Path;

const EPOCHS: &str = "leader-epoch-checkpoint";

/// Pairs each kind of fault with a small and a large number.
fn few_and_many<K: Copy>(kinds: &[K]) -> impl Iterator<Item = (K, usize)> {
    kinds.iter().flat_map(|kind| [(*kind, 10), (*kind, 1000)])
}

/// Returns the id of each repair of the best plan, with its number of edits.
fn advised_repairs(store: &Scratch) -> Vec<(String, usize)> {
    let analysis = store.open();
    let plans = analysis.plans(&mut drop).unwrap();
    assert!(plans[0].is_served(), "{:?}", plans[0].lacks);
    let repairs = plans[0].remedies.iter();
    repairs
        .map(|repair| (repair.id.clone(), repair.edits.len()))
        .collect()
}

fn assert_one_repair_of_all(store: &Scratch, kind: &str, count: usize) {
    let repairs = advised_repairs(store);
    let (id, edits) = &repairs[0];
    let of_kind = repairs.iter().filter(|(other, _)| other == id).count();
    assert!(of_kind == 1 && *edits >= count, "{kind}: {repairs:?}");
}

/// Returns a log directory with `count` healthy partitions.
fn kafka_store(count: usize) -> Scratch {
    let mut store = operation("kafka-over-64-files", "");
    let many = store.store.with_file_name("many");
    for number in 0..count {
        let partition = many.join(format!("topic0-{number}"));
        fs::create_dir_all(&partition).unwrap();
        for name in ["00000000000000000000.log", "partition.metadata"] {
            fs::copy(
                store.store.join("topic0-0").join(name),
                partition.join(name),
            )
            .unwrap();
        }
    }
    store.store = many;
    store
}

#[test]
fn sixty_five_corrupt_files_get_one_repair() {
    let store = operation("kafka-over-64-files", "").with("--replicas 1");
    assert_eq!(action(&store), "repair");
    let places = json(&store, "recover")["problems"][0]["places"].take();
    assert_eq!(places.as_array().unwrap().len(), 65);
    assert_eq!(advised_repairs(&store), [("file-away".to_owned(), 65)]);
}

#[test]
fn a_corrupt_file_in_every_partition_gets_one_repair() {
    for (name, count) in few_and_many(&[EPOCHS, "partition.metadata", "copy.log"]) {
        let store = kafka_store(count + 1);
        for number in 1..=count {
            let path = store.store.join(format!("topic0-{number}/{name}"));
            fs::write(path, if name == "copy.log" { "" } else { "x:y\nx:y\n" }).unwrap();
        }
        assert_one_repair_of_all(&store, name, count);
    }
}

/// The broker stops at the first of these, so no single startup shows them all.
#[test]
fn names_that_kafka_cannot_parse_get_one_repair() {
    type Fault = fn(&Path, usize) -> std::io::Result<()>;
    let faults: [(&str, Fault); 2] = [
        ("folders", |top, n| {
            fs::create_dir(top.join(format!("old{n}")))
        }),
        ("files", |top, n| {
            fs::write(top.join(format!("topic0-0/old{n}.log")), "")
        }),
    ];
    for ((kind, add), count) in few_and_many(&faults) {
        let store = kafka_store(1);
        (0..count).for_each(|number| add(&store.store, number).unwrap());
        assert_one_repair_of_all(&store, kind, count);
    }
}

#[test]
fn a_file_that_rocketmq_cannot_load_in_every_queue_gets_one_repair() {
    for (name, count) in few_and_many(&["00000000000000000000", ".DS_Store"]) {
        let store = operation("rocketmq-nine-topics-lost", "");
        for number in 0..count {
            let queue = store.store.join(format!("consumequeue/Unused/{number}"));
            fs::create_dir_all(&queue).unwrap();
            fs::write(queue.join(name), "").unwrap();
            // The broker itself deletes an empty file that is the last of its queue.
            fs::write(queue.join("00000000000006000000"), "").unwrap();
        }
        assert_one_repair_of_all(&store, name, count);
    }
}
