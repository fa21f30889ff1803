//! Runs `storescope repair` on the stores of complete brokers. The unit tests of `store_writer`
//! interrupt it.

use crate::support::incidents::{LOG, incident, json};
use crate::support::scratch::{Scratch, cases, json_lines, run, stdout};
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::fs::{self, File};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{FileExt, MetadataExt, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::rc::Rc;
use storescope_bytes::decode::properties::properties;
use storescope_engine::Analysis;
use storescope_language::Language;
use storescope_model::broker::repaired_copy::PlannedDirectory;
use storescope_view::report::script::script_for_layout;
use walkdir::WalkDir;

/// The length and the checksum of each file. A folder has `None`.
pub type Contents = BTreeMap<PathBuf, Option<(u64, u32)>>;

/// Reads all files below `root`, without reading their holes.
pub fn contents(root: &Path) -> Contents {
    let checksum = |path: &Path, length: u64| {
        let (file, mut hasher) = (File::open(path).unwrap(), crc32fast::Hasher::new());
        let mut offset = 0;
        while let Ok(data) = rustix::fs::seek(&file, rustix::fs::SeekFrom::Data(offset)) {
            let (start, mut block) = (data & !0xffff, [0; 1 << 16]);
            offset = length.min(start + (1 << 16));
            file.read_exact_at(&mut block[..(offset - start) as usize], start)
                .unwrap();
            if block != [0; 1 << 16] {
                hasher.update(&start.to_le_bytes());
                hasher.update(&block);
            }
        }
        (length, hasher.finalize())
    };
    let entries = WalkDir::new(root).follow_links(true).into_iter();
    let entry = |entry: walkdir::DirEntry| {
        let meta = entry.metadata().unwrap();
        let content = meta.is_file().then(|| checksum(entry.path(), meta.len()));
        (entry.path().strip_prefix(root).unwrap().to_owned(), content)
    };
    entries.map(Result::unwrap).map(entry).collect()
}

/// Returns the contents, and the owner, mode and time of every path.
fn state(root: &Path) -> (Contents, Vec<[i64; 5]>) {
    let contents = contents(root);
    let attributes = contents.keys().map(|path| {
        let meta = root.join(path).metadata().unwrap();
        let [user, group, mode] = [meta.uid(), meta.gid(), meta.mode()].map(i64::from);
        [user, group, mode, meta.mtime(), meta.mtime_nsec()]
    });
    let attributes = attributes.collect();
    (contents, attributes)
}

pub fn beside(store: &Scratch, name: &str) -> PathBuf {
    store.folder.path().canonicalize().unwrap().join(name)
}

/// Runs `repair` with `flags`, followed by the path of `name` beside the store.
pub fn repair(store: &Scratch, flags: &str, name: &str) -> Output {
    let mut options = store.options.clone();
    options.extend(flags.split(' ').map(str::to_owned));
    options.push(beside(store, name).display().to_string());
    run("repair", &store.store, &options)
}

#[track_caller]
pub fn succeeds(store: &Scratch, flags: &str, name: &str) -> Output {
    let output = repair(store, flags, name);
    assert!(output.status.success(), "{output:?}");
    output
}

#[track_caller]
pub fn assert_refused(store: &Scratch, flags: &str, name: &str, words: &str) {
    let output = repair(store, flags, name);
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(
        output.status.code() == Some(3) && said.contains(words),
        "{output:?}"
    );
}

pub fn rocketmq_case(name: &str) -> Scratch {
    Scratch::unpack(&format!("rocketmq/4.9.3/{name}/store"))
        .with("--at 2023-11-16T03:00Z --broker rocketmq-4.9.3")
}

/// Returns a small store with one damaged message, whose files do not show whether it has replicas.
fn damaged_rocketmq_store() -> Scratch {
    rocketmq_case("crash-crc-last-file")
}

pub fn small_store() -> Scratch {
    damaged_rocketmq_store().with("--replicas 1")
}

/// Repairs into `result`. The answer must be verified, and have the advice that `recover` gives for
/// the result, with the exit status that follows from it.
fn ends_as_recover(store: &Scratch, flags: &str, name: &str, result: &Path) -> Result<(), String> {
    let output = repair(store, &format!("--json --plan 1 {flags}"), name);
    let recovered = json_lines(&run("recover --json", result, &store.options)).remove(0);
    let advice = &recovered["advice"];
    let is_ready = advice["action"] == "start";
    let agrees =
        |answer: &serde_json::Value| answer["verified"] == true && answer["advice"] == *advice;
    if output.status.code() != Some(i32::from(!is_ready)) || !json_lines(&output).iter().any(agrees)
    {
        return Err(format!(
            "recover advises {advice}, but repair gives {output:?}"
        ));
    }
    Ok(())
}

/// The copy, the repair in place and the script give the same files, and reverting gives the
/// original. `invariants` applies this rule to the recorded stores whose advice is a repair.
pub fn all_ways_agree(store: &Scratch, analysis: &Analysis) -> Result<(), String> {
    let original = state(&store.store);
    ends_as_recover(store, "--copy", "copy", &beside(store, "copy"))?;
    let copy = contents(&beside(store, "copy"));
    // The script links the directories that it does not change, so its copy is read before the
    // store changes.
    let by_script = contents(&run_script(store, analysis)?);
    // The script copies a single directory without the folders above it.
    if !copy.keys().any(|folder| below(&copy, folder) == by_script) {
        return Err("the script's copy differs".to_owned());
    }
    ends_as_recover(store, "--in-place --undo", "undo.zip", &store.store)?;
    // A copy leaves out the files beside the broker's directories, such as its settings and logs.
    let mut in_place = contents(&store.store);
    let files = copy.iter().filter(|(_, content)| content.is_some());
    let directories: BTreeSet<_> = files.filter_map(|(file, _)| file.parent()).collect();
    in_place.retain(|path, _| {
        copy.contains_key(path) || path.ancestors().any(|above| directories.contains(above))
    });
    if in_place != copy {
        return Err("the repair in place differs from the copy".to_owned());
    }
    let reverted = repair(store, "--revert", "undo.zip");
    if !reverted.status.success() || state(&store.store) != original {
        return Err(format!("the reverted store differs: {reverted:?}"));
    }
    Ok(())
}

fn below(contents: &Contents, folder: &Path) -> Contents {
    let inside = |(path, content): (&PathBuf, &_)| {
        Some((path.strip_prefix(folder).ok()?.to_owned(), *content))
    };
    contents.iter().filter_map(inside).collect()
}

/// Runs the script of the first plan, and returns its copy. Its checksums would take gigabytes of
/// holes to compute, and other tests cover them. So it is generated for empty files of the same
/// names, and does not compare them.
fn run_script(store: &Scratch, analysis: &Analysis) -> Result<PathBuf, String> {
    let plan = &analysis.plans(&mut drop).unwrap()[0];
    let mut layout = analysis.copy_layout(plan, None).unwrap();
    let without_content = |directory: &PlannedDirectory<'_>| {
        let mut files = directory.files.clone();
        for (path, _) in directory.files.files() {
            files.insert(path.clone(), Rc::new(Vec::new()));
        }
        files
    };
    let emptied: Vec<_> = layout.directories.iter().map(without_content).collect();
    for (directory, files) in layout.directories.iter_mut().zip(&emptied) {
        directory.files = files;
    }
    let script = script_for_layout(
        plan,
        &plan.expect,
        None,
        &layout,
        Language::English,
        &mut drop,
    );
    let [path, copy] = ["plan.sh", "by-script"].map(|name| beside(store, name));
    fs::write(
        &path,
        script
            .unwrap()
            .text
            .replace("\nsame() {", "\nsame() { return"),
    )
    .unwrap();
    let mut original = store.store.clone();
    if !analysis.store().has_several_directories() {
        original.push(&analysis.opened().stores[0]);
    }
    let ran = Command::new("sh")
        .args([&path, &original, &copy])
        .output()
        .unwrap();
    let has_worked = ran.status.success();
    has_worked
        .then_some(copy)
        .ok_or(format!("the script failed: {ran:?}"))
}

#[test]
fn without_an_option_the_changes_are_only_printed() {
    let store = small_store();
    let before = state(&store.store);
    let (text, answer) = (store.run("repair"), json(&store, "repair"));
    assert_eq!(text.status.code(), Some(1));
    assert_eq!(answer["verified"], false);
    assert_eq!(answer["steps"], json(&store, "plan")["plans"][0]["steps"]);
    let first = answer["steps"][0]["path"].as_str().unwrap();
    assert!(
        stdout(&text).contains(&format!("{first}: write")),
        "{text:?}"
    );
    assert!(state(&store.store) == before);
}

#[test]
fn the_same_command_can_be_repeated_and_a_repaired_store_needs_nothing() {
    let store = small_store();
    succeeds(&store, "--in-place --undo", "undo.zip");
    let repaired = contents(&store.store);
    succeeds(&store, "--in-place --undo", "undo.zip");
    assert_refused(
        &store,
        "--plan 2 --in-place --undo",
        "undo.zip",
        "with plan 1",
    );
    succeeds(&store, "--revert", "undo.zip");
    succeeds(&store, "--revert", "undo.zip");
    succeeds(&store, "--in-place --undo", "undo.zip");
    assert_eq!(contents(&store.store), repaired);
    succeeds(&store, "--in-place --undo", "second.zip");
    assert!(!beside(&store, "second.zip").exists());
}

#[test]
fn unsafe_requests_are_refused_and_change_nothing() {
    let store = small_store();
    let before = state(&store.store);
    fs::write(beside(&store, "notes"), "mine").unwrap();
    symlink(&store.store, beside(&store, "link")).unwrap();
    for (flags, name, words) in [
        (
            "--in-place --undo",
            "store/undo.zip",
            "belongs to the store",
        ),
        ("--in-place --undo", "link/undo.zip", "belongs to the store"),
        ("--in-place --undo", "notes", "will not be replaced"),
        ("--in-place --undo", "absent/undo.zip", "absent"),
        ("--revert", "notes", "not an intact undo file"),
        ("--copy", "link/copy", "belongs to the store"),
        ("--copy", "notes", "already exists"),
        ("--copy", "", "already exists"),
        ("--copy", "a,b", "comma"),
        ("--undo", "undo.zip", "--undo is for --in-place"),
        ("--in-place --copy", "copy", "only one of"),
        ("--plan 99 --copy", "copy", "--plan takes a number from 1"),
    ] {
        assert_refused(&store, flags, name, words);
    }
    assert!(state(&store.store) == before);
    assert_eq!(fs::read(beside(&store, "notes")).unwrap(), b"mine");
}

#[test]
fn nothing_is_written_while_a_broker_holds_the_lock() {
    let store = small_store();
    let hold_lock = || {
        let file = File::options()
            .write(true)
            .open(store.store.join("lock"))
            .unwrap();
        rustix::fs::fcntl_lock(&file, rustix::fs::FlockOperation::LockExclusive).unwrap();
        file
    };
    let lock = hold_lock();
    assert_refused(&store, "--in-place --undo", "undo.zip", "holds the lock");
    assert_refused(&store, "--copy", "copy", "holds the lock");
    assert!(!beside(&store, "undo.zip").exists() && !beside(&store, "copy").exists());
    drop(lock);
    succeeds(&store, "--in-place --undo", "undo.zip");
    let _lock = hold_lock();
    assert_refused(&store, "--revert", "undo.zip", "holds the lock");
}

#[test]
fn an_unknown_role_must_be_settled_first() {
    let store = damaged_rocketmq_store();
    assert!(stdout(&store.run("repair")).contains("--replicas N"));
    assert_refused(&store, "--in-place --undo", "undo.zip", "--replicas N");
    assert_refused(&store, "--copy", "copy", "--replicas N");
    succeeds(&store, "--replicas 1 --copy", "copy");
    succeeds(&store, "--plan 1 --in-place --undo", "undo.zip");
}

#[test]
fn an_archive_can_be_copied_but_not_changed() {
    let mut store = small_store();
    succeeds(&store, "--copy", "from-folder");
    let holder = beside(&store, "holder");
    fs::create_dir(&holder).unwrap();
    let archive = holder.join("store.tar.zst");
    fs::copy(
        cases().join("rocketmq/4.9.3/crash-crc-last-file/store.tar.zst"),
        &archive,
    )
    .unwrap();
    for input in [holder, archive] {
        store.store = input;
        assert_refused(
            &store,
            "--in-place --undo",
            "undo.zip",
            "cannot be changed in place",
        );
    }
    succeeds(&store, "--copy", "from-archive");
    assert_eq!(
        contents(&beside(&store, "from-archive")),
        contents(&beside(&store, "from-folder"))
    );
}

/// The script cannot repair such a store.
#[test]
fn a_commit_log_in_several_folders_is_repaired_where_it_is() {
    let mut store = small_store();
    succeeds(&store, "--copy", "expected");
    let host = beside(&store, "host");
    let disks = ["disk1/commitlog", "disk2/commitlog"].map(|name| host.join(name));
    let names: Vec<_> = contents(&store.store.join("commitlog"))
        .into_keys()
        .skip(1)
        .collect();
    for (name, disk) in names.iter().zip(disks.iter().cycle()) {
        fs::create_dir_all(disk).unwrap();
        fs::rename(store.store.join("commitlog").join(name), disk.join(name)).unwrap();
    }
    fs::remove_dir(store.store.join("commitlog")).unwrap();
    fs::rename(&store.store, host.join("store")).unwrap();
    store.store = host;

    let settings = properties(&succeeds(&store, "--copy", "故障").stdout);
    let copy = beside(&store, "故障").display().to_string();
    assert_eq!(settings["storePathRootDir"], format!("{copy}/store"));
    assert_eq!(
        settings["storePathCommitLog"],
        format!("{copy}/disk1/commitlog,{copy}/disk2/commitlog")
    );
    succeeds(&store, "--in-place --undo", "undo.zip");
    assert_eq!(contents(&store.store), contents(copy.as_ref()));
    for (name, disk) in names.iter().zip(disks.iter().cycle()) {
        let expected = beside(&store, "expected/commitlog").join(name);
        assert!(fs::read(disk.join(name)).unwrap() == fs::read(expected).unwrap());
    }
}

#[test]
fn linked_folders_and_names_outside_utf_8_are_repaired_and_reverted() {
    let mut store = small_store();
    succeeds(&store, "--copy", "expected");
    let (parent, name) = (beside(&store, "parent"), OsStr::from_bytes(b"st\xf6re"));
    fs::create_dir(&parent).unwrap();
    fs::rename(store.store.join("commitlog"), beside(&store, "other-disk")).unwrap();
    symlink(beside(&store, "other-disk"), store.store.join("commitlog")).unwrap();
    fs::rename(&store.store, parent.join(name)).unwrap();
    store.store = parent;
    let original = state(&store.store);
    succeeds(&store, "--in-place --undo", "undo.zip");
    assert!(
        store
            .store
            .join(name)
            .join(LOG)
            .parent()
            .unwrap()
            .is_symlink()
    );
    assert_eq!(
        contents(&store.store.join(name)),
        contents(&beside(&store, "expected"))
    );
    succeeds(&store, "--revert", "undo.zip");
    assert!(state(&store.store) == original);
}

#[test]
fn several_paths_of_one_broker_are_one_store() {
    let mut store = incident("kafka-powercut-jbod").with("--broker kafka-4.1.1");
    let root = store.store.join("powercut-jbod");
    let original = state(&root);
    store.store = root.join("disk1/kafka");
    let others = ["disk2/kafka", "meta"].map(|name| root.join(name).display().to_string());
    store.options.extend(others);
    let settings = properties(&succeeds(&store, "--copy", "copy").stdout);
    let copy = beside(&store, "copy").display().to_string();
    assert_eq!(
        settings["log.dirs"],
        format!("{copy}/disk1/kafka,{copy}/disk2/kafka")
    );
    succeeds(&store, "--in-place --undo", "undo.zip");
    assert_eq!(
        contents(&store.store),
        contents(&beside(&store, "copy/disk1/kafka"))
    );
    succeeds(&store, "--revert", "undo.zip");
    assert!(state(&root) == original);
}

#[test]
fn the_undo_file_holds_the_log_data_that_the_next_startup_discards() {
    const END: u64 = 5574;
    let store = rocketmq_case("crash-intact").with("--replicas 1");
    // The plan only deletes the blank file, and leaves the torn message to the broker.
    fs::write(store.store.join("commitlog/notes.txt"), [0]).unwrap();
    let last = store.store.join("commitlog/00000000000000065536");
    let last = File::options().write(true).open(last).unwrap();
    last.write_all_at(b"torn message", END).unwrap();
    succeeds(&store, "--in-place --undo", "undo.zip");
    let undo = fs::read(beside(&store, "undo.zip")).unwrap();
    let name = format!("discarded/commitlog/00000000000000065536.from-{END}");
    assert!(memchr::memmem::find(&undo, name.as_bytes()).is_some());
    assert!(memchr::memmem::find(&undo, b"torn message").is_some());
}

/// A release wrote this undo file while it repaired the store in the archive beside it.
#[test]
fn a_recorded_undo_file_still_reverts_its_store() {
    let store = Scratch::unpack("cli/undo/repaired-store");
    fs::copy(
        cases().join("cli/undo/repaired-store.undo.zip"),
        beside(&store, "undo.zip"),
    )
    .unwrap();
    succeeds(&store, "--revert", "undo.zip");
    assert_eq!(
        contents(&store.store),
        contents(&damaged_rocketmq_store().store)
    );
}

/// Each archive holds a store `before` and `after` the repair by that release.
#[test]
fn the_undo_files_of_commit_8e0b8c0b_still_revert_their_stores() {
    for broker in ["kafka", "rocketmq"] {
        let name = format!("cli/undo/8e0b8c0b/{broker}.undo");
        let mut store = Scratch::unpack(&format!("{name}-stores"));
        fs::copy(cases().join(name + ".zip"), beside(&store, "undo.zip")).unwrap();
        let before = contents(&store.store.join("before"));
        store.store.push("after");
        assert_ne!(contents(&store.store), before);
        // That release did not count the messages, so nothing is claimed about them.
        let completed = repair(&store, "--in-place --undo", "undo.zip");
        assert!(
            stdout(&completed).contains("every file outside the plan"),
            "{completed:?}"
        );
        succeeds(&store, "--revert", "undo.zip");
        assert_eq!(contents(&store.store), before);
    }
}
