//! Settings and other text, as editors save them and as people type them.

use super::folder::{Answer, Folder, KAFKA, ROCKETMQ};
use crate::support::archives::input_files;
use crate::support::program::exit_status;
use serde_json::Value;
use std::fs;
use storescope_engine::input;
use storescope_language::Language;

const NO_CRC: [&str; 2] = ["--set", "checkCRCOnRecover=false"];

/// Encodes a text as PowerShell's `>` does.
fn utf16(text: &str) -> Vec<u8> {
    let marked = format!("\u{feff}{text}");
    marked.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

#[test]
fn broker_conf_takes_effect_in_exactly_the_forms_that_java_reads() {
    let (checked, unchecked) = (Answer::of(&ROCKETMQ, &[]), Answer::of(&ROCKETMQ, &NO_CRC));
    assert_eq!(checked[2]["cut"], 4);
    assert_eq!(unchecked[2]["cut"], 0);
    let folder = Folder::with(&ROCKETMQ, "store");
    let forms: [(&[u8], &Value); 9] = [
        (b"brokerName=a\r\ncheckCRCOnRecover=false\r\n", &unchecked),
        (b"# \xbc\xaf\xc8\xba\nbrokerName=a\ncheckCRCOnRecover=false\n", &unchecked),
        (b"\xef\xbb\xbf# x\nbrokerName=a\ncheckCRCOnRecover=false\n", &unchecked),
        (b"brokerName=a\ncheckCRCOnRecover = false\n", &unchecked),
        (b"brokerName=a\n  checkCRCOnRecover: false", &unchecked),
        // Java makes the byte order mark a part of the first key.
        (b"\xef\xbb\xbfcheckCRCOnRecover=false\nbrokerName=a\n", &checked),
        (&utf16("brokerName=a\ncheckCRCOnRecover=false\n"), &checked),
        (b"brokerName=a\nmapedFileSizeCommitLog=1073741824\n", &checked),
        (b"brokerName=a\nstorePathRootDir=/srv/mq/store\nstorePathCommitLog=/srv/mq/store/commitlog\n", &checked),
    ];
    for (conf, expected) in forms {
        folder.write("store/broker.conf", conf);
        let result = folder.recover("store", &[]).result();
        assert_eq!(&result, expected, "{}", conf.escape_ascii());
    }
}

#[test]
fn a_given_settings_file_in_utf16_is_refused_by_name() {
    let folder = Folder::with(&ROCKETMQ, "store");
    let marked = utf16("brokerName=a\n");
    for bytes in [&marked[..], &marked[2..]] {
        folder.write("wide.conf", bytes);
        let answer = folder.recover("store", &["--conf", "wide.conf"]);
        answer.assert_error("wide.conf is in UTF-16");
    }
}

#[cfg(unix)]
#[test]
fn an_unreadable_settings_file_is_named() {
    let folder = Folder::with(&ROCKETMQ, "store");
    std::os::unix::fs::symlink("nowhere", folder.path("store/broker.conf")).unwrap();
    let facts = folder.recover("store", &[]).facts("unlisted-aside");
    assert!(facts.contains("broker.conf"), "{facts}");
}

#[test]
fn server_properties_from_notepad_take_effect() {
    let folder = Folder::with(&KAFKA, "store");
    let text = "\u{feff}# x\r\nbroker.id=0\r\nlog.dirs=/data\r\nzookeeper.connect=zk:2181\r\nlog.index.interval.bytes=512 \r\n";
    folder.write("store/server.properties", text);
    let json = folder.recover("store", &[]).json;
    assert_eq!(json["end"]["kind"], "started");
    assert_eq!(json["options"]["settings"]["index.interval.bytes"], "512");
}

#[test]
fn a_typed_setting_is_applied_or_named() {
    let folder = Folder::with(&ROCKETMQ, "rocketmq");
    KAFKA.write_to(&folder.path("kafka"));
    let capital = folder.recover("rocketmq", &["--set", "checkCRCOnRecover=False"]);
    assert_eq!(capital.json["losses"]["cut"], 0);
    for (key, value) in [
        ("mappedFileSizeCommitLog", "1G"),
        ("mappedFileSizeCommitLog", "16,384"),
        ("fileReservedTime", "48h"),
    ] {
        let answer = folder.recover("rocketmq", &["--set", &format!("{key}={value}")]);
        answer.assert_error(key);
    }
    for (store, key) in [
        ("rocketmq", "checkCRCOnRecovery"),
        ("rocketmq", "checkCRCOnRecover "),
        ("kafka", "log.retention.hour"),
        ("kafka", "KAFKA_LOG_RETENTION_HOURS"),
    ] {
        let answer = folder.recover(store, &["--set", &format!("{key}=1")]);
        assert!(answer.facts("setting-ignored").contains(key), "{key}");
    }
}

#[test]
fn topic_settings_are_inline_json_with_string_values() {
    let folder = Folder::with(&KAFKA, "store");
    let with = |json| folder.recover("store", &["--at", "2030-01-01T00:00Z", "--settings", json]);
    let expires = |json| {
        with(json).json["findings"]
            .to_string()
            .contains("\"k-retention\"")
    };
    assert!(expires(r#"{"trimmed":{"retention.ms":"1000"}}"#));
    assert!(!expires(r#"{"trimmed":{"retention.ms":"-1"}}"#));
    folder.write("topics.json", "{}");
    for refused in [r#"{"trimmed":{"retention.ms":-1}}"#, "topics.json"] {
        with(refused).assert_error("--settings");
    }
}

#[test]
fn the_offsets_of_another_node_are_read_however_an_editor_saved_them() {
    let folder = Folder::with(&ROCKETMQ, "store");
    let compared = |text: &str| {
        folder.write("other.json", text);
        let output = folder.run(&["offsets", "store", "other.json", "--json"]);
        let json: Value = serde_json::from_slice(&output.stdout).expect(text);
        assert!(json["left"].is_object(), "{json}");
        json
    };
    let plain = "{\n\t\"offsetTable\":{\n\t\t\"TopicA@orders\":{0:7\n\t\t}\n\t}\n}";
    let expected = compared(plain);
    for text in [
        plain.replace('\n', "\r\n"),
        plain.replace("0:", "\"0\":"),
        format!("\u{feff}{plain}"),
        format!("\n{plain}"),
    ] {
        assert_eq!(compared(&text), expected, "{text:?}");
    }
    let exported = folder.run(&["offsets", "store", "--json"]).stdout;
    let exported: Value = serde_json::from_slice(&exported).unwrap();
    assert_eq!(
        compared(&format!("{exported:#}")),
        compared(&exported.to_string())
    );
}

#[test]
fn the_words_of_a_report_may_come_from_notepad_but_not_in_gbk() {
    let folder = Folder::with(&ROCKETMQ, "store");
    let call = ["report", "store", "-o", "a.md", "--words", "words.toml"];
    folder.write("words.toml", b"summary = \"\xb6\xcf\xb5\xe7\"\n");
    let refused = folder.run(&call);
    assert_eq!(exit_status(&refused), 3);
    assert!(String::from_utf8_lossy(&refused.stderr).contains("UTF-8"));
    folder.write("words.toml", "\u{feff}summary = \"机房断电\"\r\n");
    folder.run(&call);
    assert!(
        fs::read_to_string(folder.path("a.md"))
            .unwrap()
            .contains("机房断电")
    );
}

#[test]
fn a_lesson_keeps_its_title_in_any_encoding() {
    let text = "title = \"断电\"\r\nhappened = \"a\"\r\nask = \"b\"\r\nanswer = \"/losses/cut\"\r\n\
                choices = [{ is = 0, says = \"c\" }, { is = 1, says = \"d\" }]\r\nwhy = \"e\"\r\n";
    let (before, after) = text.split_once("断电").unwrap();
    for bytes in [
        format!("\u{feff}{text}").into_bytes(),
        [before.as_bytes(), b"\xb6\xcf\xb5\xe7", after.as_bytes()].concat(),
        utf16(text),
    ] {
        let lesson = input::open(input_files(&[("lesson.toml", bytes)])).lesson;
        let title = lesson.unwrap().unwrap().title;
        assert_eq!(title.in_language(Language::English), "断电");
    }
}

#[test]
fn the_locale_changes_no_status_and_adds_no_escape_code() {
    let folder = Folder::with(&ROCKETMQ, "store");
    for (name, value) in [
        ("LANG", "zh_CN.UTF-8"),
        ("LANG", "zh_CN.GBK"),
        ("LC_ALL", "C"),
        ("TERM", "dumb"),
        ("NO_COLOR", "1"),
    ] {
        let mut command = folder.command();
        let output = command
            .args(["recover", "store"])
            .env(name, value)
            .output()
            .unwrap();
        assert_eq!(exit_status(&output), 1, "{name}={value}");
        assert!(
            !output.stdout.is_empty() && !output.stdout.contains(&0x1b),
            "{name}={value}"
        );
    }
}

#[test]
fn each_spelling_of_chinese_gives_a_chinese_report() {
    let folder = Folder::with(&ROCKETMQ, "store");
    for language in ["zh", "zh_CN", "zh-CN"] {
        let file = format!("{language}.md");
        folder.run(&["report", "store", "-o", &file, "--language", language]);
        let report = fs::read_to_string(folder.path(file)).unwrap();
        assert!(
            report.contains(|c| ('一'..='鿿').contains(&c)),
            "{language}"
        );
    }
}
