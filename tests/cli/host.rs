//! Tests what the command line writes, prints and opens on its host. A store is untrusted input.

#![cfg(unix)]

use crate::support;
use crate::support::program::{OnDisk, exit_status, files_below, storescope, tar_gz};
use std::ffi::OsStr;
use std::fs::{self, File};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::{Command, Stdio};

const LOG: &str = "commitlog/00000000000000000000";

fn report(store: &Path, output: &Path) -> (i32, String) {
    let (store, output) = (store.to_str().unwrap(), output.to_str().unwrap());
    let at = "2023-11-14T23:00Z";
    let done = storescope(&["report", store, "-o", output, "--at", at, "--force"]);
    (exit_status(&done), String::from_utf8(done.stderr).unwrap())
}

fn recovered(store: &Path) -> serde_json::Value {
    let done = storescope(&["recover", store.to_str().unwrap(), "--json"]);
    serde_json::from_slice(&done.stdout).unwrap()
}

/// The commit log is on another disk. The output path reaches it through a directory, a link to a
/// directory, a link to a file, or a hard link.
#[test]
fn a_report_is_not_written_into_any_part_of_the_store() {
    let (store, disk) = (OnDisk::of("crash-tiny"), OnDisk::empty("disk"));
    let elsewhere = OnDisk::empty("elsewhere");
    fs::rename(store.0.join("commitlog"), disk.0.join("log")).unwrap();
    symlink(disk.0.join("log"), store.0.join("commitlog")).unwrap();
    symlink(&store.0, elsewhere.0.join("folder")).unwrap();
    symlink(store.0.join(LOG), elsewhere.0.join("link.html")).unwrap();
    fs::hard_link(store.0.join(LOG), elsewhere.0.join("name.html")).unwrap();
    let before = (files_below(&store.0), files_below(&disk.0));
    for output in [
        store.0.join("a.html"),
        disk.0.join("log/a.html"),
        elsewhere.0.join("folder/a.html"),
        elsewhere.0.join("link.html"),
        elsewhere.0.join("name.html"),
    ] {
        let (code, said) = report(&store.0, &output);
        assert_eq!(code, 3, "{output:?}");
        assert!(said.contains("choose a"), "{said}");
    }
    assert!(before == (files_below(&store.0), files_below(&disk.0)));
    let (code, said) = report(&store.0, &elsewhere.0.join("a.html"));
    assert_eq!(code, 0, "{said}");
}

/// Only part of the store is read, but an unknown file in another part could prevent startup.
#[test]
fn a_report_about_a_part_of_a_store_is_not_written_into_its_rest() {
    let store = OnDisk::of("crash-lag");
    let before = files_below(&store.0);
    for (part, output) in [
        (LOG, "commitlog/a.json"),
        ("consumequeue", "commitlog/a.html"),
        ("commitlog", "consumequeue/TopicA/0/a.md"),
        ("checkpoint", "a.html"),
    ] {
        let (code, said) = report(&store.0.join(part), &store.0.join(output));
        assert_eq!(code, 3, "{output}");
        assert!(said.contains("choose a path outside"), "{said}");
    }
    assert!(before == files_below(&store.0));
}

/// The log and the queues are on separate disks. Each is reached through the store, by its real
/// path, and through an outside link.
#[test]
fn a_report_about_a_part_of_a_store_is_not_written_into_a_part_on_another_disk() {
    let (store, disk) = (OnDisk::of("crash-lag"), OnDisk::empty("disk"));
    let elsewhere = OnDisk::empty("elsewhere");
    for part in ["commitlog", "consumequeue"] {
        fs::rename(store.0.join(part), disk.0.join(&part[..4])).unwrap();
        symlink(disk.0.join(&part[..4]), store.0.join(part)).unwrap();
    }
    let queue = store.0.join("consumequeue/TopicA/0");
    symlink(&queue, elsewhere.0.join("queue")).unwrap();
    let before = files_below(&disk.0);
    for (part, output) in [
        (store.0.join("commitlog"), queue.join("a.html")),
        (store.0.join("commitlog"), disk.0.join("cons/TopicA/a.html")),
        (store.0.join("checkpoint"), disk.0.join("cons/a.html")),
        (disk.0.join("comm"), queue.join("a.html")),
        (disk.0.join("comm"), elsewhere.0.join("queue/a.html")),
        (disk.0.join("comm"), elsewhere.0.join("queue/../a.html")),
        (disk.0.join("cons"), disk.0.join("comm/a.html")),
    ] {
        let (code, said) = report(&part, &output);
        assert_eq!(code, 3, "{part:?} {output:?}");
        assert!(said.contains("choose a path outside"), "{said}");
    }
    assert!(before == files_below(&disk.0));
    let outside = store.0.join("../elsewhere/a.html");
    let (code, said) = report(&store.0.join("commitlog"), &outside);
    assert!(code < 3, "{said}");
}

#[test]
fn a_report_does_not_take_the_place_of_the_archive_it_is_about() {
    let (store, folder) = (OnDisk::of("crash-tiny"), OnDisk::empty("packed"));
    let archive = folder.0.join("store.html");
    fs::write(&archive, tar_gz(&store.0, "store")).unwrap();
    let before = files_below(&folder.0);
    assert_eq!(report(&archive, &archive).0, 3);
    assert!(before == files_below(&folder.0));
    assert_eq!(report(&archive, &folder.0.join("beside.html")).0, 0);
}

/// A process that has the earlier report open can still read it to its end.
#[test]
fn a_report_replaces_an_earlier_one_atomically() {
    let (store, folder) = (OnDisk::of("crash-tiny"), OnDisk::empty("reports"));
    let (file, second_name) = (folder.0.join("a.md"), folder.0.join("kept.md"));
    fs::write(&file, "earlier").unwrap();
    fs::hard_link(&file, &second_name).unwrap();
    assert_eq!(report(&store.0, &file).0, 0);
    assert!(fs::read_to_string(&file).unwrap().starts_with("# "));
    assert_eq!(fs::read_to_string(&second_name).unwrap(), "earlier");
    let names = |entry: std::io::Result<fs::DirEntry>| entry.unwrap().file_name();
    let mut left: Vec<_> = fs::read_dir(&folder.0).unwrap().map(names).collect();
    left.sort();
    assert_eq!(left, ["a.md", "a.md.svg", "kept.md"]);
}

/// The topic's name would clear the screen, reverse the text and print a false verdict.
#[test]
fn control_characters_in_names_are_escaped() {
    const HOSTILE: &str = "\u{1b}[2J\u{9b}2J\u{7f}\u{202e}\nThe broker will start.\r";
    let store = OnDisk::of("crash-tiny");
    let queue = store.0.join("consumequeue").join(HOSTILE).join("0");
    fs::create_dir_all(&queue).unwrap();
    fs::write(queue.join("00000000000000000000"), "odd").unwrap();
    fs::write(store.0.join(HOSTILE), "").unwrap();
    let path = store.path();
    let missing = format!("{path}/{HOSTILE}/none");
    let setting = format!("{HOSTILE}=1");
    for call in [
        vec!["recover", path],
        vec!["recover", path, "--json", "--state"],
        vec!["check", path],
        vec!["check", path, "--json"],
        vec!["dump", path],
        vec!["compare", path, "--with", "--broker", "5.1.4"],
        vec!["compare", path, "--with", "--broker", "5.1.4", "--json"],
        vec!["recover", path, "--set", &setting],
        vec!["recover", path, "--set", HOSTILE],
        vec!["recover", path, "--broker", HOSTILE],
        vec!["recover", path, "--store", HOSTILE],
        vec!["report", path, "-o", HOSTILE],
        vec!["recover", &missing],
        vec![HOSTILE],
    ] {
        let done = storescope(&call);
        for printed in [done.stdout, done.stderr] {
            let printed = String::from_utf8(printed).unwrap();
            let obeyed = |c: char| c != '\n' && (c.is_control() || c == '\u{202e}');
            assert!(!printed.contains(obeyed), "{call:?}: {printed:?}");
            let mut lines = printed.lines();
            let forged = lines.any(|line| line.starts_with("The broker will start."));
            assert!(!forged, "{call:?}: {printed}");
        }
    }
}

#[test]
fn a_closed_pipe_ends_the_program_quietly() {
    let store = OnDisk::of("crash-intact");
    for command in ["dump", "recover", "check"] {
        let mut running = Command::new(env!("CARGO_BIN_EXE_storescope"))
            .args([command, store.path()])
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        drop(running.stdout.take());
        let done = running.wait_with_output().unwrap();
        assert!(done.status.code().is_some_and(|code| code < 2), "{command}");
        assert!(done.stderr.is_empty(), "{command}");
    }
}

#[test]
fn a_store_may_have_more_files_than_a_process_may_open() {
    let store = OnDisk::of("crash-tiny");
    for queue in 0..200 {
        let folder = store.0.join(format!("consumequeue/Many/{queue}"));
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("00000000000000000000"), [0; 160]).unwrap();
    }
    let done = Command::new("sh")
        .args(["-c", "ulimit -n 64; exec \"$0\" recover \"$1\""])
        .arg(env!("CARGO_BIN_EXE_storescope"))
        .arg(&store.0)
        .output()
        .unwrap();
    let said = String::from_utf8_lossy(&done.stdout);
    assert_eq!(done.status.code(), Some(1), "{said}");
}

/// Two links to their own directory give 2³² paths of depth 32. Directories that link to each other
/// give as many without a cycle.
#[test]
fn following_directory_links_terminates() {
    let store = OnDisk::of("crash-tiny");
    let marks = recovered(&store.0)["marks"].clone();
    for name in ["a", "b"] {
        symlink(".", store.0.join(name)).unwrap();
    }
    let maze = store.0.join("maze");
    for level in 0..40 {
        let folder = maze.join(level.to_string());
        fs::create_dir_all(&folder).unwrap();
        for name in ["a", "b"] {
            symlink(maze.join((level + 1).to_string()), folder.join(name)).unwrap();
        }
    }
    fs::create_dir_all(maze.join("40")).unwrap();
    assert_eq!(recovered(&store.0)["marks"], marks);
}

/// A disk is not mounted, or a file is a pipe. A broker that can read the part may behave
/// differently.
#[test]
fn an_unreadable_part_is_named_and_limits_the_verdict_if_the_broker_reads_it() {
    for (place, is_read) in [
        ("commitlog/00000000000000999424", true),
        ("consumequeue/TopicA/0", true),
        ("lost+found", false),
    ] {
        for is_pipe in [false, true] {
            let store = OnDisk::of("crash-tiny");
            let path = store.0.join(place);
            let _ = fs::remove_dir_all(&path);
            if is_pipe {
                let made = Command::new("mkfifo").arg(&path).status().unwrap();
                assert!(made.success());
            } else {
                symlink("/nowhere/at/all", &path).unwrap();
            }
            for command in ["recover", "check"] {
                let done = storescope(&[command, store.path()]);
                let said = String::from_utf8([&*done.stdout, &done.stderr].concat()).unwrap();
                assert_eq!(
                    exit_status(&done) == 3,
                    is_read,
                    "{command} {place}: {said}"
                );
                assert!(said.contains(place), "{command} {place}: {said}");
            }
        }
    }
}

#[test]
fn files_with_non_utf8_names_stay_distinct() {
    let store = OnDisk::of("crash-tiny");
    for name in [b"notes-\xff", b"notes-\xfe"] {
        fs::write(store.0.join(OsStr::from_bytes(name)), "x").unwrap();
    }
    let answer = recovered(&store.0);
    let files = answer["files"].as_array().unwrap();
    for name in ["notes-\\xff", "notes-\\xfe"] {
        assert!(files.iter().any(|file| file["path"] == name), "{name}");
    }
}

/// Each file in turn is extended to a sparse terabyte. The log is also tried with one byte at its
/// very end.
#[test]
fn the_holes_of_a_sparse_file_are_not_read() {
    const TERABYTE: u64 = 1 << 40;
    let paths: Vec<String> = support::case("crash-tiny")
        .store()
        .files
        .into_keys()
        .collect();
    for path in &paths {
        let store = OnDisk::of("crash-tiny");
        let file = File::options()
            .write(true)
            .open(store.0.join(path))
            .unwrap();
        file.set_len(TERABYTE).unwrap();
        for command in ["recover", "check", "dump"] {
            assert!(
                exit_status(&storescope(&[command, store.path()])) < 3,
                "{command} {path}"
            );
        }
        if path == LOG {
            std::os::unix::fs::FileExt::write_all_at(&file, b"x", TERABYTE - 1).unwrap();
            assert_eq!(exit_status(&storescope(&["check", store.path()])), 1);
        }
    }
}
