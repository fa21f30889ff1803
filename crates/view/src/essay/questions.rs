//! Draws the question of a section, and the three of an exercise, with their grading.

use super::drawing::Drawing;
use super::figure::choice;
use super::node::{Action, Node, element};
use crate::course::control::{Control, LEVELS};
use crate::course::essay::{Essay, Section};
use crate::course::question::{Prediction, Question, Score};
use crate::course::scene::Scene;
use crate::navigation::course::CourseRoute;
use crate::navigation::route::Route;
use storescope_language::{Sentence, keys};
use storescope_model::facts;

impl Drawing<'_> {
    fn verdict(&self, is_right: bool, answer: String) -> Node {
        let key = if is_right {
            keys::ESSAY_EXERCISE_RIGHT
        } else {
            keys::ESSAY_EXERCISE_WRONG
        };
        element("b", "")
            .with_attribute("data-right", is_right)
            .with_text(self.sentence(key, facts! { answer = answer }))
    }

    /// Draws a section's question. An answer makes the figure play what the question describes.
    pub fn question(&self) -> Option<Node> {
        let question = Question::of(self.scene.section)?;
        let (choices, guess) = (
            (1..).zip(question.choices),
            self.scene.value(Control::Guess),
        );
        let chosen = choices.clone().find(|(number, _)| *number == guess);
        let answer = question
            .answer(self.figure)
            .filter(|_| self.simulated.is_of(&question.scene));
        let verdict = chosen
            .zip(answer)
            .map(|((_, chosen), answer)| self.verdict(chosen == answer, answer.to_string()));
        let buttons = choices.map(|(number, value)| {
            let answered = question.scene.with(Control::Guess, number);
            choice(number, number == guess)
                .with_text(value)
                .on(Action::Break(answered))
        });
        let prose = |key: &str| Node::prose(self.essay(), key, self.language);
        let ask = element("p", "")
            .with_child(element("b", "").with_child(prose(keys::ESSAY_QUESTION)))
            .with_child(" ")
            .with_child(prose(&format!("essay.{}.ask", self.scene.section.id)));
        let status = element("span", "")
            .with_attribute("role", "status")
            .with_child(verdict);
        Some(
            element("div", "questions").with_child(ask).with_child(
                self.choice_group(Control::Guess)
                    .with_children(buttons)
                    .with_child(status),
            ),
        )
    }

    /// Draws the questions of an exercise, the score, and the buttons that check and continue.
    pub(crate) fn predictions(&self, score: Score) -> Node {
        let scene = self.scene;
        let predictions = Prediction::all(scene, self.figure);
        let can_check = self.simulated.is_of(scene)
            && !scene.is_on(Control::Checked)
            && predictions.iter().all(|guess| scene.is_on(guess.control));
        let check = element("button", "primary")
            .with_attribute("data-control", Control::Checked.id())
            .with_text(self.text(keys::ESSAY_CHECK))
            .on_if(can_check, Action::Check(scene.with(Control::Checked, 1)));
        let next = Essay::ALL.map(|essay| {
            element("button", "")
                .with_attribute("data-another", essay.id())
                .with_child(Node::prose(essay, keys::ESSAY_CONTROL_SEED, self.language))
                .on(Action::NextExercise(essay))
        });
        let mut facts = facts! { solved = score.solved, tried = score.tried, levels = LEVELS };
        if scene.is_on(Control::Level) {
            facts.extend(facts! { level = scene.value(Control::Level) });
        }
        element("div", "questions predictions")
            .with_children(
                predictions
                    .iter()
                    .map(|prediction| self.prediction(prediction)),
            )
            .with_child(
                element("div", "figure-buttons")
                    .with_child(check)
                    .with_children(next),
            )
            .with_child(
                element("p", "")
                    .with_attribute("id", "score")
                    .with_child(self.sentence(keys::ESSAY_EXERCISE_SCORE, facts)),
            )
    }

    fn prediction(&self, prediction: &Prediction) -> Node {
        let name = |index: usize| match (prediction.control, self.figure.files.get(index)) {
            (Control::GuessStart, Some(file)) => {
                self.sentence(keys::ESSAY_FILE, facts! { file = file.number })
            }
            (Control::GuessStart, None) => self.text(keys::ESSAY_EXERCISE_NONE),
            _ => Sentence::plain(&index.to_string()),
        };
        let is_right = prediction.is_right(self.scene);
        let reread = Section::find(prediction.section)
            .filter(|_| !is_right)
            .map(|section| {
                let title = self
                    .text(&format!("essay.{}.title", section.id))
                    .to_string();
                element("a", "reread")
                    .with_text(self.sentence(keys::ESSAY_EXERCISE_REREAD, facts! { title = title }))
                    .leading_to(
                        Route::to_course(CourseRoute::at(&Scene::opening(section))),
                        self.scene,
                    )
            });
        let verdict = Node::from(" ")
            .with_child(self.verdict(is_right, name(prediction.answer).to_string()))
            .with_child(" ")
            .with_child(reread);
        let ask = element("p", "")
            .with_attribute("aria-live", "polite")
            .with_child(self.name(prediction.control))
            .with_child(self.scene.is_on(Control::Checked).then_some(verdict));
        let choices = (1..).zip((0..=prediction.last).map(name));
        element("div", "")
            .with_child(ask)
            .with_child(self.choices(prediction.control, choices))
    }
}
