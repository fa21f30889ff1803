//! The shifted wall clock of a broker, which `clock.c` applies.
//!
//! A life begins in the past and ends in the present, so that other trials can continue it on the
//! real clock. The kernel stamps files with the real time, and [`Clock::restamp`] corrects them.

use crate::{
    Result,
    live::{cluster::Cluster, files, java},
    prerequisites,
};
use std::{
    fs::{self, File},
    io::Write,
    path::{Path, PathBuf},
    process::Command,
    time::{Duration, SystemTime, UNIX_EPOCH},
};

pub const HOUR: u64 = 3600;

pub struct Clock {
    file: PathBuf,
    library: PathBuf,
    /// The clock is this many seconds before the real time.
    lag: u64,
    /// A file time after this one comes from the kernel. Every shifted time is earlier.
    created: SystemTime,
}

impl Clock {
    /// Compiles the library into `folder`, and sets the clock back by `lag` seconds.
    pub fn new(folder: &Path, lag: u64) -> Result<Self> {
        let library = folder.join("clock.so");
        files::output_of(
            Command::new(prerequisites::ensure_program("cc", &["gcc", "libc6-dev"])?)
                .args([
                    "-shared", "-fPIC", "-O2", "-Wall", "-Wextra", "-Werror", "-o",
                ])
                .args([&library, &java::sources().join("clock.c")])
                .arg("-ldl"),
        )?;
        let mut clock = Self {
            file: folder.join("clock"),
            library,
            lag,
            // The kernel's clock for files is coarser than the wall clock.
            created: SystemTime::now() - Duration::from_secs(1),
        };
        clock.set_lag(lag)?;
        Ok(clock)
    }

    /// Makes every later process of the cluster use this clock.
    pub fn install(&self, cluster: &mut Cluster) {
        cluster.set_variable("LD_PRELOAD", &self.library);
        cluster.set_variable("LIVE_CLOCK", &self.file);
        cluster.set_variable("TZ", "UTC");
    }

    pub fn lag(&self) -> u64 {
        self.lag
    }

    pub fn set_lag(&mut self, lag: u64) -> Result<()> {
        self.lag = lag;
        // Running processes have mapped the file, so it must not be truncated.
        let mut options = File::options();
        options.write(true).create(true).truncate(false);
        let shift = -i64::try_from(lag)?;
        Ok(options.open(&self.file)?.write_all(&shift.to_ne_bytes())?)
    }

    /// Returns the shifted time since the Unix epoch.
    pub fn now(&self) -> Result<Duration> {
        Ok(real_time()? - Duration::from_secs(self.lag))
    }

    /// Shifts the time of everything at or below `path` that was written since the last call.
    pub fn restamp(&self, path: &Path) -> Result<()> {
        let metadata = path.metadata()?;
        if metadata.is_dir() {
            for entry in fs::read_dir(path)? {
                self.restamp(&entry?.path())?;
            }
        }
        let modified = metadata.modified()?;
        if modified > self.created {
            File::open(path)?.set_modified(modified - Duration::from_secs(self.lag))?;
        }
        Ok(())
    }
}

pub fn real_time() -> Result<Duration> {
    Ok(SystemTime::now().duration_since(UNIX_EPOCH)?)
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    #[test]
    fn a_process_and_its_files_get_the_shifted_time() -> Result<()> {
        let folder = std::env::temp_dir().join(format!("live-clock-{}", std::process::id()));
        files::recreate(&folder)?;
        let mut clock = Clock::new(&folder, 48 * HOUR)?;
        let mut date = Command::new("date");
        date.env("LD_PRELOAD", &clock.library);
        let printed = files::output_of(date.env("LIVE_CLOCK", &clock.file).arg("+%s"))?;
        let then = clock.now()?.as_secs();
        assert!(then.abs_diff(printed.trim().parse()?) < 60);

        let file = folder.join("written");
        fs::write(&file, "")?;
        clock.restamp(&file)?;
        clock.set_lag(24 * HOUR)?;
        clock.restamp(&file)?;
        assert!(then.abs_diff(files::modified_millis(&file)? / 1000) < 60);
        files::remove(&folder)
    }
}
