//! Reports the messages that a startup serves although their header, tag or key is damaged.

use crate::analysis::losses::contradictions::{self, Contradiction, Damage};
use crate::analysis::losses::tag_damage::TagDamage;
use crate::contents::running::BrokerStateAfterStartup;
use crate::format::layout::{FileRole, Layout};
use crate::options::Settings;
use crate::{ids, records, repairs};
use storescope_bytes::store::{ReadError, Store};
use storescope_model::Finding;
use storescope_model::broker::advisor::SimulatedStartup;
use storescope_model::result::plan::Repair;

#[derive(Default)]
pub(super) struct DamagedFields {
    pub findings: Vec<Finding>,
    pub repair: Option<Repair>,
}

impl DamagedFields {
    pub fn find(startup: &SimulatedStartup<'_>, settings: &Settings) -> Result<Self, ReadError> {
        let Some(memory) = (startup.started.memory).downcast_ref::<BrokerStateAfterStartup>()
        else {
            return Ok(Self::default());
        };
        let store = startup.edited;
        let remains = |found: &Contradiction| match &found.damage {
            Damage::Tag(TagDamage::InEntry { place, .. }) => store.get(&place.file).is_some(),
            _ => found.proven_field().is_some(),
        };
        let mut found = contradictions::find(&compared_files(startup), settings)?;
        found.retain(|it| it.offset < memory.log.max_offset() && remains(it));
        let edits = repairs::correct_fields(store, &found, settings.force_verify_prop_crc)?;
        Ok(Self {
            findings: contradictions::findings(&found).collect(),
            repair: (!edits.is_empty()).then(|| Repair::new(ids::REPAIR_FIELDS_CORRECTED, edits)),
        })
    }
}

/// Returns the repaired store without the log files that are not examined. It keeps the queues
/// and the index that a repair deletes, because their rebuilt entries would repeat the damage.
fn compared_files(startup: &SimulatedStartup<'_>) -> Store {
    let mut store = startup.edited.clone();
    for (_, path) in records::commit_log_files(startup.found) {
        if startup.examined.get(&path).is_none() {
            store.remove(&path);
        }
    }
    for (path, role) in Layout::of(startup.found).files() {
        if matches!(role, FileRole::Queue { .. } | FileRole::Index)
            && let (None, Some(file)) = (store.get(path), startup.found.get(path))
        {
            store.insert(path.clone(), file.clone());
        }
    }
    store
}
