//! One frame of a figure, and the shapes of which its rows are made. The rows share a grid with one
//! column for each message. The page's security policy allows no inline style, so classes place a
//! shape in that grid.

use super::node::{Action, Node, element};
use crate::course::control::Control;
use crate::course::essay::{Essay, Row};
use crate::course::figure::{DeliveryEnd, Figure, Frame, Look, Stream};
use crate::course::scene::Scene;
use storescope_bytes::decode::num::usize_of;
use storescope_language::{Language, Sentence, keys};
use storescope_model::Facts;
use storescope_model::facts;

/// A figure with the scene for which it was simulated. The controls may have moved since.
pub struct Simulated {
    pub scene: Scene,
    pub figure: Figure,
}

impl Simulated {
    pub fn is_of(&self, scene: &Scene) -> bool {
        self.scene.store_state() == scene.store_state()
    }

    pub fn step_count(&self) -> u32 {
        u32::try_from(self.figure.frames.len()).unwrap_or(u32::MAX)
    }

    /// Returns the number of the step that a scene shows, from 1.
    pub fn step(&self, scene: &Scene) -> u32 {
        match scene.value(Control::Step) {
            _ if is_predicting(scene) => 1,
            0 => self.step_count(),
            step => step.min(self.step_count()),
        }
    }

    pub fn frame(&self, scene: &Scene) -> Option<&Frame> {
        self.figure
            .frames
            .get(usize_of(self.step(scene).checked_sub(1)?.into()))
    }
}

/// Returns true while an exercise hides its recovery.
pub(super) fn is_predicting(scene: &Scene) -> bool {
    scene.section.is_exercise() && !scene.is_on(Control::Checked)
}

/// What the parts of a figure are drawn from.
pub(super) struct Drawing<'d> {
    pub scene: &'d Scene,
    pub simulated: &'d Simulated,
    pub figure: &'d Figure,
    pub frame: &'d Frame,
    pub language: Language,
}

impl<'d> Drawing<'d> {
    pub fn new(scene: &'d Scene, simulated: &'d Simulated, language: Language) -> Option<Self> {
        Some(Self {
            scene,
            simulated,
            figure: &simulated.figure,
            frame: simulated.frame(scene)?,
            language,
        })
    }

    pub fn essay(&self) -> Essay {
        self.scene.section.essay
    }

    pub fn sentence(&self, key: &str, facts: Facts) -> Sentence {
        self.essay().sentence(key, &facts, self.language)
    }

    pub fn text(&self, key: &str) -> Sentence {
        self.sentence(key, Facts::new())
    }

    pub fn name(&self, control: Control) -> Sentence {
        self.text(&format!("essay.control.{}", control.id()))
    }

    pub(crate) fn version_name(&self, version: &'static str) -> Sentence {
        self.sentence(keys::ESSAY_VERSION, facts! { version = version })
    }

    pub(crate) fn has_row(&self, row: Row) -> bool {
        self.scene.section.rows.contains(&row)
    }

    pub fn columns(&self) -> usize {
        usize_of(self.essay().messages().into())
    }

    /// Returns the action that gives a control a value. A failure plays through to its result.
    pub fn set(&self, control: Control, value: u32) -> Action {
        use Control::{Crash, Days, Equalized, Leader, Letter, Replaced, Unplugged, WithoutQueues};
        let next = self.scene.with(control, value);
        match control {
            Crash | Days | Equalized | Leader | Letter | Replaced | Unplugged | WithoutQueues => {
                Action::Break(next)
            }
            _ => Action::Show(next),
        }
    }

    /// Draws a file, a message or an entry. A sign and a hidden name tell its state without colour.
    pub fn cell(&self, look: Look, class: &str, label: Node) -> Node {
        let id = if look == Look::CACHED && self.scene.is_running() {
            "cached"
        } else {
            look.id()
        };
        let name = self.text(&format!("essay.look.{id}"));
        let hidden = element("span", "visually-hidden").with_text(format!(" ({name})"));
        element("span", &format!("cell look-{id} {class}"))
            .with_child(label)
            .with_child((look != Look::Stored).then_some(hidden))
    }

    /// Draws a line before the message at `index`, with a label on the side that has more room.
    pub fn pointer(&self, index: usize, label: Sentence) -> Node {
        let after = self.columns().saturating_sub(index);
        if after < 3 {
            return element("span", &format!("pointer left span-{index}")).with_child(label);
        }
        Node::default()
            .with_child((index > 0).then(|| element("span", &format!("span-{index}"))))
            .with_child(element("span", &format!("pointer right span-{after}")).with_child(label))
    }

    /// Draws a consumer with what it receives.
    pub fn consumer(&self, stream: Stream, columns: usize) -> Node {
        let delivery = self.frame.delivery(stream);
        let bodies = delivery.map_or(&[][..], |delivery| &delivery.bodies);
        let mut altered = self
            .figure
            .messages
            .iter()
            .flat_map(|message| &message.altered);
        let (key, class) = match delivery.map(|delivery| delivery.end) {
            None => (keys::ESSAY_DELIVERY_NO_BROKER, "idle"),
            Some(DeliveryEnd::Down) => (keys::ESSAY_DELIVERY_DOWN, "idle"),
            Some(DeliveryEnd::Stuck(_)) => (keys::ESSAY_DELIVERY_STUCK, "harmed"),
            _ if altered.any(|body| bodies.contains(body)) => {
                (keys::ESSAY_DELIVERY_WAITS, "harmed")
            }
            _ => (keys::ESSAY_DELIVERY_WAITS, ""),
        };
        let bodies: Vec<_> = bodies
            .iter()
            .map(|body| body.replace(' ', "\u{a0}"))
            .collect();
        let list = match (bodies.as_slice(), self.language) {
            ([first, _, _, _, .., last], _) => format!("{first} … {last}"),
            (_, Language::English) => bodies.join(", "),
            (_, Language::Chinese) => bodies.join("、"),
        };
        let words = self.sentence(key, facts! { group = stream.group(), bodies = list });
        element("span", &format!("bubble span-{columns} {class}"))
            .with_attribute("data-group", stream.group())
            .with_child(element("span", "").with_child(words))
    }
}

pub(super) fn row(class: &str, name: impl Into<Node>, cells: Node) -> Node {
    element("div", &format!("figure-row row-{class}"))
        .with_child(element("span", "row-name").with_child(name))
        .with_child(element("span", "cells").with_child(cells))
}
