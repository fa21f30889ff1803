//! Holds the promise that only the `repair` command changes a store.

use super::sources::{PRODUCT, assert_absent};

/// The calls that create, change or remove a file or a folder.
const WRITING_CALLS: [&str; 21] = [
    " File::create",
    "(File::create",
    "::File::create",
    "File::options",
    "OpenOptions::",
    "OFlags::",
    "fs::write",
    "fs::copy",
    "fs::rename",
    "create_dir",
    "remove_dir",
    "remove_file",
    "hard_link",
    "::symlink(",
    "set_permissions",
    "chown(",
    "set_file_mtime",
    "set_modified",
    "reflink(",
    "fallocate(",
    "tempfile::",
];

#[test]
fn only_the_listed_files_write_to_a_disk() {
    let writers = [
        "src/bin/storescope/store_writer/disk.rs",
        "src/bin/storescope/store_writer/tests/",
        // This is an output file, whose path has been checked to be outside every store.
        "src/bin/storescope/unfinished_file.rs",
        // This creates the folder of `--save` outside every store, and deletes its own capsules.
        "src/bin/storescope/commands/guard/saved.rs",
        // This creates the incident folder, whose path has been checked in the same way.
        "src/bin/storescope/incident/draft.rs",
        // This creates unnamed files in the system's temporary folder.
        "crates/bytes/src/store/disk/mod.rs",
    ];
    assert_absent(&PRODUCT, &writers, &WRITING_CALLS);
    let only_temporary = &WRITING_CALLS[..WRITING_CALLS.len() - 1];
    assert_absent(&writers[5..], &[], only_temporary);
}

#[test]
fn only_the_repair_command_uses_the_store_writer() {
    let users = ["src/bin/storescope/commands/repair/"];
    assert_absent(&PRODUCT, &users, &["store_writer::"]);
}
