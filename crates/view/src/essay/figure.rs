//! Draws one figure: its rows, its buttons, the caption and the player of its steps.

use super::drawing::{Drawing, Simulated, is_predicting};
use super::node::{Action, Node, element};
use crate::course::control::Control;
use crate::course::essay::{Essay, Row, Topic};
use crate::course::scene::Scene;
use crate::navigation::course::CourseRoute;
use crate::navigation::route::{Route, StoreSource};
use storescope_language::{Language, Sentence, keys};
use storescope_model::facts;

/// Draws only the logs and the consumers after a recovery, without any control.
pub fn result_only(simulated: &Simulated, language: Language) -> Option<Node> {
    fn freeze(node: &mut Node) {
        if node.action.take().is_some() {
            node.tag = "span";
            node.attributes.retain(|(name, _)| *name == "class");
        }
        node.children.iter_mut().for_each(freeze);
    }
    let drawing = Drawing::new(&simulated.scene, simulated, language)?;
    let mut rows = drawing.rows(match drawing.essay() {
        Essay::RocketMq => &[Row::Log, Row::Consumer],
        Essay::Kafka => &[Row::Log, Row::Consumer, Row::Partition],
    });
    freeze(&mut rows);
    let name = element("b", "").with_child(drawing.version_name(simulated.scene.version()));
    Some(
        element("figure", "figure card")
            .with_child(name)
            .with_child(rows),
    )
}

impl Drawing<'_> {
    pub fn figure(&self, route: &CourseRoute, is_playing: bool) -> Node {
        let section = self.scene.section;
        let phrases = self.frame.caption.iter();
        let sentences = phrases.map(|phrase| self.sentence(&phrase.key, phrase.facts.clone()));
        let caption = sentences.fold(Sentence::default(), Sentence::then);
        let buttons = section
            .controls
            .iter()
            .filter_map(|control| self.control(*control));
        element("figure", "figure card")
            .with_attribute("id", format!("figure-{}", section.id))
            .with_attribute("data-state", self.simulated.scene.store_state())
            .with_attribute("data-step", self.simulated.step(self.scene))
            .with_attribute("aria-busy", !self.simulated.is_of(self.scene))
            .with_child(self.rows(section.rows))
            .with_child(element("div", "figure-buttons").with_children(buttons))
            .with_child(
                element("div", "caption")
                    .with_attribute("role", "status")
                    .with_child(caption),
            )
            .with_child(self.footer(route, is_playing))
    }

    /// Draws a control that is not part of a row.
    fn control(&self, control: Control) -> Option<Node> {
        let (scene, value) = (self.scene, self.scene.value(control));
        let (is_running, sent) = (scene.is_running(), scene.value(Control::Sent));
        let button = |class, next, is_possible: bool| {
            let is_possible = is_possible && control.range(self.essay()).contains(&next);
            element("button", class)
                .with_text(self.name(control))
                .with_attribute("data-control", control.id())
                .on_if(is_possible, self.set(control, next))
        };
        let (more, other) = (value.saturating_add(1), u32::from(value == 0));
        let toggle =
            |is_possible| button("", other, is_possible).with_attribute("aria-pressed", value > 0);
        Some(match control {
            Control::Sent => button("primary", more, is_running),
            Control::Flushed => button("", sent, is_running && value < sent),
            Control::Unplugged | Control::WithoutQueues | Control::Replaced => {
                button("danger", more, true)
            }
            Control::Synchronous => toggle(is_running),
            Control::Equalized => toggle(!is_running),
            Control::Stalled if value > 0 => {
                button("", other, is_running).with_text(self.text(keys::ESSAY_CONTROL_STALLED_END))
            }
            Control::Stalled => button("", other, is_running),
            Control::Days => button("danger", more, !scene.is_on(Control::Returned)),
            Control::Returned => button("", more, scene.is_on(Control::Days)),
            Control::Crash => {
                let names = [keys::ESSAY_CONTROL_CRASH_0, keys::ESSAY_CONTROL_CRASH_1];
                self.choices(control, (0..).zip(names.map(|key| self.text(key))))
            }
            Control::Version => {
                let names = self
                    .essay()
                    .versions()
                    .iter()
                    .map(|version| self.version_name(version));
                self.choices(control, (0..).zip(names))
            }
            Control::FromFirst => {
                let names = ["CONSUME_FROM_LAST_OFFSET", "CONSUME_FROM_FIRST_OFFSET"];
                self.choices(control, (0..).zip(names.map(Sentence::plain)))
            }
            Control::Leader => {
                let name = |node: u32| {
                    self.sentence(keys::ESSAY_CONTROL_LEADER_NODE, facts! { node = node })
                };
                self.choices(
                    control,
                    control
                        .range(self.essay())
                        .skip(1)
                        .map(|node| (node, name(node))),
                )
            }
            _ => return None,
        })
    }

    /// Draws a button for each of a control's values.
    pub fn choices(&self, control: Control, names: impl Iterator<Item = (u32, Sentence)>) -> Node {
        let is_early = |of| control == of && self.scene.is_running();
        let is_possible = !is_early(Control::Leader) && !self.scene.is_on(Control::Checked);
        let buttons = names.map(|(value, name)| {
            let is_chosen = self.scene.value(control) == value && !is_early(Control::Crash);
            choice(value, is_chosen)
                .with_child(name)
                .on_if(is_possible, self.set(control, value))
        });
        self.choice_group(control).with_children(buttons)
    }

    pub(crate) fn choice_group(&self, control: Control) -> Node {
        element("div", "figure-choices")
            .with_attribute("role", "group")
            .with_attribute("data-control", control.id())
            .with_attribute("aria-label", self.name(control))
    }

    fn player(&self, is_playing: bool) -> Node {
        let (step, count) = (self.simulated.step(self.scene), self.simulated.step_count());
        let (key, shape, action) = if is_playing {
            (
                keys::PLAYER_PAUSE,
                "M4 3h3v10H4zM9 3h3v10H9z",
                Action::Show(self.scene.clone()),
            )
        } else {
            let next = if step < count {
                step.saturating_add(1)
            } else {
                1
            };
            (
                keys::PLAYER_PLAY,
                "M4 2.5v11l9-5.5z",
                Action::Play(self.scene.with(Control::Step, next)),
            )
        };
        let icon = element("svg", "icon")
            .with_attribute("viewBox", "0 0 16 16")
            .with_attribute("aria-hidden", true);
        let button = element("button", "icon-button")
            .with_attribute("id", format!("play-{}", self.scene.section.id))
            .with_attribute("aria-label", self.text(key))
            .with_attribute("aria-pressed", is_playing)
            .with_child(icon.with_child(element("path", "").with_attribute("d", shape)))
            .on(action);
        let slider = element("input", "")
            .with_attribute("type", "range")
            .with_attribute("min", 1)
            .with_attribute("max", count)
            .with_attribute("value", step)
            .with_attribute("data-control", Control::Step.id())
            .with_attribute("aria-label", self.text(keys::STRIP_LABEL))
            .on(Action::Slide(self.scene.clone(), Control::Step));
        element("div", "picture-player")
            .with_child(button)
            .with_child(slider)
    }

    /// Draws the broker's version, and what else can be done with the figure.
    fn footer(&self, route: &CourseRoute, is_playing: bool) -> Node {
        let (scene, section) = (self.scene, self.scene.section);
        let has_steps = self.simulated.step_count() > 1 && !is_predicting(scene);
        let has_recovery = has_steps && !scene.is_running() && !section.tells(Topic::Replicas);
        let timeline = has_recovery.then(|| {
            let store = Route {
                asked: self.figure.options.clone(),
                ..Route::new(StoreSource::Sample(section.essay.sample()))
            };
            element("a", "to-timeline")
                .with_text(self.text(keys::ESSAY_TIMELINE))
                .leading_to(store, scene)
        });
        let reset = element("button", "plain reset")
            .with_text(self.text(keys::ESSAY_RESET))
            .on(Action::Show(Scene::opening(section)));
        let mut toggled = route.clone().with_scene(scene);
        toggled.is_projected = !route.is_projected;
        let key = if route.is_projected {
            keys::ESSAY_PROJECT_END
        } else {
            keys::ESSAY_PROJECT
        };
        let project = Action::Leave(scene.clone(), Box::new(Route::to_course(toggled)));
        element("div", "figure-foot")
            .with_child(element("span", "").with_text(self.version_name(scene.version())))
            .with_child(has_steps.then(|| self.player(is_playing)))
            .with_child(timeline)
            .with_child((!section.is_exercise()).then_some(reset))
            .with_child(
                element("button", "plain project")
                    .with_text(self.text(key))
                    .on(project),
            )
    }
}

pub(super) fn choice(value: u32, is_chosen: bool) -> Node {
    element("button", "")
        .with_attribute("data-value", value)
        .with_attribute("aria-pressed", is_chosen)
}
