//! The capsule of a cluster: a .zip file whose only member has the comparison of the nodes as JSON.
//! It has no bytes of any store. A field that is added to the comparison needs `#[serde(default)]`.

use super::read_member;
use crate::cluster::shared::SharedCluster;
use crate::report::redact_comparison;
use serde::{Deserialize, Serialize};
use std::io::Write;
use storescope_bytes::store::Store;
use storescope_bytes::store::as_zip::write_zip;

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

/// Writes the capsule as a .zip file, or embedded in the single-file `page`.
pub fn write(
    mut cluster: SharedCluster,
    with_names: bool,
    page: Option<&str>,
    to: impl Write,
) -> Result<(), String> {
    if !with_names {
        redact_comparison(&mut cluster.comparison);
    }
    let stored = Stored {
        schema: SCHEMA.to_owned(),
        tool: storescope_model::tool::version().to_owned(),
        with_names,
        cluster,
    };
    let json = serde_json::to_vec(&stored).map_err(|error| error.to_string())?;
    let mut zip = Vec::new();
    write_zip(&[(FILE, &json)], &mut zip).map_err(|error| error.to_string())?;
    super::write_embedded(&zip, page, to)
}

/// Opens the cluster's capsule among the files of expanded archives, if there is one.
pub fn open(files: &Store) -> Option<Result<SharedCluster, String>> {
    let (path, file) = files.files().find(|(path, _)| path.name() == FILE)?;
    let bytes = read_member(file, path).map_err(|error| error.to_string());
    Some(bytes.and_then(|bytes| parse(&bytes).map_err(|why| format!("{path}: {why}"))))
}

fn parse(json: &[u8]) -> Result<SharedCluster, String> {
    let damaged = |error| format!("the capsule is damaged ({error}); copy it again");
    let head: Stored<serde::de::IgnoredAny> = serde_json::from_slice(json).map_err(damaged)?;
    if head.schema != SCHEMA {
        return Err(format!(
            "the capsule has format {} from storescope {}, but this version reads {SCHEMA}",
            head.schema, head.tool
        ));
    }
    let stored: Stored<SharedCluster> = serde_json::from_slice(json).map_err(damaged)?;
    Ok(stored.cluster)
}
