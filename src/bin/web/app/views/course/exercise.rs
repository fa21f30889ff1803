//! The three questions about a random crash, and their grading.

use super::controls::render_choices;
use super::figure::Drawing;
use storescope::course::control::Control;
use storescope::course::essay::Essay;
use storescope::course::scene::Scene;
use storescope::facts;
use storescope::language::keys;
use yew::prelude::*;

/// A question with its choices, and the index of the correct one.
struct Question(Control, Vec<String>, usize);

fn questions(drawing: &Drawing<'_>) -> [Question; 3] {
    let (figure, answers) = (drawing.figure, drawing.figure.answers);
    let none = || drawing.text(keys::ESSAY_EXERCISE_NONE);
    let files = figure.files.iter().map(|file| {
        (drawing.sentence(keys::ESSAY_FILE, &facts! { file = file.number })).to_string()
    });
    let counts = Vec::from_iter((0..=figure.messages.len()).map(|count| count.to_string()));
    let mut ends = counts.clone();
    // RocketMQ's question names an order, and Kafka's an offset.
    if drawing.scene.section.essay == Essay::RocketMq {
        ends[0] = none();
    }
    let start = answers.start.unwrap_or(figure.files.len());
    [
        Question(Control::GuessStart, files.chain([none()]).collect(), start),
        Question(Control::GuessEnd, ends, answers.kept),
        Question(Control::GuessLost, counts, answers.lost),
    ]
}

/// Renders the questions, and the buttons that check the predictions and draw another crash.
pub fn render_questions(drawing: &Drawing<'_>) -> Html {
    let questions = questions(drawing);
    let is_answered = questions
        .iter()
        .all(|Question(it, ..)| drawing.scene.is_on(*it));
    let can_check = is_answered && !drawing.scene.is_on(Control::Checked);
    let another = Essay::ALL.map(|essay| {
        let onclick = drawing.on_change.reform(move |_| {
            let seed = (js_sys::Math::random() * 1e6) as u32;
            Scene::parse(essay.random_exercise(), "").with(Control::Seed, seed)
        });
        let name = essay.sentence(keys::ESSAY_CONTROL_SEED, &facts! {}, drawing.language);
        html! { <button data-another={essay.id()} {onclick}>{ name.to_string() }</button> }
    });
    html! {
        <div class="questions">
            { for questions.into_iter().map(|question| render_question(question, drawing)) }
            <div class="figure-buttons">
                <button class="primary" data-control={Control::Checked.id()}
                        aria-disabled={(!can_check).to_string()}
                        onclick={can_check.then(|| drawing.set(Control::Checked, 1))}>
                    { drawing.text(keys::ESSAY_CHECK) }
                </button>
                { for another }
            </div>
        </div>
    }
}

fn render_question(Question(control, choices, correct): Question, drawing: &Drawing<'_>) -> Html {
    let is_right = drawing.scene.value(control) as usize == correct + 1;
    let verdict = drawing.scene.is_on(Control::Checked).then(|| {
        let key = if is_right {
            keys::ESSAY_EXERCISE_RIGHT
        } else {
            keys::ESSAY_EXERCISE_WRONG
        };
        let text = drawing.sentence(key, &facts! { answer = &choices[correct] });
        html! { <b data-right={is_right.to_string()}>{ text.to_string() }</b> }
    });
    html! {
        <div>
            <p aria-live="polite">{ drawing.name(control) }{ " " }{ verdict }</p>
            { render_choices(control, 1, choices, drawing) }
        </div>
    }
}
