//! Reports a store whose repair has not finished.

use super::OpenedStore;
use storescope_bytes::store::Store;
use storescope_model::facts;
use storescope_model::{Finding, Severity, ids};

impl OpenedStore {
    /// Adds a finding if the files are only partly repaired. They can then look healthy, because
    /// the damage is no longer there to be seen. The repair itself reads them without this.
    pub(crate) fn report_unfinished_repair(&mut self) {
        if self.store.has_repair_mark() {
            let facts = facts! { mark = Store::REPAIR_MARK };
            let finding = Finding::new(ids::REPAIR_UNFINISHED, Severity::Error, None, facts);
            self.findings.push(finding);
        }
    }
}
