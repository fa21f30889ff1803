//! A picture can be attached as it is: it has a heading, and the startup before and after a repair.

use crate::support::incidents::incident;
use crate::support::scratch::{Scratch, cases};
use std::fs;

fn picture(store: &Scratch, paths: &str) -> String {
    let line = format!("storescope report {paths} --force -o picture.svg");
    let output = crate::support::steps::run_in_shell(&line, store.folder.path());
    let file = store.folder.path().join("picture.svg");
    fs::read_to_string(file).unwrap_or_else(|error| panic!("{error}: {output:?}"))
}

/// Returns the texts of a picture as one line.
pub fn words(svg: &str) -> String {
    let texts = svg
        .split("<text ")
        .skip(1)
        .filter_map(|it| it.split(['>', '<']).nth(1));
    Vec::from_iter(texts.flat_map(str::split_whitespace)).join(" ")
}

fn outcomes(svg: &str) -> (&str, &str) {
    let (_, both) = svg.split_once(">If you start now<").unwrap();
    let (both, _) = both.split_once("class=\"legend\"").unwrap();
    both.split_once(">After the repair<").unwrap()
}

#[test]
fn a_store_has_both_outcomes_under_the_same_placeholders() {
    let svg = picture(&incident("kafka-page-zeroed"), "store");
    let (now, repaired) = outcomes(&svg);
    assert!(now.contains("data-lost=\"473\"") && now.contains("data-paint=\"lost\""));
    assert!(repaired.contains("data-lost=\"41\"") && !repaired.contains("data-paint=\"lost\""));
    let first_row = |part: &'_ str| {
        part.split("data-row=\"")
            .nth(1)?
            .split('"')
            .next()
            .map(str::to_owned)
    };
    assert_eq!(first_row(now).unwrap(), first_row(repaired).unwrap());
    assert!(svg.contains("Last write: ") && !svg.contains("orders"));
}

#[test]
fn records_that_a_repair_hides_count_in_the_picture_as_in_the_text() {
    let store = Scratch::unpack("advice/problems/kafka-power-cut");
    let svg = picture(&store, "store --broker kafka-4.1.1");
    assert!(
        svg.replace('\u{a0}', " ").contains(">at least 40 lost<"),
        "{}",
        words(&svg)
    );
    assert!(outcomes(&svg).1.contains("data-lost=\"40\""));
}

#[test]
fn fillers_take_the_place_of_the_damage_after_the_repair() {
    let svg = picture(
        &Scratch::unpack("advice/operations/rocketmq-filler-under-timer"),
        "store",
    );
    let (now, repaired) = outcomes(&svg);
    let (damage, filler) = ("data-paint=\"destroyed\"", "data-paint=\"filler\"");
    assert!(now.contains(damage) && !now.contains(filler));
    assert!(repaired.contains(filler) && !repaired.contains(damage));
}

#[test]
fn a_store_without_a_repair_has_one_outcome() {
    let svg = picture(&incident("kafka-healthy"), "store");
    assert!(svg.contains("data-row=") && !svg.contains("After the repair"));
}

#[test]
fn a_cluster_has_the_heading_and_the_outcomes_of_a_store() {
    let nodes = Scratch::unpack("cluster/kafka-all-short");
    let svg = picture(&nodes, "store/n1 store/n2 store/n3");
    let (now, repaired) = outcomes(&svg);
    let (missing, copied) = ("data-paint=\"unread\"", "data-paint=\"rebuilt\"");
    assert!(now.contains(missing) && !now.contains(copied));
    assert!(repaired.contains(copied) && !repaired.contains(missing));
    for part in [
        "Crash of 3 Kafka nodes on 1",
        "160 records damaged or missing, 512 more at risk",
        ": Kafka ",
        "Last write: ",
        " UTC",
    ] {
        assert!(words(&svg).contains(part), "{part}");
    }
}

#[test]
fn a_copy_that_gives_up_its_fork_ends_where_the_others_do() {
    let nodes = Scratch::unpack("cluster/kafka-diverged");
    let svg = picture(&nodes, "store/n1 store/n2 store/n3");
    let (_, repaired) = outcomes(&svg);
    let number = |bar: &str, name: &str| -> f64 {
        let value = bar.split(&format!(" {name}=\"")).nth(1).unwrap();
        value.split('"').next().unwrap().parse().unwrap()
    };
    let first_log = repaired.split("class=\"replica-log\"").nth(1).unwrap();
    let end_of = |copy: &str| {
        let bars = copy.split("<rect").filter(|it| it.contains("data-paint"));
        let ends = bars.map(|bar| number(bar, "x") + number(bar, "width"));
        ends.fold(0.0, f64::max)
    };
    let ends = Vec::from_iter(first_log.split("data-node=").skip(1).map(end_of));
    assert_eq!(ends.len(), 3);
    assert!(
        ends.iter().all(|end| (end - ends[0]).abs() < 8.0),
        "{ends:?}"
    );
}

/// Adds up the numbers that precede `label`.
fn total(picture: &str, label: &str) -> u64 {
    let parts = Vec::from_iter(picture.split(label));
    let (_, counted) = parts.split_last().unwrap();
    let last_number = |part: &&str| {
        let digits = part.trim_end().rsplit(|c: char| !c.is_ascii_digit()).next();
        digits.unwrap().parse::<u64>().unwrap()
    };
    counted.iter().map(last_number).sum()
}

#[test]
fn the_counts_in_a_clusters_picture_add_up_to_its_title() {
    let nodes = Scratch::unpack("cluster/kafka-all-short");
    let svg = picture(&nodes, "store/n1 store/n2 store/n3");
    let (now, repaired) = outcomes(&svg);
    let totals = |part| ["at risk", "on no node"].map(|label| total(part, label));
    assert_eq!([totals(now), totals(repaired)], [[512, 160], [0, 160]]);
}

#[test]
fn a_problem_of_one_node_has_its_pin_in_the_clusters_picture() {
    let svg = picture(
        &incident("rocketmq-master-two-pages"),
        "store/master store/slave --at 2026-12-26T17:00Z",
    );
    let (now, _) = outcomes(&svg);
    for number in 1..=3 {
        assert!(
            now.contains(&format!("data-problem=\"{number}\"")),
            "{number}"
        );
    }
}

#[test]
fn a_picture_names_the_steps_and_calls_no_loss_what_is_fetched_or_deleted() {
    let svg = picture(
        &incident("kafka-one-of-two-dirs"),
        "store --at 2026-12-26T13:45Z",
    );
    assert!(svg.contains("Next steps") && svg.contains("Start the"));
    assert!(svg.contains("Fetched again") && !svg.contains("not served"));
    assert!(!svg.contains("offsets damaged or missing"));
}

#[test]
fn what_expires_has_the_last_number_in_a_clusters_picture_as_in_its_text() {
    let svg = picture(
        &incident("rocketmq-equal-but-not-ready"),
        "store/m store/s --at 2027-01-04T12:00Z --disk-usage 10",
    );
    let (fault, expiry) = (svg.find("are skipped<"), svg.find(": Files expire<"));
    assert!(fault.is_some() && fault < expiry, "{svg}");
}

#[test]
fn a_picture_marks_no_retention_that_its_text_does_not_explain() {
    let store = Scratch::unpack("report/kafka-short-retention");
    let svg = picture(&store, "store --at 2027-01-04T22:00Z --disk-usage 10");
    assert!(words(&svg).contains("fails its CRC check") && !svg.contains("Retention"));
    assert!(!svg.contains("class=\"expires\""));
}

#[test]
fn an_earlier_truncation_is_one_problem_with_one_count() {
    let store = Scratch::unpack("report/kafka-restarted");
    let line = "storescope report store/restarted --at 2026-12-29T01:00Z -o report.md";
    crate::support::steps::run_in_shell(line, store.folder.path());
    let report = fs::read_to_string(store.folder.path().join("report.md")).unwrap();
    let report = report.replace(['\u{a0}', '\u{202f}'], " ");
    let (front, _) = report.split_once("# Appendix").unwrap();
    let row = front
        .lines()
        .find(|line| line.starts_with("| 1 |"))
        .unwrap();
    for part in ["at least 2 150 records", "00:49:31,465", "offset 2425"] {
        assert!(row.contains(part), "{row}");
    }
    assert!(!front.contains("| 2 |") && !report.contains("1 123") && !report.contains("orders"));
}

#[test]
fn a_problem_that_the_repair_leaves_keeps_its_pin_and_its_name() {
    let svg = picture(&incident("kafka-torn-tails"), "store");
    let (now, repaired) = outcomes(&svg);
    for part in [now, repaired] {
        assert!(part.contains("data-problem=\"4\"") && words(part).contains("Elsewhere topic-2-1"));
    }
    assert!(now.contains("data-problem=\"3\"") && !repaired.contains("data-problem=\"3\""));
}

#[test]
fn a_store_without_a_log_has_no_tracks() {
    let store = Scratch::unpack("hosts/rocketmq-emptied-store");
    let svg = picture(&store, "store --at 2027-01-01T08:45Z --disk-usage 10");
    assert!(words(&svg).starts_with("RocketMQ store: its log is empty"));
    assert!(!svg.contains("Commit log"));
}

#[test]
fn a_missing_directory_has_one_alias_and_one_row_among_the_findings() {
    let store = Scratch::unpack("report/rocketmq-log-path-mistyped");
    let line = "storescope report store --at 2027-01-01T09:00Z -o report.html";
    crate::support::steps::run_in_shell(line, store.folder.path());
    let html = fs::read_to_string(store.folder.path().join("report.html")).unwrap();
    let (_, rest) = html.split_once("storePathCommitLog lists <code>/").unwrap();
    let (alias, _) = rest.split_once('<').unwrap();
    assert!(html.contains(&format!(">{alias}: ")), "{alias}");
    assert_eq!(html.matches("Its files are treated as missing").count(), 1);
}

#[test]
fn the_oldest_capsules_have_one_problem_for_one_damage() {
    for (name, lost) in [("kafka-crc", "48 lost"), ("rocketmq-crc", "20 lost")] {
        let store = incident("kafka-healthy");
        let capsule = cases().join(format!("released/7fba2fa/{name}.zip"));
        let svg = picture(&store, &capsule.display().to_string());
        assert!(
            words(&svg).contains(lost) && !svg.contains("data-problem=\"2\""),
            "{}",
            words(&svg)
        );
    }
}
