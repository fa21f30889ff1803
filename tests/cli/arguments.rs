//! Arguments as people type them: help, times, versions, languages, output files and spreadsheets.

use crate::support::program::{OnDisk, exit_status, storescope};
use crate::support::texts::shows;
use serde_json::Value;
use std::fs;
use std::process::{Command, Output};

const DAMAGED: &str = "crash-crc-last-file";
/// 2026-12-17T15:00Z
const AT: i64 = 1_797_519_600_000;

fn out(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).unwrap()
}

fn err(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).unwrap()
}

fn json(output: &Output) -> Value {
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{}", err(output)))
}

#[test]
fn every_command_has_help_with_an_example() {
    let commands = "recover dump check losses plan offsets report capsule open compare completions";
    for command in commands.split(' ') {
        assert!(out(&storescope(&["-h"])).contains(&format!("\n  {command} ")));
        for call in [[command, "--help"], ["--help", command], ["help", command]] {
            let help = storescope(&call);
            assert_eq!(exit_status(&help), 0, "{call:?}");
            let text = out(&help);
            let (_, example) = text.split_once("Example").unwrap();
            assert!(example.contains(&format!("storescope {command}")), "{text}");
        }
    }
    assert!(!out(&storescope(&["dump", "--help"])).contains("--csv"));
}

#[test]
fn a_typo_gets_a_suggestion() {
    for (call, suggestion) in [
        (&["recovr", "."][..], "'recover'"),
        (&["recover", ".", "--jsno"], "'--json'"),
    ] {
        let output = storescope(call);
        assert_eq!(exit_status(&output), 3);
        assert!(err(&output).contains(suggestion), "{}", err(&output));
    }
}

#[test]
fn shells_get_a_completion_script() {
    for shell in ["bash", "zsh", "fish"] {
        let script = out(&storescope(&["completions", shell]));
        assert!(
            script.contains("recover") && script.contains("no-redact"),
            "{shell}"
        );
    }
}

#[test]
fn options_may_be_anywhere_and_repeated() {
    let store = OnDisk::of(DAMAGED);
    let (path, set) = (store.path(), "checkCRCOnRecover=false");
    let usual = storescope(&["recover", path, "--json", "--set", set]);
    assert_eq!(
        json(&usual)["options"]["settings"]["checkCRCOnRecover"],
        "false"
    );
    for call in [
        &["--json", "--set", set, "recover", path][..],
        &[
            "recover",
            "--json",
            "--set=checkCRCOnRecover=false",
            "--",
            path,
        ],
        &[
            "recover",
            "--set",
            "checkCRCOnRecover=true",
            path,
            "--json",
            "--json",
            "--set",
            set,
        ],
    ] {
        // The commands of the steps repeat the options as they were given.
        let [own, usual] = [&storescope(call), &usual].map(|output| {
            let mut answer = json(output);
            answer["advice"]["steps"].take();
            answer
        });
        assert!(own == usual, "{call:?}");
    }
    let between = storescope(&["compare", path, "--json", path]);
    assert_eq!(json(&between)["same"], true);
    let version = out(&storescope(&["recover", path, "--version"]));
    assert!(version.starts_with("storescope 0."), "{version}");
}

#[test]
fn a_configuration_file_applies_to_both_sides_unless_it_follows_with() {
    let (store, folder) = (OnDisk::of(DAMAGED), OnDisk::empty("elsewhere"));
    let conf = folder.0.join("broker.conf");
    fs::write(&conf, "brokerName=a\ncheckCRCOnRecover=false\n").unwrap();
    let conf = conf.to_str().unwrap();
    let sides = |options: [&str; 3]| {
        let found = json(&storescope(
            &[&["compare", store.path(), "--json"][..], &options].concat(),
        ));
        ["left", "right"]
            .map(|side| found[side]["options"]["settings"]["checkCRCOnRecover"].clone())
    };
    assert_eq!(sides(["--conf", conf, "--with"]), ["false", "false"]);
    assert_eq!(sides(["--with", "--conf", conf]), ["true", "false"]);
}

#[test]
fn a_command_refuses_the_options_of_other_commands() {
    let store = OnDisk::of(DAMAGED);
    for (command, option) in [
        ("losses", "--sh"),
        ("recover", "--force"),
        ("recover", "--with"),
        ("recover", "--reader"),
        ("dump", "--quick"),
        ("guard", "--json"),
    ] {
        let output = storescope(&[command, store.path(), option]);
        assert_eq!((exit_status(&output), out(&output)), (3, String::new()));
        assert!(err(&output).contains(&format!("'{option}'")), "{output:?}");
    }
}

#[test]
fn every_command_takes_a_time_and_a_language() {
    let commands = "recover explain losses replicas offsets check dump compare open plan repair \
                    export guard summary report capsule";
    for command in commands.split(' ') {
        let output = storescope(&[command, "--language", "zh", "--at", "never"]);
        assert!(err(&output).contains("--at takes"), "{output:?}");
    }
}

#[test]
fn the_edits_of_a_comparison_keep_their_order_and_need_with() {
    let store = OnDisk::of(DAMAGED);
    let compare = |edits: &[&str]| {
        let call = [&["compare", "--with"][..], edits, &[store.path(), "--json"]].concat();
        json(&storescope(&call))
    };
    let (delete, create) = (["--delete", "checkpoint"], ["--create", "checkpoint"]);
    let deleted = compare(&delete);
    assert_eq!(compare(&[create, delete].concat()), deleted);
    assert_ne!(compare(&[delete, create].concat()), deleted);
    let early = storescope(&["compare", store.path(), "--delete", "abort", "--with"]);
    assert!(err(&early).contains("after --with"), "{early:?}");
}

#[test]
fn an_ignored_option_or_setting_is_noted_and_changes_nothing() {
    let store = OnDisk::of(DAMAGED);
    let plain = storescope(&["losses", store.path(), "--csv"]);
    let with = storescope(&["losses", store.path(), "--csv", "--plan", "1"]);
    assert_eq!(
        (exit_status(&with), out(&with)),
        (exit_status(&plain), out(&plain))
    );
    assert_eq!(
        err(&with),
        "note: --plan has no effect without --after-repair\n"
    );
    for command in ["recover", "losses", "plan", "offsets", "check"] {
        let output = storescope(&[command, store.path(), "--set", "checkCrcOnRecover=false"]);
        assert!(
            (err(&output) + &out(&output)).contains("checkCrcOnRecover"),
            "{command}"
        );
    }
}

#[test]
fn a_time_is_read_with_its_zone() {
    let store = OnDisk::of("crash-tiny");
    let at = |text: &str| storescope(&["recover", store.path(), "--json", "--at", text]);
    for (text, note) in [
        ("2026-12-17T15:00Z", ""),
        ("2026-12-17T15:00:00.000Z", ""),
        ("2026-12-17T15Z", ""),
        ("1797519600000", ""),
        ("2026-12-17T23:00:00+08:00", ""),
        ("2026-12-17 23:00 +0800", ""),
        ("2026-12-17T7:00-08:00", ""),
        ("2026-12-17 15:00:00 UTC", ""),
        ("1797519600", "Unix seconds"),
        ("2026-12-17T15:00", "read as UTC"),
        ("2026/12/17 15:00", "read as UTC"),
        ("2026-12-17 15:00:00,000", "read as UTC"),
    ] {
        let output = at(text);
        assert_eq!(json(&output)["options"]["at"], AT, "{text}");
        assert_eq!(err(&output).is_empty(), note.is_empty(), "{text}");
        assert!(err(&output).contains(note), "{text}");
    }
    for text in [
        "2026-02-30",
        "26-12-17",
        "2026-12-17T25:00Z",
        "17.12.2026 15:00",
        "2026-12-17T23:00[Asia/Shanghai]",
        "",
    ] {
        let output = at(text);
        assert_eq!(exit_status(&output), 3, "{text}");
        assert!(err(&output).contains("--at takes"), "{text}");
    }
}

#[test]
fn a_version_is_read_as_packages_and_tools_spell_it() {
    let (rocketmq, kafka) = (OnDisk::of("crash-tiny"), OnDisk::empty("kafka"));
    crate::support::kafka::case("3.9.2", "torn-tail")
        .unpacked
        .write_to(&kafka.0);
    for (store, text, version) in [
        (&rocketmq, "4.9.4", "4.9.4"),
        (&rocketmq, "RocketMQ 4.9.4", "4.9.4"),
        (&rocketmq, "V4_9_4", "4.9.4"),
        (&rocketmq, "rocketmq-all-4.9.4-bin-release.zip", "4.9.4"),
        (&rocketmq, "apache/rocketmq:5.3.3", "5.3.3"),
        (&kafka, "kafka_2.13-3.6.1", "3.6.1"),
        (&kafka, "kafka_2.12-2.8.2.tgz", "2.8.2"),
        (&kafka, "bitnami/kafka:3.6.1-debian-11-r0", "3.6.1"),
        (&kafka, "confluent 7.5", "3.5.0"),
        (&kafka, "confluentinc/cp-kafka:6.2.1", "2.8.0"),
    ] {
        let output = storescope(&["recover", store.path(), "--json", "--broker", text]);
        assert_eq!(json(&output)["broker"]["release"], version, "{text}");
    }
    let unknown = storescope(&["recover", kafka.path(), "--broker", "7.5.0"]);
    assert!(
        shows(&out(&unknown), "release.rules-of"),
        "{}",
        out(&unknown)
    );
}

#[test]
fn every_text_answer_has_a_chinese_form_and_can_go_to_a_file() {
    let (store, folder) = (OnDisk::of(DAMAGED), OnDisk::empty("answers"));
    let file = folder.0.join("answer.txt");
    for command in ["recover", "check", "losses", "plan", "offsets"] {
        let call = [
            command,
            store.path(),
            "--language",
            "zh_CN",
            "--at",
            "2023-11-14T23:00Z",
        ];
        let printed = storescope(&call);
        assert!(
            out(&printed).contains(|c| ('一'..='鿿').contains(&c)),
            "{command}"
        );
        let saved = storescope(&[&call[..], &["-o", file.to_str().unwrap()]].concat());
        assert_eq!(
            (exit_status(&saved), out(&saved)),
            (exit_status(&printed), String::new())
        );
        assert_eq!(
            fs::read_to_string(&file).unwrap(),
            out(&printed),
            "{command}"
        );
        fs::remove_file(&file).unwrap();
    }
    let inside = store.0.join("lost.csv");
    let refused = storescope(&[
        "losses",
        store.path(),
        "--csv",
        "-o",
        inside.to_str().unwrap(),
    ]);
    assert!(exit_status(&refused) == 3 && !inside.exists());
}

#[test]
fn the_result_is_wrapped_to_a_narrow_terminal() {
    let store = OnDisk::of(DAMAGED);
    for language in ["en", "zh"] {
        let mut command = Command::new(env!("CARGO_BIN_EXE_storescope"));
        command.current_dir(&store.0).env("COLUMNS", "60");
        let text = out(&command
            .args(["recover", ".", "--language", language])
            .output()
            .unwrap());
        assert!(text.contains("commitlog/00000000000000065536"), "{text}");
        assert!(
            text.lines()
                .all(|line| textwrap::core::display_width(line) <= 60),
            "{text}"
        );
    }
}

#[test]
fn verbose_adds_the_steps() {
    let store = OnDisk::of(DAMAGED);
    let has_steps = |call: &[&str]| out(&storescope(call)).contains("check.body-crc");
    assert!(!has_steps(&["recover", store.path()]));
    assert!(has_steps(&["recover", store.path(), "--verbose"]));
}

/// Gives a lost message another key, which no checksum covers. Returns the plain CSV and the one
/// for a spreadsheet.
fn csv_with_key(key: &str) -> [String; 2] {
    let store = OnDisk::of(DAMAGED);
    let row = out(&storescope(&["losses", store.path(), "--json"]));
    let mut rows = row
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).unwrap());
    let row = rows.find(|row| row["readable"] == true && row["keys"].is_string());
    let place = row.unwrap()["place"].take();
    let path = store.0.join(place["file"].as_str().unwrap());
    let mut bytes = fs::read(&path).unwrap();
    let start = place["offset"].as_u64().unwrap() as usize;
    let record = &mut bytes[start..][..place["length"].as_u64().unwrap() as usize];
    let names: [&[u8]; 3] = [b"KEYS\x01", b"TAGS\x01", b"UNIQ_KEY\x01"];
    let first =
        (0..record.len()).find(|at| names.iter().any(|name| record[*at..].starts_with(name)));
    let properties = &mut record[first.unwrap()..];
    properties.fill(b'x');
    let new = format!("KEYS\x01{key}\x02r\x01");
    properties[..new.len()].copy_from_slice(new.as_bytes());
    fs::write(path, bytes).unwrap();
    [&["--csv"][..], &["--csv", "--excel"]].map(|flags| {
        out(&storescope(
            &[&["losses", store.path()][..], flags].concat(),
        ))
    })
}

#[test]
fn excel_keeps_long_numbers_and_chinese_and_plain_csv_is_unchanged() {
    let [plain, excel] = csv_with_key("202612171500001234567891");
    assert!(
        plain.starts_with("topic,") && plain.contains(",202612171500001234567891,"),
        "{plain}"
    );
    assert!(
        excel.contains(r#","=""202612171500001234567891""","#),
        "{excel}"
    );
    let [_, excel] = csv_with_key("订单");
    assert!(
        excel.starts_with("\u{feff}topic,") && excel.contains(",订单,"),
        "{excel}"
    );
    let [_, excel] = csv_with_key("-1\"&A1&\"");
    assert!(excel.contains(",\"'-1"), "{excel}");
}
