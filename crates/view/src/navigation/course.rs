//! The part of a route that names a page of the course, and holds the state of its figures.
//!
//! `#course=rocketmq&figure=scan&figure.scan=message:2,letter:1&projector=1`

use crate::course::essay::{Essay, Section};
use crate::course::scene::Scene;
use std::collections::BTreeMap;

pub(super) const COURSE: &str = "course";
const EXERCISES: &str = "exercises";
const FIGURE: &str = "figure";
const STATE: &str = "figure.";
const PROJECTOR: &str = "projector";
/// A state that changes nothing of the preset. A figure without any state is healthy instead.
const PRESET: &str = "step:0";

/// A page of the course.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CourseRoute {
    /// `None` is the page of exercises.
    pub essay: Option<Essay>,
    /// The section at which the page opens. It is the one that the reader operated last.
    pub section: Option<&'static Section>,
    /// True if only the figure of that section is shown, and fills the window.
    pub is_projected: bool,
    states: BTreeMap<&'static str, String>,
}

impl CourseRoute {
    /// Returns the top of an essay, or of the exercises.
    pub fn new(essay: Option<Essay>) -> Self {
        Self {
            essay,
            ..Self::default()
        }
    }

    /// Returns the page that has a figure, with only that figure's state.
    pub fn at(scene: &Scene) -> Self {
        let section = scene.section;
        Self::new(Some(section.essay).filter(|_| !section.is_exercise())).with_scene(scene)
    }

    /// Returns the sections whose figures the page has.
    pub fn sections(&self) -> &'static [Section] {
        match (self.essay, self.section.filter(|it| it.is_exercise())) {
            (Some(essay), _) => essay.sections(),
            (None, Some(exercise)) => std::slice::from_ref(exercise),
            (None, None) => std::slice::from_ref(Essay::RocketMq.random_exercise()),
        }
    }

    /// Returns the section whose figure fills the window, if one does.
    pub(crate) fn projected_section(&self) -> Option<&'static Section> {
        let own = self.section.filter(|it| self.sections().contains(it));
        own.or(self.sections().first())
            .filter(|_| self.is_projected)
    }

    /// Returns the state of a section's figure.
    pub fn scene(&self, section: &'static Section) -> Scene {
        let state = self.states.get(section.id);
        state.map_or_else(
            || Scene::opening(section),
            |state| Scene::parse(section, state),
        )
    }

    /// Returns the route after the reader has operated a figure.
    pub(crate) fn with_scene(mut self, scene: &Scene) -> Self {
        self.section = Some(scene.section);
        let id = scene.section.id;
        match scene.state() {
            _ if *scene == Scene::opening(scene.section) => self.states.remove(id),
            state if state.is_empty() => self.states.insert(id, PRESET.to_owned()),
            state => self.states.insert(id, state),
        };
        self
    }

    /// Applies a parameter of the URL. Returns false if it does not concern the course.
    pub(super) fn apply_parameter(route: &mut Option<Self>, key: &str, value: &str) -> bool {
        match (key, route) {
            (COURSE, route) => {
                let named = Essay::ALL.into_iter().find(|essay| essay.id() == value);
                let first = (value != EXERCISES).then_some(Essay::RocketMq);
                *route = Some(Self::new(named.or(first)));
            }
            (FIGURE, Some(route)) => route.section = Section::find(value),
            (PROJECTOR, Some(route)) => route.is_projected = true,
            (key, Some(route)) if let Some(id) = key.strip_prefix(STATE) => {
                let state = Section::find(id).map(|section| (section.id, value.to_owned()));
                route.states.extend(state);
            }
            _ => return false,
        }
        true
    }

    /// Returns the parameters for the URL.
    pub(super) fn parameters(&self) -> Vec<(String, String)> {
        let fixed = [
            (COURSE, Some(self.essay.map_or(EXERCISES, Essay::id))),
            (FIGURE, self.section.map(|section| section.id)),
            (PROJECTOR, self.is_projected.then_some("1")),
        ];
        let fixed = (fixed.into_iter()).filter_map(|(key, it)| Some((key.into(), it?.into())));
        let states = (self.states.iter()).map(|(id, it)| (format!("{STATE}{id}"), it.clone()));
        fixed.chain(states).collect()
    }
}
