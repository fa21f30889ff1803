//! The capsule of a cluster: a .zip file whose only member has the comparison of the nodes as JSON.
//! It has no bytes of any store. A field that is added to the comparison needs `#[serde(default)]`.

use super::{names, read_member};
use crate::cluster::shared::SharedCluster;
use crate::report::{redact_comparison, restore_comparison};
use serde::{Deserialize, Serialize};
use std::io::Write;
use storescope_bytes::store::Store;
use storescope_bytes::store::as_zip::write_zip;
use storescope_model::evidence::aliases::Aliases;

const FILE: &str = "cluster-capsule.json";
const SCHEMA: &str = "storescope-cluster-capsule/1";

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Stored<C> {
    schema: String,
    /// The version of storescope that saved it.
    tool: String,
    with_names: bool,
    cluster: C,
}

/// Writes the capsule as a .zip file, or embedded in the single-file `page`. Returns the contents
/// of its names file, if it is redacted.
pub fn write(
    mut cluster: SharedCluster,
    with_names: bool,
    page: Option<&str>,
    to: impl Write,
) -> Result<Option<String>, String> {
    let table =
        (!with_names).then(|| redact_comparison(&mut cluster.comparison, &mut Aliases::default()));
    let stored = Stored {
        schema: SCHEMA.to_owned(),
        tool: storescope_model::tool::version().to_owned(),
        with_names,
        cluster,
    };
    let json = serde_json::to_vec(&stored).map_err(|error| error.to_string())?;
    let mut zip = Vec::new();
    write_zip(&[(FILE, &json)], &mut zip).map_err(|error| error.to_string())?;
    super::write_embedded(&zip, page, to)?;
    Ok(table.map(|table| names::file_contents(table, fingerprint(&json))))
}

/// The capsule has no creation time, so every copy of a result has the same names file.
fn fingerprint(json: &[u8]) -> String {
    names::fingerprint(0, json)
}

/// Opens the cluster's capsule among the files of expanded archives, if there is one. Its names
/// file, if it is among them, restores the names of the nodes and the logs.
pub fn open(files: &Store) -> Option<Result<SharedCluster, String>> {
    let (path, file) = files.files().find(|(path, _)| path.name() == FILE)?;
    let bytes = read_member(file, path).map_err(|error| error.to_string());
    Some(bytes.and_then(|bytes| parse(&bytes, files).map_err(|why| format!("{path}: {why}"))))
}

fn parse(json: &[u8], files: &Store) -> Result<SharedCluster, String> {
    let damaged = |error| format!("the capsule is damaged ({error}); copy it again");
    let head: Stored<serde::de::IgnoredAny> = serde_json::from_slice(json).map_err(damaged)?;
    if head.schema != SCHEMA {
        return Err(format!(
            "the capsule has format {} from storescope {}, but this version reads {SCHEMA}",
            head.schema, head.tool
        ));
    }
    let stored: Stored<SharedCluster> = serde_json::from_slice(json).map_err(damaged)?;
    let mut cluster = stored.cluster;
    if !stored.with_names {
        match names::find_table_by_fingerprint(files, &fingerprint(json)) {
            Ok(table) => restore_comparison(&mut cluster.comparison, &table),
            Err(warnings) => cluster.warnings = warnings,
        }
    }
    Ok(cluster)
}
