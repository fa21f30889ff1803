//! Keeps folders on loop-mounted ext4 images, so that a recording can end in a power failure.
//!
//! An image holds only what the file system has written to its device. A copy of it therefore
//! lacks the page cache, as a disk does after a power failure.

use super::{files, sandbox::Holder};
use crate::Result;
use std::{
    fs::{self, File},
    path::{Path, PathBuf},
    process::Command,
};

/// The image is sparse. It is this large so that no broker finds its disk full.
const IMAGE_BYTES: u64 = 4 << 30;
const NEEDS: &str = "power failures need root, loop devices and mkfs.ext4; \
                     `--power-failures off` runs without them";

/// Images that are mounted in a private mount namespace. When this value is dropped, the namespace
/// ends, and the kernel unmounts them and detaches their loop devices.
pub struct Disks {
    holder: Holder,
}

impl Disks {
    /// Mounts a new, empty file system on each of the folders.
    pub fn create(folders: &[PathBuf]) -> Result<Self> {
        for folder in folders {
            File::create(image_of(folder))?.set_len(IMAGE_BYTES)?;
            let lazy = "lazy_itable_init=1,lazy_journal_init=1";
            let mut format = Command::new("mkfs.ext4");
            format.args(["-q", "-E", lazy]).arg(image_of(folder));
            files::output_of(&mut format).map_err(|error| format!("{error}; {NEEDS}"))?;
        }
        let disks = Self::mount(folders)?;
        for folder in folders {
            fs::remove_dir(disks.reach(folder).join("lost+found"))?;
        }
        Ok(disks)
    }

    fn mount(folders: &[PathBuf]) -> Result<Self> {
        folders.iter().try_for_each(fs::create_dir_all)?;
        let script = r#"for folder; do
                mount -t ext4 -o loop,noinit_itable "$folder.img" "$folder" || exit
            done; echo ready; exec cat"#;
        let mut command = Command::new("unshare");
        command.args(["--mount", "--propagation=private", "sh", "-c", script, "sh"]);
        let holder = Holder::start(command.args(folders), NEEDS)?;
        Ok(Self { holder })
    }

    pub fn namespace(&self) -> PathBuf {
        format!("/proc/{}/ns/mnt", self.holder.id()).into()
    }

    /// Returns the name by which this process reaches an absolute path in the namespace.
    pub fn reach(&self, path: &Path) -> PathBuf {
        format!("/proc/{}/root{}", self.holder.id(), path.display()).into()
    }

    /// Writes the page cache to the image, as the kernel does with pages that are 30 s old.
    pub fn write_back(&self, folder: &Path) -> Result<()> {
        files::output_of(Command::new("sync").arg("-f").arg(self.reach(folder))).map(drop)
    }

    /// Copies the image of a folder whose broker has just been killed. [`Self::unpack`] opens it.
    pub fn cut_power(folder: &Path) -> Result<()> {
        Self::copy_image(folder, &after_power_failure(folder))
    }

    /// Copies the image of a folder to which nothing writes. [`Self::extract`] makes `to` of it.
    pub fn copy_image(folder: &Path, to: &Path) -> Result<()> {
        let image = image_of(folder);
        for _ in 0..20 {
            let before = image.metadata()?.modified()?;
            let mut copy = Command::new("cp");
            copy.arg("--sparse=always").arg(&image);
            files::output_of(copy.arg(image_of(to)))?;
            // A copy that overlaps a journal commit is not the state of any one moment.
            if image.metadata()?.modified()? == before {
                return Ok(());
            }
        }
        Err(format!("{} does not stop changing", image.display()).into())
    }

    /// Replaces the image of a folder with plain files: those that the killed broker left, and in
    /// [`after_power_failure`] those that the copy of the image has after its journal is replayed.
    pub fn unpack(&self, folder: &Path) -> Result<()> {
        Self::extract(&after_power_failure(folder))?;
        self.replace_image(folder)
    }

    /// Replays the journal of a copied image, and replaces the image with its files.
    pub fn extract(folder: &Path) -> Result<()> {
        Self::mount(&[folder.to_owned()])?.replace_image(folder)
    }

    /// Deletes the image of a folder. Its space is freed when it is unmounted.
    pub fn discard(folder: &Path) -> Result<()> {
        Ok(fs::remove_file(image_of(folder))?)
    }

    fn replace_image(&self, folder: &Path) -> Result<()> {
        files::copy_contents(&self.reach(folder), folder)?;
        Self::discard(folder)
    }
}

/// Returns the folder that has the files of `folder` as a power failure left them.
pub fn after_power_failure(folder: &Path) -> PathBuf {
    with_suffix(folder, "-power-failure")
}

fn image_of(folder: &Path) -> PathBuf {
    with_suffix(folder, ".img")
}

fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    name.into()
}
