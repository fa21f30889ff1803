//! The three states in which a store can be shown.

use storescope_language::keys;

/// The state of the store that a picture shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum StoreState {
    OnDisk,
    /// After a startup without any repair.
    #[default]
    Started,
    /// After the advised repair, and a startup.
    Repaired,
}

impl StoreState {
    pub const ALL: [Self; 3] = [Self::OnDisk, Self::Started, Self::Repaired];

    /// Returns this state, or the plain startup in place of a repair that is not advised.
    pub fn if_available(self, has_repair: impl FnOnce() -> bool) -> Self {
        match self {
            Self::Repaired if !has_repair() => Self::Started,
            state => state,
        }
    }

    /// Returns the state's ID in URLs.
    pub fn id(self) -> &'static str {
        match self {
            Self::OnDisk => "disk",
            Self::Started => "started",
            Self::Repaired => "repaired",
        }
    }

    /// Returns the text key of the state's name, for a startup that is in the past or not.
    pub fn title_at(self, is_past: bool) -> &'static str {
        match self {
            Self::Started if is_past => keys::RESULT_THEN,
            Self::OnDisk => keys::STATE_ON_DISK,
            Self::Started => keys::RESULT_NOW,
            Self::Repaired => keys::STATE_REPAIRED,
        }
    }

    /// Returns the state whose recovery has the steps. The files on disk have none of their own.
    pub(crate) fn with_steps(self) -> Self {
        match self {
            Self::OnDisk => Self::Started,
            state => state,
        }
    }
}
