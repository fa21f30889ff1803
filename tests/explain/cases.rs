//! Tests `explain` on the recorded logs in `tests/cases/explain`.

use super::{alarms, explain, explain_path, run};
use crate::support::scratch::{Scratch, cases};
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

fn files_in(folder: &Path) -> Vec<PathBuf> {
    let files = fs::read_dir(folder).unwrap();
    files.map(|file| file.unwrap().path()).collect()
}

/// Returns the ids and severities of the events that need attention.
fn verdict(answer: &Value) -> BTreeSet<String> {
    let events = answer["events"].as_array().unwrap().iter();
    let serious = events.filter(|event| event["severity"] != "info");
    serious
        .map(|event| format!("{} {}", event["id"], event["severity"]))
        .collect()
}

#[test]
fn each_pasted_excerpt_gets_its_cause() {
    let folder = cases().join("explain/pasted");
    let table = fs::read_to_string(folder.join("expected.tsv")).unwrap();
    assert_eq!(table.lines().count(), files_in(&folder).len());
    for row in table.lines().skip(1) {
        let [file, status, words, cause] = Vec::from_iter(row.split('\t'))[..] else {
            panic!("{row}");
        };
        let answer = explain_path(&folder.join(file));
        assert_eq!(
            alarms(&answer).is_empty(),
            status == "0",
            "{file}: {answer}"
        );
        let events = answer["events"].as_array().unwrap().iter();
        let said = events.filter(|event| event["known"] == true);
        let said = said.map(|event| format!("{} {}", event["sentence"], event["cure"]));
        let said = String::from_iter(said).to_lowercase();
        let words = words.replace('\\', "").to_lowercase();
        let is_named = words.split('|').any(|word| said.contains(word));
        assert!(is_named, "{file}: {cause}\n{answer}");
    }
}

#[test]
fn each_kind_of_error_gets_its_headline_and_its_next_step() {
    let table = fs::read_to_string(cases().join("explain/kinds.tsv")).unwrap();
    for row in table.lines().skip(1) {
        let [status, headline, step, log] = Vec::from_iter(row.split('\t'))[..] else {
            panic!("{row}");
        };
        let answer = explain(log.replace("\\n", "\n"));
        assert_eq!(alarms(&answer).is_empty(), status == "0", "{answer}");
        assert!(
            answer["headline"].to_string().contains(headline),
            "{answer}"
        );
        let mut events = answer["events"].as_array().unwrap().iter();
        let advises =
            |event: &Value| format!("{}{}", event["sentence"], event["cure"]).contains(step);
        assert!(events.any(advises), "{answer}");
    }
}

#[test]
fn every_form_of_a_log_gives_the_result_of_the_plain_log() {
    let forms = Scratch::unpack("explain/forms");
    let forms = files_in(&forms.store);
    assert_eq!(forms.len(), 52);
    for log in files_in(&cases().join("explain/real")) {
        let plain = verdict(&explain_path(&log));
        for form in &forms {
            let file = files_in(&form.join(log.file_name().unwrap())).remove(0);
            let refusals = [("bz2", "bzip2"), ("utf16_no_bom", "UTF-16")];
            if let Some((_, cause)) = refusals.iter().find(|(name, _)| form.ends_with(name)) {
                let output = run(&["explain", file.to_str().unwrap()], b"");
                assert_eq!(output.status.code(), Some(3));
                assert!(String::from_utf8_lossy(&output.stderr).contains(cause));
            } else {
                assert_eq!(verdict(&explain_path(&file)), plain, "{file:?}");
            }
        }
    }
}

#[test]
fn the_logs_of_healthy_running_brokers_raise_no_alarm() {
    let logs = Scratch::unpack("explain/healthy");
    let logs = files_in(&logs.store);
    assert_eq!(logs.len(), 15);
    for log in logs {
        let answer = explain_path(&log);
        assert_eq!(alarms(&answer), [""; 0], "{log:?}");
        let mut nodes = answer["nodes"].as_array().unwrap().iter();
        assert!(
            nodes.any(|node| node["lastStartup"] == "completed"),
            "{log:?}"
        );
    }
}

#[test]
fn the_startups_of_undamaged_stores_raise_no_alarm() {
    const KAFKA_UNDAMAGED: [&str; 5] = [
        "clean-shutdown",
        "crash-undamaged",
        "crash-rp-zero",
        "rp-missing",
        "deleted-leftover",
    ];
    let mut logs = Vec::new();
    for release in files_in(&cases().join("rocketmq")) {
        let goldens =
            ["clean-shutdown", "clean-lag", "crash-intact"].map(|name| release.join(name));
        let goldens = goldens.iter().filter(|case| case.is_dir());
        logs.extend(goldens.filter_map(|case| golden_log(case)));
    }
    let kafka = Scratch::unpack("kafka/server-logs");
    for release in files_in(&kafka.store) {
        for scenario in KAFKA_UNDAMAGED {
            logs.push(fs::read_to_string(release.join(scenario).join("server.log")).unwrap());
        }
    }
    assert!(logs.len() >= 25, "{}", logs.len());
    for log in logs {
        assert_eq!(alarms(&explain(&log)), [""; 0], "{log}");
    }
}

#[test]
fn the_logs_of_other_programs_are_refused() {
    let logs = files_in(&cases().join("explain/unrelated"));
    assert_eq!(logs.len(), 10);
    for log in logs {
        let output = run(&["explain", log.to_str().unwrap()], b"");
        assert_eq!(output.status.code(), Some(3), "{log:?}");
    }
}

/// Returns the log that the real RocketMQ wrote for a case, if it was recorded.
fn golden_log(case: &Path) -> Option<String> {
    let golden = fs::File::open(case.join("golden.json.gz")).unwrap();
    let golden: Value = serde_json::from_reader(flate2::read::GzDecoder::new(golden)).unwrap();
    let lines = golden["log"].as_array()?.iter();
    Some(String::from_iter(
        lines.map(|line| format!("{}\n", line.as_str().unwrap())),
    ))
}

#[test]
fn the_recorded_kafka_logs_show_the_damage_of_their_scenarios() {
    let logs = Scratch::unpack("kafka/server-logs");
    for release in ["2.8.2", "3.9.2", "4.4.0"] {
        for (scenario, cause) in [
            ("torn-tail", Some("k.check-torn")),
            ("clean-zero-tail", Some("k.corrupt-uncaught")),
            ("epochs-garbage", Some("k.epochs-unreadable")),
            ("duplicate-tail", None),
        ] {
            let log = logs.store.join(release).join(scenario).join("server.log");
            let answer = explain(fs::read(log).unwrap());
            assert_eq!(
                alarms(&answer).first().copied(),
                cause,
                "{release} {scenario}"
            );
        }
    }
}

#[test]
fn the_recorded_rocketmq_logs_show_the_damage_of_their_scenarios() {
    for (scenario, cause) in [
        ("crash-lag", None),
        ("crash-middle-file-missing", Some("log-hole")),
        (
            "propcrc-crash-torn-tail-props",
            Some("check.property-crc-missing"),
        ),
    ] {
        let log = golden_log(&cases().join("rocketmq/5.3.3").join(scenario)).unwrap();
        assert_eq!(alarms(&explain(log)).first().copied(), cause, "{scenario}");
    }
}
