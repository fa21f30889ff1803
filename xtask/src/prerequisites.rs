//! Installs the tools that a fresh machine may lack. Each `ensure_…` function checks for its tool,
//! installs it if it can, and otherwise returns a one-line error that says what to install.

use crate::{Result, modules, workspace};
use std::{env, fs, path::PathBuf, process::Command};

/// Installs the wasm target. `rust-toolchain.toml` lists it too, but rustup ignores that if
/// automatic installation is off.
pub fn ensure_wasm_target() -> Result<()> {
    ensure_target(modules::TARGET)
}

/// Installs the Rust standard library for `target` if it is missing.
pub fn ensure_target(target: &str) -> Result<()> {
    if modules::has_target(workspace::root(), target) {
        return Ok(());
    }
    workspace::run(Command::new("rustup").args(["target", "add", target]))
        .map_err(|error| format!("{error}; run `rustup target add {target}` and try again"))?;
    Ok(())
}

/// Checks that C code compiles. The program's allocator and its CRC-32 are C libraries.
pub fn ensure_c_compiler() -> Result<()> {
    let folder = workspace::target_dir()?.join("c-compiler-check");
    fs::create_dir_all(&folder)?;
    let source = folder.join("check.c");
    fs::write(&source, "#include <stdlib.h>\n")?;
    let mut rustc = Command::new(env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
    let host = String::from_utf8(rustc.args(["--print", "host-tuple"]).output()?.stdout)?;
    cc::Build::new()
        .host(host.trim())
        .target(host.trim())
        .opt_level(0)
        .cargo_metadata(false)
        .cargo_warnings(false)
        .out_dir(&folder)
        .file(source)
        .try_compile_intermediates()
        .map_err(|_| format!("no working C compiler was found: {C_COMPILER_HINT}"))?;
    Ok(())
}

const C_COMPILER_HINT: &str = if cfg!(windows) {
    "install the Visual Studio C++ Build Tools"
} else if cfg!(target_os = "macos") {
    "run `xcode-select --install`"
} else {
    "run `apt-get install gcc libc6-dev` or `dnf install gcc`, or name one in $CC"
};

/// Installs a rustup component, such as `rustfmt`, unless its Cargo subcommand, such as `fmt`,
/// already works.
pub fn ensure_component(component: &str, subcommand: &str) -> Result<()> {
    if workspace::succeeds(workspace::cargo()?.args([subcommand, "--version"])) {
        return Ok(());
    }
    workspace::run(Command::new("rustup").args(["component", "add", component]))
        .map_err(|error| format!("{error}; please install {component}"))?;
    Ok(())
}

/// Installs a JDK and Maven if they are missing and the system allows it.
pub fn ensure_java() -> Result<()> {
    let present = || find_on_path(&["javac"]).is_some() && find_on_path(&["mvn"]).is_some();
    if !present() && is_root() && find_on_path(&["apt-get"]).is_some() {
        apt_get(&["update"])?;
        install(&["default-jdk-headless", "maven"])?;
    }
    if present() {
        return Ok(());
    }
    Err("please install a JDK (17 or later) and Maven".into())
}

/// Installs Python with its module `venv` if that is missing and the system allows it.
pub fn ensure_python() -> Result<()> {
    let check = "import ensurepip, sys; assert sys.version_info >= (3, 11)";
    let present = || workspace::succeeds(Command::new("python3").args(["-c", check]));
    if !present() && is_root() && find_on_path(&["apt-get"]).is_some() {
        apt_get(&["update"])?;
        install(&["python3-venv"])?;
    }
    if present() {
        return Ok(());
    }
    Err("please install Python (3.11 or later) with its module venv".into())
}

/// Returns a program from the `PATH`. If it is missing, this installs the Debian `packages` where
/// the system allows it.
pub fn ensure_program(program: &str, packages: &[&str]) -> Result<PathBuf> {
    if find_on_path(&[program]).is_none() && is_root() && find_on_path(&["apt-get"]).is_some() {
        apt_get(&["update"])?;
        install(packages)?;
    }
    find_on_path(&[program]).ok_or_else(|| {
        let packages = packages.join(" ");
        format!("{program} is missing: install it, as with `apt-get install {packages}`").into()
    })
}

/// The paths of Chromium or Chrome, and of the chromedriver that controls it.
pub struct Browser {
    pub chrome: PathBuf,
    pub chromedriver: PathBuf,
}

/// The Debian package of a Chromium without a user interface, which starts faster. Not every system
/// has it.
const HEADLESS_PACKAGE: &str = "chromium-headless-shell";
/// The executable of that package. Debian's command is a wrapper script, and killing the script
/// would leave the browser running.
const HEADLESS_EXECUTABLE: &str = "/usr/lib/chromium/chromium-headless-shell";

/// Returns Chromium and chromedriver, and installs them first if they are missing and the system
/// allows it.
pub fn ensure_browser() -> Result<Browser> {
    if let Some(browser) = find_browser()? {
        return Ok(browser);
    }
    if is_root() && find_on_path(&["apt-get"]).is_some() {
        apt_get(&["update"])?;
        install(&["chromium", "chromium-driver"])?;
        // Installing it at the same time gives it the driver's version.
        let _ = install(&[HEADLESS_PACKAGE]);
    }
    find_browser()?.ok_or_else(|| {
        "the browser tests need chromium (or chrome) and chromedriver: please install both, \
         or name them in $CHROME and $CHROMEDRIVER"
            .into()
    })
}

/// Returns Firefox, in which the main path of the page is tested too.
pub fn ensure_firefox() -> Result<PathBuf> {
    let find = || named_or_on_path("FIREFOX", &["firefox-esr", "firefox"]);
    if find()?.is_none() && is_root() && find_on_path(&["apt-get"]).is_some() {
        apt_get(&["update"])?;
        install(&["firefox-esr"])?;
    }
    find()?.ok_or_else(|| {
        "the browser tests need Firefox: please install it, or name it in $FIREFOX".into()
    })
}

fn find_browser() -> Result<Option<Browser>> {
    let chrome = named_or_on_path(
        "CHROME",
        &[HEADLESS_EXECUTABLE, "chromium", "google-chrome", "chrome"],
    )?;
    let chromedriver = named_or_on_path("CHROMEDRIVER", &["chromedriver"])?;
    Ok(chrome
        .zip(chromedriver)
        .map(|(chrome, chromedriver)| Browser {
            chrome,
            chromedriver,
        }))
}

/// Returns the program that `variable` names, or else the first of `programs` on the `PATH`. A
/// variable that names a missing program is an error, because falling back to another program would
/// hide the mistake.
fn named_or_on_path(variable: &str, programs: &[&str]) -> Result<Option<PathBuf>> {
    let Some(value) = env::var_os(variable).filter(|value| !value.is_empty()) else {
        return Ok(find_on_path(programs));
    };
    let named = PathBuf::from(value);
    // A bare name is looked up as a shell would.
    let found = match named.to_str() {
        Some(name) if named.components().count() == 1 => find_on_path(&[name]),
        _ => named.is_file().then(|| named.clone()),
    };
    match found {
        Some(program) => Ok(Some(program)),
        None => Err(format!(
            "${variable} names {}, which does not exist",
            named.display()
        )
        .into()),
    }
}

/// Returns the first of `programs` that exists on the `PATH`. An absolute path is used as it is.
fn find_on_path(programs: &[&str]) -> Option<PathBuf> {
    let path = env::var_os("PATH")?;
    programs.iter().find_map(|program| {
        let file_name = format!("{program}{}", env::consts::EXE_SUFFIX);
        env::split_paths(&path)
            .map(|dir| dir.join(&file_name))
            .find(|file| file.is_file())
    })
}

/// Returns true if this process runs as root.
pub fn is_root() -> bool {
    let id = Command::new("id").arg("-u").output();
    id.is_ok_and(|output| output.stdout.trim_ascii() == b"0")
}

fn install(packages: &[&str]) -> Result<()> {
    apt_get(&[&["install", "-y", "--no-install-recommends"], packages].concat())
}

fn apt_get(arguments: &[&str]) -> Result<()> {
    let mut apt_get = Command::new("apt-get");
    apt_get
        .env("DEBIAN_FRONTEND", "noninteractive")
        // Only one installation can run at a time.
        .args(["-o", "DPkg::Lock::Timeout=600"])
        .args(arguments);
    workspace::run(&mut apt_get)
}
