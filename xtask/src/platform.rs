//! The systems and processors that the program is released for.

use crate::{Result, prerequisites};
use std::{env, path::PathBuf};

/// A system with a processor architecture.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Platform {
    LinuxX86,
    LinuxArm,
    Windows,
    MacArm,
    MacX86,
}

impl Platform {
    pub const ALL: [Self; 5] = [
        Self::LinuxX86,
        Self::LinuxArm,
        Self::Windows,
        Self::MacArm,
        Self::MacX86,
    ];

    /// Returns the platform of this host, if it is a released one.
    pub fn host() -> Option<Self> {
        let name = format!("{}-{}", env::consts::OS, env::consts::ARCH);
        Self::ALL.into_iter().find(|one| one.name() == name)
    }

    /// Returns the platforms that this host can build for, with its own first.
    pub fn buildable() -> Vec<Self> {
        match Self::host() {
            Some(Self::LinuxX86) => vec![Self::LinuxX86, Self::LinuxArm, Self::Windows],
            host => host.into_iter().collect(),
        }
    }

    /// Returns the name that options and release files use.
    pub fn name(self) -> &'static str {
        match self {
            Self::LinuxX86 => "linux-x86_64",
            Self::LinuxArm => "linux-aarch64",
            Self::Windows => "windows-x86_64",
            Self::MacArm => "macos-aarch64",
            Self::MacX86 => "macos-x86_64",
        }
    }

    /// Returns Rust's name for the platform.
    ///
    /// Linux uses glibc and not musl. A scan compares and copies a few bytes per message, and glibc
    /// uses vector instructions for that.
    pub fn target(self) -> &'static str {
        match self {
            Self::LinuxX86 => "x86_64-unknown-linux-gnu",
            Self::LinuxArm => "aarch64-unknown-linux-gnu",
            Self::Windows if cfg!(target_env = "msvc") => "x86_64-pc-windows-msvc",
            Self::Windows => "x86_64-pc-windows-gnu",
            Self::MacArm => "aarch64-apple-darwin",
            Self::MacX86 => "x86_64-apple-darwin",
        }
    }

    /// Returns the ending of a program's file name.
    pub fn program_suffix(self) -> &'static str {
        if self == Self::Windows { ".exe" } else { "" }
    }

    /// Returns the architecture's name in container images, which exist only for Linux.
    pub fn image_architecture(self) -> Option<&'static str> {
        match self {
            Self::LinuxX86 => Some("amd64"),
            Self::LinuxArm => Some("arm64"),
            Self::Windows | Self::MacArm | Self::MacX86 => None,
        }
    }

    /// Installs what a build for this platform needs. Returns the C cross compiler, which also
    /// links, or `None` for the host's own platform.
    pub fn ensure_toolchain(self) -> Result<Option<PathBuf>> {
        if !Self::buildable().contains(&self) {
            return Err(format!("this host cannot build for {}", self.name()).into());
        }
        prerequisites::ensure_target(self.target())?;
        let (compiler, packages): (_, &[_]) = match self {
            _ if Some(self) == Self::host() => return Ok(None),
            Self::Windows => ("x86_64-w64-mingw32-gcc", &["gcc-mingw-w64-x86-64-win32"]),
            _ => (
                "aarch64-linux-gnu-gcc",
                &["gcc-aarch64-linux-gnu", "libc6-dev-arm64-cross"],
            ),
        };
        prerequisites::ensure_program(compiler, packages).map(Some)
    }
}
