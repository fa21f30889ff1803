//! A way to start a broker on a copy of its store, and what comes of it. Not here: how it is found.

use super::advice::Action;
use super::edit::Edit;
use super::effects::Effects;
use super::finding::Finding;
use super::losses::{Loss, LossCount};
use super::trace::LogLine;
use crate::store::StorePath;
use serde::{Deserialize, Serialize};

/// One thing that may be done to a copy of a store before a start, alone or together with others.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remedy {
    /// Its words are `remedy.<id>` in [`crate::language`].
    pub id: String,
    pub edits: Vec<Edit>,
    /// Damaged messages that it makes whole.
    pub restores: u64,
}

impl Remedy {
    pub fn new(id: &str, edits: Vec<Edit>) -> Self {
        Self {
            id: id.to_owned(),
            edits,
            restores: 0,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Plan {
    /// In this order; none for a start as it is.
    pub remedies: Vec<Remedy>,
    pub expect: Expected,
    /// What is wrong with a broker that has its store loaded: `lacks.<id>` says what comes of it. The id is that of the remedy, or
    /// [`NEVER_READY`].
    pub lacks: Option<String>,
    /// Where the release is only narrowed: others that the files allow, under which it loses more, and how many; `None` where the broker
    /// does not start.
    pub elsewhere: Vec<(String, Option<u64>)>,
    /// What the broker then writes into its log, the loudest.
    pub log: Vec<LogLine>,
    /// Conditions and side effects that a count cannot express, such as what must be true of the other replicas.
    #[serde(default)]
    pub notes: Vec<Finding>,
    #[serde(default)]
    pub prerequisite: Option<Prerequisite>,
    /// Settings that keep retention from deleting files soon after startup.
    #[serde(default)]
    pub retention: Vec<(String, String)>,
    /// Every setting that must point into the copy, with its path below the copy.
    #[serde(default)]
    pub paths: Vec<(String, StorePath)>,
    /// The first lost row of each fate, which locates the cause. Only the plan without repairs has them.
    #[serde(default)]
    pub first_losses: Vec<Loss>,
}

/// Something that the operator should do and that no edit of a copy can do.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Prerequisite {
    /// [`Action::Start`] if it does not have to delay the startup.
    pub action: Action,
    pub finding: Finding,
}

impl Prerequisite {
    /// Returns the first row of `table` for which one of `findings` is a warning or an error.
    pub(crate) fn first<'f>(
        table: &[(&str, Action)],
        findings: impl Iterator<Item = &'f Finding> + Clone,
    ) -> Option<Self> {
        table.iter().find_map(|(id, action)| {
            let mut findings = findings.clone();
            let finding = findings
                .find(|finding| finding.id == *id && finding.severity < super::Severity::Info)?;
            Some(Self {
                action: *action,
                finding: finding.clone(),
            })
        })
    }
}

/// Its start waits for ever behind a `load()` that came back.
pub const NEVER_READY: &str = "ready";

impl Plan {
    pub fn steps(&self) -> impl Iterator<Item = &Edit> {
        self.remedies.iter().flat_map(|remedy| &remedy.edits)
    }

    /// To start the store as it is.
    pub fn is_as_it_is(&self) -> bool {
        self.remedies.is_empty()
    }

    /// Whether consumers get anything from a broker that has started so.
    pub fn is_served(&self) -> bool {
        self.expect.starts && self.lacks.as_deref() != Some(NEVER_READY)
    }

    /// Whether files of a backup or a replica are wanted: then there is nothing to be tried here.
    pub fn needs_a_backup(&self) -> bool {
        let restores = |step: &Edit| matches!(step, Edit::Restore { .. });
        self.steps().any(restores)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Expected {
    pub starts: bool,
    /// `None` where nobody gets any message, or where it hangs on a backup.
    pub losses: Option<LossCount>,
    /// Entries of queues and index that the start writes again.
    pub rebuilt: u64,
    /// Entries of the index that are not written again: a look-up by key misses their messages.
    pub index_lost: u64,
    /// Bytes of the log that the start reads.
    pub bytes_read: u64,
    /// Messages that consumers get a second time. `None` where nobody gets any, or where it hangs on a backup.
    pub delivered_twice: Option<u64>,
    /// Messages that are lost as well when the broker crashes after this start, and is started again. Looked at for the start as it
    /// is, and for ways that lose the least.
    pub lost_by_crash: u64,
    /// Lost ones of which too little is left in the files: no way to start saves them.
    pub destroyed: u64,
    /// `None` if they were not worked out: the plan needs a backup, or it comes from an older capsule.
    #[serde(default)]
    pub effects: Option<Effects>,
    /// Bytes of older log files that were not searched for damage, because startup leaves them as they are.
    #[serde(default)]
    pub unexamined_bytes: u64,
}

impl Expected {
    /// User messages that applications will not receive, once other replicas have sent what they can.
    pub fn user_lost(&self) -> Option<u64> {
        let hidden = self.effects.map_or(0, |effects| effects.committed_hidden);
        let lost = |losses: LossCount| losses.user().saturating_sub(losses.user_refetched());
        self.losses
            .map(|losses| lost(losses).saturating_add(hidden))
    }

    /// Rows of any kind that no other replica sends again.
    pub(crate) fn permanently_lost(&self) -> Option<u64> {
        self.losses
            .map(|losses| losses.lost().saturating_sub(losses.refetched))
    }

    /// Messages that consumers will not get as they were stored.
    pub fn lost(&self) -> Option<u64> {
        self.losses.map(LossCount::lost)
    }

    /// Places at which a consumer's decoder gives up, and with them the rest of what it pulled.
    pub fn blocking(&self) -> u64 {
        self.losses.map_or(0, |losses| losses.blocking)
    }
}
