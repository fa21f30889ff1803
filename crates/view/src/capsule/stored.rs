//! Serializes the evidence (the analysis results) for a capsule, and migrates evidence from older
//! capsules to the current version.
//!
//! The evidence is MessagePack with named fields.
//! `crates/engine/src/tests/capsule/evidence-schema.txt` lists every field of the current version
//! with its type, and a test fails unless exactly these are written. A new field needs
//! `#[serde(default)]` and a run with `UPDATE_SCHEMA=1`. Any other change needs a migration at the
//! end of [`MIGRATIONS`], which also raises [`VERSION`].

use rmpv::Value;
use serde::de::DeserializeOwned;
use serde_transcode::Transcoder;
use storescope_model::evidence::Evidence;
use storescope_model::{Finding, unstated};

/// The migration at index `n` turns version `n + 1` into version `n + 2`.
const MIGRATIONS: [Migration; 3] = [
    drop_fake_clean_shutdown_plans,
    state_scopes_of_findings,
    count_hidden_records_as_losses,
];

type Migration = fn(&mut Value) -> Result<(), EvidenceError>;

pub(super) const VERSION: usize = MIGRATIONS.len().saturating_add(1);

/// The reason why stored evidence cannot be read.
#[derive(Debug, thiserror::Error)]
pub(super) enum EvidenceError {
    #[error(
        "its evidence has version {0}, and this storescope reads versions up to {VERSION}; use a newer storescope"
    )]
    UnknownVersion(usize),
    #[error("the capsule is damaged: {0}")]
    Encoding(#[from] rmpv::decode::Error),
    #[error("the capsule is damaged: {0}")]
    Migration(#[from] rmpv::encode::Error),
    #[error("the capsule is damaged: {0}")]
    Fields(#[from] serde_json::Error),
    #[error("the capsule is damaged: {0}")]
    Finding(#[from] rmp_serde::encode::Error),
}

/// Serializes analysis results as MessagePack, in the current format version.
pub(super) fn encode(evidence: &Evidence) -> Result<Vec<u8>, rmp_serde::encode::Error> {
    rmp_serde::to_vec_named(evidence)
}

/// Deserializes analysis results that were stored in format `version`, and migrates them if that
/// version is an older one.
pub(super) fn decode(mut bytes: &[u8], version: usize) -> Result<Evidence, EvidenceError> {
    let migrations = version
        .checked_sub(1)
        .and_then(|done| MIGRATIONS.get(done..))
        .ok_or(EvidenceError::UnknownVersion(version))?;
    if migrations.is_empty() {
        return Ok(deserialize(bytes)?);
    }
    let mut value = rmpv::decode::read_value_with_max_depth(&mut bytes, MAX_DEPTH)?;
    for migrate in migrations {
        migrate(&mut value)?;
    }
    from_value(&value)
}

fn from_value<T: DeserializeOwned>(value: &Value) -> Result<T, EvidenceError> {
    let mut bytes = Vec::new();
    rmpv::encode::write_value(&mut bytes, value)?;
    Ok(deserialize(&bytes)?)
}

/// Decodes MessagePack by way of JSON. The program has a JSON decoder for these types anyway, and a
/// second decoder would make the page's worker a sixth larger.
fn deserialize<T: DeserializeOwned>(bytes: &[u8]) -> serde_json::Result<T> {
    let mut decoder = rmp_serde::Deserializer::from_read_ref(bytes);
    decoder.set_max_depth(MAX_DEPTH);
    let json = serde_json::to_string(&Transcoder::new(&mut decoder))?;
    serde_json::from_str(&json)
}

/// The nesting limit for decoding MessagePack, so that a hostile file cannot exhaust the stack.
/// Real analysis results are far less nested.
const MAX_DEPTH: usize = 128;

fn field_of_map<'v>(map: &'v Value, name: &str) -> Option<&'v Value> {
    let mut fields = map.as_map()?.iter();
    fields.find_map(|(key, value)| (key.as_str() == Some(name)).then_some(value))
}

fn field_of_map_mut<'v>(map: &'v mut Value, name: &str) -> Option<&'v mut Value> {
    let Value::Map(fields) = map else {
        return None;
    };
    let mut fields = fields.iter_mut();
    fields.find_map(|(key, value)| (key.as_str() == Some(name)).then_some(value))
}

fn plans_of(evidence: &mut Value) -> Option<&mut Vec<Value>> {
    match field_of_map_mut(evidence, "plans")? {
        Value::Array(plans) => Some(plans),
        _ => None,
    }
}

/// Removes the repair plans that fake a clean shutdown of Kafka. Format version 1 could contain
/// them. They are unsafe, because retention deletes live data after such a repair.
fn drop_fake_clean_shutdown_plans(evidence: &mut Value) -> Result<(), EvidenceError> {
    let is_withdrawn = |remedy: &Value| {
        let id = field_of_map(remedy, "id").and_then(Value::as_str);
        matches!(id, Some("flag-there" | "stopped-there"))
    };
    if let Some(plans) = plans_of(evidence) {
        plans.retain(|plan| {
            let remedies = field_of_map(plan, "remedies").and_then(Value::as_array);
            !remedies.into_iter().flatten().any(is_withdrawn)
        });
    }
    Ok(())
}

/// Gives each finding in `value` the scopes and the marks that version 2 kept among its facts.
fn state_scopes_of_findings(value: &mut Value) -> Result<(), EvidenceError> {
    let has_field = |name| field_of_map(value, name).is_some();
    if ["id", "severity", "facts", "decisive"]
        .into_iter()
        .all(has_field)
    {
        let mut finding: Finding = from_value(value)?;
        finding.scopes = unstated::scopes_of(&finding);
        finding.marks = unstated::marks_of(&finding);
        *value = rmpv::decode::read_value(&mut rmp_serde::to_vec_named(&finding)?.as_slice())?;
        return Ok(());
    }
    match value {
        Value::Array(items) => items.iter_mut().try_for_each(state_scopes_of_findings),
        Value::Map(fields) => fields
            .iter_mut()
            .try_for_each(|(_, field)| state_scopes_of_findings(field)),
        _ => Ok(()),
    }
}

/// Adds the records that a destroyed commit marker hides to each plan's losses. Version 3 counted
/// them only among the side effects.
fn count_hidden_records_as_losses(evidence: &mut Value) -> Result<(), EvidenceError> {
    let plans = plans_of(evidence).into_iter().flatten();
    for expected in plans.filter_map(|plan| field_of_map_mut(plan, "expect")) {
        let effects = field_of_map(expected, "effects");
        let hidden = effects.and_then(|effects| field_of_map(effects, "committedHidden")?.as_u64());
        let Some((hidden, losses)) = hidden.zip(field_of_map_mut(expected, "losses")) else {
            continue;
        };
        for name in ["unreachable", "readable"] {
            if let Some(count) = field_of_map_mut(losses, name) {
                *count = count.as_u64().unwrap_or(0).saturating_add(hidden).into();
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::result::effects::StartupSideEffects;
    use storescope_model::result::losses::LossCount;
    use storescope_model::result::plan::ExpectedPlanResult;

    #[test]
    fn a_plan_of_version_3_keeps_its_total_of_lost_records() {
        let stored = ExpectedPlanResult {
            losses: Some(LossCount {
                gone: 110,
                ..LossCount::default()
            }),
            effects: Some(StartupSideEffects {
                committed_hidden: 8,
                ..StartupSideEffects::default()
            }),
            ..ExpectedPlanResult::default()
        };
        let evidence = serde_json::json!({ "plans": [{ "expect": stored }] });
        let bytes = rmp_serde::to_vec_named(&evidence).unwrap();
        let mut evidence = rmpv::decode::read_value(&mut bytes.as_slice()).unwrap();
        count_hidden_records_as_losses(&mut evidence).unwrap();
        let plan = &plans_of(&mut evidence).unwrap()[0];
        let migrated: ExpectedPlanResult =
            from_value(field_of_map(plan, "expect").unwrap()).unwrap();
        assert_eq!(migrated.user_lost(), Some(118));
    }
}
