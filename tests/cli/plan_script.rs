//! A repair script works in every common shell, modifies a copy, and never touches the store.

#![cfg(unix)]

use crate::support::plans::{best_and_plain, steps as steps_of};
use crate::support::program::{OnDisk, files_below, storescope};
use crate::support::{case, recovery_options, store_of};
use std::ffi::OsStr;
use std::fs;
use std::io::Read;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use storescope_language::{Language, escape};
use storescope_model::edit::Edit;
use storescope_view::report::script;

/// Returns `sh` and the other installed shells. BusyBox runs with its own utilities.
pub(super) fn shells() -> Vec<Vec<&'static str>> {
    let shells = [
        vec!["dash"],
        vec!["bash"],
        vec!["busybox", "sh"],
        vec!["sh"],
    ];
    let is_installed = |shell: &Vec<&str>| Command::new(shell[0]).arg("--help").output().is_ok();
    let (installed, missing): (Vec<_>, Vec<_>) = shells.into_iter().partition(is_installed);
    assert!(installed.contains(&vec!["sh"]));
    println!("these shells are not installed, and not tested: {missing:?}");
    installed
}

struct Script {
    store: OnDisk,
    folder: OnDisk,
    path: PathBuf,
}

fn default_script() -> Script {
    script_of(OnDisk::of("crash-crc-first-file-rescan"))
}

fn script_of(store: OnDisk) -> Script {
    let folder = OnDisk::empty("a script");
    let done = storescope(&["plan", store.0.to_str().unwrap(), "--sh"]);
    let path = folder.0.join("plan.sh");
    fs::write(&path, done.stdout).unwrap();
    Script {
        store,
        folder,
        path,
    }
}

impl Script {
    fn run(&self, shell: &[&str], copy: &str) -> Output {
        let copy = self.folder.0.join(copy);
        Command::new(shell[0])
            .args(&shell[1..])
            .arg(&self.path)
            .arg(&self.store.0)
            .arg(copy)
            .output()
            .unwrap()
    }
}

#[test]
fn the_copy_is_changed_and_the_store_is_not() {
    let script = default_script();
    let before = files_below(&script.store.0);
    for shell in &shells() {
        let copy = format!("copy by {}", shell[0]);
        let done = script.run(shell, &copy);
        assert!(done.status.success(), "{shell:?}: {done:?}");
        let log = |folder: &Path| fs::read(folder.join("commitlog/00000000000000000000")).unwrap();
        assert!(log(&script.folder.0.join(&copy)) != log(&script.store.0));
        // A second run fails because the copy exists.
        assert!(!script.run(shell, &copy).status.success());
    }
    assert!(files_below(&script.store.0) == before);
}

/// The store has years of offset and configuration backups in directories that were named by hand.
#[test]
fn a_store_of_a_thousand_files_with_spaces_in_their_names_is_copied_completely() {
    let store = OnDisk::of("crash-crc-first-file-rescan");
    let old = store.0.join("config/as it was, \"before\" $HOME 'n' `all`");
    fs::create_dir_all(&old).unwrap();
    for number in 0..1000 {
        fs::write(old.join(format!("file {number}")), number.to_string()).unwrap();
    }
    let script = script_of(store);
    let before = files_below(&script.store.0);
    for shell in &shells() {
        let copy = format!("copy by {}", shell[0]);
        let done = script.run(shell, &copy);
        assert!(done.status.success(), "{shell:?}: {done:?}");
        let copied = files_below(&script.folder.0.join(&copy));
        assert_eq!(copied.len(), before.len());
    }
    assert!(files_below(&script.store.0) == before);
}

/// A file size limit of a few KiB simulates the full disk.
#[test]
fn on_a_full_disk_it_stops_and_says_why() {
    let script = default_script();
    let before = files_below(&script.store.0);
    for shell in &shells() {
        let limited = ["sh", "-c", "trap '' 25; ulimit -f 8; exec \"$@\"", "sh"];
        let done = script.run(&[&limited[..], shell].concat(), "copy");
        assert!(!done.status.success(), "{shell:?}");
        let said = String::from_utf8_lossy(&done.stderr);
        assert!(said.contains("Is the disk full?"), "{shell:?}: {said}");
        fs::remove_dir_all(script.folder.0.join("copy")).unwrap();
    }
    assert!(files_below(&script.store.0) == before);
}

/// The extra file means that a broker has run on the store since the analysis.
#[test]
fn the_script_refuses_a_store_with_an_extra_file() {
    let script = default_script();
    fs::write(script.store.0.join("abort.bak"), "").unwrap();
    let done = script.run(&["sh"], "copy");
    assert!(!done.status.success());
    let said = String::from_utf8(done.stderr).unwrap();
    assert!(said.contains("more files now"), "{said}");
}

/// A browser does not show the link, so the plan could not take its files into account.
#[test]
fn the_script_refuses_a_link_to_files_that_were_not_analysed() {
    let script = default_script();
    let disk = OnDisk::empty("a linked folder");
    fs::write(disk.0.join("orders.enc"), "the only copy").unwrap();
    symlink(&disk.0, script.store.0.join("consumequeue/backup")).unwrap();
    let done = script.run(&["sh"], "copy");
    let said = String::from_utf8(done.stderr).unwrap();
    assert!(
        !done.status.success() && said.contains("more files now"),
        "{said}"
    );
    assert!(disk.0.join("orders.enc").exists());
}

#[test]
fn the_script_accepts_a_settings_file_in_the_store() {
    let script = default_script();
    fs::write(script.store.0.join("broker.conf"), "brokerName=a\n").unwrap();
    let done = script.run(&["sh"], "copy");
    assert!(done.status.success(), "{done:?}");
}

/// The copy's path may reach the store by another spelling, through a link in the store, or by
/// being a link itself.
#[test]
fn no_copy_is_made_in_the_store() {
    let script = default_script();
    let disk = OnDisk::empty("another disk");
    let (log, old) = (disk.0.join("log "), disk.0.join("old\n"));
    fs::rename(script.store.0.join("commitlog"), &log).unwrap();
    fs::create_dir(&old).unwrap();
    symlink(&log, script.store.0.join("commitlog")).unwrap();
    symlink(&old, log.join("old")).unwrap();
    let before = (files_below(&script.store.0), files_below(&disk.0));
    let name = script.store.0.file_name().unwrap().to_str().unwrap();
    for copy in [
        script.store.0.join("copy"),
        script.store.0.join(format!("../{name}/copy")),
        script.store.0.join("commitlog/copy"),
        log.join("copy"),
        old.join("copy"),
    ] {
        for shell in &shells() {
            let done = script.run(shell, copy.to_str().unwrap());
            let said = String::from_utf8(done.stderr).unwrap();
            assert!(
                said.contains("would be inside the store"),
                "{copy:?}: {said}"
            );
        }
    }
    assert!(before == (files_below(&script.store.0), files_below(&disk.0)));
}

/// The script is harmless to display in a terminal, and the shell still gets the real names.
#[test]
fn names_with_control_characters_are_escaped_and_still_found() {
    let folder = OnDisk::empty("stores");
    let store = OnDisk(folder.0.join("store\n"));
    case("crash-crc-first-file-rescan")
        .store()
        .write_to(&store.0);
    fs::create_dir(folder.0.join("store")).unwrap();
    for name in [
        "a\tb",
        "\r",
        "\u{1b}[2J",
        "\u{7f}",
        "a\u{200b}",
        "\u{feff}a",
        "\u{202e}a'b",
        "a\n",
        "\n./a",
    ] {
        let path = store.0.join("config").join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, name).unwrap();
    }
    let script = script_of(store);
    let text = fs::read_to_string(&script.path).unwrap();
    let is_obeyed = |c: char| c != '\n' && escape::is_control_or_bidi(c);
    assert!(!text.contains(is_obeyed));
    let count = files_below(&script.store.0).len();
    for shell in &shells() {
        let copy = format!("copy by {}\n", shell[0]);
        let done = script.run(shell, &copy);
        assert!(done.status.success(), "{shell:?}: {done:?}");
        assert_eq!(files_below(&script.folder.0.join(&copy)).len(), count);
    }
    // Without arguments, the script uses the analysed store.
    let done = Command::new("sh").arg(&script.path).output().unwrap();
    assert!(done.status.success(), "{done:?}");
    assert!(folder.0.join("store\n-copy/commitlog").is_dir());
}

#[test]
fn a_non_utf8_name_prevents_a_script_and_is_reported() {
    let store = OnDisk::of("crash-crc-first-file-rescan");
    fs::write(store.0.join(OsStr::from_bytes(b"notes-\xff")), "x").unwrap();
    // The hint names only `repair`, which can handle such a name.
    let hint = String::from_utf8(storescope(&["plan", store.path()]).stdout).unwrap();
    assert!(hint.contains("repair") && !hint.contains("--sh"), "{hint}");
    let done = storescope(&["plan", store.path(), "--sh"]);
    let said = String::from_utf8(done.stderr).unwrap();
    assert!(said.contains("notes-\\xff is not in UTF-8"), "{said}");
    assert_eq!(done.status.code(), Some(3));
}

/// A broker was started after the analysis, so the plan no longer applies.
#[test]
fn the_script_refuses_a_changed_store() {
    let script = default_script();
    fs::write(script.store.0.join("checkpoint"), [1; 4096]).unwrap();
    let done = script.run(&["sh"], "copy");
    assert!(!done.status.success());
    let said = String::from_utf8(done.stderr).unwrap();
    assert!(said.contains("checkpoint has changed"), "{said}");
}

/// The page's download has the script, and the same steps in a form for other programs.
#[test]
fn a_plan_is_exported_as_a_zip() {
    let case = case("crash-crc-first-file-rescan");
    let (best, plain) = best_and_plain(&store_of(case.store()), &recovery_options(&case));
    let script = script::script(&best, &plain.expect, None, &[], Language::English);
    let mut bytes = Vec::new();
    script::write_script_zip(&script, &best, &mut bytes).unwrap();
    let zip = rawzip::ZipArchive::from_slice(&bytes).unwrap();
    let entries = zip.entries().map(|entry| {
        let entry = entry.unwrap();
        let name = entry.file_path().try_normalize().unwrap();
        let packed = zip.get_entry(entry.wayfinder()).unwrap();
        let mut text = String::new();
        let mut unpacked = flate2::read::DeflateDecoder::new(packed.data());
        unpacked.read_to_string(&mut text).unwrap();
        (name.as_ref().to_owned(), text)
    });
    let entries: Vec<(String, String)> = entries.collect();
    let [(name, text), (other, steps)] = &entries[..] else {
        panic!("{entries:?}");
    };
    assert_eq!((name.as_str(), text), ("storescope-plan.sh", &script.text));
    let steps: Vec<Edit> = serde_json::from_str(steps).unwrap();
    assert_eq!((other.as_str(), steps), ("steps.json", steps_of(&best)));
}
