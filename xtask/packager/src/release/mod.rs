//! `cargo xtask release`: writes the programs, the container images, the page, the sources and
//! their checksums to `target/release-files/`.

mod image;
mod source;

use crate::{
    Result, platform::Platform, prerequisites, program, site, version, web_build, workspace,
};
use flate2::{Compression, write::GzEncoder};
use sha2::{Digest, Sha256};
use std::{
    fs,
    path::{Path, PathBuf},
};
use xtask::modules::{Profile, SINGLE_FILE};

/// The file that lists all other release files, in the format of `sha256sum`.
pub const CHECKSUMS: &str = "SHA256SUMS";

/// Returns the folder of the release files.
pub fn folder() -> Result<PathBuf> {
    Ok(workspace::target_dir()?.join("release-files"))
}

/// Returns what follows the version in the name of a platform's program.
pub fn program_ending(platform: Platform) -> String {
    format!("-{}{}", platform.name(), platform.program_suffix())
}

/// Returns what follows the version in the name of a platform's container image.
pub fn image_ending(platform: Platform) -> String {
    format!("-{}-image.tar", platform.name())
}

/// Returns the SHA-256 of `bytes` in hexadecimal.
pub fn sha256(bytes: &[u8]) -> String {
    let digest = Sha256::digest(bytes);
    digest.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Builds the release files and returns their paths. Without `platforms`, it builds for all that
/// this host can.
pub fn build(platforms: &[Platform]) -> Result<Vec<PathBuf>> {
    let platforms = match platforms {
        [] => Platform::buildable(),
        named => named.to_vec(),
    };
    if platforms.is_empty() {
        return Err(program::NO_PLATFORM.into());
    }
    // A missing tool is reported before the builds, which take many minutes.
    prerequisites::ensure_c_compiler()?;
    for platform in &platforms {
        platform.ensure_toolchain()?;
    }
    web_build::build(Profile::Release)?;
    let dist = web_build::folder();
    let mut programs = Vec::new();
    for platform in platforms {
        programs.push((platform, program::build_for(platform, &dist)?));
    }
    let version = version::build_version(workspace::root(), env!("CARGO_PKG_VERSION"));
    write(&programs, &dist, &version, &folder()?)
}

fn write(
    programs: &[(Platform, PathBuf)],
    dist: &Path,
    version: &str,
    folder: &Path,
) -> Result<Vec<PathBuf>> {
    site::recreate_dir(folder)?;
    let license = workspace::root().join("LICENSE");
    let mut files = Vec::new();
    let mut add = |ending: &str| {
        let file = folder.join(format!("storescope-{version}{ending}"));
        files.push(file.clone());
        file
    };
    for (platform, program) in programs {
        fs::copy(program, add(&program_ending(*platform)))?;
        if let Some(architecture) = platform.image_architecture() {
            let image = image::Image {
                program: &fs::read(program)?,
                license: &fs::read(&license)?,
                architecture,
                version,
            };
            fs::write(add(&image_ending(*platform)), image.archive()?)?;
        }
    }
    fs::write(add("-site.tar.gz"), site_archive(dist, &license)?)?;
    fs::copy(dist.join(SINGLE_FILE), add(".html"))?;
    fs::write(add("-source.tar.gz"), source::archive(version)?)?;

    let mut checksums = String::new();
    for file in &files {
        let name = file.strip_prefix(folder)?.display();
        checksums += &format!("{}  {name}\n", sha256(&fs::read(file)?));
    }
    fs::write(folder.join(CHECKSUMS), checksums)?;
    files.push(folder.join(CHECKSUMS));
    Ok(files)
}

fn site_archive(dist: &Path, license: &Path) -> Result<Vec<u8>> {
    let mut archive = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::best()));
    archive.mode(tar::HeaderMode::Deterministic);
    archive.append_dir_all("storescope", dist)?;
    archive.append_path_with_name(license, "storescope/LICENSE")?;
    Ok(archive.into_inner()?.finish()?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use flate2::read::GzDecoder;
    use std::{env, fs::File};

    #[test]
    fn the_release_has_the_programs_the_image_the_page_and_their_checksums() -> Result<()> {
        let scratch = env::temp_dir().join(format!("xtask-release-{}", std::process::id()));
        let [program, dist, out] = ["program", "dist", "out"].map(|name| scratch.join(name));
        fs::create_dir_all(dist.join("samples"))?;
        fs::write(dist.join("samples/a.store"), "sample")?;
        fs::write(dist.join(SINGLE_FILE), "page")?;
        fs::write(&program, "abc")?;
        let programs = [Platform::LinuxArm, Platform::Windows].map(|one| (one, program.clone()));
        let files = write(&programs, &dist, "1.2.3+abc", &out)?;

        assert_eq!(fs::read_to_string(&files[0])?, "abc");
        let mut entries = Vec::new();
        for entry in tar::Archive::new(GzDecoder::new(File::open(&files[3])?)).entries()? {
            entries.push(entry?.path()?.into_owned());
        }
        assert!(entries.contains(&"storescope/samples/a.store".into()));
        assert!(entries.contains(&"storescope/LICENSE".into()));
        let checksums = fs::read_to_string(out.join(CHECKSUMS))?;
        let sha256_of_abc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
        assert!(checksums.starts_with(&format!("{sha256_of_abc}  storescope-1.2.3+abc-")));
        let endings = checksums.lines().filter_map(|line| line.split_once("+abc"));
        assert_eq!(
            endings.map(|(_, ending)| ending).collect::<Vec<_>>(),
            [
                "-linux-aarch64",
                "-linux-aarch64-image.tar",
                "-windows-x86_64.exe",
                "-site.tar.gz",
                ".html",
                "-source.tar.gz"
            ]
        );
        Ok(fs::remove_dir_all(scratch)?)
    }
}
