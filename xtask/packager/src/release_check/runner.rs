//! Runs a released program on this host: directly, under qemu-user or Wine, or from its image.

use crate::prerequisites::{ensure_program, is_root};
use crate::{Result, platform::Platform, release, workspace};
use std::{
    ffi::OsString,
    fs,
    path::{Path, PathBuf},
    process::{Command, Output},
};

/// A user and a group that the image does not know.
const IMAGE_USER: &str = "54321:54321";

/// Rust's standard library imports this function from `bcryptprimitives.dll`, which Wine 8 lacks.
const WINE_DLL_SOURCE: &str = "\
unsigned char SystemFunction036(void *, unsigned long);
__declspec(dllexport) int ProcessPrng(void *to, unsigned long long length) {
    return SystemFunction036(to, length);
}
";

/// One way to run storescope.
pub struct Runner {
    pub name: String,
    /// The program's current folder.
    pub folder: PathBuf,
    /// The program to start, and the arguments that come before those of storescope.
    command: Vec<OsString>,
    /// The user that storescope runs as, if it is not this process's.
    user: Option<&'static str>,
}

impl Runner {
    /// Returns a runner for each of the release `files` that this host can run. Each has a folder
    /// in `work`.
    pub fn all(files: &[PathBuf], work: &Path) -> Result<Vec<Self>> {
        let find = |ending: String| {
            let mut files = files.iter();
            files.find(|file| file.to_string_lossy().ends_with(&ending))
        };
        let mut runners = Vec::new();
        for platform in Platform::buildable() {
            if let Some(program) = find(release::program_ending(platform)) {
                runners.push(Self::for_program(platform, program, work)?);
            }
        }
        if let Some(image) = Platform::host().and_then(|host| find(release::image_ending(host))) {
            runners.push(Self::for_image(image, work)?);
        }
        if runners.is_empty() {
            return Err("the release has no program that this host can run".into());
        }
        Ok(runners)
    }

    fn for_program(platform: Platform, program: &Path, work: &Path) -> Result<Self> {
        let folder = work.join(platform.name());
        fs::create_dir_all(&folder)?;
        let command = match platform {
            _ if Some(platform) == Platform::host() => vec![program.into()],
            Platform::Windows => wine_command(program, &work.join("wine"))?,
            _ => {
                let qemu = ensure_program("qemu-aarch64-static", &["qemu-user-static"])?;
                vec![qemu.into(), program.into()]
            }
        };
        Ok(Self {
            name: platform.name().to_owned(),
            folder,
            command,
            user: None,
        })
    }

    /// Unpacks the image, and runs its entry point with nothing but the image's own files.
    fn for_image(image: &Path, work: &Path) -> Result<Self> {
        let (layout, bundle) = (work.join("image-layout"), work.join("image"));
        tar::Archive::new(fs::File::open(image)?).unpack(&layout)?;
        let index: serde_json::Value =
            serde_json::from_slice(&fs::read(layout.join("index.json"))?)?;
        let name = &index["manifests"][0]["annotations"]["org.opencontainers.image.ref.name"];
        let name = name.as_str().ok_or("the image has no name")?;
        let mut umoci = Command::new(ensure_program("umoci", &["umoci"])?);
        umoci
            .current_dir(work)
            .args(["unpack", "--rootless", "--image"]);
        workspace::run(umoci.arg(format!("image-layout:{name}")).arg(&bundle))?;

        let config: serde_json::Value =
            serde_json::from_slice(&fs::read(bundle.join("config.json"))?)?;
        let entry_point = config["process"]["args"][0].as_str();
        let root = bundle.join("rootfs");
        let mut command = vec![ensure_program("unshare", &["util-linux"])?.into()];
        // Only root can become another user. Any other user needs a user namespace to change the
        // root.
        let user = is_root().then_some(IMAGE_USER);
        match user.and_then(|user| user.split_once(':')) {
            Some((user, group)) => {
                command.extend(["--setuid", user, "--setgid", group].map(Into::into))
            }
            None => command.push("--map-current-user".into()),
        }
        command.extend(["--root".into(), root.clone().into(), "--wd=/tmp".into()]);
        command.push(entry_point.ok_or("the image has no entry point")?.into());
        Ok(Self {
            name: "image".to_owned(),
            folder: root.join("tmp"),
            command,
            user,
        })
    }

    /// Gives `folder` to the user that the program runs as.
    pub fn give_access(&self, folder: &Path) -> Result<()> {
        match self.user {
            Some(user) => workspace::run(Command::new("chown").args(["-R", user]).arg(folder)),
            None => Ok(()),
        }
    }

    /// Runs storescope with `arguments`.
    pub fn run(&self, arguments: &[&str]) -> Result<Output> {
        let mut command = Command::new(&self.command[0]);
        command.args(&self.command[1..]).args(arguments);
        Ok(command.current_dir(&self.folder).output()?)
    }
}

/// Copies the program into `folder`, beside the library and the configuration that Wine needs.
fn wine_command(program: &Path, folder: &Path) -> Result<Vec<OsString>> {
    let wine = ensure_program("wine", &["wine", "wine64"])?;
    let compiler = Platform::Windows.ensure_toolchain()?;
    fs::create_dir_all(folder)?;
    let copy = folder.join("storescope.exe");
    fs::copy(program, &copy)?;
    fs::write(folder.join("random.c"), WINE_DLL_SOURCE)?;
    let mut compile = Command::new(compiler.ok_or("there is no compiler for Windows")?);
    compile.args([
        "-shared",
        "-o",
        "bcryptprimitives.dll",
        "random.c",
        "-ladvapi32",
    ]);
    workspace::run(compile.current_dir(folder))?;

    let mut prefix = OsString::from("WINEPREFIX=");
    prefix.push(folder.join("prefix"));
    // Wine would otherwise offer to download its .NET and HTML engines.
    let settings = ["env", "WINEDEBUG=-all", "WINEDLLOVERRIDES=mscoree,mshtml="];
    let mut command = Vec::from(settings.map(OsString::from));
    command.extend([prefix, wine.into(), copy.into()]);
    Ok(command)
}
