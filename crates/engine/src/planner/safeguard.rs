//! The rule that every repair must pass before it enters a plan: it may delete or overwrite only
//! damaged bytes, what the startup would discard anyway, and data that can be rebuilt.
//!
//! A simulation cannot enforce that, because it misses nothing that the broker would not have read.
//! The rule therefore looks at the steps themselves.

use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::broker::{BrokerModel, Expendable, MessageTally, RecoveryOptions};
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::result::plan::Repair;
use storescope_model::{Finding, Location, Severity, ids};

/// Judges the repairs that are proposed for one store.
pub(super) struct Safeguard<'s> {
    pub broker: &'s dyn BrokerModel,
    pub store: &'s Store,
    pub options: &'s RecoveryOptions,
}

impl Safeguard<'_> {
    /// Returns those of `repairs` that pass the rule.
    pub fn admit(
        &self,
        repairs: impl IntoIterator<Item = Repair>,
    ) -> Result<Vec<Repair>, ReadError> {
        let mut admitted = Vec::new();
        for repair in repairs {
            if self.objection_to(&repair)?.is_none() {
                admitted.push(repair);
            }
        }
        Ok(admitted)
    }

    /// Returns a finding if `repair` breaks the rule. It says what the operator can do instead.
    pub(crate) fn objection_to(&self, repair: &Repair) -> Result<Option<Finding>, ReadError> {
        if let Some(finding) = self.broker.objection_to(self.store, self.options, repair)? {
            return Ok(Some(finding));
        }
        let mut moved = BTreeSet::new();
        for edit in &repair.edits {
            let (target, from) = match edit {
                Edit::Delete { path } | Edit::Create { path, .. } => (path, 0),
                Edit::Truncate { path, length } => (path, *length),
                Edit::Rename { path, to } => {
                    moved.insert(path);
                    (to, 0)
                }
                Edit::Write { path, .. }
                    if self.broker.is_expendable(path, repair) == Expendable::No =>
                {
                    (path, 0)
                }
                // The simulated startup reads back what is written into the broker's own files.
                Edit::Write { .. } | Edit::Set { .. } | Edit::Restore { .. } => continue,
            };
            let folder = self.store.only_folder(target);
            let file = self.store.get(target).map(|file| (target, file));
            let files = folder.files().chain(file);
            let files = files.filter(|(path, _)| !moved.contains(path));
            if let Some(messages) = self.irreplaceable_in(files, from, repair)? {
                return Ok(Some(obstacle_finding(target, messages)));
            }
            if self.has_unjudged_content(target, repair) {
                return Ok(Some(obstacle_finding(target, 0)));
            }
        }
        Ok(None)
    }

    /// Returns true if `target` is a folder with an entry that is a link or cannot be read, unless
    /// that entry leads to the broker's own files.
    fn has_unjudged_content(&self, target: &StorePath, repair: &Repair) -> bool {
        let leads_to_own_files = |entry: &StorePath| {
            let folder = self.store.only_folder(entry);
            let file = self.store.get(entry).map(|file| (entry, file));
            let mut files = folder.files().chain(file);
            files.any(|(path, _)| self.broker.is_expendable(path, repair) != Expendable::No)
        };
        self.store.is_dir(target)
            && !self
                .store
                .entries_with_hidden_content(target)
                .iter()
                .all(leads_to_own_files)
    }

    /// Returns the number of intact messages after the position `from` of `files`, or `None` if
    /// `repair` may remove all those bytes.
    fn irreplaceable_in<'f>(
        &self,
        files: impl Iterator<Item = (&'f StorePath, &'f Rc<dyn ReadAt>)>,
        from: u64,
        repair: &Repair,
    ) -> Result<Option<u64>, ReadError> {
        let (mut tally, mut has_foreign_data) = (MessageTally::default(), false);
        for (path, file) in files.filter(|(_, file)| from < file.size()) {
            let in_file = |error: ReadError| error.in_file(path.as_str());
            let expendable = self.broker.is_expendable(path, repair);
            if expendable == Expendable::Yes || end_of_data(&**file, from).map_err(in_file)? <= from
            {
                continue;
            }
            let count = || self.broker.count_intact_messages(&**file, path, from);
            tally.add(&**file, count).map_err(in_file)?;
            has_foreign_data |= expendable == Expendable::No;
        }
        Ok((has_foreign_data || tally.messages > 0).then_some(tally.messages))
    }
}

fn obstacle_finding(path: &StorePath, messages: u64) -> Finding {
    let id = match messages {
        0 if path.name().starts_with("._") => ids::MACOS_FILE,
        0 => ids::FOREIGN_DATA,
        _ => ids::MISPLACED_MESSAGES,
    };
    let facts = facts! { path = path, n = messages };
    Finding::new(id, Severity::Error, Some(Location::whole(path, 0)), facts)
}
