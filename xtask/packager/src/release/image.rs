//! Writes a container image with the static program, without a container engine.
//!
//! The archive is an OCI image layout. It also has the `manifest.json` that `docker load` needs.
//! It contains no times, so the same program gives the same digests.

use super::sha256;
use crate::Result;
use flate2::{Compression, write::GzEncoder};
use serde_json::{Value, json};
use std::{env, io, io::Write};
use tar::{Builder, EntryType, Header};

const INDEX_TYPE: &str = "application/vnd.oci.image.index.v1+json";
const MANIFEST_TYPE: &str = "application/vnd.oci.image.manifest.v1+json";
/// The user and group `nobody`. The image has no file that depends on them.
const DEFAULT_USER: &str = "65534:65534";

/// The contents of an image.
pub struct Image<'a> {
    pub program: &'a [u8],
    pub license: &'a [u8],
    /// The OCI name, such as `amd64`.
    pub architecture: &'a str,
    pub version: &'a str,
}

impl Image<'_> {
    /// Returns the image as a tar archive.
    pub fn archive(&self) -> Result<Vec<u8>> {
        let layer = self.layer()?;
        let config = self.config(&layer).to_string().into_bytes();
        let mut compressed = GzEncoder::new(Vec::new(), Compression::default());
        compressed.write_all(&layer)?;
        let layer = compressed.finish()?;
        let manifest = json!({
            "schemaVersion": 2,
            "mediaType": MANIFEST_TYPE,
            "config": descriptor("application/vnd.oci.image.config.v1+json", &config),
            "layers": [descriptor("application/vnd.oci.image.layer.v1.tar+gzip", &layer)],
        });
        let manifest = manifest.to_string().into_bytes();

        // A tag cannot contain a plus sign.
        let name = format!("storescope:{}", self.version.replace('+', "-"));
        let mut entry = descriptor(MANIFEST_TYPE, &manifest);
        entry["platform"] = json!({ "architecture": self.architecture, "os": "linux" });
        entry["annotations"] = json!({
            "org.opencontainers.image.ref.name": name,
            // Docker's containerd image store finds an image only by its fully qualified name.
            "io.containerd.image.name": format!("docker.io/library/{name}"),
        });
        let for_docker = json!([{
            "Config": blob_path(&config),
            "RepoTags": [name],
            "Layers": [blob_path(&layer)],
        }]);

        let mut archive = Builder::new(Vec::new());
        for (path, content) in [
            ("oci-layout", json!({ "imageLayoutVersion": "1.0.0" })),
            (
                "index.json",
                json!({ "schemaVersion": 2, "mediaType": INDEX_TYPE, "manifests": [entry] }),
            ),
            ("manifest.json", for_docker),
        ] {
            append(&mut archive, path, 0o644, content.to_string().as_bytes())?;
        }
        append(&mut archive, "blobs/", 0o755, &[])?;
        append(&mut archive, "blobs/sha256/", 0o755, &[])?;
        for blob in [manifest, config, layer] {
            append(&mut archive, &blob_path(&blob), 0o644, &blob)?;
        }
        Ok(archive.into_inner()?)
    }

    fn layer(&self) -> io::Result<Vec<u8>> {
        let mut layer = Builder::new(Vec::new());
        append(&mut layer, "storescope", 0o755, self.program)?;
        append(&mut layer, "LICENSE", 0o644, self.license)?;
        // The summaries of a large log go to a temporary file.
        append(&mut layer, "tmp/", 0o1777, &[])?;
        layer.into_inner()
    }

    fn config(&self, layer: &[u8]) -> Value {
        let mut labels = json!({
            "org.opencontainers.image.title": "storescope",
            "org.opencontainers.image.version": self.version,
            "org.opencontainers.image.licenses": "Apache-2.0",
        });
        if let (Ok(server), Ok(name)) =
            (env::var("GITHUB_SERVER_URL"), env::var("GITHUB_REPOSITORY"))
        {
            labels["org.opencontainers.image.source"] = format!("{server}/{name}").into();
        }
        json!({
            "architecture": self.architecture,
            "os": "linux",
            "config": {
                "User": DEFAULT_USER,
                "Entrypoint": ["/storescope"],
                // With this, `kubectl exec` finds the program by its name.
                "Env": ["PATH=/"],
                "WorkingDir": "/tmp",
                "Labels": labels,
            },
            "rootfs": { "type": "layers", "diff_ids": [format!("sha256:{}", sha256(layer))] },
        })
    }
}

fn descriptor(media_type: &str, blob: &[u8]) -> Value {
    let digest = format!("sha256:{}", sha256(blob));
    json!({ "mediaType": media_type, "digest": digest, "size": blob.len() })
}

fn blob_path(blob: &[u8]) -> String {
    format!("blobs/sha256/{}", sha256(blob))
}

/// Adds a file that root owns, or a folder if `path` ends in a slash.
pub(super) fn append(
    archive: &mut Builder<impl Write>,
    path: &str,
    mode: u32,
    bytes: &[u8],
) -> io::Result<()> {
    let mut header = Header::new_ustar();
    if path.ends_with('/') {
        header.set_entry_type(EntryType::Directory);
    }
    header.set_mode(mode);
    header.set_uid(0);
    header.set_gid(0);
    header.set_mtime(0);
    header.set_size(bytes.len() as u64);
    archive.append_data(&mut header, path, bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use flate2::read::GzDecoder;
    use std::{collections::BTreeMap, io::Read};

    /// Returns the mode and the content of each entry.
    fn entries(archive: &[u8]) -> Result<BTreeMap<String, (u32, Vec<u8>)>> {
        let mut entries = BTreeMap::new();
        for entry in tar::Archive::new(archive).entries()? {
            let (mut entry, mut bytes) = (entry?, Vec::new());
            entry.read_to_end(&mut bytes)?;
            let path = entry.path()?.display().to_string();
            entries.insert(path, (entry.header().mode()?, bytes));
        }
        Ok(entries)
    }

    #[test]
    fn the_digests_lead_to_a_program_that_any_user_can_run() -> Result<()> {
        let image = Image {
            program: b"program",
            license: b"license",
            architecture: "arm64",
            version: "1.2.3+abc",
        };
        let files = entries(&image.archive()?)?;
        let blob = |descriptor: &Value| {
            let digest = descriptor["digest"].as_str().unwrap_or_default();
            let (_, bytes) = &files[&format!("blobs/{}", digest.replace(':', "/"))];
            assert_eq!(digest, format!("sha256:{}", sha256(bytes)));
            assert_eq!(descriptor["size"], bytes.len());
            bytes.as_slice()
        };
        let index: Value = serde_json::from_slice(&files["index.json"].1)?;
        assert_eq!(index["mediaType"], INDEX_TYPE);
        assert_eq!(
            index["manifests"][0]["annotations"]["io.containerd.image.name"],
            "docker.io/library/storescope:1.2.3-abc"
        );
        let manifest: Value = serde_json::from_slice(blob(&index["manifests"][0]))?;
        let config: Value = serde_json::from_slice(blob(&manifest["config"]))?;
        let mut layer = Vec::new();
        GzDecoder::new(blob(&manifest["layers"][0])).read_to_end(&mut layer)?;

        let digest = format!("sha256:{}", sha256(&layer));
        assert_eq!(config["rootfs"]["diff_ids"], json!([digest]));
        assert_eq!(config["config"]["Entrypoint"], json!(["/storescope"]));
        let root = entries(&layer)?;
        assert_eq!(root["storescope"], (0o755, b"program".to_vec()));
        assert_eq!(root["tmp/"].0, 0o1777);
        Ok(())
    }
}
