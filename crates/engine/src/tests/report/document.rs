//! A report agrees with the outcome, contains no user data unless requested, and is safe to open.

use crate::input;
use analysed::advice::bare_evidence;
use analysed::advice::evidence_of;
use analysed::case::Case;
use analysed::kafka::KafkaCase;
use analysed::kafka::Recover;
use analysed::sampling::sample;
use analysed::texts::shows_with;
use analysed::views::report_options;
use analysed::{case, cases, recover, recovery_options, store_of};
use sha2::{Digest, Sha256};
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_language::Language;
use storescope_model::Outcome;
use storescope_model::evidence::Evidence;
use storescope_model::evidence::inputs::{self, InputFile};
use storescope_model::facts;
use storescope_model::replay::reserved_names;
use storescope_view::report::{Format, ReportOptions, report};

const FORMATS: [Format; 3] = [Format::Html, Format::Markdown, Format::Json];

fn outcome_of(case: &Case) -> (Store, Outcome) {
    let store = store_of(case.store());
    let outcome = recover(&store, &recovery_options(case)).outcome;
    (store, outcome)
}

fn inputs_of(store: &Store) -> Vec<InputFile> {
    let mut last = 0;
    let inputs = inputs::checksum_files(store, &mut |progress| {
        assert!(progress.bytes >= last && progress.bytes <= progress.of);
        last = progress.bytes;
    });
    inputs.unwrap()
}

/// Returns the evidence for a report: an outcome and the files that recovery read.
fn evidence_with_inputs(outcome: &Outcome, inputs: &[InputFile]) -> Evidence {
    Evidence {
        inputs: Some(inputs.to_vec()),
        ..bare_evidence(outcome.clone())
    }
}

/// Returns the report in every format and language.
fn all_reports(store: &Store, outcome: &Outcome) -> Vec<String> {
    let inputs = inputs_of(store);
    FORMATS
        .iter()
        .flat_map(|format| Language::ALL.map(|language| report_options(*format, language)))
        .map(|wanted| report(evidence_with_inputs(outcome, &inputs), &wanted))
        .collect()
}

fn html_of(name: &str) -> String {
    let (store, outcome) = outcome_of(&case(name));
    let inputs = inputs_of(&store);
    report(
        evidence_with_inputs(&outcome, &inputs),
        &report_options(Format::Html, Language::English),
    )
}

fn clean(text: &str) -> String {
    text.replace(['\u{202f}', '\u{a0}'], " ")
}

fn assessed(name: &str) -> Evidence {
    let case = case(name);
    evidence_of(&store_of(case.store()), &recovery_options(&case))
}

#[test]
fn page_one_has_the_facts_and_the_steps_and_the_appendix_has_the_source() {
    let html = |name| {
        clean(&report(
            assessed(name),
            &report_options(Format::Html, Language::English),
        ))
    };
    let damaged = html("crash-crc-last-file");
    let (front, appendix) = damaged.split_once("class=\"appendix\"").unwrap();
    for words in [
        "RocketMQ crash on 16 Nov 2023: ",
        "offset 68869 in <code>commitlog/00000000000000065536</code>",
        "RocketMQ 4.9.3",
        "2026-03-02 14:02:11.902 UTC",
        "<svg viewBox=",
        "Do not start the broker yet: it would discard 4 messages.",
        "Repair the store.",
    ] {
        assert!(front.contains(words), "page one lacks {words}");
    }
    assert!(appendix.contains("storescope repair STORE"));
    let unstyled = front.replace("<b>", "").replace("</b>", "");
    assert!(shows_with(
        &unstyled,
        "report.impact.loses",
        &facts! { n = 4i64 }
    ));
    assert!(appendix.contains("CommitLog#checkMessageAndReturnSize"));
    assert!(html("crash-last-file-empty").contains("startup would fail"));
    let chinese = {
        let (store, outcome) = outcome_of(&case("crash-torn-tail-body"));
        let inputs = inputs_of(&store);
        report(
            evidence_with_inputs(&outcome, &inputs),
            &report_options(Format::Html, Language::Chinese),
        )
    };
    assert!(chinese.contains("<html lang=\"zh-CN\">") && chinese.contains("保留"));
    assert!(!chinese.contains("<td>kept</td>"));
}

#[test]
fn inputs_have_the_checksums_of_the_files_that_recovery_reads() {
    let case = case("crash-torn-tail-body");
    let (store, outcome) = outcome_of(&case);
    let inputs = inputs_of(&store);
    let files = case.store().files;
    assert!(inputs.len() > 20);
    for input in &inputs {
        let bytes = &files[input.path.as_str()];
        assert_eq!(input.length, bytes.len() as u64);
        let hex: String = Sha256::digest(bytes)
            .iter()
            .map(|byte| format!("{byte:02x}"))
            .collect();
        assert_eq!(input.sha256, hex, "{}", input.path);
    }
    let with_names = ReportOptions {
        with_names: true,
        ..report_options(Format::Html, Language::English)
    };
    let html = report(evidence_with_inputs(&outcome, &inputs), &with_names);
    assert!(inputs.iter().all(|input| html.contains(&input.sha256)));
    assert!(html.contains(&inputs::digest(&inputs)));
    // A file that recovery does not read is not listed as an input.
    let mut store = store;
    store.insert(StorePath::new("notes.txt"), Rc::new(b"private".to_vec()));
    let outcome = recover(&store, &recovery_options(&case)).outcome;
    let with_notes = inputs_of(&store);
    assert_eq!(with_notes.len(), inputs.len() + 1);
    let html = report(evidence_with_inputs(&outcome, &with_notes), &with_names);
    assert!(html.contains(&inputs::digest(&inputs)));
}

/// Searches for the topics, hosts and properties of the recorded messages, as the real decoder
/// reads them.
#[test]
fn nothing_of_any_message_is_in_a_report() {
    let with_messages: Vec<Case> = cases()
        .into_iter()
        .filter(|case| case.dump().is_some())
        .collect();
    let checked = analysed::parallel_map(&with_messages, |case| {
        let (mut secrets, mut topics) = (BTreeSet::new(), BTreeSet::new());
        for line in case.dump().unwrap() {
            topics.extend(line["topic"].as_str().map(str::to_owned));
            secrets.extend(line["msgId"].as_str().map(str::to_owned));
            for key in ["bornHost", "storeHost"] {
                let host = line[key].as_str().and_then(|host| host.split('|').next());
                secrets.extend(host.map(str::to_owned));
            }
            if let Some(properties) = line["properties"].as_object() {
                secrets.extend(properties.keys().cloned());
                secrets.extend(
                    properties
                        .values()
                        .filter_map(|value| value.as_str().map(str::to_owned)),
                );
            }
        }
        topics.retain(|topic| !reserved_names::TOPICS.contains(&topic.as_str()));
        secrets.extend(topics.iter().cloned());
        // Short strings and numbers occur in any report by chance.
        secrets.retain(|secret| {
            secret.len() >= 4 && !secret.bytes().all(|byte| byte.is_ascii_digit())
        });
        // The cases use ordinary words as keys, and some occur in the report's own text. So keep
        // only strings with more than letters.
        secrets
            .retain(|secret| topics.contains(secret) || !secret.chars().all(char::is_alphabetic));
        let (store, outcome) = outcome_of(case);
        let reports = all_reports(&store, &outcome);
        let told = secrets
            .iter()
            .filter(|secret| reports.iter().any(|text| text.contains(secret.as_str())));
        let told: Vec<&String> = told.collect();
        assert!(
            told.is_empty(),
            "{}: {told:?} are in the report",
            case.label()
        );
        secrets.len()
    });
    assert!(checked.iter().sum::<usize>() > 1000, "{checked:?}");
}

/// Kafka's partition directories contain the topic names. Its own are the same in every cluster.
#[test]
fn no_partition_is_named_in_a_report() {
    const OWN: [&str; 5] = [
        "__cluster_metadata-",
        "__consumer_offsets-",
        "__remote_log_metadata-",
        "__share_group_state-",
        "__transaction_state-",
    ];
    let mut all = analysed::kafka::cases();
    all.retain(|case| case.release == "3.9.2");
    let checked = analysed::parallel_map(&all, |case| {
        let store = case.store();
        let outcome = case.recover();
        // A topic name with a partition number cannot occur in a report by chance.
        let partitions: Vec<String> = store
            .dirs()
            .map(|dir| dir.name().to_owned())
            .filter(|name| name.contains('-') && !OWN.iter().any(|own| name.starts_with(own)))
            .collect();
        for text in all_reports(&store, &outcome) {
            let told = partitions.iter().find(|name| text.contains(name.as_str()));
            assert_eq!(told, None, "{}", case.label());
        }
        partitions.len()
    });
    assert!(checked.iter().sum::<usize>() > 100, "{checked:?}");
}

/// Secrets are planted in a topic, a directory, a loose file, the store's name and a delay level.
#[test]
fn planted_secrets_are_not_in_a_report() {
    const SECRET: &str = "TpSEKT";
    let case = case("crash-torn-tail-body");
    let mut files = case.store();
    // Replace the topic everywhere with a name of the same length.
    files.files = files
        .files
        .into_iter()
        .map(|(path, mut bytes)| {
            while let Some(at) = bytes.windows(6).position(|six| six == b"TopicB") {
                bytes[at..at + 6].copy_from_slice(SECRET.as_bytes());
            }
            (path.replace("TopicB", SECRET), bytes)
        })
        .collect();
    for path in [
        "SEKRIT-host-7.example/readme",
        "consumequeue/13800138000/0/00000000000000000000",
        "consumequeue/SEKRIT/x/00000000000000000000",
        "commitlog/SEKRIT",
        "index/SEKRIT",
        "config/SEKRIT.json",
        "SEKRIT",
    ] {
        files.files.insert(path.to_owned(), Vec::new());
    }
    let mut store = Store::new("SEKRIT-broker");
    for (path, bytes) in files.files {
        store.insert(StorePath::new(&path), Rc::new(bytes));
    }
    let opened = input::open(store);
    let mut outcome = recover(&opened.store, &recovery_options(&case)).outcome;
    outcome.findings.splice(0..0, opened.findings);
    for text in all_reports(&opened.store, &outcome) {
        for secret in [SECRET, "SEKRIT", "13800138000"] {
            assert!(!text.contains(secret), "{secret} is in the report");
        }
        assert!(text.contains("topic-") || !text.contains("consumequeue/"));
    }
    // An unredacted report contains them.
    let inputs = inputs_of(&opened.store);
    let with_names = ReportOptions {
        with_names: true,
        ..report_options(Format::Markdown, Language::English)
    };
    assert!(report(evidence_with_inputs(&outcome, &inputs), &with_names).contains(SECRET));
}

/// A queue has the same alias in sentences, the diagram, the files and the inputs.
#[test]
fn an_alias_can_be_followed_through_the_report() {
    let (store, outcome) = outcome_of(&case("crash-torn-tail-body"));
    let inputs = inputs_of(&store);
    let json = report(
        evidence_with_inputs(&outcome, &inputs),
        &report_options(Format::Json, Language::English),
    );
    let json: serde_json::Value = serde_json::from_str(&json).unwrap();
    let lanes = json["outcome"]["map"]["lanes"].as_array().unwrap();
    let of_lane = |name: &str| {
        let at = outcome
            .map
            .lanes
            .iter()
            .position(|lane| lane.name == name)
            .unwrap();
        lanes[at]["name"].as_str().unwrap().to_owned()
    };
    let alias = of_lane("Order_topic/0");
    assert!(
        alias.starts_with("topic-") && alias.ends_with("/0"),
        "{alias}"
    );
    let one = alias.trim_end_matches("/0");
    assert_eq!(of_lane("Order_topic/1"), format!("{one}/1"));
    let text = json.to_string();
    let path = format!("consumequeue/{alias}/00000000000000000000");
    assert!(text.contains(&path));
    let cut = json["outcome"]["trace"]
        .as_array()
        .unwrap()
        .iter()
        .find(|step| step["rule"] == "logic.unit-ahead");
    assert_eq!(cut.unwrap()["facts"]["queue"], alias);
    let files = json["outcome"]["files"].as_array().unwrap();
    assert!(files.iter().any(|file| file["path"] == path));
}

/// In an unredacted report, any name must appear as plain text.
#[test]
fn hostile_names_do_nothing() {
    let case = case("crash-torn-tail-body");
    let mut files = case.store();
    let evil = "<img src=x onerror=alert(1)>";
    let more = "'\"><script>alert(2)</script>";
    for path in [
        format!("consumequeue/{evil}/0/00000000000000000000"),
        format!("commitlog/{evil}"),
        format!("index/{more}"),
        format!("{more}\u{202e}|`**[x](javascript:alert(3))"),
    ] {
        files.files.insert(path, vec![1; 320]);
    }
    let store = store_of(files);
    let outcome = recover(&store, &recovery_options(&case)).outcome;
    let inputs = inputs_of(&store);
    for with_names in [true, false] {
        let wanted = |format| ReportOptions {
            with_names,
            ..report_options(format, Language::English)
        };
        let html = report(
            evidence_with_inputs(&outcome, &inputs),
            &wanted(Format::Html),
        );
        for hostile in ["<img", "<script", "javascript:alert(3))\"", "\u{202e}"] {
            assert!(
                !html.contains(hostile),
                "{hostile} with names: {with_names}"
            );
        }
        let markdown = report(
            evidence_with_inputs(&outcome, &inputs),
            &wanted(Format::Markdown),
        );
        // In a code span nothing is markup, and no name can end one.
        let markdown: String = markdown.split('`').step_by(2).collect();
        for hostile in ["<img", "<script", "[x](javascript"] {
            assert!(!markdown.contains(hostile), "{hostile} in Markdown");
        }
    }
}

/// The affected versions of a hazard are not user data, and the sentence is useless without them.
#[test]
fn a_redacted_report_still_names_the_affected_versions() {
    let costs = |outcome: &Outcome| {
        let mut hazards = outcome.hazards();
        hazards.any(|hazard| hazard.facts.contains_key("releases"))
    };
    let outcomes = cases().into_iter().map(|case| outcome_of(&case));
    let (store, outcome) = outcomes
        .into_iter()
        .find(|(_, outcome)| costs(outcome))
        .unwrap();
    let mut hazards = outcome.hazards();
    let hazard = hazards
        .find(|hazard| hazard.facts.contains_key("releases"))
        .unwrap();
    let template = Language::English
        .find(&format!("finding.{}", hazard.id))
        .unwrap();
    let (before, _) = template.split_once("{releases}").unwrap();
    let label = before.rsplit(". ").next().unwrap();
    let reports = all_reports(&store, &outcome);
    assert!(
        reports.iter().any(|report| report.contains(label)),
        "{label}"
    );
    for report in reports {
        assert!(!report.contains(&format!("{label}\u{2026}")));
    }
}

/// Code hosts turn plain text into links, mentions and formulas despite escaping, and editors
/// interpret invisible characters.
#[test]
fn a_name_cannot_become_a_link_mention_or_control_sequence_in_an_unredacted_report() {
    let names = [
        "www.evil.example",
        "@somebody",
        "user@evil.example",
        "$x^2$",
        "#12",
        "GH-1",
        "0badc0de",
        "a\u{9b}2J\u{2028}b",
    ];
    let case = case("crash-torn-tail-body");
    let mut files = case.store();
    for name in names {
        let path = format!("consumequeue/{name}/0/00000000000000000000");
        files.files.insert(path, vec![1; 320]);
    }
    let store = store_of(files);
    let outcome = recover(&store, &recovery_options(&case)).outcome;
    let inputs = inputs_of(&store);
    let written = |format| {
        let wanted = ReportOptions {
            with_names: true,
            ..report_options(format, Language::English)
        };
        report(evidence_with_inputs(&outcome, &inputs), &wanted)
    };
    let markdown = written(Format::Markdown);
    let beside_code: String = markdown.split('`').step_by(2).collect();
    for name in names {
        assert!(!beside_code.contains(name), "{name}");
    }
    assert!(markdown.contains("www.evil.example"));
    for text in [markdown, written(Format::Html), written(Format::Json)] {
        assert!(!text.contains(['\u{9b}', '\u{2028}']));
    }
}

#[test]
fn the_note_on_aliases_comes_first_and_no_alias_poses_as_a_checksum() {
    let evidence = assessed("crash-crc-last-file");
    for format in [Format::Html, Format::Markdown] {
        let options = report_options(format, Language::English);
        let text = report(evidence.clone(), &options);
        let note = text.find("aliases such as topic-1").unwrap();
        assert!(text.contains("This report is redacted"));
        assert!(!text[..note].contains("topic-") && !text.contains("number-"));
        assert!(text.contains("stored (hidden), computed (hidden)"));
        let with_names = ReportOptions {
            with_names: true,
            ..options
        };
        let text = report(evidence.clone(), &with_names).replace('`', "");
        let (_, checksum) = text.split_once("CRC mismatch: stored ").unwrap();
        assert!(
            checksum
                .bytes()
                .take(8)
                .all(|byte| byte.is_ascii_hexdigit())
        );
    }
}

/// The report must work from disk, offline and with scripts disabled.
#[test]
fn the_document_fetches_nothing_and_runs_nothing() {
    let html = html_of("crash-torn-tail-body");
    assert!(html.contains("default-src 'none'"));
    for fetched in [
        "<script",
        "<link",
        "<img",
        "<iframe",
        "http://",
        "https://",
        "@import",
        "url(http",
        " onload",
        "javascript:",
    ] {
        assert!(!html.contains(fetched), "{fetched}");
    }
    assert!(html.contains("prefers-color-scheme: dark") && html.contains("@media print"));
}

/// Every element must be closed in the right order.
#[test]
fn the_html_reports_of_sampled_cases_are_well_formed() {
    let cases = cases();
    for case in sample(cases.iter().filter(|case| case.release == "4.9.3"), 7) {
        let (store, outcome) = outcome_of(case);
        let inputs = inputs_of(&store);
        let html = report(
            evidence_with_inputs(&outcome, &inputs),
            &report_options(Format::Html, Language::Chinese),
        );
        let body = &html[html.find("<body>").unwrap()..html.find("</html>").unwrap()];
        let mut open: Vec<&str> = Vec::new();
        for tag in body.split('<').skip(1) {
            let tag = &tag[..tag.find('>').expect("a tag that ends")];
            let name = tag
                .trim_start_matches('/')
                .split([' ', '/'])
                .next()
                .unwrap();
            if tag.starts_with('/') {
                assert_eq!(open.pop().unwrap_or("nothing"), name, "{}", case.label());
            } else if !tag.ends_with('/') {
                open.push(name);
            }
        }
        assert!(open.is_empty(), "{}: {open:?}", case.label());
        assert!(!html.contains('{') || html.matches('{').count() == html.matches('}').count());
    }
}
