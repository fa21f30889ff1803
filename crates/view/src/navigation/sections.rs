//! The four sections of the page, and the views in each.

use super::route::View;
use storescope_language::keys;

/// A top-level section of the page, which groups related views.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PageSection {
    /// Recovery: what the broker does, what that costs, and what to do.
    Result,
    /// What is in the files.
    Browse,
    /// Where each consumer group resumes.
    Consumers,
    /// What would happen with other damage.
    Lab,
}

impl View {
    /// Returns the screen on which the view is shown. Each view keeps its own links and filter.
    pub fn screen(self) -> Self {
        match self {
            Self::Recovery | Self::Check => Self::Result,
            Self::Losses => Self::Messages,
            Self::Index => Self::Queues,
            Self::Bytes => Self::Files,
            screen => screen,
        }
    }
}

impl PageSection {
    /// The sections that have a tab, in its order.
    pub const TABS: [Self; 4] = [Self::Result, Self::Browse, Self::Consumers, Self::Lab];

    /// Returns the section that contains a view. Returns `None` for the report and for the
    /// comparison of versions, which opens from the version picker.
    pub fn containing(view: View) -> Option<Self> {
        Self::TABS
            .into_iter()
            .find(|section| section.views().contains(&view))
    }

    /// Returns the views in the order of their tabs. The views of one screen share a tab.
    pub fn views(self) -> &'static [View] {
        match self {
            Self::Result => &[View::Result, View::Recovery, View::Plans, View::Check],
            Self::Browse => &[
                View::Files,
                View::Partitions,
                View::Messages,
                View::Losses,
                View::Queues,
                View::Index,
                View::Bytes,
            ],
            Self::Consumers => &[View::Positions],
            Self::Lab => &[View::Lesson, View::Lab],
        }
    }

    /// Returns the key of the title.
    pub fn title(self) -> &'static str {
        match self {
            Self::Result => keys::SECTION_RESULT,
            Self::Browse => keys::SECTION_BROWSE,
            Self::Consumers => keys::NAV_POSITIONS,
            Self::Lab => keys::SECTION_LAB,
        }
    }

    /// Returns the section's ID in the page's markup.
    pub fn id(self) -> &'static str {
        match self {
            Self::Result => "result",
            Self::Browse => "browse",
            Self::Consumers => "consumers",
            Self::Lab => "lab",
        }
    }
}
