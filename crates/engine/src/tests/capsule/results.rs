//! A capsule gives the same results as its store, however few of the store's bytes it contains.

use crate::Analysis;
use crate::input::{self, OpenedStore};
use crate::operations;
use crate::planner::assessment::AssessmentScope;
use analysed::advice::bare_evidence;
use analysed::case::Case;
use analysed::kafka::KafkaCase;
use analysed::sampling::sample;
use analysed::views::report_options;
use analysed::{case, cases, kafka, recovery_options, store_of};
use serde_json::Value;
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_language::Language;
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_model::evidence::aliases::Aliases;
use storescope_model::result::outcome::EndKind;
use storescope_view::capsule;
use storescope_view::capsule::open::Capsule;
use storescope_view::capsule::pack::PackedCapsule;
use storescope_view::report::{Format, ReportOptions, report};
use storescope_view::text;

/// The time at which the capsules are made and the broker would start.
const NOW: i64 = 1_766_000_000_000;

/// Returns the capsule as a one-file input.
fn capsule_as_input(packed: &PackedCapsule) -> Store {
    let mut zip = Vec::new();
    packed.write(&mut zip).unwrap();
    let mut dropped = Store::new("case.zip");
    dropped.insert(StorePath::new("case.zip"), Rc::new(zip));
    dropped
}

pub fn opened(packed: &PackedCapsule) -> Capsule {
    let zip = input::open(capsule_as_input(packed));
    assert!(zip.capsule.is_some());
    let mut unpacked = Vec::new();
    packed.write(&mut unpacked).unwrap();
    let archive = storescope_bytes::store::archive::open(
        "case.zip",
        Rc::new(unpacked),
        storescope_bytes::store::archive::Limits::default(),
        &mut |_, _| {},
    );
    capsule::open::open(&archive.ok().unwrap().store)
        .unwrap()
        .unwrap()
}

/// Returns the outcome, losses, plans and committed offsets of a store as JSON.
fn analysis_results(opened: &OpenedStore, asked: &RecoveryOptions) -> [Value; 4] {
    let asked = asked.with_config(opened.conf.as_ref());
    let store = &opened.store;
    let started = operations::recover(store, &asked, false, &mut |_| {}).unwrap();
    let scope = AssessmentScope {
        whole_log: true,
        faster_plans: true,
        ..AssessmentScope::default()
    };
    let mut losses = Vec::new();
    let keep = &mut |loss| losses.push(loss);
    operations::losses(store, &started, &asked, keep, &mut |_| {}).unwrap();
    let positions = operations::consumer_offsets(store, &started, &asked).unwrap();
    let analysis = Analysis::new(opened.clone(), &asked, scope);
    let plans = analysis.plans(&mut drop).unwrap();
    let mut outcome = without_forecast(analysis.outcome_without_retention(&mut drop).unwrap());
    text::fill_sentences(&mut outcome);
    [
        serde_json::from_str(&outcome.to_json()).unwrap(),
        serde_json::to_value(losses).unwrap(),
        serde_json::to_value(plans).unwrap(),
        serde_json::to_value(positions).unwrap(),
    ]
}

fn now(case: &Case) -> RecoveryOptions {
    RecoveryOptions {
        at: Some(NOW),
        ..recovery_options(case)
    }
}

fn packed(opened: &OpenedStore, asked: &RecoveryOptions, with_names: bool) -> PackedCapsule {
    let asked = RecoveryOptions {
        at: Some(NOW),
        ..asked.with_config(opened.conf.as_ref())
    };
    let mut analysis = Analysis::new(opened.clone(), &asked, AssessmentScope::default());
    analysis.capsule(with_names, NOW, &mut drop).unwrap()
}

/// A capsule also stores which files retention deletes, which recovery alone does not say.
fn without_forecast(mut outcome: Outcome) -> Outcome {
    outcome.mark_expiring_files(&Default::default());
    outcome
}

/// A file of zeros that no broker reads and that is too large for a capsule.
struct Ballast;

impl ReadAt for Ballast {
    fn size(&self) -> u64 {
        8 << 20
    }

    fn read_exact_at(&self, _: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        buf.fill(0);
        Ok(())
    }
}

/// Adds a file so large that a capsule cannot contain the complete store.
fn with_ballast(mut store: Store) -> Store {
    store.insert(StorePath::new("ballast.bin"), Rc::new(Ballast));
    store
}

/// Compares a store's results with those of three capsules: a complete one, a partial one, and a
/// redacted one with its names file.
fn difference(store: Store, asked: &RecoveryOptions) -> Option<String> {
    // A capsule that is opened a year later must still show the original startup.
    let asked = &RecoveryOptions {
        at: Some(NOW),
        ..asked.clone()
    };
    let whole = input::SUPPORTED
        .open(store.clone(), asked, &mut |_| {})
        .unwrap();
    let large = input::SUPPORTED
        .open(with_ballast(store), asked, &mut |_| {})
        .unwrap();
    let truth = analysis_results(&whole, asked);
    if truth[0]["end"]["kind"] == "unreadable" {
        return None;
    }
    let unnamed = input::open(with_names_file(&packed(&whole, asked, false)));
    let again = input::open(capsule_as_input(&packed(&whole, asked, true)));
    assert!(again.capsule.as_ref().unwrap().includes_all_store_bytes());
    let pieces = input::open(capsule_as_input(&packed(&large, asked, true)));
    assert!(!pieces.capsule.as_ref().unwrap().includes_all_store_bytes());
    let found = differing("whole", &truth, &again);
    let found = found.or_else(|| differing("without names", &truth, &unnamed));
    found.or_else(|| differing("in pieces", &analysis_results(&large, asked), &pieces))
}

fn differing(which: &str, truth: &[Value; 4], capsule: &OpenedStore) -> Option<String> {
    let names = ["outcome", "losses", "plans", "positions"];
    let again = analysis_results(capsule, &RecoveryOptions::default());
    let mut all = names.iter().zip(truth.iter().zip(&again));
    let (name, (truth, again)) = all.find(|(_, (truth, again))| truth != again)?;
    Some(format!(
        "{which}: {name}: {}",
        first_difference(truth, again)
    ))
}

/// Returns a redacted capsule together with its names file.
fn with_names_file(packed: &PackedCapsule) -> Store {
    let mut dropped = capsule_as_input(packed);
    let path = StorePath::new(&format!("case{}", capsule::NAMES_FILE_SUFFIX));
    dropped.insert(path, Rc::new(packed.table_as_json().into_bytes()));
    dropped
}

fn first_difference(left: &Value, right: &Value) -> String {
    match (left, right) {
        (Value::Object(left), Value::Object(right)) => {
            let keys = left.keys().chain(right.keys());
            let mut differing = keys.filter(|key| left.get(*key) != right.get(*key));
            let key = differing.next().unwrap();
            let of =
                |side: &serde_json::Map<String, Value>| side.get(key).cloned().unwrap_or_default();
            format!("{key}: {}", first_difference(&of(left), &of(right)))
        }
        (Value::Array(left), Value::Array(right)) if left.len() == right.len() => {
            let mut pairs = (0..).zip(left.iter().zip(right));
            let (at, (left, right)) = pairs.find(|(_, (left, right))| left != right).unwrap();
            format!("{at}: {}", first_difference(left, right))
        }
        _ => format!("{left} | {right}"),
    }
}

#[test]
fn capsules_of_sampled_rocketmq_stores_give_the_same_results() {
    let cases = sample(cases(), 14);
    let found = analysed::parallel_map(&cases, |case| {
        difference(store_of(case.store()), &recovery_options(case))
    });
    analysed::assert_none(cases.iter().map(|case| case.label()), found);
}

#[test]
fn capsules_of_sampled_kafka_stores_give_the_same_results() {
    let cases = sample(kafka::cases(), 40);
    let found = analysed::parallel_map(&cases, |case| {
        difference(store_of(case.unpacked.clone()), &case.recovery_options())
    });
    analysed::assert_none(cases.iter().map(|case| case.label()), found);
}

/// The names file restores the real names.
#[test]
fn a_redacted_capsule_gives_the_same_results_under_aliases() {
    let case = case("crash-torn-tail-body");
    let asked = now(&case);
    let store = input::open(store_of(case.store()));
    let packed = packed(&store, &asked, false);
    let unnamed = input::open(capsule_as_input(&packed));
    let mut truth = operations::recover(&store.store, &asked, false, &mut |_| {}).unwrap();
    operations::count_losses(&store.store, &mut truth, &asked, &mut drop, &mut drop).unwrap();
    let mut aliased = truth.outcome.clone();
    Aliases::default().replace_in_outcome(&mut aliased);
    let again = analysed::recover(&unnamed.store, &RecoveryOptions::default());
    assert!(again.outcome.files.iter().any(|file| file.goes.is_some()));
    assert_eq!(without_forecast(again.outcome), aliased);

    assert!(packed.table_as_json().contains("TopicA"));
    let named = input::open(with_names_file(&packed));
    let again = analysed::recover(&named.store, &RecoveryOptions::default());
    assert_eq!(again.outcome.map, truth.outcome.map);
    assert_eq!(without_forecast(again.outcome).files, truth.outcome.files);
}

/// Opens a capsule beside some names files. Returns the IDs of its warnings about them, and whether
/// the real names are back.
fn open_with_names_files(mut dropped: Store, files: &[(&str, &str)]) -> (Vec<String>, bool) {
    for (name, text) in files {
        dropped.insert(StorePath::new(name), Rc::new(text.as_bytes().to_vec()));
    }
    let opened = input::open(dropped);
    let ids = opened.findings.iter().map(|finding| finding.id.clone());
    let has_aliases = opened
        .store
        .files()
        .any(|(path, _)| path.as_str().contains("topic-"));
    (
        ids.filter(|id| id.starts_with("names-")).collect(),
        !has_aliases,
    )
}

#[test]
fn a_names_file_is_applied_only_to_its_own_capsule() {
    let [own, other] = ["crash-torn-tail-body", "crash-intact"].map(|name| {
        let case = case(name);
        packed(&input::open(store_of(case.store())), &now(&case), false)
    });
    let (names, others) = (own.table_as_json(), other.table_as_json());
    let open = |files: &[(&str, &str)]| open_with_names_files(capsule_as_input(&own), files);
    assert_eq!(
        open(&[("case.names.json", &others)]),
        (vec!["names-of-another".to_owned()], false)
    );
    assert_eq!(
        open(&[("case.names.json", "{")]),
        (vec!["names-unreadable".to_owned()], false)
    );
    let both = [
        ("case.names.json", &*others),
        ("case.names (1).json", &*names),
    ];
    assert_eq!(open(&both), (vec![], true));
    let from_notepad = format!("\u{feff}{}", names.replace('\n', "\r\n"));
    assert_eq!(open(&[("case.names.json", &from_notepad)]), (vec![], true));
}

/// The first released version did not mark its names files.
#[test]
fn an_unmarked_names_file_is_matched_by_its_aliases() {
    let read = |name: &str| {
        std::fs::read(
            analysed::root()
                .join("tests/cases/released/7fba2fa")
                .join(name),
        )
        .unwrap()
    };
    let mut dropped = Store::new("case");
    dropped.insert(
        StorePath::new("case.zip"),
        Rc::new(read("rocketmq-crc.zip")),
    );
    let [own, other] = ["rocketmq-crc.names.json", "kafka-crc.names.json"]
        .map(|name| String::from_utf8(read(name)).unwrap());
    let open = |files: &[(&str, &str)]| open_with_names_files(dropped.clone(), files);
    assert_eq!(
        open(&[("a.names.json", &other)]),
        (vec!["names-of-another".to_owned()], false)
    );
    assert_eq!(
        open(&[("a.names.json", &other), ("b.names.json", &own)]),
        (vec![], true)
    );
    let alike = own.replace("TopicA", "TopicZ");
    let (warnings, has_names) = open(&[("a.names.json", &alike), ("b.names.json", &own)]);
    assert!(!has_names && warnings == ["names-ambiguous"; 2]);
}

/// A capsule that is embedded in a saved page also works with its names file.
#[test]
fn a_page_with_a_capsule_in_it_is_taken_for_the_capsule() {
    let case = case("crash-torn-tail-body");
    let asked = now(&case);
    let store = input::open(store_of(case.store()));
    let mut truth = operations::recover(&store.store, &asked, false, &mut |_| {}).unwrap();
    operations::count_losses(&store.store, &mut truth, &asked, &mut drop, &mut drop).unwrap();
    let packed = packed(&store, &asked, false);
    let empty = r#"<!DOCTYPE html><script type="text/plain" id="capsule-inside"></script>"#;
    let mut page = Vec::new();
    packed.write_page(empty, &mut page).unwrap();
    assert!(packed.write_page("<!DOCTYPE html>", Vec::new()).is_err());

    let mut dropped = Store::new("case");
    dropped.insert(StorePath::new("case.html"), Rc::new(page));
    assert!(input::open(dropped.clone()).capsule.is_some());
    let table = StorePath::new(&format!("case{}", capsule::NAMES_FILE_SUFFIX));
    dropped.insert(table, Rc::new(packed.table_as_json().into_bytes()));
    let named = input::open(dropped);
    let again = analysed::recover(&named.store, &RecoveryOptions::default());
    assert_eq!(without_forecast(again.outcome).files, truth.outcome.files);
}

/// A view that asks for other bytes gets the reason why they are missing.
#[test]
fn a_capsule_of_a_large_store_keeps_the_deciding_bytes() {
    let case = case("crash-torn-tail-body");
    let asked = recovery_options(&case);
    let store = input::open(with_ballast(store_of(case.store())));
    let capsule = input::open(capsule_as_input(&packed(&store, &asked, true)));
    let outcome = operations::recover(&capsule.store, &asked, false, &mut |_| {})
        .unwrap()
        .outcome;
    let mut steps = outcome.trace.steps.iter();
    let torn = steps.rfind(|step| step.rule == "check.body-crc").unwrap();
    let place = torn.place.clone().unwrap();
    let broker = input::model_for(&capsule.store, &asked);
    let fields = broker
        .decode_fields_at(&capsule.store, &asked, &place)
        .unwrap();
    assert!(fields.rows.len() > 10, "{fields:?}");
    let ballast = capsule.store.get(&StorePath::new("ballast.bin")).unwrap();
    let error = ballast.read_exact_at(4 << 20, &mut [0]).unwrap_err();
    assert_eq!(error.why, "not in the capsule");
    // A capsule has no result for other settings, and must not invent one.
    let other = RecoveryOptions {
        release: Some("rocketmq-5.5.1".to_owned()),
        ..asked
    };
    let other = operations::recover(&capsule.store, &other, false, &mut |_| {}).unwrap();
    assert_ne!(other.outcome.broker, outcome.broker);
}

#[test]
fn a_report_from_a_capsule_is_the_report_from_the_store() {
    let case = case("crash-torn-tail-body");
    let asked = now(&case);
    let store = input::open(with_ballast(store_of(case.store())));
    let capsule = input::open(capsule_as_input(&packed(&store, &asked, true)));
    let [ours, theirs] = [store, capsule].map(|opened| {
        let mut started = operations::recover(&opened.store, &asked, false, &mut |_| {}).unwrap();
        operations::count_losses(&opened.store, &mut started, &asked, &mut drop, &mut drop)
            .unwrap();
        assert_eq!(started.outcome.end.kind, EndKind::Started);
        started.outcome.candidates.clear();
        let wanted = ReportOptions {
            made_ms: Some(NOW),
            ..report_options(Format::Html, Language::English)
        };
        report(bare_evidence(without_forecast(started.outcome)), &wanted)
    });
    assert_eq!(ours, theirs);
}

#[test]
fn a_damaged_capsule_is_reported_and_gives_no_verdict() {
    let mut dropped = Store::new("case");
    dropped.insert(
        StorePath::new(capsule::MANIFEST_FILE),
        Rc::new(b"{}".to_vec()),
    );
    let opened = input::open(dropped);
    let mut findings = opened.findings.iter();
    assert!(findings.any(|finding| finding.id == "capsule-unread"));
    let started = operations::recover(
        &opened.store,
        &RecoveryOptions::default(),
        false,
        &mut |_| {},
    );
    assert_eq!(started.unwrap().outcome.end.kind, EndKind::Unreadable);
}
