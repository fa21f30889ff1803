//! The diagrams of a recovery as SVG element trees. The page and the report render the same trees.
//!
//! | module | job |
//! |---|---|
//! | [`data`] | what the diagrams need to know about a store, computed once |
//! | `axis` | which ranges of the commit log collapse into breaks |
//! | `log_row` | the commit log as painted ranges |
//! | `rows` | the rows of queues, topics and partitions |
//! | `damage` | the words for damage |
//! | `partition_log` | one partition as painted ranges |
//! | [`pin`] | where each problem is |
//! | `chips` | the problems that have no place in a picture |
//! | [`tracks`] | a log and what depends on it, at any step and zoom |
//! | [`replicas`] | the logs of several nodes on a shared axis |
//! | `caption` | the words around a picture that is a file of its own |
//! | [`paint`] | colours and patterns |
//! | [`svg`] | the elements |

mod axis;
pub(crate) mod caption;
mod chips;
pub(super) mod damage;
pub mod data;
mod log_row;
pub mod paint;
pub(crate) mod partition_log;
pub mod pin;
pub mod replicas;
mod rows;
pub mod svg;
pub mod tracks;

use super::common::broker_terms::broker_specific_text_key;
use super::layout::timeline::TimelineLayout;
use data::DiagramData;
use paint::Paint;
use storescope_language::{Language, keys};
use storescope_model::contents::loss_map::LossClass;
use storescope_model::replay::map::StoreStateAtStep;
use storescope_model::{Facts, Outcome};
use svg::Element;

/// A laid-out diagram. All lengths are in pixels.
#[derive(Clone, Debug, PartialEq)]
pub struct Diagram {
    pub width: f64,
    pub height: f64,
    /// The description for screen readers.
    pub label: String,
    pub elements: Vec<Element>,
}

impl Diagram {
    /// Returns the fill patterns that the diagram uses.
    pub fn fills_needing_legend(&self) -> Vec<Paint> {
        let is_used = |paint: &Paint| {
            let mut all = self.elements.iter().flat_map(Element::descendants);
            all.any(|element| element.attribute("data-paint") == Some(paint.id()))
        };
        Paint::ALL.into_iter().filter(is_used).collect()
    }

    /// Returns true if the diagram frames files that retention deletes.
    pub fn shows_expiry(&self) -> bool {
        let mut all = self.elements.iter().flat_map(Element::descendants);
        all.any(|element| element.attribute("class") == Some("expires"))
    }

    /// Says that the startup fails, and pales what would look like a healthy broker.
    pub(crate) fn mark_as_failed(&mut self, language: Language) {
        const LINE: f64 = 20.0;
        let tracks = svg::group("failed", std::mem::take(&mut self.elements));
        self.elements = vec![
            svg::text(
                "failure",
                0.0,
                LINE - 8.0,
                language.text(keys::PICTURE_NEVER_READY),
            ),
            tracks.with_attribute("transform", format_args!("translate(0 {LINE})")),
        ];
        self.height += LINE;
    }

    /// Puts diagrams of one width one above the other, each below its heading.
    pub(crate) fn stacked<const N: usize>(parts: [(&str, Self); N]) -> Self {
        const HEADING: f64 = 30.0;
        let first = parts.first().map(|(_, first)| first);
        let mut all = Self {
            width: first.map_or(0.0, |first| first.width),
            height: 0.0,
            label: first.map(|first| first.label.clone()).unwrap_or_default(),
            elements: Vec::new(),
        };
        for (heading, part) in parts {
            let top = all.height + HEADING;
            all.elements.extend([
                svg::text("title", 0.0, top - 10.0, heading),
                svg::group("outcome", part.elements)
                    .with_attribute("transform", format_args!("translate(0 {top})")),
            ]);
            all.height = top + part.height;
        }
        all
    }

    /// Draws the legend below the diagram, for a picture that leaves the page.
    pub(crate) fn with_legend(self, language: Language) -> Self {
        self.with_legend_of(language, |paint| {
            // Its reader has not seen the startup, so the legend says who does what.
            language.text(match paint {
                Paint::Verified => keys::PICTURE_LEGEND_VERIFIED,
                Paint::Skipped => keys::PICTURE_LEGEND_SKIPPED,
                Paint::NotReached => keys::PICTURE_LEGEND_NOT_REACHED,
                Paint::Entries => keys::PICTURE_LEGEND_ENTRIES,
                Paint::Rebuilt => keys::PICTURE_LEGEND_REBUILT,
                Paint::Filler => keys::PICTURE_LEGEND_FILLER,
                Paint::Loss(LossClass::Undelivered) => keys::PICTURE_LEGEND_UNDELIVERED,
                Paint::Loss(LossClass::Unreachable) => keys::PICTURE_LEGEND_UNREACHABLE,
                other => other.legend_text_key(),
            })
        })
    }

    fn with_legend_of(
        mut self,
        language: Language,
        name_of: impl Fn(Paint) -> &'static str,
    ) -> Self {
        const SWATCH: f64 = 12.0;
        const LINE: f64 = 20.0;
        let (mut x, mut y) = (0.0, self.height + 8.0);
        let paints = self.fills_needing_legend().into_iter().map(Some);
        for paint in paints.chain(self.shows_expiry().then_some(None)) {
            let name = paint.map_or(language.text(keys::LEGEND_EXPIRES), &name_of);
            let width = 2.0 * SWATCH + svg::text_width(name);
            if x + width > self.width {
                (x, y) = (0.0, y + LINE);
            }
            let band = svg::VerticalExtent { y, height: SWATCH };
            let label = svg::text("count", x + SWATCH + 5.0, band.baseline(), name);
            let swatch = match paint {
                Some(paint) => paint.draw_bar((x, SWATCH), band),
                None => svg::rect("expires", (x, SWATCH), band),
            };
            self.elements.push(svg::group("legend", [swatch, label]));
            (x, self.height) = (x + width, y + LINE);
        }
        self
    }
}

/// The recovery that a diagram shows.
#[derive(Clone, Copy)]
pub struct DiagramInput<'s> {
    pub outcome: &'s Outcome,
    /// The layout data that all steps share.
    pub ground: &'s TimelineLayout,
    /// The state of the store's files and queues after the last recovery step.
    pub last: &'s StoreStateAtStep,
    pub data: &'s DiagramData,
    pub language: Language,
}

impl DiagramInput<'_> {
    /// Returns a text in the terms of this store's broker.
    pub(crate) fn phrase(&self, key: &str, facts: &Facts) -> String {
        let key = broker_specific_text_key(self.outcome, key, self.language);
        self.language.plain(&key, facts)
    }

    fn state_name(&self, paint: Paint) -> &'static str {
        self.language.text(paint.legend_text_key())
    }

    /// Returns the name of a topic. A damaged record may have none.
    pub(crate) fn topic_name(&self, topic: &str) -> String {
        match topic {
            "" => self.language.text(keys::LOSSES_UNKNOWN_TOPIC),
            topic => topic,
        }
        .to_owned()
    }
}

/// A group of rows that a diagram collapses into one expandable row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CollapsibleRowGroup {
    /// The user topics or partitions that exceed the diagram's row limit.
    More,
    Internal,
}

/// The collapsed groups of rows that the user has expanded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ExpandedRowGroups {
    more: bool,
    internal: bool,
}

impl ExpandedRowGroups {
    /// Returns true if a collapsible group is expanded.
    pub fn is_open(self, fold: CollapsibleRowGroup) -> bool {
        match fold {
            CollapsibleRowGroup::More => self.more,
            CollapsibleRowGroup::Internal => self.internal,
        }
    }

    /// Returns this state with one group toggled between expanded and collapsed.
    pub fn toggled(self, fold: CollapsibleRowGroup) -> Self {
        Self {
            more: self.more ^ (fold == CollapsibleRowGroup::More),
            internal: self.internal ^ (fold == CollapsibleRowGroup::Internal),
        }
    }
}

/// What a part of a diagram does when the user activates it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DiagramClickAction {
    Toggle(CollapsibleRowGroup),
    /// Pins the queue with this name to the top of the diagram, or unpins it.
    Pin(String),
    /// Shows the queues of a topic, the steps of a partition, or [a problem](Self::open_problem).
    Open(String),
}

impl DiagramClickAction {
    /// A problem is opened as `#NUMBER`, which is not the name of any topic.
    pub(crate) fn open_problem(number: usize) -> Self {
        Self::Open(format!("#{number}"))
    }

    /// Returns the number of the problem that this opens.
    pub fn problem(&self) -> Option<usize> {
        let Self::Open(name) = self else { return None };
        name.strip_prefix('#')?.parse().ok()
    }
}

/// The numbers of a result diagram as a table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DiagramTable {
    pub headings: Vec<&'static str>,
    pub rows: Vec<Vec<String>>,
}
