//! The documentation's links resolve, its commands run, and its examples show real output.

use crate::support::program::{OnDisk, storescope};
#[cfg(unix)]
use crate::support::scratch::Scratch;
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
    let folders = [
        "tests",
        "tests/cases",
        "tests/brokers/kafka",
        "tests/brokers/rocketmq",
    ];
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
fn every_command_of_the_help_is_in_the_manual() {
    let help = |call: &[&str]| String::from_utf8(storescope(call).stdout).unwrap();
    let overview = help(&["--help"]);
    let (groups, _) = overview.split_once("Options:\n").unwrap();
    let rows = groups.lines().filter_map(|line| line.strip_prefix("  "));
    let commands = Vec::from_iter(rows.filter_map(|row| row.split_whitespace().next()));
    assert!(commands.len() >= 10, "{overview}");
    let manual = read_to_string(root().join("docs/commands.md")).unwrap();
    for command in commands {
        assert!(manual.contains(&format!("`{command}`")), "{command}");
    }
}

#[test]
fn both_incident_guides_show_the_same_commands_and_links() {
    let [english, chinese] = ["docs/incident.md", "docs/incident.zh.md"].map(|page| {
        let text = read_to_string(root().join(page)).unwrap();
        let text = text.replace(" --language zh", "");
        let commands = text
            .lines()
            .filter(|line| line.starts_with("$ ") || line.starts_with("storescope "))
            .filter(|line| line.contains(" -") || line.contains('/'));
        let links = text.split("](").skip(1);
        let links = links
            .filter_map(|rest| rest.split(')').next())
            .filter(|link| !link.starts_with('#') && !link.starts_with("incident."));
        commands.chain(links).map(str::to_owned).collect::<Vec<_>>()
    });
    assert_eq!(english, chinese);
}

#[test]
fn the_example_lesson_and_report_text_are_valid() {
    let example = |page: &str| {
        let text = read_to_string(root().join(page)).unwrap();
        docs::blocks(&text, "toml").remove(0)
    };
    storescope_view::course::lesson::Lesson::read(&example("crates/view/src/course/README.md"))
        .unwrap();
    let words: storescope_view::report::consequences::AuthorNotes =
        toml::from_str(&example("docs/page.md")).unwrap();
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
    shell.env_remove("COLUMNS").env_remove("STORESCOPE_ACCEPT");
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

/// Unpacks the case that a comment in the page names, and returns it with the folder in which the
/// page's examples run.
#[cfg(unix)]
fn example_store(text: &str) -> Option<(Scratch, std::path::PathBuf)> {
    let (_, comment) = text.split_once("<!-- The examples run ")?;
    let (place, name) = comment.split_once(" -->")?.0.split_once(' ')?;
    let scratch = Scratch::unpack(name);
    let folder = match place {
        "in" => scratch.store.clone(),
        "beside" => scratch.store.parent().unwrap().to_owned(),
        _ => panic!("the examples run in or beside a case, not {place} it"),
    };
    Some((scratch, folder))
}

/// Runs the commands of a `console` block, and returns each with what a terminal would show.
#[cfg(unix)]
fn transcript(block: &str, folder: &Path) -> String {
    let mut transcript = String::new();
    for command in block.lines().filter_map(|line| line.strip_prefix("$ ")) {
        let output = shell(&format!("exec 2>&1; {command}"), folder);
        let output = String::from_utf8(output.stdout).unwrap();
        transcript.extend(["$ ", command, "\n", output.as_str()]);
    }
    transcript
}

#[cfg(unix)]
#[test]
fn the_examples_show_the_real_output() {
    let mut count = 0;
    for page in docs::pages(root()) {
        let text = read_to_string(&page).unwrap();
        let example = example_store(&text);
        let mut updated = text.clone();
        for block in docs::blocks(&text, "console") {
            let actual = match &example {
                Some((scratch, folder)) => {
                    let store = scratch.store.to_str().unwrap();
                    transcript(&block, folder).replace(store, "/srv/store")
                }
                None => transcript(&block, root()),
            };
            if std::env::var_os("UPDATE_DOCS").is_some() {
                updated = updated.replace(&format!("{block}```"), &format!("{actual}```"));
            } else {
                let page = page.display();
                assert_eq!(block, actual, "{page}: run again with UPDATE_DOCS=1");
            }
            count += 1;
        }
        if updated != text {
            fs::write(&page, updated).unwrap();
        }
    }
    assert!(count > 0);
}
