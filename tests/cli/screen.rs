//! Tests the terminal result and the report on stores that complete brokers wrote.

use crate::support::advice::evidence_of;
use crate::support::scratch::{Scratch, stdout};
use std::fs;
use std::process::Command;
use storescope_bytes::store::disk;
use storescope_model::broker::RecoveryOptions;
use textwrap::core::display_width;

/// Returns what `recover` prints, after asserting that it says to start or what to type next, and
/// fits one screen apart from any further causes. `invariants` applies this to the recorded stores.
pub fn checked_screen(name: &str, store: &Scratch, language: &str) -> String {
    let output = Command::new(env!("CARGO_BIN_EXE_storescope"))
        .current_dir(store.folder.path())
        .env_remove("COLUMNS")
        .args(["recover", "store", "--language", language])
        .args(fixtures::disk::USAGE_OPTION)
        .args(&store.options)
        .output()
        .unwrap();
    assert!(
        matches!(output.status.code(), Some(0..=3)),
        "{name}: {output:?}"
    );
    let text = stdout(&output);
    let is_numbered = |line: &&str| (2..9).any(|n| line.starts_with(&format!("{:10}{n}. ", "")));
    let max_lines = 30 + 6 * text.lines().filter(is_numbered).count();
    let fits =
        text.lines().count() <= max_lines && text.lines().all(|line| display_width(line) <= 100);
    // `invariants` compares the commands of the other language with the English ones.
    let may_start = language != "en" || text.starts_with("Start the broker");
    // No command can name the files that an incomplete input lacks.
    let asks_for_files = text.starts_with("No advice") && lacks_files(store);
    let leads_on = text.contains("  storescope ") || text.contains(". Start the broker.");
    let leads_on = leads_on || asks_for_files;
    assert!(fits && (may_start || leads_on), "{name}:\n{text}");
    assert!(
        !String::from_utf8_lossy(&output.stderr).contains("storescope:"),
        "{name}: {output:?}"
    );
    let needs_cause = text.starts_with("Do not start") || text.contains("expect to lose");
    if needs_cause {
        let (_, cause) = text
            .split_once("\nCause")
            .unwrap_or_else(|| panic!("{name}:\n{text}"));
        let (cause, _) = cause.split_once("\nFix").unwrap();
        // An empty directory has no file to name.
        let is_empty = name == "kafka-directory-not-formatted";
        assert!(is_empty || names_a_file(cause, store), "{name}:\n{text}");
    }
    text.to_owned()
}

fn lacks_files(store: &Scratch) -> bool {
    let answer = crate::support::incidents::json(store, "recover");
    let subjects = answer["advice"]["dependsOn"].as_array().unwrap();
    subjects.contains(&"files".into())
}

/// A store can be in any folder of its archive, so the end of a path is enough.
fn names_a_file(text: &str, store: &Scratch) -> bool {
    let files = disk::open(&store.store, &mut drop).unwrap();
    text.split_whitespace().any(|word| {
        let name = format!("/{}", word.trim_end_matches([',', '.']));
        let mut paths = files.files().map(|(path, _)| path).chain(files.dirs());
        paths.any(|path| format!("/{path}").ends_with(&name))
    })
}

#[cfg(unix)]
#[test]
fn a_report_has_a_summary_the_times_of_all_losses_the_source_and_the_errors_of_check() {
    let store = Scratch::unpack("incidents/rocketmq-5.3.3-killed").with("--broker rocketmq-5.3.3");
    let store = crate::support::incidents::zero_middle_page(store);
    // The report has the checksum of each file, and this log has only zeros after 23 MiB.
    let log = fs::File::options()
        .write(true)
        .open(store.store.join(crate::support::incidents::LOG));
    log.unwrap().set_len(32 << 20).unwrap();
    fs::remove_file(store.store.join("commitlog/00000000001073741824")).unwrap();
    let file = store.folder.path().join("report.md");
    store.run(&format!(
        "report --no-redact --at 2027-01-25T23:30Z -o {}",
        file.display()
    ));
    let report = fs::read_to_string(file).unwrap();
    let (summary, appendix) = report.split_once("\n# Appendix").unwrap();
    let headings: Vec<&str> = summary
        .lines()
        .filter_map(|line| line.strip_prefix("## "))
        .collect();
    assert_eq!(
        headings,
        [
            "Impact",
            "Recommendation",
            "Warnings",
            "Assumptions and limits"
        ]
    );
    let words = summary.split_whitespace();
    let words = words
        .filter(|it| it.contains(char::is_alphanumeric))
        .count();
    assert!(words < 550, "{words} words: {summary}");
    let mut folded = appendix.split("</details>").map(str::trim).skip(1);
    assert!(folded.all(|part| part.is_empty() || part.starts_with("<details>\n<summary>")));
    assert!(
        summary.contains("commitlog/00000000000000000000"),
        "{summary}"
    );

    // More than 10,000 messages are lost, and only a destroyed one may lack its time.
    let topics = appendix.split("<details>").nth(2).unwrap();
    let rows: Vec<&str> = topics
        .lines()
        .filter(|line| line.starts_with("| `"))
        .collect();
    assert!(
        rows.len() > 3 && rows.iter().all(|row| row.contains(" UTC")),
        "{topics}"
    );
    assert!(appendix.contains("`CommitLog#checkMessageAndReturnSize`"));
    let checked: serde_json::Value =
        serde_json::from_slice(&store.run("check --json").stdout).unwrap();
    let findings = checked["findings"].as_array().unwrap().iter();
    let errors = findings
        .filter(|finding| finding["severity"] == "error")
        .count();
    let occurrences = |row: &str| {
        let repeats = row.split_once("This finding occurs ").map(|(_, rest)| rest);
        let repeats = repeats.and_then(|rest| rest.split_whitespace().next());
        1 + repeats.map_or(0, |count| count.parse::<usize>().unwrap())
    };
    let rows = appendix.lines().filter(|row| row.starts_with("| error |"));
    assert!(errors > 0 && rows.map(occurrences).sum::<usize>() >= errors);
}

#[test]
fn a_report_warns_of_retention() {
    let store = Scratch::unpack("incidents/kafka-healthy");
    let file = store.folder.path().join("report.md");
    store.run(&format!(
        "report --at 2027-06-01T00:00Z -o {}",
        file.display()
    ));
    let report = fs::read_to_string(file).unwrap();
    let (summary, _) = report.split_once("\n# Appendix").unwrap();
    assert!(summary.to_lowercase().contains("retention"), "{summary}");
    assert!(summary.contains("log.retention.ms=-1"), "{summary}");
    assert!(!report.contains('{'), "a slot is empty: {report}");
}

#[test]
fn the_diagram_of_a_report_shows_all_the_damage_among_more_than_ten_thousand_losses() {
    let store = Scratch::unpack("incidents/rocketmq-5.3.3-page-zeroed");
    let file = store.folder.path().join("report.svg");
    store.run(&format!("report -o {}", file.display()));
    let diagram = std::fs::read_to_string(file).unwrap();
    for text in [
        ">processOffset 11734463<",
        ">4\u{a0}KiB of zeros<",
        ">truncated<",
        ">25 Dec 21:23:52<",
        ">23471148<",
        ">21:26:52<",
    ] {
        assert!(diagram.contains(text), "{text}: {diagram}");
    }

    // No label has the end of the damage, so this checks the range from which its bar is drawn.
    let options = RecoveryOptions {
        disk_usage: Some(fixtures::disk::USAGE_PERCENT),
        ..RecoveryOptions::default()
    };
    let analysis = storescope_engine::Analysis::open(&store.store, &options).unwrap();
    let evidence = evidence_of(analysis.store(), &options);
    let damage: Vec<_> = evidence
        .damage
        .iter()
        .map(|range| (range.from, range.to))
        .collect();
    assert_eq!(damage, [(11_734_463, 11_739_615)]);
}

#[test]
fn a_store_without_its_commit_log_gets_no_advice_and_a_hint_about_links() {
    let store = Scratch::unpack("incidents/rocketmq-4.9.7-killed");
    std::fs::remove_dir_all(store.store.join("commitlog")).unwrap();
    let result: serde_json::Value =
        serde_json::from_str(stdout(&store.run("recover --json"))).unwrap();
    let mut findings = result["findings"].as_array().unwrap().iter();
    assert!(findings.any(|finding| finding["id"] == "possibly-linked"));
    assert_eq!(result["advice"]["action"], "unknown");
    let advice = result["advice"]["sentence"].as_str().unwrap();
    assert!(
        advice.contains("symbolic link") && !advice.contains("limit."),
        "{advice}"
    );
}
