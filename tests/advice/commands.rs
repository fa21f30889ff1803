//! The steps have every command of the broker's own tools, and a shell runs them as they are shown.

use crate::support::incidents::{json, operation};
use crate::support::scratch::stdout;
use crate::support::steps::{commands, screen};
use std::fs;
use std::process::Command;
use storescope_language::escape::{is_control_or_bidi, shell_word};

#[test]
fn each_group_gets_one_command_for_all_its_partitions() {
    let store = operation("kafka-over-100-offsets", "").with("--replicas 1");
    let answer = json(&store, "recover");
    let mut resets = commands(&answer);
    resets.retain(|command| command.contains("--reset-offsets"));
    assert_eq!(resets.len(), 3, "{resets:?}");
    for (number, reset) in resets.iter().enumerate() {
        assert!(reset.contains(&format!("--group g{number} ")), "{reset}");
        // `cat` stands in for the tool, and prints the file that it would read.
        let (prepare, _) = reset.split_once("kafka-consumer-groups.sh").unwrap();
        let output = Command::new("sh")
            .args(["-c", &format!("{prepare} cat reset-offsets.csv")])
            .current_dir(store.folder.path())
            .output()
            .unwrap();
        let rows: Vec<&str> = stdout(&output).lines().collect();
        assert!(
            rows.len() == 50 && rows.contains(&"topic0,49,5"),
            "{rows:?}"
        );
    }
}

/// The four commands that were shown left 816 messages unreachable.
#[test]
fn the_screen_shows_every_command() {
    let store = operation("rocketmq-nine-topics-lost", "").with("--replicas 1");
    assert_eq!(screen(&store).matches("mqadmin updateTopic").count(), 9);
}

#[test]
fn more_than_twenty_commands_are_saved_to_a_file_first() {
    let store = operation("rocketmq-nine-topics-lost", "").with("--replicas 1");
    let queues = store.store.join("consumequeue");
    let lost = queues.join("Logs/0");
    for number in 0..12 {
        let copy = queues.join(format!("Copy{number}/0"));
        fs::create_dir_all(&copy).unwrap();
        for file in fs::read_dir(&lost).unwrap().map(Result::unwrap) {
            fs::copy(file.path(), copy.join(file.file_name())).unwrap();
        }
    }
    let text = screen(&store);
    assert!(text.contains(" 1. Save the commands"), "{text}");
    assert!(
        text.contains("--commands") && !text.contains("mqadmin updateTopic -n"),
        "{text}"
    );
    let answer = json(&store, "recover");
    let mut expected = commands(&answer);
    expected.retain(|command| command.starts_with("mqadmin"));
    assert_eq!(expected.len(), 21);
    let saved = store.run("recover --commands");
    assert_eq!(stdout(&saved).lines().collect::<Vec<_>>(), expected);
}

#[test]
fn a_control_character_in_a_name_reaches_the_shell_but_not_the_terminal() {
    let names = [
        "a\tb",
        "-\u{1b}[2J'%s\\",
        "a\nb\n\n",
        "组\u{202e}1",
        "a\u{a0}b",
        "\n",
    ];
    for name in names {
        let word = shell_word(name);
        assert!(
            word.is_ascii() && !word.contains(is_control_or_bidi),
            "{word}"
        );
        let output = Command::new("sh")
            .args(["-c", &format!("printf '<%s>' {word}")])
            .output()
            .unwrap();
        assert_eq!(stdout(&output), format!("<{name}>"), "{word}");
    }
}
