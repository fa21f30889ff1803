//! The evidence in a capsule has exactly the fields that `evidence-schema.txt` lists.

use analysed::advice::evidence_of;
use analysed::kafka::KafkaCase;
use analysed::{case, kafka, recovery_options, root, store_of};
use rmpv::Value;
use std::collections::BTreeSet;
use std::fs;
use storescope_bytes::store::Store;
use storescope_model::broker::RecoveryOptions;

/// The keys of these maps are data, not field names.
const DICTIONARIES: [&str; 8] = [
    "topics", "facts", "rules", "marks", "settings", "assumed", "queues", "hours",
];

fn add_fields(value: &Value, path: &str, fields: &mut BTreeSet<String>) {
    let kind = match value {
        Value::Nil => return,
        Value::Map(entries) => {
            // The premise about the settings has fixed fields, and so have the marks of a finding.
            let fixed = ["basis.settings", "finding.marks", "findings[].marks"];
            let is_dictionary = !fixed.iter().any(|name| path.ends_with(name))
                && DICTIONARIES.contains(&path.rsplit('.').next().unwrap())
                || path.ends_with("topics.*");
            for (key, entry) in entries {
                let name = key.as_str().filter(|_| !is_dictionary).unwrap_or("*");
                add_fields(entry, &format!("{path}.{name}"), fields);
            }
            return;
        }
        Value::Array(items) => {
            return items
                .iter()
                .for_each(|item| add_fields(item, &format!("{path}[]"), fields));
        }
        Value::Boolean(_) => "boolean",
        Value::Integer(_) => "integer",
        Value::String(_) => "string",
        other => panic!("{path} has an unexpected type: {other}"),
    };
    // Which kinds of facts occur depends on the findings, not on the schema.
    let path = path
        .split_once(".*.")
        .filter(|(map, _)| map.ends_with("facts") || map.ends_with("settings"))
        .map_or(format!("{path} {kind}"), |(map, _)| format!("{map}.* fact"));
    fields.insert(path);
}

fn fields_of(store: &Store, asked: &RecoveryOptions) -> BTreeSet<String> {
    let asked = RecoveryOptions {
        at: Some(1_900_000_000_000),
        ..asked.clone()
    };
    let evidence = evidence_of(store, &asked);
    let bytes = rmp_serde::to_vec_named(&evidence).unwrap();
    let mut fields = BTreeSet::new();
    add_fields(
        &rmpv::decode::read_value(&mut &bytes[..]).unwrap(),
        "evidence",
        &mut fields,
    );
    fields
}

#[test]
fn the_stored_fields_equal_the_schema() {
    let rocketmq = [
        "crash-crc-last-file",
        "crash-middle-file-missing",
        "crash-last-file-empty",
        "crash-consumer-offset-beyond",
    ];
    let mut found = analysed::parallel_map(&rocketmq, |name| {
        fields_of(
            &store_of(case(name).store()),
            &recovery_options(&case(name)),
        )
    });
    for name in ["torn-tail", "clean-corrupt-tail"] {
        let case = kafka::case("3.9.2", name);
        found.push(fields_of(&case.store(), &case.recovery_options()));
    }
    let written: BTreeSet<String> = found.into_iter().flatten().collect();
    let file = root().join("crates/engine/src/tests/capsule/evidence-schema.txt");
    if std::env::var_os("UPDATE_SCHEMA").is_some() {
        fs::write(
            &file,
            written
                .iter()
                .map(|field| format!("{field}\n"))
                .collect::<String>(),
        )
        .unwrap();
    }
    let schema = fs::read_to_string(file).unwrap();
    let listed: BTreeSet<String> = schema.lines().map(str::to_owned).collect();
    assert!(listed.len() > 100);
    let (missing, unlisted) = (&listed - &written, &written - &listed);
    assert!(
        missing.is_empty(),
        "add a migration to crates/view/src/capsule/stored.rs, then run with UPDATE_SCHEMA=1: {missing:#?}"
    );
    assert!(
        unlisted.is_empty(),
        "give new fields #[serde(default)], then run with UPDATE_SCHEMA=1: {unlisted:#?}"
    );
}
