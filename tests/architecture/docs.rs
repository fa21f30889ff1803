//! The documentation's links resolve, its commands run, and its examples show real output.

use crate::support::program::{OnDisk, storescope};
use crate::support::{case, docs, root};
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use std::fs::{self, read_to_string};
use std::path::Path;

/// Returns the anchors of a page's headings, as GitHub generates them.
fn anchors(page: &Path) -> Vec<String> {
    let text = read_to_string(page).unwrap();
    let (mut anchors, mut heading) = (Vec::new(), String::new());
    for event in Parser::new(&text) {
        match event {
            Event::Start(Tag::Heading { .. }) => heading.clear(),
            Event::Text(text) | Event::Code(text) => heading += &text,
            Event::End(TagEnd::Heading(_)) => {
                heading.retain(|letter| letter.is_alphanumeric() || " -_".contains(letter));
                anchors.push(heading.to_lowercase().replace(' ', "-"));
            }
            _ => {}
        }
    }
    anchors
}

#[test]
fn every_relative_link_leads_to_a_file_and_heading_in_the_repository() {
    let mut pages = docs::pages(root());
    let folders = ["tests", "tests/brokers/kafka", "tests/brokers/rocketmq"];
    pages.extend(folders.map(|folder| root().join(folder).join("README.md")));
    let repository = root().canonicalize().unwrap();
    let (mut checked, mut broken) = (0, Vec::new());
    for page in pages {
        let text = read_to_string(&page).unwrap();
        for event in Parser::new_ext(&text, Options::ENABLE_TABLES) {
            let Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) = event
            else {
                continue;
            };
            if dest_url.starts_with("https://") {
                continue;
            }
            let (file, anchor) = dest_url.split_once('#').unwrap_or((&dest_url, ""));
            let target = match file {
                "" => page.clone(),
                file => page.with_file_name(file),
            };
            let resolves = target.canonicalize().is_ok_and(|target| {
                target.starts_with(&repository)
                    && (anchor.is_empty() || anchors(&target).iter().any(|one| one == anchor))
            });
            checked += 1;
            if !resolves {
                broken.push(format!("{}: {dest_url}", page.display()));
            }
        }
    }
    assert!(checked > 0 && broken.is_empty(), "{broken:#?}");
}

#[test]
fn every_command_and_option_of_the_help_is_in_the_manual() {
    let help = |call: &[&str]| String::from_utf8(storescope(call).stdout).unwrap();
    let overview = help(&["--help"]);
    let (groups, _) = overview.split_once("Options:\n").unwrap();
    let rows = groups.lines().filter_map(|line| line.strip_prefix("  "));
    let commands = Vec::from_iter(rows.filter_map(|row| row.split_whitespace().next()));
    assert!(commands.len() >= 10, "{overview}");
    let helps: String = commands
        .iter()
        .map(|command| help(&[command, "--help"]))
        .collect();
    let manual = read_to_string(root().join("docs/commands.md")).unwrap();
    let words = helps.split(|letter: char| !letter.is_ascii_alphabetic() && letter != '-');
    let options = words.filter(|word| word.starts_with("--"));
    for word in options.chain(commands) {
        assert!(
            manual.contains(&format!("`{word}")) || manual.contains(&format!(" {word}`")),
            "{word}"
        );
    }
}

#[test]
fn the_example_lesson_and_report_text_are_valid() {
    let example = |page: &str| {
        let text = read_to_string(root().join(page)).unwrap();
        docs::blocks(&text, "toml").remove(0)
    };
    storescope::course::lesson::Lesson::read(&example("docs/development/lessons.md")).unwrap();
    let words: storescope::report::consequences::AuthorNotes =
        toml::from_str(&example("docs/reports.md")).unwrap();
    assert_eq!(words.sections().count(), 4);
}

/// Runs a command line in `folder`, with the built program on the path.
#[cfg(unix)]
fn shell(command: &str, folder: &Path) -> std::process::Output {
    let program = Path::new(env!("CARGO_BIN_EXE_storescope"));
    let path = std::env::var("PATH").unwrap();
    let path = format!("{}:{path}", program.parent().unwrap().display());
    let mut shell = std::process::Command::new("sh");
    shell.args(["-c", command]).current_dir(folder);
    shell.env("PATH", path).output().unwrap()
}

#[cfg(unix)]
#[test]
fn the_documented_commands_run() {
    let mut count = 0;
    for page in docs::pages(root()) {
        let folder = OnDisk::empty("commands");
        for (name, source) in [
            ("store", "crash-crc-last-file"),
            ("other-store", "crash-intact"),
        ] {
            case(source).store().write_to(&folder.0.join(name));
        }
        docs::write_installation(&folder.0);
        for command in docs::commands(&page) {
            // The statuses 1 and 2 of storescope describe the store; they are not failures.
            let highest_status = match command.split(' ').next() {
                Some("storescope") if !docs::needs_page(&command) => 2,
                Some("sh") => 0,
                _ => continue,
            };
            let output = shell(&command.replace("/path/to/", ""), &folder.0);
            let status = output.status.code();
            assert!(
                status.is_some_and(|status| status <= highest_status),
                "{}: {command}: {}",
                page.display(),
                String::from_utf8_lossy(&output.stderr)
            );
            count += 1;
        }
    }
    assert!(count > 0);
}

#[cfg(unix)]
#[test]
fn the_examples_show_the_real_output() {
    let mut count = 0;
    for page in docs::pages(root()) {
        for block in docs::blocks(&read_to_string(&page).unwrap(), "console") {
            let prompt = block.lines().next().unwrap();
            let output = shell(prompt.strip_prefix("$ ").unwrap(), root());
            let actual = format!("{prompt}\n{}", String::from_utf8(output.stdout).unwrap());
            if std::env::var_os("UPDATE_DOCS").is_some() {
                let text = read_to_string(&page).unwrap();
                fs::write(&page, text.replace(&block, &actual)).unwrap();
            } else {
                assert_eq!(block, actual, "run again with UPDATE_DOCS=1");
            }
            count += 1;
        }
    }
    assert!(count > 0);
}
