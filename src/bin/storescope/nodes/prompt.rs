//! Notices that ssh is asking the user something, and restores the terminal if it is killed.

/// Returns true if this process or a descendant has opened the terminal, as ssh does only for a
/// prompt.
#[cfg(target_os = "linux")]
pub fn is_prompting(process: u32) -> bool {
    use std::fs;
    // A process that has ended, or that belongs to another user, shows nothing.
    let Ok(files) = fs::read_dir(format!("/proc/{process}/fd")) else {
        return false;
    };
    let mut targets = files.flatten().flat_map(|file| fs::read_link(file.path()));
    let children = || fs::read_to_string(format!("/proc/{process}/task/{process}/children"));
    targets.any(|target| target.as_os_str() == TERMINAL)
        || children().is_ok_and(|ids| ids.split(' ').flat_map(str::parse).any(is_prompting))
}

/// Other systems do not show that. A user at a terminal can end the wait.
#[cfg(not(target_os = "linux"))]
pub fn is_prompting(_process: u32) -> bool {
    std::io::IsTerminal::is_terminal(&std::io::stdin())
}

#[cfg(unix)]
const TERMINAL: &str = "/dev/tty";

/// The settings of the terminal, if there is one. A password prompt turns its echo off.
pub struct TerminalSettings {
    #[cfg(unix)]
    saved: Option<(std::fs::File, rustix::termios::Termios)>,
}

#[cfg(unix)]
impl TerminalSettings {
    pub fn save() -> Self {
        let saved = match std::fs::File::open(TERMINAL) {
            Ok(file) => rustix::termios::tcgetattr(&file).ok().map(|it| (file, it)),
            Err(_no_terminal) => None,
        };
        Self { saved }
    }

    pub fn restore(&self) -> std::io::Result<()> {
        use rustix::termios::{OptionalActions, tcgetattr, tcsetattr};
        // A needless change would stop a job that runs in the background.
        if let Some((file, saved)) = &self.saved
            && tcgetattr(file)?.local_modes != saved.local_modes
        {
            tcsetattr(file, OptionalActions::Now, saved)?;
        }
        Ok(())
    }
}

#[cfg(not(unix))]
impl TerminalSettings {
    pub fn save() -> Self {
        Self {}
    }

    pub fn restore(&self) -> std::io::Result<()> {
        Ok(())
    }
}
