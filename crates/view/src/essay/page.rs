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
            .child(element("h1", "").child(self.prose(essay, keys::ESSAY_TITLE)))
            .child(element("p", "opening").child(self.prose(essay, keys::ESSAY_LEAD)))
            .children(
                (1..)
                    .zip(sections)
                    .map(|(number, section)| self.section(number, section)),
            )
            .child(closing)
    }

    fn prose(&self, essay: Essay, key: &str) -> Node {
        Node::prose(essay, key, self.language)
    }

    /// Creates a section's element. Only the one with the class `shown` is visible on a projector.
    fn frame(&self, section: &'static Section) -> Node {
        let is_shown = self.route.projected_section() == Some(section);
        element("section", if is_shown { "shown" } else { "" })
            .attribute("id", format!("section-{}", section.id))
    }

    /// Returns a figure and its questions, or a placeholder until it has been simulated.
    fn figure(&self, scene: &Scene) -> (Node, Option<Node>) {
        let simulated = self.figures.get(scene.section.id);
        let Some(drawing) =
            simulated.and_then(|simulated| Drawing::new(scene, simulated, self.language))
        else {
            return (
                element("div", "figure waiting card").child(element("progress", "")),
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
            .child(
                element("h2", "")
                    .text(format!("{number}. "))
                    .child(part("title")),
            )
            .child(element("p", "").child(part("text")))
            .child(element("p", "").child(part("try")))
            .child(figure)
            .child(part("more").map(|more| element("p", "").child(more)))
            .child(question)
            .child(self.further_reading(&scene))
    }

    /// Links to the section's lessons and to the broker's source.
    fn further_reading(&self, scene: &Scene) -> Node {
        let section = scene.section;
        let line = |class, key| element("p", class).child(self.prose(section.essay, key));
        let lessons = section.lessons.iter().filter_map(|id| {
            let lesson = self.lessons.iter().find(|lesson| lesson.id == *id)?;
            Some(
                element("a", "")
                    .text(&lesson.title)
                    .leading_to(lesson.route.clone(), scene),
            )
        });
        let source = source_of(section)
            .map(|(name, address)| element("a", "").attribute("href", address).text(name));
        Node::default()
            .child(
                (!section.lessons.is_empty())
                    .then(|| line("practice", keys::ESSAY_EXERCISES).children(lessons)),
            )
            .child(line("cited", keys::ESSAY_SOURCE).child(source))
    }

    fn closing(&self, last: &Scene) -> Node {
        let essay = last.section.essay;
        let block = |tag, key: &str| element(tag, "").child(self.prose(essay, key));
        let list = |key| {
            let items = (1..=3).map(|number| block("li", &format!("{key}.{number}")));
            [block("h2", key), element("ul", "").children(items)]
        };
        let advice = element("section", "")
            .attribute("id", "section-advice")
            .children(list(keys::ESSAY_SET))
            .children(list(keys::ESSAY_MONITOR))
            .child(block("p", keys::ESSAY_ADVICE));
        let link = |key, route| {
            element("a", "button")
                .child(self.prose(essay, key))
                .leading_to(route, last)
        };
        let exercise = CourseRoute::at(&self.route.scene(essay.random_exercise()));
        let onwards = element("p", "onwards")
            .child(link(keys::ESSAY_DESIGNS_OPEN, Route::parse("designs")))
            .child(link(keys::ESSAY_EXERCISES_NEXT, Route::to_course(exercise)));
        let designs = element("section", "")
            .attribute("id", "section-designs")
            .children([
                block("h2", keys::DESIGNS_HEAD),
                block("p", keys::ESSAY_DESIGNS),
                onwards,
            ]);
        Node::default().child(advice).child(designs)
    }

    fn exercise(&self, section: &'static Section) -> Node {
        let block = |tag, key| element(tag, "").child(self.prose(section.essay, key));
        let (figure, questions) = self.figure(&self.route.scene(section));
        self.frame(section)
            .children([
                block("h1", keys::ESSAY_EXERCISE_TITLE),
                block("p", keys::ESSAY_EXERCISE_TEXT),
                figure,
            ])
            .child(questions)
    }
}
