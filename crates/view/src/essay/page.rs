//! Draws an essay or an exercise.

use super::drawing::{Drawing, Simulated};
use super::node::{Node, element};
use crate::course::essay::{Essay, Section};
use crate::course::question::Score;
use crate::course::scene::Scene;
use crate::course::sources::source_of;
use crate::navigation::course::CourseRoute;
use crate::navigation::route::Route;
use std::collections::BTreeMap;
use storescope_language::{Language, keys};

/// A built-in lesson, to which its section links.
pub struct LessonLink {
    pub id: String,
    pub title: String,
    pub route: Route,
}

/// Everything that a page of the course shows.
pub struct CoursePage<'p> {
    pub route: &'p CourseRoute,
    pub language: Language,
    /// The figures that have been simulated, by section.
    pub figures: &'p BTreeMap<&'static str, Simulated>,
    pub lessons: &'p [LessonLink],
    /// True if the figure of the route's section is playing.
    pub is_playing: bool,
    pub score: Score,
}

impl CoursePage<'_> {
    pub fn draw(&self) -> Node {
        let sections = self.route.sections().iter();
        let Some(essay) = self.route.essay else {
            return sections.map(|section| self.exercise(section)).collect();
        };
        let closing = essay
            .sections()
            .last()
            .map(|last| self.closing(&self.route.scene(last)));
        Node::default()
            .with_child(element("h1", "").with_child(self.prose(essay, keys::ESSAY_TITLE)))
            .with_child(element("p", "opening").with_child(self.prose(essay, keys::ESSAY_LEAD)))
            .with_children(
                (1..)
                    .zip(sections)
                    .map(|(number, section)| self.section(number, section)),
            )
            .with_child(closing)
    }

    fn prose(&self, essay: Essay, key: &str) -> Node {
        Node::prose(essay, key, self.language)
    }

    /// Creates a section's element. Only the one with the class `shown` is visible on a projector.
    fn frame(&self, section: &'static Section) -> Node {
        let is_shown = self.route.projected_section() == Some(section);
        element("section", if is_shown { "shown" } else { "" })
            .with_attribute("id", format!("section-{}", section.id))
    }

    /// Returns a figure and its questions, or a placeholder until it has been simulated.
    fn figure(&self, scene: &Scene) -> (Node, Option<Node>) {
        let simulated = self.figures.get(scene.section.id);
        let Some(drawing) =
            simulated.and_then(|simulated| Drawing::new(scene, simulated, self.language))
        else {
            return (
                element("div", "figure waiting card").with_child(element("progress", "")),
                None,
            );
        };
        let is_playing = self.is_playing && self.route.section == Some(scene.section);
        let questions = drawing
            .question()
            .unwrap_or_else(|| drawing.predictions(self.score));
        (drawing.figure(self.route, is_playing), Some(questions))
    }

    fn section(&self, number: u32, section: &'static Section) -> Node {
        let part = |name| {
            let key = format!("essay.{}.{name}", section.id);
            self.language
                .find(&key)
                .map(|_| self.prose(section.essay, &key))
        };
        let scene = self.route.scene(section);
        let (figure, question) = self.figure(&scene);
        self.frame(section)
            .with_child(
                element("h2", "")
                    .with_text(format!("{number}. "))
                    .with_child(part("title")),
            )
            .with_child(element("p", "").with_child(part("text")))
            .with_child(element("p", "").with_child(part("try")))
            .with_child(figure)
            .with_child(part("more").map(|more| element("p", "").with_child(more)))
            .with_child(question)
            .with_child(self.further_reading(&scene))
    }

    /// Links to the section's lessons and to the broker's source.
    fn further_reading(&self, scene: &Scene) -> Node {
        let section = scene.section;
        let line = |class, key| element("p", class).with_child(self.prose(section.essay, key));
        let lessons = section.lessons.iter().filter_map(|id| {
            let lesson = self.lessons.iter().find(|lesson| lesson.id == *id)?;
            Some(
                element("a", "")
                    .with_text(&lesson.title)
                    .leading_to(lesson.route.clone(), scene),
            )
        });
        let source = source_of(section).map(|(name, address)| {
            element("a", "")
                .with_attribute("href", address)
                .with_text(name)
        });
        Node::default()
            .with_child(
                (!section.lessons.is_empty())
                    .then(|| line("practice", keys::ESSAY_EXERCISES).with_children(lessons)),
            )
            .with_child(line("cited", keys::ESSAY_SOURCE).with_child(source))
    }

    fn closing(&self, last: &Scene) -> Node {
        let essay = last.section.essay;
        let block = |tag, key: &str| element(tag, "").with_child(self.prose(essay, key));
        let list = |key| {
            let items = (1..=3).map(|number| block("li", &format!("{key}.{number}")));
            [block("h2", key), element("ul", "").with_children(items)]
        };
        let advice = element("section", "")
            .with_attribute("id", "section-advice")
            .with_children(list(keys::ESSAY_SET))
            .with_children(list(keys::ESSAY_MONITOR))
            .with_child(block("p", keys::ESSAY_ADVICE));
        let link = |key, route| {
            element("a", "button")
                .with_child(self.prose(essay, key))
                .leading_to(route, last)
        };
        let exercise = CourseRoute::at(&self.route.scene(essay.random_exercise()));
        let onwards = element("p", "onwards")
            .with_child(link(keys::ESSAY_DESIGNS_OPEN, Route::parse("designs")))
            .with_child(link(keys::ESSAY_EXERCISES_NEXT, Route::to_course(exercise)));
        let designs = element("section", "")
            .with_attribute("id", "section-designs")
            .with_children([
                block("h2", keys::DESIGNS_HEAD),
                block("p", keys::ESSAY_DESIGNS),
                onwards,
            ]);
        Node::default().with_child(advice).with_child(designs)
    }

    fn exercise(&self, section: &'static Section) -> Node {
        let block = |tag, key| element(tag, "").with_child(self.prose(section.essay, key));
        let (figure, questions) = self.figure(&self.route.scene(section));
        self.frame(section)
            .with_children([
                block("h1", keys::ESSAY_EXERCISE_TITLE),
                block("p", keys::ESSAY_EXERCISE_TEXT),
                figure,
            ])
            .with_child(questions)
    }
}
