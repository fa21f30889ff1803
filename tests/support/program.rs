//! Runs the built program, and puts stores on disk for it.

use super::case;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::SystemTime;

/// A temporary directory that is deleted on drop.
pub struct OnDisk(pub PathBuf);

impl OnDisk {
    /// Writes the store of a RocketMQ 4.9.3 case.
    pub fn of(name: &str) -> Self {
        let store = Self::empty(name);
        case(name).store().write_to(&store.0);
        store
    }

    /// Creates an empty directory that belongs to the current test.
    pub fn empty(name: &str) -> Self {
        let thread = std::thread::current();
        let test = thread.name().unwrap_or("test").replace(':', "_");
        let folder = fixtures::scratch_folder().join(test).join(name);
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).unwrap();
        Self(folder)
    }

    pub fn path(&self) -> &str {
        self.0.to_str().unwrap()
    }
}

impl Drop for OnDisk {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Returns a command for the program. It ignores the variables of the user who runs the tests.
pub fn program() -> Command {
    let mut program = Command::new(env!("CARGO_BIN_EXE_storescope"));
    program
        .env_remove("COLUMNS")
        .env_remove("STORESCOPE_ACCEPT");
    program
}

/// Runs the program with some arguments, in the repository root.
pub fn storescope(arguments: &[&str]) -> Output {
    storescope_in(super::root(), arguments)
}

/// Runs the program in `folder`. If an argument names a directory, the disk usage is stated.
pub fn storescope_in(folder: &Path, arguments: &[&str]) -> Output {
    let has_directory =
        (arguments.iter()).any(|word| !word.is_empty() && folder.join(word).is_dir());
    let mut arguments = arguments.to_vec();
    if has_directory {
        // The option must precede any `--` and `--with`, and should follow the command.
        let at = usize::from(!arguments[0].starts_with('-'));
        arguments.splice(at..at, fixtures::disk::USAGE_OPTION);
    }
    program()
        .current_dir(folder)
        .args(arguments)
        .output()
        .unwrap()
}

/// Returns the exit status. Panics if a signal ended the program.
pub fn exit_status(output: &Output) -> i32 {
    output.status.code().expect("an exit code, not a signal")
}

/// Returns the path, contents and modification time of every file under a directory.
pub fn files_below(folder: &Path) -> Vec<(PathBuf, Vec<u8>, SystemTime)> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            files.extend(files_below(&path));
        } else {
            let written = fs::metadata(&path).unwrap().modified().unwrap();
            files.push((path.clone(), fs::read(&path).unwrap(), written));
        }
    }
    files.sort();
    files
}

/// Packs a directory as `tar czf` does.
pub fn tar_gz(folder: &Path, name: &str) -> Vec<u8> {
    let gz = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    let mut tar = tar::Builder::new(gz);
    tar.append_dir_all(name, folder).unwrap();
    tar.into_inner().unwrap().finish().unwrap()
}

/// Holds a file's lock as a running broker does, for as long as the value lives.
#[cfg(target_os = "linux")]
pub fn hold_lock(path: &Path) -> fs::File {
    let file = fs::File::create(path).unwrap();
    rustix::fs::fcntl_lock(&file, rustix::fs::FlockOperation::LockExclusive).unwrap();
    file
}
